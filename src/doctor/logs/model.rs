//! The result of reading logs, as plain data: the same in the worker's messages, in JSON and in tests.

use serde::{Deserialize, Serialize};

use super::timestamp::Stamp;
use crate::base::text;
use crate::cluster::platform::Place;
/// The verdict on a log, an incident or a line.
pub use crate::doctor::finding::Urgency as Verdict;
use crate::doctor::finding::{Headline, then};

/// The result for one or more logs.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Reading {
    /// The verdict of the most urgent incident. If none is worse than harmless, [`Verdict::NothingFound`].
    pub verdict: Verdict,
    /// The result in a sentence.
    pub headline: String,
    /// Length in bytes of the part that says what is wrong. The rest says what follows from it.
    #[serde(default)]
    pub gist: usize,
    /// The same in a few words: without who logged it and when, and without a long quote. Empty if there are no fewer.
    #[serde(default)]
    pub brief: String,
    /// That quote.
    #[serde(default)]
    pub quote: String,
    /// The reason in a sentence or two.
    pub why: String,
    /// What not to do: a sentence.
    #[serde(default)]
    pub avoid: Option<String>,
    /// Most urgent first.
    pub incidents: Vec<Incident>,
    /// Events in order of time, without those that have no time.
    pub timeline: Vec<Moment>,
    /// Warnings and errors that are not in the catalogue, most frequent first.
    pub unknown: Vec<UnknownLine>,
    /// Number of such lines that are not shown.
    pub unknown_others: u64,
    /// What fails, newest first.
    #[serde(default)]
    pub failing: Vec<Failing>,
    pub totals: Totals,
}

impl Reading {
    /// The headline: what is wrong, and what follows from it.
    pub(crate) fn parts(&self) -> (&str, &str) {
        Headline::parts(&self.headline, self.gist)
    }

    /// What to do after the first step; empty if nothing has to be done.
    pub fn fix(&self) -> &str {
        self.incidents.first().filter(|_| self.verdict == Verdict::Act).map_or("", |first| &first.fix)
    }

    /// The reason, what to do after the first step, and what not to do.
    pub fn reason(&self) -> String {
        let then = then(self.fix());
        text::sentences([self.why.as_str(), &then].into_iter().chain(self.avoid.as_deref()))
    }
}

/// Something that fails, and the first and last line that say so, if they have a time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failing {
    pub what: Failure,
    pub first: Option<Stamp>,
    pub last: Option<Stamp>,
}

/// A failure that no page of a process shows.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Failure {
    Pushes,
    Queries,
    /// Connections to this address, `10.0.0.2:9095`, are refused.
    Refused(String),
    /// Connections to this address get no answer.
    Unanswered(String),
    /// Requests fail because a ring calls the instance at this host UNHEALTHY.
    Unhealthy(String),
}

/// Lines with the same meaning and verdict.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Incident {
    /// The entry of the catalogue.
    pub id: String,
    /// How urgent it is.
    pub verdict: Verdict,
    /// What it means, in a few words. A cause that was put together from several lines has a whole sentence.
    pub title: String,
    /// Whether the title is a whole sentence that says who and when.
    #[serde(default)]
    pub told: bool,
    /// What the title has from a line, word for word: an error, names or addresses.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub quote: String,
    /// Whether the title names the pod that logged it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub names_pod: bool,
    /// Which requests fail or failed since it began, in a few words.
    #[serde(default)]
    pub consequence: String,
    /// Which pods logged it, how often, when, and about which peers.
    pub happened: String,
    pub why: String,
    /// For `wait`: until when, or what to wait for.
    pub until: Option<String>,
    /// Whether rings show when that is over.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub waits_for_rings: bool,
    /// What to check.
    pub check: String,
    /// Whether rings answer that.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub asks_rings: bool,
    pub fix: String,
    /// What not to do: a sentence.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub avoid: Option<String>,
    /// What a configuration may explain.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clue: Option<Clue>,
    /// Recognised info lines that need no attention.
    pub routine: bool,
    /// Pods that logged it.
    pub pods: Vec<String>,
    /// The peers it is about, most frequent first.
    pub peers: Vec<Peer>,
    /// Time of the first line.
    pub first: Option<Stamp>,
    /// Time of the last line.
    pub last: Option<Stamp>,
    /// Number of lines.
    pub count: u64,
    /// Some of its lines.
    pub evidence: Vec<Evidence>,
    /// Recognised errors in these lines.
    pub reasons: Vec<Related>,
    /// Lines of other entries that this caused.
    pub symptoms: Vec<Related>,
    pub links: Vec<String>,
    /// A built-in scenario that shows it.
    pub scenario: Option<String>,
    /// Versions with this wording.
    pub versions: Option<String>,
}

