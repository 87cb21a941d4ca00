//! The clusters that What if knows: the reader's own, and its examples.

use leptos::prelude::*;
use ringside_browser::handover::CarriedCluster;
use ringside_change::release::to_run;
use ringside_cluster::facts::{ClusterFacts, Mode, Storage};
use ringside_cluster::shape::ClusterShape;
use ringside_cluster::shape::presets::{DESCRIBED_NAME, EXAMPLE_NAME};
use ringside_engine::base::text::plural;
use ringside_engine::sim::{Scenario, Target};
use ringside_simulator::setup::examples::{EXAMPLES, Example};
use ringside_simulator::setup::own_cluster::an_hour_of_lines;
use ringside_simulator::setup::tab_cluster::ClusterSource;
use ringside_simulator::setup::tab_cluster::facts_of_run;

use crate::simulator::session::SimulatorSession;
use crate::simulator::share::open_carried;

const EDITOR: &str = "whatif/survives.html";

/// The label of the menu's button.
pub(super) fn cluster_name(scenario: &Scenario) -> String {
    find_example(scenario)
        .map_or_else(|| ClusterShape::of(scenario).button_label(), |example| example.title.into())
}

fn find_example(scenario: &Scenario) -> Option<&'static Example> {
    EXAMPLES.iter().find(|example| scenario.name == EXAMPLE_NAME && scenario.title == example.title)
}

fn editor_address(spec: &Scenario) -> String {
    let scenario = &spec;
    if let Some(example) = find_example(scenario) {
        return format!("{EDITOR}?{}", example.settings);
    }
    // What if has the whole description in the tab's storage.
    if scenario.name == DESCRIBED_NAME {
        return EDITOR.into();
    }
    let has = |target| scenario.options.groups.iter().any(|group| group.target == target);
    let mut facts = facts_of_run(spec, None);
    facts.mode.update(if has(Target::All) {
        Mode::SingleBinary
    } else if has(Target::Write) {
        Mode::SimpleScalable
    } else {
        Mode::Distributed
    });
    format!("{EDITOR}?{}", String::from(facts))
}

fn summarize(shape: ClusterShape) -> String {
    let mode = match shape.mode() {
        Mode::SingleBinary => "Single binary",
        Mode::SimpleScalable => "Simple scalable",
        Mode::Distributed => "Distributed",
    };
    let size = if shape.zones > 1 { shape.short_label() } else { plural(shape.ingesters as u64, "ingester") };
    let storage = match shape.storage() {
        _ if !shape.has_volumes() => "no volumes",
        Storage::ObjectStore => "object store",
        _ => "its own disk",
    };
    format!("{mode} · {size} · {storage}")
}

/// What the tab shows, and then the reader's own cluster if that is another.
fn list_carried() -> Vec<CarriedCluster> {
    let Some(shown) = CarriedCluster::load() else { return Vec::new() };
    let mut own = shown.clone();
    own.0.return_to_own();

    let mut clusters = vec![shown, own];
    clusters.dedup();
    clusters.retain(|carried| {
        let is_example = carried.0.source() == ClusterSource::Example && carried.0.list_changes().is_empty();
        !carried.0.is_empty() && !is_example && carried.shape().is_valid()
    });
    clusters
}

#[component]
pub(super) fn ClusterMenu() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let running = session.edit_memo(|state| Some(state.simulator.current().scenario()));
    // Without `carried`, it is an example.
    let render_cluster = move |title: String, shape: ClusterShape, carried: Option<CarriedCluster>| {
        let name = if carried.is_some() { DESCRIBED_NAME } else { EXAMPLE_NAME };
        let [label, run_title] = [title.clone(), title.clone()];
        let open = move |_| {
            let is_open = if let Some(carried) = &carried {
                open_carried(session, carried.clone())
            } else {
                let mut spec = to_run(shape);
                spec.name = name.into();
                spec.title.clone_from(&run_title);
                spec.steps.push(an_hour_of_lines());
                session.open_and_play(spec)
            };
            if is_open {
                session.side_tab.set(None);
            }
        };
        let is_current =
            move || running.read().as_ref().is_some_and(|spec| spec.name == name && spec.title == title);
        let other_pods = if shape.mode() == Mode::SimpleScalable { 3 } else { 0 };
        let dots = "<i></i>".repeat(shape.ingesters.min(6 - other_pods)) + &"<b></b>".repeat(other_pods);
        view! {
            <button type="button" class="quiet" aria-current=move || is_current().to_string() on:click=open>
                <span aria-hidden="true" inner_html=dots></span>
                <strong>{label}</strong>
                <small>{summarize(shape)}</small>
            </button>
        }
    };
    let examples = EXAMPLES.iter().filter_map(|example| {
        let facts = ClusterFacts::try_from(example.settings.to_owned()).ok()?;
        Some((example.title, ClusterShape::settle(&facts)))
    });
    let carried = list_carried().into_iter().map(|it| render_cluster(it.title(), it.shape(), Some(it)));
    let examples = examples.map(|(title, shape)| render_cluster(title.to_owned(), shape, None));
    view! {
        <div class="lab-clusters lab-choices">
            {carried.collect_view()}
            <h3>"What if’s examples"</h3>
            {examples.collect_view()}
            <p>
                <a href=EDITOR>"Paste my files…"</a>
                <a href=move || running.read().as_ref().map(editor_address) data-testid="change-cluster">"Change this one…"</a>
            </p>
        </div>
    }
}
