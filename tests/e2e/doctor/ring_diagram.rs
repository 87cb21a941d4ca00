//! Tests the ring diagram with a mouse: what the pointer hits must match the library's hit test.

use ringside_cluster::settings::RingSettings;
use ringside_draw::camera::Camera;
use ringside_draw::geometry::{Point, Size};
use ringside_draw::{RealRingDiagram, RealRingTarget};
use ringside_engine::dskit::ring::RingConfig;
use ringside_engine::loki::trace::trace_stream;
use ringside_engine::loki::{Labels, with_service_name};
use serde_json::json;

use super::reader::{ClusterPage, from_json, parse_ring, read_capture};
use crate::server::Site;

pub(super) const RING_CAPTURE: &str = "02_healthy/loki-1.ring.json.http";

/// The radial offset from the outer edge of the ring's coloured band to its middle, in pixels.
const BAND_MIDDLE_OFFSET: f64 = -12.0;

#[test]
fn hover_updates_the_readout_and_click_selects() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    page.paste(&read_capture(RING_CAPTURE));
    let (diagram, camera) = expected_diagram(&page);
    let ring = diagram.ring();

    for instance in 0..3 {
        let point = grid_points(&camera)
            .find(|point| diagram.hit_test(&camera, *point, 0.0) == Some(RealRingTarget::Instance(instance)));
        send_mouse_event(&page, "mouseMoved", point.unwrap());
        page.wait_for_text("#readout", &format!("{} ACTIVE", ring.id(instance)));
    }
    let arc = diagram.arc_at(100).unwrap();
    let arc_middle = camera.point_at(f64::from(arc.token) - arc.keys as f64 / 2.0, BAND_MIDDLE_OFFSET);
    send_mouse_event(&page, "mouseMoved", arc_middle);
    page.wait_for_text("#readout", &format!("token {}", arc.token));
    send_mouse_event(&page, "mouseMoved", camera.center());
    page.wait_for_text("#readout", "Point at an arc or instance");

    click_at(&page, arc_middle);
    let owner = ring.id(arc.owner);
    page.wait_until("the owner is selected", |page| {
        page.texts("[data-testid=ring-row] [aria-pressed=true]") == [&**owner]
    });
    send_mouse_event(&page, "mouseMoved", camera.center());
    page.wait_for_text("#readout", &format!("token {}", arc.token));
    click_at(&page, camera.center());
    page.wait_for_text("#readout", "Point at an arc or instance");
    assert_eq!(page.texts("[data-testid=ring-row] [aria-pressed=true]"), [""; 0]);
    page.assert_console_is_clean();
}

#[test]
fn wheel_drag_and_buttons_move_the_diagram_and_double_click_resets_it() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    page.paste(&read_capture(RING_CAPTURE));
    let (diagram, camera) = expected_diagram(&page);
    let initial_image = page.canvas_image("#ring-canvas");
    // A wide arc near the top is easy to hit, and clear of the stream's handle.
    let arc = (1..25).filter_map(|position| diagram.arc_at(position)).max_by_key(|arc| arc.keys).unwrap();
    let arc_middle =
        |camera: &Camera| camera.point_at(f64::from(arc.token) - arc.keys as f64 / 2.0, BAND_MIDDLE_OFFSET);
    // The browser reports whole pixels.
    let pointer = Point::new(arc_middle(&camera).x.round(), arc_middle(&camera).y.round());
    let Point { x, y } = canvas_to_window(&page, pointer);
    let wheel_event = json!({ "type": "mouseWheel", "x": x, "y": y, "deltaX": 0, "deltaY": -260 });
    // Until the diagram has the focus, the wheel scrolls the page.
    page.eval("document.activeElement.blur(); scrollTo(0, 0)", &[]);
    page.devtools("Input.dispatchMouseEvent", wheel_event.clone());
    page.expand_and_paint();
    assert!(!is_zoomed(&page));
    page.eval("document.querySelector('#ring-canvas').focus({ preventScroll: true })", &[]);
    page.devtools("Input.dispatchMouseEvent", wheel_event);
    page.wait_until("zoomed", is_zoomed);
    let mut zoomed_camera = camera;
    zoomed_camera.zoom_at(pointer, 2.0);
    let zoomed_middle = arc_middle(&zoomed_camera);
    send_mouse_event(&page, "mouseMoved", zoomed_middle);
    page.wait_for_text("#readout", &format!("token {}", arc.token));

    let drop_point = Point::new(zoomed_middle.x + 60.0, zoomed_middle.y + 40.0);
    send_mouse_event(&page, "mousePressed", zoomed_middle);
    send_mouse_event(&page, "mouseDragged", drop_point);
    send_mouse_event(&page, "mouseReleased", drop_point);
    send_mouse_event(&page, "mouseMoved", camera.center());
    page.wait_for_text("#readout", "Point at an arc or instance");
    // The ring moved with the drag.
    send_mouse_event(&page, "mouseMoved", drop_point);
    page.wait_for_text("#readout", &format!("token {}", arc.token));
    assert_eq!(page.texts("[data-testid=ring-row] [aria-pressed=true]"), [""; 0], "a drag is no click");
    for click_count in [1, 2] {
        for event_type in ["mousePressed", "mouseReleased"] {
            let Point { x, y } = canvas_to_window(&page, camera.center());
            let event =
                json!({ "type": event_type, "x": x, "y": y, "button": "left", "clickCount": click_count });
            page.devtools("Input.dispatchMouseEvent", event);
        }
    }
    page.wait_until("the whole ring", |page| !is_zoomed(page));

    page.click("#zoom-in");
    page.wait_until("zoomed", is_zoomed);
    page.click("#zoom-out");
    page.wait_until("the whole ring", |page| !is_zoomed(page));
    page.click("#zoom-in");
    page.wait_until("zoomed", is_zoomed);
    page.click("#zoom-reset");
    page.wait_until("the picture as it was", |page| {
        !is_zoomed(page) && page.canvas_image("#ring-canvas") == initial_image
    });
    page.assert_console_is_clean();
}

