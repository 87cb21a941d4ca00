//! The state of a simulator page. Large data is in [`LabState`], outside Leptos' signals. Panels read `tick`, which
//! goes up at most ten times per second when there is something new.

pub(super) mod open_panels;
pub(super) mod pane;
pub(super) mod preferences;
pub(super) mod settings_state;

use std::time::Duration;

use leptos::prelude::*;
use open_panels::{Drawer, Side, USUAL_HEIGHT};
use pane::{Pane, PaneContent, PictureKind};

use crate::base::time::{Instant, WallTime};
use crate::draw::snapshot::Snapshot;
use crate::dskit::ring::Ring;
use crate::loki::Labels;
use crate::sim::{Command, MOST_MEGABYTES, Scenario};
use crate::simulator::actions::menu::Target;
use crate::simulator::actions::remedy::Remedy;
use crate::simulator::story::{STREAM, opens_at, stream_of};
use crate::simulator::view::snapshot::{Observer, SnapshotRequest, look_at_ring_from, messages};
use crate::simulator::{AllPushes, LabError, Laboratory, Speed, Until};
use crate::web::browser;
use crate::web::stopped::LastSeen;

/// The data of the page.
pub(super) struct LabState {
    pub(super) lab: Laboratory,
    pub(super) snapshot: Snapshot,
    /// The compared branch, if there is one.
    pub(super) other: Snapshot,
    main_observer: Observer,
    other_observer: Observer,
    pub(super) panes: Vec<Pane>,
    /// From when on the two compared runs differ.
    parts_at: Option<Instant>,
    /// Version of the laboratory when the snapshot was taken.
    seen: Option<u64>,
    /// The ring as the observer sees it, and the observer's clock.
    pub(super) ring: Option<Ring>,
    pub(super) wall: WallTime,
    pub(super) other_ring: Option<Ring>,
    /// The rings of the parts into which the cluster has fallen, and what comes of pushes there.
    pub(super) part_rings: Vec<(Option<Ring>, AllPushes)>,
    ring_at: f64,
    last_frame: Option<f64>,
    /// When there was a picture last, or the reader began to wait for one.
    last_painted: f64,
    /// Whether a run was just opened: its first picture is that of the instant it goes to.
    opens: bool,
    last_tick: f64,
    /// Milliseconds that recent snapshots and paintings took.
    painting: f64,
    scheduled: bool,
    /// Panels need one more update, when it is due.
    untold: bool,
    /// Duration of each frame, if measured.
    record: Option<js_sys::Array>,
    last_seen: Option<LastSeen>,
}

/// A handle to the state.
#[derive(Clone, Copy)]
pub(crate) struct LabSession {
    state: StoredValue<Option<LabState>, LocalStorage>,
    /// Goes up when panels should update.
    pub(super) tick: RwSignal<u64>,
    /// Goes up with every action of the reader.
    pub(super) edits: RwSignal<u64>,
    pub(super) playing: RwSignal<bool>,
    /// The observer; `None` is the true state.
    pub(super) observer: RwSignal<Option<u32>>,
    pub(super) selection: RwSignal<Target>,
    /// Whether what every node believes is shown beside the cluster.
    pub(super) beliefs: RwSignal<bool>,
    /// What is open at the side, and below the picture.
    pub(super) side: RwSignal<Option<Side>>,
    pub(super) drawer: RwSignal<Option<Drawer>>,
    pub(super) drawer_height: RwSignal<f64>,
    pub(super) tenant: RwSignal<String>,
    pub(super) labels: RwSignal<String>,
    pub(super) problem: RwSignal<Option<String>>,
    /// What would help against the problem.
    pub(super) offer: RwSignal<Option<Remedy>>,
    pub(super) said: RwSignal<String>,
    /// Goes up when what is under the pointer changes.
    pub(super) hovered: RwSignal<u32>,
    /// What a drag through the picture would do.
    pub(super) hint: RwSignal<Option<String>>,
    /// Whether the command palette is open.
    pub(super) palette: RwSignal<bool>,
    /// Whether the help sheet is open.
    pub(super) sheet: RwSignal<bool>,
    /// Whether the share panel is open.
    pub(super) sharing: RwSignal<bool>,
    pub(super) dark: RwSignal<bool>,
    /// Initial speed, and whether time passes faster while nothing happens.
    pub(super) pace: StoredValue<(Speed, bool)>,
}

