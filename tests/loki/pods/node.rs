//! Runs the pods of one namespace, and routes the client and DNS to the endpoints of its Services.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::{Arc, Mutex, Once};
use std::thread;

use serde_json::{Value, json};

use super::pod::{BRIDGE, BRIDGE_IP, Pod};
use crate::client::Client;
use crate::harness::api::{self, run};
use crate::{dns, wait};

const CONTROLLERS: &str = "kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0 \
    --controllers statefulset,deployment,replicaset,endpoint --feature-gates WatchListClient=false \
    --flex-volume-plugin-dir volume-plugins";

pub(super) struct Node {
    namespace: &'static str,
    /// By UID, because the replacement of a pod may have its name.
    pub(super) pods: BTreeMap<String, Pod>,
}

pub(super) fn list(group: &str, namespace: &str, resource: &str) -> Vec<Value> {
    let mut list = api::get(&format!("/{group}/v1/namespaces/{namespace}/{resource}"));
    std::mem::take(list["items"].as_array_mut().unwrap())
}

fn metadata<'o>(object: &'o Value, field: &str) -> &'o str {
    object["metadata"][field].as_str().unwrap()
}

impl Node {
    /// Runs until the result is dropped.
    pub(super) fn start(
        namespace: &'static str,
        client: Arc<Client>,
        entrances: [&'static str; 2],
    ) -> Arc<Mutex<Self>> {
        static SHARED: Once = Once::new();

        SHARED.call_once(|| {
            // Without an address of its own, a bridge changes it as pods come and go.
            run(&format!("ip link add name {BRIDGE} address 02:00:00:00:00:01 up type bridge"));
            run(&format!("ip address add {BRIDGE_IP}/16 dev {BRIDGE}"));
            dns::start(BRIDGE_IP);
            api::spawn_server(CONTROLLERS);
        });
        let node = Arc::new(Mutex::new(Self { namespace, pods: BTreeMap::new() }));
        let weak = Arc::downgrade(&node);
        thread::spawn(move || {
            while let Some(endpoints) = weak.upgrade().map(|node| node.lock().unwrap().sync()) {
                let urls =
                    |service: &str| endpoints[service].iter().map(|ip| format!("http://{ip}:3100")).collect();
                client.route(entrances.map(urls));
                for (service, addresses) in endpoints {
                    dns::publish(format!("{service}.{namespace}.svc.cluster.local"), addresses);
                }
                wait(2);
            }
        });
        node
    }

    /// Returns the endpoints of each Service.
    fn sync(&mut self) -> BTreeMap<String, Vec<Ipv4Addr>> {
        let objects = list("api", self.namespace, "pods");
        self.pods.retain(|uid, _| objects.iter().any(|object| metadata(object, "uid") == uid));
        for object in &objects {
            self.sync_pod(object);
        }
        let endpoints = |service: &Value| {
            let selector = service["spec"]["selector"].as_object().unwrap();
            let addresses = objects
                .iter()
                .filter(|object| {
                    selector.iter().all(|(label, value)| object["metadata"]["labels"][label] == *value)
                })
                .map(|object| &self.pods[metadata(object, "uid")])
                .filter(|pod| pod.is_ready() || service["spec"]["publishNotReadyAddresses"] == true)
                .map(|pod| pod.ip);
            (metadata(service, "name").to_owned(), addresses.collect())
        };
        list("api", self.namespace, "services").iter().map(endpoints).collect()
    }

    /// A request fails if the pod was just replaced. The next round sees that.
    fn sync_pod(&mut self, object: &Value) {
        let (uid, name) = (metadata(object, "uid"), metadata(object, "name"));
        let pod = self.pods.entry(uid.to_owned()).or_insert_with(|| Pod::create(self.namespace, name));
        pod.sync(object);
        let (path, status) = (format!("/api/v1/namespaces/{}/pods/{name}", self.namespace), pod.status());
        if pod.has_terminated() {
            let options = json!({ "gracePeriodSeconds": 0, "preconditions": { "uid": uid } });
            let _ = api::try_send("DELETE", &path, "application/json", &options);
        } else if status["containerStatuses"] != object["status"]["containerStatuses"] {
            let patch = json!({ "metadata": { "uid": uid }, "status": status });
            let _ = api::try_send("PATCH", &format!("{path}/status"), "application/merge-patch+json", &patch);
        }
    }
}
