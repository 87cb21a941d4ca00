//! `check`, `config`, `whatif` and `figure` on a project's folder.

use std::fs;
use std::path::{Path, PathBuf};

use crate::command;

const COMMANDS: [&str; 3] = ["whatif survives -f", "check", "config"];
const LOSS: &str = "A new container loses all stored logs.";
const SECRET: &str = "planted-5ecret";
const COMPOSE: &str = "services:
  loki:
    image: grafana/loki:3.7.6
    restart: always
    command: -config.file=/etc/loki/loki.yaml
    environment: {TOKEN: planted-5ecret}
    volumes:
      - ./conf/loki.yaml:/etc/loki/loki.yaml
";
const LOG_LINE: &str = "level=error ts=2026-01-01T10:00:00Z caller=push.go:1 msg=failed err=\"too many unhealthy instances in the ring\"\n";

fn config() -> String {
    ringside_config::config_of_image(false)
}

pub(crate) fn project(name: &str, files: &[(&str, &str)]) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("repositories").join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(folder.join(".git")).unwrap();
    for (path, text) in files {
        let path = folder.join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
    folder
}

/// Both streams, which never have the secret.
pub(crate) fn run(folder: &Path, line: &str) -> String {
    let output = command::run(folder, &line.split(' ').collect::<Vec<_>>(), "");
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(!text.contains(SECRET), "{text}");
    text
}

fn assert_all_say(folder: &Path, input: &str, expected: &[&str]) {
    for command in COMMANDS {
        let text = run(folder, &format!("{command} {input}"));
        assert!(expected.iter().all(|part| text.contains(part)), "{command} {input}:\n{text}");
    }
}

#[test]
fn a_folder_and_its_compose_file_give_every_command_the_same_headline() {
    let folder =
        project("plain", &[("compose.yaml", COMPOSE), ("conf/loki.yaml", &config()), (".env", SECRET)]);
    for input in [".", "compose.yaml"] {
        assert_all_say(&folder, input, &[LOSS, "conf/loki.yaml (compose.yaml mounts it)"]);
    }
    assert!(run(&folder, "figure --block -f .").contains("platform: compose"));
}

#[test]
fn documents_code_and_other_programs_are_no_evidence_unless_they_are_named() {
    let config = config();
    let mut files =
        vec![("compose.yaml", COMPOSE), ("conf/loki.yaml", &config), ("app.yaml", "server:\n\tport: 1\n")];
    files.extend(["NOTES.md", "src/main.go", "tempo.log", "testdata/a.log"].map(|name| (name, LOG_LINE)));
    let folder = project("noise", &files);

    let text = run(&folder, "check .");
    assert!(text.contains(LOSS) && !text.contains("ACT NOW"), "{text}");
    assert!(run(&folder, "check NOTES.md").contains("ACT NOW"));
    fs::write(folder.join("loki.log"), LOG_LINE).unwrap();
    assert!(run(&folder, "check .").contains("ACT NOW"));
}

#[test]
fn each_of_several_installations_gets_a_command_that_answers_for_it() {
    let kept = format!("{COMPOSE}      - data:/loki\n");
    let config = config();
    let files = [
        ("local/compose.yaml", COMPOSE),
        ("local/conf/loki.yaml", &config),
        ("prod/compose.yaml", &kept),
        ("prod/conf/loki.yaml", &config),
    ];
    let folder = project("several", &files);

    for command in COMMANDS {
        let list = run(&folder, &format!("{command} ."));
        let lines = list.lines().filter_map(|line| line.strip_prefix("  ringside "));
        let losses: Vec<_> = lines.map(|line| run(&folder, line).contains(LOSS)).collect();
        assert_eq!(losses, [true, false], "{list}");
    }
}

