//! A run as its owner's Grafana would show it: the panels that draw what the pods' `/metrics` said.

pub mod dashboard;
pub mod panel;
pub mod scale;
#[cfg(test)]
mod tests;
