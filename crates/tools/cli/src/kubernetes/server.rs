//! Recognises Loki's container in a pod, and works out where it listens.

use ringside_config::find_scalar;

use super::objects::{Container, ContainerStatus, Pod};
use crate::remote::{Endpoint, Failure, Response, is_plain_path};

/// Mimir and Tempo have the same ring, so that much of them is read too.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Product {
    Loki,
    Mimir,
    Tempo,
}

impl Product {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Loki => "Loki",
            Self::Mimir => "Mimir",
            Self::Tempo => "Tempo",
        }
    }

    pub(super) const fn ring(self) -> Endpoint {
        match self {
            Self::Loki => Endpoint::RING,
            Self::Mimir | Self::Tempo => Endpoint::INGESTER_RING,
        }
    }

    const fn default_port(self) -> u16 {
        match self {
            Self::Loki => 3100,
            Self::Mimir => 8080,
            Self::Tempo => 3200,
        }
    }
}

/// A pod that runs Loki.
#[derive(Debug, Clone)]
pub(crate) struct LokiPod {
    pub(crate) name: String,
    pub(crate) namespace: String,
    pub(super) ip: String,
    pub(super) container: String,
    pub(super) product: Product,
    pub(super) server: HttpServer,
    /// On a LokiStack, only this one can be reached without a client certificate.
    internal_server: Option<HttpServer>,
    /// The components in `-target`. `None` if the flag isn't there, so that the pod may run any.
    targets: Option<Vec<String>>,
    /// The names of the flags that override settings.
    pub(super) flag_names: Vec<String>,
    pub(crate) is_running: bool,
    pub(crate) is_ready: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct HttpServer {
    pub(super) port: u16,
    /// Empty, or a path that passed `is_plain_path`.
    pub(super) prefix: String,
    pub(super) has_tls: bool,
}

/// The container that runs Loki, by the name of its image. A mirror may have renamed that, so a container also
/// counts if it is named after Loki and gets a configuration file.
pub(super) fn find_container(pod: &Pod) -> Option<(&Container, Product)> {
    let by_image = |container: &Container| {
        let name = container.image.split('@').next()?.rsplit('/').next()?.split(':').next()?;
        match name.trim_start_matches("grafana-").trim_start_matches("logging-") {
            "loki" | "enterprise-logs" | "loki-fips" => Some(Product::Loki),
            name if name.trim_end_matches(|c: char| c.is_ascii_digit()) == "loki-rhel" => Some(Product::Loki),
            "mimir" | "enterprise-metrics" => Some(Product::Mimir),
            "tempo" | "enterprise-traces" => Some(Product::Tempo),
            _ => None,
        }
    };
    let has_loki_label = ["app.kubernetes.io/name", "app"]
        .iter()
        .any(|label| pod.metadata.labels.get(*label).is_some_and(|name| name == "loki"));
    let looks_like_loki = |container: &&Container| {
        let has_target = flag(container, "target").is_some();
        flag(container, "config.file").is_some()
            && (container.name == "loki" || has_target && (has_loki_label || container.name.contains("loki")))
    };
    let containers = &pod.spec.containers;
    let known = containers.iter().find_map(|container| Some((container, by_image(container)?)));
    known.or_else(|| Some((containers.iter().find(looks_like_loki)?, Product::Loki)))
}

/// The flags of a container, each as its name and its value. Go accepts `-a=b`, `--a=b` and `-a b`.
pub(super) fn flags(container: &Container) -> Vec<(&str, &str)> {
    // A shell gets the whole command line as one argument.
    let words = container.command.iter().chain(&container.args).flat_map(|word| word.split_whitespace());
    let words: Vec<_> = words.collect();
    let flags =
        words.iter().copied().enumerate().filter(|(_, word)| word.starts_with('-')).map(|(index, word)| {
            let flag = word.trim_start_matches('-');
            flag.split_once('=').unwrap_or((flag, words.get(index + 1).copied().unwrap_or_default()))
        });
    flags.collect()
}

fn flag<'c>(container: &'c Container, name: &str) -> Option<&'c str> {
    flags(container)
        .into_iter()
        .rfind(|(flag, _)| *flag == name)
        .map(|(_, value)| value.trim_matches(['"', '\'']))
}

