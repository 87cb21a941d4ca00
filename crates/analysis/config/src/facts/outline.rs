//! Makes the `Outline` of a reader's files.

use ringside_cluster::facts::tuning::Tunable;
use ringside_cluster::facts::{
    ChartChoice, ClusterFacts, Launcher, Outline, OutlineInstaller, ReleaseTool, ResourceNames,
};
use ringside_engine::base::go::duration;
use ringside_engine::base::numbers::parse_number;
use serde_json::{Map, Value, json};

use super::periods::parse_model_duration;
use crate::helm::retired;
use crate::keys::flag_name;
use crate::pod_spec::{HOSTNAME_LABEL, is_local_storage};
use crate::release::documents::Cursor;
use crate::release::installer::{Installer, RENAMING_FIELDS, Tool};

use crate::source::file::ConfigFile;
use crate::source::helm_command::find_names;
use crate::syntax::terraform;
use crate::syntax::yaml::{NodeId, NodeKind, YamlTree};
use crate::value::{is_unknown, parse_bool};

/// It stands for a text that may be a secret. The reader takes it for unknown.
pub(super) const MASK: &str = "${MASKED}";
/// Aliases can make a small text stand for a huge tree.
const MAX_NODES: usize = 20_000;
const MAX_DEPTH: usize = 32;

/// The keys whose texts decide a fact, or are printed in a step.
const KEPT_KEYS: [&str; 29] = [
    "active_index_directory",
    "cache_location",
    "chunks_directory",
    "configStorageType",
    "delete_request_store",
    "deploymentMode",
    "dir",
    "directory",
    "from",
    "horizontal_scaling_mode",
    "instance_addr",
    "kind",
    "maxUnavailable",
    "minAvailable",
    "mountPath",
    "object_store",
    "path",
    "path_prefix",
    "prefix",
    "rules_directory",
    "schema",
    "shared_store",
    "store",
    "tag",
    "target",
    "tokens_file_path",
    "type",
    "whenDeleted",
    "whenScaled",
];
const KEPT_FLAGS: [&str; 10] = [
    "-common.path-prefix=",
    "-common.storage.filesystem.",
    "-common.storage.ring.heartbeat-",
    "-common.storage.ring.store=",
    "-ring.",
    "-config.",
    "-distributor.",
    "-ingester.",
    "-local.",
    "-target=",
];
const VOLUME_LISTS: [&str; 4] = ["claims", "extraVolumeClaimTemplates", "extraVolumeMounts", "extraVolumes"];

/// Whether it can stand in a command and in YAML without quotes.
pub(crate) fn is_plain_word(text: &str) -> bool {
    (1..=200).contains(&text.len()) && text.chars().all(|c| c.is_ascii_alphanumeric() || "_./%=-".contains(c))
}

struct Masker<'a> {
    tree: &'a YamlTree,
    remaining_nodes: usize,
}

impl Masker<'_> {
    /// `keys` lead to the node. `None` if it is too large.
    fn mask(&mut self, id: NodeId, keys: &mut Vec<String>) -> Option<Value> {
        self.remaining_nodes = self.remaining_nodes.checked_sub(1)?;
        if keys.len() > MAX_DEPTH {
            return None;
        }
        let node = self.tree.node(id);
        match &node.kind {
            _ if node.is_null() => Some(Value::Null),
            NodeKind::Scalar { .. } if is_unknown(node) => Some(MASK.into()),
            NodeKind::Scalar { text, is_plain } => Some(mask_scalar(text, *is_plain, keys)),
            NodeKind::Seq { items, .. } => {
                items.iter().map(|item| self.mask_below(item.node, "", keys)).collect()
            }
            NodeKind::Map { .. } => {
                let mut map = Map::new();
                for (key, entry) in self.tree.flat_entries(id) {
                    let value = self.mask_below(entry.value.node, &key, keys)?;
                    map.insert(key, value);
                }
                Some(map.into())
            }
        }
    }

    /// An item of a list has an empty key.
    fn mask_below(&mut self, id: NodeId, key: &str, keys: &mut Vec<String>) -> Option<Value> {
        keys.push(key.to_owned());
        let value = self.mask(id, keys);
        keys.pop();
        value
    }
}

fn is_tuning_flag(argument: &str) -> bool {
    let name = argument.trim_start_matches('-').split('=').next().unwrap_or_default();
    Tunable::ALL.iter().any(|setting| flag_name(setting.row().key) == name)
}

