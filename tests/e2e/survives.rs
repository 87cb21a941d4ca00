//! Tests What if's front page, "What your cluster survives".

use serde_json::json;

use crate::page::{Page, Screen};
use crate::server::Site;

fn paste(page: &Page, text: &str) {
    page.click("#open-source");
    let script = "document.activeElement.value = arguments[0];
        document.activeElement.dispatchEvent(new InputEvent('input', { inputType: 'insertFromPaste' }))";
    page.eval(script, &[text.into()]);
}

#[test]
fn three_actions_lead_from_the_home_page_to_the_table_and_one_more_to_the_steps() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.click("#nav-whatif");
    paste(&page, &format!("# hunter2\n{}", include_str!("../fixtures/clusters/stack.yaml")));
    page.wait_for_text("#headline", "Each upgrade loses all stored logs");
    page.wait_for_text("#remedy", "Give the pod a volume");

    let shared = page.eval(
        "return document.querySelector('#share-markdown').value + location + JSON.stringify(sessionStorage)",
        &[],
    );
    assert!(
        shared.as_str().is_some_and(|text| text.contains("Volumes: Off") && !text.contains("hunter2")),
        "{shared}"
    );
    page.click("#remedy .button");
    page.wait_for_text("#route ol", "persistence");
    page.wait_for_text("#route .assumes", "applied the edits to a copy of your files");
    page.wait_for_text("#trade", "All lost");
    assert_eq!(page.eval("return document.querySelector('#changed').offsetHeight < 80", &[]), true);
    assert_eq!(page.eval("return document.querySelector('#knobs').checkVisibility()", &[]), false);

    let script = "const field = document.querySelector('#route .own-name');
        field.textContent = 'ops';
        field.dispatchEvent(new Event('input'))";
    page.eval(script, &[]);
    page.wait_for_text("#route", "kubectl debug -n ops POD");
    page.assert_console_is_clean();
}

#[test]
fn a_lone_disk_is_the_headline_on_the_home_page_too() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    let script = "const field = document.querySelector('#home-paste'); field.value = arguments[0]; field.form.requestSubmit()";
    page.eval(script, &[include_str!("../fixtures/clusters/one-pod.yaml").into()]);
    page.wait_for_text("#headline", "but not a lost disk");
    assert!(!page.text("main").contains("No ring page"));
    page.assert_console_is_clean();
}

#[test]
fn one_pod_gains_no_object_store_on_the_next_pages() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.click("#nav-whatif");
    paste(
        &page,
        &format!("# helm.sh/chart: loki-6.55.0\n{}", include_str!("../fixtures/clusters/one-pod.yaml")),
    );
    page.wait_for_text("main", "6.55");
    page.wait_for_text("#headline", "but not a lost disk");

    page.navigate("whatif/replication-factor.html");
    page.wait_for_text("main", "takes all its lines with it");
    assert!(!page.text("main").contains("Older lines are in the object store"));
    page.navigate("whatif/add-ingesters.html");
    page.wait_for_text("#headline", "Before you add a pod, move the chunks to an object store");

    page.navigate("whatif/plan.html");
    let values = page.eval("return document.querySelector('#old').value", &[]);
    assert!(values.as_str().is_some_and(|values| values.contains("SingleBinary")), "{values}");

    page.click("#nav-simulate");
    page.wait_for_text("[data-testid=arrival]", "from What if");
    page.assert_console_is_clean();
}

#[test]
fn a_paste_and_an_answer_leave_the_rows_in_place_and_both_reach_the_plan() {
    let values = include_str!("../fixtures/clusters/one-pod.yaml");
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("whatif/index.html");
    let row_top = || page.eval("return document.querySelector('#event-2').offsetTop", &[]);
    let first_top = row_top();

    paste(&page, values);
    page.wait_for_text("#detail", "Charts before 18.3");
    assert_eq!(row_top(), first_top);
    page.fill("#chart-version", "6.55.0");
    page.click("#ask button");
    page.wait_for_text("#detail", "The chart can delete that disk");
    assert_eq!(row_top(), first_top);

    page.navigate("whatif/plan.html");
    page.wait_for_text("#old-what", "6.55.0");
    page.eval("const field = document.querySelector('#new'); field.focus(); field.select()", &[]);
    page.devtools("Input.insertText", json!({ "text": values }));
    page.wait_for_text("#new-what", "no change");
    page.assert_console_is_clean();
}

