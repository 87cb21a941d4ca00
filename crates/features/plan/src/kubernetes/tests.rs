//! Plans for small made-up manifests, one for each kind of change.

use crate::{
    HelmInput, MAX_MANIFEST_BYTES, MissingInput, Plan, PlanError, PlanRequest, PlanVerdict, ValuesLayer,
};

const CONFIG: &str = "apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data:
  loki.yaml: |
    common: {path_prefix: /var/loki, replication_factor: 3}
    memberlist: {join_members: [gossip]}
    ingester: {wal: {flush_on_shutdown: true}}
";
const READER: &str = "---
apiVersion: apps/v1
kind: Deployment
metadata: {name: reader}
spec:
  replicas: 2
  template:
    spec:
      containers:
        - {image: 'grafana/loki:3.5.0', args: [-config.file=/etc/loki/loki.yaml, -target=read], volumeMounts: [{name: c, mountPath: /etc/loki}]}
      volumes: [{name: c, configMap: {name: settings}}]
";
const WRITER: &str = "---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: writer, namespace: logs}
spec:
  replicas: 3
  serviceName: writers
  selector: {matchLabels: {app: writer}}
  template:
    metadata: {labels: {app: writer}, annotations: {checksum: one}}
    spec:
      terminationGracePeriodSeconds: 300
      containers:
        - image: grafana/loki:3.5.1
          args: [-config.file=/etc/loki/loki.yaml, -target=write]
          volumeMounts: [{name: c, mountPath: /etc/loki}, {name: data, mountPath: /var/loki}]
      volumes: [{name: c, configMap: {name: settings}}]
  volumeClaimTemplates: [{metadata: {name: data}, spec: {resources: {requests: {storage: 10Gi}}}}]
";
const AUTOSCALER: &str = "---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: writer}
spec: {scaleTargetRef: {kind: StatefulSet, name: writer}, minReplicas: 3, maxReplicas: 9}
";
const RESTART: (&str, &str) = ("checksum: one", "checksum: two");

fn base() -> String {
    [CONFIG, READER, WRITER].concat()
}

fn edit(text: &str, edits: &[(&str, &str)]) -> String {
    edits.iter().fold(text.to_owned(), |text, (from, to)| {
        assert!(text.contains(from), "{from}");
        text.replace(from, to)
    })
}

fn request(old: &str, new: &str) -> PlanRequest {
    PlanRequest { old: old.to_owned(), new: new.to_owned(), ..PlanRequest::default() }
}

#[track_caller]
fn assert_plan(request: &PlanRequest, verdict: PlanVerdict, phrase: &str) -> Plan {
    let plan = request.preliminary_plan().unwrap();
    let text = plan.to_text();
    assert!(plan.verdict == verdict && text.contains(phrase), "{phrase}\n{text}");
    plan
}

#[track_caller]
fn assert_change(edits: &[(&str, &str)], verdict: PlanVerdict, phrase: &str) -> Plan {
    assert_plan(&request(&base(), &edit(&base(), edits)), verdict, phrase)
}

#[test]
fn only_a_changed_pod_template_restarts_pods() {
    assert_change(&[], PlanVerdict::Safe, "nothing changes");
    assert_change(
        &[("{name: writer, namespace: logs}", "{name: writer, labels: {a: b}}")],
        PlanVerdict::Safe,
        "nothing changes",
    );
    assert_change(&[("loki:3.5.0", "loki:3.5.2")], PlanVerdict::Safe, "no ingester restarts");
    assert_change(&[RESTART], PlanVerdict::Safe, "Ingesters restart one at a time");
    let sidecar = (
        "        - image: grafana/loki:3.5.1",
        "        - image: agent\n        - image: grafana/loki:3.5.1",
    );
    assert_change(&[sidecar], PlanVerdict::Safe, "Ingesters restart one at a time");
}

#[test]
fn a_changed_file_only_restarts_the_pods_that_a_reloader_watches() {
    let setting = ("    memberlist:", "    limits_config: {retention_period: 48h}\n    memberlist:");
    assert_change(&[setting], PlanVerdict::Safe, "no pod restarts");
    let watched = edit(&base(), &[("namespace: logs", "annotations: {reloader.stakater.com/auto: 'true'}")]);
    assert_plan(&request(&watched, &edit(&watched, &[setting])), PlanVerdict::Safe, "one at a time");
}

#[test]
fn fewer_ingesters_than_a_quorum_are_worse() {
    let plan =
        assert_change(&[("replicas: 3", "replicas: 1")], PlanVerdict::Worse, "spec.replicas: 1 (was 3)");
    let line = plan.files[1].changes[0].line.unwrap();
    assert_eq!(base().lines().nth(line - 1), Some("  replicas: 3"));
    assert_change(&[("replicas: 3", "replicas: 0")], PlanVerdict::Worse, "run no ingester");
    assert_change(&[("replicas: 2", "replicas: 0")], PlanVerdict::Worse, "all queries fail");
}

