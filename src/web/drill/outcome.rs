//! The outcome of the user's action: the seconds in which requests failed, compared with the best action, and
//! what had happened to the cluster.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;

use super::session::{DrillSession, DrillStage};
use super::share_url;
use crate::base::text::plural;
use crate::drill::review::describe_outcome;
use crate::drill::trial::TRIAL_SECS;
use crate::drill::{Action, Assessment, Difficulty, DrillReview, DrillSet, TrialOutcome};
use crate::web::text::prose_nowrap;

#[component]
pub(super) fn OutcomePanel() -> impl IntoView {
    let session = expect_context::<DrillSession>();
    move || match session.stage.get() {
        DrillStage::Finished { assessment: call, action, review } => {
            Some(view! { <OutcomeView call action review /> })
        }
        _ => None,
    }
}

#[component]
fn OutcomeView(call: Assessment, action: Action, review: Arc<DrillReview>) -> impl IntoView {
    let session = expect_context::<DrillSession>();
    render_outcome(session, call, &action, &review)
}

fn render_outcome(
    session: DrillSession,
    assessment: Assessment,
    action: &Action,
    review: &DrillReview,
) -> Option<AnyView> {
    let (chosen, without_action, best) =
        (review.outcome_of(action)?, review.outcome_of(&Action::Leave)?, review.best()?);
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
    let is_good = review.is_good(action);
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
    let link = session.with_drill(|drill| drill.simulator_link(chosen)).flatten();
    let score =
        session.progress.with(|progress| session.drill_set.with(|drill_set| progress.score(drill_set)));
    Some(view! {
        <h1 id="drill-title" tabindex="-1">{describe_outcome(chosen, without_action)}</h1>
        <p>{feedback}" "{advice}</p>
        <ul class="drill-strips">{rows.into_iter().map(|(label, outcome)| failure_bar(label, outcome)).collect_view()}</ul>
        <p class="note">"The 5 minutes after your step; red: requests fail"</p>
        <h2>{title}</h2>
        <ol class="drill-story">
            {events.into_iter().map(|(time, description)| view! {
                <li><time>{time}</time><span>{prose_nowrap(&description)}</span></li>
            }).collect_view()}
        </ol>
        <p>{prose_nowrap(&explanation)}</p>
        {score.map(|score| view! {
            <section class="drill-score" id="drill-score"><h2>{score.summary()}</h2><p>{score.advice()}</p></section>
        })}
        <NextLinks link />
    }.into_any())
}

/// A bar for the five minutes after the action, red where requests failed.
fn failure_bar(label: String, outcome: &TrialOutcome) -> impl IntoView + use<> {
    let failure_text = match outcome.failed_seconds() {
        0 => "nothing fails".to_owned(),
        seconds => format!("requests fail for {}", plural(seconds as u64, "second")),
    };
    let bar = |(from, to): (usize, usize)| view! { <rect x=from.to_string() y="0" width=(to - from).to_string() height="1" /> };
    view! {
        <li>
            <p><strong>{label}</strong>" "<span class="soft">{failure_text}</span></p>
            <svg viewBox=format!("0 0 {TRIAL_SECS} 1") preserveAspectRatio="none" aria-hidden="true">
                {outcome.failure_periods().into_iter().map(bar).collect_view()}
            </svg>
        </li>
    }
}

/// Links to the next drill and to the simulator, and buttons to share the drill.
#[component]
fn NextLinks(link: Option<String>) -> impl IntoView {
    let session = expect_context::<DrillSession>();
    let (index, drill_set) = (session.drill_index.get_untracked(), session.drill_set.get_untracked());
    let this_drill =
        DrillSet { level: drill_set.level, seeds: drill_set.seeds.get(index).copied().into_iter().collect() };
    let next_set = drill_set.next();
    let next = if index + 1 < drill_set.seeds.len() {
        view! {
            <button type="button" class="primary" id="drill-next" on:click=move |_| session.open(index + 1)>
                "Next drill"
            </button>
        }
        .into_any()
    } else {
        view! {
            <a class="button primary" id="drill-next" href=format!("#/drill?{}", next_set.to_link())>
                {plural(next_set.seeds.len() as u64, "more drill")}
            </a>
        }
        .into_any()
    };
    let harder_level = Difficulty::ALL
        .into_iter()
        .find(|level| *level > drill_set.level)
        .filter(|_| index + 1 == drill_set.seeds.len());
    let copied = RwSignal::new(None::<DrillSet>);
    let copy_button = move |target: DrillSet, label: String| {
        let (target_copy, link) = (target.clone(), share_url(&target));
        let button_text = move || match session.page.announcement.get() {
            announcement
                if !announcement.is_empty()
                    && copied.with(|copied| copied.as_ref() == Some(&target_copy)) =>
            {
                announcement
            }
            _ => label.clone(),
        };
        let on_click = move |_| {
            session.page.copy(link.clone(), "Copy the address of this page instead.");
            copied.set(Some(target.clone()));
            set_timeout(move || _ = copied.try_set(None), Duration::from_secs(2));
        };
        view! { <button type="button" on:click=on_click>{button_text}</button> }
    };
    view! {
        <div class="drill-onward">
            {next}
            {harder_level.map(|level| view! {
                <a class="button" href=format!("#/drill?{}", DrillSet::first(level).to_link())>"Level "{level.number()}</a>
            })}
            {link.map(|link| view! { <a class="button" href=format!("#/simulate?{link}")>"Watch it"</a> })}
            {copy_button(this_drill, "Copy link to this drill".to_owned())}
            {(drill_set.seeds.len() > 1).then(|| {
                copy_button(drill_set.clone(), format!("Copy link to all {}", drill_set.seeds.len()))
            })}
        </div>
    }
}
