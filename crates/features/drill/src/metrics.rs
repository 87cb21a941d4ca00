//! The metrics that alerts are based on, from the start of a drill’s run until its alert.

use std::time::Duration;

use ringside_engine::base::logfmt::Level;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{JournalEvent, RequestTotals};

use super::Drill;

pub const SAMPLE_INTERVAL: Duration = Duration::from_secs(5);
/// An alert is based on the requests and log lines of this many intervals.
const WINDOW_INTERVALS: u32 = 6;

#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Sample {
    totals: RequestTotals,
    /// The fractions of pushes and of queries that failed within the window.
    pub failed_fractions: [f64; 2],
    pub unready_pods: usize,
    /// The number of warnings and errors logged within the window.
    pub logged_errors: usize,
}

impl Drill {
    /// Simulates the time up to the alert. The last sample is taken at the alert itself.
    pub(super) fn run_to_alert(&mut self, alert_after: Duration) {
        for remaining in (0..(alert_after.as_secs() / SAMPLE_INTERVAL.as_secs()) as u32).rev() {
            self.simulation.run_until(Instant::START + (alert_after - SAMPLE_INTERVAL * remaining));
            self.samples.push(self.measure());
        }
    }

    fn measure(&self) -> Sample {
        let world = &self.simulation.world;
        let window_start = self.samples.iter().nth_back(WINDOW_INTERVALS as usize - 1);
        let recent = world.ledger.tally.since(window_start.copied().unwrap_or_default().totals);
        let requests = [(recent.pushes_failed, recent.pushes_ok), (recent.queries_failed, recent.queries_ok)];
        let entries = world.journal.entries().rev();
        let entries =
            entries.take_while(|entry| world.now.since(entry.at) < SAMPLE_INTERVAL * WINDOW_INTERVALS);
        let is_error = |event: &JournalEvent| matches!(event, JournalEvent::Log { line, .. } if line.level >= Level::Warn);
        Sample {
            totals: world.ledger.tally,
            // Clients never pause, so if no request was counted, no pod accepted any.
            failed_fractions: requests
                .map(|(failed, ok)| if ok == 0 { 1.0 } else { failed as f64 / (failed + ok) as f64 }),
            unready_pods: self.listed_pods().filter(|pod| !(pod.ready && pod.is_up())).count(),
            logged_errors: entries.filter(|entry| is_error(&entry.what)).count(),
        }
    }

    /// The fractions of pushes and of queries that failed shortly before the alert.
    pub(super) fn failed_fractions(&self) -> [f64; 2] {
        self.samples.last().copied().unwrap_or_default().failed_fractions
    }
}
