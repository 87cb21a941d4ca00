//! Combines the evidence from all processes and logs into one record for each instance.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use ringside_cluster::access::request_error::RequestError;
use ringside_cluster::pasted::ProcessPages;
use ringside_cluster::pod_list::ListedPod;
use ringside_cluster::rhythm::max_age_after_one_loss;
use ringside_engine::dskit::ring::InstanceState;

use super::recent_logs::{AddressSighting, RecentLogFailures};
use super::view::{ProcessView, instance_id_of, is_same_host};
use crate::rings::heartbeats::clock::{ClockSkew, skew_of};
use crate::rings::{ProcessEvidence, Readiness, RingAssumptions};

/// A piece of evidence that an instance is down.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum DownEvidence {
    /// The instance's process was queried and didn't respond.
    Unresponsive(RequestError),
    /// A log shows that connections to the instance fail, and it has shown no sign of life since. The flag is
    /// true if they are refused, and false if they time out.
    ConnectionsFail(bool),
    /// The process reports that it is stopping.
    Stopping,
    /// The process reports that it is starting. Its ingester may already be running.
    Starting,
    /// The ring entry shows that the instance was shutting down.
    Leaving,
    /// The instance's StatefulSet has no pod with this number, according to a list of all pods.
    ScaledAway,
    NotInMemberlist,
    /// The last heartbeat is older than gossip delays can explain. Holds its age.
    LateHeartbeat(Duration),
    /// The ring marks the instance as UNHEALTHY. Holds the age of the last heartbeat.
    Unhealthy(Duration),
}

/// Everything that endpoint responses and logs show about one ingester.
#[derive(Debug, Clone, Default)]
pub(crate) struct InstanceEvidence {
    pub(crate) id: Arc<str>,
    /// The instance's addresses in all processes' views of the ring. More than one indicates a problem.
    pub(crate) addrs: BTreeSet<Arc<str>>,
    pub(crate) state: InstanceState,
    /// The newest heartbeat in any view of the ring, in Unix seconds by the instance's own clock.
    pub(crate) heartbeat_at: i64,
    /// When the instance registered in the ring, in Unix seconds.
    pub(crate) registered_at: i64,
    /// Whether the instance's own process responded just now.
    pub(crate) is_responding: bool,
    /// Whether its process returned a ring, even if a log shows failures after that.
    pub(crate) has_served_ring: bool,
    /// Whether the instance is running, but a log shows that requests don't reach it.
    pub(crate) is_cut_off: bool,
    /// The pod's status, if Kubernetes reports it as down.
    pub(crate) down_pod: Option<ListedPod>,
    pub(crate) down_evidence: Vec<DownEvidence>,
}

/// Messages refer to an instance by its ID.
impl AsRef<str> for InstanceEvidence {
    fn as_ref(&self) -> &str {
        &self.id
    }
}

impl InstanceEvidence {
    /// Whether the evidence suffices to count the instance as down: the ring or Kubernetes says so, its port
    /// is closed, or it doesn't respond and there is a second piece of evidence. Late heartbeats and absence
    /// from memberlist aren't enough on their own, because they depend on gossip, and requests can succeed
    /// without it.
    pub(crate) fn is_down(&self) -> bool {
        let is_conclusive = self.down_pod.is_some()
            || self.is_marked_unhealthy()
            || self.is_scaled_away()
            || self.logged_connection_failure().is_some()
            || self.down_evidence.contains(&DownEvidence::Stopping);
        let is_silent = self.connection_failure().is_some() || self.is_starting();
        !self.is_responding && (is_conclusive || is_silent && self.down_evidence.len() > 1)
    }

    /// Whether the instance is shutting down, and still serves queries until it is done.
    pub(crate) fn is_stopping(&self) -> bool {
        self.down_evidence.contains(&DownEvidence::Stopping)
            && self.connection_failure().is_none()
            && self.logged_connection_failure().is_none()
            && !self.is_marked_unhealthy()
    }

    /// Whether requests certainly don't reach the instance.
    pub(crate) fn is_unreachable(&self) -> bool {
        self.is_down() || self.is_cut_off
    }

    pub(crate) fn may_be_unreachable(&self) -> bool {
        self.may_be_down() || self.is_cut_off
    }

    pub(crate) fn may_be_down(&self) -> bool {
        !self.is_responding && !self.down_evidence.is_empty()
    }

    /// Whether the instance wasn't queried, so that its heartbeat is the latest evidence about it.
    pub(crate) fn is_unverified(&self) -> bool {
        !self.is_responding && !self.is_down() && !self.is_starting() && self.connection_failure().is_none()
    }

    pub(crate) fn is_on_host(&self, address: &str) -> bool {
        self.addrs.iter().any(|addr| is_same_host(addr, address))
    }

