//! The known log messages, from `catalogue.json`, which can be extended without Rust. docs/extending.md explains its
//! fields.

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

/// The built-in file.
pub const EMBEDDED: &str = include_str!("catalogue.json");

/// The catalogue, ready to match.
#[derive(Debug, Default)]
pub struct Catalogue {
    /// Entries in the order of the file.
    pub entries: Vec<Entry>,
    /// Compiled patterns, each with the index of its entry.
    pub patterns: Vec<(usize, Pattern)>,
    /// Finds candidate lines and the patterns they may match.
    pub matcher: Matcher,
    ids: BTreeMap<String, usize>,
    judges: BTreeMap<String, Vec<Rule>>,
    effects: BTreeMap<usize, Effect>,
    roles: BTreeMap<Role, Vec<String>>,
    configs: BTreeMap<String, Vec<String>>,
    /// For each entry the one that it is counted with.
    canonical: Vec<usize>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    #[serde(rename = "_about")]
    _about: String,
    judges: BTreeMap<String, Vec<Rule>>,
    effects: BTreeMap<Effect, Vec<String>>,
    #[serde(default)]
    roles: BTreeMap<Role, Vec<String>>,
    #[serde(default)]
    configs: BTreeMap<String, Vec<String>>,
    entries: Vec<Entry>,
}

/// What fails because of trouble elsewhere. Entries with an effect are never the cause.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Effect {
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

/// What several entries have in common. Causes that are put together from many lines look for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    /// Is over once all ingesters are in one ring.
    UntilJoined,
    /// Reports a name in the join list that has no address.
    Unresolved,
    /// Reports the end of a connection, which is also logged when nothing is wrong.
    NormalEnd,
    /// Logged by a client when its push fails.
    Client,
    /// Names the address that took no connection.
    RefusedConnection,
    /// Says nothing more than that requests fail.
    Request,
    /// Does no harm before the next restart or change: token files, entries that stay, settings.
    Later,
    /// Logged by a member that was suspected or declared dead, so it was alive.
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
    /// Logged by the compactor that is chosen.
    TakesOver,
    /// Begins the report of a panic.
    Panic,
    /// Says that the configuration is refused.
    ConfigRefused,
    /// Says that the gossip port can't be opened.
    PortTaken,
    /// Says that the process was told to stop.
    Sigterm,
    /// Begins the replay of the write-ahead log.
    ReplayStarts,
    /// Ends that replay.
    ReplayEnds,
}

