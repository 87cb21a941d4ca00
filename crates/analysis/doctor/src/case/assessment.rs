//! All that My cluster shows about a verdict, so that the page decides nothing itself.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use ringside_cluster::follow::Coverage;
use ringside_cluster::rollout::Rollout;
use ringside_cluster::traffic::{RequestCounts, TrafficSample};
use ringside_cluster::watch::{Source, SourceKind};
use ringside_cluster::writes::{Delivery, Rejections};
use ringside_config::{ConfigFinding, Severity};
use ringside_draw::snapshot::ProcessState;
use ringside_engine::base::text::join_sentences;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::loki::service::Availability;
use ringside_finding::FindingKind;

use super::live::healthy_lead;
use super::steady::{SteadyVerdict, urgency};
use super::{ClusterInputs, push_flow, steps};
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::{ClusterDiagnosis, Finding, NextStep, RingAssumptions, Verdict};
use crate::runbook::Steps;

const RING_HEALTHY: &str = "Ring healthy";
const UNASKED_CAVEAT: &str = "Every ingester is ACTIVE and has a recent heartbeat. Not all of them were asked, so one \
    that died just now wouldn’t show yet.";

/// The ring settings that the user has changed or confirmed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct UserChoices {
    pub replication_factor: Option<usize>,
    pub zone_awareness: Option<bool>,
    pub heartbeat_timeout: Option<Duration>,
}

impl UserChoices {
    fn apply(&self, mut assumptions: RingAssumptions) -> RingAssumptions {
        let ring = &mut assumptions.ring;
        ring.replication_factor = self.replication_factor.unwrap_or(ring.replication_factor);
        ring.zone_awareness_enabled = self.zone_awareness.unwrap_or(ring.zone_awareness_enabled);
        ring.heartbeat_timeout = self.heartbeat_timeout.unwrap_or(ring.heartbeat_timeout);

        assumptions.is_factor_known |= self.replication_factor.is_some();
        assumptions.is_awareness_known |= self.zone_awareness.is_some();
        assumptions
    }
}

/// What Loki's counters show about one kind of request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Measured {
    NotMeasured,
    NoneSeen,
    Work,
    /// They are neither known to work nor to fail, and there is a reason for doubt.
    Unclear,
    /// Pushes succeed, but many of their lines are discarded.
    Discarded,
    SomeFail,
    Fail,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RequestStatus {
    pub measured: Measured,
    pub counts: RequestCounts,
    /// By the rings. `None` without one.
    pub predicted: Option<Availability>,
}

impl RequestStatus {
    /// No pod counts a request that never arrives.
    fn doubt(&mut self) {
        let sounds_fine = match self.measured {
            Measured::Work => true,
            Measured::NotMeasured => self.predicted.is_some_and(|it| it != Availability::Fails),
            _ => false,
        };
        if sounds_fine {
            self.measured = Measured::Unclear;
        }
    }

    /// `requests` is `Pushes` or `Queries`.
    pub fn title(&self, requests: &str) -> String {
        let lowercase = requests.to_lowercase();
        match (self.measured, self.predicted) {
            (Measured::Work, _) => format!("{requests} work"),
            (Measured::Discarded, _) => format!("{requests} lose lines"),
            (Measured::SomeFail, _) => format!("Some {lowercase} fail"),
            (Measured::Fail, _) => format!("{requests} fail"),
            (Measured::Unclear, _) => format!("Some {lowercase} may fail"),
            (_, Some(Availability::Fails)) => format!("{requests} may fail"),
            (Measured::NoneSeen, _) => format!("No {lowercase} seen"),
            (Measured::NotMeasured, Some(_)) => format!("{requests} should work"),
            (Measured::NotMeasured, None) => requests.to_owned(),
        }
    }
}

