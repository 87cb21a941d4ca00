//! Requests that go to a pod that is down. Neither the ring nor the other pods' counters show them, but its Service
//! does, and our own requests fail in the same way.

use ringside_cluster::command::Action;
use ringside_engine::base::text::is_or_are;
use ringside_engine::loki::service::Availability;
use ringside_finding::{Diagnostic, DiagnosticStep, Finding, FindingKind as Kind, Verdict};

use crate::rings::ProcessEvidence;
use crate::rings::facts::instances::InstanceEvidence;
use crate::rings::facts::names::PodNames;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::view::instance_id_of;
use crate::rings::pods::next_step::step_for_lost_instance;
use crate::rings::wording::{
    FORGET_WARNING, agree, format_names, not_responding_text, requests_at_risk, with_forget_cost,
};
use crate::role;

pub(crate) fn add_to<'a>(evidence: &'a ClusterEvidence<'a>, found: &mut Vec<Diagnostic<'a>>) {
    if evidence.views.is_empty() {
        return;
    }
    // Kubernetes knows better which pods crash, and which get requests.
    let has_list = evidence.census.has_list();
    if !has_list && found.iter().all(|other| other.kind != Kind::DownWithoutEntry) {
        found.extend(other_process_down(evidence));
    }

    // An outage keeps its own words.
    let loss = found
        .iter()
        .find(|it| is_bearable_loss(it) && !it.subjects.is_empty() && it.verdict != Verdict::Wait);
    if let Some(diagnostic) =
        crash_loop(evidence).filter(|_| !has_list).or_else(|| ingester_down(evidence, loss?))
    {
        found.retain(|other| {
            let is_same_trouble = is_bearable_loss(other)
                || matches!(other.kind, Kind::PodBehindGateway | Kind::Returning | Kind::Flapping);
            !is_same_trouble || other.subjects.iter().any(|name| !diagnostic.subjects.contains(name))
        });
        found.push(diagnostic);
    }
}

/// Adds the requests that a Service loses to the finding about those pods, unless a finding on requests has them.
pub(crate) fn add_services_to<'a>(evidence: &'a ClusterEvidence<'a>, found: &mut [Diagnostic<'a>]) {
    let names: Vec<_> = evidence.census.down_in_service().collect();
    let is_about_them = |it: &&mut Diagnostic<'_>| {
        matches!(it.kind, Kind::StuckUpgrade | Kind::PodsDown | Kind::DownWithoutEntry)
            && it.subjects.iter().any(|name| names.contains(&&**name))
    };
    let failing = evidence.log_failures.requests;
    for diagnostic in found.iter_mut().filter(is_about_them).filter(|_| !(failing.pushes && failing.queries))
    {
        diagnostic.verdict = diagnostic.verdict.min(Verdict::NoSpare);
        let count = diagnostic.subjects.iter().filter(|name| names.contains(&name.as_str())).count();
        let pods = agree(count, "a pod that is", "pods that are");
        diagnostic.add_detail(move |text| {
            text.state(format!("Some requests still go to {pods} down, and those requests fail."))
        });
    }
}

fn is_bearable_loss(diagnostic: &Diagnostic<'_>) -> bool {
    diagnostic.kind.is_about_losses() && diagnostic.verdict != Verdict::Act
}

impl ClusterEvidence<'_> {
    /// Whether some pushes, and some queries, may go to a process that is down or hung.
    pub(crate) fn may_miss_requests(&self) -> [bool; 2] {
        let census = &self.census;
        let mut kinds = [census.watched.do_polls_fail || !census.unready_gateways().is_empty(); 2];

        let silent = census.silent.iter().map(|(name, silent)| (&**name, silent.takes_requests));
        let looping = census.watched.looping.iter().map(|id| &**id);
        let hung =
            self.processes.iter().filter(|process| process.is_unresponsive()).map(|process| &*process.name);
        let hung = hung.filter(|name| census.is_running(name) && !self.is_out_of_service(name));
        let unknown = looping.chain(census.down_in_service()).chain(hung).map(|name| (name, None));
        for (name, known) in silent.chain(unknown) {
            let [pushes, queries] = known.unwrap_or([role::takes_pushes(name), role::takes_queries(name)]);
            kinds = [kinds[0] || pushes, kinds[1] || queries];
        }
        kinds
    }

    /// What the other ingesters can still bear. It doesn't say that requests work.
    fn state_spare(&self, text: &mut Finding, lost: &[&InstanceEvidence]) {
        let worst = self.worst_if_down(|instance| lost.iter().any(|it| it.id == instance.id));
        if let Some(worst) = worst.filter(|worst| worst.outcome.worst() == Availability::NoSpare) {
            let at_risk = requests_at_risk(&worst.outcome, "all pushes and queries");
            text.state(format!("One more loss breaks {at_risk}."));
            text.warn("Don’t restart other ingesters until this is fixed.");
        }
    }
}

