//! Validates, schedules and executes the commands that control a simulation, such as faults, restarts and
//! scaling.

use std::sync::Arc;
use std::time::Duration;

use super::clients::workload::{PushStream, Request};
use super::events::event::{EventKind, WORLD_POD_INDEX};
use super::events::journal::{ExitReason, JournalEvent};
use super::kubernetes::pod_names::is_multi_pod_selector;
use super::lines::storage::StorageEvent;
use super::scenario::validate::MAX_PODS;
use super::simulation::deliver_to_process;
use super::trace::ProcessChange;
use super::world::recorder::Step;
use super::{Command, CommandError, GoDuration, Options, Simulation, TimedCommand};
use crate::base::prng::Ratio;
use crate::loki::Labels;

impl Simulation {
    /// Schedules a command for one nanosecond from now.
    pub fn apply(&mut self, command: Command) -> Result<(), CommandError> {
        self.check_now(&command)?;
        let at = GoDuration(Duration::from_nanos(self.world.now.nanos().saturating_add(1)));
        self.schedule_command(TimedCommand { at, command, note: String::new() })
    }

    /// Schedules a future command. It runs before all other events with the same timestamp, so the result
    /// doesn't depend on when it was scheduled.
    pub fn schedule_command(&mut self, step: TimedCommand) -> Result<(), CommandError> {
        self.check(&step.command)?;
        let at = step.instant();
        if at < self.world.now || at == self.world.now && self.event_count() > 0 {
            return Err(CommandError::Past { at: step.at });
        }
        Arc::make_mut(&mut self.steps).push(step);
        self.enqueue_command(self.steps.len() - 1);
        Ok(())
    }

    fn enqueue_command(&mut self, index: usize) {
        let at = self.steps[index].instant();
        let command_index = index as u32;
        let event = super::events::event::Event {
            pod: WORLD_POD_INDEX,
            epoch: 0,
            what: EventKind::Command(command_index),
        };
        self.world.scheduler.schedule_first(at, command_index, event);
    }

    /// Replaces the command list. `steps` must still contain the commands that have already run, and those
    /// must come first in execution order.
    pub(super) fn replace_commands(&mut self, steps: &[TimedCommand]) {
        self.world.scheduler.remove(|event| matches!(event.what, EventKind::Command(_)));
        self.steps = Arc::new(steps.to_vec());
        let pending: Vec<_> =
            TimedCommand::execution_order(steps).into_iter().skip(self.executed_command_count).collect();
        pending.into_iter().for_each(|index| self.enqueue_command(index));
    }

