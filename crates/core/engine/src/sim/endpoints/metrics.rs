//! The `/metrics` endpoint: the ring, memberlist and request metrics that the simulation can compute.
//!
//! Models dskit ring/{ring,lifecycler_metrics,basic_lifecycler_metrics}.go and
//! kv/memberlist/{metrics,tcp_transport}.go, with Loki's prefixes. Differences from dskit: metrics that the
//! simulation cannot count are omitted (durations, invalid messages, full queues, pending notifications and
//! stream sizes), the histogram of requests only has its count, appends aren't split by ingester, and
//! a zone's metrics disappear when the zone does.

use std::collections::BTreeMap;

use super::exposition::Exposition;
use super::exposition::MetricKind::{Counter, Gauge};
use super::process_metrics::MetricState;
use crate::dskit::kv::{DescView, count_tombstones};
use crate::dskit::lifecycle::{Lifecycler, RingKind};
use crate::dskit::ring::{Desc, HeartbeatHealth};
use crate::sim::World;
use crate::sim::process::Process;
use crate::sim::process::ring_slot::RingSlot;

impl Process {
    /// The response of `/metrics`.
    pub(super) fn metrics(&self, world: &World) -> Exposition {
        let mut out = Exposition::default();
        for slot in &self.rings {
            self.add_ring_client_metrics(slot, world, &mut out);
            if let Some(lifecycler) = &slot.lifecycler {
                self.add_lifecycler_metrics(slot.kind, lifecycler, &mut out);
            }
        }
        if self.has_module("distributor") {
            let replication_factor = self.replication_factor as f64;
            let help = "The configured replication factor.";
            out.add(Gauge, "loki_distributor_replication_factor", help, &[], replication_factor);
        }
        if self.uses_memberlist(world) {
            self.add_store_metrics(world, &mut out);
            self.add_transport_metrics(&mut out);
        }
        self.add_request_metrics(&mut out);
        out
    }

    /// Adds the requests that dskit's middleware/instrument.go counts. A series appears with its first request.
    fn add_request_metrics(&self, out: &mut Exposition) {
        let routes = [
            ("POST", "loki_api_v1_push", "204", self.requests.push_responses),
            ("GET", "loki_api_v1_query_range", "200", self.requests.query_responses),
        ];
        for (method, route, success_status, responses) in routes {
            let counts = [(success_status, responses.succeeded), ("500", responses.failed)];
            for (status, count) in counts.into_iter().filter(|(_, count)| *count > 0) {
                let labels = [("method", method), ("route", route), ("status_code", status), ("ws", "false")];
                let help = "Time (in seconds) spent serving HTTP requests.";
                out.add(Counter, "loki_request_duration_seconds_count", help, &labels, count as f64);
            }
        }
        if self.requests.append_count > 0 {
            let help = "The total number of batch appends sent to ingesters.";
            let append_count = self.requests.append_count as f64;
            out.add(Counter, "loki_distributor_ingester_appends_total", help, &[], append_count);
        }
    }

    /// Adds the metrics of a ring client (dskit ring/ring.go:351-372, 868-920).
    fn add_ring_client_metrics(&self, slot: &RingSlot, world: &World, out: &mut Exposition) {
        let ring_name = slot.kind.name();
        let empty_desc = Desc::default();
        let members = self.ring_members(slot, world);
        let view = DescView::new(members.and(self.ring_desc(slot.kind)).unwrap_or(&empty_desc));
        let token_count: usize = view.iter().map(|(_, instance)| instance.tokens.len()).sum();
        out.add(
            Gauge,
            "loki_ring_tokens_total",
            "Number of tokens in the ring",
            &[("name", ring_name)],
            token_count as f64,
        );
        let Some(members) = members else { return };
        for (state, members) in MetricState::ALL.into_iter().zip(members) {
            let labels = [("name", ring_name), ("state", state.label())];
            out.add(
                Gauge,
                "loki_ring_members",
                "Number of members in the ring",
                &labels,
                members.count.into(),
            );
            let help = "Timestamp of the oldest member in the ring.";
            out.add(
                Gauge,
                "loki_ring_oldest_member_timestamp",
                help,
                &labels,
                members.oldest_timestamp as f64,
            );
        }
        if slot.kind == RingKind::Ingester && self.zone_awareness_enabled {
            add_zone_metrics(ring_name, view, self.health_at_last_change(slot, world), out);
        }
    }

