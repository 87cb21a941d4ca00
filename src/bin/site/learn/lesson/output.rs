//! Renders what a simulated pod prints: its log, the table on `/ring`, and the output of the command that lists
//! the ring. `lesson.js` keeps the last two up to date while the step's figure runs.

use std::fmt::Write as _;

use maud::{Markup, html};
use ringside::doctor::logs::LogAnalyzer;
use ringside::doctor::logs::catalogue::Catalogue;
use ringside::dskit::ring::DisplayedState;
use ringside::figure::Figure;
use ringside::internal::LogBlock;

use super::scene::LessonScene;
use crate::learn::source::split_key_value;

/// Renders an `entries` block: a ring as a table. With `only`, it has the row of that ingester alone.
pub(super) fn render_entries_block(lines: &[String], scene: Option<&LessonScene>) -> Result<Markup, String> {
    let (only, lines) = match lines.split_first() {
        Some((first, rest)) if split_key_value(first)?.0 == "only" => (Some(split_key_value(first)?.1), rest),
        _ => (None, lines),
    };
    render_cluster(lines, scene, |figure| render_entries(figure, only))
}

/// Renders the cluster that a block's `lines` describe. A block without lines is about the step's `scene`.
pub(super) fn render_cluster(
    lines: &[String],
    scene: Option<&LessonScene>,
    render: impl FnOnce(&Figure) -> Markup,
) -> Result<Markup, String> {
    match (lines.is_empty(), scene) {
        (true, Some(scene)) => Ok(html! { div class="live" { (render(scene.figure())) } }),
        (true, None) => Err("without a figure, the block needs a line `scenario: …`".into()),
        (false, _) => Ok(render(LessonScene::from_lines(lines)?.figure())),
    }
}

fn render_entries(figure: &Figure, only: Option<&str>) -> Markup {
    let listings = figure.ring_listings();
    let entries = listings.iter().take(1).flat_map(|listing| &listing.entries);
    html! {
        div class="entries-box" { table class="entries" data-only=[only] {
            caption { "On " code { "/ring" } }
            thead { tr { @for name in ["Instance", "State", "Heartbeat", "Tokens"] { th scope="col" { (name) } } } }
            tbody {
                @for entry in entries.filter(|entry| only.is_none_or(|id| *entry.id == *id)) {
                    tr class=[(entry.state == DisplayedState::Unhealthy).then_some("bad")] {
                        td { (entry.id) } td { (entry.state.name()) } td { (entry.heartbeat_age_secs) " s ago" } td { (entry.token_count) }
                    }
                }
            }
        } }
    }
}

/// Renders an `output` block: each entry's ID and state. If there are several rings, each follows the name of a
/// pod that has it.
pub(super) fn render_command_output(figure: &Figure) -> Markup {
    let (listings, mut text) = (figure.ring_listings(), String::new());
    for listing in &listings {
        if let Some(pod) = listing.pod.as_ref().filter(|_| listings.len() > 1) {
            let _ = writeln!(text, "==> {pod} <==");
        }
        for entry in &listing.entries {
            let _ = writeln!(text, "{} {}", entry.id, entry.state.name());
        }
    }
    html! { figure class="output" { figcaption { "Output in this cluster" } pre { samp { (text) } } } }
}

/// Renders a `log` block: the lines that a simulated pod logs, each with its explanation from the catalogue.
pub(super) fn render_log(lines: &[String]) -> Result<Markup, String> {
    let block = LogBlock::parse(&lines.join("\n")).map_err(|error| error.to_string())?;
    let scene = LessonScene::from_block(block.figure.clone())?;
    let matching = block.select(scene.figure()).map_err(|error| error.to_string())?;
    let mut catalogue_indices = vec![None; matching.len()];
    let mut analyzer = LogAnalyzer::with_observer(|line_match| {
        catalogue_indices[line_match.line as usize - 1] = line_match.entry
    });
    matching.iter().for_each(|(_, text)| analyzer.feed(format!("{text}\n").as_bytes()));
    analyzer.finish();
    Ok(html! {
        ol class="log" {
            @for ((at, text), index) in matching.iter().zip(catalogue_indices) {
                li {
                    time { (format!("{:.1} s", at.as_secs_f64())) }
                    code { (strip_time_and_caller(text)) }
                    @if let Some(index) = index { p { (Catalogue::embedded().entries[index as usize].title) } }
                }
            }
        }
    })
}

/// Removes the `ts` and `caller` fields from a log line.
fn strip_time_and_caller(line: &str) -> String {
    let fields = line.split_inclusive(' ');
    fields.filter(|field| !field.starts_with("ts=") && !field.starts_with("caller=")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(text: &str) -> Vec<String> {
        text.lines().map(str::to_owned).collect()
    }

    #[test]
    fn log_lines_come_from_the_simulation_and_are_explained() {
        let html = render_log(&lines("scenario: healthy-3\nt: 20s\npod: loki-1\nonly: fast-join")).unwrap().0;
        assert!(
            html.contains("failed to fast-join the memberlist cluster at startup") && html.contains("<p>"),
            "{html}"
        );
        assert!(!html.contains("caller="), "{html}");
        assert!(render_log(&lines("scenario: healthy-3\nt: 20s\npod: loki-1\nonly: nonsense")).is_err());
    }

    #[test]
    fn each_side_of_a_split_lists_its_own_ring() {
        let split = LessonScene::from_lines(&lines("scenario: port-7946-blocked\nt: 90s")).unwrap();
        let output = render_command_output(split.figure()).0;
        assert!(output.contains("==&gt; loki-1 &lt;==\nloki-1 ACTIVE\n==&gt; loki-2"), "{output}");
        assert_eq!(render_entries(split.figure(), None).0.matches("ACTIVE").count(), 1);
    }
}
