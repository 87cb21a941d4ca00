//! What `serve -n` gives the web UI, and what it refuses to proxy.

use std::fs;
use std::process::{Child, Stdio};
use std::time::{Duration, UNIX_EPOCH};

use ringside_cluster::endpoints::ring;
use ringside_cluster::follow::FollowedCluster;
use ringside_cluster::follow::answer::{Answers, Reply, Response, parse_discovery};
use ringside_cluster::watch::{Source, SourceKind};
use ringside_doctor::case::ClusterInputs;
use ringside_doctor::case::assessment::{Assessment, UserChoices};
use ringside_doctor::case::followed::add_followed;
use ringside_engine::base::time::WallTime;
use serde_json::{Value, json};
use ureq::http::Request;

use crate::cli::{assert_no_secret, assert_only_allowed_requests, ringside, run};
use crate::harness::api::{http_client, wait_for};
use crate::harness::{Cluster, file, situation};

const ADDRESS: &str = "127.0.0.1:8090";

/// A running `ringside serve`, which is killed on drop.
pub(crate) struct Server(Child);

fn serve_arguments(flags: &str) -> String {
    fs::create_dir_all(file("site")).unwrap();
    fs::write(file("site/index.html"), "<h1>Ringside</h1>").unwrap();
    format!("serve --site site {flags}")
}

impl Server {
    pub(crate) fn start(namespace: &str) -> Self {
        let arguments = serve_arguments(&format!("--listen {ADDRESS} -n {namespace}"));
        let server = Self(ringside(&arguments).stdout(Stdio::null()).spawn().unwrap());
        wait_for("ringside serve", || http_client().get(format!("http://{ADDRESS}/")).call().is_ok());
        server
    }

    /// Returns the status and the body, after checking the whole response for secrets.
    fn send(&self, method: &str, path: &str, host: &str) -> (u16, String) {
        let request = Request::builder().method(method).uri(format!("http://{ADDRESS}{path}"));
        let mut response = http_client().run(request.header("host", host).body(()).unwrap()).unwrap();
        let body = response.body_mut().read_to_string().unwrap();
        assert_no_secret(path, &format!("{:?}\n{body}", response.headers()));
        (response.status().as_u16(), body)
    }

    pub(crate) fn can_list_pods(&self) -> bool {
        self.send("GET", "/relay/cluster", ADDRESS).0 == 200
    }

    /// Plays one round of My cluster.
    pub(crate) fn assess(&self) -> Assessment {
        let get = |path: &str| {
            let (status, body) = self.send("GET", path, ADDRESS);
            Response { status, body }
        };
        let listing = parse_discovery(Some(get("/relay/cluster")));
        let now = WallTime::from_unix_secs(UNIX_EPOCH.elapsed().unwrap().as_secs().cast_signed());
        let interval = Duration::from_secs(5);
        let mut cluster = FollowedCluster::default();
        cluster.on_listing(listing, now, interval);

        let mut sources = Vec::new();
        while let Some(visit) = cluster.next_visit(now) {
            let ready = get(&visit.ring_path.replace("/ring", "/ready"));
            let mut answers = Answers::new(Reply::from_ready(Some(&ready)));
            answers.ring = ring::parse(&get(&visit.ring_path).body).ok().map(|page| (now, page));
            cluster.on_answers(&visit, &answers, now);
            let mut source = Source::new(&visit.pod, &visit.ring_path, SourceKind::Polled);
            answers.record(&mut source, now, Duration::MAX);
            sources.push(source);
        }
        cluster.publish(now, interval);

        let (mut processes, mut census) = Default::default();
        add_followed(&mut processes, &mut census, &cluster, &Vec::from_iter(&sources));
        let inputs = ClusterInputs::new(processes, &[], None).with_census(census);
        inputs.assess(&UserChoices::default(), cluster.coverage(), None, now)
    }

