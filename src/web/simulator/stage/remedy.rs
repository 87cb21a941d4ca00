//! The button beside the damage that takes it back.

use leptos::prelude::*;

use crate::draw::geometry::Point;
use crate::simulator::actions::remedy::Remedy;
use crate::web::simulator::session::LabSession;

#[component]
pub(crate) fn RemedyButton() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let offered = Memo::new(move |_| {
        session.read(|state| state.panes.iter().find_map(|pane| pane.remedy.clone())).flatten()
    });
    // While only its place changes, the button stays the same and keeps the keyboard.
    let remedy =
        Memo::new(move |_| offered.with(|offered| offered.as_ref().map(|(remedy, _)| remedy.clone())));
    let place = move |part: fn(&Point) -> f64| {
        offered.with(|offered| offered.as_ref().map_or(String::new(), |(_, at)| format!("{:.0}px", part(at))))
    };
    move || {
        remedy.get().map(|remedy| {
            let words = remedy.words.clone();
            let help = move |_| session.help(Remedy::clone(&remedy));
            view! {
                <button type="button" class="lab-remedy" data-testid="remedy" on:click=help
                    style:left=move || place(|at| at.x) style:top=move || place(|at| at.y)>{words}</button>
            }
        })
    }
}
