//! Real Loki processes, each at an address of its own in the test's network namespace.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::sync::atomic::{AtomicU8, Ordering};

use crate::client::agent;
use crate::harness::api::run;
use crate::{loki_path, mortal_command};

pub(crate) struct Processes {
    pub(crate) folder: PathBuf,
    /// The port in the join list of the processes that start from now on.
    pub(crate) join_port: u16,
    /// Values for the configuration. They override those that each process gets anyway.
    pub(crate) variables: Vec<(&'static str, String)>,
    /// The first three numbers of the addresses.
    pub(crate) subnet: String,
    pub(crate) targets: Vec<&'static str>,
    pub(crate) children: BTreeMap<usize, Child>,
}

impl Processes {
    /// None of them runs yet.
    pub(crate) fn new(folder: &Path, config: &str, targets: &[&'static str]) -> Self {
        static SUBNETS: AtomicU8 = AtomicU8::new(1);

        fs::write(folder.join("loki.yaml"), config).unwrap();
        Self {
            folder: folder.to_owned(),
            join_port: 7946,
            variables: Vec::new(),
            subnet: format!("10.244.{}", SUBNETS.fetch_add(1, Ordering::Relaxed)),
            targets: targets.to_vec(),
            children: BTreeMap::new(),
        }
    }

    pub(crate) fn ip(&self, index: usize) -> String {
        format!("{}.{}", self.subnet, index + 1)
    }

    pub(crate) fn url(&self, index: usize) -> String {
        format!("http://{}:3100", self.ip(index))
    }

    pub(crate) fn name(&self, index: usize) -> String {
        format!("loki-{}-{index}", self.targets[index])
    }

    pub(crate) fn log_path(&self, index: usize) -> PathBuf {
        self.folder.join(format!("{}.log", self.name(index)))
    }

    pub(crate) fn spawn(&mut self, index: usize, flags: &[&str]) {
        self.spawn_with(mortal_command(loki_path()), index, flags);
    }

    pub(crate) fn spawn_with(&mut self, mut loki: Command, index: usize, flags: &[&str]) {
        let members: Vec<_> =
            (0..self.targets.len()).map(|other| format!("{}:{}", self.ip(other), self.join_port)).collect();
        let log = File::options().create(true).append(true).open(self.log_path(index)).unwrap();
        let child = loki
            .current_dir(&self.folder)
            .args(["-config.file=loki.yaml", "-config.expand-env", "-target", self.targets[index]])
            .args(flags)
            .env("FOLDER", &self.folder)
            .env("NAME", self.name(index))
            .env("IP", self.ip(index))
            .env("MEMBERS", members.join(","))
            .env("ZONE", ["a", "b", "c"][index % 3])
            .envs(self.variables.iter().cloned())
            .stderr(log)
            .spawn();
        self.children.insert(index, child.unwrap());
    }

    pub(crate) fn signal(&self, index: usize, signal: &str) {
        run(&format!("kill -{signal} {}", self.children[&index].id()));
    }

    pub(crate) fn is_ready(&self, index: usize) -> bool {
        agent().get(self.url(index) + "/ready").call().is_ok()
    }
}

impl Drop for Processes {
    fn drop(&mut self) {
        for child in self.children.values_mut() {
            let _ = child.kill().and_then(|()| child.wait());
        }
    }
}
