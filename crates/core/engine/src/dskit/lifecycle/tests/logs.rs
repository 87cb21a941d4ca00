//! Compares lifecycler logs with lines captured from real processes, in order and without timestamps.

use std::time::Duration;

use super::driver::{TestWorld, entry, identity};
use crate::dskit::lifecycle::{IngesterLifecycler, IngesterLifecyclerConfig, Lifecycler, RingKind};
use crate::dskit::ring::InstanceState::Active;

#[test]
fn ingester_logs_match_real_ones() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("loki-3", |_| {});
    world.run_to(40_500);
    world.stop(a);
    world.run_to(60_000);
    assert_eq!(
        world.nodes[a].log_lines(),
        [
            "level=info caller=lifecycler.go:694 component=ingester \
             msg=\"not loading tokens from file, tokens file path is empty\"",
            "level=info caller=lifecycler.go:721 component=ingester \
             msg=\"instance not found in ring, adding with no tokens\" ring=ingester",
            "level=info caller=lifecycler.go:562 component=ingester \
             msg=\"auto-joining cluster after timeout\" ring=ingester",
            "level=info caller=lifecycler.go:612 component=ingester \
             msg=\"lifecycler loop() exited gracefully\" ring=ingester",
            "level=info caller=lifecycler.go:997 component=ingester \
             msg=\"changing instance state from\" old_state=ACTIVE new_state=LEAVING ring=ingester",
            "level=info caller=lifecycler.go:1083 component=ingester msg=\"transfers are disabled\"",
            "level=info caller=lifecycler.go:1100 component=ingester \
             msg=\"lifecycler entering final sleep before shutdown\" final_sleep=0s",
            "level=info caller=lifecycler.go:665 component=ingester \
             msg=\"instance removed from the KV store\" ring=ingester",
        ]
    );
}

#[test]
fn final_sleep_is_logged_and_delays_unregistering() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("loki-3", |config| config.final_sleep = Duration::from_secs(10));
    world.run_to(32_030);
    world.stop(a);
    world.run_to(60_000);
    let log = world.nodes[a].log_lines();
    assert!(log[6].ends_with("msg=\"lifecycler entering final sleep before shutdown\" final_sleep=10s"));
    assert_eq!(world.nodes[a].logged_at("instance removed from the KV store"), [42_030]);
}

#[test]
fn pattern_ingester_logs_its_component_and_ingest_limits_skips_the_flush() {
    let mut world = TestWorld::new();
    let a = world.start_ingester("loki-3", |config| config.kind = RingKind::PatternIngester);
    world.run_to(0);
    let expected_line = "level=info caller=lifecycler.go:562 component=pattern-ingester \
                msg=\"auto-joining cluster after timeout\" ring=pattern-ingester";
    assert_eq!(world.nodes[a].log_lines()[2], expected_line);

    let mut world = TestWorld::new();
    let a = world.start_ingester("loki-3", |config| {
        *config = IngesterLifecyclerConfig::new(RingKind::IngestLimits, false);
        config.flush_on_shutdown = true;
    });
    world.run_to(12_000);
    world.stop(a);
    world.run_to(12_000);
    assert_eq!(world.nodes[a].logged_at("transfers are disabled"), [0; 0]);
    assert_eq!(world.nodes[a].ingester().flush_duration(), None);
    assert_eq!(world.nodes[a].stopped_at(), Some(12_000));
}

#[test]
fn a_restarted_process_logs_its_existing_entries() {
    let mut world = TestWorld::with_entry("loki-3", entry("loki-3", Active, 64, 1..=128));
    let ingester = world.start_ingester("loki-3", |config| config.kind = RingKind::PatternIngester);
    world.run_to(0);
    let expected_line = "level=info caller=lifecycler.go:747 component=pattern-ingester \
                msg=\"existing instance found in ring\" state=ACTIVE tokens=128 ring=pattern-ingester \
                readOnly=false readOnlyStateUpdate=0001-01-01T00:00:00Z";
    assert_eq!(world.nodes[ingester].log_lines()[1], expected_line);

    let mut world = TestWorld::with_entry("loki-3", entry("loki-3", Active, 64, 1..=1));
    let distributor = world.start_basic(RingKind::Distributor, "loki-3", |_| {});
    world.run_to(0);
    let expected_line = "level=info caller=basic_lifecycler.go:322 component=distributor \
                msg=\"instance found in the ring\" instance=loki-3 ring=distributor state=ACTIVE tokens=1 \
                registered_at=\"2026-11-22 09:58:20 +0000 UTC\" last_heartbeat_at=\"2026-11-22 10:13:56 +0000 UTC\"";
    assert_eq!(world.nodes[distributor].log_lines(), [expected_line]);
}

