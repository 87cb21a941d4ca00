//! `plan --loki` with the real binary.

use std::fs;
use std::path::Path;
use std::process::Command;

#[test]
fn every_configuration_with_which_loki_does_not_start_is_blocked() {
    let old = include_str!("../fixtures/gate/installation.yaml");
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("verify-config");
    fs::create_dir_all(&folder).unwrap();
    fs::write(folder.join("old.yaml"), old).unwrap();
    let with = |setting| old.replace("# SETTING", setting);
    for (new, error) in [
        (with("limits_config: {ingestion_rate_mb: 8}"), None),
        (with("limits_config:\n      allow_structured_metadata: ${FLAG}"), None),
        (with("limits_config: {ingestion_rate: 8}"), Some("field ingestion_rate not found")),
        (with("ingester: {chunk_encodin: snappy}"), Some("field chunk_encodin not found")),
        (with("limits_config: {ingestion_rate_mb: planted}"), Some("cannot unmarshal !!str into float64")),
        (with("limits_config: {retention_period: 30 days}"), Some("duration")),
        (with("limits_config: {retention_stream: {period: 24h}}"), Some("cannot unmarshal !!map")),
        (with("limits_config: {retention_stream: [{selector: app=x, period: 24h}]}"), Some("matchers")),
        (with("compactor: {retention_enabled: true}"), Some("delete-request-store")),
        (old.replace("-target=all", "-target=all, -no-such-flag"), Some("not defined: -no-such-flag")),
    ] {
        fs::write(folder.join("new.yaml"), new).unwrap();
        let mut plan = Command::new(env!("CARGO_BIN_EXE_ringside"));
        plan.arg("plan").args(["old.yaml", "new.yaml"].map(|name| folder.join(name)));
        let output = plan.args(["--json", "--loki", &std::env::var("LOKI").unwrap()]).output().unwrap();
        let answer: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        assert_eq!(answer["findings"][0]["key"] == "loki-refuses", error.is_some(), "{answer}");
        assert!(answer["reason"].as_str().unwrap().contains(error.unwrap_or_default()), "{answer}");
        assert!(!answer["unknown"].to_string().contains("Whether Loki"), "{answer}");
    }
}
