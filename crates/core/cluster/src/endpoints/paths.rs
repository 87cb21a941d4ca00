//! The HTTP paths of Loki's status endpoints, and the query parameters that each one allows.
//!
//! Everything that proxies requests for a browser (the relay and the gateway configurations) only allows
//! these paths. Paths are compared exactly as sent, without normalization, so no other spelling gets through.

/// A status endpoint of a Loki process, requested with GET.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct EndpointPath {
    /// The path without a prefix from `server.http_path_prefix`.
    pub path: &'static str,
    /// The components that serve the endpoint.
    pub served_by: &'static str,
    /// What the endpoint shows, and any peculiarities.
    pub note: &'static str,
}

/// The ring endpoints. A process can serve several; each shows that process's copy of a ring.
pub const RING_PATHS: &[EndpointPath] = &[
    endpoint(
        "/ring",
        "distributors, ingesters (since Loki 3.3), queriers, rulers, all",
        "the ingesters, as this process sees them",
    ),
    endpoint(
        "/distributor/ring",
        "distributors",
        "the distributors; without a global rate limit there is no such ring, and the page says so in HTML",
    ),
    endpoint("/compactor/ring", "compactors", "the compactors"),
    endpoint(
        "/scheduler/ring",
        "query schedulers, and components that find them through the ring",
        "the query schedulers",
    ),
    endpoint(
        "/indexgateway/ring",
        "index gateways in ring mode, and components that use them",
        "the index gateways",
    ),
    endpoint(
        "/ruler/ring",
        "rulers",
        "the rulers; without sharding there is no such ring, and the page says so in HTML",
    ),
    endpoint("/pattern/ring", "pattern ingesters", "the pattern ingesters, read from the key-value store"),
    endpoint(
        "/ingest-limits/ring",
        "ingest-limits components and distributors",
        "only if the limits are enabled",
    ),
    endpoint(
        "/ingest-limits-frontend/ring",
        "ingest-limits frontends and distributors",
        "only if the limits are enabled",
    ),
    endpoint("/ui/ring", "every component with the UI enabled", "every component, if ui.enabled"),
    endpoint("/dataobj-consumer/ring", "data object consumers", "experimental, with Kafka"),
    endpoint(
        "/partition-ring",
        "distributors, ingesters, queriers, rulers, all",
        "with Kafka: the partitions and their owners",
    ),
    endpoint("/dataobj-consumer/partition-ring", "data object consumers", "the partitions and their owners"),
];

/// The memberlist endpoint, which every process serves.
pub const MEMBERLIST: EndpointPath = endpoint(
    "/memberlist",
    "all",
    "the members; with viewKey also the raw value of a key, including tombstones",
);

/// The endpoints that report on a process itself: its metrics and its readiness.
pub(crate) const PROCESS_PATHS: &[EndpointPath] = &[
    endpoint("/metrics", "all", "all metrics, including those of rings and memberlist"),
    endpoint("/ready", "all", "whether the process is ready, and why not"),
];

/// The maximum length of a query string in bytes. No endpoint needs a longer one.
pub(crate) const MAX_QUERY_BYTES: usize = 512;

/// Why a query string is rejected instead of proxied.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum QueryError {
    /// Longer than [`MAX_QUERY_BYTES`].
    #[error("the query has {0} bytes; the limit is {MAX_QUERY_BYTES}")]
    TooLong(usize),
    /// A parameter that the endpoint does not need, or that has side effects.
    #[error("the query parameter {name:?} is not allowed: {path} takes {}", format_allowed(.allowed))]
    Parameter {
        /// The requested path.
        path: &'static str,
        /// The parameter's name, truncated.
        name: String,
        /// The allowed parameters; may be empty.
        allowed: &'static [&'static str],
    },
}

/// All endpoints: the ring endpoints, `/memberlist`, then the others.
pub fn all() -> impl Iterator<Item = &'static EndpointPath> {
    rings_and_memberlist().chain(PROCESS_PATHS)
}