fn mask_scalar(text: &str, is_plain: bool, keys: &[String]) -> Value {
    let key = keys.last().map_or("", String::as_str);
    let is_below = |names: &[&str]| keys.iter().any(|key| names.contains(&&**key));
    let may_be_secret = ["auth", "cred", "env", "id", "key", "pass", "secret", "token", "user", "value"]
        .iter()
        .any(|word| key.to_lowercase().contains(word));
    let is_limit = key.ends_with("_per_user") || key.ends_with("_idle_period") || key == "num_tokens";
    let is_amount = parse_number(text).is_some() || duration::parse(text).is_ok();

    let is_kept = KEPT_KEYS.contains(&key)
        || key == "period" && parse_model_duration(text).is_some()
        || key.starts_with("storageClass") && is_local_storage(text)
        || matches!(key, "key" | "operator") && matches!(text, HOSTNAME_LABEL | "metadata.name" | "In")
        || key == "name" && is_below(&VOLUME_LISTS)
        || key.is_empty() && is_below(&["extraArgs"]) && KEPT_FLAGS.iter().any(|flag| text.starts_with(flag))
        || key.is_empty() && is_below(&["extraArgs"]) && is_tuning_flag(text)
        || is_amount && !key.is_empty() && (is_limit || !may_be_secret);
    match parse_bool(text) {
        Some(is_on) if is_plain => is_on.into(),
        Some(_) => text.into(),
        None if text.is_empty() => text.into(),
        None if !(is_kept && is_plain_word(text)) => MASK.into(),
        None if is_plain && let Ok(number @ Value::Number(_)) = serde_json::from_str(text) => number,
        None => text.into(),
    }
}

pub(super) fn mask(tree: &YamlTree, id: NodeId) -> Option<Value> {
    Masker { tree, remaining_nodes: MAX_NODES }.mask(id, &mut Vec::new())
}

pub(crate) fn find_tool(text: &str, tree: &YamlTree) -> ReleaseTool {
    if terraform::has_release(text) {
        return ReleaseTool::Terraform;
    }

    let tool_of = |document: &NodeId| {
        if tree.text_at(*document, "kind") == Some("ApplicationSet") {
            return Some(ReleaseTool::Argo);
        }
        match Installer::read(Cursor::new(tree, *document))?.tool {
            Tool::Argo => Some(ReleaseTool::Argo),
            Tool::Flux => Some(ReleaseTool::Flux),
            Tool::Helmfile => Some(ReleaseTool::Helmfile),
            Tool::Kustomize => Some(ReleaseTool::Kustomize),
            Tool::K3s => Some(ReleaseTool::K3s),
            Tool::WrapperChart => None,
        }
    };
    tree.documents.iter().find_map(tool_of).unwrap_or_default()
}

/// A wrong name could send a command to another Loki, so one that something may override is left out.
fn read_names(file: &ConfigFile<'_>) -> ResourceNames {
    let tree = &file.tree;
    let is_overridden = tree.all_entries().any(|entry| {
        entry.key == "namespaceOverride"
            && tree.node(entry.value.node).text().is_some_and(|it| !matches!(it, "" | "null"))
    });
    let is_renamed = tree.documents.iter().any(|root| {
        tree.text_at(*root, "kind").is_none_or(|kind| kind == "Kustomization")
            && RENAMING_FIELDS.iter().any(|field| tree.text_at(*root, field).is_some())
    });

    if is_overridden || is_renamed {
        ResourceNames::default()
    } else if file.layering.names != ResourceNames::default() {
        file.layering.names.clone()
    } else {
        file.startup.names.clone().or_else(|| find_names(file.text)).unwrap_or_default()
    }
}

/// `None` for a part of a configuration, and for what a running Loki prints.
pub(super) fn make_outline(file: &ConfigFile<'_>, facts: &ClusterFacts) -> Option<Outline> {
    let word = |text: &Option<String>| text.clone().filter(|text| is_plain_word(text));
    let mut document = mask(&file.tree, file.chart_values.unwrap_or(file.root))?;
    let installer = if file.chart_values.is_some() {
        if file.is_copy_of_defaults()
            && let Some(Value::Object(section)) = document.get_mut("loki")
        {
            section.remove("config");
        }
        let named =
            file.retired_chart.filter(|chart| **chart != retired::LOKI_2).map(|chart| chart.name.to_owned());
        OutlineInstaller::Chart(ChartChoice {
            name: named.or(word(&file.chart.name)),
            version: file.chart.version,
            range: [file.chart.range.min, file.chart.range.max],
            subchart: word(&file.layering.subchart),
            is_only_rendered: file.layering.is_only_rendered,
            tool: find_tool(file.text, &file.tree),
        })
    } else if file.is_partial || file.is_dump() {
        return None;
    } else {
        let startup = &file.startup;
        if let Some(flag) = startup.flags.get("server.http-listen-port") {
            let port = flag.values.as_ref().and_then(|values| values.last()?.parse::<u16>().ok());
            let server = json!({ "http_listen_port": port.map_or(MASK.into(), Value::from) });
            document.as_object_mut()?.insert("server".to_owned(), server);
        }
        OutlineInstaller::Other(Launcher {
            platform: facts.platform.as_read()?,
            service: word(&startup.ingester_service),
            target: word(&startup.ingester_target),
            compose_files: Vec::new(),
            given_files: Vec::new(),
            published_ports: Vec::new(),
            is_for_swarm: false,
            loki_version: file.loki_version,
            mounts: startup.kept_paths().filter(|path| is_plain_word(path)).map(str::to_owned).collect(),
            has_all_mounts: startup.has_all_mounts,
            uses_config_of_image: startup.uses_config_of_image,
            has_config_built_in: startup.has_config_built_in,
        })
    };
    Some(Outline {
        document,
        installer,
        leftover: facts.main_leftover(),
        open_without_version: Vec::new(),
        names: read_names(file),
    })
}
