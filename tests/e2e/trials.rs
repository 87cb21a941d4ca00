//! Tests that only the reader's files and answers change "Your cluster", and that every page names a trial.

use ringside_engine::base::prng::Prng;
use ringside_testing::sweep;
use serde_json::{Value, json};

use crate::page::{Page, Screen};
use crate::server::Site;

const VALUES: &str = include_str!("../../examples/simple-scalable/values.yaml");
const STEPS_PER_WALK: usize = 25;
const PAGES: [&str; 8] = [
    "index",
    "replication-factor",
    "lose-a-zone",
    "lose-ingesters",
    "restart",
    "heartbeats",
    "store",
    "add-ingesters",
];
const LINKS: [&str; 5] = [
    "survives-zones.html?example",
    "survives.html?ingesters=5&volumes=off&was_volumes=on",
    "lose-ingesters.html?lost=1",
    "lose-a-zone.html?ingesters=6&zones=3",
    "compare.html?example&ingesters=3&after_ingesters=5",
];
const EDITS: [(&str, &[&str]); 5] = [
    ("ingesters", &["3", "4", "6"]),
    ("replication_factor", &["1", "3"]),
    ("volumes", &["off", "on"]),
    ("zone_awareness", &["on", "off"]),
    ("heartbeat_timeout", &["300", "60"]),
];

fn open_with_files(site: &Site, values: &str) -> Page {
    let page = Page::open_at(&site.address, "whatif/index.html", Screen::DESKTOP);
    page.drop_files("main", &[("values.yaml", values)]);
    page.wait_for_text("#table-title", "What your cluster survives");
    page
}

/// Waits until the page has applied its address and all edits. Its answer may still be on the way.
fn wait_for_state(page: &Page) {
    let script = "return document.readyState === 'complete' && !document.querySelector('#trial[aria-busy]')";
    page.wait_until("the page's state", |page| page.eval(script, &[]) == true);
}

fn read_stored(page: &Page, part: &str) -> Value {
    page.eval(
        "return new URLSearchParams(sessionStorage.getItem('ringside-cluster')).get(arguments[0])",
        &[part.into()],
    )
}

fn set_field(page: &Page, name: &str, value: &str) {
    let script = "const form = document.querySelector('#knobs'), field = form.elements[arguments[0]];
        if (!field) return;
        field.value = arguments[1];
        form.dispatchEvent(new Event('input', { bubbles: true }))";
    page.eval(script, &[json!(name), json!(value)]);
    wait_for_state(page);
}

fn go_back(page: &Page) {
    page.eval(
        "window.isLeft = true; addEventListener('pagehide', () => delete window.isLeft); history.back()",
        &[],
    );
    page.wait_until("the earlier page", |page| page.eval("return window.isLeft ?? false", &[]) == false);
}

#[test]
fn after_a_random_walk_with_trials_links_reloads_and_back_undo_leads_to_the_files() {
    let site = Site::start();
    for seed in sweep::seeds(2, 20) {
        let mut prng = Prng::stream(1, "trials", seed);
        let page = open_with_files(&site, VALUES);
        let (own, table) = (read_stored(&page, "own"), page.eval("return location.search", &[]));
        let mut steps = Vec::new();
        // A browser serves several tests, so its history has earlier entries.
        let read_position = || page.eval("return navigation.currentEntry.index", &[]);
        let first_position = read_position();

        for _ in 0..STEPS_PER_WALK {
            let (name, values) = EDITS[prng.index(EDITS.len())];
            let value = values[prng.index(values.len())];
            let address = page.eval("return location.href", &[]);
            match prng.index(10) {
                0..=2 => page.navigate(&format!("whatif/{}.html", PAGES[prng.index(PAGES.len())])),
                3 => page.navigate(&format!("whatif/{}", LINKS[prng.index(LINKS.len())])),
                4 => page.reload(),
                5 if read_position() != first_position => go_back(&page),
                _ => set_field(&page, name, value),
            }
            wait_for_state(&page);
            steps.push(address);

            assert_eq!(read_stored(&page, "own"), own, "seed {seed}: {steps:#?}");
            let is_files = read_stored(&page, "source") == "files" && read_stored(&page, "trial") == "";
            assert!(is_files || page.count("#trial button") > 0, "seed {seed}: {steps:#?}");
        }

        for button in ["#undo-facts", "#own-cluster", "#undo-facts"] {
            if page.count(button) > 0 {
                page.click(button);
                wait_for_state(&page);
            }
        }
        page.navigate("whatif/index.html");
        page.wait_for_text("#table-title", "What your cluster survives");
        assert_eq!(page.eval("return location.search", &[]), table, "seed {seed}: {steps:#?}");
        page.assert_console_is_clean();
    }
}

#[test]
fn the_table_after_a_change_is_a_trial_in_its_report_its_tour_simulate_and_embed() {
    let site = Site::start();
    let page = open_with_files(&site, VALUES);
    page.click("#remedy .button");
    page.wait_for_text("#route", "replicas: 2");
    page.wait_until("the whole answer", |page| page.count("main[aria-busy]") == 0);
    page.click("#trade a[href^='survives']");
    page.wait_for_text("#tour", "Tour this trial");
    page.wait_for_text("#trial", "2 gateway pods instead of 1");
    assert_eq!(page.text("#whose"), "A trial, based on your files");
    let markdown = page.eval("return document.querySelector('#share-markdown').value", &[]).to_string();
    assert!(
        markdown.contains("Trial with 2 gateway pods") && markdown.contains("was_gateway=1"),
        "{markdown}"
    );
    let editor = page.eval("return document.querySelector('#share-editor').hash", &[]);

    page.click("#nav-simulate");
    page.wait_for_text("[data-testid=trial]", "Trial with 2 gateway pods");
    page.click("[data-testid=side-cluster]");
    page.wait_for_text(".lab-clusters button:nth-of-type(2)", "Your cluster");

    page.navigate("embed/index.html");
    page.wait_for_text("#mirror", "gateway: 1");
    page.navigate(&format!("embed/index.html{}", editor.as_str().unwrap()));
    page.wait_for_text("#warnings", "Trial with 2 gateway pods");

    page.navigate("whatif/index.html");
    page.click("#tour a");
    page.wait_for_text("#headline", "This is a trial: your cluster with 2 gateway pods instead of 1.");
    page.click("#undo-trial");
    page.wait_for_text("#headline", "You can lose a write pod, but not your gateway");
    assert_eq!((page.text("#whose"), page.count("#trial *")), ("Your cluster".to_owned(), 0));
    page.assert_console_is_clean();
}

