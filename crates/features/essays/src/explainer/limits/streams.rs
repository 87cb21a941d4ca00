//! The stream limit: streams at their hashes on a ring, and a jar for each ingester's share.

use std::f64::consts::TAU;

use maud::{Markup, html};
use ringside_draw::geometry::{KEY_COUNT, Point, Size};
use ringside_draw::palette::Role;
use ringside_draw::ring::polar;
use ringside_engine::base::text::is_or_are;

use super::admission::{APPS, Admission, COPIES, ENVIRONMENTS, LIMIT};
use crate::explainer::drawing::Drawing;
use crate::explainer::marks::{NARROW_WIDTH, SUM_HEIGHT, Term, draw_cross, draw_sum, round};
use crate::explainer::piles::{Row, colour, explain};
use crate::explainer::query::Query;
use crate::explainer::rings::build_ring;
use crate::explainer::settings::Settings;
use crate::explainer::{Explanation, SettingsError};

/// As in the essay on the ring.
const RING: &str = "tokens=4&seed=11&copies=3";
const MAX_INGESTERS: usize = 6;
const MAX_USERS: usize = 16;

/// Streams with nearly the same hash are stacked in one of this many directions.
const STACK_COUNT: usize = 72;
/// Around the ring, for the highest stack.
const STACK_ROOM: f64 = 64.0;
const IDLE_OPACITY: &str = "0.28";

/// Where the name of the user is.
#[derive(Clone, Copy)]
enum UserField {
    Label,
    /// The streams that had the label are still in memory.
    NewMetadata,
    Metadata,
}

pub(super) fn empty_cluster(ingester_count: usize) -> Result<Admission, SettingsError> {
    Ok(Admission::new(build_ring(&Settings::read(&Query::parse(RING))?, ingester_count)))
}

pub(in crate::explainer) fn cardinality(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    query.allow_only(&["idea", "users", "ingesters", "from", "elapsed"])?;
    let user_count = query.number("users", 0..=MAX_USERS as u64)?.unwrap_or(0) as usize;
    let count = query.number("ingesters", COPIES as u64..=MAX_INGESTERS as u64)?;
    let ingester_count = count.map_or(MAX_INGESTERS, |count| count as usize);

    let mut admission = empty_cluster(ingester_count)?;
    admission.send_all(user_count);

    let full_count = (0..ingester_count).filter(|index| admission.is_full(*index)).count();
    let fullness = format!("{full_count} of {ingester_count} ingesters {} full", is_or_are(full_count));
    let caption = match admission.counts() {
        _ if full_count == 0 => "Every ingester has room.".to_owned(),
        [_, 0] => format!("{fullness}, but every stream still got at least two copies."),
        _ if full_count + 1 >= ingester_count => format!("{fullness}, so all new streams are refused."),
        _ => format!("{fullness}, so some new streams are refused."),
    };
    Ok(draw(&admission, user_count, caption, width))
}

