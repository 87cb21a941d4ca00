//! The kinds of incident. Each defines a cluster and the faults that affect it. The correct response isn't
//! stored here; it is determined by simulating every action.

use ringside_engine::base::text::format_list;
use ringside_engine::sim::{Command, GoDuration};

use super::action::ActionKind::{Configure, Forget, Heal, Restart};
use super::incident_builder::IncidentBuilder;
use super::lesson::LessonLink;
use super::link::Difficulty;
use super::moral::Claim::{self, ChangesLittle, DoesNotHelp, Harms, Helps, NothingFails};

/// When an incident begins, in seconds from the start of the run.
const START_SECS: u64 = 60;

/// Adds one kind of incident to a builder.
pub(super) type IncidentGenerator = fn(&mut IncidentBuilder);

/// The generators for a level's incident kinds. Existing links depend on these lists, so any change needs a
/// new `LINK_VERSION`.
pub(super) fn generators_for_level(level: Difficulty) -> [IncidentGenerator; 5] {
    match level {
        Difficulty::One => [cold_start, rollout, wal_replay, hung_pods, stale_entries],
        Difficulty::Two => [cpu_starvation, network_partition, wrong_bind_address, rollout, failed_join],
        Difficulty::Three => [
            split_brain,
            healed_partition,
            isolated_pod,
            stale_entry_with_starvation,
            rollout_with_starvation,
        ],
    }
}

impl IncidentBuilder {
    /// A random pod count that suits the level, for incidents that work with any count.
    fn random_pod_count(&mut self) -> usize {
        let (low, high) = match self.level {
            Difficulty::One => (3, 4),
            Difficulty::Two => (4, 6),
            Difficulty::Three => (6, 8),
        };
        self.random_between(low, high) as usize
    }

    fn create_pods(&mut self) -> usize {
        let count = self.random_pod_count();
        self.set_pod_count(count);
        count
    }

    fn scale(&mut self, at_secs: u64, count: usize, note: &str) {
        self.schedule(at_secs, Command::Scale { group: "loki".into(), count }, note);
    }

    /// Creates an even number of pods and partitions the network into two halves.
    fn split_in_half(&mut self, at_secs: u64) {
        let count = self.random_pod_count() & !1;
        self.set_pod_count(count);
        self.isolate_pods(at_secs, count / 2, count);
    }

    /// Cuts `count` random pods off from the rest of the `total` pods, and returns their names.
    fn isolate_pods(&mut self, at_secs: u64, count: usize, total: usize) -> Vec<String> {
        let isolated = self.random_pods(count, total);
        let others: Vec<_> =
            (0..total).map(|pod| format!("loki-{pod}")).filter(|pod| !isolated.contains(pod)).collect();
        let note = format!(
            "The network was cut: {} couldn’t reach {}.",
            format_list(&isolated),
            format_list(&others)
        );
        self.schedule(at_secs, Command::Partition { parts: vec![others, isolated.clone()] }, &note);
        isolated
    }

    /// Gives one of the first `candidate_count` pods CPU time for only 4 of every 18 seconds. The alert fires
    /// while that pod is running.
    fn starve_one_pod(&mut self, candidate_count: usize) {
        const CYCLE_SECS: u64 = 18;

        let pod = self.random_pods(1, candidate_count).remove(0);
        let cycles_before_alert = self.random_between(4, 7);
        for cycle in 0..cycles_before_alert + 17 {
            let pause_at_secs = START_SECS + CYCLE_SECS * cycle;
            let note = match cycle {
                0 => format!("{pod} got CPU time for only 4 of {CYCLE_SECS} seconds from here on."),
                _ => String::new(),
            };
            self.schedule(pause_at_secs, Command::Pause { pod: pod.clone() }, &note);
            self.schedule(pause_at_secs + 14, Command::Resume { pod: pod.clone() }, "");
        }
        self.alert_secs = START_SECS + CYCLE_SECS * cycles_before_alert - 1;
    }

