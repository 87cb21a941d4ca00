//! A cause with its texts, as it is shown. The texts are in `causes.json`, which can be extended without Rust; docs/extending.md
//! explains its fields.

use std::sync::LazyLock;

use serde::Deserialize;

use super::error_meanings::Advice;
use crate::base::text::{capital, fill};
use crate::doctor::finding::scenarios;
use crate::doctor::finding::templates::{Words, id, read, word};
use crate::doctor::logs::analysis::Analysis;
use crate::doctor::logs::analysis::process::Process;
use crate::doctor::logs::catalogue::program;
use crate::doctor::logs::model::{Evidence, Incident, Verdict};
use crate::doctor::logs::timestamp::Stamp;

const EMBEDDED: &str = include_str!("causes.json");

/// With more names a sentence would be too long.
pub(super) const NAMED: usize = 3;

/// What is known of a cause, or of one of its cases.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Known {
    name: String,
    verdict: Verdict,
    /// Order among incidents with the same verdict, highest first.
    pub(crate) weight: u8,
    /// Entries that follow from it, besides those with an effect; `*` is all.
    explains: Vec<String>,
    /// Entries that pass by themselves after it, unless they need action.
    passing: Vec<String>,
    /// Entries whose lines show it.
    lines: Vec<String>,
    /// Whether it only holds if no message says more.
    pub(crate) is_guess: bool,
    /// Whether it makes live members look dead.
    pub(crate) hides_losses: bool,
    /// A whole sentence without its full stop.
    title: String,
    why: String,
    check: String,
    /// Whether rings answer `check`.
    asks_rings: bool,
    fix: String,
    /// What follows "Wait until".
    until: String,
}

static CAUSES: LazyLock<Vec<Known>> = LazyLock::new(|| read(EMBEDDED).unwrap_or_default());

impl Known {
    /// A cause by its name in `causes.json`.
    pub(super) fn of(name: &str) -> &'static Self {
        static NONE: LazyLock<Known> = LazyLock::new(Known::default);

        CAUSES.iter().find(|known| known.name == name).unwrap_or(&NONE)
    }

    /// Whether an entry follows from it.
    pub(crate) fn explains(&self, id: &str) -> bool {
        self.explains.iter().any(|known| known == id || known == "*")
    }

    /// Whether an entry passes by itself after it, unless it needs action.
    pub(crate) fn lets_pass(&self, id: &str) -> bool {
        self.passing.iter().any(|known| known == id)
    }
}

/// A cause that was put together from many lines.
#[derive(Debug)]
pub(crate) struct Cause {
    pub(crate) incident: Incident,
    pub(crate) known: &'static Known,
    /// Whether its error names the store that Loki uses if none is set.
    pub(crate) names_store: bool,
}

impl Cause {
    /// A cause by its name in `causes.json`, with words for the gaps in its sentences.
    pub(super) fn new(name: &str, words: &Words<'_>) -> Self {
        let known = Known::of(name);
        let text = |text: &str| fill(text, |gap| word(words, gap));
        let title = text(&known.title);
        let incident = Incident {
            id: id(name).to_owned(),
            verdict: known.verdict,
            title: if title.starts_with(program::UNKNOWN) { capital(&title) } else { title },
            why: text(&known.why),
            check: text(&known.check),
            asks_rings: known.asks_rings,
            fix: text(&known.fix),
            until: (!known.until.is_empty()).then(|| text(&known.until)),
            scenario: scenarios::of_cause(name),
            told: true,
            count: 1,
            ..Incident::default()
        };
        Self { incident, known, names_store: false }
    }

    /// With what to do about its error, if that is known.
    pub(super) fn advise(mut self, advice: Option<Advice>) -> Self {
        if let Some(Advice { check, fix, .. }) = advice {
            (self.incident.check, self.incident.fix) = (check, fix);
        }
        self
    }

    /// With an error that its title has word for word.
    pub(super) fn quoting(mut self, error: &str) -> Self {
        error.clone_into(&mut self.incident.quote);
        self
    }

    /// With the requests that fail because of it, in words.
    pub(super) fn followed_by(mut self, consequence: String) -> Self {
        self.incident.consequence = consequence;
        self
    }

    pub(super) fn at(mut self, first: Option<Stamp>, last: Option<Stamp>) -> Self {
        self.incident.first = first;
        self.incident.last = last.max(first);
        self
    }

    pub(super) fn about(mut self, pods: impl IntoIterator<Item = String>) -> Self {
        self.incident.pods = pods.into_iter().collect();
        self
    }

    /// With the lines that show it, of one process or of all.
    pub(super) fn with_lines(mut self, analysis: &Analysis<'_>, process: Option<u32>) -> Self {
        const MOST: usize = 4;
        let entries = Vec::from_iter(self.known.lines.iter().filter_map(|id| analysis.catalogue.index(id)));
        let groups = analysis.groups.all.iter().filter(|group| {
            entries.contains(&(group.key.entry as usize))
                && process.is_none_or(|process| group.key.process == process)
        });
        let mut lines = Vec::<Evidence>::new();
        for line in groups.flat_map(|group| &group.evidence) {
            if lines.len() < MOST && !lines.contains(line) {
                lines.push(line.clone());
            }
        }
        self.incident.evidence.extend(lines);
        self
    }
}

/// The name of a process in a sentence: its own or that of its file, or its program if there is only one process.
pub(super) fn called(analysis: &Analysis<'_>, process: &Process) -> String {
    let files = &analysis.totals.files;
    match process.own_name.is_none() && files.len() == 1 && files.contains(&process.name) {
        true => process.program.unwrap_or(program::UNKNOWN).to_owned(),
        false => process.shown_name().to_owned(),
    }
}

/// `about 10:16:12 UTC`, with a word before it; empty without a time.
pub(super) fn clock(word: &str, at: Option<Stamp>) -> String {
    at.map_or_else(String::new, |at| format!(" {word} {}", at.clock()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::finding::templates;
    use crate::doctor::logs::catalogue::Catalogue;

    #[test]
    fn the_built_in_causes_are_sound() {
        let causes: Vec<Known> = read(EMBEDDED).unwrap();
        let texts = causes.iter().map(|known| {
            let texts =
                [("title", &known.title), ("why", &known.why), ("check", &known.check), ("fix", &known.fix)];
            (known.name.as_str(), texts.map(|(field, text)| (field, text.as_str())).to_vec())
        });
        assert_eq!(templates::faults(texts), [""; 0]);
        for Known { name, explains, passing, lines, .. } in &causes {
            let mut ids = explains.iter().chain(passing).chain(lines).filter(|id| *id != "*");
            let unknown = ids.find(|id| Catalogue::embedded().index(id).is_none());
            assert_eq!(unknown, None, "{name} names an entry that isn\u{2019}t in the catalogue");
        }
    }
}
