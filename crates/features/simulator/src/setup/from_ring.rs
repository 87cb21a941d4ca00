//! Builds a simulated cluster from a real ring, with the same names, zones and tokens.
//!
//! Every instance becomes an already running process with a tokens file. A prelude then puts those that aren't
//! ACTIVE into their states. It didn't happen in the real cluster, so no story tells of it.

use std::collections::BTreeMap;
use std::time::Duration;

use ringside_engine::base::sort;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::ring::{DisplayedState, InstanceDesc, ReplicationStrategy, Ring};
use ringside_engine::sim::{Command, GoDuration, Options, PodGroup, Scenario, Target, TimedCommand};

use crate::story::prelude;
use crate::story::prelude::{KILLED_AT, LEAVES_AT};

/// Longer than any run.
const LEAVES_FOR: GoDuration = GoDuration::secs(2 * 3_600);
/// The largest ring that is simulated. Larger rings would be too slow to use.
pub(crate) const MAX_INSTANCES: usize = 1_000;
/// Every pod that serves requests sorts all tokens of the ring. Above this total, the ingesters leave that
/// to one distributor and one querier.
const MAX_SORTED_TOKENS: usize = 1_280_000;
/// Names that suggest more StatefulSets than this are taken for host names.
const MAX_STATEFUL_SETS: usize = 8;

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

/// An instance of a real ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RealIngester {
    pub name: String,
    /// The StatefulSet that the name suggests.
    pub(crate) group: String,
    pub zone: String,
    pub tokens: Vec<u32>,
    pub condition: RealCondition,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RealCondition {
    Active,
    /// It takes no pushes, but still answers queries.
    Leaving,
    /// It serves no requests. That includes an ingester that hasn't finished joining.
    Down,
}

impl From<DisplayedState> for RealCondition {
    fn from(state: DisplayedState) -> Self {
        match state {
            DisplayedState::ACTIVE => Self::Active,
            DisplayedState::LEAVING => Self::Leaving,
            _ => Self::Down,
        }
    }
}

impl RealIngester {
    pub fn is_lost(&self) -> bool {
        self.condition != RealCondition::Active
    }

    fn prelude(&self) -> Vec<TimedCommand> {
        let pod = || self.name.clone();
        let step = |at, command| TimedCommand { at, command, note: String::new() };
        let kill = step(KILLED_AT, Command::Kill { pod: pod(), dark: false });
        match self.condition {
            RealCondition::Active => Vec::new(),
            RealCondition::Down => vec![kill],
            // A long `final_sleep` keeps it LEAVING, and that setting takes a restart.
            RealCondition::Leaving => vec![
                step(KILLED_AT, Command::FinalSleep { pod: pod(), takes: LEAVES_FOR }),
                step(KILLED_AT, Command::WalReplay { pod: pod(), takes: GoDuration::ZERO }),
                kill,
                step(KILLED_AT, Command::Start { pod: pod(), rename: None, address: None }),
                step(LEAVES_AT, Command::Terminate { pod: pod() }),
            ],
        }
    }
}

/// A ring page doesn't show zone awareness. Ingesters are rarely given zones for any other reason.
pub fn guess_zone_awareness(ingesters: &[RealIngester]) -> bool {
    let mut zones = ingesters.iter().map(|ingester| &ingester.zone).filter(|zone| !zone.is_empty());
    zones.next().is_some_and(|first| zones.any(|zone| zone != first))
}

/// The instances of `ring`, by StatefulSet and ordinal.
pub fn list_ingesters(
    ring: &Ring,
    condition: impl Fn(&str, &InstanceDesc) -> RealCondition,
) -> Result<Vec<RealIngester>, FromRingError> {
    match ring.instances().len() {
        0 => return Err(FromRingError::Empty),
        count if count > MAX_INSTANCES => return Err(FromRingError::TooMany(count)),
        _ if ring.config().strategy != ReplicationStrategy::Default => {
            return Err(FromRingError::NotIngesters);
        }
        _ => {}
    }
    let has_sets = are_stateful_set_pods(ring.instances().iter().map(|(id, _)| &**id));
    let to_ingester = |name: &str, instance: &InstanceDesc| RealIngester {
        name: name.to_owned(),
        group: split_ordinal(name).filter(|_| has_sets).map_or("observed", |(set, _)| set).to_owned(),
        zone: instance.zone.to_string(),
        tokens: instance.tokens.to_vec(),
        condition: condition(name, instance),
    };
    let mut ingesters: Vec<_> = ring.instances().iter().map(|(id, entry)| to_ingester(id, entry)).collect();
    sort::by(&mut ingesters, |a, b| split_ordinal(&a.name).cmp(&split_ordinal(&b.name)));
    Ok(ingesters)
}

