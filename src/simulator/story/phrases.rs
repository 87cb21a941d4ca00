//! Describes commands as clauses in the present or past tense, and finds the pods that a command affects.

use std::time::Duration;

use crate::base::text::plural_without_separators;
use crate::base::time::DurationStyle;
use crate::sim::{Command, GoDuration, Simulation, StoreKind};

/// The display name of the store that holds the rings.
pub(crate) fn store_name(simulation: &Simulation) -> &'static str {
    match simulation.world.options.store {
        StoreKind::Consul => "Consul",
        StoreKind::Etcd => "etcd",
        StoreKind::Memberlist | StoreKind::Inmemory => "the central store",
    }
}

/// Like `command_clause`, but falls back to the journal's description of the command.
pub(crate) fn describe_command(command: &Command, is_past: bool, store_label: &str) -> String {
    command_clause(command, is_past, store_label).unwrap_or_else(|| command.describe())
}

/// The indices of the pods that a command affects.
pub(crate) fn affected_pods(command: &Command, simulation: &Simulation) -> Vec<u32> {
    let selectors = match command {
        Command::Kill { pod, .. }
        | Command::Terminate { pod }
        | Command::Start { pod, .. }
        | Command::Pause { pod }
        | Command::Resume { pod }
        | Command::Clock { pod, .. }
        | Command::BlockPort { pod, .. }
        | Command::Disk { pod, .. }
        | Command::Bind { pod, .. }
        | Command::Forget { id: pod, .. } => vec![pod],
        Command::Cut { from, to }
        | Command::Clog { from, to, .. }
        | Command::LinkLoss { from, to, .. }
        | Command::Mend { from, to } => vec![from, to],
        _ => Vec::new(),
    };
    selectors.into_iter().filter_map(|selector| simulation.select_pods(selector).ok()).flatten().collect()
}

/// Describes a command as a clause, such as `ingester-4 is killed` or `ingester-4 was killed`. `store_label`
/// is the display name of the rings' store. Returns `None` for commands that only have a journal description.
pub(crate) fn command_clause(command: &Command, is_past: bool, store_label: &str) -> Option<String> {
    let tense = |present: &'static str, past: &'static str| if is_past { past } else { present };
    let (is, goes, comes) = (tense("is", "was"), tense("goes", "went"), tense("comes", "came"));
    Some(match command {
        Command::Kill { pod, dark: false } => format!("{} {is} killed", describe_target(pod)),
        Command::Kill { pod, dark: true } => format!("{} {goes} down with its node", describe_target(pod)),
        Command::Terminate { pod } => format!("{} {is} shut down", describe_target(pod)),
        Command::Start { pod, .. } => {
            format!("{} {} again", describe_target(pod), tense("starts", "started"))
        }
        Command::Pause { pod } => format!("{} {is} paused", describe_target(pod)),
        Command::Resume { pod } => format!("{} {}", describe_target(pod), tense("resumes", "resumed")),
        Command::Clock { pod, step_ms } => {
            let direction = if *step_ms < 0 { "back" } else { "ahead" };
            let step = Duration::from_millis(step_ms.unsigned_abs());
            let step = if step < Duration::from_secs(1) {
                GoDuration(step).to_string()
            } else {
                DurationStyle::Elapsed.format(step)
            };
            format!("the clock of {pod} {} {direction} by {step}", tense("jumps", "jumped"))
        }
        Command::Partition { .. } => format!("the network {is} cut"),
        Command::Cut { from, to } => {
            format!("the traffic from {} to {} {is} cut", describe_target(from), describe_target(to))
        }
        Command::Mend { from, to } => {
            format!("the link from {} to {} {is} repaired", describe_target(from), describe_target(to))
        }
        Command::BlockPort { pod, blocked } => {
            format!(
                "the memberlist port of {} {is} {}",
                describe_target(pod),
                if *blocked { "blocked" } else { "opened" }
            )
        }
        Command::Heal {} => format!("the network {is} healed"),
        Command::Store { down: true } => format!("{store_label} {goes} down"),
        Command::Store { down: false } => format!("{store_label} {comes} back"),
        Command::Dns { down: true } => format!("DNS {goes} down"),
        Command::Dns { down: false } => format!("DNS {comes} back"),
        Command::Bind { pod, .. } => {
            format!(
                "{} {} another bind address for its next start",
                describe_target(pod),
                tense("gets", "got")
            )
        }
        Command::Rollout { group } => format!("a rolling restart of {group} {}", tense("begins", "began")),
        Command::OperatorRollout { .. } => {
            format!("a rolling restart, zone after zone, {}", tense("begins", "began"))
        }
        Command::Scale { group, count } => {
            format!("{group} {is} scaled to {}", plural_without_separators(*count, "pod"))
        }
        Command::Forget { id, .. } => format!("the entry of {id} {is} forgotten"),
        _ => return None,
    })
}

/// Describes a command's target: one pod, or all pods of a zone or group.
fn describe_target(selector: &str) -> String {
    match selector.split_once(':') {
        Some(("zone", zone)) => format!("every pod in {zone}"),
        Some((_, group)) => format!("every {group} pod"),
        None => selector.to_owned(),
    }
}