    /// Sets up a cluster and scales it down by `removed_count` pods, whose entries stay in the ring. Returns
    /// the number of remaining pods.
    fn scale_down(&mut self, removed_count: usize) -> usize {
        let remaining_count = self.random_pod_count();
        let initial_count = remaining_count + removed_count;
        self.set_pod_count(initial_count);
        self.options.lifecycler.unregister_on_shutdown = false;
        let note = format!("The cluster was scaled from {initial_count} pods to {remaining_count}.");
        self.scale(START_SECS, remaining_count, &note);
        remaining_count
    }
}

const SECOND_RESTART_HARMS: (Claim, &str) =
    (Harms(Restart), "Another restart can take away a second ingester, and make requests fail.");
const SECOND_RESTART_IS_USELESS: (Claim, &str) =
    (ChangesLittle(Restart), "This ring copes with one more restart, but gains nothing from it.");

/// All pods start together, and at first none can find another.
fn cold_start(builder: &mut IncidentBuilder) {
    builder.create_pods();
    builder.options.settled = false;
    builder.options.memberlist.join_members = vec!["gossip-ring".into()];
    builder.options.dns.publish_not_ready_addresses = false;
    builder.alert_secs = builder.random_between(150, 200);
    builder.lesson = LessonLink::FAST_JOIN;
    builder.title = "The pods had just been started".into();
    builder.description = "None was ready yet, so none found another one to join, and each said so at level error. They tried again: \
                the errors are over, and `/ring` lists all ingesters as ACTIVE."
        .into();
    builder.claims = &[(NothingFails, "There is nothing to do.")];
}

/// A rollout restarts one pod after the other.
fn rollout(builder: &mut IncidentBuilder) {
    builder.create_pods();
    builder.options.ingester.wal_replay = GoDuration::secs(builder.random_between(40, 70));
    builder.options.deployment.replacement = GoDuration::secs(5);
    let note = "A rollout began: one pod after the other.";
    builder.schedule(START_SECS, Command::Rollout { group: "loki".into() }, note);
    builder.alert_secs = START_SECS + builder.random_between(35, 150);
    builder.lesson = LessonLink::ROLLOUT;
    builder.title = "A rollout was under way".into();
    builder.description =
        "Only one pod is away at a time, and the youngest pod is the one that isn’t ready.".into();
    builder.claims = &[SECOND_RESTART_HARMS, SECOND_RESTART_IS_USELESS];
}

/// Two of three pods are killed, and then replay their write-ahead logs.
fn wal_replay(builder: &mut IncidentBuilder) {
    builder.set_pod_count(3);
    builder.options.ingester.wal_replay = GoDuration::secs(builder.random_between(90, 150));
    let killed_pods = builder.random_pods(2, 3);
    let second_kill_at = START_SECS + builder.random_between(2, 9);
    for (pod, kill_at) in killed_pods.iter().zip([START_SECS, second_kill_at]) {
        let note = format!("{pod} ran out of memory and was killed.");
        builder.schedule(kill_at, Command::Kill { pod: pod.clone(), dark: false }, &note);
    }
    builder.alert_secs = second_kill_at + builder.random_between(30, 50);
    builder.lesson = LessonLink::WAL_REPLAY;
    builder.title = format!("{} replayed their write-ahead logs", format_list(&killed_pods));
    builder.description = "Their own logs say `recovering from checkpoint` or `recovering from WAL`. They reject pushes until that is \
        done. Afterwards, give them more memory, so that it doesn’t happen again.".into();
    builder.claims = &[(DoesNotHelp(Restart), "A restart doesn’t help: it only begins a replay again.")];
}

/// Two of three pods hang.
fn hung_pods(builder: &mut IncidentBuilder) {
    builder.set_pod_count(3);
    let hung_pod_names = builder.random_pods(2, 3);
    for pod in &hung_pod_names {
        let note = format!("{pod} hung, and never ran again.");
        builder.schedule(START_SECS, Command::Pause { pod: pod.clone() }, &note);
    }
    builder.alert_secs = START_SECS + builder.random_between(75, 120);
    builder.lesson = LessonLink::FROZEN_POD;
    builder.title = format!("{} hung", format_list(&hung_pod_names));
    builder.description = "Both are Running but not ready, their logs have ended, and `/ring` doesn’t answer. A pod that is only short \
        of CPU keeps logging.".into();
    builder.claims = &[(Helps(Restart), "Restart them: with one of them back, 2 of 3 ingesters respond.")];
}

