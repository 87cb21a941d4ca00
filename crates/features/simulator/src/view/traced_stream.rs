//! The user’s handling of the traced stream: dragging it, retyping its labels, and the walk that then starts.

use std::time::Duration;

use ringside_draw::ring::{RingView, StreamInteraction, Walk};
use ringside_engine::loki::{Labels, LabelsError};

/// The longest walk that is animated, in stops. Longer ones are drawn with runs of tokens as one stop.
const MAX_ANIMATED_STOPS: usize = 12;

/// What the user is doing with the stream, apart from its labels.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct StreamHandle {
    /// The key that the stream was dragged to. It takes the place of the hash of its labels.
    pub position: Option<u32>,
    pub interaction: StreamInteraction,
}

impl StreamHandle {
    /// Sends the arrow off from the stream.
    pub fn start_walk(&mut self) {
        self.interaction.elapsed = Some(Duration::ZERO);
    }

    /// Moves the arrow along `walk` by this much real time.
    pub(crate) fn advance_walk(&mut self, walk: Option<&Walk>, real_time: Duration) {
        let stop_count = walk.map_or(0, |walk| walk.stops.len().min(MAX_ANIMATED_STOPS));
        let elapsed = self.interaction.elapsed.map(|elapsed| elapsed + real_time);
        self.interaction.elapsed =
            elapsed.filter(|elapsed| *elapsed < Walk::STOP_TIME * (stop_count as u32 + 1));
    }
}

/// The middle of the slice that is `step` slices clockwise from the stream’s, for moving it by keyboard.
pub fn key_in_adjacent_slice(view: &RingView, step: isize) -> Option<u32> {
    let key = view.stream.as_ref()?.key;
    let current = view.tokens.partition_point(|(token, _)| *token <= key) as isize;
    let token_at =
        |index: isize| Some(view.tokens[index.checked_rem_euclid(view.tokens.len() as isize)? as usize].0);
    let (start, end) = (token_at(current + step - 1)?, token_at(current + step)?);
    Some(start.wrapping_add(end.wrapping_sub(start) / 2))
}

/// Parses labels as people type them: the braces may be left out.
pub fn parse_typed_labels(text: &str) -> Result<Labels, LabelsError> {
    let text = text.trim();
    match text {
        // An emptied field is labels that are still to be typed, not a stream without labels.
        "" => Labels::parse("{"),
        _ if text.starts_with('{') => Labels::parse(text),
        _ => Labels::parse(&format!("{{{text}}}")),
    }
}

#[cfg(test)]
mod tests {
    use ringside_draw::ring::TracedStream;

    use super::*;

    #[test]
    fn the_keyboard_moves_the_stream_one_slice_at_a_time_and_past_zero() {
        let moved = |key, step| {
            let stream = Some(TracedStream { labels: "".into(), key, copies: Vec::new() });
            let tokens = [(100, 0), (200, 1), (u32::MAX - 99, 0)].into();
            key_in_adjacent_slice(&RingView { tokens, stream, ..RingView::default() }, step)
        };
        assert_eq!([moved(50, 1), moved(150, -1), moved(300, 1)], [Some(150), Some(0), Some(0)]);
        assert_eq!(key_in_adjacent_slice(&RingView::default(), 1), None);
    }

    #[test]
    fn labels_may_be_typed_without_braces() {
        assert_eq!(parse_typed_labels(" app=\"api\" "), Labels::parse("{app=\"api\"}"));
        assert!(parse_typed_labels("").is_err());
    }
}
