//! Words events: as short sentences in the present or future tense, and as the markers of the timeline.

use std::sync::Arc;

use ringside_draw::palette::Role;
use ringside_draw::pods::unit::Unit;
use ringside_draw::table::natural_cmp;
use ringside_draw::timeline::{LineLevel, Marker};
use ringside_engine::base::sort;
use ringside_engine::base::text::{capitalize_ascii, format_list, plural};
use ringside_engine::base::time::Instant;
use ringside_engine::loki::service::ServiceLevel;
use ringside_engine::sim::{Command, Pod, Simulation, TimedCommand};

use super::events::{Event, EventKind, pod_verb};
use crate::run::pod_events::PodChange;
use crate::story::ingester_names::{MAX_NAMES, list_ingesters};
use crate::story::is_by_user;
use crate::story::phrases::{Nouns, Tense, clause_in_tense, describe_plainly};
use crate::story::sentences::Phrase;

impl Event {
    /// The event as a sentence, in the future tense if `simulation` hasn't reached it. `previous` is the event
    /// that the reader has just read.
    pub fn describe(&self, previous: Option<&Self>, simulation: &Simulation) -> String {
        let tense = if self.at > simulation.now() { Tense::Future } else { Tense::Present };
        match &self.kind {
            EventKind::Command(step) => {
                let is_by_user = tense == Tense::Present && is_by_user(self.at);
                describe_step(step, &self.pods, tense, is_by_user, simulation)
            }
            EventKind::Pods(change) => {
                let is_only_loss = simulation.pods.iter().filter(|pod| !pod.is_responsive()).count() <= 1;
                let is_known = is_only_loss
                    && self.pods.len() == 1
                    && previous.is_some_and(|event| event.pods == self.pods);
                let pods = if is_known { Phrase::words("it") } else { name_pods(&self.pods, simulation) };
                let text = describe_change(*change, &pods, self.pods.len(), tense);
                let [first, last] = [self.at, self.last_at].map(|at| at.format_stopwatch(0));
                if first == last { text } else { format!("{text}, the last at {last}") }
            }
            EventKind::Lines(level) => describe_lines(*level, tense),
            EventKind::Requests(requests, level) => {
                let some = if *level == ServiceLevel::SomeFail { "some " } else { "" };
                let requests = match requests {
                    [true, true] => "pushes and queries",
                    [true, false] => "pushes",
                    [false, _] => "queries",
                };
                let will = if tense == Tense::Future { "will " } else { "" };
                let verb = if level.has_failures() { "fail" } else { "work again" };
                capitalize_ascii(&format!("{some}{requests} {will}{verb}"))
            }
        }
    }

    /// A past event, for a reader who didn't cause it.
    pub(crate) fn report(&self, simulation: &Simulation) -> String {
        match &self.kind {
            EventKind::Command(step) => describe_step(step, &self.pods, Tense::Present, false, simulation),
            _ => self.describe(None, simulation),
        }
    }

    /// The colour of the event's dot.
    pub fn role(&self) -> Role {
        match &self.kind {
            EventKind::Command(step) if step.command.is_harmful() && !is_routine(&step.command) => Role::Bad,
            EventKind::Requests(_, level) if level.has_failures() => Role::Bad,
            EventKind::Pods(PodChange::Killed | PodChange::KilledInFlush | PodChange::Crashed) => Role::Bad,
            EventKind::Pods(PodChange::Suspected | PodChange::Dead | PodChange::Unhealthy) => Role::Warn,
            EventKind::Lines(LineLevel::Lost) => Role::Bad,
            EventKind::Lines(level) if *level != LineLevel::Safe => Role::Warn,
            _ => Role::LineStrong,
        }
    }