/// Two pods are removed without unregistering, so their entries stay in the ring.
fn stale_entries(builder: &mut IncidentBuilder) {
    builder.scale_down(2);
    builder.alert_secs = START_SECS + builder.random_between(85, 150);
    builder.lesson = LessonLink::STALE_ENTRIES;
    builder.title = "2 pods were removed, and their entries stayed in the ring".into();
    builder.description =
        "`/ring` lists 2 ingesters that have no pod. They never come back, but queries still count on them."
            .into();
    builder.claims = &[(
        Helps(Forget),
        "With 1 entry forgotten, the ring tolerates the other. Forget both, but keep their volumes: \
         queries can lack recent lines until those pods return.",
    )];
}

/// An ingester is starved of CPU time, and logs warnings whenever it gets to run.
fn cpu_starvation(builder: &mut IncidentBuilder) {
    let count = builder.create_pods();
    builder.starve_one_pod(count);
    builder.lesson = LessonLink::FROZEN_POD;
    builder.title = "An ingester got too little CPU time".into();
    builder.description =
        "The others suspect it, and it refutes that each time. Its heartbeats come often enough.".into();
    builder.claims = &[
        (NothingFails, "One slow ingester stops no request."),
        (
            Helps(Restart),
            "Pushes that reach it can time out. A restart only pauses that, so raise its CPU limit.",
        ),
        (DoesNotHelp(Restart), "A restart doesn’t give it more CPU time. Raise its CPU limit."),
    ];
}

/// The network is cut between two halves.
fn network_partition(builder: &mut IncidentBuilder) {
    builder.options.memberlist.rejoin_interval = GoDuration::secs(30);
    builder.split_in_half(START_SECS);
    builder.alert_secs = START_SECS + builder.random_between(70, 95);
    builder.lesson = LessonLink::NETWORK;
    builder.title = "The network was cut in two".into();
    builder.description = "Every pod is running, but each half has the other one as UNHEALTHY on `/ring`. Connections between them \
        time out, so the cut goes on.".into();
    builder.claims = &[
        (DoesNotHelp(Restart), "A restart doesn’t repair a network."),
        (Helps(Heal), "Heal the network, and the halves rejoin."),
    ];
}

/// All pods restart with a `bind_addr` that none of them has.
fn wrong_bind_address(builder: &mut IncidentBuilder) {
    let count = builder.create_pods();
    builder.scale(START_SECS, 0, "All pods were stopped for an upgrade.");
    for pod in 0..count {
        let bind = Command::Bind {
            pod: format!("loki-{pod}"),
            bind: "198.51.100.7".into(),
            advertise: String::new(),
            taken: false,
        };
        let note = if pod == 0 {
            "`memberlist.bind_addr` was changed to 198.51.100.7, which no pod has."
        } else {
            ""
        };
        builder.schedule(START_SECS + 1, bind, note);
    }
    builder.scale(START_SECS + 45, count, "They were started again.");
    builder.alert_secs = START_SECS + 45 + builder.random_between(50, 90);
    builder.lesson = LessonLink::BIND_ADDRESS;
    builder.title = "The new configuration had a wrong address".into();
    builder.description = "Every pod logs `cannot assign requested address` and exits.".into();
    builder.claims = &[
        (DoesNotHelp(Restart), "Another restart ends the same way."),
        (Helps(Configure), "Correct the setting."),
    ];
}

/// A pod restarts while DNS is down, gives up joining, and stays in a ring of its own.
fn failed_join(builder: &mut IncidentBuilder) {
    let count = builder.create_pods();
    builder.options.memberlist.max_join_retries = 1;
    let pod = builder.random_pods(1, count).remove(0);
    builder.schedule(START_SECS, Command::Dns { down: true }, "DNS failed.");
    let note = format!("{pod} was moved to another node.");
    builder.schedule(START_SECS + 3, Command::Terminate { pod: pod.clone() }, &note);
    builder.schedule(START_SECS + 40, Command::Start { pod: pod.clone(), rename: None, address: None }, "");
    builder.schedule(START_SECS + 200, Command::Dns { down: false }, "DNS worked again.");
    builder.alert_secs = START_SECS + 205 + builder.random_between(0, 40);
    builder.lesson = LessonLink::FAST_JOIN;
    builder.title = format!("{pod} was alone in a ring of its own");
    builder.description = format!(
        "Every pod is ready, but `/ring` on {pod} lists only {pod}. Its log says `joining memberlist cluster failed`: it \
         gave up while DNS was down."
    );
    builder.claims = &[(Helps(Restart), "After a restart it tries again, and joins.")];
}

