//! Records a run as it advances: turns journal entries into log lines, phases and milestones, and takes its
//! samples.

use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use litemap::LiteMap;
use ringside_change::course::{Course, Moment};
use ringside_change::outcome::EventOutcome;
use ringside_draw::ring::{RingView, StreamCloud};
use ringside_draw::snapshot::{History, Lane, Milestone, MilestoneCause, MilestoneTopic, Phase};
use ringside_draw::timeline::RequestState;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::dskit::ring::InstanceState;
use ringside_engine::loki::query_retry::retry_window;
use ringside_engine::sim::{
    ExitReason, JournalEntry, JournalEvent, Pod, Simulation, StoreKind, Target, TimedCommand,
};

use super::health_history::HealthHistory;
use super::line_history::LineHistory;
use super::log_store::{LogStore, StoredLogLine};
use super::observed_failures::{add_observed_failures, is_rolling};
use super::ownership::{CloudMode, OwnershipHistory};
use super::pod_events::{PodChange, PodEvent};
use super::scrapes::Scrapes;
use crate::health::reasons::cause_sentences;
use crate::health::status::{Cause, ClientRequest, RequestHealth, ServiceStatus};
use crate::story::ingester_names::list_ingesters;
use crate::story::phrases::{Nouns, affected_pods, describe_command};
use crate::story::{is_by_user, is_main_step, main_step_times, prelude};
use crate::view::series::Series;
use crate::view::snapshot;

/// Everything recorded about a run so far. Rewinding the simulation keeps the record.
#[derive(Debug, Clone, Default)]
pub struct RunRecord {
    pub history: History,
    pub series: Series,
    /// The log of all pods.
    pub log: LogStore,
    /// The cluster's health history, updated with each sample.
    pub course: HealthHistory,
    /// When requests were first found to fail after each heal of a partition.
    failures_after_heal: Vec<Instant>,
    /// The time, pod index and reason of each process exit.
    exits: Vec<(Instant, u32, ExitReason)>,
    /// The number of journal events (entries other than messages) recorded since the start of the run.
    events_recorded: u64,
    /// Number of entries read from the current journal, and how many of them were events.
    journal_cursor: (u64, u64),
    /// The instant of the last journal entry about a command, and the number of such entries at that instant.
    command_entries: (Instant, usize),
    /// The last known state of each memberlist member that is suspected or dead.
    member_states: LiteMap<Arc<str>, MemberState>,
    /// For each pod index, whether the pod was paused when the last fault was recorded.
    was_paused: Vec<bool>,
    /// The cached smallest and largest fraction of the ring that an instance owns. Cleared when an instance
    /// changes state.
    ownership_spread: Option<(f64, f64)>,
    ownership: OwnershipHistory,
    pub(crate) pod_events: Vec<PodEvent>,
    pub lines: LineHistory,
    pub(crate) moments: Course,
    pub scrapes: Scrapes,
}

/// The maximum delay between a command and its effect on a process.
const MAX_COMMAND_DELAY: Duration = Duration::from_millis(100);

const fn phase_of(state: InstanceState) -> Phase {
    match state {
        InstanceState::Pending => Phase::Pending,
        InstanceState::Joining => Phase::Joining,
        InstanceState::Active => Phase::Active,
        InstanceState::Leaving => Phase::Leaving,
        InstanceState::Left => Phase::Up,
    }
}

impl RunRecord {
    /// Starts the record of a run, including the pods that are already running.
    pub fn new(simulation: &Simulation) -> Self {
        let mut record = Self::default();
        if simulation.pods.iter().any(Pod::is_up) {
            record.history.lanes.resize_with(simulation.pods.len(), Lane::default);
            record.was_paused.resize(simulation.pods.len(), false);
        }
        for pod in simulation.pods.iter().filter(|pod| pod.is_up()) {
            let slot = pod.process.as_ref().and_then(|process| process.ring_slot(RingKind::Ingester));
            let has_ring_entry = slot.is_some_and(|slot| slot.lifecycler.is_some());
            let phase = if has_ring_entry { Phase::Active } else { Phase::Up };
            record.enter_phase(Some(pod.index), simulation.now(), phase);
        }
        record
    }

