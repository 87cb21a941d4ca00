//! The panel with all settings: what differs from the defaults, and what waits for a restart.

mod field;
mod fold;
mod groups;
mod yaml;

use field::Field;
use fold::Fold;
use groups::{FrontFields, Groups};
use leptos::prelude::*;
use yaml::LokiYaml;

use super::session::settings_state::Panel;
use crate::simulator::setup::settings;
use crate::simulator::setup::settings::{Draft, Section};

/// Settings shown at the top, after the numbers of ingesters and zones.
const FIRST: [&str; 4] = ["replication_factor", "zone_awareness_enabled", "lifecycler.num_tokens", "store"];

#[component]
pub(super) fn ClusterPanel() -> impl IntoView {
    let panel = Panel::new(expect_context());
    provide_context(panel);
    let changed = Memo::new(move |_| {
        panel.with(|state| {
            state.values.changed().iter().filter(|change| state.differs(&change.path, change.setting)).count()
        })
    });
    let sections = Section::ALL.into_iter().skip(1);
    view! {
        <section class="panel lab-cluster" aria-labelledby="lab-cluster-title" data-testid="cluster">
            <h2 id="lab-cluster-title">"Cluster"</h2>
            <Waiting />
            <div class="field">
                <label for="lab-cluster-search">"Find a setting"</label>
                <input id="lab-cluster-search" type="search" autocomplete="off" spellcheck="false" data-testid="settings-search"
                    placeholder="gossip_interval, timeout, zone"
                    prop:value=move || panel.words.get()
                    on:input=move |event| panel.words.set(event_target_value(&event)) />
            </div>
            <label class="check">
                <input type="checkbox" data-testid="settings-changed" prop:checked=move || panel.only_changed.get()
                    on:change=move |event| panel.only_changed.set(event_target_checked(&event)) />
                {move || match changed.get() {
                    0 => "Only changed settings (none)".to_owned(),
                    count => format!("Only changed settings ({count})"),
                }}
            </label>
            <div class="lab-first">
                <FrontFields />
                {FIRST.into_iter().filter_map(settings::find).map(|setting| view! {
                    <Field path=setting.path.to_owned() setting />
                }).collect_view()}
            </div>
            <Groups />
            {sections.map(|section| view! { <SectionView section /> }).collect_view()}
            <LokiYaml />
        </section>
    }
}

/// The settings in one section.
#[component]
fn SectionView(section: Section) -> impl IntoView {
    let panel = expect_context::<Panel>();
    let of_section = move || {
        settings::all().filter(move |setting| setting.section == section && !FIRST.contains(&setting.path))
    };
    let found = Memo::new(move |_| of_section().any(|setting| panel.shows(setting.path, setting)));
    let changed = Memo::new(move |_| {
        panel.with(|state| of_section().filter(|setting| state.differs(setting.path, setting)).count())
    });
    let fields = move || {
        of_section().map(|setting| view! { <Field path=setting.path.to_owned() setting /> }).collect_view()
    };
    view! {
        <div class:gone=move || panel.is_searching() && !found.get()>
            <Fold title=Signal::stored(section.name().to_owned()) changed key=section.name()>{fields()}</Fold>
        </div>
    }
}

/// The changes that wait for a restart.
#[component]
fn Waiting() -> impl IntoView {
    let panel = expect_context::<Panel>();
    let words =
        Memo::new(move |_| panel.with(|state| panel.draft.with(|draft| draft.describe(&state.running))));
    let misfit = move || panel.with(|state| state.misfit.clone());
    let restart = move |compares: bool| {
        let draft = panel.draft.get_untracked();
        let done = panel.session.act(|lab| {
            let base = lab.current().scenario();
            if compares { lab.compare_with(draft.apply(&base)?) } else { lab.restart(draft.begin(&base)?) }
        });
        if done {
            panel.session.say(match compares {
                true => "The cluster runs with and without the change.",
                false => "Restarted with the change. The previous run is kept.",
            });
        }
    };
    view! {
        <Show when=move || words.with(|words| !words.is_empty())>
            <div class="lab-waiting" role="status" data-testid="waiting">
                <p>"Changes that need a new run:"</p>
                <ul>{move || words.get().into_iter().map(|line| view! { <li>{line}</li> }).collect_view()}</ul>
                <p class="error">{misfit}</p>
                <div class="row">
                    <button type="button" class="primary" data-testid="compare-change" title="Two rings side by side, on one clock"
                        on:click=move |_| restart(true)>"Compare with and without"</button>
                    <button type="button" data-testid="restart" on:click=move |_| restart(false)>"Restart with it"</button>
                    <button type="button" class="quiet" data-testid="drop-changes"
                        on:click=move |_| panel.draft.set(Draft::default())>"Discard"</button>
                </div>
            </div>
        </Show>
    }
}
