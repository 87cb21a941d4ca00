//! What came of the step: the seconds in which requests failed, beside those of the best step, and what had happened.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;

use super::address;
use super::session::{DrillSession, Stage};
use crate::base::text::plural;
use crate::drill::review::told;
use crate::drill::trial::WATCHED;
use crate::drill::{Call, Deed, Invitation, Level, Outcome, Review};
use crate::web::text::unbroken;

#[component]
pub(super) fn Told() -> impl IntoView {
    let session = expect_context::<DrillSession>();
    move || match session.stage.get() {
        Stage::Over { call, deed, review } => Some(view! { <Over call deed review /> }),
        _ => None,
    }
}

#[component]
fn Over(call: Call, deed: Deed, review: Arc<Review>) -> impl IntoView {
    let session = expect_context::<DrillSession>();
    over(session, call, &deed, &review)
}

fn over(session: DrillSession, call: Call, deed: &Deed, review: &Review) -> Option<AnyView> {
    let (yours, alone, best) = (review.of(deed)?, review.of(&Deed::Leave)?, review.best()?);
    let right = review.call();
    let said = match review.is_right(call) {
        true => format!("You said \u{201c}{}\u{201d}, and that was right.", call.word().to_lowercase()),
        false => format!(
            "You said \u{201c}{}\u{201d}; \u{201c}{}\u{201d} was right.",
            call.word().to_lowercase(),
            right.word().to_lowercase()
        ),
    };
    let is_good = review.is_good(deed);
    let mut rows = vec![(format!("You: {}", yours.deed.words()), yours)];
    if !is_good {
        rows.push((format!("Best: {}", best.deed.words()), best));
    }
    if alone.deed != *deed && (is_good || alone.deed != best.deed) {
        rows.push(("Left alone".to_owned(), alone));
    }
    let advice = review.advice(call, deed);
    let (title, about, events) =
        session.ask(|drill| (drill.scenario.title.clone(), drill.scenario.about.clone(), drill.story()))?;
    let link = session.ask(|drill| drill.watch(yours)).flatten();
    let score = session.progress.with(|progress| session.invitation.with(|drills| progress.score(drills)));
    Some(view! {
        <h1 id="drill-title" tabindex="-1">{told(yours, alone)}</h1>
        <p>{said}" "{advice}</p>
        <ul class="drill-strips">{rows.into_iter().map(|(what, outcome)| strip(what, outcome)).collect_view()}</ul>
        <p class="note">"The 5 minutes after your step; red: requests fail"</p>
        <h2>{title}</h2>
        <ol class="drill-story">
            {events.into_iter().map(|(time, what)| view! { <li><time>{time}</time><span>{unbroken(&what)}</span></li> }).collect_view()}
        </ol>
        <p>{unbroken(&about)}</p>
        {score.map(|score| view! {
            <section class="drill-score" id="drill-score"><h2>{score.words()}</h2><p>{score.advice()}</p></section>
        })}
        <Onward link />
    }.into_any())
}

/// The five minutes after the step. Where requests failed it is red.
fn strip(what: String, outcome: &Outcome) -> impl IntoView + use<> {
    let failing = match outcome.seconds() {
        0 => "nothing fails".to_owned(),
        seconds => format!("requests fail for {}", plural(seconds as u64, "second")),
    };
    let bar = |(from, to): (usize, usize)| view! { <rect x=from.to_string() y="0" width=(to - from).to_string() height="1" /> };
    view! {
        <li>
            <p><strong>{what}</strong>" "<span class="soft">{failing}</span></p>
            <svg viewBox=format!("0 0 {WATCHED} 1") preserveAspectRatio="none" aria-hidden="true">
                {outcome.stretches().into_iter().map(bar).collect_view()}
            </svg>
        </li>
    }
}

/// To the next drill, to the simulator, to a colleague.
#[component]
fn Onward(link: Option<String>) -> impl IntoView {
    let session = expect_context::<DrillSession>();
    let (place, all) = (session.place.get_untracked(), session.invitation.get_untracked());
    let this = Invitation { level: all.level, seeds: Vec::from_iter(all.seeds.get(place).copied()) };
    let more = all.next();
    let next = match place + 1 < all.seeds.len() {
        true => view! { <button type="button" class="primary" id="drill-next" on:click=move |_| session.open(place + 1)>"Next drill"</button> }.into_any(),
        false => view! { <a class="button primary" id="drill-next" href=format!("#/drill?{}", more.to_link())>{plural(more.seeds.len() as u64, "more drill")}</a> }.into_any(),
    };
    let harder =
        Level::ALL.into_iter().find(|level| *level > all.level).filter(|_| place + 1 == all.seeds.len());
    let copied = RwSignal::new(None::<Invitation>);
    let copy = move |invitation: Invitation, words: String| {
        let (this, link) = (invitation.clone(), address(&invitation));
        let words = move || match session.page.said.get() {
            said if !said.is_empty() && copied.with(|copied| copied.as_ref() == Some(&this)) => said,
            _ => words.clone(),
        };
        let copy = move |_| {
            session.page.copy(link.clone(), "Copy the address of this page instead.");
            copied.set(Some(invitation.clone()));
            set_timeout(move || _ = copied.try_set(None), Duration::from_secs(2));
        };
        view! { <button type="button" on:click=copy>{words}</button> }
    };
    view! {
        <div class="drill-onward">
            {next}
            {harder.map(|level| view! {
                <a class="button" href=format!("#/drill?{}", Invitation::of(level).to_link())>"Level "{level.number()}</a>
            })}
            {link.map(|link| view! { <a class="button" href=format!("#/simulate?{link}")>"Watch it"</a> })}
            {copy(this, "Copy link to this drill".to_owned())}
            {(all.seeds.len() > 1).then(|| copy(all.clone(), format!("Copy link to all {}", all.seeds.len())))}
        </div>
    }
}
