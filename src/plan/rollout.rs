//! What an upgrade does with the ingesters' pods, simulated from its first restart until all are ready.

use std::time::Duration;

use super::deployment::{Deployed, company};
use super::restarts;
use super::restarts::Effect;
use super::settings::Settings;
use crate::base::time::Instant;
use crate::doctor::config::{Change, Flavour, Value};
use crate::sim::experiment::rolling_update::{Failing, Outcome, Rolling, What};
use crate::sim::{Command, Group, Options, Scenario, Span, TimedCommand, WorkloadChange};
use crate::simulator::share::Shared;

/// When the upgrade begins in a run.
const BEGINS: u64 = 5;
/// More pods in a StatefulSet are slow to watch.
const MOST_PODS: usize = 30;
/// From the end of a pod until the next one runs: it is deleted, made again, scheduled, and may pull an image.
const REPLACEMENT: u64 = 5;
/// Longer links are cut off by some chats and mails.
const LONGEST_LINK: usize = 4_000;

/// How ingesters restart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum How {
    /// They don't.
    Stay,
    /// Kubernetes restarts one pod of each StatefulSet at a time.
    Rolling,
    /// The rollout operator restarts zone after zone.
    Operator,
    /// Only when their pods are deleted by hand.
    ByHand,
    /// Others take their place.
    Replaced,
}

/// What happens to the ingesters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Upgrade {
    pub(super) how: How,
    /// How many there are before and after.
    pub(super) counts: (usize, usize),
}

impl Upgrade {
    /// Without an old file, it is one that only restarts them.
    pub(super) fn of(old: Option<&Deployed>, new: &Deployed, changes: &[Change]) -> Self {
        let counts = (old.unwrap_or(new).ingesters(), new.ingesters());
        let is_replaced = old.is_some_and(|old| {
            let is_moving = old.migration().or(new.migration()).is_some();
            !old.has_sets_of(new) && !is_moving && counts.0 > 0
        });
        let has_other_chart = old.and_then(Deployed::updates).map(|updates| &updates.release)
            != new.updates().map(|updates| &updates.release);
        let restarts = match (old, new.examined.flavour) {
            (None, _) => true,
            // The chart's release is a label of every pod.
            (Some(_), Flavour::Helm) => {
                has_other_chart || restarts::on(new.kind(), changes) > Effect::Nothing
            }
            (Some(_), _) => !changes.is_empty(),
        };
        let is_text = |value: &Value, text: &str| matches!(value, Value::Text(own) if own == text);
        let by_hand = new.updates().is_some_and(|updates| is_text(&updates.strategy.value, "OnDelete"));
        let has_operator = new.updates().is_some_and(|updates| updates.operator.value == Value::Bool(true));
        let how = match () {
            () if is_replaced => How::Replaced,
            () if !restarts => How::Stay,
            () if by_hand && has_operator && new.has_sets_of_zones() => How::Operator,
            () if by_hand => How::ByHand,
            () => How::Rolling,
        };
        Self { how, counts }
    }

