//! Words the headline and the explanation of a whole report, from its incidents.

use ringside_engine::base::text::{join_sentences, plural_without_separators};
use ringside_finding::{Urgency, Verdict};

use super::message::find_reason;
use super::wording::{format_repeat_count, list_names};
use crate::logs::catalogue::Catalogue;
use crate::logs::catalogue::placeholders::{Placeholders, Subject, Tense};
use crate::logs::cause::{CauseKind, ErrorAdvice, FailurePeriod, advice_for_any_message, describe_periods};
use crate::logs::model::{Incident, LogReport, LoggedFailure, UnknownLine};

/// The note that is added if a log shows no problems.
const NO_PROOF_NOTE: &str = "Logs don’t show everything, so this doesn’t prove that the cluster is healthy. Check \
                        that /ring on each pod lists all your ingesters as ACTIVE.";

/// A longer quote is left out of the brief form of a headline.
const MAX_BRIEF_QUOTE_CHARS: usize = 60;

/// The parts of a headline.
#[derive(Debug, Default)]
pub(crate) struct LogHeadline {
    /// What is wrong.
    pub(crate) summary: String,
    /// What else there is to know; may be empty.
    pub(crate) note: String,
    /// The summary without the pod, the time and any long quote. Empty if it can't be shortened.
    pub(crate) brief: String,
    /// The quote that `brief` leaves out.
    pub(crate) quote: String,
}

impl LogHeadline {
    /// Words a finished report. The past tense is for a problem that other inputs show to be over.
    pub(crate) fn of(report: &LogReport, tense: Tense) -> Self {
        let (brief, quote) = (report.brief.clone(), report.quote.clone());
        let headline = match (top_incident(report), tense) {
            (None, _) => Self { summary: report.headline.clone(), note: String::new(), brief, quote },
            (Some(top), Tense::Present) => Self { brief, quote, ..incident_headline(report, top, "") },
            (Some(top), Tense::Past) => {
                let past = in_past_tense(report, top);
                incident_headline(report, &past, &past.title)
            }
        };
        if tense == Tense::Present {
            return headline;
        }
        let [summary, brief] = [&headline.summary, &headline.brief].map(|text| format!("Earlier: {text}"));
        Self { summary, brief, ..Self::default() }
    }
}

impl LogReport {
    /// The most frequent unknown line with a known cause in it, unless the headline is about an incident.
    pub(crate) fn known_cause(&self) -> Option<(&UnknownLine, ErrorAdvice)> {
        if top_incident(self).is_some() {
            return None;
        }
        let has_errors = self.unknown.iter().any(is_error);
        let mut lines = self.unknown.iter().filter(|line| is_error(line) == has_errors);
        // The text of a long error lacks its end, where the cause is.
        let advice_for = |line: &UnknownLine| {
            [&line.text, &line.example.text].into_iter().find_map(|text| advice_for_any_message(text))
        };
        lines.find_map(|line| Some((line, advice_for(line)?)))
    }

    /// The report as it would be with only these of its incidents, and without unknown lines.
    pub(crate) fn with_incidents(&self, incidents: Vec<Incident>) -> Self {
        let top = incidents.first();
        let title = top.map(|top| top.title.clone()).unwrap_or_default();
        let mut report = Self {
            verdict: Urgency::of_log(top.map(Incident::verdict)),
            failing: self.failing.clone(),
            totals: self.totals.clone(),
            incidents,
            ..Self::default()
        };
        write_headline(&mut report, &title, true);
        report
    }
}

