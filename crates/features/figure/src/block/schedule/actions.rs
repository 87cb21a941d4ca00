//! Actions in words, such as `kill ingester-1; wait 1m`.
//!
//! What an action means only depends on the steps before it, and not on the state of a run. So it is the same
//! whether it is scheduled before a figure starts or while it runs.

use std::net::Ipv4Addr;
use std::time::Duration;

use ringside_cluster::facts::times::parse_time;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, GoDuration, ObjectStoreFault, Simulation, TimedCommand, gateway_name};
use ringside_simulator::actions::menu::SLOW_DELAY;
use xxhash_rust::xxh64::xxh64;

use super::roster::{Fault, Member, Process, Roster};
use crate::block::warning::Doubt;

const CHOICES: &str = "kill POD, stop POD, start POD, restart POD, replace POD, replace POD with NAME, crash-loop POD, recover POD, \
pause POD, resume POD, forget POD, flush POD, lose POD, lose zone ZONE, lose the disk of POD, fill the disk of POD, free the disk of POD, \
slow down POD, speed up POD, cut POD, cut POD from POD, block the port of POD, unblock the port of POD, heal, \
set the clock of POD TIME ahead, set the clock of POD TIME behind, fix the clock of POD, roll out, drain the nodes, scale to NUMBER, \
stop DNS, start DNS, stop the store, start the store, stop the object store, start the object store, \
fail the flushes, fix the flushes";
const OTHER_CHOICES: &str =
    "or a command as JSON; in place of a POD, “zone ZONE” and “group GROUP” also work";
const MAX_CLOCK_ERROR: Duration = Duration::from_secs(24 * 3600);

#[derive(Debug)]
pub(super) enum ActionError {
    /// It is wrong for any cluster.
    Words(String),
    /// It doesn't fit this cluster.
    Cluster(String),
}

impl ActionError {
    pub(super) fn of_cluster(reason: impl ToString) -> Self {
        Self::Cluster(reason.to_string())
    }
}

/// What one written action stands for.
#[derive(Default)]
pub(super) struct Meaning {
    pub(super) actions: Vec<(Instant, Command)>,
    /// The pods that keep crashing from then on.
    pub(super) crashing: Vec<String>,
    /// Why there are no actions.
    pub(super) doubt: Option<Doubt>,
}

/// What cluster lines say about the order in which ingesters restart.
#[derive(Default)]
pub(in crate::block) struct Restarts {
    /// Empty for one rolling update.
    pub(in crate::block) upgrade: Vec<Command>,
    /// Empty if there can be no drain.
    pub(in crate::block) drain: Vec<Command>,
    /// `None` unless the shared description builds the cluster.
    pub(in crate::block) shape: Option<ClusterShape>,
    /// Whether the block leaves the flush on shutdown open, and a flush could cost or hide lines.
    pub(in crate::block) may_flush_harm: bool,
}

pub(super) struct Context<'a> {
    /// The cluster at the start of the run, with all steps so far.
    pub(super) simulation: &'a Simulation,
    pub(super) roster: &'a Roster,
    pub(super) at: Instant,
    /// Like `is_strict`, it is that of the `Script`.
    pub(super) restarts: &'a Restarts,
    pub(super) is_strict: bool,
}

