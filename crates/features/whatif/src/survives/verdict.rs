//! The headline above the table: the worst that an everyday event does.

use ringside_change::judge::sample;
use ringside_change::outcome::{AssumedTime, LineOutcome};
use ringside_change::words::{count_pods, pod_noun, spell_outage};
use ringside_cluster::facts::{
    ClaimDeletion, Fact, FindingWords, InstallMethod, LeftoverKind, LineHarm, Machines, Minio, Recovery,
};
use ringside_cluster::shape::ClusterShape;
use ringside_cluster::shape::omissions::{describe_folders, describe_liveness};
use ringside_config::outline::read_outline;
use ringside_engine::base::text::{
    format_list, is_or_are, join_sentences, plural_without_separators as plural,
};
use ringside_engine::sim::Lifetime;
use ringside_survival::table::Outcomes;
use ringside_survival::verdict::Verdict;

use super::table::QueryTable;
use super::words::name_pods;
use crate::cluster::open::name_setting;
use crate::cluster::ring_state::NOT_ACTIVE;
use crate::notes::{describe_short_grace, describe_unflushed_time};

/// The headline, without its conditions and its full stop.
fn state_claim(verdict: Verdict, shape: ClusterShape) -> String {
    let noun = pod_noun(shape);
    let spare = if shape.is_zone_aware { "a zone".to_owned() } else { format!("one {noun}") };
    match verdict {
        Verdict::UpgradeLosesAll if shape.platform == InstallMethod::Compose => {
            "A new container loses all stored logs".into()
        }
        Verdict::UpgradeLosesAll if shape.platform == InstallMethod::Process => {
            "You can lose all stored logs".into()
        }
        Verdict::UpgradeLosesAll => "Each upgrade loses all stored logs".into(),
        Verdict::UpgradeLosesUnflushed => "Each upgrade loses your recent logs".into(),
        Verdict::CrashLosesUnflushed => "A crash loses your recent logs".into(),
        Verdict::ReplayNeverEnds => format!("After a crash, the {noun} never becomes Ready"),
        Verdict::MoveLosesAll => format!("On another node, the {noun} starts without its stored logs"),
        Verdict::DiskLosesAll if shape.needs_shared_disk() => {
            "Queries may lack your stored logs, and a lost disk takes them with it".into()
        }
        Verdict::DiskLosesAll => "Stored logs survive a restart, but not a lost disk".into(),
        Verdict::DiskLosesUnflushed if shape.machines() == Machines::One => {
            "A lost machine takes recent logs with it".into()
        }
        Verdict::DiskLosesUnflushed => "A lost disk takes recent logs with it".into(),
        Verdict::LinesUnknown => "Queries may lack some of your logs".into(),
        Verdict::CrashFailsRequests => "One crash is enough to make requests fail".into(),
        Verdict::UpgradeFailsRequests => format!("You can lose {spare}, but requests fail in upgrades"),
        Verdict::GatewayFailsRequests if shape.is_zone_aware => {
            "You can lose a zone, but not your gateway".into()
        }
        Verdict::GatewayFailsRequests => {
            format!(
                "You can lose {} {noun}, but not your gateway",
                if noun == "ingester" { "an" } else { "a" }
            )
        }
        Verdict::SurvivesOne => format!("You can lose {spare}, but not two"),
        Verdict::SurvivesMore if shape.is_zone_aware => {
            "You can lose a zone, and upgrade without an outage".into()
        }
        Verdict::SurvivesMore => format!("You can lose {} at once", count_pods(shape, 2)),
    }
}

