//! The short picture of pods.

use ringside_draw::ring::Rect;

use super::*;

const DOCS: Size = Size { width: 656.0, height: 320.0 };
const SMALL_DOCS: Size = Size { width: 342.0, height: 300.0 };
const WRITE_PODS: &str =
    "mode: simple-scalable\nstorage: object-store\nread: 3\nbackend: 3\ngateway: 1\nunready-pods: off\n";
const ZONES: &str = "mode: distributed\nzones: 3\nstorage: object-store\ngateway: 2\nhow: one-in-each-zone\nunready-pods: off\n";
const ONE_POD: &str = "mode: single-binary\ningesters: 1\nreplication-factor: 1\nstorage: filesystem\n";

/// A cluster, a step's lines, and the labels that its picture must have.
const CASES: [(&str, &str, &[&str]); 10] = [
    (
        WRITE_PODS,
        "draw: pushes, queries, storage",
        &["gateway-0", "Queries: Answered", "disk", "Object store", "backend"],
    ),
    (
        WRITE_PODS,
        "do: lose loki-gateway-0\nwait: 90s",
        &["gateway-0: Node lost", "90 s of lines wait", "No response"],
    ),
    (WRITE_PODS, "do: lose loki-gateway-0\nwait: 5m", &["may be dropped"]),
    (WRITE_PODS, "do: cut loki-write-2\nwait: 70s", &["The network is cut", "Client: Some fail"]),
    (WRITE_PODS, "ingesters: 8\ndo: kill loki-write-7\nwait: 70s", &["loki-write-7", "5 more", "Killed"]),
    (WRITE_PODS, "draw: pushes\ndo: fail the flushes\nwait: 70s", &["refuses writes"]),
    (WRITE_PODS, "gateway-recreate: on\ndo: roll out\nwait: 10s", &["gateway-0: Starting"]),
    (
        ZONES,
        "ingesters: 3\ndo: roll out\nwait: 15s",
        &["zone-a-0", "zone-c-0", "2 gateways", "Client: Refused"],
    ),
    (ZONES, "ingesters: 6\ndo: kill loki-ingester-zone-b-1\nwait: 70s", &["zone-b", "distributor"]),
    (ONE_POD, "do: lose the disk of loki-0\nwait: 20s", &["Lost its disk", "are lost"]),
];

fn open_case(cluster: &str, lines: &str) -> Player {
    open_at(&format!("{cluster}step: a\n{lines}"), 1)
}

#[test]
fn a_small_room_shows_each_fault_with_both_requests_and_the_store() {
    for (cluster, lines, wanted) in CASES {
        let mut player = open_case(cluster, lines);
        for room in [DOCS, SMALL_DOCS] {
            let labels = labels(&mut player, room);
            for part in wanted {
                assert!(labels.iter().any(|text| text.contains(part)), "{part} in {room:?}: {labels:?}");
            }
        }
    }
}

#[test]
fn its_labels_stay_readable_and_apart() {
    for (cluster, lines, _) in CASES {
        let mut player = open_case(cluster, lines);
        player.set_reduced_motion(true);
        for room in [DOCS, Size { width: 560.0, ..DOCS }, SMALL_DOCS] {
            let mut scene = Scene::default();
            let Fit { size, scale } = player.paint(room, &mut scene);
            assert!(scale > 0.9, "{lines} in {room:?}: {scale}");

            let mut boxes: Vec<(Rect, &str)> = Vec::new();
            for (label, text) in scene.labels().filter(|(_, text)| !text.is_empty()) {
                let width = ringside_draw::text_width::text_width(text, label.size, label.strong) * 0.9;
                let rect = Rect::from_text(label.at, label.anchor, width, label.size - 2.0);
                let touches = |other: &Rect| {
                    rect.from.x < other.to.x
                        && other.from.x < rect.to.x
                        && rect.from.y < other.to.y
                        && other.from.y < rect.to.y
                };
                assert!(size.contains(rect.from, 1.0) && size.contains(rect.to, 1.0), "{text} in {room:?}");
                assert_eq!(boxes.iter().find(|(other, _)| touches(other)), None, "{text} in {room:?}");
                boxes.push((rect, text));
            }
        }
    }
}

#[test]
fn a_wide_picture_has_the_gateway_on_both_wires() {
    let labels = labels(&mut open_case(WRITE_PODS, ""), LAPTOP);

    assert!(["gateway-0", "same"].iter().all(|text| labels.contains(&(*text).to_owned())), "{labels:?}");
}