    /// Records new entries of the simulation's journal.
    pub fn read_journal(&mut self, simulation: &Simulation) {
        let journal = &simulation.world.journal;
        let (entries_read, mut events_read) = self.journal_cursor;
        if journal.total_written() > entries_read {
            // After a rewind there may be fewer pods, but the lanes of the pods created later are kept.
            let lane_count = simulation.pods.len().max(self.history.lanes.len());
            self.history.lanes.resize_with(lane_count, Lane::default);
            self.was_paused.resize(lane_count, false);
            for entry in journal.since(entries_read).filter(|entry| !entry.what.is_message()) {
                events_read += 1;
                if events_read > self.events_recorded {
                    self.record_entry(entry, simulation);
                }
            }
            self.journal_cursor = (journal.total_written(), journal.non_message_count());
            self.events_recorded = self.events_recorded.max(journal.non_message_count());
        }
        self.history.explored = self.history.explored.max(simulation.now());
    }

    /// When the run has to stop for [`Self::sample_if_due`]. An overdue sample doesn't count, or time would never
    /// advance.
    pub(crate) fn next_sample_at(&self, simulation: &Simulation) -> Instant {
        let times =
            main_step_times(simulation.steps()).chain([self.series.next_at(), self.scrapes.next_at()]);
        times.filter(|at| *at > simulation.now()).min().unwrap_or(Instant::NEVER)
    }

    /// Takes a sample, if one is due. The effect of a command doesn't wait for the next one.
    pub(crate) fn sample_if_due(&mut self, simulation: &Simulation) {
        let now = simulation.now();
        if now < self.history.explored {
            return;
        }
        self.scrapes.scrape_if_due(simulation);
        let is_due = now >= self.series.next_at();
        if is_due {
            if simulation.world.options.store != StoreKind::Memberlist {
                self.sample_instance_states(simulation);
            }
            self.ownership.record(simulation, self.ownership_spread.is_none());
            let spread = *self.ownership_spread.get_or_insert_with(|| snapshot::ownership_spread(simulation));
            self.series.push(snapshot::take_sample(simulation, spread));
        }
        let mut commands =
            simulation.steps().iter().filter(|step| step.instant() == now && is_main_step(step));
        // A fix has only reached one pod so far, which isn't worth an event about requests.
        let is_measured = is_due || commands.clone().any(is_user_fault);
        if is_measured {
            self.course.record(simulation);
            self.record_health_changes(simulation);
        }
        if is_due || commands.next().is_some() {
            self.lines.record(simulation);
        }
        if is_measured && !self.course.levels.iter().all(Vec::is_empty) {
            let status = self.with_observed_failures(&self.course.probe.status, simulation);
            self.moments.record(now, self.to_moment(&status, simulation));
        }
    }

    pub(crate) fn to_moment(&self, status: &ServiceStatus, simulation: &Simulation) -> Moment {
        let lines = self.lines.at(simulation.now()).map(|lines| lines.verdict).unwrap_or_default();
        let mut moment =
            Moment::new(simulation, status.requests.each_ref().map(RequestHealth::level_in_ring), lines);
        let queries = status.of(ClientRequest::Query);
        let lacks_querier = matches!(queries.cause, Some(Cause::NoEntryPoint | Cause::NotReady))
            && simulation.pods.iter().any(|pod| pod.target == Target::Querier);
        // In a rollout, the status has already allowed for the time that it takes to find the ingesters.
        if lacks_querier || queries.lacks_ingesters() && !is_rolling(simulation) {
            moment.retry_time = retry_window(simulation.settings().query_tries);
        }
        moment
    }

    /// What the status said at an instant that has been simulated.
    pub fn moment_at(&self, at: Instant) -> Moment {
        self.moments.at(at)
    }

    /// What the status has said during a stretch that has been simulated.
    pub fn outcome(&self, stretch: RangeInclusive<Instant>) -> EventOutcome {
        self.moments.outcome(stretch)
    }

    /// Who owns a fixed set of streams at `now`, and which of them the last scaling step moved.
    pub fn stream_cloud(&self, now: Instant, view: &RingView, mode: CloudMode) -> Option<StreamCloud> {
        self.ownership.cloud(now, view, mode)
    }

    /// The time and reason of the pod's last process exit up to `now`.
    pub fn last_exit(&self, pod: u32, now: Instant) -> Option<(Instant, ExitReason)> {
        let latest = self.exits.iter().rev().find(|(at, exited_pod, _)| *exited_pod == pod && *at <= now);
        latest.map(|(at, _, reason)| (*at, *reason))
    }

