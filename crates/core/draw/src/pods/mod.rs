//! The Pods view: a card for each pod, and the way of one push and one query through them.

mod alone;
pub(crate) mod card;
pub mod flow;
mod folded;
pub mod gateway;
mod layout;
pub(crate) mod legend;
pub mod members;
pub mod paint;
mod parts;
pub mod picture;
pub mod setback;
pub(crate) mod shapes;
pub mod strip;
mod tile;
pub mod unit;
pub mod wire;
mod words;

pub use layout::Captions;
pub use parts::PodParts;
