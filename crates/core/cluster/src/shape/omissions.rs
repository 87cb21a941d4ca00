//! Words what a cluster has and no run shows, so that every page names it in the same way.

use ringside_engine::base::text::{join_sentences, plural};
use ringside_engine::sim::{Lifetime, Omission, Target};

use super::{ClusterShape, Strategy};
use crate::facts::{ClaimDeletion, Machines, Minio, Mode, Newer, Recovery};

const SHARED_DISK: &str =
    "The chunks are on a disk. Unless all pods share it, queries can’t read all flushed lines.";
const CONTAINER_FILES: &str = "Loki keeps logs in a folder without a mount, which even a crash deletes.";

pub const fn explain_omission(omission: Omission) -> &'static str {
    match omission {
        Omission::UnreadValues => "Some values weren’t read, and they may change the volumes or the storage.",
        Omission::UnknownStorage => {
            "This run assumes an object store. If the chunks are on a disk, they go with it."
        }
        Omission::SharedDisk => SHARED_DISK,
        Omission::ConflictingLines => "The settings for Loki’s folders contradict each other.",
        Omission::ChunkVolume => {
            "The chunks have a volume of their own. If that is lost too, so are all stored logs."
        }
        Omission::ContainerFiles => CONTAINER_FILES,
        Omission::LivenessProbe => {
            "A probe kills a pod before it has replayed its WAL, so a real pod may never become Ready."
        }
    }
}

/// What can cost logs, for a page that doesn't run every event.
pub fn describe_risks(shape: ClusterShape) -> String {
    join_sentences([
        &describe_omissions(shape),
        describe_folders(shape),
        describe_machines(shape),
        describe_claims(shape),
        describe_recovery(shape),
        &describe_liveness(shape),
    ])
}

fn describe_machines(shape: ClusterShape) -> &'static str {
    match shape.machines() {
        Machines::One => "All ingesters are on one machine, whose loss takes every copy.",
        Machines::Either => "Nothing keeps the ingesters on separate machines, so one loss may take several.",
        Machines::Separate => "",
    }
}

pub fn describe_newer(shape: ClusterShape) -> String {
    let (part, (major, minor)) = match shape.newer {
        Newer::Nothing => return String::new(),
        Newer::Chart => ("chart", Newer::KNOWN_CHART),
        Newer::Loki => ("Loki", Newer::KNOWN_LOKI),
    };
    let removal =
        if shape.mode() == Mode::SimpleScalable { " Loki 4.0 can’t run simple scalable mode." } else { "" };
    format!(
        "Your {part} is newer than {major}.{minor}, the newest that Ringside knows, and may behave differently.{removal}"
    )
}

/// Whether a page's runs replace the lone pods before the ring, as an upgrade does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LonePods {
    Replaced,
    LeftAlone,
}

/// The kinds with a single pod that requests pass, except for those whose restart a page counts.
pub fn describe_lone_pods(shape: ClusterShape, lone_pods: LonePods) -> String {
    let left_alone = shape.lone_pods().filter(|_| lone_pods == LonePods::LeftAlone).map(|kind| kind.target);
    let names: Vec<_> = left_alone.chain(shape.unsimulated_lone_pods()).map(Target::name).collect();
    if names.is_empty() {
        return String::new();
    }
    format!(
        "Requests can also fail while your only {} pod is away, even in an upgrade. That isn’t counted here.",
        names.join(" or ")
    )
}

/// In Simulate, the reader restarts the pods.
pub fn describe_updates(shape: ClusterShape) -> String {
    match shape.strategy {
        _ if shape.is_updated_by_hand => {
            "In your cluster, an upgrade restarts no ingester until you delete it.".to_owned()
        }
        Strategy::Rolling => String::new(),
        strategy => format!(
            "Your rollout operator restarts {} of one zone at a time. Here, you choose how pods restart.",
            plural(strategy.batch_size(shape.set_size()) as u64, "pod")
        ),
    }
}

pub fn describe_liveness(shape: ClusterShape) -> String {
    match shape.liveness_limit_secs {
        0 => String::new(),
        secs => format!(
            "A probe kills a pod that isn’t Ready after {secs}\u{202f}s, so a longer WAL replay never ends."
        ),
    }
}

const fn describe_recovery(shape: ClusterShape) -> &'static str {
    match shape.recovery {
        Recovery::InPlace => "",
        Recovery::Deployment => "Your Deployment replaces the pod of a silent node.",
        Recovery::RollingDeployment => {
            "Your Deployment replaces the pod of a silent node, and in an upgrade starts the new pod first."
        }
        Recovery::AfterCrash => "After a reboot, Loki stays down until you start it.",
        Recovery::ByHand => "After a crash or a reboot, Loki stays down until you start it.",
    }
}

pub fn describe_claims(shape: ClusterShape) -> &'static str {
    if shape.claim_deletion.is_some_and(ClaimDeletion::may_happen) {
        "The chart can delete a volume claim together with its pod or its StatefulSet."
    } else {
        ""
    }
}

/// What a run of this cluster leaves out.
pub fn describe_omissions(shape: ClusterShape) -> String {
    let sharing = if shape.needs_shared_disk() { SHARED_DISK } else { "" };
    join_sentences([
        describe_minio(shape),
        sharing,
        &describe_newer(shape),
        &shape.tuning.describe_omissions(),
    ])
}

const fn describe_minio(shape: ClusterShape) -> &'static str {
    match shape.minio {
        Minio::Off => "",
        Minio::OnClaims => "All stored logs depend on MinIO’s disks.",
        Minio::Ephemeral => "A restart of MinIO loses all stored logs.",
    }
}

/// What sets the cluster's folders apart from a volume or an emptyDir.
pub fn describe_folders(shape: ClusterShape) -> &'static str {
    let folders = shape.folders;
    if folders.has(Lifetime::Process) {
        "Loki keeps logs in a folder that is emptied whenever it stops, such as a tmpfs."
    } else if folders.has(Lifetime::Container) && shape.crash_ends(Lifetime::Container) {
        CONTAINER_FILES
    } else if folders.has(Lifetime::Node) && shape.platform.is_kubernetes() && !shape.is_pinned {
        "Loki keeps logs in a folder of its node. On another node, it starts without them, and even an upgrade can move it."
    } else if folders.index.is_some_and(|index| !index.is_persistent()) {
        "The index’s folder has no volume. If it goes before Loki has uploaded it, no query finds the lines of the last flushes."
    } else {
        ""
    }
}
