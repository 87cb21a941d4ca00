//! The one written form of a cluster: the same names and values in links, in `--set` and in a tab's storage. It has
//! numbers, our own words and a rule's ID, and so never any of the reader's text.

use ringside_engine::base::query;
use ringside_engine::base::text::format_list;
use ringside_engine::sim::{Lifetime, StoreKind};

use super::fact::distinct;
use super::stored::{self, Source};
use super::tuning::Tuning;
use super::{
    Chart, ClaimDeletion, ClusterFacts, DisruptionBudget, Fact, FindingWords, InstallMethod, Leftover,
    LeftoverKind, Machines, Minio, Mode, Newer, Reason, Recovery, StoppingFinding, Storage, Update,
};

/// The setting that says how the others are known, such as `zones,volumes:off:on,unread-values`. A name alone is a
/// default. With a colon it is unknown, and its candidates follow.
pub const SOURCES: &str = "facts";
/// A short way to write for some pairs of lifetimes.
pub(super) const UNMOUNTED: &str = "unmounted";
/// They refine `volumes` and `storage`, so they are read after those.
const LIFETIMES: [&str; 2] = ["wal_lifetime", "chunk_lifetime"];
pub const UNREAD_VALUES: &str = "unread-values";
const LEFTOVERS: [(LeftoverKind, &str); 3] = [
    (LeftoverKind::Values, UNREAD_VALUES),
    (LeftoverKind::Base, "unread-values:base"),
    (LeftoverKind::Ring, "unread-values:ring"),
];
const STOPPED_BY: &str = "stopped-by:";
const MAX_SOURCES: usize = 64;
const MAX_CANDIDATES: usize = 6;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{name} can't be {value:?}: it takes {allowed}")]
pub struct SettingError {
    pub name: &'static str,
    pub value: String,
    pub allowed: String,
}

/// A type whose values are written as words.
pub trait Named: Copy + PartialEq + 'static {
    const NAMED: &[(Self, &str)];

    fn name(self) -> &'static str {
        Self::NAMED.iter().find(|(value, _)| *value == self).map_or("", |(_, name)| name)
    }

    fn named(name: &str) -> Option<Self> {
        Self::NAMED.iter().find(|(_, other)| *other == name).map(|(value, _)| *value)
    }
}

macro_rules! names {
    ($($type:ty { $($value:expr => $name:literal),* $(,)? })*) => {
        $(impl Named for $type {
            const NAMED: &[(Self, &str)] = &[$(($value, $name)),*];
        })*
    };
}

names! {
    bool { true => "on", false => "off", true => "true", false => "false" }
    Mode { Self::Distributed => "distributed", Self::SimpleScalable => "simple-scalable", Self::SingleBinary => "single-binary" }
    Chart { Self::Grafana => "grafana", Self::Community => "community", Self::OlderCommunity => "older-community", Self::Retired => "retired" }
    InstallMethod { Self::Helm => "helm", Self::Manifests => "manifests", Self::Compose => "compose", Self::Process => "process" }
    Recovery { Self::InPlace => "in-place", Self::Deployment => "deployment", Self::RollingDeployment => "rolling-deployment", Self::AfterCrash => "after-crash", Self::ByHand => "by-hand" }
    Machines { Self::One => "one", Self::Either => "either", Self::Separate => "separate" }
    Newer { Self::Nothing => "nothing", Self::Chart => "chart", Self::Loki => "loki" }
    DisruptionBudget { Self::Loose => "none", Self::OneAtATime => "one", Self::Blocks => "zero" }
    Storage { Self::ObjectStore => "object-store", Self::Filesystem => "filesystem", Self::OwnVolume => "own-volume", Self::EmptyDir => "empty-dir" }
    Lifetime { Self::Process => "process", Self::Container => "container", Self::Pod => "pod", Self::Node => "node", Self::Claim => "claim" }
    Minio { Self::Off => "off", Self::OnClaims => "volume", Self::Ephemeral => "empty-dir" }
    Update { Self::Rolling => "one-in-each-zone", Self::Operator => "zone-after-zone", Self::OneAtATime => "one-at-a-time" }
    StoreKind { Self::Memberlist => "memberlist", Self::Consul => "consul", Self::Etcd => "etcd", Self::Inmemory => "inmemory" }
    ClaimDeletion {
        Self { when_deleted: false, when_scaled: false } => "kept",
        Self { when_deleted: true, when_scaled: false } => "deleted-with-set",
        Self { when_deleted: false, when_scaled: true } => "deleted-when-scaled",
        Self { when_deleted: true, when_scaled: true } => "deleted",
    }
}

