//! `PodParts`: what a picture for beginners shows besides the pods.

use super::picture::RequestKind;

/// Such a picture also leaves out roles, small rings, gossip and status codes. A hidden part keeps its room.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct PodParts {
    pub pushes: bool,
    pub queries: bool,
    pub storage: bool,
}

impl PodParts {
    pub(super) const fn has(self, kind: RequestKind) -> bool {
        match kind {
            RequestKind::Push => self.pushes,
            RequestKind::Query => self.queries,
        }
    }
}
