//! The rules on the built-in scenarios, whose truth is known.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use expect_test::expect_file;
use ringside_engine::sim::Scenario;
use ringside_engine::sim::experiment::catalog;
use ringside_testing::sweep;
use serde::{Deserialize, Serialize};

use crate::promtool::{self, Firing, LOKI_ALERT, Series};
use crate::scrape;

/// The outages and their results, which the site shows as a table. `UPDATE_EXPECT=1` rewrites the results.
const OUTAGES_FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/content/alerts/outages.json");
const HOLD_SECONDS: u64 = 20 * 60;
const MAX_SECONDS_TO_PAGE: u64 = 5 * 60;
/// Requests fail while a new cluster forms its ring.
const START_SECONDS: u64 = 30;

/// A built-in scenario whose fault is never repaired.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
struct Outage {
    title: String,
    scenario: String,
    /// The second at which the fault begins.
    fault_at: u64,
    /// The scenario's steps from this second on are left out.
    #[serde(skip_serializing_if = "Option::is_none")]
    repair_at: Option<u64>,
    is_caused_by_ring: bool,
    #[serde(default)]
    result: Outcome,
}

/// Times are in seconds since the fault.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
struct Outcome {
    first_error: Option<u64>,
    page: Option<(String, u64)>,
    warning: Option<u64>,
    loki_alert: Option<u64>,
}

impl Outage {
    fn scenario(&self) -> Scenario {
        let mut scenario = catalog::find(&self.scenario).unwrap();
        scenario.steps.retain(|step| self.repair_at.is_none_or(|at| step.at.0.as_secs() < at));
        scenario
    }

    fn rehearse(&self) -> Outcome {
        let seconds = self.fault_at + HOLD_SECONDS;
        let run = scrape::run(self.scenario(), "loki", seconds);
        let firings =
            promtool::firings(&format!("{}-{}", self.scenario, self.fault_at), &run.series, seconds);
        let since_fault = |at: u64| at.checked_sub(self.fault_at).expect("nothing fires before the fault");
        let first = |is_wanted: fn(&Firing) -> bool| firings.iter().find(|firing| is_wanted(firing));
        Outcome {
            first_error: run.failed_seconds.iter().find_map(|at| at.checked_sub(self.fault_at)),
            page: first(|firing| firing.pages).map(|page| (page.alert.clone(), since_fault(page.at))),
            warning: first(|firing| firing.alert == "LokiRingNoSpare").map(|firing| since_fault(firing.at)),
            loki_alert: first(|firing| firing.alert == LOKI_ALERT).map(|firing| since_fault(firing.at)),
        }
    }
}

static REHEARSED: LazyLock<Vec<Outage>> = LazyLock::new(|| {
    let outages: Vec<Outage> = serde_json::from_str(&std::fs::read_to_string(OUTAGES_FILE).unwrap()).unwrap();
    outages.into_iter().map(|outage| Outage { result: outage.rehearse(), ..outage }).collect()
});

/// What fires in a scenario and in the 5 minutes after it, and whether requests failed after the start.
fn play(scenario: Scenario) -> (BTreeSet<Firing>, bool) {
    let (name, seconds) = (scenario.name.clone(), scenario.until.0.as_secs() + MAX_SECONDS_TO_PAGE);
    let run = scrape::run(scenario, "loki", seconds);
    let has_failures = run.failed_seconds.last().is_some_and(|at| *at > START_SECONDS);
    (promtool::firings(&name, &run.series, seconds), has_failures)
}

#[test]
fn the_published_table_is_what_promtool_says() {
    expect_file![OUTAGES_FILE].assert_eq(&(serde_json::to_string_pretty(&*REHEARSED).unwrap() + "\n"));
}

