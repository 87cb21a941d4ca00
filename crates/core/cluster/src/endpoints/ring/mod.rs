//! Parses the response of a ring endpoint such as `/ring`, and explains what is wrong if the user pasted
//! something else.
//!
//! Models dskit ring/ring_http.go:32-178. Also accepts the value from `/memberlist?viewKey=…&format=json` (a
//! plain `ring.Desc`), responses saved with headers, and responses of older versions that lack some fields.
//!
//! For an instance whose heartbeat has timed out, the response shows UNHEALTHY instead of the stored state.
//! Such an entry is parsed as ACTIVE, and its heartbeat decides whether it is healthy.

mod rendered;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::collect::CollectTree;
use ringside_engine::base::go::json::{OptionalTime, OrNull, UnixSeconds};
use ringside_engine::base::json::{self, JsonError};
use ringside_engine::base::redact::redact;
use ringside_engine::base::sort;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{
    Desc, DisplayedState, HeartbeatHealth, InstanceDesc, InstanceState, Tokens,
};
use serde::Deserialize;
use serde::de::{Deserializer, Error as _, IgnoredAny};

use super::response::SavedResponse;
use crate::platform::neutralize_commands;

/// The size limit for a response, enough for about 3,000 instances with 512 tokens each.
pub const MAX_PAGE_BYTES: usize = 32 << 20;

/// A parsed response of a ring endpoint such as `/ring`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RingPage {
    /// The instances, without tombstones.
    pub desc: Desc,
    /// The server's clock, if the response includes it.
    pub now: Option<WallTime>,
    /// The state that the response reports for each instance, including `UNHEALTHY`.
    pub reported: BTreeMap<Arc<str>, DisplayedState>,
    /// The IDs of tombstones, which only the raw value in the KV store contains.
    pub tombstones: Vec<Arc<str>>,
}

/// Why a text can't be parsed as a ring.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PageError {
    /// Empty, or only white space.
    #[error("there is no text: give the JSON of a ring page")]
    Empty,
    /// More than [`MAX_PAGE_BYTES`].
    #[error("this is {} MiB; a ring page may be at most {} MiB", .bytes >> 20, MAX_PAGE_BYTES >> 20)]
    TooLarge { bytes: usize },
    /// An HTML page that contains no ring.
    #[error("this is an HTML page without a ring; it may be a login page")]
    Html,
    /// The response says that the ring is not in use. Holds the reason.
    #[error("there is no such ring: {0}")]
    Unused(&'static str),
    /// A ring page as a browser shows it, but without the current time, or without tokens that are needed.
    #[error(
        "this ring page lacks its tokens or its time: click \"Show Tokens\" below the table, and copy or save all of the page"
    )]
    Partial,
    /// An HTTP response with an error status.
    #[error("the server answered {status:?} instead of a ring")]
    Status { status: String },
    /// Not JSON at all.
    #[error("this is not JSON")]
    NotJson {
        /// The first characters of the text. The message leaves them out, because they may be a secret.
        start: String,
    },
    /// JSON that is cut off.
    #[error("the JSON is cut off at line {line}, column {column}: copy all of it")]
    Truncated {
        /// The line number, starting at 1.
        line: usize,
        /// The column number, starting at 1.
        column: usize,
    },
    /// Invalid JSON.
    #[error("the JSON is broken at line {line}, column {column}: {message}")]
    Syntax {
        /// The line number, starting at 1.
        line: usize,
        /// The column number, starting at 1.
        column: usize,
        /// The parser's message.
        message: String,
    },
    /// Valid JSON, but not a ring.
    #[error("this is JSON, but not a ring: expected an object with \"shards\" and \"now\", found {found}")]
    OtherJson {
        /// A description of what was found instead.
        found: String,
    },
    /// A field with the wrong type or value.
    #[error("{path}: {message} (line {line}, column {column})")]
    Field {
        /// The field's path, such as `shards[3].tokens[17]`.
        path: String,
        /// The parser's message.
        message: String,
        /// The line number, starting at 1.
        line: usize,
        /// The column number, starting at 1.
        column: usize,
    },
    /// Two entries with the same ID.
    #[error("instance {id:?} is in the list twice")]
    Duplicate { id: String },
}

