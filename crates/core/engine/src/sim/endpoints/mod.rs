//! The HTTP endpoints of a simulated process, which respond as a real one would.
//!
//! Models loki pkg/loki/{loki,modules,status}.go, dskit ring/ring_http.go,
//! kv/memberlist/http_status_handler.go and the metrics of both. Every request is a GET with
//! `Accept: application/json`. Differences from Loki: only ring-related paths exist, the process's local time
//! is UTC, and ring endpoints stay up to date while the process stops.

mod exposition;
mod json;
mod memberlist;
mod metrics;
pub(crate) mod process_metrics;
mod ring;

use std::fmt;

use super::kubernetes::pod::Pod;
use super::process::Process;
use super::process::modules::ServiceState;
use super::{Simulation, World};

/// An HTTP response from a simulated process.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Response {
    /// The HTTP status, or 0 if there is no response, in which case `body` gives the reason.
    pub status: u16,
    /// `Content-Type`, with its parameters.
    pub content_type: &'static str,
    pub body: String,
}

const TEXT_CONTENT_TYPE: &str = "text/plain; charset=utf-8";
const JSON_CONTENT_TYPE: &str = "application/json";

/// The response of a pod's process to `GET path` at the current simulation time. The path may include a query
/// string.
///
/// A request to `/ready` can make an ingester ready, so it changes the simulated process just as it would
/// change a real one. To record such a request with the run's commands, use [`super::Command::Ready`]
/// instead. All other endpoints are read-only.
pub fn http_get(simulation: &mut Simulation, pod: u32, path: &str) -> Response {
    let Some(pod) = simulation.pods.get_mut(pod as usize) else {
        return Response::no_response(format!("there is no pod {pod}"));
    };
    let world = &mut simulation.world;
    let Some(mut process) = pod.process.take() else {
        return Response::no_response(format!("{} is down", pod.name));
    };
    let response = if pod.paused {
        Response::no_response(format!("{} is paused", pod.name))
    } else if !process.serves_http() {
        Response::no_response(format!("{} does not serve HTTP yet", pod.name))
    } else {
        process.handle_get(path, pod, world)
    };
    pod.process = Some(process);
    response
}

impl Process {
    /// Whether the process serves HTTP. Routes exist once all modules are built and the server module runs.
    /// The server keeps running while the other modules stop.
    pub fn serves_http(&self) -> bool {
        let is_serving = |state| matches!(state, ServiceState::Running | ServiceState::Lingering);
        self.modules.iter().any(|instance| instance.module.name == "server" && is_serving(instance.state))
    }

    fn handle_get(&mut self, path: &str, pod: &Pod, world: &mut World) -> Response {
        let (path, query) = path.split_once('?').unwrap_or((path, ""));
        match path {
            "/ready" => {
                let (status, body) = self.handle_ready_request(world);
                Response { status, content_type: TEXT_CONTENT_TYPE, body }
            }
            "/services" => Response::ok(TEXT_CONTENT_TYPE, self.render_services()),
            "/memberlist" => self.memberlist_response(query, pod, world),
            "/metrics" => Response::ok(exposition::CONTENT_TYPE, self.metrics(world).to_string()),
            _ => self.ring_response(path, world).unwrap_or_else(Response::not_found),
        }
    }

    /// The body of `/services`. Real Loki lists the modules in Go's unspecified map order.
    fn render_services(&self) -> String {
        let format_line = |instance: &super::ModuleInstance| {
            format!("{} => {}\n", instance.module.name, instance.state.name())
        };
        self.modules.iter().map(format_line).collect()
    }
}

impl Response {
    fn ok(content_type: &'static str, body: String) -> Self {
        Self { status: 200, content_type, body }
    }

    /// An error response, formatted like Go's `http.Error`.
    fn error(status: u16, text: impl fmt::Display) -> Self {
        Self { status, content_type: TEXT_CONTENT_TYPE, body: format!("{text}\n") }
    }

    fn not_found() -> Self {
        Self::error(404, "404 page not found")
    }

    fn no_response(reason: String) -> Self {
        Self { status: 0, content_type: "", body: reason }
    }

    /// The reason phrase of the status line.
    pub const fn reason(&self) -> &'static str {
        match self.status {
            200 => "OK",
            400 => "Bad Request",
            404 => "Not Found",
            500 => "Internal Server Error",
            503 => "Service Unavailable",
            _ => "",
        }
    }
}

/// The first value of a query parameter. As in Go's `url.ParseQuery`, pairs that do not decode are skipped.
fn query_parameter(query: &str, name: &str) -> Option<String> {
    let pairs = query.split('&').map(|pair| pair.split_once('=').unwrap_or((pair, "")));
    pairs
        .filter(|(key, _)| url_decode(key).is_some_and(|key| key == name))
        .find_map(|(_, value)| url_decode(value))
}

fn url_decode(text: &str) -> Option<String> {
    let mut bytes = Vec::with_capacity(text.len());
    let mut rest = text.as_bytes();
    while let [first, after @ ..] = rest {
        rest = after;
        match first {
            b'+' => bytes.push(b' '),
            b'%' => {
                let [high, low, after @ ..] = rest else { return None };
                let digit = |digit: &u8| char::from(*digit).to_digit(16);
                bytes.push((digit(high)? << 4 | digit(low)?) as u8);
                rest = after;
            }
            byte => bytes.push(*byte),
        }
    }
    String::from_utf8(bytes).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parameters_are_decoded_and_the_first_one_wins() {
        let query = "format=json&viewKey=collectors%2Fring&viewKey=other&a+b=%zz&empty";
        assert_eq!(query_parameter(query, "viewKey").unwrap(), "collectors/ring");
        assert_eq!(query_parameter(query, "format").unwrap(), "json");
        assert_eq!(query_parameter(query, "empty").unwrap(), "");
        assert_eq!(query_parameter(query, "a b"), None);
        assert_eq!(query_parameter("", "viewKey"), None);
    }
}
