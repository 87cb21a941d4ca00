//! Tests Simulate's narration: a scenario starts playing by itself, describes what happens, and offers
//! remedies.

use crate::doctor::reader::from_json;
use crate::page::{Page, Screen};
use crate::server::Site;

const CAPTION_SELECTOR: &str = "[data-testid=caption]";
const CLOCK_SELECTOR: &str = "[data-testid=now]";
const REMEDY_SELECTOR: &str = "[data-testid=remedy]";

/// A script that kills the nodes in the given rows of the table.
const KILL_ROWS_SCRIPT: &str = "const rows = document.querySelectorAll('[data-testid=node-row]');
    for (const place of arguments) {
        rows[place].click();
        document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'k', bubbles: true }));
    }";

/// Searches the command palette and runs the first match.
fn run_palette_command(page: &Page, text: &str) {
    page.press("Control+k");
    page.fill("[data-testid=palette]", text);
    page.press("Enter");
}

fn focus_canvas(page: &Page, pane_test_id: &str) {
    page.eval(
        "document.querySelector(`[data-testid=${arguments[0]}] canvas`).focus()",
        &[pane_test_id.into()],
    );
}

/// Checks that a link to a scenario plays from shortly before the first kill, and offers a remedy for the
/// dead ingester.
fn check_autoplay(page: &Page) {
    page.record_texts(CAPTION_SELECTOR);
    page.record_texts(REMEDY_SELECTOR);
    page.navigate("#/simulate?scenario=second-ghost");
    page.wait_for_recorded_text("ingester-4 is killed.");
    page.wait_for_recorded_text("ingester-4 is gone, but the ring doesn’t know yet.");
    page.wait_for_recorded_text("The ring still shows it as ACTIVE for another ");
    // The ingester's node is lost for good, so the remedy is to forget its entry.
    page.wait_for_recorded_text("Forget ingester-4");
    // The scenario kills a second ingester at 3:00, which gets a remedy of its own. A slow browser could click
    // after that time, so the click starts from a paused run.
    page.navigate("#/simulate?scenario=second-ghost&t=2m");
    page.wait_for_text(CLOCK_SELECTOR, "2:00.000");
    page.wait_for_text(REMEDY_SELECTOR, "Forget ingester-4");
    page.click(REMEDY_SELECTOR);
    page.wait_until("the remedy is gone", |page| {
        page.eval("return document.querySelector(arguments[0]) === null", &[REMEDY_SELECTOR.into()]) == true
    });
    // A link with a time opens paused at that time.
    page.navigate("#/simulate?scenario=second-ghost&t=58s");
    page.wait_for_text(CLOCK_SELECTOR, "0:58.000");
    assert_eq!(page.eval("return document.querySelector('[data-testid=play]').ariaLabel", &[]), "Play");
}

/// Checks that a single click ends an outage after 2 of 6 ingesters die, and also heals a network cut.
fn check_remedies(page: &Page) {
    page.navigate("#/simulate?scenario=six-ingesters&t=1m");
    page.wait_for_text(CLOCK_SELECTOR, "1:00.000");
    page.show_pods();
    page.wait_until("six nodes", |page| {
        page.eval("return document.querySelectorAll('[data-testid=node-row]').length", &[]) == 6
    });
    page.eval(KILL_ROWS_SCRIPT, &[4.into(), 5.into()]);
    page.wait_for_text(CAPTION_SELECTOR, "Queries and some pushes fail.");
    page.press("l");
    page.wait_for_text(CLOCK_SELECTOR, "1:10.000");
    page.press("w");
    page.click("[data-testid=offer]");
    page.wait_for_text(CAPTION_SELECTOR, "work again");
    page.wait_for_text(CAPTION_SELECTOR, "is still down, so one more loss breaks ");

    page.navigate("#/simulate?scenario=six-ingesters&t=1m1s");
    page.wait_for_text(CLOCK_SELECTOR, "1:01.000");
    page.click("[data-testid=fault-cut]");
    page.wait_for_text(CAPTION_SELECTOR, "The network is cut in two.");
    page.click("[data-testid=fault-heal]");
    page.wait_until("one network", |page| !page.text(CAPTION_SELECTOR).contains("is cut"));
}

fn check_keyboard_seeking(page: &Page) {
    page.navigate("#/simulate?scenario=six-ingesters&t=1m2s");
    page.wait_for_text(CLOCK_SELECTOR, "1:02.000");
    run_palette_command(page, "0:50");
    page.wait_for_text(CLOCK_SELECTOR, "0:50.000");
    focus_canvas(page, "pane-timeline");
    page.press("ArrowRight");
    page.wait_for_text(CLOCK_SELECTOR, "0:51.000");
    page.press("Shift+ArrowLeft");
    page.wait_for_text(CLOCK_SELECTOR, "0:41.000");
    run_palette_command(page, "heartbeat");
    page.wait_for_text(CAPTION_SELECTOR, "All 6 have heard it");
}

#[test]
fn scenario_autoplays_and_is_narrated() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    check_autoplay(&page);
    page.assert_console_is_clean();
}

