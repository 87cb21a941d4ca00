//! States that pass by themselves: processes that are starting, joining and leaving.

use super::split::NEWS_TRAVELS;
use crate::base::text::{are, sentences};
use crate::base::time::WallTime;
use crate::doctor::rings::facts::instances::Known;
use crate::doctor::rings::facts::overview::Overview;
use crate::doctor::rings::facts::view::View;
use crate::doctor::rings::pods::next_step::{look_for, progress};
use crate::doctor::rings::wording::{get, names_of};
use crate::doctor::rings::{Finding, First, Readiness, Verdict};
use crate::dskit::ring::{InstanceState, ShownState};

/// What is said of ingesters that are shutting down.
pub(crate) const LEAVES: &str = "A leaving ingester takes no pushes, but answers queries until it has flushed its logs and exited. If its \
                                 process is already gone and unregister_on_shutdown is off, the entry stays LEAVING until the pod \
                                 is back.";

impl Overview<'_> {
    /// All that were asked are starting, so they get no requests.
    pub(crate) fn none_ready(&self) -> Option<Finding> {
        const STARTS: i64 = 180;

        let is_waiting =
            |view: &View<'_>| matches!(view.witness.readiness, Some(Readiness::NotYet | Readiness::Starting));
        let is_lost = self.known.iter().any(|known| known.silence().is_some());
        if is_lost || !self.views.iter().all(is_waiting) || self.held_up().is_some() {
            return None;
        }
        let age = |view: &View<'_>| {
            let own = view.page.desc.ingesters.get(view.own.as_ref()?)?;
            Some(view.now.unix_secs() - own.registered_timestamp)
        };
        let oldest = self.views.iter().filter_map(age).max();
        let names = || self.views.iter().map(|view| view.name.as_str());
        let (ready, until) = match self.views.len() {
            1 => ("isn\u{2019}t ready yet and gets", "it is"),
            _ => ("aren\u{2019}t ready yet and get", "they are"),
        };
        let finding = Finding::new(
            "nobody-ready",
            if oldest.is_some_and(|age| age > STARTS) { Verdict::Act } else { Verdict::Wait },
            format!("{} {ready} no requests until {until}.", names_of(names())),
            "An ingester first replays its write-ahead log and joins the ring. It is ready once all ingesters in the ring are healthy \
             and another 15 seconds have passed.",
            First::look(
                format!("See what {} is waiting for", self.views[0].name),
                get(Some(self.views[0].witness), "ready", ""),
            ),
        );
        Some(finding.about(names()))
    }

    /// Processes that don't get ready while another one's entry is UNHEALTHY. Waiting doesn't change that.
    pub(crate) fn held_up(&self) -> Option<Finding> {
        let is_waiting = |view: &&View<'_>| view.witness.readiness == Some(Readiness::NotYet);
        let waiting = Vec::from_iter(self.views.iter().filter(is_waiting));
        let time_out = self.assumed.ring.heartbeat_timeout;
        let holds =
            |known: &Known| known.is_gone() && waiting.iter().any(|view| view.gives_up(&known.id, time_out));
        let ghosts = self.those(holds);
        let first = ghosts.first()?;
        let names = || waiting.iter().map(|view| view.name.as_str());
        let finding = Finding::new(
            "held-up",
            Verdict::Act,
            format!(
                "{} can\u{2019}t become ready while {} {} UNHEALTHY in the ring.",
                names_of(names()),
                names_of(&ghosts),
                are(ghosts.len())
            ),
            format!(
                "A starting ingester waits until all others are healthy (readiness_check_ring_health), so a rollout stops here. \
                 It continues once {0} is back. If {0} is gone for good, forget its entry on /ring.",
                first.id
            ),
            look_for(first),
        );
        Some(finding.about(names()))
    }

    /// Those in a state that passes by itself.
    pub(crate) fn passing_through(&self) -> Vec<&Known> {
        let shown = |known: &Known| {
            let having = self.views.iter().filter(|view| view.page.desc.ingesters.contains_key(&known.id));
            let states = having.map(|view| view.page.shown_state(&known.id));
            states.min_by_key(|state| *state == ShownState::Unhealthy)
        };
        let is_passing = |known: &Known| {
            let state = shown(known).unwrap_or(ShownState::Unhealthy);
            let is_past = known.state == InstanceState::Active;
            !matches!(state, ShownState::ACTIVE | ShownState::Unhealthy) && !is_past && !known.is_gone()
        };
        self.those(is_passing)
    }

    /// Those that have just joined, and that another process doesn't know yet.
    pub(crate) fn newcomers(&self) -> Vec<&Known> {
        let now = self.now().map_or(0, WallTime::unix_secs);
        let is_unheard = |known: &Known| {
            let lacks = |view: &View<'_>| {
                view.witness.readiness != Some(Readiness::Starting)
                    && !view.page.desc.ingesters.contains_key(&known.id)
            };
            self.views.iter().any(lacks)
        };
        let is_new = |known: &Known| {
            known.answers
                && known.state == InstanceState::Active
                && now - known.registered <= NEWS_TRAVELS
                && is_unheard(known)
        };
        self.those(is_new)
    }

    /// Whether all that isn't ACTIVE has only just registered.
    pub(crate) fn is_joining(&self) -> bool {
        const TAKES: i64 = 60;

        let now = self.now().map_or(0, WallTime::unix_secs);
        let joins = |known: &&Known| {
            matches!(known.state, InstanceState::Pending | InstanceState::Joining)
                && now - known.registered <= TAKES
        };
        let passing = self.passing_through();
        !passing.is_empty() && passing.iter().all(joins)
    }

    /// States that pass by themselves.
    pub(crate) fn passing(&self) -> Option<Finding> {
        let these = self.passing_through();
        let first = these.first()?;
        let reason = |state| match state {
            InstanceState::Leaving => LEAVES,
            InstanceState::Joining | InstanceState::Pending => {
                "A joining ingester becomes ACTIVE within seconds, or once it has replayed its write-ahead log."
            }
            _ => "",
        };
        let mut reasons = Vec::from_iter(these.iter().map(|known| reason(known.state)));
        reasons.sort_unstable();
        reasons.dedup();
        let why = Some(sentences(reasons)).filter(|why| !why.is_empty())?;
        let what = format!("{}.", in_states(&these));
        Some(Finding::new("passing", Verdict::Wait, what, why, progress(&first.id)).about(&these))
    }
}

/// `loki-1 and loki-2 are LEAVING, and loki-3 is JOINING`
pub(crate) fn in_states(these: &[&Known]) -> String {
    clauses(&each_state(these))
}

/// The same with another clause behind it.
pub(crate) fn in_states_and(these: &[&Known], last: String) -> String {
    let mut all = each_state(these);
    all.push(last);
    clauses(&all)
}

/// `a, and b`, `a, b, and c`
fn clauses(all: &[String]) -> String {
    match all {
        [first @ .., last] if !first.is_empty() => format!("{}, and {last}", first.join(", ")),
        _ => all.concat(),
    }
}

/// For each state, who is in it.
fn each_state(these: &[&Known]) -> Vec<String> {
    let mut states = Vec::from_iter(these.iter().map(|known| known.state));
    states.sort_unstable();
    states.dedup();
    let clauses = states.iter().map(|state| {
        let alike = Vec::from_iter(these.iter().filter(|known| known.state == *state));
        format!("{} {} {state}", names_of(&alike), are(alike.len()))
    });
    clauses.collect()
}