/// The ring endpoints and `/memberlist`. A gateway allows cross-origin requests to these endpoints.
pub fn rings_and_memberlist() -> impl Iterator<Item = &'static EndpointPath> {
    RING_PATHS.iter().chain([&MEMBERLIST])
}

/// The endpoint with exactly this path.
pub fn find(path: &str) -> Option<&'static EndpointPath> {
    all().find(|endpoint| endpoint.path == path)
}

impl EndpointPath {
    /// The allowed query parameters, which only change how the response looks. This is an allowlist because
    /// `/memberlist` also accepts `deleteMessages`, which has side effects.
    pub(crate) fn allowed_parameters(&self) -> &'static [&'static str] {
        match self.path {
            "/memberlist" => &["viewKey", "format"],
            "/metrics" | "/ready" => &[],
            _ => &["tokens"],
        }
    }

    /// Checks that a query string, without its leading `?`, isn't too long and has only allowed parameters.
    pub fn check_query(&self, query: &str) -> Result<(), QueryError> {
        if query.len() > MAX_QUERY_BYTES {
            return Err(QueryError::TooLong(query.len()));
        }
        let allowed = self.allowed_parameters();
        // Also split at semicolons: some servers treat them as separators, so they could hide a forbidden
        // parameter.
        for pair in query.split(['&', ';']).filter(|pair| !pair.is_empty()) {
            let name = pair.split_once('=').map_or(pair, |(name, _)| name);
            if !allowed.contains(&name) {
                let name = name.chars().take(40).collect();
                return Err(QueryError::Parameter { path: self.path, name, allowed });
            }
        }
        Ok(())
    }
}

fn format_allowed(allowed: &[&str]) -> String {
    if allowed.is_empty() { "none".to_owned() } else { allowed.join(", ") }
}

const fn endpoint(path: &'static str, served_by: &'static str, note: &'static str) -> EndpointPath {
    EndpointPath { path, served_by, note }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_exact_paths_are_found() {
        assert!(all().all(|endpoint| find(endpoint.path) == Some(endpoint)));
        for path in ["/", "", "/ring/", "/RING", "//ring", "/%72ing", "/ring/../config", "/loki/api/v1/push"]
        {
            assert_eq!(find(path), None, "{path}");
        }
    }

    #[test]
    fn no_path_is_listed_twice_and_none_needs_quoting() {
        let paths: Vec<_> = all().map(|endpoint| endpoint.path).collect();
        for (index, path) in paths.iter().enumerate() {
            assert!(!paths[..index].contains(path), "{path}");
            assert!(path.starts_with('/') && path.bytes().all(|b| matches!(b, b'a'..=b'z' | b'/' | b'-')));
        }
    }

    #[test]
    fn read_only_queries_are_allowed() {
        for (path, query) in [
            ("/memberlist", "viewKey=collectors/ring&format=json"),
            ("/memberlist", "viewKey=collectors%2Fring&format=json-pretty"),
            ("/ring", "tokens=true"),
            ("/ring", ""),
            ("/metrics", ""),
        ] {
            assert_eq!(find(path).unwrap().check_query(query), Ok(()), "{path}?{query}");
        }
    }

    #[test]
    fn queries_with_side_effects_are_rejected_in_any_spelling() {
        let memberlist = find("/memberlist").unwrap();
        for query in [
            "deleteMessages=true",
            "viewKey=a&deleteMessages=true",
            "viewKey=a;deleteMessages=true",
            "delete%4Dessages=true",
            "format=json&downloadKey=a",
            "viewMsg=1",
            "+viewKey=a",
        ] {
            assert!(memberlist.check_query(query).is_err(), "{query}");
        }
        assert!(find("/ready").unwrap().check_query("a=b").is_err());
        assert_eq!(memberlist.check_query(&"&".repeat(513)), Err(QueryError::TooLong(513)));
    }
}
