//! Works out what happened to each member, from its own log and from the logs of the others.

use std::collections::{BTreeMap, BTreeSet};

use ringside_engine::base::sort;

use super::user_impact::final_shutdown_at;
use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::groups::{LineGroup, NO_PEER};
use crate::logs::analysis::process::{ProcessRun, host_of};
use crate::logs::catalogue::{EntryRole, FailureEffect, LifecycleMark};
use crate::logs::timestamp::{LogTime, earliest, is_at_least_apart};

/// A process must be silent for this long to count as ended, because a running process may also be silent
/// briefly.
const SILENCE_SECS: i64 = 15;

/// The other members notice a death within this time.
const DETECTION_SECS: i64 = 90;

/// If a named member and a bare address were lost within this time of each other, they are assumed to be the
/// same member.
const SAME_LOSS_SECS: i64 = 180;

/// This long after a member died, its heartbeat has expired in every ring.
const HEARTBEAT_EXPIRY_SECS: i64 = 65;

/// A process that never logs that it is up counts as up if it still logs this long after its start.
const STARTUP_SECS: i64 = 60;

/// How a member was lost.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum MemberLossKind {
    /// The member's log ends without a shutdown.
    Killed,
    /// The member shut down on request.
    Stopped,
    /// The member exited because of an error.
    Crashed,
    /// The member kept running, but the others couldn't reach it.
    Unreachable,
    /// The others declared the member dead, and its own log is missing.
    DeclaredDead,
    /// The member has no recent heartbeat in a ring, and nothing else is known.
    #[default]
    Stale,
}

/// A member that was lost, permanently or for a while.
#[derive(Debug, Default)]
pub(super) struct MemberLoss {
    pub(super) name: String,
    pub(super) kind: MemberLossKind,
    pub(super) lost_at: Option<LogTime>,
    pub(super) back_at: Option<LogTime>,
    /// The start time of a replacement process that is not up yet.
    pub(super) starting_since: Option<LogTime>,
    /// Whether the member's entry stayed in the ring although it shut down cleanly.
    pub(super) has_leftover_entry: bool,
    /// How often the others declared the member dead under a new name. Each restart gives it a new name.
    pub(super) restart_count: usize,
}

/// What the other members logged about one member.
#[derive(Debug, Default)]
struct PeerReports {
    declared_dead_at: Vec<LogTime>,
    /// Whether the member was declared dead in a line without a timestamp.
    has_untimed_death: bool,
    /// The times of the first and last line of each series of failed connections to the member.
    failed_connections: Vec<(LogTime, LogTime)>,
    /// The same for the lines in which the member itself refutes that it is suspect or dead.
    refutations: Vec<(LogTime, LogTime)>,
    /// When the ingesters' ring first reported the member's heartbeat as stale, if it did.
    stale_since: Option<Option<LogTime>>,
}

impl PeerReports {
    fn first_report_after(&self, since: LogTime) -> Option<LogTime> {
        let recent_series = self.failed_connections.iter().filter(|(_, last)| *last >= since);
        let connection_failures = recent_series.map(|(first, _)| since.max(*first));
        let first_stale_at = self.stale_since.flatten();
        let times = connection_failures.chain(self.declared_dead_at.iter().copied()).chain(first_stale_at);
        times.filter(|time| *time >= since).min()
    }

    /// Returns for how many seconds a run must be silent to count as ended. The time is longer if the other
    /// members lost contact while the run was still logging, because it may only be partitioned.
    fn required_silence_secs(&self, run: &ProcessRun, end: LogTime) -> i64 {
        let since = run
            .first_time
            .map_or(end, |first| first.plus_secs(SILENCE_SECS))
            .max(end.plus_secs(-DETECTION_SECS));
        if self.first_report_after(since).is_some_and(|time| time < end.plus_secs(-2)) {
            2 * SILENCE_SECS
        } else {
            SILENCE_SECS
        }
    }

    /// Returns when the failed connections began that led to the member being declared dead.
    fn silent_since(&self, declared_at: LogTime) -> LogTime {
        let starts = self.failed_connections.iter().map(|(first, _)| *first);
        starts
            .filter(|time| declared_at.seconds_since(*time) < DETECTION_SECS)
            .fold(declared_at, LogTime::min)
    }

