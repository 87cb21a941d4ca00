//! `ClusterEvidence`, the combined evidence on which all ring findings are based, and the worst outcome of
//! requests through any process.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use ringside_cluster::access::failure::host_of;
use ringside_cluster::command::Environment;
use ringside_cluster::pod_list::ListedPod;
use ringside_cluster::writes::{Delivery, Recipient};
use ringside_config::ConfigReport;
use ringside_draw::snapshot::ProcessState;
use ringside_engine::base::text::is_or_are;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{InstanceState, RingConfig};
use ringside_engine::loki::service::Availability;

use super::background::{Background, PodCensus};
use super::instances;
use super::instances::{DownEvidence, InstanceEvidence};
use super::process_outcome::{RequestOutcome, outcome_if};
use super::recent_logs::RecentLogFailures;
use super::view::{self, ProcessView};
use crate::rings::facts::whole_ring::WholeRing;
use crate::rings::heartbeats::clock;
use crate::rings::heartbeats::clock::ClockSkew;
use crate::rings::wording::{describe_requests, format_names, push_failure_text};
use crate::rings::{LogReport, ProcessEvidence, Readiness, RingAssumptions, detect_environment, wording};
use crate::role;

const MAX_HOSTS_IN_COMMAND: usize = 12;
/// The kubelet waits up to this long before it starts a crashing container again.
const MAX_CRASH_AGE_SECS: i64 = 300;

/// The evidence from all processes and logs, combined.
pub(crate) struct ClusterEvidence<'w> {
    pub(crate) processes: &'w [ProcessEvidence],
    pub(crate) views: Vec<ProcessView<'w>>,
    pub(crate) skews: Vec<ClockSkew>,
    pub(crate) log_failures: RecentLogFailures<'w>,
    pub(crate) instances: Vec<InstanceEvidence>,
    pub(crate) assumptions: &'w RingAssumptions,
    pub(crate) census: PodCensus,
    pub(crate) background: Background,
    pub(crate) log: Option<&'w LogReport>,
    pub(crate) environment: Environment,
    pub(crate) whole_ring: Option<WholeRing>,
}

impl<'w> ClusterEvidence<'w> {
    pub(crate) fn new(
        processes: &'w [ProcessEvidence],
        assumptions: &'w RingAssumptions,
        log_report: Option<&'w LogReport>,
    ) -> Self {
        let views = view::collect_views(processes, assumptions.ring.heartbeat_timeout);
        let skews = clock::find_skews(processes, &views);
        let mut log_failures =
            RecentLogFailures::from_log(log_report, newest_ring_response_time(processes, &views, &skews));
        // With a skewed clock, log timestamps don't show the order of events, so the addresses in the log
        // can't be used.
        if skews.iter().any(ClockSkew::is_likely) {
            log_failures.unreachable.clear();
            log_failures.unhealthy.clear();
        }
        let instances =
            instances::collect_instance_evidence(processes, &views, &skews, &log_failures, assumptions);
        Self {
            processes,
            views,
            skews,
            log_failures,
            instances,
            assumptions,
            census: PodCensus::default(),
            background: Background::default(),
            log: log_report,
            environment: Environment::default(),
            whole_ring: None,
        }
    }

