//! Findings about processes that were queried but aren't in any ring.

use crate::cluster::command::Action;
use crate::doctor::rings::facts::names::PodNames;
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::role;
use crate::doctor::rings::facts::view::instance_id_of;
use crate::doctor::rings::pods::next_step::{is_same_statefulset, step_for_pod};
use crate::doctor::rings::wording::format_names;
use crate::doctor::rings::{Finding, FindingKind, NextStep, ProcessEvidence, Readiness, Verdict, pods};

impl ClusterEvidence<'_> {
    /// Reports processes that respond and are named like ingesters, but have no ring entry. They may be using
    /// another ingester's entry.
    pub(crate) fn check_running_without_entry(&self) -> Option<Finding> {
        let is_named_like_ingester =
            |name: &str| self.instances.iter().any(|instance| is_same_statefulset(&instance.id, name));
        let unlisted = self.views.iter().filter(|view| {
            let is_ready = matches!(view.process.readiness, None | Some(Readiness::Ready));
            view.own_id.is_none() && is_ready && is_named_like_ingester(&view.name)
        });
        let unlisted: Vec<_> = unlisted.map(|view| view.name.as_str()).collect();
        let first_name = unlisted.first()?;
        let verb_phrase = match unlisted.len() {
            1 => "is running but isn’t in the ring",
            _ => "are running but aren’t in the ring",
        };
        let finding = Finding::new(
            FindingKind::RunningWithoutEntry,
            Verdict::CantTell,
            format!("{} {verb_phrase}.", format_names(&unlisted)),
            "That’s normal for a minute or two after a start. Otherwise a pod may have joined with the instance_id of \
             another one. Then the two overwrite each other’s entry, and queries miss logs.",
            NextStep::with_command(
                format!("See the name under which {first_name} joined"),
                Action::InstanceLines.on(first_name),
            ),
        );
        Some(finding.with_instances(unlisted))
    }

    /// Reports processes that neither respond nor have a ring entry. They were shut down for good, or fail
    /// before they join.
    pub(crate) fn check_down_without_entry(&self) -> Option<Finding> {
        let addresses: Vec<_> = self
            .instances
            .iter()
            .flat_map(|instance| instance.addrs.iter().map(move |addr| (&instance.id, &**addr)))
            .collect();
        let is_down_loki_process =
            |process: &&ProcessEvidence| process.is_unresponsive() && role::runs_loki(&process.name);
        let unresponsive = self.processes.iter().filter(is_down_loki_process);
        let absent =
            unresponsive.filter(|process| instance_id_of(process, addresses.iter().copied()).is_none());
        let names = PodNames::new(self);
        let absent: Vec<_> = absent.map(|process| (names.resolve(&process.name), process.pod())).collect();
        let (first_name, pod) = absent.first()?;
        let absent_names = || absent.iter().map(|(name, _)| *name);
        let (verb_phrase, explanation) = match absent.len() {
            1 => (
                "isn’t responding and isn’t in any ring",
                "Either it crashed and its entry was forgotten, or it fails before it joins. Its own log says why. If you \
                 removed the pod on purpose, this is normal.",
            ),
            _ => (
                "aren’t responding and aren’t in any ring",
                "Either they crashed and their entries were forgotten, or they fail before they join. Their own logs say why. If \
                 you removed the pods on purpose, this is normal.",
            ),
        };
        let (headline, explanation) = match pod.filter(|_| absent.len() == 1) {
            Some(pod) => (
                format!("{first_name} isn’t running ({}), and isn’t in any ring.", pods::down_reason(pod)),
                pods::explain_status(pod),
            ),
            None => (format!("{} {verb_phrase}.", format_names(absent_names())), explanation.to_owned()),
        };
        let finding = Finding::new(
            FindingKind::DownWithoutEntry,
            Verdict::CantTell,
            headline,
            explanation,
            pod.and_then(|pod| step_for_pod(pod, first_name)).unwrap_or_else(|| {
                NextStep::with_commands(
                    "See whether all {pods} are running",
                    [Action::ListPods.into(), Action::LastLines.on(first_name)],
                )
            }),
        );
        Some(finding.with_instances(absent_names()))
    }
}
