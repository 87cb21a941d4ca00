//! Form fields for groups of pods.

use leptos::prelude::*;
use ringside_engine::base::text::plural;
use ringside_engine::sim::Target;
use ringside_simulator::setup::settings;
use ringside_simulator::setup::settings::SettingEdit;

use super::field::SettingField;
use super::fold::Collapsible;
use crate::simulator::session::settings_state::SettingsPanelContext;

/// All groups, each with its settings.
#[component]
pub(crate) fn GroupList() -> impl IntoView {
    let panel = expect_context::<SettingsPanelContext>();
    let group_count = Memo::new(move |_| panel.with(|cluster| cluster.edited.options.groups.len()));
    let has_match = move || {
        settings::group_settings().iter().any(|setting| setting.matches_query(&panel.search_query.get()))
    };
    let unit = panel.session.unit();
    let title = move || format!("{}s ({})", unit.get().title(), plural(group_count.get() as u64, "group"));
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
            <Collapsible title=Signal::derive(title) changed_count=Signal::stored(0) key="Pods">
                <For each=move || 0..group_count.get() key=|group_index| *group_index let:group_index>
                    <GroupView group_index />
                </For>
                <div class="row lab-add">
                    <label>"Target"
                        <select data-testid="group-target" bind:value=target_name>
                            {Target::NAMES.into_iter().map(|name| view! {
                                <option value=name selected=name == "querier">{name}</option>
                            }).collect_view()}
                        </select>
                    </label>
                    <button type="button" data-testid="group-add" on:click=add_group>{move || format!("Add three {}s", unit.get())}</button>
                </div>
                <p class="error" role="alert">{move || error_message.get()}</p>
            </Collapsible>
        </div>
    }
}

#[component]
fn GroupView(group_index: usize) -> impl IntoView {
    let panel = expect_context::<SettingsPanelContext>();
    let group = Memo::new(move |_| {
        panel.with(|cluster| {
            let group = cluster.edited.options.groups.get(group_index)?;
            Some((group.name.clone(), format!("{} × {}", group.count, group.target.name())))
        })
    });
    let name = Signal::derive(move || group.get().unwrap_or_default().0);
    let summary = move || group.get().unwrap_or_default().1;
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
