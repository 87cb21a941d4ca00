//! My cluster with logs and configurations: from a paste to a verdict, and from there to a ticket or to the laboratory.

mod configs;
mod large;
mod reports;
mod screenshots;

const FAST_JOIN: &str = include_str!("../../../../public/samples/doctor/fast-join.log");
const DEAD_LIST: &str = include_str!("../../../../public/samples/doctor/dead-join-list.log");
const MISTAKES: &str = include_str!("../../../../public/samples/doctor/mistakes.yaml");
