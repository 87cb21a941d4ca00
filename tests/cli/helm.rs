//! The Helm mode of `ringside plan`, with the chart in tests/fixtures/chart.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

pub(crate) const CHART: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/chart");

fn folder_with(name: &str, files: &[(&str, &str)]) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("helm-{name}"));
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).unwrap();
    files.iter().for_each(|(name, text)| fs::write(folder.join(name), text).unwrap());
    folder
}

pub(crate) fn plan(folder: &Path, arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_ringside"));
    command.current_dir(folder).args(["plan", "old.yaml", "new.yaml"]).args(arguments);
    command
}

#[track_caller]
fn assert_answer(command: &mut Command, status: i32, phrase: &str) -> String {
    let Output { status: actual, stdout, stderr } = command.output().unwrap();
    let text = String::from_utf8([stdout, stderr].concat()).unwrap();
    assert!(actual.code() == Some(status) && text.contains(phrase), "{actual}: {text}");
    text
}

fn flux_release(version: &str, rest: &str) -> String {
    format!(
        "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {{name: logs, namespace: ops}}\n\
         spec: {{chart: {{spec: {{chart: loki, version: {version}}}}}, {rest}}}\n"
    )
}

#[test]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn layers_apply_to_both_sides_in_their_order() {
    let files = [
        ("old.yaml", "password: plantedA"),
        ("new.yaml", "password: plantedB\nsize: 20Gi"),
        ("large.yaml", "size: 20Gi"),
        ("small.yaml", "size: 5Gi"),
    ];
    let folder = folder_with("layers", &files);
    let text =
        assert_answer(&mut plan(&folder, &["--chart", CHART, "--json"]), 1, "spec.volumeClaimTemplates");
    assert!(!text.contains("planted"), "{text}");
    assert_answer(
        &mut plan(&folder, &["--chart", CHART, "-f", "small.yaml", "-f", "large.yaml"]),
        0,
        "no pod restarts",
    );
    assert_answer(
        &mut plan(&folder, &["--chart", CHART, "-f", "large.yaml", "-f", "small.yaml"]),
        1,
        "20Gi (was 5Gi)",
    );
    assert_answer(&mut plan(&folder, &["--chart", CHART, "--overlay", "small.yaml"]), 0, "no pod restarts");
}

#[test]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn helms_refusal_is_the_answer() {
    let folder = folder_with("refusal", &[("old.yaml", "copies: 3"), ("new.yaml", "copies: 7")]);
    assert_answer(&mut plan(&folder, &["--chart", CHART]), 1, "copies may be at most 5");
    assert_answer(
        &mut plan(&folder, &["--chart", CHART, "--overlay", "new.yaml"]),
        3,
        "refuses the current values",
    );
}

#[test]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn a_template_that_only_helmfile_can_fill_is_not_blamed_on_the_values() {
    let new = "copies: 3\npassword: {{ requiredEnv \"PASSWORD\" }}\n";
    let folder = folder_with("helmfile", &[("old.yaml", "copies: 3"), ("new.yaml", new)]);
    let text = assert_answer(&mut plan(&folder, &["--chart", CHART]), 3, "helmfile");
    assert!(!text.contains("Helm refuses"), "{text}");
}

#[test]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn each_side_is_rendered_with_the_version_that_its_file_names() {
    let folder = folder_with(
        "versions",
        &[("old.yaml", &flux_release("1.0.0", "")), ("new.yaml", &flux_release("1.1.0", ""))],
    );
    for version in ["1.0.0", "1.1.0"] {
        let mut package = Command::new("helm");
        assert_answer(package.current_dir(&folder).args(["package", CHART, "--version", version]), 0, ".tgz");
    }
    assert_answer(&mut plan(&folder, &["--chart", "loki-{version}.tgz"]), 1, "-n ops --cascade=orphan logs");
    assert_answer(
        &mut plan(&folder, &["--chart", "loki-{version}.tgz", "--version", "1.0.0"]),
        0,
        "nothing changes",
    );
}

