//! A ring becomes a picture, a table and a verdict; the settings and the link change them.

use std::fs;

use ringside::base::time::WallTime;
use ringside::cluster::endpoints::ring;
use ringside::cluster::pasted;
use ringside::cluster::settings::Settings;
use ringside::doctor::rings::facts::gather;
use ringside::doctor::rings::{Assumed, judge};
use ringside::dskit::ring::{Ring, RingConfig};
use ringside::loki::tally::shares;
use serde_json::json;

use super::reader::{Reader, captured, captures, read, ring_of};
use crate::page::{Page, Screen};
use crate::server::Site;

const KILLED: &str = "06_killed_after_heartbeat_timeout/loki-1.ring.json.http";

#[test]
fn a_pasted_ring_becomes_a_picture_a_table_and_a_verdict() {
    let site = Site::start();
    let at = Reader::open(&site);
    assert_eq!((at.verdict(), at.states()), ("cant-tell".to_owned(), vec!["ACTIVE".to_owned(); 3]));
    assert_eq!(at.count("#source"), 1, "it is called an example");
    let healthy = at.picture("#ring-canvas");
    assert!(at.ink("#ring-canvas") > 0.02, "{}", at.ink("#ring-canvas"));

    // Into the clipboard and out of it: a paste needs no button.
    at.put("#given", &captured(KILLED));
    at.click("#given");
    at.press("Control+a");
    at.press("Control+x");
    assert_eq!((at.value("#given"), at.verdict()), (String::new(), "cant-tell".to_owned()));
    at.press("Control+v");
    at.says("no-spare");
    at.settle();

    let (_, ring) = ring_of(&captured(KILLED), RingConfig::default());
    assert!(at.text("#verdict-headline").contains("loki-3"), "{}", at.text("#verdict-headline"));
    assert!(at.text("#said").contains(&at.text("#verdict-headline")), "{}", at.text("#said"));
    assert!(at.attribute("#ring-canvas", "aria-label").contains("3 instances, 384 tokens. loki-1 runs"));
    assert_ne!(at.picture("#ring-canvas"), healthy);
    assert_eq!(at.count("#source"), 0, "the example is gone");
    assert_eq!(at.texts("#table-count"), ["3 of 3"]);
    let rows = at.rows();
    assert_eq!(rows[0].id, "loki-3", "problems come first");
    for row in &rows {
        let instance = ring.instance(ring.index_of(&row.id).unwrap());
        assert_eq!(row.id, row.cells[0]);
        assert_eq!(row.state, if row.id == "loki-3" { "UNHEALTHY" } else { "ACTIVE" });
        assert_eq!((&*row.cells[4], &*row.cells[7]), ("128", &*instance.addr));
    }
    assert_eq!(rows.len(), ring.instances().len());
    at.assert_console_is_clean();
}

#[test]
fn partitions_stand_beside_the_ring_that_says_whether_their_readers_are_healthy() {
    let partition = |id| json!({ "id": id, "state": 2, "owner_ids": [format!("loki-{id}")] });
    let partitions = json!({ "partitions": Vec::from([1, 2, 3].map(partition)) });
    let site = Site::start();
    let at = Reader::empty(&site);
    at.paste(&captured(KILLED));
    let ring = at.picture("#ring-canvas");
    at.paste(&partitions.to_string());
    at.says("act");
    at.sees("#verdict-headline", "partition 3");
    assert_eq!(at.count("#partition-facts li"), 3);
    assert_eq!(at.picture("#ring-canvas"), ring, "the ring stays");
    at.assert_console_is_clean();
}

#[test]
fn every_captured_page_is_read_as_the_library_reads_it() {
    let site = Site::start();
    let at = Reader::open(&site);
    let mut rings = 0;
    for path in pages() {
        let name = path.strip_prefix(captures()).unwrap().display().to_string();
        let text = fs::read_to_string(&path).unwrap();
        // Some processes answered with an error.
        if pasted::parse(&text).is_err() {
            continue;
        }
        at.eval("document.querySelector('#start-over')?.click()", &[]);
        at.paste(&text);
        let page = ring::parse(&text).unwrap();
        rings += 1;
        let ring = Ring::new(&page.desc, RingConfig::default());
        // A key's raw value tells no clock: the browser's decides.
        let Some(now) = page.now else {
            assert!(at.text("#now-used").contains("browser"), "{}", at.text("#now-used"));
            continue;
        };
        let expected = Vec::from_iter(shares(&ring, now).iter().map(|share| share.shown_state.to_string()));
        assert_eq!(at.states(), expected, "{name}");
        let mut witnesses = Vec::new();
        gather::add(&mut witnesses, "this one", &text);
        assert_eq!(at.verdict(), judge(&witnesses, &Assumed::default()).verdict.key(), "{name}");
    }
    assert!(rings > 75, "{rings} rings");
    at.assert_console_is_clean();
}

