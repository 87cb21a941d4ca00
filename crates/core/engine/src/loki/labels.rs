//! A stream's labels, sorted, printed and hashed as in Prometheus.
//!
//! Models Prometheus model/labels (labels_common.go, labels_stringlabels.go, sharding_stringlabels.go). One
//! difference: labels with the same name keep their order, while Go's sort may swap them if there are more
//! than 12. Loki's distributor rejects duplicates and empty names anyway
//! (pkg/distributor/validator.go:189-196).

use std::fmt;

use xxhash_rust::xxh64::xxh64;

use crate::base::go::strconv::append_quote;
use crate::base::sort;

/// The label that holds the metric name.
pub(super) const METRIC_NAME: &str = "__name__";

/// Separates names from values in [`Labels::stable_hash`].
const SEPARATOR: u8 = 0xff;

/// One label. Uses bytes because Go's strings need not be UTF-8: `"\xff"` is a valid value to push.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Label {
    /// The name, which may be empty.
    pub name: Box<[u8]>,
    /// The value. An empty value means the same as an absent label, but hashes differently.
    pub value: Box<[u8]>,
}

/// Labels sorted by name, bytewise. `to_string` gives the canonical string, which the stream's key is made from.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Labels(Vec<Label>);

impl Labels {
    /// Sorts the pairs. Keeps empty values, and duplicates in their original order.
    pub fn from_pairs<N, V>(pairs: impl IntoIterator<Item = (N, V)>) -> Self
    where
        N: Into<Vec<u8>>,
        V: Into<Vec<u8>>,
    {
        let mut labels: Vec<Label> = pairs
            .into_iter()
            .map(|(name, value)| Label { name: name.into().into(), value: value.into().into() })
            .collect();
        sort::by(&mut labels, |a, b| a.name.cmp(&b.name));
        Self(labels)
    }

    /// Drops the labels whose value is empty.
    pub fn without_empty(mut self) -> Self {
        self.0.retain(|label| !label.value.is_empty());
        self
    }

    /// Value of the first label with this name.
    pub fn get(&self, name: &str) -> Option<&[u8]> {
        self.0.iter().find(|label| *label.name == *name.as_bytes()).map(|label| &*label.value)
    }

    /// All labels, sorted by name.
    pub fn iter(&self) -> std::slice::Iter<'_, Label> {
        self.0.iter()
    }

    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns a copy with a label set, or removed if the value is empty.
    ///
    /// Like Prometheus' `Builder`, this also drops all labels of a name if any of them has an empty value.
    pub fn with_label(&self, name: &str, value: &[u8]) -> Self {
        let name = name.as_bytes();
        let is_deleted = |label_name: &[u8]| {
            (value.is_empty() && label_name == name)
                || self.0.iter().any(|label| label.value.is_empty() && *label.name == *label_name)
        };
        let mut labels: Vec<Label> =
            self.0.iter().filter(|label| !is_deleted(&label.name)).cloned().collect();
        if !value.is_empty() {
            match labels.iter_mut().find(|label| *label.name == *name) {
                Some(label) => label.value = value.into(),
                None => {
                    let index = labels.partition_point(|label| *label.name < *name);
                    labels.insert(index, Label { name: name.into(), value: value.into() });
                }
            }
        }
        Self(labels)
    }

    /// `labels.StableHash`: the distributor's hash of a stream.
    pub fn stable_hash(&self) -> u64 {
        hash_separated(self.0.iter())
    }

    /// `Labels.HashWithoutLabels`: ignores the given names and `__name__`.
    ///
    /// With no names, this is an ingester's fingerprint of a stream. With `__stream_shard__`, it is the key
    /// of the rate store (loki pkg/ingester/instance.go:436-440, stream.go:123).
    pub fn hash_without_labels(&self, names: &[&str]) -> u64 {
        let is_excluded = |name: &[u8]| {
            name == METRIC_NAME.as_bytes() || names.iter().any(|excluded| excluded.as_bytes() == name)
        };
        hash_separated(self.0.iter().filter(|label| !is_excluded(&label.name)))
    }

    /// `Labels.Hash`: hashes the `stringlabels` encoding that Loki is built with, in which each name and
    /// value is prefixed with its length.
    pub fn hash(&self) -> u64 {
        let mut encoded = Vec::new();
        for text in self.0.iter().flat_map(|label| [&label.name, &label.value]) {
            match text.len() {
                len @ 0..255 => encoded.push(len as u8),
                len => {
                    encoded.push(255);
                    encoded.extend_from_slice(&(len as u32).to_le_bytes()[..3]);
                }
            }
            encoded.extend_from_slice(text);
        }
        xxh64(&encoded, 0)
    }
}

