//! Where a cluster runs, as far as the input shows it.

use serde::{Deserialize, Serialize};

use crate::access::discovery::LiveAccess;
use crate::platform::{Platform, PlatformCli, is_deployment_pod, is_valid_pod_name};
use crate::pod_list::ListedPod;

/// What runs the processes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Runtime {
    Kubernetes,
    OpenShift,
    Docker,
    /// Docker, where a process is known by the prefix of its log lines: the end of its container's name.
    Compose,
    Podman,
    Systemd,
}

/// What is needed to write a command. A field is `None` if it is unknown. [`Platform`] is the part of this
/// that the public API shows.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Environment {
    pub runtime: Option<Runtime>,
    pub namespace: Option<String>,
    /// The systemd unit.
    pub unit: Option<String>,
    /// The pod for commands that don't name one.
    pub pod: Option<String>,
    /// The hosts of the ingesters, for a platform that can't list them.
    pub hosts: Option<Vec<String>>,
    /// The HTTP port, if it isn't Loki's default.
    pub port: Option<u16>,
    /// `server.http_path_prefix`.
    pub path_prefix: Option<String>,
    /// The context and the kubeconfig, if the user chose others than kubectl would.
    pub context: Option<String>,
    pub kubeconfig: Option<String>,
}

impl From<Runtime> for Environment {
    fn from(runtime: Runtime) -> Self {
        Self { runtime: Some(runtime), ..Self::default() }
    }
}

impl From<LiveAccess> for Environment {
    fn from(LiveAccess { context, kubeconfig, namespace, port, path_prefix }: LiveAccess) -> Self {
        let (namespace, path_prefix) = (Some(namespace), Some(path_prefix));
        Self { context, kubeconfig, namespace, port, path_prefix, ..Runtime::Kubernetes.into() }
    }
}

impl From<Platform> for Environment {
    fn from(Platform { tool, namespace, port }: Platform) -> Self {
        let runtime = tool.map(|tool| match tool {
            PlatformCli::Kubectl => Runtime::Kubernetes,
            PlatformCli::Oc => Runtime::OpenShift,
            PlatformCli::Docker => Runtime::Docker,
            PlatformCli::Podman => Runtime::Podman,
        });
        Self { runtime, namespace, port, ..Self::default() }
    }
}

impl From<&Environment> for Platform {
    fn from(environment: &Environment) -> Self {
        let tool = environment.runtime.and_then(|runtime| match runtime {
            Runtime::Kubernetes => Some(PlatformCli::Kubectl),
            Runtime::OpenShift => Some(PlatformCli::Oc),
            Runtime::Docker | Runtime::Compose => Some(PlatformCli::Docker),
            Runtime::Podman => Some(PlatformCli::Podman),
            Runtime::Systemd => None,
        });
        Self { tool, namespace: environment.namespace.clone(), port: environment.port }
    }
}

impl Environment {
    /// The environment of the examples that are shown without any input.
    pub fn example() -> Self {
        Self { namespace: Some("loki".to_owned()), ..Runtime::Kubernetes.into() }
    }

    /// Fills the unknown fields from `other`.
    pub fn or(self, other: &Self) -> Self {
        Self {
            runtime: match (self.runtime, other.runtime) {
                // These are special cases of the other.
                (Some(Runtime::Docker), special @ Some(Runtime::Compose))
                | (Some(Runtime::Kubernetes), special @ Some(Runtime::OpenShift)) => special,
                (own, other) => own.or(other),
            },
            namespace: self.namespace.or_else(|| other.namespace.clone()),
            unit: self.unit.or_else(|| other.unit.clone()),
            pod: self.pod.or_else(|| other.pod.clone()),
            hosts: self.hosts.or_else(|| other.hosts.clone()),
            port: self.port.or(other.port),
            path_prefix: self.path_prefix.or_else(|| other.path_prefix.clone()),
            context: self.context.or_else(|| other.context.clone()),
            kubeconfig: self.kubeconfig.or_else(|| other.kubeconfig.clone()),
        }
    }

