//! Tests of memberlist. `harness` provides a single test node, and `world` a small cluster.

mod harness;
mod probes;
mod rules;
mod spread;
mod world;
