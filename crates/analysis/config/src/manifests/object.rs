//! Kubernetes objects by identity, read from a stream of manifests.

use std::collections::BTreeMap;
use std::fmt;

use base64::Engine as _;
use ringside_cluster::platform::safe_name_or;

use super::yaml::{Node, parse_until};
use crate::ConfigError;

/// What makes two manifests describe the same object.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct ObjectId {
    pub name: String,
    pub kind: String,
    pub namespace: String,
}

impl ObjectId {
    /// Another object in the same namespace.
    pub fn sibling(&self, kind: &str, name: &str) -> Self {
        Self { name: name.to_owned(), kind: kind.to_owned(), namespace: self.namespace.clone() }
    }

    /// The name, or a placeholder if it isn't safe to print in a command.
    pub fn safe_name(&self) -> &str {
        safe_name_or(&self.name, "NAME")
    }
}

impl fmt::Display for ObjectId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind: String = self.kind.chars().filter(char::is_ascii_alphanumeric).take(63).collect();
        write!(formatter, "{kind} {}", self.safe_name())
    }
}

pub type Objects = BTreeMap<ObjectId, Node>;

pub fn is_workload_kind(kind: &str) -> bool {
    matches!(kind, "StatefulSet" | "Deployment" | "DaemonSet")
}

/// Whether `text` may hold a workload. This spares values files a parser that doesn't know templates.
pub fn mentions_workload(text: &str) -> bool {
    let is_sign = |line: &str| {
        line.starts_with("apiVersion:") && line.contains("apps/v1") || line.trim_end() == "kind: List"
    };
    text.contains("apps/v1") && (text.trim_start().starts_with('{') || text.lines().any(is_sign))
}

/// Parses a stream of manifests, and unpacks its `List`s. `None` as soon as there are more than
/// `max_workloads`.
pub(crate) fn parse_manifests(text: &str, max_workloads: usize) -> Result<Option<Vec<Node>>, ConfigError> {
    let mut workload_count = 0;
    let documents = parse_until(&without_helm_output(text), &mut |entries| {
        // A reference to a workload also has its kind, but no metadata.
        let kind = entries.get("kind").and_then(Node::text);
        workload_count += usize::from(kind.is_some_and(is_workload_kind) && entries.contains_key("metadata"));
        workload_count > max_workloads
    })?;
    let unpack = |mut document: Node| match document.text_at("kind") {
        "List" => document.take("items").map(Node::into_items).unwrap_or_default(),
        _ => vec![document],
    };
    Ok((workload_count <= max_workloads).then(|| documents.into_iter().flat_map(unpack).collect()))
}

/// Blanks what Helm prints around manifests: warnings, and the other sections of `--dry-run`.
fn without_helm_output(text: &str) -> String {
    const NOISE: [&str; 6] = ["WARNING:", "coalesce.go:", "walk.go:", "level=", "Pulled: ", "Digest: "];
    let mut is_inside = !text.lines().any(|line| line == "MANIFEST:");
    let lines = text.lines().map(|line| {
        if matches!(line, "HOOKS:" | "MANIFEST:" | "NOTES:") {
            is_inside = line != "NOTES:";
            return "---";
        }
        if is_inside && !NOISE.iter().any(|start| line.starts_with(start)) { line } else { "" }
    });
    lines.flat_map(|line| [line, "\n"]).collect()
}

/// The namespace of the first workload that names one.
pub(crate) fn first_namespace(documents: &[Node]) -> Option<String> {
    let workloads = documents.iter().filter(|document| is_workload_kind(document.text_at("kind")));
    workloads.filter_map(|document| document.at("metadata.namespace").text()).next().map(str::to_owned)
}

/// Indexes the documents, without what the API server adds to them. Documents that aren't objects get the kind
/// `Document`. Also returns an object of which there are two different manifests.
pub fn index(documents: Vec<Node>, default_namespace: &str) -> (Objects, Option<ObjectId>) {
    let mut objects = Objects::new();
    let mut unnamed_count = 0;
    let mut repeated = None;
    for mut document in documents.into_iter().filter(|document| !hook_events(document).contains("test")) {
        let name = document.at("metadata.name").text();
        unnamed_count += usize::from(name.is_none());
        let name = name.map_or_else(|| format!("unnamed-{unnamed_count}"), str::to_owned);
        let kind = document.get("kind").text().unwrap_or("Document").to_owned();
        let namespace = document.at("metadata.namespace").text().filter(|namespace| !namespace.is_empty());
        let namespace = namespace.unwrap_or(default_namespace).to_owned();
        document.take("status");
        for key in ["namespace", "creationTimestamp", "generation", "managedFields", "resourceVersion", "uid"]
        {
            document.take(&format!("metadata.{key}"));
        }
        if is_workload_kind(&kind) || matches!(&*kind, "Service" | "ConfigMap" | "Secret" | "Job") {
            document.prune();
        }
        let id = ObjectId { name, kind, namespace };
        if objects.get(&id).is_some_and(|other| *other != document) {
            repeated = Some(id.clone());
        }
        objects.insert(id, document);
    }
    (objects, repeated)
}

/// The events at which Helm or Argo CD runs this object as a hook; empty for an ordinary object.
pub fn hook_events(object: &Node) -> &str {
    let annotations = object.at("metadata.annotations");
    let mut values = ["helm.sh/hook", "argocd.argoproj.io/hook"].into_iter();
    values.find_map(|key| annotations.get(key).text()).unwrap_or_default()
}

/// The text of one key of a ConfigMap or Secret, and the node that holds it.
pub fn file_content<'a>(id: &ObjectId, object: &'a Node, key: &str) -> Option<(String, &'a Node)> {
    let (plain, data) = (object.get("stringData").get(key), object.get("data").get(key));
    match (plain.text(), data.text()) {
        (Some(text), _) => Some((text.to_owned(), plain)),
        (None, Some(encoded)) if id.kind == "Secret" => {
            let encoded: String = encoded.split_whitespace().collect();
            let bytes = base64::engine::general_purpose::STANDARD.decode(encoded).ok()?;
            Some((String::from_utf8(bytes).ok()?, data))
        }
        (None, text) => Some((text?.to_owned(), data)),
    }
}
