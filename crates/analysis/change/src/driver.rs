//! Simulates a change. Every page that says what a change does gets it from here.

use std::ops::{Range, RangeInclusive};
use std::time::Duration;

use ringside_draw::rollout::{MIN_OUTAGE_SHARE, RolloutLanes};
use ringside_engine::base::sort;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::request_meter::RequestMeter;
use ringside_engine::sim::experiment::rolling_update::{FailurePeriod, RequestKind, RolloutOutcome};
use ringside_engine::sim::{
    Command, GoDuration, Pod, Process, Repair, Scenario, ServiceState, Simulation, SimulationError,
    TimedCommand,
};

use super::course::{Course, Moment};
use super::experiment::ring_watch::RingWatch;
use super::harm::Harm;
use super::lines::LineVerdict;
use super::outcome::{EventOutcome, LineOutcome, RequestLevel};
use super::recorder::Recorder;
use super::stage::{Stage, StageEnd};

const SECOND: Duration = Duration::from_secs(1);
/// The start of each wait is simulated, so that the latest news reach every pod.
const GOSSIP_TIME: Duration = Duration::from_secs(10);
/// For how long a recording follows a cluster that waits for a repair. By then, clients have given up.
const STANDSTILL_TIME: Duration = Duration::from_secs(540);

/// A running cluster, and what is done to it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ChangeScript {
    /// The first stage begins at the end of this run.
    pub cluster: Scenario,
    pub stages: Vec<Stage>,
    /// A stage that takes longer is stuck, and ends the change.
    pub patience: Duration,
}

/// All times count from the first stage, and include the waits that were skipped.
#[derive(Debug, Clone)]
pub struct ChangeRun {
    /// What clients meet.
    pub outcome: RolloutOutcome,
    /// What clients would meet if the query frontend didn't retry.
    pub first_tries: RolloutOutcome,
    /// When the Service sends some requests to a pod that doesn't take them. The simulated clients don't try such a pod.
    pub misdirected: RolloutOutcome,
    pub stage_starts: Vec<Duration>,
    /// The same run for the simulator.
    pub spec: Scenario,
    /// Its instants include the skipped waits. Unless the run was recorded, the lines are unknown.
    pub course: Course,
    /// From the first stage to the end.
    pub stretch: RangeInclusive<Instant>,
}

/// A run with what became of each pod, and of the log lines.
#[derive(Debug, Clone)]
pub struct RecordedRun {
    pub run: ChangeRun,
    pub lanes: RolloutLanes,
    pub harm: Harm,
    /// Empty unless it was asked for.
    pub ring: RingWatch,
}

impl ChangeRun {
    pub fn judge(&self) -> EventOutcome {
        let mut outcome = self.course.outcome(self.stretch.clone());
        // The run gave up on a change that may yet go on.
        if !self.outcome.finished && outcome.awaits.is_none() {
            outcome.lines = outcome.lines.max(LineOutcome::Unknown);
        }
        outcome
    }

    /// For how long queries only succeed after a retry.
    pub fn slow_queries(&self) -> Duration {
        let failing = self.outcome.failure_duration(RequestKind::Queries);
        self.first_tries.failure_duration(RequestKind::Queries).saturating_sub(failing)
    }
}

impl ChangeScript {
    pub const fn new(cluster: Scenario, stages: Vec<Stage>) -> Self {
        Self { cluster, stages, patience: Duration::from_secs(3_600) }
    }

    /// Only measures the requests, which is faster.
    pub fn run(&self) -> Result<ChangeRun, SimulationError> {
        let mut run = Driver::new(self, None, &mut |_| {})?.run()?;
        for period in &run.first_tries.failing {
            run.course.worsen(self.time_of(period), period.what, RequestLevel::Retried);
        }
        self.add_failures(run.outcome.failing.clone(), &mut run.course);
        Ok(run)
    }

    /// `report_progress` gets the time that has been simulated so far.
    pub fn record(&self, report_progress: &mut dyn FnMut(Duration)) -> Result<RecordedRun, SimulationError> {
        self.record_with(Recorder::new(&self.cluster), report_progress)
    }

    /// It also follows each ingester's entry in the ring.
    pub(crate) fn record_with_ring(&self) -> Result<RecordedRun, SimulationError> {
        let mut recorder = Recorder::new(&self.cluster);
        recorder.ring = Some(RingWatch::default());
        self.record_with(recorder, &mut |_| {})
    }

    fn record_with(
        &self,
        mut recorder: Recorder,
        report_progress: &mut dyn FnMut(Duration),
    ) -> Result<RecordedRun, SimulationError> {
        let mut run = Driver::new(self, Some(&mut recorder), report_progress)?.run()?;
        run.course = std::mem::take(&mut recorder.course);

        let ring = recorder.ring.take().unwrap_or_default();
        let mut failures = run.outcome.failing.clone();
        let (lanes, harm) = recorder.finish(&run.outcome, &mut failures);
        self.add_failures(failures, &mut run.course);
        Ok(RecordedRun { run, lanes, harm, ring })
    }

