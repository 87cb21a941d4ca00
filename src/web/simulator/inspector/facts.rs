//! The rows of the inspector: a label, a value, and how it sounds.

use leptos::prelude::*;

use crate::simulator::view::inspect::{Fact, Section, Tone};

/// The rows of a section. Elements are kept while their text changes.
#[component]
pub(crate) fn Facts(sections: Memo<Vec<Section>>, title: String) -> impl IntoView {
    let title = StoredValue::new(title);
    let rows = Memo::new(move |_| {
        sections.with(|sections| {
            let section = title.with_value(|title| sections.iter().find(|section| section.title == *title));
            section.map_or_else(Vec::new, |section| section.rows.clone())
        })
    });
    let count = Memo::new(move |_| rows.with(Vec::len));
    view! {
        <ul class="lab-facts">
            <For each=move || 0..count.get() key=|place| *place children=move |place| {
                let fact = Memo::new(move |_| rows.with(|rows| rows.get(place).cloned()));
                view! { <FactRow fact /> }
            } />
        </ul>
    }
}

#[component]
pub(crate) fn FactRow(fact: Memo<Option<Fact>>) -> impl IntoView {
    let part = move |part: fn(&Fact) -> String| {
        move || fact.with(|fact| fact.as_ref().map_or_else(String::new, part))
    };
    let help = Memo::new(move |_| fact.with(|fact| fact.as_ref().and_then(|fact| fact.help)));
    let class = part(|fact| {
        match fact.tone {
            Tone::Plain => "lab-fact",
            Tone::Good => "lab-fact is-good",
            Tone::Warn => "lab-fact is-warn",
            Tone::Bad => "lab-fact is-bad",
        }
        .to_owned()
    });
    view! {
        <li class=class title=move || help.get()>
            <span class="lab-label" aria-description=move || help.get()>{part(|fact| fact.label.to_string())}</span>
            <span class="lab-value">{part(|fact| fact.value.clone())}</span>
        </li>
    }
}
