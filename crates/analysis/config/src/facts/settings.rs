//! The facts that follow from Loki's settings alone, whatever starts it.

use ringside_cluster::facts::tuning::{Tunable, Tuned, Tuning};
use ringside_cluster::facts::{ClusterFacts, Fact, Named, Reason};
use ringside_engine::base::go::duration;
use ringside_engine::dskit::settings::RINGS;
use ringside_engine::sim::StoreKind;

use super::effective::{Settings, resolve};
use super::lookup::{Deployer, Reader, parse_count, to_fact, unreadable};
use crate::{ConfigReport, ConfigValue, EffectiveValue, FACTOR_KEY, Topology, ValueOrigin};

pub const STORE_KEY: &str = "ingester.lifecycler.ring.kvstore.store";
pub const ZONE_AWARENESS_KEY: &str = "ingester.lifecycler.ring.zone_awareness_enabled";
pub const HEARTBEAT_TIMEOUT_KEY: &str = "ingester.lifecycler.ring.heartbeat_timeout";
pub const HEARTBEAT_PERIOD_KEY: &str = "ingester.lifecycler.heartbeat_period";
const TOKENS_FILE_KEY: &str = "ingester.lifecycler.tokens_file_path";

impl ConfigReport {
    /// They say nothing about pods or volumes.
    pub fn to_facts(&self) -> ClusterFacts {
        Settings { values: self.effective.clone(), ..Settings::default() }.to_facts()
    }
}

impl Settings {
    fn reason(&self, setting: &EffectiveValue) -> Reason {
        let of_key = |key: &str| Some(self.reasons.iter().find(|(other, _)| other == key)?.1.clone());
        of_key(&setting.key).unwrap_or_else(|| match &setting.origin {
            ValueOrigin::Default => Reason::NotInFiles,
            ValueOrigin::Given { .. } => unreadable(&setting.key),
            ValueOrigin::Derived { from, .. } => of_key(from).unwrap_or_else(|| unreadable(from)),
        })
    }

    fn fact<T: Clone>(&self, key: &str, convert: fn(&ConfigValue) -> Option<T>, candidates: &[T]) -> Fact<T> {
        let Some(setting) = self.get(key) else {
            return Fact::Unknown(Reason::NotInFiles, candidates.to_vec());
        };
        let Some(value) = convert(&setting.value) else {
            return Fact::Unknown(self.reason(setting), candidates.to_vec());
        };

        let is_stated = match &setting.origin {
            ValueOrigin::Given { .. } => true,
            ValueOrigin::Default => false,
            // Any other key only makes a default apply.
            ValueOrigin::Derived { from, .. } => {
                from.starts_with('-') || from.rsplit('.').next() == key.rsplit('.').next()
            }
        };
        if is_stated { Fact::Stated(value, setting.line()) } else { Fact::Default(value) }
    }

    fn to_facts(&self) -> ClusterFacts {
        let secs = |key| self.fact(key, |value| value.as_duration()?.as_secs().try_into().ok(), &[]);
        let switch = |key| self.fact(key, ConfigValue::as_bool, &[true, false]);

        let mut facts = ClusterFacts {
            replication_factor: self.fact(FACTOR_KEY, |value| value.as_int()?.try_into().ok(), &[1, 2, 3]),
            ring_store: self.fact(STORE_KEY, |value| StoreKind::named(value.as_text()?), &[]),
            zone_awareness: switch(ZONE_AWARENESS_KEY),
            heartbeat_timeout_secs: secs(HEARTBEAT_TIMEOUT_KEY),
            heartbeat_period_secs: secs(HEARTBEAT_PERIOD_KEY),
            unregisters: switch("ingester.lifecycler.unregister_on_shutdown"),
            tuning: Tuning::from_fn(&|setting| self.tuned(setting)),
            ..ClusterFacts::BLANK
        };
        facts.durability.has_wal = switch("ingester.wal.enabled");
        facts.durability.flush_on_shutdown = switch("ingester.wal.flush_on_shutdown");
        facts
    }

    fn tuned(&self, setting: Tunable) -> Tuned {
        let own = self.get(setting.row().key);
        let is_known = own.is_some_and(|it| it.value != ConfigValue::Unknown);
        let effective = match self.get(TOKENS_FILE_KEY) {
            Some(file) if setting == Tunable::PersistTokens && (is_known || !file.value.is_empty()) => {
                Some(file)
            }
            _ => own,
        };
        let Some(EffectiveValue { value, origin, .. }) = effective else { return Tuned::Usual };

        match value {
            ConfigValue::Unknown if *origin == ValueOrigin::Default => Tuned::Usual,
            // Whatever a variable in the file's path stands for, there is a file.
            _ if effective != own => Tuned::switch(!value.is_empty()),
            ConfigValue::Bool(is_on) => Tuned::switch(*is_on),
            ConfigValue::Int(count @ 0..) => Tuned::To((*count).try_into().unwrap_or(u32::MAX)),
            ConfigValue::Span(time) => Tuned::time(*time),
            _ => Tuned::Unread,
        }
    }
}

impl Reader<'_> {
    /// Also those that no rule needs, and no report has.
    pub(super) fn setting_facts(self, topology: Option<&Topology>) -> ClusterFacts {
        let parse_secs = |text: &str| duration::parse(text).ok()?.as_secs().try_into().ok();
        let secs = |key, default| to_fact(self.parsed_setting(key, parse_secs, default), &[]);
        let limit = self.parsed_setting("limits_config.max_global_streams_per_user", parse_count, 5_000);
        let settings = resolve(self, topology, &RINGS[..1]);

        let mut facts = ClusterFacts {
            max_chunk_age_secs: secs("ingester.max_chunk_age", 7_200),
            chunk_idle_secs: secs("ingester.chunk_idle_period", 1_800),
            stream_limit: to_fact(limit, &[]),
            ..settings.to_facts()
        };
        self.complete_tuning(&mut facts.tuning, &settings, topology);

        // Loki's default is Consul, but a text without a schema is an excerpt, which has left the store out.
        let is_excerpt = self.deployer == Deployer::Other && !self.is_set("schema_config");
        if is_excerpt && settings.get(STORE_KEY).is_some_and(|store| store.origin == ValueOrigin::Default) {
            facts.ring_store = facts.ring_store.map(&|_| StoreKind::Memberlist);
        }
        facts
    }
}
