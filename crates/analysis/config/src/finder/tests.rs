//! Each case is a small repository.

use super::*;

const CONFIG: &str = "auth_enabled: false\ncommon: {path_prefix: /loki}\nschema_config: {configs: []}\n";
const COMPOSE: &str = "services:
  loki:
    image: grafana/loki:3.7.6
    command: -config.file=/etc/loki/loki.yaml
    volumes: [./conf/loki.yaml:/etc/loki/loki.yaml]
";
const VALUES: &str = "deploymentMode: SingleBinary\nloki:\n  useTestSchema: true\n";
const OVERLAY: &str = "singleBinary: {replicas: 3}\n";
const OTHER_OVERLAY: &str = "singleBinary: {replicas: 2}\n";
const WORKLOAD: &str = "apiVersion: apps/v1
kind: StatefulSet
metadata: {name: loki}
spec:
  template:
    spec:
      containers:
        - {name: loki, image: 'grafana/loki:3.7.6', args: [-config.file=/conf/loki.yaml], volumeMounts: [{name: c, mountPath: /conf}]}
      volumes: [{name: c, configMap: {name: settings}}]
";
const CONFIG_MAP: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata:\n  loki.yaml: |\n    auth_enabled: false\n";
const RELEASE: &str = "kind: HelmRelease\nmetadata: {name: loki}\nspec:\n  chart: {spec: {chart: loki}}\n";
const WRAPPER: &str = "apiVersion: v2\nname: logs\ndependencies: [{name: loki, version: 6.55.0}]\n";

fn sources(files: &[(&str, &str)], origin: Origin) -> Vec<SourceFile> {
    files.iter().map(|&(path, text)| SourceFile { path: path.into(), text: text.into(), origin }).collect()
}

/// For each installation, its paths and then its question.
fn describe(found: &Found) -> Vec<String> {
    let describe = |installation: &Installation| {
        let mut words: Vec<_> = installation.files.iter().map(|file| file.path.clone()).collect();
        words.extend(
            installation.question.iter().map(|it| format!("? {}", it.command().unwrap_or(it.path().into()))),
        );
        words.join(" ")
    };
    found.installations.iter().map(describe).collect()
}

fn in_folder(files: &[(&str, &str)]) -> Vec<String> {
    describe(&find(&sources(files, Origin::Folder)))
}

fn named(files: &[(&str, &str)]) -> Vec<String> {
    describe(&find(&sources(files, Origin::Named)))
}

#[test]
fn a_compose_file_leads_to_the_configuration_that_it_mounts_and_to_no_other() {
    let promtail = "server: {}\nclients: [{url: 'http://loki:3100/loki/api/v1/push'}]\n";
    let files = [
        ("compose.yaml", COMPOSE),
        ("conf/loki.yaml", CONFIG),
        ("loki.yaml", CONFIG),
        ("loki/promtail.yaml", promtail),
    ];
    let found = find(&sources(&files, Origin::Folder));
    assert_eq!(describe(&found), ["compose.yaml conf/loki.yaml"]);
    assert_eq!(found.unused, ["loki.yaml"]);
}

#[test]
fn a_missing_file_is_asked_for_and_never_taken_from_another_environment() {
    let files =
        [("prod/compose.yaml", COMPOSE), ("stage/compose.yaml", COMPOSE), ("stage/conf/loki.yaml", CONFIG)];
    assert_eq!(
        in_folder(&files),
        ["prod/compose.yaml ? conf/loki.yaml", "stage/compose.yaml stage/conf/loki.yaml"]
    );

    let files = [("prod/loki.yaml", WORKLOAD), ("stage/loki.yaml", WORKLOAD), ("stage/map.yaml", CONFIG_MAP)];
    assert_eq!(
        in_folder(&files),
        ["prod/loki.yaml ? the ConfigMap settings", "stage/loki.yaml stage/map.yaml"]
    );
}

