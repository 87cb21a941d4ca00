//! Tests that the web UI traces a stream exactly as the library does. Other tests compare the library with
//! Loki's Go code.

use ringside_engine::base::text::plural;
use ringside_engine::dskit::ring::{
    InstanceState, ReplicationStrategy, Ring, RingConfig, RingError, SkipReason,
};
use ringside_engine::loki::trace::{Candidate, Replicas, StreamTrace, UnhealthyReason, trace_stream};
use ringside_engine::loki::{Labels, with_service_name};
use serde::Deserialize;
use serde_json::json;

use super::reader::{ClusterPage, from_json, parse_ring, read_capture};
use super::ring_diagram::{RING_CAPTURE, expected_diagram, send_mouse_event};
use crate::page::Screen;
use crate::server::Site;

#[test]
fn trace_matches_the_library_in_key_walk_replicas_and_outcome() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    let streams = [("tenant-7", "{namespace=\"shop\", container=\"cart\"}"), ("", "{}")];
    let capture_names = [
        "02_healthy/loki-1.ring.json.http",
        "06_killed_after_heartbeat_timeout/loki-1.ring.json.http",
        "08_leaving_in_final_sleep/loki-1.ring.json.http",
        "05_single_rf3/loki-1.ring.json.http",
        "01_healthy/loki-1.indexgateway_ring.json.http",
    ];
    for name in capture_names {
        let text = read_capture(name);
        let strategy = if name.contains("indexgateway") {
            ReplicationStrategy::IgnoreUnhealthy
        } else {
            ReplicationStrategy::Default
        };
        let (parsed_page, ring) = parse_ring(&text, RingConfig { strategy, ..RingConfig::default() });
        page.paste(&text);
        if parsed_page.desc.ingesters.len() == 1 && strategy == ReplicationStrategy::Default {
            // The page would guess factor 1.
            page.choose_factor(3);
            page.wait_for_verdict("act");
            page.wait_for_paint();
        }
        for (tenant, labels) in streams {
            let parsed_labels = Labels::parse(labels).unwrap();
            for (discovers_service_name, hashed_labels) in
                [(true, with_service_name(&parsed_labels)), (false, parsed_labels)]
            {
                let expected = TraceTexts::expected(
                    &ring,
                    &trace_stream(&ring, tenant, &hashed_labels, parsed_page.now.unwrap()),
                );
                let actual: TraceTexts = from_json(
                    page.eval(TRACE_SCRIPT, &[json!(tenant), json!(labels), json!(discovers_service_name)]),
                );
                assert_eq!(actual, expected, "{name}, {tenant}, {labels}, {discovers_service_name}");
            }
        }
    }
    let broken_labels = "{app=";
    let actual: TraceTexts =
        from_json(page.eval(TRACE_SCRIPT, &[json!("fake"), json!(broken_labels), json!(false)]));
    let error = Labels::parse(broken_labels).unwrap_err().to_string();
    assert_eq!(actual.key[..3], [error.as_str(), "", ""]);
    assert_eq!(page.attribute("#trace-labels", "aria-describedby"), "trace-error");
    page.assert_console_is_clean();
}

#[test]
fn dragging_the_stream_traces_a_position_until_labels_are_typed() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    page.paste(&read_capture(RING_CAPTURE));
    page.eval("scrollTo(0, 0)", &[]);
    let (diagram, camera) = expected_diagram(&page);
    let key = diagram.traced_key().unwrap();
    let mut outside_band = (0..10).map(|step| camera.point_at(key.into(), f64::from(step) * 4.0));
    let handle = outside_band.find(|point| {
        send_mouse_event(&page, "mouseMoved", *point);
        page.wait_for_paint();
        page.count("#ring-canvas.over-handle") == 1
    });
    let opposite_key = key.wrapping_add(1 << 31);
    let opposite = camera.point_at(opposite_key.into(), 10.0);
    send_mouse_event(&page, "mousePressed", handle.expect("the handle"));
    send_mouse_event(&page, "mouseDragged", opposite);
    send_mouse_event(&page, "mouseReleased", opposite);
    page.wait_for_text("#trace-position", "a position on the ring");
    let shown_key = || page.texts("#trace-key")[0].parse::<u32>().unwrap();
    let dropped_key = shown_key();
    assert!((dropped_key.wrapping_sub(opposite_key) as i32).abs() < 1 << 24, "{dropped_key}");
    assert_eq!(page.count("#trace-replicas li"), 3);

    page.eval("document.querySelector('#trace-labels').focus()", &[]);
    page.press("ArrowDown");
    let topology = diagram.ring().topology();
    let next_token = (topology.search(dropped_key) + 1) % topology.tokens().len();
    page.wait_until("the next token", |_| topology.search(shown_key()) == next_token);

    page.set_value("#trace-labels", "{app=\"other\"}");
    page.wait_for_text("#trace-canonical", "app=\"other\"");
    assert_eq!(page.count("#trace-position"), 0);
    page.assert_console_is_clean();
}

