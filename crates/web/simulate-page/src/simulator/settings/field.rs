//! The form field for one setting: its name, value, help, and a reset button.

use std::sync::atomic::{AtomicU32, Ordering};

use leptos::prelude::*;
use ringside_simulator::setup::settings::{Setting, SettingKind, can_change_live};
use web_sys::{HtmlInputElement, HtmlSelectElement};

use crate::simulator::session::settings_state::{ClusterSettings, SettingsPanelContext};

/// Gives each field a unique element ID, because a setting may appear more than once.
static NEXT_FIELD_ID: AtomicU32 = AtomicU32::new(0);

#[component]
pub(crate) fn SettingField(
    path: String,
    setting: &'static Setting,
    /// Overrides the setting's own label.
    #[prop(optional)]
    label: Option<&'static str>,
) -> impl IntoView {
    let panel = expect_context::<SettingsPanelContext>();
    let label = label.unwrap_or(setting.label);
    let id = format!("lab-field-{}", NEXT_FIELD_ID.fetch_add(1, Ordering::Relaxed));
    let path = StoredValue::new(path);
    let edited_text =
        move |cluster: &ClusterSettings| path.with_value(|path| cluster.edited_values.text(path));
    let value = Memo::new(move |_| panel.with(edited_text));
    let running_value =
        Memo::new(move |_| panel.with(|cluster| path.with_value(|path| cluster.running_values.text(path))));
    let error = RwSignal::new(None::<String>);
    let is_help_open = RwSignal::new(false);
    let field = Field { panel, path, value, error };
    let is_changed = Memo::new(move |_| value.with(|value| value != setting.default));
    let awaits_restart =
        Memo::new(move |_| value.with(|value| running_value.with(|running| value != running)));
    let is_visible = Memo::new(move |_| path.with_value(|path| panel.is_visible(path, setting)));
    let default_text = if setting.default.is_empty() { "nothing" } else { setting.default };
    let applies_live = path.with_value(|path| can_change_live(path));
    let (name_id, note_id) = (format!("{id}-name"), format!("{id}-note"));
    let is_wide = matches!(
        setting.kind,
        SettingKind::Text | SettingKind::List | SettingKind::Choice(_) | SettingKind::Subset(_)
    );
    view! {
        <div class="lab-field" class:wide=is_wide class:gone=move || !is_visible.get() class:changed=move || is_changed.get()
            data-testid=path.with_value(|path| format!("field-{path}"))>
            <button type="button" class="lab-what" title=setting.loki.unwrap_or("not in Loki's configuration")
                aria-expanded=move || is_help_open.get().to_string()
                on:click=move |_| is_help_open.update(|is_open| *is_open = !*is_open)>
                <span id=name_id.clone()>{label}</span>
                {setting.loki.map(|key| view! { <code>{breakable_path(last_two_segments(key))}</code> })}
                {applies_live.then(|| view! {
                    <span class="lab-live" title="Applied at once to a running cluster">"live"</span>
                })}
            </button>
            {setting_input(setting.kind, field, name_id, note_id.clone())}
            <div class="lab-notes" id=note_id>
                <p class="error" role="alert">{move || error.get()}</p>
                <Show when=move || is_changed.get()>
                    <p class="lab-back">
                        <span>"default "<code>{default_text}</code></span>
                        <button type="button" class="quiet" data-testid="to-default"
                            aria-label=format!("{label}: reset to {default_text}")
                            on:click=move |_| { field.submit(setting.default); }>"Reset"</button>
                    </p>
                </Show>
                <Show when=move || awaits_restart.get()>
                    <p class="warn">{move || match running_value.get() {
                        running if running.is_empty() => "Waits for a restart.".to_owned(),
                        running => format!("Waits for a restart; now {running}."),
                    }}</p>
                </Show>
                <Show when=move || is_help_open.get()>
                    <p class="soft">{setting.help}</p>
                    {setting.loki.map(|key| view! { <p><code>{key}</code></p> })}
                </Show>
            </div>
        </div>
    }
}

/// The setting that an input element edits.
#[derive(Clone, Copy)]
struct Field {
    panel: SettingsPanelContext,
    path: StoredValue<String>,
    value: Memo<String>,
    error: RwSignal<Option<String>>,
}

impl Field {
    /// Submits a new value, and returns whether it was valid.
    fn submit(self, text: &str) -> bool {
        self.error.set(self.path.with_value(|path| self.panel.set(path, text)).err());
        self.error.with_untracked(Option::is_none)
    }
}

