//! The `/memberlist` endpoint of a simulated process, in dskit's JSON format.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde::Serialize;

use super::ring::ZERO_TIME;
use super::{JSON_CONTENT_TYPE, Response, TEXT_CONTENT_TYPE, json, query_parameter};
use crate::dskit::memberlist::{Memberlist, NodeMeta, NodeRole, NodeState};
use crate::dskit::ring::{Desc, wire};
use crate::sim::kubernetes::pod::Pod;
use crate::sim::process::Process;
use crate::sim::process::modules::ServiceState;
use crate::sim::{StoreKind, World};

/// The JSON response of `/memberlist`. Mirrors `StatusPageData` in dskit
/// kv/memberlist/http_status_handler.go.
#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
struct StatusPageData<'a> {
    now: String,
    /// Always empty, because Go's `Memberlist` struct has no field that is serialized.
    memberlist: EmptyObject,
    sorted_members: Vec<MemberJson<'a>>,
    store: BTreeMap<&'static str, StoreValueJson>,
    store_sizes: BTreeMap<&'static str, usize>,
    total_store_size: usize,
    message_history_buffer_bytes: usize,
    /// Always null, because the message history is not simulated.
    sent_messages: Option<EmptyObject>,
    received_messages: Option<EmptyObject>,
    zone_aware_routing: ZoneRoutingJson<'a>,
}

#[derive(Serialize)]
struct EmptyObject {}

#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
struct MemberJson<'a> {
    name: &'a str,
    addr: Ipv4Addr,
    port: u16,
    /// The node's metadata, encoded as Base64.
    meta: Option<String>,
    /// Always 0, because memberlist keeps the real state in another field, which is not serialized.
    state: u8,
    /// The minimum, maximum and current version of the memberlist protocol (`p_*`) and of its delegate
    /// (`d_*`).
    #[serde(rename = "PMin")]
    p_min: u8,
    #[serde(rename = "PMax")]
    p_max: u8,
    #[serde(rename = "PCur")]
    p_cur: u8,
    #[serde(rename = "DMin")]
    d_min: u8,
    #[serde(rename = "DMax")]
    d_max: u8,
    #[serde(rename = "DCur")]
    d_cur: u8,
}

#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
struct StoreValueJson {
    version: u64,
    #[serde(rename = "CodecID")]
    codec_id: &'static str,
    deleted: bool,
    update_time: &'static str,
}

#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
struct ZoneRoutingJson<'a> {
    enabled: bool,
    zone: &'a str,
    role: &'static str,
}

/// The value of a KV key, including tombstones. Fields with default values are omitted, as in protobuf (dskit
/// ring/ring.proto).
#[derive(Serialize)]
struct RawDesc<'a> {
    ingesters: BTreeMap<&'a str, RawInstance<'a>>,
}