impl<'l> IntoIterator for &'l Labels {
    type Item = &'l Label;
    type IntoIter = std::slice::Iter<'l, Label>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl fmt::Display for Labels {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let length: usize = self.0.iter().map(|label| label.name.len() + label.value.len() + 5).sum();
        let mut out = String::with_capacity(length + 2);
        out.push('{');
        for (i, label) in self.0.iter().enumerate() {
            if i > 0 {
                out.push_str(", ");
            }
            match std::str::from_utf8(&label.name) {
                Ok(name) if is_legacy_name(name) => out.push_str(name),
                _ => append_quote(&mut out, &label.name),
            }
            out.push('=');
            append_quote(&mut out, &label.value);
        }
        out.push('}');
        f.write_str(&out)
    }
}

/// Whether a name needs no quotes: `[a-zA-Z_][a-zA-Z0-9_]*`.
fn is_legacy_name(name: &str) -> bool {
    !name.starts_with(|c: char| c.is_ascii_digit())
        && !name.is_empty()
        && name.bytes().all(|byte| byte == b'_' || byte.is_ascii_alphanumeric())
}

/// Hashes the names and values, each followed by `SEPARATOR`.
fn hash_separated<'l>(labels: impl Iterator<Item = &'l Label>) -> u64 {
    // Each simulated push hashes its labels, and growing would take longer than the hash.
    let mut bytes = Vec::with_capacity(128);
    for label in labels {
        bytes.extend_from_slice(&label.name);
        bytes.push(SEPARATOR);
        bytes.extend_from_slice(&label.value);
        bytes.push(SEPARATOR);
    }
    xxh64(&bytes, 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn labels_from(pairs: &[(&str, &str)]) -> Labels {
        Labels::from_pairs(pairs.iter().copied())
    }

    #[test]
    fn labels_are_sorted_bytewise_and_equal_names_keep_their_order() {
        let labels = labels_from(&[("b", "1"), ("a", "2"), ("_", "3"), ("a", "1"), ("B", "4"), ("é", "5")]);
        assert_eq!(labels.to_string(), r#"{B="4", _="3", a="2", a="1", b="1", "é"="5"}"#);
        assert_eq!(labels.get("a"), Some(&b"2"[..]));
        assert_eq!(labels.get("c"), None);
    }

    #[test]
    fn only_legacy_names_are_printed_without_quotes() {
        for (name, printed) in [
            ("a1_", "a1_"),
            ("1a", r#""1a""#),
            ("", r#""""#),
            ("a.b", r#""a.b""#),
            ("a b", r#""a b""#),
            ("_", "_"),
        ] {
            assert_eq!(labels_from(&[(name, "x")]).to_string(), format!("{{{printed}=\"x\"}}"));
        }
        let non_utf8_labels = Labels::from_pairs([(vec![0xff], vec![b'a', 0xc3])]);
        assert_eq!(non_utf8_labels.to_string(), r#"{"\xff"="a\xc3"}"#);
    }

    #[test]
    fn lengths_of_255_or_more_are_encoded_in_four_bytes() {
        let assert_prefix = |len: usize, prefix: &[u8]| {
            let encoded = [b"\x01a", prefix, &vec![b'x'; len][..]].concat();
            assert_eq!(labels_from(&[("a", &"x".repeat(len))]).hash(), xxh64(&encoded, 0), "{len}");
        };
        assert_prefix(254, &[254]);
        assert_prefix(255, &[255, 255, 0, 0]);
        assert_prefix(70_000, &[255, 0x70, 0x11, 1]);
    }

    #[test]
    fn hashing_without_labels_also_leaves_out_the_metric_name() {
        let all_labels = labels_from(&[("__name__", "m"), ("__stream_shard__", "3"), ("a", "1")]);
        assert_eq!(
            all_labels.hash_without_labels(&["__stream_shard__"]),
            labels_from(&[("a", "1")]).stable_hash()
        );
        let without_name = labels_from(&[("__stream_shard__", "3"), ("a", "1")]);
        assert_eq!(all_labels.hash_without_labels(&[]), without_name.stable_hash());
        assert_ne!(all_labels.stable_hash(), without_name.stable_hash());
    }

    #[test]
    fn setting_a_label_replaces_the_first_of_that_name_and_drops_names_with_empty_values() {
        let base = labels_from(&[("a", "1"), ("a", "2"), ("c", ""), ("c", "3"), ("d", "4")]);
        assert_eq!(base.with_label("a", b"9").to_string(), r#"{a="9", a="2", d="4"}"#);
        assert_eq!(base.with_label("b", b"9").to_string(), r#"{a="1", a="2", b="9", d="4"}"#);
        assert_eq!(base.with_label("c", b"9").to_string(), r#"{a="1", a="2", c="9", d="4"}"#);
        assert_eq!(base.with_label("a", b"").to_string(), r#"{d="4"}"#);
        assert_eq!(base.without_empty().to_string(), r#"{a="1", a="2", c="3", d="4"}"#);
    }
}
