//! Renders the list pages (lessons, glossary, Loki's messages), the search index and the site map.

use std::fmt::Write as _;

use ringside::base::text::join_sentences;
use ringside::doctor::logs::catalogue::{Catalogue, CatalogueEntry, Rating};
use serde_json::json;

use super::gallery::{self, Gallery};
use super::html::{Glossary, anchor_id, escape_xml, heading_text};
use super::lesson::Lesson;
use super::page_layout::{PageHead, PageLayout};
use crate::{pictures, questions};

/// The page at `learn/`.
pub(super) fn index_page(layout: &PageLayout, lessons: &[Lesson]) -> String {
    let item = |lesson: &Lesson| {
        format!(
            "<li>{4}<a href=\"{0}.html\" data-lesson=\"{0}\"><span>{1}</span> <span class=\"note\">{2} min</span></a><p class=\"note\">{3}</p></li>",
            lesson.name,
            escape_xml(&lesson.heading),
            escape_xml(&lesson.minutes),
            escape_xml(&lesson.description),
            pictures::thumbnail_html(&lesson.name)
        )
    };
    let list =
        |predicate: &dyn Fn(&&Lesson) -> bool| lessons.iter().filter(predicate).map(item).collect::<String>();
    let main = format!(
        "<main class=\"lessons\" id=\"main\" tabindex=\"-1\"><h1>How the ring works</h1><form \
         class=\"search\" role=\"search\"><label for=\"search\">A word, or a message from your \
         log</label><input id=\"search\" type=\"search\" autocomplete=\"off\" spellcheck=\"false\"><ul \
         id=\"found\" aria-live=\"polite\"></ul></form><div class=\"paths\"><section><h2>It’s 03:00, \
         and Loki reports errors</h2><ol>{}</ol></section><section><h2>When you have \
         time</h2><ol>{}</ol><p><a href=\"../#/drill\">Drills: could you handle this at \
         night?</a></p></section><section><h2>Reference</h2><ul><li><a href=\"{gallery}\">Scenarios, by \
         question</a></li><li><a href=\"messages.html\">What Loki logs, and what it \
         means</a></li><li><a href=\"words.html\">Glossary</a></li></ul></section></div></main>",
        list(&|lesson| lesson.is_urgent),
        list(&|lesson| !lesson.is_urgent),
        gallery = gallery::GALLERY_FILE,
    );
    let head = PageHead {
        file: "index.html",
        title: "How the hash ring of Loki works",
        description: "Short lessons with clusters that you can break: the errors at start, who keeps your logs, what you can lose.",
        scripts: &["search.js"],
    };
    layout.render_page(&head, &main)
}

pub(super) fn glossary(layout: &PageLayout, glossary: &Glossary) -> String {
    let item = |(term, definition): (&String, &String)| {
        format!("<section id=\"{}\"><h2>{}</h2>{definition}</section>", anchor_id(term), escape_xml(term))
    };
    let main = format!(
        "<main class=\"list\" id=\"main\" tabindex=\"-1\"><h1>Glossary</h1>{}</main>",
        glossary.iter().map(item).collect::<String>()
    );
    let head = PageHead {
        file: "words.html",
        title: "Glossary of Loki's hash ring",
        description: "Ring, token, heartbeat, gossip, ACTIVE, UNHEALTHY and the other words around Loki's hash ring, in a sentence or two each.",
        scripts: &[],
    };
    layout.render_page(&head, &main)
}

/// The CSS class and the label for a message's rating.
const fn rating_badge(rating: Rating) -> (&'static str, &'static str) {
    match rating {
        Rating::Harmless => ("soft", "Harmless"),
        Rating::Look => ("soft", "Usually harmless: check"),
        Rating::Wait => ("warn", "Wait"),
        Rating::Act => ("bad", "Act"),
        Rating::Secondary => ("warn", "Find the cause"),
    }
}

/// An entry's first pattern, without the `^` and `$` anchors.
fn message_text(entry: &CatalogueEntry) -> &str {
    entry.patterns[0].trim_start_matches('^').trim_end_matches('$')
}

