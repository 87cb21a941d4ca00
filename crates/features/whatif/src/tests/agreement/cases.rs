//! Clusters, and the right answer for each event. The answers follow from how Loki, Kubernetes and Docker work.

use ringside_change::event::Event::{
    self, Drain, FullDisk, NodeLoss, NodeOutage, ObjectStoreOutage, Upgrade, ZoneOutage,
};
use ringside_change::outcome::LineOutcome::{self, AllLost, Dropped, Hidden, Safe, SomeLost, UnflushedLost};
use ringside_change::outcome::Unsimulated;
use ringside_engine::sim::Repair::{
    self, FixProbe, FreeSpace, MoveVolume, ReplacePod, RestoreNode, Start, Uncordon,
};
use serde_json::{Value, json};

use super::answer::Answer;
use super::answer::Requests::{Fail, FailUntil, LackLogs, Retry, Work};
use super::files::Files;
use crate::cluster::test_clusters::{Base, TestCluster};

const CRASH: Event = Event::Crash { pods: 1 };
const TWO_CRASHES: Event = Event::Crash { pods: 2 };
const HANG: Event = Event::Hang { secs: 120 };

const HARMLESS: Answer = Answer::new(Work, Work, Safe);
/// The pods that answer queries are replaced too.
const ROLLED_OUT: Answer = Answer::new(Work, Retry, Safe);
const LIVENESS_PROBE: &str = "spec.template.spec.containers.0.livenessProbe";
const MOUNT_PATH: &str = "spec.template.spec.containers.0.volumeMounts.0.mountPath";

pub(super) struct Case {
    pub(super) name: &'static str,
    pub(super) files: Files,
    pub(super) answers: Vec<(Event, Answer)>,
}

fn case(name: &'static str, files: &Files, answers: &[(Event, Answer)]) -> Case {
    Case { name, files: files.clone(), answers: answers.to_vec() }
}

const fn outage(lines: LineOutcome) -> Answer {
    Answer::new(Fail, Fail, lines)
}

const fn outage_until(repair: Repair, lines: LineOutcome) -> Answer {
    Answer::new(FailUntil(repair), FailUntil(repair), lines)
}

const fn standstill(repair: Repair) -> Answer {
    outage_until(repair, Dropped).awaiting(repair)
}

/// It kills after 30 s, which is when the replay ends.
fn short_probe() -> Value {
    json!({ "httpGet": { "path": "/ready", "port": 3100 }, "initialDelaySeconds": 10 })
}

pub(super) fn one_pod() -> Vec<Case> {
    let values = Files::Values(Base::OnePod.cluster());
    let manifests = Files::manifests(Base::OnePod);
    let usual = [
        (Upgrade, outage(Safe)),
        (CRASH, outage(Safe)),
        (NodeLoss, outage_until(ReplacePod, AllLost)),
        (NodeOutage, outage_until(RestoreNode, Dropped)),
        (FullDisk, Answer::new(FailUntil(FreeSpace), Work, Dropped)),
        (HANG, outage(Safe)),
        (Drain, outage(Safe)),
    ];
    let looping = [(Upgrade, standstill(FixProbe)), (CRASH, standstill(FixProbe))];
    let slow = |files: &Files| files.with_setting("ingester.lifecycler.min_ready_duration", "5m");
    vec![
        case("values", &values, &usual),
        case("manifests", &manifests, &usual),
        case("Compose", &Files::compose(Base::OnePod), &usual[..6]),
        case("values with a probe", &values.with("loki.livenessProbe", short_probe()), &looping),
        case("manifests with a probe", &manifests.with(LIVENESS_PROBE, short_probe()), &looping),
        case("values with a long wait until Ready", &slow(&values), &[(Upgrade, outage(Dropped))]),
        case("manifests with a long wait until Ready", &slow(&manifests), &[(Upgrade, outage(Dropped))]),
    ]
}

