//! The explainers that come before the ring: ingesters in a row, each with its streams piled up on it.
//!
//! They are written as SVG and not as a `Scene`, so that each stream stays the same element from one drawing to
//! the next, and the browser can move it to its new pile.

use maud::{Markup, html};
use ringside_draw::geometry::Size;
use ringside_draw::palette::Role;
use ringside_engine::base::text::{ellipsize, format_count};
use ringside_simulator::run::ownership::stream_keys;

use super::settings::Settings;
use super::{Explanation, describe_moves, ingester_name};

/// How many streams fit into the one ingester. It only illustrates a limit.
const CAPACITY: usize = 30;
pub(super) const DISC_RADIUS: f64 = 19.0;

/// The ingesters’ row, at the bottom of a diagram.
pub(super) struct Row {
    pub width: f64,
    pub height: f64,
    pub count: usize,
}

impl Row {
    pub(super) fn pitch(&self) -> f64 {
        (self.width / self.count as f64).min(if self.count == 1 { 240.0 } else { 140.0 })
    }

    pub(super) fn x(&self, ingester: usize) -> f64 {
        (self.width / 2.0 + (ingester as f64 - (self.count - 1) as f64 / 2.0) * self.pitch()).round()
    }

    pub(super) fn disc_y(&self) -> f64 {
        self.height - DISC_RADIUS - 6.0
    }

    /// The lower edge of the piles.
    pub(super) fn base(&self) -> f64 {
        self.disc_y() - DISC_RADIUS - 12.0
    }

    fn discs(&self, is_faded: impl Fn(usize) -> bool) -> Markup {
        html! {
            @for index in 0..self.count {
                g opacity=(if is_faded(index) { "0.3" } else { "1" }) { (self.disc(index, false)) }
            }
        }
    }

    /// As on a ring, a dead ingester is hollow and has a red cross.
    pub(super) fn disc(&self, index: usize, is_dead: bool) -> Markup {
        let (role, x, y) = (Role::owner(index as u32), self.x(index), self.disc_y());
        let (fill, ink) = if is_dead { (Role::Ground, Role::Ink) } else { (role, role.text_role()) };
        html! {
            circle cx=(x) cy=(y) r=(DISC_RADIUS - 1.0) fill=(colour(fill)) stroke=(colour(role)) stroke-width="2" {}
            text x=(x) y=(y + 6.0) font-size="17" font-weight="600" fill=(colour(ink)) { (index) }
            @if is_dead {
                circle cx=(x + 14.0) cy=(y - 14.0) r="8" fill=(colour(Role::Bad)) {}
                path d={ "M" (x + 11.0) " " (y - 17.0) "l6 6m0-6l-6 6" } stroke=(colour(Role::Ground)) stroke-width="1.8" {}
            }
        }
    }

    /// A stream, at `place` in the pile on `ingester`.
    fn dot(&self, (ingester, place): (usize, usize), columns: usize, look: DotLook) -> Markup {
        let spacing = (self.pitch() / (columns as f64 + 0.8)).min(22.0).floor();
        let x = self.x(ingester) + ((place % columns) as f64 - (columns - 1) as f64 / 2.0) * spacing;
        let y = self.base() - ((place / columns) as f64 + 0.5) * spacing;
        let owner = Role::owner(ingester as u32);
        let (fill, rim, opacity) = match look {
            DotLook::Plain => (owner, owner, "1"),
            DotLook::Stayed => (owner, Role::Ground, "0.4"),
            DotLook::Moved => (owner, Role::Ink, "1"),
            DotLook::Overflowing => (Role::Ground, Role::Bad, "1"),
        };
        html! {
            circle class="dot" cx=(x) cy=(y) r=((spacing * 0.33).round()) fill=(colour(fill)) stroke=(colour(rim)) stroke-width="2"
                opacity=(opacity) {}
        }
    }

    pub(super) fn explanation(&self, caption: String, shapes: &Markup) -> Explanation {
        explain(Size { width: self.width, height: self.height }, caption, shapes)
    }
}

pub(super) fn explain(Size { width, height }: Size, caption: String, shapes: &Markup) -> Explanation {
    let svg = html! {
        svg width=(width) height=(height) viewBox={ "0 0 " (width) " " (height) } role="img" text-anchor="middle" {
            title { (caption) }
            (shapes)
        }
    };
    Explanation { svg: svg.into_string(), caption, ..Explanation::default() }
}

#[derive(Clone, Copy)]
enum DotLook {
    Plain,
    Stayed,
    Moved,
    Overflowing,
}

pub(super) fn colour(role: Role) -> String {
    format!("var({})", role.css_property())
}

