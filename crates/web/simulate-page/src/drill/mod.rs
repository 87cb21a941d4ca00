//! The drills page: an alert, the evidence, one decision, and its outcome.

mod decision;
mod evidence;
mod lanes;
mod outcome;
mod session;

use decision::DecisionPanel;
use evidence::render_evidence;
use leptos::ev;
use leptos::prelude::*;
use outcome::render_outcome;
use ringside_browser::browser;
use ringside_components::page::{PageContext, listen_on_window};
use ringside_drill::{Difficulty, Drill, DrillSet};
use session::{DrillSession, DrillStage};

/// The page at `#/drill`.
#[component]
pub fn DrillPage() -> impl IntoView {
    let session = DrillSession::new(expect_context::<PageContext>());
    provide_context(session);
    session.open_from_url();
    listen_on_window(ev::hashchange, move |_| session.open_from_url());
    listen_on_window(ev::pagehide, move |_| session.keep_answer());
    on_cleanup(move || session.keep_answer());
    let answer = Memo::new(move |_| match session.stage.get() {
        DrillStage::Finished { assessment, action, review } => Some((assessment, action, review)),
        _ => None,
    });
    let story = move || {
        let answer = answer.get();
        session.with_drill(|drill| match &answer {
            Some((assessment, action, review)) => render_outcome(session, drill, *assessment, action, review),
            None => Some(render_alert(drill)),
        })
    };
    view! {
        <div class="drill">
            <DrillHeader />
            {move || session.link_error.get().map(|message| view! {
                <section class="drill-told">
                    <h1>"This link leads to no drill"</h1><p role="alert" id="drill-problem">{message}</p>
                </section>
            })}
            {move || session.offer.get().map(|offer| view! {
                {story}
                {session.with_drill(|drill| render_evidence(session, drill))}
                <DecisionPanel offer />
            })}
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
fn render_alert(drill: &Drill) -> AnyView {
    let alert = drill.alert();
    view! {
        <section class="drill-told">
            <p class="drill-alert"><time>{drill.wall_time().format_time_of_day()}</time>" "<code>{alert.name}</code></p>
            <h1 id="drill-title" tabindex="-1">{alert.text}</h1>
            {lanes::render_graph(drill)}
        </section>
    }
    .into_any()
}

/// The shareable URL of a set of drills.
fn share_url(drill_set: &DrillSet) -> String {
    format!("{}#/drill?{}", browser::base_url(), drill_set.to_query_string())
}
