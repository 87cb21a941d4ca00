//! The actions for a zone.

use ringside_draw::pods::unit::Unit;
use ringside_engine::base::text::plural_without_separators;
use ringside_engine::sim::{Command, Simulation};

use super::item::{MenuGroup, MenuItem};
use crate::actions::partition::partition_command;
use crate::story::ingester_names::in_zone;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ZoneAction {
    Lose,
    CutOff,
    Restart,
    Start,
}

impl ZoneAction {
    pub const fn label(self) -> &'static str {
        match self {
            Self::Lose => "Lose the zone",
            Self::CutOff => "Cut it off",
            Self::Restart => "Restart it",
            Self::Start => "Start it",
        }
    }
}

/// The commands for an action on the zone with this index; none if the action isn’t possible now.
pub fn zone_commands(action: ZoneAction, zone: u16, simulation: &Simulation) -> Vec<Command> {
    let Some(zone_name) = simulation.world.zones.get(usize::from(zone)) else { return Vec::new() };
    let pods = || simulation.pods.iter().filter(|pod| pod.zone_number == zone);
    // One command for the whole zone is one event in the story.
    let selectors = |is_up: bool| -> Vec<String> {
        let names: Vec<_> =
            pods().filter(|pod| pod.is_up() == is_up).map(|pod| pod.name.to_string()).collect();
        let is_whole_zone = !zone_name.is_empty() && names.len() > 1 && names.len() == pods().count();
        if is_whole_zone { vec![format!("zone:{zone_name}")] } else { names }
    };
    let start = |pod| Command::Start { pod, rename: None, address: None };
    match action {
        ZoneAction::Lose => {
            selectors(true).into_iter().map(|pod| Command::Kill { pod, dark: true }).collect()
        }
        ZoneAction::Restart => selectors(true)
            .into_iter()
            .flat_map(|pod| [Command::Kill { pod: pod.clone(), dark: false }, start(pod)])
            .collect(),
        ZoneAction::Start => selectors(false).into_iter().map(start).collect(),
        ZoneAction::CutOff if pods().count() == simulation.pods.len() => Vec::new(),
        ZoneAction::CutOff if simulation.world.network.is_partitioned() || zone_name.is_empty() => {
            vec![partition_command(simulation, &pods().map(|pod| pod.index).collect::<Vec<_>>())]
        }
        ZoneAction::CutOff => {
            vec![Command::Partition { parts: vec![Vec::new(), vec![format!("zone:{zone_name}")]] }]
        }
    }
}

pub(super) fn zone_items(zone: u16, simulation: &Simulation) -> Vec<MenuItem> {
    let Some(zone_name) = simulation.world.zones.get(usize::from(zone)) else { return Vec::new() };
    let location = if zone_name.is_empty() { "without a zone".to_owned() } else { in_zone(zone_name) };
    let unit = Unit::of(simulation);
    let running = simulation.pods.iter().filter(|pod| pod.zone_number == zone && pod.is_up());
    let running = plural_without_separators(running.count(), unit.noun());
    let all_running = format!("all {unit}s {location} are running");
    let all_down = format!("all {unit}s {location} are down");
    let item = |action: ZoneAction, key, description: &str, disabled_reason: &str| {
        let item = match action {
            ZoneAction::Lose | ZoneAction::Restart => MenuGroup::Stop.fault(key, action.label(), description),
            ZoneAction::Start => MenuGroup::Stop.item(key, action.label(), description),
            ZoneAction::CutOff => MenuGroup::Network.fault(key, action.label(), description),
        };
        let commands = zone_commands(action, zone, simulation);
        item.disabled_if(commands.is_empty().then(|| disabled_reason.to_owned())).runs(commands)
    };
    let about_loss = format!("Takes down {running}, and nothing answers at the zone’s addresses.");
    let about_restart = format!("Sends kill -9 to {running}, then starts the zone again.");
    vec![
        item(ZoneAction::Lose, 'g', &about_loss, &all_down),
        item(ZoneAction::Restart, 'r', &about_restart, &all_down),
        item(ZoneAction::Start, 's', &format!("Starts the {unit}s that are down."), &all_running),
        item(
            ZoneAction::CutOff,
            'x',
            &format!("Its {unit}s can only reach each other."),
            &format!("there are no other {unit}s"),
        ),
    ]
}