    /// Checks that every pod, group or ring that a command names exists, or will exist because of earlier
    /// commands.
    pub fn check(&self, command: &Command) -> Result<(), CommandError> {
        match command {
            Command::Kill { pod, .. }
            | Command::Terminate { pod }
            | Command::Pause { pod }
            | Command::Resume { pod }
            | Command::Clock { pod, .. }
            | Command::BlockPort { pod, .. }
            | Command::Disk { pod, .. }
            | Command::LoseDisk { pod }
            | Command::Flush { pod }
            | Command::PrepareShutdown { pod }
            | Command::Shutdown { pod, .. }
            | Command::Recover { pod }
            | Command::Cordon { pod }
            | Command::Restart { pod } => self.check_selector(pod),
            Command::Configure { pod, .. } | Command::Slow { pod, .. } => {
                self.check_selector(pod)?;
                self.check_values(command)
            }
            Command::Skip { .. } | Command::ObjectStore { .. } | Command::Gateway { .. } => {
                self.check_values(command)
            }
            Command::WalReplay { pod, .. }
            | Command::Init { pod, .. }
            | Command::FinalSleep { pod, .. }
            | Command::Bind { pod, .. }
            | Command::Ready { pod }
            | Command::Query { via: pod } => self.check_pod_name(pod),
            Command::Start { pod, rename: None, address: None } => self.check_selector(pod),
            Command::Start { pod, rename, address } => {
                self.check_start(pod, rename.as_deref(), address.as_deref())
            }
            Command::Partition { parts } => {
                parts.iter().flatten().try_for_each(|name| self.check_selector(name))
            }
            Command::Cut { from, to } | Command::Clog { from, to, .. } | Command::Mend { from, to } => {
                self.check_selector(from)?;
                self.check_selector(to)
            }
            Command::LinkLoss { from, to, millionths } => {
                self.check_selector(from)?;
                self.check_selector(to)?;
                check_loss(*millionths)
            }
            Command::Loss { millionths } => check_loss(*millionths),
            Command::Heal {}
            | Command::Dns { .. }
            | Command::Store { .. }
            | Command::Drop { .. }
            | Command::Delay { .. } => Ok(()),
            Command::Network { .. } | Command::Workload(_) => {
                let mut options = Options::default();
                command.update_options(&mut options);
                Ok(options.check()?)
            }
            Command::Forget { via, ring, .. } => {
                self.check_pod_name(via)?;
                self.find_ring(ring).map(drop)
            }
            Command::Push { via, labels, .. } => {
                self.check_pod_name(via)?;
                parse_labels(labels).map(drop)
            }
            Command::Rollout { group } => self.find_group(group).map(drop),
            Command::OperatorRollout { groups, max_unavailable } => {
                self.check_operator_rollout(groups, *max_unavailable)
            }
            Command::Scale { group, count } => {
                self.find_group(group)?;
                match *count {
                    0..=MAX_PODS => Ok(()),
                    _ => Err(CommandError::Value {
                        what: "count",
                        value: count.to_string(),
                        allowed: format!("0 to {MAX_PODS}"),
                    }),
                }
            }
        }
    }

    fn check_start(
        &self,
        pod: &str,
        new_name: Option<&str>,
        address: Option<&str>,
    ) -> Result<(), CommandError> {
        if is_multi_pod_selector(pod) {
            let field = if new_name.is_some() { "rename" } else { "address" };
            let value = new_name.or(address).unwrap_or_default().to_owned();
            return Err(CommandError::Value {
                what: field,
                value,
                allowed: "with the name of one pod".into(),
            });
        }
        self.check_pod_name(pod)?;
        address.map_or(Ok(()), |address| parse_address(address).map(drop))
    }

    fn check_operator_rollout(
        &self,
        groups: &[String],
        max_unavailable: Option<usize>,
    ) -> Result<(), CommandError> {
        groups.iter().try_for_each(|group| self.find_group(group).map(drop))?;
        let invalid = |field, value, allowed: &str| {
            Err(CommandError::Value { what: field, value, allowed: allowed.into() })
        };
        let duplicate_index = (1..groups.len()).find(|index| groups[..*index].contains(&groups[*index]));
        match (duplicate_index, max_unavailable) {
            _ if groups.is_empty() => invalid("groups", "[]".into(), "at least one group"),
            (Some(index), _) => invalid("groups", groups[index].clone(), "once"),
            (None, Some(0)) => invalid("max_unavailable", "0".into(), "at least 1"),
            (None, _) => Ok(()),
        }
    }

    /// Checks the preconditions of a command that depend on the current state.
    pub fn check_now(&self, command: &Command) -> Result<(), CommandError> {
        match command {
            Command::Start { address: Some(address), .. } => self.parse_free_address(address).map(drop),
            Command::Drop { message } | Command::Delay { message, .. } => {
                let is_target =
                    |(_, event): (_, &super::events::event::Event)| event.what.message_id() == Some(*message);
                let is_in_flight = self.world.scheduler.iter().any(is_target);
                if is_in_flight { Ok(()) } else { Err(CommandError::NoSuchMessage { message: *message }) }
            }
            _ => Ok(()),
        }
    }