#[test]
fn settings_come_from_the_mounted_file_and_the_flags() {
    let plan = assert_change(&[("factor: 3", "factor: 1"), RESTART], PlanVerdict::Worse, "losing 1 ingester");
    assert_eq!(plan.files[1].changes[0].line, Some(6));
    assert_change(
        &[("loki.yaml, -target", "loki.yaml, -distributor.replication-factor=1, -target")],
        PlanVerdict::Worse,
        "losing 1 ingester",
    );
}

#[test]
fn kubernetes_refuses_changes_of_immutable_fields() {
    for (change, phrase) in [
        (("serviceName: writers", "serviceName: others"), "-n logs --cascade=orphan writer"),
        (("10Gi", "20Gi"), "spec.volumeClaimTemplates"),
        (("app: writer", "app: other"), "spec.selector"),
        (("  serviceName", "  podManagementPolicy: Parallel\n  serviceName"), "spec.podManagementPolicy"),
        (
            (
                "  serviceName",
                "  updateStrategy: {type: OnDelete, rollingUpdate: {partition: 0}}\n  serviceName",
            ),
            "beside another type",
        ),
        (("Templates: [", "Templates: [{metadata: {name: more}}, "), "Delete the pods one at a time"),
    ] {
        assert_change(&[change], PlanVerdict::Worse, phrase);
    }
}

#[test]
fn spelling_out_a_default_is_not_refused() {
    let edits = [
        ("  serviceName", "  podManagementPolicy: OrderedReady\n  serviceName"),
        (
            "[{metadata: {name: data}, spec: {",
            "[{kind: PersistentVolumeClaim, metadata: {name: data}, spec: {volumeMode: Filesystem, ",
        ),
    ];
    assert_change(&edits, PlanVerdict::Safe, "no pod restarts");
}

#[test]
fn a_job_that_recreates_the_stateful_set_lets_its_claims_change() {
    let mut request = request(&base(), &edit(&base(), &[("10Gi", "20Gi")]));
    request.settings.insert("recreated".into(), "writer".into());
    assert_plan(&request, PlanVerdict::Safe, "no pod restarts");
}

#[test]
fn another_name_namespace_or_kind_replaces_all_ingesters() {
    for change in [
        ("name: writer,", "name: scribe,"),
        ("namespace: logs", "namespace: other"),
        ("kind: StatefulSet", "kind: Deployment"),
    ] {
        assert_change(&[change], PlanVerdict::Worse, "replaces all ingesters");
    }
}

#[test]
fn handing_replicas_to_an_autoscaler_scales_to_one_pod() {
    let autoscaled = edit(&base(), &[("  replicas: 3\n", "")]) + AUTOSCALER;
    assert_plan(&request(&base(), &autoscaled), PlanVerdict::Worse, "from 3 to 1 at once");
    assert_plan(&request(&autoscaled, &base()), PlanVerdict::Unknown, "up to 6 go at once");
    assert_plan(&request(&autoscaled, &edit(&autoscaled, &[RESTART])), PlanVerdict::Safe, "one at a time");
}

#[test]
fn the_update_strategy_decides_how_many_pods_restart() {
    let with_strategy = |strategy: &str, verdict, phrase| {
        let field = format!("  updateStrategy: {strategy}\n  serviceName");
        assert_change(&[("  serviceName", &field), RESTART], verdict, phrase);
    };
    with_strategy("{rollingUpdate: {maxUnavailable: 2}}", PlanVerdict::Worse, "MaxUnavailableStatefulSet");
    with_strategy("{rollingUpdate: {partition: 3}}", PlanVerdict::Safe, "no pod restarts");
    with_strategy("{type: OnDelete}", PlanVerdict::Safe, "until you delete their pods");
    let recreate =
        [("  replicas: 2", "  replicas: 2\n  strategy: {type: Recreate}"), ("loki:3.5.0", "loki:3.5.2")];
    assert_change(&recreate, PlanVerdict::Worse, "2 pods of Deployment reader");
}

#[test]
fn logs_without_a_volume_need_a_flush_that_ends_in_time() {
    let without_volume = edit(&base(), &[(", {name: data, mountPath: /var/loki}", "")]);
    let restart = |old: &str| request(old, &edit(old, &[RESTART]));
    let mut slow_flush = restart(&without_volume);
    assert_plan(&slow_flush, PlanVerdict::Safe, "replay no WAL");
    slow_flush.settings.insert("flush_time".into(), "900".into());
    assert_plan(&slow_flush, PlanVerdict::Worse, "killed after 5 minutes");
    let without_flush = edit(&without_volume, &[("flush_on_shutdown: true", "flush_on_shutdown: false")]);
    assert_plan(&restart(&without_flush), PlanVerdict::Worse, "can lose logs");
    let hook =
        "          lifecycle: {preStop: {httpGet: {path: '/ingester/shutdown?flush=true'}}}\n          args:";
    assert_plan(
        &restart(&edit(&without_flush, &[("          args:", hook)])),
        PlanVerdict::Safe,
        "one at a time",
    );
}