    /// Clients only sample what fails, so this makes up for their gaps and their rounding.
    fn add_failures(&self, mut failures: Vec<FailurePeriod>, course: &mut Course) {
        let mut actions = self.stages.iter().flat_map(|stage| &stage.actions);
        if !actions.any(stops_pods_in_turn) {
            join_periods(&mut failures);
        }
        // The only pod fails all requests or none, but a run counts whole seconds, and the answers that follow a hang.
        let sets = self.cluster.options.groups.iter().filter(|group| group.target.has_ingester());
        let is_alone = sets.map(|set| set.count).sum::<usize>() == 1;

        for period in &failures {
            let do_all_fail = is_alone || period.share >= MIN_OUTAGE_SHARE;
            course.worsen(
                self.time_of(period),
                period.what,
                if do_all_fail { RequestLevel::Fail } else { RequestLevel::SomeFail },
            );
        }
    }

    /// A moment is the state at the end of its second.
    fn time_of(&self, period: &FailurePeriod) -> Range<Instant> {
        let start = Instant::START + self.cluster.until.0 + SECOND;
        start + period.from..start + period.to
    }

    /// The run with the stages whose times are known without a simulation.
    pub fn opening(&self) -> Scenario {
        let mut spec = self.cluster.clone();
        for stage in &self.stages {
            spec.steps
                .extend(stage.actions.iter().map(|action| TimedCommand::new(spec.until, action.clone())));
            let StageEnd::Elapsed(time) = stage.until else { break };
            spec.until.0 += time;
        }
        spec
    }
}

struct Driver<'a> {
    script: &'a ChangeScript,
    meter: RequestMeter,
    recorder: Option<&'a mut Recorder>,
    report_progress: &'a mut dyn FnMut(Duration),
    spec: Scenario,
    /// The simulated time since the first stage.
    clock: Duration,
    /// Each skipped time, by the clock at which it was skipped.
    skips: Vec<(Duration, Duration)>,
    misdirected: Vec<FailurePeriod>,
    /// A recorder keeps a fuller one.
    course: Course,
}

impl<'a> Driver<'a> {
    fn new(
        script: &'a ChangeScript,
        recorder: Option<&'a mut Recorder>,
        report_progress: &'a mut dyn FnMut(Duration),
    ) -> Result<Self, SimulationError> {
        let spec = script.cluster.clone();
        let meter = RequestMeter::new(&spec, spec.until.0)?;
        Ok(Self {
            script,
            meter,
            recorder,
            report_progress,
            spec,
            clock: Duration::ZERO,
            skips: Vec::new(),
            misdirected: Vec::new(),
            course: Course::default(),
        })
    }

    fn run(mut self) -> Result<ChangeRun, SimulationError> {
        let mut stage_starts = Vec::new();
        let mut start = Duration::ZERO;
        let mut finished = true;
        for stage in &self.script.stages {
            stage_starts.push(self.with_skips(start));
            let Some(next_start) = self.run_stage(stage, start)? else {
                finished = false;
                break;
            };
            start = next_start;
        }
        let lasts = self.with_skips(self.clock);
        if self.recorder.is_some() && !finished && is_at_standstill(&self.meter.simulation) {
            self.wait(STANDSTILL_TIME)?;
        }
        // A recording goes on until the hidden lines are back.
        if let Some(time) = self.recorder.as_ref().and_then(|recorder| recorder.time_until_safe()) {
            self.wait(time)?;
        }

        let failures = self.meter.failures()?;
        let to_outcome = |mut failing: Vec<FailurePeriod>| {
            for period in &mut failing {
                period.from = self.with_skips(period.from);
                period.to = self.with_skips(period.to);
            }
            RolloutOutcome { lasts, failing, finished }
        };
        let outcome = to_outcome(failures.after_retries);
        let first_tries = to_outcome(failures.first_tries);
        let misdirected = to_outcome(self.misdirected.clone());
        let begun_at = Instant::START + self.spec.until.0;
        // The last moment holds for a second, like all others.
        let stretch = begun_at..=begun_at + self.with_skips(self.clock) + SECOND;
        self.spec.until.0 += self.clock + GOSSIP_TIME;
        Ok(ChangeRun {
            outcome,
            first_tries,
            misdirected,
            stage_starts,
            spec: self.spec,
            course: self.course,
            stretch,
        })
    }