    /// Whether the cluster is still starting up, so that it is normal that no request has succeeded yet.
    pub fn is_starting(&self, now: Instant) -> bool {
        /// A healthy cluster starts within this time.
        const STARTUP_GRACE: Duration = Duration::from_secs(60);

        let lanes = &self.history.lanes;
        let start_times =
            lanes.iter().filter_map(|lane| Some(lane.phases().first()?.0)).filter(|at| *at <= now);
        start_times.max().is_none_or(|at| now.since(at) < STARTUP_GRACE)
            && self.course.transitions(now).iter().all(|(_, health)| !health.all_requests_work())
            && lanes.iter().all(|lane| lane.phase_at(now) != Phase::Down)
    }

    /// For `[pushes, queries]`: whether some requests failed shortly before `now`, although the ring looks
    /// healthy.
    pub fn recent_failures(&self, now: Instant) -> [bool; 2] {
        self.course.stray_failures(now)
    }

    /// Completes `status`, measured in `simulation`, with the requests that have failed in spite of it.
    pub fn with_observed_failures(&self, status: &ServiceStatus, simulation: &Simulation) -> ServiceStatus {
        add_observed_failures(status.clone(), simulation, &self.course, &self.history)
    }

    /// For `[pushes, queries]`: the changes in how well they work, oldest first.
    pub(crate) fn service_levels(&self) -> &[Vec<(Instant, RequestState)>; 2] {
        &self.course.levels
    }

    /// Resets the journal cursor so that replayed events aren't recorded twice. Call this after rewinding the
    /// simulation.
    pub(crate) fn on_rewind(&mut self, simulation: &Simulation) {
        let journal = &simulation.world.journal;
        self.journal_cursor = (journal.total_written(), journal.non_message_count());
    }

    /// Drops everything after the simulation's current time, because the run diverges there. All events of
    /// the current instant must have been executed.
    pub fn truncate(&mut self, simulation: &Simulation) {
        let now = simulation.now();
        self.history.truncate(now);
        self.history.lanes.truncate(simulation.pods.len());
        self.series.truncate(now);
        self.scrapes.truncate(now);
        self.log.truncate(now);
        self.course.truncate(now);
        self.lines.truncate(now);
        self.moments.truncate(now);
        self.ownership.truncate(now);
        self.pod_events.retain(|event| event.at <= now);
        self.failures_after_heal.retain(|at| *at <= now);
        self.exits.retain(|(at, ..)| *at <= now);
        self.events_recorded = simulation.world.journal.non_message_count();
        self.command_entries = (now, 0);
        self.member_states.clear();
        self.ownership_spread = None;
        self.was_paused = simulation.pods.iter().map(|pod| pod.paused).collect();
        self.on_rewind(simulation);
    }

    fn record_entry(&mut self, entry: &JournalEntry, simulation: &Simulation) {
        let at = entry.at;
        match &entry.what {
            JournalEvent::Log { line, clock } => {
                let pod = entry.pod.unwrap_or(u32::MAX);
                self.log.push(StoredLogLine { at, pod, line: Arc::clone(line), clock: *clock });
            }
            JournalEvent::Fault { text, .. } => {
                match entry.pod {
                    // A pod's response to a command.
                    Some(_) => _ = self.add_milestone(entry, MilestoneTopic::Detail, text.clone()),
                    None => self.record_command(entry, text, simulation),
                }
                self.record_pauses(at, simulation);
            }
            JournalEvent::Started { run: start_count } => {
                self.enter_phase(entry.pod, at, Phase::Up);
                self.set_ready(entry, simulation.world.options.deployment.readiness_period.0.is_zero());
                if *start_count > 1 && !self.is_covered_by_command(entry) {
                    self.add_process_event(entry, PodChange::Restarted, "restarted", simulation);
                }
            }
            JournalEvent::Exited { reason } => {
                self.enter_phase(entry.pod, at, Phase::Down);
                self.exits.extend(entry.pod.map(|pod| (at, pod, *reason)));
                let (change, verb) = match reason {
                    ExitReason::Stopped => (PodChange::Stopped, "stopped"),
                    ExitReason::Killed
                        if entry.pod.is_some_and(|pod| simulation.pods[pod as usize].was_flush_cut_short) =>
                    {
                        (PodChange::KilledInFlush, "was killed")
                    }
                    ExitReason::Killed => (PodChange::Killed, "was killed"),
                    ExitReason::Failed => (PodChange::Crashed, "crashed"),
                };
                if !(*reason == ExitReason::Killed && self.is_covered_by_command(entry)) {
                    self.add_process_event(entry, change, verb, simulation);
                }
            }
            JournalEvent::Instance { ring, id, state } => {
                self.ownership_spread = None;
                if *ring == RingKind::Ingester.name() && *id == pod_name(entry, simulation) {
                    self.enter_phase(entry.pod, at, phase_of(*state));
                }
            }
            JournalEvent::Member { name: member, state } => {
                self.record_member_state(entry, member, *state, simulation)
            }
            JournalEvent::Readiness { ready, .. } => self.record_readiness(entry, *ready, simulation),
            JournalEvent::Push { error: Some(error), .. } => {
                self.record_failed_request(ClientRequest::Push, error, at)
            }
            JournalEvent::Query { error: Some(error), .. } => {
                self.record_failed_request(ClientRequest::Query, error, at)
            }
            JournalEvent::Push { .. }
            | JournalEvent::Query { .. }
            | JournalEvent::Packet { .. }
            | JournalEvent::PushPull { .. } => {}
        }
    }

