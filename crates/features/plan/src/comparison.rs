//! Compares the cluster before and after a change, including how many losses each ring tolerates.

use ringside_change::outcome::EventOutcome;
use ringside_change::tolerance::{LossImpact, RingMember, Rings};
use ringside_change::upgrade::Upgrade;
use ringside_cluster::endpoints::ring::RingPage;
use ringside_cluster::facts::{ASSUMED_FLUSH_SECS, Mode};
use ringside_config::{
    CHART_KEY, ConfigChange, ConfigValue, EffectiveValue, SitePage, diff_configs, find_unexplained_change,
    is_loki_value,
};
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::loki::load::LoadChange;
use ringside_engine::sim::experiment::rolling_update::RolloutOutcome;
use ringside_engine::sim::{PodGroup, Target};
use ringside_survival::new_losses::NewLoss;
use std::cell::OnceCell;

use super::PlanError;
use super::context::PlanContext;
use super::deployment::{
    DeployedCluster, REPLICATION_FACTOR_KEY, RING_KEYS, RolloutStrategy, ZONE_AWARENESS_KEY, resize_members,
};
use super::gate::Gate;
use super::kubernetes::transition::Transition;
use super::service_gap::ServiceGap;
use super::settings::PlanSettings;
use super::staged_factor::StagedFactor;
use super::values::ValueEffects;
use crate::doubt::Doubt;
use crate::storage::folders::FolderChanges;
use crate::storage::periods::PeriodChanges;
use crate::storage::retention::RetentionChanges;

/// A load increase above this factor gets a warning. Random tokens alone cause differences of about 10 %.
pub(crate) const LOAD_WARNING_FACTOR: f64 = 1.25;

/// The result of simulating an upgrade.
#[derive(Debug, Clone)]
pub(super) struct SimulatedUpgrade {
    pub(super) misdirected: RolloutOutcome,
    pub(super) upgrade: Upgrade,
    pub(super) outcome: RolloutOutcome,
    pub(super) verdict: EventOutcome,
    /// For how long queries only succeed because the query frontend retries them.
    pub(super) slow_queries: std::time::Duration,
    /// The query string of a link that opens the run in the simulator.
    pub(super) simulator_link: Option<String>,
}

/// All the data that a plan is built from.
#[derive(Debug)]
pub(crate) struct ClusterComparison {
    /// The cluster before the change; `None` if only one file was given.
    pub(super) old: Option<DeployedCluster>,
    pub(super) new: DeployedCluster,
    /// A description of the first difference between the files that the plan can't analyze.
    pub(super) unanalyzed_change: Option<String>,
    /// What Kubernetes does: by its rules for manifests, and estimated for values.
    pub(super) transition: Transition,
    /// What the changed values do; empty unless two files of values or configurations are compared.
    pub(super) effects: ValueEffects,
    pub(super) folders: FolderChanges,
    pub(super) settings: PlanSettings,
    pub(super) gate: Gate,
    pub(super) context: PlanContext,
    /// Why the values don't settle the plan.
    pub(super) doubts: Vec<Doubt>,
    /// The cluster's real `/ring` response, if the user supplied one.
    pub(super) ring_page: Option<RingPage>,
    pub(super) strategy: RolloutStrategy,
    /// Before and after.
    pub(super) ingester_counts: (usize, usize),
    /// The current ring.
    pub(super) rings_before: Rings,
    /// The ring after the upgrade.
    pub(super) rings_after: Rings,
    /// The ring after the upgrade, with the stale entries that removed ingesters leave behind. `None` if
    /// there are no stale entries.
    pub(super) rings_with_stale_entries: Option<Rings>,
    /// The ingesters that are permanently removed.
    pub(super) removed_members: Vec<RingMember>,
    /// Whether all ingesters get new tokens in the upgrade.
    pub(super) regenerates_tokens: bool,
    pub(super) periods: PeriodChanges,
    pub(super) lone_pod_gaps: OnceCell<Vec<ServiceGap>>,
    pub(super) retention: RetentionChanges,
    /// The flag of the new cluster, if that is on its way to a higher replication factor.
    pub(super) staged_factor: Option<StagedFactor>,
    pub(super) simulation: Option<SimulatedUpgrade>,
    /// The events that cost more lines afterwards. It is empty until the comparison is simulated.
    pub(super) new_losses: Vec<NewLoss>,
}

