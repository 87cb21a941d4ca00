//! Detects processes that registered a wrong address in the ring.

use crate::cluster::access::failure::host_of;
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::view::{ProcessView, machine_ip};
use crate::doctor::rings::problem::Problem;

impl ClusterEvidence<'_> {
    /// Reports ingesters whose ring entry has a wrong address. Requests go to that address, but heartbeats
    /// travel by gossip, so the ring itself can't detect the mistake.
    pub(crate) fn check_wrong_address(&self) -> Option<Problem<'_>> {
        let has_finished_joining = |view: &&ProcessView<'_>| {
            self.instances
                .iter()
                .any(|instance| Some(&instance.id) == view.own_id.as_ref() && !self.is_rejoining(instance))
        };
        let mismatches = self.views.iter().filter(has_finished_joining).filter_map(|view| {
            let id = view.own_id.as_deref()?;
            let advertised = host_of(&view.page.desc.ingesters.get(id)?.addr);
            let actual = view.process.host.as_deref().and_then(machine_ip);
            let ip_differs = machine_ip(advertised).zip(actual).is_some_and(|(own, actual)| own != actual);
            (ip_differs || self.is_misplaced_loopback(advertised)).then_some((id, (advertised, actual)))
        });
        let (ids, addresses): (Vec<_>, Vec<_>) = mismatches.unzip();
        let (advertised, actual) = *addresses.first()?;
        let worst = self.worst_if_down(|instance| instance.is_down() || ids.contains(&&*instance.id))?;
        Some(Problem::WrongAddress { ids, advertised, actual, worst })
    }

    /// Whether `advertised` is a local address, such as 127.0.0.1, in a cluster that spans several machines.
    fn is_misplaced_loopback(&self, advertised: &str) -> bool {
        let is_local = |host: &str| matches!(host, "127.0.0.1" | "localhost" | "[::1]" | "0.0.0.0");
        let mut addrs = self.instances.iter().flat_map(|instance| &instance.addrs);
        is_local(advertised) && addrs.any(|addr| !is_local(host_of(addr)))
    }
}
