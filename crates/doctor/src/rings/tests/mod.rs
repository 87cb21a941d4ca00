//! Tests the diagnosis against clusters whose true state is known: simulated ones, and recordings of real
//! ones.

mod ask_all;
mod assessment;
mod counters;
mod dead_ingesters;
mod failed_join;
mod fault_mixes;
mod inputs;
mod lookalikes;
mod partitions;
mod recorded;
mod shares;
mod simulated;
mod situations;
mod snapshots;
mod sources;
mod suggested_commands;
mod warnings;
mod whole_cases;
mod with_configs_and_logs;
