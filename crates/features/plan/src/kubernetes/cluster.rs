//! Translates an installation into the terms of the simulation.

use ringside_change::assumptions::assume_worst;
use ringside_cluster::facts::{Fact, Update};
use ringside_cluster::shape::ClusterShape;
use ringside_config::manifests::installation::Installation;
use ringside_config::manifests::workload::Workload;
use ringside_config::{ConfigValue, RequestPath, ServingComponent, ZoneMigration, check_manifests};
use ringside_engine::sim::Target;

use crate::PlanError;
use crate::deployment::{ASSUMED_FACTOR, DeployedCluster, ZONE_AWARENESS_KEY};

/// The targets that requests pass, each with the chart's name for it.
const SERVING_TARGETS: [(Target, &str); 6] = [
    (Target::All, "singleBinary"),
    (Target::Write, "write"),
    (Target::Read, "read"),
    (Target::Distributor, "distributor"),
    (Target::Querier, "querier"),
    (Target::QueryFrontend, "queryFrontend"),
];

/// Where the ingesters' workloads differ, the one that is worst for a rollout counts. `ingesters` is their
/// number if an autoscaler decides.
pub(crate) fn into_cluster(
    installation: Installation,
    ingesters: Option<usize>,
) -> Result<DeployedCluster, PlanError> {
    let is_aware = |has_role| installation.running(has_role).all(|pods| installation.is_zone_aware(pods));
    let is_unzoned = |set: &&Workload| set.zone().is_none() && set.main_target() == Some(Target::Ingester);
    let name = if installation.plain_update() == Update::Rolling { "RollingUpdate" } else { "OnDelete" };
    let report = installation.to_report();
    let mut facts = installation.describe().unwrap_or_else(|| report.to_facts());
    facts.files.groups = installation.pod_groups();
    // A strategy that the description can't name is a hazard of its own.
    let mut planned = facts.clone();
    planned.update = Fact::Stated(installation.plain_update(), None);
    let shape = ClusterShape {
        replication_factor: facts.replication_factor.as_read().unwrap_or(ASSUMED_FACTOR),
        given_mode: installation.mode(),
        zones: if installation.has_zones() { installation.ingesters().count().max(2) } else { 1 },
        is_zone_aware: report.value(ZONE_AWARENESS_KEY) == Some(&ConfigValue::Bool(true)),
        is_updated_by_hand: installation.plain_update() == Update::OneAtATime,
        ..ClusterShape::settle(&assume_worst(&planned))
    };

    if !facts.files.groups.is_empty() {
        shape.options(facts.files.groups.clone()).check()?;
    }

    let old_set = if installation.has_zones() { installation.ingesters().find(is_unzoned) } else { None };
    let mut cluster = DeployedCluster {
        text: String::new(),
        manifest_findings: check_manifests(&facts),
        request_path: to_request_path(&installation),
        migration: old_set.map(|set| ZoneMigration {
            old: Some(set.pod_count()),
            pushes: is_aware(Target::has_distributor),
            queries: is_aware(Target::has_querier),
        }),
        strategy_source: Some(installation.field("spec.updateStrategy.type", ConfigValue::Text(name.into()))),
        report,
        facts,
        shape,
        installation: None,
    };
    cluster.installation = Some(installation.into());
    cluster.assume_ingesters(ingesters);
    Ok(cluster)
}

fn to_request_path(installation: &Installation) -> RequestPath {
    let eager =
        installation.services.values().filter(|service| service.publishes_unready && !service.is_headless);
    let eager: std::collections::BTreeSet<_> = eager.flat_map(|service| &service.backends).collect();
    let to_component = |(target, name): (Target, &'static str)| {
        let workloads = || installation.running(|_| true).filter(|it| it.main_target() == Some(target));
        workloads().next().map(|_| ServingComponent {
            name,
            target,
            // Queriers fetch their work from a queue.
            gets_requests_while_unready: target != Target::Querier
                && workloads().any(|workload| eager.contains(&workload.id)),
        })
    };
    RequestPath { components: SERVING_TARGETS.into_iter().filter_map(to_component).collect() }
}