/// The ConfigMap and its key from which the pod's configuration file is mounted.
pub(super) fn config_source(pod: &Pod) -> Option<(&str, &str)> {
    let (container, _) = find_container(pod)?;
    let file = flag(container, "config.file")?;
    let mounts = container.volume_mounts.iter().filter_map(|mount| {
        let path = match file.strip_prefix(mount.mount_path.trim_end_matches('/'))? {
            "" => mount.sub_path.as_str(),
            rest => rest.strip_prefix('/')?,
        };
        Some((mount, path))
    });
    let (mount, path) = mounts.max_by_key(|(mount, _)| mount.mount_path.len())?;
    let config_map = pod.spec.volumes.iter().find(|volume| volume.name == mount.name)?.config_map.as_ref()?;
    let key = config_map.items.iter().find(|item| item.path == path).map_or(path, |item| &item.key);
    Some((&config_map.name, key))
}

/// What a configuration file says about the HTTP server.
#[derive(Default)]
pub(super) struct ServerSettings {
    port: Option<u16>,
    prefix: Option<String>,
    has_tls: bool,
    has_internal_server: bool,
}

impl ServerSettings {
    pub(super) fn from_config(text: &str) -> Self {
        Self {
            port: find_scalar(text, "server.http_listen_port").and_then(|port| port.parse().ok()),
            prefix: find_scalar(text, "server.http_path_prefix"),
            has_tls: find_scalar(text, "server.http_tls_config.cert_file")
                .is_some_and(|file| !file.is_empty()),
            has_internal_server: find_scalar(text, "internal_server.enable")
                .is_some_and(|value| value == "true"),
        }
    }
}

impl LokiPod {
    /// As in Loki, a flag takes precedence over the file. The pod's ports and probe stand in for a file that
    /// can't be read.
    pub(super) fn new(pod: &Pod, settings: &ServerSettings) -> Option<Self> {
        let (container, product) = find_container(pod)?;
        let named_port = ["http-metrics", "metrics", "http"]
            .iter()
            .find_map(|name| container.ports.iter().find(|port| port.name == *name));
        let port = flag(container, "server.http-listen-port")
            .and_then(|port| port.parse().ok())
            .or(settings.port)
            .or(named_port.map(|port| port.container_port))
            .unwrap_or(product.default_port());
        let probe = &container.readiness_probe.http_get;
        // By default the internal server only listens on localhost, so it counts if the probe uses it.
        let probed_port =
            container.ports.iter().find(|it| probe.port == it.name || probe.port == it.container_port);
        let internal_port = probed_port.filter(|it| {
            it.container_port != port && (settings.has_internal_server || it.name == "healthchecks")
        });
        let prefixes = [
            flag(container, "server.path-prefix"),
            settings.prefix.as_deref(),
            probe.path.strip_suffix("/ready"),
        ];
        let mut prefixes = prefixes.into_iter().flatten().map(|prefix| prefix.trim_end_matches('/'));
        let status = pod.status.container_statuses.iter().find(|status| status.name == container.name);
        Some(Self {
            name: pod.metadata.name.clone(),
            namespace: pod.metadata.namespace.clone(),
            ip: pod.status.pod_ip.clone(),
            container: container.name.clone(),
            product,
            internal_server: internal_port.map(|it| HttpServer {
                port: it.container_port,
                prefix: String::new(),
                has_tls: probe.scheme == "HTTPS",
            }),
            server: HttpServer {
                port,
                prefix: prefixes.find(|prefix| is_plain_path(prefix)).unwrap_or_default().to_owned(),
                has_tls: settings.has_tls || probe.scheme == "HTTPS",
            },
            targets: flag(container, "target").map(|targets| targets.split(',').map(str::to_owned).collect()),
            flag_names: flags(container)
                .iter()
                .filter(|(name, _)| name.contains('.'))
                .map(|it| it.0.to_owned())
                .collect(),
            is_running: !pod.status.pod_ip.is_empty()
                && pod.status.phase == "Running"
                && status.is_none_or(ContainerStatus::is_running),
            is_ready: pod.is_ready(),
        })
    }

