//! Does to real Loki processes what Kubernetes and an operator would, from the commands that the simulator gets.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::PathBuf;
use std::process::Child;
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};
use std::thread;
use std::time::Duration;

use ringside_change::stage::{Stage, StageEnd};
use ringside_engine::sim::{Command, PodGroup, PodSettings, Scenario, Target};

use super::numbered_lines::{Endpoints, push_lines};
use crate::client::agent;
use crate::harness::{self, api};
use crate::{loki_path, mortal_command, wait_until};

pub(super) struct Workloads {
    folder: PathBuf,
    subnet: u8,
    spec: Scenario,
    sets: BTreeMap<String, (PodGroup, PodSettings)>,
    pods: BTreeMap<String, Pod>,
    /// Every pod gets a new address.
    last_host: u8,
    endpoints: Endpoints,
}

struct Pod {
    process: Child,
    ip: String,
    target: Target,
    has_volume: bool,
}

impl Pod {
    fn url(&self) -> String {
        format!("http://{}:3100", self.ip)
    }

    fn post(&self, path: &str) {
        let request = agent().post(self.url() + path);
        request.config().timeout_global(Some(Duration::from_secs(120))).build().send_empty().unwrap();
    }
}

impl Drop for Pod {
    fn drop(&mut self) {
        let _ = self.process.kill().and_then(|()| self.process.wait());
    }
}

fn set_of(pod: &str) -> &str {
    pod.rsplit_once('-').unwrap().0
}

impl Workloads {
    pub(super) fn start(name: &str, spec: &Scenario) -> Self {
        static SUBNETS: AtomicU8 = AtomicU8::new(200);

        // This also refuses to go on outside a network namespace.
        harness::start();
        let folder = harness::file(name);
        fs::create_dir(&folder).unwrap();
        fs::write(folder.join("loki.yaml"), include_str!("../plain/loki.yaml")).unwrap();
        let mut workloads = Self {
            folder,
            subnet: SUBNETS.fetch_add(1, Ordering::Relaxed),
            spec: spec.clone(),
            sets: BTreeMap::new(),
            pods: BTreeMap::new(),
            last_host: 0,
            endpoints: Endpoints::default(),
        };
        workloads.store_first_index();
        for group in &spec.options.groups {
            workloads.sets.insert(group.name.clone(), (group.clone(), PodSettings::default()));
            workloads.scale(&group.name, group.count);
        }
        workloads.wait_until_ready();
        workloads
    }

    /// A running cluster's store has an index for the day.
    fn store_first_index(&mut self) {
        let group = PodGroup { target: Target::Write, ..PodGroup::default() };
        let settings = PodSettings {
            replication_factor: Some(1),
            flush_on_shutdown: Some(true),
            ..PodSettings::default()
        };
        self.sets.insert("earlier".into(), (group, settings));
        self.spawn("earlier-0");
        wait_until("a line is accepted", || {
            push_lines(&self.pods["earlier-0"].url(), "earlier", 0..1).is_ok()
        });
        self.delete(&["earlier-0".into()]);
    }

    pub(super) fn endpoints(&self) -> Endpoints {
        Arc::clone(&self.endpoints)
    }

    pub(super) fn carry_out(&mut self, stage: &Stage) {
        let mut rolling = Vec::new();
        let mut deleted = Vec::new();
        let mut requests = Vec::new();
        for action in stage.actions.clone() {
            match action {
                Command::Configure { pod, set } => {
                    let (_, template) = self.sets.get_mut(pod.strip_prefix("group:").unwrap()).unwrap();
                    *template = set.or(template.clone());
                }
                Command::Flush { pod } => {
                    let pods = self.pods_of(pod.strip_prefix("group:").unwrap());
                    requests.extend(pods.into_iter().map(|pod| (pod, "/flush".to_owned())));
                }
                Command::PrepareShutdown { pod } => requests.push((pod, "/ingester/prepare_shutdown".into())),
                Command::Shutdown { pod, flush, delete_ring_tokens } => {
                    let query =
                        format!("flush={flush}&delete_ring_tokens={delete_ring_tokens}&terminate=false");
                    requests.push((pod, format!("/ingester/shutdown?{query}")));
                }
                Command::Scale { group, count } => self.scale(&group, count),
                Command::Rollout { group } => rolling.push(self.pods_of(&group)),
                Command::Terminate { pod } => deleted.push(pod),
                Command::Start { pod, .. } => self.spawn(&pod),
                Command::WalReplay { .. } => {}
                other => panic!("these routes need no {other:?}"),
            }
        }
        thread::scope(|scope| {
            for (pod, path) in &requests {
                let pod = &self.pods[pod];
                scope.spawn(|| pod.post(path));
            }
        });
        self.delete(&deleted);
        self.roll_out(rolling);
        match stage.until {
            StageEnd::Ready => self.wait_until_ready(),
            // Requests, deletions and rollouts return when they are done.
            StageEnd::Stopped | StageEnd::RolledOut => {}
            StageEnd::Elapsed(time) | StageEnd::Waited(time) => thread::sleep(time),
        }
    }