pub(in crate::explainer) fn metadata(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    const FIELDS: [(&str, UserField); 3] =
        [("label", UserField::Label), ("moved", UserField::NewMetadata), ("metadata", UserField::Metadata)];
    const FILTER: &str = r#"{app="blog"} | user="12""#;

    query.allow_only(&["idea", "user", "elapsed"])?;
    let mut admission = empty_cluster(MAX_INGESTERS)?;

    let (user_count, statement, selector) = match query.choice("user", &FIELDS)? {
        UserField::Label => (MAX_USERS, "Every user adds six streams.", r#"{app="blog", user="12"}"#),
        UserField::NewMetadata => {
            admission.send_all(MAX_USERS);
            admission.let_all_idle();
            (0, "The old streams are idle, but still hold every place.", FILTER)
        }
        UserField::Metadata => (0, "The same lines from the same 16 users fit in six streams.", FILTER),
    };
    admission.send_all(user_count);

    let caption = format!("{statement} Find one user with {selector}");
    Ok(draw(&admission, user_count, caption, width))
}

/// Its answer is the number of accepted streams.
fn draw(admission: &Admission, user_count: usize, caption: String, width: f64) -> Drawing {
    let is_narrow = width < NARROW_WIDTH;
    let radius = if is_narrow { (width / 2.0 - STACK_ROOM).min(92.0) } else { 104.0 };
    let side = 2.0 * (radius + STACK_ROOM);

    let center = Point::new(if is_narrow { width / 2.0 } else { side / 2.0 }, SUM_HEIGHT + side / 2.0 - 8.0);
    let (left, jars_bottom, height) = if is_narrow {
        (0.0, SUM_HEIGHT + side + 156.0, SUM_HEIGHT + side + 156.0)
    } else {
        (side, center.y + 136.0, SUM_HEIGHT + side - 16.0)
    };
    let jars = Row { width: width - left, height: jars_bottom, count: admission.held.len() };

    let shapes = html! {
        g { (draw_sum(&list_factors(user_count), width)) }
        g { (draw_ring(admission, center, radius)) }
        g { (draw_streams(admission, center, radius)) }
        (draw_counts(admission, center))
        g transform={ "translate(" (left) ")" } { (draw_jars(admission, &jars, is_narrow)) }
    };

    let [accepted, _] = admission.counts();
    let explanation = explain(Size { width, height }, caption, &shapes);
    Explanation { answer: accepted.to_string(), ..explanation }.into()
}

fn list_factors(user_count: usize) -> Vec<Term> {
    let mut terms =
        vec![Term::new("", &APPS.len(), "apps"), Term::new("×", &ENVIRONMENTS.len(), "environments")];
    if user_count > 0 {
        terms.push(Term::new("×", &user_count, if user_count == 1 { "user" } else { "users" }));
    }
    terms.push(Term::new("=", &(APPS.len() * ENVIRONMENTS.len() * user_count.max(1)), "streams"));
    terms
}

/// `turns` go clockwise from the top.
fn on_circle(center: Point, radius: f64, turns: f64) -> Point {
    let Point { x, y } = polar(center, turns * TAU, radius);
    Point::new(round(x), round(y))
}

fn draw_ring(admission: &Admission, center: Point, radius: f64) -> Markup {
    let topology = admission.ring.topology();
    let place = |token: &u32| on_circle(center, radius, f64::from(*token) / KEY_COUNT);
    let tokens = || topology.tokens().iter().map(place).zip(topology.owners());
    let starts = topology.tokens().last().into_iter().chain(topology.tokens()).map(place);

    html! {
        @for (from, (to, owner)) in starts.zip(tokens()) {
            path d={ "M" (from.x) " " (from.y) "A" (radius) " " (radius) " 0 0 1 " (to.x) " " (to.y) } fill="none"
                stroke=(colour(Role::owner(*owner))) stroke-width="13" {}
        }
        @for (at, owner) in tokens() {
            circle cx=(at.x) cy=(at.y) r="4" fill=(colour(Role::owner(*owner))) stroke=(colour(Role::Ground)) stroke-width="1.3" {}
        }
    }
}

fn draw_streams(admission: &Admission, center: Point, radius: f64) -> Markup {
    let mut heights = [0.0; STACK_COUNT];
    let mut stack = |key: u32| {
        let index = (f64::from(key) / KEY_COUNT * STACK_COUNT as f64) as usize;
        heights[index] += 10.0;
        on_circle(center, radius + 6.0 + heights[index], (index as f64 + 0.5) / STACK_COUNT as f64)
    };

    html! {
        @for stream in admission.streams.iter().filter(|stream| !(stream.is_idle && stream.is_refused)) {
            @let at = stack(stream.key);
            @if stream.is_refused {
                (draw_cross(at, 3.2))
            } @else {
                circle cx=(at.x) cy=(at.y) r="3.8" fill=(colour(Role::owner(stream.owner)))
                    opacity=[stream.is_idle.then_some(IDLE_OPACITY)] {}
            }
        }
    }
}

fn draw_counts(admission: &Admission, Point { x, y }: Point) -> Markup {
    let [accepted, refused] = admission.counts();
    html! {
        g font-size="17" {
            text x=(x) y=(y - 5.0) font-weight="600" fill=(colour(Role::Ink)) { (accepted) " accepted" }
            @if refused > 0 {
                text x=(x) y=(y + 19.0) font-weight="600" fill=(colour(Role::Bad)) { "× " (refused) " refused" }
            } @else {
                text x=(x) y=(y + 19.0) fill=(colour(Role::InkSoft)) { "none refused" }
            }
        }
    }
}

fn draw_jars(admission: &Admission, row: &Row, is_narrow: bool) -> Markup {
    // All jars stand on about the same floor, so their total volume is seen to stay the same.
    let columns: usize = if is_narrow { [10, 9, 6, 5] } else { [6, 5, 4, 3] }[row.count - COPIES];
    let step = ((row.pitch() - 10.0) / columns as f64).min(13.0);
    let half = round(columns as f64 * step / 2.0 + 2.5);
    let top = round(row.base() - admission.share.div_ceil(columns) as f64 * step - 5.0);
    let (ink, soft) = (colour(Role::Ink), colour(Role::InkSoft));

    html! {
        text x=(row.width / 2.0) y=(top - 32.0) font-size="14" fill=(soft) {
            "limit " (LIMIT) " × " (COPIES) " copies ÷ " (row.count) " ingesters = "
            tspan font-weight="600" fill=(ink) { (admission.share) " each" }
        }
        @for (ingester, held) in admission.held.iter().enumerate() {
            @let x = row.x(ingester);
            path d={ "M" (x - half) " " (top) "V" (row.base()) "h" (2.0 * half) "V" (top) } fill="none"
                stroke=(colour(Role::LineStrong)) stroke-width="1.3" stroke-linejoin="round" {}

            @for place in 0..admission.share {
                @let cx = round(x + ((place % columns) as f64 - (columns - 1) as f64 / 2.0) * step);
                @let cy = round(row.base() - 2.5 - ((place / columns) as f64 + 0.5) * step);
                @if let Some(stream) = held.get(place) {
                    circle cx=(cx) cy=(cy) r=(round(step * 0.37)) fill=(colour(Role::owner(ingester as u32)))
                        opacity=[admission.streams[*stream].is_idle.then_some(IDLE_OPACITY)] {}
                } @else {
                    circle cx=(cx) cy=(cy) r="1.3" fill=(colour(Role::Mute)) {}
                }
            }

            @if admission.is_full(ingester) {
                path d={ "M" (x - half) " " (top) "h" (2.0 * half) } stroke=(ink) stroke-width="3" stroke-linecap="round" {}
                text x=(x) y=(top - 7.0) font-size="13" font-weight="600" fill=(ink) { "full" }
            } @else {
                text x=(x) y=(top - 7.0) font-size="13" fill=(soft) { (held.len()) }
            }
            (row.disc(ingester, false))
        }
    }
}
