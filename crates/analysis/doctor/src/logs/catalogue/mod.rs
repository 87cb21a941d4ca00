//! The catalogue of known log messages, with the rules that rate them. It is loaded from `catalogue.json`,
//! which can be extended without writing Rust; docs/dev/extending.md has the steps.
//!
//! In `title`, `check` and `fix`, `{process}` (`{Process}` at the start) becomes the pod that logged it, `{address}`
//! and `{port}` those of the other process in the line, and `{peer}` its address or "another process". `rules` apply
//! to a group of lines: those with the same message, process and peer that are less than 2 minutes apart.

pub(super) mod fragment;
pub(super) mod matcher;
pub(super) mod message;
pub(crate) mod placeholders;
pub(super) mod program;
pub(super) mod recognise;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::LazyLock;

use matcher::Matcher;
use placeholders::{Placeholders, Tense};
use ringside_cluster::command::Environment;
use ringside_engine::base::go::duration;
use ringside_engine::base::logfmt::Level;
use ringside_engine::base::pattern::{Pattern, PatternError};
use ringside_finding::{Urgency, Verdict};
use serde::Deserialize;

use crate::runbook::Runbook;

/// The contents of the built-in `catalogue.json`.
pub const CATALOGUE_JSON: &str = include_str!("catalogue.json");

/// The entry for pushes that a limit rejects. The site explains it in a lesson, and not on an error page.
pub const LIMITS_ENTRY: &str = "H42";

/// The parsed catalogue, with its patterns compiled.
#[derive(Debug, Default)]
pub struct Catalogue {
    /// Entries in the order of the file. Their `title`, `check` and `fix` are worded for any line.
    pub entries: Vec<CatalogueEntry>,
    /// Compiled patterns, each with the index of its entry.
    pub patterns: Vec<(usize, Pattern)>,
    /// Finds candidate lines and the patterns they may match.
    pub matcher: Matcher,
    index_by_id: BTreeMap<String, usize>,
    /// The failure that an entry reports, by entry index.
    effects: BTreeMap<usize, FailureEffect>,
    /// For each entry, the index of its canonical entry: its own index, unless it is another wording of a
    /// message.
    canonical_indexes: Vec<usize>,
    /// By entry index.
    texts: Vec<EntryTexts>,
    /// The rest of the file. Its `entries` and `past` have moved into the fields above.
    file: CatalogueFile,
}

/// The texts of an entry that follow its lines, with their placeholders.
#[derive(Debug)]
pub(crate) struct EntryTexts {
    pub(crate) title: String,
    /// The title once the problem is over, unless `title` fits that as well.
    pub(crate) past: Option<String>,
    pub(crate) check: String,
    pub(crate) fix: String,
}

/// A rule for the entries that it lists.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct ListedRule {
    entries: Vec<String>,
    rule: RatingRule,
}

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct CatalogueFile {
    #[serde(rename = "_about")]
    _about: String,
    /// Shared lists of rating rules, by name.
    judges: BTreeMap<String, Vec<RatingRule>>,
    effects: BTreeMap<FailureEffect, Vec<String>>,
    /// The IDs of the entries that have each role.
    #[serde(default)]
    roles: BTreeMap<EntryRole, Vec<String>>,
    /// Maps a prefix of config rule IDs to the IDs of the incidents that those rules explain.
    #[serde(default)]
    configs: BTreeMap<String, Vec<String>>,
    /// Rules that come before an entry's own.
    #[serde(default)]
    first_rules: Vec<ListedRule>,
    /// Rules that apply if no other does.
    #[serde(default)]
    last_rules: Vec<ListedRule>,
    /// Parts of the errors with which a message can be harmless, by entry ID. A harmless entry that isn't listed
    /// expects no error.
    #[serde(default)]
    expected_errors: BTreeMap<String, Vec<String>>,
    /// The entries that each of the site's error pages explains, by the page's name.
    #[serde(default)]
    pages: BTreeMap<String, Vec<String>>,
    /// Titles in the past tense, by entry ID.
    #[serde(default)]
    past: BTreeMap<String, String>,
    /// The entries whose check `/ring` doesn't answer, although another ring or `/memberlist` may.
    #[serde(default)]
    own_step: Vec<String>,
    entries: Vec<CatalogueEntry>,
}

