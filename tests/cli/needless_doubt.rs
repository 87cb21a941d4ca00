//! Files get their table at once, unless something that is unknown can change it.

use crate::cluster::{Project, THREE_WRITERS, edit};

const MANIFESTS: &str = concat!(
    include_str!("../fixtures/large/loki.yaml"),
    "---\n",
    include_str!("../fixtures/large/gateway.yaml")
);
const TEMPO: &str = "storage:\n  trace: {backend: s3}\ntraces: {otlp: {grpc: {enabled: true}}}\n\
    distributor: {replicas: 2}\ningester: {replicas: 3}\nquerier: {replicas: 2}\nqueryFrontend: {replicas: 2}\n";

#[test]
fn the_only_deployed_loki_gets_the_answer_and_other_values_are_named() {
    let project =
        Project::new("doubt-rendered", &[("values.yaml", THREE_WRITERS), ("out/loki.yaml", MANIFESTS)]);

    project.run("whatif .").exits(0).says("out/loki.yaml").says("not used: values.yaml");
    project.run("plan . --installation values.yaml").says("Used: values.yaml");
}

#[test]
fn the_values_of_tempo_are_no_choice() {
    let files = [("loki/values.yaml.tpl", THREE_WRITERS), ("tracing/values.yaml.tpl", TEMPO)];

    Project::new("doubt-tempo", &files).run("whatif .").exits(0).says("Used: loki/values.yaml.tpl");
}

#[test]
fn a_variable_in_a_template_casts_no_doubt_but_one_in_plain_values_does() {
    let with_key = |key: &str| edit(&[("region: north", &format!("region: north, accessKeyId: '{key}'"))]);
    let variable = with_key("${account}");
    let files = [("plain.yaml", &*with_key("a")), ("values.yaml", &variable), ("values.yaml.tpl", &variable)];
    let project = Project::new("doubt-template", &files);
    let rows = |name: &str| project.json(&format!("whatif {name}"))["table"].take();

    assert!(!rows("plain.yaml").is_null());
    assert_eq!(rows("values.yaml.tpl"), rows("plain.yaml"));
    project.run("config values.yaml").says("expand-env");
}

#[test]
fn a_key_that_the_charts_own_loki_takes_is_only_a_note_if_a_variable_hides_the_tag() {
    let values = |tag: &str| {
        format!(
            "# helm.sh/chart: loki-5.47.2\nloki:\n  image: {{tag: '{tag}'}}\n  compactor: {{shared_store: s3}}\n  \
             storage: {{type: s3, bucketNames: {{chunks: logs, ruler: rules}}}}\nwrite: {{replicas: 3}}\n"
        )
    };
    let files = [("hidden.yaml", &*values("{{ .Values.tag }}")), ("latest.yaml", &values("latest"))];
    let project = Project::new("doubt-tag", &files);

    project.run("whatif hidden.yaml").says("You can lose");
    project.run("config hidden.yaml").exits(0).says("no harm with Loki 2.9");
    project.run("whatif latest.yaml").says("don’t start").omits("You can lose");
}

#[test]
fn an_autoscaled_gateway_gets_a_higher_minimum() {
    let gateway = "gateway: {autoscaling: {enabled: true, maxReplicas: 1}}\n";
    let without_gateway: Vec<_> = THREE_WRITERS.lines().filter(|line| !line.starts_with("gateway")).collect();
    let project =
        Project::new("doubt-autoscaler", &[("values.yaml", &(without_gateway.join("\n") + "\n" + gateway))]);

    project.run("whatif values.yaml").says("gateway.autoscaling.minReplicas: 2").omits("gateway.replicas");
    project
        .run("whatif compare values.yaml --set after_gateway=2")
        .says("minReplicas: 2")
        .says("maxReplicas: 2");
}
