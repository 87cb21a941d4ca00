//! The changes that an ingester's lifecycler makes to the ring: the callbacks of its compare-and-swaps.

use super::{IngesterLifecycler, RingCounts};
use crate::base::logfmt::Level;
use crate::base::time::WallTime;
use crate::dskit::kv::{CasDecision, DescView, InstanceCounter, RingEdit};
use crate::dskit::lifecycle::token_draw::top_up_tokens;
use crate::dskit::lifecycle::{Effect, LifecyclerContext};
use crate::dskit::ring::{HeartbeatHealth, InstanceDesc, InstanceState, Tokens};

impl IngesterLifecycler {
    /// Takes over the instance's existing entry, or creates one (`initRing`).
    pub(super) fn init_ring(
        &mut self,
        view: Option<DescView<'_>>,
        ctx: &mut LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) -> CasDecision {
        let Some(existing) = &view.and_then(|view| view.get_cloned(&self.identity.id)) else {
            return self.register_new_instance(view, ctx, effects);
        };
        self.registered_at = existing.registered_timestamp;
        self.read_only = existing.read_only;
        self.read_only_updated_at = existing.read_only_updated_timestamp;
        if existing.state == InstanceState::Joining {
            let text = "instance found in ring as JOINING, setting to PENDING";
            effects.push(
                self.log_line(Level::Warn, "lifecycler.go:739", text)
                    .with_field("ring", self.ring_name())
                    .into(),
            );
            // dskit changes the state of a copy and returns the ring unchanged.
            return CasDecision::Edit(RingEdit::default());
        }
        let line = self.info_line("lifecycler.go:747", "existing instance found in ring");
        let line = line
            .with_field("state", existing.state.name())
            .with_field("tokens", existing.tokens.len().to_string());
        let line =
            line.with_field("ring", self.ring_name()).with_field("readOnly", existing.read_only.to_string());
        effects.push(line.with_field("readOnlyStateUpdate", format_read_only_update_time(existing)).into());

        let mut entry = existing.clone();
        if entry.state == InstanceState::Leaving {
            entry.tokens = self.resize_tokens(&existing.tokens, view, ctx, effects);
            entry.state = InstanceState::Active;
        }
        self.state = entry.state;
        self.set_tokens(entry.tokens.clone(), effects);
        entry.addr = self.identity.addr.clone();
        entry.zone = self.identity.zone.clone();
        if entry == *existing {
            self.pending_ring_counts = self.count_instances(view, Some(existing), ctx.wall);
            return CasDecision::Unchanged;
        }
        entry.timestamp = ctx.wall.unix_secs();
        self.put_entry(entry, view, ctx)
    }

    fn register_new_instance(
        &mut self,
        view: Option<DescView<'_>>,
        ctx: &LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) -> CasDecision {
        self.registered_at = ctx.wall.unix_secs();
        self.read_only = false;
        self.read_only_updated_at = 0;
        let from_file = self.tokens_from_file.clone().filter(|tokens| !tokens.is_empty());
        let Some(tokens) = from_file.filter(|_| self.config.tokens_file_path.is_some()) else {
            let text = "instance not found in ring, adding with no tokens";
            effects
                .push(self.info_line("lifecycler.go:721", text).with_field("ring", self.ring_name()).into());
            return self.put_entry(self.build_entry(Tokens::EMPTY, ctx.wall), view, ctx);
        };
        let line = self.info_line("lifecycler.go:710", "adding tokens from file");
        effects.push(line.with_field("num_tokens", tokens.len().to_string()).into());
        if tokens.len() >= self.config.num_tokens {
            self.state = InstanceState::Active;
        }
        self.set_tokens(tokens.clone(), effects);
        self.put_entry(self.build_entry(tokens, ctx.wall), view, ctx)
    }

    /// The tokens of a returning instance, adjusted to the configured number.
    fn resize_tokens(
        &self,
        tokens: &Tokens,
        view: Option<DescView<'_>>,
        ctx: &mut LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) -> Tokens {
        let desired_count = self.config.num_tokens;
        if tokens.len() == desired_count {
            return tokens.clone();
        }
        let (caller, text) = if tokens.len() < desired_count {
            ("lifecycler.go:755", "existing instance has too few tokens, adding difference")
        } else {
            ("lifecycler.go:762", "existing instance has too many tokens, removing difference")
        };
        let line = self.info_line(caller, text).with_field("current_tokens", tokens.len().to_string());
        effects.push(line.with_field("desired_tokens", desired_count.to_string()).into());
        if tokens.len() < desired_count {
            return top_up_tokens(tokens, desired_count - tokens.len(), view, ctx.prng);
        }
        let mut shuffled = tokens.to_vec();
        ctx.prng.shuffle(&mut shuffled);
        shuffled.truncate(desired_count);
        shuffled.into()
    }

    /// Joins the ring with tokens, which are generated anew at every attempt (`autoJoin`).
    pub(super) fn auto_join(
        &mut self,
        view: Option<DescView<'_>>,
        ctx: &mut LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) -> CasDecision {
        let ring_tokens = self.own_tokens_in(view);
        if !ring_tokens.is_empty() {
            let text = "tokens already exist for this instance - wasn't expecting any!";
            let line = self.log_line(Level::Error, "lifecycler.go:925", text);
            effects.push(
                line.with_field("num_tokens", ring_tokens.len().to_string())
                    .with_field("ring", self.ring_name())
                    .into(),
            );
        }
        let tokens = top_up_tokens(
            &ring_tokens,
            self.config.num_tokens.saturating_sub(ring_tokens.len()),
            view,
            ctx.prng,
        );
        let has_observe_period = !self.config.observe_period.is_zero();
        self.state = if has_observe_period { InstanceState::Joining } else { InstanceState::Active };
        self.set_tokens(tokens.clone(), effects);
        self.put_entry(self.build_entry(tokens, ctx.wall), view, ctx)
    }

