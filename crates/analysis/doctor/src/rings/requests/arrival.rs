//! Requests that never reach Loki. Its counters can't show them, so an outage there looks like a quiet cluster.

use ringside_cluster::command::Action;
use ringside_cluster::services::HttpService;
use ringside_cluster::traffic::RequestCounts;
use ringside_engine::base::text::capitalize;
use ringside_finding::{Diagnostic, DiagnosticStep, Finding, FindingKind as Kind, Stage, Verdict};

use crate::rings::facts::background::PodCensus;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::pods::next_step::command_for;
use crate::rings::wording::{agree, format_names};
use crate::role;

/// The gateway sends requests to Services that have no pod to answer them.
pub(crate) struct DeadEnd<'a> {
    /// Whether that holds for pushes, and for queries.
    requests: [bool; 2],
    pods: Vec<&'a str>,
    /// Whether other pods are ready for these requests, as when the gateway has moved to new pods too early.
    is_avoidable: bool,
}

impl<'a> DeadEnd<'a> {
    pub(crate) fn find(census: &'a PodCensus) -> Option<Self> {
        // A selector may leave out the pods that are ready.
        let services = census.selection.services.as_ref().filter(|_| !census.selection.is_partial)?;
        let dead = [0, 1].map(|kind| {
            services.iter().find(|it| it.is_behind_gateway[kind] && !may_answer(census, it, kind))
        });
        let mut pods: Vec<_> = dead.iter().flatten().flat_map(|it| &it.pods).map(String::as_str).collect();
        pods.sort_unstable();
        pods.dedup();

        let requests @ [pushes, queries] = dead.map(|service| service.is_some());
        let could_answer = |name: &str| {
            role::runs_loki(name)
                && (pushes && role::takes_pushes(name) || queries && role::takes_queries(name))
        };
        let is_avoidable = census.listed().any(|pod| pod.is_ready() && could_answer(&pod.name));
        (!pods.is_empty()).then_some(Self { requests, pods, is_avoidable })
    }

    fn state(&self, text: &mut Finding) {
        let requests = match self.requests {
            [true, true] => "pushes and queries",
            [true, false] => "pushes",
            [false, _] => "queries",
        };
        text.state(format!(
            "{} through the gateway fail, because it sends them to {}, which {} ready.",
            capitalize(requests),
            format_names(&self.pods),
            agree(self.pods.len(), "isn’t", "aren’t")
        ));
    }

    fn into_diagnostic(self) -> Diagnostic<'a> {
        let pod = self.pods[0];
        let step = DiagnosticStep::new(format!("See why {pod} isn’t ready"), Action::Describe.on(pod));
        Diagnostic::new(Kind::MissingService, Verdict::Act, step).about(&self.pods).describe(move |text| {
            self.state(text);
            text.explain("These requests never reach Loki, so its ring and its counters don’t show them.");
            if self.is_avoidable {
                text.fix =
                    "If the gateway has just moved to new pods, point it back at the old pods until the new \
                            pods are ready."
                        .into();
            }
        })
    }
}

fn may_answer(census: &PodCensus, service: &HttpService, kind: usize) -> bool {
    let mut pods = census.listed().filter(|pod| service.pods.contains(&pod.name));
    // The counters are newer than the list, so a pod may have become ready since.
    let has_answered = |name: &String| {
        let counts = census.traffic.as_ref().and_then(|traffic| traffic.processes.get(name));
        counts.is_some_and(|counts| counts[kind].succeeded > 0)
    };
    pods.any(|pod| pod.is_ready() || service.publishes_unready && pod.is_down.is_none())
        || service.pods.iter().any(|name| !census.contains(name) || has_answered(name))
}

/// Reports a gateway whose pods run, but aren't Ready. One that isn't running has the finding about pods that are down.
pub(crate) fn add_gateway_to<'a>(evidence: &'a ClusterEvidence<'a>, found: &mut Vec<Diagnostic<'a>>) {
    let census = &evidence.census;
    let gateways = census.unready_gateways();
    let Some(pod) = gateways.iter().find(|pod| pod.is_down.is_none()).copied() else { return };
    let names: Vec<_> = gateways.iter().map(|pod| pod.name.as_str()).collect();
    let is_starting = found.iter().any(|it| {
        it.kind == Kind::JustStarted || it.kind == Kind::Rollout && it.subjects.contains(&pod.name)
    });
    let verdict = if is_starting {
        Verdict::Wait
    } else if census.request_counts()[0].works() {
        // It may have become Ready since the list, or clients may have another way.
        Verdict::CantTell
    } else {
        Verdict::Act
    };

    found.retain(|other| {
        let is_about_list = matches!(other.kind, Kind::PodsDown | Kind::PodsRunning);
        !is_about_list || other.subjects.iter().any(|name| !names.contains(&name.as_str()))
    });
    let command = |action| command_for(pod, &pod.name, action);
    let step = DiagnosticStep::new(format!("See why {} isn’t ready", pod.name), command(Action::Describe));
    let replace = command(Action::Replace).render(&evidence.environment);
    let mut diagnostic = Diagnostic::new(Kind::MissingComponent, verdict, step).about(&names);
    if !is_starting {
        diagnostic.stage = Stage::RootCause;
    }
    found.push(diagnostic.describe(move |text| {
        text.state(format!(
            "The gateway is down: {} {} ready.",
            format_names(&names),
            agree(names.len(), "isn’t", "aren’t")
        ));
        text.state("All pushes and queries through it fail.");
        text.explain("These requests never reach Loki, so its ring and its counters don’t show them.");
        if names.len() == 1 {
            text.explain("A second gateway (gateway.replicas: 2 in Helm values) would take over.");
        }
        let command = replace.map(|command| format!(": `{command}`")).unwrap_or_default();
        text.fix = format!("The gateway holds no logs. If it hangs, replace it{command}.");
    }));
}

/// Makes the headline say that requests don't arrive, or that this is unknown. `found` must be ranked.
pub(crate) fn add_to<'a>(
    evidence: &ClusterEvidence<'_>,
    dead_end: Option<DeadEnd<'a>>,
    found: &mut Vec<Diagnostic<'a>>,
) {
    match (dead_end, found.first_mut()) {
        // The headline keeps the cause, or the advice to wait if no pod at all could take the requests.
        (Some(dead_end), Some(top))
            if top.verdict == Verdict::Act || top.verdict.needs_attention() && !dead_end.is_avoidable =>
        {
            top.add_detail(move |text| dead_end.state(text));
        }
        (Some(dead_end), _) => found.insert(0, dead_end.into_diagnostic()),
        // Both would otherwise read as if clients noticed nothing.
        (None, Some(top)) if top.verdict == Verdict::Wait || top.kind == Kind::StuckUpgrade => {
            if let Some(sentence) = describe_silence(evidence) {
                top.add_detail(move |text| text.state(sentence));
            }
        }
        (None, _) => {}
    }
}

/// Only a lack of pushes is suspicious, because many clusters get no query for minutes.
fn describe_silence(evidence: &ClusterEvidence<'_>) -> Option<&'static str> {
    let census = &evidence.census;
    if !census.is_snapshot() || evidence.log_failures.requests.pushes {
        return None;
    }
    match census.counted_traffic()?.totals().map(|counts| counts == RequestCounts::default()) {
        [true, true] => Some("The check saw no push or query, so it can’t confirm that requests reach Loki."),
        [true, false] => Some("The check saw no push, so it can’t confirm that pushes reach Loki."),
        [false, _] => None,
    }
}