#[test]
fn the_examples_can_be_read_without_webassembly() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::PHONE);
    page.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": "delete window.WebAssembly" }));
    page.navigate("whatif/index.html");
    page.click("#examples [href^='survives-three.']");
    page.wait_for_text("#headline", "You can lose a write pod, but not your gateway");
    page.wait_for_text("#event-8", "Fail for about 6");
    assert_eq!(page.text("#refused"), "");
}

#[test]
fn the_cards_of_a_question_follow_the_playhead_and_simulate_plays_the_run() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/lose-ingesters.html", site.address), Screen::DESKTOP);
    page.wait_for_text(".run .cards", "Killed");
    page.eval(
        "const playhead = document.querySelector('.run [type=range]');
        playhead.value = playhead.min;
        playhead.dispatchEvent(new Event('input', { bubbles: true }))",
        &[],
    );
    page.wait_until("all pods are ready", |page| !page.text(".run .cards").contains("Killed"));
    page.click(".run .simulate");
    page.wait_for_text("main", "Pushes");
    page.assert_console_is_clean();
}

#[test]
fn the_tour_of_pasted_values_plays_by_keyboard_and_leads_to_the_steps_of_its_change() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.click("#nav-whatif");
    page.wait_for_text("#tour", "Tour this example");
    paste(&page, include_str!("../../examples/simple-scalable/values.yaml"));
    page.wait_for_text("#tour", "Tour your cluster");
    page.click("#tour a");

    page.wait_for_text("#headline", "You can lose a write pod, but not your gateway.");
    for (headline, verdict) in [
        ("If you run helm upgrade", "need a retry"),
        ("If a gateway’s node is lost, requests fail.", "Pushes fail"),
        ("a new gateway starts", "Pushes work again"),
        ("run a second gateway pod", "Log lines are safe"),
        ("Now requests keep working.", "some needed a retry"),
    ] {
        page.press("ArrowRight");
        page.wait_for_text("#headline", headline);
        page.wait_until("the step has ended", |page| page.count("#go.primary") == 1);
        page.wait_for_text("#verdicts", verdict);
    }

    page.wait_for_text("#go", "How to make this change");
    page.click("#go");
    page.wait_for_text("#route", "replicas: 2");

    page.navigate("tour/");
    page.wait_for_text("#headline", "This is your cluster.");
    page.wait_for_text("#table", "See the table");
    page.click("#steps [title=Gossip]");
    page.wait_for_text("#headline", "share the ring by gossip");
    page.assert_console_is_clean();
}

#[test]
fn a_row_plays_its_own_event_whose_block_opens_on_the_embed_page() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/survives-three.html#event-3", site.address), Screen::PHONE);
    page.click("#event-3 a");
    page.wait_for_text("#go", "Crash two write pods");
    page.click("#go");
    page.wait_for_text("#headline", "If two write pods crash at once, requests fail.");

    page.click("#simulated");
    page.click("#embed");
    page.wait_until("the block is in the editor", |page| {
        let block = page.eval("return document.querySelector('#block')?.value ?? ''", &[]);
        block.as_str().is_some_and(|block| block.contains("do: kill loki-write-1"))
    });
    page.assert_console_is_clean();
}

#[test]
fn an_answer_settles_a_cell_and_the_cluster_follows_to_the_other_questions() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/index.html", site.address), Screen::DESKTOP);
    let table_top = || page.eval("return document.querySelector('#events').offsetTop", &[]);
    let first_top = table_top();
    paste(&page, include_str!("../fixtures/clusters/no-version.yaml"));
    page.wait_for_text("#event-0", "At worst");
    page.wait_for_text("#ask", "helm list");
    assert_eq!(table_top(), first_top);
    page.fill("#chart-version", "loki-18.11.0");
    page.click("#ask button");
    page.wait_for_text("#headline", "You can lose an ingester, but not your gateway");
    page.wait_for_text("#remedy", "gateway");

    assert_eq!(table_top(), first_top);
    assert_eq!(page.eval("return document.activeElement.id", &[]), "headline");

    page.click("#guides [href='lose-ingesters.html']");
    page.wait_for_text("#headline", "Lose 2 of 3 ingesters");
    page.assert_console_is_clean();
}

