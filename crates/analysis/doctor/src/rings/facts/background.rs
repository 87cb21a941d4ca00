//! What the inputs show beyond single processes: which pods exist, and whether requests go through Kafka.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use ringside_cluster::access::served_configs::{IngesterId, UnreadConfig};
use ringside_cluster::answers::Answers;
use ringside_cluster::command::{Environment, Runtime};
use ringside_cluster::endpoints::ready;
use ringside_cluster::endpoints::response::{self, KUBECTL_ERROR_PREFIX, NO_RESPONSE_PREFIX, SavedResponse};
use ringside_cluster::platform::{PlatformCli, neutralize_commands};
use ringside_cluster::pod_list::{ListedPod, PodList};
use ringside_cluster::recording::RecordedSettings;
use ringside_cluster::services::PodSelection;
use ringside_cluster::traffic::{IngesterMetrics, RequestCounts, TrafficSample};
use ringside_cluster::watch::Source;
use ringside_cluster::{pasted, rhythm};
use ringside_config::{ConfigReport, ConfigValue, KafkaUse};
use ringside_engine::base::redact::redact;
use ringside_engine::base::sort;
use ringside_engine::base::time::WallTime;
use serde::de::IgnoredAny;

use super::watched::Watched;
use crate::input::excerpt::Excerpt;
use crate::input::file::is_named_like_log;
use crate::rings::facts::earlier_ring::EarlierRing;
use crate::role;

/// The command that printed a paste is looked for in this many lines at its top.
const MAX_PROMPT_LINES: usize = 5;
pub(crate) const FLAPPING_WINDOW: Duration = Duration::from_secs(600);
/// Within this time, queriers find the chunks that an ingester flushed as it left.
const SAFE_SCALE_DOWN_PAUSE: Duration = Duration::from_secs(300);
/// A process that is back needs up to two heartbeats until all copies of the ring show it.
pub(super) const RETURN_TIME: Duration = Duration::from_secs(30);

#[derive(Debug, Default, Clone)]
pub(crate) struct Background {
    /// `None` unless a config says how Kafka is used.
    pub(crate) kafka: Option<KafkaUse>,
    /// Whether a querier finds index gateways in their ring. A backend joins it even if all use DNS.
    /// `None` unless a config says so.
    pub(crate) is_gateway_ring_used: Option<bool>,
    pub(crate) needs_scheduler: bool,
    /// Whether Helm values say so.
    pub(crate) has_several_ingesters: bool,
}

impl Background {
    pub(crate) fn new(configs: &[&ConfigReport]) -> Self {
        let values = |key| configs.iter().filter_map(move |config| Some(&config.get(key)?.value));
        Self {
            kafka: KafkaUse::from_configs(configs),
            is_gateway_ring_used: configs
                .iter()
                .filter_map(|config| config.queries_through_gateway_ring())
                .max(),
            has_several_ingesters: configs
                .iter()
                .any(|config| config.topology.as_ref().is_some_and(|it| it.ingesters > Some(1))),
            needs_scheduler: values("query_scheduler.use_scheduler_ring")
                .any(|value| *value == ConfigValue::Bool(true))
                || values("frontend.scheduler_address")
                    .any(|value| matches!(value, ConfigValue::Text(address) if !address.is_empty())),
        }
    }
}

/// A watched process that has stopped responding.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct SilentProcess {
    pub(crate) last_response_at: WallTime,
    pub(crate) last_ring: Vec<Arc<str>>,
    pub(crate) runs_ingester: bool,
    /// Whether it took pushes, and queries. `None` without its metrics.
    pub(crate) takes_requests: Option<[bool; 2]>,
}

