//! The actions for a selected thing, and why some are not possible now.

mod item;
mod network;
mod node;
mod prompt;

use item::Weight::{self, Danger, Harmless};
pub use item::{Act, Group, MenuItem};
pub use node::ring_page_for;
pub use prompt::Question;

use super::partition::apart;
use crate::base::text;
use crate::sim::{Command, Pod, Simulation, Span, StoreKind};
use crate::simulator::story::ingester_names::in_zone;

/// What the actions apply to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Target {
    /// A pod, by number.
    Node(u32),
    /// The link from one pod to another.
    Link {
        from: u32,
        to: u32,
    },
    /// All pods of a zone, by number.
    Zone(u16),
    /// A message under way, by number.
    Message(u64),
    Dns,
    Store,
    /// Everything, where nothing in particular is selected.
    #[default]
    Network,
}

impl Target {
    /// The pod's number, if it is one.
    pub const fn node(self) -> Option<u32> {
        match self {
            Self::Node(pod) => Some(pod),
            _ => None,
        }
    }
}

/// All actions for a target. If one needs a ring page, `observer`'s is used, or that of any running pod.
pub fn menu_for(target: Target, observer: Option<u32>, simulation: &Simulation) -> Vec<MenuItem> {
    match target {
        Target::Node(pod) => simulation
            .pods
            .get(pod as usize)
            .map_or_else(Vec::new, |pod| node::node_items(pod, observer, simulation)),
        Target::Link { from, to } => network::link_items(from, to, simulation),
        Target::Zone(zone) => zone_items(zone, simulation),
        Target::Message(message) => message_items(message, simulation),
        Target::Dns => vec![dns_item(simulation)],
        Target::Store => vec![store_item(simulation)],
        Target::Network => network::network_items(simulation),
    }
}

/// The most frequent reason why actions are not possible, to be shown once instead of at each.
pub fn why_not(items: &[MenuItem]) -> Option<&str> {
    let reasons = Vec::from_iter(items.iter().filter_map(|item| item.disabled_reason.as_deref()));
    let count = |reason: &&str| reasons.iter().filter(|other| *other == reason).count();
    // Of several equally frequent ones, the first.
    reasons.iter().copied().rev().max_by_key(count)
}

/// The two most usual actions for a pod in its present state, by their place among `items`.
pub fn usual(items: &[MenuItem]) -> Vec<usize> {
    // A pod that is down is started, a paused one resumed, and a running one stopped.
    let place = |key: char| {
        let is_possible = |item: &MenuItem| item.key == key && item.disabled_reason.is_none();
        items.iter().position(is_possible).filter(|place| key != 'p' || !items[*place].danger)
    };
    ['s', 'p', 'k', 't', 'f'].into_iter().filter_map(place).take(2).collect()
}

fn message_items(message: u64, simulation: &Simulation) -> Vec<MenuItem> {
    let under_way = simulation.check_now(&Command::Drop { message }).is_ok();
    let item = |key, about, act| {
        let over = (!under_way).then(|| "it is no longer in flight".to_owned());
        MenuItem::new(Group::Network, key, about, Danger, act).unless(over)
    };
    let later = |seconds| Act::Do(vec![Command::Delay { message, by: Span::secs(seconds) }]);
    vec![
        item(('x', "Drop it"), "It never arrives.", Act::Do(vec![Command::Drop { message }])),
        item(('1', "1s later"), "It arrives a second later.", later(1)),
        item(('5', "5s later"), "It arrives 5 seconds later.", later(5)),
        item(
            ('d', "Later\u{2026}"),
            "You choose how much later it arrives.",
            Act::Ask(Question::Later { message }),
        ),
    ]
}

