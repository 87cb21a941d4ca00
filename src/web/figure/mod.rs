//! The `<ringside-figure>` element: a running cluster in any page, without the application around it.
//!
//! `public/ringside.js` registers the element, and starts this code once the element comes near the viewport.
//! A figure pauses while it is off screen.

mod elements;
mod input;

use std::any::Any;
use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use elements::FigureElements;
pub use elements::stylesheet;
use serde_json::{Value, json};
use wasm_bindgen::prelude::*;
use web_sys::{HtmlElement, IntersectionObserver, IntersectionObserverEntry};

use super::browser;
use super::stopped::RecoveryPoint;
use super::surface::Surface;
use crate::base::time::Instant;
use crate::draw::palette;
use crate::figure::{
    Autoplay, Figure as FigureModel, FigureOptions, FigureOptionsError, FigureProbe, GoalReached, StatusBadge,
};
use crate::loki::Labels;
use crate::sim::Command;
use crate::simulator::share::{LinkError, Permalink};
use crate::simulator::{SearchHit, SimulatorError, StopCondition};

/// The simulation's budget per frame. The rest of the frame's 16 ms is left to the browser.
const FRAME_BUDGET_MILLIS: f64 = 6.0;

/// The budget per frame during a seek or a search, where arriving matters more than smooth frames.
const SEEK_BUDGET_MILLIS: f64 = 24.0;

/// A figure in a page. It stops when it is dropped.
pub struct Figure {
    state: Rc<RefCell<FigureState>>,
    /// The event listeners' closures, which must live as long as the figure.
    _listeners: Vec<Box<dyn Any>>,
    visibility_observer: Option<IntersectionObserver>,
}

