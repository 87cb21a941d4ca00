//! What will happen without a further command, from a copy of the run that is ahead of the cursor.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Scenario, Simulation};

use super::events::{Event, list_events};
use crate::run::branch::{Branch, WORK_SLICE};
use crate::run::record::RunRecord;

/// How far the copy runs ahead of the cursor, and for how long a cluster may still react to an event.
const HORIZON: Duration = Duration::from_secs(120);
/// With more pods, the answer would come later than the events.
const MAX_PODS: usize = 64;
/// Copying can't be spread over several frames. This much takes 4 ms at most.
const MAX_COPY_BYTES: u64 = 2 << 20;

/// The events of a run, past and future.
#[derive(Debug, Default)]
pub struct Forecast {
    /// A scenario determines its run, so the forecast holds for as long as this is the same.
    scenario: Option<Scenario>,
    ahead: Option<(Simulation, RunRecord)>,
    events: Vec<Event>,
    /// How many changes the record had when `events` were listed, and how many of its pods' were past.
    change_count: Option<(usize, usize)>,
}

impl Forecast {
    /// Oldest first, as of the last `update_events`.
    pub fn events(&self) -> &[Event] {
        &self.events
    }

    /// Starts over if `run` has other commands or settings than before.
    pub fn follow(&mut self, run: &Branch) {
        let scenario = Some(run.scenario());
        if self.scenario != scenario {
            *self = Self { scenario, ..Self::default() };
            self.update_events(run);
        }
    }

    /// Lists the events again if more are known or past, and returns whether it did.
    pub fn update_events(&mut self, run: &Branch) -> bool {
        let record = self.furthest_record(run);
        let level_count: usize = record.service_levels().iter().map(Vec::len).sum();
        let past_count = record.pod_events.iter().filter(|event| event.began_at() <= run.now()).count();
        let change_count =
            Some((record.pod_events.len() + level_count + record.lines.change_count(), past_count));
        let has_changed = change_count != self.change_count;
        if has_changed {
            (self.events, self.change_count) = (list_events(record, run.simulation()), change_count);
        }
        has_changed
    }

    /// Runs the copy while `has_budget` returns true. Returns whether there was anything to do. `run` doesn't
    /// change.
    pub fn look_ahead(&mut self, run: &mut Branch, mut has_budget: impl FnMut() -> bool) -> bool {
        self.ahead.take_if(|(simulation, _)| simulation.now() < run.now());
        let horizon = run.now() + HORIZON;
        let last_event = self.events.iter().rfind(|event| event.at <= horizon);
        let until = horizon.min(last_event.map_or(Instant::START, |event| event.last_at) + HORIZON);
        let start = self.ahead.as_ref().map_or(run.simulation(), |(simulation, _)| simulation);
        if until <= self.furthest_record(run).history.explored
            || start.pods.len() > MAX_PODS
            || self.ahead.is_none() && start.estimated_bytes() > MAX_COPY_BYTES
        {
            return false;
        }
        while has_budget() {
            let Some((simulation, record)) = &mut self.ahead else {
                self.ahead = Some(copy_without_log(run));
                continue;
            };
            if simulation.now() >= until {
                break;
            }
            // The run takes its samples at the same instants, and so finds the same events there.
            simulation.advance(record.next_sample_at(simulation).min(until), WORK_SLICE / 4);
            record.read_journal(simulation);
            record.sample_if_due(simulation);
        }
        true
    }

    /// After going back in time, the run's own record may know more of the future than the copy's.
    fn furthest_record<'a>(&'a self, run: &'a Branch) -> &'a RunRecord {
        let ahead = self.ahead.as_ref().map(|(_, record)| record);
        ahead.filter(|record| record.history.explored > run.record().history.explored).unwrap_or(run.record())
    }
}

/// The log can be larger than all the rest, and no event depends on it.
fn copy_without_log(run: &mut Branch) -> (Simulation, RunRecord) {
    let log = std::mem::take(&mut run.record_mut().log);
    let copy = (run.simulation().clone(), run.record().clone());
    run.record_mut().log = log;
    copy
}

#[cfg(test)]
mod tests {
    use ringside_engine::sim::Command;
    use ringside_engine::sim::experiment::catalog;
    use ringside_testing::sweep;

    use super::*;
    use crate::Simulator;
    use crate::narration::event_text::events_around;
    use crate::story::opening_time;
    use crate::tests::{finish_pending_work, go_to};

