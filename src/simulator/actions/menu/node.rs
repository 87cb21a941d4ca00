//! The actions for a pod.

use Weight::{Danger, Harmless};

use super::item::{Act, Group, MenuItem, Weight};
use super::network::repair;
use super::prompt::Question;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::InstanceState;
use crate::sim::{Command, Pod, Process, Simulation, Span};
use crate::simulator::actions::partition::apart;
use crate::simulator::view::ring_view::next_heartbeat;

/// A pod, and why it can't do what only a running one can.
struct Subject<'s> {
    pod: &'s Pod,
    simulation: &'s Simulation,
    down: Option<String>,
    /// Down or paused.
    silent: Option<String>,
}

/// All actions for a pod. If one needs a ring page, `observer`'s is used, or that of any running pod.
pub(super) fn node_items(pod: &Pod, observer: Option<u32>, simulation: &Simulation) -> Vec<MenuItem> {
    let down = (!pod.is_up()).then(|| format!("{} is down", pod.name));
    let silent = down.clone().or_else(|| pod.paused.then(|| format!("{} is paused", pod.name)));
    let subject = Subject { pod, simulation, down, silent };
    let mut items = subject.process();
    items.extend(subject.network());
    items.extend(subject.clock());
    items.extend(subject.disk());
    items.extend([subject.forget(observer), subject.follow()]);
    items.extend(subject.ask());
    items
}

