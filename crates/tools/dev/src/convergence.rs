//! The `convergence` command: compares the convergence times of simulated clusters with samples from real
//! ones.

use std::convert::Infallible;
use std::error::Error;
use std::fmt::Write as _;
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use ringside_cli::parallel;
use ringside_engine::dskit::memberlist::Config;
use ringside_engine::sim::experiment::convergence::{
    self, ConvergenceMetric, KsComparison, ReferenceData, Samples,
};

use crate::Report;

/// Measure how fast simulated clusters converge, and compare with real ones.
#[derive(Args)]
pub(crate) struct ConvergenceCommand {
    /// Samples of real clusters to compare with
    #[arg(long, value_name = "SAMPLES.json")]
    against: PathBuf,
    /// Clusters to run per size; each has one message to spread and one node that dies
    #[arg(long, value_name = "N", default_value_t = 1000, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    trials: u32,
    /// Seed for the random clusters
    #[arg(long, value_name = "N", default_value_t = 1)]
    seed: u64,
}

/// The number of trials that one thread takes at a time.
const TRIALS_PER_CHUNK: u32 = 10;

impl ConvergenceCommand {
    pub(crate) fn run(&self) -> Result<Report, Box<dyn Error>> {
        let reference = ReferenceData::parse(&crate::read(&self.against)?)?;

        let mut text = format!(
            "{:>5}  {:<24}{:>42}   {:>42}   {:>6}  {:>6}\n",
            "nodes", "metric", "ours: p50, p95, max", "theirs", "KS", "limit"
        );
        let mut mismatch_count = 0;
        for case in &reference.cases {
            let samples = self.run_trials(case.nodes);
            for metric in ConvergenceMetric::ALL {
                let comparison = KsComparison::new(samples.get(metric), case.samples(metric));
                mismatch_count += usize::from(!comparison.distributions_agree());
                write_row(&mut text, case.nodes, metric, &comparison);
            }
        }
        let comparison_count = reference.cases.len() * ConvergenceMetric::ALL.len();
        let _ = match mismatch_count {
            0 => writeln!(text, "all {comparison_count} distributions agree ({} trials each)", self.trials),
            _ => writeln!(
                text,
                "{mismatch_count} of {comparison_count} distributions differ ({} trials each)",
                self.trials
            ),
        };
        Ok(Report { text, has_passed: mismatch_count == 0 })
    }

    /// Runs the trials for one cluster size on all CPUs. The order of the samples does not depend on the
    /// number of threads.
    fn run_trials(&self, node_count: usize) -> Samples {
        let config = Config::dskit();
        let Ok(chunks) = parallel::try_map(self.trials.div_ceil(TRIALS_PER_CHUNK) as usize, None, |chunk| {
            let start = chunk as u32 * TRIALS_PER_CHUNK;
            let trials = start..self.trials.min(start + TRIALS_PER_CHUNK);
            Ok::<_, Infallible>(convergence::run(&config, node_count, self.seed, trials))
        });
        let mut samples = Samples::default();
        chunks.into_iter().for_each(|chunk| samples.append(chunk));
        samples
    }
}

fn write_row(text: &mut String, nodes: usize, metric: ConvergenceMetric, comparison: &KsComparison) {
    let KsComparison { ours, theirs, distance, limit } = comparison;
    let format_percentiles = |percentiles: &convergence::Percentiles| {
        [percentiles.p50, percentiles.p95, percentiles.max]
            .map(|time| format!("{:>14}", format_seconds(time)))
            .concat()
    };
    let verdict = if comparison.distributions_agree() { "ok" } else { "MISS" };
    let _ = writeln!(
        text,
        "{nodes:>5}  {:<24}{}   {}   {distance:>6.4}  {limit:>6.4}  {verdict}",
        metric.name(),
        format_percentiles(ours),
        format_percentiles(theirs),
    );
}

fn format_seconds(time: Duration) -> String {
    format!("{}.{:03}s", time.as_secs(), time.subsec_millis())
}