trait Written: Clone + PartialEq {
    fn write(self) -> String;

    /// The error says what is allowed.
    fn parse(text: &str) -> Result<Self, String>;
}

impl<T: Named> Written for T {
    fn write(self) -> String {
        self.name().to_owned()
    }

    fn parse(text: &str) -> Result<Self, String> {
        Self::named(text)
            .ok_or_else(|| format_list(&Vec::from_iter(Self::NAMED.iter().map(|(_, name)| name))))
    }
}

impl Written for usize {
    fn write(self) -> String {
        self.to_string()
    }

    fn parse(text: &str) -> Result<Self, String> {
        text.parse::<u32>().map(|number| number as Self).map_err(|_| "a whole number".to_owned())
    }
}

/// A fact of any type.
trait Field {
    fn write(&self) -> Fact<String>;
    fn parse(&mut self, texts: Fact<&str>) -> Result<(), String>;
    fn assume(&mut self, index: usize);
    fn state_only_candidate(&mut self);
}

impl<T: Written> Field for Fact<T> {
    fn assume(&mut self, index: usize) {
        if let Self::Unknown(_, candidates) = self
            && let Some(leading) = candidates.get_mut(..=index)
        {
            leading.rotate_right(1);
        }
    }

    fn state_only_candidate(&mut self) {
        if let Self::Unknown(Reason::Chart | Reason::NotInFiles | Reason::Key(_), candidates) = self
            && let [value] = &candidates[..]
        {
            *self = Self::Stated(value.clone(), None);
        }
    }

    fn write(&self) -> Fact<String> {
        self.map(&T::write)
    }

    fn parse(&mut self, texts: Fact<&str>) -> Result<(), String> {
        *self = match texts {
            Fact::Stated(text, line) => Self::Stated(T::parse(text)?, line),
            Fact::Default(text) => Self::Default(T::parse(text)?),
            Fact::Unknown(reason, texts) => {
                Self::Unknown(reason, texts.into_iter().map(T::parse).collect::<Result<_, _>>()?)
            }
        };
        Ok(())
    }
}

/// Declares each stored setting once, so that whatever treats all of them can't forget one. A name without a field is a
/// spelling of the folders' lifetimes.
macro_rules! settings {
    ($($name:literal $(=> $($field:ident).+ $([$index:literal])?)?,)*) => {
        impl ClusterFacts {
            /// In the order in which unknown ones are asked for.
            pub const NAMES: &[&str] = &[$($name),*];

            fn field(&self, name: &str) -> Option<&dyn Field> {
                $($(if name == $name {
                    return Some(&self.$($field).+$([$index])?);
                })?)*
                None
            }

            fn field_mut(&mut self, name: &str) -> Option<&mut dyn Field> {
                $($(if name == $name {
                    return Some(&mut self.$($field).+$([$index])?);
                })?)*
                None
            }

            /// Allows for `other` as well. Where the two differ, `reason` is why the fact is unknown.
            pub fn widen(&mut self, other: &Self, reason: &Reason) {
                self.files.widen(&other.files);
                self.tuning.widen(&other.tuning);
                self.add_leftovers(other.unread.clone());
                self.durability.wal_lifetime.widen(&other.durability.wal_lifetime, reason);
                self.durability.chunk_folder.widen(&other.durability.chunk_folder, reason);
                $($(self.$($field).+$([$index])?.widen(&other.$($field).+$([$index])?, reason);)?)*
            }

            /// Records something that wasn't used. If it `is_on_top` of what was, it may also replace what that states.
            pub fn add_unread(&mut self, name: String, is_on_top: bool) {
                self.unread.push(Leftover::Input(name));
                self.durability.wal_lifetime.doubt(is_on_top);
                self.durability.chunk_folder.doubt(is_on_top);
                $($(self.$($field).+$([$index])?.doubt(is_on_top);)?)*
            }
        }
    };
}