/// Time budgets per frame in milliseconds. While the clock runs, the simulation gets what snapshots and painting
/// leave, but at least the second value. While the reader waits, it gets [`BUSY_MILLIS`].
const FRAME_MILLIS: f64 = 11.0;
const LEAST_MILLIS: f64 = 2.0;
/// A picture that takes longer than a frame, such as that of a thousand ingesters, leaves half of its time to the simulation:
/// otherwise it would show hardly any progress.
const SLOW_MILLIS: f64 = 16.0;
/// No input waits longer than this and one more slice.
const BUSY_MILLIS: f64 = 42.0;
/// While the reader waits, at most a tenth of the time goes to pictures on the way.
const BUSY_SHARE: f64 = 10.0;
/// Of more pods than that, everything but the messages is looked at only this often while time passes.
const CROWD: usize = 300;
const CROWD_MILLIS: f64 = 600.0;
const TICK_MILLIS: f64 = 100.0;
/// A run that is opened is computed at once for so long, which is usually enough; then the picture before it stays for a while.
const OPENING_MILLIS: f64 = 300.0;
const PATIENCE_MILLIS: f64 = 1_500.0;

impl LabSession {
    pub(super) fn new(dark: RwSignal<bool>) -> Self {
        Self {
            state: StoredValue::new_local(None),
            tick: RwSignal::new(0),
            edits: RwSignal::new(0),
            playing: RwSignal::new(false),
            observer: RwSignal::new(None),
            selection: RwSignal::default(),
            beliefs: RwSignal::new(false),
            side: RwSignal::new(None),
            drawer: RwSignal::new(None),
            drawer_height: RwSignal::new(USUAL_HEIGHT),
            tenant: RwSignal::new("fake".into()),
            labels: RwSignal::new(STREAM.into()),
            problem: RwSignal::default(),
            offer: RwSignal::default(),
            said: RwSignal::default(),
            hovered: RwSignal::new(0),
            hint: RwSignal::default(),
            palette: RwSignal::new(false),
            sheet: RwSignal::new(false),
            sharing: RwSignal::new(false),
            dark,
            pace: StoredValue::new((Speed::REAL, true)),
        }
    }

    /// Starts another cluster. If that fails, the current one stays.
    pub(super) fn open(self, scenario: Scenario) -> bool {
        // A stream that the reader has chosen stays.
        let before = self.with(|state| stream_of(&state.lab.current().scenario().name)).unwrap_or(STREAM);
        let stream = stream_of(&scenario.name);
        if self.labels.with_untracked(|labels| labels == before) {
            self.labels.set(stream.into());
        }
        let opened = match self.state.with_value(Option::is_some) {
            true => self.with(|state| state.lab.open(scenario)).unwrap_or(Ok(())),
            false => Laboratory::new(scenario).map(|mut lab| {
                (lab.clock.speed, lab.clock.skips_idle) = self.pace.get_value();
                self.state.set_value(Some(LabState::new(lab)));
            }),
        };
        match opened {
            Ok(()) => {
                self.selection.set(Target::default());
                self.observer.set(None);
                self.changed();
                true
            }
            Err(error) => {
                self.problem.set(Some(error.to_string()));
                false
            }
        }
    }

    /// Opens a scenario where its story begins, and plays it.
    pub(super) fn tell(self, scenario: Scenario) -> bool {
        let at = opens_at(&scenario);
        let is_open = self.open(scenario);
        if is_open {
            self.begin_at(at, true);
        }
        is_open
    }

    /// Takes a run that was just opened to an instant, and plays on from there if that is wanted. With less motion nothing
    /// plays by itself.
    pub(super) fn begin_at(self, at: Instant, plays: bool) {
        let start = browser::performance_now();
        self.with(|state| {
            state.lab.seek(at);
            state.lab.frame(Duration::ZERO, || browser::performance_now() - start < OPENING_MILLIS);
            state.lab.clock.playing = plays && !browser::wants_less_motion();
            state.opens = true;
            // Panels that are made now need not say that there is no ring.
            state.look(None, start, true);
        });
        self.changed();
    }

