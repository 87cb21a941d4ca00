//! Detects processes that registered a wrong address in the ring.

use crate::cluster::access::failure::host_of;
use crate::cluster::command::Action;
use crate::doctor::finding::Headline;
use crate::doctor::rings::facts::instances::InstanceEvidence;
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::process_outcome;
use crate::doctor::rings::facts::view::{ProcessView, machine_ip};
use crate::doctor::rings::wording::format_names;
use crate::doctor::rings::{Finding, FindingKind, NextStep, Verdict};

impl ClusterEvidence<'_> {
    /// Reports ingesters whose ring entry has a wrong address. Requests go to that address, but heartbeats
    /// travel by gossip, so the ring itself can't detect the mistake.
    pub(crate) fn check_wrong_address(&self) -> Option<Finding> {
        let find_mismatch = |view: &ProcessView<'_>| {
            let id = view.own_id.clone()?;
            let advertised = host_of(&view.page.desc.ingesters.get(&id)?.addr).to_owned();
            let (ip_differs, actual) = match view.process.host.as_deref().and_then(machine_ip) {
                Some(actual) => (
                    machine_ip(&advertised).is_some_and(|advertised| advertised != actual),
                    actual.to_owned(),
                ),
                None => (false, String::new()),
            };
            (ip_differs || self.is_misplaced_loopback(&advertised)).then_some((id, advertised, actual))
        };
        let has_finished_joining = |view: &&ProcessView<'_>| {
            self.instances
                .iter()
                .any(|instance| Some(&instance.id) == view.own_id.as_ref() && !self.is_rejoining(instance))
        };
        let mismatches: Vec<_> =
            self.views.iter().filter(has_finished_joining).filter_map(find_mismatch).collect();
        let (id, advertised, actual) = mismatches.first()?;
        let has_wrong_address =
            |instance: &InstanceEvidence| mismatches.iter().any(|(id, ..)| *id == instance.id);
        let worst = self.worst_outcome(|view| {
            process_outcome::outcome_if_down(view, &self.assumptions.ring, &self.instances, |instance| {
                instance.is_down() || has_wrong_address(instance)
            })
        })?;
        let ids = format_names(mismatches.iter().map(|(id, ..)| id));
        let (verb, pronoun) = if mismatches.len() == 1 { ("has", "it") } else { ("have", "they") };
        let actual_address_note =
            if actual.is_empty() { String::new() } else { format!(" {id} answered at {actual}.") };
        let finding = Finding::new(
            FindingKind::WrongAddress,
            Verdict::Act,
            Headline::new(
                format!("{ids} {verb} the address {advertised} in the ring."),
                &format!("If {pronoun} can’t be reached there, {}.", worst.describe()),
            ),
            format!(
                "Pushes and queries go to that address.{actual_address_note} Loki takes it from ingester.lifecycler.address, otherwise from the \
                 first network interface in common.instance_interface_names that exists."
            ),
            NextStep::with_command(
                "Try that address from another pod",
                Action::Connect.at(advertised).with_port(Some(9095)),
            ),
        );
        Some(finding.with_instances(mismatches.iter().map(|(id, ..)| id)))
    }

    /// Whether `advertised` is a local address, such as 127.0.0.1, in a cluster that spans several machines.
    fn is_misplaced_loopback(&self, advertised: &str) -> bool {
        let is_local = |host: &str| matches!(host, "127.0.0.1" | "localhost" | "[::1]" | "0.0.0.0");
        let mut addrs = self.instances.iter().flat_map(|instance| &instance.addrs);
        is_local(advertised) && addrs.any(|addr| !is_local(host_of(addr)))
    }
}
