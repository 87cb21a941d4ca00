//! The file format for saving the recorded history of a cluster, to view later or elsewhere.
//!
//! `{"ringside_recording": 1, "settings": {…}, "sources": [{"name", "address", "rosters": [[…]], "frames": […], "misses": […],
//! "partitions": […], "readings": {…}}]}`. A frame refers to its roster by index, and has one letter for each entry's state
//! and one age in seconds for each entry's heartbeat. `misses` are the failed requests. The partitions are
//! the last ones reported, in the format of `/partition-ring`. `readings` has some metrics, and the
//! changes of `/ready`. Request headers are never included.

mod readings;

use std::num::NonZeroU16;
use std::sync::Arc;
use std::time::Duration;

use readings::ReadingsJson;
use ringside_engine::base::time::WallTime;
use ringside_engine::base::{json, sort};
use ringside_engine::dskit::ring::{DisplayedState, Tokens};
use serde::{Deserialize, Serialize};

use super::access::masked::MaskedAddress;
use super::endpoints::partition_ring::Partition;
use super::history::{FailedPoll, RingFrame, Roster, RosterEntry, SourceHistory};

pub const MAX_RECORDING_BYTES: usize = 128 << 20;
const VERSION: u64 = 1;
const MAX_SOURCES: usize = 64;

/// The recorded history of one source (a polled endpoint, or pasted responses).
#[derive(Debug, Clone, Default)]
pub struct RecordedSource {
    pub name: String,
    /// The polled URL; empty for pasted responses.
    pub address: MaskedAddress,
    pub history: SourceHistory,
    /// The partitions that the source last reported, if Loki runs with Kafka.
    pub partitions: Option<Vec<Partition>>,
    /// The settings of the whole recording.
    pub settings: RecordedSettings,
}

/// The settings that a verdict depends on, and that no ring shows. Each is left out unless it was known.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordedSettings {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replication_factor: Option<NonZeroU16>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zone_awareness: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub heartbeat_timeout_seconds: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub heartbeat_period_seconds: Option<u32>,
}

impl RecordedSettings {
    fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Takes what these lack from `other`.
    pub fn or(self, other: Self) -> Self {
        Self {
            replication_factor: self.replication_factor.or(other.replication_factor),
            zone_awareness: self.zone_awareness.or(other.zone_awareness),
            heartbeat_timeout_seconds: self.heartbeat_timeout_seconds.or(other.heartbeat_timeout_seconds),
            heartbeat_period_seconds: self.heartbeat_period_seconds.or(other.heartbeat_period_seconds),
        }
    }
}

/// Why a text can't be parsed as a recording.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RecordingError {
    /// More than [`MAX_RECORDING_BYTES`].
    #[error("the file is {} MiB; a recording may be at most {} MiB", .0 >> 20, MAX_RECORDING_BYTES >> 20)]
    TooLarge(usize),
    /// The text isn't JSON, or doesn't have the structure of a recording. Holds the JSON path and the
    /// parser's message.
    #[error("this is not a recording: {0}")]
    Shape(String),
    /// The recording uses an unsupported version of the format.
    #[error("the recording has version {0}, but this Ringside reads version {VERSION}: update it")]
    Version(u64),
    /// A frame is invalid.
    #[error("sources[{source_place}].frames[{frame}]: {what}")]
    Frame {
        /// The index of the source.
        source_place: usize,
        /// The index of the frame within the source.
        frame: usize,
        /// A description of the problem.
        what: String,
    },
    /// More sources than can be displayed.
    #[error("the recording has {0} sources; the limit is {MAX_SOURCES}")]
    Sources(usize),
}

#[derive(Serialize, Deserialize)]
struct RecordingFile {
    /// The version of the format.
    ringside_recording: u64,
    #[serde(default, skip_serializing_if = "RecordedSettings::is_empty")]
    settings: RecordedSettings,
    sources: Vec<SourceJson>,
}

#[derive(Serialize, Deserialize)]
struct SourceJson {
    name: String,
    #[serde(default)]
    address: String,
    rosters: Vec<Vec<RosterEntryJson>>,
    frames: Vec<FrameJson>,
    /// The failed requests.
    #[serde(default)]
    misses: Vec<FailedPollJson>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    partitions: Option<Vec<Partition>>,
    #[serde(default, skip_serializing_if = "ReadingsJson::is_empty")]
    readings: ReadingsJson,
}

