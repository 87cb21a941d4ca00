//! Cuts large manifests down to Loki's objects. Manifests may be much larger than a configuration, but the readers
//! of configurations have to find Loki in them.

use std::borrow::Cow;
use std::collections::BTreeSet;

use ringside_engine::base::collect::CollectTree;

use super::error::{MAX_MANIFEST_BYTES, MAX_SCALAR_BYTES};

/// A larger ConfigMap or Secret without Loki's sections holds data, such as dashboards or a Helm release.
const MAX_SETTINGS_BYTES: usize = 64 << 10;

/// Empties the lines of other programs' objects, so that all lines keep their numbers. It borrows a text that needs no
/// excerpt, and one that is over the limit for manifests, which its reader then refuses.
pub(crate) fn excerpt_if_large(text: &str) -> Cow<'_, str> {
    if !(MAX_SCALAR_BYTES..=MAX_MANIFEST_BYTES).contains(&text.len()) {
        return text.into();
    }

    let objects: Vec<_> = split_objects(text).into_iter().map(Object::new).collect();
    let of_loki = objects.iter().filter(|it| !it.holds_data() && it.is_about_loki());
    let words = of_loki.flat_map(|it| it.text.split(|c| !is_name_char(c))).collect_tree();

    let mut excerpt = String::new();
    let mut left_out = None;
    for object in &objects {
        if object.is_needed(&words) {
            excerpt += object.text;
        } else {
            left_out = left_out.or(object.kind);
            excerpt.extend(object.text.matches('\n'));
        }
    }
    match left_out {
        None => text.into(),
        // An error then names what the file has, and doesn't call it empty.
        Some(kind) if excerpt.trim().is_empty() => format!("apiVersion: v1\nkind: {kind}\n").into(),
        Some(_) => excerpt.into(),
    }
}

/// MinIO holds Loki's chunks, and the rollout operator restarts its pods.
pub(crate) fn mentions_loki(text: &str) -> bool {
    let text = text.to_ascii_lowercase();
    ["loki", "enterprise-logs", "minio", "rollout-operator"].iter().any(|word| text.contains(word))
}

/// A document, or an item of a `List`.
struct Object<'a> {
    text: &'a str,
    /// `None` unless it is one of Kubernetes.
    kind: Option<&'a str>,
}

impl<'a> Object<'a> {
    fn new(text: &'a str) -> Self {
        let fields = || text.lines().filter_map(read_field);
        let top = fields().next().map(|(column, ..)| column);
        let get = |wanted| fields().find(|(column, key, _)| Some(*column) == top && *key == wanted);
        Self { text, kind: get("apiVersion").and_then(|_| get("kind")).map(|(.., kind)| kind) }
    }

    fn holds_data(&self) -> bool {
        matches!(self.kind, Some("ConfigMap" | "Secret"))
    }

    fn is_about_loki(&self) -> bool {
        self.kind != Some("CustomResourceDefinition") && mentions_loki(self.text)
    }

    fn is_needed(&self, words_of_loki: &BTreeSet<&str>) -> bool {
        match self.kind {
            // A Service may select Loki's pods by any label.
            None | Some("List" | "Service") => true,
            _ if !self.holds_data() => self.is_about_loki(),
            _ if ["schema_config", "schemaConfig"].iter().any(|key| self.text.contains(key)) => true,
            _ if self.text.len() > MAX_SETTINGS_BYTES || self.text.contains(".json") => false,
            _ => self.names().any(|name| mentions_loki(name) || words_of_loki.contains(name)),
        }
    }

    /// The values of all its keys `name`, also in a flow mapping.
    fn names(&self) -> impl Iterator<Item = &'a str> {
        let fields = self.text.split(['\n', '{', '}', ',']).filter_map(read_field);
        fields.filter(|(_, key, _)| *key == "name").map(|(.., name)| name)
    }
}

fn is_name_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '-' || c == '.'
}

