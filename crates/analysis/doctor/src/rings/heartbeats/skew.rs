//! Says what a skewed clock does, and what else may look like one.

use ringside_cluster::command::Action;
use ringside_finding::{Diagnostic, DiagnosticStep, Finding, FindingKind as Kind, Verdict};

use crate::rings::facts::instances::{InstanceEvidence, find_instance};
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::heartbeats::clock::{ClockSkew, Isolation, has_third_clock};
use crate::rings::wording::{agree, fetch_all_rings_step, format_heartbeat_secs, format_secs};

/// The rings of schedulers and compactors auto-forget an instance after this many heartbeat timeouts without
/// a heartbeat.
const AUTO_FORGET_TIMEOUTS: i64 = 10;

pub(crate) fn diagnose<'a>(evidence: &'a ClusterEvidence<'a>, skew: &'a ClockSkew) -> Diagnostic<'a> {
    let id = &skew.id;
    let is_harmful = skew.offset_secs.abs() * 2 >= evidence.timeout_secs() || !skew.is_likely();
    let verdict = if is_harmful { Verdict::Act } else { Verdict::Harmless };
    let kind = if skew.isolation == Isolation::Confirmed { Kind::Isolated } else { Kind::ClockSkew };
    let mut diagnostic = Diagnostic::new(kind, verdict, fetch_all_rings_step()).about([id]);
    if skew.isolation != Isolation::Connected {
        return diagnostic.describe(|text| describe_isolation(text, evidence, skew));
    }
    let is_alive =
        |instance: &&InstanceEvidence| !instance.is_down() && instance.connection_failure().is_none();
    let mut others = evidence.instances.iter().filter(is_alive).filter(|other| other.id != *id);
    if let (Some(other), None) = (others.next(), others.next())
        && !find_instance(&evidence.instances, id).is_some_and(InstanceEvidence::is_down)
        && !has_third_clock(&evidence.views)
    {
        return diagnostic.about([other]).describe(move |text| {
            let offset = format_secs(skew.offset_secs);
            text.state(format!("The clocks of {id} and {} are {offset} apart.", other.id));
            text.explain(format!(
                "With only 2 clocks, it’s unclear which one is wrong. The one that is ahead marks the other \
                 ingester UNHEALTHY {offset} too early. Compare the time on both nodes with that of a third \
                 machine, and fix NTP on the wrong one."
            ));
            text.warn("Leave all entries in the ring.");
        });
    }
    if evidence.views.len() > 1 {
        diagnostic.step =
            DiagnosticStep::new(format!("Find the node of {id}, and fix NTP there"), Action::Locate.on(id));
    }
    diagnostic.describe(|text| describe_skew(text, evidence, skew))
}

/// Whether a clock is so far ahead that its process removes all other query schedulers from their ring.
pub(crate) const fn forgets_schedulers(evidence: &ClusterEvidence<'_>, skew: &ClockSkew) -> bool {
    skew.offset_secs > AUTO_FORGET_TIMEOUTS * evidence.timeout_secs()
}

fn describe_skew(text: &mut Finding, evidence: &ClusterEvidence<'_>, skew: &ClockSkew) {
    let ClockSkew { id, offset_secs, .. } = skew;
    let instance = find_instance(&evidence.instances, id);
    let is_down = instance.is_some_and(InstanceEvidence::is_down);
    let offset = format_secs(*offset_secs);
    // The heartbeat of a dead process keeps ageing, so the measured skew is a lower bound.
    let verb = if is_down { "was at least" } else { "is" };
    let direction = if *offset_secs > 0 { "ahead" } else { "behind" };
    text.state(format!("The clock of {id} {verb} {offset} {direction}."));
    text.warn(if is_down {
        "Fix its clock before you start it again."
    } else {
        "Leave its entry in the ring, and don’t restart it."
    });

    // Beyond the timeout, the side whose clock is ahead sees all heartbeats of the other as expired.
    let exceeds_timeout = offset_secs.abs() > evidence.timeout_secs();
    if *offset_secs <= 0 {
        text.explain(if exceeds_timeout {
            format!("The others see {id} as UNHEALTHY, although it is running.")
        } else {
            format!("The others mark {id} UNHEALTHY {offset} too early.")
        });
        text.explain("After a restart it may not get back into the ring.");
        return;
    }
    let stale_entry = format!(
        "its entry shows as ACTIVE for {offset} longer than usual, and can’t be forgotten before that."
    );
    if is_down {
        text.explain(format!("{id} is down, but its last heartbeat is in the future: {stale_entry}"));
    } else {
        text.explain(if exceeds_timeout {
            format!("{id} sees the others as UNHEALTHY. Pushes through it fail.")
        } else {
            format!("{id} marks the others UNHEALTHY {offset} too early. Pushes through it then fail.")
        });
        text.explain(format!("If it crashes, {stale_entry}"));
    }
    if forgets_schedulers(evidence, skew) {
        text.explain(format!(
            "Because its clock is so far ahead, it also removes all other query schedulers from their ring. \
             Queries then depend on the scheduler of {id} alone, and hang while {id} is down."
        ));
        if is_down {
            text.state(format!("{id} is down, so queries hang."));
        } else if instance.is_some_and(InstanceEvidence::may_be_down) {
            text.state(format!("If {id} is down, queries hang."));
        }
    }
}

/// A process seems to be ahead of all others, and may be cut off from them instead.
fn describe_isolation(text: &mut Finding, evidence: &ClusterEvidence<'_>, skew: &ClockSkew) {
    let ClockSkew { id, offset_secs, isolation } = skew;
    // A log may be newer than the `/ring` response.
    let others = evidence.instances.iter().filter(|instance| instance.id != *id);
    let min_age = others.filter_map(|instance| evidence.heartbeat_age(instance)).min();
    let silence = format_heartbeat_secs(min_age.unwrap_or(0).max(*offset_secs));
    let has_own_view = evidence.views.iter().any(|view| view.own_id.as_ref() == Some(id));
    if has_own_view {
        text.state(format!("{id} hasn’t heard from any other ingester for {silence}."));
    } else {
        // What the page shows is sure, so it comes before the possible causes.
        let unhealthy = evidence.instances_where(|instance| evidence.is_expired_everywhere(instance));
        if !unhealthy.is_empty() {
            let state = agree(unhealthy.len(), "is UNHEALTHY", "are UNHEALTHY");
            text.state(evidence.describe_subset(&unhealthy, state));
        }
        text.state(format!("Only {id} has sent a heartbeat in the last {silence}."));
    }
    text.state(match (isolation, has_own_view) {
        (Isolation::HeartbeatsMissing, _) => {
            "Either its clock is ahead, or the heartbeats of the others aren’t reaching it."
        }
        (_, false) => {
            "If this is its own page, either its clock is ahead, or it’s cut off. Otherwise all others are \
             down."
        }
        (Isolation::Confirmed, _) => "Either it’s cut off, or all others are down.",
        _ => "Either its clock is ahead, or it’s cut off, or all others are down.",
    });
    let observer_name = if has_own_view { &**id } else { "The process that shows this ring" };
    text.explain(format!(
        "{observer_name} lost contact with all others at the same time. If they are running, requests \
         through them may work."
    ));
    text.warn("Don’t restart pods or remove ring entries until you know whether the others are running.");
}
