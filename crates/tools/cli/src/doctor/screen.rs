//! The top of a diagnosis, and the shorter forms of it that fit one screen.

use ringside_doctor::case::live::healthy_lead;
use ringside_doctor::rings::ClusterDiagnosis;
use ringside_doctor::runbook::Steps;
use ringside_engine::base::document::{Document, Style};

use super::blocks::{add_advice, verdict_style};
use super::steps::add_first_step;

const MAX_OTHER_FINDINGS: usize = 3;

/// How far a short form goes. Each also has all that those before it have.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Detail {
    FirstStep,
    LaterSteps,
    OtherFindings,
    Reason,
}

impl Detail {
    /// The longest comes first.
    pub(super) const ALL: [Self; 4] = [Self::Reason, Self::OtherFindings, Self::LaterSteps, Self::FirstStep];
}

pub(super) fn format_headline(diagnosis: &ClusterDiagnosis) -> Document {
    let mut document = Document::default();
    let title = if diagnosis.is_about_survival() { "From your files" } else { diagnosis.verdict.title() };
    document.styled([], [verdict_style(diagnosis.verdict).span(title.to_uppercase())]);
    if let Some(lead) = healthy_lead(diagnosis).filter(|lead| *lead != diagnosis.headline_parts().0) {
        document.heading(lead);
    }
    document.heading(&diagnosis.headline);
    if let Some(since) = diagnosis.since {
        document.paragraph(format!("Since about {}.", since.to_rfc3339()));
    }
    document
}

pub(super) fn format_briefly(diagnosis: &ClusterDiagnosis, steps: &Steps, detail: Detail) -> Document {
    let mut document = format_headline(diagnosis);
    if steps.runbook.is_some() {
        document.blank_line();
        add_first_step(&mut document, steps, detail >= Detail::LaterSteps);
    } else {
        add_own_steps(&mut document, diagnosis);
    }

    if let Some(top) =
        diagnosis.findings.first().filter(|top| detail >= Detail::Reason && !top.why.is_empty())
    {
        document.blank_line();
        document.item("Why: ", if steps.runbook.is_some() { &steps.reason } else { &top.why });
        document.paragraph(&diagnosis.rests_on);
    }
    let others: Vec<_> =
        diagnosis.findings.iter().skip(1).filter(|it| it.verdict.needs_attention()).collect();
    if detail >= Detail::OtherFindings && !others.is_empty() {
        document.blank_line();
        for finding in others.iter().take(MAX_OTHER_FINDINGS) {
            let label = format!("[{}] ", finding.verdict.title().to_lowercase());
            document
                .styled([verdict_style(finding.verdict).span(label)], [Style::Plain.span(finding.brief())]);
        }
    }
    document.blank_line();
    document
}

pub(super) fn add_own_steps(document: &mut Document, diagnosis: &ClusterDiagnosis) {
    const FIRST: &str = "First: ";

    if !diagnosis.first.what.is_empty() {
        document.blank_line();
        add_advice(document, FIRST, &diagnosis.first.what);
        if let Some(command) = &diagnosis.first.command {
            document.command(FIRST.len(), command);
        }
    }
    if let Some((label, fix)) = diagnosis.follow_up() {
        add_advice(document, &format!("{label}: "), fix);
    }
    if let Some(avoid) = &diagnosis.avoid {
        document.paragraph(avoid);
    }
}
