//! Simulates an upgrade from the first restart until all pods are ready.
//!
//! Only ingesters restart in that run. `gaps` has one more for each lone pod before the ring, because a change may
//! restart any of them. The pods that answer queries also restart: in a real upgrade, 9 of 106 queries failed for that.

mod gaps;
#[cfg(test)]
mod measured_tests;

use std::time::Duration;

use ringside_change::cluster::PodSet;
use ringside_change::outcome::{AssumedTime, EventOutcome, LineOutcome};
use ringside_change::upgrade::{MAX_PODS_PER_SET, Upgrade};
use ringside_cluster::facts::LineHarm;
use ringside_cluster::shape::{ClusterShape, Strategy};
use ringside_engine::sim::experiment::rolling_update::RequestKind;
use ringside_engine::sim::{GoDuration, PodGroup, PodSettings};

use super::comparison::{ClusterComparison, SimulatedUpgrade};
use super::deployment::RolloutStrategy;
use super::example_runs::link_with_clients;

/// The maximum length of a simulator link. Some chat and mail clients truncate longer links.
const MAX_LINK_LEN: usize = 4_000;

impl ClusterComparison {
    /// The new cluster, with the folders and the settings with which the old pods stop.
    fn stopping_shape(&self) -> ClusterShape {
        let old = self.current().shape;
        ClusterShape {
            has_wal: old.has_wal,
            folders: old.folders,
            flushes_on_shutdown: old.flushes_on_shutdown,
            flush_secs: self.flush_secs(),
            // A run has one grace period, and it matters most to the pods that don't come back to leave the ring.
            given_grace_secs: self.transition.leaving_grace_seconds.or(Some(old.grace_secs())),
            ..self.new.shape
        }
    }

    /// What it does to log lines that the ingesters restart, even if that is left to the user. A rule only says it where
    /// no run does.
    pub(crate) fn restart_outcome(&self) -> EventOutcome {
        match &self.simulation {
            _ if self.transition.updated_sets.is_empty() => EventOutcome::default(),
            Some(run) if self.restarts_pods() && run.outcome.finished => run.verdict,
            _ => predict_restart(self.folders.end_with_pods(self.stopping_shape())),
        }
    }

    /// `None` if nothing happens, or if a simulation would be misleading.
    fn upgrade(&self) -> Option<Upgrade> {
        let (old, new) = (self.current(), &self.new);
        let (count_before, count_after) = self.ingester_counts;
        let nothing_happens = matches!(self.strategy, RolloutStrategy::NoRestart | RolloutStrategy::Manual)
            && old.members() == new.members();
        // The old and the new ingesters of a move to zones have different settings, which no file has side by side.
        let is_migrating = old.migration.or(new.migration).is_some();
        if nothing_happens
            || self.strategy == RolloutStrategy::Replaced
            || count_before == 0
            || is_migrating && !old.has_same_stateful_sets(new)
        {
            return None;
        }
        let sets = new.stateful_sets().chain(old.sets_missing_from(new));
        let sets = sets.map(|set| PodGroup { count: old.set_size(&set.name), ..set.clone() });
        let shape = ClusterShape {
            strategy: if self.strategy == RolloutStrategy::Operator {
                new.shape.strategy
            } else {
                Strategy::Rolling
            },
            ..self.stopping_shape()
        };
        let first_shape = if self.restarts_pods() { with_ring_settings_of(old.shape, shape) } else { shape };
        let ring_changes = ring_settings(shape).changed_since(&ring_settings(first_shape));
        let mut from = new.to_cluster(first_shape, sets.collect());
        from.options.lifecycler.final_sleep = old.options().lifecycler.final_sleep;
        // A time that the user states also counts without a volume.
        from.options.ingester.wal_replay = GoDuration::secs(self.wal_replay_secs());
        from.settings.skips_empty_wal = self.settings.count("wal_replay").is_none();
        // The query frontend of a single binary stops with its ingester. Left to itself, a run that scales down to one
        // pod would still count retries.
        let keeps_frontend = new.facts.files.groups.iter().any(|group| !group.target.has_ingester())
            || count_before.min(count_after) > 1;
        let tries = old.shape.tuning.query_tries().min(new.shape.tuning.query_tries());
        from.settings.query_tries = if keeps_frontend { tries } else { 1 };

        let do_clients_change =
            ring_changes.replication_factor.is_some() || ring_changes.heartbeat_timeout.is_some();
        let is_changed_client = |set: &&mut PodSet| do_clients_change && !set.group.target.has_ingester();
        // A Deployment starts a new pod before it stops an old one. Here, a second pod serves meanwhile.
        from.sets.iter_mut().filter(is_changed_client).for_each(|set| set.group.count = 2);

        let mut to = from.clone();
        to.sets.iter_mut().filter(is_changed_client).for_each(|set| set.template = ring_changes.clone());
        for set in to.sets.iter_mut().filter(|set| set.group.target.has_ingester()) {
            set.group.count = new.set_size(&set.group.name);
            if self.restarts_pods() && self.restarting_sets(new).any(|group| group.name == set.group.name) {
                set.revision += 1;
                set.template = PodSettings {
                    new_wal_folder: self.folders.wal.is_some(),
                    new_chunk_folder: self.folders.are_chunks_moved,
                    ..ring_changes.clone()
                };
            }
        }
        Some(Upgrade { from, to })
    }

