//! The field of the step "Read the ring again". Elsewhere, a second ring is compared with the first. Here it is newer.

use leptos::prelude::*;
use ringside_cluster::watch::SourceKind;
use ringside_doctor::input::PASTE_NAME;
use ringside_doctor::rings::facts::gather;
use ringside_doctor::rings::repair::shows_as_back;

use crate::session::ClusterSession;

/// The attribute that marks such a field.
pub(super) const NEW_RING_ATTRIBUTE: &str = "data-new-ring";

impl ClusterSession {
    /// A text without a ring, such as an error of curl, outdates nothing.
    pub(crate) fn add_new_ring(self, text: &str) {
        let mut found = Vec::new();
        gather::add_pages(&mut found, PASTE_NAME, text);
        let rings: Vec<_> = found.iter().filter_map(|it| it.answer.as_ref().ok()?.ring.as_ref()).collect();
        if rings.is_empty() || untrack(|| self.has_only_examples()) {
            return self.add_text(text);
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
        saved.census.logs_before_new_ring =
            Some(self.files.with_untracked(|files| files.iter().map(|file| file.name.clone()).collect()));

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