#[test]
fn simulate_and_embed_can_undo_a_trial() {
    let site = Site::start();
    let page = open_with_files(&site, VALUES);
    set_field(&page, "ingesters", "5");
    page.wait_for_text("#tour", "Tour this trial");
    let editor = page.eval("return document.querySelector('#share-editor').hash", &[]);

    page.click("#nav-simulate");
    page.click("[data-testid=trial] button");
    page.wait_until("the trial is undone", |page| page.count("[data-testid=trial]") == 0);
    assert_eq!(read_stored(&page, "trial"), "");

    page.navigate(&format!("embed/index.html{}", editor.as_str().unwrap()));
    page.wait_for_text("#mirror", "ingesters: 5");
    page.reload();
    page.click("#undo-trial");
    page.wait_for_text("#mirror", "ingesters: 3");
    assert_eq!(page.count("#undo-trial"), 0);
    page.assert_console_is_clean();
}

#[test]
fn a_run_of_a_trial_names_it_in_any_tab_and_leads_back_to_undo_it() {
    let site = Site::start();
    let page = open_with_files(&site, VALUES);
    set_field(&page, "ingesters", "5");
    page.wait_for_text("#tour", "Tour this trial");
    let read_link = |selector: &str| {
        let script = "return document.querySelector(arguments[0])?.hash ?? ''";
        let read = |page: &Page| page.eval(script, &[selector.into()]).as_str().unwrap().to_owned();
        page.wait_until(selector, |page| read(page).contains("&trial="));
        read(&page)
    };
    page.click("#tour a");
    let mut links = vec![read_link("#take-over")];
    page.navigate("whatif/lose-ingesters.html");
    links.extend([read_link("#watch"), read_link("a.simulate")]);
    page.navigate("whatif/compare.html?ingesters=5&was_ingesters=3&after_ingesters=6");
    links.push(read_link("#watch"));

    for link in &links {
        let other = Page::open_at(&site.address, link, Screen::DESKTOP);
        other.wait_for_text("[data-testid=trial]", "Trial with 5 ingesters instead of 3");
        other.reload();
        other.click("[data-testid=trial] a");
        other.wait_until("three ingesters", |page| {
            read_stored(page, "visited").as_str().is_some_and(|cluster| cluster.contains("ingesters=3"))
        });
        assert_eq!(read_stored(&other, "trial"), "", "{link}");
        other.assert_console_is_clean();
    }

    page.navigate(&links[0]);
    page.click("[data-testid=trial] a");
    page.wait_for_text("#table-title", "What your cluster survives");
    page.wait_until("the trial is undone", |page| read_stored(page, "trial") == "");
}

#[test]
fn a_refused_chart_version_keeps_its_reason_and_an_accepted_one_outlasts_another_drop() {
    let values = VALUES.replace("# helm.sh/chart: loki-6.55.0", "");
    let site = Site::start();
    let page = open_with_files(&site, &values);
    page.fill("#chart-version", "latest");
    page.click("#ask button");
    page.wait_for_text("#ask .error", "isn’t a chart’s version");
    page.wait_until("the table", |page| page.count("main[aria-busy]") == 0);
    assert_eq!(page.eval("return document.querySelector('#ask:has(.error) input').value", &[]), "latest");

    page.fill("#chart-version", "6.30.1");
    page.click("#ask button");
    page.wait_for_text("#carried", "chart 6.30.1");
    page.drop_files("main", &[("values.yaml", &format!("{values}gateway:\n  replicas: 2\n"))]);
    page.wait_for_text("#headline", "You can lose one write pod, but not two");
    page.wait_for_text("#carried", "You answered earlier: the chart loki-6.30.1");
    page.assert_console_is_clean();
}

#[test]
fn embed_warns_that_the_captions_are_those_of_another_cluster() {
    let site = Site::start();
    let page = Page::open_at(&site.address, "whatif/survives-three.html", Screen::DESKTOP);
    page.click("#tour p a");
    page.wait_for_text("#headline", "This is an example cluster.");
    page.click("#embed");
    page.click("#use-mine:enabled");
    let values = VALUES.replace("replication_factor: 3", "replication_factor: 1");
    page.eval("document.querySelector('#values').value = arguments[0]", &[values.into()]);
    page.click("#mine [value=read]");

    page.wait_for_text("#warnings", "written for another cluster");
    page.reload();
    page.wait_for_text("#warnings", "written for another cluster");
    page.assert_console_is_clean();
}

#[test]
fn the_link_to_an_examples_files_does_not_cost_the_reader_their_own() {
    let site = Site::start();
    let page = open_with_files(&site, VALUES);
    page.navigate("#/cluster?sample=mistakes");
    page.wait_for_text("#trial", "This is an example");
    page.click("#own-cluster");

    page.wait_for_text("#headline", "You can lose a write pod, but not your gateway");
    page.wait_for_text("#open-source", "values.yaml");
    page.assert_console_is_clean();
}
