//! The Metrics tab: four panels with their queries, on one time axis.

mod paint;

use leptos::ev;
use leptos::html::Canvas;
use leptos::prelude::*;
use paint::{Painter, Strip, TimeScale};
use ringside_browser::browser;
use ringside_components::observe;
use ringside_draw::palette;
use ringside_engine::base::time::{DurationStyle, Instant};
use ringside_simulator::Branch;
use ringside_simulator::metrics::dashboard::Dashboard;
use ringside_simulator::metrics::panel::Panel;
use web_sys::PointerEvent;

use super::session::SimulatorSession;

/// What all canvases share. It only changes with a scrape, so most frames paint nothing.
#[derive(Clone, Copy)]
struct Shown {
    dashboard: Memo<Option<Dashboard>>,
    hovered_at: RwSignal<Option<Instant>>,
    /// The time of the scrape at the playhead.
    playhead: Memo<Instant>,
    /// The time of the scrape at the pointer, or else at the playhead.
    cursor: Memo<Instant>,
}

impl Shown {
    fn new(session: SimulatorSession) -> Self {
        let last_scrapes = session.tick_memo(|state| {
            let last = |run: &Branch| Some(run.record().scrapes.all().last()?.at);
            (last(state.simulator.current()), state.simulator.compared().and_then(last), state.events().len())
        });
        let dashboard = Memo::new(move |_| {
            session.edit_count.track();
            // Reading brings the memo up to date before the state is locked.
            last_scrapes.with(|_| ());
            session.with(|state| {
                Dashboard::new(state.simulator.current(), state.simulator.compared(), state.events())
            })
        });

        let scrape_time = |run: &Branch, at| run.record().scrapes.at(at).map_or(Instant::START, |it| it.at);
        let playhead = Memo::new(move |_| {
            session
                .with_tracked(|state| scrape_time(state.simulator.current(), state.now()))
                .unwrap_or(Instant::START)
        });
        let hovered_at = RwSignal::new(None);
        let cursor = Memo::new(move |_| {
            let hovered = hovered_at
                .get()
                .and_then(|at| session.with(|state| scrape_time(state.simulator.current(), at)));
            hovered.unwrap_or_else(|| playhead.get())
        });

        Self { dashboard, hovered_at, playhead, cursor }
    }

    fn text(self, write: impl Fn(&Dashboard) -> String) -> String {
        self.dashboard.read().as_ref().map(write).unwrap_or_default()
    }
}

const UNSEEN_RETRIES: &str = "Retries don’t show here, because a stopped pod counts no request. ";

#[component]
pub(super) fn MetricsView() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let shown = Shown::new(session);
    let run_titles = session.edit_memo(|state| state.compared_titles());
    let panels = move || -> Vec<Panel> {
        shown
            .dashboard
            .read()
            .iter()
            .flat_map(|dashboard| &dashboard.panels)
            .map(|(panel, _)| *panel)
            .collect()
    };
    let lead = move || match run_titles.get() {
        Some([current, compared]) => format!("Solid: {current}. Dashed: {compared}."),
        None => "This run, as your Grafana would show it.".to_owned(),
    };

    view! {
        <section class="metrics" aria-label="Metrics" data-testid="metrics">
            <header>
                <p>{lead}</p>
                <p class="unseen" data-testid="blind-spans">{move || shown.text(Dashboard::describe_blind_spans)}</p>
                <StripCanvas strip=Strip::Flags shown />
            </header>
            <For each=panels key=|panel| *panel children=move |panel| view! { <PanelView panel shown /> } />
            <footer>
                <p>
                    "Sampled every " {move || shown.text(|it| DurationStyle::Short.format(it.interval))}
                    ". Your scrapes add a delay. "
                    {move || shown.dashboard.read().as_ref().is_some_and(|it| it.has_retries).then_some(UNSEEN_RETRIES)}
                    <a href="learn/alerts.html">"Alerts for these"</a>
                </p>
                <StripCanvas strip=Strip::Axis shown />
            </footer>
        </section>
    }
}

/// Only a narrow screen shows a panel's own flags and axis.
#[component]
fn PanelView(panel: Panel, shown: Shown) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let [before, metric, after] = panel.query();
    let copy =
        move |_| session.copy_to_clipboard(panel.query().concat(), "Select the query, and copy it yourself.");

    view! {
        <figure class:tall=panel == Panel::RingMembers>
            <figcaption>
                <h2>{panel.title()}</h2>
                <button type="button" class="quiet" aria-label=format!("Copy query: {}", panel.title()) on:click=copy>
                    "Copy query"
                </button>
                <p>{panel.note()}</p>
                <pre><span>{before}</span><b>{metric}</b><span>{after}</span></pre>
            </figcaption>
            {(panel == Panel::RingMembers).then(|| view! { <StripCanvas strip=Strip::Flags shown /> })}
            <StripCanvas strip=Strip::Panel(panel) shown />
            <StripCanvas strip=Strip::Axis shown />
        </figure>
    }
}

#[component]
fn StripCanvas(strip: Strip, shown: Shown) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let canvas_ref = NodeRef::<Canvas>::new();
    let resized = Trigger::new();
    canvas_ref.on_load(move |canvas| observe::watch_size(&canvas, move || resized.notify()));
    let colours = Memo::new(move |_| palette::theme_colours(session.is_dark.get()));
    Effect::new(move || {
        resized.track();
        let (cursor, colours) = (shown.cursor.get(), colours.get());
        if let Some((canvas, dashboard)) = canvas_ref.get().zip(shown.dashboard.read().as_ref())
            && let Some(painter) = Painter::new(canvas, dashboard, &colours, browser::pixel_ratio())
        {
            painter.paint(strip, cursor);
        }
    });

    let instant_at = move |event: &PointerEvent| {
        let width = canvas_ref.get_untracked()?.client_width().into();
        let dashboard = shown.dashboard.read_untracked();
        Some(TimeScale::new(dashboard.as_ref()?, width).instant_at(event.offset_x().into()))
    };
    let on_pointer = move |event: PointerEvent| {
        let Some(at) = instant_at(&event) else { return };
        if event.buttons() & 1 == 1 {
            session.seek_and_pause(at);
        }
        if event.pointer_type() != "touch" {
            shown.hovered_at.set(Some(at));
        }
    };
    let on_key_down = move |event: ev::KeyboardEvent| {
        let step: fn(_, _) -> Instant = match event.key().as_str() {
            "ArrowLeft" => Instant::saturating_sub,
            "ArrowRight" => |now, interval| now + interval,
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        if let Some(to) =
            session.with(|state| step(state.now(), state.simulator.current().record().scrapes.interval()))
        {
            session.seek_and_pause(to);
        }
    };

    let panel = if let Strip::Panel(panel) = strip { Some(panel) } else { None };
    let description = move || panel.map(|panel| shown.text(|it| it.describe(panel, shown.playhead.get())));
    view! {
        <canvas node_ref=canvas_ref class=strip.class() role=panel.map(|_| "img") tabindex=panel.map(|_| "0")
            aria-label=description aria-hidden=panel.is_none().then_some("true")
            on:pointerdown=on_pointer on:pointermove=on_pointer on:keydown=on_key_down
            on:pointerleave=move |_| shown.hovered_at.set(None)></canvas>
    }
}
