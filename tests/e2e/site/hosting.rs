//! The servers of docs/hosting.md, run as they are written there.

use std::process::Command;

use ringside::cluster::access::cors::LISTEN;

use crate::page::{Page, Screen};
use crate::policy::POLICY;
use crate::proxy::Proxy;
use crate::server::{dist, text};

const MANUAL: &str = include_str!("../../../docs/hosting.md");

/// A configuration from the manual, for the built page.
fn configuration(kind: &str) -> String {
    let (_, text) = MANUAL.split_once(&format!("```{kind}\n")).unwrap();
    let (text, _) = text.split_once("```").unwrap();
    assert!(text.contains(POLICY), "{kind}: another policy than that of the tests");
    text.replace("/srv/ringside", dist().to_str().unwrap())
}

/// That the site runs there, with everything the manual promises.
fn serves(address: &str, encoding: &str) {
    let page = Page::open(&format!("http://{address}/"), Screen::DESK);
    page.sees("ringside-figure >> .figure-verdicts", "pushes work");
    page.go("learn/index.html");
    page.sees("h1", "How the ring works");
    page.assert_console_is_clean();
    let index = text(&format!("http://{address}/"));
    let program = index.split('"').find(|word| word.ends_with("_bg.wasm")).unwrap().trim_start_matches("./");
    let get = |path: &str| {
        ureq::get(format!("http://{address}/{path}")).header("accept-encoding", encoding).call().unwrap()
    };
    let (hashed, plain) = (get(program), get("ringside.js"));
    let header = |answer: &ureq::http::Response<ureq::Body>, name: &str| {
        answer.headers().get(name).map(|value| value.to_str().unwrap().to_owned()).unwrap_or_default()
    };
    assert_eq!(header(&hashed, "content-type"), "application/wasm");
    assert_eq!(header(&hashed, "content-encoding"), encoding);
    assert!(header(&hashed, "cache-control").contains("immutable"), "{}", header(&hashed, "cache-control"));
    assert_eq!(header(&plain, "cache-control"), "no-cache");
    assert_eq!(header(&plain, "access-control-allow-origin"), "*");
}

#[test]
fn nginx_serves_the_site_as_the_manual_says() {
    let text = configuration("nginx").replace("listen 8080;", &format!("listen {LISTEN};"));
    serves(&Proxy::nginx("site", &text).address, "gzip");
}

#[test]
fn caddy_serves_the_site_as_the_manual_says() {
    let text = configuration("caddyfile");
    let caddy = Proxy::start("caddy", "site", |command: &mut Command, folder, port| {
        let file = folder.join("Caddyfile");
        let text = text.replace(":8080 {", &format!("http://127.0.0.1:{port} {{"));
        std::fs::write(&file, format!("{{\n\tadmin off\n}}\n{text}")).unwrap();
        command.args(["run", "--adapter", "caddyfile", "--config"]).arg(file).env("XDG_DATA_HOME", folder);
    });
    serves(&caddy.address, "br");
}
