//! Builds the scenario for a restart, which begins with the settings that the panel shows.

use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, Scenario, ScenarioError, TimedCommand, WorkloadChange};

use super::draft::{SettingsDraft, effective_scenario, settled_if_possible};

impl SettingsDraft {
    /// The scenario that begins with the settings in effect at `at`, plus the pending edits. Faults stay at
    /// their times.
    pub fn scenario_for_restart(&self, scenario: &Scenario, at: Instant) -> Result<Scenario, ScenarioError> {
        let shown = with_live_changes_from_start(scenario, at);
        let is_scaled = shown.options.groups != scenario.options.groups;
        if !is_scaled {
            return self.scenario_for_new_run(&shown);
        }
        let restarted = self.scenario_for_new_run(&without_impossible_steps(shown))?;
        Ok(if self.sets_settled() { restarted } else { settled_if_possible(restarted) })
    }
}

/// Turns the commands that have changed a setting by `at` into initial settings.
fn with_live_changes_from_start(scenario: &Scenario, at: Instant) -> Scenario {
    let mut shown = effective_scenario(scenario, at);
    let (initial, current) = (&scenario.options, shown.options.clone());
    let has_run = |step: &TimedCommand| step.instant() <= at;
    // Commands whose effect has been undone since, such as a healed loss, remain faults at their times.
    let is_setting = |command: &Command| match command {
        Command::Scale { .. } => current.groups != initial.groups,
        Command::Loss { .. } => current.network.loss != initial.network.loss,
        Command::Network { .. } => current.network != initial.network,
        Command::Workload(_) => current.workload != initial.workload,
        _ => false,
    };
    let is_replaced = |step: &TimedCommand| has_run(step) && is_setting(&step.command);
    let is_workload = |step: &&TimedCommand| matches!(step.command, Command::Workload(_));
    let clients_start = scenario.steps.iter().filter(is_workload).filter(|step| is_replaced(step));
    let waits_for_pods = initial.workload.pushes_per_second == 0 && initial.workload.queries_per_second == 0;
    shown.steps.retain(|step| !is_replaced(step));
    // Clients that waited for the cluster to start wait again, or their first requests would fail.
    if let Some(step) = clients_start.min_by_key(|step| step.at).filter(|_| waits_for_pods) {
        let workload = &mut shown.options.workload;
        let rates = WorkloadChange {
            pushes_per_second: Some(std::mem::take(&mut workload.pushes_per_second)),
            queries_per_second: Some(std::mem::take(&mut workload.queries_per_second)),
            ..WorkloadChange::default()
        };
        shown.steps.insert(0, TimedCommand { command: Command::Workload(rates), ..step.clone() });
    }
    shown
}

/// Drops what refers to pods that a cluster no longer has after it was scaled down.
fn without_impossible_steps(mut scenario: Scenario) -> Scenario {
    let can_run = |scenario: &Scenario| scenario.check().is_ok() && scenario.start().is_ok();
    if can_run(&scenario) {
        return scenario;
    }
    scenario.expect.clear();
    for step in std::mem::take(&mut scenario.steps) {
        scenario.steps.push(step);
        if !can_run(&scenario) {
            scenario.steps.pop();
        }
    }
    scenario
}

#[cfg(test)]
mod tests {
    use ringside_engine::sim::GoDuration;
    use ringside_engine::sim::experiment::catalog;

    use super::*;
    use crate::setup::settings::SettingEdit;

    fn restart_after(commands: Vec<Command>) -> Scenario {
        let mut scenario = catalog::find("six-ingesters").unwrap();
        let step = |command| TimedCommand { at: GoDuration::secs(65), command, note: String::new() };
        scenario.steps.extend(commands.into_iter().map(step));
        let (mut draft, at) = (SettingsDraft::default(), Instant::START + GoDuration::secs(70).0);
        let zones = SettingEdit::Set { path: "groups.0.zones".into(), text: "a, b, c".into() };
        draft.add(&effective_scenario(&scenario, at), zones).unwrap();
        draft.scenario_for_restart(&scenario, at).unwrap()
    }

    fn scale(count: usize) -> Command {
        Command::Scale { group: "ingester".into(), count }
    }

    fn kill(pod: &str) -> Command {
        Command::Kill { pod: pod.into(), dark: false }
    }

    #[test]
    fn a_restart_begins_with_live_changes_and_keeps_faults_at_their_times() {
        let restarted = restart_after(vec![scale(12), Command::Loss { millionths: 10 }, kill("ingester-1")]);
        let options = &restarted.options;
        assert_eq!(
            (options.groups[0].count, options.groups[0].zones.len(), options.network.loss),
            (12, 3, 10)
        );
        let [clients, fault] = &restarted.steps[..] else { panic!("{:?}", restarted.steps) };
        assert_eq!((clients.at, options.workload.pushes_per_second), (GoDuration::secs(30), 0));
        assert_eq!((fault.at, &fault.command), (GoDuration::secs(65), &kill("ingester-1")));
    }

    #[test]
    fn a_smaller_cluster_restarts_without_the_faults_of_removed_pods() {
        let restarted = restart_after(vec![kill("ingester-5"), kill("ingester-0"), scale(3)]);
        assert_eq!(restarted.options.groups[0].count, 3);
        assert_eq!((restarted.steps.len(), &restarted.steps[1].command), (2, &kill("ingester-0")));
    }
}
