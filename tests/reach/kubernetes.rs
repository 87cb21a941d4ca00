//! Runs `check -n` against recorded answers of a real API server. `make test-cluster` has the real one.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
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
    start_with(move |path| recorded_answer(overrides, path))
}

fn recorded_answer(overrides: &[(&str, &str)], path: &str) -> (StatusCode, String) {
    replay(overrides.iter().chain(&HEALTHY).find(|(part, _)| path.contains(part)).unwrap().1)
}

fn start_with(answer: impl Fn(&str) -> (StatusCode, String) + Clone + Send + Sync + 'static) -> String {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    listener.set_nonblocking(true).unwrap();
    let router = Router::new().fallback(move |uri: Uri| std::future::ready(answer(uri.path())));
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
    check_with(&start(overrides), arguments)
}

fn check_with(kubeconfig: &str, arguments: &[&str]) -> (i32, Value) {
    let arguments = [&["check", "-n", "loki", "--json"], arguments].concat();
    let (status, output) = run(&arguments, &[("KUBECONFIG", kubeconfig)]);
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

/// The healthy pods, and a copy of the first pod with another name, after `change` has been applied to it.
fn pods_with(name: &str, change: impl Fn(&mut Value)) -> (StatusCode, String) {
    let mut list: Value = serde_json::from_str(&replay("pods-healthy").1).unwrap();
    let mut pod = list["items"][0].clone();
    pod["metadata"]["name"] = json!(name);
    pod["metadata"]["uid"] = json!(name);
    change(&mut pod);
    list["items"].as_array_mut().unwrap().push(pod);
    (StatusCode::OK, list.to_string())
}

#[test]
fn a_pod_that_is_removed_during_the_check_is_no_fault() {
    let is_removed = Arc::new(AtomicBool::new(false));
    let kubeconfig = start_with(move |path| {
        if path.contains("/loki-3:") && path.ends_with("/metrics") {
            is_removed.store(true, Ordering::Relaxed);
            let status = json!({ "kind": "Status", "message": "pods \"loki-3\" not found" });
            (StatusCode::NOT_FOUND, status.to_string())
        } else if path.ends_with("/pods") && !is_removed.load(Ordering::Relaxed) {
            pods_with("loki-3", |_| ())
        } else {
            recorded_answer(&[("/services", "pods-none")], path)
        }
    });

    let (status, output) = check_with(&kubeconfig, &[]);
    assert_eq!((status, &output["verdict"]), (0, &json!("healthy")), "{output}");
    assert!(!output.to_string().contains("loki-3"), "{output}");
}

/// Checks a cluster whose gateway has a ConfigMap that points at a pod that is still starting.
fn check_moved_gateway(changed_at: &'static str) -> Value {
    let kubeconfig = start_with(move |path| {
        if path.ends_with("/pods") {
            pods_with("loki-new-0", |pod| {
                pod["metadata"]["labels"]["app.kubernetes.io/component"] = json!("new");
                let container =
                    json!({ "name": "loki", "state": { "waiting": { "reason": "ContainerCreating" } } });
                pod["status"] = json!({ "phase": "Pending", "containerStatuses": [container] });
            })
        } else if path.ends_with("/services") {
            let service = |name: &str, component: &str| {
                let selector = json!({ "app.kubernetes.io/component": component });
                json!({ "metadata": { "name": name }, "spec": { "selector": selector, "ports": [{ "targetPort": 3100 }] } })
            };
            let items = [service("loki", "single-binary"), service("loki-new", "new")];
            (StatusCode::OK, json!({ "metadata": {}, "items": items }).to_string())
        } else if path.ends_with("/configmaps/loki-gateway") {
            let config = ["= /loki/api/v1/push", "^~ /loki/api/v1/"].map(|location| {
                format!("location {location} {{\n  set $backend \"http://loki-new.loki.svc.cluster.local:3100\";\n}}\n")
            });
            let metadata = json!({ "managedFields": [{ "time": changed_at }] });
            (
                StatusCode::OK,
                json!({ "metadata": metadata, "data": { "nginx.conf": config.concat() } }).to_string(),
            )
        } else {
            recorded_answer(&[], path)
        }
    });
    check_with(&kubeconfig, &[]).1
}

#[test]
fn requests_fail_if_the_gateway_sends_them_to_a_service_without_a_ready_pod() {
    let output = check_moved_gateway("2020-01-01T00:00:00Z");

    assert_eq!(output["verdict"], "act", "{output}");
    assert_eq!(
        output["headline"],
        "Pushes and queries through the gateway fail, because it sends them to loki-new-0, which isn’t ready."
    );
}

#[test]
fn a_gateway_that_is_older_than_its_configuration_is_not_judged_by_it() {
    let output = check_moved_gateway("2099-01-01T00:00:00Z");

    assert_eq!(output["verdict"], "wait", "{output}");
}
