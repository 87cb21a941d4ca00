//! A step's picture, and the parts to which its line `draw` reduces that in the player.

use ringside_draw::pods::PodParts;

use super::error::BlockError;
use super::syntax::Entry;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StepPicture {
    Ring,
    Pods,
}

impl StepPicture {
    pub(super) fn named(name: &str) -> Option<Self> {
        [Self::Ring, Self::Pods].into_iter().find(|picture| name.eq_ignore_ascii_case(picture.name()))
    }

    /// The name of its view.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Ring => "ring",
            Self::Pods => "pods",
        }
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Parts {
    pub pods: PodParts,
    pub tokens: bool,
    pub stream: bool,
    /// The pod whose heartbeat spreads.
    pub heartbeat: Option<String>,
}

impl Parts {
    /// Fails unless they are all parts of `picture`. `None` stands for a view that has no parts.
    pub(super) fn read(entry: &Entry, picture: Option<StepPicture>) -> Result<Self, BlockError> {
        let mut parts = Self::default();

        for name in entry.value().split(',') {
            let Some(needed) = parts.add(name) else {
                return Err(entry.error(
                    "Enter pushes, queries, storage, tokens, stream or “heartbeat of POD”, with commas between them.",
                ));
            };
            if picture != Some(needed) {
                let needed = needed.name();
                return Err(entry
                    .error(format!("“{}” needs the line “picture: {needed}” in this step.", name.trim())));
            }
        }

        if parts.heartbeat.is_some() && (parts.tokens || parts.stream) {
            return Err(
                entry.error("A heartbeat is the only thing in colour, so it needs a step of its own.")
            );
        }
        Ok(parts)
    }

    /// Returns the picture that has this part.
    fn add(&mut self, name: &str) -> Option<StepPicture> {
        let (is_drawn, picture) = match name.split_whitespace().collect::<Vec<_>>()[..] {
            ["pushes"] => (&mut self.pods.pushes, StepPicture::Pods),
            ["queries"] => (&mut self.pods.queries, StepPicture::Pods),
            ["storage"] => (&mut self.pods.storage, StepPicture::Pods),
            ["tokens"] => (&mut self.tokens, StepPicture::Ring),
            ["stream"] => (&mut self.stream, StepPicture::Ring),
            ["heartbeat", "of", pod] if self.heartbeat.is_none() => {
                self.heartbeat = Some(pod.to_owned());
                return Some(StepPicture::Ring);
            }
            _ => return None,
        };
        *is_drawn = true;
        Some(picture)
    }
}
