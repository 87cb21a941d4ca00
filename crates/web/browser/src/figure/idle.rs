//! Plays the loop of a resting figure. The ring is painted once, and only the marks above it move.

use std::time::Duration;

use ringside_figure::idle_loop::IdleLoop;
use ringside_figure::rest::Rest;

use super::FigureState;

/// A little less than two frames of a usual screen, which gives 30 a second.
const MIN_FRAME_TIME: Duration = Duration::from_millis(30);

#[derive(Default)]
pub(super) struct Idle {
    rounds: IdleLoop,
    /// False once anything else has changed.
    pub(super) is_ring_painted: bool,
    /// The time that has passed since the marks were painted.
    unpainted: Duration,
}

impl FigureState {
    pub(super) fn is_looping(&self) -> bool {
        self.idle.is_some() && self.rest == Rest::Resting && self.view.is_none() && !self.model.is_following()
    }

    /// Whether the button offers Pause.
    pub(super) fn is_moving(&self) -> bool {
        self.model.is_playing() || self.is_looping()
    }

    /// What Play and Pause do. A figure with a loop goes back to that once its story is over.
    pub(super) fn set_moving(&mut self, is_moving: bool) {
        self.rest = if is_moving && self.idle.is_some() { Rest::DUE } else { Rest::Overruled };
        self.model.set_playing(is_moving);
    }

    /// Follows a frame in which the ring has come to rest. Returns whether there is a loop.
    pub(super) fn start_loop(&mut self) -> bool {
        if !self.is_looping() {
            return false;
        }
        let Some(idle) = &mut self.idle else { return false };
        idle.is_ring_painted = true;
        // Without this, the marks would flicker while the pointer moves.
        self.paint_marks();
        self.request_any_frame();
        true
    }

    /// Returns false if the frame has to draw the whole figure.
    pub(super) fn draw_loop(&mut self, elapsed: Duration) -> bool {
        let is_looping = self.is_looping();
        let Some(idle) = &mut self.idle else { return false };
        if !is_looping {
            *idle = Idle::default();
            return false;
        }

        idle.unpainted += elapsed;
        if !idle.is_ring_painted {
            return false;
        }
        if idle.unpainted >= MIN_FRAME_TIME {
            self.paint_marks();
        }
        true
    }

    fn paint_marks(&mut self) {
        let Some(Idle { rounds, unpainted, .. }) = &mut self.idle else { return };
        rounds.advance(&self.model, std::mem::take(unpainted));
        self.surface.paint_marks(|scene| rounds.paint(&self.model, scene));
    }
}
