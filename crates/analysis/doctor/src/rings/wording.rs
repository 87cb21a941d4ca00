//! Text that several findings share: whether requests work, lists of names, and shell commands.

use std::time::Duration;

use ringside_cluster::access::failure::host_of;
use ringside_cluster::command::{Action, Command};
use ringside_engine::base::go::duration;
use ringside_engine::base::sort;
use ringside_engine::base::text::{format_short_list, format_short_percent, is_or_are};
use ringside_engine::base::time::format_heartbeat_age;
use ringside_engine::loki::service::Availability;
use ringside_finding::{DiagnosticStep, FORGET_COST};

use crate::rings::ProcessEvidence;
use crate::rings::facts::instances::InstanceEvidence;
use crate::rings::facts::process_outcome::RequestOutcome;
use crate::rings::facts::view::is_machine_address;
use crate::role;

/// The maximum number of names in one sentence.
pub(super) const MAX_NAMES: usize = 4;

pub(super) const LEAVING_EXPLANATION: &str = "A leaving ingester takes no pushes, but answers queries until it has flushed its logs and exited. If \
     its process is already gone and unregister_on_shutdown is off, the entry stays LEAVING until the pod is \
     back.";

/// A starved process misses gRPC's health checks, so its peers close their connections to it.
pub(super) const STARVATION_NOTE: &str =
    "Connections also fail in this way if a process or its node is short of CPU.";

/// The warning for every entry whose process may be down.
pub(crate) const FORGET_WARNING: &str =
    "Forgetting an entry doesn’t bring the pod back. Forget an entry only if its pod is gone for good.";

pub(super) const KEEP_ENTRY_WARNING: &str = "Never remove the entry of a running process from the ring.";

pub(crate) const SINGLE_PROCESS_ADVICE: &str =
    "If this Loki is meant to be a single process, set common.replication_factor: 1.";

/// Returns text such as `fail` or `fail for 12 % of the streams`. `None` if pushes work.
pub(super) fn push_failure_text(outcome: &RequestOutcome) -> Option<String> {
    match outcome.failing_share {
        0.0 => None,
        1.0 => Some("fail".to_owned()),
        _ if !outcome.is_share_known => Some("fail for some of the streams".to_owned()),
        share => Some(format!("fail for {} of the streams", format_short_percent(share * 100.0))),
    }
}

/// Returns a clause such as `pushes work, but one more loss breaks them`.
pub(super) fn describe_pushes(outcome: &RequestOutcome) -> String {
    match push_failure_text(outcome) {
        Some(failure_text) => format!("pushes {failure_text}"),
        None if outcome.push == Availability::Works => "pushes work".to_owned(),
        None => "pushes work, but one more loss breaks them".to_owned(),
    }
}

/// Returns a clause such as `pushes and queries fail`.
pub(super) fn describe_requests(outcome: &RequestOutcome) -> String {
    match (push_failure_text(outcome), outcome.query) {
        (Some(_), Availability::Fails) if outcome.failing_share >= 1.0 => {
            "pushes and queries fail".to_owned()
        }
        (Some(failure_text), Availability::Fails) => format!("queries fail, and pushes {failure_text}"),
        (Some(failure_text), Availability::NoSpare) => {
            format!("pushes {failure_text}; queries work, but one more loss breaks them")
        }
        (Some(failure_text), Availability::Works) => format!("pushes {failure_text}, but queries work"),
        (None, Availability::Fails) if outcome.push == Availability::Works => {
            "queries fail, but pushes work".to_owned()
        }
        (None, Availability::Fails) => format!("queries fail; {}", describe_pushes(outcome)),
        (None, _) if outcome.worst() == Availability::Works => "pushes and queries work".to_owned(),
        (None, _) => {
            format!("pushes and queries work, but one more loss breaks {}", requests_at_risk(outcome, "them"))
        }
    }
}

