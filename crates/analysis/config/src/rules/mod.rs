//! The configuration rules. Each checks the values that Loki would use, and reports what is wrong, why, and
//! how to fix it.
//!
//! `rules.json` holds the messages of all rules, and defines the rules that only compare values. The
//! [`table`] module reads it; the other modules here implement the remaining rules. A rule that would have to
//! guess reports nothing, and no rule reports a default value just because it is written out.

mod addresses;
mod chart;
pub(super) mod chart_doubts;
pub(super) mod cluster;
pub(super) mod health;
mod heartbeat;
mod ignored;
mod join;
mod key_names;
mod keys;
pub(super) mod misplaced;
mod modes;
pub(super) mod peers;
mod removals;
mod replication_factor;
pub(super) mod requirements;
mod schema;
pub(super) mod stopping;
mod stores;
mod table;
pub(super) mod text;
mod validate;
pub(super) mod variables;
mod versions;
mod zones;

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;

use ringside_engine::base::sort;
use ringside_engine::dskit::settings::{self, RINGS, RingSection};
use ringside_finding::Verdict;
use ringside_finding::templates::TemplateArgs;
pub use table::build_finding;
pub(super) use table::{ConfigRule, RULES, basis};

use super::edit::diff::Fix;
use super::edit::{Edit, YamlEditor};
use super::facts::effective::{InvalidValue, rings_in_use};
use super::source::file::ConfigFile;
use super::value::ConfigValue;
use super::{ConfigFinding, ConfigFlavour, EffectiveValue, FACTOR_KEY, Topology};

/// The maximum number of keys that are checked per section. Real sections have fewer than a hundred.
const MAX_KEYS_PER_SECTION: usize = 500;
pub(super) const JOIN_MEMBERS_KEY: &str = "memberlist.join_members";

/// The input to every rule: the effective values, and the file that they come from.
pub(super) struct RuleContext<'a> {
    pub(super) values: BTreeMap<&'a str, &'a EffectiveValue>,
    pub(super) file: &'a ConfigFile<'a>,
    pub(super) invalid_values: Vec<InvalidValue>,
}