    /// Records a command in the journal and executes it immediately.
    pub(super) fn apply_now(&mut self, command: &Command) -> Result<(), CommandError> {
        self.world
            .record(None, JournalEvent::Fault { text: command.describe(), hurts: command.is_harmful() });
        // Stored links have fingerprints to which later commands added nothing.
        if command.version() == 1 {
            self.world.add_to_fingerprint(command.describe().len() as u64);
        }
        match command {
            Command::Kill { .. }
            | Command::Terminate { .. }
            | Command::Start { .. }
            | Command::Pause { .. }
            | Command::Resume { .. }
            | Command::Clock { .. }
            | Command::Disk { .. }
            | Command::WalReplay { .. }
            | Command::Init { .. }
            | Command::FinalSleep { .. }
            | Command::Bind { .. } => self.apply_to_pods(command)?,
            Command::Partition { .. }
            | Command::Cut { .. }
            | Command::Clog { .. }
            | Command::LinkLoss { .. }
            | Command::Mend { .. }
            | Command::BlockPort { .. }
            | Command::Loss { .. }
            | Command::Heal {}
            | Command::Drop { .. }
            | Command::Delay { .. }
            | Command::Network { .. } => self.apply_to_network(command)?,
            Command::LoseDisk { .. }
            | Command::Flush { .. }
            | Command::PrepareShutdown { .. }
            | Command::Shutdown { .. }
            | Command::Configure { .. }
            | Command::Skip { .. }
            | Command::ObjectStore { .. }
            | Command::Slow { .. }
            | Command::Recover { .. }
            | Command::Cordon { .. }
            | Command::Restart { .. }
            | Command::Gateway { .. } => self.apply_operation(command)?,
            Command::Workload(_) => {
                command.update_options(Arc::make_mut(&mut self.world.options));
                self.restart_clients();
            }
            Command::Dns { down } => self.world.dns.set_down(*down),
            Command::Store { down } => self.world.central.set_down(*down),
            Command::Forget { via, ring, id } => {
                let ring = self.find_ring(ring)?;
                self.with_process(via, |process, pod, world| {
                    process.forget_instance(ring, id, pod, world);
                })?;
            }
            Command::Push { via, labels, lines } => {
                let lines = u32::try_from(*lines).unwrap_or(u32::MAX);
                let stream = PushStream { labels: parse_labels(labels)?, line_count: lines };
                self.send_to(self.find_responsive_pod(via)?, Request::Push(vec![stream]));
            }
            Command::Query { via } => {
                self.send_to(self.find_responsive_pod(via)?, Request::Query { failed_tries: 0 })
            }
            Command::Ready { pod } => self.with_process(pod, |process, pod, world| {
                let (status, body) = process.handle_ready_request(world);
                world.record(Some(pod.index), JournalEvent::Readiness { ready: status == 200, body });
            })?,
            Command::Rollout { group } => {
                let group = self.find_group(group)?;
                self.stop_other_pods();
                self.start_rolling_update(group);
            }
            Command::OperatorRollout { groups, max_unavailable } => {
                let groups = groups.iter().map(|group| self.find_group(group));
                let groups = groups.collect::<Result<Vec<_>, _>>()?;
                self.stop_other_pods();
                self.start_operator_rollout(&groups, *max_unavailable);
            }
            Command::Scale { group, count } => {
                let group = self.find_group(group)?;
                self.scale(group, *count);
            }
        }
        Ok(())
    }

    /// These pods, and all others on their machines.
    pub(super) fn add_neighbours(&self, mut pods: Vec<u32>) -> Vec<u32> {
        if self.world.settings.one_machine && pods.iter().any(|pod| self.pods[*pod as usize].is_ingester()) {
            pods.retain(|pod| !self.pods[*pod as usize].is_ingester());
            pods.extend(self.pods.iter().filter(|pod| pod.is_ingester()).map(|pod| pod.index));
        }
        pods
    }

