//! Collects the texts that the search in the site's header ranks. `public/scripts/ranking.js` reads them.

mod sections;

use ringside_doctor::logs::catalogue::{Catalogue, CatalogueEntry};
use ringside_engine::base::markdown::{TextSpan, parse_spans};
use ringside_whatif::cluster::examples::Example;
use ringside_whatif::experiment::presets::PRESETS;
use sections::{between, unescape};
use serde_json::{Value, json};

use super::OutputFile;
use super::errors::address_of;
use super::errors::index::MESSAGES_FILE;
use super::errors::prose::message_text;
use super::gallery::{GALLERY_FILE, Gallery};
use super::glossary::GLOSSARY_FILE;
use super::path::PATH;
use crate::questions;

/// An essay's headings tell a story, and say little out of their order. These titles name the subject instead.
pub(super) fn search_titles() -> impl Iterator<Item = (&'static str, &'static str)> {
    include_str!("../../../../../../content/search-titles.txt")
        .lines()
        .filter_map(|line| line.split_once(" -> "))
}

/// What people type before they know the answer's words. A line names its items by address or by title.
fn keywords_for(title: &str, address: &str) -> &'static str {
    include_str!("../../../../../../content/search-keywords.txt")
        .lines()
        .filter_map(|line| line.split_once(" -> "))
        .find(|&(target, _)| target == title || target == address.trim_start_matches("../"))
        .map_or("", |(_, keywords)| keywords)
}

/// `address` is relative to `learn/`. The first line of `text` is the preview.
fn item(kind: &str, [title, address, subtitle, text]: [&str; 4]) -> Value {
    let keywords = keywords_for(title, address);
    json!([title, address, subtitle, text.trim(), kind, keywords].map(|field| field.replace('`', "")))
}

/// `tables` has the page of each example's survival table.
pub(super) fn build_index<'f>(
    files: impl Iterator<Item = &'f OutputFile>,
    tables: &[(&Example, String)],
    gallery: &Gallery,
) -> String {
    let mut items: Vec<_> = files.flat_map(page_items).collect();
    items.extend(tables.iter().flat_map(|(example, page)| row_items(example, page)));
    for preset in &PRESETS {
        let address = format!("../whatif/try.html?preset={}", preset.name);
        let text =
            format!("{} See the same with and without a change of {}.", preset.story, preset.setting());
        items.push(item(
            "What if",
            [preset.question, &address, &format!("{}: {}", questions::TRY_TITLE, preset.setting()), &text],
        ));
    }
    for question in gallery.questions() {
        let address = format!("../#/simulate?scenario={}", question.preview.scenario);
        let text = format!("{} {}", question.answer, question.description);
        items.push(item("Scenario", [&question.text, &address, "", &text]));
    }
    let catalogue = Catalogue::embedded();
    for entry in &catalogue.entries {
        let (kind, address) = match catalogue.page_of(&entry.id) {
            Some(page) => ("Error", address_of(page)),
            None => ("Message", format!("{MESSAGES_FILE}#{}", entry.id.to_lowercase())),
        };
        items.push(item(kind, [&message_text(entry), &address, &entry.title, &describe_message(entry)]));
    }

    // The tour and the web UI have no text until they run.
    let [tour, .., drill, _] = &PATH;
    items.extend([
        item("Page", [tour.title, &tour.address(), "", tour.summary]),
        item("Page", ["Drills", &drill.address(), "", "Practice on-call incidents, alone or with your team."]),
        item("Page", ["Simulate", "../#/simulate", "", "Break a cluster in the simulator."]),
        item("Page", ["My cluster", "../#/cluster", "", "Check a log, a configuration or a ring."]),
        item(
            "Page",
            ["Embed", "../embed/index.html", "", "Put a running cluster into your own docs or wiki, or download an incident as a storyboard image."],
        ),
    ]);
    Value::from(items).to_string()
}

/// Some causes are only named in the advice. That comes after the preview, and without its commands.
fn describe_message(entry: &CatalogueEntry) -> String {
    // A runbook is found on its page.
    let has_runbook = Catalogue::embedded().page_of(&entry.id).is_some();
    let advice = if has_runbook { String::new() } else { format!("{} {}", entry.check, entry.fix) };
    let words = parse_spans(&advice).into_iter().filter_map(|span| match span {
        TextSpan::Words(words) => Some(words),
        TextSpan::Code(_) => None,
    });
    format!("{}\n{}", entry.why, words.collect::<String>())
}

/// An item for each event that can happen to the example. Its preview names the example, for which alone it holds.
pub(super) fn row_items(example: &Example, page: &str) -> Vec<Value> {
    let to_item = |row: &str| {
        let (number, _) = row.split_once('"')?;
        let address = format!("../whatif/{}.html#event-{number}", example.page);
        let title = unescape(between(row, "<strong>", "</strong>")?);
        let explanation = unescape(between(row, " title=\"", "\"")?);
        let text = format!("{}: {explanation}", example.title);
        Some(item("What if", [&title, &address, questions::FRONT_TITLE, &text]))
    };
    page.split(" id=\"event-").skip(1).filter_map(to_item).collect()
}

fn page_items(OutputFile { path, content }: &OutputFile) -> Vec<Value> {
    let (folder, file) = path.split_once('/').unwrap_or_default();
    let (kind, headings): (_, &[_]) = match (folder, file) {
        // What these lists lead to has its own items.
        ("learn", "index.html" | MESSAGES_FILE | GALLERY_FILE) => return Vec::new(),
        ("whatif", "try.html") => {
            return vec![item(
                "Page",
                [
                    questions::TRY_TITLE,
                    "../whatif/try.html",
                    "",
                    "Run the same events on your cluster with and without a change.",
                ],
            )];
        }
        ("learn", GLOSSARY_FILE) => ("Glossary", &["h1", "h2", "dt"]),
        ("learn", "about.html") => ("About", &["h1", "h2"]),
        ("learn", _) => ("Learn", &["h1", "h2", "h3", "h4"]),
        ("errors", _) => ("Error", &["h1"]),
        // Its other headings are findings about an example.
        ("whatif", "plan.html") => ("What if", &["h1"]),
        ("whatif", _) => ("What if", &["h1", "h2"]),
        _ => ("Manual", &["h1", "h2", "h3"]),
    };
    let mut sections = sections::split(content, headings).into_iter();
    let Some(top) = sections.next() else { return Vec::new() };
    let title = unescape(between(content, "<title>", " · Ringside<").unwrap_or_default());
    let address = format!("../{path}");

    // The heading of a What if page is only the answer for its example.
    let short_title = questions::short_title(file.trim_end_matches(".html"));
    let name = if folder == "whatif" { short_title } else { &top.heading };
    let first = match folder {
        "whatif" => item(kind, [&title, &address, name, &format!("{}{}", top.heading, top.text)]),
        "learn" => item(kind, [name, &address, &title, &top.text]),
        _ => item(kind, [name, &address, "", &top.text]),
    };
    // The rows of the survival table have items of their own.
    let rest = sections.filter(|section| section.heading != questions::EXAMPLE_TITLE).map(|section| {
        let fragment = section.anchor.map(|anchor| format!("#{anchor}")).unwrap_or_default();
        let address = format!("{address}{fragment}");
        match search_titles().find(|(target, _)| address.ends_with(target)) {
            Some((_, title)) => item(kind, [title, &address, &section.heading, &section.text]),
            None => item(kind, [&section.heading, &address, name, &section.text]),
        }
    });
    [first].into_iter().chain(rest).collect()
}
