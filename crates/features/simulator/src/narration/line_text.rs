//! Puts the status of the log lines into words: what has become of them, why, and what brings them back.

use ringside_change::lines::LineVerdict;
use ringside_change::outcome::{AssumedTime, LineOutcome};
use ringside_change::words::ALL_LOST;
use ringside_cluster::shape::omissions::explain_omission;
use ringside_draw::pods::unit::Unit;
use ringside_draw::timeline::{LineLevel, format_share};
use ringside_engine::base::time::Instant;
use ringside_engine::loki::service::Availability;
use ringside_engine::sim::Simulation;
use ringside_engine::sim::lines::{Cause, LineGap, LineState};

use crate::health::lines::{LineStatus, REPLAY_EXCEPTION};
use crate::health::usual_tokens::describe_usual_share;
use crate::story::ingester_names::{format_ingester_count, list_ingesters};
use crate::story::sentences::Sentences;

impl LineStatus {
    /// The text of a chip.
    pub fn label(&self) -> &'static str {
        match self.level {
            LineLevel::Safe if self.has_refused => "accepted log lines are safe",
            LineLevel::Safe => "log lines are safe",
            LineLevel::NoneAccepted => "no log lines are accepted",
            LineLevel::Unknown if self.omission.is_some() => "log lines may not be safe",
            LineLevel::Unknown => "log lines aren’t counted",
            LineLevel::Offline if self.has_refused => "no accepted log lines are lost",
            LineLevel::Offline => "no log lines are lost",
            LineLevel::Dropped if !self.has_refused => "clients may have dropped log lines",
            LineLevel::Dropped => "clients may drop log lines",
            LineLevel::Hidden => "some log lines are hidden",
            LineLevel::Lost if self.are_all_lost() => ALL_LOST,
            LineLevel::Lost if self.verdict.outcome == LineOutcome::UnflushedLost => {
                "recent log lines are lost"
            }
            LineLevel::Lost => "some log lines are lost",
        }
    }

    /// Whether every stream has lost its stored lines.
    pub(crate) fn are_all_lost(&self) -> bool {
        self.verdict.outcome == LineOutcome::AllLost && self.share >= 1.0
    }

    /// The kind of chip, among those of requests, that has the right colour.
    pub const fn severity(&self) -> Availability {
        match self.level {
            LineLevel::Safe => Availability::Works,
            LineLevel::Lost => Availability::Fails,
            _ => Availability::NoSpare,
        }
    }

    /// How many streams are affected, such as `in 73 % of streams; about 50 % with Loki’s 128 tokens`.
    pub fn extent(&self) -> Option<String> {
        // It comes from one random ring, so a large share is off by a few points.
        let rounded = self
            .usual_share
            .map(|share| if (0.2..0.95).contains(&share) { (share * 20.0).round() / 20.0 } else { share });
        let usual = rounded.map(|share| format!("; {}", describe_usual_share(share)));
        self.level
            .has_gaps()
            .then(|| format!("in {} of streams{}", format_share(self.share), usual.unwrap_or_default()))
    }

    /// The reason for the worst gap that lasts longest, and what closes it. Empty if there is none.
    pub(super) fn advice(&self, simulation: &Simulation) -> Sentences {
        let worst = self.gaps.iter().filter(|gap| gap.state == self.gaps[0].state);
        let longest = worst.max_by_key(|gap| gap.safe_at.unwrap_or(Instant::NEVER));
        longest.map(|gap| explain_gap(gap, self.verdict, simulation)).unwrap_or_default()
    }

    /// Every reason for a gap, and what becomes of refused lines.
    pub fn explanation(&self, simulation: &Simulation) -> String {
        let mut text = Sentences::new(match self.level {
            LineLevel::Safe => "Every query that succeeds returns all lines that Loki accepted.",
            LineLevel::Unknown if let Some(omission) = self.omission => explain_omission(omission),
            LineLevel::Unknown => {
                "This ring has changed too often to count them here. Save the run for `ringside run`."
            }
            LineLevel::Dropped => "Lines were refused for over 4 minutes, after which clients may give up.",
            LineLevel::Hidden => "Queries succeed without them, and nothing warns of that.",
            LineLevel::NoneAccepted | LineLevel::Offline | LineLevel::Lost => "",
        });
        for (index, gap) in self.gaps.iter().enumerate() {
            if self.gaps[..index].iter().all(|worse| worse.cause != gap.cause) {
                text = text.chain(explain_gap(gap, self.verdict, simulation));
            }
        }
        if self.rests_on_replay {
            text = text.then(REPLAY_EXCEPTION);
        }
        if self.has_refused && self.level != LineLevel::Dropped {
            text = text.then(
                "Alloy and Promtail retry refused lines for about 4 minutes, and some clients for seconds.",
            );
        }
        text.to_string()
    }
}

