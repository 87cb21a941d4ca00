//! Tests of how the files of one Helm release become facts.

use ringside_cluster::facts::{ClusterFacts, Fact, Reason};
use ringside_config::setup::{Setup, SetupFile, read_layers, read_setup};

use crate::input::kind::{InputKind, detect};

const BASE: &str = "deploymentMode: SimpleScalable\nloki: {useTestSchema: true}\nwrite: {replicas: 4}\n";
const FIVE: &str = "write: {replicas: 5}\n";
const HELMFILE: &str =
    "releases:\n- {name: loki, chart: grafana/loki, version: 6.55.0, values: [b.yaml, a.yaml]}\n";
const TERRAFORM: &str = r#"resource "helm_release" "loki" {
  chart   = "loki"
  version = "6.55.0" # Pinned.
  values  = [file("${path.module}/b.yaml"), templatefile("a.yaml", { é = "}" })]
}
"#;

/// Reads the files as `check` does.
fn check(files: &[(&str, &str)]) -> Setup {
    let read = |(name, text): &(&str, &str)| {
        assert_eq!(detect(text.as_bytes(), true), InputKind::Config, "{name}");
        SetupFile::read(name, text).unwrap()
    };
    read_setup(&Vec::from_iter(files.iter().map(read)))
}

fn facts(files: &[(&str, &str)]) -> ClusterFacts {
    let facts = read_layers(files).unwrap();
    assert_eq!(check(files).facts.unwrap().to_json(), facts.to_json());
    facts
}

#[test]
fn each_installer_gives_the_version_and_the_order() {
    for installer in [
        HELMFILE,
        TERRAFORM,
        "kind: Kustomization\nhelmCharts:\n- {name: loki, version: 6.55.0, valuesFile: b.yaml, additionalValuesFiles: [a.yaml]}",
        "kind: Application\nspec:\n  sources:\n  - {chart: loki, targetRevision: '6.55.*', helm: {valueFiles: [$v/b.yaml, $v/a.yaml]}}",
    ] {
        let facts = facts(&[("a.yaml", FIVE), ("b.yaml", BASE), ("installer", installer)]);

        assert_eq!(facts.ingesters.known(), Some(5), "{installer}");
        assert!(
            facts.files.charts.iter().all(|chart| chart.version.to_string().starts_with("6.55.")),
            "{installer}"
        );
    }
}

#[test]
fn a_wrapper_chart_passes_on_the_section_with_its_alias() {
    let chart =
        "apiVersion: v2\nname: ours\ndependencies:\n- {name: loki-distributed, alias: logs, version: 0.80.6}";
    let facts =
        read_layers(&[("Chart.yaml", chart), ("values.yaml", "logs: {ingester: {replicas: 2}}")]).unwrap();

    assert_eq!((facts.ingesters.known(), facts.replication_factor), (Some(2), Fact::Default(1)));
}

#[test]
fn a_missing_layer_is_named_and_puts_those_below_it_in_doubt() {
    let facts = facts(&[("helmfile.yaml", HELMFILE), ("b.yaml", BASE)]);

    assert_eq!(facts.unread_names(), ["a.yaml"]);
    assert_eq!(facts.ingesters, Fact::Unknown(Reason::UnreadValues, vec![4]));
}

#[test]
fn an_encrypted_file_only_hides_the_values_that_it_sets() {
    let secrets = "loki:\n  commonConfig:\n    replication_factor: ENC[AES256_GCM,data:Aa==,type:int]\nsops:\n  version: 3.9.0\n";
    let facts = facts(&[("values.yaml", BASE), ("secrets.yaml", secrets)]);

    assert_eq!((facts.ingesters.known(), facts.replication_factor.as_read()), (Some(4), None));
}

#[test]
fn terraform_variables_are_not_evaluated() {
    let release =
        TERRAFORM.replace("# Pinned.", "\n  set {\n name = \"write.replicas\"\n value = var.count\n }");
    let variables = "variable \"count\" {\n  default = 9\n}\n";
    let facts =
        facts(&[("main.tf", &release), ("variables.tf", variables), ("a.yaml", FIVE), ("b.yaml", BASE)]);

    assert_eq!(facts.ingesters.as_read(), None);
}

#[test]
fn values_without_a_key_of_loki_count_if_the_installer_names_them() {
    let facts =
        facts(&[("helmfile.yaml", HELMFILE), ("b.yaml", BASE), ("a.yaml", "resources:\n  limits: {}\n")]);
    assert_eq!(facts.ingesters.known(), Some(4));
}

#[test]
fn an_overlay_that_the_installer_leaves_out_is_not_judged_as_a_cluster() {
    let setup = check(&[
        ("helmfile.yaml", HELMFILE),
        ("b.yaml", BASE),
        ("a.yaml", FIVE),
        ("c.yaml", "write: {replicas: 1}"),
    ]);

    assert_eq!(
        Vec::from_iter(setup.reports[3].examined.findings.iter().map(|it| it.rule)),
        ["VALUES-UNREAD"]
    );
}

#[test]
fn two_whole_files_are_two_clusters() {
    let setup = check(&[("dev.yaml", BASE), ("prod.yaml", &BASE.replace('4', "7"))]);
    assert!(setup.reports.iter().all(|report| report.examined.topology.is_some()));
}

#[test]
fn one_process_with_an_in_memory_ring_is_one_ingester() {
    let config = "common:\n  replication_factor: 1\n  ring: {kvstore: {store: inmemory}}\n";
    assert_eq!(facts(&[("loki.yaml", config)]).ingesters.known(), Some(1));
}

#[test]
fn terraform_that_is_cut_off_or_nested_without_end_is_refused() {
    for (end, _) in TERRAFORM.trim_end().char_indices() {
        assert!(read_layers(&[("main.tf", &TERRAFORM[..end])]).is_err(), "{end}");
    }
    for opening in ["[", "{a=", "f(", "\"${file("] {
        let text = format!("resource \"helm_release\" \"loki\" {{ values = {}", opening.repeat(20_000));
        assert!(read_layers(&[("main.tf", &text)]).is_err(), "{opening}");
    }
}

#[test]
fn services_list_unready_pods_by_the_charts_default_until_it_has_a_key() {
    let off = "service: {publishNotReadyAddresses: false}";
    for (version, own, defaults, expected) in [
        ("7.3.0", "", "", false),
        ("18.9.0", off, "", true),
        ("18.11.0", "", "", true),
        ("18.11.0", off, "", false),
        ("18.11.0", "", off, false),
    ] {
        let values = format!(
            "# helm.sh/chart: loki-{version}\ndeploymentMode: SimpleScalable\nwrite: {{replicas: 3, {own}}}\ndefaults: {{{defaults}}}"
        );

        assert_eq!(
            read_layers(&[("values.yaml", &values)]).unwrap().lists_unready_pods.known(),
            Some(expected),
            "{values}"
        );
    }
}

#[test]
fn a_variable_that_may_turn_on_an_autoscaler_leaves_the_count_unknown() {
    let values =
        "deploymentMode: SimpleScalable\nwrite:\n  replicas: 3\n  autoscaling:\n    enabled: ${AUTOSCALE}";

    assert_eq!(read_layers(&[("values.yaml", values)]).unwrap().ingesters.known(), None);
}
