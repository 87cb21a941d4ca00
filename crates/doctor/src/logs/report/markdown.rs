//! Renders a log report as Markdown for a ticket. Text from logs is escaped, so it can't produce links, tags
//! or mentions.

use std::fmt::Write as _;

use ringside_engine::base::markdown::{escape, inline_code};

use crate::logs::model::{Incident, LogReport};

/// The maximum number of timeline events that are rendered. The latest ones are kept.
const MAX_TIMELINE_EVENTS: usize = 40;

pub fn render_markdown(report: &LogReport) -> String {
    let mut out = String::new();
    let _ = writeln!(
        out,
        "## {}: {}\n\n{}",
        report.verdict.title(),
        escape(&report.headline),
        escape(&report.why)
    );
    let (routine, incidents): (Vec<_>, Vec<_>) =
        report.incidents.iter().partition(|incident| incident.routine);
    for incident in incidents {
        write_incident(&mut out, incident);
    }
    if !routine.is_empty() {
        let summaries = routine.iter().map(|it| format_tally(&it.title, &it.id, it.count));
        let _ = writeln!(out, "\n### Routine\n\n{}", summaries.collect::<Vec<_>>().join("; "));
    }
    if !report.timeline.is_empty() {
        let _ = writeln!(out, "\n### Timeline (UTC)\n");
        let omitted_count = report.timeline.len().saturating_sub(MAX_TIMELINE_EVENTS);
        if omitted_count > 0 {
            let _ = writeln!(out, "- … {omitted_count} earlier");
        }
        for event in &report.timeline[omitted_count..] {
            let _ = writeln!(out, "- {} {}", event.at.to_rfc3339(), escape(&event.text));
        }
    }
    if !report.unknown.is_empty() {
        let _ = writeln!(out, "\n### Not in the catalogue\n");
        for line in &report.unknown {
            let _ = writeln!(out, "- {}× {}: {}", line.count, line.level, inline_code(&line.text));
        }
        if report.unknown_others > 0 {
            let _ = writeln!(out, "- … and {} more lines", report.unknown_others);
        }
    }
    let totals = &report.totals;
    let _ = write!(
        out,
        "\n{} lines, {} recognised, {} errors, {} warnings",
        totals.lines, totals.matched, totals.errors, totals.warnings
    );
    if let (Some(first), Some(last)) = (totals.first, totals.last) {
        let _ = write!(out, ", {} to {}", first.to_rfc3339(), last.to_rfc3339());
    }
    if !totals.pods.is_empty() {
        let _ = write!(out, ", from {}", escape(&super::wording::list_names(&totals.pods)));
    }
    out.push('.');
    totals.left_out.notes().iter().for_each(|note| _ = write!(out, " {note}"));
    out.push('\n');
    out
}

fn write_incident(out: &mut String, incident: &Incident) {
    let _ =
        writeln!(out, "\n### {}: {} ({})\n", incident.verdict.title(), escape(&incident.title), incident.id);
    let _ = writeln!(out, "{} {}\n", escape(&incident.happened), escape(&incident.why));
    if let Some(until) = &incident.until {
        let _ = writeln!(out, "- **Wait until:** {}", escape(until));
    }
    for (label, text) in [("Check", &incident.check), ("Do", &incident.advice())] {
        if incident.verdict().needs_attention() && !text.is_empty() {
            let _ = writeln!(out, "- **{label}:** {}", escape(text));
        }
    }
    for (label, related) in [("Reason given", &incident.reasons), ("Caused by this", &incident.symptoms)] {
        if !related.is_empty() {
            let tallies = related.iter().map(|it| format_tally(&it.title, &it.id, it.count));
            let _ = writeln!(out, "- **{label}:** {}", tallies.collect::<Vec<_>>().join("; "));
        }
    }
    if !incident.links.is_empty() && incident.verdict().needs_attention() {
        let _ = writeln!(out, "- **Threads:** {}", incident.links.join(" "));
    }
    for evidence in &incident.evidence {
        let _ = writeln!(
            out,
            "- {}:{} {}",
            inline_code(&evidence.file),
            evidence.line,
            inline_code(&evidence.text)
        );
    }
}

fn format_tally(title: &str, id: &str, count: u64) -> String {
    format!("{} ({id} {count}×)", escape(title))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn log_text_is_escaped_for_tickets() {
        assert_eq!(inline_code("a `b` ``c`` <script>"), "``` a `b` ``c`` <script> ```");
        assert_eq!(inline_code("x\ny"), "` x y `");
        assert_eq!(escape("<img> [a](b) @team"), "\\<img\\> \\[a\\](b) @\u{200b}team");
        assert!(!escape("see http://evil").contains("http://"));
    }
}
