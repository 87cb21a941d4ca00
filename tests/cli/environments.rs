//! A repository with several environments: a folder selects, and every command reads the same installation.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use ringside_engine::base::prng::Prng;
use ringside_testing::sweep;
use serde_json::{Value, json};

use crate::repository::{project, run};

const BASE: &str = "# helm.sh/chart: loki-6.55.0
deploymentMode: SimpleScalable
loki:
  storage: {type: s3, bucketNames: {chunks: logs, ruler: rules}}
  schemaConfig:
    configs: [{from: '2025-01-01', store: tsdb, object_store: s3, schema: v13, index: {prefix: i_, period: 24h}}]
write: {replicas: 3}
";
const MANIFESTS: &str = include_str!("../fixtures/clusters/manifests.yaml");
const THREE_PODS: &str = include_str!("../../examples/cluster/three-pods/values.yaml");
const ROOT_NAMES: [&str; 5] = ["loki", "base", "examples", "override", "dc1"];
const INSTALL: &str = "helm upgrade -i loki grafana/loki --version 6.55.0 -f ../base/values.yaml";

type Files = Vec<(String, String)>;

#[derive(Debug, Clone, Copy)]
enum Layout {
    Values,
    Script,
    Flag,
    Argo,
    Flux,
    Manifests,
}

impl Layout {
    const ALL: [Self; 6] = [Self::Values, Self::Script, Self::Flag, Self::Argo, Self::Flux, Self::Manifests];

    /// Those of one environment with this many ingesters, and of its base.
    fn files(self, base: &str, name: &str, count: usize) -> Files {
        let pods = if base == BASE { "write" } else { "singleBinary" };
        let version = if base == BASE { "6.55.0" } else { "18.11.0" };
        let overlay = format!("{pods}: {{replicas: {count}}}\n");
        let release = |values: &str| {
            let values = values.replace('\n', "\n    ");
            format!(
                "kind: HelmRelease\nmetadata: {{name: loki}}\nspec:\n  chart: {{spec: {{chart: loki, version: 6.55.0}}}}\n  values:\n    {values}"
            )
        };
        let sources = format!(
            "{{chart: loki, targetRevision: 6.55.0, helm: {{valueFiles: [$v/base/values.yaml, $v/{name}/values.yaml]}}}}"
        );
        let shared = ("base/values.yaml", base.to_owned());

        let files = match self {
            Self::Values => vec![shared, ("*/values.yaml", overlay)],
            Self::Script => {
                vec![shared, ("*/a.yaml", overlay), ("*/up.sh", format!("{INSTALL} -f a.yaml\n"))]
            }
            Self::Flag => vec![shared, ("*/up.sh", format!("{INSTALL} --set {pods}.replicas={count}\n"))],
            Self::Argo => vec![
                shared,
                ("*/values.yaml", overlay),
                ("apps/*.yaml", format!("kind: Application\nspec: {{sources: [{sources}]}}\n")),
            ],
            Self::Flux => vec![
                ("base/kustomization.yaml", "resources: [release.yaml]\n".into()),
                ("base/release.yaml", release(base)),
                ("*/kustomization.yaml", "resources: [../base]\npatches: [{path: patch.yaml}]\n".into()),
                ("*/patch.yaml", release(&overlay)),
            ],
            Self::Manifests => {
                let text = MANIFESTS
                    .replace("replicas: 1", &format!("replicas: {count}"))
                    .replace("inmemory", "memberlist");
                let (map, set) = text.split_once("---\n").unwrap();
                vec![("*/map.yaml", map.into()), ("*/set.yaml", set.into())]
            }
        };
        files
            .into_iter()
            .map(|(path, text)| (path.replace('*', name), text.replace("6.55.0", version)))
            .collect()
    }
}

fn write(name: &str, files: &Files) -> PathBuf {
    project(name, &files.iter().map(|(path, text)| (&**path, &**text)).collect::<Vec<_>>())
}

/// The cluster's facts, as a fenced block.
fn facts(working: &Path, input: &str) -> String {
    let text = run(working, &format!("figure --block -f {input}"));
    text.split("```").nth(1).unwrap_or_else(|| panic!("{}, {input}:\n{text}", working.display())).to_owned()
}

fn respond(request: &Value) -> Value {
    serde_json::from_str(&ringside_whatif::respond(&request.to_string())).unwrap()
}

/// The texts of each installation that a tab keeps.
fn drop_folder(files: &Files) -> Vec<Value> {
    let add: Vec<_> = files.iter().map(|(name, text)| json!({ "name": name, "text": text })).collect();
    let edit = json!({ "change": { "add": add, "isFolder": true } });
    let state = respond(&json!({ "state": { "name": "survives" }, "edits": [edit] }));
    state["tab"]["installations"].as_array().unwrap().iter().map(|it| it["files"].clone()).collect()
}