#[test]
fn a_sound_ring_is_not_healthy_beside_files_that_were_not_read() {
    let page = crate::check::healthy_pages().remove(0);
    let config = config();
    let changes = "services:\n  loki: {ports: [3100]}\n";
    let mut files =
        vec![("compose.yaml", COMPOSE), ("compose.override.yaml", changes), ("conf/loki.yaml", &config)];
    files.extend(["loki-1.http", "loki-2.http", "loki-3.http"].map(|name| (name, &*page)));
    let folder = project("beside", &files);
    let check = |files: &str| run(&folder, &format!("check loki-1.http loki-2.http loki-3.http{files}"));

    assert!(check("").starts_with("HEALTHY"));
    let text = check(" compose.yaml compose.override.yaml");
    assert!(text.starts_with("CHECK") && text.contains("docker compose config | ringside"), "{text}");
    let text = check(" compose.yaml compose.override.yaml conf/loki.yaml");
    assert!(text.contains("Based on the configuration and"), "{text}");
}

#[test]
fn a_name_that_leads_out_of_the_repository_is_asked_for() {
    project("outside", &[("loki.yaml", &config())]);
    let folder = project("inside", &[("compose.yaml", &COMPOSE.replace("./conf", "../outside"))]);
    assert_all_say(&folder, ".", &["compose.yaml mounts ../outside/loki.yaml: add that file."]);
}

#[cfg(unix)]
#[test]
fn a_loop_of_links_a_pipe_a_huge_file_and_a_link_to_the_outside_do_no_harm() {
    use std::os::unix::fs::symlink;

    let other = project("elsewhere", &[("compose.yaml", COMPOSE)]);
    let folder = project("odd", &[("compose.yaml", COMPOSE), ("conf/loki.yaml", &config())]);
    symlink("..", folder.join("conf/loop")).unwrap();
    symlink(other.join("compose.yaml"), folder.join("linked.yaml")).unwrap();
    fs::File::create(folder.join("huge.yaml")).unwrap().set_len(1 << 30).unwrap();
    std::process::Command::new("mkfifo")
        .current_dir(&folder)
        .args(["pipe.yaml", "pipe.log"])
        .status()
        .unwrap();

    assert_all_say(
        &folder,
        ".",
        &[LOSS, "huge.yaml (more than 32 MiB)", "linked.yaml (not", "pipe.yaml (not"],
    );
    fs::remove_dir_all(folder).unwrap();
}

#[test]
fn what_is_not_read_of_a_compose_file_is_named() {
    for (name, text, expected) in [
        ("compose.yaml", COMPOSE.replace("  ", "\t"), "YAML doesn’t allow tabs"),
        ("compose.yaml", format!("{COMPOSE}    stop_signal: SIGKILL\n"), "If the unread"),
        (
            "compose.override.yaml",
            "services:\n  loki: {ports: [3100]}\n".into(),
            "docker compose config | ringside",
        ),
    ] {
        let folder =
            project("unread", &[("compose.yaml", COMPOSE), ("conf/loki.yaml", &config()), (name, &text)]);
        assert_all_say(&folder, ".", &[expected]);
    }
}

#[test]
fn a_lone_configuration_gets_the_tables_headline_and_an_unknown_tool_does_not_displace_it() {
    let task = "- docker_container:\n    image: grafana/loki:3.7.6\n    command:\n    - -config.file=/l.yaml\n    - -common.path-prefix=/loki\n";
    let folder = project("alone", &[("loki.yaml", &config()), ("tasks.yaml", task)]);
    assert_all_say(&folder, "loki.yaml", &["You can lose all stored logs."]);

    let text = run(&folder, "whatif survives -f tasks.yaml -f loki.yaml");
    assert!(
        text.contains("Not read: tasks.yaml") && text.contains("You can lose all stored logs."),
        "{text}"
    );
}

#[test]
fn a_lone_configuration_that_names_a_service_also_gets_the_tables_headline() {
    let config = config().replace("localhost:9093", "alertmanager.monitoring.svc:9093") + "# loki.logs.svc\n";
    let folder = project("in-kubernetes", &[("loki.yaml", &config)]);
    assert_all_say(&folder, ".", &["Assuming no volumes"]);
}

