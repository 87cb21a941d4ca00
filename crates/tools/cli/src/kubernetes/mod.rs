//! Finds Loki through a kubeconfig, and reads it through the API server.
//!
//! `client` sends the few requests that exist, `installation` finds Loki's pods, `server` works out how each
//! is reached, `survey` reads them all, and `summary` words the result.

mod client;
mod gateway;
mod installation;
mod kubeconfig;
mod objects;
mod role;
mod server;
mod summary;
mod survey;
mod upgrade;

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
pub(crate) use client::Client;
use futures_util::future::join_all;
pub(crate) use installation::Installation;
use kubeconfig::ConnectError;
use ringside_cluster::platform::is_valid_namespace;
use ringside_engine::base::text::format_short_list;
pub(crate) use server::LokiPod;
pub(crate) use survey::{list_again, locate_pods, read_config};

use crate::remote::{Budget, Failure, Snapshot};

#[derive(Args, Clone)]
#[command(next_help_heading = "Kubernetes")]
#[group(id = "kubernetes", multiple = true)]
pub(crate) struct KubernetesArgs {
    /// The namespace that Loki runs in [default: that of the context]
    #[arg(short, long, value_name = "NAME", value_parser = parse_namespace)]
    namespace: Option<String>,
    /// Look for Loki in all namespaces
    #[arg(short = 'A', long, conflicts_with = "namespace")]
    all_namespaces: bool,
    /// Only the pods with these labels, such as app.kubernetes.io/instance=loki
    #[arg(short = 'l', long, value_name = "LABELS")]
    selector: Option<String>,
    /// The context of the kubeconfig [default: the current one]
    #[arg(long, value_name = "NAME")]
    context: Option<String>,
    /// The kubeconfig [default: $KUBECONFIG, ~/.kube/config, or the pod's service account]
    #[arg(long, value_name = "FILE")]
    kubeconfig: Option<PathBuf>,
}

fn parse_namespace(text: &str) -> Result<String, &'static str> {
    if is_valid_namespace(text) {
        Ok(text.to_owned())
    } else {
        Err("a namespace has only lower-case letters, digits and hyphens")
    }
}

impl KubernetesArgs {
    pub(crate) const fn is_given(&self) -> bool {
        self.namespace.is_some()
            || self.all_namespaces
            || self.selector.is_some()
            || self.context.is_some()
            || self.kubeconfig.is_some()
    }
}

/// Why there is nothing to check.
#[derive(Debug, thiserror::Error)]
pub(crate) enum KubernetesError {
    #[error(transparent)]
    Connect(#[from] ConnectError),
    #[error("can’t list pods ({cluster}): {failure}. {}", list_advice(.failure, .namespace.as_deref()))]
    List { cluster: String, namespace: Option<String>, failure: Failure },
    #[error("no pod {scope} runs Loki ({cluster}). {advice}")]
    NoLoki { cluster: String, scope: String, advice: &'static str },
    #[error("there are several Lokis: {}. Choose one with -n or -l", format_short_list(.0, 5))]
    Several(Vec<String>),
}

fn list_advice(failure: &Failure, namespace: Option<&str>) -> String {
    let command =
        namespace.map_or("kubectl get pods -A".to_owned(), |name| format!("kubectl -n {name} get pods"));
    match failure {
        Failure::Unauthorized | Failure::Login(_) => {
            format!("Log in again, and check that `{command}` works. Loki itself wasn’t checked")
        }
        Failure::Forbidden { .. } => {
            "`ringside check` with the same flags prints the Role that you need".to_owned()
        }
        Failure::Throttled(_) => "Try again later, or raise --timeout. Loki itself wasn’t checked".to_owned(),
        Failure::Api { .. } => format!("Check that `{command}` works with the same flags"),
        _ => format!(
            "Check the context, your VPN or tunnel, and whether `{command}` works. Loki itself wasn’t checked"
        ),
    }
}

/// Reads each Loki that the flags select.
pub(crate) async fn read_all(client: &Client, timeout: Duration) -> Result<Vec<Snapshot>, KubernetesError> {
    let budget = &Budget::new(timeout);
    match Installation::find_all(client, budget).await {
        Ok(installations) => {
            let surveys = installations.into_iter().map(|loki| async move {
                survey::Survey::take(client, budget, loki).await.repeat_if_outdated(client, timeout).await
            });
            Ok(join_all(surveys).await.into_iter().map(|survey| summary::snapshot(client, survey)).collect())
        }
        Err(KubernetesError::List { failure: Failure::Forbidden { user }, .. }) => {
            Ok(vec![summary::snapshot_without_rights(client, user.as_deref())])
        }
        Err(error) => Err(error),
    }
}
