//! The pods of a story as a row of cards. The rows differ in what a card says below the pod's name.

use maud::{Markup, PreEscaped, html};
use ringside_draw::geometry::Point;
use ringside_draw::pods::picture::{PodCard, PodStatus};
use ringside_draw::scene::Scene;
use ringside_draw::svg::{SvgColours, render_shapes};
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::sim::lines::{IngesterPhase, LineAccount};
use ringside_engine::sim::{IngesterOutcome, Simulation};
use ringside_simulator::pods::details::PodDetails;

use super::frame::{Frame, colour_name};

fn emblem(card: &PodCard) -> Markup {
    let mut scene = Scene::default();
    card.paint_emblem(Point::new(30.0, 30.0), 29.0, &mut scene);
    html! { svg .emblem viewBox="0 0 60 60" fill="none" aria-hidden="true" { (PreEscaped(render_shapes(&scene, SvgColours::OfPage))) } }
}

/// A pod that isn't running shows its status in place of the `notes`.
pub(super) fn card(card: &PodCard, notes: &Markup) -> Markup {
    html! {
        .story-card .off[!card.status.is_running()] .crashed[card.status.is_crash()] {
            (emblem(card))
            div {
                b { (card.name) }
                @if card.status.is_running() { (notes) } @else { p { (card.status.label()) } }
            }
        }
    }
}

/// Neighbours that share a ring stand on one tinted area.
pub(super) fn row(pods: &[&PodDetails<'_>], notes: impl Fn(&PodDetails<'_>) -> Markup) -> Markup {
    html! {
        .story-pods {
            @for area in pods.chunk_by(|a, b| a.area == b.area) {
                .tinted[area[0].area.is_some()] {
                    @for pod in area { (card(&pod.card, &notes(pod))) }
                }
            }
        }
    }
}

/// What the command that lists the ring prints for the subject.
pub(super) fn output(frame: &Frame<'_>) -> Markup {
    html! {
        .story-output {
            (emblem(&frame.subject.card))
            samp { @for (id, state) in &frame.subject.entries { (id) " " (state.name()) "\n" } }
        }
    }
}

pub(super) fn entry_list(frame: &Frame<'_>, pod: &PodDetails<'_>) -> Markup {
    html! {
        ul .story-list {
            @for (id, state) in &pod.entries {
                li .bad[*state == DisplayedState::Unhealthy] data-colour=[frame.pod(id).map(|owner| colour_name(owner.card.colour))] {
                    (id) " " span { (state.name()) }
                }
            }
        }
    }
}

pub(super) fn with_entries(frame: &Frame<'_>) -> Markup {
    row(&frame.ingesters(), |pod| entry_list(frame, pod))
}

pub(super) fn with_pushes(frame: &Frame<'_>) -> Markup {
    row(&frame.ingesters(), |pod| {
        let count = pod.entries.len();
        let healthy_count =
            pod.entries.iter().filter(|(_, state)| *state != DisplayedState::Unhealthy).count();
        html! {
            p {
                span { (pod.card.status.label()) } " "
                span {
                    @if count == 0 { "empty ring" }
                    @else if healthy_count == count { "ring of " (count) }
                    @else { (healthy_count) " of " (count) " healthy" }
                }
            }
            @match frame.push(pod) {
                None => p { "is starting" },
                Some(push) if push.error.is_some() => p .bad { "pushes fail" },
                Some(_) => p { "pushes work" },
            }
        }
    })
}

/// What the subject does, beside what the other pods believe about it.
pub(super) fn with_opinions(frame: &Frame<'_>) -> Markup {
    let subject = &frame.subject.card.name;
    row(&frame.ingesters(), |pod| {
        if pod.card.name == *subject {
            return activity(pod, frame.simulation);
        }
        let call = frame.push(pod).into_iter().flat_map(|push| push.ingesters).find(|(id, _)| id == subject);
        html! {
            @match pod.entries.iter().find(|(id, _)| id == subject) {
                Some((_, state)) => p { "sees pod " (frame.subject.pod.ordinal) " as " (state.name()) },
                None => p { "has no entry for pod " (frame.subject.pod.ordinal) },
            }
            @match call.map(|(_, outcome)| outcome) {
                Some(IngesterOutcome::Succeeded(_)) => p { "sends it pushes" },
                Some(IngesterOutcome::Refused(_)) => p { "is refused by it" },
                Some(IngesterOutcome::TimedOut(after)) => p .bad { "waits " (after.as_secs()) "\u{a0}s for it" },
                Some(IngesterOutcome::NotAsked) | None => p { "skips it" },
            }
        }
    })
}

pub(super) fn activity(pod: &PodDetails<'_>, simulation: &Simulation) -> Markup {
    let phase = LineAccount::new(simulation).phase(pod.pod);
    let activity = match phase {
        IngesterPhase::Flushing => "flushes its chunks",
        IngesterPhase::Replaying => "replays its WAL",
        _ if pod.card.status == PodStatus::Terminating => "shuts down",
        _ if pod.card.entry == Some(DisplayedState::ACTIVE) => "takes pushes",
        _ => "joins the ring",
    };
    html! {
        p .bad[phase == IngesterPhase::Blocked] { (pod.card.status.label()) }
        p { (activity) }
    }
}

/// The first pod of each workload.
pub(super) fn with_roles(frame: &Frame<'_>) -> Markup {
    let pods: Vec<_> = frame.pods.iter().filter(|details| details.pod.ordinal == 0).collect();
    row(&pods, |details| {
        html! {
            @if details.card.entry.is_some() { p { "is in the ring" } }
            @else if details.pod.target.has_querier() { p { "reads it for queries" } }
            @else { p { "reads it for rules" } }
        }
    })
}
