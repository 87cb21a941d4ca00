//! Keeps the changes of a run's `LineStatus`.

use ringside_draw::timeline::LineBar;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::Simulation;

use crate::health::lines::{LineProbe, LineStatus};

#[derive(Debug, Clone, Default)]
pub struct LineHistory {
    probe: LineProbe,
    changes: Vec<(Instant, LineStatus)>,
}

impl LineHistory {
    pub(crate) fn record(&mut self, simulation: &Simulation) {
        let Some(status) = self.probe.measure(simulation) else { return };
        let now = simulation.now();
        self.changes.pop_if(|(at, _)| *at == now);
        if self.at(now) != Some(&status) {
            self.changes.push((now, status));
        }
    }

    /// `None` until clients begin.
    pub(crate) fn at(&self, now: Instant) -> Option<&LineStatus> {
        let past = &self.changes[..self.changes.partition_point(|(at, _)| *at <= now)];
        past.last().map(|(_, status)| status)
    }

    pub(crate) fn change_count(&self) -> usize {
        self.changes.len()
    }

    /// One bar for each change of the level, oldest first.
    pub fn bars(&self) -> Vec<LineBar> {
        let to_bar = |changes: &[(Instant, LineStatus)]| LineBar {
            from: changes[0].0,
            level: changes[0].1.level,
            peak_share: changes.iter().map(|(_, status)| status.share).fold(0.0, f64::max),
        };
        self.changes.chunk_by(|(_, a), (_, b)| a.level == b.level).map(to_bar).collect()
    }

    pub(super) fn truncate(&mut self, after: Instant) {
        self.changes.retain(|(at, _)| *at <= after);
        self.probe.reset();
    }
}