fn zone_items(zone: u16, simulation: &Simulation) -> Vec<MenuItem> {
    let Some(name) = simulation.world.zones.get(usize::from(zone)) else { return Vec::new() };
    let pods = || simulation.pods.iter().filter(|pod| pod.zone_number == zone);
    let (up, down): (Vec<_>, Vec<_>) = pods().partition(|pod| pod.is_up());
    let place = match &**name {
        "" => "without a zone".to_owned(),
        name => in_zone(name),
    };
    let all_down = up.is_empty().then(|| format!("all pods {place} are down"));
    let kill = |dark| Vec::from_iter(up.iter().map(|pod| Command::Kill { pod: pod.name.to_string(), dark }));
    let start = |pod: &&Pod| Command::Start { pod: pod.name.to_string(), rename: None, address: None };
    let is_alone = pods().count() == simulation.pods.len();
    let count = |pods: &[&Pod]| text::plain_plural(pods.len(), "pod");
    let item = |group, key, about: String, weight: Weight, commands| {
        MenuItem::new(group, key, about, weight, Act::Do(commands))
    };
    let all = Vec::from_iter(pods().map(|pod| pod.index));
    let cut = match simulation.world.network.is_partitioned() {
        true => apart(simulation, &all),
        false => Command::Partition { parts: vec![Vec::new(), vec![format!("zone:{name}")]] },
    };
    vec![
        item(
            Group::Stop,
            ('k', "Kill all"),
            format!("Sends kill -9 to {}.", count(&up)),
            Danger,
            kill(false),
        )
        .unless(all_down.clone()),
        item(
            Group::Stop,
            ('g', "Lose the zone"),
            match up.len() {
                1 => "Takes down the node of 1 pod: its address stops answering.".to_owned(),
                _ => format!("Takes down the nodes of {}: their addresses stop answering.", count(&up)),
            },
            Danger,
            kill(true),
        )
        .unless(all_down),
        item(
            Group::Stop,
            ('s', "Start all"),
            match down.len() {
                0 => "Starts all stopped pods.".into(),
                _ => format!("Starts {}.", count(&down)),
            },
            Harmless,
            Vec::from_iter(down.iter().map(start)),
        )
        .unless(down.is_empty().then(|| format!("all pods {place} are running"))),
        item(
            Group::Network,
            ('x', "Cut it off"),
            "Its pods can only reach each other.".into(),
            Danger,
            vec![cut],
        )
        .unless(is_alone.then(|| "there are no other pods".to_owned())),
        network::repair('m', simulation),
    ]
}

fn dns_item(simulation: &Simulation) -> MenuItem {
    let down = simulation.world.dns.is_down();
    let (label, about, weight) = match down {
        true => ("Bring DNS back", "Names resolve again.", Harmless),
        false => {
            ("Take DNS down", "No name resolves, so starting pods can\u{2019}t find the others.", Danger)
        }
    };
    MenuItem::new(Group::Network, ('k', label), about, weight, Act::Do(vec![Command::Dns { down: !down }]))
}

fn store_item(simulation: &Simulation) -> MenuItem {
    let down = simulation.world.central.is_down();
    let (store, disabled_reason) = match simulation.world.options.store {
        StoreKind::Consul => ("Consul", None),
        StoreKind::Etcd => ("etcd", None),
        StoreKind::Memberlist => {
            ("it", Some("memberlist keeps the rings in every pod, so there\u{2019}s no store to take down"))
        }
        StoreKind::Inmemory => (
            "it",
            Some(
                "each process keeps the rings in its own memory, so there\u{2019}s no store to take \
                                            down",
            ),
        ),
    };
    let (label, about, weight) = match down {
        true => (format!("Bring {store} back"), "Rings can be read and written again.", Harmless),
        false => (format!("Take {store} down"), "No process can read or write a ring.", Danger),
    };
    let act = Act::Do(vec![Command::Store { down: !down }]);
    MenuItem::new(Group::Ring, ('k', &label), about, weight, act).unless(disabled_reason.map(str::to_owned))
}

#[cfg(test)]
mod tests;