fn in_past_tense(report: &LogReport, top: &Incident) -> Incident {
    // If the log itself shows that a cause is over, it's in the past tense already.
    if top.told && top.verdict() == Verdict::CantTell {
        return top.clone();
    }
    let subject = Subject::of(&top.pods, &report.totals.files);
    let catalogue = Catalogue::embedded();
    let template = match CauseKind::of(top) {
        Some(CauseKind::TooFew) => Some("{Process} saw too few ingesters"),
        Some(CauseKind::JoinAddress) => Some("{Process} couldn’t resolve its join address"),
        Some(_) => None,
        None => catalogue.index_of(&top.id).and_then(|entry| catalogue.texts(entry).past.as_deref()),
    };
    let fill = |text: &str| Placeholders { subject, ..Placeholders::default() }.fill(text);
    let title = match (template, find_reason(top)) {
        (Some(text), Some((_, reason))) => format!("{}, because {}", fill(text), fill(&reason.as_reason)),
        (Some(text), None) => fill(text),
        (None, _) => top.title.clone(),
    };
    let names_pod = template.map_or(top.names_pod, |text| subject.is_named_in(text));
    let period = |kind: LoggedFailure| {
        let failure =
            report.failing.iter().find(|failure| failure.what == kind && !top.consequence.is_empty())?;
        Some(FailurePeriod { tense: Tense::Past, first: failure.first?, last: failure.last? })
    };
    let consequence = describe_periods(period(LoggedFailure::Pushes), period(LoggedFailure::Queries));
    Incident { title, names_pod, consequence, ..top.clone() }
}

/// Fills in the texts at the top of a report. `short_title` is the first incident's title without its quote.
pub(super) fn write_headline(report: &mut LogReport, short_title: &str, has_log_lines: bool) {
    let (headline, why) = match top_incident(report) {
        Some(top) => (incident_headline(report, top, short_title), explain_incident(report, top)),
        None => (unknown_headline(report, has_log_lines), explain_no_match(report, has_log_lines)),
    };
    let LogHeadline { summary, note, brief, quote } = headline;
    (report.headline, report.gist) = (join_sentences([&*summary, &note]), summary.len());
    (report.brief, report.quote, report.why) = (brief, quote, why);
    let urgent = report.incidents.first().filter(|top| top.verdict() == Verdict::Act);
    report.avoid = urgent.and_then(|top| top.avoid.clone());
}

/// Returns the incident that the headline is about. An unknown error matters more than a harmless incident.
fn top_incident(report: &LogReport) -> Option<&Incident> {
    let has_unknown_errors = report.unknown.iter().any(is_error);
    report.incidents.first().filter(|first| first.verdict().needs_attention() || !has_unknown_errors)
}

fn incident_headline(report: &LogReport, top: &Incident, short_title: &str) -> LogHeadline {
    let consequence =
        if top.consequence.is_empty() { String::new() } else { format!("; {}", top.consequence) };
    let statement = format!("{}{}{consequence}.", top.title, origin(top));
    if report.has_no_problem() && !top.told {
        let (summary, note) = if top.routine {
            ("No known problems. Ringside recognised only routine lines.", String::new())
        } else {
            ("No lasting problem.", statement)
        };
        return LogHeadline { summary: summary.to_owned(), note, ..LogHeadline::default() };
    }
    let (title, quote) =
        if is_long(&top.quote) { (short_title, top.quote.clone()) } else { (&*top.title, String::new()) };
    LogHeadline {
        summary: statement,
        note: also_note(report),
        brief: format!("{title}{consequence}."),
        quote,
    }
}

fn also_note(report: &LogReport) -> String {
    let others =
        report.incidents.iter().skip(1).filter(|other| other.verdict == report.verdict && !other.routine);
    let others: Vec<_> = others.map(|other| other.title.as_str()).collect();
    let note = match &others[..] {
        [] => String::new(),
        [title] => format!("Also: {title}."),
        [title, rest @ ..] => format!("Also: {title}; and {} more.", rest.len()),
    };
    let errors: Vec<_> = report.unknown.iter().filter(|line| is_error(line)).collect();
    match describe_unknown(&errors, "error").filter(|_| report.verdict() != Verdict::Act) {
        Some(unknown) => join_sentences([&*note, &unknown.summary]),
        None => note,
    }
}

