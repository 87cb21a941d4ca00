//! Finds the actions that would change nothing, so that their author doesn't take green ticks for an answer.

use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, Simulation, StoreKind};

use super::roster::{Fault, FaultChange, Member, Process, Roster};
use crate::block::warning::Doubt;

pub(super) struct Effects<'a> {
    pub(super) simulation: &'a Simulation,
    pub(super) roster: &'a Roster,
    pub(super) at: Instant,
}

impl Effects<'_> {
    /// `actions` are what one written action stands for. It is doubtful if none of them does anything.
    pub(super) fn doubt<'a>(&self, actions: impl Iterator<Item = &'a Command>) -> Option<Doubt> {
        let doubts: Option<Vec<_>> = actions.map(|action| self.doubt_one(action)).collect();
        doubts?.into_iter().next()
    }

    fn doubt_one(&self, action: &Command) -> Option<Doubt> {
        if let Some(change) = FaultChange::of(action) {
            return self.doubt_fault(&change);
        }
        let all = |selector: &str, test: &dyn Fn(&Member) -> bool| self.roster.select(selector).all(test);
        let grace_period = self.simulation.world.options.deployment.termination_grace_period.0;
        let has_ended = |member: &Member| match member.process {
            Process::Stopped(at) => self.at.since(at) > grace_period,
            process => process == Process::Killed,
        };
        let is_up = |member: &Member| matches!(member.process, Process::Running | Process::Paused);
        let (has_no_effect, doubt) = match action {
            Command::Recover { pod } => (all(pod, &is_up), Doubt::PodIsRunning),
            Command::Kill { pod, dark: false } => (all(pod, &has_ended), Doubt::PodIsDown),
            // To stop a killed pod deletes it, with its emptyDir.
            Command::Terminate { pod } => {
                (all(pod, &|member| matches!(member.process, Process::Stopped(_))), Doubt::Repeated)
            }
            Command::Start { pod, .. } => (all(pod, &is_up), Doubt::PodIsRunning),
            Command::Pause { pod } if all(pod, &has_ended) => (true, Doubt::PodIsDown),
            Command::Pause { pod } => {
                (all(pod, &|member| member.process == Process::Paused), Doubt::Repeated)
            }
            Command::Resume { pod } => {
                (all(pod, &|member| member.process == Process::Running || has_ended(member)), Doubt::NoFault)
            }
            Command::Clock { pod, step_ms: 0 } => {
                let is_right = all(pod, &|member| member.faults.level(Fault::WrongClock) == 0);
                (true, if is_right { Doubt::NoFault } else { Doubt::Repeated })
            }
            Command::Scale { group, count } => {
                let starts_none =
                    self.simulation.settings().supervisor.is_some() || all(&format!("group:{group}"), &is_up);
                (self.roster.size_of(group) == Some(*count) && starts_none, Doubt::SameSize)
            }
            Command::Cut { from, to } => {
                (from == to && self.roster.select(from).count() == 1, Doubt::NoOtherPod)
            }
            Command::Partition { parts } if let [_, .., last] = &parts[..] => {
                let is_in_last = |member: &Member| last.iter().any(|selector| member.matches(selector));
                (self.roster.members.iter().all(is_in_last), Doubt::NoOtherPod)
            }
            _ => return None,
        };
        has_no_effect.then_some(doubt)
    }

    fn doubt_fault(&self, &FaultChange { selector, fault, level }: &FaultChange<'_>) -> Option<Doubt> {
        let options = &self.simulation.world.options;
        let members = || selector.into_iter().flat_map(|selector| self.roster.select(selector));
        let is_unchanged = match selector {
            Some(_) => members().all(|member| member.faults.level(fault) == level),
            None => self.roster.faults.level(fault) == level,
        };
        match fault {
            Fault::CentralStore if !matches!(options.store, StoreKind::Consul | StoreKind::Etcd) => {
                Some(Doubt::NoCentralStore)
            }
            Fault::BlockedPort if options.store != StoreKind::Memberlist => Some(Doubt::NoGossip),
            Fault::FullDisk | Fault::Slowness if !members().any(|member| member.target.has_ingester()) => {
                Some(Doubt::NoIngester)
            }
            Fault::FullDisk if !options.ingester.wal => Some(Doubt::NoWal),
            _ if !is_unchanged => None,
            _ if level == 0 => Some(Doubt::NoFault),
            _ => Some(Doubt::Repeated),
        }
    }
}
