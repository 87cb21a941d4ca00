//! Pages that list things: the lessons, the glossary, Loki's messages. Also the index for the search, and the site
//! map.

use std::fmt::Write as _;

use ringside::base::text::sentences;
use ringside::doctor::logs::catalogue::{Catalogue, Entry, Rating};
use serde_json::json;

use super::gallery::{self, Gallery};
use super::html::{Words, escaped, name_of, title_of};
use super::lesson::Lesson;
use super::page_layout::{Frame, Head};
use crate::{pictures, questions};

/// The page at `learn/`.
pub(super) fn index(frame: &Frame, lessons: &[Lesson]) -> String {
    let item = |lesson: &Lesson| {
        format!(
            "<li>{4}<a href=\"{0}.html\" data-lesson=\"{0}\"><span>{1}</span> <span class=\"note\">{2} min</span></a><p class=\"note\">{3}</p></li>",
            lesson.name,
            escaped(&lesson.heading),
            escaped(&lesson.minutes),
            escaped(&lesson.description),
            pictures::in_list(&lesson.name)
        )
    };
    let list =
        |chosen: &dyn Fn(&&Lesson) -> bool| lessons.iter().filter(chosen).map(item).collect::<String>();
    let main = format!(
        "<main class=\"lessons\" id=\"main\" tabindex=\"-1\"><h1>How the ring works</h1><form \
         class=\"search\" role=\"search\"><label for=\"search\">A word, or a message from your \
         log</label><input id=\"search\" type=\"search\" autocomplete=\"off\" spellcheck=\"false\"><ul \
         id=\"found\" aria-live=\"polite\"></ul></form><div class=\"paths\"><section><h2>It\u{2019}s 03:00, \
         and Loki reports errors</h2><ol>{}</ol></section><section><h2>When you have \
         time</h2><ol>{}</ol><p><a href=\"../#/drill\">Drills: could you handle this at \
         night?</a></p></section><section><h2>Reference</h2><ul><li><a href=\"{gallery}\">Scenarios, by \
         question</a></li><li><a href=\"messages.html\">What Loki logs, and what it \
         means</a></li><li><a href=\"words.html\">Glossary</a></li></ul></section></div></main>",
        list(&|lesson| lesson.is_urgent),
        list(&|lesson| !lesson.is_urgent),
        gallery = gallery::FILE,
    );
    let head = Head {
        file: "index.html",
        title: "How the hash ring of Loki works",
        description: "Short lessons with clusters that you can break: the errors at start, who keeps your logs, what you can lose.",
        scripts: &["search.js"],
    };
    frame.page(&head, &main)
}

/// The glossary.
pub(super) fn words(frame: &Frame, words: &Words) -> String {
    let item = |(word, meaning): (&String, &String)| {
        format!("<section id=\"{}\"><h2>{}</h2>{meaning}</section>", name_of(word), escaped(word))
    };
    let main = format!(
        "<main class=\"list\" id=\"main\" tabindex=\"-1\"><h1>Glossary</h1>{}</main>",
        words.iter().map(item).collect::<String>()
    );
    let head = Head {
        file: "words.html",
        title: "Glossary of Loki's hash ring",
        description: "Ring, token, heartbeat, gossip, ACTIVE, UNHEALTHY and the other words around Loki's hash ring, in a sentence or two each.",
        scripts: &[],
    };
    frame.page(&head, &main)
}

/// What to do about a message, in a few words.
const fn verdict(kind: Rating) -> (&'static str, &'static str) {
    match kind {
        Rating::Harmless => ("soft", "Harmless"),
        Rating::Look => ("soft", "Usually harmless: check"),
        Rating::Wait => ("warn", "Wait"),
        Rating::Act => ("bad", "Act"),
        Rating::Secondary => ("warn", "Find the cause"),
    }
}

/// A message without the signs for where it begins and ends.
fn message(entry: &Entry) -> &str {
    entry.patterns[0].trim_start_matches('^').trim_end_matches('$')
}

