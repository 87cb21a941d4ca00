//! End-to-end tests that apply to the whole site, and tests of the home page and the lessons.

pub(crate) mod accessibility;
mod commands;
mod display;
mod firefox;
mod fonts;
mod gossip;
mod home;
mod hosting;
mod keyboard;
mod kit;
mod learn;
mod player;
mod queries;
mod redeploy;
mod runbooks;
pub(crate) mod screens;
mod search;
mod smoke;
mod stories;
mod webkit;
