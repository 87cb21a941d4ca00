//! The rules. Each checks the values Loki would use, and says what is wrong, why, and how to fix it.
//!
//! `rules.json` has what they say, and the rules that only compare values. [`table`] reads it; the other files here decide the
//! rest. If a rule would have to guess, it stays silent. It never complains about a default just because it is written down.

mod addresses;
mod chart;
mod heartbeat;
mod join;
mod keys;
mod misplaced;
mod modes;
mod replication_factor;
mod stores;
mod table;
mod text;
mod validate;
mod versions;
mod zones;

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;

pub(crate) use table::finding;
#[cfg(test)]
pub(super) use table::names;
pub(super) use table::{Rule, shared};
pub(super) use text::{first_line, only_flags, other_release};

use super::edit::diff::Fix;
use super::edit::{Edit, Editor};
use super::effective::{Mistake, rings_in_use};
use super::source::file::File;
use super::value::Value;
use super::{EffectiveValue, Finding, Flavour, Topology};
use crate::doctor::finding::templates::Words;
use crate::dskit::settings::{self, RINGS, RingPlace};

/// Maximum number of keys checked per section. Real ones have fewer than a hundred.
const MOST_KEYS: usize = 500;

/// What rules can see.
pub(super) struct Config<'a> {
    pub(super) values: BTreeMap<&'a str, &'a EffectiveValue>,
    pub(super) file: &'a File<'a>,
    pub(super) mistakes: Vec<Mistake>,
}

