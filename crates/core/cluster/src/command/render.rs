//! Writes a command for a platform, in POSIX shell.

use std::borrow::Cow;

use super::action::{Action, Command};
use super::environment::{Environment, Runtime};
use crate::platform::{is_valid_namespace, is_valid_pod_name};

const DEFAULT_HTTP_PORT: u16 = 3100;

const ACCEPT_JSON: &str = "-H 'Accept: application/json' ";

// Loki's images have had no shell and no tools since 3.6, so tools come from other images. Podman needs the
// registry in the name.
const BUSYBOX_IMAGE: &str = "docker.io/library/busybox";
const CURL_IMAGE: &str = "docker.io/curlimages/curl";

/// The part of a log that a command reads.
#[derive(Clone, Copy)]
enum LogRange {
    Whole,
    Last(u16),
    BeforeRestart,
}

/// The families of platforms, with the name of the executable.
#[derive(Clone, Copy)]
enum Cli<'c> {
    Kubernetes(&'c str),
    Containers(&'static str),
    Systemd,
    Unknown,
}

struct Renderer<'c> {
    command: &'c Command,
    environment: &'c Environment,
    cli: Cli<'c>,
}

impl Command {
    /// The command line. `None` if the platform is unknown or has no such command.
    pub fn render(&self, environment: &Environment) -> Option<String> {
        let (kubectl, oc) =
            (with_cluster_flags("kubectl", environment), with_cluster_flags("oc", environment));
        let cli = match environment.runtime {
            Some(Runtime::Kubernetes) => Cli::Kubernetes(&kubectl),
            Some(Runtime::OpenShift) => Cli::Kubernetes(&oc),
            Some(Runtime::Docker | Runtime::Compose) => Cli::Containers("docker"),
            Some(Runtime::Podman) => Cli::Containers("podman"),
            Some(Runtime::Systemd) => Cli::Systemd,
            None => Cli::Unknown,
        };
        Renderer { command: self, environment, cli }.render()
    }

    /// What to do if this command times out. `None` unless it reaches a pod through the API server.
    pub fn detour(&self, environment: &Environment) -> Option<String> {
        let is_request = matches!(
            self.action,
            Action::Ring
                | Action::Ready
                | Action::Config
                | Action::Stores
                | Action::DiskSpace
                | Action::Forget
        );
        let is_for_all_pods =
            matches!(self.action, Action::AllRings | Action::AllClusterLabels | Action::AllZones);
        if !(is_request && self.address.is_none() || is_for_all_pods) {
            return None;
        }
        let port = environment.port.unwrap_or(DEFAULT_HTTP_PORT);
        let pod = self.pod.as_deref().unwrap_or("POD");
        let port_forward = environment.kubectl(&format!("port-forward {pod} {port}"))?;
        Some(format!(
            "If that times out, the pod may be fine. {}",
            describe_detour(&port_forward, &port.to_string())
        ))
    }
}

impl Environment {
    /// A command that only Kubernetes has, from the words after `kubectl -n NAMESPACE`.
    pub fn kubectl(&self, arguments: &str) -> Option<String> {
        let executable = match self.runtime? {
            Runtime::Kubernetes => "kubectl",
            Runtime::OpenShift => "oc",
            _ => return None,
        };
        let namespace = namespace_or_word(self.namespace.as_deref());

        Some(format!("{} -n {namespace} {arguments}", with_cluster_flags(executable, self)))
    }
}

fn namespace_or_word(namespace: Option<&str>) -> &str {
    namespace.filter(|name| is_valid_namespace(name)).unwrap_or("NAMESPACE")
}

