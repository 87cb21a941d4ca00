//! Writes the engine's commands as the values of `do` lines. `schedule/actions.rs` reads them.

use ringside_engine::sim::{Command, GoDuration, ObjectStoreFault, gateway_name};
use ringside_simulator::actions::menu::SLOW_DELAY;

/// The more readable a line is, the more its meaning depends on the lines before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Wording {
    /// Leaves out the name of the ingesters' group, which only works if they are all meant.
    Brief,
    Usual,
    /// Has JSON for a partition and for Forget, whose words don't name all parts or the pod that is asked.
    Exact,
}

/// Writes the actions of one run, in their order.
pub(super) struct ActionWriter {
    wording: Wording,
    /// The parts of the network that earlier lines have cut off.
    cut_off: Vec<Vec<String>>,
}

impl ActionWriter {
    pub(super) const fn new(wording: Wording) -> Self {
        Self { wording, cut_off: Vec::new() }
    }

    pub(super) fn write(&mut self, action: &Command) -> Option<String> {
        match action {
            _ if self.wording == Wording::Exact => write_plain(action),
            Command::Forget { ring, id, .. } if ring == "ingester" => Some(write_words("forget", id)),
            Command::Partition { parts } => self.write_cut(parts).or_else(|| write_plain(action)),
            Command::Heal {} => {
                self.cut_off.clear();
                write_plain(action)
            }
            _ => write_plain(action),
        }
    }

    /// `None` unless one more pod or zone is cut off from the rest.
    fn write_cut(&mut self, parts: &[Vec<String>]) -> Option<String> {
        let new_parts: Vec<_> =
            parts.iter().filter(|part| !self.cut_off.contains(part)).map(Vec::as_slice).collect();
        let ([_, [pod]] | [[pod], _]) = new_parts[..] else { return None };
        self.cut_off.push(vec![pod.clone()]);
        Some(write_words("cut", pod))
    }
}

/// Whether the command that a line stands for does what the user did.
pub(super) fn does_the_same(written: &Command, done: &Command) -> bool {
    match (written, done) {
        // A block picks the pod whose `/ring` page it uses.
        (Command::Forget { ring, id, .. }, Command::Forget { ring: done_ring, id: done_id, .. }) => {
            ring == done_ring && id == done_id
        }
        // A block doesn't list the pods that stay together.
        (Command::Partition { parts }, Command::Partition { parts: done_parts }) => {
            parts.len() == done_parts.len()
                && parts.iter().all(|part| part.is_empty() || done_parts.contains(part))
        }
        _ => written == done,
    }
}

fn write_words(verb: &str, target: &str) -> String {
    format!("{verb} {}", target.replace("zone:", "zone ").replace("group:", "group "))
}

/// Actions whose words mean the same in every run.
fn write_plain(action: &Command) -> Option<String> {
    let (verb, target) = match action {
        Command::Kill { pod, dark } => (if *dark { "lose" } else { "kill" }, &**pod),
        Command::Terminate { pod } => ("stop", &**pod),
        Command::Start { pod, rename: None, address: None } => ("start", &**pod),
        Command::Pause { pod } => ("pause", &**pod),
        Command::Resume { pod } => ("resume", &**pod),
        Command::Disk { pod, full: true } => ("fill the disk of", &**pod),
        Command::Disk { pod, full: false } => ("free the disk of", &**pod),
        Command::Rollout { group } => ("roll out", &**group),
        Command::Scale { group, count } => {
            return Some(format!("scale {group} to {count}"));
        }
        Command::Heal {} => return Some("heal".to_owned()),
        Command::Store { down } => (if *down { "stop" } else { "start" }, "the store"),
        Command::Dns { down } => (if *down { "stop" } else { "start" }, "DNS"),
        Command::BlockPort { pod, blocked: true } => ("block the port of", &**pod),
        Command::BlockPort { pod, blocked: false } => ("unblock the port of", &**pod),
        Command::Gateway { index, lost } => {
            return Some(format!("{} {}", if *lost { "lose" } else { "recover" }, gateway_name(*index)));
        }
        Command::Recover { pod } => ("recover", &**pod),
        Command::LoseDisk { pod } => ("lose the disk of", &**pod),
        Command::Slow { pod, delay: SLOW_DELAY } => ("slow down", &**pod),
        Command::Slow { pod, delay: GoDuration::ZERO } => ("speed up", &**pod),
        Command::ObjectStore { fails: ObjectStoreFault::Everything } => ("stop", "the object store"),
        Command::ObjectStore { fails: ObjectStoreFault::Writes } => ("fail", "the flushes"),
        Command::ObjectStore { fails: ObjectStoreFault::Nothing } => ("start", "the object store"),
        Command::Flush { pod } => ("flush", &**pod),
        _ => return serde_json::to_string(action).ok(),
    };
    Some(write_words(verb, target))
}
