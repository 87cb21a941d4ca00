//! How findings look, whether they come from a ring, a log or a configuration. All use the words of
//! [`Verdict`].

use leptos::prelude::*;
use ringside_config::Severity;
use ringside_doctor::logs::Incident;
use ringside_doctor::logs::catalogue::Catalogue;
use ringside_engine::base::query;
use ringside_engine::sim::experiment::catalog;
use ringside_finding::Verdict;

use super::prose::render_text;

/// The CSS classes of a verdict's badge.
pub(crate) const fn badge_class(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Act => "verdict-badge bad",
        Verdict::NoSpare | Verdict::Wait => "verdict-badge warn",
        Verdict::CantTell | Verdict::Harmless | Verdict::Healthy => "verdict-badge",
    }
}

/// The verdict on a configuration's finding. A note has none, because it only informs.
pub(crate) fn config_verdict(severity: Severity) -> Option<Verdict> {
    (severity != Severity::Note).then(|| severity.into())
}

/// A remark that doesn't affect the cluster's verdict, such as an offset of the clock, isn't itself healthy.
pub(crate) fn finding_badge(verdict: Option<Verdict>) -> impl IntoView {
    let verdict = verdict.filter(|verdict| *verdict != Verdict::Healthy);
    verdict.map(|verdict| view! { <span class=badge_class(verdict)>{verdict.title()}</span> })
}

/// A finding in a list. `origin` says where or when it was found.
#[component]
pub(crate) fn FindingItem(
    #[prop(into)] key: String,
    verdict: Option<Verdict>,
    title: String,
    #[prop(optional)] origin: String,
    children: Children,
) -> impl IntoView {
    view! {
        <li data-testid="finding" data-finding=key data-verdict=verdict.map(Verdict::key)>
            <p class="finding-meta">{finding_badge(verdict)}<span>{origin}</span></p>
            <h3>{render_text(&title)}</h3>
            {children()}
        </li>
    }
}

/// A link to a simulator scenario that shows the same problem.
pub(crate) fn scenario_link(scenario: &str) -> impl IntoView + use<> {
    let title = catalog::find(scenario).map(|scenario| scenario.title);
    let url = format!("#/simulate?{}", query::encode([("scenario", scenario)]));
    view! { <a class="show-me" data-testid="show-me" href=url title=title>"Show me in the simulator"</a> }
}

/// The error page about an incident's message. An inferred cause has none of its own, so it takes that of a
/// line from which it was inferred.
pub(crate) fn error_page_of(incident: &Incident) -> Option<&'static str> {
    let related = incident.symptoms.iter().chain(&incident.reasons).map(|lines| &lines.id);
    std::iter::once(&incident.id).chain(related).find_map(|id| Catalogue::embedded().page_of(id))
}

pub(crate) fn error_page_link(page: &str) -> impl IntoView + use<> {
    // A new tab, because leaving this page would drop what the user has pasted.
    view! {
        <a class="show-me" data-testid="error-page" href=format!("errors/{page}.html") target="_blank">
            "More about this error"
        </a>
    }
}

pub(crate) fn rule_link(rule: &str) -> impl IntoView + use<> {
    let url = format!("manual/rules.html#{}", rule.to_ascii_lowercase());
    view! { <a class="show-me" href=url target="_blank">"About this rule"</a> }
}
