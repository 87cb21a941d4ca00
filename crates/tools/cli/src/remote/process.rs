//! Reads the endpoints of one process, and sums up how that went for all of them.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use axum::http::StatusCode;
use futures_util::future::join_all;
use ringside_cluster::endpoints::ready::{self, Readiness};
use ringside_cluster::endpoints::response::NO_RESPONSE_PREFIX;
use ringside_cluster::endpoints::{memberlist, ring};
use ringside_engine::base::text::{ellipsize, format_short_list};

use super::{Endpoint, Failure, Response};
use crate::terminal::check_list::{CheckLine, CheckStatus};

/// The most names, and the most reasons, in one line of the check list.
const MAX_NAMES: usize = 3;

pub(crate) struct ProcessResponses {
    pub(crate) name: String,
    /// `None` if the requests went through Kubernetes.
    pub(crate) host: Option<String>,
    pub(crate) results: Vec<(Endpoint, Result<Response, Failure>)>,
}

impl ProcessResponses {
    /// Requests the first two endpoints, and the others only if one of those responded, so that a hung process
    /// costs one time limit.
    pub(crate) async fn read(
        name: String,
        host: Option<String>,
        endpoints: &[Endpoint],
        get: impl AsyncFn(Endpoint) -> Result<Response, Failure>,
    ) -> Self {
        let get = &get;
        let get_all = |endpoints: &[Endpoint]| {
            join_all(endpoints.iter().map(|&endpoint| async move { (endpoint, get(endpoint).await) }))
        };
        let (first, others) = endpoints.split_at(endpoints.len().min(2));
        let mut process = Self { name, host, results: get_all(first).await };
        match process.failure().cloned() {
            Some(failure) => {
                process.results.extend(others.iter().map(|other| (*other, Err(failure.clone()))))
            }
            None => process.results.extend(get_all(others).await),
        }
        process
    }

    /// Why the process didn't respond to any request.
    pub(crate) fn failure(&self) -> Option<&Failure> {
        let is_silent = self.results.iter().all(|(_, result)| result.is_err());
        self.results.first().filter(|_| is_silent)?.1.as_ref().err()
    }

    pub(crate) fn result(&self, endpoint: Endpoint) -> Option<&Result<Response, Failure>> {
        self.results.iter().find(|(requested, _)| *requested == endpoint).map(|(_, result)| result)
    }

    /// Whether a response shows that the process is Loki, and not a login or another server.
    pub(crate) fn has_usable_response(&self) -> bool {
        self.responses().any(|(endpoint, response)| is_usable(endpoint, response))
    }

    pub(crate) fn has_read(&self, endpoint: Endpoint) -> bool {
        self.result(endpoint).is_some_and(|result| problem(endpoint, result).is_none())
    }

    /// For a component that isn't expected to serve every page.
    pub(super) fn forget_missing_pages(&mut self) {
        self.results
            .retain(|(_, result)| !result.as_ref().is_ok_and(|it| it.status == StatusCode::NOT_FOUND));
    }

    fn responses(&self) -> impl Iterator<Item = (Endpoint, &Response)> {
        self.results.iter().filter_map(|(endpoint, result)| Some((*endpoint, result.as_ref().ok()?)))
    }

    /// The usable responses, or else the failure, in the format that `SavedResponse` reads.
    pub(crate) fn transcript(&self) -> String {
        let host = self.host.as_ref().map_or_else(String::new, |host| format!("Host: {host}\n"));
        let request = |endpoint| format!("### request\nGET {endpoint} HTTP/1.1\n{host}");
        let mut text = String::new();
        for (endpoint, response) in
            self.responses().filter(|(endpoint, response)| is_usable(*endpoint, response))
        {
            let body = response.text();
            let body = if endpoint == Endpoint::METRICS { ring_metrics(&body).into() } else { body };
            let _ =
                writeln!(text, "{}### response\nHTTP/1.1 {}\n\n{body}", request(endpoint), response.status);
        }
        match self.results.first() {
            Some((endpoint, Ok(response))) if text.is_empty() => {
                format!("{}### response\nHTTP/1.1 {}\n\n", request(*endpoint), response.status)
            }
            Some((endpoint, Err(failure))) if text.is_empty() => {
                format!("{}{NO_RESPONSE_PREFIX}{failure}\n", request(*endpoint))
            }
            _ => text,
        }
    }

    /// Whether the process failed as one does that is down or hung. A proxy in front of it says so with 5xx.
    pub(crate) fn seems_down(&self) -> bool {
        !self.has_usable_response()
            && self.results.first().is_some_and(|(_, result)| match result {
                Ok(response) => response.status.is_server_error(),
                Err(failure) => failure.suggests_down(),
            })
    }
}

