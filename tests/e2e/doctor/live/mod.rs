//! My cluster against servers on loopback: watching, comparing, going back, and every way to fail.

mod failures;
mod faults;
mod history;
mod hostile;
mod on_call;
mod pod;
mod reach;
mod screenshots;
mod soak;
mod watching;

use serde_json::json;

/// A ring page with these instances: ID, state, seconds since the heartbeat.
fn ring(instances: &[(&str, &str, i64)]) -> String {
    ring_at(1_790_000_000, instances)
}

fn ring_at(now: i64, instances: &[(&str, &str, i64)]) -> String {
    let shards = instances.iter().map(|(id, state, age)| {
        // The same whichever other instances there are.
        let place = id.bytes().fold(0_u32, |sum, byte| (sum * 31 + u32::from(byte)) % 200);
        let own = place * 21_000_017 % 66_000_000;
        let tokens = Vec::from_iter((0..64).map(|token: u32| token * 66_000_000 + own));
        json!({
            "id": id, "state": state, "address": format!("10.0.0.{place}:9095"), "zone": "",
            "timestamp": now - age, "registered_timestamp": 1_780_000_000, "tokens": tokens,
        })
    });
    json!({ "shards": Vec::from_iter(shards), "now": now }).to_string()
}
