use ringside_engine::sim::lines::IngesterPhase::{Active, Down, NotReady};

use super::axis::Axis;
use super::pods::fold;
use super::*;

/// The last `restarting` pods restart a minute apart.
fn pods(count: u64, restarting: u64) -> Vec<PodLane> {
    let to_lane = |ordinal: u64| {
        let at = 60 * (count - ordinal);
        let mut phases = Track(vec![(0, Active)]);
        if ordinal >= count - restarting {
            phases.0.extend([(at, Down), (at + 5, NotReady), (at + 30, Active)]);
        }
        PodLane { name: format!("loki-ingester-{ordinal}"), set: 0, phases }
    };
    (0..count).map(to_lane).collect()
}

#[test]
fn many_pods_that_do_the_same_share_a_lane() {
    let names = |pods: &[PodLane]| fold(pods).into_iter().map(|lane| lane.name).collect::<Vec<_>>();

    assert_eq!(names(&pods(3, 1)), ["ingester-0", "ingester-1", "ingester-2"]);
    assert_eq!(names(&pods(100, 2)), ["ingester-0 to 97", "ingester-98", "ingester-99"]);
}

#[test]
fn a_shared_lane_shows_every_restart() {
    let lanes = fold(&pods(100, 100));
    let restarts = lanes.iter().flat_map(|lane| &lane.phases.0).filter(|(_, phase)| *phase == Down);

    assert_eq!((lanes.len(), restarts.count()), (6, 100));
}

#[test]
fn a_wait_of_hours_is_as_wide_as_one_of_minutes() {
    let lanes = RolloutLanes { skips: vec![10..370, 400..11_200], end: 11_300, ..RolloutLanes::default() };
    let axis = Axis { lanes: &lanes, left: 0.0, right: 1_000.0 };
    let [minutes, hours] =
        [0, 1].map(|index| axis.span(&lanes.skips[index])).map(|span| (span.end - span.start).round());

    assert_eq!(minutes, hours);
}