    /// The journal has one entry for each command, in their order, and one more after each that had no effect.
    /// Only the command itself has the affected pods and the note.
    fn record_command(&mut self, entry: &JournalEntry, text: &str, simulation: &Simulation) {
        if entry.at < prelude::end(simulation) {
            return;
        }
        let (last_at, count) = self.command_entries;
        let index = if last_at == entry.at { count } else { 0 };
        self.command_entries = (entry.at, index + 1);
        let due = simulation.steps().iter().filter(|step| step.instant() == entry.at);
        if let Some(step) = due.clone().nth(index) {
            self.history.milestones.push(command_milestone(step, simulation));
        } else {
            let text = if due.count() > 1 { "one of these commands had no effect" } else { text };
            self.add_milestone(entry, MilestoneTopic::Other, text.to_owned());
        }
    }

    fn record_member_state(
        &mut self,
        entry: &JournalEntry,
        member: &Arc<str>,
        state: MemberState,
        simulation: &Simulation,
    ) {
        if matches!(state, MemberState::Alive | MemberState::Left) {
            self.member_states.remove(member);
        } else if self.member_states.insert(Arc::clone(member), state) != Some(state) {
            let (observer_name, member_name) =
                (pod_name(entry, simulation), member_display_name(member, simulation));
            let text = match state {
                MemberState::Suspect => format!("{observer_name} suspects {member_name}"),
                _ => format!("{observer_name} declares {member_name} dead"),
            };
            let milestone = self.add_milestone(entry, MilestoneTopic::Detail, text);
            let Some((pod, epoch)) = simulation.world.owner_of_member_name(member) else { return };
            milestone.others.push(pod);
            // What gossip thinks of a pod's previous process would read as if it were about the running one.
            let pod = &simulation.pods[pod as usize];
            if !pod.is_up() || pod.epoch <= epoch {
                let change =
                    if state == MemberState::Suspect { PodChange::Suspected } else { PodChange::Dead };
                // The simulation is already past the entry, by a time that depends on the frames.
                let phases = || self.history.lanes.iter().map(|lane| lane.phase_at(entry.at));
                let was_responsive =
                    !matches!(phases().nth(pod.index as usize), Some(Phase::Down | Phase::Paused));
                let is_cut = simulation.world.network.is_partitioned();
                // Dials to lost hosts hold up memberlist's few writers, so running pods miss pings too. They refute
                // that at once, and it would bury the events about the lost ones.
                let is_side_effect = change == PodChange::Suspected
                    && was_responsive
                    && !is_cut
                    && phases().any(|phase| matches!(phase, Phase::Down | Phase::Waiting));
                if !is_side_effect {
                    let pod = if is_cut && was_responsive { None } else { Some(Arc::clone(&pod.name)) };
                    self.pod_events.push(PodEvent { at: entry.at, change, pod });
                }
            }
        }
    }

    fn set_ready(&mut self, entry: &JournalEntry, is_ready: bool) {
        if let Some(lane) = entry.pod.and_then(|pod| self.history.lanes.get_mut(pod as usize)) {
            lane.readiness.push((entry.at, is_ready));
        }
    }

    fn record_readiness(&mut self, entry: &JournalEntry, is_ready: bool, simulation: &Simulation) {
        self.set_ready(entry, is_ready);
        if is_ready && entry.pod.is_some_and(|pod| simulation.pods[pod as usize].is_ingester()) {
            let name = pod_name(entry, simulation);
            self.pod_events.push(PodEvent::new(entry.at, PodChange::Ready, &name, simulation));
        }
        // A pod that is down is never ready, so losing readiness then gets no milestone.
        let lane = entry.pod.and_then(|pod| self.history.lanes.get(pod as usize));
        if is_ready || lane.is_none_or(|lane| lane.phase_at(entry.at) != Phase::Down) {
            let (topic, status) = if is_ready {
                (MilestoneTopic::Ready, "is ready")
            } else {
                (MilestoneTopic::Detail, "is not ready")
            };
            self.add_milestone(entry, topic, format!("{} {status}", pod_name(entry, simulation)));
        }
    }

