//! Computes the configuration Loki would use: each value as given, derived from others, or by default.
//!
//! Models loki pkg/loki/config_wrapper.go:71-212, 305-313, 391-512, 567-579, 783-789 and dskit's defaults.

use super::helm::versions;
use super::source::file::File;
use super::value::Value;
use super::{EffectiveValue, Flavour, Origin, helm, keys};
use crate::dskit::settings::{COMMON, Kind, MEMBERLIST, OTHERS, RING, RINGS, RingPlace, Setting};

/// A value that Loki would reject.
#[derive(Debug, Clone)]
pub(super) struct Mistake {
    pub(super) key: String,
    pub(super) line: usize,
    pub(super) kind: Kind,
    /// What it should be.
    pub(super) wanted: &'static str,
    pub(super) found: String,
}

/// Fixed numbers of some rings. Loki refuses to start with any other.
pub(super) const OWN_NUMBERS: [(&str, i64); 5] = [
    ("query_scheduler.scheduler_ring.replication_factor", 2),
    ("query_scheduler.scheduler_ring.num_tokens", 1),
    ("compactor.compactor_ring.replication_factor", 1),
    ("compactor.compactor_ring.num_tokens", 1),
    ("index_gateway.ring.num_tokens", 128),
];

/// All values, in display order, and those that Loki would reject.
pub(super) fn values(file: &File<'_>) -> (Vec<EffectiveValue>, Vec<Mistake>) {
    let mut resolver =
        Resolver { file, values: Vec::new(), mistakes: Vec::new(), is_unknown: file.has_own_text };
    resolver.chart();
    resolver.common();
    resolver.memberlist();
    for known in OTHERS {
        resolver.plain("", known);
    }
    resolver.scheduler_ring();
    let source = resolver.source_of_rings();
    for ring in &RINGS {
        resolver.ring(ring, &source);
    }
    resolver.replication_factors();
    resolver.tokens_files();
    resolver.flags_of_pods();
    resolver.values.sort_by_cached_key(|value| rank(&value.key));
    (resolver.values, resolver.mistakes)
}

fn rank(key: &str) -> usize {
    const FIRST: [&str; 7] =
        ["deploymentMode", "common", "memberlist", "target", "ingester", "distributor", "compactor"];
    let section = key.split('.').next().unwrap_or(key);
    FIRST.iter().position(|first| *first == section).unwrap_or(FIRST.len())
}

/// The source of settings for rings without their own.
enum Source {
    /// From `common.ring`, because this key is set.
    Common {
        from: String,
        line: Option<usize>,
    },
    /// From memberlist, because `memberlist.join_members` is set.
    Memberlist {
        line: Option<usize>,
    },
    Ingester,
}

struct Resolver<'a, 'b> {
    file: &'a File<'b>,
    values: Vec<EffectiveValue>,
    mistakes: Vec<Mistake>,
    /// Whether Loki's configuration is elsewhere, so that nothing is known about it.
    is_unknown: bool,
}

impl Resolver<'_, '_> {
    fn get(&self, key: &str) -> Option<&EffectiveValue> {
        self.values.iter().find(|value| value.key == key)
    }

    fn push(&mut self, key: &str, value: Value, origin: Origin, note: &str) {
        self.values.push(EffectiveValue { key: key.to_owned(), value, origin, note: note.to_owned() });
    }

    /// The value in the text for a key.
    fn given(&mut self, key: &str, kind: Kind) -> Option<(Value, Origin)> {
        let flags = &self.file.flags;
        if self.is_unknown || !flags.is_empty() && flags.contains(&keys::flag(key)) {
            return Some((Value::Unknown, Origin::Default));
        }
        let Some(entry) = self.file.given(key) else {
            return self.file.is_partial.then_some((Value::Unknown, Origin::Default));
        };
        let node = self.file.tree.node(entry.value.node);
        let value = match Value::of_node(kind, &self.file.tree, node) {
            Ok(value) => value,
            Err(wanted) => {
                let found = node.text().map_or_else(String::new, super::value::shown);
                self.mistakes.push(Mistake { key: key.to_owned(), line: entry.line, kind, wanted, found });
                Value::Unknown
            }
        };
        Some((value, Origin::Given { line: entry.line }))
    }

    fn plain(&mut self, section: &str, setting: &Setting) {
        let name = setting.name;
        let key = if section.is_empty() { name.to_owned() } else { format!("{section}.{name}") };
        match self.given(&key, setting.kind) {
            Some((value, origin)) => self.push(&key, value, origin, ""),
            None => match self.by_chart(&key) {
                Some(default) => {
                    let value = Value::of_default(&Setting { default, ..*setting });
                    self.push(&key, value, Origin::Derived { from: "the chart".into(), line: None }, "");
                }
                None => self.push(&key, Value::of_default(setting), Origin::Default, ""),
            },
        }
    }