    pub(crate) fn is_scaled_away(&self) -> bool {
        self.down_evidence.contains(&DownEvidence::ScaledAway)
    }

    /// Whether failed connections in a log are the only evidence against a process that had served its ring.
    pub(crate) fn may_only_lack_grpc_port(&self) -> bool {
        self.has_served_ring && matches!(self.down_evidence[..], [DownEvidence::ConnectionsFail(_)])
    }

    pub(crate) fn is_starting(&self) -> bool {
        self.down_evidence.contains(&DownEvidence::Starting)
    }

    /// `Some(true)` if a log shows that connections to the instance are refused, and `Some(false)` if they
    /// time out.
    pub(crate) fn logged_connection_failure(&self) -> Option<bool> {
        self.down_evidence.iter().find_map(|evidence| match evidence {
            DownEvidence::ConnectionsFail(is_refused) => Some(*is_refused),
            _ => None,
        })
    }

    /// Whether a `/ring` response or a log shows the instance as UNHEALTHY.
    pub(crate) fn is_marked_unhealthy(&self) -> bool {
        self.down_evidence.iter().any(|evidence| matches!(evidence, DownEvidence::Unhealthy(_)))
    }

    pub(crate) fn late_heartbeat_age(&self) -> Option<Duration> {
        self.down_evidence.iter().find_map(|evidence| match evidence {
            DownEvidence::LateHeartbeat(age) => Some(*age),
            _ => None,
        })
    }

    pub(crate) fn connection_failure(&self) -> Option<RequestError> {
        self.down_evidence.iter().find_map(|evidence| match evidence {
            DownEvidence::Unresponsive(failure) => Some(*failure),
            _ => None,
        })
    }
}

/// The maximum age of a healthy ingester's last heartbeat. It allows for one lost heartbeat, a second or two
/// of gossip, and a busy process. It stays below the timeout, because an ingester whose heartbeats nearly
/// expire isn't healthy.
pub(crate) fn max_heartbeat_age(assumptions: &RingAssumptions) -> Duration {
    (2 * assumptions.heartbeat_period + Duration::from_secs(5))
        .min(assumptions.ring.heartbeat_timeout * 3 / 4)
}

/// Looks up an instance in the result of `collect_instance_evidence`.
pub(crate) fn find_instance<'i>(instances: &'i [InstanceEvidence], id: &str) -> Option<&'i InstanceEvidence> {
    instances.binary_search_by(|instance| (*instance.id).cmp(id)).ok().map(|index| &instances[index])
}

