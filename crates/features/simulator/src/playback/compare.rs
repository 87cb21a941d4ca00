//! Starts a comparison of two runs on one clock, and derives the names of runs from how they differ.

use std::sync::Arc;

use ringside_draw::pods::unit::Unit;
use ringside_engine::base::text::{capitalize, format_short_list};
use ringside_engine::sim::{RunSettings, Scenario, TimedCommand};

use super::{Simulator, SimulatorError};
use crate::run::branch::Branch;
use crate::setup::settings::{SettingChange, SettingKind, SettingValues, group_index};
use crate::story::phrases::command_label;

/// The maximum number of differences that a title lists. Any others are summarized as "and N more".
const MAX_NAMED_DIFFERENCES: usize = 2;
/// The label of a run that the others are described against.
const ORIGINAL: &str = "Original";

impl Simulator {
    /// Runs a changed scenario next to the current run, up to the same instant.
    pub fn compare_with(&mut self, changed: Scenario) -> Result<(), SimulatorError> {
        let (previous_name, at) = (Arc::clone(&self.current().name), self.now());
        self.restart(changed)?;
        self.compare(self.index_of(&previous_name));
        self.seek(at);
        Ok(())
    }
}

/// A title for each of two runs, based on their differences: `Zone awareness on` and `Zone awareness off`.
/// Of two identical runs, one is the original and the other its copy.
pub fn titles(a: &Branch, b: &Branch) -> [String; 2] {
    let [scenario_a, scenario_b] = [a, b].map(Branch::scenario);
    let (mut differences_a, mut differences_b): (Vec<_>, Vec<_>) =
        setting_changes(&scenario_a, &scenario_b).into_iter().unzip();
    let (steps_a, steps_b) = differing_steps(&scenario_a.steps, &scenario_b.steps);
    differences_a.extend(steps_a.iter().map(|step| describe_condition(step, a)));
    differences_b.extend(steps_b.iter().map(|step| describe_condition(step, b)));
    if differences_a.is_empty() && differences_b.is_empty() {
        let is_a_copy = a.left.as_ref().is_some_and(|(parent, _)| *parent == b.name);
        return if is_a_copy {
            [copy_label(a), ORIGINAL.to_owned()]
        } else {
            [ORIGINAL.to_owned(), copy_label(b)]
        };
    }
    let title = |own: &[String], others: &[String]| match (own.len(), others.len()) {
        (0, 1) => "Without it".to_owned(),
        (0, _) => "Without them".to_owned(),
        _ => capitalize(&summarize(own)),
    };
    [title(&differences_a, &differences_b), title(&differences_b, &differences_a)]
}

/// A distinct label for each run, which says how it differs from the oldest one.
pub fn run_labels(runs: &[Branch]) -> Vec<String> {
    let scenarios: Vec<_> = runs.iter().map(Branch::scenario).collect();
    let Some(oldest) = scenarios.first() else { return Vec::new() };
    let mut oldest_settings = Vec::new();
    let mut labels = vec![String::new()];
    for (index, (run, scenario)) in runs.iter().zip(&scenarios).enumerate().skip(1) {
        let mut differences = Vec::new();
        for (own, before) in setting_changes(scenario, oldest) {
            differences.push(own);
            if !oldest_settings.contains(&before) {
                oldest_settings.push(before);
            }
        }
        let (added, removed) = differing_steps(&scenario.steps, &oldest.steps);
        differences.extend(added.iter().map(|step| describe_condition(step, run)));
        if added.is_empty() {
            differences.extend(removed.iter().map(|step| format!("without “{}”", describe_step(step, run))));
        }
        let is_copy = differences.is_empty() || scenarios[..index].contains(scenario);
        let label = if is_copy { copy_label(run) } else { capitalize(&summarize(&differences)) };
        labels.push(if labels.contains(&label) { format!("{label} ({})", index + 1) } else { label });
    }
    labels[0] = if oldest_settings.is_empty() { ORIGINAL.to_owned() } else { summarize(&oldest_settings) };
    labels
}

