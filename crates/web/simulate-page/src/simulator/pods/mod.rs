//! The Pods tab: the picture, with a button over each pod, each disk and the object store.

mod popover;
mod targets;

use leptos::html::Div;
use leptos::prelude::*;
use popover::Popover;
use ringside_components::observe;
use ringside_draw::geometry::Size;
use ringside_draw::pods::flow::paint::Part;
use ringside_simulator::view::traced_stream::parse_typed_labels;
use targets::{Target, button_id, list_targets};

use super::session::SimulatorSession;
use super::session::pods_pane::{PodsPane, ShownPods};

#[component]
pub(super) fn PodsView() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let shown: ShownPods = RwSignal::new(None);
    let opened = RwSignal::new(None::<Part>);
    let images_ref = NodeRef::<Div>::new();
    let room_ref = NodeRef::<Div>::new();
    let update_pane = move |change: &dyn Fn(&mut PodsPane)| {
        session.with(|state| state.pods_pane.as_mut().map(change));
        session.request_frame();
    };
    images_ref.on_load(move |images| {
        let Some((still, moving)) = images.first_element_child().zip(images.last_element_child()) else {
            return;
        };
        session.with(|state| state.pods_pane = Some(PodsPane::new(still, moving, shown)));
    });
    // An observer first reports after this frame, so the pane exists by then.
    room_ref.on_load(move |room| {
        observe::watch_size(&room.clone(), move || {
            let size = Size { width: room.client_width().into(), height: room.client_height().into() };
            update_pane(&|pane| pane.size = size);
        });
    });
    on_cleanup(move || _ = session.with(|state| state.pods_pane = None));
    Effect::new(move || {
        let pod = if let Some(Part::Pod(pod)) = opened.get() { Some(pod) } else { None };
        update_pane(&|pane| pane.opened_pod = pod);
    });

    let targets = Memo::new(move |_| shown.read().as_ref().map(list_targets).unwrap_or_default());
    let width = Memo::new(move |_| {
        shown.read().as_ref().map(|shown| format!("{}px", shown.painted.pods.size.width * shown.scale))
    });
    let unit = session.unit();
    let parts = move || targets.read().iter().map(|target| target.part).collect::<Vec<_>>();
    let error = RwSignal::new(None::<String>);
    let choose_stream = move |event| {
        let labels = parse_typed_labels(&event_target_value(&event));
        error.set(labels.as_ref().err().map(ToString::to_string));
        if let Ok(labels) = labels {
            session.traced_labels.set(labels.to_string());
            session.stream_position.set(None);
            session.mark_changed();
        }
    };
    view! {
        <div class="pods" data-testid="pods">
            <div class="pods-head">
                <label>
                    <span>"Following the lines of"</span>
                    <input type="text" data-testid="pods-stream" spellcheck="false" autocapitalize="off"
                        prop:value=move || session.traced_labels.get() on:change=choose_stream
                        aria-invalid=move || error.read().is_some().to_string() />
                </label>
                <span>"Click a "{move || unit.get().noun()}" or its storage to break it."</span>
                {move || error.get().map(|error| view! { <p role="alert">{error}</p> })}
            </div>
            <div class="pods-scroller">
                <div class="pods-room" node_ref=room_ref></div>
                <div class="pods-picture" role="group" aria-label=move || format!("{}s", unit.get().title()) style:width=width>
                    <p class="unseen" data-testid="pods-summary">{move || shown.read().as_ref().map(|shown| shown.picture.describe())}</p>
                    <div class="pods-images" aria-hidden="true" node_ref=images_ref inner_html=r#"<div></div><svg fill="none"></svg>"#></div>
                    <For each=parts key=|part| *part children=move |part| view! { <PartButton part targets opened /> } />
                </div>
            </div>
        </div>
    }
}

#[component]
fn PartButton(part: Part, targets: Memo<Vec<Target>>, opened: RwSignal<Option<Part>>) -> impl IntoView {
    let target = Memo::new(move |_| targets.read().iter().find(|target| target.part == part).cloned());
    let pixels = move |side: usize| {
        move || {
            let sides = target
                .read()
                .as_ref()
                .map(|Target { rect, .. }| [rect.from.x, rect.from.y, rect.width(), rect.height()]);
            format!("{}px", sides.unwrap_or_default()[side])
        }
    };
    let is_open = move || opened.get() == Some(part);
    view! {
        <div class="pods-part" style=("--x", pixels(0)) style=("--y", pixels(1)) style=("--width", pixels(2)) style=("--height", pixels(3))>
            <button type="button" class="pods-card" id=button_id(part)
                aria-label=move || target.read().as_ref().map(|target| target.label.clone())
                aria-expanded=move || is_open().to_string()
                on:click=move |_| opened.set((!is_open()).then_some(part))></button>
            <Show when=is_open><Popover part target opened /></Show>
        </div>
    }
}
