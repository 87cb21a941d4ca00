//! Builds the index for the search in the site's header. `public/search.js` reads it.

use std::collections::BTreeSet;

use ringside::base::text::capitalize;
use ringside::doctor::logs::catalogue::Catalogue;
use ringside::drill::{Difficulty, DrillSet};
use serde_json::{Value, json};

use super::errors::ErrorPage;
use super::errors::index::MESSAGES_FILE;
use super::errors::prose::message_text;
use super::gallery::Gallery;
use super::glossary::GLOSSARY_FILE;
use super::html::{Glossary, anchor_id, heading_text};
use super::lesson::Lesson;
use super::manual::Manual;
use crate::questions;

/// The pages that no other list has: title, address, subtitle and further words.
const OTHER_PAGES: [[&str; 4]; 7] = [
    [
        "Prometheus alerts for the ring",
        "alerts.html",
        "Rules and runbooks",
        "PrometheusRule monitoring LokiRingPushesFailing LokiRingQueriesFailing LokiRingSplit \
         LokiRingHeartbeatsStopped LokiRingNoSpare",
    ],
    ["Simulate", "../#/simulate", "Break a simulated cluster", "simulator kill pod cut network own"],
    [
        "My cluster",
        "../#/cluster",
        "Check a log, a configuration or a ring",
        "paste connect live doctor config",
    ],
    ["Embed a figure in your docs", "about.html#in-your-docs", "About Ringside", "iframe element share"],
    [
        "The command line",
        "about.html#on-the-command-line",
        "About Ringside",
        "cli install check terminal kubectl",
    ],
    [
        "How Ringside is checked against Loki",
        "about.html#checked-against-loki",
        "About Ringside",
        "accuracy trust",
    ],
    ["Source code and licence", "about.html#source", "About Ringside", "repository github license privacy"],
];

/// `address` is relative to `learn/`. `further_text` is searched but not shown, so each of its words is only
/// needed once.
fn item(kind: &str, [title, address, subtitle, further_text]: [&str; 4]) -> Value {
    let lowercase = further_text.to_lowercase();
    let words = lowercase.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|word| word.len() > 2);
    let words: Vec<_> = words.collect::<BTreeSet<_>>().into_iter().collect();
    json!([title.replace('`', ""), address, subtitle.replace('`', ""), words.join(" "), kind])
}

pub(super) fn build_index(
    lessons: &[Lesson],
    errors: &[ErrorPage],
    glossary: &Glossary,
    gallery: &Gallery,
    manual: &Manual,
) -> String {
    let mut items = Vec::new();
    for page in errors {
        let address = format!("../errors/{}", page.file_name());
        items.push(item("Error", [&page.message, &address, &page.entries[0].title, ""]));
        items.extend(
            page.entries
                .iter()
                .map(|entry| item("Error", [&message_text(entry), &address, &entry.title, ""])),
        );
    }
    for lesson in lessons {
        items
            .push(item("Lesson", [&lesson.heading, &lesson.file_name(), &lesson.title, &lesson.description]));
        for (heading, text) in &lesson.step_texts {
            let address = format!("{}#{}", lesson.file_name(), anchor_id(heading));
            items.push(item("Lesson", [heading_text(heading), &address, &lesson.heading, text]));
            if lesson.is_essay {
                // An essay sets a term in bold where it explains it.
                let terms = text.split("**").skip(1).step_by(2);
                items.extend(
                    terms.map(|term| item("Lesson", [&capitalize(term), &address, &lesson.heading, ""])),
                );
            }
        }
    }
    for (term, definition) in glossary {
        items.push(item(
            "Glossary",
            [term, &format!("{GLOSSARY_FILE}#{}", anchor_id(term)), "", &definition.0],
        ));
    }
    for name in questions::names() {
        let title = format!("What if {}", questions::title(name));
        items.push(item(
            "What if",
            [
                &title,
                &format!("../whatif/{name}.html"),
                questions::short_title(name),
                questions::search_words(name),
            ],
        ));
    }
    for question in gallery.questions() {
        let address = format!("../#/simulate?scenario={}", question.preview.scenario);
        items.push(item("Scenario", [&question.text, &address, question.answer, &question.description]));
    }
    for level in Difficulty::ALL {
        let address = format!("../#/drill?{}", DrillSet::first(level).to_query_string());
        let words = "practice exercise training on-call incident team workshop quiz";
        items.push(item(
            "Drill",
            [&format!("Drills, level {level}"), &address, "Could you handle this at night?", words],
        ));
    }
    for line in include_str!("../../../../content/answers.txt").lines().filter(|line| !line.starts_with('#'))
    {
        if let [title, address, subtitle, words] = line.split(" | ").collect::<Vec<_>>()[..] {
            items.push(item("Answer", [title, address, subtitle, words]));
        }
    }
    items.extend(OTHER_PAGES.map(|page| item("Page", page)));
    for page in &manual.pages {
        for section in &page.sections {
            let address = format!("../manual/{}#{}", page.file_name, section.anchor);
            items.push(item("Manual", [&section.heading, &address, page.title(), &section.text]));
        }
    }
    let catalogue = Catalogue::embedded();
    for entry in catalogue.entries.iter().filter(|entry| catalogue.page_of(&entry.id).is_none()) {
        let address = format!("{MESSAGES_FILE}#{}", entry.id.to_lowercase());
        items.push(item("Message", [&message_text(entry), &address, &entry.title, ""]));
    }
    Value::from(items).to_string()
}
