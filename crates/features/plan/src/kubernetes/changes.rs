//! Lists the differences between two installations, without anything that may be a secret.

use std::collections::BTreeSet;

use ringside_config::manifests::installation::Installation;
use ringside_config::manifests::object::{ObjectId, is_workload_kind};
use ringside_config::manifests::yaml::Node;
use ringside_config::{ConfigChange, diff_configs};
use ringside_engine::base::redact::redact;
use ringside_engine::base::sort;
use ringside_engine::sim::Target;

const MAX_CHANGES: usize = 1_000;
/// The only fields whose values are shown. Arguments, variables and annotations may hold credentials.
const SHOWN_FIELDS: [&str; 15] = [
    "cpu",
    "image",
    "maxReplicas",
    "maxSurge",
    "maxUnavailable",
    "memory",
    "minReplicas",
    "partition",
    "podManagementPolicy",
    "publishNotReadyAddresses",
    "replicas",
    "serviceName",
    "storage",
    "storageClassName",
    "terminationGracePeriodSeconds",
];

/// The differences in the ingesters' configuration, by Loki's keys.
pub(super) fn config_changes(old: &Installation, new: &Installation) -> Vec<ConfigChange> {
    let (Some((_, before)), Some((_, after))) = (&old.config, &new.config) else { return Vec::new() };
    let mut changes = diff_configs((&before.text, &before.report), (&after.text, &after.report));
    changes.iter_mut().for_each(|change| change.line = change.line.map(|line| after.manifest_line(line)));
    changes
}

/// The differences in the objects `ids`, with those of Loki's workloads first.
pub(super) fn object_changes(old: &Installation, new: &Installation, ids: &[&ObjectId]) -> Vec<ConfigChange> {
    let mut ids = ids.to_vec();
    sort::by_key(&mut ids, |id| {
        let workload = new.workloads.get(id).or(old.workloads.get(id));
        (workload.is_none_or(|workload| !workload.runs(Target::has_ingester)), workload.is_none())
    });
    let mut changes = Vec::new();
    for id in ids {
        let (before, after) = (old.objects.get(id), new.objects.get(id));
        match before.zip(after) {
            Some((before, after))
                if is_workload_kind(&id.kind)
                    || matches!(&*id.kind, "Service" | "HorizontalPodAutoscaler") =>
            {
                diff(&format!("{id}, spec"), before.get("spec"), after.get("spec"), &mut changes);
            }
            // New labels, as from every version of a chart, would drown the rest.
            Some((before, after)) if have_same_content(before, after) => {
                let [before, after] = [before, after].map(|object| object.at("metadata.annotations"));
                diff(&format!("{id}, annotations"), before, after, &mut changes);
            }
            _ => {
                let was = before.map(|_| "…".to_owned());
                let is = after.map(|_| was.clone().unwrap_or("added".into()));
                changes.push(ConfigChange { key: id.to_string(), was, is, line: after.map(|it| it.line) });
            }
        }
    }
    changes.truncate(MAX_CHANGES);
    changes
}

/// Whether two objects differ in nothing but their metadata.
pub(super) fn have_same_content(old: &Node, new: &Node) -> bool {
    let is_content = |(key, _): &(&str, &Node)| !matches!(*key, "metadata" | "apiVersion");
    old.entries().filter(is_content).eq(new.entries().filter(is_content))
}

fn diff(path: &str, old: &Node, new: &Node, changes: &mut Vec<ConfigChange>) {
    if changes.len() >= MAX_CHANGES || old == new {
        return;
    }
    let is_free_form =
        ["annotations", "labels", "Labels", "selector"].iter().any(|field| path.ends_with(field));
    if old.is_map() && new.is_map() && !is_free_form {
        for key in old.entries().chain(new.entries()).map(|(key, _)| key).collect::<BTreeSet<_>>() {
            let shown_key: String = redact(key).chars().take(63).collect();
            diff(&format!("{path}.{shown_key}"), old.get(key), new.get(key), changes);
        }
    } else if !old.items().is_empty() && old.items().len() == new.items().len() {
        for (index, (old, new)) in old.items().iter().zip(new.items()).enumerate() {
            diff(&format!("{path}[{index}]"), old, new, changes);
        }
    } else {
        let line = Some(new.line).filter(|line| *line > 0);
        changes.push(ConfigChange { key: path.to_owned(), was: show(path, old), is: show(path, new), line });
    }
}

fn show(path: &str, node: &Node) -> Option<String> {
    let is_shown = path.rsplit('.').next().is_some_and(|field| SHOWN_FIELDS.contains(&field));
    let is_plain = |text: &&str| {
        text.len() < 100 && text.chars().all(|c| c.is_ascii_alphanumeric() || "-._/:%".contains(c))
    };
    (!node.is_null()).then(|| node.text().filter(|_| is_shown).filter(is_plain).unwrap_or("…").to_owned())
}
