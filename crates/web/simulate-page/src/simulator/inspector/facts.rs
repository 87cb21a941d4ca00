//! The rows of the inspector. Each has a label and a value, and is coloured by its `RowTone`.

use leptos::prelude::*;
use ringside_simulator::view::inspect::{InspectorRow, InspectorSection, RowTone};

/// The rows of the section called `title`. The DOM elements are reused when their text changes.
#[component]
pub(crate) fn FactList(sections: Memo<Vec<InspectorSection>>, title: String) -> impl IntoView {
    let rows = Memo::new(move |_| {
        let sections = sections.read();
        let section = sections.iter().find(|section| section.title == title);
        section.map_or_else(Vec::new, |section| section.rows.clone())
    });
    view! { <ul class="lab-facts"><FactRows rows /></ul> }
}

#[component]
pub(crate) fn FactRows(rows: Memo<Vec<InspectorRow>>) -> impl IntoView {
    let row_count = Memo::new(move |_| rows.with(Vec::len));
    view! { <For each=move || 0..row_count.get() key=|index| *index children=move |index| view! { <FactRow rows index /> } /> }
}

#[component]
fn FactRow(rows: Memo<Vec<InspectorRow>>, index: usize) -> impl IntoView {
    let fact = Memo::new(move |_| rows.with(|rows| rows.get(index).cloned()));
    let field_text = move |selector: fn(&InspectorRow) -> String| {
        move || fact.with(|fact| fact.as_ref().map_or_else(String::new, selector))
    };
    let help = Memo::new(move |_| fact.with(|fact| fact.as_ref().and_then(|fact| fact.help)));
    let class = field_text(|fact| {
        match fact.tone {
            RowTone::Plain => "lab-fact",
            RowTone::Good => "lab-fact is-good",
            RowTone::Warn => "lab-fact is-warn",
            RowTone::Bad => "lab-fact is-bad",
        }
        .to_owned()
    });
    view! {
        <li class=class title=move || help.get()>
            <span class="lab-label" aria-description=move || help.get()>{field_text(|fact| fact.label.to_string())}</span>
            <span class="lab-value">{field_text(|fact| fact.value.clone())}</span>
        </li>
    }
}
