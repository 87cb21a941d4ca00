//! The tab that offers the outage, or the ring or the pods at this moment, as PNG and SVG.

use leptos::prelude::*;
use ringside_browser::{browser, canvas2d};
use ringside_draw::geometry::Size;
use ringside_draw::pods::flow::motion::Pace;
use ringside_draw::scene::Scene;
use ringside_draw::sheet::{Picture, WIDTH};
use ringside_draw::svg::SvgColours;
use ringside_draw::{Interaction, palette, svg};
use ringside_engine::loki::Labels;
use ringside_simulator::pods::PodsWatcher;
use ringside_simulator::share::outage::OutageStory;
use ringside_simulator::share::{EmbedFormat, EmbedOptions, EmbedTheme, RunLink};
use ringside_simulator::view::cluster_picture::ClusterDiagram;
use ringside_simulator::view::ring_view::StreamSelection;
use wasm_bindgen::JsCast;
use web_sys::HtmlCanvasElement;

use super::fields::{CopyField, segments, select_field, text_field};
use crate::simulator::playback::commands::safe_file_name;
use crate::simulator::session::SimulatorSession;

/// As wide as a typical documentation page, so that the labels aren't scaled there.
const RING_SIZE: Size = Size { width: 720.0, height: 560.0 };
const PNG_PIXEL_RATIO: f64 = 2.0;
/// How long the outage's picture may take of each animation frame.
const FRAME_BUDGET_MILLIS: f64 = 30.0;
const PODS_WIDTH: f64 = 1_000.0;
const SUBJECTS: &[(Subject, &str, &str)] = &[
    (Subject::Outage, "What happened", "share-outage"),
    (Subject::Ring, "The ring now", "share-ring"),
    (Subject::Pods, "The cluster now", "share-pods"),
];
const THEMES: &[(EmbedTheme, &str)] =
    &[(EmbedTheme::Light, "Light"), (EmbedTheme::Dark, "Dark"), (EmbedTheme::Around, "Both, for GitHub")];

#[derive(Clone, Copy, PartialEq)]
enum Subject {
    Outage,
    Ring,
    Pods,
}

#[component]
pub(super) fn PictureTab(caption: RwSignal<String>, permalink: RunLink) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let subject = RwSignal::new(Subject::Outage);
    let theme = RwSignal::new(EmbedTheme::Light);
    let status = RwSignal::new("");
    let shows_outage = move || subject.get() == Subject::Outage;
    let outage = paint_outage(session);
    let picture = move || match subject.get() {
        Subject::Outage => outage.get(),
        Subject::Ring => paint_ring(session),
        Subject::Pods => paint_pods(session),
    };
    let is_busy = move || shows_outage() && outage.with(Option::is_none);
    let is_dark = move || theme.get() == EmbedTheme::Dark;
    let scenario_name = safe_file_name(&permalink.scenario.name);
    let name = Memo::new(move |_| format!("{scenario_name}{}", if shows_outage() { "-outage" } else { "" }));
    let markdown = Signal::derive(move || {
        let options =
            EmbedOptions { caption: caption.get(), theme: Some(theme.get()), ..EmbedOptions::default() };
        EmbedFormat::Picture
            .snippet(&browser::site_url(), &permalink, &options, &name.get())
            .unwrap_or_default()
    });
    let canvas = move || render_canvas(picture()?, is_dark());
    let copy = move |_| {
        let Some(canvas) = canvas() else { return };
        wasm_bindgen_futures::spawn_local(async move {
            let is_copied = browser::copy_canvas(&canvas).await;
            status.try_set(if is_copied {
                "Copied."
            } else {
                "The browser blocked copying. Save the picture instead."
            });
        });
    };
    let save_png =
        move |_| _ = canvas().map(|canvas| browser::save_canvas(&canvas, name.get() + ".png", |_| {}));
    let save_svg = move |_| {
        for (is_dark, suffix, opposite) in
            [(false, ".svg", EmbedTheme::Dark), (true, "-dark.svg", EmbedTheme::Light)]
        {
            if let Some(picture) = picture().filter(|_| theme.get() != opposite) {
                browser::download(&(name.get() + suffix), &render_svg(&picture, is_dark), "image/svg+xml");
            }
        }
    };
    view! {
        <div class="row">
            <button type="button" class="primary" data-testid="share-copy-png" disabled=is_busy on:click=copy>"Copy picture"</button>
            <button type="button" data-testid="share-png" disabled=is_busy on:click=save_png>"Save PNG"</button>
            <button type="button" data-testid="share-svg" disabled=is_busy on:click=save_svg>"Save SVG"</button>
            <p class="note" role="status">{move || if is_busy() { "Replaying the run…" } else { status.get() }}</p>
            {segments("Picture of", subject, SUBJECTS)}
        </div>
        <div class="share-preview" data-testid="share-preview"
            inner_html=move || picture().map(|picture| render_svg(&picture, is_dark())).unwrap_or_default()></div>
        <details class="fold">
            <summary data-testid="share-more">"Colours and Markdown"</summary>
            <div class="share-fields">
                {select_field(("Colours", "share-theme"), theme, THEMES)}
                {text_field(("Caption", "share-caption"), caption, "What the picture is about")}
                <CopyField label="Markdown" id="share-snippet" text=markdown rows=3 />
                <p class="note">"Save the SVG beside your text. The picture links to this moment."</p>
            </div>
        </details>
    }
}

