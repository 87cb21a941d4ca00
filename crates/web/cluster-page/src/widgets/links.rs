//! Links from a finding to where it is explained.

use leptos::prelude::*;
use ringside_config::SitePage;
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
pub(crate) fn error_page_link(incident: &Incident) -> Option<AnyView> {
    if incident.is_about_limits() {
        return Some(limits_link());
    }
    let related = incident.symptoms.iter().chain(&incident.reasons).map(|lines| &lines.id);
    let page =
        std::iter::once(&incident.id).chain(related).find_map(|id| Catalogue::embedded().page_of(id))?;
    Some(page_link(format!("errors/{page}.html"), "More about this error"))
}

pub(crate) fn limits_link() -> AnyView {
    page_link("learn/why-do-i-get-429.html".to_owned(), "How Loki’s limits work")
}

/// It opens a new tab, because leaving this page would drop what the user has pasted.
fn page_link(address: String, text: &'static str) -> AnyView {
    view! { <a class="show-me" data-testid="error-page" href=address target="_blank">{text}</a> }.into_any()
}

pub(crate) fn rule_link(rule: &str) -> impl IntoView + use<> {
    let url = format!("manual/rules.html#{}", rule.to_ascii_lowercase());
    let page = SitePage::of_rule(rule).map(|page| page_link(page.address().to_owned(), page.title()));
    view! { <a class="show-me" href=url target="_blank">"About this rule"</a> {page} }
}
