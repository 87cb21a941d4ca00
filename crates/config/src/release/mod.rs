//! Turns the files of one Helm release into the values that Helm gets, and the chart that gets them.

pub(super) mod documents;
pub(crate) mod grouping;
pub(crate) mod installer;
pub(super) mod joined;
pub(super) mod layers;
pub(super) mod paths;