#[test]
fn the_list_of_events_never_covers_a_remedy() {
    let covered_at =
        "const [remedy, events] = [...arguments].map(selector => document.querySelector(selector));
        let column = remedy;
        while (getComputedStyle(column).overflowY !== 'auto') column = column.parentElement;
        const offsets = Array.from({ length: column.scrollHeight - column.clientHeight }, (_, top) => top);
        return [offsets.length, offsets.filter(top => {
            column.scrollTop = top;
            const { x, y, width, height } = remedy.getBoundingClientRect();
            return events.contains(document.elementFromPoint(x + width / 2, y + height / 2));
        })]";

    let site = Site::start();
    for screen in [Screen { width: 1366, height: 650, ..Screen::DESKTOP }, Screen::PHONE] {
        let page = Page::open_at(&site.address, "#/simulate?scenario=second-ghost&t=2m", screen);
        page.wait_for_text(CLOCK_SELECTOR, "2:00.000");
        page.wait_for_text(REMEDY_SELECTOR, "Forget ingester-4");

        let (scroll_range, covered): (u32, Vec<u32>) =
            from_json(page.eval(covered_at, &[REMEDY_SELECTOR.into(), ".lab-events".into()]));
        assert!(scroll_range > 0, "the column doesn't scroll on {screen:?}");
        assert!(covered.is_empty(), "covered at the scroll offsets {covered:?} on {screen:?}");
    }
}

#[test]
fn the_explanation_of_a_scenario_stays_until_the_reader_acts() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("#/simulate?scenario=two-clusters-mix&t=2m");
    page.wait_for_text(CLOCK_SELECTOR, "2:00.000");
    page.wait_for_text(".lab-about", "loki-2 gets its address");
    page.click("[data-testid=fault-kill]");
    page.wait_until("the explanation is gone", |page| page.count(".lab-about") == 0);
}

#[test]
fn a_featured_scenario_asks_its_question_waits_and_ends_with_the_next() {
    const QUESTION: &str = "[data-testid=question]";

    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("#/simulate?scenario=two-of-three-killed");
    page.wait_for_text(QUESTION, "Why does every push fail?");
    assert_eq!(page.count("[data-testid=tab-pods][aria-pressed=true]"), 1);
    assert_eq!(page.count("[data-testid=play][aria-label=Play]"), 1);
    assert_eq!(page.count(".lab-about, .lab-events .coming"), 0);

    page.click("[data-testid=trigger]");
    page.wait_for_text(CAPTION_SELECTOR, "ingester-1 is gone");
    assert_eq!(page.count(".lab-about"), 0);
    page.press("End");
    page.wait_for_text(".lab-about", "a push needs 2 ingesters");
    page.click("[data-testid=next]");
    page.wait_for_text(QUESTION, "What happens when a disk is full?");

    // A link with a time or a view shows what its author chose.
    page.navigate("#/simulate?scenario=two-of-three-killed&t=25s");
    page.wait_for_text(CAPTION_SELECTOR, "Everything works so far.");
    assert_eq!(page.count("[data-testid=tab-ring][aria-pressed=true]"), 1);
    page.navigate("#/simulate?scenario=two-of-three-killed&view2=copies");
    page.wait_until("it plays", |page| page.count("[data-testid=play][aria-label=Pause]") == 1);
    page.assert_console_is_clean();
}

#[test]
fn a_split_that_outlasts_its_cut_offers_the_restart_first_and_then_the_tour() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("#/simulate?scenario=follow-a-log-line&t=5s&view2=pods");
    page.wait_for_text("[data-testid=suggestion-0]", "Kill a pod");
    page.click("[data-testid=fault-cut]");
    run_palette_command(&page, "5:00");
    page.wait_for_text(CLOCK_SELECTOR, "5:00.000");
    page.click("[data-testid=suggestion-0]");
    page.wait_for_text(".lab-next > :first-child", "Restart loki-2");
    assert_eq!(page.count(".lab-next > :nth-child(2)[href='tour/']"), 1);
    page.assert_console_is_clean();
}

#[test]
fn a_button_keeps_its_place_while_the_story_changes() {
    let site = Site::start();
    for screen in [Screen::DESKTOP, Screen::PHONE] {
        let page = Page::open(&site.address, screen);
        let places = [("1m10s", "1:10"), ("2m30s", "2:30"), ("3m20s", "3:20")].map(|(time, clock)| {
            page.navigate(&format!("#/simulate?scenario=second-ghost&t={time}"));
            page.wait_for_text(CLOCK_SELECTOR, clock);
            page.wait_for_text(REMEDY_SELECTOR, "Forget");
            let script = "const { x, bottom } = document.querySelector(arguments[0]).getBoundingClientRect();
                return [x, bottom].map(Math.round)";
            page.eval(script, &[REMEDY_SELECTOR.into()])
        });
        assert!(places.iter().all(|place| *place == places[0]), "{places:?}");
    }
}

#[test]
fn one_click_ends_an_outage() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    check_remedies(&page);
    page.assert_console_is_clean();
}

#[test]
fn keyboard_moves_along_the_timeline_and_jumps_to_a_time() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    check_keyboard_seeking(&page);
    page.assert_console_is_clean();
}

#[test]
fn narration_remedies_and_seeking_work_in_firefox() {
    let site = Site::start();
    let page = Page::open_in_firefox(&site.address);
    check_autoplay(&page);
    check_remedies(&page);
    check_keyboard_seeking(&page);
}
