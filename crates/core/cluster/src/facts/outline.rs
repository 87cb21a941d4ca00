//! `Outline`: what the steps of a change need of the reader's files, without their secrets.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{InstallMethod, LeftoverKind};
use crate::version::Version;

/// It can be edited and read again in place of the files. It has names of folders, so it stays out of links.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outline {
    /// The merged Helm values, or Loki's configuration. A text that decides no fact is a variable here.
    pub document: Value,
    pub installer: OutlineInstaller,
    /// The most important thing in the files that no run takes into account.
    pub leftover: Option<LeftoverKind>,
    /// The settings that are only unknown because the chart's version is.
    pub open_without_version: Vec<String>,
    #[serde(default)]
    pub names: ResourceNames,
}

/// What the files call the things that commands act on. These are only names that need no quotes in a shell.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResourceNames {
    /// That of Loki's pods.
    pub namespace: Option<String>,
    /// The only workload of ingesters.
    pub workload: Option<String>,
    /// As its tool knows it, such as the name of an Application or a HelmRelease.
    pub release: Option<String>,
    /// That of the HelmRelease or the HelmChart itself.
    pub release_namespace: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum OutlineInstaller {
    Chart(ChartChoice),
    Other(Launcher),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChartChoice {
    pub name: Option<String>,
    pub version: Option<Version>,
    /// The oldest and the newest version that the files allow.
    pub range: [Version; 2],
    /// The key under which a parent chart has these values.
    pub subchart: Option<String>,
    /// Whether a tool applies what Helm renders, so that `helm list` doesn't show it.
    pub is_only_rendered: bool,
    #[serde(default)]
    pub tool: ReleaseTool,
}

/// What deploys a change of a chart's values.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReleaseTool {
    /// The files show no other.
    #[default]
    Helm,
    Argo,
    Flux,
    Terraform,
    Helmfile,
    Kustomize,
    K3s,
}

impl ReleaseTool {
    /// Argo CD and Kustomize only let Helm render, so `helm list` and `helm get` find nothing.
    pub const fn has_helm_release(self) -> bool {
        !matches!(self, Self::Argo | Self::Kustomize)
    }

    pub const fn manifests_command(self) -> &'static str {
        match self {
            Self::Argo => "argocd app manifests",
            Self::Kustomize => "kustomize build --enable-helm",
            _ => "helm get manifest",
        }
    }

    /// It shows the chart's version in a column `CHART`.
    pub const fn version_command(self) -> &'static str {
        if self.has_helm_release() {
            "helm list -A"
        } else {
            "kubectl get statefulset -A -L helm.sh/chart,chart"
        }
    }
}

/// What starts a Loki without Helm.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Launcher {
    pub platform: InstallMethod,
    /// Its name in a Compose file, or that of its container in a pod.
    pub service: Option<String>,
    /// Its `-target`, if a flag gives that.
    pub target: Option<String>,
    /// The names of its Compose files, without their folders.
    pub compose_files: Vec<String>,
    /// The names of all files that were given with it, without their folders.
    #[serde(default)]
    pub given_files: Vec<String>,
    /// Each port of its container that has a fixed address on the host, such as `localhost:3200`.
    #[serde(default)]
    pub published_ports: Vec<(u16, String)>,
    #[serde(default)]
    pub is_for_swarm: bool,
    pub loki_version: Option<(u32, u32)>,
    /// The folders at which it has a volume.
    pub mounts: Vec<String>,
    pub has_all_mounts: bool,
    pub uses_config_of_image: bool,
    /// Whether its configuration is in an image of the reader's own.
    pub has_config_built_in: bool,
}

impl Outline {
    pub const fn chart(&self) -> Option<&ChartChoice> {
        match &self.installer {
            OutlineInstaller::Chart(chart) => Some(chart),
            OutlineInstaller::Other(_) => None,
        }
    }

    pub fn tool(&self) -> ReleaseTool {
        self.chart().map(|chart| chart.tool).unwrap_or_default()
    }

    pub const fn launcher(&self) -> Option<&Launcher> {
        match &self.installer {
            OutlineInstaller::Chart(_) => None,
            OutlineInstaller::Other(launcher) => Some(launcher),
        }
    }

    pub const fn launcher_mut(&mut self) -> Option<&mut Launcher> {
        match &mut self.installer {
            OutlineInstaller::Chart(_) => None,
            OutlineInstaller::Other(launcher) => Some(launcher),
        }
    }

    /// The value at a path with dots, unless it is null.
    pub fn get(&self, path: &str) -> Option<&Value> {
        let value = path.split('.').try_fold(&self.document, |parent, key| parent.get(key))?;
        (!value.is_null()).then_some(value)
    }

    /// Whether an autoscaler decides the number of a component's pods, so that the chart ignores its `replicas`.
    pub fn autoscales(&self, component: &str) -> bool {
        self.get(&format!("{component}.autoscaling.enabled")) == Some(&Value::Bool(true))
    }

    pub fn has(&self, path: &str) -> bool {
        self.get(path).is_some()
    }
}
