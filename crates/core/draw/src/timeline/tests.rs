//! Tests of the timeline of a simulated run.

use std::time::Duration;

use ringside_engine::loki::service::ServiceLevel;

use super::*;
use crate::snapshot::Node;

const STRIP: Size = Size { width: 1150.0, height: 100.0 };
const PHONE: Size = Size { width: 366.0, height: 100.0 };

fn at(second: u64) -> Instant {
    Instant::START + Duration::from_secs(second)
}

/// Ingesters and a querier. Node 1 is down from 60 s to 94 s, and queries fail meanwhile.
struct Run {
    history: History,
    snapshot: Snapshot,
    timeline: TimelineDiagram,
}

impl Run {
    fn new(ingester_count: u16) -> Self {
        let nodes: Vec<_> =
            (0..=ingester_count).map(|index| Node::from_name(&format!("pod-{index}").into())).collect();
        let mut lanes = vec![Lane::default(); nodes.len()];
        lanes.iter_mut().for_each(|lane| lane.enter_phase(at(0), Phase::Active));
        lanes[1].enter_phase(at(60), Phase::Down);
        lanes[1].enter_phase(at(94), Phase::Active);
        let mut kinds = vec![Some(INGESTER); nodes.len()];
        kinds[usize::from(ingester_count)] = Some("querier");
        let works = (at(0), ServiceLevel::Works);
        let levels = [vec![works], vec![works, (at(60), ServiceLevel::Fails), (at(94), ServiceLevel::Works)]];
        let levels = levels.map(|levels| levels.into_iter().map(|(at, level)| (at, level.into())).collect());
        let faults = vec![FaultSpan { from: at(30), to: Some(at(94)), label: "DNS down".into() }];
        let mut timeline = TimelineDiagram::new();
        timeline.set_overview(RunOverview { levels, faults, kinds });
        Self {
            history: History { lanes, milestones: Vec::new(), explored: at(170) },
            snapshot: Snapshot { now: at(170), nodes, ..Snapshot::default() },
            timeline,
        }
    }

    fn texts(&mut self, size: Size, selected: Option<u32>) -> Vec<String> {
        let (mut scene, interaction) =
            (Scene::default(), Interaction { node: selected, ..Interaction::default() });
        let window = TimeWindow { from: at(0), to: at(180) };
        self.timeline.paint(&self.history, &self.snapshot, window, &interaction, size, &mut scene);
        assert!(scene.labels().all(|(label, _)| label.size >= 12.0 && size.contains(label.at, 0.0)));
        scene.labels().map(|(_, text)| text.to_owned()).collect()
    }
}

#[test]
fn requests_and_faults_fit_into_the_strip_at_any_cluster_size() {
    for count in [3, 12, 1_000] {
        let mut run = Run::new(count);
        for (size, outage) in [(STRIP, "fail for 34 s"), (PHONE, "fail")] {
            let texts = run.texts(size, None);
            for expected in ["Pushes", "Queries", "work", outage, "DNS down"] {
                assert!(texts.iter().any(|text| text == expected), "{expected} in {texts:?}");
            }
        }
        assert!(run.timeline.preferred_height() <= PHONE.height);
    }
}

#[test]
fn a_marker_loses_its_label_if_there_is_no_room() {
    let mut run = Run::new(3);
    let markers = [(60, "killed"), (75, "suspected"), (95, "dead")];
    run.timeline.markers =
        Some(markers.map(|(second, label)| Marker { at: at(second), label, role: Role::Warn }).into());
    for (size, has_room) in [(STRIP, true), (PHONE, false)] {
        let texts = run.texts(size, None);
        assert_eq!(markers.map(|(_, label)| texts.iter().any(|text| text == label)), [true, has_room, true]);
    }
}

#[test]
fn unfolding_gives_lanes_to_the_selected_pod_and_those_with_problems_first() {
    let mut run = Run::new(100);
    for expected_count in [12, 0] {
        run.texts(STRIP, None);
        assert!(run.timeline.toggle_fold(Point::new(20.0, run.timeline.y_of(0))));
        let texts = run.texts(Size { height: run.timeline.preferred_height(), ..STRIP }, Some(50));
        assert_eq!(texts.iter().filter(|text| text.starts_with("pod-")).count(), expected_count);
        assert_eq!(texts.iter().any(|text| text == "pod-50"), expected_count > 0);
    }
    assert!(!run.timeline.toggle_fold(Point::new(500.0, run.timeline.y_of(0))), "that seeks");
}
