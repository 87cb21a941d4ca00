//! Validates and executes the commands for what lies around the ring: disks, flushes, nodes, gateways and the object store.
//!
//! Models the HTTP handlers of loki pkg/ingester/ingester.go and flush.go.

use std::sync::Arc;

use super::kubernetes::pod_names::is_multi_pod_selector;
use super::lines::storage::StorageEvent;
use super::{
    Command, CommandError, GoDuration, ObjectStoreFault, Pod, PodSettings, Process, RingRole, ServiceState,
    Simulation, Supervisor, World,
};
use crate::dskit::lifecycle::{Lifecycler, RingKind};
use crate::dskit::ring::RingConfig;

impl Simulation {
    pub(super) fn check_values(&self, command: &Command) -> Result<(), CommandError> {
        let reject =
            |what, value, allowed: &str| Err(CommandError::Value { what, value, allowed: allowed.into() });
        match command {
            Command::Skip { time } if !(1..=24 * 3600).contains(&time.0.as_secs()) => {
                reject("time", time.to_string(), "1s to 24h")
            }
            Command::Slow { delay, .. } if *delay > GoDuration::secs(3600) => {
                reject("delay", delay.to_string(), "0s to 1h")
            }
            Command::ObjectStore { .. } if !self.world.settings.chunks.is_shared() => {
                reject("settings.chunks", "filesystem".into(), "object_store, or there is none that can fail")
            }
            Command::Configure { pod, set } if set.tokens.is_some() && is_multi_pod_selector(pod) => {
                reject("pod", pod.clone(), "the name of one pod, because pods can't share tokens")
            }
            Command::Gateway { index, .. } if *index >= self.world.settings.gateways => {
                reject("index", index.to_string(), "a number below settings.gateways")
            }
            Command::Configure { set, .. } => set.check(),
            _ => Ok(()),
        }
    }

    pub(super) fn apply_operation(&mut self, command: &Command) -> Result<(), CommandError> {
        match command {
            Command::LoseDisk { pod } => {
                let mut pods = self.select_pods(pod)?;
                if pods.iter().any(|pod| self.world.hosts[*pod as usize].dark) {
                    pods = self.add_neighbours(pods);
                }
                for index in pods {
                    self.pods[index as usize].destroy_disk(&mut self.world);
                }
                Ok(())
            }
            Command::Recover { pod } => {
                for index in self.select_pods(pod)? {
                    if !self.is_scaled_down(&self.pods[index as usize]) {
                        self.pods[index as usize].apply_restart_policy(&mut self.world);
                    }
                }
                Ok(())
            }
            Command::Restart { pod } => {
                self.select_pods(pod)?.into_iter().for_each(|index| self.restart(index));
                Ok(())
            }
            Command::Cordon { pod } => {
                for index in self.select_pods(pod)? {
                    self.pods[index as usize].supervision.is_cordoned = true;
                }
                self.world.faults.is_drain_pending = true;
                Ok(())
            }
            Command::Flush { pod } => self.call_ingesters(pod, &|process, _, world| {
                world.record_storage(process.pod, StorageEvent::FlushRequested);
            }),
            Command::PrepareShutdown { pod } => self.call_ingesters(pod, &|process, pod, _| {
                pod.has_shutdown_marker = true;
                process.leave_on_shutdown(true, false);
            }),
            Command::Shutdown { pod, flush, delete_ring_tokens } => {
                self.call_ingesters(pod, &|process, pod, world| {
                    process.leave_on_shutdown(*flush, *delete_ring_tokens);
                    process.stop_ingester(pod, world);
                })
            }
            Command::Gateway { index, lost } => {
                self.set_gateway_lost(*index, *lost);
                Ok(())
            }
            Command::Configure { pod, set } => self.configure(pod, set),
            Command::Skip { time } => {
                self.age_lines(time.0.as_secs());
                Ok(())
            }
            Command::ObjectStore { fails } => {
                self.set_object_store_fault(*fails);
                Ok(())
            }
            Command::Slow { pod, delay } => {
                for index in self.select_pods(pod)? {
                    self.world.faults.delays.insert(index, delay.0);
                }
                self.world.schedule_fault_check();
                Ok(())
            }
            _ => unreachable!("`apply_now` passes only the commands above"),
        }
    }

