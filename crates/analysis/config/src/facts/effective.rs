//! Computes the configuration that Loki would use. Each value is set explicitly, derived from other values,
//! or a default.
//!
//! Models Loki's pkg/loki/config_wrapper.go:71-212, 305-313, 391-512, 567-579, 783-789 and dskit's defaults.

use ringside_cluster::facts::Reason;
use ringside_engine::base::sort;
use ringside_engine::dskit::settings::{
    COMMON, MEMBERLIST, OTHER_SETTINGS, RING, RINGS, RingSection, Setting, ValueKind,
};

use super::lookup::{Entry, Reader};
use super::process::Given;
use crate::source::file::ConfigFile;
use crate::value::ConfigValue;
use crate::{EffectiveValue, Topology, ValueOrigin, helm, keys};

/// The one result from which both the report and the facts are made.
#[derive(Default)]
pub(crate) struct Settings {
    pub(crate) values: Vec<EffectiveValue>,
    pub(crate) invalid_values: Vec<InvalidValue>,
    /// Why the values of these keys are unknown.
    pub(super) reasons: Vec<(String, Reason)>,
}

impl Settings {
    pub(super) fn get(&self, key: &str) -> Option<&EffectiveValue> {
        self.values.iter().find(|value| value.key == key)
    }
}

/// A value that Loki would reject.
#[derive(Debug, Clone)]
pub(crate) struct InvalidValue {
    pub(crate) key: String,
    pub(crate) kind: ValueKind,
    /// Describes what a valid value looks like.
    pub(crate) expected: &'static str,
}

/// The keys whose value is fixed, with that value: replication factors and token counts of some rings. Loki
/// refuses to start with any other value.
pub(crate) const FIXED_RING_VALUES: [(&str, i64); 5] = [
    ("query_scheduler.scheduler_ring.replication_factor", 2),
    ("query_scheduler.scheduler_ring.num_tokens", 1),
    ("compactor.compactor_ring.replication_factor", 1),
    ("compactor.compactor_ring.num_tokens", 1),
    ("index_gateway.ring.num_tokens", 128),
];

pub(crate) const IPV6_FIELD: &str = "instance_enable_ipv6";
/// The first Loki version that copies `IPV6_FIELD` from `common.ring` to the rings.
pub(crate) const COMMON_IPV6_SINCE: (u32, u32) = (3, 6);
/// The first Loki version that is known to take a text for `join_members`.
const JOIN_TEXT_SINCE: (u32, u32) = (3, 7);
/// The only fractions among the settings. They are kept as texts.
const FRACTION_KEYS: [&str; 2] = ["limits_config.ingestion_rate_mb", BURST.name];
/// No run needs it, but it explains a rejected push.
const BURST: Setting = Setting {
    name: "limits_config.ingestion_burst_size_mb",
    kind: ValueKind::Text,
    default: "6",
    meaning: "How many megabytes a tenant may send to one distributor at once.",
    since: None,
};
/// No run needs these either. The diagnosis compares them with an error, before it advises to change them.
const ADVISED_KEYS: [(&str, ValueKind); 5] = [
    ("auth_enabled", ValueKind::Bool),
    ("server.grpc_server_max_recv_msg_size", ANY_COUNT),
    ("server.grpc_server_max_send_msg_size", ANY_COUNT),
    ("limits_config.allow_structured_metadata", ValueKind::Bool),
    ("limits_config.use_owned_stream_count", ValueKind::Bool),
];
const ANY_COUNT: ValueKind = ValueKind::Count { min: 0, max: u64::MAX };
/// Defaults that have changed, as (key, the Loki version that changed it, the default before that).
const FORMER_DEFAULTS: [(&str, (u32, u32), &str); 1] = [("memberlist.stream_timeout", (3, 1), "10s")];

