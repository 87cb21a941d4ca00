//! Detects processes that share a name, in the ring or in memberlist, or that use different replication
//! factors.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::cluster::access::failure::host_of;
use crate::cluster::command::Action;
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::view::machine_ip;
use crate::doctor::rings::wording::format_names;
use crate::doctor::rings::{Finding, FindingKind, NextStep, ProcessEvidence, Verdict};

/// The finding for two processes that write the same ring entry.
pub(crate) fn duplicate_id_finding<'a>(id: &str, addrs: impl IntoIterator<Item = &'a str>) -> Finding {
    let addrs: BTreeSet<_> = addrs.into_iter().collect();
    let hosts: BTreeSet<_> = addrs.iter().map(|addr| host_of(addr)).collect();
    // Two processes on one machine only differ in their ports.
    let locations = if hosts.len() < addrs.len() { addrs } else { hosts };
    Finding::new(
        FindingKind::DuplicateId,
        Verdict::Act,
        format!("2 processes use the name {id}: {}.", format_names(locations)),
        format!(
            "They overwrite each other’s entry in the ring, so each push and query reaches only one of them, and queries miss \
             logs. One of the addresses belongs to the pod {id}. Give the other process its own \
             ingester.lifecycler.instance_id. The default is the hostname."
        ),
        NextStep::with_command("Find out which one doesn’t belong here", Action::FindLokis),
    )
    .with_instances([id])
}

impl ClusterEvidence<'_> {
    /// Reports two processes with one `instance_id`: both respond, or both write the entry.
    pub(crate) fn check_duplicate_id(&self) -> Option<Finding> {
        let responding_hosts = |id: &Arc<str>| {
            let own_views = self.views.iter().filter(|view| view.own_id.as_ref() == Some(id));
            own_views.filter_map(|view| machine_ip(view.process.host.as_deref()?)).collect::<BTreeSet<_>>()
        };
        let hosts_by_id =
            self.instances.iter().map(|instance| (&instance.id, responding_hosts(&instance.id)));
        let duplicate = hosts_by_id
            .into_iter()
            .find(|(_, hosts)| hosts.len() > 1)
            .or_else(|| self.entry_with_two_writers());
        // A single response shows only one of the two addresses, but a watched source's history may show
        // both.
        let mut history_findings = self.processes.iter().flat_map(|process| &process.over_time);
        match duplicate {
            Some((id, addrs)) => Some(duplicate_id_finding(id, addrs)),
            None => history_findings.find(|finding| finding.kind() == FindingKind::DuplicateId).cloned(),
        }
    }

    /// Finds an entry that has recent heartbeats under two addresses.
    fn entry_with_two_writers(&self) -> Option<(&Arc<str>, BTreeSet<&str>)> {
        let period_secs = self.assumptions.heartbeat_period.as_secs() as i64;
        let duplicate = self.instances.iter().find(|instance| {
            // After a restart, the old address has no recent heartbeat.
            let entries = self.views.iter().filter_map(|view| view.page.desc.ingesters.get(&instance.id));
            let is_fresh = |addr: &Arc<str>| {
                let newest_heartbeat =
                    entries.clone().filter(|desc| desc.addr == *addr).map(|desc| desc.timestamp).max();
                newest_heartbeat.is_some_and(|heartbeat| instance.heartbeat_at - heartbeat < 2 * period_secs)
            };
            instance.addrs.len() > 1 && instance.addrs.iter().all(is_fresh)
        })?;
        Some((&duplicate.id, duplicate.addrs.iter().map(|addr| &**addr).collect()))
    }

    pub(crate) fn check_replication_factor_mismatch(&self) -> Option<Finding> {
        let mut names_by_factor = BTreeMap::<usize, Vec<&str>>::new();
        for view in &self.views {
            let names = view.replication_factor().map(|factor| names_by_factor.entry(factor).or_default());
            names.into_iter().for_each(|names| names.push(&view.name));
        }
        let (lowest, lowest_names) = names_by_factor.pop_first()?;
        let (highest, highest_names) = names_by_factor.pop_last()?;
        let finding = Finding::new(
            FindingKind::FactorMismatch,
            Verdict::Act,
            format!(
                "Replication factors differ: {lowest} on {}, {highest} on {}.",
                format_names(&lowest_names),
                format_names(&highest_names)
            ),
            "Each distributor writes as many copies as its own factor says, and each querier expects as many, so queries can miss \
             logs. During a rollout that ends when the last pod has restarted.",
            NextStep::with_command("See which pods have which configuration", Action::ListConfigVersions),
        );
        Some(finding.with_instances(lowest_names.into_iter().chain(highest_names)))
    }

    /// Reports two processes with one memberlist name. Each member knows only one of them by that name.
    pub(crate) fn check_duplicate_member(&self) -> Option<Finding> {
        let memberlists = self.processes.iter().filter_map(ProcessEvidence::memberlist);
        let mut addrs_by_name = BTreeMap::<&str, BTreeSet<&str>>::new();
        for member in
            memberlists.flat_map(|memberlist| &memberlist.members).filter(|member| !member.addr.is_empty())
        {
            addrs_by_name.entry(&member.name).or_default().insert(&member.addr);
        }
        let responding = self.processes.iter().filter(|process| process.pages().is_some());
        let responding_hosts: BTreeSet<_> =
            responding.filter_map(|process| machine_ip(process.host.as_deref()?)).collect();
        // Both addresses must respond, because a pod that has restarted may still be listed under its old
        // address.
        let (name, addrs) = addrs_by_name
            .into_iter()
            .find(|(_, addrs)| addrs.len() > 1 && addrs.iter().all(|addr| responding_hosts.contains(addr)))?;
        let finding = Finding::new(
            FindingKind::DuplicateMember,
            Verdict::Act,
            format!("2 processes use the name {name} in memberlist: {}.", format_names(addrs)),
            "The others accept only one of them under that name. The other one gets less gossip and is declared dead sooner. Give \
             each its own name: leave memberlist.randomize_node_name on, or set node_name.",
            NextStep::with_command("See which one is refused", Action::ConflictLines),
        );
        Some(finding.with_instances([name]))
    }
}
