//! The form for the ring settings that a `/ring` response doesn't contain.

use leptos::prelude::*;
use ringside_cluster::settings::RingSettings;
use ringside_engine::base::time::WallTime;

use crate::losses::Losses;
use crate::session::{ClusterSession, ConfirmedSettings};
use crate::verdict::diagnosis::{DiagnosisMemo, describe_settings};
use crate::widgets::menu::Menu;

/// The form for the ring settings. An invalid value falls back to the default, and its field shows an error.
#[component]
pub(crate) fn SettingsForm() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let now_note = move || {
        session.with_ring(|displayed| {
            let whole_second = WallTime::from_unix_secs(displayed.now.unix_secs());
            format!("{} ({})", whole_second.to_rfc3339(), displayed.now_source)
        })
    };
    let assumptions = expect_context::<DiagnosisMemo>().select(|result| result.assumptions.clone());
    let factor = move || assumptions.get().map(|it| it.ring.replication_factor);
    let is_guess = move || assumptions.get().is_some_and(|it| !it.is_factor_known);
    // Settings that came with a link shouldn't change the verdict unseen.
    let has_others = move || {
        let settings = session.settings.read();
        let (config, now, _) = settings.to_config();
        config.heartbeat_timeout != RingSettings::default().to_config().0.heartbeat_timeout
            || now.is_some()
            || settings.ignore_unhealthy.is_some()
    };
    let label = move || {
        view! {
            <span class:guess=is_guess>
                "Replication factor "<strong>{factor}{move || is_guess().then_some(", a guess")}</strong>
                {move || has_others().then_some(" and changed settings")}
            </span>
        }
    };
    let confirm_factor = move |_| session.confirmed.update(|confirmed| confirmed.replication_factor = true);
    let confirm_awareness = move |_| session.confirmed.update(|confirmed| confirmed.zone_awareness = true);
    view! {
        <Menu id="ring-settings" label>
            <p id="settings-used">{move || assumptions.get().as_ref().map(describe_settings)}</p>
            <Guesses />
            <div class="pair">
                <div on:change=confirm_factor><SettingTextInput
                    id="setting-rf" title="Replication factor" mode="numeric"
                    field=|settings| &mut settings.replication_factor
                    error_id="setting-rf-error"
                    error=|session| session.settings.with(|settings| settings.to_config().2.replication_factor)
                /></div>
                <SettingTextInput
                    id="setting-timeout" title="Heartbeat timeout" mode="text"
                    field=|settings| &mut settings.heartbeat_timeout
                    error_id="setting-timeout-error"
                    error=|session| session.settings.with(|settings| settings.to_config().2.heartbeat_timeout)
                />
            </div>
            <SettingTextInput
                id="setting-now" title="Time of the verdict; leave it empty for that of the data" mode="text"
                field=|settings| &mut settings.now
                error_id="setting-now-error"
                error=|session| session.settings.with(|settings| settings.to_config().2.now)
            />
            <p class="note mono" id="now-used">{now_note}</p>
            <div on:change=confirm_awareness>
                <SettingCheckbox id="setting-zones" title="Zone awareness" field=|settings| &mut settings.zone_awareness />
            </div>
            <label for="setting-strategy">"Kind of ring"</label>
            <select
                id="setting-strategy"
                on:change=move |event| {
                    let ignore_unhealthy = match &*event_target_value(&event) {
                        "one" => Some(true),
                        "majority" => Some(false),
                        _ => None,
                    };
                    session.settings.update(|settings| settings.ignore_unhealthy = ignore_unhealthy);
                }
                prop:value=move || match session.settings.with(|settings| settings.ignore_unhealthy) {
                    None => "",
                    Some(true) => "one",
                    Some(false) => "majority",
                }
            >
                <option value="">"Detect automatically"</option>
                <option value="majority">"Ingesters: a push needs a majority"</option>
                <option value="one">"Others, such as compactors: 1 is enough"</option>
            </select>
        </Menu>
    }
}

/// Says which of the two settings that the answers depend on are guesses.
#[component]
fn Guesses() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let losses = expect_context::<Losses>();
    let confirm = move |_| {
        let Some(model) = losses.model.get_untracked() else { return };
        session.settings.update(|settings| {
            settings.zone_awareness = model.ring.config().zone_awareness_enabled;
            settings.replication_factor = model.ring.config().replication_factor.to_string();
        });
        session.confirmed.set(ConfirmedSettings { replication_factor: true, zone_awareness: true });
    };
    let guesses = Memo::new(move |_| {
        let cluster = &losses.model.get()?.cluster;
        match (cluster.is_awareness_known(), cluster.is_factor_known()) {
            (true, true) => None,
            (true, false) => Some("/ring doesn’t show the replication factor, so it’s a guess. "),
            (false, true) => Some("/ring doesn’t show zone awareness, so it’s a guess. "),
            (false, false) => Some("/ring doesn’t show these settings, so they are guesses. "),
        }
    });
    view! {
        <Show when=move || guesses.with(Option::is_some)>
            <p class="soft" id="guesses">{guesses}<button type="button" class="link" id="confirm-settings" on:click=confirm>"Confirm both"</button></p>
        </Show>
    }
}

/// A text field with its error message.
#[component]
pub(crate) fn SettingTextInput(
    id: &'static str,
    title: &'static str,
    /// The `inputmode`, which selects the keyboard on a phone.
    mode: &'static str,
    #[prop(optional)] class: &'static str,
    field: fn(&mut RingSettings) -> &mut String,
    /// The ID of the error element; empty if the field can't be invalid.
    #[prop(optional)]
    error_id: &'static str,
    /// Returns the field's current error message, if any.
    #[prop(default = |_| None)]
    error: fn(ClusterSession) -> Option<String>,
) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let error_message = Memo::new(move |_| error(session));
    let described_by = (!error_id.is_empty()).then_some(error_id);
    view! {
        <div class="field">
            <label for=id>{title}</label>
            <input
                id=id type="text" class=class inputmode=mode autocomplete="off" spellcheck="false"
                aria-invalid=move || error_message.with(Option::is_some).to_string()
                aria-describedby=described_by
                prop:value=move || field(&mut session.settings.get()).clone()
                on:input=move |event| session.settings.update(|settings| *field(settings) = event_target_value(&event))
            />
            {described_by.map(|id| view! { <p class="error" id=id>{move || error_message.get()}</p> })}
        </div>
    }
}

#[component]
pub(crate) fn SettingCheckbox(
    id: &'static str,
    title: &'static str,
    field: fn(&mut RingSettings) -> &mut bool,
) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    view! {
        <label class="check" for=id>
            <input
                id=id type="checkbox" prop:checked=move || *field(&mut session.settings.get())
                on:change=move |event| session.settings.update(|settings| *field(settings) = event_target_checked(&event))
            />
            {title}
        </label>
    }
}
