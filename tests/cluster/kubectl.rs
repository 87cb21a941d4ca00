//! What works with the real kubectl works with the CLI.

use std::collections::BTreeSet;
use std::fs;
use std::sync::{Arc, Mutex};

use axum::Router;
use axum::http::StatusCode;
use axum::http::header::{CONTENT_TYPE, RETRY_AFTER, USER_AGENT};
use axum::http::request::Parts;
use axum::response::IntoResponse as _;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::runtime::Runtime;

use crate::cli::{Run, ringside, run};
use crate::harness::api::{self, ADMIN_PROXY, http_client, kubectl, wait_for};
use crate::harness::situation::{self, Situation};
use crate::harness::{Cluster, command, file};
use crate::serve::Server;

const API_SERVER: &str = "https://127.0.0.1:6443";

fn write_kubeconfig(name: &str, server: &str, user: &Value) {
    let cluster = json!({ "server": server, "certificate-authority": "certs/apiserver.crt" });
    let kubeconfig = json!({
        "apiVersion": "v1", "kind": "Config", "current-context": "own",
        "clusters": [{ "name": "own", "cluster": cluster }],
        "users": [{ "name": "own", "user": user }],
        "contexts": [{ "name": "own", "context": { "cluster": "own", "user": "own" } }],
    });
    fs::write(file(name), kubeconfig.to_string()).unwrap();
}

#[track_caller]
fn assert_both_work(cluster: &Cluster, namespace: &str, variables: &[(&str, &str)]) {
    let mut kubectl = command("kubectl");
    // The audit log is only meant to have requests that the CLI may send.
    kubectl.args(["get", "--raw", &format!("/api/v1/namespaces/{namespace}/pods")]);
    let output = kubectl.envs(variables.iter().copied()).output().unwrap();
    assert!(output.status.success(), "{variables:?}: {output:?}");
    let output = ringside(&format!("check -n {namespace}")).envs(variables.iter().copied()).output().unwrap();
    Run::new(cluster, &format!("check with {variables:?}"), output).assert_status(0);
}

#[test]
fn untidy_kubeconfigs_and_proxy_variables_are_accepted() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("untidy", &situation::healthy());
    fs::write(file("no-context"), "apiVersion: v1\nkind: Config\ncurrent-context: \"\"\nusers: null\n")
        .unwrap();
    fs::write(file("empty"), "").unwrap();
    fs::write(file("token"), "PLANTED-token-operator\n").unwrap();
    write_kubeconfig("token-file", API_SERVER, &json!({ "tokenFile": "token" }));
    for files in ["missing::empty:kubeconfig", "no-context:kubeconfig", "token-file"] {
        assert_both_work(&cluster, "untidy", &[("KUBECONFIG", files)]);
    }
    assert_both_work(
        &cluster,
        "untidy",
        &[("HTTPS_PROXY", "http://127.0.0.1:9"), ("NO_PROXY", "127.0.0.1,")],
    );
}

#[test]
fn throttled_requests_are_repeated_until_the_deadline() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("busy", &situation::healthy());
    // It refuses each client's first request for a path, and passes the second on.
    let seen = Arc::new(Mutex::new(BTreeSet::new()));
    let router = Router::new().fallback(async move |Parts { uri, headers, .. }: Parts| {
        let is_first = seen.lock().unwrap().insert((headers[USER_AGENT].clone(), uri.to_string()));
        if is_first || uri.path().contains("overloaded") {
            return (StatusCode::TOO_MANY_REQUESTS, [(RETRY_AFTER, "1")]).into_response();
        }
        let request = http_client().get(format!("{ADMIN_PROXY}{uri}"));
        let mut response = request.call().unwrap();
        (response.status(), [(CONTENT_TYPE, "application/json")], response.body_mut().read_to_vec().unwrap())
            .into_response()
    });
    let runtime = Runtime::new().unwrap();
    let listener = runtime.block_on(TcpListener::bind("127.0.0.1:0")).unwrap();
    write_kubeconfig("busy", &format!("http://{}", listener.local_addr().unwrap()), &json!({}));
    runtime.spawn(async { axum::serve(listener, router).await });

    assert_both_work(&cluster, "busy", &[("KUBECONFIG", "busy")]);
    let refused = run(&cluster, "check -n overloaded --kubeconfig busy --timeout 950ms");
    refused.assert_status(2);
    assert!(refused.stderr.contains("429"), "{}", refused.stderr);
}

