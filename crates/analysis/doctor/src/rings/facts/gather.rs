//! Groups saved endpoint responses ("pages") and polled sources by the process that they came from.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::num::NonZeroU16;
use std::time::Duration;

use ringside_cluster::access::address;
use ringside_cluster::access::failure::host_of;
use ringside_cluster::access::request_error::{KUBECTL_NO_SUCH_PATH, KUBECTL_TIMEOUT_PREFIX, RequestError};
use ringside_cluster::access::served_configs::UnreadConfig;
use ringside_cluster::answers::Answers;
use ringside_cluster::endpoints::memberlist::MemberlistPage;
use ringside_cluster::endpoints::response::{KUBECTL_ERROR_PREFIX, NO_RESPONSE_PREFIX, SavedResponse};
use ringside_cluster::endpoints::{metrics, ready, response};
use ringside_cluster::history::RingFrame;
use ringside_cluster::pasted::ProcessPages;
use ringside_cluster::platform::neutralize_commands;
use ringside_cluster::pod_list::ListedPod;
use ringside_cluster::recording::{RecordedSettings, RecordingError};
use ringside_cluster::traffic::TrafficSample;
use ringside_cluster::watch::{Source, SourceKind, max_heartbeat_gap_for};
use ringside_cluster::{pasted, pod_list, recording};
use ringside_config::target::{deciding_value, is_disputed};
use ringside_config::{ConfigReport, ConfigValue, FACTOR_KEY};
use ringside_engine::base::redact::redact;
use ringside_engine::base::time::WallTime;

use super::background::RETURN_TIME;
use crate::rings::heartbeats::history;
use crate::rings::{ProcessEvidence, RingAssumptions};
use crate::role;

/// The maximum number of responses that are read from one pasted text. Real pastes have fewer.
const MAX_PAGES_PER_PASTE: usize = 500;

/// Adds the saved responses in `text` to the processes that they came from. Returns whether `text` consisted
/// of one or more responses.
pub fn add_pages(processes: &mut Vec<ProcessEvidence>, file_name: &str, text: &str) -> bool {
    // These don't show the state of a process, so `PodCensus` keeps them.
    if TrafficSample::parse(text).is_some() || UnreadConfig::parse(text).is_some() {
        return true;
    }
    let text = redact(text);
    let (file_name, text) = (&*neutralize_commands(file_name), &*neutralize_commands(&text));
    let mut parsed = Vec::<ProcessEvidence>::new();
    let has_name_headers = text.contains("\n==> ");
    let (mut listed_pods, mut down_non_loki_pods) = (Vec::new(), Vec::new());
    for (index, page) in response::split_responses(text).take(MAX_PAGES_PER_PASTE).enumerate() {
        if let Some(pods) = pod_list::parse(page) {
            let (loki_pods, non_loki_pods) = pods
                .into_iter()
                .map(ProcessEvidence::from_listed_pod)
                .partition::<Vec<_>, _>(|pod| role::runs_loki(&pod.name));
            listed_pods.extend(loki_pods);
            down_non_loki_pods.extend(non_loki_pods.into_iter().filter(ProcessEvidence::is_reported_down));
            continue;
        }
        match parse_page(file_name, page) {
            Some(Some(process)) => match parsed.last_mut().filter(|last| may_be_same_process(last, &process))
            {
                Some(last) => merge_evidence(last, process),
                None => parsed.push(process),
            },
            // Text that doesn't start with a response isn't a paste of responses. If `==> name <==` headers
            // follow, though, the first chunk may be the shell command.
            None if index == 0 && !has_name_headers => return false,
            _ => {}
        }
    }
    let has_content = !text.trim().is_empty();
    // If no pod returned a response, the errors aren't about Loki: the command used the wrong namespace, or
    // the user lacks permission.
    if !parsed.iter().any(|process| process.pages().is_some()) {
        parsed.retain(|process| !process.is_empty_response());
    }
    // A gateway or a cache that is down is only reported if there is nothing else to report.
    if parsed.is_empty() && !listed_pods.iter().any(ProcessEvidence::is_reported_down) {
        listed_pods.append(&mut down_non_loki_pods);
    }
    for (index, mut process) in parsed.into_iter().enumerate() {
        if index > 0 && process.host.is_none() && process.name == process_name(file_name) {
            process.name = format!("{} ({})", process.name, index + 1);
        }
        merge_or_insert(processes, process);
    }
    add_listed_pods(processes, listed_pods);
    has_content
}

