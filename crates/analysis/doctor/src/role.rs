//! Infers a process's role from its name, following Loki's targets and its Helm chart. None of the endpoints
//! that the doctor reads shows the role.

use ringside_cluster::platform::is_valid_pod_name;

/// Whether clients push through the process. A name that contains no Loki target may be a single-binary Loki,
/// so it counts.
pub(crate) fn takes_pushes(name: &str) -> bool {
    !has_segment(name, &["ingester", "read", "querier", "query", "backend", "ruler", "compactor", "index"])
}

/// Whether the process runs a querier.
pub(crate) fn takes_queries(name: &str) -> bool {
    !has_segment(name, &["ingester", "write", "distributor", "backend", "compactor", "index"])
}

pub(crate) fn may_be_ingester(name: &str) -> bool {
    const NON_INGESTER_TARGETS: [&str; 9] =
        ["read", "querier", "query", "distributor", "backend", "ruler", "compactor", "index", "gateway"];
    !has_segment(name, &NON_INGESTER_TARGETS)
}

/// Whether the pod may run one of these targets. One that is named after no target may run all.
pub(crate) fn may_run(name: &str, targets: &[&str]) -> bool {
    let is_specialised =
        !may_be_ingester(name) || has_segment(name, &["write", "ingester", "bloom", "exporter", "operator"]);
    runs_loki(name) && (has_segment(name, targets) || !is_specialised)
}

/// Whether the pod runs Loki, rather than a supporting service from the chart.
pub(crate) fn runs_loki(name: &str) -> bool {
    !is_gateway(name) && !has_segment(name, &["cache", "canary", "memcached", "minio", "promtail", "sidecar"])
}

/// Whether the pod is the chart's proxy in front of Loki. Two of Loki's own components are also called gateways.
pub(crate) fn is_gateway(name: &str) -> bool {
    has_segment(name, &["gateway"]) && !name.contains("index-gateway") && !name.contains("bloom-gateway")
}

/// Whether a name is that of a Loki pod, rather than just a file name: `loki-write-0`,
/// `loki-querier-7d9c4b5f6-x2kbc`.
pub(crate) fn is_loki_pod_name(name: &str) -> bool {
    /// The characters that Kubernetes uses in generated name suffixes.
    const SUFFIX_ALPHABET: &str = "bcdfghjklmnpqrstvwxz2456789";
    const TARGETS: [&str; 9] =
        ["loki", "ingester", "distributor", "querier", "query", "write", "read", "backend", "compactor"];

    let suffix = name.rsplit_once('-').map(|(_, suffix)| suffix).unwrap_or_default();
    let is_numbered = !suffix.is_empty() && suffix.bytes().all(|byte| byte.is_ascii_digit());
    let is_generated = suffix.len() == 5 && suffix.chars().all(|c| SUFFIX_ALPHABET.contains(c));
    is_valid_pod_name(name) && has_segment(name, &TARGETS) && (is_numbered || is_generated)
}

/// For a supporting pod from the chart, returns whether Loki or its users need it, and a sentence on the
/// effect of losing it. Returns `None` for a Loki pod.
pub(crate) fn impact_of_loss(name: &str) -> Option<(bool, &'static str)> {
    match name {
        _ if runs_loki(name) => None,
        _ if is_gateway(name) => Some((true, "Clients that push and query through it get errors.")),
        _ if has_segment(name, &["minio"]) => Some((
            true,
            "If Loki stores its logs there, new chunks stay in memory, and queries for older logs fail.",
        )),
        _ if has_segment(name, &["cache", "memcached"]) => {
            Some((false, "Queries are slower without it, but nothing fails."))
        }
        _ => Some((false, "Pushes and queries don’t need it.")),
    }
}

/// The StatefulSet and the number of a pod such as `loki-write-0`.
pub(crate) fn split_ordinal(name: &str) -> Option<(&str, usize)> {
    let (set, ordinal) = name.rsplit_once('-')?;
    Some((set, ordinal.parse().ok()?))
}

/// The StatefulSet or the Deployment of a pod: `loki-write` for `loki-write-0`, and `loki-read` for
/// `loki-read-7d9c4b5f6-x2kbc`.
pub(crate) fn workload_of(name: &str) -> &str {
    split_ordinal(name).map(|(set, _)| set).or_else(|| name.rsplitn(3, '-').nth(2)).unwrap_or(name)
}

fn has_segment(name: &str, segments: &[&str]) -> bool {
    name.split(|c: char| !c.is_alphanumeric()).any(|segment| segments.contains(&segment))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chart_names_determine_roles() {
        let roles_of = |name| (takes_pushes(name), takes_queries(name));
        assert_eq!(roles_of("loki-write-0"), (true, false));
        assert_eq!(roles_of("loki-read-5c9f7-x2"), (false, true));
        assert_eq!(roles_of("loki-backend-1"), (false, false));
        assert_eq!(roles_of("loki-distributor-7d9c:3100"), (true, false));
        assert_eq!(roles_of("loki-0"), (true, true));
        assert_eq!(roles_of("already-2"), (true, true), "a part of a word says nothing");
        assert_eq!(
            ["loki-0", "loki-gateway-7d9c", "loki-chunks-cache-0"].map(runs_loki),
            [true, false, false]
        );
        assert_eq!(["loki-9", "loki-write-0", "loki-querier-9"].map(may_be_ingester), [true, true, false]);
        let names = ["loki-0", "querier-7d9c4b5f6-x2kbc", "loki-pages", "loki", "ring-2", "loki-0;x"];
        assert_eq!(names.map(is_loki_pod_name), [true, true, false, false, false, false]);
        let impacts = ["loki-0", "loki-gateway-7d9c", "loki-chunks-cache-0"].map(impact_of_loss);
        assert_eq!(
            impacts.map(|impact| impact.map(|(is_needed, _)| is_needed)),
            [None, Some(true), Some(false)]
        );
    }
}