/// All findings, most severe first, then by line.
pub(super) fn find(config: &Config<'_>) -> Vec<Finding> {
    type Rule = fn(&Config<'_>, &mut Vec<Finding>);
    const RULES: [Rule; 14] = [
        text::find,
        keys::find,
        misplaced::find,
        versions::find,
        validate::find,
        chart::find,
        replication_factor::find,
        zones::find,
        join::find,
        table::find,
        addresses::find,
        heartbeat::find,
        stores::find,
        modes::find,
    ];
    // These rules hold for every database that uses dskit's memberlist.
    const SIBLINGS: [Rule; 4] = [text::find, join::listed, addresses::of_memberlist, table::find];
    let rules: &[Rule] = if let Flavour::Sibling(_) = config.file.flavour { &SIBLINGS } else { &RULES };
    let mut findings = Vec::new();
    for rule in rules {
        rule(config, &mut findings);
    }
    // Values that Helm refuses deploy nothing, so these findings come first.
    let is_later = |finding: &Finding| finding.source != validate::VALIDATE;
    findings.sort_by_key(|finding| (std::cmp::Reverse(finding.severity), is_later(finding), finding.line));
    findings
}

impl Finding {
    fn fixed_by(self, fix: Option<Fix>) -> Self {
        Self { fix, ..self }
    }
}

impl<'a> Config<'a> {
    fn value(&self, key: &str) -> &'a Value {
        self.values.get(key).map_or(&Value::Unknown, |known| &known.value)
    }

    fn is(&self, key: &str) -> bool {
        self.value(key).as_bool() == Some(true)
    }

    fn int(&self, key: &str) -> Option<i64> {
        self.value(key).as_int()
    }

    fn span(&self, key: &str) -> Option<Duration> {
        self.value(key).as_span()
    }

    fn text(&self, key: &str) -> Option<&'a str> {
        self.value(key).as_text()
    }

    fn list(&self, key: &str) -> Option<&'a [String]> {
        self.value(key).as_list()
    }

    /// The line that decides about a key of Loki's configuration, or the line of a path in the text.
    fn line(&self, key: &str) -> Option<usize> {
        match self.values.get(key) {
            Some(known) => known.line(),
            None => self.file.at(key).map(|entry| entry.line),
        }
    }

    /// The first of two keys that has a line; the second if none does.
    fn with_line<'k>(&self, first: &'k str, second: &'k str) -> &'k str {
        if self.line(first).is_some() { first } else { second }
    }

    /// Whether such a key is in the text.
    fn is_given(&self, key: &str) -> bool {
        match self.values.get(key) {
            Some(known) => known.is_given(),
            None => self.file.at(key).is_some(),
        }
    }

    fn topology(&self) -> Option<&'a Topology> {
        self.file.topology.as_ref()
    }

    fn ingesters(&self) -> Option<usize> {
        self.topology()?.ingesters
    }

    fn is_helm(&self) -> bool {
        self.file.flavour == Flavour::Helm
    }

    /// The ingesters' replication factor.
    fn replication_factor(&self) -> Option<usize> {
        usize::try_from(self.int("ingester.lifecycler.ring.replication_factor")?).ok()
    }

    /// A ring's store, if known.
    fn store(&self, ring: &RingPlace) -> Option<&'a str> {
        self.text(&ring.key("kvstore.store"))
    }

    /// The rings in use, as far as known.
    fn rings(&self) -> Vec<&'static RingPlace> {
        rings_in_use(|key| self.value(key))
    }

    /// Whether the ingesters' ring is kept by memberlist.
    fn uses_memberlist(&self) -> bool {
        self.store(&RINGS[0]) == Some("memberlist")
    }

    /// Whether there seems to be more than one machine: pods that join others outside this host.
    fn is_spread(&self) -> bool {
        let members = self.list("memberlist.join_members").unwrap_or_default();
        self.ingesters().is_none_or(|count| count > 1)
            && (self.is_helm() || members.iter().any(|member| !Member::of(member).is_loopback()))
    }

    fn editor(&self) -> Editor<'a> {
        Editor { text: self.file.text, tree: &self.file.tree }
    }

    /// Sets a key of Loki's configuration or one of the chart's own values; `ingesters` is the number of those.
    fn set(&self, key: &str, value: &str) -> Option<Edit> {
        let place = match settings::find(key) {
            Some(_) => self.file.place(key),
            None if key == "ingesters" => self.topology()?.ingesters_key.to_owned(),
            None => key.to_owned(),
        };
        self.editor().set(self.file.root, &Vec::from_iter(place.split('.')), value)
    }

    /// Removes such a key.
    fn delete(&self, key: &str) -> Option<Edit> {
        let is_lokis = settings::find(key).is_some();
        self.editor().delete(if is_lokis { self.file.given(key)? } else { self.file.at(key)? })
    }

    /// A fix with all these edits, if all of them are possible.
    fn fix(&self, edits: impl IntoIterator<Item = Option<Edit>>) -> Option<Fix> {
        let edits = edits.into_iter().collect::<Option<Vec<_>>>()?;
        Fix::new(self.file.text, edits)
    }

    /// A fix for a line with a key that isn't known. Its own name may be shown.
    fn fix_line(&self, edit: Option<Edit>, key: &str) -> Option<Fix> {
        Fix::of_key(self.file.text, vec![edit?], key)
    }

    /// Sets the replication factor where it is set now, or in common.
    fn fix_factor(&self, factor: usize) -> Option<Fix> {
        let own = "ingester.lifecycler.ring.replication_factor";
        let key = if self.is_given(own) { own } else { "common.replication_factor" };
        self.fix_by(key, &factor.to_string())
    }

    /// Shorthand for a fix that sets one key of Loki's configuration.
    fn fix_by(&self, key: &str, value: &str) -> Option<Fix> {
        self.fix([self.set(key, value)])
    }
}

/// An item of `join_members`, split into parts.
struct Member<'a> {
    whole: &'a str,
    /// The part before `+`.
    lookup: Option<&'a str>,
    host: &'a str,
    port: Option<&'a str>,
}

impl<'a> Member<'a> {
    fn of(whole: &'a str) -> Self {
        let (lookup, rest) = match whole.split_once('+') {
            Some((lookup, rest)) => (Some(lookup), rest),
            None => (None, whole),
        };
        let (host, port) = match rest.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
            Some((host, after)) => (host, after.strip_prefix(':')),
            None if rest.matches(':').count() > 1 => (rest, None),
            None => rest.split_once(':').map_or((rest, None), |(host, port)| (host, Some(port))),
        };
        Self { whole, lookup, host, port }
    }

    fn address(&self) -> Option<IpAddr> {
        self.host.parse().ok()
    }

    fn is_loopback(&self) -> bool {
        self.host.eq_ignore_ascii_case("localhost")
            || self.address().is_some_and(|address| address.is_loopback())
    }
}

/// A text as YAML on one line.
fn quoted(text: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-._+:/".contains(c);
    let starts = text.starts_with(|c: char| c.is_ascii_alphabetic());
    if starts && text.chars().all(is_plain) && !text.ends_with(':') {
        text.into()
    } else {
        format!("{text:?}")
    }
}