    fn apply_to_pods(&mut self, command: &Command) -> Result<(), CommandError> {
        match command {
            Command::Kill { pod, dark: is_host_down } => {
                let selected = self.select_pods(pod)?;
                for pod in if *is_host_down { self.add_neighbours(selected) } else { selected } {
                    self.pods[pod as usize].exit(ExitReason::Killed, &mut self.world);
                    self.world.hosts[pod as usize].dark = *is_host_down;
                    self.pods[pod as usize].hold_down();
                    if *is_host_down {
                        self.pods[pod as usize].lose_node(&mut self.world);
                    }
                }
            }
            Command::Terminate { pod } => {
                self.select_pods(pod)?.into_iter().for_each(|pod| self.terminate(pod));
            }
            Command::Start { pod, rename, address } => {
                for pod in self.select_pods(pod)? {
                    self.start(pod, rename.as_deref(), address.as_deref())?;
                }
            }
            Command::Pause { pod } => {
                for pod in self.select_pods(pod)? {
                    self.pods[pod as usize].paused = self.pods[pod as usize].is_up();
                    if self.pods[pod as usize].paused {
                        self.world.report(pod, Step::Change(ProcessChange::Paused));
                        self.world.record_storage(pod, StorageEvent::Paused);
                    }
                }
            }
            Command::Resume { pod } => self.select_pods(pod)?.into_iter().for_each(|pod| self.resume(pod)),
            Command::Clock { pod, step_ms } => {
                for index in self.select_pods(pod)? {
                    let pod = &mut self.pods[index as usize];
                    pod.clock_offset = pod.clock_offset.saturating_add(step_ms.saturating_mul(1_000_000));
                    if let Some(process) = &mut pod.process {
                        process.set_clock_offset(pod.clock_offset, &self.world);
                    }
                }
            }
            Command::Disk { pod, full } => {
                for pod in self.select_pods(pod)? {
                    self.pods[pod as usize].disk_full = *full;
                    if *full && self.pods[pod as usize].target.has_ingester() {
                        self.world.schedule_fault_check();
                    }
                }
            }
            Command::WalReplay { pod, takes: duration } => {
                let pod = self.find_pod(pod)?;
                self.pods[pod as usize].wal_replay_override = Some(*duration);
            }
            Command::Init { pod, takes: memberlist_delay, modules: modules_delay } => {
                let pod = self.find_pod(pod)?;
                self.pods[pod as usize].init_override = super::kubernetes::pod::InitOverride {
                    memberlist_delay: Some(*memberlist_delay),
                    modules_delay: Some(*modules_delay),
                };
            }
            Command::FinalSleep { pod, takes: duration } => {
                let pod = self.find_pod(pod)?;
                self.pods[pod as usize].final_sleep_override = Some(*duration);
            }
            Command::Bind { pod, bind, advertise, taken: is_port_taken } => {
                let pod = self.find_pod(pod)?;
                self.pods[pod as usize].bind = super::kubernetes::pod::BindConfig {
                    bind_addr: bind.clone(),
                    advertise_addr: advertise.clone(),
                    is_port_taken: *is_port_taken,
                };
            }
            _ => unreachable!("`apply_now` passes only commands for pods"),
        }
        Ok(())
    }

    fn apply_to_network(&mut self, command: &Command) -> Result<(), CommandError> {
        match command {
            Command::Partition { parts } => {
                let mut partition_of_pod = vec![0; self.pods.len()];
                for (partition_index, names) in parts.iter().enumerate() {
                    for name in names {
                        self.select_pods(name)?
                            .into_iter()
                            .for_each(|pod| partition_of_pod[pod as usize] = partition_index as u16);
                    }
                }
                self.world.network.partition(partition_of_pod);
            }
            Command::Cut { from, to } => {
                self.for_each_link(from, to, |network, from, to| network.cut(from, to))?
            }
            Command::Clog { from, to, delay } => {
                self.for_each_link(from, to, |network, from, to| network.set_link_delay(from, to, delay.0))?;
            }
            Command::LinkLoss { from, to, millionths } => {
                let loss = Ratio::from_millionths(*millionths);
                self.for_each_link(from, to, |network, from, to| network.set_link_loss(from, to, loss))?;
            }
            Command::Mend { from, to } => {
                self.for_each_link(from, to, |network, from, to| network.heal_link(from, to))?;
            }
            Command::BlockPort { pod, blocked } => {
                for pod in self.select_pods(pod)? {
                    self.world.network.set_port_blocked(pod, *blocked);
                }
            }
            Command::Loss { millionths } => self.world.network.set_loss(Ratio::from_millionths(*millionths)),
            Command::Heal {} => self.world.network.heal(),
            Command::Drop { message } => {
                let is_target =
                    |event: &super::events::event::Event| event.what.message_id() == Some(*message);
                if self.world.scheduler.remove(is_target) == 0 {
                    return Err(CommandError::NoSuchMessage { message: *message });
                }
            }
            Command::Delay { message, by } => {
                let is_target =
                    |event: &super::events::event::Event| event.what.message_id() == Some(*message);
                if self.world.scheduler.postpone(is_target, by.0) == 0 {
                    return Err(CommandError::NoSuchMessage { message: *message });
                }
            }
            Command::Network { .. } => {
                command.update_options(Arc::make_mut(&mut self.world.options));
                self.world.network.set_options(&self.world.options.network);
            }
            _ => unreachable!("`apply_now` passes only commands for the network"),
        }
        Ok(())
    }

