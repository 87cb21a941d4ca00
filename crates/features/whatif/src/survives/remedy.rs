//! The changes that help, each with the way to its steps.

use std::ops::Deref;
use std::sync::Arc;

use ringside_cluster::facts::Outline;
use ringside_config::outline::read_outline;
use ringside_engine::base::query;
use ringside_engine::sim::SimulationError;
use ringside_survival::remedy::{Improvement, Remedy, Wanted};

use super::table::QueryTable;
use crate::WhatIfQuery;
use crate::compare::{comparison_query, describe_obstacle};

pub(crate) struct Recommendation {
    improvement: Improvement,
    /// The query string with which Compare shows the steps.
    pub(super) comparison: String,
    /// The same for the command line, after the flags that describe the cluster.
    pub(super) flags: String,
    pub(super) outline: Option<Arc<Outline>>,
    /// Why there are no steps. Text between backticks is code.
    pub(super) obstacle: Option<String>,
}

impl Recommendation {
    fn new(improvement: Improvement, query: &WhatIfQuery) -> Self {
        let settings = improvement.remedy.settings(improvement.now);
        let flags = settings.iter().map(|(name, value)| format!(" --set after_{name}={value}")).collect();

        let mut comparison = comparison_query(query);
        // It has a guide in place of steps.
        if improvement.remedy != Remedy::LeaveMinio {
            comparison.extend(settings.iter().map(|pair| format!("&after_{}", query::encode([*pair]))));
        }
        Self { improvement, comparison, flags, outline: query.outline.clone(), obstacle: None }
    }
}

impl Deref for Recommendation {
    type Target = Improvement;

    fn deref(&self) -> &Improvement {
        &self.improvement
    }
}

impl QueryTable {
    pub(super) fn recommend(&self) -> Result<Option<Recommendation>, SimulationError> {
        let Some(mut best) = self.list_recommendations(Wanted::Best)?.into_iter().next() else {
            return Ok(None);
        };
        if let Ok(mut comparison) = WhatIfQuery::from_link(&format!("compare.html?{}", best.comparison)) {
            comparison.outline.clone_from(&self.query.outline);
            comparison.now = self.query.now;
            best.obstacle = describe_obstacle(&comparison);
        }
        Ok(Some(best))
    }

    /// The best first.
    pub(crate) fn list_recommendations(
        &self,
        wanted: Wanted,
    ) -> Result<Vec<Recommendation>, SimulationError> {
        let files = self.query.outline.as_deref().and_then(read_outline);
        let query = self.worst_query();
        let ranking = self.rank_remedies(files.as_ref(), wanted)?;
        Ok(ranking.into_iter().map(|improvement| Recommendation::new(improvement, &query)).collect())
    }
}
