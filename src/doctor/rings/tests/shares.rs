//! Small pages whose answers are easily wrong: shares are those of keys, and no sentence says more than its numbers.

use crate::base::text::percent;
use crate::base::time::WallTime;
use crate::cluster::endpoints::ring::PageError;
use crate::doctor::case::{Case, Unusable};
use crate::doctor::rings::{Situation, Verdict};
use crate::dskit::ring::{Ring, RingConfig};
use crate::loki::tally::Tally;

fn check(text: &str) -> Situation {
    let mut case = Case::default();
    case.take("saved", text.as_bytes()).unwrap();
    case.judge(WallTime::from_unix_secs(1_800_000_000)).situation
}

/// Few tokens, which are far apart.
const UNEVEN: &str = r#"{"shards": [
    {"id": "ingester-1", "state": "ACTIVE", "address": "10.0.0.1:9095", "timestamp": "2026-01-02T00:09:57Z", "zone": "a", "tokens": [3626764237]},
    {"id": "ingester-2", "state": "UNHEALTHY", "address": "10.0.0.2:9095", "timestamp": "2026-01-02T00:00:00Z", "zone": "a", "tokens": [1806341205]},
    {"id": "ingester-3", "state": "PENDING", "address": "10.0.0.3:9095", "timestamp": "2026-01-02T00:09:57Z", "zone": "b", "tokens": [2195908194]},
    {"id": "ingester-4", "state": "ACTIVE", "address": "10.0.0.4:9095", "timestamp": "2026-01-02T00:09:57Z", "zone": "c", "tokens": [2046968324]}],
    "now": "2026-01-02T00:10:00Z"}"#;

#[test]
fn a_share_is_one_of_keys_and_queries_that_work_are_not_said_to_fail() {
    let told = check(UNEVEN);
    let page = crate::cluster::endpoints::ring::parse(UNEVEN).unwrap();
    let failing = [true, false].map(|zone_awareness_enabled| {
        let ring = Ring::new(&page.desc, RingConfig { zone_awareness_enabled, ..RingConfig::default() });
        let tally = Tally::of(&ring, page.now.unwrap());
        assert!(tally.reads.unwrap().outcome.is_ok());
        percent(tally.writes.failing_percent())
    });
    assert!(failing.iter().all(|share| told.headline.contains(share)), "no {failing:?} in {}", told.headline);
    assert_eq!((told.verdict, told.findings[0].key), (Verdict::Act, "zones-or-not"));
}

#[test]
fn a_process_without_memberlist_says_so() {
    let unused = "This instance doesn't use memberlist.";
    let told = check(unused);
    assert_eq!((told.verdict, told.findings[0].key), (Verdict::CantTell, "no-memberlist"));
}

#[test]
fn a_page_that_says_why_there_is_no_ring_is_no_login() {
    let page = "<!DOCTYPE html><html><body><h1>Ruler Status</h1><p>Ruler running with shards disabled</p></body></html>";
    let error = Case::default().take("ruler", page.as_bytes()).unwrap_err();
    assert!(
        matches!(&error, Unusable::Page(PageError::Unused(why)) if why.contains("ruler.enable_sharding")),
        "{error}"
    );
}
