//! Shows the ring that is selected, with a traced stream, and keeps it current.

pub(super) mod canvas;
pub(super) mod instance_table;
pub(super) mod model;
pub(super) mod partitions;
mod pointer;
mod readout;
pub(super) mod settings_form;
pub(super) mod token_table;
pub(super) mod trace_panel;

use std::collections::BTreeMap;
use std::sync::Arc;

use leptos::prelude::*;
use model::RingShown;

use super::session::ClusterSession;
use super::verdict::diagnosis::Judgement;
use crate::base::time::WallTime;
use crate::cluster::ring_kind;
use crate::cluster::settings::Settings;
use crate::draw::Focus;
use crate::draw::snapshot::ProcessState;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::{ReplicationStrategy, RingConfig};
use crate::loki::trace::trace_stream;
use crate::loki::{Labels, with_service_name};

impl ClusterSession {
    /// Shows the selected ring for as long as the owner lives.
    pub(super) fn keep_ring_shown(self, judgement: Judgement) {
        let processes = judgement.part(|judged| judged.processes.clone());
        let read_as = Memo::new(move |_| self.settings.with(|set| (set.config(), set.ignore_unhealthy)));
        Effect::new(move || {
            // Half of the files may show another ring.
            if self.opening.get() == 0 {
                self.watched.track();
                self.selected.track();
                self.cursor.track();
                let ((config, now, _), one_is_enough) = read_as.get();
                let processes = processes.get().unwrap_or_default();
                untrack(|| self.show(config, now, one_is_enough, &processes));
            }
        });
        let stream = Memo::new(move |_| {
            self.settings.with(|set| (set.tenant.clone(), set.labels.clone(), set.service_name))
        });
        Effect::new(move || {
            self.shown.track();
            let (tenant, labels, service_name) = stream.get();
            untrack(|| self.retrace(&tenant, &labels, service_name));
        });
    }

    /// Reads from the ring shown; `None` if there is none.
    pub(super) fn ring<T>(self, ask: impl FnOnce(&RingShown) -> T) -> Option<T> {
        self.ring.with_value(|ring| ring.as_ref().map(ask))
    }

    /// The same, again with every new ring.
    pub(super) fn each_ring<T>(self, ask: impl FnOnce(&RingShown) -> T) -> Option<T> {
        self.shown.track();
        self.ring(ask)
    }

    /// The same, with access to data computed for a canvas.
    pub(super) fn ring_mut<T>(self, ask: impl FnOnce(&mut RingShown) -> T) -> Option<T> {
        self.ring.try_update_value(|ring| ring.as_mut().map(ask))?
    }

    fn show(
        self,
        mut config: RingConfig,
        typed_now: Option<WallTime>,
        one_is_enough: Option<bool>,
        processes: &BTreeMap<Arc<str>, ProcessState>,
    ) {
        let last = self.ring.try_update_value(Option::take).flatten();
        let (Some(source), Some(frame)) = (self.selected.get(), self.frame()) else {
            if last.is_some() {
                self.focus.set(Focus::default());
                self.shown.update(|shown| *shown += 1);
            }
            return;
        };
        let page = frame.page();
        let address = self.selected_source(|source| Arc::clone(&source.address)).unwrap_or_default();
        config.strategy = match (one_is_enough, ring_kind::of(&address, &page)) {
            (Some(true), _) | (None, None) => ReplicationStrategy::IgnoreUnhealthy,
            (Some(false), _) => ReplicationStrategy::Default,
            (None, Some(kind)) => RingKind::preset(kind, false).strategy,
        };
        let now = match (typed_now, page.now) {
            (Some(typed), _) => (typed, "as typed"),
            (None, Some(now)) => (now, "from the data"),
            (None, None) => (frame.at, "this browser\u{2019}s clock, as the data has no time"),
        };
        // The selection stays if the ring before was of the same source.
        let is_same = last.as_ref().is_some_and(|last| last.source == source);
        let focus = if is_same { self.focus.get() } else { Focus::default() };
        let (mut ring, focus) = RingShown::new(source, &page, config, now, last, focus);
        ring.picture.tell(processes);
        self.ring.set_value(Some(ring));
        if self.focus.get() != focus {
            self.focus.set(focus);
        }
        self.shown.update(|shown| *shown += 1);
    }

    fn retrace(self, tenant: &str, labels: &str, service_name: bool) {
        let is_own = self.settings.with(Settings::has_own_stream);
        let parsed = Labels::parse(labels).map_err(|error| error.to_string());
        let trace = self.ring_mut(|shown| {
            shown.picture.untrace();
            let labels = parsed?;
            let written = labels.to_string();
            let labels = if service_name { with_service_name(&labels) } else { labels };
            let trace = trace_stream(shown.ring(), tenant, &labels, shown.now);
            let copies = trace.write.candidates.iter().map(|one| (one.instance, one.health.is_ok()));
            if is_own && !trace.write.candidates.is_empty() {
                shown.picture.trace(&written, trace.key, copies);
            }
            Ok(Arc::new(trace))
        });
        // Only signals real changes, as panels would close otherwise.
        if self.trace.with(|old| *old != trace) {
            self.trace.set(trace);
        }
    }

    /// Selects an instance, or none.
    pub(super) fn select_instance(self, instance: Option<u32>) {
        self.focus.update(|focus| (focus.instance, focus.token) = (instance, None));
    }

    /// Selects a token and its owner, or none.
    pub(super) fn select_token(self, position: Option<usize>) {
        let owner = position.and_then(|position| self.ring(|shown| shown.picture.arc(position)).flatten());
        self.focus.update(|focus| {
            focus.token = position;
            focus.instance = owner.map(|arc| arc.owner);
        });
    }
}
