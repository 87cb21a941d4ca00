//! The panel with all settings. It marks those that differ from the defaults, and lists those that wait for a
//! restart.

mod field;
mod fold;
mod groups;
mod yaml;

use field::SettingField;
use fold::Collapsible;
use groups::{GroupList, IngesterFields};
use leptos::prelude::*;
use yaml::LokiYaml;

use super::session::settings_state::SettingsPanelContext;
use crate::simulator::setup::settings;
use crate::simulator::setup::settings::{SettingSection, SettingsDraft};

/// Settings shown at the top, after the numbers of ingesters and zones.
const TOP_SETTINGS: [&str; 4] =
    ["replication_factor", "zone_awareness_enabled", "lifecycler.num_tokens", "store"];

#[component]
pub(super) fn ClusterPanel() -> impl IntoView {
    let panel = SettingsPanelContext::new(expect_context());
    provide_context(panel);
    let changed_count = Memo::new(move |_| {
        panel.with(|state| {
            state
                .edited_values
                .changed()
                .iter()
                .filter(|change| state.is_changed(&change.path, change.setting))
                .count()
        })
    });
    let sections = SettingSection::ALL.into_iter().skip(1);
    view! {
        <section class="panel lab-cluster" aria-labelledby="lab-cluster-title" data-testid="cluster">
            <h2 id="lab-cluster-title">"Cluster"</h2>
            <PendingChanges />
            <div class="field">
                <label for="lab-cluster-search">"Find a setting"</label>
                <input id="lab-cluster-search" type="search" autocomplete="off" spellcheck="false" data-testid="settings-search"
                    placeholder="gossip_interval, timeout, zone"
                    prop:value=move || panel.query.get()
                    on:input=move |event| panel.query.set(event_target_value(&event)) />
            </div>
            <label class="check">
                <input type="checkbox" data-testid="settings-changed" prop:checked=move || panel.only_changed.get()
                    on:change=move |event| panel.only_changed.set(event_target_checked(&event)) />
                {move || match changed_count.get() {
                    0 => "Only changed settings (none)".to_owned(),
                    count => format!("Only changed settings ({count})"),
                }}
            </label>
            <div class="lab-first">
                <IngesterFields />
                {TOP_SETTINGS.into_iter().filter_map(settings::find).map(|setting| view! {
                    <SettingField path=setting.path.to_owned() setting />
                }).collect_view()}
            </div>
            <GroupList />
            {sections.map(|section| view! { <SectionView section /> }).collect_view()}
            <LokiYaml />
        </section>
    }
}

/// The settings in one section.
#[component]
fn SectionView(section: SettingSection) -> impl IntoView {
    let panel = expect_context::<SettingsPanelContext>();
    let section_settings = move || {
        settings::all()
            .filter(move |setting| setting.section == section && !TOP_SETTINGS.contains(&setting.path))
    };
    let has_match =
        Memo::new(move |_| section_settings().any(|setting| panel.is_visible(setting.path, setting)));
    let changed = Memo::new(move |_| {
        panel.with(|state| {
            section_settings().filter(|setting| state.is_changed(setting.path, setting)).count()
        })
    });
    let fields = move || {
        section_settings()
            .map(|setting| view! { <SettingField path=setting.path.to_owned() setting /> })
            .collect_view()
    };
    view! {
        <div class:gone=move || panel.is_searching() && !has_match.get()>
            <Collapsible title=Signal::stored(section.name().to_owned()) changed key=section.name()>{fields()}</Collapsible>
        </div>
    }
}

/// The changes that wait for a restart.
#[component]
fn PendingChanges() -> impl IntoView {
    let panel = expect_context::<SettingsPanelContext>();
    let descriptions =
        Memo::new(move |_| panel.with(|state| panel.draft.with(|draft| draft.describe(&state.running))));
    let draft_error = move || panel.with(|state| state.draft_error.clone());
    let restart = move |compare: bool| {
        let draft = panel.draft.get_untracked();
        let succeeded = panel.session.try_change(|simulator| {
            let base = simulator.current().scenario();
            if compare {
                simulator.compare_with(draft.apply(&base)?)
            } else {
                simulator.restart(draft.scenario_for_new_run(&base)?)
            }
        });
        if succeeded {
            panel.session.announce(if compare {
                "The cluster runs with and without the change."
            } else {
                "Restarted with the change. The previous run is kept."
            });
        }
    };
    view! {
        <Show when=move || descriptions.with(|descriptions| !descriptions.is_empty())>
            <div class="lab-waiting" role="status" data-testid="waiting">
                <p>"Changes that need a new run:"</p>
                <ul>{move || descriptions.get().into_iter().map(|line| view! { <li>{line}</li> }).collect_view()}</ul>
                <p class="error">{draft_error}</p>
                <div class="row">
                    <button type="button" class="primary" data-testid="compare-change"
                        title="Two rings side by side, on one clock"
                        on:click=move |_| restart(true)>"Compare with and without"</button>
                    <button type="button" data-testid="restart" on:click=move |_| restart(false)>"Restart with it"</button>
                    <button type="button" class="quiet" data-testid="drop-changes"
                        on:click=move |_| panel.draft.set(SettingsDraft::default())>"Discard"</button>
                </div>
            </div>
        </Show>
    }
}
