//! What no ring shows about an installation: whether requests have a way through it, and whether they get there.

use super::facts::overview::ClusterEvidence;
use super::facts::role;
use super::wording::{fetch_all_rings_step, format_names};
use super::{Finding, FindingKind, NextStep, Readiness, Verdict};

use crate::doctor::finding::Headline;
use crate::doctor::logs::{CauseKind, Incident};

/// With the chart's settings, new pods find each other and are ready well within this time.
const MAX_START_SECS: i64 = 90;

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Component {
    Distributor,
    Querier,
    Frontend,
    Scheduler,
}

pub(super) enum InstallationProblem<'a> {
    /// Without a StatefulSet that was scaled to 0, the component may run among pods that weren't listed.
    Missing {
        component: Component,
        empty_set: Option<&'a str>,
    },
    Stalled {
        are_pushes: bool,
    },
    ListedAsDown(Vec<&'a str>),
    JustStarted {
        age_secs: i64,
    },
    /// Logs miss these ingesters, and their StatefulSet ends before them.
    ScaledAway(Vec<&'a str>),
}

impl Component {
    fn may_run_in(self, pod: &str) -> bool {
        let targets: &[_] = match self {
            Self::Distributor => &["distributor", "write"],
            Self::Querier => &["querier", "read"],
            Self::Frontend => &["frontend", "read"],
            // Before there was a backend, the read pods were a StatefulSet and did its work.
            Self::Scheduler if role::split_ordinal(pod).is_some() => &["scheduler", "backend", "read"],
            Self::Scheduler => &["scheduler", "backend"],
        };
        role::may_run(pod, targets)
    }
}

impl ClusterEvidence<'_> {
    pub(super) fn check_installation(&self) -> impl Iterator<Item = InstallationProblem<'_>> {
        self.check_components()
            .or_else(|| self.check_stalled())
            .into_iter()
            .chain(self.check_listed_as_down())
    }

    fn check_components(&self) -> Option<InstallationProblem<'_>> {
        let census = &self.background.census;
        if !census.is_snapshot() || !census.has_list() {
            return None;
        }
        let [pushes, queries] = census.request_counts();
        let needed = [
            (Component::Distributor, !pushes.works()),
            (Component::Querier, !queries.works()),
            (Component::Frontend, !queries.works()),
            (Component::Scheduler, !queries.works() && self.background.needs_scheduler),
        ];
        let (component, _) = needed.into_iter().find(|(component, is_in_doubt)| {
            *is_in_doubt && !census.listed().any(|pod| component.may_run_in(&pod.name))
        })?;
        let empty_set =
            census.replicas.iter().find(|(set, replicas)| **replicas == 0 && component.may_run_in(set));
        // A selector for the ingesters leaves out all other pods.
        let has_others = census.listed().any(|pod| !role::may_run(&pod.name, &["ingester", "write"]));
        let empty_set = empty_set.map(|(set, _)| set.as_str());
        (has_others || empty_set.is_some()).then_some(InstallationProblem::Missing { component, empty_set })
    }

    fn check_stalled(&self) -> Option<InstallationProblem<'_>> {
        let [pushes, queries] = self.background.census.request_counts();
        (pushes.is_stalled() || queries.is_stalled())
            .then(|| InstallationProblem::Stalled { are_pushes: pushes.is_stalled() })
    }

    fn check_listed_as_down(&self) -> Option<InstallationProblem<'_>> {
        let census = &self.background.census;
        let responding = self.processes.iter().filter(|process| process.pages().is_some());
        let names: Vec<_> =
            responding.map(|process| &*process.name).filter(|name| census.is_down(name)).collect();
        // A live check asks no pod whose Loki is down, so there it is another container.
        (!names.is_empty() && !census.is_snapshot()).then_some(InstallationProblem::ListedAsDown(names))
    }

    /// Without rings, only the logs show entries that were left behind.
    pub(super) fn check_scaled_away<'a>(&self, incident: &'a Incident) -> Option<InstallationProblem<'a>> {
        let census = &self.background.census;
        let is_beyond_last = |name: &&str| {
            !census.contains(name)
                && role::split_ordinal(name).is_some_and(|(set, _)| census.replicas.contains_key(set))
        };
        let names: Vec<_> =
            incident.peers.iter().map(|peer| peer.names().find(is_beyond_last)).collect::<Option<_>>()?;
        let is_cause =
            CauseKind::of(incident) == Some(CauseKind::Lost) && self.log_failures.do_requests_fail();
        (is_cause && self.views.is_empty() && !names.is_empty())
            .then_some(InstallationProblem::ScaledAway(names))
    }

    /// Whether all ingesters are new, nothing has crashed, and some processes are still on their way.
    pub(super) fn check_just_started(&self) -> Option<InstallationProblem<'_>> {
        let census = &self.background.census;
        let age_secs =
            self.now()?.unix_secs() - self.instances.iter().map(|instance| instance.registered_at).min()?;
        let is_starting = self
            .processes
            .iter()
            .any(|process| matches!(process.readiness, Some(Readiness::NotYet | Readiness::Starting)));
        let is_intact = self.instances.iter().all(|instance| instance.is_responding)
            && census.listed().all(|pod| pod.is_down.is_none() && !pod.has_restarted());
        (census.is_snapshot() && (0..=MAX_START_SECS).contains(&age_secs) && is_starting && is_intact)
            .then_some(InstallationProblem::JustStarted { age_secs })
    }
}

