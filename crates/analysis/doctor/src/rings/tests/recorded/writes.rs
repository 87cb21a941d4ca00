//! Replays three real processes whose ring is healthy, while a limit rejects pushes or a gRPC port is blocked.

use ringside_engine::base::time::WallTime;
use ringside_engine::loki::service::Availability;
use ringside_finding::FindingKind as Kind;

use super::page::{Page, read_entries};
use crate::case::assessment::{Assessment, Measured};
use crate::rings::Verdict;

fn replay(name: &str) -> Assessment {
    let mut page = Page::default();
    let mut at = WallTime::from_unix_secs(0);
    for entry in read_entries(&format!("writes-{name}")) {
        at = WallTime::from_unix_secs(entry["at"].as_i64().unwrap());
        page.record(entry["url"].as_str().unwrap(), &entry, at);
    }
    page.show(at)
}

#[test]
fn rejected_pushes_need_action_and_have_their_reason() {
    for (name, measured) in [("some-limited", Measured::SomeFail), ("rate-limit", Measured::Fail)] {
        let shown = replay(name);

        assert!(shown.has_headline_from(Kind::Rejected) && shown.summary.contains("rate limit"), "{shown:?}");
        assert_eq!((shown.verdict, shown.requests[0].measured), (Verdict::Act, measured));
    }
}

#[test]
fn earlier_rejections_leave_a_cluster_healthy() {
    let shown = replay("after-rate-limit");

    assert_eq!((shown.title, shown.rejections), ("Healthy", None));
}

#[test]
fn the_ingester_behind_a_blocked_port_is_named() {
    for (name, verdict) in [("grpc-inbound", Verdict::NoSpare), ("grpc-blocked", Verdict::Act)] {
        let shown = replay(name);

        assert!(shown.has_headline_from(Kind::GrpcPortClosed), "{shown:?}");
        assert_eq!(shown.diagnosis.findings[0].about, ["loki-2"]);
        assert_eq!((shown.verdict, shown.requests[0].predicted), (verdict, Some(Availability::NoSpare)));
    }
}