#[test]
fn a_grace_period_that_is_shorter_than_the_assumed_flush_loses_logs() {
    let old = edit(&base(), &[(", {name: data, mountPath: /var/loki}", ""), ("Seconds: 300", "Seconds: 1")]);

    assert_plan(&request(&old, &edit(&old, &[RESTART])), PlanVerdict::Worse, "killed after 1 second");
}

#[test]
fn a_later_period_in_a_bucket_does_not_save_the_chunks_in_a_pod() {
    let storage = "    schema_config: {configs: [{object_store: filesystem}, {object_store: s3}]}
    storage_config: {filesystem: {directory: /var/loki/chunks}}
    memberlist:";
    let on_volume = edit(&base(), &[("    memberlist:", storage)]);
    let in_pod = edit(&on_volume, &[(", {name: data, mountPath: /var/loki}", "")]);
    let restart = |old: &str| request(old, &edit(old, &[RESTART]));

    assert_plan(&restart(&in_pod), PlanVerdict::Worse, "loses all stored logs");
    assert_plan(&restart(&on_volume), PlanVerdict::Safe, "one at a time");
}

#[test]
fn manifests_that_run_no_querier_are_not_said_to_survive_a_loss() {
    let plan = request("", &edit(&base(), &[("replicas: 2", "replicas: 0")])).preliminary_plan().unwrap();

    assert!(!plan.headline.contains("nothing fails"), "{}", plan.headline);
}

#[test]
fn a_claim_that_goes_with_a_single_binary_is_named() {
    let policy =
        "persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Delete}\n  serviceName";
    let old = edit(
        &base(),
        &[("-target=write", "-target=all"), ("replicas: 3", "replicas: 4"), ("serviceName", policy)],
    );
    let smaller = edit(&old, &[("replicas: 4", "replicas: 3")]);
    assert_plan(&request(&old, &smaller), PlanVerdict::Unknown, "delete a volume claim");
    let retained = edit(&smaller, &[("whenScaled: Delete", "whenScaled: Retain")]);
    assert!(!request(&old, &retained).preliminary_plan().unwrap().to_text().contains("volume claim"));

    let on_disk = edit(
        &old,
        &[("    memberlist:", "    schema_config: {configs: [{object_store: filesystem}]}\n    memberlist:")],
    );
    let renamed = edit(&on_disk, &[("name: writer,", "name: other,")]);
    assert_plan(&request(&on_disk, &renamed), PlanVerdict::Worse, "delete all logs");
}

#[test]
fn a_new_operator_needs_crds_that_no_upgrade_installs() {
    let role = "---\napiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata: {name: operator}\n\
                rules: [{resources: [zoneawarepoddisruptionbudgets], verbs: [list]}]\n";

    assert_plan(&request(&base(), &(base() + role)), PlanVerdict::Worse, "CRDs");
}

#[test]
fn what_is_not_understood_is_named_and_never_safe() {
    let policy =
        "---\napiVersion: cilium.io/v2\nkind: CiliumNetworkPolicy\nmetadata: {name: fence}\nspec: {a: b}\n";
    assert_plan(&request(&base(), &(base() + policy)), PlanVerdict::Unknown, "CiliumNetworkPolicy fence");
    assert_plan(&request(&(base() + policy), &(base() + policy)), PlanVerdict::Safe, "nothing changes");
    let without_config = [READER, WRITER].concat();
    assert_plan(
        &request(&without_config, &edit(&without_config, &[RESTART])),
        PlanVerdict::Unknown,
        "configuration of StatefulSet writer",
    );
    assert_change(&[("factor: 3", "factor: '${COPIES}'")], PlanVerdict::Unknown, "a variable decides");
    assert_change(&[("[gossip]", "[elsewhere]")], PlanVerdict::Unknown, "memberlist.join_members");
    assert_change(&[("replicas: 3", "replicas: ${PODS}")], PlanVerdict::Unknown, "how many pods");
    assert_change(
        &[("path_prefix: /var/loki", "path_prefix: /var/loki/new")],
        PlanVerdict::Unknown,
        "common.path_prefix",
    );
}

#[test]
fn a_service_that_clients_use_must_keep_its_pods() {
    let old = base()
        + "---\napiVersion: v1\nkind: Service\nmetadata: {name: push}\nspec: {selector: {app: writer}, ports: [{port: 3100}]}\n";
    for change in [
        ("{selector: {app: writer}", "{selector: {app: typo}"),
        ("port: 3100", "port: 80"),
        ("name: push", "name: other"),
    ] {
        assert_plan(&request(&old, &edit(&old, &[change])), PlanVerdict::Unknown, "Service push");
    }
}

