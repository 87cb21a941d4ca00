//! What is found in rings, logs and configurations, in one form, and how urgent it is.
//!
//! The judge thinks in [`Verdict`]s. Logs and configurations keep the words that others read in their JSON, so they have scales
//! of their own. This file converts between them.

pub mod prose;
pub(super) mod scenarios;
pub(super) mod templates;

use serde::{Deserialize, Serialize};

use crate::base::text::sentences;
use crate::base::time::WallTime;
use crate::cluster::platform::Place;
use crate::loki::service::Service;

/// What the reader should do, most urgent first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Verdict {
    /// Something fails, or will not recover by itself.
    Act,
    /// It works, but one more loss breaks it.
    NoSpare,
    /// It recovers by itself; the text says when.
    Wait,
    /// The input isn't enough for a verdict; the text says what to add.
    CantTell,
    /// It looks worse than it is.
    Harmless,
    Healthy,
}

impl Verdict {
    /// The word in JSON.
    pub const fn key(self) -> &'static str {
        match self {
            Self::Act => "act",
            Self::NoSpare => "no-spare",
            Self::Wait => "wait",
            Self::CantTell => "cant-tell",
            Self::Harmless => "harmless",
            Self::Healthy => "healthy",
        }
    }

    /// The word on a page.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Act => "Act now",
            Self::NoSpare => "Degraded",
            Self::Wait => "Wait",
            Self::CantTell => "Check",
            Self::Harmless => "Harmless",
            Self::Healthy => "Healthy",
        }
    }
}

impl From<Service> for Verdict {
    fn from(service: Service) -> Self {
        match service {
            Service::Fails => Self::Act,
            Service::NoSpare => Self::NoSpare,
            Service::Works => Self::Healthy,
        }
    }
}

impl From<Urgency> for Verdict {
    fn from(urgency: Urgency) -> Self {
        match urgency {
            // A log doesn't show everything, so one without problems proves nothing.
            Urgency::Unknown | Urgency::NothingFound | Urgency::Look => Self::CantTell,
            Urgency::Harmless => Self::Harmless,
            Urgency::Wait => Self::Wait,
            Urgency::Act => Self::Act,
        }
    }
}

/// How urgent something is that a log says: a line, an incident, or all of it; higher is more urgent.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Urgency {
    /// Nothing was recognised.
    #[default]
    Unknown,
    /// For whole logs: no lasting problem. A log does not show everything, so something may still fail.
    NothingFound,
    /// For lines: nothing to do.
    Harmless,
    /// Usually harmless, but something outside the log has to confirm it.
    Look,
    /// Normal for now; the text says what to wait for.
    Wait,
    /// Something has to be done; the text says what first.
    Act,
}

impl Urgency {
    /// The word in JSON.
    pub const fn key(self) -> &'static str {
        match self {
            Self::NothingFound => "nothing-found",
            _ => self.name(),
        }
    }

    /// The word in a terminal and in a ticket.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Unknown => "unknown",
            Self::NothingFound => "nothing found",
            Self::Harmless => "harmless",
            Self::Look => "look",
            Self::Wait => "wait",
            Self::Act => "act",
        }
    }

    /// The word on a page.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Unknown => "Nothing recognised",
            Self::NothingFound => "Nothing found",
            Self::Harmless => "Harmless",
            Self::Look => "Look",
            Self::Wait => "Wait",
            Self::Act => "Act",
        }
    }
}

impl From<Severity> for Urgency {
    fn from(severity: Severity) -> Self {
        match severity {
            Severity::Note => Self::Harmless,
            Severity::Look => Self::Look,
            Severity::Act => Self::Act,
        }
    }
}

/// How much a rule about configurations weighs, lowest first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Severity {
    /// Good to know.
    #[default]
    Note,
    /// May be intended, but should be checked.
    Look,
    /// It fails, or will.
    Act,
}

impl Severity {
    /// The word in JSON.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Note => "note",
            Self::Look => "look",
            Self::Act => "act",
        }
    }
}

/// The first thing to do. It looks before it changes anything.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct First {
    pub what: String,
    /// To copy into a terminal.
    pub command: Option<String>,
}

impl First {
    pub(super) fn look(what: impl Into<String>, command: impl Into<String>) -> Self {
        Self { what: what.into(), command: Some(command.into()) }
    }

    /// With a command that works where the cluster runs.
    pub(super) fn fit(self, place: &Place) -> Self {
        Self { what: place.fit(&self.what), command: self.command.map(|command| place.fit(&command)) }
    }
}

/// What to do after the first step, as a sentence; empty if there is nothing.
pub(super) fn then(fix: &str) -> String {
    if fix.is_empty() { String::new() } else { format!("Then: {fix}") }
}

/// A part of an incident in a log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Part {
    Why,
    Check,
    Fix,
}

/// What is wrong, and what follows from it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Headline {
    pub(super) text: String,
    /// How much of it says what is wrong, in bytes.
    pub(super) gist: usize,
    /// The same in a few words, without a long quote; empty if there are no fewer.
    pub(super) brief: String,
    /// That quote.
    pub(super) quote: String,
}

impl Headline {
    /// A sentence, and those that follow from it, if there are any.
    pub(super) fn new(gist: impl Into<String>, follows: &str) -> Self {
        let gist = gist.into();
        Self { gist: gist.len(), text: sentences([&*gist, follows]), ..Self::default() }
    }

