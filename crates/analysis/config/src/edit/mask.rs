//! Masks the secrets in the configuration of a running Loki, and keeps all that the rules read.

use ringside_engine::dskit::settings;

use super::changes::{is_safe_to_show, may_be_secret};
use super::redact::replace_scalars;
use crate::syntax::yaml::YamlTree;

/// The endings of keys whose values name a place on disk, a peer or a choice.
const PLAIN_ENDINGS: [&str; 21] = [
    "_addr",
    "_file",
    "_level",
    "_location",
    "_path",
    "_type",
    "_zone",
    "address",
    "dir",
    "directory",
    "endpoints",
    "from",
    "host",
    "instance_id",
    "interface_names",
    "mode",
    "prefix",
    "schema",
    "store",
    "target",
    "topic",
];

/// Replaces each value that isn't known to be harmless, tells `on_masked` its key and value, and removes comments.
/// `None` unless the text is a YAML mapping.
///
/// `/config` shows the pod's own address where the file has a variable. `own_ip` becomes one again, so that the
/// rules don't take it for an address that all pods share.
pub fn mask_config(text: &str, own_ip: &str, on_masked: &mut dyn FnMut(&str, &str)) -> Option<String> {
    replace_scalars(text, &|_, _| false, &mut |scalar| {
        let (path, value) = (scalar.path.trim_start_matches('.'), scalar.text);
        if !own_ip.is_empty() && value == own_ip {
            return Some("${POD_IP}");
        }
        if is_harmless(path, value) {
            return None;
        }
        if scalar.is_template {
            return Some("${REDACTED}");
        }
        on_masked(path, value);
        Some("REDACTED")
    })
}

fn is_harmless(path: &str, value: &str) -> bool {
    let key = path.rsplit('.').next().unwrap_or(path);
    // A webhook has its token in the path of its URL.
    let has_url_path = value.split_once("://").is_some_and(|(_, rest)| rest.trim_matches('/').contains('/'));
    let is_plain_key = settings::find(path).is_some()
        || PLAIN_ENDINGS.iter().any(|ending| key.ends_with(ending))
            && !path.contains("header")
            && (!may_be_secret(path) || key.ends_with("_path") || key.ends_with("_file"));
    matches!(value, "" | "true" | "false")
        || !value.contains('\n') && (is_safe_to_show(path, value) || is_plain_key && !has_url_path)
}

/// The text of the value at a dotted path, unless it is a template.
pub fn find_scalar(text: &str, path: &str) -> Option<String> {
    let tree = YamlTree::parse(text, 0..text.len()).ok()?;
    tree.node_at(*tree.documents.first()?, path)?.literal().map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_are_masked_wherever_they_stand_and_ring_settings_are_kept() {
        let text = "# hunter0\nauth_enabled: false\ncommon:\n  replication_factor: 3\n  instance_addr: 10.0.0.7\n  \
                    ring: {kvstore: {store: etcd, etcd: {password: 12345678}}}\n  storage:\n    \
                    s3: {s3: 's3://a:hunter1@b/c', secret_access_key: hunter2, session_token: '${T:-hunter3}'}\n    \
                    gcs:\n      service_account: |\n        hunter4\nruler:\n  alertmanager_url: https://a/hunter5\n  \
                    remote_write: {client: {headers: {X-Host: hunter6, x-address: hunter7}}}\n  new_key: hunter8\n";
        let mut keys = Vec::new();
        let masked = mask_config(text, "10.0.0.7", &mut |key, _| keys.push(key.to_owned())).unwrap();
        assert!(!masked.contains("hunter") && !masked.contains("12345678"), "{masked}");
        for kept in
            ["auth_enabled: false", "replication_factor: 3", "store: etcd", "instance_addr: ${POD_IP}"]
        {
            assert!(masked.contains(kept), "{masked}");
        }
        assert!(keys.contains(&"common.storage.s3.secret_access_key".to_owned()), "{keys:?}");
    }
}
