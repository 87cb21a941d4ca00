//! The `<ringside-figure>` element: a running cluster in any page, without the application around it.
//!
//! `public/scripts/ringside.js` registers the element, and starts this code once the element comes near the viewport.
//! A figure pauses while it is off screen.

mod dom;
mod elements;
mod idle;
mod input;
mod menu;
pub mod setup;

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use dom::set_text_or_hide;
use elements::FigureElements;
pub use elements::stylesheet;
use idle::Idle;
use ringside_draw::palette;
use ringside_draw::pointer::PointerState;
use ringside_engine::base::time::Instant;
use ringside_engine::loki::Labels;
use ringside_engine::sim::Command;
use ringside_figure::rest::Rest;
use ringside_figure::spec::FigureSpec;
use ringside_figure::views::View;
use ringside_figure::{
    Autoplay, Figure as FigureModel, FigureOptionsError, FigureProbe, GoalReached, ListedEntry, RingListing,
    StatusBadge,
};
use ringside_simulator::narration::summary::describe_cluster;
use ringside_simulator::share::{LinkError, RunLink};
use ringside_simulator::{SearchHit, SimulatorError, StopCondition};
use serde_json::{Value, json};
use wasm_bindgen::prelude::*;
use web_sys::{HtmlElement, IntersectionObserver, IntersectionObserverEntry};

use super::browser;
use super::stopped::RecoveryPoint;
use super::surface::Surface;

/// How long the simulation may run in each animation frame. The rest of the frame's 16 ms is left to the
/// browser.
const FRAME_BUDGET_MILLIS: f64 = 6.0;

/// How long the simulation may run in each frame during a seek or a search, where finishing quickly matters
/// more than smooth animation.
const SEEK_BUDGET_MILLIS: f64 = 24.0;

/// A figure in a page. It stops when it is dropped.
pub struct Figure {
    state: Rc<RefCell<FigureState>>,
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
    model: FigureModel,
    /// What is shown in place of the ring.
    view: Option<Box<dyn View>>,
    view_caption: Option<String>,
    host: HtmlElement,
    surface: Surface,
    elements: FigureElements,
    /// The timestamp of the previous animation frame in milliseconds; `None` after a pause.
    last_frame_at: Option<f64>,
    is_visible: bool,
    /// Whether the figure has been drawn on screen, which sends the walk’s arrow off.
    has_been_seen: bool,
    pointer: PointerState,
    rest: Rest,
    /// Only a figure with `play="loop"` has it.
    idle: Option<Idle>,
    /// Whether the run has reached the time at which the figure starts. Until then, the placeholder stays
    /// visible.
    is_ready: bool,
    /// The ID of the pending `requestAnimationFrame`.
    frame_request_id: Option<i32>,
    frame_callback: Option<Closure<dyn FnMut(f64)>>,
    /// Milestones up to this instant have been reported to the host page.
    reported_until: Instant,
    /// Identifies the narration, playback state and selection that were last rendered. Clear it to force an
    /// update.
    text_cache_key: String,
    /// The last rendered badges.
    badges: Vec<StatusBadge>,
    /// The last rendered goal text, or the error if the goal is invalid.
    goal_text: String,
    /// Events to dispatch after the frame, when the state is no longer borrowed.
    pending_events: Vec<(&'static str, JsValue)>,
    /// The callback to call when the current `run_until` search ends.
    on_search_end: Option<js_sys::Function>,
    recovery_point: RecoveryPoint,
}

impl Figure {
    /// Starts a figure for the element `host`, inside its shadow root `root`. `scenario_text` is the content
    /// of a scenario file, or `None` for a built-in scenario. `site_url` is the base URL for links to the
    /// simulator, and `is_host_dark` says whether the surrounding page is dark.
    pub fn start(
        host: HtmlElement,
        root: &web_sys::Node,
        scenario_text: Option<&str>,
        site_url: &str,
        is_host_dark: bool,
    ) -> Result<Self, FigureError> {
        let attribute = |name: &str| host.get_attribute(name);
        let options = match scenario_text {
            Some(text) => FigureSpec::from_permalink(RunLink::from_file(text)?, attribute)?,
            None => FigureSpec::from_attributes(attribute)?,
        };
        Self::with_options(host, root, options, site_url).inspect(|figure| figure.restyle(is_host_dark))
    }