settings! {
    "ingesters" => ingesters,
    "zones" => zones,
    "replication_factor" => replication_factor,
    "heartbeat_timeout" => heartbeat_timeout_secs,
    "volumes",
    "storage",
    "flush_on_shutdown" => durability.flush_on_shutdown,
    "mode" => mode,
    "stream_limit" => stream_limit,
    "unready_pods" => lists_unready_pods,
    "how" => update,
    "chart" => chart,
    "platform" => platform,
    "newer" => newer,
    "zone_awareness" => zone_awareness,
    "zone_percent" => zone_percent,
    "manual_updates" => is_manual,
    "unregister_on_shutdown" => unregisters,
    "wal" => durability.has_wal,
    "grace_period" => durability.grace_secs,
    "wal_lifetime",
    "chunk_lifetime",
    "index_lifetime" => durability.index_lifetime,
    "pinned" => is_pinned,
    "machines" => machines,
    "minio" => minio,
    "claims" => claim_deletion,
    "disruption_budget" => disruption_budget,
    "recovery" => recovery,
    "ring_store" => ring_store,
    "heartbeat_period" => heartbeat_period_secs,
    "max_chunk_age" => max_chunk_age_secs,
    "chunk_idle_period" => chunk_idle_secs,
    "readiness_delay" => readiness_delay_secs,
    "liveness_limit" => liveness_limit_secs,
    "flush_time" => flush_secs,
    "wal_replay" => replay_secs,
    "read" => other_pods[0],
    "backend" => other_pods[1],
    "distributor" => other_pods[2],
    "querier" => other_pods[3],
    "query_frontend" => other_pods[4],
    "query_scheduler" => other_pods[5],
    "index_gateway" => other_pods[6],
    "compactor" => other_pods[7],
    "ruler" => other_pods[8],
    "gateway" => gateway_pods,
}

