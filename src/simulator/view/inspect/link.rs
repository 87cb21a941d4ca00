use super::{Section, Tone, messages_between, name};
use crate::base::text::plain_plural;
use crate::base::time::age_text;
use crate::sim::{Simulation, Span};
use crate::simulator::setup::settings::in_percent;

/// Maximum number of messages shown.
const LISTED: usize = 6;

/// Both directions between two pods; empty if one does not exist.
pub fn link(simulation: &Simulation, from: u32, to: u32) -> Vec<Section> {
    let pods = simulation.pods.len() as u32;
    if from >= pods || to >= pods {
        return Vec::new();
    }
    vec![direction(simulation, from, to), direction(simulation, to, from)]
}

fn direction(simulation: &Simulation, from: u32, to: u32) -> Section {
    let network = &simulation.world.network;
    let (a, b) = (name(simulation, from), name(simulation, to));
    let mut section = Section::new(format!("From {a} to {b}"));
    let is_cut = network.cuts().any(|cut| cut == (from, to));
    let delay = network.clogs().find(|(one, other, _)| (*one, *other) == (from, to));
    let loss = network.losses().find(|(one, other, _)| (*one, *other) == (from, to));
    let mut words = Vec::new();
    let tone = if is_cut {
        words.push("cut: nothing gets through".to_owned());
        Tone::Bad
    } else if !network.is_same_part(from, to) {
        words.push("cut: the network is partitioned".to_owned());
        Tone::Bad
    } else if network.blocked_ports().any(|host| host == to) {
        words.push(format!("the memberlist port of {b} is blocked"));
        Tone::Bad
    } else if delay.is_none() && loss.is_none() {
        words.push("open".to_owned());
        Tone::Good
    } else {
        words.push("open".to_owned());
        Tone::Warn
    };
    if let Some((_, _, delay)) = delay {
        words.push(format!("{} slower", Span(delay)));
    }
    if let Some((_, _, loss)) = loss {
        words.push(format!("{}\u{202f}% of all packets are lost", in_percent(loss.millionths())));
    }
    section.fact("State", words.join("; ")).tone(tone);
    let found = messages_between(simulation, from, to);
    section.fact(
        "In flight",
        if found.is_empty() { "nothing".into() } else { plain_plural(found.len(), "message") },
    );
    let text = |message: &super::InFlight| {
        let left = age_text(message.arrives.since(simulation.now()));
        format!("{} {}, arrives in {left}", message.kind, message.id)
    };
    section.sentences(found.iter().map(text), Tone::Plain, LISTED);
    section
}