/// Merges each pod into the process with its name or its address, or appends it. A list may have thousands of
/// pods, so the processes are indexed first.
fn add_listed_pods(processes: &mut Vec<ProcessEvidence>, pods: Vec<ProcessEvidence>) {
    if pods.is_empty() {
        return;
    }
    let (mut index_by_name, mut index_by_ip) = (BTreeMap::new(), BTreeMap::new());
    for (index, process) in processes.iter().enumerate().rev() {
        index_by_name.insert(process.name.clone(), index);
        // Listed pods share an address if they use the network of their node.
        if let Some(host) = process.host.as_deref().filter(|_| !process.has_only_pod_status()) {
            index_by_ip.insert(host_of(host).to_owned(), index);
        }
    }
    for pod in pods {
        let by_ip = || index_by_ip.get(host_of(pod.host.as_deref()?));
        let index = index_by_name.get(&pod.name).or_else(by_ip).copied().unwrap_or(processes.len());
        index_by_name.insert(pod.name.clone(), index);
        match processes.get_mut(index) {
            Some(existing) => merge_evidence(existing, pod),
            None => processes.push(pod),
        }
    }
}

/// The Kubernetes status for a pod that doesn't exist.
const NOT_FOUND: &str = "NotFound";

/// Interprets a Kubernetes error as the process's result, if the error explains why there is no response.
fn parse_kubectl_error(name: &str, error: &str) -> Option<Result<ProcessPages, String>> {
    if let Some((_, reason)) = error.split_once("error trying to reach service: ") {
        return Some(Err(reason.to_owned()));
    }
    // Only ingesters are expected to serve a ring.
    if error.ends_with(KUBECTL_NO_SUCH_PATH) && role::may_be_ingester(name) {
        return Some(Err(KUBECTL_NO_SUCH_PATH.to_owned()));
    }
    // The pod has no address yet.
    if error.ends_with("address not allowed") {
        return Some(Err("address not allowed".to_owned()));
    }
    let is_not_found = error.contains("pods \"") && error.ends_with("\" not found");
    is_not_found.then(|| {
        let down_reason = Some(NOT_FOUND.to_owned());
        let pod = ListedPod { name: name.to_owned(), is_down: down_reason, ..ListedPod::default() };
        Ok(ProcessPages { pod: Some(pod), ..ProcessPages::default() })
    })
}

/// Parses one saved response. Returns `None` if the text isn't a response, and `Some(None)` if it is from an
/// endpoint that isn't used here, such as `/services`.
#[expect(clippy::option_option, reason = "no page, no news, news")]
fn parse_page(file_name: &str, text: &str) -> Option<Option<ProcessEvidence>> {
    let saved_response = SavedResponse::parse(text);
    let name = process_name(saved_response.name.unwrap_or(file_name));
    let readiness = ready::parse(saved_response.body);
    let result = match (pasted::parse(text), saved_response.status) {
        (Ok(pages), _) => Ok(pages),
        // The error message is missing if stderr wasn't captured.
        (Err(_), None)
            if saved_response.name.is_some_and(role::runs_loki)
                && (saved_response.body.is_empty()
                    || saved_response.body.starts_with(KUBECTL_TIMEOUT_PREFIX)) =>
        {
            Err(saved_response.body.lines().next().unwrap_or_default().to_owned())
        }
        (Err(_), None) if ready::names_blocking_instance(saved_response.body) => return None,
        (Err(_), Some(line)) if let Some(reason) = line.strip_prefix(NO_RESPONSE_PREFIX) => {
            Err(reason.to_owned())
        }
        (Err(_), _) if readiness.is_some() => Ok(ProcessPages::default()),
        (Err(_), Some(error)) if error.starts_with(KUBECTL_ERROR_PREFIX) => {
            match parse_kubectl_error(name, error).filter(|_| saved_response.name.is_none_or(role::runs_loki))
            {
                Some(result) => result,
                None => return Some(None),
            }
        }
        (Err(_), Some(status)) if !saved_response.is_ok() => {
            // Strip the HTTP version.
            Err(status.split_once(' ').map_or(status, |(_, status)| status).to_owned())
        }
        (Err(_), Some(_)) => return Some(None),
        (Err(_), None) => return None,
    };
    let host = match &result {
        Ok(ProcessPages { origin: Some(origin), .. }) => Some(origin.as_str()),
        _ => saved_response.host,
    };
    Some(Some(ProcessEvidence {
        host: host.map(str::to_owned),
        readiness,
        ..ProcessEvidence::new(name, result)
    }))
}

