//! Tests that no parser panics on mutations of real inputs. Each seed mutates every sample once; set
//! `RINGSIDE_SEEDS` for more.

use std::fs;
use std::panic::{RefUnwindSafe, catch_unwind};
use std::path::Path;

use ringside_cluster::endpoints::ring;
use ringside_cluster::{pasted, pod_list};
use ringside_config as config;
use ringside_doctor::case::ClusterInputs;
use ringside_doctor::logs::mask_line;
use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::WallTime;
use ringside_engine::loki::Labels;
use ringside_plan::PlanRequest;

use crate::{analyze_log, seeds};

/// Characters of several bytes, pieces of each format's syntax, and extreme numbers, separated by `~`.
const FRAGMENTS: &str = "é~日~🦀~“~”~‘~…~\u{a0}~\u{feff}~\u{1b}[~\n~\r\n~\t~  ~\"~'~\\~\\u~{~}~[~]~<~>~,~:~: ~=~@~://~ # ~\
    {{ ~ }}~${~ ${A}~ ****~&a ~*a~<<: ~- ~ |\n~---\n~```\n~@@ -1 +1 @@\n~==> a <==\n~null~-~0~4294967296~\
    9223372036854775807~18446744073709551615";

/// Makes up to three changes to `text`, some with a piece of `other`.
fn mutate(text: &str, other: &str, prng: &mut Prng) -> String {
    let fragments: Vec<_> = FRAGMENTS.split('~').collect();
    let mut text = text.to_owned();
    for _ in 0..=prng.index(3) {
        let range = random_range(&text, prng);
        let fragment = fragments[prng.index(fragments.len())];
        match prng.index(8) {
            0 => text.truncate(range.start),
            1 => text.replace_range(range, ""),
            2 => text.replace_range(range, &other[random_range(other, prng)]),
            3 => {
                let copy = text[range.clone()].to_owned();
                text.insert_str(range.end, &copy);
            }
            4 => text.replace_range(range, fragment),
            _ => text.insert_str(range.start, fragment),
        }
    }
    text
}

/// A short range that often starts where a word ends, because syntax matters most there.
fn random_range(text: &str, prng: &mut Prng) -> std::ops::Range<usize> {
    let mut start = text.floor_char_boundary(prng.index(text.len() + 1));
    if prng.index(2) == 0 {
        start += text[start..].find(|c: char| !c.is_alphanumeric()).unwrap_or(0);
    }
    start..text.floor_char_boundary(start + prng.index(40))
}

/// The text of a file, or of each file in a folder.
fn read_samples(path: &Path) -> Vec<String> {
    if path.is_file() {
        return vec![fs::read_to_string(path).unwrap()];
    }
    let mut paths: Vec<_> = fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path()).collect();
    paths.sort();
    paths.iter().flat_map(|path| read_samples(path)).collect()
}

/// The samples at these paths below `tests/fixtures`.
fn samples(paths: &[&str]) -> Vec<String> {
    let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../tests/fixtures");
    paths.iter().flat_map(|path| read_samples(&fixtures.join(path))).collect()
}

fn assert_no_panic(samples: &[String], default_seed_count: u64, parse: impl Fn(&str) + RefUnwindSafe) {
    for seed in seeds(default_seed_count) {
        let mut prng = Prng::stream(seed, "mutations", 0);
        for sample in samples {
            let other = &samples[prng.index(samples.len())];
            let text = mutate(sample, other, &mut prng);
            assert!(catch_unwind(|| parse(&text)).is_ok(), "seed {seed}: {text:?}");
        }
    }
}

/// Detects the kind of a text, and diagnoses it.
fn check(text: &str) {
    let mut inputs = ClusterInputs::default();
    if inputs.add_input("loki-1", text.as_bytes()).is_ok() {
        let _ = inputs.diagnose(WallTime::from_unix_secs(1_800_000_000));
    }
}

fn request(old: &str, new: &str) -> PlanRequest {
    PlanRequest { old: old.to_owned(), new: new.to_owned(), ..PlanRequest::default() }
}

#[test]
fn mutated_configurations_values_and_templates_never_panic() {
    let samples = samples(&[
        "doctor/config/shipped",
        "values/forms/argo-new.yaml",
        "values/forms/block-template.yaml",
        "values/forms/flux-new.yaml",
        "values/forms/merge-last.yaml",
        "values/forms/template.yaml",
        "chart/templates/loki.yaml",
        "../../examples/proxy/helm-gateway.yaml",
        "../../public/samples/doctor/mistakes.yaml",
    ]);
    assert_no_panic(&samples, 6, |text| {
        let _ = config::examine(text);
        let _ = config::mask_config(text, "", &mut |_, _| {});
    });
}

#[test]
fn mutated_manifests_never_panic() {
    let samples = samples(&["values/forms/rendered-old.yaml", "values/forms/rendered-new.yaml"]);
    assert_no_panic(&samples, 15, |text| {
        let _ = request(&samples[0], text).preliminary_plan();
    });
}

#[test]
fn mutated_diffs_never_panic() {
    let file = samples(&["values/forms/three.yaml"]).remove(0);
    let diffs = samples(&[
        "values/forms/appended.diff",
        "values/forms/colour.diff",
        "values/forms/helm.diff",
        "values/forms/plain.diff",
        "values/forms/two-files.diff",
    ]);
    assert_no_panic(&diffs, 200, |diff| {
        let _ = request(&file, diff).resolve_texts();
    });
}

#[test]
fn mutated_logs_never_panic() {
    assert_no_panic(&samples(&["doctor/pasted", "inputs/denied.txt"]), 10, |text| {
        let _ = (analyze_log(text), mask_line(text));
    });
}

#[test]
fn mutated_pages_never_panic() {
    let samples = samples(&[
        "apiserver/403-proxy-role-view.http",
        "apiserver/proxy-live-memberlist.http",
        "nights/06-errors-lost/rings.txt",
        "pages/01_healthy/loki-1.memberlist_viewKey_ring.json.http",
        "pages/01_healthy/loki-1.metrics.http",
        "pages/01_healthy/loki-1.ready.http",
        "whole-cases/kafka-and-ring/rings.json",
        "whole-cases/table-with-spaces",
        "whole-cases/table-with-tabs",
        "../../public/samples/single-replica.json",
    ]);
    assert_no_panic(&samples, 10, |text| {
        let _ = (ring::parse(text), pasted::parse(text));
        check(text);
    });
}

#[test]
fn mutated_pod_lists_never_panic() {
    let samples = samples(&[
        "nights/07-pods-listed/pods.txt",
        "nights/08-pod-described/describe.txt",
        "inputs/pods.txt",
    ]);
    assert_no_panic(&samples, 20, |text| {
        let _ = pod_list::parse(text);
        check(text);
    });
}

#[test]
fn mutated_label_selectors_never_panic() {
    let samples = [r#"{app="api", path='\x41\u00e9\101', raw=`a\b`}"#, "up{le=\"1e3\"} # 5m 0x1f"];
    assert_no_panic(&samples.map(str::to_owned), 1_000, |text| {
        let _ = Labels::parse(text);
    });
}