#[test]
fn a_service_can_only_become_headless_when_it_is_created() {
    let with_service =
        |spec: &str| base() + "---\napiVersion: v1\nkind: Service\nmetadata: {name: s}\nspec: " + spec;
    let (headless, ordinary) = (with_service("{clusterIP: None}"), with_service("{type: ClusterIP}"));
    assert_plan(&request(&ordinary, &headless), PlanVerdict::Worse, "spec.clusterIP");
    assert_plan(&request(&headless, &ordinary), PlanVerdict::Safe, "no pod restarts");
}

#[test]
fn with_kafka_the_partitions_decide() {
    let kafka =
        "    querier: {query_partition_ingesters: true}\n    ingester: {kafka_ingestion: {enabled: true}, ";
    let old = edit(&base(), &[("    ingester: {", kafka), ("replicas: 3", "replicas: 9")]);
    assert_plan(
        &request(&old, &edit(&old, &[("replicas: 9", "replicas: 8")])),
        PlanVerdict::Worse,
        "partition 8 stays Active",
    );
    assert_plan(&request(&old, &edit(&old, &[RESTART])), PlanVerdict::Unknown, "Kafka");
}

#[test]
fn new_ingesters_need_the_volume_and_the_secret_of_the_old_ones() {
    let single = edit(WRITER, &[("writer", "single"), ("-target=write", "-target=all")]);
    let (pods, _) = single.split_once("  volumeClaimTemplates:").unwrap();
    let without_claim = edit(pods, &[("volumes: [", "volumes: [{name: data, emptyDir: {}}, ")]);
    assert_plan(
        &request(&base(), &(base() + &without_claim)),
        PlanVerdict::Worse,
        "the new ingesters have no volume",
    );

    let with_secret = edit(
        &base(),
        &[("          args:", "          envFrom: [{secretRef: {name: bucket}}]\n          args:")],
    );
    assert_plan(
        &request(&with_secret, &(with_secret.clone() + &single)),
        PlanVerdict::Unknown,
        "lack the Secret",
    );
}

#[test]
fn simple_scalable_mode_is_left_in_stages() {
    let monolith = edit(
        WRITER,
        &[("writer", "single"), ("-target=write", "-target=all"), ("Seconds: 300", "Seconds: 20")],
    );
    let (both, last) = (base() + &monolith, [CONFIG, &monolith].concat());
    let joined = request(&base(), &both).plan().unwrap();
    assert!(joined.verdict == PlanVerdict::Safe && joined.rollout.is_some(), "{}", joined.to_text());
    let all_at_once = request(&both, &last).plan().unwrap();
    assert!(
        all_at_once.verdict == PlanVerdict::Worse && all_at_once.order[0].contains("writer"),
        "{}",
        all_at_once.to_text()
    );
    assert!(
        all_at_once.rollout.unwrap().seconds < 100,
        "the old pods have their own grace period to leave the ring"
    );
    assert_plan(&request(&base(), &last), PlanVerdict::Worse, "Move in stages");
    assert_change(&[("loki:3.5.1", "loki:4.0.0")], PlanVerdict::Worse, "Loki 4");
}

#[test]
fn the_pods_behind_the_gateway_must_stay() {
    let gateway = "---\napiVersion: v1\nkind: Service\nmetadata: {name: push}\nspec: {selector: {app: writer}}\n\
        ---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: g}\ndata: {nginx.conf: 'proxy_pass http://push.logs:3100;'}\n\
        ---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {name: g}\n\
        spec: {template: {spec: {containers: [{image: nginx}], volumes: [{name: c, configMap: {name: g}}]}}}\n";
    let others = edit(WRITER, &[("writer", "single"), ("-target=write", "-target=all")]) + gateway;
    let drained = edit(&base(), &[("replicas: 3", "replicas: 0")]);
    assert_plan(
        &request(&(base() + &others), &(drained + &others)),
        PlanVerdict::Worse,
        "still sends requests to Service push",
    );
}

fn with_gateway(upstream: &str) -> String {
    let service = |name| {
        format!(
            "---\napiVersion: v1\nkind: Service\nmetadata: {{name: {name}}}\nspec: {{selector: {{app: {name}}}}}\n"
        )
    };
    let idle = edit(
        WRITER,
        &[("writer", "idle"), ("-target=write", "-target=distributor"), ("replicas: 3", "replicas: 0")],
    );
    let gateway = format!(
        "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: g}}\n\
         data: {{nginx.conf: \"location = /loki/api/v1/push {{\\n proxy_pass http://{upstream}.svc:3100;\\n}}\"}}\n\
         ---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: g}}\n\
         spec: {{template: {{spec: {{containers: [{{image: nginx}}], volumes: [{{name: c, configMap: {{name: g}}}}]}}}}}}\n"
    );
    [base(), idle, service("writer"), service("idle"), gateway].concat()
}

