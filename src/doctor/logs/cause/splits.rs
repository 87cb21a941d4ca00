//! Clusters that are split by different labels, and processes that share one ID.

use std::collections::{BTreeMap, BTreeSet};

use super::template::{Cause, NAMED, clock};
use crate::base::text::{list, short_list};
use crate::doctor::finding::templates::Words;
use crate::doctor::logs::analysis::Analysis;
use crate::doctor::logs::analysis::process::{Process, Run};
use crate::doctor::logs::catalogue::Role;
use crate::doctor::logs::timestamp::Stamp;

/// Two runs are one after the other if they share fewer seconds.
const AT_ONCE: i64 = 20;

pub(super) fn find(analysis: &Analysis<'_>) -> Option<Cause> {
    labels(analysis).or_else(|| twins(analysis))
}

/// The last run of each process, with its number.
fn last_runs<'a>(analysis: &'a Analysis<'_>) -> impl Iterator<Item = (&'a Process, &'a Run)> {
    analysis.processes.iter().filter_map(|process| Some((process, process.runs.last()?)))
}

/// Nodes with different cluster labels.
fn labels(analysis: &Analysis<'_>) -> Option<Cause> {
    let mut by_label = BTreeMap::<&str, BTreeSet<&str>>::new();
    let mut since = None::<Stamp>;
    let mut latest = BTreeMap::<&str, (&Run, &str)>::new();
    for (process, run) in last_runs(analysis) {
        let Some(label) = run.facts.label.as_deref() else { continue };
        let known = latest.entry(process.shown_name()).or_insert((run, label));
        if run.first > known.0.first {
            *known = (run, label);
        }
    }
    for (name, (run, label)) in latest {
        by_label.entry(label).or_default().insert(name);
        since = since.max(run.start);
    }
    if by_label.len() < 2 || analysis.lines(Role::OtherLabel).next().is_none() {
        return None;
    }
    let mut sides = Vec::from_iter(by_label);
    sides.sort_by_key(|(label, names)| (names.len(), *label));
    let told = sides.iter().map(|(label, names)| {
        let names = Vec::from_iter(names.iter().copied());
        let has = if names.len() == 1 { "has" } else { "have" };
        let label = if label.is_empty() { "none".to_owned() } else { format!("\u{201c}{label}\u{201d}") };
        format!("{} {has} {label}", short_list(&names, NAMED))
    });
    let odd = Vec::from_iter(sides[0].1.iter().map(|name| (*name).to_owned()));
    let sides = list(&Vec::from_iter(told));
    let cause = Cause::new("label", &[("since", &clock("since", since)), ("sides", &sides)]);
    Some(cause.about(odd).at(since, None).with_lines(analysis, None))
}

/// Two processes with the same ID in the same ring at the same time.
fn twins(analysis: &Analysis<'_>) -> Option<Cause> {
    let mut owners = BTreeMap::<(&str, &str), Vec<(&Process, &Run)>>::new();
    for (process, run) in last_runs(analysis) {
        for (ring, id) in &run.facts.ids {
            owners.entry((ring, id)).or_default().push((process, run));
        }
    }
    let (id, pair, since) = owners.iter().find_map(|((_, id), owners)| {
        let pairs = owners
            .iter()
            .enumerate()
            .flat_map(|(at, one)| owners[at + 1..].iter().map(move |two| (one, two)));
        let mut pairs = pairs.filter_map(|(one, two)| Some(((one.0, two.0), together(one.1, two.1)?)));
        pairs.next().map(|(pair, since)| (*id, pair, since))
    })?;
    let name = |process: &Process| match process.shown_name() == id {
        true => process.addresses.first().cloned().unwrap_or_else(|| process.name.clone()),
        false => process.shown_name().to_owned(),
    };
    let names = [name(pair.0), name(pair.1)];
    let words: &Words<'_> = &[("id", &id), ("since", &clock("since", Some(since))), ("names", &list(&names))];
    Some(Cause::new("twin", words).about([id.to_owned()]).at(Some(since), None))
}

/// Since when two runs overlap, if they do.
fn together(one: &Run, two: &Run) -> Option<Stamp> {
    let since = one.first?.max(two.first?);
    let end = |run: &Run| run.stopping.or(run.last);
    (end(one)?.min(end(two)?) >= since.plus(AT_ONCE)).then_some(since)
}
