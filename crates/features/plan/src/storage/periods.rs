//! Finds the changes to the schema and to the bucket after which Loki looks for its stored logs in the wrong place.

use ringside_cluster::facts::Minio;
use ringside_config::{SchemaPeriod, SitePage, names_chunk_bucket, read_periods};

use crate::concern::{Concern, RISKY_SETTING_KEY, STORED_LOGS_KEY, open_question, regression};
use crate::deployment::DeployedCluster;
use crate::storage::folders::FolderChanges;

/// What a change does to the periods of the schema. Each day has the form `2024-04-01`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct PeriodChanges {
    /// Whether the periods of both sides could be read, and today's date is known.
    are_known: bool,
    damage: Option<Damage>,
    /// The first day of the earliest new period that hasn't begun.
    pub(crate) upcoming: Option<String>,
    pub(crate) changes_bucket: bool,
    /// Whether Loki gets its first bucket, whose settings then can't hide any logs.
    adds_first_bucket: bool,
    /// The first day of a new period for which the files name no bucket, although they do for the old periods.
    without_bucket: Option<String>,
}

/// Each has the first day of the period in question.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Damage {
    /// A period that has begun is edited, moved or removed.
    Rewritten(String),
    Backdated(String),
    OtherBucket(String),
}

fn read(cluster: &DeployedCluster) -> Option<Vec<SchemaPeriod>> {
    match &cluster.installation {
        Some(installation) => installation.read_periods(),
        None => read_periods(&cluster.text),
    }
}

impl PeriodChanges {
    pub(crate) fn between(
        old: &DeployedCluster,
        new: &DeployedCluster,
        folders: FolderChanges,
        today: &str,
    ) -> Self {
        // The chart's MinIO replaces the store in the values, and starts with empty buckets.
        let has_minio = |cluster: &DeployedCluster| cluster.shape.minio != Minio::Off;
        let moves_to_minio = !has_minio(old) && has_minio(new);
        let (Some(old), Some(new)) = (read(old), read(new)) else { return Self::default() };
        let find_in = |others: &[SchemaPeriod], period: &SchemaPeriod| {
            others.iter().find(|other| other.from == period.from && other.layout == period.layout).cloned()
        };
        let has_begun = |period: &&SchemaPeriod| *period.from <= *today;
        let added = || new.iter().filter(|period| find_in(&old, period).is_none());

        let rewritten = old.iter().filter(has_begun).find(|period| find_in(&new, period).is_none());
        let moved = old.iter().filter(has_begun).find(|period| {
            match (&period.bucket, find_in(&new, period).map(|same| same.bucket)) {
                (Some(was), Some(Some(is))) => *was != is,
                (Some(_), Some(None)) => moves_to_minio,
                _ => false,
            }
        });
        let damage = [
            rewritten.map(|period| Damage::Rewritten(period.from.clone())),
            added().find(has_begun).map(|period| Damage::Backdated(period.from.clone())),
            moved.map(|period| Damage::OtherBucket(period.from.clone())),
        ];
        Self {
            are_known: true,
            damage: damage.into_iter().flatten().next(),
            upcoming: added().find(|period| !has_begun(period)).map(|period| period.from.clone()),
            changes_bucket: moved.is_some(),
            adds_first_bucket: old.iter().all(SchemaPeriod::is_on_disk)
                && new.iter().any(|period| period.bucket.is_some())
                && (folders.has_chunk_folders || !new.iter().any(SchemaPeriod::is_on_disk)),
            without_bucket: added()
                .find(|period| period.bucket.is_none() && old.iter().all(|it| it.bucket.is_some()))
                .filter(|period| !old.is_empty() && !has_begun(period))
                .map(|period| period.from.clone()),
        }
    }

    /// Whether this comparison has settled what a changed key does, so that it raises no question of its own.
    pub(crate) fn explains(&self, key: &str) -> bool {
        let is_of_schema =
            ["schemaConfig.", "schema_config.", "useTestSchema"].iter().any(|part| key.contains(part));
        let is_of_store =
            ["loki.storage.", "common.storage.", "storage_config.aws.", "storage_config.filesystem."]
                .iter()
                .any(|part| key.contains(part));
        self.are_known && is_of_schema
            || self.adds_first_bucket && is_of_store
            || self.changes_bucket && names_chunk_bucket(key)
    }

    pub(crate) fn to_concern(&self) -> Option<Concern> {
        const ADD_PERIOD: &str =
            "Leave the existing periods as they are, and add a period whose date is in the future (UTC).";

        let Some(damage) = &self.damage else { return self.ask_for_bucket() };
        let (summary, cause, step, exception) = match damage {
            Damage::Rewritten(day) => (
                format!("this changes the schema period from {day}, and puts its stored logs out of reach"),
                "Loki finds stored logs through the period that they were written in.",
                ADD_PERIOD,
                "retention has emptied that period, or if you are repairing a wrong date",
            ),
            Damage::Backdated(day) => (
                format!(
                    "the new schema period from {day} isn’t in the future, and puts stored logs out of reach"
                ),
                "Loki then looks for all logs since that day in the new period, although they were written in the old one.",
                ADD_PERIOD,
                "Loki has stored no logs since that day, or if you are repairing a wrong date",
            ),
            Damage::OtherBucket(day) => (
                format!("another bucket puts the logs that were stored since {day} out of reach"),
                "Loki doesn’t move stored logs, and only looks for them in the new bucket.",
                "Keep the bucket, and add a period that begins in the future and has a named store with the new bucket.",
                "you have copied the old bucket into the new one, or if you no longer need its logs",
            ),
        };
        Some(
            regression(STORED_LOGS_KEY, summary, cause)
                .acceptable_if(exception)
                .with_steps(&[step])
                .explained_on(Some(SitePage::IndexTypes)),
        )
    }

    fn ask_for_bucket(&self) -> Option<Concern> {
        let summary =
            format!("the files name no bucket for the schema period from {}", self.without_bucket.as_ref()?);
        let explanation = "Loki doesn’t start, or can’t flush from that day on, unless that period’s object_store is configured.";
        Some(open_question(RISKY_SETTING_KEY, summary, explanation).explained_on(Some(SitePage::IndexTypes)))
    }
}
