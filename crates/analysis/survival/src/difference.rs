//! The cells in which one table is worse than another.

use ringside_change::event::Event;
use ringside_change::outcome::{Column, EventOutcome, LineOutcome, RequestLevel};

use super::table::Outcomes;

/// What a change of a cell is about, the most important first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rank {
    LostLines,
    UpgradeFailures,
    /// Clients drop lines in it, but no accepted line is lost, and it is far rarer than an upgrade.
    GatewayOutage,
    OtherFailures,
    HiddenLines,
    Retries,
    /// A WAL replay can drop a few lines of idle streams or parallel senders.
    RareLoss,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Difference {
    pub rank: Rank,
    pub row: usize,
    pub column: Column,
}

/// The cells in which `first` is clearly worse than `second`. An event that can't happen does no harm.
pub fn find_worse_cells(events: &[Event], first: &Outcomes, second: &Outcomes) -> Vec<Difference> {
    let mut cells = Vec::new();
    for (row, event) in events.iter().enumerate() {
        let [first, second] = [first[row], second[row]].map(Option::unwrap_or_default);
        for (column, requests, other) in
            [(Column::Pushes, first.pushes, second.pushes), (Column::Queries, first.queries, second.queries)]
        {
            let rank = match requests.level {
                RequestLevel::Retried => Rank::Retries,
                RequestLevel::Incomplete => Rank::HiddenLines,
                _ if *event == Event::Upgrade => Rank::UpgradeFailures,
                _ if *event == Event::GatewayLoss => Rank::GatewayOutage,
                _ => Rank::OtherFailures,
            };
            if requests.is_worse_than(other) {
                cells.push(Difference { rank, row, column });
            }
        }
        if first.lines > second.lines {
            let rank = match event {
                Event::GatewayLoss if first.lines == LineOutcome::Dropped => Rank::GatewayOutage,
                _ if may_lose_lines(first) => Rank::LostLines,
                _ => Rank::HiddenLines,
            };
            cells.push(Difference { rank, row, column: Column::Lines });
        } else if first.rests_on_replay && !second.rests_on_replay && second.lines == LineOutcome::Safe {
            cells.push(Difference { rank: Rank::RareLoss, row, column: Column::Lines });
        }
    }
    cells
}

/// Whether some lines may never come back, as opposed to those that are hidden for a while.
pub fn may_lose_lines(outcome: EventOutcome) -> bool {
    outcome.lines >= LineOutcome::Unknown
}
