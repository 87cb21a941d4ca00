//! The reader's own cluster in What if: from facts to settings, what is still open, and its way from page to page.

#[cfg(test)]
mod accounting_tests;
#[cfg(test)]
mod agreement_tests;
pub(super) mod carry;
#[cfg(test)]
mod figure_tests;
#[cfg(test)]
mod hidden_harm_tests;
#[cfg(test)]
mod mutation_tests;
pub mod open;
pub mod reading;
#[cfg(test)]
mod recovery_tests;
pub(crate) mod ring_state;
pub mod settings;
#[cfg(test)]
mod storage_tests;
pub mod strip;
#[cfg(test)]
pub(crate) mod test_clusters;
#[cfg(test)]
mod tests;
pub(crate) mod trial;

pub use ringside_simulator::setup::examples;
pub use ringside_simulator::setup::trial::Settings;
