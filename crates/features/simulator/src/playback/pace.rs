//! Chooses the playback speed automatically until the user picks one: real time around events, and faster
//! between them. Once the user has acted, it stays at real time.

use std::time::Duration;

use ringside_engine::sim::lines::Cause;

use crate::clock::Speed;
use crate::run::branch::Branch;
use crate::story::featured::FEATURED;
use crate::story::{is_by_user, main_step_times};

/// How long playback stays at real time after something has happened, measured in real time. Reading the story
/// takes about this long.
const REAL_TIME_HOLD: Duration = Duration::from_secs(15);
/// The speed between events.
const IDLE_SPEED: Speed = Speed::TEN;

/// Slows playback down around events.
#[derive(Debug, Clone)]
pub(crate) struct AutoSpeed {
    /// How much of `REAL_TIME_HOLD` remains.
    hold_remaining: Duration,
    /// The numbers of scripted events and of health transitions that had happened by the previous frame.
    last_counts: (usize, usize),
}

impl AutoSpeed {
    /// Starts at real-time speed, so that the user has time to look at the initial state.
    pub(crate) fn new() -> Self {
        Self { hold_remaining: REAL_TIME_HOLD, last_counts: (0, 0) }
    }

    /// The speed for the next frame. `real_time` is the duration of the previous frame.
    pub(crate) fn speed(&mut self, run: &Branch, real_time: Duration) -> Speed {
        let now = run.now();
        if main_step_times(run.steps()).any(is_by_user) {
            return Speed::REAL_TIME;
        }
        let past_event_count = main_step_times(run.steps()).filter(|at| *at <= now).count();
        let counts = (past_event_count, run.record().course.transitions(now).len());
        self.hold_remaining = if counts == self.last_counts {
            self.hold_remaining.saturating_sub(real_time)
        } else {
            REAL_TIME_HOLD
        };
        self.last_counts = counts;
        // The reader of a featured scenario waits for its ending.
        let awaits_ending =
            !run.is_over() && FEATURED.iter().any(|featured| featured.name == run.scenario_name());
        let is_idle = self.hold_remaining.is_zero() && (awaits_ending || has_pending_changes(run));
        if is_idle { IDLE_SPEED } else { Speed::REAL_TIME }
    }
}

/// Whether the run has scheduled commands left, or its health is still going to change. If not, there is no
/// reason to speed up.
pub fn has_pending_changes(run: &Branch) -> bool {
    let now = run.now();
    let has_scheduled_event = main_step_times(run.steps()).any(|at| at > now);
    let is_health_changing = run.record().course.transitions(now).last().is_none_or(|(_, health)| {
        // The ring doesn't mark the missing pods as UNHEALTHY yet, or requests fail although no pod is
        // missing.
        health.missing != health.unhealthy || health.missing == 0 && !health.all_requests_work()
    });
    let mut gaps = run.line_status().into_iter().flat_map(|lines| &lines.gaps);
    let awaits_index = gaps.any(|gap| gap.cause == Cause::IndexPending);
    has_scheduled_event || (is_health_changing || awaits_index) && !run.is_over()
}

#[cfg(test)]
mod tests {
    use ringside_engine::sim::Command;
    use ringside_engine::sim::experiment::catalog;

    use super::*;
    use crate::Simulator;
    use crate::story::opening_time;
    use crate::tests::go_to;

    const FRAME: Duration = Duration::from_millis(50);

    /// Opens a scenario at its default instant and starts playback.
    fn start_playing(name: &str) -> Simulator {
        let scenario = catalog::find(name).unwrap();
        let at = opening_time(&scenario);
        let mut simulator = Simulator::new(scenario).unwrap();
        simulator.clock.skips_idle = true;
        go_to(&mut simulator, at);
        simulator.clock.playing = true;
        simulator
    }

    /// Plays for `seconds` of real time, and returns each speed with the virtual second at which it began.
    fn record_speeds(simulator: &mut Simulator, seconds: u32) -> Vec<(u64, f64)> {
        let mut speeds = Vec::new();
        for _ in 0..seconds * 20 {
            let at = simulator.now().nanos() / 1_000_000_000;
            simulator.advance_frame(FRAME, || true);
            let speed = simulator.clock.speed.factor();
            if speeds.last().is_none_or(|(_, last)| *last != speed) {
                speeds.push((at, speed));
            }
        }
        speeds
    }

    #[test]
    fn playback_speeds_up_between_events_and_slows_for_fifteen_seconds_at_each() {
        let mut simulator = start_playing("second-ghost");
        let speeds = record_speeds(&mut simulator, 60);
        let (start_seconds, factors): (Vec<_>, Vec<_>) = speeds.into_iter().unzip();
        assert_eq!(factors[..5], [1.0, 10.0, 1.0, 10.0, 1.0], "{start_seconds:?}");
        // An ingester dies at 1:00, its entry becomes UNHEALTHY a minute after its last heartbeat, and a
        // second ingester dies at 3:00.
        assert_eq!(start_seconds[0], 55);
        assert!((74..=77).contains(&start_seconds[1]), "{start_seconds:?}");
        assert!((110..=122).contains(&start_seconds[2]), "{start_seconds:?}");
        assert!((179..=181).contains(&start_seconds[4]), "{start_seconds:?}");
    }

    #[test]
    fn an_uneventful_cluster_plays_in_real_time() {
        let mut simulator = start_playing("six-ingesters");
        assert_eq!(record_speeds(&mut simulator, 30), [(60, 1.0)]);
    }

    #[test]
    fn the_speed_stays_while_the_user_reads_about_their_own_fault() {
        let mut simulator = start_playing("six-ingesters");
        simulator.apply_commands(vec![Command::Kill { pod: "ingester-4".into(), dark: false }]).unwrap();
        assert_eq!(record_speeds(&mut simulator, 40), [(60, 1.0)]);
    }

    #[test]
    fn a_speed_chosen_by_the_user_is_kept() {
        let mut simulator = start_playing("second-ghost");
        simulator.set_manual_speed(Speed::REAL_TIME.faster());
        assert_eq!(record_speeds(&mut simulator, 30), [(55, 2.0)]);
        assert!(!simulator.clock.skips_idle);
    }
}
