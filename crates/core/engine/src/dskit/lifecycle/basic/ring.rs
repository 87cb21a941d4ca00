//! The changes that a basic lifecycler and its delegates make to the ring: the callbacks of its compare-and-swaps.

use super::BasicLifecycler;
use crate::base::go::duration;
use crate::base::time::WallTime;
use crate::dskit::kv::{CasDecision, DescView, RingEdit};
use crate::dskit::lifecycle::token_draw::top_up_tokens;
use crate::dskit::lifecycle::{Effect, LifecyclerContext, RingKind, StartMode};
use crate::dskit::ring::{HeartbeatHealth, InstanceDesc, InstanceState, Tokens};

impl BasicLifecycler {
    /// Writes the instance's entry, whether or not one already exists (`registerInstance`).
    pub(super) fn register(
        &self,
        view: Option<DescView<'_>>,
        ctx: &mut LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) -> (InstanceDesc, CasDecision) {
        let id = &self.identity.id;
        let existing = view.and_then(|view| view.get_cloned(id));
        let existing = existing.as_ref();
        let text =
            if existing.is_some() { "instance found in the ring" } else { "instance not found in the ring" };
        let caller = if existing.is_some() { "basic_lifecycler.go:322" } else { "basic_lifecycler.go:324" };
        let mut line = self
            .info_line(caller, text)
            .with_field("instance", id.to_string())
            .with_field("ring", self.ring_name());
        if let Some(existing) = existing {
            line = line
                .with_field("state", existing.state.name())
                .with_field("tokens", existing.tokens.len().to_string());
            line = line.with_field("registered_at", format_optional_time(existing.registered_timestamp));
            line = line.with_field("last_heartbeat_at", format_optional_time(existing.timestamp));
        }
        effects.push(line.into());

        let kept_tokens = self.tokens_to_keep(existing, effects);
        let missing_count = self.config.num_tokens.saturating_sub(kept_tokens.len());
        let now = ctx.wall.unix_secs();
        let entry = InstanceDesc {
            addr: self.identity.addr.clone(),
            zone: self.identity.zone.clone(),
            state: self.config.starter.register_state(),
            timestamp: now,
            registered_timestamp: existing.map_or(now, |existing| existing.registered_timestamp),
            read_only: existing.is_some_and(|existing| existing.read_only),
            read_only_updated_timestamp: existing
                .map_or(0, |existing| existing.read_only_updated_timestamp.max(0)),
            tokens: top_up_tokens(&kept_tokens, missing_count, view, ctx.prng),
        };
        (entry.clone(), CasDecision::Edit(RingEdit::put(id, entry)))
    }

    /// The tokens to reuse when registering: those in the ring, or else those in the token file
    /// (`TokensPersistencyDelegate.OnRingInstanceRegister`).
    fn tokens_to_keep(&self, existing: Option<&InstanceDesc>, effects: &mut Vec<Effect>) -> Tokens {
        let ring_tokens = existing.map_or(Tokens::EMPTY, |existing| existing.tokens.clone());
        if self.config.starter == StartMode::Direct {
            return ring_tokens;
        }
        let caller_and_text = if self.config.tokens_file_path.is_none() {
            ("basic_lifecycler_delegates.go:63", "not loading tokens from file, tokens file path is empty")
        } else if !ring_tokens.is_empty() {
            ("basic_lifecycler_delegates.go:69", "not loading tokens from file, instance already in the ring")
        } else {
            return self.tokens_from_file.clone().unwrap_or_default();
        };
        effects.push(self.info_line(caller_and_text.0, caller_and_text.1).into());
        ring_tokens
    }

    /// Writes a heartbeat (`heartbeat`). The delegates use the same write to auto-forget instances and to
    /// count the healthy ones.
    pub(super) fn write_heartbeat(
        &mut self,
        view: Option<DescView<'_>>,
        ctx: &LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) -> (InstanceDesc, CasDecision) {
        let (mut entry, existed) = self.get_or_rebuild_own_entry(view, ctx.wall, effects);
        let forget_threshold = HeartbeatHealth::at(ctx.wall, self.config.forget_period());
        let health = HeartbeatHealth::at(ctx.wall, self.config.heartbeat_timeout);
        let should_count_instances = self.config.kind == RingKind::Distributor;
        let counts_as_healthy =
            |instance: &InstanceDesc, heartbeat| is_active_and_healthy(instance, heartbeat, health);
        let mut edit = RingEdit::default();
        let mut healthy_count =
            usize::from(should_count_instances && !existed && counts_as_healthy(&entry, entry.timestamp));
        for (id, instance, heartbeat) in view.into_iter().flat_map(DescView::iter_with_heartbeats) {
            if forget_threshold.is_recent(heartbeat) {
                healthy_count +=
                    usize::from(should_count_instances && counts_as_healthy(instance, heartbeat));
                continue;
            }
            let text = "auto-forgetting instance from the ring because it is unhealthy for a long time";
            let line = self
                .warn_line("basic_lifecycler_delegates.go:147", text)
                .with_field("instance", id.to_string());
            let line = line.with_field("last_heartbeat", format_unix_time(heartbeat));
            effects
                .push(line.with_field("forget_period", duration::format(self.config.forget_period())).into());
            // The instance's own entry is not removed, because this same write refreshes its heartbeat.
            if *id != self.identity.id {
                edit.remove.push(id.clone());
            }
        }
        self.healthy_instance_count = healthy_count;
        entry.timestamp = ctx.wall.unix_secs();
        edit.put = Some((self.identity.id.clone(), entry.clone()));
        (entry, CasDecision::Edit(edit))
    }

