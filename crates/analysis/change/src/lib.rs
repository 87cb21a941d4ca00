//! Changes of a cluster, and what they do to requests and log lines.
//!
//! A `Cluster` is what gets simulated, whether it comes from a few numbers, a real ring or Helm values. A change is
//! a list of `Stage`s, which `driver` runs. `upgrade` has those of one `helm upgrade`, and `route` those of a
//! careful way. A run leaves a `Course`, and any stretch of that has an `Outcome`.
//!
//! Start at `driver.rs`.

pub mod assumptions;
pub mod cell;
pub mod cluster;
pub mod condition;
pub mod course;
pub mod driver;
pub mod event;
pub mod experiment;
pub mod footnotes;
pub mod harm;
pub mod hindrance;
pub mod judge;
pub mod lines;
pub mod outcome;
mod recorder;
pub mod release;
pub mod route;
pub mod run_facts;
pub mod stage;
pub mod tolerance;
pub mod upgrade;
pub mod words;
