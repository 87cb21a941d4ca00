//! The scroll position of the log's list of lines.
//!
//! Lines wrap, so their heights are unknown until they are rendered. The list therefore holds a window of
//! consecutive lines, which slides when the user scrolls close to one of its ends.

use std::ops::Range;

use leptos::html::Div;
use leptos::prelude::*;
use web_sys::Element;

use super::LogExtent;

/// The number of lines in the DOM.
const WINDOW_ROWS: usize = 120;
/// How far the window slides at a time. Less than half of it, so that its middle line stays in the DOM.
const SLIDE_ROWS: usize = 40;
/// The window slides when one of its ends is this close to the visible area, in pixels.
const SLIDE_MARGIN: i32 = 200;

#[derive(Clone, Copy, Default)]
pub(super) struct LogScroller {
    pub(super) list_ref: NodeRef<Div>,
    first_row: RwSignal<usize>,
    /// The last scroll position and content height.
    last_scroll: StoredValue<(i32, i32)>,
}

impl LogScroller {
    /// The rows to render, out of `row_count`.
    pub(super) fn window(self, row_count: usize) -> Range<usize> {
        let first = self.first_row.get().min(last_start(row_count));
        first..row_count.min(first + WINDOW_ROWS)
    }

    /// Puts the current line in the middle. The log's last line stays at the bottom.
    pub(super) fn follow(self, extent: LogExtent) {
        self.move_window(
            extent.next_row.saturating_sub(WINDOW_ROWS / 2).min(last_start(extent.matching_count)),
        );
        self.scroll_after_render(move |list| {
            let line = extent.current_line.and_then(|number| find_line(list, number));
            line.map_or(0.0, |line| {
                let span = span_in(list, &line);
                (span.start + span.end - f64::from(list.client_height())) / 2.0
            })
        });
    }

    pub(super) fn scroll_to_top(self) {
        self.move_window(0);
        self.scroll_after_render(|_| 0.0);
    }

    /// Scrolls just far enough to show the line with this sequence number, which is in `row`.
    pub(super) fn reveal(self, row: usize, sequence_number: u64) {
        let first = self.first_row.get_untracked();
        if !(first..first + WINDOW_ROWS).contains(&row) {
            self.move_window(row.saturating_sub(WINDOW_ROWS / 2));
        }
        self.scroll_after_render(move |list| {
            let top = f64::from(list.scroll_top());
            find_line(list, sequence_number).map_or(top, |line| {
                let span = span_in(list, &line);
                top.max(span.end - f64::from(list.client_height())).min(span.start)
            })
        });
    }

    /// Turns `auto_scroll` off when the user scrolls, and on when they reach the end of a log that is being
    /// written.
    pub(super) fn on_scroll(self, extent: LogExtent, auto_scroll: RwSignal<bool>) {
        let Some(list) = self.list_ref.get_untracked() else { return };
        let (top, content_height) = (list.scroll_top(), list.scroll_height());
        let (last_top, last_height) = self.last_scroll.get_value();
        self.last_scroll.set_value((top, content_height));
        // The position also changes when lines come or go.
        if content_height != last_height || top == last_top {
            return;
        }
        let window = untrack(|| self.window(extent.matching_count));
        let space_below = content_height - top - list.client_height();
        let has_last_line = window.end == extent.matching_count;
        auto_scroll.set(has_last_line && space_below <= 1 && extent.next_row == extent.matching_count);
        if top < SLIDE_MARGIN && window.start > 0 {
            self.slide(&list, window.start.saturating_sub(SLIDE_ROWS));
        } else if space_below < SLIDE_MARGIN && !has_last_line {
            self.slide(&list, (window.start + SLIDE_ROWS).min(last_start(extent.matching_count)));
        }
    }

    /// Moves the window without moving the lines on the screen.
    fn slide(self, list: &Element, first_row: usize) {
        let Ok(Some(anchor)) = list.query_selector(&format!(":scope > :nth-child({})", WINDOW_ROWS / 2))
        else {
            return;
        };
        let offset = span_in(list, &anchor).start - f64::from(list.scroll_top());
        self.move_window(first_row);
        self.scroll_after_render(move |list| span_in(list, &anchor).start - offset);
    }

    fn move_window(self, first_row: usize) {
        if self.first_row.get_untracked() != first_row {
            self.first_row.set(first_row);
        }
    }

    fn scroll_after_render(self, position: impl FnOnce(&Element) -> f64 + 'static) {
        request_animation_frame(move || {
            let Some(list) = self.list_ref.try_get_untracked().flatten() else { return };
            list.set_scroll_top(position(&list).round() as i32);
            self.last_scroll.set_value((list.scroll_top(), list.scroll_height()));
        });
    }
}

/// The first row of the window that ends with the last line. A later one would drift as new lines arrive.
fn last_start(row_count: usize) -> usize {
    row_count.saturating_sub(WINDOW_ROWS)
}

fn find_line(list: &Element, sequence_number: u64) -> Option<Element> {
    list.query_selector(&format!("#lab-line-{sequence_number}")).ok().flatten()
}

/// The top and bottom of a line, measured from the top of the list's content.
fn span_in(list: &Element, line: &Element) -> Range<f64> {
    let content_top = list.get_bounding_client_rect().top() - f64::from(list.scroll_top());
    let bounds = line.get_bounding_client_rect();
    bounds.top() - content_top..bounds.bottom() - content_top
}
