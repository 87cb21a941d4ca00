//! Words what a query's cluster leaves open, and what was taken from defaults.

use maud::{Markup, html};
use ringside_change::assumptions::list_unknown;
use ringside_change::judge::Prognosis;
pub(crate) use ringside_change::words::describe_setting;
use ringside_cluster::facts::tuning::{Tunable, Tuned};
use ringside_cluster::facts::{
    ChunkStore, ClusterFacts, Fact, FindingWords, InstallMethod, LeftoverKind, LineHarm, Named, Newer,
    Outline, ReleaseTool, Storage, UNREAD_VALUES,
};
use ringside_cluster::shape::ClusterShape;
use ringside_cluster::shape::omissions::{
    LonePods, describe_claims, describe_lone_pods, describe_newer, describe_risks,
};
use ringside_engine::base::text::{capitalize, format_list, join_sentences};
use ringside_simulator::setup::trial::name_trial;
use serde::Serialize;

use crate::questions::restart::RESTART;
use crate::{WhatIfQuery, notes};

/// It is no setting of a cluster: the reader's values are read again for that chart.
pub const CHART_VERSION: &str = "chart_version";

const UNREAD: &str =
    "Some of this release’s values weren’t read. Do they change the ingesters, their volumes or the storage?";

/// An unknown setting that changes the answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct OpenQuestion {
    pub setting: &'static str,
    pub text: String,
    pub outcomes: Vec<Outcome>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Outcome {
    pub value: String,
    pub text: String,
}

/// Outside Kubernetes there is no emptyDir, and a folder in /tmp is "filesystem storage" too.
pub(crate) fn describe_choice(name: &str, value: &str, shape: ClusterShape) -> String {
    match Storage::named(value).map(|storage| storage.chunks(shape.has_volumes())) {
        _ if name != "storage" || shape.platform.is_kubernetes() => describe_setting(name, value),
        Some(ChunkStore::OnVolume) => "chunks in a folder that is kept".into(),
        Some(ChunkStore::Ephemeral) => "chunks in a folder that isn’t kept".into(),
        _ => describe_setting(name, value),
    }
}

/// For example, `the number of zones`.
pub(crate) fn name_setting(name: &str) -> String {
    match name {
        "ingesters" | "zones" => format!("the number of {name}"),
        "unready_pods" => "the Services’ setting for unready pods".into(),
        "pinned" => "the pods’ ties to their nodes".into(),
        "how" => "the update strategy".into(),
        _ => format!("the {}", name.replace('_', " ")),
    }
}

impl OpenQuestion {
    /// People can look that up, unlike the defaults that follow from it.
    pub(crate) fn for_chart_version(tool: ReleaseTool) -> Self {
        let text = format!(
            "Which version of the chart do you run? `{}` shows it under CHART.",
            tool.version_command()
        );
        Self { setting: CHART_VERSION, text, outcomes: Vec::new() }
    }

    /// The buttons for its outcomes, or a field for the chart's version.
    pub(crate) fn render_answers(&self) -> Markup {
        html! {
            p class="row" {
                @if self.setting == CHART_VERSION {
                    input type="text" id="chart-version" placeholder="loki-6.55.0" aria-label="The chart’s version" spellcheck="false";
                    button type="button" name=(CHART_VERSION) { "Use it" }
                }
                @for Outcome { value, text } in &self.outcomes {
                    button type="button" name=(self.setting) value=(value) { (text.trim_end_matches('?')) }
                }
            }
        }
    }
}

pub(crate) fn ask(name: &str, platform: InstallMethod) -> String {
    match name {
        "volumes" if platform == InstallMethod::Process => {
            "Is Loki’s folder kept, on a volume or on the machine’s own disk?".into()
        }
        "ingesters" => "How many ingesters run?".into(),
        "zones" => "Do the ingesters run in zones?".into(),
        "volumes" => "Is the WAL on a persistent volume?".into(),
        "flush_on_shutdown" => "Does Loki flush on shutdown?".into(),
        "unready_pods" => "Where do your Services send requests?".into(),
        "recovery" => "Does Loki’s container have a restart policy?".into(),
        "pinned" => "Are the ingesters tied to their nodes?".into(),
        "storage" if platform == InstallMethod::Process => {
            "Where are the chunks stored? A folder in /tmp often isn’t kept when the machine restarts.".into()
        }
        "storage" => "Where are the chunks stored?".into(),
        _ => format!("What is {}?", name_setting(name)),
    }
}