#[test]
fn the_gateway_must_not_move_to_an_address_without_pods() {
    let old = with_gateway("writer.logs");
    for (upstream, verdict, phrase) in [
        ("idle.logs", PlanVerdict::Worse, "pushes depend on Service idle, which has no pods"),
        ("distributor.logs", PlanVerdict::Unknown, "the manifests have no pods for it"),
        ("writer.other-namespace", PlanVerdict::Unknown, "the manifests have no pods for it"),
    ] {
        assert_plan(&request(&old, &with_gateway(upstream)), verdict, phrase);
    }

    let elsewhere = with_gateway("writer.other-namespace");
    assert_plan(&request(&elsewhere, &edit(&elsewhere, &[RESTART])), PlanVerdict::Safe, "stays available");
}

#[test]
fn queries_must_not_move_to_a_scheduler_without_pods() {
    let old = with_gateway("writer.logs");
    let new = edit(&old, &[("-target=read", "-target=read, -frontend.scheduler-address=idle.logs.svc:9095")]);

    assert_plan(&request(&old, &new), PlanVerdict::Worse, "queries depend on Service idle");
}

#[test]
fn the_pods_must_keep_what_the_settings_of_their_store_rely_on() {
    let old = edit(
        &base(),
        &[
            ("    memberlist:", "    storage_config: {aws: {endpoint: '${STORE}'}}\n    memberlist:"),
            ("-target=write]", "-target=write, -config.expand-env=true]"),
            (
                "          args:",
                "          env: [{name: STORE, value: first}]\n          envFrom: [{secretRef: {name: keys}}]\n          args:",
            ),
        ],
    );
    for (change, verdict, phrase) in [
        ((", -config.expand-env=true", ""), PlanVerdict::Worse, "writer doesn’t replace the variables"),
        (("value: first", "value: second"), PlanVerdict::Unknown, "the variable in endpoint changes"),
        (
            ("-target=read", "-target=read, -s3.endpoint=other"),
            PlanVerdict::Unknown,
            "-s3.endpoint changes for the reader pods",
        ),
        (("[{secretRef: {name: keys}}]", "[]"), PlanVerdict::Unknown, "lack the Secret"),
    ] {
        assert_plan(&request(&old, &edit(&old, &[change])), verdict, phrase);
    }

    let rotated = edit(&old, &[("name: keys", "name: new-keys")]);
    assert!(!request(&old, &rotated).preliminary_plan().unwrap().to_text().contains("lack the Secret"));
}

#[test]
fn planted_secrets_reach_no_output_and_no_link() {
    let with_secrets = |secret: &str| {
        let edits = [
            ("    memberlist:", &*format!("    storage_config: {{aws: {{s3: 's3://me:{secret}@host/b', secret_access_key: {secret}}}}}\n    memberlist:")),
            ("          args: [", &*format!("          env: [{{name: KEY, value: {secret}}}]\n          args: [-s3.secret-access-key={secret}, ")),
            ("checksum: one", &*format!("token: {secret}, {secret}: x")),
        ]
        .map(|(from, to)| (from, to.to_owned()));
        edits.iter().fold(base(), |text, (from, to)| edit(&text, &[(from, to)]))
            + &format!(
                "---\napiVersion: v1\nkind: Secret\nmetadata: {{name: keys}}\nstringData: {{replicas: {secret}}}\n"
            )
    };
    for (old, new) in
        [(with_secrets("plantedA"), with_secrets("plantedB")), (base(), with_secrets("plantedB"))]
    {
        let request = request(&old, &new);
        let response = crate::respond(&serde_json::json!({ "plan": request, "first": true }).to_string());
        assert!(response.contains("Secret keys") && !response.contains("planted"), "{response}");
        assert_eq!(request.to_link(), None);
    }
}

#[test]
fn a_list_and_a_configuration_in_a_secret_are_read() {
    let secret = edit(CONFIG, &[("ConfigMap", "Secret"), ("\ndata:", "\nstringData:")]);
    let workloads = edit(&[READER, WRITER].concat(), &[("configMap: {name:", "secret: {secretName:")]);
    let items = ringside_config::manifests::yaml::parse_documents(&(secret + &workloads)).unwrap();
    let items: Vec<_> = items.iter().map(ringside_config::manifests::yaml::Node::to_yaml).collect();
    let list = format!("apiVersion: v1\nkind: List\nitems: [{}]\n", items.join(", "));
    assert_plan(&request(&list, &edit(&list, &[("one", "two")])), PlanVerdict::Safe, "one at a time");
}

