//! The canvases with one or two pictures, and the pointer on them.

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

use super::menu::{Menu, NodeMenu};
use super::session::pane::{PaneContent, PictureKind};
use super::session::{LabSession, pane};
use crate::draw::Hover;
use crate::draw::geometry::Point;
use crate::simulator::actions::menu::Target;
use crate::web::browser;
use crate::web::surface::{Surface, capture, point, watch_size};

/// If the pointer moves less than this, it is a click.
const CLICK_SLACK: f64 = 5.0;
/// Tolerance for fingers.
const FINGER_SLACK: f64 = 12.0;

/// The cluster; beside it the run that it is compared with, or what every node believes.
#[component]
pub(super) fn Stage() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let comparing = Memo::new(move |_| {
        session.edits.track();
        session.with(|state| state.lab.compared_index()).flatten().is_some()
    });
    let beside = Memo::new(move |_| match comparing.get() {
        true => Some((PictureKind::Cluster, true)),
        false => session.beliefs.get().then_some((PictureKind::Beliefs, false)),
    });
    view! {
        <section class="lab-stage" aria-label="Pictures">
            <div class="lab-panes" class:two=move || beside.get().is_some()>
                <Pane kind=PictureKind::Cluster is_other=false />
                {move || beside.get().map(|(kind, is_other)| view! { <Pane kind is_other /> })}
            </div>
        </section>
    }
}

/// A picture with what explains it.
#[component]
fn Pane(kind: PictureKind, is_other: bool) -> impl IntoView {
    view! {
        <figure class="lab-pane" data-testid=format!("pane-{}{}", kind.key(), if is_other { "-other" } else { "" })>
            {(kind == PictureKind::Cluster).then(|| view! { <RunTitle is_other /> })}
            <Picture kind is_other />
            <div class="lab-under">
                <text_alternative::Readout kind />
                <legend::Key kind />
            </div>
        </figure>
    }
}

/// The whole run, one lane for each node. A drag through it goes through time.
#[component]
pub(super) fn Strip() -> impl IntoView {
    view! { <div class="lab-strip" data-testid="pane-timeline"><Picture kind=PictureKind::Timeline is_other=false /></div> }
}

static NEXT_PANE: AtomicU32 = AtomicU32::new(0);

#[derive(Clone, Copy, Default)]
struct Press {
    pointer: i32,
    from: Point,
    last: Point,
    moved: f64,
    node: Option<u32>,
}

