//! `plan` compares what the two clusters survive, and whether Loki still finds its stored logs.

use crate::cluster::{Printed, Project, THREE_WRITERS, edit};

const PERIOD: &str = "period: 24h}}\n";

fn plan(name: &str, old: &str, new: &str, options: &str) -> Printed {
    let project = Project::new(name, &[("old.yaml", old), ("new.yaml", new)]);
    project.run(format!("plan old.yaml new.yaml {options}").trim_end())
}

fn with_period(day: &str) -> String {
    let period = format!(
        "{PERIOD}      - {{from: \"{day}\", store: tsdb, schema: v13, object_store: s3, index: {{prefix: new_, {PERIOD}"
    );
    edit(&[(PERIOD, &period)])
}

#[test]
fn a_row_that_newly_loses_lines_fails_the_plan_until_it_is_accepted() {
    let two_writers = ("write: {replicas: 3}", "write: {replicas: 2}");
    let old = edit(&[two_writers, ("6.55.0", "18.11.0")]);
    let new = old.replace("factor: 3", "factor: 1");

    plan("one-copy", &old, &new, "--fail-on worse").exits(1).says("newly-lost (worse)").says("disk are lost");
    plan("one-copy", &old, &new, "--fail-on worse --accept newly-lost").exits(0);
    plan("one-copy", &new, &old, "--fail-on worse").omits("newly-lost");
}

#[test]
fn pinning_all_ingesters_to_one_node_fails_the_plan() {
    let old = edit(&[("write: {replicas: 3", "write: {affinity: null, replicas: 3")]);
    let new = old.replace("affinity: null", "affinity: null, nodeSelector: {kubernetes.io/hostname: node-1}");

    plan("one-node", &old, &new, "--fail-on worse").exits(1).says("All ingesters are then on one node");
}

#[test]
fn lines_that_are_only_hidden_for_a_while_get_a_warning_and_pass() {
    let old = edit(&[("factor: 3", "factor: 1")]);
    let new = edit(&[("write: {replicas: 3}", "write: {replicas: 9}")]);
    let project = Project::new("hidden", &[("old.yaml", &old), ("new.yaml", &new)]);

    project.run("plan old.yaml new.yaml").exits(0).says("but queries can lack recent logs for a while");
    assert_eq!(project.json("plan old.yaml new.yaml")["warnings"][0]["key"], "hidden-logs");
}

#[test]
fn a_change_that_puts_stored_logs_out_of_reach_fails_the_plan_until_it_is_accepted() {
    let two_periods = with_period("2025-06-01");
    for (old, new, phrase) in [
        (THREE_WRITERS, &*edit(&[("2024-04-01", "2024-05-01")]), "changes the schema period from 2024-04-01"),
        (THREE_WRITERS, &edit(&[("index_", "loki_")]), "changes the schema period from 2024-04-01"),
        (&two_periods, THREE_WRITERS, "changes the schema period from 2025-06-01"),
        (THREE_WRITERS, &two_periods, "from 2025-06-01 isn’t in the future"),
        (THREE_WRITERS, &edit(&[("chunks: logs", "chunks: other")]), "another bucket"),
    ] {
        plan("stored", old, new, "--fail-on worse").exits(1).says(phrase).says("Use --accept stored-logs if");
        plan("stored", old, new, "--fail-on worse --accept stored-logs").exits(0);
    }
}

#[test]
fn another_bucket_fails_the_plan_wherever_the_values_name_it() {
    let in_variable = edit(&[("chunks: logs", "chunks: \"${BUCKET}\"")])
        + "global: {extraArgs: [-config.expand-env=true], extraEnv: [{name: BUCKET, value: first}]}\n";
    let in_flag = format!("{THREE_WRITERS}global: {{extraArgs: [-s3.buckets=first]}}\n");
    let in_url = "auth_enabled: false\ncommon: {replication_factor: 1, ring: {kvstore: {store: inmemory}}}\n\
        storage_config: {aws: {s3: \"s3://id:hunter2@eu-west-1/first\"}}\n\
        schema_config: {configs: [{from: 2024-04-01, store: tsdb, schema: v13, object_store: s3, index: {period: 24h}}]}\n";

    for old in [&*in_variable, &in_flag, in_url] {
        let new = old.replace("first", "second");
        plan("bucket", old, &new, "--fail-on worse").exits(1).says("another bucket").omits("hunter2");
    }
}

