//! Released items that have no successor of the same shape.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::time::Duration;

use crate::base::markdown::{TextSpan, parse_spans};
use crate::base::time::DurationStyle;
use crate::doctor::config::edit::redact::redact_values;
use crate::doctor::finding::prose::is_runnable;
use crate::loki::service::Availability;
use crate::simulator::health::verdicts::RequestVerdict;

#[deprecated = "a `ListedPod` says whether it is down"]
pub const NOT_RUNNING: &str = ", says Kubernetes";

#[deprecated = "use `base::time::DurationStyle::Kubernetes`"]
pub fn short_age(age: Duration) -> String {
    DurationStyle::Kubernetes.format(age)
}

/// Removes user names and passwords from the addresses in a text: `http://bob:secret@host/` becomes `http://host/`.
#[deprecated = "use `base::redact::redact`, which also masks secret query parameters"]
pub fn without_user(text: &str) -> Cow<'_, str> {
    if !text.contains('@') {
        return Cow::Borrowed(text);
    }
    let mut clean = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find("://") {
        let (before, after) = rest.split_at(at + 3);
        clean.push_str(before);
        let ends =
            |c: char| c.is_whitespace() || matches!(c, '/' | '\\' | '?' | '#' | '"' | '\'' | '`' | '<' | '>');
        let host = &after[..after.find(ends).unwrap_or(after.len())];
        rest = &after[host.rfind('@').map_or(0, |at| at + 1)..];
    }
    clean.push_str(rest);
    Cow::Owned(clean)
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

impl RequestVerdict {
    /// Overrides the verdict because some requests failed in the last 30 s although the ring looks healthy.
    /// `request_kind` is "pushes" or "queries".
    #[deprecated = "set `service`, `word` and `sentence`"]
    pub fn mark_recent_failures(&mut self, request_kind: &str) {
        let summary =
            format!("Some clients’ {request_kind} failed in the last 30 s, although by the ring they work.");
        self.override_ring_verdict(
            self.service.min(Availability::NoSpare),
            format!("some {request_kind} failed"),
            summary,
        );
    }

    /// Overrides the verdict because cut links make some requests fail although the ring looks healthy.
    /// `reason` says which pod can't reach which ingesters.
    #[deprecated = "set `service`, `word` and `sentence`"]
    pub fn mark_cut_off(&mut self, request_kind: &str, reason: &str) {
        let summary = format!("Some {request_kind} fail, although by the ring they work: {reason}.");
        self.override_ring_verdict(Availability::Fails, format!("some {request_kind} fail"), summary);
    }

    /// Overrides the verdict because no process is left to accept the requests.
    #[deprecated = "set `service`, `word` and `sentence`"]
    pub fn mark_no_entry_point(&mut self, request_kind: &str) {
        self.override_ring_verdict(
            Availability::Fails,
            format!("{request_kind} fail"),
            format!("No pod is left to take {request_kind}."),
        );
    }

    fn override_ring_verdict(&mut self, availability: Availability, label: String, summary: String) {
        let ring_summary = std::mem::replace(&mut self.sentence, summary);
        self.arithmetic.insert(0, ring_summary);
        (self.service, self.word) = (availability, label);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_user_removes_only_the_user_and_the_password() {
        for (text, clean) in [
            ("http://bob:secret@host/", "http://host/"),
            ("a 'redis://:p@ss@r' and https://x@y", "a 'redis://r' and https://y"),
            ("http://host/a@b?token=d@e", "http://host/a@b?token=d@e"),
            ("mail bob@host", "mail bob@host"),
        ] {
            assert_eq!(without_user(text), clean);
        }
    }
}
