//! Tests links and files that restore a run exactly.

use crate::page::{Page, Screen};
use crate::server::Site;

const LINK: &str = "#/simulate?scenario=sigkill-one-of-three&seed=7&t=1m15s&view2=beliefs&observer=loki-2";
/// `LINK` in the legacy format.
const LEGACY_LINK: &str =
    "#/simulate?scenario=sigkill-one-of-three&seed=7&t=1m15s&view=beliefs&view2=cluster&observer=loki-2";

/// Waits for a field and returns its value.
#[track_caller]
pub(crate) fn field_value(page: &Page, selector: &str) -> String {
    page.wait_until(selector, |page| {
        page.eval("return document.querySelector(arguments[0]) !== null", &[selector.into()]) == true
    });
    let text = page.eval("return document.querySelector(arguments[0]).value", &[selector.into()]);
    text.as_str().unwrap_or_default().to_owned()
}

/// Opens the share dialog and returns the link that it shows.
#[track_caller]
fn open_share_dialog(page: &Page) -> String {
    page.press("Control+k");
    page.fill("[data-testid=palette]", "share");
    page.press("Enter");
    field_value(page, "[data-testid=share-link]")
}

#[test]
fn link_restores_the_time_and_diagrams_and_verifies_the_fingerprint() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate(LEGACY_LINK);
    page.wait_for_text("[data-testid=now]", "1:15.000");
    let pressed_script =
        "return document.querySelector('[data-testid=tab-beliefs]')?.getAttribute('aria-pressed')";
    assert_eq!(page.eval(pressed_script, &[]), "true");
    let link = open_share_dialog(&page);
    let (address, rest) = link.split_once(LINK).unwrap_or_else(|| panic!("{link}"));
    assert_eq!(address, site.address);
    assert!(rest.starts_with("&fp="), "{link}");
    page.click("[data-testid=share-embed]");
    assert_eq!(page.count("[data-testid=share-editor][href*=beliefs]"), 1);

    page.navigate("");
    page.navigate(&link[address.len()..]);
    page.wait_for_text("[data-testid=now]", "1:15.000");
    page.wait_until("nothing to say about a link that is fine", |page| {
        page.eval("return document.querySelector('[data-testid=arrival]') === null", &[]) == true
    });
    // Open another link in the same page, with one wrong digit in its fingerprint.
    let wrong_digit = if link.ends_with('0') { "1" } else { "0" };
    page.navigate(&format!("{}{wrong_digit}", &link[address.len()..link.len() - 1]));
    page.wait_for_text("[data-testid=arrival]", "runs it differently");
    page.assert_console_is_clean();
}

#[test]
fn damaged_link_shows_an_error_and_the_page_works() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::PHONE);
    page.navigate("#/simulate?s=AAAA");
    page.wait_for_text(
        "[data-testid=lab-problem]",
        "Could not open this link: the link's scenario is damaged",
    );
    page.wait_for_text("[data-testid=verdict-0]", "Pushes work");
    page.assert_console_is_clean();
}

#[test]
fn link_to_an_oversized_run_is_refused_and_the_page_works() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    for (link, reason) in [
        (
            "NYvBCoAgEET_Zc4d7OrPhOSCku2KaxSE_55h3WbevLnBbidYXJhwcI2p5zn0IrlGYYW9cUrZkjj_Zq2F3K5LprLkQwPsbIyZkCLToMMYvA8aXPH6a-_l92gV9p_XWnsA&t=1m",
            "a push of 1000000 shards",
        ),
        (
            "FYtBCoAgFAXv8tYuEiLIq0REiJWkfjGFQrx737eaBzMVYfcGCi8ESsjWMcuLD8VsKTxQFWeiEpmWCk0sQcmB11YBZw-jP-1M6mIofst0m56Nwzy11n4&t=1h",
            "a ring of 40960000 tokens",
        ),
    ] {
        page.navigate(&format!("#/simulate?s={link}"));
        page.wait_for_text("[data-testid=lab-problem]", "Could not open this link: ");
        page.wait_for_text("[data-testid=lab-problem]", reason);
        page.wait_for_text("[data-testid=verdict-0]", "Pushes work");
    }
    page.assert_console_is_clean();
}

#[test]
fn long_seek_shows_progress_and_can_be_cancelled() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("#/simulate?scenario=healthy-30-3-zones&t=10000h");
    page.wait_for_text("[data-testid=lag]", "running to 10000:00:00.000, 0\u{202f}% done");
    page.click("[data-testid=until-stop]");
    page.wait_until("it stands", |page| {
        page.eval("return document.querySelector('[data-testid=until-stop]') === null", &[]) == true
    });
    page.assert_console_is_clean();
}

