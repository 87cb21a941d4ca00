//! Tests light and dark themes, small screens and high-DPI screens.

use serde_json::json;

use crate::doctor::reader::{ClusterPage, HEALTHY_EXAMPLE_ROUTE, from_json, read_capture};
use crate::page::Screen;
use crate::server::Site;

#[test]
fn theme_follows_the_system_until_the_user_picks_one() {
    let site = Site::start();
    let page = ClusterPage::open_at(&site, HEALTHY_EXAMPLE_ROUTE, Screen::DESKTOP.dark());
    assert_eq!(theme(&page), "dark");
    page.set_screen(Screen::DESKTOP);
    reload(&page);
    assert_eq!(theme(&page), "light");
    page.expand_and_paint();
    let (light_background, light_image) = (background_color(&page), page.canvas_image("#ring-canvas"));

    page.click("#theme-switch");
    page.wait_until("dark", |page| page.eval("return document.documentElement.dataset.theme", &[]) == "dark");
    assert_eq!(
        (theme(&page), page.texts("#theme-switch")),
        ("dark".to_owned(), vec!["Light theme".to_owned()])
    );
    page.expand_and_paint();
    assert_ne!(background_color(&page), light_background);
    let dark_image = page.canvas_image("#ring-canvas");
    assert_ne!(dark_image, light_image);

    reload(&page);
    assert_eq!(theme(&page), "dark");
    page.expand_and_paint();
    assert_eq!(page.canvas_image("#ring-canvas"), dark_image);
    page.set_screen(Screen::DESKTOP.dark());
    page.click("#theme-switch");
    reload(&page);
    assert_eq!(theme(&page), "light");
    page.expand_and_paint();
    assert_eq!(page.canvas_image("#ring-canvas"), light_image);
    page.assert_console_is_clean();
}

fn theme(page: &ClusterPage) -> String {
    page.attribute("html", "data-theme")
}

fn background_color(page: &ClusterPage) -> String {
    from_json(page.eval("return getComputedStyle(document.body).backgroundColor", &[]))
}

#[track_caller]
fn reload(page: &ClusterPage) {
    page.reload();
    page.wait_until("the page starts again", |page| {
        page.eval("return document.querySelector('#ring-canvas') !== null", &[]) == true
    });
}

#[test]
fn nothing_is_wider_than_a_small_phone() {
    let site = Site::start();
    let small_phone = Screen { width: 360, height: 740, ..Screen::PHONE };
    let page = ClusterPage::open_at(&site, HEALTHY_EXAMPLE_ROUTE, small_phone);
    let assert_fits = |context: &str| {
        page.expand_and_paint();
        let widths_script = "const wide = [...document.querySelectorAll('body *')]
                .filter(at => at.getBoundingClientRect().right > 360.5 && !at.closest('.scroller, .unseen'));
            return [innerWidth, document.documentElement.scrollWidth, wide.map(at => at.outerHTML.slice(0, 120))]";
        let (window_width, scroll_width, overflowing): (u32, u32, Vec<String>) =
            from_json(page.eval(widths_script, &[]));
        assert_eq!((window_width, scroll_width), (360, 360), "{context}: {overflowing:#?}");
    };
    assert_fits("three ingesters");
    for (sample, instance_count) in
        [("one-unhealthy", 3), ("single-replica", 1), ("thirty-in-three-zones&zones=1", 30)]
    {
        page.show_sample(sample, instance_count);
        page.eval("document.querySelectorAll('details').forEach(details => details.open = true)", &[]);
        assert_fits(sample);
    }
    page.click("[data-testid=ring-row] button");
    page.wait_for_text("#readout", "tokens");
    assert_fits("a selected instance");
    let long_name_ring =
        read_capture("02_healthy/loki-1.ring.json.http").replace("loki-1", &"long-name".repeat(40));
    page.paste(&long_name_ring);
    assert_fits("long names");
    page.set_value("#trace-labels", &format!("{{app=\"{}\"}}", "x".repeat(300)));
    assert_fits("long labels");
    page.set_value("#setting-now", &"x".repeat(300));
    assert_fits("a long mistake");
    page.paste(&format!("{{\"{}\": 1}}", "x".repeat(300)));
    assert_fits("a long message");
    page.eval("location.hash = '#/'", &[]);
    page.wait_until("home", |page| {
        page.eval("return !!document.querySelector('ringside-figure svg, ringside-figure')", &[]) == true
    });
    assert_fits("home");
    page.eval("location.hash = '#/nowhere'", &[]);
    page.wait_for_any_text(".lost h1");
    assert_fits("nowhere");
    page.assert_console_is_clean();
}

#[test]
fn canvas_matches_the_pixel_ratio_and_follows_the_window() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    let sizes_script = "const canvas = document.querySelector('#ring-canvas');
        const area = canvas.getBoundingClientRect();
        return [canvas.width, canvas.height, area.width, area.height, devicePixelRatio]";
    let set_screen = |width: u32, height: u32, pixel_ratio: f64| {
        let metrics =
            json!({ "width": width, "height": height, "deviceScaleFactor": pixel_ratio, "mobile": false });
        page.devtools("Emulation.setDeviceMetricsOverride", metrics);
    };
    let wait_for_canvas = |pixel_ratio: f64| {
        let mut measured = [0.0; 5];
        page.wait_until(&format!("a canvas for {pixel_ratio}"), |page| {
            page.expand_and_paint();
            measured = from_json(page.eval(sizes_script, &[]));
            measured[4] == pixel_ratio
                && measured[0] == (measured[2] * pixel_ratio).round()
                && measured[1] == (measured[3] * pixel_ratio).round()
        });
        assert!(page.painted_share("#ring-canvas") > 0.01);
        measured
    };
    let standard_sizes = wait_for_canvas(1.0);
    set_screen(1440, 900, 2.0);
    reload(&page);
    let high_dpi_sizes = wait_for_canvas(2.0);
    // A column may be a fraction of a pixel wide, which rounds differently at each ratio.
    let is_doubled = |axis: usize| (high_dpi_sizes[axis] - standard_sizes[axis] * 2.0).abs() <= 1.0;
    assert!(is_doubled(0) && is_doubled(1), "{standard_sizes:?} {high_dpi_sizes:?}");
    set_screen(1000, 700, 2.0);
    page.wait_until("another size", |page| {
        from_json::<[f64; 5]>(page.eval(sizes_script, &[]))[2] != high_dpi_sizes[2]
    });
    let small_sizes = wait_for_canvas(2.0);
    assert!(small_sizes[1] < high_dpi_sizes[1], "{small_sizes:?}");
    // Move to a screen with another pixel ratio.
    set_screen(1200, 800, 1.5);
    assert!(wait_for_canvas(1.5)[3] > small_sizes[3]);
    set_screen(1440, 900, 1.0);
    assert_eq!(wait_for_canvas(1.0), standard_sizes);
    page.assert_console_is_clean();
}
