//! The amounts of log lines in words.

use super::lines::{FlowPicture, StreamLines, count};

/// Minutes go on beyond an hour, so that a growing amount is seen to grow.
pub(super) fn format_span(seconds: i64) -> String {
    match seconds {
        ..100 => format!("{seconds} s"),
        100..36_000 => format!("{} min", (seconds + 30) / 60),
        _ => format!("{} h", (seconds + 1_800) / 3_600),
    }
}

pub fn format_amount(lines: i64) -> String {
    if lines == 0 { "no lines".into() } else { format!("{} of lines", format_span(lines)) }
}

impl StreamLines {
    /// An amount that grows with an outage.
    pub(super) fn describe_backlog(&self, lines: i64) -> String {
        if self.hides_amounts { "Lines".into() } else { format_amount(lines) }
    }
}

impl FlowPicture {
    /// The text alternative, without the single cards.
    pub fn describe(&self) -> String {
        let lines = &self.lines;
        let mut text = self.pods.describe();
        for card in self.pods.areas.iter().flat_map(|area| area.cards()).filter(|card| card.has_pile) {
            let Some(pile) = card.pod.and_then(|pod| lines.pile(pod)) else { continue };
            let memory = format_amount(count(&pile.memory));
            let wal = format_amount(count(lines.wal_of(pile)));
            text += &format!(" {} has {memory} in memory, and {wal} in its WAL.", card.name);
        }
        for (amount, fate) in [
            (lines.flushed, "are flushed"),
            (lines.waiting, "wait in the client"),
            (lines.dropped, "may have been dropped by the client"),
        ] {
            if amount > 0 {
                text += &format!(" {} {fate}.", lines.describe_backlog(amount));
            }
        }
        if lines.lost > 0 {
            text += &format!(" {}.", self.describe_loss());
        }
        text
    }

    pub(super) fn describe_loss(&self) -> String {
        let amount = if self.lines.are_all_lost {
            "All stored logs".to_owned()
        } else {
            self.lines.describe_backlog(self.lines.lost)
        };
        format!("{amount} are lost")
    }
}
