//! A running cluster in one picture, with a few things to do to it, for embedding in a page.
//!
//! Nothing here knows a browser: the owner of a figure says how much time has passed, and gets a scene.

mod goal;
mod options;
mod probe;
mod status;
#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

pub use goal::{Goal, GoalError, Pursuit, Reached};
pub use options::{Controls, Opening, OpeningError, Play};
pub use probe::{Question, QuestionError};
pub use status::Verdict;

use crate::base::time::Instant;
use crate::draw::geometry::{Point, Size};
use crate::draw::ring::RingView;
use crate::draw::scene::Scene;
use crate::draw::snapshot::{Milestone, ProcessState};
use crate::draw::{Hover, Interaction};
use crate::loki::Labels;
use crate::loki::service::Service;
use crate::sim::{Command, Pod, Simulation};
use crate::simulator::narration::narrate;
use crate::simulator::playback::run_until::Until;
use crate::simulator::playback::{Frame, LabError, Laboratory};
use crate::simulator::run::branch::Branch;
use crate::simulator::share::Shared;
use crate::simulator::story::stream_of;
use crate::simulator::view::cluster_picture::ClusterPicture;
use crate::simulator::view::ring_view::{Services, Traced};

/// A cluster that runs in one picture.
#[derive(Debug)]
pub struct Figure {
    lab: Laboratory,
    picture: ClusterPicture,
    /// What the reader points at and has selected.
    pub look: Interaction,
    opening: Opening,
    /// Whose next heartbeat is followed once the opening's instant is reached.
    follows: Option<String>,
    /// What the reader is to bring about.
    pursuit: Option<Pursuit>,
}

impl Figure {
    /// A cluster at its start, on its way to the instant that was asked for; [`Self::frame`] brings it there.
    pub fn new(opening: Opening) -> Result<Self, LabError> {
        let traced = Traced { tenant: "fake".into(), labels: opening.stream.clone() };
        let mut figure = Self {
            lab: Laboratory::new(opening.shared.scenario.clone())?,
            picture: ClusterPicture::new(traced),
            look: Interaction::default(),
            follows: opening.follow.clone(),
            pursuit: None,
            opening,
        };
        figure.lab.clock.speed = figure.opening.speed;
        figure.seek(figure.opening.shared.at);
        figure.observe();
        Ok(figure)
    }

    /// Begins again, as if nothing had been done.
    pub fn replay(&mut self) -> Result<(), LabError> {
        let reduced_motion = self.look.reduced_motion;
        let goal = self.pursuit.take().map(|pursuit| pursuit.goal);
        *self = Self::new(self.opening.clone())?;
        self.aim(goal);
        self.look.reduced_motion = reduced_motion;
        self.play(true);
        Ok(())
    }

    /// The cluster now.
    pub fn simulation(&self) -> &Simulation {
        self.lab.simulation()
    }

    /// The run itself.
    pub fn run(&self) -> &Branch {
        self.lab.current()
    }

    /// The present instant.
    pub fn now(&self) -> Instant {
        self.lab.now()
    }

    /// Whether time passes.
    pub fn is_playing(&self) -> bool {
        self.lab.clock.playing
    }

    /// Lets time pass, or stops it.
    pub fn play(&mut self, plays: bool) {
        self.lab.clock.playing = plays;
    }

    /// Lets time pass at another speed, from 0.01 to 1000; anything else changes nothing.
    pub fn set_speed(&mut self, speed: &str) {
        if let Some(speed) = options::speed(speed) {
            self.lab.clock.speed = speed;
        }
    }

    /// Shows the way of another log stream.
    pub fn trace(&mut self, labels: Labels) {
        self.picture.traced.labels = labels;
        self.observe();
    }

    /// The end of the scenario, or the present instant if it is later.
    pub fn end(&self) -> Instant {
        self.now().max(Instant::START + self.opening.shared.scenario.until.0)
    }

    /// Whether it is on its way to an instant or looks for an event, as fast as it can.
    pub fn is_busy(&self) -> bool {
        self.lab.is_busy()
    }

    /// Whether it looks for an event.
    pub fn searches(&self) -> bool {
        self.lab.searches_for().is_some()
    }

