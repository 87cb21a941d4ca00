//! A figure: a live diagram of a simulated cluster with a few controls, for embedding in a web page.
//!
//! This module doesn't depend on a browser. The caller reports how much time has passed, and gets a scene to
//! draw.
//!
//! Start at [`Figure`]. `block/` reads fenced blocks.

pub mod annotations;
pub mod block;
pub mod claim;
mod entries;
mod goal;
mod gossip;
pub mod idle_loop;
mod options;
pub mod player;
mod probe;
pub mod rehearsal;
pub mod rest;
pub mod spec;
mod status;
pub mod still;
pub mod storyboard;
mod stream;
#[cfg(test)]
mod tests;
pub mod views;

use std::sync::Arc;
use std::time::Duration;

use annotations::Annotations;
pub use entries::{ListedEntry, RingListing};
pub use goal::{Goal, GoalError, GoalProgress, GoalReached};
pub use options::{Autoplay, FigureControls, FigureOptionsError};
pub use probe::{FigureProbe, FigureProbeError};
use ringside_cluster::shape::presets::DESCRIBED_NAME;
use ringside_draw::geometry::{Point, Size};
use ringside_draw::pods::strip::PodStrip;
use ringside_draw::ring::RingView;
use ringside_draw::scene::Scene;
use ringside_draw::sheet::Verdict;
use ringside_draw::snapshot::{Milestone, ProcessState};
use ringside_draw::{Hover, Interaction};
use ringside_engine::base::text::join_sentences;
use ringside_engine::base::time::Instant;
use ringside_engine::loki::Labels;
use ringside_engine::loki::service::Availability;
use ringside_engine::sim::experiment::rolling_update::RequestKind;
use ringside_engine::sim::{Command, GoDuration, Pod, Simulation, TimedCommand};
use ringside_simulator::narration::summary::Stretch;
use ringside_simulator::narration::{describe_activity, narrate};
use ringside_simulator::playback::run_until::StopCondition;
use ringside_simulator::playback::{FrameResult, Simulator, SimulatorError};
use ringside_simulator::run::branch::Branch;
use ringside_simulator::run::ownership::CloudMode;
use ringside_simulator::share::RunLink;
use ringside_simulator::story::{prelude, stream_to_trace};
use ringside_simulator::view::cluster_picture::ClusterDiagram;
use ringside_simulator::view::ring_view::{RequestStatus, StreamSelection};
use spec::FigureSpec;
pub use status::StatusBadge;

/// A simulated cluster and the diagram that shows it.
#[derive(Debug)]
pub struct Figure {
    simulator: Simulator,
    diagram: ClusterDiagram,
    /// The user's hover and selection state.
    pub look: Interaction,
    options: FigureSpec,
    /// The ingester whose next heartbeat is followed once the seek to the start time has finished.
    pending_heartbeat_follow: Option<String>,
    /// The user's goal and their progress towards it.
    goal_progress: Option<GoalProgress>,
}

impl Figure {
    /// Creates the cluster and begins seeking to the configured start time. The seek advances with each call
    /// to [`Self::advance_frame`].
    pub fn new(options: FigureSpec) -> Result<Self, SimulatorError> {
        let traced_stream = StreamSelection { tenant: "fake".into(), labels: options.stream.clone() };
        let mut figure = Self {
            simulator: Simulator::new(options.shared.scenario.clone())?,
            diagram: ClusterDiagram::new(traced_stream),
            look: Interaction::default(),
            pending_heartbeat_follow: options.follow.clone(),
            goal_progress: None,
            options,
        };
        figure.simulator.clock.speed = figure.options.speed;
        figure.seek(figure.options.shared.at);
        figure.update_diagram();
        Ok(figure)
    }

    /// Restarts the figure and discards everything that the user has done.
    pub fn restart(&mut self) -> Result<(), SimulatorError> {
        let reduced_motion = self.look.reduced_motion;
        let goal = self.goal_progress.take().map(|progress| progress.goal);
        *self = Self::new(self.options.clone())?;
        self.set_goal(goal);
        self.look.reduced_motion = reduced_motion;
        self.set_playing(true);
        Ok(())
    }

    /// The current state of the cluster.
    pub fn simulation(&self) -> &Simulation {
        self.simulator.simulation()
    }

    /// The simulator's current branch.
    pub fn branch(&self) -> &Branch {
        self.simulator.current()
    }

    pub fn caption_with_assumptions(&self, caption: &str) -> String {
        let spec = &self.options.shared.scenario;
        let omissions = if spec.name == DESCRIBED_NAME { &spec.about } else { "" };
        join_sentences([caption, &prelude::describe_assumptions(self.simulation()), omissions])
    }

