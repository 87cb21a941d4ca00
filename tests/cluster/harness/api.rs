//! Starts etcd and kube-apiserver, writes objects as the administrator, and reads the audit log.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::process::Output;
use std::sync::LazyLock;
use std::thread;
use std::time::Duration;

use serde_json::{Value, json};
use ureq::Agent;
use ureq::http::Request;

use super::{command, file};

/// The address of the only node. The API server refuses to proxy to loopback addresses.
pub(super) const NODE_IP: &str = "10.244.0.1";

/// `kubectl proxy`, which adds TLS and the administrator's token.
pub(crate) const ADMIN_PROXY: &str = "http://127.0.0.1:8001";

const ETCD: &str = "etcd --data-dir etcd --listen-client-urls http://127.0.0.1:2379 \
    --advertise-client-urls http://127.0.0.1:2379 --listen-peer-urls http://127.0.0.1:2380";

/// Without controllers there are no service accounts, and this etcd is too old for `WatchList`.
const API_SERVER: &str = "kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certs \
    --bind-address 127.0.0.1 --secure-port 6443 --advertise-address 10.244.0.1 \
    --endpoint-reconciler-type none --service-cluster-ip-range 10.96.0.0/16 \
    --token-auth-file tokens.csv --client-ca-file operator.crt --authorization-mode RBAC \
    --service-account-key-file accounts.key --service-account-signing-key-file accounts.key \
    --service-account-issuer https://kubernetes.default.svc --disable-admission-plugins ServiceAccount \
    --kubelet-preferred-address-types InternalIP --feature-gates WatchList=false \
    --audit-policy-file audit-policy.json --audit-log-path audit.log";

const TOKENS: &str = "PLANTED-token-admin,admin,1,system:masters
PLANTED-token-operator,operator,2
PLANTED-token-viewer,viewer,3
PLANTED-token-stranger,stranger,4
";

#[derive(Debug)]
pub(crate) struct AuditedRequest {
    /// Kubernetes's verb: `get` and `list` are GET requests.
    pub(crate) verb: String,
    pub(crate) uri: String,
}

pub(super) fn prepare_network() {
    let _ = fs::remove_dir_all(file(""));
    fs::create_dir_all(file("")).unwrap();
    assert!(
        run("ip -oneline address").stdout.is_empty(),
        "these tests change the network, so they need a namespace of their own: run them with `make`"
    );
    run("ip link set lo up");
    // On the loopback interface, this makes every address of the range local.
    run(&format!("ip address add {NODE_IP}/16 dev lo"));
}

pub(super) fn start() {
    run("openssl ecparam -name prime256v1 -genkey -noout -out accounts.key");
    run(
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=operator -keyout operator.key -out operator.crt",
    );
    let audit_policy = json!({
        "apiVersion": "audit.k8s.io/v1", "kind": "Policy",
        "rules": [{ "level": "None", "userGroups": ["system:masters"] }, { "level": "Metadata" }],
    });
    fs::write(file("audit-policy.json"), audit_policy.to_string()).unwrap();
    fs::write(file("tokens.csv"), TOKENS).unwrap();
    fs::write(file("kubeconfig"), format!("{:#}", kubeconfig())).unwrap();

    spawn_server(ETCD);
    spawn_server(API_SERVER);
    wait_for("the API server", || {
        let ready = command("kubectl").args(["--context=admin", "get", "--raw=/readyz"]).output();
        ready.expect("kubectl is installed").status.success()
    });
    spawn_server("kubectl --context admin proxy --port 8001");
    wait_for("kubectl proxy", || http_client().get(format!("{ADMIN_PROXY}/readyz")).call().is_ok());

    // The operator may do everything, so that a request that changes something would get through.
    kubectl("create clusterrolebinding operator --clusterrole cluster-admin --user operator");
    // The built-in role `view` stays empty without controllers. These are its rules that matter here.
    kubectl(
        "create clusterrole viewer --verb get,list,watch --resource pods,pods/log,events,configmaps,statefulsets,services",
    );
}

/// One context for each kind of user. The current one is `operator`.
fn kubeconfig() -> Value {
    let version = "client.authentication.k8s.io/v1";
    let plugin = |program: &str, args: &[&str]| json!({ "exec": { "apiVersion": version, "interactiveMode": "Never", "command": program, "args": args } });
    let credential = json!({ "apiVersion": version, "kind": "ExecCredential", "status": { "token": "PLANTED-token-operator" } });
    let token = |user: &str| json!({ "token": format!("PLANTED-token-{user}") });
    let contexts = [
        ("admin", "test", token("admin")),
        ("operator", "test", token("operator")),
        ("viewer", "test", token("viewer")),
        ("stranger", "test", token("stranger")),
        ("expired", "test", token("expired")),
        (
            "certificate",
            "test",
            json!({ "client-certificate": "operator.crt", "client-key": "operator.key" }),
        ),
        ("plugin", "test", plugin("echo", &[&credential.to_string()])),
        (
            "logged-out",
            "test",
            plugin("sh", &["-c", "echo Your session has expired. >&2; exit 1", "PLANTED-arg"]),
        ),
        ("missing-plugin", "test", plugin("no-such-login-plugin", &[])),
        ("stopped", "stopped", token("operator")),
    ];
    let cluster = |name: &str, server: &str| json!({ "name": name, "cluster": { "server": server, "certificate-authority": "certs/apiserver.crt" } });
    json!({
        "apiVersion": "v1", "kind": "Config", "current-context": "operator",
        "clusters": [cluster("test", "https://127.0.0.1:6443"), cluster("stopped", "https://127.0.0.1:6444")],
        "users": contexts.each_ref().map(|(name, _, user)| json!({ "name": name, "user": user })),
        "contexts": contexts.each_ref().map(|(name, cluster, _)| {
            json!({ "name": name, "context": { "cluster": cluster, "user": name } })
        }),
    })
}