    /// Whether it jumps to an instant: what happens on the way is no news.
    pub fn jumps(&self) -> bool {
        self.lab.seeks().is_some()
    }

    /// Lets a frame's share of time pass; `may_go_on` is asked after each slice of work.
    pub fn frame(&mut self, real: Duration, may_go_on: impl FnMut() -> bool) -> Frame {
        let frame = self.lab.frame(real, may_go_on);
        if !self.is_busy()
            && let Some(name) = self.follows.take()
        {
            match self.look.reduced_motion {
                true => self.follow_now(Some(&name)),
                false => self.follow(&name),
            }
        }
        if frame.changed {
            self.observe();
        }
        frame
    }

    /// Does at once what would take many frames. Without a browser, that keeps no reader waiting.
    pub fn finish(&mut self) {
        while self.is_busy() {
            self.frame(Duration::ZERO, || true);
        }
    }

    /// Goes to an instant within the next frames.
    pub fn seek(&mut self, to: Instant) {
        self.lab.seek(to);
    }

    /// Runs until something happens, and stops there.
    pub fn run_until(&mut self, until: Until) {
        self.lab.run_until(until);
    }

    /// What happened after one instant, up to another.
    pub fn milestones(&self, after: Instant, to: Instant) -> impl Iterator<Item = &Milestone> {
        let all = self.lab.current().record().history.milestones.iter();
        all.filter(move |milestone| milestone.at > after && milestone.at <= to)
    }

    /// Does something to the cluster now.
    pub fn apply(&mut self, command: Command) -> Result<(), LabError> {
        self.act(vec![command])
    }

    /// What is done shows at once, whether time passes or not.
    fn act(&mut self, commands: Vec<Command>) -> Result<(), LabError> {
        let plays = std::mem::replace(&mut self.lab.clock.playing, false);
        let done = self.lab.act(commands);
        if let Some(pursuit) = self.pursuit.as_mut().filter(|_| done.is_ok()) {
            pursuit.steps += 1;
        }
        // A search goes on by itself, and its next frame shows it.
        if !self.searches() {
            self.lab.frame(Duration::ZERO, || true);
        }
        self.lab.clock.playing = plays;
        self.observe();
        done
    }

    /// Kills an ingester that runs, or starts one that does not.
    pub fn toggle(&mut self, name: &str) -> Result<(), LabError> {
        let is_up = self.simulation().pod(name).is_some_and(Pod::is_up);
        let pod = name.to_owned();
        self.apply(match is_up {
            true => Command::Kill { pod, dark: false },
            false => Command::Start { pod, rename: None, address: None },
        })
    }

    /// Freezes an ingester that runs, or lets it go on.
    pub fn freeze(&mut self, name: &str) -> Result<(), LabError> {
        let is_paused = self.simulation().pod(name).is_some_and(|pod| pod.paused);
        let pod = name.to_owned();
        self.apply(if is_paused { Command::Resume { pod } } else { Command::Pause { pod } })
    }

    /// Cuts the link between two ingesters in both directions, or repairs it.
    pub fn cut_link(&mut self, from: &str, to: &str) -> Result<(), LabError> {
        let pair = [(from, to), (to, from)].map(|(from, to)| (from.to_owned(), to.to_owned()));
        let index = |name| self.simulation().pod(name).map(|pod| pod.index);
        let link = index(from).zip(index(to));
        let is_cut = self.simulation().world.network.cuts().any(|cut| Some(cut) == link);
        let commands = pair.map(|(from, to)| match is_cut {
            true => Command::Mend { from, to },
            false => Command::Cut { from, to },
        });
        self.act(commands.into())
    }

    /// The ingester whose loss shows most: one that runs and has a copy of the stream.
    pub fn victim(&self) -> Option<Arc<str>> {
        let view = self.view();
        let runs = |place: &u32| view.ingesters[*place as usize].process == ProcessState::Up;
        let copies = view.stream.iter().flat_map(|stream| &stream.copies).map(|copy| copy.0);
        let all = 0..view.ingesters.len() as u32;
        let place = Vec::from_iter(copies).into_iter().rev().chain(all).find(runs)?;
        Some(Arc::clone(&view.ingesters[place as usize].name))
    }

