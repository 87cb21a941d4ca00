//! Adds pasted endpoint responses (pages) and recordings, and shows each process as a source.

use std::collections::BTreeMap;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::access::address;
use ringside_cluster::access::failure::host_of;
use ringside_cluster::endpoints::response::KUBECTL_ERROR_PREFIX;
use ringside_cluster::endpoints::ring::RingPage;
use ringside_cluster::pasted::ProcessPages;
use ringside_cluster::pod_list::ListedPod;
use ringside_cluster::watch::{Source, SourceKind};
use ringside_cluster::{pasted, pod_list, recording};
use ringside_doctor::rings::facts::gather;
use ringside_doctor::rings::{ProcessEvidence, Readiness};
use ringside_engine::base::time::WallTime;

use crate::fetch::UserHeaders;
use crate::session::{ClusterSession, ReadFailure, TrackedSource};

/// The IDs of sources. A pod list may have thousands of pods, which would take too long to search for.
#[derive(Default)]
struct SourceIndex {
    by_name: BTreeMap<String, u32>,
    by_host: BTreeMap<String, u32>,
}

impl ClusterSession {
    /// Adds the pages in a text, or a recording.
    pub(super) fn add_page_text(self, name: &str, text: &str, is_example: bool) -> Result<(), ReadFailure> {
        if recording::looks_like_recording(text) {
            let sources = recording::parse(text, self.max_heartbeat_gap())
                .map_err(|error| ReadFailure::new(name, error))?;
            self.close_recording();
            for source in sources {
                let id = self.add_source(source.into());
                self.update_source(id, |tracked| tracked.is_example = is_example);
                self.select_if_first(id);
            }
            self.tracked_sources.notify();
            if is_example {
                self.replay_from_start();
            }
            return Ok(());
        }
        let mut processes = Vec::new();
        let found_page = gather::add_pages(&mut processes, name, text);
        self.saved_pages.update(|saved| {
            if found_page {
                saved.add(name, text, &processes)
            }
        });
        if processes.is_empty() {
            let remark = |reason| Err(ReadFailure { reason, may_matter: !found_page });
            if let Some(error_line) = text.lines().find(|line| line.starts_with(KUBECTL_ERROR_PREFIX)) {
                return remark(format!("Kubernetes says: {error_line}"));
            }
            if pod_list::parse(text).is_some() {
                return remark("None of these pods is one of Loki’s. Is this the right namespace?".into());
            }
            return match pasted::parse(text).map_err(|error| ReadFailure::new(name, error)) {
                Err(failure) if !found_page => Err(failure),
                // Users often save all pages of a process, so an unused one is only mentioned if it is alone.
                Err(failure) if self.find_source(|_| true).is_none() => remark(failure.reason),
                _ => Ok(()),
            };
        }
        // The processes of one text are merged already, so its pods can only match earlier sources.
        let index = self.index_sources();
        for ProcessEvidence { name, host, answer, readiness, .. } in processes {
            let origin = host.map(|host| if host.contains("://") { host } else { format!("http://{host}") });
            let origin = origin.unwrap_or_default();
            match answer {
                Ok(ProcessPages { pod: Some(pod), .. }) => self.add_listed_pod(&index, &name, &origin, pod),
                Ok(pages) => self.add_pages(&name, &origin, pages, readiness, is_example),
                Err(reason) => {
                    let id = self.source_for(&name, &origin);
                    self.update_source(id, |tracked| tracked.source.set_error(&reason));
                }
            }
        }
        self.tracked_sources.notify();
        Ok(())
    }

    /// A recording has all sources of its session. Two of them would look like one cluster whose pods come and go.
    fn close_recording(self) {
        let ids: Vec<_> = self.tracked_sources.with_untracked(|sources| {
            sources.iter().filter(|it| it.source.kind == SourceKind::Recorded).map(|it| it.id).collect()
        });
        if !ids.is_empty() {
            self.remove_where(|id, _| ids.contains(&id));
        }
    }

    fn index_sources(self) -> SourceIndex {
        let mut index = SourceIndex::default();
        self.tracked_sources.with_untracked(|sources| {
            for TrackedSource { id, source, .. } in sources {
                if !gather::is_named_after_endpoint(&source.name) {
                    index.by_name.entry(source.name.to_string()).or_insert(*id);
                }
                if !source.address.is_empty() {
                    index.by_host.entry(host_of(&source.address).to_owned()).or_insert(*id);
                }
            }
        });
        index
    }

    /// Records a pod from Kubernetes' pod list. That list has addresses without ports, so sources are matched
    /// by name or by host.
    fn add_listed_pod(self, index: &SourceIndex, name: &str, address: &str, pod: ListedPod) {
        let existing = index.by_name.get(name).or_else(|| index.by_host.get(host_of(address))).copied();
        let id = existing.unwrap_or_else(|| self.add_source(Source::new(name, address, SourceKind::Given)));
        self.update_source(id, |TrackedSource { source, .. }| {
            if source.kind == SourceKind::Polled
                || source.refusal.is_some()
                || source.history.latest_frame().is_none()
            {
                source.set_pod_status(pod);
            }
        });
    }

