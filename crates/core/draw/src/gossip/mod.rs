//! The gossip picture: every pod with its own copy of the ring, beside the list at `/ring`.

mod circle;
mod lists;

use std::sync::Arc;
use std::time::Duration;

use circle::Circle;
use lists::Lists;
use ringside_engine::base::text::join_sentences;
use ringside_engine::base::time::format_heartbeat_age;
use ringside_engine::dskit::ring::DisplayedState;

use crate::geometry::{Point, Size};
use crate::heartbeat::{Heartbeat, Spread, keep_hops_between};
use crate::palette::Role;
use crate::pods::shapes::{Font, NAME, NOTE};
use crate::pods::unit::Unit;
use crate::ring::Rect;
use crate::scene::Scene;

/// The most pods that the circle has room for.
pub const MAX_MEMBERS: usize = 24;
/// A narrower picture has its lists below the circle.
const MIN_WIDTH_FOR_COLUMNS: f64 = 500.0;
const MAX_LIST_WIDTH: f64 = 340.0;
const COUNT_HEIGHT: f64 = 38.0;
const KEY_HEIGHT: f64 = 22.0;

#[derive(Debug, Clone, PartialEq)]
pub struct GossipPicture {
    pub unit: Unit,
    /// The ingesters come first.
    pub groups: Vec<MemberGroup>,
    /// A list for each separate ring, beginning with the ring that most pods share.
    pub lists: Vec<RingList>,
}

/// The pods of one workload.
#[derive(Debug, Clone, PartialEq)]
pub struct MemberGroup {
    pub name: String,
    pub members: Vec<Member>,
    pub omitted_count: usize,
}

#[derive(Debug, Clone, PartialEq)]
pub struct Member {
    pub pod: u32,
    /// What sets its name apart within its group.
    pub label: String,
    /// Only an ingester has one.
    pub colour: Option<Role>,
    pub is_running: bool,
    /// Whether an ingester doesn't list itself as ACTIVE.
    pub is_changing: bool,
    pub is_cut_off: bool,
    /// Its own copy of the ring.
    pub rim: Vec<(Role, DisplayedState)>,
}

/// What one pod's `/ring` page lists.
#[derive(Debug, Clone, PartialEq)]
pub struct RingList {
    pub pod: Arc<str>,
    pub entries: Vec<ListEntry>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct ListEntry {
    pub name: Arc<str>,
    pub colour: Role,
    pub state: DisplayedState,
    pub heartbeat_age: Duration,
}

impl GossipPicture {
    pub fn member_count(&self) -> usize {
        self.groups.iter().map(|group| group.members.len() + group.omitted_count).sum()
    }

    fn members(&self) -> impl Iterator<Item = &Member> {
        self.groups.iter().flat_map(|group| &group.members)
    }

    pub fn paint(&self, heartbeat: Option<Heartbeat<'_>>, size: Size, scene: &mut Scene) {
        scene.ground = Role::Ground;
        let spread = heartbeat.map(|Heartbeat { origin, hops, shown_for }| {
            let is_shown = |pod| self.members().any(|member| member.pod == pod);
            Spread::repeating(origin, keep_hops_between(hops, origin, is_shown), shown_for)
        });
        let count = heartbeat.zip(spread.as_ref()).map(|(heartbeat, spread)| self.count(heartbeat, spread));

        let circle_room = if size.width < MIN_WIDTH_FOR_COLUMNS {
            self.paint_lists_below(count, size, scene)
        } else {
            self.paint_lists_beside(count, size, scene)
        };
        Circle::new(self, circle_room).paint(spread.as_ref(), scene);
    }

    /// How many pods have heard it, and the words that follow that.
    fn count(&self, heartbeat: Heartbeat<'_>, spread: &Spread) -> [String; 2] {
        let (heard_count, words) = match heartbeat.hops.last() {
            Some(last) if spread.is_over() => {
                (heartbeat.hops.len(), format!("have heard it {}", last.describe_time()))
            }
            _ if spread.arrived().count() == 0 => (0, "knows it".to_owned()),
            _ => (spread.arrived().count(), "have heard it".to_owned()),
        };
        [format!("{} of {}", heard_count + 1, self.member_count()), words]
    }

    /// Returns the room that is left.
    fn paint_lists_beside(&self, count: Option<[String; 2]>, size: Size, scene: &mut Scene) -> Rect {
        let width = (size.width * 0.42).min(MAX_LIST_WIDTH);
        let left = size.width * 0.56;
        let words_height = if count.is_some() { COUNT_HEIGHT } else { KEY_HEIGHT };
        let lists = Lists::stacked(&self.lists, Size { width, height: size.height - words_height });
        let top = Point::new(left, (size.height - lists.height() - words_height) / 2.0);

        if let Some(count) = count {
            write_count(&count, 21.0, top.offset(2.0, 14.0), scene);
            lists.paint(top.offset(0.0, COUNT_HEIGHT), scene);
        } else {
            let key = [
                &*format!("Each {}’s coloured rim is its own copy of the ring.", self.unit),
                &format!("A {}’s rim is its copy of the ring.", self.unit),
            ];
            NOTE.write(NOTE.choose(key, size.width - left), top.offset(2.0, lists.height() + 14.0), scene);
            lists.paint(top, scene);
        }
        Rect::new(Point::default(), left - 8.0, size.height)
    }

    fn paint_lists_below(&self, count: Option<[String; 2]>, size: Size, scene: &mut Scene) -> Rect {
        let lists = Lists::side_by_side(&self.lists, size.width - 2.0);
        let mut top = size.height - lists.height() - 1.0;
        lists.paint(Point::new(1.0, top), scene);
        if let Some(count) = count {
            write_count(&count, 13.0, Point::new(2.0, top - 11.0), scene);
            top -= 18.0;
        }
        Rect::new(Point::default(), size.width, top - 4.0)
    }

    pub fn describe(&self) -> String {
        let describe_list = |RingList { pod, entries }: &RingList| {
            let shown = lists::choose_entries(entries, MAX_MEMBERS).into_iter().map(|entry| {
                let age = format_heartbeat_age(entry.heartbeat_age);
                format!("{} as {}, with a heartbeat from {age} ago", entry.name, entry.state.name())
            });
            match &*shown.collect::<Vec<_>>().join("; ") {
                "" => format!("The ring of {pod} is empty."),
                shown => format!("The /ring page of {pod} lists {shown}."),
            }
        };
        let members =
            format!("{}, each with its own copy of the ring.", self.unit.count(self.member_count()));
        let lists: Vec<_> = self.lists.iter().map(describe_list).collect();
        join_sentences([&members].into_iter().chain(&lists).map(String::as_str))
    }
}

fn write_count([count, words]: &[String; 2], size: f64, at: Point, scene: &mut Scene) {
    let font = Font { size, ..NAME };
    font.write(count, at, scene);
    NOTE.write(words, at.offset(font.width(count) + 4.0, size / 10.0 - 1.0), scene);
}
