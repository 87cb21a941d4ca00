//! Names a cluster that has no story of its own.

use ringside_cluster::shape::ClusterShape;
use ringside_cluster::shape::presets::{DESCRIBED_NAME, EXAMPLE_NAME, PRESET_NAME, SCENARIO_NAME};
use ringside_engine::base::text::plural;
use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::{Command, GoDuration, Scenario, StoreKind, TimedCommand};

use crate::story::{DEFAULT_SCENARIO, LOG_LINE_SCENARIO};

/// Whether the scenario is only a cluster, with no story of its own to introduce.
pub fn is_plain_cluster(scenario_name: &str) -> bool {
    [DEFAULT_SCENARIO, LOG_LINE_SCENARIO, SCENARIO_NAME, PRESET_NAME, DESCRIBED_NAME, EXAMPLE_NAME]
        .contains(&scenario_name)
}

/// What Simulate opens if nothing else is asked for: the home page's cluster, with an hour of log lines in it.
pub fn default_run() -> Option<Scenario> {
    let mut spec = catalog::find(DEFAULT_SCENARIO)?;
    spec.options.settled = true;
    spec.options.workload = catalog::find(LOG_LINE_SCENARIO)?.options.workload;
    spec.steps = vec![an_hour_of_lines()];
    Some(spec)
}

/// A cluster without a past has flushed nothing, so its storage would have nothing to lose.
pub fn an_hour_of_lines() -> TimedCommand {
    TimedCommand::new(GoDuration::ZERO, Command::Skip { time: GoDuration::secs(3_600) })
}

/// A one-line summary of a scenario's cluster, such as `12 ingesters · 3 zones · RF 3`.
pub fn cluster_label(scenario: &Scenario) -> String {
    let shape = ClusterShape::of(scenario);
    let has_zones = shape.zones > 1;
    let store = match scenario.options.store {
        StoreKind::Memberlist => None,
        StoreKind::Consul => Some("Consul"),
        StoreKind::Etcd => Some("etcd"),
        StoreKind::Inmemory => Some("inmemory"),
    };
    let parts = [
        Some(plural(shape.ingesters as u64, "ingester")),
        has_zones.then(|| format!("{} zones", shape.zones)),
        Some(format!("RF {}", shape.replication_factor)),
        (has_zones && !shape.is_zone_aware).then(|| "zone awareness off".to_owned()),
        store.map(str::to_owned),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join(" · ")
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use ringside_engine::base::time::Instant;
    use ringside_engine::sim::TimedCommand;
    use ringside_engine::sim::experiment::catalog;

    use super::*;
    use crate::story::opening_time;

    const TWELVE: ClusterShape = ClusterShape { is_zone_aware: true, ..ClusterShape::new(12, 3) };

    #[test]
    fn a_cluster_from_numbers_starts_settled_with_exactly_its_numbers() {
        for shape in
            [ClusterShape::new(3, 1), ClusterShape::new(100, 1), TWELVE, ClusterShape::new(1_000, 26)]
        {
            let scenario = shape.scenario().unwrap();
            assert_eq!(ClusterShape::of(&scenario), shape);
            assert_eq!(opening_time(&scenario), Instant::START);
            assert!(scenario.options.settled && scenario.steps.is_empty());
            assert_eq!(scenario.options.lifecycler.num_tokens, 128);
        }
    }

    #[test]
    fn requests_work_from_the_start_and_survive_a_lost_zone_only_with_zone_awareness() {
        for is_zone_aware in [true, false] {
            let mut scenario = ClusterShape { is_zone_aware, ..TWELVE }.scenario().unwrap();
            let command = Command::Kill { pod: "zone:zone-b".into(), dark: false };
            scenario.steps.push(TimedCommand { at: GoDuration::secs(3), command, note: String::new() });
            let mut simulation = scenario.start().unwrap();
            simulation.run_until(Instant::START + Duration::from_secs(2));
            let before = simulation.world.ledger.tally;
            assert!(before.pushes_ok > 0 && before.queries_ok > 0, "{before:?}");
            assert_eq!(before.pushes_failed + before.queries_failed, 0);
            simulation.run_until(Instant::START + Duration::from_secs(8));
            assert_eq!(simulation.world.ledger.tally.queries_failed == 0, is_zone_aware);
        }
    }

    #[test]
    fn each_bad_number_gets_its_own_error() {
        assert_eq!(ClusterShape::parse(" 1,000", "3", "3"), Ok(ClusterShape::new(1_000, 3)));
        let errors = ClusterShape::parse("1,5", "3", "0").unwrap_err();
        assert_eq!(errors.ingesters.unwrap(), "Enter a whole number from 1 to 1,000.");
        assert_eq!((errors.zones.is_some(), errors.replication_factor.is_some()), (false, true));
        let zones_error = ClusterShape::parse("2", "3", "3").unwrap_err().zones.unwrap();
        assert_eq!(zones_error, "Each zone needs an ingester. Enter at most 2 zones.");
        assert!(TWELVE.is_valid() && !ClusterShape::new(2, 3).is_valid());
    }

    #[test]
    fn the_label_names_only_what_is_unusual() {
        let label = |shape: ClusterShape| cluster_label(&shape.scenario().unwrap());
        assert_eq!(label(ClusterShape::new(6, 1)), "6 ingesters · RF 3");
        assert_eq!(label(TWELVE), "12 ingesters · 3 zones · RF 3");
        assert_eq!(label(ClusterShape::new(12, 3)), "12 ingesters · 3 zones · RF 3 · zone awareness off");
        assert!(cluster_label(&catalog::find("consul-outage").unwrap()).ends_with(" · Consul"));
        assert_eq!(TWELVE.short_label(), "12 in 3 zones");
    }
}
