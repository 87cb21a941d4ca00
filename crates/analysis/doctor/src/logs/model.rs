//! The result of log analysis, as plain data that is used in web worker messages, in JSON output and in
//! tests.

use ringside_cluster::platform::Platform;
use ringside_engine::base::text;
use ringside_finding::{Urgency, Verdict, format_follow_up};
use serde::{Deserialize, Serialize};

use super::parse::fields::LogFields;
use super::parse::request::LoggedRequest;
use super::timestamp::LogTime;

/// The result for one or more logs.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct LogReport {
    /// The verdict of the most urgent incident, or [`Urgency::NothingFound`] if no incident is worse than
    /// harmless.
    pub verdict: Urgency,
    /// The result in a sentence.
    pub headline: String,
    /// The length in bytes of the headline's summary: the start of `headline`, which says what is wrong. The
    /// rest describes the consequences.
    #[serde(default)]
    pub gist: usize,
    /// A shorter headline, without the pod, the time and any long quote. Empty if the headline can't be
    /// shortened.
    #[serde(default)]
    pub brief: String,
    /// The long quote that `brief` leaves out.
    #[serde(default)]
    pub quote: String,
    /// The explanation, in a sentence or two.
    pub why: String,
    /// A sentence on what not to do.
    pub avoid: Option<String>,
    /// Most urgent first.
    pub incidents: Vec<Incident>,
    /// Events in chronological order. Events without a timestamp are omitted.
    pub timeline: Vec<LogEvent>,
    /// Warnings and errors that are not in the catalogue, most frequent first.
    pub unknown: Vec<UnknownLine>,
    /// The number of unknown lines that aren't listed in `unknown`.
    pub unknown_others: u64,
    /// Recent failures, newest first.
    #[serde(default)]
    pub failing: Vec<RecentFailure>,
    pub totals: LogTotals,
}

impl LogReport {
    /// The verdict on the scale that all findings share.
    pub(crate) fn verdict(&self) -> Verdict {
        self.verdict.into()
    }

    /// Whether no line shows a problem. That doesn't prove that the cluster is healthy.
    pub(crate) const fn has_no_problem(&self) -> bool {
        matches!(self.verdict, Urgency::Unknown | Urgency::NothingFound)
    }

    /// Returns what to do after the first step; empty if nothing has to be done.
    pub fn fix(&self) -> &str {
        self.incidents.first().filter(|_| self.verdict() == Verdict::Act).map_or("", |incident| &incident.fix)
    }

    /// Joins the explanation, what to do after the first step, and what not to do.
    pub fn explanation_and_advice(&self) -> String {
        let follow_up = format_follow_up(self.fix());
        text::join_sentences([self.why.as_str(), &follow_up].into_iter().chain(self.avoid.as_deref()))
    }
}

/// A failure, with the times of the first and the last line that report it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecentFailure {
    /// The kind of failure.
    pub what: LoggedFailure,
    /// The time of the first line that reports the failure.
    pub first: Option<LogTime>,
    /// The time of the last line that reports the failure.
    pub last: Option<LogTime>,
}

/// A failure that appears only in logs, and not in the responses of a process's status endpoints.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LoggedFailure {
    Pushes,
    Queries,
    /// Connections to this address, such as `10.0.0.2:9095`, are refused.
    Refused(String),
    /// Connections to this address time out.
    Unanswered(String),
    /// Requests fail because a ring marks the instance at this host as UNHEALTHY.
    Unhealthy(String),
}

/// A set of log lines with the same meaning and verdict, or a cause that was inferred from many lines.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Incident {
    /// The ID of the catalogue entry or of the inferred cause.
    pub id: String,
    pub verdict: Urgency,
    /// What the lines mean, in a few words. An inferred cause has a whole sentence.
    pub title: String,
    /// Whether the title is a whole sentence that already names the pods and the time.
    #[serde(default)]
    pub told: bool,
    /// The part of the title that is quoted verbatim from a line: an error, names or addresses.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub quote: String,
    /// Whether the title names the pod that logged the lines.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub names_pod: bool,
    /// Which requests have failed since the incident began, in a few words.
    #[serde(default)]
    pub consequence: String,
    /// A summary of which pods logged the lines, how often, when, and about which peers.
    pub happened: String,
    /// The explanation of the verdict.
    pub why: String,
    /// For the verdict `wait`: until when to wait, or what to wait for.
    pub until: Option<String>,
    /// Whether the state of the rings shows when the wait is over.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub waits_for_rings: bool,
    /// What to check.
    pub check: String,
    /// Whether the question in `check` can be answered from the state of the rings.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub asks_rings: bool,
    pub fix: String,
    /// A sentence on what not to do.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub avoid: Option<String>,
    /// A detail in the lines that the user's configuration may explain.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clue: Option<ConfigClue>,
    /// Whether these are recognised info lines that need no attention.
    pub routine: bool,
    /// The pods that logged the lines.
    pub pods: Vec<String>,
    /// The peers that the lines are about, most frequent first.
    pub peers: Vec<PeerCount>,
    /// Time of the first line.
    pub first: Option<LogTime>,
    /// Time of the last line.
    pub last: Option<LogTime>,
    /// Number of lines.
    pub count: u64,
    /// A sample of the lines.
    pub evidence: Vec<EvidenceLine>,
    /// The recognised errors that are nested in these lines.
    pub reasons: Vec<RelatedLines>,
    /// The lines of other catalogue entries that this incident caused.
    pub symptoms: Vec<RelatedLines>,
    pub links: Vec<String>,
    /// A built-in scenario that demonstrates the incident.
    pub scenario: Option<String>,
    /// The Loki versions that use this wording.
    pub versions: Option<String>,
}

