//! The Copies tab: where the log lines of a stream are.

use leptos::prelude::*;

#[component]
pub(super) fn CopiesView() -> impl IntoView {}
