//! Recognises the middle of a safe move to a higher replication factor. Pushes already use the new factor then, but
//! queries keep the old one until the lines with fewer copies are flushed.

use std::collections::BTreeSet;

use ringside_config::ChartValues;
use ringside_engine::sim::Target;

use crate::deployment::DeployedCluster;

const FLAG: &str = "distributor.replication-factor";

/// The factor that a flag gives to only one kind of request. The other kind has that of the configuration.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum StagedFactor {
    Pushes(usize),
    Queries(usize),
}

pub(crate) fn find_staged_factor(cluster: &DeployedCluster) -> Option<StagedFactor> {
    const OTHERS: [&str; 5] = ["defaults", "global", "ingester", "singleBinary", "write"];
    const READERS: [&str; 4] = ["backend", "querier", "read", "ruler"];

    let values: [BTreeSet<String>; 3] = if let Some(installation) = &cluster.installation {
        let roles: [fn(Target) -> bool; 3] = [
            |target| target == Target::Distributor,
            |target| !target.has_distributor() && !target.has_ingester(),
            Target::has_ingester,
        ];
        roles.map(|role| installation.running(role).filter_map(|it| Some(it.flag(FLAG)?.into())).collect())
    } else {
        let values = ChartValues::parse(Some(&cluster.text).filter(|text| text.contains(FLAG))?)?;
        [&["distributor"][..], &READERS, &OTHERS].map(|components| {
            let arguments = components.iter().flat_map(|name| values.texts_at(&format!("{name}.extraArgs")));
            arguments.filter_map(|it| Some(it.split_once(FLAG)?.1.trim_start_matches('=').into())).collect()
        })
    };
    match values.each_ref().map(Vec::from_iter).each_ref().map(Vec::as_slice) {
        [[factor], [], []] => factor.parse().ok().map(StagedFactor::Pushes),
        [[], [factor], []] => factor.parse().ok().map(StagedFactor::Queries),
        _ => None,
    }
}

/// The same file, in which the flag still restarts its pods, but no longer makes the cluster's factor ambiguous.
pub(crate) fn disable_flag(text: &str) -> String {
    text.replace(FLAG, "staged-factor")
}

/// Whether pushes get at least as many copies as before, and queries either keep their factor or catch up. Each cluster
/// is read with its flag disabled. `None` if a factor isn't known.
pub(crate) fn moves_up(
    old: (&DeployedCluster, Option<StagedFactor>),
    new: (&DeployedCluster, Option<StagedFactor>),
) -> Option<bool> {
    let list_factors = |(cluster, flag): (&DeployedCluster, _)| {
        let configured = cluster.facts.replication_factor.as_read()?;
        Some(match flag {
            Some(StagedFactor::Pushes(factor)) => (factor, configured),
            Some(StagedFactor::Queries(factor)) => (configured, factor),
            None => (configured, configured),
        })
    };
    let ((old_pushes, old_queries), (pushes, queries)) = (list_factors(old)?, list_factors(new)?);
    let (cluster, flag) = new;
    // No rule has checked the quorum for the distributors' own factor.
    let places = if cluster.is_zoned() { cluster.shape.zones } else { cluster.ingester_count() };
    let has_quorum = !matches!(flag, Some(StagedFactor::Pushes(factor)) if factor > places);
    Some(
        has_quorum
            && old_pushes <= pushes
            && old_queries < pushes
            && (flag.is_none() || queries == old_queries),
    )
}
