//! The path through Learn: six parts, of which each leads to the next.

use maud::{Markup, PreEscaped, html};
use ringside_drill::{Difficulty, DrillSet};

pub(crate) struct Part {
    target: Target,
    pub(crate) title: &'static str,
    pub(crate) summary: &'static str,
    pub(crate) minutes: u32,
    pub(crate) picture: PreEscaped<&'static str>,
}

#[derive(Clone, Copy)]
enum Target {
    Tour,
    Lesson(&'static str),
    Drill,
    OwnCluster,
}

pub(crate) const PATH: [Part; 6] = [
    Part {
        target: Target::Tour,
        title: "The tour",
        summary: "See the whole idea, step by step. You don’t need to know Loki.",
        minutes: 2,
        picture: PreEscaped(include_str!("pictures/tour.svg")),
    },
    Part {
        target: Target::Lesson("who-keeps-my-logs"),
        title: "Who keeps my logs?",
        summary: "Why a ring, of all things? Start with one server, and invent it yourself.",
        minutes: 12,
        picture: PreEscaped(include_str!("pictures/ring.svg")),
    },
    Part {
        target: Target::Lesson("how-gossip-spreads"),
        title: "How do they agree?",
        summary: "Invent the gossip that keeps the ring in sync, and see why a new pod logs “failed to fast-join”.",
        minutes: 12,
        picture: PreEscaped(include_str!("pictures/gossip.svg")),
    },
    Part {
        target: Target::Lesson("what-can-i-lose"),
        title: "The life of a log line",
        summary: "Follow a line through a crash and an upgrade, and see what it takes to lose it.",
        minutes: 8,
        picture: PreEscaped(include_str!("pictures/line.svg")),
    },
    Part {
        target: Target::Drill,
        title: "Your turn: a drill",
        summary: "An alert wakes you at night. Do you wait, or act?",
        minutes: 3,
        picture: PreEscaped(include_str!("pictures/drill.svg")),
    },
    Part {
        target: Target::OwnCluster,
        title: "Tour your cluster",
        summary: "Drop your Helm values, and watch what your own Loki survives. An example works too.",
        minutes: 3,
        picture: PreEscaped(include_str!("pictures/table.svg")),
    },
];

impl Part {
    /// From a page in any of the site's folders.
    pub(crate) fn address(&self) -> String {
        match self.target {
            Target::Tour => "../tour/index.html".to_owned(),
            Target::Lesson(name) => format!("../learn/{name}.html"),
            Target::Drill => format!("../#/drill?{}", DrillSet::first(Difficulty::ALL[0]).to_query_string()),
            Target::OwnCluster => "../whatif/survives-three.html".to_owned(),
        }
    }

    /// The card at the end of the part before.
    pub(crate) fn render_card(&self, lead: &str) -> Markup {
        html! {
            div {
                (self.picture)
                div {
                    p { (lead) }
                    h2 { (self.title) }
                    p { (self.summary) }
                    a class="button primary" rel="next" href=(self.address()) {
                        @if self.lesson().is_some() { "Read on" } @else { "Start the drill" }
                    }
                }
            }
        }
    }

    pub(super) fn lesson(&self) -> Option<&'static str> {
        match self.target {
            Target::Lesson(name) => Some(name),
            Target::Tour | Target::Drill | Target::OwnCluster => None,
        }
    }

    pub(super) const fn is_drill(&self) -> bool {
        matches!(self.target, Target::Drill)
    }

    /// The name under which `player-page.js` remembers that a tour was finished.
    pub(super) const fn tour(&self) -> Option<&'static str> {
        match self.target {
            Target::Tour => Some("tour"),
            Target::OwnCluster => Some("your-cluster"),
            Target::Lesson(_) | Target::Drill => None,
        }
    }
}

/// A lesson's index in the path.
pub(super) fn position_of(lesson: &str) -> Option<usize> {
    PATH.iter().position(|part| part.lesson() == Some(lesson))
}

pub(super) fn describe_place(index: usize) -> String {
    format!("{} of {} · {} minutes", index + 1, PATH.len(), PATH[index].minutes)
}

/// The end of the lesson at `index`.
pub(super) fn render_onward(index: usize) -> Markup {
    let (previous, next) = (&PATH[index - 1], &PATH[index + 1]);
    html! {
        nav class="next-part" aria-label="The path through Learn" {
            (next.render_card(&format!("Next · {}", describe_place(index + 1))))
            p {
                a rel="prev" href=(previous.address()) { "← " (previous.title) }
                a href="../#/simulate?scenario=six-ingesters" { "Take a ring apart in Simulate" }
                a href="index.html" { "All six parts" }
            }
        }
    }
}
