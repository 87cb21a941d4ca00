use std::time::Duration;

use ringside_cluster::counters::CounterWatch;
use ringside_cluster::endpoints::ring;
use ringside_cluster::recording;
use ringside_cluster::watch::{Source, SourceKind};
use ringside_draw::real::live::levels::{RequestLevel, RingLevel};
use ringside_draw::real::live::picture::{Copies, Flushes, LivePicture, MeasuredCluster, PodCondition};
use ringside_engine::base::time::WallTime;

use super::{Chronicle, ClusterView, Happening, Observation};
use crate::case::ClusterInputs;
use crate::case::assessment::UserChoices;
use crate::rings::ProcessEvidence;
use crate::rings::facts::background::PodCensus;

const INTERVAL: Duration = Duration::from_secs(5);
const HEARTBEAT_GAP: Duration = Duration::from_secs(30);
const START: i64 = 1_800_000_000;
const ALL: [&str; 3] = ["loki-0", "loki-1", "loki-2"];

fn time(second: i64) -> WallTime {
    WallTime::from_unix_secs(START + second)
}

fn view_at(sources: &[Source], at: WallTime) -> Option<ClusterView> {
    let sources: Vec<_> = sources.iter().collect();
    let evidence = sources.iter().filter_map(|source| ProcessEvidence::from_source(source, at)).collect();
    let mut inputs = ClusterInputs::new(evidence, &[], None);
    let is_empty = inputs.is_empty();
    inputs.add_histories(&sources, at);
    let assessment = (!is_empty).then(|| inputs.assess(&UserChoices::default(), None, None, at));
    let census = &PodCensus::default();
    Observation {
        sources: &sources,
        at,
        interval: INTERVAL,
        assessment: assessment.as_ref(),
        followed: None,
        census,
    }
    .view()
}

fn pods_at(sources: &[Source], at: WallTime) -> MeasuredCluster {
    let LivePicture::Pods(cluster) = view_at(sources, at).unwrap().picture else { panic!("no pods") };
    cluster
}

fn chronicle_of(sources: &[Source]) -> Chronicle {
    let mut chronicle = Chronicle::default();
    chronicle.catch_up(&sources.iter().collect::<Vec<_>>(), |at| view_at(sources, at));
    chronicle
}

/// A source that answers every 5 seconds for a minute, with the ring that `ids_at` gives for each round.
fn watch(name: &str, ids_at: impl Fn(i64) -> &'static [&'static str]) -> Source {
    let mut source = Source::new(name, &format!("http://{name}.example/ring"), SourceKind::Polled);
    (0..=12).for_each(|round| answer(&mut source, 5 * round, ids_at(round)));
    source
}

