//! A running cluster in any page: the element `<ringside-figure>`, without the application around it.
//!
//! `public/ringside.js` registers the element, and starts this once it comes near the screen. A figure rests while it is
//! out of sight.

mod elements;
mod input;

use std::any::Any;
use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use elements::Parts;
pub use elements::stylesheet;
use serde_json::{Value, json};
use wasm_bindgen::prelude::*;
use web_sys::{HtmlElement, IntersectionObserver, IntersectionObserverEntry};

use super::browser;
use super::stopped::LastSeen;
use super::surface::Surface;
use crate::base::time::Instant;
use crate::draw::palette;
use crate::figure::{Figure as Running, Opening, OpeningError, Play, Question, Reached, Verdict};
use crate::loki::Labels;
use crate::sim::Command;
use crate::simulator::share::{LinkError, Shared};
use crate::simulator::{Found, LabError, Until};

/// A frame's share of the work: the rest of its 16 ms belongs to the browser.
const WORK_MILLIS: f64 = 6.0;

/// The same on the way to an instant or an event, where arriving matters more than smooth frames.
const HURRY_MILLIS: f64 = 24.0;

/// A figure in a page. It stops when it is dropped.
pub struct Figure {
    inner: Rc<RefCell<Inner>>,
    /// What the browser calls; they live as long as the figure.
    _calls: Vec<Box<dyn Any>>,
    sight: Option<IntersectionObserver>,
}

