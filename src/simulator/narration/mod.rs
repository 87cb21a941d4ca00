//! Narrates a run in two or three sentences: what has happened, how the ring reacts, what that means for
//! users, and what comes next. The narration is computed from the run, so the same instant always gets the
//! same text.

pub mod chips;
pub mod ending;
pub mod event_list;
mod outlook;
pub mod overview;

use std::time::Duration;

use outlook::{failure_clause, has_observed_failures, is_all_well, next_loss_warning, observed_note};
use ringside_engine::internal::capitalize_ascii;

use super::health::reasons::{ZONE_AWARENESS_NOTE, cause_sentences, describe_unheard};
use super::health::status::{Cause, ClientRequest, ServiceStatus};
use super::run::branch::Branch;
use super::story::ingester_names::format_ingester_count;
use super::story::phrases::{command_clause, describe_command, store_name};
use super::story::sentences::{Phrase, Sentences};
use super::story::{ingester_names, main_events};
use super::view::cluster_picture::ClusterDiagram;
use crate::base::text::{is_or_are, join_sentences};
use crate::base::time::{DurationStyle, Instant};
use crate::draw::ring::StreamCloud;
use crate::draw::ring::{FaultyLink, IngesterView, LinkFaultKind, MAX_COLOURED, RingEntry, RingView};
use crate::draw::snapshot::{Phase, ProcessState};
use crate::dskit::ring::InstanceState;
use crate::sim::{Command, ExitReason, Pod, Simulation};

/// How long the narration reports a recovery, or a command that has no visible effect.
const RECENT_WINDOW: Duration = Duration::from_secs(15);
/// How far in advance a command is announced.
const ANNOUNCE_WINDOW: Duration = Duration::from_secs(10);
/// A fix counts as the cause of a recovery within this time.
const FIX_WINDOW: Duration = Duration::from_secs(120);
/// Processes that end within this time of each other are reported together.
const SIMULTANEOUS_WINDOW: Duration = Duration::from_secs(2);
/// From this size up, ingesters are drawn as dots, and watching gossip teaches more than killing an ingester.
const MIN_LARGE_CLUSTER_SIZE: usize = 31;

/// The legend for a diagram with `ingester_count` ingesters, shown while nothing is happening.
pub const fn legend(ingester_count: usize) -> &'static str {
    match ingester_count {
        0..=MAX_COLOURED => "Grey dots are their messages; a dial fills with each heartbeat.",
        _ => "Grey dots are their messages.",
    }
}

/// Suggests what the user can try while nothing is happening. After their first action, the legend is shown
/// instead.
pub const fn idle_hint(ingester_count: usize, has_acted: bool) -> &'static str {
    match (ingester_count, has_acted) {
        (MIN_LARGE_CLUSTER_SIZE.., _) => "Follow one heartbeat to see how it reaches them all.",
        (_, true) => legend(ingester_count),
        (_, false) => {
            "Drag the stream or retype its labels, click an ingester, or draw a line to cut the network."
        }
    }
}

/// Like `idle_hint`, but also mentions the zones if `view` has any.
pub fn idle_hint_for(view: &RingView, has_acted: bool) -> &'static str {
    let count = view.ingesters.len();
    if view.has_zones() && !has_acted && count < MIN_LARGE_CLUSTER_SIZE {
        "Drag the stream or retype its labels, click an ingester or a zone, or draw a line to cut the network."
    } else {
        idle_hint(count, has_acted)
    }
}

const fn cloud_legend(cloud: &StreamCloud) -> &'static str {
    if cloud.has_changed {
        "Each dot is a stream, in its owner’s colour. Those with a rim changed owner when ingesters last joined or left."
    } else {
        "Each dot is a stream, in its owner’s colour. None has changed owner, because no ingester has joined or left."
    }
}

/// Describes the current instant of a run, as shown in `diagram`. While nothing is happening, returns a short
/// description of the cluster followed by `hint`.
pub fn caption(run: &Branch, diagram: &ClusterDiagram, hint: &str) -> Sentences {
    describe_activity(run, diagram).unwrap_or_else(|| {
        let hint = diagram.cloud().map_or(hint, |cloud| cloud_legend(cloud));
        let ingesters = format_ingester_count(diagram.view().ingesters.len());
        Sentences::new(format!("{ingesters}, simulated on this page.")).then(hint)
    })
}