fn describe_prognosis(name: &str, prognosis: Option<Prognosis>) -> String {
    match prognosis {
        None => "every push fails".into(),
        Some(Prognosis { lines, .. }) if matches!(name, "volumes" | "storage" | "flush_on_shutdown") => {
            format!("a restart {}", lines.predicate())
        }
        Some(Prognosis { lacks_spare: true, .. }) => "no ingester can be lost".into(),
        Some(Prognosis { restart_fails_requests: true, .. }) => "requests fail in every restart".into(),
        Some(_) => "requests survive a restart or a lost ingester".into(),
    }
}

impl WhatIfQuery {
    pub(crate) fn open_questions(&self) -> Vec<OpenQuestion> {
        let to_question = |(name, candidates): &(&'static str, Vec<String>)| {
            let (_, assumed) = self.setting(name)?;
            let prognosis_with = |value: &String| {
                let mut other = self.clone();
                other.set(name, value).ok()?;
                Some((value.clone(), Prognosis::of(other.shape().deployed())))
            };
            let prognoses: Vec<_> = candidates.iter().filter_map(prognosis_with).collect();
            let is_number = assumed.parse::<usize>().is_ok();
            if !is_number && prognoses.windows(2).all(|pair| pair[0].1 == pair[1].1) {
                return None;
            }
            let outcomes = prognoses.into_iter().map(|(value, prognosis)| Outcome {
                text: format!(
                    "With {}, {}.",
                    describe_choice(name, &value, self.shape()),
                    describe_prognosis(name, prognosis)
                ),
                value,
            });
            Some(OpenQuestion {
                setting: name,
                text: format!(
                    "{} Until you say, this answer assumes {}.",
                    ask(name, self.shape().platform),
                    describe_choice(name, assumed, self.shape())
                ),
                outcomes: outcomes.collect(),
            })
        };
        list_unknown(&self.cluster).iter().filter_map(to_question).collect()
    }

    pub(crate) fn release_tool(&self) -> ReleaseTool {
        self.outline.as_deref().map(Outline::tool).unwrap_or_default()
    }

    /// Asks one question at a time, because its answer may settle the others.
    pub(crate) fn render_open_question(&self) -> Markup {
        html! {
            @if self.cluster.main_leftover() == Some(LeftoverKind::Ring) {
                p { "A finding about your files says that the pods may not find each other. Does /ring list all your ingesters?" }
                p class="row" { button type="button" name=(UNREAD_VALUES) { "It lists all of them" } }
            } @else if self.cluster.main_leftover() == Some(LeftoverKind::Base) {
                p { "These values have no schema, so they look like an overlay. Do their base values change the ingesters, their volumes or the storage?" }
                p { "If they may, paste the base values too." }
                p class="row" { button type="button" name=(UNREAD_VALUES) { "They change none of that" } }
            } @else if self.has_unread_values() {
                p { (UNREAD) }
                p { "If they may, paste the output of " code { (self.release_tool().manifests_command()) } "." }
                p class="row" { button type="button" name=(UNREAD_VALUES) { "They change none of that" } }
            } @else if self.is_comparison() && self.depends_on_chart_version("chart") {
                @let question = OpenQuestion::for_chart_version(self.release_tool());
                p { (notes::text(&question.text)) }
                (question.render_answers())
            } @else if let Some(OpenQuestion { setting, text, outcomes }) = self.open_questions().first() {
                p { (text) }
                p { (join_sentences(outcomes.iter().map(|outcome| &*outcome.text))) }
                p class="row" {
                    @for value in outcomes.iter().map(|it| &*it.value).chain(outcomes.is_empty().then(|| self.text_value(setting))) {
                        button type="button" name=(setting) value=(value) { (capitalize(&describe_choice(setting, value, self.shape()))) }
                    }
                }
            }
        }
    }

    /// Whether the reader's files are at hand, and only leave the setting open because they don't name their chart.
    pub(crate) fn depends_on_chart_version(&self, name: &str) -> bool {
        let is_open = |outline: &Outline| outline.open_without_version.iter().any(|open| open == name);
        self.outline.as_deref().is_some_and(is_open) && self.cluster.get(name).known().is_none()
    }

    pub(crate) fn has_unread_values(&self) -> bool {
        !self.cluster.unread.is_empty()
    }

    pub(crate) fn is_default(&self, name: &str) -> bool {
        matches!(self.cluster.get(name), Fact::Default(_)) && self.setting(name).is_some()
    }

