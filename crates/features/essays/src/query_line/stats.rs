//! Reads the numbers of a query from its `metrics.go` line, in logfmt or in JSON.

use std::borrow::Cow;

use ringside_engine::base::go::duration;
use ringside_engine::base::logfmt_parser::{FieldPair, parse_logfmt};
use serde_json::Value;

const MAX_PASTED_BYTES: usize = 1_000_000;
/// Loki 3.7 writes about 70.
const MAX_FIELDS: usize = 1_000;
/// A collector may wrap a line in JSON, and an export may wrap that again.
const MAX_WRAPPERS: usize = 2;

/// Every version of Loki that writes the first field of a pair also writes the second. A line with only the first is
/// cut off.
const COMPANIONS: [(&str, &str); 4] = [
    ("query_hash", "cache_chunk_hit"),
    ("querier_exec_time", "ingester_recv_wait_time"),
    ("splits", "shards"),
    ("splits", "component"),
];
/// The fields that a verdict rests on.
const NUMBERS: [&str; 11] = [
    "cache_chunk_req",
    "chunk_refs_fetch_time",
    "duration",
    "ingester_recv_wait_time",
    "ingester_requests",
    "querier_exec_time",
    "queue_time",
    "shards",
    "splits",
    "store_chunks_download_time",
    "total_bytes",
];
/// The values of `query_type` for requests that read log lines.
const QUERY_TYPES: [&str; 3] = ["filter", "limited", "metric"];

/// Why pasted text gets no verdict. Of several lines, the greatest reason is shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Unusable {
    Empty,
    OtherText,
    Subquery,
    CutOff,
    TooLong,
}

/// The seconds that all subqueries together spent on each kind of wait. `None` if the line doesn't say.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(super) struct Waits {
    pub queue: Option<f64>,
    pub ingesters: Option<f64>,
    pub index: Option<f64>,
    pub store: Option<f64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Counts {
    /// At least 1, although Loki logs 0 for a query that it hasn't split.
    pub splits: u64,
    pub shards: u64,
}

impl Counts {
    pub(super) fn subquery_count(self) -> u64 {
        self.splits.max(self.shards)
    }
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct QueryStats {
    pub seconds: f64,
    pub bytes: f64,
    /// `None` before Loki 2.8.
    pub counts: Option<Counts>,
    pub chunk_count: u64,
    /// A log query without a filter runs its splits one at a time.
    pub is_sequential: bool,
    pub asks_ingesters: bool,
    pub waits: Waits,
    /// The seconds that all subqueries together took, including their time in the queue.
    pub subquery_seconds: Option<f64>,
}

/// The slowest query in pasted text, and where it stands among the others.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Slowest {
    pub stats: QueryStats,
    /// Counted from 1, among all `query_count` queries.
    pub place: usize,
    /// Includes the queries whose lines are cut off.
    pub query_count: usize,
    pub cut_off_count: usize,
}

impl Slowest {
    pub(super) fn find(pasted: &str) -> Result<Self, Unusable> {
        if pasted.len() > MAX_PASTED_BYTES {
            return Err(Unusable::TooLong);
        }

        let compacted = compact_json(pasted);
        let lines = compacted.as_deref().unwrap_or(pasted).lines().filter(|line| !line.trim().is_empty());
        let lines: Vec<_> = lines.map(|line| Fields::parse(line, MAX_WRAPPERS)).collect();

        let entries: Vec<_> =
            lines.chunk_by(|_, next| !next.begins_entry()).map(QueryStats::read_entry).collect();
        let queries = || entries.iter().filter(|entry| matches!(entry, Ok(_) | Err(Unusable::CutOff)));
        let whole = queries().zip(1..).filter_map(|(entry, place)| Some((entry.ok()?, place)));
        let slowest = whole.reduce(|known, next| if next.0.seconds > known.0.seconds { next } else { known });
        let Some((stats, place)) = slowest else {
            return Err(entries.iter().filter_map(|entry| entry.err()).max().unwrap_or(Unusable::Empty));
        };
        let cut_off_count = queries().filter(|entry| entry.is_err()).count();
        Ok(Self { stats, place, query_count: queries().count(), cut_off_count })
    }
}

