//! How fast a story is told while the reader has not chosen a speed.

use std::time::Duration;

use crate::simulator::clock::Speed;
use crate::simulator::run::branch::Branch;
use crate::simulator::story::events;

/// For so long time passes at its own speed after something has happened, by the reader's clock.
const LINGER: Duration = Duration::from_secs(10);
/// How fast it passes until something happens again.
const BETWEEN: Speed = Speed::TEN;

/// Slows down for events.
#[derive(Debug, Clone)]
pub(crate) struct Pace {
    /// How much of [`LINGER`] is left.
    left: Duration,
    /// How many events and turns there had been.
    seen: (usize, usize),
}

impl Pace {
    /// What a reader sees first takes its time.
    pub(crate) fn new() -> Self {
        Self { left: LINGER, seen: (0, 0) }
    }

    /// The speed for the next frame; the last one took so long.
    pub(crate) fn speed(&mut self, run: &Branch, real: Duration) -> Speed {
        let now = run.now();
        let happened = events(run.steps()).filter(|(at, _)| *at <= now).count();
        let seen = (happened, run.record().course.turns(now).len());
        self.left = if seen == self.seen { self.left.saturating_sub(real) } else { LINGER };
        self.seen = seen;
        if self.left.is_zero() && has_more(run) { BETWEEN } else { Speed::REAL }
    }
}

/// Whether something else is going to happen: otherwise there is nothing to hurry to.
fn has_more(run: &Branch) -> bool {
    let now = run.now();
    let is_planned = events(run.steps()).any(|(at, _)| at > now);
    let is_unsettled = run.record().course.turns(now).last().is_none_or(|(_, condition)| {
        // The ring hasn't noticed yet which pod is missing, or requests fail though none is.
        condition.missing != condition.unhealthy || condition.missing == 0 && !condition.is_served()
    });
    is_planned || is_unsettled && !run.is_over()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::experiment::catalog;
    use crate::simulator::Laboratory;
    use crate::simulator::story::opens_at;
    use crate::simulator::tests::go_to;

    const FRAME: Duration = Duration::from_millis(50);

    /// Opens a scenario where its story begins, and lets it play.
    fn opened(name: &str) -> Laboratory {
        let scenario = catalog::find(name).unwrap();
        let at = opens_at(&scenario);
        let mut lab = Laboratory::new(scenario).unwrap();
        lab.clock.skips_idle = true;
        go_to(&mut lab, at);
        lab.clock.playing = true;
        lab
    }

    /// The speeds for so long of the reader's time, each with the instant at which it began.
    fn speeds(lab: &mut Laboratory, seconds: u32) -> Vec<(u64, f64)> {
        let mut speeds = Vec::new();
        for _ in 0..seconds * 20 {
            let at = lab.now().nanos() / 1_000_000_000;
            lab.frame(FRAME, || true);
            let speed = lab.clock.speed.factor();
            if speeds.last().is_none_or(|(_, last)| *last != speed) {
                speeds.push((at, speed));
            }
        }
        speeds
    }

    #[test]
    fn time_hurries_between_events_and_takes_ten_seconds_for_each() {
        let mut lab = opened("second-ghost");
        let speeds = speeds(&mut lab, 60);
        let (starts, factors): (Vec<_>, Vec<_>) = speeds.into_iter().unzip();
        assert_eq!(factors[..5], [1.0, 10.0, 1.0, 10.0, 1.0], "{starts:?}");
        // A death at 1:00, the ring notices it a minute after the last heartbeat, and the second one dies at 3:00.
        assert_eq!(starts[0], 55);
        assert!((69..=72).contains(&starts[1]), "{starts:?}");
        assert!((110..=122).contains(&starts[2]), "{starts:?}");
        assert!((179..=181).contains(&starts[4]), "{starts:?}");
    }

    #[test]
    fn a_cluster_in_which_nothing_is_going_to_happen_is_not_hurried() {
        let mut lab = opened("six-ingesters");
        assert_eq!(speeds(&mut lab, 30), [(60, 1.0)]);
    }

    #[test]
    fn a_speed_that_the_reader_chooses_stays() {
        let mut lab = opened("second-ghost");
        lab.choose_speed(Speed::REAL.faster());
        assert_eq!(speeds(&mut lab, 30), [(55, 2.0)]);
        assert!(!lab.clock.skips_idle);
    }
}
