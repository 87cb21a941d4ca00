//! Tests the way of a cluster's files: from any box to the table, and on to the tab's other pages.

use serde_json::{Value, json};

use crate::page::{Page, Screen};
use crate::server::Site;

const PROJECT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/tab/project");
const COMPOSE: &str = include_str!("../fixtures/tab/project/compose.yaml");
const CONFIG: &str = include_str!("../fixtures/tab/project/conf/loki.yaml");
const ALL_LOST: &str = "A new container loses all stored logs";

struct FileBox {
    address: &'static str,
    opener: Option<&'static str>,
    field: &'static str,
    button: &'static str,
}

const TABLE: FileBox = FileBox {
    address: "whatif/index.html",
    opener: Some("#open-source"),
    field: "#paste textarea",
    button: "#paste [value=read]",
};
const EMBED: FileBox = FileBox {
    address: "embed/index.html",
    opener: Some("#use-mine:enabled"),
    field: "#values",
    button: "#mine [value=read]",
};
const HOME: FileBox = FileBox { address: "", opener: None, field: "#home-paste", button: "#home-check" };
const MY_CLUSTER: FileBox = FileBox { address: "#/cluster", opener: None, field: "#given", button: "#take" };

impl FileBox {
    fn open(&self, page: &Page) {
        page.eval("sessionStorage.clear()", &[]);
        page.navigate(self.address);
        self.opener.iter().for_each(|opener| page.click(opener));
        page.click(self.field);
    }

    fn submit(&self, page: &Page, text: &str) {
        page.eval(
            "document.querySelector(arguments[0]).value = arguments[1]",
            &[self.field.into(), text.into()],
        );
        page.click(self.button);
    }
}

fn drop_path(page: &Page, path: &str) {
    for kind in ["dragEnter", "dragOver", "drop"] {
        let data = json!({ "items": [], "files": [path], "dragOperationsMask": 1 });
        page.devtools("Input.dispatchDragEvent", json!({ "type": kind, "x": 400, "y": 300, "data": data }));
    }
}

/// Follows the header, and returns what each page says about the cluster.
fn visit_other_pages(page: &Page, ingesters: usize) -> [Value; 3] {
    page.click("#nav-simulate");
    page.wait_for_text("[data-testid=arrival]", "from What if");
    page.wait_for_text("[data-testid=arrival]", &format!("{ingesters} ingester"));
    let simulated = page.text("[data-testid=arrival]");

    page.click("#nav-whatif");
    page.wait_for_text("#whose", "Your cluster");
    page.wait_for_text("#fact-ingesters", &ingesters.to_string());
    let settings = page.eval("return location.search", &[]);

    page.click("#nav-embed");
    page.wait_for_text("#mirror", &format!("ingesters: {ingesters}"));
    [simulated.into(), settings, page.text("#mirror").into()]
}

fn assert_every_box_gives_the_same_cluster(text: &str, ingesters: usize) {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    let mut first = None;
    for file_box in [TABLE, HOME, MY_CLUSTER, EMBED] {
        file_box.open(&page);
        file_box.submit(&page, text);
        if file_box.address == EMBED.address {
            page.wait_for_text("#read", "Read as");
        } else {
            page.wait_for_text("#table-title", "What your cluster survives");
        }

        let seen = visit_other_pages(&page, ingesters);
        assert_eq!(first.get_or_insert_with(|| seen.clone()), &seen, "{}", file_box.address);
    }
    page.assert_console_is_clean();
}

#[test]
fn one_container_is_the_same_cluster_from_every_box() {
    assert_every_box_gives_the_same_cluster(include_str!("../fixtures/tab/one-container.yaml"), 1);
}

#[test]
fn one_pod_is_the_same_cluster_from_every_box() {
    assert_every_box_gives_the_same_cluster(include_str!("../fixtures/clusters/one-pod.yaml"), 1);
}

#[test]
fn zones_are_the_same_cluster_from_every_box() {
    assert_every_box_gives_the_same_cluster(include_str!("../fixtures/tab/zones.yaml"), 6);
}

#[test]
fn a_dropped_folder_opens_the_table_and_its_secrets_reach_no_page_link_or_storage() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    for file_box in [TABLE, HOME, MY_CLUSTER] {
        file_box.open(&page);
        drop_path(&page, PROJECT);
        page.wait_for_text("#headline", ALL_LOST);
        page.wait_for_text("#open-source", "3 skipped");
        page.wait_for_text(".caution", "Give the container a volume first.");
        assert_has_no_secret(&page);
    }
    let markdown = page.eval("return document.querySelector('#share-markdown').value", &[]).to_string();
    assert!(markdown.contains(ALL_LOST) && markdown.contains("+    heartbeat_timeout: 1m0s"), "{markdown}");

    page.click(".caution a");
    page.wait_for_text("#route ol", "volumes");
    assert_has_no_secret(&page);
    page.assert_console_is_clean();
}

