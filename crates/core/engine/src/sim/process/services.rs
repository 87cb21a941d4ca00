//! How a process's modules start, stop and fail, and what `/ready` returns.
//!
//! Models dskit modules/module_service.go and services/basic_service.go, and `Run` and `readyHandler` of loki
//! pkg/loki/loki.go:570-757. Difference from Loki: modules are stopped one after another instead of in
//! parallel, so a module never sees another module's failure with a delay.

use std::time::Duration;

use super::Process;
use super::modules::{RingRole, ServiceState};
use crate::base::go::duration;
use crate::base::logfmt::{Level, LogLine};
use crate::dskit::lifecycle::{
    Effect, IngesterLifecycler, Lifecycler, LifecyclerContext, LifecyclerKind, RingKind,
};
use crate::dskit::ring::Desc;
use crate::sim::events::event::EventKind;
use crate::sim::kubernetes::pod::Pod;
use crate::sim::{ExitReason, World};

impl Process {
    /// Starts every module that can start, until none can.
    pub(crate) fn start_modules(&mut self, pod: &mut Pod, world: &mut World) {
        if !self.is_built || self.is_stopping() {
            return;
        }
        // Modules that use a ring also wait until the KV store is ready, because their ring clients block on
        // it.
        let is_store_ready = matches!(self.kv_state, ServiceState::Running | ServiceState::Stopping);
        let next_startable = |process: &Self| {
            let can_start = |index: &usize| {
                let instance = &process.modules[*index];
                instance.can_start(&process.modules)
                    && (is_store_ready || matches!(instance.work, RingRole::None | RingRole::Memberlist))
            };
            // A module that is about to fail starts last, because in Loki failing takes slightly longer than
            // starting.
            let will_fail = |index: &usize| {
                process.modules[*index].work == RingRole::Memberlist && process.kv_error.is_some()
            };
            (0..process.modules.len()).filter(can_start).min_by_key(will_fail)
        };
        while let Some(index) = next_startable(self) {
            self.modules[index].state = ServiceState::Starting;
            self.start_module(index, pod, world);
        }
        if !self.has_started && self.modules.iter().all(|instance| instance.state == ServiceState::Running) {
            self.has_started = true;
            let elapsed = duration::format(world.now.since(self.began));
            self.write_log(
                world,
                LogLine::new(Level::Info, "loki.go:624", "Loki started").with_field("startup_time", elapsed),
            );
        }
    }

    fn start_module(&mut self, index: usize, pod: &mut Pod, world: &mut World) {
        match self.modules[index].work {
            RingRole::None => self.modules[index].state = ServiceState::Running,
            RingRole::Memberlist => match self.kv_error.take() {
                Some(error) => self.on_module_failed(index, error, pod, world),
                None => self.modules[index].state = ServiceState::Running,
            },
            RingRole::Client(kind) => {
                self.start_ring_client(kind, world);
                self.modules[index].state = ServiceState::Running;
            }
            RingRole::Member(kind, watches_ring) => {
                if watches_ring {
                    self.start_ring_client(kind, world);
                }
                self.with_lifecycler(kind, pod, world, Lifecycler::start);
            }
            RingRole::Ingester => {
                let replay_time = pod.take_wal_replay_time(world);
                if replay_time > Duration::ZERO {
                    let line = LogLine::new(Level::Info, "ingester.go:573", "recovering from checkpoint");
                    world.log_unfingerprinted(
                        self.pod,
                        self.clock_offset,
                        line.with_context("component", "ingester"),
                    );
                    world.schedule(world.now + replay_time, self.pod, self.epoch, EventKind::WalReplayed);
                } else {
                    self.on_wal_replayed(pod, world);
                }
            }
        }
    }

    /// Finishes the replay of the write-ahead log: its records are in memory again, and the ingester can
    /// join. The replay can't be interrupted.
    pub(crate) fn on_wal_replayed(&mut self, pod: &mut Pod, world: &mut World) {
        self.replay_wal(pod, world);
        if self.is_stopping() {
            self.on_lifecycler_ended(RingKind::Ingester, None, pod, world);
        } else {
            self.with_lifecycler(RingKind::Ingester, pod, world, Lifecycler::start);
        }
    }

