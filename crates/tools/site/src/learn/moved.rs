//! The pages at the addresses of former lessons and other pages. Each lists where its sections are now, and `moved.js`
//! follows the link that the address asks for.

use maud::html;
use ringside_engine::base::text::capitalize;

use super::OutputFile;
use super::page_layout::{PageHead, PageLayout};

/// A paragraph for each page: its file and new address, and then each anchor and its new address.
const MOVES: &str = include_str!("../../../../../content/moved.txt");

/// Marks the name of a figure, which other sites embed by its address, in a list of moved anchors.
pub(super) const FIGURE_PREFIX: &str = "?figure=";

/// Where a page is now, if it has moved. Both addresses are relative to `learn/`.
pub(super) fn new_address(address: &str) -> Option<&'static str> {
    MOVES.lines().find_map(|line| line.strip_prefix(address)?.strip_prefix(" -> "))
}

pub(super) fn pages(
    [lesson_layout, error_layout, manual_layout]: &[PageLayout; 3],
) -> impl Iterator<Item = OutputFile> {
    MOVES.split("\n\n").filter_map(move |paragraph| {
        let mut moves = paragraph.lines().filter_map(|line| line.split_once(" -> "));
        let (file, address) = moves.next()?;
        let (layout, folder, file) = match file.strip_prefix("../").and_then(|path| path.split_once('/')) {
            Some(("manual", file)) => (manual_layout, "manual", file),
            Some((folder, file)) => (error_layout, folder, file),
            None => (lesson_layout, "learn", file),
        };
        let (figures, anchors): (Vec<_>, Vec<_>) = moves.partition(|(name, _)| name.starts_with(FIGURE_PREFIX));
        let title = "This page has moved";
        let main_html = html! {
            main class="lesson" id="main" tabindex="-1" {
                header { h1 { (title) } p { a href=(address) { "Open its new page" } (if anchors.is_empty() { "." } else { ", or one of its sections:" }) } }
                ul class="link-rows" {
                    @for (anchor, address) in anchors {
                        li { a id=(anchor) href=(address) { (capitalize(&anchor.replace('-', " "))) } }
                    }
                }
                @for (name, page) in figures { a data-figure=(name[FIGURE_PREFIX.len()..]) href=(page) hidden {} }
            }
        };
        let head = PageHead { file, title, description: title, assets: &["moved.js"] };
        Some(OutputFile { path: format!("{folder}/{file}"), content: layout.render_page(&head, &main_html) })
    })
}
