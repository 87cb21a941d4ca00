//! Each given file, document, release, patch and `--set` is used, or else named.

use ringside_cluster::facts::{ChunkStore, ClusterFacts};
use ringside_config::setup::{LayersError, SetupFile, read_layers, read_setup};

use super::reading::ClusterReading;
use crate::WhatIfQuery;
use crate::survives::summary::Summary;
use crate::survives::tests::upgrade_row;

const ONE_POD: &str = include_str!("../../../../../tests/fixtures/clusters/one-pod.yaml");
const MANIFESTS: &str = include_str!("../../../../../tests/fixtures/clusters/manifests.yaml");
const NO_VOLUME: &str = "{singleBinary: {persistence: {enabled: false}}}";

fn facts(files: &[(&str, &str)]) -> ClusterFacts {
    ClusterReading::of_files(files).unwrap().facts.unwrap()
}

fn headline(files: &[(&str, &str)]) -> String {
    Summary::of_files(files).unwrap().headline
}

fn indent(text: &str, spaces: usize) -> String {
    text.replace('\n', &format!("\n{}", " ".repeat(spaces)))
}

fn flux_release(namespace: &str) -> String {
    format!(
        "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {{name: loki, namespace: {namespace}}}\n\
         spec:\n  chart: {{spec: {{chart: loki, version: 6.55.0}}}}\n  values:\n    {}\n",
        indent(ONE_POD, 4)
    )
}

fn flux_patch(values: &str) -> String {
    format!(
        "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {{name: loki}}\nspec: {{values: {values}}}\n"
    )
}

#[track_caller]
fn assert_is_named(files: &[(&str, &str)], name: &str) {
    let unread = facts(files).unread_names();
    assert!(unread.iter().any(|unread| unread.contains(name)), "{unread:?}");
    assert!(headline(files).contains("read"), "{}", headline(files));

    let mut query = WhatIfQuery::new("survives").unwrap();
    ClusterReading::of_files(files).unwrap().apply(&mut query, &[]).unwrap();
    assert_ne!(upgrade_row(&query).1, "Safe");
}

#[test]
fn a_second_release_is_named() {
    let both = format!("{}---\n{}", flux_release("staging"), flux_release("production"));
    assert_is_named(&[("releases.yaml", &both)], "the other release");
}

#[test]
fn a_release_that_is_not_installed_is_left_out() {
    let helmfile = format!(
        "releases:\n  - {{name: old, chart: grafana/loki, installed: false, values: [{NO_VOLUME}]}}\n  \
         - {{name: loki, chart: grafana/loki, version: 6.55.0, values: [values.yaml]}}\n"
    );
    let facts = facts(&[("helmfile.yaml", &helmfile), ("values.yaml", ONE_POD)]);
    assert_eq!((facts.durability.has_volumes().known(), facts.unread), (Some(true), Vec::new()));
}

#[test]
fn a_file_with_another_name_does_not_stand_in_for_a_missing_one() {
    let helmfile = "releases:\n  - {name: loki, chart: grafana/loki, version: 6.55.0, values: [base.yaml, production.yaml]}\n";
    let files = [
        ("helmfile.yaml", helmfile),
        ("base.yaml", ONE_POD),
        ("staging.yaml", "singleBinary: {replicas: 1}"),
    ];
    assert_is_named(&files, "production.yaml");
    assert_is_named(&files, "staging.yaml");
}

#[test]
fn the_set_flag_of_a_script_is_read_and_an_unknown_argument_is_named() {
    let script =
        |rest| format!("#!/bin/sh\nhelm upgrade -i loki grafana/loki --wait \\\n  -f values.yaml {rest}\n");

    let read = facts(&[
        ("up.sh", &script("--set 'a=b;c,gateway.replicas=2' --set d=$(cat e)")),
        ("values.yaml", ONE_POD),
    ]);
    assert_eq!((read.gateway_pods.known(), read.unread), (Some(2), Vec::new()));

    for (rest, name) in
        [("--set-json x=1", "--set-json"), ("--set $PAIR", "--set"), ("\"$@\"", "further arguments")]
    {
        assert_is_named(&[("up.sh", &script(rest)), ("values.yaml", ONE_POD)], name);
    }
}