impl ClusterComparison {
    pub(super) fn new(
        mut old: Option<DeployedCluster>,
        mut new: DeployedCluster,
        settings: PlanSettings,
        ring_page: Option<RingPage>,
    ) -> Result<Self, PlanError> {
        if let Some(today) = &settings.today {
            old.iter_mut().chain([&mut new]).for_each(|cluster| cluster.check_on_day(today));
        }
        let (mut effects, mut unanalyzed_change) = (ValueEffects::default(), None);
        let folders = FolderChanges::between(old.as_ref().unwrap_or(&new), &new);
        let periods = match (&old, &settings.today) {
            (Some(old), Some(today)) => PeriodChanges::between(old, &new, folders, today),
            _ => PeriodChanges::default(),
        };
        let is_explained = |key: &str| periods.explains(key);
        let transition = match (&old, &new.installation) {
            (None, _) => Transition::restart(&new),
            (Some(DeployedCluster { installation: Some(old), .. }), Some(new)) => {
                Transition::between(old, new, &settings.recreated).without_risk_in(is_explained)
            }
            (Some(old), _) => {
                let changes;
                (changes, unanalyzed_change) = diff_files(old, &new);
                effects = ValueEffects::between(old, &new, &changes).without_risk_in(is_explained);
                Transition::estimate(old, &new, changes, &effects)
            }
        };
        let current = old.as_ref().unwrap_or(&new);
        let strategy = match (transition.replaces_ingesters, transition.updated_sets.is_empty()) {
            (true, _) => RolloutStrategy::Replaced,
            (false, true) => RolloutStrategy::NoRestart,
            (false, false) => new.strategy(),
        };
        let (old_count, new_count) = (current.ingester_count(), new.ingester_count());
        let real_members = ring_page.as_ref().map(read_members).transpose()?;
        let initial_members = real_members.clone().unwrap_or_else(|| current.members());
        let rings_before = current.build_rings(&initial_members);
        let mut final_members = match real_members.filter(|_| strategy != RolloutStrategy::Replaced) {
            Some(members) if current.has_same_stateful_sets(&new) => {
                resize_members(&members, old_count, new_count)
            }
            Some(members) => {
                let prefer_real = |member: RingMember| {
                    members.iter().find(|real| real.name == member.name).cloned().unwrap_or(member)
                };
                new.members().into_iter().map(prefer_real).collect()
            }
            None => new.members(),
        };
        let forgets_tokens = new.shape.unregisters() && !new.options().lifecycler.persist_tokens;
        let regenerates_tokens = strategy == RolloutStrategy::Rolling && old.is_some() && forgets_tokens;
        if regenerates_tokens {
            final_members.iter_mut().for_each(RingMember::regenerate_tokens);
        }
        let rings_after = new.build_rings(&final_members);
        let is_removed =
            |member: &RingMember| final_members.iter().all(|remaining| remaining.name != member.name);
        let removed_members = initial_members.into_iter().filter(is_removed).collect::<Vec<_>>();
        let mut stale_entries = removed_members.clone();
        stale_entries.retain(|member| current.keeps_entry_on_shutdown(member));
        stale_entries.iter_mut().for_each(|member| member.is_healthy = false);
        let rings_with_stale_entries =
            (!stale_entries.is_empty()).then(|| new.build_rings(&[final_members, stale_entries].concat()));
        let retention = old.as_ref().map(|old| RetentionChanges::between(old, &new, &transition.changes));
        Ok(Self {
            retention: retention.unwrap_or_default(),
            staged_factor: None,
            folders,
            old,
            new,
            unanalyzed_change,
            transition,
            effects,
            settings,
            gate: Gate::default(),
            context: PlanContext::default(),
            doubts: Vec::new(),
            ring_page,
            strategy,
            ingester_counts: (old_count, new_count),
            rings_before,
            rings_after,
            rings_with_stale_entries,
            removed_members,
            regenerates_tokens,
            periods,
            simulation: None,
            lone_pod_gaps: OnceCell::new(),
            new_losses: Vec::new(),
        })
    }

