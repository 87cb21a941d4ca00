//! Scrapes all pods at regular times, and keeps the lowest and the highest value of each gauge.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::{MetricState, ProcessMetrics, Simulation};

/// Beyond this, every other scrape is dropped, and the interval doubles.
pub(crate) const MAX_SCRAPES: usize = 720;
const INTERVAL: Duration = Duration::from_secs(5);
/// A scrape reads every entry of every pod's ring, so a cluster with more pods is scraped less often.
const MAX_PODS_AT_FULL_RATE: usize = 300;

/// Only Simulate names [`Scrape::take`], so figures neither download that code nor spend time in it.
pub type Scraper = fn(&Simulation, Option<&Scrape>) -> Scrape;

#[derive(Debug, Clone, Default)]
pub struct Scrapes {
    pub(crate) scraper: Option<Scraper>,
    scrapes: Vec<Scrape>,
    doublings: u32,
}

/// The lowest and the highest value among the pods.
pub type Spread<T> = [T; 2];

/// What all pods reported at one instant. A value is `None` if no running pod has that metric.
#[derive(Debug, Clone, PartialEq)]
pub struct Scrape {
    pub at: Instant,
    /// By [`MetricState`].
    pub(crate) ring_members: Option<[Spread<u32>; 5]>,
    pub(crate) gossip_members: Option<Spread<u32>>,
    pub(crate) oldest_heartbeat_secs: Option<i64>,
    pub(crate) has_running_pod: bool,
    /// How much the counters of failed `[pushes, queries]` have grown in the whole run.
    pub(crate) failures: [u64; 2],
    /// The last counters of the pods that have failed a request, in the order of the pods.
    counters: Vec<Counters>,
}

#[derive(Debug, Clone, Copy, PartialEq)]
struct Counters {
    pod: u32,
    /// A new process counts from zero.
    epoch: u32,
    failures: [u64; 2],
}

impl Scrapes {
    pub fn all(&self) -> &[Scrape] {
        &self.scrapes
    }

    /// The latest one at or before an instant.
    pub fn at(&self, at: Instant) -> Option<&Scrape> {
        self.scrapes[..self.scrapes.partition_point(|scrape| scrape.at <= at)].last()
    }

    pub fn interval(&self) -> Duration {
        INTERVAL * (1 << self.doublings)
    }

    pub(crate) fn next_at(&self) -> Instant {
        let interval = self.interval().as_nanos() as u64;
        match (self.scraper, self.scrapes.last()) {
            (None, _) => Instant::NEVER,
            (_, None) => Instant::START,
            (_, Some(last)) => Instant::from_nanos((last.at.nanos() / interval + 1) * interval),
        }
    }

    pub(crate) fn scrape_if_due(&mut self, simulation: &Simulation) {
        let Some(scraper) = self.scraper else { return };
        if simulation.now() < self.next_at() {
            return;
        }

        self.scrapes.push(scraper(simulation, self.scrapes.last()));
        if simulation.pods.len() > MAX_PODS_AT_FULL_RATE {
            self.doublings = self.doublings.max(1);
        }
        if self.scrapes.len() > MAX_SCRAPES {
            let mut is_kept = false;
            self.scrapes.retain(|_| {
                is_kept = !is_kept;
                is_kept
            });
            self.doublings += 1;
        }
    }

    pub(crate) fn truncate(&mut self, after: Instant) {
        self.scrapes.retain(|scrape| scrape.at <= after);
    }
}

impl Scrape {
    pub fn take(simulation: &Simulation, previous: Option<&Self>) -> Self {
        let world = &simulation.world;
        let now_secs = world.clock(0).wall_time_at(world.now).unix_secs();
        let mut scrape = Self {
            at: world.now,
            ring_members: None,
            gossip_members: None,
            oldest_heartbeat_secs: None,
            has_running_pod: false,
            failures: previous.map_or([0; 2], |previous| previous.failures),
            counters: Vec::new(),
        };

        let mut earlier = previous.iter().flat_map(|previous| &previous.counters).copied().peekable();
        for pod in simulation.pods.iter().filter(|pod| !pod.foreign) {
            let last = earlier.next_if(|it| it.pod == pod.index).filter(|it| it.epoch == pod.epoch);
            let Some(metrics) = ProcessMetrics::scrape(pod, simulation) else {
                // A paused process counts on when it resumes.
                scrape.counters.extend(last);
                continue;
            };

            scrape.add_gauges(&metrics, now_secs);
            let failures = metrics.failed_requests;
            for (kind, total) in scrape.failures.iter_mut().enumerate() {
                *total += failures[kind].saturating_sub(last.map_or(0, |last| last.failures[kind]));
            }
            if failures != [0; 2] {
                scrape.counters.push(Counters { pod: pod.index, epoch: pod.epoch, failures });
            }
        }
        scrape
    }

    fn add_gauges(&mut self, metrics: &ProcessMetrics, now_secs: i64) {
        self.has_running_pod = true;
        if let Some(count) = metrics.gossip_members {
            widen(self.gossip_members.get_or_insert([count; 2]), count);
        }

        let Some(by_state) = metrics.ring_members else { return };
        let spreads = self.ring_members.get_or_insert(by_state.map(|members| [members.count; 2]));
        spreads.iter_mut().zip(by_state).for_each(|(spread, members)| widen(spread, members.count));

        let oldest = by_state[MetricState::Active as usize].oldest_timestamp;
        if oldest > 0 {
            self.oldest_heartbeat_secs = self.oldest_heartbeat_secs.max(Some(now_secs - oldest));
        }
    }

    /// Whether there are entries, and every pod counts all of its own as ACTIVE.
    pub(crate) fn is_all_active(&self) -> bool {
        self.ring_members.is_some_and(|[active, others @ ..]| active[0] > 0 && others == [[0; 2]; 4])
    }
}

fn widen([low, high]: &mut Spread<u32>, value: u32) {
    (*low, *high) = (value.min(*low), value.max(*high));
}