#[test]
fn a_pod_that_is_not_ready_gets_no_requests() {
    let site = Site::start();
    let at = Reader::open(&site);
    let ring = captured("02_healthy/loki-1.ring.json.http");
    let request = "### request\nGET /ready HTTP/1.1\nHost: 127.0.0.21:3100\n### response";
    let waits = "HTTP/1.1 503 Service Unavailable\n\nIngester not ready: waiting for 15s";
    at.paste(&format!("{ring}\n{request}\n{waits}\n"));
    at.finds("nobody-ready");
    at.assert_console_is_clean();
}

#[test]
fn replication_factor_one_is_enough_for_one_ingester_alone() {
    let site = Site::start();
    let at = Reader::open(&site);
    at.show_sample("single-replica", 1);
    assert_eq!((at.verdict(), at.states()), ("cant-tell".to_owned(), vec!["ACTIVE".to_owned()]));
    at.finds("only-one");

    // The words of Loki's own log.
    assert_eq!(at.texts("#trace-write code"), ["at least 2 live replicas required, could only find 1"]);
    assert_eq!(at.texts("#trace-read code"), ["too many unhealthy instances in the ring"]);
    assert_eq!(at.attribute("#trace-write", "data-outcome"), "error");

    at.fill("#setting-rf", "1");
    at.says("no-spare");
    for outcome in ["#trace-write", "#trace-read"] {
        assert_eq!(at.attribute(outcome, "data-outcome"), "ok");
    }

    // A ring of others, such as compactors, needs no majority.
    at.fill("#setting-rf", "3");
    at.says("cant-tell");
    at.click("#setting-strategy option[value=one]");
    at.wait_until("one is enough", |at| at.attribute("#trace-write", "data-outcome") == "ok");
    at.assert_console_is_clean();
}

#[test]
fn the_clock_decides_who_is_unhealthy() {
    let site = Site::start();
    let at = Reader::open(&site);
    let text = captured(KILLED);
    at.paste(&text);
    assert_eq!(at.states(), ["ACTIVE", "ACTIVE", "UNHEALTHY"]);
    assert!(at.text("#now-used").contains("data"), "{}", at.text("#now-used"));
    at.fill("#setting-timeout", "5m");
    at.wait_until("all are ACTIVE with 5 minutes", |at| at.states() == ["ACTIVE"; 3]);
    at.fill("#setting-timeout", "1m");
    at.says("no-spare");

    // When the heartbeat of the killed one was just a minute old, and an hour after all of them.
    let (page, _) = ring_of(&text, RingConfig::default());
    let last_heartbeat = page.desc.ingesters.get("loki-3").unwrap().timestamp;
    let in_time = WallTime::from_unix_secs(last_heartbeat + 60).to_rfc3339();
    at.put("#setting-now", &in_time);
    at.wait_until("all are ACTIVE", |at| at.states() == ["ACTIVE"; 3]);
    assert_eq!(at.text("#now-used"), format!("{in_time} (as typed)"));
    at.put("#setting-now", &WallTime::from_unix_secs(last_heartbeat + 3_600).to_rfc3339());
    at.says("act");
    assert_eq!(at.states(), ["UNHEALTHY"; 3]);
    at.put("#setting-now", "");
    at.says("no-spare");
    at.assert_console_is_clean();
}

#[test]
fn an_invalid_setting_shows_an_error_and_the_default_is_used() {
    let site = Site::start();
    let at = Reader::open(&site);
    let before = at.ring();
    let bad = [
        ("rf", "0"),
        ("rf", "three"),
        ("rf", "99999999999999999999"),
        ("timeout", "1"),
        ("timeout", "-1m"),
        ("now", "noon"),
        ("now", "<img src=x onerror=alert(1)>"),
    ];
    for (name, value) in bad {
        let (field, error) = (format!("#setting-{name}"), format!("#setting-{name}-error"));
        let good = at.value(&field);
        // Typed key by key, some of them would make sense on the way.
        at.put(&field, value);
        let message = at.says_something(&error);
        assert!(message.contains(&value[..value.len().min(20)]), "{message}");
        assert_eq!(at.attribute(&field, "aria-invalid"), "true", "{value}");
        assert_eq!(at.attribute(&field, "aria-describedby"), error[1..], "{value}");
        assert_eq!(at.ring(), before, "{value}");
        at.put(&field, &good);
        at.wait_until("the message goes", |at| at.text(&error).is_empty());
        assert_eq!(at.attribute(&field, "aria-invalid"), "false", "{value}");
    }
    at.assert_console_is_clean();
}

