//! A slow ingester is ACTIVE in the ring, yet most subqueries wait for it. No subquery waits for a dead ingester.

use ringside_draw::geometry::Point;
use ringside_draw::palette::Role;

use super::picture::{Block, Label, Picture};
use crate::explainer::SettingsError;
use crate::explainer::drawing::Drawing;
use crate::explainer::marks::draw_cross;
use crate::explainer::query::Query;

/// The ingester that each subquery leaves out. This is an example and not a formula: the places of ingester 2 are those
/// of one recorded query, and the others are made up.
const LEFT_OUT: [u32; 12] = [0, 1, 2, 0, 1, 0, 2, 1, 0, 2, 1, 0];
const TROUBLED: u32 = 2;

const ROWS_TOP: f64 = 92.0;
const ROW_PITCH: f64 = 18.0;
const ROWS_BOTTOM: f64 = ROWS_TOP + LEFT_OUT.len() as f64 * ROW_PITCH;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Health {
    Healthy,
    Slow,
    Dead,
}

struct Subquery {
    /// The ingesters whose answers it uses.
    ingesters: Vec<u32>,
    waits: bool,
}

impl Subquery {
    fn new(left_out: u32, health: Health, is_recent: bool) -> Self {
        let left_out = if health == Health::Dead { TROUBLED } else { left_out };
        let ingesters: Vec<_> = (0..3).filter(|ingester| is_recent && *ingester != left_out).collect();
        Self { waits: health == Health::Slow && ingesters.contains(&TROUBLED), ingesters }
    }
}

/// Its answer is the number of subqueries that wait.
pub(in crate::explainer) fn draw(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    query.allow_only(&["idea", "ingester", "day", "elapsed"])?;
    let health = query.choice(
        "ingester",
        &[("slow", Health::Slow), ("healthy", Health::Healthy), ("dead", Health::Dead)],
    )?;
    let is_recent = query.choice("day", &[("today", true), ("yesterday", false)])?;
    let subqueries = LEFT_OUT.map(|left_out| Subquery::new(left_out, health, is_recent));

    let mut picture = Picture::new(width);
    draw_ingesters(&mut picture, health);
    draw_subqueries(&mut picture, &subqueries);
    if !is_recent {
        picture.add(Label::new(column(&picture, 1), ROWS_TOP.midpoint(ROWS_BOTTOM), "not called"));
    }
    if !picture.is_narrow {
        name_rows(&mut picture, is_recent);
    }

    let caption = match health {
        _ if !is_recent => "Older logs come from the object store alone, so no ingester is called.",
        Health::Slow => {
            "Ingester 2 takes each call at once, and answers late. The subqueries that use it have to wait."
        }
        Health::Dead => "Ingester 2 has crashed and takes no calls, so every subquery uses the other two.",
        Health::Healthy => {
            "Each subquery calls all three ingesters, and uses the first two that take the call."
        }
    };
    let waiting_count = subqueries.iter().filter(|subquery| subquery.waits).count();
    Ok(picture.finish(ROWS_BOTTOM + 22.0, caption.to_owned(), waiting_count))
}

fn column(picture: &Picture, ingester: u32) -> f64 {
    picture.pick(24.0, 170.0) + f64::from(ingester) * picture.pick(52.0, 60.0)
}

fn draw_ingesters(picture: &mut Picture, health: Health) {
    for ingester in 0..3 {
        let (x, role) = (column(picture, ingester), Role::owner(ingester));
        let health = if ingester == TROUBLED { health } else { Health::Healthy };
        if health == Health::Dead {
            picture.add(Block::new(x - 13.0, 25.0, 26.0, 26.0, Role::Bad).rounded(13.0).hollow(1.5));
            picture.add(draw_cross(Point::new(x, 38.0), 5.0));
            picture.add(Label::strong(x, 16.0, "dead").size(13.0).role(Role::Bad));
            picture.add(Label::new(x - 24.0, 72.0, "UNHEALTHY").left_aligned().size(12.0).role(Role::Bad));
            continue;
        }

        picture.add_dot(x, 38.0, 14.0, role);
        picture.add(Label::strong(x, 43.0, ingester).role(role.text_role()));
        picture.add(Label::new(x, 72.0, "ACTIVE").size(12.0));
        if health == Health::Slow {
            picture.add(Label::strong(x, 16.0, "slow").size(13.0).role(Role::Warn));
        }
    }
}

fn name_rows(picture: &mut Picture, is_recent: bool) {
    let (x, middle) = (column(picture, 0) - 40.0, ROWS_TOP.midpoint(ROWS_BOTTOM));
    let uses = if is_recent { "uses two" } else { "uses none" };
    for (y, text) in
        [(43.0, "Ingesters"), (72.0, "The ring says"), (middle - 9.0, "Each subquery"), (middle + 9.0, uses)]
    {
        picture.add(Label::new(x, y, text).right_aligned().role(Role::Ink));
    }
    let bottom = ROWS_BOTTOM - 5.0;
    let bracket = [(x + 14.0, ROWS_TOP), (x + 10.0, ROWS_TOP), (x + 10.0, bottom), (x + 14.0, bottom)];
    picture.add_line(&bracket, Role::LineStrong, 1.0);
}

fn draw_subqueries(picture: &mut Picture, subqueries: &[Subquery]) {
    let start = column(picture, TROUBLED) + picture.pick(26.0, 36.0);
    let (work_length, wait_length) =
        (picture.pick(20.0, 44.0), picture.width - start - picture.pick(2.0, 60.0));
    let middle_of = |row: usize| ROWS_TOP + row as f64 * ROW_PITCH + 6.0;

    for (row, subquery) in subqueries.iter().enumerate() {
        let y = middle_of(row);
        if let Some(first) = subquery.ingesters.first() {
            picture.add_line(&[(column(picture, *first), y), (start, y)], Role::Line, 1.5);
        }
        for ingester in &subquery.ingesters {
            picture.add_dot(column(picture, *ingester), y, 5.5, Role::owner(*ingester));
        }
        if subquery.waits {
            picture.add(Block::new(start, y - 7.0, wait_length, 14.0, Role::Warn).faded(0.24));
        }
        picture.add(Block::new(start, y - 7.0, work_length, 14.0, Role::InkSoft));
    }

    let waiting_count = subqueries.iter().filter(|subquery| subquery.waits).count();
    if waiting_count > 0 {
        let waits = if wait_length < 150.0 { "waits for 2" } else { "waits for ingester 2" };
        for (does_wait, text, role) in [(true, waits, Role::Ink), (false, "done", Role::InkSoft)] {
            let Some(row) = subqueries.iter().position(|subquery| subquery.waits == does_wait) else {
                continue;
            };
            let label = Label::new(start + work_length + 8.0, middle_of(row) + 4.0, text);
            picture.add(label.left_aligned().size(12.0).role(role));
        }
    }

    let (x, y) = (picture.pick(picture.width - 52.0, start + wait_length / 2.0), picture.pick(34.0, 46.0));
    let count = Label::strong(x, y, format!("{waiting_count} of {}", subqueries.len()))
        .size(picture.pick(20.0, 24.0));
    picture.add(if waiting_count > 0 { count.role(Role::Warn) } else { count });
    picture.add(Label::new(x, y + 19.0, "subqueries wait"));

    let end = start + 1.0 + if waiting_count > 0 { wait_length } else { work_length };
    picture.add_line(&[(end, ROWS_TOP - 6.0), (end, ROWS_BOTTOM)], Role::Ink, 1.5);
    picture
        .add(Label::strong(end.min(picture.width - 62.0), ROWS_BOTTOM + 17.0, "the query ends").size(13.0));
}