/// A known log message: how to recognise it, and what it means.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    /// Short and stable, such as `A01`.
    pub id: String,
    /// Patterns in the notation of [`Pattern`]. One match is enough.
    #[serde(rename = "match")]
    pub patterns: Vec<String>,
    /// The part of a structured line to search.
    #[serde(default, rename = "in")]
    pub part: Part,
    /// A structured line must have one of these fields; `name~part` also asks for a part of its value. Distinguishes
    /// messages with the same text.
    #[serde(default)]
    pub needs: Vec<String>,
    /// A structured line must have none of these.
    #[serde(default)]
    pub lacks: Vec<String>,
    /// The part of Loki that logs it.
    pub from: String,
    /// Its log level, or where else it appears.
    pub level: String,
    /// What it means, in a few words.
    pub title: String,
    /// The title if it was logged several times; `{}` is how often.
    #[serde(default)]
    pub again: String,
    /// The title if it is about several others.
    #[serde(default)]
    pub many: String,
    /// When it is logged.
    pub when: String,
    /// The verdict if no rule matches.
    pub verdict: Rating,
    /// The reason, in a sentence.
    pub why: String,
    /// For `wait`: until when, or what to wait for.
    #[serde(default)]
    pub until: String,
    /// Whether rings show when that is over.
    #[serde(default)]
    pub waits_for_rings: bool,
    /// What to check; empty if there is nothing.
    #[serde(default)]
    pub check: String,
    /// Whether rings answer that.
    #[serde(default)]
    pub asks_rings: bool,
    /// What to do then; empty if there is nothing.
    #[serde(default)]
    pub fix: String,
    /// What not to do: a sentence.
    #[serde(default)]
    pub avoid: Option<String>,
    /// Name of a shared list of rules, used after its own.
    #[serde(default)]
    pub judge: Option<String>,
    /// The first matching rule decides.
    #[serde(default)]
    pub rules: Vec<Rule>,
    /// The entry that this is another wording of. They are counted together.
    #[serde(default)]
    pub same_as: Option<String>,
    /// Entries that cause this one if they are close in time.
    #[serde(default)]
    pub follows_from: Vec<String>,
    /// Captures or fields with the name of the other node. The first one found is used.
    #[serde(default)]
    pub peer: Vec<String>,
    /// Fields that a headline quotes; the first one found is used. `~text` is what comes after that text in a plain line,
    /// `^` its first word, and `@` how each address in it responded.
    #[serde(default)]
    pub quote: Vec<String>,
    /// Its error says why. The headline quotes it, and its meaning decides what to do first.
    #[serde(default)]
    pub by_error: bool,
    /// How a headline names this as the reason for something else.
    #[serde(default)]
    pub as_reason: String,
    /// What it says about the process that logs it.
    #[serde(default)]
    pub mark: Option<Mark>,
    /// Order among incidents with the same verdict, highest first; 50 by default.
    #[serde(default = "middle")]
    pub weight: u8,
    /// `https` links to discussions and documentation.
    #[serde(default)]
    pub links: Vec<String>,
    /// Versions with this wording.
    #[serde(default)]
    pub versions: Option<String>,
    /// A built-in scenario that logs it.
    #[serde(default)]
    pub scenario: Option<String>,
}

const fn middle() -> u8 {
    50
}

/// The part of a structured line to search for a pattern. An unstructured line is a single part.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Part {
    /// The message, otherwise an error.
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
    /// Normal for now, but it has to stop.
    Wait,
    /// Something has to be done.
    Act,
    /// A consequence of another failure. Without its cause it needs attention itself.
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

/// The name that [`Rating`] had in version 0.1.0.
pub use self::Rating as Kind;

/// What a line says about the process that logged it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mark {
    /// First line of a new process.
    Start,
    /// Only logged during startup.
    Boot,
    /// All modules are running.
    Up,
    /// It has joined the cluster.
    Joined,
    /// It starts to shut down.
    Stopping,
    /// It has stopped cleanly.
    Stopped,
    /// The process exits because of an error.
    Crashed,
    /// It declared another member dead.
    PeerFailed,
}

/// A verdict with a condition.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Rule {
    /// The verdict.
    pub verdict: Rating,
    /// All conditions must hold.
    pub when: Condition,
    /// The reason, in a sentence.
    pub why: String,
    /// Replaces the entry's title.
    #[serde(default)]
    pub title: Option<String>,
    /// Replaces the entry's `check`.
    #[serde(default)]
    pub check: Option<String>,
    /// Whether rings answer that one.
    #[serde(default)]
    pub asks_rings: bool,
    /// Replaces the entry's `fix`, and what it says not to do.
    #[serde(default)]
    pub fix: Option<String>,
}

impl Rule {
    /// Whether the conditions of a rule on single lines hold; the bits of [`super::analysis::groups::Key::traits`].
    pub(super) fn fits_line<'f>(
        &self,
        value: impl Fn(&str) -> Option<&'f str>,
        has_inner: impl Fn(&str) -> bool,
    ) -> bool {
        let Condition { with, inner: wanted, .. } = &self.when;
        let equal = with.iter().all(|(name, allowed)| {
            let fits = |value: &str, one: &str| match (one.strip_prefix('~'), one.strip_prefix('>')) {
                (Some(part), _) => value.contains(part),
                (_, Some(least)) => duration::parse(value).ok() > duration::parse(least).ok(),
                _ => one.eq_ignore_ascii_case(value),
            };
            value(name).is_some_and(|value| allowed.split('|').any(|one| fits(value, one)))
        });
        equal && (wanted.is_empty() || wanted.iter().any(|id| has_inner(id)))
    }
}