    fn with_options(
        host: HtmlElement,
        root: &web_sys::Node,
        options: FigureSpec,
        site_url: &str,
    ) -> Result<Self, FigureError> {
        let (autoplay, controls) = (options.play, options.controls);
        let mut model = FigureModel::new(options)?;
        model.look.reduced_motion = browser::prefers_reduced_motion();
        model.set_playing(autoplay == Autoplay::Visible && !model.look.reduced_motion);
        let loops = autoplay == Autoplay::Loop && !model.look.reduced_motion;
        let elements = FigureElements::new(root, controls, site_url).ok_or(FigureError::NoCanvas)?;
        let surface = Surface::new(elements.canvas.clone()).ok_or(FigureError::NoCanvas)?;
        let state = Rc::new(RefCell::new(FigureState {
            model,
            view: None,
            view_caption: None,
            recovery_point: RecoveryPoint::register(host.clone().into()),
            host,
            surface,
            elements,
            last_frame_at: None,
            is_visible: true,
            has_been_seen: false,
            pointer: PointerState::default(),
            rest: if loops { Rest::Resting } else { Rest::default() },
            idle: loops.then(Idle::default),
            is_ready: false,
            frame_request_id: None,
            frame_callback: None,
            reported_until: Instant::START,
            text_cache_key: String::new(),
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
        input::attach_listeners(&state);
        let visibility_observer = observe_visibility(&state);
        let figure = Self { state, visibility_observer };
        figure.update_labels();
        Ok(figure)
    }

    /// Re-renders the hint, caption and goal after their attributes have changed.
    pub fn update_labels(&self) {
        let mut state = self.state.borrow_mut();
        let attribute = |name: &str| state.host.get_attribute(name).unwrap_or_default();
        set_text_or_hide(&state.elements.hint, attribute("hint").trim());
        set_text_or_hide(
            &state.elements.caption,
            &state.model.caption_with_assumptions(attribute("caption").trim()),
        );
        let cluster = format!("Simulated: {}", describe_cluster(state.model.simulation()));
        state.elements.cluster.set_text_content(Some(&cluster));
        state.update_goal();
        state.request_frame();
    }

    /// Applies the colours of the `theme` attribute, or else the theme that matches the host page.
    pub fn restyle(&self, is_host_dark: bool) {
        let mut state = self.state.borrow_mut();
        let is_dark = match state.host.get_attribute("theme").as_deref() {
            Some("dark") => true,
            Some("light") => false,
            _ => is_host_dark,
        };
        state.set_theme(is_dark);
        state.request_frame();
    }

    /// Applies the colours from the host page's CSS. `read_colour` takes an element and a property name, and
    /// returns the value as `#rrggbb`.
    pub fn recolour(&self, read_colour: &js_sys::Function) {
        let mut state = self.state.borrow_mut();
        let container = &state.elements.container;
        let colour =
            |name: &str| read_colour.call2(&JsValue::NULL, container, &name.into()).ok()?.as_string();
        state.surface.colours = palette::colour_table(|name| colour(name).unwrap_or_default());
        state.request_frame();
    }

    /// Starts or pauses playback.
    pub fn set_playing(&self, playing: bool) {
        let mut state = self.state.borrow_mut();
        state.set_moving(playing);
        state.request_frame();
    }

    /// Seeks to a time, given in seconds since the start.
    pub fn seek(&self, seconds: f64) {
        let offset = Duration::try_from_secs_f64(seconds).unwrap_or_default();
        self.wake();
        self.update_model(|model| model.seek(Instant::START + offset));
    }

    /// Applies a command to the cluster at the current time.
    pub fn apply(&self, command: Command) -> Result<(), SimulatorError> {
        self.wake();
        self.update_model(|model| model.apply(command))
    }

    /// Runs until the condition is met. `on_end` is called with the matching event, or with null if there is
    /// none.
    pub fn run_until(&self, condition: StopCondition, on_end: js_sys::Function) {
        self.state.borrow_mut().finish_search(&Value::Null);
        self.state.borrow_mut().on_search_end = Some(on_end);
        self.update_model(|model| model.run_until(condition));
    }

    /// The current time, in seconds since the start.
    pub fn now(&self) -> f64 {
        seconds_since_start(self.state.borrow().model.now())
    }

    pub fn set_speed(&self, speed: &str) {
        self.update_model(|model| model.set_speed(speed));
    }

    /// Shows the route of the log stream that has these labels.
    pub fn trace_stream(&self, labels: Labels) {
        self.update_model(|model| {
            model.trace_stream(labels);
            model.start_walk();
        });
    }

    /// Evaluates a probe against the run; `None` if the probe names a pod that doesn't exist.
    pub fn evaluate(&self, probe: &FigureProbe) -> Option<String> {
        self.state.borrow().model.evaluate(probe)
    }

    /// The figure's current time, narration, badges, text alternative, permalink and ring entries, as JSON.
    pub fn snapshot(&self) -> Value {
        let model = &self.state.borrow().model;
        json!({
            "at": seconds_since_start(model.now()),
            "sentence": model.narration(),
            "verdicts": badges_json(model),
            "facts": model.text_alternative(),
            "state": model.permalink_query(),
            "rings": rings_json(model),
        })
    }

    fn wake(&self) {
        let state = &mut *self.state.borrow_mut();
        state.rest.wake(&mut state.model);
    }

    /// Applies a change to the model, and requests a frame to show it.
    fn update_model<T>(&self, change: impl FnOnce(&mut FigureModel) -> T) -> T {
        let mut state = self.state.borrow_mut();
        let result = change(&mut state.model);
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
        state.elements.container.remove();
    }
}

fn seconds_since_start(at: Instant) -> f64 {
    at.since(Instant::START).as_secs_f64()
}

fn badges_json(model: &FigureModel) -> Value {
    let to_json = |badge: &StatusBadge| json!({ "service": badge.service.to_string(), "text": badge.text });
    model.badges().iter().map(to_json).collect()
}

fn rings_json(model: &FigureModel) -> Value {
    let entry_json = |entry: &ListedEntry| json!({ "id": &*entry.id, "state": entry.state.name(), "heartbeatAge": entry.heartbeat_age_secs, "tokens": entry.token_count });
    let ring_json = |ring: &RingListing| json!({ "pod": ring.pod.as_deref(), "entries": ring.entries.iter().map(entry_json).collect::<Value>() });
    model.ring_listings().iter().map(ring_json).collect()
}

/// Draws a frame, then dispatches its events. The state isn't borrowed by then, because a listener may call
/// back into the figure.
fn draw_and_dispatch(state: &Rc<RefCell<FigureState>>, now: f64) {
    let was_ready = state.borrow().is_ready;
    state.borrow_mut().draw(now);
    let host = state.borrow().host.clone();
    let events = std::mem::take(&mut state.borrow_mut().pending_events);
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
        let latest_entry = entries.pop().dyn_into::<IntersectionObserverEntry>().ok();
        if let Some((state, entry)) = weak.upgrade().zip(latest_entry) {
            let mut state = state.borrow_mut();
            state.is_visible = entry.is_intersecting();
            state.last_frame_at = None;
            state.request_frame();
        }
    });
    let observer = IntersectionObserver::new(callback.into_js_value().unchecked_ref()).ok()?;
    observer.observe(&state.borrow().host);
    Some(observer)
}

impl FigureState {
    fn set_theme(&mut self, is_dark: bool) {
        let _ = self.elements.container.set_attribute("data-theme", if is_dark { "dark" } else { "light" });
        self.surface.colours = palette::theme_colours(is_dark);
    }