/// Takes the place of `loss`, which only goes by the ring, and so says that requests work.
fn ingester_down<'a>(evidence: &'a ClusterEvidence<'a>, loss: &Diagnostic<'_>) -> Option<Diagnostic<'a>> {
    let census = &evidence.census;
    let lost = evidence.instances_where(|it| loss.subjects.iter().any(|name| **name == *it.id));
    let are_in_service = lost.iter().all(|it| census.down_in_service().any(|name| *name == *it.id));
    let has_silent_pod = !census.has_list() && census.watched.gateways.iter().any(|it| it.has_silent_pod);
    let get_requests = are_in_service || has_silent_pod;
    let are_silent = !census.has_list() && lost.iter().all(|it| census.silent.contains_key(&*it.id));
    if !(get_requests || are_silent) || !lost.iter().all(|it| role::takes_pushes(&it.id)) {
        return None;
    }

    let verdict = if get_requests { Verdict::NoSpare } else { loss.verdict.min(Verdict::CantTell) };
    let diagnostic = Diagnostic::new(loss.kind, verdict, step_for_lost_instance(lost.first()?));
    Some(diagnostic.since(evidence.lost_since(&lost)).about(&lost).describe(move |text| {
        let count = lost.len();
        if get_requests {
            let gets = agree(count, "gets", "get");
            text.state(format!(
                "{} {} down, and still {gets} requests.",
                format_names(&lost),
                is_or_are(count)
            ));
            text.state("Those requests fail.");
            text.explain(if are_in_service {
                "The Service also lists pods that aren’t ready (publishNotReadyAddresses)."
            } else {
                "Some requests for the ring fail between others that succeed."
            });
        } else {
            // The headline stays the same until the ring agrees.
            text.state(if lost.iter().all(|instance| instance.is_marked_unhealthy()) {
                evidence.describe_lost(&lost)
            } else {
                evidence.describe_subset(&lost, not_responding_text(count))
            });
            text.state(format!("Requests that are sent to {} may fail.", agree(count, "it", "them")));
        }
        evidence.state_spare(text, &lost);
        evidence.explain_losses(text, &lost);
        text.warn(&with_forget_cost(FORGET_WARNING, count));
    }))
}

fn crash_loop<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let watched = &evidence.census.watched;
    let looping = evidence.instances_where(|instance| watched.looping.contains(&instance.id));
    let id = &looping.first()?.id;

    let step = DiagnosticStep::new(format!("See why {id} stopped"), Action::LastLines.on(id));
    Some(Diagnostic::new(Kind::Flapping, Verdict::NoSpare, step).about(&looping).describe(move |text| {
        let keeps = agree(looping.len(), "keeps", "keep");
        text.state(format!("{} {keeps} restarting or stalling.", format_names(&looping)));
        text.state("Some requests may fail.");
        evidence.state_spare(text, &looping);
        text.explain(
            "Its heartbeats stopped, came back, and stopped again, as in a crash loop. A pod that is short of CPU \
             or keeps losing its network looks the same. This ends once it has run for a minute.",
        );
    }))
}

/// The user has named it as a part of their Loki, such as a read pod, and no ring shows that it is gone.
fn other_process_down<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let census = &evidence.census;
    let is_down = |process: &&ProcessEvidence| {
        let may_be_ingester = match census.silent.get(&process.name) {
            Some(silent) => silent.runs_ingester,
            None => evidence.instances.iter().any(|instance| !instance.is_responding),
        };
        (census.is_polled || census.has_own_requests)
            && process.is_unresponsive()
            && !may_be_ingester
            && instance_id_of(process, evidence.addresses()).is_none()
    };
    let pod_names = PodNames::new(evidence);
    let down = evidence.processes.iter().filter(is_down);
    let names: Vec<_> = down.map(|process| pod_names.resolve(&process.name).to_owned()).collect();
    if names.is_empty() {
        return None;
    }

    let step = DiagnosticStep::new("See whether all {pods} are running", Action::ListPods);
    Some(Diagnostic::new(Kind::DownWithoutEntry, Verdict::CantTell, step).about(&names).describe(move |text| {
        text.state(format!("{} {}.", format_names(&names), not_responding_text(names.len())));
        text.state(format!("Requests that need {} may fail.", agree(names.len(), "it", "them")));
        text.explain("The ring only lists ingesters. If you restarted or removed a pod on purpose, this is normal.");
    }))
}