fn give_reason(verdict: Verdict, shape: ClusterShape, outcomes: Outcomes) -> String {
    let reason = match verdict {
        Verdict::UpgradeLosesAll | Verdict::UpgradeLosesUnflushed | Verdict::CrashLosesUnflushed
            if shape.folders.has(Lifetime::Process) =>
        {
            describe_folders(shape)
        }
        Verdict::UpgradeLosesUnflushed | Verdict::CrashLosesUnflushed
            if shape.has_wal && shape.folders.index.is_some() && shape.has_volumes() =>
        {
            "The index’s folder has no volume, so queries don’t find the lines of the last flushes."
        }
        Verdict::MoveLosesAll => {
            "The logs are in a folder on the pod’s node, but nothing ties the pod to that node."
        }
        Verdict::UpgradeLosesAll if shape.platform == InstallMethod::Compose => {
            "No volume holds Loki’s folder, so the logs are deleted with the container. That happens in each upgrade, and with docker compose down."
        }
        Verdict::UpgradeLosesAll if shape.platform == InstallMethod::Process => {
            "In a container, a folder is only kept if it is on a volume."
        }
        Verdict::UpgradeLosesUnflushed if !shape.platform.is_kubernetes() => {
            "The WAL has no volume, so all unflushed lines are lost with the WAL’s folder."
        }
        Verdict::DiskLosesAll if !shape.platform.is_kubernetes() && !shape.needs_shared_disk() => {
            "One disk holds the only copy of every log line. Requests also fail while Loki is down."
        }
        Verdict::UpgradeLosesAll if shape.platform == InstallMethod::Manifests => {
            "The chunks aren’t on a persistent volume, so they are lost whenever Kubernetes replaces the pod."
        }
        Verdict::UpgradeLosesAll => {
            "The chunks are on an emptyDir, which Kubernetes deletes whenever it replaces the pod."
        }
        Verdict::UpgradeLosesUnflushed => {
            "The WAL has no volume, so all unflushed lines are lost when the pods are replaced."
        }
        Verdict::CrashLosesUnflushed if shape.has_wal => {
            "The WAL’s folder has no mount, so the WAL is lost with the container."
        }
        Verdict::CrashLosesUnflushed => {
            "The WAL is off, so recent lines are only in memory. Turn on ingester.wal.enabled."
        }
        Verdict::DiskLosesAll | Verdict::LinesUnknown if shape.needs_shared_disk() => {
            "The chunks are on a disk. Unless all pods share it, queries can’t read all flushed lines."
        }
        Verdict::DiskLosesAll => {
            "One disk holds the only copy of every log line. Requests also fail while the pod is down."
        }
        Verdict::DiskLosesUnflushed if shape.machines() == Machines::One => &format!(
            "Older logs are in the object store, but all copies of recent logs are on one machine for {}.",
            describe_unflushed_time(shape)
        ),
        Verdict::DiskLosesUnflushed if outcomes[1].is_some_and(|crash| crash.loses_lines()) => &format!(
            "Recent logs have only one copy for {}, and even a crash loses some of them.",
            describe_unflushed_time(shape)
        ),
        Verdict::DiskLosesUnflushed => &format!(
            "Older logs are in the object store, but recent logs have only one copy for {}.",
            describe_unflushed_time(shape)
        ),
        Verdict::ReplayNeverEnds => &format!(
            "The liveness probe kills Loki after {}\u{202f}s, before Loki is Ready. Remove that probe, or give it more time.",
            shape.liveness_limit_secs
        ),
        Verdict::LinesUnknown => "The simulator couldn’t follow the log lines through every event.",
        Verdict::CrashFailsRequests => {
            "The cluster has no spare. If an outage lasts more than 4 minutes, clients start to drop lines."
        }
        Verdict::UpgradeFailsRequests if shape.restart_breaks_quorum() => {
            "The chart restarts one ingester in every zone at once, which leaves too few ingesters to serve requests."
        }
        Verdict::UpgradeFailsRequests if shape.pods_stopped_by_upgrade().next().is_some() => &format!(
            "An upgrade stops your only {} before the new one starts.",
            name_pods(shape.pods_stopped_by_upgrade())
        ),
        Verdict::UpgradeFailsRequests if shape.recreates_gateways() => super::words::RECREATED_GATEWAYS,
        Verdict::GatewayFailsRequests
            if let [.., Some(gateway_loss)] = outcomes
                && shape.are_gateways_pinned() =>
        {
            &format!(
                "All gateway pods run on one node. If that is lost, requests fail for {} or longer.",
                spell_outage(gateway_loss.pushes.failing_seconds)
            )
        }
        Verdict::GatewayFailsRequests if let [.., Some(gateway_loss)] = outcomes => &format!(
            "All requests pass through one gateway pod. If its node is lost, requests fail for {}.",
            spell_outage(gateway_loss.pushes.failing_seconds)
        ),
        _ if outcomes.iter().flatten().any(|it| it.lines >= LineOutcome::Dropped) => {
            "Some events below cost log lines."
        }
        _ => {
            "The remaining ingesters have copies of recent logs, so no line is lost if clients retry refused pushes."
        }
    };
    reason.to_owned()
}

