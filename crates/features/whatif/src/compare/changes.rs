//! The cells that differ between the tables of two clusters.

use ringside_change::cell::Cell;
use ringside_change::event::Event;
use ringside_change::outcome::{Column, LineOutcome};
use ringside_change::words::describe_event;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::sort;
use ringside_survival::difference::{Difference, find_worse_cells};
use ringside_survival::table::{Outcomes, ROW_COUNT, judge_all};

/// Both lists begin with what matters most.
#[derive(Debug, Default)]
pub(crate) struct TableChanges {
    /// False if a cluster doesn't work without any event, or can't be simulated.
    pub(crate) is_known: bool,
    pub(crate) gains: Vec<CellChange>,
    pub(crate) setbacks: Vec<CellChange>,
}

#[derive(Debug)]
pub(crate) struct CellChange {
    /// What follows "if".
    pub(crate) event: String,
    pub(crate) columns: &'static str,
    pub(crate) is_of_lines: bool,
    /// `None` if the event can't happen now.
    pub(crate) now: Option<Cell>,
    pub(crate) after: Cell,
    pub(crate) lines: [LineOutcome; 2],
}

fn list_outcomes(shape: ClusterShape, events: [Event; ROW_COUNT]) -> Option<Outcomes> {
    shape.spare()?;
    let runs = judge_all(shape, events).ok()?;
    Some(std::array::from_fn(|row| Some(runs[row].as_ref()?.outcome)))
}

impl TableChanges {
    pub(crate) fn between(shapes @ [now, after]: [ClusterShape; 2]) -> Self {
        if now == after {
            return Self { is_known: true, ..Self::default() };
        }
        let events = Event::of_table(now);
        let [Some(before), Some(later)] = shapes.map(|shape| list_outcomes(shape, events)) else {
            return Self::default();
        };

        let to_change = |&Difference { row, column, .. }: &Difference| {
            let event = events[row];
            let outcome = later[row]?;
            Some(CellChange {
                event: describe_event(now, event),
                columns: column.title(),
                is_of_lines: column == Column::Lines,
                now: before[row].map(|outcome| Cell::of(column, event, outcome, now)),
                after: Cell::of(column, event, outcome, after),
                lines: [before[row].map_or(LineOutcome::Safe, |outcome| outcome.lines), outcome.lines],
            })
        };
        let list = |cells: Vec<Difference>| {
            let rank_of_row = |row| cells.iter().filter(|cell| cell.row == row).map(|cell| cell.rank).min();
            let mut ordered = cells.clone();
            sort::by_key(&mut ordered, |cell| (rank_of_row(cell.row), cell.row, cell.rank));
            let mut changes: Vec<_> = ordered.iter().filter_map(to_change).collect();
            changes.retain(|change| change.now.as_ref() != Some(&change.after));
            changes.dedup_by(|next, kept| {
                let is_same = !next.is_of_lines
                    && (&next.event, &next.now, &next.after) == (&kept.event, &kept.now, &kept.after);
                if is_same {
                    kept.columns = "Pushes and queries";
                }
                is_same
            });
            changes
        };
        Self {
            is_known: true,
            gains: list(find_worse_cells(&events, &before, &later)),
            setbacks: list(find_worse_cells(&events, &later, &before)),
        }
    }
}
