//! Tests the answers about a real cluster against the simulator, and what its links contain.

use std::collections::BTreeMap;
use std::time::Duration;

use ringside_cluster::facts::{ClusterFacts, Fact};
use ringside_config::setup::read_layers;
use ringside_config::{ConfigReport, examine};
use ringside_doctor::rings::RingAssumptions;
use ringside_draw::snapshot::ProcessState;
use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::{Instant, WallTime};
use ringside_engine::dskit::ring::{Desc, InstanceDesc, InstanceState, Ring, RingConfig};
use ringside_engine::sim::{Command, GoDuration, Scenario, Simulation};
use ringside_simulator::setup::from_ring::{RealCondition, ScenarioAt};
use ringside_simulator::share::{MAX_LINK_BYTES, RunLink};
use ringside_testing::sweep;
use serde_json::json;

use super::*;
use crate::WhatIfQuery;

const NOW: i64 = 1_000_000;
const ZONE_AWARE: &str =
    "common: {replication_factor: 3, ring: {zone_awareness_enabled: true, kvstore: {store: memberlist}}}";
const NOT_ZONE_AWARE: &str =
    "common: {replication_factor: 3, ring: {zone_awareness_enabled: false, kvstore: {store: memberlist}}}";
const ONE_COPY: &str = "common: {replication_factor: 1}\nmemberlist: {join_members: [loki]}";

/// A ring whose names all contain `acme`, and whose first `dead` ingesters have stopped their heartbeats.
#[derive(Clone, Copy)]
struct Shape {
    ingesters: usize,
    zones: usize,
    dead: usize,
    tokens: usize,
}

const fn shape(ingesters: usize, zones: usize, dead: usize) -> Shape {
    Shape { ingesters, zones, dead, tokens: 128 }
}

impl Shape {
    fn ring(self, now: i64) -> Ring {
        let instance = |index: usize| {
            let (name, zone) = match self.zones {
                0 => (format!("acme-{index}"), String::new()),
                zones => (
                    format!("acme-ingester-z{}-{}", index % zones, index / zones),
                    format!("acme-zone-{}", index % zones),
                ),
            };
            let mut prng = Prng::stream(1, &name, 0);
            let mut tokens: Vec<_> = (0..self.tokens).map(|_| prng.next_u64() as u32).collect();
            tokens.sort_unstable();
            let entry = InstanceDesc {
                addr: "172.31.9.9:9095".into(),
                state: InstanceState::Active,
                timestamp: if index < self.dead { 1 } else { now },
                zone: zone.into(),
                tokens: tokens.into(),
                ..InstanceDesc::default()
            };
            (name, entry)
        };
        Ring::new(&(0..self.ingesters).map(instance).collect::<Desc>(), RingConfig::default())
    }

    fn with(self, config: &str) -> RealCluster {
        settings(config)
            .unwrap()
            .with_ring(&self.ring(NOW), WallTime::from_unix_secs(NOW), &BTreeMap::new())
            .unwrap()
    }
}

fn healthy_cluster(ingesters: usize, zones: usize, settings: RealCluster) -> RealCluster {
    let ring = shape(ingesters, zones, 0).ring(NOW);
    settings.with_ring(&ring, WallTime::from_unix_secs(NOW), &BTreeMap::new()).unwrap()
}

/// The copy of a healthy ring that My cluster opens in Simulate.
pub(crate) fn copy_of(ingesters: usize, zones: usize, settings: RealCluster) -> Scenario {
    let cluster = healthy_cluster(ingesters, zones, settings);
    Scenario { settings: cluster.run_settings(), ..cluster.scenario(&Fault::default()).scenario }
}

fn settings(config: &str) -> Option<RealCluster> {
    let report = (!config.is_empty()).then(|| examine(config).unwrap());
    let facts = read_layers(&[("values.yaml", config)]).ok();
    read_settings(&Vec::from_iter(&report), facts.as_ref())
}

/// Reads the settings as My cluster does.
pub(crate) fn read_settings(configs: &[&ConfigReport], facts: Option<&ClusterFacts>) -> Option<RealCluster> {
    let assumptions = RingAssumptions::from_evidence(configs.iter().copied(), &[]);
    let known = KnownSettings {
        replication_factor: assumptions.is_factor_known,
        zone_awareness: assumptions.is_awareness_known,
    };
    RealCluster::configured(&assumptions.ring, known, configs, facts)
}

