//! Opens every scenario and applies typical user actions to it, all in one page that is never reloaded.

use ringside_engine::sim::experiment::catalog;
use ringside_testing::sweep;

use super::controls::SimulatorPage;
use crate::server::Site;

/// A script that kills every node in the table, one by one.
const KILL_ALL_SCRIPT: &str = "for (const row of document.querySelectorAll('[data-testid=node-row]')) {
        row.click();
        document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'k', bubbles: true }));
    }";

/// A script that sets the number of ingesters.
const SCALE_SCRIPT: &str = "const field = document.querySelector('[data-testid=ingester-count]');
    if (!field) return;
    field.value = arguments[0];
    field.dispatchEvent(new Event('change', { bubbles: true }));";

#[test]
fn every_scenario_survives_scaling_branching_killing_and_undo() {
    let site = Site::start();
    let page = SimulatorPage::open(&site);
    // A panel is only rendered when it is first opened.
    page.choose_from_more("side-settings");
    let mut names: Vec<_> = catalog::names().collect();
    assert!(names.len() > 20, "{names:?}");
    // Killing 1,000 pods one by one takes longer than all other scenarios together.
    names.retain(|name| *name != "healthy-1000");
    for name in sweep::one_in(10, names) {
        page.choose_scenario(name);
        page.show_pods();
        page.scrub_to(50.0);
        page.eval(SCALE_SCRIPT, &["0".into()]);
        page.scrub_to(55.0);
        page.eval(SCALE_SCRIPT, &["4".into()]);
        page.scrub_to(20.0);
        page.press("b");
        page.wait_until("another run", |page| page.count("[data-testid=run] option") > 1);
        page.eval(KILL_ALL_SCRIPT, &[]);
        page.scrub_to(40.0);
        page.press("Home");
        page.wait_until("the beginning", |page| page.cursor_secs() == 0.0);
        page.press("u");
        page.press("u");
        page.scrub_to(60.0);
        assert_eq!(page.count("#stopped"), 0, "{name}");
        page.assert_console_is_clean();
    }
}
