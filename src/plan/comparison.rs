//! Compares the cluster before and after a change, including how many losses each ring tolerates.

use super::PlanError;
use super::concerns::doubt::Doubt;
use super::context::PlanContext;
use super::deployment::{
    DeployedCluster, REPLICATION_FACTOR_KEY, ZONE_AWARENESS_KEY, members_from_page, resize_members,
};
use super::gate::Gate;
use super::kubernetes::transition::Transition;
use super::rollout::{RolloutStrategy, SimulatedUpgrade, Upgrade};
use super::settings::PlanSettings;
use super::tolerance::{LoadChange, LossImpact, RingMember, Rings};
use super::values::ValueEffects;
use crate::cluster::endpoints::ring::RingPage;
use crate::doctor::config::{
    CHART_KEY, ConfigChange, ConfigValue, EffectiveValue, diff_configs, find_unexplained_change,
    is_loki_value,
};
use crate::sim::Target;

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
    pub(super) settings: PlanSettings,
    pub(super) gate: Gate,
    pub(super) context: PlanContext,
    /// Why the values don't settle the plan.
    pub(super) doubts: Vec<Doubt>,
    /// The other files of a diff that seem to have nothing to do with Loki.
    pub(super) unrelated_files: Vec<String>,
    /// The cluster's real `/ring` response, if the user supplied one.
    pub(super) ring_page: Option<RingPage>,
    pub(super) upgrade: Upgrade,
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
    pub(super) simulation: Option<SimulatedUpgrade>,
}