impl From<InstallationProblem<'_>> for Finding {
    fn from(problem: InstallationProblem<'_>) -> Self {
        let in_words = |text: &str| NextStep { what: text.to_owned(), command: None };
        match problem {
            InstallationProblem::Missing { component, empty_set } => {
                let (name, effect) = match component {
                    Component::Distributor => ("distributor", "pushes fail"),
                    Component::Querier => ("querier", "queries fail"),
                    Component::Frontend => ("query frontend", "queries fail"),
                    Component::Scheduler => ("query scheduler", "queries hang"),
                };
                let (verdict, headline) = match empty_set {
                    Some(set) => (
                        Verdict::Act,
                        format!("There is no {name}, because {set} has 0 replicas, so {effect}."),
                    ),
                    None => (
                        Verdict::CantTell,
                        format!("None of the listed pods is a {name}. Unless one runs elsewhere, {effect}."),
                    ),
                };
                let why = "This goes by the names of the pods. The ring of the ingesters doesn’t show it.";
                Self::new(
                    FindingKind::MissingComponent,
                    verdict,
                    headline,
                    why,
                    in_words(&format!("Find out who scaled the {name} down, or where it runs")),
                )
            }
            InstallationProblem::Stalled { are_pushes } => Self::new(
                FindingKind::Stalled,
                Verdict::CantTell,
                format!(
                    "{} arrive, but none succeeded during the check.",
                    if are_pushes { "Pushes" } else { "Queries" }
                ),
                "They may hang, be rejected by a limit, or only take longer than the check.",
                in_words("Check again. If it stays so, read the error that a client gets"),
            ),
            InstallationProblem::ListedAsDown(names) => Self::new(
                FindingKind::PodsContradict,
                Verdict::CantTell,
                Headline::new(
                    format!("The list shows {} as down.", format_names(&names)),
                    "That contradicts the responses.",
                ),
                "One of the two inputs is older, or the processes keep crashing.",
                fetch_all_rings_step(),
            )
            .with_instances(names),
            InstallationProblem::ScaledAway(names) => Self {
                fix: "Forget the entries that are still there and UNHEALTHY.".into(),
                ..Self::new(
                    FindingKind::Log,
                    Verdict::Act,
                    format!("Requests fail since {} went away in a scale-down.", format_names(&names)),
                    "A pod that is killed stays in the ring, and its StatefulSet won’t start it again.",
                    fetch_all_rings_step(),
                )
            },
            InstallationProblem::JustStarted { age_secs } => Self::new(
                FindingKind::JustStarted,
                Verdict::Wait,
                Headline::new(
                    format!("The cluster started {age_secs} s ago, and its pods are still joining."),
                    "Requests may fail until they are ready.",
                ),
                "The name in the join list may not resolve until a first pod is ready.",
                in_words("Check again in a minute, or once all {pods} are ready"),
            ),
        }
    }
}
