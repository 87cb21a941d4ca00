//! Random runs of version 2, and the invariants of log lines.

use std::time::Duration;

use super::{ScenarioGenerator, SwarmOutcome, await_convergence, generate_scenario, pod_names};
use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::sim::lines::account::LineAccount;
use crate::sim::lines::fate::LineState;
use crate::sim::lines::keys::KeySet;
use crate::sim::{
    ChunkStorage, Command, Folders, GoDuration, IndexIntervals, InvariantChecker, Lifetime, ObjectStoreFault,
    Pod, PodSettings, Process, RunSettings, SETTLE_TIME, Scenario, Simulation, Supervisor, Target,
    TimedCommand,
};

const CHECK_INTERVAL: Duration = Duration::from_secs(17);

/// The scenario of a seed, with settings and commands of version 2 among its own.
pub fn generate_run(seed: u64) -> Scenario {
    let mut spec = generate_scenario(seed);
    let mut generator = ScenarioGenerator(Prng::stream(seed, "swarm", 1));
    // These are short enough for a line to pass through its whole life while the cluster settles.
    spec.options.ingester.flush_after = GoDuration::secs(10 + generator.up_to(70));
    let index = IndexIntervals {
        cut_period: GoDuration::secs(1 + generator.up_to(30)),
        upload_interval: GoDuration::secs(1 + generator.up_to(5)),
        resync_interval: GoDuration::secs(1 + generator.up_to(20)),
        worst_case: false,
    };
    spec.settings = RunSettings {
        volumes: !generator.one_in(3),
        index,
        query_tries: generator.one_of(&[1, 5]),
        ..RunSettings::default()
    };

    let pods = pod_names(&spec.options);
    let group = format!("group:{}", spec.options.groups[0].name);
    let repaired_at = spec.until.0 - SETTLE_TIME;
    for _ in 0..=generator.up_to(5) {
        let at = generator.0.between(Duration::from_secs(5), repaired_at);
        let pod = if generator.one_in(4) { group.clone() } else { generator.one_of(&pods) };
        let change = generator.random_change(pod.clone(), pod != group);
        // These come before the repairs, which start the pods again.
        if !matches!(change, Command::LoseDisk { .. }) {
            let stop_at = GoDuration(generator.0.between(at, repaired_at));
            let stop = if generator.one_in(2) {
                Command::Terminate { pod }
            } else {
                Command::Kill { pod, dark: false }
            };
            spec.steps.insert(0, TimedCommand::new(stop_at, stop));
        }
        spec.steps.insert(0, TimedCommand::new(GoDuration(at), change));
    }
    generator.add_faults_beyond_the_ring(&mut spec, &pods);
    if generator.one_in(3) {
        generator.add_hosting(&mut spec, &pods);
    }
    spec
}

impl ScenarioGenerator {
    fn add_faults_beyond_the_ring(&mut self, spec: &mut Scenario, pods: &[String]) {
        spec.settings.unready_pods_get_requests = self.one_in(3);
        let are_single_binaries = spec.options.groups.iter().all(|group| group.target == Target::All);
        if are_single_binaries && self.one_in(3) {
            spec.settings.chunks = ChunkStorage::Filesystem;
        }
        let repaired_at = spec.until.0 - SETTLE_TIME;
        for _ in 0..self.up_to(3) {
            let changes = if spec.settings.chunks.is_shared() && self.one_in(2) {
                let fault = self.one_of(&[ObjectStoreFault::Writes, ObjectStoreFault::Everything]);
                [fault, ObjectStoreFault::Nothing].map(|fails| Command::ObjectStore { fails })
            } else {
                let pod = self.one_of(pods);
                let seconds = self.one_of(&[1, 8, 45]);
                [seconds, 0]
                    .map(|seconds| Command::Slow { pod: pod.clone(), delay: GoDuration::secs(seconds) })
            };
            let from = self.0.between(Duration::from_secs(5), repaired_at);
            let times = [from, self.0.between(from, repaired_at)];
            let steps =
                times.into_iter().zip(changes).map(|(at, change)| TimedCommand::new(GoDuration(at), change));
            spec.steps.splice(0..0, steps);
        }
    }

    fn add_hosting(&mut self, spec: &mut Scenario, pods: &[String]) {
        use Lifetime::{Claim, Container, Node, Pod, Process};

        let lifetimes = [Process, Container, Pod, Node, Claim];
        let folders =
            Folders { wal: self.one_of(&lifetimes), chunks: Some(self.one_of(&lifetimes)), index: None };
        spec.settings = RunSettings {
            volumes: folders.are_persistent(),
            folders: Some(folders),
            deletes_claims: self.one_in(2),
            skips_empty_wal: true,
            stored_logs: true,
            supervisor: Some(self.one_of(&[
                Supervisor::StatefulSet,
                Supervisor::Deployment,
                Supervisor::OnFailure,
            ])),
            ..spec.settings
        };
        for change in
            [Command::Cordon { pod: self.one_of(pods) }, Command::Recover { pod: self.one_of(pods) }]
        {
            let at = self.0.between(Duration::from_secs(5), spec.until.0 - SETTLE_TIME);
            spec.steps.insert(0, TimedCommand::new(GoDuration(at), change));
        }
    }

