//! Tests that a pasted ring is shown as a diagram, a table and a verdict, and that settings and links change
//! all three.

use ringside_cluster::settings::RingSettings;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::RingConfig;
use serde_json::json;

use super::reader::{ClusterPage, from_json, parse_ring, read_capture};
use crate::page::{Page, Screen};
use crate::server::Site;

const ONE_KILLED_CAPTURE: &str = "06_killed_after_heartbeat_timeout/loki-1.ring.json.http";

#[test]
fn pasted_ring_is_shown_as_a_diagram_a_table_and_a_verdict() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    assert_eq!(
        (page.verdict(), page.instance_states()),
        ("cant-tell".to_owned(), vec!["ACTIVE".to_owned(); 3])
    );
    assert_eq!(page.count("#source"), 1, "it is called an example");
    page.wait_until("the ring is painted", |_| page.painted_share("#ring-canvas") > 0.02);
    let healthy_image = page.canvas_image("#ring-canvas");

    // Cut the text and paste it again: a paste is accepted without the button.
    page.set_value("#given", &read_capture(ONE_KILLED_CAPTURE));
    page.click("#given");
    page.press("Control+a");
    page.press("Control+x");
    assert_eq!((page.value("#given"), page.verdict()), (String::new(), "cant-tell".to_owned()));
    page.press("Control+v");
    page.wait_for_verdict("no-spare");
    page.expand_and_paint();

    let (_, ring) = parse_ring(&read_capture(ONE_KILLED_CAPTURE), RingConfig::default());
    assert!(page.text("#verdict-headline").contains("loki-3"), "{}", page.text("#verdict-headline"));
    page.wait_for_text("#verdict", "one more loss");
    assert!(page.text("#said").contains(&page.text("#verdict-headline")), "{}", page.text("#said"));
    assert!(page.attribute("#ring-canvas", "aria-label").contains("3 instances, 384 tokens. loki-1 runs"));
    assert_ne!(page.canvas_image("#ring-canvas"), healthy_image);
    assert_eq!(page.count("#source"), 0, "the example is gone");
    assert_eq!(page.texts("#table-count"), ["3 of 3"]);
    let rows = page.rows();
    assert_eq!(rows[0].id, "loki-3", "problems come first");
    for (index, row) in rows.iter().enumerate() {
        let instance = ring.instance(ring.index_of(&row.id).unwrap());
        assert_eq!(row.id, row.cells[0]);
        assert_eq!(row.state, if row.id == "loki-3" { "UNHEALTHY" } else { "ACTIVE" });
        assert_eq!(page.facts_of_row(index, &["Tokens", "Address"]), ["128", &*instance.addr]);
    }
    assert_eq!(rows.len(), ring.instances().len());
    page.assert_console_is_clean();
}

#[test]
fn partitions_are_combined_with_the_ring_of_their_owners() {
    let partition = |id| json!({ "id": id, "state": 2, "owner_ids": [format!("loki-{id}")] });
    let partitions = json!({ "partitions": Vec::from([1, 2, 3].map(partition)) });
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    page.paste(&read_capture(ONE_KILLED_CAPTURE));
    page.wait_for_text("#verdict-headline", "loki-3");
    let label = page.attribute("#ring-canvas", "aria-label");
    page.paste(&partitions.to_string());
    page.wait_for_verdict("act");
    page.wait_for_text("#verdict-lead", "partition 3");
    assert!(!page.text("#status-rows").contains("work"), "{}", page.text("#status-rows"));
    assert_eq!(page.count("#partition-facts li"), 3);
    assert!(page.attribute("#ring-canvas", "aria-label").starts_with(&label), "the ring stays");
    page.wait_until("the ring is drawn", |page| page.painted_share("#ring-canvas") > 0.02);
    page.assert_console_is_clean();
}

#[test]
fn a_pod_that_is_not_ready_gets_no_requests() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    let ring = read_capture("02_healthy/loki-1.ring.json.http");
    let request = "### request\nGET /ready HTTP/1.1\nHost: 127.0.0.21:3100\n### response";
    let not_ready = "HTTP/1.1 503 Service Unavailable\n\nIngester not ready: waiting for 15s";
    page.paste(&format!("{ring}\n{request}\n{not_ready}\n"));
    page.wait_for_finding("nobody-ready");
    page.assert_console_is_clean();
}