/// The pods that the user listed or queried. A process's response replaces its pod's status in
/// `ProcessEvidence`, so only this shows that a pod is missing from a list.
#[derive(Debug, Default, Clone, PartialEq)]
pub struct PodCensus {
    /// How the cluster was reached, if Ringside itself asked all its pods.
    pub(crate) live: Option<Environment>,
    /// Whether a page polls addresses, so that a paste of their responses would add nothing.
    pub is_polled: bool,
    /// The heartbeat period that watching has shown.
    pub heartbeat_period: Option<Duration>,
    /// The pods in lists, by name.
    listed: BTreeMap<String, ListedPod>,
    /// The pods that any list or description shows as down, even if another doesn't.
    pub reported_down: BTreeSet<String>,
    /// The files with a response that is cut off, or with an error of kubectl in place of a log.
    pub(crate) damaged_files: BTreeSet<String>,
    pub unread_configs: BTreeSet<UnreadConfig>,
    /// The pods that the loop over all pods queried.
    pub(crate) queried: BTreeSet<String>,
    /// For each file that begins with the command for one pod's endpoint, that pod.
    pub(crate) asked_in_prompt: BTreeMap<String, String>,
    pub(crate) excerpts: Vec<Excerpt>,
    /// Where the pods run, according to pasted commands and to logs.
    pub(crate) environment: Environment,
    /// The platform that the user wants the commands for.
    pub chosen_runtime: Option<Runtime>,
    /// The replicas of the StatefulSets that were listed with the pods.
    pub(crate) replicas: BTreeMap<String, u32>,
    /// The pods that an event shows as shutting down.
    pub(crate) stopping: BTreeSet<String>,
    /// The pods that a StatefulSet has lately deleted, in a rollout or in a scale-down, and when.
    deleted: BTreeMap<String, Option<WallTime>>,
    pub(crate) last_exits: BTreeMap<String, WallTime>,
    pub earlier_ring: Option<EarlierRing>,
    /// The logs that were added after the newest ring. That only matters for lines without a time.
    pub logs_after_rings: BTreeSet<String>,
    /// What a recording says about the settings.
    pub(crate) recorded_settings: RecordedSettings,
    pub traffic: Option<TrafficSample>,
    pub(crate) selection: PodSelection,
    /// What the processes' configurations say.
    pub(crate) ingester_ids: BTreeMap<String, String>,
    /// The ingesters that were reached at another address than their own.
    pub(crate) forwarded: BTreeSet<String>,
    /// How many processes only wait for `min_ready_duration`.
    pub(crate) countdown_count: usize,
    pub(crate) silent: BTreeMap<String, SilentProcess>,
    /// The watched processes that were seen to be down, lately enough to explain an entry that flaps.
    pub(crate) recently_down: BTreeSet<String>,
    /// The watched processes that have just begun to respond again.
    pub(crate) returning: BTreeSet<String>,
    pub(crate) watched: Watched,
    /// Whether `check` wrote down a request of its own that failed.
    pub(crate) has_own_requests: bool,
}

