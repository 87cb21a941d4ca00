//! Changes of a cluster, and what they do to requests and log lines.
//!
//! A `Cluster` is what gets simulated, whether it comes from a few numbers, a real ring or Helm values. A change is
//! a list of `Stage`s, which `driver` runs. `upgrade` has those of one `helm upgrade`, and `route` those of a
//! careful way.

pub(crate) mod cluster;
pub(crate) mod driver;
pub(crate) mod event;
pub(crate) mod harm;
pub(crate) mod judge;
pub(crate) mod outcome;
mod recorder;
pub(crate) mod release;
pub(crate) mod route;
pub(crate) mod stage;
pub(crate) mod upgrade;