    /// What this question takes from defaults, and the caveats that apply to it.
    pub(crate) fn describe_sources(&self) -> String {
        let mut sentences = Vec::new();
        // The table shows each fact with its source, and tries the unknown ones. A finding is its answer.
        if !self.is_survival() {
            if let Some(FindingWords { what, explanation }) = self.stopping_finding() {
                sentences.extend([what, explanation]);
            }

            let questions = self.open_questions();
            let defaults = ClusterFacts::NAMES.iter().copied().filter(|name| self.is_default(name)).collect();
            let mut unasked: Vec<_> = list_unknown(&self.cluster).into_iter().map(|(name, _)| name).collect();
            unasked.retain(|name| questions.iter().all(|question| question.setting != *name));
            for (title, names) in [("By default", defaults), ("Assumed", unasked)] {
                let values: Vec<_> = names.iter().filter_map(|name| self.describe_assumed(name)).collect();
                if !values.is_empty() {
                    sentences.push(format!("{title}: {}.", format_list(&values)));
                }
            }
        }
        sentences.push(self.describe_caveats());
        join_sentences(sentences.iter().map(String::as_str))
    }

    pub(crate) fn describe_assumed(&self, name: &str) -> Option<String> {
        Some(describe_setting(name, &self.cluster.get(name).assumed()?))
    }

    /// What the cluster has, and the answer's numbers leave out.
    pub(crate) fn describe_caveats(&self) -> String {
        let shape = self.shape();
        let mut sentences = Vec::new();
        if self.setting("how").is_some() && shape.is_updated_by_hand {
            sentences.push(
                "With OnDelete, an upgrade restarts no ingester. Wherever they restart here, you delete them one at a time.",
            );
        }
        if self.setting("how").is_some() && self.cluster.has_own_strategy() {
            sentences.push("Your update strategy may stop more pods at once than are simulated here.");
        }
        if !shape.has_wal {
            sentences.push(
                "The WAL is off, so no volume keeps recent lines, and Loki always flushes on shutdown.",
            );
        }
        // One pod often has none. The table and Compare try both.
        let has_own_field = self.is_survival() || self.is_comparison();
        let is_alone = self.number_value("ingesters") == 1;
        if is_alone && !has_own_field && self.cluster.durability.storage() == Fact::ABSENT {
            sentences.push("The chunks are taken to be in an object store.");
        }
        if !self.is_survival() && shape.tuning.get(Tunable::NumTokens) != Tuned::Usual {
            sentences.push(
                "Shares of a random ring are counted with 128 tokens each, and not with your num_tokens.",
            );
        }

        // The table's headline has the other risks.
        let risks = if self.is_survival() {
            join_sentences([
                describe_claims(shape),
                &describe_newer(shape),
                &shape.tuning.describe_omissions(),
            ])
        } else {
            describe_risks(shape)
        };
        let upgrades = self.is_survival() || std::ptr::eq(self.question, &RESTART);
        let lone_pods = if upgrades { LonePods::Replaced } else { LonePods::LeftAlone };
        join_sentences(sentences.into_iter().chain([&*risks, &describe_lone_pods(shape, lone_pods)]))
    }

    /// What stops Loki or its requests.
    pub(crate) fn stopping_finding(&self) -> Option<FindingWords> {
        let linked = &self.cluster.stopped_by.as_ref()?.words;
        Some(self.finding.as_ref().unwrap_or(linked).clone())
    }

    /// Keeps a headline from claiming more than is known. It is often shared alone.
    pub(crate) fn condition(&self) -> String {
        let assumption = self.open_questions().first().map(|OpenQuestion { setting, .. }| {
            format!("assuming {}", describe_choice(setting, self.text_value(setting), self.shape()))
        });
        self.condition_with(assumption)
    }

    /// `assumption` is the guess on which the headline rests. No other condition may hide it.
    pub(crate) fn condition_with(&self, assumption: Option<String>) -> String {
        let condition = match (self.caveat_condition(), assumption) {
            (Some(caveat), Some(assumption)) => format!("{caveat}, and {assumption}: "),
            (Some(caveat), None) => format!("{caveat}: "),
            (None, Some(assumption)) => format!("{}: ", capitalize(&assumption)),
            (None, None) => String::new(),
        };
        match name_trial(&self.list_changes()) {
            Some(trial) if condition.is_empty() => format!("{trial}: "),
            Some(trial) => format!("{trial}. {condition}"),
            None => condition,
        }
    }

    fn caveat_condition(&self) -> Option<&'static str> {
        let needs_last_flush =
            self.setting("volumes").is_some() && self.shape().restart_lines() == LineHarm::EarlierHidden;
        Some(if self.cluster.stopped_by.is_some() {
            "Once Loki works"
        } else if let Some(leftover) = self.cluster.main_leftover() {
            leftover.condition()
        } else if self.shape().newer == Newer::Loki {
            "If your newer Loki works like 3.7"
        } else if self.shape().newer == Newer::Chart {
            "If your newer chart works like 18.11"
        } else if self.cluster.durability.has_unreadable_grace() && needs_last_flush {
            "Only if each flush ends within the grace period"
        } else if self.cluster.has_own_strategy() && self.setting("how").is_some() {
            "Only if pods restart one at a time"
        } else {
            return None;
        })
    }
}
