//! `Incident`: one event of an experiment, as a line `event` has it.

use ringside_cluster::facts::Machines;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::text::spell_number;
use ringside_engine::sim::{GoDuration, StoreKind};

use crate::event::Event;
use crate::words::{count_pods, describe_event, describe_one, pod_noun, spell_length};

const USUAL_GAP_SECS: u64 = 60;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Incident {
    pub event: Event,
    /// From the start of the previous one.
    pub after_secs: u64,
    /// The fixed pace of an upgrade, or for how long pods stay down.
    pub timer_secs: Option<u64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Parameter {
    Pods,
    To,
    For,
    Every,
    After,
}

impl Parameter {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Pods => "pods",
            Self::To => "to",
            Self::For => "for",
            Self::Every => "every",
            Self::After => "after",
        }
    }

    pub const fn is_time(self) -> bool {
        !matches!(self, Self::Pods | Self::To)
    }

    pub fn format(self, value: u64) -> String {
        if self.is_time() { write_time(value) } else { value.to_string() }
    }
}

/// As people type it: `90s` is `1m30s`, and an hour `1h`.
pub fn write_time(secs: u64) -> String {
    GoDuration::secs(secs).to_string().replace("m0s", "m").replace("h0m", "h")
}

impl From<Event> for Incident {
    fn from(event: Event) -> Self {
        Self { event, after_secs: USUAL_GAP_SECS, timer_secs: None }
    }
}

impl Incident {
    /// Each kind with its defaults for today's cluster. The table's rows come first.
    pub fn all(today: ClusterShape) -> [Self; 16] {
        let fewer = today.ingesters.saturating_sub(today.zones).max(today.zones);
        [
            Event::Upgrade,
            Event::Crash { pods: 1 },
            Event::NodeLoss,
            Event::NodeOutage,
            Event::FullDisk,
            Event::Hang { secs: 120 },
            Event::ObjectStoreOutage,
            Event::Drain,
            Event::GatewayLoss,
            Event::Death { zones: 0, pods: 1 },
            Event::Reclaim { secs: 120 },
            Event::ZoneOutage,
            Event::RingStoreOutage { secs: 180 },
            Event::Scale { to: fewer },
            Event::Cut { secs: 180 },
            Event::BlockedGossip { secs: 180 },
        ]
        .map(Self::from)
    }

    /// The kinds that a menu offers for this cluster.
    pub fn offered(today: ClusterShape) -> impl Iterator<Item = Self> {
        let is_offered = move |incident: &Self| match incident.event {
            Event::NodeOutage => today.ingesters == 1,
            Event::Scale { to } if to == today.ingesters => false,
            _ => incident.is_possible(today),
        };
        Self::all(today).into_iter().filter(is_offered)
    }

