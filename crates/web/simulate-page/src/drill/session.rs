//! The state of the drills page. While the user studies the evidence, each possible action is tried on its
//! own copy of the simulation. These trials run for a few milliseconds at a time, so that the page stays
//! responsive.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_components::page::PageContext;
use ringside_drill::score::DrillProgress;
use ringside_drill::{Action, Assessment, Bookmark, Drill, DrillReview, DrillSet, Trial, TrialOutcome};

/// The local storage key of the user's progress.
const PROGRESS_KEY: &str = "ringside-drills";
/// How long the trials may block the main thread at a time.
const TIME_SLICE_MILLIS: f64 = 8.0;

#[derive(Clone, Copy)]
pub(super) struct DrillSession {
    pub(super) page: PageContext,
    pub(super) drill_set: RwSignal<DrillSet>,
    /// The index of the open drill in `drill_set`.
    pub(super) drill_index: RwSignal<usize>,
    /// The error to show if the URL doesn't describe a valid drill.
    pub(super) link_error: RwSignal<Option<String>>,
    pub(super) progress: RwSignal<DrillProgress>,
    /// `None` if no drill is open.
    pub(super) offer: RwSignal<Option<Offer>>,
    pub(super) stage: RwSignal<DrillStage>,
    /// The number of actions tried so far, and their total.
    pub(super) trial_progress: RwSignal<(usize, usize)>,
    open_drill: StoredValue<Option<OpenDrill>, LocalStorage>,
}

/// The user's current step in the drill.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum DrillStage {
    /// The user is choosing between harmless, wait and act.
    Deciding,
    /// The user chose to act, and is picking an action.
    ChoosingAction,
    /// The user has decided, and the trials are still running.
    Running {
        assessment: Assessment,
        action: Action,
    },
    Finished {
        assessment: Assessment,
        action: Action,
        review: Arc<DrillReview>,
    },
}

/// The answers that the user can choose from.
#[derive(Debug, Clone)]
pub(super) struct Offer {
    pub(super) assessments: [Assessment; 2],
    pub(super) actions: Vec<Action>,
}

/// The drill that is on screen, and the state of its trials.
struct OpenDrill {
    drill: Drill,
    untried_actions: Vec<Action>,
    current_trial: Option<Trial>,
    outcomes: Vec<TrialOutcome>,
    /// Incremented for each drill that is opened, so that the trials of an earlier drill stop.
    generation: u32,
}

impl OpenDrill {
    fn is_finished(&self) -> bool {
        self.untried_actions.is_empty() && self.current_trial.is_none()
    }

    /// Advances the current trial by one second.
    fn step(&mut self) {
        if self.current_trial.is_none() {
            // An action that can't be applied gets no trial and no outcome.
            self.current_trial = self.untried_actions.pop().and_then(|it| Trial::new(&self.drill, it).ok());
        }
        if let Some(outcome) = self.current_trial.as_mut().and_then(Trial::step).cloned() {
            self.outcomes.push(outcome);
            self.current_trial = None;
        }
    }
}

/// Moves the keyboard focus to the drill's title. Call this after a change that removes the focused button.
fn focus_title() {
    request_animation_frame(|| {
        browser::scroll_up_to("drill-title");
        browser::focus("drill-title");
    });
}

impl DrillSession {
    pub(super) fn new(page: PageContext) -> Self {
        let saved_progress = browser::local_storage_get(PROGRESS_KEY).unwrap_or_default();
        Self {
            page,
            drill_set: RwSignal::new(DrillSet::first(Default::default())),
            drill_index: RwSignal::new(0),
            link_error: RwSignal::new(None),
            progress: RwSignal::new(DrillProgress::from_text(&saved_progress)),
            offer: RwSignal::new(None),
            stage: RwSignal::new(DrillStage::Deciding),
            trial_progress: RwSignal::new((0, 0)),
            open_drill: StoredValue::new_local(None),
        }
    }

    /// Loads the drill set that the URL describes. Resumes where the user left off, or else opens the first
    /// unfinished drill.
    pub(super) fn open_from_url(self) {
        let hash = browser::hash();
        let (route, query) = hash.split_once('?').unwrap_or((&hash, ""));
        if route.trim_matches('/') != "drill" {
            return;
        }
        let drill_set = match DrillSet::from_query_string(query) {
            Ok(drill_set) => drill_set,
            Err(error) => return self.show_error(error.to_string()),
        };
        let progress = self.progress.get_untracked();
        let is_unfinished = |seed: &u64| progress.was_handled_well(drill_set.level, *seed).is_none();
        let first_unfinished = drill_set.seeds.iter().position(is_unfinished).unwrap_or_default();
        let bookmark = browser::history_state().and_then(|text| Bookmark::from_text(&text));
        let bookmark = bookmark.filter(|bookmark| bookmark.place < drill_set.seeds.len());
        self.link_error.set(None);
        self.drill_set.set(drill_set);
        self.open_at(bookmark.map_or(first_unfinished, |bookmark| bookmark.place));
        let Some((assessment, index)) = bookmark.and_then(|bookmark| bookmark.answer) else { return };
        let action = self.with_open_drill(|open| {
            let action = open.drill.actions().get(index)?.clone();
            // A bookmark of an earlier release may name an action that isn't offered.
            if !open.untried_actions.contains(&action) {
                open.untried_actions.insert(0, action.clone());
            }
            Some(action)
        });
        if let Some(action) = action.flatten() {
            self.decide(assessment, action);
        }
    }

