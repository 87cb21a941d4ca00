//! The words for events, cells and changes.

use ringside_change::cell::Cell;
use ringside_change::event::Event;
use ringside_change::judge::does_drain_stop_gateways;
use ringside_change::outcome::{
    AssumedTime, Column, EventOutcome, LineOutcome, RequestLevel, RequestOutcome, UntilRepaired,
};
use ringside_change::words::{describe_event, format_outage, pod_noun};
use ringside_cluster::facts::{ChunkStore, DisruptionBudget, InstallMethod, Storage};
use ringside_cluster::shape::ClusterShape;
use ringside_cluster::shape::path::PathPod;
use ringside_engine::base::text::{
    capitalize, format_list, join_sentences, plural_without_separators as plural,
};
use ringside_engine::base::time::DurationStyle;
use ringside_engine::sim::Repair;
use ringside_survival::remedy::Remedy;

use super::charts::AT_WORST;
use super::notes::{MINIO_MIGRATION, describe_conditions};
use super::remedy::Recommendation;
use super::table::QueryTable;
use crate::cluster::open::describe_choice;
use crate::notes::{REFUSED_LINES, SKIPPED_LINES, describe_unflushed_time};

impl QueryTable {
    /// What stands in the place of a recommendation.
    pub(crate) fn describe_no_remedy(&self) -> &'static str {
        if self.holds_back_remedy() && self.open_setting().is_some() {
            "Which change helps depends on the open question"
        } else {
            "None of the usual changes improves these answers"
        }
    }

    pub(crate) fn title(&self, row: usize) -> String {
        let shape = self.given().shape;
        capitalize(&describe_event(shape, Event::of_table(shape)[row]))
    }

    /// The worst outcome, and then a better one if an unknown setting allows that. Empty if the event can't happen.
    /// The chart's version is asked for above the table, so until then a cell only has the worst.
    pub(crate) fn cells(&self, row: usize, column: Column) -> Vec<Cell> {
        let (mut cells, setting) = self.compare_variants(row, column);
        if setting.is_some_and(|(name, _)| self.query.depends_on_chart_version(name)) {
            cells.truncate(1);
            cells[0].condition = Some(AT_WORST.into());
        }

        let shape = self.given().shape;
        let worst_lines = self.rows[row].iter().flatten().map(|outcome| outcome.lines).max();
        if column == Column::Lines
            && worst_lines.is_some_and(|lines| lines != LineOutcome::AllLost)
            && Event::of_table(shape)[row].may_lose_minio(shape)
        {
            cells.truncate(1);
            cells[0].condition = Some("otherwise".into());
            cells.insert(0, Cell { condition: Some("if that takes MinIO".into()), ..Cell::all_lost() });
        }
        cells
    }

    /// With two cells, it also returns the setting on which they depend, and its value in the first.
    pub(super) fn compare_variants(
        &self,
        row: usize,
        column: Column,
    ) -> (Vec<Cell>, Option<(&'static str, String)>) {
        let event = Event::of_table(self.given().shape)[row];
        let outcomes =
            self.variants.iter().zip(&self.rows[row]).filter_map(|(it, outcome)| Some((it, (*outcome)?)));
        let harm = |(_, outcome): &(_, EventOutcome)| match column {
            Column::Pushes => (outcome.pushes.level as u8, outcome.pushes.nominal_seconds()),
            Column::Queries => (outcome.queries.level as u8, outcome.queries.nominal_seconds()),
            // That cell says for how long clients have to retry.
            Column::Lines if outcome.lines == LineOutcome::Safe => (0, outcome.pushes.nominal_seconds()),
            Column::Lines => (outcome.lines as u8, 0),
        };
        let Some(mut worst) = outcomes.clone().rev().max_by_key(harm) else { return (Vec::new(), None) };
        // The variant with the longest outage may be one that flushes.
        worst.1.rests_on_replay = outcomes.clone().any(|(_, outcome)| outcome.rests_on_replay);
        // Both outcomes must hang on the same setting, because the cell only names one.
        let comparable =
            outcomes.filter(|(it, _)| it.setting.zip(worst.0.setting).is_none_or(|(a, b)| a == b));
        let best = comparable.min_by_key(harm).unwrap_or(worst);

        let pair = [worst, best];
        let mut cells =
            Vec::from(pair.map(|(variant, outcome)| Cell::of(column, event, outcome, variant.shape)));
        let differ = match column {
            Column::Pushes => worst.1.pushes.is_far_worse_than(best.1.pushes),
            Column::Queries => worst.1.queries.is_far_worse_than(best.1.queries),
            Column::Lines => worst.1.lines > best.1.lines,
        };
        if column == Column::Lines && self.query.has_unread_values() {
            for (cell, (_, outcome)) in cells.iter_mut().zip(pair) {
                if outcome.lines < LineOutcome::Unknown {
                    *cell =
                        Cell::new("warns", "Unknown", "· none lost as read", "unknown, none lost as read");
                }
            }
        }
        cells.dedup_by(|a, b| !differ || a.text == b.text);
        if let (2, Some(name)) = (cells.len(), worst.0.setting.or(best.0.setting)) {
            for (cell, (variant, _)) in cells.iter_mut().zip(pair) {
                cell.condition = Some(match (name, &*variant.value(name)) {
                    ("flush_on_shutdown", "on") => "with a flush".into(),
                    ("flush_on_shutdown", _) => "without a flush".into(),
                    ("unready_pods", "on") => "if sent to all pods".into(),
                    ("unready_pods", _) => "if only to Ready ones".into(),
                    (_, value) => format!("with {}", describe_choice(name, value, self.given().shape)),
                });
            }
        }
        let worst_setting = worst.0.setting.or(best.0.setting).filter(|_| cells.len() == 2);
        (cells, worst_setting.map(|name| (name, worst.0.value(name))))
    }
}