    pub(crate) fn on_lifecycler_running(&mut self, kind: RingKind, pod: &mut Pod, world: &mut World) {
        let Some(index) = self.member_module_index(kind) else { return };
        if self.modules[index].state == ServiceState::Starting {
            self.modules[index].state = ServiceState::Running;
            match kind {
                RingKind::Ruler => {
                    self.write_log(world, LogLine::new(Level::Info, "ruler.go:536", "ruler up and running"));
                }
                RingKind::Compactor => self.schedule_leader_poll(world),
                _ => {}
            }
        }
        self.start_modules(pod, world);
    }

    /// Handles a lifecycler that has stopped, or has failed with `error`.
    pub(crate) fn on_lifecycler_ended(
        &mut self,
        kind: RingKind,
        error: Option<String>,
        pod: &mut Pod,
        world: &mut World,
    ) {
        let Some(index) = self.member_module_index(kind) else { return };
        if kind == RingKind::Ingester && !self.is_stopping() {
            // The process may run on, but nothing flushes the chunks of an ingester that has been shut down.
            self.drop_memory(pod, world);
        }
        // Most modules wait until their lifecycler has ended and ignore its error
        // (`StopManagerAndAwaitStopped`). Ingesters check the error.
        let checks_error = kind.preset(false).lifecycler == LifecyclerKind::Ingester;
        match (self.modules[index].state, error) {
            (ServiceState::Aborting, _) => {
                let name = self.modules[index].module.name;
                self.mark_failed(index, format!("starting module {name}: context canceled"), world);
                self.stop_modules(pod, world);
            }
            (ServiceState::Stopping, Some(error)) if checks_error => {
                self.mark_failed(index, error, world);
                self.stop_modules(pod, world);
            }
            (ServiceState::Stopping, _) | (_, None) => {
                self.modules[index].state = ServiceState::Terminated;
                self.stop_modules(pod, world);
            }
            (_, Some(error)) => self.on_module_failed(index, error, pod, world),
        }
    }

    fn member_module_index(&self, kind: RingKind) -> Option<usize> {
        self.modules.iter().position(|instance| match instance.work {
            RingRole::Member(joined_ring, _) => joined_ring == kind,
            RingRole::Ingester => kind == RingKind::Ingester,
            _ => false,
        })
    }

    /// Handles a module's failure, which stops the whole process.
    pub(crate) fn on_module_failed(&mut self, index: usize, error: String, pod: &mut Pod, world: &mut World) {
        let was_starting = self.modules[index].state == ServiceState::Starting;
        let name = self.modules[index].module.name;
        let message = if was_starting {
            format!("starting module {name}: {}", failed_service_error(&error))
        } else {
            error
        };
        self.mark_failed(index, message.clone(), world);
        self.request_stop_of_all_modules(Some((index, &message)), pod, world);
    }

    fn mark_failed(&mut self, index: usize, error: String, world: &mut World) {
        self.modules[index].state = ServiceState::Failed;
        let line = LogLine::new(Level::Error, "loki.go:640", "module failed");
        let line =
            line.with_field("module", self.modules[index].module.name).with_field("error", error.clone());
        self.write_log(world, line);
        self.failure.get_or_insert(error);
    }

    /// Handles SIGTERM. Loki installs its signal handler only after all modules are built, so until then the
    /// process exits at once.
    pub(crate) fn terminate(&mut self, pod: &mut Pod, world: &mut World) {
        if std::mem::replace(&mut self.stop_received, true) {
            return;
        }
        if !self.is_built {
            self.exit = Some(ExitReason::Stopped);
            return;
        }
        let text = "=== received SIGINT/SIGTERM ===\n*** exiting";
        self.write_log(world, LogLine::new(Level::Info, "signals.go:62", text));
        self.request_stop_of_all_modules(None, pod, world);
    }

    fn is_stopping(&self) -> bool {
        self.stop_received || self.failure.is_some()
    }

