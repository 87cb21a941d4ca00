//! `Platform::fit`, which rewrites text with kubectl commands for another platform.

use crate::platform::{Platform, PlatformCli, is_valid_namespace};

/// Fragments of kubectl commands, and their Docker equivalents. The replacements are applied in order.
const KUBECTL_TO_DOCKER: [(&str, &str); 21] = [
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
    (" --all-containers", ""),
    (" --ignore-errors", ""),
    (" --profile=restricted", ""),
    ("kubectl -n loki top pod", "docker stats --no-stream"),
    ("kubectl top pod", "docker stats --no-stream"),
    ("kubectl -n loki debug ", "docker run --rm --network container:"),
    (" -it --image=busybox -- ", " busybox "),
    (" | grep -A 2 Limits", " --format '{{.HostConfig.Memory}}'"),
];

impl Platform {
    /// Rewrites the kubectl commands in `text` so that they work on this platform.
    #[deprecated = "the doctor's findings already have the commands for their platform"]
    pub fn fit(&self, text: &str) -> String {
        /// The forms in which commands mention Loki's default port.
        const PORT_PATTERNS: [&str; 3] = ["localhost:3100", "LOKI:3100", ":3100/proxy"];

        let text = self.adapt_cli_and_namespace(text);
        let Some(port) = self.port else { return text };
        PORT_PATTERNS
            .iter()
            .fold(text, |text, pattern| text.replace(pattern, &pattern.replace("3100", &port.to_string())))
    }

    fn adapt_cli_and_namespace(&self, text: &str) -> String {
        let cli = self.tool.unwrap_or_default();
        if matches!(cli, PlatformCli::Docker | PlatformCli::Podman) {
            return KUBECTL_TO_DOCKER.iter().fold(text.to_owned(), |text, (from, to)| {
                text.replace(from, &to.replace("docker", cli.command()))
            });
        }
        let mut text = text.to_owned();
        if let Some(namespace) = self.namespace.as_deref().filter(|name| is_valid_namespace(name)) {
            for [before, after] in [["-n ", " "], ["ns=", ";"], ["/namespaces/", "/"]] {
                text = text.replace(&format!("{before}loki{after}"), &format!("{before}{namespace}{after}"));
            }
        }
        match cli {
            PlatformCli::Oc => text.replace("kubectl ", "oc "),
            _ => text,
        }
    }
}
