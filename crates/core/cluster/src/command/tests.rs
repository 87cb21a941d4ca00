use std::collections::BTreeSet;
use std::io::Write;
use std::process::Stdio;

use ringside_testing::snapshots::assert_snapshots;

use super::{Action, Command, Environment, Runtime, fill_commands};

const RUNTIMES: [(&str, Option<Runtime>); 7] = [
    ("kubernetes", Some(Runtime::Kubernetes)),
    ("openshift", Some(Runtime::OpenShift)),
    ("docker", Some(Runtime::Docker)),
    ("compose", Some(Runtime::Compose)),
    ("podman", Some(Runtime::Podman)),
    ("systemd", Some(Runtime::Systemd)),
    ("unknown", None),
];

/// The files whose texts may hold commands.
const CATALOGUES: [&str; 4] = [
    include_str!("../../../../analysis/doctor/src/logs/catalogue/catalogue.json"),
    include_str!("../../../../analysis/doctor/src/logs/cause/causes.json"),
    include_str!("../../../../analysis/doctor/src/logs/cause/meanings.json"),
    include_str!("../../../../analysis/config/src/rules/rules.json"),
];

/// Every action with its name. Serde lists the names in its error, so a new action can't be left out.
fn all_actions() -> Vec<(String, Action)> {
    let error = serde_json::from_str::<Action>("\"\"").unwrap_err().to_string();
    let names = error.split('`').skip(3).step_by(2);
    names.map(|name| (name.to_owned(), serde_json::from_value(name.into()).unwrap())).collect()
}

/// The commands of an action in which every name is `name`: one without an address, and one with it.
fn commands_named(action: Action, name: &str, address: &str) -> [Command; 2] {
    let command =
        action.on(name).with_instance(name).with_workloads([name].into_iter()).with_port(Some(9095));
    [command.clone(), command.with_address(address).with_container(name)]
}

fn environment_named(runtime: Option<Runtime>, name: &str) -> Environment {
    let name = Some(name.to_owned());
    Environment { runtime, namespace: name.clone(), unit: name.clone(), pod: name, ..Environment::default() }
}

fn assert_valid_shell(command: &str) {
    let mut shell = std::process::Command::new("sh").arg("-n").stdin(Stdio::piped()).spawn().unwrap();
    shell.stdin.take().unwrap().write_all(command.as_bytes()).unwrap();
    assert!(shell.wait().unwrap().success(), "{command}");
}

#[test]
fn kubectl_commands_go_to_the_cluster_and_the_path_that_were_checked() {
    let environment = Environment {
        context: Some("it's prod".into()),
        kubeconfig: Some("/my config".into()),
        path_prefix: Some("/logs".into()),
        ..Environment::example()
    };
    for (name, action) in all_actions() {
        let Some(command) = action.on("loki-0").render(&environment) else { continue };
        assert_valid_shell(&command);
        let with_flags =
            command.matches(r"kubectl --kubeconfig '/my config' --context 'it'\''s prod' ").count();
        assert_eq!(with_flags, command.matches("kubectl ").count(), "{name}: {command}");
        assert_eq!(
            command.matches(":3100/proxy/").count(),
            command.matches("/proxy/logs/").count(),
            "{name}"
        );
    }
}

#[test]
fn every_kubectl_command_names_its_namespace() {
    const CLUSTER_WIDE: [&str; 3] = [" -A", "get nodes", "/api/v1/nodes/"];

    for (environment, namespace) in
        [(Environment::example(), "loki"), (Runtime::Kubernetes.into(), "NAMESPACE")]
    {
        for (_, action) in all_actions() {
            let line = action.on("loki-0").render(&environment).unwrap_or_default().replace("$ns", namespace);
            for call in line.split("kubectl ").skip(1) {
                let is_named =
                    ["-n ", "/namespaces/"].iter().any(|flag| call.contains(&format!("{flag}{namespace}")));
                assert!(is_named || CLUSTER_WIDE.iter().any(|part| call.contains(part)), "{line}");
            }
        }
    }
}

#[test]
fn every_command_is_listed_for_every_platform() {
    let listings = RUNTIMES.map(|(platform, runtime)| {
        let environment = Environment { unit: Some("loki".into()), ..environment_named(runtime, "logs") };
        let lines = all_actions().into_iter().flat_map(|(name, action)| {
            let commands = commands_named(action, "loki-1", "10.0.0.1");
            let mut lines = commands.map(|command| command.render(&environment)).to_vec();
            lines.dedup();
            lines.into_iter().map(move |line| format!("{name}: {}\n", line.as_deref().unwrap_or("-")))
        });
        (platform.to_owned(), lines.collect::<String>())
    });
    assert_snapshots("doctor/commands", listings);
}

