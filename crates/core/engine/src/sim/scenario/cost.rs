//! Estimates the work and memory of a run before it starts. Settings that are each within their limits can
//! still be too expensive in combination.
//!
//! Work is counted in units of about a microsecond of CPU time. It does not affect simulated time. It only
//! decides when a call that advances the simulation has used up its budget.

use std::time::Duration;

use crate::dskit::memberlist::Memberlist;
use crate::sim::events::event::{Event, EventKind};
use crate::sim::{Command, GoDuration, Options, OptionsError, Scenario, Simulation, Target, TimedCommand};

/// The work limit for one event. The web UI can't end an animation frame in the middle of an event, so each
/// event must be short.
pub const MAX_WORK_PER_EVENT: u128 = 25_000;
/// The work limit for one simulated second.
const MAX_WORK_PER_SECOND: u128 = 5_000_000;
/// The memory limit of a run. A browser tab may use six times as much, but checkpoints need part of the
/// difference.
pub const MAX_MEGABYTES: u64 = 600;
/// The token limit of a ring. Every process that looks up streams has to sort all the tokens.
const MAX_TOKENS: u128 = 600_000;

/// An upper bound on the memory of one pod, without its member and ring tables.
const POD_BYTES: u128 = 18 << 10;
/// The memory that a process uses per member.
const MEMBER_BYTES: u128 = 36;
/// The memory that a process uses per ring entry for the heartbeat.
const ENTRY_HEARTBEAT_BYTES: u128 = 2;
/// The memory that a process uses per ring entry for a reference to the entry's other data.
const ENTRY_REFERENCE_BYTES: u128 = 8;
/// While pods join, their member and ring tables use this many times as much memory, because of the updates
/// that the pods exchange.
const JOIN_MEMORY_FACTOR: u128 = 2;
/// The memory that a process uses per token in its ring.
const TOKEN_BYTES: u128 = 12;
/// The memory that the ledger uses per pushed stream.
const RECORD_BYTES: u128 = 12;
/// The memory that an ingester uses per replica of a pushed stream.
const REPLICA_BYTES: u128 = 24;
/// The memory of a message in flight.
const MESSAGE_BYTES: u128 = 256;
/// How many bytes of a packet are processed per microsecond. The rate is high because the receiver already
/// knows most of a packet's content.
const PACKET_BYTES_PER_MICRO: u64 = 64 << 10;

/// One contribution to the work or the memory of a run.
struct CostItem {
    /// The setting that affects this cost most.
    field: &'static str,
    description: String,
    amount: u128,
}

impl Options {
    /// Rejects combinations of settings that are too expensive to run, even if each value is valid.
    pub(crate) fn check_cost(&self, until: GoDuration) -> Result<(), OptionsError> {
        let (pod_count, ingester_count, token_count) =
            (self.pod_count(), self.ingester_count(), self.token_count());
        let reject = |item: &CostItem, allowed: String| {
            Err(OptionsError {
                field: format!("options.{}", item.field),
                value: item.description.clone(),
                allowed,
            })
        };
        if token_count > MAX_TOKENS {
            let description = format!(
                "a ring of {token_count} tokens ({ingester_count} ingesters with {} each)",
                self.lifecycler.num_tokens
            );
            let item = CostItem { field: "lifecycler.num_tokens", description, amount: token_count };
            return reject(
                &item,
                format!("{MAX_TOKENS} tokens in total; use fewer ingesters or fewer tokens"),
            );
        }
        let push_cost = CostItem {
            field: "workload.streams_per_push",
            description: format!(
                "a push of {} shards ({} streams, each split into {})",
                self.shards_per_push(),
                self.workload.streams_per_push,
                self.shards_per_stream()
            ),
            amount: self.push_work(),
        };
        if self.workload.pushes_per_second > 0 && push_cost.amount > MAX_WORK_PER_EVENT {
            let max_shards = self.shards_per_push() * MAX_WORK_PER_EVENT / push_cost.amount;
            return reject(
                &push_cost,
                format!("about {max_shards} shards per push; use fewer streams, lines or shards"),
            );
        }
        let work_items = self.work_per_second(pod_count, ingester_count);
        let total_work = work_items.iter().map(|item| item.amount).sum::<u128>();
        if total_work > MAX_WORK_PER_SECOND
            && let Some(largest) = work_items.iter().max_by_key(|item| item.amount)
        {
            let excess_factor = total_work.div_ceil(MAX_WORK_PER_SECOND);
            return reject(
                largest,
                format!("about 1/{excess_factor} of that; use fewer pods, lower rates or longer intervals"),
            );
        }
        let memory_items = self.memory_costs(pod_count, token_count, until);
        let megabytes = memory_items.iter().map(|item| item.amount).sum::<u128>() >> 20;
        if megabytes > MAX_MEGABYTES.into()
            && let Some(largest) = memory_items.iter().max_by_key(|item| item.amount)
        {
            let largest = CostItem {
                description: format!("{}, about {megabytes} MB,", largest.description),
                ..*largest
            };
            return reject(
                &largest,
                format!("{MAX_MEGABYTES} MB; use fewer pods, lower rates or a shorter run"),
            );
        }
        Ok(())
    }

