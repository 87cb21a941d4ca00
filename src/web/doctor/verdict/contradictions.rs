//! What only shows when pages, logs and configurations are compared.

use leptos::prelude::*;

use super::diagnosis::Judgement;
use crate::base::text::plural;
use crate::doctor::case::report::Urgency;
use crate::doctor::config::Finding;
use crate::web::doctor::logs::show_me;
use crate::web::doctor::widgets::folds::{Fold, finding, word};
use crate::web::doctor::widgets::prose::{prose, told};

#[component]
pub(crate) fn Contradictions() -> impl IntoView {
    let judgement = expect_context::<Judgement>();
    let together = judgement.part(|judged| judged.together.clone());
    // While files are being opened, the last ones stay, and open details with them.
    let found = Memo::new(move |last: Option<&Vec<Finding>>| {
        together.get().or_else(|| last.cloned()).unwrap_or_default()
    });
    let title = move || {
        let count = found.with(|found| found.len() as u64);
        format!("Logs, configuration and ring compared: {}", plural(count, "finding"))
    };
    view! {
        <Show when=move || found.with(|found| !found.is_empty())>
            <Fold id="part-together" title=Signal::derive(title)>
                <ul class="findings">{move || found.get().into_iter().map(contradiction).collect_view()}</ul>
            </Fold>
        </Show>
    }
}

fn contradiction(found: Finding) -> impl IntoView {
    let (urgency, scenario) = (Urgency::from(found.severity), found.scenario());
    let Finding { rule, what, why, advice, .. } = found;
    finding(urgency, word(urgency), rule.to_owned(), what, urgency > Urgency::Harmless, move || {
        view! { <p>{prose(&why)}</p>{told("Check", &advice)}{scenario.as_deref().map(show_me)} }
    })
}
