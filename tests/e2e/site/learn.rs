//! Lessons: the figure follows the text, and what readers predict is judged by the run.

use serde_json::json;

use crate::page::{Page, Screen};
use crate::server::{Site, static_host, text};

const SENTENCE: &str = "ringside-figure >> .figure-sentence";

fn open(address: &str, lesson: &str, screen: Screen) -> Page {
    let page = Page::open(&format!("{address}learn/{lesson}.html"), screen);
    // Once it is there, the figure runs.
    page.text("ringside-figure >> .figure-chip");
    page
}

/// Scrolls to a step, as reading does.
fn read_on(page: &Page, step: &str) {
    page.eval("document.getElementById(arguments[0]).scrollIntoView({ block: 'center' })", &[json!(step)]);
}

#[test]
fn the_figure_follows_the_text_and_a_wrong_guess_gets_its_reason() {
    let site = Site::start();
    let page = open(&site.address, "what-can-i-lose", Screen::DESK);
    page.sees(SENTENCE, "ingester-3 was killed");
    read_on(&page, "and-a-second-one");
    page.click(".predict label");
    page.click(".predict button");
    page.sees(".predict .right", "All of them fail");
    page.sees(".predict .chosen + .reason", "Queries are stricter");
    page.sees("ringside-figure >> .figure-verdicts", "queries fail");
    read_on(&page, "fewer-ingesters-than-copies");
    page.sees(SENTENCE, "2 ingesters");
    page.assert_console_is_clean();
}

#[test]
fn a_lesson_is_read_by_keyboard_and_remembered() {
    let site = Site::start();
    let page = open(&site.address, "ingester-states", Screen::DESK);
    read_on(&page, "one-dies");
    page.eval("document.querySelector('.predict input').focus()", &[]);
    page.press("Space");
    page.press("ArrowDown");
    page.press("ArrowDown");
    page.press("Enter");
    page.sees(".predict [role=status]", "You were right.");
    page.eval("document.querySelector('.word').focus()", &[]);
    page.press("Enter");
    page.wait_until("what the word means", |page| {
        page.eval("return document.querySelector('.meaning:popover-open') !== null", &[]) == true
    });
    page.press("Escape");
    read_on(&page, "who-gets-pushes-who-is-asked");
    page.wait_until("the end was read", |page| {
        page.eval("return (localStorage.getItem('ringside-read') ?? '').includes('ingester-states')", &[])
            == true
    });
    page.go("");
    page.eval("location.href = new URL('index.html', location.href)", &[]);
    page.sees(".paths .read", "States");
    page.assert_console_is_clean();
}

#[test]
fn readers_try_their_own_labels_and_sizes() {
    let site = Site::start();
    let page = open(&site.address, "who-keeps-my-logs", Screen::DESK);
    page.fill("#stream-labels", "{app=\"api\"}");
    page.sees(".stream [role=status]", "goes to ingester-");
    page.fill("#stream-labels", "{app=");
    page.wait_until("the mistake is named", |page| {
        page.eval("return document.querySelector('#stream-labels').ariaInvalid", &[]) == "true"
    });
    let page = open(&site.address, "what-can-i-lose", Screen::PHONE);
    let slide = "const slider = document.querySelector('.losses [name=ingesters]'); slider.value = 10;
        slider.dispatchEvent(new Event('input', { bubbles: true }))";
    page.eval(slide, &[]);
    page.sees(".losses [role=status]", "6.67");
}

#[test]
fn a_pasted_line_finds_its_message() {
    let page = Page::open(&format!("{}learn/index.html", static_host("/a/b")), Screen::DESK);
    page.fill("#search", "level=error msg=\"failed to fast-join the memberlist cluster at startup\"");
    page.sees("#found", "failed to fast-join");
    page.press("Enter");
    page.wait_until("its page", |page| {
        page.eval("return document.querySelector('h1')?.textContent", &[]) != "How the ring works"
    });
    page.assert_console_is_clean();
}

#[test]
fn without_scripts_and_in_print_a_lesson_has_its_text_its_answers_and_its_pictures() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::PHONE);
    page.devtools("Emulation.setScriptExecutionDisabled", json!({ "value": true }));
    page.go("learn/what-can-i-lose.html");
    page.sees(".answer", "What the run says");
    let seen = "return [...document.querySelectorAll('.still')].every(one => one.checkVisibility())";
    page.devtools("Emulation.setScriptExecutionDisabled", json!({ "value": false }));
    assert_eq!(page.eval(seen, &[]), true);
}

#[test]
fn a_lesson_weighs_little_before_its_figure() {
    let site = Site::start();
    let weight = |file: &str| site.weight(file, "gzip");
    let lesson = "learn/failed-to-fast-join.html";
    let page = text(&format!("{}{lesson}", site.address));
    let files = page
        .split('"')
        .filter(|word| word.starts_with("../") && (word.ends_with(".css") || word.ends_with(".js")));
    let total = weight(lesson) + files.map(|file| weight(&file[3..])).sum::<u32>();
    assert!((5_000..60_000).contains(&total), "{total}");
}
