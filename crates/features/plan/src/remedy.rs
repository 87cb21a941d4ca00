//! Finds a small change to the new file that removes all concerns. Each candidate fix is evaluated as a plan
//! of its own before it is offered.

use ringside_cluster::version::Version;
use ringside_config as config;
use ringside_config::{ConfigFinding, Fix, Severity, ValueOrigin, diff_configs};
use ringside_engine::base::time::DurationStyle;
use serde::Serialize;

use super::comparison::ClusterComparison;
use super::concern::{Concern, OPERATOR_CRDS_KEY};
use super::concerns;
use super::deployment::{HEARTBEAT_PERIOD_KEY, HEARTBEAT_TIMEOUT_KEY, RolloutStrategy};
use super::gate::Scope;
use super::step::{APPLY_CRDS, MERGE_OPERATOR, Step};
use crate::impact::side_effects::describe_availability;
use crate::impact::table;

/// The maximum number of candidate fixes to try. It is low because each one may need a simulation.
const MAX_CANDIDATES: usize = 3;
/// The rules whose fixes may help with an upgrade.
const HELPFUL_RULES: [&str; 4] = ["ZONES-ROLLOUT", "RF-REPLICAS", "RF-SLACK", "ZONES-FEW"];

/// A change to the new file that resolves all of the plan's concerns.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Remedy {
    pub headline: String,
    /// The values that the change sets, each as `key: value`.
    pub lines: Vec<String>,
    /// The change as a unified diff.
    pub patch: String,
    /// Manual steps that are also needed, in order.
    #[serde(skip)]
    pub order: Vec<String>,
}

/// Tries the candidate fixes, and returns the first that resolves all concerns, with its result.
pub(super) fn find_fix(comparison: &ClusterComparison) -> Option<(Fix, ClusterComparison)> {
    let is_unsure = comparison.doubts.iter().any(|doubt| doubt.undermines(Scope::Restart));
    // A fix is an edit of the user's file, which manifests aren't, and neither is a text with a disabled flag.
    let is_as_given = comparison.new.installation.is_none() && comparison.staged_factor.is_none();
    if is_unsure || !is_as_given || ring_concerns(comparison).is_empty() {
        return None;
    }
    let (new, version) = (&comparison.new, comparison.new.chart().map(|chart| chart.release.as_str()));
    candidate_fixes(comparison).into_iter().take(MAX_CANDIDATES).find_map(|fix| {
        let fixed = new.redeploy(&fix.apply(&new.text), version.and_then(Version::parse))?;
        let mut with_fix = comparison.with_clusters(comparison.old.clone(), fixed)?;
        let is_safe = ring_concerns(&with_fix).iter().all(|it| with_fix.old.is_none() && !it.is_fatal);
        let reverts_change = with_fix.old.is_some() && with_fix.transition.changes.is_empty();
        if reverts_change || !is_safe {
            return None;
        }
        with_fix.simulate();
        ring_concerns(&with_fix).is_empty().then_some((fix, with_fix))
    })
}

/// The concerns that a fix has to resolve. No candidate is about the pods in front of the ring or about secrets,
/// and the operator's CRDs are among the remedy's steps.
fn ring_concerns(comparison: &ClusterComparison) -> Vec<Concern> {
    let pod_gap = concerns::pods_unreachable(comparison);
    let mut found = concerns::find_concerns(comparison);
    let unfixable = [OPERATOR_CRDS_KEY, concerns::questions::MASKED_SECRETS_KEY];
    found.retain(|concern| Some(concern) != pod_gap.as_ref() && !unfixable.contains(&concern.key));
    found
}

