//! The Pods view with log lines: its picture of a second, and what moves at an instant.

use std::time::Duration;

use ringside_draw::pods::flow::lines::FlowPicture;
use ringside_draw::pods::flow::motion::{BEAT_SECS, GOSSIP_SECS, Motion, Pace, seconds_at};
use ringside_draw::pods::picture::RequestKind;
use ringside_draw::scene::Scene;
use ringside_draw::snapshot::Message;
use ringside_engine::base::time::Instant;
use ringside_engine::loki::Labels;
use ringside_engine::sim::{MessageKind, Simulation};

use super::PodsWatcher;
use super::lines::read_lines;
use super::requests::{Focus, is_endpoint};
use crate::run::branch::Branch;
use crate::view::snapshot::collect_messages;

/// With more pods, only the gossip of the selected one is shown.
const MAX_GOSSIPING_PODS: usize = 12;
const GOSSIP_TIME: Duration = Duration::from_secs(GOSSIP_SECS as u64);

impl PodsWatcher {
    pub fn flow(&mut self, run: &Branch, labels: &Labels, selected: Option<u32>, pace: Pace) -> FlowPicture {
        let simulation = run.simulation();
        let lines = read_lines(simulation, labels);
        let holders: &Vec<_> = &lines.piles.iter().map(|pile| pile.pod).collect();
        let turn = pace.is_slow().then(|| (seconds_at(run.now()) / BEAT_SECS) as usize);
        let endpoints = simulation.pods.iter().filter(|pod| is_endpoint(simulation, RequestKind::Push, pod));
        FlowPicture {
            pods: self.focused_picture(
                simulation,
                Some(run.record()),
                labels,
                Focus { selected, holders, turn },
            ),
            lines,
            endpoints: endpoints.map(|pod| pod.index).collect(),
        }
    }
}

/// While a run plays, its picture is only made again when this number changes: every simulated second, but at
/// most five times in a real one. Without motion, it is once in a real second.
pub fn picture_number(run: &Branch, pace: Pace, speed: f64) -> u64 {
    let period = if pace == Pace::Still { speed } else { speed / 5.0 };
    (seconds_at(run.now()) / period.max(1.0)) as u64
}

pub fn paint_motion(
    motion: &Motion,
    simulation: &Simulation,
    selected: Option<u32>,
    pace: Pace,
    scene: &mut Scene,
) {
    let mut gossip = Vec::new();
    if pace.is_slow() && (simulation.pods.len() <= MAX_GOSSIPING_PODS || selected.is_some()) {
        collect_messages(simulation, GOSSIP_TIME, &mut gossip);
    }
    keep_shown_gossip(&mut gossip, simulation, selected, simulation.now());
    motion.paint(simulation.now(), pace, &gossip, scene);
}

/// Keeps the messages that travel between the pods' rings at an instant.
pub fn keep_shown_gossip(
    messages: &mut Vec<Message>,
    simulation: &Simulation,
    selected: Option<u32>,
    at: Instant,
) {
    let shows_all = simulation.pods.len() <= MAX_GOSSIPING_PODS;
    messages.retain(|message| {
        let is_on_its_way =
            message.arrives.is_some() && (message.sent..message.sent + GOSSIP_TIME).contains(&at);
        let is_shown = shows_all || selected == Some(message.from) || selected == Some(message.to);
        message.kind == MessageKind::Gossip && is_on_its_way && is_shown
    });
}

#[cfg(test)]
mod tests;
