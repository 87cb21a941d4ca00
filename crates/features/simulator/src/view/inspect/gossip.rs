//! The inspector's section on a process's memberlist state.

use std::borrow::Cow;

use ringside_engine::base::go::duration;
use ringside_engine::base::text::{format_bytes, plural_without_separators};
use ringside_engine::base::time::format_age;
use ringside_engine::dskit::kv::KvMessage;
use ringside_engine::dskit::memberlist::formula::retransmit_limit;
use ringside_engine::dskit::memberlist::{MemberState, MemberUpdate, Memberlist, NodeName, NodeState};
use ringside_engine::sim::{Process, Simulation};

use super::{InspectorSection, RowTone, count_members};

/// The maximum number of rows in each list.
const MAX_ROWS: usize = 8;

/// The section on a process's memberlist: its members, its health score and its queued updates.
pub(super) fn memberlist_section(process: &Process, simulation: &Simulation) -> Option<InspectorSection> {
    let swim = process.swim.as_ref()?;
    let name_text = |name: NodeName| node_name(name, simulation);
    let mut section = InspectorSection::new("Memberlist");
    section.add_row("Member name", name_text(swim.name()).to_owned());
    section
        .add_row("Incarnation", swim.incarnation().to_string())
        .set_help("Goes up each time the member refutes a claim that it is suspect or dead.");
    add_members(&mut section, swim);
    add_health_score(&mut section, swim);
    let now = simulation.now();
    if let Some((target, deadline)) = swim.current_probe() {
        let remaining = format_age(deadline.since(now));
        section
            .add_row("Probing", format!("{}, suspect in {remaining} unless it answers", name_text(target)));
    }
    let suspects = swim.members().iter().filter(|member| member.state == MemberState::Suspect);
    let suspect_row = |member: &NodeState| {
        let deadline_note = swim.suspicion_deadline(member.name).map_or_else(String::new, |deadline| {
            format!(", dead in {} unless it refutes", format_age(deadline.since(now)))
        });
        let suspect_for = format_age(now.since(member.state_change));
        (
            Cow::from("Suspect"),
            format!("{} for {suspect_for}{deadline_note}", name_text(member.name)),
            RowTone::Warn,
        )
    };
    section.add_rows(suspects.map(suspect_row), MAX_ROWS);
    add_queues(&mut section, process, swim, simulation);
    Some(section)
}

fn add_members(section: &mut InspectorSection, swim: &Memberlist) {
    let states: Vec<_> = swim.members().iter().map(|member| member.state).collect();
    let has_failures = states.iter().any(|state| matches!(state, MemberState::Suspect | MemberState::Dead));
    section
        .add_row("Members", count_members(&states))
        .set_tone(if has_failures { RowTone::Warn } else { RowTone::Good })
        .set_help("Including itself. Dead members and those that left stay in the table for a while.");
}

fn add_health_score(section: &mut InspectorSection, swim: &Memberlist) {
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
    section
        .add_row("Health score", text)
        .set_tone(if score == 0 { RowTone::Good } else { RowTone::Warn })
        .set_help(
            "Goes up when the member's own probes fail, as it may be the problem. Each point gives probed \
         members more time to answer.",
        );
}

fn add_queues(section: &mut InspectorSection, process: &Process, swim: &Memberlist, simulation: &Simulation) {
    let with_transmits_left = |text: String, sent_count: u32, node_count| {
        let count = retransmit_limit(swim.config().retransmit_mult, node_count).saturating_sub(sent_count);
        format!("{text}; {} left", plural_without_separators(count as usize, "transmit"))
    };
    let update_count = swim.queued_updates().count();
    section.add_row("Member updates to send", update_count.to_string()).set_help(
        "Each update is sent a limited number of times: retransmit_factor times the number of digits in the \
               cluster's size.",
    );
    let texts = swim.queued_updates().map(|(update, sent_count)| {
        with_transmits_left(describe_update(update, simulation), sent_count, swim.estimated_node_count())
    });
    section.add_text_rows(texts, RowTone::Plain, MAX_ROWS);
    let kv = &process.kv;
    let queue_summary = format!(
        "{} of its own, {} forwarded, {} in total",
        kv.queued_local_count(),
        kv.queued_gossip_count(),
        format_bytes(kv.queued_bytes())
    );
    section.add_row("Ring updates to send", queue_summary);
    let texts = kv.queued_messages().map(|(message, sent_count)| {
        let ring = ring_name(message, simulation);
        let text = match message.change.ingesters.as_slice() {
            [(id, entry)] => format!("{ring}: {id} {}", entry.state),
            entries => format!("{ring}: {}", plural_without_separators(entries.len(), "instance")),
        };
        with_transmits_left(text, sent_count, swim.num_members())
    });
    section.add_text_rows(texts, RowTone::Plain, MAX_ROWS);
}

/// Describes a member update (alive, suspect, dead or left).
pub(super) fn describe_update(update: &MemberUpdate, simulation: &Simulation) -> String {
    let name_text = |name: NodeName| node_name(name, simulation);
    match *update {
        MemberUpdate::Alive { name: member, address, incarnation, .. } => {
            format!("alive: {} at {address}, incarnation {incarnation}", name_text(member))
        }
        MemberUpdate::Suspect { name: member, incarnation, from } => {
            format!("suspect: {}, incarnation {incarnation}, says {}", name_text(member), name_text(from))
        }
        MemberUpdate::Dead { name: member, incarnation, from } if member == from => {
            format!("left: {}, incarnation {incarnation}", name_text(member))
        }
        MemberUpdate::Dead { name: member, incarnation, from } => {
            format!("dead: {}, incarnation {incarnation}, says {}", name_text(member), name_text(from))
        }
    }
}

/// The text of an interned memberlist node name.
pub(super) fn node_name(name: NodeName, simulation: &Simulation) -> &str {
    simulation.world.names.get(name.0 as usize).map_or("?", |name| name)
}

pub(super) fn ring_name(message: &KvMessage, simulation: &Simulation) -> &'static str {
    simulation.world.rings.get(usize::from(message.key.0)).map_or("?", |kind| kind.name())
}
