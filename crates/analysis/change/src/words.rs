//! The phrases for events and for an outcome's conditions, so that every page names them in the same way.

use ringside_cluster::facts::{InstallMethod, Machines, Mode};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::text::plural_without_separators as plural;
use ringside_engine::sim::{Options, Repair};

use super::event::Event;
use super::outcome::{AssumedTime, EventOutcome, Unsimulated};

/// The sentence for a total loss.
pub const ALL_LOST: &str = "all stored logs are lost";

/// What the reader calls a pod with an ingester.
pub const fn pod_noun(shape: ClusterShape) -> &'static str {
    match (shape.mode(), shape.platform) {
        (Mode::SingleBinary, InstallMethod::Compose) => "container",
        (Mode::SingleBinary, InstallMethod::Process) => "process",
        (Mode::SingleBinary, _) => "pod",
        (Mode::SimpleScalable, InstallMethod::Helm | InstallMethod::Manifests) => "write pod",
        _ => "ingester",
    }
}

/// What follows "if".
pub fn describe_event(shape: ClusterShape, event: Event) -> String {
    let noun = pod_noun(shape);
    let is_alone = shape.ingesters == 1;
    let one = describe_one(shape);
    let node = if shape.platform.is_kubernetes() { "node" } else { "machine" };
    match event {
        Event::Upgrade => match shape.platform {
            InstallMethod::Helm => "you run helm upgrade".into(),
            InstallMethod::Manifests => "you roll out an upgrade".into(),
            InstallMethod::Compose if is_alone => "an upgrade replaces the container".into(),
            InstallMethod::Compose | InstallMethod::Process => "you upgrade Loki".into(),
        },
        Event::Drain if is_alone => "its node is drained".into(),
        Event::Drain => "all nodes are drained".into(),
        Event::Crash { pods: 2 } if noun == "process" => "two processes crash at once".into(),
        Event::Crash { pods: 2 } => format!("two {noun}s crash at once"),
        Event::Crash { .. } | Event::Death { .. } => format!("{one} crashes"),
        Event::NodeLoss if shape.machines() == Machines::One => format!("their {node} and disk are lost"),
        Event::NodeLoss if is_alone => format!("its {node} and disk are lost"),
        Event::NodeLoss => format!("a {node} and its disk are lost"),
        Event::NodeOutage => format!("its {node} is down for an hour"),
        Event::ZoneOutage => "a zone is down".into(),
        Event::FullDisk if is_alone => "the disk fills".into(),
        Event::FullDisk if shape.is_replaced_at_once() => "their disk fills".into(),
        Event::FullDisk => "one disk fills".into(),
        Event::Hang { secs } => format!("{one} hangs for {} minutes", secs / 60),
        Event::ObjectStoreOutage => "the object store is down".into(),
        Event::GatewayLoss => "a gateway’s node is lost".into(),
        Event::RingStoreOutage { .. } => "the ring’s store is down".into(),
        Event::Reclaim { .. } => format!("a {node} is reclaimed"),
        Event::Scale { .. } => "you scale".into(),
        Event::Cut { .. } => format!("{one} is cut off"),
        Event::BlockedGossip { .. } => "gossip is blocked".into(),
    }
}

/// `a write pod`, or `the pod` if there is no other.
pub fn describe_one(shape: ClusterShape) -> String {
    if shape.ingesters == 1 { format!("the {}", pod_noun(shape)) } else { describe_any(shape) }
}

/// Such as `a write pod`, even if the cluster only has one.
pub fn describe_any(shape: ClusterShape) -> String {
    match pod_noun(shape) {
        noun @ "ingester" => format!("an {noun}"),
        noun => format!("a {noun}"),
    }
}

/// A time that the reader has chosen, so it is exact.
pub(crate) fn spell_length(secs: u64) -> String {
    if secs.is_multiple_of(60) { format!("{}\u{202f}min", secs / 60) } else { format!("{secs}\u{202f}s") }
}

/// What follows "Requests fail".
pub const fn describe_until(repair: Repair) -> &'static str {
    match repair {
        Repair::FreeSpace => "until you free space",
        Repair::RestoreNode => "until it is back",
        Repair::ReplacePod => "until you replace the pod",
        Repair::MoveVolume => "until a pod has a volume",
        Repair::Uncordon => "until you uncordon the node",
        Repair::Start => "until you start it",
        Repair::FixProbe => "until you fix the probe",
    }
}

/// Why a pod doesn't come back by itself. Empty if the fault itself says that.
pub const fn explain_repair(repair: Repair) -> &'static str {
    match repair {
        Repair::FreeSpace | Repair::RestoreNode | Repair::ReplacePod => "",
        Repair::MoveVolume => {
            "The Deployment’s new pod waits until its volume can move, or until you replace a lost one."
        }
        Repair::Uncordon => "The pod is tied to its node, so it stays Pending until you uncordon that.",
        Repair::Start => "Nothing starts Loki again. Under Compose, set “restart: unless-stopped”.",
        Repair::FixProbe => "The liveness probe kills the pod before it is Ready, again and again.",
    }
}

