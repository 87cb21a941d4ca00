//! Tests the My cluster view against mock servers on loopback: polling, comparing pods, going back in time,
//! and every way in which a request can fail.

mod blocked;
mod credentials;
mod failures;
mod faults;
mod following;
mod history;
mod hostile;
mod on_call;
mod pod;
mod reach;
mod screenshots;
mod soak;
mod watching;

use serde_json::json;

/// The JSON of a `/ring` response with these instances, each as (ID, state, heartbeat age in seconds).
fn ring_json(instances: &[(&str, &str, i64)]) -> String {
    ring_json_at(1_790_000_000, instances)
}

/// The JSON of a `/ring` response at the Unix time `now`.
fn ring_json_at(now: i64, instances: &[(&str, &str, i64)]) -> String {
    let shards = instances.iter().map(|(id, state, age_secs)| {
        // An instance's address and tokens depend only on its ID, not on the other instances.
        let hash = id.bytes().fold(0_u32, |sum, byte| (sum * 31 + u32::from(byte)) % 200);
        let token_offset = hash * 21_000_017 % 66_000_000;
        let tokens: Vec<_> = (0..64).map(|token: u32| token * 66_000_000 + token_offset).collect();
        json!({
            "id": id, "state": state, "address": format!("10.0.0.{hash}:9095"), "zone": "",
            "timestamp": now - age_secs, "registered_timestamp": 1_780_000_000, "tokens": tokens,
        })
    });
    json!({ "shards": shards.into_iter().collect::<Vec<_>>(), "now": now }).to_string()
}