    fn open_at(name: &str, second: u64) -> Simulator {
        let mut simulator = Simulator::new(catalog::find(name).unwrap()).unwrap();
        go_to(&mut simulator, Instant::START + Duration::from_secs(second));
        simulator
    }

    /// Looks ahead as the page does, with little time in each frame. Returns the number of frames.
    fn finish(forecast: &mut Forecast, simulator: &mut Simulator) -> usize {
        forecast.follow(simulator.current());
        let frames = (0..).take_while(|_| {
            forecast.update_events(simulator.current());
            let mut slices = 0..20;
            forecast.look_ahead(simulator.current_mut(), || slices.next().is_some())
        });
        frames.count()
    }

    fn lines(forecast: &Forecast, simulator: &Simulator) -> Vec<String> {
        let events = &forecast.events()[events_around(forecast.events(), simulator.now())];
        let describe =
            |(index, event): (usize, &Event)| event.describe(events[..index].last(), simulator.simulation());
        events.iter().enumerate().map(describe).collect()
    }

    fn assert_forecast_comes_true(forecast: &Forecast, simulator: &mut Simulator) {
        let Some((ahead, record)) = &forecast.ahead else { return };
        go_to(simulator, ahead.now());
        let name = simulator.current().scenario().name;
        let changes = |events: &[Event]| -> Vec<_> {
            events.iter().map(|event| (event.at, event.kind.clone())).collect()
        };
        let happened = list_events(simulator.current().record(), simulator.simulation());
        assert_eq!(changes(&happened), changes(&list_events(record, ahead)), "{name}");
        assert_eq!(simulator.simulation().fingerprint(), ahead.fingerprint(), "{name}");
    }

    #[test]
    fn predicted_events_happen_at_the_predicted_times_in_every_scenario() {
        for scenario in sweep::one_in(4, catalog::all()) {
            let (mut forecast, at) = (Forecast::default(), opening_time(&scenario));
            let mut simulator = Simulator::new(scenario).unwrap();
            if simulator.simulation().pods.len() > MAX_PODS {
                assert_eq!(finish(&mut forecast, &mut simulator), 0);
                continue;
            }
            go_to(&mut simulator, at);
            let fingerprint = simulator.simulation().fingerprint();
            assert!(finish(&mut forecast, &mut simulator) > 0, "{}", simulator.current().scenario().name);
            assert_eq!((simulator.now(), simulator.simulation().fingerprint()), (at, fingerprint));
            assert_forecast_comes_true(&forecast, &mut simulator);
        }
    }

    #[test]
    fn after_a_kill_the_forecast_says_when_gossip_and_the_ring_will_notice() {
        let (mut forecast, mut simulator) = (Forecast::default(), open_at("six-ingesters", 60));
        finish(&mut forecast, &mut simulator);
        simulator.apply_commands(vec![Command::Kill { pod: "ingester-4".into(), dark: false }]).unwrap();
        finish_pending_work(&mut simulator);
        finish(&mut forecast, &mut simulator);
        assert_eq!(
            lines(&forecast, &simulator),
            [
                "All 6 ingesters are ready",
                "You kill ingester-4",
                "Gossip will suspect it",
                "Gossip will declare it dead",
                "The ring will show it as UNHEALTHY"
            ]
        );
        assert_forecast_comes_true(&forecast, &mut simulator);
        assert_eq!(lines(&forecast, &simulator)[2], "No answer to pings: it is suspected");
    }

    #[test]
    fn the_first_fault_is_still_listed_after_the_second() {
        let mut forecast = Forecast::default();
        let simulator = open_at("second-ghost", 270);
        forecast.follow(simulator.current());
        let lines = lines(&forecast, &simulator);
        assert!(lines.iter().any(|line| line == "ingester-4 is killed"), "{lines:#?}");
    }

    #[test]
    fn nothing_is_simulated_again_after_going_back_or_in_a_quiet_cluster() {
        let (mut forecast, mut simulator) = (Forecast::default(), open_at("sigkill-one-of-three", 55));
        finish(&mut forecast, &mut simulator);
        go_to(&mut simulator, Instant::START);
        assert_eq!(finish(&mut forecast, &mut simulator), 0);
        assert_eq!(finish(&mut forecast, &mut open_at("healthy-3", 180)), 0);
    }
}