    /// Writes a heartbeat or a state change (`updateConsul`). If the entry exists, its tokens are kept, even
    /// if they differ from the lifecycler's.
    pub(super) fn update_entry(
        &mut self,
        view: Option<DescView<'_>>,
        ctx: &mut LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) -> CasDecision {
        let tokens = match view.and_then(|view| view.get_cloned(&self.identity.id)) {
            Some(existing) => existing.tokens,
            None => {
                let text = "instance is missing in the ring (e.g. the ring backend storage has been reset), \
                            registering the instance with an updated registration timestamp";
                effects.push(
                    self.info_line("lifecycler.go:963", text).with_field("ring", self.ring_name()).into(),
                );
                self.registered_at = ctx.wall.unix_secs();
                self.tokens.clone()
            }
        };
        self.put_entry(self.build_entry(tokens, ctx.wall), view, ctx)
    }

    /// Checks that the ring has this instance's tokens, and replaces any that were lost in a conflict
    /// (`verifyTokens`).
    pub(super) fn verify_tokens(
        &mut self,
        view: Option<DescView<'_>>,
        ctx: &mut LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) -> CasDecision {
        let ring_tokens = self.own_tokens_in(view);
        self.tokens_verified = ring_tokens == self.tokens;
        if self.tokens_verified {
            return CasDecision::Unchanged;
        }
        let missing_count = self.config.num_tokens as i64 - ring_tokens.len() as i64;
        let line = self.info_line("lifecycler.go:820", "generating new tokens");
        effects.push(
            line.with_field("count", missing_count.to_string()).with_field("ring", self.ring_name()).into(),
        );
        let tokens = top_up_tokens(&ring_tokens, usize::try_from(missing_count).unwrap_or(0), view, ctx.prng);
        self.set_tokens(tokens.clone(), effects);
        CasDecision::Edit(RingEdit::put(&self.identity.id, self.build_entry(tokens, ctx.wall)))
    }

    pub(super) fn unregister(&self, view: Option<DescView<'_>>) -> CasDecision {
        match view {
            Some(_) => CasDecision::Edit(RingEdit::remove(&self.identity.id)),
            None => CasDecision::Fail("found empty ring when trying to unregister".to_owned()),
        }
    }

    fn put_entry(
        &mut self,
        entry: InstanceDesc,
        view: Option<DescView<'_>>,
        ctx: &LifecyclerContext<'_>,
    ) -> CasDecision {
        self.pending_ring_counts = self.count_instances(view, Some(&entry), ctx.wall);
        CasDecision::Edit(RingEdit::put(&self.identity.id, entry))
    }

    /// The instance's entry as it would be written at `now` (`Desc.AddIngester`).
    fn build_entry(&self, tokens: Tokens, now: WallTime) -> InstanceDesc {
        InstanceDesc {
            addr: self.identity.addr.clone(),
            zone: self.identity.zone.clone(),
            state: self.state,
            timestamp: now.unix_secs(),
            registered_timestamp: self.registered_at,
            read_only: self.read_only,
            read_only_updated_timestamp: self.read_only_updated_at,
            tokens,
        }
    }

    fn own_tokens_in(&self, view: Option<DescView<'_>>) -> Tokens {
        let existing = view.and_then(|view| view.get_cloned(&self.identity.id));
        existing.map_or(Tokens::EMPTY, |existing| existing.tokens)
    }

    pub(super) fn set_tokens(&mut self, tokens: Tokens, effects: &mut Vec<Effect>) {
        if self.config.tokens_file_path.is_some() {
            effects.push(Effect::SaveTokens(Some(tokens.clone())));
        }
        self.tokens = tokens;
    }

    /// Counts the instances in `view`, with `own_entry` in place of this instance's entry (`updateCounters`).
    pub(super) fn count_instances(
        &self,
        view: Option<DescView<'_>>,
        own_entry: Option<&InstanceDesc>,
        now: WallTime,
    ) -> RingCounts {
        let health = HeartbeatHealth::at(now, self.config.heartbeat_timeout);
        let mut counter = InstanceCounter::new(&self.identity.id, &self.identity.zone, health);
        view.into_iter().for_each(|view| view.count_instances(&mut counter));
        own_entry.into_iter().for_each(|entry| counter.count_own(entry));
        RingCounts {
            instances: counter.instance_count,
            healthy_instances: counter.healthy_count,
            healthy_instances_in_zone: counter.healthy_in_zone_count,
            zones: counter.zone_count(),
        }
    }
}

/// Formats the time of the last change of `read_only`, as Go prints it in a log line.
fn format_read_only_update_time(entry: &InstanceDesc) -> String {
    match entry.read_only_updated_timestamp {
        1.. => WallTime::from_unix_secs(entry.read_only_updated_timestamp).to_rfc3339(),
        _ => "0001-01-01T00:00:00Z".to_owned(),
    }
}
