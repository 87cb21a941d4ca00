//! Compares clusters that start settled with clusters that were started normally and left to run.

use std::collections::BTreeMap;
use std::num::NonZero;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use ringside_engine::base::time::{Instant, WallTime};
use ringside_engine::dskit::lifecycle::{self, RingKind};
use ringside_engine::dskit::memberlist::{MemberState, MemberlistTimer};
use ringside_engine::sim::experiment::convergence::KsComparison;
use ringside_engine::sim::experiment::swarm;
use ringside_engine::sim::{
    Command, EventKind, GoDuration, JournalEvent, Options, PodGroup, Process, Simulation, StoreKind, Target,
    http_get,
};

use super::cluster::{ms, secs};

const POD_COUNT: usize = 12;

/// Samples from many clusters, keyed by the name of the measurement. A count of `n` is stored as a duration
/// of `n` seconds.
type Samples = BTreeMap<&'static str, Vec<Duration>>;

/// Options for single-binary pods whose starts are spread over a minute. A minute is a multiple of all their
/// timer intervals, so the timers can have any phase.
fn cold_start_options() -> Options {
    let mut options =
        Options { groups: vec![PodGroup { count: POD_COUNT, ..PodGroup::default() }], ..Options::default() };
    options.deployment.start_spread = GoDuration::secs(60);
    options.deployment.restart_backoff = GoDuration::ZERO;
    options
}

fn settled_options() -> Options {
    Options { settled: true, ..cold_start_options() }
}

/// Measures one cluster per seed, after it has run undisturbed for `warm_up`.
fn sample_clusters(options: &Options, seed_count: u64, warm_up: Duration) -> Samples {
    let (next_seed, merged) = (AtomicU64::new(0), Mutex::new(Samples::new()));
    let thread_count = std::thread::available_parallelism().map_or(1, NonZero::get);
    std::thread::scope(|scope| {
        for _ in 0..thread_count {
            scope.spawn(|| {
                while let seed = next_seed.fetch_add(1, Ordering::Relaxed)
                    && seed < seed_count
                {
                    let mut simulation = Simulation::new(options.clone(), seed).unwrap();
                    simulation.run_until(Instant::START + warm_up);
                    let measured = measure(simulation, seed as usize % POD_COUNT);
                    let mut merged = merged.lock().unwrap();
                    measured
                        .into_iter()
                        .for_each(|(name, samples)| merged.entry(name).or_default().extend(samples));
                }
            });
        }
    });
    merged.into_inner().unwrap()
}

/// Samples a cluster's timers, queues and traffic, then kills the pod `victim` to measure failure detection.
fn measure(mut simulation: Simulation, victim: usize) -> Samples {
    let mut samples = Samples::new();
    let mut record = |name, sample| samples.entry(name).or_default().push(sample);
    let now = simulation.now();
    let wall_time = simulation.world.clock(0).wall_time_at(now);
    for (at, event) in simulation.world.scheduler.iter() {
        let name = match event.what {
            EventKind::Swim(MemberlistTimer::Gossip) => "until it gossips",
            EventKind::Swim(MemberlistTimer::Probe) => "until it probes",
            EventKind::Swim(MemberlistTimer::PushPull) => "until it exchanges everything",
            EventKind::Lifecycler { timer: lifecycle::LifecyclerTimer::Heartbeat, .. } => "until a heartbeat",
            EventKind::Probe => "until it is asked whether it is ready",
            _ => continue,
        };
        record(name, at.since(now));
    }
    let processes = || simulation.pods.iter().map(|pod| pod.process.as_deref().unwrap());
    for (pod, process) in processes().enumerate() {
        record(
            "messages queued",
            secs((process.kv.queued_local_count() + process.kv.queued_gossip_count()) as u64),
        );
        let neighbour_heartbeat = known_heartbeat(process, &simulation, (pod + 1) % POD_COUNT);
        record(
            "age of a heartbeat",
            wall_time.since(WallTime::from_unix_secs(neighbour_heartbeat)).unwrap_or_default(),
        );
    }
    let packets_sent = |simulation: &Simulation| {
        let processes = simulation.pods.iter().map(|pod| pod.process.as_ref().unwrap());
        processes.map(|process| process.writers.counters.packets_sent).collect::<Vec<_>>()
    };
    let before = packets_sent(&simulation);
    simulation.run_until(now + secs(1));
    let after = packets_sent(&simulation);
    after.iter().zip(before).for_each(|(after, before)| record("packets in a second", secs(after - before)));

    record("until a heartbeat is known to all", time_to_spread(&mut simulation, victim));
    let [time_to_suspect, time_to_dead] = time_to_detect(&mut simulation, victim);
    record("until a dead one is suspected", time_to_suspect);
    record("until all count it as dead", time_to_dead);
    samples
}