#[test]
fn a_flag_or_a_variable_that_points_some_pods_at_another_store_is_a_question() {
    let old = edit(&[("chunks: logs", "chunks: \"${BUCKET}\"")])
        + "global: {extraArgs: [-config.expand-env=true], extraEnv: [{name: BUCKET, value: logs}]}\n";
    for (setting, phrase) in [
        ("extraArgs: [-s3.endpoint=other:9000]", "the flag -s3.endpoint changes for the read pods"),
        ("extraEnv: [{name: BUCKET, value: other}]", "the variable in chunks changes for the read pods"),
    ] {
        let new = old.replace("read: {replicas: 3", &format!("read: {{{setting}, replicas: 3"));
        plan("store-input", &old, &new, "--fail-on worse").exits(3).says(phrase);
        plan("store-input", &old, &new, "--fail-on worse --accept risky-setting").exits(0);
    }
}

#[test]
fn a_future_period_in_a_store_that_has_no_bucket_is_a_question() {
    let new = with_period("2999-01-01").replace("s3, index: {prefix: new_", "gcs, index: {prefix: new_");

    plan("no-bucket", THREE_WRITERS, &new, "--fail-on worse")
        .exits(3)
        .says("no bucket for the schema period from 2999-01-01");
}

#[test]
fn loki_4_also_refuses_the_old_shipper_in_the_structured_config() {
    let settings = "loki:\n  image: {tag: 4.0.0}\n  storage_config: {boltdb_shipper: null}\n  \
        structuredConfig: {storage_config: {boltdb_shipper: {cache_ttl: 1h}}}\n";

    plan("shipper", THREE_WRITERS, &edit(&[("loki:\n", settings)]), "").exits(1).says("KEY-REMOVED (worse)");
}

#[test]
fn moving_a_bucket_name_into_a_variable_keeps_the_stored_logs() {
    let new = edit(&[("chunks: logs", "chunks: \"${BUCKET}\"")])
        + "global: {extraArgs: [-config.expand-env=true], extraEnv: [{name: BUCKET, value: logs}]}\n";

    plan("same-bucket", THREE_WRITERS, &new, "--fail-on worse").omits("stored-logs");
}

#[test]
fn switching_on_the_charts_minio_puts_the_logs_in_another_store_out_of_reach() {
    let new = format!("{THREE_WRITERS}minio: {{enabled: true}}\n");

    plan("to-minio", THREE_WRITERS, &new, "--fail-on worse").exits(1).says("stored-logs (worse)");
}

#[test]
fn a_future_period_with_which_loki_does_not_start_fails_the_plan() {
    let future = with_period("2999-01-01");
    let listed_first = future.replace("2999-01-01", "LATER").replace("2024-04-01", "2999-01-01");
    let listed_first = listed_first.replace("LATER", "2024-04-01");
    let weekly = future.replace("new_, period: 24h", "new_, period: 168h");

    plan("order", THREE_WRITERS, &listed_first, "--fail-on worse").exits(1).says("SCHEMA-ORDER (worse)");
    plan("weekly", THREE_WRITERS, &weekly, "--fail-on worse").exits(1).says("SCHEMA-TSDB (worse)");
}