#[test]
fn every_outage_that_the_ring_causes_pages_within_5_minutes() {
    let outages =
        REHEARSED.iter().filter(|outage| outage.is_caused_by_ring && outage.result.first_error.is_some());
    let page = include_str!("../../docs/dev/measuring.md");
    assert!(page.contains(&format!("against {} simulated faults", REHEARSED.len())));
    assert!(page.contains(&format!("for all {} simulated outages", outages.clone().count())));
    for outage in outages {
        assert!(outage.result.page.as_ref().is_some_and(|(_, at)| *at <= MAX_SECONDS_TO_PAGE), "{outage:?}");
    }
}

#[test]
fn a_lost_spare_warns_and_never_pages() {
    let harmless: Vec<_> = REHEARSED.iter().filter(|outage| outage.result.first_error.is_none()).collect();
    assert!(harmless.len() >= 2);
    for outage in harmless {
        assert!(outage.result.page.is_none() && outage.result.warning.is_some(), "{outage:?}");
    }
}

#[test]
fn no_scenario_in_which_nothing_fails_pages() {
    // The larger ones take long, and have no fault.
    let is_small = |scenario: &Scenario| scenario.options.groups.iter().all(|group| group.count < 100);
    for scenario in sweep::one_in(4, catalog::all().filter(is_small)) {
        let name = scenario.name.clone();
        let (firings, has_failures) = play(scenario);
        assert!(has_failures || !firings.iter().any(|firing| firing.pages), "{name}: {firings:?}");
    }
}

#[test]
fn a_first_start_a_rollout_and_scaling_are_silent() {
    let names =
        ["all-at-once-late-dns", "healthy-30-3-zones", "rolling-restart", "scale-3-to-6", "scale-6-to-3"];
    for name in names {
        let mut scenario = catalog::find(name).unwrap();
        scenario.name.push_str("-silent");
        assert_eq!(play(scenario).0, BTreeSet::new(), "{name}");
    }
}

#[test]
fn a_healthy_cluster_neither_hides_nor_shares_the_alerts_of_another() {
    let seconds = 8 * 60;
    let run = |name, namespace| scrape::run(catalog::find(name).unwrap(), namespace, seconds).series;
    for name in ["single-replica-rf3", "wrong-join-list", "split-that-stays"] {
        let mut series = run(name, "broken");
        let alone = promtool::firings("alone", &series, seconds);
        assert!(!alone.is_empty(), "{name}");
        series.extend(run("six-ingesters", "healthy"));
        assert_eq!(promtool::firings("together", &series, seconds), alone, "{name}");
    }
}

#[test]
fn a_lasting_split_pages_although_nothing_fails() {
    let mut scenario = catalog::find("wrong-join-list").unwrap();
    scenario.name.push_str("-one-copy");
    scenario.options.replication_factor = 1;
    let (firings, has_failures) = play(scenario);
    assert!(!has_failures);
    assert!(
        firings.first().is_some_and(|page| page.alert == "LokiRingSplit" && page.at <= MAX_SECONDS_TO_PAGE)
    );
}

#[test]
fn a_path_prefix_or_a_second_scrape_changes_no_alert() {
    let seconds = 8 * 60;
    for (name, is_broken) in
        [("six-ingesters", false), ("single-replica-rf3", true), ("wrong-join-list", true)]
    {
        let series = scrape::run(catalog::find(name).unwrap(), "loki", seconds).series;
        let renamed = |from: &str, to: &str| -> Series {
            series.iter().map(|(name, values)| (name.replace(from, to), values.clone())).collect()
        };
        let firings =
            |parts: Vec<Series>| promtool::firings("set-up", &parts.into_iter().flatten().collect(), seconds);
        let expected = promtool::firings("set-up", &series, seconds);
        assert_eq!(expected.iter().any(|firing| firing.pages), is_broken, "{name}");
        assert_eq!(firings(vec![renamed("route=\"", "route=\"logs_")]), expected, "{name}");
        assert_eq!(firings(vec![series.clone(), renamed("job=\"", "job=\"headless-")]), expected, "{name}");
        let by_pod = ["address", "name"].map(|it| renamed("instance=", &format!("instance=\"{it}\",pod=")));
        assert_eq!(firings(by_pod.into()), expected, "{name}");
    }
}
