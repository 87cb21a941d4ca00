//! Checks for values that the chart refuses. Helm reports one reason at a time; this finds all of them.

use super::{Config, Words, finding};
use crate::base::text::{list, plain_plural};
use crate::doctor::config::helm::versions;
use crate::doctor::config::{Finding, Mode, helm};

pub(super) const VALIDATE: &str =
    "https://github.com/grafana-community/helm-charts/blob/main/charts/loki/templates/validate.yaml";

/// Finds one reason. `releases.json` says by its name which releases know it.
type Check = fn(&Config<'_>) -> Option<Finding>;

const CHECKS: [(&str, Check); 10] = [
    ("config", at_top),
    ("canary", canary),
    ("minio", minio),
    ("disk", disk),
    ("modes", modes),
    ("scalers", scalers),
    ("two schemas", two_schemas),
    ("no schema", no_schema),
    ("buckets", buckets),
    ("budgets", budgets),
];

/// Pods that belong together, and the mode that runs them.
struct Group {
    name: &'static str,
    mode: Mode,
    /// Its first name in `releases.json`.
    called: &'static str,
}

/// In the order of [`versions::modes`].
const GROUPS: [Group; 3] = [
    Group { name: "a single binary", mode: Mode::SingleBinary, called: "SingleBinary" },
    Group {
        name: "SimpleScalable (write, read and backend)",
        mode: Mode::SimpleScalable,
        called: "SimpleScalable",
    },
    Group {
        name: "Distributed (ingester, querier and others)",
        mode: Mode::Distributed,
        called: "Distributed",
    },
];

impl Group {
    /// The kinds of its pods.
    fn kinds(&self) -> impl Iterator<Item = &'static str> {
        let mode = versions::mode(versions::newest(), self.called);
        mode.into_iter().flat_map(|mode| &mode.pods).map(String::as_str)
    }
}

pub(super) fn find(config: &Config<'_>, findings: &mut Vec<Finding>) {
    let refuses = |what: &str| config.is_helm() && versions::refuses(config.file.release, what);
    findings.extend(CHECKS.iter().filter(|(what, _)| refuses(what)).filter_map(|(_, check)| check(config)));
}

/// Whether one of the chart's switches is on or off, if that is sure.
fn switch(config: &Config<'_>, path: &str, default: bool) -> Option<bool> {
    helm::boolean(config.file.values(), path, default)
}

/// Whether a value is there and not empty.
fn has(config: &Config<'_>, path: &str) -> bool {
    let node = config.file.at(path).map(|entry| config.file.tree.node(entry.value.node));
    node.is_some_and(|node| {
        !node.entries().is_empty()
            || !node.items().is_empty()
            || node.text().is_some_and(|text| !text.is_empty())
    })
}

/// Whether the text looks like a whole file of values. Then Helm most likely misses the same values.
fn is_whole(config: &Config<'_>) -> bool {
    let mut kinds = GROUPS.iter().flat_map(Group::kinds).chain(["deploymentMode"]);
    let has_pods = kinds.any(|kind| config.file.at(kind).is_some());
    has_pods && ["loki.storage", "loki.schemaConfig"].iter().any(|path| has(config, path))
}

fn at_top(config: &Config<'_>) -> Option<Finding> {
    has(config, "config").then(|| config.found("CHART-CONFIG/top", "config", &[]))
}

fn canary(config: &Config<'_>) -> Option<Finding> {
    let (canary, test) = (switch(config, "lokiCanary.enabled", true)?, switch(config, "test.enabled", true)?);
    (!canary && test).then(|| config.found("CHART-CANARY", "lokiCanary.enabled", &[]))
}

fn minio(config: &Config<'_>) -> Option<Finding> {
    let is_on = switch(config, "minio.enabled", false)? && !switch(config, "ignoreMinioDeprecation", false)?;
    is_on.then(|| config.found("CHART-MINIO", "minio.enabled", &[]))
}

/// How many pods of a kind the values ask for, whatever the mode is.
fn count(config: &Config<'_>, kind: &str) -> usize {
    helm::replicas_of(config.file.values(), kind).unwrap_or(0)
}

pub(super) fn disk(config: &Config<'_>) -> Option<Finding> {
    let is_on_disk = helm::has_object_store(config.file.values()) == Some(false);
    let single = helm::replicas_of(config.file.values(), "singleBinary")?;
    let mut others = GROUPS.iter().skip(1).flat_map(Group::kinds);
    let other = others.find(|kind| count(config, kind) > 0);
    if !is_on_disk || single == 1 || single == 0 && other.is_none() {
        return None;
    }
    let key = "loki.storage.type";
    Some(match other.filter(|_| single == 0) {
        Some(kind) => {
            let pods = plain_plural(count(config, kind), &format!("{kind} pod"));
            let mode = versions::modes(config.file.release).first().copied().unwrap_or("SingleBinary");
            config.found("CHART-STORAGE", key, &[("pods", &pods), ("mode", &mode)])
        }
        None => config.found("CHART-STORAGE/single", key, &[("single", &single)]),
    })
}

