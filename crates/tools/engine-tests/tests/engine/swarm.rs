//! Swarm tests: checks the invariants in randomly generated clusters with every kind of fault, and checks the
//! generator's coverage.

use std::collections::BTreeMap;
use std::num::NonZero;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};

use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::swarm;
use ringside_engine::sim::{JournalEvent, Pod, PodManagement, Simulation, Target};
use serde_json::Value;

const SEED_COUNT: u64 = 300;

/// Coverage labels that at least one run must produce, in addition to `COMMANDS`: cluster configurations,
/// events and request errors.
const REQUIRED_COVERAGE: &[&str] = &[
    "store memberlist",
    "store consul",
    "store etcd",
    "store inmemory",
    "pods in order",
    "another cluster",
    "zones",
    "gossip by zones",
    "exit stopped",
    "exit killed",
    "exit failed",
    "member alive",
    "member suspect",
    "member dead",
    "member left",
    "instance PENDING",
    "instance JOINING",
    "instance ACTIVE",
    "instance LEAVING",
    "instance LEFT",
    "push ok",
    "push failed: at least ",
    "push failed: empty ring",
    "push failed: rpc error: code = DeadlineExceeded",
    "push failed: rpc error: code = Unavailable desc = connection error",
    "push failed: rpc error: code = Unavailable desc = Ingester is shutting down",
    "query ok",
    "query failed: empty ring",
    "query failed: rpc error",
    "query failed: too many unhealthy instances",
    "lines lost",
    "fault forget no-such-pod: 500",
    "packet",
    "push_pull",
];

#[test]
fn all_invariants_hold_in_random_clusters_and_every_event_is_covered() {
    let next_seed = AtomicU64::new(0);
    let results = Mutex::new((Vec::new(), BTreeMap::new()));
    let thread_count = std::thread::available_parallelism().map_or(1, NonZero::get);
    std::thread::scope(|scope| {
        for _ in 0..thread_count {
            scope.spawn(|| {
                while let seed = next_seed.fetch_add(1, Ordering::Relaxed)
                    && seed < SEED_COUNT
                {
                    let (failure, coverage) = run_seed(seed);
                    let mut results = results.lock().unwrap();
                    results.0.extend(failure);
                    for (label, count) in coverage {
                        *results.1.entry(label).or_insert(0) += count;
                    }
                }
            });
        }
    });
    let (failures, coverage) = results.into_inner().unwrap();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    let is_covered = |needle: &str| coverage.keys().any(|label: &String| label.contains(needle));
    let command_labels: Vec<_> = COMMANDS.iter().map(|name| format!("command {name}")).collect();
    let was_logged = |line: &str| {
        coverage.keys().any(|label| label.starts_with("log ") && label.contains(&format!(" {line}")))
    };
    let missing_log_lines: Vec<_> = REQUIRED_LOG_LINES.iter().filter(|line| !was_logged(line)).collect();
    let required = REQUIRED_COVERAGE.iter().map(ToString::to_string).chain(command_labels);
    let uncovered: Vec<_> = required.filter(|label| !is_covered(label)).collect();
    assert!(
        uncovered.is_empty() && missing_log_lines.is_empty(),
        "never happened: {uncovered:#?}, {missing_log_lines:#?}"
    );
}

/// Runs one seed, and returns the violated invariant, if any, and how often each event occurred.
fn run_seed(seed: u64) -> (Option<String>, BTreeMap<String, u64>) {
    let mut scenario = swarm::generate_scenario(seed);
    scenario.options.journal = usize::MAX;
    let (outcome, simulation) = swarm::run_scenario(&scenario).unwrap();
    let failure = outcome.failure.map(|failure| {
        format!(
            "seed {seed}: {failure}\n  again: cargo dev swarm --seeds 1 --from {seed}; its scenario: --print"
        )
    });
    let mut coverage = BTreeMap::new();
    let mut count_event = |label: String| *coverage.entry(label).or_insert(0) += 1;
    for step in &scenario.steps {
        let Ok(Value::Object(command)) = serde_json::to_value(&step.command) else { continue };
        command.keys().for_each(|name| count_event(format!("command {name}")));
    }
    let options = &scenario.options;
    count_event(format!("store {}", serde_json::to_value(options.store).unwrap().as_str().unwrap()));
    let conditions = [
        (options.deployment.pod_management == PodManagement::OrderedReady, "pods in order"),
        (options.groups.iter().any(|group| group.foreign), "another cluster"),
        (options.groups[0].zones.len() > 1, "zones"),
        (options.memberlist.zone_aware_routing, "gossip by zones"),
        (simulation.world.ledger.tally.lines_lost > 0, "lines lost"),
    ];
    conditions.iter().filter(|(applies, _)| *applies).for_each(|(_, label)| count_event((*label).into()));
    count_journal_events(&simulation, &mut count_event);
    (failure, coverage)
}

