//! Writes the pages of "What if". Each opens with an answer computed here; its settings ask the application for
//! others.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;
use std::thread;

use ringside::draw::svg::escaped;
use ringside::whatif::{Asked, Choice, Knob, Offer, QUESTIONS, Question, SITE, WhatifError};
use serde_json::Value;

use crate::learn::page_layout::{Frame, Head};
use crate::pack::{self, PackError};
use crate::{plan, questions};

/// Why a page has no answer.
#[derive(Debug, thiserror::Error)]
pub(crate) enum AnswerError {
    #[error(transparent)]
    Whatif(#[from] WhatifError),
    #[error(transparent)]
    File(#[from] PackError),
    #[error("the example of \"Before you merge\": {0}")]
    Example(String),
}

/// The widths of the two charts in CSS pixels. The page shows the one that fits.
const WIDE: f64 = 920.0;
const NARROW: f64 = 350.0;

/// The formats in which an answer can be saved.
const FILES: [&str; 3] = ["CSV", "JSON", "SVG"];

/// The forms in which an answer can be shared, with what each is for.
const FORMS: [(&str, &str); 4] = [
    ("link", "Link"),
    ("frame", "In a frame, for handbooks and wikis"),
    ("element", "As an element, for your own HTML"),
    ("picture", "As a picture with a link, in Markdown; save the SVG beside your text"),
];

/// Writes `whatif/` into the folder of a built page.
pub(crate) fn write(dist: &Path, address: Option<&str>) -> Result<(), AnswerError> {
    let text = pack::read(&dist.join("index.html"))?;
    let frame = Frame::of(&text, address, "nav-whatif", "whatif");
    let program = program(&text);
    let save =
        |name: &str, page: String| pack::write(&dist.join("whatif").join(format!("{name}.html")), page);
    // Some of them run hundreds of clusters.
    let answers = thread::scope(|scope| {
        let (frame, program, save) = (&frame, &program, &save);
        let asked = QUESTIONS.map(|question| {
            scope.spawn(move || {
                let (page, headline) = page(question, frame, program)?;
                save(question.name, page)?;
                Ok((question.name, headline))
            })
        });
        let (page, headline) = plan::page(frame, program).map_err(AnswerError::Example)?;
        save(plan::NAME, page)?;
        let join = |page: thread::ScopedJoinHandle<'_, _>| {
            page.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        };
        let answers = asked.into_iter().map(join).chain([Ok((plan::NAME, headline))]);
        answers.collect::<Result<BTreeMap<_, _>, AnswerError>>()
    })?;
    Ok(save("index", questions::index(&frame, &answers))?)
}

/// Where the application's program is: the attributes that its script tag has in the built page.
fn program(index: &str) -> String {
    let attribute = |name: &str| {
        let (_, value) = index.split_once(&format!("{name}=\""))?;
        Some(format!(" {name}=\"../{}\"", value.split('"').next()?.trim_start_matches("./")))
    };
    ["data-js", "data-wasm"].into_iter().filter_map(attribute).collect()
}

/// The page of a question, and its answer in a sentence.
fn page(question: &'static Question, frame: &Frame, program: &str) -> Result<(String, String), WhatifError> {
    let asked = Asked::new(question.name)?;
    let answer = asked.answer()?;
    let narrow = answer.svg(NARROW);
    let answer = answer.for_page(&asked, WIDE);
    let text = |name: &str| answer[name].as_str().unwrap_or_default();
    let questions = questions::links(question.name);
    let (more, knobs): (Vec<_>, Vec<_>) = asked.settings().partition(|(knob, _)| is_folded(knob));
    let fields =
        |knobs: &[(&Knob, &str)]| knobs.iter().map(|(knob, value)| field(knob, value)).collect::<String>();
    let mut knobs = fields(&knobs);
    if !more.is_empty() {
        let _ = write!(
            knobs,
            "<details class=\"more\"><summary>More settings</summary><div>{}</div></details>",
            fields(&more)
        );
    }
    let marked = answer["marked"].as_u64().unwrap_or_default() as usize;
    let link = answer["link"]
        .as_str()
        .map_or(" hidden".to_owned(), |link| format!(" href=\"../#/simulate?{}\"", escaped(link)));
    let main = format!(
        "<main class=\"whatif\" id=\"main\" tabindex=\"-1\" data-question=\"{}\" data-site=\"{SITE}\"{program}>\
         <nav aria-label=\"Questions\"><h2><a href=\"index.html\">What if\u{2026}</a></h2><ul>{questions}</ul>\
         <details><summary>What if {}</summary><ul>{questions}</ul></details></nav>\
         <section><h1 id=\"headline\" aria-live=\"polite\">{}</h1><p class=\"lead\" id=\"detail\">{}</p>\
         <form id=\"knobs\" class=\"knobs\">{knobs}</form><p class=\"error\" role=\"alert\" id=\"refused\"></p>\
         <div id=\"chart\" tabindex=\"0\" role=\"group\" aria-describedby=\"group\" \
         aria-label=\"Chart: arrow keys go from group to group\">{}{narrow}</div>\
         <p class=\"note\" id=\"group\" aria-live=\"polite\">{}</p>\
         <p class=\"row actions\"><a class=\"button primary\" id=\"watch\"{link}>Watch it happen</a>\
         <button type=\"button\" id=\"keep\">Compare</button><button type=\"button\" id=\"open-share\">Share\u{2026}</button>\
         <a class=\"button\" id=\"whole\" href=\"{}.html\">Open in Ringside</a><span class=\"note\" id=\"method\">{}</span></p>\
         <p class=\"row\"><span class=\"note\" role=\"status\" id=\"progress\"></span><button type=\"button\" id=\"stop\" hidden>Stop</button></p>\
         <figure id=\"kept\" hidden></figure>\
         <details id=\"numbers\"><summary>Numbers and files</summary>\
         <p class=\"row\" id=\"files\">{}</p><div class=\"scroller\" tabindex=\"0\" role=\"region\" aria-label=\"Numbers\">{}</div></details></section>{}</main>",
        question.name,
        escaped(question.title),
        escaped(text("headline")),
        escaped(text("detail")),
        text("svg"),
        escaped(answer["rows"][marked]["says"].as_str().unwrap_or_default()),
        question.name,
        escaped(text("method")),
        FILES
            .map(|kind| format!("<button type=\"button\" value=\"{}\">{kind}</button>", kind.to_lowercase()))
            .concat(),
        table(&answer),
        share(&answer["share"]),
    );
    let file = format!("{}.html", question.name);
    let title = format!("What if {}", question.title);
    let head = Head { file: &file, title: &title, description: text("headline"), scripts: &["whatif.js"] };
    Ok((frame.page(&head, &main), text("headline").to_owned()))
}

/// The texts that other pages take, each with a button that copies it, and the colours of the frame.
fn share(texts: &Value) -> String {
    let field = |(form, label): (&str, &str)| {
        let text = escaped(texts[form].as_str().unwrap_or_default());
        format!(
            "<div class=\"field\"><label for=\"share-{form}\">{label}</label><div class=\"row\">\
             <input type=\"text\" class=\"mono\" readonly id=\"share-{form}\" value=\"{text}\">\
             <button type=\"button\" value=\"copy\" aria-label=\"Copy: {label}\">Copy</button></div></div>"
        )
    };
    format!(
        "<dialog id=\"share\" aria-labelledby=\"share-title\" closedby=\"any\">\
         <div class=\"row spread\"><h2 id=\"share-title\">Share this answer</h2><button type=\"button\" value=\"close\">Close</button></div>{}\
         <div class=\"field\"><label for=\"share-theme\">Colours of the frame</label><select id=\"share-theme\"><option value=\"light\">Light</option>\
         <option value=\"dark\">Dark</option><option value=\"\">As the reader\u{2019}s system</option></select></div>\
         <p class=\"note\">The element works where this site lets others read its files (Access-Control-Allow-Origin). The frame always does.</p>\
         <p class=\"row\"><button type=\"button\" value=\"svg\">Save the SVG</button><span class=\"note\" role=\"status\" id=\"shared\"></span></p></dialog>",
        FORMS.map(field).concat()
    )
}

/// Settings that are empty at first are for few readers, so they go under "More settings".
fn is_folded(knob: &Knob) -> bool {
    matches!(knob.choice, Choice::Text { .. }) && knob.default.is_empty()
}

/// A slider has no more steps than a hand can tell apart.
const MOST_STEPS: usize = 20;
/// Numbers of ingesters with a button each; any other can be typed.
const SIZES: [usize; 5] = [3, 6, 10, 30, 100];

/// A knob: buttons for a few values, a slider for a short range, a field for anything.
fn field(knob: &Knob, value: &str) -> String {
    let (name, label) = (knob.name, escaped(knob.label));
    let offered = match knob.choice {
        Choice::OneOf(values) if knob.offered.is_empty() => values,
        _ => knob.offered,
    };
    if !offered.is_empty() {
        let option = |offer: &&str| {
            let checked = if *offer == value { " checked" } else { "" };
            let words =
                if name == "zones" && *offer == "0" { "none".into() } else { offer.replace('_', " ") };
            format!(
                "<label><input type=\"radio\" name=\"{name}\" value=\"{offer}\"{checked}><span>{words}</span></label>"
            )
        };
        let options = offered.iter().map(option).collect::<String>();
        return format!(
            "<fieldset><legend>{label}</legend><div class=\"segments\">{options}</div></fieldset>"
        );
    }
    match knob.choice {
        Choice::Number(from, to) if to - from > MOST_STEPS => {
            let sizes = SIZES.iter().filter(|size| name == "ingesters" && (from..=to).contains(*size));
            let sizes = sizes.map(|size| {
                let pressed = size.to_string() == value;
                format!("<button type=\"button\" value=\"{size}\" aria-pressed=\"{pressed}\">{size}</button>")
            });
            format!(
                "<fieldset class=\"sizes\"><legend>{label}</legend><div class=\"segments\">{}\
                 <input type=\"number\" name=\"{name}\" min=\"{from}\" max=\"{to}\" value=\"{value}\" aria-label=\"{label}\"></div></fieldset>",
                sizes.collect::<String>()
            )
        }
        Choice::Number(from, to) => format!(
            "<label class=\"slider\">{label} <output>{value}</output><input type=\"range\" name=\"{name}\" min=\"{from}\" max=\"{to}\" value=\"{value}\"></label>"
        ),
        Choice::Text { offers } => {
            let offers = offers();
            if offers.is_empty() {
                return format!(
                    "<label>{label}<input type=\"text\" class=\"mono\" name=\"{name}\" value=\"{}\" spellcheck=\"false\"></label>",
                    escaped(value)
                );
            }
            let option = |offer: &Offer| {
                let chosen = if offer.value == value { " selected" } else { "" };
                let (value, words) = (escaped(&offer.value), escaped(&offer.words));
                format!("<option value=\"{value}\" data-values=\"{}\"{chosen}>{words}</option>", offer.values)
            };
            let options = offers.iter().map(option).collect::<String>();
            format!("<label>{label}<select name=\"{name}\">{options}</select></label>")
        }
        Choice::OneOf(_) => String::new(),
    }
}

fn table(answer: &Value) -> String {
    let rows = answer["rows"].as_array().map_or(&[][..], Vec::as_slice);
    let metrics = |row: &Value| row["metrics"].as_array().cloned().unwrap_or_default();
    // Some metrics only exist where something failed. The longest row names them all.
    let names = rows.iter().map(metrics).max_by_key(Vec::len).unwrap_or_default();
    let mut html = format!(
        "<table><thead><tr><th scope=\"col\">{}</th>",
        escaped(answer["axis"].as_str().unwrap_or_default())
    );
    for metric in &names {
        let _ = write!(
            html,
            "<th scope=\"col\">{}</th>",
            metric[0].as_str().unwrap_or_default().replace('_', " ")
        );
    }
    html.push_str("</tr></thead><tbody>");
    for (place, row) in rows.iter().enumerate() {
        let text = |name: &str| escaped(row[name].as_str().unwrap_or_default());
        let current = if answer["marked"] == place { " aria-current=\"true\"" } else { "" };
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
    fn a_page_opens_with_its_answer_and_knows_where_the_program_is() {
        let index = "<script src=\"./start.js\" data-js=\"./a-1.js\" data-wasm=\"./a-1_bg.wasm\"></script><header></header>";
        let frame = Frame::of(index, None, "nav-whatif", "whatif");
        let (page, _) = page(QUESTIONS[0], &frame, &program(index)).unwrap();
        assert!(page.contains("1 stream in 15") && page.contains("data-wasm=\"../a-1_bg.wasm\""), "{page}");
        assert!(page.contains("<svg") && page.contains("aria-current=\"page\">I lose ingesters?"), "{page}");
    }
}
