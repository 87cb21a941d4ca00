//! Detects processes that share a name, in the ring or in memberlist, or that use different replication
//! factors.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::doctor::rings::ProcessEvidence;
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::view::machine_ip;
use crate::doctor::rings::problem::Problem;

impl ClusterEvidence<'_> {
    /// Reports two processes with one `instance_id`: both respond, or both write the entry.
    pub(crate) fn check_duplicate_id(&self) -> Option<Problem<'_>> {
        let responding_hosts = |id: &Arc<str>| {
            let own_views = self.views.iter().filter(|view| view.own_id.as_ref() == Some(id));
            own_views.filter_map(|view| machine_ip(view.process.host.as_deref()?)).collect::<BTreeSet<_>>()
        };
        let hosts_by_id =
            self.instances.iter().map(|instance| (&instance.id, responding_hosts(&instance.id)));
        let duplicate = hosts_by_id.into_iter().find(|(_, hosts)| hosts.len() > 1);
        duplicate.or_else(|| self.entry_with_two_writers()).map(|(id, addrs)| Problem::DuplicateId(id, addrs))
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

    pub(crate) fn check_replication_factor_mismatch(&self) -> Option<Problem<'_>> {
        let mut names_by_factor = BTreeMap::<usize, Vec<&str>>::new();
        for view in &self.views {
            let names = view.replication_factor().map(|factor| names_by_factor.entry(factor).or_default());
            names.into_iter().for_each(|names| names.push(&view.name));
        }
        Some(Problem::FactorMismatch([names_by_factor.pop_first()?, names_by_factor.pop_last()?]))
    }

    pub(crate) fn check_duplicate_member(&self) -> Option<Problem<'_>> {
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
        Some(Problem::DuplicateMember(name, addrs))
    }
}
