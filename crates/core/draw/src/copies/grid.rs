//! What the picture shows. All of it is read from the engine's account of log lines.

use std::sync::Arc;

use ringside_engine::base::text::plural;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::sim::lines::{
    Acceptance, Cause, CopyPlace, Fate, LineAccount, LineCopy, LineSpan, LineState, Refusal,
};
use ringside_engine::sim::{ChunkStorage, Pod, Process, Simulation};

use crate::palette::Role;

pub const COLUMN_COUNT: usize = 24;
/// Further holders share the row of the other ingesters.
const MAX_POD_ROWS: usize = 8;

#[derive(Debug, Clone)]
pub struct Copies {
    /// Oldest first. There are fewer than columns while lines are still to come.
    pub lines: Vec<Line>,
    pub rows: Vec<Row>,
    pub answers: Vec<Answer>,
    pub marks: Vec<Mark>,
}

/// An event between two lines.
#[derive(Debug, Clone)]
pub struct Mark {
    pub at: Instant,
    /// A narrow picture has no room for more.
    pub name: &'static str,
    pub full_text: String,
}

#[derive(Debug, Clone)]
pub struct Line {
    pub(super) second: i64,
    pub(super) refusal: Option<Refusal>,
    /// `None` until Loki accepts it.
    fate: Option<Fate>,
}

#[derive(Debug, Clone)]
pub struct Row {
    pub place: Place,
    pub(crate) name: Arc<str>,
    pub(crate) role: Role,
    pub cells: Vec<Cell>,
    pub note: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Place {
    Client,
    Pod {
        index: u32,
        is_serving: bool,
    },
    OtherPods,
    Store,
    /// The number of copies that ingesters have.
    Total,
}

/// What one place has of one line. Of several pods in a row, the first variant counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cell {
    Accepted,
    Waiting,
    Resent,
    Dropped,
    Memory,
    /// In the memory of an ingester that no query uses.
    Unreached,
    Wal,
    Flushed,
    JustFlushed,
    Findable,
    Unindexed,
    IndexLost,
    Gone,
    Missed,
    /// Missed, where the picture knows that a restart was the reason.
    Restarting,
    Count(usize),
    /// The engine no longer knows which pods had a line that has long been stored.
    Blank,
}

/// What a query for the stream returns.
#[derive(Debug, Clone)]
pub struct Answer {
    /// Tells two answers apart.
    pub when: &'static str,
    /// The state of each accepted line, or the error.
    pub result: Result<Vec<Option<LineState>>, String>,
}

impl Line {
    fn at(second: i64, spans: &[LineSpan]) -> Option<Self> {
        let span = spans.get(spans.partition_point(|span| span.seconds.end <= second))?;
        let (refusal, fate) = match span.outcome {
            Acceptance::Accepted(ref fate) => (None, Some(fate.clone())),
            Acceptance::Refused(refusal @ Refusal::Resent { second }) => {
                (Some(refusal), Self::at(second, spans)?.fate)
            }
            Acceptance::Refused(refusal) => (Some(refusal), None),
        };
        Some(Self { second, refusal, fate })
    }

    pub fn state(&self) -> Option<LineState> {
        self.fate.as_ref().map(|fate| fate.state)
    }

    pub fn safe_at(&self) -> Option<Instant> {
        self.fate.as_ref()?.safe_at
    }

    fn copies(&self) -> impl Iterator<Item = &LineCopy> {
        self.fate.iter().flat_map(|fate| &fate.copies)
    }

    fn is_long_stored(&self) -> bool {
        self.fate.as_ref().is_some_and(|fate| fate.copies.is_empty())
    }

    fn client_cell(&self) -> Cell {
        match self.refusal {
            None => Cell::Accepted,
            Some(Refusal::Waiting) => Cell::Waiting,
            Some(Refusal::Resent { .. }) => Cell::Resent,
            Some(Refusal::Dropped) => Cell::Dropped,
        }
    }

    fn pod_cell(&self, is_in_row: impl Fn(u32) -> bool) -> Cell {
        let cells = self.copies().filter(|copy| is_in_row(copy.pod)).map(|copy| match copy.place {
            CopyPlace::Memory if copy.is_served => Cell::Memory,
            CopyPlace::Memory => Cell::Unreached,
            CopyPlace::Wal => Cell::Wal,
            CopyPlace::Flushed => Cell::JustFlushed,
            CopyPlace::Stored => Cell::Flushed,
            CopyPlace::Gone => Cell::Gone,
        });
        cells.min().unwrap_or(if self.is_long_stored() { Cell::Blank } else { Cell::Missed })
    }

    fn store_cell(&self) -> Cell {
        let has = |place| self.copies().any(|copy| copy.place == place);
        if has(CopyPlace::Stored) || self.is_long_stored() {
            Cell::Findable
        } else if has(CopyPlace::Flushed) {
            Cell::Unindexed
        } else {
            match self.fate.as_ref().and_then(|fate| fate.cause) {
                Some(Cause::IndexLost) => Cell::IndexLost,
                Some(Cause::ChunksLost) => Cell::Gone,
                _ => Cell::Missed,
            }
        }
    }

    fn total_cell(&self) -> Cell {
        match self.store_cell() {
            Cell::Findable => Cell::Blank,
            _ => Cell::Count(self.copies().filter(|copy| copy.place != CopyPlace::Gone).count()),
        }
    }
}

