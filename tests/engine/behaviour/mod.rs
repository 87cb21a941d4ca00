//! What a cluster does when the world around it misbehaves.

mod commands;
mod deployment;
mod misconceptions;
mod network;
mod requests;
mod stores;