/// Whether two consecutive responses may be from the same process. Users paste either one endpoint of each
/// process, or several endpoints of one process.
fn may_be_same_process(last: &ProcessEvidence, next: &ProcessEvidence) -> bool {
    if last.name != next.name || last.host != next.host {
        return false;
    }
    let Some((last_pages, next_pages)) = last.pages().zip(next.pages()) else { return last.host.is_some() };
    let repeats_endpoint = last_pages.ring.is_some() && next_pages.ring.is_some()
        || last_pages.partitions.is_some() && next_pages.partitions.is_some()
        || last_pages.memberlist.is_some() && next_pages.memberlist.is_some()
        || last_pages.metrics.is_some() && next_pages.metrics.is_some()
        || last.readiness.is_some() && next.readiness.is_some();
    !repeats_endpoint || last.host.is_some()
}

/// Merges `new` into the matching process, or appends it if none matches.
fn merge_or_insert(processes: &mut Vec<ProcessEvidence>, mut new: ProcessEvidence) {
    // Without a host, only the name identifies a process. Even so, two responses can only be from the same
    // process if one of their rings could have evolved into the other.
    let are_rings_compatible = |existing: &ProcessEvidence| {
        let [old, new] = [existing, &new].map(|process| process.pages()?.ring.as_ref());
        old.zip(new).is_none_or(|(old, new)| old.could_precede(new) || new.could_precede(old))
    };
    let is_same_process = |existing: &&mut ProcessEvidence| match (&existing.host, &new.host) {
        // Kubernetes reports addresses without ports.
        (Some(existing_host), Some(new_host))
            if existing.has_only_pod_status() || new.has_only_pod_status() =>
        {
            existing.name == new.name || host_of(existing_host) == host_of(new_host)
        }
        (Some(existing_host), Some(host)) => existing_host == host,
        _ => existing.name == new.name && are_rings_compatible(existing),
    };
    match processes.iter_mut().find(is_same_process) {
        None => {
            if processes.iter().any(|existing| existing.name == new.name) {
                // Add a suffix, as in `loki-1 (2)`, because two processes have the same name.
                new.name = format!("{} ({})", new.name, processes.len() + 1);
            }
            processes.push(new);
        }
        Some(existing) => merge_evidence(existing, new),
    }
}

/// Adds the responses of a polled source. A process's other rings, such as the ruler's, are polled as
/// separate sources, and are merged into that process.
pub fn add_source(processes: &mut Vec<ProcessEvidence>, mut new: ProcessEvidence) {
    let is_additional_ring =
        new.pages().is_some_and(|pages| pages.ring.is_none() && !pages.others.is_empty());
    let is_same_process = |existing: &&mut ProcessEvidence| {
        new.host.is_some() && existing.host == new.host && existing.pages().is_some()
    };
    // Every listed pod is a source too, so the processes aren't searched without need.
    match is_additional_ring.then(|| processes.iter_mut().find(is_same_process)).flatten() {
        None => processes.push(new),
        Some(existing) => {
            existing.over_time.append(&mut new.over_time);
            merge_evidence(existing, new);
        }
    }
}

/// Adds the state of each source at the end of a recording.
#[cfg(test)]
pub(crate) fn add_recording(processes: &mut Vec<ProcessEvidence>, text: &str) -> Result<(), RecordingError> {
    add_recorded_sources(processes, text).map(drop)
}