impl Incident {
    /// Adds to the title what a line says.
    pub(super) fn add_quote(&mut self, quote: String) {
        self.title = format!("{}: {quote}", self.title);
        self.quote = quote;
    }

    /// What to do, and what not to do.
    pub fn advice(&self) -> String {
        text::sentences([self.fix.as_str()].into_iter().chain(self.avoid.as_deref()))
    }
}

/// Something in the lines that a configuration may explain.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Clue {
    /// A process has no ingester in its ring.
    EmptyRing,
    /// The rate limit of a distributor, in bytes per second. It is a share of a common limit.
    SharedLimit(u64),
}

/// A peer that lines are about.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Peer {
    /// A pod, a memberlist name or an address.
    pub name: String,
    pub count: u64,
}

/// A line of a log, shortened.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Evidence {
    /// The file it is from.
    pub file: String,
    /// Its number, from 1; in a JSON array the number of the element.
    pub line: u64,
    /// Its text, without wrappers and shortened.
    pub text: String,
}

/// Lines of another entry.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Related {
    pub id: String,
    pub title: String,
    pub count: u64,
}

/// An event on the log's timeline.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Moment {
    pub at: Stamp,
    /// What sort of moment.
    pub kind: MomentKind,
    pub pod: String,
    /// What happened, in a few words.
    pub text: String,
    /// The entry, if there is one.
    pub id: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum MomentKind {
    Start,
    /// It joined the cluster.
    Joined,
    /// All its modules are running.
    Up,
    Incident,
    /// It declared another member dead.
    PeerFailed,
    /// It starts to shut down.
    Stopping,
    /// It has stopped cleanly.
    Stopped,
    Crashed,
    /// Its log ends without a shutdown, and a new process starts.
    Vanished,
}

/// Lines that are not in the catalogue, grouped with digits and names removed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnknownLine {
    /// `warn` or `error`.
    pub level: String,
    /// The message of the first one, shortened.
    pub text: String,
    /// Number of lines; a minimum if there were very many different ones.
    pub count: u64,
    /// The first of them.
    pub example: Evidence,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Totals {
    /// Lines, including empty ones.
    pub lines: u64,
    pub bytes: u64,
    /// Recognised lines.
    pub matched: u64,
    /// Lines at error or above.
    pub errors: u64,
    pub warnings: u64,
    /// Warnings and errors that are not in the catalogue.
    pub unknown: u64,
    /// Names of the files.
    pub files: Vec<String>,
    /// Pods, or files if no pod is named.
    pub pods: Vec<String>,
    /// The earliest time seen.
    pub first: Option<Stamp>,
    /// The latest time seen.
    pub last: Option<Stamp>,
    /// Loki versions logged at startup.
    pub versions: Vec<String>,
    /// Where the processes run, if their lines show it.
    #[serde(default)]
    pub place: Place,
    /// What is not in the result although it was given.
    #[serde(default)]
    pub left_out: LeftOut,
}

/// What a result does not have, because it was given twice or because there was too much of it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeftOut {
    /// Recognised lines, warnings and errors that were given more than once. Each counts once.
    pub repeated: u64,
    /// Older lines that were forgotten to make room for newer ones.
    pub older: u64,
    /// The time of the last forgotten line.
    pub until: Option<Stamp>,
    /// Older events that are not on the timeline.
    pub moments: u64,
    /// Whether there were so many pods that some count as one.
    pub pods: bool,
}

impl LeftOut {
    /// All of it in sentences.
    pub fn notes(&self) -> Vec<String> {
        let until = self.until.map_or_else(String::new, |at| format!(", the last from {}", at.to_text()));
        let notes = [
            (self.repeated > 0).then(|| match self.repeated {
                1 => "1 line was given more than once and counts once.".to_owned(),
                count => format!("{count} lines were given more than once and count once."),
            }),
            (self.older > 0).then(|| {
                format!(
                    "These logs have more events than fit: {}{until}, {} left out.",
                    text::plain_plural(self.older as usize, "older line"),
                    text::are(self.older as usize)
                )
            }),
            (self.moments > 0).then(|| {
                format!(
                    "The timeline leaves out {}.",
                    text::plain_plural(self.moments as usize, "older event")
                )
            }),
            self.pods
                .then(|| "There are too many pods to tell apart, so some of them count as one.".to_owned()),
        ];
        notes.into_iter().flatten().collect()
    }
}