impl Subject<'_> {
    fn name(&self) -> String {
        self.pod.name.to_string()
    }

    fn process(&self) -> Vec<MenuItem> {
        let Self { pod, simulation, down, .. } = self;
        let options = &simulation.world.options;
        let is_stopping = pod.process.as_ref().is_some_and(|process| process.stop_received);
        let afterwards = match options.deployment.restart_backoff {
            Span::ZERO => "the pod stays down".to_owned(),
            _ if is_stopping => "the pod was asked to stop, so it stays down".to_owned(),
            pause => format!("the pod restarts after at least {pause}"),
        };
        let grace = options.deployment.termination_grace_period;
        let group = options.groups[pod.group as usize].name.clone();
        let kill = |dark| Command::Kill { pod: self.name(), dark };
        let start = || Command::Start { pod: self.name(), rename: None, address: None };
        let item = |key, about: String, weight, commands| {
            MenuItem::new(Group::Stop, key, about, weight, Act::Do(commands))
        };
        let pause = match pod.paused {
            true => {
                let about = "SIGCONT: it continues where it stopped.";
                item(('p', "Resume"), about.into(), Harmless, vec![Command::Resume { pod: self.name() }])
            }
            false => {
                let about = "SIGSTOP: like a long garbage collection, or no CPU time.";
                item(('p', "Pause"), about.into(), Danger, vec![Command::Pause { pod: self.name() }])
            }
        };
        vec![
            item(('k', "Kill"), format!("kill -9; {afterwards}."), Danger, vec![kill(false)])
                .unless(down.clone()),
            item(
                ('t', "Shut down"),
                format!("SIGTERM: it leaves the ring and stays down. If it\u{2019}s still running after {grace}, kill -9."),
                Danger,
                vec![Command::Terminate { pod: self.name() }],
            )
            .unless(down.clone())
            .unless(is_stopping.then(|| format!("{} is already stopping", pod.name))),
            item(
                ('g', "Lose the machine"),
                format!("Its node goes down: the address stops answering, and {afterwards}."),
                Danger,
                vec![kill(true)],
            )
            .unless(down.clone()),
            item(('s', "Start"), "A new process, with the same disk.".into(), Harmless, vec![start()])
                .unless(pod.is_up().then(|| format!("{} is running", pod.name))),
            item(
                ('r', "Restart"),
                "kill -9, then a new process at once.".into(),
                Danger,
                vec![kill(false), start()],
            )
            .unless(down.clone()),
            pause.unless(down.clone()),
            item(
                ('o', "Restart all"),
                format!("Rollout: restarts all pods of {group} one by one, with SIGTERM."),
                Danger,
                vec![Command::Rollout { group }],
            ),
        ]
    }

    fn network(&self) -> Vec<MenuItem> {
        let Self { pod, simulation, .. } = self;
        let network = &simulation.world.network;
        let item = |key, about: &str, weight, command| {
            MenuItem::new(Group::Network, key, about, weight, Act::Do(vec![command]))
        };
        let hears = simulation
            .pods
            .iter()
            .any(|other| other.index != pod.index && network.is_same_part(other.index, pod.index));
        let port = |blocked| Command::BlockPort { pod: self.name(), blocked };
        vec![
            item(
                ('x', "Cut it off"),
                "No traffic reaches it or leaves it.",
                Danger,
                apart(simulation, &[pod.index]),
            )
            .unless((!hears).then(|| format!("{} is already cut off from all others", pod.name))),
            match network.blocked_ports().any(|blocked| blocked == pod.index) {
                true => {
                    let about = "Other pods can reach its memberlist port again.";
                    item(('b', "Unblock gossip"), about, Harmless, port(false))
                }
                false => {
                    let about = "No pod can reach its memberlist port, as with a wrong network policy.";
                    item(('b', "Block gossip"), about, Danger, port(true))
                }
            },
            repair('m', simulation),
        ]
    }

    fn clock(&self) -> Vec<MenuItem> {
        const MINUTE: i64 = 60_000;
        const YEAR: i64 = 365 * 24 * 60 * MINUTE;

        let step = |key, about, step_ms| {
            let command = Command::Clock { pod: self.name(), step_ms };
            MenuItem::new(Group::Clock, key, about, Danger, Act::Do(vec![command]))
        };
        let question = Act::Ask(Question::Clock { pod: self.name() });
        vec![
            step(('+', "1m ahead"), "Its clock jumps ahead by a minute.", MINUTE),
            step(('-', "1m back"), "Its clock jumps back by a minute.", -MINUTE),
            step(('y', "1 year ahead"), "Its heartbeats come from the future and override all others.", YEAR),
            MenuItem::new(
                Group::Clock,
                ('c', "Change\u{2026}"),
                "You choose by how much its clock jumps.",
                Danger,
                question,
            ),
        ]
    }

    fn disk(&self) -> Vec<MenuItem> {
        let Self { pod, simulation, .. } = self;
        let has_wal = simulation.world.options.ingester.wal;
        let command = Command::Disk { pod: self.name(), full: !pod.disk_full };
        let (key, about, weight) = match pod.disk_full {
            true => (('d', "Free the disk"), "It can write again.", Harmless),
            false => (('d', "Fill the disk"), "It can\u{2019}t write its WAL or its tokens.", Danger),
        };
        vec![
            MenuItem::new(Group::Disk, key, about, weight, Act::Do(vec![command])),
            MenuItem::new(
                Group::Disk,
                ('w', "Slow WAL replay\u{2026}"),
                "Its next start takes longer. You choose how long.",
                Danger,
                Act::Ask(Question::WalReplay { pod: self.name() }),
            )
            .unless((!has_wal).then(|| "the WAL is off (ingester.wal.enabled)".into()))
            .unless(no_module(pod, "ingester")),
        ]
    }

    fn ask(&self) -> Vec<MenuItem> {
        let item = |key, about, act| MenuItem::new(Group::Ask, key, about, Harmless, act);
        vec![
            item(
                ('h', "Is it ready?"),
                "GET /ready. The answer is in its log.",
                Act::Do(vec![Command::Ready { pod: self.name() }]),
            )
            .unless(self.silent.clone()),
            item(
                ('u', "Push\u{2026}"),
                "Sends it a log line of a stream that you choose.",
                Act::Ask(Question::Push { pod: self.name() }),
            )
            .unless(self.silent.clone())
            .unless(no_module(self.pod, "distributor")),
            item(
                ('q', "Query"),
                "Asks it for recent logs.",
                Act::Do(vec![Command::Query { via: self.name() }]),
            )
            .unless(self.silent.clone())
            .unless(no_module(self.pod, "querier")),
        ]
    }

    /// Follows the next heartbeat through the cluster, or stops that.
    fn follow(&self) -> MenuItem {
        let Self { pod, simulation, .. } = self;
        let followed = simulation.world.followed.as_ref();
        let (label, about, name) = match followed.is_some_and(|heartbeat| heartbeat.id == pod.name) {
            true => ("Stop following", "All messages are shown again.", None),
            false => (
                "Follow a heartbeat",
                "Shows the next heartbeat of this pod in slow motion, until all pods have it.",
                Some(self.name()),
            ),
        };
        let no_gossip = || format!("{} sends no gossip about a ring", pod.name);
        let reason = next_heartbeat(pod).is_none().then(|| self.down.clone().unwrap_or_else(no_gossip));
        MenuItem::new(Group::Ring, ('n', label), about, Harmless, Act::Follow(name)).unless(reason)
    }

    /// The Forget button on a pod's ring page.
    fn forget(&self, observer: Option<u32>) -> MenuItem {
        let Self { pod, simulation, .. } = self;
        let (who, ring) = (&pod.name, RingKind::Ingester);
        let via = match observer {
            Some(observer) => simulation.pods.get(observer as usize),
            None => ring_page_for(who, simulation),
        };
        let item = |about: String, commands| {
            MenuItem::new(Group::Ring, ('f', "Forget its entry"), about, Danger, Act::Do(commands))
        };
        let Some(via) = via else {
            let reason = "no running process serves a ring page";
            return item("Presses Forget on a ring page.".into(), Vec::new()).unless(Some(reason.into()));
        };
        let process: Option<&Process> = via.process.as_deref();
        let entry = process.and_then(|process| process.desc(ring)).and_then(|desc| desc.ingesters.get(who));
        let disabled_reason = match (via.is_up(), via.paused) {
            (false, _) => Some(format!("{} is down", via.name)),
            (_, true) => Some(format!("{} is paused", via.name)),
            _ if entry.is_none_or(|entry| entry.state == InstanceState::Left) => {
                Some(format!("{who} is not in {}'s ring", via.name))
            }
            _ => None,
        };
        let period = simulation.world.options.lifecycler.heartbeat_period;
        let returns = match pod.is_up() {
            true => format!(" {who} is running, so it registers again within {period}."),
            false => String::new(),
        };
        let command =
            Command::Forget { via: via.name.to_string(), ring: ring.name().into(), id: who.to_string() };
        let about = format!("Presses Forget for {who} on the ring page of {}.{returns}", via.name);
        item(about, vec![command]).unless(disabled_reason)
    }
}

/// A pod that serves a ring page; the pod whose entry it is about only if there is no other.
pub fn ring_page_for<'s>(id: &str, simulation: &'s Simulation) -> Option<&'s Pod> {
    let answers = |other: &&Pod| {
        let has_ring = |process: &Process| process.slot(RingKind::Ingester).is_some();
        !other.paused && !other.foreign && other.process.as_deref().is_some_and(has_ring)
    };
    simulation.pods.iter().filter(answers).min_by_key(|other| *other.name == *id)
}

/// Why a pod cannot do something that needs a module.
fn no_module(pod: &Pod, module: &str) -> Option<String> {
    let process = pod.process.as_ref()?;
    (!process.has_module(module)).then(|| format!("{} does not run {module}", pod.name))
}
