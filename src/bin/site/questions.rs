//! The grouping and order of the "What if" questions: in the index, beside each answer, and for search
//! engines.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use ringside::draw::svg::escape_xml;
use ringside::whatif::QUESTIONS;

use crate::learn::page_layout::{PageHead, PageLayout};
use crate::plan;

/// The groups, each with the names of its questions.
const GROUPS: [(&str, &[&str]); 4] = [
    ("Before you merge", &[plan::NAME, "restart"]),
    ("Something is down", &["lose-ingesters", "lose-a-zone", "store"]),
    ("Growing", &["add-ingesters", "size", "hot-stream"]),
    ("Settings", &["replication-factor", "heartbeats", "custom"]),
];

/// The names of all questions, in the order in which they are shown.
pub(crate) fn names() -> impl Iterator<Item = &'static str> {
    GROUPS.iter().flat_map(|(_, names)| names.iter().copied())
}

/// The text after "What if".
pub(crate) fn title(name: &str) -> &'static str {
    QUESTIONS.iter().find(|question| question.name == name).map_or(plan::TITLE, |question| question.title)
}

/// Links to all questions, for a page's sidebar; `current` is the page's own.
pub(crate) fn sidebar_links(current: &str) -> String {
    let mut html = String::new();
    for (group, names) in GROUPS {
        let _ = write!(html, "<li><span>{group}</span><ul>");
        for name in names {
            let current_attribute = if *name == current { " aria-current=\"page\"" } else { "" };
            let _ = write!(
                html,
                "<li><a href=\"{name}.html\"{current_attribute}>{}</a></li>",
                escape_xml(title(name))
            );
        }
        html.push_str("</ul></li>");
    }
    html
}

/// The page at `whatif/`: each question with the answer that its page opens with.
pub(crate) fn index_page(layout: &PageLayout, answers: &BTreeMap<&str, String>) -> String {
    let mut main = "<main class=\"questions\" id=\"main\" tabindex=\"-1\"><h1>What if…</h1>".to_owned();
    for (group, names) in GROUPS {
        let _ = write!(main, "<section><h2>{group}</h2><ul>");
        for name in names {
            let answer = answers.get(name).map_or("", String::as_str);
            let _ = write!(
                main,
                "<li><a href=\"{name}.html\">{}</a><p>{}</p></li>",
                escape_xml(title(name)),
                escape_xml(answer)
            );
        }
        main.push_str("</ul></section>");
    }
    main.push_str("</main>");
    let head = PageHead {
        file: "index.html",
        title: "What if: what can a Loki cluster lose?",
        description: "What a change to your Helm values breaks while it rolls out, what you can lose, and how the ring grows: answered in numbers.",
        scripts: &[],
    };
    layout.render_page(&head, &main)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_question_is_in_one_group() {
        let mut grouped: Vec<_> = names().into_iter().collect();
        let mut all: Vec<_> = QUESTIONS.iter().map(|question| question.name).chain([plan::NAME]).collect();
        grouped.sort_unstable();
        all.sort_unstable();
        assert_eq!(grouped, all);
    }

    #[test]
    fn the_index_has_an_answer_for_each_question() {
        let layout = PageLayout::from_index("", None, "nav-whatif", "whatif");
        let answers = BTreeMap::from([("size", "In <1 s.".to_owned())]);
        let page = index_page(&layout, &answers);
        assert!(page.contains("<a href=\"size.html\">") && page.contains("<p>In &lt;1 s.</p>"), "{page}");
    }
}