pub(crate) fn name_pods(kinds: impl Iterator<Item = PathPod>) -> String {
    format_list(&kinds.map(|kind| kind.noun).collect::<Vec<_>>())
}

pub(crate) const RECREATED_GATEWAYS: &str = "An upgrade stops every gateway before it starts a new one.";

/// What an upgrade or a drain does to the pods before the ring, if that leaves a gap.
fn explain_path(event: Event, shape: ClusterShape) -> String {
    let mut stopped = Vec::new();
    match event {
        Event::Upgrade => stopped.extend(shape.pods_stopped_by_upgrade().map(|kind| kind.noun)),
        Event::Drain => {
            stopped.extend((shape.simulated_gateways() == 1).then_some("gateway"));
            stopped.extend(shape.lone_pods().map(|kind| kind.noun));
        }
        _ => return String::new(),
    }
    let lone = if stopped.is_empty() {
        String::new()
    } else {
        format!("Your only {} stops before the new one starts.", format_list(&stopped))
    };
    let lacks_budget =
        event == Event::Drain && shape.simulated_gateways() > 1 && does_drain_stop_gateways(shape);
    let recreates_gateways = event == Event::Upgrade && shape.recreates_gateways();
    join_sentences([
        &*lone,
        if recreates_gateways { RECREATED_GATEWAYS } else { "" },
        if lacks_budget { "No budget keeps both gateways from being evicted at once." } else { "" },
    ])
}

/// Why an event has no run.
pub(super) const fn explain_absence(shape: ClusterShape, event: Event) -> &'static str {
    match event {
        Event::Drain if shape.platform.is_kubernetes() => "The disruption budget blocks every drain.",
        Event::Drain => "Doesn’t apply without Kubernetes.",
        _ => "Doesn’t apply: this cluster has no object store.",
    }
}

