//! What a reader does and sees in the laboratory.

use std::ops::Deref;
use std::time::Duration;

use ringside::base::time::Instant;
use ringside::draw::geometry::{Point, Size};
use ringside::draw::scene::Scene;
use ringside::draw::{Hover, Interaction};
use ringside::loki::Labels;
use ringside::sim::experiment::catalog;
use ringside::simulator::Laboratory;
use ringside::simulator::story::STREAM;
use ringside::simulator::view::cluster_picture::ClusterPicture;
use ringside::simulator::view::ring_view::Traced;
use serde_json::json;

use crate::doctor::reader::read;
use crate::page::{Page, Screen};
use crate::server::Site;

/// The laboratory in a browser of its own. It is a [`Page`] with more words.
pub(crate) struct LabPage(Page);

impl LabPage {
    /// Opens the laboratory with three healthy ingesters, which stand still at their beginning, and the table of them.
    #[track_caller]
    pub(crate) fn open(site: &Site) -> Self {
        let at = Self::open_at(&site.address, "#/simulate?scenario=healthy-3&t=0s", Screen::DESK);
        // As if by hand, but the keyboard stays where it was.
        at.eval("document.querySelector('[data-testid=show-nodes]').click()", &[]);
        at
    }

    /// Opens an address of the laboratory.
    #[track_caller]
    pub(crate) fn open_at(address: &str, route: &str, screen: Screen) -> Self {
        let at = Self(Page::open(&format!("{address}{route}"), screen));
        at.wait_until("a clock", |at| at.count("[data-testid=now]") == 1);
        at
    }

    /// Waits until a condition holds; `what` is it in words.
    #[track_caller]
    pub(crate) fn wait_until(&self, what: &str, mut condition: impl FnMut(&Self) -> bool) {
        self.0.wait_until(what, |_| condition(self));
    }

    /// How many elements match.
    pub(crate) fn count(&self, selector: &str) -> usize {
        read(self.eval("return document.querySelectorAll(arguments[0]).length", &[selector.into()]))
    }

    /// The cursor, in seconds.
    pub(crate) fn now(&self) -> f64 {
        let text = self.text("[data-testid=now]");
        text.split(':').fold(0.0, |sum, part| sum * 60.0 + part.parse::<f64>().unwrap_or(f64::NAN))
    }

    /// Drags the cursor to a second and waits until it is there.
    #[track_caller]
    pub(crate) fn scrub(&self, seconds: f64) {
        self.eval(
            "const bar = document.querySelector('[data-testid=scrubber]');
             bar.value = arguments[0]; bar.dispatchEvent(new Event('input', { bubbles: true }))",
            &[(seconds * 1000.0).into()],
        );
        self.wait_until("the cursor is there", |at| (at.now() - seconds).abs() < 0.002);
    }

    /// What the table of nodes says of one, from left to right.
    pub(crate) fn row(&self, node: &str) -> Vec<String> {
        let script = "const row = [...document.querySelectorAll('[data-testid=nodes] tbody tr')]
            .find(row => row.querySelector('th').innerText.trim() === arguments[0]);
            return row ? [...row.cells].map(cell => cell.innerText.trim()) : []";
        read(self.eval(script, &[node.into()]))
    }

    /// Waits until the table says a word of a node.
    #[track_caller]
    pub(crate) fn sees_of(&self, node: &str, word: &str) {
        self.wait_until(&format!("{node} is {word}"), |at| {
            at.row(node).iter().any(|cell| cell.contains(word))
        });
    }

    /// Clicks on an ingester where the library paints it on a canvas of this size; on a phone a finger does.
    #[track_caller]
    pub(crate) fn click_node(&self, scenario: &str, node: u32) {
        let canvas = "[data-testid=pane-cluster] canvas";
        let [x, y, width, height]: [f64; 4] = read(self.eval(
            "const canvas = document.querySelector(arguments[0]); canvas.scrollIntoView({ block: 'center' });
             const { x, y, width, height } = canvas.getBoundingClientRect(); return [x, y, width, height]",
            &[canvas.into()],
        ));
        let place = place_of(scenario, node, Size { width, height });
        let (x, y) = (x + place.x, y + place.y);
        if width < 600.0 {
            for (kind, fingers) in [("touchStart", json!([{ "x": x, "y": y }])), ("touchEnd", json!([]))] {
                self.devtools("Input.dispatchTouchEvent", json!({ "type": kind, "touchPoints": fingers }));
            }
            return;
        }
        let mouse = |kind: &str, buttons: u32| {
            let event = json!({ "type": kind, "x": x, "y": y, "button": "left", "buttons": buttons, "clickCount": 1 });
            self.devtools("Input.dispatchMouseEvent", event);
        };
        mouse("mouseMoved", 0);
        mouse("mousePressed", 1);
        mouse("mouseReleased", 0);
    }

    /// Draws a line through the cluster's picture, from one place to another in parts of its width and height.
    pub(crate) fn draw_line(&self, from: (f64, f64), to: (f64, f64)) {
        let [x, y, width, height]: [f64; 4] = read(self.eval(
            "const canvas = document.querySelector('[data-testid=pane-cluster] canvas');
             const { x, y, width, height } = canvas.getBoundingClientRect(); return [x, y, width, height]",
            &[],
        ));
        let mouse = |kind: &str, (across, down): (f64, f64), buttons: u32| {
            let (x, y) = (x + across * width, y + down * height);
            let event = json!({ "type": kind, "x": x, "y": y, "button": "left", "buttons": buttons, "clickCount": 1 });
            self.devtools("Input.dispatchMouseEvent", event);
        };
        mouse("mousePressed", from, 1);
        mouse("mouseMoved", ((from.0 + to.0) / 2.0, (from.1 + to.1) / 2.0), 1);
        mouse("mouseMoved", to, 1);
        self.sees("[data-testid=caption]", "Let go to ");
        mouse("mouseReleased", to, 0);
    }

    /// Puts the keyboard somewhere.
    pub(crate) fn focus(&self, selector: &str) {
        self.eval("document.querySelector(arguments[0]).focus()", &[selector.into()]);
    }

    /// What has the keyboard, by its test's name.
    pub(crate) fn focused(&self) -> String {
        let name = self.eval("return document.activeElement.dataset.testid ?? ''", &[]);
        name.as_str().unwrap_or_default().to_owned()
    }
}

impl Deref for LabPage {
    type Target = Page;

    fn deref(&self) -> &Page {
        &self.0
    }
}

/// Where the library paints an ingester of a scenario, given by its pod's number.
fn place_of(scenario: &str, pod: u32, size: Size) -> Point {
    let mut lab = Laboratory::new(catalog::find(scenario).unwrap()).unwrap();
    // A stream that arrives moves the ring a little.
    lab.seek(Instant::START + Duration::from_secs(60));
    while lab.is_busy() {
        lab.frame(Duration::ZERO, || true);
    }
    let traced = Traced { tenant: "fake".into(), labels: Labels::parse(STREAM).unwrap() };
    let mut picture = ClusterPicture::new(traced);
    picture.observe(lab.simulation(), None, Duration::ZERO);
    picture.paint(&Interaction::default(), size, &mut Scene::default());
    let points = (0..size.height as u32).flat_map(|y| (0..size.width as u32).map(move |x| (x, y)));
    let points = Vec::from_iter(
        points
            .map(|(x, y)| Point::new(f64::from(x), f64::from(y)))
            .filter(|point| picture.hit(*point, 0.0) == Some(Hover::Node(pod))),
    );
    // The middle of all that belongs to it.
    points[points.len() / 2]
}
