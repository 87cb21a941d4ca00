//! What `ringside serve -n NAMESPACE` tells the web UI about the cluster that it follows.

use serde::{Deserialize, Serialize};

/// Where the web UI asks for a [`Discovery`], on its own origin.
pub const DISCOVERY_PATH: &str = "/relay/cluster";

/// The most pods that a [`Discovery`] lists ring pages for.
pub const MAX_DISCOVERED_PODS: usize = 300;

/// Loki's pods at one moment.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Discovery {
    /// The path of the ring page of each running pod that serves one, ingesters first.
    pub rings: Vec<String>,
    /// How many more such pods there are than [`MAX_DISCOVERED_PODS`].
    pub omitted: usize,
    /// Kubernetes' `PodList` of Loki's pods and their StatefulSets, with only the fields that the diagnosis reads.
    pub pods: serde_json::Value,
    /// An ingester's configuration as YAML, with secrets masked.
    pub config: Option<String>,
    #[serde(default)]
    pub access: Option<LiveAccess>,
}

/// How a cluster in Kubernetes was reached. Commands in the advice go the same way.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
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
