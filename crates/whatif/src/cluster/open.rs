//! Words what a query's cluster leaves open, and what was taken from defaults.

use maud::{Markup, html};
use ringside_change::judge::Prognosis;
use ringside_cluster::facts::{FindingWords, LineHarm};
use ringside_engine::base::text::{
    capitalize, format_list, join_sentences, plural_without_separators as plural,
};
use serde::Serialize;

use super::sources::{Caveat, Sources};
use crate::WhatIfQuery;

pub(crate) const UNREAD_CONDITION: &str = "If the unread values change nothing: ";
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

/// For example, `replication factor 3`.
pub(crate) fn describe_setting(name: &str, value: &str) -> String {
    let count = value.parse::<usize>().unwrap_or_default();
    match (name, value) {
        ("ingesters", _) => plural(count, "ingester"),
        ("zones", "0" | "1") => "no zones".into(),
        ("zones", _) => plural(count, "zone"),
        ("streams", _) => plural(count, "stream"),
        ("heartbeat_timeout", _) => format!("a heartbeat timeout of {value}\u{202f}s"),
        ("volumes", "on") => "volumes".into(),
        ("volumes", _) => "no volumes".into(),
        ("flush_on_shutdown", "on") => "a flush on shutdown".into(),
        ("flush_on_shutdown", _) => "no flush on shutdown".into(),
        ("unready_pods", "on") => "requests to all pods".into(),
        ("unready_pods", _) => "requests only to Ready pods".into(),
        ("storage", "object-store") => "an object store".into(),
        ("storage", "empty-dir") => "chunks on an emptyDir".into(),
        ("storage", "own-volume") => "chunks on a volume of their own".into(),
        ("storage" | "mode", _) => format!("{} {name}", value.replace('-', " ")),
        ("how", "one-in-each-zone") => "restarts in all zones at once".into(),
        ("how", _) => format!("restarts {}", value.replace('-', " ")),
        _ => format!("{} {value}", name.replace('_', " ")),
    }
}

/// For example, `the number of zones`.
pub(super) fn name_setting(name: &str) -> String {
    match name {
        "ingesters" | "zones" => format!("the number of {name}"),
        "unready_pods" => "the Services’ setting for unready pods".into(),
        "how" => "the update strategy".into(),
        _ => format!("the {}", name.replace('_', " ")),
    }
}

