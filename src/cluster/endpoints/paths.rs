//! The HTTP paths of Loki's status pages.
//!
//! There are two lists: ring pages and others. Everything that proxies requests for a browser (the relay,
//! gateway configurations) only allows these. Paths are compared exactly as sent, so no other spelling gets
//! through.

/// A page of a Loki process, requested with GET.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RingPath {
    /// The path without a prefix from `server.http_path_prefix`.
    pub path: &'static str,
    /// The components that serve the page.
    pub served_by: &'static str,
    /// What the page shows, and any peculiarities.
    pub note: &'static str,
}

/// The ring pages. A process can serve several; each shows its own copy of the ring.
pub const RING_PATHS: &[RingPath] = &[
    page(
        "/ring",
        "distributors, ingesters, queriers, rulers, all",
        "the ingesters, as this process sees them",
    ),
    page(
        "/distributor/ring",
        "distributors",
        "the distributors; without a global rate limit there is no such ring, and the page says so in HTML",
    ),
    page("/compactor/ring", "compactors", "the compactors"),
    page(
        "/scheduler/ring",
        "query schedulers, and components that find them through the ring",
        "the query schedulers",
    ),
    page(
        "/indexgateway/ring",
        "index gateways in ring mode, and components that use them",
        "the index gateways",
    ),
    page(
        "/ruler/ring",
        "rulers",
        "the rulers; without sharding there is no such ring, and the page says so in HTML",
    ),
    page("/pattern/ring", "pattern ingesters", "the pattern ingesters, read from the key-value store"),
    page(
        "/ingest-limits/ring",
        "ingest-limits components and distributors",
        "only if the limits are enabled",
    ),
    page(
        "/ingest-limits-frontend/ring",
        "ingest-limits frontends and distributors",
        "only if the limits are enabled",
    ),
    page("/ui/ring", "every component with the UI enabled", "every component, if ui.enabled"),
    page("/dataobj-consumer/ring", "data object consumers", "experimental, with Kafka"),
    page(
        "/partition-ring",
        "distributors, ingesters, queriers, rulers, all",
        "with Kafka: the partitions and their owners",
    ),
    page("/dataobj-consumer/partition-ring", "data object consumers", "the partitions and their owners"),
];

/// The memberlist page, which every process serves.
pub const MEMBERLIST: RingPath =
    page("/memberlist", "all", "the members; with viewKey also the raw value of a key, including tombstones");

/// Other pages about the state of a process.
pub const PROCESS_PATHS: &[RingPath] = &[
    page("/metrics", "all", "all metrics, including those of rings and memberlist"),
    page("/ready", "all", "whether the process is ready, and why not"),
];

/// The longest query that any page needs, in bytes.
pub const MAX_QUERY_BYTES: usize = 512;

/// Why a query is not forwarded.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum QueryError {
    /// Longer than [`MAX_QUERY_BYTES`].
    #[error("the query has {0} bytes; the limit is {MAX_QUERY_BYTES}")]
    TooLong(usize),
    /// A parameter that the page does not need, or that has side effects.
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

/// All pages: ring pages, `/memberlist`, then the others.
pub fn all() -> impl Iterator<Item = &'static RingPath> {
    rings_and_memberlist().chain(PROCESS_PATHS)
}

/// Ring pages and `/memberlist`: the ones that a gateway opens to another origin.
pub fn rings_and_memberlist() -> impl Iterator<Item = &'static RingPath> {
    RING_PATHS.iter().chain([&MEMBERLIST])
}

/// The page with exactly this path.
pub fn find(path: &str) -> Option<&'static RingPath> {
    all().find(|page| page.path == path)
}

impl RingPath {
    /// The query parameters that only change how the page looks. `/memberlist` also has `deleteMessages`, which
    /// deletes something, so only known names are allowed.
    pub fn parameters(&self) -> &'static [&'static str] {
        match self.path {
            "/memberlist" => &["viewKey", "format"],
            "/metrics" | "/ready" => &[],
            _ => &["tokens"],
        }
    }

    /// Checks that a query, without its question mark, has no side effects.
    pub fn check_query(&self, query: &str) -> Result<(), QueryError> {
        if query.len() > MAX_QUERY_BYTES {
            return Err(QueryError::TooLong(query.len()));
        }
        let allowed = self.parameters();
        // A server that treats semicolons as separators must not find another parameter there.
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

const fn page(path: &'static str, served_by: &'static str, note: &'static str) -> RingPath {
    RingPath { path, served_by, note }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_exact_paths_are_found() {
        assert!(all().all(|page| find(page.path) == Some(page)));
        for path in ["/", "", "/ring/", "/RING", "//ring", "/%72ing", "/ring/../config", "/loki/api/v1/push"]
        {
            assert_eq!(find(path), None, "{path}");
        }
    }

    #[test]
    fn no_path_is_listed_twice_and_none_needs_quoting() {
        let paths: Vec<_> = all().map(|page| page.path).into_iter().collect();
        for (index, path) in paths.iter().enumerate() {
            assert!(!paths[..index].contains(path), "{path}");
            assert!(path.starts_with('/') && path.bytes().all(|b| matches!(b, b'a'..=b'z' | b'/' | b'-')));
        }
    }

    #[test]
    fn read_only_queries_are_allowed() {
        for (page, query) in [
            ("/memberlist", "viewKey=collectors/ring&format=json"),
            ("/memberlist", "viewKey=collectors%2Fring&format=json-pretty"),
            ("/ring", "tokens=true"),
            ("/ring", ""),
            ("/metrics", ""),
        ] {
            assert_eq!(find(page).unwrap().check_query(query), Ok(()), "{page}?{query}");
        }
    }

    #[test]
    fn a_query_that_deletes_is_refused_however_it_is_spelled() {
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
