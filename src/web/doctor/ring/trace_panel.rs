//! Traces a stream: its key, the walk around the ring, the replicas, and whether a push and a query work.

use std::sync::Arc;

use leptos::prelude::*;

use super::model::RingShown;
use super::settings_form::{CheckInput, TextInput};
use crate::base::text;
use crate::dskit::ring::{InstanceState, ReplicationStrategy, RingError, Skip, Step};
use crate::loki::trace::{Candidate, Replicas, StreamTrace, Unhealthy};
use crate::web::doctor::session::ClusterSession;

/// Further steps are hidden at first.
const UNFOLDED_STEPS: usize = 20;
/// Maximum number of steps; the others are counted.
const TOLD_STEPS: usize = 150;

#[component]
pub(crate) fn TracePanel() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let trace = move || session.trace.with(|trace| trace.as_ref()?.as_ref().ok().cloned());
    view! {
        <section class="panel trace" aria-labelledby="trace-title" id="trace">
            <ZonesStrip />
            <h2 id="trace-title">"Trace a stream"</h2>
            <TextInput
                id="trace-tenant" title="Tenant" mode="text"
                read=|settings| settings.tenant.clone()
                write=|settings, text| settings.tenant = text
            />
            <TextInput
                id="trace-labels" title="Labels" mode="text" class="mono"
                read=|settings| settings.labels.clone()
                write=|settings, text| settings.labels = text
                error_id="trace-error"
                error=|session| session.trace.with(|trace| trace.as_ref()?.as_ref().err().cloned())
            />
            <CheckInput
                id="trace-service-name" title="Add service_name, as a push over HTTP does"
                read=|settings| settings.service_name
                write=|settings, on| settings.service_name = on
            />
            <div id="trace-result">
                {move || trace().and_then(|trace| session.ring(|shown| result(session, shown, &trace)))}
            </div>
        </section>
    }
}

fn result(session: ClusterSession, shown: &RingShown, trace: &Arc<StreamTrace>) -> impl IntoView + use<> {
    let steps = &trace.write.walk.steps;
    let mut taken = 0;
    let mut told = steps
        .iter()
        .take(TOLD_STEPS)
        .map(|step| {
            taken += usize::from(step.outcome.is_ok());
            let candidate = step.outcome.is_ok().then(|| trace.write.candidates.get(taken - 1)).flatten();
            step_view(session, shown, step, taken, candidate)
        })
        .collect::<Vec<_>>();
    let folded = told.split_off(told.len().min(UNFOLDED_STEPS));
    let left = steps.len().saturating_sub(TOLD_STEPS);
    view! {
        <dl class="facts">
            <dt>"Hashed as"</dt>
            <dd class="mono" id="trace-canonical">{trace.canonical.clone()}</dd>
            <dt>"Key"</dt>
            <dd class="mono"><span id="trace-key">{trace.key}</span>" "<span class="soft" id="trace-key-hex">{text::hex(trace.key)}</span></dd>
        </dl>
        <ol class="replicas" id="trace-replicas" aria-label="Replicas">
            {trace.write.candidates.iter().zip(1..).map(|(candidate, number)| replica(shown, candidate, number)).collect_view()}
        </ol>
        <VerdictLine id="trace-write" title="Push" outcome=trace.write.outcome.clone() arithmetic=trace.write.arithmetic.clone() />
        <VerdictLine id="trace-read" title="Query" outcome=trace.read.outcome.clone() arithmetic=trace.read.arithmetic.clone() />
        <h3 class="label">"The walk clockwise from the key"</h3>
        <div id="trace-steps">
            <ol class="steps">{told}</ol>
            {(!folded.is_empty()).then(|| view! {
                <details>
                    <summary>{format!("{} more steps", text::count(folded.len() as u64))}</summary>
                    <ol class="steps">{folded}</ol>
                </details>
            })}
        </div>
        {(left > 0).then(|| view! { <p class="note">{format!("\u{2026} and {} more tokens.", text::count(left as u64))}</p> })}
    }
}

/// An instance found by the walk.
fn replica(shown: &RingShown, candidate: &Candidate, number: usize) -> impl IntoView + use<> {
    let ring = shown.ring();
    let zone = &ring.instance(candidate.instance).zone;
    let state = shown.rows[candidate.instance as usize].state;
    let parts = [&**ring.id(candidate.instance), zone, state.name()];
    let line = parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" \u{b7} ");
    view! {
        <li class:unhealthy=candidate.health.is_err()>
            <span class="badge">{number}</span>" "<span>{line}</span>
        </li>
    }
}

