//! The clockwise walk from a stream’s key to its ingesters, as plain data.

use std::time::Duration;

use ringside_engine::base::text::{format_count, format_list};
use ringside_engine::dskit::ring::{InstanceState, Ring, SkipReason};
use ringside_engine::loki::trace::{KeyTrace, UnhealthyReason};

use crate::ring::view::RingView;

/// The tokens that Loki looks at for one key, in order.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Walk {
    pub stops: Vec<Stop>,
}

/// A token on a walk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Stop {
    pub token: u32,
    /// The owner’s index in the view.
    pub ingester: u32,
    pub outcome: StopOutcome,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StopOutcome {
    /// The owner is one of the stream’s replicas, counted from 1. If it refuses the stream, Loki doesn’t look
    /// for another.
    Replica {
        number: usize,
        refusal: Option<Refusal>,
    },
    Skipped(SkipReason),
    /// This many tokens in a row are skipped, of which this is the last.
    SkippedRun(usize),
}

/// Why a replica gets no copy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Refusal {
    State(InstanceState),
    Unhealthy,
    /// The ring counts on the ingester, but its process doesn’t answer.
    NoAnswer,
    /// Too few of the other replicas are healthy, so the distributor asks none.
    TooFewHealthy,
    NoDistributor,
}

impl Walk {
    /// How long the arrow takes from one stop to the next, including its rest there.
    pub const STOP_TIME: Duration = Duration::from_millis(480);

    /// The walk in `trace`. `view_index` and `responds` take an instance’s index in `ring`.
    pub fn new(
        ring: &Ring,
        trace: &KeyTrace,
        view_index: impl Fn(u32) -> u32,
        responds: impl Fn(u32) -> bool,
    ) -> Self {
        let mut replicas = trace.candidates.iter().zip(1..).map(|(candidate, number)| {
            let refusal = match candidate.health {
                Err(UnhealthyReason::State(state)) => Some(Refusal::State(state)),
                Err(UnhealthyReason::Heartbeat { .. }) => Some(Refusal::Unhealthy),
                Ok(()) if !responds(candidate.instance) => Some(Refusal::NoAnswer),
                Ok(()) => trace.outcome.is_err().then_some(Refusal::TooFewHealthy),
            };
            StopOutcome::Replica { number, refusal }
        });
        let stops = trace.walk.steps.iter().filter_map(|step| {
            let outcome = match step.outcome {
                Ok(_) => replicas.next()?,
                Err(reason) => StopOutcome::Skipped(reason),
            };
            let token = ring.topology().tokens()[step.position];
            Some(Stop { token, ingester: view_index(step.instance), outcome })
        });
        Self { stops: stops.collect() }
    }

    /// Takes the copy from each replica that would get one.
    pub fn refuse_all(&mut self, reason: Refusal) {
        for stop in &mut self.stops {
            if let StopOutcome::Replica { refusal, .. } = &mut stop.outcome {
                refusal.get_or_insert(reason);
            }
        }
    }

    /// Each replica's index in the view, and whether it gets a copy.
    pub fn copies(&self) -> Vec<(u32, bool)> {
        self.stops
            .iter()
            .filter(|stop| stop.is_replica())
            .map(|stop| (stop.ingester, !stop.is_refused()))
            .collect()
    }

    /// All stops if there are at most `max_count`. Otherwise, each run of skipped tokens becomes one stop.
    pub fn condensed(&self, max_count: usize) -> Vec<Stop> {
        if self.stops.len() <= max_count {
            return self.stops.clone();
        }
        let runs = self.stops.chunk_by(|a, b| !a.is_replica() && !b.is_replica());
        let condense = |run: &[Stop]| match run {
            [_, .., last] => Stop { outcome: StopOutcome::SkippedRun(run.len()), ..*last },
            _ => run[0],
        };
        runs.map(condense).collect()
    }

