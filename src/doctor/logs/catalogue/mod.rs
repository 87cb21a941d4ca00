//! The known log messages, from `catalogue.json`, which can be extended without writing Rust.
//! docs/extending.md explains its fields.

pub(super) mod fragment;
pub(super) mod matcher;
pub(super) mod message;
pub(super) mod pattern;
pub(super) mod program;
pub(super) mod recognise;
#[cfg(test)]
mod snapshots;

use std::collections::BTreeMap;
use std::sync::LazyLock;

use matcher::Matcher;
use pattern::{Pattern, PatternError};
use serde::Deserialize;

use crate::base::go::duration;
use crate::doctor::finding::Urgency;

/// The contents of the built-in `catalogue.json`.
pub const CATALOGUE_JSON: &str = include_str!("catalogue.json");

/// The parsed catalogue, with its patterns compiled.
#[derive(Debug, Default)]
pub struct Catalogue {
    /// Entries in the order of the file.
    pub entries: Vec<CatalogueEntry>,
    /// Compiled patterns, each with the index of its entry.
    pub patterns: Vec<(usize, Pattern)>,
    /// Finds candidate lines and the patterns they may match.
    pub matcher: Matcher,
    index_by_id: BTreeMap<String, usize>,
    shared_rules: BTreeMap<String, Vec<RatingRule>>,
    effects: BTreeMap<usize, FailureEffect>,
    roles: BTreeMap<EntryRole, Vec<String>>,
    explained_by_config_rule: BTreeMap<String, Vec<String>>,
    /// For each entry, the index of the entry that it is counted with.
    canonical: Vec<usize>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct CatalogueFile {
    #[serde(rename = "_about")]
    _about: String,
    judges: BTreeMap<String, Vec<RatingRule>>,
    effects: BTreeMap<FailureEffect, Vec<String>>,
    #[serde(default)]
    roles: BTreeMap<EntryRole, Vec<String>>,
    #[serde(default)]
    configs: BTreeMap<String, Vec<String>>,
    entries: Vec<CatalogueEntry>,
}

/// A failure that is a consequence of a problem elsewhere. Entries with an effect are never the cause.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FailureEffect {
    PushesFail,
    QueriesFail,
    /// Nothing is compacted, so retention stops as well.
    NoCompaction,
    NotReady,
    /// A process in the ring or in memberlist cannot be reached.
    NoAnswer,
    /// A ring has no instance for a job.
    NobodyFound,
}

/// A tag that several entries share. The detectors that combine many lines into a cause select entries by
/// role.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum EntryRole {
    /// The condition ends once all ingesters are in one ring.
    UntilJoined,
    /// Reports a name in the join list that has no address.
    Unresolved,
    /// Reports the end of a connection, which is also logged when nothing is wrong.
    NormalEnd,
    /// Logged by a client when its push fails.
    Client,
    /// Names an address that refused a connection.
    RefusedConnection,
    /// Only says that requests fail.
    Request,
    /// Harmless until the next restart or change: token files, leftover ring entries, settings.
    Later,
    /// Logged by a member that was suspected or declared dead, which proves that it was alive.
    Refutes,
    /// Names a member to which a connection is opened.
    Reconnects,
    /// Reports a packet or a connection with another cluster label.
    OtherLabel,
    /// Names a member without a recent heartbeat.
    SeesStale,
    /// Names a member that is removed from a ring for lack of heartbeats.
    Forgets,
    /// Reports a write to the ring that changed nothing.
    Overruled,
    /// Logged by the compactor that is elected.
    TakesOver,
    /// Begins the report of a panic.
    Panic,
    /// Says that the configuration is rejected.
    ConfigRefused,
    /// Says that the gossip port can't be opened.
    PortTaken,
    /// Says that the process received a signal to stop.
    Sigterm,
    /// Begins the replay of the write-ahead log.
    ReplayStarts,
    /// Ends the replay of the write-ahead log.
    ReplayEnds,
}

