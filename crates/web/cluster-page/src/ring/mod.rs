//! Keeps the displayed ring and the traced stream up to date with the selected source.

pub(super) mod canvas;
pub(super) mod instance_table;
pub(super) mod model;
pub(super) mod partitions;
mod pointer;
mod readout;
pub(super) mod settings_form;
mod stream;
pub(super) mod token_table;
pub(super) mod trace_panel;

use std::collections::BTreeMap;
use std::sync::Arc;

use leptos::prelude::*;
use model::DisplayedRing;
use ringside_cluster::ring_kind;
use ringside_draw::snapshot::ProcessState;
use ringside_draw::{RealRingFocus, TokenArc};
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::ring::{ReplicationStrategy, RingConfig};

use super::session::ClusterSession;
use super::verdict::diagnosis::DiagnosisMemo;

impl ClusterSession {
    /// Installs the effects that update the displayed ring, for the lifetime of the reactive owner.
    pub(super) fn sync_displayed_ring(self, diagnosis: DiagnosisMemo) {
        let process_states = diagnosis.select(|result| result.process_states.clone());
        let factor = diagnosis.select(|result| result.assumptions.ring.replication_factor);
        let ring_settings = Memo::new(move |_| {
            self.settings.with(|settings| (settings.to_config(), settings.ignore_unhealthy))
        });
        Effect::new(move || {
            // Wait until all files are open, because a subset of them could show a different ring.
            if self.opening_count.get() == 0 {
                self.tracked_sources.track();
                self.selected_source_id.track();
                self.cursor.track();
                let ((mut config, now, _), ignore_unhealthy) = ring_settings.get();
                config.replication_factor = factor.get().unwrap_or(config.replication_factor);
                let process_states = process_states.get().unwrap_or_default();
                untrack(|| self.rebuild_ring(config, now, ignore_unhealthy, &process_states));
            }
        });
        self.sync_trace();
    }

    /// Reads the displayed ring without tracking; `None` if there is none.
    pub(super) fn with_ring_untracked<T>(self, access: impl FnOnce(&DisplayedRing) -> T) -> Option<T> {
        self.ring.with_value(|ring| ring.as_ref().map(access))
    }

    /// Reads the displayed ring, and re-runs the calling effect with every new ring.
    pub(super) fn with_ring<T>(self, access: impl FnOnce(&DisplayedRing) -> T) -> Option<T> {
        self.ring_version.track();
        self.with_ring_untracked(access)
    }

    /// Mutable access to the displayed ring, without tracking, for the data that painting caches.
    pub(super) fn with_ring_mut<T>(self, access: impl FnOnce(&mut DisplayedRing) -> T) -> Option<T> {
        self.ring.try_update_value(|ring| ring.as_mut().map(access))?
    }

    fn rebuild_ring(
        self,
        mut config: RingConfig,
        now_override: Option<WallTime>,
        ignore_unhealthy: Option<bool>,
        process_states: &BTreeMap<Arc<str>, ProcessState>,
    ) {
        let previous = self.ring.try_update_value(Option::take).flatten();
        let (Some(source_id), Some(frame)) = (self.selected_source_id.get(), self.current_frame()) else {
            if previous.is_some() {
                self.focus.set(RealRingFocus::default());
                self.ring_version.update(|version| *version += 1);
            }
            return;
        };
        let page = frame.to_page();
        let address = self.with_selected_source(|source| source.address.clone()).unwrap_or_default();
        config.strategy = match (ignore_unhealthy, ring_kind::detect(&address, &page)) {
            (Some(true), _) | (None, None) => ReplicationStrategy::IgnoreUnhealthy,
            (Some(false), _) => ReplicationStrategy::Default,
            (None, Some(kind)) => RingKind::preset(kind, false).strategy,
        };
        let now_and_source = match (now_override, page.now) {
            (Some(time), _) => (time, "as typed"),
            (None, Some(now)) => (now, "from the data"),
            (None, None) => (frame.at, "when it was fetched, or else its newest heartbeat"),
        };
        // Keep the selection if the previous ring came from the same source.
        let is_same_source = previous.as_ref().is_some_and(|previous| previous.source_id == source_id);
        let focus = if is_same_source { self.focus.get() } else { RealRingFocus::default() };
        let (mut ring, focus) = DisplayedRing::new(source_id, &page, config, now_and_source, previous, focus);
        ring.diagram.set_process_states(process_states);
        self.ring.set_value(Some(ring));
        if self.focus.get() != focus {
            self.focus.set(focus);
        }
        self.ring_version.update(|version| *version += 1);
    }

    pub(super) fn select_instance(self, instance: Option<u32>) {
        self.focus.update(|focus| (focus.instance, focus.token) = (instance, None));
        self.selected_zone.set(None);
        self.absent_pod.set(None);
    }

    pub(super) fn choose_pod(self, name: Option<Arc<str>>) {
        let index = name.as_ref().and_then(|name| self.with_ring_untracked(|it| it.ring().index_of(name))?);
        self.select_instance(index);
        self.absent_pod.set(if index.is_none() { name } else { None });
    }

    pub(super) fn chosen_pod(self) -> Option<String> {
        match self.focus.with(|focus| focus.instance) {
            Some(index) => self.with_ring(|shown| Some(shown.rows.get(index as usize)?.id.clone()))?,
            None => self.absent_pod.get().map(|name| name.to_string()),
        }
    }

    pub(super) fn select_zone(self, zone: Option<String>) {
        self.select_instance(None);
        self.selected_zone.set(zone);
    }

    /// Selects a token and its owner.
    pub(super) fn select_token(self, position: usize) {
        let owner = self.arc_at(position).map(|arc| arc.owner);
        self.focus.update(|focus| (focus.instance, focus.token) = (owner, Some(position)));
    }

    pub(super) fn arc_at(self, position: usize) -> Option<TokenArc> {
        self.with_ring_untracked(|displayed| displayed.diagram.arc_at(position))?
    }
}
