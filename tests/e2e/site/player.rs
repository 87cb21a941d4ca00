//! Tests the player, with the tour and with an author's story.

use ringside_engine::base::query;
use serde_json::{Value, json};

use super::accessibility::assert_no_violation;
use crate::doctor::reader::WAIT_FOR_PAINT_SCRIPT;
use crate::page::{Page, Screen, artefact_dir};
use crate::server::Site;

const CANVAS_DATA_SCRIPT: &str = "return document.querySelector('canvas').toDataURL()";

/// Names each part that leaves the window or has to be scrolled. A phone may scroll the ending.
pub(super) const CUT_OFF_SCRIPT: &str = "
    const mayScroll = innerWidth < 600 ? '#ending' : 'nothing';
    const parts = document.querySelectorAll('html, main > :not(.unseen), #stage > *, #bar a, #bar button, #verdicts li, canvas');
    return [...parts].filter((part) => {
        const { left, right, top, bottom } = part.getBoundingClientRect();
        const isOutside = left < 0 || right > innerWidth + 0.5 || top < 0 || bottom > innerHeight + 0.5 && !part.parentElement?.matches(mayScroll);
        return isOutside || part.scrollWidth > part.clientWidth + 1 || part.scrollHeight > part.clientHeight + 1 && !part.matches(mayScroll);
    }).map((part) => part.id || part.outerHTML.slice(0, 60))";

/// Waits until the run has reached the end of a step, and its picture is drawn.
#[track_caller]
pub(super) fn wait_for_step(page: &Page, step: usize) {
    let script = "const text = (id) => document.getElementById(id).textContent;
        return text('announcement').startsWith(`Step ${arguments[0]} of`) && text('outcome') !== ''";
    page.wait_until(&format!("the end of step {step}"), |page| page.eval(script, &[json!(step)]) == true);
    page.eval(WAIT_FOR_PAINT_SCRIPT, &[]);
}

fn reduce_motion(page: &Page) {
    let features = json!([{ "name": "prefers-reduced-motion", "value": "reduce" }]);
    page.devtools("Emulation.setEmulatedMedia", json!({ "features": features }));
}

#[test]
fn the_home_page_leads_to_the_tour_which_plays_by_keyboard_and_hands_over_to_simulate() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    let has_prefetched =
        "return performance.getEntriesByType('resource').some(({ name }) => /player.*wasm$/.test(name))";
    page.wait_until("the player is prefetched", |page| page.eval(has_prefetched, &[]) == true);
    page.click(".home-tour a");
    page.wait_until("the tour", |page| page.count("#picture canvas") == 1);
    let first_frame = page.eval(CANVAS_DATA_SCRIPT, &[]);
    page.wait_until("requests move", |page| page.eval(CANVAS_DATA_SCRIPT, &[]) != first_frame);

    page.record_texts("#go");
    page.click("#go");
    page.wait_for_recorded_text("Skip ahead");
    page.wait_for_text("#go:focus", "Kill loki-1");
    page.wait_for_text("#verdicts", "no spare");
    let description = page.eval("return document.querySelector('canvas').ariaLabel", &[]);
    assert!(description.as_str().unwrap().contains("loki-2, Killed"), "{description}");
    assert_no_violation(&page, "the tour");

    page.press("ArrowLeft");
    wait_for_step(&page, 1);
    page.press("Enter");
    wait_for_step(&page, 2);
    page.click("#steps li:nth-child(3) button");
    wait_for_step(&page, 3);
    page.click("#take-over");
    page.wait_for_text("[data-testid=verdict-0]", "fail");
    page.wait_until("the Pods view", |page| page.count("[data-testid=pods]") == 1);
    page.assert_console_is_clean();
}

#[test]
fn with_reduced_motion_each_step_stands_still_and_nothing_is_cut_off_on_any_screen() {
    let site = Site::start();
    let page = Page::open(&format!("{}tour/", site.address), Screen::DESKTOP);
    for (width, height) in [(1366, 650), (1920, 1080), (390, 844)] {
        page.set_screen(Screen { width, height, ..Screen::DESKTOP });
        reduce_motion(&page);
        for step in 1..=8 {
            wait_for_step(&page, step);
            assert_eq!(page.eval(CUT_OFF_SCRIPT, &[]), json!([]), "step {step} at {width}×{height}");
            page.press("ArrowRight");
        }
        page.wait_for_text("#ending", "Gossip tells every pod.");
        assert_eq!(page.eval(CUT_OFF_SCRIPT, &[]), json!([]), "the ending at {width}×{height}");
        page.press("ArrowRight");
    }

    page.press("ArrowRight");
    wait_for_step(&page, 2);
    let picture = page.eval(CANVAS_DATA_SCRIPT, &[]);
    page.reload();
    wait_for_step(&page, 2);
    assert!(page.eval(CANVAS_DATA_SCRIPT, &[]) == picture, "the step's link has another picture");
    page.assert_console_is_clean();
}