/// Only `rings` get their values. The first must be that of the ingesters.
pub(super) fn resolve(reader: Reader<'_>, topology: Option<&Topology>, rings: &[RingSection]) -> Settings {
    let mut resolver = ValueResolver { reader, topology, settings: Settings::default() };
    resolver.resolve_chart();
    resolver.resolve_section("common.", COMMON);
    resolver.resolve_section("common.ring.", RING);
    resolver.derive_from("common.ring.instance_addr", "common.instance_addr");
    resolver.derive_from("common.ring.instance_interface_names", "common.instance_interface_names");
    resolver.resolve_section("memberlist.", MEMBERLIST);
    resolver.derive_from("memberlist.advertise_addr", "common.instance_addr");
    resolver.derive_from("memberlist.rejoin_seed_nodes", "memberlist.join_members");
    resolver.resolve_section("", OTHER_SETTINGS);
    resolver.resolve_section("", &[BURST]);
    resolver.resolve_if_written(&ADVISED_KEYS);
    resolver.resolve_scheduler_ring();
    let source = resolver.ring_settings_source();
    for ring in rings {
        resolver.resolve_ring(ring, &source);
    }
    resolver.resolve_replication_factors();
    resolver.resolve_tokens_files();
    resolver.apply_zone_flags();
    sort::by_cached_key(&mut resolver.settings.values, |value| display_rank(&value.key));
    resolver.settings
}

/// The default in the file's version of Loki, if that has changed since.
fn former_default(file: &ConfigFile<'_>, key: &str) -> Option<&'static str> {
    let former = FORMER_DEFAULTS.iter().find(|(other, until, _)| *other == key && file.predates(*until));
    former.map(|(.., default)| *default)
}

fn display_rank(key: &str) -> usize {
    const SECTION_ORDER: [&str; 7] =
        ["deploymentMode", "common", "memberlist", "target", "ingester", "distributor", "compactor"];
    let section = key.split('.').next().unwrap_or(key);
    SECTION_ORDER.iter().position(|name| *name == section).unwrap_or(SECTION_ORDER.len())
}

/// Where a ring gets the settings that its own section doesn't set.
enum RingSettingsSource {
    /// From `common.ring`. The origin is the key that makes it apply.
    Common(ValueOrigin),
    /// The KV store is memberlist, because `memberlist.join_members` is set.
    Memberlist(ValueOrigin),
    /// From the ingester ring, for rings whose own section is empty.
    Ingester,
}

/// Computes the effective values one section at a time. Later steps may override the defaults of earlier
/// ones.
struct ValueResolver<'a> {
    reader: Reader<'a>,
    topology: Option<&'a Topology>,
    settings: Settings,
}

