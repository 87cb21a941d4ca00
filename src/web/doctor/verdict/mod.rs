//! The answer: a verdict in a word and a sentence, the first step, and what not to do meanwhile. The reasons and all other
//! findings are folded.

pub(super) mod configurations;
pub(super) mod contradictions;
pub(super) mod diagnosis;
mod pending;

use std::sync::Arc;

use diagnosis::{Judged, Judgement};
use leptos::prelude::*;
use pending::NoVerdict;

use super::logs::show_me;
use super::session::ClusterSession;
use super::widgets::folds::Fold;
use super::widgets::prose::{Command, prose, told};
use crate::base::text::short_list;
use crate::base::time::WallTime;
use crate::doctor::case::report::{Report, Urgency, markdown};
use crate::doctor::rings::{Finding, First, Verdict};
use crate::web::browser;
use crate::web::text::unbroken;

const fn tone(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Act => "bad",
        Verdict::NoSpare | Verdict::Wait => "warn",
        Verdict::CantTell | Verdict::Harmless | Verdict::Healthy => "plain",
    }
}

#[component]
pub(super) fn Answer() -> impl IntoView {
    let (session, judgement) = (expect_context::<ClusterSession>(), expect_context::<Judgement>());
    let said = judgement.part(|judged| {
        let (headline, follows) = headline(judged);
        format!("{}: {headline}{follows}", judged.situation.verdict.title())
    });
    Effect::new(move || {
        if let Some(said) = said.get() {
            session.page.said.set(said);
        }
    });
    let is_judged = judgement.is_there();
    let verdict = judgement.part(|judged| judged.situation.verdict);
    view! {
        <section class="answer" aria-labelledby="verdict-headline" id="verdict">
            <div class="row wrap">
                {move || verdict.get().map(|verdict| view! {
                    <p class=format!("verdict-chip {}", tone(verdict)) id="verdict-word" data-verdict=verdict.key()>{verdict.title()}</p>
                })}
                {move || session.is_example().then(|| view! { <p id="source" class="sample">"Example, not your cluster"</p> })}
            </div>
            {move || match is_judged.get() {
                true => view! { <Verdicts /> }.into_any(),
                false => view! { <NoVerdict /> }.into_any(),
            }}
        </section>
    }
}

/// What is so, in a few words, and what follows from it.
fn headline(judged: &Judged) -> (String, String) {
    let situation = &judged.situation;
    let gist = situation.findings.first().map_or(situation.headline.as_str(), Finding::brief);
    let (_, follows) = situation.parts();
    let gap = if follows.is_empty() { "" } else { " " };
    (format!("{gist}{gap}"), follows.to_owned())
}

#[component]
fn Verdicts() -> impl IntoView {
    let judgement = expect_context::<Judgement>();
    let headline = judgement.part(headline);
    let key = judgement.part(|judged| judged.situation.findings.first().map(|finding| finding.key));
    let quote = judgement.part(|judged| {
        judged.situation.findings.first().map(|finding| finding.quote.clone()).unwrap_or_default()
    });
    let step = judgement.part(|judged| {
        let situation = &judged.situation;
        let then = situation.then().map(|(word, fix)| (word, fix.to_owned()));
        (situation.first.clone(), then, situation.avoid.clone())
    });
    view! {
        <h1 id="verdict-headline" data-key=move || key.get().flatten()>{move || headline.get().map(|(gist, follows)| {
            view! { {unbroken(&gist)}<span class="follows">{prose(&follows)}</span> }
        })}</h1>
        {move || quote.get().filter(|quote| !quote.is_empty()).map(|quote| view! { <p class="mono" id="verdict-quote">{quote}</p> })}
        <Since />
        {move || step.get().map(|(first, then, avoid)| view! { <Step first then avoid /> })}
    }
}

/// Whose log says it, and since when it is so.
#[component]
fn Since() -> impl IntoView {
    let (session, judgement) = (expect_context::<ClusterSession>(), expect_context::<Judgement>());
    let since = judgement.part(|judged| judged.situation.since);
    let is_log =
        judgement.part(|judged| judged.situation.findings.first().is_some_and(|first| first.key == "log"));
    let pods = Memo::new(move |_| {
        let log = session.log.get().filter(|_| is_log.get() == Some(true))?;
        // A whole sentence names its pod.
        let first = log.incidents.first().filter(|first| !first.told && first.verdict > Urgency::Harmless)?;
        Some(short_list(&first.pods, 3)).filter(|pods| !pods.is_empty())
    });
    move || {
        let (pods, since) = (pods.get(), since.get().flatten());
        let word = match (&pods, since) {
            (None, None) => return None,
            (Some(_), None) => "",
            (None, Some(_)) => "Since about ",
            (Some(_), Some(_)) => ", since about ",
        };
        Some(view! { <p class="soft" id="verdict-since"><bdi>{pods}</bdi>{word}{since.map(moment)}</p> })
    }
}