    pub(crate) fn with_background(mut self, census: PodCensus, configs: &[&ConfigReport]) -> Self {
        self.log_failures.correct(&census);
        // Failed connections in a log are over if they would stop the pushes that were seen to work.
        let [pushes, queries] = census.request_counts();
        if pushes.works()
            && !queries.is_stalled()
            && !self.log_failures.do_requests_fail()
            && self.worst_if_down(|instance| instance.is_cut_off).is_some_and(|worst| worst.harms_requests())
        {
            self.instances.iter_mut().for_each(|instance| instance.is_cut_off = false);
        }
        let sizes = census.statefulset_sizes();
        for instance in &mut self.instances {
            let is_beyond_last_pod = role::split_ordinal(&instance.id)
                .is_some_and(|(set, ordinal)| sizes.get(set).is_some_and(|size| ordinal >= *size));
            // An entry with fresh heartbeats belongs to a pod that is newer than the list, or that the user
            // filtered out.
            let has_stopped =
                instance.may_be_down() || !instance.is_responding && instance.state == InstanceState::Leaving;
            if is_beyond_last_pod && has_stopped && !instance.has_served_ring {
                instance.down_evidence.insert(0, DownEvidence::ScaledAway);
            }
        }
        let mut environment = detect_environment(self.processes, &census, self.log);
        if (2..=MAX_HOSTS_IN_COMMAND).contains(&self.instances.len()) {
            let addrs = self
                .instances
                .iter()
                .map(|it| it.addrs.first().filter(|addr| view::is_machine_address(addr)));
            environment.hosts = addrs.map(|addr| Some(host_of(addr?).to_owned())).collect();
        }
        Self { census, background: Background::new(configs), environment, ..self }.without_refuted_ports()
    }

    /// A closed port is only a guess from failed connections in a log. A crash explains those too, and Loki's counters
    /// measure whether writes arrive.
    fn without_refuted_ports(mut self) -> Self {
        if !self.instances.iter().any(|it| it.is_cut_off) {
            return self;
        }
        let has_crashed = |pod: &&ListedPod| {
            pod.is_unready || self.has_just_exited(&pod.name).unwrap_or_else(|| pod.has_restarted())
        };
        let mut refuted: BTreeSet<_> = self.pods().filter(has_crashed).map(|pod| pod.name.clone()).collect();
        for delivery in self.deliveries() {
            // Writes prove nothing about the way from a querier.
            let mut addrs =
                instances::find_instance(&self.instances, &delivery.id).into_iter().flat_map(|it| &it.addrs);
            let may_fail_queries =
                self.log_failures.requests.queries || addrs.any(|it| self.log_failures.keeps_failing(it));
            if delivery.is_unreached || delivery.is_reached && !may_fail_queries {
                refuted.insert(delivery.id);
            }
        }
        self.instances.iter_mut().for_each(|it| it.is_cut_off &= !refuted.contains(&*it.id));
        self
    }

    /// The pods of lists and of descriptions. A description has more detail, and so takes the place of a row.
    pub(crate) fn pods(&self) -> impl Iterator<Item = &ListedPod> {
        let own = self.processes.iter().filter_map(ProcessEvidence::pod);
        let by_name: BTreeMap<_, _> = self.census.listed().chain(own).map(|pod| (&pod.name, pod)).collect();
        by_name.into_values()
    }

    /// `None` unless the inputs say when the pod last exited, and what the time is now.
    pub(crate) fn has_just_exited(&self, pod: &str) -> Option<bool> {
        Some(self.log_failures.now? - self.census.last_exits.get(pod)?.unix_secs() < MAX_CRASH_AGE_SECS)
    }

    /// The writes to each ingester whose counters were read.
    pub(crate) fn deliveries(&self) -> Vec<Delivery> {
        let Some(traffic) = &self.census.traffic else { return Vec::new() };
        let mut recipients = Vec::new();
        for instance in &self.instances {
            let processes = self.own_views(instance).map(|view| view.process);
            let names = processes.flat_map(|process| process.host.iter().chain([&process.name]));
            let process =
                names.map(String::as_str).chain([&*instance.id]).find(|it| traffic.writes.contains_key(*it));
            if let (Some(process), Some(address)) = (process, instance.addrs.first()) {
                recipients.push(Recipient { id: &instance.id, address, process });
            }
        }

        // Loki doesn't count failed writes by ingester. Those that a dead one explains say nothing against the others.
        let is_down = |it: &InstanceEvidence| it.may_be_down() || self.census.returning.contains(&*it.id);
        let mut traffic = traffic.clone();
        for address in self.instances_where(is_down).iter().flat_map(|instance| &instance.addrs) {
            for counts in traffic.writes.values_mut() {
                counts.failed = counts.failed.saturating_sub(counts.sent_to(address));
            }
        }
        traffic.deliveries(&recipients)
    }