#[test]
fn a_pasted_configuration_takes_the_place_of_the_missing_file() {
    assert_eq!(named(&[("first", COMPOSE)]), ["first ? conf/loki.yaml"]);
    assert_eq!(named(&[("first", COMPOSE), ("second", CONFIG)]), ["first second"]);

    let found = find(&sources(&[("both", &[COMPOSE, CONFIG].concat())], Origin::Named));
    assert_eq!(found.installations[0].texts(), [("both", &*format!("{COMPOSE}---\n{CONFIG}"))]);
}

#[test]
fn where_compose_would_merge_or_choose_its_output_is_asked_for() {
    let pin = "services:\n  loki:\n    image: grafana/loki:3.5.5\n";
    let with = |name, text| in_folder(&[("compose.yaml", COMPOSE), ("conf/loki.yaml", CONFIG), (name, text)]);
    assert_eq!(
        with("compose.override.yaml", pin),
        ["compose.yaml conf/loki.yaml compose.override.yaml ? docker compose config"]
    );
    assert!(with("prod.yaml", pin)[1].ends_with("? docker compose -f compose.yaml -f prod.yaml config"));
    assert_eq!(
        with("compose.override.yaml", "services:\n  web: {ports: [80]}\n"),
        ["compose.yaml conf/loki.yaml"]
    );

    for text in [
        format!("{COMPOSE}    extends: base\n  base: {{image: busybox, volumes: ['data:/loki']}}\n"),
        format!("{COMPOSE}    profiles: [a]\n  other: {{image: grafana/loki, profiles: [b]}}\n"),
        COMPOSE.replace("conf/loki.yaml", "conf/${STAGE}.yaml"),
        "include: [logs.yaml]\n".to_owned(),
    ] {
        assert!(named(&[("compose.yaml", &text)])[0].contains("? docker compose"), "{text}");
    }
}

#[test]
fn the_merged_output_replaces_the_compose_files_and_keeps_the_configuration() {
    let merged = format!("name: logs\n{}", COMPOSE.replace("./conf", "/srv/logs/conf"));
    let files = [
        ("compose.yaml", COMPOSE),
        ("compose.override.yaml", COMPOSE),
        ("conf/loki.yaml", CONFIG),
        ("pasted", &merged),
    ];
    assert_eq!(named(&files), ["conf/loki.yaml pasted"]);
}

#[test]
fn each_overlay_of_values_makes_an_installation_with_its_base() {
    let files =
        [("values-prod.yaml", OVERLAY), ("values-stage.yaml", OTHER_OVERLAY), ("values.yaml", VALUES)];
    assert_eq!(
        in_folder(&files),
        ["values.yaml values-prod.yaml", "values.yaml values-stage.yaml", "values.yaml"]
    );
    assert_eq!(named(&files), ["values-prod.yaml values-stage.yaml values.yaml"]);
}

#[test]
fn a_path_with_a_variable_makes_an_installation_for_each_environment() {
    let helmfile = "releases:\n- name: loki\n  chart: grafana/loki\n  values: [loki.yaml, 'env/{{ .Environment.Name }}.yaml']\n";
    let files = [
        ("env/prod.yaml", OVERLAY),
        ("env/stage.yaml", OTHER_OVERLAY),
        ("helmfile.yaml", helmfile),
        ("loki.yaml", VALUES),
    ];
    assert_eq!(
        in_folder(&files),
        ["helmfile.yaml loki.yaml env/prod.yaml", "helmfile.yaml loki.yaml env/stage.yaml"]
    );
}

#[test]
fn kustomize_overlays_keep_their_patches_apart_and_a_loop_of_them_ends() {
    let overlay = "resources: [../base]\npatches: [{path: patch.yaml}]\n";
    let files = [
        ("base/kustomization.yaml", "resources: [release.yaml, ../prod]\n"),
        ("base/release.yaml", &format!("{RELEASE}  values: {{deploymentMode: SingleBinary}}\n")),
        ("prod/kustomization.yaml", overlay),
        ("prod/patch.yaml", RELEASE),
        ("stage/kustomization.yaml", overlay),
        ("stage/patch.yaml", &format!("{RELEASE}  interval: 1h\n")),
    ];
    let expected =
        ["prod", "stage"].map(|it| format!("base/release.yaml {it}/kustomization.yaml {it}/patch.yaml"));
    assert_eq!(in_folder(&files), expected);
}

