//! Tests the site on a host like GitHub Pages: browsers cache every file for ten minutes, and a deploy removes the
//! old ones.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use axum::Router;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::http::{StatusCode, Uri};
use axum::response::{IntoResponse as _, Response};
use regex::bytes::Regex;
use serde_json::json;

use crate::page::{Page, Screen};
use crate::server::{dist_dir, listen};

/// Before the deploy, scripts and pages name modules that the built site doesn't have.
fn respond(path: &str, is_deployed: bool) -> Response {
    let Ok(mut body) = std::fs::read(dist_dir().join(&path[1..])) else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let content_type = match path.rsplit('.').next() {
        Some("html") => "text/html",
        Some("js") => "text/javascript",
        Some("css") => "text/css",
        // Some file servers don't know application/wasm.
        _ => "application/octet-stream",
    };
    if !is_deployed {
        let hashed_name = Regex::new("(ringside-[a-z]+)-[0-9a-f]{12,16}").unwrap();
        body = hashed_name.replace_all(&body, b"$1-0123456789abcdef").into_owned();
    }
    ([(CONTENT_TYPE, content_type), (CACHE_CONTROL, "max-age=600")], body).into_response()
}

#[test]
fn cached_loaders_find_the_new_modules_after_a_deploy_even_without_their_content_type() {
    let is_deployed = Arc::new(AtomicBool::new(false));
    let state = Arc::clone(&is_deployed);
    let handler = async move |uri: Uri| respond(uri.path(), state.load(Ordering::SeqCst));
    let page = Page::open(&format!("{}/", listen(Router::new().fallback(handler))), Screen::DESKTOP);
    page.navigate("learn/index.html");
    let loaders = [json!(["/ringside.js", "/start.js", "/explainer.js", "/workers.js", "/index.html"])];
    let count_old = "return Promise.all(arguments[0].map(async (file) => (await fetch(file)).text()))
        .then((texts) => texts.filter((text) => text.includes('-0123456789abcdef')).length)";
    page.eval(count_old, &loaders);
    is_deployed.store(true, Ordering::SeqCst);
    assert_eq!(page.eval(count_old, &loaders), 5, "the browser still has the old loaders");

    page.navigate("embed.html");
    page.wait_for_text("ringside-figure >> .figure-verdicts", "pushes work");
    page.navigate("learn/who-keeps-my-logs.html?figure=modulo");
    page.wait_until("the explainer runs", |page| page.count("figcaption[aria-live=off]") == 1);
    page.navigate("whatif/compare.html?ingesters=5&after_ingesters=3");
    page.wait_for_text("#headline", "3 ingesters");
    page.navigate("index.html#/simulate?scenario=sigkill-one-of-three&t=2m");
    page.wait_for_text("[data-testid=verdict-0]", "no spare");
    page.navigate("index.html#/cluster?sample=one-unhealthy");
    page.wait_for_text("#verdict-headline", "loki-3");
}
