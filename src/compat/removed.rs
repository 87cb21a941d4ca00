//! Released items that have no successor of the same shape.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::base::markdown::{TextSpan, parse_spans};
use crate::base::time::DurationStyle;
use crate::doctor::config::edit::redact::redact_values;
use crate::doctor::finding::prose::is_runnable;

#[deprecated = "use `base::time::DurationStyle::Kubernetes`"]
pub fn short_age(age: Duration) -> String {
    DurationStyle::Kubernetes.format(age)
}

/// Replaces every value that may be a secret with `x`, or with `y` on `changed_lines`.
#[deprecated = "the links of plans redact their files themselves"]
pub fn masked(text: &str, changed_lines: &BTreeSet<usize>) -> Option<String> {
    redact_values(text, &|_, line| changed_lines.contains(&line))
}

/// The commands in a text that can be run as they are.
#[deprecated = "use `doctor::finding::prose::split_into_passages`"]
pub fn commands(text: &str) -> Vec<&str> {
    let commands = parse_spans(text).into_iter().filter_map(|span| match span {
        TextSpan::Code(code) if is_runnable(code) => Some(code),
        _ => None,
    });
    commands.collect()
}
