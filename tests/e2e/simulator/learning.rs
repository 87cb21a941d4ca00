//! The laboratory, the way a learner goes: break something, see what it means, go back, try something else.

use serde_json::json;

use super::controls::LabPage;
use crate::doctor::reader::PAINTED;
use crate::page::Screen;
use crate::server::Site;

/// When the three are well, in seconds.
const WELL: f64 = 60.0;

#[test]
fn a_killed_instance_is_unhealthy_a_minute_later_and_the_past_can_be_changed() {
    let site = Site::start();
    let at = LabPage::open(&site);
    at.click("[data-testid=play]");
    at.wait_until("time passes", |at| at.now() > 0.1);
    at.click("[data-testid=play]");
    at.scrub(WELL);
    at.sees_of("loki-1", "ACTIVE");
    at.sees("[data-testid=verdict-0]", "pushes work");

    at.click_node("healthy-3", 1);
    at.sees("[data-testid=inspector]", "ACTIVE since");
    at.click("[data-testid=usual-k]");
    at.sees_of("loki-1", "down");
    at.sees("[data-testid=standing]", "since 1:00");
    at.sees("[data-testid=verdict-1]", "queries work, no spare");
    at.click("[data-testid=until]");
    at.click("[data-testid=until-unhealthy]");
    at.sees_of("loki-1", "UNHEALTHY");
    let unhealthy = at.now();
    assert!((WELL + 55.0..WELL + 66.0).contains(&unhealthy), "{unhealthy}");
    at.sees("[data-testid=verdict-0]", "2 of 3 copies, no spare");
    at.click("[data-testid=verdict-1]");
    at.sees("[data-testid=explained]", "loki-1");

    // Back to before it was missed: the other way to lose it.
    at.scrub(WELL + 20.0);
    at.sees_of("loki-1", "ACTIVE");
    at.press("b");
    at.wait_until("another run", |at| at.count("[data-testid=run] option") == 2);
    at.click("[data-testid=node-row]");
    at.press("k");
    at.sees_of("loki-0", "down");
    at.scrub(WELL + 90.0);
    at.sees("[data-testid=verdict-1]", "queries fail");
    at.choose("[data-testid=compare]", "0");
    at.wait_until("two pictures", |at| at.count(".lab-pane") == 2);
    at.choose("[data-testid=run]", "0");
    at.sees("[data-testid=verdict-1]", "queries work, no spare");
    at.assert_console_is_clean();
}

#[test]
fn the_same_without_a_mouse() {
    let site = Site::start();
    let at = LabPage::open(&site);
    at.press(" ");
    at.wait_until("time passes", |at| at.now() > 0.1);
    at.press(" ");
    for _ in 0..6 {
        at.press("l");
    }
    at.sees_of("loki-1", "ACTIVE");
    at.focus("[data-testid=pane-cluster] canvas");
    at.press("ArrowRight");
    at.press("ArrowRight");
    at.sees("#said", "loki-1");
    at.press("Enter");
    at.sees("[data-testid=menu]", "Shut down");
    at.press("k");
    at.sees_of("loki-1", "down");
    at.press("Control+k");
    at.wait_until("the palette", |at| at.focused() == "palette");
    at.type_into("[data-testid=palette]", "UNHEALTHY");
    at.press("Enter");
    at.sees_of("loki-1", "UNHEALTHY");
    at.sees("[data-testid=verdict-0]", "2 of 3 copies, no spare");
    at.press("Home");
    at.wait_until("the beginning", |at| at.now() == 0.0);
    at.press("?");
    at.sees("[data-testid=sheet]", "Play or pause");
    at.press("Escape");
    at.wait_until("the sheet is gone", |at| at.count("[data-testid=sheet]") == 0);
    at.assert_console_is_clean();
}

#[test]
fn on_a_phone_a_finger_kills_an_ingester_and_goes_back_in_time() {
    let site = Site::start();
    let at = LabPage::open_at(&site.address, "#/simulate?scenario=healthy-3&t=1m", Screen::PHONE);
    at.wait_until("it is there", |at| at.now() >= WELL);
    at.click_node("healthy-3", 1);
    assert_eq!(at.count("[data-testid=menu] .lab-usual button"), 4);
    at.click("[data-testid=menu] [data-testid=usual-k]");
    at.sees("[data-testid=verdict-1]", "queries work, no spare");
    at.scrub(WELL - 10.0);
    at.wait_until("nobody is missed", |at| !at.text("[data-testid=verdict-1]").contains("no spare"));
    at.assert_console_is_clean();
}