#[derive(Debug, Clone, PartialEq)]
pub struct Assessment {
    /// Unlike the diagnosis, it calls a sound ring healthy. The title then says that this is only about the ring.
    pub verdict: Verdict,
    pub title: &'static str,
    /// The headline: what is wrong, and what follows from it.
    pub summary: String,
    pub consequence: String,
    /// Whether nothing looks wrong, so that the steps only serve to be sure.
    pub are_steps_optional: bool,
    /// Whether the latest responses look better than `diagnosis`, but haven't done so for long.
    pub is_held: bool,
    pub diagnosis: ClusterDiagnosis,
    pub steps: Steps,
    /// Between rings, logs and configurations.
    pub contradictions: Vec<ConfigFinding>,
    /// The ring settings to draw with.
    pub assumptions: RingAssumptions,
    pub process_states: BTreeMap<Arc<str>, ProcessState>,
    /// The ingesters that refuse writes for lack of disk space.
    pub full_disks: Vec<String>,
    /// Whether the files that were tried as logs turned out to be about something else.
    pub skips_logs: bool,
    /// Pushes and queries.
    pub requests: [RequestStatus; 2],
    pub traffic: Option<TrafficSample>,
    pub rejections: Option<Rejections>,
    pub deliveries: Vec<Delivery>,
    /// Only while the diagnosis treats it as one.
    pub rollout: Option<Rollout>,
}

