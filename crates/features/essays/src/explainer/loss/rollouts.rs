//! Three ingesters restart one at a time: without a flush, and with one whose index comes late.

use ringside_draw::copies::grid::{Cell, Line};
use ringside_draw::copies::paint::Layout;
use ringside_draw::geometry::Point;
use ringside_draw::palette::Role;
use ringside_draw::scene::{Anchor, Scene, Style};
use ringside_engine::base::time::DurationStyle;
use ringside_engine::sim::lines::LineState;
use ringside_engine::sim::{Command, IndexIntervals};
use serde_json::json;

use super::run::{DOWNLOAD_LINE, LINE_COUNT, Run, SECONDS_PER_LINE, draw, name_restarts, start};
use crate::explainer::drawing::Drawing;
use crate::explainer::query::Query;
use crate::explainer::{SettingsError, ingester_name};

const LINES_PER_RESTART: u64 = 4;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Stop {
    Clean,
    /// The disk goes after the flush, and before the index is uploaded.
    DiskLost,
}

pub(super) fn schedule_restarts(run: &mut Run, stop: Stop) {
    for (turn, index) in (0..).zip([2, 1, 0]) {
        let line = DOWNLOAD_LINE + LINES_PER_RESTART * turn;
        let pod = ingester_name(index);
        match stop {
            Stop::Clean => run.schedule(line, 1, Command::Terminate { pod }),
            Stop::DiskLost => {
                run.schedule(line, 1, Command::Flush { pod: pod.clone() });
                run.schedule(line, 8, Command::LoseDisk { pod });
            }
        }
        run.schedule(line + 2, 1, start(index));
    }
}

