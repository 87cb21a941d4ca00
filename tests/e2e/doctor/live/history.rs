//! Back in time, between two instants, into a file and out of it, and on to the laboratory.

use super::pod::Pod;
use super::ring_at;
use crate::doctor::reader::Reader;
use crate::page::Screen;
use crate::server::Site;

const START: i64 = 1_790_000_000;

/// Watches three states of a ring: all well, one LEAVING, that one gone.
fn watched(site: &Site) -> (Pod, Reader) {
    let pages = [
        ring_at(START, &[("loki-0", "ACTIVE", 1), ("loki-1", "ACTIVE", 1), ("loki-2", "ACTIVE", 1)]),
        ring_at(START, &[("loki-0", "ACTIVE", 1), ("loki-1", "LEAVING", 1), ("loki-2", "ACTIVE", 1)]),
        ring_at(START, &[("loki-0", "ACTIVE", 1), ("loki-2", "ACTIVE", 1)]),
    ];
    let pod = Pod::start(&pages[0], &site.address);
    pod.goes_on();
    let at = Reader::empty(site);
    at.watch(&pod.address);
    at.says("cant-tell");
    pod.shows(&pages[1]);
    at.says("wait");
    pod.shows(&pages[2]);
    at.wait_until("two are left", |at| at.states().len() == 2);
    (pod, at)
}

#[test]
fn the_past_can_be_gone_to_by_keyboard_and_is_called_past() {
    let site = Site::start();
    let (_pod, at) = watched(&site);
    at.click("[data-testid=source-pause]");
    at.click("#live-time");
    at.press("Home");
    at.sees("#stage-notice", "PAST");
    at.wait_until("all 3 were there", |at| at.states() == ["ACTIVE"; 3]);
    at.click("#mark-instant-summary, #two-instants summary");
    at.click("#mark-instant");
    at.wait_until("the LEAVING one is seen", |at| {
        at.click("#live-forward");
        at.text("#verdict-headline").contains("LEAVING")
    });
    at.wait_until("the difference", |at| at.count("#two-instants-table tbody tr") == 1);
    at.click("#live-now");
    at.wait_until("two are left", |at| at.states().len() == 2);
    at.wait_until("the difference is that one left", |at| {
        at.texts("#two-instants-table tbody th").iter().any(|name| name == "loki-1")
    });
    at.wait_until("the timeline has its lanes", |at| {
        at.attributes("[data-testid=canvas-timeline]", "aria-label")[0].contains("3 instances")
    });
    at.assert_console_is_clean();
}

#[test]
fn a_recording_is_saved_and_opened_again() {
    let site = Site::start();
    let (_pod, at) = watched(&site);
    let changes = at.changes();
    // Catches what the page saves.
    at.eval(
        "window.__saved = [];
         const make = URL.createObjectURL;
         URL.createObjectURL = blob => { blob.text().then(text => window.__saved.push(text)); return make(blob); };",
        &[],
    );
    at.click("#save-recording");
    at.wait_until("a file is saved", |at| at.eval("return window.__saved.length", &[]) == 1);
    let saved = at.eval("return window.__saved[0]", &[]).as_str().unwrap().to_owned();
    assert!(saved.starts_with("{\"ringside_recording\":1,"), "{}", &saved[..80]);

    let other = Reader::visit(&site, "#/cluster", Screen::DESK);
    other.drop_file("#main", "recording.json", &saved);
    other.source_is("recorded");
    other.sees("#stage-notice", "RECORDED");
    assert_eq!(other.changes(), changes);
    other.drop_file("#main", "recording.json", &saved.replacen("\"roster\":0", "\"roster\":9", 1));
    other.sees("[data-testid=input-problem]", "roster 9");
    other.assert_console_is_clean();
}

#[test]
fn a_watched_ring_continues_in_the_simulator_with_the_same_names() {
    let site = Site::start();
    let (_pod, at) = watched(&site);
    at.click("#what-if");
    at.click("[data-testid=open-log]");
    at.click("[data-testid=show-nodes]");
    at.wait_until("the laboratory has the cluster", |at| {
        let rows = at.texts("[data-testid=nodes] tbody th");
        rows == ["loki-0", "loki-2"]
    });
    at.wait_until("both are ACTIVE", |at| {
        at.texts("[data-testid=nodes] tbody tr").iter().all(|row| row.contains("ACTIVE"))
    });
    at.assert_console_is_clean();
}
