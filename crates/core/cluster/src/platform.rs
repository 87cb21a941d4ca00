//! The platform that a cluster's processes run on, the CLI that manages them, and which names are safe in a
//! shell command.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

/// The CLI that lists pods or containers, and shows their logs.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum PlatformCli {
    #[default]
    Kubectl,
    Oc,
    Docker,
    Podman,
}

impl PlatformCli {
    /// The name of the executable.
    pub const fn command(self) -> &'static str {
        match self {
            Self::Kubectl => "kubectl",
            Self::Oc => "oc",
            Self::Docker => "docker",
            Self::Podman => "podman",
        }
    }

    /// The name of the platform, as used in messages.
    pub const fn platform_name(self) -> &'static str {
        match self {
            Self::Kubectl => "Kubernetes",
            Self::Oc => "OpenShift",
            Self::Docker => "Docker",
            Self::Podman => "Podman",
        }
    }

    const ALL: [Self; 4] = [Self::Kubectl, Self::Oc, Self::Docker, Self::Podman];
}

/// Where a cluster runs. A field is `None` if it is unknown.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Platform {
    /// The CLI that manages the processes.
    pub tool: Option<PlatformCli>,
    pub namespace: Option<String>,
    /// The HTTP port of the processes, if it isn't Loki's default. Other products, such as Mimir, use other
    /// ports.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub port: Option<u16>,
}

impl Platform {
    /// Fills the unknown fields from `other`.
    #[must_use]
    pub fn or(self, other: &Self) -> Self {
        Self {
            tool: self.tool.or(other.tool),
            namespace: self.namespace.or_else(|| other.namespace.clone()),
            port: self.port.or(other.port),
        }
    }

    /// Infers the platform from a command line that was copied together with its output.
    pub(crate) fn from_command(line: &str) -> Option<Self> {
        let mut words = line.split_whitespace().skip_while(|word| cli_from_word(word).is_none());
        let cli = cli_from_word(words.next()?)?;
        let mut words = words.take_while(|word| !matches!(*word, "|" | "--")).peekable();
        let is_cli_argument = |word: &&str| {
            word.starts_with('-')
                || ["compose", "container", "describe", "exec", "get", "logs", "ps"].contains(word)
        };
        words.peek().filter(|word| is_cli_argument(word))?;
        // The loop over all pods begins with `ns=NAME;`.
        let variable = line.split_whitespace().find_map(|word| word.strip_prefix("ns=")?.strip_suffix(';'));
        let mut namespace = variable.filter(|name| is_valid_namespace(name));
        while let Some(word) = words.next() {
            let value = match word {
                "-n" | "--namespace" => words.next(),
                _ => word
                    .strip_prefix("--namespace=")
                    .or_else(|| word.strip_prefix("-n="))
                    .or_else(|| word.split_once("/api/v1/namespaces/")?.1.split('/').next()),
            };
            namespace = namespace.or(value.filter(|name| is_valid_namespace(name)));
        }
        Some(Self { tool: Some(cli), namespace: namespace.map(str::to_owned), port: None })
    }

    /// Extracts the cluster's namespace from the DNS name of one of its Kubernetes services in `text`, such
    /// as `loki-memberlist.monitoring.svc`.
    pub fn find_namespace(text: &str) -> Option<&str> {
        /// Substrings that identify the cluster's own services. Other services, such as object stores, may be
        /// in any namespace.
        const OWN_SERVICE_HINTS: [&str; 10] = [
            "loki",
            "memberlist",
            "gossip",
            "ingester",
            "distributor",
            "querier",
            "query-",
            "compactor",
            "ruler",
            "index-gateway",
        ];
        text.match_indices(".svc").find_map(|(offset, suffix)| {
            let is_name_char = |c: char| c.is_ascii_alphanumeric() || "-._".contains(c);
            let ends_at_suffix =
                !text[offset + suffix.len()..].starts_with(|c: char| c.is_ascii_alphanumeric() || c == '-');
            let name = text[..offset].rsplit(|c: char| !is_name_char(c)).next().filter(|_| ends_at_suffix)?;
            let (service, namespace) = name.rsplit_once('.')?;
            (OWN_SERVICE_HINTS.iter().any(|hint| service.contains(hint)) && is_valid_namespace(namespace))
                .then_some(namespace)
        })
    }
}

/// The CLI that `word` invokes, such as `kubectl`, `/usr/bin/podman` or the common alias `k`.
fn cli_from_word(word: &str) -> Option<PlatformCli> {
    let name = word.rsplit(['/', '(']).next().unwrap_or_default();
    let exact_match = PlatformCli::ALL.into_iter().find(|cli| cli.command() == name);
    exact_match.or_else(|| (name == "k").then_some(PlatformCli::Kubectl))
}