    pub(crate) fn instances_where(
        &self,
        predicate: impl Fn(&InstanceEvidence) -> bool,
    ) -> Vec<&InstanceEvidence> {
        self.instances.iter().filter(|instance| predicate(instance)).collect()
    }

    /// Each address of each instance, after the instance's ID.
    pub(crate) fn addresses(&self) -> impl Iterator<Item = (&Arc<str>, &str)> + Clone {
        self.instances.iter().flat_map(|it| it.addrs.iter().map(move |addr| (&it.id, &**addr)))
    }

    /// The rings that the instance's own process served.
    pub(crate) fn own_views(&self, instance: &InstanceEvidence) -> impl Iterator<Item = &ProcessView<'w>> {
        self.views.iter().filter(|view| view.own_id.as_ref() == Some(&instance.id))
    }

    /// The IP address at which a process responded, unless that was a published or forwarded port.
    pub(crate) fn own_ip<'v>(&self, view: &'v ProcessView<'_>) -> Option<&'v str> {
        if self.census.forwarded.contains(&view.name) {
            return None;
        }
        view::machine_ip(view.process.host.as_deref()?)
    }

    pub(crate) fn has_ring_in_memory(&self) -> bool {
        let mut ingesters = self.census.ingesters().peekable();
        ingesters.peek().is_some() && ingesters.all(|(_, ingester)| ingester.has_ring_in_memory)
    }

    pub(crate) const fn timeout_secs(&self) -> i64 {
        self.assumptions.ring.heartbeat_timeout.as_secs() as i64
    }

    /// The time of the newest `/ring` response.
    pub(crate) fn now(&self) -> Option<WallTime> {
        self.views.iter().map(|view| view.now).max()
    }

    /// Seconds by which a process's clock is ahead of the others. The process is also matched by host,
    /// because each of its responses may be a separate `ProcessEvidence`.
    pub(crate) fn skew_secs(&self, process: &ProcessEvidence) -> i64 {
        let is_same_process = |view: &&ProcessView<'_>| {
            std::ptr::eq(view.process, process) || process.host.is_some() && view.process.host == process.host
        };
        let own_id = self.views.iter().find(is_same_process).and_then(|view| view.own_id.as_ref());
        self.skews.iter().find(|skew| Some(&skew.id) == own_id).map_or(0, |skew| skew.offset_secs)
    }

    /// The worst outcome of requests through any process, assuming that the instances that match `is_down`
    /// are down.
    pub(crate) fn worst_if_down(
        &self,
        is_down: impl Fn(&InstanceEvidence) -> bool,
    ) -> Option<WorstOutcome<'_>> {
        self.worst_if(self.assumptions.ring.zone_awareness_enabled, is_down, |_| false)
    }

    /// The worst `outcome_if` of any process that gets traffic.
    pub(crate) fn worst_if(
        &self,
        zone_awareness_enabled: bool,
        is_down: impl Fn(&InstanceEvidence) -> bool,
        is_forgotten: impl Fn(&InstanceEvidence) -> bool,
    ) -> Option<WorstOutcome<'_>> {
        let config = &RingConfig { zone_awareness_enabled, ..self.assumptions.ring.clone() };
        let do_pushes_use_ring = self.background.kafka.is_none_or(|kafka| kafka.do_pushes_use_ring);
        let outcome_for = |view| match outcome_if(view, config, &self.instances, &is_down, &is_forgotten) {
            outcome if do_pushes_use_ring => outcome,
            outcome => RequestOutcome { push: Availability::Works, failing_share: 0.0, ..outcome },
        };
        let is_ready =
            |view: &ProcessView<'_>| matches!(view.process.readiness, None | Some(Readiness::Ready));
        let ring_size = |view: &ProcessView<'_>| view.page.desc.ingesters.len();
        let has_ready_view = self.views.iter().any(is_ready);
        let max_ready_size =
            self.views.iter().filter(|view| is_ready(view)).map(ring_size).max().unwrap_or_default();
        // A joining process starts with only its own ring entry. Once it has the entries of the other
        // processes, they will soon have its entry, so its view counts even before it is ready.
        let knows_all_ready = |view: &ProcessView<'_>| {
            let ready = self.views.iter().filter(|view| is_ready(view));
            ready.filter_map(|ready| ready.own_id.as_ref()).all(|own_id| view.entry(own_id).is_some())
        };
        let gets_traffic = |view: &ProcessView<'_>| {
            !has_ready_view
                || is_ready(view)
                || self.census.gets_requests_while_unready(&view.name) == Some(true)
        };
        let is_relevant = |view: &ProcessView<'_>| {
            gets_traffic(view) || ring_size(view) > max_ready_size && knows_all_ready(view)
        };
        let has_current_view = self.views.iter().any(|view| is_relevant(view) && !self.is_lagging(view));
        let all_outcomes: Vec<_> = self.views.iter().map(|view| (view, outcome_for(view))).collect();
        let relevant = all_outcomes
            .iter()
            .filter(|(view, _)| is_relevant(view) && !(has_current_view && self.is_lagging(view)));
        let outcomes: Vec<_> = relevant
            .map(|(view, own_outcome)| (*view, combine_with_queriers(view, *own_outcome, &all_outcomes)))
            .collect();
        let [pushes, queries] = split_by_role(&outcomes);
        let (_, worst_push) = pushes.iter().min_by_key(|(_, outcome)| outcome.push)?;
        let (_, worst_query) = queries.iter().min_by_key(|(_, outcome)| outcome.query)?;
        let outcome = RequestOutcome { query: worst_query.query, ..*worst_push };
        let working_outcomes = outcomes.iter().filter(|_| outcome.query != Availability::Fails);
        let failing_queriers = working_outcomes.flat_map(|(view, _)| reachable_queriers(view, &all_outcomes));
        let failing_queriers = failing_queriers
            .filter(|(view, own_outcome)| own_outcome.query == Availability::Fails && view.takes_queries);
        Some(WorstOutcome {
            outcome,
            push_processes: names_with_outcome(&pushes, gets_traffic, |other| other.push == outcome.push),
            query_processes: names_with_outcome(&queries, gets_traffic, |other| other.query == outcome.query),
            failing_queriers: failing_queriers.map(|(view, _)| view.name.as_str()).collect(),
        })
    }

    /// Whether a view doesn't show yet that a joining ingester has become ACTIVE. That change takes a few
    /// seconds to propagate.
    fn is_lagging(&self, view: &ProcessView<'_>) -> bool {
        const JOIN_PROPAGATION_SECS: i64 = 15;

        self.instances.iter().filter(|instance| instance.state == InstanceState::Active).any(|instance| {
            view.entry(&instance.id).is_some_and(|entry| {
                entry.state != instance.state
                    && view.now.unix_secs() - entry.registered_timestamp < JOIN_PROPAGATION_SECS
            })
        })
    }

    /// Seconds since an instance's newest heartbeat, measured at the time of the `/ring` responses, or of the
    /// latest logged failure if that is newer.
    pub(crate) fn heartbeat_age(&self, instance: &InstanceEvidence) -> Option<i64> {
        let views_with_entry = self.views.iter().filter(|view| view.entry(&instance.id).is_some());
        let now = views_with_entry.map(|view| view.now.unix_secs()).min()?;
        Some(self.log_failures.last_failure_at.map_or(now, |last| now.max(last)) - instance.heartbeat_at)
    }

    /// Returns a sentence such as `2 of 3 ingesters are down: loki-1 and loki-2.`
    pub(crate) fn describe_lost(&self, lost: &[&InstanceEvidence]) -> String {
        if lost.iter().all(|instance| instance.is_scaled_away()) {
            let predicate = match lost.len() {
                1 => "was scaled away, but is still in the ring",
                _ => "were scaled away, but are still in the ring",
            };
            return self.describe_subset(lost, predicate);
        }
        self.describe_subset(lost, &format!("{} {}", is_or_are(lost.len()), state_label(lost)))
    }

    /// Returns a sentence such as `2 of 3 ingesters aren't responding: loki-1 and loki-2.`
    pub(crate) fn describe_subset(&self, subset: &[&InstanceEvidence], predicate_text: &str) -> String {
        format!(
            "{} of {} ingesters {predicate_text}: {}.",
            subset.len(),
            self.instances.len(),
            format_names(subset)
        )
    }
}

