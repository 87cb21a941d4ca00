//! Two runs beside each other on one clock, and what one has that the other hasn't.

use std::sync::Arc;

use super::{LabError, Laboratory};
use crate::base::text::capital;
use crate::base::time::Instant;
use crate::sim::{Scenario, TimedCommand};
use crate::simulator::run::branch::Branch;
use crate::simulator::setup::settings::{Change, Kind, Values, group_number};

/// A title names so many differences, and counts the others.
const MOST: usize = 2;

impl Laboratory {
    /// Runs a changed scenario beside the present run, up to the same instant.
    pub fn compare_with(&mut self, changed: Scenario) -> Result<(), LabError> {
        let (name, at) = (Arc::clone(&self.current().name), self.now());
        self.restart(changed)?;
        let before = self.branches().iter().position(|branch| branch.name == name);
        self.compare(before);
        self.seek(at);
        Ok(())
    }
}

/// A title for each of two runs, by what differs: `Zone awareness on` and `Zone awareness off`. Equal runs have their names.
pub fn titles(one: &Branch, other: &Branch) -> [String; 2] {
    let [first, second] = [one, other].map(Branch::scenario);
    let [mut ours, mut theirs] = [Vec::new(), Vec::new()];
    for change in changes(&first, &second) {
        ours.push(written(&first, &change, &change.value));
        theirs.push(written(&second, &change, &change.before));
    }
    let (our_steps, their_steps) = extra_steps(&first.steps, &second.steps);
    ours.extend(our_steps.iter().map(done));
    theirs.extend(their_steps.iter().map(done));
    let without = |said: &[String]| if said.len() == 1 { "Without it" } else { "Without them" }.to_owned();
    match (&ours[..], &theirs[..]) {
        ([], []) => [one, other].map(|run| run.name.to_string()),
        (ours, []) => [format!("With {}", summary(ours)), without(ours)],
        ([], theirs) => [without(theirs), format!("With {}", summary(theirs))],
        (ours, theirs) => [ours, theirs].map(|said| capital(&summary(said))),
    }
}

/// The settings of one scenario that are not as in another, also those that only the other has.
fn changes(one: &Scenario, other: &Scenario) -> Vec<Change> {
    let (one, other) = (Values::of(one), Values::of(other));
    let mut changes = one.changed_since(&other);
    let back = other.changed_since(&one).into_iter();
    let back = back.filter(|change| changes.iter().all(|known| known.path != change.path));
    let back = Vec::from_iter(back.map(|Change { path, setting, value, before }| Change {
        path,
        setting,
        value: before,
        before: value,
    }));
    changes.extend(back);
    changes
}

/// `Zone awareness on`, `Replication factor 3`; in a cluster of several groups of pods also whose it is.
fn written(scenario: &Scenario, change: &Change, value: &str) -> String {
    let groups = &scenario.options.groups;
    let group = group_number(&change.path).and_then(|number| groups.get(number)).filter(|_| groups.len() > 1);
    let whose = group.map_or_else(String::new, |group| format!("{}: ", group.name));
    let value = match (change.setting.kind, value) {
        (Kind::Bool, "true") => "on",
        (Kind::Bool, _) => "off",
        (_, "") => "not set",
        (_, value) => value,
    };
    format!("{whose}{} {value}", change.setting.label)
}

/// `kill -9 loki-1 at 1:20`
fn done(step: &TimedCommand) -> String {
    format!("{} at {}", step.command.describe(), (Instant::START + step.at.0).on_watch(0))
}

/// The commands between those that both runs begin and end with.
fn extra_steps<'s>(
    one: &'s [TimedCommand],
    other: &'s [TimedCommand],
) -> (&'s [TimedCommand], &'s [TimedCommand]) {
    let is_same =
        |(one, other): &(&TimedCommand, &TimedCommand)| (one.at, &one.command) == (other.at, &other.command);
    let first = one.iter().zip(other).take_while(is_same).count();
    let (one, other) = (&one[first..], &other[first..]);
    let last = one.iter().rev().zip(other.iter().rev()).take_while(is_same).count();
    (&one[..one.len() - last], &other[..other.len() - last])
}

fn summary(said: &[String]) -> String {
    let shown = said[..said.len().min(MOST)].join(", ");
    match said.len().saturating_sub(MOST) {
        0 => shown,
        more => format!("{shown} and {more} more"),
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::sim::Command;
    use crate::sim::experiment::catalog;
    use crate::simulator::setup::settings;
    use crate::simulator::tests::{finish, go_to};

    fn at_thirty_seconds(scenario: &str) -> Laboratory {
        let mut lab = Laboratory::new(catalog::find(scenario).unwrap()).unwrap();
        go_to(&mut lab, Instant::START + Duration::from_secs(30));
        lab
    }

    fn shown(lab: &Laboratory) -> [String; 2] {
        titles(lab.current(), lab.compared().unwrap())
    }

    #[test]
    fn two_runs_are_titled_by_the_settings_that_differ_and_stand_at_one_instant() {
        let mut lab = at_thirty_seconds("zone-outage");
        let before = lab.current().scenario();
        let is_on = before.options.zone_awareness_enabled;
        let changed = settings::set(&before, "zone_awareness_enabled", &(!is_on).to_string()).unwrap();
        lab.compare_with(changed).unwrap();
        finish(&mut lab);
        assert_eq!(lab.now(), Instant::START + Duration::from_secs(30));
        assert_eq!(lab.compared().unwrap().now(), lab.now());
        let title = |is_on| format!("Zone awareness {}", if is_on { "on" } else { "off" });
        assert_eq!(shown(&lab), [title(!is_on), title(is_on)]);
    }

    #[test]
    fn two_runs_of_one_cluster_are_titled_by_what_was_done_in_one_of_them() {
        let mut lab = at_thirty_seconds("healthy-3");
        lab.fork();
        lab.compare(Some(0));
        assert_eq!(shown(&lab), ["run 2", "run 1"], "nothing differs yet");
        lab.act(vec![Command::Kill { pod: "loki-1".into(), dark: false }]).unwrap();
        assert_eq!(shown(&lab), ["With kill -9 loki-1 at 0:30", "Without it"]);
    }
}