/// Whether pushes and whether queries fail in the simulator, from its start until shortly after it opens.
fn simulated_failures(cluster: &RealCluster, fault: &Fault) -> (bool, bool) {
    let ScenarioAt { scenario, at } = cluster.scenario(fault);
    let mut simulation = scenario.start().unwrap();
    simulation.run_until(at + Duration::from_secs(20));
    let tally = simulation.world.ledger.tally;
    (tally.pushes_failed > 0, tally.queries_failed > 0)
}

#[test]
fn the_links_to_what_if_say_that_the_pods_have_no_volumes() {
    let values = "# helm.sh/chart: loki-6.55.0\ndeploymentMode: Distributed\n\
        ingester: {replicas: 3, zoneAwareReplication: {enabled: false}}";
    let cluster = shape(3, 0, 0).with(values);

    assert!(cluster.whatif_link("compare").contains("volumes=off"));
    assert!(cluster.loss_question().unwrap().link.contains("volumes=off"));
}

#[test]
fn the_loss_of_a_zone_fails_requests_only_without_zone_awareness() {
    let fault = Victim::Zone("acme-zone-0".into()).fault();

    assert_eq!(simulated_failures(&shape(6, 3, 0).with(ZONE_AWARE), &fault), (false, false));
    assert_eq!(simulated_failures(&shape(6, 3, 0).with(NOT_ZONE_AWARE), &fault), (true, true));
}

/// Asks as the page does, with the link's settings and the tab's ring.
fn answer(cluster: &RealCluster) -> String {
    let LossQuestion { link, ring } = cluster.loss_question().unwrap();
    assert!(!link.contains("acme"), "{link}");
    let linked = WhatIfQuery::from_link(&link).unwrap();
    let settings: BTreeMap<_, _> = linked.settings().map(|(knob, value)| (knob.name, value)).collect();
    let question = json!({ "name": linked.question.name, "settings": settings, "ring": ring });
    WhatIfQuery::from_json(&question.to_string()).unwrap().answer().unwrap().headline
}

#[test]
fn what_if_gets_the_ring_with_its_unavailable_ingesters() {
    for cluster in
        [shape(3, 0, 1).with(""), shape(12, 3, 1).with(ZONE_AWARE), shape(12, 3, 1).with(NOT_ZONE_AWARE)]
    {
        let headline = answer(&cluster);
        assert!(headline.starts_with("1 of your ") && headline.contains("UNHEALTHY"), "{headline}");
    }
    assert!(answer(&Shape { tokens: 0, ..shape(12, 0, 1) }.with("")).starts_with("Lose 2 of 12"));
    assert_eq!(shape(101, 0, 0).with("").loss_question(), None);
}

#[test]
fn the_loss_of_a_zone_opens_the_real_ring_with_that_zone_down() {
    let cluster = shape(6, 3, 0).with(ZONE_AWARE);
    let ScenarioAt { scenario, at } = cluster.scenario(&Victim::Zone("acme-zone-0".into()).fault());
    let mut simulation = scenario.start().unwrap();
    simulation.run_until(at);
    for (name, instance) in shape(6, 3, 0).ring(NOW).instances() {
        let pod = &simulation.pods[simulation.find_pod(name).unwrap() as usize];
        assert_eq!((&*pod.zone, pod.is_up()), (&*instance.zone, &*instance.zone != "acme-zone-0"));
        assert_eq!(scenario.options.tokens_files[&**name], *instance.tokens);
    }
}

#[test]
fn the_simulator_gets_the_settings_of_the_configuration() {
    let config = "common: {replication_factor: 5}\nmemberlist: {join_members: [loki], rejoin_interval: 90s}\n\
        ingester:\n  autoforget_unhealthy: true\n  lifecycler:\n    heartbeat_period: 7s\n    \
        unregister_on_shutdown: true\n    ring: {heartbeat_timeout: 3m, zone_awareness_enabled: true}\n";
    let options = shape(10, 5, 0).with(config).scenario(&Fault::default()).scenario.options;
    let lifecycler = &options.lifecycler;
    assert_eq!(options.replication_factor, 5);
    assert_eq!(
        [lifecycler.heartbeat_period, lifecycler.heartbeat_timeout, options.memberlist.rejoin_interval],
        [7, 180, 90].map(GoDuration::secs)
    );
    assert!(
        options.zone_awareness_enabled
            && lifecycler.unregister_on_shutdown
            && options.ingester.autoforget_unhealthy
    );
}

