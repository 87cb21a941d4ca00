//! How a browser reaches a cluster: addresses, origins, CORS, and why a request failed.

pub mod address;
pub mod cors;
pub mod discovery;
pub mod failure;
pub mod masked;
pub mod origin;
pub mod request_error;
pub mod served_configs;
