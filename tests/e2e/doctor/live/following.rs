//! Tests following the pods that the site's own server lists.

use std::sync::{Arc, Mutex};

use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::{Router, routing};
use serde_json::json;
use tower_http::services::ServeDir;

use super::ring_json;
use crate::doctor::reader::ClusterPage;
use crate::page::{Page, Screen};
use crate::server::{dist_dir, listen};

const CONFIG: &str = "common:\n  replication_factor: 3\n  ring:\n    kvstore:\n      store: memberlist\n";

/// The running pods; `None` while the login has expired.
type Pods = Arc<Mutex<Option<Vec<&'static str>>>>;

async fn list_pods(State(pods): State<Pods>) -> (StatusCode, String) {
    let Some(pods) = pods.lock().unwrap().clone() else {
        return (StatusCode::UNAUTHORIZED, "Your login has expired.".to_owned());
    };
    let item = |pod| json!({"metadata": {"name": pod, "namespace": "logs"}, "status": {"phase": "Running"}});
    let rings = pods.iter().map(|pod| format!("/relay/namespaces/logs/pods/{pod}/proxy/ring"));
    let discovery = json!({
        "rings": rings.collect::<Vec<_>>(),
        "omitted": 0,
        "pods": {"kind": "PodList", "items": pods.iter().map(item).collect::<Vec<_>>()},
        "config": CONFIG,
    });
    (StatusCode::OK, discovery.to_string())
}

async fn pod_page(State(pods): State<Pods>, Path((_, page)): Path<(String, String)>) -> (StatusCode, String) {
    let instances: Vec<_> = pods.lock().unwrap().iter().flatten().map(|pod| (*pod, "ACTIVE", 1)).collect();
    match &*page {
        "ready" => (StatusCode::OK, "ready\n".to_owned()),
        "ring" => (StatusCode::OK, ring_json(&instances)),
        _ => (StatusCode::NOT_FOUND, String::new()),
    }
}

#[test]
fn pods_come_and_go_and_a_cluster_that_cannot_be_read_has_no_verdict() {
    let pods = Pods::default();
    let run = |names: &[&'static str]| *pods.lock().unwrap() = Some(names.to_vec());
    run(&["loki-0", "loki-1", "loki-2"]);
    let router = Router::new()
        .route("/relay/cluster", routing::get(list_pods))
        .route("/relay/namespaces/logs/pods/{pod}/proxy/{page}", routing::get(pod_page))
        .fallback_service(ServeDir::new(dist_dir()))
        .with_state(Arc::clone(&pods));
    let address = format!("{}/#/cluster?discover=1&every=1s", listen(router));
    let page = ClusterPage(Page::open(&address, Screen::DESKTOP));
    let wait_for_pods = |expected: &[&str]| {
        page.wait_until("the pods", |page| page.texts("[data-testid=pod] bdi") == expected);
    };
    wait_for_pods(&["loki-0", "loki-1", "loki-2"]);
    page.wait_for_text("#verdict-basis", "the configuration");
    assert_eq!(page.count("#sources > li"), 1);

    run(&["loki-1", "loki-2", "loki-3", "loki-4"]);
    wait_for_pods(&["loki-1", "loki-2", "loki-3", "loki-4"]);
    page.wait_until("the new ring", |page| page.instance_states().len() == 4);
    page.wait_for_picture("loki-4: Ready");
    page.eval("document.querySelector('#all-events')?.click()", &[]);
    page.wait_for_event("loki-0: pod deleted");
    page.wait_for_event("loki-4: pod created");
    assert_eq!(page.count("#values-survive"), 1);

    *pods.lock().unwrap() = None;
    page.wait_for_text("#contact-reason", "Your login has expired.");
    page.wait_for_text(".stage-notice", "STALE");
    page.wait_for_picture("loki-4: No data");
    assert_eq!((page.count("#verdict-word"), page.count("#ring-canvas")), (0, 1));

    run(&["loki-1", "loki-2", "loki-3"]);
    page.wait_until("a verdict", |page| page.count("#verdict-word") == 1);
    assert!(page.location_hash().ends_with("/cluster?discover=1&every=1s"), "{}", page.location_hash());
    page.assert_only_network_errors();
}
