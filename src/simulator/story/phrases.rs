//! Commands as things that happen, or that happened, and whom they concern.

use std::time::Duration;

use crate::base::text::plain_plural;
use crate::sim::{Command, Simulation, Span, StoreKind};

/// What the store of the rings is called.
pub(crate) fn store_name(simulation: &Simulation) -> &'static str {
    match simulation.world.options.store {
        StoreKind::Consul => "Consul",
        StoreKind::Etcd => "etcd",
        StoreKind::Memberlist | StoreKind::Inmemory => "the central store",
    }
}

/// The same as [`clause`], with the words of the journal where there are no others.
pub(crate) fn in_words(command: &Command, is_past: bool, store: &str) -> String {
    clause(command, is_past, store).unwrap_or_else(|| command.describe())
}

/// The pods that a command is about, by number.
pub(crate) fn concerned(command: &Command, simulation: &Simulation) -> Vec<u32> {
    let names = match command {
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
    names.into_iter().filter_map(|name| simulation.selected(name).ok()).flatten().collect()
}

/// `ingester-4 is killed`, `ingester-4 was killed`. `store` is what the store of the rings is called. `None` for
/// commands that only the journal has words for.
pub(crate) fn clause(command: &Command, is_past: bool, store: &str) -> Option<String> {
    let verb = |now: &'static str, past: &'static str| if is_past { past } else { now };
    let (is, goes, comes) = (verb("is", "was"), verb("goes", "went"), verb("comes", "came"));
    Some(match command {
        Command::Kill { pod, dark: false } => format!("{} {is} killed", who(pod)),
        Command::Kill { pod, dark: true } => format!("{} {goes} down with its node", who(pod)),
        Command::Terminate { pod } => format!("{} {is} shut down", who(pod)),
        Command::Start { pod, .. } => format!("{} {} again", who(pod), verb("starts", "started")),
        Command::Pause { pod } => format!("{} {is} paused", who(pod)),
        Command::Resume { pod } => format!("{} {}", who(pod), verb("resumes", "resumed")),
        Command::Clock { pod, step_ms } => {
            let way = if *step_ms < 0 { "back" } else { "ahead" };
            let step = Duration::from_millis(step_ms.unsigned_abs());
            let step = if step < Duration::from_secs(1) { Span(step).to_string() } else { span(step) };
            format!("the clock of {pod} {} {way} by {step}", verb("jumps", "jumped"))
        }
        Command::Partition { .. } => format!("the network {is} cut"),
        Command::Cut { from, to } => format!("the traffic from {} to {} {is} cut", who(from), who(to)),
        Command::Mend { from, to } => format!("the link from {} to {} {is} repaired", who(from), who(to)),
        Command::BlockPort { pod, blocked } => {
            format!(
                "the memberlist port of {} {is} {}",
                who(pod),
                if *blocked { "blocked" } else { "opened" }
            )
        }
        Command::Heal {} => format!("the network {is} healed"),
        Command::Store { down: true } => format!("{store} {goes} down"),
        Command::Store { down: false } => format!("{store} {comes} back"),
        Command::Dns { down: true } => format!("DNS {goes} down"),
        Command::Dns { down: false } => format!("DNS {comes} back"),
        Command::Bind { pod, .. } => {
            format!("{} {} another bind address for its next start", who(pod), verb("gets", "got"))
        }
        Command::Rollout { group } => format!("a rolling restart of {group} {}", verb("begins", "began")),
        Command::OperatorRollout { .. } => {
            format!("a rolling restart, zone after zone, {}", verb("begins", "began"))
        }
        Command::Scale { group, count } => {
            format!("{group} {is} scaled to {}", plain_plural(*count, "pod"))
        }
        Command::Forget { id, .. } => format!("the entry of {id} {is} forgotten"),
        _ => return None,
    })
}

/// A length of time as people say it: `47 s`, `3 min`.
pub(crate) fn span(time: Duration) -> String {
    match (time + Duration::from_millis(500)).as_secs() {
        seconds @ 0..120 => format!("{seconds} s"),
        seconds @ 120..7_200 => format!("{} min", seconds / 60),
        seconds @ 7_200..172_800 => format!("{} h", seconds / 3_600),
        seconds => format!("{} days", seconds / 86_400),
    }
}

/// A pod, or all pods of a zone or group, as commands name them.
fn who(pod: &str) -> String {
    match pod.split_once(':') {
        Some(("zone", zone)) => format!("every pod in {zone}"),
        Some((_, group)) => format!("every {group} pod"),
        None => pod.to_owned(),
    }
}
