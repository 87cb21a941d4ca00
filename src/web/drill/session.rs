//! The state of the page. While the reader looks, copies of the run try every step, a few milliseconds at a time.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;

use crate::drill::evidence::{Alert, Entry, Line, PodRow, Reach};
use crate::drill::score::Progress;
use crate::drill::{Bookmark, Call, Deed, Drill, Invitation, Outcome, Review, Trial};
use crate::web::browser;
use crate::web::page::Page;

/// Where the progress is kept.
const PROGRESS: &str = "ringside-drills";
/// How long the page may be busy at a time, in milliseconds.
const SLICE: f64 = 8.0;

/// The entries of a ring page, or why the pod shows none.
type RingPage = Result<Vec<Entry>, String>;

#[derive(Clone, Copy)]
pub(super) struct DrillSession {
    pub(super) page: Page,
    pub(super) invitation: RwSignal<Invitation>,
    /// Which of its drills is open.
    pub(super) place: RwSignal<usize>,
    /// What is wrong with the link.
    pub(super) problem: RwSignal<Option<String>>,
    pub(super) progress: RwSignal<Progress>,
    /// What can be seen at once.
    pub(super) shown: RwSignal<Option<Arc<Shown>>>,
    /// The pod that the reader looks at more closely.
    pub(super) looked_at: RwSignal<Option<u32>>,
    pub(super) stage: RwSignal<Stage>,
    /// How many steps were tried, of how many.
    pub(super) tried: RwSignal<(usize, usize)>,
    open: StoredValue<Option<Open>, LocalStorage>,
}

/// How far the reader is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Stage {
    /// Harmless, wait or act?
    Asked,
    /// The reader wants to act.
    Acting,
    /// The run goes on.
    Running {
        call: Call,
        deed: Deed,
    },
    Over {
        call: Call,
        deed: Deed,
        review: Arc<Review>,
    },
}

/// What a person on call has at hand.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Shown {
    pub(super) time: String,
    pub(super) alert: Alert,
    pub(super) pods: Vec<PodRow>,
    pub(super) errors: Vec<Line>,
    pub(super) deeds: Vec<Deed>,
}

/// A drill, and the steps that are still to be tried.
struct Open {
    drill: Drill,
    left: Vec<Deed>,
    trial: Option<Trial>,
    outcomes: Vec<Outcome>,
    turn: u32,
}

impl Open {
    /// Lets a second of the present trial pass. Returns whether all are over.
    fn step(&mut self) -> bool {
        if self.trial.is_none() {
            let Some(deed) = self.left.pop() else { return true };
            // A step that isn't possible is none.
            self.trial = Trial::new(&self.drill, deed).ok();
        }
        if let Some(outcome) = self.trial.as_mut().and_then(Trial::step).cloned() {
            self.outcomes.push(outcome);
            self.trial = None;
        }
        false
    }
}

/// The button that had the keyboard is gone.
fn go_to_title() {
    request_animation_frame(|| {
        browser::scroll_up_to("drill-title");
        browser::focus("drill-title");
    });
}

impl DrillSession {
    pub(super) fn new(page: Page) -> Self {
        let progress = browser::read_stored(PROGRESS).unwrap_or_default();
        Self {
            page,
            invitation: RwSignal::new(Invitation::of(Default::default())),
            place: RwSignal::new(0),
            problem: RwSignal::new(None),
            progress: RwSignal::new(Progress::from_text(&progress)),
            shown: RwSignal::new(None),
            looked_at: RwSignal::new(None),
            stage: RwSignal::new(Stage::Asked),
            tried: RwSignal::new((0, 0)),
            open: StoredValue::new_local(None),
        }
    }

    /// Opens the drills of the address, where the reader left them, else at the first one that isn't done.
    pub(super) fn follow_address(self) {
        let hash = browser::hash();
        let (route, link) = hash.split_once('?').unwrap_or((&hash, ""));
        if route.trim_matches('/') != "drill" {
            return;
        }
        match Invitation::from_link(link) {
            Ok(invitation) => {
                let level = invitation.level;
                let is_new =
                    |seed: &u64| self.progress.with_untracked(|done| done.of(level, *seed).is_none());
                let first = invitation.seeds.iter().position(is_new).unwrap_or_default();
                let left = browser::kept_here().and_then(|text| Bookmark::from_text(&text));
                let left = left.filter(|left| left.place < invitation.seeds.len());
                self.problem.set(None);
                self.invitation.set(invitation);
                self.open(left.map_or(first, |left| left.place));
                let deed =
                    |number| self.shown.with_untracked(|shown| shown.as_ref()?.deeds.get(number).cloned());
                if let Some((call, deed)) =
                    left.and_then(|left| left.answer).and_then(|(call, number)| Some((call, deed(number)?)))
                {
                    self.decide(call, deed);
                }
            }
            Err(error) => self.refuse(error.to_string()),
        }
    }

