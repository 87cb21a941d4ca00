//! Tests the lessons: each step has its own figure, and the user's predictions are checked against the run.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::accessibility::assert_no_violation;
use crate::page::{Page, Screen};
use crate::server::{Site, fetch_text, serve_as_static_host};

fn open_lesson(address: &str, lesson: &str, screen: Screen) -> Page {
    Page::open(&format!("{address}learn/{lesson}.html"), screen)
}

fn caption_of(step: &str) -> String {
    format!("#{step} ringside-figure >> .figure-sentence")
}

fn time_of(page: &Page, step: &str) -> Value {
    page.eval("return document.querySelector(`#${arguments[0]} ringside-figure`).currentTime", &[json!(step)])
}

fn scroll_to_step(page: &Page, step: &str) {
    page.eval("document.getElementById(arguments[0]).scrollIntoView({ block: 'center' })", &[json!(step)]);
}

#[test]
fn a_figure_waits_at_its_moment() {
    let site = Site::start();
    let page = open_lesson(&site.address, "who-uses-which-ring", Screen::PHONE);
    page.wait_for_text(&caption_of("simple-scalable-write-read-backend"), "Eight pods");
    let first_time = time_of(&page, "simple-scalable-write-read-backend");
    scroll_to_step(&page, "a-whole-zone");
    page.wait_for_text(&caption_of("a-whole-zone"), "zone-b");
    assert_eq!(time_of(&page, "simple-scalable-write-read-backend"), first_time);
    page.assert_console_is_clean();
}

#[test]
fn a_wrong_prediction_is_explained_whatever_the_reader_did_to_the_figure() {
    let site = Site::start();
    let page = open_lesson(&site.address, "when-it-is-real", Screen::DESKTOP);
    let step = "fewer-ingesters-than-copies";
    let in_step = |selector: &str| format!("#{step} {selector}");
    scroll_to_step(&page, step);
    page.wait_for_text(&caption_of(step), "Two ingesters");
    page.eval("return document.querySelector(arguments[0]).seek(30)", &[json!(in_step("ringside-figure"))]);
    page.wait_until("the figure has gone back", |page| time_of(page, step) == 30);
    page.click(&in_step(".predict label"));
    page.click(&in_step(".predict button"));
    page.wait_for_text(".predict .right", "All of them fail");
    page.wait_for_text(".predict .chosen + .reason", "a push needs two");
    page.wait_for_text(&in_step("ringside-figure >> .figure-verdicts"), "queries fail");
    assert_eq!(page.eval("return document.activeElement.role", &[]), "status");
    assert_no_violation(&page, "an answered question");
    page.assert_console_is_clean();
}

#[test]
fn lesson_works_by_keyboard_and_is_marked_as_read() {
    let site = Site::start();
    let page = open_lesson(&site.address, "ingester-states", Screen::DESKTOP);
    scroll_to_step(&page, "one-dies");
    page.eval("document.querySelector('.predict input').focus()", &[]);
    page.press("Space");
    page.press("Enter");
    page.wait_for_text(".predict [role=status]", "You were right.");
    // The question, the caption and the table share one clock.
    page.wait_for_text(&caption_of("one-dies"), "was killed 10");
    page.wait_for_text("#one-dies .entries", "10 s ago");
    page.click("#unhealthy-is-an-opinion [name=end][value=stop]");
    page.wait_for_text("#unhealthy-is-an-opinion figcaption", "its entry is gone");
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
    page.wait_for_text(".cards .read", "states");
    page.assert_console_is_clean();
}

#[test]
fn lessons_accept_custom_labels_and_cluster_sizes() {
    let site = Site::start();
    let page = open_lesson(&site.address, "remember", Screen::DESKTOP);
    page.fill("#stream-labels", "{app=\"api\"}");
    page.wait_for_text(".stream [role=status]", "goes to loki-");
    page.fill("#stream-labels", "{app=");
    page.wait_until("the mistake is named", |page| {
        page.eval("return document.querySelector('#stream-labels').ariaInvalid", &[]) == "true"
    });
    let page = open_lesson(&site.address, "who-keeps-my-logs", Screen::PHONE);
    let slide_script = "const slider = document.querySelector('.losses [name=ingesters]'); slider.value = 10;
        slider.dispatchEvent(new Event('input', { bubbles: true }))";
    page.eval(slide_script, &[]);
    page.wait_for_text(".losses [role=status]", "6.67");
}