    /// Reads or changes the state.
    pub(super) fn with<T>(self, ask: impl FnOnce(&mut LabState) -> T) -> Option<T> {
        self.state.try_update_value(|state| state.as_mut().map(ask)).flatten()
    }

    /// The same for panels, which are updated when there is something new.
    pub(super) fn read<T>(self, ask: impl FnOnce(&mut LabState) -> T) -> Option<T> {
        self.tick.track();
        self.with(ask)
    }

    /// Runs an action and shows its effect.
    pub(super) fn act(self, act: impl FnOnce(&mut Laboratory) -> Result<(), LabError>) -> bool {
        let result = self.with(|state| act(&mut state.lab)).unwrap_or(Ok(()));
        self.problem.set(result.as_ref().err().map(ToString::to_string));
        self.offer.set(None);
        self.changed();
        result.is_ok()
    }

    /// The same for what cannot fail.
    pub(super) fn change(self, change: impl FnOnce(&mut Laboratory)) {
        self.act(|lab| {
            change(lab);
            Ok(())
        });
    }

    /// Goes to an instant, and stops there.
    pub(super) fn go_to(self, at: Instant) {
        self.change(|lab| {
            lab.clock.playing = false;
            lab.seek(at);
        });
    }

    /// Selects something.
    pub(super) fn select(self, on: Target) {
        self.selection.set(on);
        self.changed();
    }

    /// The names of all nodes, by number.
    pub(super) fn names(self) -> Memo<Vec<String>> {
        Memo::new(move |_| {
            self.edits.track();
            let names = self
                .read(|state| Vec::from_iter(state.snapshot.nodes.iter().map(|node| node.name.to_string())));
            names.unwrap_or_default()
        })
    }

    /// Copies a text, or says what to do where the browser does not allow it.
    pub(super) fn copy(self, text: String, otherwise: &'static str) {
        wasm_bindgen_futures::spawn_local(async move {
            match browser::copy(text).await {
                true => self.say("Copied."),
                false => self.say(format!("The browser blocked copying. {otherwise}")),
            }
        });
    }

    /// Sends commands to the cluster.
    pub(super) fn command(self, commands: Vec<Command>) -> bool {
        let words = Vec::from_iter(commands.iter().map(Command::describe)).join(", ");
        let done = self.act(|lab| lab.act(commands));
        if done {
            self.say(words);
        }
        done
    }

    /// Takes damage back, and shows what comes of it.
    pub(super) fn help(self, remedy: Remedy) {
        if self.command(remedy.commands) {
            self.change(|lab| lab.clock.playing = !browser::wants_less_motion());
        }
    }

    /// Announces a text to screen readers.
    pub(super) fn say(self, text: impl Into<String>) {
        self.said.set(text.into());
    }

    /// After an action: the next frame shows it, and panels update.
    pub(super) fn changed(self) {
        let playing = self.with(|state| {
            state.seen = None;
            state.parts_at = state.lab.parts_at();
            state.untold = true;
            state.last_tick = 0.0;
            state.lab.clock.playing
        });
        self.playing.set(playing.unwrap_or(false));
        self.edits.update(|edits| *edits += 1);
        self.invalidate();
    }

    /// Clears a selection or an observer that doesn't exist: at another time or in another run there may be fewer nodes.
    fn forget_beyond(self, count: u32) {
        let last = match self.selection.get_untracked() {
            Target::Node(node) => Some(node),
            Target::Link { from, to } => Some(from.max(to)),
            _ => None,
        };
        if last.is_some_and(|last| last >= count) {
            self.selection.set(Target::default());
        }
        if self.observer.get_untracked().is_some_and(|pod| pod >= count) {
            self.observer.set(None);
            self.changed();
        }
    }

    /// Requests a frame.
    pub(super) fn invalidate(self) {
        let ask = self.with(|state| !std::mem::replace(&mut state.scheduled, true));
        if ask == Some(true) {
            request_animation_frame(move || self.frame());
        }
    }