/// A failure that is a consequence of a problem elsewhere. A catalogue entry that has an effect is never
/// reported as the cause.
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
    /// A ring has no instance that could do the requested work.
    NobodyFound,
}

/// A tag that several entries share. The detectors that combine many lines into a cause select entries by
/// role.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum EntryRole {
    /// Reports a problem that ends once all ingesters have joined the same ring.
    UntilJoined,
    /// Reports a name in the join list that DNS can't resolve.
    Unresolved,
    /// Reports a closed connection, which is also logged when nothing is wrong.
    NormalEnd,
    /// Logged by a client when its push fails.
    Client,
    /// Names an address that refused a connection.
    RefusedConnection,
    /// Loki refuses a push because of what it holds or lacks, while others may succeed.
    RefusesPushes,
    /// Reports only that requests fail, not why.
    Request,
    /// Reports a latent problem that is harmless until the next restart or change: token files, leftover ring
    /// entries, settings.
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
    /// Reports a ring update that had no effect because the ring has a newer entry.
    Overruled,
    /// Logged by a compactor when it is elected as the leader.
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
    /// Required fields: a structured line must have at least one of them. `name~part` also requires the value
    /// to contain `part`. This distinguishes messages with the same text.
    #[serde(default)]
    pub needs: Vec<String>,
    /// Forbidden fields: a structured line must have none of them.
    #[serde(default)]
    pub lacks: Vec<String>,
    /// The component of Loki that logs the message.
    pub from: String,
    /// The log level as Loki writes it, which a remark may follow; or where the message appears if it isn't
    /// logged.
    pub level: String,
    /// What the message means, in a few words.
    pub title: String,
    /// The title to use if the message was logged several times; `{count}` is how often.
    #[serde(default)]
    pub again: String,
    /// The title to use if the message was logged about several peers.
    #[serde(default)]
    pub many: String,
    /// A description of the circumstances in which Loki logs the message.
    pub when: String,
    /// The verdict if no rule matches.
    pub verdict: Rating,
    /// The reason for the verdict, in a sentence.
    pub why: String,
    /// For the verdict `wait`: until when to wait, or what to wait for.
    #[serde(default)]
    pub until: String,
    /// Whether the state of the rings shows when the wait is over.
    #[serde(default)]
    pub waits_for_rings: bool,
    /// What to check; empty if there is nothing. An entry under `pages` gets it and `fix` from its runbook.
    #[serde(default)]
    pub check: String,
    /// Whether the question in `check` can be answered from the state of the rings.
    #[serde(default)]
    pub asks_rings: bool,
    /// What to do after the check; empty if there is nothing.
    #[serde(default)]
    pub fix: String,
    /// A sentence on what not to do.
    pub avoid: Option<String>,
    /// The name of a shared list of rating rules, which apply after the entry's own.
    pub judge: Option<String>,
    /// The entry's own rating rules. The first one that matches decides the verdict.
    #[serde(default)]
    pub rules: Vec<RatingRule>,
    /// If this entry is another wording of a message, the ID of the canonical entry. The two are counted
    /// together.
    pub same_as: Option<String>,
    /// The IDs of entries that count as the cause of this one if they are logged close in time.
    #[serde(default)]
    pub follows_from: Vec<String>,
    /// Captures or fields that hold the name of the other node. The first one found is used.
    #[serde(default)]
    pub peer: Vec<String>,
    /// The fields to quote in a headline; the first one that exists is used. There are three special names:
    /// `~text` is whatever follows `text` in a plain line, `^` is the line's first word, and `@` is a
    /// description of how connections to each address in the line failed.
    #[serde(default)]
    pub quote: Vec<String>,
    /// Whether the line's error field gives the cause. If so, the headline quotes the error, and the first
    /// step comes from the error's entry in `meanings.json`.
    #[serde(default)]
    pub by_error: bool,
    /// The phrase that a headline uses for this message when it names it as the cause of another problem.
    #[serde(default)]
    pub as_reason: String,
    /// What the message says about the lifecycle of the process that logs it.
    pub mark: Option<LifecycleMark>,
    /// Order among incidents with the same verdict, highest first; 50 by default.
    #[serde(default = "default_weight")]
    pub weight: u8,
    /// `https` links to discussions and documentation.
    #[serde(default)]
    pub links: Vec<String>,
    /// The Loki versions that use this wording.
    pub versions: Option<String>,
    /// A built-in scenario that produces the message.
    pub scenario: Option<String>,
}

