//! A page stays responsive because it simulates a limited amount of work at a time.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::{MAX_WORK_PER_EVENT, Scenario};

#[test]
fn advance_is_limited_by_work_not_by_event_count() {
    let json = r#"{"name": "x", "until": "1m", "options": {"workload": {"pushes_per_second": 10,
        "streams_per_push": 1000, "lines_per_stream": 3, "shards": 3}}}"#;
    let mut simulation = Scenario::parse(json).unwrap().start().unwrap();
    simulation.run_until(Instant::START + Duration::from_secs(30));
    let budget = 2_000;
    for _ in 0..200 {
        let (events_before, work_before) = (simulation.event_count(), simulation.total_work());
        simulation.advance(Instant::NEVER, budget);
        let (event_count, work) =
            (simulation.event_count() - events_before, simulation.total_work() - work_before);
        assert!(
            u128::from(work) < u128::from(budget) + MAX_WORK_PER_EVENT,
            "{work} for {event_count} events"
        );
    }
}