impl ClusterFacts {
    /// All that the written form can have.
    pub fn written_names() -> impl Iterator<Item = &'static str> {
        Self::NAMES.iter().copied().chain(Tuning::names()).chain([UNMOUNTED, SOURCES])
    }

    pub fn is_setting(name: &str) -> bool {
        Self::written_names().any(|other| other == name)
    }

    /// Whether leaving a setting out means the same as this value.
    pub fn is_implied(name: &str, value: &str) -> bool {
        is_left_open(value) || Self::BLANK.get(name).candidates() == [value]
    }

    pub fn get(&self, name: &str) -> Fact<String> {
        match name {
            "volumes" => self.durability.has_volumes().write(),
            "storage" => self.durability.storage().write(),
            "wal_lifetime" => self.wal_lifetime().write(),
            "chunk_lifetime" => self.chunk_lifetime().write(),
            _ => self.field(name).map_or(Fact::ABSENT, Field::write),
        }
    }

    /// Gives `edit` the setting, unless there is none of that name.
    fn edit(&mut self, name: &str, edit: &mut dyn FnMut(&mut dyn Field)) {
        fn changed<T: Written>(fact: &Fact<T>, edit: &mut dyn FnMut(&mut dyn Field)) -> Option<Fact<T>> {
            let mut edited = fact.clone();
            edit(&mut edited);
            (edited != *fact).then_some(edited)
        }

        match name {
            "volumes" if let Some(volumes) = changed(&self.durability.has_volumes(), edit) => {
                self.set_volumes(&volumes);
            }
            "storage" if let Some(storage) = changed(&self.durability.storage(), edit) => {
                self.set_storage(&storage);
            }
            "wal_lifetime" if let Some(given) = changed(&Fact::ABSENT, edit).and_then(|it| it.assumed()) => {
                self.refine_wal_lifetime(given);
            }
            "chunk_lifetime"
                if let Some(given) = changed(&Fact::ABSENT, edit).and_then(|it| it.assumed()) =>
            {
                self.refine_chunk_lifetime(given);
            }
            _ => self.field_mut(name).into_iter().for_each(edit),
        }
    }

    /// The error says what is allowed.
    fn try_put(&mut self, name: &str, fact: Fact<&str>) -> Result<(), String> {
        let mut result = Ok(());
        self.edit(name, &mut |field| result = field.parse(fact.clone()));
        result
    }

    /// It ignores what isn't a value of that setting.
    pub fn put(&mut self, name: &str, fact: Fact<&str>) {
        let _ = self.try_put(name, fact);
    }

    /// The same cluster with another value of a setting. One that is unknown stays so, and only assumes that value.
    pub fn with(&self, name: &str, value: &str) -> Self {
        let earlier = self.get(name);
        let fact = match &earlier {
            _ if is_left_open(value) => Fact::ABSENT,
            Fact::Unknown(reason, others) if !others.is_empty() || *reason != Reason::NotInFiles => {
                let others = others.iter().map(String::as_str);
                Fact::Unknown(reason.clone(), distinct([value].into_iter().chain(others)))
            }
            _ => Fact::Stated(value, None),
        };

        let mut cluster = self.clone();
        cluster.put(name, fact);
        cluster.tuning.put(name, value);
        cluster
    }

    /// Makes a run take this candidate of an unknown setting.
    pub fn assume(&mut self, name: &str, index: usize) {
        self.edit(name, &mut |field| field.assume(index));
    }

    /// Equal candidates leave nothing open.
    pub fn state_only_candidates(&mut self) {
        for name in Self::NAMES {
            self.edit(name, &mut |field| field.state_only_candidate());
        }
    }

    /// The reader has stated this setting, or dismissed the unread values.
    pub fn settle(&mut self, name: &str) {
        if let Some(value) = self.get(name).assumed() {
            self.put(name, Fact::Stated(&value, None));
        }
        // No form has a field for these, so they go when what they belong to is edited.
        match name {
            "how" => self.is_manual = Self::BLANK.is_manual,
            "chart" | "mode" => {
                self.claim_deletion = Fact::ABSENT;
                self.disruption_budget = Fact::ABSENT;
            }
            "volumes" | "flush_on_shutdown" => self.durability.has_wal = Self::BLANK.durability.has_wal,
            "storage" => self.minio = Self::BLANK.minio,
            UNREAD_VALUES => self.unread.clear(),
            _ => {}
        }
    }

    /// The settings that aren't implied, and then their sources.
    pub fn write(&self) -> Vec<(&'static str, String)> {
        let unmounted = self.as_unmounted();
        let mut settings = Vec::new();
        let mut sources = Vec::new();
        for &name in Self::NAMES {
            let given =
                |lifetime: Option<Lifetime>| lifetime.map_or(Fact::ABSENT, |it| Fact::Stated(it, None));
            let fact = match name {
                "wal_lifetime" | "chunk_lifetime" if unmounted.is_some() => continue,
                "wal_lifetime" => given(self.given_wal_lifetime()).write(),
                "chunk_lifetime" => given(self.given_chunk_lifetime()).write(),
                "storage" => self.written_storage().write(),
                _ => self.get(name),
            };
            let value = fact.assumed().unwrap_or_default();
            let is_implied = Self::is_implied(name, &value);
            match fact {
                Fact::Default(_) if !is_implied => sources.push(name.to_owned()),
                // One item covers all that unread values may change.
                Fact::Unknown(Reason::UnreadValues, _) => {}
                Fact::Unknown(_, ref candidates) if fact != Fact::ABSENT => {
                    sources.push(format!("{name}:{}", candidates.join(":")));
                }
                _ => {}
            }
            match (name, self.unregisters.assumed()) {
                _ if is_implied => {}
                // The questions take no other words for it.
                ("unregister_on_shutdown", Some(is_on)) => settings.push((name, is_on.to_string())),
                _ => settings.push((name, value)),
            }
        }
        settings.extend(unmounted.map(|value| (UNMOUNTED, value.to_owned())));
        settings.extend(self.tuning.write());
        let leftover = LEFTOVERS.iter().find(|(kind, _)| Some(*kind) == self.main_leftover());
        sources.extend(leftover.map(|(_, item)| (*item).to_owned()));
        sources.extend(self.stopped_by.as_ref().map(|finding| format!("{STOPPED_BY}{}", finding.rule)));

        if !sources.is_empty() {
            settings.push((SOURCES, sources.join(",")));
        }
        settings
    }

    /// `lookup` gives the value of a setting, or an empty text.
    pub fn read<'a>(lookup: &dyn Fn(&str) -> &'a str) -> Result<Self, SettingError> {
        let mut cluster = Self::BLANK;
        let read_setting = |cluster: &mut Self, name| match lookup(name) {
            value if is_left_open(value) => Ok(()),
            value => cluster
                .try_put(name, Fact::Stated(value, None))
                .map_err(|allowed| invalid(name, value, allowed)),
        };

        // The platform says what `volumes` and `storage` stand for.
        read_setting(&mut cluster, "platform")?;
        for name in Self::NAMES.iter().filter(|name| !LIFETIMES.contains(name)) {
            read_setting(&mut cluster, name)?;
        }
        cluster.tuning =
            Tuning::read(lookup).map_err(|(name, allowed)| invalid(name, lookup(name), allowed.into()))?;

        for (index, item) in lookup(SOURCES).split(',').filter(|item| !item.is_empty()).enumerate() {
            if index >= MAX_SOURCES || cluster.read_source(item, lookup).is_none() {
                return Err(invalid(
                    SOURCES,
                    item,
                    "the names of a cluster’s settings, as in a shared link".into(),
                ));
            }
        }

        let unmounted = lookup(UNMOUNTED);
        if !Self::is_implied(UNMOUNTED, unmounted) && cluster.read_unmounted(unmounted).is_none() {
            return Err(invalid(UNMOUNTED, unmounted, "nothing, wal and chunks".into()));
        }
        for name in LIFETIMES {
            read_setting(&mut cluster, name)?;
        }
        Ok(cluster)
    }

    fn read_source<'a>(&mut self, item: &str, lookup: &dyn Fn(&str) -> &'a str) -> Option<()> {
        let item = match stored::update_source(item) {
            Source::Item(item) => item,
            Source::Setting(name, _) if !lookup(name).is_empty() => return Some(()),
            Source::Setting(name, value) => return self.try_put(name, Fact::Stated(value, None)).ok(),
        };
        match item {
            _ if let Some((kind, _)) = LEFTOVERS.into_iter().find(|(_, name)| *name == item) => {
                self.unread.push(kind.into());
            }
            _ if item
                .split(':')
                .next()
                .is_some_and(|name| name == UNMOUNTED || LIFETIMES.contains(&name)) => {}
            _ if let Some(rule) = item.strip_prefix(STOPPED_BY) => self.stopped_by = Some(stopped_by(rule)?),
            _ => {
                let (name, candidates) = item.split_once(':').unwrap_or((item, ""));
                let value = self.get(Self::NAMES.iter().find(|known| **known == name)?).assumed();
                let others = candidates.split(':').filter(|other| !other.is_empty()).take(MAX_CANDIDATES);
                let fact = match value.as_deref() {
                    Some(value) if name == item => Fact::Default(value),
                    None if name == item => return Some(()),
                    value => Fact::Unknown(
                        Reason::Key(name.replace('_', " ")),
                        distinct(value.into_iter().chain(others)),
                    ),
                };
                self.try_put(name, fact).ok()?;
            }
        }
        Some(())
    }
}