    fn pods_of(&self, set: &str) -> Vec<String> {
        self.pods.keys().filter(|pod| set_of(pod) == set).cloned().collect()
    }

    fn scale(&mut self, set: &str, count: usize) {
        let running = self.pods_of(set);
        for ordinal in running.len()..count {
            self.spawn(&self.sets[set].0.pod_name(ordinal));
        }
        self.delete(running.get(count..).unwrap_or_default());
    }

    /// Replaces one pod of each set at a time, the last one first.
    fn roll_out(&mut self, mut sets: Vec<Vec<String>>) {
        while sets.iter().any(|pods| !pods.is_empty()) {
            let batch: Vec<_> = sets.iter_mut().filter_map(Vec::pop).collect();
            self.delete(&batch);
            thread::sleep(self.spec.options.deployment.replacement.0);
            batch.iter().for_each(|pod| self.spawn(pod));
            self.wait_until_ready();
        }
    }

    fn spawn(&mut self, name: &str) {
        let (group, own) = &self.sets[set_of(name)];
        let Scenario { options, settings, .. } = &self.spec;
        self.last_host += 1;
        let ip = format!("10.244.{}.{}", self.subnet, self.last_host);
        // A pod that could join itself wouldn't wait for the others.
        let mut members: Vec<_> = self.pods.values().map(|pod| format!("{}:7946", pod.ip)).collect();
        if members.is_empty() {
            members.push(format!("{ip}:7946"));
        }
        let lifecycler = &options.lifecycler;
        // As in the printed steps, flags override the common configuration.
        let flags = [
            format!("-target={}", group.target.name()),
            format!(
                "-distributor.replication-factor={}",
                own.replication_factor.unwrap_or(options.replication_factor)
            ),
            format!(
                "-distributor.zone-awareness-enabled={}",
                own.zone_awareness_enabled.unwrap_or(options.zone_awareness_enabled)
            ),
            format!(
                "-ingester.flush-on-shutdown={}",
                own.flush_on_shutdown.unwrap_or(options.ingester.flush_on_shutdown)
            ),
            format!(
                "-ingester.unregister-on-shutdown={}",
                own.unregister_on_shutdown.unwrap_or(lifecycler.unregister_on_shutdown)
            ),
            format!("-ingester.heartbeat-period={}", lifecycler.heartbeat_period),
            format!(
                "-ring.heartbeat-timeout={}",
                own.heartbeat_timeout.unwrap_or(lifecycler.heartbeat_timeout)
            ),
            format!("-tsdb.shipper.resync-interval={}", settings.index.resync_interval),
        ];
        let log = File::options().create(true).append(true).open(self.folder.join(format!("{name}.log")));
        let process = mortal_command(loki_path())
            .current_dir(&self.folder)
            .args(["-config.file=loki.yaml", "-config.expand-env", "-validation.max-entries-limit=100000"])
            .args(["-query-scheduler.use-scheduler-ring=false", "-memberlist.rejoin-interval=0"])
            .args(flags)
            .env("FOLDER", &self.folder)
            .env("NAME", name)
            .env("IP", &ip)
            .env("MEMBERS", members.join(","))
            .env("FACTOR", options.replication_factor.to_string())
            .env("ZONED", "false")
            .env("ZONE", group.zones.concat())
            .stderr(log.unwrap())
            .spawn()
            .unwrap();
        let has_volume = group.target.has_ingester() && own.volume.unwrap_or(settings.volumes);
        self.pods.insert(name.into(), Pod { process, ip, target: group.target, has_volume });
    }

    fn delete(&mut self, names: &[String]) {
        for pod in names.iter().map(|name| &self.pods[name]) {
            self.endpoints.write().unwrap().retain(|(_, url)| *url != pod.url());
            api::run(&format!("kill -TERM {}", pod.process.id()));
        }
        for name in names {
            let mut pod = self.pods.remove(name).unwrap();
            wait_until("a pod has exited", || pod.process.try_wait().unwrap().is_some());
            let disk = self.folder.join(name);
            if !pod.has_volume && disk.exists() {
                fs::remove_dir_all(disk).unwrap();
            }
        }
    }

    fn wait_until_ready(&self) {
        // An ingester's minimum time begins with the first probe, so all are asked.
        let count_ready =
            || self.pods.values().filter(|pod| agent().get(pod.url() + "/ready").call().is_ok()).count();
        wait_until("all pods are ready", || count_ready() == self.pods.len());
        *self.endpoints.write().unwrap() = self.pods.values().map(|pod| (pod.target, pod.url())).collect();
    }
}
