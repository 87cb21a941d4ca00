//! Where Loki's configuration has each ring.

use super::{LIFECYCLER, RING, Setting};
use crate::dskit::lifecycle::RingKind;

/// A ring's place in the configuration.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RingPlace {
    pub kind: RingKind,
    /// The path of its own keys.
    pub path: &'static str,
    /// Which keys it has.
    pub form: RingForm,
    /// The setting that switches it on; `None` for a ring that always exists.
    pub switch: Option<Switch>,
}

/// Which keys a ring has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RingForm {
    /// Those of [`LIFECYCLER`].
    Lifecycler,
    /// Those of [`RING`].
    Whole,
    /// Those of [`RING`] without zones, replicas and a tokens file. Only rulers can set the number of their tokens.
    Bare,
}

/// The setting that decides whether there is a ring.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Switch {
    pub key: &'static str,
    /// Its value with the ring.
    pub on: &'static str,
    /// Its value without.
    pub off: &'static str,
}

/// The settings of [`RING`] that a bare ring has.
const BARE: [&str; 9] = [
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

/// The rings that can be configured; the ingesters' comes first.
pub const RINGS: [RingPlace; 7] = [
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

const fn ring(kind: RingKind, path: &'static str, form: RingForm, switch: Option<Switch>) -> RingPlace {
    RingPlace { kind, path, form, switch }
}

const fn switch(key: &'static str, on: &'static str, off: &'static str) -> Option<Switch> {
    Some(Switch { key, on, off })
}

impl RingPlace {
    /// The place of a ring; nothing for one that Ringside reads no configuration of.
    pub fn of(kind: RingKind) -> Option<&'static Self> {
        RINGS.iter().find(|place| place.kind == kind)
    }

    /// Whether it has a `lifecycler:`.
    pub fn has_lifecycler(&self) -> bool {
        self.form == RingForm::Lifecycler
    }

    /// Its settings. The default of a heartbeat period is that of its preset, not the one here.
    pub fn settings(&self) -> impl Iterator<Item = &'static Setting> + use<> {
        let place = *self;
        let all = if place.has_lifecycler() { LIFECYCLER } else { RING };
        all.iter().filter(move |setting| place.has(setting.name))
    }

    /// Whether it has this one of the settings of its form.
    pub(super) fn has(&self, name: &str) -> bool {
        let is_rulers = self.kind == RingKind::Ruler && name == "num_tokens";
        self.form != RingForm::Bare || BARE.contains(&name) || is_rulers
    }

    /// The path of a field of [`RING`] in this ring, whose lifecycler may call it something else.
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