    /// Returns when the next stage can start, unless this one is stuck.
    fn run_stage(&mut self, stage: &Stage, start: Duration) -> Result<Option<Duration>, SimulationError> {
        for action in &stage.actions {
            self.schedule(start, action.clone())?;
        }
        let is_done = match stage.until {
            StageEnd::Ready => are_all_ready,
            StageEnd::Stopped => have_all_stopped,
            StageEnd::RolledOut => |simulation: &Simulation| !simulation.is_rollout_in_progress(),
            StageEnd::Elapsed(time) => {
                // Commands can only be scheduled for the future.
                self.run_until((start + time).saturating_sub(SECOND));
                return Ok(Some(start + time));
            }
            StageEnd::Waited(time) => {
                self.wait(time)?;
                return Ok(Some(self.clock + SECOND));
            }
        };
        self.run_until(start + SECOND);
        while !is_done(&self.meter.simulation) {
            if self.clock >= start + self.script.patience || is_at_standstill(&self.meter.simulation) {
                return Ok(None);
            }
            self.run_until(self.clock + SECOND);
        }
        Ok(Some(self.clock + SECOND))
    }

    fn wait(&mut self, time: Duration) -> Result<(), SimulationError> {
        self.run_until(self.clock + GOSSIP_TIME);
        let skipped = time.saturating_sub(GOSSIP_TIME);
        if skipped < SECOND {
            return Ok(());
        }
        if let Some(recorder) = &mut self.recorder {
            recorder.observe_wait(&self.meter.simulation, skipped);
        }
        self.skips.push((self.clock, skipped));
        self.schedule(self.clock + SECOND, Command::Skip { time: GoDuration(skipped) })?;
        self.run_until(self.clock + SECOND);
        Ok(())
    }

    fn schedule(&mut self, at: Duration, action: Command) -> Result<(), SimulationError> {
        let step = TimedCommand::new(GoDuration(self.script.cluster.until.0 + at), action);
        let index = self.spec.steps.len();
        self.spec.steps.push(step.clone());
        self.meter
            .simulation
            .schedule_command(step)
            .map_err(|error| SimulationError::Command { index, error })
    }

    fn run_until(&mut self, clock: Duration) {
        while self.clock < clock {
            if let Some(recorder) = &mut self.recorder
                && self.clock.is_zero()
            {
                self.meter
                    .simulation
                    .run_until(Instant::START + self.script.cluster.until.0.saturating_sub(SECOND));
                recorder.observe(&self.meter.simulation);
            }
            self.meter.run_second();
            self.clock += SECOND;
            self.note_stale_endpoints();
            let elapsed = self.with_skips(self.clock);
            if let Some(recorder) = &mut self.recorder {
                recorder.observe(&self.meter.simulation);
            } else {
                let moment =
                    Moment::new(&self.meter.simulation, [RequestLevel::Work; 2], LineVerdict::UNKNOWN);
                self.course.record(Instant::START + self.script.cluster.until.0 + elapsed, moment);
            }
            (self.report_progress)(elapsed);
        }
    }

    fn note_stale_endpoints(&mut self) {
        let (from, to) = (self.clock - SECOND, self.clock);
        for what in [RequestKind::Pushes, RequestKind::Queries] {
            if self.meter.simulation.stale_endpoint(what).is_none() {
                continue;
            }
            match self.misdirected.iter_mut().rfind(|period| period.what == what && period.to == from) {
                Some(period) => period.to = to,
                None => self.misdirected.push(FailurePeriod { what, from, to, share: 1.0 }),
            }
        }
    }

    fn with_skips(&self, clock: Duration) -> Duration {
        self.skips.iter().filter(|(at, _)| *at < clock).fold(clock, |sum, (_, skipped)| sum + *skipped)
    }
}

fn are_all_ready(simulation: &Simulation) -> bool {
    let is_desired = |pod: &&Pod| !pod.foreign && pod.ordinal < simulation.desired_count(pod.group as usize);
    !simulation.is_rollout_in_progress()
        && simulation.pods.iter().filter(is_desired).all(|pod| simulation.is_ready(pod.index))
}

fn have_all_stopped(simulation: &Simulation) -> bool {
    let is_stopping = |process: &Process| {
        process.stop_received || process.modules.iter().any(|module| module.state == ServiceState::Stopping)
    };
    !simulation.pods.iter().filter_map(|pod| pod.process.as_deref()).any(is_stopping)
}

/// Whether some pod won't become ready without a repair.
fn is_at_standstill(simulation: &Simulation) -> bool {
    simulation.awaited_repair().is_some_and(|repair| repair != Repair::FreeSpace)
}

const fn stops_pods_in_turn(action: &Command) -> bool {
    matches!(action, Command::Rollout { .. } | Command::OperatorRollout { .. } | Command::Terminate { .. })
}

/// Makes one period of each kind's failures.
fn join_periods(failures: &mut Vec<FailurePeriod>) {
    sort::by_key(failures, |period| (period.what, period.from));
    failures.dedup_by(|next, joined| {
        if next.what == joined.what {
            let weight = |period: &FailurePeriod| period.share * (period.to - period.from).as_secs_f64();
            joined.share = (weight(joined) + weight(next)) / (next.to - joined.from).as_secs_f64();
            joined.to = next.to;
        }
        next.what == joined.what
    });
}