pub(super) fn folders() -> Vec<Case> {
    let manifests = Files::manifests(Base::OnePod);
    let empty_dir = manifests.with_volume("emptyDir", json!({}));
    let host_path = manifests.with_volume("hostPath", json!({ "path": "/srv/loki" }));
    let container = Files::compose(Base::OnePod).with("volumes", json!(["./loki.yaml:/etc/loki/loki.yaml"]));
    let with_pod =
        [(Upgrade, outage(AllLost)), (CRASH, outage(Safe)), (NodeOutage, outage_until(RestoreNode, AllLost))];
    let with_process = [(CRASH, outage(AllLost)), with_pod[0], with_pod[2]];
    vec![
        case("values with an emptyDir", &Files::Values(Base::OnePod.cluster().on_empty_dirs()), &with_pod),
        case("an emptyDir", &empty_dir, &with_pod),
        // The new pod has nothing to replay.
        case("an emptyDir and a probe", &empty_dir.with(LIVENESS_PROBE, short_probe()), &with_pod[..1]),
        case("no mount", &manifests.with(MOUNT_PATH, "/srv"), &with_process),
        case(
            "only the chunks mounted",
            &manifests.with(MOUNT_PATH, "/data/chunks"),
            &[(CRASH, outage(UnflushedLost)), (Upgrade, outage(UnflushedLost))],
        ),
        case("only the WAL mounted", &manifests.with(MOUNT_PATH, "/data/wal"), &with_process[..2]),
        case(
            "the index in the container",
            &manifests.with_setting("storage_config.tsdb_shipper.active_index_directory", "/tmp/index"),
            &[(CRASH, outage(UnflushedLost)), (Upgrade, outage(Safe))],
        ),
        case("a hostPath", &host_path, &[(Drain, outage(AllLost)), (CRASH, outage(Safe))]),
        case(
            "a hostPath on one node",
            &host_path.with("spec.template.spec.nodeName", "a"),
            &[(Drain, standstill(Uncordon)), (Upgrade, outage(Safe))],
        ),
        case(
            "a container's own files",
            &container,
            &[(NodeOutage, outage_until(RestoreNode, Dropped)), with_pod[0], with_pod[1]],
        ),
        case("a tmpfs", &container.with("tmpfs", json!(["/data"])), &with_process),
    ]
}

pub(super) fn supervisors() -> Vec<Case> {
    let compose = Files::compose(Base::OnePod);
    let deployment = Files::manifests(Base::OnePod).with("kind", "Deployment");
    let on_claim = deployment.with_volume("persistentVolumeClaim", json!({ "claimName": "loki" }));
    let overlapping = Answer::new(Retry, Retry, AllLost).without(Unsimulated::OverlappingPods);
    vec![
        case(
            "no restart policy",
            &compose.with("restart", "no"),
            &[(CRASH, standstill(Start)), (NodeOutage, standstill(Start))],
        ),
        case(
            "restarts on failure",
            &compose.with("restart", "on-failure"),
            &[(NodeOutage, standstill(Start)), (CRASH, outage(Safe))],
        ),
        case(
            "a Deployment with an emptyDir",
            &deployment.with_volume("emptyDir", json!({})),
            &[(NodeOutage, outage(AllLost)), (Upgrade, overlapping), (Drain, outage(AllLost))],
        ),
        case(
            "a Deployment with a claim",
            &on_claim,
            &[
                (Upgrade, outage(Safe).without(Unsimulated::SharedVolume)),
                (NodeOutage, outage_until(MoveVolume, Dropped)),
            ],
        ),
        case(
            "a Deployment that is recreated",
            &on_claim.with("spec.strategy.type", "Recreate"),
            &[(Upgrade, outage(Safe))],
        ),
    ]
}

