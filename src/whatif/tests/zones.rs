//! Losses in zones, and ingesters that are leaving.

use super::*;
use crate::loki::tally;

/// Distributors and queriers decide by the states on the page, and so does the judge of real rings.
#[test]
fn a_leaving_ingester_answers_queries_and_takes_no_pushes() {
    for states in [["ACTIVE"; 6], ["LEAVING"; 6], ["PENDING"; 6], ["JOINING"; 6]] {
        for changed in 0..3 {
            let mut all = ["ACTIVE"; 6];
            all[..changed].copy_from_slice(&states[..changed]);
            let asked = on_ring(&all, &[("lost", "0")]);
            let page = asked.ring.as_ref().unwrap();
            let (ring, now) = (Ring::new(&page.desc, RingConfig::default()), WallTime::from_unix_secs(0));
            let answer = asked.answer().unwrap();
            let fails = service::query(&ring, now, |_| true).service == Service::Fails;
            assert_eq!(value(&answer, "0", "queries_failed"), f64::from(u8::from(fails)), "{all:?}");
            let writes = tally::estimated_writes(&ring, now, 1 << 14, |_| true);
            let refused = writes.failing_keys as f64 / tally::ALL_KEYS as f64;
            assert!((value(&answer, "0", "streams_failed") - refused).abs() < 1e-9, "{all:?}");
        }
    }
    // If it has stopped, it is lost like any other.
    let gone = on_ring(&["LEAVING", "LEAVING", "ACTIVE", "ACTIVE"], &[("which", "0,1")]).answer().unwrap();
    assert_eq!((value(&gone, "0", "queries_failed"), value(&gone, "2", "queries_failed")), (0.0, 1.0));
}

#[test]
fn losses_in_one_zone_and_in_several_are_told_apart() {
    let answer = asked("lose-ingesters", &[("ingesters", "6"), ("zones", "3")]).answer().unwrap();
    // 12 of 15 pairs are in different zones. Each of them has both copies that a push may not lose of a quarter of the streams.
    assert!((value(&answer, "2", "queries_failed") - 0.8).abs() < 1e-9);
    assert_eq!(value(&answer, "2", "queries_failed_apart"), 1.0);
    assert!((value(&answer, "2", "pushes_failed_apart") - 0.25).abs() < 1e-6);
    assert!(answer.headline.contains("same zone") && answer.headline.contains("different zones"));
    // Rare ones aren't missed where only some of the losses are tried.
    let many =
        asked("lose-ingesters", &[("ingesters", "60"), ("zones", "3"), ("lost", "10")]).answer().unwrap();
    assert!(many.headline.contains("same zone"), "{}", many.headline);
}

#[test]
fn with_two_zones_pushes_need_both_and_queries_one() {
    let two = asked("lose-a-zone", &[("zones", "2"), ("ingesters", "6")]).answer().unwrap();
    assert!((value(&two, "0", "pushes_failed") - 1.0).abs() < 1e-9);
    assert_eq!((value(&two, "0", "queries_failed"), value(&two, "1", "queries_failed")), (0.0, 1.0));
    // The lost zone has a copy of every stream. One of 3 other pods has the second copy of a third of them, the only one of all.
    let uneven = asked("lose-a-zone", &[("zone_sizes", "5,3,1")]).answer().unwrap();
    let push = uneven.points[1].estimate("pushes_failed");
    assert!((push.low - 1.0 / 3.0).abs() < 1e-6 && (push.high - 1.0).abs() < 1e-6, "{push:?}");
}
