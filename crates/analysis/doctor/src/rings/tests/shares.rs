//! Tests the diagnosis of small responses that are easy to misdiagnose: percentages must be shares of the key
//! space, and no sentence may claim more than its numbers show.

use ringside_cluster::endpoints::ring::PageError;
use ringside_engine::base::text::format_percent;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{Ring, RingConfig};
use ringside_engine::loki::tally::RingStats;

use crate::case::{ClusterInputs, UnusableInput};
use crate::rings::{ClusterDiagnosis, Verdict};

fn diagnose_text(text: &str) -> ClusterDiagnosis {
    let mut inputs = ClusterInputs::default();
    inputs.add_input("saved", text.as_bytes()).unwrap();
    inputs.diagnose(WallTime::from_unix_secs(1_800_000_000)).situation
}

/// A ring with few tokens, which are unevenly spaced.
const UNEVEN_RING: &str = r#"{"shards": [
    {"id": "ingester-1", "state": "ACTIVE", "address": "10.0.0.1:9095", "timestamp": "2026-01-02T00:09:57Z", "zone": "a", "tokens": [3626764237]},
    {"id": "ingester-2", "state": "UNHEALTHY", "address": "10.0.0.2:9095", "timestamp": "2026-01-02T00:00:00Z", "zone": "a", "tokens": [1806341205]},
    {"id": "ingester-3", "state": "PENDING", "address": "10.0.0.3:9095", "timestamp": "2026-01-02T00:09:57Z", "zone": "b", "tokens": [2195908194]},
    {"id": "ingester-4", "state": "ACTIVE", "address": "10.0.0.4:9095", "timestamp": "2026-01-02T00:09:57Z", "zone": "c", "tokens": [2046968324]}],
    "now": "2026-01-02T00:10:00Z"}"#;

#[test]
fn headline_reports_the_failing_share_of_the_key_space() {
    let diagnosis = diagnose_text(UNEVEN_RING);
    let page = ringside_cluster::endpoints::ring::parse(UNEVEN_RING).unwrap();
    let failing_percentages = [true, false].map(|zone_awareness_enabled| {
        let ring = Ring::new(&page.desc, RingConfig { zone_awareness_enabled, ..RingConfig::default() });
        let stats = RingStats::new(&ring, page.now.unwrap());
        assert!(stats.reads.unwrap().outcome.is_ok());
        format_percent(stats.writes.failing_percent())
    });
    assert!(
        failing_percentages.iter().all(|percentage| diagnosis.headline.contains(percentage)),
        "no {failing_percentages:?} in {}",
        diagnosis.headline
    );
    assert_eq!((diagnosis.verdict, diagnosis.findings[0].key), (Verdict::Act, "zones-or-not"));
}

#[test]
fn process_without_memberlist_is_reported() {
    let body = "This instance doesn't use memberlist.";
    let diagnosis = diagnose_text(body);
    assert_eq!((diagnosis.verdict, diagnosis.findings[0].key), (Verdict::CantTell, "no-memberlist"));
}

#[test]
fn disabled_ring_response_is_not_mistaken_for_a_login_page() {
    let body = "<!DOCTYPE html><html><body><h1>Ruler Status</h1><p>Ruler running with shards disabled</p></body></html>";
    let error = ClusterInputs::default().add_input("ruler", body.as_bytes()).unwrap_err();
    assert!(
        matches!(&error, UnusableInput::Page(PageError::Unused(reason)) if reason.contains("ruler.enable_sharding")),
        "{error}"
    );
}
