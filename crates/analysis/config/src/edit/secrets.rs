//! Masks the secrets in any file of a cluster, and keeps its names and its line numbers.
//!
//! YAML is masked by its structure first. Then every line is searched for assignments, which also covers flags,
//! scripts, Terraform, templates and invalid YAML. Comments go as well, because old passwords end up in them.

use std::collections::BTreeSet;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use ringside_engine::base::sort;
use serde_json::Value;

use super::Edit;
use super::changes::has_secret_keys;
use super::diff::apply_edits;
use super::secret_lines::{
    MASK, MASKED_LINE, is_plain_variable, is_secret_name, mask_lines, reveals_nothing,
};
use super::secret_places::find_relevant_nodes;
use crate::source::recognise::opens_section;
use crate::source::wrapper::{block_range, expand_embedded_yaml};
use crate::syntax::yaml::{Node, NodeId, YamlTree};

/// How often a file can be encoded inside another.
const MAX_NESTING: usize = 3;

pub fn mask_secrets(text: &str) -> String {
    mask_nested(text, 0)
}

/// Whether a change of a secret could hide in this result of [`mask_secrets`].
pub fn has_masked_secrets(text: &str) -> bool {
    let mut decoded = text.split([' ', '\n', '"']).filter_map(decode_base64);
    text.contains(MASK) || decoded.any(|inner| inner.contains(MASK))
}

fn mask_nested(text: &str, nesting: usize) -> String {
    let mut tree = YamlTree::parse(text, 0..text.len()).unwrap_or_default();
    expand_embedded_yaml(&mut tree, text);
    let mut masker =
        Masker { text, tree: &tree, nesting, edits: Vec::new(), shared: BTreeSet::new(), relevant: None };
    for document in &tree.documents {
        masker.relevant = find_relevant_nodes(&tree, *document);
        masker.visit(*document, Content::Plain);
    }

    let mut edits = masker.edits;
    sort::by_key(&mut edits, |edit| edit.range.start);
    edits.dedup_by(|next, previous| next.range.start < previous.range.end);
    mask_lines(&apply_edits(text, 0..text.len(), &edits))
}

fn decode_base64(text: &str) -> Option<String> {
    let compact: String = text.split_whitespace().collect();
    String::from_utf8(BASE64_STANDARD.decode(compact).ok()?).ok()
}

fn is_configuration(text: &str) -> bool {
    text.contains('\n') && text.lines().any(|line| opens_section(line.trim()))
}

/// What a node's place says about it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Content {
    Plain,
    /// A secret, or a list of them. The entries of a mapping go by their own keys.
    Secret,
    /// A mapping with a secret under any key, such as the data of a Secret.
    SecretValues,
    /// As in `apiKeys: {KEY: tenant}`.
    SecretKeysAndValues,
    /// A process's environment, as a mapping or a list. A secret can have any name there.
    Variables,
}

struct Masker<'a> {
    text: &'a str,
    tree: &'a YamlTree,
    nesting: usize,
    edits: Vec<Edit>,
    /// The anchors that were visited as variables.
    shared: BTreeSet<NodeId>,
    /// In a Compose file, all other nodes are masked.
    relevant: Option<BTreeSet<NodeId>>,
}

