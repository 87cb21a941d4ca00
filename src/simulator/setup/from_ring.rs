//! Builds a simulated cluster from a real ring, with the same names, zones and tokens. After running for a
//! short time, its instances also have the same states.
//!
//! `/ring` says nothing about the rest of the cluster. So every instance becomes an already running process
//! with a tokens file, and everything else gets Loki's defaults. Then UNHEALTHY instances are killed and
//! LEAVING ones are stopped.

use std::collections::BTreeMap;

use crate::base::time::{Instant, WallTime};
use crate::dskit::ring::{DisplayedState, ReplicationStrategy, Ring};
use crate::sim::{Command, GoDuration, Options, PodGroup, Scenario, Target, TimedCommand};

/// The time at which UNHEALTHY instances are killed and LEAVING ones are stopped.
const STOPPED_AT: GoDuration = GoDuration::secs(1);
/// The largest ring that is simulated. Larger rings would be too slow to use.
pub const MAX_INSTANCES: usize = 1_000;

/// Why a ring cannot become a cluster.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FromRingError {
    #[error("the ring is empty, so there is no cluster to build")]
    Empty,
    #[error("the ring has {0} instances; the simulator takes at most {MAX_INSTANCES}")]
    TooMany(usize),
    #[error("this is not the ingesters’ ring, and the simulator needs that one to build a cluster")]
    NotIngesters,
}

/// A scenario, and the instant at which its ring matches the real ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScenarioAt {
    pub scenario: Scenario,
    pub at: Instant,
}

/// Builds the cluster for `ring` as seen at `now`.
pub fn scenario_from_ring(ring: &Ring, now: WallTime) -> Result<ScenarioAt, FromRingError> {
    let instance_count = ring.instances().len();
    if instance_count == 0 {
        return Err(FromRingError::Empty);
    } else if instance_count > MAX_INSTANCES {
        return Err(FromRingError::TooMany(instance_count));
    } else if ring.config().strategy != ReplicationStrategy::Default {
        return Err(FromRingError::NotIngesters);
    }
    let health = ring.health_at(now);
    let mut options = Options {
        groups: pod_groups(ring),
        replication_factor: ring.config().replication_factor,
        zone_awareness_enabled: ring.config().zone_awareness_enabled,
        tokens_files: tokens_files(ring),
        settled: true,
        ..Options::default()
    };
    options.lifecycler.persist_tokens = true;
    options.lifecycler.heartbeat_timeout = GoDuration(ring.config().heartbeat_timeout);
    let max_tokens = ring.instances().iter().map(|(_, instance)| instance.tokens.len()).max().unwrap_or(0);
    options.lifecycler.num_tokens = max_tokens.clamp(1, 4096);
    // Killed pods stay down, as in the real cluster.
    options.deployment.restart_backoff = GoDuration::ZERO;

    let mut steps = Vec::new();
    for (id, instance) in ring.instances() {
        let pod = id.to_string();
        let (command, note) = match DisplayedState::from_instance(instance, health) {
            DisplayedState::Unhealthy => (Command::Kill { pod, dark: false }, "it was UNHEALTHY"),
            DisplayedState::LEAVING => {
                // Keep the entry in the ring: an instance that unregisters would only be LEAVING for a
                // moment.
                options.lifecycler.unregister_on_shutdown = false;
                (Command::Terminate { pod }, "it was LEAVING")
            }
            DisplayedState::Stated(_) => continue,
        };
        steps.push(TimedCommand { at: STOPPED_AT, command, note: note.to_owned() });
    }
    let matches_at = if steps.is_empty() {
        STOPPED_AT
    } else {
        GoDuration(STOPPED_AT.0 + ring.config().heartbeat_timeout + GoDuration::secs(20).0)
    };
    let scenario = Scenario {
        name: "observed".to_owned(),
        title: format!("The ring at {}", now.to_rfc3339()),
        about: format!(
            "A cluster built from the {instance_count} instances of a real ring, with the same names, zones and tokens. \
             Everything a ring page does not show has Loki's defaults."
        ),
        seed: 1,
        until: GoDuration(matches_at.0 + GoDuration::secs(600).0),
        options,
        steps,
        watch: Vec::new(),
        expect: Vec::new(),
    };
    Ok(ScenarioAt { scenario, at: Instant::START + matches_at.0 })
}

/// One pod group per zone. Ingesters alone cannot accept pushes and queries, so pods that can are added.
fn pod_groups(ring: &Ring) -> Vec<PodGroup> {
    let target = guess_target(ring);
    let mut zones: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for (id, instance) in ring.instances() {
        zones.entry(&instance.zone).or_default().push(id.to_string());
    }
    let zone_group = |(zone, names): (&str, Vec<String>)| PodGroup {
        name: if zone.is_empty() { "observed".to_owned() } else { format!("observed-{zone}") },
        count: names.len(),
        names,
        target,
        zones: if zone.is_empty() { Vec::new() } else { vec![zone.to_owned()] },
        ..PodGroup::default()
    };
    let mut groups: Vec<_> = zones.into_iter().map(zone_group).collect();
    let extra_pods: &[(&str, Target)] = match target {
        Target::Ingester => &[("distributor", Target::Distributor), ("querier", Target::Querier)],
        Target::Write => &[("read", Target::Read)],
        _ => &[],
    };
    let single_pod_group = |&(name, target): &(&str, Target)| PodGroup {
        name: format!("observed-{name}"),
        names: vec![format!("{name}-x")],
        count: 1,
        target,
        ..PodGroup::default()
    };
    groups.extend(extra_pods.iter().map(single_pod_group));
    groups
}

