//! Drills: an alert, what can be seen, one step, and what comes of it.

mod decision;
mod evidence;
mod outcome;
mod session;

use decision::Decision;
use evidence::Evidence;
use leptos::ev;
use leptos::prelude::*;
use outcome::Told;
use session::{DrillSession, Stage};

use super::browser;
use super::page::{Page, listen};
use crate::drill::{Invitation, Level};

/// The page at `#/drill`.
#[component]
pub(super) fn DrillPage() -> impl IntoView {
    let session = DrillSession::new(expect_context::<Page>());
    provide_context(session);
    session.follow_address();
    listen(ev::hashchange, move |_| session.follow_address());
    view! {
        <div class="drill">
            <Top />
            {move || session.problem.get().map(|problem| view! {
                <section class="drill-told"><h1>"This link leads to no drill"</h1><p role="alert" id="drill-problem">{problem}</p></section>
            })}
            <Show when=move || session.shown.with(Option::is_some)>
                <section class="drill-told">
                    <Alert />
                    <Told />
                </section>
                <Evidence />
                <Decision />
            </Show>
        </div>
    }
}

/// The levels, and how far the reader is.
#[component]
fn Top() -> impl IntoView {
    let session = expect_context::<DrillSession>();
    let level = move |level: Level| {
        let link = format!("#/drill?{}", Invitation::of(level).to_link());
        let is_it = move || session.invitation.with(|invitation| invitation.level == level).then_some("page");
        view! { <a href=link aria-current=is_it>"Level "{level.number()}</a> }
    };
    let seeds = Memo::new(move |_| session.invitation.with(|invitation| invitation.seeds.clone()));
    let dot = move |(place, seed): (usize, u64)| {
        let is_here = move || session.place.get() == place;
        let done = Memo::new(move |_| {
            let level = session.invitation.with(|invitation| invitation.level);
            session.progress.with(|progress| progress.of(level, seed))
        });
        let name = move || {
            let done = match done.get() {
                Some(true) => ", handled well",
                Some(false) => ", done",
                None => "",
            };
            format!("Drill {}{done}", place + 1)
        };
        view! {
            <li><button type="button" aria-label=name aria-current=move || is_here().then_some("step")
                class:well=move || done.get() == Some(true) class:done=move || done.get().is_some()
                on:click=move |_| session.open(place)>{place + 1}</button></li>
        }
    };
    view! {
        <header class="drill-top">
            <p class="drill-question">"Could you handle this at night?"</p>
            <nav aria-label="Levels">{Level::ALL.map(level)}</nav>
            <ol aria-label="Drills">
                {move || seeds.get().into_iter().enumerate().map(dot).collect_view()}
            </ol>
        </header>
    }
}

/// Why the reader was woken up.
#[component]
fn Alert() -> impl IntoView {
    let session = expect_context::<DrillSession>();
    let part = move |part: fn(&session::Shown) -> String| {
        Memo::new(move |_| session.shown.with(|shown| shown.as_deref().map(part)).unwrap_or_default())
    };
    let (time, name, text) = (
        part(|shown| shown.time.clone()),
        part(|shown| shown.alert.name.to_owned()),
        part(|shown| shown.alert.text.clone()),
    );
    let is_over = move || session.stage.with(|stage| matches!(stage, Stage::Over { .. }));
    view! {
        <p class="drill-alert"><time>{move || time.get()}</time>" "<code>{move || name.get()}</code>
            <Show when=is_over>" "{move || text.get()}</Show></p>
        <Show when=move || !is_over()>
            <h1 id="drill-title" tabindex="-1">{move || text.get()}</h1>
        </Show>
    }
}

/// The address of a drill for others.
fn address(invitation: &Invitation) -> String {
    format!("{}#/drill?{}", browser::base_address(), invitation.to_link())
}
