//! What holds for all pages of the site.

pub(crate) mod accessibility;
mod display;
mod firefox;
mod home;
mod hosting;
mod keyboard;
mod learn;
pub(crate) mod screens;
mod smoke;
