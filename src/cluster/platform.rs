//! Where the processes of a cluster run, and the program that shows them. Texts have their commands for kubectl and the namespace
//! `loki`; for any other place they are rewritten here.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

/// The program that lists pods or containers, and shows their logs.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Tool {
    #[default]
    Kubectl,
    Oc,
    Docker,
    Podman,
}

impl Tool {
    /// What one types to start it.
    pub const fn command(self) -> &'static str {
        match self {
            Self::Kubectl => "kubectl",
            Self::Oc => "oc",
            Self::Docker => "docker",
            Self::Podman => "podman",
        }
    }

    /// The system that its answers come from, as texts name it.
    pub const fn source(self) -> &'static str {
        match self {
            Self::Kubectl => "Kubernetes",
            Self::Oc => "OpenShift",
            Self::Docker => "Docker",
            Self::Podman => "Podman",
        }
    }

    const ALL: [Self; 4] = [Self::Kubectl, Self::Oc, Self::Docker, Self::Podman];

    /// The tool with this [source](Self::source).
    pub fn of_source(source: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|tool| tool.source() == source)
    }
}

/// A place, as far as it is known.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Place {
    pub tool: Option<Tool>,
    pub namespace: Option<String>,
    /// Where processes take HTTP requests, if they aren't Loki's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub port: Option<u16>,
}

/// Commands for pods, and what does the same for containers without Kubernetes. The order matters.
const FOR_CONTAINERS: [(&str, &str); 18] = [
    ("Ask all pods ", "Ask all containers "),
    (
        "ns=loki; for pod in $(kubectl -n $ns get pods -o name)",
        "for pod in $(docker ps --format '{{.Names}}')",
    ),
    (
        "kubectl get --request-timeout=5s --raw /api/v1/namespaces/$ns/${pod/pod/pods}",
        "docker run --rm --network container:$pod",
    ),
    ("kubectl get --raw /api/v1/namespaces/loki/pods/", "docker run --rm --network container:"),
    (":3100/proxy/", " busybox wget -q -T 5 -O - --header 'Accept: application/json' http://localhost:3100/"),
    ("kubectl -n loki get pods -o wide", "docker ps -a"),
    ("kubectl get pods -A -o wide", "docker ps -a"),
    ("kubectl -n loki get pods", "docker ps -a"),
    ("kubectl -n loki get events --sort-by=.lastTimestamp", "docker events --since 1h --until 0s"),
    ("kubectl -n loki describe pod ", "docker inspect "),
    ("kubectl -n loki logs -p ", "docker logs --tail 50 "),
    ("kubectl -n loki logs ", "docker logs "),
    (" --previous", ""),
    ("kubectl -n loki top pod", "docker stats --no-stream"),
    ("kubectl top pod", "docker stats --no-stream"),
    ("kubectl -n loki debug ", "docker run --rm --network container:"),
    (" -it --image=busybox -- ", " busybox "),
    (" | grep -A 2 Limits", " --format '{{.HostConfig.Memory}}'"),
];

impl Place {
    /// The same, and where it is unknown, what the other says.
    #[must_use]
    pub fn or(self, other: &Self) -> Self {
        Self {
            tool: self.tool.or(other.tool),
            namespace: self.namespace.or_else(|| other.namespace.clone()),
            port: self.port.or(other.port),
        }
    }

    /// A text whose commands work here.
    pub fn fit(&self, text: &str) -> String {
        /// How commands name the port of any process.
        const PORTS: [&str; 3] = ["localhost:3100", "LOKI:3100", ":3100/proxy"];

        let text = self.fit_tool(text);
        let Some(port) = self.port else { return text };
        PORTS.iter().fold(text, |text, usual| text.replace(usual, &usual.replace("3100", &port.to_string())))
    }

    fn fit_tool(&self, text: &str) -> String {
        let tool = self.tool.unwrap_or_default();
        if matches!(tool, Tool::Docker | Tool::Podman) {
            return FOR_CONTAINERS.iter().fold(text.to_owned(), |text, (pods, containers)| {
                text.replace(pods, &containers.replace("docker", tool.command()))
            });
        }
        let mut text = text.to_owned();
        if let Some(namespace) = self.namespace.as_deref().filter(|name| is_namespace(name)) {
            for [before, after] in [["-n ", " "], ["ns=", ";"], ["/namespaces/", "/"]] {
                text = text.replace(&format!("{before}loki{after}"), &format!("{before}{namespace}{after}"));
            }
        }
        match tool {
            Tool::Oc => text.replace("kubectl ", "oc "),
            _ => text,
        }
    }

    /// What a command says that was copied together with its output.
    pub fn of_command(line: &str) -> Option<Self> {
        let mut words = line.split_whitespace().skip_while(|word| tool_named(word).is_none());
        let tool = tool_named(words.next()?)?;
        let mut words = words.peekable();
        let is_command = |word: &&str| {
            word.starts_with('-') || ["compose", "container", "describe", "get", "logs", "ps"].contains(word)
        };
        words.peek().filter(|word| is_command(word))?;
        let mut namespace = None;
        while let Some(word) = words.next() {
            let value = match word {
                "-n" | "--namespace" => words.next(),
                _ => word.strip_prefix("--namespace=").or_else(|| word.strip_prefix("-n=")),
            };
            namespace = namespace.or(value.filter(|name| is_namespace(name)));
        }
        Some(Self { tool: Some(tool), namespace: namespace.map(str::to_owned), port: None })
    }