fn copy_label(run: &Branch) -> String {
    run.left
        .as_ref()
        .map_or_else(|| "Copy".to_owned(), |(_, at)| format!("Copy from {}", at.format_stopwatch(0)))
}

/// Each setting that differs, as it is in `a` and in `b`.
fn setting_changes(a: &Scenario, b: &Scenario) -> Vec<(String, String)> {
    let options = option_changes(a, b).into_iter().map(|change| {
        (describe_setting(a, &change, &change.value), describe_setting(b, &change, &change.before))
    });
    let others = list_run_settings(a.settings).into_iter().zip(list_run_settings(b.settings));
    options.chain(others.filter(|(a, b)| a != b)).collect()
}

fn list_run_settings(settings: RunSettings) -> [String; 11] {
    let RunSettings {
        volumes,
        chunks,
        index,
        query_tries,
        unready_pods_get_requests,
        waits_for_ready,
        deletes_claims,
        pinned,
        liveness_limit,
        // Only a cluster's files set these, and another cluster is another run.
        folders: _,
        skips_empty_wal: _,
        stored_logs: _,
        supervisor: _,
        update: _,
        one_machine: _,
        lone_distributor: _,
        lone_querier: _,
        lone_frontend: _,
        lone_query_pod: _,
        surges: _,
        gateways: _,
        gateways_lack_budget: _,
        recreates_gateways: _,
        omission: _,
    } = settings;
    [
        format!("Volumes {}", if volumes { "on" } else { "off" }),
        format!("Index cut period {}", index.cut_period),
        format!("Index upload interval {}", index.upload_interval),
        format!("Index resync interval {}", index.resync_interval),
        format!("Query tries {query_tries}"),
        format!("Chunks {}", if chunks.is_shared() { "in an object store" } else { "on each pod’s disk" }),
        format!("Requests to {} pods", if unready_pods_get_requests { "all" } else { "ready" }),
        format!("Wait for Ready {}", if waits_for_ready { "on" } else { "off" }),
        format!("Claims {} in a scale-down", if deletes_claims { "deleted" } else { "kept" }),
        format!("Pods {}", if pinned { "tied to their nodes" } else { "free to move" }),
        liveness_limit.map_or("No liveness probe".into(), |limit| format!("Liveness limit {limit}")),
    ]
}

/// The options that differ between `a` and `b`, including those that only `b` has.
fn option_changes(a: &Scenario, b: &Scenario) -> Vec<SettingChange> {
    let (a, b) = (SettingValues::from_scenario(a), SettingValues::from_scenario(b));
    let mut changes = a.changed_since(&b);
    for mut change in b.changed_since(&a) {
        if changes.iter().all(|existing| existing.path != change.path) {
            std::mem::swap(&mut change.value, &mut change.before);
            changes.push(change);
        }
    }
    changes
}

/// Formats a setting and its value, such as `Zone awareness on` or `Replication factor 3`. If the cluster has
/// several groups of pods, a group's setting is prefixed with the group's name.
fn describe_setting(scenario: &Scenario, change: &SettingChange, value: &str) -> String {
    let groups = &scenario.options.groups;
    let group = group_index(&change.path).and_then(|index| groups.get(index)).filter(|_| groups.len() > 1);
    let prefix = group.map_or_else(String::new, |group| format!("{}: ", group.name));
    let value = match (change.setting.kind, value) {
        (SettingKind::Bool, "true") => "on",
        (SettingKind::Bool, _) => "off",
        (_, "") => "not set",
        (_, value) => value,
    };
    format!("{prefix}{} {value}", change.setting.label)
}

/// For example, `loki-1 is killed at 1:20`.
fn describe_step(step: &TimedCommand, run: &Branch) -> String {
    let label = command_label(&step.command, Unit::of(run.simulation()));
    format!("{label} at {}", step.instant().format_stopwatch(0))
}

fn describe_condition(step: &TimedCommand, run: &Branch) -> String {
    format!("if {}", describe_step(step, run))
}

