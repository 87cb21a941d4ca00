//! The parts of a story about a pod that stops.

use maud::{Markup, html};
use ringside_draw::timeline::LineLevel;
use ringside_engine::sim::lines::{IngesterPhase, LineAccount};
use ringside_engine::sim::trace::{ProcessChange, TraceKind};
use ringside_engine::sim::{ExitReason, ObjectStoreFault};
use ringside_simulator::health::lines::LineProbe;

use super::cards::{activity, card, entry_list};
use super::frame::{Frame, colour_name, format_clock, percent};

/// The story's moments, each as a button. Without scripts, they are a list with their captions.
pub(super) fn steps(frame: &Frame<'_>) -> Markup {
    let current = frame.script.moment_at(frame.second()).second;
    html! {
        ol .story-steps {
            @for moment in &frame.script.moments {
                li aria-current=[(moment.second == current).then_some("step")] {
                    button type="button" data-set={ "time=" (moment.second) } {
                        span { (moment.name) } " " i {} small { (format_clock(moment.second)) }
                    }
                    p { (moment.caption) }
                }
            }
        }
    }
}

pub(super) fn status(frame: &Frame<'_>) -> Markup {
    let account = LineAccount::new(frame.simulation);
    let lines = LineProbe::default().measure(frame.simulation);
    let level = lines.as_ref().map_or(LineLevel::Unknown, |lines| lines.level);
    let query_spare = account.query_plans().iter().map(|plan| plan.spare).min();
    let requests = |name: &str, works: bool, has_spare: bool| {
        html! {
            li .lab-verdict .fails[!works] {
                (name) @if works { " work " } @else { " fail" }
                @if works && !has_spare { span .lab-tag { "no spare" } }
            }
        }
    };
    html! {
        ul .story-status {
            (requests("Pushes", lines.is_some_and(|lines| !lines.has_refused), account.do_pushes_have_spare()))
            (requests("Queries", query_spare.is_some(), query_spare > Some(0)))
            li .lab-verdict .warns[level != LineLevel::Safe] { "Log lines: " (level.word()) }
        }
    }
}

/// The subject's last flush against its grace period, and what its entry does to the pod that `next` names.
pub(super) fn flush(frame: &Frame<'_>) -> Markup {
    let Frame { simulation, subject, .. } = frame;
    let account = LineAccount::new(simulation);
    let is_flushing = account.phase(subject.pod) == IngesterPhase::Flushing;
    let is_down = simulation.object_store_fault() != Some(ObjectStoreFault::Nothing);
    let grace_secs = simulation.world.options.deployment.termination_grace_period.0.as_secs();
    let used_secs = frame.second().min(grace_secs);
    let was_killed = frame
        .events()
        .any(|event| matches!(event.kind, TraceKind::Process(ProcessChange::Exited(ExitReason::Killed))));
    let next = frame.script.query.lines("next").find_map(|name| frame.pod(name));
    html! {
        .story-flow data-colour=(colour_name(subject.card.colour)) {
            (card(&subject.card, &activity(subject, simulation)))
            .story-wire .idle[!is_flushing] .blocked[is_flushing && is_down] { @if is_flushing { p .chunks { "chunks" } } }
            .story-store .crashed[is_down] { b { "Object store" } p { @if is_down { "is down" } @else { "works" } } }
        }
        p .story-grace {
            "Grace period "
            svg aria-hidden="true" { rect width=(percent(used_secs as f64 / grace_secs.max(1) as f64)) height="100%" {} }
            @if was_killed { b .bad { "SIGKILL" } } @else { b { (format_clock(grace_secs - used_secs)) " left" } }
        }
        .story-flow {
            .story-box { p { b { "The ring’s entries" } } (entry_list(frame, &frame.pods[0])) }
            @if let Some(next) = next {
                @let is_blocked = account.phase(next.pod) == IngesterPhase::Blocked;
                .story-wire .idle[!next.pod.is_up()] .blocked[is_blocked] { p { "All ACTIVE?" } }
                (card(&next.card, &activity(next, simulation)))
            }
        }
    }
}
