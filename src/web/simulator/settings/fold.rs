use leptos::prelude::*;

use crate::web::simulator::session::settings_state::Panel;

/// A section whose content is rendered when first opened.
#[component]
pub(crate) fn Fold(
    /// Its heading.
    #[prop(into)]
    title: Signal<String>,
    /// Number of changed settings in it.
    #[prop(into)]
    changed: Signal<usize>,
    /// A name for tests.
    key: &'static str,
    children: ChildrenFn,
) -> impl IntoView {
    let panel = expect_context::<Panel>();
    let opened = RwSignal::new(false);
    let is_open = move || opened.get() || panel.is_searching();
    let children = StoredValue::new(children);
    let mark = move || match changed.get() {
        0 => String::new(),
        1 => "1 changed".to_owned(),
        count => format!("{count} changed"),
    };
    view! {
        <div class="lab-fold">
            <h3>
                <button type="button" class="quiet" aria-expanded=move || is_open().to_string() data-testid=format!("fold-{key}")
                    on:click=move |_| opened.update(|open| *open = !*open)>
                    <span class="lab-turn" aria-hidden="true">"\u{203a}"</span>
                    <span>{title}</span>
                    <span class="lab-count">{mark}</span>
                </button>
            </h3>
            <Show when=is_open>{children.with_value(|children| children())}</Show>
        </div>
    }
}