    /// Why the walk skips tokens, as a sentence; `None` if it skips none.
    pub fn describe_skips(&self) -> Option<String> {
        let reasons = [
            (
                SkipReason::SameInstance,
                "an ingester that already has a copy",
                "ingesters that already have a copy",
            ),
            (SkipReason::ZoneHasReplica, "a zone that already has a copy", "zones that already have a copy"),
        ];
        let mut parts = Vec::new();
        for (reason, owner, owners) in reasons {
            match self.stops.iter().filter(|stop| stop.outcome == StopOutcome::Skipped(reason)).count() {
                0 => {}
                1 => parts.push(format!("1 token of {owner}")),
                count => parts.push(format!("{} tokens of {owners}", format_count(count as u64))),
            }
        }
        (!parts.is_empty()).then(|| format!("The walk skips {}.", format_list(&parts)))
    }
}

impl Stop {
    pub(crate) fn is_replica(&self) -> bool {
        matches!(self.outcome, StopOutcome::Replica { .. })
    }

    pub(crate) fn is_refused(&self) -> bool {
        matches!(self.outcome, StopOutcome::Replica { refusal: Some(_), .. })
    }

    /// The owner’s name, or the number of tokens in a run.
    pub fn title(&self, view: &RingView) -> String {
        match self.outcome {
            StopOutcome::SkippedRun(count) => format!("{} tokens", format_count(count as u64)),
            _ => view.ingesters[self.ingester as usize].name.to_string(),
        }
    }

    /// What happens at this stop, in several lengths, the longest first. There is at least one.
    pub fn notes(&self, view: &RingView) -> Vec<String> {
        let zone = view.ingesters[self.ingester as usize].zone;
        let zone = view.zones.get(usize::from(zone)).map_or("", |name| &**name);
        let refused = |reason: &str| vec![format!("{reason}: gets no copy"), reason.to_owned()];
        match self.outcome {
            StopOutcome::Replica { refusal: None, .. } if view.has_zones() && !zone.is_empty() => {
                vec![zone.into()]
            }
            StopOutcome::Replica { refusal: None, .. } => vec!["keeps a copy".into()],
            StopOutcome::Replica { refusal: Some(Refusal::State(state)), .. } => refused(&state.to_string()),
            StopOutcome::Replica { refusal: Some(Refusal::Unhealthy), .. } => refused("UNHEALTHY"),
            StopOutcome::Replica { refusal: Some(Refusal::NoAnswer), .. } => vec!["no answer".into()],
            StopOutcome::Replica { refusal: Some(Refusal::TooFewHealthy), .. } => {
                vec!["not asked: too few are healthy".into(), "not asked".into()]
            }
            StopOutcome::Replica { refusal: Some(Refusal::NoDistributor), .. } => {
                vec!["not asked: no distributor runs".into(), "not asked".into()]
            }
            StopOutcome::Skipped(SkipReason::SameInstance) => {
                vec!["skipped: already has a copy".into(), "skipped: has a copy".into(), "skipped".into()]
            }
            StopOutcome::Skipped(SkipReason::ZoneHasReplica) => {
                vec![format!("skipped: {zone} has a copy"), format!("{zone} has a copy"), "same zone".into()]
            }
            StopOutcome::SkippedRun(_) => vec!["skipped".into()],
        }
    }
}

/// How far the arrow has come.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::ring) struct Progress {
    /// The number of stops that it has reached.
    pub reached: usize,
    /// The fraction of the way from there to the next stop.
    pub fraction: f64,
}

impl Progress {
    /// The progress after `elapsed` on a walk with `stop_count` stops; the end if `elapsed` is `None`.
    pub(in crate::ring) fn new(elapsed: Option<Duration>, stop_count: usize) -> Self {
        /// The part of its time for each stop in which the arrow moves.
        const MOVING: f64 = 0.65;

        let stops = elapsed.map_or(f64::MAX, |elapsed| elapsed.as_secs_f64() / Walk::STOP_TIME.as_secs_f64());
        let moved = stops.fract() / MOVING;
        let reached = (stops as usize).saturating_add(usize::from(moved >= 1.0)).min(stop_count);
        let is_resting = moved >= 1.0 || reached == stop_count;
        Self { reached, fraction: if is_resting { 0.0 } else { moved * moved * (3.0 - 2.0 * moved) } }
    }

    /// The arrow’s position between `start` and the positions of the stops.
    pub(in crate::ring) fn position(self, start: f64, stops: &[f64]) -> f64 {
        let from = self.reached.checked_sub(1).map_or(start, |last| stops[last]);
        stops.get(self.reached).map_or(from, |to| from + (to - from) * self.fraction)
    }
}
