//! Simulate as a story: it opens alive, says what goes on, and offers what helps.

use crate::page::{Page, Screen};
use crate::server::Site;

const TOLD: &str = "[data-testid=caption]";
const NOW: &str = "[data-testid=now]";
const REMEDY: &str = "[data-testid=remedy]";

/// Kills nodes of the table by their places.
const KILL: &str = "const rows = document.querySelectorAll('[data-testid=node-row]');
    for (const place of arguments) {
        rows[place].click();
        document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'k', bubbles: true }));
    }";

/// Finds a command by its words, and runs it.
fn find(page: &Page, text: &str) {
    page.press("Control+k");
    page.fill("[data-testid=palette]", text);
    page.press("Enter");
}

fn focus(page: &Page, pane: &str) {
    page.eval("document.querySelector(`[data-testid=${arguments[0]}] canvas`).focus()", &[pane.into()]);
}

/// A link to a scenario plays from shortly before the first death, and the dead ingester has its remedy beside it.
fn opens_alive(page: &Page) {
    page.go("#/simulate?scenario=second-ghost");
    page.sees(TOLD, "ingester-4 is killed.");
    page.sees(TOLD, "ingester-4 was killed ");
    page.sees(TOLD, "The ring still shows it as ACTIVE for another ");
    // Its node is lost for good.
    page.sees(REMEDY, "Forget the entry of ingester-4");
    page.click(REMEDY);
    page.wait_until("the remedy is gone", |page| {
        page.eval("return document.querySelector(arguments[0]) === null", &[REMEDY.into()]) == true
    });
    // A link with an instant stands there.
    page.go("#/simulate?scenario=second-ghost&t=58s");
    page.sees(NOW, "0:58.000");
    assert_eq!(page.eval("return document.querySelector('[data-testid=play]').ariaLabel", &[]), "Play");
}

/// Two of six die, and what ends the outage is one click away; so is the end of a cut.
fn helps(page: &Page) {
    page.go("#/simulate?scenario=six-ingesters&t=1m");
    page.sees(NOW, "1:00.000");
    page.click("[data-testid=open-log]");
    page.click("[data-testid=show-nodes]");
    page.wait_until("six nodes", |page| {
        page.eval("return document.querySelectorAll('[data-testid=node-row]').length", &[]) == 6
    });
    page.eval(KILL, &[4.into(), 5.into()]);
    page.sees(TOLD, "Queries and some pushes fail.");
    page.press("l");
    page.sees(NOW, "1:10.000");
    page.press("w");
    page.click("[data-testid=offer]");
    page.sees(TOLD, "work again");
    page.sees(TOLD, "is still down, so one more loss breaks ");

    page.go("#/simulate?scenario=six-ingesters&t=1m1s");
    page.sees(NOW, "1:01.000");
    // The picture has the room again.
    page.click(".lab-shut");
    focus(page, "pane-cluster");
    page.open_menu();
    page.press("x");
    page.wait_until("the question", |page| {
        page.eval("return document.activeElement?.dataset.testid", &[]) == "menu-item-answer"
    });
    page.press("Enter");
    page.sees(TOLD, "The network is cut in two.");
    page.sees(REMEDY, "Heal the network");
    page.click(REMEDY);
    page.wait_until("one network", |page| !page.text(TOLD).contains("is cut"));
}

/// Time under the keyboard.
fn goes_through_time(page: &Page) {
    page.go("#/simulate?scenario=six-ingesters&t=1m2s");
    page.sees(NOW, "1:02.000");
    find(page, "0:50");
    page.sees(NOW, "0:50.000");
    focus(page, "pane-timeline");
    page.press("ArrowRight");
    page.sees(NOW, "0:51.000");
    page.press("Shift+ArrowLeft");
    page.sees(NOW, "0:41.000");
    find(page, "heartbeat");
    page.sees(TOLD, "All 6 have heard it");
}

#[test]
fn a_story_opens_alive_and_is_told() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    opens_alive(&page);
    page.assert_console_is_clean();
}

#[test]
fn the_remedy_stands_beside_the_damage() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    helps(&page);
    page.assert_console_is_clean();
}

#[test]
fn the_keyboard_goes_along_the_timeline_and_finds_a_time() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    goes_through_time(&page);
    page.assert_console_is_clean();
}

#[test]
fn the_same_in_firefox() {
    let site = Site::start();
    let page = Page::open_in_firefox(&site.address);
    opens_alive(&page);
    helps(&page);
    goes_through_time(&page);
}
