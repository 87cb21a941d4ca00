//! How a browser reaches a cluster: addresses, origins, CORS, and why a request failed.

pub mod address;
pub mod cors;
pub mod discovery;
pub mod failure;
#[doc(hidden)]
pub mod masked;
pub mod origin;
#[doc(hidden)]
pub mod request_error;
#[doc(hidden)]
pub mod served_configs;