/// Statics are never dropped, so the kernel ends the server when the thread that waits for it ends.
pub(crate) fn spawn_server(line: &'static str) {
    let log = File::create(file(&format!("{}.log", line.split(' ').next().unwrap()))).unwrap();
    let mut server = command("setpriv");
    server.args(["--pdeathsig", "KILL"]).args(line.split_whitespace());
    server.stdout(log.try_clone().unwrap()).stderr(log);
    thread::spawn(move || server.status().unwrap());
}

pub(crate) fn run(line: &str) -> Output {
    let mut words = line.split_whitespace();
    let output = command(words.next().unwrap()).args(words).output();
    let output = output.unwrap_or_else(|error| panic!("{line}: {error}"));
    assert!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
    output
}

/// Runs kubectl as the administrator.
pub(crate) fn kubectl(arguments: &str) {
    run(&format!("kubectl --context admin {arguments}"));
}

/// Polls for at least a minute.
pub(crate) fn wait_for(what: &str, mut is_done: impl FnMut() -> bool) {
    for _ in 0..300 {
        if is_done() {
            return;
        }
        thread::sleep(Duration::from_millis(200));
    }
    panic!("gave up waiting for {what}; the logs are in {}", file("").display());
}

/// A client that returns every response as it is.
pub(crate) fn http_client() -> Agent {
    Agent::config_builder().proxy(None).http_status_as_error(false).max_redirects(0).build().into()
}

/// Creates or updates an object in the collection at `path`, and then its status if it has one.
pub(crate) fn apply(path: &str, object: &Value) {
    let path = format!("{path}/{}", object["metadata"]["name"].as_str().unwrap());
    send("PATCH", &format!("{path}?fieldManager=helm&force=true"), "application/apply-patch+yaml", object);
    if let Some(status) = object.get("status") {
        send(
            "PATCH",
            &format!("{path}/status"),
            "application/merge-patch+json",
            &json!({ "status": status }),
        );
    }
}

/// Creates a namespace in which the user `viewer` has the role `view`.
pub(crate) fn create_namespace(name: &str) {
    apply(
        "/api/v1/namespaces",
        &json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": name } }),
    );
    let binding = json!({
        "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "RoleBinding", "metadata": { "name": "viewer" },
        "roleRef": { "kind": "ClusterRole", "name": "viewer" },
        "subjects": [{ "kind": "User", "name": "viewer" }],
    });
    apply(&format!("/apis/rbac.authorization.k8s.io/v1/namespaces/{name}/rolebindings"), &binding);
}

#[allow(dead_code, reason = "the benchmark reads no objects")]
pub(crate) fn get(path: &str) -> Value {
    static CLIENT: LazyLock<Agent> = LazyLock::new(http_client);

    CLIENT.get(format!("{ADMIN_PROXY}{path}")).call().unwrap().body_mut().read_json().unwrap()
}

/// Deletes an object or a whole collection, without waiting for a kubelet.
pub(crate) fn delete(path: &str) {
    send("DELETE", path, "application/json", &json!({ "gracePeriodSeconds": 0 }));
}

fn send(method: &str, path: &str, content_type: &str, body: &Value) {
    try_send(method, path, content_type, body).unwrap_or_else(|error| panic!("{method} {path}: {error}"));
}

pub(crate) fn try_send(method: &str, path: &str, content_type: &str, body: &Value) -> Result<(), String> {
    let request = Request::builder().method(method).uri(format!("{ADMIN_PROXY}{path}"));
    let request = request.header("content-type", content_type).body(body.to_string()).unwrap();
    let mut response = http_client().run(request).unwrap();
    let text = response.body_mut().read_to_string().unwrap();
    if response.status().is_success() { Ok(()) } else { Err(text) }
}

pub(super) fn audit_log() -> Vec<AuditedRequest> {
    let log = fs::read_to_string(file("audit.log")).unwrap();
    // A request has an event for each of its stages, and the last line may still be incomplete.
    let mut seen_ids = BTreeSet::new();
    log.split_inclusive('\n')
        .filter(|line| line.ends_with('\n'))
        .map(|line| serde_json::from_str::<Value>(line).unwrap())
        .filter(|event| seen_ids.insert(event["auditID"].to_string()))
        .map(|event| AuditedRequest {
            verb: event["verb"].as_str().unwrap().to_owned(),
            uri: event["requestURI"].as_str().unwrap().to_owned(),
        })
        .collect()
}
