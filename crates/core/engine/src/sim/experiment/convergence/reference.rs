//! Parses a JSON file of convergence times that were measured on real memberlist clusters.

use std::time::Duration;

use serde::Deserialize;

use super::ConvergenceMetric;

/// Samples measured on real clusters, by cluster size.
#[derive(Debug, Clone, PartialEq)]
pub struct ReferenceData {
    /// One case per cluster size, in the order of the file.
    pub cases: Vec<ReferenceCase>,
}

/// The samples that were measured for one cluster size.
#[derive(Debug, Clone, PartialEq)]
pub struct ReferenceCase {
    /// The number of nodes in the cluster.
    pub nodes: usize,
    samples: [Vec<Duration>; 5],
}

/// Why a file has no usable samples.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReferenceError {
    /// The file is not valid JSON of the expected shape.
    #[error("not a file of convergence samples: {0}")]
    Format(String),
    #[error("no cases: give at least one cluster size with its samples")]
    Empty,
    /// A cluster has too few nodes, or too many to simulate.
    #[error("case {index}: {nodes} nodes; give 2 to {MAX_NODES}")]
    Nodes {
        /// The zero-based index of the case.
        index: usize,
        nodes: u64,
    },
    /// A metric has no samples, or a negative sample.
    #[error("case {index}: {metric} needs samples, each a time that is not negative")]
    Samples {
        /// The zero-based index of the case.
        index: usize,
        metric: &'static str,
    },
}

/// The largest cluster that can be simulated in reasonable time.
const MAX_NODES: u64 = 1000;

#[derive(Deserialize)]
struct RawReference {
    cases: Vec<RawCase>,
}

#[derive(Deserialize)]
struct RawCase {
    nodes: u64,
    message_to_half_ms: RawSamples,
    message_to_all_ms: RawSamples,
    kill_to_first_suspect_s: RawSamples,
    kill_to_first_dead_s: RawSamples,
    kill_to_dead_everywhere_s: RawSamples,
}

#[derive(Deserialize)]
struct RawSamples {
    samples: Vec<f64>,
}

impl ReferenceData {
    /// Reads JSON: `{"cases": [{"nodes": N, "message_to_all_ms": {"samples": [..]}, ..}]}`. The name of each metric
    /// ends with its unit. Other fields are ignored.
    pub fn parse(text: &str) -> Result<Self, ReferenceError> {
        let file: RawReference =
            serde_json::from_str(text).map_err(|error| ReferenceError::Format(error.to_string()))?;
        if file.cases.is_empty() {
            return Err(ReferenceError::Empty);
        }
        let cases = file.cases.into_iter().enumerate().map(|(index, case)| case.validate(index));
        Ok(Self { cases: cases.collect::<Result<_, _>>()? })
    }
}

impl ReferenceCase {
    /// The samples of one metric, which are never empty.
    pub fn samples(&self, metric: ConvergenceMetric) -> &[Duration] {
        &self.samples[metric as usize]
    }
}

impl RawCase {
    fn validate(self, index: usize) -> Result<ReferenceCase, ReferenceError> {
        if !(2..=MAX_NODES).contains(&self.nodes) {
            return Err(ReferenceError::Nodes { index, nodes: self.nodes });
        }
        let samples_with_units = [
            (self.message_to_half_ms, 1e3),
            (self.message_to_all_ms, 1e3),
            (self.kill_to_first_suspect_s, 1.0),
            (self.kill_to_first_dead_s, 1.0),
            (self.kill_to_dead_everywhere_s, 1.0),
        ];
        let mut samples = <[Vec<Duration>; 5]>::default();
        for (((raw_samples, units_per_second), samples), metric) in
            samples_with_units.into_iter().zip(&mut samples).zip(ConvergenceMetric::ALL)
        {
            let times =
                raw_samples.samples.iter().map(|time| Duration::try_from_secs_f64(time / units_per_second));
            *samples = times.collect::<Result<_, _>>().unwrap_or_default();
            if samples.is_empty() {
                return Err(ReferenceError::Samples { index, metric: metric.name() });
            }
        }
        Ok(ReferenceCase { nodes: self.nodes as usize, samples })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const METRICS: &str = r#""message_to_half_ms":{"samples":[97.5]},"message_to_all_ms":{"samples":[103.057,20]},
        "kill_to_first_suspect_s":{"samples":[8.34]},"kill_to_first_dead_s":{"samples":[28.3]},
        "kill_to_dead_everywhere_s":{"samples":[28.3],"trials":1}"#;

    fn parse(cases: &str) -> Result<ReferenceData, String> {
        ReferenceData::parse(&format!("{{\"cases\":[{cases}]}}")).map_err(|error| error.to_string())
    }

    #[test]
    fn samples_are_read_in_their_unit() {
        let reference = parse(&format!("{{\"nodes\":3,{METRICS}}}")).unwrap();
        let case = &reference.cases[0];
        assert_eq!(case.nodes, 3);
        assert_eq!(
            case.samples(ConvergenceMetric::MessageToAll),
            [103_057, 20_000].map(Duration::from_micros)
        );
        assert_eq!(case.samples(ConvergenceMetric::KillToFirstSuspect), [Duration::from_millis(8340)]);
    }

    #[test]
    fn invalid_files_are_rejected_with_advice() {
        assert!(parse("7").unwrap_err().starts_with("not a file of convergence samples: invalid type"));
        assert_eq!(parse("").unwrap_err(), "no cases: give at least one cluster size with its samples");
        let single_node = format!("{{\"nodes\":1,{METRICS}}}");
        assert_eq!(parse(&single_node).unwrap_err(), "case 0: 1 nodes; give 2 to 1000");
        for invalid_samples in ["[]", "[-1]", "[1e300]"] {
            let case = format!("{{\"nodes\":3,{}}}", METRICS.replace("[8.34]", invalid_samples));
            assert_eq!(
                parse(&case).unwrap_err(),
                "case 0: kill_to_first_suspect needs samples, each a time that is not negative"
            );
        }
    }
}
