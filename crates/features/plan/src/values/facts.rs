//! What the chart's values do, as observed by rendering its releases. `cargo dev chart-facts` writes the table;
//! docs/dev/extending.md says how.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use ringside_cluster::version::Version;
use ringside_engine::sim::Target;
use serde::{Deserialize, Serialize};

/// Stands for the keys of a section that the chart's values.yaml doesn't list.
pub(crate) const OTHER_KEYS: &str = "*";
/// The keys that turn the section that holds them on or off.
pub(crate) const SWITCHES: [&str; 2] = ["enabled", "volumeClaimsEnabled"];
/// The sections that let an autoscaler decide the number of pods. The table leaves them out.
pub(crate) const AUTOSCALERS: [&str; 2] = ["autoscaling", "kedaAutoscaling"];
/// The key whose default is the version of Loki that a release deploys.
pub(crate) const IMAGE_TAG_KEY: &str = "loki.image.tag";

/// The parts around Loki, which every mode deploys in the same way. They are only rendered in one.
const SHARED_SECTIONS: [&str; 8] = [
    "chunksCache",
    "gateway",
    "ingress",
    "lokiCanary",
    "memcached",
    "memcachedExporter",
    "monitoring",
    "resultsCache",
];

/// The ways to deploy Loki that have facts of their own.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Layout {
    Monolithic,
    SimpleScalable,
    /// With the ingesters in zones, as by default.
    Distributed,
    DistributedWithoutZones,
}

impl Layout {
    /// The layout that has the facts about `key`.
    pub(crate) fn for_key(self, key: &str) -> Self {
        match (self, key.split('.').next().unwrap_or(key)) {
            (_, section) if SHARED_SECTIONS.contains(&section) => Self::SimpleScalable,
            // Zones only matter to the ingesters' own section.
            (Self::DistributedWithoutZones, section) if section != "ingester" => Self::Distributed,
            _ => self,
        }
    }
}

/// What a change does to a running cluster, from the weakest effect to the strongest.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Effect {
    /// No pod restarts.
    Nothing,
    /// Only pods that don't run Loki restart, such as caches.
    OtherPods,
    /// At most these restart. Rendering never gives this.
    MayRestart(BTreeSet<Target>),
    Restarts(BTreeSet<Target>),
    /// All pods of Loki restart.
    RestartsAll,
    /// It depends on the value or on other keys, or it may do harm that only manifests show.
    Unclear,
    /// An immutable field changes in these StatefulSets of a release that is called `loki`.
    Refused(BTreeSet<String>),
}

impl Effect {
    pub(crate) fn may_restart(&self, target: Target) -> bool {
        matches!(self, Self::MayRestart(targets) | Self::Restarts(targets) if targets.contains(&target))
            || *self == Self::RestartsAll
    }

    /// The effect of making both changes.
    pub(crate) fn union(self, other: Self) -> Self {
        match (self, other) {
            (Self::Restarts(first), Self::Restarts(second)) => Self::Restarts(&first | &second),
            (Self::Refused(first), Self::Refused(second)) => Self::Refused(&first | &second),
            (first, second) => first.max(second),
        }
    }
}

/// Something that holds from the first release up to and including the second.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Span<T>(pub(crate) Version, pub(crate) Version, pub(crate) T);

pub(crate) type SpansByKey<T> = BTreeMap<String, Vec<Span<T>>>;

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ChartFacts {
    /// The releases that were rendered.
    pub(crate) releases: BTreeSet<Version>,
    /// The releases that refuse values in a way that the one before didn't.
    pub(crate) new_checks: BTreeSet<Version>,
    /// The top-level keys that any release lists, names in a template or gives to a subchart.
    pub(crate) sections: BTreeSet<String>,
    /// The effect of upgrading to a release from the one before, with the same values and image.
    pub(crate) upgrades: BTreeMap<Layout, Vec<Span<Effect>>>,
    /// The effect of changing a key or anything below it, while the sections around it are switched on.
    pub(crate) effects: BTreeMap<Layout, SpansByKey<Effect>>,
    /// The default of each key in `effects` that has a short scalar as its default.
    pub(crate) defaults: SpansByKey<String>,
}

pub(crate) static FACTS: LazyLock<ChartFacts> =
    LazyLock::new(|| serde_json::from_str(include_str!("facts.json")).expect("facts.json is valid"));

fn value_at<T>(spans: &[Span<T>], release: Version) -> Option<&T> {
    spans.iter().find(|Span(first, last, _)| (*first..=*last).contains(&release)).map(|span| &span.2)
}

/// `key`, and then each section around it, innermost first.
pub(crate) fn key_and_sections(key: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(Some(key), |key| Some(key.rsplit_once('.')?.0))
}

impl ChartFacts {
    /// The effect of changing `key`, and the key of the table that it is recorded for.
    pub(crate) fn effect(&self, layout: Layout, release: Version, key: &str) -> Option<(&str, &Effect)> {
        let effects = self.effects.get(&layout.for_key(key)).filter(|_| self.releases.contains(&release))?;
        let recorded = |key: &str| {
            let (key, spans) = effects.get_key_value(key)?;
            Some((key.as_str(), value_at(spans, release)?))
        };
        let within =
            |section: &str| recorded(section).or_else(|| recorded(&format!("{section}.{OTHER_KEYS}")));
        recorded(key).or_else(|| key_and_sections(key).skip(1).find_map(within))
    }

    /// The keys that have facts in a layout.
    pub(crate) fn keys(&self, layout: Layout) -> impl Iterator<Item = &str> {
        let keys =
            self.effects.iter().flat_map(|(owner, effects)| effects.keys().map(move |key| (owner, key)));
        keys.filter(move |(owner, key)| layout.for_key(key) == **owner).map(|(_, key)| key.as_str())
    }

    /// The releases from which changing `key` may have another effect than before.
    pub(crate) fn turning_points(&self, layout: Layout, key: &str) -> Vec<Version> {
        let effects = self.effects.get(&layout.for_key(key));
        let spans = key_and_sections(key).filter_map(|key| effects?.get(key)).flatten();
        spans.map(|Span(first, ..)| *first).collect()
    }

    pub(crate) fn default_value(&self, release: Version, key: &str) -> Option<&str> {
        value_at(self.defaults.get(key)?, release).map(String::as_str)
    }

    /// The effect of each release after `from`, up to `to`. `None` unless both were rendered, in this order.
    pub(crate) fn upgrade_steps(&self, layout: Layout, from: Version, to: Version) -> Option<Vec<&Effect>> {
        let is_rendered = from < to && self.releases.contains(&from) && self.releases.contains(&to);
        let spans = self.upgrades.get(&layout).filter(|_| is_rendered)?;
        self.releases.range(from..=to).skip(1).map(|release| value_at(spans, *release)).collect()
    }
}
