//! Narrates the ingesters that are missing: how they went, and what the ring shows of them.

use std::time::Duration;

use ringside_draw::ring::IngesterView;
use ringside_draw::snapshot::{Phase, ProcessState};
use ringside_draw::timeline::LineLevel;
use ringside_engine::base::text::is_or_are;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::ring::InstanceState;
use ringside_engine::sim::{ExitReason, Simulation};

use super::{Narrator, by_count, format_names};
use crate::story::ingester_names::format_ingester_count;
use crate::story::phrases::format_duration;
use crate::story::prelude;
use crate::story::sentences::{Phrase, Sentences};

/// Processes that end within this time of each other are reported together.
const SIMULTANEOUS_WINDOW: Duration = Duration::from_secs(2);

/// An ingester that isn't running, or doesn't respond to the observer.
#[derive(Clone, Copy)]
pub(super) struct LostIngester<'r> {
    ingester: &'r IngesterView,
    kind: LossKind,
    /// When the ingester was lost, if known.
    pub(super) at: Option<Instant>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum LossKind {
    Killed,
    Stopped,
    Crashed,
    Paused,
    /// The observer gets no response, and doesn't know why.
    Unresponsive,
    /// The process is down, but its exit wasn't recorded.
    Down,
}

impl LostIngester<'_> {
    /// Unlike the sentences below it, this has no clock in it, so it only changes when the story does.
    fn headline(&self) -> String {
        let entry = self.ingester.entry;
        let is_unnoticed =
            entry.is_some_and(|entry| entry.state == InstanceState::Active && !entry.is_unhealthy());
        let state = if self.kind == LossKind::Paused { "paused" } else { "gone" };
        let ring = if is_unnoticed { "but the ring doesn’t know yet" } else { "and the ring knows" };
        format!("{} is {state}, {ring}.", self.ingester.name)
    }
}