#[test]
fn loki_4_in_the_tag_of_one_component_fails_the_plan_if_the_chart_uses_that_tag() {
    let old = edit(&[("6.55.0", "18.11.0")]);
    let new = old.replace("read: {replicas: 3", "read: {image: {tag: 4.0.0}, replicas: 3");

    plan("own-tag", &old, &new, "--fail-on worse")
        .exits(1)
        .says("Loki 4 doesn’t start in simple scalable mode")
        .says("loki.storage_config.boltdb_shipper: null");
    plan("ignored-tag", THREE_WRITERS, &new.replace("18.11.0", "6.55.0"), "").omits("SCALABLE-GONE");
}

#[test]
fn the_plan_of_one_cluster_names_the_machine_that_all_ingesters_share() {
    let pinned = "write: {affinity: null, nodeSelector: {kubernetes.io/hostname: node-1}, replicas: 3";
    let project = Project::new("shared-node", &[("values.yaml", &edit(&[("write: {replicas: 3", pinned)]))]);

    project.run("plan values.yaml").says("All ingesters run on one machine");
}

#[test]
fn the_plan_of_an_overlay_suggests_a_command_that_takes_the_base_as_a_layer() {
    let overlay = "# helm.sh/chart: loki-6.55.0\ndeploymentMode: SimpleScalable\nwrite: {replicas: 5}\nloki: {auth_enabled: false}\n";
    let project = Project::new("overlay-only", &[("prod/values-prod.yaml", overlay)]);

    project.run("plan prod").exits(2).says("--chart CHART -f BASE");
}

#[test]
fn a_period_in_the_future_passes_with_its_deadline() {
    plan("future", THREE_WRITERS, &with_period("2999-01-01"), "")
        .exits(0)
        .says("before 2999-01-01 begins in UTC");
}

#[test]
fn a_period_that_is_only_written_differently_raises_no_finding() {
    let new = edit(&[("from: \"2024-04-01\", store: tsdb", "store: 'tsdb', from: 2024-04-01")]);

    plan("same-period", THREE_WRITERS, &new, "").exits(0).omits("stored-logs");
    plan("same-period", THREE_WRITERS, &edit(&[("24h", "1d")]), "").exits(0).omits("stored-logs");
}

#[test]
fn a_variable_that_stays_the_same_does_not_hold_up_another_change() {
    let terraform = r#"resource "helm_release" "loki" {
  repository = "https://grafana.github.io/helm-charts"
  chart      = "loki"
  version    = "6.55.0"
  values     = [file("${path.module}/values.yaml")]
  set {
    name  = "serviceAccount.annotations.role"
    value = aws_iam_role.loki.arn
  }
}
"#;
    let project = Project::new(
        "variable",
        &[
            ("old/main.tf", terraform),
            ("old/values.yaml", THREE_WRITERS),
            ("new/main.tf", terraform),
            ("new/values.yaml", &edit(&[("read: {replicas: 3}", "read: {replicas: 4}")])),
        ],
    );
    project.run("plan old new").exits(0);

    project.write("new/main.tf", &terraform.replace("role.loki", "role.other"));
    project.run("plan old new").exits(3);
}

#[test]
fn another_application_in_a_kustomization_above_loki_changes_nothing() {
    let values: String = THREE_WRITERS.lines().flat_map(|line| ["    ", line, "\n"]).collect();
    let release = format!(
        "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {{name: loki}}\nspec:\n  \
         chart: {{spec: {{chart: loki, version: 6.55.0}}}}\n  values:\n{values}"
    );
    let project = Project::new("kustomization", &[]);
    for (side, applications) in [("old", "[loki]"), ("new", "[loki, tempo]")] {
        project.write(
            &format!("{side}/kustomization.yaml"),
            &format!("namespace: logs\nresources: {applications}\n"),
        );
        project.write(&format!("{side}/loki/kustomization.yaml"), "resources: [release.yaml]\n");
        project.write(&format!("{side}/loki/release.yaml"), &release);
    }
    project.run("plan old new").exits(0);

    project.write("new/kustomization.yaml", "namespace: other\nresources: [loki]\n");
    project.run("plan old new").exits(3);
}
