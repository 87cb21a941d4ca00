//! Derives what the chart's values do, by rendering its releases.

pub(crate) mod derive;
mod probe;
