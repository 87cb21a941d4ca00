//! The actions for a link and for the whole network.

use Weight::{Danger, Harmless};

use super::item::{Act, Group, MenuItem, Weight};
use super::prompt::Question;
use crate::sim::{Command, Simulation, Span};

/// The most pods proposed for a part of the network.
const MOST_NAMES: usize = 6;

fn item(key: (char, &str), about: impl Into<String>, weight: Weight, act: Act) -> MenuItem {
    MenuItem::new(Group::Network, key, about, weight, act)
}

pub(super) fn link_items(from: u32, to: u32, simulation: &Simulation) -> Vec<MenuItem> {
    let (Some(a), Some(b)) = (simulation.pods.get(from as usize), simulation.pods.get(to as usize)) else {
        return Vec::new();
    };
    let (a, b) = (a.name.to_string(), b.name.to_string());
    let network = &simulation.world.network;
    let is_cut = |from: u32, to: u32| network.cuts().any(|cut| cut == (from, to));
    let is_slow = |from: u32, to: u32| network.clogs().any(|(one, other, _)| (one, other) == (from, to));
    let is_lossy = |from: u32, to: u32| network.losses().any(|(one, other, _)| (one, other) == (from, to));
    let is_ill = |from: u32, to: u32| is_cut(from, to) || is_slow(from, to) || is_lossy(from, to);
    let cut = |from: &str, to: &str| Command::Cut { from: from.into(), to: to.into() };
    let clog =
        |from: &str, to: &str| Command::Clog { from: from.into(), to: to.into(), delay: Span::secs(1) };
    let lose =
        |from: &str, to: &str| Command::LinkLoss { from: from.into(), to: to.into(), millionths: 300_000 };
    let heal = |from: &str, to: &str| Command::Mend { from: from.into(), to: to.into() };
    let already = |cut: bool, text: String| cut.then_some(text);
    let delay = Question::Delay { from: a.clone(), to: b.clone() };
    let loss = Question::Loss { from: a.clone(), to: b.clone() };
    vec![
        item(
            ('x', "Cut it"),
            format!("No traffic gets from {a} to {b} or back."),
            Danger,
            Act::Do(vec![cut(&a, &b), cut(&b, &a)]),
        )
        .unless(already(
            is_cut(from, to) && is_cut(to, from),
            format!("{a} and {b} are already cut off from each other"),
        )),
        item(
            ('o', "Cut one way"),
            format!("No traffic gets from {a} to {b}. Traffic from {b} to {a} still gets through."),
            Danger,
            Act::Do(vec![cut(&a, &b)]),
        )
        .unless(already(is_cut(from, to), format!("traffic from {a} to {b} is already cut"))),
        item(
            ('d', "Slow by 1s"),
            format!("Traffic from {a} to {b} takes 1s longer."),
            Danger,
            Act::Do(vec![clog(&a, &b)]),
        ),
        item(
            ('e', "Slow by\u{2026}"),
            format!("Traffic from {a} to {b} takes longer. You choose how much."),
            Danger,
            Act::Ask(delay),
        ),
        item(
            ('l', "Lose 30\u{202f}%"),
            format!("30\u{202f}% of the traffic between {a} and {b} gets lost."),
            Danger,
            Act::Do(vec![lose(&a, &b), lose(&b, &a)]),
        ),
        item(
            ('i', "Lose some\u{2026}"),
            format!("Some traffic from {a} to {b} gets lost. You choose how much."),
            Danger,
            Act::Ask(loss),
        ),
        item(
            ('m', "Heal it"),
            "Removes every cut, delay and loss between the two.",
            Harmless,
            Act::Do(vec![heal(&a, &b), heal(&b, &a)]),
        )
        .unless((!is_ill(from, to) && !is_ill(to, from)).then(|| "nothing is wrong with this link".into())),
    ]
}

pub(super) fn network_items(simulation: &Simulation) -> Vec<MenuItem> {
    let loss = |key, percent: u32| {
        let about = format!("{percent}\u{202f}% of all packets get lost. TCP sends them again later.");
        let act = Act::Do(vec![Command::Loss { millionths: percent * 10_000 }]);
        item((key, &format!("Lose {percent}\u{202f}%")), about, Danger, act)
    };
    let group = simulation.pods.iter().filter(|pod| pod.group == 0);
    let half = (group.clone().count() / 2).clamp(1, MOST_NAMES);
    let names = Vec::from_iter(group.take(half).map(|pod| pod.name.to_string())).join(" ");
    vec![
        item(
            ('x', "Cut in two\u{2026}"),
            "Some pods can only reach each other. You can also draw a line through the picture.",
            Danger,
            Act::Ask(Question::Part { names }),
        )
        .unless((simulation.pods.len() < 2).then(|| "there is only one pod".into())),
        loss('1', 1),
        loss('2', 10),
        loss('3', 30),
        item(
            ('l', "Lose some\u{2026}"),
            "Some packets get lost everywhere. You choose how many.",
            Danger,
            Act::Ask(Question::NetworkLoss),
        ),
        repair('m', simulation),
    ]
}

/// Removes every fault of the network.
pub(super) fn repair(key: char, simulation: &Simulation) -> MenuItem {
    let disabled_reason =
        simulation.world.network.is_healthy().then(|| "nothing is wrong with the network".into());
    let about = "Removes every cut, delay, loss and blocked port, everywhere.";
    item((key, "Heal the network"), about, Harmless, Act::Do(vec![Command::Heal {}])).unless(disabled_reason)
}