#[test]
fn replication_factor_one_is_enough_for_one_ingester_alone() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    page.show_sample("single-replica", 1);
    assert_eq!((page.verdict(), page.instance_states()), ("cant-tell".to_owned(), vec!["ACTIVE".to_owned()]));
    page.wait_for_finding("only-one");

    assert_eq!(page.attribute("#trace-write", "data-outcome"), "ok", "a guess is no failure");

    page.fill("#setting-rf", "1");
    page.wait_for_verdict("healthy");
    for selector in ["#trace-write", "#trace-read"] {
        assert_eq!(page.attribute(selector, "data-outcome"), "ok");
    }

    page.choose_factor(3);
    page.wait_for_verdict("act");
    // These are the messages in Loki's own log.
    assert_eq!(page.texts("#trace-write code"), ["at least 2 live replicas required, could only find 1"]);
    assert_eq!(page.texts("#trace-read code"), ["too many unhealthy instances in the ring"]);
    assert_eq!(page.attribute("#trace-write", "data-outcome"), "error");

    // Other rings, such as the compactors', need no majority.
    page.click("#setting-strategy option[value=one]");
    page.wait_until("one is enough", |page| page.attribute("#trace-write", "data-outcome") == "ok");
    page.assert_console_is_clean();
}

#[test]
fn clock_and_timeout_decide_which_instances_are_unhealthy() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    let text = read_capture(ONE_KILLED_CAPTURE);
    page.paste(&text);
    assert_eq!(page.instance_states(), ["ACTIVE", "ACTIVE", "UNHEALTHY"]);
    assert!(page.text("#now-used").contains("data"), "{}", page.text("#now-used"));
    page.fill("#setting-timeout", "5m");
    page.wait_until("all are ACTIVE with 5 minutes", |page| page.instance_states() == ["ACTIVE"; 3]);
    page.fill("#setting-timeout", "1m");
    page.wait_for_verdict("no-spare");

    // Set the time to exactly one minute after the killed ingester's last heartbeat, and then to one hour
    // after it.
    let (parsed_page, _) = parse_ring(&text, RingConfig::default());
    let last_heartbeat = parsed_page.desc.ingesters.get("loki-3").unwrap().timestamp;
    let timeout_boundary = WallTime::from_unix_secs(last_heartbeat + 60).to_rfc3339();
    page.set_value("#setting-now", &timeout_boundary);
    page.wait_until("all are ACTIVE", |page| page.instance_states() == ["ACTIVE"; 3]);
    assert_eq!(page.text("#now-used"), format!("{timeout_boundary} (as typed)"));
    page.set_value("#setting-now", &WallTime::from_unix_secs(last_heartbeat + 3_600).to_rfc3339());
    page.wait_for_verdict("act");
    assert_eq!(page.instance_states(), ["UNHEALTHY"; 3]);
    page.set_value("#setting-now", "");
    page.wait_for_verdict("no-spare");

    // A raw KV value has no timestamp, so its `Date` header is used.
    page.eval("document.querySelector('#start-over').click()", &[]);
    page.paste(&read_capture("02_healthy/loki-1.memberlist_viewKey_ring.json.http"));
    page.wait_for_text("#now-used", "when it was fetched");
    page.assert_console_is_clean();
}

#[test]
fn an_invalid_setting_shows_an_error_and_the_default_is_used() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    let before = page.ring_snapshot();
    let invalid_values = [("rf", "0"), ("timeout", "-1m"), ("now", "<img src=x onerror=alert(1)>")];
    for (name, value) in invalid_values {
        let (field_selector, error_selector) = (format!("#setting-{name}"), format!("#setting-{name}-error"));
        let valid_value = page.value(&field_selector);
        // Set the value at once, because some prefixes of it would be valid.
        page.set_value(&field_selector, value);
        let message = page.wait_for_any_text(&error_selector);
        assert!(message.contains(&value[..value.len().min(20)]), "{message}");
        assert_eq!(page.attribute(&field_selector, "aria-invalid"), "true", "{value}");
        assert_eq!(page.attribute(&field_selector, "aria-describedby"), error_selector[1..], "{value}");
        assert_eq!(page.ring_snapshot(), before, "{value}");
        page.set_value(&field_selector, &valid_value);
        page.wait_until("the message goes", |page| page.text(&error_selector).is_empty());
        assert_eq!(page.attribute(&field_selector, "aria-invalid"), "false", "{value}");
    }
    page.assert_console_is_clean();
}