/// A page with every message of the catalogue. What a message means in a log also depends on the lines around it.
pub(super) fn messages(frame: &Frame) -> String {
    let item = |entry: &Entry| {
        let (class, word) = verdict(entry.verdict);
        let advice = [entry.check.as_str(), &entry.fix].into_iter().chain(entry.avoid.as_deref());
        let advice = sentences(advice);
        let play = entry
            .scenario
            .as_ref()
            .map(|name| format!("<p><a href=\"../#/simulate?scenario={name}\">See it happen</a></p>"));
        format!(
            "<section id=\"{}\"><h2><code>{}</code></h2><p><strong class=\"{class}\">{word}.</strong> {}. {}</p>{}{}</section>",
            entry.id.to_lowercase(),
            escaped(message(entry)),
            escaped(entry.title.trim_end_matches('.')),
            escaped(&entry.why),
            if advice.is_empty() { advice } else { format!("<p>{}</p>", escaped(&advice)) },
            play.unwrap_or_default()
        )
    };
    let main = format!(
        "<main class=\"list\" id=\"main\" tabindex=\"-1\"><h1>What Loki logs about its ring, and what it means</h1>\
         <p>A message alone rarely tells whether something is wrong: the lines around it do. <a href=\"../#/cluster\">Paste your log</a> to have it read as a whole.</p>{}</main>",
        Catalogue::embedded().entries.iter().map(item).collect::<String>()
    );
    let head = Head {
        file: "messages.html",
        title: "Loki's ring and memberlist messages: what each one means",
        description: "Harmless, wait or act? Two hundred log messages of Loki's ring and memberlist, each with the check that settles it.",
        scripts: &[],
    };
    frame.page(&head, &main)
}

/// What each message means, for log lines in pages of others: pattern, title, and the fields that the line must have.
pub(super) fn meanings() -> String {
    let all = Catalogue::embedded().entries.iter();
    let each = |entry: &'static Entry| {
        entry.patterns.iter().map(move |pattern| (pattern, &entry.title, &entry.needs))
    };
    json!(Vec::from_iter(all.flat_map(each))).to_string()
}

/// The index of the search: title, address, what stands beside it, and further words to find it by.
pub(super) fn search(lessons: &[Lesson], words: &Words, gallery: &Gallery) -> String {
    let mut found = Vec::new();
    for lesson in lessons {
        let address = format!("{}.html", lesson.name);
        found.push(json!([lesson.heading, address, lesson.title, lesson.description]));
        let steps = lesson.steps.iter();
        found.extend(steps.map(|step| {
            json!([title_of(step), format!("{}.html#{}", lesson.name, name_of(step)), lesson.heading])
        }));
    }
    found.extend(
        words.keys().map(|word| json!([word, format!("words.html#{}", name_of(word)), "what it means"])),
    );
    found.extend(questions::names().map(|name| {
        json!([format!("What if {}", questions::title(name)), format!("../whatif/{name}.html"), "in numbers"])
    }));
    found.extend(gallery.questions().map(|question| {
        let address = format!("../#/simulate?scenario={}", question.moment.scenario);
        json!([question.text, address, question.answer, question.about])
    }));
    for entry in &Catalogue::embedded().entries {
        let address = format!("messages.html#{}", entry.id.to_lowercase());
        found.push(json!([message(entry), address, entry.title]));
    }
    json!(found).to_string()
}

/// The site map for search engines.
pub(super) fn sitemap(address: &str, files: impl Iterator<Item = String>) -> String {
    let address = escaped(address.trim_end_matches('/'));
    let mut map = format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<urlset xmlns=\"http://www.sitemaps.org/schemas/sitemap/0.9\">\n<url><loc>{address}/</loc></url>\n"
    );
    for file in files.filter(|file| file.ends_with(".html")) {
        let _ = writeln!(map, "<url><loc>{address}/{file}</loc></url>");
    }
    map + "</urlset>\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_map_names_pages_only() {
        let map =
            sitemap("https://x.example/", ["learn/a.html", "learn/a-1.svg"].map(str::to_owned).into_iter());
        assert!(map.contains("<loc>https://x.example/learn/a.html</loc>") && !map.contains("svg"), "{map}");
    }
}
