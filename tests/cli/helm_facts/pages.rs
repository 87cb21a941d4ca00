//! Holds the essays and the manual to the real charts: each key that a reader would put into Helm values must change
//! what at least one of them renders. The keys are found in the pages themselves.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::sync::LazyLock;

use regex::Regex;
use serde::Deserialize;
use serde_json::{Value, json};

use super::advice::{KeyTable, Renderer, nest};
use super::find_real_charts;

const FOLDERS: [&str; 4] = ["content", "content/lessons", "docs", "docs/reference"];
const SETUPS: [&str; 7] =
    ["scalable", "single", "three_singles", "distributed", "zones", "autoscaled", "own_schema"];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct PageTable {
    skipped: BTreeSet<String>,
    others: BTreeMap<String, BTreeSet<String>>,
    examples: BTreeMap<String, Value>,
}

/// A key, and its value in YAML if the page states one.
type Setting = (String, Option<String>);

#[test]
fn a_key_counts_as_a_helm_key_unless_the_page_says_otherwise() {
    let page = "Set `a.b: true` in `values.yaml`, and set `c_d`. Without Helm, it is `e.f`.\n\
                Loki's `g.h` and `i_j` differ from `kL`.\n```yaml\nm: {o: 1}\n```\n\
                Without Helm:\n```yaml\np: {q: 1}\n```\n```sh\necho `r.s`\n```";

    assert_eq!(
        json!(find_settings(page)),
        json!([["a.b", "true"], ["c_d", null], ["kL", null], ["m.o", "1"]])
    );
}

/// This needs no chart, so it also runs where none can be pulled.
#[test]
fn no_page_gives_one_of_lokis_own_keys_as_a_helm_key() {
    let mut settings = advised_settings(&KeyTable::read().pages);
    assert!(settings.keys().any(|(key, _)| key == "loki.ingester.wal.flush_on_shutdown"));

    // Loki's own keys are in snake case, and the charts only take them below `loki`.
    settings.retain(|(key, _), _| key.rsplit('.').next().unwrap().contains('_') && !key.starts_with("loki."));
    assert!(settings.is_empty(), "Give the Helm key first, and then “Without Helm”: {settings:?}");
}

#[test]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn every_key_in_the_essays_and_the_manual_changes_what_a_real_chart_renders() {
    let table = KeyTable::read();
    let mut unproven = advised_settings(&table.pages);
    let count = unproven.len();
    let mut charts = find_real_charts();
    charts.retain(|chart| chart.name == "loki");
    if charts.is_empty() {
        println!(
            "For lack of a real chart, the {count} settings in the essays and the manual weren't tried."
        );
        return;
    }

    for chart in &charts {
        let mut renderer = Renderer::new(chart, "helm-pages");
        for setup in SETUPS {
            let layers = [table.base.clone(), table.setups[setup].clone()];
            unproven.retain(|(key, stated), _| {
                let value = match stated {
                    Some(text) => serde_saphyr::from_str(text).unwrap(),
                    None => table.pages.examples.get(key).cloned().unwrap_or(json!(7)),
                };
                let Ok(before) = renderer.baseline(&layers) else { return true };
                let after = renderer.render(&[&layers[..], &[nest(key, value)]].concat());
                !after.is_ok_and(|after| after != before)
            });
        }
    }

    assert!(unproven.is_empty(), "Every chart ignores or refuses these: {unproven:?}");
    println!("Each of the {count} settings in the essays and the manual changes a real chart's manifests.");
}

/// Each setting, with a page that has it.
fn advised_settings(table: &PageTable) -> BTreeMap<Setting, String> {
    let mut advised = BTreeMap::new();
    for folder in FOLDERS {
        for file in fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join(folder)).unwrap() {
            let file = file.unwrap();
            let page = format!("{folder}/{}", file.file_name().display());
            if !page.ends_with(".md") || table.skipped.contains(&page) {
                continue;
            }

            let mut settings = find_settings(&fs::read_to_string(file.path()).unwrap());
            for other in table.others.get(&page).into_iter().flatten() {
                settings.retain(|(key, _)| key != other && !key.starts_with(&format!("{other}.")));
            }
            advised.extend(settings.into_iter().map(|setting| (setting, page.clone())));
        }
    }
    advised
}

/// "Without Helm" holds for the rest of its paragraph, and for a block below that.
fn find_settings(page: &str) -> Vec<Setting> {
    let mut settings = Vec::new();
    let mut is_for_helm = true;
    let mut lines = page.lines().filter(|line| !line.is_empty());
    while let Some(line) = lines.next() {
        if let Some(language) = line.trim().strip_prefix("```") {
            let fence = line.trim().trim_end_matches(|letter| letter != '`');
            let block: Vec<_> = lines.by_ref().take_while(|line| line.trim() != fence).collect();
            if language == "yaml" && is_for_helm {
                add_leaves(&[], &serde_saphyr::from_str(&block.join("\n")).unwrap(), &mut settings);
            }
        } else {
            let end = line.find("Without Helm");
            is_for_helm = end.is_none();
            add_spans(&line[..end.unwrap_or(line.len())], &mut settings);
        }
    }
    settings
}

/// A word in backticks is a key if it has a dot or a capital inside, or if the reader is told to set it.
fn add_spans(text: &str, settings: &mut Vec<Setting>) {
    static SPAN: LazyLock<Regex> = LazyLock::new(|| {
        Regex::new(r"(Loki['’]s |\b[Ss]et |[Tt]urn on )?`([a-z][\w.]*\w)(?:: ([^`]+))?`").unwrap()
    });
    static FILE: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"\.(ya?ml|json|md|js|svg|html|log|txt|gz|rb|sum|tf)$").unwrap());

    for span in SPAN.captures_iter(text) {
        let key = &span[2];
        let value = span.get(3).map(|value| value.as_str().to_owned());
        let is_key = match span.get(1) {
            Some(words) => !words.as_str().starts_with("Loki"),
            None => {
                key.contains('.') || key.contains(char::is_uppercase) || key.contains('_') && value.is_some()
            }
        };
        if is_key && !FILE.is_match(key) {
            settings.push((key.to_owned(), value));
        }
    }
}

fn add_leaves(path: &[&str], value: &Value, settings: &mut Vec<Setting>) {
    match value.as_object() {
        Some(fields) if !fields.is_empty() => {
            for (key, value) in fields {
                add_leaves(&[path, &[key]].concat(), value, settings);
            }
        }
        _ => settings.push((path.join("."), Some(value.to_string()))),
    }
}
