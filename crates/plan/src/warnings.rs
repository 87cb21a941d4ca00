//! What a reviewer should know about a change, although it doesn't fail the plan.

use ringside_change::event::Event;
use ringside_change::outcome::LineOutcome;
use ringside_config::SitePage;
use ringside_engine::base::text::capitalize;
use serde::Serialize;

use crate::comparison::ClusterComparison;
use crate::gate::Scope;

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(crate) struct Warning {
    pub(crate) key: &'static str,
    pub(crate) scope: Scope,
    /// A clause, which can follow "but" in the headline.
    pub(crate) summary: String,
    pub(crate) explanation: String,
    #[serde(skip)]
    pub(crate) page: Option<SitePage>,
}

impl Warning {
    pub(crate) fn new(key: &'static str, summary: impl Into<String>, explanation: impl Into<String>) -> Self {
        Self {
            key,
            scope: Scope::Change,
            summary: summary.into(),
            explanation: explanation.into(),
            page: None,
        }
    }

    pub(crate) fn explained_on(self, page: SitePage) -> Self {
        Self { page: Some(page), ..self }
    }

    pub(crate) fn to_sentences(&self) -> String {
        format!("{}. {}", capitalize(&self.summary), self.explanation)
    }
}

pub(crate) fn find_warnings(comparison: &ClusterComparison) -> Vec<Warning> {
    [lines_hidden(comparison), period_ahead(comparison), last_gateway(comparison)]
        .into_iter()
        .flatten()
        .collect()
}

fn lines_hidden(comparison: &ClusterComparison) -> Option<Warning> {
    let of_restart = comparison.restarts_pods().then(|| comparison.restart_outcome().lines);
    let lines = of_restart.or(comparison.simulation.as_ref().map(|run| run.verdict.lines))?;
    if lines != LineOutcome::Hidden {
        return None;
    }

    let (old, new) = (comparison.current().shape, comparison.new.shape);
    let (scope, explanation) = if new.replication_factor > old.replication_factor {
        let explanation = "Until they are flushed, those logs have fewer copies than queries then expect. The command \
            ringside whatif compare has steps that avoid this.";
        (Scope::Change, explanation)
    } else if comparison.restarts_pods() && !(old.has_volumes() && comparison.folders.wal.is_none()) {
        let explanation = "The new ingesters replay no WAL, so queries only find those logs once the new index is \
            downloaded, about 5 minutes after a restart.";
        (if old.has_volumes() { Scope::Change } else { Scope::Restart }, explanation)
    } else {
        let explanation = "Too few of the ingesters that have those logs answer meanwhile. Queries find the logs again \
            once those ingesters are back, or their flushed chunks are in the index.";
        (if comparison.is_resized() { Scope::Change } else { Scope::Restart }, explanation)
    };
    Some(Warning {
        scope,
        ..Warning::new("hidden-logs", "queries can lack recent logs for a while", explanation)
    })
}

fn last_gateway(comparison: &ClusterComparison) -> Option<Warning> {
    let (old, new) = (comparison.current().shape, comparison.new.shape);
    let loses_spare = old.gateway_pods > Some(1) && new.gateway_pods == Some(1);
    (loses_spare && Event::GatewayLoss.is_possible(new)).then(|| {
        Warning::new(
            "one-gateway",
            "only one gateway pod is left",
            "If the node of that pod is lost, all requests fail for about 6 minutes, and clients drop some lines.",
        )
    })
}

fn period_ahead(comparison: &ClusterComparison) -> Option<Warning> {
    let day = comparison.periods.upcoming.as_ref()?;
    Some(Warning::new(
        "new-period",
        format!("all pods have to run it before {day} begins in UTC"),
        "The new schema period begins then, and queries won’t find what a pod writes to the old period after that.",
    ).explained_on(SitePage::IndexTypes))
}