/// A canvas with its menu.
#[component]
fn Picture(kind: PictureKind, is_other: bool) -> impl IntoView {
    let session = expect_context::<LabSession>();
    let id = NEXT_PANE.fetch_add(1, Ordering::Relaxed);
    let node = NodeRef::<Canvas>::new();
    let press = StoredValue::new_local(None::<Press>);
    let menu = RwSignal::new(None::<Menu>);
    node.on_load(move |canvas| {
        let Some(surface) = Surface::new(canvas.clone()) else { return };
        session.with(|state| state.panes.push(pane::Pane::new(id, kind, is_other, surface)));
        session.changed();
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
    let hit = move |at: Point, slack: f64| {
        session.with(|state| {
            let pane = state.panes.iter().find(|pane| pane.id == id)?;
            pane.hit(at, slack)
        })?
    };
    let instant_at = move |x: f64| {
        session.with(|state| state.panes.iter().find(|pane| pane.id == id).map(|pane| pane.instant_at(x)))?
    };
    let in_pane = move |change: &mut dyn FnMut(&mut pane::Pane, &super::session::LabState)| {
        session.with(|state| {
            let mut panes = std::mem::take(&mut state.panes);
            if let Some(pane) = panes.iter_mut().find(|pane| pane.id == id) {
                change(pane, state);
            }
            state.panes = panes;
        });
        session.invalidate();
    };
    let hover = move |target: Option<Hover>| {
        let before =
            session.with(|state| state.panes.iter().find(|pane| pane.id == id).map(|pane| pane.hover));
        if before.flatten() != Some(target) {
            in_pane(&mut |pane, _| pane.hover = target);
            session.hovered.update(|count| *count += 1);
        }
    };
    let down = move |event: PointerEvent| {
        if event.button() != 0 {
            return;
        }
        capture(&event);
        menu.set(None);
        let at = point(&event);
        let node = match hit(at, slack_of(&event)) {
            Some(Hover::Node(node)) if kind == PictureKind::Cluster => Some(node),
            _ => None,
        };
        if kind == PictureKind::Cluster && node.is_none() {
            session.hint.set(None);
        }
        press.set_value(Some(Press { pointer: event.pointer_id(), from: at, last: at, moved: 0.0, node }));
    };
    let moved = move |event: PointerEvent| {
        let at = point(&event);
        let Some(mut pressed) = press.get_value().filter(|press| press.pointer == event.pointer_id()) else {
            return hover(hit(at, 0.0));
        };
        let by = Point::new(at.x - pressed.last.x, at.y - pressed.last.y);
        pressed.moved += by.x.abs() + by.y.abs();
        pressed.last = at;
        press.set_value(Some(pressed));
        if pressed.moved <= CLICK_SLACK {
            return;
        }
        match (kind, pressed.node) {
            (PictureKind::Cluster, Some(from)) => in_pane(&mut |pane, _| pane.drag = Some((from, at))),
            (PictureKind::Cluster, None) => {
                let mut parted = None;
                in_pane(&mut |pane, _| {
                    pane.cut = Some((pressed.from, at));
                    parted = pane.parted();
                });
                session.hint.set(Some(parted.map_or_else(
                    || "Draw a line between ingesters to cut the network.".to_owned(),
                    |parted| format!("Let go to {}.", parted.words),
                )));
            }
            (PictureKind::Timeline, _) if !event.shift_key() => {
                if let Some(to) = instant_at(at.x) {
                    session.go_to(to);
                }
            }
            _ => in_pane(&mut |pane, state| pane.pan(state.content(is_other), by)),
        }
    };
    let page = expect_context::<crate::web::page::Page>();
    // What can be done stands at the right, if there is room for it.
    let has_actions_beside = move || !page.embedded && browser::matches_media("(min-width: 1181px)");
    let choose = move |thing: Hover, at: Point, opens: bool| {
        let on = match thing {
            Hover::Node(node) | Hover::Lane { node, .. } => Target::Node(node),
            Hover::Message(message) => Target::Message(message),
            Hover::Link { from, to } => Target::Link { from, to },
            Hover::Zone(zone) => Target::Zone(zone),
            Hover::Cell(cell) => {
                session.observer.set(cell.observer);
                Target::Node(cell.subject)
            }
            Hover::Milestone(place) => {
                let at = session.with(|state| {
                    state.lab.current().record().history.milestones.get(place).map(|milestone| milestone.at)
                });
                if let Some(Some(at)) = at {
                    session.change(|lab| lab.seek(at));
                }
                return;
            }
        };
        session.select(on);
        if opens && !has_actions_beside() {
            menu.set(Some(Menu { on, at }));
        }
    };
    let let_go = move || {
        let mut parted = None;
        in_pane(&mut |pane, _| {
            parted = pane.parted();
            (pane.drag, pane.cut) = (None, None);
        });
        session.hint.set(None);
        parted
    };
    let up = move |event: PointerEvent| {
        let Some(pressed) = press.try_update_value(Option::take).flatten() else { return };
        let at = point(&event);
        let parted = let_go();
        if pressed.moved > CLICK_SLACK {
            if let Some(parted) = parted {
                session.part(&parted.pods);
            }
            // Dragging from one node to another selects their link.
            if let (Some(from), Some(Hover::Node(to))) = (pressed.node, hit(at, FINGER_SLACK))
                && from != to
            {
                choose(Hover::Link { from, to }, at, true);
            }
            return;
        }
        match hit(pressed.from, slack_of(&event)) {
            Some(thing) => choose(thing, at, kind == PictureKind::Cluster),
            None if kind == PictureKind::Timeline => {
                if let Some(instant) = instant_at(pressed.from.x) {
                    session.change(|lab| lab.seek(instant));
                }
            }
            None => session.select(Target::default()),
        }
    };
    let wheel = move |event: WheelEvent| {
        if kind == PictureKind::Timeline {
            event.prevent_default();
            let factor = (-event.delta_y() / 240.0).exp2().clamp(0.25, 4.0);
            in_pane(&mut |pane, state| pane.zoom(state.content(is_other), point(&event), factor));
        }
    };
    let key = move |event: ev::KeyboardEvent| {
        match event.key().as_str() {
            _ if kind == PictureKind::Timeline && session.go_along(&event) => {}
            "ArrowDown" | "ArrowRight" => session.step_node(1),
            "ArrowUp" | "ArrowLeft" => session.step_node(-1),
            "+" | "=" => in_pane(&mut |pane, state| pane.zoom(state.content(is_other), middle(&node), 2.0)),
            "-" => in_pane(&mut |pane, state| pane.zoom(state.content(is_other), middle(&node), 0.5)),
            "0" => in_pane(&mut |pane, _| pane.go_home()),
            "Enter" => {
                menu.set(Some(Menu { on: session.selection.get_untracked(), at: middle(&node) }));
            }
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    };
    let label = move || {
        session.read(|state| {
            let PaneContent { snapshot, history, ring, .. } = state.content(is_other);
            format!("{} picture. {}", kind.name(), text_alternative::summary(kind, snapshot, history, ring))
        })
    };
    view! {
        <div class="canvas-box lab-canvas-box">
            <canvas node_ref=node tabindex="0" role="application" aria-roledescription="picture of the cluster"
                aria-label=label
                class="lab-canvas"
                on:pointerdown=down on:pointermove=moved on:pointerup=up
                on:pointercancel=move |_| {
                    press.set_value(None);
                    let_go();
                }
                on:touchstart=move |event: web_sys::TouchEvent| {
                    // A finger on an ingester drags a line from it; elsewhere it may scroll the page.
                    let on_node = press.with_value(|press| press.is_some_and(|press| press.node.is_some()));
                    if on_node && event.cancelable() {
                        event.prevent_default();
                    }
                }
                on:pointerleave=move |_| hover(None)
                on:wheel=wheel on:keydown=key
                on:dblclick=move |_| in_pane(&mut |pane, _| pane.go_home())
            ></canvas>
            {(kind == PictureKind::Cluster && !is_other).then(|| view! { <RemedyButton /> })}
            <NodeMenu menu />
        </div>
    }
}

fn slack_of(event: &PointerEvent) -> f64 {
    if event.pointer_type() == "touch" { FINGER_SLACK } else { 2.0 }
}

fn middle(canvas: &NodeRef<Canvas>) -> Point {
    let size = canvas.get_untracked().map(|canvas| (canvas.client_width(), canvas.client_height()));
    size.map_or(Point::default(), |(width, height)| {
        Point::new(f64::from(width) / 2.0, f64::from(height) / 2.0)
    })
}
