//! What logs add to pages. They tell the past, unless what they tell went on until a moment ago.

use super::facts::instances::Known;
use super::facts::names::Names;
use super::facts::overview::Overview;
use super::facts::recent_logs::{JUST_NOW, seconds};
use super::facts::view::is_same_host;
use super::wording::ask_all;
use super::{Finding, First, Part, Verdict};
use crate::base::text::sentences;
use crate::base::time::WallTime;
use crate::doctor::finding::{Headline, Urgency};
use crate::doctor::logs::catalogue::{Catalogue, Role};
use crate::doctor::logs::{EARLIER, Incident, Peer, Reading};

/// Causes that a log puts together only from what others say of an instance, which its ring tells as well.
const TOLD_BY_RINGS: [&str; 2] = ["lost", "few"];

/// Causes that rings don't show, and that make living ingesters look dead in them.
const HIDDEN: [&str; 2] = ["label", "store"];

/// Whether a log tells of such a cause.
pub(super) fn hides_ingesters(reading: &Reading) -> bool {
    reading.incidents.first().is_some_and(|worst| HIDDEN.contains(&worst.id.as_str()))
}

/// Adds what logs say to what was found in pages, unless that says it already.
pub(super) fn add(reading: &Reading, overview: &Overview<'_>, found: &mut Vec<Finding>) {
    let is_well = found.iter().any(|one| one.key == "service" && one.verdict == Verdict::Healthy);
    let is_answered = found.iter().any(|one| one.verdict == Verdict::Act);
    if reading.verdict <= Urgency::NothingFound && !overview.witnesses.is_empty() {
        return;
    }
    let verdict = match reading.verdict {
        Urgency::NothingFound if is_harmless(reading) => Verdict::Harmless,
        urgency => Verdict::from(urgency),
    };
    let worst = reading.incidents.first();
    if worst.is_some_and(|worst| is_told(worst, overview, found)) {
        return;
    }
    let asked = worst.filter(|worst| worst.asks_rings || worst.waits_for_rings);
    // What to change follows from the rings, so they come first.
    let open = asked.filter(|_| overview.views.is_empty());
    if asked.is_some() && open.is_none() && is_answered {
        return;
    }
    let last = worst.and_then(|worst| worst.last).map(seconds);
    let is_over = overview.heard.asked.zip(last).is_some_and(|(asked, last)| asked - last > JUST_NOW);
    let has_role = |role| worst.is_some_and(|worst| Catalogue::embedded().has_role(&worst.id, role));
    // Trouble with joining is over once all are in one ring, and so is what was to last until then.
    let is_about_joining = asked.is_some() || has_role(Role::UntilJoined);
    // And so are refusals by ingesters that have shown a sign of life since.
    let lives = |peer: &Peer| called(overview, peer).is_some_and(|known| !known.may_be_missed());
    let are_back =
        worst.is_some_and(|one| is_request(one) && !one.peers.is_empty() && one.peers.iter().all(lives));
    let is_past =
        is_well && (is_about_joining || are_back) && matches!(verdict, Verdict::CantTell | Verdict::Wait);
    let past = match (is_past, is_over) {
        _ if overview.heard.fails() => None,
        (true, _) => Some(Verdict::Healthy),
        (false, true) => Some(Verdict::Harmless),
        (false, false) => None,
    };
    let is_for_later = has_role(Role::Later) && !overview.heard.fails();
    let later = if overview.views.is_empty() { Verdict::CantTell } else { Verdict::Harmless };
    let verdict = match past {
        Some(past) => past,
        None if is_for_later => verdict.max(later),
        None => verdict,
    };
    let (why, avoid, mut repeats) = match (past, open) {
        (Some(Verdict::Healthy), _) if are_back => {
            ("That\u{2019}s over: these ingesters are back.", None, Vec::new())
        }
        (Some(Verdict::Healthy), _) => {
            ("That\u{2019}s over: all ingesters are in one ring now.", None, Vec::new())
        }
        (_, Some(open)) => (open.why.as_str(), None, vec![Part::Why]),
        (_, None) => (reading.why.as_str(), reading.avoid.as_ref(), told_by(reading.verdict)),
    };
    // A log has addresses where a ring has names.
    let peers = worst.into_iter().flat_map(|worst| &worst.peers).map(|peer| peer.name.as_str());
    let pods = Names::of(overview).explain(peers);
    let (gist, follows) = match reading.parts() {
        // That no problem lasts is what this verdict means.
        (_, what)
            if verdict == Verdict::Harmless
                && reading.verdict == Urgency::NothingFound
                && !what.is_empty() =>
        {
            (what, "")
        }
        parts => parts,
    };
    let earlier = if past.is_some() && !gist.starts_with(EARLIER) { EARLIER } else { "" };
    // What is over is told in the past.
    let gist =
        if past.is_some() { gist.replace(" and runs alone", " and ran alone") } else { gist.to_owned() };
    let what = Headline::new(format!("{earlier}{gist}"), &sentences([follows, &*pods]));
    let brief = Some(&reading.brief).filter(|brief| !brief.is_empty());
    let brief = brief.map_or_else(String::new, |brief| format!("{earlier}{brief}"));
    let what = Headline { brief, quote: reading.quote.clone(), ..what };
    let first = match open {
        Some(_) => ask_all(),
        // What is over has no first step.
        None if past.is_some() => First::default(),
        None => First { what: worst.map(|worst| worst.check.clone()).unwrap_or_default(), command: None },
    };
    if open.is_none() && verdict < Verdict::Harmless {
        repeats.push(Part::Check);
    }
    let since = worst.and_then(|worst| worst.first);
    found.push(Finding {
        avoid: avoid.into_iter().cloned().collect(),
        repeats,
        since: since.map(|first| WallTime::from_unix_secs(seconds(first))),
        fix: if open.is_some() || past == Some(Verdict::Healthy) {
            String::new()
        } else {
            reading.fix().to_owned()
        },
        scenario: worst.and_then(|worst| worst.scenario.clone()),
        ..Finding::new("log", verdict, what, why, first)
    });
}