#[test]
fn clusters_that_fail_or_lose_logs_are_not_called_safe_and_a_working_one_gets_its_table() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/index.html", site.address), Screen::DESKTOP);

    paste(&page, include_str!("../fixtures/clusters/ring-in-memory.yaml"));
    page.wait_for_text("#headline", "rings in memory");
    assert_eq!(page.eval("return document.querySelectorAll('#events .cells').length", &[]), 0);
    assert_eq!(page.eval("return document.querySelector('#assumptions').checkVisibility()", &[]), false);

    paste(&page, include_str!("../fixtures/clusters/short-grace.yaml"));
    page.wait_for_text("#headline", "Each upgrade loses your recent logs");
    page.wait_for_text("#detail", "terminationGracePeriodSeconds");
    page.wait_for_text("#event-0", "Recent ones lost");

    paste(&page, include_str!("../fixtures/clusters/one-pod.yaml"));
    page.wait_for_text("#headline", "but not a lost disk");
    page.wait_for_text("#event-1", "Safe if clients retry for");
    page.wait_for_text("#event-1", "except for a few lines");
    page.assert_console_is_clean();
}

#[test]
fn the_files_reach_the_steps_which_ask_for_the_charts_version_if_they_need_it() {
    let site = Site::start();
    let page = Page::open(&format!("{}whatif/index.html", site.address), Screen::DESKTOP);
    paste(&page, include_str!("../fixtures/clusters/no-version.yaml"));
    page.wait_for_text("#event-0", "At worst");
    page.wait_for_text("#remedy", "volumes");

    page.click("#remedy .button");

    page.wait_for_text("#detail", "depend on the chart’s version");
    page.wait_for_text("#ask", "helm list");
}

/// No worker starts until the page calls `finishLoading()`, as with a slow download.
fn hold_workers(page: &Page) {
    let script = "const loaded = new Promise(done => window.finishLoading = done);
        window.Worker = class extends Worker {
            postMessage(message) { loaded.then(() => super.postMessage(message)); }
        };";
    page.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": script }));
}

/// The parts of an answer that can be seen, and the links with a cluster that can be followed.
fn visible_answer(page: &Page) -> serde_json::Value {
    let script = r#"const parts = '#headline, #detail, #events, #remedy, #route, #chart, #open-share, #ask ~ * a';
        const shown = [...document.querySelectorAll(parts)].filter(it => it.checkVisibility({ visibilityProperty: true }));
        return shown.map(it => it.id || it.href)"#;
    page.eval(script, &[])
}

#[test]
fn no_other_clusters_answer_shows_while_the_readers_own_is_loading() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    hold_workers(&page);
    page.navigate("whatif/index.html");
    assert_ne!(visible_answer(&page), json!([]), "the example needs no worker");

    paste(&page, include_str!("../fixtures/clusters/stack.yaml"));
    page.wait_until("the example is gone", |page| visible_answer(page) == json!([]));
    page.eval("finishLoading()", &[]);
    page.wait_for_text("#headline", "Each upgrade loses all stored logs");

    for name in ["lose-ingesters.html", "compare.html#load", "index.html"] {
        page.navigate(&format!("whatif/{name}"));
        assert_eq!(visible_answer(&page), json!([]), "{name}");

        page.eval("finishLoading()", &[]);
        page.wait_until("the answer", |page| visible_answer(page) != json!([]));
    }
    page.wait_for_text("#headline", "Each upgrade loses all stored logs");
    page.assert_console_is_clean();
}

#[test]
fn a_link_hides_the_example_before_the_pages_script_has_loaded() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.devtools("Network.enable", json!({}));
    page.devtools("Network.setBlockedURLs", json!({ "urls": ["*page-state*"] }));
    page.navigate("whatif/survives.html?ingesters=5");

    assert_eq!(visible_answer(&page), json!([]));
}
