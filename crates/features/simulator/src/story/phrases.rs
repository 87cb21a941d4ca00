//! Describes commands as clauses in any tense, and finds the pods that a command affects.

use std::time::Duration;

use ringside_draw::pods::unit::Unit;
use ringside_engine::base::text::{format_short_list, format_short_percent, plural_without_separators};
use ringside_engine::base::time::DurationStyle;
use ringside_engine::sim::{Command, GoDuration, Simulation, StoreKind};

use super::ingester_names::MAX_NAMES;
use super::sentences::Phrase;

const CENTRAL_STORE: &str = "the central store";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tense {
    Present,
    Past,
    Future,
}

/// What a run calls the things that its commands act on.
pub(crate) struct Nouns {
    /// The store that holds the rings.
    store: Phrase,
    unit: Unit,
}

impl Nouns {
    pub(crate) fn of(simulation: &Simulation) -> Self {
        Self { store: store_name(simulation), unit: Unit::of(simulation) }
    }
}

/// The display name of the store that holds the rings.
pub(crate) fn store_name(simulation: &Simulation) -> Phrase {
    match simulation.world.options.store {
        StoreKind::Consul => Phrase::name("Consul"),
        StoreKind::Etcd => Phrase::name("etcd"),
        StoreKind::Memberlist | StoreKind::Inmemory => Phrase::words(CENTRAL_STORE),
    }
}

/// Like `command_clause`, but falls back to the journal's description of the command.
pub(crate) fn describe_command(command: &Command, is_past: bool, nouns: &Nouns) -> String {
    command_clause(command, is_past, nouns)
        .map_or_else(|| describe_plainly(command, nouns.unit), |clause| clause.to_string())
}

/// The journal's description, which calls every unit a pod.
pub(crate) fn describe_plainly(command: &Command, unit: Unit) -> String {
    command.describe().replacen("each pod of", &format!("each {unit} of"), 1)
}

/// A command as an item of a list, in which it must differ from the others: a cut says whom it isolates.
pub fn command_label(command: &Command, unit: Unit) -> String {
    let clause = describe_command(command, false, &Nouns { store: Phrase::words(CENTRAL_STORE), unit });
    let Command::Partition { parts } = command else { return clause };
    // The first part is the rest of the cluster.
    let isolated = parts.iter().skip(1).flatten();
    let isolated: Vec<_> = isolated.map(|selector| describe_selector(selector, unit).to_string()).collect();
    if isolated.is_empty() {
        clause
    } else {
        format!("{clause}, isolating {}", format_short_list(&isolated, MAX_NAMES))
    }
}

/// For example, `54 s`, with a space at which no line breaks.
pub(crate) fn format_duration(duration: Duration) -> String {
    DurationStyle::Elapsed.format(duration).replace(' ', "\u{a0}")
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
        | Command::Forget { id: pod, .. }
        | Command::LoseDisk { pod }
        | Command::Flush { pod }
        | Command::PrepareShutdown { pod }
        | Command::Shutdown { pod, .. }
        | Command::Configure { pod, .. }
        | Command::Slow { pod, .. }
        | Command::Recover { pod }
        | Command::Cordon { pod }
        | Command::Restart { pod } => vec![pod],
        Command::Cut { from, to }
        | Command::Clog { from, to, .. }
        | Command::LinkLoss { from, to, .. }
        | Command::Mend { from, to } => vec![from, to],
        _ => Vec::new(),
    };
    selectors.into_iter().filter_map(|selector| simulation.select_pods(selector).ok()).flatten().collect()
}

/// Describes a command as a clause, such as `ingester-4 is killed` or `ingester-4 was killed`. Returns `None`
/// for commands without a selector, whose description in the journal can be shown as it is.
pub(crate) fn command_clause(command: &Command, is_past: bool, nouns: &Nouns) -> Option<Phrase> {
    clause_in_tense(command, if is_past { Tense::Past } else { Tense::Present }, nouns)
}