    /// Only memberlist writes the ingesters’ states to the journal, so with any other store they are sampled.
    fn sample_instance_states(&mut self, simulation: &Simulation) {
        let now = simulation.now();
        for (pod, lane) in simulation.pods.iter().zip(&mut self.history.lanes) {
            let slot = pod.process.as_ref().and_then(|process| process.ring_slot(RingKind::Ingester));
            let Some(lifecycler) = slot.and_then(|slot| slot.lifecycler.as_ref()) else { continue };
            let (before, phase) = (lane.phase_at(now), phase_of(lifecycler.state()));
            let is_hidden = before == Phase::Paused || (before, phase) == (Phase::Unhealthy, Phase::Active);
            if before != phase && !is_hidden {
                lane.enter_phase(now, phase);
                self.ownership_spread = None;
            }
        }
    }

    /// Notes why requests still fail after a heal, once for each heal. The caption says so only while it lasts.
    fn record_failures_after_heal(&mut self, status: &ServiceStatus, simulation: &Simulation) {
        let Some(unheard) = &status.unheard else { return };
        let failing = ClientRequest::ALL.into_iter().find(|request| status.of(*request).level.has_failures());
        let is_noted = self.failures_after_heal.last().is_some_and(|at| *at >= unheard.healed_at);
        let Some(reason) =
            failing.filter(|_| !is_noted).and_then(|request| cause_sentences(status, request, simulation))
        else {
            return;
        };
        let (at, text) = (simulation.now(), "requests still fail".into());
        self.failures_after_heal.push(at);
        let why = Some(MilestoneCause::Reason(reason.to_string().into()));
        self.history.milestones.push(Milestone { at, text, why, ..Milestone::default() });
    }

    fn enter_phase(&mut self, pod: Option<u32>, at: Instant, phase: Phase) {
        if let Some(lane) = pod.and_then(|pod| self.history.lanes.get_mut(pod as usize)) {
            lane.enter_phase(at, phase);
        }
    }

    fn add_milestone(&mut self, entry: &JournalEntry, topic: MilestoneTopic, text: String) -> &mut Milestone {
        let (at, node, text) = (entry.at, entry.pod, text.into());
        self.history.milestones.push_mut(Milestone { at, node, topic, text, ..Milestone::default() })
    }

    fn add_process_event(
        &mut self,
        entry: &JournalEntry,
        change: PodChange,
        verb: &str,
        simulation: &Simulation,
    ) {
        if entry.at < prelude::end(simulation) {
            return;
        }
        let name = pod_name(entry, simulation);
        self.add_milestone(entry, MilestoneTopic::Other, format!("{name} {verb}"));
        self.pod_events.push(PodEvent::new(entry.at, change, &name, simulation));
    }

    /// Whether a command's milestone already covers this event of the pod.
    fn is_covered_by_command(&self, entry: &JournalEntry) -> bool {
        let recent = self.history.milestones.iter().rev();
        let mut recent = recent.take_while(|milestone| entry.at.since(milestone.at) < MAX_COMMAND_DELAY);
        recent.any(|milestone| {
            milestone.topic == MilestoneTopic::Command && entry.pod.is_some_and(|pod| milestone.involves(pod))
        })
    }

    /// Records a failed client request. If the last milestone about requests has no explanation yet, Loki's
    /// error becomes its explanation.
    fn record_failed_request(&mut self, request: ClientRequest, error: &str, at: Instant) {
        self.course.record_error(request, error, at);
        let mut newest_first = self.history.milestones.iter_mut().rev();
        let last = newest_first.find(|milestone| milestone.topic == MilestoneTopic::Requests);
        if let Some(last) = last.filter(|last| last.why.is_none()) {
            last.why = self.course.recent_error(at).map(MilestoneCause::Loki);
        }
    }