    /// Has the next animation frame draw the whole figure.
    fn request_frame(&mut self) {
        if let Some(idle) = &mut self.idle {
            idle.is_ring_painted = false;
        }
        self.request_any_frame();
    }

    /// Requests an animation frame, unless one is pending.
    fn request_any_frame(&mut self) {
        // An off-screen figure still needs frames while it starts up, so that it is ready when it scrolls
        // into view, and until a seek or a search has finished.
        let is_active = self.is_visible || !self.is_ready || self.model.is_busy();
        let callback = self.frame_callback.as_ref().filter(|_| is_active && self.frame_request_id.is_none());
        if let Some((window, callback)) = browser::window().zip(callback) {
            self.frame_request_id = window.request_animation_frame(callback.as_ref().unchecked_ref()).ok();
        }
    }

    /// Cancels the frame that [`Self::request_frame`] requested.
    fn cancel_frame(&mut self) {
        if let Some((window, request_id)) = browser::window().zip(self.frame_request_id.take()) {
            let _ = window.cancel_animation_frame(request_id);
        }
    }

    fn draw(&mut self, now: f64) {
        self.frame_request_id = None;
        let elapsed_millis = self.last_frame_at.replace(now).map_or(0.0, |last| now - last);
        let deadline = browser::performance_now()
            + if self.model.is_busy() { SEEK_BUDGET_MILLIS } else { FRAME_BUDGET_MILLIS };
        let elapsed = Duration::from_secs_f64((elapsed_millis / 1000.0).clamp(0.0, 1.0));
        if self.draw_loop(elapsed) {
            return self.request_any_frame();
        }
        let was_seeking = self.model.is_seeking();
        let frame = self.model.advance_frame(elapsed, || browser::performance_now() < deadline);
        let search_error = frame.found.as_ref().and_then(|found| found.clone().err());
        if !self.is_ready {
            if self.model.is_busy() {
                return self.request_frame();
            }
            self.is_ready = true;
            self.elements.container.set_hidden(false);
            self.update_goal();
            self.reported_until = self.model.now();
            return self.queue_event("ready", &json!({ "at": seconds_since_start(self.reported_until) }));
        }
        if !was_seeking {
            self.report_milestones(frame.found);
        }
        self.reported_until = self.model.now();
        if !self.model.is_searching() {
            self.finish_search(&Value::Null);
        }
        self.rest.after_frame(&mut self.model, elapsed);
        let is_walking = self.paint(elapsed);
        let branch = self.model.branch();
        self.recovery_point.update(branch.steps().len() as u64, branch);
        self.elements.update_clock(&self.model);
        self.update_text();
        self.update_goal_progress();
        if let Some(message) = search_error {
            self.elements.set_narration(&message);
        }
        if self.model.is_playing() || self.model.is_busy() || is_walking {
            self.request_frame();
        } else if !self.start_loop() {
            self.last_frame_at = None;
        }
    }

