//! The panel of all settings. It marks those that differ from their defaults, and lists the changes that only take
//! effect after a restart.

mod field;
mod fold;
mod groups;
mod yaml;

use field::SettingField;
use fold::Collapsible;
use groups::GroupList;
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_simulator::setup::settings;
use ringside_simulator::setup::settings::{SettingSection, SettingsDraft};
use yaml::LokiYamlSection;

use super::session::settings_state::SettingsPanelContext;

/// The settings shown at the top of the panel, below the number of ingesters.
const TOP_SETTINGS: [&str; 4] =
    ["replication_factor", "zone_awareness_enabled", "lifecycler.num_tokens", "store"];

#[component]
pub(super) fn SettingsPanel() -> impl IntoView {
    let panel = expect_context::<SettingsPanelContext>();
    let changed_count = Memo::new(move |_| {
        panel.with(|cluster| {
            cluster
                .edited_values
                .non_default()
                .iter()
                .filter(|change| cluster.is_changed(&change.path, change.setting))
                .count()
        })
    });
    let sections = SettingSection::ALL.into_iter().skip(1);
    view! {
        <section class="panel lab-cluster" aria-label="Cluster settings" data-testid="cluster">
            <div class="field">
                <label for="lab-cluster-search">"Find a setting"</label>
                <input id="lab-cluster-search" type="search" autocomplete="off" spellcheck="false" data-testid="settings-search"
                    placeholder="gossip_interval, timeout, zone"
                    bind:value=panel.search_query />
            </div>
            <label class="check">
                <input type="checkbox" data-testid="settings-changed" bind:checked=panel.only_changed />
                {move || match changed_count.get() {
                    0 => "Only changed settings (none)".to_owned(),
                    count => format!("Only changed settings ({count})"),
                }}
            </label>
            <div class="lab-first">
                {TOP_SETTINGS.into_iter().filter_map(settings::find).map(|setting| view! {
                    <SettingField path=setting.path.to_owned() setting />
                }).collect_view()}
            </div>
            <GroupList />
            {sections.map(|section| view! { <SectionView section /> }).collect_view()}
            <LokiYamlSection />
            <PendingChanges />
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
    let changed_count = Memo::new(move |_| {
        panel.with(|cluster| {
            section_settings().filter(|setting| cluster.is_changed(setting.path, setting)).count()
        })
    });
    let fields = move || {
        section_settings()
            .map(|setting| view! { <SettingField path=setting.path.to_owned() setting /> })
            .collect_view()
    };
    view! {
        <div class:gone=move || panel.is_filtering() && !has_match.get()>
            <Collapsible title=Signal::stored(section.name().to_owned()) changed_count key=section.name()>{fields()}</Collapsible>
        </div>
    }
}

/// Lists the draft's changes that need a new run, with buttons to compare, restart or discard them.
#[component]
fn PendingChanges() -> impl IntoView {
    let panel = expect_context::<SettingsPanelContext>();
    let descriptions =
        Memo::new(move |_| panel.with(|cluster| panel.draft.with(|draft| draft.describe(&cluster.running))));
    let draft_error = move || panel.with(|cluster| cluster.draft_error.clone());
    let compare = move |_| {
        if let Some(address) = panel.link_to_experiment() {
            browser::go_to(&format!("{}{address}", browser::site_url()));
        } else if panel.compare() {
            // Two rings need the room.
            panel.session.side_tab.set(None);
            panel.session.announcement.set("The cluster runs with and without the change.".into());
        }
    };
    let restart = move |_| {
        if panel.restart() {
            panel.session.announce("Restarted with the change. The previous run is kept.");
        }
    };
    // The notice floats at the bottom of the panel, where it may cover the field that has just been changed.
    Effect::new(move || {
        if descriptions.with(|descriptions| !descriptions.is_empty()) {
            request_animation_frame(browser::reveal_focused_element);
        }
    });
    view! {
        <Show when=move || descriptions.with(|descriptions| !descriptions.is_empty())>
            <div class="lab-waiting" role="status" data-testid="waiting">
                <p>"Changes that need a new run:"</p>
                <ul>{move || descriptions.get().into_iter().map(|line| view! { <li>{line}</li> }).collect_view()}</ul>
                <p class="error">{draft_error}</p>
                <div class="row">
                    <button type="button" class="primary" data-testid="compare-change"
                        title="The same actions on both clusters, side by side"
                        on:click=compare>"Compare with and without"</button>
                    <button type="button" data-testid="restart" on:click=restart>"Restart with it"</button>
                    <button type="button" class="quiet" data-testid="drop-changes"
                        on:click=move |_| panel.draft.set(SettingsDraft::default())>"Discard"</button>
                </div>
            </div>
        </Show>
    }
}
