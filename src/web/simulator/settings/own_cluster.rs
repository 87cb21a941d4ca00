//! The form "My own cluster", which starts a new cluster from three numbers.

use leptos::prelude::*;

use crate::simulator::setup::own_cluster::{ClusterShape, ShapeErrors, cluster_label};
use crate::web::browser;
use crate::web::handover::{CarriedCluster, Origin};
use crate::web::simulator::session::settings_state::SettingsPanelContext;

/// The form's fields, as typed.
#[derive(Clone, Copy)]
struct Form {
    ingesters: RwSignal<String>,
    zones: RwSignal<String>,
    replication_factor: RwSignal<String>,
}

impl Form {
    fn new(shape: ClusterShape) -> Self {
        let [ingesters, zones, replication_factor] = shape.texts().map(RwSignal::new);
        Self { ingesters, zones, replication_factor }
    }

    fn fill(self, shape: ClusterShape) {
        for (field, text) in
            [self.ingesters, self.zones, self.replication_factor].into_iter().zip(shape.texts())
        {
            field.set(text);
        }
    }

    fn parse(self) -> Result<ClusterShape, ShapeErrors> {
        ClusterShape::parse(&self.ingesters.get(), &self.zones.get(), &self.replication_factor.get())
    }
}

#[component]
pub(super) fn OwnClusterForm() -> impl IntoView {
    let panel = expect_context::<SettingsPanelContext>();
    let carried = CarriedCluster::load();
    let running = panel.with_untracked(|cluster| Some(ClusterShape::of(&cluster.running)));
    let initial = carried.map(|carried| carried.shape).or(running.filter(|shape| shape.is_valid()));
    let initial = initial.unwrap_or(ClusterShape::new(6, 1));
    let form = Form::new(initial);
    let parsed = Memo::new(move |_| form.parse());
    let is_from_what_if = RwSignal::new(carried.is_some_and(|carried| carried.origin != Origin::Simulate));
    let is_unedited = move || {
        [form.ingesters, form.zones, form.replication_factor].map(|field| field.get()) == initial.texts()
    };
    // The buttons follow the zones alone, so that they don't jump while another number is being typed.
    let has_zones =
        Memo::new(move |_| form.zones.with(|zones| zones.trim().parse().is_ok_and(|zones: usize| zones > 1)));
    let start_error = RwSignal::new(None::<String>);
    let start = move |is_zone_aware: bool| match parsed.get_untracked() {
        Ok(shape) => {
            start_error.set(start_cluster(panel, ClusterShape { is_zone_aware, ..shape }).err());
            is_from_what_if.set(false);
        }
        Err(ShapeErrors { ingesters: Some(_), .. }) => browser::focus("own-ingesters"),
        Err(ShapeErrors { zones: Some(_), .. }) => browser::focus("own-zones"),
        Err(_) => browser::focus("own-replication-factor"),
    };
    let error_of = move |pick: fn(ShapeErrors) -> Option<String>| {
        Signal::derive(move || parsed.get().err().and_then(pick))
    };
    let preset_button = move |preset: ClusterShape| {
        view! {
            <button type="button" data-testid=format!("own-preset-{}", preset.ingesters) class:zoned={preset.zones > 1}
                aria-pressed=move || (parsed.get() == Ok(preset)).to_string() on:click=move |_| form.fill(preset)>
                {preset.short_label()}
            </button>
        }
    };
    let on_submit = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        start(has_zones.get_untracked());
    };
    view! {
        <form class="lab-own" aria-labelledby="lab-own-title" data-testid="own-cluster" on:submit=on_submit>
            <h3 id="lab-own-title">"My own cluster"</h3>
            <Show when=move || is_from_what_if.get() && is_unedited()>
                <p class="note" data-testid="own-carried">
                    "These numbers come from What if"
                    {(initial.zones > 1).then_some(if initial.is_zone_aware { ", with zone awareness" } else { ", without zone awareness" })}
                    "."
                </p>
            </Show>
            <div class="lab-own-presets" role="group" aria-label="Typical numbers of ingesters">
                {ClusterShape::PRESETS.map(preset_button)}
            </div>
            <NumberField id="own-ingesters" label="Ingesters" text=form.ingesters error=error_of(|errors| errors.ingesters) />
            <NumberField id="own-zones" label="Zones" text=form.zones error=error_of(|errors| errors.zones) />
            <NumberField id="own-replication-factor" label="Replication factor" text=form.replication_factor
                error=error_of(|errors| errors.replication_factor) />
            <Show when=move || has_zones.get()>
                <p class="lab-own-question">
                    "Zone awareness is off by default in Loki, and without it the copies of a stream can land in one zone."
                </p>
            </Show>
            <div class="lab-own-start">
                <button type="submit" class="primary" data-testid="own-start">
                    {move || if has_zones.get() { "Start with zone awareness" } else { "Start this cluster" }}
                </button>
                <Show when=move || has_zones.get()>
                    <button type="button" data-testid="own-start-unaware" on:click=move |_| start(false)>"Start without"</button>
                </Show>
            </div>
            <p class="error" role="alert">{move || start_error.get()}</p>
        </form>
    }
}

/// A text field, because a number field would hide invalid input.
#[component]
fn NumberField(
    id: &'static str,
    label: &'static str,
    text: RwSignal<String>,
    error: Signal<Option<String>>,
) -> impl IntoView {
    view! {
        <div class="lab-own-field">
            <label for=id>{label}</label>
            <input id=id type="text" inputmode="numeric" class="mono" autocomplete="off" data-testid=id
                aria-describedby=format!("{id}-error") aria-invalid=move || error.with(Option::is_some).to_string()
                prop:value=move || text.get() on:input=move |event| text.set(event_target_value(&event)) />
            <p class="error" role="alert" id=format!("{id}-error")>{move || error.get()}</p>
        </div>
    }
}

/// Opens the cluster in place of the current scenario, and closes the panel.
fn start_cluster(panel: SettingsPanelContext, shape: ClusterShape) -> Result<(), String> {
    let session = panel.session;
    let Some(opened) = session.with(|state| state.simulator.current().scenario()) else { return Ok(()) };
    let edited = panel.draft.get_untracked().apply_cluster_wide(&opened);
    let scenario = edited.and_then(|edited| shape.scenario_after(&opened, &edited));
    let scenario = scenario.map_err(|error| error.to_string())?;
    let label = cluster_label(&scenario);
    session.error_message.set(None);
    if session.open_and_play(scenario) {
        CarriedCluster { shape, origin: Origin::Simulate }.store();
        panel.draft.set(Default::default());
        session.side_tab.set(None);
        session.announcement.set(format!("Started your cluster: {label}."));
    }
    Ok(())
}
