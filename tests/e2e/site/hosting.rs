//! Runs the server configs from examples/hosting/ exactly as they are written there.

use std::process::Command;

use ringside_cluster::access::cors::LISTEN_ADDRESS;

use crate::page::{Page, Screen};
use crate::policy::CSP;
use crate::proxy::Proxy;
use crate::server::{dist_dir, fetch_text};

/// Returns an example, with its root folder replaced by that of the built site.
fn example_config(file: &str) -> String {
    let text =
        std::fs::read_to_string(format!("{}/examples/hosting/{file}", env!("CARGO_MANIFEST_DIR"))).unwrap();
    assert!(text.contains(CSP), "{file}: another policy than that of the tests");
    text.replace("/srv/ringside", dist_dir().to_str().unwrap())
}

/// Asserts that the site works at `address`, with all the headers that the manual promises.
fn assert_serves_site(address: &str, encoding: &str) {
    let page = Page::open(&format!("http://{address}/"), Screen::DESKTOP);
    page.wait_for_text("ringside-figure >> .figure-verdicts", "pushes work");
    page.navigate("learn/index.html");
    page.wait_for_text("h1", "Learn how");
    page.assert_console_is_clean();
    let index_html = fetch_text(&format!("http://{address}/"));
    let wasm_path =
        index_html.split('"').find(|part| part.ends_with("_bg.wasm")).unwrap().trim_start_matches("./");
    let get = |path: &str| {
        ureq::get(format!("http://{address}/{path}")).header("accept-encoding", encoding).call().unwrap()
    };
    let (hashed_response, unhashed_response) = (get(wasm_path), get("ringside.js"));
    let header = |response: &ureq::http::Response<ureq::Body>, name: &str| {
        response.headers().get(name).map(|value| value.to_str().unwrap().to_owned()).unwrap_or_default()
    };
    assert_eq!(header(&hashed_response, "content-type"), "application/wasm");
    assert_eq!(header(&hashed_response, "content-encoding"), encoding);
    assert!(
        header(&hashed_response, "cache-control").contains("immutable"),
        "{}",
        header(&hashed_response, "cache-control")
    );
    assert_eq!(header(&unhashed_response, "cache-control"), "no-cache");
    assert_eq!(header(&unhashed_response, "access-control-allow-origin"), "*");
}

#[test]
fn nginx_serves_the_site_as_the_manual_says() {
    let text = example_config("nginx.conf").replace("listen 8080;", &format!("listen {LISTEN_ADDRESS};"));
    assert_serves_site(&Proxy::start_nginx("site", &text).address, "gzip");
}

#[test]
fn caddy_serves_the_site_as_the_manual_says() {
    let text = example_config("Caddyfile");
    let caddy = Proxy::start("caddy", "site", |command: &mut Command, folder, port| {
        let file = folder.join("Caddyfile");
        let text = text.replace(":8080 {", &format!("http://127.0.0.1:{port} {{"));
        std::fs::write(&file, format!("{{\n\tadmin off\n}}\n{text}")).unwrap();
        command.args(["run", "--adapter", "caddyfile", "--config"]).arg(file).env("XDG_DATA_HOME", folder);
    });
    assert_serves_site(&caddy.address, "br");
}
