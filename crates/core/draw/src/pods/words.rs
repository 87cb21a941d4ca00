//! The labels of the Pods view, and its text alternative.

use ringside_engine::base::text::{is_or_are, plural};
use ringside_engine::base::time::DurationStyle;
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::sim::{ObjectStoreFault, StoreKind, Target};

use super::picture::{
    Area, Mark, PodCard, PodStatus, PodsPicture, Quorum, Remark, Request, RequestKind, RequestOutcome,
    RingUse, Tile, Workload,
};
use super::unit::Unit;
use crate::palette::Role;

impl PodsPicture {
    /// What becomes of the requests, and what would fail next.
    pub fn caption(&self) -> String {
        let unit = self.unit;
        let area = match &self.areas[..] {
            [] => return format!("There are no {unit}s."),
            [area] => area,
            _ => return format!("Each group of {unit}s routes requests by its own ring."),
        };
        let mut sentences: Vec<_> = area
            .requests
            .iter()
            .map(|request| format!("The {} {}.", request.kind.name(), request.verb()))
            .collect();
        match area.requests.iter().filter(|request| request.has_no_spare()).collect::<Vec<_>>()[..] {
            [] => {}
            [request] => sentences.push(format!("Losing an ingester can break the {}.", request.kind.name())),
            _ => sentences.push("Losing an ingester can break both.".into()),
        }
        sentences.join(" ")
    }

    /// Everything but the single cards.
    pub fn describe(&self) -> String {
        let mut sentences = Vec::from_iter(self.ring_store_labels().map(|labels| labels.join(". ")));
        for (index, area) in self.areas.iter().enumerate() {
            if index > 0 {
                sentences.push(format!("{}.", area.separation()));
            }
            for workload in &area.workloads {
                let Workload { name, ready_count, pod_count, .. } = workload;
                let [role, _] = workload.roles(self.ring_store, self.unit);
                sentences.push(match workload.ring_use {
                    RingUse::EntryOnly => format!("{name}: {pod_count}. {role}"),
                    _ => format!("{name}: {ready_count} of {pod_count} Ready. {role}"),
                });
            }
            let [summary, _] = area.summaries(self.ring_store, self.unit);
            sentences.push(summary);
            sentences.extend(area.requests.iter().map(|request| request.describe(area, self)));
        }
        sentences.extend(self.omission());
        sentences.extend(self.describe_absent_gateways());
        if self.object_store != Some(ObjectStoreFault::Nothing) {
            sentences.push(format!("{}.", self.storage_label()));
        }
        sentences.join(" ")
    }

    /// Why a request needs as many answers as it does, in a long and a short wording.
    pub(super) fn quorum_rules(&self) -> [String; 2] {
        let factor = self.replication_factor;
        let short = format!("Replication factor {factor}");
        [
            format!(
                "{short}: a push goes to {}, chosen by its labels. A query asks all.",
                plural(factor as u64, "ingester")
            ),
            short,
        ]
    }

    pub(super) fn omission(&self) -> Option<String> {
        if self.omitted_pod_count > 0 {
            return Some(format!("Not shown: {} in other groups.", self.unit.count(self.omitted_pod_count)));
        }
        self.areas
            .iter()
            .all(|area| area.requests.is_empty())
            .then(|| format!("No {} here takes pushes or queries.", self.unit))
    }

    /// `None` if the ring lives in the pods.
    pub(super) fn ring_store_labels(&self) -> Option<[String; 2]> {
        let name = match self.ring_store {
            StoreKind::Consul => "Consul",
            StoreKind::Etcd => "etcd",
            StoreKind::Memberlist | StoreKind::Inmemory => return None,
        };
        Some(if self.is_ring_store_down {
            [format!("{name} is down"), format!("The {}s’ copies get no heartbeats.", self.unit)]
        } else {
            [name.into(), "The ring lives here. No gossip.".into()]
        })
    }

    pub(super) fn storage_label(&self) -> &'static str {
        match self.object_store {
            None => "Each ingester flushes to its own disk",
            Some(ObjectStoreFault::Nothing) => "Object store",
            Some(ObjectStoreFault::Writes) => "Object store refuses writes",
            Some(ObjectStoreFault::Everything) => "Object store is down",
        }
    }
}

