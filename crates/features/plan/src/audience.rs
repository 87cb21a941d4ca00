//! `Audience`: where a plan is read.

/// Only the command line has flags, so only its texts may name them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Audience {
    #[default]
    CommandLine,
    Site,
}