impl ClusterComparison {
    pub(super) fn new(
        old: Option<DeployedCluster>,
        new: DeployedCluster,
        settings: PlanSettings,
        ring_page: Option<RingPage>,
    ) -> Result<Self, PlanError> {
        let (mut effects, mut unanalyzed_change) = Default::default();
        let transition = match (&old, &new.installation) {
            (None, _) => Transition::restart(&new),
            (Some(DeployedCluster { installation: Some(old), .. }), Some(new)) => {
                Transition::between(old, new, &settings.recreated)
            }
            (Some(old), _) => {
                let changes;
                (changes, unanalyzed_change) = diff_files(old, &new);
                effects = ValueEffects::between(old, &new, &changes);
                Transition::estimate(old, &new, changes, &effects)
            }
        };
        let current = old.as_ref().unwrap_or(&new);
        let upgrade = Upgrade::from_transition(current, &new, &transition);
        let real_members = ring_page.as_ref().map(members_from_page);
        if real_members.as_ref().is_some_and(|members| members.iter().all(|member| member.tokens.is_empty()))
        {
            return Err(PlanError::NoTokens);
        }
        let initial_members = real_members.clone().unwrap_or_else(|| current.members());
        let rings_before = current.build_rings(&initial_members);
        let mut final_members = match real_members.filter(|_| upgrade.strategy != RolloutStrategy::Replaced) {
            Some(members) if current.has_same_stateful_sets(&new) => {
                resize_members(&members, upgrade.ingester_counts.0, upgrade.ingester_counts.1)
            }
            Some(members) => {
                let prefer_real = |member: RingMember| {
                    members.iter().find(|real| real.name == member.name).cloned().unwrap_or(member)
                };
                new.members().into_iter().map(prefer_real).collect()
            }
            None => new.members(),
        };
        let regenerates_tokens =
            upgrade.strategy == RolloutStrategy::Rolling && old.is_some() && new.restart_changes_tokens();
        if regenerates_tokens {
            final_members.iter_mut().for_each(RingMember::regenerate_tokens);
        }
        let rings_after = new.build_rings(&final_members);
        let is_removed =
            |member: &RingMember| final_members.iter().all(|remaining| remaining.name != member.name);
        let removed_members = initial_members.into_iter().filter(is_removed).collect::<Vec<_>>();
        let mut stale_entries: Vec<_> = removed_members
            .iter()
            .filter(|member| current.keeps_entry_on_shutdown(member))
            .cloned()
            .collect();
        stale_entries.iter_mut().for_each(|member| member.is_healthy = false);
        let rings_with_stale_entries =
            (!stale_entries.is_empty()).then(|| new.build_rings(&[final_members, stale_entries].concat()));
        Ok(Self {
            old,
            new,
            unanalyzed_change,
            transition,
            effects,
            settings,
            gate: Gate::default(),
            context: PlanContext::default(),
            doubts: Vec::new(),
            unrelated_files: Vec::new(),
            ring_page,
            upgrade,
            rings_before,
            rings_after,
            rings_with_stale_entries,
            removed_members,
            regenerates_tokens,
            simulation: None,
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
        Self::worst_impact(&self.upgrade, cluster)
    }

    /// Whether a plain restart of today's cluster makes at least as many requests fail as this upgrade.
    pub(super) fn fails_like_any_restart(&self) -> bool {
        let (current, new) = (self.current(), &self.new);
        let restart = Upgrade::from_transition(current, current, &Transition::restart(current));
        let (usual, this) = (Self::worst_impact(&restart, current), self.worst_impact_during_upgrade(new));
        let is_no_worse =
            this.unwritable_share <= usual.unwritable_share && (usual.queries_fail || !this.queries_fail);
        // A gap of a few seconds only shows in the simulation. It is the usual one if the ring works as before.
        let replication =
            |cluster: &DeployedCluster| (cluster.options.replication_factor, cluster.is_zoned());
        let is_same_rollout = restart.strategy == self.upgrade.strategy
            && replication(current) == replication(new)
            && current.options.lifecycler == new.options.lifecycler;
        let (old_count, new_count) = self.upgrade.ingester_counts;
        self.upgrade.restarts_pods()
            && new_count >= old_count
            && (is_same_rollout && new_count == old_count
                || is_no_worse && (is_same_rollout || usual.queries_fail || usual.unwritable_share > 0.0))
    }

    fn worst_impact(upgrade: &Upgrade, cluster: &DeployedCluster) -> LossImpact {
        let is_down = upgrade.worst_case_down_filter(cluster);
        let members = cluster.members();
        let impact_while_stopped = cluster.build_rings(&members).impact_of_losing(&is_down);
        if !cluster.options.lifecycler.unregister_on_shutdown {
            return impact_while_stopped;
        }
        // Ingesters that have unregistered are out of the ring. Before it unregisters, an ingester that is
        // flushing answers queries but rejects pushes.
        let remaining = members.into_iter().filter(|member| !is_down(&member.name, &member.zone));
        let impact_after_leaving =
            cluster.build_rings(&remaining.collect::<Vec<_>>()).impact_of_losing(|_, _| false);
        LossImpact {
            unwritable_share: if cluster.flushes_on_shutdown() {
                impact_after_leaving.unwritable_share.max(impact_while_stopped.unwritable_share)
            } else {
                impact_after_leaving.unwritable_share
            },
            ..impact_after_leaving
        }
    }

    /// A sentence that explains why the pods restart, if only Loki's configuration changed; otherwise empty.
    pub(super) fn restart_reason(&self) -> String {
        let keys: Vec<_> = self.effects.keys_restarting(Target::has_ingester).collect();
        let is_config = |key: &&str| {
            key.strip_prefix("loki.").and_then(|rest| rest.split('.').next()).is_some_and(is_loki_value)
        };
        let restarts_pods = self.upgrade.restarts_pods();
        match keys.first() {
            Some(key) if restarts_pods && keys.iter().all(is_config) => {
                format!("Every change of Loki’s configuration restarts all pods, also that of {key}.")
            }
            _ => String::new(),
        }
    }

    pub(super) fn load_change(&self) -> LoadChange {
        self.rings_after.typical_load_change(&self.rings_before)
    }

    /// The ring immediately after the upgrade, including any stale entries.
    pub(super) fn rings_right_after(&self) -> &Rings {
        self.rings_with_stale_entries.as_ref().unwrap_or(&self.rings_after)
    }

    /// Whether a restarting ingester loses its volume, and with it the logs that aren't in object storage
    /// yet.
    pub(super) fn loses_volumes(&self) -> bool {
        !self.current().flushes_on_shutdown() && self.transition.loses_wal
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
        match self.new.rollout_settings() {
            // The Helm chart has its own setting for zone awareness, which takes the place of Loki's.
            Some(rollout) if *key == ZONE_AWARENESS_KEY && self.new.ingester_component() == "ingester" => {
                Some(&rollout.zones)
            }
            _ => self.new.effective_value(key),
        }
    }

    /// The setting that is responsible for the ring's fault tolerance, preferring one that changed.
    pub(super) fn tolerance_setting(&self) -> Option<&EffectiveValue> {
        self.first_changed_value(&[REPLICATION_FACTOR_KEY, ZONE_AWARENESS_KEY, self.replicas_key()])
    }

    /// The key that holds the number of ingesters.
    pub(super) fn replicas_key(&self) -> &'static str {
        self.new.report.topology.as_ref().map_or("replicas", |topology| topology.ingesters_key)
    }

    /// The keys in the new file that affect the plan, but whose values are unknown because they come from a
    /// template.
    pub(super) fn templated_keys(&self) -> Vec<&str> {
        let keys = [
            REPLICATION_FACTOR_KEY,
            ZONE_AWARENESS_KEY,
            super::deployment::HEARTBEAT_TIMEOUT_KEY,
            "ingester.lifecycler.ring.kvstore.store",
        ];
        let loki_values = keys.iter().filter_map(|key| self.new.effective_value(key));
        let chart_values = self
            .new
            .rollout_settings()
            .into_iter()
            .flat_map(|rollout| [&rollout.strategy, &rollout.operator]);
        let values = loki_values.chain(chart_values);
        values
            .filter(|effective| effective.value == ConfigValue::Unknown)
            .map(|effective| effective.key.as_str())
            .collect()
    }
}

/// The changed values, and the first difference between the files that isn't among them.
fn diff_files(old: &DeployedCluster, new: &DeployedCluster) -> (Vec<ConfigChange>, Option<String>) {
    let mut changes = diff_configs((&old.text, &old.report), (&new.text, &new.report));
    let [was, is] =
        [old, new].map(|cluster| cluster.rollout_settings().map(|rollout| rollout.release.clone()));
    if was.is_some() && was != is {
        changes.insert(0, ConfigChange { key: CHART_KEY.into(), was, is, line: None });
    }
    let unanalyzed_change = find_unexplained_change(&old.text, &new.text, &changes)
        .or_else(|| find_unreadable_change(old, new, &changes));
    (changes, unanalyzed_change)
}

/// The key of the first change whose old or new value couldn't be parsed, such as `replicas: 1.0`.
fn find_unreadable_change(
    old: &DeployedCluster,
    new: &DeployedCluster,
    changes: &[ConfigChange],
) -> Option<String> {
    let is_unreadable = |change: &&ConfigChange| {
        [old, new].iter().any(|cluster| cluster.report.value(&change.key) == Some(&ConfigValue::Unknown))
    };
    changes.iter().find(is_unreadable).map(|change| change.key.clone())
}