#[test]
fn the_ring_shows_a_stream_on_request_or_if_the_link_has_one() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    assert_eq!(page.count(".cluster-ring.traced"), 0);
    page.click("#trace-toggle");
    page.wait_for_text("#trace-write", "Push works");
    assert_eq!(page.count(".cluster-ring.traced"), 1);
    page.fill("#trace-labels", "{app=\"api\"}");
    page.wait_until("the link has the stream", |page| page.location_hash().contains("api"));

    let linked_page = ClusterPage::open_at(&site, &page.location_hash(), Screen::DESKTOP);
    linked_page.wait_for_text("#trace-write", "Push works");
    linked_page.click("#trace-toggle");
    linked_page.wait_until("the stream is gone", |page| page.count(".cluster-ring.traced") == 0);
    page.assert_console_is_clean();
}

/// A script that traces a stream and returns the texts that the web UI shows for it.
const TRACE_SCRIPT: &str = "const [tenant, labels, service_name] = arguments;
    const find = id => document.getElementById(id);
    for (const [id, text] of [['trace-tenant', tenant], ['trace-labels', labels]]) {
        find(id).value = text;
        find(id).dispatchEvent(new InputEvent('input', { bubbles: true }));
    }
    if (find('trace-service-name').checked !== service_name) find('trace-service-name').click();
    const outcome = id => [find(id).dataset.outcome, ...[...find(id).children].map(part => part.textContent)];
    return new Promise(done => requestAnimationFrame(() => done({
        key: ['trace-error', 'trace-canonical', 'trace-key', 'trace-key-hex'].map(id => find(id)?.textContent ?? ''),
        steps: [...document.querySelectorAll('[data-testid=trace-step]')].map(step => step.textContent),
        write: find('trace-write') && outcome('trace-write'),
        read: find('trace-read') && outcome('trace-read'),
    })))";

#[derive(Debug, PartialEq, Eq, Deserialize)]
struct TraceTexts {
    /// The texts about the stream's key: the parse error of the labels, the canonical labels, the key in
    /// decimal, and the key in hex.
    key: [String; 4],
    steps: Vec<String>,
    write: Option<Vec<String>>,
    read: Option<Vec<String>>,
}

impl TraceTexts {
    fn expected(ring: &Ring, trace: &StreamTrace) -> Self {
        let mut candidates = trace.write.candidates.iter();
        let mut replica_number = 0;
        let steps = trace.write.walk.steps.iter().map(|step| {
            let step_label =
                format!("{} {}", ring.id(step.instance), ring.topology().tokens()[step.position]);
            match step.outcome {
                Err(SkipReason::SameInstance) => format!("{step_label}skipped: same instance"),
                Err(SkipReason::ZoneHasReplica) => {
                    format!(
                        "{step_label}skipped: zone {} already has a replica",
                        ring.instance(step.instance).zone
                    )
                }
                Ok(replica) => {
                    replica_number += 1;
                    let reason = match candidates.next() {
                        Some(Candidate {
                            health: Err(UnhealthyReason::State(InstanceState::Leaving)),
                            ..
                        }) => "LEAVING: gets no pushes, still answers queries".to_owned(),
                        Some(Candidate { health: Err(error), .. }) => {
                            format!("chosen, but not healthy: {error}")
                        }
                        _ if replica.extends => {
                            format!("replica {replica_number}; its state adds one more replica")
                        }
                        _ => format!("replica {replica_number}"),
                    };
                    format!("{replica_number}{step_label}{reason}")
                }
            }
        });
        let outcome_texts = |title: &str, outcome: &Result<Replicas, RingError>| match outcome {
            Ok(Replicas { instances, max_errors, .. }) => {
                let asked = plural(instances.len() as u64, "instance");
                let (status, may_fail) = match max_errors {
                    0 => ("works, no spare", "none".to_owned()),
                    count => ("works", count.to_string()),
                };
                vec![
                    "ok".to_owned(),
                    format!("{title} {status}"),
                    format!("{asked} asked; {may_fail} may fail"),
                ]
            }
            Err(error) => vec!["error".to_owned(), format!("{title} fails"), error.to_string()],
        };
        Self {
            key: [
                String::new(),
                trace.canonical.clone(),
                trace.key.to_string(),
                format!("0x{:08x}", trace.key),
            ],
            steps: steps.collect(),
            write: Some(outcome_texts("Push", &trace.write.outcome)),
            read: Some(outcome_texts("Query", &trace.read.outcome)),
        }
    }
}

#[test]
fn clicking_a_step_of_the_walk_selects_its_token() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    page.expand_and_paint();
    let (initial_image, steps) =
        (page.canvas_image("#ring-canvas"), page.texts("[data-testid=trace-step] button"));
    let (name, token) = steps[0].split_once(' ').unwrap();
    page.click("[data-testid=trace-step] button");
    page.wait_for_text("#readout", &format!("token {token}"));
    page.wait_for_text("#readout", name);
    page.expand_and_paint();
    assert_ne!(page.canvas_image("#ring-canvas"), initial_image);
    let pressed_selector = format!("[data-testid=ring-row][data-instance={name}] [aria-pressed=true]");
    assert_eq!(page.texts(&pressed_selector).len(), 1);
    page.assert_console_is_clean();
}