impl Context<'_> {
    pub(super) fn read(&self, text: &str) -> Result<Meaning, ActionError> {
        let at = |time: Instant, actions: Vec<Command>| -> Vec<_> {
            actions.into_iter().map(|action| (time, action)).collect()
        };
        if text.starts_with('{') {
            let action = Command::parse(text).map_err(|error| ActionError::Words(error.to_string()))?;
            return Ok(Meaning { actions: at(self.at, vec![action]), ..Meaning::default() });
        }

        let text = self.normalize(text);
        let mut meaning = Meaning::default();
        match text.split(' ').collect::<Vec<_>>()[..] {
            ["crash-loop" | "crashloop", pod] | ["crash", "loop", pod] => {
                if !self.simulation.world.options.deployment.restart_backoff.0.is_zero() {
                    return Err(ActionError::of_cluster(
                        "This scenario starts a killed pod again, so it can’t be kept down. Use “kill”.",
                    ));
                }
                let pod = self.roster.successor_of(pod);
                meaning.crashing = self.roster.select(&pod).map(|member| member.name().to_owned()).collect();
                meaning.actions = at(self.at, vec![Command::Kill { pod, dark: false }]);
            }
            // Version 0.4 took these actions to bring every pod back, and so drew such a block.
            ["forget", pod] if self.list_ring_pages().next().is_none() && self.was_recovery_tried() => {
                self.check_exists(pod)?;
                meaning.doubt = Some(Doubt::NoRingPage);
            }
            ref words if let Some(index) = words.iter().find_map(|word| self.find_gateway(word)) => {
                meaning.actions = at(self.at, vec![parse_gateway_action(words, index)?]);
            }
            ref words if let Some(index) = words.iter().find_map(|word| self.find_missing_gateway(word)) => {
                return Err(ActionError::Cluster(format!(
                    "There is no such gateway. Add a line “gateway: {}” above the first step.",
                    index + 1
                )));
            }
            ref words => meaning.actions = at(self.at, self.parse(words)?),
        }
        Ok(meaning)
    }

    /// With single spaces, and with the engine's selectors.
    fn normalize(&self, text: &str) -> String {
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        let mut text = text.replace(" zone ", " zone:").replace(" group ", " group:");
        // The chart's zone `zone-b` is also just “zone b”.
        for zone in &self.simulation.world.zones {
            if let Some(letter) = zone.strip_prefix("zone-")
                && !self.has_pod(&format!("zone:{letter}"))
            {
                text = format!("{text} ").replace(&format!("zone:{letter} "), &format!("zone:{zone} "));
                text.pop();
            }
        }
        text
    }

    fn parse(&self, words: &[&str]) -> Result<Vec<Command>, ActionError> {
        let named = |pod: &str| self.roster.successor_of(pod);
        let cut = |from: &str, to: &str| Command::Cut { from: named(from), to: named(to) };
        let is_dns = |word: &str| word.eq_ignore_ascii_case("dns") && !self.has_pod(word);
        let command = match *words {
            [verb @ ("stop" | "start"), name] | [verb @ ("stop" | "start"), "the", name] if is_dns(name) => {
                Command::Dns { down: verb == "stop" }
            }
            [verb @ ("kill" | "crash" | "lose"), pod] => {
                Command::Kill { pod: named(pod), dark: verb == "lose" }
            }
            ["restart", pod] => Command::Restart { pod: named(pod) },
            ["stop", pod] => Command::Terminate { pod: named(pod) },
            ["start", pod] => Command::Start { pod: named(pod), rename: None, address: None },
            ["replace", pod] => return self.replace(&named(pod), None),
            ["replace", pod, "with" | "by", name] => return self.replace(&named(pod), Some(name)),
            ["recover", pod] => Command::Recover { pod: named(pod) },
            ["pause", pod] => Command::Pause { pod: named(pod) },
            ["resume", pod] => Command::Resume { pod: named(pod) },
            ["forget", pod] => return self.forget(pod),
            ["flush", pod] => Command::Flush { pod: named(pod) },
            ["lose", "the", "disk" | "disks", "of", pod]
            | ["lose", "disk", "of", pod]
            | ["lose", "disk", pod] => return Ok(self.lose_disk(&named(pod))),
            [verb @ ("fill" | "free"), "the", "disk" | "disks", "of", pod]
            | [verb @ ("fill" | "free"), "disk", "of", pod]
            | [verb @ ("fill" | "free"), "disk", pod] => {
                Command::Disk { pod: named(pod), full: verb == "fill" }
            }
            ["slow", "down", pod] | ["slow", pod] => Command::Slow { pod: named(pod), delay: SLOW_DELAY },
            ["speed", "up", pod] => Command::Slow { pod: named(pod), delay: GoDuration::ZERO },
            ["stop", "the", "object", "store"] => return self.set_object_store(ObjectStoreFault::Everything),
            ["start", "the", "object", "store"] => return self.set_object_store(ObjectStoreFault::Nothing),
            ["fail", "the", "flushes"] | ["fail", "flushes"] => {
                return self.set_object_store(ObjectStoreFault::Writes);
            }
            ["fix", "the", "flushes"] | ["fix", "flushes"] => {
                return self.set_object_store(ObjectStoreFault::Nothing);
            }
            ["cut", pod] => Command::Partition { parts: [self.partition(), vec![vec![named(pod)]]].concat() },
            ["cut", one, "from" | "and", other] | ["cut", one, other] => {
                return Ok(vec![cut(one, other), cut(other, one)]);
            }
            [verb @ ("block" | "unblock" | "open"), "the", "port" | "ports", "of", pod]
            | [
                verb @ ("block" | "unblock" | "open"),
                "the",
                "gossip" | "memberlist",
                "port" | "ports",
                "of",
                pod,
            ] => Command::BlockPort { pod: named(pod), blocked: verb == "block" },
            ["heal"] => Command::Heal {},
            ["set", "the", "clock" | "clocks", "of", pod, ref offset @ ..] => {
                return self.set_clock(&named(pod), parse_clock_offset(offset)?);
            }
            ["fix", "the", "clock" | "clocks", "of", pod] => return self.set_clock(&named(pod), 0),
            ["roll", "out"] | ["rollout"] if !self.restarts.upgrade.is_empty() => {
                return Ok(self.restarts.upgrade.clone());
            }
            ["drain", "the" | "all", "nodes" | "node"] => return self.drain(),
            ["roll", "out", ref group @ ..] | ["rollout", ref group @ ..] => {
                Command::Rollout { group: self.group(group)? }
            }
            ["scale", ref group @ .., "to", count] => {
                let count = count
                    .parse()
                    .map_err(|_| ActionError::Words("expected a whole number of pods".into()))?;
                Command::Scale { group: self.group(group)?, count }
            }
            [verb @ ("stop" | "start"), "the", "store"] => Command::Store { down: verb == "stop" },
            _ => return Err(ActionError::Words(list_choices(&words.join(" ")))),
        };
        Ok(vec![command])
    }

    fn drain(&self) -> Result<Vec<Command>, ActionError> {
        if self.restarts.drain.is_empty() {
            return Err(ActionError::of_cluster(
                "A drain needs cluster lines such as “mode”, Kubernetes, and a disruption budget that allows it.",
            ));
        }
        let sets = self.simulation.world.options.groups.iter().filter(|group| group.target.has_ingester());
        let cordons = sets.map(|set| Command::Cordon { pod: format!("group:{}", set.name) });
        Ok(cordons.chain(self.restarts.drain.iter().cloned()).collect())
    }

    fn set_object_store(&self, fails: ObjectStoreFault) -> Result<Vec<Command>, ActionError> {
        if self.simulation.settings().chunks.is_shared() {
            Ok(vec![Command::ObjectStore { fails }])
        } else {
            Err(ActionError::of_cluster(
                "This cluster keeps its chunks on disks. To give it an object store, write “storage: object-store”.",
            ))
        }
    }

    /// As a Deployment does: the new pod has another name, another address and an empty disk.
    fn replace(&self, selector: &str, chosen_name: Option<&str>) -> Result<Vec<Command>, ActionError> {
        self.check_exists(selector)?;
        let members: Vec<_> = self.roster.select(selector).collect();
        if let Some(name) = chosen_name {
            self.check_new_name(name, members.len())?;
        }

        let first_address = u32::from(Ipv4Addr::new(10, 245, 0, 10));
        let addresses = (first_address..).filter(|address| !self.simulation.world.is_ip_taken(*address));
        let mut actions = Vec::new();
        for (member, address) in members.into_iter().zip(addresses.skip(self.roster.replacement_count())) {
            let pod = || member.name().to_owned();
            if member.process != Process::Killed {
                actions.push(Command::Kill { pod: pod(), dark: false });
            }
            if member.faults.level(Fault::FullDisk) != 0 {
                actions.push(Command::Disk { pod: pod(), full: false });
            }
            let rename = Some(chosen_name.map_or_else(|| name_successor(member), str::to_owned));
            let address = Some(Ipv4Addr::from(address).to_string());
            actions.push(Command::Start { pod: pod(), rename, address });
        }
        Ok(actions)
    }

    fn check_new_name(&self, name: &str, pod_count: usize) -> Result<(), ActionError> {
        if name.len() > 63
            || !name.chars().all(|letter| letter.is_ascii_alphanumeric() || "-._".contains(letter))
        {
            Err(ActionError::Words("expected a name of up to 63 letters, digits and hyphens".into()))
        } else if pod_count > 1 {
            Err(ActionError::of_cluster("Only one pod can have that name. Leave it out, or name one pod."))
        } else if self.roster.members.iter().any(|member| member.has_had(name)) {
            Err(ActionError::of_cluster("The new pod needs a new name. To keep its name, use “restart”."))
        } else {
            Ok(())
        }
    }

    /// The engine only moves a clock by a step, and each pod may need another.
    fn set_clock(&self, selector: &str, offset_millis: i64) -> Result<Vec<Command>, ActionError> {
        self.check_exists(selector)?;
        let step = |member: &Member| {
            let step_ms = offset_millis.saturating_sub(member.faults.level(Fault::WrongClock));
            Command::Clock { pod: member.name().to_owned(), step_ms }
        };
        Ok(self.roster.select(selector).map(step).collect())
    }

    /// For how long a pod flushes when it is stopped.
    fn flush_time(&self) -> Duration {
        let options = &self.simulation.world.options;
        let flushes = options.ingester.flush_on_shutdown || !options.ingester.wal;
        let flush = if flushes { options.ingester.flush_duration.0 } else { Duration::ZERO };
        flush.min(options.deployment.termination_grace_period.0)
    }

    /// By then, a pod that is stopped now has ended.
    pub(super) fn longest_stop(&self) -> Duration {
        const LEAVING_TIME: Duration = Duration::from_secs(3);

        let options = &self.simulation.world.options;
        let last_fault = self.past_actions().rev().find_map(|action| match action {
            Command::ObjectStore { fails } => Some(*fails),
            _ => None,
        });
        if last_fault.is_some_and(|fault| fault != ObjectStoreFault::Nothing) && !self.flush_time().is_zero()
        {
            return options.deployment.termination_grace_period.0;
        }
        self.flush_time() + options.lifecycler.final_sleep.0 + LEAVING_TIME
    }

    /// The simulator ignores the start of a pod that is still stopping.
    pub(super) fn starts_too_early(&self, (at, action): &(Instant, Command)) -> bool {
        let Command::Start { pod, .. } = action else { return false };
        let last_exit = self.simulation.steps().iter().rfind(|step| match &step.command {
            Command::Terminate { pod: other }
            | Command::Kill { pod: other, .. }
            | Command::LoseDisk { pod: other } => other == pod && step.instant() <= *at,
            _ => false,
        });
        last_exit.is_some_and(|step| {
            matches!(step.command, Command::Terminate { .. })
                && at.since(step.instant()) <= self.flush_time() + Duration::from_millis(500)
        })
    }

    fn lose_disk(&self, pod: &str) -> Vec<Command> {
        let mut actions = vec![Command::LoseDisk { pod: pod.into() }];
        let was_filled = |action: &Command| {
            // A zone or a group may have this pod in it.
            let may_be_same = |other: &str| other == pod || other.contains(':') || pod.contains(':');
            matches!(action, Command::Disk { pod: other, full: true } if may_be_same(other))
        };
        if self.is_strict && self.past_actions().any(was_filled) {
            actions.push(Command::Disk { pod: pod.into(), full: false });
        }
        actions
    }

    /// The steps up to now, in the order in which they run.
    fn past_actions(&self) -> impl DoubleEndedIterator<Item = &Command> {
        let steps = self.simulation.steps();
        let ordered = TimedCommand::in_order(steps);
        ordered.filter(|step| step.instant() <= self.at).map(|step| &step.command)
    }

    /// The parts of the network. The first also has the pods that none names.
    fn partition(&self) -> Vec<Vec<String>> {
        let whole = || vec![Vec::new()];
        let rename = |part: &Vec<String>| part.iter().map(|pod| self.roster.successor_of(pod)).collect();
        let latest = self.past_actions().rev().find_map(|action| match action {
            Command::Partition { parts } if !parts.is_empty() => Some(parts.iter().map(rename).collect()),
            Command::Partition { .. } | Command::Heal {} => Some(whole()),
            _ => None,
        });
        latest.unwrap_or_else(whole)
    }

    /// The named group, or else the only one with ingesters.
    fn group(&self, words: &[&str]) -> Result<String, ActionError> {
        let groups = self.simulation.world.options.groups.iter();
        let with_ingesters = groups.filter(|group| !group.foreign && group.target.has_ingester());
        let names: Vec<_> = with_ingesters.map(|group| group.name.as_str()).collect();
        match (words, &names[..]) {
            ([name], _) | ([], [name]) => Ok(name.trim_start_matches("group:").to_owned()),
            _ => Err(ActionError::Cluster(format!("expected the name of one group: {}", names.join(", ")))),
        }
    }

    /// A name stands for its own entry, also if its pod was replaced.
    fn forget(&self, selector: &str) -> Result<Vec<Command>, ActionError> {
        self.check_exists(selector)?;
        let members = &self.roster.members;
        let ids: Vec<_> = if selector.starts_with("zone:") || selector.starts_with("group:") {
            let ingesters = self.roster.select(selector).filter(|member| member.is_ingester());
            ingesters.map(Member::first_name).collect()
        } else if members.iter().any(|member| member.has_had(selector) && !member.is_ingester()) {
            Vec::new()
        } else {
            vec![selector]
        };

        let parts = self.partition();
        let is_cut_off = |member: &Member| parts[1..].iter().flatten().any(|part| member.matches(part));
        let via = self.list_ring_pages().min_by_key(|member| {
            (is_cut_off(member), ids.contains(&member.name()), member.target.has_ingester())
        });
        let via = via.ok_or_else(|| {
            ActionError::of_cluster("no pod is running on whose /ring page you could click Forget")
        })?;
        let forget = |id: &&str| Command::Forget {
            via: via.name().to_owned(),
            ring: "ingester".into(),
            id: (*id).into(),
        };
        Ok(ids.iter().map(forget).collect())
    }

    /// The members whose `/ring` page may respond.
    fn list_ring_pages(&self) -> impl Iterator<Item = &Member> {
        self.roster.members.iter().filter(|member| {
            let target = member.target;
            let shows_ring = target.has_ingester() || target.has_distributor() || target.has_querier();
            shows_ring && !member.is_foreign && member.may_respond()
        })
    }

    fn was_recovery_tried(&self) -> bool {
        self.past_actions().any(|action| {
            matches!(action, Command::Start { .. } | Command::Resume { .. } | Command::Scale { .. })
        })
    }

    fn check_exists(&self, selector: &str) -> Result<(), ActionError> {
        self.simulation.check(&Command::Resume { pod: selector.into() }).map_err(ActionError::of_cluster)
    }

    fn find_gateway(&self, name: &str) -> Option<u8> {
        let mut indices = 0..self.simulation.settings().gateways;
        indices.find(|index| gateway_name(*index) == name).filter(|_| !self.has_pod(name))
    }

    fn find_missing_gateway(&self, name: &str) -> Option<u8> {
        let index = name.rsplit('-').next()?.parse().ok().filter(|index| *index < u8::MAX)?;
        (gateway_name(index) == name && !self.has_pod(name)).then_some(index)
    }

    fn has_pod(&self, selector: &str) -> bool {
        self.roster.select(selector).next().is_some()
    }
}