impl CatalogueEntry {
    /// Whether Loki logs the message below the level warn.
    pub(super) fn is_informational(&self) -> bool {
        let level = self.level.split([' ', ',']).next();
        [Level::Debug, Level::Info].iter().any(|quiet| Some(quiet.name()) == level)
    }

    /// The title, the check and the fix of each case that a line's own text tells apart, worded for any line.
    pub fn cases(&self) -> Vec<[String; 3]> {
        let mut cases = Vec::new();
        for rule in self.rules.iter().filter(|rule| !rule.when.with.is_empty()) {
            if let (Some(title), Some(fix)) = (&rule.title, &rule.fix) {
                let check = rule.check.as_ref().unwrap_or(&self.check);
                cases.push([title, check, fix].map(|text| Placeholders::default().fill(text)));
            }
        }
        cases.dedup();
        cases
    }

    /// Returns the texts with placeholders, and leaves their general wording in the entry.
    fn take_texts(&mut self, past: Option<String>) -> EntryTexts {
        let [title, check, fix] = [&mut self.title, &mut self.check, &mut self.fix].map(|text| {
            let general = Placeholders::default().fill(text);
            std::mem::replace(text, general)
        });
        EntryTexts { title, past, check, fix }
    }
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
    /// Normal if it is temporary, and a problem if it persists.
    Wait,
    /// Something has to be done.
    Act,
    /// A consequence of another failure. If the logs don't show that failure, this is treated like `Act`.
    Secondary,
}

impl From<Rating> for Urgency {
    fn from(rating: Rating) -> Self {
        Verdict::from(rating).into()
    }
}

impl From<Rating> for Verdict {
    fn from(rating: Rating) -> Self {
        match rating {
            Rating::Harmless => Self::Harmless,
            Rating::Look => Self::CantTell,
            Rating::Wait => Self::Wait,
            // A consequence whose cause isn't in the logs needs action itself.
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

/// A rule that overrides a catalogue entry's verdict if its conditions hold.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RatingRule {
    pub verdict: Rating,
    /// All conditions must hold.
    pub when: RuleCondition,
    /// The reason for the verdict, in a sentence.
    pub why: String,
    /// Replaces the entry's title.
    pub title: Option<String>,
    /// Replaces the entry's `check`.
    pub check: Option<String>,
    /// Whether the question in this rule's `check` can be answered from the state of the rings.
    #[serde(default)]
    pub asks_rings: bool,
    /// Replaces the entry's `fix` and `avoid`.
    pub fix: Option<String>,
}

impl RatingRule {
    /// A problem is over if the rule calms it because it stopped, or because a success followed.
    pub(super) fn tense(&self) -> Tense {
        let RuleCondition { followed_by, quiet_after, peer_back, .. } = &self.when;
        let has_ended = !followed_by.is_empty() || quiet_after.or(*peer_back).is_some();
        if has_ended && matches!(self.verdict, Rating::Harmless | Rating::Look) {
            Tense::Past
        } else {
            Tense::Present
        }
    }

    /// Whether the rule's per-line conditions (`with` and `inner`) hold. The results become the `rule_bits`
    /// of a group key.
    pub(super) fn matches_line<'f>(
        &self,
        field_value: impl Fn(&str) -> Option<&'f str>,
        has_inner: impl Fn(&str) -> bool,
    ) -> bool {
        let RuleCondition { with, inner: inner_ids, .. } = &self.when;
        let values_match = with.iter().all(|(names, alternatives)| {
            let is_match = |value: &str, alternative: &str| match alternative.split_at_checked(1) {
                Some(("~", substring)) => value.contains(substring),
                Some((">", threshold)) => duration::parse(value).ok() > duration::parse(threshold).ok(),
                _ => alternative.eq_ignore_ascii_case(value),
            };
            names
                .split('|')
                .filter_map(&field_value)
                .any(|value| alternatives.split('|').any(|alternative| is_match(value, alternative)))
        });
        values_match && (inner_ids.is_empty() || inner_ids.iter().any(|id| has_inner(id)))
    }
}

/// The conditions of a rating rule. They apply to a group: the lines of one process about one peer, less than
/// 2 minutes apart.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct RuleCondition {
    /// The process logs one of these catalogue entries within `within` seconds after the group's last line.
    pub followed_by: Vec<String>,
    /// The process logged one of these catalogue entries within `within` seconds before the group's first
    /// line.
    pub preceded_by: Vec<String>,
    /// The process still logs one of these catalogue entries `within` seconds after the group's first line.
    pub still_seen: Vec<String>,
    /// The time window in seconds for `followed_by`, `preceded_by`, `still_seen` and `repeats`.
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
    /// At least this many events, and on average this many per `within` seconds.
    pub repeats: Option<u64>,
    /// The process logs the message about at least this many peers.
    pub peers: Option<usize>,
    /// At least this many pods log the message and satisfy `followed_by`, and all lines with the message
    /// match `with` and `inner`.
    pub pods: Option<usize>,
    /// A process with the peer's name starts within this many seconds after the first line.
    pub peer_back: Option<i64>,
    /// No line has a timestamp, which means that the message was pasted on its own. Such a message is assumed
    /// not to be from the first minute after startup.
    pub timeless: bool,
    /// A capture or field has this value. `a|b` allows either value, `~a` any value that contains `a`, and
    /// `>5m` any longer duration. With the name `x|y`, either field may have the value.
    pub with: BTreeMap<String, String>,
    /// The error nested in the line matches one of these catalogue entries.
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
    /// An entry is incomplete, has a duplicate ID, or refers to something unknown. `what` is the error
    /// message.
    #[error("entry {id}: {what}")]
    Entry { id: String, what: String },
}