    pub(super) fn run_rollout(&self) -> Option<SimulatedUpgrade> {
        let upgrade = self.upgrade()?;
        let mut run = upgrade.estimate_with_lines().ok()?;
        if upgrade.sample().to.ingester_names().len() < self.new.ingester_count() {
            let unwritable_share = self.worst_impact_during_upgrade(&self.new).unwritable_share;
            let push_failures =
                run.outcome.failing.iter_mut().filter(|period| period.what == RequestKind::Pushes);
            push_failures.for_each(|period| period.share = unwritable_share);
        }
        let linked_failure =
            run.first_tries.failing.iter().min_by_key(|period| period.what != RequestKind::Queries);
        let link_offset = linked_failure
            .map_or(Duration::from_secs(10), |period| period.from + (period.to - period.from) / 2);
        let script = upgrade.scaled_down(MAX_PODS_PER_SET).script();
        let start = script.cluster.until.0;
        let until = start + run.outcome.lasts + Duration::from_secs(30);
        let simulator_link = link_with_clients(script.opening(), "the upgrade", start + link_offset, until)
            .filter(|link| link.len() <= MAX_LINK_LEN);

        Some(SimulatedUpgrade {
            slow_queries: run.slow_queries(),
            verdict: run.judge(),
            outcome: run.outcome,
            misdirected: run.misdirected,
            simulator_link,
            upgrade,
        })
    }
}

/// What a pod keeps until it is replaced.
fn ring_settings(shape: ClusterShape) -> PodSettings {
    PodSettings {
        replication_factor: Some(shape.replication_factor),
        heartbeat_timeout: Some(GoDuration::secs(shape.heartbeat_timeout_secs)),
        unregister_on_shutdown: Some(shape.unregisters()),
        ..PodSettings::default()
    }
}

fn with_ring_settings_of(old: ClusterShape, shape: ClusterShape) -> ClusterShape {
    ClusterShape {
        replication_factor: old.replication_factor,
        heartbeat_timeout_secs: old.heartbeat_timeout_secs,
        given_unregister: Some(old.unregisters()),
        ..shape
    }
}

fn predict_restart(shape: ClusterShape) -> EventOutcome {
    let lines = match shape.restart_lines() {
        LineHarm::None => LineOutcome::Safe,
        LineHarm::NewHidden => LineOutcome::NewHidden,
        LineHarm::EarlierHidden => LineOutcome::Hidden,
        LineHarm::Unknown => LineOutcome::Unknown,
        LineHarm::UnflushedLost => LineOutcome::UnflushedLost,
        LineHarm::AllLost => LineOutcome::AllLost,
    };
    EventOutcome {
        lines,
        rests_on: shape.cuts_flush_short().then_some(AssumedTime::Flush),
        ..EventOutcome::default()
    }
}
