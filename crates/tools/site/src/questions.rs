//! The pages of What if, and the menu above them.

use maud::{Markup, html};

pub(crate) const FRONT_TITLE: &str = "What your cluster survives";
/// The table's heading, until the reader has a cluster.
pub(crate) const EXAMPLE_TITLE: &str = "What this example survives";

/// Each with its short title. Only the first is in the menu: a row, a fact or an essay leads to the others.
const QUESTIONS: [(&str, &str); 12] = [
    ("compare", "Change it"),
    (PLAN, "Before you merge"),
    ("add-ingesters", "Add ingesters"),
    ("restart", "Restart them all"),
    ("lose-ingesters", "Lose ingesters"),
    ("lose-a-zone", "Lose a zone"),
    ("store", "Lose Consul or etcd"),
    ("replication-factor", "Replication factor"),
    ("heartbeats", "Heartbeat timeout"),
    ("hot-stream", "Uneven load"),
    ("size", "Hundreds of pods"),
    ("custom", "Something else"),
];
/// The page that takes files in place of settings.
pub(crate) const PLAN: &str = "plan";

pub(crate) fn names() -> impl Iterator<Item = &'static str> {
    QUESTIONS.into_iter().map(|(name, _)| name)
}

pub(crate) fn short_title(name: &str) -> &'static str {
    QUESTIONS.into_iter().find(|(other, _)| *other == name).map_or("", |(_, title)| title)
}

/// `current` is empty for the table. `comparison` has the cluster with which "Change it" opens.
pub(crate) fn render_menu(current: &str, comparison: Option<&str>) -> Markup {
    let mark = |name| (name == current).then_some("page");
    let is_in_menu = matches!(current, "" | "compare");
    let change_link = comparison.map_or("compare.html".to_owned(), |query| format!("compare.html?{query}"));
    html! {
        div class="crumbs" {
            // Stored links use this anchor for the other questions.
            nav id="others" aria-label="What if" {
                a href="index.html" aria-current=[mark("")] { "What you survive" }
                a id=[(comparison.is_some() || current == "compare").then_some("compare")] href=(change_link) aria-current=[mark("compare")] { (short_title("compare")) }
                @if !is_in_menu { strong class=[(current == PLAN).then_some("below")] aria-current="page" { (short_title(current)) } }
                @if current == "compare" { strong class="below" id="steps-crumb" aria-current="page" hidden { "The steps" } }
            }
            button type="button" class="line" id="open-share" { "Share…" }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_question_has_a_short_title() {
        let mut grouped: Vec<_> = names().collect();
        let mut all: Vec<_> = ringside_whatif::QUESTIONS
            .iter()
            .map(|question| question.name)
            .filter(|name| *name != "survives")
            .chain([PLAN])
            .collect();
        grouped.sort_unstable();
        all.sort_unstable();
        assert_eq!(grouped, all);
    }
}
