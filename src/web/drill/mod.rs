//! The drills page: an alert, the evidence, one decision, and its outcome.

mod decision;
mod evidence;
mod outcome;
mod session;

use decision::DecisionPanel;
use evidence::EvidencePanel;
use leptos::ev;
use leptos::prelude::*;
use outcome::{IncidentPanel, OutcomePanel};
use session::{DrillSession, DrillStage};

use super::browser;
use super::page::{PageContext, listen_on_window};
use crate::drill::{Difficulty, DrillSet};

/// The page at `#/drill`.
#[component]
pub(super) fn DrillPage() -> impl IntoView {
    let session = DrillSession::new(expect_context::<PageContext>());
    provide_context(session);
    session.open_from_url();
    listen_on_window(ev::hashchange, move |_| session.open_from_url());
    view! {
        <div class="drill">
            <DrillHeader />
            {move || session.link_error.get().map(|message| view! {
                <section class="drill-told">
                    <h1>"This link leads to no drill"</h1><p role="alert" id="drill-problem">{message}</p>
                </section>
            })}
            <Show when=move || session.snapshot.with(Option::is_some)>
                <section class="drill-told">
                    <AlertBanner />
                    <OutcomePanel />
                </section>
                <IncidentPanel />
                <EvidencePanel />
                <DecisionPanel />
            </Show>
        </div>
    }
}

/// The level links, and the user's progress through the drills.
#[component]
fn DrillHeader() -> impl IntoView {
    let session = expect_context::<DrillSession>();
    let level_link = move |level: Difficulty| {
        let href = format!("#/drill?{}", DrillSet::first(level).to_query_string());
        let aria_current =
            move || session.drill_set.with(|drill_set| drill_set.level == level).then_some("page");
        view! { <a href=href aria-current=aria_current>"Level "{level.number()}</a> }
    };
    let seeds = Memo::new(move |_| session.drill_set.with(|drill_set| drill_set.seeds.clone()));
    let progress_dot = move |(index, seed): (usize, u64)| {
        let is_current = move || session.drill_index.get() == index;
        let was_handled_well = Memo::new(move |_| {
            let level = session.drill_set.with(|drill_set| drill_set.level);
            session.progress.with(|progress| progress.was_handled_well(level, seed))
        });
        let aria_label = move || {
            let suffix = match was_handled_well.get() {
                Some(true) => ", right",
                Some(false) => ", wrong",
                None => "",
            };
            format!("Drill {}{suffix}", index + 1)
        };
        view! {
            <li><button type="button" aria-label=aria_label aria-current=move || is_current().then_some("step")
                class:well=move || was_handled_well.get() == Some(true) class:wrong=move || was_handled_well.get() == Some(false)
                on:click=move |_| session.open_at(index)>{index + 1}</button></li>
        }
    };
    view! {
        <header class="drill-top">
            <p class="drill-question">"Could you handle this at night?"</p>
            <nav aria-label="Levels">{Difficulty::ALL.map(level_link)}</nav>
            <ol aria-label="Drills">
                {move || seeds.get().into_iter().enumerate().map(progress_dot).collect_view()}
            </ol>
        </header>
    }
}

/// The alert that paged the user.
#[component]
fn AlertBanner() -> impl IntoView {
    let session = expect_context::<DrillSession>();
    let text_memo = move |selector: fn(&session::DrillSnapshot) -> String| {
        Memo::new(move |_| {
            session.snapshot.with(|snapshot| snapshot.as_deref().map(selector)).unwrap_or_default()
        })
    };
    let (time, name, text) = (
        text_memo(|snapshot| snapshot.time.clone()),
        text_memo(|snapshot| snapshot.alert.name.to_owned()),
        text_memo(|snapshot| snapshot.alert.text.clone()),
    );
    let is_finished = move || session.stage.with(|stage| matches!(stage, DrillStage::Finished { .. }));
    view! {
        <p class="drill-alert"><time>{move || time.get()}</time>" "<code>{move || name.get()}</code>
            <Show when=is_finished>" "{move || text.get()}</Show></p>
        <Show when=move || !is_finished()>
            <h1 id="drill-title" tabindex="-1">{move || text.get()}</h1>
        </Show>
    }
}

/// The shareable URL of a set of drills.
fn share_url(drill_set: &DrillSet) -> String {
    format!("{}#/drill?{}", browser::base_url(), drill_set.to_query_string())
}
