//! Reads everything about one installation: its objects, its pods' endpoints, its configuration and its logs.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::future::join_all;
use ringside_cluster::access::discovery::MAX_DISCOVERED_PODS;
use ringside_cluster::endpoints::memberlist;
use ringside_cluster::platform::neutralize_commands;
use ringside_cluster::traffic::TrafficSample;
use ringside_cluster::upgrade::{StartError, Upgrade};
use ringside_config::{FLAGS_COMMENT, examine, mask_config};
use ringside_doctor::case::followed::find_start_error;
use ringside_doctor::logs::LogAnalyzer;
use ringside_engine::base::time::WallTime;
use serde_json::Value;

use super::client::{Client, Listing, LogRange, MAX_LOG_LINES, RECENT_SECS, Request};
use super::gateway::{self, Upstreams};
use super::installation::Installation;
use super::objects::{ConfigMap, Event, Pod, Service, StatefulSet};
use super::server::{self, LokiPod, Product, ServerSettings};
use super::upgrade;
use crate::clock;
use crate::remote::{
    Budget, Endpoint, Failure, NoText, ProcessResponses, Response, Secrets, TrafficReader, response_text,
};

/// The most pods whose logs are read. Pods with the same trouble write the same lines.
const MAX_LOGS: usize = 24;

/// The most pods that are asked for a ring other than the ingesters'. That is enough to see them disagree.
const MAX_OTHER_RING_COPIES: usize = 3;

/// A page is waiting for the list of pods meanwhile.
const START_ERROR_TIMEOUT: Duration = Duration::from_secs(2);

pub(super) struct Survey {
    pub(super) now: WallTime,
    pub(super) installation: Installation,
    pub(super) located: LocatedPods,
    pub(super) stateful_sets: Result<Vec<StatefulSet>, Failure>,
    pub(super) services: Result<Vec<Service>, Failure>,
    pub(super) events: Result<Vec<Event>, Failure>,
    /// One for each running pod, in the order of `located.pods`, up to `MAX_DISCOVERED_PODS`.
    pub(super) processes: Vec<ProcessResponses>,
    /// That of an ingester, and that of a pod outside its memberlist, if there is one.
    pub(super) configs: Vec<Config>,
    pub(super) logs: Vec<Log>,
    pub(super) traffic: TrafficSample,
}

pub(crate) struct LocatedPods {
    /// Ingesters first.
    pub(crate) pods: Vec<LokiPod>,
    /// The name of an ingester's ConfigMap, and the configuration in it.
    pub(super) config_file: Option<(String, Result<String, Failure>)>,
    /// The pods that were asked for `/config` in vain.
    pub(super) missing_configs: Vec<(String, NoText)>,
    pub(super) secrets: Secrets,
    pub(super) upstreams: Upstreams,
}

impl LocatedPods {
    /// A file for each `/config` that failed.
    pub(crate) fn unread_config_files(&self) -> Vec<(String, String)> {
        self.missing_configs.iter().filter_map(|(pod, reason)| reason.to_file(pod, &self.secrets)).collect()
    }
}

/// A configuration with its secrets masked.
pub(crate) struct Config {
    pub(super) source: ConfigSource,
    pub(crate) text: String,
}

impl Config {
    pub(super) fn pod(&self) -> Option<&str> {
        match &self.source {
            ConfigSource::Pod(pod) => Some(pod),
            ConfigSource::ConfigMap(_) => None,
        }
    }
}

pub(super) enum ConfigSource {
    /// The `/config` of a pod, which has the values of its flags and variables too.
    Pod(String),
    ConfigMap(String),
}

pub(super) struct Log {
    pub(super) pod: String,
    pub(super) range: LogRange,
    pub(super) result: Result<Response, Failure>,
}

