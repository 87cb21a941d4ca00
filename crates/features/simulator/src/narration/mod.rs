//! Narrates a run in two or three sentences: what has happened, how the ring reacts, what that means for
//! users, and what comes next. The narration is computed from the run, so the same instant always gets the
//! same text.

pub mod chips;
pub mod column;
pub mod ending;
pub mod event_list;
pub mod event_text;
pub mod events;
pub mod forecast;
mod line_text;
mod losses;
mod outlook;
pub mod overview;
pub mod quotes;
pub mod retelling;
mod split;
pub mod summary;

use std::time::Duration;

use losses::describe_still_lost;
use outlook::{failure_clause, has_observed_failures, is_all_well, next_loss_warning, observed_note};
use ringside_change::words::{ALL_LOST, describe_standstill, describe_until};
use ringside_draw::pods::unit::Unit;
use ringside_draw::ring::{
    FaultyLink, IngesterView, LinkFaultKind, MAX_COLOURED, MAX_INGESTERS_FOR_GOSSIP, RingEntry, RingView,
    StreamCloud,
};
use ringside_draw::snapshot::{Phase, ProcessState};
use ringside_draw::timeline::LineLevel;
use ringside_engine::base::text::{capitalize_ascii, is_or_are, join_sentences};
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::ring::InstanceState;
use ringside_engine::sim::{Command, Pod, Repair, ServiceState, Simulation};

use super::health::faults::is_object_store_failing;
use super::health::reasons::{
    ZONE_AWARENESS_NOTE, cause_sentences, describe_impaired_ingesters, describe_object_store,
    describe_store_down, describe_unheard, object_store_note,
};
use super::health::status::{Cause, ClientRequest, ServiceStatus};
use super::run::branch::Branch;
use super::story::ingester_names::format_ingester_count;
use super::story::phrases::{Nouns, command_clause, describe_command, format_duration};
use super::story::sentences::{Phrase, Sentences};
use super::story::{ingester_names, main_events, main_step_times};
use super::view::cluster_picture::ClusterDiagram;

/// How long the narration reports a recovery, or a command that has no visible effect.
const RECENT_WINDOW: Duration = Duration::from_secs(15);
/// How far in advance a command is announced.
const ANNOUNCE_WINDOW: Duration = Duration::from_secs(10);
/// A fix counts as the cause of a recovery within this time.
const FIX_WINDOW: Duration = Duration::from_secs(120);
/// From this size up, ingesters are drawn as dots, and watching gossip teaches more than killing an ingester.
pub const MIN_LARGE_CLUSTER_SIZE: usize = 31;
/// In a headline, a longer list of names is replaced by a count.
const MAX_HEADLINE_NAMES_LEN: usize = 26;

/// The legend for a diagram with `ingester_count` ingesters, shown while nothing is happening.
pub const fn legend(ingester_count: usize) -> &'static str {
    match ingester_count {
        0..=MAX_COLOURED => "Grey dots are their messages; a dial fills with each heartbeat.",
        count if count <= MAX_INGESTERS_FOR_GOSSIP => "Grey dots are their messages.",
        _ => "Select an ingester to see its messages.",
    }
}

/// Suggests what the user can try while nothing is happening. After their first action, the legend is shown
/// instead.
pub(crate) const fn idle_hint(ingester_count: usize, has_acted: bool) -> &'static str {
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

/// Describes the current instant of a run, as shown in `diagram`. The first sentence is a headline. While nothing
/// is happening, returns a short description of the cluster followed by `hint`.
pub fn caption(run: &Branch, diagram: &ClusterDiagram, hint: &str) -> Sentences {
    Narrator { has_headline: true, ..Narrator::new(run, diagram) }.describe(hint)
}

/// Describes what is happening; `None` while the cluster is healthy and nothing is about to happen.
pub fn describe_activity(run: &Branch, diagram: &ClusterDiagram) -> Option<Sentences> {
    Narrator::new(run, diagram).describe_activity()
}