impl ValueResolver<'_> {
    fn get(&self, key: &str) -> Option<&EffectiveValue> {
        self.settings.get(key)
    }

    fn push(&mut self, key: &str, value: ConfigValue, origin: ValueOrigin, note: &str) {
        self.settings.values.push(EffectiveValue {
            key: key.to_owned(),
            value,
            origin,
            note: note.to_owned(),
        });
    }

    fn has_flag(&self, key: &str) -> bool {
        let flags = &self.reader.launch.flags;
        !flags.is_empty() && flags.contains_key(&keys::flag_name(key))
    }

    /// Whether the file or a flag sets the value.
    fn is_set(&self, value: &EffectiveValue) -> bool {
        value.is_explicit() || self.has_flag(&value.key)
    }

    /// The value that a flag, the file or the chart gives to `key`. One that Loki would reject is `Unknown`.
    fn explicit_value(&mut self, key: &str, kind: ValueKind) -> Option<(ConfigValue, ValueOrigin)> {
        let parse = |text: &str| ConfigValue::from_text(kind, text).unwrap_or(ConfigValue::Unknown);
        let of_flag = |line| ValueOrigin::derived(format!("-{}", keys::flag_name(key)), line);
        let file = self.reader.file;
        let key_line = || Some(file.explicit_entry(key)?.line);

        let node = match self.reader.given(key) {
            Ok(Given::Nothing) => return None,
            Ok(Given::Chart(text)) => return Some((parse(text), ValueOrigin::chart())),
            Ok(Given::Flag(flag)) => {
                let value = match (kind, &**flag.value.last()?) {
                    (ValueKind::List, _) => parse(&flag.value.join(",")),
                    (ValueKind::Bool, "1" | "t" | "T") => ConfigValue::Bool(true),
                    (ValueKind::Bool, "0" | "f" | "F") => ConfigValue::Bool(false),
                    (_, text) => parse(text),
                };
                return Some((value, of_flag(flag.line)));
            }
            Ok(Given::Key(node)) => node,
            Err(reason) => {
                self.settings.reasons.push((key.to_owned(), reason));
                let origin = match key_line() {
                    _ if self.has_flag(key) => of_flag(None),
                    Some(line) => ValueOrigin::Given { line },
                    None => ValueOrigin::Default,
                };
                return Some((ConfigValue::Unknown, origin));
            }
        };

        let is_text = node.is_quoted();
        let parsed = match ConfigValue::from_node(kind, &self.reader.file.tree, node) {
            Ok(ConfigValue::Int(_)) if is_text => Err("a number without quotes"),
            Ok(ConfigValue::Text(_)) if is_text && FRACTION_KEYS.contains(&key) => {
                Err("a number without quotes")
            }
            Ok(ConfigValue::Bool(_)) if is_text => Err("true or false without quotes"),
            parsed => parsed,
        };
        let takes_text = key == "memberlist.join_members"
            && node.text().is_some()
            && self.reader.file.loki_version >= Some(JOIN_TEXT_SINCE);
        let value = match parsed {
            Ok(value) => value,
            // `/config` writes some lists as one text with commas.
            Err(_) if self.reader.file.is_dump() || takes_text => node
                .text()
                .and_then(|text| ConfigValue::from_text(kind, text))
                .unwrap_or(ConfigValue::Unknown),
            Err(expected) => {
                self.settings.invalid_values.push(InvalidValue { key: key.to_owned(), kind, expected });
                ConfigValue::Unknown
            }
        };
        Some((value, ValueOrigin::Given { line: key_line().unwrap_or(node.line) }))
    }

    fn resolve_section(&mut self, prefix: &str, settings: &[Setting]) {
        for setting in settings {
            let key = format!("{prefix}{}", setting.name);
            let (value, origin) = self.explicit_value(&key, setting.kind).unwrap_or_else(|| {
                let default = former_default(self.reader.file, &key).unwrap_or(setting.default);
                (ConfigValue::from_default(&Setting { default, ..*setting }), ValueOrigin::Default)
            });
            self.push(&key, value, origin, "");
        }
    }

    /// Leaves out defaults, which differ between versions and charts, and reports no value as invalid.
    fn resolve_if_written(&mut self, keys: &[(&str, ValueKind)]) {
        let (invalid_count, reason_count) = (self.settings.invalid_values.len(), self.settings.reasons.len());
        for (key, kind) in keys {
            if let Some((value, origin @ ValueOrigin::Given { .. })) = self.explicit_value(key, *kind)
                && value != ConfigValue::Unknown
            {
                self.push(key, value, origin, "");
            }
        }
        self.settings.invalid_values.truncate(invalid_count);
        self.settings.reasons.truncate(reason_count);
    }

    fn resolve_chart(&mut self) {
        let Some(topology) = self.topology else { return };
        let origin_from_line =
            |line: Option<usize>| line.map_or(ValueOrigin::Default, |line| ValueOrigin::Given { line });
        let mode = self.reader.file.mode_name(self.reader.file.chart_version);
        let mode = mode.map_or(ConfigValue::Unknown, |name| ConfigValue::Text(name.to_owned()));
        self.push("deploymentMode", mode, origin_from_line(topology.mode_line), "from the chart");
        for replicas in &topology.pods {
            let count = replicas.count.map_or(ConfigValue::Unknown, |count| ConfigValue::Int(count as i64));
            let note = if replicas.name == "ingester" && topology.has_zones {
                "from the chart; a third of them in each of 3 zones"
            } else {
                "from the chart"
            };
            self.push(&format!("{}.replicas", replicas.name), count, origin_from_line(replicas.line), note);
        }
        let key = "memberlist.service.publishNotReadyAddresses";
        let line = helm::get_scalar(self.reader.file.values(), key).map(|node| node.line);
        let value = topology.publish_not_ready.map_or(ConfigValue::Unknown, ConfigValue::Bool);
        self.push(key, value, origin_from_line(line), "from the chart");
    }

    /// Copies the value of `from` to `key`, if `from` is set explicitly and `key` isn't.
    fn derive_from(&mut self, key: &str, from: &str) {
        if let Some(source) = self.get(from).filter(|source| self.is_set(source) && !source.value.is_empty())
        {
            self.override_default(key, source.value.clone(), ValueOrigin::derived(from, source.line()));
        }
    }

    /// Replaces the value of `key`, unless it is set explicitly or unknown.
    fn override_default(&mut self, key: &str, value: ConfigValue, origin: ValueOrigin) {
        if self.has_flag(key) {
            return;
        }
        let entry = self.settings.values.iter_mut().find(|entry| entry.key == key && !entry.is_explicit());
        if let Some(entry) =
            entry.filter(|entry| entry.value != ConfigValue::Unknown && entry.origin != ValueOrigin::chart())
        {
            (entry.value, entry.origin) = (value, origin);
        }
    }

    fn resolve_scheduler_ring(&mut self) {
        let address_keys = [
            "frontend.scheduler_address",
            "frontend.downstream_url",
            "frontend_worker.scheduler_address",
            "frontend_worker.frontend_address",
        ];
        let values = address_keys.map(|key| self.get(key).map(|entry| entry.value.clone()));
        let origin = ValueOrigin::derived("no frontend or scheduler address is set", None);
        let key = "query_scheduler.use_scheduler_ring";
        if values.contains(&Some(ConfigValue::Unknown)) {
            self.override_default(key, ConfigValue::Unknown, ValueOrigin::Default);
        } else if values.iter().flatten().all(ConfigValue::is_empty) {
            self.override_default(key, ConfigValue::Bool(true), origin);
        }
    }

    fn ring_settings_source(&self) -> RingSettingsSource {
        let mut common = self.settings.values.iter().filter(|value| value.key.starts_with("common.ring."));
        if let Some(customized) = common.find(|value| !value.is_default()) {
            return RingSettingsSource::Common(origin_of_copy(customized));
        }
        // Store-specific settings aren't modelled here, but they make `common.ring` apply like any other
        // setting in it.
        let store_keys = ["consul", "etcd", "multi"].map(|store| format!("common.ring.kvstore.{store}"));
        for from in store_keys {
            if let Ok(Entry::Found(section)) = self.reader.setting_entry(&from)
                && !self.reader.node(section).entries().is_empty()
            {
                let line = self.reader.file.explicit_entry(&from).map(|entry| entry.line);
                return RingSettingsSource::Common(ValueOrigin::derived(from, line));
            }
        }
        match self.get("memberlist.join_members") {
            Some(members) if !members.value.is_empty() => {
                RingSettingsSource::Memberlist(ValueOrigin::derived(&members.key, members.line()))
            }
            _ => RingSettingsSource::Ingester,
        }
    }

    fn resolve_ring(&mut self, ring: &RingSection, source: &RingSettingsSource) {
        let mut is_unconfigured = true;
        for setting in ring.settings() {
            let key = format!("{}.{}", ring.path, setting.name);
            let explicit = self.explicit_value(&key, setting.kind);
            is_unconfigured &= explicit.is_none();
            let fixed_value = FIXED_RING_VALUES.iter().find(|(fixed_key, _)| *fixed_key == key);
            let default = match (setting.name, fixed_value) {
                ("heartbeat_period", _) => ConfigValue::Span(ring.kind.preset(false).heartbeat_period),
                (_, Some((_, number))) => ConfigValue::Int(*number),
                _ => ConfigValue::from_default(setting),
            };
            let (value, origin) = explicit.unwrap_or((default, ValueOrigin::Default));
            self.push(&key, value, origin, "");
        }
        match source {
            RingSettingsSource::Common(reason) => {
                for field in RING
                    .iter()
                    .map(|setting| setting.name)
                    .filter(|field| is_inherited(self.reader.file, field))
                {
                    let Some(common) = self.get(&format!("common.ring.{field}")) else { continue };
                    let is_default = common.origin == ValueOrigin::Default;
                    let origin = if is_default { reason.clone() } else { origin_of_copy(common) };
                    self.override_default(&ring.key_path(field), common.value.clone(), origin);
                }
            }
            RingSettingsSource::Memberlist(origin) => {
                let store = ConfigValue::Text("memberlist".into());
                self.override_default(&ring.key_path("kvstore.store"), store, origin.clone());
            }
            RingSettingsSource::Ingester if is_unconfigured && !ring.has_lifecycler() => {
                let ingester = RINGS[0];
                for field in ["kvstore.store", "kvstore.prefix", "heartbeat_period", "heartbeat_timeout"] {
                    let from = ingester.key_path(field);
                    let Some(entry) = self.get(&from) else { continue };
                    let (value, line) = (entry.value.clone(), entry.line());
                    if self.is_set(entry) || field == "heartbeat_period" {
                        self.override_default(&ring.key_path(field), value, ValueOrigin::derived(from, line));
                    }
                }
            }
            RingSettingsSource::Ingester => {}
        }
    }

    /// Applies `common.replication_factor` to the ingester and index gateway rings. They ignore the
    /// replication factor in `common.ring`.
    fn resolve_replication_factors(&mut self) {
        let Some(common) = self.get("common.replication_factor").cloned() else { return };
        let origin = match common.origin {
            ValueOrigin::Default => ValueOrigin::Default,
            _ => ValueOrigin::derived(&common.key, common.line()),
        };
        for key in ["ingester.lifecycler.ring.replication_factor", "index_gateway.ring.replication_factor"] {
            self.override_default(key, common.value.clone(), origin.clone());
        }
    }

    fn resolve_tokens_files(&mut self) {
        const TOKENS_FILES: [(&str, &str); 4] = [
            ("ingester.lifecycler.tokens_file_path", "ingester.tokens"),
            ("compactor.compactor_ring.tokens_file_path", "compactor.tokens"),
            ("query_scheduler.scheduler_ring.tokens_file_path", "scheduler.tokens"),
            ("index_gateway.ring.tokens_file_path", "indexgateway.tokens"),
        ];
        let persist = self.get("common.persist_tokens").filter(|it| it.value == ConfigValue::Bool(true));
        let Some(origin) = persist.map(|it| ValueOrigin::derived(&it.key, it.line())) else { return };
        let Some(prefix) = self.get("common.path_prefix").map(|it| it.value.clone()) else { return };
        for (key, file) in TOKENS_FILES {
            let value = prefix
                .as_text()
                .map_or(ConfigValue::Unknown, |prefix| ConfigValue::Text(format!("{prefix}/{file}")));
            self.override_default(key, value, origin.clone());
        }
    }

    /// Applies the command-line flags that the chart sets when the ingesters are deployed in zones.
    fn apply_zone_flags(&mut self) {
        let Some(topology) = self.topology.filter(|topology| topology.has_zones) else {
            return;
        };
        let is_zone_aware =
            topology.updates.migration.is_none_or(|migration| migration.pushes && migration.queries);
        let zones = &topology.updates.zones;
        let flags = [
            // The chart passes this value to distributors and queriers. Theirs is the value that matters,
            // because they look up the replicas.
            ("ring.zone_awareness_enabled", ConfigValue::Bool(is_zone_aware)),
            ("availability_zone", ConfigValue::Text("zone-a, zone-b, zone-c".into())),
            ("unregister_on_shutdown", ConfigValue::Bool(false)),
            ("tokens_file_path", ConfigValue::Text("/var/loki/ring-tokens".into())),
        ];
        for (name, value) in flags {
            let key = format!("ingester.lifecycler.{name}");
            let origin = ValueOrigin::derived(&zones.key, zones.line());
            // `extraArgs` come after the chart's own flags.
            if !self.has_flag(&key)
                && let Some(entry) = self.settings.values.iter_mut().find(|entry| entry.key == key)
            {
                (entry.value, entry.origin) = (value, origin);
            }
        }
    }
}

/// The origin of a value that is copied from `source`.
fn origin_of_copy(source: &EffectiveValue) -> ValueOrigin {
    if source.is_explicit() {
        ValueOrigin::derived(&source.key, source.line())
    } else {
        source.origin.clone()
    }
}

/// Whether a ring without its own value for `field` inherits it from `common.ring`.
fn is_inherited(file: &ConfigFile<'_>, field: &str) -> bool {
    !matches!(field, "replication_factor" | "num_tokens" | "tokens_file_path")
        && (field != IPV6_FIELD || !file.predates(COMMON_IPV6_SINCE))
}

/// Returns the rings that the configuration is known to enable. `lookup` returns the effective value of a
/// key.
pub(crate) fn rings_in_use<'a>(lookup: impl Fn(&str) -> &'a ConfigValue) -> Vec<&'static RingSection> {
    let is_used =
        |ring: &&RingSection| ring.switch.is_none_or(|switch| lookup(switch.key).to_string() == switch.on);
    RINGS.iter().filter(is_used).collect()
}
