//! A figure's legend and status badges, computed from the simulation.

use ringside_draw::ring::TracedStream;
use ringside_engine::loki::service::{Availability, RequestPrediction};
use ringside_simulator::health::faults::lacks_flushed_logs;
use ringside_simulator::health::lines::LineStatus;
use ringside_simulator::health::reasons::{LACKING_FLUSHED_LOGS, cause_sentences, object_store_note};
use ringside_simulator::health::status::ClientRequest;
use ringside_simulator::health::verdicts::push_label;
use ringside_simulator::narration;

use super::Figure;

/// A badge that shows the status of pushes or of queries.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StatusBadge {
    /// The availability of the requests: they work, work with no spare ingester, or fail.
    pub service: Availability,
    /// Such as `queries work, no spare`.
    pub text: String,
    /// A sentence that explains the status.
    pub why: String,
}

/// A general description of the diagram, shown while there is no event to narrate.
pub(super) fn legend(figure: &Figure) -> String {
    let stream_sentence = visible_stream(figure).map_or_else(String::new, |stream| {
        let noun = if stream.copies.len() == 1 { "copy" } else { "copies" };
        format!(" {} has {} {noun}.", stream_name(stream), stream.copies.len())
    });
    format!("{}{stream_sentence}", narration::legend(figure.ring_view().ingesters.len()))
}

/// The status badges for pushes and for queries; none while there is no ring.
pub(super) fn badges(figure: &Figure) -> Vec<StatusBadge> {
    let Some((push, query)) = figure.diagram.worst_outcomes() else { return Vec::new() };
    let simulation = figure.simulation();
    let status = figure.branch().record().with_observed_failures(figure.diagram.service_status(), simulation);
    let badge = |request: ClientRequest, prediction: &RequestPrediction, count: String| {
        let health = status.of(request);
        let service = health.level.availability();
        let cause = cause_sentences(&status, request, simulation)
            .map(|sentences| sentences.to_string())
            .filter(|_| !health.follows_from_ring() || service != prediction.service);
        let error = prediction.error.as_ref().filter(|_| service == Availability::Fails);
        let why = error.map(|error| format!("Loki answers: {error}.")).or(cause).unwrap_or(count);
        StatusBadge { service, text: health.label(request), why }
    };
    let (accepting, replicas) = (available_count(push), push.ingesters.len());
    let push_count = format!("{accepting} of the {replicas} ingesters that this stream belongs to take it.");
    let query_count = format!(
        "A query of recent logs asks all ingesters; {} of {} answer.",
        available_count(query),
        query.ingesters.len()
    );
    let mut push_badge = badge(ClientRequest::Push, push, push_count.clone());
    let mut query_badge = badge(ClientRequest::Query, query, query_count);
    // As soon as anything is wrong, the push badge is about the traced stream, unless that would hide a
    // failure that neither badge shows otherwise.
    let pushes = status.of(ClientRequest::Push);
    let is_about_stream = match push.service {
        Availability::Fails => pushes.level.has_failures(),
        Availability::NoSpare => pushes.follows_from_ring(),
        Availability::Works => pushes.follows_from_ring() && query_badge.service != Availability::Works,
    };
    if let Some(stream) = visible_stream(figure).filter(|_| is_about_stream) {
        let outcome = match push.service {
            Availability::Works => format!("{accepting} of {replicas} copies"),
            Availability::NoSpare => push_label(push),
            Availability::Fails => "pushes fail".to_owned(),
        };
        let why = if push.service == Availability::Fails { push_badge.why } else { push_count };
        push_badge =
            StatusBadge { service: push.service, text: format!("{}: {outcome}", stream_name(stream)), why };
    }
    if query_badge.service != Availability::Fails && lacks_flushed_logs(simulation, ClientRequest::Query) {
        query_badge = StatusBadge {
            service: Availability::NoSpare,
            text: LACKING_FLUSHED_LOGS.to_owned(),
            why: object_store_note(simulation).unwrap_or_default().to_owned(),
        };
    }
    vec![push_badge, query_badge]
}

impl Figure {
    /// What has become of the log lines; `None` until clients begin.
    pub fn line_status(&self) -> Option<&LineStatus> {
        self.branch().line_status()
    }

    /// Whether the third badge only holds with the exception of a WAL replay.
    pub fn rests_on_replay(&self) -> bool {
        self.line_status().is_some_and(|lines| lines.rests_on_replay)
    }

    /// The third badge. It isn't among [`Self::badges`], whose two entries are documented.
    pub fn line_badge(&self) -> Option<StatusBadge> {
        let lines = self.line_status()?;
        Some(StatusBadge {
            service: lines.severity(),
            text: lines.label().to_owned(),
            why: lines.explanation(self.simulation()),
        })
    }
}

/// The traced stream, unless a cloud of streams is shown in its place.
fn visible_stream(figure: &Figure) -> Option<&TracedStream> {
    figure.ring_view().stream.as_ref().filter(|_| figure.cloud_mode().is_none())
}

fn stream_name(stream: &TracedStream) -> &str {
    if stream.labels.is_empty() { "A stream here" } else { &stream.labels }
}

fn available_count(prediction: &RequestPrediction) -> usize {
    prediction.ingesters.iter().filter(|(_, is_available)| *is_available).count()
}
