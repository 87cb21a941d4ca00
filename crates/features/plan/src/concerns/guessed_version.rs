//! Checks whether the answer depends on a chart version that the plan had to guess.

use ringside_config::ChartValues;

use super::find_concerns;
use super::questions::to_question;
use super::values_alone::touches_loki;
use crate::PlanVerdict;
use crate::comparison::ClusterComparison;
use crate::concern::Concern;
use crate::deployment::{DeployedCluster, is_excerpt};
use crate::doubt::Doubt;
use crate::gate::Scope;
use crate::values::ValueEffects;

/// Repeats the comparison, without a simulation, for each chart version that the cluster may run.
pub(crate) fn find_version_doubt(comparison: &ClusterComparison) -> Option<Doubt> {
    let (old, new) = (comparison.old_values()?, &comparison.new);
    let is_guessed = !old.chart()?.is_named && !new.chart()?.is_named;
    let is_open = |doubt: &Doubt| to_question(doubt).is_none_or(|it| !comparison.gate.accepts(it.key));
    // A value that equals the guessed chart's default has no effect there, but may have one in another chart.
    let has_shared_key =
        comparison.effects.iter().any(|(key, _)| key.starts_with("loki.") || key.starts_with("global."));
    if !is_guessed
        || is_excerpt(old)
        || !(touches_loki(comparison) || has_shared_key)
        || comparison.doubts.iter().any(|doubt| doubt.undermines(Scope::Change) && is_open(doubt))
    {
        return None;
    }
    let open = list_open_concerns(comparison);
    // A chart that spares the cluster a cost of the change itself is no reason to withhold the answer.
    let is_inherent = |concern: &Concern| concern.is_unavoidable && concern.verdict == PlanVerdict::Worse;
    if open.iter().any(is_inherent) && open.iter().all(|it| is_inherent(it) || it.is_usual_outage()) {
        return None;
    }
    let assumed = safety(&open);
    let mut restart_doubt = None;
    let mut compared = vec![behaviour(old, new, comparison.effects.clone())];
    let versions = ChartValues::parse(&old.text)?.possible_chart_versions();
    for version in comparison.effects.versions_to_compare(new, &versions) {
        let deploy = |cluster: &DeployedCluster| cluster.redeploy(&cluster.text, Some(version));
        // The old values are deployed, so the chart isn't one that refuses them.
        let is_accepted = |old: &DeployedCluster| {
            old.blocking_findings().all(|finding| !finding.rule.starts_with("CHART-"))
        };
        let Some(old) = deploy(old).filter(is_accepted) else { continue };
        let Some(new) = deploy(new) else { continue };
        let behaviour =
            behaviour(&old, &new, ValueEffects::between(&old, &new, &comparison.transition.changes));
        if compared.contains(&behaviour) {
            continue;
        }
        compared.push(behaviour);
        let Some(mut other) = comparison.with_clusters(Some(old), new) else { continue };
        other.gate = comparison.gate.clone();
        let (is_change_safe, is_safe) = safety(&list_open_concerns(&other));
        if is_change_safe != assumed.0 {
            return Some(Doubt::GuessedVersion(version, Scope::Change));
        } else if is_safe != assumed.1 {
            restart_doubt.get_or_insert(Doubt::GuessedVersion(version, Scope::Restart));
        }
    }
    restart_doubt
}

fn list_open_concerns(comparison: &ClusterComparison) -> Vec<Concern> {
    let mut concerns = find_concerns(comparison);
    concerns.retain(|concern| !comparison.gate.accepts(concern.key));
    concerns
}

/// Whether the change itself is safe, and whether it is with the outages of every restart. Versions that only
/// disagree on why it isn't lead to the same decision.
fn safety(concerns: &[Concern]) -> (bool, bool) {
    (concerns.iter().all(Concern::is_usual_outage), concerns.is_empty())
}

/// What a verdict depends on. Most chart versions agree on it, and comparing large rings takes time.
fn behaviour(old: &DeployedCluster, new: &DeployedCluster, effects: ValueEffects) -> impl PartialEq + use<> {
    let sides = [old, new].map(|cluster| {
        (
            cluster.options(),
            cluster.strategy_source.clone(),
            cluster.judge_restart().map(|judgement| judgement.worst()),
            cluster.blocking_findings().map(|finding| finding.rule).collect::<Vec<_>>(),
        )
    });
    (sides, effects)
}

#[cfg(test)]
mod tests {
    use crate::PlanRequest;

    #[test]
    fn the_default_tag_of_a_guessed_chart_does_not_pass_as_no_change() {
        let old = include_str!("../../../../../tests/fixtures/tab/zones.yaml").to_owned();
        let new = old.replace("loki:\n", "loki:\n  image: {tag: 3.7.6}\n");

        let plan = PlanRequest { old, new, ..PlanRequest::default() }.plan().unwrap();
        assert!(plan.headline.starts_with("Can’t tell"), "{}", plan.headline);
    }
}
