//! Tests the `<ringside-figure>` element, which runs a cluster in any page.

mod docs;
mod editor;
pub(crate) mod embedding;
mod story;
mod stream;

use serde_json::{Value, json};

use crate::page::{Page, Screen};
use crate::server::Site;

/// Adds a figure with these attributes at the top of the page, and waits until it is ready or reports an
/// error.
fn add_figure(page: &Page, attributes: Value) {
    let script = "const figure = document.createElement('ringside-figure');
        for (const [name, value] of Object.entries(arguments[0])) figure.setAttribute(name, value);
        figure.id = 'under-test';
        window.heard = [];
        const begun = new Promise(done => {
            for (const name of ['ready', 'milestone', 'verdict', 'error'])
                figure.addEventListener(name, ({ detail }) => {
                    heard.push([name, detail]);
                    if (name === 'ready' || name === 'error') done();
                });
        });
        document.body.prepend(figure);
        return begun";
    page.eval(script, &[attributes]);
}

/// Evaluates an expression in which `figure` is the figure under test.
fn eval_on_figure(page: &Page, script: &str) -> Value {
    page.eval(&format!("const figure = document.querySelector('#under-test'); return {script}"), &[])
}

#[test]
fn attributes_set_the_start_and_scripts_continue_from_there() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    add_figure(
        &page,
        json!({ "scenario": "healthy-3", "t": "1m", "play": "click", "controls": "full", "caption": "Three" }),
    );
    let before = eval_on_figure(&page, "figure.snapshot()");
    assert_eq!(before["at"], 60.0);
    assert_eq!(before["verdicts"][0], json!({ "service": "works", "text": "pushes work" }));
    eval_on_figure(&page, "figure.apply({ kill: { pod: 'loki-1' } })");
    let reached = eval_on_figure(&page, "figure.until('unhealthy:loki-1')");
    assert!((115.0..126.0).contains(&reached["at"].as_f64().unwrap()), "{reached}");
    assert_eq!(eval_on_figure(&page, "figure.snapshot()")["verdicts"][1]["service"], "works, no spare");
    let events = eval_on_figure(&page, "heard.map(([name]) => name)");
    for name in ["ready", "verdict", "milestone"] {
        assert!(events.as_array().unwrap().contains(&json!(name)), "{events}");
    }
    page.wait_for_text("#under-test >> .figure-caption", "Three");
    // The link continues the same run in the simulator.
    let link_script = "(link => (link.dispatchEvent(new Event('pointerenter')), link.href))(figure.shadowRoot.querySelector('a'))";
    let link = eval_on_figure(&page, link_script);
    page.eval("location.href = arguments[0]", &[link]);
    page.wait_for_text("[data-testid=verdict-1]", "no spare");
    page.assert_console_is_clean();
}

#[test]
fn figures_share_one_wasm_module_and_pause_when_off_screen() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    add_figure(&page, json!({ "scenario": "healthy-3", "t": "1m" }));
    let wasm_count_script =
        "performance.getEntriesByType('resource').filter(one => /figure.*_bg.wasm$/.test(one.name)).length";
    assert_eq!(eval_on_figure(&page, wasm_count_script), 1);
    eval_on_figure(&page, "(figure.style.position = 'absolute', figure.style.top = '9000px')");
    let wait_frames_script = "new Promise(done => { let left = 20; const next = () => (left -= 1) > 0 ? requestAnimationFrame(next) : done(); next(); })";
    eval_on_figure(&page, wait_frames_script);
    let paused_time = eval_on_figure(&page, "figure.snapshot()")["at"].clone();
    eval_on_figure(&page, wait_frames_script);
    assert_eq!(eval_on_figure(&page, "figure.snapshot()")["at"], paused_time);
}

#[test]
fn invalid_scenario_shows_an_escaped_error_and_can_be_replaced() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    add_figure(&page, json!({ "scenario": "<img src=x onerror=pwned()>" }));
    page.wait_for_text("#under-test >> [role=alert]", "there is no scenario \"<img src=x onerror=pwned()>\"");
    assert_eq!(
        eval_on_figure(&page, "[heard.at(-1)[0], figure.shadowRoot.querySelectorAll('img').length]"),
        json!(["error", 0])
    );
    eval_on_figure(&page, "figure.setAttribute('scenario', 'healthy-3')");
    page.wait_for_text("#under-test >> .figure-sentence", "3 ingesters");
}

#[test]
fn early_calls_wait_for_the_start_and_every_until_promise_resolves() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    let script = "const figure = document.querySelector('ringside-figure');
        figure.setAttribute('scenario', 'healthy-3');
        figure.setAttribute('t', '1m');
        figure.setAttribute('play', 'click');
        const first = figure.until('push-fails'), second = figure.until('at:1m30s');
        const found = await Promise.all([first, second]);
        figure.setAttribute('t', '2m');
        await figure.apply({ kill: { pod: 'loki-1' } });
        return [...found, await figure.snapshot()]";
    let results = page.eval(&format!("return (async () => {{ {script} }})()"), &[]);
    assert_eq!((&results[0], &results[1]["at"]), (&Value::Null, &json!(90)));
    assert!(results[2]["at"].as_f64().unwrap() >= 120.0, "{results}");
    assert_eq!(results[2]["verdicts"][1]["service"], "works, no spare");
    page.assert_console_is_clean();
}

