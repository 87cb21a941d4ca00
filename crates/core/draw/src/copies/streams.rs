//! All streams as a hundred dots, each of which stands for a stream that the reader can look at.

use ringside_engine::base::text::format_hex;
use ringside_engine::loki::Labels;
use ringside_engine::sim::lines::{LineAccount, LineShares, LineState};

use super::glyph::{paint_dot, state_role};
use super::paint::Layout;
use crate::geometry::Point;
use crate::palette::Role;
use crate::scene::{Anchor, Scene, Style};
use crate::timeline::format_share;

const DOT_COUNT: usize = 100;
const DOTS_PER_COLUMN: usize = 5;
/// A state that none of this many named streams is in gets a bare position on the ring.
const NAMED_STREAM_COUNT: usize = 300;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Stream {
    pub name: String,
    pub key: u32,
}

impl Stream {
    pub fn new(account: &LineAccount<'_>, labels: &Labels) -> Self {
        Self { name: labels.to_string(), key: account.key_of(labels) }
    }

    fn examples(account: &LineAccount<'_>) -> Vec<Self> {
        let labels = (1..=NAMED_STREAM_COUNT)
            .filter_map(|number| Labels::parse(&format!("{{app=\"app-{number}\"}}")).ok());
        labels.map(|labels| Self::new(account, &labels)).collect()
    }
}

/// The streams whose worst line is in one state.
#[derive(Debug, Clone)]
pub struct StreamGroup {
    pub state: LineState,
    pub(crate) label: String,
    /// One for each dot.
    pub streams: Vec<Stream>,
}

impl StreamGroup {
    /// Worst first. Even the smallest share gets a dot, and so does `shown`.
    pub(super) fn all(account: &LineAccount<'_>, shares: &LineShares, shown: &Stream) -> Vec<Self> {
        let named = Stream::examples(account);
        let states: Vec<_> =
            LineState::ALL.into_iter().rev().filter(|state| shares.of(*state) > 0.0).collect();
        let mut groups = Vec::new();
        let mut share_so_far = 0.0;
        let mut start = 0;
        for (index, state) in states.iter().copied().enumerate() {
            share_so_far += shares.of(state);
            let later_count = states.len() - index - 1;
            let end = ((share_so_far * DOT_COUNT as f64).round() as usize)
                .clamp(start + 1, DOT_COUNT - later_count);
            let named = named.iter().filter(|stream| shares.state_of(stream.key) == Some(state)).cloned();
            let unnamed = shares
                .examples(state)
                .cycle()
                .map(|key| Stream { name: format!("hash {}", format_hex(key)), key });
            let mut streams: Vec<_> = named.chain(unnamed).take(end - start).collect();
            if shares.state_of(shown.key) == Some(state) && !streams.contains(shown) {
                streams[0].clone_from(shown);
            }
            // Rounding the running total makes the shares add up.
            let rounded = ((share_so_far * 100.0).round()
                - ((share_so_far - shares.of(state)) * 100.0).round())
                / 100.0;
            let share = if (0.01..0.99).contains(&shares.of(state)) { rounded } else { shares.of(state) };
            let label = format!("{} {}", format_share(share), describe_state(state, account));
            groups.push(Self { state, label, streams });
            start = end;
        }
        groups
    }
}

fn describe_state(state: LineState, account: &LineAccount<'_>) -> &'static str {
    match state {
        LineState::Safe => "are safe",
        LineState::SometimesHidden => "sometimes have a gap",
        LineState::Hidden if account.query_plans().is_empty() => "have lines out of reach",
        LineState::Hidden => "always have a gap",
        LineState::Lost => "have lost lines",
    }
}

pub(super) const HEIGHT: f64 = 112.0;

/// Paints the dots and their legend below `top`, with a ring around the dot of `chosen`. Returns their centres.
pub(super) fn paint(
    groups: &[StreamGroup],
    chosen: &Stream,
    layout: Layout,
    top: f64,
    scene: &mut Scene,
) -> Vec<Point> {
    scene
        .add_layer(Role::Line, Style::Stroke(1.0))
        .line(Point::new(0.0, top + 12.0), Point::new(layout.width, top + 12.0));
    let heading = scene.add_text(Point::new(1.0, top + 34.0), Role::Ink, Anchor::Start, "All streams");
    heading.strong = true;
    heading.size = 14.0;
    let (first, pitch) = if layout.is_wide() {
        scene.add_text(Point::new(1.0, top + 54.0), Role::InkSoft, Anchor::Start, "A mark is 1\u{202f}%.");
        (Point::new(layout.left + 7.0, top + 34.0), ((layout.width - layout.left - 260.0) / 20.0).min(16.0))
    } else {
        (Point::new(6.0, top + 56.0), ((layout.width - 200.0) / 20.0).clamp(4.0, 12.0))
    };
    let center_of = |index: usize| {
        first.offset(pitch * (index / DOTS_PER_COLUMN) as f64, pitch * (index % DOTS_PER_COLUMN) as f64)
    };
    let mut states = groups.iter().flat_map(|group| group.streams.iter().map(|_| group.state));
    for index in 0..DOT_COUNT {
        paint_dot(states.next(), center_of(index), pitch * 0.36, scene);
    }
    if let Some(index) = groups.iter().flat_map(|group| &group.streams).position(|stream| stream == chosen) {
        scene.add_layer(Role::Ink, Style::Stroke(1.4)).disc(center_of(index), pitch * 0.56);
    }
    let line_height = if layout.is_wide() { 22.0 } else { 17.0 };
    for (index, group) in groups.iter().enumerate() {
        let at = center_of(DOT_COUNT).offset(pitch, line_height * index as f64 - 2.0);
        paint_dot(Some(group.state), at, 4.5, scene);
        let label =
            scene.add_text(at.offset(12.0, 0.0), state_role(group.state), Anchor::Start, &group.label);
        label.size = if layout.is_wide() { 13.5 } else { 11.0 };
    }
    (0..DOT_COUNT).map(center_of).collect()
}
