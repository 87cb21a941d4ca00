//! Holds the predictions in the manual's table of steps to the model. `tests/loki/routes/` measures the rest.

use std::time::Duration;

use ringside_engine::sim::GoDuration;
use ringside_whatif::WhatIfQuery;
use ringside_whatif::compare::comparison_route;

const METHODS_PAGE: &str = include_str!("../../docs/dev/measuring.md");

fn predict(settings: &str) -> String {
    let query = WhatIfQuery::from_link(&format!("compare.html?{settings}")).unwrap();
    let mut route = comparison_route(&query).unwrap();
    route.timers.index.resync_interval = GoDuration::secs(50);
    route.timers.query_ingesters_within = Duration::ZERO;

    match route.harm().unwrap().hidden {
        Some(hidden) => format!("{:.0} % for {} s", hidden.share * 100.0, hidden.lasts.as_secs()),
        None => "none".to_owned(),
    }
}

#[test]
fn the_published_predictions_for_steps_are_those_of_the_model() {
    let changes = [
        ("6 to 3 ingesters", "after_ingesters=3"),
        ("6 to 3 in zones", "zones=3&after_ingesters=3"),
        ("replication factor 1 to 3", "ingesters=4&replication_factor=1&after_replication_factor=3"),
        ("no zones to 3 zones", "ingesters=4&after_ingesters=6&after_zones=3"),
        ("enabling flush on shutdown, without volumes", "ingesters=4&volumes=off&after_flush_on_shutdown=on"),
    ];
    let published = changes.map(|(name, _)| {
        let row = METHODS_PAGE.lines().find(|line| line.starts_with(&format!("| {name} |"))).unwrap();
        row.split(" | ").nth(2).unwrap().replace(',', "")
    });

    assert_eq!(changes.map(|(_, settings)| predict(settings)), published);
}
