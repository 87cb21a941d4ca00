//! The judge against clusters that know the truth: simulated ones, and real ones that were recorded.

mod ask_all;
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
mod warnings;
mod with_configs_and_logs;