    /// The ingesters that are away at the same time, by name and zone, at the worst moment.
    pub(super) fn is_away<'a>(&self, new: &'a Deployed) -> impl Fn(&str, &str) -> bool + use<'a> {
        let (how, sets) = (self.how, Vec::from_iter(new.sets()));
        let at_once = at_once(new, sets.first().map_or(0, |set| set.count));
        move |name: &str, _: &str| {
            let is_in = |set: &Group, pods: std::ops::Range<usize>| {
                name.strip_prefix(set.name.as_str())
                    .and_then(|rest| rest.strip_prefix('-')?.parse::<usize>().ok())
                    .is_some_and(|pod| pods.contains(&pod))
            };
            match how {
                How::Stay | How::ByHand => false,
                How::Replaced => true,
                How::Rolling => sets.iter().any(|set| is_in(set, set.count.saturating_sub(1)..set.count)),
                How::Operator => sets.first().is_some_and(|set| is_in(set, 0..at_once)),
            }
        }
    }

    /// The run that shows it, with at most so many pods in each StatefulSet; nothing if there is nothing to see, or if no
    /// run would show the truth.
    fn scenario(&self, old: &Deployed, new: &Deployed, settings: &Settings, most: usize) -> Option<Scenario> {
        let (from, to) = self.counts;
        let is_over = matches!(self.how, How::Stay | How::ByHand) && from == to;
        if is_over || self.how == How::Replaced || from == 0 || !old.has_sets_of(new) {
            return None;
        }
        let mut options = self.options(old, new, settings);
        let largest = old.sets().chain(new.sets()).map(|set| set.count).max().unwrap_or(0);
        let smaller = |count: usize| if largest > most { (count * most).div_ceil(largest) } else { count };
        let mut commands = Vec::new();
        for (set, before) in new.sets().zip(old.sets()) {
            let (group, before, count) = (set.name.clone(), smaller(before.count), smaller(set.count));
            options.groups.push(Group { count: before, ..set.clone() });
            if before != count {
                commands.push(Command::Scale { group, count });
            }
        }
        options.groups.extend(company(new));
        let names = new.sets().map(|set| set.name.clone());
        match self.how {
            How::Rolling => commands.extend(names.map(|group| Command::Rollout { group })),
            How::Operator => commands.push(Command::OperatorRollout {
                groups: names.collect(),
                max_unavailable: Some(at_once(new, smaller(largest))),
            }),
            _ => {}
        }
        let step = |command| TimedCommand { at: Span::secs(BEGINS), command, note: String::new() };
        let mut steps = Vec::from_iter(commands.into_iter().map(step));
        if to < from {
            // Ingesters that go away take requests until they have flushed, so the run has to last as long.
            let flushed = BEGINS + seconds(settings, "flush", old) + 2;
            let command = Command::Workload(WorkloadChange::default());
            steps.push(TimedCommand { at: Span::secs(flushed), ..step(command) });
        }
        Some(Scenario {
            name: "before-you-merge".into(),
            title: "Before you merge: the upgrade".into(),
            about: String::new(),
            seed: 1,
            until: Span::secs(600),
            options,
            steps,
            watch: Vec::new(),
            expect: Vec::new(),
        })
    }

    /// How often some pods restart while others wait, if each StatefulSet has this many.
    fn steps(&self, new: &Deployed, count: usize) -> u32 {
        let steps = match self.how {
            How::Operator => new.sets().count() * count.div_ceil(at_once(new, count)),
            How::Rolling => count,
            _ => 1,
        };
        u32::try_from(steps).unwrap_or(u32::MAX).max(1)
    }

    /// Simulates it. Every restart is like the one before, so a run has only a few, and the rest is added.
    pub(super) fn simulate(
        &self,
        old: &Deployed,
        new: &Deployed,
        settings: &Settings,
        streams: f64,
    ) -> Option<Simulated> {
        let most = match self.how {
            How::Stay | How::ByHand => MOST_PODS,
            _ if new.has_sets_of_zones() => 2,
            // With fewer, a restart would hit requests that it doesn't hit in the whole cluster.
            _ => 4.max(new.options.replication_factor + 1),
        };
        let mut outcome = Rolling::new(self.scenario(old, new, settings, most)?).run(1).ok()?;
        let count = new.sets().map(|set| set.count).max().unwrap_or(0);
        if count > most {
            repeat(&mut outcome, self.steps(new, count), self.steps(new, most));
            let pushes = outcome.failing.iter_mut().filter(|one| one.what == What::Pushes);
            pushes.for_each(|one| one.share = streams);
        }
        let failing =
            outcome.failing.iter().find(|one| one.what == What::Queries).or(outcome.failing.first());
        let at = failing.map_or(Duration::from_secs(10), |one| one.from + (one.to - one.from) / 2);
        let whole = self.scenario(old, new, settings, MOST_PODS)?;
        let watch = link(whole, at, outcome.lasts);
        Some(Simulated { outcome, watch })
    }

    fn options(&self, old: &Deployed, new: &Deployed, settings: &Settings) -> Options {
        let mut options = Options { groups: Vec::new(), settled: true, ..new.options.clone() };
        // Pods that stop still have the old settings.
        options.ingester.flush_on_shutdown = old.options.ingester.flush_on_shutdown;
        options.ingester.flush_duration = Span::secs(seconds(settings, "flush", old));
        options.ingester.wal_replay = Span::secs(seconds(settings, "wal_replay", new));
        options.deployment.replacement = Span::secs(REPLACEMENT);
        // Only the ingesters' ring matters here.
        options.lifecycler.rings.clear();
        options
    }
}