    /// Asks every module to stop. Modules that are still waiting for a dependency fail. If that dependency is
    /// the module in `failed_module`, their error includes that module's error.
    fn request_stop_of_all_modules(
        &mut self,
        failed_module: Option<(usize, &str)>,
        pod: &mut Pod,
        world: &mut World,
    ) {
        for index in 0..self.modules.len() {
            match self.modules[index].state {
                ServiceState::Waiting => {
                    let name = self.modules[index].module.name;
                    let blocker = self.modules[index].blocking_dependency(&self.modules, &mut self.prng);
                    let text = blocker.map_or(format!("starting module {name}: context canceled"), |blocker_index| {
                        let error = match failed_module {
                            Some((failed_index, error)) if failed_index == blocker_index => failed_service_error(error),
                            _ => "context canceled".into(),
                        };
                        let blocker_name = self.modules[blocker_index].module.name;
                        format!("failed to start {name}, because it depends on module {blocker_name}, which has failed: {error}")
                    });
                    self.mark_failed(index, text, world);
                }
                ServiceState::Starting => {
                    self.modules[index].state = ServiceState::Aborting;
                    if let RingRole::Member(kind, _) = self.modules[index].work {
                        self.with_lifecycler(kind, pod, world, Lifecycler::stop);
                    }
                }
                ServiceState::Running => self.modules[index].state = ServiceState::Lingering,
                _ => {}
            }
        }
        self.stop_modules(pod, world);
    }

    /// Stops every module that can stop. Once all have ended, the process exits.
    pub(crate) fn stop_modules(&mut self, pod: &mut Pod, world: &mut World) {
        if !self.is_built || !self.is_stopping() {
            return;
        }
        while let Some(index) =
            (0..self.modules.len()).rev().find(|index| self.modules[*index].can_stop(&self.modules))
        {
            self.modules[index].state = ServiceState::Stopping;
            self.stop_module(index, pod, world);
        }
        if self.exit.is_none() && self.modules.iter().all(|instance| instance.state.is_terminal()) {
            let elapsed = duration::format(self.uptime(world.now));
            self.write_log(
                world,
                LogLine::new(Level::Info, "loki.go:624", "Loki stopped").with_field("running_time", elapsed),
            );
            self.exit = Some(if self.stop_received { ExitReason::Stopped } else { ExitReason::Failed });
        }
    }

    fn stop_module(&mut self, index: usize, pod: &mut Pod, world: &mut World) {
        let instance = self.modules[index];
        match instance.work {
            RingRole::Member(kind, _) => {
                if kind == RingKind::Compactor {
                    self.write_log(world, LogLine::new(Level::Info, "compactor.go:475", "compactor exiting"));
                }
                self.with_lifecycler(kind, pod, world, Lifecycler::stop);
            }
            RingRole::Ingester if self.is_lifecycler_running(RingKind::Ingester) => {
                self.with_lifecycler(RingKind::Ingester, pod, world, Lifecycler::stop);
            }
            RingRole::Memberlist if self.leave_phase.is_some() => {}
            RingRole::Memberlist if self.swim.is_some() => self.leave_memberlist(world),
            _ if instance.module.stopping > Duration::ZERO => {
                let event = EventKind::ModuleStopped { module: index as u8 };
                world.schedule(world.now + instance.module.stopping, self.pod, self.epoch, event);
            }
            _ => self.modules[index].state = ServiceState::Terminated,
        }
    }

    fn is_lifecycler_running(&self, kind: RingKind) -> bool {
        self.ring_slot(kind).and_then(|slot| slot.lifecycler.as_ref()).is_some_and(Lifecycler::is_running)
    }

    pub(crate) fn on_module_stopped(&mut self, index: usize, pod: &mut Pod, world: &mut World) {
        self.modules[index].state = ServiceState::Terminated;
        self.stop_modules(pod, world);
    }

    /// Handles the end of the memberlist client: the port closes, and ring clients have nothing left to
    /// watch.
    pub(crate) fn on_gossip_stopped(&mut self, pod: &mut Pod, world: &mut World) {
        world.hosts[self.pod as usize].gossips = false;
        self.swim = None;
        for instance in &mut self.modules {
            if matches!(instance.work, RingRole::Client(_)) && !instance.state.is_terminal() {
                instance.state = ServiceState::Terminated;
            }
        }
        if let Some(error) = self.leave_error.take() {
            return self.fail_memberlist(error, pod, world);
        }
        if self.kv_state != ServiceState::Failed {
            self.kv_state = ServiceState::Terminated;
        }
        if let Some(index) = self.modules.iter().position(|instance| instance.work == RingRole::Memberlist)
            && self.modules[index].state == ServiceState::Stopping
        {
            self.modules[index].state = ServiceState::Terminated;
        }
        self.stop_modules(pod, world);
    }

