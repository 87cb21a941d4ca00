//! Plain processes with a client and a referee.

use super::processes::Processes;
use crate::referee::{Referee, Report};
use crate::{wait, wait_until};

const GRACE_SECS: u32 = 30;

pub(crate) struct Cluster {
    pub(crate) processes: Processes,
    pub(crate) referee: Referee,
}

impl Cluster {
    /// Starts one process for each target, and waits until all are ready.
    pub(crate) fn start(
        name: &str,
        targets: &[&'static str],
        replication_factor: usize,
        is_zoned: bool,
    ) -> Self {
        let referee = Referee::new(name);
        let mut processes = Processes::new(&referee.folder, include_str!("loki.yaml"), targets);
        processes.variables =
            vec![("FACTOR", replication_factor.to_string()), ("ZONED", is_zoned.to_string())];
        if !is_zoned {
            processes.variables.push(("ZONE", String::new()));
        }
        let mut cluster = Self { processes, referee };
        (0..targets.len()).for_each(|index| cluster.spawn(index, &[]));
        cluster.wait_until_ready();
        cluster
    }

    pub(crate) fn spawn(&mut self, index: usize, flags: &[&str]) {
        self.processes.spawn(index, flags);
        self.route();
    }

    /// The client uses each running process that takes its requests, whether it is ready or not.
    fn route(&self) {
        let Processes { children, targets, .. } = &self.processes;
        self.referee.client.route(["distributor", "query-frontend"].map(|target| {
            let serving = children.keys().filter(|index| ["all", target].contains(&targets[**index]));
            serving.map(|index| self.processes.url(*index)).collect()
        }));
    }

    fn addresses(&self) -> String {
        (0..self.processes.targets.len()).map(|index| self.processes.url(index)).collect::<Vec<_>>().join(" ")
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

    pub(crate) fn stop(&mut self, index: usize, signal: &str) {
        self.processes.signal(index, signal);
        let mut child = self.processes.children.remove(&index).unwrap();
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
        let unready = self.processes.children.keys().filter(|index| !self.processes.is_ready(**index));
        unready.count() == 0
    }

    pub(crate) fn wait_until_ready(&self) {
        wait_until("all processes are ready", || self.probe());
    }
}
