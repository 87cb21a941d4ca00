//! Runs `check -n` against recorded answers of a real API server. `make test-cluster` has the real one.

use std::path::Path;
use std::{fs, thread};

use axum::Router;
use axum::http::{StatusCode, Uri};
use serde_json::{Value, json};

use super::server::run;

/// The recording that answers a path. The first entry whose text is in the path wins.
const HEALTHY: [(&str, &str); 10] = [
    ("/proxy/ring", "proxy-live-ring"),
    ("/proxy/memberlist", "proxy-live-memberlist"),
    ("/proxy/ready", "proxy-live-ready"),
    // A plain 404.
    ("/proxy/", "proxy-live-partition-ring"),
    ("/log", "log-pending"),
    ("/configmaps/loki", "configmap"),
    ("/statefulsets", "statefulsets-healthy"),
    ("/events", "pods-none"),
    ("/namespaces/loki/pods", "pods-healthy"),
    ("/pods", "pods-none"),
];

fn replay(name: &str) -> (StatusCode, String) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("tests/fixtures/apiserver/{name}.http"));
    let text = fs::read_to_string(path).unwrap();
    (text[9..12].parse().unwrap(), text.split_once("\n\n").unwrap_or_default().1.to_owned())
}

/// Starts a server that answers with `overrides` and otherwise as a healthy cluster, and returns its kubeconfig.
fn start(overrides: &'static [(&str, &str)]) -> String {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    listener.set_nonblocking(true).unwrap();
    let router = Router::new().fallback(async move |uri: Uri| {
        replay(overrides.iter().chain(&HEALTHY).find(|(part, _)| uri.path().contains(part)).unwrap().1)
    });
    thread::spawn(move || {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(async {
            axum::serve(tokio::net::TcpListener::from_std(listener).unwrap(), router).await
        })
    });
    let kubeconfig = json!({
        "current-context": "prod",
        "contexts": [{"name": "prod", "context": {"cluster": "a", "user": "a"}}],
        "clusters": [{"name": "a", "cluster": {"server": format!("http://{address}")}}],
        "users": [{"name": "a", "user": {"token": "hunter-two"}}],
    });
    let path = format!("{}/kubeconfig-{}", env!("CARGO_TARGET_TMPDIR"), address.port());
    fs::write(&path, kubeconfig.to_string()).unwrap();
    path
}

fn check(overrides: &'static [(&str, &str)], arguments: &[&str]) -> (i32, Value) {
    let arguments = [&["check", "-n", "loki", "--json"], arguments].concat();
    let (status, output) = run(&arguments, &[("KUBECONFIG", &start(overrides))]);
    (status, serde_json::from_str(&output).unwrap_or_else(|_| panic!("{output}")))
}

#[test]
fn a_healthy_cluster_and_its_archive_get_the_same_verdict() {
    let archive = format!("{}/healthy.tar.gz", env!("CARGO_TARGET_TMPDIR"));
    let (status, live) = check(&[], &["--save", &archive, "--wait", "1m"]);
    assert_eq!((status, &live["verdict"]), (0, &json!("healthy")), "{live}");
    let saved: Value = serde_json::from_str(&run(&["check", "--json", &archive], &[]).1).unwrap();
    assert_eq!(saved["findings"], live["findings"]);
}

#[test]
fn dead_pods_are_named_and_commands_go_to_the_same_context() {
    let dead = &[("/loki-1:", "proxy-dead-pod"), ("/loki-2:", "proxy-dead-pod")];
    let (status, output) = check(dead, &["--context", "prod"]);
    assert_eq!((status, &output["verdict"]), (1, &json!("act")), "{output}");
    assert!(output["do_first"].as_str().unwrap().contains("kubectl --context prod -n loki "), "{output}");
}

#[test]
fn pods_that_may_not_be_asked_or_cannot_be_reached_at_all_are_unknown() {
    let (status, forbidden) = check(&[("/proxy/", "403-proxy-role-view")], &[]);
    assert_eq!((status, &forbidden["verdict"]), (1, &json!("cant-tell")), "{forbidden}");
    let role = forbidden["missing_role"].as_str().unwrap();
    assert!(role.contains("[pods/proxy]") && role.contains("system:serviceaccount:loki:viewer"), "{role}");
    let (_, blocked) = check(&[("/proxy/", "proxy-dead-pod")], &[]);
    assert_eq!((&blocked["verdict"], &blocked["missing_role"]), (&json!("cant-tell"), &Value::Null));
}

#[test]
fn without_a_login_a_loki_or_a_kubeconfig_there_is_an_error_and_no_verdict() {
    let broken = format!("{}/kubeconfig-broken", env!("CARGO_TARGET_TMPDIR"));
    fs::write(&broken, "users:\n- user: {token: hunter-two\n").unwrap();
    for (kubeconfig, arguments, expected) in [
        (start(&[("/", "401-wrong-token")]), ["-n", "loki"], "401 Unauthorized"),
        (start(&[]), ["-n", "other"], "-A"),
        (start(&[]), ["--context", "staging"], "--context: prod"),
        ("/no/such/file".to_owned(), ["-n", "loki"], "/no/such/file"),
        (broken, ["-n", "loki"], "kubectl config view"),
    ] {
        let (status, output) = run(&[&["check", "--kubeconfig", &kubeconfig], &arguments[..]].concat(), &[]);
        assert!(status == 2 && output.contains(expected) && !output.contains("hunter"), "{output}");
    }
}
