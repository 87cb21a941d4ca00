//! Finds the description behind a run, for a reader who only has the run's link.

use ringside_cluster::facts::tuning::{Tunable, Tuned, Tuning};
use ringside_cluster::facts::{ClusterFacts, Fact, Mode, Named, OTHER_TARGETS, Storage, Update};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::sim::{Scenario, Target, UpdateOrder};

/// It covers the usual settings, so the caller has to check that they give the same run. `None` unless the run came
/// from a description.
pub fn describe_run(spec: &Scenario) -> Option<ClusterFacts> {
    let (options, settings) = (&spec.options, spec.settings);
    settings.folders?;
    let count = |target| {
        let groups = options.groups.iter().filter(|group| group.target == target);
        groups.map(|group| group.count).reduce(usize::saturating_add)
    };
    let mode = match (count(Target::All), count(Target::Write)) {
        (Some(_), _) => Mode::SingleBinary,
        (_, Some(_)) => Mode::SimpleScalable,
        _ => Mode::Distributed,
    };
    let storage = if settings.chunks.is_shared() { Storage::ObjectStore } else { Storage::Filesystem };
    let numbers = ClusterShape::of(spec);

    let mut facts =
        ClusterFacts::BLANK.with("volumes", settings.volumes.name()).with("storage", storage.name());
    facts.update_from(options);
    facts.mode.update(mode);
    facts.ingesters.update(numbers.ingesters);
    facts.zones.update(numbers.zones);
    facts.lists_unready_pods.update(settings.unready_pods_get_requests);
    facts.readiness_delay_secs.update(options.deployment.readiness_initial_delay.0.as_secs() as usize);
    if settings.gateways > 0 {
        facts.gateway_pods.update(settings.gateways.into());
    }
    if let Some(UpdateOrder::Operator { percent }) = settings.update {
        facts.update.update(if percent == 0 { Update::OneAtATime } else { Update::Operator });
        facts.zone_percent.update(percent.max(1).into());
    }
    for (fact, target) in facts.other_pods.iter_mut().zip(OTHER_TARGETS) {
        // In a run, one pod may stand for several.
        let is_stand_in = (target.has_querier() || target.has_distributor()) && !settings.is_lone(target);
        *fact = count(target)
            .filter(|count| *count > 1 || !is_stand_in)
            .map_or(Fact::ABSENT, |it| Fact::Stated(it, None));
    }

    facts.tuning = Tuning::of_run(options, settings);
    facts.tuning.set(Tunable::GatewayBudget, Tuned::switch(!settings.gateways_lack_budget));
    facts.tuning = ClusterShape::settle(&facts).tuning;
    Some(facts)
}