impl Incident {
    /// The verdict on the scale that all findings share. The field holds it under its name in JSON.
    pub fn verdict(&self) -> Verdict {
        self.verdict.into()
    }

    /// Whether Loki, or a client that quotes it, says that a limit refuses pushes.
    pub fn is_about_limits(&self) -> bool {
        let is_refused_batch = |line: &EvidenceLine| {
            let fields = LogFields::parse(&line.text);
            let request =
                LoggedRequest::of_gateway(&fields).or_else(|| LoggedRequest::of_client(&fields, false));
            request.is_some_and(|request| request.status == Some(429))
        };
        self.id == super::catalogue::LIMITS_ENTRY || self.evidence.iter().any(is_refused_batch)
    }

    /// Joins what to do and what not to do.
    pub fn advice(&self) -> String {
        text::join_sentences([self.fix.as_str()].into_iter().chain(self.avoid.as_deref()))
    }
}

/// A detail in the lines of an incident that the user's configuration may explain.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ConfigClue {
    /// A process has no ingester in its ring.
    EmptyRing,
    /// One distributor's share of a global rate limit, in bytes per second.
    SharedLimit(u64),
}

/// A peer, and the number of lines that are about it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeerCount {
    /// A pod, a memberlist name or an address. If the pod is known, it comes first: `loki-3 (10.0.0.3:9095)`.
    pub name: String,
    pub count: u64,
}

// The form of `name` is part of the JSON output, and the only place that a report has for a peer's two names.
impl PeerCount {
    pub(super) fn new(pod: &str, logged_name: &str, count: u64) -> Self {
        let name = if pod == logged_name { pod.to_owned() } else { format!("{pod} ({logged_name})") };
        Self { name, count }
    }

    /// The pod, and the name or address in the lines if that differs.
    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        let pair = self.name.strip_suffix(')').and_then(|name| name.split_once(" ("));
        std::iter::once(pair.map_or(&*self.name, |(pod, _)| pod))
            .chain(pair.map(|(_, logged_name)| logged_name))
    }
}

/// A line of a log, shortened.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EvidenceLine {
    pub file: String,
    /// The 1-based line number or, in a JSON array, the number of the element.
    pub line: u64,
    /// The text without wrappers, shortened.
    pub text: String,
}

/// The lines of another catalogue entry that belong to an incident.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RelatedLines {
    pub id: String,
    pub title: String,
    pub count: u64,
}

/// An event on the log's timeline.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct LogEvent {
    pub at: LogTime,
    pub kind: LogEventKind,
    pub pod: String,
    /// What happened, in a few words.
    pub text: String,
    /// The ID of the catalogue entry, if there is one.
    pub id: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LogEventKind {
    Start,
    /// The process joined the cluster.
    Joined,
    /// All of the process's modules are running.
    Up,
    Incident,
    /// The process declared another member dead.
    PeerFailed,
    /// The process begins to shut down.
    Stopping,
    /// The process has stopped cleanly.
    Stopped,
    Crashed,
    /// The process's log ends without a shutdown, and a new process starts.
    Vanished,
}

impl LogEventKind {
    pub(super) const fn is_routine(self) -> bool {
        matches!(self, Self::Start | Self::Joined | Self::Up | Self::Stopping | Self::Stopped)
    }
}

/// A kind of warning or error that isn't in the catalogue. Lines that differ only in numbers and quoted names
/// are counted together.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnknownLine {
    /// `warn` or `error`.
    pub level: String,
    /// The message of the first line, shortened.
    pub text: String,
    /// The number of lines; a lower bound if there were very many different ones.
    pub count: u64,
    /// The first line.
    pub example: EvidenceLine,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogTotals {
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
    pub first: Option<LogTime>,
    /// The latest time seen.
    pub last: Option<LogTime>,
    /// Loki versions logged at startup.
    pub versions: Vec<String>,
    /// The platform that the processes run on, if their lines show it.
    #[serde(default)]
    pub place: Platform,
    /// Input that isn't reflected in the result.
    #[serde(default)]
    pub left_out: Omissions,
}

/// Input that a result omits, because it was duplicated or exceeded a limit.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Omissions {
    /// The number of duplicate lines that were skipped. Only recognised lines, warnings and errors are
    /// counted.
    pub repeated: u64,
    /// The number of older lines that were evicted to make room for newer ones.
    pub older: u64,
    /// The time of the last evicted line.
    pub until: Option<LogTime>,
    /// The number of older events that are left off the timeline.
    pub moments: u64,
    /// Whether there were so many pods that some were merged into one.
    pub pods: bool,
}

impl Omissions {
    /// Returns a sentence for each kind of omission.
    pub fn notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        match self.repeated {
            0 => {}
            1 => notes.push("1 line was given more than once and counts once.".to_owned()),
            count => notes.push(format!("{count} lines were given more than once and count once.")),
        }
        if self.older > 0 {
            let lines = text::plural_without_separators(self.older as usize, "older line");
            let until =
                self.until.map_or_else(String::new, |time| format!(", the last from {}", time.to_rfc3339()));
            let are = text::is_or_are(self.older as usize);
            notes.push(format!("These logs have more events than fit: {lines}{until}, {are} left out."));
        }
        if self.moments > 0 {
            let events = text::plural_without_separators(self.moments as usize, "older event");
            notes.push(format!("The timeline leaves out {events}."));
        }
        if self.pods {
            notes.push("There are too many pods to tell apart, so some of them count as one.".to_owned());
        }
        notes
    }
}