impl PodCensus {
    /// Adds the pods in a paste of responses and pod lists.
    pub fn add(&mut self, name: &str, text: &str) {
        self.damaged_files.remove(name);
        self.traffic = TrafficSample::parse(text).or(self.traffic.take());
        let text = redact(text);
        self.add_served_config(&text);
        let first_lines = text.trim_start().lines().take(MAX_PROMPT_LINES);
        let mut prompts = first_lines.take_while(|line| !line.starts_with('{'));
        if let Some(prompt) = prompts.find_map(Environment::from_prompt) {
            self.add_environment(&prompt);
        }
        if let Some(pod) = response::pod_in_command(&text) {
            self.asked_in_prompt.insert(name.to_owned(), pod.to_owned());
        }
        for response in response::split_responses(&neutralize_commands(&text)) {
            let saved = SavedResponse::parse(response);
            self.has_own_requests |= saved.status.is_some_and(|it| it.starts_with(NO_RESPONSE_PREFIX));
            self.countdown_count += usize::from(ready::is_counting_down(saved.body));
            let is_cut_off = saved.body.starts_with('{')
                && serde_json::from_str::<IgnoredAny>(saved.body).is_err()
                && pasted::parse(response).is_err();
            if is_cut_off || response.starts_with(KUBECTL_ERROR_PREFIX) && is_named_like_log(name) {
                self.damaged_files.insert(name.to_owned());
            }
            // `kubectl get pods -o name` puts this prefix before each name.
            let queried = saved.name.and_then(|name| name.strip_prefix("pod/"));
            self.queried.extend(queried.map(str::to_owned));
            let PodList { pods, stateful_sets, stopping, deleted, last_exits } =
                PodList::parse(response).unwrap_or_default();
            self.replicas.extend(stateful_sets);
            self.stopping.extend(stopping);
            self.deleted.extend(deleted);
            self.last_exits.extend(last_exits);
            if let Some(selection) = PodSelection::parse(response) {
                self.selection = selection;
            }
            self.reported_down
                .extend(pods.iter().filter(|it| it.is_down.is_some()).map(|it| it.name.clone()));
            // A description, or a list of one, is about a pod that the user picked.
            if pods.len() > 1 || self.is_snapshot() {
                let pods = pods.into_iter().filter(|pod| !pod.is_described);
                self.listed.extend(pods.map(|pod| (pod.name.clone(), pod)));
            }
        }
    }

    pub fn add_served_config(&mut self, text: &str) {
        self.unread_configs.extend(UnreadConfig::parse(text));
        if let Some(IngesterId { process, id }) = IngesterId::parse(text) {
            self.ingester_ids.insert(process, id);
        }
    }

    /// Adds what the rings of watched sources have shown until `at`.
    pub(crate) fn add_ring_histories(&mut self, sources: &[&Source], at: WallTime) {
        self.heartbeat_period =
            self.heartbeat_period.max(rhythm::cluster_period(sources.iter().copied(), at));
        self.watched.add(sources, at);
    }

    /// Also adds their counters, and which of them have gone silent or come back.
    pub(crate) fn add_histories(&mut self, sources: &[&Source], at: WallTime) {
        self.add_ring_histories(sources, at);
        for source in sources {
            self.recorded_settings = self.recorded_settings.or(source.recorded_settings);
            let metrics = source.history.metrics_at(at);
            let name = source.display_name(source.history.frame_at(at));
            if Answers::at(source, at).is_some_and(|answers| answers.may_hide_other_pods()) {
                // Its counters, if it has any, are those of one pod after another.
                if let Some(traffic) = &mut self.traffic {
                    traffic.unread.retain(|unread| *unread.process != *name);
                }
                continue;
            }

            self.add_watched(source, metrics.and_then(|metrics| metrics.counters.ingester()), at);
            if let Some(metrics) = metrics
                && source.history.failure_at(at).is_none()
            {
                metrics.add_to(self.traffic.get_or_insert_default(), &name, at);
            }
        }
    }

    /// Adds whether a polled source has gone silent or come back. `ingester` is from its last metrics.
    pub(crate) fn add_watched(&mut self, source: &Source, ingester: Option<IngesterMetrics>, at: WallTime) {
        let history = &source.history;
        let Some(failure) = history.failures().rfind(|failure| failure.at <= at) else { return };
        let Some(frame) = history.frame_at(at).filter(|frame| frame.at <= at) else { return };
        let name = source.display_name(Some(frame)).to_string();

        if at.since(failure.until) < Some(FLAPPING_WINDOW) {
            self.recently_down.insert(name.clone());
        }
        if frame.at < failure.at {
            let last_ring = frame.roster.entries().iter().map(|entry| Arc::clone(&entry.id)).collect();
            let runs_ingester = ingester.is_some();
            let takes_requests = history.metrics_at(at).map(|metrics| metrics.counters.takes_requests());
            self.silent.insert(
                name,
                SilentProcess { last_response_at: frame.at, last_ring, runs_ingester, takes_requests },
            );
        } else if at.since(failure.until) < Some(RETURN_TIME) || ingester.is_some_and(|it| it.is_replaying) {
            // Its first ring may be empty, and so not have its name.
            self.returning.insert(source.own_id(at).map_or(name, |id| id.to_string()));
        }
    }

