//! No way of keeping or passing on a run may drop what only version 2 has.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::experiment::swarm::changes::generate_run;
use ringside_engine::sim::lines::LineAccount;
use ringside_engine::sim::{Command, Scenario};
use serde_json::json;

use super::go_to;
use crate::Simulator;
use crate::share::RunLink;
use crate::share::stored::StoredRun;

fn random_runs() -> impl Iterator<Item = Scenario> {
    ringside_testing::sweep::seeds(8, 40).map(|seed| {
        let mut spec = generate_run(seed);
        let expectation = json!({"that": {"streams": {"state": "lost", "min_percent": 0, "max_percent": 5}}});
        spec.expect.push(serde_json::from_value(expectation).unwrap());
        spec
    })
}

#[test]
fn links_files_and_stored_runs_keep_a_random_run_whole() {
    for spec in random_runs() {
        let link = RunLink::new(spec);
        let query = link.to_query_string().unwrap();
        assert_eq!(RunLink::from_query_string(&query), Ok(Some(link.clone())));
        for file in [link.to_file(), link.scenario.to_json()] {
            assert!(file.starts_with("{\n  \"ringside\": 2,"));
            assert_eq!(RunLink::from_file(&file), Ok(link.clone()));
        }
        let stored = StoredRun {
            permalink: link,
            is_playing: false,
            is_guided: false,
            link: query,
            history: String::new(),
        };
        assert_eq!(StoredRun::from_text(&stored.to_text().unwrap()), Some(stored));
    }
}

#[test]
fn branches_comparisons_and_undo_keep_a_random_run_whole() {
    let at = |seconds| Instant::START + Duration::from_secs(seconds);
    for spec in random_runs() {
        let mut simulator = Simulator::new(spec.clone()).unwrap();
        go_to(&mut simulator, at(30));
        simulator.fork();
        simulator.delete_branch(0);
        simulator.undo();
        simulator.compare_with(spec.clone()).unwrap();
        go_to(&mut simulator, at(20));
        let pod = simulator.simulation().pods[0].name.to_string();
        simulator.apply_commands(vec![Command::LoseDisk { pod }]).unwrap();
        assert_eq!(simulator.current().steps().split_last().unwrap().1, spec.steps);
        simulator.open(catalog::find("healthy-3").unwrap()).unwrap();
        simulator.undo();
        simulator.undo();
        assert_eq!(simulator.branches().len(), 3);
        simulator.branches().iter().for_each(|branch| assert_eq!(branch.scenario(), spec));

        go_to(&mut simulator, at(90));
        go_to(&mut simulator, at(70));
        let mut straight = spec.start().unwrap();
        straight.run_until(at(70));
        assert_eq!(simulator.simulation().fingerprint(), straight.fingerprint());
        assert_eq!(LineAccount::new(simulator.simulation()).shares(), LineAccount::new(&straight).shares());
    }
}

#[test]
fn anonymizing_also_renames_the_pods_and_zones_of_new_commands() {
    let spec = json!({"name": "t", "until": "1m", "options": {"groups": [{"name": "secret"}]}, "steps": [
        {"at": "1s", "do": {"configure": {"pod": "secret-1", "set": {"zone": "secret-west"}}}},
        {"at": "2s", "do": {"lose_disk": {"pod": "zone:secret-west"}}}]});
    let link = RunLink::new(Scenario::from_value(&spec).unwrap()).anonymized().unwrap();
    assert!(!link.to_file().contains("secret"));
    assert_eq!(link.scenario.steps.len(), 2);
    link.scenario.start().unwrap();
}
