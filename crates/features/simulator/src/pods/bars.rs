//! The bars below a story's cards, for faults that no card shows.

use std::time::Duration;

use ringside_draw::pods::strip::Bar;
use ringside_draw::pods::unit::Unit;
use ringside_engine::base::text::{capitalize, format_short_list};
use ringside_engine::base::time::{DurationStyle, Instant};
use ringside_engine::sim::{
    Command, GatewayState, ObjectStoreFault, Pod, Simulation, StoreKind, TimedCommand, gateway_name,
};

use crate::view::islands::find_islands;

const MAX_NAMES: usize = 2;

/// What an action can break, apart from a pod.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Part {
    ObjectStore,
    RingStore,
    Network,
    Dns,
    GossipPort,
    Clock,
    Gateway,
}

impl Part {
    const ALL: [Self; 7] = [
        Self::ObjectStore,
        Self::RingStore,
        Self::Network,
        Self::Dns,
        Self::GossipPort,
        Self::Clock,
        Self::Gateway,
    ];

    /// The part, and whether the action breaks it.
    fn touched_by(action: &Command) -> Option<(Self, bool)> {
        Some(match action {
            Command::ObjectStore { fails } => (Self::ObjectStore, *fails != ObjectStoreFault::Nothing),
            Command::Store { down } => (Self::RingStore, *down),
            Command::Cut { .. } | Command::Partition { .. } => (Self::Network, true),
            Command::Dns { down } => (Self::Dns, *down),
            Command::BlockPort { blocked, .. } => (Self::GossipPort, *blocked),
            Command::Gateway { lost, .. } => (Self::Gateway, *lost),
            // That may also correct a clock.
            Command::Clock { .. } => (Self::Clock, false),
            _ => return None,
        })
    }

    /// `was_broken` says that about some moment of the step.
    fn to_bar(self, simulation: &Simulation, was_broken: bool) -> Bar {
        let world = &simulation.world;
        let service = |name: &str, is_down: bool| match (is_down, was_broken) {
            (true, _) => fault(format!("{name} is down")),
            (false, true) => fine(format!("{name} was down, and works again")),
            (false, false) => fine(format!("{name} works")),
        };
        match self {
            Self::ObjectStore => match simulation.object_store_fault() {
                None => fine("This cluster has no object store"),
                Some(ObjectStoreFault::Writes) => fault("Object store refuses writes"),
                Some(state) => service("Object store", state == ObjectStoreFault::Everything),
            },
            Self::RingStore => match world.options.store {
                StoreKind::Consul => service("Consul", world.is_store_down()),
                StoreKind::Etcd => service("etcd", world.is_store_down()),
                StoreKind::Memberlist | StoreKind::Inmemory => fine("This cluster has no Consul or etcd"),
            },
            Self::Dns => service("DNS", world.dns.is_down()),
            Self::Network if world.network.is_partitioned() || world.network.cuts().next().is_some() => {
                fault("The network is cut")
            }
            Self::Network if was_broken => fine("The network was cut, and works again"),
            Self::Network => fine("The network works"),
            Self::GossipPort => {
                let blocked = world.network.hosts_with_blocked_port();
                let names: Vec<_> =
                    blocked.filter_map(|host| Some(&*simulation.pods.get(host as usize)?.name)).collect();
                match names[..] {
                    [] if was_broken => fine("A gossip port was blocked, and is open again"),
                    [] => fine("The gossip ports are open"),
                    _ => fault(format!("Gossip port blocked: {}", format_short_list(&names, MAX_NAMES))),
                }
            }
            Self::Clock => describe_clocks(simulation),
            Self::Gateway => describe_gateways(simulation),
        }
    }
}

/// For a step that began at `start`. Later steps count too, so that a part has a bar in every picture of a story.
pub(super) fn list_bars(simulation: &Simulation, start: Instant) -> Vec<Bar> {
    let mut bars = Vec::new();
    for part in Part::ALL {
        let touches = simulation.steps().iter().filter_map(|step| {
            let (touched, breaks) = Part::touched_by(&step.command)?;
            (touched == part)
                .then_some(breaks && start < step.instant() && step.instant() <= simulation.now())
        });
        bars.extend(touches.max().map(|was_broken| part.to_bar(simulation, was_broken)));
    }

    let ring_count = find_islands(simulation).len();
    if ring_count > 1 && !simulation.world.network.is_partitioned() {
        bars.push(fault(format!("The {}s form {ring_count} separate rings", Unit::of(simulation))));
    }
    bars.extend(describe_hardware(simulation));
    bars
}