#[derive(Serialize, Deserialize)]
struct RosterEntryJson {
    id: Arc<str>,
    #[serde(default)]
    address: Arc<str>,
    #[serde(default)]
    zone: Arc<str>,
    /// The registration time in Unix seconds; 0 if unknown.
    #[serde(default, skip_serializing_if = "is_zero")]
    registered: i64,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    read_only: bool,
    #[serde(default, skip_serializing_if = "is_zero")]
    read_only_updated: i64,
    #[serde(default)]
    tokens: Vec<u32>,
}

#[derive(Serialize, Deserialize)]
struct FrameJson {
    /// When the response was received, by the local clock, in RFC 3339.
    at: String,
    /// The server's clock, in RFC 3339.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    now: Option<String>,
    /// An index into the source's `rosters`.
    roster: usize,
    /// One letter from `STATE_LETTERS` for each roster entry.
    states: String,
    /// The age of each entry's last heartbeat, in seconds; `null` if there was never a heartbeat.
    ages: Vec<Option<i64>>,
}

/// A failed request, or a series of them. `why` is the reason.
#[derive(Serialize, Deserialize)]
struct FailedPollJson {
    at: String,
    /// The time of the last failure in the series. Omitted if the request failed only once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    until: Option<String>,
    why: Arc<str>,
}

fn is_zero(number: &i64) -> bool {
    *number == 0
}

const STATE_LETTERS: [(char, DisplayedState); 6] = [
    ('A', DisplayedState::ACTIVE),
    ('L', DisplayedState::LEAVING),
    ('P', DisplayedState::PENDING),
    ('J', DisplayedState::JOINING),
    ('X', DisplayedState::LEFT),
    ('U', DisplayedState::Unhealthy),
];

/// Serializes a recording from each source's name, address and history.
pub fn to_json(sources: &[(&str, &str, &SourceHistory)]) -> String {
    let sources = sources.iter().map(|(name, address, history)| ((*name, *address, *history), None));
    to_json_in_full(sources, RecordedSettings::default())
}

/// Serializes a recording that also has the partitions of each source, and the settings.
pub fn to_json_in_full<'s>(
    sources: impl IntoIterator<Item = ((&'s str, &'s str, &'s SourceHistory), Option<&'s [Partition]>)>,
    settings: RecordedSettings,
) -> String {
    let sources = sources.into_iter().map(|((name, address, history), partitions)| SourceJson {
        partitions: partitions.map(<[_]>::to_vec),
        ..to_source_json(name, address, history)
    });
    let file = RecordingFile { ringside_recording: VERSION, settings, sources: sources.collect() };
    serde_json::to_string(&file).unwrap_or_default()
}

/// Whether a text looks like a recording, valid or not.
pub fn looks_like_recording(text: &str) -> bool {
    text.trim_start()
        .strip_prefix('{')
        .is_some_and(|rest| rest.trim_start().starts_with("\"ringside_recording\""))
}

/// Parses a recording. A new heartbeat counts as a change if it is more than `max_heartbeat_gap` after the
/// previous one.
pub fn parse(text: &str, max_heartbeat_gap: Duration) -> Result<Vec<RecordedSource>, RecordingError> {
    if text.len() > MAX_RECORDING_BYTES {
        return Err(RecordingError::TooLarge(text.len()));
    }
    let file: RecordingFile = json::parse(text)
        .map_err(|error| RecordingError::Shape(format!("{}: {}", error.path, error.source)))?;
    if file.ringside_recording != VERSION {
        return Err(RecordingError::Version(file.ringside_recording));
    }
    if file.sources.len() > MAX_SOURCES {
        return Err(RecordingError::Sources(file.sources.len()));
    }
    file.sources
        .into_iter()
        .enumerate()
        .map(|(index, source)| parse_source(index, source, file.settings, max_heartbeat_gap))
        .collect()
}

