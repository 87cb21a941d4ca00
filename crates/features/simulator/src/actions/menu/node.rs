//! The actions for a pod.

use MenuGroup::{Ask, Clock, Disk, Network, Ring, Stop};
use ringside_draw::pods::unit::Unit;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::ring::InstanceState;
use ringside_engine::sim::{Command, GoDuration, Pod, Process, Simulation};

use super::item::{MenuAction, MenuGroup, MenuItem};
use super::network::heal_network_item;
use super::prompt::MenuPrompt;
use crate::actions::partition::partition_command;
use crate::view::ring_view::next_heartbeat;

/// Builds the menu items for a pod.
struct PodMenu<'s> {
    pod: &'s Pod,
    simulation: &'s Simulation,
    unit: Unit,
    /// The reason to show on items that need a running pod, if the pod is down.
    down_reason: Option<String>,
    /// Why the pod doesn't respond, if it is down or paused.
    unresponsive_reason: Option<String>,
}

/// All menu items for a pod. Actions that need a `/ring` endpoint are sent to the pod with the index
/// `observer`, or to any running pod if `observer` is `None`.
pub(super) fn pod_items(pod: &Pod, observer: Option<u32>, simulation: &Simulation) -> Vec<MenuItem> {
    let down_reason = (!pod.is_up()).then(|| format!("{} is down", pod.name));
    let unresponsive_reason =
        down_reason.clone().or_else(|| pod.paused.then(|| format!("{} is paused", pod.name)));
    let menu = PodMenu { pod, simulation, unit: Unit::of(simulation), down_reason, unresponsive_reason };
    let mut items = menu.process_items();
    items.extend(menu.network_items());
    items.extend(menu.clock_items());
    items.extend(menu.disk_items());
    items.extend([menu.forget_item(observer), menu.follow_item()]);
    items.extend(menu.request_items());
    items
}

