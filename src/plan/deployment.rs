//! The cluster that a file deploys.

use super::PlanError;
use super::tolerance::{Exact, Member};
use crate::base::text::plain_plural;
use crate::cluster::endpoints::ring::RingPage;
use crate::doctor::config;
use crate::doctor::config::{
    ConfigError, EffectiveValue, Examined, Finding, Flavour, Migration, Mode, Origin, Severity, Updates,
    Value,
};
use crate::dskit::ring::{InstanceDesc, RingConfig, ShownState};
use crate::sim::{Group, Options, Target};

pub(super) const FACTOR: &str = "ingester.lifecycler.ring.replication_factor";
pub(super) const AWARE: &str = "ingester.lifecycler.ring.zone_awareness_enabled";
pub(super) const TIMEOUT: &str = "ingester.lifecycler.ring.heartbeat_timeout";
pub(super) const PERIOD: &str = "ingester.lifecycler.heartbeat_period";

/// A file, and the cluster that it deploys.
#[derive(Debug, Clone)]
pub(super) struct Deployed {
    pub(super) name: String,
    pub(super) text: String,
    pub(super) examined: Examined,
    /// The cluster's settings, with all groups of pods.
    pub(super) options: Options,
    /// Whether the file says how many ingesters there are.
    pub(super) is_counted: bool,
}

/// Examines a text as values of this release of the chart, unless it names another.
pub(super) fn examined(text: &str, release: Option<&str>) -> Result<Examined, ConfigError> {
    let marked = release.map(|release| format!("{text}\n# helm.sh/chart: loki-{release}\n"));
    marked.and_then(|marked| config::examine(&marked).ok()).map_or_else(|| config::examine(text), Ok)
}

impl Deployed {
    /// `ingesters` is how many there are if the file doesn't say.
    pub(super) fn new(
        name: &str,
        text: String,
        examined: Examined,
        ingesters: Option<usize>,
    ) -> Result<Self, PlanError> {
        let mut options = config::scenario(&examined)?.scenario.options;
        let topology = examined.topology.as_ref();
        let is_counted = topology.is_some_and(|topology| topology.ingesters.is_some());
        if topology.is_some_and(|topology| topology.ingesters == Some(0)) {
            options.groups.retain(|group| !group.target.has_ingester());
        }
        if let Some(ingesters) = ingesters.filter(|_| !is_counted) {
            let sets = options.groups.iter().filter(|group| group.target.has_ingester()).count();
            let own = options.groups.iter_mut().filter(|group| group.target.has_ingester());
            own.for_each(|group| group.count = ingesters.div_ceil(sets.max(1)));
        }
        Ok(Self { name: name.to_owned(), text, examined, options, is_counted })
    }

    /// The StatefulSets with ingesters.
    pub(super) fn sets(&self) -> impl Iterator<Item = &Group> {
        self.options.groups.iter().filter(|group| group.target.has_ingester())
    }

    pub(super) fn ingesters(&self) -> usize {
        self.sets().map(|set| set.count).sum()
    }

    /// Whether replicas are spread over zones.
    pub(super) fn is_zoned(&self) -> bool {
        self.options.zone_awareness_enabled && self.sets().any(|set| !set.zones.is_empty())
    }

    /// Whether each zone is a StatefulSet of its own.
    pub(super) fn has_sets_of_zones(&self) -> bool {
        self.examined.topology.as_ref().is_some_and(|topology| topology.has_zones)
    }

    /// Whether both have StatefulSets of the same names.
    pub(super) fn has_sets_of(&self, other: &Self) -> bool {
        self.sets().map(|set| &set.name).eq(other.sets().map(|set| &set.name))
    }

    /// How far the move to zones is, while ingesters without them run as well.
    pub(super) fn migration(&self) -> Option<Migration> {
        self.updates()?.migration
    }

    /// Whether this ingester leaves its entry in the ring when it stops.
    pub(super) fn leaves_entry(&self, member: &Member) -> bool {
        let is_old = self.migration().is_some() && member.zone == "zone-default";
        !self.options.lifecycler.unregister_on_shutdown && !is_old
    }

    pub(super) fn updates(&self) -> Option<&Updates> {
        self.examined.topology.as_ref().map(|topology| &topology.updates)
    }

