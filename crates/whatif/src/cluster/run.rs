//! The run that Simulate has for a cluster, for a page that opens it without What if.

use ringside_change::release::to_run;
use ringside_cluster::facts::ClusterFacts;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::internal::RunSpec;
use ringside_engine::sim::OptionsError;

use super::open::describe_setting;
use super::settings::list_unknown;

#[derive(Debug, Clone, PartialEq)]
pub struct DescribedRun {
    pub spec: RunSpec,
    /// What it takes for each unknown setting, such as `no volumes`.
    pub assumptions: Vec<String>,
}

#[derive(Debug, thiserror::Error)]
pub enum RunError {
    #[error("its number of ingesters, zones or copies is out of range")]
    Size,
    #[error(transparent)]
    Options(#[from] OptionsError),
}

impl DescribedRun {
    /// `cluster` comes from `assume_worst`, or from a link.
    pub fn of(cluster: &ClusterFacts) -> Result<Self, RunError> {
        let shape = ClusterShape::settle(cluster);
        if !shape.is_valid() {
            return Err(RunError::Size);
        }
        let spec = to_run(shape);
        spec.options.check()?;

        let describe = |(name, _)| Some(describe_setting(name, &cluster.get(name).assumed()?));
        Ok(Self { spec, assumptions: list_unknown(cluster).into_iter().filter_map(describe).collect() })
    }
}
