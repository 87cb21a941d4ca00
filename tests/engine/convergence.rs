//! Small simulated clusters converge like those of the real library. `ringside convergence` compares all
//! sizes.

use ringside::dskit::memberlist::Config;
use ringside::sim::experiment::convergence::{self, Comparison, Metric, Reference};

const SAMPLES: &str = include_str!("../fixtures/vectors/convergence_virtual.json");

fn compare(config: &Config, trials: u32) -> Vec<(usize, Metric, Comparison)> {
    let reference = Reference::parse(SAMPLES).unwrap();
    let mut rows = Vec::new();
    for case in reference.cases.iter().filter(|case| case.nodes <= 20) {
        let samples = convergence::run(config, case.nodes, 1, 0..trials);
        rows.extend(
            Metric::ALL.map(|metric| {
                (case.nodes, metric, Comparison::new(samples.get(metric), case.samples(metric)))
            }),
        );
    }
    rows
}

#[test]
fn small_clusters_converge_like_real_ones() {
    let rows = compare(&Config::dskit(), 200);
    assert_eq!(rows.len(), 4 * 5);
    let mismatches: Vec<_> = rows.iter().filter(|(.., comparison)| !comparison.agrees()).collect();
    assert!(mismatches.is_empty(), "{mismatches:#?}");
}

#[test]
fn clusters_that_begin_settled_converge_like_real_ones() {
    let reference = Reference::parse(SAMPLES).unwrap();
    let case = reference.cases.iter().max_by_key(|case| case.nodes).unwrap();
    let samples = convergence::run_settled(&Config::dskit(), case.nodes, 1, 0..100);
    for metric in Metric::ALL {
        let comparison = Comparison::new(samples.get(metric), case.samples(metric));
        assert!(comparison.agrees(), "{} nodes, {metric:?}: {comparison:#?}", case.nodes);
    }
}

#[test]
fn the_comparison_detects_a_protocol_that_gossips_less() {
    let config = Config { gossip_nodes: 2, ..Config::dskit() };
    let differs = |nodes| {
        compare(&config, 200).iter().any(|(size, metric, comparison)| {
            *size == nodes && *metric == Metric::MessageToAll && !comparison.agrees()
        })
    };
    assert!(differs(10) && differs(20));
}

#[test]
fn a_trial_depends_on_its_seed_and_number_alone() {
    let run = |seed, trials| convergence::run(&Config::dskit(), 5, seed, trials);
    let mut halves = run(1, 0..3);
    halves.append(run(1, 3..6));
    assert_eq!(halves, run(1, 0..6));
    assert_ne!(halves, run(2, 0..6));
}
