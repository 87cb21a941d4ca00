//! The form that starts a new cluster, from a preset or from three numbers.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_browser::handover::{CarriedCluster, Origin};
use ringside_change::release::to_run;
use ringside_cluster::facts::ClusterFacts;
use ringside_cluster::shape::ClusterShape;
use ringside_cluster::shape::presets::{DESCRIBED_NAME, EXAMPLE_NAME, MAX_SINGLE_BINARY_PODS, ShapeErrors};
use ringside_engine::internal::RunSpec;
use ringside_engine::sim::{Scenario, ScenarioError};
use ringside_simulator::setup::own_cluster::{cluster_label, keep_settings};

use crate::simulator::session::settings_state::SettingsPanelContext;

/// What keeps an ingester's recent lines when its pod is replaced.
#[derive(Clone, Copy)]
struct Storage {
    has_volumes: bool,
    flushes: bool,
}

#[component]
pub(crate) fn ClusterForm() -> impl IntoView {
    let panel = expect_context::<SettingsPanelContext>();
    let running = Memo::new(move |_| panel.running.get().map(|scenario| ClusterShape::of(&scenario)));
    let opened = panel.session.with(|state| state.simulator.current().spec());
    let stored = CarriedCluster::load();
    let is_from_what_if = stored.as_ref().is_some_and(|carried| carried.origin != Origin::Simulate);
    // The numbers then only change the reader's cluster, and don't replace it.
    let is_described = is_from_what_if || opened.as_ref().is_some_and(|spec| spec.name == DESCRIBED_NAME);
    let described = if is_described { stored.map(|carried| carried.facts) } else { None };
    let carried = described.as_ref().map(ClusterShape::settle);
    let initial = carried.or(running.get_untracked().filter(|shape| shape.is_valid()));
    let initial = initial.unwrap_or(ClusterShape::new(6, 1));
    let [ingesters, zones, replication_factor] = initial.texts().map(RwSignal::new);
    let is_zone_aware = RwSignal::new(initial.is_zone_aware || initial.zones == 1);
    let parsed =
        Memo::new(move |_| ClusterShape::parse(&ingesters.get(), &zones.get(), &replication_factor.get()));
    let has_zones = move || zones.with(|zones| zones.trim().parse().is_ok_and(|zones: usize| zones > 1));
    let start_error = RwSignal::new(None::<String>);
    let has_volumes = RwSignal::new(opened.is_none_or(|spec| spec.settings.volumes));
    let flushes =
        RwSignal::new(untrack(|| panel.with(|cluster| cluster.edited.options.ingester.flush_on_shutdown)));
    if let Some(shape) = carried {
        has_volumes.set(shape.has_volumes);
        flushes.set(shape.flushes_on_shutdown);
    }
    let storage =
        move || Storage { has_volumes: has_volumes.get_untracked(), flushes: flushes.get_untracked() };
    let start = move |scenario| start_error.set(start_cluster(panel, scenario, storage()).err());
    let on_submit = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        match parsed.get_untracked() {
            Ok(shape) => {
                let shape =
                    ClusterShape { is_zone_aware: shape.zones > 1 && is_zone_aware.get_untracked(), ..shape };
                match &described {
                    Some(facts) if shape.ingesters <= MAX_SINGLE_BINARY_PODS => {
                        start_described(panel, facts.clone(), shape, storage());
                    }
                    _ => start(shape.scenario()),
                }
            }
            Err(ShapeErrors { ingesters: Some(_), .. }) => browser::focus("own-ingesters"),
            Err(ShapeErrors { zones: Some(_), .. }) => browser::focus("own-zones"),
            Err(_) => browser::focus("own-replication-factor"),
        }
    };
    let error_of = move |pick: fn(ShapeErrors) -> Option<String>| {
        Signal::derive(move || parsed.get().err().and_then(pick))
    };
    let preset_button = move |preset: ClusterShape| {
        let preset = ClusterShape { is_zone_aware: preset.zones > 1, ..preset };
        view! {
            <button type="button" data-testid=format!("own-preset-{}", preset.ingesters) class:zoned={preset.zones > 1}
                aria-pressed=move || (running.get() == Some(preset)).to_string() on:click=move |_| start(preset.preset())>
                {preset.short_label()}
            </button>
        }
    };
    view! {
        <form class="lab-own" aria-label="Cluster" data-testid="own-cluster" on:submit=on_submit>
            <h3 id="lab-presets">"Start with this many ingesters"</h3>
            <div class="lab-own-presets" role="group" aria-labelledby="lab-presets">{ClusterShape::PRESETS.map(preset_button)}</div>
            <h3>"Or with your own numbers"</h3>
            {is_from_what_if.then(|| view! { <p class="note" data-testid="own-carried">"These numbers come from What if."</p> })}
            <NumberField id="own-ingesters" label="Ingesters" text=ingesters error=error_of(|errors| errors.ingesters) />
            <NumberField id="own-zones" label="Zones" text=zones error=error_of(|errors| errors.zones) />
            <NumberField id="own-replication-factor" label="Replication factor" text=replication_factor
                error=error_of(|errors| errors.replication_factor) />
            <Show when=has_zones>
                <label class="check">
                    <input type="checkbox" data-testid="own-zone-aware" bind:checked=is_zone_aware />
                    "Zone awareness"
                </label>
                <p class="note">"It is off by default in Loki, and without it the copies of a stream can land in one zone."</p>
            </Show>
            <label class="check"><input type="checkbox" data-testid="own-volumes" bind:checked=has_volumes />"Persistent volumes"</label>
            <label class="check"><input type="checkbox" data-testid="own-flush" bind:checked=flushes />"Flush on shutdown"</label>
            <button type="submit" class="primary" data-testid="own-start">"Start this cluster"</button>
            <p class="error" role="alert">{move || start_error.get()}</p>
            <p class="note">"To scale the running cluster or change a timeout, see All settings under More."</p>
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
                bind:value=text />
            <p class="error" role="alert" id=format!("{id}-error")>{move || error.get()}</p>
        </div>
    }
}

