//! Checks that small simulated clusters converge as fast as clusters that run the real Go library.
//! `cargo dev convergence` compares all cluster sizes.

use ringside_engine::dskit::memberlist::Config;
use ringside_engine::sim::experiment::convergence::{self, ConvergenceMetric, KsComparison, ReferenceData};

const REFERENCE_JSON: &str = include_str!("../../../../../tests/fixtures/vectors/convergence_virtual.json");

/// Compares simulated with reference samples, for every metric and every cluster size up to 20 nodes.
fn compare_with_reference(
    config: &Config,
    trial_count: u32,
) -> Vec<(usize, ConvergenceMetric, KsComparison)> {
    let reference = ReferenceData::parse(REFERENCE_JSON).unwrap();
    let mut rows = Vec::new();
    for case in reference.cases.iter().filter(|case| case.nodes <= 20) {
        let samples = convergence::run(config, case.nodes, 1, 0..trial_count);
        rows.extend(ConvergenceMetric::ALL.map(|metric| {
            (case.nodes, metric, KsComparison::new(samples.get(metric), case.samples(metric)))
        }));
    }
    rows
}

#[test]
fn small_clusters_converge_like_real_ones() {
    let rows = compare_with_reference(&Config::dskit(), 200);
    assert_eq!(rows.len(), 4 * 5);
    let mismatches: Vec<_> =
        rows.iter().filter(|(.., comparison)| !comparison.distributions_agree()).collect();
    assert!(mismatches.is_empty(), "{mismatches:#?}");
}

#[test]
fn clusters_that_start_settled_converge_like_real_ones() {
    let reference = ReferenceData::parse(REFERENCE_JSON).unwrap();
    let case = reference.cases.iter().max_by_key(|case| case.nodes).unwrap();
    let samples = convergence::run_settled(&Config::dskit(), case.nodes, 1, 0..100);
    for metric in ConvergenceMetric::ALL {
        let comparison = KsComparison::new(samples.get(metric), case.samples(metric));
        assert!(comparison.distributions_agree(), "{} nodes, {metric:?}: {comparison:#?}", case.nodes);
    }
}

#[test]
fn the_comparison_detects_a_protocol_that_gossips_less() {
    let config = Config { gossip_nodes: 2, ..Config::dskit() };
    let differs_at_size = |node_count| {
        compare_with_reference(&config, 200).iter().any(|(size, metric, comparison)| {
            *size == node_count
                && *metric == ConvergenceMetric::MessageToAll
                && !comparison.distributions_agree()
        })
    };
    assert!(differs_at_size(10) && differs_at_size(20));
}

#[test]
fn a_trial_depends_only_on_its_seed_and_index() {
    let run = |seed, trials| convergence::run(&Config::dskit(), 5, seed, trials);
    let mut halves = run(1, 0..3);
    halves.append(run(1, 3..6));
    assert_eq!(halves, run(1, 0..6));
    assert_ne!(halves, run(2, 0..6));
}
