//! Renders the "Before you merge" page: two values files on the left, and the effect of the change on the
//! right. The page opens with an example, whose answer is computed here.

use ringside::draw::svg::escape_xml;
use ringside::plan::respond;
use ringside::whatif::SITE_PLACEHOLDER;
use serde_json::{Value, json};

use crate::learn::page_layout::{PageHead, PageLayout};

/// The page's name among the questions.
pub(crate) const NAME: &str = "plan";
/// The text after "What if".
pub(crate) const TITLE: &str = "I merge this change?";

/// The example's current values. The example changes the image tag.
const EXAMPLE_VALUES: &str = include_str!("../../../content/values.yaml");
const IMAGE_TAGS: [&str; 2] = ["tag: 3.7.2", "tag: 3.7.6"];

/// Returns the page, and its answer in one sentence.
pub(crate) fn build_page(layout: &PageLayout, program: &str) -> Result<(String, String), String> {
    let new_values = EXAMPLE_VALUES.replace(IMAGE_TAGS[0], IMAGE_TAGS[1]);
    let request =
        json!({ "plan": { "old": EXAMPLE_VALUES, "new": new_values }, "address": SITE_PLACEHOLDER });
    let answer: Value =
        serde_json::from_str(&respond(&request.to_string())).map_err(|error| error.to_string())?;
    match answer["error"].as_str() {
        Some(error) => Err(error.to_owned()),
        None => Ok(render_page(layout, program, &new_values, &answer)),
    }
}

fn render_page(layout: &PageLayout, program: &str, new_values: &str, answer: &Value) -> (String, String) {
    let part = |id: &str| answer["html"][id].as_str().unwrap_or_default();
    let main = format!(
        "<main class=\"upgrade\" id=\"main\" tabindex=\"-1\" data-site=\"{SITE_PLACEHOLDER}\"{program}>\
         <section class=\"asked\" aria-label=\"Your files\">\
         <nav class=\"note\" aria-label=\"Questions\"><a href=\"index.html\">What if…</a> Before you merge</nav>\
         <p class=\"lead\">Your values file, and what it is to become</p>\
         {old}{new}\
         <div class=\"part\"><p class=\"assumed\" id=\"assumed\">{assumed}</p><p class=\"error\" role=\"alert\"></p></div>\
         <details id=\"its-ring\"><summary>Add its ring</summary>{ring}</details>\
         <p class=\"note\">Your files stay in this browser. A link that you copy has them, with secrets masked.</p></section>\
         <section class=\"answered\" aria-label=\"Answer\">\
         <p class=\"note\"><span id=\"example\">This is an example.</span> <button type=\"button\" id=\"clear\">Use your own files</button></p>\
         <h1 id=\"headline\" aria-live=\"polite\">{headline}</h1>\
         <p class=\"lead\" id=\"reason\">{reason}</p>\
         <p class=\"note\" role=\"status\" id=\"progress\"></p><p class=\"error\" role=\"alert\" id=\"refused\"></p>\
         <div id=\"found\">{found}</div></section></main>",
        old = file_field(
            "old",
            "Now",
            part("old-what"),
            "",
            EXAMPLE_VALUES,
            "Paste the values file that your cluster runs with"
        ),
        new = file_field(
            "new",
            "After",
            part("new-what"),
            part("changes"),
            new_values,
            "Paste what it is to become, or a diff"
        ),
        ring = file_field("ring", "Ring", "", "", "", "Paste the page /ring of an ingester as JSON"),
        assumed = part("assumed"),
        headline = part("headline"),
        reason = part("reason"),
        found = part("found"),
    );
    let headline = answer["headline"].as_str().unwrap_or_default();
    let headline = format!("For example: “{headline}”");
    let head = PageHead {
        file: "plan.html",
        title: "Before you merge: what will this change do to my Loki cluster?",
        description: "Paste two values files of Loki's Helm chart: does anything fail while the change rolls out, and is the cluster stronger or weaker afterwards?",
        scripts: &["upgrade.js"],
    };
    (layout.render_page(&head, &main), headline)
}

/// A form field that accepts pasted text, a dropped file or a chosen one.
fn file_field(name: &str, label: &str, description: &str, changes: &str, text: &str, hint: &str) -> String {
    format!(
        "<div class=\"part file\"><div class=\"head\"><label for=\"{name}\">{label}</label><span id=\"{name}-what\">{description}</span>\
         <label class=\"button\" for=\"{name}-file\">Open<span class=\"unseen\"> a file: {label}</span></label><input type=\"file\" class=\"unseen\" id=\"{name}-file\"></div>\
         {}<textarea id=\"{name}\" name=\"{name}\" wrap=\"off\" spellcheck=\"false\" placeholder=\"{hint}\">\n{}</textarea>\
         <p class=\"error\" role=\"alert\"></p></div>",
        if name == "new" { format!("<ul id=\"changes\">{changes}</ul>") } else { String::new() },
        escape_xml(text),
    )
}
