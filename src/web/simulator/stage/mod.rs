//! The area with one or two diagrams, and their pointer and keyboard handling.

pub(super) mod follow;
pub(super) mod image_export;
mod legend;
pub(super) mod narration;
mod remedy;
mod run_title;
pub(super) mod text_alternative;
pub(super) mod verdict_bar;

use std::sync::atomic::{AtomicU32, Ordering};

use leptos::ev;
use leptos::html::Canvas;
use leptos::prelude::*;
use remedy::RemedyButton;
use run_title::RunTitle;
use web_sys::{PointerEvent, WheelEvent};

use super::menu::{NodeMenu, OpenMenu};
use super::session::pane::{PaneContent, PaneKind};
use super::session::{SimulatorSession, pane};
use crate::draw::Hover;
use crate::draw::geometry::Point;
use crate::simulator::actions::menu::MenuTarget;
use crate::web::browser;
use crate::web::surface::{Surface, capture_pointer, pointer_position, watch_size};

/// A press that moves no more than this many pixels is a click.
const CLICK_TOLERANCE: f64 = 5.0;
/// The hit-test tolerance for touch, in pixels.
const TOUCH_TOLERANCE: f64 = 12.0;

/// The cluster diagram, and beside it the compared run or the beliefs diagram.
#[component]
pub(super) fn Stage() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let comparing = Memo::new(move |_| {
        session.edits.track();
        session.with(|state| state.simulator.compared_index()).flatten().is_some()
    });
    let second_pane = Memo::new(move |_| {
        if comparing.get() {
            Some((PaneKind::Cluster, true))
        } else {
            session.beliefs.get().then_some((PaneKind::Beliefs, false))
        }
    });
    view! {
        <section class="lab-stage" aria-label="Pictures">
            <div class="lab-panes" class:two=move || second_pane.get().is_some()>
                <PaneView kind=PaneKind::Cluster is_compared=false />
                {move || second_pane.get().map(|(kind, is_compared)| view! { <PaneView kind is_compared /> })}
            </div>
        </section>
    }
}

/// A diagram with its title, readout and legend.
#[component]
fn PaneView(kind: PaneKind, is_compared: bool) -> impl IntoView {
    view! {
        <figure class="lab-pane" data-testid=format!("pane-{}{}", kind.key(), if is_compared { "-other" } else { "" })>
            {(kind == PaneKind::Cluster).then(|| view! { <RunTitle is_compared /> })}
            <PaneCanvas kind is_compared />
            <div class="lab-under">
                <text_alternative::Readout kind />
                <legend::Legend kind />
            </div>
        </figure>
    }
}

/// The timeline of the whole run, with one lane per node. Dragging in it seeks.
#[component]
pub(super) fn TimelineStrip() -> impl IntoView {
    view! { <div class="lab-strip" data-testid="pane-timeline"><PaneCanvas kind=PaneKind::Timeline is_compared=false /></div> }
}

static NEXT_PANE_ID: AtomicU32 = AtomicU32::new(0);

#[derive(Clone, Copy, Default)]
struct PointerPress {
    pointer: i32,
    from: Point,
    last: Point,
    distance: f64,
    node: Option<u32>,
}