/// Splits `loki-write-2` into `loki-write` and 2.
fn split_ordinal(name: &str) -> Option<(&str, u16)> {
    let (set, ordinal) = name.rsplit_once('-').filter(|(set, _)| !set.is_empty())?;
    Some((set, ordinal.parse().ok()?))
}

/// Whether the names look like those of one or a few StatefulSets, unlike `ip-10-0-1-23` and `ip-10-0-2-87`.
fn are_stateful_set_pods<'a>(names: impl Iterator<Item = &'a str>) -> bool {
    let mut lowest_ordinals = BTreeMap::new();
    for name in names {
        let Some((set, ordinal)) = split_ordinal(name) else { return false };
        let lowest = lowest_ordinals.entry(set).or_insert(ordinal);
        *lowest = ordinal.min(*lowest);
    }
    let set_count = lowest_ordinals.len();
    set_count == 1 || set_count <= MAX_STATEFUL_SETS && lowest_ordinals.values().all(|lowest| *lowest <= 1)
}

/// The ingesters of each StatefulSet, in their given order.
pub fn by_group(ingesters: &[RealIngester]) -> BTreeMap<&str, Vec<&RealIngester>> {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for ingester in ingesters {
        groups.entry(&*ingester.group).or_default().push(ingester);
    }
    groups
}

/// Builds a running cluster of these ingesters with the settings in `options`.
pub fn scenario_from_ingesters(ingesters: &[RealIngester], mut options: Options) -> ScenarioAt {
    let token_owners = ingesters.iter().filter(|ingester| !ingester.tokens.is_empty());
    options.tokens_files = token_owners.map(|owner| (owner.name.clone(), owner.tokens.clone())).collect();
    if let Some(most_tokens) = options.tokens_files.values().map(Vec::len).max() {
        options.lifecycler.num_tokens = most_tokens.min(4096);
    }
    options.lifecycler.persist_tokens = true;
    options.groups = pod_groups(ingesters, options.lifecycler.num_tokens);
    options.settled = true;
    // Killed pods stay down, as in the real cluster.
    options.deployment.restart_backoff = GoDuration::ZERO;

    if ingesters.iter().any(|ingester| ingester.condition == RealCondition::Leaving) {
        options.deployment.termination_grace_period = LEAVES_FOR;
    }

    let mut steps: Vec<_> = ingesters.iter().flat_map(RealIngester::prelude).collect();
    sort::by_key(&mut steps, |step| step.at);
    let matches_at = if steps.is_empty() { KILLED_AT.0 } else { prelude::duration(&options) };
    let scenario = Scenario {
        name: "observed".to_owned(),
        title: "Your cluster".to_owned(),
        about: "A copy of a real ring.".to_owned(),
        seed: 1,
        until: GoDuration(matches_at + Duration::from_secs(600)),
        options,
        steps,
        watch: Vec::new(),
        expect: Vec::new(),
        ..Scenario::default()
    };
    ScenarioAt { scenario, at: Instant::START + matches_at }
}

