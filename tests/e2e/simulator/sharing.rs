//! Links and files that bring back exactly this.

use serde_json::Value;

use crate::page::{Page, Screen};
use crate::server::Site;

const LINK: &str = "#/simulate?scenario=sigkill-one-of-three&seed=7&t=1m15s&view2=beliefs&observer=loki-2";
/// The same as links once were.
const OLD_LINK: &str =
    "#/simulate?scenario=sigkill-one-of-three&seed=7&t=1m15s&view=beliefs&view2=cluster&observer=loki-2";

/// What a field holds, once it is there.
#[track_caller]
pub(crate) fn value(page: &Page, selector: &str) -> String {
    page.wait_until(selector, |page| {
        page.eval("return document.querySelector(arguments[0]) !== null", &[selector.into()]) == true
    });
    let text = page.eval("return document.querySelector(arguments[0]).value", &[selector.into()]);
    text.as_str().unwrap_or_default().to_owned()
}

#[track_caller]
fn share(page: &Page) -> String {
    page.press("Control+k");
    page.fill("[data-testid=palette]", "share");
    page.press("Enter");
    value(page, "[data-testid=share-link]")
}

#[test]
fn a_link_brings_back_the_instant_the_pictures_and_the_fingerprint() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    page.go(OLD_LINK);
    page.sees("[data-testid=now]", "1:15.000");
    let pressed = "return document.querySelector('[data-testid=beliefs]').getAttribute('aria-pressed')";
    assert_eq!(page.eval(pressed, &[]), "true");
    let link = share(&page);
    let (address, rest) = link.split_once(LINK).unwrap_or_else(|| panic!("{link}"));
    assert_eq!(address, site.address);
    assert!(rest.starts_with("&fp="), "{link}");
    assert!(value(&page, "[data-testid=share-snippet]").contains("embed.html?scenario="));

    page.go("");
    page.go(&link[address.len()..]);
    page.sees("[data-testid=now]", "1:15.000");
    page.wait_until("nothing to say about a link that is fine", |page| {
        page.eval("return document.querySelector('[data-testid=arrival]') === null", &[]) == true
    });
    // Another link while the page is open; one digit of its fingerprint is not that of the run.
    let last = if link.ends_with('0') { "1" } else { "0" };
    page.go(&format!("{}{last}", &link[address.len()..link.len() - 1]));
    page.sees("[data-testid=arrival]", "runs it differently");
    page.assert_console_is_clean();
}

#[test]
fn a_link_that_makes_no_sense_says_so_and_the_page_works() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::PHONE);
    page.go("#/simulate?s=AAAA");
    page.sees("[data-testid=lab-problem]", "Could not open this link: the link's scenario is damaged");
    page.sees("[data-testid=verdict-0]", "pushes work");
    page.assert_console_is_clean();
}

#[test]
fn a_link_to_a_run_that_is_too_much_is_refused_and_the_page_works() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    for (link, why) in [
        (
            "NYvBCoAgEET_Zc4d7OrPhOSCku2KaxSE_55h3WbevLnBbidYXJhwcI2p5zn0IrlGYYW9cUrZkjj_Zq2F3K5LprLkQwPsbIyZkCLToMMYvA8aXPH6a-_l92gV9p_XWnsA&t=1m",
            "a push of 1000000 shards",
        ),
        (
            "FYtBCoAgFAXv8tYuEiLIq0REiJWkfjGFQrx737eaBzMVYfcGCi8ESsjWMcuLD8VsKTxQFWeiEpmWCk0sQcmB11YBZw-jP-1M6mIofst0m56Nwzy11n4&t=1h",
            "a ring of 40960000 tokens",
        ),
    ] {
        page.go(&format!("#/simulate?s={link}"));
        page.sees("[data-testid=lab-problem]", "Could not open this link: ");
        page.sees("[data-testid=lab-problem]", why);
        page.sees("[data-testid=verdict-0]", "pushes work");
    }
    page.assert_console_is_clean();
}

#[test]
fn the_way_to_a_far_instant_is_shown_and_can_be_left() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    page.go("#/simulate?scenario=healthy-30-3-zones&t=10000h");
    page.sees("[data-testid=lag]", "running to 10000:00:00.000, 0\u{202f}% done");
    page.click("[data-testid=until-stop]");
    page.wait_until("it stands", |page| {
        page.eval("return document.querySelector('[data-testid=until]') !== null", &[]) == true
    });
    page.assert_console_is_clean();
}

#[test]
fn a_file_is_opened_wherever_it_comes_from() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    page.go("#/simulate?scenario=healthy-3");
    let file = r#"{"ringside": 1, "at": "12s", "scenario": {"name": "mine", "seed": 9, "until": "1m"}}"#;
    page.drop_file(".lab-centre", "mine.json", file);
    page.sees("[data-testid=now]", "0:12.000");
    page.click("[data-testid=side-scenario]");
    assert_eq!(value(&page, "[data-testid=seed]"), "9");
    share(&page);
    page.upload("[data-testid=share-open]", "other.json", &file.replace("12s", "5s"));
    page.sees("[data-testid=now]", "0:05.000");
    share(&page);
    page.upload("[data-testid=share-open]", "bad.json", "{}");
    page.sees("[data-testid=lab-problem]", "Could not open bad.json: ");
    page.assert_console_is_clean();
}

#[test]
fn what_was_chosen_is_remembered_on_this_machine() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    page.go("#/simulate?scenario=healthy-3");
    page.click("[data-testid=open-log]");
    page.press("]");
    page.sees("[data-testid=speed-name]", "2\u{d7}");
    let kept = "return localStorage.getItem('ringside-lab') || ''";
    page.wait_until("it is kept", |page| {
        let kept = page.eval(kept, &[]);
        kept.as_str().is_some_and(|kept| kept.contains("drawer=log") && kept.contains("speed=1"))
    });
    page.go("");
    page.go("#/simulate?scenario=healthy-3");
    page.sees("[data-testid=speed-name]", "2\u{d7}");
    let open = "return document.querySelector('[data-testid=open-log]').getAttribute('aria-expanded')";
    assert_eq!(page.eval(open, &[]), Value::from("true"));
    page.assert_console_is_clean();
}

#[test]
fn names_of_a_real_cluster_stay_here_if_the_reader_wants() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESK);
    page.go("#/simulate?scenario=healthy-3");
    let file = r#"{"ringside": 1, "at": "12s", "scenario": {"name": "mine", "until": "1m",
        "options": {"groups": [{"name": "loki", "count": 2, "names": ["acme-payments-a", "acme-payments-b"]}]}}}"#;
    page.drop_file(".lab-centre", "mine.json", file);
    page.sees("[data-testid=now]", "0:12.000");
    share(&page);
    page.sees("[data-testid=share-rename]", "acme-payments-a");
    let count = |name: &str| {
        let selector = format!("[data-testid={name}]");
        page.eval("return document.querySelectorAll(arguments[0]).length", &[selector.into()])
    };
    page.click("[data-testid=share-picture]");
    page.sees("[data-testid=share-svg]", "Save mine.svg");
    page.click("[data-testid=share-rename] input");
    // A picture would show them.
    page.wait_until("no picture", |_| count("share-svg") == 0 && count("share-picture") == 0);
    page.assert_console_is_clean();
}
