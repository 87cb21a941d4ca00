//! The button that appears next to a fault in the diagram and applies its remedy.

use leptos::prelude::*;

use crate::draw::geometry::Point;
use crate::simulator::actions::remedy::Remedy;
use crate::web::simulator::session::SimulatorSession;

#[component]
pub(crate) fn RemedyButton() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let placed_remedy = Memo::new(move |_| {
        session.with_tracked(|state| state.panes.iter().find_map(|pane| pane.remedy.clone())).flatten()
    });
    // Track the remedy separately from its position, so that a button that only moves isn't recreated and
    // keeps the keyboard focus.
    let remedy = Memo::new(move |_| {
        placed_remedy.with(|placed_remedy| placed_remedy.as_ref().map(|(remedy, _)| remedy.clone()))
    });
    let css_px = move |coordinate: fn(&Point) -> f64| {
        placed_remedy.with(|placed_remedy| {
            placed_remedy
                .as_ref()
                .map_or(String::new(), |(_, position)| format!("{:.0}px", coordinate(position)))
        })
    };
    move || {
        // An error that offers a remedy has its own button for it.
        remedy.get().filter(|_| session.offered_remedy.with(Option::is_none)).map(|remedy| {
            let label = remedy.words.clone();
            let apply = move |_| session.apply_remedy(Remedy::clone(&remedy));
            view! {
                <button type="button" class="lab-remedy" data-testid="remedy" on:click=apply
                    style:left=move || css_px(|position| position.x) style:top=move || css_px(|position| position.y)>{label}</button>
            }
        })
    }
}
