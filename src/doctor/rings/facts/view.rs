//! The ring as each witness shows it, and which instance a witness is.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use super::role;
use crate::base::time::WallTime;
use crate::cluster::access::failure::host_of;
use crate::cluster::endpoints::ring::RingPage;
use crate::doctor::rings::Witness;
use crate::dskit::ring::ShownState;

/// A witness with a ring page.
pub(crate) struct View<'w> {
    pub(crate) witness: &'w Witness,
    /// What to call it: an address says less than the instance that answers there.
    pub(crate) name: String,
    pub(crate) page: &'w RingPage,
    /// Its clock when it answered.
    pub(crate) now: WallTime,
    /// The instance that is this very process.
    pub(crate) own: Option<Arc<str>>,
    /// Whether clients push through it, and whether it answers queries, by its name.
    pub(crate) takes_pushes: bool,
    pub(crate) takes_queries: bool,
}

impl View<'_> {
    /// Seconds since an instance's heartbeat, by this reader's copy and clock; negative for one from the future.
    pub(crate) fn age(&self, id: &str) -> Option<i64> {
        Some(self.now.unix_secs() - self.page.desc.ingesters.get(id)?.timestamp)
    }

    /// Its replication factor, if it has shown that.
    pub(crate) fn factor(&self) -> Option<usize> {
        let metrics = self.witness.answer.as_ref().ok()?.metrics.as_ref()?;
        usize::try_from(metrics.replication_factor?).ok().filter(|factor| (1..=1_000).contains(factor))
    }

    /// Whether this reader has given an instance up. The page has its own word for it, by a timeout that may be another than
    /// the assumed one, which only counts for a copy of the ring without a time.
    pub(crate) fn gives_up(&self, id: &str, heartbeat_timeout: Duration) -> bool {
        let is_old = || self.age(id).is_some_and(|age| age > heartbeat_timeout.as_secs() as i64);
        self.page.shown_state(id) == ShownState::Unhealthy || self.page.now.is_none() && is_old()
    }

    /// How many seconds after a heartbeat this reader gives an instance up, at most; nothing if it doesn't. One that it keeps
    /// taking back counts as given up all the time.
    pub(crate) fn gives_up_after(&self, id: &str, heartbeat_timeout: Duration) -> Option<i64> {
        let early = self.witness.pages().and_then(|pages| pages.wavering.get(id));
        early.copied().or_else(|| self.age(id).filter(|_| self.gives_up(id, heartbeat_timeout)))
    }
}

/// The witnesses that show a ring.
pub(crate) fn views(witnesses: &[Witness]) -> Vec<View<'_>> {
    let shown = witnesses.iter().filter_map(|witness| {
        let pages = witness.answer.as_ref().ok()?;
        let page = pages.ring.as_ref()?;
        let now = page.now.or(pages.at)?;
        Some((witness, page, now))
    });
    let shown = Vec::from_iter(shown);
    let ids = Vec::from_iter(shown.iter().flat_map(|(_, page, _)| page.desc.ingesters.iter()));
    let own = |witness: &Witness| instance_of(witness, ids.iter().map(|(id, desc)| (*id, &*desc.addr)));
    let view = shown.iter().map(|(witness, page, now)| {
        let own = own(witness);
        let name = own.as_deref().filter(|_| is_address(&witness.name)).unwrap_or(&witness.name).to_owned();
        View {
            witness,
            page,
            now: *now,
            takes_pushes: role::takes_pushes(&name),
            takes_queries: role::takes_queries(&name),
            own,
            name,
        }
    });
    view.collect()
}

/// Whether a name is the address of a machine.
pub(crate) fn is_address(name: &str) -> bool {
    machine(name).is_some()
}

/// The instance that a witness is: by its name, or by its address.
pub(crate) fn instance_of<'i>(
    witness: &Witness,
    instances: impl Iterator<Item = (&'i Arc<str>, &'i str)> + Clone,
) -> Option<Arc<str>> {
    let is_named = |id: &str| {
        let rest = witness.name.strip_prefix(id);
        rest.is_some_and(|rest| !rest.starts_with(|c: char| c.is_alphanumeric() || c == '-'))
    };
    let host = witness.host.as_deref().map(host_of).filter(|host| !host.is_empty());
    let named = instances.clone().filter(|(id, _)| is_named(id)).max_by_key(|(id, _)| id.len());
    let found = named
        .or_else(|| instances.into_iter().find(|(_, addr)| host.is_some_and(|host| host == host_of(addr))));
    found.map(|(id, _)| Arc::clone(id))
}

/// The machine's address, if it is one that belongs to a single machine: names and forwarded ports may lead to the same.
pub(crate) fn machine(host: &str) -> Option<&str> {
    let host = plain_host(host);
    let is_own =
        host.parse::<IpAddr>().is_ok_and(|ip| !matches!(host, "127.0.0.1" | "::1") && !ip.is_unspecified());
    is_own.then_some(host)
}

/// Whether an address without its port is the same.
pub(crate) fn is_same_host(one: &str, other: &str) -> bool {
    !one.is_empty() && plain_host(one) == plain_host(other)
}

/// An address without its port, and without the brackets of IPv6.
fn plain_host(addr: &str) -> &str {
    host_of(addr).trim_matches(['[', ']'])
}