    /// The status and body of `/ready`. As in Loki, the request has a side effect: it is what marks an
    /// ingester as ready.
    pub(crate) fn handle_ready_request(&mut self, world: &mut World) -> (u16, String) {
        self.not_running_response().unwrap_or_else(|| ready_response(|kind| self.check_ready(kind, world)))
    }

    /// What `/ready` would return, without the side effects of a request.
    pub fn peek_ready(&self, world: &World) -> (u16, String) {
        let check_ring = |kind| {
            let slot = self.ring_slot(kind);
            let Some(Lifecycler::Ingester(lifecycler)) = slot.and_then(|slot| slot.lifecycler.as_ref())
            else {
                return Ok(());
            };
            self.check_lifecycler_ready(kind, &mut lifecycler.clone(), &mut Vec::new(), world)
        };
        self.not_running_response().unwrap_or_else(|| ready_response(check_ring))
    }

    /// The response of `/ready` if the process is stopping or any module is not running.
    fn not_running_response(&self) -> Option<(u16, String)> {
        if self.stop_received {
            return Some((503, "Application is stopping\n".into()));
        }
        if self.modules.iter().any(|instance| instance.state != ServiceState::Running) {
            let count_in_state = |state_name| {
                self.modules.iter().filter(|instance| instance.state.name() == state_name).count()
            };
            let mut body = String::from("Some services are not Running:\n");
            for state_name in ["Starting", "Running", "Stopping", "Terminated", "Failed"] {
                if count_in_state(state_name) > 0 {
                    body.push_str(&format!("{state_name}: {}\n", count_in_state(state_name)));
                }
            }
            // `http.Error` appends another newline.
            body.push('\n');
            return Some((503, body));
        }
        None
    }

    fn check_ready(&mut self, kind: RingKind, world: &mut World) -> Result<(), String> {
        let Some(index) = self.rings.iter().position(|slot| slot.kind == kind) else { return Ok(()) };
        let mut lifecycler = self.rings[index].lifecycler.take();
        let mut effects = Vec::new();
        let result = match &mut lifecycler {
            Some(Lifecycler::Ingester(lifecycler)) => {
                self.check_lifecycler_ready(kind, lifecycler, &mut effects, world)
            }
            _ => Ok(()),
        };
        self.rings[index].lifecycler = lifecycler;
        for effect in effects {
            if let Effect::Log(line) = effect {
                self.write_log(world, line);
            }
        }
        result
    }

    fn check_lifecycler_ready(
        &self,
        kind: RingKind,
        lifecycler: &mut IngesterLifecycler,
        effects: &mut Vec<Effect>,
        world: &World,
    ) -> Result<(), String> {
        let (empty_desc, view) = (Desc::default(), self.ring_view(kind));
        let ctx = LifecyclerContext {
            now: world.now,
            wall: self.wall_time(world),
            // The PRNG is cloned, because a readiness request must not change the run's random numbers.
            prng: &mut self.prng.clone(),
            watched: view.unwrap_or(crate::dskit::kv::DescView::new(&empty_desc)),
            known: view.is_some(),
        };
        lifecycler.check_ready(&ctx, effects)
    }
}

/// The response of `/ready` when all modules are running. Both the ingester and the pattern ingester have to
/// pass `check_ring`.
fn ready_response(mut check_ring: impl FnMut(RingKind) -> Result<(), String>) -> (u16, String) {
    for (kind, label) in [(RingKind::Ingester, "Ingester"), (RingKind::PatternIngester, "Pattern Ingester")] {
        if let Err(error) = check_ring(kind) {
            return (503, format!("{label} not ready: {error}\n"));
        }
    }
    (200, "ready\n".into())
}

/// The error that modules get from a failed service that they wait for.
fn failed_service_error(error: &str) -> String {
    format!("invalid service state: Failed, expected: Running, failure: {error}")
}
