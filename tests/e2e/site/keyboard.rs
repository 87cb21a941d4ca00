//! Tests that everything works without a mouse.

use crate::doctor::reader::{ClusterPage, from_json};
use crate::server::Site;

/// Presses Tab until `target` has the focus, and asserts that every element focused on the way shows a focus
/// outline.
#[track_caller]
fn tab_to(page: &ClusterPage, target: &str) {
    let mut stops = Vec::new();
    for _ in 0..80 {
        page.press("Tab");
        let stop = page.focused_element();
        assert!(has_focus_outline(page), "{stop} does not show that it has the keyboard");
        if stop == target {
            return;
        }
        stops.push(stop);
    }
    panic!("Tab never came to {target}: {stops:?}");
}

/// Whether the focused element has an outline. For a file input, the outline is on its label.
#[track_caller]
fn has_focus_outline(page: &ClusterPage) -> bool {
    let script = "const at = document.activeElement;
        const drawn = at.type === 'file' ? document.querySelector(`label[for=${at.id}]`) : at;
        const { outlineStyle, outlineWidth } = getComputedStyle(drawn);
        return outlineStyle !== 'none' && parseFloat(outlineWidth) >= 2";
    from_json(page.eval(script, &[]))
}

#[test]
fn everything_can_be_done_with_the_keyboard() {
    let site = Site::start();
    let page = ClusterPage::open(&site);

    page.press("Tab");
    assert_eq!(page.focused_element(), "Skip to the content");
    assert!(has_focus_outline(&page));
    page.press("Enter");
    assert_eq!(
        (page.focused_element(), page.eval("return location.hash", &[])),
        ("main".to_owned(), "#/cluster?sample=three-healthy".into())
    );

    tab_to(&page, &page.texts("#source-menu > summary")[0]);
    page.press("Enter");
    tab_to(&page, "examples-more");
    page.press("Enter");
    tab_to(&page, "example-one-unhealthy");
    page.press("Enter");
    page.wait_for_verdict("no-spare");

    tab_to(&page, "ring-canvas");
    page.press("ArrowRight");
    page.wait_for_text("#readout", "token ");
    let first_readout = page.text("#readout");
    page.wait_for_text("#said", "Token ");
    page.press("ArrowRight");
    page.wait_until("the next token", |page| page.text("#readout") != first_readout);
    let second_readout = page.text("#readout");
    page.press("ArrowLeft");
    page.wait_until("the first token", |page| page.text("#readout") == first_readout);
    // The selection wraps around from the first token to the last.
    page.press("ArrowLeft");
    page.wait_until("the last token", |page| {
        ![&*first_readout, &*second_readout].contains(&&*page.text("#readout"))
    });

    page.press("Escape");
    page.wait_for_text("#readout", "Point at an arc");
    page.press("ArrowDown");
    page.wait_for_text("#readout", "loki-1 ACTIVE");
    page.press("ArrowUp");
    page.wait_for_text("#readout", "loki-3 UNHEALTHY");
    page.wait_for_text("#said", "loki-3, UNHEALTHY, owns");
    // With an instance selected, the arrow keys step through its own tokens.
    page.press("ArrowRight");
    page.wait_for_text("#readout", "token ");
    let selected_token = page.text("#readout");
    page.press("ArrowRight");
    page.wait_until("another token", |page| page.text("#readout") != selected_token);
    assert!(
        selected_token.contains("loki-3") && page.text("#readout").contains("loki-3"),
        "{selected_token}"
    );

    let is_zoomed_script = "return !document.querySelector('#zoom-reset').disabled";
    for (zoom_in_key, zoom_out_key) in [("Enter", "0"), ("Plus", "-"), ("=", "0")] {
        page.press(zoom_in_key);
        page.wait_until(zoom_in_key, |page| page.eval(is_zoomed_script, &[]) == true);
        page.press(zoom_out_key);
        page.wait_until(zoom_out_key, |page| page.eval(is_zoomed_script, &[]) == false);
    }
    assert_eq!(page.focused_element(), "ring-canvas");
    page.press("Escape");
    page.wait_for_text("#readout", "Point at an arc");

    tab_to(&page, "trace-toggle");
    page.press("Enter");
    tab_to(&page, "trace-labels");

    tab_to(&page, "sort-ownership");
    page.press("Space");
    page.wait_until("sorted", |page| {
        page.attribute("th:has([data-testid=sort-ownership])", "aria-sort") == "ascending"
    });
    page.press("Enter");
    page.wait_until("sorted", |page| {
        page.attribute("th:has([data-testid=sort-ownership])", "aria-sort") == "descending"
    });
    assert_eq!(page.focused_element(), "sort-ownership");
    let largest_owner = page.rows()[0].id.clone();
    tab_to(&page, &largest_owner);
    page.press("Enter");
    page.wait_for_text("#readout", &largest_owner);
    tab_to(&page, &page.text("#tokens-details summary"));
    page.press("Enter");
    page.wait_until("tokens", |page| !page.texts("[data-testid=token-row]").is_empty());
    page.assert_console_is_clean();
}

#[test]
fn every_control_has_a_name_and_every_id_is_used_once() {
    let site = Site::start();
    let page = ClusterPage::open(&site);
    page.click("#example-one-unhealthy");
    page.wait_for_verdict("no-spare");
    let unnamed_script = "const named = at => at.getAttribute('aria-label') || at.getAttribute('aria-labelledby')
            || at.textContent.trim() || at.labels?.length;
        return [...document.querySelectorAll('a, button, input, select, textarea, canvas, [role=region], nav')]
            .filter(at => !named(at)).map(at => at.outerHTML)";
    assert_eq!(from_json::<Vec<String>>(page.eval(unnamed_script, &[])), [""; 0]);
    let bad_ids_script = "const ids = [...document.querySelectorAll('[id]')].map(at => at.id);
        const names = ['for', 'aria-labelledby', 'aria-describedby', 'aria-controls'];
        const used = names.flatMap(name => [...document.querySelectorAll(`[${name}]`)]
            .flatMap(at => at.getAttribute(name).split(' ')));
        return [...ids.filter((id, place) => ids.indexOf(id) !== place), ...used.filter(id => !ids.includes(id))]";
    assert_eq!(from_json::<Vec<String>>(page.eval(bad_ids_script, &[])), [""; 0]);
    let headings = page.eval("return [...document.querySelectorAll('h1, h2')].map(at => at.tagName)", &[]);
    assert_eq!(from_json::<Vec<String>>(headings).iter().filter(|tag| *tag == "H1").count(), 1);
    page.assert_console_is_clean();
}