/// Also returns the sources, and the time at which the recording ends.
pub(crate) fn add_recorded_sources(
    processes: &mut Vec<ProcessEvidence>,
    text: &str,
) -> Result<(Vec<Source>, WallTime), RecordingError> {
    let recorded =
        recording::parse(text, max_heartbeat_gap_for(RingAssumptions::default().ring.heartbeat_timeout))?;
    let sources: Vec<_> = recorded.into_iter().map(Source::from).collect();
    // Responses without a timestamp are valid at any time, so any end time works for them.
    let end = sources.iter().filter_map(|source| source.history.last_poll_at()).max();
    let end = end.unwrap_or(WallTime::from_unix_secs(0));
    let final_states = sources.iter().filter_map(|source| ProcessEvidence::from_source(source, end));
    final_states.for_each(|process| add_source(processes, process));
    Ok((sources, end))
}

/// Merges `incoming` into `existing`, which describes the same process. A process that responds to any one of
/// several requests counts as running.
fn merge_evidence(existing: &mut ProcessEvidence, incoming: ProcessEvidence) {
    // Prefer the pod name that Kubernetes reports.
    if incoming.has_only_pod_status() {
        existing.name = incoming.name;
        existing.host = existing.host.take().or(incoming.host);
    } else if existing.has_only_pod_status() {
        existing.host = incoming.host.or(existing.host.take());
    }
    existing.readiness = incoming.readiness.or(existing.readiness);
    match (&mut existing.answer, incoming.answer) {
        (Ok(existing), Ok(mut incoming)) if existing.pod.is_none() && incoming.pod.is_none() => {
            merge_rings(existing, &mut incoming);
            existing.partitions = incoming.partitions.or(existing.partitions.take());
            existing.memberlist = incoming.memberlist.or(existing.memberlist.take());
            existing.has_no_memberlist |= incoming.has_no_memberlist;
            existing.metrics = incoming.metrics.or(existing.metrics.take());
        }
        (existing, incoming) if precedence(existing) > precedence(&incoming) => {}
        (existing, incoming) => *existing = incoming,
    }
}

/// Keeps the newer ingester ring, and all other rings. Each keeps the time at which it was fetched.
fn merge_rings(existing: &mut ProcessPages, incoming: &mut ProcessPages) {
    for pages in [&mut *existing, &mut *incoming] {
        for other in &mut pages.others {
            other.page.now = other.page.now.or(pages.at);
        }
    }
    existing.others.append(&mut incoming.others);

    let recency =
        |pages: &ProcessPages| pages.ring.as_ref().map(|ring| (ring.now, ring.evaluation_time(pages.at)));
    if incoming.ring.is_some() && recency(incoming) >= recency(existing) {
        existing.ring = incoming.ring.take();
        existing.at = incoming.at;
    }
}

/// Ranks results by how informative they are. From most to least: a response, the reason why the pod is down,
/// an error, a pod that is only listed as running.
fn precedence(result: &Result<ProcessPages, String>) -> u8 {
    match result {
        Ok(ProcessPages { pod: None, .. }) => 4,
        Ok(ProcessPages { pod: Some(pod), .. }) if pod.is_down.is_some() => 2 + u8::from(pod.is_described),
        Ok(_) => 0,
        Err(_) => 1,
    }
}

/// Derives a process's name from the path of a saved response. If the file is named only after the endpoint,
/// as in `loki-1/ring.json`, the folder gives the name. An IP address is kept whole.
pub(crate) fn process_name(path: &str) -> &str {
    let parts = path.rsplit('/').filter(|part| !matches!(*part, "" | "-" | "." | ".."));
    let name = parts.clone().find(|part| !is_named_after_endpoint(part)).or_else(|| parts.clone().next());
    let Some(name) = name else { return "this process" };
    let stem = name.rsplit_once('.').map_or(name, |(stem, _)| stem);
    let address = [name, stem].into_iter().find(|name| host_of(name).parse::<IpAddr>().is_ok());
    address.unwrap_or_else(|| name.split('.').next().unwrap_or(name))
}

/// Whether a file is named after an endpoint, such as `ring.json`, and so doesn't identify the process.
pub fn is_named_after_endpoint(file_name: &str) -> bool {
    matches!(file_name.split('.').next(), Some("memberlist" | "metrics" | "page" | "ready" | "ring"))
}

