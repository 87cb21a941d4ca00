//! Invariants that must hold in every run, regardless of the faults in it.
//!
//! The checker steps a simulation, and after each event checks the pod that the event was for.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::{Pod, ServiceState, Simulation, StoreKind};
use crate::base::time::{Instant, WallTime};
use crate::dskit::kv::DescView;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::memberlist::MemberState;
use crate::dskit::ring::{Desc, InstanceDesc, InstanceState};

/// A broken invariant.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("after {seconds:.9} s: {rule}: {detail}", seconds = .at.nanos() as f64 / 1e9)]
pub struct Violation {
    pub at: Instant,
    /// The name of the invariant.
    pub rule: &'static str,
    pub detail: String,
}

/// Checks invariants by comparing each pod with its last observed state.
#[derive(Debug, Clone, Default)]
pub struct InvariantChecker {
    pod_snapshots: Vec<PodSnapshot>,
}

#[derive(Debug, Clone, Default)]
struct PodSnapshot {
    epoch: u32,
    /// The version of each of the process's rings in its KV store.
    ring_versions: Vec<u64>,
    rings: BTreeMap<RingKind, BTreeMap<Arc<str>, EntrySummary>>,
}

#[derive(Debug, Clone, Copy)]
struct EntrySummary {
    /// The entry's `InstanceDesc::precedence`. Half of this value is its heartbeat time in Unix seconds.
    precedence: i64,
    state: InstanceState,
}

