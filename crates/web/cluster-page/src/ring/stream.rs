//! Keeps the traced stream up to date: at the hash of its labels, or at the position that it was moved to.

use std::sync::Arc;

use leptos::prelude::*;
use ringside_engine::loki::trace::{trace_position, trace_stream};
use ringside_engine::loki::{Labels, with_service_name};
use ringside_simulator::view::traced_stream::key_in_adjacent_slice;

use crate::session::ClusterSession;

pub(super) const LABELS_FIELD_ID: &str = "trace-labels";

impl ClusterSession {
    /// Installs the effects that update the trace, for the lifetime of the reactive owner.
    pub(super) fn sync_trace(self) {
        let stream = Memo::new(move |_| {
            self.settings
                .with(|settings| (settings.tenant.clone(), settings.labels.clone(), settings.service_name))
        });
        let is_shown = Memo::new(move |_| self.is_tracing.get());
        // Other labels end a bare position, and so does hiding the stream.
        Effect::new(move || {
            stream.track();
            is_shown.track();
            self.stream_position.set(None);
        });
        Effect::new(move || {
            self.ring_version.track();
            self.stream_position.track();
            is_shown.track();
            let (tenant, labels, adds_service_name) = stream.get();
            untrack(|| self.update_trace(&tenant, &labels, adds_service_name));
        });
    }

    fn update_trace(self, tenant: &str, labels: &str, adds_service_name: bool) {
        let (is_shown, position) = (self.is_tracing.get(), self.stream_position.get());
        let trace = self.with_ring_mut(|displayed| {
            displayed.diagram.clear_traced_stream();
            let (labels_text, trace) = match position {
                Some(key) => (String::new(), trace_position(displayed.ring(), key, displayed.now)),
                None => {
                    let labels = Labels::parse(labels).map_err(|error| error.to_string())?;
                    let labels_text = labels.to_string();
                    let labels = if adds_service_name { with_service_name(&labels) } else { labels };
                    (labels_text, trace_stream(displayed.ring(), tenant, &labels, displayed.now))
                }
            };
            if is_shown && !trace.write.candidates.is_empty() {
                displayed.diagram.set_walk(&labels_text, trace.key, &trace.write);
            }
            Ok(Arc::new(trace))
        });
        // Only set the signal if the trace has changed, because re-rendering would close open panels.
        if self.trace.with(|old| *old != trace) {
            self.trace.set(trace);
        }
    }

    /// Moves the stream to the middle of the arc that is `step` tokens clockwise from its own.
    pub(super) fn step_stream(self, step: isize) {
        let key = self
            .with_ring_untracked(|displayed| key_in_adjacent_slice(displayed.diagram.painter().view, step));
        if let Some(key) = key.flatten() {
            self.stream_position.set(Some(key));
            self.page.announcement.set(format!("Position {key}"));
        }
    }
}
