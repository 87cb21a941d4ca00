//! State shared by the settings panel's components: the running cluster's settings, the user's draft of
//! changes, and the search filter.

use std::sync::Arc;

use leptos::prelude::*;
use ringside_browser::handover::CarriedCluster;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::Scenario;
use ringside_simulator::actions::script;
use ringside_simulator::setup::settings;
use ringside_simulator::setup::settings::{
    ChangeEffect, Setting, SettingEdit, SettingSection, SettingValues, SettingsDraft,
};
use ringside_simulator::share::RunLink;
use ringside_simulator::share::experiment::link_to_experiment;

use super::SimulatorSession;

/// The settings of the running cluster, and the settings with the draft applied.
#[derive(PartialEq)]
pub(crate) struct ClusterSettings {
    pub(crate) running: Scenario,
    pub(crate) edited: Scenario,
    pub(crate) running_values: SettingValues,
    pub(crate) edited_values: SettingValues,
    /// Why the draft can't be applied to the running cluster.
    pub(crate) draft_error: Option<String>,
}

impl ClusterSettings {
    /// Whether a setting differs from its default. The seed and the run's length never count as changed.
    pub(crate) fn is_changed(&self, path: &str, setting: &Setting) -> bool {
        setting.section != SettingSection::Run && !self.edited_values.is_default(path)
    }
}

/// The context that the form for a cluster and the panel of all settings share.
#[derive(Clone, Copy)]
pub(crate) struct SettingsPanelContext {
    pub(crate) session: SimulatorSession,
    pub(crate) draft: RwSignal<SettingsDraft>,
    /// The scenario with the changes that commands have made so far.
    pub(crate) running: Memo<Option<Arc<Scenario>>>,
    cluster_settings: Memo<Option<Arc<ClusterSettings>>>,
    pub(crate) search_query: RwSignal<String>,
    pub(crate) only_changed: RwSignal<bool>,
}

impl SettingsPanelContext {
    pub(crate) fn new(session: SimulatorSession) -> Self {
        let draft = RwSignal::new(SettingsDraft::default());
        // Commands change settings as time passes, so track how many have run.
        let command_progress = Memo::new(move |_| {
            let edit_count = session.edit_count.get();
            let executed_count = session.with_tracked(|state| {
                script::executed_count(state.simulator.current().steps(), just_after(state.now()))
            });
            (edit_count, executed_count)
        });
        let running = Memo::new(move |_| {
            // Read the memo instead of calling `track`, because Leptos only re-evaluates a memo that is read.
            command_progress.with(|_| ());
            let (scenario, now) =
                session.with(|state| (state.simulator.current().scenario(), state.now()))?;
            Some(Arc::new(settings::effective_scenario(&scenario, just_after(now))))
        });
        let cluster_settings = Memo::new(move |_| {
            let running = Scenario::clone(running.get()?.as_ref());
            let (edited, draft_error) = match draft.with(|draft| draft.apply(&running)) {
                Ok(edited) => (edited, None),
                Err(error) => (running.clone(), Some(error.to_string())),
            };
            let (running_values, edited_values) =
                (SettingValues::from_scenario(&running), SettingValues::from_scenario(&edited));
            Some(Arc::new(ClusterSettings { running, edited, running_values, edited_values, draft_error }))
        });
        // The draft is discarded when the scenario changes.
        let scenario_identity = session.edit_memo(|state| {
            let scenario = state.simulator.current().scenario();
            Some((scenario.name, scenario.options))
        });
        Effect::new(move |previous_run: Option<()>| {
            scenario_identity.with(|_| ());
            if previous_run.is_some() {
                draft.set(SettingsDraft::default());
            }
        });
        Self {
            session,
            draft,
            running,
            cluster_settings,
            search_query: RwSignal::default(),
            only_changed: RwSignal::new(false),
        }
    }

    pub(crate) fn with<T: Default>(self, read: impl FnOnce(&ClusterSettings) -> T) -> T {
        self.cluster_settings.with(|current| current.as_deref().map(read)).unwrap_or_default()
    }

    /// Sets a setting in the draft, and applies it immediately if the running cluster supports that.
    pub(crate) fn set(self, path: &str, text: &str) -> Result<(), String> {
        self.apply_edit(SettingEdit::Set { path: path.to_owned(), text: text.to_owned() })
    }

    pub(crate) fn apply_edit(self, edit: SettingEdit) -> Result<(), String> {
        let mut draft = self.draft.get_untracked();
        let effect = self.cluster_settings.with_untracked(|current| match current {
            Some(current) => draft.add(&current.running, edit).map_err(|error| error.to_string()),
            None => Ok(ChangeEffect::Nothing),
        })?;
        if self.draft.with_untracked(|old| *old != draft) {
            self.draft.set(draft);
        }
        let ChangeEffect::AtOnce(command) = effect else { return Ok(()) };
        if self.session.send_commands(vec![command]) {
            Ok(())
        } else {
            Err(self.session.error_message.get_untracked().unwrap_or_default())
        }
    }

    /// Starts a new run that begins with the settings that the panel shows. Returns whether that worked.
    pub(crate) fn restart(self) -> bool {
        let draft = self.draft.get_untracked();
        self.session.try_apply_change(|simulator| {
            let spec = simulator.current().scenario();
            let mut edited = draft.scenario_for_restart(&spec, just_after(simulator.now()))?;
            let carried =
                (edited.options != spec.options).then(|| CarriedCluster::follow_edit(&spec, &mut edited));
            simulator.restart(edited)?;
            if let Some(mut carried) = carried {
                carried.store();
            }
            Ok(())
        })
    }

    /// The address at which "Try a change" compares the draft's changes, if that page can express them.
    pub(crate) fn link_to_experiment(self) -> Option<String> {
        let spec = self.session.with(|state| state.simulator.current().scenario())?;
        let edited = self.draft.with_untracked(|draft| draft.apply(&spec)).ok()?;
        link_to_experiment(
            &RunLink::new(spec),
            &edited,
            CarriedCluster::load().map(|carried| carried.0.facts()),
        )
    }

    /// Runs the draft's changes beside the current run. Returns whether that worked.
    pub(crate) fn compare(self) -> bool {
        let draft = self.draft.get_untracked();
        self.session.try_apply_change(|simulator| {
            simulator.compare_with(draft.apply(&simulator.current().scenario())?)
        })
    }

    /// Whether a setting matches the search and the "only changed" filter.
    pub(crate) fn is_visible(self, path: &str, setting: &Setting) -> bool {
        self.search_query.with(|query| setting.matches_query(query))
            && (!self.only_changed.get() || self.with(|current| current.is_changed(path, setting)))
    }

    /// Whether a search or the "only changed" filter is active.
    pub(crate) fn is_filtering(self) -> bool {
        self.only_changed.get() || self.search_query.with(|query| !query.trim().is_empty())
    }
}

/// One nanosecond later, by which time a command given at `now` has been executed.
fn just_after(now: Instant) -> Instant {
    Instant::from_nanos(now.nanos().saturating_add(1))
}
