//! What happened to each member, from its own log and from the logs of the others.

use std::collections::BTreeMap;

use super::user_impact::curtain;
use crate::doctor::logs::analysis::Analysis;
use crate::doctor::logs::analysis::groups::{Group, NO_PEER};
use crate::doctor::logs::analysis::process::{Run, host};
use crate::doctor::logs::catalogue::{Effect, Mark, Role};
use crate::doctor::logs::timestamp::{Stamp, earliest};

/// How exact the end of a log is, in seconds: a process may be silent for a moment.
const SILENCE: i64 = 15;

/// Others notice a death within this many seconds.
const NOTICED: i64 = 90;

/// A name and an address that were lost within this many seconds are the same member.
const SAME: i64 = 180;

/// This many seconds after a member died, no ring has a recent heartbeat of it.
const EXPIRED: i64 = 65;

/// A process that still logs this many seconds after its start counts as up, if it does not log when it is.
const STARTING: i64 = 60;

/// How a member was lost.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum How {
    /// Its log ends without a shutdown.
    Killed,
    /// It was asked to stop.
    Stopped,
    /// It exited because of an error.
    Crashed,
    /// It went on, and the others did not hear it.
    Unheard,
    /// The others declared it dead; its own log is not here.
    Declared,
    /// A ring has no recent heartbeat of it; nothing else is known.
    Stale,
}

/// A member that was lost, for good or for a while.
#[derive(Debug, Clone)]
pub(super) struct Loss {
    pub(super) name: String,
    pub(super) how: How,
    pub(super) at: Option<Stamp>,
    /// When it was back.
    pub(super) back: Option<Stamp>,
    /// When a new process started that is not up yet.
    pub(super) starting: Option<Stamp>,
    /// Whether it left its entry in the ring although it stopped as asked.
    pub(super) left_entry: bool,
    /// How often the others declared it dead under new names, which each start brings.
    pub(super) starts: usize,
}

impl Loss {
    fn new(name: &str, how: How, at: Option<Stamp>) -> Self {
        Self { name: name.to_owned(), how, at, back: None, starting: None, left_entry: false, starts: 0 }
    }
}

/// What others say of a member.
#[derive(Debug, Default)]
struct Heard {
    /// Declared dead.
    declared: Vec<Stamp>,
    declared_without_time: bool,
    /// Connections to it that failed: first and last line.
    refused: Vec<(Stamp, Stamp)>,
    /// The ingesters' ring has no recent heartbeat of it.
    stale: Option<(Option<Stamp>, Option<Stamp>)>,
}

impl Heard {
    fn after(&self, since: Stamp) -> Option<Stamp> {
        let refused =
            self.refused.iter().filter(|(_, last)| *last >= since).map(|(first, _)| (*first).max(since));
        let stale = self.stale.and_then(|(first, _)| first);
        let said = refused.chain(self.declared.iter().copied()).chain(stale);
        said.filter(|at| *at >= since).min()
    }

    /// For how many seconds a run must be silent to count as ended. One that the others missed while it still logged may
    /// only be cut off.
    fn patience(&self, run: &Run, end: Stamp) -> i64 {
        let since = run.first.map_or(end, |first| first.plus(SILENCE)).max(end.plus(-NOTICED));
        if self.after(since).is_some_and(|at| at < end.plus(-2)) { 2 * SILENCE } else { SILENCE }
    }

    fn last(&self) -> Option<Stamp> {
        let refused = self.refused.iter().map(|(_, last)| *last);
        refused.chain(self.declared.iter().copied()).max()
    }
}

/// All members that were lost.
pub(super) fn losses(analysis: &Analysis<'_>) -> Vec<Loss> {
    let heard = heard(analysis);
    let mut runs = runs(analysis);
    let curtain = curtain(analysis);
    let mut losses = Vec::new();
    for name in heard.keys().filter(|name| !runs.contains_key(*name)) {
        let lost = unseen(analysis, name, &heard[name]);
        losses.extend(lost.map(|loss| Loss { back: reconnected(analysis, &heard, &loss), ..loss }));
    }
    for (name, runs) in &mut runs {
        runs.sort_by_key(|run| run.first);
        let own = own_losses(analysis, name, runs, heard.get(name), curtain);
        losses.extend(own);
    }
    losses.sort_by_key(|loss| (loss.at.is_none(), loss.at));
    without_doubles(losses)
}

/// A ring calls members by their address, the others by their name. If as many names were lost at that time, the
/// addresses are theirs.
fn without_doubles(losses: Vec<Loss>) -> Vec<Loss> {
    let mut named = Vec::from_iter(losses.iter().filter(|loss| loss.how != How::Stale).map(|loss| loss.at));
    let is_double = |loss: &Loss, named: &mut Vec<Option<Stamp>>| {
        let near = |at: &Option<Stamp>| {
            at.zip(loss.at).is_none_or(|(one, other)| one.seconds_since(other).abs() <= SAME)
        };
        let place = named.iter().position(near).filter(|_| loss.how == How::Stale);
        place.map(|place| named.remove(place)).is_some()
    };
    losses.into_iter().filter(|loss| !is_double(loss, &mut named)).collect()
}