pub(crate) fn clause_in_tense(command: &Command, tense: Tense, nouns: &Nouns) -> Option<Phrase> {
    let Nouns { store, unit } = nouns;
    let describe_target = |selector: &str| describe_selector(selector, *unit);
    let tense = |forms: [&'static str; 3]| forms[tense as usize];
    let (is, goes) = (tense(["is", "was", "will be"]), tense(["goes", "went", "will go"]));
    let (comes, begins) = (tense(["comes", "came", "will come"]), tense(["begins", "began", "will begin"]));
    let (starts, gets) = (tense(["starts", "started", "will start"]), tense(["gets", "got", "will get"]));
    let link = |from: &str, to: &str| {
        Phrase::words(format!("the link from {} to {}", describe_target(from), describe_target(to)))
    };
    let part_of = |part: &str, pod: &str| Phrase::words(format!("the {part} of {}", describe_target(pod)));
    let losing = |millionths: u32| {
        format!("to lose {} of its packets", format_short_percent(f64::from(millionths) / 1e4))
    };
    Some(match command {
        Command::Kill { pod, dark: false } => describe_target(pod).then(is).then("killed"),
        Command::Kill { pod, dark: true } => {
            describe_target(pod).then(goes).then("down with its").then(unit.host())
        }
        Command::Terminate { pod } => describe_target(pod).then(is).then("shut down"),
        Command::Start { pod, .. } => describe_target(pod).then(starts).then("again"),
        Command::Pause { pod } => describe_target(pod).then(is).then("paused"),
        Command::Resume { pod } => describe_target(pod).then(tense(["resumes", "resumed", "will resume"])),
        Command::Clock { pod, step_ms } => {
            let direction = if *step_ms < 0 { "back" } else { "ahead" };
            let step = Duration::from_millis(step_ms.unsigned_abs());
            let step = if step < Duration::from_secs(1) {
                GoDuration(step).to_string()
            } else {
                format_duration(step)
            };
            let jumps = tense(["jumps", "jumped", "will jump"]);
            part_of("clock", pod).then(jumps).then(&format!("{direction} by {step}"))
        }
        Command::Partition { .. } => Phrase::words(format!("the network {is} cut")),
        Command::Cut { from, to } => link(from, to).then(is).then("cut"),
        Command::Mend { from, to } => link(from, to).then(is).then("repaired"),
        Command::Clog { from, to, delay } => link(from, to).then(gets).then(&format!("{delay} slower")),
        Command::LinkLoss { from, to, millionths } => link(from, to).then(starts).then(&losing(*millionths)),
        Command::Loss { millionths: 0 } => {
            Phrase::words("the packet loss").then(tense(["ends", "ended", "will end"]))
        }
        Command::Loss { millionths } => Phrase::words("the network").then(starts).then(&losing(*millionths)),
        Command::BlockPort { pod, blocked } => {
            part_of("memberlist port", pod).then(is).then(if *blocked { "blocked" } else { "opened" })
        }
        Command::Disk { pod, full } => {
            part_of("disk", pod).then(is).then(if *full { "filled" } else { "freed" })
        }
        Command::WalReplay { pod, takes } => part_of("WAL replay", pod).then(&format!("{is} set to {takes}")),
        Command::FinalSleep { pod, takes } => {
            part_of("final_sleep", pod).then(&format!("{is} set to {takes}"))
        }
        Command::Init { pod, takes, modules } => {
            part_of("startup", pod).then(&format!("{is} set to {takes}, and {modules} for its modules"))
        }
        Command::Ready { pod } => part_of("readiness", pod).then(is).then("checked"),
        Command::Heal {} => Phrase::words(format!("the network {is} healed")),
        Command::Store { down: true } => store.clone().then(goes).then("down"),
        Command::Store { down: false } => store.clone().then(comes).then("back"),
        Command::Dns { down: true } => Phrase::name(format!("DNS {goes} down")),
        Command::Dns { down: false } => Phrase::name(format!("DNS {comes} back")),
        Command::Bind { pod, .. } => {
            describe_target(pod).then(gets).then("another bind address for its next start")
        }
        Command::Rollout { group } => Phrase::words(format!("a rolling restart of {group} {begins}")),
        Command::OperatorRollout { .. } => {
            Phrase::words(format!("a rolling restart, zone after zone, {begins}"))
        }
        Command::Scale { group, count } => {
            Phrase::name(format!("{group} {is} scaled to {}", plural_without_separators(*count, unit.noun())))
        }
        Command::Forget { id, .. } => Phrase::words(format!("the entry of {id} {is} forgotten")),
        _ => return None,
    })
}

/// Describes a command's target: one pod, or all pods of a zone or group.
fn describe_selector(selector: &str, unit: Unit) -> Phrase {
    match selector.split_once(':') {
        Some(("zone", zone)) => Phrase::words(format!("every {unit} in {zone}")),
        Some((_, group)) => Phrase::words(format!("every {group} {unit}")),
        None => Phrase::name(selector),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_name_zones_and_groups_in_words() {
        for (json, label) in [
            (
                r#"{"kill": {"pod": "zone:zone-a", "dark": true}}"#,
                "every pod in zone-a goes down with its node",
            ),
            (
                r#"{"partition": {"parts": [[], ["a-0", "a-1"]]}}"#,
                "the network is cut, isolating a-0 and a-1",
            ),
            (
                r#"{"disk": {"pod": "group:ingester", "full": true}}"#,
                "the disk of every ingester pod is filled",
            ),
            (r#"{"loss": {"millionths": 100000}}"#, "the network starts to lose 10\u{202f}% of its packets"),
        ] {
            assert_eq!(command_label(&Command::parse(json).unwrap(), Unit::Pod), label);
        }
    }
}
