//! Which streams each replica returns for the same query.

use maud::{Markup, html};
use ringside_engine::loki::Labels;
use ringside_engine::sim::lines::{LineAccount, LineState};
use ringside_engine::sim::{IngesterOutcome, TracedRequest};
use ringside_simulator::pods::details::PodDetails;

use super::cards::row;
use super::frame::{Frame, colour_name};

const STREAM_COUNT: usize = 12;
/// Queriers don't ask ingesters for lines of this age.
const OLD_HOURS: i64 = 6;

struct Stream<'a> {
    holders: Vec<&'a PodDetails<'a>>,
    /// Whether every querier finds its old lines.
    is_stored: bool,
}

fn responders<'a>(frame: &'a Frame<'_>, request: Option<TracedRequest>) -> Vec<&'a PodDetails<'a>> {
    let calls =
        request.into_iter().filter(|request| request.error.is_none()).flat_map(|request| request.ingesters);
    let answered = calls.filter(|(_, outcome)| matches!(outcome, IngesterOutcome::Succeeded(_)));
    answered.filter_map(|(id, _)| frame.pod(&id)).collect()
}

pub(super) fn render(frame: &Frame<'_>) -> Markup {
    let pods = frame.ingesters();
    let account = LineAccount::new(frame.simulation);
    let mut streams = Vec::new();
    // A Service spreads the clients over the pods.
    for (index, via) in (0..STREAM_COUNT).zip(pods.iter().cycle()) {
        let labels = Labels::from_pairs([("app", format!("app-{index}").as_str())]);
        let old_line = account.line(account.key_of(&labels), account.seconds().end - OLD_HOURS * 3_600);
        streams.push(Stream {
            holders: responders(frame, TracedRequest::push(frame.simulation, via.pod.index, &labels)),
            is_stored: old_line.is_some_and(|fate| fate.state == LineState::Safe),
        });
    }
    row(&pods, |pod| {
        let asked = responders(frame, TracedRequest::query(frame.simulation, pod.pod.index));
        html! {
            (result("Recent", &streams, |stream| asked.iter().any(|pod| stream.is_on(pod))))
            (result(&format!("{OLD_HOURS}\u{a0}h old"), &streams, |stream| stream.is_stored || stream.is_on(pod)))
        }
    })
}

impl Stream<'_> {
    fn is_on(&self, pod: &PodDetails<'_>) -> bool {
        self.holders.iter().any(|holder| holder.card.pod == pod.card.pod)
    }
}

fn result(age: &str, streams: &[Stream<'_>], is_found: impl Fn(&Stream<'_>) -> bool) -> Markup {
    let count = streams.iter().filter(|stream| is_found(stream)).count();
    html! {
        p .story-result { (age) " " span .bad[count < streams.len()] { (count) " of " (streams.len()) } }
        .story-bars {
            @for stream in streams {
                i .filled[is_found(stream)] data-colour=[stream.holders.first().map(|pod| colour_name(pod.card.colour))] {}
            }
        }
    }
}
