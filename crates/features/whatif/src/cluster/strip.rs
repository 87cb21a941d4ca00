//! The strip of facts above an answer: each with its value, and where that came from.

use maud::{Markup, html};
use ringside_change::assumptions::list_unknown;
use ringside_cluster::facts::{ClusterFacts, Fact, InstallMethod, Named, Storage};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::text::capitalize;
use ringside_simulator::setup::tab_cluster::{ClusterSource, TabCluster};
use ringside_simulator::setup::trial::read_facts;
use serde_json::{Map, Value};

use super::carry::decode;
use super::examples::{EXAMPLES, Example};
use super::open::describe_setting;
use crate::WhatIfQuery;

#[derive(Debug)]
pub struct StripFact {
    pub label: &'static str,
    /// The first one names the fact.
    pub settings: &'static [&'static str],
    pub meaning: &'static str,
}

pub const STRIP_FACTS: [StripFact; 8] = [
    StripFact {
        label: "Mode",
        settings: &["mode"],
        meaning: "The chart’s deploymentMode. Only Distributed mode has zones.",
    },
    StripFact {
        label: "Ingesters",
        settings: &["ingesters", "zones", "how"],
        meaning: "The pods that hold recent logs: single binaries, write pods or ingesters.",
    },
    StripFact {
        label: "Replication factor",
        settings: &["replication_factor"],
        meaning: "How many ingesters get a copy of each line. A push needs more than half of them.",
    },
    StripFact {
        label: "Chunks go to",
        settings: &["storage"],
        meaning: "Where an ingester flushes older logs: a bucket such as S3, or a folder on its own disk.",
    },
    StripFact {
        label: "Volumes",
        settings: &["volumes"],
        meaning: "A volume keeps the pod’s disk when the pod is replaced. That disk has the write-ahead log (WAL), with the recent lines.",
    },
    StripFact {
        label: "Flush on shutdown",
        settings: &["flush_on_shutdown"],
        meaning: "Whether a stopping ingester first stores its recent lines. Loki’s /config shows it as flush_on_shutdown.",
    },
    StripFact {
        label: "Requests go to",
        settings: &["unready_pods"],
        meaning: "A Service with publishNotReadyAddresses also sends requests to pods that aren’t Ready.",
    },
    StripFact {
        label: "Installed with",
        settings: &["chart", "platform"],
        meaning: "The steps for a change name the keys of Grafana’s chart, the community chart from 18.10 on, a retired chart, or Compose. Your choice changes no other fact on this page.",
    },
];

/// From the least to the most worth knowing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Source {
    Assumed,
    Default,
    Example,
    Given,
    Values,
    Answer,
    Changed,
    Unknown,
}

impl Source {
    fn render(self) -> Markup {
        let (class, words) = match self {
            Self::Assumed => ("hollow", "assumed"),
            Self::Default => ("hollow", "by default"),
            Self::Example => ("hollow", "example"),
            Self::Given => ("solid", "as given"),
            Self::Values => ("solid", "in your files"),
            Self::Answer => ("solid", "your answer"),
            Self::Changed => ("solid", "you changed it"),
            Self::Unknown => ("unknown", "not known"),
        };
        html! { small class=(class) { (words) } }
    }
}

fn is_open(cluster: &ClusterFacts, name: &str) -> bool {
    list_unknown(cluster).iter().any(|(other, _)| *other == name)
}

fn is_unknown(query: &WhatIfQuery, name: &str) -> bool {
    query.text_value(name) == "unknown" || is_open(&query.cluster, name)
}

pub(crate) fn describe_value(query: &WhatIfQuery, name: &str) -> String {
    capitalize(&name_value(query, name))
}

/// For the middle of a sentence.
pub(crate) fn name_value(query: &WhatIfQuery, name: &str) -> String {
    let shape = query.shape().deployed();
    let words = match (name, query.text_value(name)) {
        ("storage", "unknown") if shape.ingesters > 1 => "an object store",
        ("chart", _) if shape.platform == InstallMethod::Compose => "Compose",
        ("chart", _) if shape.platform == InstallMethod::Manifests => "manifests",
        ("chart", _) if shape.platform == InstallMethod::Process => "a configuration",
        ("chart", "unknown") => "Helm",
        ("unready_pods", _) if !shape.platform.is_kubernetes() => "Loki’s port",
        _ if is_unknown(query, name) => "unknown",
        ("ingesters", _) if shape.zones > 1 => &format!("{} in {} zones", shape.ingesters, shape.zones),
        ("mode", _) => shape.mode().name(),
        ("storage", "object-store") => "an object store",
        ("storage", "filesystem") if !shape.platform.is_kubernetes() => "a local folder",
        ("storage", "empty-dir") if !shape.platform.is_kubernetes() => "a folder that isn’t kept",
        ("storage", "filesystem") => "the pod’s disk",
        ("storage", "own-volume") => "their own volume",
        ("storage", _) => "an emptyDir",
        ("unready_pods", "on") => "all pods",
        ("unready_pods", _) => "Ready pods",
        ("chart", "grafana") => "Grafana’s chart",
        ("chart", "community") => "community chart",
        ("chart", "retired") => "a retired chart",
        ("chart", "older-community") => "community, before 18.10",
        (_, value) => value,
    };
    words.replace('-', " ")
}

/// All facts in one line.
pub(crate) fn describe_facts(query: &WhatIfQuery) -> String {
    STRIP_FACTS.map(|fact| format!("{}: {}", fact.label, describe_value(query, fact.settings[0]))).join(" · ")
}