fn parse_gateway_action(words: &[&str], index: u8) -> Result<Command, ActionError> {
    match words {
        [verb @ ("lose" | "recover"), _] => Ok(Command::Gateway { index, lost: *verb == "lose" }),
        _ => Err(ActionError::of_cluster(
            "Only the loss of a gateway’s node is simulated. Use “lose”, and then wait, or use “recover”.",
        )),
    }
}

/// It only depends on the pod's name, so that it stays the same while a block is edited.
fn name_successor(member: &Member) -> String {
    /// Those that Kubernetes uses.
    const LETTERS: &[u8] = b"bcdfghjklmnpqrstvwxz2456789";

    let first = member.first_name();
    let stem = first.rsplit_once('-').map_or(first, |(stem, _)| stem);
    let hash = xxh64(member.name().as_bytes(), 0).to_le_bytes();
    let suffix = hash[..5].iter().map(|byte| char::from(LETTERS[usize::from(*byte) % LETTERS.len()]));
    format!("{stem}-{}", suffix.collect::<String>())
}

/// In milliseconds, from words such as `2 min behind`.
fn parse_clock_offset(words: &[&str]) -> Result<i64, ActionError> {
    let (time, sign) = match words {
        [time @ .., "ahead" | "forward"] | ["ahead" | "forward", "by", time @ ..] => (time, 1),
        [time @ .., "behind" | "back"] | ["behind" | "back", "by", time @ ..] => (time, -1),
        _ => (&[][..], 0),
    };
    match parse_time(&time.concat()) {
        Some(time) if time <= MAX_CLOCK_ERROR => Ok(sign * time.as_millis() as i64),
        _ => Err(ActionError::Words("expected a time of up to 24h, and then “ahead” or “behind”".into())),
    }
}

/// Only those whose verb was probably meant, if there are any.
fn list_choices(text: &str) -> String {
    let verb_of = |action: &str| action.split(' ').next().unwrap_or_default().to_ascii_lowercase();
    let typed = verb_of(text);
    let is_near = |choice: &&str| typed.len() < 12 && strsim::osa_distance(&verb_of(choice), &typed) <= 1;
    let near: Vec<_> = CHOICES.split(", ").filter(is_near).collect();
    if near.is_empty() {
        format!("expected {CHOICES}, {OTHER_CHOICES}")
    } else {
        format!("expected {}", near.join(", or "))
    }
}
