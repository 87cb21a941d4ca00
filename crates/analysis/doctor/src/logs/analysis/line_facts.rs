//! Collects facts from log lines that don't depend on a catalogue match: which requests failed and since
//! when, and which instances a ring reports as unhealthy.

use std::collections::{BTreeMap, BTreeSet};

use ringside_engine::base::logfmt::Level;

use super::process::{host_of, strip_random_suffix};
use super::spans::{Span, Spans};
use super::unknown::evict_if_full;
use crate::logs::catalogue::FailureEffect;
use crate::logs::parse::fields::LogFields;
use crate::logs::parse::request::{LoggedRequest, RequestKind};
use crate::logs::report::quote::shorten;
use crate::logs::timestamp::{LogTime, earliest};

/// After this long without a failure, the next one begins a new window.
pub(crate) const WINDOW_GAP_SECS: i64 = 120;

/// The maximum number of store outages, and of the name suffixes that are kept per dead member.
const MAX_WINDOWS: usize = 32;
/// The maximum number of unhealthy instances, and of dead members, that are tracked.
const MAX_ADDRESSES: usize = 1_024;

const MAX_ERROR_CHARS: usize = 200;

const MAX_ADDRESSES_PER_LINE: usize = 32;

/// From this many failures on, requests are taken to be frequent, so a pause means that they worked.
pub(crate) const MIN_FREQUENT_FAILURES: u64 = 5;

/// How many live replicas a push needed and found, according to an error message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct MissedQuorum {
    pub(crate) required_replicas: u32,
    pub(crate) found_replicas: u32,
    /// Whether the replicas have to be in different zones.
    pub(crate) is_zone_aware: bool,
    pub(crate) missing: MissingReplicas,
}

/// What an error message says about the replicas that a push did not find.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum MissingReplicas {
    EmptyRing,
    /// The replicas are unhealthy, but the message was truncated before their addresses.
    Unhealthy,
    /// The message doesn't list unhealthy instances. Older Loki versions never list them, so only in newer
    /// versions does this mean that there are none.
    Unspecified,
}

/// An instance that a ring reports as unhealthy.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct UnhealthyInstance {
    pub(crate) first_time: Option<LogTime>,
    pub(crate) last_time: Option<LogTime>,
    /// The run that reported the instance first.
    pub(crate) run: u32,
    /// Whether the instance is in the ingesters' ring, rather than in another component's.
    pub(crate) in_ingester_ring: bool,
    /// Whether it was the only instance that a ring had.
    pub(crate) is_whole_ring: bool,
    /// The number of lines that report it.
    pub(crate) count: u64,
}

/// Why a store that is running can't be used.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum StoreRefusal {
    Tls,
    Denied,
}

impl StoreRefusal {
    fn of(error: &str) -> Option<Self> {
        const TLS: [&str; 4] = ["x509: ", "tls: ", "handshake failed", "HTTP response to HTTPS client"];
        const DENIED: [&str; 5] = [
            "ACL not found",
            "Permission denied",
            "PermissionDenied",
            "authentication failed",
            "user name is empty",
        ];
        let has_any = |markers: &[&str]| markers.iter().any(|marker| error.contains(marker));
        has_any(&TLS).then_some(Self::Tls).or_else(|| has_any(&DENIED).then_some(Self::Denied))
    }
}

/// An outage of the key-value store that holds the rings.
#[derive(Debug, Clone, Default)]
pub(crate) struct StoreOutage {
    pub(crate) first_time: Option<LogTime>,
    pub(crate) last_time: Option<LogTime>,
    pub(crate) count: u64,
    /// The error in the first line, or in the first that names a refusal.
    pub(crate) error: String,
    /// Why the store refused, if it did respond.
    pub(crate) refusal: Option<StoreRefusal>,
    /// The process that logged the last line.
    pub(crate) process: u32,
}