#[test]
fn oversized_and_mismatched_inputs_are_refused() {
    let error = |old: &str, new: &str| request(old, new).preliminary_plan().unwrap_err().to_string();
    assert!(error(&base(), &" ".repeat(MAX_MANIFEST_BYTES + 1)).contains("at most 32 MiB"));
    assert!(error("write: {replicas: 3}", &base()).contains("compare two files of one kind"));
}

#[test]
fn too_many_workloads_are_refused_before_the_rest_is_parsed() {
    let workloads = "---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {}\n".repeat(2_010);
    let error = request(&base(), &(workloads + "---\n[unclosed")).preliminary_plan().unwrap_err();
    assert!(matches!(error, PlanError::Value { name: "new", .. }), "{error}");
}

#[test]
fn the_chart_and_its_version_come_from_the_files_that_name_them() {
    let (registry, site) = ("oci://registry.example/charts/loki", Some("https://charts.example"));
    for (text, chart, repository) in [
        (
            "{apiVersion: v1, kind: OCIRepository, spec: {url: 'oci://registry.example/charts/loki', ref: {tag: 1.2.3}}}",
            registry,
            None,
        ),
        (
            "{apiVersion: v2, kind: HelmRelease, spec: {chart: {spec: {chart: loki, version: 1.2.3, sourceRef: {name: r}}}}}\n---\n\
             {apiVersion: v1, kind: HelmRepository, metadata: {name: r}, spec: {url: 'https://charts.example'}}",
            "loki",
            site,
        ),
        (
            "{apiVersion: v1, kind: Application, spec: {source: {repoURL: registry.example/charts, chart: loki, targetRevision: 1.2.3}}}",
            registry,
            None,
        ),
        ("helmCharts: [{name: loki, repo: 'https://charts.example', version: 1.2.3}]", "loki", site),
        (
            "{apiVersion: v2, dependencies: [{name: loki, repository: 'https://charts.example', version: 1.2.3}]}",
            "loki",
            site,
        ),
    ] {
        let input = HelmInput::read(&[text]).unwrap();
        let found = (
            input.chart.as_deref(),
            input.repository.as_deref(),
            input.version.as_deref(),
            &*input.other_objects,
        );
        assert_eq!(found, (Some(chart), repository, Some("1.2.3"), ""), "{text}");
    }
}

#[test]
fn what_surrounds_the_release_is_compared_as_it_is() {
    let release =
        |name: &str| format!("{{apiVersion: v2, kind: HelmRelease, metadata: {{name: {name}}}}}\n---\n");
    let two_releases = HelmInput::read(&[&(release("loki") + &release("loki-audit"))]).unwrap();
    assert!(
        two_releases.release_name.unwrap() == "loki" && two_releases.other_objects.contains("loki-audit")
    );
    let kustomization = HelmInput::read(&["{namespace: moved, helmCharts: [{name: loki}]}"]).unwrap();
    assert!(kustomization.other_objects.contains("moved"));
}

#[test]
fn values_that_a_wrapper_only_names_are_missing_until_a_layer_gives_them() {
    let release = "{apiVersion: v2, kind: HelmRelease, metadata: {name: loki}, spec: {valuesFrom: [{kind: Secret, name: more}]}}";
    assert_eq!(HelmInput::read(&[release]).unwrap().missing, [MissingInput::Values("Secret more".into())]);
    assert_eq!(HelmInput::read(&["a: 1", release]).unwrap().missing, []);
    let umbrella =
        HelmInput::read(&["logs: {a: 1}", "{apiVersion: v2, dependencies: [{name: loki, alias: logs}]}"])
            .unwrap();
    assert_eq!(umbrella.layers, [ValuesLayer::Yaml("{\"a\": 1}".into())]);
    let alone = HelmInput::read(&["loki: {loki: 1}"]).unwrap();
    assert_eq!(alone.layers, [ValuesLayer::Yaml("{\"loki\": 1}".into())]);
}

#[test]
fn a_removed_key_is_found_in_a_configuration_with_as_many_sections_as_the_chart_writes() {
    let sections = "analytics bloom_build bloom_gateway chunk_store_config compactor distributor frontend frontend_worker \
                    index_gateway ingester_client limits_config pattern_ingester query_range query_scheduler ruler server tracing";
    let sections: String =
        sections.split_whitespace().map(|section| format!("    {section}: {{}}\n")).collect();
    let old = edit(&base(), &[("    common:", &format!("{sections}    common:"))]);
    let new = edit(&old, &[RESTART, ("    common:", "    querier: {query_timeout: 5m}\n    common:")]);
    assert_plan(&request(&old, &new), PlanVerdict::Worse, "querier.query_timeout");
}