/// Paints the outage over as many animation frames as it takes. The signal is `None` until then.
fn paint_outage(session: SimulatorSession) -> RwSignal<Option<Picture>> {
    let (picture, next_frame) = (RwSignal::new(None), RwSignal::new(()));
    Effect::new(move |story: Option<Option<OutageStory>>| {
        next_frame.track();
        let mut story =
            story.flatten().or_else(|| session.with(|state| OutageStory::new(state.simulator.current())))?;
        let deadline = browser::performance_now() + FRAME_BUDGET_MILLIS;
        if story.advance(|| browser::performance_now() < deadline) {
            picture.set(Some(story.paint(WIDTH, "", "")));
            return None;
        }
        request_animation_frame(move || _ = next_frame.try_set(()));
        Some(story)
    });
    picture
}

/// Paints the cluster as the stage shows it, without hover effects.
fn paint_ring(session: SimulatorSession) -> Option<Picture> {
    let labels = Labels::parse(&session.traced_labels.get_untracked()).unwrap_or_default();
    let tenant = session.traced_tenant.get_untracked();
    let (observer, node) = (session.observer.get_untracked(), session.selection.get_untracked().pod_index());
    session.with(|state| {
        let mut diagram = ClusterDiagram::new(StreamSelection { tenant, labels });
        diagram.update(state.simulator.simulation(), observer, state.simulator.min_flight_time());
        let mut scene = Scene::default();
        diagram.paint(&Interaction { node, ..Interaction::default() }, RING_SIZE, &mut scene);
        Picture { scene, size: RING_SIZE, title: state.simulator.current().scenario().title }
    })
}

fn paint_pods(session: SimulatorSession) -> Option<Picture> {
    let labels = Labels::parse(&session.traced_labels.get_untracked()).unwrap_or_default();
    session.with(|state| {
        let run = state.simulator.current();
        let pods = PodsWatcher::default().flow(run, &labels, None, Pace::Still);
        let mut scene = Scene::default();
        let painted = pods.paint(PODS_WIDTH, &mut scene);
        painted.motion.paint(run.now(), Pace::Still, &[], &mut scene);
        Picture { scene, size: painted.pods.size, title: pods.describe() }
    })
}

fn render_svg(Picture { scene, size, title }: &Picture, is_dark: bool) -> String {
    svg::render_svg(scene, *size, title, SvgColours::Table(&palette::theme_colours(is_dark)))
}

fn render_canvas(Picture { mut scene, size, .. }: Picture, is_dark: bool) -> Option<HtmlCanvasElement> {
    scene.pixel_ratio = PNG_PIXEL_RATIO;
    let canvas = browser::new_canvas(size.width, size.height, PNG_PIXEL_RATIO)?;
    let context = canvas.get_context("2d").ok()??.dyn_into().ok()?;
    canvas2d::draw(&context, &scene, &palette::theme_colours(is_dark), &mut Vec::new(), size);
    Some(canvas)
}
