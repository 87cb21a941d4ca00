//! Builds a `Cause` from its template. The templates are in `causes.json`; docs/dev/extending.md has the
//! steps.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use ringside_cluster::command::CommandTarget;
use ringside_engine::base::text::{capitalize, fill_template};
use ringside_finding::templates::{TemplateArgs, parse_table};
use ringside_finding::{Urgency, Verdict};
use serde::{Deserialize, Serialize};

use super::error_meanings::ErrorAdvice;
use super::kind::CauseCase;
use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::process::LogProcess;
use crate::logs::catalogue::program;
use crate::logs::model::Incident;
pub(super) use crate::logs::report::wording::{MAX_LISTED_NAMES, list_names};
use crate::logs::timestamp::LogTime;
use crate::runbook::Case;

/// The texts and properties of a cause, or of one of its cases.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct CauseTemplate {
    name: String,
    verdict: Urgency,
    /// Order among incidents with the same verdict, highest first.
    pub(crate) weight: u8,
    /// The IDs of the catalogue entries that this cause explains, in addition to all entries that have an
    /// effect; `*` means all.
    explains: Vec<String>,
    /// The IDs of the catalogue entries that are transient after this cause: they clear on their own, unless
    /// they are rated as needing action.
    pub(crate) passing: Vec<String>,
    /// The IDs of the catalogue entries whose lines are quoted as evidence.
    lines: Vec<String>,
    /// Whether the cause is a fallback, which only applies if no message is more specific.
    pub(crate) is_guess: bool,
    /// Whether the cause makes live members look dead.
    pub(crate) hides_losses: bool,
    /// Whether the cause only explains the failures around its own lines, and not all later ones.
    pub(crate) is_brief: bool,
    /// Whether the cause only explains the entries that it lists.
    pub(crate) is_narrow: bool,
    /// The title, as a whole sentence without its full stop.
    pub(super) title: String,
    /// The explanation of the cause.
    pub(super) why: String,
    /// The runbook that supplies `check` and `fix` if they are empty.
    pub(super) runbook: Option<String>,
    /// The cases of that runbook that the lines rule out.
    rules_out: Vec<Case>,
    /// Whether the pods that it names have been started again.
    are_back: bool,
    pub(super) check: String,
    /// Whether the question in `check` can be answered from the state of the rings.
    asks_rings: bool,
    pub(super) fix: String,
    /// Completes the sentence "Wait until …".
    until: String,
    /// A built-in scenario that demonstrates the cause, but not its other cases.
    scenario: Option<String>,
}

static TEMPLATES: LazyLock<Vec<CauseTemplate>> =
    LazyLock::new(|| parse_table(include_str!("causes.json")).expect("causes.json is valid"));

impl CauseTemplate {
    /// A test ensures that `causes.json` has all cases, in their order.
    pub(super) fn of(case: CauseCase) -> &'static Self {
        &Self::all()[case as usize]
    }

    pub(super) fn all() -> &'static [Self] {
        &TEMPLATES
    }

    /// Whether this cause explains the catalogue entry `id`.
    pub(crate) fn explains(&self, id: &str) -> bool {
        self.explains.iter().any(|listed_id| listed_id == id || listed_id == "*")
    }
}

/// An incident with its words, before the platform and the configurations are known.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct DraftIncident {
    pub(crate) incident: Incident,
    /// The title without its quote, which may be long.
    pub(crate) short_title: String,
    pub(crate) target: CommandTarget,
    /// The name under which `symptoms.json` may list its causes; `None` if a rule has settled them.
    pub(crate) symptom: Option<String>,
    /// The runbook that supplies the incident's `check` and `fix` if they are empty.
    pub(crate) runbook: Option<String>,
    pub(crate) ruled_out: Vec<Case>,
    pub(crate) are_pods_back: bool,
    /// The host and port of the other process in its lines.
    pub(crate) peer: Option<String>,
    /// The name in the join list that its pods couldn't resolve.
    pub(crate) join_name: Option<String>,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum Recurrence {
    Once,
    Repeated(usize),
    /// It happened once, and a new process is up.
    Recovered,
}

/// An incident that was inferred from many lines.
#[derive(Debug)]
pub(crate) struct Cause {
    pub(super) case: CauseCase,
    /// Its title, explanation and advice are empty until `word` writes them.
    pub(crate) incident: Incident,
    /// Values for placeholders. Those for the incident's pods and times need none.
    args: BTreeMap<String, String>,
    /// Replaces the template's `check` and `fix`.
    advice: Option<ErrorAdvice>,
    pub(super) recurrence: Recurrence,
    pub(super) target: CommandTarget,
    /// Whether the error names Loki's default store address, which suggests that no store is configured.
    pub(super) mentions_default_store: bool,
}

impl Cause {
    pub(super) fn new(case: CauseCase, args: &TemplateArgs<'_>) -> Self {
        let template = CauseTemplate::of(case);
        let incident = Incident {
            id: case.kind().id().to_owned(),
            verdict: template.verdict,
            asks_rings: template.asks_rings,
            scenario: template.scenario.clone().filter(|_| !template.name.contains('/')),
            told: true,
            count: 1,
            ..Incident::default()
        };
        Self {
            case,
            incident,
            args: args.iter().map(|(name, value)| ((*name).to_owned(), value.to_string())).collect(),
            advice: None,
            recurrence: Recurrence::Once,
            target: CommandTarget::default(),
            mentions_default_store: false,
        }
    }