/// A known log message: how to recognise it, and what it means.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CatalogueEntry {
    /// Short and stable, such as `A01`.
    pub id: String,
    /// Patterns in the notation of [`Pattern`]. One match is enough.
    #[serde(rename = "match")]
    pub patterns: Vec<String>,
    /// The part of a structured line to search.
    #[serde(default, rename = "in")]
    pub part: LinePart,
    /// A structured line must have one of these fields; `name~part` also requires its value to contain
    /// `part`. Distinguishes messages with the same text.
    #[serde(default)]
    pub needs: Vec<String>,
    /// A structured line must have none of these fields.
    #[serde(default)]
    pub lacks: Vec<String>,
    /// The part of Loki that logs the message.
    pub from: String,
    /// The log level, or where else the message appears.
    pub level: String,
    /// What the message means, in a few words.
    pub title: String,
    /// The title for a message that was logged several times; `{}` is the count.
    #[serde(default)]
    pub again: String,
    /// The title for a message about several peers.
    #[serde(default)]
    pub many: String,
    /// Describes when the message is logged.
    pub when: String,
    /// The verdict if no rule matches.
    pub verdict: Rating,
    /// The reason for the verdict, in a sentence.
    pub why: String,
    /// For `wait`: until when, or what to wait for.
    #[serde(default)]
    pub until: String,
    /// Whether the rings' state shows when the wait is over.
    #[serde(default)]
    pub waits_for_rings: bool,
    /// What to check; empty if there is nothing.
    #[serde(default)]
    pub check: String,
    /// Whether the rings' state answers `check`.
    #[serde(default)]
    pub asks_rings: bool,
    /// What to do after the check; empty if there is nothing.
    #[serde(default)]
    pub fix: String,
    /// A sentence on what not to do.
    #[serde(default)]
    pub avoid: Option<String>,
    /// The name of a shared list of rules, which apply after the entry's own.
    #[serde(default)]
    pub judge: Option<String>,
    /// The first matching rule decides.
    #[serde(default)]
    pub rules: Vec<RatingRule>,
    /// The ID of the entry that this one is another wording of. The two are counted together.
    #[serde(default)]
    pub same_as: Option<String>,
    /// Entries that cause this one if they are close in time.
    #[serde(default)]
    pub follows_from: Vec<String>,
    /// Captures or fields that hold the name of the other node. The first one found is used.
    #[serde(default)]
    pub peer: Vec<String>,
    /// Fields that a headline quotes; the first one found is used. `~text` is whatever follows that text in a
    /// plain line, `^` is the line's first word, and `@` describes how each address in the line responded.
    #[serde(default)]
    pub quote: Vec<String>,
    /// Whether the line's error gives the cause. If so, the headline quotes the error, and its meaning
    /// decides what to do first.
    #[serde(default)]
    pub by_error: bool,
    /// The phrase for this message when a headline names it as the reason for something else.
    #[serde(default)]
    pub as_reason: String,
    /// What the message says about the lifecycle of the process that logs it.
    #[serde(default)]
    pub mark: Option<LifecycleMark>,
    /// Order among incidents with the same verdict, highest first; 50 by default.
    #[serde(default = "default_weight")]
    pub weight: u8,
    /// `https` links to discussions and documentation.
    #[serde(default)]
    pub links: Vec<String>,
    /// The Loki versions that use this wording.
    #[serde(default)]
    pub versions: Option<String>,
    /// A built-in scenario that produces the message.
    #[serde(default)]
    pub scenario: Option<String>,
}

const fn default_weight() -> u8 {
    50
}

/// The part of a structured line to search for a pattern. An unstructured line is a single part.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LinePart {
    /// The message, or else an error field.
    #[default]
    Any,
    /// Only the `msg` part of a structured line.
    Msg,
    /// Only `err=` and similar fields.
    Err,
}

/// How an entry or a rule rates the lines that match it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Rating {
    Harmless,
    /// Usually harmless, but something outside the log has to confirm it.
    Look,
    /// Normal for a while, but it has to stop.
    Wait,
    /// Something has to be done.
    Act,
    /// A consequence of another failure. If that failure isn't in the logs, this one needs attention itself.
    Secondary,
}

