//! What a user can do to a run: the menus, the script of commands, and suggested fixes.

pub mod faults;
pub mod ingesters;
pub mod menu;
pub mod partition;
pub mod parts;
pub mod remedy;
pub mod script;
pub mod suggestions;
