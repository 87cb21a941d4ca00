//! What can be clicked in the picture of the pods.

use ringside_draw::geometry::Point;
use ringside_draw::pods::flow::format_amount;
use ringside_draw::pods::flow::lines::{DiskState, count};
use ringside_draw::pods::flow::paint::Part;
use ringside_draw::ring::Rect;

use crate::simulator::session::pods_pane::ShownFlow;

#[derive(Clone, PartialEq)]
pub(super) struct Target {
    pub(super) part: Part,
    /// A disk that has no button of its own.
    pub(super) included: Option<Part>,
    /// In the pixels of the page.
    pub(super) rect: Rect,
    /// The button's name for screen readers.
    pub(super) label: String,
    pub(super) title: String,
    pub(super) note: String,
}

pub(super) fn button_id(part: Part) -> String {
    match part {
        Part::Pod(pod) => format!("pod-card-{pod}"),
        Part::Disk(pod) => format!("pod-disk-{pod}"),
        Part::ObjectStore => "object-store".into(),
    }
}

/// In reading order.
pub(super) fn list_targets(ShownFlow { picture, painted, scale }: &ShownFlow) -> Vec<Target> {
    let lines = &picture.lines;
    let storage = |part, rect, title: String, note| Target {
        part,
        included: None,
        rect,
        label: title.clone(),
        title,
        note,
    };
    let mut targets = Vec::new();
    for (card, rect) in &painted.pods.cards {
        let Some(pod) = card.pod else { continue };
        let disk = painted.disks.iter().find(|(owner, _)| *owner == pod);
        targets.push(Target {
            part: Part::Pod(pod),
            included: disk.is_none().then_some(Part::Disk(pod)),
            rect: *rect,
            label: card.describe(),
            title: card.name.to_string(),
            note: match card.entry {
                Some(state) => format!("{}, and {} in the ring.", card.status.label(), state.name()),
                None => format!("{}.", card.status.label()),
            },
        });

        let Some(((_, disk), pile)) = disk.zip(lines.pile(pod)) else { continue };
        let note = match pile.disk {
            DiskState::Lost => {
                format!("It is lost. The {} gets an empty one when it starts.", picture.pods.unit)
            }
            _ if !lines.has_wal => "The WAL is off.".into(),
            _ => format!("Its WAL has {}.", format_amount(count(lines.wal_of(pile)))),
        };
        // The row itself is too low for a finger.
        let rect = Rect::new(disk.from.offset(-4.0, -10.0), disk.width() + 8.0, disk.height() + 20.0);
        targets.push(storage(Part::Disk(pod), rect, format!("The disk of {}", card.name), note));
    }
    if let Some(rect) = painted.store {
        let note = format!("All ingesters flush to it. It has {}.", format_amount(lines.flushed));
        targets.push(storage(Part::ObjectStore, rect, "Object store".into(), note));
    }
    for Target { rect, .. } in &mut targets {
        let corner = Point::new(rect.from.x * scale, rect.from.y * scale);
        *rect = Rect::new(corner, rect.width() * scale, rect.height() * scale);
    }
    targets
}