/// The timestamp of `pod`'s latest heartbeat in `process`'s copy of the ring, in Unix seconds.
fn known_heartbeat(process: &Process, simulation: &Simulation, pod: usize) -> i64 {
    let value = process.kv.store.get(process.ring_slot(RingKind::Ingester).unwrap().key).unwrap();
    let name = &simulation.pods[pod].name;
    value.states_and_heartbeats().find(|(id, ..)| *id == name).unwrap().2
}

/// Waits for a pod's next heartbeat, and measures how long it takes to reach all pods.
fn time_to_spread(simulation: &mut Simulation, pod: usize) -> Duration {
    let heartbeat_at = |simulation: &Simulation, observer: usize| {
        known_heartbeat(simulation.pods[observer].process.as_ref().unwrap(), simulation, pod)
    };
    let before = heartbeat_at(simulation, pod);
    while heartbeat_at(simulation, pod) == before {
        simulation.step();
    }
    let sent_at = simulation.now();
    while (0..POD_COUNT).any(|observer| heartbeat_at(simulation, observer) <= before) {
        simulation.step();
    }
    simulation.now().since(sent_at)
}

/// Kills a pod's machine, and measures the time until the first member suspects it, and until all consider it
/// dead.
fn time_to_detect(simulation: &mut Simulation, pod: usize) -> [Duration; 2] {
    let name = simulation.pods[pod].process.as_ref().unwrap().swim.as_ref().unwrap().name();
    let pod = simulation.pods[pod].name.to_string();
    simulation.apply(Command::Kill { pod, dark: true }).unwrap();
    let killed_at = simulation.now();
    let mut time_until = |is_reached: fn(&[MemberState]) -> bool| {
        loop {
            simulation.run_until(simulation.now() + ms(50));
            let processes = simulation.pods.iter().filter_map(|pod| pod.process.as_ref());
            // Memberlist eventually removes a dead node from the member list, so a missing node counts as
            // dead.
            let state =
                |process: &Process| process.swim.as_ref().unwrap().member(name).map(|member| member.state);
            let states = processes.map(|process| state(process).unwrap_or(MemberState::Dead));
            if is_reached(&states.into_iter().collect::<Vec<_>>()) {
                return simulation.now().since(killed_at);
            }
        }
    };
    [
        time_until(|states| states.contains(&MemberState::Suspect)),
        time_until(|states| states.iter().all(|state| *state == MemberState::Dead)),
    ]
}

/// Describes each measurement whose samples differ significantly from the reference.
fn differences(actual: &Samples, reference: &Samples) -> Vec<String> {
    assert_eq!(actual.keys().collect::<Vec<_>>(), reference.keys().collect::<Vec<_>>());
    let compared = actual.iter().map(|(name, samples)| (name, KsComparison::new(samples, &reference[name])));
    compared
        .filter(|(_, comparison)| !comparison.distributions_agree())
        .map(|(name, comparison)| format!("{name}: {comparison:?}"))
        .collect()
}

#[test]
fn a_settled_cluster_resembles_a_five_minute_old_one_but_not_a_synchronized_one() {
    const CLUSTER_COUNT: u64 = 30;

    let reference = sample_clusters(&cold_start_options(), CLUSTER_COUNT, secs(300));
    let differing =
        differences(&sample_clusters(&settled_options(), CLUSTER_COUNT, Duration::ZERO), &reference);
    assert!(differing.is_empty(), "{differing:#?}");

    let mut synchronized = cold_start_options();
    synchronized.deployment.start_spread = GoDuration::ZERO;
    let differing = differences(&sample_clusters(&synchronized, CLUSTER_COUNT / 3, secs(300)), &reference);
    for prefix in ["until a heartbeat:", "until it gossips:", "until it probes:"] {
        assert!(differing.iter().any(|text| text.starts_with(prefix)), "{differing:#?}");
    }
}

