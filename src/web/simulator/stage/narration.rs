//! What goes on, below the picture; while a line is drawn through that, what the line would do; at the end, what was shown.

use leptos::prelude::*;

use crate::base::time::Instant;
use crate::simulator::narration::ending::{Ending, ending};
use crate::simulator::narration::{damage, invitation, narrate};
use crate::simulator::view::cluster_picture::ClusterPicture;
use crate::web::simulator::session::pane::cluster;
use crate::web::simulator::session::{LabSession, LabState};
use crate::web::text::unbroken;

#[component]
pub(crate) fn Narration() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let words = Memo::new(move |_| {
        let stands = !session.playing.get();
        session.hint.get().or_else(|| session.read(|state| told(state, stands)).flatten())
    });
    let is_over = Memo::new(move |_| session.read(|state| state.lab.current().is_over()) == Some(true));
    let end = Memo::new(move |_| {
        session.edits.track();
        is_over.get().then(|| session.with(|state| ending(state.lab.current()))).flatten().flatten()
    });
    // Once it was read, the sentence about the present comes back.
    let read = RwSignal::new(None::<Ending>);
    let shown =
        Memo::new(move |_| end.get().filter(|end| session.hint.get().is_none() && read.get() != Some(*end)));
    let damage = Memo::new(move |_| {
        session.read(|state| Some(damage(state.lab.current(), picture(state)?))).flatten().unwrap_or_default()
    });
    view! {
        <div class="lab-told">
            {move || match shown.get() {
                Some(end) => view! {
                    <p data-testid="ending">
                        {unbroken(end.shown)}" "
                        {end.lesson.map(|lesson| view! { <a href=format!("learn/{lesson}.html")>"The lesson about it"</a> })}
                        <button type="button" class="quiet icon" aria-label="Close" on:click=move |_| read.set(Some(end))>"\u{d7}"</button>
                    </p>
                    // What was shown is over; what is broken still is.
                    <p class="soft" data-testid="damage">{move || unbroken(&damage.get())}</p>
                }.into_any(),
                // What happened leads; what follows from it comes after.
                None => view! {
                    <p data-testid="caption">{move || words.get().map(|words| match words.split_once(". ") {
                        Some((first, rest)) => view! { <strong>{unbroken(&format!("{first}."))}</strong>" "{unbroken(rest)} }.into_any(),
                        None => unbroken(&words).into_any(),
                    })}</p>
                }.into_any(),
            }}
        </div>
    }
}

/// The picture of the cluster that is shown.
fn picture(state: &LabState) -> Option<&ClusterPicture> {
    Some(cluster(&state.panes, false)?.picture())
}

/// The narration of the cluster that is shown; `None` until there is a picture of it.
fn told(state: &mut LabState, stands: bool) -> Option<String> {
    let picture = picture(state)?;
    let ingesters = picture.view().ingesters.len();
    if ingesters == 0 {
        return None;
    }
    let words = narrate(state.lab.current(), picture, invitation(ingesters, state.lab.can_undo()));
    let begins = stands && state.now() == Instant::START;
    Some(if begins { format!("{words} Press Play, or Space.") } else { words })
}
