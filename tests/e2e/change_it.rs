//! Tests Change it's list of named changes, and the ways from there to the steps.

use serde_json::{Value, json};

use crate::page::{Page, Screen};
use crate::server::Site;

const MAX_CONTROLS: usize = 25;
const WRITE_PODS: &str = "whatif/compare.html?mode=simple-scalable&ingesters=3&storage=object-store&chart=community&unready_pods=on";

/// No ranking or quote reaches a worker until the page calls `simulate()`.
fn hold_simulations(page: &Page) {
    let script = r#"const allowed = new Promise(done => window.simulate = done);
        window.Worker = class extends Worker {
            postMessage(message) {
                if (/"(rank|quote)"/.test(message)) allowed.then(() => super.postMessage(message));
                else super.postMessage(message);
            }
        };"#;
    page.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": script }));
}

fn wait_for_rows(page: &Page) {
    page.wait_until("all rows", |page| page.count("[data-awaits], .option:not([hidden]) .waiting") == 0);
}

fn list_controls(page: &Page) -> Vec<Value> {
    let script = "return [...document.querySelectorAll('a[href], button, input, select, textarea, summary')]
        .filter(control => {
            const box = control.getBoundingClientRect();
            return control.checkVisibility({ visibilityProperty: true }) && box.width > 1 && box.bottom > 0 && box.top < innerHeight;
        })
        .map(control => control.textContent || control.name)";
    page.eval(script, &[]).as_array().unwrap().clone()
}

#[test]
fn the_first_screen_has_at_most_25_controls() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("whatif/compare.html");
    page.wait_for_text("#option-0", "Keep the chunks in an object store");
    let mut screens = vec![list_controls(&page)];

    for (position, size) in [(2, "Run 4 pods"), (3, "Run 4 write pods"), (4, "Run 9 ingesters")] {
        page.click(&format!("#examples a:nth-child({position})"));
        page.wait_for_text("#option-size", size);
        page.wait_until("the names", |page| page.count(".option:not([hidden]) .option-name .waiting") == 0);
        screens.push(list_controls(&page));
    }
    for controls in screens {
        assert!((15..=MAX_CONTROLS).contains(&controls.len()), "{controls:?}");
    }
    page.assert_console_is_clean();
}

#[test]
fn the_rows_fill_in_without_moving() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    hold_simulations(&page);
    let script = "return [...document.querySelectorAll('.option, #further, #new-values')].map(it => it.getBoundingClientRect().top)";

    for screen in [Screen::DESKTOP, Screen::PHONE] {
        page.set_screen(screen);
        page.navigate(WRITE_PODS);
        page.wait_for_text("#option-size", "Run 4 write pods");
        let tops = page.eval(script, &[]);

        page.eval("simulate()", &[]);
        page.wait_for_text("#option-0", "A hung pod stops getting requests");
        page.wait_for_text("#option-zones", "First, move to Distributed mode");
        wait_for_rows(&page);

        assert_eq!(page.eval(script, &[]), tops);
    }
    page.assert_console_is_clean();
}

#[test]
fn the_stepper_and_its_row_work_before_any_simulation_has_ended() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    hold_simulations(&page);
    page.navigate(WRITE_PODS);
    page.wait_for_text("#option-size", "Run 4 write pods");

    page.click("#fewer");
    page.wait_for_text("#option-size", "Run 2 write pods");
    assert_eq!(page.count("#fewer[aria-disabled=true]:focus"), 1);

    page.click("#option-size a");
    page.wait_for_text("#changed", "3 → 2");
    page.click("#compare");
    page.wait_for_text("#option-size", "Run 4 write pods");
    page.assert_console_is_clean();
}

#[test]
fn a_changed_fact_opens_the_answer_and_keeps_the_focus() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/compare.html", site.address), Screen::DESKTOP);
    page.click("#something-else > summary");
    page.click("#fact-ingesters");
    page.click("[aria-label='Ingesters: one more']");

    page.wait_for_text("#detail", "each pod only reads its own logs");
    page.wait_for_text("#fact-ingesters", "you changed it");
    assert_eq!(page.count("[aria-label='Ingesters: one more']:focus"), 1);

    page.click("#fact-storage");
    page.click("[name=after_storage][value=object-store]");
    page.wait_for_text("#route", "Copy old logs");
    page.assert_console_is_clean();
}

#[test]
fn released_links_anchors_and_frames_keep_their_answers() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    for (address, part, text) in [
        ("?embed=1", "#headline", "With 4 ingesters, the busiest gets 1.5 times the logs."),
        ("#size", "#rings", "After: 4 ingesters"),
        ("?after_zones=3#route", "#changed", "6 → 6 in 3 zones"),
        ("?embed=1&ingesters=9", "#rings", "After: 9 ingesters"),
        ("?after_heartbeat_timeout=120", "#headline", "a silent ingester is UNHEALTHY"),
    ] {
        page.navigate(&format!("whatif/compare.html{address}"));
        page.wait_for_text(part, text);
        assert_eq!(page.count("#list[hidden]"), 1, "{address}");
    }
    page.assert_console_is_clean();
}
