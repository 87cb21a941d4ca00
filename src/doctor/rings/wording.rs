//! Words that several findings share: whether requests work, lists of names, and texts for a shell.

use std::time::Duration;

use super::facts::process_outcome::Outcome;
use super::facts::role;
use super::{First, Witness};
use crate::base::go::duration;
use crate::base::text::{short_list, short_percent};
use crate::cluster::platform::{address_or, name_or};
use crate::loki::service::Service;

/// A sentence names no more than that.
pub(super) const NAMED: usize = 4;

/// A length of time from a setting: `a minute`, `40 seconds`.
pub(super) fn span(time: Duration) -> String {
    match (time.as_secs(), time.subsec_nanos()) {
        (60, 0) => "a minute".into(),
        (seconds, 0) if seconds > 0 && seconds % 60 == 0 => format!("{} minutes", seconds / 60),
        (seconds, 0) if seconds > 1 && seconds < 120 => format!("{seconds} seconds"),
        _ => duration::format(time),
    }
}

/// `fail`, or `fail for 12 % of the streams`; nothing if pushes work.
pub(super) fn refused(outcome: &Outcome) -> Option<String> {
    match outcome.refused {
        0.0 => None,
        1.0 => Some("fail".to_owned()),
        share => Some(format!("fail for {} of the streams", short_percent(share * 100.0))),
    }
}

/// `pushes work, but one more loss breaks them`
pub(super) fn pushes(outcome: &Outcome) -> String {
    match refused(outcome) {
        Some(fail) => format!("pushes {fail}"),
        None if outcome.push == Service::Works => "pushes work".to_owned(),
        None => "pushes work, but one more loss breaks them".to_owned(),
    }
}

/// `pushes and queries fail`
pub(super) fn requests(outcome: &Outcome) -> String {
    match (refused(outcome), outcome.query) {
        (Some(_), Service::Fails) if outcome.refused >= 1.0 => "pushes and queries fail".to_owned(),
        (Some(fail), Service::Fails) => format!("queries fail, and pushes {fail}"),
        (Some(fail), Service::NoSpare) => {
            format!("pushes {fail}; queries work, but one more loss breaks them")
        }
        (Some(fail), Service::Works) => format!("pushes {fail}, but queries work"),
        (None, Service::Fails) if outcome.push == Service::Works => {
            "queries fail, but pushes work".to_owned()
        }
        (None, Service::Fails) => format!("queries fail; {}", pushes(outcome)),
        (None, _) if outcome.worst() == Service::Works => "pushes and queries work".to_owned(),
        (None, _) => {
            format!("pushes and queries work, but one more loss breaks {}", fragile(outcome, "them"))
        }
    }
}

/// What is so until something has passed: `Until it is ready, pushes fail`. Requests that work also do so afterwards.
pub(super) fn until(when: &str, says: &str) -> String {
    match says.strip_prefix("pushes and queries work, but ") {
        Some(loss) => format!("Pushes and queries work, but until {when}, {loss}"),
        None => format!("Until {when}, {says}"),
    }
}

/// Which requests the next loss breaks: `pushes`, `queries`, or `both`.
pub(super) fn fragile(outcome: &Outcome, both: &'static str) -> &'static str {
    match (outcome.push, outcome.query) {
        (Service::NoSpare, Service::NoSpare) => both,
        (Service::NoSpare, _) => "pushes",
        _ => "queries",
    }
}

/// `aren't responding`
pub(super) const fn no_answer(count: usize) -> &'static str {
    if count == 1 { "isn\u{2019}t responding" } else { "aren\u{2019}t responding" }
}

/// What is said beside a number of living instances.
pub(super) fn died_since(count: usize, one: &str) -> String {
    if count == 1 {
        return "If it died since then, it would still show as ACTIVE.".to_owned();
    }
    let article = if one.starts_with(['a', 'e', 'i', 'o']) { "An" } else { "A" };
    format!("{article} {one} that died since then would still show as ACTIVE.")
}

pub(super) fn names_of(names: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    short_list(&Vec::from_iter(names), NAMED)
}

/// A name for a shell; a placeholder for one that a shell would obey.
pub(super) fn plain(id: &str) -> &str {
    name_or(id, "POD")
}

/// Asks a process for its ring.
pub(super) fn ask(witness: Option<&Witness>) -> String {
    get(witness, "ring", "-m 5 -H 'Accept: application/json' ")
}

/// Asks a process for a page, with options for curl: at its address, or by the name of its pod; else with a placeholder.
pub(super) fn get(witness: Option<&Witness>, page: &str, options: &str) -> String {
    let host = witness.map_or("LOKI:3100", host);
    match witness.filter(|witness| host == "LOKI:3100" && role::is_pod_of_loki(&witness.name)) {
        Some(Witness { name, .. }) => {
            format!("kubectl get --raw /api/v1/namespaces/loki/pods/{name}:3100/proxy/{page}")
        }
        None => format!("curl -s {options}http://{host}/{page}"),
    }
}

/// Asks all pods for their rings. What it prints can be pasted as it is.
pub fn ask_all() -> First {
    First::look(
        "Ask all pods for their rings and paste the output",
        of_all_pods("echo \"==> $pod <==\"; ", "ring", "; echo"),
    )
}

/// Asks all pods for a page through the API server of Kubernetes: from anywhere, at one time, and without a program in their
/// images, which have none since Loki 3.6. Errors stand where the page would, also in a file or a clipboard, and a hung pod delays
/// the others by 5 seconds.
pub(super) fn of_all_pods(before: &str, page: &str, after: &str) -> String {
    let pods = "ns=loki; for pod in $(kubectl -n $ns get pods -o name)";
    let proxy = "/api/v1/namespaces/$ns/${pod/pod/pods}:3100/proxy";
    format!("{pods}; do {before}kubectl get --request-timeout=5s --raw {proxy}/{page} 2>&1{after}; done")
}

/// All of so many: `The only ingester`, `Both ingesters`, `All 3 ingesters`.
pub(super) fn all_of(count: usize, one: &str, many: &str) -> String {
    match count {
        1 => format!("The only {one}"),
        2 => format!("Both {many}"),
        _ => format!("All {count} {many}"),
    }
}

/// Where a process can be asked, for a shell; a placeholder if that is not known.
fn host(witness: &Witness) -> &str {
    let host = witness.host.as_deref().map(|host| host.trim_start_matches("http://"));
    host.map(address).filter(|host| *host != "LOKI").unwrap_or("LOKI:3100")
}

/// An address for a shell.
pub(super) fn address(host: &str) -> &str {
    address_or(host, "LOKI")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_shell_would_obey_is_not_in_a_command() {
        assert_eq!(plain("loki-0"), "loki-0");
        assert_eq!(address("-e"), "LOKI");
        for id in ["", "-n", "a;b", "$(x)", "a b"] {
            assert_eq!(plain(id), "POD", "{id}");
        }
        assert_eq!(
            [address("10.0.0.1:9095"), address("[::1]"), address("a`b`")],
            ["10.0.0.1:9095", "[::1]", "LOKI"]
        );
    }

    #[test]
    fn lengths_of_time_are_written_as_people_say_them() {
        let spans = [1, 40, 60, 90, 600].map(|seconds| span(Duration::from_secs(seconds)));
        assert_eq!(spans, ["1s", "40 seconds", "a minute", "90 seconds", "10 minutes"]);
    }
}
