//! The explainers about Loki's read path: what a query reads, who does the work, and what the index knows.

pub(super) mod chunks;
mod day;
pub(super) mod lookup;
pub(super) mod periods;
mod picture;
pub(super) mod shards;
pub(super) mod slow_ingester;
#[cfg(test)]
mod tests;
mod wall;
pub(super) mod workers;