#[test]
fn link_reproduces_the_same_view() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    assert_eq!(page.eval("return location.hash", &[]), "#/cluster?sample=three-healthy");
    page.show_sample("thirty-in-three-zones&zones=1", 30);
    page.fill("#setting-rf", "5");
    page.fill("#setting-timeout", "2m30s");
    page.set_value("#setting-now", "2026-11-22T11:00:00.5+01:00");
    // The link turns zone awareness on. Turn it off, then accept the web UI's offer to turn it on again.
    page.click("#setting-zones");
    page.click("#turn-on-zones");
    page.fill("#trace-tenant", "team ü&a");
    page.set_value("#trace-labels", "{app=\"a+b%20\", env=\"#?&=\"}");
    page.click("#trace-service-name");
    page.expand_and_paint();
    let link = from_json::<String>(page.eval("return location.hash", &[]));
    let query = link.strip_prefix("#/cluster?").unwrap();
    let settings = RingSettings::from_query(query);
    assert_eq!(
        settings,
        RingSettings {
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

    // Links with the legacy `#/ring` route must keep working.
    let second_page = ClusterPage::open_at(&site, &format!("#/ring?{query}"), Screen::DESKTOP);
    second_page.wait_for_text("#table-count", "of 30");
    second_page.expand_and_paint();
    for field in ["#setting-rf", "#setting-timeout", "#setting-now", "#trace-tenant", "#trace-labels"] {
        assert_eq!(second_page.value(field), page.value(field), "{field}");
    }
    let checkboxes_script =
        "return ['setting-zones', 'trace-service-name'].map(id => document.getElementById(id).checked)";
    assert_eq!(second_page.eval(checkboxes_script, &[]), json!([true, false]));
    for selector in ["#verdict", "#trace-result", "#now-used"] {
        assert_eq!(second_page.text(selector), page.text(selector), "{selector}");
    }
    assert_eq!(second_page.eval("return location.hash", &[]), json!(link));
    assert_eq!(second_page.canvas_image("#ring-canvas"), page.canvas_image("#ring-canvas"));

    // Changing the address of an open page also applies the settings.
    second_page.eval("location.hash = '#/ring?sample=single-replica&rf=1'", &[]);
    second_page.wait_for_text("#table-count", "of 1");
    second_page.wait_for_verdict("healthy");
    assert_eq!(second_page.value("#trace-tenant"), "fake");
    page.assert_console_is_clean();
    second_page.assert_console_is_clean();
}

#[test]
fn a_link_from_a_pasted_ring_asks_for_the_ring_and_keeps_the_settings() {
    let site = Site::start();
    let tab = Page::open(&format!("{}#/ring?rf=1&timeout=5m", site.address), Screen::DESKTOP);
    let page = ClusterPage::from(tab);
    page.wait_for_any_text("#no-ring");
    page.paste(&read_capture("05_single_rf3/loki-1.ring.json.http"));
    page.wait_for_verdict("healthy");
    assert_eq!(
        (page.value("#setting-rf"), page.value("#setting-timeout")),
        ("1".to_owned(), "5m".to_owned())
    );
    assert!(page.painted_share("#ring-canvas") > 0.02);
    page.assert_console_is_clean();
}

#[test]
fn legacy_ring_route_opens_the_healthy_example() {
    let site = Site::start();
    let page = ClusterPage::open_at(&site, "#/ring", Screen::DESKTOP);
    assert_eq!(page.instance_states(), ["ACTIVE"; 3]);
    page.wait_until("the address of now", |page| {
        page.eval("return location.hash", &[]) == "#/cluster?sample=three-healthy"
    });
    page.assert_console_is_clean();
}

#[test]
fn first_command_can_be_copied() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    let commands = page.texts("#verdict-first pre");
    let [command] = &commands[..] else { panic!("one command: {commands:?}") };
    assert!(command.contains("for pod in $(kubectl "), "{command}");
    // A full browser grants this to every page, but the headless shell doesn't.
    page.devtools("Browser.grantPermissions", json!({ "permissions": ["clipboardSanitizedWrite"] }));
    page.click("#verdict-first [data-testid=copy-command]");
    page.wait_for_text("#said", "Copied");
    page.click("#table-filter");
    page.press("Control+v");
    page.wait_until("the command", |page| page.value("#table-filter") == *command);
    page.assert_console_is_clean();
}
