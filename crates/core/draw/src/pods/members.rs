//! Paints who uses one of Loki's rings: a column of pods for each workload, without requests.

use super::picture::{PodCard, RingUse};
use super::shapes::{NAME, NOTE, paint_tint};
use crate::geometry::{Point, Size};
use crate::ring::Rect;
use crate::scene::Scene;

const MAX_WIDTH: f64 = 680.0;
const HEADING_HEIGHT: f64 = 58.0;
const GAP: f64 = 8.0;

pub struct Column {
    pub name: String,
    /// Each pod with a word on what it does.
    pub pods: Vec<(PodCard, &'static str)>,
}

pub fn paint(columns: &[Column], width: f64, scene: &mut Scene) -> Size {
    let width = width.min(MAX_WIDTH);
    let is_narrow = width < 560.0;
    let margin = if is_narrow { GAP } else { 20.0 };
    let pitch = (width - margin) / columns.len() as f64;
    let row_height = if is_narrow { 104.0 } else { 68.0 };
    let row_count = columns.iter().map(|column| column.pods.len()).max().unwrap_or_default();
    let height = HEADING_HEIGHT + row_count as f64 * row_height + margin - GAP;
    paint_tint(Rect::new(Point::default(), width, height), 18.0, scene);

    for (index, column) in columns.iter().enumerate() {
        let top = Point::new(margin + index as f64 * pitch, 0.0);
        let role = match column.pods[0].0.ring_use {
            RingUse::Member | RingUse::EntryOnly => "In the ring",
            RingUse::Reader => "Reading it",
            RingUse::Bystander => "Only gossiping",
        };
        NAME.write(&column.name, top.offset(2.0, 24.0), scene);
        NOTE.write(role, top.offset(2.0, 41.0), scene);

        for (row, (card, job)) in column.pods.iter().enumerate() {
            let corner = top.offset(0.0, HEADING_HEIGHT + row as f64 * row_height);
            let frame = Rect::new(corner, pitch - margin, row_height - GAP);
            let emblem = corner.offset(if is_narrow { frame.width() / 2.0 } else { 32.0 }, 30.0);
            let text = if is_narrow { emblem.offset(0.0, 35.0) } else { emblem.offset(32.0, -8.0) };
            let [name, note] = [NAME, NOTE].map(|font| if is_narrow { font.centred() } else { font });
            card.status.paint_frame(frame, scene);
            card.paint_emblem(emblem, 22.0, scene);
            name.write(&card.name, text, scene);
            note.write(job, text.offset(0.0, 16.0), scene);
        }
    }
    Size { width, height }
}
