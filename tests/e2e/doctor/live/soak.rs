//! Checks that memory doesn't grow while a large ring is polled every second for five minutes: `make soak`.

use std::time::Duration;

use serde_json::json;

use super::pod::MockPod;
use crate::doctor::reader::ClusterPage;
use crate::page::Screen;
use crate::server::Site;

const INSTANCES: usize = 1_000;
const TOKENS: usize = 512;
const SECONDS: i64 = 300;

fn large_ring(tokens: &[Vec<u32>], second: i64) -> String {
    let now = 1_790_000_000 + second;
    let shards = tokens.iter().enumerate().map(|(index, tokens)| {
        // The instances' heartbeats are staggered.
        let age = (second + index as i64) % 15;
        json!({ "id": format!("ingester-{index:04}"), "state": "ACTIVE", "address": format!("10.0.{}.{}:9095", index / 250, index % 250),
                "zone": format!("zone-{}", index % 3), "timestamp": now - age, "registered_timestamp": 1_789_000_000, "tokens": tokens })
    });
    json!({ "shards": shards.into_iter().collect::<Vec<_>>(), "now": now }).to_string()
}

#[test]
#[ignore = "takes five minutes; `make soak` runs it"]
fn five_minutes_of_a_thousand_instances_every_second_do_not_grow() {
    let site = Site::start();
    let mut state = 1_u64;
    let mut next_token = || {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (state >> 32) as u32
    };
    let tokens: Vec<_> =
        (0..INSTANCES).map(|_| (0..TOKENS).map(|_| next_token()).collect::<Vec<_>>()).collect();
    let pod = MockPod::start(&large_ring(&tokens, 0), &site.address);
    let page = ClusterPage::visit(&site, "?bench=1#/cluster?every=1s", Screen::DESKTOP);
    page.watch(&pod.address);
    page.wait_for_verdict("cant-tell");
    // WASM memory never shrinks, so its current size is also its peak.
    let memory =
        || page.eval("return window.__ringside_frames.memory.buffer.byteLength", &[]).as_f64().unwrap() / 1e6;
    let mut early = 0.0;
    for second in 1..=SECONDS {
        pod.set_ring(&large_ring(&tokens, second));
        std::thread::sleep(Duration::from_secs(1));
        if second == SECONDS / 5 {
            early = memory();
        }
    }
    let (late, pages) = (memory(), pod.take_requests().len());
    println!("{pages} pages; wasm memory {early:.0} MB after one minute, {late:.0} MB after five");
    assert!(pages > 100, "only {pages} pages came");
    assert!(late <= early * 1.25 + 16.0, "{early:.0} MB after one minute, {late:.0} MB after five");
    page.assert_console_is_clean();
}