#[test]
fn an_object_that_kubernetes_finds_invalid_blocks_the_change() {
    let image = "- image: grafana/loki:3.5.1";
    let resources = |request: &str| {
        format!("{image}\n          resources: {{requests: {{memory: {request}}}, limits: {{memory: 1Gi}}}}")
    };
    assert_change(&[(image, &resources("1.1G"))], PlanVerdict::Worse, "memory is above its limit");
    assert_change(&[(image, &resources("1024Mi"))], PlanVerdict::Safe, "--dry-run=server");
    assert_change(
        &[("{name: data, mountPath", "{name: date, mountPath")],
        PlanVerdict::Worse,
        "names no volume",
    );
    assert_change(
        &[("{labels: {app: writer}", "{labels: {app: writer, team: a b}")],
        PlanVerdict::Worse,
        "A label’s name or value",
    );
    assert_change(
        &[("replicas: 2", "replicas: 2\n  strategy: {type: Recreate}")],
        PlanVerdict::Worse,
        "server-side apply",
    );
    for (kind, old, new, phrase) in [
        (
            "HorizontalPodAutoscaler",
            "minReplicas: 2, maxReplicas: 3",
            "minReplicas: 4, maxReplicas: 3",
            "above the maximum",
        ),
        ("PodDisruptionBudget", "maxUnavailable: 1", "maxUnavailable: 1, minAvailable: 1", "not both"),
        ("Service", "clusterIP: 10.0.0.1", "clusterIP: 10.0.0.2", "spec.clusterIP"),
    ] {
        let with = |spec| format!("{}---\n{{kind: {kind}, metadata: {{name: x}}, spec: {{{spec}}}}}", base());
        assert_plan(&request(&with(old), &with(new)), PlanVerdict::Worse, phrase);
    }
}

#[test]
fn a_changed_field_of_the_ingesters_or_their_autoscaler_is_understood_or_a_question() {
    assert_change(
        &[("replicas: 3", "replicas: 3\n  ordinals: {start: 3}")],
        PlanVerdict::Worse,
        "ordinals.start",
    );
    assert_change(
        &[("replicas: 3", "replicas: 3\n  reserveOrdinals: [1]")],
        PlanVerdict::Unknown,
        "StatefulSet writer",
    );
    let keda = edit(AUTOSCALER, &[("HorizontalPodAutoscaler", "ScaledObject"), ("Replicas", "ReplicaCount")]);
    let paused =
        ("{name: writer}", "{name: writer, annotations: {autoscaling.keda.sh/paused-replicas: '0'}}");
    let idle = ("minReplicaCount", "idleReplicaCount: 0, minReplicaCount");
    for (change, verdict, phrase) in
        [(paused, PlanVerdict::Worse, "no ingester"), (idle, PlanVerdict::Unknown, "ScaledObject writer")]
    {
        assert_plan(&request(&(base() + &keda), &(base() + &edit(&keda, &[change]))), verdict, phrase);
        assert_plan(&request(&base(), &(base() + &edit(&keda, &[change]))), verdict, phrase);
    }
}

#[test]
fn zones_in_separate_rollout_groups_restart_together() {
    let operator = "---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: operator}, spec: {template: {spec: {containers: [{image: rollout-operator}]}}}}\n";
    let cluster = |groups: [&str; 3]| {
        let zones = groups.iter().enumerate().map(|(zone, group)| {
            edit(
                WRITER,
                &[
                    (
                        "{name: writer,",
                        &format!("{{name: writer-{zone}, labels: {{rollout-group: {group}}},"),
                    ),
                    ("replicas: 3", "replicas: 1\n  updateStrategy: {type: OnDelete}"),
                    ("-target=write", &format!("-target=write, -ingester.availability-zone=z{zone}")),
                ],
            )
        });
        let config = edit(
            CONFIG,
            &[("factor: 3", "factor: 3, ring: {zone_awareness_enabled: true, kvstore: {store: memberlist}}")],
        );
        let old = config + READER + operator + &zones.collect::<String>();
        request(&old, &edit(&old, &[RESTART]))
    };
    assert_plan(&cluster(["a", "a", "a"]), PlanVerdict::Safe, "one zone after the other");
    assert_plan(&cluster(["a", "b", "c"]), PlanVerdict::Worse, "at the same time");
    let regrouped = request(&cluster(["a", "a", "a"]).old, &cluster(["a", "a", "c"]).old);
    assert_plan(&regrouped, PlanVerdict::Worse, "the zones restart at the same time");
}

#[test]
fn a_strategy_that_restarts_several_ingesters_at_once_fails_before_any_restart() {
    let strategy = "updateStrategy: {rollingUpdate: {maxUnavailable: 3}}\n  serviceName:";
    assert_change(&[("serviceName:", strategy)], PlanVerdict::Worse, "3 pods of StatefulSet writer");
}

#[test]
fn a_flaw_that_runs_today_hides_no_new_one() {
    let old = edit(&base(), &[("{name: data, mountPath", "{name: patched, mountPath")]);
    let resources = "resources: {requests: {cpu: 2}, limits: {cpu: 1}}\n          args: [-config.file=/etc/loki/loki.yaml, -target=write";
    let new = edit(&old, &[("args: [-config.file=/etc/loki/loki.yaml, -target=write", resources)]);
    assert_plan(&request(&old, &new), PlanVerdict::Worse, "above its limit");
}

