//! Changes to a running cluster's settings: some apply immediately, others wait in a draft for a new run.

use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, Scenario, ScenarioError, Target, TimedCommand};

use super::{SettingValues, add_group, find, group_index, live_command, remove_group, set};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SettingEdit {
    Set {
        path: String,
        /// The new value, as text.
        text: String,
    },
    /// Adds a group of three pods.
    AddGroup(Target),
    RemoveGroup {
        /// The group's index at the time of the edit.
        number: usize,
        name: String,
    },
}

/// Changes that wait for a new run, in the order in which they were made.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SettingsDraft(Vec<SettingEdit>);

/// How a change was applied.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ChangeEffect {
    /// This command applies the change to the running cluster.
    AtOnce(Command),
    /// The change waits in the draft for a new run.
    Later,
    /// The draft is empty: the settings match the running cluster again.
    Nothing,
}

impl SettingsDraft {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The changes that wait for a restart.
    pub fn edits(&self) -> &[SettingEdit] {
        &self.0
    }

    /// `base` with all pending edits applied.
    pub fn apply(&self, base: &Scenario) -> Result<Scenario, ScenarioError> {
        self.0.iter().try_fold(base.clone(), |scenario, edit| edit.apply(&scenario))
    }

    /// The scenario for a new run with all pending edits. If the user changed the pod groups, the run starts
    /// in its steady state (`settled`), unless the user set `settled` explicitly.
    pub(crate) fn scenario_for_new_run(&self, base: &Scenario) -> Result<Scenario, ScenarioError> {
        let edited = self.apply(base)?;
        let keeps_start = self.sets_settled() || edited.options.groups == base.options.groups;
        Ok(if keeps_start { edited } else { settled_if_possible(edited) })
    }

    pub(super) fn sets_settled(&self) -> bool {
        self.0.iter().any(|edit| matches!(edit, SettingEdit::Set { path, .. } if path == "settled"))
    }

    /// Adds an edit to the draft. `running` is the scenario of the running cluster. On an error, the draft is
    /// unchanged.
    pub fn add(&mut self, running: &Scenario, edit: SettingEdit) -> Result<ChangeEffect, ScenarioError> {
        let mut updated = self.clone();
        if let SettingEdit::Set { path, .. } = &edit {
            updated.remove_edits_of(path);
        }
        let before = updated.apply(running)?;
        let after = edit.apply(&before)?;
        if let SettingEdit::Set { path, text } = &edit {
            // Group indices match those of the running cluster only until a group is removed.
            let with_only_this_edit =
                if self.removes_groups() { None } else { set(running, path, text).ok() };
            let command = with_only_this_edit
                .as_ref()
                .filter(|scenario| *scenario != running)
                .and_then(|scenario| live_command(scenario, path));
            if let Some(command) = command {
                *self = updated;
                return Ok(ChangeEffect::AtOnce(command));
            }
        }
        if after != before {
            updated.0.push(edit);
        }
        *self = if updated.apply(running)? == *running { Self::default() } else { updated };
        Ok(if self.is_empty() { ChangeEffect::Nothing } else { ChangeEffect::Later })
    }

    /// Describes each pending edit, such as `Replication factor: 3 → 1`.
    pub fn describe(&self, running: &Scenario) -> Vec<String> {
        let values = SettingValues::from_scenario(running);
        let text_or_placeholder = |text: String| if text.is_empty() { "nothing".to_owned() } else { text };
        let describe_edit = |edit: &SettingEdit| match edit {
            SettingEdit::Set { path, text } => {
                let label = find(path).map_or("", |setting| setting.label);
                let group_position = group_index(path);
                let group = group_position.and_then(|index| running.options.groups.get(index));
                let group_suffix = match (group_position, group) {
                    (Some(_), Some(group)) if !self.removes_groups() => format!(" of {}", group.name),
                    (Some(index), _) => format!(" of group {}", index + 1),
                    (None, _) => String::new(),
                };
                let old_value = values.text(path);
                format!(
                    "{label}{group_suffix}: {} → {}",
                    text_or_placeholder(old_value),
                    text_or_placeholder(text.clone())
                )
            }
            SettingEdit::AddGroup(target) => format!("3 more instances with target {}", target.name()),
            SettingEdit::RemoveGroup { name, .. } => format!("Without the group {name}"),
        };
        self.0.iter().map(describe_edit).collect()
    }

