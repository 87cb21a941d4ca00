//! Reports members that are gone, or were gone for a while: which ones, how and when they were lost, and the
//! consequences.

use std::collections::BTreeSet;
use std::fmt::Display;

use super::kind::{CauseCase, CauseKind};
use super::members::{MemberLoss, MemberLossKind, find_losses};
use super::template::{Cause, time_phrase};
use super::user_impact::UserImpact;
use crate::base::text::format_short_list;

use crate::cluster::platform::safe_name_or;
use crate::doctor::finding::scenarios;
use crate::doctor::finding::scenarios::SEVERAL_LOST;
use crate::doctor::finding::templates::TemplateArgs;
use crate::doctor::logs::analysis::LogAnalysis;
use crate::doctor::logs::model::PeerCount;
use crate::doctor::logs::report::wording::format_repeat_count;

/// The maximum number of names that are listed in one sentence.
const MAX_LISTED_NAMES: usize = 4;

/// Builds a cause for the lost members that aren't already named by a cause in `reported_causes`.
pub(super) fn find_cause(
    analysis: &LogAnalysis<'_>,
    impact: &UserImpact,
    reported_causes: &[Cause],
) -> Option<Cause> {
    let is_reported = |loss: &MemberLoss| reported_causes.iter().any(|cause| explains_loss(cause, loss));
    let mut losses = find_losses(analysis);
    losses.retain(|loss| !is_reported(loss));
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
    let is_starting = !gone.is_empty() && gone.iter().all(|loss| loss.starting_since.is_some());
    let cause = match (needs_report(&gone, impact), presumed_back.is_empty()) {
        (true, _) if is_starting => restarting_cause(&gone, impact),
        (true, _) => still_gone_cause(analysis, &gone, &losses, impact),
        (false, false) => presumed_back_cause(&presumed_back, impact),
        (false, true) if impact.is_ongoing() => return None,
        (false, true) => recovered_cause(&losses, impact).or_else(|| clean_stop_cause(&losses, impact))?,
    };
    Some(cause.with_evidence(analysis, None))
}

