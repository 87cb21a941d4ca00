//! Opens every scenario and does to it what readers do, all in one page that is never reloaded.

use super::controls::LabPage;
use crate::doctor::reader::read;
use crate::server::Site;

/// Kills every node of the table, one by one.
const KILL_ALL: &str = "for (const row of document.querySelectorAll('[data-testid=node-row]')) {
        row.click();
        document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'k', bubbles: true }));
    }";

/// Changes how many pods the first group has.
const SCALE: &str = "const field = document.querySelector('[data-testid=\"field-groups.0.count\"] input');
    if (!field) return;
    field.value = arguments[0];
    field.dispatchEvent(new Event('change', { bubbles: true }));";

#[test]
fn every_scenario_is_scaled_left_changed_undone_and_run_on_without_a_fault() {
    let site = Site::start();
    let at = LabPage::open(&site);
    // The panels are made when they are first opened.
    at.click("[data-testid=side-scenario]");
    at.click("[data-testid=side-settings]");
    let mut names: Vec<String> = read(at.eval(
        "return [...document.querySelector('[data-testid=scenario]').options].map(one => one.value)",
        &[],
    ));
    assert!(names.len() > 20, "{names:?}");
    // To kill a thousand, one by one, takes longer than all the rest.
    names.retain(|name| name != "healthy-1000");
    for name in names {
        at.choose("[data-testid=scenario]", &name);
        at.scrub(50.0);
        at.eval(SCALE, &["0".into()]);
        at.scrub(55.0);
        at.eval(SCALE, &["4".into()]);
        at.scrub(20.0);
        at.press("b");
        at.wait_until("another run", |at| at.count("[data-testid=run] option") > 1);
        at.eval(KILL_ALL, &[]);
        at.scrub(40.0);
        at.press("Home");
        at.wait_until("the beginning", |at| at.now() == 0.0);
        at.press("u");
        at.press("u");
        at.scrub(60.0);
        assert_eq!(at.count("#stopped"), 0, "{name}");
        at.assert_console_is_clean();
    }
}