    fn pod_count(&self) -> u128 {
        self.count_pods(|_| true)
    }

    fn ingester_count(&self) -> u128 {
        self.count_pods(Target::has_ingester)
    }

    /// The number of pods that look up streams or ingesters. Each keeps its own copy of the ring.
    fn ring_reader_count(&self) -> u128 {
        self.count_pods(|target| {
            matches!(
                target,
                Target::All | Target::Distributor | Target::Querier | Target::Read | Target::Write
            )
        })
    }

    fn count_pods(&self, predicate: impl Fn(Target) -> bool) -> u128 {
        self.groups.iter().filter(|group| predicate(group.target)).map(|group| group.count as u128).sum()
    }

    /// An upper bound on the number of rings besides the ingester ring.
    fn other_ring_count(&self) -> u128 {
        self.lifecycler.rings.len().min(6) as u128
    }

    fn token_count(&self) -> u128 {
        self.ingester_count() * self.lifecycler.num_tokens as u128
    }

    /// A stream is never split into more shards than it has lines.
    fn shards_per_stream(&self) -> u128 {
        self.workload.shards.min(self.workload.lines_per_stream).max(1).into()
    }

    fn shards_per_push(&self) -> u128 {
        u128::from(self.workload.streams_per_push) * self.shards_per_stream()
    }

    /// The work of a push at its distributor.
    fn push_work(&self) -> u128 {
        self.shards_per_push() * (4 + self.replication_factor as u128)
    }

    fn work_per_second(&self, pod_count: u128, ingester_count: u128) -> Vec<CostItem> {
        let (memberlist, workload) = (&self.memberlist, &self.workload);
        let ring_count = 1 + self.other_ring_count();
        let packet_rate = per_second(
            pod_count * pod_count.min(memberlist.gossip_nodes as u128),
            memberlist.gossip_interval,
        );
        let heartbeat_rate = per_second(pod_count * ring_count, self.lifecycler.heartbeat_period);
        let exchange_rate = per_second(pod_count, memberlist.pull_push_interval)
            + per_second(pod_count, memberlist.rejoin_interval);
        let probe_rate = per_second(pod_count, self.deployment.readiness_period);
        let push_rate = u128::from(workload.pushes_per_second);
        let query_rate = u128::from(workload.queries_per_second);
        let item = |field, description: String, amount| CostItem { field, description, amount };
        vec![
            item(
                "memberlist.gossip_interval",
                format!("{packet_rate} packets a second between {pod_count} pods"),
                packet_rate * 2,
            ),
            item(
                "lifecycler.heartbeat_period",
                format!("{heartbeat_rate} heartbeats a second, each to {pod_count} pods,"),
                heartbeat_rate * pod_count / 4,
            ),
            item(
                "memberlist.pull_push_interval",
                format!("{exchange_rate} full state exchanges a second, each of {pod_count} pods,"),
                exchange_rate * pod_count * (1 + ring_count) / 4,
            ),
            item("deployment.readiness_period", format!("{probe_rate} probes a second"), probe_rate * 2),
            item(
                "workload.pushes_per_second",
                format!("{} stream shards pushed a second", push_rate * self.shards_per_push()),
                push_rate * (self.push_work() + 10),
            ),
            item(
                "workload.queries_per_second",
                format!("{query_rate} queries a second, each to {ingester_count} ingesters,"),
                query_rate * ingester_count * 2,
            ),
        ]
    }