/// Runs all rules. The findings are sorted by severity, most severe first, then sure before guessed, then by line.
pub(super) fn check_all(context: &RuleContext<'_>) -> Vec<ConfigFinding> {
    type Check = fn(&RuleContext<'_>, &mut Vec<ConfigFinding>);
    // Whether Loki can read the file at all.
    const SYNTAX_RULES: [Check; 7] = [
        keys::check,
        ignored::check,
        misplaced::check,
        versions::check,
        removals::check,
        schema::check,
        requirements::check,
    ];
    const VALUE_RULES: [Check; 10] = [
        validate::check_all,
        chart::check,
        replication_factor::check,
        zones::check,
        join::check_members,
        table::check,
        addresses::check,
        heartbeat::check,
        stores::check,
        modes::check,
    ];
    // The rules for related products such as Mimir and Tempo. They apply to anything that uses dskit's
    // memberlist.
    const SIBLING_RULES: [Check; 3] = [join::check_members, addresses::check_memberlist, table::check];
    let rules: [&[Check]; 2] = match context.file.flavour {
        ConfigFlavour::Sibling(_) => [&[], &SIBLING_RULES],
        _ if context.file.is_dump() => [&[], &VALUE_RULES],
        _ => [&SYNTAX_RULES, &VALUE_RULES],
    };
    let mut findings = Vec::new();
    text::check(context, &mut findings);
    for rule in rules.into_iter().flatten() {
        rule(context, &mut findings);
    }
    // Within a severity, values that Helm rejects come first, because nothing is deployed until they are
    // fixed.
    sort::by_key(&mut findings, |finding| {
        let is_rendered = finding.source != validate::VALIDATE_YAML_URL;
        (Verdict::from(finding.severity), basis(finding, context.file.flavour), is_rendered, finding.line)
    });
    findings
}

impl ConfigFinding {
    fn with_fix(self, fix: Option<Fix>) -> Self {
        Self { fix, ..self }
    }
}

impl<'a> RuleContext<'a> {
    fn value(&self, key: &str) -> &'a ConfigValue {
        self.values.get(key).map_or(&ConfigValue::Unknown, |effective| &effective.value)
    }

    fn is_true(&self, key: &str) -> bool {
        self.value(key).as_bool() == Some(true)
    }

    fn int(&self, key: &str) -> Option<i64> {
        self.value(key).as_int()
    }

    fn duration(&self, key: &str) -> Option<Duration> {
        self.value(key).as_duration()
    }

    fn text(&self, key: &str) -> Option<&'a str> {
        self.value(key).as_text()
    }

    fn list(&self, key: &str) -> Option<&'a [String]> {
        self.value(key).as_list()
    }

    /// Returns the line that determines the value of `key`, which is a key of Loki's configuration or a path
    /// in the file.
    fn line_of(&self, key: &str) -> Option<usize> {
        match self.values.get(key) {
            Some(effective) => effective.line(),
            None => self.file.entry_at(key).map(|entry| entry.line),
        }
    }

    /// Returns `preferred` if a line in the text determines its value, and `fallback` otherwise.
    fn key_with_line<'k>(&self, preferred: &'k str, fallback: &'k str) -> &'k str {
        if self.line_of(preferred).is_some() { preferred } else { fallback }
    }

    /// Whether the text sets `key`, which is a key of Loki's configuration or a path in the text.
    fn is_explicit(&self, key: &str) -> bool {
        match self.values.get(key) {
            Some(effective) => effective.is_explicit(),
            None => self.file.entry_at(key).is_some(),
        }
    }

    fn topology(&self) -> Option<&'a Topology> {
        self.file.topology.as_ref()
    }

    fn ingester_count(&self) -> Option<usize> {
        self.topology()?.ingesters
    }

    fn is_helm(&self) -> bool {
        self.file.flavour == ConfigFlavour::Helm
    }

    /// The ingesters' replication factor.
    fn replication_factor(&self) -> Option<usize> {
        usize::try_from(self.int(FACTOR_KEY)?).ok()
    }

    fn kv_store(&self, ring: &RingSection) -> Option<&'a str> {
        self.text(&ring.key_path("kvstore.store"))
    }

    /// Returns the rings that the configuration is known to enable.
    fn enabled_rings(&self) -> Vec<&'static RingSection> {
        rings_in_use(|key| self.value(key))
    }

    /// Whether the ingesters' ring is stored in memberlist.
    fn uses_memberlist(&self) -> bool {
        self.kv_store(&RINGS[0]) == Some("memberlist")
    }

    /// Whether the cluster seems to span several machines: it may have several ingesters, and it is deployed
    /// with Helm or joins an address other than loopback.
    fn is_multi_host(&self) -> bool {
        let members = self.list(JOIN_MEMBERS_KEY).unwrap_or_default();
        self.ingester_count().is_none_or(|count| count > 1)
            && (self.is_helm() || members.iter().any(|member| !MemberAddress::parse(member).is_loopback()))
    }

    fn editor(&self) -> YamlEditor<'a> {
        YamlEditor { text: self.file.text, tree: &self.file.tree }
    }

    /// Returns an edit that sets a key of Loki's configuration or one of the chart's own values. The special
    /// keys `ingesters` and `factor` set the number of ingesters and their replication factor.
    fn edit_to_set(&self, key: &str, value: &str) -> Option<Edit> {
        let path = match settings::find(key) {
            Some(_) => self.file.path_for_key(key),
            None if key == "factor" && self.is_explicit(FACTOR_KEY) => self.file.path_for_key(FACTOR_KEY),
            None if key == "factor" => self.file.path_for_key("common.replication_factor"),
            None if key == "ingesters" => self.topology()?.ingesters_key.to_owned(),
            None => key.to_owned(),
        };
        self.editor().set(self.file.root, &path.split('.').collect::<Vec<_>>(), value)
    }

    /// Returns an edit that removes a key of Loki's configuration or one of the chart's own values.
    fn edit_to_delete(&self, key: &str) -> Option<Edit> {
        let is_loki_key = settings::find(key).is_some();
        let entry = if is_loki_key { self.file.explicit_entry(key) } else { self.file.entry_at(key) };
        self.editor().delete_entry(entry?)
    }

    /// Combines edits into a fix. `None` if any edit is `None`.
    fn build_fix(&self, edits: impl IntoIterator<Item = Option<Edit>>) -> Option<Fix> {
        let edits = edits.into_iter().collect::<Option<Vec<_>>>()?;
        Fix::new(self.file.text, edits, "")
    }

    /// Builds a fix for a line with an unknown key, whose name may then appear in the diff.
    fn fix_unknown_key(&self, edit: Option<Edit>, key: &str) -> Option<Fix> {
        Fix::new(self.file.text, vec![edit?], key)
    }

    /// Builds a fix that sets one key.
    fn fix_value(&self, key: &str, value: &str) -> Option<Fix> {
        self.build_fix([self.edit_to_set(key, value)])
    }
}

/// An item of `join_members`, split into parts.
pub(crate) struct MemberAddress<'a> {
    raw: &'a str,
    /// The DNS lookup prefix before `+`, such as `dnssrv`.
    lookup: Option<&'a str>,
    pub(crate) host: &'a str,
    port: Option<&'a str>,
}

impl<'a> MemberAddress<'a> {
    pub(crate) fn parse(raw: &'a str) -> Self {
        let (lookup, rest) = raw.split_once('+').map_or((None, raw), |(lookup, rest)| (Some(lookup), rest));
        let (host, port) = match rest.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
            Some((host, after)) => (host, after.strip_prefix(':')),
            None if rest.matches(':').count() > 1 => (rest, None),
            None => rest.split_once(':').map_or((rest, None), |(host, port)| (host, Some(port))),
        };
        Self { raw, lookup, host, port }
    }

    fn ip_addr(&self) -> Option<IpAddr> {
        self.host.parse().ok()
    }

    fn is_loopback(&self) -> bool {
        self.host.eq_ignore_ascii_case("localhost")
            || self.ip_addr().is_some_and(|address| address.is_loopback())
    }
}

/// Formats a text as a one-line YAML scalar, with quotes only if they are needed.
fn yaml_scalar(text: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-._+:/".contains(c);
    let starts_with_letter = text.starts_with(|c: char| c.is_ascii_alphabetic());
    if starts_with_letter && text.chars().all(is_plain) && !text.ends_with(':') {
        text.into()
    } else {
        format!("{text:?}")
    }
}