#[track_caller]
fn assert_has_no_secret(page: &Page) {
    let script = "const fields = [...document.querySelectorAll('input, textarea')].map(field => field.value);
        return JSON.stringify([document.documentElement.outerHTML, fields, location.href, sessionStorage, localStorage])";
    let everything = page.eval(script, &[]).to_string();
    assert!(everything.contains("REDACTED") && !everything.contains("hunter"), "{everything}");
}

#[test]
fn a_question_replaces_the_table_until_the_missing_file_is_pasted() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    drop_path(&page, &format!("{PROJECT}/compose.yaml"));
    page.wait_for_text("#file-question h1", "conf/loki.yaml");
    assert_eq!(page.eval("return document.querySelector('#events').checkVisibility()", &[]), false);

    TABLE.submit(&page, CONFIG);
    page.wait_for_text("#headline", ALL_LOST);
    assert_has_no_secret(&page);

    page.click("#open-source");
    page.click("#file-list li:nth-child(2) [name=remove]");
    page.wait_for_text("#file-list .needed", "conf/loki.yaml");
    page.click("#file-list [name=remove]");
    page.wait_for_text("#table-title", "What this example survives");
    assert_eq!(page.eval("return sessionStorage.getItem('ringside-files')", &[]), Value::Null);
    page.assert_console_is_clean();
}

#[test]
fn a_chosen_folder_with_several_installations_asks_which_one() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    TABLE.open(&page);
    page.type_into("[webkitdirectory]", PROJECT.trim_end_matches("/project"));
    page.wait_for_text("#file-question h1", "Which Loki do you mean?");
    page.click("#file-question [aria-label*=project]");
    page.wait_for_text("#finding-count", "2 findings");
    page.assert_console_is_clean();
}

#[test]
fn files_beside_a_log_stay_in_my_cluster_which_links_to_their_table() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    MY_CLUSTER.open(&page);
    let log = include_str!("../../public/samples/doctor/fast-join.log");
    page.drop_files("#given", &[("compose.yaml", COMPOSE), ("loki.yaml", CONFIG), ("loki.log", log)]);
    page.wait_until("the finding", |page| {
        page.eval(
            "return document.querySelector('.cluster-answer')?.textContent.includes('health check')",
            &[],
        ) == true
    });

    // With pop-ups blocked, the table opens in this tab.
    page.eval("window.open = () => null", &[]);
    page.click("#values-survive");
    page.wait_for_text("#headline", ALL_LOST);
    page.assert_console_is_clean();
}

#[test]
fn the_link_to_the_example_with_mistakes_shows_its_fixes_and_values() {
    let site = Site::start();
    let page = Page::open(&format!("{}#/cluster?sample=mistakes", site.address), Screen::DESKTOP);
    page.wait_for_text("[data-finding=HEARTBEAT-TIMEOUT]", "line 12");
    page.wait_for_text("[data-finding=HEARTBEAT-TIMEOUT] del", "heartbeat_timeout: 1m");
    page.wait_for_text("[data-finding=HEARTBEAT-TIMEOUT] ins", "heartbeat_timeout: 4m0s");
    assert_eq!(page.text("#whose"), "An example, not your cluster");

    let has_defaults =
        || page.eval("return document.querySelector('#effective .default').checkVisibility()", &[]);
    page.click("#effective summary");
    page.wait_for_text("#effective", "common.replication_factor, line 6");
    assert_eq!(has_defaults(), false);
    page.click("label:has(#all-values)");
    assert_eq!(has_defaults(), true);
    page.assert_console_is_clean();
}

#[test]
fn a_file_over_the_limit_is_refused_although_its_start_is_valid() {
    let drop_script = "const dataTransfer = new DataTransfer();
        dataTransfer.items.add(new File([arguments[0], '#'.repeat(32 << 20)], 'all.yaml'));
        document.querySelector('main').dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true }));";
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);

    for address in [TABLE.address, "whatif/compare.html#load", "whatif/plan.html"] {
        page.navigate(address);
        page.eval(drop_script, &[json!(CONFIG)]);
        page.wait_for_text("main", "all.yaml is larger than 32 MiB");
    }
}