/// The same for the repair that an outcome awaits, with its condition.
pub fn describe_standstill(outcome: EventOutcome, options: &Options) -> String {
    let reason = outcome.awaits.map_or("", explain_repair);
    match outcome.rests_on {
        Some(time @ AssumedTime::Replay) => format!("{reason} That holds {}.", time.describe_for(options)),
        _ => reason.to_owned(),
    }
}

impl AssumedTime {
    /// For example, `if a WAL replay takes 30 s`.
    pub fn describe(self, secs: u64) -> String {
        let work = match self {
            Self::Flush => "flush",
            Self::Replay => "WAL replay",
        };
        format!("if a {work} takes {secs}\u{202f}s")
    }

    pub fn describe_for(self, options: &Options) -> String {
        let time = match self {
            Self::Flush => options.ingester.flush_duration,
            Self::Replay => options.ingester.wal_replay,
        };
        self.describe(time.0.as_secs())
    }
}

impl Unsimulated {
    pub const fn explain(self) -> &'static str {
        match self {
            Self::NoQueryFrontend => {
                "No query frontend can be reached. Real queries pass it, but simulated ones don’t."
            }
            Self::NoIndexGateway => {
                "No index gateway can be reached. Real queries need it, but simulated ones don’t."
            }
            Self::NoScheduler => {
                "No query scheduler can be reached. Real queries wait for one, but simulated ones don’t."
            }
            Self::NoDns => {
                "Clients, a gateway and Loki’s parts find each other by name. Here, only gossip needs DNS."
            }
            Self::ClockBehind => {
                "By default, Loki rejects lines that are over 10 minutes ahead of its clock. That isn’t simulated."
            }
            Self::LoneQueryPod => {
                "A drain also evicts a component that runs only once, which adds a short outage."
            }
            Self::OverlappingPods => {
                "The Deployment starts the new pod first, which isn’t simulated. If it has no readiness probe, requests fail while Loki starts."
            }
            Self::SharedVolume => {
                "This assumes the strategy Recreate, so set that. Your Deployment starts the new pod first, which waits for the volume or shares the WAL."
            }
        }
    }
}

pub fn count_pods(shape: ClusterShape, count: usize) -> String {
    match pod_noun(shape) {
        "process" if count != 1 => format!("{count} processes"),
        noun => plural(count, noun),
    }
}

/// Lengths rest on assumed times, so they must not look exact.
pub fn format_outage(secs: u64) -> String {
    round_outage(secs).map_or_else(|| "a few seconds".into(), |time| format!("about {time}"))
}

/// The same for a sentence, in which units are written out.
pub fn spell_outage(secs: u64) -> String {
    match round_secs(secs) {
        None => "a few seconds".into(),
        Some(60) => "about a minute".into(),
        Some(secs @ ..=90) => format!("about {secs} seconds"),
        Some(secs) => format!("about {} minutes", secs / 60),
    }
}

/// `None` if it is too short for a figure.
pub(crate) fn round_outage(secs: u64) -> Option<String> {
    Some(match round_secs(secs)? {
        secs @ (..60 | 90) => format!("{secs}\u{202f}s"),
        secs => format!("{}\u{202f}min", secs / 60),
    })
}

const fn round_secs(secs: u64) -> Option<u64> {
    Some(match secs {
        ..8 => return None,
        8..55 => (secs + 5) / 10 * 10,
        55..75 => 60,
        75..105 => 90,
        105..900 => (secs + 30) / 60 * 60,
        _ => (secs + 150) / 300 * 300,
    })
}

/// For example, `replication factor 3`.
pub fn describe_setting(name: &str, value: &str) -> String {
    let count = value.parse::<usize>().unwrap_or_default();
    match (name, value) {
        ("ingesters", _) => plural(count, "ingester"),
        ("zones", "0" | "1") => "no zones".into(),
        ("zones", _) => plural(count, "zone"),
        ("gateway", _) => plural(count, "gateway pod"),
        ("streams", _) => plural(count, "stream"),
        ("heartbeat_timeout", _) => format!("a heartbeat timeout of {value}\u{202f}s"),
        ("volumes", "on") => "volumes".into(),
        ("volumes", _) => "no volumes".into(),
        ("flush_on_shutdown", "on") => "a flush on shutdown".into(),
        ("flush_on_shutdown", _) => "no flush on shutdown".into(),
        ("unready_pods", "on") => "requests to all pods".into(),
        ("unready_pods", _) => "requests only to Ready pods".into(),
        ("recovery", "in-place") => "a restart policy".into(),
        ("recovery", "by-hand") => "no restart policy".into(),
        ("pinned", "on") => "pods that are tied to their nodes".into(),
        ("pinned", _) => "pods that can move".into(),
        ("storage", "object-store") => "an object store".into(),
        ("storage", "empty-dir") => "chunks on an emptyDir".into(),
        ("storage", "own-volume") => "chunks on a volume of their own".into(),
        ("storage" | "mode", _) => format!("{} {name}", value.replace('-', " ")),
        ("how", "one-in-each-zone") => "restarts in all zones at once".into(),
        ("how", _) => format!("restarts {}", value.replace('-', " ")),
        _ => format!("{} {value}", name.replace('_', " ")),
    }
}