    pub const fn name(self) -> &'static str {
        match self.event {
            Event::Upgrade => "upgrade",
            Event::Drain => "drain",
            Event::Crash { .. } => "crash",
            Event::NodeLoss => "node-lost",
            Event::NodeOutage => "node-down",
            Event::ZoneOutage => "zone-down",
            Event::FullDisk => "disk-full",
            Event::Hang { .. } => "hang",
            Event::ObjectStoreOutage => "object-store-down",
            Event::GatewayLoss => "gateway-lost",
            Event::RingStoreOutage { .. } => "ring-store-down",
            Event::Death { .. } => "down",
            Event::Reclaim { .. } => "reclaim",
            Event::Scale { .. } => "scale",
            Event::Cut { .. } => "cut",
            Event::BlockedGossip { .. } => "gossip-blocked",
        }
    }

    /// The parameters that this kind of event takes, except `After`, each with its value if that is set.
    pub fn parameters(self) -> Vec<(Parameter, Option<u64>)> {
        match self.event {
            Event::Upgrade => vec![(Parameter::Every, self.timer_secs)],
            Event::Crash { pods } => vec![(Parameter::Pods, Some(pods as u64))],
            Event::Death { pods, .. } => {
                vec![(Parameter::Pods, Some(pods as u64)), (Parameter::For, self.timer_secs)]
            }
            Event::Scale { to } => vec![(Parameter::To, Some(to as u64))],
            Event::Hang { secs }
            | Event::RingStoreOutage { secs }
            | Event::Reclaim { secs }
            | Event::Cut { secs }
            | Event::BlockedGossip { secs } => vec![(Parameter::For, Some(secs))],
            _ => Vec::new(),
        }
    }

    /// `parameter` is `After`, or one of `parameters`.
    pub const fn set(&mut self, parameter: Parameter, value: u64) {
        match (parameter, &mut self.event) {
            (Parameter::After, _) => self.after_secs = value,
            (Parameter::Pods, Event::Crash { pods: count } | Event::Death { pods: count, .. })
            | (Parameter::To, Event::Scale { to: count }) => *count = value as usize,
            (
                _,
                Event::Hang { secs }
                | Event::RingStoreOutage { secs }
                | Event::Reclaim { secs }
                | Event::Cut { secs }
                | Event::BlockedGossip { secs },
            ) => *secs = value,
            _ => self.timer_secs = Some(value),
        }
    }

    /// The line for a block, without the defaults.
    pub fn write(self, today: ClusterShape) -> String {
        let usual = Self::all(today).into_iter().find(|other| other.name() == self.name()).unwrap_or(self);
        let mut own = self.parameters();
        own.retain(|parameter| !usual.parameters().contains(parameter));
        own.extend((self.after_secs != USUAL_GAP_SECS).then_some((Parameter::After, Some(self.after_secs))));

        let mut line = format!("event: {}", self.name());
        for (parameter, value) in own {
            line.extend(value.map(|value| format!(", {}={}", parameter.name(), parameter.format(value))));
        }
        line + "\n"
    }

    pub fn is_possible(self, shape: ClusterShape) -> bool {
        match self.event {
            // The pods are in zones even if Loki doesn't know.
            Event::ZoneOutage => shape.ingesters > 1 && shape.machines() != Machines::One,
            Event::RingStoreOutage { .. } => matches!(shape.ring_store, StoreKind::Consul | StoreKind::Etcd),
            Event::Cut { .. } => shape.ingesters > 1,
            Event::BlockedGossip { .. } => shape.ingesters > 1 && shape.ring_store == StoreKind::Memberlist,
            event => event.is_possible(shape),
        }
    }

    /// Whether its outcome depends on whom each pod happens to gossip with.
    pub const fn disturbs_gossip(self) -> bool {
        matches!(self.event, Event::Cut { .. } | Event::BlockedGossip { .. })
    }

    /// The time from the fault to the action that repairs it.
    pub fn repaired_after_secs(self) -> Option<u64> {
        match self.event {
            Event::Death { .. } => self.timer_secs,
            event => event.duration().map(|time| time.as_secs()),
        }
    }

    /// What follows "if", without the parameters.
    pub fn describe_kind(self, shape: ClusterShape) -> String {
        let one = describe_one(shape);
        match self.event {
            Event::Crash { .. } => format!("{one} crashes"),
            Event::Death { .. } => format!("{one} stays down"),
            Event::Hang { .. } => format!("{one} hangs"),
            event => describe_event(shape, event),
        }
    }

    /// What follows "if".
    pub fn describe(self, shape: ClusterShape) -> String {
        let several =
            |count: usize| count_pods(shape, count).replacen(&count.to_string(), &spell_number(count), 1);
        let kind = self.describe_kind(shape);
        match (self.event, self.timer_secs) {
            (Event::Upgrade, Some(secs)) => {
                format!("you restart the {}s every {}", pod_noun(shape), spell_length(secs))
            }
            (Event::Crash { pods: pods @ 2.. }, _) => format!("{} crash at once", several(pods)),
            (Event::Death { pods: 1, .. }, Some(secs)) => {
                format!("{} is down for {}", describe_one(shape), spell_length(secs))
            }
            (Event::Death { pods, .. }, Some(secs)) => {
                format!("{} are down for {}", several(pods), spell_length(secs))
            }
            (Event::Death { pods: pods @ 2.., .. }, None) => format!("{} stay down", several(pods)),
            (Event::Scale { to }, _) => format!("{kind} to {}", count_pods(shape, to)),
            _ if let [(Parameter::For, Some(secs))] = self.parameters()[..] => {
                format!("{kind} for {}", spell_length(secs))
            }
            _ => kind,
        }
    }

    /// For a timeline: what begins, and what ends it. `who` names the pods.
    pub(super) fn mark(self, who: &str, is_plural: bool) -> [String; 2] {
        let of_pods = |fault: [&str; 2], repair: [&str; 2]| {
            [fault, repair].map(|verb| format!("{who} {}", verb[usize::from(is_plural)]))
        };
        let plain = match self.event {
            Event::Crash { .. } => return of_pods(["crashes", "crash"], ["restarts", "restart"]),
            Event::Death { .. } | Event::NodeOutage => {
                return of_pods(["goes down", "go down"], ["is back", "are back"]);
            }
            Event::NodeLoss => return of_pods(["is lost", "are lost"], ["is replaced", "are replaced"]),
            Event::Hang { .. } => return of_pods(["hangs"; 2], ["resumes"; 2]),
            Event::Reclaim { .. } => return of_pods(["stops"; 2], ["starts"; 2]),
            Event::Cut { .. } => return of_pods(["is cut off"; 2], ["can be reached again"; 2]),
            Event::Upgrade => ["the upgrade begins", ""],
            Event::Drain => ["the drain begins", ""],
            Event::Scale { .. } => ["you scale", ""],
            Event::ZoneOutage => ["the zone goes down", "the zone is back"],
            Event::FullDisk => ["the disk is full", "you free space"],
            Event::ObjectStoreOutage | Event::RingStoreOutage { .. } => {
                ["the store goes down", "the store is back"]
            }
            Event::GatewayLoss => ["the node is lost", "a new gateway is up"],
            Event::BlockedGossip { .. } => ["the port is blocked", "the port opens"],
        };
        plain.map(str::to_owned)
    }
}

/// What follows "if", for several in a row.
pub fn describe_all(incidents: &[Incident], shape: ClusterShape) -> String {
    let mut text = String::new();
    for (index, incident) in incidents.iter().enumerate() {
        match (index, incident.after_secs) {
            (0, _) => {}
            (_, 0) => text += ", and at the same time ",
            (_, secs) => text += &format!(", and {} later ", spell_length(secs)),
        }
        text += &incident.describe(shape);
    }
    text
}