pub(super) fn three_pods() -> Vec<Case> {
    let values = Files::Values(Base::ThreePods.cluster());
    let manifests = Files::manifests(Base::ThreePods);
    let empty_dirs = Files::Values(Base::ThreePods.cluster().on_empty_dirs());
    let flushing = empty_dirs.with_setting("ingester.wal.flush_on_shutdown", true);

    let anywhere = [(TWO_CRASHES, outage(Safe)), (ObjectStoreOutage, Answer::new(Work, LackLogs, Hidden))];
    let with_service = [&anywhere[..], &[(FullDisk, HARMLESS), (CRASH, HARMLESS)]].concat();
    // Clients also reach a write pod for pushes, and a single binary for queries too.
    let of_write_pods = [
        (NodeLoss, Answer::new(Retry, Work, Safe)),
        (HANG, Answer::new(Fail, Work, Safe)),
        (Upgrade, ROLLED_OUT),
    ];
    // The manifests have single binaries, so an upgrade replaces no other pod that answers queries.
    let of_single_binaries =
        [(NodeLoss, Answer::new(Retry, Fail, Safe)), (HANG, outage(Safe)), (Upgrade, HARMLESS)];
    let stalling =
        |upgrade: Answer| [(Upgrade, upgrade.awaiting(FixProbe)), (CRASH, HARMLESS.awaiting(FixProbe))];
    let losing = [(Upgrade, Answer::new(Work, Retry, UnflushedLost))];
    vec![
        case("values", &values, &[&with_service[..], &of_write_pods].concat()),
        case("manifests", &manifests, &[&with_service[..], &of_single_binaries].concat()),
        case(
            "Compose",
            &Files::compose(Base::ThreePods),
            &[&anywhere[..], &[(CRASH, Answer::new(Retry, Retry, Safe))]].concat(),
        ),
        case(
            "three containers on one machine",
            &Files::compose(Base::ThreePods),
            &[
                (Upgrade, outage(Safe)),
                (NodeLoss, outage_until(ReplacePod, UnflushedLost)),
                (FullDisk, Answer::new(FailUntil(FreeSpace), Work, Dropped)),
            ],
        ),
        case(
            "three pods on one node",
            &values.with("write.nodeSelector", json!({ "kubernetes.io/hostname": "a" })),
            &[(NodeLoss, outage_until(ReplacePod, UnflushedLost))],
        ),
        case("values with a probe", &values.with("loki.livenessProbe", short_probe()), &stalling(ROLLED_OUT)),
        case("manifests with a probe", &manifests.with(LIVENESS_PROBE, short_probe()), &stalling(HARMLESS)),
        case("values with emptyDirs", &empty_dirs, &losing),
        case(
            "manifests with emptyDirs",
            &manifests.with_volume("emptyDir", json!({})),
            &[(Upgrade, Answer::new(Work, Work, UnflushedLost))],
        ),
        case("a flush on shutdown", &flushing, &[(Upgrade, Answer::new(Work, Retry, Hidden))]),
        case(
            "a flush without the time for it",
            &flushing.with("write.terminationGracePeriodSeconds", 10),
            &losing,
        ),
        case(
            "no WAL",
            &values.with_setting("ingester.wal.enabled", false),
            &[(Upgrade, Answer::new(Work, Retry, Hidden))],
        ),
        case(
            "one copy, and entries that stay",
            &values
                .with("loki.commonConfig.replication_factor", 1)
                .with_setting("ingester.lifecycler.unregister_on_shutdown", false),
            &[(Upgrade, outage(Safe)), (CRASH, outage(SomeLost))],
        ),
    ]
}