fn answer(source: &mut Source, second: i64, ids: &[&str]) {
    let now = START + second;
    let entry = |id: &&str| {
        let number = &id[5..];
        format!(
            r#"{{"id":"{id}","state":"ACTIVE","address":"10.0.0.1{number}:9095","timestamp":{now},"tokens":[1{number}]}}"#
        )
    };
    let entries = ids.iter().map(entry).collect::<Vec<_>>().join(",");
    let page = ring::parse(&format!(r#"{{"shards":[{entries}],"now":{now}}}"#)).unwrap();
    source.history.record(time(second), &page, HEARTBEAT_GAP);
}

#[test]
fn in_a_real_rollout_each_pod_keeps_its_card_and_nothing_is_a_fault() {
    let recording = include_str!("../../../../../public/samples/rollout.json");
    let sources: Vec<Source> =
        recording::parse(recording, HEARTBEAT_GAP).unwrap().into_iter().map(Into::into).collect();
    let chronicle = chronicle_of(&sources);
    let members =
        |cluster: &MeasuredCluster| cluster.pods.iter().map(|pod| pod.member.clone()).collect::<Vec<_>>();
    let last = pods_at(&sources, chronicle.end().unwrap());

    let mut away = Vec::new();
    for (at, levels) in chronicle.levels() {
        let cluster = pods_at(&sources, *at);
        assert_eq!(members(&cluster), members(&last));
        assert!(!cluster.pods.iter().any(|pod| pod.condition.is_fault()), "{cluster:#?}");
        assert!(!levels.requests.iter().any(|level| level.is_fault()), "{at:?}: {levels:?}");
        if let RingLevel::Away(names) = &levels.ring {
            away.extend(names.clone());
        }
    }
    away.dedup();
    assert_eq!(away.len(), 3, "{away:?}");
    assert!(
        last.pods.iter().all(|pod| pod.has_restarted && pod.chunks.is_some() && pod.disk.is_some()),
        "{last:#?}"
    );
    assert!(chronicle.levels().iter().any(|(_, levels)| levels.requests[0] == RequestLevel::NoSpare));
    let starts = chronicle.events().iter().filter(|event| matches!(event.happening, Happening::Started(_)));
    assert_eq!(starts.count(), 3, "{:#?}", chronicle.events());
}

#[test]
fn rings_alone_measure_nothing_and_a_pod_that_was_not_asked_is_unread() {
    let cluster = pods_at(&[watch("loki-0", |_| &ALL)], time(60));

    let conditions: Vec<_> = cluster.pods.iter().map(|pod| pod.condition.clone()).collect();
    assert_eq!(
        conditions,
        [PodCondition::Running { is_ready: false, uptime: None }, PodCondition::Unread, PodCondition::Unread]
    );
    assert_eq!(cluster.levels, [RequestLevel::Unmeasured; 2]);
    assert!(cluster.pods.iter().all(|pod| pod.chunks.is_none() && pod.flushes.is_none() && !pod.gets_writes));
}

#[test]
fn old_answers_are_no_data_and_leave_a_gap_in_the_lanes() {
    let mut sources = [watch("loki-0", |_| &ALL)];
    assert!(
        pods_at(&sources, time(600))
            .pods
            .iter()
            .all(|pod| pod.condition == PodCondition::Stale && pod.ring.is_none())
    );

    answer(&mut sources[0], 600, &ALL);
    let levels: Vec<_> =
        chronicle_of(&sources).levels().iter().map(|(at, it)| (*at, it.ring.clone())).collect();
    assert_eq!(
        levels,
        [(time(0), RingLevel::Whole(3)), (time(65), RingLevel::NoData), (time(600), RingLevel::Whole(3))]
    );
}

#[test]
fn a_pod_that_failed_to_join_is_alone_and_the_others_are_not_blamed() {
    let sources =
        [watch("loki-0", |_| &ALL[..2]), watch("loki-1", |_| &ALL[..2]), watch("loki-2", |_| &ALL[2..])];
    let cluster = pods_at(&sources, time(60));

    let faults: Vec<_> = cluster.pods.iter().map(|pod| pod.condition.is_fault()).collect();
    assert_eq!((faults, cluster.copies), (vec![false, false, true], Copies::Separate(2)));
}

#[test]
fn a_gateway_whose_answers_alternate_shows_two_rings_and_no_pods() {
    let sources = [watch("gateway", |round| if round % 3 == 2 { &ALL[2..] } else { &ALL[..2] })];
    let view = view_at(&sources, time(60)).unwrap();

    let LivePicture::Answers(answers) = view.picture else { panic!("{view:#?}") };
    let rings: Vec<_> = answers.rings.iter().map(|ring| (ring.entries.len(), ring.is_separate)).collect();
    assert_eq!((rings, view.levels.ring), (vec![(2, false), (1, true)], RingLevel::Separate(2)));
    assert_eq!(answers.recent.iter().flatten().filter(|answer| answer.copy == 1).count(), 4);
}

#[test]
fn a_lone_ingester_whose_pushes_work_gets_no_warning_about_a_spare() {
    let mut sources = [watch("loki-0", |_| &ALL[..1])];
    for second in [50, 55, 60] {
        let pushes = r#"loki_request_duration_seconds_count{route="loki_api_v1_push",status_code="204"}"#;
        let metrics = format!("loki_distributor_replication_factor 1\n{pushes} {second}\n");
        sources[0].history.record_metrics(time(second), &metrics, INTERVAL);
    }

    assert_eq!(pods_at(&sources, time(60)).levels[0], RequestLevel::Work);
}

#[test]
fn a_flush_that_fails_is_an_event() {
    let mut sources = [watch("loki-0", |_| &ALL)];
    for (second, failures) in [(40, 0), (45, 0), (50, 3), (55, 6), (60, 9)] {
        let metrics = format!("loki_ingester_chunks_flush_failures_total {failures}\n");
        sources[0].history.record_metrics(time(second), &metrics, INTERVAL);
    }
    let chronicle = chronicle_of(&sources);

    let happenings: Vec<_> = chronicle.events().iter().map(|event| event.happening.clone()).collect();
    assert_eq!(happenings, [Happening::FirstRing { size: 3 }, Happening::FlushesFail]);
}

#[test]
fn only_a_counter_that_rises_shows_a_flush() {
    let mut sources = [watch("loki-0", |_| &ALL)];
    for (second, flushed) in [(40, 7), (45, 7), (50, 9), (55, 9), (60, 9)] {
        let metrics = format!(
            "loki_ingester_chunks_flushed_total {flushed}\nloki_ingester_chunks_flush_failures_total 0\n"
        );
        sources[0].history.record_metrics(time(second), &metrics, INTERVAL);
    }

    assert_eq!(pods_at(&sources, time(45)).pods[0].flushes, Some(Flushes::NoneSeen));
    assert_eq!(
        pods_at(&sources, time(60)).pods[0].flushes,
        Some(Flushes::Worked { ago: Duration::from_secs(10) })
    );
}

#[test]
fn a_card_has_the_gauges_that_only_the_server_has_read() {
    let mut counters = CounterWatch::default();
    let metrics = "loki_ingester_memory_chunks 12\nloki_ingester_wal_disk_usage_percent 0.002\n";
    counters.record(metrics, time(60), INTERVAL);
    let sources = [&watch("loki-0", |_| &ALL)];
    let mut served = PodCensus::default();
    counters.add_to(served.traffic.get_or_insert_default(), "loki-0");
    let inputs = ClusterInputs::default().with_census(served);
    let assessment = Some(&inputs.assess(&UserChoices::default(), None, None, time(60)));
    let census = &PodCensus::default();

    let view = Observation {
        sources: &sources,
        at: time(60),
        interval: INTERVAL,
        assessment,
        followed: None,
        census,
    }
    .view();

    let LivePicture::Pods(cluster) = view.unwrap().picture else { panic!("no pods") };
    assert_eq!((cluster.pods[0].chunks, cluster.pods[0].disk), (Some(12), Some(0.002)));
}

#[test]
fn an_address_with_a_configuration_but_no_metrics_is_not_taken_for_that_pod() {
    let gateway = watch("gateway", |_| &ALL);
    let mut census = PodCensus::default();
    census.ingester_ids.insert("gateway".into(), "loki-1".into());
    let observation = Observation {
        sources: &[&gateway],
        at: time(60),
        interval: INTERVAL,
        assessment: None,
        followed: None,
        census: &census,
    };

    assert!(matches!(observation.view().unwrap().picture, LivePicture::Answers(_)));
}

#[test]
fn a_pod_has_only_the_parts_that_its_metrics_show() {
    let mut sources = ALL.map(|name| watch(name, |_| &ALL));
    let write = "loki_distributor_replication_factor 3\n";
    sources[0].history.record_metrics(time(60), write, INTERVAL);
    sources[1].history.record_metrics(
        time(60),
        &format!("{write}loki_querier_worker_concurrency 4"),
        INTERVAL,
    );

    let parts: Vec<_> = pods_at(&sources, time(60)).pods.iter().map(|pod| pod.parts).collect();

    assert_eq!(parts, [[true, false], [true, true], [false, false]]);
}