/// Why a figure does not run.
#[derive(Debug, thiserror::Error)]
pub enum FigureError {
    #[error(transparent)]
    /// The element's attributes are invalid.
    Opening(#[from] FigureOptionsError),
    #[error(transparent)]
    Scenario(#[from] LinkError),
    #[error(transparent)]
    /// The simulator rejected the scenario.
    Lab(#[from] SimulatorError),
    #[error("this browser cannot draw it")]
    NoCanvas,
}

struct FigureState {
    runner: FigureModel,
    host: HtmlElement,
    surface: Surface,
    elements: FigureElements,
    last_frame_at: Option<f64>,
    is_visible: bool,
    /// Whether the run has reached its opening time. Until then, the placeholder stays visible.
    is_ready: bool,
    /// The ID of the pending `requestAnimationFrame`.
    frame_request: Option<i32>,
    frame_callback: Option<Closure<dyn FnMut(f64)>>,
    /// Milestones up to this instant have been reported to the host page.
    reported_until: Instant,
    /// A key of the last rendered text, to skip unchanged updates.
    rendered_key: String,
    badges: Vec<StatusBadge>,
    /// The last rendered goal text, or the error if the goal is invalid.
    goal_text: String,
    /// Events to dispatch after the frame, when the state is no longer borrowed.
    pending_events: Vec<(&'static str, JsValue)>,
    /// Called when the running search ends.
    on_search_end: Option<js_sys::Function>,
    recovery_point: RecoveryPoint,
}

impl Figure {
    /// Starts the figure of the element `host` inside `root`, its shadow root. `scenario` is the text of a
    /// scenario file, unless the scenario is built in. `site` is the base URL for links to the simulator, and
    /// `is_on_dark` says whether the surrounding page is dark.
    pub fn start(
        host: HtmlElement,
        root: &web_sys::Node,
        scenario: Option<&str>,
        site: &str,
        is_on_dark: bool,
    ) -> Result<Self, FigureError> {
        let attribute = |name: &str| host.get_attribute(name);
        let options = match scenario {
            Some(text) => FigureOptions::from_permalink(Permalink::from_file(text)?, attribute)?,
            None => FigureOptions::from_attributes(attribute)?,
        };
        let (play, controls) = (options.play, options.controls);
        let mut runner = FigureModel::new(options)?;
        runner.look.reduced_motion = browser::prefers_reduced_motion();
        runner.set_playing(play == Autoplay::Visible && !runner.look.reduced_motion);
        let elements = FigureElements::new(root, controls, site).ok_or(FigureError::NoCanvas)?;
        let surface = Surface::new(elements.canvas.clone()).ok_or(FigureError::NoCanvas)?;
        let state = Rc::new(RefCell::new(FigureState {
            runner,
            recovery_point: RecoveryPoint::register(host.clone().into()),
            host,
            surface,
            elements,
            last_frame_at: None,
            is_visible: true,
            is_ready: false,
            frame_request: None,
            frame_callback: None,
            reported_until: Instant::START,
            rendered_key: String::new(),
            badges: Vec::new(),
            goal_text: String::new(),
            pending_events: Vec::new(),
            on_search_end: None,
        }));
        let weak = Rc::downgrade(&state);
        state.borrow_mut().frame_callback = Some(Closure::new(move |now: f64| {
            if let Some(state) = weak.upgrade() {
                draw_and_dispatch(&state, now);
            }
        }));
        let listeners = input::attach_listeners(&state);
        let visibility_observer = observe_visibility(&state);
        state.borrow_mut().apply_theme(is_on_dark);
        state.borrow().update_labels();
        Ok(Self { state, _listeners: listeners, visibility_observer })
    }

    /// Re-renders the hint, caption and goal after their attributes have changed.
    pub fn update_labels(&self) {
        let mut state = self.state.borrow_mut();
        state.update_labels();
        state.update_goal();
        state.request_frame();
    }

    /// Applies the colours of the `theme` attribute, or else the theme that matches the host page.
    pub fn restyle(&self, is_on_dark: bool) {
        self.state.borrow_mut().apply_theme(is_on_dark);
    }

    /// Applies the colours from the host page's CSS, see [`FigureElements::colours`].
    pub fn recolour(&self, read: &js_sys::Function) {
        let mut state = self.state.borrow_mut();
        let colours = state.elements.colours(read);
        state.surface.set_colours(colours);
        state.request_frame();
    }

    /// Starts or pauses playback.
    pub fn play(&self, playing: bool) {
        self.change(|runner| runner.set_playing(playing));
    }

    /// Seeks to an instant, in seconds since the start.
    pub fn seek(&self, seconds: f64) {
        let offset = Duration::try_from_secs_f64(seconds).unwrap_or_default();
        self.change(|runner| runner.seek(Instant::START + offset));
    }

    /// Applies a command to the cluster at the current time.
    pub fn apply(&self, command: Command) -> Result<(), SimulatorError> {
        self.change(|runner| runner.apply(command))
    }

    /// Runs until the condition is met. `done` is called with the event, or with null if that never happens.
    pub fn run_until(&self, condition: StopCondition, done: js_sys::Function) {
        self.state.borrow_mut().finish_search(&Value::Null);
        self.state.borrow_mut().on_search_end = Some(done);
        self.change(|runner| runner.run_until(condition));
    }

    /// The current instant, in seconds since the start.
    pub fn now(&self) -> f64 {
        seconds_since_start(self.state.borrow().runner.now())
    }

    pub fn set_speed(&self, speed: &str) {
        self.change(|runner| runner.set_speed(speed));
    }

    /// Shows the route of another log stream.
    pub fn trace(&self, labels: Labels) {
        self.change(|runner| runner.trace_stream(labels));
    }

    /// Evaluates a probe against the run; `None` if the pod that it names doesn't exist.
    pub fn evaluate(&self, probe: &FigureProbe) -> Option<String> {
        self.state.borrow().runner.evaluate(probe)
    }

    /// What the figure shows, as JSON.
    pub fn snapshot(&self) -> Value {
        let runner = &self.state.borrow().runner;
        json!({
            "at": seconds_since_start(runner.now()),
            "sentence": runner.narration(),
            "verdicts": verdicts_json(runner),
            "facts": runner.text_alternative(),
            "state": runner.link(),
        })
    }

    fn change<T>(&self, change: impl FnOnce(&mut FigureModel) -> T) -> T {
        let mut state = self.state.borrow_mut();
        let result = change(&mut state.runner);
        state.request_frame();
        result
    }
}

impl Drop for Figure {
    fn drop(&mut self) {
        if let Some(observer) = &self.visibility_observer {
            observer.disconnect();
        }
        let mut state = self.state.borrow_mut();
        state.cancel_frame();
        state.frame_callback = None;
        state.finish_search(&Value::Null);
        state.elements.remove();
    }
}

fn seconds_since_start(at: Instant) -> f64 {
    at.since(Instant::START).as_secs_f64()
}

fn verdicts_json(runner: &FigureModel) -> Value {
    let json = |badge: &StatusBadge| json!({ "service": badge.service.to_string(), "text": badge.text });
    runner.badges().iter().map(json).collect()
}

/// Draws a frame, then dispatches its events. The state isn't borrowed by then, because a listener may call
/// back into the figure.
fn draw_and_dispatch(state: &Rc<RefCell<FigureState>>, now: f64) {
    let was_ready = state.borrow().is_ready;
    state.borrow_mut().draw(now);
    let (host, events) = {
        let mut state = state.borrow_mut();
        (state.host.clone(), std::mem::take(&mut state.pending_events))
    };
    for (name, detail) in events {
        browser::dispatch_custom_event(&host, name, &detail);
    }
    // The placeholder has just been removed, so draw again at the diagram's real size.
    if !was_ready && state.borrow().is_ready {
        state.borrow_mut().cancel_frame();
        draw_and_dispatch(state, now);
    }
}

/// Pauses the figure while it is off screen.
fn observe_visibility(state: &Rc<RefCell<FigureState>>) -> Option<IntersectionObserver> {
    let weak = Rc::downgrade(state);
    let callback = Closure::<dyn FnMut(js_sys::Array)>::new(move |entries: js_sys::Array| {
        let last = entries.pop().dyn_into::<IntersectionObserverEntry>().ok();
        if let Some((state, entry)) = weak.upgrade().zip(last) {
            let mut state = state.borrow_mut();
            state.is_visible = entry.is_intersecting();
            state.last_frame_at = None;
            state.request_frame();
        }
    });
    let observer = IntersectionObserver::new(callback.as_ref().unchecked_ref()).ok()?;
    observer.observe(&state.borrow().host);
    // Leaking the closure is safe: the observer is disconnected when the figure is dropped, and doesn't call
    // the closure after that.
    callback.forget();
    Some(observer)
}

impl FigureState {
    /// Requests an animation frame, unless one is pending.
    fn request_frame(&mut self) {
        // Start up before becoming visible, so that the figure is running by then. A seek or search finishes
        // even off screen.
        let is_active = self.is_visible || !self.is_ready || self.runner.is_busy();
        let callback = self.frame_callback.as_ref().filter(|_| is_active && self.frame_request.is_none());
        if let Some((window, callback)) = browser::window().zip(callback) {
            self.frame_request = window.request_animation_frame(callback.as_ref().unchecked_ref()).ok();
        }
    }

    /// Cancels the frame that [`Self::request_frame`] requested.
    fn cancel_frame(&mut self) {
        if let Some((window, request_id)) = browser::window().zip(self.frame_request.take()) {
            let _ = window.cancel_animation_frame(request_id);
        }
    }

    fn apply_theme(&mut self, is_on_dark: bool) {
        let is_dark = match self.host.get_attribute("theme").as_deref() {
            Some("dark") => true,
            Some("light") => false,
            _ => is_on_dark,
        };
        self.elements.set_theme(is_dark);
        self.surface.set_colours(palette::theme_colours(is_dark));
        self.request_frame();
    }

    fn draw(&mut self, now: f64) {
        self.frame_request = None;
        let elapsed_millis = self.last_frame_at.replace(now).map_or(0.0, |last| now - last);
        let deadline = browser::performance_now()
            + if self.runner.is_busy() { SEEK_BUDGET_MILLIS } else { FRAME_BUDGET_MILLIS };
        let elapsed = Duration::from_secs_f64((elapsed_millis / 1000.0).clamp(0.0, 1.0));
        let was_seeking = self.runner.is_seeking();
        let frame = self.runner.frame(elapsed, || browser::performance_now() < deadline);
        let search_error = frame.found.as_ref().and_then(|found| found.clone().err());
        if !self.is_ready {
            if self.runner.is_busy() {
                return self.request_frame();
            }
            self.is_ready = true;
            self.elements.show();
            self.update_goal();
            self.reported_until = self.runner.now();
            return self.emit("ready", &json!({ "at": seconds_since_start(self.reported_until) }));
        }
        if !was_seeking {
            self.report_milestones(frame.found);
        }
        self.reported_until = self.runner.now();
        if !self.runner.is_searching() {
            self.finish_search(&Value::Null);
        }
        if let Some(size) = self.surface.fit_to_element() {
            self.surface.paint(|scene| self.runner.paint(size, scene));
        }
        let run = self.runner.branch();
        self.recovery_point.update(run.steps().len() as u64, run);
        self.elements.update_clock(&self.runner);
        self.update_text();
        self.update_goal_progress();
        if let Some(message) = search_error {
            self.elements.set_narration(&message);
        }
        if self.runner.is_playing() || self.runner.is_busy() {
            self.request_frame();
        } else {
            self.last_frame_at = None;
        }
    }

    /// Queues events for the new milestones, and finishes the search if it has a result.
    fn report_milestones(&mut self, search_result: Option<Result<SearchHit, String>>) {
        let milestones = self.runner.milestones(self.reported_until, self.runner.now());
        for milestone in milestones.cloned().collect::<Vec<_>>() {
            self.emit(
                "milestone",
                &json!({ "at": seconds_since_start(milestone.at), "text": &*milestone.text }),
            );
        }
        if let Some(Ok(hit)) = search_result {
            self.finish_search(&json!({ "at": seconds_since_start(hit.at), "text": hit.why }));
        }
    }

    /// Calls the waiting callback, if any, with the search's result.
    fn finish_search(&mut self, result: &Value) {
        if let Some(done) = self.on_search_end.take() {
            let _ = done.call1(&JsValue::NULL, &to_js_value(result));
        }
    }

    /// Updates the caption, badges and buttons if they have changed.
    fn update_text(&mut self) {
        let runner = &self.runner;
        let narration = runner.narration();
        let badges = runner.badges();
        let key = format!("{narration}{}{:?}", runner.is_playing(), runner.selected());
        if key == self.rendered_key && badges == self.badges {
            return;
        }
        self.rendered_key = key;
        self.elements.update(runner, &narration, &badges);
        if badges != self.badges {
            self.badges = badges;
            self.emit("verdict", &verdicts_json(&self.runner));
        }
    }

    fn update_labels(&self) {
        let text = |name: &str| self.host.get_attribute(name).unwrap_or_default();
        self.elements.set_labels(text("hint").trim(), text("caption").trim());
    }

    /// Applies the element's `goal` attribute, unless that is already the current goal.
    fn update_goal(&mut self) {
        let text = self.host.get_attribute("goal").unwrap_or_default();
        if !self.is_ready
            || self.runner.goal_progress().map_or("", |progress| &progress.goal.text) == text.trim()
        {
            return;
        }
        let goal = (!text.trim().is_empty()).then(|| self.runner.parse_goal(&text)).transpose();
        let error_message = goal.as_ref().err().map(|error| format!("This goal can’t be reached: {error}."));
        self.runner.set_goal(goal.ok().flatten());
        self.goal_text = error_message.unwrap_or_default();
        self.elements.set_goal(&self.goal_text, None);
    }

    /// Shows the user's progress towards the goal, and emits an event when it is reached.
    fn update_goal_progress(&mut self) {
        let Some(progress) = self.runner.goal_progress() else { return };
        let text = progress.summary();
        if text == self.goal_text {
            return;
        }
        self.elements.set_goal(&text, Some(progress));
        self.goal_text = text;
        if let Some(GoalReached { at, steps }) = progress.reached {
            let reached =
                json!({ "at": seconds_since_start(at), "text": progress.goal.text, "steps": steps });
            self.emit("goal", &reached);
        }
    }

    /// Resumes playback after an action, so that the user sees its effect.
    fn resume(&mut self) {
        self.runner.set_playing(!self.runner.look.reduced_motion);
        self.rendered_key.clear();
    }

    fn emit(&mut self, name: &'static str, detail: &Value) {
        self.pending_events.push((name, to_js_value(detail)));
    }
}

fn to_js_value(json: &Value) -> JsValue {
    js_sys::JSON::parse(&json.to_string()).unwrap_or(JsValue::NULL)
}
