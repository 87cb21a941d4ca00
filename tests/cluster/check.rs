//! What `check -n` says about clusters in various states, and how it finds their pods.

use std::fs::{self, File};
use std::io::Read as _;
use std::process::Stdio;

use flate2::read::GzDecoder;
use ringside_cluster::upgrade::Upgrade;
use serde_json::{Value, json};

use crate::cli::{Run, assert_no_secret, ringside, run};
use crate::harness::api::{kubectl, wait_for};
use crate::harness::situation::{self, Situation};
use crate::harness::{Cluster, file};

/// Checks a situation in a namespace that is named like its snapshot.
#[track_caller]
fn assert_check(name: &str, situation: &Situation, status: i32) {
    let cluster = Cluster::lock();
    let _loki = cluster.install(name, situation);
    run(&cluster, &format!("check -n {name}")).assert_snapshot(name, status);
}

#[test]
fn a_healthy_cluster_is_healthy() {
    assert_check("healthy", &situation::healthy(), 0);
}

#[test]
fn microservices_in_zones_are_healthy() {
    assert_check("zones", &situation::zones(), 0);
}

#[test]
fn two_killed_ingesters_are_reported_with_the_cause() {
    assert_check("two-killed", &situation::two_killed(), 1);
}

#[test]
fn a_hung_ingester_does_not_hang_the_check() {
    assert_check("one-hung", &situation::one_hung(), 1);
}

#[test]
fn a_split_is_found_although_every_pod_is_ready() {
    assert_check("split", &situation::split(), 1);
}

#[test]
fn entries_that_a_scale_down_left_behind_are_reported() {
    assert_check("scaled-down", &situation::scaled_down(), 1);
}

#[test]
fn a_pending_pod_is_reported_with_the_schedulers_reason() {
    assert_check("pending", &situation::pending(), 1);
}

#[test]
fn the_port_and_the_path_prefix_come_from_the_pod() {
    assert_check("prefixed", &situation::prefixed(), 0);
}

#[test]
fn pods_on_the_second_page_of_a_list_are_found() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("paged", &Situation { canary_count: 250, ..situation::healthy() });
    run(&cluster, "check -n paged").assert_snapshot("paged", 0);
    assert!(cluster.requests().iter().any(|request| request.uri.contains("continue=")));
}

#[test]
fn a_redirect_to_the_shutdown_endpoint_is_not_followed() {
    let cluster = Cluster::lock();
    let loki = cluster.install("redirecting", &situation::redirecting());
    let check = run(&cluster, "check -n redirecting");
    let paths = loki.requested_paths();
    assert!(!paths.is_empty() && !paths.iter().any(|path| path.contains("shutdown")), "{paths:?}");
    check.assert_snapshot("redirecting", 1);
}

#[test]
fn a_namespace_without_loki_is_an_error() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("elsewhere", &situation::healthy());
    kubectl("create namespace shop");
    kubectl("--namespace shop run web --image nginx");
    run(&cluster, "check -n shop").assert_snapshot("no-loki", 2);
    run(&cluster, "check -n misspelled").assert_snapshot("no-namespace", 2);
}

#[test]
fn all_namespaces_are_searched_and_two_installations_are_kept_apart() {
    let cluster = Cluster::lock();
    let _first = cluster.install("first", &situation::healthy());
    run(&cluster, "check -A").assert_snapshot("all-namespaces", 0);
    let _second = cluster.install("second", &situation::healthy());
    run(&cluster, "check -A").assert_snapshot("all-namespaces-two-installations", 0);
}

#[test]
fn a_selector_chooses_the_pods_that_are_asked() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("selected", &situation::zones());
    run(&cluster, "check -n selected -l app.kubernetes.io/component=ingester").assert_snapshot("selector", 0);
    assert!(!cluster.requests().iter().any(|request| request.uri.contains("/pods/loki-querier")));
    run(&cluster, "check -n selected -l app=none").assert_snapshot("selector-without-match", 2);
}

