use super::*;
use crate::base::time::WallTime;
use crate::dskit::ring::{HeartbeatHealth, InstanceDesc, InstanceState};
use crate::sim::experiment::swarm;
use crate::sim::{Command, Pod, Scenario, StoreKind, TimedCommand};

fn new_timeline(json: &str) -> Timeline {
    Timeline::new(Scenario::parse(&format!(r#"{{"name": "t", "until": "5m"{json}}}"#)).unwrap()).unwrap()
}

fn at(secs: u64) -> Instant {
    Instant::START + Duration::from_secs(secs)
}

/// Runs a search to its end, in slices of `budget` work.
fn run_search(timeline: &mut Timeline, condition: StopCondition, budget: u64) -> Result<SearchHit, String> {
    let mut search = ConditionSearch::new(condition, timeline.present());
    loop {
        match search.run_to_event(timeline, budget) {
            SearchProgress::Found(found) => return Ok(found),
            SearchProgress::Going => {}
            SearchProgress::Nothing(why) => return Err(why),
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
    reference.seek(at(40));
    let process = reference.present().pods[0].process.as_ref().unwrap();
    let last_heartbeat =
        process.desc(RING).unwrap().ingesters["loki-1"].timestamp - reference.present().world.options.epoch;
    assert!((25..=30).contains(&last_heartbeat), "{last_heartbeat}");
    for (start, budget) in [(0, 1000), (40, 1), (89, u64::MAX)] {
        let mut timeline = new_timeline(KILL_AT_30);
        timeline.seek(at(start.min(last_heartbeat as u64 + 59)));
        let found = run_search(&mut timeline, unhealthy("loki-1"), budget).unwrap();
        assert_eq!(found.at.nanos(), (last_heartbeat as u64 + 60) * 1_000_000_000 + 1);
        assert_eq!(timeline.now(), found.at);
        assert!(found.why.ends_with("its last heartbeat is 1m0.1s old, the limit is 1m0s"), "{}", found.why);
    }
}

#[test]
fn a_clock_that_is_ahead_sees_the_timeout_earlier() {
    let mut timeline = new_timeline(KILL_AT_30);
    let clock = Command::Clock { pod: "loki-2".into(), step_ms: 20_000 };
    timeline.schedule(TimedCommand { at: Span::secs(50), command: clock, note: String::new() }).unwrap();
    let found = run_search(&mut timeline, unhealthy("loki-1"), 1000).unwrap();
    assert_eq!(found.pod, Some(2));
    assert_eq!((found.at.nanos() - 1) % 1_000_000_000, 0);
    assert!((65..=70).contains(&(found.at.nanos() / 1_000_000_000)), "{found:?}");
}

#[test]
fn a_healthy_instance_is_not_found_within_an_hour() {
    let mut timeline =
        new_timeline(r#", "options": {"groups": [{"count": 1}], "replication_factor": 1, "journal": 300}"#);
    assert_eq!(run_search(&mut timeline, unhealthy("loki-0"), 5000), Err("not within 1h0m0s".into()));
    assert_eq!(timeline.now(), at(3600));
}

#[test]
fn the_search_stops_at_the_event_that_makes_the_views_agree() {
    let mut timeline = new_timeline("");
    let found = run_search(&mut timeline, StopCondition::ViewsAgree, 500).unwrap();
    assert!(found.why.starts_with("all 3 copies show the same "), "{}", found.why);
    assert!(naive_views_agree(timeline.present()));
    timeline.step_back();
    assert!(!naive_views_agree(timeline.present()));
}

#[test]
fn a_condition_that_already_holds_is_found_at_once() {
    let mut timeline = new_timeline("");
    timeline.seek(at(60));
    let steps = timeline.present().steps();
    assert_eq!(run_search(&mut timeline, StopCondition::ViewsAgree, 500).unwrap().at, at(60));
    assert_eq!(run_search(&mut timeline, StopCondition::At(at(60)), 500).unwrap().why, "it is 1:00");
    assert_eq!(timeline.present().steps(), steps);
}

#[test]
fn an_instant_between_two_events_is_reached_exactly() {
    let mut timeline = new_timeline("");
    let odd = Instant::from_nanos(12_345_678_901);
    assert_eq!(run_search(&mut timeline, StopCondition::At(odd), 7).unwrap().at, odd);
    assert_eq!(timeline.now(), odd);
}

#[test]
fn a_failing_push_is_found_with_lokis_error_and_its_distributor() {
    let json = r#", "steps": [{"at": "30s", "do": {"kill": {"pod": "loki-1"}}}, {"at": "30s", "do": {"kill": {"pod": "loki-2"}}}],
        "options": {"deployment": {"restart_backoff": "0s"}, "workload": {"pushes_per_second": 5, "queries_per_second": 1}}"#;
    let mut timeline = new_timeline(json);
    timeline.seek(at(25));
    let before = timeline.present().world.ledger.tally;
    let push = run_search(&mut timeline, StopCondition::FirstFailedPush, 300).unwrap();
    assert!(push.at > at(30) && push.at < at(31), "{push:?}");
    assert!(push.why.starts_with("a push through loki-0 failed: rpc error: "), "{push:?}");
    assert_eq!(
        (push.pod, timeline.present().world.ledger.tally.pushes_failed),
        (Some(0), before.pushes_failed + 1)
    );
    let before = timeline.present().world.ledger.tally;
    let query = run_search(&mut timeline, StopCondition::FirstFailedQuery, 300).unwrap();
    let queries_failed = timeline.present().world.ledger.tally.queries_failed;
    assert_eq!(queries_failed, before.queries_failed + 1, "{query:?}");
}

#[test]
fn a_dark_pod_is_suspected_by_its_node_name() {
    let mut timeline = new_timeline(KILL_AT_30);
    timeline.seek(at(29));
    let until = || StopCondition::Suspected { pod: "loki-1".into() };
    let found = run_search(&mut timeline, until(), 300).unwrap();
    assert!(found.why.contains(" suspects loki-1-"), "{found:?}");
    assert!(found.at > at(30) && found.at < at(45), "{found:?}");
    let again = run_search(&mut timeline, until(), 300).unwrap();
    assert!(again.why.contains(" already suspects loki-1-"), "{again:?}");
}

#[test]
fn log_line_search_ignores_case() {
    let mut timeline = new_timeline(KILL_AT_30);
    let until = StopCondition::LogLine { text: "MARKING loki-1".into() };
    let found = run_search(&mut timeline, until, 300).unwrap();
    assert!(found.why.contains("says: info Marking loki-1"), "{found:?}");
}

fn observers(simulation: &Simulation) -> impl Iterator<Item = &Pod> {
    let watches_ring = |pod: &&Pod| {
        pod.process.as_ref().is_some_and(|process| process.slot(RING).is_some())
            && !pod.paused
            && !pod.foreign
    };
    simulation.pods.iter().filter(watches_ring)
}

/// The reference for `ViewsAgree`: compares all views, without caching.
fn naive_views_agree(simulation: &Simulation) -> bool {
    let live_entries = |pod: &Pod| {
        let desc = pod.process.as_ref()?.desc(RING)?;
        let entries = desc.ingesters.iter().filter(|(_, entry)| entry.state != InstanceState::Left);
        Some(
            entries
                .map(|(id, entry)| (id.clone(), entry.state, entry.tokens.clone()))
                .into_iter()
                .collect::<Vec<_>>(),
        )
    };
    let views: Vec<_> = observers(simulation).map(live_entries).into_iter().collect();
    let is_yet_to_start = |pod: &Pod| {
        let group = &simulation.world.options.groups[pod.group as usize];
        let is_due = simulation.now() >= Instant::START + group.start_at.0;
        pod.epoch == 0 && !pod.foreign && is_due && pod.ordinal < group.started.unwrap_or(group.count)
    };
    !simulation.pods.iter().any(is_yet_to_start)
        && views.windows(2).all(|pair| pair[0] == pair[1])
        && views.first().is_some_and(|view| view.as_ref().is_some_and(|view| !view.is_empty()))
}

/// The reference for `Unhealthy`: checks every process's clock, without caching.
fn naive_is_stale(simulation: &Simulation, id: &str, at: Instant) -> bool {
    let timeout = simulation.world.options.lifecycler.heartbeat_timeout.0;
    observers(simulation).any(|pod| {
        let process = pod.process.as_ref().unwrap();
        let wall: WallTime = simulation.world.clock(process.clock_offset).at(at);
        let entry: Option<&InstanceDesc> = process.desc(RING).and_then(|desc| desc.ingesters.get(id));
        entry.is_some_and(|entry| {
            entry.state != InstanceState::Left
                && !HeartbeatHealth::at(wall, timeout).is_recent(entry.timestamp)
        })
    })
}

#[test]
fn incremental_checks_match_the_naive_ones_after_every_event() {
    const MAX_EVENTS: u64 = 60_000;
    let (mut agreed_count, mut stale_count) = (0, 0);
    for seed in 0..30 {
        let scenario = swarm::scenario(seed);
        if scenario.options.groups.iter().map(|group| group.count).sum::<usize>() > 8 {
            continue;
        }
        let mut simulation = Simulation::from_scenario(&scenario).unwrap();
        let id = simulation.pods[0].name.to_string();
        let mut views = ConditionSearch::new(StopCondition::ViewsAgree, &simulation);
        let mut stale = ConditionSearch::new(unhealthy(&id), &simulation);
        for step in 0..MAX_EVENTS {
            let context =
                |simulation: &Simulation| format!("seed {seed}, step {step}, {:?}", simulation.now());
            let agrees = views.check(&simulation).is_some();
            assert_eq!(agrees, naive_views_agree(&simulation), "{}", context(&simulation));
            let is_stale = stale.check(&simulation).is_some();
            let now = simulation.now();
            assert_eq!(is_stale, naive_is_stale(&simulation, &id, now), "{}", context(&simulation));
            if agrees {
                agreed_count += 1;
                views = ConditionSearch::new(StopCondition::ViewsAgree, &simulation);
            }
            stale_count += u64::from(is_stale);
            let Some(next) = simulation.next_at().filter(|next| *next < at(400)) else { break };
            let mut is_stale = is_stale;
            while let Some(due) = stale.deadline(&simulation)
                && simulation.now() < due
                && due < next
            {
                simulation.advance(due, u64::MAX);
                is_stale = stale.check(&simulation).is_some();
                assert_eq!(is_stale, naive_is_stale(&simulation, &id, due), "{}", context(&simulation));
            }
            let before = Instant::from_nanos(next.nanos().max(1) - 1).max(simulation.now());
            assert_eq!(is_stale, naive_is_stale(&simulation, &id, before), "{}", context(&simulation));
            simulation.step();
        }
    }
    assert!(agreed_count > 1000 && stale_count > 100, "{agreed_count} {stale_count}");
}

#[test]
fn central_store_updates_are_noticed_without_journal_entries() {
    let json = KILL_AT_30.replace(r#""options": {"#, r#""options": {"store": "consul", "#);
    let mut timeline = new_timeline(&json);
    assert_eq!(timeline.present().world.options.store, StoreKind::Consul);
    assert_eq!(
        run_search(&mut timeline, StopCondition::ViewsAgree, 100).unwrap().why.split(' ').next(),
        Some("all")
    );
    assert!(naive_views_agree(timeline.present()));
    let found = run_search(&mut timeline, unhealthy("loki-1"), 100).unwrap();
    assert!(found.at > at(80) && found.at < at(91), "{found:?}");
}

#[test]
fn an_outage_ends_when_enough_ingesters_are_back_and_is_not_waited_for_if_none_will_be() {
    let kill_two = |backoff: &str| {
        let steps = r#"[{"at": "60s", "do": {"kill": {"pod": "loki-1"}}}, {"at": "60s", "do": {"kill": {"pod": "loki-2"}}}]"#;
        let mut timeline = new_timeline(&format!(
            r#", "steps": {steps}, "options": {{"deployment": {{"restart_backoff": "{backoff}"}}}}"#
        ));
        timeline.seek(at(62));
        let found = run_search(&mut timeline, StopCondition::Served, 1000).map(|found| found.at);
        (found, timeline.now())
    };
    let recovered_at = kill_two("10s").0.unwrap();
    assert!((at(70)..at(120)).contains(&recovered_at), "{recovered_at:?}");
    assert_eq!(kill_two("0s"), (Err("Start loki-1".into()), at(62)));
}
