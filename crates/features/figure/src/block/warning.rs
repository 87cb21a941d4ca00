//! What is doubtful in a block that still draws.

use std::time::Duration;

use ringside_engine::base::time::DurationStyle;

/// It is for the block's author, so a published figure doesn't show it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Warning {
    pub line: usize,
    pub doubt: Doubt,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Doubt {
    #[error("Readers see this block as code. The languages are ringside, ringside-predict and ringside-log.")]
    UnknownLanguage,
    #[error(
        "That would take too long to simulate, so it waits {}. To tell of a longer time, add a line “when” to the step.",
        DurationStyle::Words.format(*.0)
    )]
    WaitShortened(Duration),
    #[error("This has no effect, because no pod is running on whose /ring page you could click Forget.")]
    NoRingPage,
    #[error(
        "“{key}” applies from the start of the story, and not from this step. Move it above the first step."
    )]
    LineInStep { key: String },
    #[error("“view” applies to every step. Move it above the first step, or use “draw” for this one.")]
    ViewInStep,
    #[error("The caption says that {0} fail, but in this step they work.")]
    MilderStatus(&'static str),
    #[error("This has no effect, because only a table or an experiment needs a site.")]
    SiteWithoutTable,
    #[error("This cluster is simulated as {simulated}, because it has zones.")]
    OtherMode { simulated: &'static str },
    #[error("Another line contradicts this one, so the run has “{key}: {simulated}”. Remove one of them.")]
    Overruled { key: String, simulated: String },
    #[error(
        "This has no effect, because the chunks go to an object store. For a folder, write “storage: filesystem”."
    )]
    NoChunkFolder,
    #[error("This has no effect, because a {mode} cluster has no such pods.")]
    NoSuchPods { mode: &'static str },
    #[error(
        "This has no effect, because the ring isn’t in Consul or etcd. For S3 and the like, write “the object store”."
    )]
    NoCentralStore,
    #[error("This has no effect, because this cluster doesn’t use memberlist.")]
    NoGossip,
    #[error("This has no effect, because it only works on an ingester.")]
    NoIngester,
    #[error("This has no effect, because only an ingester with a WAL notices a full disk.")]
    NoWal,
    #[error("This has no effect, because there is no other pod to cut it off from.")]
    NoOtherPod,
    #[error("This has no effect, because an earlier action has done it already.")]
    Repeated,
    #[error("This has no effect, because no earlier action causes the fault that it ends.")]
    NoFault,
    #[error("This has no effect, because the pod is down then.")]
    PodIsDown,
    #[error(
        "No earlier action stops this pod, so there is nothing to start. To stop and start it, use “restart”."
    )]
    PodIsRunning,
    #[error(
        "This has no effect, because the pod is still stopping then. Wait after “stop”, or use “restart”."
    )]
    PodIsStopping,
    #[error("This has no effect, because there are that many pods already.")]
    SameSize,
    #[error(
        "Only some containers have a full disk here. If they share their machine’s disk, fill the disk of each of them."
    )]
    SharedDisk,
    #[error(
        "This assumes that the removed pods keep their claims. Add “claims: kept”, or “claims: deleted-when-scaled” for Grafana’s chart."
    )]
    AssumedClaims,
    #[error(
        "This assumes that requests also go to pods that aren’t Ready. Add “unready-pods: off” for Grafana’s chart, or “unready-pods: on” for the community’s."
    )]
    AssumedServices,
    #[error(
        "This assumes that the ingesters have volumes, but in Distributed mode the chart gives them none by default. Add “volumes: off”, or “volumes: on” if yours have them."
    )]
    AssumedVolumes,
}
