//! The button below the displayed ring, which traces a stream on it.

use leptos::prelude::*;

use super::trace_panel::TracePanel;
use crate::web::doctor::session::ClusterSession;

#[component]
pub(crate) fn RingTools() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    view! {
        <div class="row wrap ring-tools">
            <button type="button" id="trace-toggle" aria-controls="trace"
                aria-expanded=move || session.is_tracing.get().to_string()
                title="Which ingesters get the logs with these labels?"
                on:click=move |_| session.is_tracing.update(|is_tracing| *is_tracing = !*is_tracing)>
                "Trace a stream"
            </button>
        </div>
        <TracePanel />
    }
}
