//! Configurations and ring pages, alone and together.

use super::{FAST_JOIN, MISTAKES};
use crate::doctor::reader::{Reader, captured};
use crate::server::Site;

const ALONE: &str = "05_single_rf3/loki-1.ring.json.http";
const HEALTHY: &str = "02_healthy/loki-1.ring.json.http";

#[test]
fn a_configuration_shows_its_fix_and_runs_in_the_simulator() {
    let site = Site::start();
    let at = Reader::empty(&site);
    at.paste(MISTAKES);
    at.says("act");
    assert_eq!(at.kinds(), ["config"]);
    let timeout = "[data-finding=HEARTBEAT-TIMEOUT]";
    at.sees(timeout, "12");
    assert_eq!(at.texts(&format!("{timeout} .minus")), ["-    heartbeat_timeout: 1m\n"]);
    assert_eq!(at.texts(&format!("{timeout} .plus")), ["+    heartbeat_timeout: 4m0s\n"]);

    at.click("[data-testid=config-part] .related:has([data-testid=values-filter]) > summary");
    let told = at.texts("[data-testid=value]");
    assert!(
        told.iter().any(|row| row.contains("common.replication_factor") && row.contains("line 6")),
        "{told:?}"
    );
    at.choose("[data-testid=values-filter]", "all");
    at.wait_until("all values", |at| at.texts("[data-testid=value]").len() > told.len());

    at.says_something("[data-testid=config-part] .doctor-told li");
    at.click("[data-testid=run-it]");
    at.wait_until("the laboratory", |at| at.hash().starts_with("#/simulate"));
    at.click("[data-testid=open-log]");
    at.click("[data-testid=show-nodes]");
    at.wait_until("its cluster", |at| at.texts("[data-testid=nodes] tbody th") == ["loki-0"]);
    at.assert_console_is_clean();
}

#[test]
fn a_ring_that_contradicts_the_configuration_is_reported() {
    let site = Site::start();
    let at = Reader::empty(&site);
    at.paste(&captured(ALONE));
    at.says("cant-tell");
    at.sees("#verdict-assumes", "replication factor 3");
    let three = "common: {replication_factor: 3, ring: {kvstore: {store: memberlist}}}\nmemberlist: {join_members: [a]}\n";
    at.drop_bytes(&[("loki.yaml", three.as_bytes())]);
    at.says_something("#part-together [data-finding=RING-FACTOR]");
    assert_eq!(at.kinds(), ["config"]);

    // With the factor that the cluster has there is no contradiction, and the ring is well.
    at.click("[data-testid=input] [data-testid=input-remove]");
    at.drop_bytes(&[("loki.yaml", three.replace("factor: 3", "factor: 1").as_bytes())]);
    at.sees("#verdict-assumes", "replication factor 1");
    assert_eq!(at.texts("[data-finding=RING-FACTOR]"), [""; 0]);
    at.assert_console_is_clean();
}

#[test]
fn the_ring_shows_that_an_error_in_the_log_is_over() {
    let site = Site::start();
    let at = Reader::empty(&site);
    let log = FAST_JOIN.replace("loki-0", "loki-1");
    at.drop_bytes(&[("ring.json", captured(HEALTHY).as_bytes()), ("loki-1.log", log.as_bytes())]);
    at.says("cant-tell");
    at.finds("unasked");
    at.says_something("#story [data-finding=log]");
    assert_eq!(at.texts("[data-finding=LOG-PAST]"), [""; 0], "once is enough");
    at.assert_console_is_clean();
}

#[test]
fn the_type_of_an_input_can_be_corrected() {
    let site = Site::start();
    let at = Reader::empty(&site);
    at.paste("just words\n");
    at.says("cant-tell");
    assert_eq!(at.kinds(), ["log"]);
    let kind = "[data-testid=input-kind]";
    at.choose(kind, "page");
    at.says_something("[data-kind=page] [data-testid=input-problem]");
    at.choose(kind, "config");
    at.says_something("[data-kind=config] [data-testid=input-problem]");
    at.choose(kind, "log");
    at.says("cant-tell");
    at.assert_console_is_clean();
}
