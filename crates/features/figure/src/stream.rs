//! What a reader does with a figure’s stream: dragging it, stepping it along the ring, and watching its walk.

use std::time::Duration;

use ringside_draw::geometry::Point;
use ringside_draw::ring::Rect;
use ringside_engine::base::text::format_list;
use ringside_engine::loki::Labels;
use ringside_engine::loki::service::Availability;
use ringside_simulator::health::verdicts::AffectedStreams;
use ringside_simulator::run::ownership::sample_streams;
use ringside_simulator::view::cluster_picture::DiagramPart;
use ringside_simulator::view::traced_stream::key_in_adjacent_slice;

use super::Figure;

impl Figure {
    /// The labels that were traced last. They outlast a drag, for the link to the simulator.
    pub fn stream_labels(&self) -> &Labels {
        &self.diagram.traced.labels
    }

    /// The key that the stream was moved to; `None` while it is at the hash of its labels.
    pub fn stream_position(&self) -> Option<u32> {
        self.diagram.stream_handle.position
    }

    /// The names of the ingesters that get the stream, as a list.
    pub(crate) fn describe_copies(&self) -> String {
        let view = self.ring_view();
        let copies = view.stream.iter().flat_map(|stream| &stream.copies);
        format_list(&copies.map(|(index, _)| &*view.ingesters[*index as usize].name).collect::<Vec<_>>())
    }

    /// If only some streams can't be pushed, traces one of those, so that the picture shows what the verdict says.
    pub(crate) fn trace_failing_stream(&mut self) {
        if !self.request_statuses().any(|status| status.failing == AffectedStreams::Some) {
            return;
        }

        let own = self.stream_labels().clone();
        for labels in [own.clone()].into_iter().chain(sample_streams()) {
            self.trace_stream(labels);
            if self.worst_push_and_query().0 == Availability::Fails {
                return;
            }
        }
        self.trace_stream(own);
    }

    /// Where the box with the stream’s labels was last painted.
    pub fn stream_label_box(&self) -> Option<Rect> {
        self.diagram.stream_label()
    }

    /// Whether the stream’s handle is within `radius` of `point`.
    pub fn is_stream_at(&self, point: Point, radius: f64) -> bool {
        // With a radius, an ingester nearby would win even over a direct hit.
        [0.0, radius]
            .into_iter()
            .any(|radius| self.diagram.part_at(point, radius) == Some(DiagramPart::Stream))
    }

    /// Highlights the stream’s handle and walk, or stops doing so.
    pub fn hold_stream(&mut self, is_held: bool) {
        self.diagram.stream_handle.interaction.is_held = is_held;
    }

    /// Moves the stream, which was picked up at `start`, to the key in the direction of `point`.
    pub fn drag_stream(&mut self, start: Point, point: Point) {
        if let Some(key) = self.diagram.key_at(start, point) {
            self.move_stream(key);
        }
    }

    /// Moves the stream clockwise by `step` slices.
    pub fn step_stream(&mut self, step: isize) {
        if let Some(key) = key_in_adjacent_slice(self.ring_view(), step) {
            self.move_stream(key);
        }
    }

    /// Puts the stream at a bare position, with its whole walk shown.
    pub fn move_stream(&mut self, key: u32) {
        let handle = &mut self.diagram.stream_handle;
        (handle.position, handle.interaction.elapsed) = (Some(key), None);
        self.update_diagram();
    }

    /// Sends the walk’s arrow off, unless the reader prefers reduced motion.
    pub fn start_walk(&mut self) {
        if !self.look.reduced_motion {
            self.diagram.stream_handle.start_walk();
        }
    }

    /// Moves the walk’s arrow on by this much real time. Returns whether it is still on its way.
    pub fn advance_walk(&mut self, real_time: Duration) -> bool {
        self.diagram.advance_walk(real_time)
    }
}