    /// The first of these sentences says what is wrong.
    pub(super) fn of_sentences(all: impl IntoIterator<Item = String>) -> Self {
        let mut all = all.into_iter();
        let gist = all.next().unwrap_or_default();
        Self::new(gist, &Vec::from_iter(all).join(" "))
    }

    /// Splits a text: what is wrong, and what follows from it.
    pub(super) fn parts(text: &str, gist: usize) -> (&str, &str) {
        let parts = text.split_at_checked(gist).filter(|(gist, _)| !gist.is_empty());
        parts.map_or((text, ""), |(gist, follows)| (gist, follows.trim_start()))
    }
}

impl From<String> for Headline {
    fn from(text: String) -> Self {
        Self::new(text, "")
    }
}

impl From<&str> for Headline {
    fn from(text: &str) -> Self {
        Self::new(text, "")
    }
}

/// Something that is true of the cluster, and what shows it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    /// A stable name for its kind.
    pub key: &'static str,
    pub verdict: Verdict,
    /// What is wrong, and what follows from it.
    pub what: String,
    /// How much of [`Self::what`] says what is wrong, in bytes.
    pub gist: usize,
    /// The same in a few words, without a long quote; empty if there are no fewer. See [`Self::brief`].
    pub brief: String,
    /// That quote.
    pub quote: String,
    /// The instances that it names.
    pub about: Vec<String>,
    /// What shows it, and what follows.
    pub why: String,
    /// What not to do meanwhile: whole sentences, the one that matters most first.
    pub avoid: Vec<String>,
    /// What it repeats of the most urgent incident in a log, so that the log needn't say it again.
    pub repeats: Vec<Part>,
    /// Since when, if known.
    pub since: Option<WallTime>,
    pub first: First,
    /// What to do after that; empty if that depends on what the first step shows.
    pub fix: String,
    /// A built-in scenario that shows it.
    pub scenario: Option<String>,
}

impl Finding {
    pub(super) fn new(
        key: &'static str,
        verdict: Verdict,
        what: impl Into<Headline>,
        why: impl Into<String>,
        first: First,
    ) -> Self {
        let Headline { text: what, gist, brief, quote } = what.into();
        Self {
            key,
            verdict,
            what,
            gist,
            brief,
            quote,
            about: Vec::new(),
            why: why.into(),
            avoid: Vec::new(),
            repeats: Vec::new(),
            since: None,
            first,
            fix: String::new(),
            scenario: None,
        }
    }

    /// What is wrong, and what follows from it.
    pub fn parts(&self) -> (&str, &str) {
        Headline::parts(&self.what, self.gist)
    }

    /// What is so, in a few words.
    pub fn brief(&self) -> &str {
        if self.brief.is_empty() { self.parts().0 } else { &self.brief }
    }

    /// Adds a sentence on what follows from it.
    pub(super) fn add(&mut self, follows: &str) {
        self.what = sentences([&*self.what, follows]);
    }

    /// With the instances that it names.
    pub(super) fn about(mut self, names: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        self.about.extend(names.into_iter().map(|name| name.as_ref().to_owned()));
        self
    }

    /// With a sentence on what not to do meanwhile.
    pub(super) fn warn(mut self, avoid: impl Into<String>) -> Self {
        self.avoid.push(avoid.into());
        self
    }

    /// With commands that work where the cluster runs.
    pub(super) fn fit(self, place: &Place) -> Self {
        let avoid = self.avoid.iter().map(|text| place.fit(text)).collect();
        Self {
            why: place.fit(&self.why),
            avoid,
            first: self.first.fit(place),
            fix: place.fit(&self.fix),
            ..self
        }
    }

    /// What shows it, what to do after the first step, and what not to do meanwhile.
    pub fn reason(&self) -> String {
        let then = then(&self.fix);
        sentences([&self.why, &then].into_iter().chain(&self.avoid).map(String::as_str))
    }

    /// What shows it, and what not to do, for readers who have seen one of its warnings.
    pub(super) fn reason_after(&self, seen: Option<&String>) -> String {
        let warnings = self.avoid.iter().filter(|avoid| Some(*avoid) != seen);
        sentences(std::iter::once(&self.why).chain(warnings).map(String::as_str))
    }

    /// What to do after the first step, with the word before it; the first thing to do if there is no such step.
    pub fn then(&self) -> Option<(&'static str, &str)> {
        let word = if self.first.what.is_empty() { "Do" } else { "Then" };
        (!self.fix.is_empty()).then_some((word, &self.fix))
    }

    /// The first step and what comes after it, each with the word before it; none if only the first step is known.
    pub fn steps(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let first = Some(("First", self.first.what.as_str())).filter(|(_, what)| !what.is_empty());
        self.then().into_iter().flat_map(move |then| first.into_iter().chain([then]))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_taken_apart_where_its_gist_ends_whatever_it_quotes() {
        let gist = "loki-1 exits: \u{201c}no disk. No luck\u{201d}.";
        let headline = Headline::new(gist, "Pushes fail.");
        let mut finding = Finding::new("exit", Verdict::Act, headline, "", First::default());
        finding.add("Queries work.");
        assert_eq!(finding.parts(), (gist, "Pushes fail. Queries work."));
    }

    #[test]
    fn on_every_scale_the_judge_acts_on_the_last_step_alone() {
        use Severity::{Act, Look, Note};
        let verdicts = [Note, Look, Act].map(|severity| Verdict::from(Urgency::from(severity)));
        assert_eq!(verdicts, [Verdict::Harmless, Verdict::CantTell, Verdict::Act]);
    }
}
