//! A ring for beginners: its pods, whatever is wrong with them, and only the parts that a story's step names.

mod heartbeat;
mod stream;
mod tokens;

pub use stream::HANDLE_RADIUS;

use ringside_engine::dskit::ring::InstanceState;

use super::annotations::{TextLine, draw_lines, label_other_processes, text_size};
use super::layout::{DetailLevel, RingLayout};
use super::network::{hubs, links};
use super::occupancy::Occupancy;
use super::view::IngesterView;
use super::{PaintedRing, Rect, RingPainter, band, discs};
use crate::geometry::Point;
use crate::heartbeat::Heartbeat;
use crate::palette::Role;
use crate::scene::{Anchor, Scene, Style};
use crate::snapshot::ProcessState;
use crate::text_width::font_size_in_disc;

/// The opacity of what the step isn't about.
const DIMMED: f64 = 0.2;
/// The room that a label needs beside the ring.
const MIN_SIDE_ROOM: f64 = 130.0;

#[derive(Debug, Clone, Copy, Default)]
pub struct RingParts<'a> {
    pub tokens: bool,
    /// Whether one arc and its token are labelled.
    pub explains_tokens: bool,
    pub stream: bool,
    pub heartbeat: Option<Heartbeat<'a>>,
}

struct PlainPainter<'a> {
    ring: RingPainter<'a>,
    layout: RingLayout,
    viewport: Rect,
}

/// How a pod takes part in what the step is about.
#[derive(Clone, Copy)]
enum Emphasis {
    Colour(Role),
    Dimmed,
    Grey,
}

impl RingPainter<'_> {
    /// Whether some pod is unhealthy, and there is no room to say so below it.
    pub fn needs_unhealthy_key(&self, viewport: Rect) -> bool {
        self.view.ingesters.iter().any(IngesterView::is_unhealthy)
            && !PlainPainter::new(*self, viewport).has_room_below_pods()
    }

    pub fn paint_parts(&self, parts: RingParts<'_>, viewport: Rect, scene: &mut Scene) -> PaintedRing {
        scene.ground = Role::Ground;
        let painter = PlainPainter::new(*self, viewport);
        let replicas = if parts.stream { painter.replicas() } else { Vec::new() };
        let heartbeat = parts.heartbeat.and_then(|heartbeat| painter.locate(heartbeat));

        if parts.tokens {
            painter.paint_tokens(&replicas, scene);
        } else {
            band::paint_plain(&painter.layout, scene);
        }
        painter.paint_faults(scene);

        for index in 0..self.view.ingesters.len() as u32 {
            let emphasis = match &heartbeat {
                Some(spread) if spread.has_reached(index) => {
                    Emphasis::Colour(self.view.colour(spread.origin))
                }
                _ if parts.heartbeat.is_some() => Emphasis::Grey,
                _ if replicas.is_empty() || replicas.iter().any(|stop| stop.ingester == index) => {
                    Emphasis::Colour(self.view.colour(index))
                }
                _ => Emphasis::Dimmed,
            };
            painter.paint_pod(index, emphasis, scene);
        }

        if let Some(spread) = &heartbeat {
            painter.paint_spread(spread, parts.heartbeat.is_some_and(|it| it.shown_for.is_some()), scene);
        } else if parts.stream {
            painter.paint_stream(scene);
        } else if parts.explains_tokens && !self.overlays.is_compact {
            painter.label_token(scene);
        }
        PaintedRing { layout: painter.layout, stream_label: None, store: None, free_area: viewport }
    }
}

impl<'a> PlainPainter<'a> {
    fn new(ring: RingPainter<'a>, viewport: Rect) -> Self {
        // The stream's handle is larger than in a ring with every detail.
        let mut layout =
            RingLayout::new(ring.view, viewport.grown(if ring.overlays.is_compact { 0.0 } else { -11.0 }));
        layout.band = layout.radius * 0.06;
        layout.rise = 0.0;
        if layout.scale == DetailLevel::Few {
            // It takes the room of its dial.
            layout.disc *= 1.24;
        }
        Self { ring, layout, viewport }
    }

    fn has_side_room(&self) -> bool {
        self.viewport.width() / 2.0 - self.layout.lane_radius() >= MIN_SIDE_ROOM
    }

