//! The context menu: the actions for a selected element, and why some are currently disabled.

mod item;
mod network;
mod node;
mod prompt;
pub mod zone;

use item::MenuGroup::{Disk, Network, Ring};
pub use item::{MenuAction, MenuGroup, MenuItem};
pub use node::pod_serving_ring;
pub use prompt::MenuPrompt;
use ringside_draw::pods::unit::Unit;
use ringside_engine::sim::{Command, GoDuration, ObjectStoreFault, Pod, Simulation, StoreKind};

/// The usual delay of a slow ingester, which is longer than a distributor waits by default.
pub const SLOW_DELAY: GoDuration = GoDuration::secs(8);

/// The element of the diagram that a menu's actions apply to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum MenuTarget {
    /// A pod, by index.
    Node(u32),
    /// The link from one pod to another.
    Link {
        from: u32,
        to: u32,
    },
    /// All pods of a zone, by the zone's index.
    Zone(u16),
    /// A message in flight, by ID.
    Message(u64),
    Dns,
    /// The central KV store (Consul or etcd).
    Store,
    /// The whole network, when nothing in particular is selected.
    #[default]
    Network,
}

impl MenuTarget {
    /// The pod's index, if the target is a pod.
    pub const fn pod_index(self) -> Option<u32> {
        match self {
            Self::Node(pod) => Some(pod),
            _ => None,
        }
    }
}

/// All menu items for a target. Actions that need a `/ring` endpoint are sent to the pod with the index
/// `observer`, or to any running pod if `observer` is `None`.
pub fn menu_for(target: MenuTarget, observer: Option<u32>, simulation: &Simulation) -> Vec<MenuItem> {
    match target {
        MenuTarget::Node(pod) => {
            simulation.pods.get(pod as usize).map_or_else(Vec::new, |pod| pod_menu(pod, observer, simulation))
        }
        MenuTarget::Link { from, to } => network::link_items(from, to, simulation),
        MenuTarget::Zone(zone) => zone::zone_items(zone, simulation),
        MenuTarget::Message(message_id) => message_items(message_id, simulation),
        MenuTarget::Dns => vec![dns_item(simulation)],
        MenuTarget::Store => vec![store_item(simulation)],
        MenuTarget::Network => {
            network::network_items(simulation).into_iter().chain(object_store_item(simulation)).collect()
        }
    }
}

fn pod_menu(pod: &Pod, observer: Option<u32>, simulation: &Simulation) -> Vec<MenuItem> {
    let mut items = node::pod_items(pod, observer, simulation);
    let lose_disk = Disk
        .fault('l', "Lose its disk", "Destroys its WAL and its tokens file, and kills it if it runs.")
        .runs([Command::LoseDisk { pod: pod.name.to_string() }]);
    let slow = pod.target.has_ingester().then(|| slow_item(pod, simulation));
    for item in std::iter::once(lose_disk).chain(slow) {
        let position = items.iter().position(|other| other.group == item.group);
        items.insert(position.unwrap_or(items.len()), item);
    }
    items
}

fn slow_item(pod: &Pod, simulation: &Simulation) -> MenuItem {
    let (item, delay) = if simulation.response_delay(pod.index).is_zero() {
        let about =
            format!("It responds to pushes and queries {SLOW_DELAY} late. Its heartbeats stay on time.");
        (Network.fault('z', "Slow it down", about), SLOW_DELAY)
    } else {
        (Network.item('z', "Speed it up", "It responds on time again."), GoDuration::ZERO)
    };
    item.runs([Command::Slow { pod: pod.name.to_string(), delay }])
}

fn object_store_item(simulation: &Simulation) -> Option<MenuItem> {
    let (item, fails) = if simulation.object_store_fault()? == ObjectStoreFault::Nothing {
        let about = "Flushes fail, and queries lack the flushed lines.";
        (Network.fault('o', "Stop object store", about), ObjectStoreFault::Everything)
    } else {
        let about = "Ingesters can flush again.";
        (Network.item('o', "Start object store", about), ObjectStoreFault::Nothing)
    };
    Some(item.runs([Command::ObjectStore { fails }]))
}

/// The most frequent reason why items are disabled, to be shown once instead of next to each item.
pub fn common_disabled_reason(items: &[MenuItem]) -> Option<&str> {
    let reasons: Vec<_> = items.iter().filter_map(|item| item.disabled_reason.as_deref()).collect();
    let occurrences = |reason: &&str| reasons.iter().filter(|other| *other == reason).count();
    // On a tie, the first reason wins.
    reasons.iter().copied().rev().max_by_key(occurrences)
}

fn message_items(message: u64, simulation: &Simulation) -> Vec<MenuItem> {
    let delay_by = |seconds| Command::Delay { message, by: GoDuration::secs(seconds) };
    let items = [
        Network.fault('x', "Drop it", "It never arrives.").runs([Command::Drop { message }]),
        Network.fault('1', "1s later", "It arrives a second later.").runs([delay_by(1)]),
        Network.fault('5', "5s later", "It arrives 5 seconds later.").runs([delay_by(5)]),
        Network
            .fault('d', "Later…", "You choose how much later it arrives.")
            .asks(MenuPrompt::Later { message }),
    ];
    let is_gone = simulation.check_now(&Command::Drop { message }).is_err();
    items.map(|item| item.disabled_if(is_gone.then(|| "it is no longer in flight".into()))).into()
}

fn dns_item(simulation: &Simulation) -> MenuItem {
    let is_down = simulation.world.dns.is_down();
    let item = if is_down {
        Network.item('k', "Bring DNS back", "Names resolve again.")
    } else {
        let about = format!("No name resolves, so starting {}s can’t find the others.", Unit::of(simulation));
        Network.fault('k', "Take DNS down", about)
    };
    item.runs([Command::Dns { down: !is_down }])
}

fn store_item(simulation: &Simulation) -> MenuItem {
    let is_down = simulation.world.central.is_down();
    let (store, ring_location) = match simulation.world.options.store {
        StoreKind::Consul => ("Consul", None),
        StoreKind::Etcd => ("etcd", None),
        StoreKind::Memberlist => {
            ("it", Some(format!("memberlist keeps the rings in every {}", Unit::of(simulation))))
        }
        StoreKind::Inmemory => ("it", Some("each process keeps the rings in its own memory".to_owned())),
    };
    let item = if is_down {
        Ring.item('k', &format!("Bring {store} back"), "Rings can be read and written again.")
    } else {
        Ring.fault('k', &format!("Take {store} down"), "No process can read or write a ring.")
    };
    item.runs([Command::Store { down: !is_down }])
        .disabled_if(ring_location.map(|location| format!("{location}, so there’s no store to take down")))
}

#[cfg(test)]
mod tests;
