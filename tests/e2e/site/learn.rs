//! Tests the lessons: the figure follows the text, and the user's predictions are checked against the run.

use serde_json::json;

use crate::page::{Page, Screen};
use crate::server::{Site, fetch_text, serve_as_static_host};

const SENTENCE_SELECTOR: &str = "ringside-figure >> .figure-sentence";

fn open_lesson(address: &str, lesson: &str, screen: Screen) -> Page {
    let page = Page::open(&format!("{address}learn/{lesson}.html"), screen);
    // Wait for the status badge, which only appears once the figure runs.
    page.text("ringside-figure >> .figure-chip");
    page
}

fn scroll_to_step(page: &Page, step: &str) {
    page.eval("document.getElementById(arguments[0]).scrollIntoView({ block: 'center' })", &[json!(step)]);
}

#[test]
fn figure_follows_the_text_and_a_wrong_prediction_is_explained() {
    let site = Site::start();
    let page = open_lesson(&site.address, "what-can-i-lose", Screen::DESKTOP);
    page.wait_for_text(SENTENCE_SELECTOR, "ingester-3 was killed");
    scroll_to_step(&page, "and-a-second-one");
    page.click(".predict label");
    page.click(".predict button");
    page.wait_for_text(".predict .right", "All of them fail");
    page.wait_for_text(".predict .chosen + .reason", "Queries are stricter");
    page.wait_for_text("ringside-figure >> .figure-verdicts", "queries fail");
    scroll_to_step(&page, "fewer-ingesters-than-copies");
    page.wait_for_text(SENTENCE_SELECTOR, "2 ingesters");
    page.assert_console_is_clean();
}

#[test]
fn lesson_works_by_keyboard_and_is_marked_as_read() {
    let site = Site::start();
    let page = open_lesson(&site.address, "ingester-states", Screen::DESKTOP);
    scroll_to_step(&page, "one-dies");
    page.eval("document.querySelector('.predict input').focus()", &[]);
    page.press("Space");
    page.press("ArrowDown");
    page.press("ArrowDown");
    page.press("Enter");
    page.wait_for_text(".predict [role=status]", "You were right.");
    page.eval("document.querySelector('.word').focus()", &[]);
    page.press("Enter");
    page.wait_until("what the word means", |page| {
        page.eval("return document.querySelector('.meaning:popover-open') !== null", &[]) == true
    });
    page.press("Escape");
    scroll_to_step(&page, "who-gets-pushes-who-is-asked");
    page.wait_until("the end was read", |page| {
        page.eval("return (localStorage.getItem('ringside-read') ?? '').includes('ingester-states')", &[])
            == true
    });
    page.navigate("");
    page.eval("location.href = new URL('index.html', location.href)", &[]);
    page.wait_for_text(".paths .read", "States");
    page.assert_console_is_clean();
}

#[test]
fn lessons_accept_custom_labels_and_cluster_sizes() {
    let site = Site::start();
    let page = open_lesson(&site.address, "who-keeps-my-logs", Screen::DESKTOP);
    page.fill("#stream-labels", "{app=\"api\"}");
    page.wait_for_text(".stream [role=status]", "goes to ingester-");
    page.fill("#stream-labels", "{app=");
    page.wait_until("the mistake is named", |page| {
        page.eval("return document.querySelector('#stream-labels').ariaInvalid", &[]) == "true"
    });
    let page = open_lesson(&site.address, "what-can-i-lose", Screen::PHONE);
    let slide_script = "const slider = document.querySelector('.losses [name=ingesters]'); slider.value = 10;
        slider.dispatchEvent(new Event('input', { bubbles: true }))";
    page.eval(slide_script, &[]);
    page.wait_for_text(".losses [role=status]", "6.67");
}

#[test]
fn searching_for_a_log_line_finds_the_page_of_its_message() {
    let page = Page::open(&format!("{}learn/index.html", serve_as_static_host("/a/b")), Screen::DESKTOP);
    page.fill("#search", "level=error msg=\"failed to fast-join the memberlist cluster at startup\"");
    page.wait_for_text("#found", "failed to fast-join");
    page.press("Enter");
    page.wait_until("its page", |page| {
        page.eval("return document.querySelector('h1')?.textContent", &[]) != "How the ring works"
    });
    page.assert_console_is_clean();
}

#[test]
fn lesson_shows_its_answers_and_static_diagrams_without_scripts() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::PHONE);
    page.devtools("Emulation.setScriptExecutionDisabled", json!({ "value": true }));
    page.navigate("learn/what-can-i-lose.html");
    page.wait_for_text(".answer", "What the run says");
    let visibility_script =
        "return [...document.querySelectorAll('.still')].every(one => one.checkVisibility())";
    page.devtools("Emulation.setScriptExecutionDisabled", json!({ "value": false }));
    assert_eq!(page.eval(visibility_script, &[]), true);
}

#[test]
fn lesson_is_small_before_its_figure_loads() {
    let site = Site::start();
    let gzipped_size = |file: &str| site.transfer_size(file, "gzip");
    let lesson = "learn/failed-to-fast-join.html";
    let html = fetch_text(&format!("{}{lesson}", site.address));
    let files = html
        .split('"')
        .filter(|part| part.starts_with("../") && (part.ends_with(".css") || part.ends_with(".js")));
    let total_bytes = gzipped_size(lesson) + files.map(|file| gzipped_size(&file[3..])).sum::<u32>();
    assert!((5_000..60_000).contains(&total_bytes), "{total_bytes}");
}