    fn paint_faults(&self, scene: &mut Scene) {
        let (view, layout) = (self.ring.view, &self.layout);
        let occupancy = &mut Occupancy::new(layout, self.viewport);

        let others = links::paint_other_processes(view, layout, occupancy, scene);
        links::paint(view, layout, occupancy, scene);
        if let Some(store) = self.ring.overlays.store.filter(|store| store.is_down) {
            hubs::paint(view, (Some(store), None), false, layout, occupancy, scene);
        }
        label_other_processes(&others, occupancy, scene);
    }

    fn paint_pod(&self, index: u32, emphasis: Emphasis, scene: &mut Scene) {
        let view = self.ring.view;
        let ingester = &view.ingesters[index as usize];
        let (center, radius) = (self.layout.discs[index as usize], self.layout.disc);
        let is_starting = !ingester.is_active() || self.ring.overlays.unready.contains_key(&index);

        let mut disc =
            |role, style, opacity| scene.add_layer(role, style).with_opacity(opacity).disc(center, radius);
        let ink = match emphasis {
            _ if ingester.process == ProcessState::Down => {
                disc(view.colour(index), Style::Stroke(2.0), 1.0);
                Role::InkSoft
            }
            _ if ingester.is_unhealthy() => {
                disc(Role::Line, Style::Fill, 1.0);
                disc(Role::Bad, Style::Stroke(2.0), 1.0);
                Role::InkSoft
            }
            Emphasis::Grey => {
                disc(Role::Line, Style::Fill, 1.0);
                Role::InkSoft
            }
            Emphasis::Colour(colour) if !is_starting => {
                disc(colour, Style::Fill, 1.0);
                colour.text_role()
            }
            Emphasis::Colour(_) | Emphasis::Dimmed => {
                disc(view.colour(index), Style::Fill, DIMMED);
                Role::LineStrong
            }
        };

        let name = &ingester.name[view.common_name_prefix().len()..];
        if let Some(size) = font_size_in_disc(name, radius) {
            let label = scene.add_text(center.offset(0.0, 1.0), ink, Anchor::Middle, name);
            (label.size, label.strong) = (size, true);
        }
        if ingester.has_problem() {
            self.mark_problem(ingester, center, scene);
        }
    }

    fn mark_problem(&self, ingester: &IngesterView, center: Point, scene: &mut Scene) {
        let radius = self.layout.disc;
        if matches!(ingester.process, ProcessState::Down | ProcessState::Paused) {
            discs::paint_badge(
                ingester,
                center.offset(radius * 0.8, -radius * 0.8),
                (radius * 0.3).max(5.0),
                scene,
            );
        }

        let text = match ingester.entry.filter(|_| self.has_room_below_pods()) {
            Some(entry) if entry.is_unhealthy() => "unhealthy",
            Some(entry) if entry.state == InstanceState::Leaving => "leaving",
            _ => return,
        };
        scene.add_text(center.offset(0.0, radius + 10.0), Role::Bad, Anchor::Middle, text).strong = true;
    }

    fn has_room_below_pods(&self) -> bool {
        self.layout.scale == DetailLevel::Few && self.layout.radius >= 125.0
    }

    /// The room for a label in the direction `angle` from `point`, moved into the picture if it would leave it.
    fn place(&self, lines: &[TextLine<'_>], point: Point, angle: f64, distance: f64) -> Rect {
        let size = text_size(lines);
        let wanted = Rect::beside(point, angle, distance, size).center();
        let allowed = Rect::new(
            self.viewport.from.offset(size.width / 2.0, size.height / 2.0),
            self.viewport.width() - size.width,
            self.viewport.height() - size.height,
        );
        Rect::around(allowed.nearest_point(wanted), size)
    }
}

pub fn paint_unhealthy_key(center: Point, scene: &mut Scene) {
    for (role, style) in [(Role::Line, Style::Fill), (Role::Bad, Style::Stroke(2.0))] {
        scene.add_layer(role, style).disc(center.offset(-34.0, 0.0), 6.0);
    }
    scene.add_text(center.offset(-22.0, 0.0), Role::Bad, Anchor::Start, "unhealthy").strong = true;
}

fn write(lines: &[TextLine<'_>], room: Rect, scene: &mut Scene) {
    draw_lines(lines, room.center(), Anchor::Middle, scene);
}