#[test]
fn a_dockerfile_and_a_retired_chart_say_which_loki_runs() {
    let old = format!("{}compactor: {{shared_store: filesystem}}\n", config());
    let stack = "loki:\n  config:\n    compactor: {shared_store: s3}\npromtail: {enabled: true}\n";
    let newer = stack.replace("  config", "  image: {tag: 3.1.0}\n  config");
    let files = [
        ("a/Dockerfile", "FROM grafana/loki:2.9.0\n"),
        ("a/loki.yaml", &old),
        ("b/values.yaml", stack),
        ("c/values.yaml", &newer),
    ];
    let folder = project("versions", &files);

    for (input, is_refused) in [("a", false), ("b", false), ("c", true)] {
        let text = run(&folder, &format!("check {input}"));
        assert_eq!(text.contains("shared_store"), is_refused, "{text}");
    }
}

const ONE_POD: &str = "deploymentMode: SingleBinary
singleBinary: {replicas: 1}
write: {replicas: 0}
read: {replicas: 0}
backend: {replicas: 0}
loki: {useTestSchema: true, commonConfig: {replication_factor: 1}, storage: {type: filesystem}}
";

#[test]
fn under_argo_cd_nothing_asks_for_a_release_of_helm() {
    let source =
        "source: {chart: loki, helm: {valueFiles: [values.yaml], fileParameters: [{name: a, path: b}]}}";
    let set = format!("kind: ApplicationSet\nspec: {{template: {{spec: {{{source}}}}}}}\n");
    let application = format!("kind: Application\nspec: {{{source}}}\n");

    // `config` checks the values beside an ApplicationSet by themselves, and asks for nothing.
    for (object, commands) in [(set, &["whatif ."][..]), (application, &["whatif .", "config --verbose ."])] {
        let object = format!("apiVersion: argoproj.io/v1alpha1\nmetadata: {{name: loki}}\n{object}");
        let folder = project("argo", &[("app.yaml", &object), ("values.yaml", ONE_POD)]);
        for command in commands {
            let text = run(&folder, command).split_whitespace().collect::<Vec<_>>().join(" ");

            assert!(text.contains("argocd app manifests"), "{text}");
            assert!(!text.contains("helm list") && !text.contains("helm get"), "{text}");
        }
    }
}

#[test]
fn config_says_that_loki_has_not_validated_the_files() {
    let folder = project("validation", &[("loki.yaml", &config())]);

    for command in ["config .", "config --verbose ."] {
        assert!(run(&folder, command).contains("-verify-config"), "{command}");
    }
}

#[test]
fn a_table_with_minio_says_how_to_check_its_image() {
    let values = "# helm.sh/chart: loki-6.55.0\nloki: {schemaConfig: {configs: [{object_store: s3}]}}\nminio: {enabled: true}";
    let text = run(&project("minio", &[("values.yaml", values)]), "whatif values.yaml");

    assert!(text.contains("reported") && text.contains("docker pull"), "{text}");
}

#[test]
fn compare_with_two_files_and_no_change_leads_to_plan() {
    let folder = project(
        "two-sides",
        &[("old.yaml", ONE_POD), ("new.yaml", "gateway: {replicas: 2}\nloki: {auth_enabled: false}")],
    );
    let output = command::run(&folder, &["whatif", "compare", "old.yaml", "new.yaml"], "");
    let text = crate::stdout_text(&output);

    assert!(text.contains("ringside plan old.yaml new.yaml") && !text.contains("Nothing changes"), "{text}");
    assert!(output.status.success());
    let json = run(&folder, "whatif compare old.yaml new.yaml --json");
    assert!(json.starts_with('{') && json.contains("ringside plan old.yaml new.yaml"), "{json}");
    assert!(
        !run(&folder, "whatif compare old.yaml new.yaml --set after_gateway=3").contains("ringside plan")
    );
}

#[test]
fn suggested_commands_give_their_files_as_the_help_does() {
    let larger = format!("{ONE_POD}gateway: {{replicas: 2}}\n");
    let folder = project("spelling", &[("a/values.yaml", ONE_POD), ("b/values.yaml", &larger)]);

    assert!(run(&folder, "whatif .").contains("ringside whatif a/values.yaml\n"));
    assert!(run(&folder, "whatif a").contains("ringside whatif compare a --set "));
}
