//! Writes the sentences of a result, with real names, counts and times.

use std::time::Duration;

use super::quote::without;
use crate::base::go::duration;
use crate::base::text::{sentences, short_list};
use crate::doctor::finding::Headline;
use crate::doctor::logs::analysis::process::host;
use crate::doctor::logs::model::{Incident, Peer, UnknownLine, Verdict};
use crate::doctor::logs::timestamp::Stamp;

/// Maximum number of names in a sentence; others are counted.
const LISTED: usize = 3;

/// Stands before what is over.
pub(crate) const EARLIER: &str = "Earlier: ";

/// Added if a log shows no problems.
const NO_PROOF: &str = "Logs don\u{2019}t show everything, so this doesn\u{2019}t prove that the cluster is healthy. Check \
                        that /ring on each pod lists all your ingesters as ACTIVE.";

/// Which pods logged it, how often, about which other nodes, and when.
pub(crate) fn happened(incident: &Incident, peers: &[Peer]) -> String {
    let about = match peers {
        [] => String::new(),
        peers => {
            let names = Vec::from_iter(peers.iter().map(|peer| match peers.len() {
                1 => peer.name.clone(),
                _ => format!("{} ({}×)", peer.name, peer.count),
            }));
            format!(" about {}", list(&names))
        }
    };
    format!(
        "{} logged it {}{about}{}.",
        list(&incident.pods),
        times(incident.count),
        when(incident.first, incident.last)
    )
}

/// The headline and reason for a whole result.
pub(crate) fn headline(
    verdict: Verdict,
    incidents: &[Incident],
    unknown: &[UnknownLine],
    count: u64,
) -> (Headline, String) {
    let errors = strange_errors(unknown);
    let first = incidents.first().filter(|first| first.verdict > Verdict::Harmless || errors.is_none());
    let Some(first) = first else {
        let text = nothing_known(incidents, errors, count);
        let error = unknown.iter().find(|line| line.level == "error").map_or("", |line| line.text.as_str());
        return (in_brief(text.clone().into(), &text, error), why_unknown(incidents, count));
    };
    let others = incidents.iter().skip(1).filter(|other| other.verdict == verdict && !other.routine);
    let others = Vec::from_iter(others.map(|other| other.title.as_str()));
    let more = match &others[..] {
        [] => String::new(),
        _ if verdict < Verdict::Look => String::new(),
        [one] => format!("Also: {one}."),
        [one, rest @ ..] => format!("Also: {one}; and {} more.", rest.len()),
    };
    let more = match errors {
        Some(errors) if verdict < Verdict::Act => sentences([&*more, &errors]),
        _ => more,
    };
    let who = Some(list(&first.pods)).filter(|_| !first.names_pod && !first.pods.is_empty());
    let at = first.first.map(|at| format!("{} UTC", at.clock()));
    let seen = Vec::from_iter(who.into_iter().chain(at)).join(", ");
    let seen = if seen.is_empty() { seen } else { format!(" ({seen})") };
    let then = if first.consequence.is_empty() { String::new() } else { format!("; {}", first.consequence) };
    let what = match verdict {
        _ if first.told => Headline::new(format!("{}{then}.", first.title), &more),
        Verdict::NothingFound if first.routine => {
            "No known problems. Ringside recognised only routine lines.".into()
        }
        Verdict::NothingFound => {
            Headline::new("No lasting problem.", &format!("{}{seen}{then}.", first.title))
        }
        _ => Headline::new(format!("{}{seen}{then}.", first.title), &more),
    };
    let what = match first.told || verdict > Verdict::NothingFound {
        true => in_brief(what, &format!("{}{then}.", first.title), &first.quote),
        false => what,
    };
    let why = match verdict {
        Verdict::Wait => {
            format!("{} Wait until {}.", first.why, first.until.as_deref().unwrap_or("these lines stop"))
        }
        // What to do stands by itself wherever this is shown.
        Verdict::Look | Verdict::Act => first.why.clone(),
        _ => format!("{NO_PROOF}{}", not_in_catalogue(count)),
    };
    (what, why)
}

/// A headline that can also be told in a few words: those of `text`, without what it quotes at length.
fn in_brief(headline: Headline, text: &str, quote: &str) -> Headline {
    match without(quote, text) {
        Some(brief) => Headline { brief, quote: quote.to_owned(), ..headline },
        None => Headline { brief: text.to_owned(), ..headline },
    }
}

/// How many error lines are unknown, and the most frequent of them.
fn strange_errors(unknown: &[UnknownLine]) -> Option<String> {
    let errors = || unknown.iter().filter(|line| line.level == "error");
    let most = errors().next()?;
    let count = errors().map(|line| line.count).sum::<u64>();
    Some(match count {
        1 => format!("1 error line is unknown: \u{201c}{}\u{201d}.", most.text),
        _ => format!(
            "{count} error lines are unknown. The most frequent one, logged {}: \u{201c}{}\u{201d}.",
            times(most.count),
            most.text
        ),
    })
}

fn nothing_known(incidents: &[Incident], errors: Option<String>, count: u64) -> String {
    match errors {
        Some(errors) => errors,
        None if incidents.is_empty() && count > 0 => {
            "There are no known messages about Loki\u{2019}s rings or memberlist, only unknown warnings."
                .to_owned()
        }
        None => "There are no known messages about Loki\u{2019}s rings or memberlist.".to_owned(),
    }
}

fn why_unknown(incidents: &[Incident], count: u64) -> String {
    match (incidents.is_empty(), count) {
        (true, 0) => "No line has the level warn or error, and Ringside recognised none.".to_owned(),
        (true, _) => {
            format!("No line has a known message about rings or memberlist.{}", not_in_catalogue(count))
        }
        (false, _) => {
            format!(
                "All recognised lines are routine or about something that is over.{}",
                not_in_catalogue(count)
            )
        }
    }
}

fn not_in_catalogue(count: u64) -> String {
    match count {
        0 => String::new(),
        1 => " 1 line at warn or error is unknown. It\u{2019}s listed, not interpreted.".to_owned(),
        count => {
            format!(" {count} lines at warn or error are unknown. They\u{2019}re listed, not interpreted.")
        }
    }
}

/// Whether two names mean the same peer: `loki-3 (10.0.0.3:9095)` and `loki-3`, or two ports of one host.
pub(crate) fn same_peer(a: &str, b: &str) -> bool {
    let parts = |name: &str| -> Vec<String> {
        name.split([' ', '(', ')'])
            .filter(|part| !part.is_empty())
            .map(|part| host(part).to_owned())
            .collect()
    };
    let others = parts(b);
    parts(a).iter().any(|part| others.contains(part))
}

fn when(first: Option<Stamp>, last: Option<Stamp>) -> String {
    match (first, last) {
        (Some(first), Some(last)) if last.seconds_since(first) > 0 => {
            let span = Duration::from_secs(last.seconds_since(first).unsigned_abs());
            format!(" from {} to {} UTC ({})", first.clock(), last.clock(), duration::format(span))
        }
        (Some(first), _) => format!(" at {} UTC", first.clock()),
        _ => String::new(),
    }
}

/// The first few names and the number of others.
pub(crate) fn list(names: &[String]) -> String {
    match names {
        [] => "A process".to_owned(),
        names => short_list(names, LISTED),
    }
}

/// `once`, `twice`, `3 times`
pub(crate) fn times(count: u64) -> String {
    match count {
        1 => "once".to_owned(),
        2 => "twice".to_owned(),
        n => format!("{n} times"),
    }
}
