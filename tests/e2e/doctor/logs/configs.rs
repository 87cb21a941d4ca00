//! Tests configs, logs and ring pages together.

use super::FAST_JOIN_LOG;
use crate::doctor::reader::{ClusterPage, read_capture};
use crate::server::Site;

const SINGLE_INGESTER_CAPTURE: &str = "05_single_rf3/loki-1.ring.json.http";
const HEALTHY_CAPTURE: &str = "02_healthy/loki-1.ring.json.http";

#[test]
fn a_ring_that_contradicts_the_configuration_is_reported() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.paste(&read_capture(SINGLE_INGESTER_CAPTURE));
    page.wait_for_verdict("cant-tell");
    page.wait_for_text("#ring-settings > summary", "Replication factor 1, a guess");
    let rf3_config = "common: {replication_factor: 3, ring: {kvstore: {store: memberlist}}}\nmemberlist: {join_members: [a]}\n";
    page.drop_bytes(&[("loki.yaml", rf3_config.as_bytes())]);
    page.wait_for_any_text("#part-together [data-finding=RING-FACTOR]");
    assert_eq!(page.input_kinds(), ["config"]);

    // With the cluster's real replication factor, there is no contradiction and the ring is healthy.
    page.click("[data-testid=input] [data-testid=input-remove]");
    page.drop_bytes(&[("loki.yaml", rf3_config.replace("factor: 3", "factor: 1").as_bytes())]);
    page.wait_for_text("#settings-used", "Replication factor 1,");
    assert_eq!(page.texts("[data-finding=RING-FACTOR]"), [""; 0]);
    page.assert_console_is_clean();
}

#[test]
fn log_error_that_the_ring_shows_as_resolved_is_reported_once() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    let log = FAST_JOIN_LOG.replace("loki-0", "loki-1");
    page.drop_bytes(&[
        ("ring.json", read_capture(HEALTHY_CAPTURE).as_bytes()),
        ("loki-1.log", log.as_bytes()),
    ]);
    page.wait_for_verdict("cant-tell");
    page.wait_for_text("#verdict", "If you run 3 ingesters, the error was harmless");
    assert_eq!(page.texts("[data-finding=LOG-PAST]"), [""; 0], "once is enough");
    page.assert_console_is_clean();
}

#[test]
fn the_type_of_an_input_can_be_corrected() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.paste("just words\n");
    page.wait_for_verdict("cant-tell");
    assert_eq!(page.input_kinds(), ["log"]);
    let kind_selector = "[data-testid=input-kind]";
    page.select_option(kind_selector, "page");
    page.wait_for_any_text("[data-kind=page] [data-testid=input-problem]");
    page.select_option(kind_selector, "config");
    page.wait_for_any_text("[data-kind=config] [data-testid=input-problem]");
    page.select_option(kind_selector, "log");
    page.wait_for_verdict("cant-tell");
    page.assert_console_is_clean();
}