    fn add_lifecycler_metrics(&self, kind: RingKind, lifecycler: &Lifecycler, out: &mut Exposition) {
        // Ring managers and the compactor register their Prometheus metrics without a prefix.
        let prefix = match (lifecycler, kind) {
            (Lifecycler::Ingester(_), _) | (_, RingKind::Distributor | RingKind::Ruler) => "loki_",
            _ => "",
        };
        let labels = [("name", kind.name())];
        let id = &lifecycler.identity().id;
        let own_entry = self.ring_view(kind).and_then(|view| view.get(id));
        let read_only = f64::from(u8::from(own_entry.is_some_and(|entry| entry.read_only)));
        let help = "Set to 1 if this lifecycler's instance entry is in read-only state.";
        out.add(Gauge, format!("{prefix}lifecycler_read_only"), help, &labels, read_only);
        match lifecycler {
            Lifecycler::Ingester(ingester) => {
                let help = "The total number of heartbeats sent to consul.";
                let heartbeats = ingester.heartbeat_count() as f64;
                out.add(Counter, "loki_member_consul_heartbeats_total", help, &labels, heartbeats);
                if kind == RingKind::Ingester {
                    let help = "Total number of ingesters automatically forgotten";
                    let name = "loki_ingester_autoforget_unhealthy_ingesters_total";
                    out.add(Counter, name, help, &[], ingester.forgotten_count() as f64);
                }
            }
            Lifecycler::Basic(basic) => {
                let metric_name = format!("{prefix}ring_member_heartbeats_total");
                let help = "The total number of heartbeats sent.";
                out.add(Counter, metric_name, help, &labels, basic.heartbeat_count() as f64);
                let metric_name = format!("{prefix}ring_member_tokens_owned");
                let help = "The number of tokens owned in the ring.";
                out.add(Gauge, metric_name, help, &labels, basic.tokens().len() as f64);
                let metric_name = format!("{prefix}ring_member_tokens_to_own");
                let help = "The number of tokens to own in the ring.";
                out.add(Gauge, metric_name, help, &labels, basic.tokens_to_own() as f64);
            }
        }
    }

    fn add_store_metrics(&self, world: &World, out: &mut Exposition) {
        let counters = &self.kv.counters;
        let counter_values = [
            ("cas_attempt_total", "Attempted CAS operations", counters.cas_attempts),
            ("cas_failure_total", "Failed CAS operations", counters.cas_failures),
            ("cas_success_total", "Successful CAS operations", counters.cas_successes),
            (
                "received_broadcasts_bytes_total",
                "Total size of received broadcast user messages",
                counters.received_broadcasts_bytes,
            ),
            (
                "received_broadcasts_total",
                "Number of received broadcast user messages",
                counters.received_broadcasts,
            ),
            ("state_pulls_bytes_total", "Total size of pulled state", counters.state_pulls_bytes),
            (
                "state_pulls_total",
                "How many times did this node pull full state from another node",
                counters.state_pulls,
            ),
            ("state_pushes_bytes_total", "Total size of pushed state", counters.state_pushes_bytes),
            (
                "state_pushes_total",
                "How many times did this node push its full state to another node",
                counters.state_pushes,
            ),
        ];
        for (name, help, value) in counter_values {
            out.add(Counter, memberlist_metric_name(name), help, &[], value as f64);
        }
        let node = self.swim.as_ref().filter(|_| self.is_memberlist_running());
        let member_count = self.gossip_member_count();
        let help = "Number of members in memberlist cluster";
        out.add(Gauge, memberlist_metric_name("cluster_members_count"), help, &[], member_count.into());
        let score = node.map_or(0, |node| node.health_score());
        let help = "Health score of this cluster. Lower value is better. 0 = healthy";
        out.add(Gauge, memberlist_metric_name("cluster_node_health_score"), help, &[], score.into());
        let help = "Number of values in KV Store";
        out.add(
            Gauge,
            memberlist_metric_name("kv_store_count"),
            help,
            &[],
            self.kv.store.iter().count() as f64,
        );
        for (key, value) in self.kv.store.iter() {
            let labels = [("key", world.key_name(key))];
            let help = "Number of tombstones currently present in KV store values";
            let tombstones = count_tombstones(value.desc()) as f64;
            out.add(Gauge, memberlist_metric_name("kv_store_value_tombstones"), help, &labels, tombstones);
            let help = "Total number of tombstones which have been removed from KV store values";
            let removed = value.tombstones_removed as f64;
            out.add(
                Counter,
                memberlist_metric_name("kv_store_value_tombstones_removed_total"),
                help,
                &labels,
                removed,
            );
        }
        let queues = [("gossip", self.kv.queued_gossip_count()), ("local", self.kv.queued_local_count())];
        for (queue, message_count) in queues {
            let help = "Number of user messages in the broadcast queue";
            let message_count = if node.is_some() { message_count } else { 0 };
            out.add(
                Gauge,
                memberlist_metric_name("messages_in_broadcast_queue"),
                help,
                &[("queue", queue)],
                message_count as f64,
            );
        }
        let help = "Total size of messages waiting in the broadcast queue";
        let bytes = self.kv.queued_bytes() as f64;
        out.add(Gauge, memberlist_metric_name("messages_in_broadcast_queue_bytes"), help, &[], bytes);
    }

