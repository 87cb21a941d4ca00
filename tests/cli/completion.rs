//! All commands complete a file in the same way: with one guess of its chart, and one test for an overlay.

use std::fs;

use crate::cluster::{Project, THREE_WRITERS, edit};

const LABEL: &str = "# helm.sh/chart: loki-6.55.0\n";
const COMMANDS: [&str; 4] = ["whatif", "config", "check", "plan"];

#[test]
fn values_without_a_mode_or_a_version_have_three_ingesters_in_every_command() {
    let values = edit(&[(LABEL, ""), ("deploymentMode: SimpleScalable\n", "")]);
    let project = Project::new("no-mode", &[("values.yaml", &values)]);

    for command in COMMANDS {
        let expected = if command == "plan" { "3 ingesters" } else { "You can lose one write pod" };
        project.run(&format!("{command} values.yaml")).says(expected).omits("1 ingester");
    }
}

#[test]
fn an_overlay_gets_a_conditional_headline_whether_it_is_named_or_piped() {
    let overlay = "write: {replicas: 3}\nread: {replicas: 3}\n";
    let project = Project::new("overlay", &[("prod.yaml", overlay)]);

    for command in COMMANDS {
        project.run(&format!("{command} prod.yaml")).says("If the missing base values change nothing");
        project.pipe(&format!("{command} -"), overlay).says("If the missing base values change nothing");
    }
}

#[test]
fn the_folder_of_an_overlay_asks_for_its_base() {
    let project = Project::new("overlay-folder", &[("prod/values.yaml", "write: {replicas: 3}\n")]);

    project.run("whatif prod").exits(2).says("add its base values");
}

#[test]
fn an_autoscaler_without_a_minimum_starts_from_the_minimum_of_the_chart() {
    let values = edit(&[("write: {replicas: 3}", "write: {autoscaling: {enabled: true}}")]);
    let project = Project::new("autoscaled", &[("values.yaml", &values)]);

    project.run("whatif values.yaml").says("Assuming 2 ingesters: One crash is enough");
}

#[test]
fn the_version_in_a_script_outranks_a_comment_in_the_values() {
    let script = "helm upgrade --install loki grafana-community/loki --version 18.11.0 -f values.yaml\n";
    let project = Project::new("stale-comment", &[("values.yaml", THREE_WRITERS), ("deploy.sh", script)]);

    project.run("whatif .").says("chart 18.11.0");
}

#[test]
fn no_change_is_recommended_because_of_a_guess() {
    let terraform = r#"resource "helm_release" "loki" {
  repository = "https://grafana.github.io/helm-charts"
  chart      = "loki"
  version    = "6.55.0"
  values     = [file("${path.module}/values.yaml"), local.more_values]
  set {
    name  = "write.persistence.volumeClaimsEnabled"
    value = var.claims
  }
}
"#;
    let project = Project::new("guess", &[("values.yaml", THREE_WRITERS), ("main.tf", terraform)]);

    project.run("whatif .").says("assuming no volumes").omits("Give the write pods volumes");
}

#[test]
fn a_strategy_that_the_values_never_set_does_not_hold_back_the_steps() {
    let pods = "write: {replicas: 0}
ingester: {replicas: 3, zoneAwareReplication: {enabled: false}}
distributor: {replicas: 2, maxUnavailable: 1}
querier: {replicas: 2, maxUnavailable: 1}
queryFrontend: {replicas: 2, maxUnavailable: 1}
read: {replicas: 0}
backend: {replicas: 0}";
    let values = edit(&[
        ("6.55.0", "17.1.7"),
        ("SimpleScalable", "Distributed"),
        ("factor: 3", "factor: 2"),
        ("write: {replicas: 3}\nread: {replicas: 3}\nbackend: {replicas: 3}", pods),
    ]);
    let project = Project::new("strategy", &[("values.yaml", &values)]);

    let answer = project.run("whatif compare values.yaml --set after_replication_factor=3");
    answer.says("Follow the steps").omits("no steps");
}

#[test]
fn chunks_that_outlast_the_window_of_queries_are_found_except_in_a_single_binary() {
    let long_chunks = ("  storage:", "  ingester: {max_chunk_age: 12h}\n  storage:");
    let pods =
        "singleBinary: {replicas: 3}\nwrite: {replicas: 0}\nread: {replicas: 0}\nbackend: {replicas: 0}";
    let single = [
        long_chunks,
        ("SimpleScalable", "SingleBinary"),
        ("write: {replicas: 3}\nread: {replicas: 3}\nbackend: {replicas: 3}", pods),
    ];
    let project =
        Project::new("window", &[("scalable.yaml", &edit(&[long_chunks])), ("single.yaml", &edit(&single))]);

    project.run("check scalable.yaml").says("Set loki.querier.query_ingesters_within to 13h");
    project.run("check single.yaml").omits("query_ingesters_within");
}

#[test]
fn a_copy_of_the_chart_with_edited_defaults_has_to_be_rendered() {
    let values: String = THREE_WRITERS.lines().skip(1).flat_map(|line| ["  ", line, "\n"]).collect();
    let wrapper =
        "apiVersion: v2\nname: logs\nversion: 1.0.0\ndependencies: [{name: loki, version: 6.55.0}]\n";
    let project = Project::new(
        "edited-copy",
        &[
            ("Chart.yaml", wrapper),
            (
                "values.yaml",
                &format!("loki:\n{}", values.replace("    commonConfig: {replication_factor: 3}\n", "")),
            ),
            (
                "charts/loki/Chart.yaml",
                "apiVersion: v2\nname: loki\nversion: 6.55.0\nhome: https://grafana.github.io/helm-charts\n",
            ),
            ("charts/loki/values.yaml", "loki:\n  commonConfig: {replication_factor: 1}\n"),
        ],
    );
    project.run("whatif .").exits(2).says("helm template");

    project.write("charts/loki/values.yaml", "loki:\n  commonConfig: {replication_factor: 3}\n");
    project.run("whatif .").exits(0).says("You can lose one write pod");
}

#[test]
fn the_headline_says_in_words_that_the_pods_may_not_form_a_ring() {
    let values = edit(&[("factor: 3", "factor: 3, instance_addr: 127.0.0.1")]);
    let project = Project::new("no-ring", &[("values.yaml", &values)]);

    project.run("whatif values.yaml").says("**The pods may not form one ring.").omits("COMMON-RING-STORE");
}

#[test]
fn broken_yaml_in_a_release_or_an_override_stops_the_answer() {
    let release = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: loki}\nspec:\n  \
        chart: {spec: {chart: loki}}\n  values: [\n";
    let compose = "services:\n  loki:\n    image: grafana/loki:3.5.1\n";
    let project = Project::new(
        "broken",
        &[
            ("flux/release.yaml", release),
            ("flux/values.yaml", THREE_WRITERS),
            ("docker/compose.yaml", compose),
            ("docker/compose.override.yaml", "services:\n  loki:\n    volumes: [\n"),
        ],
    );

    project.run("whatif flux").exits(2).says("release.yaml");
    project.run("whatif docker").exits(2).says("compose.override.yaml");
}

#[test]
fn a_setting_without_a_cluster_or_a_question_is_an_error() {
    Project::new("only-set", &[]).run("whatif --set ingester=5").exits(2);
}

#[test]
fn a_log_that_was_saved_a_thousand_times_keeps_its_events() {
    let log = fs::read_to_string("public/samples/doctor/dead-join-list.log").unwrap();

    Project::new("repeated", &[("loki.log", &log.repeat(1000))])
        .run("check loki.log")
        .says("gave up trying to join");
}
