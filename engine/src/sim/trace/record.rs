//! Records a trace of a running simulation.

use std::sync::Arc;

use super::{ProcessChange, Trace, TraceEvent, TraceKind};
use crate::sim::Simulation;
use crate::sim::world::recorder::Recorder;

impl Trace {
    /// Records what happens while `run` advances the simulation.
    pub fn record(simulation: &mut Simulation, run: impl FnOnce(&mut Simulation)) -> Self {
        let start = simulation.now();
        let running = simulation.pods.iter().filter(|pod| pod.process.is_some()).map(|pod| {
            let change = if pod.paused { ProcessChange::Paused } else { ProcessChange::WasRunning };
            TraceEvent { at: start, pod: pod.index, kind: TraceKind::Process(change), causes: Vec::new() }
        });
        simulation.world.recorder = Some(Box::new(Recorder::new(running.collect())));
        simulation.world.dns.keep_answers(true);
        run(simulation);
        simulation.world.dns.keep_answers(false);
        Self {
            events: simulation.world.recorder.take().map_or_else(Vec::new, |recorder| recorder.events),
            start,
            end: simulation.now(),
            pod_names: simulation.pods.iter().map(|pod| Arc::clone(&pod.name)).collect(),
        }
    }
}
