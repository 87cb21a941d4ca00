//! The result of a drill: right or wrong, how long requests fail with each possible answer, and what had caused
//! the alert.

use std::time::Duration;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_components::text::render_prose;
use ringside_draw::geometry::Size;
use ringside_draw::timeline::LineLevel;
use ringside_drill::result::{Alternative, DrillResult};
use ringside_drill::{Action, Assessment, Difficulty, Drill, DrillReview, DrillSet};
use ringside_engine::base::text::plural;

use super::lanes::render_lane;
use super::session::DrillSession;
use super::share_url;

pub(super) fn render_outcome(
    session: DrillSession,
    drill: &Drill,
    assessment: Assessment,
    action: &Action,
    review: &DrillReview,
) -> Option<AnyView> {
    let (result, chosen) = (DrillResult::new(review, assessment, action)?, review.outcome_of(action)?);
    let link = share_url(&DrillSet { level: drill.level, seeds: vec![drill.seed] });
    let (simulator_query, chat_text) = (drill.simulator_link(chosen), result.to_chat_text(drill, &link));
    let score =
        session.progress.with_untracked(|progress| progress.score(&session.drill_set.get_untracked()));
    let (alert, incident) = (drill.alert(), render_incident(drill, &drill.moral(&result).join(" ")));
    let DrillResult { is_right, headline, detail, alternatives } = result;
    let are_all_safe =
        alternatives.iter().all(|row| review.worst_line_level(&row.outcome.deed) == LineLevel::Safe);
    let lines_note = if are_all_safe {
        "Accepted log lines stay safe with every answer."
    } else {
        "An answer has a second bar if it leaves log lines at risk."
    };
    Some(view! {
        <section class="drill-told">
            <p class="drill-alert">
                <time>{drill.wall_time().format_time_of_day()}</time>" "<code>{alert.name}</code>" "{alert.text}
            </p>
            <h1 id="drill-title" tabindex="-1" class=if is_right { "drill-right" } else { "drill-wrong" }>{headline}</h1>
            <p>{detail}</p>
            <h2>"The next 5 minutes, with each answer"</h2>
            <ul class="drill-strips">{alternatives.iter().map(|row| render_alternative(row, review)).collect_view()}</ul>
            <p class="note" id="drill-lines">{lines_note}</p>
            {score.map(|score| view! {
                <section class="drill-score" id="drill-score"><h2>{score.summary()}</h2><p>{score.explanation()}</p></section>
            })}
            <NextLinks simulator_query chat_text />
        </section>
        {incident}
    }.into_any())
}

/// A bar for the five minutes after the action, red where requests failed.
fn render_alternative(alternative: &Alternative<'_>, review: &DrillReview) -> impl IntoView + use<> {
    let failing: Vec<_> = alternative.outcome.failing.iter().copied().map(f64::from).collect();
    view! {
        <li>
            <p>
                <span class:marked=alternative.is_chosen || alternative.is_best>{alternative.label.clone()}</span>
                {alternative.is_chosen.then(|| view! { <span class="drill-tag">"yours"</span> })}
                {alternative.is_best.then(|| view! { <span class="drill-tag best">"best"</span> })}
                <span class="note">{alternative.describe_failures()}</span>
            </p>
            {render_lane(&failing)}
            {render_lines(&alternative.outcome.deed, review)}
        </li>
    }
}

/// A second bar for the time in which log lines are at their worst, unless they stay safe.
fn render_lines(action: &Action, review: &DrillReview) -> Option<impl IntoView + use<>> {
    let worst = review.worst_line_level(action);
    let is_worst: Vec<_> =
        review.line_levels(action).iter().map(|level| f64::from(*level == worst)).collect();
    (worst != LineLevel::Safe).then(|| {
        view! {
            <div class="drill-lines" class:lost=worst == LineLevel::Lost>
                {render_lane(&is_worst)}
                <p><span class="note">"log lines: "{worst.word()}</span></p>
            </div>
        }
    })
}

/// What had happened, and what follows from it.
fn render_incident(drill: &Drill, moral: &str) -> AnyView {
    let width = if browser::matches_media("(max-width: 560px)") { 350.0 } else { 560.0 };
    view! {
        <section class="drill-incident">
            <h2>{drill.scenario.title.clone()}</h2>
            <div class="drill-ring" inner_html=drill.ring_svg(Size { width, height: 340.0 })></div>
            <ol class="drill-story">
                {drill.timeline().into_iter().map(|(time, description)| view! {
                    <li><time>{time}</time><span>{render_prose(&description)}</span></li>
                }).collect_view()}
            </ol>
            <p>{render_prose(&format!("{} {moral}", drill.scenario.about))}</p>
            <p>"Lesson: "<a id="drill-lesson" href=format!("learn/{}", drill.lesson.address)>{drill.lesson.title}</a></p>
        </section>
    }
    .into_any()
}

/// Links to the next drill and to the simulator, and buttons to share the result. `simulator_query` is the
/// query string that opens the drill in the simulator.
#[component]
fn NextLinks(simulator_query: Option<String>, chat_text: String) -> impl IntoView {
    let session = expect_context::<DrillSession>();
    let (index, drill_set) = (session.drill_index.get_untracked(), session.drill_set.get_untracked());
    let next_set = drill_set.next();
    // The first set is a part of Learn's path, which ends at the reader's own cluster.
    let is_on_path = drill_set == DrillSet::first(Difficulty::ALL[0]);
    let next_button = if index + 1 < drill_set.seeds.len() {
        view! {
            <button type="button" class:primary=!is_on_path id="drill-next" on:click=move |_| session.open_at(index + 1)>
                "Next drill"
            </button>
        }
        .into_any()
    } else {
        view! {
            <a class="button" class:primary=!is_on_path id="drill-next" href=format!("#/drill?{}", next_set.to_query_string())>
                {plural(next_set.seeds.len() as u64, "more drill")}
            </a>
        }
        .into_any()
    };
    let harder_level = Difficulty::ALL
        .into_iter()
        .find(|level| *level > drill_set.level)
        .filter(|_| index + 1 == drill_set.seeds.len());
    let last_copied = RwSignal::new(None::<&str>);
    let copy_button = move |id: &'static str, text: String, label: String| {
        let button_text = move || match session.page.announcement.get() {
            announcement if !announcement.is_empty() && last_copied.get() == Some(id) => announcement,
            _ => label.clone(),
        };
        let on_click = move |_| {
            session.page.copy_to_clipboard(text.clone(), "Copy the address of this page instead.");
            last_copied.set(Some(id));
            set_timeout(move || _ = last_copied.try_set(None), Duration::from_secs(2));
        };
        view! { <button type="button" id=id on:click=on_click>{button_text}</button> }
    };
    view! {
        <div class="drill-onward">
            {is_on_path.then(|| view! { <a class="button primary" href="whatif/survives-three.html">"Next: tour your cluster"</a> })}
            {next_button}
            {harder_level.map(|level| view! {
                <a class="button" href=format!("#/drill?{}", DrillSet::first(level).to_query_string())>"Level "{level.number()}</a>
            })}
            {simulator_query.map(|query| view! { <a class="button" href=format!("#/simulate?{query}")>"Open in Simulate"</a> })}
            {copy_button("drill-copy-result", chat_text, "Copy the result".to_owned())}
            {(drill_set.seeds.len() > 1).then(|| {
                copy_button("drill-copy-set", share_url(&drill_set), format!("Copy link to all {}", drill_set.seeds.len()))
            })}
        </div>
    }
}
