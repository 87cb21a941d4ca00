//! Where each ring is configured in Loki's configuration file.

use super::{LIFECYCLER, RING, Setting};
use crate::dskit::lifecycle::RingKind;

/// A ring's section in the configuration.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RingSection {
    pub kind: RingKind,
    /// The section's path in the configuration file, such as `distributor.ring`.
    pub path: &'static str,
    /// The section's schema, which determines its keys.
    pub form: RingSchema,
    /// The setting that enables the ring, or `None` if the ring always exists.
    pub switch: Option<RingToggle>,
}

/// The schema of a ring's section, which determines its keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RingSchema {
    /// The keys in [`LIFECYCLER`].
    Lifecycler,
    /// The full schema: all keys in [`RING`].
    Whole,
    /// The minimal schema: the keys in [`RING`], except those for zones, replication and the tokens file.
    /// Only rulers can set `num_tokens`.
    Bare,
}

/// A setting that enables or disables a ring.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RingToggle {
    pub key: &'static str,
    /// The value that enables the ring.
    pub on: &'static str,
    /// The value that disables the ring.
    pub off: &'static str,
}

/// The settings of [`RING`] that the minimal schema (`RingSchema::Bare`) has.
const MINIMAL_SCHEMA_KEYS: [&str; 9] = [
    "kvstore.store",
    "kvstore.prefix",
    "heartbeat_period",
    "heartbeat_timeout",
    "instance_id",
    "instance_interface_names",
    "instance_port",
    "instance_addr",
    "instance_enable_ipv6",
];

/// The rings that can be configured. The ingester ring comes first.
pub const RINGS: [RingSection; 7] = [
    ring_section(RingKind::Ingester, "ingester.lifecycler", RingSchema::Lifecycler, None),
    ring_section(
        RingKind::PatternIngester,
        "pattern_ingester.lifecycler",
        RingSchema::Lifecycler,
        toggle("pattern_ingester.enabled", "true", "false"),
    ),
    ring_section(
        RingKind::Distributor,
        "distributor.ring",
        RingSchema::Bare,
        toggle("limits_config.ingestion_rate_strategy", "global", "local"),
    ),
    ring_section(RingKind::Compactor, "compactor.compactor_ring", RingSchema::Whole, None),
    ring_section(
        RingKind::Scheduler,
        "query_scheduler.scheduler_ring",
        RingSchema::Whole,
        toggle("query_scheduler.use_scheduler_ring", "true", "false"),
    ),
    ring_section(
        RingKind::IndexGateway,
        "index_gateway.ring",
        RingSchema::Whole,
        toggle("index_gateway.mode", "ring", "simple"),
    ),
    ring_section(
        RingKind::Ruler,
        "ruler.ring",
        RingSchema::Bare,
        toggle("ruler.enable_sharding", "true", "false"),
    ),
];

const fn ring_section(
    kind: RingKind,
    path: &'static str,
    schema: RingSchema,
    enabled_by: Option<RingToggle>,
) -> RingSection {
    RingSection { kind, path, form: schema, switch: enabled_by }
}

const fn toggle(key: &'static str, on_value: &'static str, off_value: &'static str) -> Option<RingToggle> {
    Some(RingToggle { key, on: on_value, off: off_value })
}

impl RingSection {
    /// A ring's section, or `None` if Ringside doesn't read that ring's configuration.
    pub fn for_kind(kind: RingKind) -> Option<&'static Self> {
        RINGS.iter().find(|section| section.kind == kind)
    }

    /// Whether the section is a `lifecycler:` block.
    pub fn has_lifecycler(&self) -> bool {
        self.form == RingSchema::Lifecycler
    }

    /// The section's settings. For the heartbeat period, use the default in the ring's preset rather than the
    /// one listed here.
    pub fn settings(&self) -> impl Iterator<Item = &'static Setting> + use<> {
        let section = *self;
        let schema_settings = if section.has_lifecycler() { LIFECYCLER } else { RING };
        schema_settings.iter().filter(move |setting| section.has_setting(setting.name))
    }

    /// Whether the section has this setting. `name` must be in `LIFECYCLER` for a lifecycler section, and in
    /// `RING` otherwise.
    pub(super) fn has_setting(&self, name: &str) -> bool {
        let is_ruler_num_tokens = self.kind == RingKind::Ruler && name == "num_tokens";
        self.form != RingSchema::Bare || MINIMAL_SCHEMA_KEYS.contains(&name) || is_ruler_num_tokens
    }

    /// The full path of a [`RING`] field in this ring. A `lifecycler:` block uses different names for some
    /// fields.
    pub fn key_path(&self, field: &str) -> String {
        let field = match (self.has_lifecycler(), field) {
            (
                true,
                "kvstore.store"
                | "kvstore.prefix"
                | "heartbeat_timeout"
                | "replication_factor"
                | "zone_awareness_enabled",
            ) => return format!("{}.ring.{field}", self.path),
            (true, "instance_interface_names") => "interface_names",
            (true, "instance_addr") => "address",
            (true, "instance_port") => "port",
            (true, "instance_id") => "id",
            (true, "instance_availability_zone") => "availability_zone",
            (true, "instance_enable_ipv6") => "enable_inet6",
            (_, field) => field,
        };
        format!("{}.{field}", self.path)
    }
}