/// Names the requests that losing one more ingester would break: `pushes`, `queries`, or `both_text` for
/// both.
pub(super) fn requests_at_risk(outcome: &RequestOutcome, both_text: &'static str) -> &'static str {
    match (outcome.push, outcome.query) {
        (Availability::NoSpare, Availability::NoSpare) => both_text,
        (Availability::NoSpare, _) => "pushes",
        _ => "queries",
    }
}

/// `one` if `count` is 1, and `several` otherwise.
pub(super) const fn agree(count: usize, one: &'static str, several: &'static str) -> &'static str {
    if count == 1 { one } else { several }
}

/// Returns `isn’t responding` or `aren’t responding`, depending on `count`.
pub(super) const fn not_responding_text(count: usize) -> &'static str {
    agree(count, "isn’t responding", "aren’t responding")
}

/// The caveat that follows a count of live instances: one that has died since would still show as ACTIVE.
/// `noun` is the kind of instance, in the singular, such as `ingester`.
pub(super) fn staleness_caveat(count: usize, noun: &str) -> String {
    if count == 1 {
        return "If it died since then, it would still show as ACTIVE.".to_owned();
    }
    let article = if noun.starts_with(['a', 'e', 'i', 'o']) { "An" } else { "A" };
    format!("{article} {noun} that died since then would still show as ACTIVE.")
}

pub(super) fn format_names(names: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    format_short_list(&names.into_iter().collect::<Vec<_>>(), MAX_NAMES)
}

pub(super) fn format_heartbeat_secs(seconds: i64) -> String {
    format_heartbeat_age(Duration::from_secs(seconds.max(0).unsigned_abs()))
}

pub(super) fn format_secs(seconds: i64) -> String {
    duration::format(Duration::from_secs(seconds.unsigned_abs()))
}

/// The command that requests an endpoint of a process: at its address if that is known, or else by its name.
pub(super) fn fetch_command(process: Option<&ProcessEvidence>, action: Action) -> Command {
    let (pod, address) = pod_and_address(process);
    action.on(pod.unwrap_or_default()).with_address(address.unwrap_or_default())
}

/// The names by which a command can reach a process.
pub(super) fn pod_and_address(process: Option<&ProcessEvidence>) -> (Option<&str>, Option<&str>) {
    let pod = process.map(|process| process.name.as_str()).filter(|name| role::is_loki_pod_name(name));
    // An address without a port comes from a pod list, and only leads to the pod from inside the cluster.
    let is_from_list = |host: &str| pod.is_some() && host_of(host) == host && is_machine_address(host);
    let host = process.and_then(|process| process.host.as_deref()).filter(|host| !is_from_list(host));

    (pod, host.map(|host| host.trim_start_matches("http://")))
}

/// The step that fetches the rings of all pods.
pub(super) fn fetch_all_rings_step() -> DiagnosticStep {
    DiagnosticStep::new("Ask all {pods} for their rings, and give Ringside the output", Action::AllRings)
}

/// A subject such as `The only ingester`, `Both ingesters` or `All 3 ingesters`.
pub(super) fn all_instances_subject(count: usize, singular: &str, plural: &str) -> String {
    match count {
        1 => format!("The only {singular}"),
        2 => format!("Both {plural}"),
        _ => format!("All {count} {plural}"),
    }
}

/// Returns a clause such as `loki-1 and loki-2 are LEAVING, and loki-3 is JOINING`.
pub(super) fn describe_states(instances: &[&InstanceEvidence]) -> String {
    let mut sorted = instances.to_vec();
    sort::by_key(&mut sorted, |instance| instance.state);
    let groups = sorted.chunk_by(|a, b| a.state == b.state);
    let clauses = groups.map(|it| format!("{} {} {}", format_names(it), is_or_are(it.len()), it[0].state));
    clauses.collect::<Vec<_>>().join(", and ")
}

/// Adds what it costs to `advice` about forgetting `count` ingesters, if they are several.
pub(super) fn with_forget_cost(advice: &str, count: usize) -> String {
    if count > 1 { format!("{advice} {FORGET_COST}") } else { advice.to_owned() }
}
