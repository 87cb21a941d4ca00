//! Gives Compose's own `config` command the examples, and the edits that the steps print. It needs no Docker engine.

use std::fs;
use std::path::Path;
use std::process::Command;

use ringside_testing::printed_steps;
use serde_json::Value;

use crate::examples;

const OWN_CONFIG: &str = "services:
  logs:
    image: grafana/loki:3.5.3
    command: -config.file=/etc/loki/own.yaml
    volumes:
      - ./loki.yaml:/etc/loki/own.yaml:ro
";
const CONFIG: &str = "common:
  path_prefix: /tmp/lines
  replication_factor: 1
  ring: {kvstore: {store: inmemory}}
  storage: {filesystem: {chunks_directory: /srv/chunks}}
schema_config:
  configs:
    - {from: '2025-02-01', store: tsdb, object_store: filesystem, schema: v13, index: {prefix: idx_, period: 24h}}
";

fn run(folder: &Path, program: &str, arguments: &str) -> String {
    let output = Command::new(program).current_dir(folder).args(arguments.split(' ')).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

#[test]
#[ignore = "skipped: it needs Compose, which `make test-compose` installs"]
fn the_edited_file_is_valid_and_keeps_the_logs_in_an_upgrade() {
    const RINGSIDE: &str = env!("CARGO_BIN_EXE_ringside");

    let image_alone = "services:\n  logs:\n    image: grafana/loki:3.5.3\n";
    for (name, compose, change, targets) in [
        ("own", OWN_CONFIG, "after_volumes=on", &["/etc/loki/own.yaml", "/srv/chunks", "/tmp/lines"][..]),
        ("image", image_alone, "after_storage=object-store", &["/etc/loki/local-config.yaml", "/loki"]),
    ] {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("compose-{name}"));
        fs::create_dir_all(&folder).unwrap();
        fs::write(folder.join("compose.yaml"), compose).unwrap();
        fs::write(folder.join("loki.yaml"), CONFIG).unwrap();
        let text =
            run(&folder, RINGSIDE, &format!("whatif compare -f compose.yaml -f loki.yaml --set {change}"));

        let mut files = "-f compose.yaml".to_owned();
        let blocks = printed_steps::parse(&text).into_iter().flat_map(|step| step.blocks);
        for (number, block) in
            blocks.filter(|block| block.is_yaml && block.place.contains("Compose file")).enumerate()
        {
            fs::write(folder.join(format!("{number}.yaml")), block.text).unwrap();
            files += &format!(" -f {number}.yaml");
        }
        let merged: Value =
            serde_json::from_str(&run(&folder, "docker-compose", &format!("{files} config --format json")))
                .unwrap();
        let volumes = merged["services"]["logs"]["volumes"].as_array().unwrap();
        let mut mounted: Vec<_> = volumes.iter().map(|volume| volume["target"].as_str().unwrap()).collect();
        mounted.sort_unstable();
        assert_eq!(mounted, targets);

        if name == "own" {
            fs::write(
                folder.join("merged.yaml"),
                run(&folder, "docker-compose", &format!("{files} config logs")),
            )
            .unwrap();
            let table = run(&folder, RINGSIDE, "whatif survives -f merged.yaml -f loki.yaml");
            assert!(table.contains("**Stored logs survive a restart"), "{table}");
        }
    }
}

#[test]
#[ignore = "skipped: it needs Compose, which `make test-compose` installs"]
fn the_examples_are_valid_and_have_the_files_that_they_mount() {
    const VARIABLES: [&str; 5] =
        ["S3_ENDPOINT", "S3_REGION", "S3_BUCKET", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"];

    for (name, service_count) in [("one-container", 1), ("three-containers", 4)] {
        let output = Command::new("docker-compose")
            .current_dir(Path::new(examples::FOLDER).join(name))
            .args(["config", "--format", "json"])
            .envs(VARIABLES.map(|variable| (variable, "example")))
            .output()
            .unwrap();
        assert_eq!(String::from_utf8_lossy(&output.stderr), "", "{name}");

        let project: Value = serde_json::from_slice(&output.stdout).unwrap();
        let services = project["services"].as_object().unwrap();
        assert_eq!(services.len(), service_count, "{name}");

        let mounts = services.values().flat_map(|service| service["volumes"].as_array().unwrap());
        for mount in mounts.filter(|mount| mount["type"] == "bind") {
            assert!(Path::new(mount["source"].as_str().unwrap()).is_file(), "{mount}");
        }
    }
}