impl Catalogue {
    /// Returns the built-in catalogue. Tests ensure that it parses.
    pub fn embedded() -> &'static Self {
        static CATALOGUE: LazyLock<Catalogue> =
            LazyLock::new(|| Catalogue::parse(CATALOGUE_JSON).expect("catalogue.json is valid"));
        &CATALOGUE
    }

    /// Parses and checks a catalogue.
    pub fn parse(json: &str) -> Result<Self, CatalogueError> {
        let mut file: CatalogueFile = serde_json::from_str(json)?;
        let mut entries = std::mem::take(&mut file.entries);
        let (mut index_by_id, mut patterns) = (BTreeMap::new(), Vec::new());
        for (index, entry) in entries.iter().enumerate() {
            let entry_error = |message: String| CatalogueError::Entry { id: entry.id.clone(), what: message };
            if index_by_id.insert(entry.id.clone(), index).is_some() {
                return Err(entry_error("the id is taken".to_owned()));
            }
            if entry.patterns.is_empty() {
                return Err(entry_error("no pattern".to_owned()));
            }
            for text in &entry.patterns {
                let pattern = Pattern::parse(text)
                    .map_err(|error| CatalogueError::Pattern { id: entry.id.clone(), error })?;
                patterns.push((index, pattern));
            }
        }
        let matcher = Matcher::new(patterns.iter().map(|(_, pattern)| pattern));
        let resolve = |id: &String, what: &str| {
            let error = || CatalogueError::Entry { id: id.clone(), what: what.to_owned() };
            index_by_id.get(id).copied().ok_or_else(error)
        };
        let mut effects = BTreeMap::new();
        for (effect, ids) in &file.effects {
            for id in ids {
                effects.insert(resolve(id, "effects name it")?, *effect);
            }
        }
        for id in file.roles.values().flatten() {
            resolve(id, "roles name it")?;
        }
        let rule_ids = file.first_rules.iter().chain(&file.last_rules).flat_map(|listed| &listed.entries);
        let listed_ids = rule_ids.chain(file.expected_errors.keys());
        for id in
            listed_ids.chain(file.pages.values().flatten()).chain(file.past.keys()).chain(&file.own_step)
        {
            resolve(id, "a list at the top names it")?;
        }
        let texts = entries.iter_mut().map(|entry| entry.take_texts(file.past.remove(&entry.id))).collect();
        let canonical_indexes = entries.iter().enumerate().map(|(index, entry)| {
            entry.same_as.as_ref().and_then(|id| index_by_id.get(id)).copied().unwrap_or(index)
        });
        let canonical_indexes = canonical_indexes.collect();
        let mut catalogue =
            Self { entries, patterns, matcher, index_by_id, effects, canonical_indexes, texts, file };
        catalogue.add_runbooks();
        catalogue.validate()?;
        Ok(catalogue)
    }

    fn add_runbooks(&mut self) {
        let mut written = BTreeMap::new();
        for index in 0..self.entries.len() {
            if let Some(runbook) = self.runbook_of(index).filter(|_| self.entries[index].check.is_empty()) {
                let write = || runbook.steps(&Environment::example().into()).to_check_and_fix();
                let entry = &mut self.entries[index];
                (entry.check, entry.fix) = written.entry(runbook.name).or_insert_with(write).clone();
            }
        }
    }

    /// A message that is always harmless needs no steps.
    pub(crate) fn runbook_of(&self, entry: usize) -> Option<&'static Runbook> {
        let entry = &self.entries[entry];
        Runbook::find(self.page_of(&entry.id).filter(|_| entry.verdict != Rating::Harmless)?)
    }

    pub(crate) fn is_about_missing_ingesters(&self, entry: usize) -> bool {
        self.runbook_of(entry).is_some_and(Runbook::is_about_missing_ingesters)
    }

    /// Returns the index of the entry with this ID.
    pub fn index_of(&self, id: &str) -> Option<usize> {
        self.index_by_id.get(id).copied()
    }

    /// Whether this entry overrides the verdict of a less severe line in which it appears as the nested
    /// error. That applies to errors that never clear on their own.
    pub(crate) fn overrides_outer_verdict(&self, entry: usize) -> bool {
        const MIN_DECISIVE_WEIGHT: u8 = 80;
        self.entries[entry].weight >= MIN_DECISIVE_WEIGHT && self.effect(entry).is_none()
    }

    /// Returns the index of the entry under which `entry` is counted: its own, unless it is another wording
    /// of a message.
    pub(crate) fn canonical_index(&self, entry: usize) -> usize {
        self.canonical_indexes[entry]
    }

    /// Whether an entry is always harmless, and has no lifecycle mark, effect or rules.
    pub(super) fn is_routine(&self, entry: usize) -> bool {
        let canonical_entry = &self.entries[self.canonical_index(entry)];
        let is_harmless = canonical_entry.verdict == Rating::Harmless;
        is_harmless
            && canonical_entry.mark.is_none()
            && self.effect(entry).is_none()
            && self.rules(entry).next().is_none()
    }

    /// Returns the failure that an entry reports, if the entry only describes the consequence of a problem
    /// elsewhere.
    pub fn effect(&self, entry: usize) -> Option<FailureEffect> {
        self.effects.get(&self.canonical_index(entry)).copied()
    }

    /// Returns the IDs of the entries with a role.
    pub(super) fn ids_with_role(&self, role: EntryRole) -> impl Iterator<Item = &str> {
        self.file.roles.get(&role).into_iter().flatten().map(String::as_str)
    }

    pub fn has_role(&self, id: &str, role: EntryRole) -> bool {
        self.ids_with_role(role).any(|candidate| candidate == id)
    }

    /// Whether a finding of the configuration rule `rule_id` explains the incident `incident_id`.
    pub(crate) fn is_explained_by(&self, incident_id: &str, rule_id: &str) -> bool {
        let mut rules = self.file.configs.iter().filter(|(prefix, _)| rule_id.starts_with(*prefix));
        rules.any(|(_, ids)| ids.iter().any(|candidate| candidate == incident_id))
    }

    /// Returns an entry's own and shared rules, in the order in which they are tried.
    pub fn rules(&self, entry: usize) -> impl Iterator<Item = &RatingRule> {
        let entry = &self.entries[self.canonical_index(entry)];
        let shared_list = entry.judge.as_deref().and_then(|name| self.file.judges.get(name));
        let [first, last] = [&self.file.first_rules, &self.file.last_rules].map(|rules| {
            rules.iter().filter(move |listed| listed.entries.contains(&entry.id)).map(|listed| &listed.rule)
        });
        first.chain(&entry.rules).chain(shared_list.into_iter().flatten()).chain(last)
    }

    /// `None` if the entry gives no comfort, so that any error may come with it.
    fn expected_errors(&self, entry: usize) -> Option<&[String]> {
        let entry = &self.entries[self.canonical_index(entry)];
        match self.file.expected_errors.get(&entry.id) {
            Some(errors) => Some(errors),
            None => (entry.verdict == Rating::Harmless).then_some(&[]),
        }
    }

    pub(crate) fn texts(&self, entry: usize) -> &EntryTexts {
        &self.texts[entry]
    }

    /// The name of each of the site's error pages, with the IDs of the entries that it explains. The page is
    /// mainly about the first.
    pub fn pages(&self) -> impl Iterator<Item = (&str, &[String])> {
        self.file.pages.iter().map(|(name, ids)| (name.as_str(), ids.as_slice()))
    }

    /// The name of the error page that explains an entry.
    pub fn page_of(&self, id: &str) -> Option<&str> {
        self.pages().find(|(_, ids)| ids.iter().any(|listed| listed == id)).map(|(name, _)| name)
    }

    /// Whether the responses of `/ring` can't take the place of the entry's own check.
    pub(crate) fn has_own_step(&self, id: &str) -> bool {
        self.file.own_step.iter().any(|listed| listed == id)
    }

    /// Checks that all required texts are present and that all references exist.
    fn validate(&self) -> Result<(), CatalogueError> {
        for (index, entry) in self.entries.iter().enumerate() {
            let reject = |message: String| Err(CatalogueError::Entry { id: entry.id.clone(), what: message });
            let texts = [
                ("from", &entry.from),
                ("level", &entry.level),
                ("title", &entry.title),
                ("when", &entry.when),
                ("why", &entry.why),
            ];
            if let Some((name, _)) = texts.iter().find(|(_, text)| text.trim().is_empty()) {
                return reject(format!("{name} is empty"));
            }
            let canonical_entry = &self.entries[self.canonical_index(index)];
            let outcomes = self.rules(index).map(|rule| (rule.verdict, &rule.check, &rule.fix));
            for (verdict, check, fix) in outcomes.chain([(canonical_entry.verdict, &None, &None)]) {
                let is_urgent = matches!(verdict, Rating::Act | Rating::Secondary);
                let is_missing = |overriding: &Option<String>, default: &String| {
                    overriding.as_ref().unwrap_or(default).is_empty()
                };
                if verdict != Rating::Harmless && is_missing(check, &canonical_entry.check)
                    || is_urgent && is_missing(fix, &canonical_entry.fix)
                {
                    return reject(format!("check or fix is empty, although it may be {verdict:?}"));
                }
            }
            if entry.verdict == Rating::Wait && entry.until.is_empty() {
                return reject("`wait` without `until`: say what to wait for".to_owned());
            }
            if let Some(link) = entry.links.iter().find(|link| !link.starts_with("https://")) {
                return reject(format!("the link {link} is not https"));
            }
            if let Some(rule_list_name) =
                entry.judge.as_ref().filter(|name| !self.file.judges.contains_key(*name))
            {
                return reject(format!("there is no judge {rule_list_name}"));
            }
            if self.rules(index).count() > 32 {
                return reject("more than 32 rules".to_owned());
            }
            let rule_references = self.rules(index).flat_map(|rule| {
                let condition = &rule.when;
                [&condition.followed_by, &condition.preceded_by, &condition.still_seen, &condition.inner]
                    .into_iter()
                    .flatten()
            });
            let references = rule_references.chain(&entry.follows_from).chain(&entry.same_as);
            if let Some(id) = references.into_iter().find(|id| self.index_of(id).is_none()) {
                return reject(format!("refers to {id}, which does not exist"));
            }
        }
        Ok(())
    }
}