impl ClusterInputs<'_> {
    /// Adds what polled and recorded sources have shown until `at`, beyond their latest rings.
    pub fn add_histories(&mut self, sources: &[&Source], at: WallTime) {
        self.census.is_polled |= sources.iter().any(|source| source.kind == SourceKind::Polled);
        self.census.add_histories(sources, at);
    }

    /// `coverage` is that of a followed cluster. `steady` is for a live verdict, which mustn't flap.
    pub fn assess(
        mut self,
        choices: &UserChoices,
        coverage: Option<Coverage>,
        steady: Option<&mut SteadyVerdict>,
        now: WallTime,
    ) -> Assessment {
        self.identify_processes();
        self.drop_outdated_rings();
        let assumptions = choices.apply(self.assumptions());
        let drawn_assumptions = self.with_factor_to_draw(assumptions.clone());
        let Requests { mut statuses, may_be_lost, rejections, deliveries } =
            self.read_requests(&drawn_assumptions);
        let process_states = self.process_states(&assumptions);
        let full_disks = self.full_disks();
        let skips_logs = self.skips_logs();
        let census = self.census.clone();

        let (result, mut steps) = self.check(&assumptions);
        let mut diagnosis = result.situation.clone();
        wait_for_unasked_pods(&mut diagnosis, coverage);
        let mut latest_verdict = urgency(&diagnosis);
        let mut held_steps = None;
        if let Some(steady) = steady {
            if census.watched.has_separate_copies() {
                steady.confirm_disagreement();
            }
            let kept = steady.postpone(&diagnosis, &census.watched, now);
            diagnosis = kept.unwrap_or_else(|| steady.update(diagnosis, census.request_counts(), now));
            // This isn't held like other verdicts, because one push refutes it.
            let pushes = census.counted_traffic().map(|traffic| traffic.totals()[0]);
            if steady.push_flow.have_stopped(pushes, now) && !diagnosis.verdict.needs_attention() {
                diagnosis.lead_with(push_flow::stopped());
                latest_verdict = diagnosis.verdict;
            }
            steady.remember_steps(&result.situation, &steps);
            held_steps = steady.steps_for(&diagnosis);
        }
        if diagnosis != result.situation {
            steps = held_steps.unwrap_or_else(|| steps::of_changed(&diagnosis));
        }

        let top = diagnosis.findings.first();
        let mut summary = top.map_or(diagnosis.headline.as_str(), Finding::brief).to_owned();
        let mut consequence = diagnosis.headline_parts().1.to_owned();
        let is_repaired = top.is_some_and(|top| top.kind() == FindingKind::Repaired);
        let is_after_repair =
            is_repaired || !census.is_polled && census.earlier_ring.is_some_and(|it| it.has_fault);
        if is_after_repair {
            word_repair(&diagnosis, &mut consequence, &mut statuses);
        }
        let (verdict, title) = match healthy_lead(&diagnosis) {
            Some(_) if census.watched.do_heartbeats_advance => (Verdict::Healthy, RING_HEALTHY),
            Some(lead) => {
                (summary, consequence) = (lead.to_owned(), UNASKED_CAVEAT.to_owned());
                (diagnosis.verdict, "Partly checked")
            }
            None if diagnosis.verdict == Verdict::Healthy
                && (census.watches_only_rings() || is_after_repair) =>
            {
                (Verdict::Healthy, RING_HEALTHY)
            }
            None => (diagnosis.verdict, diagnosis.verdict.title()),
        };
        let is_rolling_out = diagnosis.findings.iter().any(|finding| finding.kind() == FindingKind::Rollout);
        // A pod that has left cleanly is out of its Service too, unless our own requests show otherwise.
        if !is_rolling_out || census.watched.do_polls_fail {
            statuses.iter_mut().zip(may_be_lost).filter(|(_, it)| *it).for_each(|(status, _)| status.doubt());
        }
        // The rings can look better for a moment, and a prediction mustn't contradict the verdict above it.
        let is_hopeful = |it: &RequestStatus| {
            it.measured == Measured::NotMeasured && it.predicted != Some(Availability::Fails)
        };
        if diagnosis.ring_verdict() == Some(Verdict::Act) && statuses.iter().all(is_hopeful) {
            statuses.iter_mut().for_each(RequestStatus::doubt);
        }
        Assessment {
            verdict,
            title,
            summary,
            consequence,
            are_steps_optional: healthy_lead(&diagnosis).is_some(),
            is_held: urgency(&diagnosis).is_more_urgent_than(latest_verdict) && !census.watched.awaits_rings,
            diagnosis,
            steps,
            contradictions: result.together,
            assumptions: drawn_assumptions,
            process_states,
            full_disks,
            skips_logs,
            requests: statuses,
            rejections,
            traffic: census.traffic,
            deliveries,
            rollout: if is_rolling_out { census.watched.rollout } else { None },
        }
    }

    /// A lone ingester under the default factor would be drawn as an outage, on a mere guess.
    fn with_factor_to_draw(&self, mut assumptions: RingAssumptions) -> RingAssumptions {
        let rings = self.witnesses.iter().filter_map(|process| process.pages()?.ring.as_ref());
        let sizes = rings.map(|ring| ring.desc.ingesters.len());
        let last_sizes = self.census.silent.values().map(|silent| silent.last_ring.len());
        let is_alone = sizes.chain(last_sizes).max() == Some(1) && !self.census.watched.has_separate_copies();
        if is_alone && !assumptions.is_factor_known {
            assumptions.ring.replication_factor = 1;
        }
        assumptions
    }

    fn read_requests(&self, assumptions: &RingAssumptions) -> Requests {
        let configs: Vec<_> = self.configs.iter().map(|config| &config.examined).collect();
        let evidence = ClusterEvidence::new(&self.witnesses, assumptions, self.log_report)
            .with_background(self.census.clone(), &configs);
        let deliveries = evidence.deliveries();
        let predicted =
            if self.census.watched.has_separate_copies() || !self.census.unready_gateways().is_empty() {
                Some([Availability::Fails; 2])
            } else {
                evidence.predict_requests(&deliveries)
            };

        let traffic = self.census.counted_traffic();
        let rejections = evidence.rejections();
        let status = |counts, rejections, predicted| {
            let measured =
                if traffic.is_some() { measure(counts, rejections) } else { Measured::NotMeasured };
            RequestStatus { measured, counts, predicted }
        };
        let [push_counts, query_counts] = self.census.request_counts();
        let pushes = status(push_counts, rejections.as_ref(), predicted.map(|[pushes, _]| pushes));
        let queries = status(query_counts, None, predicted.map(|[_, queries]| queries));
        Requests {
            statuses: [pushes, queries],
            may_be_lost: evidence.may_miss_requests(),
            rejections,
            deliveries,
        }
    }
}

/// What is known about pushes and queries, in that order.
struct Requests {
    statuses: [RequestStatus; 2],
    /// Whether some may go to a pod that can't answer, or count them.
    may_be_lost: [bool; 2],
    rejections: Option<Rejections>,
    deliveries: Vec<Delivery>,
}