#[test]
fn settings_that_the_simulator_rejects_are_replaced_and_the_assumptions_say_so() {
    let cluster = shape(3, 0, 0).with("ingester: {lifecycler: {heartbeat_period: 0s}}");
    assert!(cluster.describe_assumptions().contains("can’t run your settings"));
    cluster.scenario(&Fault::default()).scenario.check().unwrap();
}

#[test]
fn a_cluster_that_writes_to_kafka_gets_no_copy() {
    assert_eq!(settings("distributor: {kafka_writes_enabled: true, ingester_writes_enabled: false}"), None);
}

#[test]
fn a_new_heartbeat_changes_nothing_and_a_silent_process_counts_as_lost() {
    let poll = |now: i64, states: &[(&str, ProcessState)]| {
        let states = states.iter().map(|(name, state)| ((*name).into(), *state)).collect();
        settings("")
            .unwrap()
            .with_ring(&shape(3, 0, 0).ring(now), WallTime::from_unix_secs(now), &states)
            .unwrap()
    };
    assert_eq!(poll(NOW, &[]), poll(NOW + 5, &[("acme-0", ProcessState::Up)]));
    assert_eq!(poll(NOW, &[("acme-0", ProcessState::Unknown)]), shape(3, 0, 1).with(""));
}

#[test]
fn no_secret_reaches_a_link_and_a_shared_link_has_tokens_but_no_names() {
    let config = "common:\n  instance_addr: 172.31.9.9\n  storage: {s3: {s3: 's3://key:hunter2@bucket', secret_access_key: hunter2}}\n\
        memberlist:\n  cluster_label: hunter2\n  node_name: hunter2\n  advertise_addr: 172.31.9.9\n  \
        join_members: ['dns+gossip.hunter2.svc:7946', 'http://user:hunter2@172.31.9.9']\n\
        ingester:\n  lifecycler:\n    availability_zone: hunter2\n    tokens_file_path: /hunter2\n    \
        ring: {zone_awareness_enabled: true, kvstore: {store: memberlist, prefix: hunter2, consul: {acl_token: hunter2}}}\n";
    let cluster = shape(6, 3, 1).with(config);
    let token_sets = |link: &RunLink| {
        let mut sets: Vec<_> = link.scenario.options.tokens_files.values().cloned().collect();
        sets.sort();
        sets
    };
    let victims = [Victim::Pod("acme-ingester-z1-0".into()), Victim::Zone("acme-zone-2".into())];
    for fault in victims.iter().map(Victim::fault).chain([Fault::default()]) {
        let own = RunLink::new(cluster.scenario(&fault).scenario);
        assert!(!own.to_file().contains("hunter2") && !own.to_file().contains("172.31"));
        let query = cluster.shareable(&fault).unwrap().to_long_query_string().unwrap();
        let shared = RunLink::from_query_string(&query).unwrap().unwrap();
        assert!(!shared.to_file().contains("acme"), "{}", shared.to_file());
        assert_eq!(token_sets(&shared), token_sets(&own));
        shared.scenario.start().unwrap();
    }
}

#[test]
fn small_clusters_fit_any_link_larger_ones_a_long_link_and_the_largest_a_file() {
    let shared = |ingesters, tokens| {
        Shape { tokens, ..shape(ingesters, 0, 0) }.with("").shareable(&Fault::default()).unwrap()
    };
    assert!(shared(7, 128).to_long_query_string().unwrap().len() <= MAX_LINK_BYTES);
    let long = shared(200, 128);
    assert_eq!(RunLink::from_query_string(&long.to_long_query_string().unwrap()), Ok(Some(long)));
    assert_eq!(shared(300, 128).to_long_query_string(), None);
    let largest = shared(300, 512);
    assert_eq!(largest.to_long_query_string(), None);
    let opened = RunLink::from_file(&largest.to_file()).unwrap();
    assert!(opened == largest && opened.at > Instant::START);
}