#[test]
fn an_environment_keeps_its_facts_under_any_name_from_any_folder_and_beside_another() {
    for seed in sweep::seeds(6, 60) {
        let mut prng = Prng::stream(1, "environments", seed);
        let layout = Layout::ALL[seed as usize % Layout::ALL.len()];
        let base = [BASE, BASE, THREE_PODS][prng.index(3)];
        let count = 4 + prng.index(2);
        let mut files = layout.files(base, "prod", count);
        let root = write(&format!("environments-{seed}/plain"), &files);

        let expected = facts(&root, "prod");
        assert!(expected.contains(&format!("ingesters: {count}\n")), "{layout:?}: {expected}");

        let name = ROOT_NAMES[prng.index(ROOT_NAMES.len())];
        let other = ["dev", "prod2", "test"][prng.index(3)];
        files.extend(layout.files(base, other, 6).into_iter().filter(|(path, _)| !path.starts_with("base/")));
        let root = write(&format!("environments-{seed}/{name}"), &files);

        for (working, input) in [("..", &*format!("{name}/prod/")), ("prod", "."), (other, "../prod")] {
            assert_eq!(facts(&root.join(working), input), expected, "{seed}: {layout:?} from {working}");
        }
        let question = run(&root, "whatif .");
        assert!(
            ["Which Loki", "prod/", &format!("{other}/")].iter().all(|it| question.contains(it)),
            "{question}"
        );

        let is_expected = |kept: &Value| {
            let pairs = kept
                .as_array()
                .unwrap()
                .iter()
                .map(|file| ["name", "text"].map(|key| file[key].as_str().unwrap().to_owned()).into());
            let kept: Files = pairs.collect();
            let names: Vec<_> = kept.iter().map(|(name, _)| &**name).collect();
            facts(&write(&format!("environments-{seed}/tab"), &kept), &names.join(" -f ")) == expected
        };
        assert!(drop_folder(&files).iter().any(is_expected), "{seed}: {layout:?}");

        let table = run(&root, "whatif prod");
        let headline = table.split("**").nth(1).unwrap();
        for command in ["check", "config", "plan"] {
            let text = run(&root, &format!("{command} prod"));
            assert!(text.contains(headline), "{seed}: {command} lacks {headline}\n{text}");
            assert!(command != "plan" || text.contains(&format!("{count} ingesters")), "{text}");
        }
    }
}

#[test]
fn each_command_of_a_script_is_listed_and_can_be_chosen() {
    let script = format!("{INSTALL} -n staging\n{INSTALL} -n production \\\n  --set write.replicas=5\n");
    let root = project("two-commands", &[("base/values.yaml", BASE), ("bin/up.sh", &script)]);

    let question = run(&root, "figure --block -f .");
    let command = question.lines().skip_while(|line| *line != "namespace production").nth(1).unwrap();
    let command = command.replace("| ringside", "| \"$0\"");
    let output =
        Command::new("sh").args(["-c", &command, env!("CARGO_BIN_EXE_ringside")]).current_dir(&root).output();

    assert!(String::from_utf8(output.unwrap().stdout).unwrap().contains("ingesters: 5"));
    assert!(run(&root, "whatif bin/up.sh").contains("Which Loki"));
}

#[test]
fn plan_compares_an_installation_with_its_state_in_git() {
    let files = [Layout::Script.files(BASE, "prod", 4), Layout::Script.files(BASE, "dev", 5)].concat();
    let root = write("plan-of-a-folder", &files);
    for arguments in ["init -q", "add .", "-c user.name=a -c user.email=a@example.com commit -qm a"] {
        assert!(
            Command::new("git").args(arguments.split(' ')).current_dir(&root).status().unwrap().success()
        );
    }

    fs::write(root.join("prod/a.yaml"), "write: {replicas: 1}\n").unwrap();

    assert!(run(&root, "plan . --base HEAD").contains("--installation=prod/"));
    assert!(run(&root, "plan . --base HEAD --installation=prod/").contains("Don’t merge"));
    assert!(!run(&root, "plan dev --base HEAD").contains("ingesters"));
}

#[test]
fn plan_passes_no_change_that_the_merged_values_hide() {
    for (argument, key) in [
        ("-n b", "other-release"),
        ("--set gateway.replicas=$N", "unread-files"),
        ("-n a --post-renderer x", "unread-files"),
    ] {
        let [old, new] = ["-n a", argument].map(|rest| format!("{INSTALL} {rest}\n"));
        let root = project(key, &[("base/values.yaml", BASE), ("old/up.sh", &old), ("new/up.sh", &new)]);

        let text = run(&root, "plan old new");

        assert!(text.contains("Can’t tell") && text.contains(key), "{text}");
        assert_eq!(run(&root, "plan new").contains("Can’t tell"), key == "unread-files");
    }
}

#[test]
fn plan_does_not_overlook_a_tag_that_a_kustomization_changes() {
    let [old, new] = [("old", "3.5.1"), ("new", "3.5.2")].map(|(side, tag)| {
        let text =
            format!("resources: [map.yaml, set.yaml]\nimages: [{{name: grafana/loki, newTag: {tag}}}]\n");
        [Layout::Manifests.files(BASE, side, 3), vec![(format!("{side}/kustomization.yaml"), text)]].concat()
    });

    let text = run(&write("new-tag", &[old, new].concat()), "plan old new");

    assert!(text.contains("Can’t tell") && text.contains("kustomization.yaml"), "{text}");
}

#[test]
fn check_gives_manifests_the_advice_about_an_upgrade_that_loses_logs() {
    let manifests = MANIFESTS.replace("path_prefix: /data", "path_prefix: /tmp").replace("/data/", "/tmp/");

    let text = run(&project("upgrade-loss", &[("loki.yaml", &manifests)]), "check .");

    assert!(text.starts_with("CHECK") && text.contains("first copy the folder"), "{text}");
}

#[test]
fn check_reads_large_manifests_and_says_what_it_left_out() {
    let padding = format!("# {}\n", "a".repeat(1_000)).repeat(2_200);

    let text =
        run(&project("large-manifests", &[("all.yaml", &[MANIFESTS, &padding].concat())]), "check all.yaml");

    assert!(text.contains("Based on the files") && text.contains("wasn’t searched for mistakes"), "{text}");
}
