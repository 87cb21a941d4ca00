//! The steps from one cluster to the other, and what fails when a change of size is simulated.

use std::cmp::Ordering;
use std::iter::repeat;
use std::time::Duration;

use ringside_engine::internal::{DEFAULT_TRIES, RetriedRollout};

use crate::sim::experiment::rolling_update::{RequestKind, RolloutRun};
use crate::sim::{Command, GoDuration, Scenario, TimedCommand, WorkloadChange};
use crate::simulator::share::Permalink;
use crate::whatif::design::{Design, build_scenario};

const START_SECS: u64 = 5;
/// The time from one removal to the next: enough to flush, and for all to hear that the ingester has left.
/// The steps wait longer, for the index, which no request's success depends on.
const STAGE_SECS: u64 = 45;
/// Of more removals, only the last ones are simulated. They are the riskiest, because the ring is smallest.
pub(super) const MAX_SIMULATED_REMOVALS: usize = 12;

/// A change of the number of ingesters, and of nothing else.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Resize {
    pub(super) from: Design,
    pub(super) to: Design,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Step {
    /// Each ingester gets more logs.
    MakeRoom,
    ChangeStrategy,
    Grow(Resize),
    /// Removes one ingester, or those of one zone.
    RemoveFirst(Resize),
    RemoveOthers(Resize),
    ChangeFactor,
    StartNewZones,
    SwitchZones,
    RetireOldZones,
    ChangeTimeout,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Failures {
    pub(super) pushes: Duration,
    pub(super) queries: Duration,
    /// The share of streams that can't be written while pushes fail.
    pub(super) unwritable_share: f64,
    /// Whether requests still fail at the end of the run.
    pub(super) is_lasting: bool,
}

/// What the simulator made of a change of size.
#[derive(Debug, Default)]
pub(super) struct Runs {
    pub(super) in_steps: Option<Failures>,
    pub(super) at_once: Option<Failures>,
    /// Whether the steps fail no request. Without a spare ingester, a run without failures is only luck.
    pub(super) is_safe: bool,
    /// The run in steps. `None` if nothing was simulated.
    pub(super) link: Option<String>,
}

/// There are none if requests would fail afterwards.
pub(super) fn list_steps(designs @ [now, after]: [Design; 2]) -> Vec<Step> {
    if after.spare().is_none() {
        return Vec::new();
    }
    let moves_zones = now.zones != after.zones;
    let [copies_now, copies_after] = designs.map(Design::replica_count);
    let resized = Design { replication_factor: now.replication_factor, ..after };
    // Ingesters come and go under the replication factor with which the cluster can spare more.
    let resizes_first = resized.spare() > after.spare() || after.ingesters > now.ingesters;
    let to = if resizes_first { resized } else { after };
    let resize = Resize { from: Design { ingesters: now.ingesters, ..to }, to };
    let mut ring_steps = if moves_zones { list_zone_steps(now, to) } else { resize.steps() };
    if now.replication_factor != after.replication_factor {
        let is_last = resizes_first && resized.spare().is_some();
        ring_steps.insert(if is_last { ring_steps.len() } else { 0 }, Step::ChangeFactor);
    }
    let steps = [
        (copies_after * now.ingesters > copies_now * after.ingesters).then_some(Step::MakeRoom),
        (now.strategy != after.strategy && !moves_zones).then_some(Step::ChangeStrategy),
    ];
    let timeout = (now.heartbeat_timeout_secs != after.heartbeat_timeout_secs).then_some(Step::ChangeTimeout);
    steps.into_iter().flatten().chain(ring_steps).chain(timeout).collect()
}

fn list_zone_steps(now: Design, to: Design) -> Vec<Step> {
    let mut steps = vec![Step::StartNewZones, Step::SwitchZones, Step::RetireOldZones];
    if now.strategy != to.strategy {
        steps.push(Step::ChangeStrategy);
    }
    // In the chart's migration, `ingester.replicas` also sizes the old StatefulSet, so it changes afterwards.
    if (now.zones, to.zones) == (0, 3) {
        let from = Design { ingesters: now.ingesters, ..to }.deployed();
        steps.extend(Resize { from, to }.steps());
    }
    steps
}

/// `None` if the zones change, because a run of the resize alone would say nothing about that.
pub(super) fn find_resize(steps: &[Step]) -> Option<Resize> {
    if steps.contains(&Step::StartNewZones) {
        return None;
    }
    steps.iter().find_map(|step| match step {
        Step::Grow(resize) | Step::RemoveFirst(resize) => Some(*resize),
        _ => None,
    })
}

pub(super) fn simulate(steps: &[Step]) -> Runs {
    let Some(resize) =
        find_resize(steps).filter(|resize| resize.from.spare().and(resize.to.spare()).is_some())
    else {
        return Runs::default();
    };
    let scenario = resize.in_steps();
    let Some(in_steps) = measure(&scenario) else { return Runs::default() };
    let at_once = (resize.stages().len() > 1).then(|| resize.measure_at_once()).flatten();
    let is_safe = in_steps.is_none() && resize.from.spare().min(resize.to.spare()) > Some(0);
    Runs { in_steps, at_once, is_safe, link: Permalink::new(scenario).to_query_string().ok() }
}

impl Resize {
    pub(super) const fn is_growth(self) -> bool {
        self.to.ingesters > self.from.ingesters
    }

    fn steps(self) -> Vec<Step> {
        match self.to.ingesters.cmp(&self.from.ingesters) {
            Ordering::Equal => Vec::new(),
            Ordering::Greater => vec![Step::Grow(self)],
            Ordering::Less if self.stages().len() == 1 => vec![Step::RemoveFirst(self)],
            Ordering::Less => vec![Step::RemoveFirst(self), Step::RemoveOthers(self)],
        }
    }

    /// The commands that may run together, in their order.
    pub(super) fn stages(self) -> Vec<Vec<Command>> {
        let size = self.to.set_size();
        match self.to.zones {
            _ if self.is_growth() => vec![self.scale_sets(size)],
            0 => (size..self.from.ingesters).rev().map(|count| self.scale_sets(count)).collect(),
            _ => self.scale_sets(size).into_iter().map(|command| vec![command]).collect(),
        }
    }

    fn scale_sets(self, count: usize) -> Vec<Command> {
        self.to.stateful_sets().into_iter().map(|(group, _)| Command::Scale { group, count }).collect()
    }

    fn in_steps(mut self) -> Scenario {
        if self.to.zones == 0 {
            self.from.ingesters = self.from.ingesters.min(self.to.ingesters + MAX_SIMULATED_REMOVALS);
        }
        let mut scenario = self.scenario(self.stages());
        // Both shutdown endpoints make an ingester leave the ring, whatever its flags say.
        scenario.options.lifecycler.unregister_on_shutdown = true;
        scenario
    }

    fn measure_at_once(self) -> Option<Failures> {
        let failures = measure(&self.scenario(vec![self.scale_sets(self.to.set_size())]))??;
        // The run only samples some streams, so the share comes from the ring.
        let staying = self.to.cluster().ingesters;
        let impact = self
            .from
            .cluster()
            .rings()
            .impact_of_losing(|name, _| staying.iter().all(|ingester| ingester.name != name));
        Some(Failures { unwritable_share: impact.unwritable_share, ..failures })
    }

    fn scenario(self, stages: Vec<Vec<Command>>) -> Scenario {
        let mut cluster = self.from.cluster();
        let ingester = &mut cluster.settings.options.ingester;
        // An ingester that goes for good flushes its logs, and a new one has none to replay.
        (ingester.flush_on_shutdown, ingester.wal_replay) = (true, GoDuration::ZERO);
        let start_of = |stage: usize| START_SECS + stage as u64 * STAGE_SECS;
        let until = start_of(stages.len());
        let commands =
            stages.into_iter().enumerate().flat_map(|(index, stage)| repeat(start_of(index)).zip(stage));
        build_scenario(
            cluster,
            format!("From {} to {} ingesters", self.from.ingesters, self.to.ingesters),
            commands,
            until,
        )
    }
}

/// `None` if the simulator rejects the scenario, and `Some(None)` if nothing fails.
fn measure(scenario: &Scenario) -> Option<Option<Failures>> {
    let mut run = RolloutRun { scenario: scenario.clone(), limit: scenario.until.0 };
    // A run ends after its last command if all pods are Ready, even while a removed one still flushes.
    let command = Command::Workload(WorkloadChange::default());
    run.scenario.steps.push(TimedCommand { at: scenario.until, command, note: String::new() });
    let RetriedRollout { outcome, first_tries } = RetriedRollout::run(&run, 1, DEFAULT_TRIES).ok()?;
    let is_lasting =
        first_tries.failing.iter().any(|period| period.to + Duration::from_secs(2) >= outcome.lasts);
    let push_failures = outcome.failing.iter().filter(|period| period.what == RequestKind::Pushes);
    Some((!outcome.failing.is_empty()).then(|| Failures {
        pushes: outcome.failure_duration(RequestKind::Pushes),
        queries: outcome.failure_duration(RequestKind::Queries),
        unwritable_share: push_failures.map(|period| period.share).fold(0.0, f64::max),
        is_lasting,
    }))
}