impl Survey {
    pub(super) async fn take(client: &Client, budget: &Budget, installation: Installation) -> Self {
        let (now, id) = (clock::system_now(), &installation.id);
        let namespace = Some(&*id.namespace);
        let is_recent =
            |event: &Event| event.age_secs(now) <= RECENT_SECS && concerns(event, &installation.pods);
        let read_pods = async {
            let mut located = locate_pods(client, budget, &installation).await;
            let processes = read_processes(client, budget, &located.pods).await;
            let responding: BTreeSet<_> = processes
                .iter()
                .filter(|process| process.has_usable_response())
                .map(|it| &*it.name)
                .collect();
            let wanted_logs = choose_logs(&installation.pods, &located.pods, &responding, now);
            let logs = join_all(wanted_logs.into_iter().map(|(pod, range)| async move {
                let result = budget.retry(|| client.get(Request::Log { pod: &pod, range })).await;
                Log { pod: pod.name, range, result }
            }));
            let serving =
                located.pods.iter().filter(|pod| pod.has_counters() && responding.contains(&*pod.name));
            let serving: Vec<_> = serving.cloned().collect();
            let mut reader = TrafficReader::for_check();
            let traffic = reader.read(serving.iter().map(|pod| (&*pod.name, pod)), &processes, async |pod| {
                pod.excuse_closed_port(budget.retry(|| client.proxy(pod, Endpoint::METRICS, "")).await)
            });
            let configs = read_configs(client, budget, &mut located, &processes);
            let (logs, configs, mut traffic) = tokio::join!(logs, configs, traffic);
            settle_flushes(client, budget, &serving, &mut traffic).await;
            (located, processes, (logs, configs, traffic))
        };
        let (stateful_sets, services, events, (located, processes, (logs, configs, traffic))) = tokio::join!(
            installation.stateful_sets(client, budget),
            installation.services(client, budget),
            client.list(budget, Listing::Events, namespace, is_recent),
            read_pods,
        );
        Self {
            now,
            installation,
            located,
            stateful_sets,
            services,
            events,
            processes,
            configs,
            logs,
            traffic,
        }
    }

    /// Takes the survey again if a pod couldn't be read because it was removed meanwhile, as in a scale-down. Skipping
    /// that pod wouldn't do, because the rings that were read before still count on it.
    pub(super) async fn repeat_if_outdated(self, client: &Client, timeout: Duration) -> Self {
        let unread: Vec<_> = self.installation.pods.iter().filter(|pod| self.has_failed_on(pod)).collect();
        if unread.is_empty() {
            return self;
        }
        let budget = Budget::new(timeout);
        let mut current = Installation { id: self.installation.id.clone(), pods: Vec::new() };
        if current.refresh(client, &budget).await.is_err() || current.pods.is_empty() {
            return self;
        }
        // A StatefulSet gives a new pod the name of the old one.
        let exists = |old: &&Pod| current.pods.iter().any(|pod| pod.metadata.uid == old.metadata.uid);
        if unread.iter().all(exists) { self } else { Self::take(client, &budget, current).await }
    }

    fn has_failed_on(&self, pod: &Pod) -> bool {
        let name = &pod.metadata.name;
        self.processes
            .iter()
            .any(|it| it.name == *name && it.results.iter().any(|(_, result)| result.is_err()))
            || self.traffic.unread.iter().any(|it| it.process == *name)
            || self.located.missing_configs.iter().any(|(asked, _)| asked == name)
            || self.logs.iter().any(|log| log.pod == *name && log.result.is_err())
    }
}

/// A counter keeps a failure until the pod restarts, and a quiet ingester rarely flushes during a check. An old Loki
/// has no such counter at all.
async fn settle_flushes(client: &Client, budget: &Budget, pods: &[LokiPod], traffic: &mut TrafficSample) {
    let in_doubt = pods.iter().filter(|pod| traffic.has_unsettled_flushes(&pod.name));
    let logs = join_all(in_doubt.take(MAX_LOGS).map(|pod| async move {
        (pod, budget.retry(|| client.get(Request::Log { pod, range: LogRange::FlushRetries })).await)
    }));
    for (pod, result) in logs.await {
        if let Ok(log) = response_text(result)
            && log.lines().count() < MAX_LOG_LINES
        {
            traffic.settle_flushes(&pod.name, &log);
        }
    }
}