fn modes(config: &Config<'_>) -> Option<Finding> {
    let name = helm::mode_name(config.file.values(), config.file.release)?;
    let asked = GROUPS.iter().filter(|group| group.kinds().any(|kind| count(config, kind) > 0));
    let asked = Vec::from_iter(asked);
    let is_allowed = match asked[..] {
        [] | [_] => true,
        [Group { mode: Mode::SimpleScalable, .. }, _] => name == "SimpleScalable<->Distributed",
        [_, Group { mode: Mode::SimpleScalable, .. }] => name.ends_with("<->SimpleScalable"),
        _ => false,
    };
    if is_allowed {
        return None;
    }
    let topology = config.topology()?;
    let replicas = |kind: &str| format!("{kind}.replicas");
    let is_meant = |group: &&&Group| topology.mode_line.is_some() && topology.mode == group.mode;
    // A default is not what was meant.
    let is_given = |group: &&&Group| {
        group.kinds().any(|kind| count(config, kind) > 0 && config.is_given(&replicas(kind)))
    };
    let wanted = *asked.iter().find(is_meant).or_else(|| asked.iter().find(is_given))?;
    let place = GROUPS.iter().position(|group| group.mode == wanted.mode)?;
    let mode = *versions::modes(config.file.release).get(place)?;
    let others = asked.iter().filter(|group| group.mode != wanted.mode).flat_map(|group| group.kinds());
    let others = others.filter(|kind| count(config, kind) > 0).map(replicas);
    let others = Vec::from_iter(others);
    let mut edits = Vec::from_iter(others.iter().map(|key| config.set(key, "0")));
    if topology.mode != wanted.mode {
        edits.push(config.set("deploymentMode", mode));
    }
    let names = asked.iter().map(|group| group.name).collect::<Vec<_>>().join(" and for ");
    let given = wanted.kinds().map(replicas).find(|key| config.is_given(key));
    let words: &Words<'_> =
        &[("names", &names), ("wanted", &wanted.name), ("mode", &mode), ("others", &list(&others))];
    Some(config.found("CHART-MODES", &given.unwrap_or_default(), words).fixed_by(config.fix(edits)))
}

fn scalers(config: &Config<'_>) -> Option<Finding> {
    let is_on =
        |kind: &str, scaler: &str| switch(config, &format!("{kind}.{scaler}.enabled"), false) == Some(true);
    let mut kinds = GROUPS.iter().flat_map(Group::kinds);
    let kind = kinds.find(|kind| is_on(kind, "autoscaling") && is_on(kind, "kedaAutoscaling"))?;
    Some(config.found("CHART-SCALERS", &format!("{kind}.kedaAutoscaling"), &[("pods", &kind)]))
}

fn has_schema(config: &Config<'_>) -> bool {
    ["loki.schemaConfig", "loki.structuredConfig.schema_config"].iter().any(|path| has(config, path))
}

fn two_schemas(config: &Config<'_>) -> Option<Finding> {
    let is_test = switch(config, "loki.useTestSchema", false)?;
    (is_test && has_schema(config)).then(|| config.found("CHART-SCHEMA", "loki.useTestSchema", &[]))
}

fn no_schema(config: &Config<'_>) -> Option<Finding> {
    let is_test = switch(config, "loki.useTestSchema", false)?;
    // Under another name it is a finding of its own.
    let is_misnamed = has(config, "loki.schema_config");
    (!is_test && !has_schema(config) && !is_misnamed && is_whole(config))
        .then(|| finding("CHART-SCHEMA/none", None, &[]))
}

fn buckets(config: &Config<'_>) -> Option<Finding> {
    let file = config.file;
    let needs_none = file.has_own_text
        || helm::has_config(file.values())
        || switch(config, "minio.enabled", false)?
        || !helm::has_object_store(file.values())?;
    let is_named = |name: &str| has(config, &format!("loki.storage.bucketNames.{name}"));
    let has_chunks =
        ["s3", "bucketnames"].iter().any(|key| has(config, &format!("loki.storage_config.aws.{key}")));
    let is_local = file
        .at("loki.rulerConfig.storage.type")
        .is_some_and(|entry| file.tree.node(entry.value.node).text() == Some("local"));
    let missing = [("chunks", has_chunks), ("ruler", is_local)];
    let missing = missing.into_iter().find(|(name, has_other)| !has_other && !is_named(name));
    let (name, _) = missing.filter(|_| !needs_none && is_whole(config))?;
    Some(config.found("CHART-BUCKETS", "loki.storage", &[("name", &name)]))
}

fn budgets(config: &Config<'_>) -> Option<Finding> {
    let values = config.file.values();
    let is_missing = |kind: &&str| {
        versions::pods(kind).is_some_and(|pods| pods.needs_budget)
            && count(config, kind) > 1
            && helm::scalar(values, &format!("{kind}.maxUnavailable")).is_none()
    };
    let kinds = Vec::from_iter(config.topology()?.pods.iter().map(|pods| pods.name).filter(is_missing));
    let first = kinds.first()?;
    let edits = kinds.iter().map(|kind| config.set(&format!("{kind}.maxUnavailable"), "1"));
    let found = config.found("CHART-BUDGET", &format!("{first}.replicas"), &[("pods", &list(&kinds))]);
    Some(found.fixed_by(config.fix(edits)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_built_in_refusal_is_checked() {
        for (what, _) in CHECKS {
            assert!(
                versions::refuses(versions::newest(), what) || versions::refuses((6, 55, 0), what),
                "{what}"
            );
        }
        let unknown = versions::refusals().find(|what| CHECKS.iter().all(|(known, _)| known != what));
        assert_eq!(unknown, None, "has no check");
    }
}