/// Runs by the name of their pod.
fn runs<'a>(analysis: &'a Analysis<'_>) -> BTreeMap<String, Vec<&'a Run>> {
    let mut by_name = BTreeMap::<String, Vec<&Run>>::new();
    for process in analysis.processes.iter().filter(|process| !process.mixed) {
        let runs = process.runs.iter().filter(|run| run.first.is_some());
        by_name.entry(process.shown_name().to_owned()).or_default().extend(runs);
    }
    by_name
}

/// Runs that end without a shutdown before another run of the same pod starts: the pod, and the time of its last line.
pub(crate) fn vanishings(analysis: &Analysis<'_>) -> Vec<(String, Stamp)> {
    let mut found = Vec::new();
    for (name, mut runs) in runs(analysis) {
        runs.sort_by_key(|run| run.first);
        let ends =
            runs.windows(2).filter(|pair| is_followed(pair[0], pair[1])).filter_map(|pair| pair[0].last);
        found.extend(ends.map(|end| (name.clone(), end)));
    }
    found
}

/// Whether a run ends without a shutdown and the next one is a new process.
fn is_followed(run: &Run, next: &Run) -> bool {
    !run.ended_with_a_word() && next.started && next.first > run.last
}

fn own_losses(
    analysis: &Analysis<'_>,
    name: &str,
    runs: &[&Run],
    heard: Option<&Heard>,
    curtain: Option<Stamp>,
) -> Vec<Loss> {
    let loss = |how, at, back| Loss { back, ..Loss::new(name, how, at) };
    let mut losses = Vec::new();
    // The log of a pod may just have been saved earlier than the others'; in one stream its silence says more.
    let last = runs.iter().filter_map(|run| run.last).max();
    let goes_on = analysis.stream_end(name).zip(last).is_some_and(|(end, last)| end > last.plus(SILENCE));
    let refutations = heard.map_or_else(Vec::new, |_| refutations(analysis, name).collect());
    for (place, run) in runs.iter().enumerate() {
        let next = runs.get(place + 1);
        let back = next.filter(|next| !next.failed).and_then(|next| next.up.or(next.joined));
        // Not every component says when it is up.
        let lives = |next: &&&Run| next.start.is_some_and(|start| next.last >= Some(start.plus(STARTING)));
        let back =
            back.or_else(|| next.filter(|next| !next.failed).filter(lives).and_then(|next| next.start));
        let starting = next.filter(|next| !next.failed && back.is_none()).and_then(|next| next.start);
        let Some(end) = run.last else { continue };
        // What the others noticed before the member refuted it says nothing of its end.
        let refuted = refutations.iter().filter_map(|group| group.last).filter(|at| *at <= end);
        let since = refuted.map(|at| at.plus(1)).fold(end.plus(-2), Stamp::max);
        let noticed = heard.and_then(|heard| heard.after(since));
        // A process that was told to stop may log an error while it stops.
        let was_asked = run.stopping.is_some() && run.crashed.is_none_or(|crash| Some(crash) >= run.stopping);
        if run.failed && !was_asked {
            losses.push(loss(How::Crashed, run.crashed.or(run.last), back));
        } else if let Some(stop) = run.stopping.or(run.stopped) {
            if curtain.is_none_or(|curtain| stop < curtain) {
                let left_entry = !run.facts.unregistered && run.stopped.is_some() && run.up.is_some();
                losses.push(Loss { left_entry, starting, ..loss(How::Stopped, Some(stop), back) });
            }
        } else if next.is_some_and(|next| is_followed(run, next)) {
            let exact = noticed.filter(|at| at.seconds_since(end) < SILENCE);
            losses.push(Loss { starting, ..loss(How::Killed, exact.or(Some(end)), back) });
        } else if next.is_none()
            && let Some(noticed) = noticed.filter(|at| goes_on || at.seconds_since(end) < NOTICED)
            && analysis.totals.last > Some(end.plus(heard.map_or(SILENCE, |heard| heard.patience(run, end))))
        {
            // Being declared dead takes a while; its last line is nearer then.
            let exact = match noticed.seconds_since(end) {
                SILENCE..NOTICED => end,
                _ => noticed,
            };
            losses.push(loss(How::Killed, Some(exact), None));
        }
        if let Some((since, until)) = heard.and_then(|heard| unheard(run, heard)) {
            let refuted = refutations.iter().filter_map(|group| group.first);
            let refuted = refuted.filter(|at| *at > since && Some(*at) <= run.last).min();
            losses.push(loss(How::Unheard, Some(since), refuted.or(until)));
        }
    }
    losses
}

