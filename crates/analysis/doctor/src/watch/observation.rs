//! The input from which a cluster is drawn.

use std::time::Duration;

use ringside_cluster::follow::FollowedCluster;
use ringside_cluster::watch::Source;
use ringside_engine::base::time::WallTime;

use crate::case::assessment::Assessment;
use crate::rings::facts::background::PodCensus;

/// All that is known of a cluster at one time.
#[derive(Clone, Copy)]
pub struct Observation<'a> {
    pub sources: &'a [&'a Source],
    pub at: WallTime,
    /// How often the sources are asked.
    pub interval: Duration,
    /// `None` if nothing recent is left to assess.
    pub assessment: Option<&'a Assessment>,
    /// `None` for the past, of which only the pods' rings are kept.
    pub followed: Option<&'a FollowedCluster>,
    /// It has the IDs from the processes' configurations.
    pub census: &'a PodCensus,
}
