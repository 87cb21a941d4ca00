//! Tests the table of instances: sorting, filtering, scrolling, and selecting an instance in the diagram from
//! its row.

use std::cmp::Reverse;
use std::fs;
use std::path::Path;

use serde_json::{Value, json};

use super::reader::{ClusterPage, from_json};
use crate::server::Site;

/// A heartbeat five minutes before the others.
const STALE_HEARTBEAT: &str = "2026-11-22T09:55:00Z";

/// Twelve instances that all differ from each other.
fn twelve_instances() -> Vec<Value> {
    let shard = |i: usize| {
        let state = ["ACTIVE", "LEAVING", "PENDING", "JOINING"][i % 4];
        let zone = ["zone-b", "zone-a", "zone-c"][i % 3];
        let token = |n: usize| i * 350_000_000 + n * 1_000_000;
        let timestamp = match i {
            6 => STALE_HEARTBEAT.to_owned(),
            _ => format!("2026-11-22T09:59:{}Z", i * 5 % 12 + 40),
        };
        json!({
            "id": format!("ingester-{i}"),
            "state": state,
            "address": format!("10.0.0.{}:9095", i * 7 % 12 + 1),
            "timestamp": timestamp,
            "registered_timestamp": format!("2026-11-{:02}T08:00:00Z", i * 11 % 12 + 1),
            "read_only": i % 5 == 1,
            "zone": zone,
            "tokens": (0..i * 5 % 12 + 1).map(token).collect::<Vec<_>>(),
        })
    };
    (0..12).map(shard).collect()
}

/// The value by which a column is expected to sort.
fn sort_key(column: &str, shard: &Value) -> i64 {
    let field_text = |name: &str| shard[name].as_str().unwrap().to_owned();
    let parse_number = |text: &str| text.parse::<i64>().unwrap();
    let is_stale = field_text("timestamp") == STALE_HEARTBEAT;
    match column {
        "instance" => parse_number(field_text("id").strip_prefix("ingester-").unwrap()),
        "state" if is_stale => 0,
        "state" => {
            let order = ["LEAVING", "PENDING", "JOINING", "ACTIVE"];
            1 + order.iter().position(|state| *state == field_text("state")).unwrap() as i64
        }
        // The later the heartbeat, the smaller its age.
        "heartbeat" if is_stale => 0,
        "heartbeat" => -parse_number(&field_text("timestamp")[17..19]),
        _ => panic!("{column}"),
    }
}

#[test]
fn click_on_a_heading_sorts_and_a_second_click_reverses() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    let mut shards = twelve_instances();
    page.paste(&json!({ "shards": shards, "now": "2026-11-22T10:00:00Z" }).to_string());
    shards.sort_by_key(|shard| sort_key("instance", shard));
    assert_eq!(page.texts("#table-count"), ["12 of 12"]);
    let sort_state_script = "return [...document.querySelectorAll('#ring-table th[aria-sort]')]
        .filter(th => th.ariaSort !== 'none').map(th => [th.querySelector('button').dataset.testid, th.ariaSort])";
    assert_eq!(page.eval(sort_state_script, &[]), json!([]));
    let displayed_ids = || page.rows().into_iter().map(|row| row.id).collect::<Vec<_>>();
    assert_eq!(
        displayed_ids(),
        sorted_ids(&shards, false, |shard| sort_key("state", shard)),
        "problems first"
    );

    let columns = ["state", "heartbeat", "ownership", "instance"];
    for column in columns {
        for order in ["ascending", "descending"] {
            let descending = order == "descending";
            page.eval(&format!("document.querySelector('[data-testid=sort-{column}]').click()"), &[]);
            page.expand_and_paint();
            assert_eq!(page.eval(sort_state_script, &[]), json!([[format!("sort-{column}"), order]]));
            if column == "ownership" {
                let numbers: Vec<_> = page.rows().iter().map(|row| parse_percent(&row.cells[3])).collect();
                assert!(numbers.is_sorted_by(|a, b| if descending { a >= b } else { a <= b }), "{numbers:?}");
                assert!(numbers[0] != numbers[11], "{numbers:?}");
                continue;
            }
            let expected = sorted_ids(&shards, descending, |shard| sort_key(column, shard));
            assert_eq!(displayed_ids(), expected, "{column}, {order}");
        }
    }

    // The table is sorted from ingester-11 down, and the pod's card has what it leaves out.
    let labels = ["Its entry", "Zone", "Tokens", "Address", "Registered"];
    let facts = ["JOINING, read-only", "zone-c", "8", "10.0.0.6:9095", "2026-11-02T08:00:00Z"];
    assert_eq!(page.facts_of_row(0, &labels), facts);
    page.assert_console_is_clean();
}

fn sorted_ids<K: Ord>(shards: &[Value], descending: bool, key: impl Fn(&Value) -> K) -> Vec<String> {
    let mut sorted = shards.to_vec();
    if descending {
        sorted.sort_by_key(|shard| Reverse(key(shard)))
    } else {
        sorted.sort_by_key(key)
    }
    sorted.iter().map(|shard| shard["id"].as_str().unwrap().to_owned()).collect()
}

/// Parses the number at the start of a cell.
fn parse_percent(cell: &str) -> f64 {
    cell.split('\u{202f}').next().unwrap().replace('−', "-").parse().unwrap()
}

