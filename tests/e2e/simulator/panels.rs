//! What stands over, beside and below the simulator's picture: verdicts, logs, and a second run.

use super::controls::LabPage;
use crate::doctor::reader::read;
use crate::page::Screen;
use crate::server::Site;

#[test]
fn a_verdict_is_explained_below_it_until_escape_or_a_click_elsewhere() {
    let site = Site::start();
    let at = LabPage::open_at(&site.address, "#/simulate?scenario=second-ghost&t=2m", Screen::DESK);
    let ways: [fn(&LabPage); 2] =
        [|at| at.press("Escape"), |at| at.click("[data-testid=pane-cluster] canvas")];
    for close in ways {
        at.click("[data-testid=verdict-1]");
        at.wait_until("the explanation", |at| at.count("[data-testid=explained] p") == 1);
        let gap = "const [chip, panel] = ['verdict-1', 'explained'].map(
                name => document.querySelector(`[data-testid=${name}]`).getBoundingClientRect());
            return panel.top - chip.bottom";
        let gap: f64 = read(at.eval(gap, &[]));
        assert!((0.0..=8.0).contains(&gap), "{gap} pixels below");
        close(&at);
        at.wait_until("it is closed", |at| at.count("[data-testid=explained]") == 0);
    }
    at.assert_console_is_clean();
}

#[test]
fn an_outage_runs_with_and_without_a_setting_after_three_clicks() {
    let site = Site::start();
    let at = LabPage::open_at(&site.address, "#/simulate?scenario=zone-outage&t=30s", Screen::DESK);
    at.wait_until("it is there", |at| at.now() >= 30.0);
    at.click("[data-testid=side-settings]");
    at.click("[data-testid=field-zone_awareness_enabled] input");
    at.click("[data-testid=compare-change]");
    at.wait_until("two rings", |at| at.count("[data-testid^=pane-cluster] canvas") == 2);
    at.wait_until("both are there", |at| at.now() >= 30.0);
    let titles = ["title", "title-other"].map(|name| at.text(&format!("[data-testid={name}] h2")));
    assert_eq!(titles, ["Zone awareness off", "Zone awareness on"]);
    at.sees("[data-testid=other-verdict-0]", "pushes work");
    at.assert_console_is_clean();
}

#[test]
fn logs_show_the_present_line_among_eight_or_more() {
    let site = Site::start();
    let at = LabPage::open_at(&site.address, "#/simulate?scenario=healthy-3&t=1m", Screen::DESK);
    at.wait_until("it is there", |at| at.now() >= 60.0);
    at.scrub(10.0);
    at.click("[data-testid=open-log]");
    let places = "const lines = document.querySelector('[data-testid=log-lines]').getBoundingClientRect();
        const line = document.querySelector('.lab-log-row.present')?.getBoundingClientRect();
        return line ? [lines.height / line.height, (line.top + line.bottom - lines.top - lines.bottom) / 2 / line.height] : [0, 99]";
    at.wait_until("the present line is in sight", |at| {
        let [lines, off]: [f64; 2] = read(at.eval(places, &[]));
        lines >= 8.0 && off.abs() <= lines / 2.0
    });
    at.assert_console_is_clean();
}
