//! Estimates the work and memory of a run before it starts. Each value can be within its limits and all of them
//! together still be too much.
//!
//! Work is counted in units of about a microsecond. It does not affect simulated time. It only decides when a slice
//! of a run has been long enough.

use std::time::Duration;

use crate::dskit::memberlist::Memberlist;
use crate::sim::events::event::{Event, EventKind};
use crate::sim::{Command, Options, OptionsError, Pod, Scenario, Simulation, Span, Target, TimedCommand};

/// The most work for one event. A frame of the page cannot end within an event.
const MOST_AT_ONCE: u128 = 25_000;
/// The most work for one simulated second.
const MOST_A_SECOND: u128 = 5_000_000;
/// The most memory of a run. A browser gives a page six times as much, of which checkpoints take their part.
pub const MOST_MEGABYTES: u64 = 600;
/// The most tokens in a ring: every process that looks up streams sorts them.
const MOST_TOKENS: u128 = 600_000;

/// What one pod takes at most by itself.
const POD_BYTES: u128 = 18 << 10;
/// What a process keeps of another member, and of an entry in one of its rings: its heartbeat, and where the rest is.
const MEMBER_BYTES: u128 = 36;
const HEARTBEAT_BYTES: u128 = 2;
const ENTRY_BYTES: u128 = 8;
/// How many times as much pods take while they join, with all that they tell each other.
const JOINING: u128 = 2;
/// What a process keeps of each token in its ring.
const TOKEN_BYTES: u128 = 12;
/// What the books keep of a pushed stream, and each of its ingesters besides.
const RECORD_BYTES: u128 = 12;
const COPY_BYTES: u128 = 24;
/// What a message under way takes.
const MESSAGE_BYTES: u128 = 256;
/// How much of a packet is read in a microsecond: most of it is old news.
const PACKET_BYTES: u64 = 64 << 10;

/// One reason for work or memory: the setting that bears on it most, what it comes to, and how much that is.
struct Part {
    field: &'static str,
    what: String,
    amount: u128,
}

impl Options {
    /// Refuses what no machine could run, whatever each value is by itself.
    pub(crate) fn check_cost(&self, until: Span) -> Result<(), OptionsError> {
        let (pods, ingesters, tokens) = (self.pods(), self.ingesters(), self.tokens());
        let refuse = |part: &Part, allowed: String| {
            Err(OptionsError { field: format!("options.{}", part.field), value: part.what.clone(), allowed })
        };
        if tokens > MOST_TOKENS {
            let what = format!(
                "a ring of {tokens} tokens ({ingesters} ingesters with {} each)",
                self.lifecycler.num_tokens
            );
            let part = Part { field: "lifecycler.num_tokens", what, amount: tokens };
            return refuse(
                &part,
                format!("{MOST_TOKENS} tokens in total; use fewer ingesters or fewer tokens"),
            );
        }
        let push = Part {
            field: "workload.streams_per_push",
            what: format!(
                "a push of {} shards ({} streams, each split into {})",
                self.shards_per_push(),
                self.workload.streams_per_push,
                self.shards_per_stream()
            ),
            amount: self.push_work(),
        };
        if self.workload.pushes_per_second > 0 && push.amount > MOST_AT_ONCE {
            let most = self.shards_per_push() * MOST_AT_ONCE / push.amount;
            return refuse(
                &push,
                format!("about {most} shards per push; use fewer streams, lines or shards"),
            );
        }
        let all = self.work_a_second(pods, ingesters);
        let sum = all.iter().map(|part| part.amount).sum::<u128>();
        if sum > MOST_A_SECOND
            && let Some(most) = all.iter().max_by_key(|part| part.amount)
        {
            let times = sum.div_ceil(MOST_A_SECOND);
            return refuse(
                most,
                format!("about 1/{times} of that; use fewer pods, lower rates or longer intervals"),
            );
        }
        let all = self.memory(pods, tokens, until);
        let megabytes = all.iter().map(|part| part.amount).sum::<u128>() >> 20;
        if megabytes > MOST_MEGABYTES.into()
            && let Some(most) = all.iter().max_by_key(|part| part.amount)
        {
            let most = Part { what: format!("{}, about {megabytes} MB,", most.what), ..*most };
            return refuse(
                &most,
                format!("{MOST_MEGABYTES} MB; use fewer pods, lower rates or a shorter run"),
            );
        }
        Ok(())
    }

    fn pods(&self) -> u128 {
        self.pods_of(|_| true)
    }

    fn ingesters(&self) -> u128 {
        self.pods_of(Target::has_ingester)
    }

    /// Pods that look up streams or ingesters, each in a ring of its own.
    fn readers(&self) -> u128 {
        self.pods_of(|target| {
            matches!(
                target,
                Target::All | Target::Distributor | Target::Querier | Target::Read | Target::Write
            )
        })
    }