    fn memory_costs(&self, pod_count: u128, token_count: u128, until: GoDuration) -> Vec<CostItem> {
        let workload = &self.workload;
        let has_clients = workload.pushes_per_second > 0 || workload.queries_per_second > 0;
        let reader_count = if has_clients { self.ring_reader_count() } else { 0 };
        let total_shards =
            u128::from(workload.pushes_per_second) * self.shards_per_push() * (until.0.as_secs() as u128 + 1);
        let packet_rate = per_second(
            pod_count * pod_count.min(self.memberlist.gossip_nodes as u128),
            self.memberlist.gossip_interval,
        );
        let max_latency = (self.network.latency_max.0 + self.network.latency_between_zones.0).min(until.0);
        let packets_in_flight = packet_rate * max_latency.as_millis() / 1_000;
        let entry_count = self.ingester_count()
            + self.count_pods(|target| target != Target::Ingester) * self.other_ring_count();
        let table_bytes = pod_count
            * (pod_count * MEMBER_BYTES + entry_count * (ENTRY_HEARTBEAT_BYTES + ENTRY_REFERENCE_BYTES));
        let item = |field, description: String, amount| CostItem { field, description, amount };
        vec![
            item(
                "groups",
                format!("{pod_count} pods that know each other"),
                pod_count * POD_BYTES + table_bytes * if self.settled { 1 } else { JOIN_MEMORY_FACTOR },
            ),
            item(
                "lifecycler.num_tokens",
                format!("{token_count} tokens in the ring of each of {reader_count} pods"),
                token_count * TOKEN_BYTES * reader_count.max(1),
            ),
            item(
                "workload.pushes_per_second",
                format!("{total_shards} stream shards pushed in {until}"),
                total_shards * (RECORD_BYTES + self.replication_factor as u128 * REPLICA_BYTES),
            ),
            item(
                "network.latency_max",
                format!("{packets_in_flight} packets in flight at a time"),
                packets_in_flight * MESSAGE_BYTES,
            ),
        ]
    }

    /// Raises each setting that `command` changes to the command's value, if that is higher.
    fn raise_to_peak(&mut self, command: &Command) {
        match command {
            Command::Scale { group, count } => {
                let matching = self.groups.iter_mut().filter(|candidate| candidate.name == *group);
                matching.for_each(|group| group.count = group.count.max(*count));
            }
            Command::Workload(change) => {
                let workload = &mut self.workload;
                for (value, new_value) in [
                    (&mut workload.pushes_per_second, change.pushes_per_second),
                    (&mut workload.queries_per_second, change.queries_per_second),
                    (&mut workload.streams_per_push, change.streams_per_push),
                    (&mut workload.lines_per_stream, change.lines_per_stream),
                    (&mut workload.shards, change.shards),
                ] {
                    *value = new_value.unwrap_or(0).max(*value);
                }
            }
            Command::Configure { set, .. } => {
                self.replication_factor =
                    set.replication_factor.unwrap_or(0).min(100).max(self.replication_factor);
            }
            Command::Network { latency_max, latency_between_zones, .. } => {
                let network = &mut self.network;
                network.latency_max = latency_max.unwrap_or_default().max(network.latency_max);
                network.latency_between_zones =
                    latency_between_zones.unwrap_or_default().max(network.latency_between_zones);
            }
            _ => {}
        }
    }
}

