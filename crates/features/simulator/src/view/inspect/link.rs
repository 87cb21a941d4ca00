//! The inspector's sections for the link between two pods.

use ringside_engine::base::text::plural_without_separators;
use ringside_engine::base::time::format_age;
use ringside_engine::sim::{GoDuration, Simulation};

use super::{InspectorSection, RowTone, messages_between, pod_name};
use crate::setup::settings::millionths_as_percent;

const MAX_MESSAGE_ROWS: usize = 6;

/// One section for each direction between two pods; empty if either pod doesn't exist.
pub fn inspect_link(simulation: &Simulation, from: u32, to: u32) -> Vec<InspectorSection> {
    let pod_count = simulation.pods.len() as u32;
    if from >= pod_count || to >= pod_count {
        return Vec::new();
    }
    vec![direction_section(simulation, from, to), direction_section(simulation, to, from)]
}

fn direction_section(simulation: &Simulation, from: u32, to: u32) -> InspectorSection {
    let network = &simulation.world.network;
    let (from_name, to_name) = (pod_name(simulation, from), pod_name(simulation, to));
    let mut section = InspectorSection::new(format!("From {from_name} to {to_name}"));
    let is_cut = network.cuts().any(|cut| cut == (from, to));
    let delay = network.link_delays().find(|(source, target, _)| (*source, *target) == (from, to));
    let loss = network.link_losses().find(|(source, target, _)| (*source, *target) == (from, to));
    let (mut state, tone) = if is_cut {
        ("cut: nothing gets through".to_owned(), RowTone::Bad)
    } else if !network.in_same_partition(from, to) {
        ("cut: the network is partitioned".to_owned(), RowTone::Bad)
    } else if network.hosts_with_blocked_port().any(|host| host == to) {
        (format!("the memberlist port of {to_name} is blocked"), RowTone::Bad)
    } else {
        ("open".to_owned(), if delay.is_none() && loss.is_none() { RowTone::Good } else { RowTone::Warn })
    };
    if let Some((_, _, delay)) = delay {
        state += &format!("; {} slower", GoDuration(delay));
    }
    if let Some((_, _, loss)) = loss {
        state += &format!("; {}\u{202f}% of all packets are lost", millionths_as_percent(loss.millionths()));
    }
    section.add_row("State", state).set_tone(tone);
    let in_flight = messages_between(simulation, from, to);
    let count = plural_without_separators(in_flight.len(), "message");
    section.add_row("In flight", if in_flight.is_empty() { "nothing" } else { &count });
    let describe_message = |message: &super::InFlightMessage| {
        let remaining = format_age(message.arrives.since(simulation.now()));
        format!("{} {}, arrives in {remaining}", message.kind, message.id)
    };
    section.add_text_rows(in_flight.iter().map(describe_message), RowTone::Plain, MAX_MESSAGE_ROWS);
    section
}