impl<'r> Narrator<'r> {
    /// All missing ingesters, except those removed by a scale-down.
    pub(super) fn lost_ingesters(&self) -> Vec<LostIngester<'r>> {
        let ingesters = self.view.ingesters.iter();
        let missing = ingesters
            .filter(|ingester| !matches!(ingester.process, ProcessState::Up | ProcessState::Waiting));
        let story_start = prelude::end(self.simulation());
        let to_lost_ingester = |ingester: &'r IngesterView| {
            let pod = self.pod(ingester);
            if pod.is_some_and(|pod| self.simulation().is_scaled_down(pod)) {
                return None;
            }
            let record = self.run.record();
            let exit = pod.and_then(|pod| record.last_exit(pod.index, self.now()));
            let exit = exit.filter(|(at, _)| *at >= story_start);
            let (kind, at) = match (ingester.process, exit) {
                (ProcessState::Paused, _) => {
                    (LossKind::Paused, self.entered_phase_at(ingester, Phase::Paused))
                }
                (ProcessState::Unknown, _) => (LossKind::Unresponsive, None),
                (_, None) => (LossKind::Down, None),
                (_, Some((at, ExitReason::Killed))) => (LossKind::Killed, Some(at)),
                (_, Some((at, ExitReason::Stopped))) => (LossKind::Stopped, Some(at)),
                (_, Some((at, ExitReason::Failed))) => (LossKind::Crashed, Some(at)),
            };
            Some(LostIngester { ingester, kind, at })
        };
        missing.filter_map(to_lost_ingester).collect()
    }

    /// Describes missing ingesters: the latest loss, how the ring shows it, and the effect of all losses
    /// together.
    pub(super) fn describe_losses(&self) -> Option<Sentences> {
        let losses = self.lost_ingesters();
        if self.has_headline && (2..self.view.ingesters.len()).contains(&losses.len()) {
            return Some(self.describe_cluster_losses(&losses));
        }
        let latest = losses.iter().max_by_key(|loss| loss.at)?;
        let coincides_with_latest = |loss: &LostIngester<'_>| {
            let gap = latest.at.zip(loss.at).map(|(latest, at)| latest.since(at));
            loss.kind == latest.kind && gap.is_none_or(|gap| gap <= SIMULTANEOUS_WINDOW)
        };
        let (recent, earlier): (Vec<_>, Vec<_>) = losses.iter().copied().partition(coincides_with_latest);
        let ago = latest.at.map(|at| self.format_ago(at)).unwrap_or_default();
        let (are, were) = (is_or_are(recent.len()), by_count(recent.len(), "was", "were"));
        let verb_phrase = match latest.kind {
            LossKind::Killed => format!("{were} killed {ago}"),
            LossKind::Stopped => format!("stopped {ago}"),
            LossKind::Crashed => format!("crashed {ago}"),
            LossKind::Paused => format!("{were} paused {ago}"),
            LossKind::Unresponsive => format!("{are}n’t responding"),
            LossKind::Down => format!("{are} down"),
        };
        let earlier_clause = if earlier.is_empty() {
            String::new()
        } else {
            format!(", and {}", describe_still_lost(&earlier, self.simulation()))
        };
        let names = format_lost_names(&recent, self.simulation());
        let loss = |subject: &str| format!("{subject} {verb_phrase}{earlier_clause}.");
        if losses.len() == self.view.ingesters.len() {
            let text = Sentences::new("No ingester is left, so pushes and queries fail.");
            return Some(text.then(loss(&names.at_start())));
        }
        let text = if self.has_headline && latest.at.is_some() {
            Sentences::new(latest.headline()).then(loss("It"))
        } else {
            Sentences::new(loss(&names.at_start()))
        };
        let (listed, unlisted): (Vec<_>, Vec<_>) =
            recent.iter().copied().partition(|loss| loss.ingester.entry.is_some());
        if !listed.is_empty() && !unlisted.is_empty() {
            let [listed, unlisted] = [listed, unlisted].map(|lost| {
                self.describe_lost_entries(&lost, &format_lost_names(&lost, self.simulation()).to_string())
            });
            return Some(self.with_impact(text.then(unlisted).then(listed)));
        }
        // If the previous sentence also names other ingesters, a pronoun would be ambiguous.
        let referent = if earlier.is_empty() {
            by_count(recent.len(), "it", "them").to_owned()
        } else {
            names.to_string()
        };
        Some(self.with_impact(text.then(self.describe_lost_entries(&recent, &referent))))
    }

    /// With several ingesters missing, the headline counts them, and their clocks are left to the events.
    fn describe_cluster_losses(&self, losses: &[LostIngester<'_>]) -> Sentences {
        let is_removed =
            |ingester| self.pod(ingester).is_some_and(|pod| self.simulation().is_scaled_down(pod));
        let total = self.view.ingesters.iter().filter(|ingester| !is_removed(ingester)).count();
        let consequence = match self.line_level() {
            LineLevel::Lost => ", and log lines are lost",
            _ if self.status.has_failures() => ", and requests fail",
            LineLevel::Hidden => ", and queries have gaps",
            _ => "",
        };
        let count = losses.len();
        let headline =
            format!("{count} of {} are {}{consequence}.", format_ingester_count(total), lost_state(losses));
        // The log lines need the room.
        if self.run.line_status().is_some_and(|lines| !lines.gaps.is_empty()) && self.status.has_failures() {
            return Sentences::new(headline);
        }
        let listed = losses.iter().filter(|loss| loss.ingester.entry.is_some());
        let (unhealthy, unnoticed): (Vec<_>, Vec<_>) =
            listed.copied().partition(|loss| loss.ingester.entry.is_some_and(|entry| entry.is_unhealthy()));
        let names = |lost: &[LostIngester<'_>]| format_lost_names(lost, self.simulation());
        let ring = match (unnoticed.is_empty(), unhealthy.is_empty()) {
            (true, true) => "The ring doesn’t list them.".to_owned(),
            (true, false) => format!("The ring marks {} as UNHEALTHY.", names(&unhealthy)),
            (false, _) => format!("The ring still counts on {}.", names(&unnoticed)),
        };
        self.with_impact(Sentences::new(headline).then(ring))
    }

    /// Describes how the ring shows ingesters that were lost together. `referent` is the name or pronoun that
    /// the sentence uses for them.
    fn describe_lost_entries(&self, lost: &[LostIngester<'_>], referent: &str) -> String {
        let entries: Vec<_> = lost.iter().filter_map(|loss| Some((loss, loss.ingester.entry?))).collect();
        let still_healthy = entries.iter().filter(|(_, entry)| !entry.is_unhealthy());
        let Some((loss, entry)) = still_healthy.min_by_key(|(_, entry)| entry.silent) else {
            let was_listed =
                |loss: &LostIngester<'_>| self.entered_phase_at(loss.ingester, Phase::Active).is_some();
            return if !entries.is_empty() {
                format!("The ring marks {referent} as UNHEALTHY.")
            } else if lost.iter().all(was_listed) {
                format!("The ring no longer lists {referent}.")
            } else {
                format!("The ring doesn’t list {referent}.")
            };
        };
        // Show no countdown if the pod's clock is ahead, because its last heartbeat may stay valid for a long
        // time. A heartbeat that is newer than the loss must come from such a clock.
        let down_for = loss.at.map_or(Duration::ZERO, |at| self.now().since(at));
        let is_clock_ahead = entry.silent + SIMULTANEOUS_WINDOW < down_for
            || self
                .pod(loss.ingester)
                .is_some_and(|pod| pod.clock_offset > SIMULTANEOUS_WINDOW.as_nanos() as i64);
        let remaining = if is_clock_ahead { None } else { self.time_until_unhealthy(entry) };
        let remaining = remaining
            .map_or(String::new(), |remaining| format!(" for another {}", format_duration(remaining)));
        if entries.iter().all(|(_, other)| other.state == entry.state) {
            format!("The ring still shows {referent} as {}{remaining}.", entry.state)
        } else {
            format!("The ring still lists {referent}.")
        }
    }
}

fn format_lost_names(lost: &[LostIngester<'_>], simulation: &Simulation) -> Phrase {
    format_names(&lost.iter().map(|loss| loss.ingester).collect::<Vec<_>>(), simulation)
}

/// For example, `ingester-4 is still down`.
pub(super) fn describe_still_lost(lost: &[LostIngester<'_>], simulation: &Simulation) -> Phrase {
    format_lost_names(lost, simulation).then(is_or_are(lost.len())).then("still").then(lost_state(lost))
}

fn lost_state(lost: &[LostIngester<'_>]) -> &'static str {
    if lost.iter().any(|loss| loss.kind == LossKind::Unresponsive) {
        "not responding"
    } else if lost.iter().all(|loss| loss.kind == LossKind::Paused) {
        "paused"
    } else {
        "down"
    }
}