/// Describes what is happening; `None` while the cluster is healthy and nothing is about to happen.
pub(crate) fn describe_activity(run: &Branch, diagram: &ClusterDiagram) -> Option<Sentences> {
    Narrator::new(run, diagram).describe_activity()
}

/// The [`caption`] as plain text.
pub fn narrate(run: &Branch, diagram: &ClusterDiagram, hint: &str) -> String {
    caption(run, diagram, hint).to_string()
}

/// A summary of what is still wrong; empty if the cluster is healthy.
pub fn describe_remaining_faults(run: &Branch, diagram: &ClusterDiagram) -> String {
    let narrator = Narrator::new(run, diagram);
    let losses = narrator.lost_ingesters();
    let text = match diagram.ring_count() {
        _ if run.simulation().world.network.is_partitioned() => Sentences::new("The network is still cut."),
        2.. => Sentences::new(format!("There are still {} rings.", diagram.ring_count())),
        _ if !losses.is_empty() => {
            let still_lost = describe_still_lost(&losses.iter().collect::<Vec<_>>(), run.simulation());
            Sentences::new(format!("{}.", still_lost.at_start()))
        }
        _ if is_all_well(&narrator.status) => return String::new(),
        _ => narrator.describe_causes(),
    };
    narrator.with_impact(text).to_string()
}

/// Describes a run and its diagram at one instant.
struct Narrator<'r> {
    run: &'r Branch,
    diagram: &'r ClusterDiagram,
    view: &'r RingView,
    status: ServiceStatus,
}

/// An ingester that isn't running, or doesn't respond to the observer.
struct LostIngester<'r> {
    ingester: &'r IngesterView,
    kind: LossKind,
    /// When the ingester was lost, if known.
    at: Option<Instant>,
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

impl<'r> Narrator<'r> {
    fn new(run: &'r Branch, diagram: &'r ClusterDiagram) -> Self {
        let status = run.record().with_observed_failures(diagram.service_status(), run.simulation());
        Self { run, diagram, view: diagram.view(), status }
    }

    fn describe_activity(&self) -> Option<Sentences> {
        if let Some(text) = self.describe_split().or_else(|| self.diagram.heartbeat_caption()) {
            return Some(text);
        }
        let text = match self.status.failure_cause() {
            Some(cause) => Some(self.describe_failure(cause)),
            None => self
                .describe_recovery()
                .or_else(|| self.describe_ingesters())
                .or_else(|| self.describe_cut_link())
                .or_else(|| self.describe_recent_command()),
        };
        let announcement = self.announce_next_command();
        if text.is_none() && announcement.is_none() && !has_observed_failures(&self.status) {
            return None;
        }
        let text = text.unwrap_or_else(|| {
            let count =
                self.view.ingesters.iter().filter(|ingester| ingester.process == ProcessState::Up).count();
            self.with_impact(Sentences::new(format!(
                "{} {} running.",
                format_ingester_count(count),
                is_or_are(count)
            )))
        });
        Some(text.then(announcement.unwrap_or_default()))
    }