    fn refuse(self, why: String) {
        self.open.set_value(None);
        self.shown.set(None);
        self.problem.set(Some(why));
    }

    /// Opens a drill of the present link.
    pub(super) fn open(self, place: usize) {
        let chosen = self.invitation.with_untracked(|all| Some((all.level, *all.seeds.get(place)?)));
        let Some((level, seed)) = chosen else { return };
        let mut drill = match Drill::open(level, seed) {
            Ok(drill) => drill,
            Err(error) => return self.refuse(error.to_string()),
        };
        let deeds = drill.deeds();
        let shown = Shown {
            time: drill.time().time_of_day(),
            alert: drill.alert(),
            pods: drill.pods(),
            errors: drill.errors(),
            deeds: deeds.clone(),
        };
        let turn = self.open.with_value(|open| open.as_ref().map_or(0, |open| open.turn + 1));
        let left = deeds.into_iter().rev().collect();
        self.tried.set((0, shown.deeds.len()));
        self.open.set_value(Some(Open { drill, left, trial: None, outcomes: Vec::new(), turn }));
        let is_next = self.shown.with_untracked(Option::is_some);
        self.place.set(place);
        browser::keep_here(&Bookmark { place, answer: None }.to_text());
        self.looked_at.set(None);
        self.stage.set(Stage::Asked);
        self.shown.set(Some(shown.into()));
        if is_next {
            go_to_title();
        }
        // What is seen comes first.
        set_timeout(move || self.work(turn), Duration::from_millis(100));
    }

    /// Tries steps for a moment, and then again.
    fn work(self, turn: u32) {
        let begun = browser::performance_now();
        let work = |open: &mut Option<Open>| {
            let open = open.as_mut().filter(|open| open.turn == turn)?;
            while browser::performance_now() - begun < SLICE {
                if open.step() {
                    return Some((true, open.outcomes.len()));
                }
            }
            Some((false, open.outcomes.len()))
        };
        // Without a value, the page or this drill is closed.
        let Some((is_over, count)) = self.open.try_update_value(work).flatten() else { return };
        if self.tried.get_untracked().0 != count {
            self.tried.update(|tried| tried.0 = count);
        }
        match is_over {
            true => self.conclude(),
            false => set_timeout(move || self.work(turn), Duration::ZERO),
        }
    }

    /// The reader has decided.
    pub(super) fn decide(self, call: Call, deed: Deed) {
        let number = self.shown.with_untracked(|shown| {
            shown.as_ref().and_then(|shown| shown.deeds.iter().position(|one| *one == deed))
        });
        let left =
            Bookmark { place: self.place.get_untracked(), answer: number.map(|number| (call, number)) };
        browser::keep_here(&left.to_text());
        self.stage.set(Stage::Running { call, deed });
        self.conclude();
    }

    /// Shows what came of the step, when every other one is known as well.
    fn conclude(self) {
        let Stage::Running { call, deed } = self.stage.get_untracked() else { return };
        let review = self.open.with_value(|open| {
            let open = open.as_ref().filter(|open| open.left.is_empty() && open.trial.is_none())?;
            let review = Review::new(open.outcomes.clone(), open.drill.is_well());
            Some((review, open.drill.level, open.drill.seed))
        });
        let Some((review, level, seed)) = review else { return };
        self.progress.update(|progress| progress.done(level, seed, review.is_handled_well(call, &deed)));
        browser::store(PROGRESS, &self.progress.with_untracked(Progress::to_text));
        self.stage.set(Stage::Over { call, deed, review: review.into() });
        go_to_title();
    }

    /// The ring page and the log of a pod.
    pub(super) fn look(self, pod: u32) -> Option<(RingPage, Option<Reach>, Vec<Line>)> {
        let look = |open: &mut Option<Open>| {
            open.as_mut().map(|open| (open.drill.ring(pod), open.drill.reach(pod), open.drill.log_of(pod)))
        };
        self.open.try_update_value(look).flatten()
    }

    /// Asks the drill something.
    pub(super) fn ask<T>(self, question: impl FnOnce(&Drill) -> T) -> Option<T> {
        self.open.with_value(|open| open.as_ref().map(|open| question(&open.drill)))
    }
}