    fn removes_groups(&self) -> bool {
        self.0.iter().any(|edit| matches!(edit, SettingEdit::RemoveGroup { .. }))
    }

    /// Removes earlier edits of the same setting, except where a group's removal has changed what the path
    /// refers to.
    fn remove_edits_of(&mut self, path: &str) {
        let edits_same_path = |edit: &SettingEdit| matches!(edit, SettingEdit::Set { path: edit_path, .. } if edit_path == path);
        let is_group_setting = path.starts_with("groups.");
        let last_removal = self.0.iter().rposition(|edit| matches!(edit, SettingEdit::RemoveGroup { .. }));
        let first_removable = if is_group_setting { last_removal.map_or(0, |index| index + 1) } else { 0 };
        self.0.extract_if(first_removable.., |edit| edits_same_path(edit)).for_each(drop);
    }
}

impl SettingEdit {
    fn apply(&self, scenario: &Scenario) -> Result<Scenario, ScenarioError> {
        match self {
            Self::Set { path, text } => set(scenario, path, text),
            Self::AddGroup(target) => add_group(scenario, *target),
            Self::RemoveGroup { number: index, .. } => remove_group(scenario, *index),
        }
    }
}

/// The scenario starting in its steady state. Some clusters never reach one, and are returned unchanged.
pub(super) fn settled_if_possible(scenario: Scenario) -> Scenario {
    let mut settled = scenario.clone();
    settled.options.settled = true;
    if settled.check().is_ok() { settled } else { scenario }
}

/// The scenario with the settings that are in effect at `at`, including the changes made by the commands that
/// have run by then.
pub fn effective_scenario(scenario: &Scenario, at: Instant) -> Scenario {
    let mut executed: Vec<&TimedCommand> =
        scenario.steps.iter().filter(|step| step.instant() <= at).collect();
    executed.sort_by_key(|step| step.at);
    let initial_loss = scenario.options.network.loss;
    let mut effective = scenario.clone();
    let options = &mut effective.options;
    for TimedCommand { command, .. } in executed {
        match command {
            Command::Loss { millionths } => options.network.loss = *millionths,
            Command::Heal {} => options.network.loss = initial_loss,
            Command::Scale { group, count } => {
                for scaled in options.groups.iter_mut().filter(|candidate| candidate.name == *group) {
                    scaled.count = *count;
                }
            }
            other => other.update_options(options),
        }
    }
    effective
}

#[cfg(test)]
mod tests {
    use ringside_engine::sim::experiment::catalog;
    use ringside_engine::sim::{GoDuration, WorkloadChange};

    use super::*;

    fn three_ingesters() -> Scenario {
        catalog::find("healthy-3").unwrap()
    }

    fn set_edit(path: &str, text: &str) -> SettingEdit {
        SettingEdit::Set { path: path.into(), text: text.into() }
    }

    #[test]
    fn live_settings_become_commands_and_others_wait_in_the_draft() {
        let (running, mut draft) = (three_ingesters(), SettingsDraft::default());
        let effect = draft.add(&running, set_edit("network.latency_max", "3ms")).unwrap();
        let ChangeEffect::AtOnce(command @ Command::Network { .. }) = effect else { panic!("{effect:?}") };
        running.start().unwrap().check(&command).unwrap();
        let effect = draft.add(&running, set_edit("workload.streams", "7")).unwrap();
        let change = WorkloadChange { streams: Some(7), ..WorkloadChange::default() };
        assert_eq!(effect, ChangeEffect::AtOnce(Command::Workload(change)));
        assert!(draft.is_empty());

        assert_eq!(draft.add(&running, set_edit("replication_factor", "1")), Ok(ChangeEffect::Later));
        assert_eq!(draft.add(&running, set_edit("replication_factor", "2")), Ok(ChangeEffect::Later));
        assert_eq!(draft.describe(&running), ["Replication factor: 3 → 2"]);
        assert_eq!(draft.apply(&running).unwrap().options.replication_factor, 2);
        assert_eq!(draft.add(&running, set_edit("replication_factor", "3")), Ok(ChangeEffect::Nothing));
        assert!(draft.is_empty());
    }