#[test]
fn an_ingress_may_get_other_annotations_but_not_another_class() {
    let with = |annotation| {
        format!("{}---\n{{kind: Ingress, metadata: {{name: x, annotations: {{{annotation}}}}}}}", base())
    };
    assert_plan(&request(&with("owner: a"), &with("owner: b")), PlanVerdict::Safe, "Ingress x");
    assert_plan(
        &request(&with("owner: a"), &with("kubernetes.io/ingress.class: b")),
        PlanVerdict::Unknown,
        "Ingress x",
    );
}

#[test]
fn pods_that_already_restart_together_are_a_cost_of_every_restart() {
    let gate = crate::Gate::new(crate::FailOn::Worse, Vec::new());
    let together =
        edit(&base(), &[("replicas: 2", "replicas: 2\n  strategy: {rollingUpdate: {maxUnavailable: 2}}")]);
    let new = edit(&together, &[("loki:3.5.0", "loki:3.5.2")]);
    for (old, verdict) in [(together, PlanVerdict::Safe), (base(), PlanVerdict::Worse)] {
        let review = request(&old, &new).review(&gate).unwrap();
        assert_eq!(review.to_json()["findings"][0]["key"], "down-together");
        assert_eq!(review.gated_verdict(), verdict);
    }
}

#[test]
fn one_file_of_manifests_does_not_pass_if_it_cannot_work() {
    let alone =
        |edits: &[_], verdict, phrase| assert_plan(&request("", &edit(&base(), edits)), verdict, phrase);
    alone(&[("replicas: 3", "replicas: 0")], PlanVerdict::Worse, "Every push or query fails");
    alone(&[("replicas: 3", "replicas: 1"), (CONFIG, "")], PlanVerdict::Unknown, "seem to fail");
    alone(&[("{name: data, mountPath", "{name: date, mountPath")], PlanVerdict::Worse, "Kubernetes refuses");
}

#[test]
fn removing_a_quorum_of_ingesters_without_a_flush_can_lose_logs() {
    let with = |replicas| edit(&base(), &[("shutdown: true", "shutdown: false"), ("replicas: 3", replicas)]);
    assert_plan(&request(&with("replicas: 5"), &with("replicas: 3")), PlanVerdict::Worse, "can be missing");
    assert_plan(&request(&with("replicas: 12"), &with("replicas: 11")), PlanVerdict::Safe, "ingesters leave");
}

#[test]
fn an_ingress_may_gain_a_host_but_not_lose_one() {
    let with = |rules| {
        format!("{}---\n{{kind: Ingress, metadata: {{name: x}}, spec: {{rules: [{rules}]}}}}", base())
    };
    let (one, two) = (with("{host: a}"), with("{host: a}, {host: b}"));
    assert_plan(&request(&one, &two), PlanVerdict::Safe, "Ingress x");
    for new in [one, base()] {
        assert_plan(&request(&two, &new), PlanVerdict::Unknown, "Ingress x goes away, or changes a host");
    }
}

#[test]
fn repeated_volumes_stray_keys_and_broken_placement_rules_block_the_change() {
    let grace = "terminationGracePeriodSeconds: 300";
    let term = "affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{podAffinityTerm: {topologyKey: KEY}}]}}";
    let spread = "topologySpreadConstraints: [{topologyKey: zone, labelSelector: {matchLabels: {app: '{{ .Release.Name }}'}}}]";
    for (edit, phrase) in [
        (("volumes: [", "volumes: [{name: c, configMap: {name: settings}}, "), "the same name"),
        (
            ("{name: data, mountPath", "{name: data, mountPath: /var/loki}, {name: data, mountPath"),
            "the same path",
        ),
        ((grace, &term.replace("KEY", "''")), "no topologyKey"),
        (
            ("- image: grafana/loki:3.5.1", "- resources: {cpu: 1}\n          image: grafana/loki:3.5.1"),
            "under resources",
        ),
        ((grace, spread), "A label’s name or value"),
    ] {
        assert_change(&[edit], PlanVerdict::Worse, phrase);
    }
    assert_change(&[(grace, term)], PlanVerdict::Safe, "--dry-run=server");
}

#[test]
fn a_chart_that_renders_no_loki_pod_is_not_taken_for_its_configuration() {
    let service =
        "---\n# Source: loki/templates/service-memberlist.yaml\n{kind: Service, metadata: {name: gossip}}\n";
    let empty = format!("{CONFIG}{service}");
    assert_plan(&request("", &empty), PlanVerdict::Worse, "0 ingesters");
    assert_plan(&request(&base(), &empty), PlanVerdict::Worse, "run no ingester");
}
