//! Fewer ingesters than the replication factor needs, although none was lost: the ring never had more.

use std::collections::BTreeSet;

use super::template::{Cause, NAMED, called};
use super::user_impact::Harm;
use crate::base::text::{capital, short_list};
use crate::cluster::platform::address_or;
use crate::doctor::finding::templates::Words;
use crate::doctor::logs::analysis::Analysis;
use crate::doctor::logs::analysis::line_facts::{Others, Quorum};
use crate::doctor::logs::catalogue::{Effect, Role, program};
use crate::doctor::logs::model::Clue;

/// Seconds from a start until the others have heard of it.
const JOINING: i64 = 60;

pub(super) fn find(analysis: &Analysis<'_>, harm: &Harm) -> Option<Cause> {
    few(analysis, harm).or_else(|| no_compactor(analysis, harm))
}

fn few(analysis: &Analysis<'_>, harm: &Harm) -> Option<Cause> {
    let missed = analysis.signs.short.iter().filter(|(_, (quorum, _))| quorum.need > quorum.found);
    // Requests that fail for another reason by now say nothing about the ring.
    let mut lately =
        missed.filter(|(_, (_, at))| harm.last().zip(*at).is_none_or(|(last, at)| at.plus(JOINING) >= last));
    let (process, (quorum, _)) = lately.next()?;
    let pod = called(analysis, analysis.processes.get(*process as usize)?);
    if !harm.goes_on() {
        return grown(analysis, *process, &pod, harm);
    }
    // Cortex, Tempo and Mimir log the same.
    let seen_by = if program::is_one(&pod) { program::UNKNOWN } else { pod.as_str() };
    let Quorum { need, found, zones, others } = *quorum;
    let name = match others {
        Others::None => "few/none",
        _ if found == 0 => "few/dead",
        Others::Unhealthy if zones => "few/unhealthy-zones",
        Others::Unhealthy => "few/unhealthy",
        Others::Unsaid if zones => "few/zones",
        Others::Unsaid => "few",
    };
    let words: &Words<'_> = &[
        ("ring", &seen_by),
        ("need", &need),
        ("found", &found),
        ("less", &(2 * need).saturating_sub(2)),
        ("more", &(2 * need).saturating_sub(1)),
        ("others", &unsaid(analysis, zones)),
    ];
    let mut cause = Cause::new(name, words).followed_by(harm.words(None)).about([pod.clone()]);
    cause.incident.clue = (others == Others::None).then_some(Clue::EmptyRing);
    Some(cause.with_lines(analysis, Some(*process)))
}

/// Where the other ingesters are. Since Loki 2.4 the line lists those that are unhealthy.
fn unsaid(analysis: &Analysis<'_>, zones: bool) -> String {
    let others_are =
        if zones { "in the other zones, the ingesters for this push are" } else { "the others are" };
    let is_old = |version: &String| {
        let mut numbers = version.split('.').map(str::parse::<u32>);
        matches!((numbers.next(), numbers.next()), (Some(Ok(major)), Some(Ok(minor))) if (major, minor) < (2, 4))
    };
    let versions = &analysis.totals.versions;
    match versions.is_empty() || versions.iter().any(is_old) {
        true => format!("{} UNHEALTHY or missing from the ring.", capital(others_are)),
        false => format!("None is listed as unhealthy, so {others_are} missing from the ring."),
    }
}

/// Requests that failed until more processes had started.
fn grown(analysis: &Analysis<'_>, process: u32, pod: &str, harm: &Harm) -> Option<Cause> {
    let end = harm.end()?;
    let others = analysis.processes.iter().zip(0_u32..).filter(|(_, number)| *number != process);
    let mut starts = others.flat_map(|(other, _)| &other.runs).filter_map(|run| run.joined.or(run.start));
    let own = analysis.processes.get(process as usize)?.runs.iter();
    let joined = own.filter(|run| run.facts.reached > 1).filter_map(|run| run.joined).max();
    if !starts.any(|start| start.plus(JOINING) >= end) && joined < Some(end) {
        return None;
    }
    let is_late = analysis.lines_in(process, None, Role::Unresolved).next().is_some();
    let because = if is_late && joined.is_some() {
        ", because the names in its join list didn\u{2019}t resolve at first"
    } else {
        ""
    };
    let cause = Cause::new("few/before", &[("ring", &pod), ("because", &because)]);
    Some(cause.followed_by(harm.words(None)).about([pod.to_owned()]).at(Some(end), None))
}

/// The compactor's ring lists an instance that is gone, so no other instance may compact.
fn no_compactor(analysis: &Analysis<'_>, harm: &Harm) -> Option<Cause> {
    let since = harm.since(Effect::NoCompaction)?;
    let keys = analysis.groups.all.iter().map(|group| &group.key);
    let keys = keys.filter(|key| analysis.catalogue.effect(key.entry as usize) == Some(Effect::NoCompaction));
    let waiting = BTreeSet::from_iter(keys.map(|key| key.process));
    let listed =
        analysis.signs.listed.iter().filter(|((by, _), listed)| !listed.by_ingesters && waiting.contains(by));
    let hosts = Vec::from_iter(listed.map(|((_, host), _)| host.as_str()));
    let first = hosts.first()?;
    let words: &Words<'_> = &[
        ("since", &since.map_or_else(String::new, |at| format!(" since {}", at.clock()))),
        ("instances", &short_list(&hosts, NAMED)),
        ("first", &address_or(first, "ADDRESS")),
    ];
    Some(Cause::new("compactor", words).at(since, None).with_lines(analysis, None))
}