pub(super) fn candidate_fixes(comparison: &ClusterComparison) -> Vec<Fix> {
    let (old_count, new_count) = comparison.ingester_counts;
    if new_count + 1 < old_count
        && comparison.strategy == RolloutStrategy::NoRestart
        && !comparison.new.has_set_per_zone()
    {
        // Removing ingesters one at a time leaves enough replicas.
        let (key, count) = (comparison.replicas_key(), (old_count - 1).to_string());
        return Vec::from_iter(config::build_setting_fix(&comparison.new.text, key, &count));
    }
    let is_helpful =
        |finding: &&ConfigFinding| finding.severity == Severity::Act || HELPFUL_RULES.contains(&finding.rule);
    let mut fixes = Vec::new();
    if table::tolerated_pause_if_short(&comparison.new).is_some()
        && let Some(config::ConfigValue::Span(period)) = comparison.new.report.value(HEARTBEAT_PERIOD_KEY)
    {
        // Four periods allow a few heartbeats to be late.
        let timeout_value = ringside_engine::base::go::duration::format(*period * 4);
        let key = match comparison.new.report.get(HEARTBEAT_TIMEOUT_KEY).map(|timeout| &timeout.origin) {
            Some(ValueOrigin::Derived { from, .. }) if from.starts_with("common.ring.") => from.as_str(),
            _ => HEARTBEAT_TIMEOUT_KEY,
        };
        fixes.extend(config::build_setting_fix(&comparison.new.text, key, &timeout_value));
    }
    let findings = comparison.new.report.findings.iter().filter(is_helpful);
    fixes.extend(findings.filter_map(|finding| finding.fix.clone()));
    fixes
}

/// Also returns the steps of its `order`, with their checks.
pub(super) fn find_remedy(comparison: &ClusterComparison) -> Option<(Remedy, Vec<Step>)> {
    let (fix, with_fix) = &find_fix(comparison)?;
    let (old, new) = (&comparison.new, &with_fix.new);
    let fix_changes = diff_configs((&old.text, &old.report), (&new.text, &new.report));
    let format_change = |change: &config::ConfigChange| {
        format!("{}: {}", change.key, change.is.as_deref().unwrap_or("(removed)"))
    };
    let lines: Vec<_> = fix_changes.iter().map(format_change).collect();
    let patch = fix.diff(&comparison.context.names[1]);
    let fails_without_fix = comparison.simulation.as_ref().is_none_or(|run| !run.outcome.failing.is_empty());
    let is_timeout_short =
        table::tolerated_pause_if_short(&comparison.new).is_some_and(|pause| !pause.is_zero());
    let pause = table::tolerated_pause(&with_fix.new).filter(|_| is_timeout_short && !fails_without_fix);
    let headline = match (&with_fix.simulation, pause) {
        (_, Some(pause)) => {
            let pause = DurationStyle::Words.format(pause);
            format!("With this fix, an ingester may hang for {pause} before it counts as dead.")
        }
        (Some(run), None) => {
            let result =
                if fails_without_fix { describe_availability(with_fix) } else { "nothing gets worse" };
            format!(
                "With this fix, {result} and the upgrade takes {}.",
                DurationStyle::Words.format(run.outcome.lasts)
            )
        }
        (None, None) => "With this fix, nothing gets worse.".to_owned(),
    };
    let mut manual_steps = Vec::new();
    let (old_count, new_count) = comparison.ingester_counts;
    if comparison.strategy == RolloutStrategy::NoRestart
        && new_count < with_fix.ingester_counts.1
        && new_count < old_count
    {
        manual_steps.push(Step::Words(format!(
            "Remove one ingester with this change, and then the next ones in the same way. {}",
            concerns::describe_removal_from(comparison)
        )));
    }
    if with_fix.strategy == RolloutStrategy::Operator && comparison.strategy != RolloutStrategy::Operator {
        manual_steps.push(Step::Checked(
            &APPLY_CRDS,
            "Apply the rollout operator’s custom resource definitions before you merge, because Helm doesn’t apply them during an upgrade. Afterwards, check that its pod is Ready."
                .to_owned(),
        ));
        let zone_size = new.stateful_sets().next().map_or(1, |set| set.count);
        let batch_size = new.shape.strategy.batch_size(zone_size);
        if zone_size > 1 {
            let words = format!(
                "The operator then restarts the zones in turn, and takes down {batch_size} of a zone’s {zone_size} ingesters at a time (ingester.zoneAwareReplication.maxUnavailablePct)."
            );
            manual_steps.push(Step::Checked(&MERGE_OPERATOR, words));
        }
    }
    let order = manual_steps.iter().map(Step::to_string).collect();
    Some((Remedy { headline, lines, patch, order }, manual_steps))
}
