//! The story of a log line in any built-in scenario, and what all explainers with a space-time diagram share.

use std::time::Duration;

use maud::html;
use ringside_draw::scene::Scene;
use ringside_draw::space_time::{Focus, SpaceTime, explain_line};
use ringside_engine::base::logfmt::LogLine;
use ringside_engine::base::text::ellipsize;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::trace::Trace;

use crate::explainer::SettingsError;
use crate::explainer::drawing::Drawing;
use crate::explainer::memo::memoized;
use crate::explainer::query::Query;

/// Draws the first line that contains `quote`, in a run of `scenario` for `until` seconds.
pub(in crate::explainer) fn draw(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let scenario = query.text("scenario").and_then(catalog::find).ok_or_else(|| query.invalid("scenario"))?;
    let until = query.number("until", 1..=600)?.ok_or_else(|| query.invalid("until"))?;
    let trace = memoized(&format!("messages {} {until}", scenario.name), || {
        let mut simulation = scenario.start().expect("built-in scenarios are valid");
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
    let mut diagram = SpaceTime::new(trace, &focus);
    // The list stays the same whichever line is chosen.
    let listed = diagram.pins.clone();
    if let Some(line) = query.number("line", 0..=u64::MAX)? {
        focus.chosen = Some(
            listed.iter().find(|pin| pin.event as u64 == line).ok_or_else(|| query.invalid("line"))?.event,
        );
        diagram = SpaceTime::new(trace, &focus);
    }
    let mut scene = Scene::default();
    let (size, pins) = diagram.paint(now, width, &mut scene);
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