#[test]
fn config_does_not_take_a_script_for_a_cluster_of_its_own() {
    let script =
        "helm upgrade loki grafana/loki -f values.yaml --set singleBinary.persistence.enabled=false\n";
    let files = [("install.sh", script), ("values.yaml", ONE_POD)];
    let setup = read_setup(&files.map(|(name, text)| SetupFile::read(name, text).unwrap()));

    assert_eq!(setup.facts.unwrap().durability.has_volumes().known(), Some(false));
    assert!(setup.reports[0].examined.effective.is_empty());
}

/// The winning layer turns the volume off, so "on" is the only wrong answer.
#[track_caller]
fn assert_is_applied_or_named(files: &[(&str, &str)]) {
    let facts = facts(files);
    assert_ne!(facts.durability.has_volumes().known(), Some(true));
    assert!(facts.durability.has_volumes().known() == Some(false) || !facts.unread.is_empty());
}

#[test]
fn a_patch_of_an_argo_application_counts() {
    let application = |helm: &str| {
        format!(
            "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: loki}}\nspec:\n  source:\n{helm}\n"
        )
    };
    let base = application(&format!(
        "    chart: loki\n    targetRevision: 6.55.0\n    helm:\n      valuesObject:\n        {}",
        indent(ONE_POD, 8)
    ));
    let patch = application(&format!("    helm: {{valuesObject: {NO_VOLUME}}}"));
    let kustomization = "kind: Kustomization\nresources: [app.yaml]\npatches: [{path: patch.yaml}]\n";
    let files = [("app.yaml", &*base), ("patch.yaml", &patch), ("kustomization.yaml", kustomization)];

    assert_is_applied_or_named(&files);
    assert_is_applied_or_named(&files[..2]);
}

#[test]
fn a_patch_that_repeats_the_chart_counts_even_before_its_base() {
    let base = flux_release("logs").replace("replicas: 1", "replicas: 1\n      persistence: {enabled: true}");
    let patch = format!(
        "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {{name: loki, namespace: logs}}\n\
         spec: {{chart: {{spec: {{chart: loki, version: 6.55.0}}}}, values: {NO_VOLUME}}}\n"
    );
    let kustomization = "kind: Kustomization\nresources: [release.yaml]\npatches: [{path: patch.yaml}]\n";
    let files = [("patch.yaml", &*patch), ("release.yaml", &base), ("kustomization.yaml", kustomization)];

    assert_is_applied_or_named(&files);
    assert_is_applied_or_named(&files[..2]);
}

#[test]
fn the_set_template_of_a_helmfile_counts() {
    let helmfile = "releases:\n  - name: loki\n    chart: grafana/loki\n    version: 6.55.0\n    values: [values.yaml]\n    \
                    setTemplate: [{name: singleBinary.persistence.enabled, value: false}]\n";
    assert_is_applied_or_named(&[("helmfile.yaml", helmfile), ("values.yaml", ONE_POD)]);
}

#[test]
fn patches_that_are_not_applied_are_named() {
    let kustomization = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: apps}\n\
                         spec: {patches: [{patch: x, target: {kind: HelmRelease}}]}\n";
    assert_is_named(&[("release.yaml", &flux_release("logs")), ("apps.yaml", kustomization)], "patches");
}

#[test]
fn patches_apply_in_the_order_of_their_kustomization_and_without_one_their_order_is_named() {
    let (release, off) = (flux_release("logs"), flux_patch(NO_VOLUME));
    let on = off.replace("false", "true");
    let kustomization =
        "kind: Kustomization\nresources: [release.yaml]\npatches: [{path: on.yaml}, {path: off.yaml}]\n";
    let files = [
        ("off.yaml", &*off),
        ("on.yaml", &on),
        ("release.yaml", &release),
        ("kustomization.yaml", kustomization),
    ];

    assert_eq!(facts(&files).durability.has_volumes().known(), Some(false));
    assert_is_named(&files[..3], "the order");
}

#[test]
fn a_tool_that_the_reader_does_not_know_is_named() {
    let set = "apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {name: logs}\n\
               spec: {template: {spec: {source: {chart: loki, helm: {valueFiles: [values.yaml]}}}}}\n";
    assert_is_named(&[("set.yaml", set), ("values.yaml", ONE_POD)], "ApplicationSet");
}