/// The `LineFacts` of all lines, aggregated.
#[derive(Debug, Default)]
pub(crate) struct LogObservations {
    /// Keyed by process and effect.
    pub(crate) failure_windows: BTreeMap<(u32, FailureEffect), Spans>,
    /// The effects of the failures in lines without a timestamp.
    pub(crate) untimed_failures: BTreeSet<FailureEffect>,
    /// When user requests failed, according to lines about single requests.
    pub(crate) failed_requests: BTreeMap<FailureEffect, Spans>,
    /// The latest burst of queries that failed for a reason that isn't known.
    unexplained_queries: Option<Span>,
    /// Keyed by the address of Consul or etcd.
    pub(crate) store_outages: BTreeMap<String, StoreOutage>,
    /// Keyed by the reporting process and the unhealthy host.
    pub(crate) unhealthy_instances: BTreeMap<(u32, String), UnhealthyInstance>,
    /// For each member, the random suffixes of the names under which it was declared dead. Each restart gives
    /// it a new suffix.
    pub(crate) dead_suffixes: BTreeMap<String, BTreeSet<String>>,
    /// For each process, the last missed quorum whose message lists no unhealthy instances.
    pub(crate) missed_quorums: BTreeMap<u32, (MissedQuorum, Option<LogTime>)>,
}

/// What a line says about requests and members, regardless of its process and its time.
#[derive(Debug, Default)]
pub(crate) struct LineFacts {
    is_failed_query: bool,
    /// The failure that the line reports, other than a failed query in the query log.
    effect: Option<FailureEffect>,
    /// The user request that failed, if the line is about one.
    failed_request: Option<FailureEffect>,
    /// Whether that request is a query, which may have been too heavy, and no known message explains it.
    is_unexplained_query: bool,
    /// The address of a store that isn't responding, and the error.
    store_error: Option<(String, String)>,
    store_refusal: Option<StoreRefusal>,
    /// The hosts that a ring reports as unhealthy.
    unhealthy_hosts: Vec<String>,
    /// What the line says about each of `unhealthy_hosts`.
    unhealthy: UnhealthyInstance,
    missed_quorum: Option<MissedQuorum>,
}

impl LineFacts {
    /// Extracts the facts from a line. `effect` is the failure effect of the catalogue entry that matched the
    /// line, if any.
    pub(crate) fn from_line(
        effect: Option<FailureEffect>,
        request: Option<&LoggedRequest>,
        fields: &LogFields<'_>,
    ) -> Self {
        let request_effect = request.filter(|it| it.is_server_error()).map(|request| match request.kind {
            RequestKind::Push => FailureEffect::PushesFail,
            RequestKind::Query => FailureEffect::QueriesFail,
        });
        let texts = || std::iter::once(fields.msg.as_ref()).chain(fields.errors());
        let store =
            texts().find_map(store_address).or_else(|| refusing_etcd(fields)).or_else(|| store_name(fields));
        let error = fields.errors().next().unwrap_or(&fields.msg);
        let after_unhealthy =
            texts().find_map(|text| text.split_once("- unhealthy instances").map(|(_, rest)| rest));
        let address_list = after_unhealthy.and_then(|rest| rest.strip_prefix(':')).map(str::trim_start);
        let address_list =
            address_list.filter(|list| list.starts_with(|c: char| c.is_ascii_alphanumeric() || c == '['));
        let is_push = request_effect.or(effect) == Some(FailureEffect::PushesFail);
        let quorum = texts().find_map(|text| parse_quorum(text, after_unhealthy.is_some()));
        let is_one_address = address_list.is_some_and(|it| !it.split(' ').next().unwrap_or(it).contains(','));
        let is_whole_ring = is_one_address && texts().any(|text| text.contains("could only find 0"));
        let in_ingester_ring = is_push || effect == Some(FailureEffect::QueriesFail);
        Self {
            effect: request_effect.or(effect),
            failed_request: request_effect,
            is_unexplained_query: request_effect == Some(FailureEffect::QueriesFail)
                && request_effect != effect,
            store_error: store.map(|store| (store.to_owned(), shorten(error, MAX_ERROR_CHARS))),
            store_refusal: store.and_then(|_| StoreRefusal::of(error)),
            unhealthy_hosts: address_list.map_or_else(Vec::new, parse_hosts),
            unhealthy: UnhealthyInstance { is_whole_ring, in_ingester_ring, ..UnhealthyInstance::default() },
            missed_quorum: quorum.filter(|_| is_push && address_list.is_none()),
            ..Self::from_query_log(fields)
        }
    }

