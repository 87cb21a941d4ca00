//! How a browser reaches a cluster: addresses, origins, CORS, and why a request failed.

pub mod address;
pub mod cors;
pub mod discovery;
pub mod failure;
pub mod origin;
pub(crate) mod request_error;
pub(crate) mod served_configs;
