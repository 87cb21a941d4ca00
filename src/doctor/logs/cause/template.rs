//! Builds a `Cause` from its template. The templates are in `causes.json`; docs/dev/extending.md explains its
//! fields.

use std::sync::LazyLock;

use serde::Deserialize;

use super::error_meanings::ErrorAdvice;
use super::kind::{CauseCase, CauseKind};
use crate::base::text::{capitalize, fill_template};
use crate::doctor::finding::templates::{TemplateArgs, lookup_arg, parse_table};
use crate::doctor::finding::{Urgency, Verdict, scenarios};
use crate::doctor::logs::analysis::LogAnalysis;
use crate::doctor::logs::analysis::process::LogProcess;
use crate::doctor::logs::catalogue::program;
use crate::doctor::logs::model::Incident;
use crate::doctor::logs::timestamp::LogTime;

const CAUSES_JSON: &str = include_str!("causes.json");

/// The maximum number of names that are listed in one sentence.
pub(super) const MAX_LISTED_NAMES: usize = 3;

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
    passing: Vec<String>,
    /// The IDs of the catalogue entries whose lines are quoted as evidence.
    lines: Vec<String>,
    /// Whether the cause is a fallback, which only applies if no message is more specific.
    pub(crate) is_guess: bool,
    /// Whether the cause makes live members look dead.
    pub(crate) hides_losses: bool,
    /// Whether the cause only explains the failures around its own lines, and not all later ones.
    pub(crate) is_brief: bool,
    /// The title, as a whole sentence without its full stop.
    title: String,
    /// The explanation of the cause.
    why: String,
    check: String,
    /// Whether the question in `check` can be answered from the state of the rings.
    asks_rings: bool,
    fix: String,
    /// Completes the sentence "Wait until …".
    until: String,
}

static TEMPLATES: LazyLock<Vec<CauseTemplate>> =
    LazyLock::new(|| parse_table(CAUSES_JSON).expect("causes.json is valid"));

impl CauseTemplate {
    /// A test ensures that `causes.json` has all cases, in their order.
    pub(super) fn of(case: CauseCase) -> &'static Self {
        &TEMPLATES[case as usize]
    }

    /// Whether this cause explains the catalogue entry `id`.
    pub(crate) fn explains(&self, id: &str) -> bool {
        self.explains.iter().any(|listed_id| listed_id == id || listed_id == "*")
    }

    /// Whether the catalogue entry `id` is expected to clear on its own after this cause.
    pub(crate) fn is_transient(&self, id: &str) -> bool {
        self.passing.iter().any(|listed_id| listed_id == id)
    }
}

/// An incident that was inferred from many lines.
#[derive(Debug)]
pub(crate) struct Cause {
    pub(crate) kind: CauseKind,
    pub(crate) incident: Incident,
    /// The title without `{what}`, which may be a long quote.
    pub(crate) short_title: String,
    pub(crate) template: &'static CauseTemplate,
    /// Whether the error names Loki's default store address, which suggests that no store is configured.
    pub(crate) mentions_default_store: bool,
}

impl Cause {
    /// Builds a cause from its template, with `args` filled into the placeholders.
    pub(super) fn new(case: CauseCase, args: &TemplateArgs<'_>) -> Self {
        let template = CauseTemplate::of(case);
        let value = |placeholder: &str| match placeholder {
            // The name of a pod keeps its case at the start of a sentence.
            "Name" => lookup_arg(args, "name")
                .map(|name| if name == program::UNKNOWN_PROGRAM { capitalize(&name) } else { name }),
            _ => lookup_arg(args, placeholder),
        };
        let render = |text: &str| fill_template(text, value);
        let short_title =
            fill_template(
                &template.title,
                |name| if name == "what" { Some(String::new()) } else { value(name) },
            );
        let incident = Incident {
            id: case.kind().id().to_owned(),
            verdict: template.verdict,
            title: render(&template.title),
            why: render(&template.why),
            check: render(&template.check),
            asks_rings: template.asks_rings,
            fix: render(&template.fix),
            until: (!template.until.is_empty()).then(|| render(&template.until)),
            scenario: scenarios::for_cause(&template.name),
            told: true,
            count: 1,
            ..Incident::default()
        };
        Self { kind: case.kind(), incident, short_title, template, mentions_default_store: false }
    }

    /// Replaces `check` and `fix` with the advice for the error, if there is any.
    pub(super) fn with_advice(mut self, advice: Option<ErrorAdvice>) -> Self {
        if let Some(ErrorAdvice { check, fix, .. }) = advice {
            (self.incident.check, self.incident.fix) = (check, fix);
        }
        self
    }

    /// Overrides the template's verdict.
    pub(super) fn set_verdict(&mut self, verdict: Verdict) {
        self.incident.verdict = verdict.into();
    }

    /// Records an error that the title quotes verbatim.
    pub(super) fn with_quote(mut self, error: &str) -> Self {
        error.clone_into(&mut self.incident.quote);
        self
    }

    /// Sets the description of the requests that fail because of this cause.
    pub(super) fn with_consequence(mut self, consequence: String) -> Self {
        self.incident.consequence = consequence;
        self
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
        let groups = analysis.groups.all.iter().filter(|group| {
            process.is_none_or(|process| group.key.process == process)
                && self.template.lines.contains(&group.entry().id)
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
        process.display_name().to_owned()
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
    use crate::doctor::finding::templates;
    use crate::doctor::logs::catalogue::Catalogue;

    #[test]
    fn the_built_in_causes_are_valid() {
        let causes: Vec<CauseTemplate> = parse_table(CAUSES_JSON).unwrap();
        assert_eq!(causes.iter().map(|cause| cause.name.as_str()).collect::<Vec<_>>(), CauseCase::NAMES);
        let texts = causes.iter().map(|template| {
            let texts = [
                ("title", &template.title),
                ("why", &template.why),
                ("check", &template.check),
                ("fix", &template.fix),
            ];
            (template.name.as_str(), texts.map(|(field, text)| (field, text.as_str())).to_vec())
        });
        assert_eq!(templates::validate_table(texts), [""; 0]);
        for CauseTemplate { name, explains, passing: transient, lines, .. } in &causes {
            let mut ids = explains.iter().chain(transient).chain(lines).filter(|id| *id != "*");
            let unknown = ids.find(|id| Catalogue::embedded().index_of(id).is_none());
            assert_eq!(unknown, None, "{name} names an entry that isn’t in the catalogue");
        }
    }
}