impl Renderer<'_> {
    fn render(&self) -> Option<String> {
        use LogRange::{BeforeRestart, Last, Whole};

        let config = |filter: &str| Some(format!("{} | {filter}", self.fetch("config", "")));
        match self.command.action {
            Action::RecentLines => self.logs(Last(100), None),
            Action::LastLines => self.logs(BeforeRestart, None),
            Action::FirstErrors => self.logs(Whole, Some("grep level=error | head")),
            Action::ClusterLabelLines => self.logs(Whole, Some("grep cluster_label")),
            Action::ConflictLines => self.logs(Whole, Some("grep 'Conflicting address'")),
            Action::FlushLines => self.logs(Whole, Some("grep 'failed to flush' | tail")),
            Action::HeartbeatLines => self.logs(Last(200), Some("grep -iE 'heartbeat|ring|memberlist'")),
            Action::InstanceLines => self.logs(Whole, Some("grep instance=")),
            Action::PartitionLines => self.logs(Whole, Some("grep -i partition | tail")),
            Action::StarvationLines => self.logs(Last(200), Some("grep -iE 'heartbeat|CAS|refut'")),
            Action::TokenLines => self.logs(Whole, Some("grep -iE 'token|ring' | tail -50")),
            Action::FailedPushes => Some(format!("{} | grep 'push (500)' | tail", self.all_recent_logs()?)),
            Action::RejectedPushes => {
                Some(format!("{} | grep 'write operation failed' | tail", self.all_recent_logs()?))
            }

            Action::Ring => Some(self.fetch("ring", ACCEPT_JSON)),
            Action::Ready => Some(self.fetch_readiness()),
            Action::Memberlist => Some(self.fetch("memberlist", "")),
            Action::MemberNames => {
                let filter = "{SortedMembers: [.SortedMembers[] | {Name, Addr}]}";
                Some(format!("{} | jq '{filter}'", self.fetch("memberlist", ACCEPT_JSON)))
            }
            Action::Config => Some(self.fetch("config", "")),
            Action::ClusterLabel => config("grep cluster_label"),
            Action::Heartbeats => config("grep heartbeat"),
            Action::IngesterHeartbeats => config("sed -n '/^ingester:/,/^[^ ]/p' | grep heartbeat"),
            Action::ReplicationFactor => config("grep replication_factor"),
            Action::Stores => config("grep -B2 -A2 store:"),
            // Loki acts on this number, which can differ a lot from that of `df`.
            Action::DiskSpace => {
                Some(format!("{} | grep '^loki_ingester_wal_disk_usage_percent'", self.fetch("metrics", "")))
            }
            Action::Forget => Some(self.forget()),

            Action::AllRings | Action::AllRingsAgain => {
                Some(self.for_all_pods("ring", ACCEPT_JSON, |fetch| {
                    format!("echo \"==> $pod <==\"; {fetch}; echo")
                }))
            }
            // Loki 3.7 writes the join list on one line, but it can also be a YAML list.
            Action::AllClusterLabels => Some(
                self.setting_of_all_pods("cluster_label:|join_members:|^ +- .*(:7946|memberlist|gossip)"),
            ),
            Action::AllZones => Some(self.setting_of_all_pods("^ +availability_zone:")),

            Action::Interfaces => self.in_pod_network("ip addr"),
            Action::ResolveJoinName => self.resolve_join_name(),
            Action::ResolveAnyName => self.resolve("kubernetes.default.svc.cluster.local", "example.com"),
            // Busybox's nc has `-z` only in some builds, and is silent if the port is closed.
            Action::ConnectFromPod if matches!(self.cli, Cli::Kubernetes(_) | Cli::Containers(_)) => {
                let script = format!("nc -w 5 {} -e true && echo open || echo failed", self.host_and_port());
                self.in_pod_network(&format!("sh -c {}", quote(&script)))
            }
            Action::Connect | Action::ConnectFromPod => Some(format!("nc -vz {}", self.host_and_port())),

            _ => match self.cli {
                Cli::Kubernetes(cli) => self.inspect_kubernetes(cli),
                Cli::Containers(cli) => self.inspect_containers(cli),
                Cli::Systemd => self.inspect_systemd(),
                Cli::Unknown => None,
            },
        }
    }

    fn inspect_kubernetes(&self, cli: &str) -> Option<String> {
        let (scoped, pod) = (self.scoped(cli), self.pod());
        let top = if self.environment.runtime == Some(Runtime::OpenShift) { "adm top" } else { "top" };
        Some(match self.command.action {
            Action::ListPods => format!("{scoped} get pods -o wide"),
            Action::ListAllPods => format!("{cli} get pods -A -o wide"),
            // The chart labels its ingesters by deployment mode.
            Action::ListIngesters => {
                format!(
                    "{scoped} get pods -l 'app.kubernetes.io/component in (ingester,write,single-binary)'"
                )
            }
            Action::FindAddress => format!("{cli} get pods -A -o wide | grep -Fw {}", self.address()),
            Action::FindLokis => format!("{cli} get pods -A -o wide | grep -i loki"),
            Action::ListConfigVersions => format!(
                "{scoped} get pods -o custom-columns=NAME:.metadata.name,STARTED:.status.startTime,CONFIG:.metadata.annotations"
            ),
            Action::ListStatefulSets => format!("{scoped} get statefulsets -o wide"),
            Action::ListServices => format!("{scoped} get svc"),
            Action::ListEndpoints => format!("{scoped} get endpoints"),
            Action::ListAllEndpoints => format!("{cli} get endpoints -A"),
            Action::ListNetworkPolicies => format!("{cli} get networkpolicy -A"),
            Action::ListNodes => format!("{cli} get nodes"),
            Action::ListVolumes => format!("{scoped} get pvc"),
            Action::ListStorageClasses => format!("{scoped} get pvc,storageclass"),
            Action::ListEvents => format!("{scoped} get events --sort-by=.lastTimestamp"),
            Action::ListUsage => format!("{scoped} {top} pod"),
            Action::Describe => format!("{scoped} describe pod {pod}"),
            Action::Locate => format!("{scoped} get pod {pod} -o wide"),
            Action::Usage => format!("{scoped} {top} pod {pod}"),
            Action::MemoryLimit => format!("{scoped} describe pod {pod} | grep -A 2 Limits"),
            Action::Restart => format!("{scoped} delete pod {pod}"),
            Action::Replace => format!("{scoped} delete pod {pod} --grace-period=10"),
            Action::OrphanPods => {
                let workloads = &self.command.workloads;
                let names = if workloads.is_empty() { "NAME".to_owned() } else { workloads.join(" ") };
                format!("{cli} delete statefulset -n {} --cascade=orphan {names}", self.namespace_or_word())
            }
            _ => return None,
        })
    }

    fn inspect_containers(&self, cli: &str) -> Option<String> {
        let container = self.container(cli);
        let addresses = format!(
            "{cli} inspect --format '{{{{.Name}}}}{{{{range .NetworkSettings.Networks}}}} {{{{.IPAddress}}}}{{{{end}}}}' $({cli} ps -q)"
        );
        Some(match self.command.action {
            Action::ListPods | Action::ListIngesters => format!("{cli} ps -a"),
            Action::ListAllPods => addresses,
            Action::FindAddress => format!("{addresses} | grep -Fw {}", self.address()),
            Action::FindLokis => format!("{cli} ps -a | grep -i loki"),
            Action::ListEvents if cli == "podman" => "podman events --since 1h --stream=false".to_owned(),
            Action::ListEvents => format!("{cli} events --since 1h --until 0s"),
            Action::ListUsage => format!("{cli} stats --no-stream"),
            Action::Describe => format!("{cli} inspect --format '{{{{json .State}}}}' {container}"),
            Action::Restart | Action::Replace => format!("{cli} restart {container}"),
            Action::Usage => format!("{cli} stats --no-stream {container}"),
            Action::MemoryLimit => format!("{cli} inspect --format '{{{{.HostConfig.Memory}}}}' {container}"),
            Action::ListVolumes => format!("{cli} inspect --format '{{{{json .Mounts}}}}' {container}"),
            _ => return None,
        })
    }

    fn inspect_systemd(&self) -> Option<String> {
        let unit = self.unit();
        Some(match self.command.action {
            Action::ListPods | Action::Describe | Action::ListUsage | Action::Usage => {
                format!("systemctl status {unit}")
            }
            Action::MemoryLimit => format!("systemctl show -p MemoryMax {unit}"),
            Action::Restart | Action::Replace => format!("systemctl restart {unit}"),
            Action::ListVolumes => "df -h".to_owned(),
            _ => return None,
        })
    }

    fn logs(&self, range: LogRange, filter: Option<&str>) -> Option<String> {
        let line_count = match range {
            LogRange::Whole => None,
            LogRange::Last(count) => Some(count),
            LogRange::BeforeRestart => Some(50),
        };
        let limit = |flag: &str| line_count.map_or_else(String::new, |count| format!(" {flag}={count}"));
        let logs = match self.cli {
            Cli::Kubernetes(cli) => {
                // On some charts the first container is a sidecar, and Loki's isn't always called `loki`.
                let container = match &self.command.container {
                    Some(container) => format!(" -c {}", quote(container)),
                    None => " --all-containers".to_owned(),
                };
                let previous = match (range, &self.command.container) {
                    // kubectl would stop at the first container that has never restarted.
                    (LogRange::BeforeRestart, None) => " --previous --ignore-errors",
                    (LogRange::BeforeRestart, Some(_)) => " --previous",
                    _ => "",
                };
                format!("{} logs {}{container}{previous}{}", self.scoped(cli), self.pod(), limit("--tail"))
            }
            // Loki logs to standard error, and these tools keep it there.
            Cli::Containers(cli) => {
                let redirect = if filter.is_some() { " 2>&1" } else { "" };
                format!("{cli} logs{} {}{redirect}", limit("--tail"), self.container(cli))
            }
            Cli::Systemd => format!("journalctl -u {}{}", self.unit(), limit("--lines")),
            Cli::Unknown => return None,
        };
        Some(filter.map_or_else(|| logs.clone(), |filter| format!("{logs} | {filter}")))
    }

    fn all_recent_logs(&self) -> Option<String> {
        Some(match self.cli {
            // With a selector, kubectl reads only 10 lines of each pod unless it gets `--tail`.
            Cli::Kubernetes(cli) => {
                format!(
                    "{} logs -l app.kubernetes.io/name=loki --all-containers --prefix --since=2m --tail=-1",
                    self.scoped(cli)
                )
            }
            Cli::Containers(cli) => format!("{cli} ps -q | xargs -n 1 {cli} logs --since=2m 2>&1"),
            Cli::Systemd => format!("journalctl -u {} --since=-2min", self.unit()),
            Cli::Unknown => return None,
        })
    }

    /// Requests an endpoint of one process. kubectl always asks for JSON, so it ignores `curl_options`.
    fn fetch(&self, endpoint: &str, curl_options: &str) -> String {
        let port = self.http_port();
        match (&self.command.address, self.cli) {
            (None, Cli::Kubernetes(cli)) => format!("{cli} get --raw {}/{endpoint}", self.proxy_path()),
            (None, Cli::Containers(cli)) => format!(
                "{cli} run --rm --network container:{} {CURL_IMAGE} -sS -m 5 {curl_options}http://localhost:{port}/{endpoint}",
                self.container(cli)
            ),
            (address, cli) => {
                let host = if matches!(cli, Cli::Systemd) { "localhost" } else { "LOKI" };
                let address = address.clone().unwrap_or_else(|| format!("{host}:{port}"));
                format!("curl -sS -m 5 {curl_options}{}", quote(&format!("http://{address}/{endpoint}")))
            }
        }
    }

    /// Loki gives the reason with status 503, and kubectl only shows the body of an error in its debug output.
    fn fetch_readiness(&self) -> String {
        let fetch = self.fetch("ready", "");
        if self.uses_proxy() {
            format!("{fetch} -v=8 2>&1 | grep -A 4 -E '^ready|Response Body'")
        } else {
            fetch
        }
    }

    fn forget(&self) -> String {
        let id = self.command.instance.as_deref().unwrap_or("INSTANCE");
        match self.cli {
            Cli::Kubernetes(cli) if self.uses_proxy() => {
                let path = format!("{}/ring?forget={id}", self.proxy_path());
                format!("{cli} create --raw {} -f /dev/null", quote(&path))
            }
            _ => self.fetch("ring", &format!("-d {} ", quote(&format!("forget={id}")))),
        }
    }

    /// A loop over all pods, whose body is made from the command that requests `endpoint` of `$pod`.
    ///
    /// Errors are redirected to stdout, so they appear in place of the response even if the output goes to a
    /// file or the clipboard. A hung pod delays the others by 5 seconds.
    fn for_all_pods(&self, endpoint: &str, curl_options: &str, body: impl Fn(&str) -> String) -> String {
        let port = self.http_port();
        let (header, fetch) = match self.cli {
            Cli::Kubernetes(cli) => (
                format!("ns={}; for pod in $({cli} -n $ns get pods -o name)", self.namespace_or_word()),
                format!(
                    "{cli} get --request-timeout=5s --raw /api/v1/namespaces/$ns/pods/${{pod#pod/}}:{port}/proxy{}/{endpoint}",
                    self.path_prefix()
                ),
            ),
            Cli::Containers(cli) => (
                format!("for pod in $({cli} ps --format '{{{{.Names}}}}')"),
                format!(
                    "{cli} run --rm --network container:$pod {CURL_IMAGE} -sS -m 5 {curl_options}http://localhost:{port}/{endpoint}"
                ),
            ),
            Cli::Systemd | Cli::Unknown => (
                format!("for pod in {}", self.hosts()),
                format!("curl -sS -m 5 {curl_options}http://$pod:{port}/{endpoint}"),
            ),
        };
        format!("{header}; do {}; done", body(&format!("{fetch} 2>&1")))
    }

    /// Prints a line for each pod, with the settings that match `pattern` or with the error.
    fn setting_of_all_pods(&self, pattern: &str) -> String {
        let errors = if matches!(self.cli, Cli::Kubernetes(_)) { "^Error|^Unable" } else { "^curl:" };
        self.for_all_pods("config", "", |fetch| {
            format!("echo $pod $({fetch} | grep -E '{pattern}|{errors}')")
        })
    }

    /// Runs one of busybox's tools in the network of a pod.
    fn in_pod_network(&self, tool: &str) -> Option<String> {
        match self.cli {
            // `oc debug` would start a copy of the pod, which has another address.
            // kubectl's default profile adds a capability that Pod Security's baseline refuses.
            Cli::Kubernetes(_) => Some(format!(
                "{} debug {} -it --image=busybox --profile=restricted -- {tool}",
                self.scoped(&with_cluster_flags("kubectl", self.environment)),
                self.pod()
            )),
            Cli::Containers(cli) => Some(format!(
                "{cli} run --rm --network container:{} {BUSYBOX_IMAGE} {tool}",
                self.container(cli)
            )),
            Cli::Systemd => Some(tool.to_owned()),
            Cli::Unknown => None,
        }
    }

    /// Busybox doesn't use the search domains for a name with a dot, so the name of a Service is completed here.
    fn resolve_join_name(&self) -> Option<String> {
        let Some(name) = self.command.address.as_deref() else { return self.resolve("NAME", "NAME") };
        let full_name = match name.split('.').collect::<Vec<_>>()[..] {
            [_] => format!("{name}.{}.svc.cluster.local", self.namespace_or_word()),
            [_, _] => format!("{name}.svc.cluster.local"),
            [_, _, "svc"] | [_, _, _, "svc"] => format!("{name}.cluster.local"),
            _ => name.to_owned(),
        };
        self.resolve(&quote(&full_name), &quote(name))
    }

    fn resolve(&self, kubernetes_name: &str, other_name: &str) -> Option<String> {
        let name = if matches!(self.cli, Cli::Kubernetes(_)) { kubernetes_name } else { other_name };
        self.in_pod_network(&format!("nslookup {name}"))
    }

    fn hosts(&self) -> String {
        let Some(hosts) = &self.environment.hosts else { return "HOST1 HOST2 HOST3".to_owned() };
        hosts.iter().map(|host| quote(host)).collect::<Vec<_>>().join(" ")
    }

    fn host_and_port(&self) -> String {
        // nc takes an IPv6 address without brackets.
        let host = self.command.address.as_deref().map_or("HOST", |host| host.trim_matches(['[', ']']));
        let host = if host.is_empty() || host.starts_with('-') { "HOST" } else { host };
        let port = self.command.port.map_or_else(|| "PORT".to_owned(), |port| port.to_string());
        format!("{} {port}", quote(host))
    }

    const fn uses_proxy(&self) -> bool {
        self.command.address.is_none() && matches!(self.cli, Cli::Kubernetes(_))
    }

    fn proxy_path(&self) -> String {
        format!(
            "/api/v1/namespaces/{}/pods/{}:{}/proxy{}",
            self.namespace_or_word(),
            self.pod(),
            self.http_port(),
            self.path_prefix()
        )
    }

    fn path_prefix(&self) -> &str {
        self.environment.path_prefix.as_deref().filter(|prefix| quote(prefix) == *prefix).unwrap_or_default()
    }

    /// The CLI with the namespace. In that of the user's context, a pod that exists could look gone.
    fn scoped(&self, cli: &str) -> String {
        format!("{cli} -n {}", self.namespace_or_word())
    }

    fn namespace_or_word(&self) -> &str {
        namespace_or_word(self.command.namespace.as_deref().or(self.environment.namespace.as_deref()))
    }

    fn pod_name(&self) -> Option<&str> {
        self.command.pod.as_deref().or(self.environment.pod.as_deref()).filter(|name| is_valid_pod_name(name))
    }

    fn pod(&self) -> &str {
        self.pod_name().unwrap_or("POD")
    }

    /// Compose leaves the project out of a container's name, and the service's name can't be told from the
    /// rest: `loki-1` may be the first container of `loki`, or a `container_name`.
    fn container(&self, cli: &str) -> String {
        match self.pod_name() {
            None | Some("POD" | "NAME") => "CONTAINER".to_owned(),
            Some(name) if self.environment.runtime == Some(Runtime::Compose) => {
                format!("$({cli} ps -lq -f {})", quote(&format!("name={name}$")))
            }
            Some(name) => name.to_owned(),
        }
    }

    fn unit(&self) -> &str {
        self.environment.unit.as_deref().filter(|name| is_valid_pod_name(name)).unwrap_or("UNIT")
    }

    fn address(&self) -> Cow<'_, str> {
        quote(self.command.address.as_deref().unwrap_or("ADDRESS"))
    }

    fn http_port(&self) -> u16 {
        self.environment.port.unwrap_or(DEFAULT_HTTP_PORT)
    }
}

/// The executable with the flags that choose the cluster. Without them, a command would go to another one.
fn with_cluster_flags(executable: &str, environment: &Environment) -> String {
    let flags = [("--kubeconfig", &environment.kubeconfig), ("--context", &environment.context)];
    let flags =
        flags.into_iter().filter_map(|(flag, value)| Some(format!(" {flag} {}", quote(value.as_ref()?))));
    executable.to_owned() + &flags.collect::<String>()
}

/// How to reach a pod whose port the API server can't reach, as with the usual Terraform module for EKS.
pub fn describe_detour(port_forward: &str, port: &str) -> String {
    format!(
        "Many EKS clusters block port {port} for the API server. Run `{port_forward}`, and send the path after \
         `/proxy` to `localhost:{port}` with curl. Close the port afterwards, because any website can send requests to it."
    )
}

/// Makes `text` one word of a shell command.
pub fn quote(text: &str) -> Cow<'_, str> {
    let is_plain =
        !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || "-_./:=".contains(c));
    if is_plain { text.into() } else { format!("'{}'", text.replace('\'', r"'\''")).into() }
}
