//! The content of the diagrams as text, for keyboard users and screen readers.

use leptos::prelude::*;
use ringside_draw::snapshot::{Node, ProcessState, Snapshot};
use ringside_draw::{Hover, beliefs, state_style, summarize_nodes, timeline};
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::dskit::ring::DisplayedState;
use ringside_simulator::actions::menu::MenuTarget;

use crate::simulator::session::pane::{PaneContent, PaneKind};
use crate::simulator::session::{SimulatorSession, SimulatorState};

/// Describes a diagram in one or two sentences.
pub(crate) fn summarize_diagram(kind: PaneKind, content: PaneContent<'_>) -> String {
    let PaneContent { snapshot, branch, ring, .. } = content;
    match kind {
        PaneKind::Cluster => {
            let (instance_count, token_count) =
                ring.map_or((0, 0), |ring| (ring.instances().len(), ring.topology().tokens().len()));
            let nodes = summarize_nodes(snapshot);
            format!("Cluster picture. {nodes}. The ring has {instance_count} entries, {token_count} tokens.")
        }
        PaneKind::Beliefs => format!("Beliefs picture. {}", beliefs::describe_matrix(snapshot)),
        PaneKind::Timeline => {
            format!("Timeline picture. {}", timeline::describe_timeline(&branch.record().history, snapshot))
        }
    }
}

pub(crate) fn describe_node(snapshot: &Snapshot, node_index: u32) -> String {
    let Some(node) = snapshot.nodes.get(node_index as usize) else { return String::new() };
    let text =
        format!("{}: process {}, {} in the ring", node.name, node.process.name(), ring_state_name(node));
    match node.process {
        // Members can disagree about the state of a node that is down, so its memberlist state is omitted.
        ProcessState::Down => text,
        _ => format!("{text}, {} in memberlist", member_state_name(node)),
    }
}

fn ring_state_name(node: &Node) -> &'static str {
    node.instance.map_or("absent", DisplayedState::name)
}

fn member_state_name(node: &Node) -> &'static str {
    node.member.map_or("unknown", ringside_engine::sim::member_state_label)
}

/// A status line that describes the hovered element, or the selection if nothing is hovered.
#[component]
pub(crate) fn HoverDescription(kind: PaneKind) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let text = session.tick_memo(move |state| {
        let selection = session.selection.get();
        session.hover_version.track();

        let hover = state.panes.iter().find_map(|pane| pane.hover);
        describe_target(state, hover, selection)
    });
    // The cluster diagram needs no hint, because it has a caption.
    let hint = (kind == PaneKind::Beliefs)
        .then_some("A strong colour is a wrong belief. Point at a cell to read it.");
    view! {
        <p class="readout lab-readout">
            {move || match text.get() {
                text if text.is_empty() => view! { <span class="soft">{hint}</span> }.into_any(),
                text => view! { <span>{text}</span> }.into_any(),
            }}
        </p>
    }
}

fn describe_target(state: &SimulatorState, hover: Option<Hover>, selection: MenuTarget) -> String {
    let snapshot = &state.snapshot;
    let selected = match selection {
        MenuTarget::Node(node) => Some(Hover::Node(node)),
        MenuTarget::Message(message) => Some(Hover::Message(message)),
        _ => None,
    };
    match hover.or(selected) {
        None => String::new(),
        Some(Hover::Node(node)) => describe_node(snapshot, node),
        Some(Hover::Message(id)) => {
            let Some(message) = snapshot.messages.iter().find(|message| message.id == id) else {
                return "This message is no longer in flight.".into();
            };
            let arrival = match message.arrives {
                None => "never arrives".to_owned(),
                Some(at) if at <= snapshot.now => {
                    format!("arrived after {}", format_flight_time(message.sent, at))
                }
                Some(at) => format!("arrives {} after it was sent", format_flight_time(message.sent, at)),
            };
            format!(
                "{} from {} to {}, {} bytes, {arrival}",
                message.kind.name(),
                snapshot.node_name(message.from),
                snapshot.node_name(message.to),
                message.bytes
            )
        }
        Some(Hover::Link { from, to }) => {
            format!("the link from {} to {}", snapshot.node_name(from), snapshot.node_name(to))
        }
        Some(Hover::Zone(zone)) => snapshot.format_zone(zone),
        Some(Hover::Cell(cell)) => beliefs::describe_cell(snapshot, cell),
        Some(Hover::Milestone(index)) => {
            let milestones = &state.simulator.current().record().history.milestones;
            milestones.get(index).map_or(String::new(), |milestone| {
                format!("{} {}", milestone.at.format_stopwatch(3), milestone.text)
            })
        }
        Some(Hover::Lane { node, at }) => {
            let lanes = &state.simulator.current().record().history.lanes;
            let phase = lanes.get(node as usize).map_or("", |lane| lane.phase_at(at).name());
            format!("{} at {}: {phase}", snapshot.node_name(node), at.format_stopwatch(3))
        }
    }
}

fn format_flight_time(sent_at: Instant, arrives_at: Instant) -> String {
    ringside_engine::sim::GoDuration(arrives_at.since(sent_at)).to_string()
}

const MAX_TABLE_ROWS: usize = 200;

/// A table with each node's process state, ring state, memberlist state and readiness.
#[component]
pub(crate) fn NodeTable() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let rows = session
        .tick_memo(|state| state.snapshot.nodes.iter().take(MAX_TABLE_ROWS).cloned().collect::<Vec<_>>());
    let observer_label = move || {
        let name = session.observer.get().and_then(|pod| session.with(|state| state.pod_name(pod))?);
        name.map_or("as it really is".to_owned(), |name| format!("as {name} sees it"))
    };
    let hidden_row_count = move || {
        session
            .with_tracked(|state| state.snapshot.nodes.len().saturating_sub(MAX_TABLE_ROWS))
            .filter(|count| *count > 0)
    };
    view! {
        <div class="lab-twin">
            <div class="scroller" tabindex="0" role="region" aria-label="Processes">
                <table data-testid="nodes">
                    <caption class="unseen">"All processes"</caption>
                    <thead><tr>
                        <th scope="col">"name"</th><th scope="col">"process"</th>
                        <th scope="col">"ring, "{observer_label}</th><th scope="col">"memberlist"</th><th scope="col">"ready"</th>
                    </tr></thead>
                    <tbody>
                        {move || rows.get().into_iter().zip(0_u32..).map(|(node, index)| view! {
                            <tr aria-selected=move || (session.selection.get() == MenuTarget::Node(index)).to_string()>
                                <th scope="row">
                                    <button type="button" class="name" data-testid="node-row"
                                        on:click=move |_| session.select(MenuTarget::Node(index))>{node.name.to_string()}</button>
                                </th>
                                <td class=if node.process == ProcessState::Up { "" } else { "bad" }>{node.process.name()}</td>
                                <td class=node.instance.map_or("soft", state_style::state_css_class)>
                                    {node.instance.map_or("", state_style::state_symbol)}" "{ring_state_name(&node)}
                                </td>
                                <td class=if node.member == Some(MemberState::Alive) { "" } else { "warn" }>{member_state_name(&node)}</td>
                                <td>{if node.ready { "yes" } else { "no" }}</td>
                            </tr>
                        }).collect_view()}
                    </tbody>
                </table>
                {move || hidden_row_count().map(|count| view! { <p class="note">{format!("and {count} more")}</p> })}
            </div>
        </div>
    }
}