    pub(crate) const fn is_failure(&self) -> bool {
        self.is_failed_query || self.effect.is_some()
    }

    /// Detects a failed query in the line that queriers log for each query, which has a status but no error.
    pub(crate) fn from_query_log(fields: &LogFields<'_>) -> Self {
        let is_failed_query = fields.get("status") == Some("500") && fields.get("query_type").is_some();
        Self { is_failed_query, ..Self::default() }
    }
}

impl FailureEffect {
    /// `None` unless users notice the failure.
    pub(crate) const fn request_kind(self) -> Option<RequestKind> {
        match self {
            Self::PushesFail => Some(RequestKind::Push),
            Self::QueriesFail => Some(RequestKind::Query),
            _ => None,
        }
    }
}

impl LogObservations {
    pub(crate) fn record(&mut self, (process, run): (u32, u32), time: Option<LogTime>, facts: &LineFacts) {
        for effect in
            facts.is_failed_query.then_some(FailureEffect::QueriesFail).into_iter().chain(facts.effect)
        {
            self.record_failure(process, time, effect);
        }
        if let Some(request) = facts.failed_request
            && (!facts.is_unexplained_query || time.is_some_and(|time| self.extends_burst(time)))
        {
            self.failed_requests.entry(request).or_default().add(Span::at(time));
        }
        self.record_store_error(process, time, facts);
        for host in &facts.unhealthy_hosts {
            let sighting =
                UnhealthyInstance { first_time: time, last_time: time, run, count: 1, ..facts.unhealthy };
            self.record_unhealthy((process, host.clone()), sighting);
        }
        if let Some(quorum) = facts.missed_quorum {
            self.record_missed_quorum(process, quorum, time);
        }
    }

    /// Keeps the latest quorum that a process missed. A quorum of more than one replica takes precedence,
    /// because every process sees an empty ring when it starts.
    fn record_missed_quorum(&mut self, process: u32, quorum: MissedQuorum, time: Option<LogTime>) {
        let rank = |quorum: &MissedQuorum, time: Option<LogTime>| (quorum.required_replicas > 1, time);
        let existing = self.missed_quorums.entry(process).or_insert((quorum, time));
        if rank(&quorum, time) >= rank(&existing.0, existing.1) {
            *existing = (quorum, time);
        }
    }

    /// Updates process indexes and run numbers after `merge_processes` has changed them.
    pub(crate) fn renumber(
        &mut self,
        map_process: impl Fn(u32) -> u32,
        map_run: impl Fn((u32, u32)) -> Option<u32>,
    ) {
        for ((old_process, effect), windows) in std::mem::take(&mut self.failure_windows) {
            self.failure_windows.entry((map_process(old_process), effect)).or_default().absorb(&windows);
        }
        for ((old_process, host), instance) in std::mem::take(&mut self.unhealthy_instances) {
            let Some(run) = map_run((old_process, instance.run)) else { continue };
            self.record_unhealthy((map_process(old_process), host), UnhealthyInstance { run, ..instance });
        }
        for (old_process, (quorum, time)) in std::mem::take(&mut self.missed_quorums) {
            self.record_missed_quorum(map_process(old_process), quorum, time);
        }
        self.store_outages.values_mut().for_each(|outage| outage.process = map_process(outage.process));
    }

    fn record_store_error(&mut self, process: u32, time: Option<LogTime>, facts: &LineFacts) {
        let Some((address, error)) = &facts.store_error else { return };
        if !self.store_outages.contains_key(address) {
            evict_if_full(&mut self.store_outages, MAX_WINDOWS, |outage| outage.last_time);
        }
        let outage = self.store_outages.entry(address.to_owned()).or_default();
        // A refusal says more than the timeouts that it causes.
        if outage.count == 0 || outage.refusal.is_none() && facts.store_refusal.is_some() {
            error.clone_into(&mut outage.error);
            outage.refusal = facts.store_refusal;
        }
        outage.first_time = earliest(outage.first_time, time);
        outage.last_time = outage.last_time.max(time);
        outage.count += 1;
        outage.process = process;
    }

