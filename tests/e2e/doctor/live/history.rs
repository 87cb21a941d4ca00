//! Tests a polled ring's history: going back in time, saving and loading a recording, replaying the example,
//! and continuing in the simulator.

use super::pod::MockPod;
use super::ring_json_at;
use crate::doctor::reader::ClusterPage;
use crate::page::Screen;
use crate::server::Site;

const START_UNIX_SECS: i64 = 1_790_000_000;

/// Polls a ring through three states: all ingesters are ACTIVE, then loki-1 is LEAVING, then loki-1 is gone.
fn watch_a_shutdown(site: &Site) -> (MockPod, ClusterPage) {
    let rings = [
        ring_json_at(
            START_UNIX_SECS,
            &[("loki-0", "ACTIVE", 1), ("loki-1", "ACTIVE", 1), ("loki-2", "ACTIVE", 1)],
        ),
        ring_json_at(
            START_UNIX_SECS,
            &[("loki-0", "ACTIVE", 1), ("loki-1", "LEAVING", 1), ("loki-2", "ACTIVE", 1)],
        ),
        ring_json_at(START_UNIX_SECS, &[("loki-0", "ACTIVE", 1), ("loki-2", "ACTIVE", 1)]),
    ];
    let pod = MockPod::start(&rings[0], &site.address);
    pod.start_clock();
    let page = ClusterPage::open_empty(site);
    page.watch(&pod.address);
    page.wait_for_verdict("healthy");
    page.wait_for_event("The ring has 3 ingesters");
    pod.set_ring(&rings[1]);
    page.wait_for_verdict("wait");
    page.wait_for_event("loki-1 is LEAVING");
    pod.set_ring(&rings[2]);
    page.wait_for_event("loki-1 has left the ring");
    (pod, page)
}

#[test]
fn history_is_navigable_by_keyboard_and_marked_as_past() {
    let site = Site::start();
    let (_pod, page) = watch_a_shutdown(&site);
    page.click("[data-testid=source-pause]");
    page.focus("#live-time");
    page.press("Home");
    page.wait_for_text("#stage-notice", "PAST");
    page.wait_until("all 3 were there", |page| page.instance_states() == ["ACTIVE"; 3]);
    page.wait_until("the LEAVING one is seen", |page| {
        page.press("ArrowRight");
        page.instance_states().contains(&"LEAVING".to_owned())
    });
    page.wait_for_text("#verdict-headline", "loki-1 is leaving");
    assert!(!page.events().contains(&"loki-1 has left the ring".to_owned()), "that is yet to come");
    page.click("#live-play");
    page.wait_until("two are left", |page| page.instance_states().len() == 2);
    page.wait_for_event("loki-1 has left the ring");
    page.wait_for_text("#lanes", "Ring");
    page.assert_only_partition_ring_is_missing();
}

#[test]
fn a_recording_is_saved_and_opened_again() {
    let site = Site::start();
    let (_pod, page) = watch_a_shutdown(&site);
    let events = page.events();
    // Intercept the file that the web UI saves.
    page.eval(
        "window.__saved = [];
         const make = URL.createObjectURL;
         URL.createObjectURL = blob => { blob.text().then(text => window.__saved.push(text)); return make(blob); };",
        &[],
    );
    page.click("#save-recording");
    page.wait_until("a file is saved", |page| page.eval("return window.__saved.length", &[]) == 1);
    let recording_json = page.eval("return window.__saved[0]", &[]).as_str().unwrap().to_owned();
    assert!(recording_json.starts_with("{\"ringside_recording\":1,"), "{}", &recording_json[..80]);

    let second_page = ClusterPage::visit(&site, "#/cluster", Screen::DESKTOP);
    second_page.drop_file("#main", "recording.json", &recording_json);
    second_page.wait_for_source_status("recorded");
    second_page.wait_for_text("#stage-notice", "RECORDED");
    second_page.wait_until("the same events", |page| page.events() == events);
    second_page.drop_file(
        "#main",
        "recording.json",
        &recording_json.replacen("\"roster\":0", "\"roster\":9", 1),
    );
    second_page.wait_for_text("[data-testid=input-problem]", "roster 9");
    second_page.assert_console_is_clean();
}

#[test]
fn the_first_example_replays_a_rollout_in_which_a_pod_keeps_its_card() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.click("#examples button");
    page.wait_until("the replay", |page| page.attributes("#live-play", "data-playing") == ["true"]);
    page.focus("#live-time");
    page.wait_until("a pod is away", |page| {
        page.press("PageUp");
        page.texts("#pods-picture").concat().contains("Left the ring")
    });
    page.wait_for_verdict("wait");
    assert_eq!(page.attributes("[data-testid=pod-button]", "data-pod"), ["loki-0", "loki-1", "loki-2"]);

    page.press("End");
    page.wait_for_picture("3 have restarted");
    page.click("[data-pod=loki-1]");
    page.wait_for_text("#pod-card", "Replayed");
    page.assert_console_is_clean();
}

#[test]
fn a_watched_ring_continues_in_the_simulator_with_the_same_names() {
    let site = Site::start();
    let (_pod, page) = watch_a_shutdown(&site);
    page.click("#open-unbroken");
    page.show_pods();
    page.wait_until("the laboratory has the cluster", |page| {
        let rows = page.texts("[data-testid=nodes] tbody th");
        rows == ["loki-0", "loki-2"]
    });
    page.wait_until("both are ACTIVE", |page| {
        page.texts("[data-testid=nodes] tbody tr").iter().all(|row| row.contains("ACTIVE"))
    });
    page.assert_only_partition_ring_is_missing();
}