#[test]
fn a_tap_selects_and_two_fingers_zoom() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    page.paste(&read_capture(RING_CAPTURE));
    let (_, camera) = expected_diagram(&page);
    page.devtools("Emulation.setTouchEmulationEnabled", json!({ "enabled": true }));
    let Point { x, y } = canvas_to_window(&page, camera.point_at(0.0, BAND_MIDDLE_OFFSET));
    let touch = |event_type: &str, offsets: &[f64]| {
        let fingers: Vec<_> = offsets.iter().map(|offset| json!({ "x": x + offset, "y": y })).collect();
        page.devtools("Input.dispatchTouchEvent", json!({ "type": event_type, "touchPoints": fingers }));
    };
    touch("touchStart", &[0.0]);
    touch("touchEnd", &[]);
    page.wait_for_text("#readout", "ACTIVE");
    touch("touchStart", &[-20.0, 20.0]);
    touch("touchMove", &[-60.0, 60.0]);
    touch("touchEnd", &[]);
    page.wait_until("zoomed", is_zoomed);
    page.assert_console_is_clean();
}

fn is_zoomed(page: &ClusterPage) -> bool {
    page.eval("return !document.querySelector('#zoom-reset').disabled", &[]) == true
}

/// The diagram that the web UI is expected to show with the trace panel open, and its camera.
pub(super) fn expected_diagram(page: &ClusterPage) -> (RealRingDiagram, Camera) {
    let (ring_page, ring) = parse_ring(&read_capture(RING_CAPTURE), RingConfig::default());
    let (now, settings) = (ring_page.now.unwrap(), RingSettings::default());
    let labels = with_service_name(&Labels::parse(&settings.labels).unwrap());
    let trace = trace_stream(&ring, &settings.tenant, &labels, now);
    page.wait_until("the stream", |page| page.count(".cluster-ring.traced") == 1);
    page.wait_for_paint();
    let (width, height) = from_json::<(f64, f64)>(page.eval(
        "const area = document.querySelector('#ring-canvas').getBoundingClientRect(); return [area.width, area.height]",
        &[],
    ));
    let mut diagram = RealRingDiagram::new(ring, now);
    diagram.set_walk(&settings.labels, trace.key, &trace.write);
    let camera = diagram.home_camera(Size { width, height });
    (diagram, camera)
}

/// Points that cover the canvas in a grid, 4 pixels apart.
fn grid_points(camera: &Camera) -> impl Iterator<Item = Point> + use<> {
    let size = camera.size();
    let rows = (0..size.height as u32).step_by(4);
    rows.flat_map(move |y| (0..size.width as u32).step_by(4).map(move |x| Point::new(x.into(), y.into())))
}

fn canvas_to_window(page: &ClusterPage, point: Point) -> Point {
    let (left, top) = from_json::<(f64, f64)>(page.eval(
        "const area = document.querySelector('#ring-canvas').getBoundingClientRect(); return [area.left, area.top]",
        &[],
    ));
    Point::new(left + point.x, top + point.y)
}

pub(super) fn send_mouse_event(page: &ClusterPage, event_type: &str, point: Point) {
    let Point { x, y } = canvas_to_window(page, point);
    let (button, buttons) = match event_type {
        "mouseMoved" => ("none", 0),
        "mousePressed" | "mouseDragged" => ("left", 1),
        _ => ("left", 0),
    };
    let event_type = if event_type == "mouseDragged" { "mouseMoved" } else { event_type };
    let event =
        json!({ "type": event_type, "x": x, "y": y, "button": button, "buttons": buttons, "clickCount": 1 });
    page.devtools("Input.dispatchMouseEvent", event);
}

fn click_at(page: &ClusterPage, point: Point) {
    send_mouse_event(page, "mousePressed", point);
    send_mouse_event(page, "mouseReleased", point);
}