    /// Whether the failed connections since `start` may all be to a predecessor, whose address gets gossip for
    /// up to a minute after it is gone.
    fn only_concern_predecessor(&self, start: LogTime) -> bool {
        self.first_report_after(start.plus_secs(-DETECTION_SECS)).is_some_and(|time| time < start)
            && self.failed_connections.iter().all(|(_, last)| *last < start.plus_secs(STARTUP_SECS))
            && self.declared_dead_at.iter().all(|time| *time < start)
    }
}

/// Returns all losses of members, in order of time.
pub(super) fn find_losses(analysis: &LogAnalysis<'_>) -> Vec<MemberLoss> {
    let mut reports = collect_peer_reports(analysis);
    let runs_by_name = runs_by_pod(analysis);
    let shutdown_at = final_shutdown_at(analysis);
    let mut losses = Vec::new();
    for name in reports.keys().filter(|name| !runs_by_name.contains_key(*name)) {
        let Some(loss) = loss_from_reports(analysis, name, &reports[name]) else { continue };
        losses.push(MemberLoss { back_at: reconnected_at(analysis, &reports, &loss), ..loss });
    }
    for (name, runs) in &runs_by_name {
        let reports = reports.entry(name.clone()).or_default();
        losses.extend(losses_from_own_log(analysis, name, runs, reports, shutdown_at));
    }
    sort::by_key(&mut losses, |loss| (loss.lost_at.is_none(), loss.lost_at));
    deduplicate(losses)
}

/// Removes losses that are reported twice. Rings identify members by address, and memberlist by name, so a
/// stale address is dropped if a named member was lost at about the same time.
fn deduplicate(mut losses: Vec<MemberLoss>) -> Vec<MemberLoss> {
    let mut named_loss_times: Vec<_> =
        losses.iter().filter(|loss| loss.kind != MemberLossKind::Stale).map(|loss| loss.lost_at).collect();
    losses.retain(|loss| {
        let is_near = |time: &Option<LogTime>| {
            time.zip(loss.lost_at).is_none_or(|(a, b)| a.seconds_since(b).abs() <= SAME_LOSS_SECS)
        };
        let index = named_loss_times.iter().position(is_near).filter(|_| loss.kind == MemberLossKind::Stale);
        index.map(|index| named_loss_times.remove(index)).is_none()
    });
    losses
}

fn runs_by_pod<'a>(analysis: &'a LogAnalysis<'_>) -> BTreeMap<String, Vec<&'a ProcessRun>> {
    let mut by_name = BTreeMap::<String, Vec<&ProcessRun>>::new();
    for process in analysis.processes.iter().filter(|process| !process.mixes_pods) {
        let runs = process.runs.iter().filter(|run| run.first_time.is_some());
        by_name.entry(process.display_name.clone()).or_default().extend(runs);
    }
    by_name.values_mut().for_each(|runs| runs.sort_by_key(|run| run.first_time));
    by_name
}

/// Finds runs that end without a shutdown before another run of the same pod starts. Returns the pod and the
/// time of the run's last line.
pub(crate) fn unclean_restarts(analysis: &LogAnalysis<'_>) -> Vec<(String, LogTime)> {
    let mut restarts = Vec::new();
    for (name, runs) in runs_by_pod(analysis) {
        let unclean = runs.windows(2).filter(|pair| is_unclean_restart(pair[0], pair[1]));
        restarts.extend(unclean.filter_map(|pair| Some((name.clone(), pair[0].last_time?))));
    }
    restarts
}

/// Whether a run ends without a shutdown and the next one is a new process.
fn is_unclean_restart(run: &ProcessRun, next: &ProcessRun) -> bool {
    !run.has_logged_exit() && next.has_start_line && next.first_time > run.last_time
}