/// A polled response that is older than this says nothing about the current state.
const MAX_POLL_AGE: Duration = Duration::from_secs(30);
/// The maximum age of a pasted response. It is longer than `MAX_POLL_AGE`, because the user may take a while
/// to paste the next response.
pub const MAX_PASTE_AGE: Duration = Duration::from_secs(180);

impl ProcessEvidence {
    pub(crate) fn new(name: &str, answer: Result<ProcessPages, String>) -> Self {
        Self { name: name.to_owned(), host: None, answer, readiness: None, over_time: Vec::new() }
    }

    fn from_listed_pod(pod: ListedPod) -> Self {
        let (name, host) = (pod.name.clone(), pod.ip.clone());
        Self { host, ..Self::new(&name, Ok(ProcessPages { pod: Some(pod), ..ProcessPages::default() })) }
    }

    /// The endpoint responses that the process itself returned.
    pub fn pages(&self) -> Option<&ProcessPages> {
        self.answer.as_ref().ok().filter(|pages| pages.pod.is_none())
    }

    pub(crate) fn memberlist(&self) -> Option<&MemberlistPage> {
        self.pages()?.memberlist.as_ref()
    }

    /// The pod's status from Kubernetes or Docker, if nothing else is known about the process.
    pub(crate) fn pod(&self) -> Option<&ListedPod> {
        self.answer.as_ref().ok()?.pod.as_ref()
    }

    /// Whether Kubernetes reports that the pod isn't running.
    pub(crate) fn is_reported_down(&self) -> bool {
        self.pod().is_some_and(|pod| pod.is_down.is_some())
    }

    /// Whether the process is only known from a pod list, without any response of its own.
    pub fn has_only_pod_status(&self) -> bool {
        self.pod().is_some()
    }

    pub(crate) fn request_error(&self) -> Option<RequestError> {
        self.answer.as_ref().err().map(|message| RequestError::classify(message))
    }

    /// Whether Kubernetes reports the pod as down, or the request failed in a way that suggests that the
    /// process is down.
    pub(crate) fn is_unresponsive(&self) -> bool {
        self.is_reported_down() || self.request_error().is_some_and(RequestError::may_be_down)
    }

    /// Whether the process responded, but has no `/ring`, like an ingester before Loki 3.3.
    pub(crate) fn lacks_ring_endpoint(&self) -> bool {
        self.request_error() == Some(RequestError::NoSuchPath)
    }

    /// Whether the request returned nothing about this process: an empty error, or "pod not found".
    fn is_empty_response(&self) -> bool {
        let is_not_found = |pod: &ListedPod| pod.is_down.as_deref() == Some(NOT_FOUND);
        self.answer.as_ref().is_err_and(String::is_empty) || self.pod().is_some_and(is_not_found)
    }

    /// Builds the evidence from the responses or the error that a watched source had at time `at`. Returns
    /// `None` if the source wasn't queried shortly before then.
    pub fn from_source(source: &Source, at: WallTime) -> Option<Self> {
        let max_age = if source.kind == SourceKind::Polled { MAX_POLL_AGE } else { MAX_PASTE_AGE };
        let is_recent = |time: WallTime| time <= at && at.since(time).is_some_and(|age| age < max_age);
        // Keep the port, so that suggested commands reach the process.
        let host = address::process_host(&source.address);
        let host = Some(host.to_owned()).filter(|host| !host.is_empty());
        let frame = source.history.frame_at(at).filter(|frame| frame.at <= at);
        let name = source.display_name(frame).to_string();
        // A `/ready` result is only saved once, so it is out of date for a source that is polled.
        let readiness = source.readiness.filter(|_| source.kind != SourceKind::Polled);
        let answers = Answers::at(source, at);
        let does_memberlist_fit = answers.as_ref().is_none_or(Answers::does_memberlist_fit);
        let recorded_metrics = || metrics::parse(source.history.metrics_at(at)?.text());
        let non_ring_pages = || ProcessPages {
            memberlist: if does_memberlist_fit { source.memberlist.clone() } else { None },
            has_no_memberlist: source.has_no_memberlist,
            metrics: source.metrics.clone().or_else(recorded_metrics),
            partitions: source.partitions.clone(),
            ..ProcessPages::default()
        };
        // A process that was down from the start is treated like one that dies while it is being watched.
        let mut poll_failure =
            source.history.failure_at(at).filter(|failure| is_recent(failure.until.min(at)));
        if answers.as_ref().is_some_and(Answers::may_hide_other_pods) {
            poll_failure = None;
        }
        let majority = answers.as_ref().map(Answers::majority_frame);
        let result = match (poll_failure, &majority) {
            _ if let Some(error) = &source.refusal => Err(error.to_string()),
            _ if source.pod.is_some() => {
                Ok(ProcessPages { pod: source.pod.clone(), ..ProcessPages::default() })
            }
            (Some(failure), _) => Err(failure.why.to_string()),
            (None, Some(majority)) if frame.is_some_and(|latest| is_recent(latest.at)) => {
                let premature_timeouts = history::premature_timeouts(&source.history, majority);
                let mut pages =
                    ProcessPages { at: Some(majority.at), wavering: premature_timeouts, ..non_ring_pages() };
                if !is_still_joining(source, majority) {
                    pages.add_ring(&source.address, majority.to_page());
                }
                Ok(pages)
            }
            (None, None) if !non_ring_pages().is_empty() || readiness.is_some() => Ok(non_ring_pages()),
            (None, _) => return None,
        };
        let over_time =
            majority.map_or_else(Vec::new, |it| history::findings_at(&name, &source.history, &it));
        Some(Self { name, host, answer: result, readiness, over_time })
    }
}