    /// Records that a member was declared dead under this name.
    pub(crate) fn record_declared_dead(&mut self, name: &str) {
        let base_name = strip_random_suffix(name);
        if base_name.len() < name.len() {
            // Members that were declared dead several times are the ones that matter.
            evict_if_full(&mut self.dead_suffixes, MAX_ADDRESSES, BTreeSet::len);
            let suffixes = self.dead_suffixes.entry(base_name.to_owned()).or_default();
            if suffixes.len() < MAX_WINDOWS {
                suffixes.insert(name[base_name.len()..].to_owned());
            }
        }
    }

    /// Records an unexplained failure of a query, and returns whether several have come just before it.
    fn extends_burst(&mut self, time: LogTime) -> bool {
        const MAX_GAP_SECS: i64 = 15;
        const MIN_COUNT: u64 = 3;

        let mut burst = Span::at(Some(time));
        if let Some(earlier) = self.unexplained_queries {
            burst.try_merge(earlier, MAX_GAP_SECS);
        }
        self.unexplained_queries.insert(burst).count >= MIN_COUNT
    }

    fn record_failure(&mut self, process: u32, time: Option<LogTime>, effect: FailureEffect) {
        if time.is_some() {
            self.failure_windows.entry((process, effect)).or_default().add(Span::at(time));
        } else {
            self.untimed_failures.insert(effect);
        }
    }

    fn record_unhealthy(&mut self, key: (u32, String), new: UnhealthyInstance) {
        let Some(known) = self.unhealthy_instances.get_mut(&key) else {
            evict_if_full(&mut self.unhealthy_instances, MAX_ADDRESSES, |instance| instance.last_time);
            self.unhealthy_instances.insert(key, new);
            return;
        };
        known.first_time = earliest(known.first_time, new.first_time);
        known.last_time = known.last_time.max(new.last_time);
        known.run = known.run.min(new.run);
        known.in_ingester_ring |= new.in_ingester_ring;
        known.is_whole_ring |= new.is_whole_ring;
        known.count += new.count;
    }
}

/// Returns the hosts in a comma-separated list of addresses.
fn parse_hosts(list: &str) -> Vec<String> {
    let end = list.find(|c: char| c.is_whitespace() || "\"\\;".contains(c)).unwrap_or(list.len());
    let addresses = list[..end].split(',').filter(|address| !address.is_empty());
    addresses.take(MAX_ADDRESSES_PER_LINE).map(|address| host_of(address).to_owned()).collect()
}

/// Finds the address of Consul or etcd in an error about it.
fn store_address(text: &str) -> Option<&str> {
    let is_address = |address: &&str| !address.is_empty() && address.len() <= 120;
    if let Some((before, _)) = text.split_once("/v1/kv") {
        return before.rsplit("://").next().filter(is_address).filter(|address| !address.contains(' '));
    }
    let port_start = text.find(":2379")?;
    let host = text[..port_start].rsplit([' ', '"', '/', '[', '{']).next()?;
    text.get(port_start - host.len()..port_start + 5).filter(is_address)
}

/// Finds the address of etcd in a line of its client library, if etcd refuses that client.
fn refusing_etcd<'f>(fields: &'f LogFields<'_>) -> Option<&'f str> {
    let target = fields.get("target").filter(|target| target.starts_with("etcd-endpoints://"))?;
    fields.errors().find_map(StoreRefusal::of)?;
    store_address(target).or(Some("etcd"))
}