/// Lists an installation's pods again, with its StatefulSets and Services, and locates them.
pub(crate) async fn list_again(
    client: &Client,
    budget: &Budget,
    installation: &mut Installation,
) -> Result<(Value, LocatedPods), Failure> {
    installation.refresh(client, budget).await?;
    let (sets, services, located) = tokio::join!(
        installation.stateful_sets(client, budget),
        installation.services(client, budget),
        locate_pods(client, budget, installation),
    );
    let mut upgrade =
        upgrade::find(&installation.pods, sets.as_deref().unwrap_or_default(), clock::system_now());
    upgrade.error = read_start_error(client, installation, &located, &upgrade).await;
    let selection =
        installation.selection(client, &located.pods, &located.upstreams, services.as_deref().ok(), upgrade);
    let others = sets.iter().flatten().map(StatefulSet::to_json).chain([selection]).collect();
    Ok((installation.to_json(others, clock::system_now()), located))
}

/// Reads why the first new pod that has crashed did so.
async fn read_start_error(
    client: &Client,
    installation: &Installation,
    located: &LocatedPods,
    upgrade: &Upgrade,
) -> Option<StartError> {
    let has_exited = |pod: &LokiPod| {
        let objects = installation.pods.iter().filter(|object| object.metadata.name == pod.name);
        let mut statuses = objects.flat_map(|object| &object.status.container_statuses);
        statuses.any(|it| {
            it.name == pod.container && (it.state.terminated.is_some() || it.last_state.terminated.is_some())
        })
    };
    let pod = located
        .pods
        .iter()
        .find(|pod| upgrade.new.contains(&pod.name) && !pod.is_ready && has_exited(pod))?;
    let range = if pod.is_running { LogRange::Previous } else { LogRange::End };
    let budget = Budget::new(START_ERROR_TIMEOUT);
    let log = response_text(budget.retry(|| client.get(Request::Log { pod, range })).await).ok()?;

    let mut analyzer = LogAnalyzer::new();
    analyzer.begin_file("log");
    analyzer.feed(located.secrets.mask_log(&format!("[pod/{}/loki] ", pod.name), &log).as_bytes());
    let mut error = find_start_error(&analyzer.finish(), &[&pod.name])?;
    // The page trusts no command in its input, and has a step of its own.
    for advice in [&mut error.check, &mut error.fix] {
        if neutralize_commands(advice) != *advice {
            advice.clear();
        }
    }
    Some(error)
}

