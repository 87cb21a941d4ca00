//! Processes with a wrong address in the ring.

use crate::cluster::access::failure::host_of;
use crate::doctor::finding::Headline;
use crate::doctor::rings::facts::instances::Known;
use crate::doctor::rings::facts::overview::Overview;
use crate::doctor::rings::facts::process_outcome;
use crate::doctor::rings::facts::view::{View, machine};
use crate::doctor::rings::wording::{address, names_of};
use crate::doctor::rings::{Finding, First, Verdict};

impl Overview<'_> {
    /// Requests for such an ingester go to its entry's address, and heartbeats by gossip, so the ring can't know.
    pub(crate) fn misplaced(&self) -> Option<Finding> {
        let own = |view: &View<'_>| {
            let id = view.own.clone()?;
            let said = host_of(&view.page.desc.ingesters.get(&id)?.addr).to_owned();
            let (is_elsewhere, at) = match view.witness.host.as_deref().and_then(machine) {
                Some(at) => (machine(&said).is_some_and(|said| said != at), at.to_owned()),
                None => (false, String::new()),
            };
            (is_elsewhere || self.is_out_of_reach(&said)).then_some((id, said, at))
        };
        let is_settled = |view: &&View<'_>| {
            self.known.iter().any(|known| Some(&known.id) == view.own.as_ref() && !self.is_back(known))
        };
        let found = Vec::from_iter(self.views.iter().filter(is_settled).filter_map(own));
        let (id, said, at) = found.first()?;
        let is_so = |known: &Known| found.iter().any(|(id, ..)| *id == known.id);
        let worst = self.worst_of(|view| {
            process_outcome::if_gone(view, &self.assumed.ring, &self.known, |known| {
                known.is_gone() || is_so(known)
            })
        })?;
        let ids = names_of(found.iter().map(|(id, ..)| id));
        let (has, it) = if found.len() == 1 { ("has", "it") } else { ("have", "they") };
        let seen = if at.is_empty() { String::new() } else { format!(" {id} answered at {at}.") };
        let finding = Finding::new(
            "address",
            Verdict::Act,
            Headline::new(
                format!("{ids} {has} the address {said} in the ring."),
                &format!("If {it} can\u{2019}t be reached there, {}.", worst.says()),
            ),
            format!(
                "Pushes and queries go to that address.{seen} Loki takes it from ingester.lifecycler.address, otherwise from the \
                 first network interface in common.instance_interface_names that exists."
            ),
            First::look("Try that address from another pod", format!("nc -vz {} 9095", address(said))),
        );
        Some(finding.about(found.iter().map(|(id, ..)| id)))
    }

    /// An address that means another machine for every other process.
    fn is_out_of_reach(&self, said: &str) -> bool {
        let is_local = |host: &str| matches!(host, "127.0.0.1" | "localhost" | "[::1]" | "0.0.0.0");
        let mut addrs = self.known.iter().flat_map(|known| &known.addrs);
        is_local(said) && addrs.any(|addr| !is_local(host_of(addr)))
    }
}