impl PageError {
    /// The command that prints a valid response, if the text isn't JSON at all.
    pub(crate) fn fetch_command(&self) -> Option<&'static str> {
        matches!(self, Self::Empty | Self::Html | Self::NotJson { .. })
            .then_some("curl -s -H 'Accept: application/json' http://LOKI:3100/ring")
    }

    /// A hint or a command that helps the user to get a valid response, if the error message alone is not
    /// enough.
    pub fn help(&self) -> Option<&'static str> {
        match self {
            Self::Empty | Self::Html | Self::NotJson { .. } => self.fetch_command(),
            Self::Status { .. } => Some(
                "/ring is served by distributors, queriers, rulers and, since Loki 3.3, ingesters; other rings have pages of their own, \
                 such as /compactor/ring",
            ),
            Self::OtherJson { .. } => Some(
                "a ring page is {\"shards\": [{\"id\": …, \"state\": …, \"tokens\": […]}], \"now\": …}; \
                 /memberlist?viewKey=collectors/ring&format=json also works",
            ),
            Self::Partial
            | Self::Unused(_)
            | Self::TooLarge { .. }
            | Self::Truncated { .. }
            | Self::Syntax { .. }
            | Self::Field { .. }
            | Self::Duplicate { .. } => None,
        }
    }
}

/// Parses a ring from pasted text in any supported format.
pub fn parse(text: &str) -> Result<RingPage, PageError> {
    if text.len() > MAX_PAGE_BYTES {
        return Err(PageError::TooLarge { bytes: text.len() });
    }
    let text = redact(text);
    let text = neutralize_commands(&text);
    let body = response_body(&text)?;
    if !body.starts_with('{')
        && let Some(json) = rendered::to_json(body)
    {
        return parse(&json?);
    }
    let excerpt: String = body.chars().take(40).collect();
    match body.chars().next() {
        None => return Err(PageError::Empty),
        Some('<') => return Err(unused_ring_reason(body).map_or(PageError::Html, PageError::Unused)),
        Some('{') => {}
        Some('[' | '"') => return Err(PageError::OtherJson { found: describe_other_json(body) }),
        Some(_) if body.starts_with("404 ") => {
            return Err(PageError::Status { status: "404 page not found".to_owned() });
        }
        Some(_) => return Err(PageError::NotJson { start: excerpt }),
    }

    let page: RingPageJson = json::parse(body).map_err(|error| to_page_error(body, error))?;
    match (page.shards, page.ingesters) {
        (Some(shards), _) => page_from_shards(shards.0, page.now.0),
        (None, Some(ingesters)) => page_from_stored_entries(ingesters.0),
        (None, None) => Err(PageError::OtherJson { found: describe_other_json(body) }),
    }
}

/// The reason why the process has no such ring, if the HTML response says so.
fn unused_ring_reason(body: &str) -> Option<&'static str> {
    const REASONS: [(&str, &str); 2] = [
        (
            "ring not being used by the Distributor",
            "each distributor limits rates by itself (limits_config.ingestion_rate_strategy: local)",
        ),
        (
            "Ruler running with shards disabled",
            "rulers don't share their rule groups (ruler.enable_sharding is off)",
        ),
    ];
    REASONS.into_iter().find(|(marker, _)| body.contains(marker)).map(|(_, reason)| reason)
}

/// The text without byte order mark, headers and surrounding white space. Fails if the status isn't 200.
fn response_body(text: &str) -> Result<&str, PageError> {
    let saved = SavedResponse::parse(text);
    match saved.status {
        Some(status) if !saved.is_ok() => {
            Err(PageError::Status { status: status.chars().take(80).collect() })
        }
        _ => Ok(saved.body),
    }
}

pub(crate) fn to_page_error(body: &str, JsonError { path, reason: message, source }: JsonError) -> PageError {
    let (line, column) = (source.line(), source.column());
    match source.classify() {
        serde_json::error::Category::Eof => PageError::Truncated { line, column },
        serde_json::error::Category::Data if path == "." => {
            PageError::OtherJson { found: describe_other_json(body) }
        }
        serde_json::error::Category::Data => PageError::Field { path, message, line, column },
        serde_json::error::Category::Syntax | serde_json::error::Category::Io => {
            PageError::Syntax { line, column, message }
        }
    }
}