#[test]
fn an_archive_has_the_services_for_http_and_notes_a_selector() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("services", &situation::prefixed());
    let loki = json!({ "app.kubernetes.io/name": "loki" });
    let http = json!({ "name": "http", "port": 80, "targetPort": "http-metrics" });
    let gossip = json!({ "name": "gossip", "port": 7946 });
    for (name, spec) in [
        ("by-name", json!({ "selector": loki, "ports": [http], "publishNotReadyAddresses": true })),
        ("by-number", json!({ "selector": loki, "ports": [{ "port": 8080 }], "clusterIP": "None" })),
        ("gossip", json!({ "selector": loki, "ports": [http, gossip], "clusterIP": "None" })),
        ("grpc", json!({ "selector": loki, "ports": [{ "port": 8080, "targetPort": "grpc" }] })),
        ("manual", json!({ "ports": [http] })),
        ("shop", json!({ "selector": { "app": "shop" }, "ports": [http] })),
    ] {
        let service =
            json!({ "apiVersion": "v1", "kind": "Service", "metadata": { "name": name }, "spec": spec });
        fs::write(file("service.json"), service.to_string()).unwrap();
        kubectl("-n services create --validate=false --filename service.json");
    }
    let pods = ["loki-0", "loki-1", "loki-2"];
    let services = json!([
        { "is_headless": false, "publishes_unready": true, "pods": pods, "is_behind_gateway": [false, false] },
        { "is_headless": true, "publishes_unready": false, "pods": pods, "is_behind_gateway": [false, false] },
    ]);
    for (flags, is_partial) in [("", false), (" -l app.kubernetes.io/name=loki", true)] {
        let name = format!("services-{is_partial}.tar.gz");
        run(&cluster, &format!("check -n services --save {name}{flags}")).assert_status(0);
        let mut archive = tar::Archive::new(GzDecoder::new(File::open(file(&name)).unwrap()));
        let list: Value =
            serde_json::from_reader(archive.entries().unwrap().next().unwrap().unwrap()).unwrap();
        let saved = &list["items"].as_array().unwrap().last().unwrap()["selection"];
        assert_eq!(
            *saved,
            json!({ "is_partial": is_partial, "upgrade": Upgrade::default(), "services": services })
        );
    }
}

#[test]
fn wait_returns_when_the_ring_has_recovered() {
    let cluster = Cluster::lock();
    let mut loki = cluster.install("recovering", &situation::two_killed());
    let arguments = "check -n recovering --wait 2m";
    let check = ringside(arguments).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    wait_for("a second look at the ring", || {
        loki.requested_paths().iter().filter(|path| *path == "/ring").count() >= 2
    });
    loki.change_to(&situation::healthy());
    let mut check = Run::new(&cluster, arguments, check.wait_with_output().unwrap());
    // The progress depends on how many rounds it took.
    check.stderr.clear();
    check.assert_snapshot("wait", 0);
}

#[test]
fn wait_gives_up_with_the_last_verdict() {
    let cluster = Cluster::lock();
    let _loki = cluster.install("broken", &situation::two_killed());
    let mut check = run(&cluster, "check -n broken --wait 1s");
    check.stderr.clear();
    check.assert_snapshot("wait-in-vain", 1);
}

#[test]
fn a_saved_archive_gives_the_same_verdict_and_has_no_secrets() {
    let situations = [
        ("saved-healthy", situation::healthy()),
        ("saved-two-killed", situation::two_killed()),
        ("saved-split", situation::split()),
        ("saved-scaled-down", situation::scaled_down()),
        ("saved-pending", situation::pending()),
    ];
    let cluster = Cluster::lock();
    for (name, situation) in situations {
        let _loki = cluster.install(name, &situation);
        let verdict = |arguments: &str| {
            let check = run(&cluster, arguments);
            let report: Value = serde_json::from_str(&check.stdout).expect(&check.stderr);
            (check.status, ["verdict", "headline"].map(|field| report[field].to_string()))
        };
        let live = verdict(&format!("check -n {name} --json --save {name}.tar.gz"));
        assert_eq!(verdict(&format!("check {name}.tar.gz --json")), live, "{name}");

        let mut unpacked = String::new();
        let archive = file(&format!("{name}.tar.gz"));
        GzDecoder::new(File::open(archive).unwrap()).read_to_string(&mut unpacked).unwrap();
        assert_no_secret(name, &unpacked);
        for kept in ["\"shards\"", "join_members", "using storage"] {
            assert!(unpacked.contains(kept), "{name} lacks {kept}");
        }
    }
}