/// Older recordings may have secrets in an address, and in a name that was taken from it.
fn mask_source(name: &str, address: &str) -> (String, MaskedAddress) {
    let masked = MaskedAddress::new(address);
    // Only the address had its secrets masked by name, so it may differ from the name after the `?`.
    let is_from_address = address.contains(name.split('?').next().unwrap_or_default());
    let name = if is_from_address && name.contains(['@', '?', '#', ';', '&']) {
        MaskedAddress::new(name).to_string()
    } else {
        name.to_owned()
    };
    (name, masked)
}

fn to_source_json(name: &str, address: &str, history: &SourceHistory) -> SourceJson {
    let (name, address) = mask_source(name, address);
    let mut rosters: Vec<&Arc<Roster>> = Vec::new();
    let mut frames = Vec::new();
    for frame in history.frames() {
        // A frame nearly always shares the previous frame's roster.
        if !rosters.last().is_some_and(|last| Arc::ptr_eq(last, &frame.roster)) {
            rosters.push(&frame.roster);
        }
        let frame_secs = frame.at.unix_secs();
        let indices = 0..frame.roster.entries().len();
        let state_letter = |index| {
            STATE_LETTERS
                .iter()
                .find(|(_, state)| *state == frame.state(index))
                .map_or('A', |(letter, _)| *letter)
        };
        let heartbeat_age = |index| match frame.heartbeat(index) {
            0 => None,
            heartbeat => Some(frame_secs.saturating_sub(heartbeat)),
        };
        frames.push(FrameJson {
            at: frame.at.to_rfc3339(),
            now: frame.server_now.map(WallTime::to_rfc3339),
            roster: rosters.len() - 1,
            states: indices.clone().map(state_letter).collect(),
            ages: indices.map(heartbeat_age).collect(),
        });
    }
    let entry = |entry: &RosterEntry| RosterEntryJson {
        id: Arc::clone(&entry.id),
        address: Arc::clone(&entry.addr),
        zone: Arc::clone(&entry.zone),
        registered: entry.registered_timestamp,
        read_only: entry.read_only,
        read_only_updated: entry.read_only_updated_timestamp,
        tokens: entry.tokens.to_vec(),
    };
    SourceJson {
        name,
        address: address.to_string(),
        rosters: rosters.into_iter().map(|roster| roster.entries().iter().map(entry).collect()).collect(),
        frames,
        misses: history
            .failures()
            .map(|failure| FailedPollJson {
                at: failure.at.to_rfc3339(),
                until: (failure.until > failure.at).then(|| failure.until.to_rfc3339()),
                why: Arc::clone(&failure.why),
            })
            .collect(),
        partitions: None,
        readings: ReadingsJson::new(history),
    }
}

fn parse_source(
    source_index: usize,
    source: SourceJson,
    settings: RecordedSettings,
    max_heartbeat_gap: Duration,
) -> Result<RecordedSource, RecordingError> {
    let rosters: Vec<_> = source.rosters.into_iter().map(build_roster).collect();
    let mut frames: Vec<RingFrame> = Vec::with_capacity(source.frames.len());
    for (frame_index, frame) in source.frames.into_iter().enumerate() {
        let frame_error = |message: String| RecordingError::Frame {
            source_place: source_index,
            frame: frame_index,
            what: message,
        };
        let parse_time =
            |text: &str| WallTime::parse_rfc3339(text).map_err(|error| frame_error(error.to_string()));
        let at = parse_time(&frame.at)?;
        if frames.last().is_some_and(|last| last.at > at) {
            return Err(frame_error(format!("at {} is earlier than the frame before it", frame.at)));
        }
        let server_now = frame.now.as_deref().map(parse_time).transpose()?;
        let roster = rosters.get(frame.roster).ok_or_else(|| {
            frame_error(format!("roster {} of {} does not exist", frame.roster, rosters.len()))
        })?;
        let roster =
            roster.as_ref().map_err(|id| frame_error(format!("instance {id:?} is in its roster twice")))?;
        let states = frame.states.chars().map(|letter| {
            let entry = STATE_LETTERS.iter().find(|(entry, _)| *entry == letter);
            entry.map(|(_, state)| *state).ok_or_else(|| frame_error(format!("{letter:?} is not a state")))
        });
        let frame_secs = at.unix_secs();
        let age_to_heartbeat = |age: &Option<i64>| age.map_or(0, |age| frame_secs.saturating_sub(age));
        let heartbeats = frame.ages.iter().map(age_to_heartbeat).collect();
        let states = states.collect::<Result<Vec<_>, _>>()?;
        let counts = (states.len(), frame.ages.len(), roster.entries().len());
        let frame = RingFrame::from_parts(at, server_now, Arc::clone(roster), states, heartbeats);
        frames.push(frame.ok_or_else(|| {
            frame_error(format!("{} states and {} ages for {} instances", counts.0, counts.1, counts.2))
        })?);
    }
    let miss = |miss: FailedPollJson| {
        let at = WallTime::parse_rfc3339(&miss.at).ok()?;
        let until = miss.until.and_then(|until| WallTime::parse_rfc3339(&until).ok()).unwrap_or(at);
        Some(FailedPoll { at, until, why: miss.why })
    };
    let failures = source.misses.into_iter().filter_map(miss).collect();
    let (name, address) = mask_source(&source.name, &source.address);
    let mut history = SourceHistory::from_frames(frames, failures, max_heartbeat_gap);
    let added = source.readings.add_to(&mut history);
    added.map_err(|error| RecordingError::Shape(format!("sources[{source_index}].readings.{error}")))?;
    Ok(RecordedSource { name, address, history, partitions: source.partitions, settings })
}

