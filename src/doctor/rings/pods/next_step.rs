//! What to look at next, once Kubernetes has said why a pod isn't running.

use super::reasons::{self, At, Reason};
use crate::cluster::pod_list::ListedPod;
use crate::doctor::rings::facts::instances::Known;
use crate::doctor::rings::facts::overview::Overview;
use crate::doctor::rings::wording::{ask_all, plain};
use crate::doctor::rings::{First, Witness};

/// What tells more than Kubernetes has said of a pod; `None` if the pod was not down.
pub(crate) fn after(pod: &ListedPod, name: &str) -> Option<First> {
    if pod.is_down.is_none() && !pod.is_back() {
        return None;
    }
    let Reason { look, at, .. } = reasons::of(pod);
    let what = look.replace("{}", name);
    if pod.is_described && *at == At::Events {
        return Some(First {
            what: format!("{what}. The events at the end of its description say so"),
            command: None,
        });
    }
    // A list does not name the container that prepares a pod.
    let is_preparing = || pod.is_down.as_ref().is_some_and(|why| why.starts_with(reasons::PREPARING));
    let container = match &pod.container {
        Some(container) => format!(" -c {}", plain(container)),
        None if is_preparing() => " --all-containers".to_owned(),
        None => String::new(),
    };
    let log = format!("kubectl -n loki logs {}{container} --previous --tail=50", plain(name));
    let command = match at {
        At::Log => log,
        At::LogAndLimits => format!("{log}; {} | grep -A 2 Limits", describe(name)),
        At::Events | At::Start => describe(name),
        At::Node => format!("kubectl -n loki get pod {} -o wide; kubectl get nodes", plain(name)),
        At::List => "kubectl -n loki get pods -o wide".to_owned(),
    };
    Some(First::look(what, pod.place().fit(&command)))
}

/// Shows the state of a pod, and what has happened to it.
pub(crate) fn describe(name: &str) -> String {
    format!("kubectl -n loki describe pod {}", plain(name))
}

impl Overview<'_> {
    /// Shows whether an ingester is missing that no page names.
    pub(crate) fn all_run(&self) -> First {
        if !self.witnesses.iter().any(Witness::is_listed) {
            return First::look("See whether all ingesters are running", "kubectl -n loki get pods -o wide");
        }
        // The list of pods was given: the log of a pod that runs and is in no ring says why.
        let is_in_ring = |witness: &Witness| self.known.iter().any(|known| *known.id == *witness.name);
        let is_like_others =
            |witness: &Witness| self.known.iter().any(|known| is_sibling(&known.id, &witness.name));
        let absent = self
            .witnesses
            .iter()
            .find(|witness| witness.is_listed() && !is_in_ring(witness) && is_like_others(witness));
        match absent {
            Some(absent) => First::look(
                format!("See why {} isn\u{2019}t in the ring", absent.name),
                format!("kubectl -n loki logs {} --tail=100", plain(&absent.name)),
            ),
            None if self.known.iter().any(|known| known.is_unasked()) => ask_all(),
            None => First::look(
                "See whether there should be more ingesters",
                "kubectl -n loki get statefulsets -o wide",
            ),
        }
    }
}

/// Whether two pods are of one set: `loki-write-0` and `loki-write-1`.
pub(crate) fn is_sibling(one: &str, other: &str) -> bool {
    one.rsplit_once('-').zip(other.rsplit_once('-')).is_some_and(|((one, _), (other, _))| one == other)
}

/// A lost ingester has a reason, which comes before any cure. One that was not asked may not be lost.
pub(crate) fn look_for(known: &Known) -> First {
    if !known.is_gone() && known.silence().is_none() && !known.starts() {
        return ask_all();
    }
    if let Some(next) = known.down.as_ref().and_then(|pod| after(pod, &known.id)) {
        return next;
    }
    if known.is_stopping() {
        return progress(&known.id);
    }
    let what = if known.starts() { "isn\u{2019}t ready yet" } else { "isn\u{2019}t coming back" };
    First::look(format!("See why {} {what}", known.id), describe(&known.id))
}

/// Shows whether a process that is starting or stopping makes progress.
pub(crate) fn progress(name: &str) -> First {
    First::look(
        format!("See whether {name} is making progress"),
        format!("kubectl -n loki logs {} --tail=50", plain(name)),
    )
}
