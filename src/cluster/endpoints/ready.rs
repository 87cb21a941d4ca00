//! What `/ready` answers.

/// Whether a process takes requests. Clients are not sent to a pod that is not ready.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Readiness {
    Ready,
    /// It runs, and waits for something before it says so.
    NotYet,
    /// Some of its services don't run yet, perhaps the ingester.
    Starting,
    /// It refuses requests, though its pages answer to the end.
    Stopping,
}

/// How the page begins while a process waits for its ring.
const NOT_YET: [&str; 3] =
    ["Ingester not ready: ", "Pattern Ingester not ready: ", "Query Frontend not ready: "];

/// Whether the page names an instance that keeps the process from being ready. The catalogue of log messages explains that.
pub fn names_obstacle(body: &str) -> bool {
    body.contains(" not ready: instance ")
}

/// What the page says; `None` for any other text.
pub fn parse(body: &str) -> Option<Readiness> {
    let is_past = ["\nStopping: ", "\nTerminated: ", "\nFailed: "].iter().any(|state| body.contains(state));
    let is_stopping = body.starts_with("Application is stopping") || is_past;
    match body.trim_end() {
        "ready" => Some(Readiness::Ready),
        _ if is_stopping => Some(Readiness::Stopping),
        _ if body.starts_with("Some services are not Running") => Some(Readiness::Starting),
        _ if NOT_YET.iter().any(|start| body.starts_with(start)) => Some(Readiness::NotYet),
        _ => None,
    }
}
