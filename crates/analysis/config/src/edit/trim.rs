//! Removes what a file says about other programs than Loki. The remaining lines keep their numbers.

use std::collections::BTreeSet;
use std::ops::Range;

use ringside_engine::base::collect::CollectTree;
use ringside_engine::base::sort;

use super::Edit;
use super::diff::apply_edits;
use crate::source::service::compose_root;
use crate::syntax::excerpt::mentions_loki;
use crate::syntax::yaml::{MapEntry, NodeId, NodeKind, YamlTree};

/// The charts that are often installed together with Loki's.
const OTHER_CHARTS: &str = "grafana prometheus kube-prometheus-stack promtail alloy fluent-bit filebeat logstash \
                            tempo mimir postgresql mysql redis";
/// Where values are: in a file of their own, in a HelmRelease, and in an Application.
const VALUES_PATHS: [&str; 3] = ["", "spec.values.", "spec.source.helm.valuesObject."];

/// Empties other services of a Compose file, other charts' values, and unrelated objects among manifests.
pub fn keep_lokis_parts(text: &str) -> String {
    let text = &without_other_objects(text);
    let tree = YamlTree::parse(text, 0..text.len()).unwrap_or_default();
    let mut others = Vec::new();
    for &document in &tree.documents {
        if let Some(services) = compose_root(&tree, document) {
            let services = tree.node(services).entries();
            let base_of =
                |service| tree.text_at(service, "extends.service").or(tree.text_at(service, "extends"));
            let extended: BTreeSet<_> =
                services.iter().filter_map(|it| base_of(it.value.node)).collect_tree();
            others.extend(
                services
                    .iter()
                    .filter(|it| !extended.contains(&*it.key) && is_other_service(&tree, it, text)),
            );
            continue;
        }
        for path in VALUES_PATHS {
            others
                .extend(OTHER_CHARTS.split(' ').filter_map(|it| tree.find(document, &format!("{path}{it}"))));
        }
    }

    let mut edits: Vec<_> = others.into_iter().filter_map(|entry| empty(&tree, entry, text)).collect();
    sort::by_key(&mut edits, |edit| edit.range.start);
    edits.dedup_by(|next, previous| next.range.start < previous.range.end);
    apply_edits(text, 0..text.len(), &edits)
}

fn line_breaks(text: &str) -> String {
    "\n".repeat(text.matches('\n').count())
}

fn is_other_service(tree: &YamlTree, service: &MapEntry, text: &str) -> bool {
    let runs_other = match tree.node_at(service.value.node, "image") {
        Some(image) => !mentions_loki(text.get(image.span.clone()).unwrap_or_default()),
        // Without either, it may add to Loki's service in another file.
        None => tree.get(service.value.node, "build").is_some(),
    };
    runs_other && !mentions_loki(&service.key)
}

/// The key and its switch stay, because they tell the charts apart.
fn empty(tree: &YamlTree, entry: &MapEntry, text: &str) -> Option<Edit> {
    let range = value_range(tree, entry, text)?;
    let source = text.get(range.clone())?;
    let mut anchors = source.split_whitespace().filter_map(|word| word.strip_prefix('&'));
    if anchors.any(|name| name.starts_with(char::is_alphanumeric)) {
        return None;
    }
    let switch = match tree.text_at(entry.value.node, "enabled") {
        Some(value @ ("true" | "false")) => format!("\"enabled\": {value}"),
        _ => String::new(),
    };
    Some(Edit::new(range, format!(": {{{switch}}}{}", line_breaks(source))))
}

/// From the end of a key to the end of its mapping.
fn value_range(tree: &YamlTree, entry: &MapEntry, text: &str) -> Option<Range<usize>> {
    let node = tree.node(entry.value.node);
    let NodeKind::Map { is_flow, .. } = node.kind else { return None };
    if entry.value.is_alias || entry.span.is_empty() {
        return None;
    }
    if is_flow {
        return Some(entry.span.end..node.span.end);
    }

    let indent = text.get(..entry.span.start)?.rsplit('\n').next()?.len();
    let is_inside = |line: &&str| {
        let content = line.trim_start();
        content.is_empty() || content.starts_with('#') || line.len() - content.len() > indent
    };
    let mut lines = text.get(entry.span.end..)?.split_inclusive('\n');
    let length = lines.next()?.len() + lines.take_while(is_inside).map(str::len).sum::<usize>();
    Some(entry.span.end..entry.span.end + length)
}

fn without_other_objects(text: &str) -> String {
    const SEPARATOR: &str = "\n---";

    let of_loki: String = text.split(SEPARATOR).filter(|document| mentions_loki(document)).collect();
    // Another file may name any of these.
    if !of_loki.contains("containers:") {
        return text.to_owned();
    }
    let words = of_loki.split(|c: char| !c.is_alphanumeric() && !"-.".contains(c)).collect_tree();
    let documents = text.split(SEPARATOR).map(|document| {
        let tree = YamlTree::parse(document, 0..document.len()).unwrap_or_default();
        match tree.documents[..] {
            [root] if !mentions_loki(document) && is_other_object(&tree, root, &words) => {
                line_breaks(document)
            }
            _ => document.to_owned(),
        }
    });
    documents.collect::<Vec<_>>().join(SEPARATOR)
}

/// Services and budgets select pods by any label, so they all stay.
fn is_other_object(tree: &YamlTree, object: NodeId, words_of_loki: &BTreeSet<&str>) -> bool {
    match tree.text_at(object, "kind") {
        Some("Deployment" | "StatefulSet" | "DaemonSet" | "Job" | "CronJob" | "Pod") => true,
        Some("ConfigMap" | "Secret") => {
            tree.text_at(object, "metadata.name").is_some_and(|it| !words_of_loki.contains(it))
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_programs_go_and_lokis_lines_keep_their_numbers() {
        for text in [
            "services:\n  shop:\n    image: private\n    depends_on: [loki]\n  logs:\n    image: grafana/loki\n",
            "services:\n  shop: {image: private}\n  logs:\n    image: grafana/loki\n",
            "grafana:\n  enabled: true\n  motto: private\nloki:\n    image: {repository: grafana/loki}\n",
            "kind: ConfigMap\nmetadata: {name: private}\n---\nkind: Pod\nspec:\n  containers:\n  - image: grafana/loki\n",
        ] {
            let kept = keep_lokis_parts(text);

            assert!(!kept.contains("private"), "{kept}");
            assert_eq!(kept.lines().enumerate().last(), text.lines().enumerate().last());
            assert_eq!(keep_lokis_parts(&kept), kept);
        }
    }
}