/// What happens in a row's event, without what that does to log lines.
pub(crate) fn explain_course(event: Event, shape: ClusterShape, outcome: EventOutcome) -> String {
    let conditions = describe_conditions(shape, event, outcome);
    let course = match event {
        _ if !conditions.is_empty() => &*conditions,
        _ if !shape.platform.is_kubernetes()
            && let Some(course) = explain_without_kubernetes(shape, event) =>
        {
            course
        }
        Event::Upgrade | Event::Drain if shape.ingesters == 1 && shape.waits_for_ready() => {
            "The old pod stops before the new pod starts. The new pod gets no requests until it is Ready."
        }
        Event::Drain if shape.ingesters == 1 => "The pod is evicted, and starts on another node.",
        Event::Drain if shape.budget() == DisruptionBudget::OneAtATime => {
            "The disruption budget lets one ingester go at a time. Each ingester needs another node that its volume can reach."
        }
        Event::Drain => {
            "No disruption budget holds the evictions back, so several ingesters can stop at once, as they do in this run."
        }
        Event::Crash { .. } if event.takes_every_pod(shape) && shape.platform.is_kubernetes() => {
            "By default, the memberlist Service only lists Ready pods, so each pod first forms a ring of its own."
        }
        Event::Upgrade if shape.ingesters == 1 => "The old pod stops before the new one starts.",
        Event::Upgrade if shape.spare() > Some(0) && shape.restart_breaks_quorum() => {
            "Each zone restarts an ingester at the same time."
        }
        Event::Upgrade => "Each restart waits until the previous pod is Ready.",
        Event::Crash { .. } if !shape.has_wal => "Without a WAL, a restarted process has none of its lines.",
        Event::Crash { .. } => {
            "A container restarts with its disk, but only answers once it has replayed its WAL."
        }
        Event::NodeLoss | Event::NodeOutage if shape.recovery.is_deployment() && !shape.is_pinned => {
            "By default, the Deployment replaces the pod of a silent node after about 6 minutes."
        }
        Event::NodeLoss => {
            "A silent node refuses nothing, so requests to it time out. A StatefulSet starts no new pod until you delete the \
             node or force the pod’s deletion. You also have to delete the pod’s volume claim, and you need a free node. \
             This run assumes that you take 3 minutes."
        }
        Event::NodeOutage | Event::ZoneOutage if !shape.has_volumes() => {
            "Pods come back without their emptyDirs."
        }
        Event::NodeOutage | Event::ZoneOutage => {
            "Pods wait for their nodes, and come back with their volumes."
        }
        Event::FullDisk => {
            "In Loki 3.7, an ingester with a WAL refuses pushes once its disk is 90\u{202f}% full. Older versions may accept lines that they can’t store."
        }
        Event::Hang { .. } if !shape.has_ingesters_behind_service() => {
            "A hung pod accepts connections, but never answers."
        }
        Event::Hang { .. } if shape.lists_unready_pods => {
            "The Service keeps sending requests to the hung pod."
        }
        Event::Hang { .. } => "The Service sends requests to the hung pod until its readiness probe fails.",
        Event::GatewayLoss => {
            "Kubernetes notices a lost node after 50 seconds, and replaces its gateway 5 minutes later."
        }
        _ => "Ingesters keep new lines, and retry their flushes. Don’t restart them meanwhile.",
    };
    join_sentences([course, &explain_path(event, shape)])
}

/// Why a row has its outcome.
pub(crate) fn explain(event: Event, shape: ClusterShape, outcome: EventOutcome) -> String {
    let effect = match outcome.lines {
        LineOutcome::AllLost => {
            "All stored logs go with the disk: flushing doesn’t help, because the chunks are also there."
        }
        LineOutcome::UnflushedLost if outcome.rests_on == Some(AssumedTime::Flush) => {
            "The grace period ends before the flush does, so Loki is killed with unflushed lines."
        }
        LineOutcome::UnflushedLost => &format!(
            "Unflushed lines are lost with their last copy. They cover {}.",
            describe_unflushed_time(shape)
        ),
        LineOutcome::SomeLost => SKIPPED_LINES,
        LineOutcome::Dropped => REFUSED_LINES,
        LineOutcome::Unknown if shape.needs_shared_disk() => {
            "Queries only find all flushed lines if the pods share one disk."
        }
        LineOutcome::Unknown => "The simulator couldn’t follow the lines to the end.",
        LineOutcome::Hidden if event == Event::ObjectStoreOutage => {
            "If the store refuses, queries can succeed without older lines. If it hangs, they time out."
        }
        LineOutcome::Hidden if event == Event::Upgrade && !shape.has_volumes() => &format!(
            "If each flush ends within the grace period, queries only miss recent lines for about {}.",
            DurationStyle::Words.format(shape.index_intervals().max_download_delay())
        ),
        LineOutcome::Hidden if event.hides_by_replay(shape) => &format!(
            "{SKIPPED_LINES} Only one copy is complete then, and a query can miss it until it is flushed."
        ),
        LineOutcome::Hidden | LineOutcome::NewHidden => {
            "Some lines have too few copies in reach, so a query can miss them for a while."
        }
        LineOutcome::Safe if outcome.pushes.has_failures() => {
            "Clients that retry for long enough send the refused lines again."
        }
        LineOutcome::Safe if event == Event::GatewayLoss => "Another gateway takes the requests meanwhile.",
        LineOutcome::Safe if outcome.has_failures() => "Too few ingesters are left for queries.",
        LineOutcome::Safe => {
            "Enough ingesters still answer. “No spare” means that one more loss would make requests fail."
        }
    };
    let retries = if outcome.pushes.level == RequestLevel::Retried
        && shape.platform.is_kubernetes()
        && shape.has_ingesters_behind_service()
    {
        "The Service still lists the stopped pod."
    } else {
        ""
    };
    let flush = if event == Event::Upgrade && outcome.rests_on_replay {
        "A WAL replay can drop a few lines. A flush on shutdown prevents that, but each pod takes longer to stop."
    } else {
        ""
    };
    join_sentences([&*explain_course(event, shape, outcome), effect, retries, flush])
}

