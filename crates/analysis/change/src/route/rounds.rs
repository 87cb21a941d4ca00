//! Turns a step into the commands for a simulator or for a real Loki.

use std::time::Duration;

use ringside_engine::sim::{Command, GoDuration};

use super::step::{Action, Farewell, RouteStep, RouteTimers, Wait};
use crate::cluster::POD_REPLACEMENT;
use crate::release::Release;
use crate::stage::{Stage, StageEnd};

/// One repetition of a step.
#[derive(Debug, Clone)]
pub struct Round {
    /// Empty if it is about the whole cluster.
    pub pods: Vec<String>,
    pub stages: Vec<Stage>,
}

impl RouteStep {
    pub fn rounds(&self, timers: RouteTimers) -> Vec<Round> {
        let mut rounds = self.rounds_without_waits();
        // The next step stops drained pods, which makes them upload their index at once.
        let waiting = rounds.len() - usize::from(matches!(self.action, Action::Drain(_)));
        for round in &mut rounds[..waiting] {
            round.stages.extend(self.wait.map(|wait| Stage::pause(StageEnd::Waited(wait.duration(timers)))));
            // Otherwise the retries of a query would outlast the skipped wait.
            if self.wait == Some(Wait::Alarm) {
                round.stages.push(Stage::pause(StageEnd::Elapsed(Duration::from_secs(15))));
            }
        }
        rounds
    }

    fn rounds_without_waits(&self) -> Vec<Round> {
        let once = |stages| vec![Round { pods: Vec::new(), stages }];
        match &self.action {
            Action::Upgrade(_) if self.wait == Some(Wait::Alarm) => {
                // Dead entries keep restarted pods from becoming ready.
                let until = StageEnd::Elapsed(Duration::from_secs(90));
                once(vec![Stage::new(upgrade_actions(self.before, self.after), until)])
            }
            Action::Upgrade(_) => once(upgrade(self.before, self.after)),
            Action::Flush => once(vec![flush(self.before)]),
            Action::Halt => once(vec![drain(&self.before.cluster(1).ingester_names())]),
            Action::Recreate => once(recreate(self.before, self.after)),
            Action::Copy(_) => once(vec![Stage::pause(StageEnd::Elapsed(flush_time(self.before)))]),
            Action::PrepareRollout => {
                let pods = self.before.cluster(1).ingester_names();
                let requests = pods.into_iter().map(|pod| Command::PrepareShutdown { pod });
                once(vec![flush(self.before), Stage::new(requests, StageEnd::Stopped)])
            }
            Action::Remove => {
                let names = self.before.cluster(1).ingester_names();
                let sized = |count| Release { shape: self.before.shape.resized(count, 1), ..self.before };
                let remove = |ordinal: usize| {
                    let pods = vec![names[ordinal].clone()];
                    let mut stages = vec![drain(&pods)];
                    stages.extend(upgrade(sized(ordinal + 1), sized(ordinal)));
                    Round { pods, stages }
                };
                (self.after.shape.ingesters..names.len()).rev().map(remove).collect()
            }
            Action::Drain(batches) => {
                batches.iter().map(|pods| Round { pods: pods.clone(), stages: vec![drain(pods)] }).collect()
            }
            Action::Replace(batches, farewell) => {
                batches.iter().map(|pods| replace(pods, *farewell)).collect()
            }
            Action::Forget(pods) => {
                let via = "loki-distributor-0";
                let forget = |id: &String| Command::Forget {
                    via: via.into(),
                    ring: "ingester".into(),
                    id: id.clone(),
                };
                let forgetting =
                    Stage::new(pods.iter().map(forget), StageEnd::Elapsed(Duration::from_secs(120)));
                once(vec![forgetting, Stage::pause(StageEnd::Ready)])
            }
        }
    }
}

fn flush(release: Release) -> Stage {
    let sets = release.ingester_sets().into_iter();
    let flushes = sets.map(|set| Command::Flush { pod: format!("group:{}", set.group.name) });
    Stage::new(flushes, StageEnd::Elapsed(flush_time(release)))
}

const fn flush_time(release: Release) -> Duration {
    Duration::from_secs(release.shape.flush_secs)
}

fn drain(pods: &[String]) -> Stage {
    let request = |pod| Command::Shutdown { pod, flush: true, delete_ring_tokens: true };
    Stage::new(pods.iter().cloned().map(request), StageEnd::Stopped)
}

fn upgrade(before: Release, after: Release) -> Vec<Stage> {
    vec![Stage::new(upgrade_actions(before, after), StageEnd::Ready), Stage::pause(StageEnd::Stopped)]
}

fn upgrade_actions(before: Release, after: Release) -> Vec<Command> {
    let [from, to] = [before, after].map(|release| release.cluster(1));
    let existing = from.ingester_names();
    let added = to.ingester_names().into_iter().filter(|pod| !existing.contains(pod));
    let mut actions = from.actions_to(&to);
    actions.extend(added.map(|pod| Command::WalReplay { pod, takes: GoDuration::ZERO }));
    actions
}

fn recreate(before: Release, after: Release) -> Vec<Stage> {
    let empty = Release { shape: after.shape.resized(0, after.shape.zones), is_manual: true, ..after };
    vec![
        Stage::new(upgrade_actions(before, empty), StageEnd::Stopped),
        Stage::pause(StageEnd::Elapsed(POD_REPLACEMENT.0)),
        Stage::new(upgrade_actions(empty, after), StageEnd::Ready),
    ]
}

fn replace(pods: &[String], farewell: Farewell) -> Round {
    let each = || pods.iter().cloned();
    let mut stages = match farewell {
        Farewell::Nothing => Vec::new(),
        Farewell::Drain => vec![drain(pods)],
    };
    stages.extend([
        Stage::new(each().map(|pod| Command::Terminate { pod }), StageEnd::Stopped),
        Stage::pause(StageEnd::Elapsed(POD_REPLACEMENT.0)),
        Stage::new(each().map(|pod| Command::Start { pod, rename: None, address: None }), StageEnd::Ready),
    ]);
    Round { pods: pods.to_vec(), stages }
}