impl QueryStats {
    /// A terminal may have wrapped the entry. One of its lines can then look whole, although it lacks some waits.
    fn read_entry(lines: &[Fields<'_>]) -> Result<Self, Unusable> {
        let mut parts =
            lines.iter().filter(|line| line.is_of_query() || NUMBERS.iter().any(|name| line.has(name)));
        match (parts.next(), parts.next()) {
            (Some(_), Some(_)) if lines.iter().any(Fields::is_of_query) => Err(Unusable::CutOff),
            (whole, _) => Self::read(whole.unwrap_or(&lines[0])),
        }
    }

    fn read(fields: &Fields<'_>) -> Result<Self, Unusable> {
        if !fields.is_of_query() {
            return Err(Unusable::OtherText);
        }
        // Unlike the numbers, this field comes before the text of the query.
        if fields.values("component").next() == Some("querier") {
            return Err(Unusable::Subquery);
        }
        if fields.is_cut_off() {
            return Err(Unusable::CutOff);
        }

        let count = |name| fields.read(name, |text| text.parse::<u64>().ok());
        let seconds = |name| fields.read(name, |text| Some(duration::parse(text).ok()?.as_secs_f64()));
        let shards = count("shards")?.unwrap_or_default();
        Ok(Self {
            seconds: seconds("duration")?.ok_or(Unusable::CutOff)?,
            bytes: fields.read("total_bytes", parse_bytes)?.ok_or(Unusable::CutOff)?,
            counts: count("splits")?.map(|splits| Counts { splits: splits.max(1), shards }),
            chunk_count: count("cache_chunk_req")?.unwrap_or_default(),
            is_sequential: fields.last("query_type") == Some("limited"),
            asks_ingesters: count("ingester_requests")? > Some(0),
            waits: Waits {
                queue: seconds("queue_time")?,
                ingesters: seconds("ingester_recv_wait_time")?,
                index: seconds("chunk_refs_fetch_time")?,
                store: seconds("store_chunks_download_time")?,
            },
            subquery_seconds: seconds("querier_exec_time")?,
        })
    }
}

struct Fields<'l>(Vec<FieldPair<'l>>);

impl<'l> Fields<'l> {
    /// Skips whatever stands before the line, such as a time or the name of a container.
    fn parse(line: &'l str, wrappers_left: usize) -> Self {
        let json = line.find("{\"").and_then(|start| serde_json::from_str::<Value>(&line[start..]).ok());
        let pairs = match json.as_ref().and_then(Value::as_object) {
            Some(object) if object.contains_key("query_type") => {
                let to_text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
                object.iter().map(|(name, value)| (name.clone().into(), to_text(value).into())).collect()
            }
            Some(object) if wrappers_left > 0 => {
                let inner =
                    object.values().filter_map(Value::as_str).find(|text| text.contains("query_type"));
                let fields = Fields::parse(inner.unwrap_or_default(), wrappers_left - 1);
                let to_owned = |text: Cow<'_, str>| Cow::Owned(text.into_owned());
                fields.0.into_iter().map(|(name, value)| (to_owned(name), to_owned(value))).collect()
            }
            _ => parse_logfmt(line, MAX_FIELDS).0,
        };
        Self(pairs)
    }

    fn values(&self, name: &str) -> impl DoubleEndedIterator<Item = &str> {
        let values = self.0.iter().filter(move |(key, _)| key == name);
        // An unknown wrapper leaves its closing marks on the last value.
        values.map(|(_, value)| value.trim_end_matches(|c: char| !c.is_alphanumeric()))
    }

    /// The text of a query can look like fields if its quotes were lost, but the real fields come after it.
    fn last(&self, name: &str) -> Option<&str> {
        self.values(name).next_back()
    }

    fn has(&self, name: &str) -> bool {
        self.last(name).is_some()
    }

    /// Loki writes these fields before all others.
    fn begins_entry(&self) -> bool {
        self.has("level") || self.has("caller")
    }

    /// `metrics.go` also logs requests for labels and series, which read no log lines.
    fn is_of_query(&self) -> bool {
        match self.last("query_type") {
            Some(kind) => self.has("range_type") || QUERY_TYPES.iter().any(|known| known.starts_with(kind)),
            None => {
                self.has("total_bytes")
                    || self.has("cache_chunk_req")
                    || self.values("caller").any(|caller| caller.starts_with("metrics.go"))
            }
        }
    }

    fn is_cut_off(&self) -> bool {
        // Every version that names its component also counts the subqueries, under one of two names.
        let lacks_counts = self.has("component") && !self.has("splits") && !self.has("subqueries");
        lacks_counts
            || !self.has("range_type")
            || COMPANIONS.iter().any(|(one, other)| self.has(one) && !self.has(other))
    }

    /// A value that can't be parsed has lost its end.
    fn read<T>(&self, name: &str, parse: impl Fn(&str) -> Option<T>) -> Result<Option<T>, Unusable> {
        self.last(name).map(|text| parse(text).ok_or(Unusable::CutOff)).transpose()
    }
}

/// Puts each value on one line, if the text is nothing but JSON, such as the output of `jq`.
fn compact_json(text: &str) -> Option<String> {
    let mut lines = Vec::new();
    for value in serde_json::Deserializer::from_str(text).into_iter() {
        match value.ok()? {
            Value::Array(items) => lines.extend(items.iter().map(Value::to_string)),
            object @ Value::Object(_) => lines.push(object.to_string()),
            _ => return None,
        }
    }
    Some(lines.join("\n"))
}

/// Parses a size such as `1.0GB`.
fn parse_bytes(text: &str) -> Option<f64> {
    let (number, unit) = text.split_at(text.find(|c: char| !c.is_ascii_digit() && c != '.')?);
    let units = [("B", 1.0), ("kB", 1e3), ("MB", 1e6), ("GB", 1e9), ("TB", 1e12), ("PB", 1e15)];
    let (_, bytes) = units.into_iter().find(|(name, _)| *name == unit.trim_start())?;
    Some(number.parse::<f64>().ok().filter(|number| *number < 1e4)? * bytes)
}
