//! Collects the texts that the search in the site's header ranks. `public/ranking.js` reads them.

mod sections;

use ringside::doctor::logs::catalogue::Catalogue;
use ringside::drill::{Difficulty, DrillSet};
use sections::{between, unescape};
use serde_json::{Value, json};

use super::OutputFile;
use super::errors::index::MESSAGES_FILE;
use super::errors::prose::message_text;
use super::gallery::{GALLERY_FILE, Gallery};
use super::glossary::GLOSSARY_FILE;
use crate::questions;

/// `address` is relative to `learn/`. The first line of `text` is the preview.
fn item(kind: &str, [title, address, subtitle, text]: [&str; 4]) -> Value {
    json!([title, address, subtitle, text.trim(), kind].map(|field| field.replace('`', "")))
}

pub(super) fn build_index<'f>(files: impl Iterator<Item = &'f OutputFile>, gallery: &Gallery) -> String {
    let mut items: Vec<_> = files.flat_map(page_items).collect();
    for question in gallery.questions() {
        let address = format!("../#/simulate?scenario={}", question.preview.scenario);
        let text = format!("{} {}", question.answer, question.description);
        items.push(item("Scenario", [&question.text, &address, "", &text]));
    }
    let catalogue = Catalogue::embedded();
    for entry in &catalogue.entries {
        let (kind, address) = match catalogue.page_of(&entry.id) {
            Some(page) => ("Error", format!("../errors/{page}.html")),
            None => ("Message", format!("{MESSAGES_FILE}#{}", entry.id.to_lowercase())),
        };
        items.push(item(kind, [&message_text(entry), &address, &entry.title, &entry.why]));
    }

    // The web UI has no text until it runs.
    let drills = format!("../#/drill?{}", DrillSet::first(Difficulty::ALL[0]).to_query_string());
    items.extend([
        item("Page", ["Drills", &drills, "", "Practice on-call incidents, alone or with your team."]),
        item("Page", ["Simulate", "../#/simulate", "", "Break a cluster in the simulator."]),
        item("Page", ["My cluster", "../#/cluster", "", "Check a log, a configuration or a ring."]),
    ]);
    Value::from(items).to_string()
}

fn page_items(OutputFile { path, content }: &OutputFile) -> Vec<Value> {
    let (folder, file) = path.split_once('/').unwrap_or_default();
    let (kind, headings): (_, &[_]) = match (folder, file) {
        // What these lists lead to has its own items.
        ("learn", "index.html" | MESSAGES_FILE | GALLERY_FILE) => return Vec::new(),
        ("learn", GLOSSARY_FILE) => ("Glossary", &["h1", "h2", "dt"]),
        ("learn", _) => ("Learn", &["h1", "h2", "h3"]),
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
    let rest = sections.map(|section| {
        let fragment = section.anchor.map(|anchor| format!("#{anchor}")).unwrap_or_default();
        item(kind, [&section.heading, &format!("{address}{fragment}"), name, &section.text])
    });
    [first].into_iter().chain(rest).collect()
}
