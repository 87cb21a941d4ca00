//! What has happened and what comes next, in words; each moment is a way to it.

use leptos::prelude::*;

use crate::base::text::cut;
use crate::draw::snapshot::Why;
use crate::simulator::narration::event_list::{Kind, Moment, moments};
use crate::web::simulator::session::LabSession;
use crate::web::text::unbroken;

/// Longer texts are cut, in letters.
const LONGEST: usize = 110;

/// The story of the selected node, or of all.
#[component]
pub(crate) fn Story() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let moments = Memo::new(move |_| {
        let on = session.selection.get();
        session.edits.track();
        session.read(|state| moments(state.lab.current(), on.node())).unwrap_or_default()
    });
    view! {
        <ol class="lab-story" data-testid="story">
            <For each=move || moments.get() key=Clone::clone children=move |Moment { at, words, why, kind }| view! {
                <li class:soft=kind == Kind::Coming class:turn=kind == Kind::Turn>
                    <button type="button" class="quiet" title="Go there" on:click=move |_| session.go_to(at)>{at.on_watch(0)}</button>
                    <span>
                        {(kind == Kind::Coming).then_some("next: ")}{unbroken(&cut(&words, LONGEST))}
                        {why.map(|why| match why {
                            Why::Reason(text) => view! { <small>{unbroken(&cut(&text, LONGEST))}</small> }.into_any(),
                            Why::Loki(text) => view! { <code>{cut(&text, LONGEST)}</code> }.into_any(),
                        })}
                    </span>
                </li>
            } />
        </ol>
    }
}