/// The value of every metric after running for `run_time`, averaged over all pods of a few clusters.
fn mean_metrics(options: &Options, run_time: Duration) -> BTreeMap<String, f64> {
    const CLUSTER_COUNT: u64 = 4;

    let mut sums = BTreeMap::new();
    let pod_count = options.groups[0].count;
    for seed in 0..CLUSTER_COUNT {
        let mut simulation = Simulation::new(options.clone(), seed).unwrap();
        simulation.run_until(Instant::START + run_time);
        for pod in 0..pod_count {
            let exposition = http_get(&mut simulation, pod as u32, "/metrics").body;
            let lines = exposition.lines().filter(|line| !line.starts_with('#'));
            for (name, value) in lines.filter_map(|line| line.rsplit_once(' ')) {
                *sums.entry(name.to_owned()).or_default() += value.parse::<f64>().unwrap();
            }
        }
    }
    sums.values_mut().for_each(|sum| *sum /= (pod_count as u64 * CLUSTER_COUNT) as f64);
    sums
}

#[test]
fn settled_metrics_are_close_to_those_of_a_ten_minute_old_cluster() {
    for pod_count in [3, 25] {
        let mut cold_start = cold_start_options();
        cold_start.groups[0].count = pod_count;
        let settled = Options { settled: true, ..cold_start.clone() };
        let (actual, reference) =
            (mean_metrics(&settled, Duration::ZERO), mean_metrics(&cold_start, secs(660)));
        assert_eq!(actual.keys().collect::<Vec<_>>(), reference.keys().collect::<Vec<_>>());
        for (name, expected) in reference.iter().filter(|(name, _)| !name.contains("_in_broadcast_queue")) {
            let value = actual[name];
            let differs = (value - expected).abs() > 2.0 && !(0.75..1.33).contains(&(value / expected));
            assert!(!differs, "{pod_count} pods: {name} is {value}, and {expected} in the other cluster");
        }
    }
}

/// One pod of each target, except for the ingesters: three of them, each in its own zone.
fn microservices() -> Vec<PodGroup> {
    let zones = ["zone-a", "zone-b", "zone-c"].map(String::from);
    let group = |target: Target| PodGroup {
        name: target.name().into(),
        count: if target == Target::Ingester { 3 } else { 1 },
        target,
        zones: zones.to_vec(),
        ..PodGroup::default()
    };
    Target::ALL.into_iter().map(group).collect()
}

#[test]
fn settled_processes_are_ready_immediately_and_stay_stable() {
    let rings = ["distributor", "compactor", "scheduler", "index-gateway", "ruler", "pattern-ingester"];
    for store in [StoreKind::Memberlist, StoreKind::Consul, StoreKind::Etcd, StoreKind::Inmemory] {
        let mut options = Options { settled: true, store, groups: microservices(), ..Options::default() };
        options.zone_awareness_enabled = true;
        options.lifecycler.rings = rings.map(String::from).into();
        options.memberlist.rejoin_interval = GoDuration::secs(50);
        let mut simulation = Simulation::new(options, 1).unwrap();
        for pod in 0..simulation.pods.len() as u32 {
            let response = http_get(&mut simulation, pod, "/ready");
            assert_eq!((response.status, &*response.body), (200, "ready\n"));
        }
        assert_eq!(simulation.check_convergence(), Ok(()));
        simulation.run_until(Instant::START + secs(180));
        let describe_notable = |event: &JournalEvent| match event {
            JournalEvent::Log { line, .. } if line.message.starts_with("re-join") => None,
            event if event.is_message() => None,
            event => Some(format!("{event:?}")),
        };
        let notable: Vec<_> =
            simulation.world.journal.entries().filter_map(|entry| describe_notable(&entry.what)).collect();
        assert!(notable.is_empty(), "{store:?}: {notable:#?}");
        assert_eq!(simulation.check_convergence(), Ok(()));
    }
}

#[test]
fn all_invariants_hold_in_random_clusters_that_start_settled() {
    let scenarios = (0..90).map(|seed| {
        let mut scenario = swarm::generate_scenario(seed);
        scenario.options.settled = true;
        scenario
    });
    let valid_scenarios: Vec<_> = scenarios.filter(|scenario| scenario.check().is_ok()).collect();
    assert!(valid_scenarios.len() > 45, "only {} of 90 can begin settled", valid_scenarios.len());
    for scenario in valid_scenarios {
        let (outcome, _) = swarm::run_scenario(&scenario).unwrap();
        assert_eq!(outcome.failure, None, "seed {}", scenario.seed);
    }
}
