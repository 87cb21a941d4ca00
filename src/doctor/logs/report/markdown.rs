//! The result as Markdown for a ticket. Text from logs is escaped: no links, tags or mentions.

use std::fmt::Write as _;

use crate::base::markdown::{code, words};
use crate::base::text::capital;
use crate::doctor::logs::model::{Incident, Reading, Related, Verdict};

/// Routine incidents are only named, and of the timeline only the latest events are shown.
const MOST_MOMENTS: usize = 40;

pub fn markdown(reading: &Reading) -> String {
    let mut out = String::new();
    let _ = writeln!(
        out,
        "## {}: {}\n\n{}",
        capital(reading.verdict.name()),
        words(&reading.headline),
        words(&reading.why)
    );
    let (routine, incidents): (Vec<_>, Vec<_>) =
        reading.incidents.iter().partition(|incident| incident.routine);
    for incident in incidents {
        one(&mut out, incident);
    }
    if !routine.is_empty() {
        let names = routine
            .iter()
            .map(|incident| format!("{} ({} {}×)", words(&incident.title), incident.id, incident.count));
        let _ = writeln!(out, "\n### Routine\n\n{}", names.collect::<Vec<_>>().join("; "));
    }
    if !reading.timeline.is_empty() {
        let _ = writeln!(out, "\n### Timeline (UTC)\n");
        let earlier = reading.timeline.len().saturating_sub(MOST_MOMENTS);
        if earlier > 0 {
            let _ = writeln!(out, "- … {earlier} earlier");
        }
        for moment in &reading.timeline[earlier..] {
            let _ = writeln!(out, "- {} {}", moment.at.to_text(), words(&moment.text));
        }
    }
    if !reading.unknown.is_empty() {
        let _ = writeln!(out, "\n### Not in the catalogue\n");
        for line in &reading.unknown {
            let _ = writeln!(out, "- {}× {}: {}", line.count, line.level, code(&line.text));
        }
        if reading.unknown_others > 0 {
            let _ = writeln!(out, "- … and {} more lines", reading.unknown_others);
        }
    }
    let totals = &reading.totals;
    let _ = write!(
        out,
        "\n{} lines, {} recognised, {} errors, {} warnings",
        totals.lines, totals.matched, totals.errors, totals.warnings
    );
    if let (Some(first), Some(last)) = (totals.first, totals.last) {
        let _ = write!(out, ", {} to {}", first.to_text(), last.to_text());
    }
    if !totals.pods.is_empty() {
        let _ = write!(out, ", from {}", words(&super::wording::list(&totals.pods)));
    }
    out.push('.');
    totals.left_out.notes().iter().for_each(|note| _ = write!(out, " {note}"));
    out.push('\n');
    out
}

fn one(out: &mut String, incident: &Incident) {
    let _ = writeln!(
        out,
        "\n### {}: {} ({})\n",
        capital(incident.verdict.name()),
        words(&incident.title),
        incident.id
    );
    let _ = writeln!(out, "{} {}\n", words(&incident.happened), words(&incident.why));
    if let Some(until) = &incident.until {
        let _ = writeln!(out, "- **Wait until:** {}", words(until));
    }
    for (name, text) in [("Check", &incident.check), ("Do", &incident.advice())] {
        if incident.verdict > Verdict::Harmless && !text.is_empty() {
            let _ = writeln!(out, "- **{name}:** {}", words(text));
        }
    }
    for (name, related) in [("Reason given", &incident.reasons), ("Caused by this", &incident.symptoms)] {
        if !related.is_empty() {
            let _ =
                writeln!(out, "- **{name}:** {}", related.iter().map(said).collect::<Vec<_>>().join("; "));
        }
    }
    if !incident.links.is_empty() && incident.verdict > Verdict::Harmless {
        let _ = writeln!(out, "- **Threads:** {}", incident.links.join(" "));
    }
    for evidence in &incident.evidence {
        let _ = writeln!(out, "- {}:{} {}", code(&evidence.file), evidence.line, code(&evidence.text));
    }
}

fn said(related: &Related) -> String {
    format!("{} ({} {}×)", words(&related.title), related.id, related.count)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_log_says_does_nothing_in_a_ticket() {
        assert_eq!(code("a `b` ``c`` <script>"), "``` a `b` ``c`` <script> ```");
        assert_eq!(code("x\ny"), "` x y `");
        assert_eq!(words("<img> [a](b) @team"), "\\<img\\> \\[a\\](b) @\u{200b}team");
        assert!(!words("see http://evil").contains("http://"));
    }
}
