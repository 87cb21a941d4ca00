use std::collections::BTreeSet;

use ringside_engine::sim::Scenario;
use ringside_engine::sim::experiment::{catalog, swarm};
use ringside_engine::sim::trace::{LogTopic, Trace};

use super::*;
use crate::scene::Scene;

fn record(scenario: &Scenario) -> Trace {
    let mut simulation = scenario.start().unwrap();
    Trace::record(&mut simulation, |simulation| simulation.run_until(Instant::START + scenario.until.0))
}

fn first_suspicion(trace: &Trace) -> Focus {
    let mut lines = trace.find(|event| matches!(event.log_line(), Some((_, LogTopic::ProbeFailed { .. }))));
    Focus::on_line(trace, lines.next().unwrap(), trace.end)
}

#[test]
fn in_random_runs_every_arrow_was_sent_and_every_highlighted_one_precedes_its_line() {
    let mut highlighted_count = 0;
    for seed in 100..120 {
        let trace = record(&swarm::generate_scenario(seed));
        let lines: Vec<_> =
            trace.find(|event| event.log_line().is_some() && !event.causes.is_empty()).collect();
        let messages = trace.events.iter().filter_map(|event| Some((event.at, event.message()?)));
        let sent: BTreeSet<_> = messages.map(|(at, message)| (at, message.from, message.to)).collect();
        for &line in lines.iter().step_by(lines.len() / 4 + 1) {
            let focus = Focus { shows_routine: true, ..Focus::on_line(&trace, line, trace.end) };
            let diagram = SpaceTime::new(&trace, &focus);
            assert!(diagram.pins.iter().any(|pin| pin.event == line), "seed {seed}");
            for arrow in diagram.arrows.iter().chain(&diagram.routine) {
                let [from, to] = [arrow.from, arrow.to].map(|lane| diagram.lanes[lane].peer);
                assert!(sent.contains(&(arrow.sent_at, from, to)), "seed {seed}: {arrow:?}");
                assert!(arrow.is_faded || arrow.sent_at <= trace.events[line].at, "seed {seed}: {arrow:?}");
                highlighted_count += usize::from(!arrow.is_faded);
            }
            assert!(diagram.timers.iter().all(|timer| timer.is_faded || timer.to <= trace.events[line].at));
            for width in [280.0, 1_040.0] {
                let mut scene = Scene::default();
                let (size, _) = diagram.paint(trace.end, width, &mut scene);
                let mut points = scene.layers().flat_map(|layer| &layer.points);
                assert!(points.all(|point| size.contains(*point, 1.0)), "seed {seed}, line {line}");
            }
        }
    }
    assert!(highlighted_count > 100, "{highlighted_count}");
}

#[test]
fn a_suspicion_lights_up_the_pings_that_got_no_answer() {
    let trace = record(&catalog::find("sigkill-one-of-three").unwrap());
    let diagram = SpaceTime::new(&trace, &Focus { events: Vec::new(), ..first_suspicion(&trace) });
    let highlighted = diagram.arrows.iter().filter(|arrow| !arrow.is_faded);
    let arrows: Vec<_> = highlighted.map(|arrow| (arrow.from, arrow.to, arrow.fate)).collect();
    assert_eq!(arrows, [(0, 2, Fate::Lost), (0, 1, Fate::Read), (1, 2, Fate::Lost), (1, 0, Fate::Read)]);
    assert!(diagram.routine.is_empty());
}

#[test]
fn of_many_pods_only_those_that_take_part_get_a_lane() {
    let scenario = r#"{"name": "a", "until": "30s", "options": {"settled": true, "groups": [{"name": "loki", "count": 30}]},
        "steps": [{"at": "1s", "do": {"kill": {"pod": "loki-7"}}}]}"#;
    let trace = record(&Scenario::parse(scenario).unwrap());
    let focus = first_suspicion(&trace);
    let diagram = SpaceTime::new(&trace, &Focus { events: Vec::new(), ..focus });
    assert_eq!(diagram.lanes.len(), 5, "the prober, three helpers and the dead pod");
    assert_eq!(diagram.lanes[4].name, "loki-7");
}

#[test]
fn a_quiet_minute_takes_less_room_than_a_busy_second() {
    let millis = [0, 60_000].into_iter().chain((1..=20).map(|step| 60_000 + step * 50));
    let axis = axis::Axis::new(millis.map(|millis| Instant::from_nanos(millis * 1_000_000)), 0.0, 100.0);
    assert!((10.0..50.0).contains(&axis.x(Instant::from_nanos(60_000_000_000))));
}