/// Like [`caption`], as plain text for a line without a headline.
pub fn narrate(run: &Branch, diagram: &ClusterDiagram, hint: &str) -> String {
    Narrator::new(run, diagram).describe(hint).to_string()
}

/// A summary of what is still wrong; empty if the cluster is healthy.
pub fn describe_remaining_faults(run: &Branch, diagram: &ClusterDiagram) -> String {
    let narrator = Narrator::new(run, diagram);
    let losses = narrator.lost_ingesters();
    let text = match diagram.ring_count() {
        _ if run.simulation().world.network.is_partitioned() => Sentences::new("The network is still cut."),
        2.. => Sentences::new(format!("There are still {} rings.", diagram.ring_count())),
        _ if !losses.is_empty() => {
            let still_lost = describe_still_lost(&losses, run.simulation());
            Sentences::new(format!("{}.", still_lost.at_start()))
        }
        _ if is_all_well(&narrator.status) => {
            return object_store_note(run.simulation()).unwrap_or_default().to_owned();
        }
        _ => narrator.describe_causes(),
    };
    narrator.with_impact(text).to_string()
}

const DROPPED_LINES: &str = "Pushes failed for so long that clients may have dropped lines.";

/// Describes a run and its diagram at one instant.
struct Narrator<'r> {
    run: &'r Branch,
    diagram: &'r ClusterDiagram,
    view: &'r RingView,
    status: ServiceStatus,
    /// Whether the first sentence is shown in large type, so that it must be short.
    has_headline: bool,
}

impl<'r> Narrator<'r> {
    fn new(run: &'r Branch, diagram: &'r ClusterDiagram) -> Self {
        let status = run.record().with_observed_failures(diagram.service_status(), run.simulation());
        Self { run, diagram, view: diagram.view(), status, has_headline: false }
    }

    fn describe(&self, hint: &str) -> Sentences {
        self.describe_activity().unwrap_or_else(|| {
            let hint = self.diagram.cloud().map_or(hint, |cloud| cloud_legend(cloud));
            let ingesters = format_ingester_count(self.view.ingesters.len());
            Sentences::new(format!("{ingesters}, simulated on this page.")).then(hint)
        })
    }

    fn describe_activity(&self) -> Option<Sentences> {
        if let Some(text) = self.describe_split().or_else(|| self.diagram.heartbeat_caption()) {
            return Some(text);
        }
        let text = match self.status.failure_cause() {
            _ if let Some(text) = self.describe_standstill() => Some(text),
            Some(cause) => Some(self.describe_failure(cause)),
            // That requests work again would be half the truth.
            None if self.has_headline
                && self.line_level().has_gaps()
                && !self.lost_ingesters().is_empty() =>
            {
                self.describe_losses()
            }
            None => self
                .describe_recovery()
                .or_else(|| self.describe_ingesters())
                .or_else(|| Some(self.with_impact(describe_impaired_ingesters(self.simulation())?)))
                .or_else(|| self.describe_hindrance())
                .or_else(|| self.describe_cut_link())
                .or_else(|| self.describe_recent_command()),
        };
        let text = self.with_lines(text);
        let announcement = self.announce_next_command();
        if text.is_none() && announcement.is_none() && !has_observed_failures(&self.status) {
            return None;
        }
        let text = text.unwrap_or_else(|| {
            if self.has_headline && is_all_well(&self.status) {
                return self.describe_calm();
            }
            let count =
                self.view.ingesters.iter().filter(|ingester| ingester.process == ProcessState::Up).count();
            self.with_impact(Sentences::new(format!("{} running.", count_are(count))))
        });
        Some(text.then(announcement.unwrap_or_default()))
    }

