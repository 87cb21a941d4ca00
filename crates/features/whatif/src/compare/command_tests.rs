//! Each action that a step asks for has its command, for the tool that deploys the reader's release.

use ringside_testing::printed_steps;

use super::comparison_steps;
use super::own_files_tests::{
    BUCKET, COMPOSE, CONFIG, IMAGE_ALONE, MANIFESTS, ONE_POD, THREE, VOLUME, assert_steps_have, query,
    with_layer,
};
use crate::WhatIfQuery;

const SCRIPT: &str =
    "helm upgrade --install loki grafana/loki-stack --version 2.10.3 --set grafana.enabled=true";
const OWN_FILES: &str = "Put this into your own files";

fn steps_of(settings: &str) -> String {
    comparison_steps(&WhatIfQuery::from_link(&format!("compare.html?{settings}")).unwrap())
}

/// Together, they have every kind of step on Kubernetes.
fn all_routes() -> Vec<String> {
    let lone = "mode=single-binary&ingesters=1&replication_factor=1";
    let changes = [
        "after_ingesters=4".to_owned(),
        "after_ingesters=12".to_owned(),
        "after_zones=3&after_how=zone-after-zone".to_owned(),
        "zones=3&after_zones=0&not_active=1".to_owned(),
        "replication_factor=1&after_replication_factor=3".to_owned(),
        format!("zones=3&volumes=off&{VOLUME}"),
        format!("mode=simple-scalable&volumes=off&{VOLUME}"),
        format!("{lone}&storage=filesystem&{THREE}"),
        format!("{lone}&storage=filesystem&{BUCKET}"),
        format!("{lone}&storage=filesystem&volumes=off&{VOLUME}"),
        format!("{lone}&storage=object-store&volumes=off&{VOLUME}"),
    ];
    let mut routes = Vec::new();
    for installation in ["chart=grafana", "chart=community", "chart=retired", "platform=manifests"] {
        routes.extend(changes.iter().map(|change| steps_of(&format!("{installation}&{change}"))));
    }
    routes.retain(|route| !route.is_empty());
    assert!(routes.len() > 3 * changes.len(), "{}", routes.len());
    routes
}

#[track_caller]
fn assert_in_order(text: &str, parts: &[&str]) {
    let mut rest = text;
    for part in parts {
        rest = rest.split_once(part).unwrap_or_else(|| panic!("{part}: {text}")).1;
    }
}

