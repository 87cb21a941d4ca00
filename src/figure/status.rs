//! What a figure says about itself, computed from the run.

use super::Figure;
use crate::loki::service::{Outlook, Service};
use crate::simulator::health::verdicts::{push_word, query_word};
use crate::simulator::narration;
use crate::simulator::view::ring_view::Services;

/// A word on a chip.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Verdict {
    /// Which of the three.
    pub service: Service,
    /// Such as `queries work, no spare`.
    pub text: String,
    /// How it comes about, in a sentence.
    pub why: String,
}

/// What a reader sees in the picture while nothing happens.
pub(super) fn legend(figure: &Figure) -> String {
    let copies = figure.view().stream.as_ref().map_or_else(String::new, |stream| {
        let copies = if stream.copies.len() == 1 { "copy" } else { "copies" };
        format!(" {} has {} {copies}.", stream.labels, stream.copies.len())
    });
    format!("{}{copies}", narration::legend(figure.view().ingesters.len()))
}

/// The chips of the worst side.
pub(super) fn verdicts(figure: &Figure) -> Vec<Verdict> {
    let Some((push, query)) = figure.picture.worst() else { return Vec::new() };
    let taken = |outlook: &Outlook| outlook.ingesters.iter().filter(|(_, takes)| *takes).count();
    let (copies, all) = (taken(push), push.ingesters.len());
    let asked = query.ingesters.len();
    let mut chips = vec![
        Verdict {
            service: push.service,
            text: match (push.service, &figure.view().stream) {
                // Which stream it is about matters as soon as something is wrong with it.
                (Service::Works, Some(stream)) if query.service != Service::Works => {
                    format!("{}: {copies} of {all} copies", stream.labels)
                }
                (Service::Works, _) | (_, None) => push_word(push),
                (Service::NoSpare, Some(stream)) => format!("{}: {}", stream.labels, push_word(push)),
                (Service::Fails, Some(stream)) => format!("{}: pushes fail", stream.labels),
            },
            why: match &push.error {
                Some(error) => format!("Loki answers: {error}."),
                None => format!("{copies} of the {all} ingesters that this stream belongs to take it."),
            },
        },
        Verdict {
            service: query.service,
            text: query_word(query).into(),
            why: match &query.error {
                Some(error) => format!("Loki answers: {error}."),
                None => {
                    format!("A query of recent logs asks all ingesters; {} of {asked} answer.", taken(query))
                }
            },
        },
    ];
    // A chip that names no stream speaks of all requests.
    if push.service == Service::Works
        && query.service == Service::Works
        && figure.services().any(Services::fails)
    {
        chips[0] = some_fail("pushes", "Pushes of this stream work, but those of others fail.".into());
    }
    for cut_off in figure.services().flat_map(|side| &side.cut_off) {
        for ((chip, what), fails) in chips.iter_mut().zip(["pushes", "queries"]).zip(cut_off.fails()) {
            if fails && chip.service != Service::Fails {
                *chip = some_fail(what, format!("{}.", cut_off.words(figure.simulation())));
            }
        }
    }
    chips
}

fn some_fail(what: &str, why: String) -> Verdict {
    Verdict { service: Service::Fails, text: format!("some {what} fail"), why }
}
