//! `Alarm`: Go's timers and tickers, for the lifecyclers' `select` loops.

use std::time::Duration;

use super::{Effect, LifecyclerTimer};
use crate::base::time::Instant;

/// A Go timer or ticker. Its channel holds one tick until it is read, and missed ticks do not shift later ones.
#[derive(Debug, Clone)]
pub(super) struct Alarm {
    /// The timer event that this alarm schedules.
    timer: LifecyclerTimer,
    /// Zero for a timer that fires once.
    period: Duration,
    next_tick: Option<Instant>,
    has_pending_tick: bool,
}

impl Alarm {
    /// A timer that never fires.
    pub(super) const fn disabled(timer: LifecyclerTimer) -> Self {
        Self { timer, period: Duration::ZERO, next_tick: None, has_pending_tick: false }
    }

    /// A timer that fires once after `delay`, like Go's `time.After`.
    pub(super) fn after(
        timer: LifecyclerTimer,
        delay: Duration,
        now: Instant,
        effects: &mut Vec<Effect>,
    ) -> Self {
        let mut alarm = Self::disabled(timer);
        alarm.arm(now + delay, effects);
        alarm
    }

    /// A timer that models Go's `time.Sleep`. It fires immediately if `delay` is zero.
    pub(super) fn sleep(
        timer: LifecyclerTimer,
        delay: Duration,
        now: Instant,
        effects: &mut Vec<Effect>,
    ) -> Self {
        match delay {
            Duration::ZERO => Self { has_pending_tick: true, ..Self::disabled(timer) },
            _ => Self::after(timer, delay, now, effects),
        }
    }

    /// A ticker like `newDisableableTicker` (dskit ring/ticker.go), which never fires if `period` is zero.
    pub(super) fn every(
        timer: LifecyclerTimer,
        period: Duration,
        now: Instant,
        effects: &mut Vec<Effect>,
    ) -> Self {
        Self::every_from(timer, period, now + period, effects)
    }

    /// Like `every`, with the first tick at `first_tick`.
    pub(super) fn every_from(
        timer: LifecyclerTimer,
        period: Duration,
        first_tick: Instant,
        effects: &mut Vec<Effect>,
    ) -> Self {
        let mut alarm = Self { period, ..Self::disabled(timer) };
        if !period.is_zero() {
            alarm.arm(first_tick, effects);
        }
        alarm
    }

    /// Handles a timer event. An event that arrives before this alarm is due belongs to an alarm that it
    /// replaced, and is ignored.
    pub(super) fn on_timer(&mut self, now: Instant, effects: &mut Vec<Effect>) {
        let Some(due) = self.next_tick.filter(|due| *due <= now) else { return };
        self.has_pending_tick = true;
        self.next_tick = None;
        if !self.period.is_zero() {
            let missed_ticks = now.since(due).as_nanos() / self.period.as_nanos();
            let periods_to_next_tick = u32::try_from(missed_ticks).unwrap_or(u32::MAX).saturating_add(1);
            self.arm(due + self.period.saturating_mul(periods_to_next_tick), effects);
        }
    }

    /// Whether a tick is waiting to be read.
    pub(super) const fn has_fired(&self) -> bool {
        self.has_pending_tick
    }

    /// Consumes the pending tick, and returns whether there was one.
    pub(super) fn take_tick(&mut self) -> bool {
        std::mem::take(&mut self.has_pending_tick)
    }

    fn arm(&mut self, at: Instant, effects: &mut Vec<Effect>) {
        self.next_tick = Some(at);
        effects.push(Effect::Timer { at, timer: self.timer });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    fn at(seconds: u64) -> Instant {
        Instant::from_nanos(seconds * 1_000_000_000)
    }

    #[test]
    fn an_unread_ticker_holds_one_tick_and_keeps_its_phase() {
        let mut effects = Vec::new();
        let mut ticker = Alarm::every(LifecyclerTimer::Heartbeat, 5 * SECOND, at(2), &mut effects);
        ticker.on_timer(at(7), &mut effects);
        ticker.on_timer(at(12), &mut effects);
        assert!(ticker.take_tick());
        assert!(!ticker.take_tick());
        ticker.on_timer(at(24), &mut effects);
        let expected = [7, 12, 17, 27]
            .map(|seconds| Effect::Timer { at: at(seconds), timer: LifecyclerTimer::Heartbeat });
        assert_eq!(effects, expected);
    }

    #[test]
    fn a_timer_that_was_replaced_does_not_fire() {
        let mut effects = Vec::new();
        let mut alarm = Alarm::after(LifecyclerTimer::Observe, SECOND, at(0), &mut effects);
        alarm.on_timer(at(1), &mut effects);
        assert!(alarm.take_tick());
        alarm.on_timer(at(1), &mut effects);
        assert!(!alarm.has_fired());
        alarm = Alarm::after(LifecyclerTimer::Observe, 2 * SECOND, at(1), &mut effects);
        alarm.on_timer(at(2), &mut effects);
        assert!(!alarm.has_fired());
    }
}
