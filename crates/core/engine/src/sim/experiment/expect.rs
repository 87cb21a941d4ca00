//! Checks the expectations of a scenario.

use crate::base::text::format_short_percent;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::DisplayedState;
use crate::loki::Labels;
use crate::sim::lines::account::LineAccount;
use crate::sim::{Condition, JournalEvent, Process, Simulation};

/// Checks `condition`. If it does not hold, the error describes what was found instead.
pub(super) fn check_condition(condition: &Condition, simulation: &Simulation) -> Result<(), String> {
    match condition {
        Condition::RingState { via, ring, id, state } => {
            let ring = simulation.find_ring(ring).map_err(|error| error.to_string())?;
            let process = running_process(simulation, via)?;
            check_equal(&displayed_state(process, simulation, ring, id), state)
        }
        Condition::Members { via, count } => {
            let member_count = running_process(simulation, via)?
                .swim
                .as_ref()
                .map_or(0, crate::dskit::memberlist::Memberlist::num_members);
            check_equal(&member_count.to_string(), &count.to_string())
        }
        Condition::Ready { pod, ready } => {
            let index = simulation.find_pod(pod).map_err(|error| error.to_string())?;
            let (status, body) = simulation.peek_ready(index);
            if (status == 200) == *ready {
                Ok(())
            } else {
                Err(format!("/ready says {status} {}", body.trim_end()))
            }
        }
        Condition::Logged { pod, text, times: min_count } => {
            let count = count_log_lines(simulation, pod, text)?;
            if count >= *min_count { Ok(()) } else { Err(format!("logged {count} times")) }
        }
        Condition::NeverLogged { pod, text } => match count_log_lines(simulation, pod, text)? {
            0 => Ok(()),
            count => Err(format!("logged {count} times")),
        },
        Condition::PushesFailed { min, max } => {
            check_range(simulation.world.ledger.tally.pushes_failed, *min, *max)
        }
        Condition::QueriesFailed { min, max } => {
            check_range(simulation.world.ledger.tally.queries_failed, *min, *max)
        }
        Condition::Errors { text, min, max } => {
            let errors = simulation.world.ledger.errors.iter().filter(|(error, _)| error.contains(text));
            check_range(errors.map(|(_, count)| *count).sum(), *min, *max)
        }
        Condition::LinesLost { min, max } => {
            check_range(simulation.world.ledger.tally.lines_lost, *min, *max)
        }
        Condition::Agreement {} => find_disagreement(simulation).map_or(Ok(()), Err),
        Condition::Streams { state, min_percent, max_percent } => {
            let percent = LineAccount::new(simulation).shares().of(*state) * 100.0;
            let is_in_range = (f64::from(*min_percent)..=f64::from(*max_percent)).contains(&percent);
            if is_in_range { Ok(()) } else { Err(format!("found {}", format_short_percent(percent))) }
        }
        Condition::Stream { labels, state } => {
            let labels = Labels::parse(labels).map_err(|error| format!("labels: {error}"))?;
            let account = LineAccount::new(simulation);
            match account.stream_state(account.key_of(&labels)) {
                Some(actual) if actual == *state => Ok(()),
                Some(actual) => Err(format!("found {}", actual.label())),
                None => Err("found no accepted line".into()),
            }
        }
    }
}

/// Describes the first two live processes whose copies of the ingester ring differ.
pub(super) fn find_disagreement(simulation: &Simulation) -> Option<String> {
    let live_pods = simulation.pods.iter().filter(|pod| !pod.paused && !pod.foreign);
    let mut views =
        live_pods.filter_map(|pod| Some((pod, pod.process.as_ref()?.ring_view(RingKind::Ingester))));
    let (first_pod, first_view) = views.next()?;
    let (other_pod, _) = views.find(|(_, other_view)| match (first_view, *other_view) {
        (Some(first_view), Some(other_view)) => first_view.first_difference(other_view).is_some(),
        (first_view, other_view) => first_view.is_some() != other_view.is_some(),
    })?;
    Some(format!("{} and {} see different rings", first_pod.name, other_pod.name))
}

fn running_process<'a>(simulation: &'a Simulation, name: &str) -> Result<&'a Process, String> {
    let pod = simulation.find_pod(name).map_err(|error| error.to_string())?;
    simulation.pods[pod as usize].process.as_deref().ok_or_else(|| format!("{name} is down"))
}

/// The state that a process's `/ring` currently shows for an instance.
fn displayed_state(process: &Process, simulation: &Simulation, ring: RingKind, id: &str) -> String {
    let health = process.heartbeat_health(&simulation.world);
    match process.ring_view(ring).and_then(|view| view.get(id)) {
        None => "absent".into(),
        Some(entry) => DisplayedState::from_instance(entry, health).to_string(),
    }
}

fn count_log_lines(simulation: &Simulation, name: &str, text: &str) -> Result<u64, String> {
    let pod = simulation.find_pod(name).map_err(|error| error.to_string())?;
    let lines =
        simulation.world.journal.entries().filter(|entry| entry.pod == Some(pod)).filter(
            |entry| match &entry.what {
                JournalEvent::Log { line, .. } => line.to_string().contains(text),
                _ => false,
            },
        );
    Ok(lines.count() as u64)
}

fn check_equal(actual: &str, expected: &str) -> Result<(), String> {
    if actual == expected { Ok(()) } else { Err(format!("found {actual}")) }
}

fn check_range(actual: u64, min: u64, max: u64) -> Result<(), String> {
    if (min..=max).contains(&actual) { Ok(()) } else { Err(format!("found {actual}")) }
}
