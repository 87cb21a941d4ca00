//! Tests the Embed page, and the stories that it exports.

use ringside_engine::base::query;
use serde_json::json;

use super::embedding::serve_host_page;
use crate::page::{Page, Screen};
use crate::server::Site;
use crate::site::accessibility::assert_no_violation;

const CAPTION: &str = "ringside-figure >> #headline";
const VERDICTS: &str = "ringside-figure >> #verdicts";

fn block(page: &Page) -> String {
    page.eval("return document.querySelector('#block').value", &[]).as_str().unwrap().to_owned()
}

/// What a button of the Embed page copies.
pub(super) fn copy(page: &Page, action: &str) -> String {
    page.eval(
        "window.copied = ''; navigator.clipboard.writeText = async (text) => (window.copied = text)",
        &[],
    );
    page.wait_until("it can export", |page| page.count("#export fieldset:disabled") == 0);
    page.click(&format!("#export [value={action}]"));
    page.wait_until("it has copied", |page| page.eval("return window.copied", &[]) != "");
    page.eval("return window.copied", &[]).as_str().unwrap().to_owned()
}

#[test]
fn values_become_a_story_and_back_undoes_that() {
    let site = Site::start();
    let page = Page::open(&format!("{}embed/index.html", site.address), Screen::DESKTOP);
    page.wait_for_text(CAPTION, "All pods are running.");
    assert_no_violation(&page, "a story");
    page.click("#use-mine");
    page.fill("#values", include_str!("../../fixtures/clusters/one-pod.yaml"));
    page.click("#mine [value=read]");
    page.wait_for_text(CAPTION, "The pod is running.");
    page.click("ringside-figure >> #go");
    page.wait_for_text(VERDICTS, "All stored logs are lost");
    page.wait_for_text("#mirror .current", "Its node and disk are lost");

    page.click("#destinations [value=github]");
    let markdown = copy(&page, "markdown");
    assert!(markdown.starts_with("[![If its node and disk are lost. Simulated: single binary"), "{markdown}");

    page.eval("history.back()", &[]);
    page.wait_for_text(CAPTION, "All pods are running.");
    page.assert_console_is_clean();
}

#[test]
fn a_mistake_keeps_the_last_figure_and_the_table_is_exported_as_a_table() {
    let site = Site::start();
    let page = Page::open(&format!("{}embed/index.html", site.address), Screen::DESKTOP);
    page.wait_for_text(CAPTION, "All pods are running.");
    page.fill("#block", &block(&page).replace("kill loki-write-1", "kill loki-write-3"));
    page.wait_for_text("#mistake", "Line 11");
    page.wait_for_text("ringside-figure >> #title", "If two write pods crash");
    assert_eq!(page.count("#export fieldset:disabled"), 1);

    page.fill("#block", "```ringside\ningesters: 3\nstep: S3 is down.\ndo: stop the store\n```\n");
    page.wait_for_text("#warnings", "Line 3");
    page.wait_for_text(CAPTION, "S3 is down.");
    assert!(block(&page).starts_with("ingesters: 3"));

    page.click("#templates [data-name=survives]");
    page.click("#destinations [value=github]");
    let table = copy(&page, "table");
    assert!(table.contains("| All lost ") && !table.contains("helps most"), "{table}");
    page.assert_console_is_clean();
}

#[test]
fn a_story_keeps_its_captions_as_text_and_its_height_under_a_strict_policy_and_prints_on_two_pages() {
    let site = Site::start();
    let caption = format!("<img src=x> \"磁盘\" & {}", "long ".repeat(96));
    let editor = Page::open(&format!("{}embed/index.html", site.address), Screen::DESKTOP);
    editor.wait_for_text(CAPTION, "All pods are running.");
    editor.fill("#block", &block(&editor).replace("Two write pods crash at once.", &caption));
    let html = format!(
        "<!doctype html><meta charset=utf-8><title>x</title><link rel=icon href=data:,>{}",
        copy(&editor, "html")
    );
    drop(editor);

    let policy = format!(
        "default-src 'none'; img-src data:; script-src {0} 'wasm-unsafe-eval'; connect-src {0}",
        site.address
    );
    let page = Page::open(&serve_host_page(&site, &html, &policy), Screen::DESKTOP);
    let height = || page.eval("return document.querySelector('ringside-figure').offsetHeight", &[]);
    page.wait_for_text(VERDICTS, "Pushes work");
    let first_height = height();
    page.click("ringside-figure >> #go");
    page.wait_for_text(CAPTION, "<img src=x> \"磁盘\" & long");
    assert_eq!(height(), first_height);

    let pdf = page.devtools("Page.printToPDF", json!({}))["data"].take();
    let page_count = page.eval("return atob(arguments[0]).match(/\\/Type \\/Page\\b/g).length", &[pdf]);
    assert!(matches!(page_count.as_u64(), Some(1 | 2)), "{page_count}");
    page.assert_console_is_clean();
}

#[test]
fn templates_go_on_with_the_cluster_of_a_colleagues_story_and_one_is_its_tour() {
    let story = "mode: single-binary\ningesters: 5\nstorage: object-store\nunready-pods: on\nstep: Ours.";
    let site = Site::start();
    let page = Page::open(
        &format!("{}embed/index.html#{}", site.address, query::encode([("block", story)])),
        Screen::DESKTOP,
    );
    page.wait_for_text(CAPTION, "Ours.");

    page.click("#templates [data-name=tour]");
    page.wait_for_text(CAPTION, "This is a Loki cluster.");
    page.wait_for_text("#templates [aria-current]", "A tour of your cluster");
    assert!(
        block(&page).contains("ingesters: 5\n") && block(&page).contains("chapter: Gossip\n"),
        "{}",
        block(&page)
    );
    assert!(copy(&page, "html").is_ascii());
    page.assert_console_is_clean();
}

#[test]
fn every_figure_of_an_essay_has_an_address_of_its_own() {
    let site = Site::start();
    let page = Page::open(&format!("{}learn/failed-to-fast-join.html", site.address), Screen::DESKTOP);
    page.wait_until("there are links", |page| page.count(".figure-embed") >= page.count(".explainer"));
    let addresses = page.eval(
        "return [...new Set([...document.querySelectorAll('.figure-embed a')].map((a) => a.search))]",
        &[],
    );
    let addresses = addresses.as_array().unwrap();
    assert_eq!(addresses.len(), page.count(".figure-embed"));

    page.click(".figure-embed a");
    page.wait_for_text(".figure-offer", "Download the SVG");
    page.navigate(addresses[5].as_str().unwrap());
    page.wait_until("it is alone", |page| page.count(".figure-alone main > .explainer") == 1);
}
