//! A page object for the simulator.

use std::ops::Deref;
use std::time::Duration;

use ringside_draw::geometry::{Point, Size};
use ringside_draw::scene::Scene;
use ringside_draw::{Hover, Interaction};
use ringside_engine::base::time::Instant;
use ringside_engine::loki::Labels;
use ringside_engine::sim::experiment::catalog;
use ringside_simulator::Simulator;
use ringside_simulator::story::DEFAULT_STREAM;
use ringside_simulator::view::cluster_picture::ClusterDiagram;
use ringside_simulator::view::ring_view::StreamSelection;
use serde_json::json;

use crate::doctor::reader::from_json;
use crate::page::{Page, Screen};
use crate::server::Site;

/// The simulator in its own browser: a [`Page`] with additional helpers.
pub(crate) struct SimulatorPage(Page);

impl SimulatorPage {
    /// Opens the simulator with three healthy ingesters, paused at the start, and shows the table of nodes.
    #[track_caller]
    pub(crate) fn open(site: &Site) -> Self {
        let page = Self::open_at(&site.address, "#/simulate?scenario=healthy-3&t=0s", Screen::DESKTOP);
        page.show_pods();
        page
    }

    #[track_caller]
    pub(crate) fn open_at(address: &str, route: &str, screen: Screen) -> Self {
        let page = Self(Page::open_at(address, route, screen));
        page.wait_until("a clock", |page| page.count("[data-testid=now]") == 1);
        page
    }

    /// Waits until `condition` holds. `description` is for the failure message.
    #[track_caller]
    pub(crate) fn wait_until(&self, description: &str, mut condition: impl FnMut(&Self) -> bool) {
        self.0.wait_until(description, |_| condition(self));
    }

    /// The position of the time cursor, in seconds.
    pub(crate) fn cursor_secs(&self) -> f64 {
        let text = self.text("[data-testid=now]");
        text.split(':').fold(0.0, |sum, part| sum * 60.0 + part.parse::<f64>().unwrap_or(f64::NAN))
    }

    /// Drags the time cursor to `seconds` and waits until it arrives.
    #[track_caller]
    pub(crate) fn scrub_to(&self, seconds: f64) {
        self.eval(
            "const bar = document.querySelector('[data-testid=scrubber]');
             bar.value = arguments[0]; bar.dispatchEvent(new Event('input', { bubbles: true }))",
            &[(seconds * 1000.0).into()],
        );
        self.wait_until("the cursor is there", |page| (page.cursor_secs() - seconds).abs() < 0.002);
    }

    /// The cells of a node's row in the table of nodes, from left to right.
    pub(crate) fn node_row_cells(&self, node: &str) -> Vec<String> {
        let script = "const row = [...document.querySelectorAll('[data-testid=nodes] tbody tr')]
            .find(row => row.querySelector('th').innerText.trim() === arguments[0]);
            return row ? [...row.cells].map(cell => cell.innerText.trim()) : []";
        from_json(self.eval(script, &[node.into()]))
    }

    /// Waits until a node's row contains `text`.
    #[track_caller]
    pub(crate) fn wait_for_node_text(&self, node: &str, text: &str) {
        self.wait_until(&format!("{node} is {text}"), |page| {
            page.node_row_cells(node).iter().any(|cell| cell.contains(text))
        });
    }

    /// Clicks an ingester at the position where the library paints it on a canvas of this size. On a phone,
    /// taps it instead.
    #[track_caller]
    pub(crate) fn click_node(&self, scenario: &str, pod_index: u32) {
        let canvas_selector = "[data-testid=pane-cluster] canvas";
        let [x, y, width, height]: [f64; 4] = from_json(self.eval(
            "const canvas = document.querySelector(arguments[0]); canvas.scrollIntoView({ block: 'center' });
             const { x, y, width, height } = canvas.getBoundingClientRect(); return [x, y, width, height]",
            &[canvas_selector.into()],
        ));
        let position = node_position(scenario, pod_index, Size { width, height });
        let (x, y) = (x + position.x, y + position.y);
        if width < 600.0 {
            for (event_type, touch_points) in
                [("touchStart", json!([{ "x": x, "y": y }])), ("touchEnd", json!([]))]
            {
                self.devtools(
                    "Input.dispatchTouchEvent",
                    json!({ "type": event_type, "touchPoints": touch_points }),
                );
            }
            return;
        }
        let send_mouse_event = |event_type: &str, buttons: u32| {
            let event = json!({ "type": event_type, "x": x, "y": y, "button": "left", "buttons": buttons, "clickCount": 1 });
            self.devtools("Input.dispatchMouseEvent", event);
        };
        send_mouse_event("mouseMoved", 0);
        send_mouse_event("mousePressed", 1);
        send_mouse_event("mouseReleased", 0);
    }

