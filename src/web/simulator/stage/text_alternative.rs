//! The content of the pictures as text, for keyboard and screen readers.

use leptos::prelude::*;

use crate::base::time::Instant;
use crate::draw::snapshot::{History, Node, ProcessState, Snapshot};
use crate::draw::{Hover, beliefs, nodes_text, state_style, timeline};
use crate::dskit::ring::{Ring, ShownState};
use crate::simulator::actions::menu::Target;
use crate::web::simulator::session::pane::PictureKind;
use crate::web::simulator::session::{LabSession, LabState};

/// A picture in a sentence or two.
pub(crate) fn summary(
    kind: PictureKind,
    snapshot: &Snapshot,
    history: &History,
    ring: Option<&Ring>,
) -> String {
    match kind {
        PictureKind::Cluster => {
            let (instances, tokens) =
                ring.map_or((0, 0), |ring| (ring.instances().len(), ring.topology().tokens().len()));
            format!("{}. The ring has {instances} instances, {tokens} tokens.", nodes_text(snapshot))
        }
        PictureKind::Beliefs => beliefs::summary(snapshot),
        PictureKind::Timeline => timeline::summary(history, snapshot),
    }
}

/// A node in a sentence.
pub(crate) fn node_words(snapshot: &Snapshot, node: u32) -> String {
    let Some(node) = snapshot.nodes.get(node as usize) else { return String::new() };
    let ring = format!("{}: process {}, {} in the ring", node.name, node.process.name(), ring_word(node));
    match node.process {
        // What the others think of it takes more than a word.
        ProcessState::Down => ring,
        _ => format!("{ring}, {} in memberlist", member_word(node)),
    }
}

fn ring_word(node: &Node) -> &'static str {
    node.instance.map_or("absent", ShownState::name)
}

fn member_word(node: &Node) -> &'static str {
    node.member.map_or("unknown", crate::sim::state_name)
}

/// What is under the pointer, otherwise the selection, on one line.
#[component]
pub(crate) fn Readout(kind: PictureKind) -> impl IntoView {
    let session = expect_context::<LabSession>();
    let words = Memo::new(move |_| {
        let selection = session.selection.get();
        session.hovered.track();
        session
            .read(|state| {
                let hover = state.panes.iter().find_map(|pane| pane.hover);
                describe(state, hover, selection)
            })
            .unwrap_or_default()
    });
    // What goes on in the cluster stands below its picture.
    let hint = (kind == PictureKind::Beliefs).then_some(
        "Each row is one node's view, each column the instance it sees. In a cell: ring upper left, memberlist \
         lower right.",
    );
    view! {
        <p class="readout lab-readout">
            {move || match words.get() {
                words if words.is_empty() => view! { <span class="soft">{hint}</span> }.into_any(),
                words => view! { <span>{words}</span> }.into_any(),
            }}
        </p>
    }
}

fn describe(state: &LabState, hover: Option<Hover>, selection: Target) -> String {
    let snapshot = &state.snapshot;
    let selected = match selection {
        Target::Node(node) => Some(Hover::Node(node)),
        Target::Message(message) => Some(Hover::Message(message)),
        _ => None,
    };
    match hover.or(selected) {
        None => String::new(),
        Some(Hover::Node(node)) => node_words(snapshot, node),
        Some(Hover::Message(id)) => {
            let Some(message) = snapshot.messages.iter().find(|message| message.id == id) else {
                return "This message is no longer in flight.".into();
            };
            let arrival = match message.arrives {
                None => "never arrives".to_owned(),
                Some(at) if at <= snapshot.now => format!("arrived after {}", flight(message.sent, at)),
                Some(at) => format!("arrives {} after it was sent", flight(message.sent, at)),
            };
            format!(
                "{} from {} to {}, {} bytes, {arrival}",
                message.kind.name(),
                snapshot.name(message.from),
                snapshot.name(message.to),
                message.bytes
            )
        }
        Some(Hover::Link { from, to }) => {
            format!("the link from {} to {}", snapshot.name(from), snapshot.name(to))
        }
        Some(Hover::Zone(zone)) => snapshot.zone_text(zone),
        Some(Hover::Cell(cell)) => beliefs::describe(snapshot, cell),
        Some(Hover::Milestone(place)) => {
            let milestones = &state.lab.current().record().history.milestones;
            milestones
                .get(place)
                .map_or(String::new(), |milestone| format!("{} {}", milestone.at.on_watch(3), milestone.text))
        }
        Some(Hover::Lane { node, at }) => {
            let lanes = &state.lab.current().record().history.lanes;
            let phase = lanes.get(node as usize).map_or("", |lane| lane.at(at).name());
            format!("{} at {}: {phase}", snapshot.name(node), at.on_watch(3))
        }
    }
}

fn flight(sent: Instant, at: Instant) -> String {
    crate::sim::Span(at.since(sent)).to_string()
}

/// Rows shown at once.
const MOST_ROWS: usize = 200;

/// The table of nodes, with everything that the pictures show.
#[component]
pub(crate) fn TextAlternative() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let rows = Memo::new(move |_| {
        session
            .read(|state| {
                let row = |node: &Node| {
                    (
                        node.name.to_string(),
                        node.process,
                        ring_word(node),
                        node.instance,
                        member_word(node),
                        node.ready,
                    )
                };
                Vec::from_iter(state.snapshot.nodes.iter().take(MOST_ROWS).map(row))
            })
            .unwrap_or_default()
    });
    let seen_by = move || {
        let name = session.observer.get().and_then(|pod| session.with(|state| state.name(pod))?);
        name.map_or("as it really is".to_owned(), |name| format!("as {name} sees it"))
    };
    let more = move || {
        session.read(|state| state.snapshot.nodes.len().saturating_sub(MOST_ROWS)).filter(|more| *more > 0)
    };
    view! {
        <div class="lab-twin">
            <div class="scroller" tabindex="0" role="region" aria-label="Nodes">
                <table data-testid="nodes">
                    <caption class="unseen">"All nodes"</caption>
                    <thead><tr>
                        <th scope="col">"node"</th><th scope="col">"process"</th>
                        <th scope="col">"ring, "{seen_by}</th><th scope="col">"memberlist"</th><th scope="col">"ready"</th>
                    </tr></thead>
                    <tbody>
                        {move || rows.get().into_iter().zip(0_u32..).map(|((name, process, ring, state, member, ready), index)| view! {
                            <tr aria-selected=move || (session.selection.get() == Target::Node(index)).to_string()>
                                <th scope="row">
                                    <button type="button" class="name" data-testid="node-row"
                                        on:click=move |_| session.select(Target::Node(index))>{name}</button>
                                </th>
                                <td class=if process == ProcessState::Up { "" } else { "bad" }>{process.name()}</td>
                                <td class=state.map_or("soft", state_style::tone)>{state.map_or("", state_style::sign)}" "{ring}</td>
                                <td class=if member == "alive" { "" } else { "warn" }>{member}</td>
                                <td>{if ready { "yes" } else { "no" }}</td>
                            </tr>
                        }).collect_view()}
                    </tbody>
                </table>
                {move || more().map(|more| view! { <p class="note">{format!("and {more} more")}</p> })}
            </div>
        </div>
    }
}