/// Why an instance that was found does not count.
fn unhealthy_reason(shown: &RingShown, why: Unhealthy) -> String {
    let is_read = shown.ring().config().strategy == ReplicationStrategy::Default;
    match why {
        Unhealthy::State(InstanceState::Leaving) if is_read => {
            "LEAVING: gets no pushes, still answers queries".to_owned()
        }
        why => format!("chosen, but not healthy: {why}"),
    }
}

/// Offers zone awareness for a ring with zones.
#[component]
fn ZonesStrip() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let named = Memo::new(move |_| {
        let count = session.each_ring(|shown| {
            let named = shown.ring().topology().zones().iter().filter(|zone| !zone.is_empty()).count();
            if shown.ring().config().zone_awareness_enabled { 0 } else { named }
        });
        count.unwrap_or(0)
    });
    view! {
        <Show when=move || { named.get() > 1 }>
            <div class="strip" id="zones-strip">
                <p>{move || format!("This ring has {} zones, but zone awareness is off in the settings below.", named.get())}</p>
                <button type="button" id="turn-on-zones"
                    on:click=move |_| session.settings.update(|settings| settings.zone_awareness = true)>"Turn on"</button>
            </div>
        </Show>
    }
}

fn step_view(
    session: ClusterSession,
    shown: &RingShown,
    step: &Step,
    number: usize,
    candidate: Option<&Candidate>,
) -> impl IntoView + use<> {
    let position = step.position;
    let token = shown.picture.arc(position).map_or(0, |arc| arc.token);
    let name = shown.ring().id(step.instance).to_string();
    let zone = &shown.ring().instance(step.instance).zone;
    let (class, badge, reason) = match (step.outcome, candidate) {
        (Ok(_), Some(Candidate { health: Err(why), .. })) => {
            ("step taken unhealthy", number.to_string(), unhealthy_reason(shown, *why))
        }
        (Ok(taken), _) => {
            let more = if taken.extends { "; its state adds one more replica" } else { "" };
            ("step taken", number.to_string(), format!("replica {number}{more}"))
        }
        (Err(Skip::SameInstance), _) => ("step", String::new(), "skipped: same instance".to_owned()),
        (Err(Skip::ZoneHasReplica), _) => {
            ("step", String::new(), format!("skipped: zone {zone} already has a replica"))
        }
    };
    view! {
        <li class=class data-testid="trace-step">
            <span class="badge" aria-hidden="true">{badge}</span>
            <button type="button" class="name" on:click=move |_| session.select_token(Some(position))>
                {name}<span class="soft mono">{format!(" {token}")}</span>
            </button>
            <span class="reason">{reason}</span>
        </li>
    }
}

#[component]
fn VerdictLine(
    id: &'static str,
    /// The question.
    title: &'static str,
    /// The replica set or Loki's error.
    outcome: Result<Replicas, RingError>,
    /// The explanation.
    arithmetic: String,
) -> impl IntoView {
    let (class, sign, word) = match &outcome {
        Ok(replicas) if has_no_margin(replicas) => ("warn", "!", "works, without a spare"),
        Ok(_) => ("good", "\u{2713}", "works"),
        Err(_) => ("bad", "\u{2715}", "fails"),
    };
    let slack = outcome.as_ref().ok().map(|replicas| {
        let of = replicas.instances.len();
        match (replicas.max_unavailable_zones, replicas.max_errors) {
            (Some(0), _) => format!("{of} instances asked; no further zone may fail"),
            (Some(zones), _) => format!(
                "{of} instances asked; {zones} more zone{} may fail",
                if zones == 1 { "" } else { "s" }
            ),
            (None, 0) => format!("{of} instances asked; none of them may fail"),
            (None, errors) => format!("{of} instances asked; {errors} of them may fail"),
        }
    });
    view! {
        <div class=format!("outcome {class}") id=id data-outcome=if outcome.is_ok() { "ok" } else { "error" }>
            <p class="outcome-word"><span class="sign" aria-hidden="true">{sign}</span>{format!("{title} {word}")}</p>
            {outcome.as_ref().err().map(|error| view! { <code class="block">{error.to_string()}</code> })}
            {slack.map(|slack| view! { <p>{slack}</p> })}
            <p class="soft">{arithmetic}</p>
        </div>
    }
}

/// Whether there is no spare left.
fn has_no_margin(replicas: &Replicas) -> bool {
    match replicas.max_unavailable_zones {
        Some(zones) => zones == 0,
        None => replicas.max_errors == 0,
    }
}