    /// Describes a cluster whose pods can't reach each other, or haven't heard from each other.
    fn describe_split(&self) -> Option<Sentences> {
        let ring_count = self.diagram.ring_count();
        let text = if self.simulation().world.network.is_partitioned() {
            let is_detected =
                self.view.ingesters.iter().any(|ingester| ingester.process == ProcessState::Unknown);
            match (ring_count, is_detected) {
                (0..=2, true) => Sentences::new("The network is cut in two.")
                    .then("Each side believes that the other is gone."),
                (0..=2, false) => {
                    Sentences::new("The network is cut in two.").then("Neither ring shows it yet.")
                }
                _ => Sentences::new(format!("The network is cut into {ring_count} parts.")).then(
                    if is_detected {
                        "Each part believes that the others are gone."
                    } else {
                        "No ring shows it yet."
                    },
                ),
            }
        } else if let Some(unheard) = &self.status.unheard {
            let gap = describe_unheard(unheard, self.simulation());
            match (self.status.failure_cause(), failure_clause(&self.status)) {
                (Some(Cause::Unheard), Some(failure)) => {
                    return Some(Sentences::new(format!("{gap}, so {failure}.")));
                }
                (None, _) if unheard.may_expire => {
                    let warning = "Requests may fail if the last heartbeats time out first.";
                    return Some(Sentences::new(format!("{gap}.")).then(warning));
                }
                _ => Sentences::new(format!("{gap}.")),
            }
        } else if ring_count < 2 {
            return None;
        } else if self.run.record().is_starting(self.now()) {
            return Some(
                Sentences::new("The cluster is starting: its pods haven’t found each other yet.")
                    .then("Pushes and queries work once they have."),
            );
        } else {
            Sentences::new(format!("{ring_count} rings instead of 1: these pods haven’t found each other."))
        };
        let other_causes = match self.status.failure_cause() {
            None | Some(Cause::NetworkCut | Cause::SeparateRings) => Sentences::default(),
            Some(_) => self.describe_causes(),
        };
        Some(self.with_impact(text.chain(other_causes)))
    }

    /// Describes failing requests, beginning with what makes them fail.
    fn describe_failure(&self, cause: &Cause) -> Sentences {
        let has_no_ingester =
            || self.view.ingesters.iter().all(|ingester| ingester.process != ProcessState::Up);
        let story = match cause {
            Cause::StoreDown => self.describe_store_outage(),
            Cause::IngestersUnavailable { .. } | Cause::TooFewIngesters { pod: None, .. } => {
                let partial_recovery = self.describe_recovery().filter(|_| !self.lost_ingesters().is_empty());
                partial_recovery.or_else(|| self.describe_ingesters())
            }
            _ if has_no_ingester() => self.describe_ingesters(),
            Cause::NoRing { pod: None } => self.describe_ingesters(),
            _ => None,
        };
        story.unwrap_or_else(|| self.describe_causes().then(self.describe_failing_requests()))
    }

    /// Says why pushes and queries fail, once for each kind of cause.
    fn describe_causes(&self) -> Sentences {
        let mut requests = ClientRequest::ALL.to_vec();
        requests.retain(|request| self.status.of(*request).level.has_failures());
        requests.dedup_by_key(|request| self.status.of(*request).cause.as_ref().map(std::mem::discriminant));
        let causes =
            requests.iter().filter_map(|request| cause_sentences(&self.status, *request, self.simulation()));
        causes.fold(Sentences::default(), Sentences::chain)
    }

    /// Describes the ingesters that aren't simply running and ACTIVE.
    fn describe_ingesters(&self) -> Option<Sentences> {
        self.describe_losses()
            .or_else(|| self.describe_stale_entries())
            .or_else(|| self.describe_store_outage())
            .or_else(|| self.describe_false_unhealthy())
            .or_else(|| self.describe_transitions())
    }

    /// Says which requests fail or just did; empty if none.
    fn describe_failing_requests(&self) -> String {
        let failure = failure_clause(&self.status).map(|clause| format!("{}.", capitalize_ascii(clause)));
        join_sentences([&*failure.unwrap_or_default(), &observed_note(&self.status, self.simulation())])
    }

    fn now(&self) -> Instant {
        self.run.now()
    }

