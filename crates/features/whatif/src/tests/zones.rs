//! Tests for losses in zones, and for ingesters that are leaving.

use ringside_engine::loki::tally;

use super::*;
use crate::supplement::Supplement;

/// Distributors, queriers and the doctor all go by the instance states in `/ring`, so the what-if answer must
/// reach the same results as they do.
#[test]
fn leaving_ingester_serves_queries_but_not_pushes() {
    for states in [["ACTIVE"; 6], ["LEAVING"; 6], ["PENDING"; 6], ["JOINING"; 6]] {
        for changed_count in 0..3 {
            let mut ring_states = ["ACTIVE"; 6];
            ring_states[..changed_count].copy_from_slice(&states[..changed_count]);
            let query = query_on_ring(&ring_states, &[("lost", "0")]);
            let page = query.ring.as_ref().unwrap();
            let (ring, now) = (Ring::new(&page.desc, RingConfig::default()), WallTime::from_unix_secs(0));
            let answer = query.answer().unwrap();
            let queries_fail = service::predict_query(&ring, now, |_| true).service == Availability::Fails;
            assert_eq!(
                metric_at(&answer, "0", "queries_failed"),
                f64::from(u8::from(queries_fail)),
                "{ring_states:?}"
            );
            let write_stats = tally::estimate_write_stats(&ring, now, 1 << 14, |_| true);
            let unwritable = write_stats.failing_keys as f64 / tally::KEY_SPACE_SIZE as f64;
            assert!((metric_at(&answer, "0", "streams_failed") - unwritable).abs() < 1e-9, "{ring_states:?}");
        }
    }
    // A LEAVING ingester that has stopped counts as lost, like any other.
    let stopped =
        query_on_ring(&["LEAVING", "LEAVING", "ACTIVE", "ACTIVE"], &[("which", "0,1")]).answer().unwrap();
    assert_eq!(
        (metric_at(&stopped, "0", "queries_failed"), metric_at(&stopped, "2", "queries_failed")),
        (0.0, 1.0)
    );
}

#[test]
fn losses_in_one_zone_and_across_zones_are_separate_cases() {
    let answer = query_with("lose-ingesters", &[("ingesters", "6"), ("zones", "3")]).answer().unwrap();
    // 12 of the 15 pairs of ingesters are in different zones. For a quarter of the streams, such a pair holds
    // two of the three replicas.
    assert!((metric_at(&answer, "2", "queries_failed") - 0.8).abs() < 1e-9);
    assert_eq!(metric_at(&answer, "2", "queries_failed_apart"), 1.0);
    assert!((metric_at(&answer, "2", "pushes_failed_apart") - 0.25).abs() < 1e-6);
    assert!(answer.detail.contains("same zone") && answer.headline.contains("different zones"));
    // Rare cases are still found when losses are only sampled.
    let sampled = query_with("lose-ingesters", &[("ingesters", "60"), ("zones", "3"), ("lost", "10")])
        .answer()
        .unwrap();
    assert!(sampled.detail.contains("same zone"), "{}", sampled.detail);
}

#[test]
fn two_zone_ring_needs_both_zones_for_pushes_and_one_for_queries() {
    let two_zones = query_with("lose-a-zone", &[("zones", "2"), ("ingesters", "6")]).answer().unwrap();
    assert!((metric_at(&two_zones, "0", "pushes_failed") - 1.0).abs() < 1e-9);
    assert_eq!(
        (metric_at(&two_zones, "0", "queries_failed"), metric_at(&two_zones, "1", "queries_failed")),
        (0.0, 1.0)
    );
    // The lost zone has a replica of every stream. The second lost pod holds another replica of a third of
    // the streams if its zone has 3 pods, and of all streams if it is alone in its zone.
    let uneven = query_with("lose-a-zone", &[("zone_sizes", "5,3,1")]).answer().unwrap();
    let failed_pushes = uneven.points[1].estimate("pushes_failed");
    assert!(
        (failed_pushes.low - 1.0 / 3.0).abs() < 1e-6 && (failed_pushes.high - 1.0).abs() < 1e-6,
        "{failed_pushes:?}"
    );
}

#[test]
fn one_zone_size_applies_to_every_zone() {
    let answer =
        |sizes| query_with("lose-a-zone", &[("ingesters", "12"), ("zone_sizes", sizes)]).answer().unwrap();
    assert_eq!(answer("4"), answer(""));
    assert!(
        query_with("lose-a-zone", &[("zone_sizes", "4")]).jobs().is_err(),
        "3 zones of 4 aren't 9 ingesters"
    );
}

#[test]
fn the_linked_run_loses_its_extra_pods_outside_the_lost_zone() {
    let link = query_with("lose-a-zone", &[("zones", "2"), ("more", "2")]).answer().unwrap().link.unwrap();
    let scenario = RunLink::from_query_string(&link).unwrap().unwrap().scenario;
    let killed = scenario.steps.iter().filter_map(|step| match &step.command {
        Command::Kill { pod, .. } => Some(pod.as_str()),
        _ => None,
    });
    assert_eq!(
        killed.collect::<Vec<_>>(),
        ["zone:zone-a", "loki-ingester-zone-b-0", "loki-ingester-zone-b-1"]
    );
}

#[test]
fn losing_half_of_each_of_three_zones_loses_the_lines_of_an_eighth_of_the_streams() {
    let query = query_with("lose-ingesters", &[("ingesters", "6"), ("zones", "3"), ("lost", "3")]);

    let text = Supplement::of(&query).notes.remove(1).text;

    assert!(text.contains(&format!("{} are lost", notes::describe_streams(0.125))), "{text}");
}

#[test]
fn a_hot_stream_gets_no_more_copies_than_there_are_ingesters() {
    for (ingesters, expected) in [("2", "to 2 ingesters"), ("1", "every push fails")] {
        let answer =
            query_with("hot-stream", &[("ingesters", ingesters), ("streams", "5")]).answer().unwrap();
        assert!(answer.detail.contains(expected), "{}", answer.detail);
    }
}
