//! Rings from files: several at once, chosen or dropped, and the switch between them.

use super::reader::{Reader, captured};
use crate::server::Site;

const KILLED: &str = "06_killed_after_heartbeat_timeout/loki-1.ring.json.http";
const ALONE: &str = "05_single_rf3/loki-1.ring.json.http";

/// A page without the head that says whose it is.
fn bare(name: &str) -> String {
    let saved = captured(name);
    saved[saved.find('{').unwrap()..].to_owned()
}

#[test]
fn of_three_dropped_files_the_good_ones_load_and_the_bad_one_is_named() {
    let site = Site::start();
    let at = Reader::open(&site);
    let (killed, alone) = (bare(KILLED), bare(ALONE));
    at.drop_all(
        "#ring-canvas",
        &[("killed.json", &killed), ("broken.json", &killed[..killed.len() / 2]), ("alone.json", &alone)],
    );
    at.says_something("[data-testid=input-problem]");
    at.wait_until("both rings", |at| at.count("[data-testid=source]") == 2);
    assert_eq!(at.texts("[data-testid=input] bdi"), ["broken.json"]);
    assert_eq!(shown(&at), ["alone"]);

    for (place, name, instances) in [(1, "killed", 3), (2, "alone", 1), (1, "killed", 3)] {
        at.click(&format!("[data-testid=source]:nth-child({place}) [data-testid=source-name]"));
        at.sees("#table-count", &format!("of {instances}"));
        assert_eq!(shown(&at), [name]);
    }
    // One ring's picture is not another's.
    at.settle();
    let killed = at.picture("#ring-canvas");
    at.click("[data-testid=source]:nth-child(2) [data-testid=source-name]");
    at.sees("#table-count", "of 1");
    at.settle();
    assert_ne!(at.picture("#ring-canvas"), killed);
    at.assert_console_is_clean();
}

#[test]
fn chosen_files_load_too_and_go_on_when_a_later_copy_is_chosen() {
    let site = Site::start();
    let at = Reader::open(&site);
    let early = bare("06_killed_before_heartbeat_timeout/loki-1.ring.json.http");
    let page = ("chosen-page.html", "<!DOCTYPE html><html>");
    at.taken(|| at.upload_all("#given-files", &[page, ("loki-1.json", &early)]));
    at.sees("[data-testid=input-problem]", "HTML");
    at.wait_until("the ring", |at| at.states() == ["ACTIVE"; 3]);

    at.upload("#given-files", "loki-1.json", &bare(KILLED));
    at.says("no-spare");
    assert_eq!(at.count("[data-testid=source]"), 1, "it is the same process");
    at.sees("#changes-table", "ACTIVE \u{2192} UNHEALTHY");
    at.assert_console_is_clean();
}

#[test]
fn pages_that_nothing_ties_to_one_process_are_two_witnesses() {
    let site = Site::start();
    let at = Reader::open(&site);
    at.paste(&bare("02_healthy/loki-1.ring.json.http"));
    at.paste(&bare("02_healthy/loki-2.ring.json.http"));
    assert_eq!(at.texts("[data-testid=source] bdi"), ["your paste", "your paste 2"]);
    at.sees("#verdict-basis", "your paste and your paste 2");
    at.wait_until("they agree", |at| at.agree());
    at.assert_console_is_clean();
}

#[test]
fn a_page_alone_leads_to_a_command_and_what_that_prints_to_an_answer() {
    let site = Site::start();
    let at = Reader::open(&site);
    let pods = ["loki-1", "loki-2", "loki-3"];
    let ring = |pod: &str| bare(&format!("02_healthy/{pod}.ring.json.http"));
    at.paste(&ring("loki-1"));
    at.says("cant-tell");
    at.sees("#verdict-first", "get pods -o name");

    let printed = pods.map(|pod| format!("==> {pod} <==\n{}\n\n", ring(pod)));
    at.paste(&format!("me@host:~$ for pod in ...\n{}me@host:~$ ", printed.concat()));
    at.says("healthy");
    assert_eq!(at.texts("[data-testid=source] bdi")[1..], pods);
    at.assert_console_is_clean();
}

/// The sources whose ring is shown.
fn shown(at: &Reader) -> Vec<String> {
    at.texts("[data-testid=source]:has([data-testid=source-name][aria-pressed=true]) bdi")
}
