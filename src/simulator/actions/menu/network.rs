//! The actions for a link and for the whole network.

use Risk::{Danger, Harmless};

use super::item::{MenuAction, MenuGroup, MenuItem, Risk};
use super::prompt::MenuPrompt;
use crate::sim::{Command, GoDuration, Simulation};

/// The maximum number of pods that the partition prompt suggests.
const MAX_SUGGESTED_PODS: usize = 6;

fn item(
    key_and_label: (char, &str),
    description: impl Into<String>,
    risk: Risk,
    action: MenuAction,
) -> MenuItem {
    MenuItem::new(MenuGroup::Network, key_and_label, description, risk, action)
}

pub(super) fn link_items(from: u32, to: u32, simulation: &Simulation) -> Vec<MenuItem> {
    let (Some(a), Some(b)) = (simulation.pods.get(from as usize), simulation.pods.get(to as usize)) else {
        return Vec::new();
    };
    let (a, b) = (a.name.to_string(), b.name.to_string());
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
    let delay_prompt = MenuPrompt::Delay { from: a.clone(), to: b.clone() };
    let loss_prompt = MenuPrompt::Loss { from: a.clone(), to: b.clone() };
    vec![
        item(
            ('x', "Cut it"),
            format!("No traffic gets from {a} to {b} or back."),
            Danger,
            MenuAction::Do(vec![cut(&a, &b), cut(&b, &a)]),
        )
        .disabled_if(reason_if(
            is_cut(from, to) && is_cut(to, from),
            format!("{a} and {b} are already cut off from each other"),
        )),
        item(
            ('o', "Cut one way"),
            format!("No traffic gets from {a} to {b}. Traffic from {b} to {a} still gets through."),
            Danger,
            MenuAction::Do(vec![cut(&a, &b)]),
        )
        .disabled_if(reason_if(is_cut(from, to), format!("traffic from {a} to {b} is already cut"))),
        item(
            ('d', "Slow by 1s"),
            format!("Traffic from {a} to {b} takes 1s longer."),
            Danger,
            MenuAction::Do(vec![slow_down(&a, &b)]),
        ),
        item(
            ('e', "Slow by…"),
            format!("Traffic from {a} to {b} takes longer. You choose how much."),
            Danger,
            MenuAction::Ask(delay_prompt),
        ),
        item(
            ('l', "Lose 30\u{202f}%"),
            format!("30\u{202f}% of the traffic between {a} and {b} gets lost."),
            Danger,
            MenuAction::Do(vec![add_loss(&a, &b), add_loss(&b, &a)]),
        ),
        item(
            ('i', "Lose some…"),
            format!("Some traffic from {a} to {b} gets lost. You choose how much."),
            Danger,
            MenuAction::Ask(loss_prompt),
        ),
        item(
            ('m', "Heal it"),
            "Removes every cut, delay and loss between the two.",
            Harmless,
            MenuAction::Do(vec![heal(&a, &b), heal(&b, &a)]),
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
        item((key, &format!("Lose {percent}\u{202f}%")), description, Danger, action)
    };
    let first_group = simulation.pods.iter().filter(|pod| pod.group == 0);
    let suggested_count = (first_group.clone().count() / 2).clamp(1, MAX_SUGGESTED_PODS);
    let names =
        first_group.take(suggested_count).map(|pod| pod.name.to_string()).collect::<Vec<_>>().join(" ");
    vec![
        item(
            ('x', "Cut in two…"),
            "Some pods can only reach each other. You can also draw a line through the picture.",
            Danger,
            MenuAction::Ask(MenuPrompt::Part { names }),
        )
        .disabled_if((simulation.pods.len() < 2).then(|| "there is only one pod".into())),
        loss_item('1', 1),
        loss_item('2', 10),
        loss_item('3', 30),
        item(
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
    item((key, "Heal the network"), description, Harmless, MenuAction::Do(vec![Command::Heal {}]))
        .disabled_if(disabled_reason)
}
