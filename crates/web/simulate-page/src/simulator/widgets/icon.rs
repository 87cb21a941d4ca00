//! SVG icons for the playback buttons, because not every font has these symbols.

use leptos::prelude::*;

/// An SVG path in a 16 × 16 view box.
#[derive(Clone, Copy)]
pub(crate) struct Icon(&'static str);

impl Icon {
    pub(crate) const PLAY: Self = Self("M4 2.5 L13 8 L4 13.5 Z");
    pub(crate) const PAUSE: Self = Self("M3.5 2.5 H6.5 V13.5 H3.5 Z M9.5 2.5 H12.5 V13.5 H9.5 Z");
    pub(crate) const SKIP_TO_START: Self = Self("M2.5 3 H4.5 V13 H2.5 Z M13.5 3 V13 L5.5 8 Z");
    pub(crate) const STEP_BACK: Self = Self("M11 3 V13 L4 8 Z");
    pub(crate) const STEP_FORWARD: Self = Self("M5 3 V13 L12 8 Z");
    pub(crate) const SKIP_TO_NEXT: Self = Self("M2.5 3 V13 L9 8 Z M10.5 2.5 H12.5 V13.5 H10.5 Z");

    /// Renders the icon at the size of the surrounding text.
    pub(crate) fn render(self) -> impl IntoView {
        view! {
            <svg class="lab-icon" viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
                <path d=self.0 fill="currentColor" />
            </svg>
        }
    }
}