#[test]
fn figure_survives_seeking_to_zero_and_losing_all_ingesters() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    add_figure(&page, json!({ "scenario": "scale-3-to-6", "t": "2m", "play": "click", "controls": "full" }));
    eval_on_figure(&page, "figure.seek(0)");
    page.wait_for_text("#under-test >> .figure-clock", "0:00");
    eval_on_figure(&page, "(figure.removeAttribute('t'), figure.setAttribute('scenario', 'second-ghost'))");
    page.wait_for_text("#under-test >> [data-action=kill]", "ingester-0");
    eval_on_figure(&page, "figure.seek(50)");
    page.wait_for_text("#under-test >> .figure-clock", "0:50");
    let kill_all_script =
        "Promise.all([0, 1, 2, 3, 4, 5].map(one => figure.apply({ kill: { pod: `ingester-${one}` } })))";
    eval_on_figure(&page, &format!("{kill_all_script}.then(() => null)"));
    page.wait_for_text("#under-test >> .figure-sentence", "6 ingesters were killed");
    let snapshot = eval_on_figure(&page, "figure.snapshot()");
    assert_eq!(snapshot["verdicts"][1]["service"], "fails", "{snapshot}");
    page.assert_console_is_clean();
}

#[test]
fn default_buttons_kill_cut_and_follow_and_each_is_narrated() {
    let site = Site::start();
    let page = Page::open(&format!("{}embed.html?controls=few", site.address), Screen::DESKTOP);
    for (action, sentence) in [
        ("follow", "All 6 have heard it, "),
        ("cut", "The network is cut in two."),
        ("cut", "6 ingesters"),
        ("kill", "The ring still shows it as ACTIVE for another"),
        ("kill-second", "fail"),
    ] {
        page.click(&format!("ringside-figure >> [data-action={action}]"));
        page.wait_for_text("ringside-figure >> .figure-sentence", sentence);
    }
    page.wait_for_text("ringside-figure >> .figure-verdicts", "queries fail");
    // The page is made for frames, where no browser asks for an icon.
    let lines = page.take_console_messages();
    assert!(lines.iter().all(|line| line.starts_with("INFO") || line.contains("/favicon.ico")), "{lines:#?}");
}

#[test]
fn the_pods_view_describes_its_cards_and_the_keyboard_kills_one() {
    const CANVAS: &str = "figure.shadowRoot.querySelector('canvas')";

    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    add_figure(&page, json!({ "scenario": "healthy-3", "t": "1m", "play": "click", "view": "pods" }));
    eval_on_figure(&page, &format!("{CANVAS}.focus()"));
    page.press("ArrowRight");
    page.press("Enter");
    page.wait_until("a killed pod", |page| {
        eval_on_figure(page, &format!("{CANVAS}.ariaLabel.includes('loki-0, Killed')")) == true
    });
    page.assert_console_is_clean();
}

#[test]
fn with_all_controls_a_dead_pod_can_be_forgotten_by_keyboard() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    add_figure(
        &page,
        json!({ "ingesters": "4", "do": "kill ingester-0; wait 70s", "play": "click", "controls": "full" }),
    );
    eval_on_figure(&page, "figure.shadowRoot.querySelector('canvas').focus()");
    page.press("ArrowRight");
    page.press("Enter");
    page.wait_for_text("#under-test >> .figure-menu :focus", "Start");
    page.press("Tab");
    page.press("Enter");

    page.wait_until("the entry is gone", |page| {
        eval_on_figure(page, "figure.ask('state ingester-0')") == "no entry"
    });
    page.assert_console_is_clean();
}

#[test]
fn the_home_figure_moves_while_its_time_stands_still_until_the_reader_pauses_or_acts() {
    const PLAY_BUTTON: &str = "ringside-figure >> [data-action=play]";
    const IS_MOVING: &str =
        "const canvas = document.querySelector('ringside-figure').shadowRoot.querySelector('canvas');
        const before = canvas.toDataURL();
        return new Promise((done) => setTimeout(() => done(canvas.toDataURL() !== before), 300))";

    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    let now = || page.eval("return document.querySelector('ringside-figure').currentTime", &[]);
    page.wait_for_text(PLAY_BUTTON, "Pause");
    let start = now();

    page.click(PLAY_BUTTON);
    page.wait_for_text(PLAY_BUTTON, "Play");
    assert_eq!((page.eval(IS_MOVING, &[]), now()), (json!(false), start));

    page.click(PLAY_BUTTON);
    page.wait_until("the loop plays", |page| {
        let before = now();
        page.eval(IS_MOVING, &[]) == true && now() == before
    });
    page.click("ringside-figure >> [data-action=next]");
    page.wait_for_text("ringside-figure >> .figure-sentence", "was killed");
    let killed_at = now();
    page.wait_until("time passes", |_| now() != killed_at);
    page.assert_console_is_clean();
}
