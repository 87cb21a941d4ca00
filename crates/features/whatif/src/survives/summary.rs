//! The table's headline for the commands that get files, but show no table: `check` and `config`.

use ringside_cluster::facts::{ChunkStore, ClusterFacts};

use ringside_config::manifests::description::exceeds_limits;
use ringside_config::setup::read_layers;
use ringside_config::upgrade_loss::UpgradeLoss;
use serde::{Deserialize, Serialize};

use super::SURVIVES;
use super::table::QueryTable;
use crate::WhatIfQuery;
use crate::cluster::reading::{ClusterReading, read_manifests_of};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Summary {
    pub headline: String,
    pub detail: String,
    /// What the table asks first.
    pub question: Option<String>,
    /// Whether some event loses lines.
    pub loses_lines: bool,
    /// Only for manifests, whose volumes the rules for configurations don't see.
    pub upgrade_loss: Option<UpgradeLoss>,
    /// The table, relative to the site.
    pub link: String,
    /// Its cluster, in the written form.
    pub cluster: String,
}

/// An excerpt doesn't say where the logs are.
fn knows_its_storage(facts: &ClusterFacts) -> bool {
    let chunks = facts.durability.chunks();
    let are_on_a_disk =
        !chunks.candidates().is_empty() && !chunks.candidates().contains(&ChunkStore::ObjectStore);
    !facts.files.charts.is_empty() || chunks.as_read().is_some() || are_on_a_disk
}

impl Summary {
    /// Takes the names and texts of one installation. `None` unless they show where the logs are.
    pub fn of_files(files: &[(&str, &str)]) -> Option<Self> {
        if exceeds_limits(files) {
            return None;
        }

        let of_manifests = read_manifests_of(files);
        let upgrade_loss = of_manifests.as_ref().and_then(UpgradeLoss::of_manifests);
        let facts = of_manifests.or_else(|| read_layers(files).ok().filter(knows_its_storage))?;
        let mut query = WhatIfQuery::new(SURVIVES.name).ok()?;
        ClusterReading::of_facts(facts).ok()?.apply(&mut query, &[]).ok()?;

        let mut table = QueryTable::new(&query);
        while !table.is_complete() && !table.is_broken() {
            table.add_row().ok()?;
        }
        let [headline, detail] = table.verdict();
        Some(Self {
            headline,
            detail,
            question: table.open_question().map(|question| question.text),
            loses_lines: table.rows.iter().flatten().flatten().any(|outcome| outcome.loses_lines()),
            upgrade_loss,
            link: format!("whatif/survives.html?{}", query.to_query_string()),
            cluster: query.cluster.into(),
        })
    }
}