impl Masker<'_> {
    fn visit(&mut self, id: NodeId, content: Content) {
        let tree = self.tree;
        let node = tree.node(id);
        let mut children: Vec<_> = node.items().iter().map(|item| (*item, content)).collect();
        for (index, entry) in node.entries().iter().enumerate() {
            if content == Content::SecretKeysAndValues && !entry.span.is_empty() {
                self.edits.push(Edit::new(entry.span.clone(), format!("{MASK}{index}")));
            }
            let inner = match content {
                Content::SecretValues | Content::SecretKeysAndValues => Content::Secret,
                Content::Variables => self.classify_variable(id, &entry.key),
                Content::Plain | Content::Secret => self.classify(id, &entry.key),
            };
            children.push((entry.value, inner));
        }

        for (child, content) in children {
            // Services often share their environment through an anchor under an `x-` key.
            if !child.is_alias || content == Content::Variables && self.shared.insert(child.node) {
                self.visit(child.node, content);
            } else if content != Content::Plain {
                // The anchor may stand under a harmless key.
                self.mask_scalar(tree.node(child.node), content);
            }
        }

        let is_relevant = self.relevant.as_ref().is_none_or(|nodes| nodes.contains(&id));
        self.mask_scalar(node, if is_relevant { content } else { Content::Secret });
    }

    fn classify(&self, map: NodeId, key: &str) -> Content {
        let sibling = |key| self.tree.text_at(map, key).unwrap_or_default();
        match key {
            "data" | "stringData" if sibling("kind") == "Secret" => Content::SecretValues,
            "headers" | "credentials" | "secretEnv" | "encryptedData" => Content::SecretValues,
            "environment" | "env" | "extraEnv" => Content::Variables,
            "value" if is_secret_name(sibling("name")) => Content::Secret,
            "kubectl.kubernetes.io/last-applied-configuration" => Content::Secret,
            _ if has_secret_keys(key) && is_secret_name(key) => Content::SecretKeysAndValues,
            _ if is_secret_name(key) => Content::Secret,
            _ => Content::Plain,
        }
    }

    /// Kubernetes gives a variable's name and value as two entries, and Compose as one.
    fn classify_variable(&self, map: NodeId, key: &str) -> Content {
        let name = match (self.tree.text_at(map, "name"), key) {
            (Some(name), "value") => name,
            (Some(_), _) => return Content::Plain,
            (None, _) => key,
        };
        if is_plain_variable(name) { Content::Plain } else { Content::Secret }
    }

    fn mask_scalar(&mut self, node: &Node, content: Content) {
        let Some(value) = node.text() else { return };
        let source = self.text.get(node.span.clone()).unwrap_or_default().trim_end();
        let is_block = block_range(node, self.text).is_some();
        let can_nest = self.nesting < MAX_NESTING;

        let mut replacement = match decode_base64(value) {
            Some(inner) if can_nest && is_configuration(&inner) => {
                BASE64_STANDARD.encode(mask_nested(&inner, self.nesting + 1))
            }
            // The search in lines reaches these.
            _ if is_configuration(value) && (is_block || node.is_template) => return,
            _ if can_nest && is_configuration(value) => {
                Value::from(mask_nested(value, self.nesting + 1)).to_string()
            }
            _ if content == Content::Plain || reveals_nothing(source.trim_matches(['"', '\''])) => return,
            _ if content == Content::Variables => match source.trim_matches(['"', '\'']).split_once('=') {
                Some((name, value)) if !is_plain_variable(name) && !reveals_nothing(value) => {
                    format!("{name}={MASK}")
                }
                _ => return,
            },
            _ if is_block => MASKED_LINE.to_owned(),
            _ => MASK.to_owned(),
        };
        if source.starts_with('"') && !replacement.starts_with('"') {
            replacement = format!("\"{replacement}\"");
        }
        let indent = source.len() - source.trim_start().len();
        replacement += &"\n".repeat(source.trim_start().matches('\n').count());
        self.edits.push(Edit::new(node.span.start + indent..node.span.start + source.len(), replacement));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn assert_masked(text: &str) {
        let masked = mask_secrets(text);
        let is_yaml = |text: &str| YamlTree::parse(text, 0..text.len()).is_ok();

        assert!(!masked.contains("hun") && has_masked_secrets(&masked), "{masked}");
        assert_eq!(masked.lines().count(), text.lines().count(), "{masked}");
        assert_eq!(mask_secrets(&masked), masked);
        assert!(is_yaml(&masked) || !is_yaml(text), "{masked}");
    }

    #[test]
    fn secrets_are_masked_once_and_lines_keep_their_numbers() {
        for text in [
            "s3: {secretAccessKey: \"hunter#1\", accessKeyId: hunter, region: eu} # hunter\n",
            "s3: s3://hunter:hun/ter@eu/logs\nurl: https://a/b?token=hunter\n",
            "url: https://hooks.slack.com/services/hunter\n",
            "gcs:\n  service_account: |\n    {\"a\": \"hunter\",\n    \"b\": 1}\n  bucket_name: logs\n",
            "env:\n  - value: hunter\n    name: DB_PASS\n",
            "environment:\n  - MINIO_ROOT_PASSWORD=my hunter\n  - \"S3_KEY=my hunter\"\n",
            "environment: {FOO: hunter, TZ: UTC}\n",
            "environment:\n  - FOO=hunter\n  - \"BAR=${BAR:-hunter}\"\n  - BAZ\n",
            "x: &a {FOO: hunter}\nenvironment: *a\n",
            "extraEnv:\n  - {name: FOO, value: hunter}\n",
            "command: loki -s3.secret-access-key=hunter --password hunter -target=all\n",
            "args:\n  - -s3.secret-access-key\n  - hunter\n",
            "args: [\"-s3.secret-access-key\", \"hunter\"]\n",
            "test: curl -u bob:hunter -H 'Authorization: Bearer hunter' localhost\n",
            "entrypoint: mc alias set local http://minio:9000 hunter hunter\n",
            "kind: Secret\nstringData:\n  anything: hunter\n",
            "x: &a hunter\npassword: *a\nheaders: {X-Mine: hunter}\napiKeys: {hunter: a}\n",
            "password: ${PASSWORD:-hunter}\n",
            "a: \"common:\\n  password: hunter\\n  b: ${B}\\n\"\n",
            "{\"password\":\"hunter\",\"a\":1}",
            "set {\n  name = \"loki.storage.s3.secretAccessKey\"\n  value = \"hunter\"\n}\n// hunter\n",
            "# helm install loki grafana/loki --set minio.rootPassword=hunter\n",
            "FROM grafana/loki\nENV API_TOKEN hunter\n",
            "broken: [\npassword: é hunter\nprivate_key: |\n  hunter\n",
            "tls:\n  key: |\n    -----BEGIN PRIVATE KEY-----\n    hunter\n    -----END PRIVATE KEY-----\n",
        ] {
            assert_masked(text);
        }
    }

    #[test]
    fn the_secrets_of_a_proxy_and_of_other_programs_are_masked() {
        let compose = [
            "    labels:\n      - traefik.http.middlewares.a.basicauth.users=admin:hunter\n",
            "    deploy:\n      labels: {name: a, caddy.basicauth.admin: hunter}\n",
            "x-shop: &shop\n  STRIPE: hunter\n  more: [{a: hunter}]\n",
            "    x-backup: {login: hunter}\n",
            "  loki-proxy:\n    image: nginx\n    command: sh -c \"add-user admin hunter\"\n",
            "  loki-proxy:\n    build: proxy\n    entrypoint: [login, hunter]\n",
            "configs:\n  users:\n    content: |\n      admin:hunter\n      bob:hunter\n",
            "configs:\n  users: {content: 'admin:hunter'}\n",
        ];
        let others = [
            "services:\n  loki:\n    labels: {login: hunter}\n",
            "snippet: |\n  proxy_set_header Authorization \"Basic hunter==\";\n",
            "snippet: \"proxy_set_header X-Api-Key hunter; set $token \\\"hunter\\\";\"\n",
            "snippet: \"if ($http_authorization != \\\"Basic hunter\\\") { return 401; }\"\n",
            "header_up Authorization Token hunter\n",
            "args: [sh, -c, \"htpasswd -bc /users admin hunter && nginx\"]\n",
            "command: [htpasswd, -bc, /users, admin, hunter]\n",
            "users: [admin:$apr1$hunter, 'bob:$$2y$$05$$hunter', eve:$6$hunter]\n",
            "docker run -l traefik.http.middlewares.a.basicauth.users=admin:hunter,bob:hunter grafana/loki\n",
        ];
        let compose = compose.map(|rest| format!("services:\n  loki:\n    image: grafana/loki\n{rest}"));
        let texts = compose.iter().map(String::as_str).chain(others);

        let leaks: Vec<_> = texts.clone().map(mask_secrets).filter(|masked| masked.contains("hun")).collect();
        assert_eq!(leaks, [""; 0]);
        texts.for_each(assert_masked);
    }

    #[test]
    fn what_loki_takes_from_elsewhere_in_a_compose_file_is_kept() {
        let text = "x-loki: &loki\n  image: grafana/loki\n  command: -target=all\n\
                    services:\n  a:\n    <<: *loki\n  b:\n    image: ${IMAGE}\n    command: [-config.file=/a]\n  \
                    c:\n    command: -ingester.wal-dir=/wal\n\
                    configs:\n  loki:\n    content: |\n      common:\n        path_prefix: /loki\n";

        assert_eq!(mask_secrets(text), text);
    }

    #[test]
    fn names_references_and_settings_are_kept() {
        let text = "# helm.sh/chart: loki-6.55.0\n# helm install loki grafana/loki-stack --version 2.9.9\n\
                    auth_enabled: false\nbucketnames: logs\nnum_tokens: 128\n\
                    tokens_file_path: /loki/tokens\nexistingSecret: s3\npassword: ${PASSWORD}\n\
                    secretKeyRef: {name: s3, key: id}\ntopologyKey: zone\nsecret:\n  secretName: loki\n\
                    env: [{name: GOMEMLIMIT, value: 1GiB}, {name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]\n\
                    environment: [S3_BUCKET=logs, FOO=$FOO]\nlabels: {env: production}\n";

        assert_eq!(mask_secrets(text), text);
        assert!(!has_masked_secrets(text));
    }

    #[test]
    fn a_configuration_in_a_secret_keeps_its_settings() {
        let secret = |password: &str| {
            let config = format!("common:\n  replication_factor: 1\n  password: {password}\n");
            format!("kind: Secret\ndata:\n  loki.yaml: {}\n", BASE64_STANDARD.encode(config))
        };

        assert_eq!(mask_secrets(&secret("hunter")), secret(MASK));
        assert!(has_masked_secrets(&secret(MASK)));
    }
}
