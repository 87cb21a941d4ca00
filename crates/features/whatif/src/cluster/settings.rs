//! Writes a cluster as the settings of a question.

use ringside_cluster::facts::ClusterFacts;
use ringside_engine::base::collect::CollectTree;

use super::Settings;

/// The written form, with the values that must replace those of a page's example.
pub fn to_settings(cluster: &ClusterFacts) -> Settings {
    let replacing =
        [("storage", "unknown"), ("chart", "unknown"), ("platform", "helm"), ("zone_percent", "33")];
    let replacing = replacing.into_iter().map(|(name, value)| (name, value.to_owned()));
    replacing.chain(cluster.write()).map(|(name, value)| (name.to_owned(), value)).collect_tree()
}
