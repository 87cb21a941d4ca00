//! The streams of which the subject keeps a copy, now and at the story's origin.

use maud::{Markup, html};
use ringside_draw::geometry::KEY_COUNT;
use ringside_engine::dskit::ring::{LookupBuffer, Ring};
use ringside_engine::sim::Simulation;
use ringside_simulator::view::snapshot::ring_seen_by;

use super::frame::{Frame, colour_name};

const STREAM_COUNT: u32 = 48;

#[derive(Clone, Copy, PartialEq)]
enum StreamMove {
    Stays,
    Leaves,
    Arrives,
    Elsewhere,
}

impl StreamMove {
    fn dot(self) -> Markup {
        match self {
            Self::Stays => html! { circle r="6" {} },
            Self::Leaves => html! { circle .hollow r="6" {} path d="M-3 0h6" {} },
            Self::Arrives => html! { circle r="6.5" {} path d="M-3 0h6M0-3v6" {} },
            Self::Elsewhere => html! { circle .elsewhere r="3" {} },
        }
    }

    fn words(self) -> &'static str {
        match self {
            Self::Stays => "keep a copy on it",
            Self::Leaves => "go to another pod",
            Self::Arrives => "are new to it",
            Self::Elsewhere => "have all three elsewhere",
        }
    }
}

fn ring_of(simulation: &Simulation) -> Ring {
    Ring::new(&ring_seen_by(simulation, None).unwrap_or_default(), simulation.ring_config(None))
}

fn degrees(key: u32) -> f64 {
    (f64::from(key) / KEY_COUNT * 3_600.0).round() / 10.0
}

/// Moves a shape to a key's place on a circle, and keeps it upright.
fn place(key: u32, radius: u32) -> String {
    format!("rotate({0}) translate(0 -{radius}) rotate(-{0})", degrees(key))
}

pub(super) fn render(frame: &Frame<'_>) -> Markup {
    let subject = frame.subject;
    let before = ring_of(frame.at_origin);
    let now = ring_of(frame.simulation);
    let keeps = |ring: &Ring, key| {
        ring.push_replicas(key, &mut LookupBuffer::default())
            .iter()
            .any(|index| *ring.id(*index) == subject.card.name)
    };
    let own_tokens = |ring: &Ring| {
        ring.index_of(&subject.card.name).map_or(Vec::new(), |index| ring.instance(index).tokens.to_vec())
    };
    let move_of = |key| match (keeps(&before, key), keeps(&now, key)) {
        (true, true) => StreamMove::Stays,
        (true, false) => StreamMove::Leaves,
        (false, true) => StreamMove::Arrives,
        (false, false) => StreamMove::Elsewhere,
    };
    let keys = (0..STREAM_COUNT).map(|index| u32::MAX / STREAM_COUNT * index);
    let count = |wanted| keys.clone().filter(|key| move_of(*key) == wanted).count();
    let (heading, total) = match frame.second() {
        0 => ("The pod keeps", count(StreamMove::Stays)),
        _ => ("This moved", count(StreamMove::Leaves) + count(StreamMove::Arrives)),
    };
    let mut tokens: Vec<_> =
        now.instances().iter().flat_map(|(_, instance)| instance.tokens.to_vec()).collect();
    tokens.sort_unstable();
    html! {
        .story-tokens data-colour=(colour_name(subject.card.colour)) {
            svg viewBox="-153 -153 306 306" role="img" aria-label={ (heading) " " (total) " of " (STREAM_COUNT) " streams" } {
                circle .track r="123" {}
                @for (from, to) in tokens.iter().zip(tokens.iter().cycle().skip(1)) {
                    path .tick d="M0-109v-6" transform={ "rotate(" (degrees(*from)) ")" } {}
                    @if keeps(&now, *from) {
                        // The arcs overlap a little, so that no seam shows.
                        circle .track .kept r="123" pathLength="360" stroke-dasharray=(format!("{:.1} 360", degrees(to.wrapping_sub(*from)) + 0.4))
                            transform={ "rotate(-90) rotate(" (degrees(*from)) ")" } {}
                    }
                }
                @for token in own_tokens(&before) { circle .former r="8" transform=(place(token, 98)) {} }
                @for token in own_tokens(&now) {
                    path d="M0-104v-26" transform={ "rotate(" (degrees(token)) ")" } {}
                    g transform=(place(token, 98)) { circle r="9" {} text y="4" { (subject.pod.ordinal) } }
                }
                @for key in keys.clone() { g transform=(place(key, 144)) { (move_of(key).dot()) } }
                text y="-18" { (heading) }
                text .total y="9" { (total) " of " (STREAM_COUNT) }
                text y="29" { "streams" }
            }
            ul {
                @for kind in [StreamMove::Stays, StreamMove::Leaves, StreamMove::Arrives, StreamMove::Elsewhere] {
                    li hidden[count(kind) == 0] {
                        p { b { (count(kind)) } " " (kind.words()) }
                        @for _ in 0..count(kind) { svg viewBox="-8 -8 16 16" aria-hidden="true" { (kind.dot()) } }
                    }
                }
            }
        }
    }
}
