//! A program as others may have written it against version 0.1.0 of the library. It has to compile and to answer as it did,
//! whatever moves inside: what it needs stays, if only as a re-export or a thin wrapper.

#![allow(deprecated, reason = "the old names are what is tested")]

#[allow(clippy::too_many_lines, reason = "it is one generated list")]
mod api;
#[allow(clippy::too_many_lines, reason = "it is one generated list")]
mod api_0_2;
mod worker;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use ringside::base::go::duration;
use ringside::base::time::{Instant, WallTime};
use ringside::cluster::history::History;
use ringside::cluster::origin::Origin;
use ringside::cluster::pasted::{self, Pages};
use ringside::cluster::{cors, endpoint, recording, ring_page};
use ringside::diagnose::config::{self, Flavour, Severity};
use ringside::diagnose::evidence::{self, Assumed, Finding, First, Situation, Witness, gather};
use ringside::diagnose::kind::{self, Kind};
use ringside::diagnose::log::{Decoder, Reading, catalogue, report};
use ringside::diagnose::report::{ConfigPart, Report, Urgency, markdown};
use ringside::diagnose::together::{Contradiction, Seen, compare};
use ringside::diagnose::{log, unpack, with_configs};
use ringside::draw::geometry::Size;
use ringside::draw::palette;
use ringside::draw::scene::Scene;
use ringside::draw::svg::{self, Colours};
use ringside::dskit::kv::{Clock, Edit, Key, KvMessage, MemberlistKv, RingBroadcast};
use ringside::dskit::lifecycle::RingKind;
use ringside::dskit::memberlist::Delegate as _;
use ringside::dskit::ring::{InstanceDesc, Operation, Ring, RingConfig, ShownState};
use ringside::lab::figure::{Figure, Opening};
use ringside::lab::share::Shared;
use ringside::lab::whatif::{Asked, QUESTIONS};
use ringside::loki::tally::{Tally, shares};
use ringside::loki::trace::{trace_key, trace_stream};
use ringside::loki::{Labels, token_for, with_service_name};
use ringside::sim::experiment::{Report as Ending, catalog};
use ringside::sim::{Command, Scenario, Simulation, Timeline};

const PAGE: &str = include_str!("../fixtures/pages/02_healthy/loki-1.ring.json.http");
const LOG: &str = include_str!("../../public/samples/doctor/dead-join-list.log");
const MISTAKES: &str = include_str!("../../public/samples/doctor/mistakes.yaml");