impl Scenario {
    /// Checks that the run stays within the cost limits with `extra_steps` added.
    pub(crate) fn check_cost_with(&self, extra_steps: &[TimedCommand]) -> Result<(), OptionsError> {
        let mut peak = self.options.clone();
        for step in self.steps.iter().chain(extra_steps) {
            peak.raise_to_peak(&step.command);
        }
        let queries = &mut peak.workload.queries_per_second;
        *queries = queries.saturating_mul(self.settings.query_tries.into());
        peak.check_cost(self.until)
    }
}

/// Converts `count` occurrences per `period` into a rate per second. Returns 0 if the period is zero.
fn per_second(count: u128, period: GoDuration) -> u128 {
    const NANOS_PER_SECOND: u128 = Duration::from_secs(1).as_nanos();

    (count * NANOS_PER_SECOND).checked_div(period.0.as_nanos()).unwrap_or(0)
}

impl Simulation {
    /// Estimates the current memory use of the cluster.
    pub fn estimated_bytes(&self) -> u64 {
        self.bytes_per_clone() + self.table_bytes(None)
    }

    /// Estimates the memory of each clone, such as a checkpoint. Clones share their tables until the tables
    /// change.
    pub(crate) fn bytes_per_clone(&self) -> u64 {
        const PROCESS_BYTES: u128 = 5 << 10;

        let processes = self.pods.iter().filter_map(|pod| pod.process.as_deref());
        let entry_count = processes.map(|process| process.kv.store.entry_count()).sum::<usize>() as u128;
        let replica_count = self.world.ledger.copy_count() as u128;
        let bytes = self.pods.len() as u128 * PROCESS_BYTES
            + entry_count * ENTRY_HEARTBEAT_BYTES
            + self.world.ledger.record_count() as u128 * RECORD_BYTES
            + replica_count * REPLICA_BYTES
            + self.world.scheduler.pending_count() as u128 * MESSAGE_BYTES;
        u64::try_from(bytes).unwrap_or(u64::MAX)
    }

    /// Estimates the memory of the member and ring tables, excluding those shared with an `earlier` clone.
    pub(crate) fn table_bytes(&self, earlier: Option<&Self>) -> u64 {
        let bytes_per_pod = self.pods.iter().enumerate().filter_map(|(index, pod)| {
            let current = pod.process.as_deref()?;
            let previous = earlier.and_then(|earlier| earlier.pods.get(index)?.process.as_deref());
            let is_unshared = |memberlist: &&Memberlist| {
                !previous
                    .and_then(|process| process.swim.as_ref())
                    .is_some_and(|previous| memberlist.shares_members(previous))
            };
            let member_count =
                current.swim.as_ref().filter(is_unshared).map_or(0, Memberlist::estimated_node_count);
            let entry_count =
                current.kv.store.unshared_entry_count(previous.map(|previous| &previous.kv.store));
            Some(
                member_count as u64 * MEMBER_BYTES as u64 + entry_count as u64 * ENTRY_REFERENCE_BYTES as u64,
            )
        });
        bytes_per_pod.sum()
    }