/// Opens the cluster in place of the current scenario, and closes the panel.
fn start_cluster(
    panel: SettingsPanelContext,
    scenario: Result<Scenario, ScenarioError>,
    storage: Storage,
) -> Result<(), String> {
    let session = panel.session;
    let Some(opened_spec) = session.with(|state| state.simulator.current().spec()) else { return Ok(()) };
    let opened = opened_spec.base();
    let edited = panel.draft.get_untracked().apply_cluster_wide(&opened);
    let scenario = edited.and_then(|edited| keep_settings(scenario?, &opened, &edited));
    let scenario = scenario.map_err(|error| error.to_string())?;

    let mut spec = RunSpec::from(scenario);
    if ![DESCRIBED_NAME, EXAMPLE_NAME].contains(&&*opened_spec.name) {
        spec.settings = opened_spec.settings;
    }
    spec.settings.volumes = storage.has_volumes;
    spec.options.ingester.flush_on_shutdown = storage.flushes;
    open_cluster(panel, &spec, None);
    Ok(())
}

fn start_described(
    panel: SettingsPanelContext,
    mut facts: ClusterFacts,
    numbers: ClusterShape,
    storage: Storage,
) {
    facts.ingesters.update(numbers.ingesters);
    facts.zones.update(numbers.zones);
    facts.zone_awareness.update(numbers.is_zone_aware);
    facts.replication_factor.update(numbers.replication_factor);
    facts.durability.has_volumes.update(storage.has_volumes);
    facts.durability.flush_on_shutdown.update(storage.flushes);
    open_cluster(panel, &to_run(ClusterShape::settle(&facts)), Some(facts));
}

fn open_cluster(panel: SettingsPanelContext, spec: &RunSpec, described: Option<ClusterFacts>) {
    let session = panel.session;
    session.error_message.set(None);
    if session.open_and_play(spec.clone()) {
        CarriedCluster::store_run(spec, described);
        panel.draft.set(Default::default());
        session.side_tab.set(None);
        session.announcement.set(format!("Started your cluster: {}.", cluster_label(&spec.base())));
    }
}