    fn random_change(&mut self, pod: String, is_one_pod: bool) -> Command {
        let mut set = PodSettings::default();
        match self.up_to(14) {
            0..=1 => return Command::LoseDisk { pod },
            2..=3 => return Command::Flush { pod },
            4..=5 => return Command::PrepareShutdown { pod },
            6..=7 => {
                return Command::Shutdown { pod, flush: !self.one_in(3), delete_ring_tokens: self.one_in(2) };
            }
            8 => set.zone = Some(self.one_of(&["zone-a", "zone-b"]).into()),
            9 => set.zone_awareness_enabled = Some(self.one_in(2)),
            10 => set.heartbeat_timeout = Some(GoDuration::secs(60 + self.up_to(60))),
            11 => set.flush_on_shutdown = Some(self.one_in(2)),
            12 => set.unregister_on_shutdown = Some(self.one_in(2)),
            13 if is_one_pod => set.tokens = Some((0..8).map(|_| self.0.next_u64() as u32).collect()),
            _ => set.replication_factor = Some(1 + self.up_to(2) as usize),
        }
        Command::Configure { pod, set }
    }
}

/// Runs what [`generate_run`] returns, and checks the invariants of the cluster and of its log lines.
pub fn run_with_line_checks(spec: &Scenario) -> SwarmOutcome {
    let seed = spec.seed;
    match spec.start() {
        Ok(mut simulation) => {
            let failure = check_run(spec, &mut simulation).err();
            SwarmOutcome {
                seed,
                events: simulation.event_count(),
                fingerprint: simulation.fingerprint(),
                failure,
            }
        }
        Err(error) => {
            SwarmOutcome { seed, events: 0, fingerprint: 0, failure: Some(format!("no scenario: {error}")) }
        }
    }
}

fn check_run(spec: &Scenario, simulation: &mut Simulation) -> Result<(), String> {
    let mut checker = InvariantChecker::default();
    let mut prng = Prng::stream(spec.seed, "swarm", 2);
    let mut lost = KeySet::default();
    while simulation.now() < Instant::START + spec.until.0 {
        let now = simulation.now() + CHECK_INTERVAL;
        checker.run(simulation, now).map_err(|violation| violation.to_string())?;
        lost = check_lines(&LineAccount::new(simulation), &lost, &mut prng)
            .map_err(|rule| format!("at {}: {rule}", now.format_compact()))?;
    }
    await_convergence(simulation, &mut checker)?;
    if !keeps_wal_and_disks(spec) {
        return Ok(());
    }
    if !lost.is_empty() || simulation.world.ledger.tally.lines_lost > 0 {
        return Err("lines are lost although every WAL was kept".into());
    }
    let is_back = |pod: &Pod| pod.epoch == 0 || pod.process.as_deref().is_some_and(Process::takes_lines);
    let are_all_back = simulation.pods.iter().filter(|pod| pod.target.has_ingester()).all(is_back);
    // Without shared storage, nothing makes up for a missed copy.
    if !are_all_back || !spec.settings.chunks.is_shared() {
        return Ok(());
    }
    let seconds = LineAccount::new(simulation).seconds();
    let IndexIntervals { cut_period, upload_interval, resync_interval, .. } = spec.settings.index;
    let longest_life =
        spec.options.ingester.flush_after.0 + cut_period.0 + 2 * upload_interval.0 + resync_interval.0;
    simulation.run_until(simulation.now() + longest_life);
    match LineAccount::new(simulation).shares_of(seconds).gaps.first() {
        Some(gap) => Err(format!("all pods are back with their disks, but a gap remains: {gap:?}")),
        None => Ok(()),
    }
}

/// Returns the streams that have lost lines.
fn check_lines(account: &LineAccount<'_>, lost_before: &KeySet, prng: &mut Prng) -> Result<KeySet, String> {
    let shares = account.shares();
    for _ in 0..4 {
        let key = prng.next_u64() as u32;
        if !account.stream(key).into_iter().flat_map(|span| span.seconds).eq(account.seconds()) {
            return Err(format!("not every line of stream {key} is in exactly one state"));
        }
        let counted_as =
            LineState::ALL.into_iter().filter(|state| shares.streams[*state as usize].contains(key));
        if !counted_as.eq(account.stream_state(key)) {
            return Err(format!("the shares disagree with stream {key}"));
        }
    }
    let [.., lost] = shares.streams;
    if lost_before.without(&lost).is_empty() { Ok(lost) } else { Err("lost lines came back".into()) }
}

fn keeps_wal_and_disks(spec: &Scenario) -> bool {
    let harms_disk = |step: &TimedCommand| {
        matches!(step.command, Command::LoseDisk { .. } | Command::Start { rename: Some(_), .. })
    };
    let may_leave_disk = spec.settings.deletes_claims
        || spec.settings.folders.is_some_and(|folders| folders.has(Lifetime::Node));
    spec.options.ingester.wal
        && spec.settings.volumes
        && !may_leave_disk
        && !spec.steps.iter().any(harms_disk)
}
