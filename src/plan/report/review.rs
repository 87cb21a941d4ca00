//! A plan as a CI job sees it: with the key of each finding, and whether the gate lets it pass.

use std::fmt::Write as _;

use serde::Serialize;
use serde_json::{Value, json};

use super::output::Plan;
use crate::base::markdown;
use crate::plan::PlanVerdict;
use crate::plan::concerns::Concern;
use crate::plan::gate::{Gate, Scope, worst_verdict};

/// A plan, and what a gate makes of its findings.
#[derive(Debug, Clone, PartialEq)]
pub struct PlanReview {
    pub plan: Plan,
    findings: Vec<GatedFinding>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
struct GatedFinding {
    key: &'static str,
    scope: Scope,
    verdict: PlanVerdict,
    summary: String,
    passes: bool,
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
    pub(in crate::plan) fn new(plan: Plan, concerns: &[Concern], gate: &Gate) -> Self {
        let to_finding = |concern: &Concern| GatedFinding {
            key: concern.key,
            scope: concern.scope,
            verdict: concern.verdict,
            summary: concern.summary.trim_end_matches('.').to_owned(),
            passes: gate.lets_pass(concern.key, concern.scope),
        };
        Self { plan, findings: concerns.iter().map(to_finding).collect() }
    }

    /// The verdict without the findings that the gate lets pass. It decides the exit status.
    pub fn gated_verdict(&self) -> PlanVerdict {
        if self.findings.is_empty() {
            return self.plan.verdict;
        }
        worst_verdict(self.findings.iter().filter(|finding| !finding.passes).map(|finding| finding.verdict))
    }

    pub fn to_json(&self) -> Value {
        let mut json = self.plan.to_json();
        json["findings"] = json!(self.findings);
        if self.plan.link.is_none() {
            json["no_link"] = "A link would be too long, or the answer depends on what links leave out: masked values, manifests, other files or the ring.".into();
        }
        json["passes"] = (self.gated_verdict() == PlanVerdict::Safe).into();
        json
    }

    pub fn to_text(&self) -> String {
        let mut text = self.plan.to_text();
        if !self.findings.is_empty() {
            text.push_str("\nFindings (--accept KEY lets one pass):\n");
        }
        for finding in &self.findings {
            let _ = writeln!(text, "  {} ({}): {}", finding.key, finding.label(), finding.summary);
        }
        text
    }

    /// See `Plan::to_markdown`.
    pub fn to_markdown(&self, site_url: &str) -> String {
        let mut text = self.plan.to_markdown(site_url);
        if !self.findings.is_empty() {
            text.push_str("\nFindings (`--accept KEY` lets one pass):\n\n");
        }
        for finding in &self.findings {
            let summary = markdown::escape(&finding.summary);
            let _ = writeln!(text, "- `{}` ({}): {summary}", finding.key, finding.label());
        }
        text
    }
}
