//! Light and dark, small and sharp screens, and readers who want less motion.

use serde_json::json;

use crate::doctor::reader::{FIRST, Reader, captured, read};
use crate::page::Screen;
use crate::server::Site;

#[test]
fn the_system_chooses_the_theme_until_the_reader_does_for_good() {
    let site = Site::start();
    let at = Reader::open_at(&site, FIRST, Screen::DESK.dark());
    assert_eq!(theme(&at), "dark");
    at.show_on(Screen::DESK);
    reload(&at);
    assert_eq!(theme(&at), "light");
    at.settle();
    let (paper, picture) = (paper(&at), at.picture("#ring-canvas"));

    at.click("#theme-switch");
    at.wait_until("dark", |at| at.eval("return document.documentElement.dataset.theme", &[]) == "dark");
    assert_eq!((theme(&at), at.texts("#theme-switch")), ("dark".to_owned(), vec!["Light theme".to_owned()]));
    at.settle();
    assert_ne!(self::paper(&at), paper);
    let dark = at.picture("#ring-canvas");
    assert_ne!(dark, picture);

    reload(&at);
    assert_eq!(theme(&at), "dark");
    at.settle();
    assert_eq!(at.picture("#ring-canvas"), dark);
    at.show_on(Screen::DESK.dark());
    at.click("#theme-switch");
    reload(&at);
    assert_eq!(theme(&at), "light");
    at.settle();
    assert_eq!(at.picture("#ring-canvas"), picture);
    at.assert_console_is_clean();
}

fn theme(at: &Reader) -> String {
    at.attribute("html", "data-theme")
}

fn paper(at: &Reader) -> String {
    read(at.eval("return getComputedStyle(document.body).backgroundColor", &[]))
}

#[track_caller]
fn reload(at: &Reader) {
    at.eval("window.__before = true; location.reload()", &[]);
    at.wait_until("the page starts again", |at| {
        at.eval("return !window.__before && document.querySelector('#ring-canvas') !== null", &[]) == true
    });
}

#[test]
fn nothing_is_wider_than_a_small_telephone() {
    let site = Site::start();
    let small = Screen { width: 360, height: 740, ..Screen::PHONE };
    let at = Reader::open_at(&site, FIRST, small);
    let fits = |what: &str| {
        at.settle();
        let widths = "const wide = [...document.querySelectorAll('body *')]
                .filter(at => at.getBoundingClientRect().right > 360.5 && !at.closest('.scroller, .unseen'));
            return [innerWidth, document.documentElement.scrollWidth, wide.map(at => at.outerHTML.slice(0, 120))]";
        let (window, needed, wide): (u32, u32, Vec<String>) = read(at.eval(widths, &[]));
        assert_eq!((window, needed), (360, 360), "{what}: {wide:#?}");
    };
    fits("three ingesters");
    for (sample, instances) in [("one-unhealthy", 3), ("single-replica", 1), ("thirty-in-three-zones", 30)] {
        at.show_sample(sample, instances);
        at.eval("document.querySelectorAll('details').forEach(details => details.open = true)", &[]);
        fits(sample);
    }
    at.click("[data-testid=ring-row] button");
    at.sees("#readout", "tokens");
    fits("a selected instance");
    let saved = captured("02_healthy/loki-1.ring.json.http").replace("loki-1", &"long-name".repeat(40));
    at.paste(&saved);
    fits("long names");
    at.put("#trace-labels", &format!("{{app=\"{}\"}}", "x".repeat(300)));
    fits("long labels");
    at.put("#setting-now", &"x".repeat(300));
    fits("a long mistake");
    at.paste(&format!("{{\"{}\": 1}}", "x".repeat(300)));
    fits("a long message");
    at.eval("location.hash = '#/'", &[]);
    at.wait_until("home", |at| {
        at.eval("return !!document.querySelector('ringside-figure svg, ringside-figure')", &[]) == true
    });
    fits("home");
    at.eval("location.hash = '#/nowhere'", &[]);
    at.says_something(".lost h1");
    fits("nowhere");
    at.assert_console_is_clean();
}

#[test]
fn the_canvas_has_every_pixel_of_its_screen_and_follows_the_window() {
    let site = Site::start();
    let at = Reader::open(&site);
    let sizes = "const canvas = document.querySelector('#ring-canvas');
        const area = canvas.getBoundingClientRect();
        return [canvas.width, canvas.height, area.width, area.height, devicePixelRatio]";
    let screen = |width: u32, height: u32, ratio: f64| {
        let metrics =
            json!({ "width": width, "height": height, "deviceScaleFactor": ratio, "mobile": false });
        at.devtools("Emulation.setDeviceMetricsOverride", metrics);
    };
    let fits = |ratio: f64| {
        let mut seen = [0.0; 5];
        at.wait_until(&format!("a canvas for {ratio}"), |at| {
            at.settle();
            seen = read(at.eval(sizes, &[]));
            seen[4] == ratio && seen[0] == (seen[2] * ratio).round() && seen[1] == (seen[3] * ratio).round()
        });
        assert!(at.ink("#ring-canvas") > 0.01);
        seen
    };
    let plain = fits(1.0);
    screen(1440, 900, 2.0);
    reload(&at);
    let sharp = fits(2.0);
    assert_eq!((sharp[0], sharp[1]), (plain[0] * 2.0, plain[1] * 2.0));
    screen(1000, 700, 2.0);
    at.wait_until("another size", |at| read::<[f64; 5]>(at.eval(sizes, &[]))[2] != sharp[2]);
    let small = fits(2.0);
    assert!(small[1] < sharp[1], "{small:?}");
    // Over to another screen.
    screen(1200, 800, 1.5);
    assert!(fits(1.5)[3] > small[3]);
    screen(1440, 900, 1.0);
    assert_eq!(fits(1.0), plain);
    at.assert_console_is_clean();
}
