//! What the cluster panel and its parts share: the cluster as it runs and as it is wanted, and what the reader searches for.

use std::sync::Arc;

use leptos::prelude::*;

use super::LabSession;
use crate::base::time::Instant;
use crate::sim::Scenario;
use crate::simulator::actions::script;
use crate::simulator::setup::settings;
use crate::simulator::setup::settings::{ChangeEffect, Draft, Edit, Section, Setting, Values};

/// The data of the panel: the running cluster, and the wanted one.
pub(crate) struct State {
    pub(crate) running: Scenario,
    pub(crate) wanted: Scenario,
    pub(crate) before: Values,
    pub(crate) values: Values,
    /// Why what waits does not fit what runs.
    pub(crate) misfit: Option<String>,
}

impl PartialEq for State {
    fn eq(&self, other: &Self) -> bool {
        (&self.running, &self.wanted, &self.misfit) == (&other.running, &other.wanted, &other.misfit)
    }
}

impl State {
    /// Whether a setting is not as by default; a run has no usual length.
    pub(crate) fn differs(&self, path: &str, setting: &Setting) -> bool {
        setting.section != Section::Run && !self.values.is_default(path)
    }
}

/// The panel's handle for its parts.
#[derive(Clone, Copy)]
pub(crate) struct Panel {
    pub(crate) session: LabSession,
    pub(crate) draft: RwSignal<Draft>,
    state: Memo<Option<Arc<State>>>,
    pub(crate) words: RwSignal<String>,
    pub(crate) only_changed: RwSignal<bool>,
}

impl Panel {
    pub(crate) fn new(session: LabSession) -> Self {
        let draft = RwSignal::new(Draft::default());
        // As time passes, commands change settings.
        let moment = Memo::new(move |_| {
            let edits = session.edits.get();
            let done = session.read(|state| script::done(state.lab.current().steps(), next(state.now())));
            (edits, done)
        });
        let running = Memo::new(move |_| {
            // Leptos only re-evaluates a memo that is read.
            moment.with(|_| ());
            session
                .with(|state| settings::running(&state.lab.current().scenario(), next(state.now())))
                .map(Arc::new)
        });
        let state = Memo::new(move |_| {
            let running = Scenario::clone(running.get()?.as_ref());
            let (wanted, misfit) = match draft.with(|draft| draft.apply(&running)) {
                Ok(wanted) => (wanted, None),
                Err(error) => (running.clone(), Some(error.to_string())),
            };
            let (before, values) = (Values::of(&running), Values::of(&wanted));
            Some(Arc::new(State { running, wanted, before, values, misfit }))
        });
        // Changes for another scenario are discarded.
        let cluster = Memo::new(move |_| {
            session.edits.track();
            session.with(|state| {
                let scenario = state.lab.current().scenario();
                (scenario.name, scenario.options)
            })
        });
        Effect::new(move |seen: Option<()>| {
            cluster.with(|_| ());
            if seen.is_some() {
                draft.set(Draft::default());
            }
        });
        Self { session, draft, state, words: RwSignal::default(), only_changed: RwSignal::new(false) }
    }

    pub(crate) fn with<T: Default>(self, ask: impl FnOnce(&State) -> T) -> T {
        self.state.with(|state| state.as_deref().map(ask)).unwrap_or_default()
    }

    pub(crate) fn with_untracked<T: Default>(self, ask: impl FnOnce(&State) -> T) -> T {
        self.state.with_untracked(|state| state.as_deref().map(ask)).unwrap_or_default()
    }

    /// Changes a setting, at once if possible.
    pub(crate) fn put(self, path: &str, text: &str) -> Result<(), String> {
        self.take(Edit::Set { path: path.to_owned(), text: text.to_owned() })
    }

    pub(crate) fn take(self, edit: Edit) -> Result<(), String> {
        let mut draft = self.draft.get_untracked();
        let taken = self.state.with_untracked(|state| match state {
            Some(state) => draft.take(&state.running, edit).map_err(|error| error.to_string()),
            None => Ok(ChangeEffect::Nothing),
        })?;
        if self.draft.with_untracked(|old| *old != draft) {
            self.draft.set(draft);
        }
        let ChangeEffect::AtOnce(command) = taken else { return Ok(()) };
        match self.session.command(vec![command]) {
            true => Ok(()),
            false => Err(self.session.problem.get_untracked().unwrap_or_default()),
        }
    }

    /// Whether a setting matches the search.
    pub(crate) fn shows(self, path: &str, setting: &Setting) -> bool {
        self.words.with(|words| setting.has(words))
            && (!self.only_changed.get() || self.with(|state| state.differs(path, setting)))
    }

    /// What the reader searches for.
    pub(crate) fn words_now(self) -> String {
        self.words.get()
    }

    /// Whether the reader searches for anything.
    pub(crate) fn is_searching(self) -> bool {
        self.only_changed.get() || self.words.with(|words| !words.trim().is_empty())
    }
}

/// A nanosecond later, when the command has been executed.
fn next(now: Instant) -> Instant {
    Instant::from_nanos(now.nanos().saturating_add(1))
}
