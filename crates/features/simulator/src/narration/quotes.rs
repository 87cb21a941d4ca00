//! What the player quotes below its picture: faults that the picture lacks, a pod's log lines, and clients' errors.

use std::ops::RangeInclusive;

use ringside_draw::sheet::RequestError;
use ringside_engine::base::time::Instant;

use crate::pods::bars::list_undrawn_faults;
use crate::run::branch::Branch;
use crate::run::log_store::StoredLogLine;

const FAILED_JOIN: &str = "failed to fast-join";
const SUCCESSFUL_JOIN: &str = "joining memberlist cluster succeeded";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Quote {
    pub kind: QuoteKind,
    /// Whose words they are. It is empty for a fault.
    pub label: String,
    pub text: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum QuoteKind {
    Fault,
    FailedJoin,
    SuccessfulJoin,
    Error,
}

impl QuoteKind {
    /// As style sheets call it.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Fault => "fault",
            Self::FailedJoin => "failed-join",
            Self::SuccessfulJoin => "successful-join",
            Self::Error => "request-error",
        }
    }
}

/// For a step from `start` to the cursor.
pub fn list_quotes(run: &Branch, start: Instant, errors: Vec<RequestError>, shows_pods: bool) -> Vec<Quote> {
    let faults = list_undrawn_faults(run.simulation(), shows_pods);
    let faults = faults.into_iter().map(|text| Quote { kind: QuoteKind::Fault, label: String::new(), text });
    let errors = match &errors[..] {
        [push, query] if push.text == query.text => vec![RequestError { label: "Error", ..push.clone() }],
        _ => errors,
    };
    let errors = errors.into_iter().map(|RequestError { label, text }| Quote {
        kind: QuoteKind::Error,
        label: label.to_owned(),
        text,
    });
    faults.chain(quote_join(run, start)).chain(errors).collect()
}

/// The last line since `start` in which a pod failed to fast-join, or else the one in which such a pod joined after all.
pub fn quote_join(run: &Branch, start: Instant) -> Option<Quote> {
    let find = |message: &'static str, time: RangeInclusive<Instant>| {
        run.record().log.within(time).rev().filter(move |it| it.line.message.starts_with(message))
    };
    // Its process must be the one that failed.
    let has_failed_before = |success: &&StoredLogLine| {
        let last_exit = run.record().last_exit(success.pod, success.at);
        let from = last_exit.map_or(start, |(at, _)| at);
        find(FAILED_JOIN, from..=success.at).any(|failure| failure.pod == success.pod)
    };
    let (kind, StoredLogLine { pod, line, clock, .. }) = match find(FAILED_JOIN, start..=run.now()).next() {
        Some(failure) => (QuoteKind::FailedJoin, failure),
        None => {
            (QuoteKind::SuccessfulJoin, find(SUCCESSFUL_JOIN, start..=run.now()).find(has_failed_before)?)
        }
    };

    let text = line.to_logfmt(*clock);
    let label = run.simulation().pods.get(*pod as usize)?.name.to_string();
    Some(Quote { kind, label, text: text[text.find("msg=")?..].to_owned() })
}
