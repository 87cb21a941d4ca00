//! Generates the "What if" pages. Each page opens with an answer that is computed at build time. When the
//! reader changes a setting, the WASM module computes a new one.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;
use std::thread;

use ringside::draw::svg::escape_xml;
use ringside::whatif::{
    AllowedValues, Parameter, QUESTIONS, Question, SITE_PLACEHOLDER, SuggestedValue, WhatIfQuery, WhatifError,
};
use serde_json::Value;

use crate::learn::page_layout::{PageHead, PageLayout};
use crate::pack::{self, PackError};
use crate::{plan, questions};

/// Why the "What if" pages could not be generated.
#[derive(Debug, thiserror::Error)]
pub(crate) enum WhatIfPageError {
    #[error(transparent)]
    Whatif(#[from] WhatifError),
    #[error(transparent)]
    File(#[from] PackError),
    #[error("the example of \"Before you merge\": {0}")]
    Example(String),
}

/// Each chart is rendered at two widths, in CSS pixels. The page shows the one that fits.
const WIDE_CHART_WIDTH: f64 = 920.0;
const NARROW_CHART_WIDTH: f64 = 350.0;

const DOWNLOAD_FORMATS: [&str; 3] = ["CSV", "JSON", "SVG"];

/// The ways to share an answer, as (key, label).
const SHARE_FORMATS: [(&str, &str); 4] = [
    ("link", "Link"),
    ("frame", "In a frame, for handbooks and wikis"),
    ("element", "As an element, for your own HTML"),
    ("picture", "As a picture with a link, in Markdown; save the SVG beside your text"),
];

/// Writes `whatif/` into `dist`, the folder of the built web UI.
pub(crate) fn write(dist: &Path, address: Option<&str>) -> Result<(), WhatIfPageError> {
    let index_html = pack::read(&dist.join("index.html"))?;
    let frame = PageLayout::from_index(&index_html, address, "nav-whatif", "whatif");
    let wasm_attrs = wasm_attributes(&index_html);
    let save =
        |name: &str, page: String| pack::write(&dist.join("whatif").join(format!("{name}.html")), page);
    // One thread per question, because some questions simulate hundreds of clusters.
    let headlines = thread::scope(|scope| {
        let (frame, wasm_attrs, save) = (&frame, &wasm_attrs, &save);
        let handles = QUESTIONS.map(|question| {
            scope.spawn(move || {
                let (page, headline) = render_page(question, frame, wasm_attrs)?;
                save(question.name, page)?;
                Ok((question.name, headline))
            })
        });
        let (page, headline) = plan::build_page(frame, wasm_attrs).map_err(WhatIfPageError::Example)?;
        save(plan::NAME, page)?;
        let join = |handle: thread::ScopedJoinHandle<'_, _>| {
            handle.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        };
        let results = handles.into_iter().map(join).chain([Ok((plan::NAME, headline))]);
        results.collect::<Result<BTreeMap<_, _>, WhatIfPageError>>()
    })?;
    Ok(save("index", questions::index_page(&frame, &headlines))?)
}

/// Copies the `data-js` and `data-wasm` attributes from the built `index.html`, with paths relative to
/// `whatif/`.
fn wasm_attributes(index_html: &str) -> String {
    let attribute = |name: &str| {
        let (_, value) = index_html.split_once(&format!("{name}=\""))?;
        Some(format!(" {name}=\"../{}\"", value.split('"').next()?.trim_start_matches("./")))
    };
    ["data-js", "data-wasm"].into_iter().filter_map(attribute).collect()
}

/// Returns the HTML of a question's page, and the headline of its answer.
fn render_page(
    question: &'static Question,
    frame: &PageLayout,
    wasm_attrs: &str,
) -> Result<(String, String), WhatifError> {
    let query = WhatIfQuery::new(question.name)?;
    let answer = query.answer()?;
    let narrow_svg = answer.svg(NARROW_CHART_WIDTH);
    let answer = answer.to_web_json(&query, WIDE_CHART_WIDTH);
    let text = |name: &str| answer[name].as_str().unwrap_or_default();
    let question_links = questions::sidebar_links(question.name);
    let (folded, knobs): (Vec<_>, Vec<_>) = query.settings().partition(|(knob, _)| is_folded(knob));
    let fields = |knobs: &[(&Parameter, &str)]| {
        knobs.iter().map(|(knob, value)| render_field(knob, value)).collect::<String>()
    };
    let mut knobs = fields(&knobs);
    if !folded.is_empty() {
        let _ = write!(
            knobs,
            "<details class=\"more\"><summary>More settings</summary><div>{}</div></details>",
            fields(&folded)
        );
    }
    let marked_row = answer["marked"].as_u64().unwrap_or_default() as usize;
    let link_attribute = answer["link"]
        .as_str()
        .map_or(" hidden".to_owned(), |link| format!(" href=\"../#/simulate?{}\"", escape_xml(link)));
    let main = format!(
        "<main class=\"whatif\" id=\"main\" tabindex=\"-1\" data-question=\"{}\" data-site=\"{SITE_PLACEHOLDER}\"{wasm_attrs}>\
         <nav aria-label=\"Questions\"><h2><a href=\"index.html\">What if…</a></h2><ul>{question_links}</ul>\
         <details><summary>What if {}</summary><ul>{question_links}</ul></details></nav>\
         <section><h1 id=\"headline\" aria-live=\"polite\">{}</h1><p class=\"lead\" id=\"detail\">{}</p>\
         <form id=\"knobs\" class=\"knobs\">{knobs}</form><p class=\"error\" role=\"alert\" id=\"refused\"></p>\
         <div id=\"chart\" tabindex=\"0\" role=\"group\" aria-describedby=\"group\" \
         aria-label=\"Chart: arrow keys go from group to group\">{}{narrow_svg}</div>\
         <p class=\"note\" id=\"group\" aria-live=\"polite\">{}</p>\
         <p class=\"row actions\"><a class=\"button primary\" id=\"watch\"{link_attribute}>Watch it happen</a>\
         <button type=\"button\" id=\"keep\">Compare</button><button type=\"button\" id=\"open-share\">Share…</button>\
         <a class=\"button\" id=\"whole\" href=\"{}.html\">Open in Ringside</a><span class=\"note\" id=\"method\">{}</span></p>\
         <p class=\"row\"><span class=\"note\" role=\"status\" id=\"progress\"></span><button type=\"button\" id=\"stop\" hidden>Stop</button></p>\
         <figure id=\"kept\" hidden></figure>\
         <details id=\"numbers\"><summary>Numbers and files</summary>\
         <p class=\"row\" id=\"files\">{}</p><div class=\"scroller\" tabindex=\"0\" role=\"region\" aria-label=\"Numbers\">{}</div></details></section>{}</main>",
        question.name,
        escape_xml(question.title),
        escape_xml(text("headline")),
        escape_xml(text("detail")),
        text("svg"),
        escape_xml(answer["rows"][marked_row]["says"].as_str().unwrap_or_default()),
        question.name,
        escape_xml(text("method")),
        DOWNLOAD_FORMATS
            .map(|kind| format!("<button type=\"button\" value=\"{}\">{kind}</button>", kind.to_lowercase()))
            .concat(),
        render_table(&answer),
        render_share_dialog(&answer["share"]),
    );
    let file = format!("{}.html", question.name);
    let title = format!("What if {}", question.title);
    let head =
        PageHead { file: &file, title: &title, description: text("headline"), scripts: &["whatif.js"] };
    Ok((frame.render_page(&head, &main), text("headline").to_owned()))
}

/// Renders the share dialog: a snippet with a copy button for each format, and a theme selector for the
/// iframe.
fn render_share_dialog(snippets: &Value) -> String {
    let field = |(key, label): (&str, &str)| {
        let text = escape_xml(snippets[key].as_str().unwrap_or_default());
        format!(
            "<div class=\"field\"><label for=\"share-{key}\">{label}</label><div class=\"row\">\
             <input type=\"text\" class=\"mono\" readonly id=\"share-{key}\" value=\"{text}\">\
             <button type=\"button\" value=\"copy\" aria-label=\"Copy: {label}\">Copy</button></div></div>"
        )
    };
    format!(
        "<dialog id=\"share\" aria-labelledby=\"share-title\" closedby=\"any\">\
         <div class=\"row spread\"><h2 id=\"share-title\">Share this answer</h2><button type=\"button\" value=\"close\">Close</button></div>{}\
         <div class=\"field\"><label for=\"share-theme\">Colours of the frame</label><select id=\"share-theme\"><option value=\"light\">Light</option>\
         <option value=\"dark\">Dark</option><option value=\"\">As the reader’s system</option></select></div>\
         <p class=\"note\">The element works where this site lets others read its files (Access-Control-Allow-Origin). The frame always does.</p>\
         <p class=\"row\"><button type=\"button\" value=\"svg\">Save the SVG</button><span class=\"note\" role=\"status\" id=\"shared\"></span></p></dialog>",
        SHARE_FORMATS.map(field).concat()
    )
}

/// Free-text settings that are empty by default are rarely needed, so they go under "More settings".
fn is_folded(knob: &Parameter) -> bool {
    matches!(knob.choice, AllowedValues::Text { .. }) && knob.default.is_empty()
}

/// Longer ranges get a number field, because the steps of a slider would be too small to hit.
const MAX_SLIDER_STEPS: usize = 20;
/// Each of these counts gets a button. Any other can be typed in.
const INGESTER_PRESETS: [usize; 5] = [3, 6, 10, 30, 100];

/// Renders the control for a setting: buttons for a few values, a slider for a short range, otherwise an
/// input or a drop-down list.
fn render_field(knob: &Parameter, value: &str) -> String {
    let (name, label) = (knob.name, escape_xml(knob.label));
    let choices = match knob.choice {
        AllowedValues::OneOf(values) if knob.offered.is_empty() => values,
        _ => knob.offered,
    };
    if !choices.is_empty() {
        let option = |choice: &&str| {
            let checked = if *choice == value { " checked" } else { "" };
            let caption =
                if name == "zones" && *choice == "0" { "none".into() } else { choice.replace('_', " ") };
            format!(
                "<label><input type=\"radio\" name=\"{name}\" value=\"{choice}\"{checked}><span>{caption}</span></label>"
            )
        };
        let options = choices.iter().map(option).collect::<String>();
        return format!(
            "<fieldset><legend>{label}</legend><div class=\"segments\">{options}</div></fieldset>"
        );
    }
    match knob.choice {
        AllowedValues::Number(min, max) if max - min > MAX_SLIDER_STEPS => {
            let sizes =
                INGESTER_PRESETS.iter().filter(|size| name == "ingesters" && (min..=max).contains(*size));
            let sizes = sizes.map(|size| {
                let pressed = size.to_string() == value;
                format!("<button type=\"button\" value=\"{size}\" aria-pressed=\"{pressed}\">{size}</button>")
            });
            format!(
                "<fieldset class=\"sizes\"><legend>{label}</legend><div class=\"segments\">{}\
                 <input type=\"number\" name=\"{name}\" min=\"{min}\" max=\"{max}\" value=\"{value}\" aria-label=\"{label}\"></div></fieldset>",
                sizes.collect::<String>()
            )
        }
        AllowedValues::Number(min, max) => format!(
            "<label class=\"slider\">{label} <output>{value}</output><input type=\"range\" name=\"{name}\" min=\"{min}\" max=\"{max}\" value=\"{value}\"></label>"
        ),
        AllowedValues::Text { offers } => {
            let offers = offers();
            if offers.is_empty() {
                return format!(
                    "<label>{label}<input type=\"text\" class=\"mono\" name=\"{name}\" value=\"{}\" spellcheck=\"false\"></label>",
                    escape_xml(value)
                );
            }
            let option = |offer: &SuggestedValue| {
                let selected = if offer.value == value { " selected" } else { "" };
                let (value, caption) = (escape_xml(&offer.value), escape_xml(&offer.words));
                format!(
                    "<option value=\"{value}\" data-values=\"{}\"{selected}>{caption}</option>",
                    offer.values
                )
            };
            let options = offers.iter().map(option).collect::<String>();
            format!("<label>{label}<select name=\"{name}\">{options}</select></label>")
        }
        AllowedValues::OneOf(_) => String::new(),
    }
}

fn render_table(answer: &Value) -> String {
    let rows = answer["rows"].as_array().map_or(&[][..], Vec::as_slice);
    let metrics = |row: &Value| row["metrics"].as_array().cloned().unwrap_or_default();
    // Some metrics only exist where something failed. The longest row names them all.
    let header_metrics = rows.iter().map(metrics).max_by_key(Vec::len).unwrap_or_default();
    let mut html = format!(
        "<table><thead><tr><th scope=\"col\">{}</th>",
        escape_xml(answer["axis"].as_str().unwrap_or_default())
    );
    for metric in &header_metrics {
        let _ = write!(
            html,
            "<th scope=\"col\">{}</th>",
            metric[0].as_str().unwrap_or_default().replace('_', " ")
        );
    }
    html.push_str("</tr></thead><tbody>");
    for (index, row) in rows.iter().enumerate() {
        let text = |name: &str| escape_xml(row[name].as_str().unwrap_or_default());
        let current = if answer["marked"] == index { " aria-current=\"true\"" } else { "" };
        let _ =
            write!(html, "<tr data-says=\"{}\"{current}><th scope=\"row\">{}</th>", text("says"), text("at"));
        for metric in metrics(row) {
            let _ = write!(html, "<td>{:.4}</td>", metric[1].as_f64().unwrap_or_default());
        }
        html.push_str("</tr>");
    }
    html + "</tbody></table>"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_contains_its_answer_and_the_wasm_path() {
        let index = "<script src=\"./start.js\" data-js=\"./a-1.js\" data-wasm=\"./a-1_bg.wasm\"></script><header></header>";
        let frame = PageLayout::from_index(index, None, "nav-whatif", "whatif");
        let (page, _) = render_page(QUESTIONS[0], &frame, &wasm_attributes(index)).unwrap();
        assert!(page.contains("1 stream in 15") && page.contains("data-wasm=\"../a-1_bg.wasm\""), "{page}");
        assert!(page.contains("<svg") && page.contains("aria-current=\"page\">I lose ingesters?"), "{page}");
    }
}
