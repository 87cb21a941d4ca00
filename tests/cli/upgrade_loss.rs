//! Deploying a fix is an upgrade, so the commands first say what that loses.

use std::path::Path;
use std::{fs, thread};

use crate::command;

const ONE_POD: &str = include_str!("../fixtures/clusters/one-pod.yaml");
const MANIFESTS: &str = include_str!("../fixtures/clusters/manifests.yaml");
const COMPOSE: &str = "services:
  loki:
    image: grafana/loki:3.7.6
    volumes: [./loki.yaml:/etc/loki/local-config.yaml]
    healthcheck: {test: [CMD, wget, http://localhost:3100/ready]}
";
const LOSS: &str = "loses all stored logs";

/// Returns standard output and standard error, each as one line.
fn run(subcommand: &str, files: &[(&str, &str)]) -> [String; 2] {
    let test = thread::current().name().unwrap().replace("::", "-");
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(test);
    fs::create_dir_all(&folder).unwrap();
    let mut arguments = vec![subcommand];
    for (name, text) in files {
        fs::write(folder.join(name), text).unwrap();
        arguments.push(name);
    }

    let output = command::run(&folder, &arguments, "");
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    [output.stdout, output.stderr]
        .map(|bytes| Vec::from_iter(String::from_utf8_lossy(&bytes).split_whitespace()).join(" "))
}

#[track_caller]
fn assert_loss_is_above(label: &str, text: &str) {
    assert!(text.split_once(label).is_some_and(|(above, _)| above.contains(LOSS)), "{text}");
}

fn values_without_volume() -> String {
    format!("# helm.sh/chart: loki-18.11.0\n{}", ONE_POD.replace("enabled: true", "enabled: false"))
}

fn assert_loss_is_above_the_fix(subcommand: &str, label: &str) {
    let config = ringside_config::config_of_image(false);
    let values = values_without_volume().replace("factor: 1", "factor: 3");
    let manifests = MANIFESTS
        .replace("persistentVolumeClaim: {claimName: loki}", "emptyDir: {}")
        .replace("replication_factor", "replication_factr");
    for files in [
        &[("compose.yaml", COMPOSE), ("loki.yaml", &config)][..],
        &[("values.yaml", &values)],
        &[("manifests.yaml", &manifests)],
    ] {
        assert_loss_is_above(label, &run(subcommand, files)[0]);
    }
}

#[test]
fn config_names_the_loss_above_any_fix() {
    assert_loss_is_above_the_fix("config", " do ");
}

#[test]
fn check_names_the_loss_above_any_fix() {
    assert_loss_is_above_the_fix("check", "First:");
}

#[test]
fn the_loss_bypasses_a_pipe_into_patch() {
    let values = values_without_volume().replace("factor: 1", "factor: 3");
    assert_loss_is_above("RF-REPLICAS", &run("config", &[("values.yaml", &values)])[1]);
}

#[test]
fn the_fix_for_a_log_also_follows_the_loss() {
    let log = "level=error msg=\"failed to flush\" err=\"no space left on device\"\n";
    let [text, _] = run("check", &[("values.yaml", &values_without_volume()), ("loki.log", log)]);
    assert_loss_is_above("First:", &text);
}

#[test]
fn plan_says_that_the_old_logs_go_with_minio() {
    let values =
        ONE_POD.replace("type: filesystem", "bucketNames: {chunks: a, ruler: b}").replace("filesystem", "s3");
    let old = format!(
        "# helm.sh/chart: loki-18.11.0\n{values}minio: {{enabled: true}}\nignoreMinioDeprecation: true\n"
    );
    for chart in ["18.11.0", "21.4.3"] {
        let new = format!("# helm.sh/chart: loki-{chart}\n{values}");
        let [text, _] = run("plan", &[("old.yaml", &old), ("new.yaml", &new)]);
        assert!(text.contains("minio-removed"), "{text}");
    }
}
