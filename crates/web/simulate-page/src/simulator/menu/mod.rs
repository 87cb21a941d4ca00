//! The context menu, which opens next to the clicked target.

pub(super) mod items;

use items::MenuItems;
use leptos::html::Div;
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_draw::geometry::Point;
use ringside_simulator::actions::menu::MenuTarget;

use super::inspector::summary::QuickActions;
use super::session::SimulatorSession;
use super::widgets::panel::focus_first;

/// The target of the open menu, and its position in the pane.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct OpenMenu {
    pub(super) target: MenuTarget,
    pub(super) position: Point,
}

/// The context menu of a pane.
#[component]
pub(super) fn ContextMenu(menu: RwSignal<Option<OpenMenu>>) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let menu_ref = NodeRef::<Div>::new();
    // The menu takes the keyboard focus when it opens.
    Effect::new(move || {
        if menu.get().is_some()
            && let Some(element) = menu_ref.get()
        {
            request_animation_frame(move || {
                focus_first(&element, ".lab-usual button, .lab-menu-item:not([aria-disabled='true'])")
            });
        }
    });
    // Close the menu if another target is selected elsewhere.
    Effect::new(move || {
        let selection = session.selection.get();
        if menu.with_untracked(|menu| menu.is_some_and(|menu| menu.target != selection)) {
            menu.set(None);
        }
    });
    let close = move || {
        let pane = menu_ref.get_untracked().and_then(|element| element.parent_element());
        menu.set(None);
        session.request_frame();
        if let Some(pane) = pane {
            focus_first(&pane, "canvas");
        }
    };
    let title = move || {
        let target = menu.get()?.target;
        session.with_tracked(|state| super::inspector::target_title(state, target))
    };
    let origin = move || {
        menu.get().map(|OpenMenu { position, .. }| (position.x + 8.0, position.y + 8.0)).unwrap_or_default()
    };
    let is_short =
        move || menu.get().is_some_and(|menu| matches!(menu.target, MenuTarget::Zone(_) | MenuTarget::Store));
    let left = move || {
        format!("max(0px, min({:.0}px, calc(100% - {}rem)))", origin().0, if is_short() { 15 } else { 26 })
    };
    let top = move || {
        format!(
            "max(0px, min({:.0}px, {}))",
            origin().1,
            if is_short() { "calc(100% - 17rem)" } else { "12%" }
        )
    };
    view! {
        <Show when=move || menu.with(Option::is_some)>
            <div class="lab-menu" class:short=is_short node_ref=menu_ref role="group" aria-label="Actions" style:left=left style:top=top
                data-testid="menu"
                on:keydown=move |event| if event.key() == "Escape" {
                    event.prevent_default(); event.stop_propagation(); close();
                }>
                <div class="row spread">
                    <h3>{title}</h3>
                    <button type="button" class="quiet icon" aria-label="Close" data-testid="menu-close"
                        on:click=move |_| close()>"×"</button>
                </div>
                {move || menu.get().map(|OpenMenu { target, .. }| {
                    let on_done = Callback::new(move |()| close());
                    // On a small or touch screen, the full menu would cover the diagram.
                    match target.pod_index().filter(|_| browser::matches_media("(max-width: 760px), (pointer: coarse)")) {
                        Some(node) => view! { <QuickActions node on_done /> }.into_any(),
                        None => view! { <MenuItems target on_done /> }.into_any(),
                    }
                })}
            </div>
        </Show>
    }
}