impl From<Rating> for Urgency {
    fn from(rating: Rating) -> Self {
        match rating {
            Rating::Harmless => Self::Harmless,
            Rating::Look => Self::Look,
            Rating::Wait => Self::Wait,
            // A consequence without its cause needs attention itself.
            Rating::Act | Rating::Secondary => Self::Act,
        }
    }
}

/// What a line says about the lifecycle of the process that logged it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LifecycleMark {
    /// First line of a new process.
    Start,
    /// Only logged during startup.
    Boot,
    /// All modules are running.
    Up,
    /// The process has joined the cluster.
    Joined,
    /// The process starts to shut down.
    Stopping,
    /// The process has stopped cleanly.
    Stopped,
    /// The process exits because of an error.
    Crashed,
    /// The process declared another member dead.
    PeerFailed,
}

/// A verdict with a condition.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RatingRule {
    pub verdict: Rating,
    /// All conditions must hold.
    pub when: RuleCondition,
    /// The reason for the verdict, in a sentence.
    pub why: String,
    /// Replaces the entry's title.
    #[serde(default)]
    pub title: Option<String>,
    /// Replaces the entry's `check`.
    #[serde(default)]
    pub check: Option<String>,
    /// Whether the rings' state answers this rule's `check`.
    #[serde(default)]
    pub asks_rings: bool,
    /// Replaces the entry's `fix` and `avoid`.
    #[serde(default)]
    pub fix: Option<String>,
}

impl RatingRule {
    /// Whether the rule's per-line conditions (`with` and `inner`) hold. The results become the bits of a
    /// group key's `traits`.
    pub(super) fn matches_line<'f>(
        &self,
        value: impl Fn(&str) -> Option<&'f str>,
        has_inner: impl Fn(&str) -> bool,
    ) -> bool {
        let RuleCondition { with, inner: inner_ids, .. } = &self.when;
        let values_match = with.iter().all(|(name, allowed)| {
            let is_match = |value: &str, alternative: &str| match (
                alternative.strip_prefix('~'),
                alternative.strip_prefix('>'),
            ) {
                (Some(part), _) => value.contains(part),
                (_, Some(threshold)) => duration::parse(value).ok() > duration::parse(threshold).ok(),
                _ => alternative.eq_ignore_ascii_case(value),
            };
            value(name)
                .is_some_and(|value| allowed.split('|').any(|alternative| is_match(value, alternative)))
        });
        values_match && (inner_ids.is_empty() || inner_ids.iter().any(|id| has_inner(id)))
    }
}

/// Conditions on a group: lines of one process about one peer, less than 2 minutes apart.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct RuleCondition {
    /// The process logs one of these within `within` seconds after the last line.
    pub followed_by: Vec<String>,
    /// The process logged one of these within `within` seconds before the first line.
    pub preceded_by: Vec<String>,
    /// The process still logs one of these `within` seconds after the first line.
    pub still_seen: Vec<String>,
    /// Seconds for the conditions above.
    pub within: i64,
    /// All lines are within this many seconds after the process started.
    pub at_start: Option<i64>,
    /// All lines are at least this many seconds after the process started.
    pub after_start: Option<i64>,
    /// All lines are within this many seconds after the process started to shut down.
    pub at_stop: Option<i64>,
    /// The process has reached other members, not only itself.
    pub joined: bool,
    /// The process has since received a signal to stop, or its pod has restarted.
    pub ended: bool,
    /// Queries failed in the process.
    pub queries_fail: bool,
    /// The process keeps logging for this many seconds without repeating the message.
    pub quiet_after: Option<i64>,
    /// The process never logs the message again.
    pub not_again: bool,
    /// At least this many seconds from the first line to the last.
    pub lasts: Option<i64>,
    /// At most this many seconds from the first line to the last.
    pub lasts_at_most: Option<i64>,
    /// At least this many lines, and on average this many per `within` seconds.
    pub repeats: Option<u64>,
    /// The process logs the message about at least this many peers.
    pub peers: Option<usize>,
    /// At least this many pods log the message with the same `followed_by`, and all of them match `with` and
    /// `inner`.
    pub pods: Option<usize>,
    /// A process with the peer's name starts within this many seconds after the first line.
    pub peer_back: Option<i64>,
    /// No line has a timestamp, so the message was pasted on its own. Such a message is assumed not to be
    /// from the first minute.
    pub timeless: bool,
    /// A capture or field has this value. `a|b` allows either value, `~a` any value that contains `a`, and
    /// `>5m` any longer duration.
    pub with: BTreeMap<String, String>,
    /// The error in the line is one of these entries.
    pub inner: Vec<String>,
}