#[test]
fn file_opens_by_drop_and_by_upload() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("#/simulate?scenario=healthy-3");
    let file = r#"{"ringside": 1, "at": "12s", "scenario": {"name": "mine", "seed": 9, "until": "1m"}}"#;
    page.drop_file("[data-testid=pane-cluster]", "mine.json", file);
    page.wait_for_text("[data-testid=now]", "0:12.000");
    page.click("[data-testid=side-scenario]");
    assert_eq!(field_value(&page, "[data-testid=seed]"), "9");
    open_share_dialog(&page);
    page.click("[data-testid=share-more]");
    page.upload("[data-testid=share-open]", "other.json", &file.replace("12s", "5s"));
    page.wait_for_text("[data-testid=now]", "0:05.000");
    open_share_dialog(&page);
    page.click("[data-testid=share-more]");
    page.upload("[data-testid=share-open]", "bad.json", "{}");
    page.wait_for_text("[data-testid=lab-problem]", "Could not open bad.json: ");
    assert_eq!(page.count("[data-testid=share]"), 0);
    page.assert_console_is_clean();
}

#[test]
fn preferences_are_kept_in_local_storage() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("#/simulate?scenario=healthy-3");
    page.wait_for_text("[data-testid=speed-name]", "1×");
    page.press("]");
    page.wait_for_text("[data-testid=speed-name]", "2×");
    let storage_script = "return localStorage.getItem('ringside-lab') || ''";
    page.wait_until("it is kept", |page| {
        let stored = page.eval(storage_script, &[]);
        stored.as_str().is_some_and(|text| text.contains("speed=1"))
    });
    page.navigate("");
    page.navigate("#/simulate?scenario=healthy-3");
    page.wait_for_text("[data-testid=speed-name]", "2×");
    page.assert_console_is_clean();
}

#[test]
fn real_pod_names_can_be_left_out_of_a_share() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("#/simulate?scenario=healthy-3");
    let file = r#"{"ringside": 1, "at": "12s", "scenario": {"name": "mine", "until": "1m",
        "options": {"groups": [{"name": "loki", "count": 2, "names": ["acme-payments-a", "acme-payments-b"]}]}}}"#;
    page.drop_file("[data-testid=pane-cluster]", "mine.json", file);
    page.wait_for_text("[data-testid=now]", "0:12.000");
    open_share_dialog(&page);
    page.wait_for_text("[data-testid=share-rename]", "acme-payments-a");
    page.click("[data-testid=share-picture]");
    page.wait_for_text("[data-testid=share-svg]", "Save SVG");
    page.click("[data-testid=share-rename] input");
    page.wait_for_text("[data-testid=share-warning]", "A picture would show the real names.");
    assert_eq!(page.count("[data-testid=share-svg]"), 0);
    page.assert_console_is_clean();
}

#[test]
fn an_outage_is_copied_as_a_picture_in_three_clicks_from_another_tab() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("#/simulate?scenario=two-of-three-killed&t=1m&view2=beliefs");
    page.wait_for_text("[data-testid=now]", "1:00");
    page.eval(
        "navigator.clipboard.write = async ([item]) => { window.copied = (await item.getType('image/png')).size }",
        &[],
    );
    page.click("[data-testid=share-button]");
    page.click("[data-testid=share-picture]");
    page.wait_for_text("[data-testid=share-preview]", "So far, pushes and queries have failed for");
    page.click("[data-testid=share-copy-png]");
    page.wait_until("a PNG is copied", |page| page.eval("return window.copied > 10000", &[]) == true);
    page.assert_console_is_clean();
}

#[test]
fn a_run_of_version_2_goes_from_a_file_through_a_link_into_a_figure() {
    let site = Site::start();
    let page = Page::open(&site.address, Screen::DESKTOP);
    page.navigate("#/simulate?scenario=healthy-3");
    let file = r#"{"ringside": 2, "at": "12s", "scenario": {"name": "mine", "until": "1m",
        "options": {"settled": true}, "settings": {"volumes": false},
        "steps": [{"at": "10s", "do": {"lose_disk": {"pod": "loki-1"}}}]}}"#;
    page.drop_file("[data-testid=pane-cluster]", "mine.json", file);
    page.wait_for_text("[data-testid=now]", "0:12.000");
    let link = open_share_dialog(&page);
    let (_, query) = link.split_once('?').unwrap();

    page.navigate("");
    page.navigate(&format!("#/simulate?{query}"));
    page.wait_for_text("#application", "The disk of loki-1 is lost");
    page.assert_console_is_clean();
    page.navigate(&format!("embed.html?{query}"));
    page.wait_for_text("ringside-figure >> .figure-verdicts", "no spare");
}
