//! The Prometheus text format, version 0.0.4, as the Go client writes it: metrics sorted by name, samples
//! sorted by labels.

use std::collections::BTreeMap;
use std::fmt;

pub(super) const CONTENT_TYPE: &str = "text/plain; version=0.0.4; charset=utf-8; escaping=underscores";

/// A set of metrics with their samples, which `Display` renders in the Prometheus text format.
#[derive(Debug, Default)]
pub(super) struct Exposition {
    families: BTreeMap<String, MetricFamily>,
}

#[derive(Debug)]
struct MetricFamily {
    help: &'static str,
    kind: MetricKind,
    samples: BTreeMap<LabelPairs, f64>,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum MetricKind {
    Counter,
    Gauge,
}

/// Label names and values, sorted by name.
type LabelPairs = Vec<(&'static str, String)>;

impl Exposition {
    /// Adds one sample. `labels` must be sorted by name.
    pub(super) fn add(
        &mut self,
        kind: MetricKind,
        name: impl Into<String>,
        help: &'static str,
        labels: &[(&'static str, &str)],
        value: f64,
    ) {
        let new_family = || MetricFamily { help, kind, samples: BTreeMap::new() };
        let labels = labels.iter().map(|(name, value)| (*name, (*value).to_owned())).collect();
        self.families.entry(name.into()).or_insert_with(new_family).samples.insert(labels, value);
    }
}

impl fmt::Display for Exposition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (name, family) in &self.families {
            let kind = match family.kind {
                MetricKind::Counter => "counter",
                MetricKind::Gauge => "gauge",
            };
            writeln!(f, "# HELP {name} {}\n# TYPE {name} {kind}", family.help)?;
            for (labels, value) in &family.samples {
                f.write_str(name)?;
                for (index, (label_name, label_value)) in labels.iter().enumerate() {
                    let separator = if index == 0 { '{' } else { ',' };
                    write!(f, "{separator}{label_name}=\"{}\"", escape_label_value(label_value))?;
                }
                writeln!(f, "{} {}", if labels.is_empty() { "" } else { "}" }, format_float(*value))?;
            }
        }
        Ok(())
    }
}

fn escape_label_value(text: &str) -> String {
    text.replace('\\', "\\\\").replace('\n', "\\n").replace('"', "\\\"")
}

/// Formats a finite number like Go's `strconv.FormatFloat(value, 'g', -1, 64)`.
fn format_float(value: f64) -> String {
    /// The decimal exponents for which Go doesn't use scientific notation.
    const PLAIN_EXPONENTS: std::ops::Range<i32> = -4..6;

    // Like Go, Rust prints the fewest digits that identify the number.
    let shortest = format!("{value:e}");
    let (digits, exponent) = shortest.split_once('e').unwrap_or((&shortest, "0"));
    let exponent: i32 = exponent.parse().unwrap_or_default();
    if PLAIN_EXPONENTS.contains(&exponent) {
        return value.to_string();
    }
    let sign = if exponent < 0 { '-' } else { '+' };
    format!("{digits}e{sign}{:02}", exponent.abs())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn floats_are_formatted_as_in_go() {
        let cases = [
            (0.0, "0"),
            (3.0, "3"),
            (999_999.0, "999999"),
            (1_000_000.0, "1e+06"),
            (1_795_342_292.0, "1.795342292e+09"),
            (0.000_123_134, "0.000123134"),
            (1.000_701_849_000_000_1, "1.0007018490000001"),
            (6.619e-6, "6.619e-06"),
            (-62_135_596_800.0, "-6.21355968e+10"),
        ];
        for (value, text) in cases {
            assert_eq!(format_float(value), text);
        }
    }

    #[test]
    fn metrics_are_sorted_by_name_and_samples_by_label() {
        let mut exposition = Exposition::default();
        exposition.add(MetricKind::Counter, "b_total", "Bees.", &[], 2.0);
        exposition.add(MetricKind::Gauge, "a", "Ays.", &[("key", "z\"\\\n"), ("state", "x")], 1.0);
        exposition.add(MetricKind::Gauge, "a", "Ays.", &[("key", "b"), ("state", "y")], 0.0);
        let text = "# HELP a Ays.\n# TYPE a gauge\na{key=\"b\",state=\"y\"} 0\n\
                    a{key=\"z\\\"\\\\\\n\",state=\"x\"} 1\n# HELP b_total Bees.\n# TYPE b_total counter\nb_total 2\n";
        assert_eq!(exposition.to_string(), text);
    }
}