/// Why a figure does not run.
#[derive(Debug, thiserror::Error)]
pub enum FigureError {
    #[error(transparent)]
    Opening(#[from] OpeningError),
    #[error(transparent)]
    Scenario(#[from] LinkError),
    #[error(transparent)]
    Lab(#[from] LabError),
    #[error("this browser cannot draw it")]
    NoCanvas,
}

struct Inner {
    running: Running,
    host: HtmlElement,
    surface: Surface,
    parts: Parts,
    /// When the last frame was drawn.
    last: Option<f64>,
    is_seen: bool,
    /// Whether it has reached the instant at which it begins; what stood in its place is seen until then.
    has_begun: bool,
    /// The number of the frame that the browser was asked for.
    due: Option<i32>,
    frame: Option<Closure<dyn FnMut(f64)>>,
    /// Until when the page knows what has happened.
    told: Instant,
    /// What was written last.
    said: String,
    verdicts: Vec<Verdict>,
    /// What was written of the goal last; if it is wrong, why.
    goal: String,
    /// Events for the page.
    news: Vec<(&'static str, JsValue)>,
    /// Who waits for the end of a search.
    waits: Option<js_sys::Function>,
    seen: LastSeen,
}

impl Figure {
    /// Starts the figure of an element inside `root`, its shadow. `scenario` is the text of a file, if it is not built in.
    /// `site` is where links to the simulator lead, and `is_on_dark` says what the page around it looks like.
    pub fn start(
        host: HtmlElement,
        root: &web_sys::Node,
        scenario: Option<&str>,
        site: &str,
        is_on_dark: bool,
    ) -> Result<Self, FigureError> {
        let attribute = |name: &str| host.get_attribute(name);
        let opening = match scenario {
            Some(text) => Opening::of(Shared::from_file(text)?, attribute)?,
            None => Opening::read(attribute)?,
        };
        let (play, controls) = (opening.play, opening.controls);
        let mut running = Running::new(opening)?;
        running.look.reduced_motion = browser::wants_less_motion();
        running.play(play == Play::Visible && !running.look.reduced_motion);
        let parts = Parts::new(root, controls, site).ok_or(FigureError::NoCanvas)?;
        let surface = Surface::new(parts.canvas.clone()).ok_or(FigureError::NoCanvas)?;
        let inner = Rc::new(RefCell::new(Inner {
            running,
            seen: LastSeen::at(host.clone().into()),
            host,
            surface,
            parts,
            last: None,
            is_seen: true,
            has_begun: false,
            due: None,
            frame: None,
            told: Instant::START,
            said: String::new(),
            verdicts: Vec::new(),
            goal: String::new(),
            news: Vec::new(),
            waits: None,
        }));
        let weak = Rc::downgrade(&inner);
        inner.borrow_mut().frame = Some(Closure::new(move |now: f64| {
            if let Some(inner) = weak.upgrade() {
                draw(&inner, now);
            }
        }));
        let calls = input::listen(&inner);
        let sight = watch(&inner);
        inner.borrow_mut().restyle(is_on_dark);
        inner.borrow().label();
        Ok(Self { inner, _calls: calls, sight })
    }

    /// Writes the author's lines again, after their attributes have changed.
    pub fn label(&self) {
        let mut inner = self.inner.borrow_mut();
        inner.label();
        inner.aim();
        inner.ask();
    }

    /// Takes on the colours of its theme, or else those that suit the page.
    pub fn restyle(&self, is_on_dark: bool) {
        self.inner.borrow_mut().restyle(is_on_dark);
    }

    /// Takes on the colours of the page's style, see [`Parts::colours`].
    pub fn recolour(&self, read: &js_sys::Function) {
        let mut inner = self.inner.borrow_mut();
        let colours = inner.parts.colours(read);
        inner.surface.recolour(colours);
        inner.ask();
    }

    /// Lets time pass, or stops it.
    pub fn play(&self, plays: bool) {
        self.change(|running| running.play(plays));
    }

    /// Goes to an instant, in seconds since the start.
    pub fn seek(&self, seconds: f64) {
        let since = Duration::try_from_secs_f64(seconds).unwrap_or_default();
        self.change(|running| running.seek(Instant::START + since));
    }

    /// Does something to the cluster now.
    pub fn apply(&self, command: Command) -> Result<(), LabError> {
        self.change(|running| running.apply(command))
    }

    /// Runs until something happens; `done` is called with what it was, or with null if it never does.
    pub fn run_until(&self, until: Until, done: js_sys::Function) {
        self.inner.borrow_mut().settle(&Value::Null);
        self.inner.borrow_mut().waits = Some(done);
        self.change(|running| running.run_until(until));
    }

    /// The present instant, in seconds since the start.
    pub fn now(&self) -> f64 {
        seconds(self.inner.borrow().running.now())
    }

    /// Lets time pass at another speed.
    pub fn set_speed(&self, speed: &str) {
        self.change(|running| running.set_speed(speed));
    }

    /// Shows the way of another log stream.
    pub fn trace(&self, labels: Labels) {
        self.change(|running| running.trace(labels));
    }

    /// What a run says to a question; `None` if it is about no pod.
    pub fn ask(&self, question: &Question) -> Option<String> {
        self.inner.borrow().running.ask(question)
    }

    /// What there is to see, as JSON.
    pub fn snapshot(&self) -> Value {
        let running = &self.inner.borrow().running;
        json!({
            "at": seconds(running.now()),
            "sentence": running.sentence(),
            "verdicts": verdicts(running),
            "facts": running.facts(),
            "state": running.link(),
        })
    }

    fn change<T>(&self, change: impl FnOnce(&mut Running) -> T) -> T {
        let mut inner = self.inner.borrow_mut();
        let result = change(&mut inner.running);
        inner.ask();
        result
    }
}

impl Drop for Figure {
    fn drop(&mut self) {
        if let Some(sight) = &self.sight {
            sight.disconnect();
        }
        let mut inner = self.inner.borrow_mut();
        inner.cancel();
        inner.frame = None;
        inner.settle(&Value::Null);
        inner.parts.remove();
    }
}

fn seconds(at: Instant) -> f64 {
    at.since(Instant::START).as_secs_f64()
}

fn verdicts(running: &Running) -> Value {
    let json = |verdict: &Verdict| json!({ "service": verdict.service.to_string(), "text": verdict.text });
    running.verdicts().iter().map(json).collect()
}

/// Draws a frame, and tells the page what has happened. A listener may ask the figure something at once.
fn draw(inner: &Rc<RefCell<Inner>>, now: f64) {
    let had_begun = inner.borrow().has_begun;
    inner.borrow_mut().draw(now);
    let (host, news) = {
        let mut inner = inner.borrow_mut();
        (inner.host.clone(), std::mem::take(&mut inner.news))
    };
    for (name, detail) in news {
        browser::emit(&host, name, &detail);
    }
    // What stood in its place is gone now, so that the picture has its size.
    if !had_begun && inner.borrow().has_begun {
        inner.borrow_mut().cancel();
        draw(inner, now);
    }
}

/// Lets the figure rest while it is out of sight.
fn watch(inner: &Rc<RefCell<Inner>>) -> Option<IntersectionObserver> {
    let weak = Rc::downgrade(inner);
    let call = Closure::<dyn FnMut(js_sys::Array)>::new(move |entries: js_sys::Array| {
        let last = entries.pop().dyn_into::<IntersectionObserverEntry>().ok();
        if let Some((inner, entry)) = weak.upgrade().zip(last) {
            let mut inner = inner.borrow_mut();
            inner.is_seen = entry.is_intersecting();
            inner.last = None;
            inner.ask();
        }
    });
    let sight = IntersectionObserver::new(call.as_ref().unchecked_ref()).ok()?;
    sight.observe(&inner.borrow().host);
    // As long as the page: the observer is disconnected with the figure, and calls nothing after that.
    call.forget();
    Some(sight)
}

impl Inner {
    /// Asks for a frame, unless one is due.
    fn ask(&mut self) {
        // It begins before it is seen, so that it runs when it is. What a page has asked for has an end, seen or not.
        let works = self.is_seen || !self.has_begun || self.running.is_busy();
        let frame = self.frame.as_ref().filter(|_| works && self.due.is_none());
        if let Some((window, frame)) = browser::window().zip(frame) {
            self.due = window.request_animation_frame(frame.as_ref().unchecked_ref()).ok();
        }
    }

    /// Takes back what [`Self::ask`] asked for.
    fn cancel(&mut self) {
        if let Some((window, due)) = browser::window().zip(self.due.take()) {
            let _ = window.cancel_animation_frame(due);
        }
    }

    fn restyle(&mut self, is_on_dark: bool) {
        let is_dark = match self.host.get_attribute("theme").as_deref() {
            Some("dark") => true,
            Some("light") => false,
            _ => is_on_dark,
        };
        self.parts.restyle(is_dark);
        self.surface.recolour(palette::of_theme(is_dark));
        self.ask();
    }

    fn draw(&mut self, now: f64) {
        self.due = None;
        let real = self.last.replace(now).map_or(0.0, |last| now - last);
        let end =
            browser::performance_now() + if self.running.is_busy() { HURRY_MILLIS } else { WORK_MILLIS };
        let real = Duration::from_secs_f64((real / 1000.0).clamp(0.0, 1.0));
        let jumps = self.running.jumps();
        let frame = self.running.frame(real, || browser::performance_now() < end);
        let missed = frame.found.as_ref().and_then(|found| found.clone().err());
        if !self.has_begun {
            if self.running.is_busy() {
                return self.ask();
            }
            self.has_begun = true;
            self.parts.show();
            self.aim();
            self.told = self.running.now();
            return self.emit("ready", &json!({ "at": seconds(self.told) }));
        }
        if !jumps {
            self.report(frame.found);
        }
        self.told = self.running.now();
        if !self.running.searches() {
            self.settle(&Value::Null);
        }
        if let Some(size) = self.surface.fit() {
            self.surface.paint(|scene| self.running.paint(size, scene));
        }
        let run = self.running.run();
        self.seen.keep(run.steps().len() as u64, run);
        self.parts.tick(&self.running);
        self.tell();
        self.pursue();
        if let Some(why) = missed {
            self.parts.say(&why);
        }
        if self.running.is_playing() || self.running.is_busy() {
            self.ask();
        } else {
            self.last = None;
        }
    }

    /// Tells the page what has happened.
    fn report(&mut self, found: Option<Result<Found, String>>) {
        let milestones = self.running.milestones(self.told, self.running.now());
        for milestone in Vec::from_iter(milestones.cloned()) {
            self.emit("milestone", &json!({ "at": seconds(milestone.at), "text": &*milestone.text }));
        }
        if let Some(Ok(found)) = found {
            self.settle(&json!({ "at": seconds(found.at), "text": found.why }));
        }
    }

    /// Answers who waits for the end of a search.
    fn settle(&mut self, found: &Value) {
        if let Some(done) = self.waits.take() {
            let _ = done.call1(&JsValue::NULL, &value(found));
        }
    }

    /// Writes down what goes on, where it is something else than before.
    fn tell(&mut self) {
        let running = &self.running;
        let sentence = running.sentence();
        let verdicts = running.verdicts();
        let said = format!("{sentence}{}{:?}", running.is_playing(), running.selected());
        if said == self.said && verdicts == self.verdicts {
            return;
        }
        self.said = said;
        self.parts.write(running, &sentence, &verdicts);
        if verdicts != self.verdicts {
            self.verdicts = verdicts;
            self.emit("verdict", &self::verdicts(&self.running));
        }
    }

    fn label(&self) {
        let text = |name: &str| self.host.get_attribute(name).unwrap_or_default();
        self.parts.label(text("hint").trim(), text("caption").trim());
    }

    /// Gives the reader the goal of the element, unless that is the present one.
    fn aim(&mut self) {
        let text = self.host.get_attribute("goal").unwrap_or_default();
        if !self.has_begun || self.running.pursuit().map_or("", |pursuit| &pursuit.goal.text) == text.trim() {
            return;
        }
        let goal = (!text.trim().is_empty()).then(|| self.running.goal(&text)).transpose();
        let wrong = goal.as_ref().err().map(|error| format!("This goal can\u{2019}t be reached: {error}."));
        self.running.aim(goal.ok().flatten());
        self.goal = wrong.unwrap_or_default();
        self.parts.pursue(&self.goal, None);
    }

    /// Writes how far the reader has come, and tells the page when the goal is reached.
    fn pursue(&mut self) {
        let Some(pursuit) = self.running.pursuit() else { return };
        let said = pursuit.sentence();
        if said == self.goal {
            return;
        }
        self.parts.pursue(&said, Some(pursuit));
        self.goal = said;
        if let Some(Reached { at, steps }) = pursuit.reached {
            let reached = json!({ "at": seconds(at), "text": pursuit.goal.text, "steps": steps });
            self.emit("goal", &reached);
        }
    }

    /// After an action, the reader wants to see what comes of it.
    fn go_on(&mut self) {
        self.running.play(!self.running.look.reduced_motion);
        self.said.clear();
    }

    fn emit(&mut self, name: &'static str, detail: &Value) {
        self.news.push((name, value(detail)));
    }
}

/// JSON as a value of the page's.
fn value(json: &Value) -> JsValue {
    js_sys::JSON::parse(&json.to_string()).unwrap_or(JsValue::NULL)
}