impl QueryTable {
    /// The headline and its reason.
    pub(crate) fn verdict(&self) -> [String; 2] {
        let worst = self.worst_variant();
        let shape = self.variants[worst].shape;
        let query = &self.worst_query();
        if let Some(FindingWords { what, explanation }) = query.stopping_finding() {
            // That Loki doesn't work holds whether its pods find each other or not.
            let leftover = query.cluster.main_leftover().filter(|kind| *kind != LeftoverKind::Ring);
            let condition = leftover.map(|kind| format!("{}: ", kind.condition())).unwrap_or_default();
            return [condition + &what, explanation];
        }
        if self.is_broken() {
            let (count, noun) =
                if shape.is_zone_aware { (shape.zones, "zone") } else { (shape.ingesters, pod_noun(shape)) };
            return [
                format!(
                    "{}Every push fails: {} {} too few for factor {}.",
                    query.condition(),
                    plural(count, noun),
                    is_or_are(count),
                    shape.replication_factor
                ),
                "A push needs more than half of its copies. Unless you set a replication factor, it is 3. Run one \
                 ingester or zone for each copy, or lower the factor. In Helm values, the factor is \
                 loki.commonConfig.replication_factor."
                    .into(),
            ];
        }

        let verdict = Verdict::of(self.outcomes(worst));
        let premise = verdict.premise(self.outcomes(worst));
        let other = (0..self.variants.len()).find(|index| Verdict::of(self.outcomes(*index)) != verdict);
        let deciding = other.and_then(|index| self.variants[index].setting.or(self.variants[worst].setting));
        let assumption =
            deciding.or(self.untried.first().copied()).map(|name| match (name, shape.platform) {
                ("volumes" | "storage", InstallMethod::Process) if !shape.keeps_disks() => {
                    "unless Loki’s folder is kept".to_owned()
                }
                _ => {
                    format!("assuming {}", query.describe_assumed(name).unwrap_or_else(|| name_setting(name)))
                }
            });
        let mut condition = query.condition_with(assumption);
        let reason = if verdict == Verdict::DiskLosesAll
            && shape.claim_deletion.is_some_and(ClaimDeletion::may_happen)
        {
            &format!(
                "The chart can delete that disk. In {}.persistence, set enableStatefulSetAutoDeletePVC to false.",
                shape.mode().component()
            )
        } else if verdict == Verdict::DiskLosesAll && self.may_delete_only_disk() {
            "One disk has the only copy. Charts before 18.3 delete that disk when the pod is scaled to 0 or uninstalled."
        } else if premise == Some(AssumedTime::Flush) && shape.platform.is_kubernetes() {
            &describe_short_grace(shape)
        } else if premise == Some(AssumedTime::Flush) && shape.platform == InstallMethod::Compose {
            &format!(
                "The WAL has no volume, and Docker kills Loki after {}\u{202f}s, even while it flushes. Raise stop_grace_period.",
                shape.grace_secs()
            )
        } else if verdict == Verdict::UpgradeLosesAll
            && shape.platform == InstallMethod::Process
            && self.has_chunks_in_tmp()
        {
            &format!(
                "Many machines empty /tmp when they restart. {}",
                give_reason(verdict, shape, self.outcomes(worst))
            )
        } else {
            &give_reason(verdict, shape, self.outcomes(worst))
        };
        let mut warning = String::new();
        if let count @ 1.. = query.number_value(NOT_ACTIVE.name) {
            condition.insert_str(0, "Once the ring is repaired: ");
            warning = format!(
                "{} {} not ACTIVE, so the cluster tolerates fewer losses right now.",
                plural(count, "ingester"),
                is_or_are(count)
            );
        }

        let headline = match premise {
            Some(time @ AssumedTime::Flush) => {
                format!("{}, {}.", state_claim(verdict, shape), time.describe(shape.flush_secs))
            }
            Some(time @ AssumedTime::Replay) => {
                format!("{}, {}.", state_claim(verdict, shape), time.describe(shape.replay_secs))
            }
            None => format!("{}.", state_claim(verdict, shape)),
        };
        let minio = if shape.platform == InstallMethod::Helm { "The chart’s MinIO" } else { "Your MinIO" };
        let [headline, reason] = match shape.minio {
            Minio::Ephemeral => [
                "A restart of MinIO loses all stored logs.".to_owned(),
                format!("{minio} has no volume. Apart from that: {headline} {reason}"),
            ],
            Minio::OnClaims => [
                format!("{headline} All stored logs depend on MinIO’s disks."),
                format!(
                    "{reason} Unless you run several MinIO servers, one server has the only copy of all flushed logs."
                ),
            ],
            Minio::Off => [headline, reason.to_owned()],
        };
        [condition + &headline, join_sentences([&*warning, &*reason])]
    }