#[test]
fn values_that_an_overlay_patches_into_an_application_belong_to_that_overlay() {
    let application = "kind: Application\nmetadata: {name: logs}\nspec:\n  source:\n    chart: loki\n    \
                       helm: {valueFiles: [$values/base/values.yaml]}\n";
    let overlay = "resources: [../base]\npatches:\n- target: {kind: Application, name: logs}\n  patch: |\n    \
                   - {op: add, path: /spec/source/helm/valueFiles/-, value: $values/prod/values.yaml }\n";
    let files = [
        ("base/app.yaml", application),
        ("base/kustomization.yaml", "resources: [app.yaml]\n"),
        ("base/values.yaml", VALUES),
        ("prod/kustomization.yaml", overlay),
        ("prod/values.yaml", OVERLAY),
    ];
    assert_eq!(
        in_folder(&files),
        ["base/app.yaml base/values.yaml prod/kustomization.yaml prod/values.yaml"]
    );
}

#[test]
fn a_generated_config_map_leads_to_its_file() {
    let kustomization =
        "resources: [set.yaml]\nconfigMapGenerator: [{name: settings, files: [loki.yaml=own.yaml]}]\n";
    let files = [("kustomization.yaml", kustomization), ("own.yaml", CONFIG), ("set.yaml", WORKLOAD)];
    assert_eq!(in_folder(&files), ["set.yaml own.yaml"]);
}

#[test]
fn an_application_leads_to_its_wrapper_chart_and_its_values() {
    let application =
        "kind: Application\nspec:\n  source: {path: charts/loki, helm: {valueFiles: [prod.yaml]}}\n";
    let values = "loki:\n  singleBinary: {replicas: 1}\n";
    let files = [
        ("apps/a.yaml", application),
        ("charts/loki/Chart.yaml", WRAPPER),
        ("charts/loki/prod.yaml", values),
        ("charts/loki/values.yaml", values),
    ];
    assert_eq!(
        in_folder(&files),
        ["apps/a.yaml charts/loki/Chart.yaml charts/loki/values.yaml charts/loki/prod.yaml"]
    );
}

#[test]
fn of_a_script_only_the_command_for_loki_counts() {
    let script = "helm install -n loki agent grafana/alloy --set a=b\nhelm upgrade --install loki grafana/loki \\\n  -f values.yaml\n";
    let found = find(&sources(&[("bin/up.sh", script), ("values.yaml", VALUES)], Origin::Folder));
    assert_eq!(describe(&found), ["bin/up.sh values.yaml"]);
    assert!(!found.installations[0].files[0].text.contains("--set"));
}

#[test]
fn a_chart_of_ones_own_and_a_release_without_values_ask_for_their_manifests() {
    let template = WORKLOAD.replace("3.7.6", "{{ .Values.tag }}");
    let files = [("logs/Chart.yaml", "apiVersion: v2\nname: logs\n"), ("logs/templates/set.yaml", &template)];
    assert_eq!(in_folder(&files), ["logs/Chart.yaml ? helm template ."]);
    assert_eq!(
        in_folder(&[("release.yaml", RELEASE)]),
        ["release.yaml ? helm get manifest RELEASE -n NAMESPACE"]
    );
}

#[test]
fn examples_only_count_if_there_is_nothing_else() {
    let chart = "apiVersion: v2\nname: loki\nversion: 6.55.0\nhome: https://grafana.github.io\n";
    let files = [
        ("docs/values.yaml", VALUES),
        ("loki/Chart.yaml", chart),
        ("loki/ci/test.yaml", VALUES),
        ("loki/single-binary-values.yaml", VALUES),
        ("loki/values.yaml", VALUES),
    ];
    assert_eq!(in_folder(&files), ["loki/Chart.yaml loki/values.yaml"]);
    assert_eq!(in_folder(&files[..1]), ["docs/values.yaml"]);
}

