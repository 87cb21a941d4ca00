//! What a change does to stored logs: to their folders, their schema periods and their retention.

pub(crate) mod folders;
pub(crate) mod periods;
pub(crate) mod retention;
