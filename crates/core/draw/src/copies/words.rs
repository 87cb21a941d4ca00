//! The picture's legend, and its text alternative.

use std::time::Duration;

use ringside_engine::base::text::format_list;
use ringside_engine::base::time::DurationStyle;
use ringside_engine::sim::lines::{Acceptance, LineAccount, LineSpan, LineState, Refusal};

use super::grid::{Answer, Cell, Copies, Place};

impl Cell {
    pub(super) const fn label(self) -> &'static str {
        match self {
            Self::Accepted => "accepted",
            Self::Waiting => "refused, still with the client",
            Self::Resent => "refused, then sent again",
            Self::Dropped => "refused, and maybe dropped",
            Self::Memory => "in memory",
            Self::Unreached => "in memory, out of reach",
            Self::Wal => "only on its disk (WAL)",
            Self::Flushed | Self::JustFlushed => "flushed",
            Self::Findable => "stored",
            Self::Unindexed => "stored, waiting for the index",
            Self::IndexLost => "stored, without an index",
            Self::Gone => "gone",
            Self::Missed => "not received",
            Self::Restarting => "missed in its restart",
            Self::Count(_) | Self::Blank => "long stored",
        }
    }
}

impl Answer {
    /// `16 of 24 lines`, or a range if that depends on which ingesters respond first.
    pub(super) fn describe_count(&self) -> String {
        let Ok(states) = &self.result else { return "no lines".to_owned() };
        let count = |worst: LineState| states.iter().flatten().filter(|state| **state <= worst).count();
        let least = count(LineState::Safe);
        let most = count(LineState::SometimesHidden);
        let range = if least == most { most.to_string() } else { format!("{least} to {most}") };
        format!("{range} of {} lines", states.len())
    }
}

impl Copies {
    /// Everything that the picture shows, row by row and oldest line first.
    pub fn describe(&self) -> String {
        let mut text = String::new();
        for row in self.rows.iter().filter(|row| row.place != Place::Total && !row.cells.is_empty()) {
            let runs: Vec<_> = row
                .cells
                .chunk_by(PartialEq::eq)
                .map(|run| format!("{} {}", run.len(), run[0].label()))
                .collect();
            let note = if row.note.is_empty() { String::new() } else { format!(" ({})", row.note) };
            text += &format!("{}{note}: {}. ", row.name, runs.join("; "));
        }
        for answer in &self.answers {
            let outcome = answer
                .result
                .as_ref()
                .map_or_else(Clone::clone, |_| format!("A query returns {}", answer.describe_count()));
            text += &format!("{}. ", format!("{outcome} {}", answer.when).trim_end());
        }
        let states = LineState::ALL.map(|state| format!("{} {}", self.count(state), state.label()));
        text + &format!("Of these lines: {}.", format_list(&states))
    }
}

/// How much of a stream isn't safe. The columns are only a sample, so this gives lengths of time.
pub(super) fn describe_stream(spans: &[LineSpan], account: &LineAccount<'_>) -> String {
    let mut seconds = [0; LineState::ALL.len()];
    let mut resent = 0;
    let mut refused = 0;
    for span in spans {
        let length = span.seconds.end.abs_diff(span.seconds.start);
        match &span.outcome {
            // Lines that were sent again share the fate of the first one after them.
            Acceptance::Accepted(fate) => {
                seconds[fate.state as usize] += length + std::mem::take(&mut resent)
            }
            Acceptance::Refused(Refusal::Resent { .. }) => resent = length,
            Acceptance::Refused(_) => refused += length,
        }
    }
    let label_of = |state| match state {
        LineState::Hidden if account.query_plans().is_empty() => "unreachable",
        _ => state.label(),
    };
    let unsafe_states =
        LineState::ALL[1..].iter().rev().map(|state| (seconds[*state as usize], label_of(*state)));
    let parts = unsafe_states.chain([(refused, "refused")]).filter(|(seconds, _)| *seconds > 0);
    let parts: Vec<_> = parts
        .map(|(seconds, label)| {
            format!("{} of {label}", DurationStyle::Short.format(Duration::from_secs(seconds)))
        })
        .collect();
    match parts[..] {
        _ if spans.is_empty() => "No log line has been sent yet.".to_owned(),
        [] => "All of this stream’s lines are safe.".to_owned(),
        _ => format!("This stream has {} lines.", format_list(&parts)),
    }
}
