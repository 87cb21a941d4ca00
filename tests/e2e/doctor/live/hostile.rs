//! Tests that names from a cluster are shown as text, whatever they contain, and don't break the layout.

use serde_json::json;

use super::pod::{MockPod, RingResponse};
use crate::doctor::reader::ClusterPage;
use crate::server::Site;

#[test]
fn hostile_names_are_shown_as_text() {
    let site = Site::start();
    let long_id = "x".repeat(10_000);
    let ids = [
        "<script>window.hacked = 1</script>",
        "<img src=x onerror='window.hacked=1'>",
        "\u{202e}gnp.exe",
        &long_id,
    ];
    let to_shard_json = |(index, id): (usize, &&str)| json!({ "id": id, "state": "ACTIVE", "address": id, "zone": id, "timestamp": 1_790_000_000, "tokens": [index * 1000 + 1] });
    let shards: Vec<_> = ids.iter().enumerate().map(to_shard_json).collect();
    let pod = MockPod::start(&json!({ "shards": shards, "now": 1_790_000_001 }).to_string(), &site.address);
    let page = ClusterPage::open_empty(&site);
    page.watch_pod("<b>bold</b>", &pod.address, false);
    page.wait_for_verdict("cant-tell");
    page.wait_for_text("#source-menu > summary", "<b>bold</b>");
    pod.set_ring(&json!({ "shards": shards[1..], "now": 1_790_000_005 }).to_string());
    page.wait_for_event(&format!("{} has left the ring", ids[0]));
    page.wait_for_paint();
    pod.set_response(RingResponse::Json("<script>window.hacked = 1</script>".into()));
    page.click("[data-testid=source-refresh]");
    page.wait_for_source_status("html");
    assert_eq!(page.eval("return window.hacked ?? null", &[]), serde_json::Value::Null);
    let overflow = page.eval("return document.documentElement.scrollWidth - innerWidth", &[]);
    assert!(overflow.as_f64().unwrap() <= 0.0, "the page is {overflow} px too wide");
    page.assert_console_is_clean();
}
