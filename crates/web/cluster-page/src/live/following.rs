//! Sends the requests that a `FollowedCluster` asks for, and hands its results to the rest of the page.

use std::collections::BTreeSet;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::access::address::sibling_endpoint;
use ringside_cluster::access::discovery::DISCOVERY_PATH;
use ringside_cluster::endpoints::ring;
use ringside_cluster::follow::answer::{Answers, Reply, parse_discovery};
use ringside_cluster::follow::round::Visit;
use ringside_cluster::follow::{Coverage, FollowedCluster};
use ringside_cluster::watch::{Source, SourceKind};

use crate::fetch::fetch_from_server;
use crate::session::ClusterSession;

impl ClusterSession {
    /// Starts following the cluster that this site's server was started for, which replaces any examples.
    pub(crate) fn follow_cluster(self) {
        if self.followed.with_untracked(Option::is_none) {
            self.drop_examples();
            self.followed.set(Some(FollowedCluster::default()));
        }
    }

    /// Changes the cluster. The UI only updates when it publishes its results.
    fn update_followed<T>(self, modify: impl FnOnce(&mut FollowedCluster) -> T) -> Option<T> {
        self.followed.update_untracked(|cluster| cluster.as_mut().map(modify))
    }

    /// Shows new results, and starts a round if one is due. Call this several times per second.
    pub(crate) fn poll_cluster(self) {
        let (now, interval) = (browser::wall_clock(), self.poll_interval.get_untracked());
        if self.update_followed(|cluster| cluster.publish(now, interval)) == Some(true) {
            self.show_results();
        }
        if browser::is_tab_hidden()
            || self.update_followed(|cluster| cluster.start_round(now, interval)) != Some(true)
        {
            return;
        }
        wasm_bindgen_futures::spawn_local(async move {
            let listing = parse_discovery(fetch_from_server(DISCOVERY_PATH).await);
            self.update_followed(|cluster| cluster.on_listing(listing, browser::wall_clock(), interval));
            self.start_visits();
        });
    }

    fn start_visits(self) {
        while let Some(visit) =
            self.update_followed(|cluster| cluster.next_visit(browser::wall_clock())).flatten()
        {
            wasm_bindgen_futures::spawn_local(async move {
                let answers = ask_pod(&visit).await;
                self.record_answers(&visit, &answers);
                self.start_visits();
            });
        }
    }

    fn record_answers(self, visit: &Visit, answers: &Answers) {
        let now = browser::wall_clock();
        if self.update_followed(|cluster| cluster.on_answers(visit, answers, now)).is_none() {
            return;
        }
        let new_source = || {
            let id = self.add_source(Source::new(&visit.pod, &visit.ring_path, SourceKind::Polled));
            self.update_source(id, |tracked| tracked.is_followed = true);
            id
        };
        if let Some(id) = self.source_of_pod(&visit.pod).or_else(|| visit.wants_ring.then(new_source)) {
            let max_heartbeat_gap = untrack(|| self.max_heartbeat_gap());
            self.update_source(id, |tracked| answers.record(&mut tracked.source, now, max_heartbeat_gap));
        }
    }

    fn source_of_pod(self, name: &str) -> Option<u32> {
        self.find_source(|tracked| tracked.is_followed && *tracked.source.name == *name)
    }

    fn show_results(self) {
        let results = self.update_followed(|cluster| {
            let kept = cluster.histories_to_keep(|name| self.source_of_pod(name).is_some());
            let kept: BTreeSet<_> = kept.into_iter().map(str::to_owned).collect();
            (kept, cluster.shown().and_then(|name| self.source_of_pod(name)))
        });
        let Some((kept, shown_id)) = results else { return };
        self.tracked_sources.update(|sources| {
            sources.retain(|tracked| !tracked.is_followed || kept.contains(&*tracked.source.name));
        });
        // A ring that the user pasted stays selected.
        let selected_id = self.selected_source_id.get_untracked();
        let is_followed = selected_id.and_then(|id| self.update_source(id, |tracked| tracked.is_followed));
        let new_id = match is_followed {
            Some(false) => selected_id,
            Some(true) => shown_id.or(selected_id),
            None => shown_id,
        };
        if new_id != selected_id {
            self.selected_source_id.set(new_id);
        }
        self.followed.notify();
    }

    /// How much of the cluster the verdict covers; `None` if it is about a time in the past.
    pub(crate) fn coverage(self) -> Option<Coverage> {
        self.with_followed(FollowedCluster::coverage)?.filter(|_| self.cursor.get().is_none())
    }

    /// Draws this pod's ring, as soon as it is there.
    pub(crate) fn show_pod(self, name: &str) {
        self.followed.update(|cluster| cluster.iter_mut().for_each(|cluster| cluster.show(name)));
        let any_pod = || self.find_source(|tracked| tracked.is_followed);
        if let Some(id) = self.source_of_pod(name).or_else(any_pod) {
            self.show_ring_of(id);
        }
    }
}

async fn ask_pod(visit: &Visit) -> Answers {
    let fetch = async |path| fetch_from_server(&sibling_endpoint(&visit.ring_path, path)).await;
    let mut answers = Answers::new(Reply::from_ready(fetch("/ready").await.as_ref()));
    if !answers.reply.is_answer() || !visit.wants_ring {
        return answers;
    }
    let response = fetch_from_server(&visit.ring_path).await.filter(|response| response.status == 200);
    answers.ring =
        response.and_then(|response| Some((browser::wall_clock(), ring::parse(&response.body).ok()?)));
    if visit.wants_members {
        answers.memberlist = fetch("/memberlist").await;
    }
    if visit.wants_partitions {
        answers.partitions = fetch("/partition-ring").await;
    }
    answers
}
