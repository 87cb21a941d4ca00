//! A small cluster and one stream. Its first lines are long stored, and then it gets a line every ten seconds.

use std::time::Duration;

use ringside_draw::copies::grid::{COLUMN_COUNT, Cell, Copies, Mark, Place, Row};
use ringside_draw::copies::paint::Layout;
use ringside_draw::geometry::Size;
use ringside_draw::scene::Scene;
use ringside_draw::svg::{SvgColours, render_svg};
use ringside_engine::base::time::Instant;
use ringside_engine::sim::lines::{LineAccount, LineState};
use ringside_engine::sim::{
    ChunkStorage, Command, GoDuration, IndexIntervals, Options, Scenario, Simulation, TimedCommand,
};
use serde_json::{Value, json};

use crate::explainer::drawing::Drawing;
use crate::explainer::memo::memoized;
use crate::explainer::{Explanation, ingester_name};

pub(super) const STORED_COUNT: u64 = 6;
pub(super) const LINE_COUNT: u64 = COLUMN_COUNT as u64;
pub(super) const SECONDS_PER_LINE: u64 = 10;
/// The querier downloads the index just before this line, so a flush after it has the longest wait.
pub(super) const DOWNLOAD_LINE: u64 = 11;
pub(super) const QUERIER: &str = "querier-0";
/// At this width, the columns are as wide as the essay's text.
const MAX_WIDTH: f64 = 948.0;

#[derive(Clone)]
pub(super) struct Run {
    pub(super) simulation: Simulation,
    key: u32,
    /// When line 0 would have been sent.
    origin: u64,
    marks: Vec<Mark>,
}

impl Run {
    /// `ingester` has the options of that name.
    pub(super) fn new(ingester_count: usize, ingester: Value, has_volumes: bool) -> Self {
        Self::start(&Self::spec(ingester_count, ingester, has_volumes), QUERIER)
    }

    /// One pod runs all of Loki, because no other pod could read chunks from its disk.
    pub(super) fn single_binary(chunks: ChunkStorage) -> Self {
        let mut spec = Self::spec(1, json!({}), true);
        spec["settings"]["chunks"] = json!(chunks);
        spec["options"]["groups"] = json!([{ "name": "ingester", "count": 1, "target": "all" }]);
        Self::start(&spec, &ingester_name(0))
    }

    fn spec(ingester_count: usize, ingester: Value, has_volumes: bool) -> Value {
        json!({
            "name": "essay",
            "until": "30m",
            "settings": { "volumes": has_volumes },
            "options": {
                "groups": [
                    { "name": "ingester", "count": ingester_count, "target": "ingester" },
                    { "name": "distributor", "count": 1, "target": "distributor" },
                    { "name": "querier", "count": 1, "target": "querier" },
                ],
                "replication_factor": ingester_count.min(3),
                "settled": true,
                // The index is cut at the full quarter of an hour, which saves waiting for the first lines.
                "epoch": Options::default().epoch - 5,
                "journal": 0,
                "ingester": ingester,
                "lifecycler": { "unregister_on_shutdown": false },
                "deployment": { "restart_backoff": "0s" },
            },
        })
    }

    fn start(spec: &Value, querier: &str) -> Self {
        Self::clone(&memoized(&spec.to_string(), || Self::store_first_lines(spec, querier)))
    }

    fn store_first_lines(spec: &Value, querier: &str) -> Self {
        let simulation =
            Scenario::from_value(spec).expect("the run is valid").start().expect("the run is valid");
        let account = LineAccount::new(&simulation);
        let is_on_first_pods =
            |key: &u32| account.line(*key, 0).is_some_and(|fate| fate.copies.iter().all(|copy| copy.pod < 3));
        let key =
            (0..u32::MAX).step_by(1 << 22).find(is_on_first_pods).expect("any three pods share a range");
        let period = IndexIntervals::default().resync_interval.0.as_secs();
        let querier = simulation.pod(querier).and_then(|pod| pod.process.as_deref()).expect("it is running");
        let third_download = 3 * period - querier.uptime(Instant::START).as_secs() % period;
        let mut run = Self {
            simulation,
            key,
            origin: third_download - DOWNLOAD_LINE * SECONDS_PER_LINE,
            marks: Vec::new(),
        };
        run.after(1, Command::Flush { pod: "group:ingester".into() });
        run.go_to_line(STORED_COUNT);
        run
    }

