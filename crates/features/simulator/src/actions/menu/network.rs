//! The actions for a link and for the whole network.

use MenuGroup::Network;
use ringside_draw::pods::unit::Unit;
use ringside_engine::sim::{Command, GoDuration, Simulation};

use super::item::{MenuGroup, MenuItem};
use super::prompt::MenuPrompt;

/// The maximum number of pods that the partition prompt suggests.
const MAX_SUGGESTED_PODS: usize = 6;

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
    let is_intact = !is_faulty(from, to) && !is_faulty(to, from);
    let already_cut = format!("{from_name} and {to_name} are already cut off from each other");
    let route = format!("from {from_name} to {to_name}");
    let way_back = format!("from {to_name} to {from_name}");
    let one_way = format!("No traffic gets {route}. Traffic {way_back} still gets through.");
    let lossy = format!("30\u{202f}% of the traffic between {from_name} and {to_name} gets lost.");
    vec![
        Network
            .fault('x', "Cut it", format!("No traffic gets {route} or back."))
            .runs([cut(&from_name, &to_name), cut(&to_name, &from_name)])
            .disabled_if((is_cut(from, to) && is_cut(to, from)).then_some(already_cut)),
        Network
            .fault('o', "Cut one way", one_way)
            .runs([cut(&from_name, &to_name)])
            .disabled_if(is_cut(from, to).then(|| format!("traffic {route} is already cut"))),
        Network
            .fault('d', "Slow by 1s", format!("Traffic {route} takes 1s longer."))
            .runs([slow_down(&from_name, &to_name)]),
        Network
            .fault('e', "Slow by…", format!("Traffic {route} takes longer. You choose how much."))
            .asks(MenuPrompt::Delay { from: from_name.clone(), to: to_name.clone() }),
        Network
            .fault('l', "Lose 30\u{202f}%", lossy)
            .runs([add_loss(&from_name, &to_name), add_loss(&to_name, &from_name)]),
        Network
            .fault('i', "Lose some…", format!("Some traffic {route} gets lost. You choose how much."))
            .asks(MenuPrompt::Loss { from: from_name.clone(), to: to_name.clone() }),
        Network
            .item('m', "Heal it", "Removes every cut, delay and loss between the two.")
            .runs([heal(&from_name, &to_name), heal(&to_name, &from_name)])
            .disabled_if(is_intact.then(|| "nothing is wrong with this link".into())),
    ]
}

pub(super) fn network_items(simulation: &Simulation) -> Vec<MenuItem> {
    let loss_item = |key, percent: u32| {
        let description = format!("{percent}\u{202f}% of all packets get lost. TCP sends them again later.");
        let command = Command::Loss { millionths: percent * 10_000 };
        Network.fault(key, &format!("Lose {percent}\u{202f}%"), description).runs([command])
    };
    let first_group = simulation.pods.iter().filter(|pod| pod.group == 0);
    let suggested_count = (first_group.clone().count() / 2).clamp(1, MAX_SUGGESTED_PODS);
    let suggested_names =
        first_group.take(suggested_count).map(|pod| pod.name.to_string()).collect::<Vec<_>>().join(" ");
    let unit = Unit::of(simulation);
    let about_cut =
        format!("Some {unit}s can only reach each other. You can also draw a line through the picture.");
    vec![
        Network
            .fault('x', "Cut in two…", about_cut)
            .asks(MenuPrompt::Part { names: suggested_names })
            .disabled_if((simulation.pods.len() < 2).then(|| format!("there is only one {unit}"))),
        loss_item('1', 1),
        loss_item('2', 10),
        loss_item('3', 30),
        Network
            .fault('l', "Lose some…", "Some packets get lost everywhere. You choose how many.")
            .asks(MenuPrompt::NetworkLoss),
        heal_network_item(simulation),
    ]
}

/// The item that removes all network faults.
pub(super) fn heal_network_item(simulation: &Simulation) -> MenuItem {
    let disabled_reason =
        simulation.world.network.is_healthy().then(|| "nothing is wrong with the network".into());
    let description = "Removes every cut, delay, loss and blocked port, everywhere.";
    Network.item('m', "Heal the network", description).runs([Command::Heal {}]).disabled_if(disabled_reason)
}