/// Whether a response is what Loki sends for that endpoint.
fn is_usable(endpoint: Endpoint, response: &Response) -> bool {
    let is_json = response.body.starts_with(b"{");
    match endpoint {
        Endpoint::READY => ready::parse(&response.text()).is_some(),
        _ if response.status != StatusCode::OK => false,
        // A frontend, a scheduler or a gateway may have no metrics about rings.
        Endpoint::METRICS => {
            response.text().contains("loki_build_info{") || !ring_metrics(&response.text()).is_empty()
        }
        Endpoint::MEMBERLIST => {
            memberlist::parse(&response.text()).is_some()
                || memberlist::is_memberlist_unused(&response.text())
        }
        // This saves parsing a large ring twice.
        _ if response.body.starts_with(b"{\"shards\":") => true,
        Endpoint::PARTITION_RING => is_json,
        _ => ring::parse(&response.text()).is_ok(),
    }
}

/// The other metrics have the names of tenants in them, and are a thousand times as many.
fn ring_metrics(text: &str) -> String {
    const NAMES: [&str; 3] = ["ring_members", "distributor_replication_factor", "memberlist_client_"];

    let is_wanted = |line: &&str| {
        let name = line.split(['{', ' ']).next().unwrap_or_default();
        NAMES.iter().any(|wanted| name.contains(wanted))
    };
    text.split_inclusive('\n').filter(is_wanted).collect()
}

/// Why there is no usable response, or `None` if there is one.
fn problem(endpoint: Endpoint, result: &Result<Response, Failure>) -> Option<String> {
    match result {
        Ok(response) if is_usable(endpoint, response) => None,
        Ok(response) if response.status.is_success() => Some(format!("the response isn’t Loki’s {endpoint}")),
        Ok(response) => Some(format!("it answered {}", response.status)),
        Err(failure) => Some(failure.to_string()),
    }
}

/// Says from how many processes an endpoint was read, and why not from the others.
pub(crate) fn check_endpoint(
    label: &'static str,
    endpoint: Endpoint,
    processes: &[ProcessResponses],
) -> Option<CheckLine> {
    let results = processes.iter().filter_map(|process| Some((&*process.name, process.result(endpoint)?)));
    let count = results.clone().count();
    let problems: Vec<_> =
        results.filter_map(|(name, result)| Some((name, problem(endpoint, result)?))).collect();
    let status = match problems.len() {
        _ if count == 0 => return None,
        0 => CheckStatus::Passed,
        failed if failed < count => CheckStatus::Warning,
        _ if processes.iter().all(|it| matches!(it.failure(), Some(Failure::Forbidden { .. }))) => {
            CheckStatus::Skipped
        }
        _ => CheckStatus::Failed,
    };
    let text = format!("read from {} of {count} asked{}", count - problems.len(), group_by_reason(problems));
    Some(CheckLine::new(status, label, text))
}

/// Says how many processes call themselves ready, and quotes the reasons of the others.
pub(crate) fn check_readiness(processes: &[ProcessResponses]) -> Option<CheckLine> {
    let (mut ready_count, mut reasons) = (0, Vec::new());
    for process in processes {
        let Some(Ok(response)) = process.result(Endpoint::READY) else { continue };
        match ready::parse(&response.text()) {
            Some(Readiness::Ready) => ready_count += 1,
            Some(_) => {
                let words = response.text().split_whitespace().collect::<Vec<_>>().join(" ");
                reasons.push((&*process.name, format!("“{}”", ellipsize(&words, 160))));
            }
            None => {}
        }
    }
    let unknown = processes.len() - ready_count - reasons.len();
    if unknown == processes.len() {
        return check_endpoint("Readiness", Endpoint::READY, processes);
    }
    let status = if ready_count == processes.len() { CheckStatus::Passed } else { CheckStatus::Warning };
    let unknown = if unknown > 0 { format!(", {unknown} not read") } else { String::new() };
    let text = format!("{ready_count} of {} ready{unknown}{}", processes.len(), group_by_reason(reasons));
    Some(CheckLine::new(status, "Readiness", text))
}

/// Formats `; loki-1 and loki-2: connection refused` for each reason.
pub(crate) fn group_by_reason<'n>(problems: impl IntoIterator<Item = (&'n str, String)>) -> String {
    let mut names_by_reason = BTreeMap::<String, Vec<&str>>::new();
    for (name, reason) in problems {
        names_by_reason.entry(reason).or_default().push(name);
    }
    let mut text = String::new();
    for (reason, names) in names_by_reason.iter().take(MAX_NAMES) {
        let _ = write!(text, "; {}: {reason}", format_short_list(names, MAX_NAMES));
    }
    match names_by_reason.values().skip(MAX_NAMES).map(Vec::len).sum::<usize>() {
        0 => text,
        others => format!("{text}; {others} more for other reasons"),
    }
}