    /// The cluster as it runs today: the old one, or the new one if only one file was given.
    pub(super) fn current(&self) -> &DeployedCluster {
        self.old.as_ref().unwrap_or(&self.new)
    }

    /// Whether the files describe the cluster well enough to show figures about it.
    pub(super) fn is_cluster_known(&self) -> bool {
        !self.doubts.iter().any(Doubt::hides_cluster)
    }

    /// The requests that fail at the worst point of the upgrade, under the settings of `cluster`.
    pub(super) fn worst_impact_during_upgrade(&self, cluster: &DeployedCluster) -> LossImpact {
        worst_impact(cluster, self.strategy, self.restarting_sets(cluster))
    }

    /// Those that are new or unchanged don't restart with the others.
    pub(super) fn restarting_sets<'a>(
        &self,
        cluster: &'a DeployedCluster,
    ) -> impl Iterator<Item = &'a PodGroup> {
        cluster.stateful_sets().filter(|set| self.transition.updated_sets.contains(&set.name))
    }

    /// Whether Kubernetes or the rollout operator restarts the ingesters.
    pub(super) fn restarts_pods(&self) -> bool {
        matches!(self.strategy, RolloutStrategy::Rolling | RolloutStrategy::Operator)
    }

    /// `None` without the cluster's ring.
    pub(super) fn inactive_ingesters(&self) -> Option<Vec<&str>> {
        let page = self.ring_page.as_ref()?;
        let ids = page.desc.ingesters.keys().map(|id| &**id);
        Some(ids.filter(|id| page.shown_state(id) != DisplayedState::ACTIVE).collect())
    }

    pub(super) fn is_removed(&self, name: &str) -> bool {
        self.removed_members.iter().any(|member| member.name == name)
    }

    /// Whether the write pods of simple scalable mode share their ring with other ingesters, before or after the change.
    pub(super) fn is_leaving_simple_scalable(&self) -> bool {
        let sets = || self.current().stateful_sets().chain(self.new.stateful_sets());
        self.current().stateful_sets().any(|set| set.target == Target::Write)
            && sets().any(|set| set.target != Target::Write)
    }

    pub(super) fn migration_page(&self) -> Option<SitePage> {
        self.is_leaving_simple_scalable().then_some(SitePage::LeavingSimpleScalable)
    }

    /// Why the ingesters get more load, if that is the very purpose of the change.
    pub(super) fn explain_intended_load(&self) -> Option<&'static str> {
        if self.is_leaving_simple_scalable() {
            Some(
                "The new ingesters take over the load of the write pods, so together they need as much memory as those had.",
            )
        } else if self.current().migration.is_some() && self.new.migration.is_none() && self.new.is_zoned() {
            Some(
                "The ingesters in zones take over the load of the old ones, so together they need as much memory as those had.",
            )
        } else if self.new.shape.replication_factor > self.current().shape.replication_factor
            && !self.is_shrunk()
        {
            Some("The ingesters keep more copies of each line, so check that they have the memory for them.")
        } else {
            None
        }
    }

    const fn is_shrunk(&self) -> bool {
        self.ingester_counts.1 < self.ingester_counts.0
    }

    /// The factor by which the load of the busiest ingester grows, if that is noticeable.
    pub(super) fn load_growth(&self) -> Option<f64> {
        // One pair of rings is enough to rule it out for most changes.
        let [before, after] = self.rings_after.load_change(&self.rings_before, 0).busiest;
        let [before, after] = (before > 0.0 && after > before).then(|| self.load_change().busiest)?;
        (after > before * LOAD_WARNING_FACTOR).then_some(after / before)
    }

    pub(super) fn is_resized(&self) -> bool {
        self.ingester_counts.0 != self.ingester_counts.1
    }

    pub(super) fn flush_secs(&self) -> u64 {
        let assumed = if self.current().shape.flushes_on_shutdown { ASSUMED_FLUSH_SECS } else { 0 };
        self.settings.count("flush_time").map_or(assumed, |secs| secs as u64)
    }

    pub(super) fn wal_replay_secs(&self) -> u64 {
        let has_wal = self.new.shape.has_wal && self.new.is_persistent();
        self.settings.count("wal_replay").unwrap_or(if has_wal { 30 } else { 0 }) as u64
    }

    /// Whether a plain restart of today's cluster makes at least as many requests fail as this upgrade.
    pub(super) fn fails_like_any_restart(&self) -> bool {
        let (current, new) = (self.current(), &self.new);
        let usual = worst_impact(current, current.strategy(), current.stateful_sets());
        let this = self.worst_impact_during_upgrade(new);
        let is_no_worse =
            this.unwritable_share <= usual.unwritable_share && (usual.queries_fail || !this.queries_fail);
        // A gap of a few seconds only shows in the simulation. It is the usual one if the ring works as before.
        let replication = |cluster: &DeployedCluster| (cluster.shape.replication_factor, cluster.is_zoned());
        let is_same_rollout = current.strategy() == self.strategy
            && replication(current) == replication(new)
            && current.options().lifecycler == new.options().lifecycler;
        let (old_count, new_count) = self.ingester_counts;
        self.restarts_pods()
            && new_count >= old_count
            && (is_same_rollout && new_count == old_count
                || is_no_worse && (is_same_rollout || usual.queries_fail || usual.unwritable_share > 0.0))
    }

    /// A sentence that explains why the pods restart, if only Loki's configuration changed; otherwise empty.
    pub(super) fn restart_reason(&self) -> String {
        let keys = self.effects.restarting_keys();
        let is_config = |key: &&str| {
            key.strip_prefix("loki.").and_then(|rest| rest.split('.').next()).is_some_and(is_loki_value)
        };
        match keys.first() {
            Some(key) if self.restarts_pods() && keys.iter().all(is_config) => {
                format!("Every change of Loki’s configuration restarts all pods, also that of {key}.")
            }
            _ => String::new(),
        }
    }

    pub(super) fn load_change(&self) -> LoadChange {
        self.rings_after.typical_load_change(&self.rings_before)
    }

    /// The old cluster, if values or configurations are compared.
    pub(super) fn old_values(&self) -> Option<&DeployedCluster> {
        self.old.as_ref().filter(|old| old.installation.is_none())
    }

    /// Whether the effective value of `key` changes.
    pub(super) fn is_changed(&self, key: &str) -> bool {
        self.current().report.value(key) != self.new.report.value(key)
    }

    /// The new effective value of the first of `keys` that changed, or of the first key if none changed.
    pub(super) fn first_changed_value(&self, keys: &[&str]) -> Option<&EffectiveValue> {
        let key = keys.iter().find(|key| self.is_changed(key)).or(keys.first())?;
        match self.new.chart() {
            // The Helm chart has its own setting for zone awareness, which takes the place of Loki's.
            Some(rollout) if *key == ZONE_AWARENESS_KEY && self.new.shape.given_mode == Mode::Distributed => {
                Some(&rollout.zones)
            }
            _ => self.new.report.get(key),
        }
    }

    /// The setting that is responsible for the ring's fault tolerance, preferring one that changed.
    pub(super) fn tolerance_setting(&self) -> Option<&EffectiveValue> {
        self.first_changed_value(&[REPLICATION_FACTOR_KEY, ZONE_AWARENESS_KEY, self.replicas_key()])
    }

    /// The key that holds the number of ingesters.
    pub(super) fn replicas_key(&self) -> &'static str {
        self.new.report.topology.as_ref().map_or("spec.replicas", |topology| topology.ingesters_key)
    }

    /// The keys in the new file that affect the plan, but whose values are unknown because they come from a
    /// template.
    pub(super) fn templated_keys(&self) -> Vec<&str> {
        let chart_values = self.new.chart().into_iter().flat_map(|chart| [&chart.strategy, &chart.operator]);
        // Without ingesters, the ring's settings are unknown because no pod has any.
        let ring_keys = RING_KEYS.iter().filter(|_| self.new.ingester_count() > 0);
        let values = ring_keys.filter_map(|key| self.new.report.get(key)).chain(chart_values);
        // What a retired chart sets is only partly known, but it isn't the user's template.
        let is_retired = self.new.facts_of_values().is_some() && self.new.chart().is_none();
        let values = values.filter(|it| !is_retired || it.is_explicit() || it.key == REPLICATION_FACTOR_KEY);
        values.filter(|it| it.value == ConfigValue::Unknown).map(|it| it.key.as_str()).collect()
    }
}

