use ringside_engine::sim::Scenario;
use ringside_engine::sim::experiment::catalog;

use super::*;

fn second(number: u64) -> Instant {
    Instant::START + Duration::from_secs(number)
}

fn run(scenario: Scenario, seconds: u64) -> Branch {
    let mut branch = Branch::new("run", scenario).unwrap();
    branch.advance(second(seconds), || true);
    branch
}

/// A settled cluster in which `ingester-4` is killed at 0:40, and stays down.
fn kill_one_of(count: usize) -> Scenario {
    let json = format!(
        r#"{{"name": "a", "until": "3m", "steps": [{{"at": "40s", "do": {{"kill": {{"pod": "ingester-4"}}}}}}],
        "options": {{"settled": true, "groups": [{{"name": "ingester", "count": {count}}}],
        "lifecycler": {{"num_tokens": 4}}, "deployment": {{"restart_backoff": "0s"}}}}}}"#
    );
    Scenario::parse(&json).unwrap()
}

fn caption(replay: &mut Option<MessageReplay>, branch: &mut Branch, at: Instant) -> String {
    MessageReplay::story(replay, branch, (at, None), || true).unwrap().caption
}

fn lines_caused_by_messages(branch: &Branch) -> Vec<StoredLogLine> {
    let lines = branch.record().log.lines_before(branch.now());
    lines.filter(|line| line.is_caused_by_messages()).cloned().collect()
}

#[test]
fn the_story_goes_from_routine_through_suspicion_and_death_back_to_routine() {
    let (mut branch, mut replay) = (run(kill_one_of(6), 170), None);
    let stages = [
        "to 5 other pods",
        "is waiting for an ack",
        "suspects ingester-4",
        "ingester-4 dead",
        "to 4 other pods",
    ];
    let captions = (30..170).step_by(2).map(|at| caption(&mut replay, &mut branch, second(at)));
    let mut seen: Vec<_> =
        captions.filter_map(|text| stages.into_iter().find(|stage| text.contains(stage))).collect();
    seen.dedup();
    // A heartbeat may be followed between the kill and the first ping.
    seen.retain({
        let mut is_before_ping = true;
        move |stage| {
            is_before_ping &= *stage != stages[1];
            !is_before_ping || *stage == stages[0]
        }
    });
    assert_eq!(seen, stages);
}

#[test]
fn seeking_gives_the_same_story_as_playing() {
    let (mut branch, mut replay) = (run(kill_one_of(6), 170), None);
    let times = [20, 50, 60, 80, 160];
    let played = times.map(|at| caption(&mut replay, &mut branch, second(at)));
    for (at, expected) in times.into_iter().zip(played).rev() {
        assert_eq!(caption(&mut replay, &mut branch, second(at)), expected);
        assert_eq!(caption(&mut None, &mut branch, second(at)), expected);
    }
}

#[test]
fn a_suspect_line_is_explained_in_slices_that_leave_the_run_alone() {
    for count in [6, MAX_DETAILED_PODS + 1] {
        let (mut branch, mut replay) = (run(kill_one_of(count), 70), None);
        let fingerprint = branch.simulation().fingerprint();
        let line = lines_caused_by_messages(&branch).pop().unwrap();
        let mut slices = std::iter::repeat_with(|| {
            MessageReplay::story(&mut replay, &mut branch, (line.at, Some(&line)), || false)
        });
        assert!(slices.next().unwrap().is_none());
        let story = slices.flatten().next().unwrap();
        assert!(
            story.caption.contains("suspects ingester-4") && story.caption.contains("3 other pods"),
            "{story:?}"
        );
        assert_eq!(story.diagram.unwrap().0.pins[0].at, line.at);
        assert_eq!(branch.simulation().fingerprint(), fingerprint);

        let mut copy = replay.unwrap().simulation;
        copy.run_until(second(80));
        branch.advance(second(80), || true);
        assert_eq!(copy.fingerprint(), branch.simulation().fingerprint());
    }
}

#[test]
fn the_window_reaches_back_to_before_the_trouble_and_is_short_without_any() {
    let branch = run(kill_one_of(6), 170);
    let start_at = |at| window_start(&branch.record().log, second(at));
    assert_eq!(start_at(39), second(9));
    assert!((second(10)..second(40)).contains(&start_at(100)));
    assert_eq!(start_at(170), second(140));
}

#[test]
fn every_line_that_leads_to_messages_has_some_among_its_causes() {
    for name in ["healthy-3", "sigkill-one-of-three", "port-7946-blocked"] {
        let (mut branch, mut replay) = (run(catalog::find(name).unwrap(), 100), None);
        let lines = lines_caused_by_messages(&branch);
        assert!(!lines.is_empty(), "{name}");
        for line in lines.iter().step_by(lines.len() / 10 + 1) {
            let story =
                MessageReplay::story(&mut replay, &mut branch, (line.at, Some(line)), || true).unwrap();
            let pins = story.diagram.unwrap().0.pins;
            let trace = &replay.as_ref().unwrap().trace;
            let pin = pins.iter().find(|pin| {
                trace.events[pin.event].log_line().unwrap().0 == &*line.line && pin.at == line.at
            });
            let causes = trace.with_causes([pin.unwrap().event]);
            assert!(causes.iter().any(|cause| trace.events[*cause].message().is_some()), "{name}: {line:?}");
        }
    }
}

#[test]
fn with_a_central_store_nothing_is_replayed() {
    let mut scenario = catalog::find("healthy-3").unwrap();
    scenario.options.store = StoreKind::Consul;
    let mut replay = None;
    assert!(caption(&mut replay, &mut run(scenario, 1), second(1)).contains("no gossip"));
    assert!(replay.is_none());
}

#[test]
fn a_killed_pod_is_the_subject_before_any_ping_misses_it() {
    let mut branch = run(kill_one_of(6), 41);
    let caption = caption(&mut None, &mut branch, second(40) + Duration::from_millis(1));
    assert!(caption.starts_with("ingester-4 is down."), "{caption}");
}
