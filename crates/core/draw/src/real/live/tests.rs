use std::time::Duration;

use ringside_cluster::traffic::{FlushState, RequestCounts};
use ringside_engine::dskit::ring::DisplayedState;

use super::levels::RequestLevel;
use super::picture::*;
use crate::geometry::Size;
use crate::palette::Role;
use crate::scene::Scene;

const WIDTHS: [f64; 5] = [336.0, 390.0, 700.0, 880.0, 1060.0];

fn member(index: u32) -> Member {
    Member { name: format!("loki-{index}").into(), zone: "".into(), colour: Role::owner(index) }
}

fn counts(succeeded: u64, rejected: u64) -> RequestCounts {
    let mut counts = RequestCounts::default();
    counts.succeeded = succeeded;
    counts.rejected = rejected;
    counts
}

fn healthy(count: u32) -> MeasuredCluster {
    let pod = |index| MeasuredPod {
        member: member(index),
        condition: PodCondition::Running { is_ready: true, uptime: Some(Duration::from_secs(120)) },
        is_responding: true,
        has_restarted: false,
        ring: Some(ring_arcs((0..count).map(|index| (Role::owner(index), DisplayedState::ACTIVE)))),
        requests: Some([counts(15, 0), counts(2, 0)]),
        parts: [true; 2],
        gets_writes: true,
        chunks: Some(9),
        disk: Some(0.12),
        flushes: Some(Flushes::Worked { ago: Duration::from_secs(8) }),
    };
    MeasuredCluster {
        pods: (0..count).map(pod).collect(),
        requests: Some([counts(45, 0), counts(6, 0)]),
        levels: [RequestLevel::Work; 2],
        other_receivers: [0; 2],
        counted_for: Duration::from_secs(12),
        copies: Copies::Agree(count as usize),
    }
}

fn paint(picture: &LivePicture, width: f64) -> Scene {
    let mut scene = Scene::default();
    picture.paint(Size { width, height: 660.0 }, &mut scene);
    scene
}

fn texts(scene: &Scene) -> Vec<&str> {
    scene.labels().map(|(_, text)| text).collect()
}

fn has_red(scene: &Scene) -> bool {
    scene.layers().any(|layer| layer.role == Role::Bad)
        || scene.labels().any(|(label, _)| label.role == Role::Bad)
}

#[test]
fn a_pod_that_is_away_keeps_its_place_and_nothing_is_red() {
    let mut cluster = healthy(3);
    let before = LivePicture::Pods(cluster.clone());
    cluster.pods[1] = MeasuredPod {
        condition: PodCondition::Away { ago: Duration::from_secs(10) },
        is_responding: false,
        ring: None,
        requests: None,
        gets_writes: false,
        chunks: None,
        disk: None,
        flushes: None,
        ..cluster.pods[1].clone()
    };
    let after = LivePicture::Pods(cluster);

    for width in WIDTHS {
        let places =
            |picture: &LivePicture| picture.paint(Size { width, height: 660.0 }, &mut Scene::default()).pods;
        let scene = paint(&after, width);

        assert_eq!(places(&before), places(&after));
        assert!(!has_red(&scene) && texts(&scene).contains(&"unknown"), "{:?}", texts(&scene));
    }
}

#[test]
fn each_fault_is_red_and_named_at_any_size() {
    let reject: fn(&mut MeasuredCluster) = |cluster| {
        cluster.requests = Some([counts(29, 15), counts(6, 0)]);
        cluster.levels[0] = RequestLevel::SomeRejected;
    };
    let faults = [
        (reject, "15 rejected (4xx)"),
        (|it| it.pods[0].flushes = Some(Flushes::InDoubt(FlushState::Failing)), "Flushes fail on 1 pod"),
        (|it| it.pods[0].condition = PodCondition::Separate { size: 1 }, "Alone"),
        (|it| it.pods[0].condition = PodCondition::Unhealthy { heartbeat_age: Duration::ZERO }, "UNHEALTHY"),
    ];
    for (count, width) in [1, 3, 30, 1_000].into_iter().flat_map(|count| WIDTHS.map(|width| (count, width))) {
        assert!(!has_red(&paint(&LivePicture::Pods(healthy(count)), width)));
        for (add_fault, words) in faults {
            let mut cluster = healthy(count);
            add_fault(&mut cluster);
            let scene = paint(&LivePicture::Pods(cluster), width);

            let is_named =
                scene.labels().any(|(label, text)| label.role == Role::Bad && text.starts_with(words));
            assert!(is_named, "{count} pods, {width} px: {:?}", texts(&scene));
        }
    }
}

#[test]
fn everything_is_inside_the_picture() {
    let ring = |indices: std::ops::Range<u32>, is_separate| AnsweredRing {
        entries: indices
            .map(|index| AnsweredEntry {
                member: member(index),
                state: DisplayedState::ACTIVE,
                heartbeat_age: None,
            })
            .collect(),
        lacks: Vec::new(),
        is_separate,
    };
    for (count, width) in [1, 3, 4, 30, 300].into_iter().flat_map(|count| WIDTHS.map(|width| (count, width)))
    {
        let rings = vec![ring(0..count, false), ring(count..count + 1, true)];
        let answer = |copy: usize| Some(RecentAnswer { copy, ring: rings.get(copy)?.clone() });
        let recent = (0..12).map(|index| answer(index % 3)).collect();
        let answers = Answers { rings, recent, is_stale: false };
        for picture in [LivePicture::Pods(healthy(count)), LivePicture::Answers(answers)] {
            let mut scene = Scene::default();
            let size = picture.paint(Size { width, height: 660.0 }, &mut scene).size;

            let points = scene.layers().flat_map(|layer| layer.points.iter().copied());
            let outside =
                points.chain(scene.labels().map(|(label, _)| label.at)).find(|at| !size.contains(*at, 1.0));
            assert!(size.width <= width && outside.is_none(), "{count} pods, {size:?}: {outside:?}");
        }
    }
}