/// One pod group per StatefulSet. Ingesters alone cannot accept pushes and queries, so pods that can are
/// added.
fn pod_groups(ingesters: &[RealIngester], tokens_each: usize) -> Vec<PodGroup> {
    let is_large = ingesters.len() * ingesters.len() * tokens_each > MAX_SORTED_TOKENS;
    let target = if is_large { Target::Ingester } else { guess_target(ingesters) };
    let ingester_group = |(name, members): (&str, Vec<&RealIngester>)| {
        let mut zones: Vec<_> = members.iter().map(|member| member.zone.clone()).collect();
        if zones.iter().all(|zone| *zone == zones[0]) {
            zones.truncate(usize::from(!zones[0].is_empty()));
        }
        let ordinals = members.iter().filter_map(|member| split_ordinal(&member.name));
        let next_ordinal = ordinals.map(|(_, ordinal)| usize::from(ordinal) + 1).max().unwrap_or(0);
        PodGroup {
            name: name.to_owned(),
            names: members.iter().map(|member| member.name.clone()).collect(),
            count: members.len(),
            // A pod that the user adds must not get the name of an existing one.
            first: next_ordinal.saturating_sub(members.len()),
            target,
            zones,
            ..PodGroup::default()
        }
    };
    let mut groups: Vec<_> = by_group(ingesters).into_iter().map(ingester_group).collect();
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
fn guess_target(ingesters: &[RealIngester]) -> Target {
    let all_contain = |substring: &str| ingesters.iter().all(|ingester| ingester.name.contains(substring));
    if all_contain("ingester") {
        Target::Ingester
    } else if all_contain("write") {
        Target::Write
    } else {
        Target::All
    }
}

#[cfg(test)]
mod tests {
    use ringside_cluster::endpoints::ring;
    use ringside_engine::base::time::WallTime;
    use ringside_engine::dskit::ring::RingConfig;
    use ringside_engine::loki::tally::{InstanceStats, RingStats};

    use super::*;
    use crate::Simulator;
    use crate::tests::go_to;
    use crate::tests::walks::scenario_from_ring;
    use crate::view::snapshot::observe_ring;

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
            |((id, instance), stats): (&(std::sync::Arc<str>, InstanceDesc), &InstanceStats)| {
                format!("{id} {} {} {:?}", instance.zone, stats.shown_state, instance.tokens)
            };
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
    fn zones_and_states_are_reproduced() {
        let (ring, now) = ring_with(&[
            ("ingester-0", "ACTIVE", "a"),
            ("ingester-1", "UNHEALTHY", "b"),
            ("ingester-2", "ACTIVE", "c"),
            ("ingester-3", "LEAVING", "a"),
            ("ingester-4", "ACTIVE", "b"),
        ]);
        let (rebuilt, original) = (describe_rebuilt(&ring, now), describe_ring(&ring, now));
        assert_eq!(rebuilt, original);
    }

    #[test]
    fn pods_are_grouped_by_stateful_set_only_if_their_names_look_like_that() {
        let groups_of = |names: &[&str]| {
            let (ring, now) = ring_with(&names.iter().map(|name| (*name, "ACTIVE", "")).collect::<Vec<_>>());
            let groups = scenario_from_ring(&ring, now).unwrap().scenario.options.groups;
            groups
                .iter()
                .map(|group| format!("{}: {}", group.name, group.names.join(" ")))
                .collect::<Vec<_>>()
        };
        assert_eq!(groups_of(&["a-10", "b-0", "a-2", "a-0"]), ["a: a-0 a-2 a-10", "b: b-0"]);
        assert_eq!(groups_of(&["ip-1-23", "ip-2-87"]), ["observed: ip-1-23 ip-2-87"]);
        assert_eq!(groups_of(&["loki-0", "loki-x7f"]), ["observed: loki-x7f loki-0"]);
    }

    #[test]
    fn empty_and_non_ingester_rings_are_rejected() {
        let empty = Ring::new(&ringside_engine::dskit::ring::Desc::default(), RingConfig::default());
        assert_eq!(scenario_from_ring(&empty, WallTime::from_unix_secs(0)), Err(FromRingError::Empty));
        let (ring, now) = ring_with(&[("a", "ACTIVE", "")]);
        let config = RingConfig { strategy: ReplicationStrategy::IgnoreUnhealthy, ..RingConfig::default() };
        let desc = ring.instances().iter().cloned().collect();
        assert_eq!(scenario_from_ring(&Ring::new(&desc, config), now), Err(FromRingError::NotIngesters));
    }
}
