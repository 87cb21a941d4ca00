//! The steps and waits of a route.

use std::time::Duration;

use ringside_engine::base::time::DurationStyle;
use ringside_engine::sim::IndexIntervals;

use crate::release::Release;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RouteStep {
    pub action: Action,
    pub before: Release,
    pub after: Release,
    /// Follows each round of the action.
    pub wait: Option<Wait>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Action {
    /// One `helm upgrade`.
    Upgrade(Purpose),
    Flush,
    /// Flushes all ingesters, and makes them flush again when they stop. For a rollout that can't be held.
    PrepareRollout,
    /// Drains the last pod and lowers the replicas by one in each round.
    Remove,
    /// Makes these batches of pods flush and leave the ring, while their processes keep running.
    Drain(Vec<Vec<String>>),
    /// Deletes these batches of pods, so that they come back with their new template.
    Replace(Vec<Vec<String>>, Farewell),
    Forget(Vec<String>),
    /// Ends all pushes and flushes all ingesters, so that their chunks and their index stop changing.
    Halt,
    /// Deletes the halted ingesters, and starts them with all new settings.
    Recreate,
    Copy(Transfer),
}

/// Where the chunks and the index of filesystem storage are copied.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Transfer {
    ToBucket,
    /// Into an archive outside the pod.
    Save,
    Restore,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    Grow,
    RemoveDrained,
    SwitchWriters,
    SwitchReaders,
    StartMigration,
    HoldRestarts,
    Configure,
    SetStrategy,
    /// Whether Services list unready pods.
    SetServices,
    /// The pods before the ring, and the disruption budgets.
    KeepSpares,
    /// Appends a schema period in an object store.
    AddBucket,
    /// Points the earlier periods at their copy in the object store.
    LeaveDisk,
    /// The whole change, without any care.
    Everything,
}

/// What a pod is told before it is deleted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Farewell {
    /// Its lines stay on its volume.
    Nothing,
    /// Unlike a flush on shutdown, this can be seen to have worked while the pod still has its disk.
    Drain,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Wait {
    /// An ingester uploads its index as it exits, and readers have to download it.
    IndexAfterExit,
    /// A running ingester also has to cut and upload its index first.
    IndexAfterFlush,
    /// Loki's guide to zones waits until queries no longer ask ingesters for lines from before the switch.
    QueryWindow,
    /// Until the outage is noticed.
    Alarm,
    /// A schema period begins at 00:00 UTC, which is at most a day away.
    Midnight,
}

/// The settings of Loki on which the waits depend.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RouteTimers {
    pub index: IndexIntervals,
    pub query_ingesters_within: Duration,
}

impl Default for RouteTimers {
    fn default() -> Self {
        Self { index: IndexIntervals::default(), query_ingesters_within: Duration::from_secs(3 * 3_600) }
    }
}

impl Action {
    pub const fn leaves_pods_alone(&self) -> bool {
        matches!(self, Self::Upgrade(Purpose::SetStrategy | Purpose::SetServices | Purpose::KeepSpares))
    }
}

impl Wait {
    /// With Loki's default intervals, such as `6 minutes`.
    pub fn describe_default(self) -> String {
        DurationStyle::Words.format(self.duration(RouteTimers::default()))
    }

    pub fn duration(self, timers: RouteTimers) -> Duration {
        let round_up =
            |time: Duration, minutes: u64| Duration::from_secs(time.as_secs().next_multiple_of(60 * minutes));
        let download = timers.index.max_download_delay();
        match self {
            Self::IndexAfterExit => round_up(download, 1),
            Self::IndexAfterFlush => round_up(timers.index.max_upload_delay() + download, 5),
            Self::QueryWindow => timers.query_ingesters_within.max(Self::IndexAfterFlush.duration(timers)),
            Self::Alarm => Duration::from_secs(5 * 60),
            Self::Midnight => Duration::from_secs(24 * 3_600),
        }
    }
}