    pub(crate) fn template(&self) -> &'static CauseTemplate {
        CauseTemplate::of(self.case)
    }

    pub(crate) fn word(self) -> DraftIncident {
        let template = self.template();
        let pods = list_names(&self.incident.pods);
        let value = |name: &str| match name {
            _ if let Some(value) = self.args.get(name) => Some(value.clone()),
            // The name of a pod keeps its case at the start of a sentence.
            "Name" if pods == program::UNKNOWN_PROGRAM => Some(capitalize(&pods)),
            "Name" | "name" => Some(pods.clone()),
            "at" | "since" | "from" | "between" => Some(time_phrase(name, self.incident.first)),
            "to" | "and" => Some(time_phrase(name, self.incident.last)),
            _ => None,
        };
        let fill = |text: &str| fill_template(text, value);
        let title = match self.recurrence {
            Recurrence::Once => template.title.clone(),
            Recurrence::Repeated(count) => format!("{}, {count} times in these logs", template.title),
            Recurrence::Recovered => format!("{}, but is up again", template.title),
        };
        let (check, fix) = match self.advice {
            Some(advice) => (advice.check, advice.fix),
            None => (fill(&template.check), fill(&template.fix)),
        };
        let until = (!template.until.is_empty()).then(|| fill(&template.until));
        DraftIncident {
            short_title: fill(&title.replace("{what}", "")),
            incident: Incident {
                title: fill(&title),
                why: fill(&template.why),
                check,
                fix,
                until,
                ..self.incident
            },
            target: self.target,
            symptom: Some(template.name.clone()),
            runbook: template.runbook.clone(),
            ruled_out: template.rules_out.clone(),
            are_pods_back: template.are_back,
            peer: None,
            join_name: None,
        }
    }

    pub(super) fn with_advice(self, advice: Option<ErrorAdvice>) -> Self {
        Self { advice, ..self }
    }

    /// Overrides the template's verdict if action is needed.
    pub(super) fn urgent_if(mut self, needs_action: bool) -> Self {
        if needs_action {
            self.incident.verdict = Verdict::Act.into();
        }
        self
    }

    /// Ends the title with what an error means. If `advice` doesn't say that, the title quotes it verbatim.
    pub(super) fn with_error(mut self, error: &str, advice: Option<ErrorAdvice>) -> Self {
        let meaning = advice.as_ref().and_then(|advice| advice.explanation.as_deref());
        self.args.insert("what".to_owned(), format!(": {}", meaning.unwrap_or(error)));
        self.incident.quote = if meaning.is_none() { error.to_owned() } else { String::new() };
        self.with_advice(advice)
    }

    pub(super) fn with_times(mut self, first: Option<LogTime>, last: Option<LogTime>) -> Self {
        self.incident.first = first;
        self.incident.last = last.max(first);
        self
    }

    pub(super) fn with_pods(mut self, pods: impl IntoIterator<Item = String>) -> Self {
        self.incident.pods = pods.into_iter().collect();
        self
    }

    /// Adds the lines that show the cause, from one process or from all.
    pub(super) fn with_evidence(mut self, analysis: &LogAnalysis<'_>, process: Option<u32>) -> Self {
        const MAX_EVIDENCE_LINES: usize = 4;
        let ids = &self.template().lines;
        let groups = analysis.groups.all.iter().filter(|group| {
            process.is_none_or(|process| group.key.process == process) && ids.contains(&group.entry().id)
        });
        let lines = &mut self.incident.evidence;
        for line in groups.flat_map(|group| &group.evidence) {
            if lines.len() < MAX_EVIDENCE_LINES && !lines.contains(line) {
                lines.push(line.clone());
            }
        }
        self
    }
}

/// Returns the name by which a sentence refers to a process: its own name or its file's name. If the only
/// input is a single unnamed process, returns the name of its program.
pub(super) fn subject_name(analysis: &LogAnalysis<'_>, process: &LogProcess) -> String {
    let files = &analysis.totals.files;
    if process.logged_name.is_none() && files.len() == 1 && files.contains(&process.name) {
        process.program.unwrap_or(program::UNKNOWN_PROGRAM).to_owned()
    } else {
        process.display_name.clone()
    }
}

/// Formats a time for appending to a sentence: a space, `preposition` and the time of day. Returns an empty
/// string for `None`.
pub(super) fn time_phrase(preposition: &str, time: Option<LogTime>) -> String {
    time.map_or_else(String::new, |time| format!(" {preposition} {}", time.time_of_day()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::logs::catalogue::Catalogue;
    use crate::runbook::Runbook;

    #[test]
    fn the_built_in_causes_are_valid() {
        let causes: Vec<CauseTemplate> = parse_table(include_str!("causes.json")).unwrap();
        assert_eq!(causes.iter().map(|cause| cause.name.as_str()).collect::<Vec<_>>(), CauseCase::NAMES);
        let texts = causes.iter().map(|template| {
            let texts = [
                ("title", &template.title),
                ("why", &template.why),
                ("check", &template.check),
                ("fix", &template.fix),
            ];
            let own_count = if template.runbook.as_deref().and_then(Runbook::find).is_some() { 2 } else { 4 };
            (template.name.as_str(), texts.map(|(field, text)| (field, text.as_str()))[..own_count].to_vec())
        });
        assert_eq!(ringside_testing::templates::validate_table(texts), [""; 0]);
        for CauseTemplate { name, explains, passing: transient, lines, .. } in &causes {
            let mut ids = explains.iter().chain(transient).chain(lines).filter(|id| *id != "*");
            let unknown = ids.find(|id| Catalogue::embedded().index_of(id).is_none());
            assert_eq!(unknown, None, "{name} names an entry that isn’t in the catalogue");
        }
    }
}
