//! Tests the simulator with random walks: seeded random clicks, drags and key presses, under the site’s
//! Content-Security-Policy. Chromium logs panics, exceptions and policy violations to the console, so a walk
//! fails on any warning or error there.
//!
//! `RINGSIDE_WALK_SEEDS=3` walks through every scenario with 3 seeds. A seed fixes the choices but not the
//! timing, so a failure lists the steps that led to it.

use ringside_engine::base::prng::Prng;
use ringside_engine::sim::experiment::catalog;
use ringside_testing::sweep;
use serde::Deserialize;
use serde_json::json;

use crate::doctor::reader::{WAIT_FOR_PAINT_SCRIPT, from_json};
use crate::page::{Page, Screen};
use crate::policy::CSP;
use crate::server::Site;

const STEPS_PER_WALK: usize = 40;
const DEFAULT_SCENARIOS: [&str; 4] = ["six-ingesters", "healthy-3", "forget-hides-lines&t=2m", "zone-outage"];

/// The simulator’s shortcuts and the keys that move the focus or edit a field, separated by spaces.
const KEYS: &str = "Home Home End Space Escape Escape Enter Tab Shift+Tab ArrowLeft ArrowRight ArrowUp ArrowDown \
    Backspace Control+k Control+z . , n l j [ ] i w 2 c o k t s p f h b u ?";

/// A script that keeps the walk on its page by disabling links to other pages and file choosers.
const STAY_ON_PAGE_SCRIPT: &str = "addEventListener('click', event => {
        const leaves = 'a[href]:not([href^=\"#/simulate\"], [href^=\"#/drill\"]), input[type=file]';
        if (event.composedPath().some(node => node.matches?.(leaves))) event.preventDefault();
    }, true)";

/// A script that picks a matching element that isn’t covered, and scrolls to it. For a `<select>`, the script
/// also selects a random option, because the native popup doesn’t receive synthetic input.
const PICK_ELEMENT_SCRIPT: &str = "const [selector, choice] = arguments;
    const all = [...document.querySelectorAll(selector)].filter(one => !one.disabled && one.checkVisibility());
    for (let tries = 0; tries < all.length; tries++) {
        const element = all[(choice + tries) % all.length];
        element.scrollIntoView({ block: 'nearest', behavior: 'instant' });
        const { x, y, width, height } = element.getBoundingClientRect();
        if (!element.contains(document.elementFromPoint(x + width / 2, y + height / 2))) continue;
        let name = `${element.localName} ${element.dataset.testid ?? element.textContent.trim().slice(0, 40)}`;
        if (element.localName === 'select') {
            element.focus();
            element.selectedIndex = (choice >> 10) % element.length;
            name += ` = ${element.value}`;
            element.dispatchEvent(new Event('change', { bubbles: true }));
        }
        return { name, x, y, width, height };
    }
    return null";

/// An element that the walk has picked, and its bounding box in window coordinates.
#[derive(Deserialize)]
struct PickedElement {
    name: String,
    x: f64,
    y: f64,
    width: f64,
    height: f64,
}

struct RandomWalk<'a> {
    page: &'a Page,
    prng: Prng,
}