/// The result of checking an invariant. The error holds the invariant's name and the details of the
/// violation.
type InvariantResult = Result<(), (&'static str, String)>;

impl InvariantChecker {
    /// Runs the simulation up to `until`, and checks the invariants after every event.
    pub fn run(&mut self, simulation: &mut Simulation, until: Instant) -> Result<(), Violation> {
        while let Some(next_event_at) = simulation.next_event_at().filter(|at| *at <= until) {
            if next_event_at < simulation.now() {
                let detail = format!("something was planned for {next_event_at:?} only now");
                return Err(Violation { at: simulation.now(), rule: "nothing happens in the past", detail });
            }
            let Some(pod) = simulation.step() else { break };
            if let Some(pod) = simulation.pods.get(pod as usize) {
                self.check_pod(pod, simulation).map_err(|(rule, detail)| Violation {
                    at: simulation.now(),
                    rule,
                    detail,
                })?;
            }
        }
        simulation.run_until(until);
        simulation.world.ledger.check_accounting(simulation.now()).map_err(|detail| Violation {
            at: until,
            rule: "the books balance",
            detail,
        })
    }

    fn check_pod(&mut self, pod: &Pod, simulation: &Simulation) -> InvariantResult {
        if self.pod_snapshots.len() <= pod.index as usize {
            self.pod_snapshots.resize_with(simulation.pods.len(), PodSnapshot::default);
        }
        let snapshot = &mut self.pod_snapshots[pod.index as usize];
        let Some(process) = &pod.process else {
            *snapshot = PodSnapshot::default();
            return Ok(());
        };
        if snapshot.epoch != pod.epoch {
            *snapshot = PodSnapshot { epoch: pod.epoch, ..PodSnapshot::default() };
        }
        if let Some(memberlist) = &process.swim
            && process.kv_state != ServiceState::Stopping
            && let Some(local_member) = memberlist.member(memberlist.name())
            && local_member.state != MemberState::Alive
        {
            return Err((
                "a node that is not leaving is alive to itself",
                format!("{}: {:?}", pod.name, local_member.state),
            ));
        }
        if simulation.world.options.store != StoreKind::Memberlist {
            return Ok(());
        }
        let versions: Vec<_> = process
            .rings
            .iter()
            .map(|slot| process.kv.store.get(slot.key).map_or(0, |value| value.version))
            .collect();
        if versions == snapshot.ring_versions {
            return Ok(());
        }
        if versions.iter().zip(&snapshot.ring_versions).any(|(current, previous)| current < previous) {
            return Err(("versions count up", format!("{}: {versions:?}", pod.name)));
        }
        snapshot.ring_versions = versions;
        for slot in &process.rings {
            let Some(desc) = process.ring_desc(slot.kind) else { continue };
            let summaries = snapshot.rings.entry(slot.kind).or_default();
            for (id, entry) in &desc.ingesters {
                check_entry(id, entry)?;
                let summary = EntrySummary { precedence: entry.precedence(), state: entry.state };
                if let Some(previous) = summaries.insert(Arc::clone(id), summary)
                    && summary.precedence < previous.precedence
                    && summary.state != InstanceState::Left
                {
                    let detail = format!(
                        "{} has {id} of {} after {}",
                        pod.name, summary.precedence, previous.precedence
                    );
                    return Err(("an entry never gets older on a node", detail));
                }
            }
            // An already expired tombstone removes the entry on arrival, so the checker may never observe the
            // tombstone.
            let tombstone_timeout = simulation.world.options.memberlist.left_ingesters_timeout.0;
            let wall_time = process.wall_time(&simulation.world);
            for (id, summary) in summaries.iter().filter(|(id, _)| !desc.ingesters.contains_key(id)) {
                let age =
                    wall_time.since(WallTime::from_unix_secs(summary.precedence / 2)).unwrap_or_default();
                if age <= tombstone_timeout {
                    let detail = format!("{} dropped {id}, {} of {age:?} ago", pod.name, summary.state);
                    return Err(("only what is older than a tombstone's time is dropped", detail));
                }
            }
            summaries.retain(|id, _| desc.ingesters.contains_key(id));
        }
        Ok(())
    }
}

/// Checks the invariants that hold for every entry of every ring.
fn check_entry(id: &str, entry: &InstanceDesc) -> InvariantResult {
    let tokens = &entry.tokens;
    if entry.state == InstanceState::Left && !tokens.is_empty() {
        return Err(("a tombstone owns nothing", format!("{id} has {} tokens", tokens.len())));
    }
    if !tokens.is_sorted_by(|a, b| a < b) {
        return Err(("tokens ascend", id.to_owned()));
    }
    Ok(())
}

impl Simulation {
    /// Checks that all processes that can reach each other agree on the ingester ring, and that every active
    /// instance finds itself in that ring. Only meaningful once all faults are fixed and updates have had
    /// time to spread.
    pub fn check_convergence(&self) -> Result<(), String> {
        for component in self.connected_components() {
            self.check_component(&component)?;
            let empty_desc = Desc::default();
            let ring_view_of = |pod: &u32| {
                let process = self.pods[*pod as usize].process.as_ref();
                process
                    .and_then(|process| process.ring_view(RingKind::Ingester))
                    .unwrap_or(DescView::new(&empty_desc))
            };
            let mut views = component.iter().map(|pod| (pod, ring_view_of(pod)));
            let Some((first, first_view)) = views.next() else { continue };
            for (other, other_view) in views {
                if first_view.first_difference(other_view).is_some() {
                    let (first, other) = (&self.pods[*first as usize].name, &self.pods[*other as usize].name);
                    return Err(format!(
                        "{first} and {other} see different rings: {}",
                        format_difference(first_view, other_view)
                    ));
                }
            }
        }
        self.pods.iter().filter(|pod| pod.is_responsive()).try_for_each(|pod| self.check_own_entry(pod))
    }

    /// Checks a connected component: its processes must know each other as members and have each other's
    /// recent heartbeats, and no two instances may own the same token.
    fn check_component(&self, component: &[u32]) -> Result<(), String> {
        const MAX_HEARTBEAT_AGE: Duration = Duration::from_secs(60);

        let name_of = |pod: u32| &self.pods[pod as usize].name;
        let processes = component.iter().filter_map(|pod| self.pods[*pod as usize].process.as_ref());
        for process in processes {
            let Some(desc) = process.ring_desc(RingKind::Ingester) else { continue };
            let mut token_owners = BTreeMap::new();
            for (id, entry) in &desc.ingesters {
                for token in &*entry.tokens {
                    if let Some(other) = token_owners.insert(*token, id) {
                        return Err(format!("{other} and {id} own {token} at {}", name_of(process.pod)));
                    }
                }
            }
            for peer_index in component {
                let Some(peer) = self.pods[*peer_index as usize].process.as_ref() else { continue };
                if let (Some(own_memberlist), Some(peer_memberlist)) = (&process.swim, &peer.swim)
                    && own_memberlist
                        .member(peer_memberlist.name())
                        .is_none_or(|member| member.dead_or_left())
                {
                    return Err(format!("{} does not know {}", name_of(process.pod), name_of(*peer_index)));
                }
                let entry = desc.ingesters.get(name_of(*peer_index));
                if self.is_active(*peer_index)
                    && let Some(entry) = entry
                    && let wall_time = peer.wall_time(&self.world)
                    && let age =
                        wall_time.since(WallTime::from_unix_secs(entry.timestamp)).unwrap_or_default()
                    && age > MAX_HEARTBEAT_AGE
                {
                    let (reader, writer) = (name_of(process.pod), name_of(*peer_index));
                    return Err(format!("{reader} heard of {writer} {age:?} ago"));
                }
            }
        }
        Ok(())
    }

    /// Whether a pod's instance is ACTIVE and is going to stay in the ingester ring.
    fn is_active(&self, pod: u32) -> bool {
        let process = self.pods[pod as usize].process.as_ref();
        let slot = process.and_then(|process| process.ring_slot(RingKind::Ingester));
        let lifecycler = slot.and_then(|slot| slot.lifecycler.as_ref());
        lifecycler
            .is_some_and(|lifecycler| lifecycler.is_running() && lifecycler.state() == InstanceState::Active)
    }

    /// Checks that an ACTIVE instance is also ACTIVE in its own copy of the ingester ring.
    fn check_own_entry(&self, pod: &Pod) -> Result<(), String> {
        let Some(process) = &pod.process else { return Ok(()) };
        if process.stop_received || !self.is_active(pod.index) {
            return Ok(());
        }
        let entry = process.ring_desc(RingKind::Ingester).and_then(|desc| desc.ingesters.get(&pod.name));
        match entry.map(|entry| entry.state) {
            Some(InstanceState::Active) => Ok(()),
            other => Err(format!("{} is ACTIVE and finds itself {other:?}", pod.name)),
        }
    }

    /// Groups of live processes that receive each other's updates, through memberlist or a shared store.
    fn connected_components(&self) -> Vec<Vec<u32>> {
        let is_live = |pod: &&Pod| {
            let process = pod.process.as_ref();
            let is_running = process
                .is_some_and(|process| process.kv_state == ServiceState::Running && !process.stop_received);
            is_running
                && !pod.paused
                && process.is_some_and(|process| process.ring_slot(RingKind::Ingester).is_some())
        };
        let pods: Vec<_> = self.pods.iter().filter(is_live).map(|pod| pod.index).collect();
        match self.world.options.store {
            StoreKind::Memberlist => {}
            StoreKind::Inmemory => return pods.into_iter().map(|pod| vec![pod]).collect(),
            StoreKind::Consul | StoreKind::Etcd => return vec![pods],
        }
        let mut components: Vec<Vec<u32>> = Vec::new();
        for pod in pods {
            let (mut connected, unconnected): (Vec<_>, Vec<_>) = components
                .into_iter()
                .partition(|component| component.iter().any(|other| self.are_connected(pod, *other)));
            connected.push(vec![pod]);
            components = unconnected;
            let mut merged = connected.concat();
            merged.sort_unstable();
            components.push(merged);
        }
        components
    }

    fn are_connected(&self, a: u32, b: u32) -> bool {
        let sees_alive = |a: u32, b: u32| {
            let memberlist_of =
                |pod: u32| self.pods[pod as usize].process.as_ref().and_then(|process| process.swim.as_ref());
            memberlist_of(a).zip(memberlist_of(b)).is_some_and(|(memberlist_a, memberlist_b)| {
                memberlist_a
                    .member(memberlist_b.name())
                    .is_some_and(|member| member.state == MemberState::Alive)
            })
        };
        sees_alive(a, b) || sees_alive(b, a)
    }
}

/// Lists the entries on which two views of a ring disagree, as each view has them.
fn format_difference(left: DescView<'_>, right: DescView<'_>) -> String {
    let only_in = |view: DescView<'_>, other: DescView<'_>| {
        let entries = view.iter().filter(|(id, _)| !view.agrees_on(other, id));
        let format_entry = |(id, entry): (&Arc<str>, &InstanceDesc)| {
            format!("{id} {} with {} tokens", entry.state, entry.tokens.len())
        };
        entries.map(format_entry).collect::<Vec<_>>().join(", ")
    };
    format!("[{}] against [{}]", only_in(left, right), only_in(right, left))
}

/// How long ring updates may take to reach all processes in a cluster without faults: a few rounds of full
/// state exchanges.
pub const SETTLE_TIME: Duration = Duration::from_secs(240);

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::Scenario;

    #[test]
    fn checked_run_advances_to_the_given_time() {
        let scenario: Scenario =
            serde_json::from_str(include_str!("../../../../../public/scenarios/healthy-3.json")).unwrap();
        let mut simulation = scenario.start().unwrap();
        let until = Instant::START + Duration::from_millis(10_123);
        InvariantChecker::default().run(&mut simulation, until).unwrap();
        assert_eq!(simulation.now(), until);
    }
}
