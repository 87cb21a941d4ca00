//! Parses the response of `/ready`.

/// Whether a process accepts requests. Clients are not routed to a pod that is not ready.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Readiness {
    Ready,
    /// The process is running, but waits for a condition before it reports ready.
    NotYet,
    /// Some services aren't running yet, possibly the ingester.
    Starting,
    /// The process refuses requests, although its status pages respond until it exits.
    Stopping,
}

/// The prefixes of the response while a process is waiting for its ring.
const NOT_READY_PREFIXES: [&str; 3] =
    ["Ingester not ready: ", "Pattern Ingester not ready: ", "Query Frontend not ready: "];

/// Whether the response names an instance that keeps the process from becoming ready. Such a response can be
/// looked up in the catalogue of log messages.
pub fn names_blocking_instance(body: &str) -> bool {
    body.contains(" not ready: instance ")
}

/// Whether all of Loki's checks have passed, and it only waits for `min_ready_duration`. That wait begins with the
/// first request to `/ready`.
pub fn is_counting_down(body: &str) -> bool {
    parse(body) == Some(Readiness::NotYet) && body.trim_end().ends_with(" after being ready")
}

/// Parses the body of a `/ready` response; `None` if it is something else.
pub fn parse(body: &str) -> Option<Readiness> {
    let has_stopped_service =
        ["\nStopping: ", "\nTerminated: ", "\nFailed: "].iter().any(|state| body.contains(state));
    let is_stopping = body.starts_with("Application is stopping") || has_stopped_service;
    match body.trim_end() {
        "ready" => Some(Readiness::Ready),
        _ if is_stopping => Some(Readiness::Stopping),
        _ if body.starts_with("Some services are not Running") => Some(Readiness::Starting),
        _ if NOT_READY_PREFIXES.iter().any(|prefix| body.starts_with(prefix)) => Some(Readiness::NotYet),
        _ => None,
    }
}
