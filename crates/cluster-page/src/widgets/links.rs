//! Links from a finding to where it is explained.

use leptos::prelude::*;
use ringside_doctor::logs::Incident;
use ringside_doctor::logs::catalogue::Catalogue;
use ringside_engine::base::query;
use ringside_engine::sim::experiment::catalog;

/// A link to a simulator scenario that shows the same problem.
pub(crate) fn scenario_link(scenario: &str) -> impl IntoView + use<> {
    let title = catalog::find(scenario).map(|scenario| scenario.title);
    let url = format!("#/simulate?{}", query::encode([("scenario", scenario)]));
    view! { <a class="show-me" data-testid="show-me" href=url title=title>"Show me in the simulator"</a> }
}

/// The error page about an incident's message. An inferred cause has none of its own, so it takes that of a
/// line from which it was inferred.
pub(crate) fn error_page_link(incident: &Incident) -> Option<impl IntoView + use<>> {
    let related = incident.symptoms.iter().chain(&incident.reasons).map(|lines| &lines.id);
    let page =
        std::iter::once(&incident.id).chain(related).find_map(|id| Catalogue::embedded().page_of(id))?;
    // A new tab, because leaving this page would drop what the user has pasted.
    Some(view! {
        <a class="show-me" data-testid="error-page" href=format!("errors/{page}.html") target="_blank">
            "More about this error"
        </a>
    })
}

pub(crate) fn rule_link(rule: &str) -> impl IntoView + use<> {
    let url = format!("manual/rules.html#{}", rule.to_ascii_lowercase());
    view! { <a class="show-me" href=url target="_blank">"About this rule"</a> }
}
