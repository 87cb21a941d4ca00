//! The field of the step "Read the ring again". Elsewhere, a second ring may be another pod's. Here it replaces the first.

use std::time::Duration;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::watch::SourceKind;
use ringside_doctor::input::PASTE_NAME;
use ringside_doctor::rings::facts::earlier_ring::{EarlierRing, shows_as_back};
use ringside_doctor::rings::facts::gather;

use crate::live::polling::format_coarse_age;
use crate::session::ClusterSession;

/// The attribute that marks such a field.
pub(super) const NEW_RING_ATTRIBUTE: &str = "data-new-ring";

/// The two rings may be from different pods.
const MAX_CLOCK_DIFFERENCE: Duration = Duration::from_secs(5);

impl ClusterSession {
    /// A text without a ring, such as an error of curl, outdates nothing.
    pub(crate) fn add_new_ring(self, text: &str) {
        let mut found = Vec::new();
        gather::add_pages(&mut found, PASTE_NAME, text);
        let rings: Vec<_> = found.iter().filter_map(|it| it.answer.as_ref().ok()?.ring.as_ref()).collect();
        if rings.is_empty() || untrack(|| self.has_only_examples()) {
            return self.add_text(text);
        }

        let read_at = rings.iter().map(|ring| ring.evaluation_time(None)).max();
        let earlier_at = self.saved_pages.with_untracked(|saved| {
            saved.processes.iter().filter_map(|process| Some(process.ring()?.evaluation_time(None))).max()
        });
        if let Some(age) = earlier_at.zip(read_at).and_then(|(earlier, new)| earlier.since(new))
            && age > MAX_CLOCK_DIFFERENCE
        {
            let age = format_coarse_age(age);
            self.input_error.set(Some(format!(
                "That ring is {age} older than the one before, so it can’t show a repair. Run the command again."
            )));
            return request_animation_frame(|| browser::scroll_up_to("main"));
        }

        let is_back = |name: &str| rings.iter().all(|ring| shows_as_back(ring, name));
        let mut saved = std::mem::take(&mut *self.saved_pages.write());
        saved.processes.retain(|process| match process.answer.as_ref().ok().and_then(|it| it.pod.as_ref()) {
            Some(pod) => !is_back(&pod.name),
            None => false,
        });
        for ring in &rings {
            ring.desc.ingesters.keys().filter(|id| is_back(id)).for_each(|id| saved.census.mark_as_back(id));
        }
        saved.census.traffic = None;
        saved.census.earlier_ring = Some(EarlierRing { at: earlier_at, has_fault: true });

        let outdated: Vec<_> = self.tracked_sources.with_untracked(|sources| {
            let is_kept = |name: &str| saved.processes.iter().any(|process| process.name == name);
            let given =
                sources.iter().filter(|it| it.source.kind == SourceKind::Given && !is_kept(&it.source.name));
            given.map(|tracked| tracked.id).collect()
        });
        let layout = self.layout_choice.get_untracked();
        self.remove_where(|id, _| outdated.contains(&id));
        self.layout_choice.set(layout);
        self.saved_pages.set(saved);
        self.add_text(text);
    }
}
