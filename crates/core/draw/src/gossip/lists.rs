//! The `/ring` lists of the gossip picture.

use ringside_engine::base::sort;
use ringside_engine::base::text::common_prefix;
use ringside_engine::base::time::format_heartbeat_age;
use ringside_engine::dskit::ring::DisplayedState;

use super::{ListEntry, RingList};
use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::pods::shapes::{Font, HAIRLINE, NAME, NOTE, paint_box};
use crate::ring::Rect;
use crate::scene::{Anchor, Scene, Style};
use crate::state_style::severity_rank;

const MAX_LISTS: usize = 2;
const GAP: f64 = 10.0;
const MIN_PITCH: f64 = 20.0;
const MAX_PITCH: f64 = 30.0;
/// A narrower list leaves out the age of the heartbeats.
const MIN_WIDTH_FOR_AGES: f64 = 260.0;
const AGE_WIDTH: f64 = 68.0;
const STATE_SIZE: Size = Size { width: 88.0, height: 19.0 };

pub(super) struct Lists<'a> {
    lists: &'a [RingList],
    /// The separate rings for which there is no room.
    omitted_count: usize,
    /// What the names in all lists begin with. A list of one entry would also drop its zone, if it had its own prefix.
    prefix: &'a str,
    arrangement: Arrangement,
    /// The width of each list.
    width: f64,
    /// The height of a row, and of a heading.
    pitch: f64,
    max_entries: usize,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Arrangement {
    Stacked,
    SideBySide,
}

impl<'a> Lists<'a> {
    pub(super) fn stacked(lists: &'a [RingList], room: Size) -> Self {
        let mut fitted = Self { max_entries: 6, ..Self::new(lists, Arrangement::Stacked, room.width) };
        while fitted.height() > room.height && fitted.max_entries > 1 {
            fitted.max_entries -= 1;
        }
        let row_count: f64 = fitted.lists.iter().map(|list| fitted.count_rows(list)).sum();
        let spare = (room.height - fitted.height()).max(0.0);
        Self { pitch: (MIN_PITCH + spare / row_count.max(1.0)).min(MAX_PITCH), ..fitted }
    }

    pub(super) fn side_by_side(lists: &'a [RingList], width: f64) -> Self {
        let count = lists.len().clamp(1, MAX_LISTS) as f64;
        Self::new(lists, Arrangement::SideBySide, (width + GAP) / count - GAP)
    }

    fn new(lists: &'a [RingList], arrangement: Arrangement, width: f64) -> Self {
        let prefix = common_prefix(lists.iter().flat_map(|list| &list.entries).map(|entry| &*entry.name));
        let (lists, omitted) = lists.split_at(lists.len().min(MAX_LISTS));
        Self {
            lists,
            omitted_count: omitted.len(),
            prefix,
            arrangement,
            width,
            pitch: MIN_PITCH,
            max_entries: 3,
        }
    }

    /// With its heading, and with the row that counts the rest or says that it is empty.
    fn count_rows(&self, list: &RingList) -> f64 {
        1.0 + list.entries.len().clamp(1, self.max_entries + 1) as f64
    }

    fn height_of(&self, list: &RingList) -> f64 {
        self.count_rows(list) * self.pitch + 4.0
    }

    pub(super) fn height(&self) -> f64 {
        let heights = self.lists.iter().map(|list| self.height_of(list));
        let lists = match self.arrangement {
            Arrangement::Stacked => heights.map(|height| height + GAP).sum::<f64>() - GAP,
            Arrangement::SideBySide => heights.fold(0.0, f64::max),
        };
        lists.max(0.0) + if self.omitted_count > 0 { MIN_PITCH } else { 0.0 }
    }

    pub(super) fn paint(&self, corner: Point, scene: &mut Scene) {
        let mut at = corner;
        for list in self.lists {
            self.paint_list(list, at, scene);
            at = match self.arrangement {
                Arrangement::Stacked => at.offset(0.0, self.height_of(list) + GAP),
                Arrangement::SideBySide => at.offset(self.width + GAP, 0.0),
            };
        }
        if self.omitted_count > 0 {
            let text = format!("There are {} separate rings.", MAX_LISTS + self.omitted_count);
            NOTE.write(&text, corner.offset(2.0, self.height() - MIN_PITCH / 2.0), scene);
        }
    }

