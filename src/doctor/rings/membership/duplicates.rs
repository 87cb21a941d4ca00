//! Processes that share a name, in the ring or in memberlist, or differ in their replication factor.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::cluster::access::failure::host_of;
use crate::doctor::rings::facts::overview::Overview;
use crate::doctor::rings::facts::view::machine;
use crate::doctor::rings::wording::names_of;
use crate::doctor::rings::{Finding, First, Verdict, Witness};

/// The key of [`one_name`].
pub(crate) const ONE_NAME: &str = "duplicate-id";

/// Two processes write one entry.
pub(crate) fn one_name<'a>(id: &str, addrs: impl IntoIterator<Item = &'a str>) -> Finding {
    let addrs = BTreeSet::from_iter(addrs);
    let hosts = BTreeSet::from_iter(addrs.iter().map(|addr| host_of(addr)));
    // Two on one machine differ in their ports.
    let places = if hosts.len() < addrs.len() { addrs } else { hosts };
    Finding::new(
        ONE_NAME,
        Verdict::Act,
        format!("2 processes use the name {id}: {}.", names_of(places)),
        format!(
            "They overwrite each other\u{2019}s entry in the ring, so each push and query reaches only one of them, and queries miss \
             logs. One of the addresses belongs to the pod {id}. Give the other process its own \
             ingester.lifecycler.instance_id. The default is the hostname."
        ),
        First::look("Find out which one doesn\u{2019}t belong here", "kubectl get pods -A -o wide | grep -i loki"),
    )
    .about([id])
}

impl Overview<'_> {
    /// One instance_id, two processes: both answer, or both write the entry.
    pub(crate) fn twins(&self) -> Option<Finding> {
        let hosts = |id: &Arc<str>| {
            let own = self.views.iter().filter(|view| view.own.as_ref() == Some(id));
            BTreeSet::from_iter(own.filter_map(|view| machine(view.witness.host.as_deref()?)))
        };
        let twin = self.known.iter().map(|known| (&known.id, hosts(&known.id)));
        let twin = twin.into_iter().find(|(_, hosts)| hosts.len() > 1).or_else(|| self.rewritten());
        // A page shows the entry of one of them. Over time there are both.
        let mut earlier = self.witnesses.iter().flat_map(|witness| &witness.over_time);
        match twin {
            Some((id, addrs)) => Some(one_name(id, addrs)),
            None => earlier.find(|finding| finding.key == ONE_NAME).cloned(),
        }
    }

    /// An entry that is fresh under two addresses.
    fn rewritten(&self) -> Option<(&Arc<str>, BTreeSet<&str>)> {
        let period = self.assumed.heartbeat_period.as_secs() as i64;
        let twin = self.known.iter().find(|known| {
            // After a restart the old address is old news; these are both fresh.
            let entries = self.views.iter().filter_map(|view| view.page.desc.ingesters.get(&known.id));
            let fresh = |addr: &Arc<str>| {
                let beats =
                    entries.clone().filter(|desc| desc.addr == *addr).map(|desc| desc.timestamp).max();
                beats.is_some_and(|beat| known.heartbeat - beat < 2 * period)
            };
            known.addrs.len() > 1 && known.addrs.iter().all(fresh)
        })?;
        Some((&twin.id, twin.addrs.iter().map(|addr| &**addr).collect()))
    }

    /// Processes that count with different replication factors.
    pub(crate) fn factors(&self) -> Option<Finding> {
        let mut factors = BTreeMap::<usize, Vec<&str>>::new();
        for view in &self.views {
            let names = view.factor().map(|factor| factors.entry(factor).or_default());
            names.into_iter().for_each(|names| names.push(&view.name));
        }
        let (least, names) = factors.pop_first()?;
        let (most, others) = factors.pop_last()?;
        let finding = Finding::new(
            "factors",
            Verdict::Act,
            format!(
                "Replication factors differ: {least} on {}, {most} on {}.",
                names_of(&names),
                names_of(&others)
            ),
            "Each distributor writes as many copies as its own factor says, and each querier expects as many, so queries can miss \
             logs. During a rollout that ends when the last pod has restarted.",
            First::look(
                "See which pods have which configuration",
                "kubectl -n loki get pods -o custom-columns=NAME:.metadata.name,STARTED:.status.startTime,CONFIG:.metadata.annotations",
            ),
        );
        Some(finding.about(names.into_iter().chain(others)))
    }

    /// One memberlist name, two processes: each member knows only one of them by it.
    pub(crate) fn namesakes(&self) -> Option<Finding> {
        let lists = self.witnesses.iter().filter_map(Witness::memberlist);
        let mut addrs = BTreeMap::<&str, BTreeSet<&str>>::new();
        for member in lists.flat_map(|list| &list.members).filter(|member| !member.addr.is_empty()) {
            addrs.entry(&member.name).or_default().insert(&member.addr);
        }
        let answering = self.witnesses.iter().filter(|witness| witness.pages().is_some());
        let answering =
            BTreeSet::from_iter(answering.filter_map(|witness| machine(witness.host.as_deref()?)));
        // After a restart the old address is old news, and no process answers there.
        let (name, addrs) = addrs
            .into_iter()
            .find(|(_, addrs)| addrs.len() > 1 && addrs.iter().all(|addr| answering.contains(addr)))?;
        let finding = Finding::new(
            "duplicate-name",
            Verdict::Act,
            format!("2 processes use the name {name} in memberlist: {}.", names_of(addrs)),
            "The others accept only one of them under that name. The other one gets less gossip and is declared dead sooner. Give \
             each its own name: leave memberlist.randomize_node_name on, or set node_name.",
            First::look("See which one is refused", "kubectl -n loki logs POD | grep 'Conflicting address'"),
        );
        Some(finding.about([name]))
    }
}
