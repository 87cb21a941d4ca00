//! The element that runs a cluster in any page.

mod embedding;

use serde_json::{Value, json};

use crate::page::{Page, Screen};
use crate::server::Site;

/// Puts a figure with these attributes at the top of the page, and waits until it runs or cannot.
fn put(page: &Page, attributes: Value) {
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

/// Runs a script with the figure at hand.
fn ask(page: &Page, script: &str) -> Value {
    page.eval(&format!("const figure = document.querySelector('#under-test'); return {script}"), &[])
}

#[test]
fn attributes_say_where_it_begins_and_scripts_go_on_from_there() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    put(
        &page,
        json!({ "scenario": "healthy-3", "t": "1m", "play": "click", "controls": "full", "caption": "Three" }),
    );
    let before = ask(&page, "figure.snapshot()");
    assert_eq!(before["at"], 60.0);
    assert_eq!(before["verdicts"][0], json!({ "service": "works", "text": "pushes work" }));
    ask(&page, "figure.apply({ kill: { pod: 'loki-1' } })");
    let found = ask(&page, "figure.until('unhealthy:loki-1')");
    assert!((115.0..126.0).contains(&found["at"].as_f64().unwrap()), "{found}");
    assert_eq!(ask(&page, "figure.snapshot()")["verdicts"][1]["service"], "works, no spare");
    let heard = ask(&page, "heard.map(([name]) => name)");
    for name in ["ready", "verdict", "milestone"] {
        assert!(heard.as_array().unwrap().contains(&json!(name)), "{heard}");
    }
    page.sees("#under-test >> .figure-caption", "Three");
    // The same run goes on in the simulator.
    let aimed = "(link => (link.dispatchEvent(new Event('pointerenter')), link.href))(figure.shadowRoot.querySelector('a'))";
    let link = ask(&page, aimed);
    page.eval("location.href = arguments[0]", &[link]);
    page.sees("[data-testid=verdict-1]", "queries work, no spare");
    page.assert_console_is_clean();
}

#[test]
fn figures_share_one_program_and_one_out_of_sight_does_nothing() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    put(&page, json!({ "scenario": "healthy-3", "t": "1m" }));
    let programs =
        "performance.getEntriesByType('resource').filter(one => /figure.*_bg.wasm$/.test(one.name)).length";
    assert_eq!(ask(&page, programs), 1);
    ask(&page, "(figure.style.position = 'absolute', figure.style.top = '9000px')");
    let frames = "new Promise(done => { let left = 20; const next = () => (left -= 1) > 0 ? requestAnimationFrame(next) : done(); next(); })";
    ask(&page, frames);
    let at = ask(&page, "figure.snapshot()")["at"].clone();
    ask(&page, frames);
    assert_eq!(ask(&page, "figure.snapshot()")["at"], at);
}

#[test]
fn what_cannot_run_says_why_and_leaves_what_stood_there() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    put(&page, json!({ "scenario": "<img src=x onerror=pwned()>" }));
    page.sees("#under-test >> [role=alert]", "there is no scenario \"<img src=x onerror=pwned()>\"");
    assert_eq!(
        ask(&page, "[heard.at(-1)[0], figure.shadowRoot.querySelectorAll('img').length]"),
        json!(["error", 0])
    );
    ask(&page, "figure.setAttribute('scenario', 'healthy-3')");
    page.sees("#under-test >> .figure-sentence", "3 ingesters");
}

#[test]
fn what_is_asked_at_once_waits_for_the_beginning_and_every_search_gets_an_answer() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    let script = "const figure = document.querySelector('ringside-figure');
        figure.setAttribute('scenario', 'healthy-3');
        figure.setAttribute('t', '1m');
        figure.setAttribute('play', 'click');
        const first = figure.until('push-fails'), second = figure.until('at:1m30s');
        const found = await Promise.all([first, second]);
        figure.setAttribute('t', '2m');
        await figure.apply({ kill: { pod: 'loki-1' } });
        return [...found, await figure.snapshot()]";
    let answers = page.eval(&format!("return (async () => {{ {script} }})()"), &[]);
    assert_eq!((&answers[0], &answers[1]["at"]), (&Value::Null, &json!(90)));
    assert!(answers[2]["at"].as_f64().unwrap() >= 120.0, "{answers}");
    assert_eq!(answers[2]["verdicts"][1]["service"], "works, no spare");
    page.assert_console_is_clean();
}

#[test]
fn a_figure_goes_back_to_before_its_ring_and_lives_on_when_all_ingesters_are_gone() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    put(&page, json!({ "scenario": "scale-3-to-6", "t": "2m", "play": "click", "controls": "full" }));
    ask(&page, "figure.seek(0)");
    page.sees("#under-test >> .figure-clock", "0:00");
    ask(&page, "(figure.removeAttribute('t'), figure.setAttribute('scenario', 'second-ghost'))");
    page.sees("#under-test >> [data-action=kill]", "ingester-0");
    ask(&page, "figure.seek(50)");
    page.sees("#under-test >> .figure-clock", "0:50");
    let kill =
        "Promise.all([0, 1, 2, 3, 4, 5].map(one => figure.apply({ kill: { pod: `ingester-${one}` } })))";
    ask(&page, &format!("{kill}.then(() => null)"));
    page.sees("#under-test >> .figure-sentence", "6 ingesters were killed");
    let seen = ask(&page, "figure.snapshot()");
    assert_eq!(seen["verdicts"][1]["service"], "fails", "{seen}");
    page.assert_console_is_clean();
}
