//! A running cluster that `check` and `ring` read.

use std::time::Duration;

use ringside::base::go::duration;
use tokio::runtime::Runtime;

use crate::input::InputError;
use crate::kubernetes::{self, Client, KubernetesArgs, KubernetesError};
use crate::remote::{self, Addresses, Budget, HttpArgs, Snapshot};

/// Far more than any request needs, and little enough to add to a clock.
const MAX_TIMEOUT: Duration = Duration::from_secs(60 * 60);

pub(super) struct LiveCluster {
    source: Source,
    runtime: Runtime,
}

enum Source {
    Kubernetes(Client),
    Addresses(Addresses),
}

impl LiveCluster {
    pub(super) fn in_kubernetes(flags: &KubernetesArgs) -> Result<Self, InputError> {
        let runtime = remote::runtime().map_err(InputError::scenario)?;
        let client = runtime.block_on(Client::connect(flags)).map_err(KubernetesError::from)?;
        Ok(Self { source: Source::Kubernetes(client), runtime })
    }

    pub(super) fn at_addresses(addresses: &[&str], options: &HttpArgs) -> Result<Self, InputError> {
        let runtime = remote::runtime().map_err(InputError::scenario)?;
        Ok(Self { source: Source::Addresses(Addresses::new(addresses, options)?), runtime })
    }

    /// Returns one snapshot for each Loki, and at least one.
    pub(super) fn read(&self, timeout: Duration) -> Result<Vec<Snapshot>, KubernetesError> {
        self.runtime.block_on(async {
            let budget = Budget::new(timeout);
            match &self.source {
                Source::Kubernetes(client) => kubernetes::read_all(client, &budget).await,
                Source::Addresses(addresses) => Ok(vec![addresses.read(&budget).await]),
            }
        })
    }
}

pub(super) fn parse_timeout(text: &str) -> Result<Duration, String> {
    let timeout = duration::parse(text).map_err(|error| error.to_string())?;
    if timeout.is_zero() || timeout > MAX_TIMEOUT {
        Err("use more than 0s and at most 1h".into())
    } else {
        Ok(timeout)
    }
}