    pub(super) fn server_for(&self, endpoint: Endpoint) -> &HttpServer {
        let is_internal = ![Endpoint::CONFIG, Endpoint::METRICS].contains(&endpoint);
        self.internal_server.as_ref().filter(|_| is_internal).unwrap_or(&self.server)
    }

    fn runs_any(&self, components: &[&str]) -> bool {
        let is_listed = |target: &String| target == "all" || components.contains(&&**target);
        self.targets.as_ref().is_none_or(|targets| targets.iter().any(is_listed))
    }

    pub(super) fn is_ingester(&self) -> bool {
        self.runs_any(&["ingester", "write", "scalable-single-binary"])
    }

    pub(crate) fn has_counters(&self) -> bool {
        self.serves_clients() || self.product == Product::Loki && self.is_ingester()
    }

    pub(crate) fn serves_clients(&self) -> bool {
        self.product == Product::Loki && self.runs_any(&["distributor", "write", "query-frontend", "read"])
    }

    /// The main port of a pod with an internal server, as in a LokiStack, is usually closed to all but its gateway.
    /// Only a refusal shows that. A timeout or an error may just as well come from a Loki in trouble.
    pub(super) fn is_closed_by_design(&self, failure: &Failure) -> bool {
        let is_refusal = match failure {
            Failure::NeedsClientCertificate => true,
            // These are Go's words, which the API server passes on.
            Failure::Tls(reason) => reason.contains("remote error"),
            Failure::Unreachable(reason) => reason == "connection refused",
            _ => false,
        };
        is_refusal && self.internal_server.is_some()
    }

    /// Takes a main port that is closed by design for a refusal, which doesn't speak against the cluster.
    pub(crate) fn excuse_closed_port(&self, result: Result<Response, Failure>) -> Result<Response, Failure> {
        match result {
            Err(failure) if self.is_closed_by_design(&failure) => Err(Failure::Forbidden { user: None }),
            other => other,
        }
    }