#[derive(Serialize)]
struct RawInstance<'a> {
    #[serde(skip_serializing_if = "is_default")]
    addr: &'a str,
    #[serde(skip_serializing_if = "is_default")]
    timestamp: i64,
    #[serde(skip_serializing_if = "is_default")]
    state: u8,
    #[serde(skip_serializing_if = "is_default")]
    tokens: &'a [u32],
    #[serde(skip_serializing_if = "is_default")]
    zone: &'a str,
    #[serde(skip_serializing_if = "is_default")]
    registered_timestamp: i64,
    id: &'a str,
    #[serde(skip_serializing_if = "is_default")]
    read_only_updated_timestamp: i64,
    #[serde(skip_serializing_if = "is_default")]
    read_only: bool,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl Process {
    pub(super) fn uses_memberlist(&self, world: &World) -> bool {
        world.options.store == StoreKind::Memberlist && !self.rings.is_empty()
    }

    /// Whether the memberlist client has a running node.
    pub(super) fn is_memberlist_running(&self) -> bool {
        matches!(self.kv_state, ServiceState::Running | ServiceState::Stopping)
    }

    pub(super) fn memberlist_response(&self, query: &str, pod: &Pod, world: &World) -> Response {
        if !self.uses_memberlist(world) {
            return Response::ok("text/plain", "This instance doesn't use memberlist.".into());
        }
        for unsupported in ["downloadKey", "viewMsg", "deleteMessages"] {
            if query_parameter(query, unsupported).is_some() {
                return Response::no_response(format!(
                    "{unsupported} is not simulated; there is viewKey=KEY&format=json"
                ));
            }
        }
        if let Some(key) = query_parameter(query, "viewKey") {
            return self.view_key_response(
                &key,
                &query_parameter(query, "format").unwrap_or_default(),
                world,
            );
        }
        // dskit's handler dereferences a node that doesn't exist yet or has failed, so Go closes the
        // connection.
        let Some(memberlist) = &self.swim else {
            return Response::no_response("memberlist has no node".into());
        };
        match json::encode(&self.status_page_data(memberlist, pod, world), false) {
            Ok(body) => Response::ok(JSON_CONTENT_TYPE, body),
            Err(error) => Response::error(500, error),
        }
    }

    fn status_page_data<'a>(
        &'a self,
        memberlist: &'a Memberlist,
        pod: &'a Pod,
        world: &'a World,
    ) -> StatusPageData<'a> {
        let routing = memberlist.config().zone_aware_routing;
        let live_nodes = memberlist.members().iter().filter(|node| !node.dead_or_left());
        let mut sorted_members: Vec<_> =
            live_nodes.map(|node| member_json(node, routing.is_some(), world)).collect();
        sorted_members.sort_by_key(|member| member.name);
        let named_values = || self.kv.store.iter().map(|(key, value)| (world.key_name(key), value));
        let store_sizes: BTreeMap<_, _> = named_values()
            .filter_map(|(name, value)| Some((name, wire::encode(value.desc()).ok()?.len())))
            .collect();
        StatusPageData {
            now: self.wall_time(world).to_rfc3339(),
            memberlist: EmptyObject {},
            sorted_members,
            store: named_values()
                .map(|(name, value)| {
                    let codec_id = "ringDesc";
                    let value_json = StoreValueJson {
                        version: value.version,
                        codec_id,
                        deleted: false,
                        update_time: ZERO_TIME,
                    };
                    (name, value_json)
                })
                .collect(),
            total_store_size: store_sizes.values().sum(),
            store_sizes,
            message_history_buffer_bytes: 0,
            sent_messages: None,
            received_messages: None,
            zone_aware_routing: ZoneRoutingJson {
                enabled: routing.is_some(),
                zone: if routing.is_some() { &pod.zone } else { "" },
                role: role_name(routing.map(|routing| routing.role).unwrap_or_default()),
            },
        }
    }

    fn view_key_response(&self, key_name: &str, format: &str, world: &World) -> Response {
        let Some((_, value)) = self.kv.store.iter().find(|(key, _)| world.key_name(*key) == key_name) else {
            return Response::error(404, "value not found");
        };
        let is_pretty = match format {
            "json" => false,
            "json-pretty" => true,
            _ => {
                return Response::no_response("only format=json and format=json-pretty are simulated".into());
            }
        };
        match json::encode(&raw_desc(value.desc()), is_pretty) {
            Ok(body) => Response::ok(TEXT_CONTENT_TYPE, body),
            Err(error) => Response::error(500, error),
        }
    }
}

fn member_json<'a>(node: &NodeState, has_meta: bool, world: &'a World) -> MemberJson<'a> {
    MemberJson {
        name: &world.names[node.name.0 as usize],
        addr: Ipv4Addr::from(node.address.ip),
        port: node.address.port,
        meta: has_meta.then(|| BASE64_STANDARD.encode(encode_meta(node.meta, world))),
        state: 0,
        p_min: 1,
        p_max: 5,
        p_cur: 2,
        d_min: 0,
        d_max: 0,
        d_cur: 0,
    }
}

/// Encodes a node's metadata as version, role, zone length and zone (dskit kv/memberlist/node_meta.go).
fn encode_meta(meta: NodeMeta, world: &World) -> Vec<u8> {
    let zone = &world.zones[usize::from(meta.zone.0)];
    let role = match meta.role {
        NodeRole::Member => 1,
        NodeRole::Bridge => 2,
    };
    let mut bytes = vec![1, role, zone.len() as u8];
    bytes.extend(zone.bytes());
    bytes
}

const fn role_name(role: NodeRole) -> &'static str {
    match role {
        NodeRole::Member => "member",
        NodeRole::Bridge => "bridge",
    }
}

fn raw_desc(desc: &Desc) -> RawDesc<'_> {
    let ingesters = desc.ingesters.iter().map(|(id, instance)| {
        let raw = RawInstance {
            addr: &instance.addr,
            timestamp: instance.timestamp,
            state: instance.state as u8,
            tokens: &instance.tokens,
            zone: &instance.zone,
            registered_timestamp: instance.registered_timestamp,
            id,
            read_only_updated_timestamp: instance.read_only_updated_timestamp,
            read_only: instance.read_only,
        };
        (&**id, raw)
    });
    RawDesc { ingesters: ingesters.collect() }
}