    fn frame(self) {
        // The reader may have left since the frame was asked for.
        let Some(observer) = self.observer.try_get_untracked() else { return };
        let selection = self.selection.get_untracked();
        let labels = Labels::parse(&self.labels.get_untracked()).ok();
        let tenant = self.tenant.get_untracked();
        let edits = self.edits.get_untracked();
        let start = browser::performance_now();
        let outcome = self.with(|state| {
            state.scheduled = false;
            let real = state.last_frame.map_or(16.0, |last| start - last).clamp(0.0, 1_000.0);
            if state.last_frame.is_none() {
                state.last_painted = start;
            }
            let patience =
                if state.opens { PATIENCE_MILLIS } else { TICK_MILLIS.max(BUSY_SHARE * state.painting) };
            let is_overdue = start - state.last_painted >= patience;
            let budget = match state.painting {
                painting if state.lab.is_busy() && is_overdue => (BUSY_MILLIS - painting).max(LEAST_MILLIS),
                _ if state.lab.is_busy() => BUSY_MILLIS,
                SLOW_MILLIS.. => state.painting / 2.0,
                painting => (FRAME_MILLIS - painting).max(LEAST_MILLIS),
            };
            let goes_on = || browser::performance_now() - start < budget;
            let is_outage = state.lab.searches_for() == Some(&Until::Served);
            let frame = state.lab.frame(Duration::from_micros((real * 1e3) as u64), goes_on);
            let is_missed = matches!(frame.found, Some(Err(_)));
            let run = state.lab.current();
            let offer =
                (is_outage && is_missed).then(|| Remedy::first(run.simulation(), run.steps())).flatten();
            let ran = browser::performance_now();
            let active = state.lab.clock.playing || state.lab.is_busy();
            state.last_frame = active.then_some(start);
            let is_playing = state.lab.clock.playing && !state.lab.is_busy();
            let is_due = !state.lab.is_busy() || is_overdue;
            state.opens &= !is_due;
            if is_due {
                if state.seen != Some(state.lab.version()) && !(is_playing && state.glance(start)) {
                    state.look(observer, start, !active);
                    state.each_pane(|pane, content| pane.observe(content, &tenant, labels.as_ref()));
                    state.untold = true;
                }
                let was_looking = state.panes.iter().any(Pane::is_looking);
                state.each_pane(|pane, content| pane.paint(content, selection));
                state.untold |= was_looking && !state.panes.iter().any(Pane::is_looking);
                if let Some(last_seen) = &state.last_seen {
                    last_seen.keep(edits, state.lab.current());
                }
                state.last_painted = start;
                state.painting += (browser::performance_now() - ran - state.painting) / 4.0;
            }
            let tell = state.untold && !state.opens && (start - state.last_tick >= TICK_MILLIS || !active);
            if tell {
                state.last_tick = start;
                state.untold = false;
            }
            if let Some(record) = &state.record {
                record.push(&(browser::performance_now() - start).into());
            }
            let goes_on = active || state.panes.iter().any(Pane::is_looking);
            let there = (!state.lab.is_busy()).then(|| state.lab.simulation().pods.len() as u32);
            (frame, offer, goes_on, tell, state.lab.clock.playing, there)
        });
        let Some((frame, offer, goes_on, tell, playing, there)) = outcome else { return };
        if let Some(count) = there {
            self.forget_beyond(count);
        }
        if self.playing.get_untracked() != playing {
            self.playing.set(playing);
        }
        if let Some(found) = frame.found {
            match found {
                Ok(found) => self.say(format!("Found: {}", found.why)),
                Err(text) => {
                    self.problem.set(Some(text.clone()));
                    self.offer.set(offer);
                    self.say(text);
                }
            }
        }
        if frame.is_full {
            self.problem.set(Some(format!(
                "The run stops here: it has reached {MOST_MEGABYTES} MB, the most this page keeps. Go back, \
                 restart with fewer pods or lower rates, or use the command line."
            )));
        }
        if tell {
            self.tick.update(|tick| *tick += 1);
        }
        if goes_on {
            self.invalidate();
        }
    }
}

