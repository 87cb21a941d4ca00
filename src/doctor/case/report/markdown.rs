//! All of it as Markdown, for a ticket.

use std::fmt::Write as _;

use super::{ConfigPart, Report, Urgency};
use crate::base::markdown::{block, words};
use crate::doctor::config::{EffectiveValue, Finding, Origin};
use crate::doctor::logs::report::markdown as log_report;
use crate::doctor::rings::Situation;

/// Maximum number of effective values.
const MOST_VALUES: usize = 100;

/// A note on an incident: what, since when, what to do first, why, and on what that rests; then all that was found.
pub fn markdown(situation: &Situation, report: &Report) -> String {
    let Situation { verdict, headline, since, first, avoid, findings, rests_on } = situation;
    let mut out = format!("# {}: {}\n", verdict.title(), words(headline));
    if let Some(since) = since {
        let _ = writeln!(out, "\n**Since:** about {}", since.to_rfc3339());
    }
    if !first.what.is_empty() {
        let _ = writeln!(out, "\n**First:** {}", words(&first.what));
        if let Some(command) = &first.command {
            let _ = write!(out, "\n{}", block(command, "sh"));
        }
    }
    if let Some((word, fix)) = situation.then() {
        let _ = writeln!(out, "\n**{word}:** {}", words(fix));
    }
    if let Some(avoid) = avoid {
        let _ = writeln!(out, "\n{}", words(avoid));
    }
    let mut findings = findings.iter();
    if let Some(why) = findings.next().map(|first| situation.reason(first)).filter(|why| !why.is_empty()) {
        let _ = writeln!(out, "\n**Why:** {}", words(&why));
    }
    for finding in findings {
        let _ = write!(out, "\n- **{}** {}", words(&finding.what), words(&situation.reason(finding)));
        for (word, text) in finding.steps() {
            let _ = write!(out, " **{word}:** {}", words(text));
        }
        out.push('\n');
    }
    let _ = writeln!(out, "\n{}", words(rests_on));
    if !report.together.is_empty() {
        out.push_str("\n## Compared with each other\n");
        report.together.iter().for_each(|found| contradiction(&mut out, found));
    }
    report.configs.iter().for_each(|part| config(&mut out, part));
    if let Some(log) = &report.log {
        let _ = write!(out, "\n{}", log_report::markdown(log));
    }
    out
}

fn contradiction(out: &mut String, found: &Finding) {
    let Finding { rule, severity, what, why, advice, .. } = found;
    let word = Urgency::from(*severity).title();
    let _ = writeln!(out, "\n### {word}: {} ({rule})\n\n{}\n", words(what), words(why));
    let _ = writeln!(out, "- **Check:** {}", words(advice));
}

fn config(out: &mut String, part: &ConfigPart) {
    let _ = writeln!(
        out,
        "\n## Configuration: {}\n\n{}.",
        words(&part.name),
        super::counts(&part.examined.findings)
    );
    part.examined.findings.iter().for_each(|finding| config_finding(out, &part.name, finding));
    let told = Vec::from_iter(part.examined.effective.iter().filter(|value| value.origin != Origin::Default));
    if told.is_empty() {
        return;
    }
    out.push_str("\n| Key | Value | From |\n| --- | --- | --- |\n");
    for value in told.iter().take(MOST_VALUES) {
        let _ = writeln!(
            out,
            "| {} | {} | {} |",
            words(&value.key),
            words(&value.value.to_string()),
            words(&origin(value))
        );
    }
    if told.len() > MOST_VALUES {
        let _ = writeln!(out, "\n… and {} more", told.len() - MOST_VALUES);
    }
}

fn config_finding(out: &mut String, name: &str, finding: &Finding) {
    let Finding { rule, severity, line, what, why, advice, source, fix } = finding;
    let word = Urgency::from(*severity).title();
    let line = line.map_or_else(String::new, |line| format!(", line {line}"));
    let _ = writeln!(out, "\n### {word}: {} ({rule}{line})\n\n{}\n", words(what), words(why));
    let _ = writeln!(out, "- **Do:** {}\n- **See:** {source}", words(advice));
    if let Some(fix) = fix {
        let _ = write!(out, "\n{}", block(&fix.diff(name), "diff"));
    }
}

/// The origin of a value, in words.
pub fn origin(value: &EffectiveValue) -> String {
    let from = match &value.origin {
        Origin::Given { line } => format!("line {line}"),
        Origin::Default => "default".to_owned(),
        Origin::Derived { from, line: Some(line) } => format!("{from}, line {line}"),
        Origin::Derived { from, line: None } => from.clone(),
    };
    match value.note.as_str() {
        "" => from,
        note => format!("{from} ({note})"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::case::report::tests::{DEAD_LIST, MISTAKES, report};
    use crate::doctor::rings::{Assumed, judge_all};

    fn note(report: &Report) -> String {
        let configs = Vec::from_iter(report.configs.iter().map(|part| &part.examined));
        markdown(&judge_all(&[], &Assumed::default(), report.log.as_ref(), &configs), report)
    }

    #[test]
    fn a_note_begins_with_the_verdict_and_ends_with_every_finding() {
        let text = note(&report(&[DEAD_LIST], &[], &[MISTAKES]));
        assert!(text.starts_with("# Act now: "), "{text}");
        for part in
            ["**First:** ", "## Configuration: config", "```diff\n", "| Key | Value | From |", "## Act: "]
        {
            assert!(text.contains(part), "no {part:?} in {text}");
        }
    }

    #[test]
    fn names_of_others_do_nothing_in_a_ticket() {
        let mut both = report(&[DEAD_LIST], &[], &[MISTAKES]);
        both.configs[0].name = "<img src=x> @team".to_owned();
        let text = note(&both);
        let outside_code = text.split("```").step_by(2).collect::<String>();
        assert!(outside_code.contains("## Configuration: \\<img"), "{text}");
        assert!(!outside_code.contains(" <img") && !outside_code.contains("@team"), "{text}");
    }
}