#[test]
fn a_wrapper_chart_passes_its_globals_on() {
    let chart = "name: logs\ndependencies: [{name: loki, version: 6.55.0}]\n";
    let values = "global: {extraArgs: [-ingester.wal-enabled=false]}\nloki: {deploymentMode: SimpleScalable, write: {replicas: 3}}\n";
    assert_eq!(
        facts(&[("Chart.yaml", chart), ("values.yaml", values)]).durability.has_wal.known(),
        Some(false)
    );
}

#[test]
fn terraform_labels_need_no_quotes() {
    let quoted = include_str!("../../../../../tests/fixtures/clusters/values-and-set.tf");
    let bare = quoted.replace("\"helm_release\"", "helm_release");
    assert_ne!(bare, quoted);
    assert_eq!(facts(&[("main.tf", &bare)]), facts(&[("main.tf", quoted)]));
}

#[test]
fn manifests_give_the_volumes_and_the_probes_and_a_claim_beside_them_changes_nothing() {
    let claim = "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: loki}\nspec: {accessModes: [ReadWriteOnce]}\n";
    let read = facts(&[("loki.yaml", MANIFESTS), ("claim.yaml", claim)]);

    assert_eq!(read.durability.has_volumes().known(), Some(true));
    assert_eq!(read.durability.chunks().known(), Some(ChunkStore::OnVolume));
    assert_eq!(read.readiness_delay_secs.known(), Some(20));
    assert_eq!(read, facts(&[("loki.yaml", MANIFESTS)]));

    let without_claim = MANIFESTS.replace("persistentVolumeClaim: {claimName: loki}", "emptyDir: {}");
    assert_eq!(headline(&[("loki.yaml", &without_claim)]), "Each upgrade loses all stored logs.");
}

#[test]
fn chunks_that_other_pods_cannot_read_are_in_the_headline() {
    let values =
        "# helm.sh/chart: loki-distributed-0.80.6\ningester: {replicas: 1, persistence: {enabled: true}}";
    assert!(headline(&[("values.yaml", values)]).contains("Queries may lack your stored logs"));
}

#[test]
fn an_operators_resource_is_not_taken_for_helm_values() {
    let stack = "apiVersion: loki.grafana.com/v1\nkind: LokiStack\nmetadata: {name: logs}\n\
                 spec: {template: {ingester: {replicas: 2}}}\n";
    assert!(ClusterReading::of_files(&[("stack.yaml", stack)]).is_err());
}

#[test]
fn the_only_pod_gets_no_requests_before_its_first_readiness_probe() {
    let late = MANIFESTS.replace("initialDelaySeconds: 20", "initialDelaySeconds: 200");
    let mut query = WhatIfQuery::new("survives").unwrap();
    ClusterReading::of_files(&[("loki.yaml", &late)]).unwrap().apply(&mut query, &[]).unwrap();
    let (outcomes, _) = upgrade_row(&query.with(&[("unready_pods", "off")]));
    assert!((200..240).contains(&outcomes[0].pushes.failing_seconds), "{outcomes:?}");
}

#[test]
fn a_replay_that_outlasts_the_liveness_probe_never_ends() {
    let stack = include_str!("../../../../../tests/fixtures/clusters/stack-with-volume.yaml");
    let headline = |replay: &str| {
        let mut query = WhatIfQuery::new("survives").unwrap();
        ClusterReading::of_files(&[("values.yaml", stack)]).unwrap().apply(&mut query, &[]).unwrap();
        query.with(&[("wal_replay", replay)]).answer().unwrap().headline
    };
    assert!(headline("120").contains("never becomes Ready"), "{}", headline("120"));
    assert!(!headline("10").contains("never"), "{}", headline("10"));
}

#[test]
fn a_single_binary_without_persistence_only_starts_with_the_chart_of_the_community() {
    let reading = ClusterReading::of_files(&[("values.yaml", ONE_POD), ("own.yaml", NO_VOLUME)]).unwrap();
    let rule = |chart| Some(reading.with_chart(chart).unwrap().facts?.stopped_by?.rule);
    assert_eq!(rule("6.55.0").unwrap(), "READ-ONLY");
    assert_eq!(rule("7.3.0").unwrap(), "READ-ONLY");
    assert_eq!(rule("18.11.0"), None);
}