/// A process that has just restarted serves an empty ring until it has joined the others.
fn is_still_joining(source: &Source, frame: &RingFrame) -> bool {
    let last_failure = || source.history.failures().rfind(|failure| failure.until <= frame.at);
    frame.roster.entries().is_empty()
        && last_failure().is_some_and(|failure| frame.at.since(failure.until) < Some(RETURN_TIME))
}

impl RingAssumptions {
    /// Takes each setting from the configs or the metrics, and falls back to Loki's defaults.
    pub fn from_evidence<'e>(
        configs: impl Iterator<Item = &'e ConfigReport> + Clone,
        processes: &[ProcessEvidence],
    ) -> Self {
        const AWARENESS_KEY: &str = "ingester.lifecycler.ring.zone_awareness_enabled";

        let setting_value = |key: &str| deciding_value(configs.clone(), key);
        let mut assumptions = Self::default();
        let metrics = processes.iter().filter_map(|process| process.answer.as_ref().ok()?.metrics.as_ref());
        let factor_from_metrics = metrics.filter_map(|metrics| metrics.replication_factor).max();
        let replication_factor = match setting_value(FACTOR_KEY) {
            Some(ConfigValue::Int(value)) => u64::try_from(*value).ok(),
            _ => factor_from_metrics,
        };
        if let Some(replication_factor) = replication_factor.filter(|factor| (1..=1_000).contains(factor)) {
            assumptions.ring.replication_factor = replication_factor as usize;
            assumptions.is_factor_known = !is_disputed(configs.clone(), FACTOR_KEY);
        }
        if let Some(ConfigValue::Bool(is_zone_aware)) = setting_value(AWARENESS_KEY) {
            assumptions.ring.zone_awareness_enabled = *is_zone_aware;
            assumptions.is_awareness_known = !is_disputed(configs.clone(), AWARENESS_KEY);
        }
        if let Some(ConfigValue::Span(timeout)) = setting_value("ingester.lifecycler.ring.heartbeat_timeout")
        {
            assumptions.ring.heartbeat_timeout = *timeout;
        }
        if let Some(ConfigValue::Span(period)) = setting_value("ingester.lifecycler.heartbeat_period") {
            assumptions.heartbeat_period = *period;
        }
        assumptions
    }

    /// Fills in what the other inputs leave open.
    pub(crate) fn add_recorded(&mut self, recorded: &RecordedSettings, has_config: bool) {
        if !self.is_factor_known
            && let Some(factor) = recorded.replication_factor
        {
            (self.ring.replication_factor, self.is_factor_known) = (factor.get().into(), true);
        }
        if !self.is_awareness_known
            && let Some(is_enabled) = recorded.zone_awareness
        {
            (self.ring.zone_awareness_enabled, self.is_awareness_known) = (is_enabled, true);
        }
        if !has_config {
            let or =
                |seconds: Option<u32>, default| seconds.map_or(default, |it| Duration::from_secs(it.into()));
            self.ring.heartbeat_timeout = or(recorded.heartbeat_timeout_seconds, self.ring.heartbeat_timeout);
            self.heartbeat_period = or(recorded.heartbeat_period_seconds, self.heartbeat_period);
        }
    }

    /// The settings that are known, for a recording. A guess would look like a fact to the next reader.
    pub fn to_recorded(&self) -> RecordedSettings {
        let factor = u16::try_from(self.ring.replication_factor).ok().and_then(NonZeroU16::new);
        let defaults = Self::default();
        let unless_default =
            |time: Duration, default| if time == default { None } else { time.as_secs().try_into().ok() };
        RecordedSettings {
            replication_factor: if self.is_factor_known { factor } else { None },
            zone_awareness: self.is_awareness_known.then_some(self.ring.zone_awareness_enabled),
            heartbeat_timeout_seconds: unless_default(
                self.ring.heartbeat_timeout,
                defaults.ring.heartbeat_timeout,
            ),
            heartbeat_period_seconds: unless_default(self.heartbeat_period, defaults.heartbeat_period),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn consecutive_responses_share_a_process_until_an_endpoint_repeats() {
        let ring = "{\"shards\":[{\"id\":\"a\",\"state\":\"ACTIVE\",\"tokens\":[1,2]}],\"now\":\"2026-11-22T10:11:36Z\"}";
        let (members, ready) = ("{\"SortedMembers\":[{\"Name\":\"a\"}]}", "HTTP/1.1 200 OK\n\nready\n");
        let group_pages = |pages: &[&str]| {
            let mut processes = Vec::new();
            assert!(add_pages(&mut processes, "pasted", &pages.join("\n")));
            let page_kinds = |process: &ProcessEvidence| {
                let pages = process.answer.as_ref().unwrap();
                (pages.ring.is_some(), pages.memberlist.is_some(), process.readiness.is_some())
            };
            processes.iter().map(page_kinds).collect::<Vec<_>>()
        };
        assert_eq!(group_pages(&[ring, members, ready]), [(true, true, true)]);
        assert_eq!(group_pages(&[ring, members, ring]), [(true, true, false), (true, false, false)]);
        assert_eq!(group_pages(&[ready, ready]).len(), 2);
        assert_eq!(group_pages(&[members, members]).len(), 2);
        assert!(!add_pages(&mut Vec::new(), "pasted", "level=info msg=x"));
    }

    #[test]
    fn kubectl_output_assigns_rings_and_errors_to_their_pods() {
        let parse_output = |pods: &[(&str, &str)]| {
            let pods = pods.iter().map(|(pod, response)| format!("==> {pod} <==\n{response}\n\n"));
            let output = format!("me@host:~$ for pod in ...\n{}me@host:~$ ", pods.collect::<String>());
            let mut processes = Vec::new();
            assert!(add_pages(&mut processes, "pasted", &output));
            let summarize = |process: ProcessEvidence| match process.answer {
                Ok(ProcessPages { pod: Some(pod), .. }) => (process.name, pod.is_down.unwrap_or_default()),
                Ok(_) => (process.name, "ring".to_owned()),
                Err(reason) => (process.name, reason),
            };
            processes.into_iter().map(summarize).collect::<Vec<_>>()
        };
        let ring = "{\"shards\":[{\"id\":\"a\",\"state\":\"ACTIVE\",\"tokens\":[1]}],\"now\":\"2026-11-22T10:11:36Z\"}";
        let refused = "Error from server (ServiceUnavailable): error trying to reach service: dial tcp 10.0.0.2:3100: \
                       connect: connection refused";
        let not_found = "Error from server (NotFound): pods \"c\" not found";
        let forbidden = "Error from server (Forbidden): pods \"d\" is forbidden";
        let results = parse_output(&[("a", ring), ("b", refused), ("c", not_found), ("d", forbidden)]);
        let names: Vec<_> = results.iter().map(|(name, reason)| (&**name, &**reason)).collect();
        let reason = "dial tcp 10.0.0.2:3100: connect: connection refused";
        assert_eq!(names, [("a", "ring"), ("b", reason), ("c", NOT_FOUND)]);
        assert_eq!(parse_output(&[("c", not_found)]), [], "another namespace has no such pod either");
    }

    #[test]
    fn pod_list_marks_pods_down_but_a_response_takes_precedence() {
        let pod_list = "NAME READY STATUS RESTARTS AGE\nloki-0 1/1 Running 0 5d\nloki-1 0/1 CrashLoopBackOff 3 5d\n\
                    loki-gateway-7d9c 0/1 Error 0 5d\n";
        let mut processes = Vec::new();
        let refused =
            "==> pod/loki-0 <==\nError from server: error trying to reach service: connection refused\n";
        assert!(add_pages(&mut processes, "pasted", &format!("{pod_list}\n{refused}")));
        let [refusing, crashing] = &processes[..] else { panic!("{processes:?}") };
        assert_eq!(
            (&*refusing.name, refusing.answer.clone()),
            ("loki-0", Err("connection refused".to_owned()))
        );
        let reason = crashing.pod().and_then(|pod| pod.is_down.as_deref());
        assert_eq!((&*crashing.name, reason), ("loki-1", Some("CrashLoopBackOff")));
    }

    #[test]
    fn another_ring_of_a_process_belongs_to_the_same_process() {
        let make_process = |host: &str, ring: &str| {
            let page = "{\"shards\":[{\"id\":\"a\",\"state\":\"ACTIVE\"}],\"now\":\"2026-11-22T10:11:36Z\"}";
            let mut processes = Vec::new();
            assert!(add_pages(
                &mut processes,
                host,
                &format!(
                    "### request\nGET {ring} HTTP/1.1\nHost: {host}\n### response\nHTTP/1.1 200 OK\n\n{page}"
                )
            ));
            processes.remove(0)
        };
        let mut processes = Vec::new();
        for (host, ring) in [("a", "/ring"), ("b", "/ring"), ("a", "/ruler/ring"), ("c", "/ruler/ring")] {
            add_source(&mut processes, make_process(host, ring));
        }
        let other_ring_count = |process: &ProcessEvidence| process.answer.as_ref().unwrap().others.len();
        assert_eq!(processes.iter().map(other_ring_count).collect::<Vec<_>>(), [1, 0, 1]);
    }

    #[test]
    fn newest_ring_of_a_process_wins() {
        let page = |now: i64| {
            let ring = format!(r#"{{"shards":[{{"id":"a","state":"ACTIVE","tokens":[1]}}],"now":{now}}}"#);
            format!(
                "### request\nGET /ring HTTP/1.1\nHost: a:3100\n### response\nHTTP/1.1 200 OK\n\n{ring}\n"
            )
        };
        for order in [[1000, 2000], [2000, 1000]] {
            let mut processes = Vec::new();
            order.iter().for_each(|now| assert!(add_pages(&mut processes, "pasted", &page(*now))));
            let ring = processes[0].answer.as_ref().unwrap().ring.as_ref().unwrap();
            assert_eq!((processes.len(), ring.now), (1, Some(WallTime::from_unix_secs(2000))), "{order:?}");
        }
    }

    #[test]
    fn file_named_after_its_endpoint_takes_the_folder_name() {
        for (file, name) in
            [("x/loki-1/ring.json", "loki-1"), ("x/loki-1.json", "loki-1"), ("ring.json", "ring")]
        {
            assert_eq!(process_name(file), name, "{file}");
        }
    }

    #[test]
    fn errors_are_attributed_to_the_requested_host() {
        let count_failed = |hosts: [&str; 2]| {
            let exchanges = hosts.map(|host| {
                format!("### request\nGET /ring HTTP/1.1\nHost: {host}\n### response\nHTTP/1.1 502 Bad Gateway\n\n")
            });
            let mut processes = Vec::new();
            add_pages(&mut processes, "pasted", &exchanges.concat());
            processes.iter().filter(|process| process.answer.is_err()).count()
        };
        assert_eq!([count_failed(["a:3100", "a:3100"]), count_failed(["a:3100", "b:3100"])], [1, 2]);
    }
}
