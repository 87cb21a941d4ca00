//! Real Loki processes, each at an address of its own in the test's network namespace.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::process::Child;
use std::sync::atomic::{AtomicU8, Ordering};

use crate::client::agent;
use crate::harness::api::run;
use crate::referee::{Referee, Report};
use crate::{loki_path, mortal_command, wait, wait_until};

const GRACE_SECS: u32 = 30;

pub(crate) struct Cluster {
    pub(crate) referee: Referee,
    /// The port in the join list of the processes that start from now on.
    pub(crate) join_port: u16,
    subnet: u8,
    replication_factor: usize,
    is_zoned: bool,
    pub(crate) targets: Vec<&'static str>,
    pub(crate) processes: BTreeMap<usize, Child>,
}

impl Cluster {
    /// Starts one process for each target, and waits until all are ready.
    pub(crate) fn start(
        name: &str,
        targets: &[&'static str],
        replication_factor: usize,
        is_zoned: bool,
    ) -> Self {
        static SUBNETS: AtomicU8 = AtomicU8::new(1);

        let referee = Referee::new(name);
        fs::write(referee.folder.join("loki.yaml"), include_str!("loki.yaml")).unwrap();
        let subnet = SUBNETS.fetch_add(1, Ordering::Relaxed);
        let mut cluster = Self {
            referee,
            join_port: 7946,
            subnet,
            replication_factor,
            is_zoned,
            targets: targets.to_vec(),
            processes: BTreeMap::new(),
        };
        (0..targets.len()).for_each(|index| cluster.spawn(index, &[]));
        cluster.wait_until_ready();
        cluster
    }

    fn ip(&self, index: usize) -> String {
        format!("10.244.{}.{}", self.subnet, index + 1)
    }

    pub(crate) fn url(&self, index: usize) -> String {
        format!("http://{}:3100", self.ip(index))
    }

    pub(crate) fn name(&self, index: usize) -> String {
        format!("loki-{}-{index}", self.targets[index])
    }

    pub(crate) fn spawn(&mut self, index: usize, flags: &[&str]) {
        let name = self.name(index);
        let members: Vec<_> =
            (0..self.targets.len()).map(|other| format!("{}:{}", self.ip(other), self.join_port)).collect();
        let log = File::create(self.referee.folder.join(format!("{name}.log"))).unwrap();
        let child = mortal_command(loki_path())
            .current_dir(&self.referee.folder)
            .args(["-config.file=loki.yaml", "-config.expand-env", "-target", self.targets[index]])
            .args(flags)
            .env("FOLDER", &self.referee.folder)
            .env("NAME", name)
            .env("IP", self.ip(index))
            .env("MEMBERS", members.join(","))
            .env("FACTOR", self.replication_factor.to_string())
            .env("ZONED", self.is_zoned.to_string())
            .env("ZONE", if self.is_zoned { ["a", "b", "c"][index % 3] } else { "" })
            .stderr(log)
            .spawn();
        self.processes.insert(index, child.unwrap());
        self.route();
    }

    /// The client uses each running process that takes its requests, whether it is ready or not.
    fn route(&self) {
        self.referee.client.route(["distributor", "query-frontend"].map(|target| {
            let serving =
                self.processes.keys().filter(|index| ["all", target].contains(&self.targets[**index]));
            serving.map(|index| self.url(*index)).collect()
        }));
    }

    fn addresses(&self) -> String {
        (0..self.targets.len()).map(|index| self.url(index)).collect::<Vec<_>>().join(" ")
    }

    pub(crate) fn check(&self, situation: &str) -> Report {
        self.referee.check(situation, &self.addresses())
    }

    /// Starts these processes again, and expects the cluster to become healthy.
    pub(crate) fn recover(&mut self, indices: &[usize], situation: &str) {
        indices.iter().for_each(|index| self.spawn(*index, &[]));
        self.wait_until_ready();
        self.referee.expect_recovery(situation, &self.addresses());
    }

    pub(crate) fn signal(&self, index: usize, signal: &str) {
        run(&format!("kill -{signal} {}", self.processes[&index].id()));
    }

    pub(crate) fn stop(&mut self, index: usize, signal: &str) {
        self.signal(index, signal);
        let mut child = self.processes.remove(&index).unwrap();
        self.route();
        // While queries keep coming, a single binary may never finish its shutdown.
        for _ in 0..GRACE_SECS {
            if child.try_wait().unwrap().is_some() {
                return;
            }
            wait(1);
        }
        child.kill().and_then(|()| child.wait()).unwrap();
    }

    /// Asks all of them, as a kubelet does: an ingester's last 15 seconds begin with the first request.
    pub(crate) fn probe(&self) -> bool {
        let unready =
            self.processes.keys().filter(|index| agent().get(self.url(**index) + "/ready").call().is_err());
        unready.count() == 0
    }

    pub(crate) fn wait_until_ready(&self) {
        wait_until("all processes are ready", || self.probe());
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        for child in self.processes.values_mut() {
            let _ = child.kill().and_then(|()| child.wait());
        }
    }
}
