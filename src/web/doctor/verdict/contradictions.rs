//! Findings that only appear when `/ring` responses, logs and configurations are compared.

use leptos::prelude::*;

use super::diagnosis::DiagnosisMemo;
use crate::base::text::plural;
use crate::doctor::case::report::Urgency;
use crate::doctor::config::ConfigFinding;
use crate::web::doctor::logs::scenario_link;
use crate::web::doctor::widgets::folds::{CollapsibleSection, finding_view, urgency_label};
use crate::web::doctor::widgets::prose::{labelled_text, render_text};

#[component]
pub(crate) fn Contradictions() -> impl IntoView {
    let diagnosis = expect_context::<DiagnosisMemo>();
    let latest = diagnosis.select(|result| result.contradictions.clone());
    // Keep the previous findings while files are loading, so that open sections stay open.
    let findings = Memo::new(move |previous: Option<&Vec<ConfigFinding>>| {
        latest.get().or_else(|| previous.cloned()).unwrap_or_default()
    });
    let title = move || {
        let count = findings.with(|findings| findings.len() as u64);
        format!("Logs, configuration and ring compared: {}", plural(count, "finding"))
    };
    view! {
        <Show when=move || findings.with(|findings| !findings.is_empty())>
            <CollapsibleSection id="part-together" title=Signal::derive(title)>
                <ul class="findings">{move || findings.get().into_iter().map(contradiction_view).collect_view()}</ul>
            </CollapsibleSection>
        </Show>
    }
}

fn contradiction_view(finding: ConfigFinding) -> impl IntoView {
    let (urgency, scenario) = (Urgency::from(finding.severity), finding.scenario());
    let ConfigFinding { rule, what: summary, why: reason, advice, .. } = finding;
    finding_view(
        urgency,
        urgency_label(urgency),
        rule.to_owned(),
        summary,
        urgency > Urgency::Harmless,
        move || {
            view! { <p>{render_text(&reason)}</p>{labelled_text("Check", &advice)}{scenario.as_deref().map(scenario_link)} }
        },
    )
}
