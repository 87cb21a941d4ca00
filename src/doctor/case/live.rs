//! What a diagnosis needs to know if Ringside read the cluster itself.

use super::ClusterInputs;
use crate::cluster::command::{Environment, Runtime};
use crate::doctor::finding::FindingKind;
use crate::doctor::rings::{ClusterDiagnosis, Finding, NextStep, Verdict};

/// How a cluster in Kubernetes was reached. Commands in the advice go the same way.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LiveAccess {
    /// `None` for the current context.
    pub context: Option<String>,
    /// `None` for the file that kubectl would read.
    pub kubeconfig: Option<String>,
    pub namespace: String,
    /// Loki's HTTP port.
    pub port: Option<u16>,
    /// `server.http_path_prefix`.
    pub path_prefix: String,
}

impl ClusterInputs<'_> {
    /// Says that the inputs were read from Kubernetes, so that the advice doesn't ask the user to paste them.
    pub fn set_live_access(&mut self, access: &LiveAccess) {
        let LiveAccess { context, kubeconfig, namespace, port, path_prefix } = access.clone();
        self.census.live = Some(Environment {
            context,
            kubeconfig,
            namespace: Some(namespace),
            port,
            path_prefix: Some(path_prefix),
            ..Runtime::Kubernetes.into()
        });
    }
}

impl ClusterDiagnosis {
    /// Adds that something on the way to Loki, such as a login, kept its ring from being read. That becomes the
    /// headline unless the other inputs show a problem.
    pub fn add_obstacle(&mut self, headline: &str, step: &str) {
        let step = NextStep { what: step.to_owned(), command: None };
        let explanation = "Without the ring, it isn’t known whether pushes and queries work.";
        let finding = Finding::new(FindingKind::Unread, Verdict::CantTell, headline, explanation, step);
        // That one only says that rings are needed, unless it names pods.
        self.findings.retain(|other| other.kind() != FindingKind::PodsRunning || !other.about.is_empty());
        let index = self.findings.partition_point(|other| other.verdict < Verdict::CantTell);
        if index == 0 {
            (self.verdict, self.since, self.avoid) = (Verdict::CantTell, None, None);
            (self.headline, self.first) = (finding.what.clone(), finding.first.clone());
        }
        self.findings.insert(index, finding);
    }
}