impl PodMenu<'_> {
    fn pod_name(&self) -> String {
        self.pod.name.to_string()
    }

    fn process_items(&self) -> Vec<MenuItem> {
        let Self { pod, simulation, unit, down_reason, .. } = self;
        let options = &simulation.world.options;
        let is_stopping = pod.process.as_ref().is_some_and(|process| process.stop_received);
        let restart_note = match options.deployment.restart_backoff {
            GoDuration::ZERO => format!("the {unit} stays down"),
            _ if is_stopping => format!("the {unit} was asked to stop, so it stays down"),
            backoff => format!("the {unit} restarts after at least {backoff}"),
        };
        let grace_period = options.deployment.termination_grace_period;
        let kill = |is_node_lost| Command::Kill { pod: self.pod_name(), dark: is_node_lost };
        let start = || Command::Start { pod: self.pod_name(), rename: None, address: None };
        let pause_item = if pod.paused {
            Stop.item('p', "Resume", "SIGCONT: it continues where it stopped.")
                .runs([Command::Resume { pod: self.pod_name() }])
        } else {
            Stop.fault('p', "Pause", "SIGSTOP: like a long garbage collection, or no CPU time.")
                .runs([Command::Pause { pod: self.pod_name() }])
        };
        let about_shutdown = format!(
            "SIGTERM: it leaves the ring and stays down. If it’s still running after {grace_period}, kill -9."
        );
        let about_loss =
            format!("Its {} goes down: the address stops answering, and {restart_note}.", unit.host());
        vec![
            Stop.fault('k', "Kill", format!("kill -9; {restart_note}."))
                .runs([kill(false)])
                .disabled_if(down_reason.clone()),
            Stop.fault('t', "Shut down", about_shutdown)
                .runs([Command::Terminate { pod: self.pod_name() }])
                .disabled_if(down_reason.clone())
                .disabled_if(is_stopping.then(|| format!("{} is already stopping", pod.name))),
            Stop.fault('g', "Lose the machine", about_loss)
                .runs([kill(true)])
                .disabled_if(down_reason.clone()),
            Stop.item('s', "Start", "A new process, with the same disk.")
                .runs([start()])
                .disabled_if(pod.is_up().then(|| format!("{} is running", pod.name))),
            Stop.fault('r', "Restart", "kill -9, then a new process at once.")
                .runs([kill(false), start()])
                .disabled_if(down_reason.clone()),
            pause_item.disabled_if(down_reason.clone()),
        ]
    }

    fn network_items(&self) -> Vec<MenuItem> {
        let Self { pod, simulation, unit, .. } = self;
        let network = &simulation.world.network;
        let is_connected = simulation
            .pods
            .iter()
            .any(|other| other.index != pod.index && network.in_same_partition(other.index, pod.index));
        let set_port_blocked = |blocked| Command::BlockPort { pod: self.pod_name(), blocked };
        vec![
            Network
                .fault('x', "Cut it off", "No traffic reaches it or leaves it.")
                .runs([partition_command(simulation, &[pod.index])])
                .disabled_if(
                    (!is_connected).then(|| format!("{} is already cut off from all others", pod.name)),
                ),
            if network.hosts_with_blocked_port().any(|blocked| blocked == pod.index) {
                let description = format!("Other {unit}s can reach its memberlist port again.");
                Network.item('b', "Unblock gossip", description).runs([set_port_blocked(false)])
            } else {
                let description =
                    format!("No {unit} can reach its memberlist port, as with a wrong network policy.");
                Network.fault('b', "Block gossip", description).runs([set_port_blocked(true)])
            },
            heal_network_item(simulation),
        ]
    }

    fn clock_items(&self) -> Vec<MenuItem> {
        const MINUTE_MS: i64 = 60_000;
        const YEAR_MS: i64 = 365 * 24 * 60 * MINUTE_MS;

        let step = |step_ms| Command::Clock { pod: self.pod_name(), step_ms };
        let prompt = MenuPrompt::Clock { pod: self.pod_name() };
        vec![
            Clock.fault('+', "1m ahead", "Its clock jumps ahead by a minute.").runs([step(MINUTE_MS)]),
            Clock.fault('-', "1m back", "Its clock jumps back by a minute.").runs([step(-MINUTE_MS)]),
            Clock
                .fault('y', "1 year ahead", "Its heartbeats come from the future and override all others.")
                .runs([step(YEAR_MS)]),
            Clock.fault('c', "Change…", "You choose by how much its clock jumps.").asks(prompt),
        ]
    }

    fn disk_items(&self) -> Vec<MenuItem> {
        let Self { pod, simulation, .. } = self;
        let has_wal = simulation.world.options.ingester.wal;
        let toggle = if pod.disk_full {
            Disk.item('d', "Free the disk", "It can write again.")
        } else {
            Disk.fault('d', "Fill the disk", "It can’t save its tokens, and an ingester soon refuses pushes.")
        };
        vec![
            toggle.runs([Command::Disk { pod: self.pod_name(), full: !pod.disk_full }]),
            Disk.fault('w', "Slow WAL replay…", "Its next start takes longer. You choose how long.")
                .asks(MenuPrompt::WalReplay { pod: self.pod_name() })
                .disabled_if((!has_wal).then(|| "the WAL is off (ingester.wal.enabled)".into()))
                .disabled_if(missing_module_reason(pod, "ingester")),
        ]
    }

    fn request_items(&self) -> Vec<MenuItem> {
        vec![
            Ask.item('h', "Is it ready?", "GET /ready. The answer is in its log.")
                .runs([Command::Ready { pod: self.pod_name() }])
                .disabled_if(self.unresponsive_reason.clone()),
            Ask.item('u', "Push…", "Sends it a log line of a stream that you choose.")
                .asks(MenuPrompt::Push { pod: self.pod_name() })
                .disabled_if(self.unresponsive_reason.clone())
                .disabled_if(missing_module_reason(self.pod, "distributor")),
            Ask.item('q', "Query", "Asks it for recent logs.")
                .runs([Command::Query { via: self.pod_name() }])
                .disabled_if(self.unresponsive_reason.clone())
                .disabled_if(missing_module_reason(self.pod, "querier")),
        ]
    }

    /// The item that starts or stops following the pod's next heartbeat.
    fn follow_item(&self) -> MenuItem {
        let Self { pod, simulation, unit, .. } = self;
        let followed = simulation.world.followed.as_ref();
        let is_followed = followed.is_some_and(|heartbeat| heartbeat.id == pod.name);
        let mut item = if is_followed {
            Ring.item('n', "Stop following", "All messages are shown again.")
        } else {
            let description =
                format!("Shows the next heartbeat of this {unit} in slow motion, until all {unit}s have it.");
            Ring.item('n', "Follow a heartbeat", description)
        };
        item.act = MenuAction::Follow((!is_followed).then(|| self.pod_name()));
        let no_gossip_reason = || format!("{} sends no gossip about a ring", pod.name);
        let disabled_reason =
            next_heartbeat(pod).is_none().then(|| self.down_reason.clone().unwrap_or_else(no_gossip_reason));
        item.disabled_if(disabled_reason)
    }

    /// The item that presses Forget for this pod on a `/ring` endpoint.
    fn forget_item(&self, observer: Option<u32>) -> MenuItem {
        let Self { pod, simulation, .. } = self;
        let (id, ring) = (&pod.name, RingKind::Ingester);
        let serving_pod = match observer {
            Some(observer) => simulation.pods.get(observer as usize),
            None => pod_serving_ring(id, simulation),
        };
        let item = |description: &str| Ring.fault('f', "Forget its entry", description);
        let Some(serving_pod) = serving_pod else {
            let reason = "no running process serves a ring page";
            return item("Presses Forget on a ring page.").disabled_if(Some(reason.into()));
        };
        let process: Option<&Process> = serving_pod.process.as_deref();
        let entry =
            process.and_then(|process| process.ring_desc(ring)).and_then(|desc| desc.ingesters.get(id));
        let disabled_reason = match (serving_pod.is_up(), serving_pod.paused) {
            (false, _) => Some(format!("{} is down", serving_pod.name)),
            (_, true) => Some(format!("{} is paused", serving_pod.name)),
            _ if entry.is_none_or(|entry| entry.state == InstanceState::Left) => {
                Some(format!("{id} is not in {}'s ring", serving_pod.name))
            }
            _ => None,
        };
        let heartbeat_period = simulation.world.options.lifecycler.heartbeat_period;
        let reregister_note = if pod.is_up() {
            format!(" {id} is running, so it registers again within {heartbeat_period}.")
        } else {
            String::new()
        };
        let command = Command::Forget {
            via: serving_pod.name.to_string(),
            ring: ring.name().into(),
            id: id.to_string(),
        };
        let description =
            format!("Presses Forget for {id} on the ring page of {}.{reregister_note}", serving_pod.name);
        item(&description).runs([command]).disabled_if(disabled_reason)
    }
}

/// A running pod whose `/ring` endpoint can be used to forget the entry `id`. The pod called `id` is only
/// chosen if there is no other.
pub fn pod_serving_ring<'s>(id: &str, simulation: &'s Simulation) -> Option<&'s Pod> {
    let serves_ring = |other: &&Pod| {
        let has_ring = |process: &Process| process.ring_slot(RingKind::Ingester).is_some();
        !other.paused && !other.foreign && other.process.as_deref().is_some_and(has_ring)
    };
    simulation.pods.iter().filter(serves_ring).min_by_key(|other| *other.name == *id)
}

/// The reason for disabling an action that needs `module`, if the pod doesn't run it.
fn missing_module_reason(pod: &Pod, module: &str) -> Option<String> {
    let process = pod.process.as_ref()?;
    (!process.has_module(module)).then(|| format!("{} does not run {module}", pod.name))
}