#[test]
fn nobody_is_told_to_turn_on_persistence_that_is_on() {
    let files = [("values.yaml", ONE_POD), ("own.yaml", "loki: {commonConfig: {path_prefix: /srv}}")];
    let advice = facts(&files).stopped_by.unwrap().words.explanation;
    assert!(advice.contains("below /var/loki") && !advice.contains("persistence"), "{advice}");
}

#[test]
fn a_read_only_container_in_manifests_needs_a_mount_for_its_wal() {
    let mounted =
        MANIFESTS.replace("args:", "securityContext: {readOnlyRootFilesystem: true}\n          args:");
    let unmounted = mounted.replace("mountPath: /data", "mountPath: /srv");
    assert_eq!(facts(&[("loki.yaml", &mounted)]).stopped_by, None);
    assert_eq!(facts(&[("loki.yaml", &unmounted)]).stopped_by.unwrap().rule, "READ-ONLY");
}

#[test]
fn before_chart_4_5_a_filesystem_alone_means_one_pod_without_a_gateway() {
    let values = "loki: {storage: {type: filesystem}, commonConfig: {replication_factor: 1}}";
    let reading = ClusterReading::of_files(&[("values.yaml", values)]).unwrap();
    let [older, newer] = ["4.4.2", "4.5.0"].map(|chart| reading.with_chart(chart).unwrap().facts.unwrap());
    assert_eq!((older.stopped_by, older.gateway_pods.known()), (None, Some(0)));
    assert_eq!(newer.stopped_by.unwrap().rule, "CHART-STORAGE");
}

#[test]
fn a_chart_yaml_gives_the_version_or_shows_that_the_chart_is_unknown() {
    let with = |chart| [("Chart.yaml", chart), ("values.yaml", "deploymentMode: SimpleScalable")];
    let copied = "{apiVersion: v2, name: loki, version: 6.20.0, home: 'https://grafana.github.io'}";
    let versions = facts(&with(copied)).files.charts.into_iter().map(|chart| chart.version.to_string());
    assert_eq!(Vec::from_iter(versions), ["6.20.0"]);

    let home_made = read_layers(&with("{apiVersion: v2, name: loki, version: 1.0.0}"));
    assert!(matches!(home_made, Err(LayersError::UnknownChart)));
    assert_eq!(
        facts(&with("{apiVersion: v2, name: logs, version: 1.0.0}")).unread_names(),
        ["the unknown chart logs"]
    );
}

#[test]
fn a_disruption_budget_only_counts_for_the_pods_that_it_selects() {
    let budget = |operator| {
        let text = format!(
            "{MANIFESTS}---\napiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {{name: a}}\n\
             spec: {{maxUnavailable: 0, selector: {{matchExpressions: [{{key: app, operator: {operator}, values: [db]}}]}}}}"
        );
        facts(&[("loki.yaml", &text)]).get("disruption_budget").known().unwrap()
    };
    assert_eq!(["In", "NotIn", "Exists", "DoesNotExist"].map(budget), ["none", "zero", "none", "zero"]);
}

#[test]
fn a_null_that_may_reach_loki_is_not_taken_for_its_default() {
    let layer = "loki: {structuredConfig: {ingester: {lifecycler: {ring: null}}}}";
    assert_eq!(facts(&[("values.yaml", ONE_POD), ("own.yaml", layer)]).replication_factor.known(), None);
}

#[test]
fn a_mode_in_a_variable_is_the_one_whose_pods_are_not_turned_off() {
    let values = ONE_POD.replace("SingleBinary", "${mode}") + "ingester: {replicas: 0}\n";
    assert_eq!(facts(&[("values.yaml", &values)]).get("mode").candidates(), ["single-binary"]);
}

#[test]
fn a_whole_release_without_a_schema_gets_no_table() {
    let release = "kind: HelmRelease
spec:
  chart: {spec: {chart: loki, version: 6.29.0}}
  values: {loki: {storage: {type: s3, bucketNames: {chunks: a, ruler: a, admin: a}}}}";
    assert_eq!(facts(&[("release.yaml", release)]).stopped_by.unwrap().rule, "CHART-SCHEMA");
}