/// Names the store that failed to read or write a ring, for errors that don't include its address.
fn store_name(fields: &LogFields<'_>) -> Option<&'static str> {
    let is_ring_key = fields.get("key").is_some_and(|key| key.starts_with("collectors/"));
    // A value that can't be decoded, or a request that wasn't sent, says nothing about the store.
    let is_client_side = ["error decoding", "error serialising", "error while rate-limiting"]
        .iter()
        .any(|prefix| fields.msg.starts_with(prefix));
    let is_error = fields.level == Level::Error && fields.msg.starts_with("error ") && !is_client_side;
    let caller = fields.get("caller").unwrap_or_default();
    let store_index = ["etcd", "dynamodb"].iter().position(|name| caller.starts_with(name));
    let store = store_index.map_or("Consul", |store| ["etcd", "DynamoDB"][store]);
    // Consul watches routinely end with an empty error.
    let has_error = fields.errors().next().is_some_and(|error| !error.is_empty() && error != "null");
    (is_ring_key && is_error && has_error).then_some(store)
}

/// Parses `at least 2 live replicas required, could only find 1`.
fn parse_quorum(text: &str, mentions_unhealthy: bool) -> Option<MissedQuorum> {
    let number_after =
        |marker| text.split_once(marker)?.1.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok();
    let (required_replicas, found_replicas, implied) = if text.contains("empty ring") {
        (1, 0, MissingReplicas::EmptyRing)
    } else {
        (number_after("at least ")?, number_after("could only find ")?, MissingReplicas::Unspecified)
    };
    let missing = if mentions_unhealthy { MissingReplicas::Unhealthy } else { implied };
    let is_zone_aware = text.contains("availability zones");
    Some(MissedQuorum { required_replicas, found_replicas, is_zone_aware, missing })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn observations_from(line: &str, effect: Option<FailureEffect>) -> LogObservations {
        let mut observations = LogObservations::default();
        let fields = LogFields::parse(line);
        observations.record(
            (0, 0),
            fields.time,
            &LineFacts::from_line(effect, LoggedRequest::of_loki(&fields).as_ref(), &fields),
        );
        observations
    }

    #[test]
    fn any_5xx_on_a_push_or_query_counts_as_a_failure() {
        for (msg, effect) in [
            ("POST /loki/api/v1/push (500) 1ms Response: what\\n", Some(FailureEffect::PushesFail)),
            (
                "GET /loki/api/v1/query_range?query=x (500) 1ms Response: what\\n",
                Some(FailureEffect::QueriesFail),
            ),
            ("POST /loki/api/v1/push (500) 8s Response: context canceled\\n", None),
            ("POST /loki/api/v1/push (204) 1ms", None),
            ("GET /ready (503) 1ms", None),
        ] {
            let observations =
                observations_from(&format!("level=warn ts=2026-11-22T10:00:00Z msg=\"{msg}\""), None);
            assert_eq!(
                observations.failure_windows.keys().next().map(|(_, effect)| *effect),
                effect,
                "{msg}"
            );
        }
    }

    #[test]
    fn a_store_is_identified_by_its_address() {
        for (error, store) in [
            ("Get \"http://consul:8500/v1/kv/x\": dial tcp: connection refused", Some("consul:8500")),
            ("latest balancer error: dial tcp 10.0.0.9:2379: connection refused", Some("10.0.0.9:2379")),
            ("dial tcp 10.0.0.9:9095: connection refused", None),
        ] {
            assert_eq!(store_address(error), store, "{error}");
        }
    }

    #[test]
    fn unhealthy_instances_are_read_from_the_end_of_the_error() {
        let observations = observations_from(
            "level=warn msg=\"POST /loki/api/v1/push (500) 1ms Response: at least 2 live replicas required, could only find \
             1 - unhealthy instances: 10.0.0.2:9095,10.0.0.3:9095\\n\"",
            Some(FailureEffect::PushesFail),
        );
        let hosts: Vec<_> = observations.unhealthy_instances.keys().map(|(_, host)| host.as_str()).collect();
        assert_eq!(hosts, ["10.0.0.2", "10.0.0.3"]);
        assert!(observations.missed_quorums.is_empty());
        let without_list = observations_from(
            "msg=x err=\"at least 2 live replicas required, could only find 1\"",
            Some(FailureEffect::PushesFail),
        );
        let quorum = MissedQuorum {
            required_replicas: 2,
            found_replicas: 1,
            is_zone_aware: false,
            missing: MissingReplicas::Unspecified,
        };
        assert_eq!(without_list.missed_quorums[&0].0, quorum);
        let truncated = observations_from(
            "msg=x err=\"at least 2 live replicas required, could only find 1 - unhealthy instances:\"",
            Some(FailureEffect::PushesFail),
        );
        assert_eq!(
            truncated.missed_quorums[&0].0,
            MissedQuorum { missing: MissingReplicas::Unhealthy, ..quorum }
        );
    }
}