/// Describes a JSON text that is not a ring.
fn describe_other_json(body: &str) -> String {
    const MAX_KEYS: usize = 6;
    match serde_json::from_str::<BTreeMap<String, IgnoredAny>>(body) {
        Ok(object) if object.is_empty() => "an empty object".to_owned(),
        Ok(object) => {
            let keys: Vec<String> = object
                .keys()
                .take(MAX_KEYS)
                .map(|key| format!("{:?}", key.chars().take(40).collect::<String>()))
                .collect();
            let ellipsis = if object.len() > MAX_KEYS { ", …" } else { "" };
            format!("an object with {}{ellipsis}", keys.join(", "))
        }
        Err(_) if body.starts_with('[') => "a list".to_owned(),
        Err(_) => "a single value".to_owned(),
    }
}

fn page_from_shards(mut shards: Vec<Shard<'_>>, now: Option<WallTime>) -> Result<RingPage, PageError> {
    let mut page = RingPage { desc: Desc::default(), now, reported: BTreeMap::new(), tombstones: Vec::new() };
    // In any other order, each insertion would move the entries after it.
    sort::by(&mut shards, |a, b| a.id.cmp(&b.id));
    for shard in shards {
        let id: Arc<str> = shard.id.into();
        let instance = InstanceDesc {
            addr: shard.address.0.into(),
            zone: shard.zone.0.into(),
            state: shard.state.assumed_state(),
            timestamp: shard.timestamp.0,
            registered_timestamp: shard.registered_timestamp.0,
            read_only: shard.read_only.0,
            read_only_updated_timestamp: shard.read_only_updated_timestamp.0,
            tokens: Tokens::from(shard.tokens.0),
        };
        page.reported.insert(Arc::clone(&id), shard.state);
        page.add_instance(id, instance)?;
    }
    Ok(page)
}

fn page_from_stored_entries(entries: BTreeMap<String, StoredEntry<'_>>) -> Result<RingPage, PageError> {
    let mut page =
        RingPage { desc: Desc::default(), now: None, reported: BTreeMap::new(), tombstones: Vec::new() };
    for (id, entry) in entries {
        let id: Arc<str> = id.into();
        let instance = InstanceDesc {
            addr: entry.addr.0.into(),
            zone: entry.zone.0.into(),
            state: entry.state.0,
            timestamp: entry.timestamp.0,
            registered_timestamp: entry.registered_timestamp.0,
            read_only: entry.read_only,
            read_only_updated_timestamp: entry.read_only_updated_timestamp.0,
            tokens: Tokens::from(entry.tokens.0),
        };
        page.reported.insert(Arc::clone(&id), DisplayedState::Stated(instance.state));
        page.add_instance(id, instance)?;
    }
    Ok(page)
}

impl RingPage {
    /// The distinct zones of the instances. The response doesn't show whether zone-aware replication is
    /// enabled.
    pub fn zones(&self) -> BTreeSet<&str> {
        let zones = self.desc.ingesters.values().map(|instance| &*instance.zone);
        zones.filter(|zone| !zone.is_empty()).collect_tree()
    }

    /// Whether the tokens were left out, as in a table that was copied from a browser. An instance only
    /// becomes ACTIVE with tokens.
    pub fn lacks_tokens(&self) -> bool {
        let instances = || self.desc.ingesters.values();
        instances().all(|instance| instance.tokens.is_empty())
            && instances().any(|instance| instance.state == InstanceState::Active)
    }

    /// The state that the response reports for an instance, or UNHEALTHY if the instance isn't listed.
    pub fn shown_state(&self, id: &str) -> DisplayedState {
        self.reported.get(id).copied().unwrap_or(DisplayedState::Unhealthy)
    }

    /// Whether `later` could be a later response from the same process. In one process's copy of the ring,
    /// neither the clock nor a heartbeat goes backwards.
    pub fn could_precede(&self, later: &Self) -> bool {
        let heartbeat_went_back = |(id, desc): (&Arc<str>, &InstanceDesc)| {
            later.desc.ingesters.get(id).is_some_and(|later_desc| later_desc.timestamp < desc.timestamp)
        };
        self.now <= later.now && !self.desc.ingesters.iter().any(heartbeat_went_back)
    }

