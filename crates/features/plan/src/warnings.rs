//! Finds the warnings about a change.

use ringside_change::event::Event;
use ringside_change::outcome::LineOutcome;
use ringside_config::SitePage;
use ringside_engine::base::time::DurationStyle;

use crate::comparison::ClusterComparison;
use crate::concerns::new_findings;
use crate::gate::Scope;
use crate::staged_factor::StagedFactor;
use crate::warning::Warning;

pub(crate) fn find_warnings(comparison: &ClusterComparison) -> Vec<Warning> {
    let checks = [
        retention_changed,
        gateway_moves,
        index_gateways_move,
        queries_held_back,
        lines_hidden,
        period_ahead,
        last_gateway,
        flush_turned_off,
        load_increased,
    ];
    let own = checks.into_iter().filter_map(|check| check(comparison));
    own.chain(new_findings::find_warnings(comparison)).collect()
}

fn retention_changed(comparison: &ClusterComparison) -> Option<Warning> {
    comparison.retention.to_warning()
}

fn gateway_moves(comparison: &ClusterComparison) -> Option<Warning> {
    let (proxy, service) = comparison.transition.handover.early_route.as_ref()?;
    let explanation = format!(
        "{proxy} then sends requests to {service}, so they fail until one of its pods is Ready. Pause the rollout of the \
         gateway before this upgrade, and resume it once the new pods are Ready."
    );
    let warning = Warning::new(
        "gateway-moves",
        "the gateway moves to pods that this upgrade only creates",
        explanation,
    );
    Some(warning.explained_on(comparison.migration_page()))
}

fn index_gateways_move(comparison: &ClusterComparison) -> Option<Warning> {
    let service = comparison.transition.handover.lost_index_gateways.as_ref()?;
    let explanation = format!(
        "The queriers find their index gateways through {service}, which loses its pods first. Point the queriers at the \
         new index gateways in an earlier upgrade."
    );
    let warning =
        Warning::new("index-gateways-move", "queries fail until the queriers have restarted", explanation);
    Some(warning.explained_on(Some(SitePage::LeavingSimpleScalable)))
}

fn load_increased(comparison: &ClusterComparison) -> Option<Warning> {
    let explanation = comparison.explain_intended_load()?;
    let summary =
        format!("the busiest ingester gets {:.1} times as many logs as now", comparison.load_growth()?);
    Some(Warning::new("more-load", summary, explanation).explained_on(comparison.migration_page()))
}

fn queries_held_back(comparison: &ClusterComparison) -> Option<Warning> {
    let configured = comparison.new.shape.replication_factor;
    let factor = match comparison.staged_factor? {
        StagedFactor::Pushes(_) => configured,
        StagedFactor::Queries(factor) => factor,
    };
    let explanation = format!(
        "Pushes already get more copies, but queries tolerate no more losses than today. Give queries the new factor once \
         all ingesters have flushed their logs. The rest of this plan is for factor {configured}."
    );
    Some(Warning::new("query-factor", format!("queries keep replication factor {factor}"), explanation))
}

fn lines_hidden(comparison: &ClusterComparison) -> Option<Warning> {
    let of_restart = comparison.restarts_pods().then(|| comparison.restart_outcome().lines);
    let lines = of_restart.or(comparison.simulation.as_ref().map(|run| run.verdict.lines))?;
    if lines != LineOutcome::Hidden {
        return None;
    }

    let (old, new) = (comparison.current().shape, comparison.new.shape);
    let until_index = format!(
        "The new ingesters replay no WAL, so queries only find those logs once the new index is downloaded, about {} \
         after a restart.",
        DurationStyle::Words.format(new.index_intervals().resync_interval.0)
    );
    let (scope, explanation) = if new.replication_factor > old.replication_factor
        && comparison.staged_factor.is_none()
    {
        let explanation = "Until they are flushed, those logs have fewer copies than queries then expect. The command \
            ringside whatif compare has steps that avoid this.";
        (Scope::Change, explanation)
    } else if comparison.restarts_pods() && !(old.has_volumes() && comparison.folders.wal.is_none()) {
        (if old.has_volumes() { Scope::Change } else { Scope::Restart }, &*until_index)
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

/// Without volumes, that is a loss, and fails the plan.
fn flush_turned_off(comparison: &ClusterComparison) -> Option<Warning> {
    let (old, new) = (comparison.current().shape, comparison.new.shape);
    (old.flushes_on_shutdown && !new.flushes_on_shutdown && Event::Upgrade.replays_every_copy(new)).then(|| {
        Warning::new(
            "flush-off",
            "the ingesters no longer flush when they stop",
            "Each later upgrade then relies on the WAL’s replay, which can miss a few lines of idle streams or of \
             parallel senders. To prevent that, keep flush_on_shutdown on.",
        )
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
    ).explained_on(Some(SitePage::IndexTypes)))
}
