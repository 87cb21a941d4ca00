//! Every route on every screen: that it fits, and a picture of it in `target/screenshots/`.

use std::path::Path;
use std::thread;
use std::time::Duration;

use ringside::base::time::Instant;
use ringside::sim::Scenario;
use ringside::simulator::share::Shared;
use serde_json::json;

use crate::doctor::reader::PAINTED;
use crate::page::{Page, Screen, artefacts};
use crate::server::Site;

/// Routes of the page, each with the name of its pictures.
pub(crate) const ROUTES: [(&str, &str); 14] = [
    ("#/", "home"),
    ("learn/index.html", "learn"),
    ("learn/failed-to-fast-join.html", "lesson-1"),
    ("learn/what-can-i-lose.html", "lesson-4"),
    ("whatif/index.html", "whatif"),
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
    [Screen::DESK, Screen::DESK.dark(), Screen::PHONE, Screen::PHONE.dark()];

#[test]
fn every_route_fits_every_screen() {
    fits_every_screen(&ROUTES.map(|(route, name)| (route.to_owned(), name.to_owned())));
}

#[test]
#[ignore = "`make screenshots` takes them for people to look at"]
fn every_picture_of_a_cluster_fits_every_screen() {
    let cluster = |nodes: u32, picture: &str| {
        let scenario = json!({
            "name": format!("of-{nodes}"), "title": format!("{nodes} pods"), "until": "5m",
            "options": { "groups": [{ "name": "loki", "count": nodes, "zones": ["zone-a", "zone-b", "zone-c"] }] },
            "steps": [
                { "at": "15s", "do": { "workload": { "pushes_per_second": 5, "queries_per_second": 2 } } },
                { "at": "19.5s", "do": { "kill": { "pod": "loki-1" } } },
            ],
        });
        let at = Instant::from_nanos(20_500_000_000);
        let scenario = Scenario::parse(&scenario.to_string()).unwrap();
        let shared = Shared { at, picture: picture.to_owned(), ..Shared::new(scenario) };
        (format!("#/simulate?{}", shared.to_link().unwrap()), format!("simulate-{nodes}-{picture}"))
    };
    let pictures = ["cluster", "beliefs"];
    let routes = [3, 30, 300].iter().flat_map(|nodes| pictures.map(|picture| cluster(*nodes, picture)));
    fits_every_screen(&Vec::from_iter(routes));
}

#[test]
#[ignore = "`make pictures` takes them for the README and for links to the page"]
fn the_home_page_for_those_who_have_not_opened_it() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    let card = Screen { width: 1200, height: 630, ..Screen::DESK };
    for (screen, file) in [(Screen::DESK, "docs/home.png"), (card, "public/preview.png")] {
        page.show_on(screen);
        page.sees("ringside-figure >> .figure-verdicts", "pushes work");
        page.eval("document.documentElement.style.scrollbarWidth = 'none'", &[]);
        // Messages are on their way as soon as the cluster has run for a moment.
        thread::sleep(Duration::from_secs(2));
        page.screenshot(&Path::new(env!("CARGO_MANIFEST_DIR")).join(file));
    }
    page.assert_console_is_clean();
}

#[track_caller]
fn fits_every_screen(routes: &[(String, String)]) {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    for (route, name) in routes {
        page.go("");
        page.go(route);
        page.wait_until("there is a page", |page| {
            page.eval("return document.querySelector('main h1') !== null", &[]) == true
        });
        // Hundreds of nodes take their time.
        while page.eval("return document.body.innerText.includes('Running to ')", &[]) == true {
            thread::sleep(Duration::from_millis(100));
        }
        for screen in SCREENS {
            page.show_on(screen);
            page.eval(PAINTED, &[]);
            assert_fits(&page, name, screen);
            page.assert_console_is_clean();
        }
    }
}

/// Keeps a picture of a page on the screen that it is shown on, and fails if it is wider than that.
#[track_caller]
pub(crate) fn assert_fits(page: &Page, name: &str, Screen { width, height, scheme }: Screen) {
    let file = format!("{name}-{width}x{height}-{}.png", scheme.name());
    page.screenshot(&artefacts("screenshots").join(&file));
    let needed = page.eval("return document.documentElement.scrollWidth", &[]).as_u64().unwrap();
    assert!(needed <= u64::from(width), "{file} needs {needed} pixels");
}