#[test]
fn released_links_to_the_last_two_steps_open_the_cut_and_the_six_pods() {
    let site = Site::start();
    let page = Page::open(&format!("{}tour/", site.address), Screen::DESKTOP);

    for (released, step) in [(9, 8), (10, 5)] {
        page.navigate(&format!("#step={released}"));
        wait_for_step(&page, step);
    }
}

#[test]
fn the_stream_moves_with_the_arrow_keys_a_tap_and_a_finger() {
    const HANDLE_SCRIPT: &str =
        "const { x, y } = document.querySelector('#handle').getBoundingClientRect(); return [x + 22, y + 22]";

    let site = Site::start();
    let page = Page::open(&format!("{}tour/#step=6", site.address), Screen::PHONE);
    wait_for_step(&page, 6);
    let wait_for_copies = |first: &str| {
        let script = "return document.querySelector('#handle').ariaValueText";
        page.wait_until(first, |page| {
            page.eval(script, &[]).as_str().unwrap().starts_with(&format!("Copies go to {first}"))
        });
        page.eval(WAIT_FOR_PAINT_SCRIPT, &[]);
    };
    let touch = |kind: &str, at: Option<&Value>| {
        let points = Vec::from_iter(at.map(|at| json!({ "x": at[0], "y": at[1] })));
        page.devtools("Input.dispatchTouchEvent", json!({ "type": kind, "touchPoints": points }));
    };
    let start = page.eval(HANDLE_SCRIPT, &[]);

    page.eval("document.querySelector('#handle').focus()", &[]);
    for first in ["loki-4", "loki-0", "loki-3", "loki-2"] {
        page.press("ArrowRight");
        wait_for_copies(first);
    }
    assert_no_violation(&page, "the stream's handle");
    let end = page.eval(HANDLE_SCRIPT, &[]);

    touch("touchStart", Some(&start));
    wait_for_copies("loki-1");
    touch("touchMove", Some(&end));
    wait_for_copies("loki-2");
    touch("touchEnd", None);

    wait_for_step(&page, 6);
    page.assert_console_is_clean();
}

#[test]
fn an_author_presents_a_story_whose_html_stays_text_and_a_bad_link_says_what_is_wrong() {
    let block = "ingesters: 3\ncaption: <i>Title</i>\nstep: <i>One</i> **bold**. <img src=x> `<i>`\nwhen: <i>noon</i>\n\
        step: Two\nbutton: <i>Go</i>\ndo: kill ingester-1";
    let link = |block: &str| query::encode([("block", block)]);
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP.dark());
    page.navigate(&format!("embed/index.html#{}", link(block)));
    page.click("#present");
    page.wait_until("the player", |page| page.count("#picture canvas") == 1);
    let texts = ["#title", "#when", "#headline strong", "#caption", "#go"].map(|part| page.text(part));
    assert_eq!(texts, ["<i>Title</i>", "<i>noon</i>", "bold", "<img src=x> <i>", "<i>Go</i>"]);
    assert_eq!(page.count("i, img"), 0);
    page.press("ArrowRight");
    page.wait_for_text("#go", "Start again");

    for (fragment, reason) in [
        (link(&block.replace("kill", "kil")), "Line 7"),
        (link(&block[..block.len() - 4]), "The link seems to be cut off"),
        (link(block) + "&step=3", "last step is 2"),
        ("step=1".into(), "has no story"),
    ] {
        page.navigate(&format!("present/index.html#{fragment}"));
        page.wait_for_text("#error", reason);
    }
    assert_no_violation(&page, "a bad link");
    page.assert_console_is_clean();
}

/// Saves the frames of the README's animation. `make pictures` selects this test by its name.
#[test]
#[ignore = "`make pictures` takes them"]
fn the_tour_for_those_who_have_not_opened_it() {
    /// Time only passes when the test says so, however long a screenshot takes.
    const CLOCK_SCRIPT: &str = "let now = 0, waiting = [];
        window.requestAnimationFrame = (callback) => waiting.push(callback);
        window.tick = (milliseconds) => { now += milliseconds; waiting.splice(0).forEach((callback) => callback(now)); }";

    let site = Site::start();
    let page = Page::open(&site.address, Screen { width: 1120, height: 760, ..Screen::DESKTOP });
    page.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": CLOCK_SCRIPT }));
    let tick_until_settled = || {
        page.wait_until("the picture", |page| {
            page.eval("tick(0); return document.querySelector('#outcome').textContent", &[]) != ""
        });
    };
    let mut frame_numbers = 0..;
    let mut record = |frame_count: usize, milliseconds: u32| {
        for number in frame_numbers.by_ref().take(frame_count) {
            page.eval("tick(arguments[0])", &[json!(milliseconds)]);
            page.save_screenshot(&artefact_dir("demo").join(format!("{number:03}.png")));
        }
    };

    page.navigate("tour/");
    tick_until_settled();
    record(33, 120);
    // The run of a step takes five seconds, which are shown at twice the speed.
    for (run_frames, rest_frames) in [(20, 16), (22, 22), (22, 16), (22, 16), (3, 28), (3, 36), (22, 22)] {
        page.press("ArrowRight");
        record(run_frames, 250);
        record(1, 500);
        tick_until_settled();
        record(rest_frames, 120);
    }
}
