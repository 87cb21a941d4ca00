//! Runs random walks from every scenario. The tests of figures also compile this file.

use std::panic::{AssertUnwindSafe, catch_unwind};

use ringside_cluster::endpoints::ring;
use ringside_draw::geometry::Size;
use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{DisplayedState, Ring, RingConfig};
use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::{GoDuration, Options, Scenario};
use ringside_simulator::setup::from_ring::{
    FromRingError, ScenarioAt, list_ingesters, scenario_from_ingesters,
};
use ringside_testing::sweep;

pub(super) const SIZE: Size = Size { width: 720.0, height: 480.0 };
/// The latest time that a walk seeks to.
pub(super) const MAX_SEEK_SECS: usize = 130;

/// Runs one random walk from the start of every scenario, or as many as the `RINGSIDE_WALKS` environment
/// variable says. A failure lists the actions taken.
pub(super) fn run_walks(run_walk: impl Fn(Scenario, &mut Prng, &mut Vec<String>)) {
    let walk_count = std::env::var("RINGSIDE_WALKS").map_or(1, |walk_count| walk_count.parse().unwrap());
    // Skip large clusters: a walk with a thousand ingesters would take longer than all the others together.
    let is_small = |scenario: &Scenario| scenario.options.groups.iter().all(|group| group.count <= 100);
    for scenario in sweep::one_in(6, catalog::all().filter(is_small).chain(dead_ring_scenarios())) {
        for seed in 0..walk_count {
            let mut actions = vec![format!("open {}", scenario.title)];
            let mut prng = Prng::stream(seed, &scenario.name, 0);
            let result =
                catch_unwind(AssertUnwindSafe(|| run_walk(scenario.clone(), &mut prng, &mut actions)));
            assert!(result.is_ok(), "the walk with seed {seed} fails after: {}", actions.join("; "));
        }
    }
}

/// Scenarios like those that the web UI builds from a real ring whose ingesters are all dead.
fn dead_ring_scenarios() -> impl Iterator<Item = Scenario> {
    [("ingester", 3), ("write", 4), ("loki", 3), ("ingester", 12)].into_iter().map(|(name, count)| {
        let shard_json = |index: u32| {
            let tokens: Vec<_> = (0..8).map(|token| token * 500_000_000 + index * 7_000_001).collect();
            format!(r#"{{"id":"{name}-{index}","state":"ACTIVE","timestamp":10,"tokens":{tokens:?}}}"#)
        };
        let shards = (0..count).map(shard_json).collect::<Vec<_>>().join(",");
        let ring_response = ring::parse(&format!(r#"{{"shards":[{shards}],"now":1000}}"#)).unwrap();
        let ring = Ring::new(&ring_response.desc, RingConfig::default());
        scenario_from_ring(&ring, WallTime::from_unix_secs(1000)).unwrap().scenario
    })
}

/// Builds the cluster for `ring` as seen at `now`. What a ring doesn't show gets Loki's defaults.
pub(crate) fn scenario_from_ring(ring: &Ring, now: WallTime) -> Result<ScenarioAt, FromRingError> {
    let (config, health) = (ring.config(), ring.health_at(now));
    let ingesters =
        list_ingesters(ring, |_, instance| DisplayedState::from_instance(instance, health).into())?;
    let mut options = Options {
        replication_factor: config.replication_factor,
        zone_awareness_enabled: config.zone_awareness_enabled,
        ..Options::default()
    };
    options.lifecycler.heartbeat_timeout = GoDuration(config.heartbeat_timeout);
    Ok(scenario_from_ingesters(&ingesters, options))
}
