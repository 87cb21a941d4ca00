//! The actions for a pod.

use Risk::{Danger, Harmless};

use super::item::{MenuAction, MenuGroup, MenuItem, Risk};
use super::network::heal_network_item;
use super::prompt::MenuPrompt;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::InstanceState;
use crate::sim::{Command, GoDuration, Pod, Process, Simulation};
use crate::simulator::actions::partition::partition_command;
use crate::simulator::view::ring_view::next_heartbeat;

/// Builds the menu items for a pod.
struct PodMenu<'s> {
    pod: &'s Pod,
    simulation: &'s Simulation,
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
    let menu = PodMenu { pod, simulation, down_reason, unresponsive_reason };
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
        let Self { pod, simulation, down_reason, .. } = self;
        let options = &simulation.world.options;
        let is_stopping = pod.process.as_ref().is_some_and(|process| process.stop_received);
        let restart_note = match options.deployment.restart_backoff {
            GoDuration::ZERO => "the pod stays down".to_owned(),
            _ if is_stopping => "the pod was asked to stop, so it stays down".to_owned(),
            backoff => format!("the pod restarts after at least {backoff}"),
        };
        let grace_period = options.deployment.termination_grace_period;
        let group = options.groups[pod.group as usize].name.clone();
        let kill = |is_node_lost| Command::Kill { pod: self.pod_name(), dark: is_node_lost };
        let start = || Command::Start { pod: self.pod_name(), rename: None, address: None };
        let item = |key_and_label, description: String, risk, commands| {
            MenuItem::new(MenuGroup::Stop, key_and_label, description, risk, MenuAction::Do(commands))
        };
        let pause_item = if pod.paused {
            let description = "SIGCONT: it continues where it stopped.";
            item(
                ('p', "Resume"),
                description.into(),
                Harmless,
                vec![Command::Resume { pod: self.pod_name() }],
            )
        } else {
            let description = "SIGSTOP: like a long garbage collection, or no CPU time.";
            item(('p', "Pause"), description.into(), Danger, vec![Command::Pause { pod: self.pod_name() }])
        };
        vec![
            item(('k', "Kill"), format!("kill -9; {restart_note}."), Danger, vec![kill(false)])
                .disabled_if(down_reason.clone()),
            item(
                ('t', "Shut down"),
                format!("SIGTERM: it leaves the ring and stays down. If it’s still running after {grace_period}, kill -9."),
                Danger,
                vec![Command::Terminate { pod: self.pod_name() }],
            )
            .disabled_if(down_reason.clone())
            .disabled_if(is_stopping.then(|| format!("{} is already stopping", pod.name))),
            item(
                ('g', "Lose the machine"),
                format!("Its node goes down: the address stops answering, and {restart_note}."),
                Danger,
                vec![kill(true)],
            )
            .disabled_if(down_reason.clone()),
            item(('s', "Start"), "A new process, with the same disk.".into(), Harmless, vec![start()])
                .disabled_if(pod.is_up().then(|| format!("{} is running", pod.name))),
            item(
                ('r', "Restart"),
                "kill -9, then a new process at once.".into(),
                Danger,
                vec![kill(false), start()],
            )
            .disabled_if(down_reason.clone()),
            pause_item.disabled_if(down_reason.clone()),
            item(
                ('o', "Restart all"),
                format!("Rollout: restarts all pods of {group} one by one, with SIGTERM."),
                Danger,
                vec![Command::Rollout { group }],
            ),
        ]
    }

    fn network_items(&self) -> Vec<MenuItem> {
        let Self { pod, simulation, .. } = self;
        let network = &simulation.world.network;
        let item = |key_and_label, description: &str, risk, command| {
            MenuItem::new(MenuGroup::Network, key_and_label, description, risk, MenuAction::Do(vec![command]))
        };
        let is_connected = simulation
            .pods
            .iter()
            .any(|other| other.index != pod.index && network.in_same_partition(other.index, pod.index));
        let set_port_blocked = |blocked| Command::BlockPort { pod: self.pod_name(), blocked };
        vec![
            item(
                ('x', "Cut it off"),
                "No traffic reaches it or leaves it.",
                Danger,
                partition_command(simulation, &[pod.index]),
            )
            .disabled_if((!is_connected).then(|| format!("{} is already cut off from all others", pod.name))),
            if network.hosts_with_blocked_port().any(|blocked| blocked == pod.index) {
                let description = "Other pods can reach its memberlist port again.";
                item(('b', "Unblock gossip"), description, Harmless, set_port_blocked(false))
            } else {
                let description = "No pod can reach its memberlist port, as with a wrong network policy.";
                item(('b', "Block gossip"), description, Danger, set_port_blocked(true))
            },
            heal_network_item('m', simulation),
        ]
    }

    fn clock_items(&self) -> Vec<MenuItem> {
        const MINUTE_MS: i64 = 60_000;
        const YEAR_MS: i64 = 365 * 24 * 60 * MINUTE_MS;

        let step_item = |key_and_label, description, step_ms| {
            let command = Command::Clock { pod: self.pod_name(), step_ms };
            MenuItem::new(MenuGroup::Clock, key_and_label, description, Danger, MenuAction::Do(vec![command]))
        };
        let prompt = MenuAction::Ask(MenuPrompt::Clock { pod: self.pod_name() });
        vec![
            step_item(('+', "1m ahead"), "Its clock jumps ahead by a minute.", MINUTE_MS),
            step_item(('-', "1m back"), "Its clock jumps back by a minute.", -MINUTE_MS),
            step_item(
                ('y', "1 year ahead"),
                "Its heartbeats come from the future and override all others.",
                YEAR_MS,
            ),
            MenuItem::new(
                MenuGroup::Clock,
                ('c', "Change…"),
                "You choose by how much its clock jumps.",
                Danger,
                prompt,
            ),
        ]
    }

    fn disk_items(&self) -> Vec<MenuItem> {
        let Self { pod, simulation, .. } = self;
        let has_wal = simulation.world.options.ingester.wal;
        let command = Command::Disk { pod: self.pod_name(), full: !pod.disk_full };
        let (key_and_label, description, risk) = if pod.disk_full {
            (('d', "Free the disk"), "It can write again.", Harmless)
        } else {
            (('d', "Fill the disk"), "It can’t write its WAL or its tokens.", Danger)
        };
        vec![
            MenuItem::new(MenuGroup::Disk, key_and_label, description, risk, MenuAction::Do(vec![command])),
            MenuItem::new(
                MenuGroup::Disk,
                ('w', "Slow WAL replay…"),
                "Its next start takes longer. You choose how long.",
                Danger,
                MenuAction::Ask(MenuPrompt::WalReplay { pod: self.pod_name() }),
            )
            .disabled_if((!has_wal).then(|| "the WAL is off (ingester.wal.enabled)".into()))
            .disabled_if(missing_module_reason(pod, "ingester")),
        ]
    }

    fn request_items(&self) -> Vec<MenuItem> {
        let item = |key_and_label, description, action| {
            MenuItem::new(MenuGroup::Ask, key_and_label, description, Harmless, action)
        };
        vec![
            item(
                ('h', "Is it ready?"),
                "GET /ready. The answer is in its log.",
                MenuAction::Do(vec![Command::Ready { pod: self.pod_name() }]),
            )
            .disabled_if(self.unresponsive_reason.clone()),
            item(
                ('u', "Push…"),
                "Sends it a log line of a stream that you choose.",
                MenuAction::Ask(MenuPrompt::Push { pod: self.pod_name() }),
            )
            .disabled_if(self.unresponsive_reason.clone())
            .disabled_if(missing_module_reason(self.pod, "distributor")),
            item(
                ('q', "Query"),
                "Asks it for recent logs.",
                MenuAction::Do(vec![Command::Query { via: self.pod_name() }]),
            )
            .disabled_if(self.unresponsive_reason.clone())
            .disabled_if(missing_module_reason(self.pod, "querier")),
        ]
    }

    /// The item that starts or stops following the pod's next heartbeat.
    fn follow_item(&self) -> MenuItem {
        let Self { pod, simulation, .. } = self;
        let followed = simulation.world.followed.as_ref();
        let (label, description, pod_to_follow) =
            if followed.is_some_and(|heartbeat| heartbeat.id == pod.name) {
                ("Stop following", "All messages are shown again.", None)
            } else {
                (
                    "Follow a heartbeat",
                    "Shows the next heartbeat of this pod in slow motion, until all pods have it.",
                    Some(self.pod_name()),
                )
            };
        let no_gossip_reason = || format!("{} sends no gossip about a ring", pod.name);
        let disabled_reason =
            next_heartbeat(pod).is_none().then(|| self.down_reason.clone().unwrap_or_else(no_gossip_reason));
        MenuItem::new(MenuGroup::Ring, ('n', label), description, Harmless, MenuAction::Follow(pod_to_follow))
            .disabled_if(disabled_reason)
    }

    /// The item that presses Forget for this pod on a `/ring` endpoint.
    fn forget_item(&self, observer: Option<u32>) -> MenuItem {
        let Self { pod, simulation, .. } = self;
        let (id, ring) = (&pod.name, RingKind::Ingester);
        let serving_pod = match observer {
            Some(observer) => simulation.pods.get(observer as usize),
            None => pod_serving_ring(id, simulation),
        };
        let item = |description: String, commands| {
            MenuItem::new(
                MenuGroup::Ring,
                ('f', "Forget its entry"),
                description,
                Danger,
                MenuAction::Do(commands),
            )
        };
        let Some(serving_pod) = serving_pod else {
            let reason = "no running process serves a ring page";
            return item("Presses Forget on a ring page.".into(), Vec::new())
                .disabled_if(Some(reason.into()));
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
        item(description, vec![command]).disabled_if(disabled_reason)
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
