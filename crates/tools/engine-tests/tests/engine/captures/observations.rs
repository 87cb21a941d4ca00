//! Compares the observations in a capture with what the simulator shows at the same times.

use std::collections::BTreeMap;

use ringside_engine::base::time::Instant;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::ring::{DisplayedState, HeartbeatHealth, InstanceState};
use ringside_engine::sim::{GoDuration, JournalEvent, Process, Simulation};
use serde::Deserialize;

/// What one process showed at one time.
#[derive(Debug, Deserialize)]
pub(super) struct Observation {
    at: GoDuration,
    via: String,
    #[serde(flatten)]
    seen: ObservedValue,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
enum ObservedValue {
    /// `/ready`: status and text.
    Ready(u16, String),
    /// A ring's status endpoint: the state and number of tokens of each instance.
    Ring { name: String, shows: BTreeMap<String, (String, usize)> },
    /// How many members `/memberlist` lists.
    Members(usize),
    /// `/memberlist` reaches `count` members between these times.
    MembersBecome { count: usize, not_before: GoDuration, not_after: GoDuration },
    /// A push's status and response body; `None` if the client gave up.
    Push(Option<(u16, String)>),
}

/// Runs a simulation to its end, and returns a message for each observation that the simulation contradicts.
pub(super) fn find_mismatches(
    observations: &[Observation],
    simulation: &mut Simulation,
    until: GoDuration,
) -> Vec<String> {
    let mut mismatches = Vec::new();
    let mut checks: Vec<(GoDuration, &str, ObservationCheck<'_>)> = Vec::new();
    for Observation { at, via, seen: observed } in observations {
        match observed {
            ObservedValue::Ready(status, text) => {
                checks.push((*at, via, ObservationCheck::Ready(*status, text)))
            }
            ObservedValue::Ring { name, shows } => {
                checks.push((*at, via, ObservationCheck::Ring(name, shows)))
            }
            ObservedValue::Members(count) => checks.push((*at, via, ObservationCheck::Members(*count, true))),
            ObservedValue::MembersBecome { count, not_before, not_after } => {
                checks.push((*not_before, via, ObservationCheck::Members(*count, false)));
                checks.push((*not_after, via, ObservationCheck::Members(*count, true)));
            }
            ObservedValue::Push(_) => {}
        }
    }
    checks.sort_by_key(|(at, ..)| *at);
    for (at, via, check) in checks {
        simulation.run_until(Instant::START + at.0);
        if let Err(actual) = check.verify(simulation, via) {
            mismatches.push(format!("at {at} through {via}: {check:?}, but here {actual}"));
        }
    }
    simulation.run_until(Instant::START + until.0);
    mismatches.extend(push_mismatches(observations, simulation));
    mismatches
}

/// One comparison with the simulation, derived from an `Observation`.
#[derive(Debug)]
enum ObservationCheck<'a> {
    Ready(u16, &'a str),
    Ring(&'a str, &'a BTreeMap<String, (String, usize)>),
    /// A member count, and whether the actual count must equal it or differ from it.
    Members(usize, bool),
}

impl ObservationCheck<'_> {
    fn verify(&self, simulation: &Simulation, via: &str) -> Result<(), String> {
        let pod = simulation.pod(via).ok_or("there is no such pod")?;
        let process = pod.process.as_deref().ok_or("it is down")?;
        let require = |holds: bool, actual: String| if holds { Ok(()) } else { Err(actual) };
        match self {
            Self::Ready(status, text) => {
                let response = simulation.world.journal.entries().rev().find_map(|entry| match &entry.what {
                    JournalEvent::Readiness { ready, body } if entry.pod == Some(pod.index) => {
                        (entry.at == simulation.now()).then(|| (*ready, body.clone()))
                    }
                    _ => None,
                });
                let (ready, body) = response.ok_or("nobody asked")?;
                require(
                    ready == (*status == 200) && sorted_lines(&body) == sorted_lines(text),
                    format!("it says {body:?}"),
                )
            }
            Self::Ring(name, expected) => {
                let kind = simulation.find_ring(name).map_err(|error| error.to_string())?;
                let actual = ring_rows(process, simulation, kind);
                require(actual == **expected, format!("it shows {actual:?}"))
            }
            Self::Members(count, must_equal) => {
                let actual = process.swim.as_ref().map_or(0, |swim| swim.num_members());
                require((actual == *count) == *must_equal, format!("it lists {actual}"))
            }
        }
    }
}

/// Sorts the lines of a `/ready` response, which lists service states in the random order of a Go map.
fn sorted_lines(text: &str) -> Vec<&str> {
    let mut lines: Vec<_> = text.trim_end().lines().collect();
    lines.sort_unstable();
    lines
}

/// Returns the state and number of tokens of each instance, as the ring's status endpoint shows them.
fn ring_rows(
    process: &Process,
    simulation: &Simulation,
    kind: RingKind,
) -> BTreeMap<String, (String, usize)> {
    let timeout = simulation.world.options.lifecycler.heartbeat_timeout.0;
    let health = HeartbeatHealth::at(process.wall_time(&simulation.world), timeout);
    let Some(desc) = process.ring_desc(kind) else { return BTreeMap::new() };
    let live_entries = desc.ingesters.iter().filter(|(_, entry)| entry.state != InstanceState::Left);
    let row = |entry: &ringside_engine::dskit::ring::InstanceDesc| {
        (DisplayedState::from_instance(entry, health).to_string(), entry.tokens.len())
    };
    live_entries.map(|(id, entry)| (id.to_string(), row(entry))).collect()
}

/// Compares the results of the pushes through each process, in order.
fn push_mismatches(observations: &[Observation], simulation: &Simulation) -> Vec<String> {
    let mut expected: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for Observation { via, seen: observed, .. } in observations {
        if let ObservedValue::Push(result) = observed {
            let response = result.as_ref().map(|(status, text)| format!("{status} {text}"));
            expected.entry(via).or_default().extend(response);
        }
    }
    let simulated_pushes = |via: &str| {
        let pod = simulation.pod(via).map(|pod| pod.index);
        let entries = simulation.world.journal.entries().filter(move |entry| entry.pod == pod);
        entries
            .filter_map(|entry| match &entry.what {
                JournalEvent::Push { error: None, .. } => Some("204 ".to_owned()),
                JournalEvent::Push { error: Some(error), .. } => Some(format!("500 {error}")),
                _ => None,
            })
            .collect::<Vec<_>>()
    };
    let messages = expected.into_iter().filter_map(|(via, expected)| {
        let actual = simulated_pushes(via);
        (actual != expected).then(|| format!("pushes through {via}: Loki {expected:?}, here {actual:?}"))
    });
    messages.collect()
}
