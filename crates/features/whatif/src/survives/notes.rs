//! What stands beside the table: the parts that no run has, the questions behind a row, and the guides.

use ringside_change::event::Event;
use ringside_change::outcome::{AssumedTime, EventOutcome, LineOutcome, Unsimulated, UntilRepaired};
use ringside_change::words::explain_repair;
use ringside_cluster::facts::{InstallMethod, Minio, Mode};
use ringside_cluster::shape::ClusterShape;
use ringside_cluster::shape::omissions::describe_folders;
use ringside_config::SitePage;
use ringside_engine::base::text::join_sentences;
use ringside_engine::sim::{Lifetime, StoreKind};

pub(super) struct Guide {
    pub(super) reason: &'static str,
    pub(super) link: GuideLink,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum GuideLink {
    /// A title, and its address in Grafana's documentation.
    Official((&'static str, &'static str)),
    Own(SitePage),
}

pub(super) const MINIO_MIGRATION: (&str, &str) = (
    "Migrate to external object storage",
    "https://grafana.com/docs/loki/latest/setup/upgrade/upgrade-to-community/#migrate-to-external-object-storage",
);
const LEAVE_MINIO: Guide = Guide {
    reason: "All stored logs depend on the chart’s MinIO, which is deprecated. Keep both stores until the old logs have expired, and check that you can still pull MinIO’s images.",
    link: GuideLink::Official(MINIO_MIGRATION),
};
const LEAVE_SIMPLE_SCALABLE: Guide = Guide {
    reason: "Loki 4.0 drops simple scalable mode.",
    link: GuideLink::Own(SitePage::LeavingSimpleScalable),
};

/// Leaves out the one that is recommended anyway.
pub(super) fn list_guides(shape: ClusterShape, recommended: Option<(&str, &str)>) -> Vec<Guide> {
    let mut guides = Vec::new();
    if shape.minio != Minio::Off && shape.platform == InstallMethod::Helm {
        guides.push(LEAVE_MINIO);
    }
    if shape.mode() == Mode::SimpleScalable {
        guides.push(LEAVE_SIMPLE_SCALABLE);
    }
    guides.retain(|guide| !matches!(guide.link, GuideLink::Official(link) if Some(link) == recommended));
    guides
}

pub(super) fn describe_beside_row(shape: ClusterShape, event: Event) -> &'static str {
    let first_pull = if shape.platform.is_kubernetes() { Event::Drain } else { Event::NodeLoss };
    if shape.minio != Minio::Off && event == first_pull {
        "This assumes that another machine can pull MinIO’s image. The official images are reported to be gone, so test your image with docker pull."
    } else {
        ""
    }
}

/// Why a row differs from that of a usual cluster, and what its outcome rests on.
pub(crate) fn describe_conditions(shape: ClusterShape, event: Event, outcome: EventOutcome) -> String {
    let repair = outcome.awaits.or(outcome.pushes.until.map(UntilRepaired::repair));
    let premise = match outcome.rests_on {
        Some(time @ AssumedTime::Replay) => format!("That holds {}.", time.describe(shape.replay_secs)),
        _ => String::new(),
    };
    let depends_on_folders = match event {
        Event::Crash { .. } => {
            outcome.lines > LineOutcome::NewHidden && !shape.replays_after_crash()
                || outcome.lines > LineOutcome::SomeLost
        }
        Event::Upgrade | Event::Drain => shape.folders.has(Lifetime::Node),
        _ => false,
    };
    join_sentences([
        repair.map_or("", explain_repair),
        &premise,
        outcome.unsimulated.map_or("", Unsimulated::explain),
        if depends_on_folders { describe_folders(shape) } else { "" },
    ])
}

/// The names and titles of the questions that say more about this cluster's table.
pub(super) fn list_questions(shape: ClusterShape) -> Vec<(&'static str, &'static str)> {
    let has_peers = shape.ingesters > 1;
    let has_ring_store = matches!(shape.ring_store, StoreKind::Consul | StoreKind::Etcd);
    let questions = [
        (has_peers, "restart", "How should pods restart?"),
        (has_peers, "lose-ingesters", "What if more pods are lost?"),
        (shape.is_zone_aware, "lose-a-zone", "What if zones differ in size?"),
        (has_peers, "heartbeats", "Which heartbeat timeout should I set?"),
        (has_ring_store, "store", "What if Consul or etcd is down?"),
    ];
    questions.into_iter().filter(|(applies, ..)| *applies).map(|(_, name, title)| (name, title)).collect()
}
