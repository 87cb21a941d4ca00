//! Tests of the timeline of a simulated run.

use std::time::Duration;

use super::*;
use crate::draw::snapshot::Node;
use crate::loki::service::ServiceLevel;

const STRIP: Size = Size { width: 1150.0, height: 112.0 };
const PHONE: Size = Size { width: 366.0, height: 120.0 };

fn at(second: u64) -> Instant {
    Instant::START + Duration::from_secs(second)
}

/// Ingesters in three zones, and a querier. Node 1 is down from 60 s to 94 s, and queries fail meanwhile.
struct Run {
    history: History,
    snapshot: Snapshot,
    timeline: TimelineDiagram,
}

impl Run {
    fn new(ingester_count: u16) -> Self {
        let node =
            |index: u16| Node { zone: 1 + index % 3, ..Node::from_name(&format!("pod-{index}").into()) };
        let nodes: Vec<_> = (0..=ingester_count).map(node).collect();
        let mut lanes = vec![Lane::default(); nodes.len()];
        lanes.iter_mut().for_each(|lane| lane.enter_phase(at(0), Phase::Active));
        lanes[1].enter_phase(at(60), Phase::Down);
        lanes[1].enter_phase(at(94), Phase::Active);
        let mut kinds = vec![Some(INGESTER); nodes.len()];
        kinds[usize::from(ingester_count)] = Some("querier");
        let works = (at(0), ServiceLevel::Works);
        let levels = [vec![works], vec![works, (at(60), ServiceLevel::Fails), (at(94), ServiceLevel::Works)]];
        let faults = vec![FaultSpan { from: at(30), to: Some(at(94)), label: "DNS down".into() }];
        let mut timeline = TimelineDiagram::new();
        timeline.set_overview(RunOverview { levels, faults, kinds });
        let zones = ["", "zone-a", "zone-b", "zone-c"].map(Into::into).into();
        Self {
            history: History { lanes, milestones: Vec::new(), explored: at(170) },
            snapshot: Snapshot { now: at(170), nodes, zones, ..Snapshot::default() },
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
fn requests_faults_and_zones_fit_into_the_strip_at_any_cluster_size() {
    for (count, size) in [3, 12, 1_000].into_iter().flat_map(|count| [(count, STRIP), (count, PHONE)]) {
        let mut run = Run::new(count);
        let texts = run.texts(size, None);
        for expected in ["pushes", "queries", "fail for 34 s", "DNS down", "zone-b", "1 down", "1 querier"] {
            assert!(texts.iter().any(|text| text == expected), "{expected} in {texts:?}");
        }
        assert!(run.timeline.preferred_height() <= PHONE.height);
    }
}

#[test]
fn a_pod_has_a_lane_while_it_is_selected_or_its_group_is_unfolded() {
    let mut run = Run::new(12);
    let pod_count = |texts: Vec<String>| texts.iter().filter(|text| text.starts_with("pod-")).count();
    assert_eq!(pod_count(run.texts(PHONE, Some(4))), 1);
    for expected_count in [4, 0] {
        run.texts(STRIP, None);
        assert!(run.timeline.toggle_fold(Point::new(20.0, run.timeline.y_of(0))));
        let size = Size { height: run.timeline.preferred_height(), ..STRIP };
        assert_eq!(pod_count(run.texts(size, None)), expected_count);
    }
    assert!(!run.timeline.toggle_fold(Point::new(500.0, run.timeline.y_of(0))), "that seeks");
}