    pub(crate) fn ingesters(&self) -> impl Iterator<Item = (&String, &IngesterMetrics)> + Clone {
        self.traffic.iter().flat_map(|traffic| &traffic.ingesters)
    }

    pub(super) fn runs_ingester(&self, process: &str) -> bool {
        self.traffic.as_ref().is_some_and(|traffic| traffic.ingesters.contains_key(process))
            || self.silent.get(process).is_some_and(|silent| silent.runs_ingester)
    }

    pub(super) fn rename(&mut self, process: &str, id: &str) {
        self.forwarded.insert(id.to_owned());
        if let Some(traffic) = &mut self.traffic {
            traffic.rename(process, id);
        }
        if let Some(silent) = self.silent.remove(process) {
            self.silent.insert(id.to_owned(), silent);
        }
        for names in [&mut self.returning, &mut self.recently_down] {
            if names.remove(process) {
                names.insert(id.to_owned());
            }
        }
    }

    /// Adds what one input shows about the platform. Its pod needn't be the one that a step is about.
    pub fn add_environment(&mut self, environment: &Environment) {
        self.environment = Environment { pod: None, ..std::mem::take(&mut self.environment).or(environment) };
    }

    pub(crate) fn listed(&self) -> impl Iterator<Item = &ListedPod> {
        self.listed.values()
    }

    /// Whether a list shows this pod as running.
    pub(crate) fn is_running(&self, name: &str) -> bool {
        self.listed.get(name).is_some_and(|pod| pod.is_down.is_none())
    }

    /// Whether the inputs are those of a whole installation at one moment, as a live check reads and saves them.
    pub(crate) fn is_snapshot(&self) -> bool {
        self.live.is_some() || !self.replicas.is_empty()
    }

    pub(crate) fn is_down(&self, name: &str) -> bool {
        self.listed.get(name).is_some_and(|pod| pod.is_down.is_some())
    }

    /// `None` unless requests were counted.
    pub(crate) fn counted_traffic(&self) -> Option<&TrafficSample> {
        self.traffic.as_ref().filter(|traffic| !traffic.processes.is_empty())
    }

    /// Whether a page watches rings, and nothing shows what really happens to requests.
    pub(crate) fn watches_only_rings(&self) -> bool {
        self.is_polled && self.counted_traffic().is_none()
    }

    /// The pushes and the queries that a live check saw.
    pub(crate) fn request_counts(&self) -> [RequestCounts; 2] {
        self.traffic.as_ref().map(TrafficSample::totals).unwrap_or_default()
    }

    pub(crate) fn do_requests_work(&self) -> bool {
        self.request_counts().iter().all(|counts| counts.works())
    }

    /// `None` if no Service is known to lead to the pod's HTTP port.
    pub(crate) fn gets_requests_while_unready(&self, pod: &str) -> Option<bool> {
        self.selection.publishes_unready(pod)
    }

    /// The pods that are down, and to which a Service still sends pushes or queries.
    pub(crate) fn down_in_service(&self) -> impl Iterator<Item = &str> {
        let down =
            self.listed().filter(|pod| pod.is_down.is_some() && pod.ip.is_some()).map(|pod| &*pod.name);
        down.filter(|name| role::takes_pushes(name) || role::takes_queries(name))
            .filter(|name| self.gets_requests_while_unready(name) == Some(true))
    }

    /// Whether the pod is missing because its StatefulSet has fewer replicas than its number needs.
    pub(crate) fn is_beyond_last_pod(&self, name: &str) -> bool {
        let is_beyond =
            |(set, ordinal)| self.replicas.get(set).is_some_and(|count| ordinal >= *count as usize);
        !self.contains(name) && role::split_ordinal(name).is_some_and(is_beyond)
    }