/// The commands of each run that remain after removing the common prefix and suffix.
fn differing_steps<'s>(
    a: &'s [TimedCommand],
    b: &'s [TimedCommand],
) -> (&'s [TimedCommand], &'s [TimedCommand]) {
    let is_same = |(a, b): &(&TimedCommand, &TimedCommand)| (a.at, &a.command) == (b.at, &b.command);
    let prefix_len = a.iter().zip(b).take_while(is_same).count();
    let (a, b) = (&a[prefix_len..], &b[prefix_len..]);
    let suffix_len = a.iter().rev().zip(b.iter().rev()).take_while(is_same).count();
    (&a[..a.len() - suffix_len], &b[..b.len() - suffix_len])
}

fn summarize(differences: &[String]) -> String {
    format_short_list(differences, MAX_NAMED_DIFFERENCES)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use ringside_engine::base::time::Instant;
    use ringside_engine::sim::Command;
    use ringside_engine::sim::experiment::catalog;

    use super::*;
    use crate::setup::settings;
    use crate::tests::{finish_pending_work, go_to};

    fn at_thirty_seconds(scenario: &str) -> Simulator {
        let mut simulator = Simulator::new(catalog::find(scenario).unwrap()).unwrap();
        go_to(&mut simulator, Instant::START + Duration::from_secs(30));
        simulator
    }

    fn current_titles(simulator: &Simulator) -> [String; 2] {
        titles(simulator.current(), simulator.compared().unwrap())
    }

    #[test]
    fn compared_runs_share_an_instant_and_are_titled_by_differing_settings() {
        let mut simulator = at_thirty_seconds("zone-outage");
        let before = simulator.current().scenario();
        let is_on = before.options.zone_awareness_enabled;
        let changed = settings::set(&before, "zone_awareness_enabled", &(!is_on).to_string()).unwrap();
        simulator.compare_with(changed).unwrap();
        finish_pending_work(&mut simulator);
        assert_eq!(simulator.now(), Instant::START + Duration::from_secs(30));
        assert_eq!(simulator.compared().unwrap().now(), simulator.now());
        let title = |is_on| format!("Zone awareness {}", if is_on { "on" } else { "off" });
        assert_eq!(current_titles(&simulator), [title(!is_on), title(is_on)]);
    }

    #[test]
    fn runs_that_differ_in_their_volumes_say_so() {
        let mut simulator = at_thirty_seconds("healthy-3");
        let mut spec = simulator.current().scenario();
        spec.settings.volumes = false;
        simulator.restart(spec).unwrap();
        assert_eq!(run_labels(simulator.branches()), ["Volumes on", "Volumes off"]);
    }

    #[test]
    fn forked_runs_are_titled_by_their_extra_commands() {
        let mut simulator = at_thirty_seconds("healthy-3");
        simulator.fork();
        simulator.compare(Some(0));
        assert_eq!(current_titles(&simulator), ["Copy from 0:30", "Original"], "nothing differs yet");
        simulator.apply_commands(vec![Command::Kill { pod: "loki-1".into(), dark: false }]).unwrap();
        assert_eq!(current_titles(&simulator), ["If loki-1 is killed at 0:30", "Without it"]);
    }

    #[test]
    fn runs_are_labelled_by_how_they_differ_from_the_oldest() {
        let mut simulator = at_thirty_seconds("healthy-3");
        let original = simulator.current().scenario();
        simulator.fork();
        simulator.fork();
        assert_eq!(run_labels(simulator.branches()), ["Original", "Copy from 0:30", "Copy from 0:30 (3)"]);
        simulator.apply_commands(vec![Command::Kill { pod: "loki-1".into(), dark: false }]).unwrap();
        simulator.restart(settings::set(&original, "replication_factor", "1").unwrap()).unwrap();
        assert_eq!(
            run_labels(simulator.branches()),
            ["Replication factor 3", "Copy from 0:30", "If loki-1 is killed at 0:30", "Replication factor 1"]
        );
    }
}