impl RandomWalk<'_> {
    /// Performs one random action and returns its description, or `None` if the page has no element for that
    /// action.
    fn step(&mut self) -> Option<String> {
        match self.prng.below(20) {
            0..5 => self.click_control(),
            5..8 => self.click("main :is([data-testid^=fault-], [data-testid^=offer-], [data-testid^=tab-], [data-testid=undo], [data-testid=story] button)"),
            8..10 => self.click_canvas(),
            10..12 => self.drag(),
            12 => self.pick_element("main select").map(|select| format!("choose {}", select.name)),
            13 => self.edit_field(),
            _ => Some(self.press_key()),
        }
    }

    fn click_control(&mut self) -> Option<String> {
        self.click("main :is(button:not([data-testid^=scenario-], .lab-clusters button), summary, a[href], input, textarea, [data-testid=node-row])")
    }

    fn click(&mut self, selector: &str) -> Option<String> {
        let PickedElement { name, x, y, width, height } = self.pick_element(selector)?;
        let centre = (x + width / 2.0, y + height / 2.0);
        self.send_mouse_gesture("left", &[centre]);
        Some(format!("click {name}"))
    }

    fn click_canvas(&mut self) -> Option<String> {
        let canvas = self.pick_element("main canvas")?;
        let point = self.random_point_in(&canvas);
        let button = if self.prng.below(3) == 0 { "right" } else { "left" };
        self.send_mouse_gesture(button, &[point]);
        Some(format!("{button} click on {} at {point:.0?}", canvas.name))
    }

    fn drag(&mut self) -> Option<String> {
        let target = self.pick_element("main :is(canvas, input[type=range])")?;
        let path = [(); 3].map(|()| self.random_point_in(&target));
        self.send_mouse_gesture("left", &path);
        Some(format!("drag on {} along {path:.0?}", target.name))
    }

    /// Types a random digit into a random field. The edit stays uncommitted, so the field fires `change`
    /// whenever it loses the focus.
    fn edit_field(&mut self) -> Option<String> {
        let click_description = self.click("main input:is([type=text], [type=number], [type=search])")?;
        let digit = self.prng.below(10).to_string();
        self.page.press("Control+a");
        self.page.press(&digit);
        Some(format!("{click_description} and type {digit}"))
    }

    fn press_key(&mut self) -> String {
        let keys: Vec<&str> = KEYS.split_whitespace().collect();
        let key = keys[self.prng.index(keys.len())];
        self.page.press(key);
        format!("press {key}")
    }

    fn pick_element(&mut self, selector: &str) -> Option<PickedElement> {
        from_json(self.page.eval(PICK_ELEMENT_SCRIPT, &[selector.into(), self.prng.below(1 << 30).into()]))
    }

    fn random_point_in(&mut self, target: &PickedElement) -> (f64, f64) {
        let mut random_fraction = || self.prng.below(1_000) as f64 / 1_000.0;
        (target.x + random_fraction() * target.width, target.y + random_fraction() * target.height)
    }

    /// Presses a mouse button at the first point, moves through the others, and releases it.
    fn send_mouse_gesture(&self, button: &str, path: &[(f64, f64)]) {
        let held_buttons = if button == "left" { 1 } else { 2 };
        let send = |event_type: &str, (x, y): (f64, f64), buttons: u32| {
            let event = json!({ "type": event_type, "x": x, "y": y, "button": button, "buttons": buttons, "clickCount": 1 });
            self.page.devtools("Input.dispatchMouseEvent", event);
        };
        send("mousePressed", path[0], held_buttons);
        for point in &path[1..] {
            send("mouseMoved", *point, held_buttons);
        }
        send("mouseReleased", path[path.len() - 1], 0);
    }
}

/// Runs a random walk on a route, then navigates away, which disposes of everything that the walk has opened.
fn run_walk(site: &Site, route: &str, screen: Screen, seed: u64) -> Result<(), String> {
    let page = Page::open(&format!("{}{route}", site.address), screen);
    page.wait_until("a button", |page| {
        page.eval("return document.querySelector('#main button') !== null", &[]) == true
    });
    page.devtools("Page.setDownloadBehavior", json!({ "behavior": "deny" }));
    page.eval(STAY_ON_PAGE_SCRIPT, &[]);
    let mut steps = Vec::new();
    let mut record_and_check = |step: String| {
        steps.push(step);
        page.eval(WAIT_FOR_PAINT_SCRIPT, &[]);
        let errors: Vec<String> =
            page.take_console_messages().into_iter().filter(|line| !line.starts_with("INFO")).collect();
        if errors.is_empty() {
            Ok(())
        } else {
            Err(format!("{route}, {screen:?}, seed {seed}:\n  {}\n{}", steps.join("\n  "), errors.join("\n")))
        }
    };
    let mut walk = RandomWalk { page: &page, prng: Prng::stream(seed, route, screen.width.into()) };
    for _ in 0..STEPS_PER_WALK {
        record_and_check(walk.step().unwrap_or_else(|| walk.press_key()))?;
    }
    page.eval("location.hash = '#/nowhere'", &[]);
    record_and_check("leave the page".to_owned())
}

#[test]
fn random_clicks_drags_and_keys_cause_no_panic_console_error_or_policy_violation() {
    let site = Site::start();
    assert_eq!(ureq::get(&site.address).call().unwrap().headers()["content-security-policy"], CSP);
    let (scenarios, seed_count): (Vec<&str>, u64) = match std::env::var("RINGSIDE_WALK_SEEDS") {
        Ok(seeds) => (catalog::names().collect(), seeds.parse().expect("RINGSIDE_WALK_SEEDS is a number")),
        Err(_) => (DEFAULT_SCENARIOS.to_vec(), 1),
    };
    let mut routes: Vec<String> =
        scenarios.iter().map(|name| format!("#/simulate?scenario={name}")).collect();
    routes.push("#/drill".to_owned());
    let on_desktop = routes.iter().map(|route| (route, Screen::DESKTOP));
    let on_phone = routes.iter().step_by(2).map(|route| (route, Screen::PHONE));
    let places: Vec<_> = sweep::one_in(4, on_desktop.chain(on_phone)).collect();
    let walks =
        (0..seed_count).flat_map(|seed| places.iter().map(move |(route, screen)| (route, *screen, seed)));
    let failures: Vec<String> =
        walks.filter_map(|(route, screen, seed)| run_walk(&site, route, screen, seed).err()).collect();
    assert!(failures.is_empty(), "{} walks failed:\n\n{}", failures.len(), failures.join("\n\n"));
}