/// The time of the newest `/ring` response, preferring clocks without skew. Falls back to the auxiliary rings
/// if there is no ingester ring.
fn newest_ring_response_time(
    processes: &[ProcessEvidence],
    views: &[ProcessView<'_>],
    skews: &[ClockSkew],
) -> Option<i64> {
    let is_unskewed =
        |view: &&ProcessView<'_>| !skews.iter().any(|skew| Some(&skew.id) == view.own_id.as_ref());
    let now = |view: &ProcessView<'_>| view.now.unix_secs();
    let auxiliary_time = || {
        let pages = processes.iter().filter_map(|process| process.answer.as_ref().ok());
        let ring_times = pages.flat_map(|pages| &pages.others).filter_map(|other| other.page.now);
        ring_times.map(WallTime::unix_secs).max()
    };
    let unskewed_time = views.iter().filter(is_unskewed).map(now).max();
    unskewed_time.or_else(|| views.iter().map(now).min()).or_else(auxiliary_time)
}

/// The queriers to which a process can forward its queries. The process and the querier find each other by
/// gossip, so each must have the other in its ring.
fn reachable_queriers<'a, 'v, 'w>(
    view: &'a ProcessView<'w>,
    outcomes: &'a [(&'v ProcessView<'w>, RequestOutcome)],
) -> impl Iterator<Item = &'a (&'v ProcessView<'w>, RequestOutcome)> {
    let has_in_ring = |viewer: &ProcessView<'_>, other: &ProcessView<'_>| {
        other.own_id.as_ref().is_none_or(|id| viewer.entry(id).is_some())
    };
    let has_querier = outcomes.iter().any(|(querier, _)| querier.takes_queries);
    // A process that is starting or stopping takes no queries.
    let is_available = move |querier: &ProcessView<'_>| {
        !matches!(querier.process.readiness, Some(Readiness::Starting | Readiness::Stopping))
            && (!has_querier || querier.takes_queries)
    };
    outcomes.iter().filter(move |(querier, _)| {
        is_available(querier) && has_in_ring(view, querier) && has_in_ring(querier, view)
    })
}