/// Says if a repair hasn't worked. The user has seen requests fail, so a ring alone doesn't say that they work.
fn word_repair(diagnosis: &ClusterDiagnosis, consequence: &mut String, requests: &mut [RequestStatus; 2]) {
    const NOT_YET: &str = "The ring isn’t repaired yet.";

    match diagnosis.ring_verdict() {
        Some(Verdict::Act) => *consequence = join_sentences([NOT_YET, consequence]),
        Some(Verdict::NoSpare | Verdict::Wait) => NOT_YET.clone_into(consequence),
        _ => {}
    }
    for status in requests {
        status.predicted.take_if(|predicted| *predicted != Availability::Fails);
    }
}

fn measure(counts: RequestCounts, rejections: Option<&Rejections>) -> Measured {
    if counts == RequestCounts::default() {
        Measured::NoneSeen
    } else if !counts.fails() && rejections.is_some_and(|it| it.are_silent() && it.are_many()) {
        Measured::Discarded
    } else if counts.fails() || rejections.is_some_and(Rejections::are_many) {
        if counts.succeeded == 0 { Measured::Fail } else { Measured::SomeFail }
    } else if counts.works() && !rejections.is_some_and(Rejections::may_be_many) {
        Measured::Work
    } else {
        Measured::Unclear
    }
}

/// If all that the diagnosis lacks is the answers of pods whose turn is yet to come, there is nothing to do.
fn wait_for_unasked_pods(diagnosis: &mut ClusterDiagnosis, coverage: Option<Coverage>) {
    let unasked = coverage.map_or(0, |coverage| coverage.unasked);
    if unasked > 0 && diagnosis.is_all_clear() && diagnosis.verdict == Verdict::CantTell {
        let what = format!("Wait until all pods have been asked: {unasked} to go.");
        diagnosis.first = NextStep { what, command: None };
    }
}

impl Assessment {
    pub fn has_headline_from(&self, kind: FindingKind) -> bool {
        self.diagnosis.findings.first().is_some_and(|finding| finding.kind() == kind)
    }

    /// All findings except the headline's, without the steps and warnings that the verdict already has.
    pub fn other_findings(&self) -> Vec<Finding> {
        let diagnosis = &self.diagnosis;
        let without_repetition = |finding: &Finding| Finding {
            why: diagnosis.explanation_for(finding),
            first: if finding.first == diagnosis.first || !finding.verdict.needs_attention() {
                NextStep::default()
            } else {
                finding.first.clone()
            },
            ..finding.clone()
        };
        diagnosis.findings.iter().skip(1).map(without_repetition).collect()
    }

    /// The contradictions that aren't findings as well.
    pub fn other_contradictions(&self) -> Vec<ConfigFinding> {
        let is_finding = |contradiction: &ConfigFinding| {
            let mut kinds = self.diagnosis.findings.iter().map(Finding::kind);
            contradiction.severity == Severity::Act
                && kinds.any(|kind| kind == FindingKind::Rule(contradiction.rule))
        };
        self.contradictions.iter().filter(|contradiction| !is_finding(contradiction)).cloned().collect()
    }
}

/// The index of the source whose ring most sources agree on, and on a tie the newest. A process that is cut off, or
/// has a wrong clock, would wrongly show the others as unhealthy.
pub fn majority_source(sources: &[&Source]) -> Option<usize> {
    let mut rings = Vec::new();
    let mut votes = BTreeMap::<_, usize>::new();
    for (index, source) in sources.iter().enumerate().filter(|(_, source)| !source.has_other_ring()) {
        let Some(frame) = source.history.latest_frame() else { continue };
        let entries = frame.roster.entries().iter().enumerate();
        let active = entries.filter(|(index, _)| frame.state(*index) == DisplayedState::ACTIVE);
        let active: Vec<_> = active.map(|(_, entry)| &entry.id).collect();
        *votes.entry(active.clone()).or_default() += 1;
        rings.push((index, frame.at, active));
    }
    Some(rings.iter().max_by_key(|(_, at, active)| (votes[active], *at))?.0)
}
