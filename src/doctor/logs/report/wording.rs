//! Formats the sentences of a log report: the headline, the explanation, and the summary of each incident.

use std::time::Duration;

use super::quote::without_long_quote;
use crate::base::go::duration;
use crate::base::text::{format_short_list, join_sentences};
use crate::doctor::finding::{Headline, Urgency};
use crate::doctor::logs::analysis::process::host_of;
use crate::doctor::logs::model::{Incident, PeerCount, UnknownLine};
use crate::doctor::logs::timestamp::LogTime;

/// The maximum number of names that are listed in one sentence. The rest appear as a count.
const MAX_LISTED_NAMES: usize = 3;

/// Prefixes the title of an incident that is over.
pub(crate) const EARLIER_PREFIX: &str = "Earlier: ";

/// The note that is added if a log shows no problems.
const NO_PROOF_NOTE: &str = "Logs don’t show everything, so this doesn’t prove that the cluster is healthy. Check \
                        that /ring on each pod lists all your ingesters as ACTIVE.";

/// Describes which pods logged an incident, how often, about which peers, and when.
pub(crate) fn describe_occurrence(incident: &Incident, peers: &[PeerCount]) -> String {
    let peers_phrase = match peers {
        [] => String::new(),
        peers => {
            let names: Vec<_> = peers
                .iter()
                .map(|peer| match peers.len() {
                    1 => peer.name.clone(),
                    _ => format!("{} ({}×)", peer.name, peer.count),
                })
                .collect();
            format!(" about {}", list_names(&names))
        }
    };
    format!(
        "{} logged it {}{peers_phrase}{}.",
        list_names(&incident.pods),
        format_repeat_count(incident.count),
        format_time_range(incident.first, incident.last)
    )
}

/// Returns the headline and the explanation for a whole report.
pub(crate) fn headline_and_explanation(
    verdict: Urgency,
    incidents: &[Incident],
    unknown: &[UnknownLine],
    unknown_count: u64,
) -> (Headline, String) {
    let unknown_errors_note = describe_unknown_errors(unknown);
    let top_incident =
        incidents.first().filter(|first| first.verdict > Urgency::Harmless || unknown_errors_note.is_none());
    let Some(top_incident) = top_incident else {
        let text = no_match_headline(incidents, unknown_errors_note, unknown_count);
        let error = unknown.iter().find(|line| line.level == "error").map_or("", |line| line.text.as_str());
        return (
            with_short_summary(text.clone().into(), &text, error),
            no_match_explanation(incidents, unknown_count),
        );
    };
    let others = incidents.iter().skip(1).filter(|other| other.verdict == verdict && !other.routine);
    let others: Vec<_> = others.map(|other| other.title.as_str()).collect();
    let also_note = match &others[..] {
        [] => String::new(),
        _ if verdict < Urgency::Look => String::new(),
        [title] => format!("Also: {title}."),
        [title, rest @ ..] => format!("Also: {title}; and {} more.", rest.len()),
    };
    let also_note = match unknown_errors_note {
        Some(note) if verdict < Urgency::Act => join_sentences([&*also_note, &note]),
        _ => also_note,
    };
    let pods = Some(list_names(&top_incident.pods))
        .filter(|_| !top_incident.names_pod && !top_incident.pods.is_empty());
    let time = top_incident.first.map(|time| format!("{} UTC", time.time_of_day()));
    let origin = pods.into_iter().chain(time).collect::<Vec<_>>().join(", ");
    let origin = if origin.is_empty() { origin } else { format!(" ({origin})") };
    let consequence = if top_incident.consequence.is_empty() {
        String::new()
    } else {
        format!("; {}", top_incident.consequence)
    };
    let report_headline = match verdict {
        _ if top_incident.told => Headline::new(format!("{}{consequence}.", top_incident.title), &also_note),
        Urgency::NothingFound if top_incident.routine => {
            "No known problems. Ringside recognised only routine lines.".into()
        }
        Urgency::NothingFound => {
            Headline::new("No lasting problem.", &format!("{}{origin}{consequence}.", top_incident.title))
        }
        _ => Headline::new(format!("{}{origin}{consequence}.", top_incident.title), &also_note),
    };
    let report_headline = if top_incident.told || verdict > Urgency::NothingFound {
        with_short_summary(
            report_headline,
            &format!("{}{consequence}.", top_incident.title),
            &top_incident.quote,
        )
    } else {
        report_headline
    };
    let explanation = match verdict {
        Urgency::Wait => {
            format!(
                "{} Wait until {}.",
                top_incident.why,
                top_incident.until.as_deref().unwrap_or("these lines stop")
            )
        }
        // The advice is left out, because it is always shown separately.
        Urgency::Look | Urgency::Act => top_incident.why.clone(),
        _ => format!("{NO_PROOF_NOTE}{}", unknown_lines_note(unknown_count)),
    };
    (report_headline, explanation)
}

