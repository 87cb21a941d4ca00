//! Tests how a simulated cluster behaves under faults in its network, its stores and its deployment.

mod commands;
mod deployment;
mod misconceptions;
mod network;
mod requests;
mod stores;
