//! What a user can do to a run: the menus, the script of commands, and suggested fixes.

#[doc(hidden)]
pub mod faults;
#[doc(hidden)]
pub mod ingesters;
pub mod menu;
pub mod partition;
#[doc(hidden)]
pub mod parts;
pub mod remedy;
pub mod script;
#[doc(hidden)]
pub mod suggestions;
