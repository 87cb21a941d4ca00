//! What a user can do to a run: the menus, the script of commands, and suggested fixes.

pub(crate) mod faults;
pub mod menu;
pub mod partition;
pub mod remedy;
pub mod script;
