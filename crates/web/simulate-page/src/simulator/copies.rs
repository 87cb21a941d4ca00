//! The Copies tab: where the log lines of a stream are.

use leptos::ev::{Event, MouseEvent};
use leptos::html::Div;
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_components::observe;
use ringside_draw::copies::streams::Stream;
use ringside_draw::copies::view::{CopiesPicture, StreamChoice};
use ringside_draw::geometry::{Point, Size};
use ringside_draw::scene::Scene;
use ringside_draw::svg::{SvgColours, render_svg};
use ringside_engine::sim::lines::{LineAccount, LineWatcher};
use ringside_simulator::story::DEFAULT_STREAM;
use ringside_simulator::view::traced_stream::parse_typed_labels;

use super::session::SimulatorSession;

/// During playback, the picture changes at most this often, unless the status of the log lines does.
const REFRESH_MILLIS: f64 = 1_000.0;
/// A narrower picture scrolls, so its box takes its height from it.
const MIN_FITTED_WIDTH: i32 = 620;
/// How far from a dot a click still picks it, in pixels.
const PICK_RADIUS: f64 = 12.0;

#[component]
pub(super) fn CopiesView() -> impl IntoView {
    let chosen = RwSignal::new(None::<Stream>);
    let picture = follow_run(chosen);
    let box_ref = NodeRef::<Div>::new();
    let room = RwSignal::new(Size { width: 0.0, height: 0.0 });
    box_ref.on_load(move |element| {
        let observed = element.clone();
        let measure = move || Size {
            width: element.client_width().into(),
            height: if element.client_width() < MIN_FITTED_WIDTH {
                f64::INFINITY
            } else {
                element.client_height().into()
            },
        };
        observe::watch_size(&observed, move || room.set(measure()));
    });
    let painted = Memo::new(move |_| {
        let picture = picture.read();
        let Some(picture) = &*picture else { return (String::new(), Vec::new()) };
        let mut scene = Scene::default();
        let (size, dots) = picture.paint(room.get(), &mut scene);
        let streams = picture.groups.iter().flat_map(|group| group.streams.clone());
        (
            render_svg(&scene, size, &picture.describe(), SvgColours::OfPage),
            dots.into_iter().zip(streams).collect(),
        )
    });
    let stream_at = move |event: MouseEvent| {
        let point = Point::new(event.offset_x().into(), event.offset_y().into());
        let (_, dots) = &*painted.read_untracked();
        let (center, stream) =
            dots.iter().min_by(|a, b| a.0.distance(point).total_cmp(&b.0.distance(point)))?;
        (center.distance(point) <= PICK_RADIUS).then(|| stream.clone())
    };
    let is_over_dot = RwSignal::new(false);
    let pick = move |event| {
        if let Some(stream) = stream_at(event) {
            chosen.set(Some(stream));
        }
    };
    view! {
        <div class="lab-copies" data-testid="copies">
            <div class="lab-copies-head">
                <StreamSelect picture chosen />
                <p data-testid="copies-caption">
                    "Each column is a sample line. "{move || picture.read().as_ref().map(|picture| picture.caption.clone())}
                </p>
            </div>
            <div class="lab-copies-picture" node_ref=box_ref tabindex="0" role="group" aria-label="Diagram of the copies">
                <div class:over-dot=is_over_dot on:click=pick inner_html=move || painted.read().0.clone()
                    on:mousemove=move |event| is_over_dot.set(stream_at(event).is_some())></div>
            </div>
        </div>
    }
}

/// Offers the ring's stream, and one in each state.
#[component]
fn StreamSelect(
    picture: ReadSignal<Option<CopiesPicture>>,
    chosen: RwSignal<Option<Stream>>,
) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let shown = Memo::new(move |_| picture.read().as_ref().map(|picture| picture.stream.clone()));
    let options = Memo::new(move |_| {
        let picture = picture.read();
        let examples = picture.iter().flat_map(|picture| &picture.groups).map(|group| {
            let stream = shown.get().filter(|shown| group.streams.contains(shown));
            (stream.unwrap_or_else(|| group.streams[0].clone()), group.state.label())
        });
        let mut options: Vec<_> = examples.collect();
        for (stream, note) in [(traced_stream(session), "as in Ring"), (shown.get(), "chosen")] {
            options.extend(
                stream
                    .filter(|stream| options.iter().all(|(other, _)| other != stream))
                    .map(|stream| (stream, note)),
            );
        }
        options
    });
    let choose = move |event: Event| {
        let name = event_target_value(&event);
        chosen.set(
            options.get_untracked().into_iter().map(|(stream, _)| stream).find(|stream| stream.name == name),
        );
    };
    let render_option = move |(stream, note): (Stream, &'static str)| {
        let is_shown = shown.get().as_ref() == Some(&stream);
        let text = format!("{} · {note}", stream.name);
        view! { <option value=stream.name prop:selected=is_shown>{text}</option> }
    };
    view! {
        <label>
            <strong>"One stream"</strong>
            <select data-testid="copies-stream" on:change=choose>{move || options.get().into_iter().map(render_option).collect_view()}</select>
        </label>
    }
}

fn traced_stream(session: SimulatorSession) -> Option<Stream> {
    let labels = parse_typed_labels(&session.traced_labels.get_untracked())
        .or_else(|_| parse_typed_labels(DEFAULT_STREAM))
        .ok()?;
    session.with(|state| Stream::new(&LineAccount::new(state.simulator.simulation()), &labels))
}

/// The picture at the cursor. Until the user chooses a stream, it stays on one for as long as none is worse off.
fn follow_run(chosen: RwSignal<Option<Stream>>) -> ReadSignal<Option<CopiesPicture>> {
    let session = expect_context::<SimulatorSession>();
    let picture = RwSignal::new(None::<CopiesPicture>);
    let mut watcher = LineWatcher::default();
    let mut made_at = f64::MIN;
    let mut made_for = None;
    Effect::new(move || {
        let level =
            session.with_tracked(|state| state.simulator.current().line_status().map(|lines| lines.level));
        let inputs = Some((level, chosen.get(), session.edit_count.get()));
        let is_moving =
            session.is_playing.get() || session.with(|state| state.simulator.is_busy()) == Some(true);
        if is_moving && inputs == made_for && browser::performance_now() - made_at < REFRESH_MILLIS {
            return;
        }
        let previous = picture.read_untracked().as_ref().map(|picture| picture.stream.clone());
        let worst = || previous.or_else(|| traced_stream(session)).map(StreamChoice::Worst);
        let choice = chosen.get().map(StreamChoice::Fixed).or_else(worst);
        let new_picture = session.with(|state| {
            Some(CopiesPicture::new(
                state.simulator.simulation(),
                &mut watcher,
                choice?,
                state.diagram()?.view(),
            ))
        });
        picture.set(new_picture.flatten());
        made_at = browser::performance_now();
        made_for = inputs;
    });
    picture.read_only()
}