/// Why a catalogue is invalid.
#[derive(Debug, thiserror::Error)]
pub enum CatalogueError {
    /// The JSON has the wrong structure.
    #[error("the catalogue's JSON: {0}")]
    Json(#[from] serde_json::Error),
    /// A pattern is invalid.
    #[error("entry {id}: {error}")]
    Pattern { id: String, error: PatternError },
    /// A reference to something unknown, or a duplicate.
    #[error("entry {id}: {what}")]
    Entry { id: String, what: String },
}

impl Catalogue {
    /// Returns the built-in catalogue. Tests ensure that it parses.
    pub fn embedded() -> &'static Self {
        static CATALOGUE: LazyLock<Catalogue> =
            LazyLock::new(|| Catalogue::parse(CATALOGUE_JSON).unwrap_or_default());
        &CATALOGUE
    }

    /// Parses and checks a catalogue.
    pub fn parse(json: &str) -> Result<Self, CatalogueError> {
        let CatalogueFile { judges, effects: ids_by_effect, roles, configs, entries, .. } =
            serde_json::from_str(json)?;
        let (mut ids, mut patterns) = (BTreeMap::new(), Vec::new());
        for (index, entry) in entries.iter().enumerate() {
            let invalid = |message: String| CatalogueError::Entry { id: entry.id.clone(), what: message };
            if ids.insert(entry.id.clone(), index).is_some() {
                return Err(invalid("the id is taken".to_owned()));
            }
            if entry.patterns.is_empty() {
                return Err(invalid("no pattern".to_owned()));
            }
            for text in &entry.patterns {
                let pattern = Pattern::parse(text)
                    .map_err(|error| CatalogueError::Pattern { id: entry.id.clone(), error })?;
                patterns.push((index, pattern));
            }
        }
        let matcher = Matcher::new(patterns.iter().map(|(_, pattern)| pattern));
        let mut effects = BTreeMap::new();
        for (effect, id) in ids_by_effect.iter().flat_map(|(effect, ids)| ids.iter().map(|id| (*effect, id)))
        {
            let entry = ids.get(id).copied();
            let unknown = || CatalogueError::Entry { id: id.clone(), what: "effects name it".to_owned() };
            effects.insert(entry.ok_or_else(unknown)?, effect);
        }
        if let Some(id) = roles.values().flatten().find(|id| !ids.contains_key(*id)) {
            return Err(CatalogueError::Entry { id: id.clone(), what: "roles name it".to_owned() });
        }
        let canonical = entries.iter().enumerate().map(|(index, entry)| {
            entry.same_as.as_ref().and_then(|id| ids.get(id)).copied().unwrap_or(index)
        });
        let canonical = canonical.collect();
        let catalogue = Self {
            entries,
            patterns,
            matcher,
            index_by_id: ids,
            shared_rules: judges,
            effects,
            roles,
            explained_by_config_rule: configs,
            canonical,
        };
        catalogue.validate()?;
        Ok(catalogue)
    }

    /// Returns the index of the entry with this ID.
    pub fn index(&self, id: &str) -> Option<usize> {
        self.index_by_id.get(id).copied()
    }

    /// Whether this entry, as the error inside a milder line, overrides that line's verdict, because it never
    /// clears on its own.
    pub fn is_decisive(&self, entry: usize) -> bool {
        const MIN_DECISIVE_WEIGHT: u8 = 80;
        self.entries[entry].weight >= MIN_DECISIVE_WEIGHT && self.effect(entry).is_none()
    }

    /// Returns the entry that `entry` is counted with: itself, unless it is another wording.
    pub fn canonical(&self, entry: usize) -> usize {
        self.canonical[entry]
    }