    /// Sends SIGTERM, then SIGKILL when the grace period ends.
    pub(super) fn terminate(&mut self, index: u32) {
        self.pods[index as usize].delete(&mut self.world);
        self.send_sigterm(index);
    }

    pub(super) fn send_sigterm(&mut self, index: u32) {
        let pod = &mut self.pods[index as usize];
        pod.hold_down();
        if !pod.is_up() {
            return;
        }
        let deadline = self.world.now + self.world.options.deployment.termination_grace_period.0;
        self.world.schedule(deadline, index, pod.epoch, EventKind::GraceOver);
        if pod.paused {
            // A paused process gets the signal when it resumes.
            pod.events_while_paused.push(EventKind::Terminate);
        } else {
            deliver_to_process(pod, EventKind::Terminate, &mut self.world);
        }
    }

    fn start(
        &mut self,
        index: u32,
        new_name: Option<&str>,
        address: Option<&str>,
    ) -> Result<(), CommandError> {
        let group = self.pods[index as usize].group;
        self.groups[group as usize].scaled_down.retain(|pod| *pod != index);
        if self.pods[index as usize].is_up() {
            return Ok(());
        }
        if let Some(address) = address {
            let ip = self.parse_free_address(address)?;
            self.world.move_host(index, ip);
            self.pods[index as usize].delete(&mut self.world);
        }
        if let Some(name) = new_name {
            self.rename_pod(index, name);
            // Saved scenarios of version 1 expect totals in which a flushed line outlives a renamed pod.
            if self.world.settings.chunks.is_shared() {
                self.world.ledger.count_flushed_as_stored(index, self.world.now);
            }
            self.pods[index as usize].lose_disk(&mut self.world);
        }
        self.pods[index as usize].start(&mut self.world);
        Ok(())
    }

    /// Unpauses a process, and immediately delivers all the events that it missed.
    fn resume(&mut self, index: u32) {
        let pod = &mut self.pods[index as usize];
        if std::mem::take(&mut pod.paused) {
            self.world.report(index, Step::Change(ProcessChange::Resumed));
            self.world.record_storage(index, StorageEvent::Resumed);
        }
        for event in std::mem::take(&mut pod.events_while_paused) {
            if pod.process.is_some() {
                deliver_to_process(pod, event, &mut self.world);
            }
        }
    }

    fn scale(&mut self, group: usize, count: usize) {
        while self.groups[group].pods.len() < count {
            let ordinal = self.groups[group].pods.len();
            self.add_pod(group, ordinal);
        }
        let pods = self.groups[group].pods.clone();
        let old_count = std::mem::replace(&mut self.groups[group].desired_count, count);
        self.groups[group].scaled_down = pods.iter().skip(count).copied().collect();
        for (ordinal, pod) in pods.into_iter().enumerate() {
            if (old_count..count).contains(&ordinal) {
                self.create_pod(pod);
            } else if ordinal >= count {
                self.pods[pod as usize].is_claim_deleted = self.world.settings.deletes_claims;
                self.terminate(pod);
            }
        }
    }