fn explain_without_kubernetes(shape: ClusterShape, event: Event) -> Option<&'static str> {
    let is_container = shape.platform == InstallMethod::Compose;
    Some(match event {
        Event::Upgrade if shape.is_replaced_at_once() => {
            "docker compose up replaces all changed containers at once. Only their volumes stay."
        }
        Event::Upgrade if is_container => {
            "A new image, a changed Compose file or docker compose down replaces the container. Only its volumes stay."
        }
        Event::Upgrade => "Loki stops before its new version starts.",
        Event::Crash { .. } if shape.has_wal => {
            "If something restarts Loki, it answers again once it has replayed its WAL. This run assumes 10 seconds for that restart."
        }
        Event::NodeLoss => {
            "In this run, you start Loki on another machine after 3 minutes, with an empty disk."
        }
        Event::NodeOutage if is_container => {
            "The container keeps its files, and needs a restart policy to start again."
        }
        Event::NodeOutage => "Loki comes back with only the folders that are kept.",
        Event::Hang { .. } => "A hung Loki accepts connections, but never answers.",
        _ => return None,
    })
}

impl Recommendation {
    pub(crate) fn title(&self) -> String {
        let noun = pod_noun(self.now);
        match self.remedy {
            Remedy::Volumes if self.has_unused_volume => "Move Loki’s folders onto its volume".into(),
            Remedy::Volumes if self.now.platform == InstallMethod::Process => "Keep Loki’s folder".into(),
            Remedy::ObjectStore if self.now.platform != InstallMethod::Helm => {
                "Send new logs to a bucket".into()
            }
            Remedy::DisruptionBudget => "Add a disruption budget".into(),
            Remedy::SecondGateway => "Run a second gateway pod".into(),
            Remedy::GatewayBudget => "Give the gateways a disruption budget".into(),
            Remedy::RollingGateways => "Update one gateway at a time".into(),
            Remedy::SecondPods => format!("Run a second {}", name_pods(self.now.lone_pods())),
            Remedy::Volumes
                if self.now.platform == InstallMethod::Manifests
                    && self.now.storage() != Storage::Filesystem =>
            {
                "Give the WAL a volume".into()
            }
            Remedy::Volumes if self.now.ingesters == 1 => format!("Give the {noun} a volume"),
            Remedy::Volumes => format!("Give the {noun}s volumes"),
            Remedy::ObjectStore => "Keep the chunks in an object store".into(),
            Remedy::LeaveMinio => "Move from MinIO to an external object store".into(),
            Remedy::FlushOnShutdown => "Flush on shutdown".into(),
            Remedy::ReadyPodsOnly => "Send requests only to Ready pods".into(),
            Remedy::ZoneAfterZone => "Restart one zone at a time".into(),
            Remedy::ThreeCopies if self.after.zones > self.now.zones => {
                "Use 3 zones with replication factor 3".into()
            }
            Remedy::ThreeCopies if self.after.ingesters > self.now.ingesters => {
                format!("Run {} with replication factor 3", plural(self.after.ingesters, noun))
            }
            Remedy::ThreeCopies => "Set the replication factor to 3".into(),
        }
    }

