//! Tests the player in a figure: its height, its keys, its motion, and the iframes that people have stored.

use ringside_engine::base::query;
use serde_json::{Value, json};

use super::embedding::serve_host_page;
use crate::page::{Page, Screen, artefact_dir};
use crate::server::Site;
use crate::site::accessibility::assert_no_violation;

const POLICY: &str = "default-src 'none'; script-src RINGSIDE/ 'wasm-unsafe-eval'; connect-src RINGSIDE/";
const STORY: &str = "mode: simple-scalable\nunready-pods: on\ngateway: 1\n\
    step: All is well.\nchapter: Before\n\
    step: A ring decides. It has a second sentence, which is long enough to take another line or two on a phone.\n\
    draw: tokens, stream\n\
    step: The gateway is lost.\nchapter: The outage\ndo: lose loki-gateway-0\nwait: 20s\n\
    step: A pod crashes.\nreset: gateway=2\ndraw: gossip\ndo: kill loki-write-2\nwait: 70s";
const STORED_SNIPPETS: [&str; 2] =
    [include_str!("../../stored/f161b99/snippets.html"), include_str!("../../stored/fa91d9c/snippets.html")];

/// A page with three stories, under the documented Content Security Policy.
fn serve_stories(site: &Site) -> String {
    let figure =
        |id| format!("<ringside-figure id={id} block='caption: Story {id}\n{STORY}'></ringside-figure>");
    let html = format!(
        "<!doctype html><html lang=en><title>x</title><meta name=viewport content='width=device-width'>\
         <script type=module src=RINGSIDE/ringside.js></script><main><h1>Handbook</h1>{}</main>",
        ["a", "b", "c"].map(figure).concat()
    );
    serve_host_page(site, &html, POLICY)
}

/// Evaluates an expression in which `figure` is the first element that matches, and `part` finds its parts by ID.
fn on_story(page: &Page, selector: &str, expression: &str) -> Value {
    let script = format!(
        "const figure = document.querySelector('{selector}'), part = (id) => figure.shadowRoot?.getElementById(id);
        return {expression}"
    );
    page.eval(&script, &[])
}

#[track_caller]
fn wait_for_step(page: &Page, selector: &str, step: usize) {
    let has_ended = format!(
        "Boolean(part('announcement')?.textContent.startsWith('Step {step} of') && part('outcome').textContent)"
    );
    page.wait_until(&format!("the end of step {step}"), |page| on_story(page, selector, &has_ended) == true);
}

fn list_heights(page: &Page) -> Value {
    page.eval(
        "return [...document.querySelectorAll('ringside-figure')].map((figure) => figure.offsetHeight)",
        &[],
    )
}

#[test]
fn a_story_has_its_height_before_it_loads_and_keeps_it_in_every_step() {
    let site = Site::start();
    for (screen, height) in [(Screen { width: 720, ..Screen::DESKTOP }, 620), (Screen::PHONE.dark(), 640)] {
        let page = Page::open(&serve_stories(&site), screen);
        let early = "const early = document.createElement('ringside-figure');
            early.setAttribute('block', 'step: Soon');
            document.body.append(early);
            const height = early.offsetHeight;
            early.remove();
            return height";
        assert_eq!(page.eval(early, &[]), height);

        let mut picture_tops = Vec::new();
        for step in 1..=4 {
            on_story(&page, "#a", &format!("figure.setAttribute('step', {step})"));
            wait_for_step(&page, "#a", step);
            assert_eq!(list_heights(&page), json!([height, height, height]), "step {step}");
            picture_tops.push(on_story(&page, "#a", "part('picture').offsetTop"));
            assert_no_violation(&page, &format!("step {step} of a story"));
        }
        assert!(picture_tops.iter().all(|top| *top == picture_tops[0]), "{picture_tops:?}");
        page.wait_for_text("#a >> #when", "new run, after 70");
        page.assert_console_is_clean();
    }
}