/// Two folds: the reasons for the verdict, and all other findings.
#[component]
pub(super) fn Reasons() -> impl IntoView {
    let judgement = expect_context::<Judgement>();
    let why = judgement.part(|judged| {
        let situation = &judged.situation;
        situation.findings.first().map(|finding| situation.reason(finding)).unwrap_or_default()
    });
    // What a log says has its scenario beside its lines.
    let scenario = judgement.part(|judged| {
        judged.situation.findings.first().filter(|first| first.key != "log")?.scenario.clone()
    });
    let grounds = judgement.part(|judged| (judged.situation.rests_on.clone(), judged.read_with.clone()));
    let others = judgement.part(others);
    let title = judgement.part(title);
    let is_judged = judgement.is_there();
    view! {
        <Show when=move || is_judged.get()>
            <Fold id="why" title="Why, and what this is based on">
                <p id="verdict-why">{move || why.with(|why| why.as_deref().map(prose))}</p>
                {move || scenario.get().flatten().as_deref().map(show_me)}
                {move || grounds.get().map(|(rests_on, read_with)| view! {
                    <p class="soft" id="verdict-basis">{rests_on}</p>
                    {(!read_with.is_empty()).then(|| view! { <p class="note" id="verdict-assumes">{read_with}</p> })}
                })}
            </Fold>
        </Show>
        <Show when=move || others.with(|others| others.as_ref().is_some_and(|all| !all.is_empty()))>
            <Fold id="others" title=Signal::derive(move || title.get().unwrap_or_default())>
                <ul class="story" id="story">
                    {move || others.get().map(|others| others.into_iter().map(row).collect_view())}
                </ul>
            </Fold>
        </Show>
    }
}

/// All findings except the headline's, without the steps and warnings that the answer already has.
fn others(judged: &Judged) -> Vec<Finding> {
    let situation = &judged.situation;
    let other = |finding: &Finding| Finding {
        why: situation.reason(finding),
        first: match finding.first == situation.first || finding.verdict >= Verdict::Harmless {
            true => First::default(),
            false => finding.first.clone(),
        },
        ..finding.clone()
    };
    situation.findings.iter().skip(1).map(other).collect()
}

/// The title of their fold: the most urgent one that the headline doesn't have already, and how many more there are.
fn title(judged: &Judged) -> String {
    let situation = &judged.situation;
    let others = situation.findings.get(1..).unwrap_or_default();
    let says = |finding: &Finding| finding.brief().trim_end_matches('.').to_owned();
    let new = others.iter().map(says).find(|says| !situation.headline.contains(says.as_str()));
    match (new, others.len()) {
        (Some(new), 0 | 1) => format!("Also: {new}"),
        (Some(new), count) => format!("Also: {new}; and {} more", count - 1),
        (None, _) => match others.first().map(|first| short_list(&first.about, 3)) {
            Some(names) if !names.is_empty() => format!("More about {names}"),
            _ => "More about this".to_owned(),
        },
    }
}

/// Another finding: since when, what, why, and what to do about it.
fn row(finding: Finding) -> impl IntoView {
    let then = finding.then().and_then(|(word, fix)| told(word, fix));
    let Finding { key, what, why, since, first, scenario, .. } = finding;
    view! {
        <li data-testid="finding-row" data-finding=key>
            <span class="mono soft">{since.map(moment)}</span>
            <div>
                <p>{prose(&what)}</p>
                <p class="note">{prose(&why)}</p>
                {told("First", &first.what)}
                {first.command.map(|command| view! { <Command command /> })}
                {then}
                {scenario.as_deref().map(show_me)}
            </div>
        </li>
    }
}

/// A time of day as the reader's clock shows it.
pub(super) fn moment(at: WallTime) -> impl IntoView {
    view! { <time datetime=at.to_rfc3339() title=at.to_rfc3339()>{browser::time_of_day(at)}</time> }
}

/// All of it as text, for a ticket.
#[component]
pub(super) fn Note() -> impl IntoView {
    let (session, judgement) = (expect_context::<ClusterSession>(), expect_context::<Judgement>());
    let is_judged = judgement.is_there();
    let text = move || {
        let Some(Judged { situation, together, .. }) = judgement.get_untracked() else {
            return String::new();
        };
        let log = session.log.get_untracked().map(Arc::unwrap_or_clone);
        let configs = Arc::unwrap_or_clone(session.configs.get_untracked());
        markdown(&situation, &Report { log, configs, together })
    };
    let copy = move |_| session.page.copy(text(), "Save the report instead, or select the text and copy it.");
    let save = move |_| browser::download("ringside-report.md", &text(), "text/markdown");
    let is_missing = move || !is_judged.get();
    view! {
        <div class="row wrap">
            <button type="button" class="chip" id="copy-report" title="Markdown, for a ticket" disabled=is_missing on:click=copy>"Copy report"</button>
            <button type="button" class="chip" id="save-report" disabled=is_missing on:click=save>"Save as .md"</button>
        </div>
    }
}

#[component]
pub(super) fn Step(
    first: First,
    then: Option<(&'static str, String)>,
    avoid: Option<String>,
) -> impl IntoView {
    let First { what, command } = first;
    (!what.is_empty() || then.is_some() || avoid.is_some()).then(|| {
        view! {
            <div class="do-first" id="verdict-first">
                {match command.is_some() {
                    true => view! { <h2>{prose(&what)}</h2> }.into_any(),
                    // It has its commands inside.
                    false => told("First", &what).into_any(),
                }}
                {command.map(|command| view! { <Command command /> })}
                {then.and_then(|(word, fix)| told(word, &fix))}
                {avoid.map(|avoid| view! { <p id="verdict-avoid">{prose(&avoid)}</p> })}
            </div>
        }
    })
}