/// How many pods of a zone with this many the rollout operator restarts at the same time.
pub(super) fn at_once(new: &Deployed, count: usize) -> usize {
    let percent = match new.updates().map(|updates| &updates.percent_at_once.value) {
        Some(Value::Int(percent)) => usize::try_from(*percent).unwrap_or(0).min(100),
        _ => 33,
    };
    (count * percent).div_ceil(100).max(1)
}

/// How long a replay of the write-ahead log takes, or a flush, if it is not given.
pub(super) fn seconds(settings: &Settings, name: &str, side: &Deployed) -> u64 {
    let has_any = match name {
        "flush" => side.flushes(),
        // The log is gone with a volume that is deleted with its pod.
        _ => side.options.ingester.wal && side.is_persistent(),
    };
    settings.number(name).map_or(if has_any { 30 } else { 0 }, |seconds| seconds as u64)
}

/// What came of an upgrade.
#[derive(Debug, Clone)]
pub(super) struct Simulated {
    pub(super) outcome: Outcome,
    /// The run, as the query of a link to the simulator.
    pub(super) watch: Option<String>,
}

/// Makes a rollout longer: as many steps as the whole cluster takes, instead of those that were simulated.
fn repeat(outcome: &mut Outcome, steps: u32, simulated: u32) {
    let (round, lasts) = (outcome.lasts, outcome.lasts * steps / simulated);
    let once = std::mem::take(&mut outcome.failing);
    let mut begins = Duration::ZERO;
    while begins < lasts && !round.is_zero() {
        let later = once.iter().map(|one| Failing {
            from: one.from + begins,
            to: (one.to + begins).min(lasts),
            ..*one
        });
        outcome.failing.extend(later.filter(|one| one.from < one.to));
        begins += round;
    }
    outcome.lasts = lasts;
}

/// A link to a run with clients, at a time after its first restart.
fn link(mut scenario: Scenario, at: Duration, lasts: Duration) -> Option<String> {
    let clients = WorkloadChange {
        pushes_per_second: Some(5),
        queries_per_second: Some(2),
        ..WorkloadChange::default()
    };
    let at_start = Span::secs(1);
    let command = Command::Workload(clients);
    scenario.steps.insert(0, TimedCommand { at: at_start, command, note: String::new() });
    let begins = Duration::from_secs(BEGINS);
    scenario.until = Span(begins + lasts + Duration::from_secs(30));
    let shared = Shared { at: Instant::START + begins + at, ..Shared::new(scenario) };
    shared.to_link().ok().filter(|link| link.len() <= LONGEST_LINK)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_longer_rollout_fails_as_often_as_it_has_steps() {
        let second = Duration::from_secs;
        let failing = Failing { what: What::Queries, from: second(5), to: second(45), share: 1.0 };
        let mut outcome = Outcome { lasts: second(50), failing: vec![failing], finished: true };
        repeat(&mut outcome, 5, 2);
        assert_eq!(outcome.lasts, second(125));
        let ends = outcome.failing.iter().map(|one| (one.from.as_secs(), one.to.as_secs()));
        assert_eq!(Vec::from_iter(ends), [(5, 45), (55, 95), (105, 125)]);
    }
}
