//! Tests the toolbar's number of ingesters and its button Upgrade, and the story that the Embed page gets for them.

use super::controls::SimulatorPage;
use super::sharing::field_value;
use crate::page::Screen;
use crate::server::Site;

const COUNT: &str = "[data-testid=ingester-count]";

#[test]
fn quick_clicks_make_one_change_and_the_embed_page_gets_a_step_for_each_action() {
    let site = Site::start();
    let page = SimulatorPage::open_at(&site.address, "#/simulate", Screen::DESKTOP);
    page.wait_until("six ingesters", |page| field_value(page, COUNT) == "6");
    page.eval("for (const _ of [1, 2]) document.querySelector('[data-testid=scale-up]').click()", &[]);
    page.wait_until("the change is made", |page| page.count("[data-testid=undo]") == 1);
    page.click("[data-testid=upgrade]");

    page.click("[data-testid=share-button]");
    page.click("[data-testid=share-embed]");
    page.click("[data-testid=share-editor]");
    page.wait_for_text("#mirror", "You upgrade Loki.");
    let block = field_value(&page, "#block");
    assert!(
        block.contains("You scale to 8 ingesters.") && block.matches("do: scale to").count() == 1,
        "{block}"
    );
    page.assert_console_is_clean();
}

#[test]
fn a_typed_number_scales_the_cluster_and_anything_else_leaves_it_alone() {
    let site = Site::start();
    let page = SimulatorPage::open_at(&site.address, "#/simulate", Screen::PHONE);
    for (typed, shown) in [("many", "6"), ("4", "4"), ("0", "1")] {
        // Emptying the field would leave it, which puts the number back.
        page.eval(
            "const field = document.querySelector(arguments[0]); field.focus(); field.select()",
            &[COUNT.into()],
        );
        page.type_into(COUNT, typed);
        page.press("Enter");
        page.wait_until(shown, |page| field_value(page, COUNT) == shown);
    }
    page.assert_console_is_clean();
}

#[test]
fn undo_right_after_a_click_on_plus_takes_back_that_click_and_still_works_after_a_reload() {
    const UNDO: &str = "[data-testid=undo]";

    let site = Site::start();
    let page = SimulatorPage::open_at(&site.address, "#/simulate", Screen::DESKTOP);
    page.wait_until("six ingesters", |page| field_value(page, COUNT) == "6");
    page.click("[data-testid=fault-kill]");
    page.wait_until("Undo is offered", |page| page.count(UNDO) == 1);
    let click_both =
        "for (const id of ['scale-up', 'undo']) document.querySelector(`[data-testid=${id}]`).click()";
    page.eval(click_both, &[]);
    page.wait_for_text("[data-testid=caption]", "is gone");
    assert_eq!(field_value(&page, COUNT), "6");

    page.reload();
    page.wait_for_text("[data-testid=caption]", "is gone");
    page.click(UNDO);
    page.wait_until("nothing is left to undo", |page| page.count(UNDO) == 0);
    assert_eq!(field_value(&page, COUNT), "6");
    page.assert_console_is_clean();
}

#[test]
fn a_link_has_the_latest_click_on_plus_and_the_open_tab() {
    let site = Site::start();
    let page = SimulatorPage::open_at(
        &site.address,
        "#/simulate?scenario=healthy-3&t=1m&view2=log",
        Screen::DESKTOP,
    );
    page.wait_until("three ingesters", |page| field_value(page, COUNT) == "3");
    let click_both = "for (const id of ['scale-up', 'share-button']) document.querySelector(`[data-testid=${id}]`).click()";
    page.eval(click_both, &[]);
    page.wait_until("the link", |page| page.count("[data-testid=share-link]") == 1);
    let link = field_value(&page, "[data-testid=share-link]");
    assert!(link.contains("view2=log"), "{link}");

    let opened = SimulatorPage::open_at(
        &site.address,
        &format!("{}&play=1", &link[link.find('#').unwrap()..]),
        Screen::DESKTOP,
    );
    opened.wait_until("four ingesters", |page| field_value(page, COUNT) == "4");
}
