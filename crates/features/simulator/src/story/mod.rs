//! How a scenario is presented: its main events, the stream to trace, and the time at which it opens.

pub mod featured;
pub mod ingester_names;
pub mod phrases;
pub mod prelude;
pub mod sentences;

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, GoDuration, Scenario, Simulation, TimedCommand};

/// Expectations and commands before this time are about the pods' startup.
const STARTUP_PERIOD: GoDuration = GoDuration::secs(20);
/// A scenario without events opens this long after its start, when the cluster is up.
const SETTLE_TIME: Duration = Duration::from_secs(60);
/// How long before its first event a scenario opens.
const LEAD_TIME: Duration = Duration::from_secs(5);

/// The scenario that Simulate opens if its link names none. It is the same cluster as on the home page.
pub(crate) const DEFAULT_SCENARIO: &str = "six-ingesters";
/// Three pods with an hour of log lines, and nothing scripted.
pub const LOG_LINE_SCENARIO: &str = "follow-a-log-line";
/// The stream that is traced by default. It hashes to the right side of the diagram, where there is space for
/// its labels.
pub const DEFAULT_STREAM: &str = "{app=\"blog\"}";
/// Scenarios in which only some streams fail, each with one of its failing streams.
pub const FAILING_STREAMS: &[(&str, &str)] = &[("some-streams-fail", "{app=\"docs\"}")];

/// The labels of the stream to trace in a scenario.
pub fn stream_to_trace(scenario_name: &str) -> &'static str {
    let entry = FAILING_STREAMS.iter().find(|(name, _)| *name == scenario_name);
    entry.map_or(DEFAULT_STREAM, |(_, stream)| stream)
}

/// Whether a step is one of the scenario's main events. Client requests aren't, nor are commands that only
/// set how long a pod's next start or stop takes.
pub(crate) fn is_main_step(step: &TimedCommand) -> bool {
    match step.command {
        Command::Workload(_)
        | Command::Push { .. }
        | Command::Query { .. }
        | Command::Ready { .. }
        | Command::WalReplay { .. }
        | Command::Init { .. }
        | Command::FinalSleep { .. } => false,
        // At the start, this only gives the cluster a past.
        Command::Skip { .. } => step.at > GoDuration::ZERO,
        _ => true,
    }
}

/// The main events among `steps` with their times, in list order.
pub(crate) fn main_events(steps: &[TimedCommand]) -> impl Iterator<Item = (Instant, &Command)> {
    let events = steps.iter().filter(|step| is_main_step(step));
    events.map(|step| (step.instant(), &step.command))
}

/// Scenarios have round times. A command that is given while watching runs a nanosecond after the cursor.
pub fn is_by_user(command_at: Instant) -> bool {
    !command_at.nanos().is_multiple_of(1_000_000)
}

pub fn main_step_times(steps: &[TimedCommand]) -> impl Iterator<Item = Instant> {
    steps.iter().filter(|step| is_main_step(step)).map(TimedCommand::instant)
}

pub(crate) fn latest_main_step(simulation: &Simulation) -> Option<&TimedCommand> {
    let past =
        simulation.steps().iter().filter(|step| is_main_step(step) && step.instant() <= simulation.now());
    past.max_by_key(|step| step.at)
}

/// The default time at which the simulator opens a scenario: shortly before the first event, with the cluster
/// running. A scenario about startup opens at its start.
pub fn opening_time(scenario: &Scenario) -> Instant {
    let startup_end = Instant::START + STARTUP_PERIOD.0;
    let is_about_startup =
        scenario.expect.iter().any(|expectation| expectation.at.is_some_and(|at| at < STARTUP_PERIOD));
    match main_step_times(&scenario.steps).min() {
        _ if is_about_startup => Instant::START,
        Some(first_event_at) if first_event_at < startup_end => Instant::START,
        Some(first_event_at) => first_event_at.saturating_sub(LEAD_TIME),
        // The only commands are client requests, which begin once the cluster has started.
        None if scenario.steps.iter().any(|step| step.at >= STARTUP_PERIOD) => Instant::START + SETTLE_TIME,
        None => Instant::START,
    }
}

#[cfg(test)]
mod tests {
    use ringside_engine::sim::experiment::catalog;

    use super::*;
    use crate::run::health_history::HealthProbe;

    /// The expected opening time of each built-in scenario, in seconds.
    const OPENING_TIMES: &[(&str, u64)] = &[
        ("healthy-3", 60),
        ("six-ingesters", 60),
        ("healthy-30-3-zones", 60),
        ("one-heartbeat-100", 0),
        ("healthy-1000", 0),
        ("simple-scalable", 0),
        ("fast-join-first-pod", 0),
        ("fast-join-unresolvable-name", 0),
        ("fast-join-dns-prefix", 0),
        ("all-at-once-late-dns", 0),
        ("abort-if-join-fails", 0),
        ("no-pod-can-be-first", 0),
        ("wrong-join-list", 0),
        ("wrong-bind-address", 0),
        ("port-7946-blocked", 0),
        ("single-replica-rf3", 0),
        ("no-memberlist-service", 0),
        ("heartbeat-timeout-too-short", 0),
        ("mixed-heartbeat-timeouts", 25),
        ("same-instance-id", 25),
        ("sigkill-one-of-three", 55),
        ("two-of-three-killed", 25),
        ("second-ghost", 55),
        ("zone-outage", 55),
        ("some-streams-fail", 25),
        ("wal-replay-blackout", 25),
        ("cpu-starvation", 25),
        ("clock-ahead", 25),
        ("split-that-stays", 25),
        ("split-and-rejoin", 25),
        ("one-way-cut", 25),
        ("two-clusters-mix", 54),
        ("cluster-label", 54),
        ("graceful-shutdown", 55),
        ("final-sleep", 55),
        ("rolling-restart", 55),
        ("scale-3-to-6", 85),
        ("scale-6-to-3", 25),
        ("scale-down-leaves-entries", 25),
        ("three-zones-at-once", 25),
        ("leave-simple-scalable", 25),
        ("forget-a-living-ingester", 25),
        ("autoforget-does-nothing", 25),
        ("consul-outage", 55),
        ("memberlist-has-no-outage", 55),
        ("rollout-without-volumes", 25),
        ("forget-hides-lines", 25),
        ("flushed-not-findable", 25),
        ("follow-a-log-line", 0),
        ("full-disk", 15),
        ("object-store-outage", 15),
    ];

    #[test]
    fn every_scenario_opens_at_its_start_or_shortly_before_its_first_event() {
        let actual = catalog::all().map(|scenario| (scenario.name.clone(), opening_time(&scenario)));
        let expected = OPENING_TIMES
            .iter()
            .map(|(name, at)| ((*name).to_owned(), Instant::START + GoDuration::secs(*at).0));
        assert_eq!(actual.into_iter().collect::<Vec<_>>(), expected.into_iter().collect::<Vec<_>>());
    }

    #[test]
    fn the_cluster_is_healthy_at_any_opening_time_after_the_start() {
        for scenario in catalog::all().filter(|scenario| opening_time(scenario) > Instant::START) {
            let mut simulation = scenario.start().unwrap();
            simulation.run_until(opening_time(&scenario));
            let health = HealthProbe::default().measure(&simulation);
            assert!(health.all_requests_work() && health.missing == 0, "{}: {health:?}", scenario.name);
        }
    }
}
