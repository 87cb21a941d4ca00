//! Draws the Pods tab as two images: one that changes every second, and above it one with the few shapes that move.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_draw::geometry::Size;
use ringside_draw::pods::flow::fit::FittedFlow;
use ringside_draw::pods::flow::lines::FlowPicture;
use ringside_draw::pods::flow::motion::Pace;
use ringside_draw::pods::flow::paint::PaintedFlow;
use ringside_draw::scene::Scene;
use ringside_draw::svg::{SvgColours, render_shapes, render_svg};
use ringside_engine::base::time::Instant;
use ringside_engine::loki::Labels;
use ringside_engine::sim::Scenario;
use ringside_simulator::Simulator;
use ringside_simulator::pods::PodsWatcher;
use ringside_simulator::pods::flow::{paint_motion, picture_number};
use web_sys::Element;

/// During playback, the picture rests this many times as long as it took to make, up to `MAX_REST_MILLIS`.
const REST_RATIO: f64 = 15.0;
const MAX_REST_MILLIS: f64 = 2_000.0;

pub(crate) struct ShownFlow {
    pub(crate) picture: FlowPicture,
    pub(crate) painted: PaintedFlow,
    /// The pixels on the page for each one of `painted`.
    pub(crate) scale: f64,
}

pub(crate) type ShownPods = RwSignal<Option<ShownFlow>>;

pub(crate) struct PodsPane {
    /// The room that the picture should fill.
    pub(crate) size: Size,
    /// The pod whose popover is open. It counts as selected.
    pub(crate) opened_pod: Option<u32>,
    still: Element,
    moving: Element,
    shown: ShownPods,
    is_motion_reduced: bool,
    watcher: PodsWatcher,
    watched: Option<Scenario>,
    inputs: Option<Inputs>,
    made_at: Instant,
    picture_number: u64,
    rests_until: f64,
    moving_shapes: String,
}

/// What the picture depends on, besides the time.
#[derive(Clone, Copy, PartialEq)]
struct Inputs {
    edit_count: u64,
    past_step_count: usize,
    size: Size,
    selected: Option<u32>,
    pace: Pace,
}

impl PodsPane {
    pub(crate) fn new(still: Element, moving: Element, shown: ShownPods) -> Self {
        Self {
            size: Size::default(),
            opened_pod: None,
            still,
            moving,
            shown,
            is_motion_reduced: browser::prefers_reduced_motion(),
            watcher: PodsWatcher::default(),
            watched: None,
            inputs: None,
            made_at: Instant::START,
            picture_number: 0,
            rests_until: 0.0,
            moving_shapes: String::new(),
        }
    }

    pub(super) fn paint(
        &mut self,
        simulator: &Simulator,
        labels: &Labels,
        selected: Option<u32>,
        edit_count: u64,
    ) {
        if self.size.width == 0.0 || simulator.is_busy() {
            return;
        }
        let run = simulator.current();
        let speed = simulator.speed().factor();
        let pace = if self.is_motion_reduced { Pace::Still } else { Pace::Speed(speed) };
        let selected = self.opened_pod.or(selected);
        let past_step_count = run.steps().iter().filter(|step| step.instant() <= run.now()).count();
        let inputs = Inputs { edit_count, past_step_count, size: self.size, selected, pace };
        let number = picture_number(run, pace, speed);
        let started_at = browser::performance_now();
        let is_due = if simulator.clock.playing {
            number != self.picture_number && started_at >= self.rests_until
        } else {
            run.now() != self.made_at
        };

        let has_new_inputs = self.inputs.replace(inputs) != Some(inputs);
        if has_new_inputs && self.watched.replace(run.scenario()) != self.watched {
            self.watcher = PodsWatcher::default();
        }
        if has_new_inputs || is_due {
            let picture = self.watcher.flow(run, labels, selected, pace);
            let FittedFlow { scene, painted, scale } = picture.fit(self.size);
            let Size { width, height } = painted.pods.size;
            self.still.set_inner_html(&render_svg(&scene, painted.pods.size, "", SvgColours::OfPage));
            let _ = self.moving.set_attribute("viewBox", &format!("0 0 {width} {height}"));
            self.shown.try_set(Some(ShownFlow { picture, painted, scale }));

            self.made_at = run.now();
            self.picture_number = number;
            self.rests_until =
                started_at + ((browser::performance_now() - started_at) * REST_RATIO).min(MAX_REST_MILLIS);
        } else if pace == Pace::Still {
            return;
        }

        let mut scene = Scene::default();
        if let Some(Some(ShownFlow { painted, .. })) = self.shown.try_read_untracked().as_deref() {
            paint_motion(&painted.motion, run.simulation(), selected, pace, &mut scene);
        }
        let shapes = render_shapes(&scene, SvgColours::OfPage);
        if shapes != self.moving_shapes {
            self.moving.set_inner_html(&shapes);
            self.moving_shapes = shapes;
        }
    }
}