    fn pods_of(&self, is_one: impl Fn(Target) -> bool) -> u128 {
        self.groups.iter().filter(|group| is_one(group.target)).map(|group| group.count as u128).sum()
    }

    /// How many rings there are besides that of the ingesters, at most.
    fn other_rings(&self) -> u128 {
        self.lifecycler.rings.len().min(6) as u128
    }

    fn tokens(&self) -> u128 {
        self.ingesters() * self.lifecycler.num_tokens as u128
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

    fn work_a_second(&self, pods: u128, ingesters: u128) -> Vec<Part> {
        let (memberlist, workload) = (&self.memberlist, &self.workload);
        let rings = 1 + self.other_rings();
        let packets = a_second(pods * pods.min(memberlist.gossip_nodes as u128), memberlist.gossip_interval);
        let heartbeats = a_second(pods * rings, self.lifecycler.heartbeat_period);
        let exchanges =
            a_second(pods, memberlist.pull_push_interval) + a_second(pods, memberlist.rejoin_interval);
        let probes = a_second(pods, self.deployment.readiness_period);
        let pushes = u128::from(workload.pushes_per_second);
        let queries = u128::from(workload.queries_per_second);
        let part = |field, what: String, amount| Part { field, what, amount };
        vec![
            part(
                "memberlist.gossip_interval",
                format!("{packets} packets a second between {pods} pods"),
                packets * 2,
            ),
            part(
                "lifecycler.heartbeat_period",
                format!("{heartbeats} heartbeats a second, each to {pods} pods,"),
                heartbeats * pods / 4,
            ),
            part(
                "memberlist.pull_push_interval",
                format!("{exchanges} full state exchanges a second, each of {pods} pods,"),
                exchanges * pods * (1 + rings) / 4,
            ),
            part("deployment.readiness_period", format!("{probes} probes a second"), probes * 2),
            part(
                "workload.pushes_per_second",
                format!("{} stream shards pushed a second", pushes * self.shards_per_push()),
                pushes * (self.push_work() + 10),
            ),
            part(
                "workload.queries_per_second",
                format!("{queries} queries a second, each to {ingesters} ingesters,"),
                queries * ingesters * 2,
            ),
        ]
    }

    fn memory(&self, pods: u128, tokens: u128, until: Span) -> Vec<Part> {
        let workload = &self.workload;
        let has_clients = workload.pushes_per_second > 0 || workload.queries_per_second > 0;
        let readers = if has_clients { self.readers() } else { 0 };
        let shards =
            u128::from(workload.pushes_per_second) * self.shards_per_push() * (until.0.as_secs() as u128 + 1);
        let packets =
            a_second(pods * pods.min(self.memberlist.gossip_nodes as u128), self.memberlist.gossip_interval);
        let way = (self.network.latency_max.0 + self.network.latency_between_zones.0).min(until.0);
        let under_way = packets * way.as_millis() / 1_000;
        let entries =
            self.ingesters() + self.pods_of(|target| target != Target::Ingester) * self.other_rings();
        let tables = pods * (pods * MEMBER_BYTES + entries * (HEARTBEAT_BYTES + ENTRY_BYTES));
        let part = |field, what: String, amount| Part { field, what, amount };
        vec![
            part(
                "groups",
                format!("{pods} pods that know each other"),
                pods * POD_BYTES + tables * if self.settled { 1 } else { JOINING },
            ),
            part(
                "lifecycler.num_tokens",
                format!("{tokens} tokens in the ring of each of {readers} pods"),
                tokens * TOKEN_BYTES * readers.max(1),
            ),
            part(
                "workload.pushes_per_second",
                format!("{shards} stream shards pushed in {until}"),
                shards * (RECORD_BYTES + self.replication_factor as u128 * COPY_BYTES),
            ),
            part(
                "network.latency_max",
                format!("{under_way} packets in flight at a time"),
                under_way * MESSAGE_BYTES,
            ),
        ]
    }

    /// Makes room for what a command may change, if that is more.
    fn widen(&mut self, command: &Command) {
        match command {
            Command::Scale { group, count } => {
                let named = self.groups.iter_mut().filter(|known| known.name == *group);
                named.for_each(|group| group.count = group.count.max(*count));
            }
            Command::Workload(change) => {
                let workload = &mut self.workload;
                for (value, new) in [
                    (&mut workload.pushes_per_second, change.pushes_per_second),
                    (&mut workload.queries_per_second, change.queries_per_second),
                    (&mut workload.streams_per_push, change.streams_per_push),
                    (&mut workload.lines_per_stream, change.lines_per_stream),
                    (&mut workload.shards, change.shards),
                ] {
                    *value = new.unwrap_or(0).max(*value);
                }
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
    /// Finds the first value that no run can have, and refuses what would be too much, its commands included.
    pub fn check(&self) -> Result<(), OptionsError> {
        self.options.check()?;
        self.check_with(&[])
    }

    /// Whether the run stays within bounds with more commands.
    pub(crate) fn check_with(&self, more: &[TimedCommand]) -> Result<(), OptionsError> {
        let mut widest = self.options.clone();
        self.steps.iter().chain(more).for_each(|timed| widest.widen(&timed.command));
        widest.check_cost(self.until)
    }
}

/// How often a second something happens that happens `times` in each period; never if the period is zero.
fn a_second(times: u128, period: Span) -> u128 {
    const SECOND: u128 = Duration::from_secs(1).as_nanos();

    (times * SECOND).checked_div(period.0.as_nanos()).unwrap_or(0)
}

impl Simulation {
    /// About how many bytes the cluster takes as it is now.
    pub fn bytes(&self) -> u64 {
        self.bytes_of_a_copy() + self.bytes_of_tables(None)
    }

    /// About how many bytes each copy of it takes, such as a checkpoint. Copies share their tables until these change.
    pub(crate) fn bytes_of_a_copy(&self) -> u64 {
        const PROCESS_BYTES: u128 = 5 << 10;

        let processes = self.pods.iter().filter_map(|pod| pod.process.as_deref());
        let entries = processes.map(|process| process.kv.store.entries()).sum::<usize>() as u128;
        let copies = self.pods.iter().map(Pod::records).sum::<usize>() as u128;
        let bytes = self.pods.len() as u128 * PROCESS_BYTES
            + entries * HEARTBEAT_BYTES
            + self.world.ledger.len() as u128 * RECORD_BYTES
            + copies * COPY_BYTES
            + self.world.scheduler.planned() as u128 * MESSAGE_BYTES;
        u64::try_from(bytes).unwrap_or(u64::MAX)
    }

    /// About how many bytes its tables of members and entries take, without those that it shares with an earlier copy.
    pub(crate) fn bytes_of_tables(&self, earlier: Option<&Self>) -> u64 {
        let own = self.pods.iter().enumerate().filter_map(|(place, pod)| {
            let now = pod.process.as_deref()?;
            let before = earlier.and_then(|earlier| earlier.pods.get(place)?.process.as_deref());
            let is_own = |swim: &&Memberlist| {
                !before.and_then(|it| it.swim.as_ref()).is_some_and(|before| swim.shares_members(before))
            };
            let members = now.swim.as_ref().filter(is_own).map_or(0, Memberlist::estimated_nodes);
            let entries = now.kv.store.entries_beside(before.map(|before| &before.kv.store));
            Some(members as u64 * MEMBER_BYTES as u64 + entries as u64 * ENTRY_BYTES as u64)
        });
        own.sum()
    }

    /// About how much work an event is.
    #[inline]
    pub(crate) fn work_of(&self, event: &Event) -> u64 {
        let options = &self.world.options;
        let pods = self.pods.len() as u64;
        let tables = 1 + self.world.rings.len() as u64;
        match &event.what {
            EventKind::Packet(arrival) => 1 + u64::from(arrival.packet.bytes) / PACKET_BYTES,
            EventKind::StreamIn(stream) => 1 + stream.state.nodes.len() as u64 * tables / 4,
            EventKind::StreamBack(back) => 1 + back.state.nodes.len() as u64 * tables / 4,
            // A ring that has changed is sorted anew.
            EventKind::Push => options.push_work() as u64 + options.tokens() as u64 / 100 + pods,
            EventKind::Query => options.tokens() as u64 / 100 + pods,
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
    use crate::base::time::Instant;
    use crate::sim::experiment::{catalog, swarm};

    fn refusal(json: &str) -> String {
        Scenario::parse(&format!(r#"{{"name": "x", "until": "1h", {json}}}"#)).unwrap_err().to_string()
    }

    #[test]
    fn what_comes_with_ringside_and_3000_ingesters_are_allowed() {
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
        (0..500).for_each(|seed| swarm::scenario(seed).check().unwrap());
    }

    #[test]
    fn products_that_no_machine_could_run_are_refused_with_what_would_do() {
        for (json, field, advice) in [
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
            let text = refusal(json);
            assert!(text.starts_with(field) && text.ends_with(advice), "{text}");
        }
    }

    #[test]
    fn a_slice_of_a_run_ends_when_it_was_enough_work_and_not_after_so_many_events() {
        let json = r#"{"name": "x", "until": "1m", "options": {"workload": {"pushes_per_second": 10,
            "streams_per_push": 1000, "lines_per_stream": 3, "shards": 3}}}"#;
        let mut simulation = Simulation::of(&Scenario::parse(json).unwrap()).unwrap();
        simulation.run_until(Instant::START + Duration::from_secs(30));
        let budget = 2_000;
        for _ in 0..200 {
            let (steps, work) = (simulation.steps(), simulation.work());
            simulation.advance(Instant::NEVER, budget);
            let (steps, work) = (simulation.steps() - steps, simulation.work() - work);
            assert!(u128::from(work) < u128::from(budget) + MOST_AT_ONCE, "{work} for {steps} events");
        }
    }
}