#[test]
fn what_the_files_leave_open_is_asked_for() {
    let folder = folder_with(
        "open",
        &[("old.yaml", &flux_release("1.0.0", "")), ("new.yaml", &flux_release("1.1.0", ""))],
    );
    assert_answer(&mut plan(&folder, &["--chart", CHART]), 3, "--old-chart");
    assert_answer(&mut plan(&folder, &["--helm"]), 3, "where the chart is");
    fs::write(folder.join("new.yaml"), flux_release("1.0.0", "valuesFrom: [{kind: ConfigMap, name: more}]"))
        .unwrap();
    assert_answer(&mut plan(&folder, &["--chart", CHART]), 3, "ConfigMap more");
}

#[test]
fn a_dependency_that_its_condition_switches_off_is_not_rendered_as_if_it_were_on() {
    let wrapper = "{apiVersion: v2, dependencies: [{name: loki, version: 1.0.0, condition: logs.enabled}]}";
    let files = [
        ("old.yaml", "logs: {enabled: true}"),
        ("new.yaml", "logs: {enabled: false}"),
        ("Chart.yaml", wrapper),
    ];
    let mut command = plan(&folder_with("condition", &files), &["--chart", CHART, "-f", "Chart.yaml"]);
    assert_answer(&mut command, 3, "the dependency’s condition");
}

#[test]
fn a_missing_helm_is_named() {
    let folder = folder_with("missing", &[("old.yaml", "copies: 3"), ("new.yaml", "copies: 1")]);
    assert_answer(plan(&folder, &["--chart", CHART]).env("PATH", &folder), 2, "helm isn’t on the PATH");
}

/// Puts a script called `helm` into `folder`, and returns a PATH that finds it first.
#[cfg(unix)]
pub(crate) fn path_with_fake(folder: &Path, program: &str, script: &str) -> String {
    use std::os::unix::fs::PermissionsExt as _;

    // A child writes it: a file that this process has open for writing while it forks can't be run.
    let mut write = Command::new("sh");
    assert_answer(
        write.current_dir(folder).args(["-c", "printf '#!/bin/sh\\n%s\\n' \"$0\" > $1", script, program]),
        0,
        "",
    );
    fs::set_permissions(folder.join(program), fs::Permissions::from_mode(0o755)).unwrap();
    format!("{}:{}", folder.display(), std::env::var("PATH").unwrap())
}

#[test]
#[cfg(unix)]
fn a_hanging_helm_is_stopped() {
    let folder = folder_with("hanging", &[("old.yaml", "copies: 3"), ("new.yaml", "copies: 1")]);
    let path = path_with_fake(&folder, "helm", "exec sleep 60");
    assert_answer(
        plan(&folder, &["--chart", CHART, "--helm-timeout", "200ms"]).env("PATH", path),
        2,
        "didn’t finish within 200ms",
    );
}

#[test]
#[cfg(unix)]
fn helm_only_downloads_when_it_is_asked_for() {
    let source = "{apiVersion: v1, kind: OCIRepository, spec: {url: 'oci://registry.example/loki', ref: {tag: 1.0.0}}}";
    let folder = folder_with("download", &[("old.yaml", source), ("new.yaml", source)]);
    let path = path_with_fake(&folder, "helm", "echo \"$@\" > called; echo Error: no route >&2; exit 1");
    plan(&folder, &[]).env("PATH", &path).output().unwrap();
    assert!(!folder.join("called").exists());
    assert_answer(
        plan(&folder, &["--helm"]).env("PATH", &path),
        2,
        "can’t download oci://registry.example/loki 1.0.0: no route",
    );
    assert!(fs::read_to_string(folder.join("called")).unwrap().starts_with("pull --version=1.0.0 "));
}

