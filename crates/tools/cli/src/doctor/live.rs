//! A running cluster that `check` and `ring` read.

use std::time::Duration;

use ringside_cluster::access::masked::MaskedAddress;
use tokio::runtime::Runtime;

use crate::input::InputError;
use crate::kubernetes::{self, Client, KubernetesArgs, KubernetesError};
use crate::remote::{self, Address, Addresses, Budget, HttpArgs, Snapshot};

pub(super) struct LiveCluster {
    source: Source,
    runtime: Runtime,
}

enum Source {
    Kubernetes(Box<Client>),
    Addresses(Box<Addresses>),
}

impl LiveCluster {
    pub(super) fn in_kubernetes(flags: &KubernetesArgs) -> Result<Self, InputError> {
        let runtime = remote::runtime().map_err(InputError::scenario)?;
        let client = runtime.block_on(async { Client::connect(flags) }).map_err(KubernetesError::from)?;
        Ok(Self { source: Source::Kubernetes(Box::new(client)), runtime })
    }

    pub(super) fn at_addresses(addresses: &[&str], options: &HttpArgs) -> Result<Self, InputError> {
        let runtime = remote::runtime().map_err(InputError::scenario)?;
        Ok(Self { source: Source::Addresses(Box::new(parse_addresses(addresses, options)?)), runtime })
    }

    /// In Kubernetes, the kubelet has started that wait, and it keeps requests from the pod.
    pub(super) fn is_counting_down(&self, timeout: Duration) -> bool {
        let Source::Addresses(addresses) = &self.source else { return false };
        self.runtime.block_on(async { addresses.is_any_counting_down(&Budget::new(timeout)).await })
    }

    /// Returns one snapshot for each Loki, and at least one.
    pub(super) fn read(&self, timeout: Duration) -> Result<Vec<Snapshot>, KubernetesError> {
        self.runtime.block_on(async {
            match &self.source {
                Source::Kubernetes(client) => kubernetes::read_all(client, timeout).await,
                Source::Addresses(addresses) => Ok(vec![addresses.read(&Budget::new(timeout)).await]),
            }
        })
    }
}

fn parse_addresses(arguments: &[&str], options: &HttpArgs) -> Result<Addresses, InputError> {
    let mut addresses = Vec::new();
    for argument in arguments {
        let address = Address::parse(argument)
            .map_err(|error| InputError::Address { name: MaskedAddress::new(argument).to_string(), error })?;
        if !addresses.contains(&address) {
            addresses.push(address);
        }
    }
    Ok(Addresses { addresses, client: options.client()?.into() })
}
