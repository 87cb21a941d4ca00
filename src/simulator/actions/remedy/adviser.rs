//! Tries remedies on copies of a run, a little at a time.

use std::time::Duration;

use super::{Remedy, damage};
use crate::base::time::Instant;
use crate::draw::ring::{Ingester, RingEntry};
use crate::draw::snapshot::ProcessState;
use crate::dskit::ring::InstanceState;
use crate::sim::{Advance, Simulation, Span, TimedCommand};
use crate::simulator::actions::script::done;
use crate::simulator::run::health_history::Watch;
use crate::simulator::story::events;
use crate::simulator::view::cluster_picture::ClusterPicture;
use crate::simulator::view::ring_view::Services;

const SECOND: Duration = Duration::from_secs(1);
/// The most work at a time, see [`Simulation::work`].
const SLICE: u64 = 4_000;
/// So long a remedy has to end a failure, besides the time that a pod needs to replay its log.
const PATIENCE: Duration = Duration::from_secs(30);
/// Where it can't end one, it has to last so long.
const LASTS: Duration = Duration::from_secs(10);
/// Pods that have just started may need so long to find each other.
const START: Duration = Duration::from_secs(75);

/// Finds what helps.
#[derive(Debug, Default)]
pub struct Adviser {
    /// What it is about. Anything else is another question.
    about: Option<Situation>,
    all: Vec<Remedy>,
    /// How many of them were tried.
    tried: usize,
    trial: Option<Trial>,
    /// The best one so far, by its place.
    best: Option<usize>,
    /// The first one that makes things better without ending the failure.
    lessens: Option<usize>,
    is_done: bool,
}

#[derive(Debug, PartialEq)]
struct Situation {
    ingesters: Vec<(ProcessState, Option<(InstanceState, bool)>)>,
    rings: usize,
    fails: bool,
    is_network_healthy: bool,
    is_store_down: bool,
    /// How many commands there are, and how many of them are done.
    steps: (usize, usize),
}

#[derive(Debug)]
struct Trial {
    simulation: Simulation,
    watch: Watch,
    looks_at: Instant,
    ends: Instant,
}

impl Situation {
    fn new(picture: &ClusterPicture, simulation: &Simulation, steps: &[TimedCommand]) -> Self {
        let entry = |entry: RingEntry| (entry.state, entry.is_unhealthy());
        let fails = |side: &Services| side.fails() || !side.cut_off.is_empty();
        let ingesters = picture.view().ingesters.iter();
        Self {
            ingesters: ingesters.map(|one: &Ingester| (one.process, one.entry.map(entry))).collect(),
            rings: picture.rings(),
            fails: picture.services().any(fails),
            is_network_healthy: simulation.world.network.is_healthy(),
            is_store_down: simulation.world.is_store_down(),
            steps: (steps.len(), done(steps, simulation.now())),
        }
    }
}

impl Adviser {
    /// What helps now, as far as it is known; for a selected pod, what helps that pod.
    pub fn advise(
        &mut self,
        picture: &ClusterPicture,
        simulation: &Simulation,
        steps: &[TimedCommand],
        selected: Option<u32>,
    ) -> Option<&Remedy> {
        let situation = Situation::new(picture, simulation, steps);
        if self.about.as_ref() != Some(&situation) {
            let before = self.best.map(|place| self.all.swap_remove(place));
            let all = Remedy::all(simulation, steps);
            // A button that was right a moment ago stays until there is a better one.
            let best = all.iter().position(|one| Some(one) == before.as_ref());
            *self = Self { about: Some(situation), all, best, ..Self::default() };
        }
        self.go_on(simulation, steps);
        let own = self.all.iter().find(|one| selected.is_some() && one.pod == selected);
        let best = self.best.map(|place| &self.all[place]);
        own.or(best).filter(|remedy| !remedy.commands.is_empty())
    }

    /// Whether another look will know more.
    pub fn is_looking(&self) -> bool {
        !self.is_done
    }

    /// Lets the present trial go on, and looks at it every second.
    fn go_on(&mut self, simulation: &Simulation, steps: &[TimedCommand]) {
        let fails = self.about.as_ref().is_some_and(|about| about.fails);
        if self.is_done {
            return;
        }
        let Some(trial) = &mut self.trial else {
            match self.all.get(self.tried) {
                Some(remedy) => self.trial = self.begin(remedy, simulation, steps),
                None => (self.best, self.is_done) = (self.lessens, true),
            }
            self.tried += usize::from(self.trial.is_none());
            return;
        };
        if trial.simulation.advance(trial.looks_at, SLICE) == Advance::OutOfBudget {
            return;
        }
        trial.looks_at = trial.looks_at + SECOND;
        let helps = fails && trial.watch.look(&trial.simulation).is_served();
        if !helps && trial.simulation.now() < trial.ends {
            return;
        }
        let lessens = damage(&trial.simulation, steps) < damage(simulation, steps);
        if helps || lessens && !fails {
            (self.best, self.is_done) = (Some(self.tried), true);
        } else if lessens {
            self.lessens = self.lessens.or(Some(self.tried));
        }
        self.trial = None;
        self.tried += 1;
    }

    fn begin(&self, remedy: &Remedy, simulation: &Simulation, steps: &[TimedCommand]) -> Option<Trial> {
        let now = simulation.now();
        let mut copy = simulation.clone();
        copy.world.watch_packets = false;
        for command in &remedy.commands {
            copy.apply(command.clone()).ok()?;
        }
        let replay = simulation.world.options.ingester.wal_replay.min(Span::secs(90));
        let patience = match self.about.as_ref() {
            Some(about) if about.rings > 1 => START,
            Some(about) if about.fails => PATIENCE + replay.0,
            _ => LASTS,
        };
        // What is planned is not its merit.
        let next = events(steps).map(|(at, _)| at).filter(|at| *at > now).min();
        let ends = next.map_or(now + patience, |next| next.min(now + patience));
        Some(Trial { simulation: copy, watch: Watch::default(), looks_at: now + SECOND, ends })
    }
}