#[test]
fn the_first_cluster_is_already_running() {
    let site = Site::start();
    let at = LabPage::open_at(&site.address, "#/simulate", Screen::DESK);
    at.wait_until("time passes", |at| at.now() > 60.1);
    at.sees("[data-testid=verdict-0]", "pushes work");
    at.click("[data-testid=play]");
    at.assert_console_is_clean();
}

#[test]
fn a_guest_has_no_chrome() {
    let site = Site::start();
    for address in ["?embed=1#/simulate", "#/simulate?embed=1"] {
        let at = LabPage::open_at(&site.address, address, Screen { width: 600, height: 420, ..Screen::DESK });
        at.wait_until("no header", |at| {
            at.eval("return getComputedStyle(document.querySelector('header')).display", &[]) == "none"
        });
        assert_eq!((at.count(".lab-side"), at.count("[data-testid=play]")), (0, 1));
        let link = at.eval("return document.querySelector('.lab-figure a').getAttribute('href')", &[]);
        assert!(link.as_str().is_some_and(|link| link.ends_with("#/simulate")), "{link}");
        at.assert_console_is_clean();
    }
}

#[test]
fn who_leaves_while_time_passes_leaves_nothing_behind() {
    let site = Site::start();
    let at = LabPage::open(&site);
    at.click("[data-testid=play]");
    at.wait_until("time passes", |at| at.now() > 0.1);
    for route in ["#/cluster?sample=three-healthy", "#/simulate", "#/cluster", "#/"] {
        at.eval("location.hash = arguments[0]", &[route.into()]);
        at.wait_until("another page", |at| at.count("main h1") == 1);
        at.eval(PAINTED, &[]);
    }
    at.assert_console_is_clean();
}

#[test]
fn a_line_through_the_picture_cuts_the_network_and_one_undo_repairs_it() {
    let site = Site::start();
    let at = LabPage::open(&site);
    at.scrub(WELL);
    // Beside the verdicts, which are in the corner of the picture.
    at.draw_line((0.3, 0.57), (0.65, 0.57));
    at.sees("#said", "loki-0 loki-2 | loki-1");
    at.press("u");
    at.sees("#said", "Undone.");

    // The same from the keyboard: without a selection the menu is the network's.
    at.focus("[data-testid=pane-cluster] canvas");
    at.open_menu();
    at.sees("[data-testid=menu]", "network");
    at.press("x");
    at.wait_until("the question", |at| at.focused() == "menu-item-answer");
    at.press("Enter");
    at.sees("#said", " | ");
    at.assert_console_is_clean();
}

#[test]
fn the_end_of_a_scenario_says_what_was_shown_and_has_its_lesson() {
    let site = Site::start();
    let at = LabPage::open_at(
        &site.address,
        "#/simulate?scenario=single-replica-rf3&seed=1&t=2m30s",
        Screen::DESK,
    );
    at.sees("[data-testid=ending]", "a push needs 2 ingesters");
    assert_eq!(at.count("[data-testid=ending] a[href='learn/when-it-is-real.html']"), 1);
    at.click("[data-testid=ending] button");
    at.wait_until("it is gone", |at| at.count("[data-testid=ending]") == 0);
    at.assert_console_is_clean();
}

#[test]
fn going_to_the_start_while_a_verdict_has_the_focus_does_not_panic() {
    let site = Site::start();
    let at = LabPage::open_at(&site.address, "#/simulate?scenario=six-ingesters", Screen::DESK);
    at.sees("[data-testid=verdict-1]", "queries work");
    at.click("[data-testid=verdict-1]");
    at.sees("[data-testid=explained]", "How it is counted");
    at.press("Home");
    at.wait_until("the verdicts are gone", |at| {
        at.count("[data-testid=verdict-1]") == 0 || at.count("#stopped") == 1
    });
    at.assert_console_is_clean();
}

#[test]
fn leaving_the_page_while_a_field_is_being_edited_does_not_panic() {
    let site = Site::start();
    let at = LabPage::open(&site);
    at.click("[data-testid=side-settings]");
    at.type_into("[data-testid=\"field-groups.0.count\"] input", "0");
    at.eval("location.hash = '#/nowhere'", &[]);
    at.wait_until("another page", |at| at.count(".lost, #stopped") > 0);
    at.assert_console_is_clean();
}

#[test]
fn saving_a_chart_does_not_violate_the_content_security_policy() {
    let site = Site::start();
    let at = LabPage::open(&site);
    at.devtools("Page.setDownloadBehavior", json!({ "behavior": "deny" }));
    at.scrub(WELL);
    at.click("[data-testid=open-charts]");
    at.click("[data-testid^=chart-png-]");
    at.wait_until("the file is saved", |at| {
        at.eval("return document.querySelector('#said').textContent.startsWith('Saved')", &[]) == true
    });
    at.assert_console_is_clean();
}
