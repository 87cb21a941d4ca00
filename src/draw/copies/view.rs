//! Copies for any run: one stream above all streams.

use ringside_engine::internal::{LineAccount, LineShares};

use super::grid::{Copies, Place};
use super::paint::Layout;
use super::sample::{marks, sample_seconds};
use super::streams::{self, Stream, StreamGroup};
use super::words::describe_stream;
use crate::base::text::format_list;
use crate::draw::geometry::{Point, Size};
use crate::draw::ring::RingView;
use crate::draw::scene::Scene;
use crate::loki::Labels;
use crate::sim::Simulation;

/// Which stream to show.
#[derive(Debug, Clone, Copy)]
pub(crate) enum StreamChoice<'a> {
    /// One of the worst. These labels have priority.
    Worst(&'a Labels),
    Fixed(&'a Stream),
}

#[derive(Debug, Clone)]
pub(crate) struct CopiesPicture {
    pub(crate) stream: Stream,
    pub(crate) copies: Copies,
    pub(crate) groups: Vec<StreamGroup>,
    /// What became of the stream, in a sentence.
    pub(crate) caption: String,
}

impl CopiesPicture {
    /// `ring` gives the pods the colours that they have there.
    pub(crate) fn new(
        simulation: &Simulation,
        shares: &LineShares,
        choice: StreamChoice<'_>,
        ring: &RingView,
    ) -> Self {
        let account = LineAccount::new(simulation);
        let mut stream = match choice {
            StreamChoice::Worst(labels) => Stream::new(&account, labels),
            StreamChoice::Fixed(stream) => stream.clone(),
        };
        let mut named = Stream::examples(&account);
        if !named.contains(&stream) {
            named.insert(0, stream.clone());
        }
        let groups = StreamGroup::all(shares, named.iter());
        if let (StreamChoice::Worst(_), Some(worst)) = (choice, groups.first()) {
            stream.clone_from(&worst.streams[0]);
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
        Self { stream, copies, groups, caption: describe_stream(&spans) }
    }

    /// Fits the picture into `room` as far as it stays legible. Returns its size, and the centres of its dots.
    pub(crate) fn paint(&self, room: Size, scene: &mut Scene) -> (Size, Vec<Point>) {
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
    pub(crate) fn describe(&self) -> String {
        let groups: Vec<_> = self.groups.iter().map(StreamGroup::describe).collect();
        let all = if groups.is_empty() { "none was accepted".to_owned() } else { format_list(&groups) };
        format!("Some log lines of {}. {} Of all streams, {all}.", self.stream.name, self.copies.describe())
    }
}
