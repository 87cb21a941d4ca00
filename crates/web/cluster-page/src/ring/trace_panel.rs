//! The panel that traces a stream: its key, the walk around the ring, the replicas, and whether a push and a
//! query work.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_engine::base::text;
use ringside_engine::dskit::ring::{InstanceState, ReplicationStrategy, RingError, SkipReason, WalkStep};
use ringside_engine::loki::trace::{Candidate, Replicas, StreamTrace, UnhealthyReason};

use super::model::DisplayedRing;
use super::settings_form::{SettingCheckbox, SettingTextInput};
use super::stream::LABELS_FIELD_ID;
use crate::session::ClusterSession;
use crate::widgets::fold::Fold;

/// The number of walk steps that are visible before the list is expanded.
const INITIAL_STEP_ROWS: usize = 20;
/// The maximum number of walk steps that are rendered.
const MAX_STEP_ROWS: usize = 150;

#[component]
pub(crate) fn TracePanel() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let with_trace = move |render: fn(ClusterSession, &DisplayedRing, &StreamTrace) -> AnyView| {
        let trace = session.trace.get()?.ok()?;
        session.with_ring_untracked(|displayed| render(session, displayed, &trace))
    };
    let step_stream = move |event: web_sys::KeyboardEvent| {
        let step = match &*event.key() {
            "ArrowDown" => 1,
            "ArrowUp" => -1,
            _ => return,
        };
        if browser::has_focus(LABELS_FIELD_ID) {
            event.prevent_default();
            session.step_stream(step);
        }
    };
    view! {
        <section aria-label="Trace a stream" id="trace" hidden=move || !session.is_tracing.get()
            on:keydown=step_stream>
            <div class="stream-fields">
                <SettingTextInput
                    id=LABELS_FIELD_ID title="Labels" mode="text" class="mono"
                    field=|settings| &mut settings.labels
                    error_id="trace-error"
                    error=|session| session.trace.with(|trace| trace.as_ref()?.as_ref().err().cloned())
                />
                <SettingTextInput
                    id="trace-tenant" title="Tenant" mode="text" class="mono"
                    field=|settings| &mut settings.tenant
                />
            </div>
            <ZoneAwarenessHint />
            <div id="trace-result">{move || with_trace(result_view)}</div>
            <Fold id="trace-walk" title="The hash and the walk, step by step">
                <SettingCheckbox
                    id="trace-service-name" title="Add service_name, as a push over HTTP does"
                    field=|settings| &mut settings.service_name
                />
                {move || with_trace(walk_view)}
            </Fold>
        </section>
    }
}

/// The stream's replicas, and whether a push and a query work.
fn result_view(session: ClusterSession, displayed: &DisplayedRing, trace: &StreamTrace) -> AnyView {
    view! {
        {session.stream_position.get_untracked().map(|_| view! {
            <p class="note" id="trace-position">
                "This is a position on the ring, not the hash of these labels. Type labels to trace a stream again."
            </p>
        })}
        <ol class="replicas" id="trace-replicas" aria-label="Replicas">
            {trace.write.candidates.iter().zip(1..)
                .map(|(candidate, number)| replica_view(displayed, candidate, number))
                .collect_view()}
        </ol>
        <div class="pair">
            <Outcome id="trace-write" title="Push" outcome=trace.write.outcome.clone() />
            <Outcome id="trace-read" title="Query" outcome=trace.read.outcome.clone() />
        </div>
        <p class="note">"That is what this ring shows. An instance that has just died still counts as healthy."</p>
    }
    .into_any()
}

/// The stream's key, and the tokens from there to its last replica.
fn walk_view(session: ClusterSession, displayed: &DisplayedRing, trace: &StreamTrace) -> AnyView {
    let steps = &trace.write.walk.steps;
    let mut replica_count = 0;
    let mut step_views = steps
        .iter()
        .take(MAX_STEP_ROWS)
        .map(|step| {
            replica_count += usize::from(step.outcome.is_ok());
            let candidate =
                step.outcome.is_ok().then(|| trace.write.candidates.get(replica_count - 1)).flatten();
            step_view(session, displayed, step, replica_count, candidate)
        })
        .collect::<Vec<_>>();
    let collapsed = step_views.split_off(step_views.len().min(INITIAL_STEP_ROWS));
    let omitted_count = steps.len().saturating_sub(MAX_STEP_ROWS);
    let is_position = session.stream_position.get_untracked().is_some();
    view! {
        <dl class="facts">
            {(!is_position).then(|| view! {
                <dt>"Hashed as"</dt>
                <dd class="mono" id="trace-canonical">{trace.canonical.clone()}</dd>
            })}
            <dt>"Key"</dt>
            <dd class="mono">
                <span id="trace-key">{trace.key}</span>" "
                <span class="soft" id="trace-key-hex">{text::format_hex(trace.key)}</span>
            </dd>
        </dl>
        <div id="trace-steps">
            <ol class="steps">{step_views}</ol>
            {(!collapsed.is_empty()).then(|| view! {
                <details>
                    <summary>{format!("{} more steps", text::format_count(collapsed.len() as u64))}</summary>
                    <ol class="steps">{collapsed}</ol>
                </details>
            })}
        </div>
        {(omitted_count > 0).then(|| view! {
            <p class="note">{format!("… and {} more tokens.", text::format_count(omitted_count as u64))}</p>
        })}
    }
    .into_any()
}

