//! Tests the simulator as a learner uses it: break something, see the effect, go back, and try something
//! else.

use super::controls::SimulatorPage;
use crate::doctor::reader::WAIT_FOR_PAINT_SCRIPT;
use crate::page::Screen;
use crate::server::Site;

/// By this time, the three ingesters are healthy.
const HEALTHY_AT_SECS: f64 = 60.0;

#[test]
fn killed_instance_turns_unhealthy_after_a_minute_and_the_run_can_be_branched() {
    let site = Site::start();
    let page = SimulatorPage::open(&site);
    page.click("[data-testid=play]");
    page.wait_until("time passes", |page| page.cursor_secs() > 0.1);
    page.click("[data-testid=play]");
    page.scrub_to(HEALTHY_AT_SECS);
    page.wait_for_node_text("loki-1", "ACTIVE");
    page.wait_for_text("[data-testid=verdict-0]", "Pushes work");

    page.click("[data-testid=tab-ring]");
    page.eval(WAIT_FOR_PAINT_SCRIPT, &[]);
    page.click_node("healthy-3", 1);
    page.wait_for_text("[data-testid=inspector]", "ACTIVE since");
    page.click(".lab-usual .part-action");
    page.wait_for_text("[data-testid=standing]", "down since 1:00");
    page.show_pods();
    page.wait_for_node_text("loki-1", "down");
    page.wait_for_text("[data-testid=verdict-1]", "no spare");
    page.choose_from_more("more-time");
    page.click("[data-testid=until-unhealthy]");
    page.wait_for_node_text("loki-1", "UNHEALTHY");
    let unhealthy_at_secs = page.cursor_secs();
    assert!(
        (HEALTHY_AT_SECS + 55.0..HEALTHY_AT_SECS + 66.0).contains(&unhealthy_at_secs),
        "{unhealthy_at_secs}"
    );
    page.wait_for_text("[data-testid=verdict-0]", "no spare");
    page.click("[data-testid=verdict-1]");
    page.wait_for_text("[open] > [data-testid=explained]", "Show loki-1");

    // Go back to before loki-1 turned UNHEALTHY, branch the run, and kill a second ingester.
    page.scrub_to(HEALTHY_AT_SECS + 20.0);
    page.wait_for_node_text("loki-1", "ACTIVE");
    page.press("b");
    page.wait_until("another run", |page| page.count("[data-testid=run] option") == 2);
    page.click("[data-testid=node-row]");
    page.press("k");
    page.wait_for_node_text("loki-0", "down");
    page.scrub_to(HEALTHY_AT_SECS + 90.0);
    page.wait_for_text("[data-testid=verdict-1]", "Queries fail");
    page.select_option("[data-testid=compare]", "0");
    page.wait_until("two pictures", |page| page.count(".lab-pane") == 2);
    page.select_option("[data-testid=run]", "0");
    page.wait_for_text("[data-testid=verdict-1]", "no spare");
    page.assert_console_is_clean();
}

#[test]
fn kill_and_seek_work_without_a_mouse() {
    let site = Site::start();
    let page = SimulatorPage::open(&site);
    page.press(" ");
    page.wait_until("time passes", |page| page.cursor_secs() > 0.1);
    page.press(" ");
    for _ in 0..6 {
        page.press("l");
    }
    page.wait_for_node_text("loki-1", "ACTIVE");
    page.press("Escape");
    page.focus("[data-testid=pane-cluster] canvas");
    page.press("ArrowRight");
    page.press("ArrowRight");
    page.wait_for_text("#said", "loki-1");
    page.press("Enter");
    page.wait_for_text("[data-testid=menu]", "Shut down");
    page.press("k");
    page.wait_for_text("[data-testid=standing]", "down");
    page.press("Control+k");
    page.wait_until("the palette", |page| page.focused_test_id() == "palette");
    page.type_into("[data-testid=palette]", "UNHEALTHY");
    page.press("Enter");
    page.wait_for_text("[data-testid=caption]", "UNHEALTHY");
    page.wait_for_text("[data-testid=verdict-0]", "no spare");
    page.press("Home");
    page.wait_until("the beginning", |page| page.cursor_secs() == 0.0);
    page.press("?");
    page.wait_for_text("[data-testid=sheet]", "Play or pause");
    page.press("Escape");
    page.wait_until("the sheet is gone", |page| page.count("[data-testid=sheet]") == 0);
    page.assert_console_is_clean();
}

#[test]
fn kill_and_seek_work_by_touch_on_a_phone() {
    let site = Site::start();
    let page = SimulatorPage::open_at(&site.address, "#/simulate?scenario=healthy-3&t=1m", Screen::PHONE);
    page.wait_until("it is there", |page| page.cursor_secs() >= HEALTHY_AT_SECS);
    page.eval(WAIT_FOR_PAINT_SCRIPT, &[]);
    page.click_node("healthy-3", 1);
    page.wait_until("the actions that Pods offers", |page| {
        page.count("[data-testid=menu] .part-action") == 4
    });
    page.click("[data-testid=menu] .lab-usual .part-action");
    page.wait_for_text("[data-testid=verdict-1]", "no spare");
    page.scrub_to(HEALTHY_AT_SECS - 10.0);
    page.wait_until("nobody is missed", |page| !page.text("[data-testid=verdict-1]").contains("no spare"));
    page.assert_console_is_clean();
}