pub(super) fn capacity(settings: &Settings, width: f64) -> Explanation {
    const COLUMNS: usize = 10;

    let row = Row { width, height: 200.0, count: 1 };
    let (count, excess) = (settings.stream_count, settings.stream_count.saturating_sub(CAPACITY));
    let (x, limit_y) = (row.x(0), row.base() - (CAPACITY / COLUMNS) as f64 * 22.0);
    let shapes = html! {
        g {
            @for place in 0..count {
                (row.dot((0, place), COLUMNS, if place < CAPACITY { DotLook::Plain } else { DotLook::Overflowing }))
            }
        }
        path d={ "M" (x - 116.0) " " (limit_y) "V" (row.base() + 4.0) "h232V" (limit_y) } fill="none"
            stroke=(colour(Role::LineStrong)) stroke-width="1.5" stroke-linejoin="round" {}
                text x=(x + 28.0) y=(row.disc_y() + 5.0) text-anchor="start" font-size="14" fill=(colour(Role::InkSoft)) { (ingester_name(0)) }
        (row.discs(|_| false))
    };
    let caption = match excess {
        0 => format!("The box is the ingester’s memory, and each dot is one of {count} streams."),
        _ => format!("The ingester is full: it has no room for {excess} of {count} streams."),
    };
    Explanation { has_failures: excess > 0, ..row.explanation(caption, &shapes) }
}

pub(super) fn hash(settings: &Settings, width: f64) -> Explanation {
    /// The width of a character in the box with the labels.
    const CHAR_WIDTH: f64 = 9.7;

    let row = Row { width, height: 280.0, count: settings.ingester_count };
    let (key, count, middle) = (settings.key(), settings.ingester_count, (width / 2.0).round());
    let owner = key as usize % count;
    let labels = ellipsize(&settings.labels.to_string(), ((width - 40.0) / CHAR_WIDTH) as usize);
    let box_width = (labels.chars().count() as f64 * CHAR_WIDTH + 28.0).round();
    let (ink, soft) = (colour(Role::Ink), colour(Role::InkSoft));
    let arrow = |x: f64, y: f64| format!("M{} {}l5 7 5-7", x - 5.0, y - 7.0);
    let (end_x, end_y) = (row.x(owner), row.disc_y() - DISC_RADIUS - 6.0);
    let shapes = html! {
        rect x=(middle - box_width / 2.0) y="8" width=(box_width) height="38" rx="8" fill=(colour(Role::Surface)) stroke=(ink) {}
        g class="mono" font-size="16" font-weight="600" fill=(ink) {
            text x=(middle) y="33" { (labels) }
            text x=(middle) y="106" { (format_count(key.into())) }
            text x=(middle) y="173" { (owner) }
        }
        g font-size="14" fill=(soft) text-anchor="start" {
            text x=(middle + 14.0) y="72" { "hash" }
            text x=(middle + 14.0) y="138" { "mod " (count) }
        }
        path fill="none" stroke=(ink) stroke-width="1.5" d={
            "M" (middle) " 52v32" (arrow(middle, 84.0)) "M" (middle) " 118v32" (arrow(middle, 150.0))
            "M" (middle) " 184C" (middle) " 212 " (end_x) " 190 " (end_x) " " (end_y) (arrow(end_x, end_y))
        } {}
        (row.discs(|index| index != owner))
    };
    let caption = format!(
        "{} divided by {count} leaves {owner}, so the stream goes to {}.",
        format_count(key.into()),
        ingester_name(owner)
    );
    row.explanation(caption, &shapes)
}

pub(super) fn modulo(settings: &Settings, width: f64) -> Explanation {
    let (count, changed_from) = (settings.ingester_count, settings.changed_from());
    let row = Row { width, height: 240.0, count };
    let columns = match count {
        1 => 10,
        2..=3 => 5,
        _ if row.pitch() >= 70.0 => 3,
        _ => 2,
    };
    let has_moved = |key: usize| changed_from.is_some_and(|from| key % from != key % count);
    let keys: Vec<_> = stream_keys().map(|key| key as usize).collect();
    // Streams that stay are at the bottom of their pile.
    let place_of = |index: usize| {
        let rank = |other: usize| (has_moved(keys[other]), other);
        (0..keys.len())
            .filter(|other| keys[*other] % count == keys[index] % count && rank(*other) < rank(index))
            .count()
    };
    let shapes = html! {
        g {
            @for (index, &key) in keys.iter().enumerate() {
                @let look = match changed_from {
                    None => DotLook::Plain,
                    Some(_) if has_moved(key) => DotLook::Moved,
                    Some(_) => DotLook::Stayed,
                };
                (row.dot((key % count, place_of(index)), columns, look))
            }
        }
        (row.discs(|_| false))
    };
    let moved_count = keys.iter().filter(|key| has_moved(**key)).count();
    let caption = match changed_from {
        Some(from) => describe_moves(from, count, moved_count, keys.len()),
        None => format!("{} streams, each on the ingester that its remainder names.", keys.len()),
    };
    Explanation { answer: moved_count.to_string(), ..row.explanation(caption, &shapes) }
}
