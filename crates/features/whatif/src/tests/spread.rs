//! What if, the essay on gossip and Simulate agree on how long an update takes until all have heard it.

use std::time::Duration;

use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::experiment::convergence::ConvergenceMetric;
use ringside_essays::explainer::ideas::draw_simulated;
use ringside_simulator::view::ring_view::next_heartbeat;

use super::query_with;
use crate::Estimate;
use crate::questions::timing::measure_gossip_spread;

fn essay_seconds(pod_count: usize) -> String {
    draw_simulated(&format!("idea=wave&pods={pod_count}"), 720.0).unwrap().explanation.answer
}

#[test]
fn the_essay_shows_the_time_that_what_if_answers() {
    let query = query_with("size", &[]);
    let time = |run| measure_gossip_spread(100, query.seed, run)[ConvergenceMetric::MessageToAll as usize];
    assert_eq!(format!("{:.1}", Estimate::median((0..query.runs).map(time)).value), essay_seconds(100));
}

#[test]
fn a_followed_heartbeat_typically_takes_as_long_as_in_the_essay() {
    let mut simulation = catalog::find("one-heartbeat-100").unwrap().start().unwrap();
    let follow = |pod: usize| {
        simulation.world.followed = next_heartbeat(&simulation.pods[pod]);
        simulation.world.news.clear();
        simulation.run_until(simulation.now() + Duration::from_secs(7));
        let last = simulation.world.news.iter().rfind(|delivery| delivery.to as usize != pod).unwrap();
        last.heard.since(simulation.world.followed.as_ref().unwrap().sent.unwrap()).as_secs_f64()
    };
    let median = Estimate::median((0..15).map(follow)).value;
    assert!((median - essay_seconds(100).parse::<f64>().unwrap()).abs() < 0.1, "{median}");
}

#[test]
fn the_scenarios_quote_the_time_of_the_essay() {
    for (name, pod_count) in [("one-heartbeat-100", 100), ("healthy-1000", 1_000)] {
        let about = catalog::find(name).unwrap().about;
        assert!(about.contains(&format!("{} s after it was sent", essay_seconds(pod_count))), "{about}");
    }
}
