//! Runs what the chart renders as processes: Loki's pods with their arguments, and nginx as the gateway.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::net::Ipv4Addr;
use std::path::PathBuf;
use std::process::Child;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use serde_json::Value;

use super::service::{self, Endpoint};
use crate::faults::disk::Disk;
use crate::faults::object_store::ObjectStore;
use crate::harness::api::run;
use crate::live::network::Network;
use crate::live::recorder::get;
use crate::{dns, harness, helm, loki_path, wait_until};

pub(super) const GATEWAY: &str = "loki-gateway-0";

const CHART_VERSION: &str = "18.11.0";
const MAX_PODS: usize = 12;
const FIRST_SERVICE: usize = 100;
/// Runs in the pod's folder.
const SANDBOX: &str = r#"hostname "$0"; mount --bind ../resolv.conf /etc/resolv.conf; exec "$@""#;

struct Pod {
    index: usize,
    template: Value,
    endpoint: Arc<Endpoint>,
    process: Option<Child>,
    _disk: Disk,
}

pub(super) struct Release {
    folder: PathBuf,
    network: Network,
    pods: BTreeMap<String, Pod>,
    _store: ObjectStore,
}

impl Release {
    /// Returns once all pods are Ready.
    pub(super) fn install(namespace: &str, mode: &str) -> Self {
        harness::prepare();
        let folder = harness::file(namespace);
        fs::create_dir(&folder).unwrap();
        let network = Network::new(MAX_PODS);
        let host = format!("{}.254", network.subnet);
        dns::start(host.parse().unwrap());
        fs::write(folder.join("resolv.conf"), format!("nameserver {host}\n")).unwrap();

        let layers = [include_str!("values.yaml").replace("HOST_IP", &host), mode.to_owned()];
        let objects = helm::template(CHART_VERSION, namespace, &layers, &folder);
        let of_kind = |kind| objects.iter().filter(move |object| object["kind"] == kind);

        let mut release = Self { folder, network, pods: BTreeMap::new(), _store: ObjectStore::start(&host) };
        of_kind("ConfigMap").for_each(|object| release.write_files(object));
        of_kind("StatefulSet").chain(of_kind("Deployment")).for_each(|object| release.create_pods(object));
        for (object, number) in of_kind("Service").zip(FIRST_SERVICE..) {
            release.create_service(object, namespace, number);
        }

        let names: Vec<_> = release.pods.keys().cloned().collect();
        names.iter().for_each(|name| release.start(name, &[]));
        release.wait_until_ready();
        release
    }

    fn write_files(&self, config_map: &Value) {
        for (name, text) in config_map["data"].as_object().unwrap() {
            fs::write(self.folder.join(name), with_local_paths(text.as_str().unwrap())).unwrap();
        }
    }

    fn create_pods(&mut self, workload: &Value) {
        for ordinal in 0..workload["spec"]["replicas"].as_u64().unwrap() {
            let name = format!("{}-{ordinal}", workload["metadata"]["name"].as_str().unwrap());
            let index = self.pods.len();
            let pod = Pod {
                index,
                template: workload["spec"]["template"].clone(),
                endpoint: Arc::new(Endpoint { ip: self.ip(index + 1), is_deleted: false.into() }),
                process: None,
                _disk: Disk::mount(self.folder.join(&name)),
            };
            self.pods.insert(name, pod);
        }
    }

    fn create_service(&self, object: &Value, namespace: &str, number: usize) {
        let name = format!("{}.{namespace}.svc.cluster.local", object["metadata"]["name"].as_str().unwrap());
        let selector = object["spec"]["selector"].as_object().unwrap();
        let is_selected = |pod: &&Pod| {
            selector.iter().all(|(key, value)| pod.template["metadata"]["labels"][key] == *value)
        };
        let endpoints: Vec<_> =
            self.pods.values().filter(is_selected).map(|it| it.endpoint.clone()).collect();

        if object["spec"]["clusterIP"] == "None" {
            return dns::publish(name, endpoints.iter().map(|endpoint| endpoint.ip).collect());
        }
        let ip = self.ip(number);
        run(&format!("ip address add {ip}/32 dev lo"));
        for port in [3100, 9095] {
            service::start(ip, port, endpoints.clone());
        }
        dns::publish(name, vec![ip]);
    }

    fn ip(&self, number: usize) -> Ipv4Addr {
        format!("{}.{number}", self.network.subnet).parse().unwrap()
    }

    pub(super) fn url(&self, name: &str) -> String {
        format!("http://{}:{}", self.pods[name].endpoint.ip, if name == GATEWAY { 8080 } else { 3100 })
    }

    pub(super) fn loki_urls(&self) -> Vec<String> {
        self.pods.keys().filter(|name| *name != GATEWAY).map(|name| self.url(name)).collect()
    }

    /// It asks all of them each time, because each one's wait begins with a request.
    pub(super) fn wait_until_ready(&self) {
        wait_until("all are ready", || {
            self.loki_urls().iter().filter(|url| get(url, "/ready").is_err()).count() == 0
        });
    }

    pub(super) fn start(&mut self, name: &str, flags: &[&str]) {
        let pod = self.pods.get_mut(name).unwrap();
        let mut command = self.network.command(pod.index, "unshare");
        command.args(["--mount", "--uts", "sh", "-ec", SANDBOX, name]).current_dir(self.folder.join(name));

        if name == GATEWAY {
            command.args(["nginx", "-p", ".", "-e", "stderr", "-c", "../nginx.conf"]);
            command.args(["-g", "daemon off; master_process off; user root;"]);
        } else {
            let ip = pod.endpoint.ip.to_string();
            let args = pod.template["spec"]["containers"][0]["args"].as_array().unwrap().iter();
            let args = args.map(|arg| with_local_paths(arg.as_str().unwrap()).replace("$(POD_IP)", &ip));
            command.arg(loki_path()).args(args).args(flags);
        }

        let log = File::options().create(true).append(true).open(self.folder.join(format!("{name}.log")));
        pod.process = Some(command.stderr(log.unwrap()).spawn().unwrap());
        pod.endpoint.is_deleted.store(false, Ordering::Relaxed);
    }

    pub(super) fn kill(&mut self, name: &str) {
        let mut process = self.pods.get_mut(name).unwrap().process.take().unwrap();
        process.kill().and_then(|()| process.wait()).unwrap();
    }

    /// Stops these pods together. They keep their addresses and disks for the next start.
    pub(super) fn delete(&mut self, names: &[&str]) {
        for name in names {
            run(&format!("kill -TERM {}", self.pods[*name].process.as_ref().unwrap().id()));
        }
        wait_until("the pods have stopped", || {
            for pod in self.pods.values_mut() {
                if pod.process.take_if(|process| process.try_wait().unwrap().is_some()).is_some() {
                    pod.endpoint.is_deleted.store(true, Ordering::Relaxed);
                }
            }
            names.iter().all(|name| self.pods[*name].process.is_none())
        });
    }
}

fn with_local_paths(text: &str) -> String {
    let paths = [
        ("/etc/loki/config", ".."),
        ("/etc/loki/runtime-config", ".."),
        ("/var/loki", "data"),
        ("/tmp/", ""),
    ];
    paths.iter().fold(text.to_owned(), |text, (mounted, local)| text.replace(mounted, local))
}
