//! Tests for running until a condition is met.

use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{HeartbeatHealth, InstanceDesc, InstanceState};
use ringside_engine::sim::experiment::swarm;
use ringside_engine::sim::{Command, Scenario, TimedCommand};

use super::*;

fn new_timeline(extra_fields: &str) -> Timeline {
    Timeline::new(Scenario::parse(&format!(r#"{{"name": "t", "until": "5m"{extra_fields}}}"#)).unwrap())
        .unwrap()
}

fn at_secs(secs: u64) -> Instant {
    Instant::START + Duration::from_secs(secs)
}

/// Runs a search to its end, in slices of `budget` work.
fn run_search(timeline: &mut Timeline, condition: StopCondition, budget: u64) -> Result<SearchHit, String> {
    let mut search = ConditionSearch::new(condition, timeline.simulation());
    loop {
        match search.run_to_event(timeline, budget) {
            SearchProgress::Found(hit) => return Ok(hit),
            SearchProgress::Going => {}
            SearchProgress::Nothing(reason) => return Err(reason),
        }
    }
}

const KILL_AT_30: &str = r#", "steps": [{"at": "30s", "do": {"kill": {"pod": "loki-1", "dark": true}}}],
    "options": {"deployment": {"restart_backoff": "0s"}}"#;

fn unhealthy(id: &str) -> StopCondition {
    StopCondition::Unhealthy { id: id.into() }
}

#[test]
fn a_killed_ingester_is_unhealthy_a_nanosecond_after_the_heartbeat_timeout() {
    let mut reference = new_timeline(KILL_AT_30);
    reference.seek(at_secs(40));
    let process = reference.simulation().pods[0].process.as_ref().unwrap();
    let last_heartbeat = process.ring_desc(INGESTER_RING).unwrap().ingesters["loki-1"].timestamp
        - reference.simulation().world.options.epoch;
    assert!((25..=30).contains(&last_heartbeat), "{last_heartbeat}");
    for (start, budget) in [(0, 1000), (40, 1), (89, u64::MAX)] {
        let mut timeline = new_timeline(KILL_AT_30);
        timeline.seek(at_secs(start.min(last_heartbeat as u64 + 59)));
        let hit = run_search(&mut timeline, unhealthy("loki-1"), budget).unwrap();
        assert_eq!(hit.at.nanos(), (last_heartbeat as u64 + 60) * 1_000_000_000 + 1);
        assert_eq!(timeline.now(), hit.at);
        assert!(hit.why.ends_with("its last heartbeat is older than the limit of 1m0s"), "{}", hit.why);
    }
}

#[test]
fn a_clock_that_is_ahead_sees_the_timeout_earlier() {
    let mut timeline = new_timeline(KILL_AT_30);
    let clock_command = Command::Clock { pod: "loki-2".into(), step_ms: 20_000 };
    timeline
        .schedule(TimedCommand { at: GoDuration::secs(50), command: clock_command, note: String::new() })
        .unwrap();
    let hit = run_search(&mut timeline, unhealthy("loki-1"), 1000).unwrap();
    assert_eq!(hit.pod, Some(2));
    assert_eq!((hit.at.nanos() - 1) % 1_000_000_000, 0);
    assert!((65..=70).contains(&(hit.at.nanos() / 1_000_000_000)), "{hit:?}");
}

#[test]
fn the_search_for_an_unhealthy_instance_gives_up_after_an_hour() {
    let mut timeline =
        new_timeline(r#", "options": {"groups": [{"count": 1}], "replication_factor": 1, "journal": 300}"#);
    assert_eq!(run_search(&mut timeline, unhealthy("loki-0"), 5000), Err("not within 1h0m0s".into()));
    assert_eq!(timeline.now(), at_secs(3600));
}

#[test]
fn the_search_stops_at_the_event_that_makes_the_views_agree() {
    let mut timeline = new_timeline("");
    let hit = run_search(&mut timeline, StopCondition::ViewsAgree, 500).unwrap();
    assert!(hit.why.starts_with("all 3 copies show the same "), "{}", hit.why);
    assert!(naive_views_agree(timeline.simulation()));
    timeline.step_back();
    assert!(!naive_views_agree(timeline.simulation()));
}

#[test]
fn a_condition_that_already_holds_is_found_at_once() {
    let mut timeline = new_timeline("");
    timeline.seek(at_secs(60));
    let events_before = timeline.simulation().event_count();
    assert_eq!(run_search(&mut timeline, StopCondition::ViewsAgree, 500).unwrap().at, at_secs(60));
    assert_eq!(run_search(&mut timeline, StopCondition::At(at_secs(60)), 500).unwrap().why, "it is 1:00");
    assert_eq!(timeline.simulation().event_count(), events_before);
}

#[test]
fn an_instant_between_two_events_is_reached_exactly() {
    let mut timeline = new_timeline("");
    let between_events = Instant::from_nanos(12_345_678_901);
    assert_eq!(run_search(&mut timeline, StopCondition::At(between_events), 7).unwrap().at, between_events);
    assert_eq!(timeline.now(), between_events);
}

#[test]
fn a_failing_push_is_found_with_lokis_error_and_its_distributor() {
    let json = r#", "steps": [{"at": "30s", "do": {"kill": {"pod": "loki-1"}}}, {"at": "30s", "do": {"kill": {"pod": "loki-2"}}}],
        "options": {"deployment": {"restart_backoff": "0s"}, "workload": {"pushes_per_second": 5, "queries_per_second": 1}}"#;
    let mut timeline = new_timeline(json);
    timeline.seek(at_secs(25));
    let before = timeline.simulation().world.ledger.tally;
    let push = run_search(&mut timeline, StopCondition::FirstFailedPush, 300).unwrap();
    assert!(push.at > at_secs(30) && push.at < at_secs(31), "{push:?}");
    assert!(push.why.starts_with("a push through loki-0 failed: rpc error: "), "{push:?}");
    assert_eq!(
        (push.pod, timeline.simulation().world.ledger.tally.pushes_failed),
        (Some(0), before.pushes_failed + 1)
    );
    let before = timeline.simulation().world.ledger.tally;
    let query = run_search(&mut timeline, StopCondition::FirstFailedQuery, 300).unwrap();
    let queries_failed = timeline.simulation().world.ledger.tally.queries_failed;
    assert_eq!(queries_failed, before.queries_failed + 1, "{query:?}");
}

#[test]
fn a_pod_on_a_lost_machine_is_suspected_by_its_memberlist_name() {
    let mut timeline = new_timeline(KILL_AT_30);
    timeline.seek(at_secs(29));
    let condition = || StopCondition::Suspected { pod: "loki-1".into() };
    let hit = run_search(&mut timeline, condition(), 300).unwrap();
    assert!(hit.why.contains(" suspects loki-1-"), "{hit:?}");
    assert!(hit.at > at_secs(30) && hit.at < at_secs(45), "{hit:?}");
    let second_hit = run_search(&mut timeline, condition(), 300).unwrap();
    assert!(second_hit.why.contains(" already suspects loki-1-"), "{second_hit:?}");
}

#[test]
fn log_line_search_ignores_case() {
    let mut timeline = new_timeline(KILL_AT_30);
    let condition = StopCondition::LogLine { text: "MARKING loki-1".into() };
    let hit = run_search(&mut timeline, condition, 300).unwrap();
    assert!(hit.why.contains("says: info Marking loki-1"), "{hit:?}");
}

fn observers(simulation: &Simulation) -> impl Iterator<Item = &Pod> {
    let watches_ring = |pod: &&Pod| {
        pod.process.as_ref().is_some_and(|process| process.ring_slot(INGESTER_RING).is_some())
            && !pod.paused
            && !pod.foreign
    };
    simulation.pods.iter().filter(watches_ring)
}

/// The reference implementation of `ViewsAgree`: compares all views, without caching.
fn naive_views_agree(simulation: &Simulation) -> bool {
    let live_entries = |pod: &Pod| {
        let desc = pod.process.as_ref()?.ring_desc(INGESTER_RING)?;
        let entries = desc.ingesters.iter().filter(|(_, entry)| entry.state != InstanceState::Left);
        Some(entries.map(|(id, entry)| (id.clone(), entry.state, entry.tokens.clone())).collect::<Vec<_>>())
    };
    let views: Vec<_> = observers(simulation).map(live_entries).collect();
    let is_yet_to_start = |pod: &Pod| {
        let group = &simulation.world.options.groups[pod.group as usize];
        let is_due = simulation.now() >= Instant::START + group.start_at.0;
        pod.epoch == 0 && !pod.foreign && is_due && pod.ordinal < group.started.unwrap_or(group.count)
    };
    !simulation.pods.iter().any(is_yet_to_start)
        && views.windows(2).all(|pair| pair[0] == pair[1])
        && views.first().is_some_and(|view| view.as_ref().is_some_and(|view| !view.is_empty()))
}

/// The reference implementation of `Unhealthy`: checks the heartbeat against every process's clock, without
/// caching.
fn naive_is_stale(simulation: &Simulation, id: &str, at: Instant) -> bool {
    let timeout = simulation.world.options.lifecycler.heartbeat_timeout.0;
    observers(simulation).any(|pod| {
        let process = pod.process.as_ref().unwrap();
        let wall_time: WallTime = simulation.world.clock(process.clock_offset).wall_time_at(at);
        let entry: Option<&InstanceDesc> =
            process.ring_desc(INGESTER_RING).and_then(|desc| desc.ingesters.get(id));
        entry.is_some_and(|entry| {
            entry.state != InstanceState::Left
                && !HeartbeatHealth::at(wall_time, timeout).is_recent(entry.timestamp)
        })
    })
}

#[test]
fn incremental_checks_match_the_naive_ones_after_every_event() {
    const MAX_EVENTS: u64 = 60_000;
    let (mut agreed_count, mut stale_count) = (0, 0);
    for seed in 0..30 {
        let scenario = swarm::generate_scenario(seed);
        if scenario.options.groups.iter().map(|group| group.count).sum::<usize>() > 8 {
            continue;
        }
        let mut simulation = scenario.start().unwrap();
        let id = simulation.pods[0].name.to_string();
        let mut agreement_search = ConditionSearch::new(StopCondition::ViewsAgree, &simulation);
        let mut staleness_search = ConditionSearch::new(unhealthy(&id), &simulation);
        for step in 0..MAX_EVENTS {
            let context =
                |simulation: &Simulation| format!("seed {seed}, step {step}, {:?}", simulation.now());
            let agrees = agreement_search.check(&simulation).is_some();
            assert_eq!(agrees, naive_views_agree(&simulation), "{}", context(&simulation));
            let is_stale = staleness_search.check(&simulation).is_some();
            let now = simulation.now();
            assert_eq!(is_stale, naive_is_stale(&simulation, &id, now), "{}", context(&simulation));
            if agrees {
                agreed_count += 1;
                agreement_search = ConditionSearch::new(StopCondition::ViewsAgree, &simulation);
            }
            stale_count += u64::from(is_stale);
            let Some(next_event_at) = simulation.next_event_at().filter(|next| *next < at_secs(400)) else {
                break;
            };
            let mut is_stale = is_stale;
            while let Some(deadline) = staleness_search.deadline()
                && simulation.now() < deadline
                && deadline < next_event_at
            {
                simulation.advance(deadline, u64::MAX);
                is_stale = staleness_search.check(&simulation).is_some();
                assert_eq!(is_stale, naive_is_stale(&simulation, &id, deadline), "{}", context(&simulation));
            }
            let just_before_next =
                Instant::from_nanos(next_event_at.nanos().max(1) - 1).max(simulation.now());
            assert_eq!(
                is_stale,
                naive_is_stale(&simulation, &id, just_before_next),
                "{}",
                context(&simulation)
            );
            simulation.step();
        }
    }
    assert!(agreed_count > 1000 && stale_count > 100, "{agreed_count} {stale_count}");
}

#[test]
fn central_store_updates_are_noticed_without_journal_entries() {
    let json = KILL_AT_30.replace(r#""options": {"#, r#""options": {"store": "consul", "#);
    let mut timeline = new_timeline(&json);
    assert_eq!(timeline.simulation().world.options.store, StoreKind::Consul);
    assert_eq!(
        run_search(&mut timeline, StopCondition::ViewsAgree, 100).unwrap().why.split(' ').next(),
        Some("all")
    );
    assert!(naive_views_agree(timeline.simulation()));
    let hit = run_search(&mut timeline, unhealthy("loki-1"), 100).unwrap();
    assert!(hit.at > at_secs(80) && hit.at < at_secs(91), "{hit:?}");
}

#[test]
fn served_waits_for_a_recovery_and_gives_up_on_a_permanent_outage() {
    let kill_two = |backoff: &str| {
        let steps = r#"[{"at": "60s", "do": {"kill": {"pod": "loki-1"}}}, {"at": "60s", "do": {"kill": {"pod": "loki-2"}}}]"#;
        let mut timeline = new_timeline(&format!(
            r#", "steps": {steps}, "options": {{"deployment": {{"restart_backoff": "{backoff}"}}}}"#
        ));
        timeline.seek(at_secs(62));
        let found = run_search(&mut timeline, StopCondition::Served, 1000).map(|found| found.at);
        (found, timeline.now())
    };
    let recovered_at = kill_two("10s").0.unwrap();
    assert!((at_secs(70)..at_secs(120)).contains(&recovered_at), "{recovered_at:?}");
    assert_eq!(kill_two("0s"), (Err("Start loki-1".into()), at_secs(62)));
}