    /// A moment just after a line was sent.
    fn time_of(&self, line: u64) -> Instant {
        Instant::START + Duration::from_secs(self.origin + line * SECONDS_PER_LINE + 1)
    }

    pub(super) fn go_to_line(&mut self, line: u64) {
        self.simulation.run_until(self.time_of(line));
    }

    /// Schedules an action for some seconds after a line.
    pub(super) fn schedule(&mut self, line: u64, seconds: u64, action: Command) {
        self.schedule_at(self.time_of(line) + Duration::from_secs(seconds), action);
    }

    /// Schedules an action for some seconds from now.
    pub(super) fn after(&mut self, seconds: u64, action: Command) {
        self.schedule_at(self.simulation.now() + Duration::from_secs(seconds), action);
    }

    fn schedule_at(&mut self, at: Instant, action: Command) {
        let step = TimedCommand::new(GoDuration(at.since(Instant::START)), action);
        self.simulation.schedule_command(step).expect("the pod exists");
    }

    pub(super) fn mark(&mut self, line: u64, name: &'static str) {
        self.marks.push(Mark { at: self.time_of(line), name, full_text: name.to_owned() });
    }

    /// Runs on to a line, and returns the picture without the client's row.
    pub(super) fn copies_at(&mut self, line: u64) -> Copies {
        let mut copies = self.copies_with_client_at(line);
        copies.rows.retain(|row| row.place != Place::Client);
        copies
    }

    pub(super) fn copies_with_client_at(&mut self, line: u64) -> Copies {
        self.go_to_line(line);
        let stored = -(STORED_COUNT as i64)..0;
        let recent =
            (STORED_COUNT + 1..=LINE_COUNT).map(|line| (self.origin + line * SECONDS_PER_LINE) as i64);
        let seconds: Vec<_> = stored.chain(recent).collect();
        let account = LineAccount::new(&self.simulation);
        let mut copies = Copies::new(&self.simulation, &account, &account.stream(self.key), &seconds);
        copies.marks = self.marks.iter().filter(|mark| mark.at < self.simulation.now()).cloned().collect();
        copies
    }
}

pub(super) fn kill(index: usize) -> Command {
    Command::Kill { pod: ingester_name(index), dark: false }
}

pub(super) fn start(index: usize) -> Command {
    Command::Start { pod: ingester_name(index), rename: None, address: None }
}

/// Says in the pods' rows why they missed lines.
pub(super) fn name_restarts(rows: &mut [Row]) {
    let cells =
        rows.iter_mut().filter(|row| matches!(row.place, Place::Pod { .. })).flat_map(|row| &mut row.cells);
    for cell in cells.filter(|cell| **cell == Cell::Missed) {
        *cell = Cell::Restarting;
    }
}

/// `extend` may paint below the picture, from the given height on, and returns the new height.
pub(super) fn draw(
    copies: &Copies,
    width: f64,
    caption: String,
    extend: impl FnOnce(Layout, f64, &mut Scene) -> f64,
) -> Drawing {
    let layout = Layout::new(width.min(MAX_WIDTH));
    let mut scene = Scene::default();
    let height = extend(layout, copies.paint(layout, &mut scene), &mut scene).ceil() + 10.0;
    let svg =
        render_svg(&scene, Size { width: layout.width, height }, &copies.describe(), SvgColours::OfPage);
    Explanation { svg, caption, answer: copies.count(LineState::Lost).to_string(), ..Explanation::default() }
        .into()
}

/// Keeps room for a second answer, so that the controls don't move when it appears.
pub(super) fn draw_with_two_answers(copies: &Copies, width: f64, caption: String) -> Drawing {
    draw(copies, width, caption, |layout, height, _| {
        height + layout.answer_height() * (2 - copies.answers.len()) as f64
    })
}
