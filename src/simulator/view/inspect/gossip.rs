use std::borrow::Cow;

use super::{Section, Tone};
use crate::base::go::duration;
use crate::base::text::plain_plural;
use crate::base::time::age_text;
use crate::dskit::memberlist::formula::retransmit_limit;
use crate::dskit::memberlist::{Memberlist, Name, Rumour, State};
use crate::sim::{Process, Simulation};

/// Maximum number of updates shown.
const LISTED: usize = 8;

/// A process's memberlist: members, health, and updates to send.
pub(super) fn memberlist(process: &Process, simulation: &Simulation) -> Option<Section> {
    let swim = process.swim.as_ref()?;
    let name = |name: Name| name_of(name, simulation);
    let mut section = Section::new("Memberlist");
    section.fact("Node name", name(swim.name()).to_owned());
    section
        .fact("Incarnation", swim.incarnation().to_string())
        .help("Goes up each time the node refutes a claim that it is suspect or dead.");
    members(&mut section, swim);
    health(&mut section, swim);
    let now = simulation.now();
    if let Some((target, until)) = swim.probing() {
        let left = age_text(until.since(now));
        section.fact("Probing", format!("{}, suspect in {left} unless it answers", name(target)));
    }
    let suspects = swim.members().iter().filter(|member| member.state == State::Suspect);
    let suspect = |member: &crate::dskit::memberlist::NodeState| {
        let left = swim.suspicion_ends(member.name).map_or_else(String::new, |ends| {
            format!(", dead in {} unless it refutes", age_text(ends.since(now)))
        });
        let since = age_text(now.since(member.state_change));
        (Cow::from("Suspect"), format!("{} for {since}{left}", name(member.name)), Tone::Warn)
    };
    section.some(suspects.map(suspect), LISTED);
    queues(&mut section, process, swim, simulation);
    Some(section)
}

fn members(section: &mut Section, swim: &Memberlist) {
    let number = |state: State| swim.members().iter().filter(|member| member.state == state).count();
    let mut text = format!("{} alive", number(State::Alive));
    for (state, word) in [(State::Suspect, "suspect"), (State::Dead, "dead"), (State::Left, "left")] {
        if number(state) > 0 {
            text.push_str(&format!(", {} {word}", number(state)));
        }
    }
    let troubled = number(State::Suspect) + number(State::Dead) > 0;
    section
        .fact("Members", text)
        .tone(if troubled { Tone::Warn } else { Tone::Good })
        .help("Including itself. Dead members and those that left stay in the table for a while.");
}

fn health(section: &mut Section, swim: &Memberlist) {
    let score = swim.health_score();
    let config = swim.config();
    let text = match score {
        0 => "0: healthy".to_owned(),
        _ => {
            let interval = config.probe_interval.saturating_mul(score + 1);
            format!(
                "{score}: probes time out after {} instead of {}",
                duration::format(interval),
                duration::format(config.probe_interval)
            )
        }
    };
    section.fact("Health score", text).tone(if score == 0 { Tone::Good } else { Tone::Warn }).help(
        "Goes up when the node's own probes fail, as the node itself may be the problem. Each point gives probed \
         nodes more time to answer.",
    );
}

fn queues(section: &mut Section, process: &Process, swim: &Memberlist, simulation: &Simulation) {
    let mult = swim.config().retransmit_mult;
    let rumours = swim.queued_rumours().count();
    let limit = retransmit_limit(mult, swim.estimated_nodes());
    section.fact("Member updates to send", rumours.to_string()).help(
        "Each update is sent a limited number of times: retransmit_factor times the number of digits in the \
               cluster's size.",
    );
    let left = |sent: u32| plain_plural(limit.saturating_sub(sent) as usize, "transmit");
    let texts = swim
        .queued_rumours()
        .map(|(news, sent)| format!("{}; {} left", rumour(news, simulation), left(sent)));
    section.sentences(texts, Tone::Plain, LISTED);
    let kv = &process.kv;
    let queued = format!(
        "{} of its own, {} forwarded, {} in total",
        kv.queued_local(),
        kv.queued_gossip(),
        bytes(kv.queued_bytes() as u64)
    );
    section.fact("Ring updates to send", queued);
    let limit = retransmit_limit(mult, swim.num_members());
    let left = |sent: u32| plain_plural(limit.saturating_sub(sent) as usize, "transmit");
    let texts = kv.queued().map(|(message, sent)| {
        let ring = simulation.world.rings.get(usize::from(message.key.0)).map_or("?", |kind| kind.name());
        let text = match message.change.ingesters.as_slice() {
            [(id, entry)] => format!("{ring}: {id} {}", entry.state),
            entries => format!("{ring}: {}", plain_plural(entries.len(), "instance")),
        };
        format!("{text}; {} left", left(sent))
    });
    section.sentences(texts, Tone::Plain, LISTED);
}

/// A member update in words.
pub(super) fn rumour(rumour: &Rumour, simulation: &Simulation) -> String {
    let name = |name: Name| name_of(name, simulation);
    match *rumour {
        Rumour::Alive { name: who, address, incarnation, .. } => {
            format!("alive: {} at {address}, incarnation {incarnation}", name(who))
        }
        Rumour::Suspect { name: who, incarnation, from } => {
            format!("suspect: {}, incarnation {incarnation}, says {}", name(who), name(from))
        }
        Rumour::Dead { name: who, incarnation, from } if who == from => {
            format!("left: {}, incarnation {incarnation}", name(who))
        }
        Rumour::Dead { name: who, incarnation, from } => {
            format!("dead: {}, incarnation {incarnation}, says {}", name(who), name(from))
        }
    }
}

/// A memberlist name's text.
pub(super) fn name_of(name: Name, simulation: &Simulation) -> &str {
    simulation.world.names.get(name.0 as usize).map_or("?", |name| name)
}

/// A size in bytes.
pub(super) fn bytes(bytes: u64) -> String {
    match bytes {
        0..10_000 => format!("{bytes} B"),
        10_000..10_000_000 => format!("{} kB", bytes / 1000),
        _ => format!("{} MB", bytes / 1_000_000),
    }
}
