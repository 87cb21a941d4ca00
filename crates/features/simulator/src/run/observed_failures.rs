//! Explains requests that failed although the cluster's state says that they work: the state has moved on
//! since they were sent, or they met bad luck.

use std::time::Duration;

use ringside_draw::snapshot::{History, Phase};
use ringside_engine::base::time::Instant;
use ringside_engine::loki::query_retry::retry_window;
use ringside_engine::loki::service::ServiceLevel;
use ringside_engine::sim::{QUERY_TIMEOUT, Simulation};

use super::health_history::{FAILURE_SPACING, HealthHistory};
use crate::health::status::{Cause, ClientRequest, ObservedReason, RequestHealth, ServiceStatus};
use crate::story::main_step_times;

/// How long a stray failure is reported. Successes between two failures would otherwise make the status
/// flicker.
const FAILURE_HOLD: Duration = Duration::from_secs(15);
/// How long a change may take to reach every process.
const GOSSIP_DELAY: Duration = Duration::from_secs(10);

/// Gives a cause to each kind of request that works by `status`, but has just failed.
pub(super) fn add_observed_failures(
    mut status: ServiceStatus,
    simulation: &Simulation,
    course: &HealthHistory,
    history: &History,
) -> ServiceStatus {
    let now = simulation.now();
    let timeout = simulation.world.options.workload.push_timeout.0;
    for (request, health) in ClientRequest::ALL.into_iter().zip(&mut status.requests) {
        let failure = course.last_error(request, now).filter(|(at, _)| now.since(*at) < FAILURE_HOLD);
        let Some((at, error)) = failure.filter(|_| health.cause.is_none()) else { continue };
        let sent_at = at.saturating_sub(timeout);
        let reason = if let Some(pod) = impatient_pod(simulation) {
            health.level = health.level.min(ServiceLevel::NoSpare);
            ObservedReason::ShortTimeout { pod }
        } else if had_outage_since(course, request, sent_at, now) {
            if now.since(*at) > FAILURE_SPACING * 2 {
                continue;
            }
            ObservedReason::SentDuringOutage
        } else {
            health.level = health.level.min(ServiceLevel::NoSpare);
            stray_reason(simulation, history, sent_at.saturating_sub(GOSSIP_DELAY), *at)
                .or_else(|| paused_pod(history, at.saturating_sub(QUERY_TIMEOUT), *at))
                .unwrap_or_else(|| ObservedReason::Error(error.clone()))
        };
        health.cause = Some(Cause::Observed { at: *at, reason });
    }
    let queries = &mut status.requests[ClientRequest::Query as usize];
    if is_still_retried(queries, simulation, course) {
        *queries = RequestHealth { level: ServiceLevel::NoSpare, cause: Some(Cause::Retrying) };
    }
    status
}

/// A rollout closes its own gaps, so its queries only fail once a gap outlasts the query frontend's tries.
fn is_still_retried(queries: &RequestHealth, simulation: &Simulation, course: &HealthHistory) -> bool {
    if !queries.lacks_ingesters() || !is_rolling(simulation) {
        return false;
    }
    let now = simulation.now();
    let gap =
        course.transitions(now).iter().rev().take_while(|(_, health)| health.fails(ClientRequest::Query));
    let began_at = gap.last().map_or(now, |(at, _)| *at);
    now.since(began_at) < retry_window(simulation.settings().query_tries)
}

/// Compose replaces all containers of a machine at once, and their query frontends with them.
pub(super) fn is_rolling(simulation: &Simulation) -> bool {
    let settings = simulation.settings();
    let is_at_once = settings.one_machine && !settings.supervisor.is_some_and(|it| it.is_kubernetes());
    simulation.is_rollout_in_progress() && !is_at_once
}

/// A running pod for which a heartbeat times out before the next one is sent.
fn impatient_pod(simulation: &Simulation) -> Option<u32> {
    let period = simulation.world.options.lifecycler.heartbeat_period.0;
    let processes = simulation.pods.iter().filter(|pod| !pod.paused).filter_map(|pod| pod.process.as_deref());
    let mut entry_points = processes.filter(|process| process.accepts_pushes() || process.accepts_queries());
    let is_too_short = |timeout: Duration| !timeout.is_zero() && timeout <= period;
    entry_points.find(|process| is_too_short(process.heartbeat_timeout)).map(|process| process.pod)
}

fn had_outage_since(course: &HealthHistory, request: ClientRequest, since: Instant, now: Instant) -> bool {
    let transitions = course.transitions(now);
    let first_index = transitions.partition_point(|(at, _)| *at <= since).saturating_sub(1);
    transitions[first_index..].iter().any(|(_, health)| health.fails(request))
}

/// A pod that was paused between `from` and `to`. Requests wait there long after it has stopped getting new ones.
fn paused_pod(history: &History, from: Instant, to: Instant) -> Option<ObservedReason> {
    let pod = history.lanes.iter().position(|lane| {
        let phases = lane.phases();
        let first = phases.partition_point(|(at, _)| *at <= from).saturating_sub(1);
        phases[first..].iter().any(|(at, phase)| *at <= to && *phase == Phase::Paused)
    })?;
    Some(ObservedReason::PodChanged { pod: pod as u32, phase: Phase::Paused })
}

/// What may have failed a request between `from` and `to`.
fn stray_reason(
    simulation: &Simulation,
    history: &History,
    from: Instant,
    to: Instant,
) -> Option<ObservedReason> {
    let network = &simulation.world.network;
    if network.loss().millionths() > 0
        || network.link_losses().next().is_some()
        || network.link_delays().next().is_some()
    {
        return Some(ObservedReason::BadNetwork);
    }
    let changes = history.lanes.iter().zip(0..simulation.pods.len() as u32).filter_map(|(lane, pod)| {
        let phases = lane.phases();
        let mut past = phases[..phases.partition_point(|(at, _)| *at <= to)].iter().rev();
        let (at, phase) = *past.next()?;
        let phase = match (past.next().map(|(_, before)| *before), phase) {
            (_, Phase::Down) => phase,
            // A pod that has just come back failed requests in the phase that it left.
            (Some(before @ (Phase::Paused | Phase::Unhealthy)), _) => before,
            (Some(Phase::Active | Phase::Leaving), Phase::Up) => Phase::Leaving,
            _ => phase,
        };
        (at >= from).then_some((at, pod, phase))
    });
    let pod_change = changes.max().map(|(_, pod, phase)| ObservedReason::PodChanged { pod, phase });
    let has_command = || main_step_times(simulation.steps()).any(|at| (from..=to).contains(&at));
    pod_change.or_else(|| has_command().then_some(ObservedReason::RecentCommand))
}