    /// The source of the same process, matched by address, or else by name. It is created if there is none.
    fn source_for(self, name: &str, address: &str) -> u32 {
        self.find_source(|tracked| match address {
            "" => has_name(tracked, name),
            address => address::split_origin(&tracked.source.address).0 == address,
        })
        .unwrap_or_else(|| self.add_source(Source::new(name, address, SourceKind::Given)))
    }

    fn add_pages(
        self,
        name: &str,
        origin: &str,
        mut pages: ProcessPages,
        readiness: Option<Readiness>,
        is_example: bool,
    ) {
        let name = if origin.is_empty() { name.to_owned() } else { address::display_name(origin).to_owned() };
        let address_for =
            |path: &str| if origin.is_empty() { String::new() } else { format!("{origin}{path}") };
        let ingester_ring = pages.ring.take().map(|page| (name.clone(), address_for("/ring"), page));
        let other_rings = pages.others.drain(..).map(|other| match other.kind {
            // The path in the address identifies the ring.
            Some(kind) => {
                let path = kind.preset(false).page;
                (format!("{name} {}", kind.name()), format!("{origin}{path}"), other.page)
            }
            None => (name.clone(), address_for(""), other.page),
        });
        let mut first_id = None;
        for (name, address, page) in ingester_ring.into_iter().chain(other_rings) {
            first_id.get_or_insert(self.add_ring_page(&name, &address, pages.at, &page));
        }
        if !pages.is_empty() || readiness.is_some() {
            let id = *first_id.get_or_insert_with(|| self.source_for(&name, origin));
            self.update_source(id, |tracked| {
                tracked.source.memberlist = pages.memberlist.or(tracked.source.memberlist.take());
                tracked.source.has_no_memberlist |= pages.has_no_memberlist;
                tracked.source.metrics = pages.metrics.or(tracked.source.metrics.take());
                tracked.source.partitions = pages.partitions.or(tracked.source.partitions.take());
                tracked.source.readiness = readiness.or(tracked.source.readiness);
                tracked.source.clear_error();
            });
        }
        let Some(first_id) = first_id else { return };
        self.update_source(first_id, |tracked| tracked.is_example = is_example);
        // Select the new source, unless it has no ring or the selected one is being polled.
        let has_ring = |tracked: &mut TrackedSource| tracked.source.history.latest_frame().is_some();
        let new_has_ring = self.update_source(first_id, has_ring) == Some(true);
        let should_stay_selected =
            |tracked: &mut TrackedSource| has_ring(tracked) && (tracked.poller.is_some() || !new_has_ring);
        if self.selected_source_id.get_untracked().and_then(|id| self.update_source(id, should_stay_selected))
            != Some(true)
        {
            self.selected_source_id.set(Some(first_id));
        }
    }

    /// Adds a ring page to its process's source, creating the source if needed. Returns the source's ID.
    fn add_ring_page(self, name: &str, address: &str, at: Option<WallTime>, page: &RingPage) -> u32 {
        // If the page belongs to this source, returns the source's ID and whether the page is newer than its
        // last one.
        let match_source = |tracked: &TrackedSource| {
            let is_same_source = match address {
                "" => has_name(tracked, name),
                address => *tracked.source.address == *address,
            };
            let last =
                tracked.source.history.latest_frame().filter(|_| is_same_source).map(|last| last.to_page());
            let is_newer = last.as_ref().is_none_or(|last| last.could_precede(page));
            let is_older = || last.as_ref().is_some_and(|last| page.could_precede(last));
            (is_same_source && (is_newer || is_older())).then_some((tracked.id, is_newer))
        };
        let existing = self.tracked_sources.with_untracked(|sources| sources.iter().find_map(match_source));
        let (id, is_newer) = existing
            .unwrap_or_else(|| (self.add_source(Source::new(name, address, SourceKind::Given)), true));
        // Skip an older page. A dump of all of a process's endpoints contains the ring twice, and the copy
        // from the KV store is slightly older.
        if !is_newer {
            return id;
        }
        // The history has no place for a time in the future.
        let at = at.unwrap_or_else(|| page.evaluation_time(None)).min(browser::wall_clock());
        self.update_source(id, |tracked| {
            tracked.source.history.record(at, page, self.max_heartbeat_gap());
            tracked.source.clear_error();
            tracked.failure = None;
        });
        id
    }

    pub(crate) fn select_if_first(self, id: u32) {
        self.selected_source_id.maybe_update(|selected| *selected.get_or_insert(id) == id);
    }

    pub(crate) fn add_source(self, source: Source) -> u32 {
        let id = self.next_id();
        let tracked = TrackedSource {
            id,
            source,
            is_example: false,
            is_followed: false,
            poller: None,
            secret_url: String::new(),
            headers: UserHeaders::default(),
            extra_pages: Default::default(),
            abort_controller: None,
            failure: None,
            last_latency: None,
            responded_at: None,
        };
        self.tracked_sources.update_untracked(|sources| sources.push(tracked));
        id
    }
}

/// Whether a source is called `name`. Always false if `name` is an endpoint's name rather than a process's,
/// because that identifies no source.
fn has_name(tracked: &TrackedSource, name: &str) -> bool {
    *tracked.source.name == *name && !gather::is_named_after_endpoint(name)
}
