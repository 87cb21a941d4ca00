//! The ring status endpoints of a simulated process, such as `/ring`, in dskit's JSON format.

use std::sync::Arc;

use serde::Serialize;

use super::{JSON_CONTENT_TYPE, Response, json};
use crate::base::time::WallTime;
use crate::dskit::kv::DescView;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::{Desc, DisplayedState, HeartbeatHealth, InstanceDesc};
use crate::sim::process::Process;
use crate::sim::process::modules::{RingRole, ServiceState};
use crate::sim::{StoreKind, World};

/// The JSON response of a ring endpoint. Mirrors `httpResponse` in dskit ring/ring_http.go.
#[derive(Serialize)]
struct RingResponse<'a> {
    /// The ring's instances, or null if the ring is empty.
    shards: Option<Vec<ShardJson<'a>>>,
    now: String,
}

/// One instance of the ring. dskit's JSON calls the instances "shards".
#[derive(Serialize)]
struct ShardJson<'a> {
    id: &'a str,
    state: &'static str,
    address: &'a str,
    timestamp: String,
    registered_timestamp: String,
    read_only: bool,
    read_only_updated_timestamp: String,
    zone: &'a str,
    tokens: Option<&'a [u32]>,
}

/// The JSON form of Go's zero `time.Time{}`.
pub(super) const ZERO_TIME: &str = "0001-01-01T00:00:00Z";

impl Process {
    /// The response of a ring's endpoint, if this process serves `path`.
    pub(super) fn ring_response(&self, path: &str, world: &World) -> Option<Response> {
        let kind = RingKind::ALL.into_iter().find(|kind| kind.preset(false).page == path)?;
        if let Some(response) = self.disabled_ring_response(kind) {
            return Some(response);
        }
        let server_state = self.serving_module_state(kind)?;
        let desc = if endpoint_reads_store(kind) {
            match self.read_store(kind, world) {
                Ok(desc) => desc,
                Err(response) => return Some(response),
            }
        } else if server_state == ServiceState::Waiting {
            None
        } else {
            self.ring_desc(kind).cloned()
        };
        let health = self.heartbeat_health(world);
        Some(render_ring(&desc.unwrap_or_default(), health, self.wall_time(world)))
    }

    /// The state of the module that serves a ring's endpoint.
    fn serving_module_state(&self, kind: RingKind) -> Option<ServiceState> {
        let is_server = |role: RingRole| match role {
            // The ring client serves the ingester ring's endpoint. Other endpoints are served by the module
            // that owns the ring.
            RingRole::Client(RingKind::Ingester) => kind == RingKind::Ingester,
            RingRole::Client(RingKind::PatternIngester) => false,
            RingRole::Client(watched) => watched == kind,
            RingRole::Member(joined, _) => joined == kind,
            RingRole::None | RingRole::Memberlist | RingRole::Ingester => false,
        };
        self.modules.iter().find(|instance| is_server(instance.work)).map(|instance| instance.state)
    }

    /// The HTML notice that a distributor or ruler returns if its ring is disabled, regardless of the
    /// `Accept` header (loki pkg/distributor/http.go:231-250, pkg/ruler/base/ruler.go:515-533).
    fn disabled_ring_response(&self, kind: RingKind) -> Option<Response> {
        let (module, title, text) = match kind {
            RingKind::Distributor => (
                "distributor",
                "Distributor Ring Status",
                "Not running with Global Rating Limit - ring not being used by the Distributor.",
            ),
            RingKind::Ruler => ("ruler", "Cortex Ruler Status", "Ruler running with shards disabled"),
            _ => return None,
        };
        let is_disabled = |instance: &crate::sim::ModuleInstance| {
            instance.module.name == module && instance.work == RingRole::None
        };
        self.modules.iter().any(is_disabled).then(|| Response::ok("text/html", html_notice(title, text)))
    }

    /// Reads a ring from the store, without tombstones. If the store is unavailable, the error is the
    /// response to send.
    fn read_store(&self, kind: RingKind, world: &World) -> Result<Option<Desc>, Response> {
        let Some(slot) = self.ring_slot(kind) else { return Ok(None) };
        if world.options.store != StoreKind::Memberlist {
            if world.central.is_down() {
                return Err(Response::error(500, world.options.store.unreachable_error()));
            }
            let (_, desc) = world.central.get(self.store_owner(world), slot.key);
            return Ok(desc.map(Arc::unwrap_or_clone));
        }
        match self.kv_state {
            ServiceState::Running | ServiceState::Stopping => {
                Ok(self.kv.store.get(slot.key).map(|value| value.desc().clone()))
            }
            ServiceState::Waiting | ServiceState::Starting => {
                Err(Response::no_response("the page waits until memberlist runs".into()))
            }
            state => Err(Response::error(500, format_args!("unexpected state: {}", state.name()))),
        }
    }
}

/// Whether a ring's endpoint is served by its lifecycler, which reads the store, rather than by its client.
const fn endpoint_reads_store(kind: RingKind) -> bool {
    matches!(kind, RingKind::Distributor | RingKind::PatternIngester)
}

fn render_ring(desc: &Desc, health: HeartbeatHealth, now: WallTime) -> Response {
    let entry_to_shard = |(id, instance): (_, _)| to_shard(id, instance, health);
    let shards: Vec<_> = DescView::new(desc).iter().map(entry_to_shard).collect();
    let response = RingResponse { shards: (!shards.is_empty()).then_some(shards), now: now.to_rfc3339() };
    match json::encode(&response, false) {
        Ok(body) => Response::ok(JSON_CONTENT_TYPE, body),
        Err(error) => Response::error(500, error),
    }
}

fn to_shard<'a>(id: &'a Arc<str>, instance: &'a InstanceDesc, health: HeartbeatHealth) -> ShardJson<'a> {
    ShardJson {
        id,
        state: DisplayedState::from_instance(instance, health).name(),
        address: &instance.addr,
        timestamp: WallTime::from_unix_secs(instance.timestamp).to_rfc3339(),
        registered_timestamp: format_optional_time(instance.registered_timestamp),
        read_only: instance.read_only,
        read_only_updated_timestamp: format_optional_time(instance.read_only_updated_timestamp),
        zone: &instance.zone,
        tokens: (!instance.tokens.is_empty()).then(|| instance.tokens.as_slice()),
    }
}

/// Formats Unix seconds, where 0 means that the time is unknown.
fn format_optional_time(unix_secs: i64) -> String {
    if unix_secs == 0 { ZERO_TIME.to_owned() } else { WallTime::from_unix_secs(unix_secs).to_rfc3339() }
}

fn html_notice(title: &str, text: &str) -> String {
    let lines = [
        "",
        "\t\t\t<!DOCTYPE html>",
        "\t\t\t<html>",
        "\t\t\t\t<head>",
        "\t\t\t\t\t<meta charset=\"UTF-8\">",
        &format!("\t\t\t\t\t<title>{title}</title>"),
        "\t\t\t\t</head>",
        "\t\t\t\t<body>",
        &format!("\t\t\t\t\t<h1>{title}</h1>"),
        &format!("\t\t\t\t\t<p>{text}</p>"),
        "\t\t\t\t</body>",
        "\t\t\t</html>",
    ];
    lines.join("\n")
}
