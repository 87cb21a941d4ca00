//! What a list of pods says while no process has shown a ring.

pub(super) mod next_step;
mod reasons;

use next_step::{after, progress};
use reasons::At;

use super::facts::role;
use super::wording::{NAMED, ask_all, names_of, plain};
use super::{Finding, First, Verdict, Witness};
use crate::base::text::{are, short_list};
use crate::cluster::pod_list::ListedPod;
use crate::doctor::finding::Headline;

/// A pod, and the witness that stands for it.
type Listed<'w> = (&'w Witness, &'w ListedPod);

const ONLY_RINGS: &str = "Only ring pages show whether pushes and queries work.";

fn listed(witnesses: &[Witness]) -> impl Iterator<Item = Listed<'_>> {
    witnesses.iter().filter_map(|witness| Some((witness, witness.pod()?)))
}

fn ids<'w>(pods: &'w [Listed<'w>]) -> impl Iterator<Item = &'w str> {
    pods.iter().map(|(witness, _)| witness.name.as_str())
}

/// Pods that aren't running, and why.
pub(super) fn not_running(witnesses: &[Witness]) -> Option<Finding> {
    let (down, others) = listed(witnesses).partition::<Vec<_>, _>(|(_, pod)| pod.is_down.is_some());
    // One that starts may be up in a moment, and a cache is not missed.
    let weight = |(witness, pod): &Listed<'_>| {
        let is_needed = role::without(&witness.name).is_none_or(|(is_needed, _)| is_needed);
        (reasons::of(pod).at == At::Start, !is_needed)
    };
    let (first, pod) = down.iter().min_by_key(|one| weight(one))?;
    let is_alike = |other: &ListedPod| {
        (&other.is_down, other.is_killed_by_probe) == (&pod.is_down, pod.is_killed_by_probe)
    };
    let not_running = if down.len() == 1 { "isn\u{2019}t running" } else { "aren\u{2019}t running" };
    let what = match down.iter().all(|(_, other)| is_alike(other)) {
        true => format!("{} {not_running}: {}.", names_of(ids(&down)), why_down(pod)),
        false => {
            let each = down.iter().map(|(witness, pod)| format!("{} ({})", witness.name, why_down(pod)));
            format!("{} {not_running}.", short_list(&Vec::from_iter(each), NAMED))
        }
    };
    let reason = reasons::of(pod);
    let (verdict, then) = match role::without(&first.name) {
        Some((is_needed, then)) => (if is_needed { Verdict::Act } else { Verdict::CantTell }, then),
        None if reason.at == At::Start => (Verdict::Wait, ONLY_RINGS),
        None if others.is_empty() => {
            (Verdict::Act, "If no other Loki pod is running, pushes and queries fail.")
        }
        None => (Verdict::Act, ONLY_RINGS),
    };
    let step = after(pod, &first.name).unwrap_or_else(ask_all);
    let finding =
        Finding::new("not-running", verdict, what, format!("{} {then}", reason.of(&first.name)), step);
    Some(finding.about(ids(&down)))
}

/// Why a pod is down, in a few words.
pub(super) fn why_down(pod: &ListedPod) -> &str {
    match &pod.is_down {
        _ if pod.is_killed_by_probe => "killed by its liveness probe",
        Some(why) => why,
        None => "",
    }
}

/// All pods run, which says nothing of requests.
pub(super) fn running(witnesses: &[Witness]) -> Option<Finding> {
    let pods = Vec::from_iter(listed(witnesses));
    let (_, first) = pods.first()?;
    let only =
        |is_one: fn(&ListedPod) -> bool| Vec::from_iter(pods.iter().copied().filter(|(_, pod)| is_one(pod)));
    let starting = only(|pod| pod.is_back() && pod.is_unready && !pod.is_killed_by_probe);
    if let Some((one, _)) = starting.first() {
        let these = names_of(ids(&starting));
        let what = match starting.len() {
            1 => format!("{these} restarted and isn\u{2019}t ready yet."),
            _ => format!("{these} restarted and aren\u{2019}t ready yet."),
        };
        let why = format!(
            "An ingester first replays its write-ahead log, which can take many minutes. Until it is ready, it takes no requests. `{}` \
             shows why it restarted.",
            format_args!("kubectl -n loki logs {} --previous --tail=50", plain(&one.name))
        );
        let what = Headline::new(what, ONLY_RINGS);
        let finding = Finding::new("listed", Verdict::CantTell, what, why, progress(&one.name));
        return Some(finding.about(ids(&starting)));
    }
    let back = only(ListedPod::is_back);
    if let Some((one, pod)) = back.first() {
        let (name, run) = (&one.name, are(back.len()));
        let what = match (&pod.ended, &pod.restarted) {
            _ if back.len() > 1 => format!("{} {run} running again.", names_of(ids(&back))),
            _ if pod.is_killed_by_probe => {
                format!("{name} is running again after its liveness probe killed it.")
            }
            (Some(why), _) if why == "OOMKilled" => format!("{name} was OOMKilled and is running again."),
            (Some(why), _) => format!("{name} is running again after {why}."),
            (None, Some(ago)) => format!("{name} restarted {ago} ago and is running again."),
            (None, None) => format!("{name} is running again."),
        };
        let step = after(pod, name).unwrap_or_else(ask_all);
        let what = Headline::new(what, ONLY_RINGS);
        let finding = Finding::new("listed", Verdict::CantTell, what, reasons::of(pod).of(name), step);
        return Some(finding.about(ids(&back)));
    }
    let unready = only(|pod| pod.is_unready);
    if let Some((waits, pod)) = unready.first() {
        let command =
            format!("kubectl get --raw /api/v1/namespaces/loki/pods/{}:3100/proxy/ready", plain(&waits.name));
        let these = names_of(ids(&unready));
        let finding = Finding::new(
            "listed",
            Verdict::CantTell,
            Headline::new(format!("{these} {} running but not ready.", are(unready.len())), ONLY_RINGS),
            "That\u{2019}s normal while a process starts or replays its write-ahead log.",
            First::look(format!("See what {} is waiting for", waits.name), pod.place().fit(&command)),
        );
        return Some(finding.about(ids(&unready)));
    }
    let so_many = if pods.len() == 1 { "The pod is" } else { "All pods are" };
    let what = format!("{so_many} running, according to {}.", first.tool().source());
    Some(Finding::new(
        "listed",
        Verdict::CantTell,
        Headline::new(what, ONLY_RINGS),
        "A running pod may be hung, cut off from the others, or refusing requests.",
        ask_all(),
    ))
}
