//! The actions for a link and for the whole network.

use Risk::{Danger, Harmless};

use super::item::{MenuAction, MenuGroup, MenuItem, Risk};
use super::prompt::MenuPrompt;
use crate::sim::{Command, GoDuration, Simulation};

/// The maximum number of pods that the partition prompt suggests.
const MAX_SUGGESTED_PODS: usize = 6;

fn network_item(
    key_and_label: (char, &str),
    description: impl Into<String>,
    risk: Risk,
    action: MenuAction,
) -> MenuItem {
    MenuItem::new(MenuGroup::Network, key_and_label, description, risk, action)
}

pub(super) fn link_items(from: u32, to: u32, simulation: &Simulation) -> Vec<MenuItem> {
    let (Some(from_pod), Some(to_pod)) =
        (simulation.pods.get(from as usize), simulation.pods.get(to as usize))
    else {
        return Vec::new();
    };
    let (from_name, to_name) = (from_pod.name.to_string(), to_pod.name.to_string());
    let network = &simulation.world.network;
    let is_cut = |from: u32, to: u32| network.cuts().any(|cut| cut == (from, to));
    let is_slow =
        |from: u32, to: u32| network.link_delays().any(|(source, target, _)| (source, target) == (from, to));
    let is_lossy =
        |from: u32, to: u32| network.link_losses().any(|(source, target, _)| (source, target) == (from, to));
    let is_faulty = |from: u32, to: u32| is_cut(from, to) || is_slow(from, to) || is_lossy(from, to);
    let cut = |from: &str, to: &str| Command::Cut { from: from.into(), to: to.into() };
    let slow_down =
        |from: &str, to: &str| Command::Clog { from: from.into(), to: to.into(), delay: GoDuration::secs(1) };
    let add_loss =
        |from: &str, to: &str| Command::LinkLoss { from: from.into(), to: to.into(), millionths: 300_000 };
    let heal = |from: &str, to: &str| Command::Mend { from: from.into(), to: to.into() };
    let reason_if = |condition: bool, text: String| condition.then_some(text);
    let delay_prompt = MenuPrompt::Delay { from: from_name.clone(), to: to_name.clone() };
    let loss_prompt = MenuPrompt::Loss { from: from_name.clone(), to: to_name.clone() };
    vec![
        network_item(
            ('x', "Cut it"),
            format!("No traffic gets from {from_name} to {to_name} or back."),
            Danger,
            MenuAction::Do(vec![cut(&from_name, &to_name), cut(&to_name, &from_name)]),
        )
        .disabled_if(reason_if(
            is_cut(from, to) && is_cut(to, from),
            format!("{from_name} and {to_name} are already cut off from each other"),
        )),
        network_item(
            ('o', "Cut one way"),
            format!("No traffic gets from {from_name} to {to_name}. Traffic from {to_name} to {from_name} still gets through."),
            Danger,
            MenuAction::Do(vec![cut(&from_name, &to_name)]),
        )
        .disabled_if(reason_if(is_cut(from, to), format!("traffic from {from_name} to {to_name} is already cut"))),
        network_item(
            ('d', "Slow by 1s"),
            format!("Traffic from {from_name} to {to_name} takes 1s longer."),
            Danger,
            MenuAction::Do(vec![slow_down(&from_name, &to_name)]),
        ),
        network_item(
            ('e', "Slow by…"),
            format!("Traffic from {from_name} to {to_name} takes longer. You choose how much."),
            Danger,
            MenuAction::Ask(delay_prompt),
        ),
        network_item(
            ('l', "Lose 30\u{202f}%"),
            format!("30\u{202f}% of the traffic between {from_name} and {to_name} gets lost."),
            Danger,
            MenuAction::Do(vec![add_loss(&from_name, &to_name), add_loss(&to_name, &from_name)]),
        ),
        network_item(
            ('i', "Lose some…"),
            format!("Some traffic from {from_name} to {to_name} gets lost. You choose how much."),
            Danger,
            MenuAction::Ask(loss_prompt),
        ),
        network_item(
            ('m', "Heal it"),
            "Removes every cut, delay and loss between the two.",
            Harmless,
            MenuAction::Do(vec![heal(&from_name, &to_name), heal(&to_name, &from_name)]),
        )
        .disabled_if(
            (!is_faulty(from, to) && !is_faulty(to, from)).then(|| "nothing is wrong with this link".into()),
        ),
    ]
}

pub(super) fn network_items(simulation: &Simulation) -> Vec<MenuItem> {
    let loss_item = |key, percent: u32| {
        let description = format!("{percent}\u{202f}% of all packets get lost. TCP sends them again later.");
        let action = MenuAction::Do(vec![Command::Loss { millionths: percent * 10_000 }]);
        network_item((key, &format!("Lose {percent}\u{202f}%")), description, Danger, action)
    };
    let first_group = simulation.pods.iter().filter(|pod| pod.group == 0);
    let suggested_count = (first_group.clone().count() / 2).clamp(1, MAX_SUGGESTED_PODS);
    let suggested_names =
        first_group.take(suggested_count).map(|pod| pod.name.to_string()).collect::<Vec<_>>().join(" ");
    vec![
        network_item(
            ('x', "Cut in two…"),
            "Some pods can only reach each other. You can also draw a line through the picture.",
            Danger,
            MenuAction::Ask(MenuPrompt::Part { names: suggested_names }),
        )
        .disabled_if((simulation.pods.len() < 2).then(|| "there is only one pod".into())),
        loss_item('1', 1),
        loss_item('2', 10),
        loss_item('3', 30),
        network_item(
            ('l', "Lose some…"),
            "Some packets get lost everywhere. You choose how many.",
            Danger,
            MenuAction::Ask(MenuPrompt::NetworkLoss),
        ),
        heal_network_item('m', simulation),
    ]
}

/// The item that removes all network faults.
pub(super) fn heal_network_item(key: char, simulation: &Simulation) -> MenuItem {
    let disabled_reason =
        simulation.world.network.is_healthy().then(|| "nothing is wrong with the network".into());
    let description = "Removes every cut, delay, loss and blocked port, everywhere.";
    network_item((key, "Heal the network"), description, Harmless, MenuAction::Do(vec![Command::Heal {}]))
        .disabled_if(disabled_reason)
}