    /// The time to evaluate the ring at. If nothing says when it was fetched, that is its newest heartbeat.
    pub fn evaluation_time(&self, fetched_at: Option<WallTime>) -> WallTime {
        self.now.or(fetched_at).unwrap_or_else(|| {
            let heartbeats = self.desc.ingesters.values().map(|instance| instance.timestamp);
            WallTime::from_unix_secs(heartbeats.max().unwrap_or_default())
        })
    }

    /// Sets the clock to `now`, and recomputes which instances show as UNHEALTHY at that time.
    pub fn evaluate_at(&mut self, now: WallTime, heartbeat_timeout: Duration) {
        let health = HeartbeatHealth::at(now, heartbeat_timeout);
        self.now = Some(now);
        let states = self
            .desc
            .ingesters
            .iter()
            .map(|(id, desc)| (Arc::clone(id), DisplayedState::from_instance(desc, health)));
        self.reported = states.collect();
    }

    fn add_instance(&mut self, id: Arc<str>, instance: InstanceDesc) -> Result<(), PageError> {
        if instance.state == InstanceState::Left {
            self.tombstones.push(id);
            return Ok(());
        }
        match self.desc.ingesters.insert(Arc::clone(&id), instance) {
            None => Ok(()),
            Some(_) => Err(PageError::Duplicate { id: id.chars().take(80).collect() }),
        }
    }
}

#[derive(Deserialize)]
struct RingPageJson<'a> {
    #[serde(borrow, default, deserialize_with = "deserialize_some")]
    shards: Option<OrNull<Vec<Shard<'a>>>>,
    #[serde(borrow, default, deserialize_with = "deserialize_some")]
    ingesters: Option<OrNull<BTreeMap<String, StoredEntry<'a>>>>,
    #[serde(default)]
    now: OptionalTime,
}

/// An instance in the JSON of `/ring`. dskit calls the list of instances `shards`.
#[derive(Deserialize)]
struct Shard<'a> {
    #[serde(borrow)]
    id: Cow<'a, str>,
    state: DisplayedState,
    #[serde(borrow, default)]
    address: OrNull<Cow<'a, str>>,
    #[serde(default)]
    timestamp: UnixSeconds,
    #[serde(default)]
    registered_timestamp: UnixSeconds,
    #[serde(default)]
    read_only: OrNull<bool>,
    #[serde(default)]
    read_only_updated_timestamp: UnixSeconds,
    #[serde(borrow, default)]
    zone: OrNull<Cow<'a, str>>,
    #[serde(default)]
    tokens: OrNull<Vec<u32>>,
}

/// An entry in the ring's raw value in the KV store. Go omits zero values.
#[derive(Deserialize)]
struct StoredEntry<'a> {
    #[serde(borrow, default)]
    addr: OrNull<Cow<'a, str>>,
    #[serde(default)]
    timestamp: UnixSeconds,
    #[serde(default)]
    state: StateNumber,
    #[serde(default)]
    tokens: OrNull<Vec<u32>>,
    #[serde(borrow, default)]
    zone: OrNull<Cow<'a, str>>,
    #[serde(default)]
    registered_timestamp: UnixSeconds,
    #[serde(default)]
    read_only: bool,
    #[serde(default)]
    read_only_updated_timestamp: UnixSeconds,
}

/// Wraps the field's value in `Some`, so that a `null` field can be distinguished from a missing one.
fn deserialize_some<'de, T: Deserialize<'de>, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<T>, D::Error> {
    T::deserialize(deserializer).map(Some)
}

/// An instance state encoded as its protobuf number, as in the ring's raw value in the KV store.
#[derive(Default)]
struct StateNumber(InstanceState);

impl<'de> Deserialize<'de> for StateNumber {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let number = i64::deserialize(deserializer)?;
        let state = InstanceState::ALL.into_iter().find(|state| *state as i64 == number);
        state.map(Self).ok_or_else(|| D::Error::custom(format!("{number} is not a state; expected 0 to 4")))
    }
}

#[cfg(test)]
mod tests;
