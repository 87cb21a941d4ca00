//! Records a trace of a running simulation.

use std::sync::Arc;

use super::{ProcessChange, Trace, TraceEvent, TraceKind};
use crate::sim::Simulation;
use crate::sim::world::recorder::Recorder;

impl Trace {
    /// Records what happens while `run` advances the simulation.
    pub fn record(simulation: &mut Simulation, run: impl FnOnce(&mut Simulation)) -> Self {
        let mut trace = Self::begin(simulation, false);
        trace.resume(simulation, run);
        simulation.world.dns.keep_answers(false);
        simulation.world.recorder = None;
        trace
    }

    /// Begins a trace that [`Self::resume`] continues. A lean one leaves out the gossip that tells its receiver
    /// nothing new about a member, which is most of a large cluster's messages.
    pub fn begin(simulation: &mut Simulation, is_lean: bool) -> Self {
        let start = simulation.now();
        let running = simulation.pods.iter().filter(|pod| pod.process.is_some()).map(|pod| {
            let change = if pod.paused { ProcessChange::Paused } else { ProcessChange::WasRunning };
            TraceEvent { at: start, pod: pod.index, kind: TraceKind::Process(change), causes: Vec::new() }
        });
        simulation.world.recorder = Some(Box::new(Recorder::new(is_lean)));
        simulation.world.dns.keep_answers(true);
        Self { events: running.collect(), start, end: start, pod_names: Vec::new() }
    }

    /// Adds what happens while `run` advances the simulation in which this trace began.
    pub fn resume(&mut self, simulation: &mut Simulation, run: impl FnOnce(&mut Simulation)) {
        self.swap_events(simulation);
        run(simulation);
        self.swap_events(simulation);
        self.end = simulation.now();
        self.pod_names = simulation.pods.iter().map(|pod| Arc::clone(&pod.name)).collect();
    }

    fn swap_events(&mut self, simulation: &mut Simulation) {
        let recorder = simulation.world.recorder.as_mut().expect("the trace began in this simulation");
        std::mem::swap(&mut self.events, &mut recorder.events);
    }
}