#[test]
fn the_essays_figures_follow_their_controls_and_answer_a_guess() {
    let page =
        Page::open(&format!("{}learn/who-keeps-my-logs.html", serve_as_static_host("/a/b")), Screen::DESKTOP);
    page.wait_until("the figures run", |page| page.count("#a-ring figcaption[aria-live=off]") == 1);
    assert_eq!(page.count(".explainer :disabled"), 0);
    scroll_to_step(&page, "one-more-ingester");
    page.eval("document.querySelector('#one-more-ingester [name=ingesters]').focus()", &[]);
    page.press("ArrowLeft");
    page.wait_for_text("#one-more-ingester figcaption", "From 5 to 4 ingesters");
    page.click("#one-more-ingester .predict label:last-of-type");
    page.click("#one-more-ingester .predict button");
    page.wait_for_text("#one-more-ingester .predict [role=status]", "You were right.");
    page.wait_for_text("#one-more-ingester figcaption", "From 5 to 6 ingesters");
    scroll_to_step(&page, "a-ring");
    page.wait_for_text("#a-ring figcaption", "next to 0");
    page.click("#an-ingester-dies [name=dead][value='5']");
    page.wait_for_text("#an-ingester-dies figcaption.bad", "its push fails");
    page.wait_for_text("#why-two-deaths-are-too-many figcaption.bad", "is only on");
    page.click("#why-two-deaths-are-too-many [name=dead][value='1']");
    page.wait_for_text("#why-two-deaths-are-too-many figcaption", "the answer is complete");
    page.assert_console_is_clean();
}

#[test]
fn the_readers_labels_carry_through_the_essay_unless_they_are_invalid() {
    let site = Site::start();
    let page = Page::open(&format!("{}learn/who-keeps-my-logs.html", site.address), Screen::PHONE);
    page.wait_until("the figures run", |page| page.count("#zones figcaption[aria-live=off]") == 1);
    let (field, labels) = ("#divide-by-the-number-of-ingesters [name=labels]", "{app=\"<api>\"}");
    page.fill(field, labels);
    page.fill(field, "{app=");
    page.wait_for_text("#divide-by-the-number-of-ingesters .error", "Write labels like");
    for place in ["#a-ring p code", "#from-labels-to-ingesters svg", "#three-copies svg"] {
        page.wait_for_text(place, labels);
    }
    assert_eq!(page.count("figcaption[aria-live=polite]"), 1, "one caption is announced");
    page.assert_console_is_clean();
}

#[test]
fn lesson_shows_its_answers_and_static_diagrams_without_scripts() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::PHONE);
    page.devtools("Emulation.setScriptExecutionDisabled", json!({ "value": true }));
    page.navigate("learn/who-uses-which-ring.html");
    page.wait_for_text(".answer", "Show the answer");
    let visibility_script = "return [...document.querySelectorAll('ringside-figure > svg')].filter(one => one.checkVisibility()).length";
    page.devtools("Emulation.setScriptExecutionDisabled", json!({ "value": false }));
    assert_eq!(page.eval(visibility_script, &[]), 3);
}

#[test]
fn lessons_and_error_pages_are_small_before_their_figures_load() {
    let site = Site::start();
    for page in [
        "learn/failed-to-fast-join.html",
        "learn/rolling-out.html",
        "learn/who-keeps-my-logs.html",
        "learn/messages.html",
        "errors/empty-ring.html",
    ] {
        let html = fetch_text(&format!("{}{page}", site.address));
        let linked = html.split('"').filter_map(|part| part.strip_prefix("../"));
        let mut pending: Vec<_> = linked
            .filter(|file| file.ends_with(".css") || file.ends_with(".js"))
            .map(str::to_owned)
            .collect();
        let mut files = BTreeSet::from([page.to_owned()]);
        while let Some(file) = pending.pop() {
            let text = fetch_text(&format!("{}{file}", site.address));
            let imports = text
                .lines()
                .filter(|line| line.starts_with("import "))
                .filter_map(|line| line.split('"').nth(1));
            pending.extend(imports.map(|import| import.trim_start_matches("./").to_owned()));
            files.insert(file);
        }
        let total_bytes: u32 = files.iter().map(|file| site.transfer_size(file, "gzip")).sum();
        assert!((5_000..70_000).contains(&total_bytes), "{page}: {total_bytes}");
    }
}

#[test]
fn examples_and_rule_files_have_the_address_of_the_site() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("learn/alerts.html");
    page.wait_until("the rule files are rewritten", |page| page.count("a[download][href^=blob]") == 3);
    for path in ["learn/about.html", "manual/embedding.html"] {
        page.navigate(path);
        page.wait_for_text("code.language-html", &format!("{}ringside.js", site.address));
    }
    page.navigate("manual/examples.html");
    let origin = page.eval("return location.origin", &[]);
    page.wait_for_text("main", &format!("--allow-origin {}", origin.as_str().unwrap()));
    page.assert_console_is_clean();
}