/// Returns the pods and the time in parentheses, after a space.
fn origin(incident: &Incident) -> String {
    let pods = (!incident.names_pod && !incident.pods.is_empty()).then(|| list_names(&incident.pods));
    let time = incident.first.map(|time| format!("{} UTC", time.time_of_day()));
    let parts: Vec<_> = pods.into_iter().chain(time).collect();
    if incident.told || parts.is_empty() { String::new() } else { format!(" ({})", parts.join(", ")) }
}

fn is_long(quote: &str) -> bool {
    quote.chars().count() > MAX_BRIEF_QUOTE_CHARS
}

fn is_error(line: &UnknownLine) -> bool {
    line.level == "error"
}

fn explain_incident(report: &LogReport, top: &Incident) -> String {
    match report.verdict() {
        _ if report.has_no_problem() => {
            let why = if top.routine { "" } else { &top.why };
            join_sentences([why, NO_PROOF_NOTE]) + &unknown_lines_note(report.totals.unknown)
        }
        Verdict::Wait => {
            format!("{} Wait until {}.", top.why, top.until.as_deref().unwrap_or("these lines stop"))
        }
        // The advice is left out, because it is always shown separately.
        _ => top.why.clone(),
    }
}

fn unknown_headline(report: &LogReport, has_log_lines: bool) -> LogHeadline {
    let (errors, warnings): (Vec<_>, Vec<_>) = report.unknown.iter().partition(|line| is_error(line));
    if let Some((line, ErrorAdvice { explanation: Some(meaning), .. })) = report.known_cause() {
        let summary = format!(
            "{} has a known cause: {meaning}.",
            if is_error(line) { "An error" } else { "A warning" }
        );
        let note = format!("It says: “{}”.", line.text);
        return LogHeadline { brief: summary.clone(), summary, note, quote: String::new() };
    }
    describe_unknown(&errors, "error").or_else(|| describe_unknown(&warnings, "warning")).unwrap_or_else(
        || {
            let summary = if has_log_lines {
                "There are no known messages about Loki’s rings or memberlist."
            } else {
                "Ringside can’t read this as a log."
            };
            LogHeadline { summary: summary.to_owned(), brief: summary.to_owned(), ..LogHeadline::default() }
        },
    )
}

/// Counts unknown lines of one level, and quotes the most frequent one.
fn describe_unknown(lines: &[&UnknownLine], noun: &str) -> Option<LogHeadline> {
    let UnknownLine { text, count: repeats, .. } = lines.first()?;
    let count = lines.iter().map(|line| line.count).sum::<u64>();
    let subject = plural_without_separators(count as usize, noun);
    let statement = format!("{subject} {} a known ring problem", if count == 1 { "isn’t" } else { "aren’t" });
    let summary = match lines {
        [_] => format!("{statement}: “{text}”."),
        _ => {
            format!("{statement}. The most frequent one, logged {}: “{text}”.", format_repeat_count(*repeats))
        }
    };
    let (brief, quote) = if is_long(text) {
        (format!("{statement}."), text.clone())
    } else {
        (summary.clone(), String::new())
    };
    Some(LogHeadline { summary, note: String::new(), brief, quote })
}

fn explain_no_match(report: &LogReport, has_log_lines: bool) -> String {
    let finding = match (report.incidents.is_empty(), report.totals.unknown) {
        (true, 0) if !has_log_lines => {
            "It found no line with a level and a message, so it can’t tell whether there are warnings or errors. \
             Give it the lines as Loki wrote them, in logfmt or JSON."
        }
        (true, 0) => "No line that Ringside could read has the level warn or error, and it recognised none.",
        (true, _) => "No line has a known message about rings or memberlist.",
        (false, _) => "All recognised lines are routine or about something that is over.",
    };
    format!("{finding}{}", unknown_lines_note(report.totals.unknown))
}

fn unknown_lines_note(count: u64) -> String {
    match count {
        0 => String::new(),
        1 => " 1 line at warn or error is unknown. It’s listed, not interpreted.".to_owned(),
        count => format!(" {count} lines at warn or error are unknown. They’re listed, not interpreted."),
    }
}
