//! Follows a pretended cluster round by round, as the web UI does.

mod rig;

use std::collections::BTreeSet;

use rig::{Fault, INTERVAL, Rig, response};

use super::answer::{ListingFailure, Reply, parse_discovery};
use super::pod::PodState;
use super::{Contact, contemporaries};

#[test]
fn all_pods_of_a_small_cluster_are_asked_for_their_ring_in_each_round() {
    let mut rig = Rig::new(32);
    for _ in 0..2 {
        let visits = rig.round();
        assert_eq!(visits.iter().filter(|visit| visit.wants_ring).count(), 32);
        assert_eq!(visits.iter().filter(|visit| visit.wants_partitions).count(), 1);
    }
}

#[test]
fn a_large_cluster_is_covered_in_rounds_of_bounded_size_and_stays_covered() {
    let mut rig = Rig::new(300);
    let mut ring_pods = BTreeSet::new();
    for round in 1..=30 {
        let visits = rig.round();
        let coverage = rig.cluster.coverage().unwrap();
        assert!(visits.len() <= 56 && coverage.asked == visits.len(), "{coverage:?}");
        assert_eq!((coverage.rings, rig.sources.len()), (6, 6));
        assert_eq!(coverage.unasked == 0, round >= 6, "round {round}: {coverage:?}");
        ring_pods.extend(visits.into_iter().filter(|visit| visit.wants_ring).map(|visit| visit.pod));
    }
    assert_eq!(ring_pods.len(), 4 + 2 * 30);
    assert_eq!(rig.sources["loki-0"].history.recorded_count(), 30);
}

#[test]
fn a_pod_that_the_ring_misses_is_asked_out_of_turn_and_then_for_its_ring() {
    let mut rig = Rig::new(300);
    rig.rounds(6);
    rig.break_pod(290, Fault::Alone);
    rig.round();
    assert_eq!(rig.round()[6].pod, "loki-290");
    assert!(rig.round().iter().any(|visit| visit.pod == "loki-290" && visit.wants_ring));
}

#[test]
fn pods_that_hang_leave_connections_to_the_others_and_do_not_hold_up_the_results() {
    let mut rig = Rig::new(10);
    (0..8).for_each(|pod| rig.break_pod(pod, Fault::Refuses));
    rig.round();
    rig.list(Ok(rig.discovery()));
    let now = rig.now();
    let started: Vec<_> = std::iter::from_fn(|| rig.cluster.next_visit(now)).map(|visit| visit.pod).collect();
    assert_eq!(started, ["loki-0", "loki-1", "loki-2", "loki-8", "loki-9"]);
    assert!(!rig.cluster.publish(now, INTERVAL));
    assert!(rig.cluster.publish(now.add_nanos(2_000_000_000), INTERVAL));
}

#[test]
fn a_round_that_is_still_asking_pods_gets_a_second_interval() {
    let mut rig = Rig::new(10);
    rig.list(Ok(rig.discovery()));
    let start = rig.now();
    let is_due = [5, 10].map(|secs| rig.cluster.start_round(start.add_nanos(secs * 1_000_000_000), INTERVAL));
    assert_eq!(is_due, [false, true]);
}

#[test]
fn pods_come_and_go_and_the_events_tell_of_it() {
    let mut rig = Rig::new(3);
    rig.round();
    rig.pod_count = 4;
    rig.round();
    rig.cluster.show("loki-3");
    rig.break_pod(0, Fault::CrashLoop);
    rig.round();
    assert_eq!((rig.cluster.shown(), rig.sources.len()), (Some("loki-3"), 4));
    rig.pod_count = 3;
    rig.round();
    assert_eq!((rig.cluster.shown(), rig.sources.len()), (Some("loki-1"), 3));
    let events: Vec<_> =
        rig.cluster.events().iter().map(|event| format!("{} {}", event.pod, event.change)).collect();
    assert_eq!(
        events,
        ["loki-3 pod created", "loki-0 pod isn’t running: CrashLoopBackOff", "loki-3 pod deleted"]
    );
}

#[test]
fn a_pod_that_may_not_be_asked_is_unknown_and_one_that_refuses_is_silent() {
    let mut rig = Rig::new(3);
    rig.break_pod(0, Fault::Forbidden);
    rig.break_pod(1, Fault::Refuses);
    rig.round();
    assert_eq!(
        ["loki-0", "loki-1", "loki-2"].map(|name| rig.state_of(name)),
        [PodState::Unknown("403 pods is forbidden".to_owned()), PodState::Silent, PodState::Ready]
    );
    assert!(matches!(Reply::from_ready(None), Reply::Unknown(_)));
    assert!(Reply::from_ready(Some(&response(503, "Ingester not ready: waiting"))).is_answer());
}

#[test]
fn results_stop_being_live_when_the_list_fails_or_grows_old() {
    let mut rig = Rig::new(3);
    rig.round();
    rig.lose_contact();
    assert_eq!((rig.cluster.live_at(), rig.cluster.pods().len()), (None, 3));
    rig.list(Ok(rig.discovery()));
    assert!(!rig.cluster.publish(rig.now(), INTERVAL), "no pod has answered yet");
    rig.now_secs += 5;
    rig.round();
    assert_eq!(rig.cluster.live_at(), Some(rig.now()));
    let later = rig.now().add_nanos(16_000_000_000);
    assert!(rig.cluster.publish(later, INTERVAL) && !rig.cluster.publish(later, INTERVAL));
    assert_eq!(rig.cluster.contact(), &Contact::Waiting);
}

#[test]
fn only_relayed_ring_paths_are_asked() {
    let mut rig = Rig::new(1);
    let mut discovery = rig.discovery();
    let others = ["http://elsewhere.example/ring", "/relay/namespaces/a/pods/b/proxy/ingester/shutdown"];
    discovery.rings.extend(others.map(str::to_owned));
    rig.list(Ok(discovery));
    let now = rig.now();
    assert_eq!(std::iter::from_fn(|| rig.cluster.next_visit(now)).count(), 1);
}

#[test]
fn a_failed_list_says_why_without_secrets() {
    let failure = |status, body| parse_discovery(Some(response(status, body))).unwrap_err();
    for (status, body) in [(404, "not found"), (200, "<!doctype html>"), (403, "<html>")] {
        assert_eq!(failure(status, body), ListingFailure::NotServed);
    }
    let ListingFailure::Refused(reason) = failure(502, "can’t reach https://me:hunter2@api.example\nmore")
    else {
        panic!("the server gave a reason")
    };
    assert!(reason.ends_with("api.example") && !reason.contains("hunter2"), "{reason}");
}

#[test]
fn a_ring_from_an_earlier_round_is_not_compared() {
    let mut rig = Rig::new(3);
    rig.round();
    let earlier = rig.now();
    rig.break_pod(2, Fault::Forbidden);
    rig.round();
    let sources: Vec<_> = rig.sources.values().collect();
    assert_eq!([earlier, rig.now()].map(|at| contemporaries(&sources, at).len()), [3, 2]);
}