pub(in crate::explainer) fn rollout(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let has_volumes = query.choice("volumes", &[("off", false), ("on", true)])?;
    let restarted = query.number("restarted", 0..=3)?.unwrap_or(0);
    let mut run = Run::new(3, json!({}), has_volumes);
    schedule_restarts(&mut run, Stop::Clean);
    let mut copies = run.copies_with_client_at(if restarted == 3 {
        LINE_COUNT
    } else {
        DOWNLOAD_LINE + LINES_PER_RESTART * restarted
    });
    name_restarts(&mut copies.rows);
    let sometimes = copies.count(LineState::SometimesHidden);
    let caption = match copies.count(LineState::Lost) {
        _ if restarted == 0 => format!(
            "Before the rollout, {} lines aren’t flushed yet. Each has three copies.",
            copies.count_cells(Cell::Memory)
        ),
        _ if has_volumes => {
            "With volumes, each pod replays its WAL. Every line keeps at least two copies.".to_owned()
        }
        0 if sometimes == 0 => {
            "Without a volume, ingester-2 came back empty. The other two still have its lines.".to_owned()
        }
        0 => format!(
            "ingester-1 also came back empty. {sometimes} lines have one copy left, which a query may skip."
        ),
        lost => format!(
            "Two ingesters were always running, so no request failed. But each pod came back empty: {lost} lines \
             have no copy left, and {sometimes} have only one until their flush."
        ),
    };
    Ok(draw(&copies, width, caption, |_, height, _| height))
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum IndexStage {
    Unwritten,
    Destroyed,
    Uploaded,
    Downloaded,
}

pub(in crate::explainer) fn index(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let stop = query.choice("stop", &[("clean", Stop::Clean), ("lost", Stop::DiskLost)])?;
    let minutes = query.number("minutes", 0..=5)?.unwrap_or(0);
    let mut run = Run::new(3, json!({ "flush_on_shutdown": true }), false);
    schedule_restarts(&mut run, stop);
    let mut copies = run.copies_at(DOWNLOAD_LINE + minutes * 60 / SECONDS_PER_LINE);
    name_restarts(&mut copies.rows);
    let stage = match stop {
        _ if minutes == 0 => IndexStage::Unwritten,
        Stop::DiskLost => IndexStage::Destroyed,
        Stop::Clean if copies.count_cells(Cell::Unindexed) > 0 => IndexStage::Uploaded,
        Stop::Clean => IndexStage::Downloaded,
    };
    if let (IndexStage::Destroyed, [pods @ .., store]) = (stage, &mut copies.rows[..]) {
        // The engine only gives this cause for lost lines, but here every copy was flushed before it went.
        for (column, cell) in store.cells.iter_mut().enumerate() {
            if pods.iter().any(|pod| pod.cells[column] == Cell::Gone) {
                *cell = Cell::IndexLost;
            }
        }
    }
    let caption = match stage {
        IndexStage::Unwritten => {
            "The same pods without volumes, but each one flushes before it stops.".to_owned()
        }
        IndexStage::Destroyed => {
            "The chunks reach the object store, but each machine dies before it uploads \
                                  their index. No query will ever find them."
                .to_owned()
        }
        IndexStage::Uploaded => {
            let safe_at = copies.lines.iter().filter_map(Line::safe_at).min();
            let wait = safe_at.map(|at| DurationStyle::Approximate.format(at.since(run.simulation.now())));
            format!(
                "{} more lines are in the object store, but the querier hasn’t fetched their index, and an empty pod \
                 can’t point to them. {}",
                copies.count_cells(Cell::Unindexed),
                wait.map_or("The last old pod still has them.".to_owned(), |wait| format!(
                    "The gap closes by itself in {wait}."
                ))
            )
        }
        IndexStage::Downloaded => {
            "The querier has fetched the new index, and finds every line again.".to_owned()
        }
    };
    Ok(draw(&copies, width, caption, |layout, top, scene| paint_stages(stage, layout, top + 12.0, scene)))
}

/// Paints the way of an index as three boxes, and returns their lower edge.
fn paint_stages(current: IndexStage, layout: Layout, top: f64, scene: &mut Scene) -> f64 {
    const HEIGHT: f64 = 52.0;

    let index = IndexIntervals::default();
    let [upload, download] = [index.max_upload_delay(), index.resync_interval.0]
        .map(|time| format!("up to {} min", time.as_secs() / 60));
    let is_destroyed = current == IndexStage::Destroyed;
    let on_disk = match current {
        IndexStage::Unwritten => &upload,
        IndexStage::Destroyed => "destroyed",
        IndexStage::Uploaded | IndexStage::Downloaded => "no wait: it exits",
    };
    let stages = [
        (IndexStage::Destroyed, ["index on disk", "on the ingester’s disk"], on_disk),
        (IndexStage::Uploaded, ["uploaded", "uploaded, not fetched"], &download),
        (IndexStage::Downloaded, ["fetched", "known to queriers"], "the gap closes"),
    ];
    let (left, gap) = if layout.is_wide() { (layout.left, 28.0) } else { (1.0, 16.0) };
    let width = (layout.right - left - 2.0 * gap) / 3.0;
    if layout.is_wide() {
        let label =
            scene.add_text(Point::new(1.0, top + HEIGHT / 2.0), Role::Ink, Anchor::Start, "The new index is");
        label.strong = true;
        label.size = 13.0;
    }
    for (index, (stage, [short_title, title], detail)) in stages.into_iter().enumerate() {
        let corner = Point::new(left + (width + gap) * index as f64, top);
        let (frame, ink) = match stage == current {
            true if is_destroyed => (Role::Bad, Role::Bad),
            true => (Role::Ink, Role::Ink),
            false => (Role::Line, Role::InkSoft),
        };
        scene.add_layer(frame, Style::Stroke(1.4)).rect_with_radius(corner, width, HEIGHT, 8.0);
        let title = if width >= 170.0 { title } else { short_title };
        scene.add_text(corner.offset(width / 2.0, 17.0), ink, Anchor::Middle, title).strong = true;
        scene.add_text(corner.offset(width / 2.0, 36.0), Role::InkSoft, Anchor::Middle, detail);
        if index > 0 {
            scene.add_text(corner.offset(-gap / 2.0, HEIGHT / 2.0), Role::InkSoft, Anchor::Middle, "→");
        }
    }
    top + HEIGHT + 2.0
}