/// The changed values, and the first difference between the files that isn't among them.
fn diff_files(old: &DeployedCluster, new: &DeployedCluster) -> (Vec<ConfigChange>, Option<String>) {
    let mut changes = diff_configs((&old.text, &old.report), (&new.text, &new.report));
    let [was, is] = [old, new].map(|cluster| cluster.chart().map(|rollout| rollout.release.clone()));
    if was.is_some() && was != is {
        changes.insert(0, ConfigChange { key: CHART_KEY.into(), was, is, line: None });
    }
    // Such as `replicas: 1.0`.
    let is_unreadable =
        |key: &&String| [old, new].iter().any(|it| it.report.value(key) == Some(&ConfigValue::Unknown));
    let unreadable = changes.iter().map(|change| &change.key).find(is_unreadable).cloned();
    let unexplained = find_unexplained_change(&old.text, &new.text, &changes);
    (changes, unexplained.or(unreadable))
}

/// What fails while the most pods of `sets` are down.
fn worst_impact<'a>(
    cluster: &DeployedCluster,
    strategy: RolloutStrategy,
    sets: impl Iterator<Item = &'a PodGroup>,
) -> LossImpact {
    let down = sets.enumerate().flat_map(|(index, set)| {
        let ordinals = match strategy {
            RolloutStrategy::Rolling => set.count.saturating_sub(1)..set.count,
            RolloutStrategy::Operator if index == 0 => 0..cluster.shape.strategy.batch_size(set.count),
            _ => 0..0,
        };
        ordinals.map(move |ordinal| format!("{}-{ordinal}", set.name))
    });
    let (down, mut members): (std::collections::BTreeSet<_>, _) = (down.collect(), cluster.members());
    let while_stopped = cluster.build_rings(&members).impact_of_losing(|name, _| down.contains(name));
    if !cluster.shape.unregisters() {
        return while_stopped;
    }
    members.retain(|member| !down.contains(&member.name));
    let mut impact = cluster.build_rings(&members).impact_of_losing(|_, _| false);
    // Before it unregisters, an ingester that is flushing answers queries but rejects pushes.
    if cluster.shape.flushes_on_shutdown {
        impact.unwritable_share = impact.unwritable_share.max(while_stopped.unwritable_share);
    }
    impact
}

fn read_members(page: &RingPage) -> Result<Vec<RingMember>, PlanError> {
    let members = page.desc.ingesters.as_slice().iter().map(|(id, instance)| {
        let is_healthy = page.shown_state(id) == DisplayedState::ACTIVE;
        RingMember::with_tokens(
            id.to_string(),
            instance.zone.to_string(),
            instance.tokens.clone(),
            is_healthy,
        )
    });
    if members.clone().all(|it| it.tokens.is_empty()) {
        Err(PlanError::NoTokens)
    } else {
        Ok(members.collect())
    }
}