    /// A headline for a cluster in which all is well. A scenario's question stands above it, and may be about a
    /// failure that is still to come, or over.
    fn describe_calm(&self) -> Sentences {
        let first_step_at = main_step_times(self.run.steps()).min();
        let recovery = self.run.record().course.last_recovery(self.now());
        Sentences::new(match (first_step_at, recovery) {
            (Some(at), _) if at > self.now() => "Everything works so far.",
            (Some(at), Some(recovery)) if recovery.at > at => "Pushes and queries work again.",
            _ => "Pushes and queries work.",
        })
    }

    /// Describes a pod that its supervisor doesn't bring back.
    fn describe_standstill(&self) -> Option<Sentences> {
        let simulation = self.simulation();
        let outcome = self.run.record().outcome(self.now()..=self.now());
        let repair = outcome.awaits.filter(|repair| *repair >= Repair::MoveVolume)?;
        let pod = simulation.pods.iter().find(|pod| pod.awaited_repair() == Some(repair))?;
        let text = Sentences::new(format!("{} stays away {}.", pod.name, describe_until(repair)));
        Some(self.with_impact(text.then(describe_standstill(outcome, &simulation.world.options))))
    }

    /// Describes requests that get through, but not as usual.
    fn describe_hindrance(&self) -> Option<Sentences> {
        let request =
            ClientRequest::ALL.into_iter().find(|request| self.status.of(*request).is_hindered())?;
        let label = capitalize_ascii(&self.status.of(request).label(request));
        Some(Sentences::new(format!("{label}.")).chain(cause_sentences(
            &self.status,
            request,
            self.simulation(),
        )?))
    }

    fn line_level(&self) -> LineLevel {
        self.run.line_status().map_or(LineLevel::Unknown, |lines| lines.level)
    }

    /// Adds why log lines are missing. A figure has little room, so it only says that if there is no other news.
    fn with_lines(&self, text: Option<Sentences>) -> Option<Sentences> {
        let Some(lines) = self.run.line_status() else { return text };
        let have_given_up = lines.level == LineLevel::Dropped && !lines.has_refused;
        let text = match (text, lines.level) {
            _ if self.has_headline && lines.are_all_lost() => {
                let text = Sentences::new(format!("{}.", capitalize_ascii(ALL_LOST)))
                    .chain(lines.advice(self.simulation()));
                return Some(text.then(self.describe_outage()));
            }
            (Some(text), _) if self.has_headline && have_given_up => text.then(DROPPED_LINES),
            (None, _) if have_given_up => Sentences::new("Requests work again.").then(DROPPED_LINES),
            (Some(text), _) if self.has_headline => text,
            (None, LineLevel::Hidden) => Sentences::new("Requests work, but queries have gaps."),
            (None, LineLevel::Lost) => Sentences::new("Requests work, but log lines are lost."),
            (text, _) => return text,
        };
        Some(text.chain(lines.advice(self.simulation())))
    }