    #[inline]
    pub(crate) fn estimate_work(&self, event: &Event) -> u64 {
        let options = &self.world.options;
        let pods = self.pods.len() as u64;
        let table_count = 1 + self.world.rings.len() as u64;
        match &event.what {
            EventKind::Packet(arrival) => 1 + u64::from(arrival.packet.bytes) / PACKET_BYTES_PER_MICRO,
            EventKind::StreamIn(request) => 1 + request.state.nodes.len() as u64 * table_count / 4,
            EventKind::StreamBack(reply) => 1 + reply.state.nodes.len() as u64 * table_count / 4,
            // The cost includes sorting the ring's tokens again, which is needed if the ring has changed.
            EventKind::Push => options.push_work() as u64 + options.token_count() as u64 / 100 + pods,
            EventKind::Query => options.token_count() as u64 / 100 + pods,
            EventKind::PushIn(push) => 1 + push.records.len() as u64 / 8,
            EventKind::Command(_)
            | EventKind::Begin
            | EventKind::Modules
            | EventKind::Probe
            | EventKind::LeaderPoll => 1 + pods,
            _ => 1,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::experiment::{catalog, swarm};

    fn parse_error(json: &str) -> String {
        Scenario::parse(&format!(r#"{{"name": "x", "until": "1h", {json}}}"#)).unwrap_err().to_string()
    }

    #[test]
    fn built_in_scenarios_and_3000_ingesters_are_allowed() {
        for (count, pushes) in [(3, 5_000), (300, 500), (1000, 0)] {
            let json = format!(
                r#"{{"name": "x", "until": "15m", "options": {{"groups": [{{"count": {count}}}],
                "workload": {{"pushes_per_second": {pushes}, "queries_per_second": {}}}}}}}"#,
                pushes / 100
            );
            Scenario::parse(&json).unwrap();
        }
        let json = r#"{"name": "x", "until": "1m", "options": {"settled": true,
            "groups": [{"count": 3000, "target": "ingester"}]}}"#;
        Scenario::parse(json).unwrap();
        catalog::all().for_each(|scenario| scenario.check().unwrap());
        (0..500).for_each(|seed| swarm::generate_scenario(seed).check().unwrap());
    }

    #[test]
    fn expensive_combinations_are_rejected_with_advice() {
        for (json, expected_prefix, expected_advice) in [
            (
                r#""options": {"workload": {"streams_per_push": 1000, "lines_per_stream": 10000, "shards": 1000, "pushes_per_second": 10000}}"#,
                "options.workload.streams_per_push: a push of 1000000 shards (1000 streams, each split into 1000)",
                "use fewer streams, lines or shards",
            ),
            (
                r#""options": {"groups": [{"count": 10000}], "lifecycler": {"num_tokens": 4096}}"#,
                "options.lifecycler.num_tokens: a ring of 40960000 tokens (10000 ingesters with 4096 each)",
                "use fewer ingesters or fewer tokens",
            ),
            (
                r#""options": {"groups": [{"count": 10000}], "lifecycler": {"num_tokens": 1}}"#,
                "options.lifecycler.heartbeat_period: 10000 heartbeats a second, each to 10000 pods,",
                "use fewer pods, lower rates or longer intervals",
            ),
            (
                r#""options": {"memberlist": {"gossip_interval": "1ms", "gossip_nodes": 1000}, "groups": [{"count": 300}]}"#,
                "options.memberlist.gossip_interval: 90000000 packets a second between 300 pods",
                "use fewer pods, lower rates or longer intervals",
            ),
            (
                r#""options": {"deployment": {"readiness_period": "1ns"}}"#,
                "options.deployment.readiness_period: 3000000000 probes a second",
                "use fewer pods, lower rates or longer intervals",
            ),
            (
                r#""options": {"workload": {"pushes_per_second": 10000}}"#,
                "options.workload.pushes_per_second: 36010000 stream shards pushed in 1h0m0s",
                "use fewer pods, lower rates or a shorter run",
            ),
            (
                r#""steps": [{"at": "1s", "do": {"workload": {"pushes_per_second": 10}}},
                    {"at": "2s", "do": {"workload": {"streams_per_push": 1000, "lines_per_stream": 1000, "shards": 1000}}}]"#,
                "options.workload.streams_per_push: a push of 1000000 shards",
                "use fewer streams, lines or shards",
            ),
        ] {
            let text = parse_error(json);
            assert!(text.starts_with(expected_prefix) && text.ends_with(expected_advice), "{text}");
        }
    }
}