    /// The most ingesters that a scale-down has lately removed together.
    pub(crate) fn scaled_away(&self) -> Vec<&str> {
        let is_gone = |name: &str| self.is_beyond_last_pod(name) && role::may_be_ingester(name);
        let gone = self.deleted.iter().filter(|(name, _)| is_gone(name));
        largest_group(gone.map(|(name, at)| (name.as_str(), *at)).collect(), SAFE_SCALE_DOWN_PAUSE)
    }

    /// The gateway's pods, if none of them is Ready.
    pub(crate) fn unready_gateways(&self) -> Vec<&ListedPod> {
        let gateways: Vec<_> = self.listed().filter(|pod| role::is_gateway(&pod.name)).collect();
        if gateways.iter().any(|pod| pod.is_ready()) { Vec::new() } else { gateways }
    }

    /// Whether Kubernetes has been told to delete the pod, and is waiting for it to stop.
    pub(crate) fn is_being_deleted(&self, name: &str) -> bool {
        self.selection.upgrade.as_ref().is_some_and(|upgrade| upgrade.leaving.contains(name))
    }

    /// Forgets what a list has said about a pod that has since come back.
    pub fn mark_as_back(&mut self, name: &str) {
        self.reported_down.remove(name);
        if let Some(pod) = self.listed.get_mut(name) {
            *pod = ListedPod { name: name.to_owned(), place: pod.place.clone(), ..ListedPod::default() };
        }
    }

    pub(crate) fn has_list(&self) -> bool {
        !self.listed.is_empty()
    }

    pub(crate) fn were_all_queried(&self) -> bool {
        !self.queried.is_empty() || self.live.is_some()
    }

    pub(crate) fn contains(&self, name: &str) -> bool {
        self.listed.contains_key(name) || self.queried.contains(name)
    }

    /// The number of pods in each StatefulSet that is complete: numbered from 0 without a gap, and with none
    /// down. Kubernetes may hold back a pod while one with a lower number isn't running.
    pub(crate) fn statefulset_sizes(&self) -> BTreeMap<&str, usize> {
        let is_kubernetes = |pod: &&ListedPod| matches!(pod.cli(), PlatformCli::Kubectl | PlatformCli::Oc);
        let names = self.listed().filter(is_kubernetes).map(|pod| &pod.name).chain(&self.queried);
        let mut ordinals_by_set = BTreeMap::<&str, BTreeSet<usize>>::new();
        for (set, ordinal) in names.filter_map(|name| role::split_ordinal(name)) {
            ordinals_by_set.entry(set).or_default().insert(ordinal);
        }
        for pod in self.listed().filter(|pod| pod.is_down.is_some()) {
            ordinals_by_set.remove(role::workload_of(&pod.name));
        }
        ordinals_by_set.retain(|_, ordinals| ordinals.last() == Some(&(ordinals.len() - 1)));
        ordinals_by_set.into_iter().map(|(set, ordinals)| (set, ordinals.len())).collect()
    }
}

/// The names of the most events that happened within `window`. An event without a time may belong to any of them.
pub(crate) fn largest_group(mut events: Vec<(&str, Option<WallTime>)>, window: Duration) -> Vec<&str> {
    sort::by_key(&mut events, |(_, at)| *at);
    let (undated, dated) = events.split_at(events.partition_point(|(_, at)| at.is_none()));
    let groups = (0..dated.len()).map(|start| {
        let is_near = |(_, at): &(_, Option<WallTime>)| {
            at.zip(dated[start].1).and_then(|(at, first)| at.since(first)) < Some(window)
        };
        &dated[start..start + dated[start..].partition_point(is_near)]
    });
    let largest = groups.max_by_key(|group| group.len()).unwrap_or_default();

    let names: BTreeSet<_> = undated.iter().chain(largest).map(|(name, _)| *name).collect();
    names.into_iter().collect()
}
