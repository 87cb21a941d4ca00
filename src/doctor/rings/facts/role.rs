//! Which requests a process takes, by the names that Loki's targets and its Helm chart give: a page doesn't say.

use crate::cluster::platform::is_pod;

/// Whether clients push through it. A name that says nothing may be a whole Loki.
pub(crate) fn takes_pushes(name: &str) -> bool {
    !has(name, &["ingester", "read", "querier", "query", "backend", "ruler", "compactor", "index"])
}

/// Whether it answers queries itself.
pub(crate) fn takes_queries(name: &str) -> bool {
    !has(name, &["ingester", "write", "distributor", "backend", "compactor", "index"])
}

/// Whether it may be in the ring of ingesters.
pub(crate) fn may_be_ingester(name: &str) -> bool {
    const OTHERS: [&str; 9] =
        ["read", "querier", "query", "distributor", "backend", "ruler", "compactor", "index", "gateway"];
    !has(name, &OTHERS)
}

/// Whether it is a Loki process at all, and not what the chart puts around it.
pub(crate) fn has_ring(name: &str) -> bool {
    !has(name, &["cache", "canary", "gateway", "memcached", "minio", "promtail", "sidecar"])
}

/// Whether a name is that of one of Loki's pods, and not only that of a file: `loki-write-0`, `loki-querier-7d9c4b5f6-x2kbc`.
pub(crate) fn is_pod_of_loki(name: &str) -> bool {
    /// Letters and digits of the names that Kubernetes makes.
    const DRAWN: &str = "bcdfghjklmnpqrstvwxz2456789";
    const TARGETS: [&str; 9] =
        ["loki", "ingester", "distributor", "querier", "query", "write", "read", "backend", "compactor"];

    let last = name.rsplit_once('-').map(|(_, last)| last).unwrap_or_default();
    let is_numbered = !last.is_empty() && last.bytes().all(|byte| byte.is_ascii_digit());
    let is_drawn = last.len() == 5 && last.chars().all(|c| DRAWN.contains(c));
    is_pod(name) && has(name, &TARGETS) && (is_numbered || is_drawn)
}

/// For a pod that the chart puts around Loki: whether Loki or its users need it, and what is missing without it.
pub(crate) fn without(name: &str) -> Option<(bool, &'static str)> {
    match name {
        _ if has_ring(name) => None,
        _ if has(name, &["gateway"]) => Some((true, "Clients that push and query through it get errors.")),
        _ if has(name, &["minio"]) => Some((
            true,
            "If Loki stores its logs there, new chunks stay in memory, and queries for older logs fail.",
        )),
        _ if has(name, &["cache", "memcached"]) => {
            Some((false, "Queries are slower without it, but nothing fails."))
        }
        _ => Some((false, "Pushes and queries don\u{2019}t need it.")),
    }
}

fn has(name: &str, parts: &[&str]) -> bool {
    name.split(|c: char| !c.is_alphanumeric()).any(|word| parts.contains(&word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_names_of_the_chart_say_which_process_takes_what() {
        let takes = |name| (takes_pushes(name), takes_queries(name));
        assert_eq!(takes("loki-write-0"), (true, false));
        assert_eq!(takes("loki-read-5c9f7-x2"), (false, true));
        assert_eq!(takes("loki-backend-1"), (false, false));
        assert_eq!(takes("loki-distributor-7d9c:3100"), (true, false));
        assert_eq!(takes("loki-0"), (true, true));
        assert_eq!(takes("already-2"), (true, true), "a part of a word says nothing");
        assert_eq!(
            ["loki-0", "loki-gateway-7d9c", "loki-chunks-cache-0"].map(has_ring),
            [true, false, false]
        );
        assert_eq!(["loki-9", "loki-write-0", "loki-querier-9"].map(may_be_ingester), [true, true, false]);
        let names = ["loki-0", "querier-7d9c4b5f6-x2kbc", "loki-pages", "loki", "ring-2", "loki-0;x"];
        assert_eq!(names.map(is_pod_of_loki), [true, true, false, false, false, false]);
        let needs = ["loki-0", "loki-gateway-7d9c", "loki-chunks-cache-0"].map(without);
        assert_eq!(needs.map(|needs| needs.map(|(is_needed, _)| is_needed)), [None, Some(true), Some(false)]);
    }
}
