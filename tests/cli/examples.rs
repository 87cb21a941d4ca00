//! Holds the clusters in `examples/cluster/` to Ringside's own rules.

use std::fs;
use std::path::PathBuf;

use serde_json::{Value, json};

use crate::command;

pub(crate) const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/cluster");

#[test]
fn config_has_nothing_to_report_about_any_example() {
    let folders: Vec<PathBuf> = fs::read_dir(FOLDER).unwrap().map(|entry| entry.unwrap().path()).collect();
    assert_eq!(folders.len(), 3);

    for folder in folders {
        let output = command::run(&folder, &["config", ".", "--json"], "");
        let report: Value = serde_json::from_slice(&output.stdout).unwrap();
        assert_eq!(report["findings"], json!([]), "{}", folder.display());
        assert!(output.status.success(), "{}", folder.display());
    }
}
