//! Auto-forget of Loki's ingesters (loki pkg/ingester/ingester.go:462-529), off by default.

use std::sync::Arc;
use std::time::Duration;

use super::IngesterLifecyclerConfig;
use crate::base::go::duration;
use crate::base::logfmt::Level;
use crate::base::time::Instant;
use crate::dskit::kv::{CasDecision, DescView, RingEdit};
use crate::dskit::lifecycle::alarm::Alarm;
use crate::dskit::lifecycle::{CasKind, Effect, InstanceIdentity, LifecyclerContext, LifecyclerTimer};
use crate::dskit::ring::HeartbeatHealth;

/// The auto-forget loop, which runs alongside the lifecycler's loop and checks the ring every heartbeat
/// period.
#[derive(Debug, Clone)]
pub(super) struct AutoForget {
    ticker: Alarm,
    is_cas_pending: bool,
    ids_to_forget: Vec<Arc<str>>,
    forgotten_count: u64,
}

impl AutoForget {
    pub(super) const fn new() -> Self {
        Self {
            ticker: Alarm::disabled(LifecyclerTimer::AutoForget),
            is_cas_pending: false,
            ids_to_forget: Vec::new(),
            forgotten_count: 0,
        }
    }

    pub(super) const fn forgotten_count(&self) -> u64 {
        self.forgotten_count
    }

    pub(super) fn start(
        &mut self,
        config: &IngesterLifecyclerConfig,
        ctx: &LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) {
        let text = format!(
            "autoforget is enabled and will remove unhealthy instances from the ring after {} with no heartbeat",
            duration::format(config.heartbeat_timeout)
        );
        effects.push(config.kind.log_line(Level::Info, "ingester.go:475", text).into());
        self.ticker = Alarm::every(LifecyclerTimer::AutoForget, config.heartbeat_period, ctx.now, effects);
    }

    /// Starts the ticker for a process that was already up when the simulation begins.
    pub(super) fn resume(&mut self, period: Duration, next_tick: Instant, effects: &mut Vec<Effect>) {
        self.ticker = Alarm::every_from(LifecyclerTimer::AutoForget, period, next_tick, effects);
    }

    pub(super) fn on_timer(&mut self, ctx: &LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        self.ticker.on_timer(ctx.now, effects);
        self.start_cas_if_due(effects);
    }

    pub(super) fn attempt_cas(
        &mut self,
        config: &IngesterLifecyclerConfig,
        identity: &InstanceIdentity,
        view: Option<DescView<'_>>,
        ctx: &LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) -> CasDecision {
        self.ids_to_forget.clear();
        let Some(view) = view else { return CasDecision::Unchanged };
        let health = HeartbeatHealth::at(ctx.wall, config.heartbeat_timeout);
        let unhealthy_instances =
            || view.iter_with_heartbeats().filter(|(.., heartbeat)| !health.is_recent(*heartbeat));
        let mut warn =
            |caller, text: String| effects.push(config.kind.log_line(Level::Warn, caller, text).into());
        if unhealthy_instances().any(|(id, ..)| *id == identity.id) {
            let text = format!(
                "autoforget has seen our ID `{}` as unhealthy in the ring, network may be partitioned, \
                 skip forgeting ingesters this round",
                identity.id
            );
            warn("ingester.go:497", text);
            return CasDecision::Unchanged;
        }
        let (unhealthy_count, total) = (unhealthy_instances().count(), view.len());
        if unhealthy_count + 1 == total {
            let text = format!(
                "autoforget have seen {unhealthy_count} unhealthy ingesters out of {total}, network may be partioned, \
                 skip forgeting ingesters this round"
            );
            warn("ingester.go:505", text);
            return CasDecision::Unchanged;
        }
        if unhealthy_count == 0 {
            return CasDecision::Unchanged;
        }
        self.ids_to_forget.extend(unhealthy_instances().map(|(id, ..)| Arc::clone(id)));
        CasDecision::Edit(RingEdit { put: None, remove: self.ids_to_forget.clone() })
    }

    pub(super) fn on_cas_done(
        &mut self,
        config: &IngesterLifecyclerConfig,
        result: Result<(), String>,
        effects: &mut Vec<Effect>,
    ) {
        self.is_cas_pending = false;
        match result {
            Ok(()) => {
                let timeout = duration::format(config.heartbeat_timeout);
                for id in &self.ids_to_forget {
                    let text = format!(
                        "autoforget removed ingester {id} from the ring because it was not healthy after {timeout}"
                    );
                    effects.push(config.kind.log_line(Level::Info, "ingester.go:524", text).into());
                }
                self.forgotten_count += self.ids_to_forget.len() as u64;
            }
            Err(error) => effects.push(config.kind.log_line(Level::Warn, "ingester.go:519", error).into()),
        }
        self.start_cas_if_due(effects);
    }

    fn start_cas_if_due(&mut self, effects: &mut Vec<Effect>) {
        if !self.is_cas_pending && self.ticker.take_tick() {
            self.is_cas_pending = true;
            effects.push(Effect::Cas(CasKind::AutoForget));
        }
    }
}