    /// The chart's name for the pods with ingesters.
    pub(super) fn kind(&self) -> &'static str {
        match self.examined.topology.as_ref().map(|topology| topology.mode) {
            Some(Mode::Distributed) => "ingester",
            Some(Mode::SimpleScalable | Mode::Between) => "write",
            Some(Mode::SingleBinary) | None => "singleBinary",
        }
    }

    /// Whether the ingesters' volumes outlive their pods, as far as known.
    pub(super) fn is_persistent(&self) -> bool {
        self.updates().is_none_or(|updates| updates.persistence.value != Value::Bool(false))
    }

    /// Whether an ingester that stops puts its logs into object storage first.
    pub(super) fn flushes(&self) -> bool {
        self.options.ingester.flush_on_shutdown || !self.options.ingester.wal
    }

    /// Whether an ingester has other tokens after a restart.
    pub(super) fn gets_new_tokens(&self) -> bool {
        let lifecycler = &self.options.lifecycler;
        lifecycler.unregister_on_shutdown && !lifecycler.persist_tokens
    }

    pub(super) fn get(&self, key: &str) -> Option<&EffectiveValue> {
        self.examined.get(key)
    }

    pub(super) fn members(&self) -> Vec<Member> {
        let member = |set: &Group, pod: usize| {
            let zone = set.zones.get(pod % set.zones.len().max(1)).cloned().unwrap_or_default();
            Member::new(format!("{}-{pod}", set.name), zone)
        };
        self.sets().flat_map(|set| (0..set.count).map(move |pod| member(set, pod))).collect()
    }

    /// Its ring with these ingesters.
    pub(super) fn ring(&self, members: &[Member]) -> Exact {
        let config = RingConfig {
            replication_factor: self.options.replication_factor.max(1),
            zone_awareness_enabled: self
                .migration()
                .map_or(self.options.zone_awareness_enabled, |own| own.pushes),
            ..RingConfig::default()
        };
        let (mut members, is_silent) = (members.to_vec(), self.is_silent());
        members.iter_mut().for_each(|member| member.is_healthy &= !is_silent);
        let ring = Exact::new(&members, config, self.options.lifecycler.num_tokens);
        match self.migration() {
            Some(migration) if migration.pushes != migration.queries => ring.queried(migration.queries),
            _ => ring,
        }
    }

    /// Whether every instance counts as dead before its next heartbeat.
    pub(super) fn is_silent(&self) -> bool {
        let lifecycler = &self.options.lifecycler;
        let is_it = |found: &Finding| found.rule == "HEARTBEAT-TIMEOUT" && found.severity == Severity::Act;
        lifecycler.heartbeat_timeout <= lifecycler.heartbeat_period
            && self.examined.findings.iter().any(is_it)
    }

    /// `chart 18.11.0 · Distributed · 6 ingesters in 3 zones`.
    pub(super) fn summary(&self) -> String {
        let mut parts = Vec::new();
        match (self.examined.flavour, self.updates()) {
            (Flavour::Helm, Some(updates)) => {
                let release = &updates.release;
                parts.push(format!("chart {release}{}", if updates.is_named { "" } else { " (assumed)" }));
                parts.extend(self.get("deploymentMode").map(|mode| mode.value.to_string()));
            }
            (flavour, _) => parts.push(flavour.title()),
        }
        let zones = if self.is_zoned() { " in 3 zones" } else { "" };
        parts.push(format!("{}{zones}", plain_plural(self.ingesters(), "ingester")));
        parts.join(" \u{b7} ")
    }
}

/// What decides a value: its line, and how the file or the defaults say it.
pub(super) fn because(value: &EffectiveValue) -> (Option<usize>, String) {
    let EffectiveValue { key, value: own, origin, .. } = value;
    let text = match origin {
        Origin::Given { .. } => format!("{key}: {own}"),
        Origin::Derived { from, .. } if from == "the chart" => format!("{key}: {own}, from the chart"),
        Origin::Derived { from, .. } if last(from) == last(key) => format!("{from}: {own}"),
        Origin::Derived { from, .. } => format!("{key}: {own}, because of {from}"),
        Origin::Default => format!("{key}: {own}, by default"),
    };
    (value.line(), text)
}

fn last(key: &str) -> &str {
    key.rsplit('.').next().unwrap_or(key)
}

/// The ingesters of a ring page.
pub(super) fn members_of(page: &RingPage) -> Vec<Member> {
    let member = |(id, instance): &(std::sync::Arc<str>, InstanceDesc)| {
        let is_healthy = page.shown_state(id) == ShownState::ACTIVE;
        Member::known(id.to_string(), instance.zone.to_string(), instance.tokens.clone(), is_healthy)
    };
    page.desc.ingesters.as_slice().iter().map(member).collect()
}

/// The same ring with another number of ingesters in each StatefulSet, the last ones first to go.
pub(super) fn resized(members: &[Member], from: usize, to: usize) -> Vec<Member> {
    let set = |name: &str| name.rsplit_once('-').map_or_else(|| name.to_owned(), |(set, _)| set.to_owned());
    let mut sets = std::collections::BTreeMap::<String, Vec<&Member>>::new();
    members.iter().for_each(|member| sets.entry(set(&member.name)).or_default().push(member));
    let count = sets.len().max(1);
    let mut resized = Vec::new();
    for (name, mut own) in sets {
        let number =
            |member: &&Member| member.name.rsplit('-').next().and_then(|last| last.parse::<usize>().ok());
        own.sort_by_key(number);
        let wanted = (own.len() + to / count).saturating_sub(from / count);
        resized.extend(own.iter().take(wanted).map(|member| (*member).clone()));
        let zone = own.first().map(|member| member.zone.clone()).unwrap_or_default();
        resized.extend((own.len()..wanted).map(|pod| Member::new(format!("{name}-{pod}"), zone.clone())));
    }
    resized
}

/// The other pods that clients need, one of each kind. More would only make a run slower.
pub(super) fn company(side: &Deployed) -> Vec<Group> {
    let takes = |group: &&Group| matches!(group.target, Target::Distributor | Target::Querier | Target::Read);
    // While ingesters move to zones, distributors know of them before queriers do.
    let knows_zones = |group: &Group| {
        let moving = side.migration()?;
        Some(if group.target == Target::Distributor { moving.pushes } else { moving.queries })
    };
    let one = |group: &Group| Group {
        count: 1,
        zones: Vec::new(),
        zone_awareness_enabled: knows_zones(group),
        ..group.clone()
    };
    side.options.groups.iter().filter(takes).map(one).collect()
}