#[test]
fn default_scenario_is_already_running_when_opened() {
    let site = Site::start();
    let page = SimulatorPage::open_at(&site.address, "#/simulate", Screen::DESKTOP);
    page.wait_until("time passes", |page| page.cursor_secs() > 0.1);
    page.click("[data-testid=play]");
    // The run is paused at its start, so a cluster that had to start up first would never accept pushes.
    page.scrub_to(0.0);
    page.wait_for_text("[data-testid=verdict-0]", "Pushes work");
    page.assert_console_is_clean();
}

#[test]
fn embedded_simulator_has_no_header_or_side_panel() {
    let site = Site::start();
    for route in ["?embed=1#/simulate", "#/simulate?embed=1"] {
        let page = SimulatorPage::open_at(
            &site.address,
            route,
            Screen { width: 600, height: 420, ..Screen::DESKTOP },
        );
        page.wait_until("no header", |page| {
            page.eval("return getComputedStyle(document.querySelector('header')).display", &[]) == "none"
        });
        assert_eq!((page.count(".lab-panel"), page.count("[data-testid=play]")), (0, 1));
        let link = page.eval("return document.querySelector('.lab-figure a').getAttribute('href')", &[]);
        assert!(link.as_str().is_some_and(|link| link.ends_with("#/simulate")), "{link}");
        page.assert_console_is_clean();
    }
}

#[test]
fn leaving_a_running_simulator_causes_no_errors() {
    let site = Site::start();
    let page = SimulatorPage::open(&site);
    page.click("[data-testid=play]");
    page.wait_until("time passes", |page| page.cursor_secs() > 0.1);
    for route in ["#/cluster?sample=three-healthy", "#/simulate", "#/cluster", "#/"] {
        page.eval("location.hash = arguments[0]", &[route.into()]);
        page.wait_until("another page", |page| page.count("main h1") == 1);
        page.eval(WAIT_FOR_PAINT_SCRIPT, &[]);
    }
    page.assert_console_is_clean();
}

#[test]
fn dragging_a_line_across_the_diagram_cuts_the_network_and_undo_heals_it() {
    let site = Site::start();
    let page = SimulatorPage::open(&site);
    page.scrub_to(HEALTHY_AT_SECS);
    page.click("[data-testid=tab-ring]");
    page.draw_line((0.3, 0.52), (0.65, 0.52));
    page.wait_for_text("#said", "loki-0 loki-2 | loki-1");
    page.press("u");
    page.wait_for_text("#said", "Undone.");

    // Cut the network with the keyboard. When no node is selected, the menu offers the network actions.
    page.focus("[data-testid=pane-cluster] canvas");
    page.open_menu();
    page.wait_for_text("[data-testid=menu]", "Network");
    page.press("x");
    page.wait_until("the question", |page| page.focused_test_id() == "menu-item-answer");
    page.press("Enter");
    page.wait_for_text("#said", " | ");
    page.assert_console_is_clean();
}

#[test]
fn end_of_a_scenario_shows_a_summary_and_links_to_its_lesson() {
    let site = Site::start();
    let page = SimulatorPage::open_at(
        &site.address,
        "#/simulate?scenario=single-replica-rf3&seed=1&t=2m30s",
        Screen::DESKTOP,
    );
    page.wait_for_text("[data-testid=ending]", "a push needs 2 ingesters");
    assert_eq!(page.count("[data-testid=ending] a[href='learn/failed-to-fast-join.html']"), 1);
    page.assert_console_is_clean();
}

#[test]
fn going_to_the_start_while_a_verdict_has_the_focus_does_not_panic() {
    let site = Site::start();
    let page =
        SimulatorPage::open_at(&site.address, "#/simulate?scenario=second-ghost&t=2m", Screen::DESKTOP);
    page.wait_for_text("[data-testid=verdict-1]", "no spare");
    page.click("[data-testid=verdict-1]");
    page.wait_for_text("[open] > [data-testid=explained]", "Show ingester-4");
    page.press("Home");
    page.wait_until("the verdicts are gone", |page| {
        page.count("[data-testid=verdict-1]") == 0 || page.count("#stopped") == 1
    });
    page.assert_console_is_clean();
}

#[test]
fn leaving_the_page_while_a_field_is_being_edited_does_not_panic() {
    let site = Site::start();
    let page = SimulatorPage::open(&site);
    page.choose_from_more("side-settings");
    page.type_into("[data-testid=\"field-replication_factor\"] input", "0");
    page.eval("location.hash = '#/nowhere'", &[]);
    page.wait_until("another page", |page| page.count(".lost, #stopped") > 0);
    page.assert_console_is_clean();
}
