//! A step's line `draw`: its picture, and the parts to which the player reduces that.

use ringside_draw::pods::PodParts;

use super::error::BlockError;
use super::syntax::Entry;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StepPicture {
    Ring,
    Pods,
    Gossip,
}

impl StepPicture {
    pub(super) fn named(name: &str) -> Option<Self> {
        let pictures = [Self::Ring, Self::Pods, Self::Gossip];
        pictures.into_iter().find(|picture| name.trim().eq_ignore_ascii_case(picture.name()))
    }

    pub const fn name(self) -> &'static str {
        match self {
            Self::Ring => "ring",
            Self::Pods => "pods",
            Self::Gossip => "gossip",
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Drawing {
    pub picture: StepPicture,
    /// False if only the parts imply it.
    pub is_named: bool,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Parts {
    pub pods: PodParts,
    pub tokens: bool,
    pub stream: bool,
    /// The pod whose heartbeat spreads.
    pub heartbeat: Option<String>,
}

const ADVICE: &str = "Enter pods, ring or gossip, or parts such as pushes, queries, storage, tokens, stream or \
    “heartbeat of POD”, with commas between them.";

/// `first` is a picture that counts as the line's first word. Without parts, the picture has every detail.
pub(super) fn read_drawing(
    entry: &Entry,
    first: Option<StepPicture>,
) -> Result<(Drawing, Option<Parts>), BlockError> {
    let value = entry.value();
    let (names, part_names): (Vec<_>, Vec<_>) =
        value.split(',').partition(|word| StepPicture::named(word).is_some());
    let mut named = first.into_iter().chain(names.into_iter().filter_map(StepPicture::named));
    let mut drawing = named.next().map(|picture| Drawing { picture, is_named: true });
    if named.any(|other| Some(other) != drawing.map(|it| it.picture)) {
        return Err(entry.error("A step has only one picture."));
    }

    let mut parts = Parts::default();
    for name in &part_names {
        let pictures = parts.add(name).ok_or_else(|| entry.error(ADVICE))?;
        let Drawing { picture, .. } =
            *drawing.get_or_insert(Drawing { picture: pictures[0], is_named: false });
        if !pictures.contains(&picture) {
            return Err(entry.error(format!(
                "“{}” is a part of the picture “{}”, but this step draws “{}”.",
                name.trim(),
                pictures[0].name(),
                picture.name()
            )));
        }
    }
    if parts.heartbeat.is_some() && (parts.tokens || parts.stream) {
        return Err(entry.error("A heartbeat is the only thing in colour, so it needs a step of its own."));
    }
    Ok((drawing.ok_or_else(|| entry.error(ADVICE))?, (!part_names.is_empty()).then_some(parts)))
}

impl Parts {
    /// Returns the pictures that have this part. It implies the first.
    fn add(&mut self, name: &str) -> Option<&'static [StepPicture]> {
        let (is_drawn, pictures): (_, &[_]) = match name.split_whitespace().collect::<Vec<_>>()[..] {
            ["pushes"] => (&mut self.pods.pushes, &[StepPicture::Pods]),
            ["queries"] => (&mut self.pods.queries, &[StepPicture::Pods]),
            ["storage"] => (&mut self.pods.storage, &[StepPicture::Pods]),
            ["tokens"] => (&mut self.tokens, &[StepPicture::Ring]),
            ["stream"] => (&mut self.stream, &[StepPicture::Ring]),
            ["heartbeat", "of", pod] if self.heartbeat.is_none() => {
                self.heartbeat = Some(pod.to_owned());
                return Some(&[StepPicture::Ring, StepPicture::Gossip]);
            }
            _ => return None,
        };
        *is_drawn = true;
        Some(pictures)
    }
}
