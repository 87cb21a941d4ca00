//! Changes from one file to another, and what each does to the log lines.

use ringside_change::outcome::LineOutcome;
use ringside_change::outcome::LineOutcome::{AllLost, Safe, UnflushedLost};

use super::files::Files;
use crate::cluster::test_clusters::Base;

pub(super) struct Pair {
    pub(super) name: String,
    pub(super) old: Files,
    pub(super) new: Files,
    pub(super) lines: LineOutcome,
}

pub(super) fn all() -> Vec<Pair> {
    let mut pairs = Vec::new();
    let mut add = |name: String, old: &Files, new: Files, lines| {
        pairs.push(Pair { name, old: old.clone(), new, lines });
    };

    for (cluster, old, data) in [
        ("simple scalable", Files::Values(Base::ThreePods.cluster()), "/var/loki"),
        ("zones", Files::Values(Base::Zones.cluster()), "/var/loki"),
        ("three pods in manifests", Files::manifests(Base::ThreePods), "/data"),
        ("zones in manifests", Files::manifests(Base::Zones), "/data"),
    ] {
        let with_wal_in =
            |old: &Files, folder| old.with_setting("ingester.wal.dir", format!("{data}/{folder}"));
        let flushing = |old: &Files| old.with_setting("ingester.wal.flush_on_shutdown", true);
        let patient = match old {
            Files::Values(_) => flushing(&old),
            _ => flushing(&old).with("spec.template.spec.terminationGracePeriodSeconds", 300),
        };

        add(format!("{cluster}, a moved WAL"), &old, with_wal_in(&old, "ahead"), UnflushedLost);
        add(format!("{cluster}, the WAL's own folder"), &old, with_wal_in(&old, "wal/"), Safe);
        add(
            format!("{cluster}, no WAL"),
            &old,
            old.with_setting("ingester.wal.enabled", false),
            UnflushedLost,
        );
        // The pods that stop still have the old setting.
        add(format!("{cluster}, a flush too late"), &old, with_wal_in(&patient, "ahead"), UnflushedLost);
        // The index of that flush stays on the volume, so queries find the lines at once.
        add(format!("{cluster}, a flush in time"), &patient, with_wal_in(&patient, "ahead"), Safe);
    }

    let one_pod = Files::manifests(Base::OnePod);
    let moved_chunks = one_pod.with_setting("common.storage.filesystem.chunks_directory", "/data/lines");
    add("moved chunks".into(), &one_pod, moved_chunks, AllLost);

    let remounted = one_pod
        .with("spec.template.spec.containers.0.volumeMounts.0.mountPath", "/srv")
        .with_setting("common.path_prefix", "/srv")
        .with_setting("common.storage.filesystem.chunks_directory", "/srv/chunks");
    add("folders that move with their mount".into(), &one_pod, remounted, Safe);
    pairs
}