    /// From `start` to the instant that the figure shows.
    pub(crate) fn stretch(&self, start: Instant) -> Stretch<'_> {
        let mut stretch = Stretch::new(self.branch(), &self.diagram, start);
        self.annotations().qualify(&mut stretch, start, self.now());
        stretch
    }

    /// For the `stretch` of a story's step up to this instant. `step_ends` are those of its run, up to its own.
    pub(crate) fn list_verdicts(
        &self,
        stretch: &Stretch<'_>,
        mut step_ends: impl Iterator<Item = Instant>,
    ) -> Vec<Verdict> {
        let has_failed_at = |end| {
            let moment = self.branch().record().moment_at(end);
            end < self.now() && moment.level(RequestKind::Pushes).has_failures()
        };
        // A label may stand for a week, and the run only has its minutes.
        if self.annotations().hides_ages && (stretch.ends_in_outage() || step_ends.any(has_failed_at)) {
            stretch.verdicts_after_long_outage()
        } else {
            stretch.verdicts()
        }
    }

    /// The pods at this instant, and what they have gone through in `stretch`.
    pub(crate) fn cards(&self, stretch: &Stretch<'_>) -> PodStrip {
        let mut strip = stretch.cards();
        self.annotations().relabel(&mut strip.tiles, self.now());
        strip
    }

    pub(crate) const fn annotations(&self) -> &Annotations {
        &self.options.annotations
    }

    pub fn now(&self) -> Instant {
        self.simulator.now()
    }

    pub fn is_playing(&self) -> bool {
        self.simulator.clock.playing
    }

    /// Starts or pauses playback.
    pub fn set_playing(&mut self, playing: bool) {
        self.simulator.clock.playing = playing;
        // Pausing stops all motion, so the walk’s arrow arrives at once.
        if !playing {
            self.diagram.stream_handle.interaction.elapsed = None;
        }
    }

    /// Sets the playback speed to a number from 0.01 to 1000. Other values are ignored.
    pub fn set_speed(&mut self, speed: &str) {
        if let Some(speed) = spec::parse_speed(speed) {
            self.simulator.clock.speed = speed;
        }
    }

    /// Selects the log stream whose path the diagram shows.
    pub fn trace_stream(&mut self, labels: Labels) {
        self.diagram.traced.labels = labels;
        self.diagram.stream_handle.position = None;
        self.update_diagram();
    }

    /// The end time of the scenario, or the current time if that is later.
    pub fn end_time(&self) -> Instant {
        self.now().max(Instant::START + self.options.shared.scenario.until.0)
    }

    /// Whether the simulator is running at full speed to reach a given time or to find an event.
    pub fn is_busy(&self) -> bool {
        self.simulator.is_busy()
    }

    /// Whether the simulator is searching for an event.
    pub fn is_searching(&self) -> bool {
        self.simulator.search_target().is_some()
    }

    /// Whether the simulator is seeking to a given time. Events that occur during a seek shouldn't be
    /// announced to the user.
    pub fn is_seeking(&self) -> bool {
        self.simulator.seek_progress().is_some()
    }

    /// Advances the simulation by one animation frame. `has_budget` is called after each slice of work, and
    /// returns whether this frame has time for more.
    pub fn advance_frame(&mut self, elapsed: Duration, has_budget: impl FnMut() -> bool) -> FrameResult {
        let frame_result = self.simulator.advance_frame(elapsed, has_budget);
        if !self.is_busy()
            && let Some(name) = self.pending_heartbeat_follow.take()
        {
            if self.look.reduced_motion {
                self.follow_heartbeat_now(Some(&name))
            } else {
                self.follow_heartbeat(&name)
            }
        }
        if frame_result.changed {
            self.update_diagram();
        }
        frame_result
    }

    /// Completes a pending seek or search in one call. For use outside a browser, where blocking does no
    /// harm.
    pub fn finish_pending_work(&mut self) {
        while self.is_busy() {
            self.advance_frame(Duration::ZERO, || true);
        }
    }

    /// Seeks to the time `to` over the next animation frames.
    pub fn seek(&mut self, to: Instant) {
        self.simulator.seek(to);
    }

    /// Runs until an event occurs, and pauses there.
    pub fn run_until(&mut self, condition: StopCondition) {
        self.simulator.run_until(condition);
    }

    /// The milestones after `after`, up to and including `to`.
    pub fn milestones(&self, after: Instant, to: Instant) -> impl Iterator<Item = &Milestone> {
        let milestones = self.simulator.current().record().history.milestones.iter();
        milestones.filter(move |milestone| milestone.at > after && milestone.at <= to)
    }

    /// Applies a command to the cluster at the current time.
    pub fn apply(&mut self, command: Command) -> Result<(), SimulatorError> {
        self.apply_all(vec![command])
    }

    pub fn apply_all(&mut self, commands: Vec<Command>) -> Result<(), SimulatorError> {
        let at = self.now() + Duration::from_nanos(1);
        let added = commands
            .into_iter()
            .map(|command| TimedCommand::new(GoDuration(at.since(Instant::START)), command));
        self.continue_with(self.branch().steps().iter().cloned().chain(added).collect(), 1, at)
    }

    /// Replaces the run's steps, and shows their effect up to `until` immediately, even while paused.
    /// `action_count` counts towards the goal.
    fn continue_with(
        &mut self,
        steps: Vec<TimedCommand>,
        action_count: u32,
        until: Instant,
    ) -> Result<(), SimulatorError> {
        self.simulator.replace_steps(steps)?;
        if let Some(progress) = &mut self.goal_progress {
            progress.steps += action_count;
        }
        // While searching for an event, no extra frame is needed: the search's next frame shows the effect.
        if !self.is_searching() {
            self.simulator.seek(until);
            self.simulator.advance_frame(Duration::ZERO, || true);
        }
        self.update_diagram();
        Ok(())
    }

    /// Kills the ingester if it is running, and otherwise starts it.
    pub fn kill_or_start(&mut self, name: &str) -> Result<(), SimulatorError> {
        let is_up = self.simulation().pod(name).is_some_and(Pod::is_up);
        let pod = name.to_owned();
        self.apply(if is_up {
            Command::Kill { pod, dark: false }
        } else {
            Command::Start { pod, rename: None, address: None }
        })
    }

    /// Freezes a running ingester, or resumes a frozen one.
    pub fn toggle_freeze(&mut self, name: &str) -> Result<(), SimulatorError> {
        let is_paused = self.simulation().pod(name).is_some_and(|pod| pod.paused);
        let pod = name.to_owned();
        self.apply(if is_paused { Command::Resume { pod } } else { Command::Pause { pod } })
    }

    /// Cuts the link between two ingesters in both directions, or heals it if it is already cut.
    pub fn toggle_link(&mut self, from: &str, to: &str) -> Result<(), SimulatorError> {
        let directions = [(from, to), (to, from)].map(|(from, to)| (from.to_owned(), to.to_owned()));
        let pod_index = |name| self.simulation().pod(name).map(|pod| pod.index);
        let link = pod_index(from).zip(pod_index(to));
        let is_cut = self.simulation().world.network.cuts().any(|cut| Some(cut) == link);
        let commands = directions
            .map(|(from, to)| if is_cut { Command::Mend { from, to } } else { Command::Cut { from, to } });
        self.apply_all(commands.into())
    }

    /// The ingester to kill for the most visible effect: a running one, preferably a replica of the traced
    /// stream.
    pub fn pod_to_kill(&self) -> Option<Arc<str>> {
        let view = self.ring_view();
        let is_running = |index: &u32| view.ingesters[*index as usize].process == ProcessState::Up;
        let replicas = view.stream.iter().flat_map(|stream| &stream.copies).map(|replica| replica.0);
        let all_ingesters = 0..view.ingesters.len() as u32;
        let index = replicas.rev().chain(all_ingesters).find(is_running)?;
        Some(Arc::clone(&view.ingesters[index as usize].name))
    }

    /// Partitions the network into two halves, or heals it if it is already partitioned.
    pub fn toggle_partition(&mut self) -> Result<(), SimulatorError> {
        self.unfollow_heartbeat();
        if self.is_partitioned() {
            return self.apply(Command::Heal {});
        }
        let names: Vec<_> =
            self.ring_view().ingesters.iter().map(|ingester| ingester.name.to_string()).collect();
        let (first_half, second_half) = names.split_at(names.len().div_ceil(2));
        self.apply(Command::Partition { parts: vec![first_half.to_vec(), second_half.to_vec()] })
    }

    pub fn is_partitioned(&self) -> bool {
        self.simulation().world.network.is_partitioned()
    }

    /// Follows the next heartbeat of an ingester through the cluster, in slow motion.
    pub(crate) fn follow_heartbeat(&mut self, name: &str) {
        self.simulator.follow(Some(name));
        self.update_diagram();
    }

    /// Follows a heartbeat right away, at the user's request. Without a name, picks an ingester, preferring
    /// the selected one if it is running.
    pub fn follow_heartbeat_now(&mut self, name: Option<&str>) {
        let default_pod = self.simulator.followable_pod(self.look.node);
        if let Some(name) = name.or(default_pod.as_deref()) {
            self.simulator.follow_now(name, !self.look.reduced_motion);
            self.update_diagram();
        }
    }

    /// Stops following a heartbeat and restores the previous playback state.
    pub fn unfollow_heartbeat(&mut self) {
        self.simulator.follow(None);
        self.update_diagram();
    }

    pub fn is_following(&self) -> bool {
        self.simulator.is_following()
    }

    /// The name of the selected ingester.
    pub fn selected_pod_name(&self) -> Option<&Arc<str>> {
        Some(&self.simulation().pods.get(self.look.node? as usize)?.name)
    }

    /// The view of the ring. If the network is partitioned, this is the view of the first side.
    pub fn ring_view(&self) -> &RingView {
        self.diagram.view()
    }

    /// The number of separate rings: one, unless the cluster has split.
    pub fn ring_count(&self) -> usize {
        self.diagram.ring_count()
    }

    /// Whether requests work, for each side of a partitioned network.
    pub fn request_statuses(&self) -> impl Iterator<Item = &RequestStatus> {
        self.diagram.request_statuses()
    }

    /// The element of the diagram within `radius` of `point`.
    pub fn hit_test(&self, point: Point, radius: f64) -> Option<Hover> {
        self.diagram.hit_test(point, radius)
    }

    fn update_diagram(&mut self) {
        let simulation = self.simulator.simulation();
        let observer = self.options.shared.observer.as_deref();
        let observer = observer.and_then(|name| simulation.pod(name)).map(|pod| pod.index);
        self.diagram.expected_arrivals = self.simulator.expected_arrivals();
        self.diagram.update(simulation, observer, self.simulator.min_flight_time());
        if let Some(mode) = self.cloud_mode() {
            let cloud = self.branch().record().stream_cloud(self.now(), self.ring_view(), mode);
            self.diagram.show_cloud(cloud);
        } else if self.options.shared.picture == spec::SHOW_PODS {
            self.diagram.hide_stream();
            self.diagram.hide_tokens();
        }
        self.update_goal_progress();
    }

    /// The cloud of streams that is shown in place of the traced one, if any.
    fn cloud_mode(&self) -> Option<CloudMode> {
        CloudMode::from_view_name(&self.options.shared.picture)
    }

    /// Draws the diagram. Each side of a partitioned network is drawn with its own view of the ring.
    pub fn paint(&mut self, size: Size, scene: &mut Scene) {
        self.diagram.paint(&self.look, size, scene);
    }

    /// The query string of a permalink to the current time of the run. Falls back to the figure's initial
    /// permalink if the run is too long for a link.
    pub fn permalink_query(&self) -> Option<String> {
        let initial_permalink = &self.options.shared;
        let default_stream = stream_to_trace(&initial_permalink.scenario.name);
        let stream = Some(self.diagram.traced.labels.to_string()).filter(|stream| stream != default_stream);
        let permalink = RunLink {
            observer: initial_permalink.observer.clone(),
            stream,
            picture: self.cloud_mode().map_or("", CloudMode::view_name).into(),
            ..RunLink::from_branch(self.simulator.current())
        };
        permalink.to_query_string().or_else(|_| initial_permalink.to_query_string()).ok()
    }

    /// Describes the current state in a few sentences.
    pub fn narration(&self) -> String {
        narrate(self.branch(), &self.diagram, &status::legend(self))
    }

    /// Like `narration`, but says `idle_text` while nothing is happening.
    pub fn narration_or(&self, idle_text: &str) -> String {
        describe_activity(self.branch(), &self.diagram)
            .map_or_else(|| idle_text.to_owned(), |text| text.to_string())
    }

    /// The status badges, which say whether pushes and queries work.
    pub fn badges(&self) -> Vec<StatusBadge> {
        status::badges(self)
    }

    /// The diagram's content as a list of sentences.
    pub fn text_alternative(&self) -> Vec<String> {
        self.diagram.descriptions()
    }

    /// The worst availability of pushes or queries on any side of a partitioned network.
    #[cfg(test)]
    pub(crate) fn worst_availability(&self) -> Option<Availability> {
        self.diagram.worst_outcomes().map(|(push, query)| push.service.min(query.service))
    }

    /// The worst availability of the traced stream's pushes, and that of queries, across all sides of a
    /// partitioned network.
    pub(crate) fn worst_push_and_query(&self) -> (Availability, Availability) {
        let worst = self.diagram.worst_outcomes();
        worst
            .map_or((Availability::Fails, Availability::Fails), |(push, query)| (push.service, query.service))
    }
}
