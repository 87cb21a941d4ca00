//! Each process's view of the ingester ring, and how a process is matched with its ring entry.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use ringside_cluster::access::failure::host_of;
use ringside_cluster::endpoints::ring::RingPage;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{DisplayedState, InstanceDesc};

use crate::input::PASTE_NAME;
use crate::rings::ProcessEvidence;
use crate::role;

/// The ingester ring as one process shows it.
pub(crate) struct ProcessView<'w> {
    pub(crate) process: &'w ProcessEvidence,
    /// The name used in messages. If the process is only known by its address, this is the ID of the instance
    /// at that address.
    pub(crate) name: String,
    pub(crate) page: &'w RingPage,
    /// The time on the process's clock when it responded.
    pub(crate) now: WallTime,
    /// The ID of the process's own ring entry.
    pub(crate) own_id: Option<Arc<str>>,
    /// Whether clients push through the process, as inferred from its name.
    pub(crate) takes_pushes: bool,
    /// Whether the process runs a querier, as inferred from its name.
    pub(crate) takes_queries: bool,
    assumed_timeout: Duration,
}

impl<'w> ProcessView<'w> {
    pub(crate) fn entry(&self, id: &str) -> Option<&'w InstanceDesc> {
        self.page.desc.ingesters.get(id)
    }

    pub(crate) fn own_entry(&self) -> Option<&'w InstanceDesc> {
        self.entry(self.own_id.as_ref()?)
    }

    /// Whether `now` is only the time of the newest heartbeat.
    pub(crate) fn is_undated(&self) -> bool {
        self.page.now.is_none() && self.process.pages().is_some_and(|pages| pages.at.is_none())
    }

    /// Seconds since an instance's heartbeat, by this view's ring and clock. Negative if the heartbeat is in
    /// the future.
    pub(crate) fn heartbeat_age(&self, id: &str) -> Option<i64> {
        Some(self.now.unix_secs() - self.page.desc.ingesters.get(id)?.timestamp)
    }

    /// The heartbeat ages of all entries but one.
    pub(crate) fn ages_except(&self, id: &str) -> Vec<i64> {
        let others = self.page.desc.ingesters.keys().filter(|other| ***other != *id);
        others.filter_map(|other| self.heartbeat_age(other)).collect()
    }

    /// The process's replication factor, if its metrics show it.
    pub(crate) fn replication_factor(&self) -> Option<usize> {
        let metrics = self.process.answer.as_ref().ok()?.metrics.as_ref()?;
        usize::try_from(metrics.replication_factor?).ok().filter(|factor| (1..=1_000).contains(factor))
    }

    /// Whether this view treats an instance as UNHEALTHY. The state in the `/ring` response decides, because
    /// the process's timeout may differ from the assumed one. That is only used for a response
    /// without a timestamp.
    pub(crate) fn marks_unhealthy(&self, id: &str) -> bool {
        let is_old = || self.heartbeat_age(id).is_some_and(|age| age > self.assumed_timeout.as_secs() as i64);
        self.page.shown_state(id) == DisplayedState::Unhealthy || self.page.now.is_none() && is_old()
    }

    /// An upper bound, in seconds, on the heartbeat age at which this view marks an instance UNHEALTHY.
    /// `None` if the view shows the instance as healthy. An instance that alternates between UNHEALTHY and
    /// ACTIVE counts as UNHEALTHY all the time.
    pub(crate) fn unhealthy_after_secs(&self, id: &str) -> Option<i64> {
        let premature_timeout = self.process.pages().and_then(|pages| pages.wavering.get(id));
        premature_timeout.copied().or_else(|| self.heartbeat_age(id).filter(|_| self.marks_unhealthy(id)))
    }
}

/// Returns one view for each process that has a `/ring` response.
pub(crate) fn collect_views(
    processes: &[ProcessEvidence],
    assumed_timeout: Duration,
) -> Vec<ProcessView<'_>> {
    let ring_responses = processes.iter().filter_map(|process| {
        let pages = process.answer.as_ref().ok()?;
        let page = pages.ring.as_ref()?;
        let now = page.evaluation_time(pages.at);
        Some((process, page, now))
    });
    let ring_responses: Vec<_> = ring_responses.into_iter().collect();
    let entries: Vec<_> = ring_responses.iter().flat_map(|(_, page, _)| page.desc.ingesters.iter()).collect();
    let views = ring_responses.iter().map(|(process, page, now)| {
        let own_id = instance_id_of(process, entries.iter().map(|(id, desc)| (*id, &*desc.addr)));
        let name = match &own_id {
            Some(id) if is_machine_address(&process.name) => id.to_string(),
            _ if process.name.starts_with(PASTE_NAME) => format!("the pod behind {}", process.name),
            _ => process.name.clone(),
        };
        ProcessView {
            process,
            page,
            now: *now,
            takes_pushes: role::takes_pushes(&name),
            takes_queries: role::takes_queries(&name),
            own_id,
            name,
            assumed_timeout,
        }
    });
    views.collect()
}

/// Whether a name is the IP address of a machine.
pub(crate) fn is_machine_address(name: &str) -> bool {
    machine_ip(name).is_some()
}

/// The ID of a process's ring entry, matched by name or else by address.
pub(crate) fn instance_id_of<'i>(
    process: &ProcessEvidence,
    instances: impl Iterator<Item = (&'i Arc<str>, &'i str)> + Clone,
) -> Option<Arc<str>> {
    let is_named = |id: &str| {
        let rest = process.name.strip_prefix(id);
        rest.is_some_and(|rest| !rest.starts_with(|c: char| c.is_alphanumeric() || c == '-'))
    };
    let host = process.host.as_deref().map(host_of).filter(|host| !host.is_empty());
    let match_by_name = instances.clone().filter(|(id, _)| is_named(id)).max_by_key(|(id, _)| id.len());
    let found = match_by_name.or_else(|| {
        let host = host?;
        let mut on_host = instances.filter(|(_, addr)| host == host_of(addr));
        let first = on_host.next()?;
        // Processes on this machine only differ in their ports, and the ring doesn't have those for HTTP.
        (is_machine_address(host) || on_host.all(|(id, _)| id == first.0)).then_some(first)
    });
    found.map(|(id, _)| Arc::clone(id))
}

/// The IP address in `host`, if it identifies a single machine. Host names and loopback addresses (forwarded
/// ports) don't, because several of them may lead to the same machine.
pub(crate) fn machine_ip(host: &str) -> Option<&str> {
    let host = bare_host(host);
    let is_unique =
        host.parse::<IpAddr>().is_ok_and(|ip| !matches!(host, "127.0.0.1" | "::1") && !ip.is_unspecified());
    is_unique.then_some(host)
}

/// Whether two addresses have the same host, ignoring their ports.
pub(crate) fn is_same_host(a: &str, b: &str) -> bool {
    !a.is_empty() && bare_host(a) == bare_host(b)
}

/// An address without its port and without IPv6 brackets.
fn bare_host(addr: &str) -> &str {
    host_of(addr).trim_matches(['[', ']'])
}
