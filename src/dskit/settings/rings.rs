//! Where each ring is configured in Loki's configuration file.

use super::{LIFECYCLER, RING, Setting};
use crate::dskit::lifecycle::RingKind;

/// A ring's section in the configuration.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RingSection {
    pub kind: RingKind,
    /// The path of the ring's own keys.
    pub path: &'static str,
    /// Which keys the section has.
    pub form: RingForm,
    /// The setting that enables the ring, or `None` if the ring always exists.
    pub switch: Option<RingSwitch>,
}

/// Which keys a ring's section has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RingForm {
    /// The keys in [`LIFECYCLER`].
    Lifecycler,
    /// All keys in [`RING`].
    Whole,
    /// The keys in [`RING`], except those for zones, replication and the tokens file. Only rulers can set
    /// `num_tokens`.
    Bare,
}

/// A setting that enables or disables a ring.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RingSwitch {
    pub key: &'static str,
    /// The value that enables the ring.
    pub on: &'static str,
    /// The value that disables the ring.
    pub off: &'static str,
}

/// The settings of [`RING`] that a bare ring has.
const BARE_KEYS: [&str; 9] = [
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
    ring(RingKind::Ingester, "ingester.lifecycler", RingForm::Lifecycler, None),
    ring(
        RingKind::PatternIngester,
        "pattern_ingester.lifecycler",
        RingForm::Lifecycler,
        switch("pattern_ingester.enabled", "true", "false"),
    ),
    ring(
        RingKind::Distributor,
        "distributor.ring",
        RingForm::Bare,
        switch("limits_config.ingestion_rate_strategy", "global", "local"),
    ),
    ring(RingKind::Compactor, "compactor.compactor_ring", RingForm::Whole, None),
    ring(
        RingKind::Scheduler,
        "query_scheduler.scheduler_ring",
        RingForm::Whole,
        switch("query_scheduler.use_scheduler_ring", "true", "false"),
    ),
    ring(
        RingKind::IndexGateway,
        "index_gateway.ring",
        RingForm::Whole,
        switch("index_gateway.mode", "ring", "simple"),
    ),
    ring(RingKind::Ruler, "ruler.ring", RingForm::Bare, switch("ruler.enable_sharding", "true", "false")),
];

const fn ring(kind: RingKind, path: &'static str, form: RingForm, switch: Option<RingSwitch>) -> RingSection {
    RingSection { kind, path, form, switch }
}

const fn switch(key: &'static str, on: &'static str, off: &'static str) -> Option<RingSwitch> {
    Some(RingSwitch { key, on, off })
}

impl RingSection {
    /// A ring's section, or `None` if Ringside doesn't read that ring's configuration.
    pub fn for_kind(kind: RingKind) -> Option<&'static Self> {
        RINGS.iter().find(|section| section.kind == kind)
    }

    /// Whether the section is a `lifecycler:` block.
    pub fn has_lifecycler(&self) -> bool {
        self.form == RingForm::Lifecycler
    }

    /// The section's settings. For the heartbeat period, use the default in the ring's preset rather than the
    /// one listed here.
    pub fn settings(&self) -> impl Iterator<Item = &'static Setting> + use<> {
        let section = *self;
        let all = if section.has_lifecycler() { LIFECYCLER } else { RING };
        all.iter().filter(move |setting| section.has(setting.name))
    }

    /// Whether the section has this setting, which must be one of those of its form.
    pub(super) fn has(&self, name: &str) -> bool {
        let is_ruler_num_tokens = self.kind == RingKind::Ruler && name == "num_tokens";
        self.form != RingForm::Bare || BARE_KEYS.contains(&name) || is_ruler_num_tokens
    }

    /// The full path of a [`RING`] field in this ring. A `lifecycler:` block uses different names for some
    /// fields.
    pub fn key(&self, field: &str) -> String {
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
