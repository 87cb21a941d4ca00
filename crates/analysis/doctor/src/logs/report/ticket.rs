//! What a ticket says about logs. Any text of a report may quote them, so all of it is literal.

use ringside_engine::base::document::{BlockRole, Document, DocumentWriter as _, Inline, Style};

use super::wording::list_names;
use crate::logs::model::{Incident, LogReport};

/// The latest ones are kept.
const MAX_TIMELINE_EVENTS: usize = 40;

pub fn render_markdown(report: &LogReport) -> String {
    let mut document = Document::default();
    add_log_report(&mut document, report);
    document.to_markdown()
}

pub(crate) fn add_log_report(document: &mut Document, report: &LogReport) {
    document.add_literal(BlockRole::Heading, &format!("{}: {}", report.verdict.title(), report.headline));
    document.add_literal(BlockRole::Plain, &report.why);

    let (routine, incidents): (Vec<_>, Vec<_>) =
        report.incidents.iter().partition(|incident| incident.routine);
    for incident in incidents {
        add_incident(document, incident);
    }
    if !routine.is_empty() {
        let tallies: Vec<_> = routine.iter().map(|it| format_tally(&it.title, &it.id, it.count)).collect();
        document.add_literal(BlockRole::Subheading, "Routine");
        document.add_literal(BlockRole::Plain, &tallies.join("; "));
    }

    add_timeline(document, report);
    add_unknown_lines(document, report);
    document.add_literal(BlockRole::Plain, &describe_totals(report));
}

/// For errors that other inputs show to be over.
pub(crate) fn add_past_log(document: &mut Document, report: &LogReport) {
    document.add_literal(BlockRole::Heading, "Earlier in the logs");
    for incident in report.incidents.iter().filter(|incident| !incident.routine) {
        document.add_literal(BlockRole::Plain, &format!("{}: {}", incident.id, incident.happened));
        add_evidence(document, incident);
    }
    add_timeline(document, report);
    add_unknown_lines(document, report);
    document.add_literal(BlockRole::Plain, &describe_totals(report));
}

fn add_incident(document: &mut Document, incident: &Incident) {
    let Incident { id, title, happened, why, .. } = incident;
    document.add_literal(BlockRole::Subheading, &format!("{}: {title} ({id})", incident.verdict.title()));
    document.add_literal(BlockRole::Plain, &format!("{happened} {why}"));

    let needs_attention = incident.verdict().needs_attention();
    document.add_labelled(BlockRole::ListItem, "Wait until", incident.until.as_deref().unwrap_or_default());
    if needs_attention {
        document.add_labelled(BlockRole::ListItem, "Check", &incident.check);
        document.add_labelled(BlockRole::ListItem, "Do", &incident.advice());
    }
    for (label, related) in [("Reason given", &incident.reasons), ("Caused by this", &incident.symptoms)] {
        let tallies: Vec<_> = related.iter().map(|it| format_tally(&it.title, &it.id, it.count)).collect();
        document.add_labelled(BlockRole::ListItem, label, &tallies.join("; "));
    }
    if needs_attention && !incident.links.is_empty() {
        // These are the catalogue's addresses, which may become links.
        document.add_lead(BlockRole::ListItem, Style::Strong, "Threads:", &incident.links.join(" "));
    }
    add_evidence(document, incident);
}

fn add_evidence(document: &mut Document, incident: &Incident) {
    for evidence in &incident.evidence {
        let file = Inline::literal_code(&evidence.file);
        let line = Inline::words(&format!(":{} ", evidence.line));
        document.add_prose(BlockRole::ListItem, &[file, line, Inline::literal_code(&evidence.text)]);
    }
}

fn add_timeline(document: &mut Document, report: &LogReport) {
    if report.timeline.is_empty() {
        return;
    }
    document.add_literal(BlockRole::Subheading, "Timeline (UTC)");

    let omitted_count = report.timeline.len().saturating_sub(MAX_TIMELINE_EVENTS);
    if omitted_count > 0 {
        document.add_literal(BlockRole::ListItem, &format!("… {omitted_count} earlier"));
    }
    for event in &report.timeline[omitted_count..] {
        document.add_literal(BlockRole::ListItem, &format!("{} {}", event.at.to_rfc3339(), event.text));
    }
}

fn add_unknown_lines(document: &mut Document, report: &LogReport) {
    if report.unknown.is_empty() {
        return;
    }
    document.add_literal(BlockRole::Subheading, "Not in the catalogue");

    for line in &report.unknown {
        let tally = Inline::literal(&format!("{}× {}: ", line.count, line.level));
        document.add_prose(BlockRole::ListItem, &[tally, Inline::literal_code(&line.text)]);
    }
    if report.unknown_others > 0 {
        document.add_literal(BlockRole::ListItem, &format!("… and {} more lines", report.unknown_others));
    }
}

fn describe_totals(report: &LogReport) -> String {
    let totals = &report.totals;
    let mut text = format!(
        "{} lines, {} recognised, {} errors, {} warnings",
        totals.lines, totals.matched, totals.errors, totals.warnings
    );
    if let (Some(first), Some(last)) = (totals.first, totals.last) {
        text += &format!(", {} to {}", first.to_rfc3339(), last.to_rfc3339());
    }
    if !totals.pods.is_empty() {
        text += &format!(", from {}", list_names(&totals.pods));
    }

    let mut sentences = vec![text + "."];
    sentences.extend(totals.left_out.notes());
    sentences.join(" ")
}

fn format_tally(title: &str, id: &str, count: u64) -> String {
    format!("{title} ({id} {count}×)")
}
