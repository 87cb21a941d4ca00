//! Writes "Before you merge": two values files left, what the change does right. The page opens with an example, which is
//! answered here.

use ringside::draw::svg::escaped;
use ringside::plan::respond;
use ringside::whatif::SITE;
use serde_json::{Value, json};

use crate::learn::page_layout::{Frame, Head};

/// Its name among the questions.
pub(crate) const NAME: &str = "plan";
/// The text after "What if".
pub(crate) const TITLE: &str = "I merge this change?";

/// A cluster as it is. The example gives it another image.
const VALUES: &str = include_str!("../../../content/values.yaml");
const IMAGE: [&str; 2] = ["tag: 3.7.2", "tag: 3.7.6"];

/// The page, and its answer in a sentence.
pub(crate) fn page(frame: &Frame, program: &str) -> Result<(String, String), String> {
    let after = VALUES.replace(IMAGE[0], IMAGE[1]);
    let request = json!({ "plan": { "old": VALUES, "new": after }, "address": SITE });
    let answer: Value =
        serde_json::from_str(&respond(&request.to_string())).map_err(|error| error.to_string())?;
    match answer["error"].as_str() {
        Some(error) => Err(error.to_owned()),
        None => Ok(written(frame, program, &after, &answer)),
    }
}

fn written(frame: &Frame, program: &str, after: &str, answer: &Value) -> (String, String) {
    let part = |id: &str| answer["html"][id].as_str().unwrap_or_default();
    let main = format!(
        "<main class=\"upgrade\" id=\"main\" tabindex=\"-1\" data-site=\"{SITE}\"{program}>\
         <section class=\"asked\" aria-label=\"Your files\">\
         <nav class=\"note\" aria-label=\"Questions\"><a href=\"index.html\">What if\u{2026}</a> Before you merge</nav>\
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
        old = field(
            "old",
            "Now",
            part("old-what"),
            "",
            VALUES,
            "Paste the values file that your cluster runs with"
        ),
        new = field(
            "new",
            "After",
            part("new-what"),
            part("changes"),
            after,
            "Paste what it is to become, or a diff"
        ),
        ring = field("ring", "Ring", "", "", "", "Paste the page /ring of an ingester as JSON"),
        assumed = part("assumed"),
        headline = part("headline"),
        reason = part("reason"),
        found = part("found"),
    );
    let headline = answer["headline"].as_str().unwrap_or_default();
    let headline = format!("For example: \u{201c}{headline}\u{201d}");
    let head = Head {
        file: "plan.html",
        title: "Before you merge: what will this change do to my Loki cluster?",
        description: "Paste two values files of Loki's Helm chart: does anything fail while the change rolls out, and is the cluster stronger or weaker afterwards?",
        scripts: &["upgrade.js"],
    };
    (frame.page(&head, &main), headline)
}

/// A field that takes a paste, a dropped file or a chosen one.
fn field(name: &str, label: &str, what: &str, changes: &str, text: &str, hint: &str) -> String {
    format!(
        "<div class=\"part file\"><div class=\"head\"><label for=\"{name}\">{label}</label><span id=\"{name}-what\">{what}</span>\
         <label class=\"button\" for=\"{name}-file\">Open<span class=\"unseen\"> a file: {label}</span></label><input type=\"file\" class=\"unseen\" id=\"{name}-file\"></div>\
         {}<textarea id=\"{name}\" name=\"{name}\" wrap=\"off\" spellcheck=\"false\" placeholder=\"{hint}\">\n{}</textarea>\
         <p class=\"error\" role=\"alert\"></p></div>",
        if name == "new" { format!("<ul id=\"changes\">{changes}</ul>") } else { String::new() },
        escaped(text),
    )
}
