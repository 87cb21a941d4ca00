//! Real Loki processes, each at an address of its own in the test's network namespace.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::sync::Once;
use std::sync::atomic::{AtomicU8, Ordering};
use std::thread;
use std::time::Duration;

use crate::client::agent;

pub(crate) struct Cluster {
    pub(crate) folder: PathBuf,
    subnet: u8,
    replication_factor: usize,
    is_zoned: bool,
    pub(crate) targets: Vec<&'static str>,
    pub(crate) processes: BTreeMap<usize, Child>,
}

fn run(command: &str) -> Vec<u8> {
    let output = Command::new("sh").args(["-c", command]).output().unwrap();
    assert!(output.status.success(), "{command}: {output:?}");
    output.stdout
}

impl Cluster {
    /// Starts one process for each target, and waits until all are ready.
    pub(crate) fn start(targets: &[&'static str], replication_factor: usize, is_zoned: bool) -> Self {
        static NETWORK: Once = Once::new();
        static SUBNETS: AtomicU8 = AtomicU8::new(1);
        NETWORK.call_once(|| {
            assert!(run("ip -oneline address").is_empty(), "run `make test-loki`, for a network namespace");
            run("ip link set lo up && ip address add 10.244.0.1/16 dev lo");
        });
        let folder =
            Path::new(env!("CARGO_TARGET_TMPDIR")).join("loki").join(thread::current().name().unwrap());
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder).unwrap();
        let subnet = SUBNETS.fetch_add(1, Ordering::Relaxed);
        let mut cluster = Self {
            folder,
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
        let members: Vec<_> = (0..self.targets.len()).map(|other| self.ip(other) + ":7946").collect();
        let log = File::create(self.folder.join(format!("{name}.log"))).unwrap();
        let child = Command::new(std::env::var_os("LOKI").expect("LOKI names the binary"))
            .args(["-config.file=tests/loki/loki.yaml", "-config.expand-env", "-target", self.targets[index]])
            .args(flags)
            .env_clear()
            .env("FOLDER", &self.folder)
            .env("NAME", name)
            .env("IP", self.ip(index))
            .env("MEMBERS", members.join(","))
            .env("FACTOR", self.replication_factor.to_string())
            .env("ZONED", self.is_zoned.to_string())
            .env("ZONE", if self.is_zoned { ["a", "b", "c"][index % 3] } else { "" })
            .stderr(log)
            .spawn();
        self.processes.insert(index, child.unwrap());
    }

    pub(crate) fn signal(&self, index: usize, signal: &str) {
        run(&format!("kill -{signal} {}", self.processes[&index].id()));
    }

    pub(crate) fn stop(&mut self, index: usize, signal: &str) {
        self.signal(index, signal);
        self.processes.remove(&index).unwrap().wait().unwrap();
    }

    /// Asks all of them, as a kubelet does: an ingester's last 15 seconds begin with the first request.
    pub(crate) fn probe(&self) -> bool {
        let unready =
            self.processes.keys().filter(|index| agent().get(self.url(**index) + "/ready").call().is_err());
        unready.count() == 0
    }

    pub(crate) fn wait_until_ready(&self) {
        for _ in 0..120 {
            if self.probe() {
                return;
            }
            thread::sleep(Duration::from_secs(2));
        }
        panic!("Loki didn't become ready; its logs are in {}", self.folder.display());
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        for child in self.processes.values_mut() {
            let _ = child.kill().and_then(|()| child.wait());
        }
    }
}