fn losses_from_own_log(
    analysis: &LogAnalysis<'_>,
    name: &str,
    runs: &[&ProcessRun],
    reports: &PeerReports,
    shutdown_at: Option<LogTime>,
) -> Vec<MemberLoss> {
    let new_loss = |kind, lost_at, back_at| MemberLoss {
        name: name.to_owned(),
        kind,
        lost_at,
        back_at,
        ..MemberLoss::default()
    };
    let mut losses = Vec::new();
    // A pod that was replaced has no log from before its start, so only the others show its loss.
    if let Some(run) = runs.first().filter(|run| run.has_start_line && run.up_at.is_some())
        && let Some(time) = reports.declared_dead_at.iter().min().filter(|it| Some(**it) < run.started_at)
    {
        losses.push(new_loss(MemberLossKind::DeclaredDead, Some(reports.silent_since(*time)), run.up_at));
    }
    // A pod's log may end early only because it was saved before the others. If other pods keep logging to
    // the same file, its silence is stronger evidence of a loss.
    let last_logged_at = runs.iter().filter_map(|run| run.last_time).max();
    let file_continues = analysis.pod_log_end(name) > last_logged_at.map(|last| last.plus_secs(SILENCE_SECS));
    for (index, run) in runs.iter().enumerate() {
        let next = runs.get(index + 1);
        let replacement = next.filter(|next| !next.has_crashed);
        let back_at = replacement.and_then(|next| next.up_at.or(next.joined_at));
        // Not every component logs that it is up, so a run that keeps logging also counts as up.
        let stays_up = |next: &&&ProcessRun| is_at_least_apart(next.started_at, next.last_time, STARTUP_SECS);
        let back_at = back_at.or_else(|| replacement.filter(stays_up)?.started_at);
        let starting_since = replacement.filter(|_| back_at.is_none()).and_then(|next| next.started_at);
        let Some(end) = run.last_time else { continue };
        // Reports that the member later refuted say nothing about when its run ended.
        let refutation_times = reports.refutations.iter().map(|(_, last)| *last).filter(|time| *time <= end);
        let since = refutation_times.map(|time| time.plus_secs(1)).fold(end.plus_secs(-2), LogTime::max);
        let noticed_at = reports.first_report_after(since);
        // A process may log an error during a requested shutdown.
        let was_stopped =
            run.stopping_at.is_some() && run.crashed_at.is_none_or(|crash| Some(crash) >= run.stopping_at);
        if run.has_crashed && !was_stopped {
            losses.push(new_loss(MemberLossKind::Crashed, run.crashed_at.or(run.last_time), back_at));
        } else if let Some(stop) = run.shutdown_at() {
            if shutdown_at.is_none_or(|shutdown_at| stop < shutdown_at) {
                let has_leftover_entry =
                    !run.is_unregistered && run.stopped_at.is_some() && run.up_at.is_some();
                losses.push(MemberLoss {
                    has_leftover_entry,
                    starting_since,
                    ..new_loss(MemberLossKind::Stopped, Some(stop), back_at)
                });
            }
        } else if next.is_some_and(|next| is_unclean_restart(run, next)) {
            // The others may only notice a quick restart once it is over.
            let restarted_at = next.and_then(|next| next.first_time);
            let precise_time = noticed_at
                .filter(|time| time.seconds_since(end) < SILENCE_SECS && Some(*time) <= restarted_at);
            losses.push(MemberLoss {
                starting_since,
                ..new_loss(MemberLossKind::Killed, precise_time.or(Some(end)), back_at)
            });
        } else if next.is_none()
            && !run.started_at.is_some_and(|start| reports.only_concern_predecessor(start))
            && let Some(noticed_at) =
                noticed_at.filter(|time| file_continues || time.seconds_since(end) < DETECTION_SECS)
            && analysis.loki_log_end() > Some(end.plus_secs(reports.required_silence_secs(run, end)))
        {
            // It takes a while until a member is declared dead, so its last line is closer to the real time
            // of the loss.
            let lost_at = match noticed_at.seconds_since(end) {
                SILENCE_SECS..DETECTION_SECS => end,
                _ => noticed_at,
            };
            losses.push(new_loss(MemberLossKind::Killed, Some(lost_at), None));
        }
        if let Some((since, until)) = unreachable_period(run, reports) {
            let refutation_times = reports.refutations.iter().map(|(first, _)| *first);
            let refuted_at =
                refutation_times.filter(|time| *time > since && Some(*time) <= run.last_time).min();
            losses.push(new_loss(MemberLossKind::Unreachable, Some(since), refuted_at.or(until)));
        }
    }
    losses
}

/// If a run continued after the other members had declared it dead, returns when it became unreachable and
/// when it became reachable again.
fn unreachable_period(run: &ProcessRun, reports: &PeerReports) -> Option<(LogTime, Option<LogTime>)> {
    let (first, last) = run.first_time.zip(run.last_time)?;
    let end = run.stopping_at.map_or(last, |stop| stop.min(last));
    let declared_at =
        reports.declared_dead_at.iter().find(|time| **time > first && time.plus_secs(SILENCE_SECS) < end)?;
    let connection_failures = reports.failed_connections.iter().map(|(_, last)| *last);
    let last_report_at = connection_failures.chain(reports.declared_dead_at.iter().copied()).max();
    let until = last_report_at.filter(|until| until.plus_secs(SILENCE_SECS) < end);
    Some((reports.silent_since(*declared_at), until))
}