#[test]
fn serve_runs_the_login_plugin_again_once_its_token_is_refused() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("renewal", &situation::healthy());
    kubectl("-n renewal create rolebinding all --clusterrole viewer --group system:serviceaccounts");
    let version = "client.authentication.k8s.io/v1";
    let log_in = |account: &str| {
        kubectl(&format!("-n renewal create serviceaccount {account}"));
        let token = api::run(&format!("kubectl --context admin -n renewal create token {account}")).stdout;
        let status = json!({ "token": String::from_utf8(token).unwrap().trim() });
        let credential = json!({ "apiVersion": version, "kind": "ExecCredential", "status": status });
        fs::write(file("credential"), credential.to_string()).unwrap();
        let mut kubectl = command("kubectl");
        kubectl.args(["--kubeconfig=renewal", "get", "--raw=/api/v1/namespaces/renewal/pods"]);
        wait_for("kubectl to log in", || kubectl.output().unwrap().status.success());
    };
    let plugin = json!({ "apiVersion": version, "interactiveMode": "Never", "command": "cat", "args": ["credential"] });
    write_kubeconfig("renewal", API_SERVER, &json!({ "exec": plugin }));

    log_in("first");
    let server = Server::start("renewal --kubeconfig renewal");
    assert!(server.can_list_pods());
    kubectl("-n renewal delete serviceaccount first");
    wait_for("the token to be refused", || !server.can_list_pods());
    log_in("second");
    wait_for("the login to be renewed", || server.can_list_pods());
}

#[test]
fn a_lokistack_is_read_through_its_internal_port() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("stack", &Situation { internal_port: Some(3101), ..situation::healthy() });
    kubectl("get --raw /api/v1/namespaces/stack/pods/loki-0:3101/proxy/ring");
    let check = run(&cluster, "check -n stack");
    check.assert_status(0);
    assert!(check.stdout.contains("read from ConfigMap loki"), "{}", check.stdout);
}

#[test]
fn an_internal_port_does_not_excuse_a_config_that_fails() {
    let cluster = Cluster::lock();
    let situation = Situation { internal_port: Some(3101), is_config_failing: true, ..situation::healthy() };
    let _loki = cluster.install("failing", &situation);
    let check = run(&cluster, "check -n failing");
    check.assert_status(1);
    assert!(check.stdout.contains("500 Internal Server Error"), "{}", check.stdout);
}

#[test]
fn the_example_for_kubectl_proxy_serves_the_site_and_only_the_status_pages() {
    let cluster = Cluster::lock();
    let loki = cluster.install("loki", &situation::healthy());
    let ip = &api::get("/api/v1/namespaces/loki/pods/loki-0")["status"]["podIP"];
    kubectl("-n loki create service clusterip loki-write --tcp 3100");
    let address = json!({ "ip": ip, "targetRef": { "kind": "Pod", "namespace": "loki", "name": "loki-0" } });
    let endpoints = json!({
        "apiVersion": "v1", "kind": "Endpoints", "metadata": { "name": "loki-write" },
        "subsets": [{ "addresses": [address], "ports": [{ "name": "3100", "port": 3100 }] }],
    });
    api::apply("/api/v1/namespaces/loki/endpoints", &endpoints);
    fs::create_dir_all(file("SITE")).unwrap();
    fs::write(file("SITE/index.html"), "<h1>Ringside</h1>").unwrap();

    // The harness has a proxy of its own on kubectl's default port.
    let example = include_str!("../../examples/proxy/kubectl-proxy.sh").replace(":8001", ":8002");
    fs::write(
        file("example.sh"),
        example.replace("\nkubectl proxy", "\nexec kubectl --context admin proxy --port 8002"),
    )
    .unwrap();
    api::spawn_server("sh example.sh");
    let urls: Vec<_> = example.split_whitespace().filter(|word| word.starts_with("http://")).collect();
    let [site, ring] = urls[..] else { panic!("{urls:?}") };
    let status = |url: &str| http_client().get(url).call().map_or(0, |response| response.status().as_u16());
    wait_for("the site", || status(site) == 200);

    assert_eq!(status(ring), 200);
    assert_eq!(status(&ring.replace("services/loki-write", "pods/loki-1")), 200);
    for path in ["/config", "/flush", "/ingester/shutdown"] {
        assert_eq!(status(&ring.replace("/ring", path)), 403, "{path}");
    }
    assert_eq!(http_client().post(ring).send_empty().unwrap().status(), 403);
    assert_eq!(loki.requested_paths(), ["/ring"; 2]);
}

#[test]
fn the_suggested_command_sends_a_flush_through_the_api_server() {
    let cluster = Cluster::lock();
    let loki = cluster.install("flush", &situation::healthy());
    let values = include_str!("../fixtures/clusters/short-grace.yaml");
    fs::write(file("old.yaml"), values).unwrap();
    fs::write(file("new.yaml"), values.replace("\nwrite:\n", "\nwrite:\n  podAnnotations: {a: b}\n"))
        .unwrap();
    let plan = run(&cluster, &format!("plan {} {}", file("old.yaml").display(), file("new.yaml").display()));
    let line = plan.stdout.lines().find(|line| line.contains("kubectl create")).expect(&plan.stdout);
    let arguments = line.split_once("kubectl ").unwrap().1;

    // The simulated pod has no such page, so kubectl's status says nothing.
    let arguments = arguments.replace("NAMESPACE", "flush").replace("POD", "loki-0");
    command("kubectl").args(["--context", "admin"]).args(arguments.split(' ')).output().unwrap();

    assert_eq!(loki.requested_paths(), ["/flush"]);
}
