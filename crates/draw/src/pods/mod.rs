//! The Pods view: a card for each pod, and the way of one push and one query through them.

mod alone;
pub(crate) mod card;
mod layout;
pub(crate) mod members;
pub(crate) mod paint;
pub(crate) mod picture;
mod shapes;
mod tile;
pub(crate) mod wire;
mod words;
