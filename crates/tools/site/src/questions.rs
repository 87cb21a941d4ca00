//! The pages of What if, and the menu above them.

use maud::{Markup, html};
use ringside_whatif::experiment;
use ringside_whatif::experiment::presets::Preset;

pub(crate) const FRONT_TITLE: &str = "What your cluster survives";
pub(crate) const TRY_TITLE: &str = "Try a change";
/// The table's heading, until the reader has a cluster.
pub(crate) const EXAMPLE_TITLE: &str = "What this example survives";

/// Each with its short title. None is in the menu: a row, a fact or an essay leads to them.
const QUESTIONS: [(&str, &str); 12] = [
    ("compare", "The steps"),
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

/// `current` is empty for the table.
pub(crate) fn render_tabs(current: &str) -> Markup {
    let mark = |name| (name == current).then_some("page");
    html! {
        // Stored links use this anchor for the other questions.
        nav id="others" aria-label="What if" {
            a href="index.html" aria-current=[mark("")] { "What you survive" }
            a id="try" href="try.html" aria-current=[mark(experiment::PAGE)] { (TRY_TITLE) }
            @if !matches!(current, "" | experiment::PAGE) {
                strong class=[matches!(current, PLAN | "compare").then_some("below")] aria-current="page" { (short_title(current)) }
            }
        }
    }
}

pub(crate) fn render_menu(current: &str) -> Markup {
    html! {
        div class="crumbs" {
            (render_tabs(current))
            button type="button" class="line" id="open-share" { "Share…" }
        }
    }
}

/// The experiment that asks the same with a change beside it.
pub(crate) fn find_preset(name: &str) -> Option<&'static Preset> {
    Preset::named(match name {
        "heartbeats" => "heartbeat-timeout",
        "store" => "consul",
        "restart" => "no-volumes",
        "lose-a-zone" => "zones",
        _ => return None,
    })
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
