//! The story of a log line in any built-in scenario, and what all explainers with a space-time diagram share.

use std::time::Duration;

use maud::html;
use ringside_engine::internal::{DnsAnswer, LogTopic, MessageContent, Peer, Trace, TraceKind};

use super::memoized;
use crate::base::logfmt::LogLine;
use crate::base::text::{ellipsize, format_list, plural};
use crate::base::time::{DurationStyle, Instant};
use crate::draw::scene::Scene;
use crate::draw::space_time::{Focus, SpaceTime};
use crate::figure::explainer::SettingsError;
use crate::figure::explainer::drawing::Drawing;
use crate::figure::explainer::query::Query;
use crate::sim::Simulation;
use crate::sim::experiment::catalog;

/// Draws the first line that contains `quote`, in a run of `scenario` for `until` seconds.
pub(in crate::figure::explainer) fn draw(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let scenario = query.text("scenario").and_then(catalog::find).ok_or_else(|| query.invalid("scenario"))?;
    let until = query.number("until", 1..=600)?.ok_or_else(|| query.invalid("until"))?;
    let trace = memoized(&format!("messages {} {until}", scenario.name), || {
        let mut simulation = Simulation::from_scenario(&scenario).expect("built-in scenarios are valid");
        Trace::record(&mut simulation, |simulation| {
            simulation.run_until(Instant::START + Duration::from_secs(until))
        })
    });
    let quote = query.text("quote").unwrap_or_default();
    let has_quote = |line: &LogLine| {
        line.message.contains(quote) || line.fields.iter().any(|(_, value)| value.contains(quote))
    };
    let line = trace.find(|event| event.log_line().is_some_and(|(line, _)| has_quote(line))).next();
    let focus = Focus::on_line(&trace, line.ok_or_else(|| query.invalid("quote"))?, trace.end);
    draw_diagram(&trace, focus, query, width, |_| String::new())
}

/// Draws a space-time diagram with the list of its log lines, at the `time`, `line` and `routine` of the query.
/// `describe` gives the caption for a moment, unless a line is chosen.
pub(super) fn draw_diagram(
    trace: &Trace,
    mut focus: Focus,
    query: &Query,
    width: f64,
    describe: impl Fn(Instant) -> String,
) -> Result<Drawing, SettingsError> {
    focus.shows_routine = query.choice("routine", &[("hidden", false), ("shown", true)])?;
    let now = query
        .number("time", 0..=600)?
        .map_or(focus.end, |seconds| focus.start + Duration::from_secs(seconds));
    // The list stays the same whichever line is chosen.
    let listed = SpaceTime::new(trace, &focus).pins;
    if let Some(line) = query.number("line", 0..=u64::MAX)? {
        focus.chosen = Some(
            listed.iter().find(|pin| pin.event as u64 == line).ok_or_else(|| query.invalid("line"))?.event,
        );
    }
    let mut scene = Scene::default();
    let (size, pins) = SpaceTime::new(trace, &focus).paint(now, width, &mut scene);
    let caption = focus.chosen.map_or_else(|| describe(now), |line| explain_line(trace, line));
    let log_lines = html! {
        fieldset {
            legend { "Choose a log line to see what led to it" }
            @for pin in &listed {
                @let event = &trace.events[pin.event];
                @let line = event.log_line().expect("a pin is a log line").0;
                label data-level=(line.level.name()) {
                    input type="radio" name="line" value=(pin.event) checked[focus.chosen == Some(pin.event)] disabled[pin.at > now];
                    span { (format!("{:.1}\u{202f}s", pin.at.since(focus.start).as_secs_f64())) }
                    span { (trace.pod_names[event.pod as usize]) }
                    code { "level=" (line.level.name()) " msg=" (format!("{:?}", line.message)) (format_fields(line)) }
                }
            }
        }
    };
    Ok(Drawing { log_lines: log_lines.into_string(), pins, ..Drawing::from_scene(&scene, size, caption) })
}

fn format_fields(line: &LogLine) -> String {
    let format = |(name, value): &(&str, std::borrow::Cow<'_, str>)| match ellipsize(value, 48) {
        value if value.contains(char::is_whitespace) => format!(" {name}={value:?}"),
        value => format!(" {name}={value}"),
    };
    line.fields.iter().map(format).collect()
}

/// Says what led to a log line.
fn explain_line(trace: &Trace, line: usize) -> String {
    let event = &trace.events[line];
    let name = |pod: u32| &trace.pod_names[pod as usize];
    let pod = name(event.pod);
    let causes: Vec<_> = trace.with_causes([line]).into_iter().map(|index| &trace.events[index]).collect();
    let messages = || causes.iter().filter_map(|cause| cause.message());
    let count =
        |content: MessageContent| messages().filter(|message| message.content == content).count() as u64;
    match event.log_line().map(|(_, topic)| topic) {
        Some(LogTopic::ProbeFailed { about }) => match count(MessageContent::IndirectPing) {
            0 => format!("{pod} pinged {} and got no ack. It knew no other pod to ask.", name(about)),
            helpers => format!(
                "{pod} pinged {} and got no ack. It asked {} to try, and no ack came that way either.",
                name(about),
                plural(helpers, "other pod")
            ),
        },
        Some(LogTopic::MarkedDead { about }) => {
            let start = causes
                .iter()
                .find(|cause| cause.pod == event.pod && matches!(cause.kind, TraceKind::Countdown { .. }));
            let length =
                DurationStyle::Words.format(event.at.since(start.map_or(event.at, |start| start.at)));
            format!(
                "{pod} suspected {} for {length}, and no refutation came before the countdown ended.",
                name(about)
            )
        }
        Some(LogTopic::Refuted) => {
            let how = if messages().next_back().is_some_and(|message| message.has_waited) {
                "woke up and read"
            } else {
                "read"
            };
            format!(
                "{pod} {how} an accusation against itself. It answered that it is alive, with a higher incarnation number."
            )
        }
        _ => {
            let lookups = count(MessageContent::Lookup);
            let has_address = messages().any(|message| {
                matches!(message.content, MessageContent::LookupAnswer(DnsAnswer::Addresses(_)))
            });
            let requests = || {
                messages().filter(|message| message.from == Peer::Pod(event.pod) && message.to != Peer::Dns)
            };
            let lost = requests().filter(|message| message.read_at.is_none()).count() as u64;
            let mut reached: Vec<_> = (messages()
                .filter(|message| message.content == MessageContent::Exchange { is_reply: true }))
            .filter_map(|reply| match reply.from {
                Peer::Pod(from) if from == event.pod => Some("itself"),
                Peer::Pod(from) => Some(&**name(from)),
                _ => None,
            })
            .collect();
            reached.dedup();
            let times = if lookups == 1 { "once".to_owned() } else { format!("{lookups} times") };
            let facts = [
                (lookups > 0 && !has_address)
                    .then(|| format!("asked DNS {times} for pods to join, and got no address")),
                has_address.then(|| format!("asked DNS {times} for pods to join")),
                (lost > 0).then(|| format!("sent {} that got no answer", plural(lost, "request"))),
                (!reached.is_empty()).then(|| format!("swapped lists with {}", format_list(&reached))),
            ];
            let facts: Vec<_> = facts.into_iter().flatten().collect();
            if facts.is_empty() {
                return format!("The highlighted messages led {pod} to this line.");
            }
            format!("Before this line, {pod} {}.", facts.join(", then "))
        }
    }
}