    /// A pod that is still terminating has the new one's name, so that has to wait. It keeps its claim.
    fn create_pod(&mut self, index: u32) {
        let pod = &mut self.pods[index as usize];
        pod.is_claim_deleted = false;
        if pod.is_up() {
            pod.start_once_down(&mut self.world);
        } else {
            self.world.schedule(self.world.now, index, 0, EventKind::Start);
        }
    }

    fn find_responsive_pod(&self, name: &str) -> Result<u32, CommandError> {
        let pod = &self.pods[self.find_pod(name)? as usize];
        if pod.paused {
            Err(CommandError::Paused { pod: name.into() })
        } else if pod.is_up() {
            Ok(pod.index)
        } else {
            Err(CommandError::Down { pod: name.into() })
        }
    }

    fn with_process(
        &mut self,
        name: &str,
        action: impl FnOnce(&mut super::process::Process, &mut super::kubernetes::pod::Pod, &mut super::World),
    ) -> Result<(), CommandError> {
        let index = self.find_responsive_pod(name)?;
        let pod = &mut self.pods[index as usize];
        if let Some(mut process) = pod.process.take() {
            action(&mut process, pod, &mut self.world);
            pod.process = Some(process);
        }
        Ok(())
    }

    fn for_each_link(
        &mut self,
        from: &str,
        to: &str,
        mut action: impl FnMut(&mut super::Network, u32, u32),
    ) -> Result<(), CommandError> {
        let (from, to) = (self.select_pods(from)?, self.select_pods(to)?);
        for from in from {
            to.iter().filter(|to| **to != from).for_each(|to| action(&mut self.world.network, from, *to));
        }
        Ok(())
    }

    fn parse_free_address(&self, address: &str) -> Result<u32, CommandError> {
        let free_ip = parse_address(address).ok().filter(|ip| !self.world.is_up_at(*ip));
        free_ip.ok_or_else(|| CommandError::Address { address: address.into() })
    }
}

impl Command {
    /// Applies the command to `options`, if it changes settings.
    pub fn update_options(&self, options: &mut Options) {
        fn set_if_some<T: Copy>(setting: &mut T, value: Option<T>) {
            *setting = value.unwrap_or(*setting);
        }

        let Options { network, workload, .. } = options;
        match self {
            Self::Network { latency_min, latency_max, latency_between_zones, duplication } => {
                set_if_some(&mut network.latency_min, *latency_min);
                set_if_some(&mut network.latency_max, *latency_max);
                set_if_some(&mut network.latency_between_zones, *latency_between_zones);
                set_if_some(&mut network.duplication, *duplication);
                match (latency_min, latency_max) {
                    (Some(min), None) => network.latency_max = network.latency_max.max(*min),
                    (None, Some(max)) => network.latency_min = network.latency_min.min(*max),
                    _ => {}
                }
            }
            Self::Workload(change) => {
                set_if_some(&mut workload.pushes_per_second, change.pushes_per_second);
                set_if_some(&mut workload.queries_per_second, change.queries_per_second);
                set_if_some(&mut workload.streams, change.streams);
                set_if_some(&mut workload.streams_per_push, change.streams_per_push);
                set_if_some(&mut workload.lines_per_stream, change.lines_per_stream);
                set_if_some(&mut workload.skew, change.skew);
                set_if_some(&mut workload.shards, change.shards);
            }
            _ => {}
        }
    }
}

fn check_loss(millionths: u32) -> Result<(), CommandError> {
    match millionths {
        0..=1_000_000 => Ok(()),
        _ => Err(CommandError::Value {
            what: "millionths",
            value: millionths.to_string(),
            allowed: "0 to 1000000".into(),
        }),
    }
}

fn parse_address(address: &str) -> Result<u32, CommandError> {
    let parsed = address.parse::<std::net::Ipv4Addr>().map(u32::from);
    parsed.map_err(|_| CommandError::Address { address: address.into() })
}

fn parse_labels(labels: &str) -> Result<Labels, CommandError> {
    Labels::parse(labels).map_err(|error| CommandError::Labels {
        labels: labels.chars().take(200).collect(),
        reason: error.to_string(),
    })
}
