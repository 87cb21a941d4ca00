//! What a user can do to a run: the menus, the script of commands, and suggested fixes.

#[doc(hidden)]
pub mod faults;
pub mod menu;
pub mod partition;
pub mod remedy;
pub mod script;
