//! Sorts the doubts that the configuration's rules only have about the new files into concerns and warnings.

use ringside_config::{ConfigFinding, Severity, SitePage};
use ringside_engine::base::text::join_sentences;

use super::{heartbeat_timeout_too_short, tolerance_reduced};
use crate::PlanVerdict;
use crate::comparison::ClusterComparison;
use crate::concern::{Concern, regression};
use crate::warning::Warning;

enum Treatment {
    Concern(PlanVerdict),
    /// The setting may be intentional.
    Warning,
    /// The plan has its own, more exact way to say this.
    Covered,
}

fn choose_treatment(rule: &str, comparison: &ClusterComparison) -> Treatment {
    match rule {
        "COMPACTOR-NONE" | "QUERY-WINDOW" | "RULER-NONE" => Treatment::Concern(PlanVerdict::Worse),
        // Loki doesn't start with it, unless it is newer than Ringside's lists.
        "KEY-UNKNOWN" => Treatment::Concern(PlanVerdict::Unknown),
        "RESTART-LOSS" | "VALUES-UNREAD" | "VERSION-NEWER" | "ZONES-ROLLOUT" => Treatment::Covered,
        "RF-SLACK" if tolerance_reduced(comparison).is_some() => Treatment::Covered,
        "HEARTBEAT-TIMEOUT" if heartbeat_timeout_too_short(comparison).is_some() => Treatment::Covered,
        _ => Treatment::Warning,
    }
}

/// Empty for a single file, in which nothing is new.
fn list_new_doubts(comparison: &ClusterComparison) -> impl Iterator<Item = &ConfigFinding> {
    // One unknown key must not hide the next.
    let is_same = |old: &ConfigFinding, new: &ConfigFinding| {
        old.rule == new.rule && (old.rule != "KEY-UNKNOWN" || old.what == new.what)
    };
    comparison.new.findings().filter(move |new| {
        new.severity == Severity::Look
            && !comparison.current().findings().any(|old| old.severity >= Severity::Look && is_same(old, new))
    })
}

pub(super) fn to_concern(finding: &ConfigFinding) -> Concern {
    let concern = regression(finding.rule, &*finding.what, join_sentences([&*finding.why, &*finding.advice]));
    Concern { is_summary_a_sentence: true, ..concern }.explained_on(SitePage::of_rule(finding.rule))
}

pub(super) fn find_concerns(comparison: &ClusterComparison) -> impl Iterator<Item = Concern> {
    list_new_doubts(comparison).filter_map(|finding| match choose_treatment(finding.rule, comparison) {
        Treatment::Concern(verdict) => Some(Concern { verdict, ..to_concern(finding) }),
        Treatment::Warning | Treatment::Covered => None,
    })
}

pub(crate) fn find_warnings(comparison: &ClusterComparison) -> impl Iterator<Item = Warning> {
    let doubts = list_new_doubts(comparison);
    doubts.filter(|finding| matches!(choose_treatment(finding.rule, comparison), Treatment::Warning)).map(
        |finding| {
            let summary = format!("the configuration check newly reports {}", finding.rule);
            let explanation = join_sentences([&*finding.what, &*finding.why, &*finding.advice]);
            Warning::new(finding.rule, summary, explanation).explained_on(SitePage::of_rule(finding.rule))
        },
    )
}