/// The network is cut and then heals, but the two halves keep separate rings.
fn split_brain(builder: &mut IncidentBuilder) {
    builder.split_in_half(START_SECS);
    let healed_at = START_SECS + builder.random_between(150, 180);
    builder.schedule(healed_at, Command::Heal {}, "The network worked again. Neither half noticed.");
    builder.alert_secs = healed_at + builder.random_between(75, 110);
    builder.lesson = LessonLink::REJOIN;
    builder.title = "The network worked again, but there were still 2 rings".into();
    builder.description = "Each half has the other one as UNHEALTHY on `/ring`, but port 7946 is open between them. Each half had given \
        the other one up, and stopped trying.".into();
    builder.claims =
        &[(Helps(Restart), "A restarted pod joins both; `rejoin_interval` would do that by itself.")];
}

/// The network is cut and then heals, and the pods rejoin by themselves.
fn healed_partition(builder: &mut IncidentBuilder) {
    builder.options.memberlist.rejoin_interval = GoDuration::secs(30);
    builder.split_in_half(START_SECS);
    let healed_at = START_SECS + builder.random_between(100, 130);
    builder.schedule(healed_at, Command::Heal {}, "The network worked again, and the pods rejoined.");
    builder.alert_secs = healed_at + builder.random_between(75, 110);
    builder.lesson = LessonLink::REJOIN;
    builder.title = "The network had been cut, and all was well again".into();
    builder.description = "The errors are more than a minute old, and `/ring` is the same on every pod: all ingesters are ACTIVE. \
                `memberlist.rejoin_interval` brought them together."
        .into();
    builder.claims = &[(NothingFails, "There is nothing left to do.")];
}

/// A pod is cut off from all others.
fn isolated_pod(builder: &mut IncidentBuilder) {
    builder.options.memberlist.rejoin_interval = GoDuration::secs(30);
    let count = builder.create_pods();
    let pod = builder.isolate_pods(START_SECS, 1, count).remove(0);
    builder.alert_secs = START_SECS + builder.random_between(70, 95);
    builder.lesson = LessonLink::NETWORK;
    builder.title = format!("{pod} was cut off from all others");
    builder.description = format!(
        "{pod} is ready and still takes requests, but its `/ring` has all others as UNHEALTHY. Its log still says `i/o \
         timeout`."
    );
    builder.claims = &[
        (DoesNotHelp(Restart), "A restart doesn’t repair a network."),
        (Helps(Heal), "Heal the network, and the pod rejoins."),
    ];
}

/// One pod is removed but its entry stays in the ring, and another pod is starved of CPU time.
fn stale_entry_with_starvation(builder: &mut IncidentBuilder) {
    let remaining_count = builder.scale_down(1);
    builder.starve_one_pod(remaining_count);
    builder.lesson = LessonLink::STALE_ENTRIES;
    builder.title = "1 pod was removed, and its entry stayed in the ring".into();
    builder.description = "`/ring` lists an ingester that has no pod. A ring tolerates 1 such entry, but another ingester is slow at \
        times, and then queries fail.".into();
    builder.claims = &[(Helps(Forget), "Forget the entry now, and raise the CPU limit in the morning.")];
}

/// A rollout is under way, and a pod that it hasn't reached yet is starved of CPU time.
fn rollout_with_starvation(builder: &mut IncidentBuilder) {
    rollout(builder);
    // The rollout restarts the last pods first, so starve one of the earlier pods.
    let count = builder.options.groups[0].count;
    builder.starve_one_pod(count - 3);
    builder.description += " Another ingester is short of CPU time: it is suspected, and refutes that.";
    builder.claims = &[
        SECOND_RESTART_HARMS,
        SECOND_RESTART_IS_USELESS,
        (
            Helps(Restart),
            "Pushes time out at the slow pod. A restart only pauses that, so raise its CPU limit.",
        ),
    ];
}