    /// Drags a line across the cluster diagram. Coordinates are fractions of its width and height.
    pub(crate) fn draw_line(&self, from: (f64, f64), to: (f64, f64)) {
        let [x, y, width, height]: [f64; 4] = from_json(self.eval(
            "const canvas = document.querySelector('[data-testid=pane-cluster] canvas');
             const { x, y, width, height } = canvas.getBoundingClientRect(); return [x, y, width, height]",
            &[],
        ));
        let send_mouse_event = |event_type: &str, (x_fraction, y_fraction): (f64, f64), buttons: u32| {
            let (x, y) = (x + x_fraction * width, y + y_fraction * height);
            let event = json!({ "type": event_type, "x": x, "y": y, "button": "left", "buttons": buttons, "clickCount": 1 });
            self.devtools("Input.dispatchMouseEvent", event);
        };
        send_mouse_event("mousePressed", from, 1);
        send_mouse_event("mouseMoved", ((from.0 + to.0) / 2.0, (from.1 + to.1) / 2.0), 1);
        send_mouse_event("mouseMoved", to, 1);
        self.wait_for_text("[data-testid=caption]", "Let go to ");
        send_mouse_event("mouseReleased", to, 0);
    }

    /// Opens a built-in scenario from its group in the panel.
    #[track_caller]
    pub(crate) fn choose_scenario(&self, name: &str) {
        self.click("[data-testid=side-scenario]");
        self.wait_until("the groups", |page| page.count(".lab-scenario summary") > 0);
        self.eval("document.querySelectorAll('.lab-scenario details:not([open]) > summary').forEach(one => one.click())", &[]);
        self.click(&format!("[data-testid=scenario-{name}]"));
    }

    /// Unlike `:focus-within`, this also holds in a window that is in the background.
    pub(crate) fn is_focus_in(&self, selector: &str) -> bool {
        self.eval("return document.activeElement.closest(arguments[0]) !== null", &[selector.into()]) == true
    }

    pub(crate) fn focus(&self, selector: &str) {
        self.eval("document.querySelector(arguments[0]).focus()", &[selector.into()]);
    }

    /// Returns an empty string if the focused element has no `data-testid`.
    pub(crate) fn focused_test_id(&self) -> String {
        let test_id = self.eval("return document.activeElement.dataset.testid ?? ''", &[]);
        test_id.as_str().unwrap_or_default().to_owned()
    }
}

impl Deref for SimulatorPage {
    type Target = Page;

    fn deref(&self) -> &Page {
        &self.0
    }
}

/// The position at which the library paints a pod of a scenario.
fn node_position(scenario: &str, pod: u32, size: Size) -> Point {
    let mut simulator = Simulator::new(catalog::find(scenario).unwrap()).unwrap();
    // The layout leaves room for the traced stream once there is a ring, so seek past that point.
    simulator.seek(Instant::START + Duration::from_secs(60));
    while simulator.is_busy() {
        simulator.advance_frame(Duration::ZERO, || true);
    }
    let traced_stream =
        StreamSelection { tenant: "fake".into(), labels: Labels::parse(DEFAULT_STREAM).unwrap() };
    let mut diagram = ClusterDiagram::new(traced_stream);
    diagram.update(simulator.simulation(), None, Duration::ZERO);
    diagram.paint(&Interaction::default(), size, &mut Scene::default());
    let points = (0..size.height as u32).flat_map(|y| (0..size.width as u32).map(move |x| (x, y)));
    let points: Vec<_> = points
        .map(|(x, y)| Point::new(f64::from(x), f64::from(y)))
        .filter(|point| diagram.hit_test(*point, 0.0) == Some(Hover::Node(pod)))
        .collect();
    // Take the middle of all points that hit the node.
    points[points.len() / 2]
}
