//! Checks that memory doesn't grow while a large ring is polled every second for five minutes: `make soak`.

use std::time::Duration;

use serde_json::json;

use super::pod::MockPod;
use crate::doctor::reader::ClusterPage;
use crate::page::Screen;
use crate::server::Site;

const INSTANCE_COUNT: usize = 1_000;
const TOKENS_PER_INSTANCE: usize = 512;
const DURATION_SECS: i64 = 300;

fn large_ring(tokens_by_instance: &[Vec<u32>], second: i64) -> String {
    let now = 1_790_000_000 + second;
    let shards = tokens_by_instance.iter().enumerate().map(|(index, tokens)| {
        // The instances' heartbeats are staggered.
        let age = (second + index as i64) % 15;
        json!({ "id": format!("ingester-{index:04}"), "state": "ACTIVE", "address": format!("10.0.{}.{}:9095", index / 250, index % 250),
                "zone": format!("zone-{}", index % 3), "timestamp": now - age, "registered_timestamp": 1_789_000_000, "tokens": tokens })
    });
    json!({ "shards": shards.into_iter().collect::<Vec<_>>(), "now": now }).to_string()
}

#[test]
#[ignore = "takes five minutes; `make soak` runs it"]
fn memory_does_not_grow_while_a_large_ring_is_polled_for_five_minutes() {
    let site = Site::start();
    let mut rng_state = 1_u64;
    let mut next_token = || {
        rng_state = rng_state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (rng_state >> 32) as u32
    };
    let tokens_by_instance: Vec<_> = (0..INSTANCE_COUNT)
        .map(|_| (0..TOKENS_PER_INSTANCE).map(|_| next_token()).collect::<Vec<_>>())
        .collect();
    let pod = MockPod::start(&large_ring(&tokens_by_instance, 0), &site.address);
    let page = ClusterPage::visit(&site, "?bench=1#/cluster?every=1s", Screen::DESKTOP);
    page.watch(&pod.address);
    page.wait_for_verdict("cant-tell");
    // WASM memory never shrinks, so its current size is also its peak.
    let memory_mb =
        || page.eval("return window.__ringside_frames.memory.buffer.byteLength", &[]).as_f64().unwrap() / 1e6;
    let mut early_mb = 0.0;
    for second in 1..=DURATION_SECS {
        pod.set_ring(&large_ring(&tokens_by_instance, second));
        std::thread::sleep(Duration::from_secs(1));
        if second == DURATION_SECS / 5 {
            early_mb = memory_mb();
        }
    }
    let (late_mb, request_count) =
        (memory_mb(), pod.take_requests().iter().filter(|it| *it == "GET /ring").count());
    println!(
        "{request_count} pages; wasm memory {early_mb:.0} MB after one minute, {late_mb:.0} MB after five"
    );
    assert!(request_count > 100, "only {request_count} pages came");
    assert!(
        late_mb <= early_mb * 1.25 + 16.0,
        "{early_mb:.0} MB after one minute, {late_mb:.0} MB after five"
    );
    page.assert_only_partition_ring_is_missing();
}
