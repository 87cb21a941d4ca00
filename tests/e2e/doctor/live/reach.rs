//! Tests the ways in which a browser can reach a real cluster: through nginx with the exact config that the
//! web UI prints, through the relay, and with the bookmarklet on the cluster's own origin.

use std::io::{BufRead as _, BufReader};
use std::process::{Child, Command, Stdio};

use ringside_cluster::access::cors::nginx_snippet;
use ringside_cluster::access::origin::Origin;

use super::pod::{CorsPolicy, MockPod};
use super::ring_json;
use crate::doctor::reader::{ClusterPage, from_json};
use crate::page::{Page, Screen};
use crate::proxy::Proxy;
use crate::server::Site;

fn pod_without_cors(site: &Site) -> MockPod {
    let pod = MockPod::start(
        &ring_json(&[("a", "ACTIVE", 1), ("b", "ACTIVE", 1), ("c", "ACTIVE", 1)]),
        &site.address,
    );
    pod.set_cors(CorsPolicy::Disabled);
    pod
}

#[test]
fn printed_nginx_config_allows_access() {
    let site = Site::start();
    let pod = pod_without_cors(&site);
    let page = ClusterPage::open_empty(&site);
    page.watch(&pod.address);
    page.wait_for_source_status("cors");
    let printed_configs = page.texts("[data-snippet=nginx] pre");
    let expected = nginx_snippet(
        &Origin::parse(site.address.trim_end_matches('/')).unwrap(),
        &Origin::parse(&pod.address).unwrap(),
        false,
    );
    assert_eq!(printed_configs, [expected.text.as_str()]);
    let proxy = Proxy::start_nginx("page", &printed_configs[0]);
    page.click("[data-testid=source-remove]");
    page.watch(&format!("{}/ring", proxy.address));
    page.wait_for_source_status("fine");
    page.wait_for_verdict("cant-tell");
    page.assert_only_network_errors();
}

#[test]
fn an_address_that_is_typed_after_a_link_to_connect_is_watched() {
    let site = Site::start();
    let pod = pod_without_cors(&site);
    let page = ClusterPage::visit(&site, "#/cluster?connect=1", Screen::DESKTOP);
    page.wait_until("the field has the keyboard", |page| page.focused_element() == "given");
    pod.set_cors(CorsPolicy::Origin(site.address.trim_end_matches('/').to_owned()));
    page.type_into("#given", &pod.address);
    page.press("Enter");
    page.wait_for_source_status("fine");
    page.wait_for_verdict("cant-tell");
    assert_eq!(page.count("#from-gateway"), 0);
    page.wait_until("the metrics are asked for", |_| {
        pod.take_requests().iter().any(|it| it == "GET /metrics")
    });
    page.assert_only_partition_ring_is_missing();
}

/// A running `ringside relay` and its address. The process is killed on drop.
struct Relay(Child, String);

impl Relay {
    fn start(upstream: &str, origin: &str) -> Self {
        let mut process = Command::new(env!("CARGO_BIN_EXE_ringside"))
            .args(["relay", "--to", upstream, "--allow-origin", origin, "--listen", "127.0.0.1:0"])
            .stdout(Stdio::piped())
            .spawn()
            .expect("the relay starts");
        let mut line = String::new();
        BufReader::new(process.stdout.take().unwrap()).read_line(&mut line).unwrap();
        let address = line.split_whitespace().find(|part| part.starts_with("http://127.0.0.1:"));
        let address = address.unwrap_or_else(|| panic!("no address in {line:?}")).to_owned();
        Self(process, address)
    }
}

impl Drop for Relay {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[test]
fn relay_allows_access_with_and_without_headers() {
    let site = Site::start();
    let pod = pod_without_cors(&site);
    let relay = Relay::start(&pod.address, site.address.trim_end_matches('/'));
    let page = ClusterPage::open_empty(&site);
    page.watch(&relay.1);
    page.wait_for_source_status("fine");
    page.wait_for_verdict("cant-tell");
    page.click("[data-testid=source-remove]");
    page.fill("#live-tenant", "team-a");
    page.watch(&relay.1);
    page.wait_for_source_status("fine");
    pod.assert_only_polled_with(&["GET"]);
    page.assert_only_partition_ring_is_missing();
}

#[test]
fn serve_reports_configurations_that_differ_and_masks_their_secrets() {
    let config = include_str!("../../../fixtures/doctor/config/running-loki.yaml")
        .replace(r#"password: """#, "password: hunter2");
    let pods = ["blue", "green"].map(|label| {
        let pod =
            MockPod::start(&ring_json(&[("a", "ACTIVE", 1), ("b", "ACTIVE", 1), ("c", "ACTIVE", 1)]), "");
        pod.set_config(&config.replace(r#"cluster_label: """#, &format!("cluster_label: {label}")));
        pod.start_clock();
        pod
    });
    let site = Site::start_with(&[&pods[0].address, &pods[1].address]);
    let page = Page::open(&format!("{}cluster", site.address), Screen::DESKTOP);
    page.wait_for_text("#verdict-headline", "cluster_label");

    let served =
        page.eval("return fetch('/relay/configs').then(response => response.text())", &[]).to_string();
    assert!(served.contains("green") && !served.contains("hunter2"));
}

#[test]
fn bookmarklet_copies_responses_that_the_web_ui_accepts() {
    let site = Site::start();
    let pod = pod_without_cors(&site);
    pod.set_memberlist_and_metrics(
        r#"{"SortedMembers":[{"Name":"a-0259e398","Addr":"10.0.0.0","Port":7946}]}"#,
        "",
    );
    let page = ClusterPage::open_empty(&site);
    let bookmarklet: String =
        from_json(page.eval("return document.querySelector('#bookmarklet').getAttribute('href')", &[]));
    assert!(bookmarklet.starts_with("javascript:"), "{bookmarklet}");

    let cluster_tab = Page::open(&format!("{}/ring", pod.address), Screen::DESKTOP);
    pod.take_requests();
    // A headless browser's clipboard can't be read, so intercept what is written to it.
    let script = format!(
        "window.alert = text => window.__told = text;
         Object.defineProperty(navigator, 'clipboard', {{ value: {{ writeText: async text => {{ window.__copied = text; }} }} }});
         {}",
        bookmarklet.strip_prefix("javascript:").unwrap()
    );
    cluster_tab.eval(&script, &[]);
    cluster_tab.wait_until("it says so", |tab| {
        tab.eval("return window.__told ?? ''", &[]).as_str().unwrap().contains("Copied")
    });
    let copied: String = from_json(cluster_tab.eval("return window.__copied", &[]));
    let mut requests = pod.take_requests();
    requests.retain(|request| request != "GET /favicon.ico");
    assert_eq!(requests, ["GET /ring", "GET /memberlist"]);

    page.eval("document.querySelector('#given').value = arguments[0]", &[copied.into()]);
    page.click("#take");
    page.wait_for_source_status("given");
    page.wait_for_verdict("cant-tell");
    page.wait_until("its members", |page| page.texts("[data-testid=source]")[0].contains("1 member"));
    page.assert_console_is_clean();
}
