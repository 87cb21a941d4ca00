//! The state of the drills page. While the user studies the evidence, copies of the run try every possible
//! action, a few milliseconds at a time.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;

use crate::drill::evidence::{Alert, LogGroup, PodRow, PortCheck, RingRow};
use crate::drill::score::DrillProgress;
use crate::drill::{Action, Assessment, Bookmark, Drill, DrillReview, DrillSet, Trial, TrialOutcome};
use crate::web::browser;
use crate::web::page::PageContext;

/// The local storage key of the user's progress.
const PROGRESS_KEY: &str = "ringside-drills";
/// How long the trials may block the main thread at a time.
const SLICE_MILLIS: f64 = 8.0;

/// The entries of a pod's `/ring` response, or the reason why there is none.
type RingRowsResult = Result<Vec<RingRow>, String>;

#[derive(Clone, Copy)]
pub(super) struct DrillSession {
    pub(super) page: PageContext,
    pub(super) drill_set: RwSignal<DrillSet>,
    /// The index of the open drill in `drill_set`.
    pub(super) drill_index: RwSignal<usize>,
    /// The error message if the link is invalid.
    pub(super) link_error: RwSignal<Option<String>>,
    pub(super) progress: RwSignal<DrillProgress>,
    /// The evidence that is visible from the start.
    pub(super) snapshot: RwSignal<Option<Arc<DrillSnapshot>>>,
    pub(super) inspected_pod: RwSignal<Option<u32>>,
    pub(super) stage: RwSignal<DrillStage>,
    /// The number of actions tried so far, and their total.
    pub(super) trial_progress: RwSignal<(usize, usize)>,
    current: StoredValue<Option<OpenDrill>, LocalStorage>,
}

/// How far the user is in the drill.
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

/// What an on-call engineer sees when the alert fires.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct DrillSnapshot {
    pub(super) time: String,
    pub(super) alert: Alert,
    pub(super) pods: Vec<PodRow>,
    pub(super) errors: Vec<LogGroup>,
    pub(super) actions: Vec<Action>,
}

/// A drill, and the actions that are still to be tried.
struct OpenDrill {
    drill: Drill,
    pending: Vec<Action>,
    trial: Option<Trial>,
    outcomes: Vec<TrialOutcome>,
    /// Incremented for each drill that is opened, so that the trials of an earlier drill stop.
    generation: u32,
}

impl OpenDrill {
    /// Advances the current trial by one second. Returns whether all trials are finished.
    fn step(&mut self) -> bool {
        if self.trial.is_none() {
            let Some(action) = self.pending.pop() else { return true };
            // An action that can't be applied gets no trial and no outcome.
            self.trial = Trial::new(&self.drill, action).ok();
        }
        if let Some(outcome) = self.trial.as_mut().and_then(Trial::step).cloned() {
            self.outcomes.push(outcome);
            self.trial = None;
        }
        false
    }
}

/// Moves the focus to the title, because the focused button has been removed.
fn focus_title() {
    request_animation_frame(|| {
        browser::scroll_up_to("drill-title");
        browser::focus("drill-title");
    });
}

impl DrillSession {
    pub(super) fn new(page: PageContext) -> Self {
        let progress = browser::local_storage_get(PROGRESS_KEY).unwrap_or_default();
        Self {
            page,
            drill_set: RwSignal::new(DrillSet::first(Default::default())),
            drill_index: RwSignal::new(0),
            link_error: RwSignal::new(None),
            progress: RwSignal::new(DrillProgress::from_text(&progress)),
            snapshot: RwSignal::new(None),
            inspected_pod: RwSignal::new(None),
            stage: RwSignal::new(DrillStage::Deciding),
            trial_progress: RwSignal::new((0, 0)),
            current: StoredValue::new_local(None),
        }
    }

    /// Opens the drills in the URL: where the user left off, or else at the first one that isn't done.
    pub(super) fn open_from_url(self) {
        let hash = browser::hash();
        let (route, link) = hash.split_once('?').unwrap_or((&hash, ""));
        if route.trim_matches('/') != "drill" {
            return;
        }
        match DrillSet::from_link(link) {
            Ok(drill_set) => {
                let level = drill_set.level;
                let is_new = |seed: &u64| {
                    self.progress.with_untracked(|progress| progress.result(level, *seed).is_none())
                };
                let first_unfinished = drill_set.seeds.iter().position(is_new).unwrap_or_default();
                let bookmark = browser::history_state().and_then(|text| Bookmark::from_text(&text));
                let bookmark = bookmark.filter(|bookmark| bookmark.place < drill_set.seeds.len());
                self.link_error.set(None);
                self.drill_set.set(drill_set);
                self.open(bookmark.map_or(first_unfinished, |bookmark| bookmark.place));
                let action_at = |index| {
                    self.snapshot.with_untracked(|snapshot| snapshot.as_ref()?.actions.get(index).cloned())
                };
                if let Some((assessment, action)) = bookmark
                    .and_then(|bookmark| bookmark.answer)
                    .and_then(|(assessment, index)| Some((assessment, action_at(index)?)))
                {
                    self.decide(assessment, action);
                }
            }
            Err(error) => self.show_error(error.to_string()),
        }
    }