    /// Cuts the network into two halves that do not hear each other, or joins them again.
    pub fn cut_in_two(&mut self) -> Result<(), LabError> {
        self.unfollow();
        if self.is_cut() {
            return self.apply(Command::Heal {});
        }
        let names = Vec::from_iter(self.view().ingesters.iter().map(|one| one.name.to_string()));
        let (one, other) = names.split_at(names.len().div_ceil(2));
        self.apply(Command::Partition { parts: vec![one.to_vec(), other.to_vec()] })
    }

    /// Whether the network has fallen into parts.
    pub fn is_cut(&self) -> bool {
        self.simulation().world.network.is_partitioned()
    }

    /// Follows the next heartbeat of an ingester through the cluster, in slow motion.
    pub fn follow(&mut self, name: &str) {
        self.lab.follow(Some(name));
        self.observe();
    }

    /// The same for a reader who asks for it now. Without a name, an ingester is chosen: the selected one, if it runs.
    pub fn follow_now(&mut self, name: Option<&str>) {
        let chosen = self.lab.followable(self.look.node);
        if let Some(name) = name.or(chosen.as_deref()) {
            self.lab.follow_now(name, !self.look.reduced_motion);
            self.observe();
        }
    }

    /// Follows nothing any more, and lets time pass as before.
    pub fn unfollow(&mut self) {
        self.lab.follow(None);
        self.observe();
    }

    /// Whether a heartbeat is followed.
    pub fn is_following(&self) -> bool {
        self.lab.is_following()
    }

    /// The ingester that is selected.
    pub fn selected(&self) -> Option<&Arc<str>> {
        Some(&self.simulation().pods.get(self.look.node? as usize)?.name)
    }

    /// What is seen of the cluster; of its first part, if the network is cut.
    pub fn view(&self) -> &RingView {
        self.picture.view()
    }

    /// How many rings there are: one, unless the cluster has fallen apart.
    pub fn rings(&self) -> usize {
        self.picture.rings()
    }

    /// What users meet, in each part of the cluster.
    pub fn services(&self) -> impl Iterator<Item = &Services> {
        self.picture.services()
    }

    /// What lies under a point.
    pub fn hit(&self, point: Point, reach: f64) -> Option<Hover> {
        self.picture.hit(point, reach)
    }

    fn observe(&mut self) {
        let simulation = self.lab.simulation();
        let observer = self.opening.shared.observer.as_deref();
        let observer = observer.and_then(|name| simulation.pod(name)).map(|pod| pod.index);
        self.picture.observe(simulation, observer, self.lab.flight());
        self.pursue();
    }

    /// Draws the picture; each side of a cut network as it believes the ring to be.
    pub fn paint(&mut self, size: Size, scene: &mut Scene) {
        self.picture.paint(&self.look, size, scene);
    }

    /// The present moment as a link; that of the beginning, if the run has become too long for one.
    pub fn link(&self) -> Option<String> {
        let opening = &self.opening.shared;
        let usual = stream_of(&opening.scenario.name);
        let stream = Some(self.picture.traced.labels.to_string()).filter(|stream| stream != usual);
        let shared = Shared { observer: opening.observer.clone(), stream, ..Shared::of(self.lab.current()) };
        shared.to_link().or_else(|_| opening.to_link()).ok()
    }

    /// What is going on now, in a few sentences.
    pub fn sentence(&self) -> String {
        narrate(self.run(), &self.picture, &status::legend(self))
    }

    /// The chips: whether pushes and queries work.
    pub fn verdicts(&self) -> Vec<Verdict> {
        status::verdicts(self)
    }

    /// The picture as a list.
    pub fn facts(&self) -> Vec<String> {
        self.picture.facts()
    }

    /// The worst that users meet anywhere.
    pub fn worst(&self) -> Option<Service> {
        self.picture.worst().map(|(push, query)| push.service.min(query.service))
    }

    /// Whether pushes of the stream and queries work, each where that is worst.
    pub fn worst_services(&self) -> (Service, Service) {
        let worst = self.picture.worst();
        worst.map_or((Service::Fails, Service::Fails), |(push, query)| (push.service, query.service))
    }
}
