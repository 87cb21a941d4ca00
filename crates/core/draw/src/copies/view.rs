//! Copies for any run: one stream above all streams.

use ringside_engine::base::text::format_list;
use ringside_engine::sim::Simulation;
use ringside_engine::sim::lines::{LineAccount, LineWatcher};

use super::grid::{Copies, Place};
use super::paint::Layout;
use super::sample::{marks, sample_seconds};
use super::streams::{self, Stream, StreamGroup};
use super::words::describe_stream;
use crate::geometry::{Point, Size};
use crate::ring::RingView;
use crate::scene::Scene;

/// Which stream to show.
#[derive(Debug, Clone)]
pub enum StreamChoice {
    /// This one, unless another is worse off.
    Worst(Stream),
    Fixed(Stream),
}

#[derive(Debug, Clone)]
pub struct CopiesPicture {
    pub stream: Stream,
    pub copies: Copies,
    /// Empty if no line was accepted, or if there are too many ranges to count.
    pub groups: Vec<StreamGroup>,
    /// What became of the stream, in a sentence.
    pub caption: String,
}

impl CopiesPicture {
    /// `ring` gives the pods the colours that they have there.
    pub fn new(
        simulation: &Simulation,
        watcher: &mut LineWatcher,
        choice: StreamChoice,
        ring: &RingView,
    ) -> Self {
        let account = LineAccount::new(simulation);
        let (StreamChoice::Worst(mut stream) | StreamChoice::Fixed(mut stream)) = choice.clone();
        let mut groups = Vec::new();
        if let Some(shares) = watcher.shares(&account) {
            groups = StreamGroup::all(&account, &shares, &stream);
            if let (StreamChoice::Worst(_), Some(worst)) = (choice, groups.first())
                && shares.state_of(stream.key) != Some(worst.state)
            {
                stream.clone_from(&worst.streams[0]);
            }
        }
        let spans = account.stream(stream.key);
        let mut copies = Copies::new(simulation, &account, &spans, &sample_seconds(&spans));
        copies.marks = marks(simulation);
        for row in &mut copies.rows {
            if let Place::Pod { index, .. } = row.place
                && let Some(ingester) = ring.ingester_index(index)
            {
                row.role = ring.colour(ingester);
            }
        }
        Self { stream, copies, groups, caption: describe_stream(&spans, &account) }
    }

    /// Fits the picture into `room` as far as it stays legible. Returns its size, and the centres of its dots.
    pub fn paint(&self, room: Size, scene: &mut Scene) -> (Size, Vec<Point>) {
        let layout = Layout::new(room.width);
        let excess = self.copies.paint(layout, &mut Scene::default()) + streams::HEIGHT - room.height;
        let layout = layout.squeezed(excess, self.copies.rows.len());
        let top = self.copies.paint(layout, scene);
        if self.groups.is_empty() {
            return (Size { width: layout.width, height: top.floor() }, Vec::new());
        }
        let dots = streams::paint(&self.groups, &self.stream, layout, top, scene);
        (Size { width: layout.width, height: (top + streams::HEIGHT).floor() }, dots)
    }

    /// The text alternative.
    pub fn describe(&self) -> String {
        let groups: Vec<_> = self.groups.iter().map(|group| &group.label).collect();
        let all = if groups.is_empty() {
            String::new()
        } else {
            format!(" Of all streams, {}.", format_list(&groups))
        };
        format!("Some log lines of {}. {}{all}", self.stream.name, self.copies.describe())
    }
}
