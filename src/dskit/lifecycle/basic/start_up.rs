//! How Loki's ring manager and compactor bring a basic lifecycler from registration to ACTIVE.

use std::time::Duration;

use super::{BasicLifecycler, Phase};
use crate::base::logfmt::Level;
use crate::base::prng::Ratio;
use crate::dskit::backoff::Backoff;
use crate::dskit::lifecycle::alarm::Alarm;
use crate::dskit::lifecycle::{Context, Effect, Starter, Timer};
use crate::dskit::ring::InstanceState;

/// Probability that a ring client already sees its own process's write when it is checked. Estimated from real logs.
const HEARS_AT_ONCE: Ratio = Ratio::from_millionths(250_000);

/// Progress of `starting` in the ring manager or compactor.
#[derive(Debug, Clone)]
pub(super) enum StartUp {
    /// Not started, or waiting for the registration.
    Ahead,
    /// Polls the ring client for this state.
    Waiting {
        state: InstanceState,
        poll: Alarm,
        backoff: Backoff,
    },
    /// The loop should change the state to ACTIVE.
    Activating,
    Succeeded,
    Failed(String),
}

impl BasicLifecycler {
    /// `starting` is done.
    pub(super) fn registered(&mut self, ctx: &mut Context<'_>, fx: &mut Vec<Effect>) {
        self.save_tokens(fx);
        self.phase = Phase::Looping;
        self.heartbeat = Alarm::every(Timer::Heartbeat, self.config.heartbeat_period, ctx.now, fx);
        match self.surroundings() {
            None => self.start_up_succeeded(fx),
            Some(who) if self.stop_requested => {
                self.fail_start_up(format!("unable to start {who} subservices: context canceled"));
            }
            Some(_) => self.wait_until(InstanceState::Joining, ctx, fx),
        }
    }

    pub(super) fn save_tokens(&self, fx: &mut Vec<Effect>) {
        let has_file = self.config.starter != Starter::Direct && self.config.tokens_file_path.is_some();
        if has_file && !self.tokens().is_empty() {
            fx.push(Effect::SaveTokens(Some(self.tokens().clone())));
        }
    }

    pub(super) fn not_registered(&mut self, error: &str, fx: &mut Vec<Effect>) {
        let error = format!("register instance in the ring: {error}");
        let error = match self.surroundings() {
            None => error,
            Some(who) if self.stop_requested => {
                format!("unable to start {who} subservices: context canceled")
            }
            Some(who) => {
                format!("unable to start {who} subservices: not healthy, 0 terminated, 1 failed: [{error}]")
            }
        };
        self.end(Effect::Failed(error), fx);
    }

    pub(super) fn not_unregistered(&mut self, error: &str, fx: &mut Vec<Effect>) {
        let ring = self.ring();
        let error = format!("failed to unregister instance from the ring (ring: {ring}): {error}");
        let StartUp::Failed(first) = &self.start_up else {
            return self.end(Effect::Failed(error), fx);
        };
        let first = first.clone();
        let line = match self.config.starter {
            Starter::Compactor => ("compactor.go:401", "failed to gracefully stop compactor dependencies"),
            _ => ("ringmanager.go:172", "failed to gracefully stop ring manager dependencies"),
        };
        let mut line = self.line(Level::Error, line.0, line.1);
        if self.config.starter == Starter::RingManager {
            line = line.with("name", ring);
        }
        fx.push(line.with("err", error).into());
        self.end(Effect::Failed(first), fx);
    }

    /// `ring.WaitInstanceState`: checks the ring client now and again later.
    pub(super) fn wait_until(&mut self, state: InstanceState, ctx: &mut Context<'_>, fx: &mut Vec<Effect>) {
        let caller = match (self.config.starter, state) {
            (Starter::Compactor, InstanceState::Joining) => "compactor.go:416",
            (Starter::Compactor, _) => "compactor.go:430",
            (_, InstanceState::Joining) => "ringmanager.go:186",
            _ => "ringmanager.go:199",
        };
        let text = format!("waiting until {} is {state} in the ring", self.ring());
        fx.push(self.info(caller, text).into());
        if self.stop_requested {
            return self.fail_start_up("context canceled".to_owned());
        }
        let backoff = Backoff::new(Duration::from_millis(100), Duration::from_secs(1));
        self.start_up = StartUp::Waiting { state, poll: Alarm::off(Timer::Poll), backoff };
        // The ring client sees the change of state a moment later, usually too late for the first check. The
        // registration it has seen by the time both services run.
        if state == InstanceState::Joining || ctx.prng.chance(HEARS_AT_ONCE) {
            self.look(state, ctx, fx);
        } else {
            self.look_later(ctx, fx);
        }
    }

    pub(super) fn look(&mut self, wanted: InstanceState, ctx: &mut Context<'_>, fx: &mut Vec<Effect>) {
        if ctx.watched.entry(&self.identity.id).is_none_or(|found| found.state != wanted) {
            return self.look_later(ctx, fx);
        }
        let is_joining = wanted == InstanceState::Joining;
        let caller = match (self.config.starter, is_joining) {
            (Starter::Compactor, true) => "compactor.go:420",
            (Starter::Compactor, false) => "compactor.go:434",
            (_, true) => "ringmanager.go:190",
            (_, false) => "ringmanager.go:203",
        };
        let text = format!("{} is {wanted} in the ring", self.ring());
        fx.push(self.info(caller, text).into());
        match is_joining {
            true => self.start_up = StartUp::Activating,
            false => self.start_up_succeeded(fx),
        }
    }

    fn look_later(&mut self, ctx: &mut Context<'_>, fx: &mut Vec<Effect>) {
        if let StartUp::Waiting { poll, backoff, .. } = &mut self.start_up {
            *poll = Alarm::after(Timer::Poll, backoff.next_delay(ctx.prng), ctx.now, fx);
        }
    }

    fn start_up_succeeded(&mut self, fx: &mut Vec<Effect>) {
        self.start_up = StartUp::Succeeded;
        if !self.stop_requested {
            fx.push(Effect::Running);
        }
    }

    /// The ring manager or compactor stops its lifecycler again.
    pub(super) fn fail_start_up(&mut self, error: String) {
        self.start_up = StartUp::Failed(error);
        self.stop_requested = true;
    }

    /// Name of the service that starts it, for error texts.
    fn surroundings(&self) -> Option<String> {
        match self.config.starter {
            Starter::Direct => None,
            Starter::RingManager => Some(format!("{} ring manager", self.ring())),
            Starter::Compactor => Some("compactor".to_owned()),
        }
    }
}
