//! Checks that every route fits every screen, and saves screenshots in `target/screenshots/`.

use std::path::Path;
use std::thread;
use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::Scenario;
use ringside_simulator::share::RunLink;
use ringside_testing::sweep;
use serde_json::json;

use crate::doctor::reader::WAIT_FOR_PAINT_SCRIPT;
use crate::page::{Page, Screen, artefact_dir};
use crate::server::Site;

/// The site's routes, each with the name of its screenshots.
pub(crate) const ROUTES: [(&str, &str); 32] = [
    ("#/", "home"),
    ("learn/index.html", "learn"),
    ("learn/failed-to-fast-join.html", "lesson-1"),
    ("learn/what-can-i-lose.html", "lesson-4"),
    ("learn/who-keeps-my-logs.html", "essay"),
    ("learn/how-gossip-spreads.html", "essay-on-gossip"),
    ("learn/who-uses-which-ring.html", "setup"),
    ("learn/why-do-i-get-429.html", "limits"),
    ("learn/why-is-my-query-slow.html", "slow-queries"),
    ("learn/tsdb-or-boltdb-shipper.html", "index-types"),
    ("errors/empty-ring.html", "error"),
    ("errors/suspect-has-failed-no-acks-received.html", "error-with-messages"),
    ("learn/about.html", "about"),
    ("learn/is-my-ring-healthy.html", "lesson-5"),
    ("learn/alerts.html", "alerts"),
    ("manual/index.html", "manual"),
    ("manual/embedding.html", "manual-embedding"),
    ("embed/index.html", "embed"),
    ("tour/index.html", "tour"),
    ("#/drill", "drill"),
    ("whatif/index.html", "whatif"),
    ("whatif/try.html", "whatif-try"),
    ("whatif/compare.html#load", "whatif-compare"),
    ("whatif/plan.html", "whatif-plan"),
    ("whatif/lose-ingesters.html", "whatif-losses"),
    ("whatif/restart.html", "whatif-restart"),
    ("learn/words.html", "words"),
    ("learn/messages.html", "messages"),
    ("#/simulate", "simulate"),
    ("#/cluster", "cluster"),
    ("#/cluster?sample=three-healthy", "ring-of-three"),
    ("#/cluster?sample=thirty-in-three-zones", "ring-of-thirty"),
];

pub(crate) const SCREENS: [Screen; 4] =
    [Screen::DESKTOP, Screen::DESKTOP.dark(), Screen::PHONE, Screen::PHONE.dark()];

/// In a sample, the routes take turns with the screens.
pub(super) fn screens_for(route_index: usize) -> impl Iterator<Item = Screen> {
    SCREENS.into_iter().cycle().skip(route_index).take(sweep::size(1, SCREENS.len()))
}

#[test]
fn every_route_fits_every_screen() {
    assert_routes_fit(&ROUTES.map(|(route, name)| (route.to_owned(), name.to_owned())));
}

#[test]
#[ignore = "`make screenshots` takes them for people to look at"]
fn every_cluster_diagram_fits_every_screen() {
    let route_for = |node_count: u32, diagram: &str| {
        let scenario = json!({
            "name": format!("of-{node_count}"), "title": format!("{node_count} pods"), "until": "5m",
            "options": { "groups": [{ "name": "loki", "count": node_count, "zones": ["zone-a", "zone-b", "zone-c"] }] },
            "steps": [
                { "at": "15s", "do": { "workload": { "pushes_per_second": 5, "queries_per_second": 2 } } },
                { "at": "19.5s", "do": { "kill": { "pod": "loki-1" } } },
            ],
        });
        let at = Instant::from_nanos(20_500_000_000);
        let scenario = Scenario::parse(&scenario.to_string()).unwrap();
        let permalink = RunLink { at, picture: diagram.to_owned(), ..RunLink::new(scenario) };
        (
            format!("#/simulate?{}", permalink.to_query_string().unwrap()),
            format!("simulate-{node_count}-{diagram}"),
        )
    };
    let diagrams = ["cluster", "beliefs"];
    let routes =
        [3, 30, 300].iter().flat_map(|node_count| diagrams.map(|diagram| route_for(*node_count, diagram)));
    assert_routes_fit(&routes.into_iter().collect::<Vec<_>>());
}

/// Saves the image for link previews. `make pictures` selects this test by its name.
#[test]
#[ignore = "`make pictures` takes it"]
fn the_home_page_for_those_who_have_not_opened_it() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen { width: 1200, height: 630, ..Screen::DESKTOP });
    page.wait_for_text("ringside-figure >> .figure-verdicts", "pushes work");
    page.eval("document.documentElement.style.scrollbarWidth = 'none'", &[]);
    // Let the cluster run for a moment, so that messages are in flight.
    thread::sleep(Duration::from_secs(2));
    page.save_screenshot(&Path::new(env!("CARGO_MANIFEST_DIR")).join("public/preview.png"));
    page.assert_console_is_clean();
}

/// Saves the README's picture of an essay. `make pictures` selects this test by its name.
#[test]
#[ignore = "`make pictures` takes it"]
fn an_essay_for_those_who_have_not_opened_it() {
    const FIGURE: &str = "[data-settings^='idea=pushes']";

    let site = Site::start();
    let address = format!("{}learn/who-keeps-my-logs.html", site.address);
    let page = Page::open(&address, Screen { width: 840, height: 780, ..Screen::DESKTOP });
    page.eval("document.documentElement.style.scrollbarWidth = 'none'", &[]);
    page.eval("document.querySelector(arguments[0]).scrollIntoView({ block: 'end' })", &[json!(FIGURE)]);
    // Let the stream finish its walk around the ring.
    thread::sleep(Duration::from_secs(6));
    page.save_screenshot(&Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/essay.png"));
    page.assert_console_is_clean();
}

/// Opens a route in a new document.
#[track_caller]
pub(super) fn open_route(page: &Page, route: &str) {
    // A change of the fragment alone would keep the old one.
    if route.starts_with('#') {
        page.navigate("");
    }
    page.navigate(route);
}

fn assert_routes_fit(routes: &[(String, String)]) {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    for (route, name) in routes {
        open_route(&page, route);
        page.wait_until("there is a page", |page| {
            page.eval("return document.querySelector('main h1') !== null", &[]) == true
        });
        page.wait_until("the simulation has caught up", |page| page.count("[data-testid=replay]") == 0);
        let repeated_ids = "const ids = [...document.querySelectorAll('[id]')].map(({ id }) => id);
            return ids.filter((id, index) => ids.indexOf(id) !== index)";
        assert_eq!(page.eval(repeated_ids, &[]), json!([]), "{name}");
        // The theme doesn't change the layout.
        for screen in sweep::one_in(2, SCREENS) {
            page.set_screen(screen);
            page.eval(WAIT_FOR_PAINT_SCRIPT, &[]);
            assert_fits(&page, name, screen);
            page.assert_console_is_clean();
        }
    }
}

/// Fails if the page is wider than the screen. For `make screenshots`, which includes the ignored tests, also
/// saves a screenshot.
#[track_caller]
pub(crate) fn assert_fits(page: &Page, name: &str, Screen { width, height, scheme }: Screen) {
    let file = format!("{name}-{width}x{height}-{}.png", scheme.name());
    if std::env::args().any(|argument| argument.ends_with("-ignored")) {
        page.save_screenshot(&artefact_dir("screenshots").join(&file));
    }
    let scroll_width = page.eval("return document.documentElement.scrollWidth", &[]).as_u64().unwrap();
    assert!(scroll_width <= u64::from(width), "{file} needs {scroll_width} pixels");
}
