//! Form fields for groups of pods, with a short form for the usual case of a single ingester group.

use leptos::prelude::*;

use super::field::SettingField;
use super::fold::Collapsible;
use crate::sim::Target;
use crate::simulator::setup::settings;
use crate::simulator::setup::settings::SettingEdit;
use crate::web::simulator::session::settings_state::SettingsPanelContext;

/// Fields for the number of ingesters and the number of zones, shown if there is a single ingester group.
#[component]
pub(crate) fn IngesterFields() -> impl IntoView {
    let panel = expect_context::<SettingsPanelContext>();
    let layout = Memo::new(move |_| panel.with(|cluster| settings::ingester_layout(&cluster.edited)));
    let ingester_group = Memo::new(move |_| layout.get().map(|layout| layout.group));
    let zone_count = move || layout.get().map_or(1, |layout| layout.zones);
    let error_message = RwSignal::new(None::<String>);
    let is_help_open = RwSignal::new(false);
    let on_zones_change = move |event: leptos::ev::Event| {
        let text = event_target_value(&event);
        let path =
            ingester_group.get_untracked().map(|group| format!("groups.{group}.zones")).unwrap_or_default();
        let zones_text = match text.trim().parse::<usize>() {
            Ok(requested_zones) => panel.with_untracked(|cluster| {
                let rezoned =
                    settings::with_zones(&cluster.edited, requested_zones).map_err(|error| error.to_string());
                Some(rezoned.map(|scenario| settings::SettingValues::from_scenario(&scenario).text(&path)))
            }),
            Err(_) => Some(Err(format!("{text:?} is not a number of zones; expected 1 to 26"))),
        };
        let result = zones_text.unwrap_or(Ok(String::new())).and_then(|zones| panel.set(&path, &zones));
        error_message.set(result.err());
    };
    let count_setting = settings::group_settings().iter().find(|setting| setting.path == "count");
    let is_hidden = move || panel.is_filtering();
    view! {
        {move || ingester_group.get().zip(count_setting).map(|(group, setting)| view! {
            <SettingField path=format!("groups.{group}.count") setting label="Scale the ingesters to" />
            <div class="lab-field" class:gone=is_hidden data-testid="field-zones">
                <button type="button" class="lab-what" aria-expanded=move || is_help_open.get().to_string()
                    on:click=move |_| is_help_open.update(|is_open| *is_open = !*is_open)>
                    <span id="lab-zones-name">"Zones"</span>
                </button>
                <input type="text" inputmode="numeric" class="mono" autocomplete="off" aria-labelledby="lab-zones-name"
                    aria-describedby="lab-zones-note" aria-invalid=move || error_message.with(Option::is_some).to_string()
                    prop:value=move || zone_count().to_string() on:change=on_zones_change />
                <div class="lab-notes" id="lab-zones-note">
                    <p class="error" role="alert">{move || error_message.get()}</p>
                    <Show when=move || is_help_open.get()>
                        <p class="soft">"Ingesters are spread over this many zones in turn. Writes use zones only \
                                         with zone awareness on."</p>
                    </Show>
                </div>
            </div>
        })}
    }
}

/// All groups, each with its settings.
#[component]
pub(crate) fn GroupList() -> impl IntoView {
    let panel = expect_context::<SettingsPanelContext>();
    let group_count = Memo::new(move |_| panel.with(|cluster| cluster.edited.options.groups.len()));
    let has_match =
        move || settings::group_settings().iter().any(|setting| setting.matches_query(&panel.search_text()));
    let target_name = RwSignal::new("querier".to_owned());
    let error_message = RwSignal::new(None::<String>);
    let add_group = move |_| {
        let chosen_target = Target::ALL
            .into_iter()
            .find(|candidate| target_name.with_untracked(|name| candidate.name() == name));
        error_message
            .set(chosen_target.and_then(|target| panel.apply_edit(SettingEdit::AddGroup(target)).err()));
    };
    view! {
        <div class:gone=move || panel.is_filtering() && !has_match()>
            <Collapsible title=Signal::derive(move || format!("Pods ({} {})", group_count.get(), if group_count.get() == 1 {
                "group"
            } else { "groups" }))
                changed_count=Signal::stored(0) key="Pods">
                <For each=move || 0..group_count.get() key=|group_index| *group_index let:group_index>
                    <GroupView group_index />
                </For>
                <div class="row lab-add">
                    <label>"Target"
                        <select data-testid="group-target" prop:value=move || target_name.get()
                            on:change=move |event| target_name.set(event_target_value(&event))>
                            {Target::NAMES.into_iter().map(|name| view! {
                                <option value=name selected=name == "querier">{name}</option>
                            }).collect_view()}
                        </select>
                    </label>
                    <button type="button" data-testid="group-add" on:click=add_group>"Add three pods"</button>
                </div>
                <p class="error" role="alert">{move || error_message.get()}</p>
            </Collapsible>
        </div>
    }
}

#[component]
fn GroupView(group_index: usize) -> impl IntoView {
    let panel = expect_context::<SettingsPanelContext>();
    let name = Memo::new(move |_| {
        panel
            .with(|cluster| cluster.edited.options.groups.get(group_index).map(|group| group.name.clone()))
            .unwrap_or_default()
    });
    let summary = Memo::new(move |_| {
        panel
            .with(|cluster| {
                let group = cluster.edited.options.groups.get(group_index)?;
                Some(format!("{} × {}", group.count, group.target.name()))
            })
            .unwrap_or_default()
    });
    let has_several_groups =
        Memo::new(move |_| panel.with(|cluster| cluster.edited.options.groups.len() > 1));
    let error_message = RwSignal::new(None::<String>);
    let remove_group = move |_| {
        let edit = SettingEdit::RemoveGroup { number: group_index, name: name.get_untracked() };
        error_message.set(panel.apply_edit(edit).err());
    };
    view! {
        <fieldset class="lab-group" data-testid=format!("group-{group_index}")>
            <legend>{name}": "{summary}</legend>
            {settings::group_settings().iter().map(|setting| view! {
                <SettingField path=format!("groups.{group_index}.{}", setting.path) setting />
            }).collect_view()}
            <Show when=move || has_several_groups.get()>
                <button type="button" class="quiet" data-testid="group-remove" on:click=remove_group>
                    {move || format!("Remove {}", name.get())}
                </button>
            </Show>
            <p class="error" role="alert">{move || error_message.get()}</p>
        </fieldset>
    }
}