    /// Whether an entry is always harmless and nothing depends on it.
    pub(super) fn is_routine(&self, entry: usize) -> bool {
        let canonical_entry = &self.entries[self.canonical(entry)];
        let is_harmless = canonical_entry.verdict == Rating::Harmless;
        is_harmless
            && canonical_entry.mark.is_none()
            && self.effect(entry).is_none()
            && self.rules(entry).next().is_none()
    }

    /// Returns the failure that an entry reports, if its cause is always elsewhere.
    pub fn effect(&self, entry: usize) -> Option<FailureEffect> {
        self.effects.get(&self.canonical(entry)).copied()
    }

    /// Returns the IDs of the entries with a role.
    pub(super) fn with_role(&self, role: EntryRole) -> impl Iterator<Item = &str> {
        self.roles.get(&role).into_iter().flatten().map(String::as_str)
    }

    pub fn has_role(&self, id: &str, role: EntryRole) -> bool {
        self.with_role(role).any(|candidate| candidate == id)
    }

    /// Whether a finding of the configuration rule `rule` explains the incident `id`.
    pub fn is_explained_by(&self, id: &str, rule: &str) -> bool {
        let mut rules = self.explained_by_config_rule.iter().filter(|(prefix, _)| rule.starts_with(*prefix));
        rules.any(|(_, ids)| ids.iter().any(|candidate| candidate == id))
    }

    /// Returns an entry's own rules, followed by its shared ones.
    pub fn rules(&self, entry: usize) -> impl Iterator<Item = &RatingRule> {
        let entry = &self.entries[self.canonical(entry)];
        let shared = entry.judge.as_deref().and_then(|name| self.shared_rules.get(name));
        entry.rules.iter().chain(shared.into_iter().flatten())
    }

    /// Checks that all required texts are present and that all references exist.
    fn validate(&self) -> Result<(), CatalogueError> {
        for (index, entry) in self.entries.iter().enumerate() {
            let invalid =
                |message: String| Err(CatalogueError::Entry { id: entry.id.clone(), what: message });
            let texts = [
                ("from", &entry.from),
                ("level", &entry.level),
                ("title", &entry.title),
                ("when", &entry.when),
                ("why", &entry.why),
            ];
            if let Some((name, _)) = texts.iter().find(|(_, text)| text.trim().is_empty()) {
                return invalid(format!("{name} is empty"));
            }
            let canonical_entry = &self.entries[self.canonical(index)];
            let outcomes = self.rules(index).map(|rule| (rule.verdict, &rule.check, &rule.fix));
            for (verdict, check, fix) in outcomes.chain([(canonical_entry.verdict, &None, &None)]) {
                let is_urgent = matches!(verdict, Rating::Act | Rating::Secondary);
                let lacks = |overriding: &Option<String>, default: &String| {
                    overriding.as_ref().unwrap_or(default).is_empty()
                };
                if verdict != Rating::Harmless && lacks(check, &canonical_entry.check)
                    || is_urgent && lacks(fix, &canonical_entry.fix)
                {
                    return invalid(format!("check or fix is empty, although it may be {verdict:?}"));
                }
            }
            if entry.verdict == Rating::Wait && entry.until.is_empty() {
                return invalid("`wait` without `until`: say what to wait for".to_owned());
            }
            if let Some(link) = entry.links.iter().find(|link| !link.starts_with("https://")) {
                return invalid(format!("the link {link} is not https"));
            }
            if let Some(rule_list) =
                entry.judge.as_ref().filter(|name| !self.shared_rules.contains_key(*name))
            {
                return invalid(format!("there is no judge {rule_list}"));
            }
            if self.rules(index).count() > 32 {
                return invalid("more than 32 rules".to_owned());
            }
            let rule_references = self.rules(index).flat_map(|rule| {
                let when = &rule.when;
                [&when.followed_by, &when.preceded_by, &when.still_seen, &when.inner].into_iter().flatten()
            });
            let references = rule_references.chain(&entry.follows_from).chain(&entry.same_as);
            if let Some(id) = references.into_iter().find(|id| self.index(id).is_none()) {
                return invalid(format!("refers to {id}, which does not exist"));
            }
        }
        Ok(())
    }
}
