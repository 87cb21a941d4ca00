//! A plan as a CI job sees it: with the key of each finding, and whether the gate lets it pass.

use ringside_change::outcome::EventOutcome;
use ringside_config::SitePage;
use ringside_engine::base::document::{BlockRole, Document, DocumentWriter as _, Inline, Style};
use serde::Serialize;
use serde_json::{Value, json};

use super::brief::Brevity;
use super::output::Plan;
use super::text::verdict_style;
use crate::PlanVerdict;
use crate::concern::Concern;
use crate::gate::{Gate, Scope, worst_verdict};
use crate::step::Step;
use crate::warning::Warning;

/// A plan, and what a gate makes of its findings.
#[derive(Debug, Clone, PartialEq)]
pub struct PlanReview {
    pub plan: Plan,
    /// The steps of `plan.order`, with their commands.
    pub(super) steps: Vec<Step>,
    findings: Vec<GatedFinding>,
    pub(crate) outcome: Option<EventOutcome>,
    pub(crate) warnings: Vec<Warning>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
struct GatedFinding {
    key: &'static str,
    scope: Scope,
    verdict: PlanVerdict,
    summary: String,
    passes: bool,
    #[serde(skip)]
    page: Option<SitePage>,
}

impl GatedFinding {
    fn label(&self) -> String {
        let kind = match (self.scope, self.verdict) {
            (Scope::Restart, _) => "every restart",
            (Scope::Change, PlanVerdict::Unknown) => "can’t tell",
            (Scope::Change, _) => "worse",
        };
        format!("{kind}{}", if self.passes { ", passes" } else { "" })
    }
}

impl PlanReview {
    pub(crate) fn new(plan: Plan, steps: Vec<Step>, concerns: &[Concern], gate: &Gate) -> Self {
        let to_finding = |concern: &Concern| GatedFinding {
            key: concern.key,
            scope: concern.scope(),
            verdict: concern.verdict,
            summary: concern.summary.trim_end_matches('.').to_owned(),
            passes: concern.passes(gate),
            page: concern.page,
        };
        Self {
            plan,
            steps,
            findings: concerns.iter().map(to_finding).collect(),
            outcome: None,
            warnings: Vec::new(),
        }
    }

    /// The verdict without the findings that the gate lets pass. It decides the exit status.
    pub fn gated_verdict(&self) -> PlanVerdict {
        worst_verdict(self.findings.iter().filter(|finding| !finding.passes).map(|finding| finding.verdict))
    }

    /// What the rollout does to requests, if it was simulated. The findings say what it does to log lines.
    pub const fn outcome(&self) -> Option<EventOutcome> {
        self.outcome
    }

    /// The pages that explain the findings and the warnings, each once.
    pub(super) fn pages(&self) -> impl Iterator<Item = SitePage> {
        let named = || self.findings.iter().map(|it| it.page).chain(self.warnings.iter().map(|it| it.page));
        SitePage::ALL.into_iter().filter(move |page| named().any(|other| other == Some(*page)))
    }

    pub fn to_json(&self) -> Value {
        let mut json = self.plan.to_json();
        json["findings"] = json!(self.findings);
        json["warnings"] = json!(self.warnings);
        if self.plan.link.is_none() {
            json["no_link"] = "A link would be too long, or the answer depends on what links leave out: masked values, manifests, other files or the ring.".into();
        }
        json["passes"] = (self.gated_verdict() == PlanVerdict::Safe).into();
        json
    }

    pub fn to_text(&self) -> String {
        self.to_document().to_string()
    }

    /// Renders the review for a terminal.
    pub fn to_document(&self) -> Document {
        let mut document = self.plan.to_document(&self.steps);
        self.add_pages(&mut document);
        self.add_findings(&mut document);
        document
    }

    /// Shorter and shorter forms for one screen. Each has the verdict, what changed, and the findings.
    pub fn to_brief_documents(&self) -> Vec<Document> {
        let to_document = |brevity| {
            let mut document = self.plan.to_brief_document(&self.steps, brevity);
            self.add_pages(&mut document);
            if brevity >= Brevity::OnlyKeys && !self.findings.is_empty() {
                let keys: Vec<_> =
                    self.findings.iter().map(|it| format!("{} ({})", it.key, it.label())).collect();
                document.blank_line();
                document.item("Findings: ", keys.join(", "));
            } else {
                self.add_findings(&mut document);
            }
            document
        };
        Brevity::ALL.map(to_document).into()
    }

    fn add_pages(&self, document: &mut Document) {
        for page in self.pages() {
            document.blank_line();
            document.item("Read: ", page.describe());
        }
    }

    fn add_findings(&self, document: &mut Document) {
        if !self.findings.is_empty() {
            document.blank_line();
            document.heading("Findings (--accept KEY lets one pass):");
        }
        for finding in &self.findings {
            let style = if finding.passes { Style::Plain } else { verdict_style(finding.verdict) };
            let text = Style::Plain.span(format!(" ({}): {}", finding.label(), finding.summary));
            document.styled([Style::Plain.span("  ")], [style.span(finding.key), text]);
        }
    }

    /// See `Plan::to_markdown`.
    pub fn to_markdown(&self, site_url: &str) -> String {
        let mut comment = self.plan.begin_comment();
        // The cost of a restart is the same on most pull requests.
        if let Some(first) = self.findings.first()
            && self.findings.iter().all(|finding| finding.passes && finding.scope == Scope::Restart)
        {
            let mut folded = Document::default();
            self.add_explanation(&mut folded, site_url);
            comment.add_fold(&format!("Like every restart, {}.", first.summary), folded);
        } else {
            self.add_explanation(&mut comment, site_url);
        }
        self.plan.end_comment(&mut comment, site_url);
        comment.to_markdown()
    }

    fn add_explanation(&self, comment: &mut Document, site_url: &str) {
        self.plan.add_explanation(comment, site_url);
        for page in self.pages() {
            let name = match site_url {
                "" => Inline::literal(&page.describe()),
                _ => Inline::link(page.title(), &format!("{site_url}{}", page.address())),
            };
            comment.add_prose(BlockRole::Plain, &[Inline::words("Read: "), name]);
        }
        if !self.findings.is_empty() {
            comment.add_paragraph("Findings (`--accept KEY` lets one pass):");
        }
        for finding in &self.findings {
            let text = Inline::literal(&format!(" ({}): {}", finding.label(), finding.summary));
            comment.add_prose(BlockRole::ListItem, &[Inline::styled(Style::Code, finding.key), text]);
        }
    }
}
