//! Findings about processes that were queried but aren't in any ring.

use crate::doctor::rings::facts::names::PodNames;
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::role;
use crate::doctor::rings::facts::view::instance_id_of;
use crate::doctor::rings::pods::next_step::is_same_statefulset;
use crate::doctor::rings::problem::Problem;
use crate::doctor::rings::{ProcessEvidence, Readiness};

impl ClusterEvidence<'_> {
    pub(crate) fn check_running_without_entry(&self) -> Option<Problem<'_>> {
        let is_named_like_ingester =
            |name: &str| self.instances.iter().any(|instance| is_same_statefulset(&instance.id, name));
        let unlisted = self.views.iter().filter(|view| {
            let is_ready = matches!(view.process.readiness, None | Some(Readiness::Ready));
            view.own_id.is_none() && is_ready && is_named_like_ingester(&view.name)
        });
        let unlisted: Vec<_> = unlisted.map(|view| view.name.as_str()).collect();
        (!unlisted.is_empty()).then_some(Problem::RunningWithoutEntry(unlisted))
    }

    pub(crate) fn check_down_without_entry(&self) -> Option<Problem<'_>> {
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
        let (absent, pods): (Vec<_>, Vec<_>) =
            absent.map(|process| (names.resolve(&process.name).to_owned(), process.pod())).unzip();
        Some(Problem::DownWithoutEntry(absent, *pods.first()?))
    }
}