#[test]
fn a_story_only_moves_and_takes_keys_once_the_reader_has_pressed_it() {
    const COUNT_FRAMES: &str = "const request = requestAnimationFrame;
        let count = 0;
        window.requestAnimationFrame = (callback) => (count++, request(callback));
        return new Promise((done) => request(() => request(() => (window.requestAnimationFrame = request, done(count)))))";

    let site = Site::start();
    let page = Page::open(&serve_stories(&site), Screen::DESKTOP);
    ["#a", "#b", "#c"].into_iter().for_each(|story| wait_for_step(&page, story, 1));
    page.wait_until("no frame is requested", |page| page.eval(COUNT_FRAMES, &[]) == 0);
    page.eval("window.keys = []; addEventListener('keydown', ({ key }) => keys.push(key))", &[]);
    on_story(
        &page,
        "#a",
        "(window.steps = [], figure.addEventListener('step', ({ detail }) => steps.push(detail)))",
    );

    page.press("ArrowRight");
    page.click("#a >> #go");
    page.press("ArrowRight");
    page.wait_for_text("#a >> #quotes", "context deadline exceeded");
    wait_for_step(&page, "#a", 3);
    assert_eq!(page.eval("return [keys, location.hash]", &[]), json!([["ArrowRight"], ""]));
    assert_eq!(
        page.eval("return steps.at(-1)", &[]),
        json!({ "step": 3, "at": 20, "text": "The gateway is lost." })
    );
    assert_eq!(on_story(&page, "#a", "[figure.currentTime, figure.getAttribute('step')]"), json!([20, "3"]));
    wait_for_step(&page, "#b", 1);
    page.wait_until("it stops again", |page| page.eval(COUNT_FRAMES, &[]) == 0);

    page.click("#a >> #enlarge");
    assert_eq!(on_story(&page, "#a", "part('bar').parentElement.offsetHeight === innerHeight"), true);
    page.press("ArrowRight");
    page.wait_for_text("#a >> #go", "Start again");
    assert_no_violation(&page, "a story in the full window");
    page.press("Escape");
    page.wait_for_text("#a >> :focus", "Full window");
    assert_eq!(list_heights(&page), json!([620, 620, 620]));
    page.assert_console_is_clean();
}

#[test]
fn a_stored_iframe_shows_every_step_with_its_controls_inside_its_height() {
    const CONTROLS_FIT: &str = "['back', 'go', 'verdicts', 'progress'].every((id) => part(id).getBoundingClientRect().bottom <= innerHeight)
        && part('picture').firstChild.offsetHeight > 100 && document.documentElement.scrollHeight <= innerHeight";

    let site = Site::start();
    for frame in
        STORED_SNIPPETS.iter().flat_map(|text| text.lines()).filter(|line| line.starts_with("<iframe"))
    {
        let attribute =
            |name: &str| frame.split_once(&format!(" {name}=\"")).unwrap().1.split_once('"').unwrap().0;
        let address = attribute("src").replace("SITE/", &site.address);
        // A script can't look into an iframe from another origin, so a window of its size stands in.
        let page = Page::open(&address, Screen::DESKTOP);
        for width in [688, 360] {
            page.set_screen(Screen {
                width,
                height: attribute("height").parse().unwrap(),
                ..Screen::DESKTOP
            });
            for step in 1..=address.matches("%0Astep%3A").count() {
                on_story(&page, "ringside-figure", &format!("figure.setAttribute('step', {step})"));
                wait_for_step(&page, "ringside-figure", step);
                page.wait_until("the controls fit", |page| {
                    on_story(page, "ringside-figure", CONTROLS_FIT) == true
                });
            }
        }
    }
}

#[test]
fn a_height_that_leaves_no_room_for_the_cards_grows_once() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    for (given, is_kept) in [(440, true), (200, false)] {
        super::add_figure(&page, json!({ "block": STORY, "height": given }));
        assert_eq!(on_story(&page, "#under-test", "figure.offsetHeight") == given, is_kept);
        assert_eq!(
            on_story(&page, "#under-test", "part('stage').clientHeight - part('words').offsetHeight >= 130"),
            true
        );
    }
}

fn step_through(page: &Page) {
    for step in 1..=4 {
        wait_for_step(page, "#a", step);
        assert_eq!(list_heights(page), json!([620, 620, 620]), "step {step}");
        assert_eq!(
            on_story(page, "#a", "part('picture').firstChild.offsetHeight > 240"),
            true,
            "step {step}"
        );
        // The second press skips to the step's end.
        on_story(page, "#a", "(part('go').click(), part('go').matches('.playing') && part('go').click())");
    }
}

#[test]
fn a_story_plays_in_firefox() {
    let site = Site::start();
    step_through(&Page::open_in_firefox(&serve_stories(&site)));
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "skipped: WebKitGTK needs Linux")]
fn a_story_plays_in_webkit() {
    let site = Site::start();
    step_through(&Page::open_in_webkit(&serve_stories(&site)));
}

/// Saves the README's picture of the player. `make pictures` selects this test by its name.
#[test]
#[ignore = "`make pictures` takes it"]
fn the_player_for_those_who_have_not_opened_it() {
    let (_, tour) =
        include_str!("../../snapshots/whatif/tours/simple-scalable.snap").split_once("\n---\n").unwrap();
    let site = Site::start();
    let address = format!("{}embed.html?{}", site.address, query::encode([("block", tour), ("step", "8")]));
    let page = Page::open(&address, Screen { width: 720, height: 620, ..Screen::DESKTOP });

    wait_for_step(&page, "ringside-figure", 8);
    page.save_screenshot(&artefact_dir("pictures").join("player.png"));
}