/// The content of the strip's elements, by ID. `tab` is `None` if the page shows an example of its own.
pub(crate) fn render_strip(
    query: &WhatIfQuery,
    tab: Option<&TabCluster>,
    answered: &[&str],
) -> Map<String, Value> {
    let base = tab.map_or_else(|| query.cluster.clone(), TabCluster::base_facts);
    let origin = match tab.map(TabCluster::source) {
        Some(ClusterSource::Files) => Source::Values,
        Some(ClusterSource::Link | ClusterSource::Form | ClusterSource::Simulate) => Source::Given,
        Some(ClusterSource::Sample | ClusterSource::Example) | None => Source::Example,
    };
    let is_changed = |name: &str| tab.is_some_and(|tab| tab.is_changed(name));
    let source_of = |name: &&str| {
        let (_, current) = query.setting(name)?;
        Some(match base.get(name) {
            _ if is_changed(name) => Source::Changed,
            // Only Distributed mode has zones.
            _ if *name == "mode"
                && is_changed("zones")
                && query.shape().mode() != ClusterShape::settle(&base).mode() =>
            {
                Source::Changed
            }
            _ if matches!(*name, "chart" | "unready_pods")
                && query.shape().platform != InstallMethod::Helm =>
            {
                origin
            }
            _ if (*name, current) == ("chart", "unknown") => Source::Assumed,
            _ if (*name, current) == ("storage", "unknown") && query.number_value("ingesters") > 1 => {
                Source::Assumed
            }
            _ if is_unknown(query, name) => Source::Unknown,
            fact if fact.assumed() != query.cluster.get(name).assumed() => Source::Assumed,
            Fact::Default(_) => Source::Default,
            _ if answered.contains(name) => Source::Answer,
            _ => origin,
        })
    };

    let mut html = Map::new();
    // The facts of a comparison are those after the change.
    let after = query.is_comparison().then(|| query.to_survival("after_"));
    if after.is_some() {
        let address = format!("survives.html?{}", query.to_survival("").to_query_string());
        let link = html! { a href=(address) { "See what you have today" } };
        html.insert("edit-now".into(), link.0.into());
    }
    for StripFact { settings, .. } in STRIP_FACTS {
        // The strip doesn't show the update strategy, so an unknown one casts no doubt on the number that it does show.
        let counts = |name: &str, source: Source| {
            source == Source::Changed || source == Source::Unknown && name != "how"
        };
        let further =
            settings[1..].iter().filter_map(|name| source_of(name).filter(|source| counts(name, *source)));
        let source = further.chain(source_of(&settings[0])).max().unwrap_or(origin);
        let shown = after.as_ref().unwrap_or(query);
        let differs = settings.iter().any(|name| shown.text_value(name) != query.text_value(name))
            || describe_value(shown, settings[0]) != describe_value(query, settings[0]);
        let source = if differs { Source::Changed } else { source };
        let content = html! { strong { (describe_value(shown, settings[0])) } (source.render()) };
        html.insert(format!("fact-{}", settings[0]), content.0.into());
        let questions = list_questions_about(query.shape(), settings[0]);
        let links = html! { @for (name, title) in questions { a href={ (name) ".html" } { (title) } } };
        html.insert(format!("about-{}", settings[0]), links.0.into());
    }

    let shape = query.shape();
    let carried = tab.map_or(shape, |tab| ClusterShape::settle(&tab.facts()));
    let has_substitutes = shape.ingesters != carried.ingesters
        || shape.replication_factor != carried.replication_factor
        || shape.zones > 1 && shape.zones != carried.zones;
    let source = if has_substitutes {
        Source::Assumed
    } else if query.trial.is_empty() {
        origin
    } else {
        Source::Changed
    };
    let summary = html! {
        strong {
            (describe_setting("ingesters", query.text_value("ingesters")))
            @if shape.zones > 1 { " in " (shape.zones) " zones" }
            ", factor " (shape.replication_factor)
        }
        (source.render())
    };
    let choices = html! {
        @for Example { title, page, settings } in EXAMPLES {
            @let address = if after.is_some() { format!("compare.html?{settings}") } else { format!("{page}.html?example") };
            @let is_current = origin == Source::Example && read_facts(&decode(settings)).as_ref() == Some(&base);
            a href=(address) aria-current=[is_current.then_some("true")] { (title) }
        }
    };
    for (id, content) in [("fact-cluster", summary), ("examples", choices)] {
        html.insert(id.into(), content.0.into());
    }
    html
}

/// The names and titles of the questions that say more about a fact.
fn list_questions_about(shape: ClusterShape, setting: &str) -> Vec<(&'static str, &'static str)> {
    /// Gossip reaches fewer pods at once.
    const MANY_PODS: usize = 30;

    let can_grow = shape.storage() == Storage::ObjectStore;
    let questions = [
        ("ingesters", can_grow, "add-ingesters", "What if I add ingesters?"),
        ("ingesters", shape.ingesters > shape.replica_count(), "hot-stream", "Why is the load uneven?"),
        ("ingesters", shape.ingesters >= MANY_PODS, "size", "How fast is gossip among many pods?"),
        ("replication_factor", shape.ingesters > 1, "replication-factor", "Which factor is best?"),
    ];
    let applying = questions.into_iter().filter(|(fact, applies, ..)| *fact == setting && *applies);
    applying.map(|(_, _, name, title)| (name, title)).collect()
}
