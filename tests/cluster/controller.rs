//! Compares the order in which the simulator and the real kube-controller-manager delete and create pods.

#![allow(clippy::disallowed_types, reason = "the real controller runs by the real clock")]

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::process::Child;
use std::time::{Duration, Instant};

use ringside_engine::sim::{Command, Scenario};
use serde_json::{Value, json};

use crate::harness::{Cluster, api, command, file};

const CONTROLLERS: &str = "kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0 \
    --controllers statefulset,deployment,replicaset --feature-gates WatchListClient=false \
    --flex-volume-plugin-dir volume-plugins";
/// How long a pod takes to stop, and to become Ready. The controllers react much sooner.
const POD_TIME: Duration = Duration::from_secs(4);

#[derive(Clone, Copy)]
enum Change {
    Scale(usize),
    Upgrade,
    /// Both in one edit.
    UpgradeTo(usize),
}

/// A change, and the event right after which it is made. The first change needs none.
type Step = (&'static str, Change);

/// One workload with the real controllers. It plays the kubelet, and lists what happens to the pods.
struct Workload {
    namespace: &'static str,
    kind: &'static str,
    count: usize,
    revision: usize,
    controllers: Child,
    /// When each pod was created or deleted, by its UID and that verb.
    seen: BTreeMap<(String, &'static str), Instant>,
    events: Vec<String>,
}

impl Workload {
    fn start(namespace: &'static str, kind: &'static str, count: usize) -> Self {
        api::create_namespace(namespace);
        let log = File::create(file(&format!("controllers-{namespace}.log"))).unwrap();
        let mut controllers = command("setpriv");
        controllers.args(["--pdeathsig", "KILL"]).args(CONTROLLERS.split_whitespace());
        let controllers = controllers.stdout(log.try_clone().unwrap()).stderr(log).spawn().unwrap();

        let (seen, events) = Default::default();
        let mut workload = Self { namespace, kind, count, revision: 1, controllers, seen, events };
        workload.apply();
        api::wait_for("the first pods", || workload.play_kubelet());
        workload.events.clear();
        workload
    }

    fn collection(&self, resource: &str) -> String {
        let group = if resource == "pods" { "api/v1" } else { "apis/apps/v1" };
        format!("/{group}/namespaces/{}/{resource}", self.namespace)
    }

    /// With the policies that Loki's chart renders.
    fn apply(&self) {
        let labels = json!({ "app": "workload" });
        let container = json!({ "name": "main", "image": format!("none:{}", self.revision) });
        // Only a pod on a node is deleted gracefully.
        let template = json!({ "metadata": { "labels": labels }, "spec": { "nodeName": "none", "containers": [container] } });
        let mut spec =
            json!({ "replicas": self.count, "selector": { "matchLabels": labels }, "template": template });
        if self.kind == "StatefulSet" {
            spec["podManagementPolicy"] = "Parallel".into();
        } else {
            spec["strategy"] = json!({ "rollingUpdate": { "maxSurge": 0, "maxUnavailable": 1 } });
        }
        let object = json!({ "apiVersion": "apps/v1", "kind": self.kind, "metadata": { "name": "loki" }, "spec": spec });
        api::apply(&self.collection(&format!("{}s", self.kind.to_lowercase())), &object);
    }

    /// Returns whether exactly the desired pods exist, and are Ready.
    fn play_kubelet(&mut self) -> bool {
        let path = self.collection("pods");
        let list = api::get(&path);
        let pods = list["items"].as_array().unwrap();
        let mut is_settled = pods.len() == self.count;
        for pod in pods {
            let [name, uid] = ["name", "uid"].map(|field| pod["metadata"][field].as_str().unwrap());
            let image = pod["spec"]["containers"][0]["image"].as_str().unwrap();
            let is_ready = pod["status"]["phase"] == "Running";
            // A Deployment's pods have random names.
            let label = match self.kind {
                "StatefulSet" => name,
                _ if is_ready => "a Ready pod",
                _ => "a starting pod",
            };
            let is_deleted = pod["metadata"].get("deletionTimestamp").is_some();
            let verb = if is_deleted { "delete" } else { "create" };
            let since = *self.seen.entry((uid.to_owned(), verb)).or_insert_with(|| {
                self.events.push(format!("{verb} {label}"));
                Instant::now()
            });

            is_settled &= is_ready && !is_deleted && image == format!("none:{}", self.revision);
            if since.elapsed() < POD_TIME {
                continue;
            }
            if is_deleted {
                api::delete(&format!("{path}/{name}"));
            } else if !is_ready {
                let status =
                    json!({ "phase": "Running", "conditions": [{ "type": "Ready", "status": "True" }] });
                let patch = json!({ "status": status });
                api::try_send(
                    "PATCH",
                    &format!("{path}/{name}/status"),
                    "application/merge-patch+json",
                    &patch,
                )
                .unwrap();
                if self.kind != "StatefulSet" {
                    self.events.push("ready".to_owned());
                }
            }
        }
        is_settled
    }

    fn play(mut self, steps: &[Step]) -> Vec<String> {
        for (after, change) in steps {
            api::wait_for(after, || {
                self.play_kubelet();
                after.is_empty() || self.events.iter().any(|event| event == after)
            });
            // So that the pods of this change and of the one before don't end at the same moment.
            std::thread::sleep(POD_TIME / 3);
            if let Change::Scale(count) | Change::UpgradeTo(count) = change {
                self.count = *count;
            }
            self.revision += usize::from(!matches!(change, Change::Scale(_)));
            self.apply();
        }
        api::wait_for("the last pods", || self.play_kubelet());
        std::mem::take(&mut self.events)
    }
}

impl Drop for Workload {
    /// The other tests write their StatefulSets' pods themselves.
    fn drop(&mut self) {
        let _ = self.controllers.kill().and_then(|()| self.controllers.wait());
        for resource in ["statefulsets", "deployments", "replicasets", "pods"] {
            api::delete(&self.collection(resource));
        }
    }
}

/// The same list for three simulated pods, which take 30 s to stop.
fn simulate(steps: &[Step]) -> Vec<String> {
    let options = json!({
        "settled": true, "lifecycler": { "final_sleep": "30s" }, "deployment": { "termination_grace_period": "60s" },
    });
    let scenario: Value = json!({ "name": "t", "until": "1h", "options": options });
    let mut simulation = Scenario::from_value(&scenario).unwrap().start().unwrap();
    let mut seen: BTreeSet<_> = simulation.pods.iter().map(|pod| (pod.index, pod.epoch, "create")).collect();
    let (mut events, mut pending) = (Vec::new(), steps.iter().peekable());
    for _ in 0..900 {
        let due = pending.next_if(|(after, _)| after.is_empty() || events.iter().any(|event| event == after));
        simulation.run_until(simulation.now() + Duration::from_secs(if due.is_some() { 10 } else { 0 }));
        let group = "loki".to_owned();
        match due {
            Some(&(_, Change::Scale(count))) => simulation.apply(Command::Scale { group, count }).unwrap(),
            Some(_) => simulation.apply(Command::Rollout { group }).unwrap(),
            None => {}
        }
        simulation.run_until(simulation.now() + Duration::from_secs(1));

        for pod in &simulation.pods {
            let Some(process) = &pod.process else { continue };
            let verb = if process.stop_received { "delete" } else { "create" };
            if seen.insert((pod.index, pod.epoch, verb)) {
                events.push(format!("{verb} {}", pod.name));
            }
        }
    }
    events
}

#[track_caller]
fn assert_same_order(namespace: &'static str, steps: &[Step], event_count: usize) {
    let _cluster = Cluster::lock();
    let real = Workload::start(namespace, "StatefulSet", 3).play(steps);

    assert_eq!(simulate(steps), real);
    assert_eq!(real.len(), event_count, "{real:?}");
}

#[test]
fn scaling_down_and_quickly_up_recreates_the_pod_as_kubernetes_does() {
    assert_same_order("down-up", &[("", Change::Scale(2)), ("delete loki-2", Change::Scale(3))], 2);
}

#[test]
fn a_second_upgrade_takes_over_from_the_first_as_in_kubernetes() {
    assert_same_order("twice", &[("", Change::Upgrade), ("delete loki-1", Change::Upgrade)], 8);
}

/// `plan` relies on this when it looks for a time without any pod.
#[test]
fn a_deployment_keeps_its_only_pod_until_a_new_one_is_ready_if_it_grows_to_two() {
    let _cluster = Cluster::lock();
    let stops_first = |namespace, count| {
        let events = Workload::start(namespace, "Deployment", 1).play(&[("", Change::UpgradeTo(count))]);
        let position = |wanted| events.iter().position(|event| event == wanted).unwrap();
        position("delete a Ready pod") < position("ready")
    };

    assert!(stops_first("stays-one", 1));
    assert!(!stops_first("grows", 2));
}