/// Whether a log has only known messages, and one of them looks worse than it is.
fn is_harmless(reading: &Reading) -> bool {
    reading.totals.unknown == 0 && reading.incidents.first().is_some_and(|first| !first.routine)
}

/// What the reason for a verdict on a log has of its most urgent incident.
fn told_by(verdict: Urgency) -> Vec<Part> {
    match verdict {
        Urgency::Act => vec![Part::Why, Part::Fix],
        Urgency::Wait | Urgency::Look => vec![Part::Why],
        Urgency::Unknown | Urgency::NothingFound | Urgency::Harmless => Vec::new(),
    }
}

/// Whether pages tell the same of the same instances. What only the log knows of a loss is added there.
fn is_told(worst: &Incident, overview: &Overview<'_>, found: &mut [Finding]) -> bool {
    if !is_request(worst) && !TOLD_BY_RINGS.contains(&worst.id.as_str()) {
        return false;
    }
    // A port of gossip that is closed is the reason for what pages show.
    let is_split = |one: &Finding| ["split", "unheard"].contains(&one.key);
    if is_request(worst) && found.iter().any(is_split) && overview.closed_gossip().is_some() {
        return true;
    }
    let are_told = worst.peers.iter().all(|peer| called(overview, peer).is_some_and(Known::may_be_missed));
    let is_loss = |one: &&mut Finding| {
        let is_about_ingesters = ["service", "unreached", "zones-or-not"].contains(&one.key);
        is_about_ingesters && matches!(one.verdict, Verdict::Act | Verdict::NoSpare)
    };
    let Some(loss) = found.iter_mut().find(is_loss).filter(|_| are_told) else { return false };
    // Requests that fail although only some are lost have another reason.
    if is_request(worst) && loss.verdict != Verdict::Act && overview.heard.fails() {
        return false;
    }
    // A log that only has their addresses knows no more of them than the ring.
    let names = Names::of(overview);
    if worst.id == "lost" && worst.peers.iter().all(|peer| names.pod_at(&peer.name).is_none()) {
        loss.why = format!("{} {}", worst.why, loss.why);
        loss.repeats.push(Part::Why);
    }
    true
}

/// Whether lines only say that requests fail, or connections.
fn is_request(worst: &Incident) -> bool {
    let catalogue = Catalogue::embedded();
    let has_effect = |entry| catalogue.effect(entry).is_some();
    catalogue.has_role(&worst.id, Role::Request) || catalogue.index(&worst.id).is_some_and(has_effect)
}

/// The instance that a log means, by its name, its address, or both.
fn called<'c>(overview: &'c Overview<'_>, peer: &Peer) -> Option<&'c Known> {
    let is_it = |known: &&Known| {
        let mut names = peer.name.split([' ', '(', ')']).filter(|name| !name.is_empty());
        names.any(|name| *known.id == *name || known.addrs.iter().any(|addr| is_same_host(addr, name)))
    };
    overview.known.iter().find(is_it)
}
