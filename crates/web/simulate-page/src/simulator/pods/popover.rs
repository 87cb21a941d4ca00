//! The faults and repairs of one part, next to it.

use leptos::ev;
use leptos::html::Div;
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_components::page::listen_on_window;
use ringside_draw::pods::flow::paint::Part;
use ringside_simulator::actions::menu::MenuTarget;
use wasm_bindgen::JsCast;

use super::targets::{Target, button_id};
use crate::simulator::session::SimulatorSession;
use crate::simulator::widgets::panel::focus_first;
use crate::simulator::widgets::part_actions::PartActions;

#[component]
pub(super) fn Popover(
    part: Part,
    target: Memo<Option<Target>>,
    opened: RwSignal<Option<Part>>,
) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let popover_ref = NodeRef::<Div>::new();
    popover_ref.on_load(|popover| request_animation_frame(move || focus_first(&popover, "button")));
    let close = move || {
        browser::focus(&button_id(part));
        opened.set(None);
    };
    let close_if_outside = move |event: &web_sys::Event| {
        let node = event.target().and_then(|target| target.dyn_into::<web_sys::Node>().ok());
        let with_button =
            popover_ref.try_get_untracked().flatten().and_then(|popover| popover.parent_element());
        if with_button.is_some_and(|element| !element.contains(node.as_ref())) {
            opened.set(None);
        }
    };
    listen_on_window(ev::pointerdown, move |event| close_if_outside(&event));
    listen_on_window(ev::focusin, move |event| close_if_outside(&event));
    listen_on_window(ev::keydown, move |event| {
        if event.key() == "Escape" {
            close();
        }
    });

    let on_done = Callback::new(move |()| close());
    let included = Memo::new(move |_| target.read().as_ref().and_then(|target| target.included));
    let render_details = move |pod: u32| {
        let open = move |_| {
            close();
            session.side_tab.set(None);
            session.select(MenuTarget::Node(pod));
        };
        view! { <button type="button" class="quiet" data-testid="pod-details" on:click=open>"Details and more…"</button> }
    };
    let text = move |pick: fn(Target) -> String| move || target.get().map(pick);
    view! {
        <div class="pods-popover" role="group" aria-label="Faults and repairs" node_ref=popover_ref>
            <strong>{text(|target| target.title)}</strong>
            <p>{text(|target| target.note)}</p>
            <div>
                <PartActions part on_done />
                {move || included.get().map(|part| view! { <PartActions part on_done /> })}
            </div>
            {if let Part::Pod(pod) = part { Some(render_details(pod)) } else { None }}
        </div>
    }
}