    fn show_error(self, message: String) {
        self.open_drill.set_value(None);
        self.offer.set(None);
        self.link_error.set(Some(message));
    }

    /// Opens the drill at `index` in the current set.
    pub(super) fn open_at(self, index: usize) {
        self.keep_answer();
        let level_and_seed =
            self.drill_set.with_untracked(|drill_set| Some((drill_set.level, *drill_set.seeds.get(index)?)));
        let Some((level, seed)) = level_and_seed else { return };
        let mut drill = match Drill::generate(level, seed) {
            Ok(drill) => drill,
            Err(error) => return self.show_error(error.to_string()),
        };
        let offer = Offer { assessments: drill.offered_assessments(), actions: drill.offered_actions() };
        let generation = self.with_open_drill(|open| open.generation + 1).unwrap_or_default();
        let untried_actions = offer.actions.iter().rev().cloned().collect();
        self.trial_progress.set((0, offer.actions.len()));
        self.open_drill.set_value(Some(OpenDrill {
            drill,
            untried_actions,
            current_trial: None,
            outcomes: Vec::new(),
            generation,
        }));
        let had_drill = self.offer.with_untracked(Option::is_some);
        self.drill_index.set(index);
        browser::set_history_state(&Bookmark { place: index, answer: None }.to_text());
        self.stage.set(DrillStage::Deciding);
        self.offer.set(Some(offer));
        if had_drill {
            focus_title();
        }
        // Delay the trials, so that the evidence renders first.
        set_timeout(move || self.run_trials(generation), Duration::from_millis(100));
    }

    /// Runs trials for one time slice, and schedules the next slice. Stops if another drill has been opened,
    /// which changes the generation.
    fn run_trials(self, generation: u32) {
        let started_at = browser::performance_now();
        let run_slice = |open: &mut OpenDrill| {
            (open.generation == generation).then(|| {
                while !open.is_finished() && browser::performance_now() - started_at < TIME_SLICE_MILLIS {
                    open.step();
                }
                (open.is_finished(), open.outcomes.len())
            })
        };
        let Some((is_finished, finished_count)) = self.with_open_drill(run_slice).flatten() else { return };
        if self.trial_progress.get_untracked().0 != finished_count {
            self.trial_progress.update(|progress| progress.0 = finished_count);
        }
        if is_finished {
            self.show_outcome_if_ready()
        } else {
            set_timeout(move || self.run_trials(generation), Duration::ZERO)
        }
    }

    /// Records the user's decision.
    pub(super) fn decide(self, assessment: Assessment, action: Action) {
        let action_index = self.with_drill(|drill| drill.actions().iter().position(|it| *it == action));
        let bookmark = Bookmark {
            place: self.drill_index.get_untracked(),
            answer: action_index.flatten().map(|index| (assessment, index)),
        };
        browser::set_history_state(&bookmark.to_text());
        self.stage.set(DrillStage::Running { assessment, action });
        self.show_outcome_if_ready();
    }

    /// Finishes the trials at once if an answer waits for them, because only they can score it.
    pub(super) fn keep_answer(self) {
        if matches!(self.stage.try_get_untracked(), Some(DrillStage::Running { .. })) {
            self.with_open_drill(|open| {
                while !open.is_finished() {
                    open.step();
                }
            });
            self.show_outcome_if_ready();
        }
    }

    /// Shows the outcome, once the user has decided and all trials have finished.
    fn show_outcome_if_ready(self) {
        let DrillStage::Running { assessment, action } = self.stage.get_untracked() else { return };
        let review = self.with_open_drill(|open| {
            let review = || DrillReview::new(open.outcomes.clone(), open.drill.is_healthy());
            open.is_finished().then(|| (review(), open.drill.level, open.drill.seed))
        });
        let Some((review, level, seed)) = review.flatten() else { return };
        // Another tab may have finished a drill since this page was opened.
        if let Some(saved) = browser::local_storage_get(PROGRESS_KEY) {
            self.progress.set(DrillProgress::from_text(&saved));
        }
        self.progress
            .update(|progress| progress.record(level, seed, review.is_handled_well(assessment, &action)));
        browser::local_storage_set(PROGRESS_KEY, &self.progress.with_untracked(DrillProgress::to_text));
        self.stage.set(DrillStage::Finished { assessment, action, review: review.into() });
        focus_title();
    }

    /// `None` if no drill is open, or the page has been closed.
    fn with_open_drill<T>(self, read: impl FnOnce(&mut OpenDrill) -> T) -> Option<T> {
        self.open_drill.try_update_value(|open_drill| open_drill.as_mut().map(read)).flatten()
    }

    pub(super) fn with_drill<T>(self, read: impl FnOnce(&mut Drill) -> T) -> Option<T> {
        self.with_open_drill(|open_drill| read(&mut open_drill.drill))
    }
}