#[test]
fn filter_keeps_the_rows_that_contain_every_word() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    page.show_sample("thirty-in-three-zones&zones=1", 30);
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("public/samples/thirty-in-three-zones.json");
    let sample: Value = serde_json::from_str(&fs::read_to_string(file).unwrap()).unwrap();
    let matching_ids = |zone: &str, state: &str| {
        let shards = sample["shards"].as_array().unwrap().iter();
        let matching = shards.filter(|shard| shard["zone"] == zone && shard["state"] == state);
        let mut ids: Vec<_> = matching.map(|shard| shard["id"].as_str().unwrap().to_owned()).collect();
        ids.sort();
        ids
    };
    let zone = sample["shards"][0]["zone"].as_str().unwrap();
    for state in ["ACTIVE", "LEAVING"] {
        let expected = matching_ids(zone, state);
        page.fill("#table-filter", &format!("{} {zone}", state.to_lowercase()));
        page.wait_for_text("#table-count", &format!("{} of 30", expected.len()));
        page.expand_and_paint();
        let mut visible: Vec<_> = page.rows().into_iter().map(|row| row.id).collect();
        visible.sort();
        assert_eq!(visible, expected, "{state}");
    }
    page.fill("#table-filter", "no such instance");
    page.wait_for_text("#table-count", "0 of 30");
    assert!(page.rows().is_empty());
    page.wait_for_text("#no-match", "No instance matches “no such instance”");
    page.click("#filter-clear");
    page.wait_for_text("#table-count", "30 of 30");
    assert_eq!(
        (page.focused_element(), page.value("#table-filter")),
        ("table-filter".to_owned(), String::new())
    );

    // Only visible rows are rendered, and scrolling renders the rest.
    let last_row_selector = "[data-testid=ring-row][aria-rowindex='31']";
    assert_eq!(page.attribute("#ring-table", "aria-rowcount"), "31");
    page.eval("const box = document.querySelector('#ring-table-box'); box.scrollTop = box.scrollHeight", &[]);
    page.wait_until("the last row", |page| {
        page.eval("return !!document.querySelector(arguments[0])", &[json!(last_row_selector)]) == true
    });
    page.assert_console_is_clean();
}

#[test]
fn no_number_or_state_is_truncated() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    let truncated_script = "return [...document.querySelectorAll('#ring-table .number, #ring-table .state')]
        .filter(cell => cell.scrollWidth > cell.clientWidth).map(cell => cell.textContent)";
    for (sample, instance_count) in
        [("one-unhealthy", 3), ("single-replica", 1), ("thirty-in-three-zones&zones=1", 30)]
    {
        page.show_sample(sample, instance_count);
        assert_eq!(from_json::<Vec<String>>(page.eval(truncated_script, &[])), [""; 0], "{sample}");
    }
    // Ages of several days have the longest texts.
    page.set_value("#setting-now", "2026-11-29T23:59:59.1Z");
    page.wait_until("all are old", |page| page.instance_states().iter().all(|state| state == "UNHEALTHY"));
    page.expand_and_paint();
    assert_eq!(from_json::<Vec<String>>(page.eval(truncated_script, &[])), [""; 0], "{:?}", page.rows()[0]);
    page.assert_console_is_clean();
}

#[test]
fn a_row_selects_its_instance_in_the_diagram_and_lists_its_tokens() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    page.expand_and_paint();
    let unselected = (page.text("#readout"), page.canvas_image("#ring-canvas"));
    let row_selector = "[data-testid=ring-row][data-instance=loki-2]";
    page.click(&format!("{row_selector} td:nth-child(3)"));
    page.wait_for_text("#readout", "loki-2 ACTIVE");
    page.expand_and_paint();
    assert_eq!(page.attribute(&format!("{row_selector} button"), "aria-pressed"), "true");
    assert_eq!(page.texts("[data-testid=ring-row] [aria-pressed=true]"), ["loki-2"]);
    assert!(page.texts("#readout")[0].contains(&page.rows()[1].cells[3]), "{:?}", page.texts("#readout"));
    let selected_image = page.canvas_image("#ring-canvas");
    assert_ne!(selected_image, unselected.1);

    assert_eq!(page.text("#tokens-details summary"), "Tokens of loki-2 (128)");
    page.click("#tokens-details summary");
    let token_selector = "[data-testid=token-row]:nth-child(3)";
    let token_text = page.text(&format!("{token_selector} th"));
    page.click(&format!("{token_selector} button"));
    page.wait_for_text("#readout", &format!("token {token_text}"));
    page.wait_for_text("#readout", &page.text(&format!("{token_selector} td:nth-child(2)")));
    page.eval("document.activeElement.blur(); document.querySelector('main').scrollIntoView()", &[]);
    page.expand_and_paint();
    assert_ne!(page.canvas_image("#ring-canvas"), selected_image);
    let tokens: Vec<_> =
        page.texts("[data-testid=token-row] th").iter().map(|cell| cell.parse::<u32>().unwrap()).collect();
    assert!(tokens.len() > 5 && tokens.is_sorted(), "{tokens:?}");

    page.click(&format!("{row_selector} button"));
    page.wait_until("nothing is selected", |page| {
        page.texts("[data-testid=ring-row] [aria-pressed=true]").is_empty()
    });
    page.assert_console_is_clean();
}