/// The input element that suits the setting's kind.
fn setting_input(kind: SettingKind, field: Field, name_id: String, note_id: String) -> AnyView {
    let value = field.value;
    match kind {
        SettingKind::Bool => {
            let on_change = move |event: leptos::ev::Event| {
                if !field.submit(&event_target_checked(&event).to_string()) {
                    let input: HtmlInputElement = event_target(&event);
                    input.set_checked(value.with_untracked(|value| value == "true"));
                }
            };
            view! {
                <input type="checkbox" aria-labelledby=name_id aria-describedby=note_id
                    prop:checked=move || value.with(|value| value == "true") on:change=on_change />
            }
            .into_any()
        }
        SettingKind::Choice(choices) => {
            let on_change = move |event: leptos::ev::Event| {
                let select: HtmlSelectElement = event_target(&event);
                if !field.submit(&event_target_value(&event)) {
                    select.set_value(&value.get_untracked());
                }
            };
            view! {
                <select aria-labelledby=name_id aria-describedby=note_id prop:value=move || value.get() on:change=on_change>
                    {choices.iter().map(|choice| view! {
                        <option value=*choice selected=move || value.with(|value| value == choice)>{*choice}</option>
                    }).collect_view()}
                </select>
            }
            .into_any()
        }
        SettingKind::Subset(choices) => subset_input(choices, field, name_id, note_id).into_any(),
        kind => text_input(kind, field, name_id, note_id).into_any(),
    }
}

/// A checkbox for each choice.
fn subset_input(choices: &'static [&str], field: Field, name_id: String, note_id: String) -> impl IntoView {
    let is_selected =
        move |choice: &str| field.value.with(|value| value.split(", ").any(|item| item == choice));
    let set_selected = move |choice: &'static str, is_checked: bool| {
        let is_included =
            |item: &&&str| if **item == choice { is_checked } else { untrack(|| is_selected(item)) };
        let items: Vec<_> = choices.iter().filter(is_included).copied().collect();
        field.submit(&items.join(", "));
    };
    view! {
        <div role="group" class="lab-subset" aria-labelledby=name_id aria-describedby=note_id>
            {choices.iter().map(|choice| view! {
                <label class="check">
                    <input type="checkbox" prop:checked=move || is_selected(choice)
                        on:change=move |event| set_selected(choice, event_target_checked(&event)) />
                    {*choice}
                </label>
            }).collect_view()}
        </div>
    }
}

fn text_input(kind: SettingKind, field: Field, name_id: String, note_id: String) -> impl IntoView {
    let value = field.value;
    let aria_invalid = move || field.error.with(Option::is_some).to_string();
    let commit = move |input: &HtmlInputElement| {
        // Show the normalised text: 60s becomes 1m0s.
        if field.submit(&input.value()) {
            input.set_value(&value.get_untracked());
        }
    };
    let on_change = move |event: leptos::ev::Event| commit(&event_target::<HtmlInputElement>(&event));
    let input_mode = match kind {
        SettingKind::Count { .. } => "numeric",
        SettingKind::Percent => "decimal",
        _ => "text",
    };
    // Emulate a number field's arrow keys. A real number field would hide invalid input.
    let on_key_down = move |event: leptos::ev::KeyboardEvent| {
        let SettingKind::Count { min, max } = kind else { return };
        let input: HtmlInputElement = event_target(&event);
        let Ok(count) = input.value().trim().parse::<u64>() else { return };
        let count = match event.key().as_str() {
            "ArrowUp" => count.saturating_add(1),
            "ArrowDown" => count.saturating_sub(1),
            _ => return,
        };
        event.prevent_default();
        input.set_value(&count.clamp(min, max).to_string());
        commit(&input);
    };
    view! {
        <input type="text" inputmode=input_mode class="mono" autocomplete="off" spellcheck="false"
            aria-labelledby=name_id aria-describedby=note_id aria-invalid=aria_invalid
            prop:value=move || value.get() on:change=on_change on:keydown=on_key_down
            on:focus=move |event| { event_target::<HtmlInputElement>(&event).select() } />
    }
}

fn last_two_segments(path: &'static str) -> &'static str {
    let start = path.rmatch_indices('.').nth(1).map_or(0, |(offset, _)| offset + 1);
    path.get(start..).unwrap_or(path)
}

/// Renders a path so that it can wrap after each `.` and `_`.
fn breakable_path(path: &'static str) -> impl IntoView {
    path.split_inclusive(['.', '_']).map(|segment| view! { {segment}<wbr /> }).collect_view()
}
