//! The browser's APIs, and the `<ringside-figure>` element. It has no Leptos, so a figure is small and quick to build.
//!
//! Start at `figure/mod.rs`. `surface` is the canvas on which every page draws.

pub mod browser;
pub mod canvas2d;
pub mod figure;
pub mod handover;
pub mod label_editor;
pub mod pointer;
pub mod stopped;
pub mod surface;