    /// Records the unit or program to which the journal attributes a line. The journal also has the lines of
    /// containers and of systemd itself, so only a unit that is named after Loki counts.
    pub fn set_unit(&mut self, unit: &str) {
        if unit.contains("loki") {
            (self.runtime, self.unit) = (Some(Runtime::Systemd), Some(unit.to_owned()));
        }
    }

    /// What the processes are called on this platform, in the plural.
    pub const fn process_noun(&self) -> &'static str {
        match self.runtime {
            Some(Runtime::Docker | Runtime::Compose | Runtime::Podman) => "containers",
            Some(Runtime::Systemd) => "processes",
            Some(Runtime::Kubernetes | Runtime::OpenShift) | None => "pods",
        }
    }

    /// Reads a command line that was copied together with a log.
    pub fn from_prompt(line: &str) -> Option<Self> {
        let words: Vec<_> =
            line.split_whitespace().take_while(|word| !word.starts_with(['|', ';'])).collect();
        let after = |names: &[&str]| {
            let position = words.iter().position(|word| names.contains(word))?;
            words.get(position + 1..)
        };
        if let Some(arguments) = after(&["journalctl", "systemctl"]) {
            let unit = arguments.iter().enumerate().find_map(|(index, word)| {
                let is_short_flag = word.starts_with('-') && !word.starts_with("--") && word.ends_with('u');
                let takes_unit = is_short_flag || ["--unit", "status"].contains(word);
                word.strip_prefix("--unit=")
                    .or_else(|| arguments.get(index + 1).copied().filter(|_| takes_unit))
            });
            let unit = unit.filter(|unit| is_valid_pod_name(unit)).map(str::to_owned);
            return Some(Self { unit, ..Runtime::Systemd.into() });
        }
        if words.contains(&"docker-compose") || words.windows(2).any(|pair| pair == ["docker", "compose"]) {
            return Some(Runtime::Compose.into());
        }
        let pod = after(&["logs"]).and_then(first_operand).map(|name| name.trim_start_matches("pod/"));
        let pod = pod.filter(|name| is_valid_pod_name(name)).map(str::to_owned);
        Some(Self { pod, ..Platform::from_command(line)?.into() })
    }

    /// The platform of listed pods. A list of all namespaces also has other pods, so Loki's usual namespace is
    /// preferred.
    pub fn from_pods<'p>(pods: impl Iterator<Item = &'p ListedPod>) -> Self {
        let pod = pods.min_by_key(|pod| pod.place.namespace.as_deref() != Some("loki"));
        pod.map(ListedPod::platform).unwrap_or_default().into()
    }

    /// Kubernetes, if only Kubernetes would give one of these names to a process: the first pod of a
    /// StatefulSet, or a pod of a Deployment. Compose counts its containers from 1.
    pub fn from_names<'n>(names: impl IntoIterator<Item = &'n str>) -> Self {
        let is_pod_name = |name: &str| {
            let set = name.strip_suffix("-0").and_then(|set| set.rsplit('-').next());
            set.is_some_and(|set| set.contains(char::is_alphabetic)) || is_deployment_pod(name)
        };
        Self { runtime: names.into_iter().any(is_pod_name).then_some(Runtime::Kubernetes), ..Self::default() }
    }
}

/// The first argument of a `logs` command that is neither a flag nor the value of one.
fn first_operand<'w>(arguments: &[&'w str]) -> Option<&'w str> {
    const SWITCHES: [&str; 10] = [
        "-f",
        "-p",
        "-t",
        "--all-containers",
        "--details",
        "--follow",
        "--ignore-errors",
        "--prefix",
        "--previous",
        "--timestamps",
    ];

    let mut arguments = arguments.iter().copied();
    loop {
        let word = arguments.next()?;
        if !word.starts_with('-') {
            return Some(word);
        }
        if !word.contains('=') && !SWITCHES.contains(&word) {
            arguments.next();
        }
    }
}