    /// What the chart writes for a key that the values don't set.
    fn by_chart(&self, key: &str) -> Option<&'static str> {
        if self.file.flavour != Flavour::Helm {
            return None;
        }
        let default = versions::written(self.file.release, key)?;
        let values = self.file.values();
        let is_replaced =
            helm::has_config(values) || key.starts_with("memberlist.") && helm::has_memberlist(values);
        (!is_replaced).then_some(default)
    }

    fn chart(&mut self) {
        let Some(topology) = &self.file.topology else { return };
        let origin = |line: Option<usize>| line.map_or(Origin::Default, |line| Origin::Given { line });
        let mode = helm::mode_name(self.file.values(), self.file.release);
        let mode = mode.map_or(Value::Unknown, |name| Value::Text(name.to_owned()));
        self.push("deploymentMode", mode, origin(topology.mode_line), "from the chart");
        for pods in &topology.pods {
            let count = pods.count.map_or(Value::Unknown, |count| Value::Int(count as i64));
            let note = match pods.name == "ingester" && topology.has_zones {
                true => "from the chart; a third of them in each of 3 zones",
                false => "from the chart",
            };
            self.push(&format!("{}.replicas", pods.name), count, origin(pods.line), note);
        }
        let key = "memberlist.service.publishNotReadyAddresses";
        let line = helm::scalar(self.file.values(), key).map(|node| node.line);
        let value = topology.publish_not_ready.map_or(Value::Unknown, Value::Bool);
        self.push(key, value, origin(line), "from the chart");
    }

    fn common(&mut self) {
        for known in COMMON {
            self.plain("common", known);
        }
        for known in RING {
            self.plain("common.ring", known);
        }
        for name in ["instance_addr", "instance_interface_names"] {
            let from = format!("common.{name}");
            let to = format!("common.ring.{name}");
            self.derive(&to, &from);
        }
    }

    /// If a key is not set, copies the value of another key that is.
    fn derive(&mut self, key: &str, from: &str) {
        let Some(source) = self.get(from).filter(|source| source.is_given() && !source.value.is_empty())
        else {
            return;
        };
        let (value, line) = (source.value.clone(), source.line());
        self.set(key, value, Origin::Derived { from: from.to_owned(), line });
    }

    /// Changes a default.
    fn set(&mut self, key: &str, value: Value, origin: Origin) {
        let known = self.values.iter_mut().find(|known| known.key == key && !known.is_given());
        if let Some(known) = known.filter(|known| known.value != Value::Unknown) {
            (known.value, known.origin) = (value, origin);
        }
    }

    fn memberlist(&mut self) {
        for known in MEMBERLIST {
            self.plain("memberlist", known);
        }
        self.derive("memberlist.advertise_addr", "common.instance_addr");
        self.derive("memberlist.rejoin_seed_nodes", "memberlist.join_members");
    }

    fn scheduler_ring(&mut self) {
        let addresses = [
            "frontend.scheduler_address",
            "frontend.downstream_url",
            "frontend_worker.scheduler_address",
            "frontend_worker.frontend_address",
        ];
        let values = addresses.map(|key| self.get(key).map(|known| known.value.clone()));
        let origin = Origin::Derived { from: "no frontend or scheduler address is set".into(), line: None };
        match () {
            () if values.contains(&Some(Value::Unknown)) => {
                self.set("query_scheduler.use_scheduler_ring", Value::Unknown, Origin::Default);
            }
            () if values.iter().flatten().all(Value::is_empty) => {
                self.set("query_scheduler.use_scheduler_ring", Value::Bool(true), origin);
            }
            () => {}
        }
    }

    fn source_of_rings(&self) -> Source {
        let touched = self.values.iter().find(|value| {
            let Some(field) = value.key.strip_prefix("common.ring.") else { return false };
            let default = RING.iter().find(|known| known.name == field);
            let default = default.map(Value::of_default);
            value.origin != Origin::Default && Some(&value.value) != default.as_ref()
        });
        if let Some(touched) = touched {
            let from = match &touched.origin {
                Origin::Derived { from, .. } => from.clone(),
                _ => touched.key.clone(),
            };
            return Source::Common { from, line: touched.line() };
        }
        // The settings of a store are not among those that are known here, but they count like all others.
        let stores = ["consul", "etcd", "multi"].map(|store| format!("common.ring.kvstore.{store}"));
        let has_some = |key: &String| {
            let entry = self.file.given(key)?;
            (!self.file.tree.node(entry.value.node).entries().is_empty()).then_some(entry.line)
        };
        if let Some((from, line)) = stores.into_iter().find_map(|key| has_some(&key).map(|line| (key, line)))
        {
            return Source::Common { from, line: Some(line) };
        }
        match self.get("memberlist.join_members") {
            Some(members) if !members.value.is_empty() => Source::Memberlist { line: members.line() },
            _ => Source::Ingester,
        }
    }

    fn ring(&mut self, ring: &RingPlace, source: &Source) {
        let own = ring.settings().map(|setting| (format!("{}.{}", ring.path, setting.name), setting));
        let own = Vec::from_iter(own.map(|(key, setting)| (self.given(&key, setting.kind), key, setting)));
        let says_nothing = own.iter().all(|(given, ..)| given.is_none());
        for (given, key, setting) in own {
            let own_number = OWN_NUMBERS.iter().find(|(own, _)| *own == key);
            let default = match (setting.name, own_number) {
                ("heartbeat_period", _) => Value::Span(ring.kind.preset(false).heartbeat_period),
                (_, Some((_, number))) => Value::Int(*number),
                _ => Value::of_default(setting),
            };
            match given {
                Some((value, origin)) => self.push(&key, value, origin, ""),
                None => self.push(&key, default, Origin::Default, ""),
            }
        }
        match source {
            Source::Common { from, line } => {
                for field in RING.iter().map(|setting| setting.name).filter(|field| is_shared(field)) {
                    let origin = || Origin::Derived { from: from.clone(), line: *line };
                    let Some(common) = self.get(&format!("common.ring.{field}")) else { continue };
                    let (value, common_origin) = (common.value.clone(), common.origin.clone());
                    let origin = match common_origin {
                        Origin::Given { line } => {
                            Origin::Derived { from: format!("common.ring.{field}"), line: Some(line) }
                        }
                        Origin::Derived { .. } => common_origin,
                        Origin::Default => origin(),
                    };
                    self.set(&ring.key(field), value, origin);
                }
            }
            Source::Memberlist { line } => {
                let origin = Origin::Derived { from: "memberlist.join_members".into(), line: *line };
                self.set(&ring.key("kvstore.store"), Value::Text("memberlist".into()), origin);
            }
            Source::Ingester if says_nothing && !ring.has_lifecycler() => {
                let ingester = RINGS[0];
                for field in ["kvstore.store", "kvstore.prefix", "heartbeat_period", "heartbeat_timeout"] {
                    let from = ingester.key(field);
                    let Some(known) = self.get(&from) else { continue };
                    let (value, line) = (known.value.clone(), known.line());
                    if known.is_given() || field == "heartbeat_period" {
                        self.set(&ring.key(field), value, Origin::Derived { from, line });
                    }
                }
            }
            Source::Ingester => {}
        }
    }

    /// Ingesters use `common.replication_factor`, whatever `common.ring` has.
    fn replication_factors(&mut self) {
        for key in ["ingester.lifecycler.ring.replication_factor", "index_gateway.ring.replication_factor"] {
            let Some(common) = self.get("common.replication_factor") else { continue };
            let (value, line) = (common.value.clone(), common.line());
            let origin = match common.origin {
                Origin::Default => Origin::Default,
                _ => Origin::Derived { from: "common.replication_factor".into(), line },
            };
            self.set(key, value, origin);
        }
    }

    fn tokens_files(&mut self) {
        const FILES: [(&str, &str); 4] = [
            ("ingester.lifecycler.tokens_file_path", "ingester.tokens"),
            ("compactor.compactor_ring.tokens_file_path", "compactor.tokens"),
            ("query_scheduler.scheduler_ring.tokens_file_path", "scheduler.tokens"),
            ("index_gateway.ring.tokens_file_path", "indexgateway.tokens"),
        ];
        let known = |key: &str| self.get(key).map(|known| (known.value.clone(), known.line()));
        let (Some((Value::Bool(true), line)), Some((prefix, _))) =
            (known("common.persist_tokens"), known("common.path_prefix"))
        else {
            return;
        };
        for (key, file) in FILES {
            let value =
                prefix.as_text().map_or(Value::Unknown, |prefix| Value::Text(format!("{prefix}/{file}")));
            self.set(key, value, Origin::Derived { from: "common.persist_tokens".into(), line });
        }
    }

    /// What the chart sets on command lines if the ingesters are in zones.
    fn flags_of_pods(&mut self) {
        let Some(topology) = self.file.topology.as_ref().filter(|topology| topology.has_zones) else {
            return;
        };
        let is_aware =
            topology.updates.migration.is_none_or(|migration| migration.pushes && migration.queries);
        let line =
            helm::scalar(self.file.values(), "ingester.zoneAwareReplication.enabled").map(|node| node.line);
        let flags = [
            // That of distributors and queriers, which look for replicas.
            ("ring.zone_awareness_enabled", Value::Bool(is_aware)),
            ("availability_zone", Value::Text("zone-a, zone-b, zone-c".into())),
            ("unregister_on_shutdown", Value::Bool(false)),
            ("tokens_file_path", Value::Text("/var/loki/ring-tokens".into())),
        ];
        for (name, value) in flags {
            let key = format!("ingester.lifecycler.{name}");
            let origin = Origin::Derived { from: "ingester.zoneAwareReplication.enabled".into(), line };
            if let Some(known) = self.values.iter_mut().find(|known| known.key == key) {
                (known.value, known.origin) = (value, origin);
            }
        }
    }
}

/// What `common.ring` sets for every ring that has it and no setting of its own.
fn is_shared(field: &str) -> bool {
    !matches!(field, "replication_factor" | "num_tokens" | "tokens_file_path")
}

/// The rings in use, as far as known.
pub(super) fn rings_in_use<'a>(value: impl Fn(&str) -> &'a Value) -> Vec<&'static RingPlace> {
    let is_used =
        |ring: &&RingPlace| ring.switch.is_none_or(|switch| value(switch.key).to_string() == switch.on);
    RINGS.iter().filter(is_used).collect()
}
