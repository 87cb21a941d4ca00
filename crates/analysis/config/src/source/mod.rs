//! Finds Loki's settings in an input: in wrapper documents such as ConfigMaps, in Helm values, in
//! command-line flags and in Docker Compose files.

pub(super) mod blind_spots;
pub(super) mod compose_keys;
pub(super) mod file;
pub(super) mod flags;
pub(super) mod helm_command;
pub(super) mod helm_set;
pub(super) mod other_tool;
pub(super) mod overlay;
pub(super) mod product;
pub(super) mod recognise;
pub(super) mod service;
pub(super) mod shared_flags;
pub(super) mod startup;
pub(super) mod unread;
pub(super) mod wrapper;