pub(super) fn request_path() -> Vec<Case> {
    let grafana = Base::ThreePods.cluster().with("gateway.replicas", 2);
    let community = TestCluster { chart: Some("18.11.0"), ..grafana.clone() }
        .with("defaults.service.publishNotReadyAddresses", false);
    let budgeted = community.with("gateway.podDisruptionBudget.maxUnavailable", 1);
    let surging = budgeted
        .with("read", json!({ "replicas": 1, "strategy": { "rollingUpdate": { "maxUnavailable": 0 } } }));
    let pinned = grafana.with("gateway.nodeSelector", json!({ "kubernetes.io/hostname": "a" }));
    // Loki's new image alone would leave the gateways running.
    let restarted =
        Base::ThreePods.cluster().with("gateway.podAnnotations", json!({ "version": super::files::TAG }));
    let recreated = restarted.with("gateway.replicas", 2).with("gateway.deploymentStrategy.type", "Recreate");
    let without_surge = restarted.with("gateway.deploymentStrategy.rollingUpdate.maxSurge", 0);
    let distributed = Base::Zones
        .cluster()
        .with("gateway.replicas", 2)
        .with("ingester.zoneAwareReplication.enabled", false);
    let (no_pushes, no_queries) = (Answer::new(Fail, Retry, Safe), Answer::new(Work, Fail, Safe));

    let cases: [(_, _, &[_]); _] = [
        ("one gateway", Base::ThreePods.cluster(), &[(Drain, outage(Safe)), (Upgrade, ROLLED_OUT)]),
        ("two gateways", grafana.clone(), &[(Drain, ROLLED_OUT)]),
        ("two gateways without a budget", community.clone(), &[(Drain, outage(Safe))]),
        ("three gateways without a budget", community.with("gateway.replicas", 3), &[(Drain, ROLLED_OUT)]),
        ("two gateways with a budget", budgeted, &[(Drain, ROLLED_OUT)]),
        ("two gateways on one node", pinned, &[(Drain, outage(Safe))]),
        ("two gateways that are recreated", recreated, &[(Upgrade, outage(Safe)), (Drain, ROLLED_OUT)]),
        ("one gateway without a surge", without_surge, &[(Upgrade, outage(Safe))]),
        ("one read pod", grafana.with("read.replicas", 1), &[(Upgrade, no_queries), (Drain, no_queries)]),
        ("one read pod that is kept", surging, &[(Drain, no_queries), (Upgrade, ROLLED_OUT)]),
        (
            "one distributor",
            distributed.with("distributor.replicas", 1),
            &[(Upgrade, no_pushes), (Drain, no_pushes)],
        ),
        (
            "an autoscaled distributor",
            distributed.with("distributor.autoscaling.enabled", true),
            &[(Drain, no_pushes)],
        ),
        ("one query frontend", distributed.with("queryFrontend.replicas", 1), &[(Upgrade, no_queries)]),
        // The query frontend tries again for longer than the querier is away.
        ("one querier", distributed.with("querier.replicas", 1), &[(Upgrade, ROLLED_OUT)]),
    ];
    cases.map(|(name, cluster, answers)| case(name, &Files::Values(cluster), answers)).into()
}

pub(super) fn zones() -> Vec<Case> {
    let values = Files::Values(Base::Zones.cluster());
    let operated = values
        .with("rollout_operator.enabled", true)
        .with("gateway.replicas", 2)
        .with("ingester.updateStrategy.type", "OnDelete");
    let usual = [
        // Kubernetes restarts a pod of every zone at once.
        (Upgrade, outage(Safe)),
        (ZoneOutage, HARMLESS),
        (CRASH, HARMLESS),
        (NodeLoss, HARMLESS),
        (FullDisk, HARMLESS),
        (HANG, HARMLESS),
        (ObjectStoreOutage, Answer::new(Work, LackLogs, Hidden)),
    ];
    vec![
        case("values", &values, &usual),
        case("manifests", &Files::manifests(Base::Zones), &usual),
        case("the rollout operator", &operated, &[(Upgrade, ROLLED_OUT), (Drain, ROLLED_OUT)]),
        // Without a replay, the pods are back before the query frontend gives up.
        case(
            "emptyDirs",
            &Files::Values(Base::Zones.cluster().on_empty_dirs()),
            &[(Upgrade, Answer::new(Fail, Retry, UnflushedLost))],
        ),
    ]
}