#[test]
fn a_build_leads_to_its_dockerfile_and_to_the_configuration_that_this_copies() {
    let compose = "services:\n  loki: {build: image}\n";
    let dockerfile = "FROM grafana/loki:3.7.6\nCOPY own.yaml /etc/loki/local-config.yaml\n";
    let files = [("compose.yaml", compose), ("image/Dockerfile", dockerfile), ("image/own.yaml", CONFIG)];
    assert_eq!(in_folder(&files), ["compose.yaml image/Dockerfile image/own.yaml"]);
}

#[test]
fn values_that_an_application_passes_to_an_umbrella_chart_are_not_left_out() {
    let application = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nspec:\n  source:\n    path: stack\n    helm:\n      valuesObject:\n        loki: {singleBinary: {replicas: 3}}\n";
    let files = [
        ("app.yaml", application),
        ("stack/Chart.yaml", WRAPPER),
        ("stack/values.yaml", "loki:\n  loki: {useTestSchema: true}\n  singleBinary: {replicas: 1}\n"),
    ];
    let found = find(&sources(&files, Origin::Folder));
    assert_eq!(
        crate::setup::read_layers(&found.installations[0].texts()).unwrap().unread_names(),
        ["the Application"]
    );
}

#[test]
fn a_copy_and_a_repeated_command_count_once() {
    let install = "helm install loki grafana/loki -n logs -f values.yaml\n";
    let again = "helm upgrade --wait loki grafana/loki --values=./values.yaml\n";

    assert_eq!(in_folder(&[("build/values.yaml", VALUES), ("values.yaml", VALUES)]).len(), 1);
    assert_eq!(
        in_folder(&[("a.sh", install), ("b.sh", again), ("values.yaml", VALUES)]),
        ["a.sh values.yaml"]
    );
}

#[test]
fn a_command_whose_chart_is_a_variable_counts_if_it_names_lokis_values() {
    let script = "$(HELM) upgrade $(NAME) $(CHART) -f values.yaml\nhelm upgrade web $WEB -f web.yaml\n";

    assert_eq!(
        in_folder(&[("Makefile", script), ("values.yaml", VALUES), ("web.yaml", "a: b")]),
        ["Makefile values.yaml"]
    );
}

#[test]
fn an_overlay_is_told_by_its_place_and_another_programs_values_are_not() {
    let values = "deploymentMode: Distributed\nloki: {useTestSchema: true}\ningester: {replicas: 3}\n";
    let with = |name, text| in_folder(&[(name, text), ("values.yaml", values)]);
    let larger = "ingester: {replicas: 6}\n";

    assert_eq!(with("prod.yaml", larger), ["values.yaml prod.yaml", "values.yaml"]);
    assert_eq!(with("values-prod.yaml", "gateway:\n  a: [b\n  c: d\n"), ["values.yaml values-prod.yaml"]);
    assert_eq!(with("values-tempo.yaml", larger), ["values.yaml"]);
    assert_eq!(with("values-prod.yaml", "gateway: {ingress: {enabled: true}}\n"), ["values.yaml"]);
}

#[test]
fn numbered_files_are_one_cluster_but_numbered_folders_are_not() {
    let [a, b] = ["a", "b"].map(|host| format!("{CONFIG}memberlist: {{join_members: [{host}]}}\n"));

    assert_eq!(in_folder(&[("loki-1.yaml", &a), ("loki-2.yaml", &b)]).len(), 1);
    assert_eq!(in_folder(&[("dc1/loki.yaml", &a), ("dc2/loki.yaml", &b)]).len(), 2);
}