pub(crate) fn ask(name: &str) -> String {
    match name {
        "ingesters" => "How many ingesters run?".into(),
        "zones" => "Do the ingesters run in zones?".into(),
        "volumes" => "Is the WAL on a persistent volume?".into(),
        "flush_on_shutdown" => "Does Loki flush on shutdown?".into(),
        "unready_pods" => "Where do your Services send requests?".into(),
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
                let lines = other.model().restart_lines();
                let prognosis = Prognosis::of(other.shape("").deployed());
                Some((value.clone(), prognosis.map(|prognosis| Prognosis { lines, ..prognosis })))
            };
            let prognoses: Vec<_> = candidates.iter().filter_map(prognosis_with).collect();
            let is_number = assumed.parse::<usize>().is_ok();
            if !is_number && prognoses.windows(2).all(|pair| pair[0].1 == pair[1].1) {
                return None;
            }
            let outcomes = prognoses.into_iter().map(|(value, prognosis)| Outcome {
                text: format!(
                    "With {}, {}.",
                    describe_setting(name, &value),
                    describe_prognosis(name, prognosis)
                ),
                value,
            });
            Some(OpenQuestion {
                setting: name,
                text: format!(
                    "{} Until you say, this answer assumes {}.",
                    ask(name),
                    describe_setting(name, assumed)
                ),
                outcomes: outcomes.collect(),
            })
        };
        self.sources.unknown.iter().filter_map(to_question).collect()
    }

    /// Asks one question at a time, because its answer may settle the others.
    pub(crate) fn render_open_question(&self) -> Markup {
        html! {
            @if self.sources.has(Caveat::UnreadValues) {
                p { (UNREAD) }
                p { "If they may, add those files, or paste the output of " code { "helm get values" } "." }
                p class="row" { button type="button" name=(Caveat::UnreadValues.name()) { "They change none of that" } }
            } @else if let Some(OpenQuestion { setting, text, outcomes }) = self.open_questions().first() {
                p { (text) }
                p { (join_sentences(outcomes.iter().map(|outcome| &*outcome.text))) }
                p class="row" {
                    @for value in outcomes.iter().map(|it| &*it.value).chain(outcomes.is_empty().then(|| self.text_value(setting))) {
                        button type="button" name=(setting) value=(value) { (capitalize(&describe_setting(setting, value))) }
                    }
                }
            }
        }
    }

    /// What this question takes from defaults, and the caveats that apply to it.
    pub(crate) fn describe_sources(&self) -> String {
        let Sources { defaults, unknown, caveats, .. } = &self.sources;
        let questions = self.open_questions();
        let unasked = unknown
            .iter()
            .map(|(name, _)| *name)
            .filter(|name| questions.iter().all(|it| it.setting != *name));
        let mut sentences = Vec::new();
        // For the table, that is the answer.
        if let Some(FindingWords { what, explanation }) = self.stopping_finding()
            && !self.is_survival()
        {
            sentences.extend([what, explanation]);
        }
        for (title, names) in [("By default", defaults.clone()), ("Assumed", unasked.collect())] {
            let values: Vec<_> =
                names.iter().filter_map(|name| Some(describe_setting(name, self.setting(name)?.1))).collect();
            // The table shows each fact with its source, and tries the unknown ones.
            if !values.is_empty() && !self.is_survival() {
                sentences.push(format!("{title}: {}.", format_list(&values)));
            }
        }
        let caveats = caveats.iter().map(|caveat| match caveat {
            Caveat::Minio if !self.is_survival() => "All stored logs depend on the disks of the chart’s MinIO.",
            Caveat::EphemeralMinio if !self.is_survival() => "A restart of the chart’s MinIO loses all stored logs.",
            _ if self.setting("how").is_none() => "",
            Caveat::ManualUpdates => {
                "With OnDelete, an upgrade restarts no ingester. Wherever they restart here, you delete them one at a time."
            }
            Caveat::OwnStrategy => "Your update strategy may stop more pods at once than are simulated here.",
            Caveat::ClaimDeleted => "The chart can delete a volume claim together with its pod or its StatefulSet.",
            Caveat::NoWal => "The WAL is off, so no volume keeps recent lines, and Loki always flushes on shutdown.",
            Caveat::UnreadValues | Caveat::ClaimKept | Caveat::UnreadableGrace | Caveat::Minio | Caveat::EphemeralMinio => "",
        });
        join_sentences(sentences.iter().map(String::as_str).chain(caveats))
    }

    /// What stops Loki or its requests. A link only has the finding's rule.
    pub(crate) fn stopping_finding(&self) -> Option<FindingWords> {
        let rule = self.sources.stopped_by?;
        Some(self.sources.finding.clone().unwrap_or_else(|| FindingWords {
            what: "Loki doesn’t work with these settings.".to_owned(),
            explanation: format!(
                "They break the rule {rule}. Give the files to My cluster or to ringside config, which say what to change."
            ),
        }))
    }

    /// Keeps a headline from claiming more than is known. It is often shared alone.
    pub(crate) fn condition(&self) -> String {
        match (self.caveat_condition(), self.open_questions().first()) {
            ("", Some(OpenQuestion { setting, .. })) => {
                format!("Assuming {}: ", describe_setting(setting, self.text_value(setting)))
            }
            (condition, _) => condition.to_owned(),
        }
    }

    pub(crate) fn caveat_condition(&self) -> &'static str {
        let needs_last_flush =
            self.setting("volumes").is_some() && self.model().restart_lines() == LineHarm::EarlierHidden;
        if self.sources.stopped_by.is_some() {
            "Once Loki works: "
        } else if self.sources.has(Caveat::UnreadValues) {
            UNREAD_CONDITION
        } else if self.sources.has(Caveat::UnreadableGrace) && needs_last_flush {
            "Only if each flush ends within the grace period: "
        } else if self.sources.has(Caveat::OwnStrategy) && self.setting("how").is_some() {
            "Only if pods restart one at a time: "
        } else {
            ""
        }
    }
}
