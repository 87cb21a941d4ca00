//! The inspector panel: details and actions for the selected node, link, message or zone.

mod facts;
pub(super) mod summary;

use std::collections::BTreeSet;

use facts::FactList;
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_draw::beliefs;
use ringside_draw::snapshot::Snapshot;
use ringside_engine::base::logfmt::Level;
use ringside_simulator::actions::menu::MenuTarget;
use ringside_simulator::view::inspect;
use ringside_simulator::view::inspect::{InspectorRow, InspectorSection, RowTone};
use ringside_simulator::view::snapshot::{SnapshotBuilder, SnapshotRequest};
use summary::NodeSummary;

use super::menu::items::MenuItems;
use super::session::pane::PaneKind;
use super::session::{SimulatorSession, SimulatorState};
use super::widgets::panel::DetailsSection;

/// The wall-clock time between updates during playback.
const REFRESH_MILLIS: f64 = 200.0;
/// The time between updates for a cluster with more than `LARGE_CLUSTER_NODES` nodes.
const SLOW_REFRESH_MILLIS: f64 = 600.0;
const LARGE_CLUSTER_NODES: usize = 150;
/// The maximum number of lines in the section about nodes with a wrong view of the cluster.
const MAX_WRONG_BELIEFS: usize = 8;

/// A short title for the selected target.
pub(super) fn target_title(state: &SimulatorState, target: MenuTarget) -> String {
    let snapshot = &state.snapshot;
    match target {
        MenuTarget::Node(node) => snapshot.node_name(node).to_owned(),
        MenuTarget::Message(message) => format!("Message {message}"),
        MenuTarget::Link { from, to } => format!("{} ↔ {}", snapshot.node_name(from), snapshot.node_name(to)),
        MenuTarget::Zone(zone) => snapshot.format_zone(zone),
        MenuTarget::Store => "Ring store".into(),
        _ => "Network".into(),
    }
}

/// The facts about a target, in one fold. They are only gathered while it is open.
#[component]
pub(super) fn Details(#[prop(into)] target: Signal<MenuTarget>) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let expanded_titles = RwSignal::new(BTreeSet::new());
    let belief_snapshots = StoredValue::new_local((SnapshotBuilder::default(), Snapshot::default()));
    let last_refresh = StoredValue::new_local((f64::MIN, 0_u64, MenuTarget::default()));
    let sections = Memo::new(move |previous: Option<&Vec<InspectorSection>>| {
        let (target, edit_count) = (target.get(), session.edit_count.get());
        session.tick.track();
        let now = browser::performance_now();
        let is_large = session.with(|state| state.snapshot.nodes.len() > LARGE_CLUSTER_NODES) == Some(true);
        let interval = if is_large { SLOW_REFRESH_MILLIS } else { REFRESH_MILLIS };
        let (last_at, last_edit_count, last_target) = last_refresh.get_value();
        if let Some(previous) = previous
            && session.is_playing.get_untracked()
            && now - last_at < interval
            && (last_edit_count, last_target) == (edit_count, target)
        {
            return previous.clone();
        }
        last_refresh.set_value((now, edit_count, target));
        let refreshed = session.with(|state| {
            let mut sections = build_sections(state, target);
            if target == MenuTarget::default() {
                let beliefs_section = belief_snapshots
                    .try_update_value(|(builder, snapshot)| wrong_beliefs_section(state, builder, snapshot));
                sections.extend(beliefs_section);
            }
            sections
        });
        refreshed.unwrap_or_default()
    });
    let titles = Memo::new(move |_| {
        sections.with(|sections| sections.iter().map(|section| section.title.clone()).collect::<Vec<_>>())
    });
    view! {
        <DetailsSection expanded_titles title="Details".to_owned()>
            <For each=move || titles.get() key=Clone::clone let:title>
                <h4 class="lab-facts-title">{title.clone()}</h4>
                <FactList sections title=title.clone() />
            </For>
        </DetailsSection>
    }
}

#[component]
pub(super) fn Inspector() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let title = session.tick_memo(move |state| target_title(state, session.selection.get()));
    let selection = Memo::new(move |_| session.selection.get());
    let is_open = move || selection.get() != MenuTarget::default() && session.side_tab.get().is_none();
    view! {
        <Show when=is_open>
            <aside class="lab-inspector" aria-label="Inspector" data-testid="inspector">
                <div class="row spread">
                    <h2 data-testid="inspector-title">{move || title.get()}</h2>
                    <button type="button" class="quiet icon" aria-label="Clear the selection" title="Clear the selection (Esc)"
                        data-testid="inspector-close"
                        on:click=move |_| session.select(MenuTarget::default())>"×"</button>
                </div>
                {move || match selection.get() {
                    MenuTarget::Node(node) => view! { <NodeSummary node /> }.into_any(),
                    target => view! { <MenuItems target on_done=Callback::new(|()| ()) /> }.into_any(),
                }}
                <Details target=selection />
            </aside>
        </Show>
    }
}

fn build_sections(state: &mut SimulatorState, target: MenuTarget) -> Vec<InspectorSection> {
    let simulation = state.simulator.simulation();
    match target {
        MenuTarget::Node(node) => inspect::inspect_node(simulation, node, state.ring.as_ref()),
        MenuTarget::Message(message) => inspect::inspect_message(simulation, message),
        MenuTarget::Link { from, to } => inspect::inspect_link(simulation, from, to),
        MenuTarget::Zone(zone) => inspect::inspect_zone(simulation, zone),
        _ => inspect::inspect_cluster(simulation, state.simulator.current().record().series.samples()),
    }
}

/// The section that lists the nodes whose view of the ring or of the members differs from the true state.
fn wrong_beliefs_section(
    state: &SimulatorState,
    builder: &mut SnapshotBuilder,
    snapshot: &mut Snapshot,
) -> InspectorSection {
    let has_beliefs_pane = state.panes.iter().any(|pane| pane.kind == PaneKind::Beliefs);
    let beliefs_snapshot = if has_beliefs_pane {
        Some(&state.snapshot)
    } else if state.snapshot.nodes.len() <= LARGE_CLUSTER_NODES {
        let request = SnapshotRequest { observer: None, messages: std::time::Duration::ZERO, beliefs: true };
        builder.update(state.simulator.simulation(), request, snapshot);
        Some(&*snapshot)
    } else {
        None
    };
    let text_row = |value: String, tone: RowTone| InspectorRow { label: "".into(), value, tone, help: None };
    let rows = match beliefs_snapshot {
        None => {
            vec![text_row("In a cluster this large, open Beliefs.".into(), RowTone::Plain)]
        }
        Some(snapshot) => match beliefs::describe_wrong_beliefs(snapshot, MAX_WRONG_BELIEFS) {
            lines if lines.is_empty() => vec![text_row("None.".into(), RowTone::Good)],
            lines => lines.into_iter().map(|line| text_row(line, RowTone::Warn)).collect(),
        },
    };
    InspectorSection { title: "Who is wrong".into(), rows }
}

/// The CSS class that colours a log line of this level.
pub(super) const fn level_class(level: Level) -> &'static str {
    match level {
        Level::Debug => "soft",
        Level::Info => "",
        Level::Warn => "warn",
        Level::Error => "bad",
    }
}