impl LabState {
    fn new(lab: Laboratory) -> Self {
        Self {
            lab,
            snapshot: Snapshot::default(),
            other: Snapshot::default(),
            main_observer: Observer::default(),
            other_observer: Observer::default(),
            panes: Vec::new(),
            parts_at: None,
            seen: None,
            ring: None,
            wall: WallTime::from_unix_secs(0),
            other_ring: None,
            part_rings: Vec::new(),
            ring_at: f64::MIN,
            last_frame: None,
            last_painted: 0.0,
            opens: false,
            last_tick: 0.0,
            painting: 0.0,
            scheduled: false,
            untold: true,
            record: browser::recorder("__ringside_lab_frames"),
            last_seen: browser::window().map(|window| LastSeen::at(window.into())),
        }
    }

    /// Between two looks at a crowd, follows only its messages. Returns whether that is enough.
    fn glance(&mut self, now: f64) -> bool {
        let is_recent = self.seen.is_some() && now - self.ring_at < CROWD_MILLIS;
        let mut is_enough = is_recent && self.snapshot.nodes.len() > CROWD && self.lab.compared().is_none();
        self.each_pane(|pane, content| is_enough = is_enough && pane.observe_traffic(content));
        if is_enough {
            self.snapshot.now = self.lab.now();
            messages(self.lab.simulation(), self.window(), &mut self.snapshot.messages);
        }
        is_enough
    }

    /// Takes the snapshots for the panes. `rests`: no further frame follows by itself.
    fn look(&mut self, observer: Option<u32>, now: f64, rests: bool) {
        let fresh = rests || self.seen.is_none();
        self.seen = Some(self.lab.version());
        let shows = |kind: PictureKind| self.panes.iter().any(|pane| pane.kind == kind);
        let has_messages = shows(PictureKind::Cluster) || shows(PictureKind::Timeline);
        let wanted = SnapshotRequest {
            observer,
            messages: if has_messages { self.window() } else { Duration::ZERO },
            beliefs: shows(PictureKind::Beliefs),
        };
        self.main_observer.observe(self.lab.simulation(), wanted, &mut self.snapshot);
        // Building a ring costs more than reading it.
        let large = self.snapshot.nodes.len() > 100;
        let due = fresh || now - self.ring_at >= if large { 400.0 } else { 90.0 };
        if due {
            let newest = self.main_observer.newest();
            self.wall = look_at_ring_from(newest, self.lab.simulation(), observer, &mut self.ring);
            self.ring_at = now;
        }
        if let Some(other) = self.lab.compared() {
            self.other_observer.observe(other.simulation(), wanted, &mut self.other);
            if due {
                let newest = self.other_observer.newest();
                look_at_ring_from(newest, other.simulation(), observer, &mut self.other_ring);
            }
        }
    }

    fn each_pane(&mut self, mut act: impl FnMut(&mut Pane, PaneContent<'_>)) {
        let mut panes = std::mem::take(&mut self.panes);
        panes.iter_mut().for_each(|pane| act(pane, self.content(pane.is_other)));
        self.panes = panes;
    }

    /// The branch that a picture shows.
    pub(super) fn content(&self, is_other: bool) -> PaneContent<'_> {
        let (snapshot, ring, branch, observer) = match self.lab.compared() {
            Some(branch) if is_other => (&self.other, self.other_ring.as_ref(), branch, &self.other_observer),
            _ => (&self.snapshot, self.ring.as_ref(), self.lab.current(), &self.main_observer),
        };
        PaneContent {
            snapshot,
            history: &branch.record().history,
            ring,
            window: self.window(),
            shown: branch.simulation(),
            newest: observer.newest(),
            steps: branch.steps(),
            parts_at: self.parts_at,
        }
    }

    /// Number of the pod with this name.
    pub(super) fn pod(&self, name: &str) -> Option<u32> {
        self.lab.simulation().known_pod(name).ok()
    }

    /// The name of the pod with this number.
    pub(super) fn name(&self, pod: u32) -> Option<String> {
        Some(self.lab.simulation().pods.get(pod as usize)?.name.to_string())
    }

    /// Minimum virtual time for which a message is drawn.
    pub(super) fn window(&self) -> Duration {
        self.lab.flight()
    }

    pub(super) fn now(&self) -> Instant {
        self.lab.now()
    }
}
