//! The explainer that shows which ingesters have each line of a stream, and so why a query can't do without two.

use maud::{Markup, html};
use ringside_draw::geometry::Point;
use ringside_draw::palette::Role;
use ringside_engine::base::text::format_list;
use ringside_engine::loki::service::{Availability, predict_push, predict_query};

use super::piles::{DISC_RADIUS, Row, colour};
use super::rings::{build_ring, now};
use super::settings::Settings;
use super::{Explanation, RingTargets, ingester_name};

const LINE_HEIGHT: f64 = 38.0;

pub(super) fn draw(settings: &Settings, width: f64) -> Explanation {
    let count = settings.ingester_count;
    // The lines were written before any ingester died. All but the first missed one of their copies.
    let earlier = build_ring(&Settings { dead: Vec::new(), ..settings.clone() }, count);
    let push = |missed| predict_push(&earlier, settings.key(), now(), |index| Some(index) != missed);
    let misses = push(None).ingesters.into_iter().map(|(index, _)| Some(index));
    let pushes = [None].into_iter().chain(misses).map(push);
    let lines: Vec<_> = pushes.filter(|push| push.service != Availability::Fails).collect();
    let is_dead = |index: u32| settings.dead.contains(&(index as usize));
    let is_lost = |line: usize| lines[line].ingesters.iter().all(|(index, has)| !has || is_dead(*index));
    let query = predict_query(&build_ring(settings, count), now(), |_| true);
    let has_failures = query.service == Availability::Fails;

    // The last column is the query's answer.
    let row =
        Row { width: width.min(630.0), height: lines.len() as f64 * LINE_HEIGHT + 66.0, count: count + 1 };
    let answer_role = if has_failures { Role::Bad } else { Role::Ink };
    let shapes = html! {
        @for column in 0..=count {
            @let is_dead = settings.dead.contains(&column);
            rect x=(row.x(column) - row.pitch() * 0.46) y="2" width=(row.pitch() * 0.92) height=(row.base()) rx="8"
                fill=(if is_dead { "var(--bad-soft)" } else { "var(--surface)" })
                stroke=(colour(if column == count { answer_role } else { Role::Line })) stroke-width="1.5" {}
        }
        @for (line, push) in lines.iter().enumerate() {
            @for &(index, has) in &push.ingesters {
                @let look = if has { Slip::Filled(Role::owner(index)) } else { Slip::Empty(Role::InkSoft, "missed") };
                g opacity=(if is_dead(index) && !is_lost(line) { "0.45" } else { "1" }) { (slip(&row, index as usize, line, look)) }
            }
            (slip(&row, count, line, if is_lost(line) { Slip::Empty(Role::Bad, "missing") } else { Slip::Filled(Role::Ink) }))
        }
        @for index in 0..count { (row.disc(index, settings.dead.contains(&index))) }
        text x=(row.x(count)) y=(row.disc_y() + 5.0) font-size="14" font-weight="600" fill=(colour(answer_role)) { "query" }
    };
    let caption = match (0..lines.len()).find(|line| is_lost(*line)) {
        Some(line) => {
            let holders = (0..count).filter(|index| lines[line].ingesters.contains(&(*index as u32, true)));
            let (number, names) = (line + 1, format_list(&holders.map(ingester_name).collect::<Vec<_>>()));
            format!("Line {number} was acknowledged, but is only on {names}. The answer would lack it, so the query fails.")
        }
        None if has_failures => {
            "These lines are all found, but another stream may have a line on just the dead ingesters. The query can’t tell, so it fails.".to_owned()
        }
        None => "Every line is on at least one running ingester, so the answer is complete.".to_owned(),
    };
    let discs = (0..count).map(|index| Point::new(row.x(index), row.disc_y())).collect();
    let targets = RingTargets {
        center: Point::default(),
        discs,
        disc_radius: DISC_RADIUS,
        stream: None,
        is_walking: false,
    };
    Explanation { has_failures, ring: Some(targets), ..row.explanation(caption, &shapes) }
}

/// A line in a column, or the place where it should be, with a word for that.
#[derive(Clone, Copy)]
enum Slip {
    Filled(Role),
    Empty(Role, &'static str),
}

fn slip(row: &Row, column: usize, line: usize, look: Slip) -> Markup {
    let (x, y, width) = (row.x(column), 7.0 + line as f64 * LINE_HEIGHT, (row.pitch() * 0.74).round());
    let is_wide = width >= 56.0;
    let (fill, rim, ink, text) = match look {
        Slip::Filled(role) => {
            let ink = if role == Role::Ink { Role::Ground } else { role.text_role() };
            (colour(role), role, ink, format!("{}{}", if is_wide { "line " } else { "" }, line + 1))
        }
        Slip::Empty(role, word) => {
            ("none".to_owned(), role, role, if is_wide { word } else { "–" }.to_owned())
        }
    };
    html! {
        rect x=(x - width / 2.0) y=(y + 3.0) width=(width) height="28" rx="5" fill=(fill) stroke=(colour(rim)) stroke-width="1.5"
            stroke-dasharray=[matches!(look, Slip::Empty(..)).then_some("4 3")] {}
        text x=(x) y=(y + 21.5) font-size="13" font-weight="600" fill=(colour(ink)) { (text) }
    }
}
