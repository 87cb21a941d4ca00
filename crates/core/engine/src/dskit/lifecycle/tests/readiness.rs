//! Tests of the ingester lifecycler's readiness check, which `/ready` uses.

use std::time::Duration;

use super::driver::{TestWorld, entry};
use crate::dskit::ring::InstanceState::{Active, Leaving};

#[test]
fn becomes_ready_fifteen_seconds_after_the_first_request_and_stays_ready() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("a", |_| {});
    assert_eq!(world.check_ready(a).unwrap_err(), "this instance owns no tokens");
    world.run_to(40_000);
    for millis in [40_000, 50_000, 54_999] {
        world.run_to(millis);
        assert_eq!(world.check_ready(a).unwrap_err(), "waiting for 15s after being ready");
    }
    world.run_to(55_000);
    assert_eq!(world.check_ready(a), Ok(()));
    world.merge_entry("b", entry("b", Leaving, 300, []));
    assert_eq!(world.check_ready(a), Ok(()));
}

#[test]
fn a_failed_check_restarts_the_min_ready_duration() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("a", |_| {});
    world.run_to(2000);
    assert!(world.check_ready(a).is_err());
    world.merge_entry("b", entry("b", Leaving, -2, 1..3));
    world.run_to(10_000);
    assert_eq!(world.check_ready(a).unwrap_err(), "instance b:9095 in state LEAVING");
    world.forget("b");
    world.run_to(20_000);
    assert_eq!(world.check_ready(a).unwrap_err(), "waiting for 15s after being ready");
    world.run_to(35_000);
    assert_eq!(world.check_ready(a), Ok(()));
}

#[test]
fn an_unhealthy_instance_blocks_readiness_and_its_address_is_logged() {
    let mut world = TestWorld::with_entry("b", entry("b", Leaving, 58, 1..3));
    let a = world.start_ingester("a", |config| config.min_ready_duration = Duration::ZERO);
    world.run_to(2001);
    for _ in 0..2 {
        assert_eq!(world.check_ready(a).unwrap_err(), "instance b:9095 past heartbeat timeout");
    }
    let warning = "level=warn caller=lifecycler.go:304 component=ingester msg=\"found an existing instance(s) with \
                   a problem in the ring, this instance cannot become ready until this problem is resolved. The \
                   /ring http endpoint on the distributor (or single binary) provides visibility into the ring.\" \
                   ring=ingester err=\"instance b:9095 past heartbeat timeout\"";
    let log = world.nodes[a].log_lines();
    assert_eq!(log.iter().filter(|line| *line == warning).count(), 2, "{log:#?}");
}

#[test]
fn only_the_own_entry_is_checked_if_the_ring_health_check_is_off() {
    let mut world = TestWorld::with_entry("b", entry("b", Active, 300, 1..3));
    let a = world.start_ingester("a", |config| {
        config.min_ready_duration = Duration::ZERO;
        config.readiness_check_ring_health = false;
    });
    world.run_to(500);
    assert_eq!(world.check_ready(a).unwrap_err(), "instance a:9095 in state PENDING");
    world.forget("a");
    assert_eq!(world.check_ready(a).unwrap_err(), "instance a not found in the ring");
    world.run_to(12_000);
    assert_eq!(world.check_ready(a), Ok(()));
}

#[test]
fn readiness_needs_a_ring() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("a", |_| {});
    world.run_to(2000);
    world.reset_store();
    assert_eq!(world.check_ready(a).unwrap_err(), "no ring returned from the KV store");
}