#[test]
fn every_action_of_a_step_has_its_command() {
    const COMMANDS: [(&str, &str); 9] = [
        ("--cascade=orphan", "--cascade=orphan"),
        ("with its pods", "kubectl delete "),
        ("ready again", "kubectl delete pod "),
        ("follow its log", "kubectl logs "),
        ("Stop the clients", r#""nodeName": "paused""#),
        ("CRDs", "kubectl apply "),
        ("`/ring` lists", "proxy/ring"),
        ("an old line", "/query_range"),
        ("`POST /flush`", "proxy/flush"),
    ];

    let routes = all_routes();
    for route in &routes {
        for (step, text) in printed_steps::parse(route).iter().zip(route.split("\n### ").skip(1)) {
            let blocks = step.blocks.iter().filter(|block| !block.is_yaml);
            let commands: String = blocks.map(|block| &*block.text).chain(step.check.as_deref()).collect();

            assert!(!commands.is_empty(), "{text}");
            for (action, command) in COMMANDS {
                assert!(!text.contains(action) || commands.contains(command), "{action}: {text}");
            }
            // What goes into the reader's own values is deployed already.
            let to_deploy = text.split(OWN_FILES).next().unwrap();
            if let Some((_, after_edit)) = to_deploy.rsplit_once("```yaml") {
                assert!(
                    after_edit.contains("\nhelm upgrade ") || after_edit.contains("\nkubectl apply "),
                    "{text}"
                );
            }
        }
    }
    for (action, _) in COMMANDS {
        assert!(routes.iter().any(|route| route.contains(action)), "no route has {action}");
    }
}

#[test]
fn whatever_stops_the_clients_warns_of_a_gap_and_starts_them_again() {
    for route in all_routes().iter().filter(|route| route.contains("Stop the clients")) {
        assert_in_order(
            route,
            &["gap", "Alloy", r#""nodeName": "paused""#, "Start again", r#""nodeName": null"#],
        );
    }
}

#[test]
fn the_first_step_tries_the_way_to_a_pod_and_names_another() {
    for route in all_routes() {
        let first = route.split("\n### ").nth(1).unwrap();

        assert!(first.contains("proxy/ready") && first.contains("kubectl port-forward"), "{first}");
    }
}

#[test]
fn all_zones_are_orphaned_between_the_edit_and_the_upgrade() {
    assert_in_order(
        &steps_of(&format!("zones=3&volumes=off&{VOLUME}")),
        &[
            "persistence:",
            "\nkubectl delete statefulset ",
            "--cascade=orphan",
            "-zone-a",
            "-zone-b",
            "-zone-c",
            "\nhelm upgrade",
        ],
    );
}

#[test]
fn a_release_without_a_values_file_is_upgraded_with_its_saved_values_and_its_version() {
    assert_in_order(
        &comparison_steps(&query(&[("install.sh", SCRIPT)], VOLUME)),
        &[
            "secrets",
            "helm get values ",
            "> release-values.yaml",
            "\nhelm upgrade ",
            "--version 2.10.3 -f release-values.yaml",
        ],
    );
}

#[test]
fn a_mount_that_the_files_do_not_show_is_removed_before_the_ingesters_are() {
    let script = r#"helm install loki grafana/loki --version 6.55.0 \
  --set deploymentMode=SingleBinary,singleBinary.replicas=1,singleBinary.persistence.enabled=false \
  --set loki.storage.type=filesystem,loki.useTestSchema=true,loki.commonConfig.replication_factor=1 \
  --set read.replicas=0,write.replicas=0,backend.replicas=0 \
  --set-json 'singleBinary.extraVolumeMounts=[{"name":"data","mountPath":"/var/loki"}]'"#;

    assert_in_order(
        &comparison_steps(&query(&[("install.sh", script)], VOLUME)),
        &["extraVolumeMounts", "\nkubectl delete"],
    );
}

#[test]
fn a_version_that_is_open_or_that_of_a_subchart_is_left_to_the_reader() {
    let wrapped = ONE_POD.replace('\n', "\n  ").replacen("\n  ", "\nloki:\n  ", 1);

    assert_steps_have(&query(&[("values.yaml", &wrapped)], BUCKET), &["--version YOUR_VERSION"]);
    assert!(steps_of("after_ingesters=7").contains("--version YOUR_VERSION"));
}

#[test]
fn under_another_tool_a_step_is_an_edit_there() {
    let cases = [
        ("kind: Application\nspec: {source: {chart: loki-stack, targetRevision: 2.10.3}}", "argocd app sync"),
        ("kind: HelmRelease\nspec: {chart: {spec: {chart: loki-stack, version: 2.10.3}}}", "flux reconcile"),
        (
            "resource \"helm_release\" \"loki\" {\n  chart = \"loki-stack\"\n  version = \"2.10.3\"\n}",
            "terraform apply",
        ),
        ("releases: [{name: loki, chart: grafana/loki-stack, version: 2.10.3}]", "helmfile "),
        ("helmCharts: [{name: loki-stack, version: 2.10.3}]", "kustomize build"),
        ("kind: HelmChart\nspec: {chart: loki-stack, version: 2.10.3}", "kubectl apply"),
    ];
    for (file, command) in cases {
        let text = comparison_steps(&query(&[("release", file)], VOLUME));

        assert_in_order(&text, &["persistence:", "\nkubectl delete statefulset", command]);
        assert!(!text.contains("helm upgrade") && !text.contains("helm get values"), "{text}");
    }
}

#[test]
fn the_offer_to_stop_follows_a_write_to_the_bucket() {
    let text = comparison_steps(&query(&[("values.yaml", ONE_POD)], BUCKET));

    assert_in_order(&text, &["Wait until", "proxy/flush", "You can stop here", "Copy old logs"]);
}

#[test]
fn requests_go_to_the_port_on_which_a_pod_listens() {
    let manifests = MANIFESTS.replace("    common:", "    server: {http_listen_port: 8080}\n    common:");
    for query in [
        with_layer("loki: {server: {http_listen_port: 8080}}", BUCKET),
        query(&[("loki.yaml", &manifests)], BUCKET),
    ] {
        assert_steps_have(&query, &["POD:8080/proxy/flush"]);
        assert!(!comparison_steps(&query).contains("3100"));
    }
}

#[test]
fn both_exits_put_all_edits_so_far_into_the_readers_own_files() {
    let text = comparison_steps(&query(&[("values.yaml", ONE_POD)], BUCKET));
    let early = text.split("You can stop here").nth(1).unwrap().split("\n### ").next().unwrap();
    let last = text.rsplit("\n### ").next().unwrap();

    for exit in [early, last] {
        assert_in_order(exit, &[OWN_FILES, "AutoDeletePVC: false", "YOUR_BUCKET", "2027-03-02"]);
    }
    assert!(early.contains("object_store: filesystem") && !last.contains("object_store: filesystem"));
}

#[test]
fn what_the_first_step_turns_off_is_turned_on_at_both_exits() {
    let values = ONE_POD.replace('\n', "\n        ");
    let argo = "kind: Application\nspec:\n  source:\n    chart: loki\n    helm:\n      valuesObject:";
    let flux = "kind: HelmRelease\nspec:\n  chart: {spec: {chart: loki}}\n  values:";

    for (release, key) in [(argo, "`syncPolicy.automated`"), (flux, "`driftDetection`")] {
        let text = comparison_steps(&query(&[("release.yaml", &format!("{release} {values}"))], BUCKET));

        assert_in_order(&text, &[key, "You can stop here", key, "Check the logs", key]);
    }
}

fn steps_for_manifests(metadata: &str, rest: &str) -> String {
    let manifests = MANIFESTS.replace("metadata: {name: loki}", metadata) + rest;
    comparison_steps(&query(&[("loki.yaml", &manifests)], BUCKET))
}

#[test]
fn commands_have_the_names_that_manifests_give() {
    let text = steps_for_manifests("metadata: {name: loki, namespace: records}", "");

    assert_in_order(&text, &["/namespaces/records/", "restart statefulset -n records loki\n"]);
    assert!(!text.contains("NAMESPACE") && !text.contains("YOUR_WORKLOAD"), "{text}");
}

#[test]
fn commands_have_the_names_that_a_release_gives() {
    for (file, command) in [
        (&*format!("{SCRIPT} -n logs"), "helm upgrade -n logs loki "),
        (&format!("{SCRIPT} --namespace=logs"), "helm upgrade -n logs loki "),
        (
            "kind: Application\nmetadata: {name: lines, namespace: argocd}\n\
             spec: {destination: {namespace: logs}, source: {chart: loki-stack}}",
            "argocd app sync lines\n",
        ),
        (
            "kind: HelmRelease\nmetadata: {name: lines, namespace: flux}\n\
             spec: {targetNamespace: logs, chart: {spec: {chart: loki-stack}}}",
            "flux reconcile helmrelease -n flux lines\n",
        ),
        ("releases: [{name: lines, namespace: logs, chart: grafana/loki-stack}]", "name=lines sync"),
        (
            "kind: HelmChart\nmetadata: {namespace: kube-system}\nspec: {chart: loki-stack, targetNamespace: logs}",
            "kubectl apply -n kube-system ",
        ),
    ] {
        let text = comparison_steps(&query(&[("release", file)], VOLUME));

        assert_in_order(&text, &["kubectl delete statefulset -n logs ", command]);
        assert!(!text.contains("NAMESPACE"), "{text}");
    }
}

#[test]
fn a_namespace_that_is_missing_computed_or_overridden_stays_blank() {
    let overlay = "---\napiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nnamespace: prod\n";
    let releases = [
        &*format!("{SCRIPT} -n $PLACE"),
        &format!("{SCRIPT} -n logs --set namespaceOverride=other"),
        "releases: [{name: loki, namespace: 'logs-{{ .Environment.Name }}', chart: grafana/loki-stack}]",
        "resource \"helm_release\" \"loki\" {\n  chart = \"loki-stack\"\n  namespace = \"logs-${var.env}\"\n}",
    ];
    let mut routes = vec![
        steps_for_manifests("metadata: {name: loki}", ""),
        steps_for_manifests("metadata: {name: loki, namespace: 'a; b'}", ""),
        steps_for_manifests("metadata: {name: loki, namespace: base}", overlay),
    ];
    routes.extend(releases.map(|file| comparison_steps(&query(&[("release", file)], VOLUME))));

    for route in routes {
        assert!(route.contains("/namespaces/NAMESPACE/"), "{route}");
    }
}

#[test]
fn every_kubectl_command_names_its_namespace() {
    let k3s = comparison_steps(&query(&[("release", "kind: HelmChart\nspec: {chart: loki-stack}")], VOLUME));

    for step in all_routes().iter().chain([&k3s]).flat_map(|route| printed_steps::parse(route)) {
        let commands = step.blocks.iter().map(|block| &*block.text).chain(step.check.as_deref());
        for line in commands.flat_map(str::lines).filter(|line| line.contains("kubectl ")) {
            // CRDs belong to no namespace.
            let is_named = line.contains(" -n ") || line.contains("/namespaces/");
            assert!(is_named || step.title == "Apply the CRDs", "{line}");
        }
    }
}

#[test]
fn an_older_chart_is_only_said_to_ignore_a_key_that_the_steps_set() {
    let values = ONE_POD.replace("6.55.0", "18.5.4");
    let opening = |text: String| text.split("\n### ").next().unwrap().to_owned();
    let for_change = |change| opening(comparison_steps(&query(&[("values.yaml", &values)], change)));

    assert!(!for_change(BUCKET).contains("ignore"), "{}", for_change(BUCKET));
    assert_in_order(&for_change(THREE), &["ignore", "`singleBinary.service.publishNotReadyAddresses`"]);
    assert_in_order(
        &opening(steps_of(&format!("chart=older-community&volumes=off&{VOLUME}"))),
        &["18.5", "`ingester.strategy.type`", "lose logs"],
    );
}

#[test]
fn the_communitys_gateways_get_a_budget_unless_they_have_one() {
    const EDIT: &str = "gateway:\n  replicas: 2\n  podDisruptionBudget:\n    maxUnavailable: 1";
    let has_edit = |values: &str| comparison_steps(&query(&[("values.yaml", values)], THREE)).contains(EDIT);
    let values = ONE_POD.replace("6.55.0", "18.11.0");

    assert!(has_edit(&values));
    assert!(!has_edit(&(values + "gateway: {podDisruptionBudget: {minAvailable: 1}}")));
    assert!(!has_edit(ONE_POD));
}

#[test]
fn only_the_routes_that_never_ran_on_docker_are_called_untried() {
    let config = CONFIG.replace("/srv/lines", "/loki");
    let is_untried = |files: &[(&str, &str)], change| {
        let text = comparison_steps(&query(files, change));
        assert!(text.contains("docker compose"), "{text}");
        text.contains("been tried")
    };

    assert!(!is_untried(&[("compose.yaml", IMAGE_ALONE)], VOLUME));
    assert!(!is_untried(&[("compose.yaml", COMPOSE), ("loki.yaml", &config)], BUCKET));
    assert!(is_untried(&[("compose.yaml", IMAGE_ALONE)], BUCKET));
}