    /// Text between backticks is code.
    pub(crate) fn describe_cost(&self) -> String {
        let is_helm = self.now.platform == InstallMethod::Helm;
        let cost = match self.remedy {
            Remedy::Volumes if self.has_unused_volume => {
                "Persistence is on, but the folders are elsewhere. The change itself deletes those folders, so read the steps first."
            }
            Remedy::Volumes if self.now.platform == InstallMethod::Process => {
                "The folder has to be on a volume, or on a disk that nothing empties. Copy the folder there while Loki is stopped."
            }
            Remedy::Volumes if self.now.platform == InstallMethod::Compose => {
                "Adding a volume replaces the container, and deletes what is in it, so read the steps first."
            }
            Remedy::ObjectStore if self.now.platform != InstallMethod::Helm => {
                "You need a bucket, and one restart. Earlier logs stay where they are."
            }
            Remedy::DisruptionBudget => {
                "Drains take longer, because each eviction waits until the previous pod is Ready again."
            }
            Remedy::Volumes if self.now.chunks() == ChunkStore::Ephemeral => {
                "Pushes stop for 25 minutes or more while you copy the logs. A plain upgrade deletes them, so read the steps first."
            }
            Remedy::Volumes => {
                "You need a volume claim for each pod. The change itself replaces the pods and their disks, so read the steps first."
            }
            Remedy::ObjectStore => {
                "You need a bucket, but no more pods. Earlier logs don’t move by themselves, so read the steps first."
            }
            Remedy::LeaveMinio if self.now.platform == InstallMethod::Helm => {
                "The chart’s MinIO is deprecated. You need a bucket, and you have to keep both stores until the old logs have expired."
            }
            Remedy::LeaveMinio => {
                "You need a bucket, and you have to keep both stores until the old logs have expired. The guide is written for Helm."
            }
            Remedy::SecondGateway if self.now.recreates_gateways() => {
                "The two pods need different nodes, and a strategy that updates one at a time. The steps have the settings. Loki doesn’t restart."
            }
            Remedy::RollingGateways if is_helm => {
                "Set `gateway.deploymentStrategy` to `{type: RollingUpdate, rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}` in your Helm values. No pod restarts."
            }
            Remedy::RollingGateways => {
                "Give the gateway’s Deployment the strategy `RollingUpdate`, with `maxSurge: 0` and `maxUnavailable: 1`. No pod restarts."
            }
            Remedy::SecondGateway if is_helm => &format!(
                "Set {} in your Helm values. The chart puts the two pods on different nodes. Loki doesn’t restart.",
                self.name_count("gateway")
            ),
            Remedy::SecondGateway => {
                "Give the gateway’s Deployment two replicas on different nodes, and a disruption budget. Loki doesn’t restart."
            }
            Remedy::GatewayBudget if is_helm => {
                "Set `gateway.podDisruptionBudget.maxUnavailable: 1` in your Helm values. Loki doesn’t restart."
            }
            Remedy::GatewayBudget => {
                "Add a PodDisruptionBudget with `maxUnavailable: 1`. Loki doesn’t restart."
            }
            Remedy::SecondPods if is_helm => {
                let counts: Vec<_> =
                    self.now.lone_pods().map(|kind| self.name_count(kind.component)).collect();
                &format!("Set {} in your Helm values. No ingester restarts.", format_list(&counts))
            }
            Remedy::SecondPods => "Set `replicas: 2`, and add a disruption budget. No ingester restarts.",
            Remedy::FlushOnShutdown => {
                "Each pod takes longer to stop, and needs a grace period that is long enough."
            }
            Remedy::ReadyPodsOnly => {
                "Turn off `publishNotReadyAddresses` for the Services that clients use. While no pod is Ready, no request gets through."
            }
            Remedy::ZoneAfterZone => {
                "You need the rollout operator, and the update strategy `OnDelete`. Upgrades take longer."
            }
            Remedy::ThreeCopies => {
                "You need at least three nodes, with memory and disks for three copies of each recent line."
            }
        };
        cost.to_owned()
    }