/// Derives the loss of a member whose own log is missing from the reports of the others.
fn loss_from_reports(analysis: &LogAnalysis<'_>, name: &str, reports: &PeerReports) -> Option<MemberLoss> {
    let restart_count = analysis.observations.dead_suffixes.get(name).map_or(0, BTreeSet::len);
    let (kind, lost_at) = match reports.declared_dead_at.iter().max() {
        Some(declared_at) => (MemberLossKind::DeclaredDead, Some(reports.silent_since(*declared_at))),
        None if reports.has_untimed_death => (MemberLossKind::DeclaredDead, None),
        None => (MemberLossKind::Stale, reports.stale_since?),
    };
    Some(MemberLoss { name: name.to_owned(), kind, lost_at, restart_count, ..MemberLoss::default() })
}

/// Returns when the other members reconnected to a member whose own log is missing. Rings identify members by
/// address, so an address is attributed to this member if it stopped responding at the same time.
fn reconnected_at(
    analysis: &LogAnalysis<'_>,
    reports_by_member: &BTreeMap<String, PeerReports>,
    loss: &MemberLoss,
) -> Option<LogTime> {
    let lost_at = loss.lost_at.filter(|_| loss.kind == MemberLossKind::DeclaredDead)?;
    // If several members were lost together, the address can't be attributed to one of them.
    let is_near = |reports: &&PeerReports| {
        reports.declared_dead_at.iter().any(|other| other.seconds_since(lost_at).abs() <= DETECTION_SECS)
    };
    if reports_by_member.values().filter(is_near).count() > 1 {
        return None;
    }
    let is_same_member = |group: &&LineGroup| {
        let name = analysis.pod_of_peer(&group.peer);
        let failed_at_same_time = |reports: &PeerReports| {
            reports
                .failed_connections
                .iter()
                .any(|(first, _)| first.seconds_since(lost_at).abs() <= 2 * SILENCE_SECS)
        };
        host_of(&name) == loss.name || reports_by_member.get(host_of(&name)).is_some_and(failed_at_same_time)
    };
    let groups = analysis.groups_with_role(EntryRole::Reconnects).filter(is_same_member);
    // Until the heartbeat expires, the ring may still list a dead member as ACTIVE.
    groups
        .filter_map(|group| group.last_time)
        .filter(|last| *last >= lost_at.plus_secs(HEARTBEAT_EXPIRY_SECS))
        .min()
}

fn collect_peer_reports(analysis: &LogAnalysis<'_>) -> BTreeMap<String, PeerReports> {
    let mut reports_by_member = BTreeMap::<String, PeerReports>::new();
    for group in analysis.groups.all.iter().filter(|group| group.key.peer != NO_PEER) {
        let is_declared_dead = group.entry().mark == Some(LifecycleMark::PeerFailed);
        let is_connection_failure =
            group.effect() == Some(FailureEffect::NoAnswer) && !group.has_role(EntryRole::NormalEnd);
        if !is_declared_dead && !is_connection_failure || analysis.is_stopping(group) {
            continue;
        }
        let name = analysis.pod_of_peer(&group.peer);
        let reports = reports_by_member.entry(host_of(&name).to_owned()).or_default();
        match (group.first_time.zip(group.last_time), is_declared_dead) {
            (Some((first, _)), true) => reports.declared_dead_at.push(first),
            (None, true) => reports.has_untimed_death = true,
            (Some(span), false) => reports.failed_connections.push(span),
            (None, false) => {}
        }
    }
    for group in analysis.groups_with_role(EntryRole::Refutes) {
        let reports = reports_by_member.entry(analysis.process_of(group).display_name.clone()).or_default();
        reports.refutations.extend(group.first_time.zip(group.last_time));
    }
    for ((_, address), instance) in
        analysis.observations.unhealthy_instances.iter().filter(|(_, instance)| instance.in_ingester_ring)
    {
        let name = analysis.pod_of_peer(address);
        let reports = reports_by_member.entry(host_of(&name).to_owned()).or_default();
        reports.stale_since = Some(earliest(reports.stale_since.flatten(), instance.first_time));
    }
    reports_by_member
}