/// The column, the key and the first word of the value, in YAML or in JSON.
fn read_field(line: &str) -> Option<(usize, &str, &str)> {
    let content = line.trim_start_matches([' ', '-']);
    if content.starts_with('#') {
        return None;
    }
    let (key, value) = content.split_once(':')?;
    let word = value.split(|c| !is_name_char(c)).find(|word| !word.is_empty());
    Some((line.len() - content.len(), key.trim_matches('"'), word.unwrap_or_default()))
}

#[derive(Clone, Copy)]
enum Place {
    Document,
    BeforeItems,
    /// With the indentation of the items.
    Items(usize),
}

/// The parts make up the whole text. It goes by lines, because parsing is what the excerpt has to spare.
fn split_objects(text: &str) -> Vec<&str> {
    let items_key = if text.trim_start().starts_with('{') { "\"items\": [" } else { "items:" };
    let mut objects = Vec::new();
    let (mut place, mut start, mut offset) = (Place::Document, 0, 0);

    for line in text.split_inclusive('\n') {
        let content = line.trim();
        let indent = line.len() - line.trim_start().len();
        let begins_object;
        (place, begins_object) = match place {
            _ if content.is_empty() || content.starts_with('#') => (place, false),
            _ if line.starts_with("---") => (Place::Document, true),
            Place::Document if content == items_key && (indent == 0 || content.ends_with('[')) => {
                (Place::BeforeItems, false)
            }
            Place::Document => (place, false),
            Place::BeforeItems => (Place::Items(indent), true),
            Place::Items(own) if indent > own || indent == own && content.starts_with('}') => (place, false),
            Place::Items(own) if indent == own && content.starts_with(['-', '{']) => (place, true),
            Place::Items(_) => (Place::Document, true),
        };
        if begins_object {
            objects.push(&text[start..offset]);
            start = offset;
        }
        offset += line.len();
    }
    objects.push(&text[start..]);
    objects
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::manifests::object::parse_manifests;

    fn object(kind: &str, name: &str, content: &str) -> Value {
        json!({ "apiVersion": "v1", "data": { "key": content }, "kind": kind, "metadata": { "name": name } })
    }

    fn to_yaml(object: &Value) -> String {
        object.as_object().unwrap().iter().map(|(key, value)| format!("{key}: {value}\n")).collect()
    }

    #[test]
    fn lokis_objects_stay_on_their_lines_in_a_stream_and_in_a_list() {
        let bulk = "loki ".repeat(MAX_SCALAR_BYTES / 5);
        let objects = [
            object("CustomResourceDefinition", "lokistacks", &bulk),
            object("StatefulSet", "loki", "mounts credentials"),
            object("ConfigMap", "loki-dashboards", &bulk),
            object("Secret", "credentials", ""),
            object("Secret", "of-a-shop", ""),
            object("ConfigMap", "settings", "schema_config: {}"),
            object("Deployment", "shop", ""),
        ];
        let documents = objects.each_ref().map(to_yaml);
        let items = documents.each_ref().map(|it| format!("- {}\n", it.trim_end().replace('\n', "\n  ")));

        for text in [
            documents.join("---\n"),
            documents.join("---\n").replace('\n', "\r\n"),
            format!("apiVersion: v1\nitems:\n{}kind: List\n", items.concat()),
            format!("{:#}", json!({ "apiVersion": "v1", "items": objects, "kind": "List" })),
        ] {
            let excerpt = excerpt_if_large(&text);
            let kept = parse_manifests(&excerpt, 10).unwrap().unwrap();
            let names: Vec<_> = kept.iter().map(|it| it.text_at("metadata.name")).collect();

            assert_eq!(names, ["loki", "credentials", "settings"]);
            assert!(excerpt.lines().zip(text.lines()).all(|(kept, line)| kept.is_empty() || kept == line));
        }
    }

    #[test]
    fn large_values_and_small_manifests_stay_whole() {
        let values = format!("loki:\n  kind: x\n{}", "# A comment\n".repeat(MAX_SCALAR_BYTES / 10));

        for text in [values, to_yaml(&object("Deployment", "shop", ""))] {
            assert!(matches!(excerpt_if_large(&text), Cow::Borrowed(_)));
        }
    }
}