    /// The namespace in the name of a service of the cluster itself, such as `loki-memberlist.monitoring.svc`.
    pub fn namespace_in(text: &str) -> Option<&str> {
        /// Parts of the names that such services have. Others, such as object stores, may be anywhere.
        const OWN: [&str; 10] = [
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
        text.match_indices(".svc").find_map(|(at, mark)| {
            let is_part = |c: char| c.is_ascii_alphanumeric() || "-._".contains(c);
            let is_end =
                !text[at + mark.len()..].starts_with(|c: char| c.is_ascii_alphanumeric() || c == '-');
            let name = text[..at].rsplit(|c: char| !is_part(c)).next().filter(|_| is_end)?;
            let (service, namespace) = name.rsplit_once('.')?;
            (OWN.iter().any(|own| service.contains(own)) && is_namespace(namespace)).then_some(namespace)
        })
    }
}

/// The program that a word of a command line starts, also with its path.
fn tool_named(word: &str) -> Option<Tool> {
    let name = word.rsplit('/').next().unwrap_or_default();
    let known = Tool::ALL.into_iter().find(|tool| tool.command() == name);
    known.or_else(|| (name == "k").then_some(Tool::Kubectl))
}

/// Whether Kubernetes allows it as a name, so that it does no harm in a shell.
pub fn is_namespace(name: &str) -> bool {
    !name.is_empty()
        && name.len() <= 63
        && !name.starts_with('-')
        && name.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-')
}

/// Whether Kubernetes allows it as the name of a pod, so that it does no harm in a shell.
pub fn is_pod(name: &str) -> bool {
    !name.is_empty()
        && !name.starts_with('-')
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.' | b'_'))
}

/// Commands start with one of these.
pub(crate) const PROGRAMS: [&str; 8] =
    ["kubectl ", "oc ", "docker ", "podman ", "curl ", "helm ", "cargo ", "nslookup "];

/// Replaces the backtick before a command in the input. Findings quote the input, and the web UI offers to copy every command
/// in backticks.
pub(crate) fn unmark_commands(text: &str) -> Cow<'_, str> {
    if memchr::memchr(b'`', text.as_bytes()).is_none() {
        return Cow::Borrowed(text);
    }
    let unmark = |text: String, program: &&str| text.replace(&format!("`{program}"), &format!("'{program}"));
    Cow::Owned(PROGRAMS.iter().fold(text.to_owned(), unmark))
}

/// A name from the input for use in a command, or the placeholder if a shell would interpret it.
pub(crate) fn name_or<'a>(name: &'a str, placeholder: &'a str) -> &'a str {
    if is_pod(name) { name } else { placeholder }
}

/// A host, with or without its port, for use in a command, or the placeholder if a shell would interpret it.
pub(crate) fn address_or<'a>(address: &'a str, placeholder: &'a str) -> &'a str {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '.' | ':' | '[' | ']');
    let is_valid = !address.is_empty() && !address.starts_with('-') && address.chars().all(is_allowed);
    if is_valid { address } else { placeholder }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(tool: Tool, namespace: &str) -> Place {
        let namespace = Some(namespace.to_owned()).filter(|name| !name.is_empty());
        Place { tool: Some(tool), namespace, port: None }
    }

    #[test]
    fn commands_are_written_for_the_place() {
        let text =
            "`kubectl -n loki logs -p loki-0`: why? ns=loki; kubectl get --raw /api/v1/namespaces/loki/pods/";
        let monitoring = "`oc -n monitoring logs -p loki-0`: why? ns=monitoring; oc get --raw /api/v1/namespaces/monitoring/pods/";
        assert_eq!(at(Tool::Oc, "monitoring").fit(text), monitoring);
        assert_eq!(Place::default().fit(text), text);
        assert_eq!(at(Tool::Kubectl, "a;b").fit(text), text);
        assert_eq!(
            at(Tool::Podman, "").fit("kubectl -n loki logs loki-0 --previous --tail=50"),
            "podman logs loki-0 --tail=50"
        );
        let mimir = Place { port: Some(8080), ..Place::default() };
        assert_eq!(
            mimir.fit("curl localhost:3100/config, not 10.0.0.1:3100"),
            "curl localhost:8080/config, not 10.0.0.1:3100"
        );
    }

    #[test]
    fn a_copied_command_says_where_it_looked() {
        for (line, place) in [
            ("$ kubectl -n monitoring get pods", Some(at(Tool::Kubectl, "monitoring"))),
            ("me@host:~$ oc get pods --namespace=obs -o wide", Some(at(Tool::Oc, "obs"))),
            ("$ sudo /usr/bin/podman ps -a", Some(at(Tool::Podman, ""))),
            ("kubectl get pods -n '$(x)'", Some(at(Tool::Kubectl, ""))),
            ("docker is not running", None),
            ("", None),
        ] {
            assert_eq!(Place::of_command(line), place, "{line}");
        }
    }

    #[test]
    fn only_services_of_the_cluster_itself_tell_its_namespace() {
        for (text, namespace) in [
            ("lookup loki-memberlist.monitoring.svc.cluster.local on 10.96.0.10:53", Some("monitoring")),
            ("http://loki-0.loki-headless.obs.svc:3100/", Some("obs")),
            ("minio.storage.svc and loki-gossip.logs.svc", Some("logs")),
            ("minio.storage.svc.cluster.local", None),
            ("loki.service", None),
        ] {
            assert_eq!(Place::namespace_in(text), namespace, "{text}");
        }
    }
}
