//! The outcome of the user's action: how long requests failed, compared with the best action, and a timeline
//! of the fault that caused the alert.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;

use super::session::{DrillSession, DrillStage};
use super::share_url;
use crate::base::text::plural;
use crate::drill::review::describe_outcome;
use crate::drill::trial::TRIAL_SECS;
use crate::drill::{Action, Assessment, Difficulty, DrillReview, DrillSet, TrialOutcome};
use crate::web::text::render_prose;

#[component]
pub(super) fn OutcomePanel() -> impl IntoView {
    let session = expect_context::<DrillSession>();
    move || match session.stage.get() {
        DrillStage::Finished { assessment, action, review } => {
            Some(view! { <OutcomeView assessment action review /> })
        }
        _ => None,
    }
}

#[component]
fn OutcomeView(assessment: Assessment, action: Action, review: Arc<DrillReview>) -> impl IntoView {
    let session = expect_context::<DrillSession>();
    render_outcome(session, assessment, &action, &review)
}

fn render_outcome(
    session: DrillSession,
    assessment: Assessment,
    action: &Action,
    review: &DrillReview,
) -> Option<AnyView> {
    let (chosen, without_action, best) =
        (review.outcome_of(action)?, review.outcome_of(&Action::Leave)?, review.best_outcome()?);
    let correct_assessment = review.correct_assessment();
    let feedback = if review.is_correct(assessment) {
        format!("You said “{}”, and that was right.", assessment.label().to_lowercase())
    } else {
        format!(
            "You said “{}”; “{}” was right.",
            assessment.label().to_lowercase(),
            correct_assessment.label().to_lowercase()
        )
    };
    let is_good = review.is_as_good_as_best(action);
    let mut rows = vec![(format!("You: {}", chosen.deed.label()), chosen)];
    if !is_good {
        rows.push((format!("Best: {}", best.deed.label()), best));
    }
    if without_action.deed != *action && (is_good || without_action.deed != best.deed) {
        rows.push(("Left alone".to_owned(), without_action));
    }
    let advice = review.advice(assessment, action);
    let (title, explanation, events) = session
        .with_drill(|drill| (drill.scenario.title.clone(), drill.scenario.about.clone(), drill.timeline()))?;
    let simulator_query = session.with_drill(|drill| drill.simulator_link(chosen)).flatten();
    let score =
        session.progress.with(|progress| session.drill_set.with(|drill_set| progress.score(drill_set)));
    Some(view! {
        <h1 id="drill-title" tabindex="-1">{describe_outcome(chosen, without_action)}</h1>
        <p>{feedback}" "{advice}</p>
        <ul class="drill-strips">{rows.into_iter().map(|(label, outcome)| render_failure_bar(label, outcome)).collect_view()}</ul>
        <p class="note">"The 5 minutes after your step; red: requests fail"</p>
        <h2>{title}</h2>
        <ol class="drill-story">
            {events.into_iter().map(|(time, description)| view! {
                <li><time>{time}</time><span>{render_prose(&description)}</span></li>
            }).collect_view()}
        </ol>
        <p>{render_prose(&explanation)}</p>
        {score.map(|score| view! {
            <section class="drill-score" id="drill-score"><h2>{score.summary()}</h2><p>{score.explanation()}</p></section>
        })}
        <NextLinks simulator_query />
    }.into_any())
}

/// A bar for the five minutes after the action, red where requests failed.
fn render_failure_bar(label: String, outcome: &TrialOutcome) -> impl IntoView + use<> {
    let failure_text = match outcome.failed_seconds() {
        0 => "nothing fails".to_owned(),
        seconds => format!("requests fail for {}", plural(seconds as u64, "second")),
    };
    let render_period = |(from, to): (usize, usize)| view! { <rect x=from.to_string() y="0" width=(to - from).to_string() height="1" /> };
    view! {
        <li>
            <p><strong>{label}</strong>" "<span class="soft">{failure_text}</span></p>
            <svg viewBox=format!("0 0 {TRIAL_SECS} 1") preserveAspectRatio="none" aria-hidden="true">
                {outcome.failure_periods().into_iter().map(render_period).collect_view()}
            </svg>
        </li>
    }
}

/// Links to the next drill and to the simulator, and buttons to share the drill. `simulator_query` is the
/// query string that opens the drill in the simulator.
#[component]
fn NextLinks(simulator_query: Option<String>) -> impl IntoView {
    let session = expect_context::<DrillSession>();
    let (index, drill_set) = (session.drill_index.get_untracked(), session.drill_set.get_untracked());
    let this_drill =
        DrillSet { level: drill_set.level, seeds: drill_set.seeds.get(index).copied().into_iter().collect() };
    let next_set = drill_set.next();
    let next_button = if index + 1 < drill_set.seeds.len() {
        view! {
            <button type="button" class="primary" id="drill-next" on:click=move |_| session.open_at(index + 1)>
                "Next drill"
            </button>
        }
        .into_any()
    } else {
        view! {
            <a class="button primary" id="drill-next" href=format!("#/drill?{}", next_set.to_query_string())>
                {plural(next_set.seeds.len() as u64, "more drill")}
            </a>
        }
        .into_any()
    };
    let harder_level = Difficulty::ALL
        .into_iter()
        .find(|level| *level > drill_set.level)
        .filter(|_| index + 1 == drill_set.seeds.len());
    let last_copied = RwSignal::new(None::<DrillSet>);
    let copy_button = move |target: DrillSet, label: String| {
        let (target_copy, url) = (target.clone(), share_url(&target));
        let button_text = move || match session.page.announcement.get() {
            announcement
                if !announcement.is_empty()
                    && last_copied.with(|last_copied| last_copied.as_ref() == Some(&target_copy)) =>
            {
                announcement
            }
            _ => label.clone(),
        };
        let on_click = move |_| {
            session.page.copy_to_clipboard(url.clone(), "Copy the address of this page instead.");
            last_copied.set(Some(target.clone()));
            set_timeout(move || _ = last_copied.try_set(None), Duration::from_secs(2));
        };
        view! { <button type="button" on:click=on_click>{button_text}</button> }
    };
    view! {
        <div class="drill-onward">
            {next_button}
            {harder_level.map(|level| view! {
                <a class="button" href=format!("#/drill?{}", DrillSet::first(level).to_query_string())>"Level "{level.number()}</a>
            })}
            {simulator_query.map(|query| view! { <a class="button" href=format!("#/simulate?{query}")>"Watch it"</a> })}
            {copy_button(this_drill, "Copy link to this drill".to_owned())}
            {(drill_set.seeds.len() > 1).then(|| {
                copy_button(drill_set.clone(), format!("Copy link to all {}", drill_set.seeds.len()))
            })}
        </div>
    }
}
