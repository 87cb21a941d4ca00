//! The table's headline for the places that get values, but show no table: the home page, My cluster and `check`.

use ringside_cluster::facts::{ClusterFacts, InstallMethod};
use ringside_config::setup::read_layers;
use ringside_config::upgrade_loss::UpgradeLoss;
use serde::{Deserialize, Serialize};

use super::SURVIVES;
use super::table::Table;
use crate::WhatIfQuery;
use crate::cluster::reading::{ClusterReading, read_as_setup, read_manifests_of};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Summary {
    pub headline: String,
    pub detail: String,
    /// Whether some event loses lines.
    pub loses_lines: bool,
    /// Only for manifests, whose volumes the rules for configurations don't see.
    pub upgrade_loss: Option<UpgradeLoss>,
    /// The table, relative to the site.
    pub link: String,
    /// Its cluster, in the written form.
    pub cluster: String,
}

/// A configuration alone only says something about its disks if it keeps all logs in /tmp.
fn knows_its_disks(facts: &ClusterFacts) -> bool {
    let is_in_tmp = facts.files.chunk_folder.as_ref().is_some_and(|folder| folder.starts_with("/tmp/"));
    let is_alone = facts.ingesters.known() == Some(1);
    match facts.platform.as_read() {
        Some(InstallMethod::Compose) => is_alone && facts.durability.chunks().as_read().is_some(),
        Some(InstallMethod::Process) => is_alone && is_in_tmp,
        _ => !facts.files.charts.is_empty(),
    }
}

impl Summary {
    /// Takes names and texts, which needn't be layers of one release. `None` unless they show where the logs are.
    pub fn of_files(files: &[(&str, &str)]) -> Option<Self> {
        // Only as layers do the files show that a script or an unknown tool changes the values.
        let with_unread = || read_layers(files).ok().filter(|facts| !facts.unread.is_empty());
        let of_manifests = read_manifests_of(files);
        let upgrade_loss = of_manifests.as_ref().and_then(UpgradeLoss::of_manifests);
        let facts = of_manifests
            .or_else(|| with_unread().or_else(|| read_as_setup(files)).filter(knows_its_disks))?;
        let mut query = WhatIfQuery::new(SURVIVES.name).ok()?;
        ClusterReading::of_facts(facts).ok()?.apply(&mut query, &[]).ok()?;

        let mut table = Table::new(&query);
        while !table.is_complete() && !table.is_broken() {
            table.add_row().ok()?;
        }
        let [headline, detail] = table.verdict();
        Some(Self {
            headline,
            detail,
            loses_lines: table.rows.iter().flatten().flatten().any(|outcome| outcome.loses_lines()),
            upgrade_loss,
            link: format!("whatif/survives.html?{}", query.to_query_string()),
            cluster: query.cluster.into(),
        })
    }
}
