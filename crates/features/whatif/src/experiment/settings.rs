//! What the page calls the settings that an experiment can change, and which values it suggests.

use ringside_cluster::facts::spelling::parse_switch;
use ringside_cluster::facts::{Mode, Named};
use ringside_cluster::shape::ClusterShape;
use ringside_cluster::shape::path::PathPod;

/// They head the menu, in this order.
pub(super) const USUAL: [&str; 14] = [
    "gateway",
    "ingesters",
    "replication_factor",
    "num_tokens",
    "zones",
    "mode",
    "volumes",
    "flush_on_shutdown",
    "heartbeat_timeout",
    "autoforget_unhealthy",
    "unregister_on_shutdown",
    "rejoin_interval",
    "ring_store",
    "unready_pods",
];

/// As the chart's values or Loki's configuration call it.
pub(super) fn label(name: &str, shape: ClusterShape) -> String {
    match name {
        "ingesters" => format!("{}.replicas", shape.mode().component()),
        "gateway" | "backend" => format!("{name}.replicas"),
        _ if let Some(kind) = PathPod::ALL.iter().find(|kind| kind.setting == name) => {
            format!("{}.replicas", kind.component)
        }
        "mode" => "deploymentMode".to_owned(),
        "volumes" => "persistence".to_owned(),
        "ring_store" => "kvstore.store".to_owned(),
        "unready_pods" => "publishNotReadyAddresses".to_owned(),
        "grace_period" => "terminationGracePeriodSeconds".to_owned(),
        _ => name.to_owned(),
    }
}

pub(super) fn show_value(value: &str) -> &str {
    match (parse_switch(value), Mode::named(value)) {
        (Some(true), _) => "true",
        (Some(false), _) => "false",
        (_, Some(Mode::SingleBinary)) => "SingleBinary",
        (_, Some(Mode::SimpleScalable)) => "SimpleScalable",
        (_, Some(Mode::Distributed)) => "Distributed",
        _ => value,
    }
}

/// Empty for a setting that takes numbers or times.
pub(super) fn list_choices(name: &str, current: &str) -> &'static [&'static str] {
    match name {
        "mode" => &["distributed", "simple-scalable", "single-binary"],
        "ring_store" => &["memberlist", "consul", "etcd"],
        "storage" => &["object-store", "filesystem"],
        "how" => &["zone-after-zone", "one-in-each-zone"],
        "chart" => &["community", "grafana"],
        "disruption_budget" => &["one", "none", "zero"],
        _ if parse_switch(current).is_some() => &["on", "off"],
        _ => &[],
    }
}

/// The value with which a setting starts once it is chosen. It is empty if none suggests itself.
pub(super) fn suggest(name: &str, current: &str, shape: ClusterShape) -> String {
    if let Some(other) = list_choices(name, current).iter().find(|choice| **choice != current) {
        return (*other).to_owned();
    }
    let either = |usual: &str, otherwise: &str| if current == usual { otherwise } else { usual }.to_owned();
    match name {
        "ingesters" => (shape.ingesters + shape.zones).to_string(),
        "replication_factor" => either("3", "2"),
        "zones" => either("3", "0"),
        "heartbeat_timeout" => either("5m", "1m"),
        "rejoin_interval" => either("1m", "0s"),
        "num_tokens" => either("512", "128"),
        _ => current.parse::<usize>().map(|count| (count + 1).to_string()).unwrap_or_default(),
    }
}
