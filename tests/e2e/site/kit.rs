//! Holds the main pages to one look: few text sizes, few kinds of button, and nothing that jumps while they load.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::doctor::reader::{WAIT_FOR_PAINT_SCRIPT, from_json};
use crate::page::{FINISH_COLOUR_FADES_SCRIPT, Page, Screen};
use crate::server::Site;

const MAX_TEXT_SIZES: usize = 7;
const MAX_BUTTON_KINDS: usize = 4;
const MAX_LAYOUT_SHIFT: f64 = 0.05;

const MEASUREMENTS: &str = include_str!("kit.js");

/// Each route, with an element of the part that arrives last.
const MAIN_PAGES: [(&str, &str); 11] = [
    ("#/", ".figure-chip"),
    ("learn/index.html", ".path"),
    ("learn/who-keeps-my-logs.html", ".explainer"),
    ("errors/empty-ring.html", ".figure-chip"),
    ("#/simulate", ".lab-verdict-text"),
    ("whatif/try.html", "#presets a"),
    ("whatif/compare.html?after_ingesters=4", ".whatif:not(.old) #trade .costs strong"),
    ("whatif/plan.html", ".whatif:not(.old) #found .costs"),
    ("#/drill", ".drill-calls"),
    ("#/cluster", "#given"),
    ("#/cluster?sample=three-healthy", "#ring-table"),
];

/// Each look that was found, with one element that has it.
type Looks = BTreeMap<String, String>;

#[test]
fn the_main_pages_share_one_kit_and_keep_still_while_they_load() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    let mut text_sizes = Looks::new();
    let mut button_kinds = Looks::new();
    let mut jumps = Vec::new();

    for screen in [Screen::DESKTOP, Screen::PHONE] {
        page.set_screen(screen);
        for (route, last_part) in MAIN_PAGES {
            load(&page, route, last_part);
            text_sizes.extend(from_json::<Looks>(measure(&page, "textSizes()")));
            button_kinds.extend(from_json::<Looks>(measure(&page, "buttonKinds()")));

            let (shift, moved): (f64, Vec<String>) = from_json(measure(&page, "layoutShift()"));
            if shift >= MAX_LAYOUT_SHIFT {
                jumps.push(format!("{route} shifts by {shift:.3} at {} px: {moved:?}", screen.width));
            }
        }
    }

    assert!((1..=MAX_TEXT_SIZES).contains(&text_sizes.len()), "{text_sizes:#?}");
    assert!((1..=MAX_BUTTON_KINDS).contains(&button_kinds.len()), "{button_kinds:#?}");
    assert!(jumps.is_empty(), "{jumps:#?}");
}

#[test]
fn a_stray_button_that_arrives_late_shows_in_every_measurement() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    load(&page, "learn/index.html", ".path");

    let add_button = "const button = Object.assign(document.createElement('button'), { id: 'stray', textContent: 'Stray' });
        Object.assign(button.style, { fontSize: '19px', height: '400px' });
        document.querySelector('main').prepend(button)";
    page.eval(add_button, &[]);

    for call in ["textSizes()", "buttonKinds()"] {
        let looks: Looks = from_json(measure(&page, call));
        assert!(
            looks.iter().any(|(look, element)| look.contains("19px") && element.contains("stray")),
            "{looks:#?}"
        );
    }
    page.wait_until("the shift", |page| measure(page, "layoutShift()")[0].as_f64() > Some(MAX_LAYOUT_SHIFT));
}

fn load(page: &Page, route: &str, last_part: &str) {
    // From the home page, a change of the fragment alone would load no document.
    page.navigate("icon.svg");
    page.navigate(route);
    page.wait_until(last_part, |page| measure(page, &format!("shows({})", json!(last_part))) == true);
    page.wait_until("the explainer", |page| measure(page, "awaitsExplainer()") == false);
    page.eval(WAIT_FOR_PAINT_SCRIPT, &[]);
}

fn measure(page: &Page, call: &str) -> Value {
    page.eval(&format!("{FINISH_COLOUR_FADES_SCRIPT}\n{MEASUREMENTS}\nreturn kit.{call}"), &[])
}