    /// Adds milestones for changes in health: first for entries that became UNHEALTHY, then for the impact on
    /// requests.
    fn record_health_changes(&mut self, simulation: &Simulation) {
        let at = simulation.now();
        let [newly_unhealthy, recovered] = self.course.record_unhealthy(at);
        let pod_index = |id: &Arc<str>| simulation.pod(id).map(|pod| pod.index);
        let is_single_ring = self.course.probe.partition_count() == 1;
        let mut change_phase = |ids: &[Arc<str>], old_phase: Phase, new_phase: Phase| {
            for pod in ids.iter().filter_map(pod_index) {
                let lane = self.history.lanes.get_mut(pod as usize);
                if let Some(lane) = lane.filter(|lane| lane.phase_at(at) == old_phase) {
                    lane.enter_phase(at, new_phase);
                }
            }
        };
        if is_single_ring {
            change_phase(&newly_unhealthy, Phase::Active, Phase::Unhealthy);
        }
        change_phase(&recovered, Phase::Unhealthy, Phase::Active);
        if !newly_unhealthy.is_empty() {
            let to_event = |id| PodEvent::new(at, PodChange::Unhealthy, id, simulation);
            self.pod_events.extend(newly_unhealthy.iter().map(to_event));
            let text = if is_single_ring {
                let names: Vec<_> = newly_unhealthy.iter().map(|id| &**id).collect();
                format!("the ring marks {} as UNHEALTHY", list_ingesters(&names, simulation))
            } else {
                "each part of the cluster marks the others as UNHEALTHY".to_owned()
            };
            let (node, others) = split_milestone_pods(newly_unhealthy.iter().filter_map(pod_index).collect());
            let text = text.into();
            self.history.milestones.push(Milestone { at, node, others, text, ..Milestone::default() });
        }
        let status = self.with_observed_failures(&self.course.probe.status, simulation);
        let is_starting = (!is_single_ring || status.has_failures()) && self.is_starting(at);
        self.course.record_levels(at, &status, is_starting);
        self.record_failures_after_heal(&status, simulation);
        if (is_single_ring || !is_starting)
            && let Some(text) = self.course.report_change(at, &status)
        {
            let cause = self.course.recent_error(at).map(MilestoneCause::Loki);
            let (topic, text) = (MilestoneTopic::Requests, text.into());
            self.history.milestones.push(Milestone { at, topic, text, why: cause, ..Milestone::default() });
        }
    }

    /// Records the processes that a fault has paused or resumed. A resumed process continues in its previous
    /// phase.
    fn record_pauses(&mut self, at: Instant, simulation: &Simulation) {
        for (pod, lane) in simulation.pods.iter().zip(&mut self.history.lanes) {
            let was_paused = std::mem::replace(&mut self.was_paused[pod.index as usize], pod.paused);
            match (was_paused, pod.paused) {
                (false, true) => lane.enter_phase(at, Phase::Paused),
                (true, false) if pod.is_up() => lane.resume(at),
                _ => {}
            }
        }
    }
}

/// The pod name for a memberlist node name, which has a random suffix. If the pod has restarted since it used
/// that node name, returns `the old <pod>`.
fn member_display_name(member: &str, simulation: &Simulation) -> String {
    let Some((pod, epoch)) = simulation.world.owner_of_member_name(member) else { return member.to_owned() };
    let pod = &simulation.pods[pod as usize];
    if pod.is_up() && pod.epoch > epoch { format!("the old {}", pod.name) } else { pod.name.to_string() }
}

/// The name of the entry's pod; empty if the entry isn't about a pod.
fn pod_name(entry: &JournalEntry, simulation: &Simulation) -> Arc<str> {
    entry.pod.map_or_else(|| Arc::from(""), |pod| Arc::clone(&simulation.pods[pod as usize].name))
}

fn is_user_fault(step: &TimedCommand) -> bool {
    step.command.is_harmful() && is_by_user(step.instant())
}

fn command_milestone(step: &TimedCommand, simulation: &Simulation) -> Milestone {
    let pods = affected_pods(&step.command, simulation);
    let (node, others) = split_milestone_pods(pods);
    Milestone {
        at: step.instant(),
        node,
        others,
        is_fault: step.command.is_harmful(),
        topic: if is_main_step(step) { MilestoneTopic::Command } else { MilestoneTopic::Detail },
        text: describe_command(&step.command, true, &Nouns::of(simulation)).into(),
        why: (!step.note.is_empty()).then(|| MilestoneCause::Reason(step.note.as_str().into())),
    }
}

/// The `node` and `others` of a milestone about these pods: a single pod is the `node`, several go into
/// `others`.
fn split_milestone_pods(pods: Vec<u32>) -> (Option<u32>, Vec<u32>) {
    match pods[..] {
        [only] => (Some(only), Vec::new()),
        _ => (None, pods),
    }
}