    fn restart(&mut self, index: u32) {
        if self.is_scaled_down(&self.pods[index as usize]) {
            return;
        }
        if self.world.settings.supervisor.is_none_or(Supervisor::is_kubernetes) {
            self.terminate(index);
        } else {
            self.send_sigterm(index);
        }
        self.pods[index as usize].start_once_down(&mut self.world);
    }

    fn set_object_store_fault(&mut self, fault: ObjectStoreFault) {
        let world = &mut self.world;
        let was_failing = world.faults.do_flushes_fail();
        world.faults.object_store = fault;
        if world.faults.do_flushes_fail() == was_failing {
            return;
        }
        let event = if was_failing {
            world.faults.object_store_recovered_at = Some(world.now);
            StorageEvent::ObjectStoreRecovered
        } else {
            world.schedule_fault_check();
            StorageEvent::ObjectStoreFailed
        };
        self.pods.iter().for_each(|pod| world.record_storage(pod.index, event));
    }

    fn configure(&mut self, selector: &str, settings: &PodSettings) -> Result<(), CommandError> {
        for index in self.select_pods(selector)? {
            let own = Arc::make_mut(&mut self.pods[index as usize].settings);
            *own = settings.clone().or(own.clone());
        }
        if let Some(name) = selector.strip_prefix("group:") {
            let group = self.find_group(name)?;
            let template = &mut self.groups[group].settings;
            *template = settings.clone().or(template.clone());
        }
        Ok(())
    }

    /// How a pod's process reads the ingester ring. For the cluster as a whole, the options count until a
    /// distributor has started with other settings.
    pub fn ring_config(&self, observer: Option<u32>) -> RingConfig {
        let own = observer.and_then(|pod| self.pods.get(pod as usize)?.process.as_deref());
        let reconfigured = || {
            let distributors = self.pods.iter().filter(|pod| !pod.foreign && pod.target.has_distributor());
            distributors.filter_map(|pod| pod.process.as_deref()).find(|process| process.is_reconfigured)
        };
        let options = &self.world.options;
        match own.or_else(reconfigured) {
            Some(process) => process.ring_config(RingKind::Ingester, &self.world),
            None => RingConfig {
                replication_factor: options.replication_factor,
                zone_awareness_enabled: options.zone_awareness_enabled,
                heartbeat_timeout: options.lifecycler.heartbeat_timeout.0,
                ..RingConfig::default()
            },
        }
    }

    /// Sends an HTTP request to each selected ingester that runs. Fails if there is none.
    fn call_ingesters(
        &mut self,
        selector: &str,
        handler: &dyn Fn(&mut Process, &mut Pod, &mut World),
    ) -> Result<(), CommandError> {
        let mut has_answered = false;
        for index in self.select_pods(selector)? {
            let pod = &mut self.pods[index as usize];
            if !pod.paused
                && let Some(mut process) = pod.process.take_if(|process| process.runs_ingester())
            {
                handler(&mut process, pod, &mut self.world);
                pod.process = Some(process);
                has_answered = true;
            }
        }
        if !has_answered {
            let allowed = "a running ingester".into();
            return Err(CommandError::Value { what: "pod", value: selector.into(), allowed });
        }
        Ok(())
    }
}

impl Process {
    fn leave_on_shutdown(&mut self, flushes: bool, deletes_tokens: bool) {
        let slot = self.rings.iter_mut().find(|slot| slot.kind == RingKind::Ingester);
        if let Some(Lifecycler::Ingester(lifecycler)) = slot.and_then(|slot| slot.lifecycler.as_mut()) {
            lifecycler.unregister_on_shutdown(flushes);
            lifecycler.set_clear_tokens_on_shutdown(deletes_tokens);
        }
    }

    /// Stops the ingester's module, and leaves all others running.
    fn stop_ingester(&mut self, pod: &mut Pod, world: &mut World) {
        if let Some(module) = self.modules.iter_mut().find(|module| module.work == RingRole::Ingester) {
            module.state = ServiceState::Stopping;
        }
        self.with_lifecycler(RingKind::Ingester, pod, world, Lifecycler::stop);
    }
}
