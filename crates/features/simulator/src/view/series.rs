//! A time series of the whole cluster's counts, and its export as CSV or JSON.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::MessageKind;
use serde_json::Value;

/// Samples at regular intervals of virtual time.
#[derive(Debug, Clone)]
pub struct Series {
    samples: Vec<Sample>,
    interval: Duration,
}

/// A run's metrics at one instant. Counts are cumulative since the start.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Sample {
    /// Nanoseconds since the start.
    pub at_nanos: u64,
    /// The number of processes whose copy of the ring is correct.
    pub agreeing: u32,
    /// The number of processes that watch the ring.
    pub observers: u32,
    /// Messages sent, by kind as in [`MessageKind::ALL`].
    pub messages: [u64; 6],
    /// Bytes sent, by kind.
    pub bytes: [u64; 6],
    pub pushes_ok: u64,
    pub pushes_failed: u64,
    pub queries_ok: u64,
    pub queries_failed: u64,
    /// The smallest share of the ring that an instance owns, in percent of an equal share.
    pub least_owned: f64,
    /// The largest share of the ring that an instance owns, in percent of an equal share.
    pub most_owned: f64,
}

/// The maximum number of samples. When it is exceeded, every other sample is dropped and the interval
/// doubles.
const MAX_SAMPLES: usize = 4_096;

impl Series {
    /// An empty series that starts with one sample per second.
    pub fn new() -> Self {
        Self { samples: Vec::new(), interval: Duration::from_secs(1) }
    }

    /// Time of the next sample.
    pub fn next_at(&self) -> Instant {
        self.samples.last().map_or(Instant::START, |last| Instant::from_nanos(last.at_nanos) + self.interval)
    }

    pub fn push(&mut self, sample: Sample) {
        self.samples.push(sample);
        if self.samples.len() > MAX_SAMPLES {
            self.samples = self.samples.iter().step_by(2).copied().collect();
            self.interval *= 2;
        }
    }

    /// All samples, oldest first.
    pub fn samples(&self) -> &[Sample] {
        &self.samples
    }

    pub fn interval(&self) -> Duration {
        self.interval
    }

    /// Removes samples after an instant.
    pub fn truncate(&mut self, after: Instant) {
        self.samples.retain(|sample| sample.at_nanos <= after.nanos());
    }

    /// All samples as CSV with a header.
    pub fn to_csv(&self) -> String {
        let names: Vec<_> = Sample::default().fields().into_iter().map(|(name, _)| name).collect();
        let mut out = names.join(",") + "\n";
        for sample in &self.samples {
            let values: Vec<_> = sample.fields().into_iter().map(|(_, value)| value.to_string()).collect();
            out += &(values.join(",") + "\n");
        }
        out
    }

    /// All samples as a JSON array of objects, whose keys are the CSV column names.
    pub fn to_json(&self) -> String {
        let to_object = |sample: &Sample| Value::Object(sample.fields().into_iter().collect());
        Value::Array(self.samples.iter().map(to_object).collect()).to_string()
    }
}

impl Sample {
    /// Names and values of everything that is exported.
    fn fields(&self) -> Vec<(String, Value)> {
        let mut fields = Vec::new();
        let mut add = |name: &str, value: Value| fields.push((name.to_owned(), value));
        add("seconds", (self.at_nanos as f64 / 1e9).into());
        add("agreeing", self.agreeing.into());
        add("observers", self.observers.into());
        for (prefix, counts) in [("messages", self.messages), ("bytes", self.bytes)] {
            for (kind, count) in MessageKind::ALL.into_iter().zip(counts) {
                add(&format!("{prefix}_{}", column_name(kind)), count.into());
            }
        }
        add("pushes_ok", self.pushes_ok.into());
        add("pushes_failed", self.pushes_failed.into());
        add("queries_ok", self.queries_ok.into());
        add("queries_failed", self.queries_failed.into());
        let rounded = |share: f64| (share * 100.0).round() / 100.0;
        add("least_owned_percent", rounded(self.least_owned).into());
        add("most_owned_percent", rounded(self.most_owned).into());
        fields
    }
}

impl Default for Series {
    fn default() -> Self {
        Self::new()
    }
}

/// The part of a column's name that stands for a kind of message. Scripts rely on it.
const fn column_name(kind: MessageKind) -> &'static str {
    match kind {
        MessageKind::Ping => "ping",
        MessageKind::Ack => "ack",
        MessageKind::IndirectPing => "indirect_ping",
        MessageKind::Nack => "nack",
        MessageKind::Gossip => "gossip",
        MessageKind::PushPull => "push_pull",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample(seconds: u64) -> Sample {
        Sample { at_nanos: seconds * 1_000_000_000, ..Sample::default() }
    }

    #[test]
    fn a_long_run_is_downsampled_to_a_bounded_size() {
        let mut series = Series::new();
        for _ in 0..20_000 {
            series.push(Sample { at_nanos: series.next_at().nanos(), ..Sample::default() });
        }
        assert!(series.samples().len() <= MAX_SAMPLES);
        assert!(series.samples().windows(2).all(|pair| pair[0].at_nanos < pair[1].at_nanos));
        assert!(series.interval() > Duration::from_secs(1));
    }

    #[test]
    fn sampling_resumes_where_the_series_was_truncated() {
        let mut series = Series::new();
        (0..10).for_each(|seconds| series.push(sample(seconds)));
        series.truncate(Instant::from_nanos(4_500_000_000));
        assert_eq!((series.samples().len(), series.next_at().nanos()), (5, 5_000_000_000));
    }

    #[test]
    fn csv_rows_have_as_many_columns_as_the_header() {
        let mut series = Series::new();
        series.push(sample(3));
        let csv = series.to_csv();
        let columns: Vec<_> = csv.lines().map(|line| line.split(',').count()).collect();
        assert_eq!(columns, [21, 21], "{csv}");
        assert!(csv.lines().nth(1).unwrap().starts_with("3.0,0,0,"), "{csv}");
    }

    #[test]
    fn the_json_has_an_object_for_each_sample() {
        let mut series = Series::new();
        series.push(sample(3));
        series.push(Sample { bytes: [0, 0, 0, 0, 0, 77], most_owned: 104.567, ..sample(4) });
        let json: Value = serde_json::from_str(&series.to_json()).unwrap();
        assert_eq!((json[0]["seconds"].as_f64(), json[1]["bytes_push_pull"].as_u64()), (Some(3.0), Some(77)));
        assert_eq!(json[1]["most_owned_percent"].as_f64(), Some(104.57));
    }
}