/// Builds one `InstanceEvidence` for each instance that appears in any view of the ring, sorted by ID.
pub(crate) fn collect_instance_evidence(
    processes: &[ProcessEvidence],
    views: &[ProcessView<'_>],
    skews: &[ClockSkew],
    log_failures: &RecentLogFailures<'_>,
    assumptions: &RingAssumptions,
) -> Vec<InstanceEvidence> {
    let mut by_id = BTreeMap::<Arc<str>, InstanceEvidence>::new();
    for view in views {
        for (id, desc) in &view.page.desc.ingesters {
            let instance = by_id.entry(Arc::clone(id)).or_insert_with(|| InstanceEvidence {
                id: Arc::clone(id),
                heartbeat_at: i64::MIN,
                ..InstanceEvidence::default()
            });
            instance.addrs.insert(Arc::clone(&desc.addr));
            if desc.timestamp > instance.heartbeat_at {
                (instance.heartbeat_at, instance.state) = (desc.timestamp, desc.state);
                instance.registered_at = desc.registered_timestamp;
            }
        }
    }
    let addresses: Vec<_> = by_id
        .values()
        .map(|instance| {
            let addr = instance.addrs.first().cloned().unwrap_or_default();
            (Arc::clone(&instance.id), addr)
        })
        .collect();
    for process in processes {
        let instance_id = instance_id_of(process, addresses.iter().map(|(id, addr)| (id, &**addr)));
        let Some(instance) = instance_id.and_then(|id| by_id.get_mut(&id)) else { continue };
        match &process.answer {
            Ok(ProcessPages { pod: Some(pod), .. }) => {
                instance.down_pod = Some(pod.clone()).filter(|pod| pod.is_down.is_some());
                instance.down_evidence.extend(
                    instance.down_pod.is_some().then_some(DownEvidence::Unresponsive(RequestError::Refused)),
                );
            }
            Ok(_) if process.readiness == Some(Readiness::Stopping) => {
                instance.down_evidence.push(DownEvidence::Stopping)
            }
            Ok(_) if process.readiness == Some(Readiness::Starting) => {
                instance.down_evidence.push(DownEvidence::Starting)
            }
            Ok(_) => instance.is_responding = true,
            Err(_) => match process.request_error() {
                Some(RequestError::NoSuchPath) if *instance.id == *process.name => {
                    instance.is_responding = true
                }
                Some(error) if error.may_be_down() => {
                    instance.down_evidence.push(DownEvidence::Unresponsive(error))
                }
                _ => {}
            },
        }
    }
    let false_alarm_cutoff_by_view = false_alarm_cutoffs(views, &by_id, assumptions);
    for instance in by_id.values_mut() {
        apply_log_evidence(instance, views, skews, log_failures, assumptions);
        let was_leaving = instance.state == InstanceState::Leaving && instance.connection_failure().is_some();
        instance.down_evidence.extend(was_leaving.then_some(DownEvidence::Leaving));
        instance
            .down_evidence
            .extend(is_missing_from_memberlist(processes, instance).then_some(DownEvidence::NotInMemberlist));
        let is_unhealthy = instance.is_marked_unhealthy();
        instance.down_evidence.extend(
            stale_heartbeat_evidence(views, skews, instance, &false_alarm_cutoff_by_view, assumptions)
                .filter(|_| !is_unhealthy),
        );
    }
    let mut instances: Vec<_> = by_id.into_values().collect();
    if skews.is_empty() {
        add_joint_lateness(&mut instances, views, assumptions);
    }
    instances
}

/// Gossip can lose two heartbeats of one ingester in a row, but hardly those of several at once. So several count as
/// late sooner than one does.
fn add_joint_lateness(
    instances: &mut [InstanceEvidence],
    views: &[ProcessView<'_>],
    assumptions: &RingAssumptions,
) {
    let max_age = max_age_after_one_loss(assumptions.heartbeat_period);
    let mut late = Vec::new();
    for instance in instances.iter_mut().filter(|it| !it.is_responding && !it.is_marked_unhealthy()) {
        let age_secs = views.iter().filter_map(|view| view.heartbeat_age(&instance.id)).min();
        let age = Duration::from_secs(age_secs.unwrap_or(0).max(0) as u64);
        if age > max_age && !assumptions.heartbeat_period.is_zero() {
            late.push((instance, age));
        }
    }
    if late.len() > 1 {
        for (instance, age) in late.into_iter().filter(|(it, _)| it.late_heartbeat_age().is_none()) {
            instance.down_evidence.push(DownEvidence::LateHeartbeat(age));
        }
    }
}

/// Adds the log evidence about an instance. A later heartbeat or response shows that the instance is alive.
fn apply_log_evidence(
    instance: &mut InstanceEvidence,
    views: &[ProcessView<'_>],
    skews: &[ClockSkew],
    log_failures: &RecentLogFailures<'_>,
    assumptions: &RingAssumptions,
) {
    /// Heartbeats have a resolution of one second, and clocks differ slightly.
    const TOLERANCE_SECS: i64 = 2;
    /// A connection that timed out is retried within this time, so failures only count as over after it has
    /// passed.
    const RETRY_SECS: i64 = 30;

    let skew_secs = |id: &str| skew_of(skews, id).map_or(0, |skew| skew.offset_secs);
    let own_views = views.iter().filter(|view| view.own_id.as_ref() == Some(&instance.id));
    let responded_at = own_views.map(|view| view.now.unix_secs() - skew_secs(&instance.id)).max();
    let heartbeat_at = instance.heartbeat_at - skew_secs(&instance.id);
    let last_alive_at = heartbeat_at.max(responded_at.unwrap_or(heartbeat_at));
    instance.has_served_ring = responded_at.is_some();
    let has_undated_response = instance.is_responding && responded_at.is_none();
    if let Some((is_refused, AddressSighting { first_seen, last_seen, .. })) =
        instance.addrs.iter().find_map(|addr| log_failures.connection_failure(addr))
    {
        // Refused connections stop once the ingester is back, so they need no grace period, unless
        // requests still fail.
        let grace_secs = if is_refused && !log_failures.do_requests_fail() { 0 } else { RETRY_SECS };
        let has_recovered = last_seen
            .zip(log_failures.now)
            .is_some_and(|(last, now)| last_alive_at > last + TOLERANCE_SECS && now - last > grace_secs);
        // A process that serves its ring while connections to it fail is alive, and only its port is closed.
        let may_have_died_at = |first: i64| {
            heartbeat_at <= first + TOLERANCE_SECS
                && responded_at.is_none_or(|responded_at| responded_at < first)
        };
        if !has_undated_response && first_seen.map_or(!instance.is_responding, may_have_died_at) {
            instance.down_evidence.push(DownEvidence::ConnectionsFail(is_refused))
        } else {
            instance.is_cut_off = !has_recovered
        }
    }
    let timeout_secs = assumptions.ring.heartbeat_timeout.as_secs() as i64;
    let unhealthy_sighting = log_failures.unhealthy.iter().find(|it| instance.is_on_host(it.address));
    if let Some(last_seen) = unhealthy_sighting.and_then(|sighting| sighting.last_seen)
        && !has_undated_response
        && last_alive_at + timeout_secs <= last_seen + TOLERANCE_SECS
    {
        instance
            .down_evidence
            .push(DownEvidence::Unhealthy(Duration::from_secs((last_seen - heartbeat_at).max(0) as u64)));
    }
    instance.is_responding &=
        instance.logged_connection_failure().is_none() && !instance.is_marked_unhealthy();
}

/// Whether every process that reports its memberlist members lacks the instance.
fn is_missing_from_memberlist(processes: &[ProcessEvidence], instance: &InstanceEvidence) -> bool {
    let addr = instance.addrs.first().map_or("", |addr| addr);
    let is_unresponsive = instance.connection_failure().is_some();
    let responding_count = processes.iter().filter(|process| process.pages().is_some()).count() as u64;
    let lacks_instance = |pages: &ProcessPages| {
        let member_count = pages.metrics.as_ref().and_then(|metrics| metrics.cluster_members);
        match (&pages.memberlist, member_count) {
            // A member that sees only itself may be the isolated one, so its list only counts if the instance
            // also fails to respond.
            (Some(list), _) => (list.members.len() > 1 || is_unresponsive)
                .then(|| list.member_of(&instance.id, addr).is_none()),
            // If the responding processes account for all members, the instance can't be a member.
            (None, Some(member_count)) => is_unresponsive.then_some(member_count <= responding_count),
            (None, None) => None,
        }
    };
    let votes: Vec<_> = processes.iter().filter_map(|process| lacks_instance(process.pages()?)).collect();
    !votes.is_empty() && votes.iter().all(|is_missing| *is_missing)
}

/// A cutoff for each view: UNHEALTHY entries with a heartbeat at or after it may be false alarms. `None` if
/// there is no reason to doubt the view.
fn false_alarm_cutoffs(
    views: &[ProcessView<'_>],
    by_id: &BTreeMap<Arc<str>, InstanceEvidence>,
    assumptions: &RingAssumptions,
) -> Vec<Option<i64>> {
    let (timeout, period_secs) =
        (assumptions.ring.heartbeat_timeout, assumptions.heartbeat_period.as_secs() as i64);
    let cutoff = |view: &ProcessView<'_>| {
        // If all entries are UNHEALTHY, either the view's timeout is too short, or no ingester can write its
        // heartbeat.
        let are_all_unhealthy = view.page.desc.ingesters.keys().all(|id| view.marks_unhealthy(id));
        let is_false_alarm = |instance: &&InstanceEvidence| {
            let age = view.heartbeat_age(&instance.id).unwrap_or_default();
            let is_below_timeout = age < timeout.as_secs() as i64;
            view.marks_unhealthy(&instance.id)
                && (instance.is_responding && (is_below_timeout || are_all_unhealthy)
                    || is_below_timeout && age < period_secs)
        };
        let entries = by_id.values().filter(is_false_alarm).filter_map(|instance| view.entry(&instance.id));
        entries.map(|entry| entry.timestamp - period_secs).max()
    };
    views.iter().map(cutoff).collect()
}

/// Returns evidence that the instance is down if its heartbeat is too old, according to the views whose
/// clocks are right.
fn stale_heartbeat_evidence(
    views: &[ProcessView<'_>],
    skews: &[ClockSkew],
    instance: &InstanceEvidence,
    false_alarm_cutoff_by_view: &[Option<i64>],
    assumptions: &RingAssumptions,
) -> Option<DownEvidence> {
    let has_skew = |id: &Arc<str>| skew_of(skews, id).is_some();
    if has_skew(&instance.id) {
        return None;
    }
    // A view whose process is unknown may come from a process that is isolated.
    let is_unreliable = |view: &&ProcessView<'_>| match &view.own_id {
        Some(own_id) => has_skew(own_id) || *own_id == instance.id,
        None => matches!(skews, [only] if !only.is_likely()),
    };
    let reliable_views =
        views.iter().zip(false_alarm_cutoff_by_view).filter(|(view, _)| !is_unreliable(view));
    let ages: Vec<_> = reliable_views
        .filter_map(|(view, cutoff)| Some((view.heartbeat_age(&instance.id)?, view, cutoff)))
        .collect();
    let age = Duration::from_secs(ages.iter().map(|(age, ..)| *age).min()?.max(0) as u64);
    let is_unhealthy = |(age, view, cutoff): &(i64, &ProcessView<'_>, &Option<i64>)| {
        view.marks_unhealthy(&instance.id)
            && (instance.is_responding || cutoff.is_none_or(|oldest| view.now.unix_secs() - age < oldest))
    };
    if ages.iter().all(is_unhealthy) {
        return Some(DownEvidence::Unhealthy(age));
    }
    (age > max_heartbeat_age(assumptions)).then_some(DownEvidence::LateHeartbeat(age))
}