    /// The event on the timeline, unless that shows it in its lanes or it is routine.
    pub fn marker(&self) -> Option<Marker<'static>> {
        let label = match &self.kind {
            EventKind::Command(step) => match step.command {
                Command::Partition { .. } | Command::Cut { .. } => "cut",
                Command::Heal {} | Command::Mend { .. } => "healed",
                Command::Scale { .. } => "scaled",
                Command::Rollout { .. } | Command::OperatorRollout { .. } => "rollout",
                Command::Dns { down: true } => "DNS down",
                Command::Store { down: true } => "store down",
                Command::Dns { down: false } | Command::Store { down: false } => "back",
                Command::LoseDisk { .. } => "disk lost",
                Command::Flush { .. } => "flushed",
                Command::Shutdown { flush: true, .. } => "drained",
                Command::Shutdown { .. } => "shut down",
                Command::Skip { .. } => "wait",
                Command::ObjectStore { .. } if step.command.is_harmful() => "object store fails",
                Command::Slow { .. } if step.command.is_harmful() => "slow",
                Command::Gateway { lost: true, .. } => "gateway lost",
                Command::ObjectStore { .. } | Command::Slow { .. } | Command::Gateway { .. } => "back",
                _ => pod_verb(step).map_or("", |(_, participle)| participle),
            },
            EventKind::Requests(..)
            | EventKind::Lines(_)
            | EventKind::Pods(PodChange::Ready | PodChange::Stopped) => return None,
            EventKind::Pods(PodChange::Restarted) => "restarted",
            EventKind::Pods(PodChange::Killed | PodChange::KilledInFlush) => "killed",
            EventKind::Pods(PodChange::Crashed) => "crashed",
            EventKind::Pods(PodChange::Suspected) => "suspected",
            EventKind::Pods(PodChange::Dead) => "dead",
            EventKind::Pods(PodChange::Unhealthy) => "UNHEALTHY",
        };
        Some(Marker { at: self.at, label, role: self.role() })
    }
}

/// The events up to `now` and the next few, as a range of `events`.
pub fn events_around(events: &[Event], now: Instant) -> std::ops::Range<usize> {
    /// The list scrolls, so this only keeps a run of many hours from slowing the page down.
    const MAX_PAST: usize = 200;
    const MAX_FUTURE: usize = 3;

    let past_count = events.partition_point(|event| event.at <= now);
    past_count.saturating_sub(MAX_PAST)..events.len().min(past_count + MAX_FUTURE)
}

const fn is_routine(command: &Command) -> bool {
    matches!(
        command,
        Command::Shutdown { flush: true, .. }
            | Command::Terminate { .. }
            | Command::Rollout { .. }
            | Command::OperatorRollout { .. }
    )
}

fn describe_step(
    step: &TimedCommand,
    pods: &[Arc<str>],
    tense: Tense,
    is_by_user: bool,
    simulation: &Simulation,
) -> String {
    match (pod_verb(step).filter(|_| !pods.is_empty()), &step.command) {
        (Some((verb, _)), _) if is_by_user => format!("You {verb} {}", name_pods(pods, simulation)),
        (Some((_, participle)), _) => {
            name_pods(pods, simulation).then(to_be(pods.len(), tense)).then(participle).at_start()
        }
        (None, Command::Partition { .. }) if is_by_user => "You cut the network".into(),
        (None, Command::Heal {}) if is_by_user => "You heal the network".into(),
        (None, Command::LoseDisk { .. }) if !pods.is_empty() => {
            let disks = if pods.len() == 1 { "disk" } else { "disks" };
            format!("The {disks} of {} {} lost", name_pods(pods, simulation), to_be(pods.len(), tense))
        }
        (None, command) => {
            if let Some(clause) = clause_in_tense(command, tense, &Nouns::of(simulation)) {
                return clause.at_start();
            }
            let text = describe_plainly(command, Unit::of(simulation));
            // A pod's name keeps its case.
            if pods.iter().any(|pod| text.starts_with(&**pod)) { text } else { capitalize_ascii(&text) }
        }
    }
}

