//! Processes that exit by themselves: a refused configuration, a panic, an error at start.

use super::error_meanings::{known, of_panic};
use super::invalid_config::refused;
use super::stores::DEFAULT_STORE;
use super::template::{Cause, Known, called, clock};
use crate::doctor::finding::templates::Words;
use crate::doctor::logs::analysis::Analysis;
use crate::doctor::logs::analysis::groups::Group;
use crate::doctor::logs::analysis::process::{Process, Run};
use crate::doctor::logs::analysis::root_error::Reason;
use crate::doctor::logs::catalogue::{Mark, Rating, Role};
use crate::doctor::logs::model::Verdict;
use crate::doctor::logs::report::wording::EARLIER;

/// Messages with at most this weight are too general to be the reason for an exit.
const GENERIC: u8 = 70;

pub(super) fn find(analysis: &Analysis<'_>) -> Vec<Cause> {
    let processes = analysis.processes.iter().zip(0_u32..);
    let mut causes = Vec::<Cause>::new();
    for (process, number) in processes {
        let Some((at, run)) = process.runs.iter().enumerate().rfind(|(_, run)| run.failed) else { continue };
        if let Some(cause) = end(analysis, process, number, at, run)
            // The same reason twice is one thing.
            && !causes.iter().any(|known| {
                let (known, new) = (&known.incident, &cause.incident);
                known.id == new.id && known.fix == new.fix && known.check == new.check
            })
        {
            causes.push(cause);
        }
    }
    causes
}

fn end(analysis: &Analysis<'_>, process: &Process, number: u32, at: usize, run: &Run) -> Option<Cause> {
    let all = |role: Role| analysis.lines_in(number, Some(at as u32), role);
    let of = |role: Role| all(role).next();
    let is_back = process.runs.get(at + 1).is_some_and(|next| !next.failed && next.up.is_some());
    let again = process.runs.iter().filter(|run| run.failed).count();
    let name = called(analysis, process);
    let cause = if let Some(group) = of(Role::Panic) {
        panicked(&name, group, run)
    } else if of(Role::ConfigRefused).is_some() {
        refused(&name, run)
    } else if let Some(cause) = of(Role::PortTaken).and_then(|group| bound_twice(&name, group)) {
        cause
    } else {
        match run.facts.reasons.first() {
            _ if is_known(analysis, number, at as u32) => return None,
            Some(reason) => exited(&name, run, reason, is_back, of(Role::PortTaken).is_some()),
            None if of(Role::Sigterm).is_some() => {
                let last = |role: Role| all(role).filter_map(|group| group.last).max();
                asked(&name, run, last(Role::ReplayStarts) > last(Role::ReplayEnds))
            }
            None => without_reason(&name, run),
        }
    };
    let mut cause = cause.about([name]).at(run.crashed.or(run.last), None);
    if again > 1 {
        cause.incident.title.push_str(&format!(", {again} times in these logs"));
    } else if is_back {
        cause.incident.verdict = Verdict::Look;
        cause.incident.title = format!("{EARLIER}{}", cause.incident.title);
        cause.incident.why.push_str(" A new process is up now.");
    }
    Some(cause.with_lines(analysis, Some(number)))
}

/// Whether the catalogue has a message of its own for the reason.
fn is_known(analysis: &Analysis<'_>, process: u32, run: u32) -> bool {
    let groups =
        analysis.groups.all.iter().filter(|group| group.key.process == process && group.key.run == run);
    let names_it = |entry: u32, is_reason: bool| {
        let entry = &analysis.catalogue.entries[entry as usize];
        let is_generic = entry.verdict == Rating::Secondary || Known::of("exit").explains(&entry.id);
        !is_generic && (entry.mark == Some(Mark::Crashed) || is_reason && entry.weight > GENERIC)
    };
    let ends =
        |group: &Group| analysis.catalogue.entries[group.key.entry as usize].mark == Some(Mark::Crashed);
    groups.into_iter().any(|group| {
        names_it(group.key.entry, false)
            || ends(group) && group.inner.iter().any(|(entry, _)| names_it(*entry, true))
    })
}

fn panicked(name: &str, group: &Group, run: &Run) -> Cause {
    let line = group.evidence.first().map_or("", |line| line.text.as_str());
    let what = line.strip_prefix("panic: ").or_else(|| line.strip_prefix("fatal error: ")).unwrap_or("");
    let what = if what.is_empty() { String::new() } else { format!(": {what}") };
    let place = run.facts.frame.as_ref().map_or_else(String::new, |frame| format!(", in {frame}"));
    let of_frame = run.facts.frame.as_deref().and_then(of_panic).filter(|advice| advice.what.is_some());
    let (cause, advice) = match (of_frame, known(&what)) {
        (Some(advice), _) => ("crash/configuration", Some(advice)),
        (None, None) if line.contains("out of memory") => ("crash/memory", None),
        (None, advice) => ("crash", advice),
    };
    let meaning = advice.as_ref().and_then(|advice| advice.what.clone()).unwrap_or_default();
    let words: &Words<'_> = &[
        ("name", &name),
        ("at", &clock("at", run.crashed)),
        ("what", &what),
        ("place", &place),
        ("meaning", &meaning),
    ];
    Cause::new(cause, words).advise(advice)
}

/// Loki can't open its gossip port if a flag and its configuration both set the same address: it then opens it twice.
fn bound_twice(name: &str, group: &Group) -> Option<Cause> {
    let line = group.evidence.first().map(|line| line.text.as_str())?;
    let (_, addresses) = line.split_once("{[")?;
    let addresses = Vec::from_iter(addresses.split_once(']')?.0.split(' '));
    let again = addresses.iter().enumerate().find(|(at, address)| addresses[..*at].contains(address));
    let (_, address) = again.filter(|(_, address)| !address.is_empty())?;
    Some(Cause::new("exit/port-twice", &[("name", &name), ("address", &address)]))
}

/// The process received SIGTERM. During a replay that often comes from a liveness probe.
fn asked(name: &str, run: &Run, replays: bool) -> Cause {
    let cause = if replays { "stopped/replay" } else { "stopped" };
    Cause::new(cause, &[("name", &name), ("at", &clock("at", run.stopping))])
}

/// Lines that only repeat that something else failed.
fn without_reason(name: &str, run: &Run) -> Cause {
    Cause::new("exit/no-reason", &[("name", &name), ("at", &clock("at", run.crashed))])
}

fn exited(name: &str, run: &Run, reason: &Reason, is_back: bool, is_port_taken: bool) -> Cause {
    let advice = known(&reason.text);
    let module = reason.module.as_ref().map_or_else(String::new, |module| format!(" ({module})"));
    let does = match run.up {
        Some(_) => "exited",
        None if is_back => "couldn\u{2019}t start",
        None => "can\u{2019}t start",
    };
    let said = &reason.text;
    let meaning = advice.as_ref().and_then(|advice| advice.what.clone());
    let words: &Words<'_> = &[
        ("name", &name),
        ("does", &does),
        ("what", meaning.as_ref().unwrap_or(said)),
        ("module", &module),
        ("said", said),
    ];
    let cause = Cause::new(if is_port_taken { "exit/port" } else { "exit" }, words);
    let cause = cause.quoting(if meaning.is_none() { said } else { "" }).advise(advice);
    Cause { names_store: said.contains(DEFAULT_STORE), ..cause }
}
