//! Tests the menu of clusters, and how a cluster travels between Simulate and What if.

use super::controls::SimulatorPage;
use super::settings::set_field;
use super::sharing::field_value;
use crate::page::{Page, Screen};
use crate::server::Site;

/// The tooltip of the button Cluster names the one that runs.
pub(super) fn wait_for_cluster(page: &Page, name: &str) {
    page.wait_until(name, |page| page.count(&format!("[data-testid=side-cluster][title*='{name}']")) == 1);
}

fn restart_with(page: &SimulatorPage, settings: &[(&str, &str)]) {
    page.choose_from_more("side-settings");
    for (path, text) in settings {
        // A search opens the group that holds the field.
        page.fill("[data-testid=settings-search]", path.rsplit('.').next().unwrap());
        set_field(page, path, text);
    }
    page.click("[data-testid=restart]");
}

#[test]
fn an_example_starts_at_once_and_undo_takes_it_back() {
    let site = Site::start();
    let page = SimulatorPage::open_at(&site.address, "#/simulate?panel=cluster", Screen::DESKTOP);
    page.click(".lab-clusters button:last-of-type");
    wait_for_cluster(&page, "Zones");
    page.wait_for_text("[data-testid=verdict-0]", "Pushes work");
    assert_eq!(page.count(".lab-clusters"), 0);
    page.click("[data-testid=undo]");
    wait_for_cluster(&page, "6 ingesters");
    page.assert_console_is_clean();
}

#[test]
fn what_if_takes_the_cluster_unless_its_address_has_settings() {
    let site = Site::start();
    let page = SimulatorPage::open(&site);
    restart_with(&page, &[("groups.0.count", "12"), ("groups.0.zones", "zone-a, zone-b, zone-c")]);
    wait_for_cluster(&page, "12 in 3 zones");
    page.navigate("whatif/lose-a-zone.html");
    page.wait_for_text("#fact-cluster", "12 ingesters in 3 zones");
    page.wait_for_text("#headline", "without zone awareness");
    page.navigate("whatif/lose-ingesters.html?lost=1");
    page.wait_for_text("#headline", "Lose 1 of 10 ingesters");
    assert_eq!(page.text("#carried"), "");
}

#[test]
fn a_question_says_which_numbers_it_cannot_take() {
    let site = Site::start();
    let page = SimulatorPage::open(&site);
    restart_with(&page, &[("groups.0.count", "40"), ("lifecycler.num_tokens", "64")]);
    wait_for_cluster(&page, "40 ingesters");
    page.navigate("whatif/store.html");
    page.wait_for_text("#carried", "can’t take 40 ingesters (it uses 3)");
}

#[test]
fn simulate_starts_the_cluster_from_what_if_but_never_in_place_of_a_run() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("whatif/lose-a-zone.html");
    page.click("#more");
    page.fill("#knobs [name=zone_sizes]", "4");
    page.wait_until("the sum of the zones", |page| field_value(page, "#knobs [name=ingesters]") == "12");
    page.click("#nav-simulate");
    page.wait_for_text("[data-testid=arrival]", "from What if: 12 ingesters · 3 zones · RF 3.");

    page.navigate("whatif/lose-a-zone.html");
    page.click(".fact summary");
    page.fill("#knobs [name=ingesters]", "15");
    page.click("#nav-simulate");
    page.wait_for_text(".lab-clusters button", "15 in 3 zones");
    wait_for_cluster(&page, "12 in 3 zones");
}

#[test]
fn an_example_from_the_search_does_not_become_the_readers_cluster() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    for (mark, expected) in [("example&", "10"), ("", "4")] {
        page.navigate(&format!("whatif/add-ingesters.html?{mark}ingesters=4"));
        page.wait_for_text("#headline", "to 4");
        assert_eq!(page.text("#refused"), "");
        page.navigate("whatif/lose-ingesters.html");
        page.wait_for_text("#headline", &format!("of {expected} ingesters"));
    }
}