/// Renders an instance that the walk found.
fn replica_view(
    displayed: &DisplayedRing,
    candidate: &Candidate,
    replica_number: usize,
) -> impl IntoView + use<> {
    let ring = displayed.ring();
    let zone = &ring.instance(candidate.instance).zone;
    let state = displayed.rows[candidate.instance as usize].state;
    let parts = [&**ring.id(candidate.instance), zone, state.name()];
    let line = parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" · ");
    view! {
        <li class:unhealthy=candidate.health.is_err()>
            <span class="badge">{replica_number}</span>" "<span>{line}</span>
        </li>
    }
}

/// Explains why a replica that the walk selected doesn't count towards the quorum.
fn unhealthy_reason(displayed: &DisplayedRing, reason: UnhealthyReason) -> String {
    let is_ingester_ring = displayed.ring().config().strategy == ReplicationStrategy::Default;
    match reason {
        UnhealthyReason::State(InstanceState::Leaving) if is_ingester_ring => {
            "LEAVING: gets no pushes, still answers queries".to_owned()
        }
        reason => format!("chosen, but not healthy: {reason}"),
    }
}

/// A hint that offers to turn on zone awareness, shown if the ring has several zones and the setting is off.
#[component]
fn ZoneAwarenessHint() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    // The number of named zones, or 0 if zone awareness is already on.
    let zone_count = Memo::new(move |_| {
        let count = session.with_ring(|displayed| {
            let named_zone_count =
                displayed.ring().topology().zones().iter().filter(|zone| !zone.is_empty()).count();
            if displayed.ring().config().zone_awareness_enabled { 0 } else { named_zone_count }
        });
        count.unwrap_or(0)
    });
    view! {
        <Show when=move || { zone_count.get() > 1 }>
            <div class="strip" id="zones-strip">
                <p>{move || format!("This ring has {} zones, but zone awareness is off.", zone_count.get())}</p>
                <button type="button" id="turn-on-zones"
                    on:click=move |_| session.settings.update(|settings| settings.zone_awareness = true)>"Turn on"</button>
            </div>
        </Show>
    }
}

fn step_view(
    session: ClusterSession,
    displayed: &DisplayedRing,
    step: &WalkStep,
    replica_number: usize,
    candidate: Option<&Candidate>,
) -> impl IntoView + use<> {
    let position = step.position;
    let token = displayed.diagram.arc_at(position).map_or(0, |arc| arc.token);
    let name = displayed.ring().id(step.instance).to_string();
    let zone = &displayed.ring().instance(step.instance).zone;
    let (class, badge, reason) = match (step.outcome, candidate) {
        (Ok(_), Some(Candidate { health: Err(cause), .. })) => {
            ("step taken unhealthy", replica_number.to_string(), unhealthy_reason(displayed, *cause))
        }
        (Ok(selection), _) => {
            let extension_note = if selection.extends { "; its state adds one more replica" } else { "" };
            ("step taken", replica_number.to_string(), format!("replica {replica_number}{extension_note}"))
        }
        (Err(SkipReason::SameInstance), _) => ("step", String::new(), "skipped: same instance".to_owned()),
        (Err(SkipReason::ZoneHasReplica), _) => {
            ("step", String::new(), format!("skipped: zone {zone} already has a replica"))
        }
    };
    view! {
        <li class=class data-testid="trace-step">
            <span class="badge" aria-hidden="true">{badge}</span>
            <button type="button" class="name" on:click=move |_| session.select_token(position)>
                {name}<span class="soft mono">{format!(" {token}")}</span>
            </button>
            <span class="reason">{reason}</span>
        </li>
    }
}

#[component]
fn Outcome(
    id: &'static str,
    /// The kind of request.
    title: &'static str,
    /// The replica set or Loki's error.
    outcome: Result<Replicas, RingError>,
) -> impl IntoView {
    let spare_count = |replicas: &Replicas| replicas.max_unavailable_zones.unwrap_or(replicas.max_errors);
    let (class, status) = match outcome.as_ref().map(spare_count) {
        Ok(0) => ("warn", "works, no spare"),
        Ok(_) => ("", "works"),
        Err(_) => ("bad", "fails"),
    };
    let tolerance = outcome.as_ref().ok().map(|replicas| {
        let instances = text::plural(replicas.instances.len() as u64, "instance");
        match (replicas.max_unavailable_zones, replicas.max_errors) {
            (Some(0), _) => format!("{instances} asked; no further zone may fail"),
            (Some(zones), _) => {
                format!("{instances} asked; {} may fail", text::plural(zones as u64, "more zone"))
            }
            (None, 0) => format!("{instances} asked; none may fail"),
            (None, max_errors) => format!("{instances} asked; {max_errors} may fail"),
        }
    });
    view! {
        <div class="outcome" id=id data-outcome=if outcome.is_ok() { "ok" } else { "error" }>
            <strong class=class>{format!("{title} {status}")}</strong>
            {outcome.as_ref().err().map(|error| view! { <code>{error.to_string()}</code> })}
            {tolerance.map(|tolerance| view! { <p>{tolerance}</p> })}
        </div>
    }
}