/// Combines a process's own outcome with those of its queriers. A query goes to any querier, and the query
/// frontend retries a failed query up to five times, so it succeeds while at least half of the queriers work.
pub(crate) fn combine_with_queriers(
    view: &ProcessView<'_>,
    own_outcome: RequestOutcome,
    outcomes: &[(&ProcessView<'_>, RequestOutcome)],
) -> RequestOutcome {
    let (failing, working) = reachable_queriers(view, outcomes)
        .map(|(_, outcome)| outcome.query)
        .partition::<Vec<_>, _>(|query| *query == Availability::Fails);
    let query = match working.iter().min() {
        Some(worst) if failing.is_empty() => *worst,
        Some(_) if failing.len() <= working.len() => Availability::NoSpare,
        // The queriers don't know this process yet.
        None if failing.is_empty() => own_outcome.query,
        _ => Availability::Fails,
    };
    RequestOutcome { query, ..own_outcome }
}

/// Splits the outcomes into those of the processes that take pushes and those that take queries, as inferred
/// from their names. If no process takes one kind of request, the view with the best outcome is used for it.
/// If no process takes either kind, all count for both.
fn split_by_role<'v, 'w>(
    outcomes: &[(&'v ProcessView<'w>, RequestOutcome)],
) -> [Vec<(&'v ProcessView<'w>, RequestOutcome)>; 2] {
    let with_role = |has_role: fn(&ProcessView<'_>) -> bool| {
        outcomes.iter().filter(|(view, _)| has_role(view)).copied().collect::<Vec<_>>()
    };
    let (mut pushes, mut queries) =
        (with_role(|view| view.takes_pushes), with_role(|view| view.takes_queries));
    match (pushes.is_empty(), queries.is_empty()) {
        (true, true) => return [outcomes.to_vec(), outcomes.to_vec()],
        (true, false) => pushes.extend(outcomes.iter().max_by_key(|(_, outcome)| outcome.push)),
        (false, true) => queries.extend(outcomes.iter().max_by_key(|(_, outcome)| outcome.query)),
        (false, false) => {}
    }
    [pushes, queries]
}

/// The names of the processes that get traffic and have a matching outcome. Empty if all of them match,
/// because they needn't be named then.
fn names_with_outcome<'v>(
    outcomes: &[(&'v ProcessView<'_>, RequestOutcome)],
    gets_traffic: impl Fn(&ProcessView<'_>) -> bool,
    is_match: impl Fn(&RequestOutcome) -> bool,
) -> Vec<&'v str> {
    let serving = outcomes.iter().filter(|(view, _)| gets_traffic(view));
    let (matching, others) = serving.partition::<Vec<_>, _>(|(_, outcome)| is_match(outcome));
    if others.is_empty() { Vec::new() } else { matching.iter().map(|(view, _)| view.name.as_str()).collect() }
}

/// The worst outcome of requests through any process, and the processes that have it.
pub(crate) struct WorstOutcome<'w> {
    pub(crate) outcome: RequestOutcome,
    /// The processes whose pushes have this outcome. Empty if all do.
    push_processes: Vec<&'w str>,
    /// The processes whose queries have this outcome. Empty if all do.
    query_processes: Vec<&'w str>,
    /// Queriers whose queries fail and are then retried elsewhere.
    failing_queriers: BTreeSet<&'w str>,
}

