//! Text that several findings share: whether requests work, lists of names, and shell commands.

use super::facts::process_outcome::RequestOutcome;
use super::facts::role;
use super::{NextStep, ProcessEvidence};
use crate::base::text::{format_short_list, format_short_percent};
use crate::cluster::platform::{safe_address_or, safe_name_or};
use crate::loki::service::Availability;

/// The maximum number of names in one sentence.
pub(super) const MAX_NAMES: usize = 4;

/// Returns text such as `fail` or `fail for 12 % of the streams`. `None` if pushes work.
pub(super) fn push_failure_text(outcome: &RequestOutcome) -> Option<String> {
    match outcome.failing_share {
        0.0 => None,
        1.0 => Some("fail".to_owned()),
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

/// Builds a sentence such as `Until it is ready, pushes fail` from a condition and a clause. If the clause
/// says that requests work, "until" is attached only to the part about one more loss.
pub(super) fn format_until(condition: &str, clause: &str) -> String {
    match clause.strip_prefix("pushes and queries work, but ") {
        Some(loss_clause) => format!("Pushes and queries work, but until {condition}, {loss_clause}"),
        None => format!("Until {condition}, {clause}"),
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

/// Returns `isn’t responding` or `aren’t responding`, depending on `count`.
pub(super) const fn not_responding_text(count: usize) -> &'static str {
    if count == 1 { "isn’t responding" } else { "aren’t responding" }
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

/// Returns `id` if it is safe in a shell command, and a placeholder otherwise.
pub(super) fn shell_safe_name(id: &str) -> &str {
    safe_name_or(id, "POD")
}

/// The command that fetches a process's ring.
pub(super) fn fetch_ring_command(process: Option<&ProcessEvidence>) -> String {
    fetch_endpoint_command(process, "ring", "-m 5 -H 'Accept: application/json' ")
}

/// The command that fetches an endpoint from a process. It uses curl if the process's address is known,
/// kubectl if only its pod's name is known, and otherwise curl with a placeholder host. kubectl ignores
/// `curl_options`.
pub(super) fn fetch_endpoint_command(
    process: Option<&ProcessEvidence>,
    endpoint: &str,
    curl_options: &str,
) -> String {
    let host = process.map_or("LOKI:3100", command_host);
    match process.filter(|process| host == "LOKI:3100" && role::is_loki_pod_name(&process.name)) {
        Some(ProcessEvidence { name, .. }) => {
            format!("kubectl get --raw /api/v1/namespaces/loki/pods/{name}:3100/proxy/{endpoint}")
        }
        None => format!("curl -s {curl_options}http://{host}/{endpoint}"),
    }
}

/// The step that fetches the rings of all pods. The command's output can be pasted into Ringside unchanged.
pub fn fetch_all_rings_step() -> NextStep {
    NextStep::with_command(
        "Ask all pods for their rings and paste the output",
        all_pods_command("echo \"==> $pod <==\"; ", "ring", "; echo"),
    )
}

/// A shell loop that fetches an endpoint from all pods through the Kubernetes API server. `before_fetch` and
/// `after_fetch` are shell code that surrounds each fetch.
///
/// The loop works from anywhere, queries all pods at about the same time, and needs no tools in the container
/// images, which have had none since Loki 3.6. Errors are redirected to stdout, so they appear in place of
/// the response even if the output goes to a file or the clipboard. A hung pod delays the others by 5
/// seconds.
pub(super) fn all_pods_command(before_fetch: &str, endpoint: &str, after_fetch: &str) -> String {
    let loop_header = "ns=loki; for pod in $(kubectl -n $ns get pods -o name)";
    let proxy = "/api/v1/namespaces/$ns/${pod/pod/pods}:3100/proxy";
    format!(
        "{loop_header}; do {before_fetch}kubectl get --request-timeout=5s --raw {proxy}/{endpoint} 2>&1{after_fetch}; done"
    )
}

/// A subject such as `The only ingester`, `Both ingesters` or `All 3 ingesters`.
pub(super) fn all_instances_subject(count: usize, singular: &str, plural: &str) -> String {
    match count {
        1 => format!("The only {singular}"),
        2 => format!("Both {plural}"),
        _ => format!("All {count} {plural}"),
    }
}

/// The process's host for a shell command, or a placeholder if it isn't known.
fn command_host(process: &ProcessEvidence) -> &str {
    let host = process.host.as_deref().map(|host| host.trim_start_matches("http://"));
    host.map(shell_safe_host).filter(|host| *host != "LOKI").unwrap_or("LOKI:3100")
}

/// Returns `host` if it is safe in a shell command, and a placeholder otherwise.
pub(super) fn shell_safe_host(host: &str) -> &str {
    safe_address_or(host, "LOKI")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shell_metacharacters_never_reach_a_command() {
        assert_eq!(shell_safe_name("loki-0"), "loki-0");
        assert_eq!(shell_safe_host("-e"), "LOKI");
        for id in ["", "-n", "a;b", "$(x)", "a b"] {
            assert_eq!(shell_safe_name(id), "POD", "{id}");
        }
        assert_eq!(
            [shell_safe_host("10.0.0.1:9095"), shell_safe_host("[::1]"), shell_safe_host("a`b`")],
            ["10.0.0.1:9095", "[::1]", "LOKI"]
        );
    }
}