    /// Describes a cluster whose pods can't reach each other, or haven't heard from each other.
    fn describe_split(&self) -> Option<Sentences> {
        let ring_count = self.diagram.ring_count();
        let unit = Unit::of(self.simulation());
        let text = if self.simulation().world.network.is_partitioned() {
            let is_detected =
                self.view.ingesters.iter().any(|ingester| ingester.process == ProcessState::Unknown);
            let (parts, belief) = match (ring_count, is_detected) {
                (0..=2, true) => ("in two".to_owned(), "Each side believes that the other is gone."),
                (0..=2, false) => ("in two".to_owned(), "Neither ring shows it yet."),
                (_, true) => {
                    (format!("into {ring_count} parts"), "Each part believes that the others are gone.")
                }
                (_, false) => (format!("into {ring_count} parts"), "No ring shows it yet."),
            };
            Sentences::new(format!("The network is cut {parts}.")).then(belief)
        } else if let Some(unheard) = &self.status.unheard {
            let gap = |consequence: &str| describe_unheard(unheard, consequence, self.simulation());
            match (self.status.failure_cause(), failure_clause(&self.status)) {
                (Some(Cause::Unheard), Some(failure)) => return Some(gap(&format!(", so {failure}"))),
                (None, _) if unheard.may_expire => {
                    return Some(gap("").then("Requests may fail if the last heartbeats time out first."));
                }
                _ => gap(""),
            }
        } else if ring_count < 2 {
            return None;
        } else if self.run.record().is_starting(self.now()) {
            let text = Sentences::new("The cluster is starting.")
                .then(format!("Its {unit}s haven’t found each other yet."));
            return Some(text.then("Pushes and queries work once they have."));
        } else {
            Sentences::new(format!(
                "{ring_count} rings instead of 1: these {unit}s haven’t found each other."
            ))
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
            Cause::HungPod(_) | Cause::Hindered(_) => {
                self.describe_losses().map(|text| text.chain(self.describe_causes()))
            }
            _ if has_no_ingester() => self.describe_ingesters(),
            Cause::NoRing { pod: None } => self.describe_ingesters(),
            _ => None,
        };
        story.unwrap_or_else(|| {
            let text = Sentences::new(self.describe_outage()).chain(self.describe_causes());
            text.then(observed_note(&self.status, self.simulation()))
        })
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
            .or_else(|| Some(self.with_request_impact(describe_object_store(self.simulation())?)))
            .or_else(|| self.describe_transitions())
    }

    /// Says which requests fail; empty if none.
    fn describe_outage(&self) -> String {
        failure_clause(&self.status)
            .map(|clause| format!("{}.", capitalize_ascii(&clause)))
            .unwrap_or_default()
    }

    /// Says which requests fail or just did; empty if none.
    fn describe_failing_requests(&self) -> String {
        join_sentences([&*self.describe_outage(), &observed_note(&self.status, self.simulation())])
    }

    /// The ingesters with the verb, such as `ingester-4 and ingester-5 are`, for the start of a first sentence.
    fn names_are(&self, ingesters: &[&IngesterView]) -> String {
        let names = format_names(ingesters, self.simulation()).at_start();
        if self.has_headline && ingesters.len() > 1 && names.len() > MAX_HEADLINE_NAMES_LEN {
            return count_are(ingesters.len());
        }
        format!("{names} {}", is_or_are(ingesters.len()))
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

    /// Appends to `text` what fails: the object store, and requests.
    fn with_impact(&self, text: Sentences) -> Sentences {
        self.with_request_impact(text.then(self.describe_unnoticed_store_fault()))
    }

    /// Empty while requests fail, because that matters more and needs the room.
    fn describe_unnoticed_store_fault(&self) -> &'static str {
        if self.status.has_failures() { "" } else { object_store_note(self.simulation()).unwrap_or_default() }
    }

    /// Appends the description of which requests fail to `text`.
    fn with_request_impact(&self, text: Sentences) -> Sentences {
        if !self.status.has_failures()
            && let Some(hindrance) = self.describe_hindrance()
        {
            return text.chain(hindrance);
        }
        let needs_zone_awareness = matches!(
            self.status.failure_cause(),
            Some(Cause::IngestersUnavailable { needs_zone_awareness: true, .. })
        );
        let impact = match next_loss_warning(&self.status).filter(|_| !has_observed_failures(&self.status)) {
            _ if is_all_well(&self.status) => match self.line_level() {
                level if !level.has_gaps() && is_object_store_failing(self.simulation()) => {
                    "Pushes still work.".to_owned()
                }
                level if !level.has_gaps() => "Nothing fails.".to_owned(),
                _ if self.has_headline => "No request fails.".to_owned(),
                level => format!("No request fails, but some log lines are {}.", level.word()),
            },
            Some(warning) if is_object_store_failing(self.simulation()) => {
                format!("{}.", capitalize_ascii(warning))
            }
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
            format!("{} ago", format_duration(elapsed))
        }
    }

