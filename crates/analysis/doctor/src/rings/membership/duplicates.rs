//! Checks for processes that share a name, in the ring or in memberlist, or that use different replication
//! factors.

use std::collections::{BTreeMap, BTreeSet};

use ringside_cluster::access::failure::host_of;
use ringside_cluster::command::Action;
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, Verdict};

use crate::rings::facts::instances::InstanceEvidence;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::view::machine_ip;
use crate::rings::wording::format_names;
use crate::rings::{Check, ProcessEvidence};

pub(crate) const CHECKS: &[Check] = &[duplicate_id, duplicate_member, factor_mismatch];

/// Two processes have one `instance_id`: both respond, or both write the entry.
fn duplicate_id<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let period_secs = evidence.assumptions.heartbeat_period.as_secs() as i64;
    let responds_twice = |instance: &'a InstanceEvidence| {
        let hosts = evidence.own_views(instance).filter_map(|view| machine_ip(view.process.host.as_deref()?));
        let hosts: BTreeSet<_> = hosts.collect();
        (hosts.len() > 1).then(|| shared_id(&instance.id, hosts))
    };
    let is_written_twice = |instance: &'a InstanceEvidence| {
        // After a restart, the old address has no recent heartbeat.
        let entries = evidence.views.iter().filter_map(|view| view.entry(&instance.id));
        let fresh = entries.filter(|entry| instance.heartbeat_at - entry.timestamp < 2 * period_secs);
        let addrs: BTreeSet<_> = fresh.map(|entry| &*entry.addr).collect();
        (addrs.len() == instance.addrs.len()).then(|| shared_id(&instance.id, addrs))
    };
    let mut ambiguous = evidence.instances.iter().filter(|instance| instance.addrs.len() > 1);
    evidence.instances.iter().find_map(responds_twice).or_else(|| ambiguous.find_map(is_written_twice))
}

pub(crate) fn find_stranger_step() -> DiagnosticStep {
    DiagnosticStep::new("Find out which one doesn’t belong here", Action::FindLokis)
}

pub(crate) fn shared_id<'a>(id: &'a str, addrs: BTreeSet<&'a str>) -> Diagnostic<'a> {
    Diagnostic::new(Kind::DuplicateId, Verdict::Act, find_stranger_step()).about([id]).describe(move |text| {
        let hosts: BTreeSet<_> = addrs.iter().map(|addr| host_of(addr)).collect();
        // Two processes on one machine only differ in their ports.
        let locations = if hosts.len() < addrs.len() { addrs } else { hosts };
        text.state(format!("2 processes use the name {id}: {}.", format_names(locations)));
        text.explain(format!(
            "They overwrite each other’s entry in the ring, so each push and query reaches only one of \
             them, and queries miss logs. One of the addresses belongs to the pod {id}. Give the other \
             process its own ingester.lifecycler.instance_id. The default is the hostname."
        ));
    })
}

fn duplicate_member<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let memberlists = evidence.processes.iter().filter_map(ProcessEvidence::memberlist);
    let mut addrs_by_name = BTreeMap::<&str, BTreeSet<&str>>::new();
    for member in memberlists.flat_map(|list| &list.members).filter(|member| !member.addr.is_empty()) {
        addrs_by_name.entry(&member.name).or_default().insert(&member.addr);
    }
    let responding = evidence.processes.iter().filter(|process| process.pages().is_some());
    let hosts: BTreeSet<_> = responding.filter_map(|process| machine_ip(process.host.as_deref()?)).collect();
    // Both must respond, because a pod that has restarted may still be listed under its old address.
    let (name, addrs) =
        addrs_by_name.into_iter().find(|(_, addrs)| addrs.len() > 1 && addrs.is_subset(&hosts))?;
    let step = DiagnosticStep::new("See which one is refused", Action::ConflictLines);
    Some(Diagnostic::new(Kind::DuplicateMember, Verdict::Act, step).about([name]).describe(move |text| {
        text.state(format!("2 processes use the name {name} in memberlist: {}.", format_names(addrs)));
        text.explain(
            "The others accept only one of them under that name. The other one gets less gossip and is \
             declared dead sooner. Give each its own name: leave memberlist.randomize_node_name on, or set \
             node_name.",
        );
    }))
}

fn factor_mismatch<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let mut names_by_factor = BTreeMap::<usize, Vec<&str>>::new();
    for view in &evidence.views {
        if let Some(factor) = view.replication_factor() {
            names_by_factor.entry(factor).or_default().push(&view.name);
        }
    }
    let extremes = [names_by_factor.pop_first()?, names_by_factor.pop_last()?];
    let names = extremes.iter().flat_map(|(_, names)| names);
    let step = DiagnosticStep::new("See which pods have which configuration", Action::ListConfigVersions);

    // Every change of the factor passes through this state.
    let [pushes, _] = evidence.census.request_counts();
    let may_be_rollout = pushes.works() && !evidence.log_failures.do_requests_fail();
    let verdict = if may_be_rollout { Verdict::CantTell } else { Verdict::Act };
    Some(Diagnostic::new(Kind::FactorMismatch, verdict, step).about(names).describe(|text| {
        let [lowest, highest] =
            extremes.map(|(factor, names)| format!("{factor} on {}", format_names(names)));
        text.state(format!("Replication factors differ: {lowest}, {highest}."));
        text.explain(
            "Each distributor writes as many copies as its own factor says, and each querier expects as \
             many, so queries can miss logs. During a rollout that ends when the last pod has restarted.",
        );
        text.warn("If you are changing the factor, let that rollout finish.");
    }))
}
