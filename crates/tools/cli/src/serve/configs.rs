//! Gives the web UI the masked configurations of the processes at given addresses.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::State;
use axum::http::request::Parts;
use axum::http::{HeaderValue, StatusCode};
use axum::response::Response;
use axum::{Router, routing};
use ringside_cluster::access::served_configs::{CONFIGS_PATH, ServedConfigs};
use tokio::sync::Mutex;
use tokio::time::Instant;

use crate::relay::{RelayRules, error_response, uncached_response};
use crate::remote::{Addresses, Budget};

/// However many pages ask, the processes are read no more often than this. A page that lacks a configuration asks
/// again as soon.
const MAX_AGE: Duration = Duration::from_secs(10);

struct Reader {
    addresses: Addresses,
    rules: Arc<RelayRules>,
    timeout: Duration,
    latest: Mutex<Option<(Instant, ServedConfigs)>>,
}

pub(super) fn router(addresses: Addresses, rules: Arc<RelayRules>, timeout: Duration) -> Router {
    let reader = Reader { addresses, rules, timeout, latest: Mutex::default() };
    Router::new().route(CONFIGS_PATH, routing::get(respond)).with_state(Arc::new(reader))
}

async fn respond(State(reader): State<Arc<Reader>>, head: Parts) -> Response {
    if let Err(reason) = reader.rules.check_client(&head) {
        return error_response(StatusCode::FORBIDDEN, &reason);
    }
    let mut latest = reader.latest.lock().await;
    let configs = match &*latest {
        Some((at, configs)) if at.elapsed() < MAX_AGE => configs,
        _ => {
            let configs = reader.addresses.read_masked_configs(&Budget::new(reader.timeout)).await;
            &latest.insert((Instant::now(), configs)).1
        }
    };
    let body = serde_json::to_vec(configs).unwrap_or_default();
    drop(latest);
    uncached_response(StatusCode::OK, Some(HeaderValue::from_static("application/json")), body.into())
}
