//! Reads the clusters on both sides of a change.

use ringside_cluster::version::Version;
use ringside_config::examine::examine_for_chart;
use ringside_config::manifests::installation::read_installations;
use ringside_config::{ConfigError, ConfigFlavour, ConfigReport};

use crate::PlanError;
use crate::deployment::DeployedCluster;
use crate::kubernetes::cluster::into_cluster;
use crate::settings::PlanSettings;
use crate::staged_factor::{StagedFactor, disable_flag, find_staged_factor, moves_up};

fn read_clusters(
    before: &str,
    after: &str,
    settings: &PlanSettings,
    ingesters: Option<usize>,
) -> Result<(Option<DeployedCluster>, DeployedCluster), PlanError> {
    let (old, new) = match read_installations(before, after).map_err(PlanError::of_manifests)? {
        Some((old, new)) => (old.map(|old| into_cluster(old, ingesters)), into_cluster(new, ingesters)),
        None => {
            let (old, new) = examine_both(before, after, settings)?;
            let estimate = |text, report| DeployedCluster::estimate(text, report, ingesters);
            (old.map(|old| estimate(before, old)), estimate(after, new))
        }
    };
    Ok((old.transpose()?, new?))
}

/// Reads a step towards a higher replication factor with the factor of its configuration, and also returns that of its
/// flag. Any other flag on only some pods leaves the factor unknown.
pub(crate) fn read_staged_clusters(
    before: &str,
    after: &str,
    settings: &PlanSettings,
    ingesters: Option<usize>,
) -> Result<(Option<DeployedCluster>, DeployedCluster, Option<StagedFactor>), PlanError> {
    let (old, new) = read_clusters(before, after, settings, ingesters)?;
    let (was, is) = (old.as_ref().and_then(find_staged_factor), find_staged_factor(&new));
    if was.is_some() || is.is_some() {
        let disable = |text: &str, flag: Option<_>| flag.map_or(text.to_owned(), |_| disable_flag(text));
        let (plain_old, plain_new) =
            read_clusters(&disable(before, was), &disable(after, is), settings, ingesters)?;
        if plain_old.as_ref().and_then(|old| moves_up((old, was), (&plain_new, is))) == Some(true) {
            return Ok((plain_old, plain_new, is));
        }
    }
    Ok((old, new, None))
}

/// Analyzes both texts, each as values for the chart version in `settings`.
fn examine_both(
    old: &str,
    new: &str,
    settings: &PlanSettings,
) -> Result<(Option<ConfigReport>, ConfigReport), PlanError> {
    let examine = |text, name: &'static str, to_error: fn(ConfigError) -> PlanError| {
        let version = settings.chart_versions.get(name);
        let examined =
            examine_for_chart(text, version.and_then(|version| Version::parse(version))).map_err(to_error)?;
        match version.cloned().zip(examined.topology.as_ref().map(|topology| &topology.updates.release)) {
            Some((value, named)) if value != *named => {
                Err(PlanError::Value { name, value, allowed: format!("{named}, as the file says") })
            }
            _ => Ok(examined),
        }
    };
    let mut after = examine(new, "chart_version", PlanError::New)?;
    if matches!(after.flavour, ConfigFlavour::Sibling(_)) {
        return Err(PlanError::Sibling(after.flavour.title()));
    } else if old.trim().is_empty() {
        return Ok((None, after));
    }
    let mut before = examine(old, "old_chart_version", PlanError::Old)?;
    align_chart_versions([(old, &mut before), (new, &mut after)]);
    if before.flavour != after.flavour {
        return Err(PlanError::Kinds { old: before.flavour.title(), new: after.flavour.title() });
    }
    Ok((Some(before), after))
}

/// If a file doesn't name its chart version, assumes that both files use the same one: the one that is named, or else
/// the newest that fits both.
fn align_chart_versions(files: [(&str, &mut ConfigReport); 2]) {
    let [Some(old), Some(new)] = files.each_ref().map(|(_, it)| it.topology.as_ref()) else { return };
    let common = std::cmp::max_by_key(&old.updates, &new.updates, |rollout| {
        (rollout.is_named, Version::parse(&rollout.release))
    });
    let is_named = common.is_named;
    let [old_charts, new_charts] =
        files.each_ref().map(|(_, it)| it.facts.as_ref().map_or(&[][..], |facts| &facts.files.charts));
    let shared =
        old_charts.iter().rfind(|chart| !is_named && !chart.is_retired && new_charts.contains(chart));
    let version = shared.map(|chart| chart.version).or(Version::parse(&common.release));
    for (text, examined) in files {
        if examined.topology.as_ref().is_some_and(|topology| !topology.updates.is_named)
            && let Ok(mut aligned) = examine_for_chart(text, version)
        {
            // No guess may keep a claim that another version deletes.
            if let Some((guessed, read)) = aligned.facts.as_mut().zip(examined.facts.take())
                && !is_named
            {
                guessed.claim_deletion = read.claim_deletion;
            }
            *examined = aligned;
            // The version is still assumed rather than named in the text.
            if let Some(topology) = &mut examined.topology {
                topology.updates.is_named = false;
            }
        }
    }
}