impl Area {
    pub(super) fn separation(&self) -> &'static str {
        if self.is_cut_off { "The network is cut" } else { "No gossip between them" }
    }

    /// A long and a short wording.
    pub(super) fn summaries(&self, store: StoreKind, unit: Unit) -> [String; 2] {
        let count = unit.count(self.member_count);
        let agreement = match self.copies_agree {
            Some(true) => ", and these copies agree",
            Some(false) => ", and these copies differ",
            None => "",
        };
        let (lead, rest) = match (store, self.member_count) {
            (StoreKind::Consul | StoreKind::Etcd, _) => {
                return [agreement, ""].map(|end| format!("The {unit}s cache the ring{end}."));
            }
            (StoreKind::Inmemory, _) => {
                ("No gossip.".into(), format!(" The ring is only in this {unit}’s memory."))
            }
            (_, 0) => (format!("No {unit} gossips."), String::new()),
            (_, 1) => (format!("{count}, alone."), format!(" It shares its ring with no other {unit}.")),
            _ => (format!("{count} gossip."), format!(" Each has its own copy of the ring{agreement}.")),
        };
        [format!("{lead}{rest}"), lead]
    }
}

impl Workload {
    /// A long and a short wording.
    pub(super) fn roles(&self, store: StoreKind, unit: Unit) -> [&'static str; 2] {
        match (self.ring_use, self.target) {
            (RingUse::Member, Target::All) if unit == Unit::Container => {
                ["In the ring. Each container does every job.", "In the ring"]
            }
            (RingUse::Member, Target::All) => ["In the ring. Each pod does every job.", "In the ring"],
            (RingUse::Member, _) => ["In the ring. Their ingesters keep recent logs.", "In the ring"],
            (RingUse::Reader, Target::Backend) => [
                "They schedule queries, serve the index and compact it. Only their rulers read this ring.",
                "Only reading the ring",
            ],
            (RingUse::Reader, _) => {
                ["Only reading the ring, to find the ingesters.", "Only reading the ring"]
            }
            (RingUse::Bystander, _) if store == StoreKind::Memberlist => {
                ["Only gossiping. They never use this ring.", "Only gossiping"]
            }
            (RingUse::Bystander, _) => ["They never use this ring.", "Not using this ring"],
            (RingUse::EntryOnly, _) if unit == Unit::Container => {
                ["In this ring, without a container here.", "Still in this ring"]
            }
            (RingUse::EntryOnly, _) => ["In this ring, without a pod here.", "Still in this ring"],
        }
    }
}

pub(super) fn summarize_statuses(tile: &Tile) -> String {
    let total = tile.cards().count();
    let Some(first) = tile.cards().next() else { return String::new() };
    let is_alike =
        |card: &PodCard| std::mem::discriminant(&card.status) == std::mem::discriminant(&first.status);
    match tile.cards().filter(|card| card.is_troubled()).count() {
        0 => "all Ready".into(),
        _ if first.status != PodStatus::Ready && tile.cards().all(is_alike) => first.status.label().into(),
        troubled => format!("{}/{total} healthy", total - troubled),
    }
}

impl PodCard {
    /// Its name for screen readers. It has no age, which would be announced again every second.
    pub fn describe(&self) -> String {
        let mut parts = vec![self.name.to_string(), self.status.label().into()];
        match self.ring_use {
            RingUse::Member | RingUse::EntryOnly => parts.push(self.entry_label()),
            _ if !self.status.is_running() => {}
            RingUse::Reader => parts.push("only reads the ring".into()),
            RingUse::Bystander => parts.push("doesn’t use the ring".into()),
        }
        for (kind, mark) in RequestKind::ALL.into_iter().zip(self.marks) {
            parts.extend(mark.map(|mark| format!("{}: {}", kind.name(), mark.label())));
        }
        parts.join(", ")
    }

    pub(super) fn entry_label(&self) -> String {
        match self.entry {
            None => "no entry in the ring".into(),
            Some(state @ DisplayedState::Stated(_)) if !self.status.is_running() => {
                format!("still {}", state.name())
            }
            Some(state) => format!("ingester {}", state.name()),
        }
    }
}

impl PodStatus {
    pub fn label(self) -> &'static str {
        match self {
            Self::Ready => "Ready",
            Self::NotReady => "Not Ready",
            Self::Terminating => "Terminating",
            Self::Paused => "Paused",
            Self::Slow => "Slow",
            Self::DiskFull => "Disk full",
            Self::NotStarted => "Not started",
            Self::Stopped => "Stopped",
            Self::Killed { .. } => "Killed",
            Self::Crashed { .. } => "Crashed",
            Self::CrashLoop => "Keeps crashing",
            Self::Elsewhere => "Elsewhere",
            Self::Gone => "Gone",
        }
    }

    pub(super) fn label_with_age(self) -> String {
        match self {
            Self::Killed { ago } | Self::Crashed { ago } if !ago.is_zero() => {
                format!("{} {} ago", self.label(), DurationStyle::Short.format(ago))
            }
            _ => self.label().into(),
        }
    }
}