/// The faults that the player's picture lacks. Each picture has a partition, and that of the pods more.
pub(crate) fn list_undrawn_faults(simulation: &Simulation, shows_pods: bool) -> Vec<String> {
    let is_drawn = |part: &Part| match part {
        Part::Network => simulation.world.network.is_partitioned(),
        Part::ObjectStore | Part::Gateway => shows_pods,
        Part::RingStore | Part::Dns | Part::GossipPort | Part::Clock => false,
    };
    let touched = |part: &Part| {
        simulation
            .steps()
            .iter()
            .filter_map(|step| Part::touched_by(&step.command))
            .any(|(it, _)| it == *part)
    };
    let parts = Part::ALL.into_iter().filter(|part| !is_drawn(part) && touched(part));
    let bars = parts.map(|part| part.to_bar(simulation, false)).chain(describe_hardware(simulation));
    bars.filter(|bar| bar.is_fault).map(|bar| bar.text).collect()
}

fn describe_gateways(simulation: &Simulation) -> Bar {
    let lost = (0..=u8::MAX).zip(simulation.gateways()).filter(|(_, state)| *state != GatewayState::Ready);
    let names: Vec<_> = lost.map(|(index, _)| gateway_name(index)).collect();
    let names = format_short_list(&names.iter().map(String::as_str).collect::<Vec<_>>(), MAX_NAMES);

    match simulation.gateways().filter(|state| *state == GatewayState::Ready).count() {
        0 => fault(format!("Node lost: {names}. No gateway is up")),
        ready if ready < simulation.gateways().count() => {
            fault(format!("Node lost: {names}. Another gateway is up"))
        }
        1 => fine("The gateway is up"),
        _ => fine("All gateways are up"),
    }
}

fn describe_clocks(simulation: &Simulation) -> Bar {
    let skewed: Vec<_> = simulation.pods.iter().filter(|pod| pod.clock_offset != 0).collect();
    let names = format_short_list(&skewed.iter().map(|pod| &*pod.name).collect::<Vec<_>>(), MAX_NAMES);
    let Some(offset) = skewed.first().map(|pod| pod.clock_offset) else { return fine("The clocks agree") };
    if skewed.iter().any(|pod| pod.clock_offset != offset) {
        return fault(format!("Wrong clocks: {names}"));
    }

    let time = DurationStyle::Short.format(Duration::from_nanos(offset.unsigned_abs()));
    fault(format!("Clock {time} {}: {names}", if offset > 0 { "ahead" } else { "behind" }))
}

/// The nodes that are down, and the disks that were lost.
fn describe_hardware(simulation: &Simulation) -> Vec<Bar> {
    let any_pod = |selector: &str, test: &dyn Fn(&Pod) -> bool| {
        let selected = simulation.select_pods(selector).unwrap_or_default();
        selected.iter().any(|pod| test(&simulation.pods[*pod as usize]))
    };
    let is_dark = |pod: &Pod| !pod.is_up() && simulation.world.hosts[pod.index as usize].dark;
    let past: Vec<_> = simulation.steps().iter().filter(|step| step.instant() <= simulation.now()).collect();
    let has_started_since = |pod: &Pod, step: &TimedCommand| {
        let is_restart = |later: &&TimedCommand| match &later.command {
            Command::Start { pod: selector, .. } | Command::Recover { pod: selector } => {
                later.at > step.at && any_pod(selector, &|other| other.index == pod.index)
            }
            _ => false,
        };
        pod.is_up() || past.iter().any(is_restart)
    };

    let mut down = Vec::new();
    let mut lost = Vec::new();
    let mut replaced = Vec::new();
    for step in &past {
        let (list, selector) = match &step.command {
            Command::Kill { pod, dark: true } if any_pod(pod, &is_dark) => (&mut down, pod),
            Command::LoseDisk { pod } if any_pod(pod, &|it| !has_started_since(it, step)) => (&mut lost, pod),
            Command::LoseDisk { pod } => (&mut replaced, pod),
            _ => continue,
        };
        if !list.contains(&&**selector) {
            list.push(&**selector);
        }
    }
    replaced.retain(|selector| !lost.contains(selector));

    let host = capitalize(Unit::of(simulation).host());
    let lists =
        [(&*host, "down", down, true), ("Disk", "lost", lost, true), ("Disk", "replaced", replaced, false)];
    let mut bars = Vec::new();
    for (noun, state, selectors, is_fault) in lists.into_iter().filter(|(_, _, list, _)| !list.is_empty()) {
        let pod_count: usize =
            selectors.iter().map(|it| simulation.select_pods(it).map_or(0, |pods| pods.len())).sum();
        let ending = if pod_count > 1 { "s" } else { "" };
        // The chart's zones have that word in their names.
        let names: Vec<_> =
            selectors.iter().map(|it| it.replace("zone:zone", "zone").replace(':', " ")).collect();
        bars.push(Bar {
            text: format!("{noun}{ending} {state}: {}", format_short_list(&names, MAX_NAMES)),
            is_fault,
        });
    }
    bars
}

fn fault(text: impl Into<String>) -> Bar {
    Bar { text: text.into(), is_fault: true }
}

fn fine(text: impl Into<String>) -> Bar {
    Bar { text: text.into(), is_fault: false }
}