fn explain_gap(gap: &LineGap, verdict: LineVerdict, simulation: &Simulation) -> Sentences {
    let pods = gap.pods.iter().filter_map(|pod| simulation.pods.get(*pod as usize));
    let names: Vec<_> = pods.map(|pod| &*pod.name).collect();
    let (who, disks, run) = match names.len() {
        1 => (list_ingesters(&names, simulation).to_string(), "disk", "it runs"),
        count => (format_ingester_count(count), "disks", "those run"),
    };
    let unit = Unit::of(simulation);
    let reason = match gap.cause {
        Cause::ObjectStoreDown => "Queries succeed without the flushed lines.".to_owned(),
        Cause::IngesterStopped => format!("Some lines are on the {disks} of {who}, where no query looks."),
        Cause::IngesterUnreached => format!("Some lines are in {who}, which queries can’t use."),
        Cause::IndexPending => "Some lines are flushed, but queriers don’t have their index yet.".to_owned(),
        Cause::IncompleteReplay => {
            format!("Pushes reached {who} during a WAL replay, which then skips some lines.")
        }
        Cause::TooFewCopies => "Some lines have so few copies that a query can skip them all.".to_owned(),
        Cause::IndexLost => format!("The index of flushed lines was lost with the {disks} of {who}."),
        Cause::OwnDirectory => {
            format!("Old lines are on the {disks} of {who}, where other {unit}s don’t look.")
        }
        Cause::ChunksLost => format!("Flushed lines were lost with the {disks} of {who}."),
        Cause::DiskLost | Cause::NoWal if verdict.is_flush_cut_short => {
            format!(
                "The grace period ends before the flush, {}.",
                AssumedTime::Flush.describe_for(&simulation.world.options)
            )
        }
        Cause::DiskLost if verdict.outcome == LineOutcome::AllLost => {
            format!("All stored lines, old and new, were lost with the {disks} of {who}.")
        }
        Cause::DiskLost => format!("Lines that weren’t flushed were lost with the {disks} of {who}."),
        Cause::NoWal => format!("Lines were only in the memory of {who}, without a WAL."),
    };
    let outlook = match (gap.cause, gap.safe_at) {
        (Cause::ObjectStoreDown, _) => "They return with the object store.".to_owned(),
        (Cause::IngesterStopped, _) => format!("They return when {run} again."),
        (Cause::IngesterUnreached, _) => "They return when all queriers can.".to_owned(),
        (Cause::IncompleteReplay, _) if gap.state == LineState::Lost => {
            "Nothing brings them back.".to_owned()
        }
        (Cause::IndexPending | Cause::IncompleteReplay | Cause::TooFewCopies, Some(at)) => {
            let sampled_at = Instant::from_nanos(at.nanos().next_multiple_of(1_000_000_000));
            format!("They return by {}.", sampled_at.format_stopwatch(0))
        }
        (Cause::IndexPending | Cause::IncompleteReplay | Cause::TooFewCopies, None) => String::new(),
        (Cause::OwnDirectory, _) => format!("Only storage that all {unit}s share prevents that."),
        (Cause::IndexLost | Cause::ChunksLost | Cause::DiskLost | Cause::NoWal, _) => {
            "Nothing brings them back.".to_owned()
        }
    };
    Sentences::new(reason).then(outlook)
}
