//! The latest log lines of a story's pods that contain one of its `quote` lines.

use maud::{Markup, html};
use ringside_engine::base::logfmt::{Level, LogLine};
use ringside_engine::base::text::ellipsize;

use super::frame::Frame;

const MAX_LINES: usize = 3;
const MAX_MESSAGE_LENGTH: usize = 54;

pub(super) fn render(frame: &Frame<'_>) -> Markup {
    let quotes: Vec<_> = frame.script.query.lines("quote").flat_map(|line| line.split(" | ")).collect();
    let mut seen = Vec::new();
    let mut rows = Vec::new();
    for event in frame.events() {
        let Some((line, _)) = event.log_line() else { continue };
        let text = full_text(line);
        let Some(quote) = quotes.iter().find(|quote| text.contains(**quote)) else { continue };
        // Retries would crowd out everything else.
        if seen.contains(&(event.pod, quote)) {
            continue;
        }
        seen.push((event.pod, quote));
        let message = ellipsize(line.message.split(": ").next().unwrap_or_default(), MAX_MESSAGE_LENGTH);
        rows.push(html! {
            details {
                summary {
                    span { (frame.trace.pod_names[event.pod as usize]) } " "
                    samp .bad[line.level == Level::Error] {
                        "level=" (line.level.name()) " msg=" (format!("{message:?}"))
                        @if !message.contains(quote) { " … " b { (quote) } }
                    }
                }
                samp { (text) }
            }
        });
    }
    html! {
        .story-log {
            @if rows.is_empty() { p { "No log line about this yet." } }
            @for row in &rows[rows.len().saturating_sub(MAX_LINES)..] { (row) }
        }
    }
}

fn full_text(line: &LogLine) -> String {
    let fields = line.context.iter().chain(&line.fields).map(|(name, value)| {
        if value.contains(' ') { format!(" {name}={value:?}") } else { format!(" {name}={value}") }
    });
    format!("msg={:?}{}", line.message, fields.collect::<String>())
}