    fn show_error(self, message: String) {
        self.current.set_value(None);
        self.snapshot.set(None);
        self.link_error.set(Some(message));
    }

    /// Opens the drill at `index` in the current set.
    pub(super) fn open(self, index: usize) {
        let level_and_seed =
            self.drill_set.with_untracked(|drill_set| Some((drill_set.level, *drill_set.seeds.get(index)?)));
        let Some((level, seed)) = level_and_seed else { return };
        let mut drill = match Drill::generate(level, seed) {
            Ok(drill) => drill,
            Err(error) => return self.show_error(error.to_string()),
        };
        let actions = drill.actions();
        let snapshot = DrillSnapshot {
            time: drill.time().time_of_day(),
            alert: drill.alert(),
            pods: drill.pods(),
            errors: drill.errors(),
            actions: actions.clone(),
        };
        let generation = self.current.with_value(|open| open.as_ref().map_or(0, |open| open.generation + 1));
        let pending = actions.into_iter().rev().collect();
        self.trial_progress.set((0, snapshot.actions.len()));
        self.current.set_value(Some(OpenDrill {
            drill,
            pending,
            trial: None,
            outcomes: Vec::new(),
            generation,
        }));
        let had_drill = self.snapshot.with_untracked(Option::is_some);
        self.drill_index.set(index);
        browser::set_history_state(&Bookmark { place: index, answer: None }.to_text());
        self.inspected_pod.set(None);
        self.stage.set(DrillStage::Deciding);
        self.snapshot.set(Some(snapshot.into()));
        if had_drill {
            focus_title();
        }
        // Delay the trials, so that the evidence renders first.
        set_timeout(move || self.run_trials(generation), Duration::from_millis(100));
    }

    /// Runs trials for one slice, and schedules the next. Stops once `generation` is no longer the open
    /// drill's.
    fn run_trials(self, generation: u32) {
        let started_at = browser::performance_now();
        let run_slice = |open: &mut Option<OpenDrill>| {
            let open = open.as_mut().filter(|open| open.generation == generation)?;
            while browser::performance_now() - started_at < SLICE_MILLIS {
                if open.step() {
                    return Some((true, open.outcomes.len()));
                }
            }
            Some((false, open.outcomes.len()))
        };
        // `None` means that the page or this drill has been closed.
        let Some((is_over, count)) = self.current.try_update_value(run_slice).flatten() else { return };
        if self.trial_progress.get_untracked().0 != count {
            self.trial_progress.update(|progress| progress.0 = count);
        }
        if is_over {
            self.show_outcome_if_ready()
        } else {
            set_timeout(move || self.run_trials(generation), Duration::ZERO)
        }
    }

    /// Records the user's decision.
    pub(super) fn decide(self, assessment: Assessment, action: Action) {
        let action_index = self.snapshot.with_untracked(|snapshot| {
            snapshot
                .as_ref()
                .and_then(|snapshot| snapshot.actions.iter().position(|candidate| *candidate == action))
        });
        let bookmark = Bookmark {
            place: self.drill_index.get_untracked(),
            answer: action_index.map(|index| (assessment, index)),
        };
        browser::set_history_state(&bookmark.to_text());
        self.stage.set(DrillStage::Running { assessment, action });
        self.show_outcome_if_ready();
    }

    /// Shows the outcome, once the user has decided and all trials have finished.
    fn show_outcome_if_ready(self) {
        let DrillStage::Running { assessment, action } = self.stage.get_untracked() else { return };
        let review = self.current.with_value(|open| {
            let open = open.as_ref().filter(|open| open.pending.is_empty() && open.trial.is_none())?;
            let review = DrillReview::new(open.outcomes.clone(), open.drill.is_healthy());
            Some((review, open.drill.level, open.drill.seed))
        });
        let Some((review, level, seed)) = review else { return };
        self.progress
            .update(|progress| progress.record(level, seed, review.is_handled_well(assessment, &action)));
        browser::local_storage_set(PROGRESS_KEY, &self.progress.with_untracked(DrillProgress::to_text));
        self.stage.set(DrillStage::Finished { assessment, action, review: review.into() });
        focus_title();
    }

    /// A pod's ring page, connections and log.
    pub(super) fn inspect_pod(self, pod: u32) -> Option<(RingRowsResult, Option<PortCheck>, Vec<LogGroup>)> {
        let read = |open: &mut Option<OpenDrill>| {
            open.as_mut().map(|open| {
                (open.drill.ring_rows(pod), open.drill.check_ports(pod), open.drill.log_tail(pod))
            })
        };
        self.current.try_update_value(read).flatten()
    }

    pub(super) fn with_drill<T>(self, read: impl FnOnce(&Drill) -> T) -> Option<T> {
        self.current.with_value(|open| open.as_ref().map(|open| read(&open.drill)))
    }
}
