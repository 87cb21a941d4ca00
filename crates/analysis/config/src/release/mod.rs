//! Turns the files of one Helm release into the values that Helm gets, and the chart that gets them.

pub(super) mod documents;
pub mod flatten;
pub mod grouping;
pub mod installer;
pub(super) mod joined;
pub(super) mod layers;
mod leftovers;
pub(super) mod paths;