impl WorstOutcome<'_> {
    /// Whether the outcome is the same through every process.
    pub(crate) fn is_same_everywhere(&self) -> bool {
        self.push_processes.is_empty() && self.query_processes.is_empty()
    }

    /// Whether any requests fail, or are slowed down by retries.
    pub(crate) fn harms_requests(&self) -> bool {
        self.outcome.worst() == Availability::Fails || !self.failing_queriers.is_empty()
    }

    /// Returns a clause such as `pushes through loki-3 fail`, or one about all requests. A process forwards
    /// its queries to any querier, so if their rings differ, the outcome depends on which querier runs a
    /// query.
    pub(crate) fn describe(&self) -> String {
        let [push_names, query_names] = [&self.push_processes, &self.query_processes].map(format_names);
        let failure_text = push_failure_text(&self.outcome).filter(|_| !push_names.is_empty());
        let pushes = failure_text.map(|failure_text| format!("pushes through {push_names} {failure_text}"));
        if !self.failing_queriers.is_empty() {
            let pushes = pushes.unwrap_or_else(|| wording::describe_pushes(&self.outcome));
            let querier_names = format_names(&self.failing_queriers);
            return format!("{pushes}; queries that run on {querier_names} take longer or time out");
        }
        let are_already_named = pushes.is_some() && self.query_processes == self.push_processes;
        let queries = match &*self.query_processes {
            [] => "all queries".to_owned(),
            [_] if are_already_named => "queries that run on it".to_owned(),
            _ if are_already_named => "queries that run on them".to_owned(),
            _ => format!("queries that run on {query_names}"),
        };
        let describe_both = |pushes: String| {
            if self.outcome.failing_share >= 1.0 {
                format!("{pushes}, and so do {queries}")
            } else {
                format!("{pushes}, and {queries} fail")
            }
        };
        match (pushes, self.outcome.query == Availability::Fails) {
            (Some(pushes), true) => describe_both(pushes),
            (Some(pushes), false) => pushes,
            (None, true) if !query_names.is_empty() => match self.outcome.push {
                Availability::Fails => describe_both(wording::describe_pushes(&self.outcome)),
                Availability::NoSpare => {
                    format!("{queries} fail; {}", wording::describe_pushes(&self.outcome))
                }
                Availability::Works => format!("{queries} fail, but pushes work"),
            },
            (None, _) => describe_requests(&self.outcome),
        }
    }
}