    fn has_ages(&self) -> bool {
        self.width >= MIN_WIDTH_FOR_AGES
    }

    fn padding(&self) -> f64 {
        if self.has_ages() { 12.0 } else { 8.0 }
    }

    fn paint_list(&self, list: &RingList, corner: Point, scene: &mut Scene) {
        paint_box(Rect::new(corner, self.width, self.height_of(list)), 10.0, Role::Surface, HAIRLINE, scene);
        let inner_width = self.width - 2.0 * self.padding();
        let start_of = |row: usize| corner.offset(self.padding(), 2.0 + (row as f64 + 0.5) * self.pitch);

        let column = if self.has_ages() { "last heartbeat" } else { "" };
        let font = Font { size: 12.0, ..NAME };
        let room = inner_width - NOTE.width(column) - font.width("/ring on");
        let owner = format!("/ring on {}", font.shorten(&list.pod, room));
        font.write(&owner, start_of(0), scene);
        Font { anchor: Anchor::End, ..NOTE }.write(column, start_of(0).offset(inner_width, 0.0), scene);

        let entries = choose_entries(&list.entries, self.max_entries);
        for (entry, row) in entries.iter().zip(1..) {
            if self.arrangement == Arrangement::Stacked {
                let above = start_of(row).offset(-self.padding(), -self.pitch / 2.0);
                scene.add_layer(Role::Line, Style::Stroke(1.0)).line(above, above.offset(self.width, 0.0));
            }
            self.paint_entry(entry, start_of(row), inner_width, scene);
        }
        match list.entries.len() - entries.len() {
            _ if entries.is_empty() => NOTE.write("The ring is empty.", start_of(1), scene),
            0 => {}
            count => NOTE.write(&format!("{count} more"), start_of(entries.len() + 1), scene),
        }
    }

    fn paint_entry(&self, entry: &ListEntry, start: Point, width: f64, scene: &mut Scene) {
        let role = match entry.state {
            DisplayedState::ACTIVE => Role::Good,
            DisplayedState::Unhealthy => Role::Bad,
            DisplayedState::Stated(_) => Role::Warn,
        };
        let state_font = Font { size: 12.0, role, ..NAME };
        let end = start.offset(width, 0.0);
        let state_left = if self.has_ages() {
            let pill = Rect::around(end.offset(-AGE_WIDTH - STATE_SIZE.width / 2.0, 0.0), STATE_SIZE);
            if entry.state != DisplayedState::ACTIVE {
                pill.add_rounded_outline(10.0, scene.add_layer(role, Style::Fill).with_opacity(0.12));
            }
            state_font.centred().write(entry.state.name(), pill.center(), scene);
            let age = format!("{} ago", format_heartbeat_age(entry.heartbeat_age));
            let role = if role == Role::Bad { role } else { Role::InkSoft };
            Font { role, anchor: Anchor::End, ..NOTE }.write(&age, end, scene);
            pill.from.x
        } else {
            Font { anchor: Anchor::End, ..state_font }.write(entry.state.name(), end, scene);
            end.x - STATE_SIZE.width + 6.0
        };

        scene.add_layer(entry.colour, Style::Fill).disc(start.offset(4.0, 0.0), 4.5);
        let name_font = Font { role: Role::Ink, ..NOTE };
        let own_part = &entry.name[self.prefix.len()..];
        let name = match name_font.shorten(&entry.name, state_left - start.x - 14.0) {
            // The part by which the names differ reads better than a cut word.
            name if name.starts_with('…') && name.len() > own_part.len() => own_part.to_owned(),
            name => name,
        };
        name_font.write(&name, start.offset(14.0, 0.0), scene);
    }
}

/// The entries that get a row, in their order. Troubled ones are the last to be left out.
pub(super) fn choose_entries(entries: &[ListEntry], max_count: usize) -> Vec<&ListEntry> {
    let mut indices: Vec<_> = (0..entries.len()).collect();
    sort::by_key(&mut indices, |index| (severity_rank(entries[*index].state), *index));
    indices.truncate(max_count);
    indices.sort_unstable();
    indices.into_iter().map(|index| &entries[index]).collect()
}
