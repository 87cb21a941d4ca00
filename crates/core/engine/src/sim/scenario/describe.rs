//! Describes commands as text for the journal, and classifies them as harmful or not.

use std::time::Duration;

use crate::base::text::format_list;
use crate::base::time::DurationStyle;
use crate::sim::{Command, GoDuration, ObjectStoreFault, WorkloadChange, gateway_name};

impl Command {
    /// Whether the command can harm the cluster. Repairs, requests and workload changes don't.
    pub const fn is_harmful(&self) -> bool {
        match self {
            Self::Start { .. }
            | Self::Resume { .. }
            | Self::Mend { .. }
            | Self::Heal {}
            | Self::Workload(_)
            | Self::Push { .. }
            | Self::Query { .. }
            | Self::Ready { .. }
            | Self::Forget { .. }
            | Self::Scale { .. }
            | Self::Flush { .. }
            | Self::PrepareShutdown { .. }
            | Self::Configure { .. }
            | Self::Skip { .. }
            | Self::Recover { .. }
            | Self::Cordon { .. } => false,
            Self::ObjectStore { fails } => !matches!(fails, ObjectStoreFault::Nothing),
            Self::Gateway { lost, .. } => *lost,
            Self::Slow { delay, .. } => !delay.0.is_zero(),
            Self::Dns { down } | Self::Store { down } => *down,
            Self::Disk { full, .. } => *full,
            Self::BlockPort { blocked, .. } => *blocked,
            Self::Loss { millionths } | Self::LinkLoss { millionths, .. } => *millionths > 0,
            _ => true,
        }
    }

