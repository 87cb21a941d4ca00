//! A small DSL for tests of a whole cluster.
//!
//! A failing test prints its seed, and saves its run as a scenario for `cargo cli run`.

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::dskit::ring::{DisplayedState, HeartbeatHealth, InstanceDesc, InstanceState};
use ringside_engine::sim::{
    Command, GoDuration, JournalEntry, JournalEvent, Options, Pod, Process, RequestTotals, Response,
    Scenario, Simulation, http_get,
};

/// A simulated cluster that a test drives.
pub(crate) struct Cluster {
    pub(crate) sim: Simulation,
    options: Options,
    seed: u64,
}

pub(crate) fn secs(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

pub(crate) fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

pub(crate) fn median_and_max(mut values: Vec<Duration>) -> (Duration, Duration) {
    values.sort_unstable();
    (values[values.len() / 2], values[values.len() - 1])
}

impl Cluster {
    /// Creates `count` single-binary pods, `loki-0`, `loki-1` and so on, that only use the ingester ring.
    /// Killed pods aren't restarted.
    pub(crate) fn new(count: usize) -> Self {
        let mut options = Options { journal: usize::MAX, ..Options::default() };
        options.groups[0].count = count;
        options.lifecycler.rings.clear();
        options.deployment.restart_backoff = GoDuration::ZERO;
        Self { sim: Simulation::new(options.clone(), 1).unwrap(), options, seed: 1 }
    }

    pub(crate) fn with_seed(mut self, seed: u64) -> Self {
        self.seed = seed;
        self.rebuild()
    }

    /// Changes the options. This is only allowed before the simulation has run.
    pub(crate) fn with_options(mut self, configure: impl FnOnce(&mut Options)) -> Self {
        configure(&mut self.options);
        self.rebuild()
    }

    fn rebuild(mut self) -> Self {
        assert_eq!(self.sim.event_count(), 0, "the run has begun");
        self.sim = Simulation::new(self.options.clone(), self.seed).unwrap();
        self
    }

    /// Runs for a minute, so that every pod has started, joined and become ready.
    pub(crate) fn settled(mut self) -> Self {
        self.run_for(secs(60));
        self
    }

    pub(crate) fn run_for(&mut self, duration: Duration) -> &mut Self {
        self.sim.run_until(self.sim.now() + duration);
        self
    }

    /// Steps through events until `condition` holds, and returns how long that took. Panics after `limit`.
    pub(crate) fn run_until(
        &mut self,
        limit: Duration,
        description: &str,
        condition: impl Fn(&Self) -> bool,
    ) -> Duration {
        let started_at = self.sim.now();
        while !condition(self) {
            assert!(
                self.sim.next_event_at().is_some_and(|at| at <= started_at + limit),
                "not within {limit:?}: {description}"
            );
            self.sim.step();
        }
        self.sim.now().since(started_at)
    }

    /// Returns the time since the start of the simulation.
    pub(crate) fn now(&self) -> Duration {
        self.sim.now().since(Instant::START)
    }

    /// Applies a command, and runs just long enough for it to take effect.
    pub(crate) fn apply(&mut self, command: Command) -> &mut Self {
        self.sim.apply(command).unwrap();
        self.run_for(Duration::from_nanos(1))
    }

    pub(crate) fn kill(&mut self, pod: &str) -> &mut Self {
        self.apply(Command::Kill { pod: pod.into(), dark: false })
    }

    pub(crate) fn terminate(&mut self, pod: &str) -> &mut Self {
        self.apply(Command::Terminate { pod: pod.into() })
    }

    pub(crate) fn start(&mut self, pod: &str) -> &mut Self {
        self.apply(Command::Start { pod: pod.into(), rename: None, address: None })
    }

    pub(crate) fn pause(&mut self, pod: &str) -> &mut Self {
        self.apply(Command::Pause { pod: pod.into() })
    }

    pub(crate) fn resume(&mut self, pod: &str) -> &mut Self {
        self.apply(Command::Resume { pod: pod.into() })
    }

    pub(crate) fn step_clock(&mut self, pod: &str, step_ms: i64) -> &mut Self {
        self.apply(Command::Clock { pod: pod.into(), step_ms })
    }

    pub(crate) fn forget(&mut self, via: &str, id: &str) -> &mut Self {
        self.apply(Command::Forget { via: via.into(), ring: "ingester".into(), id: id.into() })
    }

    pub(crate) fn partition(&mut self, parts: &[&[&str]]) -> &mut Self {
        let parts = parts.iter().map(|part| part.iter().map(ToString::to_string).collect()).collect();
        self.apply(Command::Partition { parts })
    }

    pub(crate) fn heal(&mut self) -> &mut Self {
        self.apply(Command::Heal {})
    }

    /// Pushes one line of one stream through `via`. Returns the error, if any, and the ingesters that wrote
    /// the line.
    pub(crate) fn push(&mut self, via: &str, labels: &str) -> (Option<String>, Vec<String>) {
        let journal_start = self.sim.world.journal.total_written();
        self.apply(Command::Push { via: via.into(), labels: labels.into(), lines: 1 }).run_for(secs(6));
        let outcome = |entry: &JournalEntry| match &entry.what {
            JournalEvent::Push { error, written } => {
                Some((error.clone(), written.iter().map(ToString::to_string).collect()))
            }
            _ => None,
        };
        self.sim.world.journal.since(journal_start).find_map(outcome).expect("the push was decided")
    }

    /// Runs a query through `via`, and returns its error, if any.
    pub(crate) fn query(&mut self, via: &str) -> Option<String> {
        let journal_start = self.sim.world.journal.total_written();
        self.apply(Command::Query { via: via.into() }).run_for(secs(6));
        let outcome = |entry: &JournalEntry| match &entry.what {
            JournalEvent::Query { error, .. } => Some(error.clone()),
            _ => None,
        };
        self.sim.world.journal.since(journal_start).find_map(outcome).expect("the query was decided")
    }

    pub(crate) fn pod(&self, name: &str) -> &Pod {
        &self.sim.pods[self.sim.find_pod(name).unwrap() as usize]
    }

    pub(crate) fn is_up(&self, name: &str) -> bool {
        self.pod(name).is_up()
    }

    pub(crate) fn process(&self, name: &str) -> &Process {
        self.pod(name).process.as_deref().unwrap_or_else(|| panic!("{name} is down"))
    }

    pub(crate) fn http_get_from(&mut self, pod: &str, path: &str) -> Response {
        let pod = self.sim.find_pod(pod).unwrap();
        http_get(&mut self.sim, pod, path)
    }

    /// Returns an instance's entry in `via`'s copy of the ingesters' ring, even if it is a tombstone.
    pub(crate) fn raw_entry(&self, via: &str, id: &str) -> Option<InstanceDesc> {
        self.process(via).ring_desc(RingKind::Ingester)?.ingesters.get(id).cloned()
    }

    /// Returns an instance's entry in `via`'s copy of the ingester ring, unless the entry is a tombstone.
    pub(crate) fn entry(&self, via: &str, id: &str) -> Option<InstanceDesc> {
        self.raw_entry(via, id).filter(|entry| entry.state != InstanceState::Left)
    }

    /// Returns the state that `/ring` on `via` shows for an instance, or `absent`.
    pub(crate) fn displayed_state(&self, via: &str, id: &str) -> &'static str {
        let wall_time = self.process(via).wall_time(&self.sim.world);
        let health = HeartbeatHealth::at(wall_time, self.sim.world.options.lifecycler.heartbeat_timeout.0);
        self.entry(via, id).map_or("absent", |entry| DisplayedState::from_instance(&entry, health).name())
    }

    /// Returns the number of instances in `via`'s copy of the ingester ring, without tombstones.
    pub(crate) fn ring_size(&self, via: &str) -> usize {
        let desc = self.process(via).ring_desc(RingKind::Ingester);
        desc.map_or(0, |desc| {
            desc.ingesters.values().filter(|entry| entry.state != InstanceState::Left).count()
        })
    }

    /// Returns the state that memberlist at `via` has for the newest process of `pod`.
    pub(crate) fn member_state(&self, via: &str, pod: &str) -> Option<MemberState> {
        let swim = self.process(via).swim.as_ref().unwrap();
        let belongs_to_pod =
            |name: &str| name == pod || name.rsplit_once('-').is_some_and(|(prefix, _)| prefix == pod);
        let names = &self.sim.world.names;
        let pod_members =
            swim.members().iter().filter(|member| belongs_to_pod(&names[member.name.0 as usize]));
        pod_members.max_by_key(|member| member.name).map(|member| member.state)
    }

    /// Returns how many members `/memberlist` on `via` shows.
    pub(crate) fn member_count(&self, via: &str) -> usize {
        self.process(via).swim.as_ref().map_or(0, |swim| swim.num_members())
    }

    /// Returns the times at which a pod logged lines that contain `text`.
    pub(crate) fn log_times(&self, pod: &str, text: &str) -> Vec<Duration> {
        self.logged_lines(pod, text).into_iter().map(|(at, _)| at).collect()
    }

    /// Returns a pod's lines that contain `text`, with their times.
    pub(crate) fn logged_lines(&self, pod: &str, text: &str) -> Vec<(Duration, String)> {
        self.events(pod, |event| match event {
            JournalEvent::Log { line, .. } => Some(line.to_string()).filter(|line| line.contains(text)),
            _ => None,
        })
    }

    /// Returns each state change of an instance in `via`'s copy of the ring, with its time.
    pub(crate) fn ring_state_changes(&self, via: &str, instance: &str) -> Vec<(Duration, InstanceState)> {
        self.events(via, |event| match event {
            JournalEvent::Instance { ring: "ingester", id, state } if **id == *instance => Some(*state),
            _ => None,
        })
    }

    /// Returns each state change that memberlist at `via` recorded for a member whose name starts with
    /// `name_prefix`, with its time.
    pub(crate) fn member_state_changes(&self, via: &str, name_prefix: &str) -> Vec<(Duration, MemberState)> {
        self.events(via, |event| match event {
            JournalEvent::Member { name, state } if name.starts_with(name_prefix) => Some(*state),
            _ => None,
        })
    }

    /// Returns a pod's journal events that `extract` maps to a value, with their times.
    pub(crate) fn events<T>(
        &self,
        pod: &str,
        extract: impl Fn(&JournalEvent) -> Option<T>,
    ) -> Vec<(Duration, T)> {
        let pod = self.sim.find_pod(pod).unwrap();
        let entries = self.sim.world.journal.entries().filter(|entry| entry.pod == Some(pod));
        entries.filter_map(|entry| Some((entry.at.since(Instant::START), extract(&entry.what)?))).collect()
    }

    pub(crate) fn request_totals(&self) -> RequestTotals {
        self.sim.world.ledger.tally
    }

    pub(crate) fn pod_names(&self) -> Vec<Arc<str>> {
        self.sim.pods.iter().map(|pod| Arc::clone(&pod.name)).collect()
    }
}

/// Runs a test once per seed, and collects the results.
pub(crate) fn for_each_seed<T>(seeds: Range<u64>, run: impl Fn(u64) -> T) -> Vec<T> {
    seeds.map(run).collect()
}

impl Drop for Cluster {
    #[expect(clippy::print_stderr, reason = "that is where a failing test speaks")]
    fn drop(&mut self) {
        if !std::thread::panicking() {
            return;
        }
        let name = std::thread::current().name().unwrap_or("test").replace("::", "-");
        let file = format!("{}/{name}.json", env!("CARGO_TARGET_TMPDIR"));
        let scenario = Scenario {
            name,
            title: String::new(),
            about: String::new(),
            seed: self.seed,
            until: GoDuration(self.now()),
            options: self.options.clone(),
            steps: self.sim.steps().to_vec(),
            watch: Vec::new(),
            expect: Vec::new(),
            ..Scenario::default()
        };
        let write_result = std::fs::write(&file, scenario.to_json());
        eprintln!("seed {}, at {:?}; again: cargo cli run {file} --format logfmt", self.seed, self.now());
        if let Err(error) = write_result {
            eprintln!("{file} could not be written: {error}");
        }
    }
}