#[test]
fn scheduler_and_compactor_logs_match_real_ones() {
    let mut world = TestWorld::new();
    let a = world.start_basic(RingKind::Scheduler, "loki-3", |_| {});
    world.run_to(33_000);
    world.stop(a);
    world.run_to(60_000);
    assert_eq!(
        world.nodes[a].log_lines(),
        [
            "level=info caller=basic_lifecycler.go:324 msg=\"instance not found in the ring\" \
             instance=loki-3 ring=scheduler",
            "level=info caller=basic_lifecycler_delegates.go:63 \
             msg=\"not loading tokens from file, tokens file path is empty\"",
            "level=info caller=ringmanager.go:186 msg=\"waiting until scheduler is JOINING in the ring\"",
            "level=info caller=ringmanager.go:190 msg=\"scheduler is JOINING in the ring\"",
            "level=info caller=ringmanager.go:199 msg=\"waiting until scheduler is ACTIVE in the ring\"",
            "level=info caller=ringmanager.go:203 msg=\"scheduler is ACTIVE in the ring\"",
            "level=info caller=basic_lifecycler.go:265 msg=\"ring lifecycler is shutting down\" ring=scheduler",
            "level=info caller=basic_lifecycler.go:442 msg=\"unregistering instance from ring\" ring=scheduler",
            "level=info caller=basic_lifecycler.go:305 msg=\"instance removed from the ring\" ring=scheduler",
        ]
    );

    let mut world = TestWorld::new();
    let a = world.start_basic(RingKind::Compactor, "loki-3", |_| {});
    world.run_to(2000);
    assert_eq!(
        world.nodes[a].log_lines()[2..],
        [
            "level=info caller=compactor.go:416 msg=\"waiting until compactor is JOINING in the ring\"",
            "level=info caller=compactor.go:420 msg=\"compactor is JOINING in the ring\"",
            "level=info caller=compactor.go:430 msg=\"waiting until compactor is ACTIVE in the ring\"",
            "level=info caller=compactor.go:434 msg=\"compactor is ACTIVE in the ring\"",
        ]
    );
}

#[test]
fn logs_with_a_failed_store_match_real_ones() {
    let mut world = TestWorld::new();
    let pattern_ingester = world.start_ingester("loki-1", |config| config.kind = RingKind::PatternIngester);
    world.run_to(2500);
    world.store_error = Some("unexpected state: Failed");
    world.stop(pattern_ingester);
    let log = world.nodes[pattern_ingester].log_lines();
    assert_eq!(
        log[log.len() - 3..],
        [
            "level=error caller=lifecycler.go:636 component=pattern-ingester msg=\"failed to set state to LEAVING\" \
             ring=pattern-ingester err=\"unexpected state: Failed\"",
            "level=info caller=lifecycler.go:1083 component=pattern-ingester msg=\"transfers are disabled\"",
            "level=info caller=lifecycler.go:1100 component=pattern-ingester \
             msg=\"lifecycler entering final sleep before shutdown\" final_sleep=0s",
        ]
    );
    let error = "failed to unregister from the KV store, ring: pattern-ingester: unexpected state: Failed";
    assert_eq!(world.nodes[pattern_ingester].failure(), Some(error));

    let mut world = TestWorld::new();
    let distributor = world.start_basic(RingKind::Distributor, "loki-1", |_| {});
    world.run_to(2500);
    world.store_error = Some("unexpected state: Failed");
    world.stop(distributor);
    assert_eq!(
        world.nodes[distributor].log_lines()[1..],
        [
            "level=info caller=basic_lifecycler.go:265 component=distributor \
             msg=\"ring lifecycler is shutting down\" ring=distributor",
            "level=warn caller=basic_lifecycler.go:548 component=distributor \
             msg=\"failed to change instance state in the ring\" from=ACTIVE to=LEAVING \
             err=\"unexpected state: Failed\"",
            "level=error caller=basic_lifecycler_delegates.go:34 component=distributor \
             msg=\"failed to change instance state to LEAVING in the ring\" err=\"unexpected state: Failed\"",
            "level=info caller=basic_lifecycler.go:442 component=distributor \
             msg=\"unregistering instance from ring\" ring=distributor",
        ]
    );
    let error = "failed to unregister instance from the ring (ring: distributor): unexpected state: Failed";
    assert_eq!(world.nodes[distributor].failure(), Some(error));
}

#[test]
fn a_lifecycler_that_never_started_stops_without_logging() {
    let config = IngesterLifecyclerConfig::new(RingKind::Ingester, false);
    let mut world = TestWorld::new();
    let node = world.start_ingester("a", |_| {});
    let unstarted_lifecycler = IngesterLifecycler::new(config, identity("b"), None);
    world.nodes[node].lifecycler = Lifecycler::Ingester(unstarted_lifecycler);
    world.nodes[node].log.clear();
    world.kill(node);
    world.stop(node);
    assert_eq!(world.nodes[node].stopped_at(), Some(0));
    assert_eq!(world.nodes[node].log_lines(), [""; 0]);
}