    /// Whether the pod's components have this endpoint.
    pub(crate) fn serves(&self, endpoint: Endpoint) -> bool {
        let is_loki = self.product == Product::Loki;
        let has_ring =
            self.is_ingester() || self.runs_any(&["distributor", "querier", "ruler", "read", "backend"]);
        match endpoint {
            Endpoint::RING => has_ring,
            Endpoint::PARTITION_RING => is_loki && has_ring,
            Endpoint::COMPACTOR_RING => is_loki && self.runs_any(&["compactor", "backend"]),
            Endpoint::SCHEDULER_RING => is_loki && self.runs_any(&["query-scheduler", "backend"]),
            Endpoint::INDEX_GATEWAY_RING => is_loki && self.runs_any(&["index-gateway", "backend"]),
            _ => true,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn pod(container: Value) -> Pod {
        let config_map = json!({"name": "loki", "items": [{"key": "k", "path": "a.yaml"}]});
        let volumes = json!([{"name": "config", "configMap": config_map}]);
        serde_json::from_value(json!({"spec": {"containers": [container], "volumes": volumes}})).unwrap()
    }

    #[test]
    fn loki_is_told_from_its_canary_and_its_clients() {
        let product = |name: &str, image: &str| {
            let pod = pod(json!({"name": name, "image": image, "args": ["-config.file=/a.yaml"]}));
            find_container(&pod).map(|(_, product)| product)
        };
        for image in [
            "docker.io/grafana/loki:3.7.6",
            "mirror:5000/bitnami/grafana-loki:3",
            "registry.redhat.io/openshift-logging/logging-loki-rhel9@sha256:ab",
        ] {
            assert_eq!(product("main", image), Some(Product::Loki), "{image}");
        }
        assert_eq!(product("loki", "mirror/logs:1"), Some(Product::Loki));
        assert_eq!(product("ingester", "grafana/mimir:3.0.0"), Some(Product::Mimir));
        assert_eq!(product("loki-canary", "grafana/loki-canary:3.7.6"), None);
        assert_eq!(product("manager", "openshift-logging/loki-rhel9-operator@sha256:ab"), None);
        assert_eq!(product("promtail", "grafana/promtail:3.5"), None);
    }

    #[test]
    fn a_flag_comes_before_the_file_and_the_file_before_the_pods_ports() {
        let server = |args: &[&str], config: &str| {
            let ports = json!([{"name": "grpc", "containerPort": 9095}, {"name": "http-metrics", "containerPort": 80}]);
            let probe = json!({"httpGet": {"path": "/probe/ready"}});
            let pod = pod(json!({"image": "loki", "args": args, "ports": ports, "readinessProbe": probe}));
            let server = LokiPod::new(&pod, &ServerSettings::from_config(config)).unwrap().server;
            format!("{}{}", server.port, server.prefix)
        };
        let config = "server: {http_listen_port: 81, http_path_prefix: /file/}\n";
        assert_eq!(server(&[], ""), "80/probe");
        assert_eq!(server(&[], config), "81/file");
        assert_eq!(
            server(&["--server.http-listen-port", "82", "-server.path-prefix=/flag"], config),
            "82/flag"
        );
        assert_eq!(server(&["-server.path-prefix=/ingester/shutdown?"], ""), "80/probe");
    }

    #[test]
    fn the_configuration_is_traced_to_its_configmap() {
        for mount in [
            json!({"name": "config", "mountPath": "/etc/loki/"}),
            json!({"name": "config", "mountPath": "/etc/loki/a.yaml", "subPath": "a.yaml"}),
        ] {
            let mounts = json!([{"name": "other", "mountPath": "/etc"}, mount]);
            let pod = pod(
                json!({"image": "loki", "args": ["-config.file=/etc/loki/a.yaml"], "volumeMounts": mounts}),
            );
            assert_eq!(config_source(&pod), Some(("loki", "k")));
        }
    }

    #[test]
    fn the_rings_of_a_lokistack_are_read_where_its_probes_go() {
        let ports = json!([{"name": "metrics", "containerPort": 3100}, {"name": "healthchecks", "containerPort": 3101}]);
        let probe = json!({"httpGet": {"path": "/ready", "port": 3101, "scheme": "HTTPS"}});
        let pod = pod(json!({"image": "logging-loki-rhel9", "ports": ports, "readinessProbe": probe}));
        for config in ["", "internal_server:\n  enable: true\n"] {
            let pod = LokiPod::new(&pod, &ServerSettings::from_config(config)).unwrap();
            assert_eq!(
                *pod.server_for(Endpoint::RING),
                HttpServer { port: 3101, prefix: String::new(), has_tls: true }
            );
            assert_eq!(pod.server_for(Endpoint::CONFIG).port, 3100);
        }
    }

    #[test]
    fn an_internal_server_only_excuses_a_main_port_that_is_closed() {
        use std::time::Duration;

        use axum::http::StatusCode;

        use crate::remote::{NoText, response_text};

        let ports = json!([{"name": "healthchecks", "containerPort": 3101}]);
        let probe = json!({"httpGet": {"path": "/ready", "port": 3101}});
        let pod = pod(json!({"image": "loki", "ports": ports, "readinessProbe": probe}));
        let pod = LokiPod::new(&pod, &ServerSettings::default()).unwrap();
        let answer = |status| Ok(Response { status, content_type: None, body: "".into() });

        for (result, is_excused) in [
            (Err(Failure::NeedsClientCertificate), true),
            (Err(Failure::Tls("remote error: tls: unknown certificate authority".into())), true),
            (Err(Failure::Unreachable("connection refused".into())), true),
            (Err(Failure::Timeout(Duration::from_secs(5))), false),
            (Err(Failure::Deadline), false),
            (Err(Failure::Unreachable("i/o timeout".into())), false),
            (Err(Failure::Unreachable("EOF".into())), false),
            (Err(Failure::ApiServerLost("connection refused".into())), false),
            (Err(Failure::TooLarge), false),
            (answer(StatusCode::INTERNAL_SERVER_ERROR), false),
        ] {
            let case = format!("{result:?}");
            let text = response_text(pod.excuse_closed_port(result));
            assert_eq!(matches!(text, Err(NoText::NotOffered(_))), is_excused, "{case}");
        }
    }
}