    fn add_transport_metrics(&self, out: &mut Exposition) {
        let counters = &self.writers.counters;
        let counter_values = [
            ("incoming_streams_total", "Number of incoming memberlist streams", counters.incoming_streams),
            (
                "outgoing_stream_errors_total",
                "Number of errors when opening memberlist stream to another node",
                counters.outgoing_stream_errors,
            ),
            ("outgoing_streams_total", "Number of outgoing streams", counters.outgoing_streams),
            (
                "packets_dropped_total",
                "Number of dropped memberlist packets. These packets were not sent due to timeout waiting for a \
                 writer.",
                counters.packets_dropped,
            ),
            (
                "packets_received_bytes_total",
                "Total bytes received as packets. This metric only tracks broadcast packets, and does not include \
                 full state syncs or pings.",
                counters.packets_received_bytes,
            ),
            ("packets_received_total", "Number of received memberlist packets", counters.packets_received),
            (
                "packets_sent_bytes_total",
                "Total bytes sent as packets. This metric only tracks broadcast packets, and does not include full \
                 state syncs or pings.",
                counters.packets_sent_bytes,
            ),
            (
                "packets_sent_errors_total",
                "Number of errors when sending memberlist packets",
                counters.packets_sent_errors,
            ),
            ("packets_sent_total", "Number of memberlist packets sent", counters.packets_sent),
        ];
        for (name, help, value) in counter_values {
            out.add(Counter, format!("loki_memberlist_tcp_transport_{name}"), help, &[], value as f64);
        }
    }
}

fn memberlist_metric_name(name: &str) -> String {
    format!("loki_memberlist_client_{name}")
}

/// Adds the member counts of each zone that owns tokens, for up to 32 zones.
fn add_zone_metrics(ring_name: &str, view: DescView<'_>, health: HeartbeatHealth, out: &mut Exposition) {
    const MAX_ZONES: usize = 32;

    let mut zones = BTreeMap::new();
    for (_, instance) in view.iter().filter(|(_, instance)| !instance.tokens.is_empty()) {
        zones.insert(&*instance.zone, MetricState::ALL.map(|state| (state, 0_usize)));
    }
    let mut zones: BTreeMap<_, _> = zones.into_iter().take(MAX_ZONES).collect();
    for (_, instance) in view.iter() {
        let state = MetricState::of(instance.state, instance.timestamp, health);
        let counts = zones.get_mut(&*instance.zone).into_iter().flatten();
        counts
            .filter(|(candidate, _)| Some(*candidate) == state)
            .for_each(|(_, member_count)| *member_count += 1);
    }
    for (zone, counts) in zones {
        for (state, member_count) in counts {
            let labels = [("name", ring_name), ("state", state.label()), ("zone", zone)];
            let help = "Number of ring members for each zone/state pair";
            out.add(Gauge, "loki_ring_zone_members", help, &labels, member_count as f64);
        }
    }
}