fn count_journal_events(simulation: &Simulation, count_event: &mut impl FnMut(String)) {
    for entry in simulation.world.journal.entries() {
        count_event(match &entry.what {
            JournalEvent::Log { line, .. } => format!("log {} {}", line.level.name(), line.message),
            JournalEvent::Fault { text, .. } => format!("fault {text}"),
            JournalEvent::Exited { reason } => format!("exit {}", format!("{reason:?}").to_lowercase()),
            JournalEvent::Member { state, .. } => {
                format!("member {}", ringside_engine::sim::member_state_label(*state))
            }
            JournalEvent::Instance { state, .. } => format!("instance {state}"),
            JournalEvent::Push { error: Some(error), .. } => format!("push failed: {error}"),
            JournalEvent::Push { .. } => "push ok".into(),
            JournalEvent::Query { error: Some(error), .. } => format!("query failed: {error}"),
            JournalEvent::Query { .. } => "query ok".into(),
            other => other.kind().into(),
        });
    }
}

#[test]
fn every_target_is_generated() {
    use Target::{All, Backend, Compactor, Distributor, Ingester, Querier, Read, Write};

    let groups: Vec<_> =
        (0..SEED_COUNT).flat_map(|seed| swarm::generate_scenario(seed).options.groups).collect();
    for target in [
        All,
        Backend,
        Compactor,
        Distributor,
        Ingester,
        Querier,
        Read,
        Write,
        Target::Ruler,
        Target::QueryScheduler,
        Target::QueryFrontend,
        Target::IndexGateway,
    ] {
        assert!(groups.iter().any(|group| group.target == target && group.count > 0), "{target:?}");
    }
}

#[test]
fn every_option_is_generated_with_a_non_default_value() {
    fn collect_leaves(path: &str, value: &Value, out: &mut Vec<(String, Value)>) {
        match value {
            Value::Object(fields) => {
                fields.iter().for_each(|(name, value)| collect_leaves(&format!("{path}.{name}"), value, out));
            }
            Value::Array(items) if path == ".groups" => {
                items.iter().for_each(|item| collect_leaves(path, item, out));
            }
            other => out.push((path.to_owned(), other.clone())),
        }
    }
    let leaves_of = |options: &ringside_engine::sim::Options| {
        let mut out = Vec::new();
        collect_leaves("", &serde_json::to_value(options).unwrap(), &mut out);
        out
    };
    let default_leaves = leaves_of(&ringside_engine::sim::Options::default());
    let generated_leaves: Vec<_> =
        (0..SEED_COUNT).flat_map(|seed| leaves_of(&swarm::generate_scenario(seed).options)).collect();
    let varies = |(path, value): &&(String, Value)| {
        generated_leaves.iter().any(|(other, other_value)| other == path && other_value != value)
    };
    let never_varied: Vec<_> =
        default_leaves.iter().filter(|leaf| !varies(leaf)).map(|(path, _)| path.as_str()).collect();
    // The generator never varies names, the clock's epoch or minimum latencies. It doesn't vary a group's
    // `heartbeat_timeout` either, because that would change the cluster that each existing seed generates.
    assert_eq!(
        never_varied,
        [
            ".central.latency_min",
            ".dns.server",
            ".dns.service",
            ".epoch",
            ".groups.heartbeat_timeout",
            ".network.latency_min",
            ".workload.tenant"
        ]
    );
}

#[test]
fn a_clone_made_mid_run_ends_in_the_same_state_as_the_original() {
    for seed in 0..40 {
        let scenario = swarm::generate_scenario(seed);
        let mut original = scenario.start().unwrap();
        let end = Instant::START + scenario.until.0;
        let split_at = Instant::from_nanos(end.nanos() / 40 * (1 + seed % 39));
        original.run_until(split_at);
        let mut copy = original.clone();
        original.run_until(end);
        copy.run_until(end);
        assert_eq!(
            (copy.event_count(), copy.fingerprint()),
            (original.event_count(), original.fingerprint()),
            "seed {seed}"
        );
        assert_eq!(dump_state(&copy), dump_state(&original), "seed {seed}");
    }
}

