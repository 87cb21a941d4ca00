//! One ingester crashes: without a write-ahead log, with one, and with its chunks on its own disk.

use ringside_draw::copies::grid::{Answer, Cell};
use ringside_engine::base::text::plural;
use ringside_engine::sim::lines::LineState;
use ringside_engine::sim::{ChunkStorage, Command};
use serde_json::json;

use super::run::{LINE_COUNT, Run, STORED_COUNT, draw, draw_with_two_answers, kill, start};
use crate::explainer::drawing::Drawing;
use crate::explainer::query::Query;
use crate::explainer::{SettingsError, ingester_name};

const CRASH_LINE: u64 = 17;
const REPLAY_LINE: u64 = 22;

pub(in crate::explainer) fn memory(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let line = query.number("sent", STORED_COUNT + 1..=LINE_COUNT)?.unwrap_or(CRASH_LINE);
    let mut run = Run::new(1, json!({ "wal": false }), true);
    run.mark(STORED_COUNT, "flush");
    run.mark(CRASH_LINE, "crash");
    run.schedule(CRASH_LINE, 1, kill(0));
    run.schedule(CRASH_LINE, 2, start(0));
    let copies = run.copies_at(line);
    let caption = match copies.count(LineState::Lost) {
        0 => format!(
            "Each column is a log line. The object store has {}, and the ingester has {} only in its memory.",
            copies.count_cells(Cell::Findable),
            plural(copies.count_cells(Cell::Memory) as u64, "newer line")
        ),
        lost => format!(
            "The crash took the {lost} lines that were only in memory. The query still succeeds, and nothing in its \
             answer mentions the gap."
        ),
    };
    Ok(draw(&copies, width, caption, |_, height, _| height))
}

pub(in crate::explainer) fn wal(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let moments = [("running", CRASH_LINE), ("crashed", 19), ("starting", REPLAY_LINE), ("back", LINE_COUNT)];
    let line = query.choice("moment", &moments)?;
    let keeps_disk = query.choice("disk", &[("kept", true), ("lost", false)])?;
    let mut run = Run::new(1, json!({ "wal_replay": "20s" }), true);
    run.mark(CRASH_LINE, "crash");
    run.schedule(CRASH_LINE, 1, kill(0));
    if !keeps_disk {
        run.schedule(CRASH_LINE, 2, Command::LoseDisk { pod: ingester_name(0) });
    }
    run.schedule(REPLAY_LINE - 1, 1, start(0));
    let mut copies = run.copies_with_client_at(line);
    let is_down = copies.answers[0].result.is_err();
    if is_down {
        copies.answers[0].when = "now";
        copies.answers.push(Answer { when: "a little later", ..run.copies_at(LINE_COUNT).answers.remove(0) });
    }
    if keeps_disk && line == REPLAY_LINE {
        copies.rows[1].note = "replaying".into();
    } else if !is_down {
        copies.rows[1].note = "running, with a WAL".into();
    }
    let refused = copies.count_cells(Cell::Waiting) + copies.count_cells(Cell::Resent);
    let caption = match copies.count(LineState::Lost) {
        0 if refused == 0 => format!(
            "Each of the {} lines in memory is also in the write-ahead log (WAL) on the ingester’s disk.",
            copies.count_cells(Cell::Memory)
        ),
        0 if is_down => format!(
            "The WAL still has the {} lines. Until the ingester has replayed it, queries fail, and the client keeps \
             the {refused} lines refused so far.",
            copies.count_cells(Cell::Wal)
        ),
        0 => format!(
            "The ingester replayed its WAL, and the client sent the {refused} refused lines again. The crash cost \
             an outage, but no line."
        ),
        lost => format!(
            "The WAL went with the disk, so {lost} lines are lost. The client only sends the {refused} refused ones again."
        ),
    };
    Ok(draw_with_two_answers(&copies, width, caption))
}

pub(in crate::explainer) fn filesystem(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let line = query.number("sent", STORED_COUNT + 1..=LINE_COUNT)?.unwrap_or(CRASH_LINE);
    let storage = query
        .choice("chunks", &[("disk", ChunkStorage::Filesystem), ("store", ChunkStorage::ObjectStore)])?;

    let mut run = Run::single_binary(storage);
    run.mark(STORED_COUNT, "flush");
    run.mark(CRASH_LINE, "disk lost");
    run.schedule(CRASH_LINE, 1, Command::LoseDisk { pod: ingester_name(0) });
    run.schedule(CRASH_LINE, 2, start(0));

    let copies = run.copies_at(line);
    let stored = copies.count_cells(Cell::Findable);
    let caption = match (storage, copies.count(LineState::Lost)) {
        (ChunkStorage::Filesystem, 0) => {
            format!(
                "The flush moved {stored} lines to the chunk folder, which is on the same disk as the WAL."
            )
        }
        (ChunkStorage::ObjectStore, 0) => {
            format!("The flush moved {stored} lines to the object store, away from the ingester’s disk.")
        }
        (ChunkStorage::Filesystem, lost) => {
            format!(
                "The disk held the WAL and the chunks. All {lost} earlier lines are lost, flushed or not."
            )
        }
        (ChunkStorage::ObjectStore, lost) => {
            format!(
                "The {lost} lines in the WAL are lost, but the object store keeps the {stored} flushed ones."
            )
        }
    };
    Ok(draw(&copies, width, caption, |_, height, _| height))
}
