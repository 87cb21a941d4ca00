//! Probes that read one value from a running simulation. The lessons use probes so that the numbers in their
//! texts, and the correct answers to their quizzes, come from the simulation.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use ringside_draw::ring::RingEntry;
use ringside_engine::base::text::format_list;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::loki::service::Availability;
use ringside_engine::sim::JournalEvent;
use ringside_simulator::health::status::{Cause, ClientRequest};

use super::Figure;

/// A value that can be read from a simulation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FigureProbe {
    /// `pushes`: the worst availability of the traced stream's pushes on any side of a partitioned network:
    /// `works`, `works, no spare` or `fails`.
    Pushes,
    /// `queries`: the worst availability of queries for recent logs, with the same values as `pushes`.
    Queries,
    /// `rings`: the number of separate rings.
    Rings,
    /// `copies`: the ingesters that replicate the traced stream.
    Copies,
    /// `key`: the traced stream's position in the hash space.
    Key,
    /// `state NAME`: an ingester's state in the ring, `UNHEALTHY` or `no entry`.
    State(String),
    /// `owns NAME`: an ingester's share of the hash space, in percent.
    Owns(String),
    /// `ready NAME`: whether a pod's `/ready` endpoint reports it as ready: `yes` or `no`.
    Ready(String),
    /// `log NAME`: a pod's log lines, each prefixed with the seconds since the start.
    Log(String),
}

/// The text isn't a valid probe.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "\"{0}\" isn't a question for a run: ask for pushes, queries, rings, copies, key, or for state, owns, ready or log and a name"
)]
pub struct FigureProbeError(String);

impl FromStr for FigureProbe {
    type Err = FigureProbeError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text.split_once(' ') {
            None if text == "pushes" => Ok(Self::Pushes),
            None if text == "queries" => Ok(Self::Queries),
            None if text == "rings" => Ok(Self::Rings),
            None if text == "copies" => Ok(Self::Copies),
            None if text == "key" => Ok(Self::Key),
            Some(("state", name)) => Ok(Self::State(name.into())),
            Some(("owns", name)) => Ok(Self::Owns(name.into())),
            Some(("ready", name)) => Ok(Self::Ready(name.into())),
            Some(("log", name)) => Ok(Self::Log(name.into())),
            _ => Err(FigureProbeError(text.to_owned())),
        }
    }
}

/// What a probe reads, or what a goal waits for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum ProbeValue {
    Availability(Availability),
    /// `None` if the ring has no entry.
    State(Option<DisplayedState>),
    Ready(bool),
    Names(Vec<String>),
    Text(String),
}

impl FigureProbe {
    /// Parses a value of this probe as the author of a goal writes it.
    pub(super) fn parse_value(&self, text: &str) -> ProbeValue {
        let state = DisplayedState::ALL.into_iter().find(|state| state.name() == text);
        match (self, text) {
            (Self::Pushes | Self::Queries, "work" | "works") => ProbeValue::Availability(Availability::Works),
            (Self::Pushes | Self::Queries, "works, no spare") => {
                ProbeValue::Availability(Availability::NoSpare)
            }
            (Self::Pushes | Self::Queries, "fail" | "fails") => ProbeValue::Availability(Availability::Fails),
            (Self::State(_), _) if state.is_some() || text == "no entry" => ProbeValue::State(state),
            (Self::Ready(_), "yes" | "no") => ProbeValue::Ready(text == "yes"),
            _ => ProbeValue::Text(text.to_owned()),
        }
    }
}

impl fmt::Display for ProbeValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Availability(availability) => fmt::Display::fmt(availability, f),
            Self::State(state) => f.write_str(state.map_or("no entry", DisplayedState::name)),
            Self::Ready(is_ready) => f.write_str(if *is_ready { "yes" } else { "no" }),
            Self::Names(names) => f.write_str(&format_list(names)),
            Self::Text(text) => f.write_str(text),
        }
    }
}

impl Figure {
    /// The probe's current value; `None` if the named pod doesn't exist.
    pub fn evaluate(&self, probe: &FigureProbe) -> Option<String> {
        self.probe_value(probe).map(|value| value.to_string())
    }

    pub(super) fn probe_value(&self, probe: &FigureProbe) -> Option<ProbeValue> {
        let view = self.ring_view();
        let index_of = |name: &str| view.ingesters.iter().position(|ingester| *ingester.name == *name);
        Some(match probe {
            FigureProbe::Pushes => ProbeValue::Availability(self.probed_availability(ClientRequest::Push)),
            FigureProbe::Queries => ProbeValue::Availability(self.probed_availability(ClientRequest::Query)),
            FigureProbe::Rings => ProbeValue::Text(self.ring_count().to_string()),
            FigureProbe::Copies => {
                let replicas = view.stream.iter().flat_map(|stream| &stream.copies);
                ProbeValue::Names(
                    replicas.map(|(index, _)| view.ingesters[*index as usize].name.to_string()).collect(),
                )
            }
            FigureProbe::Key => ProbeValue::Text(view.stream.as_ref()?.key.to_string()),
            FigureProbe::State(name) => {
                ProbeValue::State(view.ingesters[index_of(name)?].entry.map(RingEntry::displayed_state))
            }
            FigureProbe::Owns(name) => {
                ProbeValue::Text(format!("{:.1}", view.ownership_fractions()[index_of(name)?] * 100.0))
            }
            FigureProbe::Ready(name) => {
                let pod = self.simulation().pod(name)?;
                ProbeValue::Ready(self.simulation().peek_ready(pod.index).0 == 200)
            }
            FigureProbe::Log(name) => {
                let lines =
                    self.log_lines(name)?.map(|(at, line)| format!("{:.1} {line}\n", at.as_secs_f64()));
                ProbeValue::Text(lines.collect())
            }
        })
    }

    /// The worst availability on any side. After a heal, a side's first pod may have caught up before the
    /// others, and a goal must not count as reached then.
    fn probed_availability(&self, request: ClientRequest) -> Availability {
        let by_side = <[Availability; 2]>::from(self.worst_push_and_query())[request as usize];
        let health = self.diagram.service_status().of(request);
        if matches!(health.cause, Some(Cause::Unheard | Cause::HungPod(_))) {
            by_side.min(health.level.availability())
        } else {
            by_side
        }
    }

    /// A pod's log lines, each with the time since the start; `None` if the pod doesn't exist.
    pub fn log_lines(&self, pod: &str) -> Option<impl Iterator<Item = (Duration, String)>> {
        let simulation = self.simulation();
        let index = simulation.pod(pod)?.index;
        let entries = simulation.world.journal.entries().filter(move |entry| entry.pod == Some(index));
        Some(entries.filter_map(|entry| match &entry.what {
            JournalEvent::Log { line, clock } => {
                Some((entry.at.since(Instant::START), line.to_logfmt(*clock)))
            }
            _ => None,
        }))
    }
}
