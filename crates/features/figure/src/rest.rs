//! Pauses a figure whose story is over, so that a page full of figures leaves the CPU alone.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::Pod;
use ringside_simulator::playback::pace::has_pending_changes;
use ringside_simulator::story::main_step_times;

use super::Figure;

/// For how much real time a figure plays on after its story.
const EPILOGUE: Duration = Duration::from_secs(10);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Rest {
    /// The story has been over for this long.
    Counting(Duration),
    Resting,
    /// The reader or a script has pressed Play or Pause.
    Overruled,
}

impl Default for Rest {
    fn default() -> Self {
        Self::Counting(Duration::ZERO)
    }
}

impl Rest {
    /// The figure rests at once if its story is over.
    pub const DUE: Self = Self::Counting(EPILOGUE);

    pub fn after_frame(&mut self, figure: &mut Figure, elapsed: Duration) {
        let Self::Counting(quiet_for) = self else { return };
        *quiet_for =
            if figure.is_playing() && is_story_over(figure) { *quiet_for + elapsed } else { Duration::ZERO };
        if *quiet_for >= EPILOGUE {
            figure.set_playing(false);
            *self = Self::Resting;
        }
    }

    /// Plays on if only the rest has paused the figure.
    pub fn wake(&mut self, figure: &mut Figure) {
        if *self == Self::Resting {
            figure.set_playing(true);
        }
        if *self != Self::Overruled {
            *self = Self::default();
        }
    }
}

fn is_story_over(figure: &Figure) -> bool {
    let run = figure.branch();
    let simulation = figure.simulation();
    // A fault takes this long to show in the ring.
    let timeout = simulation.ring_config(None).heartbeat_timeout;
    let last_effect = main_step_times(run.steps()).max().map(|at| at + timeout);
    let expectations = figure.options.shared.scenario.expect.iter();
    let last_expected = expectations.filter_map(|expectation| Some(Instant::START + expectation.at?.0)).max();
    let is_starting = |pod: &Pod| pod.is_responsive() && !simulation.is_ready(pod.index);
    // A pod may never get ready, so waiting for it ends with the scenario.
    let is_changing =
        !run.is_over() && (simulation.is_rollout_in_progress() || simulation.pods.iter().any(is_starting));
    last_effect.max(last_expected).is_none_or(|at| at <= figure.now())
        && !is_changing
        && !has_pending_changes(run)
        && !figure.is_busy()
        && figure.ring_view().followed.as_ref().is_none_or(|heartbeat| heartbeat.is_over)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::block::{FigureBlock, schedule_actions};

    /// Plays until the figure rests, and returns for how many seconds.
    fn play(figure: &mut Figure, rest: &mut Rest) -> Option<u64> {
        const FRAME: Duration = Duration::from_millis(100);

        (1..=1_500).find_map(|frame| {
            figure.advance_frame(FRAME, || true);
            rest.after_frame(figure, FRAME);
            (!figure.is_playing()).then_some(frame / 10)
        })
    }

    fn open(text: &str) -> Figure {
        let mut figure = Figure::new(FigureBlock::parse(text).unwrap().resolve(None).unwrap()).unwrap();
        figure.finish_pending_work();
        figure.set_playing(true);
        figure
    }

    #[test]
    fn a_figure_rests_after_its_story_and_plays_the_next_fault_to_its_end() {
        let mut figure = open("ingesters: 3\ndo: kill ingester-1\nwait: 70s");
        let mut rest = Rest::default();
        assert_eq!(play(&mut figure, &mut rest), Some(10));
        schedule_actions(&mut figure, "kill ingester-2").unwrap();
        rest.wake(&mut figure);
        assert!(matches!(play(&mut figure, &mut rest), Some(69..=72)));
    }

    #[test]
    fn the_default_figure_rests_unless_the_reader_pressed_play() {
        assert_eq!(play(&mut open(""), &mut Rest::default()), Some(10));
        assert!(play(&mut open("follow: ingester-1"), &mut Rest::default()).is_some());
        assert_eq!(play(&mut open("ingesters: 3"), &mut Rest::Overruled), None);
    }
}
