//! A Loki installation: a simulation, a server for each of its processes, and their objects in a namespace.

#![allow(clippy::disallowed_types, reason = "the CLI compares the pods' times with the real clock")]

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime};

use axum::Router;
use axum::extract::Request;
use axum::http::header::CONTENT_TYPE;
use axum::http::{StatusCode, Uri};
use axum::response::{IntoResponse as _, Redirect, Response};
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{self, Pod, Simulation};
use tokio::net::TcpListener;
use tokio::runtime::Runtime;

use super::kubelet::{self, ContainerLog};
use super::situation::Situation;
use super::{api, objects};

pub(crate) struct Loki {
    namespace: String,
    subnet: u8,
    processes: Arc<Mutex<Processes>>,
    /// Dropping it closes every listener and connection.
    servers: Option<Runtime>,
}

struct Processes {
    situation: Situation,
    /// It stands still, so that the same check gives the same output.
    simulation: Simulation,
    /// By pod and path, so that a benchmark doesn't measure how long the simulation takes to render them.
    responses: BTreeMap<(u32, String), sim::Response>,
    requested_paths: Vec<String>,
}

impl Loki {
    pub(super) fn install(namespace: &str, subnet: u8, situation: &Situation) -> Self {
        api::create_namespace(namespace);
        let processes = Arc::new(Mutex::new(Processes::simulate(situation, subnet)));
        let mut loki = Self { namespace: namespace.to_owned(), subnet, processes, servers: None };
        for pod in objects::other_pods(situation) {
            api::apply(&loki.collection("pods"), &pod);
        }
        loki.start_servers();
        loki.write_objects();
        loki
    }

    /// Replaces the processes, and adds, updates and deletes their pods.
    pub(crate) fn change_to(&mut self, situation: &Situation) {
        let processes = Processes::simulate(situation, self.subnet);
        *self.processes.lock().unwrap() = processes;
        self.start_servers();
        api::delete(&self.collection("events"));
        self.write_objects();
    }

    /// Runs the simulation up to the present, for an installation that is kept for long.
    pub(crate) fn catch_up(&self) {
        let mut processes = self.processes.lock().unwrap();
        let epoch = Duration::from_secs(processes.simulation.world.options.epoch.cast_unsigned());
        processes.simulation.run_until(Instant::START + (unix_time() - epoch));
        processes.responses.clear();
        processes.publish_logs(&self.namespace);
    }

    /// What the pods were asked for.
    pub(crate) fn requested_paths(&self) -> Vec<String> {
        self.processes.lock().unwrap().requested_paths.clone()
    }

    fn collection(&self, resource: &str) -> String {
        let group = if resource == "statefulsets" { "apis/apps" } else { "api" };
        format!("/{group}/v1/namespaces/{}/{resource}", self.namespace)
    }

    fn start_servers(&mut self) {
        self.servers = None;
        let runtime = Runtime::new().unwrap();
        let Processes { situation, simulation, .. } = &*self.processes.lock().unwrap();
        let mut ports = Vec::from_iter(situation.internal_port);
        if ports.is_empty() || situation.is_config_failing {
            ports.push(situation.port);
        }
        for pod in simulation.pods.iter().filter(|pod| pod.is_up()) {
            let (processes, index, latency) = (Arc::clone(&self.processes), pod.index, situation.latency);
            let router = Router::new().fallback(async move |request: Request| {
                tokio::time::sleep(latency).await;
                let response = processes.lock().unwrap().respond(index, request.uri());
                match response {
                    Some(response) => response,
                    None => std::future::pending().await,
                }
            });
            for port in &ports {
                let address = (objects::pod_ip(simulation, pod), *port);
                let listener = runtime.block_on(TcpListener::bind(address)).unwrap();
                runtime.spawn(axum::serve(listener, router.clone()).into_future());
            }
        }
        self.servers = Some(runtime);
    }

    fn write_objects(&self) {
        let processes = self.processes.lock().unwrap();
        let Processes { situation, simulation, .. } = &*processes;
        processes.publish_logs(&self.namespace);
        api::apply(&self.collection("configmaps"), &objects::config_map(situation));
        let groups = &simulation.world.options.groups;
        for group in (0..groups.len()).filter(|index| !objects::is_deployment(&groups[*index])) {
            api::apply(
                &self.collection("statefulsets"),
                &objects::stateful_set(situation, simulation, group),
            );
        }
        for pod in &simulation.pods {
            if simulation.is_scaled_down(pod) {
                api::delete(&format!("{}?fieldSelector=metadata.name={}", self.collection("pods"), pod.name));
                continue;
            }
            api::apply(&self.collection("pods"), &objects::loki_pod(situation, simulation, pod));
            for event in objects::events(situation, simulation, &self.namespace, pod) {
                api::apply(&self.collection("events"), &event);
            }
        }
    }
}

impl Drop for Loki {
    /// Deleting the namespace would need a controller.
    fn drop(&mut self) {
        for resource in ["pods", "statefulsets", "events"] {
            api::delete(&self.collection(resource));
        }
    }
}

impl Processes {
    fn simulate(situation: &Situation, subnet: u8) -> Self {
        let mut scenario = situation.scenario.clone();
        scenario.options.epoch = (unix_time() - scenario.until.0).as_secs().cast_signed();
        let mut host = 1;
        for group in &mut scenario.options.groups {
            group.address = format!("10.244.{subnet}.{host}");
            host += group.count;
        }
        let mut simulation = scenario.start().unwrap();
        simulation.run_until(Instant::START + scenario.until.0);
        Self {
            situation: situation.clone(),
            simulation,
            responses: BTreeMap::new(),
            requested_paths: Vec::new(),
        }
    }

    fn publish_logs(&self, namespace: &str) {
        for pod in &self.simulation.pods {
            let lines = match objects::upgrade_of(&self.situation, pod).and_then(|upgrade| upgrade.error) {
                Some(error) => error.lines().map(str::to_owned).collect(),
                None => objects::log_lines(&self.simulation, pod),
            };
            let log = ContainerLog { lines, has_restarted: !pod.is_up(), latency: self.situation.latency };
            kubelet::set_log(format!("{namespace}/{}/loki", pod.name), log);
        }
    }

    /// Returns `None` if the process is hung.
    fn respond(&mut self, index: u32, uri: &Uri) -> Option<Response> {
        let target = uri.to_string();
        self.requested_paths.push(target.clone());
        let Pod { name, zone, paused, target: modules, .. } = &self.simulation.pods[index as usize];
        if *paused {
            return None;
        }
        if self.situation.redirecting_pod == Some(&**name) {
            return Some(Redirect::temporary("/ingester/shutdown").into_response());
        }
        let Some(path) = target.strip_prefix(self.situation.path_prefix) else {
            return Some((StatusCode::NOT_FOUND, "404 page not found\n").into_response());
        };
        if path.split('?').next() == Some("/config") {
            if self.situation.is_config_failing {
                return Some(StatusCode::INTERNAL_SERVER_ERROR.into_response());
            }
            return Some(
                format!("target: {}\n{}", modules.name(), objects::config(&self.situation, zone))
                    .into_response(),
            );
        }
        let response = self.responses.entry((index, path.to_owned()));
        let response = response.or_insert_with(|| sim::http_get(&mut self.simulation, index, path));
        let status = StatusCode::from_u16(response.status).ok()?;
        Some((status, [(CONTENT_TYPE, response.content_type)], response.body.clone()).into_response())
    }
}

fn unix_time() -> Duration {
    SystemTime::UNIX_EPOCH.elapsed().unwrap()
}