/// A run that went on after the others had declared it dead: since when, and when that was over.
fn unheard(run: &Run, heard: &Heard) -> Option<(Stamp, Option<Stamp>)> {
    let (first, last) = run.first.zip(run.last)?;
    let end = run.stopping.map_or(last, |stop| stop.min(last));
    let declared = heard.declared.iter().find(|at| **at > first && at.plus(SILENCE) < end)?;
    let refused = heard.refused.iter().map(|(first, _)| *first).filter(|at| at <= declared);
    let since = refused.filter(|at| declared.seconds_since(*at) < NOTICED).min().unwrap_or(*declared);
    let until = heard.last().filter(|until| until.plus(SILENCE) < end);
    Some((since, until))
}

/// The lines in which a member says that it is alive after all.
fn refutations<'a>(analysis: &'a Analysis<'_>, name: &'a str) -> impl Iterator<Item = &'a Group> {
    let groups = analysis.lines(Role::Refutes);
    groups.filter(move |group| analysis.processes[group.key.process as usize].shown_name() == name)
}

/// A member whose own log is not here.
fn unseen(analysis: &Analysis<'_>, name: &str, heard: &Heard) -> Option<Loss> {
    let starts = analysis.signs.starts_of(name);
    let loss = |how, at| Loss { starts, ..Loss::new(name, how, at) };
    if let Some(declared) = heard.declared.iter().max() {
        let refused = heard.refused.iter().map(|(first, _)| *first).filter(|at| at <= declared);
        let first = refused.filter(|at| declared.seconds_since(*at) < NOTICED).min();
        return Some(loss(How::Declared, first.or(Some(*declared))));
    }
    if heard.declared_without_time {
        return Some(loss(How::Declared, None));
    }
    heard.stale.map(|(first, _)| loss(How::Stale, first))
}

/// When others connected again to a member whose own log is missing. Rings name members by their address: it belongs to this
/// member if it did not respond at that time either.
fn reconnected(analysis: &Analysis<'_>, heard: &BTreeMap<String, Heard>, loss: &Loss) -> Option<Stamp> {
    let at = loss.at.filter(|_| loss.how == How::Declared)?;
    // If several were lost together, nothing tells whose address it is.
    let is_near =
        |heard: &&Heard| heard.declared.iter().any(|other| other.seconds_since(at).abs() <= NOTICED);
    if heard.values().filter(is_near).count() > 1 {
        return None;
    }
    let is_it = |peer: u32| {
        let name = analysis.pod_of_peer(analysis.groups.peer_name(peer));
        let was_silent = |heard: &Heard| {
            heard.refused.iter().any(|(first, _)| first.seconds_since(at).abs() <= 2 * SILENCE)
        };
        host(&name) == loss.name || heard.get(host(&name)).is_some_and(was_silent)
    };
    let groups = analysis.lines(Role::Reconnects).filter(|group| is_it(group.key.peer));
    // Before that, the ring may still list a dead member as ACTIVE.
    groups.filter_map(|group| group.last).filter(|last| *last >= at.plus(EXPIRED)).min()
}

fn heard(analysis: &Analysis<'_>) -> BTreeMap<String, Heard> {
    let mut heard = BTreeMap::<String, Heard>::new();
    for group in analysis.groups.all.iter().filter(|group| group.key.peer != NO_PEER) {
        let entry = group.key.entry as usize;
        let is_declared = analysis.catalogue.entries[entry].mark == Some(Mark::PeerFailed);
        let id = analysis.catalogue.entries[entry].id.as_str();
        let is_sign = analysis.catalogue.effect(entry) == Some(Effect::NoAnswer)
            && !analysis.catalogue.has_role(id, Role::NormalEnd);
        if !is_declared && !is_sign || analysis.is_stopping(group) {
            continue;
        }
        let name = analysis.pod_of_peer(analysis.groups.peer_name(group.key.peer));
        let heard = heard.entry(host(&name).to_owned()).or_default();
        match (group.first.zip(group.last), is_declared) {
            (Some((first, _)), true) => heard.declared.push(first),
            (None, true) => heard.declared_without_time = true,
            (Some(span), false) => heard.refused.push(span),
            (None, false) => {}
        }
    }
    for ((_, address), listed) in analysis.signs.listed.iter().filter(|(_, listed)| listed.by_ingesters) {
        let name = analysis.pod_of_peer(address);
        let stale = &mut heard.entry(host(&name).to_owned()).or_default().stale;
        let (first, last) = stale.unwrap_or((listed.first, listed.last));
        *stale = Some((earliest(first, listed.first), last.max(listed.last)));
    }
    heard
}