#[test]
fn every_command_is_valid_shell_whatever_the_names_are() {
    let names = [
        "loki-0", "", "-EVIL", "a EVIL", "a;EVIL", "x$(EVIL)", "`EVIL`", "'EVIL", "\"EVIL", "a\nEVIL",
        "../EVIL",
    ];
    let mut lines = BTreeSet::new();
    for ((_, runtime), name) in RUNTIMES.into_iter().flat_map(|runtime| names.map(|name| (runtime, name))) {
        let environment = environment_named(runtime, name);
        for (_, action) in all_actions() {
            let commands = [name, "[::1]:3100", "[-]"].map(|address| commands_named(action, name, address));
            lines.extend(commands.iter().flatten().filter_map(|command| command.render(&environment)));
        }
    }
    assert_eq!(lines.iter().find(|line| line.contains("EVIL")), None);
    lines.iter().for_each(|line| assert_valid_shell(line));
}

#[test]
fn the_catalogues_name_known_commands_and_spell_only_those_that_work_anywhere() {
    const PORTABLE: [&str; 8] = ["curl ", "date ", "df ", "dig ", "helm ", "nc ", "ss ", "systemctl cat "];

    let lines = CATALOGUES.iter().flat_map(|catalogue| catalogue.lines());
    for code in lines.flat_map(|line| line.split('`').skip(1).step_by(2)) {
        assert!(!code.starts_with("kubectl "), "{code}");
        assert!(!code.starts_with("run:") || Command::from_placeholder(code).is_some(), "{code}");
        if PORTABLE.iter().any(|prefix| code.starts_with(prefix)) {
            assert_valid_shell(code);
        }
    }
}

#[test]
fn a_text_loses_the_commands_that_the_platform_lacks() {
    let text = "Does it list pods (`run:list-endpoints`)? Is it back? `run:list-pods` Then wait.";
    assert_eq!(
        fill_commands(text, &Runtime::Kubernetes.into()),
        "Does it list pods (`kubectl -n NAMESPACE get endpoints`)? Is it back? `kubectl -n NAMESPACE get pods -o wide` Then wait."
    );
    assert_eq!(
        fill_commands(text, &Runtime::Podman.into()),
        "Does it list pods? Is it back? `podman ps -a` Then wait."
    );
    assert_eq!(fill_commands(text, &Environment::default()), "Does it list pods? Is it back? Then wait.");
}

#[test]
fn a_copied_prompt_gives_the_platform_the_namespace_and_the_pod() {
    for (prompt, expected) in [
        ("$ kubectl logs read-0 -n tools", "kubectl -n tools logs read-0 --all-containers --tail=100"),
        (
            "me@host:~$ oc -n obs logs -f -c loki pod/write-1 | grep x",
            "oc -n obs logs write-1 --all-containers --tail=100",
        ),
        ("$ kubectl logs -l app=loki --tail 5", "kubectl -n NAMESPACE logs POD --all-containers --tail=100"),
        ("$ kubectl logs deploy/loki", "kubectl -n NAMESPACE logs POD --all-containers --tail=100"),
        ("$ sudo podman logs --since=1h loki", "podman logs --tail=100 loki"),
        ("$ docker compose logs loki", "docker logs --tail=100 CONTAINER"),
        ("# journalctl -xeu grafana-loki.service", "journalctl -u grafana-loki.service --lines=100"),
        ("$ systemctl status loki", "journalctl -u loki --lines=100"),
    ] {
        let environment = Environment::from_prompt(prompt).unwrap();
        assert_eq!(Command::from(Action::RecentLines).render(&environment).unwrap(), expected);
    }
    assert_eq!(Environment::from_prompt("docker is not running"), None);
}

#[test]
fn only_names_that_kubernetes_makes_reveal_it() {
    let is_kubernetes = |name| Environment::from_names([name]).runtime.is_some();
    assert_eq!(["loki-write-0", "loki-read-6c9d7f4b5-x7k2p"].map(is_kubernetes), [true; 2]);
    assert_eq!(["loki-1", "ip-10-0-1-0", "3f2a9c1b7d4e", "loki-write"].map(is_kubernetes), [false; 4]);
}