    /// The number of healthy instances in the distributor ring. Other rings don't count them, and return 0.
    pub(super) fn count_healthy(&self, view: DescView<'_>, now: WallTime) -> usize {
        let health = HeartbeatHealth::at(now, self.config.heartbeat_timeout);
        match self.config.kind {
            RingKind::Distributor => {
                let entries = view.iter_with_heartbeats();
                entries
                    .filter(|(_, instance, heartbeat)| is_active_and_healthy(instance, *heartbeat, health))
                    .count()
            }
            _ => 0,
        }
    }

    /// Writes a new state for this instance (`changeState`).
    pub(super) fn write_state(
        &self,
        state: InstanceState,
        view: Option<DescView<'_>>,
        ctx: &LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) -> (InstanceDesc, CasDecision) {
        let (mut entry, existed) = self.get_or_rebuild_own_entry(view, ctx.wall, effects);
        if entry.state == state && existed {
            return (entry, CasDecision::Unchanged);
        }
        entry.state = state;
        entry.timestamp = ctx.wall.unix_secs();
        (entry.clone(), CasDecision::Edit(RingEdit::put(&self.identity.id, entry)))
    }

    /// Removes this instance from the ring (`unregisterInstance`).
    pub(super) fn unregister(&self, view: Option<DescView<'_>>) -> CasDecision {
        match view {
            Some(_) => CasDecision::Edit(RingEdit::remove(&self.identity.id)),
            None => CasDecision::Fail("found empty ring when trying to unregister".to_owned()),
        }
    }

    /// The instance's entry, and whether it was in the ring. If it wasn't, the entry is rebuilt from memory
    /// with the current time as its registration (`updateInstance`).
    fn get_or_rebuild_own_entry(
        &self,
        view: Option<DescView<'_>>,
        now: WallTime,
        effects: &mut Vec<Effect>,
    ) -> (InstanceDesc, bool) {
        if let Some(existing) = view.and_then(|view| view.get_cloned(&self.identity.id)) {
            return (existing, true);
        }
        let text = "instance is missing in the ring (e.g. the ring backend storage has been reset), \
                    registering the instance with an updated registration timestamp";
        effects.push(
            self.warn_line("basic_lifecycler.go:480", text).with_field("ring", self.ring_name()).into(),
        );
        let read_only_entry = self.own_instance.as_ref().filter(|entry| entry.read_only);
        let entry = InstanceDesc {
            addr: self.identity.addr.clone(),
            zone: self.identity.zone.clone(),
            state: self.state(),
            timestamp: now.unix_secs(),
            registered_timestamp: now.unix_secs(),
            read_only: read_only_entry.is_some(),
            read_only_updated_timestamp: read_only_entry.map_or(0, |entry| entry.read_only_updated_timestamp),
            tokens: self.tokens().clone(),
        };
        (entry, false)
    }
}

/// Whether an instance is ACTIVE and has a recent heartbeat. Only such instances count when global limits are
/// divided.
fn is_active_and_healthy(instance: &InstanceDesc, heartbeat: i64, health: HeartbeatHealth) -> bool {
    instance.state == InstanceState::Active && health.is_recent(heartbeat)
}

/// Formats a timestamp like Go's `time.Time.String`. A timestamp of 0 is unset, and becomes Go's zero time.
fn format_optional_time(unix_secs: i64) -> String {
    match unix_secs {
        0 => "0001-01-01 00:00:00 +0000 UTC".to_owned(),
        _ => format_unix_time(unix_secs),
    }
}

/// Formats a timestamp like Go's `time.Unix(unix_secs, 0).String()` on a machine in UTC.
fn format_unix_time(unix_secs: i64) -> String {
    WallTime::from_unix_secs(unix_secs).to_rfc3339().replace('T', " ").replace('Z', " +0000 UTC")
}
