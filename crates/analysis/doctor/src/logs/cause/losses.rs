//! Reports members that are gone, or were gone for a while: which ones, how and when they were lost, and the
//! consequences.

use std::collections::BTreeSet;

use ringside_cluster::platform::{is_deployment_pod, is_valid_pod_name};
use ringside_engine::base::text::{fill_template, format_short_list};
use ringside_finding::templates::{TemplateArgs, lookup_arg};

use super::kind::{CauseCase, CauseKind};
use super::members::{MemberLoss, MemberLossKind, find_losses};
use super::template::{Cause, CauseTemplate, time_phrase};
use super::user_impact::UserImpact;
use crate::logs::analysis::LogAnalysis;
use crate::logs::model::PeerCount;
use crate::logs::timestamp::LogTime;

/// The maximum number of names that are listed in one sentence.
const MAX_LISTED_NAMES: usize = 4;

/// Builds a cause for the lost members that aren't already named by a cause in `reported_causes`.
pub(super) fn find_cause(
    analysis: &LogAnalysis<'_>,
    impact: &UserImpact,
    reported_causes: &[Cause],
) -> Option<Cause> {
    let mut losses = find_losses(analysis);
    losses.retain(|loss| !reported_causes.iter().any(|cause| explains_loss(cause, loss)));
    // Only the latest loss of each member counts.
    let is_latest = |loss: &&MemberLoss| {
        !losses.iter().any(|other| other.name == loss.name && other.lost_at > loss.lost_at)
    };
    let gone = losses.iter().filter(is_latest).filter(|loss| loss.back_at.is_none());
    // A member whose own log is missing is probably back if requests failed after its loss and then
    // recovered.
    let is_still_gone = |loss: &&MemberLoss| {
        !matches!(loss.kind, MemberLossKind::DeclaredDead | MemberLossKind::Stale)
            || impact.ended_at().is_none()
            || loss.lost_at > impact.ended_at()
    };
    let (gone, presumed_back): (Vec<_>, Vec<_>) = gone.partition(is_still_gone);
    // The losses are in order of time.
    let first_lost_at = losses.first()?.lost_at;
    let (case, lost) = if needs_report(&gone, impact) {
        if gone.iter().all(|loss| loss.starting_since.is_some()) {
            (CauseCase::LostStarting, gone)
        } else if impact.follows(gone.first()?.lost_at) {
            (CauseCase::Lost, gone)
        } else if gone
            .iter()
            .all(|loss| manner(loss) == CauseCase::BySilence && is_deployment_pod(&loss.name))
        {
            (CauseCase::LostReplaced, gone)
        } else {
            (CauseCase::LostUnnoticed, gone)
        }
    } else if !presumed_back.is_empty() {
        (CauseCase::LostSettled, presumed_back)
    } else if impact.is_ongoing() {
        return None;
    } else {
        past_losses(&losses)
    };
    let since = lost.first()?.lost_at;
    let latest = |time: fn(&&MemberLoss) -> Option<LogTime>| lost.iter().filter_map(time).max();
    let (first, last) = match case {
        CauseCase::LostStarting => (since, latest(|loss| loss.starting_since)),
        CauseCase::LostSettled => (since, impact.ended_at()),
        CauseCase::LostBefore | CauseCase::LostOften => (first_lost_at, latest(|loss| loss.back_at)),
        CauseCase::LostStopped | CauseCase::LostRestarted => (since, latest(|loss| loss.lost_at)),
        _ => (first_lost_at, None),
    };
    let mut cause = new_cause(case, &lost, latest(|loss| loss.back_at).or(last))?;
    cause.incident.consequence = impact.describe_for_cause(if last.is_some() { first } else { since });
    cause.target.pod = Some(find_survivor(analysis, &losses).unwrap_or("POD").to_owned());
    Some(cause.with_times(first, last).with_evidence(analysis, None))
}

/// A pod that can be asked for the ring.
fn find_survivor<'a>(analysis: &'a LogAnalysis<'_>, losses: &[MemberLoss]) -> Option<&'a str> {
    let named = analysis.processes.iter().zip(0..).filter(|(process, index)| {
        (process.is_pod || process.logged_name.is_some()) && !analysis.requests.is_outside_loki(*index)
    });
    let mut names = named.map(|(process, _)| &*process.display_name);
    names.find(|name| is_valid_pod_name(name) && losses.iter().all(|loss| loss.name != *name))
}

fn explains_loss(cause: &Cause, loss: &MemberLoss) -> bool {
    /// A stall shows as soon as it ends.
    const STALL_LAG_SECS: i64 = 60;

    let is_same_pod = cause.incident.pods.contains(&loss.name);
    match (cause.case.kind(), loss.kind) {
        // After a stall, all heartbeats look stale to the process, not only its own.
        (kind, MemberLossKind::Stale)
            if kind == CauseKind::Stalled || cause.case == CauseCase::StoppedLeaving =>
        {
            is_same_pod
                || cause.incident.first.map(|time| time.plus_secs(-STALL_LAG_SECS)) <= loss.lost_at
                    && loss.lost_at <= cause.incident.last.map(|time| time.plus_secs(STALL_LAG_SECS))
        }
        (CauseKind::Stalled, kind) => is_same_pod && kind == MemberLossKind::Unreachable,
        _ => is_same_pod,
    }
}