    #[test]
    fn a_run_with_changed_groups_starts_settled_unless_disabled_or_impossible() {
        let (running, mut draft) = (three_ingesters(), SettingsDraft::default());
        draft.add(&running, set_edit("replication_factor", "1")).unwrap();
        assert!(
            !draft.scenario_for_new_run(&running).unwrap().options.settled,
            "the same pods begin as before"
        );
        draft.add(&running, SettingEdit::AddGroup(Target::Querier)).unwrap();
        assert!(draft.scenario_for_new_run(&running).unwrap().options.settled);
        let mut isolated = draft.clone();
        isolated.add(&running, set_edit("groups.1.join_members", "nowhere")).unwrap();
        assert!(!isolated.scenario_for_new_run(&running).unwrap().options.settled, "it never settles");

        let settled = Scenario {
            options: ringside_engine::sim::Options { settled: true, ..running.options.clone() },
            ..running.clone()
        };
        draft.add(&settled, set_edit("settled", "false")).unwrap();
        assert!(!draft.scenario_for_new_run(&settled).unwrap().options.settled);
    }

    #[test]
    fn an_impossible_change_leaves_the_draft_as_it_was() {
        let (running, mut draft) = (three_ingesters(), SettingsDraft::default());
        draft.add(&running, set_edit("lifecycler.num_tokens", "64")).unwrap();
        let before = draft.clone();
        assert!(draft.add(&running, set_edit("lifecycler.num_tokens", "many")).is_err());
        assert!(draft.add(&running, SettingEdit::RemoveGroup { number: 7, name: "x".into() }).is_err());
        assert_eq!(draft, before);
    }

    #[test]
    fn group_indices_refer_to_the_time_of_the_edit() {
        let (running, mut draft) = (three_ingesters(), SettingsDraft::default());
        draft.add(&running, set_edit("groups.0.zones", "a, b")).unwrap();
        draft.add(&running, SettingEdit::AddGroup(Target::Querier)).unwrap();
        draft.add(&running, set_edit("groups.1.count", "5")).unwrap();
        let edited = draft.apply(&running).unwrap();
        assert_eq!((edited.options.groups.len(), edited.options.groups[1].count), (2, 5));
        let two_groups = Scenario {
            options: ringside_engine::sim::Options { groups: edited.options.groups, ..running.options },
            ..running
        };
        let mut draft = SettingsDraft::default();
        let name = two_groups.options.groups[1].name.clone();
        draft.add(&two_groups, set_edit("groups.1.foreign", "true")).unwrap();
        draft.add(&two_groups, SettingEdit::RemoveGroup { number: 1, name }).unwrap();
        draft.add(&two_groups, set_edit("groups.0.count", "4")).unwrap();
        assert_eq!(draft.apply(&two_groups).unwrap().options.groups.len(), 1);
        assert_eq!(draft.describe(&two_groups).last().unwrap(), "Instances of group 1: 3 → 4");
    }

    #[test]
    fn effective_settings_include_the_commands_run_so_far() {
        let mut scenario = three_ingesters();
        let step = |at: u64, command: Command| TimedCommand {
            at: GoDuration::secs(at),
            command,
            note: String::new(),
        };
        let change = WorkloadChange { skew: Some(2), ..WorkloadChange::default() };
        scenario.steps = vec![
            step(30, Command::Scale { group: "loki".into(), count: 5 }),
            step(20, Command::Workload(change)),
            step(10, Command::Loss { millionths: 20_000 }),
            step(40, Command::Heal {}),
        ];
        let values_at = |secs: u64| {
            let options = effective_scenario(&scenario, Instant::START + GoDuration::secs(secs).0).options;
            (options.groups[0].count, options.workload.skew, options.network.loss)
        };
        assert_eq!(
            [values_at(9), values_at(10), values_at(25), values_at(30), values_at(40)],
            [(3, 0, 0), (3, 0, 20_000), (3, 2, 20_000), (5, 2, 20_000), (5, 2, 0)]
        );
    }
}