    /// A short description for the journal. Don't reword one of version 1: its length is part of a run's
    /// fingerprint, which stored links contain.
    pub fn describe(&self) -> String {
        let step_size = |step_ms: &i64| GoDuration(Duration::from_millis(step_ms.unsigned_abs()));
        match self {
            Self::Kill { pod, dark: false } => format!("kill -9 {pod}"),
            Self::Kill { pod, dark: true } => format!("the machine of {pod} is gone"),
            Self::Terminate { pod } => format!("SIGTERM to {pod}"),
            Self::Start { pod, rename, address } => {
                let name = rename.as_ref().map_or(String::new(), |name| format!(" as {name}"));
                let address = address.as_ref().map_or(String::new(), |address| format!(" at {address}"));
                format!("start {pod}{name}{address}")
            }
            Self::Pause { pod } => format!("{pod} is paused"),
            Self::Resume { pod } => format!("{pod} resumes"),
            Self::Clock { pod, step_ms } if *step_ms < 0 => {
                format!("the clock of {pod} steps back by {}", step_size(step_ms))
            }
            Self::Clock { pod, step_ms } => {
                format!("the clock of {pod} steps ahead by {}", step_size(step_ms))
            }
            Self::Partition { parts } => {
                let parts: Vec<_> = parts.iter().map(|part| part.join(" ")).collect();
                format!("the network splits into: {}", parts.join(" | "))
            }
            Self::Cut { from, to } => format!("nothing gets from {from} to {to}"),
            Self::Clog { from, to, delay } => format!("link {from} to {to} is slower by {delay}"),
            Self::BlockPort { pod, blocked: true } => format!("a policy blocks the memberlist port of {pod}"),
            Self::BlockPort { pod, blocked: false } => {
                format!("the memberlist port of {pod} can be reached again")
            }
            Self::Loss { millionths } => {
                format!("{} of segments get lost", millionths_as_percent(*millionths))
            }
            Self::LinkLoss { from, to, millionths } => {
                format!("{} of segments from {from} to {to} get lost", millionths_as_percent(*millionths))
            }
            Self::Mend { from, to } => format!("the link from {from} to {to} is fine again"),
            Self::Drop { message } => format!("message {message} gets lost"),
            Self::Delay { message, by } => format!("message {message} takes {by} longer"),
            Self::Network { latency_min, latency_max, latency_between_zones, duplication } => {
                let changes = [
                    latency_min.map(|latency| format!("{latency} one way at least")),
                    latency_max.map(|latency| format!("{latency} one way at most")),
                    latency_between_zones.map(|latency| format!("{latency} more between zones")),
                    duplication.map(|millionths| {
                        format!("{} of packets arrive twice", millionths_as_percent(millionths))
                    }),
                ];
                format!("the network changes: {}", join_changes(changes))
            }
            Self::Workload(change) => describe_workload_change(change),
            Self::Heal {} => "the network is healthy now".into(),
            Self::Dns { down: true } => "the name server is down".into(),
            Self::Dns { down: false } => "the name server is back".into(),
            Self::Store { down: true } => "the central store is down".into(),
            Self::Store { down: false } => "the central store is back".into(),
            Self::Disk { pod, full: true } => format!("the disk of {pod} is full"),
            Self::Disk { pod, full: false } => format!("the disk of {pod} has room again"),
            Self::WalReplay { pod, takes: duration } => format!("{pod} will replay its log for {duration}"),
            Self::Init { pod, takes: memberlist_delay, modules: modules_delay } => {
                format!(
                    "{pod} will take {memberlist_delay} to begin, and {modules_delay} to build its modules"
                )
            }
            Self::FinalSleep { pod, takes: duration } => {
                format!("{pod} will have a final_sleep of {duration}")
            }
            Self::Bind { pod, bind, advertise, taken: is_port_taken } => {
                let port_note = if *is_port_taken { ", where the port is taken" } else { "" };
                format!("{pod} will bind to {bind:?} and advertise {advertise:?}{port_note}")
            }
            Self::Forget { via, ring, id } => format!("forget {id} on the {ring} ring page of {via}"),
            Self::Push { via, labels, lines } => format!("push {lines} lines of {labels} to {via}"),
            Self::Query { via } => format!("query {via}"),
            Self::Ready { pod } => format!("GET /ready of {pod}"),
            Self::Rollout { group } => format!("rollout of {group}"),
            Self::OperatorRollout { groups, .. } => {
                format!("rollout of {} by the operator", format_list(groups))
            }
            Self::Scale { group, count } => format!("scale {group} to {count}"),
            Self::LoseDisk { pod } => format!("{} loses its disk", each(pod)),
            Self::Flush { pod } => format!("{} flushes its chunks", each(pod)),
            Self::PrepareShutdown { pod } => format!("{} is prepared for shutdown", each(pod)),
            Self::Shutdown { flush: true, pod, .. } => format!("{} flushes and leaves the ring", each(pod)),
            Self::Shutdown { flush: false, pod, .. } => {
                format!("{} leaves the ring without a flush", each(pod))
            }
            Self::Configure { set, pod } => {
                format!("{} gets {} from its next start", each(pod), set.describe())
            }
            Self::Skip { time } => format!("a wait of {} is skipped", DurationStyle::Words.format(time.0)),
            Self::ObjectStore { fails: ObjectStoreFault::Nothing } => "the object store recovers".into(),
            Self::ObjectStore { fails: ObjectStoreFault::Writes } => "the object store refuses writes".into(),
            Self::ObjectStore { fails: ObjectStoreFault::Everything } => "the object store goes down".into(),
            Self::Recover { pod } => format!("{} is left to its restart policy", each(pod)),
            Self::Restart { pod } => format!("{} restarts", each(pod)),
            Self::Gateway { index, lost: true } => format!("the node of {} is lost", gateway_name(*index)),
            Self::Gateway { index, lost: false } => format!("the node of {} is back", gateway_name(*index)),
            Self::Cordon { pod } => format!("the node of {} is cordoned", each(pod)),
            Self::Slow { delay: GoDuration::ZERO, pod } => format!("{} responds on time again", each(pod)),
            Self::Slow { delay, pod } => format!("{} responds {delay} late", each(pod)),
        }
    }
}

/// A pod's name, or the words for a selector of several pods.
fn each(selector: &str) -> String {
    match selector.split_once(':') {
        Some((kind @ ("zone" | "group"), name)) => format!("each pod of {kind} {name}"),
        _ => selector.to_owned(),
    }
}

fn millionths_as_percent(millionths: u32) -> String {
    format!("{}.{:04} %", millionths / 10_000, millionths % 10_000)
}

fn describe_workload_change(change: &WorkloadChange) -> String {
    let changes = [
        change.pushes_per_second.map(|count| format!("{count} pushes a second")),
        change.queries_per_second.map(|count| format!("{count} queries a second")),
        change.streams.map(|count| format!("{count} streams")),
        change.streams_per_push.map(|count| format!("{count} streams in a push")),
        change.lines_per_stream.map(|count| format!("{count} lines of each")),
        change.skew.map(|skew| format!("skew {skew}")),
        change.shards.map(|count| format!("{count} shards")),
    ];
    format!("the workload changes: {}", join_changes(changes))
}

fn join_changes<const N: usize>(changes: [Option<String>; N]) -> String {
    let changes: Vec<_> = changes.into_iter().flatten().collect();
    if changes.is_empty() { "nothing".into() } else { changes.join(", ") }
}