#[test]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn a_repair_of_values_that_helm_refuses_passes_unless_the_new_ones_fail() {
    for (new, status, phrase) in [
        ("copies: 3", 0, "This repairs"),
        ("replicas: 1", 1, "all pushes fail"),
        ("replicas: 0", 1, "all pushes fail"),
    ] {
        let folder = folder_with("repair", &[("old.yaml", "copies: 7"), ("new.yaml", new)]);
        assert_answer(&mut plan(&folder, &["--chart", CHART]), status, phrase);
    }
}

#[test]
#[cfg(unix)]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn a_change_in_any_layer_is_found_in_the_base_and_never_called_nothing_without_it() {
    use crate::action::git;

    let kustomization = "helmCharts: [{name: loki, version: 1.0.0, valuesFile: named.yaml}]";
    let folder =
        folder_with("trees", &[("values.yaml", "password: a"), ("kustomization.yaml", kustomization)]);
    fs::create_dir_all(folder.join("logs/charts")).unwrap();
    std::os::unix::fs::symlink(CHART, folder.join("logs/charts/loki")).unwrap();
    fs::write(folder.join("logs/Chart.yaml"), "{apiVersion: v2, name: logs, version: 1.0.0}").unwrap();
    let wrapper =
        "{apiVersion: v2, name: logs, version: 1.0.0, dependencies: [{name: loki, version: 1.0.0}]}";
    let application = "{apiVersion: v1, kind: Application, spec: {sources: [{chart: loki, helm: {valueFiles: [values.yaml, $git/named.yaml]}}]}}";
    fs::create_dir(folder.join("apps")).unwrap();
    fs::create_dir(folder.join("argo")).unwrap();
    fs::write(folder.join("apps/Chart.yaml"), wrapper).unwrap();
    fs::write(folder.join("argo/argo.yaml"), application).unwrap();
    let write_layers = |setting: &str| {
        fs::write(folder.join("layer.yaml"), setting).unwrap();
        fs::write(folder.join("named.yaml"), setting).unwrap();
        fs::write(folder.join("logs/values.yaml"), format!("loki: {{{setting}}}")).unwrap();
        fs::copy(folder.join("logs/values.yaml"), folder.join("apps/values.yaml")).unwrap();
    };
    let ask = |line: &str, status, phrase| {
        let arguments = line.split(' ').map(|word| if word == "CHART" { CHART } else { word });
        let mut command = Command::new(env!("CARGO_BIN_EXE_ringside"));
        assert_answer(command.current_dir(&folder).arg("plan").args(arguments), status, phrase)
    };
    write_layers("replicas: 3");
    fs::copy(folder.join("logs/values.yaml"), folder.join("before.yaml")).unwrap();
    for step in [&["init", "-q"][..], &["add", "."], &["commit", "-q", "-m", "base"]] {
        git(&folder, step);
    }
    for (setting, status, phrase) in [
        ("replicas: 1", 1, "all pushes fail"),
        ("copies: 1", 1, "losing 1 ingester"),
        ("firstOrdinal: 3", 1, "ordinals.start"),
        ("size: 20Gi", 1, "volumeClaimTemplates"),
        ("zone: a", 0, "args"),
    ] {
        write_layers(setting);
        ask("values.yaml --base HEAD --chart CHART --overlay layer.yaml", status, phrase);
        ask("values.yaml --base HEAD --chart CHART -f layer.yaml", status, phrase);
        ask("kustomization.yaml --base HEAD --chart CHART", status, phrase);
        ask("logs/values.yaml --base HEAD --chart ./logs", status, phrase);
        ask("apps/Chart.yaml --base HEAD --chart CHART", status, phrase);
        ask("argo/argo.yaml --base HEAD --chart CHART", status, phrase);
        ask("before.yaml logs/values.yaml --chart ./logs", status, phrase);
    }
    assert_eq!(ask("values.yaml --base HEAD --chart CHART", 0, ""), "");
    ask("values.yaml values.yaml --chart CHART --overlay layer.yaml", 3, "the same layer.yaml");
    fs::write(folder.join("logs/kustomization.yaml"), kustomization).unwrap();
    ask("logs/kustomization.yaml kustomization.yaml --chart CHART", 3, "the same named.yaml");
}