/// Sets a headline's short summary to `text`, without `quote` if the quote is long.
fn with_short_summary(headline: Headline, text: &str, quote: &str) -> Headline {
    match without_long_quote(quote, text) {
        Some(brief) => Headline { short_summary: brief, quote: quote.to_owned(), ..headline },
        None => Headline { short_summary: text.to_owned(), ..headline },
    }
}

/// Describes how many error lines are unknown, and quotes the most frequent one.
fn describe_unknown_errors(unknown: &[UnknownLine]) -> Option<String> {
    let errors = || unknown.iter().filter(|line| line.level == "error");
    let most_frequent = errors().next()?;
    let count = errors().map(|line| line.count).sum::<u64>();
    Some(match count {
        1 => format!("1 error line is unknown: “{}”.", most_frequent.text),
        _ => format!(
            "{count} error lines are unknown. The most frequent one, logged {}: “{}”.",
            format_repeat_count(most_frequent.count),
            most_frequent.text
        ),
    })
}

fn no_match_headline(
    incidents: &[Incident],
    unknown_errors_note: Option<String>,
    unknown_count: u64,
) -> String {
    match unknown_errors_note {
        Some(note) => note,
        None if incidents.is_empty() && unknown_count > 0 => {
            "There are no known messages about Loki’s rings or memberlist, only unknown warnings.".to_owned()
        }
        None => "There are no known messages about Loki’s rings or memberlist.".to_owned(),
    }
}

fn no_match_explanation(incidents: &[Incident], unknown_count: u64) -> String {
    match (incidents.is_empty(), unknown_count) {
        (true, 0) => "No line has the level warn or error, and Ringside recognised none.".to_owned(),
        (true, _) => {
            format!(
                "No line has a known message about rings or memberlist.{}",
                unknown_lines_note(unknown_count)
            )
        }
        (false, _) => {
            format!(
                "All recognised lines are routine or about something that is over.{}",
                unknown_lines_note(unknown_count)
            )
        }
    }
}

fn unknown_lines_note(count: u64) -> String {
    match count {
        0 => String::new(),
        1 => " 1 line at warn or error is unknown. It’s listed, not interpreted.".to_owned(),
        count => {
            format!(" {count} lines at warn or error are unknown. They’re listed, not interpreted.")
        }
    }
}

/// Whether two names mean the same peer: `loki-3 (10.0.0.3:9095)` and `loki-3`, or two ports of one host.
pub(crate) fn is_same_peer(a: &str, b: &str) -> bool {
    let name_parts = |name: &str| -> Vec<String> {
        name.split([' ', '(', ')'])
            .filter(|part| !part.is_empty())
            .map(|part| host_of(part).to_owned())
            .collect()
    };
    let b_parts = name_parts(b);
    name_parts(a).iter().any(|part| b_parts.contains(part))
}

fn format_time_range(first: Option<LogTime>, last: Option<LogTime>) -> String {
    match (first, last) {
        (Some(first), Some(last)) if last.seconds_since(first) > 0 => {
            let elapsed = Duration::from_secs(last.seconds_since(first).unsigned_abs());
            format!(
                " from {} to {} UTC ({})",
                first.time_of_day(),
                last.time_of_day(),
                duration::format(elapsed)
            )
        }
        (Some(first), _) => format!(" at {} UTC", first.time_of_day()),
        _ => String::new(),
    }
}

/// Lists the first few names, followed by the number of the others.
pub(crate) fn list_names(names: &[String]) -> String {
    match names {
        [] => "A process".to_owned(),
        names => format_short_list(names, MAX_LISTED_NAMES),
    }
}

/// Returns `once`, `twice` or `3 times`.
pub(crate) fn format_repeat_count(count: u64) -> String {
    match count {
        1 => "once".to_owned(),
        2 => "twice".to_owned(),
        n => format!("{n} times"),
    }
}