/// Whether `name` is a valid Kubernetes namespace name, and therefore safe to use in a shell command.
pub fn is_valid_namespace(name: &str) -> bool {
    !name.is_empty()
        && name.len() <= 63
        && !name.starts_with('-')
        && name.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-')
}

/// Whether a name ends in the two random parts that Kubernetes gives to the pods of a Deployment.
pub fn is_deployment_pod(name: &str) -> bool {
    const GENERATED: &str = "bcdfghjklmnpqrstvwxz2456789";

    let mut parts = name.rsplit('-').take_while(|part| part.chars().all(|c| GENERATED.contains(c)));
    parts.next().is_some_and(|suffix| suffix.len() == 5) && parts.next().is_some_and(|hash| hash.len() >= 5)
}

/// Whether `name` looks like a valid pod name, and is therefore safe to use in a shell command.
pub fn is_valid_pod_name(name: &str) -> bool {
    !name.is_empty()
        && !name.starts_with('-')
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.' | b'_'))
}

/// The start of a placeholder for a command. See `cluster::command`.
pub(crate) const PLACEHOLDER_PREFIX: &str = "run:";

/// The prefixes that identify a shell command: the name of an executable followed by a space, or the start of
/// a placeholder.
pub const COMMAND_PREFIXES: [&str; 11] = [
    "kubectl ",
    "oc ",
    "docker ",
    "podman ",
    "journalctl ",
    "systemctl ",
    "curl ",
    "helm ",
    "cargo ",
    "nslookup ",
    PLACEHOLDER_PREFIX,
];

/// Keeps untrusted input from suggesting shell commands, by replacing the backtick before each command with
/// an apostrophe. Findings quote the input, and the web UI offers to copy every command in backticks.
pub fn neutralize_commands(text: &str) -> Cow<'_, str> {
    if memchr::memchr(b'`', text.as_bytes()).is_none() {
        return Cow::Borrowed(text);
    }
    let replace_backtick =
        |text: String, prefix: &&str| text.replace(&format!("`{prefix}"), &format!("'{prefix}"));
    Cow::Owned(COMMAND_PREFIXES.iter().fold(text.to_owned(), replace_backtick))
}

/// Returns `name` if it is safe to use in a shell command, and `placeholder` otherwise.
pub fn safe_name_or<'a>(name: &'a str, placeholder: &'a str) -> &'a str {
    if is_valid_pod_name(name) { name } else { placeholder }
}

/// Whether `address` looks like a host, with or without a port.
pub(crate) fn is_valid_address(address: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '.' | ':' | '[' | ']');
    !address.is_empty() && !address.starts_with('-') && address.chars().all(is_allowed)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn platform(cli: PlatformCli, namespace: &str) -> Platform {
        let namespace = Some(namespace.to_owned()).filter(|name| !name.is_empty());
        Platform { tool: Some(cli), namespace, port: None }
    }

    #[test]
    fn the_platform_is_inferred_from_a_copied_command() {
        for (line, expected) in [
            ("$ kubectl -n monitoring get pods", Some(platform(PlatformCli::Kubectl, "monitoring"))),
            ("me@host:~$ oc get pods --namespace=obs -o wide", Some(platform(PlatformCli::Oc, "obs"))),
            ("$ sudo /usr/bin/podman ps -a", Some(platform(PlatformCli::Podman, ""))),
            ("kubectl get pods -n '$(x)'", Some(platform(PlatformCli::Kubectl, ""))),
            ("kubectl logs loki-0 | tail -n 20", Some(platform(PlatformCli::Kubectl, ""))),
            (
                "$ k get --raw /api/v1/namespaces/obs/pods/a/proxy/ring",
                Some(platform(PlatformCli::Kubectl, "obs")),
            ),
            (
                "$ ns=obs; for pod in $(oc -n $ns get pods -o name); do",
                Some(platform(PlatformCli::Oc, "obs")),
            ),
            ("docker is not running", None),
            ("", None),
        ] {
            assert_eq!(Platform::from_command(line), expected, "{line}");
        }
    }

    #[test]
    fn only_the_clusters_own_services_reveal_its_namespace() {
        for (text, namespace) in [
            ("lookup loki-memberlist.monitoring.svc.cluster.local on 10.96.0.10:53", Some("monitoring")),
            ("http://loki-0.loki-headless.obs.svc:3100/", Some("obs")),
            ("minio.storage.svc and loki-gossip.logs.svc", Some("logs")),
            ("minio.storage.svc.cluster.local", None),
            ("loki.service", None),
        ] {
            assert_eq!(Platform::find_namespace(text), namespace, "{text}");
        }
    }
}