fn explains_loss(cause: &Cause, loss: &MemberLoss) -> bool {
    /// A stall shows as soon as it ends.
    const STALL_LAG_SECS: i64 = 60;

    let is_same_pod = cause.incident.pods.contains(&loss.name);
    match (cause.case.kind(), loss.kind) {
        // After a stall, all heartbeats look stale to the process, not only its own.
        (CauseKind::Stalled, MemberLossKind::Stale) => {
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

/// Builds the cause for members that are still gone.
fn still_gone_cause(
    analysis: &LogAnalysis<'_>,
    gone: &[&MemberLoss],
    all_losses: &[MemberLoss],
    impact: &UserImpact,
) -> Cause {
    let names: Vec<_> = gone.iter().map(|loss| loss.name.as_str()).collect();
    let since = gone.iter().filter_map(|loss| loss.lost_at).min();
    let is_stale = gone.iter().all(|loss| loss.kind == MemberLossKind::Stale);
    let subject = match gone {
        [only] if is_stale => format!("The ingester {} is UNHEALTHY in the ring", only.name),
        _ if is_stale => {
            format!(
                "{} ingesters are UNHEALTHY in the ring: {}",
                gone.len(),
                format_short_list(&names, MAX_LISTED_NAMES)
            )
        }
        [only] => describe_single_loss(only, all_losses),
        _ => format!("{}: {}", describe_lost_count(analysis, &names), list_losses(gone)),
    };
    let consequence = impact.describe_for_cause(since);
    let mut explanations: Vec<_> = explain_losses(gone).collect();
    let is_gone = |loss: &&MemberLoss| {
        gone.iter().any(|gone_loss| gone_loss.name == loss.name && gone_loss.lost_at == loss.lost_at)
    };
    let earlier_losses: Vec<_> =
        all_losses.iter().filter(|loss| loss.kind != MemberLossKind::Stopped && !is_gone(loss)).collect();
    if !earlier_losses.is_empty() {
        explanations.push(format!("Lost before that: {}.", list_losses(&earlier_losses)));
    }
    let case = if consequence.is_empty() { CauseCase::LostUnnoticed } else { CauseCase::Lost };
    let first_lost_at = all_losses.iter().filter_map(|loss| loss.lost_at).min();
    let is_outage = gone.len() > 1 && !consequence.is_empty();
    let mut cause = new_cause(case, gone, &[("who", &subject), ("reasons", &explanations.join(" "))]);
    if is_outage {
        cause.incident.scenario = scenarios::for_cause(SEVERAL_LOST);
    }
    cause.with_consequence(consequence).with_times(first_lost_at, None)
}

/// Builds the cause for lost members whose replacement processes have started but aren't up yet.
fn restarting_cause(gone: &[&MemberLoss], impact: &UserImpact) -> Cause {
    let descriptions = gone.iter().map(|loss| format!("{} {}", loss.name, loss_phrase(loss)));
    let since = gone.iter().filter_map(|loss| loss.starting_since).max();
    let has_or_have = if gone.len() == 1 { "has" } else { "have" };
    let args: &TemplateArgs<'_> = &[
        ("who", &format_short_list(&descriptions.into_iter().collect::<Vec<_>>(), MAX_LISTED_NAMES)),
        ("have", &has_or_have),
        ("since", &time_phrase("since", since)),
        ("reasons", &explain_losses(gone).collect::<Vec<_>>().join(" ")),
    ];
    let first_lost_at = gone.iter().filter_map(|loss| loss.lost_at).min();
    new_cause(CauseCase::LostStarting, gone, args)
        .with_consequence(impact.describe_for_cause(first_lost_at))
        .with_times(first_lost_at, since)
}

fn new_cause(case: CauseCase, losses: &[&MemberLoss], args: &TemplateArgs<'_>) -> Cause {
    let (check, fix) = advice_for_losses(losses);
    let advice_args: [(&str, &dyn Display); 2] = [("check", &check), ("fix", &fix)];
    let cause = Cause::new(case, &[args, &advice_args].concat());
    let mut cause = cause.with_pods(losses.iter().map(|loss| loss.name.clone()));
    cause.incident.peers = losses
        .iter()
        .map(|loss| PeerCount { name: loss.name.clone(), count: loss.restart_count.max(1) as u64 })
        .collect();
    // Without a name, a command would get that of the pod that logged the loss.
    cause.target.pod = losses.first().map(|loss| safe_name_or(&loss.name, "POD").to_owned());
    cause.target.address = losses.first().map(|loss| loss.name.clone());
    let unreachable_loss = losses.first().filter(|loss| loss.kind == MemberLossKind::Unreachable);
    let keep_entry_warning =
        |loss: &&MemberLoss| format!("Leave the entry of {} in the ring: the process is alive.", loss.name);
    cause.incident.avoid = unreachable_loss.map(keep_entry_warning);
    cause
}

/// Builds the cause for members whose loss is only known from the logs of others, and that are presumed to be
/// back because requests have recovered.
fn presumed_back_cause(lost: &[&MemberLoss], impact: &UserImpact) -> Cause {
    let first_lost_at = lost.iter().filter_map(|loss| loss.lost_at).min();
    let (case, subject) = match lost {
        [only] => (CauseCase::LostSettled, format!("{} {}", only.name, loss_phrase(only))),
        _ => (CauseCase::LostAllSettled, format!("{} were lost", list_losses(lost))),
    };
    new_cause(case, lost, &[("who", &subject)])
        .with_consequence(impact.describe_for_cause(first_lost_at))
        .with_times(first_lost_at, impact.ended_at())
}

/// Builds the cause for lost members that have all come back.
fn recovered_cause(losses: &[MemberLoss], impact: &UserImpact) -> Option<Cause> {
    let first_lost_at = losses.iter().filter_map(|loss| loss.lost_at).min();
    let is_recovered = |loss: &&MemberLoss| loss.kind != MemberLossKind::Stopped && loss.back_at.is_some();
    let recovered: Vec<_> = losses.iter().filter(is_recovered).collect();
    let first_recovered = recovered.first()?;
    let last_back_at = recovered.iter().filter_map(|loss| loss.back_at).max();
    let consequence = impact.describe_for_cause(first_lost_at);
    let loss_count = recovered.iter().filter(|loss| loss.name == first_recovered.name).count();
    let subject = match (recovered.len(), loss_count) {
        (1, _) if first_recovered.kind == MemberLossKind::Unreachable => {
            format!("{} {}", first_recovered.name, loss_phrase(first_recovered))
        }
        (1, _) => format!(
            "{} {} and came back{}",
            first_recovered.name,
            loss_phrase(first_recovered),
            time_phrase("at", first_recovered.back_at)
        ),
        (total, loss_count) if total == loss_count => format!(
            "{} was lost {}{}{}, and is back",
            first_recovered.name,
            format_repeat_count(loss_count as u64),
            time_phrase("between", first_recovered.lost_at),
            time_phrase("and", last_back_at)
        ),
        _ => {
            format!("{} were lost and came back{}", list_losses(&recovered), time_phrase("by", last_back_at))
        }
    };
    let explanations = explain_losses(&recovered).collect::<Vec<_>>().join(" ");
    let case = if loss_count > 1 { CauseCase::LostOften } else { CauseCase::LostBefore };
    let cause = new_cause(case, &recovered, &[("who", &subject), ("reasons", &explanations)]);
    Some(cause.with_consequence(consequence).with_times(first_lost_at, last_back_at))
}

/// Builds the cause for members that were stopped on request, while the others kept running.
fn clean_stop_cause(losses: &[MemberLoss], impact: &UserImpact) -> Option<Cause> {
    let stopped: Vec<_> = losses.iter().filter(|loss| loss.kind == MemberLossKind::Stopped).collect();
    let (first, last) = (*stopped.first()?, *stopped.last()?);
    let names_where = |predicate: fn(&MemberLoss) -> bool| {
        let matching = stopped.iter().filter(|loss| predicate(loss)).map(|loss| loss.name.as_str());
        matching.into_iter().collect::<BTreeSet<_>>().into_iter().collect::<Vec<_>>()
    };
    let (names, not_back) = (names_where(|_| true), names_where(|loss| loss.back_at.is_none()));
    let was_or_were = if names.len() == 1 { "was" } else { "were" };
    let pronoun = if not_back.len() == 1 { "it" } else { "them" };
    let time_text = match stopped.len() {
        1 => time_phrase("at", first.lost_at),
        _ => format!("{}{}", time_phrase("between", first.lost_at), time_phrase("and", last.lost_at)),
    };
    let verb = if not_back.is_empty() { "restarted" } else { "told to stop" };
    let outcome = match not_back.len() {
        0 => format!("came back{}", time_phrase("at", first.back_at.filter(|_| stopped.len() == 1))),
        count if count == names.len() => format!("these logs don’t show {pronoun} coming back"),
        _ => format!("these logs don’t show {} coming back", format_short_list(&not_back, MAX_LISTED_NAMES)),
    };
    let subject = format!("{} {was_or_were} {verb}{time_text}", format_short_list(&names, MAX_LISTED_NAMES));
    let cause = new_cause(CauseCase::LostStopped, &stopped, &[("who", &subject), ("then", &outcome)]);
    Some(
        cause
            .with_consequence(impact.describe_for_cause(first.lost_at))
            .with_times(first.lost_at, last.lost_at),
    )
}

/// Returns text such as `2 of 3 ingesters were lost`. The total is omitted if the logs don't show all
/// ingesters.
fn describe_lost_count(analysis: &LogAnalysis<'_>, lost: &[&str]) -> String {
    let strip_ordinal = |name: &str| name.trim_end_matches(|c: char| c.is_ascii_digit()).to_owned();
    let statefulset_prefix = lost.first().map(|name| strip_ordinal(name)).unwrap_or_default();
    let same_statefulset = !statefulset_prefix.is_empty()
        && statefulset_prefix.ends_with('-')
        && lost.iter().all(|name| strip_ordinal(name) == statefulset_prefix);
    let mut names: Vec<_> = analysis.processes.iter().map(|process| process.display_name()).collect();
    let has_several_logs = names.iter().filter(|name| strip_ordinal(name) == statefulset_prefix).count() > 1;
    names.extend(lost);
    names.retain(|name| strip_ordinal(name) == statefulset_prefix);
    names.sort_unstable();
    names.dedup();
    if same_statefulset && has_several_logs && names.len() > lost.len() {
        format!("{} of {} ingesters were lost", lost.len(), names.len())
    } else {
        format!("{} instances were lost", lost.len())
    }
}

fn describe_single_loss(loss: &MemberLoss, all_losses: &[MemberLoss]) -> String {
    let name = &loss.name;
    if loss.restart_count > 1 {
        return format!(
            "{name} keeps crashing: it was declared dead {}, each time as a new process{}",
            format_repeat_count(loss.restart_count as u64),
            loss.lost_at.map_or_else(String::new, |time| format!(", last at {}", time.time_of_day()))
        );
    }
    let earlier_kills = all_losses.iter().filter(|other| {
        other.name == *name && other.lost_at < loss.lost_at && other.kind == MemberLossKind::Killed
    });
    let earlier_note = match earlier_kills.count() {
        0 => String::new(),
        count => format!(", and {} before that", format_repeat_count(count as u64)),
    };
    format!("{name} {}{earlier_note}", loss_phrase(loss))
}

/// Returns the verb phrase for a sentence about a loss: `stopped without a clean shutdown at 10:16:12`.
fn loss_phrase(loss: &MemberLoss) -> String {
    let [at, since, from] = ["at", "since", "from"].map(|word| time_phrase(word, loss.lost_at));
    let (is_back, to) = (loss.back_at.is_some(), time_phrase("to", loss.back_at));
    match loss.kind {
        MemberLossKind::Killed => format!("stopped without a clean shutdown{at}"),
        MemberLossKind::Stopped => format!("was told to stop{at}"),
        MemberLossKind::Crashed => format!("crashed{at}"),
        MemberLossKind::Unreachable if is_back => format!("didn’t respond to the others{from}{to}"),
        MemberLossKind::Unreachable => format!("didn’t respond to the others{since}"),
        MemberLossKind::DeclaredDead if is_back => format!("stopped responding{at} and was declared dead"),
        MemberLossKind::DeclaredDead => format!("hasn’t responded{since} and was declared dead"),
        MemberLossKind::Stale => format!("had no recent heartbeat in the ring{at}"),
    }
}

/// Returns a list such as `loki-1 (crashed at 10:16:12) and loki-2 (shut down)`.
fn list_losses(losses: &[&MemberLoss]) -> String {
    let descriptions = losses.iter().map(|loss| format!("{} ({})", loss.name, short_loss_phrase(loss)));
    format_short_list(&descriptions.into_iter().collect::<Vec<_>>(), MAX_LISTED_NAMES)
}

/// Returns the short form of a loss, for use in parentheses: `crashed at 10:16:12`.
fn short_loss_phrase(loss: &MemberLoss) -> String {
    let (phrase, preposition) = match loss.kind {
        MemberLossKind::Killed => ("stopped without a clean shutdown", "at"),
        MemberLossKind::Stopped => ("shut down", "at"),
        MemberLossKind::Crashed => ("crashed", "at"),
        MemberLossKind::Unreachable => ("alive, but not responding to the others", "since"),
        MemberLossKind::DeclaredDead => ("declared dead, not responding", "since"),
        MemberLossKind::Stale => ("no recent heartbeat", "at"),
    };
    let leaving_note = if loss.has_leftover_entry { "; its entry stays LEAVING" } else { "" };
    format!("{phrase}{}{leaving_note}", time_phrase(preposition, loss.lost_at))
}

/// Returns one explanation for each kind of loss among `losses`.
fn explain_losses(losses: &[&MemberLoss]) -> impl Iterator<Item = String> {
    let explain = |kind: MemberLossKind, render: fn(&str) -> String| {
        let names = losses.iter().filter(|loss| loss.kind == kind).map(|loss| loss.name.as_str());
        let mut names: Vec<_> = names.into_iter().collect();
        names.dedup();
        (!names.is_empty()).then(|| render(&format_short_list(&names, MAX_LISTED_NAMES)))
    };
    let killed = explain(MemberLossKind::Killed, |names| {
        format!(
            "{names} stopped logging without a clean shutdown. Likely causes are SIGKILL, too little memory, or a lost node."
        )
    });
    let stopped = explain(MemberLossKind::Stopped, |names| format!("{names} received SIGTERM."));
    let leftover_entry = losses.iter().any(|loss| loss.has_leftover_entry).then(|| {
        "The entry stays in the ring as LEAVING, probably because unregister_on_shutdown is false.".to_owned()
    });
    let unreachable = explain(MemberLossKind::Unreachable, |names| {
        format!(
            "{names} kept logging. Likely causes are a paused process, too little CPU, or a broken network."
        )
    });
    let declared_dead = explain(MemberLossKind::DeclaredDead, |names| {
        format!(
            "After a clean shutdown, {names} wouldn’t have been declared dead. Likely causes are SIGKILL, a paused \
             process, or a broken network."
        )
    });
    let stale = explain(MemberLossKind::Stale, |names| {
        format!(
            "The ring still lists {names}, but without a recent heartbeat. Either there was no clean shutdown, or the heartbeats \
             don’t arrive."
        )
    });
    [killed, stopped, leftover_entry, unreachable, declared_dead, stale].into_iter().flatten()
}

/// Returns what to check for the first loss, and how to fix all of them.
fn advice_for_losses(losses: &[&MemberLoss]) -> (String, String) {
    let Some(loss) = losses.first() else { return Default::default() };
    let name = &loss.name;

    let is_address = name.contains('.') || name.contains(':');
    let pod_check = if is_address {
        format!("Does a pod still have the address {name}? `run:find-address`")
    } else {
        "Look at the last state (OOMKilled, exit code), the restarts and the events of the pod (`run:describe`).".to_owned()
    };
    let is_single_member = losses.iter().all(|other| other.name == *name);
    let pronoun = if is_single_member { "it" } else { "them" };
    match loss.kind {
        MemberLossKind::Killed | MemberLossKind::Crashed if loss.restart_count <= 1 => {
            let fix = match (losses.iter().all(|loss| loss.back_at.is_some()), is_single_member) {
                (true, _) => format!("Fix what stopped {pronoun}."),
                (false, true) => "Bring it back, and fix what stopped it.".to_owned(),
                (false, false) => "Bring all of them back, and fix what stopped them.".to_owned(),
            };
            (
                format!("{pod_check} Read its last lines (`run:last-lines`)."),
                format!(
                    "{fix} If a pod was OOMKilled, raise its memory limit. If a probe failed, relax the probe."
                ),
            )
        }
        MemberLossKind::Stopped => (
            pod_check,
            format!("Start {pronoun} again, or let the rollout do it. Stop only one ingester at a time."),
        ),
        MemberLossKind::Unreachable => (
            format!(
                "{pod_check} Was the process or its node paused, or its CPU throttled? Is port 7946 open to it?"
            ),
            format!("Give {pronoun} more CPU, or open TCP port 7946 to {pronoun}."),
        ),
        _ if loss.restart_count > 1 => (
            format!("Why does {name} exit? Read its last lines (`run:last-lines`). {pod_check}"),
            format!("Fix what makes {name} exit. Its old names disappear by themselves."),
        ),
        _ => {
            let opening = if is_single_member { "If" } else { "For each of them: if" };
            let fix = format!(
                "{opening} it’s running, fix the network path to it. If it crashed, bring it back. Forget its entry on \
                 /ring only if it’s gone for good."
            );
            (pod_check, fix)
        }
    }
}