/// Builds a roster. The error is the first duplicate ID.
fn build_roster(entries: Vec<RosterEntryJson>) -> Result<Arc<Roster>, Arc<str>> {
    let mut entries: Vec<_> = entries
        .into_iter()
        .map(|entry| RosterEntry {
            id: entry.id,
            addr: entry.address,
            zone: entry.zone,
            tokens: Tokens::from(entry.tokens),
            registered_timestamp: entry.registered,
            read_only: entry.read_only,
            read_only_updated_timestamp: entry.read_only_updated,
        })
        .collect();
    sort::by(&mut entries, |a, b| a.id.cmp(&b.id));
    match entries.windows(2).find(|pair| pair[0].id == pair[1].id) {
        Some(pair) => Err(Arc::clone(&pair[0].id)),
        None => Ok(Arc::new(Roster::new(entries))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::endpoints::ready::Readiness;
    use crate::endpoints::{partition_ring, ring};

    const MAX_HEARTBEAT_GAP: Duration = Duration::from_secs(30);

    fn sample_history() -> SourceHistory {
        let mut history = SourceHistory::default();
        for (second, state) in [(1000, "ACTIVE"), (1005, "LEAVING"), (1010, "UNHEALTHY")] {
            let text = format!(
                r#"{{"shards":[{{"id":"a","state":"ACTIVE","timestamp":{second},"tokens":[3,1,2],"zone":"z"}},
                {{"id":"b","state":"{state}","address":"10.0.0.1:9095","timestamp":900,"tokens":[9]}}],"now":{second}}}"#
            );
            history.record(
                WallTime::from_unix_secs(second + 1),
                &ring::parse(&text).unwrap(),
                MAX_HEARTBEAT_GAP,
            );
        }
        history.record_failure(WallTime::from_unix_secs(1020), "no answer");
        history.record_failure(WallTime::from_unix_secs(1025), "no answer");
        history
    }

    #[test]
    fn a_recording_round_trips_exactly() {
        let history = sample_history();
        let text = to_json(&[("pod", "http://pod:3100/ring", &history)]);
        assert!(looks_like_recording(&text));
        let parsed = &parse(&text, MAX_HEARTBEAT_GAP).unwrap()[0];
        assert_eq!((&*parsed.name, &*parsed.address), ("pod", "http://pod:3100/ring"));
        assert!(parsed.history.frames().eq(history.frames()));
        assert!(parsed.history.changes().eq(history.changes()));
        assert!(parsed.history.failures().eq(history.failures()));
        assert_eq!(text.matches("\"tokens\"").count(), 2, "a roster that stays is written once");
    }

    #[test]
    fn metrics_and_readiness_round_trip() {
        let mut history = sample_history();
        for (second, text) in
            [(1001, "loki_ingester_memory_chunks 4"), (1006, "process_start_time_seconds 9.5")]
        {
            history.record_metrics(WallTime::from_unix_secs(second), text, Duration::from_secs(5));
        }
        history.record_readiness(WallTime::from_unix_secs(1006), Readiness::Stopping);

        let text = to_json(&[("pod", "", &history)]);
        let parsed = &parse(&text, MAX_HEARTBEAT_GAP).unwrap()[0].history;

        assert!(
            parsed.metrics().map(|it| (it.at, it.text())).eq(history.metrics().map(|it| (it.at, it.text())))
        );
        assert!(parsed.readiness_changes().eq(history.readiness_changes()));
        let error = parse(&text.replace("stopping", "asleep"), MAX_HEARTBEAT_GAP).unwrap_err().to_string();
        assert!(error.contains("sources[0].readings.ready[0]"), "{error}");
    }

    #[test]
    fn partitions_round_trip_and_are_optional() {
        let partitions = partition_ring::parse(r#"{"partitions":[{"id":3,"state":2,"owner_ids":["a-3"]}]}"#);
        let history = sample_history();
        let text =
            to_json_in_full([(("pod", "", &history), partitions.as_deref())], RecordedSettings::default());
        assert_eq!(parse(&text, MAX_HEARTBEAT_GAP).unwrap()[0].partitions, partitions);
        assert_eq!(parse(&to_json(&[("pod", "", &history)]), MAX_HEARTBEAT_GAP).unwrap()[0].partitions, None);
    }

    #[test]
    fn a_password_in_an_address_is_neither_written_nor_read() {
        let (name, address) = ("bob:s3cret@pod", "http://bob:s3cret@pod/ring");
        let text = to_json(&[(name, address, &sample_history())]);
        assert!(!text.contains("s3cret"), "{text}");
        let legacy_text = text.replace("http://pod/ring", address).replace("\"pod\"", &format!("\"{name}\""));
        let parsed = &parse(&legacy_text, MAX_HEARTBEAT_GAP).unwrap()[0];
        assert_eq!((&*parsed.name, &*parsed.address), ("pod", "http://pod/ring"));
    }

    #[test]
    fn a_token_of_any_name_in_an_address_is_neither_written_nor_read() {
        let (name, address) = ("pod/ring?sid=s3cret#s3cret", "http://pod/ring?sid=s3cret#s3cret");
        let text = to_json(&[(name, address, &sample_history())]);
        assert!(!text.contains("s3cret"), "{text}");

        let legacy_text = text.replace("pod/ring", name);
        let parsed = &parse(&legacy_text, MAX_HEARTBEAT_GAP).unwrap()[0];
        assert_eq!((&*parsed.name, &*parsed.address), ("pod/ring", "http://pod/ring"));
    }

    #[test]
    fn inconsistent_recordings_are_rejected_with_a_path() {
        let text = to_json(&[("pod", "", &sample_history())]);
        for (original, replacement, expected) in [
            (
                "\"states\":\"AL\"",
                "\"states\":\"A\"",
                "sources[0].frames[1]: 1 states and 2 ages for 2 instances",
            ),
            ("\"states\":\"AU\"", "\"states\":\"A?\"", "sources[0].frames[2]: '?' is not a state"),
            ("\"roster\":0", "\"roster\":7", "sources[0].frames[0]: roster 7 of 1 does not exist"),
            ("\"id\":\"b\"", "\"id\":\"a\"", "twice"),
            ("1970-01-01T00:16:46Z", "1970-01-01T00:16:00Z", "is earlier than the frame before it"),
            ("\"ringside_recording\":1", "\"ringside_recording\":9", "version 9"),
        ] {
            let broken =
                text.replacen(original, replacement, if original.contains("roster\"") { 1 } else { 9 });
            assert_ne!(broken, text, "{original}");
            let error = parse(&broken, MAX_HEARTBEAT_GAP).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
        for text in [
            "",
            "{}",
            "{\"ringside_recording\":1}",
            "[]",
            "{\"ringside_recording\":1,\"sources\":[{\"frames\":3}]}",
        ] {
            assert!(matches!(parse(text, MAX_HEARTBEAT_GAP), Err(RecordingError::Shape(_))), "{text}");
        }
    }
}
