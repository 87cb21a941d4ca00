//! Notices when pushes stop arriving. Loki can't count those that fail on their way to it.

use std::time::Duration;

use ringside_cluster::command::Environment;
use ringside_cluster::traffic::RequestCounts;
use ringside_engine::base::time::WallTime;
use ringside_finding::{Diagnostic, DiagnosticStep, Finding, FindingKind, Verdict};

/// Clients that push without a pause for this long don't usually make one.
const STEADY: Duration = Duration::from_secs(60);
const SUSPICIOUS_PAUSE: Duration = Duration::from_secs(15);
/// After this long, the clients were probably stopped on purpose.
const MEMORY: Duration = Duration::from_secs(600);

/// The first and the last time at which pushes were counted, in the latest stretch without a pause.
#[derive(Debug, Default)]
pub(super) struct PushFlow(Option<(WallTime, WallTime)>);

pub(super) fn stopped() -> Finding {
    let step = "Unless you have stopped your clients, read their logs, and that of the gateway or ingress";
    let diagnostic = Diagnostic::new(FindingKind::Stalled, Verdict::CantTell, DiagnosticStep::in_words(step));
    let mut finding = diagnostic.into_finding(&Environment::default());
    finding.state("Pushes have stopped arriving.");
    finding.explain(
        "They arrived steadily until now. Loki doesn’t see the pushes that fail on their way to it.",
    );
    finding
}

impl PushFlow {
    /// `pushes` is `None` if no counters were read.
    pub(super) fn have_stopped(&mut self, pushes: Option<RequestCounts>, now: WallTime) -> bool {
        let Some(pushes) = pushes else { return false };
        let pause = self.0.and_then(|(_, last)| now.since(last)).unwrap_or(MEMORY);
        if pushes != RequestCounts::default() {
            let first = match self.0 {
                Some((first, _)) if pause < SUSPICIOUS_PAUSE => first,
                _ => now,
            };
            self.0 = Some((first, now));
            return false;
        }
        let was_steady = self.0.is_some_and(|(first, last)| last.since(first) >= Some(STEADY));
        was_steady && (SUSPICIOUS_PAUSE..MEMORY).contains(&pause)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The seconds at which the pushes count as stopped, if they arrive whenever `arrive` says so.
    fn alarms(arrive: fn(i64) -> bool) -> Vec<i64> {
        let mut flow = PushFlow::default();
        let counts = |second| {
            let mut counts = RequestCounts::default();
            counts.succeeded = u64::from(arrive(second));
            counts
        };
        (0..900)
            .filter(|&second| flow.have_stopped(Some(counts(second)), WallTime::from_unix_secs(second)))
            .collect()
    }

    #[test]
    fn steady_pushes_are_missed_after_15_seconds_and_for_ten_minutes() {
        assert_eq!(alarms(|second| second <= 100), Vec::from_iter(115..700));
        assert_eq!(alarms(|second| !(101..120).contains(&second)), Vec::from_iter(115..120));
    }

    #[test]
    fn a_client_that_pushes_now_and_then_raises_no_alarm() {
        assert!(alarms(|second| second % 60 < 20).is_empty());
    }
}
