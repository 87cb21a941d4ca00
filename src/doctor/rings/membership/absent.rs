//! Processes that were asked and aren't in any ring.

use crate::doctor::rings::facts::names::Names;
use crate::doctor::rings::facts::overview::Overview;
use crate::doctor::rings::facts::role;
use crate::doctor::rings::facts::view::instance_of;
use crate::doctor::rings::pods::next_step::{after, is_sibling};
use crate::doctor::rings::wording::{names_of, plain};
use crate::doctor::rings::{Finding, First, Readiness, Verdict, Witness};

impl Overview<'_> {
    /// Those that answer, are named like ingesters, and have no entry. They may use the entry of another one.
    pub(crate) fn unlisted(&self) -> Option<Finding> {
        let is_like_others = |name: &str| self.known.iter().any(|known| is_sibling(&known.id, name));
        let unlisted = self.views.iter().filter(|view| {
            let is_ready = matches!(view.witness.readiness, None | Some(Readiness::Ready));
            view.own.is_none() && is_ready && is_like_others(&view.name)
        });
        let unlisted = Vec::from_iter(unlisted.map(|view| view.name.as_str()));
        let first = unlisted.first()?;
        let are_running = match unlisted.len() {
            1 => "is running but isn\u{2019}t in the ring",
            _ => "are running but aren\u{2019}t in the ring",
        };
        let finding = Finding::new(
            "unlisted",
            Verdict::CantTell,
            format!("{} {are_running}.", names_of(&unlisted)),
            "That\u{2019}s normal for a minute or two after a start. Otherwise a pod may have joined with the instance_id of \
             another one. Then the two overwrite each other\u{2019}s entry, and queries miss logs.",
            First::look(
                format!("See the name under which {first} joined"),
                format!("kubectl -n loki logs {} | grep 'instance='", plain(first)),
            ),
        );
        Some(finding.about(unlisted))
    }

    /// Such a process was shut down for good, or fails before it joins.
    pub(crate) fn absent(&self) -> Option<Finding> {
        let places = Vec::from_iter(
            self.known.iter().flat_map(|known| known.addrs.iter().map(move |addr| (&known.id, &**addr))),
        );
        let is_one = |witness: &&Witness| witness.is_silent() && role::has_ring(&witness.name);
        let silent = self.witnesses.iter().filter(is_one);
        let absent = silent.filter(|witness| instance_of(witness, places.iter().copied()).is_none());
        let names = Names::of(self);
        let absent = Vec::from_iter(absent.map(|witness| (names.call(&witness.name), witness.pod())));
        let (first, pod) = absent.first()?;
        let ids = || absent.iter().map(|(name, _)| *name);
        let (are_absent, why) = match absent.len() {
            1 => (
                "isn\u{2019}t responding and isn\u{2019}t in any ring",
                "Either it crashed and its entry was forgotten, or it fails before it joins. Its own log says why. If you \
                 removed the pod on purpose, this is normal.",
            ),
            _ => (
                "aren\u{2019}t responding and aren\u{2019}t in any ring",
                "Either they crashed and their entries were forgotten, or they fail before they join. Their own logs say why. If \
                 you removed the pods on purpose, this is normal.",
            ),
        };
        let finding = Finding::new(
            "absent",
            Verdict::CantTell,
            format!("{} {are_absent}.", names_of(ids())),
            why,
            pod.and_then(|pod| after(pod, first)).unwrap_or_else(|| {
                First::look(
                    "See whether all pods are running",
                    format!(
                        "kubectl -n loki get pods -o wide; kubectl -n loki logs {} --previous --tail=50",
                        plain(first)
                    ),
                )
            }),
        );
        Some(finding.about(ids()))
    }
}