/// A canvas with its menu.
#[component]
fn PaneCanvas(kind: PaneKind, is_compared: bool) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let id = NEXT_PANE_ID.fetch_add(1, Ordering::Relaxed);
    let canvas_ref = NodeRef::<Canvas>::new();
    let press = StoredValue::new_local(None::<PointerPress>);
    let menu = RwSignal::new(None::<OpenMenu>);
    canvas_ref.on_load(move |canvas| {
        let Some(surface) = Surface::new(canvas.clone()) else { return };
        session.with(|state| state.panes.push(pane::Pane::new(id, kind, is_compared, surface)));
        session.mark_changed();
        watch_size(&canvas, move || session.invalidate());
    });
    on_cleanup(move || {
        session.with(|state| state.panes.retain(|pane| pane.id != id));
    });
    Effect::new(move || {
        session.dark.track();
        session.with(|state| state.panes.iter_mut().for_each(pane::Pane::restyle));
        session.invalidate();
    });
    let hit = move |at: Point, tolerance: f64| {
        session.with(|state| {
            let pane = state.panes.iter().find(|pane| pane.id == id)?;
            pane.hit(at, tolerance)
        })?
    };
    let instant_at = move |x: f64| {
        session.with(|state| state.panes.iter().find(|pane| pane.id == id).map(|pane| pane.instant_at(x)))?
    };
    let update_pane = move |change: &mut dyn FnMut(&mut pane::Pane, &super::session::SimulatorState)| {
        session.with(|state| {
            let mut panes = std::mem::take(&mut state.panes);
            if let Some(pane) = panes.iter_mut().find(|pane| pane.id == id) {
                change(pane, state);
            }
            state.panes = panes;
        });
        session.invalidate();
    };
    let set_hover = move |target: Option<Hover>| {
        let previous =
            session.with(|state| state.panes.iter().find(|pane| pane.id == id).map(|pane| pane.hover));
        if previous.flatten() != Some(target) {
            update_pane(&mut |pane, _| pane.hover = target);
            session.hover_version.update(|count| *count += 1);
        }
    };
    let on_pointer_down = move |event: PointerEvent| {
        if event.button() != 0 {
            return;
        }
        capture_pointer(&event);
        menu.set(None);
        let at = pointer_position(&event);
        let node = match hit(at, hit_tolerance(&event)) {
            Some(Hover::Node(node)) if kind == PaneKind::Cluster => Some(node),
            _ => None,
        };
        if kind == PaneKind::Cluster && node.is_none() {
            session.hint.set(None);
        }
        press.set_value(Some(PointerPress {
            pointer: event.pointer_id(),
            from: at,
            last: at,
            distance: 0.0,
            node,
        }));
    };
    let on_pointer_move = move |event: PointerEvent| {
        let at = pointer_position(&event);
        let Some(mut pressed) = press.get_value().filter(|press| press.pointer == event.pointer_id()) else {
            return set_hover(hit(at, 0.0));
        };
        let delta = Point::new(at.x - pressed.last.x, at.y - pressed.last.y);
        pressed.distance += delta.x.abs() + delta.y.abs();
        pressed.last = at;
        press.set_value(Some(pressed));
        if pressed.distance <= CLICK_TOLERANCE {
            return;
        }
        match (kind, pressed.node) {
            (PaneKind::Cluster, Some(from)) => update_pane(&mut |pane, _| pane.drag = Some((from, at))),
            (PaneKind::Cluster, None) => {
                let mut partition = None;
                update_pane(&mut |pane, _| {
                    pane.cut = Some((pressed.from, at));
                    partition = pane.pending_partition();
                });
                session.hint.set(Some(partition.map_or_else(
                    || "Draw a line between ingesters to cut the network.".to_owned(),
                    |partition| format!("Let go to {}.", partition.words),
                )));
            }
            (PaneKind::Timeline, _) if !event.shift_key() => {
                if let Some(to) = instant_at(at.x) {
                    session.go_to(to);
                }
            }
            _ => update_pane(&mut |pane, state| pane.pan(state.content(is_compared), delta)),
        }
    };
    let page = expect_context::<crate::web::page::PageContext>();
    // On wide screens, the inspector shows the actions, so no context menu is needed.
    let has_inspector = move || !page.embedded && browser::matches_media("(min-width: 1181px)");
    let select_element = move |element: Hover, at: Point, opens_menu: bool| {
        let target = match element {
            Hover::Node(node) | Hover::Lane { node, .. } => MenuTarget::Node(node),
            Hover::Message(message) => MenuTarget::Message(message),
            Hover::Link { from, to } => MenuTarget::Link { from, to },
            Hover::Zone(zone) => MenuTarget::Zone(zone),
            Hover::Cell(cell) => {
                session.observer.set(cell.observer);
                MenuTarget::Node(cell.subject)
            }
            Hover::Milestone(index) => {
                let at = session.with(|state| {
                    state
                        .simulator
                        .current()
                        .record()
                        .history
                        .milestones
                        .get(index)
                        .map(|milestone| milestone.at)
                });
                if let Some(Some(at)) = at {
                    session.change(|simulator| simulator.seek(at));
                }
                return;
            }
        };
        session.select(target);
        if opens_menu && !has_inspector() {
            menu.set(Some(OpenMenu { target, position: at }));
        }
    };
    let end_drag = move || {
        let mut partition = None;
        update_pane(&mut |pane, _| {
            partition = pane.pending_partition();
            (pane.drag, pane.cut) = (None, None);
        });
        session.hint.set(None);
        partition
    };
    let on_pointer_up = move |event: PointerEvent| {
        let Some(pressed) = press.try_update_value(Option::take).flatten() else { return };
        let at = pointer_position(&event);
        let partition = end_drag();
        if pressed.distance > CLICK_TOLERANCE {
            if let Some(partition) = partition {
                session.isolate(&partition.pods);
            }
            // Dragging from one node to another selects their link.
            if let (Some(from), Some(Hover::Node(to))) = (pressed.node, hit(at, TOUCH_TOLERANCE))
                && from != to
            {
                select_element(Hover::Link { from, to }, at, true);
            }
            return;
        }
        match hit(pressed.from, hit_tolerance(&event)) {
            Some(element) => select_element(element, at, kind == PaneKind::Cluster),
            None if kind == PaneKind::Timeline => {
                if let Some(instant) = instant_at(pressed.from.x) {
                    session.change(|simulator| simulator.seek(instant));
                }
            }
            None => session.select(MenuTarget::default()),
        }
    };
    let on_wheel = move |event: WheelEvent| {
        if kind == PaneKind::Timeline {
            event.prevent_default();
            let factor = (-event.delta_y() / 240.0).exp2().clamp(0.25, 4.0);
            update_pane(&mut |pane, state| {
                pane.zoom(state.content(is_compared), pointer_position(&event), factor)
            });
        }
    };
    let on_key_down = move |event: ev::KeyboardEvent| {
        match event.key().as_str() {
            _ if kind == PaneKind::Timeline && session.seek_with_arrow_key(&event) => {}
            "ArrowDown" | "ArrowRight" => session.select_adjacent_node(1),
            "ArrowUp" | "ArrowLeft" => session.select_adjacent_node(-1),
            "+" | "=" => update_pane(&mut |pane, state| {
                pane.zoom(state.content(is_compared), canvas_centre(&canvas_ref), 2.0)
            }),
            "-" => update_pane(&mut |pane, state| {
                pane.zoom(state.content(is_compared), canvas_centre(&canvas_ref), 0.5)
            }),
            "0" => update_pane(&mut |pane, _| pane.reset_zoom()),
            "Enter" => {
                menu.set(Some(OpenMenu {
                    target: session.selection.get_untracked(),
                    position: canvas_centre(&canvas_ref),
                }));
            }
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    };
    let label = move || {
        session.read(|state| {
            let PaneContent { snapshot, history, ring, .. } = state.content(is_compared);
            format!("{} picture. {}", kind.name(), text_alternative::summary(kind, snapshot, history, ring))
        })
    };
    view! {
        <div class="canvas-box lab-canvas-box">
            <canvas node_ref=canvas_ref tabindex="0" role="application" aria-roledescription="picture of the cluster"
                aria-label=label
                class="lab-canvas"
                on:pointerdown=on_pointer_down on:pointermove=on_pointer_move on:pointerup=on_pointer_up
                on:pointercancel=move |_| {
                    press.set_value(None);
                    end_drag();
                }
                on:touchstart=move |event: web_sys::TouchEvent| {
                    // A touch on an ingester drags a line from it; elsewhere it may scroll the page.
                    let on_node = press.with_value(|press| press.is_some_and(|press| press.node.is_some()));
                    if on_node && event.cancelable() {
                        event.prevent_default();
                    }
                }
                on:pointerleave=move |_| set_hover(None)
                on:wheel=on_wheel on:keydown=on_key_down
                on:dblclick=move |_| update_pane(&mut |pane, _| pane.reset_zoom())
            ></canvas>
            {(kind == PaneKind::Cluster && !is_compared).then(|| view! { <RemedyButton /> })}
            <NodeMenu menu />
        </div>
    }
}

fn hit_tolerance(event: &PointerEvent) -> f64 {
    if event.pointer_type() == "touch" { TOUCH_TOLERANCE } else { 2.0 }
}

fn canvas_centre(canvas: &NodeRef<Canvas>) -> Point {
    let size = canvas.get_untracked().map(|canvas| (canvas.client_width(), canvas.client_height()));
    size.map_or(Point::default(), |(width, height)| {
        Point::new(f64::from(width) / 2.0, f64::from(height) / 2.0)
    })
}