/// Whether an event is about one of the pods or their owners, and not about an earlier pod of the same name.
fn concerns(event: &Event, pods: &[Pod]) -> bool {
    let object = &event.involved_object;
    let is_object =
        |name: &str, uid: &str| name == object.name && (object.uid.is_empty() || uid == object.uid);
    (event.r#type == "Warning" || matches!(&*event.reason, "Killing" | "SuccessfulDelete"))
        && pods.iter().map(|pod| &pod.metadata).any(|pod| {
            is_object(&pod.name, &pod.uid)
                || pod.owner_references.iter().any(|it| is_object(&it.name, &it.uid))
        })
}

/// Reads the pods' ConfigMaps, to learn where each pod listens.
pub(crate) async fn locate_pods(
    client: &Client,
    budget: &Budget,
    installation: &Installation,
) -> LocatedPods {
    let namespace = &*installation.id.namespace;
    let sources: BTreeSet<_> = installation.pods.iter().filter_map(server::config_source).collect();
    let mut reads = Vec::new();
    for (name, key) in sources {
        reads.push(async move {
            let result =
                budget.retry(|| client.get_object::<ConfigMap>(Request::ConfigMap { namespace, name })).await;
            ((name, key), result.map(|mut config_map| config_map.data.remove(key).unwrap_or_default()))
        });
    }
    let (files, upstreams) =
        tokio::join!(join_all(reads), gateway::read_upstreams(client, budget, namespace, &installation.pods));
    let mut files: BTreeMap<_, _> = files.into_iter().collect();
    let (mut secrets, mut settings) = (Secrets::default(), BTreeMap::new());
    for (source, text) in files.iter().filter_map(|(source, file)| Some((*source, file.as_ref().ok()?))) {
        mask_config(text, "", &mut |key, value| secrets.add(key, value));
        settings.insert(source, ServerSettings::from_config(text));
    }
    let (mut pods, no_settings) = (Vec::new(), ServerSettings::default());
    for pod in &installation.pods {
        for container in &pod.spec.containers {
            container.env.iter().for_each(|variable| secrets.add(&variable.name, &variable.value));
            server::flags(container).into_iter().for_each(|(name, value)| secrets.add(name, value));
        }
        let source = server::config_source(pod);
        let settings = source.and_then(|source| settings.get(&source)).unwrap_or(&no_settings);
        pods.extend(LokiPod::new(pod, settings).map(|pod| (pod, source)));
    }
    pods.sort_by_key(|(pod, _)| !pod.is_ingester());
    let config_file = pods.first().and_then(|(_, source)| files.remove_entry(source.as_ref()?));
    LocatedPods {
        pods: pods.into_iter().map(|(pod, _)| pod).collect(),
        config_file: config_file.map(|((name, _), file)| (name.to_owned(), file)),
        missing_configs: Vec::new(),
        secrets,
        upstreams: upstreams.unwrap_or_default(),
    }
}

async fn read_processes(client: &Client, budget: &Budget, pods: &[LokiPod]) -> Vec<ProcessResponses> {
    use Endpoint as E;

    let running: Vec<_> = pods.iter().filter(|pod| pod.is_running).take(MAX_DISCOVERED_PODS).collect();
    let mut plans: Vec<Vec<_>> = running
        .iter()
        .map(|pod| [E::RING, E::READY, E::MEMBERLIST].into_iter().filter(|it| pod.serves(*it)).collect())
        .collect();
    for ring in [E::PARTITION_RING, E::COMPACTOR_RING, E::SCHEDULER_RING, E::INDEX_GATEWAY_RING] {
        let mut serving: Vec<_> =
            running.iter().zip(&mut plans).filter(|(pod, _)| pod.serves(ring)).collect();
        serving.sort_by_key(|(pod, _)| !pod.is_ready);
        serving.into_iter().take(MAX_OTHER_RING_COPIES).for_each(|(_, plan)| plan.push(ring));
    }
    join_all(running.into_iter().zip(&plans).map(|(pod, plan)| {
        let get = async move |endpoint| budget.retry(|| client.proxy(pod, endpoint, "")).await;
        ProcessResponses::read(pod.name.clone(), None, plan, get)
    }))
    .await
}

/// In a split, a difference between the two sides is the likeliest cause.
async fn read_configs(
    client: &Client,
    budget: &Budget,
    located: &mut LocatedPods,
    processes: &[ProcessResponses],
) -> Vec<Config> {
    let responding =
        processes.iter().find(|process| process.has_usable_response()).map(|process| &process.name);
    let Some(first) = read_config(client, budget, located, |pod| Some(&pod.name) == responding).await else {
        return Vec::new();
    };
    let ip = located.pods.iter().find(|pod| Some(&*pod.name) == first.pod()).map(|pod| pod.ip.clone());
    let lacks_first = |process: &&ProcessResponses| {
        let response = process.result(Endpoint::MEMBERLIST).and_then(|result| result.as_ref().ok());
        let page = response.and_then(|response| memberlist::parse(&response.text()));
        page.zip(ip.as_ref()).is_some_and(|(page, ip)| page.members.iter().all(|member| member.addr != *ip))
    };
    let second = match processes.iter().filter(|process| Some(&process.name) != responding).find(lacks_first)
    {
        Some(other) => read_config(client, budget, located, |pod| pod.name == other.name).await,
        None => None,
    };
    [first].into_iter().chain(second.filter(|config| config.pod().is_some())).collect()
}

/// Reads the running configuration of the first pod that `may_ask` allows, or else takes the file.
pub(crate) async fn read_config(
    client: &Client,
    budget: &Budget,
    located: &mut LocatedPods,
    may_ask: impl Fn(&LokiPod) -> bool,
) -> Option<Config> {
    let LocatedPods { pods, config_file, missing_configs, secrets, .. } = located;
    let first = pods.first().filter(|pod| pod.product == Product::Loki)?;
    if let Some(pod) = pods.iter().find(|pod| pod.is_running && may_ask(pod)) {
        let result = budget.retry(|| client.proxy(pod, Endpoint::CONFIG, "")).await;
        let is_closed = result.as_ref().is_err_and(|failure| pod.is_closed_by_design(failure));
        let masked = response_text(result).and_then(|text| {
            let masked = mask_config(&text, &pod.ip, &mut |key, value| secrets.add(key, value));
            masked.filter(|text| examine(text).is_ok()).ok_or_else(NoText::unparsable)
        });
        match masked {
            Ok(text) => {
                return Some(Config {
                    source: ConfigSource::Pod(pod.name.clone()),
                    text: secrets.mask(&text),
                });
            }
            Err(NoText::Failed(reason)) if is_closed && matches!(config_file, Some((_, Ok(_)))) => {
                missing_configs.push((pod.name.clone(), NoText::NotOffered(reason)));
            }
            Err(reason) => missing_configs.push((pod.name.clone(), reason)),
        }
    }
    let (name, file) = config_file.as_ref()?;
    let text = mask_config(file.as_ref().ok()?, "", &mut |_, _| ())?;
    let text = secrets.mask(&format!("{text}\n{FLAGS_COMMENT} {}\n", first.flag_names.join(" ")));
    Some(Config { source: ConfigSource::ConfigMap(name.clone()), text })
}

/// The logs to read: first those of pods in trouble, then some of each kind.
fn choose_logs(
    objects: &[Pod],
    pods: &[LokiPod],
    responding: &BTreeSet<&str>,
    now: WallTime,
) -> Vec<(LokiPod, LogRange)> {
    let objects: BTreeMap<_, _> = objects.iter().map(|pod| (&*pod.metadata.name, pod)).collect();
    let (mut candidates, mut counts) = (Vec::new(), BTreeMap::new());
    for pod in pods.iter().filter(|pod| pod.product == Product::Loki) {
        let Some(object) = objects.get(&*pod.name) else { continue };
        let status = object.status.container_statuses.iter().find(|status| status.name == pod.container);
        let last_exit =
            status.and_then(|it| it.state.terminated.as_ref().or(it.last_state.terminated.as_ref()));
        let ranges: &[_] = match last_exit {
            Some(exit) if pod.is_running && exit.age_secs(now) <= RECENT_SECS => {
                &[LogRange::Previous, LogRange::Recent]
            }
            _ if pod.is_running => &[LogRange::Recent],
            Some(_) => &[LogRange::End],
            None => continue,
        };
        let is_fine = pod.is_ready && responding.contains(&*pod.name) && ranges == [LogRange::Recent];
        let owner = object.metadata.owner_references.first().map(|owner| &owner.name);
        let turn = counts.entry((is_fine, owner)).and_modify(|turn| *turn += 1).or_insert(0);
        // Pods in trouble leave some places to the others, which log what clients meet.
        candidates.push(((*turn / if is_fine { 1 } else { 3 }, is_fine), pod, ranges));
    }
    candidates.sort_by_key(|(rank, ..)| *rank);
    let chosen = candidates.into_iter().take(MAX_LOGS);
    chosen.flat_map(|(_, pod, ranges)| ranges.iter().map(|range| (pod.clone(), *range))).collect()
}