    /// The value that gives a component two pods.
    fn name_count(&self, component: &str) -> String {
        let is_autoscaled = self.outline.as_ref().is_some_and(|outline| outline.autoscales(component));
        format!("`{component}.{}: 2`", if is_autoscaled { "autoscaling.minReplicas" } else { "replicas" })
    }

    /// The title and the address of Loki's own guide, if that takes the place of steps.
    pub(crate) fn guide(&self) -> Option<(&'static str, &'static str)> {
        (self.remedy == Remedy::LeaveMinio).then_some(MINIO_MIGRATION)
    }

    /// Names each cell that gets worse.
    pub(crate) fn describe_setbacks(&self) -> String {
        let mut rows: Vec<(String, String)> = Vec::new();
        for cells in self.setbacks.chunk_by(|a, b| a.row == b.row) {
            let Some(run) = &self.runs[cells[0].row] else { continue };
            let before = self.before[cells[0].row];
            let describe = |column, naming| describe_harm(column, naming, before, run.outcome);
            let has_both_kinds = matches!(cells, [_, second, ..] if second.column == Column::Queries);
            let [pushes, queries] =
                [Column::Pushes, Column::Queries].map(|it| describe(it, Naming::Requests));
            let naming = if has_both_kinds && pushes != queries { Naming::ByKind } else { Naming::Requests };
            let mut effects: Vec<_> = cells.iter().map(|cell| describe(cell.column, naming)).collect();
            effects.dedup();

            let event = describe_event(self.now, run.event);
            let effects = match run.outcome.pushes.until.map(UntilRepaired::repair) {
                Some(Repair::MoveVolume) => "the new pod waits for its volume".to_owned(),
                _ => format_list(&effects),
            };
            match rows.iter_mut().find(|(_, other)| *other == effects) {
                Some((events, _)) => *events += &format!(" or {event}"),
                None => rows.push((event, effects)),
            }
        }
        let clauses: Vec<_> =
            rows.iter().map(|(events, effects)| format!("if {events}, {effects}")).collect();
        if clauses.is_empty() { String::new() } else { format!("What gets worse: {}.", clauses.join("; ")) }
    }
}

/// What a clause calls the requests that fail for longer.
#[derive(Clone, Copy)]
enum Naming {
    Requests,
    /// Pushes or queries, because the other kind has a clause that differs.
    ByKind,
}

/// A cell as a clause.
fn describe_harm(
    column: Column,
    naming: Naming,
    before: Option<EventOutcome>,
    outcome: EventOutcome,
) -> String {
    let fails_longer = |of: fn(EventOutcome) -> RequestOutcome| {
        let [before, after] = [of(before?), of(outcome)];
        (before.level == after.level && after.has_failures())
            .then(|| after.failing_seconds.saturating_sub(before.failing_seconds))
    };
    let extra_secs = match column {
        Column::Pushes => fails_longer(|it| it.pushes),
        Column::Queries => fails_longer(|it| it.queries),
        Column::Lines => None,
    };
    if let Some(secs) = extra_secs {
        let subject = match (naming, column) {
            (Naming::Requests, _) => "requests",
            (Naming::ByKind, Column::Pushes) => "pushes",
            (Naming::ByKind, _) => "queries",
        };
        return format!("{subject} fail for {} more", format_outage(secs));
    }

    let (noun, requests) = match (column, outcome.lines) {
        (Column::Pushes, _) => ("pushes", outcome.pushes),
        (Column::Queries, _) => ("queries", outcome.queries),
        (Column::Lines, LineOutcome::Hidden | LineOutcome::NewHidden) => {
            return "some lines are hidden for a while".into();
        }
        (Column::Lines, LineOutcome::Safe) => return "a replay can drop a few lines".into(),
        (Column::Lines, _) => return "lines can be lost".into(),
    };
    let time = format_outage(requests.failing_seconds);
    match requests.level {
        RequestLevel::Fail => format!("all {noun} fail for {time}"),
        RequestLevel::SomeFail => format!("some {noun} fail for {time}"),
        RequestLevel::Incomplete => format!("{noun} are incomplete"),
        _ => format!("some {noun} need a retry"),
    }
}