impl Mark {
    pub(super) fn label(self) -> &'static str {
        match self {
            Self::NotAsked => "not asked",
            Self::Answered => "answered",
            Self::NotAwaited => "answered late",
            Self::Failed => "failed",
        }
    }
}

impl RequestKind {
    pub fn name(self) -> &'static str {
        if self == Self::Push { "push" } else { "query" }
    }

    pub(super) fn receiver(self) -> &'static str {
        if self == Self::Push { "distributor" } else { "querier" }
    }
}

impl Request {
    /// The response, and then the reasons for it.
    pub(super) fn lines(&self, picture: &PodsPicture) -> Vec<(String, Role)> {
        let (success, verb) = match self.kind {
            RequestKind::Push => ("204 accepted", "confirmed"),
            RequestKind::Query => ("200 OK", "answered"),
        };
        let note = |text: String| (text, Role::InkSoft);
        let failure = |response: &str, reason: &str| vec![(response.into(), Role::Bad), note(reason.into())];
        let count = |Quorum { available, total, counts_zones, .. }, verb| {
            // The margin beside the columns is too narrow for more.
            let of = if total < 100 { " of " } else { "/" };
            format!("{available}{of}{total} {}", if counts_zones { "zones" } else { verb })
        };
        let need = |Quorum { needed, .. }, word| note(format!("{needed} {} {word}", is_or_are(needed)));
        let error = |quorum, verb| {
            let response = match self.remark {
                Some(Remark::Retried) => ("Retrying".into(), Role::Warn),
                _ => ("500 error".into(), Role::Bad),
            };
            vec![response, note(count(quorum, verb)), need(quorum, "needed")]
        };
        match self.outcome {
            RequestOutcome::Succeeded(quorum) => {
                let mut lines =
                    vec![(success.into(), Role::Ink), note(count(quorum, verb)), need(quorum, "enough")];
                if self.took.as_secs() > 0 {
                    lines[2] = (format!("took {}", DurationStyle::Short.format(self.took)), Role::Warn);
                }
                match self.remark {
                    Some(Remark::LacksLines) => lines[2] = ("lacks some logs".into(), Role::Warn),
                    Some(Remark::NotSimulated) => lines[0] = ("May fail".into(), Role::Warn),
                    Some(Remark::Retried) | None => {}
                }
                if self.kind == RequestKind::Query
                    && picture.object_store == Some(ObjectStoreFault::Everything)
                {
                    lines[2] = ("lacks older logs".into(), Role::Warn);
                }
                if self.has_no_spare() {
                    lines.push(("no spare".into(), Role::Warn));
                }
                lines
            }
            RequestOutcome::Failed(quorum) => error(quorum, verb),
            RequestOutcome::Rejected(Quorum { total: 0, .. }) => failure("500 error", "the ring is empty"),
            RequestOutcome::Rejected(quorum) => error(quorum, "healthy"),
            RequestOutcome::NoGateway => failure("No response", "no gateway is up"),
            RequestOutcome::NoScheduler => failure("No response", "no scheduler is up"),
            RequestOutcome::NoResponse => failure("No response", &format!("from the {}", picture.unit)),
            RequestOutcome::NoReceiver => {
                failure("No response", &format!("no {} is up", self.kind.receiver()))
            }
        }
    }

    /// The same without a status code, and without the quorum while every ingester answers.
    pub(super) fn plain_lines(&self, picture: &PodsPicture) -> Vec<(String, Role)> {
        let mut lines = self.lines(picture);
        match (self.outcome, self.remark) {
            (_, Some(Remark::NotSimulated | Remark::Retried)) => {}
            (RequestOutcome::Succeeded(quorum), _) => {
                lines[0].0 = if self.kind == RequestKind::Push { "Accepted" } else { "Answered" }.into();
                let is_unremarkable = quorum.available == quorum.total && lines[2].1 == Role::InkSoft;
                lines.truncate(if is_unremarkable { 2 } else { 3 });
            }
            (RequestOutcome::Failed(_) | RequestOutcome::Rejected(_), _) => lines[0].0 = "Refused".into(),
            _ => {}
        }
        lines
    }

    fn verb(&self) -> &'static str {
        if matches!(self.outcome, RequestOutcome::Succeeded(_)) { "succeeds" } else { "fails" }
    }

    fn describe(&self, area: &Area, picture: &PodsPicture) -> String {
        let receiver = self.via.and_then(|via| area.cards().find(|card| card.pod == Some(via)));
        let way = receiver.map(|card| format!(" through {}", card.name)).unwrap_or_default();
        let verb = self.verb();
        let reasons: Vec<_> = self.lines(picture).into_iter().skip(1).map(|(text, _)| text).collect();
        format!("A {}{way} {verb} ({}).", self.kind.name(), reasons.join("; "))
    }
}
