//! The Pods tab: the cards as one image, with a button over each, and an image of each request above them.

use leptos::html::Div;
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_components::observe;
use ringside_draw::pods::paint::PaintedPods;
use ringside_draw::pods::picture::{PodsPicture, RequestKind};
use ringside_draw::pods::wire::paint_wires;
use ringside_draw::scene::Scene;
use ringside_draw::svg::{SvgColours, render_svg};
use ringside_engine::loki::Labels;
use ringside_simulator::actions::menu::MenuTarget;
use ringside_simulator::pods::PodsWatcher;
use ringside_simulator::view::traced_stream::parse_typed_labels;

use super::session::SimulatorSession;

/// During playback, the picture rests this many times as long as it took to make, within `REST_MILLIS`.
const REST_RATIO: f64 = 100.0;
const REST_MILLIS: [f64; 2] = [200.0, 2_000.0];

#[component]
pub(super) fn PodsView() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let send_count = RwSignal::new(0_u32);
    let picture = follow_run(send_count);
    let box_ref = NodeRef::<Div>::new();
    let width = RwSignal::new(None::<f64>);
    box_ref.on_load(move |element| {
        observe::watch_size(&element.clone(), move || width.set(Some(element.client_width().into())));
    });
    let rendered = Memo::new(move |_| {
        let mut scene = Scene::default();
        let painted = picture.read().as_ref()?.paint(width.get()?, &mut scene);
        Some((render_svg(&scene, painted.size, "", SvgColours::OfPage), painted))
    });
    let painted =
        Memo::new(move |_| rendered.read().as_ref().map(|(_, painted)| painted.clone()).unwrap_or_default());
    let pods = move || painted.read().cards.iter().filter_map(|(card, _)| card.pod).collect::<Vec<_>>();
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
                    <span>"Following one push and one query of"</span>
                    <input type="text" data-testid="pods-stream" spellcheck="false" autocapitalize="off"
                        prop:value=move || session.traced_labels.get() on:change=choose_stream
                        aria-invalid=move || error.read().is_some().to_string() />
                </label>
                <button type="button" data-testid="pods-send" on:click=move |_| *send_count.write() += 1>"Send again"</button>
                {move || error.get().map(|error| view! { <p role="alert">{error}</p> })}
            </div>
            <div class="pods-picture" class:rows=move || painted.read().has_rows node_ref=box_ref role="group" aria-label="Pods">
                <p class="unseen" data-testid="pods-summary">{move || picture.read().as_ref().map(PodsPicture::describe)}</p>
                <div aria-hidden="true" inner_html=move || rendered.read().as_ref().map(|(svg, _)| svg.clone()).unwrap_or_default()></div>
                {RequestKind::ALL.map(|kind| view! { <RequestWires kind painted send_count /> })}
                <For each=pods key=|pod| *pod children=move |pod| view! { <CardButton pod painted /> } />
            </div>
        </div>
    }
}

#[component]
fn RequestWires(kind: RequestKind, painted: Memo<PaintedPods>, send_count: RwSignal<u32>) -> impl IntoView {
    let svg = move || {
        let painted = painted.read();
        let mut scene = Scene::default();
        paint_wires(&painted.wires[kind as usize], &mut scene);
        render_svg(&scene, painted.size, "", SvgColours::OfPage)
    };
    // A new key makes a new element, whose animation starts over.
    let replay_key = move || {
        let marks: Vec<_> = painted.read().wires[kind as usize].iter().map(|wire| wire.mark).collect();
        [(send_count.get(), marks)]
    };
    view! {
        <For each=replay_key key=Clone::clone children=move |_| view! {
            <div class="pods-request" data-kind=kind.name() aria-hidden="true" inner_html=svg></div>
        } />
    }
}

#[component]
fn CardButton(pod: u32, painted: Memo<PaintedPods>) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let card =
        Memo::new(move |_| painted.read().cards.iter().find(|(card, _)| card.pod == Some(pod)).cloned());
    let pixels = move |side: usize| {
        move || {
            let sides =
                card.read().as_ref().map(|(_, rect)| [rect.from.x, rect.from.y, rect.width(), rect.height()]);
            format!("{}px", sides.unwrap_or_default()[side])
        }
    };
    let is_selected = move || session.selection.get() == MenuTarget::Node(pod);
    view! {
        <button type="button" class="pods-card" data-testid=format!("pod-card-{pod}")
            style:left=pixels(0) style:top=pixels(1) style:width=pixels(2) style:height=pixels(3)
            aria-label=move || card.read().as_ref().map(|(card, _)| card.describe())
            aria-pressed=move || is_selected().to_string()
            on:click=move |_| session.select(if is_selected() { MenuTarget::default() } else { MenuTarget::Node(pod) })></button>
    }
}

/// The picture at the cursor.
fn follow_run(send_count: RwSignal<u32>) -> ReadSignal<Option<PodsPicture>> {
    let session = expect_context::<SimulatorSession>();
    let picture = RwSignal::new(None);
    let mut watcher = PodsWatcher::default();
    let mut watched = None;
    let mut made_for = None;
    let mut due_at = 0.0;
    Effect::new(move || {
        let inputs = Some((send_count.get(), session.edit_count.get()));
        let started_at = browser::performance_now();
        let is_resting = session.is_playing.get() && inputs == made_for && started_at < due_at;
        if session.with_tracked(|state| state.simulator.is_busy()) != Some(false) || is_resting {
            return;
        }
        let labels = Labels::parse(&session.traced_labels.get_untracked()).unwrap_or_default();
        let selected = session.selection.get_untracked().pod_index();
        let new_picture = session.with(|state| {
            let branch = state.simulator.current();
            if inputs != made_for {
                let run = Some((send_count.get_untracked(), branch.spec()));
                if run != watched {
                    watcher = PodsWatcher::default();
                    watched = run;
                }
            }
            watcher.picture(branch.simulation(), Some(branch.record()), &labels, selected)
        });
        if *picture.read_untracked() != new_picture {
            picture.set(new_picture);
        }
        let now = browser::performance_now();
        due_at = now + ((now - started_at) * REST_RATIO).clamp(REST_MILLIS[0], REST_MILLIS[1]);
        made_for = inputs;
    });
    picture.read_only()
}
