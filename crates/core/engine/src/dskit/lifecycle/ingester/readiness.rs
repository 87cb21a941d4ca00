//! The ring checks behind an ingester's `/ready`.

use std::time::Duration;

use super::IngesterLifecycler;
use crate::base::logfmt::Level;
use crate::base::time::{Instant, WallTime};
use crate::dskit::kv::DescView;
use crate::dskit::lifecycle::{Effect, LifecyclerContext};
use crate::dskit::ring::{HeartbeatHealth, InstanceDesc, InstanceState, NotReady};

/// The result of the readiness checks so far. Once ready, an instance stays ready.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Readiness {
    is_ready: bool,
    passing_since: Option<Instant>,
}

impl Readiness {
    /// The state of an instance that has passed all checks.
    pub(super) const PASSED: Self = Self { is_ready: true, passing_since: None };
}

impl IngesterLifecycler {
    /// Checks whether the instance is ready. The error says why it isn't (`Lifecycler.CheckReady`).
    ///
    /// `min_ready_duration` starts when `/ready` is first requested, and again after every failed check.
    pub fn check_ready(
        &mut self,
        ctx: &LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) -> Result<(), String> {
        if self.readiness.is_ready {
            return Ok(());
        }
        if let Err(error) = self.check_ring(ctx, effects) {
            self.readiness.passing_since = None;
            return Err(error);
        }
        let passing_since = *self.readiness.passing_since.get_or_insert(ctx.now);
        let min_duration = self.config.min_ready_duration;
        if ctx.now.since(passing_since) < min_duration {
            return Err(format!(
                "waiting for {} after being ready",
                crate::base::go::duration::format(min_duration)
            ));
        }
        self.readiness.is_ready = true;
        Ok(())
    }

    fn check_ring(&self, ctx: &LifecyclerContext<'_>, effects: &mut Vec<Effect>) -> Result<(), String> {
        if self.tokens.is_empty() {
            return Err("this instance owns no tokens".to_owned());
        }
        if !ctx.known {
            return Err("no ring returned from the KV store".to_owned());
        }
        let timeout = self.config.heartbeat_timeout;
        if self.config.readiness_check_ring_health {
            return check_ring_is_ready(ctx.watched, ctx.wall, timeout).map_err(|error| {
                let text = "found an existing instance(s) with a problem in the ring, this instance cannot \
                            become ready until this problem is resolved. The /ring http endpoint on the \
                            distributor (or single binary) provides visibility into the ring.";
                let line = self
                    .log_line(Level::Warn, "lifecycler.go:304", text)
                    .with_field("ring", self.ring_name());
                effects.push(line.with_field("err", error.to_string()).into());
                error.to_string()
            });
        }
        let own_entry = ctx.watched.get_cloned(&self.identity.id);
        let own_entry =
            own_entry.ok_or_else(|| format!("instance {} not found in the ring", self.identity.id))?;
        check_instance_is_ready(&own_entry, own_entry.timestamp, HeartbeatHealth::at(ctx.wall, timeout))
            .map_err(|error| error.to_string())
    }
}

/// Checks that every instance is ready and that the ring has tokens (`Desc.IsReady`).
fn check_ring_is_ready(view: DescView<'_>, now: WallTime, timeout: Duration) -> Result<(), NotReady> {
    let health = HeartbeatHealth::at(now, timeout);
    view.iter_with_heartbeats()
        .try_for_each(|(_, instance, heartbeat)| check_instance_is_ready(instance, heartbeat, health))?;
    let has_tokens = view.iter_with_heartbeats().any(|(_, instance, _)| !instance.tokens.is_empty());
    if has_tokens { Ok(()) } else { Err(NotReady::NoTokens) }
}

/// Checks that an instance is ACTIVE and has a recent heartbeat (`InstanceDesc.IsReady`).
fn check_instance_is_ready(
    instance: &InstanceDesc,
    heartbeat: i64,
    health: HeartbeatHealth,
) -> Result<(), NotReady> {
    let addr = || instance.addr.clone();
    if !health.is_recent(heartbeat) {
        return Err(NotReady::PastHeartbeatTimeout { addr: addr() });
    }
    match instance.state {
        InstanceState::Active => Ok(()),
        state => Err(NotReady::NotActive { addr: addr(), state }),
    }
}
