//! Shows the cluster's settings as Loki configuration.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_simulator::setup::yaml::to_loki_yaml;

use super::fold::Collapsible;
use crate::simulator::session::SimulatorSession;
use crate::simulator::session::settings_state::SettingsPanelContext;

/// A collapsible section with the settings as Loki YAML, which the user can copy or save.
#[component]
pub(crate) fn LokiYamlSection() -> impl IntoView {
    let panel = expect_context::<SettingsPanelContext>();
    let include_defaults = RwSignal::new(false);
    view! {
        <div class:gone=move || panel.is_filtering()>
            <Collapsible title=Signal::stored("As Loki reads it (YAML)".to_owned()) changed_count=Signal::stored(0) key="Yaml">
                <YamlText include_defaults />
            </Collapsible>
        </div>
    }
}

#[component]
fn YamlText(include_defaults: RwSignal<bool>) -> impl IntoView {
    let panel = expect_context::<SettingsPanelContext>();
    let session = expect_context::<SimulatorSession>();
    let text = Memo::new(move |_| {
        panel.with(|cluster| to_loki_yaml(&cluster.edited.options, include_defaults.get()))
    });
    let copy = move |_| session.copy_to_clipboard(text.get_untracked(), "Select the text and copy it.");
    let save =
        move |_| text.with_untracked(|text| browser::download("loki-rings.yaml", text, "application/yaml"));
    view! {
        <label class="check">
            <input type="checkbox" bind:checked=include_defaults data-testid="yaml-all" />
            "Include defaults"
        </label>
        <pre class="lab-yaml" tabindex="0" role="region" aria-label="Loki's configuration" data-testid="yaml">{text}</pre>
        <div class="row">
            <button type="button" data-testid="yaml-copy" on:click=copy>"Copy"</button>
            <button type="button" data-testid="yaml-save" on:click=save>"Save"</button>
        </div>
    }
}
