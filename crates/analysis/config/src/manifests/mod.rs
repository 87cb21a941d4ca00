//! Reads rendered manifests: `installation` is a Loki as Kubernetes gets it, and `description` gives its facts.

pub mod description;
pub mod gateway;
pub mod installation;
mod leftovers;
pub mod object;
pub mod settings;
mod storage;

mod volumes;
pub mod workload;
pub mod yaml;
