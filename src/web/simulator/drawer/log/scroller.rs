//! The scroll position of the log's list of lines.

use leptos::html::Div;
use leptos::prelude::*;

use super::LogExtent;
use crate::web::browser;

/// The height of a log line in pixels. Both heights must match the style sheet.
const LINE_HEIGHT: f64 = 26.0;
/// The height of a log line on a touch screen, in pixels.
pub(super) const TOUCH_LINE_HEIGHT: f64 = 40.0;

#[derive(Clone, Copy)]
pub(super) struct LogScroller {
    pub(super) list_ref: NodeRef<Div>,
    /// The scroll offset and the height of the list's visible area, in pixels.
    pub(super) viewport: RwSignal<(f64, f64)>,
    pub(super) line_height: f64,
    /// The last scroll position and content height.
    last_scroll: StoredValue<(i32, i32)>,
}

impl LogScroller {
    pub(super) fn new() -> Self {
        Self {
            list_ref: NodeRef::new(),
            viewport: RwSignal::new((0.0, 480.0)),
            line_height: if browser::matches_media("(pointer: coarse)") {
                TOUCH_LINE_HEIGHT
            } else {
                LINE_HEIGHT
            },
            last_scroll: StoredValue::new((0, 0)),
        }
    }

    /// Scrolls so that `row` is at the top of the list.
    pub(super) fn scroll_to_row(self, row: f64) {
        request_animation_frame(move || {
            let Some(element) = self.list_ref.try_get_untracked().flatten() else { return };
            element.set_scroll_top((row * self.line_height) as i32);
            self.last_scroll.set_value((element.scroll_top(), element.scroll_height()));
            self.viewport.set((f64::from(element.scroll_top()), f64::from(element.client_height())));
        });
    }

    /// Scrolls just far enough to show `row`.
    pub(super) fn reveal_row(self, row: f64) {
        let (top, viewport_height) = self.viewport.get_untracked();
        if row * self.line_height < top {
            self.scroll_to_row(row);
        } else if (row + 1.0) * self.line_height > top + viewport_height {
            self.scroll_to_row((row + 1.0 - self.visible_row_count()).ceil());
        }
    }

    /// The top row when the current line is centred. The list has padding below its last line to allow that.
    pub(super) fn centred_top_row(self, extent: LogExtent) -> f64 {
        (extent.next_row as f64 - (self.visible_row_count() + 1.0) / 2.0).max(0.0)
    }

    /// Turns `auto_scroll` off when the user scrolls away from the current line, and on when they return.
    pub(super) fn on_scroll(self, extent: Memo<LogExtent>, auto_scroll: RwSignal<bool>) {
        let Some(element) = self.list_ref.get_untracked() else { return };
        let (top, content_height) = (element.scroll_top(), element.scroll_height());
        let (last_top, last_height) = self.last_scroll.get_value();
        self.last_scroll.set_value((top, content_height));
        self.viewport.set((f64::from(top), f64::from(element.client_height())));
        // If the content's height is unchanged, the user has scrolled.
        if content_height == last_height && (top - last_top).abs() > 1 {
            let centred_top = self.centred_top_row(extent.get_untracked()) * self.line_height;
            auto_scroll.set((f64::from(top) - centred_top).abs() < 2.0 * self.line_height);
        }
    }

    fn visible_row_count(self) -> f64 {
        self.list_ref
            .get_untracked()
            .map_or(1.0, |element| f64::from(element.client_height()) / self.line_height)
    }
}