#[test]
fn a_link_shows_another_reader_the_same() {
    let site = Site::start();
    let at = Reader::open(&site);
    assert_eq!(at.eval("return location.hash", &[]), "#/cluster?sample=three-healthy");
    at.show_sample("thirty-in-three-zones", 30);
    at.fill("#setting-rf", "5");
    at.fill("#setting-timeout", "2m30s");
    at.put("#setting-now", "2026-11-22T11:00:00.5+01:00");
    // A ring of several zones: the example comes with zone awareness, and offers it when it is off.
    at.click("#setting-zones");
    at.click("#turn-on-zones");
    at.fill("#trace-tenant", "team ü&a");
    at.put("#trace-labels", "{app=\"a+b%20\", env=\"#?&=\"}");
    at.click("#trace-service-name");
    at.settle();
    let link = read::<String>(at.eval("return location.hash", &[]));
    let query = link.strip_prefix("#/cluster?").unwrap();
    let settings = Settings::from_query(query);
    assert_eq!(
        settings,
        Settings {
            replication_factor: "5".to_owned(),
            zone_awareness: true,
            heartbeat_timeout: "2m30s".to_owned(),
            now: "2026-11-22T11:00:00.5+01:00".to_owned(),
            ignore_unhealthy: None,
            tenant: "team ü&a".to_owned(),
            labels: "{app=\"a+b%20\", env=\"#?&=\"}".to_owned(),
            service_name: false,
            sample: "thirty-in-three-zones".to_owned(),
        }
    );

    // It once was a link to a page of its own.
    let other = Reader::open_at(&site, &format!("#/ring?{query}"), Screen::DESK);
    other.sees("#table-count", "of 30");
    other.settle();
    for field in ["#setting-rf", "#setting-timeout", "#setting-now", "#trace-tenant", "#trace-labels"] {
        assert_eq!(other.value(field), at.value(field), "{field}");
    }
    let boxes =
        "return ['setting-zones', 'trace-service-name'].map(id => document.getElementById(id).checked)";
    assert_eq!(other.eval(boxes, &[]), json!([true, false]));
    for answer in ["#verdict", "#trace-result", "#now-used"] {
        assert_eq!(other.text(answer), at.text(answer), "{answer}");
    }
    assert_eq!(other.eval("return location.hash", &[]), json!(link));
    assert_eq!(other.picture("#ring-canvas"), at.picture("#ring-canvas"));

    // The other way round: the address bar of an open page.
    other.eval("location.hash = '#/ring?sample=single-replica&rf=1'", &[]);
    other.sees("#table-count", "of 1");
    other.says("no-spare");
    assert_eq!(other.value("#trace-tenant"), "fake");
    at.assert_console_is_clean();
    other.assert_console_is_clean();
}

#[test]
fn a_link_from_a_pasted_ring_asks_for_the_ring_and_keeps_the_settings() {
    let site = Site::start();
    let page = Page::open(&format!("{}#/ring?rf=1&timeout=5m", site.address), Screen::DESK);
    let at = Reader::from(page);
    at.says_something("#no-ring");
    at.paste(&captured("05_single_rf3/loki-1.ring.json.http"));
    at.says("no-spare");
    assert_eq!((at.value("#setting-rf"), at.value("#setting-timeout")), ("1".to_owned(), "5m".to_owned()));
    assert!(at.ink("#ring-canvas") > 0.02);
    at.assert_console_is_clean();
}

#[test]
fn the_old_address_of_rings_opens_the_first_example() {
    let site = Site::start();
    let at = Reader::open_at(&site, "#/ring", Screen::DESK);
    assert_eq!(at.states(), ["ACTIVE"; 3]);
    at.wait_until("the address of now", |at| {
        at.eval("return location.hash", &[]) == "#/cluster?sample=three-healthy"
    });
    at.assert_console_is_clean();
}

#[test]
fn the_first_thing_to_do_is_copied() {
    let site = Site::start();
    let at = Reader::open(&site);
    at.show_sample("one-unhealthy", 3);
    let commands = at.texts("#verdict-first pre");
    let [command] = &commands[..] else { panic!("one command: {commands:?}") };
    assert_eq!(command, "kubectl -n loki describe pod loki-3");
    at.click("#verdict-first [data-testid=copy-command]");
    at.sees("#said", "Copied");
    at.click("#table-filter");
    at.press("Control+v");
    at.wait_until("the command", |at| at.value("#table-filter") == *command);
    at.assert_console_is_clean();
}

fn pages() -> Vec<std::path::PathBuf> {
    let below = |folder: &std::path::Path| {
        fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect::<Vec<_>>()
    };
    let folders = below(&captures()).into_iter().filter(|path| path.is_dir());
    let mut pages = Vec::from_iter(folders.flat_map(|folder| below(&folder)));
    pages.retain(|path| path.to_string_lossy().ends_with("ring.json.http"));
    pages.sort();
    pages
}