    fn has_chunks_in_tmp(&self) -> bool {
        let facts = self.query.outline.as_deref().and_then(read_outline);
        facts.and_then(|facts| facts.files.chunk_folder).is_some_and(|folder| folder.starts_with("/tmp/"))
    }

    /// Whether the chart's version decides that, and isn't known.
    pub(super) fn may_delete_only_disk(&self) -> bool {
        let (shape, query) = (self.given().shape, &self.query);
        query.depends_on_chart_version("claims") && shape.ingesters == 1 && shape.has_volumes()
    }

    /// What the table rests on, besides the times to flush and to replay.
    pub(super) fn describe_limits(&self) -> String {
        let (shape, query) = (self.given().shape, &self.query);
        let mut sentences = Vec::new();
        if !self.untried.is_empty() {
            let values: Vec<_> =
                self.untried.iter().filter_map(|name| query.describe_assumed(name)).collect();
            sentences.push(format!("Assumed, without trying every alternative: {}.", format_list(&values)));
        }
        if shape.restart_lines_with_time() == LineHarm::EarlierHidden {
            sentences.push(format!("Loki has {}\u{202f}s to stop.", shape.grace_secs()));
        }
        if shape.liveness_limit_secs > 0 && Verdict::of(self.outcomes(0)) != Verdict::ReplayNeverEnds {
            sentences.push(describe_liveness(shape));
        }
        if shape.ingesters > 1 && shape.platform.is_kubernetes() && shape.machines() == Machines::Separate {
            sentences.push("Each ingester has a node of its own.".to_owned());
        }
        if shape.gateway_pods > Some(1) && shape.are_gateways_pinned() {
            sentences.push("Your gateway pods are tied to one node, so they count as one.".into());
        } else if shape.gateway_pods == Some(2) && shape.chart.is_none() && shape.has_gateway_budget() {
            sentences.push("The table assumes that the gateways have a disruption budget.".into());
        }
        if shape.platform == InstallMethod::Process && shape.recovery == Recovery::InPlace {
            sentences.push(
                "The table also assumes that something restarts Loki after a crash or a reboot.".into(),
            );
        }
        if shape.is_zone_aware {
            sentences.push("Each zone must run in its own cloud zone.".into());
        }
        if query.cluster.durability.storage() == Fact::ABSENT {
            sentences.push(
                "The table assumes that all chunks are in an object store, including old chunks.".into(),
            );
        }
        if query.text_value("chart") != "community" {
            sentences.push(
                "The simulation follows Loki 3.7, but an older version may lose lines on a full disk.".into(),
            );
        }
        if sample(shape) != shape {
            sentences.push(format!(
                "The simulation uses {} ingesters to represent the whole cluster.",
                sample(shape).ingesters
            ));
        }
        sentences.join(" ")
    }
}