    fn simulation(&self) -> &'r Simulation {
        self.run.simulation()
    }

    fn pod(&self, ingester: &IngesterView) -> Option<&'r Pod> {
        self.simulation().pod(&ingester.name)
    }

    /// Appends the description of which requests fail to `text`.
    fn with_impact(&self, text: Sentences) -> Sentences {
        let needs_zone_awareness = matches!(
            self.status.failure_cause(),
            Some(Cause::IngestersUnavailable { needs_zone_awareness: true, .. })
        );
        let impact = match next_loss_warning(&self.status).filter(|_| !has_observed_failures(&self.status)) {
            _ if is_all_well(&self.status) => "Nothing fails.".to_owned(),
            Some(warning) => format!("Nothing fails yet, but {warning}."),
            None => self.describe_failing_requests(),
        };
        let zone_note =
            if needs_zone_awareness && self.diagram.ring_count() == 1 { ZONE_AWARENESS_NOTE } else { "" };
        text.then(zone_note).then(impact)
    }

    fn format_ago(&self, at: Instant) -> String {
        let elapsed = self.now().since(at);
        if elapsed.as_millis() < 500 {
            "just now".into()
        } else {
            format!("{} ago", DurationStyle::Elapsed.format(elapsed))
        }
    }

    /// All missing ingesters, except those removed by a scale-down.
    fn lost_ingesters(&self) -> Vec<LostIngester<'r>> {
        let ingesters = self.view.ingesters.iter();
        let missing = ingesters
            .filter(|ingester| !matches!(ingester.process, ProcessState::Up | ProcessState::Waiting));
        let to_lost_ingester = |ingester: &'r IngesterView| {
            let pod = self.pod(ingester);
            if pod.is_some_and(|pod| self.simulation().is_scaled_down(pod)) {
                return None;
            }
            let record = self.run.record();
            let exit = pod.and_then(|pod| record.last_exit(pod.index, self.now()));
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

    /// When an ingester last entered a phase.
    fn entered_phase_at(&self, ingester: &IngesterView, phase: Phase) -> Option<Instant> {
        let lanes = &self.run.record().history.lanes;
        let phases = lanes.get(self.pod(ingester)?.index as usize)?.phases().iter().rev();
        phases
            .filter(|(since, _)| *since <= self.now())
            .find(|(_, candidate)| *candidate == phase)
            .map(|(since, _)| *since)
    }

    /// Describes a recent recovery of requests.
    fn describe_recovery(&self) -> Option<Sentences> {
        let recovery = self.run.record().course.last_recovery(self.now())?;
        let losses = self.lost_ingesters();
        let [pushes_fail, queries_fail] = self
            .status
            .requests
            .each_ref()
            .map(|health| health.level.has_failures() || health.stray_failure_at().is_some());
        let is_current = self.now().since(recovery.at) <= RECENT_WINDOW
            && losses.iter().all(|loss| loss.at.is_none_or(|at| at <= recovery.at))
            && !(recovery.pushes && pushes_fail || recovery.queries && queries_fail);
        if !is_current {
            return None;
        }
        let subject = match (recovery.pushes, recovery.queries) {
            (true, true) => "Pushes and queries",
            (true, false) => "Pushes",
            (false, _) => "Queries",
        };
        let fix_clause = match self.last_fix_before(recovery.at) {
            Some((at, fix)) if recovery.at.since(at) < Duration::from_secs(1) => {
                format!(", right after {fix}")
            }
            Some((at, fix)) => {
                format!(", {} after {fix}", DurationStyle::Elapsed.format(recovery.at.since(at)))
            }
            None => String::new(),
        };
        let risk_clause =
            next_loss_warning(&self.status).map_or(String::new(), |risk| format!(", so {risk}"));
        let still_down_note = if losses.is_empty() {
            String::new()
        } else {
            let still_down = describe_still_lost(&losses.iter().collect::<Vec<_>>(), self.simulation());
            format!("{}{risk_clause}.", still_down.at_start())
        };
        let impact = self.describe_failing_requests();
        Some(Sentences::new(format!("{subject} work again{fix_clause}.")).then(still_down_note).then(impact))
    }

    /// The most recent fix within `FIX_WINDOW` before `recovered_at`: its time, and a clause such as
    /// `ingester-0 started`.
    fn last_fix_before(&self, recovered_at: Instant) -> Option<(Instant, String)> {
        let is_recent = |at: Instant| at <= recovered_at && recovered_at.since(at) <= FIX_WINDOW;
        let lanes = &self.run.record().history.lanes;
        let starts = self.view.ingesters.iter().filter_map(|ingester| {
            let phases = lanes.get(self.pod(ingester)?.index as usize)?.phases().windows(2).rev();
            let starts = phases.filter(|pair| pair[0].1 == Phase::Down && pair[1].1 == Phase::Up);
            let at = starts.map(|pair| pair[1].0).find(|at| is_recent(*at))?;
            Some((at, format!("{} started", ingester.name)))
        });
        let commands =
            main_events(self.run.steps()).filter(|(at, _)| is_recent(*at)).filter_map(|(at, command)| {
                let fix = match command {
                    Command::Heal {}
                    | Command::Resume { .. }
                    | Command::Forget { .. }
                    | Command::Store { down: false }
                    | Command::Dns { down: false }
                    | Command::Mend { .. }
                    | Command::BlockPort { blocked: false, .. } => {
                        command_clause(command, true, &self.store())?.to_string()
                    }
                    _ => return None,
                };
                Some((at, fix))
            });
        starts.chain(commands).max_by_key(|(at, _)| *at)
    }

    /// Describes missing ingesters: the latest loss, how the ring shows it, and the effect of all losses
    /// together.
    fn describe_losses(&self) -> Option<Sentences> {
        let losses = self.lost_ingesters();
        let latest = losses.iter().max_by_key(|loss| loss.at)?;
        let coincides_with_latest = |loss: &&LostIngester<'_>| {
            let gap = latest.at.zip(loss.at).map(|(latest, at)| latest.since(at));
            loss.kind == latest.kind && gap.is_none_or(|gap| gap <= SIMULTANEOUS_WINDOW)
        };
        let (recent, earlier): (Vec<_>, Vec<_>) = losses.iter().partition(coincides_with_latest);
        let is_single = recent.len() == 1;
        let ago = latest.at.map(|at| self.format_ago(at)).unwrap_or_default();
        let verb_phrase = match (latest.kind, is_single) {
            (LossKind::Killed, true) => format!("was killed {ago}"),
            (LossKind::Killed, false) => format!("were killed {ago}"),
            (LossKind::Stopped, _) => format!("stopped {ago}"),
            (LossKind::Crashed, _) => format!("crashed {ago}"),
            (LossKind::Paused, true) => format!("was paused {ago}"),
            (LossKind::Paused, false) => format!("were paused {ago}"),
            (LossKind::Unresponsive, true) => "isn’t responding".into(),
            (LossKind::Unresponsive, false) => "aren’t responding".into(),
            (LossKind::Down, _) => format!("{} down", is_or_are(recent.len())),
        };
        let earlier_clause = if earlier.is_empty() {
            String::new()
        } else {
            format!(", and {}", describe_still_lost(&earlier, self.simulation()))
        };
        let names = format_lost_names(&recent, self.simulation());
        let loss = Sentences::new(format!("{} {verb_phrase}{earlier_clause}.", names.at_start()));
        if losses.len() == self.view.ingesters.len() {
            return Some(loss.then("No ingester is left, so pushes and queries fail."));
        }
        // If the previous sentence also names other ingesters, a pronoun would be ambiguous.
        let referent = match (earlier.is_empty(), is_single) {
            (true, true) => "it".to_owned(),
            (true, false) => "them".to_owned(),
            (false, _) => names.to_string(),
        };
        Some(self.with_impact(loss.then(self.describe_lost_entries(&recent, &referent))))
    }

    /// Describes entries that stayed in the ring after their pods were removed by a scale-down.
    fn describe_stale_entries(&self) -> Option<Sentences> {
        let is_stale = |ingester: &&IngesterView| {
            let is_scaled_down =
                || self.pod(ingester).is_some_and(|pod| self.simulation().is_scaled_down(pod));
            ingester.process == ProcessState::Down && ingester.entry.is_some() && is_scaled_down()
        };
        let stale: Vec<_> = self.view.ingesters.iter().filter(is_stale).collect();
        let (verb, pronoun) = match stale.len() {
            0 => return None,
            1 => ("is", "it"),
            _ => ("are", "them"),
        };
        let names = format_names(&stale, self.simulation());
        let text = format!("{} {verb} gone, but the ring still lists {pronoun}.", names.at_start());
        Some(self.with_impact(Sentences::new(text)))
    }

    /// Describes how the ring shows ingesters that were lost together. `referent` is the name or pronoun that
    /// the sentence uses for them.
    fn describe_lost_entries(&self, lost: &[&LostIngester<'_>], referent: &str) -> String {
        let entries: Vec<_> = lost.iter().filter_map(|loss| Some((loss, loss.ingester.entry?))).collect();
        let Some((loss, entry)) = entries.iter().find(|(_, entry)| !entry.is_unhealthy()) else {
            let was_listed =
                |loss: &&LostIngester<'_>| self.entered_phase_at(loss.ingester, Phase::Active).is_some();
            return if entries.is_empty() {
                if lost.iter().all(was_listed) {
                    format!("The ring no longer lists {referent}.")
                } else {
                    format!("The ring doesn’t list {referent}.")
                }
            } else {
                format!("The ring marks {referent} as UNHEALTHY.")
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
        let remaining = remaining.map_or(String::new(), |remaining| {
            format!(" for another {}", DurationStyle::Elapsed.format(remaining))
        });
        if entries.iter().all(|(_, other)| other.state == entry.state) {
            format!("The ring still shows {referent} as {}{remaining}.", entry.state)
        } else {
            format!("The ring still lists {referent}.")
        }
    }

    /// The time until an entry without further heartbeats becomes UNHEALTHY; `None` if the timeout is
    /// disabled.
    fn time_until_unhealthy(&self, entry: &RingEntry) -> Option<Duration> {
        let timeout = self.simulation().world.options.lifecycler.heartbeat_timeout.0;
        let remaining = timeout.saturating_sub(entry.silent).max(Duration::from_secs(1));
        (timeout > Duration::ZERO).then_some(remaining)
    }

    fn store(&self) -> Phrase {
        store_name(self.simulation())
    }

    /// Describes an outage of the store that holds the ring.
    fn describe_store_outage(&self) -> Option<Sentences> {
        if !self.simulation().world.is_store_down() {
            return None;
        }
        let entries: Vec<_> = self.view.ingesters.iter().filter_map(|ingester| ingester.entry).collect();
        let healthy_entries = entries.iter().filter(|entry| !entry.is_unhealthy());
        let consequence = match (entries.len(), healthy_entries.clone().count()) {
            (0, _) => String::new(),
            (_, 0) => "The ring marks all ingesters as UNHEALTHY, although they are running.".into(),
            _ => healthy_entries.filter_map(|entry| self.time_until_unhealthy(entry)).max().map_or(
                String::new(),
                |remaining| {
                    format!(
                        "In {} the ring marks all ingesters as UNHEALTHY.",
                        DurationStyle::Elapsed.format(remaining)
                    )
                },
            ),
        };
        let outage_note = format!(
            "{} is down, so no heartbeat gets into the ring.",
            capitalize_ascii(&self.store().to_string())
        );
        let text = Sentences::new(outage_note).then(consequence);
        // Without heartbeats, requests will fail eventually, so the text says "yet".
        Some(if is_all_well(&self.status) { text.then("Nothing fails yet.") } else { self.with_impact(text) })
    }

    /// Describes running ingesters that the ring marks as UNHEALTHY.
    fn describe_false_unhealthy(&self) -> Option<Sentences> {
        let is_wrongly_marked = |ingester: &&IngesterView| {
            ingester.process == ProcessState::Up && ingester.entry.is_some_and(|entry| entry.is_unhealthy())
        };
        let wrongly_marked: Vec<_> = self.view.ingesters.iter().filter(is_wrongly_marked).collect();
        let subject_and_verb = match wrongly_marked.len() {
            0 => return None,
            1 => "it is",
            _ => "they are",
        };
        if let [ingester] = wrongly_marked[..]
            && let Some(at) =
                self.entered_phase_at(ingester, Phase::Up).filter(|at| self.now().since(*at) <= RECENT_WINDOW)
        {
            let (name, ago) = (&ingester.name, self.format_ago(at));
            let text = Sentences::new(format!("{name} started {ago}."))
                .then("The ring marks it as UNHEALTHY until its first heartbeat.");
            return Some(self.with_impact(text));
        }
        let names = format_names(&wrongly_marked, self.simulation());
        let text = format!("The ring marks {names} as UNHEALTHY, although {subject_and_verb} running.");
        Some(self.with_impact(Sentences::new(text)))
    }

    /// Describes ingesters that are starting, joining or leaving.
    fn describe_transitions(&self) -> Option<Sentences> {
        let ingesters = &self.view.ingesters;
        let running_with_state = |predicate: fn(Option<InstanceState>) -> bool| {
            let running = ingesters.iter().filter(|ingester| ingester.process == ProcessState::Up);
            running.filter(|ingester| predicate(ingester.entry.map(|entry| entry.state))).collect::<Vec<_>>()
        };
        let leaving = running_with_state(|state| state == Some(InstanceState::Leaving));
        let mut joining = running_with_state(|state| {
            !matches!(state, Some(InstanceState::Active | InstanceState::Leaving))
        });
        // A pod that is shutting down removes its entry just before it exits, so it must not be counted as
        // joining.
        let process_of = |ingester: &IngesterView| self.pod(ingester).and_then(|pod| pod.process.as_ref());
        joining.retain(|ingester| process_of(ingester).is_none_or(|process| !process.stop_received));
        // A replaying ingester still has the entry of its previous process.
        let is_replaying = |ingester: &IngesterView| {
            ingester.entry.is_some()
                && process_of(ingester)
                    .is_some_and(|process| !process.stop_received && !process.serves_ingester_queries())
        };
        let replaying: Vec<_> = ingesters.iter().filter(|ingester| is_replaying(ingester)).collect();
        if !replaying.is_empty() {
            let verb = is_or_are(replaying.len());
            let replay_clause = match replaying.len() {
                1 => "it has replayed its write-ahead log",
                _ => "they have replayed their write-ahead logs",
            };
            let names = format_names(&replaying, self.simulation());
            let text =
                format!("{} {verb} starting and won’t respond until {replay_clause}.", names.at_start());
            return Some(self.with_impact(Sentences::new(text)));
        }
        let waiting_count =
            ingesters.iter().filter(|ingester| ingester.process == ProcessState::Waiting).count();
        if !leaving.is_empty() {
            let (verb, pronoun) = (is_or_are(leaving.len()), if leaving.len() == 1 { "it" } else { "them" });
            let names = format_names(&leaving, self.simulation());
            let text = Sentences::new(format!("{} {verb} shutting down.", names.at_start()))
                .then(format!("The ring shows {pronoun} as LEAVING."));
            return Some(self.with_impact(text));
        }
        let running_count = ingesters.len() - joining.len() - waiting_count;
        match (running_count, joining.len(), waiting_count) {
            (_, 0, 0) => self.describe_rollout(),
            (0, 0, _) => Some(Sentences::new("No ingester is running yet.")),
            (0, count, _) => Some(Sentences::new(format!(
                "{} {} starting.",
                format_ingester_count(count),
                is_or_are(count)
            ))),
            (_, 0, waiting_count) => {
                let verb = if waiting_count == 1 { "hasn’t" } else { "haven’t" };
                let text = format!(
                    "{waiting_count} of {} {verb} started yet.",
                    format_ingester_count(ingesters.len())
                );
                Some(self.with_impact(Sentences::new(text)))
            }
            (_, count, _) => {
                let names = format_names(&joining, self.simulation());
                let text = format!("{} {} joining the ring.", names.at_start(), is_or_are(count));
                Some(self.with_impact(Sentences::new(text)))
            }
        }
    }

    /// Describes a rolling restart that is waiting for a pod.
    fn describe_rollout(&self) -> Option<Sentences> {
        if !self.simulation().is_rollout_in_progress() {
            return None;
        }
        let is_awaited =
            |ingester: &&IngesterView| self.pod(ingester).is_some_and(|pod| pod.is_up() && !pod.ready);
        let awaited = self.view.ingesters.iter().find(is_awaited)?;
        let started_ago =
            self.entered_phase_at(awaited, Phase::Up).map(|at| self.format_ago(at)).unwrap_or_default();
        let name = &awaited.name;
        let text =
            format!("{name} started {started_ago} and isn’t ready yet; the rolling restart waits for it.");
        Some(self.with_impact(Sentences::new(text)))
    }

    /// Describes a cut link between two ingesters, if it is the only faulty link.
    fn describe_cut_link(&self) -> Option<Sentences> {
        let [FaultyLink { from, to, trouble: LinkFaultKind::Cut }] = self.view.links[..] else { return None };
        let ingester = |index: u32| &self.view.ingesters[index as usize];
        let (first, second) = (ingester(from), ingester(to));
        let is_cut = |from: &IngesterView, to: &IngesterView| {
            let link = self.pod(from).map(|pod| pod.index).zip(self.pod(to).map(|pod| pod.index));
            self.simulation().world.network.cuts().any(|cut| Some(cut) == link)
        };
        let cut_note = match (is_cut(first, second), is_cut(second, first)) {
            (true, true) => format!("{} and {} can’t reach each other.", first.name, second.name),
            (true, false) => format!("{} can’t reach {}.", first.name, second.name),
            (false, _) => format!("{} can’t reach {}.", second.name, first.name),
        };
        let gossip_note =
            if self.view.ingesters.len() > 2 { "Gossip gets there through the others." } else { "" };
        Some(Sentences::new(cut_note).then(gossip_note).then(self.describe_failing_requests()))
    }

    /// Describes a recent command that has no visible effect in the diagram.
    fn describe_recent_command(&self) -> Option<Sentences> {
        let past = main_events(self.run.steps()).filter(|(at, _)| *at <= self.now());
        let (at, command) = past.max_by_key(|(at, _)| *at)?;
        if self.now().since(at) > RECENT_WINDOW {
            return None;
        }
        let ago = self.format_ago(at);
        let text = match command_clause(command, true, &self.store()) {
            // Put the elapsed time first: the clause ends with a duration, and two durations in a row are
            // hard to read.
            Some(clause) if matches!(command, Command::Clock { .. }) => {
                format!("{}, {clause}.", capitalize_ascii(&ago))
            }
            Some(clause) => format!("{} {ago}.", clause.at_start()),
            None => format!("{} ({ago}).", capitalize_ascii(&command.describe())),
        };
        Some(match command {
            // If the store held a ring, `describe_store_outage` would have applied instead.
            Command::Store { down: true } if is_all_well(&self.status) => {
                Sentences::new(text).then("Nothing fails, because no ring is kept there.")
            }
            _ => self.with_impact(Sentences::new(text)),
        })
    }

    /// Announces the next command, if it is due within `ANNOUNCE_WINDOW`.
    fn announce_next_command(&self) -> Option<String> {
        let groups = &self.simulation().world.options.groups;
        let has_effect = |command: &Command| match command {
            Command::Scale { group, count } => {
                let group_index = groups.iter().position(|candidate| candidate.name == *group);
                group_index.is_none_or(|group_index| self.simulation().desired_count(group_index) != *count)
            }
            _ => true,
        };
        let upcoming =
            main_events(self.run.steps()).filter(|(at, command)| *at > self.now() && has_effect(command));
        let next = upcoming.min_by_key(|(at, _)| *at);
        let (at, command) = next.filter(|(at, _)| at.since(self.now()) <= ANNOUNCE_WINDOW)?;
        let seconds = at.since(self.now()).as_nanos().div_ceil(1_000_000_000);
        Some(format!("In {seconds} s, {}.", describe_command(command, false, &self.store())))
    }
}

fn format_names(ingesters: &[&IngesterView], simulation: &Simulation) -> Phrase {
    ingester_names::list_ingesters(
        &ingesters.iter().map(|ingester| &*ingester.name).collect::<Vec<_>>(),
        simulation,
    )
}

fn format_lost_names(lost: &[&LostIngester<'_>], simulation: &Simulation) -> Phrase {
    format_names(&lost.iter().map(|loss| loss.ingester).collect::<Vec<_>>(), simulation)
}

/// For example, `ingester-4 is still down`.
fn describe_still_lost(lost: &[&LostIngester<'_>], simulation: &Simulation) -> Phrase {
    let state = if lost.iter().any(|loss| loss.kind == LossKind::Unresponsive) {
        "not responding"
    } else if lost.iter().all(|loss| loss.kind == LossKind::Paused) {
        "paused"
    } else {
        "down"
    };
    format_lost_names(lost, simulation).then(is_or_are(lost.len())).then("still").then(state)
}

#[cfg(test)]
mod tests;
#[cfg(test)]
mod truth_tests;