/// The state and counters of all pods, as text.
fn dump_state(simulation: &Simulation) -> Vec<String> {
    let dump_pod = |pod: &Pod| {
        let process = pod.process.as_ref().map(|process| {
            let rings: Vec<_> =
                process.rings.iter().map(|slot| (slot.kind, process.ring_desc(slot.kind))).collect();
            let swim =
                process.swim.as_ref().map(|swim| (swim.incarnation(), swim.members(), swim.health_score()));
            let (queued_bytes, counters) = (process.kv.queued_bytes(), &process.kv.counters);
            let (writer_counters, in_memory) =
                (&process.writers.counters, process.requests.in_memory_count());
            format!(
                "{rings:?} {swim:?} {queued_bytes} {counters:?} {writer_counters:?} {in_memory} {:?}",
                process.modules
            )
        });
        format!("{} {} {} {} {:?} {process:?}", pod.name, pod.epoch, pod.ready, pod.paused, pod.tokens)
    };
    let ledger = format!("{:?} {:?}", simulation.world.ledger.tally, simulation.world.ledger.errors);
    simulation.pods.iter().map(dump_pod).chain([ledger]).collect()
}

#[test]
fn the_same_seed_gives_the_same_run_and_another_seed_does_not() {
    for seed in 0..10 {
        assert_eq!(swarm::run_seed(seed).fingerprint, swarm::run_seed(seed).fingerprint);
        assert_ne!(swarm::run_seed(seed).fingerprint, swarm::run_seed(seed + 1).fingerprint);
    }
}

/// The names of all commands. Each must occur in at least one run.
const COMMANDS: [&str; 25] = [
    "bind",
    "block_port",
    "clock",
    "clog",
    "cut",
    "disk",
    "dns",
    "final_sleep",
    "forget",
    "heal",
    "init",
    "kill",
    "loss",
    "partition",
    "pause",
    "push",
    "query",
    "ready",
    "resume",
    "rollout",
    "scale",
    "start",
    "store",
    "terminate",
    "wal_replay",
];

/// Fragments of log lines that at least one run must produce. Lines that only appear after a race within
/// milliseconds, or after a token collision, are left out.
const REQUIRED_LOG_LINES: &[&str] = &[
    "Conflicting address for",
    "Got ping for unexpected node",
    "IP address lookup yielded no results",
    "Loki started",
    "Loki stopped",
    "Marking",
    "Push/Pull with",
    "Refuting a dead message",
    "Refuting a suspect message",
    "Refuting an alive message",
    "Suspect",
    "Using memberlist cluster label and node name",
    "WriteTo failed",
    "adding tokens from file",
    "auto-joining cluster after timeout",
    "autoforget have seen",
    "autoforget removed ingester",
    "changing instance state from",
    "compactor exiting",
    "compactor stopped",
    "discarding stream with unacceptable label",
    "error getting key",
    "error when leaving memberlist cluster",
    "existing instance found in ring",
    "failed to change instance state in the ring",
    "failed to fast-join the memberlist cluster at startup",
    "failed to heartbeat instance in the ring",
    "failed to lookup IP addresses",
    "failed to resolve",
    "failed to set state to LEAVING",
    "failed to verify tokens",
    "failed to write to the KV store, sleeping",
    "fast-joining node failed",
    "instance found in ring as JOINING",
    "instance is missing in the ring",
    "instance not found in ring",
    "instance removed from the KV store",
    "instance removed from the ring",
    "joining memberlist cluster failed",
    "joining memberlist cluster succeeded",
    "leaving memberlist cluster",
    "lifecycler entering final sleep before shutdown",
    "lifecycler loop() exited gracefully",
    "lifecycler loop() exited with error",
    "locally-generated broadcast messages left the queue",
    "memberlist fast-join failed to reach minimum required seed nodes",
    "memberlist fast-join finished",
    "memberlist fast-join starting",
    "memberlist zone-aware routing is skipped",
    "module failed",
    "not loading tokens from file, instance already in the ring",
    "not loading tokens from file, tokens file path is empty",
    "observing tokens before going ACTIVE",
    "re-joined memberlist cluster",
    "re-joining memberlist cluster failed",
    "ring doesn't exist in KV store yet",
    "ring lifecycler is shutting down",
    "ruler up and running",
    "token verification failed, observing",
    "token verification successful",
    "transfers are disabled",
    "unregistering instance from ring",
    "waiting for locally-generated broadcast messages",
];