    /// Paints the diagram, `elapsed` after the previous frame. Returns whether it needs another frame.
    fn paint(&mut self, elapsed: Duration) -> bool {
        if let Some(view) = &mut self.view {
            let deadline = browser::performance_now() + SEEK_BUDGET_MILLIS;
            let Some(caption) = view.update(&mut self.model, &mut || browser::performance_now() < deadline)
            else {
                return true;
            };
            self.view_caption = Some(caption);
            if let Some(size) = self.surface.fit_to_element() {
                self.surface.paint(|scene| {
                    scene.clear();
                    view.paint(&self.model, size, scene);
                });
            }
            return false;
        }
        if self.is_visible && !std::mem::replace(&mut self.has_been_seen, true) {
            self.model.start_walk();
        }
        let is_walking = self.model.advance_walk(elapsed);
        if self.is_looping() {
            self.model.hide_traffic();
        }
        if let Some(size) = self.surface.fit_to_element() {
            self.surface.paint(|scene| self.model.paint(size, scene));
        }
        self.elements.label_editor.update(&self.model);
        is_walking
    }

    /// Queues events for the new milestones, and finishes the search if it has a result.
    fn report_milestones(&mut self, search_result: Option<Result<SearchHit, String>>) {
        let milestones = self.model.milestones(self.reported_until, self.model.now());
        for milestone in milestones.cloned().collect::<Vec<_>>() {
            self.queue_event(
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
        if let Some(callback) = self.on_search_end.take() {
            let _ = callback.call1(&JsValue::NULL, &to_js_value(result));
        }
    }

    /// Updates the narration, badges and buttons if they have changed.
    fn update_text(&mut self) {
        let model = &self.model;
        let idle_text = self.host.get_attribute("idle");
        let narration = idle_text.map_or_else(|| model.narration(), |text| model.narration_or(&text));
        let narration = self.view_caption.clone().unwrap_or(narration);
        let badges = model.badges();
        let stream_key = model.ring_view().stream.as_ref().map_or(0, |stream| stream.key);
        let lines = model.line_status().map(|lines| (lines.label(), lines.rests_on_replay));
        let key =
            format!("{narration}{lines:?}{stream_key}{}{:?}", self.is_moving(), model.selected_pod_name());
        if key == self.text_cache_key && badges == self.badges {
            return;
        }
        self.text_cache_key = key;
        self.elements.update(model, &narration, &badges, self.is_moving());
        if let Some(description) = self.view.as_ref().and_then(|view| view.describe()) {
            let _ = self.elements.canvas.set_attribute("aria-label", &description);
        }
        if badges != self.badges {
            self.badges = badges;
            self.queue_event("verdict", &badges_json(&self.model));
        }
    }

    /// Applies the element's `goal` attribute, unless that is already the current goal.
    fn update_goal(&mut self) {
        let text = self.host.get_attribute("goal").unwrap_or_default();
        if !self.is_ready
            || self.model.goal_progress().map_or("", |progress| &progress.goal.text) == text.trim()
        {
            return;
        }
        let goal = (!text.trim().is_empty()).then(|| self.model.parse_goal(&text)).transpose();
        let error_message = goal.as_ref().err().map(|error| format!("This goal can’t be reached: {error}."));
        self.model.set_goal(goal.ok().flatten());
        self.goal_text = error_message.unwrap_or_default();
        self.elements.set_goal(&self.goal_text, None);
    }

    /// Shows the user's progress towards the goal, and emits an event when it is reached.
    fn update_goal_progress(&mut self) {
        let Some(progress) = self.model.goal_progress() else { return };
        let text = progress.summary();
        if text == self.goal_text {
            return;
        }
        self.elements.set_goal(&text, Some(progress));
        self.goal_text = text;
        if let Some(GoalReached { at, steps }) = progress.reached {
            let detail = json!({ "at": seconds_since_start(at), "text": progress.goal.text, "steps": steps });
            self.queue_event("goal", &detail);
        }
    }

    /// Resumes playback after an action, so that the user sees its effect.
    fn resume_playback(&mut self) {
        self.rest = Rest::default();
        self.model.set_playing(!self.model.look.reduced_motion);
        self.text_cache_key.clear();
    }

    /// Queues a custom event, which is dispatched on the host element after the frame.
    fn queue_event(&mut self, name: &'static str, detail: &Value) {
        self.pending_events.push((name, to_js_value(detail)));
    }
}

fn to_js_value(json: &Value) -> JsValue {
    js_sys::JSON::parse(&json.to_string()).unwrap_or(JsValue::NULL)
}
