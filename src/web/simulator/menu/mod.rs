//! The menu of actions next to what was clicked.

pub(super) mod items;

use items::{MenuItems, focus_first};
use leptos::html::Div;
use leptos::prelude::*;

use super::inspector::summary::Usual;
use super::session::LabSession;
use crate::draw::geometry::Point;
use crate::simulator::actions::menu::Target;
use crate::web::browser;

/// The target of the open menu, and its position in the pane.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Menu {
    pub(super) on: Target,
    pub(super) at: Point,
}

/// The menu of a pane.
#[component]
pub(super) fn NodeMenu(menu: RwSignal<Option<Menu>>) -> impl IntoView {
    let session = expect_context::<LabSession>();
    let node = NodeRef::<Div>::new();
    // The menu takes the keyboard focus when it opens.
    Effect::new(move || {
        if menu.get().is_some()
            && let Some(node) = node.get()
        {
            request_animation_frame(move || {
                focus_first(&node, ".lab-usual button, .lab-menu-item:not([aria-disabled='true'])")
            });
        }
    });
    // The menu stays with its target if the selection changes elsewhere.
    Effect::new(move || {
        let selection = session.selection.get();
        if menu.with_untracked(|menu| menu.is_some_and(|menu| menu.on != selection)) {
            menu.set(None);
        }
    });
    let close = move || {
        let pane = node.get_untracked().and_then(|node| node.parent_element());
        menu.set(None);
        session.invalidate();
        if let Some(pane) = pane {
            focus_first(&pane, "canvas");
        }
    };
    let title = move || {
        let on = menu.get()?.on;
        session.read(|state| super::inspector::title(state, on))
    };
    let place = move || menu.get().map(|Menu { at, .. }| (at.x + 8.0, at.y + 8.0)).unwrap_or_default();
    let left = move || format!("min({:.0}px, calc(100% - 26rem))", place().0);
    let top = move || format!("min({:.0}px, 12%)", place().1);
    view! {
        <Show when=move || menu.with(Option::is_some)>
            <div class="lab-menu" node_ref=node role="group" aria-label="Actions" style:left=left style:top=top data-testid="menu"
                on:keydown=move |event| if event.key() == "Escape" { event.prevent_default(); event.stop_propagation(); close(); }>
                <div class="row spread">
                    <h3>{title}</h3>
                    <button type="button" class="quiet icon" aria-label="Close" data-testid="menu-close"
                        on:click=move |_| close()>"\u{d7}"</button>
                </div>
                {move || menu.get().map(|Menu { on, .. }| {
                    let done = Callback::new(move |()| close());
                    // A menu of everything would hide the picture from a finger.
                    match on.node().filter(|_| browser::matches_media("(max-width: 760px), (pointer: coarse)")) {
                        Some(node) => view! { <Usual node done /> }.into_any(),
                        None => view! { <MenuItems target=on done /> }.into_any(),
                    }
                })}
            </div>
        </Show>
    }
}