fn is_left_open(value: &str) -> bool {
    matches!(value, "" | "unknown" | "default")
}

fn invalid(name: &'static str, value: &str, allowed: String) -> SettingError {
    SettingError { name, value: value.chars().take(40).collect(), allowed }
}

/// A finding's own words can quote the reader's files, so a link only has its rule.
fn stopped_by(rule: &str) -> Option<StoppingFinding> {
    let is_id = (1..40).contains(&rule.len())
        && rule.chars().all(|c| c.is_ascii_uppercase() || c.is_ascii_digit() || c == '-');
    let words = FindingWords {
        what: "Loki doesn’t work with these settings.".to_owned(),
        explanation: format!(
            "They break the rule {rule}. Give the files to My cluster or to ringside config, which say what to change."
        ),
    };
    is_id.then(|| StoppingFinding { rule: rule.to_owned(), words })
}

impl From<ClusterFacts> for String {
    fn from(cluster: ClusterFacts) -> Self {
        query::encode(cluster.write().iter().map(|(name, value)| (*name, &**value)))
    }
}

/// Ignores the parameters that aren't settings of a cluster.
impl TryFrom<String> for ClusterFacts {
    type Error = SettingError;

    fn try_from(text: String) -> Result<Self, SettingError> {
        let pairs: Vec<_> = query::decode(&text).collect();
        Self::read(&|name| {
            pairs.iter().rfind(|(key, _)| *key == name).and_then(|(_, value)| value.as_deref()).unwrap_or("")
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shape::ClusterShape;

    fn rewrite(text: &str) -> String {
        ClusterFacts::try_from(text.to_owned()).unwrap().into()
    }

    #[test]
    fn values_and_their_sources_survive_being_written_and_read() {
        let text =
            rewrite("ingesters=3&volumes=off&wal=off&read=2&facts=ingesters,volumes:on:off,unread-values");

        assert_eq!(text, rewrite(&text));
        assert_eq!(
            ClusterFacts::try_from(text).unwrap().durability.has_volumes().candidates(),
            [false, true]
        );
    }

    #[test]
    fn of_two_spellings_that_conflict_the_shorter_lifetime_counts() {
        use Lifetime::{Claim, Container, Pod, Process};

        for (text, wal, chunks) in [
            ("volumes=on&chunk_lifetime=pod", Claim, Pod),
            ("volumes=on&wal_lifetime=process", Process, Claim),
            ("volumes=on&unmounted=chunks&platform=compose", Container, Container),
            ("volumes=off&wal_lifetime=claim&chunk_lifetime=claim", Pod, Pod),
            ("volumes=off&unmounted=wal", Container, Pod),
        ] {
            let text = format!("storage=filesystem&{text}");
            for written in [rewrite(&text), text] {
                let folders = ClusterShape::settle(&ClusterFacts::try_from(written.clone()).unwrap()).folders;
                assert_eq!((folders.wal, folders.chunks), (wal, Some(chunks)), "{written}");
            }
        }
    }

    #[test]
    fn turning_volumes_on_replaces_the_lifetimes_that_went_without() {
        let unmounted = ClusterFacts::try_from("volumes=off&storage=filesystem&unmounted=wal".to_owned());

        assert_eq!(String::from(unmounted.unwrap().with("volumes", "on")), "volumes=on&storage=filesystem");
    }

    #[test]
    fn the_items_of_released_links_become_settings() {
        assert_eq!(
            rewrite("facts=no-wal,grace-period:20,minio,claim-deleted,manual-updates"),
            "manual_updates=on&wal=off&grace_period=20&minio=volume&claims=deleted"
        );
    }

    #[test]
    fn a_link_can_hold_no_other_words() {
        for text in [
            "mode=%3Cb%3E",
            "ingesters=-1",
            "rejoin_interval=secret",
            "other_settings=secret",
            "facts=secret",
            "facts=volumes:maybe",
            "facts=stopped-by:%3Cb%3E",
        ] {
            assert!(ClusterFacts::try_from(text.to_owned()).is_err(), "{text}");
        }
    }
}
