//! A pretended cluster, followed round by round as the web UI does. The doctor's tests also compile this file.

use std::collections::BTreeMap;
use std::time::Duration;

use ringside_cluster::access::discovery::Discovery;
use ringside_cluster::endpoints::ring;
use ringside_cluster::follow::FollowedCluster;
use ringside_cluster::follow::answer::{Answers, ListingFailure, Reply, Response, ServedCluster};
use ringside_cluster::follow::pod::PodState;
use ringside_cluster::follow::round::Visit;
use ringside_cluster::watch::{Source, SourceKind};
use ringside_engine::base::time::WallTime;
use serde_json::json;

pub(super) const INTERVAL: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fault {
    /// The process is gone, and Kubernetes hasn't noticed.
    Refuses,
    CrashLoop,
    Forbidden,
    /// The pod answers, and has a ring of its own.
    Alone,
}

/// Ingesters named `loki-0` and so on, and the state of the page that follows them.
pub(super) struct Rig {
    pub(super) pod_count: usize,
    /// Each fault with the Unix time at which it began.
    faults: BTreeMap<usize, (Fault, i64)>,
    pub(super) now_secs: i64,
    pub(super) cluster: FollowedCluster,
    pub(super) sources: BTreeMap<String, Source>,
}

pub(super) fn response(status: u16, body: &str) -> Response {
    Response { status, body: body.to_owned() }
}

impl Rig {
    pub(super) fn new(pod_count: usize) -> Self {
        let (faults, sources) = (BTreeMap::new(), BTreeMap::new());
        Self { pod_count, faults, now_secs: 1_790_000_000, cluster: FollowedCluster::default(), sources }
    }

    pub(super) fn now(&self) -> WallTime {
        WallTime::from_unix_secs(self.now_secs)
    }

    pub(super) fn break_pod(&mut self, pod: usize, fault: Fault) {
        self.faults.insert(pod, (fault, self.now_secs));
    }

    fn has(&self, pod: usize, fault: Fault) -> bool {
        self.faults.get(&pod).is_some_and(|(own, _)| *own == fault)
    }

    pub(super) fn discovery(&self) -> Discovery {
        let item = |pod: usize| {
            let is_down = self.has(pod, Fault::CrashLoop);
            let state = if is_down { json!({"waiting": {"reason": "CrashLoopBackOff"}}) } else { json!({}) };
            json!({
                "metadata": {"name": format!("loki-{pod}"), "namespace": "logs"},
                "status": {"phase": "Running", "containerStatuses": [{"name": "loki", "ready": !is_down, "state": state}]},
            })
        };
        let running = (0..self.pod_count).filter(|pod| !self.has(*pod, Fault::CrashLoop));
        Discovery {
            rings: running.map(|pod| format!("/relay/namespaces/logs/pods/loki-{pod}/proxy/ring")).collect(),
            pods: json!({"kind": "PodList", "items": (0..self.pod_count).map(item).collect::<Vec<_>>()}),
            ..Discovery::default()
        }
    }

    pub(super) fn ring_of(&self, viewer: usize) -> ring::RingPage {
        let is_known =
            |pod: &usize| *pod == viewer || !self.has(*pod, Fault::Alone) && !self.has(viewer, Fault::Alone);
        let shard = |pod: usize| {
            let heartbeat = match self.faults.get(&pod) {
                Some((Fault::Refuses | Fault::CrashLoop, since)) => *since,
                _ => self.now_secs,
            };
            let state = if self.now_secs - heartbeat > 60 { "UNHEALTHY" } else { "ACTIVE" };
            let (id, address) = (format!("loki-{pod}"), format!("10.0.{}.{}:9095", pod / 200, pod % 200 + 1));
            json!({
                "id": id, "state": state, "address": address, "timestamp": heartbeat,
                "registered_timestamp": 1_780_000_000, "tokens": [pod * (4_000_000_000 / self.pod_count) + 1],
            })
        };
        let shards: Vec<_> = (0..self.pod_count).filter(is_known).map(shard).collect();
        ring::parse(&json!({"shards": shards, "now": self.now_secs}).to_string()).unwrap()
    }

    pub(super) fn answer(&self, visit: &Visit) -> Answers {
        let pod = visit.pod.trim_start_matches("loki-").parse().unwrap();
        let ready = match self.faults.get(&pod) {
            Some((Fault::Refuses, _)) => response(502, "connection refused"),
            Some((Fault::Forbidden, _)) => response(403, "pods is forbidden"),
            _ => response(200, "ready\n"),
        };
        let mut answers = Answers::new(Reply::from_ready(Some(&ready)));
        answers.ring =
            (visit.wants_ring && answers.reply.is_answer()).then(|| (self.now(), self.ring_of(pod)));
        answers
    }

    pub(super) fn list(&mut self, listing: Result<Discovery, ListingFailure>) {
        self.now_secs += 5;
        assert!(self.cluster.start_round(self.now(), INTERVAL));
        let listing = listing.map(|discovery| ServedCluster { discovery, observed: Vec::new() });
        self.cluster.on_listing(listing, self.now(), INTERVAL);
    }

    /// Plays one round, and returns its visits.
    pub(super) fn round(&mut self) -> Vec<Visit> {
        self.list(Ok(self.discovery()));
        let (now, mut visits) = (self.now(), Vec::new());
        while let Some(visit) = self.cluster.next_visit(now) {
            let answers = self.answer(&visit);
            self.cluster.on_answers(&visit, &answers, now);
            if visit.wants_ring {
                let new_source = || Source::new(&visit.pod, &visit.ring_path, SourceKind::Polled);
                answers.record(
                    self.sources.entry(visit.pod.clone()).or_insert_with(new_source),
                    now,
                    INTERVAL * 6,
                );
            }
            visits.push(visit);
        }
        assert!(self.cluster.publish(now, INTERVAL));
        let kept = self.cluster.histories_to_keep(|name| self.sources.contains_key(name));
        self.sources.retain(|name, _| kept.contains(&**name));
        visits
    }

    pub(super) fn rounds(&mut self, count: usize) -> Vec<Visit> {
        (0..count).flat_map(|_| self.round()).collect()
    }

    pub(super) fn lose_contact(&mut self) {
        self.list(Err(ListingFailure::ServerSilent));
        assert!(self.cluster.publish(self.now(), INTERVAL));
    }

    pub(super) fn state_of(&self, name: &str) -> PodState {
        self.cluster.pods().iter().find(|pod| pod.name == name).unwrap().state(self.now())
    }
}