/// A `count` of 0 stands for the first pod on the other side of a cut network. The last may follow minutes later.
fn describe_change(change: PodChange, pods: &Phrase, count: usize, tense: Tense) -> String {
    let verb = |base: &str, third_person: &str, subject_count: usize| match tense {
        Tense::Future => format!("will {base}"),
        _ if subject_count == 1 => third_person.to_owned(),
        _ => base.to_owned(),
    };
    let opinion = |holder: &str, base: &str, complement: &str| match count {
        0 => format!("{holder} {} to {base} the other side{complement}", verb("begin", "begins", 1)),
        _ => format!("{holder} {} {pods}{complement}", verb(base, &format!("{base}s"), 1)),
    };
    let (subject, is) = (pods.at_start(), to_be(count, tense));
    match change {
        PodChange::Ready => format!("{subject} {is} ready"),
        PodChange::Killed => format!("{subject} {is} killed"),
        PodChange::KilledInFlush => {
            format!("{subject} {is} killed, because the flush outlasts the grace period")
        }
        PodChange::Restarted => format!("{subject} {}", verb("restart", "restarts", count)),
        PodChange::Stopped => format!("{subject} {}", verb("stop", "stops", count)),
        PodChange::Crashed => format!("{subject} {}", verb("crash", "crashes", count)),
        PodChange::Suspected if tense == Tense::Present && count > 0 => {
            format!("No answer to pings: {pods} {is} suspected")
        }
        PodChange::Suspected => opinion("Gossip", "suspect", ""),
        PodChange::Dead => opinion("Gossip", "declare", " dead"),
        PodChange::Unhealthy => opinion("The ring", "show", " as UNHEALTHY"),
    }
}

fn describe_lines(level: LineLevel, tense: Tense) -> String {
    let are = to_be(2, tense);
    match level {
        LineLevel::Safe => format!("All log lines {are} safe again"),
        LineLevel::NoneAccepted => format!("No log lines {are} accepted"),
        LineLevel::Unknown => "The run can’t tell whether log lines are safe".to_owned(),
        LineLevel::Offline => format!("Some log lines {are} out of reach"),
        LineLevel::Dropped => "Clients may drop refused log lines".to_owned(),
        LineLevel::Hidden => format!("Some log lines {are} hidden"),
        LineLevel::Lost => format!("Log lines {are} lost"),
    }
}

const fn to_be(count: usize, tense: Tense) -> &'static str {
    match (tense, count) {
        (Tense::Future, _) => "will be",
        (_, 1) => "is",
        _ => "are",
    }
}

/// For example, `all 6 ingesters`, `querier-0`, or `ingester-1 and 2 other pods`.
fn name_pods(pods: &[Arc<str>], simulation: &Simulation) -> Phrase {
    let mut names: Vec<&str> = pods.iter().map(|name| &**name).collect();
    sort::by(&mut names, |a, b| natural_cmp(a, b));
    names.dedup();
    // Most pods that have been renamed, or don't exist yet, are ingesters.
    let (ingesters, others): (Vec<&str>, Vec<&str>) =
        names.into_iter().partition(|name| simulation.pod(name).is_none_or(Pod::is_ingester));
    let is_all = ingesters.len() > 1
        && ingesters.len() == simulation.pods.iter().filter(|pod| pod.is_ingester()).count()
        && ingesters.iter().all(|name| simulation.pod(name).is_some());
    let numbers: Vec<_> = ingesters.iter().filter_map(|name| name.strip_prefix("ingester-")).collect();
    let unit = Unit::of(simulation);
    let phrase = match ingesters.len() {
        0 if others.len() <= 2 => return Phrase::name(format_list(&others)),
        0 => return Phrase::name(unit.count(others.len())),
        2 if is_all => Phrase::words("both ingesters"),
        count if is_all => Phrase::words(format!("all {}", plural(count as u64, "ingester"))),
        count @ 2..=MAX_NAMES if numbers.len() == count && simulation.world.zones.len() <= 1 => {
            Phrase::words(format!("ingesters {}", format_list(&numbers)))
        }
        _ => list_ingesters(&ingesters, simulation),
    };
    if others.is_empty() {
        phrase
    } else {
        phrase.then("and").then(&plural(others.len() as u64, &format!("other {unit}")))
    }
}