impl Row {
    fn new(place: Place, name: &str, cells: impl Iterator<Item = Cell>) -> Self {
        Self { place, name: name.into(), role: Role::LineStrong, cells: cells.collect(), note: String::new() }
    }

    pub fn count(&self, cell: Cell) -> usize {
        self.cells.iter().filter(|other| **other == cell).count()
    }
}

impl Copies {
    /// The lines of these seconds, as far as they have been sent.
    pub fn new(
        simulation: &Simulation,
        account: &LineAccount<'_>,
        spans: &[LineSpan],
        seconds: &[i64],
    ) -> Self {
        let lines: Vec<_> = seconds.iter().filter_map(|second| Line::at(*second, spans)).collect();
        let mut rows = vec![client_row(&lines)];
        let holders = holders(&lines);
        for pod in holders.iter().map(|pod| &simulation.pods[*pod as usize]) {
            let is_serving =
                !pod.paused && pod.process.as_deref().is_some_and(Process::serves_ingester_queries);
            let cells = lines.iter().map(|line| line.pod_cell(|other| other == pod.index));
            rows.push(Row {
                role: Role::owner(pod.index),
                note: pod_note(simulation, account, pod, is_serving).to_owned(),
                ..Row::new(Place::Pod { index: pod.index, is_serving }, &pod.name, cells)
            });
        }
        let is_other = |pod: &&Pod| pod.is_ingester() && pod.epoch > 0 && !holders.contains(&pod.index);
        let other_count = simulation.pods.iter().filter(is_other).count() as u64;
        if other_count > 0 {
            let name = plural(other_count, if holders.is_empty() { "ingester" } else { "other" });
            let cells = lines.iter().map(|line| line.pod_cell(|pod| !holders.contains(&pod)));
            rows.push(Row::new(Place::OtherPods, &name, cells));
        }
        rows.push(store_row(&lines, simulation.settings().chunks));
        let result = match account.query_plans() {
            [] => Err("The query fails".to_owned()),
            _ => Ok(lines.iter().map(Line::state).collect()),
        };
        Self { lines, rows, answers: vec![Answer { when: "", result }], marks: Vec::new() }
    }

    pub fn add_totals(&mut self) {
        self.rows.push(Row::new(Place::Total, "Copies", self.lines.iter().map(Line::total_cell)));
    }

    pub fn count(&self, state: LineState) -> usize {
        self.lines.iter().filter(|line| line.state() == Some(state)).count()
    }

    /// The most that any row has of this cell.
    pub fn count_cells(&self, cell: Cell) -> usize {
        self.rows.iter().map(|row| row.count(cell)).max().unwrap_or(0)
    }
}

/// The pods that got any of the lines, earliest first.
fn holders(lines: &[Line]) -> Vec<u32> {
    let mut holders = Vec::new();
    for line in lines {
        while let Some(pod) = line.copies().map(|copy| copy.pod).filter(|pod| !holders.contains(pod)).min()
            && holders.len() < MAX_POD_ROWS
        {
            holders.push(pod);
        }
    }
    holders
}

fn client_row(lines: &[Line]) -> Row {
    let row = Row::new(Place::Client, "Client", lines.iter().map(Line::client_cell));
    let has = |cell| row.cells.contains(&cell);
    let note = if has(Cell::Waiting) {
        "retrying"
    } else if has(Cell::Dropped) {
        "may have given up"
    } else {
        "nothing waiting"
    };
    Row { note: note.into(), ..row }
}

fn store_row(lines: &[Line], storage: ChunkStorage) -> Row {
    let name = match storage {
        ChunkStorage::ObjectStore => "Object store",
        ChunkStorage::Filesystem => "Chunk folder",
    };
    let cells = lines.iter().map(|line| match (storage, line.store_cell()) {
        // The index stays on the same disk, so there is no upload to wait for.
        (ChunkStorage::Filesystem, Cell::Unindexed) => Cell::Findable,
        (_, cell) => cell,
    });
    let row = Row::new(Place::Store, name, cells);
    let note = match row.count(Cell::Unindexed) {
        0 if row.count(Cell::IndexLost) > 0 => "index destroyed".to_owned(),
        0 if row.count(Cell::Findable) == 0 => "has none of these".to_owned(),
        0 => String::new(),
        count => format!("{count} await the index"),
    };
    Row { note, ..row }
}

fn pod_note(simulation: &Simulation, account: &LineAccount<'_>, pod: &Pod, is_serving: bool) -> &'static str {
    let processes = simulation
        .pods
        .iter()
        .filter(|pod| !pod.foreign && !pod.paused)
        .filter_map(|pod| pod.process.as_deref());
    let mut rings = processes.filter_map(|process| process.ring_view(RingKind::Ingester));
    let plans = account.query_plans();
    if !pod.is_up() {
        let is_unlisted =
            rings.next().is_some_and(|ring| ring.iter_with_heartbeats().all(|(id, ..)| *id != pod.name));
        if is_unlisted { "down, not in the ring" } else { "down" }
    } else if pod.paused {
        "paused"
    } else if !is_serving {
        "not answering"
    } else if !plans.is_empty() && plans.iter().all(|plan| plan.groups[pod.index as usize].is_none()) {
        "unused by queries"
    } else {
        "running"
    }
}
