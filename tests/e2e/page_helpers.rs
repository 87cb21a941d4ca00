//! Tests the helpers in `page` against a small purpose-built HTML page.

use crate::page::{Page, Screen};
use crate::server::{CannedResponse, serve_responses};

const HTML: &str = r#"<!doctype html><title>Vocabulary</title><link rel="icon" href="data:,">
<meta name="viewport" content="width=device-width">
<input id="field"><input id="file" type="file"><div id="zone">here</div><output></output>
<script>
  const output = document.querySelector('output');
  const show = async file => output.textContent = `${file.name}: ${await file.text()}`;
  document.querySelector('#field').oninput = event => output.textContent = event.target.value;
  document.querySelector('#file').onchange = event => show(event.target.files[0]);
  const zone = document.querySelector('#zone');
  zone.ondragover = event => event.preventDefault();
  zone.ondrop = event => { event.preventDefault(); show(event.dataTransfer.files[0]); };
  zone.onclick = () => setTimeout(() => output.textContent = 'clicked', 100);
  document.onkeydown = event => { if (event.ctrlKey && event.key === 'k') output.textContent = 'palette'; };
</script>"#;

#[test]
fn clicks_typing_and_key_chords_reach_the_page() {
    let page = open_test_page(Screen::DESKTOP);
    page.click("#zone");
    page.wait_for_text("output", "clicked");
    page.type_into("#field", "tenant-7");
    page.press("Backspace");
    assert_eq!(page.text("output"), "tenant-");
    page.press("Control+k");
    page.wait_for_text("output", "palette");
}

#[test]
fn uploaded_and_dropped_files_reach_the_page() {
    let page = open_test_page(Screen::DESKTOP);
    page.upload("#file", "ring.json", "{}");
    page.wait_for_text("output", "ring.json: {}");
    page.drop_file("#zone", "loki.log", "level=error");
    page.wait_for_text("output", "loki.log: level=error");
}

#[test]
fn screen_size_and_color_scheme_are_emulated() {
    let page = open_test_page(Screen::PHONE.dark());
    let screen_script =
        "return [innerWidth, innerHeight, matchMedia('(prefers-color-scheme: dark)').matches]";
    assert_eq!(page.eval(screen_script, &[]), serde_json::json!([390, 844, true]));
    page.set_screen(Screen::DESKTOP);
    assert_eq!(page.eval(screen_script, &[]), serde_json::json!([1440, 900, false]));
}

#[test]
fn console_reports_errors_and_cors_violations() {
    let page = open_test_page(Screen::DESKTOP);
    page.assert_console_is_clean();
    let reply = |path, cors| CannedResponse {
        path,
        content_type: "application/json",
        body: "{}".to_owned(),
        allows_any_origin: cors,
    };
    let other_host = serve_responses(vec![reply("/open", true), reply("/closed", false)]);
    let fetch_script =
        "fetch(arguments[0]).then(() => document.title = 'read', () => document.title = 'forbidden')";
    for (path, title, line_count) in [("/open", "read", 0), ("/closed", "forbidden", 2)] {
        page.eval(fetch_script, &[format!("{other_host}{path}").into()]);
        page.wait_until(title, |page| page.eval("return document.title", &[]) == title);
        let mut lines: Vec<String> = Vec::new();
        page.wait_until("the console's messages", |page| {
            lines.extend(page.take_console_messages());
            lines.len() >= line_count
        });
        assert_eq!(lines.len(), line_count, "{path}");
    }
    page.eval("console.error('wrong')", &[]);
    assert!(page.take_console_messages()[0].contains("wrong"));
}

fn open_test_page(screen: Screen) -> Page {
    let address = serve_responses(vec![CannedResponse {
        path: "/",
        content_type: "text/html",
        body: HTML.to_owned(),
        allows_any_origin: false,
    }]);
    Page::open(&format!("{address}/"), screen)
}
