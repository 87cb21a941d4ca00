//! The Pods tab, and the small picture of the ring above the steps.

use std::sync::Arc;

use leptos::prelude::*;
use ringside_draw::real::live::PaintedLive;
use ringside_draw::real::live::picture::LivePicture;
use ringside_draw::ring::Rect;
use ringside_draw::scene::Scene;

use crate::live::connect::SERVE_COMMAND;
use crate::live::view::LiveView;
use crate::session::{ClusterSession, Layout};
use crate::widgets::picture::{measure, to_svg};

#[component]
pub(super) fn PodsPicture() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let live = expect_context::<LiveView>();
    let (node, room) = measure();
    let painted = Memo::new(move |_| {
        let view = live.view.read();
        let picture = &view.as_ref()?.picture;
        let mut scene = Scene::default();
        let painted = picture.paint(room.get()?, &mut scene);
        Some((to_svg(&scene, painted.size, &picture.describe()), painted))
    });
    let svg =
        Memo::new(move |_| painted.with(|it| it.as_ref().map(|(svg, _)| svg.clone()).unwrap_or_default()));
    let places =
        Memo::new(move |_| painted.with(|it| it.as_ref().map(|(_, it)| it.pods.clone()).unwrap_or_default()));
    // The buttons outlast each new picture, so that the keyboard keeps its place.
    let names = move || places.read().iter().map(|(name, _)| name.clone()).enumerate().collect::<Vec<_>>();
    let button = move |(index, name): (usize, Arc<str>)| {
        let name = StoredValue::new(name);
        let is_chosen = move || session.chosen_pod().is_some_and(|chosen| *chosen == **name.read_value());
        // The content security policy refuses a whole `style` attribute, but allows single properties.
        let length = move |of: fn(Rect) -> f64| {
            move || format!("{}px", places.read().get(index).map_or(0.0, |(_, place)| of(*place)))
        };
        view! {
            <button type="button" class="pod-button" data-testid="pod-button" data-pod=name.get_value().to_string()
                aria-label=name.get_value().to_string() aria-pressed=move || is_chosen().to_string()
                style:left=length(|place| place.from.x) style:top=length(|place| place.from.y)
                style:width=length(|place| place.width()) style:height=length(|place| place.height())
                on:click=move |_| session.choose_pod((!untrack(is_chosen)).then(|| name.get_value()))></button>
        }
    };
    let has_only_answers = Memo::new(move |_| {
        live.view.read().as_ref().is_some_and(|it| matches!(it.picture, LivePicture::Answers(_)))
    });
    view! {
        <div class="pods-pane" node_ref=node>
            <div class="pods-picture" id="pods-picture">
                <div inner_html=svg></div>
                <For each=names key=Clone::clone children=button />
            </div>
            <Show when=move || has_only_answers.get()>
                <p class="note">
                    "To see each pod, with its pushes and queries, run "<code>{SERVE_COMMAND}</code>". "
                    <a href="manual/install.html" target="_blank">"Install it"</a>
                </p>
            </Show>
        </div>
    }
}

#[component]
pub(crate) fn RingSummary() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let live = expect_context::<LiveView>();
    let (node, room) = measure();
    let width = Memo::new(move |_| room.get().map(|room| room.width));
    let svg = Memo::new(move |_| {
        let view = live.view.read();
        let view = view.as_ref()?;
        let mut scene = Scene::default();
        let PaintedLive { size, .. } = view.ring.paint(width.get()?, &mut scene);
        Some(to_svg(&scene, size, &view.picture.describe()))
    });
    view! {
        <div class="ring-summary" id="ring-summary" node_ref=node>
            <div inner_html=move || svg.get().unwrap_or_default()></div>
            <button type="button" class="quiet" id="open-picture" on:click=move |_| session.choose_layout(Layout::Live)>
                "Open Pods and Ring"
            </button>
        </div>
    }
}
