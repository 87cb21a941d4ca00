//! A Loki in a namespace, and what a test can do to it.

use std::sync::{Arc, Mutex};

use serde_json::Value;

use super::chart::{self, Mode};
use super::node::{Node, list};
use super::pod::Pod;
use crate::harness::api;
use crate::referee::{Referee, Report};
use crate::{wait, wait_until};

pub(super) struct Loki {
    pub(super) namespace: &'static str,
    config: String,
    node: Arc<Mutex<Node>>,
    pub(super) referee: Referee,
}

impl Loki {
    /// Returns as soon as there are pods.
    pub(super) fn install(namespace: &'static str, mode: &Mode) -> Self {
        let referee = Referee::new(namespace);
        mode.install(namespace);
        let node = Node::start(namespace, Arc::clone(&referee.client), mode.entrances);
        wait_until("there are pods", || !node.lock().unwrap().pods.is_empty());
        Self { namespace, config: mode.config(namespace), node, referee }
    }

    /// Returns once all pods are ready and requests work.
    pub(super) fn start(namespace: &'static str, mode: &Mode) -> Self {
        let loki = Self::install(namespace, mode);
        loki.wait_for_rollout();
        wait_until("requests work", || {
            loki.referee.client.measure(|| wait(5)).1.keys().all(|(_, result)| result.is_ok())
        });
        loki
    }

    pub(super) fn kubectl(&self, arguments: &str) {
        api::kubectl(&format!("--namespace {} {arguments}", self.namespace));
    }

    /// Acts on each pod whose name starts with one of `prefixes`.
    pub(super) fn each_pod(&self, prefixes: &[&str], action: impl Fn(&mut Pod)) {
        let mut node = self.node.lock().unwrap();
        node.pods
            .values_mut()
            .filter(|pod| prefixes.iter().any(|it| pod.name.starts_with(it)))
            .for_each(action);
    }

    pub(super) fn with_pod<T>(&self, name: &str, action: impl FnOnce(&Pod) -> T) -> T {
        action(self.node.lock().unwrap().pods.values().find(|pod| pod.name == name).unwrap())
    }

    /// Gives pods that start from here on the installed configuration, after these replacements in it.
    pub(super) fn configure(&self, edits: &[(&str, &str)]) {
        let config = edits.iter().fold(self.config.clone(), |config, (old, new)| {
            assert!(config.contains(old), "{old}");
            config.replace(old, new)
        });
        chart::apply_config(self.namespace, &config);
    }

    pub(super) fn roll_out(&self, workload: &str, edits: &[(&str, &str)]) {
        self.configure(edits);
        self.kubectl(&format!("rollout restart {workload}"));
    }

    pub(super) fn wait_for_rollout(&self) {
        let is_done = |workload: Value| {
            let status = &workload["status"];
            let is_full = |count: &&str| workload["spec"]["replicas"] == status[count].as_u64().unwrap_or(0);
            status["observedGeneration"] == workload["metadata"]["generation"]
                && ["replicas", "readyReplicas", "updatedReplicas"].iter().all(is_full)
        };
        wait_until("all pods are updated and ready", || {
            ["statefulsets", "deployments"]
                .iter()
                .flat_map(|kind| list("apis/apps", self.namespace, kind))
                .all(is_done)
                && self.node.lock().unwrap().pods.values().all(Pod::is_ready)
        });
    }

    pub(super) fn check(&self, situation: &str) -> Report {
        self.referee.check(situation, &format!("-n {}", self.namespace))
    }

    /// With the role `view`, which may read logs but not ask the pods.
    pub(super) fn check_as_viewer(&self, situation: &str) -> Report {
        self.referee
            .check(&format!("{situation} as viewer"), &format!("-n {} --context viewer", self.namespace))
    }

    /// Checks, expects the headline or the steps to have these words, and runs the printed commands.
    pub(super) fn diagnose(&self, situation: &str, expected: &[&str]) -> Report {
        let report = self.check(situation);
        for words in expected {
            self.referee.expect_words(&report, words);
        }
        self.referee.follow(&report);
        report
    }

    pub(super) fn expect_recovery(&self, situation: &str) {
        self.wait_for_rollout();
        self.referee.expect_recovery(situation, &format!("-n {}", self.namespace));
    }
}