/// A page with every message of the catalogue. What a message means in a log also depends on the lines around it.
pub(super) fn messages_page(layout: &PageLayout) -> String {
    let item = |entry: &CatalogueEntry| {
        let (class, label) = rating_badge(entry.verdict);
        let advice = [entry.check.as_str(), &entry.fix].into_iter().chain(entry.avoid.as_deref());
        let advice = join_sentences(advice);
        let scenario_link = entry
            .scenario
            .as_ref()
            .map(|name| format!("<p><a href=\"../#/simulate?scenario={name}\">See it happen</a></p>"));
        format!(
            "<section id=\"{}\"><h2><code>{}</code></h2><p><strong class=\"{class}\">{label}.</strong> {}. {}</p>{}{}</section>",
            entry.id.to_lowercase(),
            escape_xml(message_text(entry)),
            escape_xml(entry.title.trim_end_matches('.')),
            escape_xml(&entry.why),
            if advice.is_empty() { advice } else { format!("<p>{}</p>", escape_xml(&advice)) },
            scenario_link.unwrap_or_default()
        )
    };
    let main = format!(
        "<main class=\"list\" id=\"main\" tabindex=\"-1\"><h1>What Loki logs about its ring, and what it means</h1>\
         <p>A message alone rarely tells whether something is wrong: the lines around it do. <a href=\"../#/cluster\">Paste your log</a> to have it read as a whole.</p>{}</main>",
        Catalogue::embedded().entries.iter().map(item).collect::<String>()
    );
    let head = PageHead {
        file: "messages.html",
        title: "Loki's ring and memberlist messages: what each one means",
        description: "Harmless, wait or act? Two hundred log messages of Loki's ring and memberlist, each with the check that settles it.",
        scripts: &[],
    };
    layout.render_page(&head, &main)
}

/// The catalogue as JSON, for explaining log lines on other sites: pattern, title, and the fields that the
/// line must have.
pub(super) fn messages_json() -> String {
    let entries = Catalogue::embedded().entries.iter();
    let patterns_of = |entry: &'static CatalogueEntry| {
        entry.patterns.iter().map(move |pattern| (pattern, &entry.title, &entry.needs))
    };
    json!(entries.flat_map(patterns_of).collect::<Vec<_>>()).to_string()
}

/// The search index as JSON. Each item has a title, a URL, a subtitle, and optionally further text to match.
pub(super) fn search_index(lessons: &[Lesson], glossary: &Glossary, gallery: &Gallery) -> String {
    let mut items = Vec::new();
    for lesson in lessons {
        let address = format!("{}.html", lesson.name);
        items.push(json!([lesson.heading, address, lesson.title, lesson.description]));
        let steps = lesson.step_headings.iter();
        items.extend(steps.map(|step| {
            json!([heading_text(step), format!("{}.html#{}", lesson.name, anchor_id(step)), lesson.heading])
        }));
    }
    items.extend(
        glossary.keys().map(|term| json!([term, format!("words.html#{}", anchor_id(term)), "what it means"])),
    );
    items.extend(questions::names().map(|name| {
        json!([format!("What if {}", questions::title(name)), format!("../whatif/{name}.html"), "in numbers"])
    }));
    items.extend(gallery.questions().map(|question| {
        let address = format!("../#/simulate?scenario={}", question.moment.scenario);
        json!([question.text, address, question.answer, question.description])
    }));
    for entry in &Catalogue::embedded().entries {
        let address = format!("messages.html#{}", entry.id.to_lowercase());
        items.push(json!([message_text(entry), address, entry.title]));
    }
    json!(items).to_string()
}

/// The site map for search engines.
pub(super) fn sitemap(base_url: &str, files: impl Iterator<Item = String>) -> String {
    let base_url = escape_xml(base_url.trim_end_matches('/'));
    let mut map = format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<urlset xmlns=\"http://www.sitemaps.org/schemas/sitemap/0.9\">\n<url><loc>{base_url}/</loc></url>\n"
    );
    for file in files.filter(|file| file.ends_with(".html")) {
        let _ = writeln!(map, "<url><loc>{base_url}/{file}</loc></url>");
    }
    map + "</urlset>\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_sitemap_lists_only_pages() {
        let map =
            sitemap("https://x.example/", ["learn/a.html", "learn/a-1.svg"].map(str::to_owned).into_iter());
        assert!(map.contains("<loc>https://x.example/learn/a.html</loc>") && !map.contains("svg"), "{map}");
    }
}