/// Guesses Loki's `-target` from the instances' names.
fn guess_target(ring: &Ring) -> Target {
    let all_contain = |substring: &str| ring.instances().iter().all(|(id, _)| id.contains(substring));
    if all_contain("ingester") {
        Target::Ingester
    } else if all_contain("write") {
        Target::Write
    } else {
        Target::All
    }
}

fn tokens_files(ring: &Ring) -> BTreeMap<String, Vec<u32>> {
    let files = ring.instances().iter().filter(|(_, instance)| !instance.tokens.is_empty());
    files.map(|(id, instance)| (id.to_string(), instance.tokens.to_vec())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::endpoints::ring;
    use crate::dskit::ring::RingConfig;
    use crate::loki::tally::{InstanceStats, RingStats};
    use crate::simulator::tests::go_to;
    use crate::simulator::{Simulator, observe_ring};

    /// A ring and the time at which it was observed. Each entry is `(id, state, zone)`.
    fn ring_with(entries: &[(&str, &str, &str)]) -> (Ring, WallTime) {
        let shard_json = |(index, (id, state, zone)): (usize, &(&str, &str, &str))| {
            let heartbeat = if *state == "UNHEALTHY" { 10 } else { 1000 };
            let tokens = (0..16).map(|token| token * 250_000_000 + index as u32 * 7_000_001 + 3);
            format!(
                r#"{{"id":"{id}","state":"{state}","zone":"{zone}","timestamp":{heartbeat},"tokens":{:?}}}"#,
                tokens.into_iter().collect::<Vec<_>>()
            )
        };
        let shards = entries.iter().enumerate().map(shard_json).collect::<Vec<_>>().join(",");
        let ring_response = ring::parse(&format!(r#"{{"shards":[{shards}],"now":1000}}"#)).unwrap();
        let config = RingConfig { zone_awareness_enabled: !entries[0].2.is_empty(), ..RingConfig::default() };
        (Ring::new(&ring_response.desc, config), WallTime::from_unix_secs(1000))
    }

    /// One line for each instance of a ring, with its name, zone, state and tokens.
    fn describe_ring(ring: &Ring, now: WallTime) -> Vec<String> {
        let instance_stats = RingStats::new(ring, now).instances;
        let describe_instance =
            |((id, instance), stats): (
                &(std::sync::Arc<str>, crate::dskit::ring::InstanceDesc),
                &InstanceStats,
            )| { format!("{id} {} {} {:?}", instance.zone, stats.shown_state, instance.tokens) };
        ring.instances().iter().zip(&instance_stats).map(describe_instance).collect()
    }

    fn describe_rebuilt(ring: &Ring, now: WallTime) -> Vec<String> {
        let built = scenario_from_ring(ring, now).unwrap();
        let mut simulator = Simulator::new(built.scenario).unwrap();
        go_to(&mut simulator, built.at);
        let simulation = simulator.simulation();
        let observer = simulation.pods.iter().find(|pod| pod.process.is_some()).unwrap().index;
        let mut observed = None;
        let wall_time = observe_ring(simulation, Some(observer), &mut observed);
        describe_ring(&observed.unwrap(), wall_time)
    }

    #[test]
    fn a_healthy_ring_comes_up_with_its_names_and_tokens() {
        let (ring, now) =
            ring_with(&[("loki-1", "ACTIVE", ""), ("loki-7", "ACTIVE", ""), ("odd name", "ACTIVE", "")]);
        assert_eq!(describe_rebuilt(&ring, now), describe_ring(&ring, now));
    }

    #[test]
    fn zones_and_unhealthy_states_are_reproduced() {
        let (ring, now) = ring_with(&[
            ("ingester-0", "ACTIVE", "a"),
            ("ingester-1", "UNHEALTHY", "b"),
            ("ingester-2", "ACTIVE", "c"),
            ("ingester-3", "LEAVING", "a"),
            ("ingester-4", "ACTIVE", "b"),
        ]);
        let (rebuilt, original) = (describe_rebuilt(&ring, now), describe_ring(&ring, now));
        // A LEAVING entry without heartbeats is UNHEALTHY by then, as in the real ring.
        let expected: Vec<_> = original.iter().map(|line| line.replace("LEAVING", "UNHEALTHY")).collect();
        assert_eq!(rebuilt, expected);
    }

    #[test]
    fn empty_and_non_ingester_rings_are_rejected() {
        let empty = Ring::new(&crate::dskit::ring::Desc::default(), RingConfig::default());
        assert_eq!(scenario_from_ring(&empty, WallTime::from_unix_secs(0)), Err(FromRingError::Empty));
        let (ring, now) = ring_with(&[("a", "ACTIVE", "")]);
        let config = RingConfig { strategy: ReplicationStrategy::IgnoreUnhealthy, ..RingConfig::default() };
        let desc = ring.instances().iter().cloned().collect();
        assert_eq!(scenario_from_ring(&Ring::new(&desc, config), now), Err(FromRingError::NotIngesters));
    }
}