#[test]
fn a_patch_is_a_leftover_unless_it_is_for_other_objects_or_harmless_fields() {
    let release =
        format!("{RELEASE}  values: {{deploymentMode: SingleBinary, loki: {{useTestSchema: true}}}}\n")
            .replace("{name: loki}", "{name: loki, labels: {tier: logs}}");
    let patches = |target: &str, path: &str| {
        format!("patches: [{{target: {{{target}}}, patch: '- {{op: remove, path: /spec/{path}}}'}}]")
    };

    for (field, is_left_over) in [
        (patches("kind: HelmRelease", "values/write"), true),
        (patches("name: 'l.*'", "values/write"), true),
        (patches("labelSelector: tier=logs", "chart/spec/version"), true),
        (
            "replacements: [{targets: [{select: {kind: HelmRelease}, fieldPaths: [spec.values.a]}]}]".into(),
            true,
        ),
        (patches("kind: HelmRelease", "install/crds"), false),
        (patches("kind: Deployment", "replicas"), false),
        (patches("name: '(web|db)'", "values/write"), false),
        (patches("labelSelector: team=web", "values/write"), false),
    ] {
        let of_kustomize = format!("resources: [../base]\n{field}\n");
        let of_flux = format!(
            "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nspec:\n  path: ./base\n  {field}\n"
        );

        for overlay in [("prod/kustomization.yaml", &*of_kustomize), ("sync.yaml", &of_flux)] {
            let files = [
                ("base/kustomization.yaml", "resources: [release.yaml]\n"),
                ("base/release.yaml", &release),
                overlay,
            ];
            let found = find(&sources(&files, Origin::Folder));

            let facts = crate::setup::read_layers(&found.installations[0].texts()).unwrap();
            assert_eq!(!facts.unread.is_empty(), is_left_over, "{overlay:?}");
        }
    }
}

#[test]
fn values_that_only_a_tool_can_choose_ask_for_its_output() {
    let fleet =
        "helm: {chart: loki, valuesFiles: [values.yaml]}\ntargets: [{helm: {valuesFiles: [prod.yaml]}}]\n";
    let source = "helm: {parameters: [{name: loki.write.replicas, value: '1'}]}\n";

    let of_fleet = in_folder(&[("fleet.yaml", fleet), ("prod.yaml", OVERLAY), ("values.yaml", VALUES)]);
    let of_argo =
        in_folder(&[(".argocd-source.yaml", source), ("Chart.yaml", WRAPPER), ("values.yaml", VALUES)]);

    assert!(of_fleet[0].contains("? helm get manifest"), "{of_fleet:?}");
    assert!(of_argo[0].contains("? argocd app manifests"), "{of_argo:?}");
}

#[test]
fn a_compose_override_counts_from_another_folder_and_for_a_volume_alone() {
    let compose = COMPOSE.replace("volumes: [", "volumes: ['data:/loki', ");
    let with =
        |name, text| in_folder(&[("compose.yaml", &compose), ("conf/loki.yaml", CONFIG), (name, text)]);

    let deeper = with("deploy/prod.yaml", "services:\n  loki: {tmpfs: /loki}\n");
    let in_memory = with("compose.override.yaml", "volumes:\n  data: {driver_opts: {type: tmpfs}}\n");

    assert!(deeper[1].ends_with("? docker compose -f ../compose.yaml -f prod.yaml config"));
    assert!(in_memory[0].ends_with("? docker compose config"));
}

#[test]
fn the_stock_image_has_no_configuration_where_nothing_is_mounted() {
    let compose = COMPOSE.replace("=/etc/loki/", "=/etc/");

    assert_eq!(
        in_folder(&[("compose.yaml", &compose), ("conf/loki.yaml", CONFIG)]),
        ["compose.yaml ? /etc/loki.yaml"]
    );
}

#[test]
fn an_environment_whose_values_are_empty_is_listed_too() {
    let script = "helm upgrade loki grafana/loki -f values.yaml -f env/$STAGE.yaml\n";
    let files =
        [("env/dev.yaml", OVERLAY), ("env/prod.yaml", "{}\n"), ("up.sh", script), ("values.yaml", VALUES)];

    assert_eq!(in_folder(&files), ["up.sh values.yaml env/dev.yaml", "up.sh values.yaml env/prod.yaml"]);
}