    /// When an ingester last entered a phase.
    fn entered_phase_at(&self, ingester: &IngesterView, phase: Phase) -> Option<Instant> {
        let mut phases = self.phases(ingester).iter().rev();
        phases.find(|(since, other)| *since <= self.now() && *other == phase).map(|(since, _)| *since)
    }

    fn phases(&self, ingester: &IngesterView) -> &'r [(Instant, Phase)] {
        let lane = self.pod(ingester).and_then(|pod| self.run.record().history.lanes.get(pod.index as usize));
        lane.map_or(&[], |lane| lane.phases())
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
        // What was done before the latest loss didn't end the outage that followed it.
        let latest_loss = losses.iter().filter_map(|loss| loss.at).max();
        let fix = self.last_fix_before(recovery.at).filter(|(at, _)| Some(*at) >= latest_loss);
        let fix_note = fix.map(|(at, fix)| match recovery.at.since(at) {
            delay if delay < Duration::from_secs(1) => format!("They recovered right after {fix}."),
            delay => format!("They recovered {} after {fix}.", format_duration(delay)),
        });
        let risk_clause =
            next_loss_warning(&self.status).map_or(String::new(), |risk| format!(", so {risk}"));
        let mut text = Sentences::new(format!("{subject} work again.")).then(fix_note.unwrap_or_default());
        if !losses.is_empty() {
            let still_down = describe_still_lost(&losses, self.simulation());
            text = text.then(format!("{}{risk_clause}.", still_down.at_start()));
        }
        Some(text.then(self.describe_unnoticed_store_fault()).then(self.describe_failing_requests()))
    }

    /// The most recent fix within `FIX_WINDOW` before `recovered_at`: its time, and a clause such as
    /// `ingester-0 started`.
    fn last_fix_before(&self, recovered_at: Instant) -> Option<(Instant, String)> {
        let is_recent = |at: Instant| at <= recovered_at && recovered_at.since(at) <= FIX_WINDOW;
        let starts = self.view.ingesters.iter().filter_map(|ingester| {
            let phases = self.phases(ingester).windows(2).rev();
            let starts = phases.filter(|pair| pair[0].1 == Phase::Down && pair[1].1 == Phase::Up);
            let at = starts.map(|pair| pair[1].0).find(|at| is_recent(*at))?;
            Some((at, format!("{} started", ingester.name)))
        });
        let fixes = main_events(self.run.steps()).filter(|(at, command)| is_recent(*at) && is_fix(command));
        let commands = fixes.map(|(at, command)| (at, describe_command(command, true, &self.nouns())));
        starts.chain(commands).max_by_key(|(at, _)| *at)
    }

    /// Describes entries that stayed in the ring after their pods were removed by a scale-down.
    fn describe_stale_entries(&self) -> Option<Sentences> {
        let is_stale = |ingester: &&IngesterView| {
            let is_scaled_down =
                || self.pod(ingester).is_some_and(|pod| self.simulation().is_scaled_down(pod));
            ingester.process == ProcessState::Down && ingester.entry.is_some() && is_scaled_down()
        };
        let stale: Vec<_> = self.view.ingesters.iter().filter(is_stale).collect();
        if stale.is_empty() {
            return None;
        }
        let them = by_count(stale.len(), "it", "them");
        let text = format!("{} gone, but the ring still lists {them}.", self.names_are(&stale));
        Some(self.with_impact(Sentences::new(text)))
    }

    /// The time until an entry without further heartbeats becomes UNHEALTHY; `None` if the timeout is
    /// disabled.
    fn time_until_unhealthy(&self, entry: &RingEntry) -> Option<Duration> {
        let timeout = self.simulation().ring_config(None).heartbeat_timeout;
        let remaining = timeout.saturating_sub(entry.silent).max(Duration::from_secs(1));
        (timeout > Duration::ZERO).then_some(remaining)
    }

    fn nouns(&self) -> Nouns {
        Nouns::of(self.simulation())
    }

    /// Describes an outage of the store that holds the ring.
    fn describe_store_outage(&self) -> Option<Sentences> {
        if !self.simulation().world.is_store_down() {
            return None;
        }
        let entries: Vec<_> = self.view.ingesters.iter().filter_map(|ingester| ingester.entry).collect();
        let healthy_entries = entries.iter().filter(|entry| !entry.is_unhealthy());
        let remaining = healthy_entries.clone().filter_map(|entry| self.time_until_unhealthy(entry)).max();
        let consequence = match remaining {
            Some(remaining) => {
                format!("In {} the ring marks all ingesters as UNHEALTHY.", format_duration(remaining))
            }
            None if entries.is_empty() || healthy_entries.count() > 0 => String::new(),
            None => "The ring marks all ingesters as UNHEALTHY, although they are running.".into(),
        };
        let text = Sentences::new(describe_store_down(self.simulation())).then(consequence);
        // Without heartbeats, requests will fail eventually, so the text says "yet".
        if is_all_well(&self.status) && !is_object_store_failing(self.simulation()) {
            return Some(text.then("Nothing fails yet."));
        }
        Some(self.with_impact(text))
    }

    /// Describes running ingesters that the ring marks as UNHEALTHY.
    fn describe_false_unhealthy(&self) -> Option<Sentences> {
        let is_wrongly_marked = |ingester: &&IngesterView| {
            ingester.process == ProcessState::Up && ingester.entry.is_some_and(|entry| entry.is_unhealthy())
        };
        let wrongly_marked: Vec<_> = self.view.ingesters.iter().filter(is_wrongly_marked).collect();
        if wrongly_marked.is_empty() {
            return None;
        }
        if let [ingester] = wrongly_marked[..]
            && let Some(at) =
                self.entered_phase_at(ingester, Phase::Up).filter(|at| self.now().since(*at) <= RECENT_WINDOW)
        {
            let (name, ago) = (&ingester.name, self.format_ago(at));
            let text = Sentences::new(format!("{name} started {ago}."))
                .then("The ring marks it as UNHEALTHY until its first heartbeat.");
            return Some(self.with_impact(text));
        }
        let text = format!("{} running, but marked as UNHEALTHY.", self.names_are(&wrongly_marked));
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
        let has_left = |ingester: &&IngesterView| {
            let mut modules = process_of(ingester).into_iter().flat_map(|process| &process.modules);
            modules.any(|module| module.state == ServiceState::Terminated)
        };
        let (drained, joining): (Vec<_>, Vec<_>) = joining.into_iter().partition(has_left);
        // A replaying ingester still has the entry of its previous process.
        let is_replaying = |ingester: &IngesterView| {
            ingester.entry.is_some()
                && process_of(ingester)
                    .is_some_and(|process| !process.stop_received && !process.serves_ingester_queries())
        };
        let replaying: Vec<_> = ingesters.iter().filter(|ingester| is_replaying(ingester)).collect();
        let waiting_count =
            ingesters.iter().filter(|ingester| ingester.process == ProcessState::Waiting).count();
        let text = if !replaying.is_empty() {
            Sentences::new(format!("{} starting.", self.names_are(&replaying))).then(by_count(
                replaying.len(),
                "It won’t respond until it has replayed its write-ahead log.",
                "They won’t respond until they have replayed their write-ahead logs.",
            ))
        } else if !leaving.is_empty() {
            Sentences::new(format!("{} shutting down.", self.names_are(&leaving)))
                .then(format!("The ring shows {} as LEAVING.", by_count(leaving.len(), "it", "them")))
        } else if !drained.is_empty() && joining.is_empty() {
            Sentences::new(format!("{} out of the ring, as requested.", self.names_are(&drained)))
        } else {
            match (ingesters.len() - joining.len() - waiting_count, joining.len(), waiting_count) {
                (_, 0, 0) => return self.describe_rollout(),
                (0, 0, _) => return Some(Sentences::new("No ingester is running yet.")),
                (0, count, _) => return Some(Sentences::new(format!("{} starting.", count_are(count)))),
                (_, 0, count) => {
                    let all = format_ingester_count(ingesters.len());
                    Sentences::new(format!(
                        "{count} of {all} {} started yet.",
                        by_count(count, "hasn’t", "haven’t")
                    ))
                }
                _ => Sentences::new(format!("{} joining the ring.", self.names_are(&joining))),
            }
        };
        Some(self.with_impact(text))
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
        let text = Sentences::new(format!("The rolling restart waits for {}.", awaited.name));
        Some(self.with_impact(text.then(format!("It started {started_ago} and isn’t ready yet."))))
    }

    /// Describes a cut link between two ingesters, if it is the only faulty link.
    fn describe_cut_link(&self) -> Option<Sentences> {
        let [FaultyLink { from, to, trouble: LinkFaultKind::Cut }] = self.view.links[..] else { return None };
        let [first, second] = [from, to].map(|index| &self.view.ingesters[index as usize]);
        let link = (self.pod(first)?.index, self.pod(second)?.index);
        let is_cut = |link: (u32, u32)| self.simulation().world.network.cuts().any(|cut| cut == link);
        let cut_note = match (is_cut(link), is_cut((link.1, link.0))) {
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
        let past =
            main_events(self.run.steps()).filter(|(at, command)| *at <= self.now() && is_about_ring(command));
        let (at, command) = past.max_by_key(|(at, _)| *at)?;
        if self.now().since(at) > RECENT_WINDOW {
            return None;
        }
        let ago = self.format_ago(at);
        let text = match command_clause(command, true, &self.nouns()) {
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
            command => is_about_ring(command),
        };
        let upcoming =
            main_events(self.run.steps()).filter(|(at, command)| *at > self.now() && has_effect(command));
        let next = upcoming.min_by_key(|(at, _)| *at);
        let (at, command) = next.filter(|(at, _)| at.since(self.now()) <= ANNOUNCE_WINDOW)?;
        let seconds = at.since(self.now()).as_nanos().div_ceil(1_000_000_000);
        Some(format!("In {seconds}\u{a0}s, {}.", describe_command(command, false, &self.nouns())))
    }
}

