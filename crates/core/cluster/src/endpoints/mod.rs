//! Parses the responses of Loki's HTTP endpoints: `/ring`, `/memberlist`, `/metrics`, `/ready` and others.

pub mod memberlist;
pub mod metrics;
mod page_text;
pub mod partition_ring;
pub mod paths;
pub mod ready;
pub mod response;
pub mod ring;
