//! Tests My cluster with logs and configs: from a paste to a verdict, and on to a ticket or to the simulator.

mod configs;
mod failed_join;
mod large;
mod repair;
mod reports;
mod screenshots;

const FAST_JOIN_LOG: &str = include_str!("../../../../public/samples/doctor/fast-join.log");
const DEAD_JOIN_LIST_LOG: &str = include_str!("../../../../public/samples/doctor/dead-join-list.log");
const FAULTY_CONFIG: &str = include_str!("../../../../public/samples/doctor/mistakes.yaml");