/// A cluster with one or two ingesters down or LEAVING, whose settings are all known.
fn random_faulty_cluster(prng: &mut Prng) -> RealCluster {
    let zones = [1, 2, 3, 3, 3, 4][prng.index(6)];
    let mut cluster = shape(4 + prng.index(6), zones, 0).with(ZONE_AWARE);
    for ingester in &mut cluster.ingesters {
        ingester.tokens = (0..64).map(|_| prng.next_u64() as u32).collect();
        ingester.tokens.sort_unstable();
    }
    for _ in 0..=prng.index(4) / 3 {
        let index = prng.index(cluster.ingesters.len());
        cluster.ingesters[index].condition =
            [RealCondition::Down, RealCondition::Down, RealCondition::Leaving][prng.index(3)];
    }
    let facts = &mut cluster.facts;
    facts.zone_awareness = Fact::Stated(zones > 1 && prng.index(4) > 0, None);
    facts.replication_factor = Fact::Stated([1, 2, 3, 3, 3, 3, 3, 5][prng.index(8)], None);
    facts.unregisters = Fact::Stated(prng.index(2) == 0, None);
    facts.durability.flush_on_shutdown = Fact::Stated(true, None);
    cluster
}

/// The share of pushes that fail, and whether queries do, while each command is given 40 seconds.
fn failures_after(mut simulation: Simulation, commands: impl IntoIterator<Item = Command>) -> (f64, bool) {
    let before = simulation.world.ledger.tally;
    for command in commands {
        simulation.apply(command).unwrap();
        simulation.run_until(simulation.now() + Duration::from_secs(40));
    }
    let tally = simulation.world.ledger.tally.since(before);
    (tally.pushes_failed as f64 / (tally.pushes_failed + tally.pushes_ok) as f64, tally.queries_failed > 0)
}

#[test]
fn the_simulator_agrees_on_the_loss_of_a_pod_or_a_zone_and_on_who_can_restart() {
    for seed in sweep::seeds(10, 200) {
        let mut prng = Prng::stream(seed, "faulty rings", 0);
        let model = LossModel::new(random_faulty_cluster(&mut prng).into());
        let ingesters = &model.cluster.ingesters;
        let ScenarioAt { mut scenario, at } = model.cluster.scenario(&Fault::default());
        let workload = &mut scenario.options.workload;
        workload.pushes_per_second = 40;
        workload.streams = 5_000;
        workload.streams_per_push = 1;
        workload.skew = 0;
        let mut simulation = scenario.start().unwrap();
        simulation.run_until(at);

        let chosen = &ingesters[prng.index(ingesters.len())];
        for victim in [Victim::Pod(chosen.name.clone()), Victim::Zone(chosen.zone.clone())] {
            let said = model.outcome(Some(&victim)).impact;
            let (share, queries_fail) = failures_after(simulation.clone(), victim.fault().command);
            let case = format!("{seed}: {victim:?}, {said:?}, {share}");
            assert_eq!(
                (said.unwritable_share > 0.0, said.queries_fail),
                (share > 0.0, queries_fail),
                "{case}"
            );
            assert!((said.unwritable_share - share).abs() < 0.08, "{case}");
        }
        let restartable = model.restartable().unwrap();
        for pod in ingesters.iter().filter(|ingester| !ingester.is_lost()).map(|active| &active.name) {
            let restart = vec![
                Command::Terminate { pod: pod.clone() },
                Command::Start { pod: pod.clone(), rename: None, address: None },
            ];
            let failures = failures_after(simulation.clone(), restart);
            assert_eq!(
                restartable.contains(&&**pod),
                failures == (0.0, false),
                "{seed}: {pod}, {failures:?}"
            );
        }
    }
}

#[test]
fn no_pod_is_said_to_be_able_to_restart_on_a_guess() {
    let count =
        |config| LossModel::new(shape(9, 3, 1).with(config).into()).restartable().map(|pods| pods.len());

    assert_eq!(["", ONE_COPY, NOT_ZONE_AWARE, ZONE_AWARE].map(count), [None, None, Some(0), Some(2)]);
}

#[test]
fn only_an_ingester_shows_whether_ingesters_unregister() {
    let [distributor, ingester] =
        [("distributor", true), ("ingester", false)].map(|(target, unregisters)| {
            let lifecycler = format!("ingester:\n lifecycler:\n  unregister_on_shutdown: {unregisters}");
            examine(&format!("target: {target}\n{ONE_COPY}\n{lifecycler}")).unwrap()
        });
    let ring = RingConfig::default();
    let known = KnownSettings::default();
    assert_eq!(
        RealCluster::configured(&ring, known, &[&distributor], None).unwrap().facts.unregisters.known(),
        None
    );

    for configs in [[&distributor, &ingester], [&ingester, &distributor]] {
        let settings = RealCluster::configured(&ring, known, &configs, None).unwrap();
        assert_eq!(settings.facts.unregisters.known(), Some(false));
    }
}