#[test]
fn a_saved_page_says_who_has_a_stream() {
    let page = ring_page::parse(PAGE).unwrap();
    let now = page.now.unwrap();
    assert_eq!(page.shown_state("loki-1"), ShownState::ACTIVE);
    let ring = Ring::new(&page.desc, RingConfig::default());
    let labels = with_service_name(&Labels::parse(r#"{app="api"}"#).unwrap());
    let key = token_for("tenant", labels.to_string());
    let trace = trace_key(&ring, key, Operation::WRITE_NO_EXTEND, now);
    let owners = trace.outcome.unwrap().instances;
    let names = BTreeSet::from_iter(owners.iter().map(|&owner| ring.id(owner).to_string()));
    assert_eq!(names, ["loki-1", "loki-2", "loki-3"].map(str::to_owned).into());
    assert_eq!(trace_stream(&ring, "tenant", &labels, now).write.candidates.len(), 3);
    let owned: u64 = shares(&ring, now).iter().map(|share| share.owned_keys).sum();
    assert_eq!(owned, 1 << 32);
    assert_eq!(Tally::of(&ring, now).writes.failing_keys, 0);
    assert_eq!(RingKind::Ingester.name(), "ingester");
}

#[test]
fn a_log_a_page_and_a_configuration_are_judged_together() {
    let mut decoder = Decoder::new();
    decoder.begin_file("loki-1.log");
    decoder.feed(LOG.as_bytes());
    let reading: Reading = decoder.finish();
    assert_eq!(reading.verdict, log::Verdict::Act);
    assert!(report::markdown(&reading).contains(&reading.headline[..20]));

    let examined = config::examine(MISTAKES).unwrap();
    assert_eq!((examined.flavour, examined.worst()), (Flavour::Loki, Some(Severity::Act)));
    let finding: &config::Finding = &examined.findings[0];
    assert!(!finding.rule.is_empty() && !finding.what.is_empty() && !finding.advice.is_empty());

    let mut witnesses: Vec<Witness> = Vec::new();
    assert!(gather::add(&mut witnesses, "loki-1", PAGE));
    let reading = with_configs::explained(reading, &[("loki.yaml", &examined)]);
    let assumed = Assumed::of([&examined].into_iter(), &witnesses);
    let situation: Situation = evidence::judge_all(&witnesses, &assumed, Some(&reading), &[&examined]);
    assert_eq!((situation.verdict, situation.verdict.key()), (evidence::Verdict::Act, "act"));
    let Finding { key, verdict, first: First { what, .. }, .. } = &situation.findings[0];
    assert!(!key.is_empty() && *verdict == evidence::Verdict::Act && !what.is_empty());
    let calm = evidence::judge(&witnesses, &Assumed::default());
    assert!(calm.is_calm() && !evidence::has_wrong_clock(&witnesses));

    let configs = vec![ConfigPart { name: "loki.yaml".into(), examined }];
    let all = Report::new(Some(reading), &witnesses, configs, WallTime::from_unix_secs(0));
    assert!(markdown(&situation, &all).contains(&situation.headline[..10]));
    assert_eq!(Urgency::Act.key(), "act");
    assert!(log::Verdict::Wait > Urgency::from(Severity::Look));
    assert_eq!(log::Verdict::NothingFound.name(), "nothing found");
    let page = ring_page::parse(PAGE).unwrap();
    let ring = Seen { page: &page, now: page.now.unwrap(), is_calm: true };
    let config = config::examine("common: {replication_factor: 5}\n").unwrap();
    let Contradiction { rule, severity, .. } = &compare(Some(&config), Some(ring), None)[0];
    assert_eq!((*rule, *severity), ("RING-FACTOR", Severity::Look));
    assert!(
        catalogue::Catalogue::embedded()
            .entries
            .iter()
            .any(|entry| entry.verdict == catalogue::Kind::Secondary)
    );
}

#[test]
fn inputs_are_told_apart_and_unpacked() {
    for (text, kind) in [(LOG, Kind::Log), (MISTAKES, Kind::Config), (PAGE, Kind::Page)] {
        assert_eq!(kind::detect(text.as_bytes(), true), kind);
        assert_eq!(Kind::of_key(kind.key()), Some(kind));
        assert!(!unpack::is_packed(text.as_bytes()));
    }
    let Pages { ring, .. } = pasted::parse(PAGE).unwrap();
    let mut history = History::default();
    let page = ring.unwrap();
    history.record(page.now.unwrap(), &page, Duration::from_secs(30));
    let saved = recording::write(&[("loki-1", "http://loki-1:3100/ring", &history)]);
    assert!(recording::is_one(&saved));
    assert_eq!(recording::read(&saved, Duration::from_secs(30)).unwrap()[0].name, "loki-1");
    assert_eq!(endpoint::complete("loki-1:3100").unwrap(), "http://loki-1:3100/ring");
    let origin: Origin = "https://docs.example".parse().unwrap();
    assert!(cors::tunnel(&origin).text.contains("https://docs.example"));
}

#[test]
fn a_simulated_cluster_runs_is_shared_and_drawn() {
    let scenario: Scenario = catalog::find("second-ghost").unwrap();
    let mut simulation = Simulation::of(&scenario).unwrap();
    simulation.run_until(Instant::START + duration::parse("30s").unwrap());
    let pod = simulation.pods[0].name.to_string();
    simulation.apply(Command::Kill { pod, dark: false }).unwrap();
    simulation.run_until(simulation.now() + Duration::from_secs(1));
    assert!(!simulation.pods[0].is_up());
    assert!(Timeline::new(scenario.clone()).is_ok());
    assert!(Ending::of(&catalog::find("healthy-3").unwrap()).unwrap().is_as_expected());

    let shared = Shared { at: Instant::from_nanos(60_000_000_000), ..Shared::new(scenario) };
    assert!(!shared.to_link().unwrap().is_empty());
    let mut figure = Figure::new(Opening::of(shared, |_| None).unwrap()).unwrap();
    figure.finish();
    let (size, mut scene) = (Size { width: 560.0, height: 520.0 }, Scene::default());
    figure.paint(size, &mut scene);
    let table = palette::of_theme(false);
    let drawn = svg::write(&scene, size, &figure.sentence(), Colours::Table(&table));
    assert!(drawn.starts_with("<svg"));
}

#[test]
fn stores_gossip_without_a_simulation() {
    let clock = Clock { epoch: WallTime::from_unix_secs(1_000), offset: 0 };
    let mut nodes = [(); 3].map(|()| MemberlistKv::new(1, Duration::from_secs(300), 4, clock));
    let ids: [Arc<str>; 3] = ["a", "b", "c"].map(Arc::from);
    for timestamp in 1_000..1_100 {
        for (node, id) in nodes.iter_mut().zip(&ids) {
            node.cas(
                Key(0),
                Edit::put(id, InstanceDesc { timestamp, ..InstanceDesc::default() }),
                Instant::START,
            );
        }
        for from in [0, 1, 2, 0] {
            let batch = nodes[from].get_broadcasts(3, 1 << 20).unwrap();
            assert_eq!(batch.messages().next().unwrap().change.ingesters[&ids[from]].timestamp, timestamp);
            nodes[(from + 1) % 3].notify_msg(Instant::START, &batch);
        }
    }
    for node in &mut nodes {
        node.store.catch_up_all();
        let value = node.store.get(Key(0)).unwrap();
        assert_eq!(Vec::from_iter(value.heartbeats().map(|(.., timestamp)| timestamp)), [1_099; 3]);
        assert_eq!(node.queued().count(), 3);
    }
    let whole = nodes[0].store.get(Key(0)).unwrap().desc().clone();
    let all = RingBroadcast::new(Arc::new(KvMessage::new(Key(0), whole, 0)), 2);
    let one = RingBroadcast::new(Arc::new(nodes[0].queued().next().unwrap().0.clone()), 1);
    assert!(all.invalidates(&one) && !one.invalidates(&all));
}

#[test]
fn the_store_of_a_simulated_process_can_be_read_and_written() {
    let mut simulation = Simulation::of(&catalog::find("six-ingesters").unwrap()).unwrap();
    simulation.run_until(Instant::START + Duration::from_secs(30));
    while simulation.pods[0].process.as_ref().unwrap().kv.queued_gossip() == 0 {
        simulation.step();
    }
    let now = simulation.now();
    let kv = &mut simulation.pods[0].process.as_mut().unwrap().kv;
    assert_eq!(kv.queued().count(), kv.queued_local() + kv.queued_gossip());
    let entry = InstanceDesc { timestamp: 1, ..InstanceDesc::default() };
    kv.cas(Key(0), Edit::put(&"guest".into(), entry), now);
    simulation.run_until(now + Duration::from_secs(2));
    assert!(simulation.pods[5].process.as_ref().unwrap().kv.store.get(Key(0)).unwrap().has("guest"));
}

#[test]
fn what_if_answers_with_numbers() {
    let mut asked = Asked::new("lose-ingesters").unwrap();
    asked.start_from(ring_page::parse(PAGE).unwrap()).unwrap();
    let runs = |job: &ringside::lab::whatif::Job| job.run(asked.seed, 0..asked.runs).unwrap();
    let samples = Vec::from_iter(asked.jobs().unwrap().iter().map(runs));
    let answer = asked.conclude(&samples);
    assert!(!answer.headline.is_empty() && !answer.points.is_empty());
    assert!(QUESTIONS.iter().any(|question| question.name == "lose-ingesters"));
}