/// The word for the state of lost ingesters. An ingester that wasn't queried may still be running, so it is
/// only called UNHEALTHY, not down.
fn state_label(lost: &[&InstanceEvidence]) -> &'static str {
    if lost.iter().all(|instance| instance.down_evidence.contains(&DownEvidence::Stopping)) {
        return "stopping";
    }
    if lost.iter().all(|instance| instance.is_starting()) {
        return "starting";
    }
    let has_closed_port = |instance: &&InstanceEvidence| instance.logged_connection_failure().is_some();
    let is_confirmed = |instance: &&InstanceEvidence| {
        instance.connection_failure().is_some()
            || instance.down_evidence.contains(&DownEvidence::Stopping)
            || instance.is_scaled_away()
            || has_closed_port(instance)
    };
    // With no other evidence, the process may be running behind a closed port.
    if lost.iter().all(|instance| has_closed_port(instance) && instance.down_evidence.len() == 1) {
        return "unreachable";
    }
    if lost.iter().all(is_confirmed) { "down" } else { "UNHEALTHY" }
}

/// The state of each instance's process: down if the combined evidence shows it, unknown if it is only
/// suspected.
pub fn process_states(
    processes: &[ProcessEvidence],
    assumptions: &RingAssumptions,
) -> BTreeMap<Arc<str>, ProcessState> {
    let state_of = |instance: &InstanceEvidence| {
        if instance.is_down() {
            ProcessState::Down
        } else if instance.may_be_down() {
            ProcessState::Unknown
        } else {
            ProcessState::Up
        }
    };
    ClusterEvidence::new(processes, assumptions, None)
        .instances
        .iter()
        .map(|instance| (Arc::clone(&instance.id), state_of(instance)))
        .collect()
}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;

    use ringside_testing::snapshots::assert_snapshots;

    use super::*;

    /// Covers every combination of outcomes and of the processes through which requests fail.
    #[test]
    fn descriptions_of_requests_match_their_snapshots() {
        let process_sets: [[&[&str]; 3]; 6] = [
            [&[], &[], &[]],
            [&["a"], &[], &[]],
            [&["a"], &["a"], &[]],
            [&["a"], &["b", "c"], &[]],
            [&[], &["b"], &[]],
            [&[], &[], &["c"]],
        ];
        let availabilities = [Availability::Works, Availability::NoSpare, Availability::Fails];
        let mut cases = Vec::new();
        for (push_index, failing_share) in [(0, 0.0), (1, 0.0), (2, 0.5), (2, 1.0)] {
            let mut table = String::new();
            for query in availabilities {
                let outcome = RequestOutcome {
                    push: availabilities[push_index],
                    failing_share,
                    is_share_known: true,
                    query,
                };
                let _ = writeln!(
                    table,
                    "pushes {:?} ({failing_share}), queries {query:?}",
                    availabilities[push_index]
                );
                for [push_processes, query_processes, failing_queriers] in process_sets {
                    let failing_queriers: BTreeSet<_> = failing_queriers.iter().copied().collect();
                    let worst = WorstOutcome {
                        outcome,
                        push_processes: push_processes.to_vec(),
                        query_processes: query_processes.to_vec(),
                        failing_queriers,
                    };
                    assert_eq!(
                        worst.is_same_everywhere(),
                        push_processes.is_empty() && query_processes.is_empty()
                    );
                    let _ = writeln!(table, "  {}", worst.describe());
                }
            }
            cases.push((
                format!("pushes {:?}, {} percent refused", availabilities[push_index], failing_share * 100.0),
                table,
            ));
        }
        assert_snapshots("doctor/requests", cases);
    }
}
