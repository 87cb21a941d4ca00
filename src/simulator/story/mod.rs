//! A scenario as a story: what happens in it, and at which moment it is opened.

pub(super) mod ingester_names;
pub(super) mod phrases;

use std::time::Duration;

use crate::base::time::Instant;
use crate::sim::{Command, Scenario, Span, TimedCommand};

/// What is expected or done before this is about the start of the pods.
const STARTING: Span = Span::secs(20);
/// A cluster in which nothing happens is opened when it has run for so long.
const SETTLED: Duration = Duration::from_secs(60);
/// How long a reader sees the cluster before something happens to it.
const BEFORE: Duration = Duration::from_secs(5);

/// The stream that is drawn if no other is asked for. Its place in the hash space is on the right, where there is room for its
/// labels.
pub const STREAM: &str = "{app=\"blog\"}";
/// Scenarios that are about streams whose pushes fail, each with one of them.
const STREAMS: &[(&str, &str)] = &[("some-streams-fail", "{app=\"docs\"}")];

/// The stream that a scenario is told with.
pub fn stream_of(scenario: &str) -> &'static str {
    let own = STREAMS.iter().find(|(name, _)| *name == scenario);
    own.map_or(STREAM, |(_, stream)| stream)
}

/// Whether a command is an event of the story. What clients do all the time is not, nor what only matters at a pod's next
/// start.
pub fn is_event(command: &Command) -> bool {
    !matches!(
        command,
        Command::Workload(_)
            | Command::Push { .. }
            | Command::Query { .. }
            | Command::Ready { .. }
            | Command::WalReplay { .. }
            | Command::Init { .. }
            | Command::FinalSleep { .. }
    )
}

/// All events, in the order in which they were given.
pub fn events(steps: &[TimedCommand]) -> impl Iterator<Item = (Instant, &Command)> {
    let events = steps.iter().filter(|step| is_event(&step.command));
    events.map(|step| (Instant::START + step.at.0, &step.command))
}

/// Where the simulator opens a scenario if no instant is named: shortly before the first event, with the cluster running.
/// A story about the start begins there.
pub fn opens_at(scenario: &Scenario) -> Instant {
    let starting = Instant::START + STARTING.0;
    let is_about_start = scenario.expect.iter().any(|expected| expected.at.is_some_and(|at| at < STARTING));
    match events(&scenario.steps).map(|(at, _)| at).min() {
        _ if is_about_start => Instant::START,
        Some(first) if first < starting => Instant::START,
        Some(first) => first.before(BEFORE),
        // Clients come when a cluster has started.
        None if scenario.steps.iter().any(|step| step.at >= STARTING) => Instant::START + SETTLED,
        None => Instant::START,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::figure::{Figure, Opening};
    use crate::loki::service::Service;
    use crate::sim::Simulation;
    use crate::sim::experiment::catalog;
    use crate::simulator::run::health_history::Watch;

    /// In seconds, for all built-in scenarios.
    const OPENS: &[(&str, u64)] = &[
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
        ("forget-a-living-ingester", 25),
        ("autoforget-does-nothing", 25),
        ("consul-outage", 55),
        ("memberlist-has-no-outage", 55),
    ];

    #[test]
    fn every_scenario_opens_at_its_start_or_shortly_before_its_first_event() {
        let opens = catalog::all().map(|scenario| (scenario.name.clone(), opens_at(&scenario)));
        let expected =
            OPENS.iter().map(|(name, at)| ((*name).to_owned(), Instant::START + Span::secs(*at).0));
        assert_eq!(Vec::from_iter(opens), Vec::from_iter(expected));
    }

    #[test]
    fn a_cluster_that_is_opened_running_serves_its_clients() {
        for scenario in catalog::all().filter(|scenario| opens_at(scenario) > Instant::START) {
            let mut simulation = Simulation::of(&scenario).unwrap();
            simulation.run_until(opens_at(&scenario));
            let condition = Watch::default().look(&simulation);
            assert!(condition.is_served() && condition.missing == 0, "{}: {condition:?}", scenario.name);
        }
    }

    #[test]
    fn a_scenario_about_streams_that_fail_shows_one_of_them() {
        for (name, stream) in STREAMS {
            let opening = Opening::read(|wanted| match wanted {
                "scenario" => Some((*name).to_owned()),
                "t" => Some("1m".to_owned()),
                _ => None,
            });
            let mut figure = Figure::new(opening.unwrap()).unwrap();
            figure.finish();
            assert!(figure.services().all(|side| side.push.service == Service::Fails), "{name}: {stream}");
        }
    }
}
