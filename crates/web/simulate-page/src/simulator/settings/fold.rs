//! A collapsible section of the settings panel.

use leptos::prelude::*;

use crate::simulator::session::settings_state::SettingsPanelContext;

/// A collapsible section. Its content is only rendered while it is open.
#[component]
pub(crate) fn Collapsible(
    #[prop(into)] title: Signal<String>,
    /// The number of changed settings in the section.
    #[prop(into)]
    changed_count: Signal<usize>,
    /// The suffix of the toggle button's `data-testid`.
    key: &'static str,
    children: ChildrenFn,
) -> impl IntoView {
    let panel = expect_context::<SettingsPanelContext>();
    let is_expanded = RwSignal::new(false);
    let is_open = move || is_expanded.get() || panel.is_filtering();
    let changed_label = move || match changed_count.get() {
        0 => String::new(),
        count => format!("{count} changed"),
    };
    view! {
        <div class="lab-fold">
            <h3>
                <button type="button" class="quiet" aria-expanded=move || is_open().to_string() data-testid=format!("fold-{key}")
                    on:click=move |_| is_expanded.update(|open| *open = !*open)>
                    <span class="lab-turn" aria-hidden="true">"›"</span>
                    <span>{title}</span>
                    <span class="lab-count">{changed_label}</span>
                </button>
            </h3>
            <Show when=is_open>{children()}</Show>
        </div>
    }
}
