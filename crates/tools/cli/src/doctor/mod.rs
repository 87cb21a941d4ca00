//! Commands that diagnose a real cluster.

mod blocks;
pub(crate) mod check;
pub(crate) mod config;
pub(crate) mod decode;
mod gather;
mod live;
pub(crate) mod owner;
mod report;
pub(crate) mod ring;
mod screen;
mod second_look;
mod steps;