/// Conditions on a group: lines of one process about one peer, less than 2 minutes apart.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Condition {
    /// The process logs one of these within `within` seconds after the last line.
    pub followed_by: Vec<String>,
    /// It logged one of these within `within` seconds before the first line.
    pub preceded_by: Vec<String>,
    /// It still logs one of these `within` seconds after the first line.
    pub still_seen: Vec<String>,
    /// Seconds for the conditions above.
    pub within: i64,
    /// All lines are in the first seconds of the process.
    pub at_start: Option<i64>,
    /// All lines are at least this many seconds after the process started.
    pub after_start: Option<i64>,
    /// All lines are within this many seconds after the process started to shut down.
    pub at_stop: Option<i64>,
    /// The process has reached others, not only itself.
    pub joined: bool,
    /// The process has been told to stop since, or its pod has started again.
    pub ended: bool,
    /// Queries failed in the process.
    pub queries_fail: bool,
    /// The process continues to log for this many seconds without it.
    pub quiet_after: Option<i64>,
    /// The process never logs it again.
    pub not_again: bool,
    /// At least this many seconds from the first line to the last.
    pub lasts: Option<i64>,
    /// At most this many seconds from the first line to the last.
    pub lasts_at_most: Option<i64>,
    /// At least this many lines, and on average this many per `within` seconds.
    pub repeats: Option<u64>,
    /// The process logs it about at least this many peers.
    pub peers: Option<usize>,
    /// At least this many pods log it with the same `followed_by`, and all of them match `with` and `inner`.
    pub pods: Option<usize>,
    /// A process with the peer's name starts within this many seconds after the first line.
    pub peer_back: Option<i64>,
    /// No line has a time: the message was pasted alone, which doesn't happen in the first minute.
    pub timeless: bool,
    /// A capture or field has this value. `a|b` allows two values, `~a` any value that contains `a`, `>5m` longer times.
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
    /// The built-in catalogue, which the tests check.
    pub fn embedded() -> &'static Self {
        static CATALOGUE: LazyLock<Catalogue> =
            LazyLock::new(|| Catalogue::parse(EMBEDDED).unwrap_or_default());
        &CATALOGUE
    }

    /// Parses and checks a catalogue.
    pub fn parse(json: &str) -> Result<Self, CatalogueError> {
        let File { judges, effects: shown, roles, configs, entries, .. } = serde_json::from_str(json)?;
        let (mut ids, mut patterns) = (BTreeMap::new(), Vec::new());
        for (index, entry) in entries.iter().enumerate() {
            let fault = |what: String| CatalogueError::Entry { id: entry.id.clone(), what };
            if ids.insert(entry.id.clone(), index).is_some() {
                return Err(fault("the id is taken".to_owned()));
            }
            if entry.patterns.is_empty() {
                return Err(fault("no pattern".to_owned()));
            }
            for text in &entry.patterns {
                let pattern = Pattern::parse(text)
                    .map_err(|error| CatalogueError::Pattern { id: entry.id.clone(), error })?;
                patterns.push((index, pattern));
            }
        }
        let matcher = Matcher::new(patterns.iter().map(|(_, pattern)| pattern));
        let mut effects = BTreeMap::new();
        for (effect, id) in shown.iter().flat_map(|(effect, ids)| ids.iter().map(|id| (*effect, id))) {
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
        let catalogue = Self { entries, patterns, matcher, ids, judges, effects, roles, configs, canonical };
        catalogue.check()?;
        Ok(catalogue)
    }

    /// The entry with this ID.
    pub fn index(&self, id: &str) -> Option<usize> {
        self.ids.get(id).copied()
    }

    /// Whether this error decides about a line that is milder itself, because it never goes away by itself.
    pub fn decides(&self, entry: usize) -> bool {
        const DECISIVE: u8 = 80;
        self.entries[entry].weight >= DECISIVE && self.effect(entry).is_none()
    }

    /// The entry that `entry` is counted with: itself, unless it is another wording.
    pub fn canonical(&self, entry: usize) -> usize {
        self.canonical[entry]
    }

    /// Whether an entry is always harmless and nothing depends on it.
    pub(super) fn is_routine(&self, entry: usize) -> bool {
        let known = &self.entries[self.canonical(entry)];
        let is_harmless = known.verdict == Rating::Harmless;
        is_harmless
            && known.mark.is_none()
            && self.effect(entry).is_none()
            && self.rules(entry).next().is_none()
    }

    /// What an entry shows, if that always has a cause elsewhere.
    pub fn effect(&self, entry: usize) -> Option<Effect> {
        self.effects.get(&self.canonical(entry)).copied()
    }

    /// The entries with a role.
    pub(super) fn with_role(&self, role: Role) -> impl Iterator<Item = &str> {
        self.roles.get(&role).into_iter().flatten().map(String::as_str)
    }

    /// Whether an entry has a role.
    pub fn has_role(&self, id: &str, role: Role) -> bool {
        self.with_role(role).any(|known| known == id)
    }

    /// Whether what a rule finds in a configuration explains an incident.
    pub fn is_explained_by(&self, id: &str, rule: &str) -> bool {
        let mut rules = self.configs.iter().filter(|(beginning, _)| rule.starts_with(*beginning));
        rules.any(|(_, ids)| ids.iter().any(|known| known == id))
    }

    /// The rules of an entry, in order.
    pub fn rules(&self, entry: usize) -> impl Iterator<Item = &Rule> {
        let entry = &self.entries[self.canonical(entry)];
        let shared = entry.judge.as_deref().and_then(|name| self.judges.get(name));
        entry.rules.iter().chain(shared.into_iter().flatten())
    }

    /// Checks that all references exist.
    fn check(&self) -> Result<(), CatalogueError> {
        for (index, entry) in self.entries.iter().enumerate() {
            let fault = |what: String| Err(CatalogueError::Entry { id: entry.id.clone(), what });
            let texts = [
                ("from", &entry.from),
                ("level", &entry.level),
                ("title", &entry.title),
                ("when", &entry.when),
                ("why", &entry.why),
            ];
            if let Some((name, _)) = texts.iter().find(|(_, text)| text.trim().is_empty()) {
                return fault(format!("{name} is empty"));
            }
            let known = &self.entries[self.canonical(index)];
            let ruled = self.rules(index).map(|rule| (rule.verdict, &rule.check, &rule.fix));
            for (verdict, check, fix) in ruled.chain([(known.verdict, &None, &None)]) {
                let is_urgent = matches!(verdict, Rating::Act | Rating::Secondary);
                let lacks = |own: &Option<String>, usual: &String| own.as_ref().unwrap_or(usual).is_empty();
                if verdict != Rating::Harmless && lacks(check, &known.check)
                    || is_urgent && lacks(fix, &known.fix)
                {
                    return fault(format!("check or fix is empty, although it may be {verdict:?}"));
                }
            }
            if entry.verdict == Rating::Wait && entry.until.is_empty() {
                return fault("`wait` without `until`: say what to wait for".to_owned());
            }
            if let Some(link) = entry.links.iter().find(|link| !link.starts_with("https://")) {
                return fault(format!("the link {link} is not https"));
            }
            if let Some(judge) = entry.judge.as_ref().filter(|name| !self.judges.contains_key(*name)) {
                return fault(format!("there is no judge {judge}"));
            }
            if self.rules(index).count() > 32 {
                return fault("more than 32 rules".to_owned());
            }
            let ruled = self.rules(index).flat_map(|rule| {
                let when = &rule.when;
                [&when.followed_by, &when.preceded_by, &when.still_seen, &when.inner].into_iter().flatten()
            });
            let named = ruled.chain(&entry.follows_from).chain(&entry.same_as);
            if let Some(id) = named.into_iter().find(|id| self.index(id).is_none()) {
                return fault(format!("refers to {id}, which does not exist"));
            }
        }
        Ok(())
    }
}