/// The ring's caption leaves out the other commands, because only the pods' picture shows what they do.
const fn is_about_ring(command: &Command) -> bool {
    use Command::{
        Configure, Cordon, Flush, Gateway, LoseDisk, ObjectStore, PrepareShutdown, Recover, Restart,
        Shutdown, Skip, Slow,
    };

    !matches!(
        command,
        LoseDisk { .. }
            | Flush { .. }
            | PrepareShutdown { .. }
            | Shutdown { .. }
            | Configure { .. }
            | Skip { .. }
            | ObjectStore { .. }
            | Slow { .. }
            | Recover { .. }
            | Cordon { .. }
            | Restart { .. }
            | Gateway { .. }
    )
}

const fn is_fix(command: &Command) -> bool {
    use Command::{BlockPort, Dns, Forget, Heal, Mend, Resume, Store};

    match command {
        Store { down } | Dns { down } | BlockPort { blocked: down, .. } => !*down,
        _ => matches!(command, Heal {} | Resume { .. } | Forget { .. } | Mend { .. }),
    }
}

const fn by_count(count: usize, singular: &'static str, plural: &'static str) -> &'static str {
    if count == 1 { singular } else { plural }
}

/// For example, `3 ingesters are`.
fn count_are(count: usize) -> String {
    format!("{} {}", format_ingester_count(count), is_or_are(count))
}

fn format_names(ingesters: &[&IngesterView], simulation: &Simulation) -> Phrase {
    ingester_names::list_ingesters(
        &ingesters.iter().map(|ingester| &*ingester.name).collect::<Vec<_>>(),
        simulation,
    )
}

#[cfg(test)]
mod tests;