#[test]
fn a_script_leads_to_the_chart_in_its_working_folder_and_leaves_its_other_changes_over() {
    let script = "cd logs\nhelm upgrade logs . --set 'loki.write.extraArgs={-ring.a=1}'\nkubectl scale sts loki-write --replicas=1\n";
    let files = [
        ("logs/Chart.yaml", WRAPPER),
        ("logs/values.yaml", "loki:\n  loki: {useTestSchema: true}\n  write: {replicas: 3}\n"),
        ("up.sh", script),
    ];

    let found = find(&sources(&files, Origin::Folder));

    let facts = crate::setup::read_layers(&found.installations[0].texts()).unwrap();
    assert_eq!(facts.unread_names(), ["Loki’s flag -ring.a", "a script’s call of kubectl"]);
}

#[test]
fn a_wrapper_chart_that_terraform_gives_values_has_to_be_rendered() {
    let application =
        "resource \"argocd_application\" \"a\" {\n  path = \"charts/logs\"\n  values = local.values\n}\n";
    let files =
        [("charts/logs/Chart.yaml", WRAPPER), ("charts/logs/values.yaml", ""), ("main.tf", application)];

    assert_eq!(
        in_folder(&files),
        ["charts/logs/Chart.yaml charts/logs/values.yaml ? argocd app manifests APPLICATION"]
    );
}

#[test]
fn an_autoscaler_of_the_ingesters_comes_with_the_release_beside_it() {
    let release = format!("{RELEASE}  values: {{loki: {{useTestSchema: true}}}}\n");
    let scaling = |name| format!("kind: ScaledObject\nspec: {{scaleTargetRef: {{name: {name}}}}}\n");
    let (ingesters, gateway) = (scaling("loki-write"), scaling("loki-gateway"));

    assert_eq!(
        in_folder(&[("a.yaml", &release), ("b.yaml", &ingesters), ("c.yaml", &gateway)]),
        ["a.yaml b.yaml"]
    );
}

fn in_subfolder(folder: &str, files: &[(&str, &str)]) -> Vec<String> {
    describe(&find_with(sources(files, Origin::Folder), folder, &|_| None))
}

#[test]
fn unrelated_files_outside_a_folder_change_nothing_in_it() {
    let unit = "[Service]\nExecStart=/usr/local/bin/loki -config.file=/etc/loki/loki.yaml\n";
    let script = "helm upgrade loki grafana/loki -f values.yaml\n";
    let on_server = COMPOSE.replace("./conf/", "/srv/conf/");
    let projects: [&[(&str, &str)]; 5] = [
        &[("mine/compose.yaml", COMPOSE), ("mine/conf/loki.yaml", CONFIG)],
        &[("mine/loki.yaml", CONFIG)],
        &[("mine/loki.service", unit)],
        &[("mine/values.yaml", VALUES)],
        &[("mine/values.yaml", OVERLAY)],
    ];
    let strangers = [
        ("vm/loki.service", unit),
        ("k8s/set.yaml", WORKLOAD),
        ("server/compose.yaml", &on_server),
        ("scripts/up.sh", script),
        ("other/loki.yaml", CONFIG),
        ("other/values.yaml", VALUES),
        ("other/values-prod.yaml", OTHER_OVERLAY),
        ("other/base/values.yaml", VALUES),
        ("compose.override.yaml", "services:\n  loki: {tmpfs: /loki}\n"),
    ];
    for (project, stranger) in projects.into_iter().flat_map(|it| strangers.map(|stranger| (it, stranger))) {
        let beside = in_subfolder("mine/", &[project, &[stranger]].concat());
        assert_eq!(beside, in_subfolder("mine/", project), "{}", stranger.0);
    }
}

#[test]
fn a_folder_finds_the_files_outside_it_that_refer_to_it() {
    let script = "helm upgrade loki grafana/loki -f values.yaml -f env/$STAGE/values.yaml\n";
    let files = [("env/prod/values.yaml", OVERLAY), ("up.sh", script), ("values.yaml", VALUES)];
    assert_eq!(in_subfolder("env/prod/", &files), ["up.sh values.yaml env/prod/values.yaml"]);

    let files = [("prod/values.yaml", OVERLAY), ("base/values.yaml", VALUES)];
    assert_eq!(in_subfolder("prod/", &files), ["base/values.yaml prod/values.yaml"]);
}