/// Whether these losses should be reported. Members that were stopped or crashed are only reported as lost if
/// requests are failing.
fn needs_report(gone: &[&MemberLoss], impact: &UserImpact) -> bool {
    let first_lost_at = gone.iter().filter_map(|loss| loss.lost_at).min();
    gone.iter().any(|loss| !matches!(loss.kind, MemberLossKind::Stopped | MemberLossKind::Crashed))
        || !gone.is_empty() && impact.is_ongoing() && impact.failed_since(first_lost_at)
}

/// The case for losses that are all over, and the losses that it is about.
fn past_losses(losses: &[MemberLoss]) -> (CauseCase, Vec<&MemberLoss>) {
    let (stopped, mut failed): (Vec<_>, Vec<_>) =
        losses.iter().partition(|loss| loss.kind == MemberLossKind::Stopped);
    failed.retain(|loss| loss.back_at.is_some());
    match failed.split_first() {
        Some((first, rest)) if rest.iter().any(|loss| loss.name == first.name) => {
            (CauseCase::LostOften, failed)
        }
        Some(_) => (CauseCase::LostBefore, failed),
        None if stopped.iter().all(|loss| loss.back_at.is_some()) => (CauseCase::LostRestarted, stopped),
        None => (CauseCase::LostStopped, stopped),
    }
}

/// How a member was lost.
fn manner(loss: &MemberLoss) -> CauseCase {
    match loss.kind {
        _ if loss.restart_count > 1 => CauseCase::ByCrashLoop,
        MemberLossKind::Killed => CauseCase::ByKill,
        MemberLossKind::Crashed => CauseCase::ByCrash,
        MemberLossKind::Stopped if loss.has_leftover_entry => CauseCase::ByStopLeaving,
        MemberLossKind::Stopped => CauseCase::ByStop,
        MemberLossKind::Unreachable => CauseCase::ByPause,
        MemberLossKind::DeclaredDead => CauseCase::BySilence,
        MemberLossKind::Stale => CauseCase::ByHeartbeat,
    }
}

/// Fills a text for each manner of loss, with the members that were lost in that manner.
fn describe(losses: &[&MemberLoss], text: fn(&CauseTemplate) -> &str) -> Vec<String> {
    let mut seen = BTreeSet::new();
    let firsts = losses.iter().filter(|loss| seen.insert(manner(loss) as usize));
    let texts = firsts.map(|first| {
        let alike = losses.iter().filter(|loss| manner(loss) == manner(first));
        let names: BTreeSet<_> = alike.clone().map(|loss| &loss.name).collect();
        let names = format_short_list(&Vec::from_iter(names), MAX_LISTED_NAMES);
        let at = match first.lost_at.zip(alike.filter_map(|loss| loss.lost_at).max()) {
            Some((from, to)) if to.seconds_since(from) > 0 => {
                format!(" between {} and {}", from.time_of_day(), to.time_of_day())
            }
            _ => time_phrase("at", first.lost_at),
        };
        let args: &TemplateArgs<'_> = &[("names", &names), ("at", &at), ("count", &first.restart_count)];
        fill_template(text(CauseTemplate::of(manner(first))), |name| lookup_arg(args, name))
    });
    texts.collect()
}

fn new_cause(case: CauseCase, losses: &[&MemberLoss], end: Option<LogTime>) -> Option<Cause> {
    let first = losses.first()?;
    let missing: Vec<_> =
        losses.iter().filter(|loss| loss.back_at.is_none()).map(|loss| &loss.name).collect();
    let args: &TemplateArgs<'_> = &[
        ("missing", &format_short_list(&missing, MAX_LISTED_NAMES)),
        ("who", &describe(losses, |texts| &texts.title).join(", and ")),
        ("reasons", &describe(losses, |texts| &texts.why).join(" ")),
        ("count", &losses.len()),
        ("by", &time_phrase("by", end)),
    ];
    let mut cause = Cause::new(case, args).with_pods(losses.iter().map(|loss| loss.name.clone()));
    let peer =
        |loss: &&MemberLoss| PeerCount { name: loss.name.clone(), count: loss.restart_count.max(1) as u64 };
    cause.incident.peers = losses.iter().map(peer).collect();
    cause.incident.avoid = (first.kind == MemberLossKind::Unreachable)
        .then(|| format!("Leave the entry of {} in the ring: the process is alive.", first.name));
    if case == CauseCase::Lost && losses.len() > 1 {
        cause.incident.scenario = Some("some-streams-fail".to_owned());
    }
    Some(cause)
}
