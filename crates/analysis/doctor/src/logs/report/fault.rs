//! Says which runbook an incident has, and what the logs and the configurations add to it.

use std::collections::BTreeSet;

use ringside_cluster::command::{CommandTarget, Environment, fill_commands_about};
use ringside_cluster::platform::is_valid_pod_name;
use ringside_config::NamedConfigReport;

use crate::logs::CauseKind;
use crate::logs::analysis::process::{host_of, strip_random_suffix};
use crate::logs::cause::DraftIncident;
use crate::logs::cause::symptoms::{self, Symptom};
use crate::logs::model::{Incident, LogReport};
use crate::logs::parse::fields::port_of;
use crate::role;
use crate::runbook::{AffectedPod, Evidence, Runbook};

#[derive(Debug, Clone)]
pub struct LoggedFault {
    pub(crate) id: String,
    pub(crate) runbook: &'static Runbook,
    pub(crate) evidence: Evidence,
    /// The incident's explanation without its list of causes, if it has several.
    pub(crate) reason: Option<String>,
}

impl LoggedFault {
    pub(super) fn of(
        draft: &DraftIncident,
        log: &LogReport,
        environment: &Environment,
        configs: &[NamedConfigReport],
    ) -> Option<Self> {
        let DraftIncident { incident, target, .. } = draft;
        let runbook = Runbook::find(draft.runbook.as_ref()?)?;
        let peer = draft.peer.as_deref().map(|address| CommandTarget {
            address: Some(host_of(address).to_owned()),
            port: port_of(address),
            pod: None,
        });
        let mut evidence = Evidence {
            pod: target.pod.clone(),
            peer: peer.filter(|it| it.port.is_some()).unwrap_or_else(|| target.clone()),
            join_name: draft.join_name.clone(),
            affected: named_pods(incident),
            ruled_out: draft.ruled_out.iter().copied().collect(),
            followed: runbook.advice_followed_by(configs),
            ..environment.clone().into()
        };
        // Only an ingester has an entry to look for or to forget.
        let has_no_ingester = CauseKind::of(incident) == Some(CauseKind::Lost)
            && !evidence.affected.is_empty()
            && !evidence.affected.iter().any(|pod| role::may_be_ingester(&pod.name));
        if draft.are_pods_back || has_no_ingester {
            evidence.prove_restart();
        }

        let facts = symptoms::Evidence { incident, log, configs, runtime: environment.runtime };
        let symptom = draft.symptom.as_deref().and_then(Symptom::find);
        // Without a symptom of its own, a line has that of the error inside it.
        let mut inner = incident.reasons.iter().filter_map(|reason| Symptom::find(&reason.id));
        if let Some(symptom) = symptom.or_else(|| inner.next()) {
            symptom.weigh_cases(&facts, &mut evidence);
        }
        let reason = symptom.filter(|it| !it.has_one_cause(&facts));
        let reason = reason.map(|_| fill_commands_about(&incident.why, target, environment));

        Some(Self { id: incident.id.clone(), runbook, evidence, reason })
    }
}

/// The other pods that the lines are about. An address or a DNS name isn't the name of one.
fn named_pods(incident: &Incident) -> Vec<AffectedPod> {
    let names = incident.peers.iter().filter_map(|peer| peer.names().next()).map(strip_random_suffix);
    let names: BTreeSet<_> = names.filter(|name| is_valid_pod_name(name) && !name.contains('.')).collect();

    names.into_iter().map(|name| AffectedPod { name: name.to_owned(), ..AffectedPod::default() }).collect()
}