    fn get_json(&self, path: &str) -> Value {
        let (status, body) = self.send("GET", path, ADDRESS);
        assert_eq!(status, 200, "{path}: {body}");
        serde_json::from_str(&body).unwrap()
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

fn ring_path(namespace: &str, pod: &str) -> String {
    format!("/relay/namespaces/{namespace}/pods/{pod}/proxy/ring")
}

fn ring_paths(namespace: &str, pod_count: usize) -> Value {
    (0..pod_count).map(|ordinal| ring_path(namespace, &format!("loki-{ordinal}"))).collect()
}

#[test]
fn the_web_ui_gets_the_pods_the_configuration_and_every_ring() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("live", &situation::prefixed());
    let server = Server::start("live");
    let listing = server.get_json("/relay/cluster");
    assert_eq!(listing["rings"], ring_paths("live", 3));
    assert_eq!(listing["omitted"], 0);
    let pods = listing["pods"]["items"].as_array().unwrap();
    let names: Vec<_> = pods.iter().map(|pod| pod["metadata"]["name"].as_str().unwrap()).collect();
    assert!(["loki-0", "loki-1", "loki-2"].iter().all(|name| names.contains(name)), "{names:?}");
    assert!(listing["config"].as_str().unwrap().contains("replication_factor: 3"));
    for path in listing["rings"].as_array().unwrap() {
        assert_eq!(server.get_json(path.as_str().unwrap())["shards"].as_array().unwrap().len(), 3);
    }
    assert_only_allowed_requests(&cluster);
}

#[test]
fn pods_are_followed_as_they_come_and_go() {
    let cluster = Cluster::lock();
    let mut loki = cluster.install("scaling", &situation::healthy());
    let server = Server::start("scaling");
    let lists = |pod_count| server.get_json("/relay/cluster")["rings"] == ring_paths("scaling", pod_count);
    assert!(lists(3));

    loki.change_to(&situation::single_binary(5, &[]));
    wait_for("the new pods", || lists(5));
    server.get_json(&ring_path("scaling", "loki-4"));

    loki.change_to(&situation::single_binary(
        5,
        &[("12m", json!({ "scale": { "group": "loki", "count": 4 } }))],
    ));
    wait_for("the removed pod to go", || lists(4));
    assert_eq!(server.send("GET", &ring_path("scaling", "loki-4"), ADDRESS).0, 404);
    assert_only_allowed_requests(&cluster);
}

#[test]
fn other_paths_methods_pods_and_hosts_are_refused() {
    let cluster = Cluster::lock();
    let loki = cluster.install("guarded", &situation::redirecting());
    let neighbour = cluster.install("neighbour", &situation::healthy());
    let server = Server::start("guarded");
    let ring = ring_path("guarded", "loki-0");
    server.get_json(&ring);

    let assert_refused = |method: &str, path: &str, host: &str| {
        let (status, body) = server.send(method, path, host);
        assert!((400..500).contains(&status), "{method} {path} for {host}: {status} {body}");
    };
    for endpoint in
        ["config", "ingester/shutdown", "ring/../ingester/shutdown", "ring?forget=loki-2", "../log"]
    {
        assert_refused("GET", &format!("/relay/namespaces/guarded/pods/loki-0/proxy/{endpoint}"), ADDRESS);
    }
    for pod in ["loki-9", "loki-0:9095", "canary-0", "loki-gateway-6954578d89-xhtch"] {
        assert_refused("GET", &ring_path("guarded", pod), ADDRESS);
    }
    assert_refused("GET", &ring_path("neighbour", "loki-0"), ADDRESS);
    assert_refused("GET", "/relay/namespaces/guarded/configmaps/loki", ADDRESS);
    for path in [&ring, "/relay/cluster"] {
        assert_refused("POST", path, ADDRESS);
        assert_refused("DELETE", path, ADDRESS);
        assert_refused("GET", path, "evil.example");
    }

    assert_ne!(server.send("GET", &ring_path("guarded", "loki-1"), ADDRESS).0, 200);
    let paths = loki.requested_paths();
    assert!(!paths.iter().any(|path| path.contains("shutdown") || path.contains("forget")), "{paths:?}");
    assert_eq!(neighbour.requested_paths(), [""; 0]);
    assert_only_allowed_requests(&cluster);
}

#[test]
fn it_does_not_start_without_a_login_or_on_a_public_address() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("private", &situation::healthy());
    run(&cluster, &serve_arguments("-n private --context expired")).assert_snapshot("serve-expired", 2);
    run(&cluster, &serve_arguments("-n private --listen 0.0.0.0:8090")).assert_snapshot("serve-exposed", 2);
}
