//! The charts tab: six time series charts of a run, with a shared cursor. Off-screen charts aren't painted.

mod draw;

use draw::{ChartFrame, ChartPainter};
use leptos::ev;
use leptos::html::Canvas;
use leptos::prelude::*;
use ringside_browser::{browser, surface};
use ringside_components::observe;
use ringside_draw::palette;
use ringside_engine::base::time::Instant;
use ringside_simulator::view::chart::{ChartSubject, LineStyle, TimeChart};
use ringside_simulator::{Branch, Series};
use wasm_bindgen::prelude::*;
use web_sys::{HtmlCanvasElement, IntersectionObserver, IntersectionObserverEntry, PointerEvent};

use crate::simulator::session::{SimulatorSession, SimulatorState};

/// The width and height of an exported chart in CSS pixels, and its pixel ratio.
const EXPORT_SIZE: (f64, f64, f64) = (960.0, 480.0, 2.0);

/// All charts of the current run, overlaid with the compared run if there is one.
#[component]
pub(crate) fn Charts() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    // The instant under the pointer in any chart.
    let hovered_at = RwSignal::new(None::<Instant>);
    let run_titles = session.edit_memo(|state| state.compared_titles());
    let export_series = move |extension: &str, mime_type: &str, format: fn(&Series) -> String| {
        let file = session.with(|state| {
            let branch = state.simulator.current();
            (export_file_name(branch, "series", extension), format(&branch.record().series))
        });
        if let Some((name, text)) = file {
            browser::download(&name, &text, mime_type);
            session.announce(format!("Saved {name}"));
        }
    };
    let sample_interval = session.tick_memo(|state| {
        ringside_engine::sim::GoDuration(state.simulator.current().record().series.interval()).to_string()
    });
    view! {
        <section class="lab-charts" aria-label="Charts" data-testid="charts">
            {move || run_titles.get().map(|[current, compared]| view! {
                <p class="note">{format!("Solid: {current}. Dashed: {compared}.")}</p>
            })}
            <div class="lab-charts-grid">
                {ChartSubject::ALL.into_iter().map(|subject| view! {
                    <ChartView subject hovered_at run_titles />
                }).collect_view()}
            </div>
            <div class="row lab-charts-foot">
                <p class="note">
                    "A triangle marks a fault. One sample every " {sample_interval} " of virtual time. Click or drag in a chart to go there; \
                                                   ← and → move by one sample."
                </p>
                <button type="button" data-testid="charts-csv" on:click=move |_| export_series("csv", "text/csv", Series::to_csv)>"Save CSV"</button>
                <button type="button" data-testid="charts-json" on:click=move |_| export_series("json", "application/json", Series::to_json)>"Save JSON"</button>
            </div>
        </section>
    }
}

#[component]
fn ChartView(
    subject: ChartSubject,
    hovered_at: RwSignal<Option<Instant>>,
    run_titles: Memo<Option<[String; 2]>>,
) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let canvas_ref = NodeRef::<Canvas>::new();
    let is_visible = RwSignal::new(false);
    paint_while_visible(session, subject, canvas_ref, is_visible, run_titles);
    let end_time = move || session.with(|state| simulated_until(state)).unwrap_or(Instant::START);
    let instant_at = move |event: &PointerEvent| {
        let width = canvas_ref.get_untracked().map_or(0.0, |canvas| f64::from(canvas.client_width()));
        ChartPainter::instant_at(f64::from(event.offset_x()), width, end_time())
    };
    let on_pointer_down = move |event: PointerEvent| {
        if event.button() == 0 {
            session.seek_and_pause(instant_at(&event));
        }
    };
    let on_pointer_move = move |event: PointerEvent| {
        let at = instant_at(&event);
        if event.buttons() & 1 == 1 {
            session.seek_and_pause(at);
        }
        if event.pointer_type() != "touch" {
            hovered_at.set(Some(at));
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
        let target_time =
            session.with(|state| step(state.now(), state.simulator.current().record().series.interval()));
        if let Some(to) = target_time {
            session.seek_and_pause(to);
        }
    };
    let save_png = move |_| save_chart_image(session, subject);
    let crosshair = move || {
        let canvas = canvas_ref.get()?;
        let at = hovered_at.get().filter(|_| is_visible.get())?;
        let x = ChartPainter::x_of(at, f64::from(canvas.client_width()), end_time())?;
        Some(view! { <span class="lab-chart-hair" style:left=format!("{x:.0}px")></span> })
    };
    view! {
        <figure class="lab-chart" data-testid=format!("chart-{}", subject.id())>
            <figcaption class="row spread">
                <h2 title=subject.description()>{subject.title()}</h2>
                <button type="button" class="quiet" data-testid=format!("chart-png-{}", subject.id()) on:click=save_png>
                    "PNG"<span class="unseen">{format!(" of {}", subject.title())}</span>
                </button>
            </figcaption>
            <div class="lab-chart-box">
                <canvas node_ref=canvas_ref tabindex="0" role="img" class="lab-chart-canvas"
                    aria-label=format!(
                        "{}. {} The table below has the values at the cursor.",
                        subject.title(),
                        subject.description(),
                    )
                    on:pointerdown=on_pointer_down on:pointermove=on_pointer_move on:keydown=on_key_down
                    on:pointerleave=move |_| hovered_at.set(None)></canvas>
                {crosshair}
            </div>
            <ReadoutTable subject is_visible hovered_at run_titles />
        </figure>
    }
}

/// Repaints the chart when the run, the theme or its size changes, and keeps `is_visible` up to date.
fn paint_while_visible(
    session: SimulatorSession,
    subject: ChartSubject,
    canvas_ref: NodeRef<Canvas>,
    is_visible: RwSignal<bool>,
    run_titles: Memo<Option<[String; 2]>>,
) {
    let resize_count = RwSignal::new(0_u32);
    let colours = Memo::new(move |_| palette::theme_colours(session.is_dark.get()));
    canvas_ref.on_load(move |canvas| observe_canvas(&canvas, is_visible, resize_count));
    Effect::new(move || {
        resize_count.track();
        run_titles.track();
        if !is_visible.get() {
            return;
        }
        let Some(canvas) = canvas_ref.get() else { return };
        let pixel_ratio = browser::pixel_ratio();
        let painter = ChartPainter::new(&colours.read(), pixel_ratio);
        session.with_tracked(|state| {
            if let Some(width) = resize_canvas(&canvas, pixel_ratio) {
                painter.paint(canvas, &chart_frame(state, subject, width), width, false);
            }
        });
    });
}

#[component]
fn ReadoutTable(
    subject: ChartSubject,
    is_visible: RwSignal<bool>,
    hovered_at: RwSignal<Option<Instant>>,
    run_titles: Memo<Option<[String; 2]>>,
) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    // The values under the pointer, or else at the playback cursor.
    let readout = session.tick_memo(move |state| {
        if is_visible.get() {
            build_readout(state, subject, hovered_at.get())
        } else {
            ChartReadout::default()
        }
    });
    let cell = move |is_compared: bool, line_index: usize| {
        move || readout.with(|readout| readout.values[usize::from(is_compared)].get(line_index).cloned())
    };
    let rows = subject.line_styles().into_iter().enumerate().map(|(line_index, LineStyle { name, role, sign: marker })| {
        view! {
            <tr>
                <th scope="row">
                    <span aria-hidden="true" class="lab-chart-sign" style:color=format!("var({})", role.css_property())>
                        {marker.symbol()}
                    </span>
                    {name}
                </th>
                <td>{cell(false, line_index)}</td>
                {move || run_titles.get().map(|_| view! { <td class="lab-chart-other">{cell(true, line_index)}</td> })}
            </tr>
        }
    });
    view! {
        <table>
            <caption>{move || readout.with(|readout| readout.caption.clone())}</caption>
            {move || run_titles.get().map(|[current, compared]| view! {
                <thead><tr><td></td><th scope="col">{current}</th><th scope="col">{compared}</th></tr></thead>
            })}
            <tbody>{rows.collect_view()}</tbody>
        </table>
    }
}

/// A chart's values at one instant, formatted for the table below the chart.
#[derive(Debug, Clone, PartialEq, Default)]
struct ChartReadout {
    caption: String,
    /// The formatted value of each line, for the current and for the compared run.
    values: [Vec<String>; 2],
}

fn build_readout(state: &SimulatorState, subject: ChartSubject, hovered_at: Option<Instant>) -> ChartReadout {
    let at = hovered_at.unwrap_or(state.now());
    let format_values = |series: &Series| match subject.values_at(series, at) {
        Some(values) => values.into_iter().map(|value| subject.format_value(value)).collect(),
        None => vec!["–".to_owned(); subject.line_styles().len()],
    };
    let runs = [Some(state.simulator.current()), state.simulator.compared()];
    let values: [Vec<String>; 2] =
        runs.map(|run| run.map(|run| format_values(&run.record().series)).unwrap_or_default());
    ChartReadout { caption: format!("at {}", at.format_stopwatch(0)), values }
}

fn chart_frame(state: &SimulatorState, subject: ChartSubject, width: f64) -> ChartFrame {
    let (current, compared) = (state.simulator.current(), state.simulator.compared());
    let compared_series = compared.map(|branch| &branch.record().series);
    let columns = (width as usize).max(100);
    let faults = current.record().history.milestones.iter().filter(|milestone| milestone.is_fault);
    ChartFrame {
        chart: TimeChart::new(
            subject,
            &current.record().series,
            compared_series,
            simulated_until(state),
            columns,
        ),
        cursor: state.now(),
        fault_times: faults.map(|milestone| milestone.at).collect(),
        run_names: Default::default(),
    }
}

/// The latest time that has been simulated in the current or the compared run.
fn simulated_until(state: &SimulatorState) -> Instant {
    let end_of = |branch: &Branch| branch.record().history.explored;
    let current_end = end_of(state.simulator.current());
    state.simulator.compared().map_or(current_end, |compared| current_end.max(end_of(compared)))
}

/// Matches the canvas to the screen's resolution. Returns its CSS width, or `None` if it is too small to
/// paint.
fn resize_canvas(canvas: &HtmlCanvasElement, pixel_ratio: f64) -> Option<f64> {
    let (width, height) = (f64::from(canvas.client_width()), f64::from(canvas.client_height()));
    if width < 80.0 || height < 60.0 {
        return None;
    }
    let pixel_size = [width, height].map(|side| (side * pixel_ratio).round() as u32);
    if [canvas.width(), canvas.height()] != pixel_size {
        canvas.set_width(pixel_size[0]);
        canvas.set_height(pixel_size[1]);
    }
    Some(width)
}

/// Updates the signals when the canvas scrolls in or out of view, or changes size.
fn observe_canvas(canvas: &HtmlCanvasElement, is_visible: RwSignal<bool>, resize_count: RwSignal<u32>) {
    observe::watch_size(canvas, move || resize_count.update(|count| *count += 1));
    let callback = Closure::<dyn FnMut(js_sys::Array)>::new(move |entries: js_sys::Array| {
        let latest_entry = entries.pop().dyn_into::<IntersectionObserverEntry>();
        if let Ok(entry) = latest_entry {
            is_visible.set(entry.is_intersecting());
        }
    });
    let Ok(observer) = IntersectionObserver::new(callback.as_ref().unchecked_ref()) else {
        return is_visible.set(true);
    };
    observer.observe(canvas);
    // The closure must live as long as its observer.
    let stored = StoredValue::new_local(Some((observer, callback)));
    on_cleanup(move || {
        if let Some((observer, _)) = stored.try_update_value(Option::take).flatten() {
            observer.disconnect();
        }
    });
}

/// Saves a chart as an image with title and legend.
fn save_chart_image(session: SimulatorSession, subject: ChartSubject) {
    let (width, height, pixel_ratio) = EXPORT_SIZE;
    let Some(canvas) = browser::new_canvas(width, height, pixel_ratio) else { return };
    let name = session.with(|state| {
        let run_names = state.compared_titles().unwrap_or_default();
        let frame = ChartFrame { run_names, ..chart_frame(state, subject, width) };
        ChartPainter::new(&surface::theme_colours(), pixel_ratio).paint(canvas.clone(), &frame, width, true);
        export_file_name(state.simulator.current(), subject.id(), "png")
    });
    let Some(name) = name else { return };
    browser::save_canvas(&canvas, name, move |name| session.announce(format!("Saved {name}")));
}

/// The file name for an export, such as `ringside-run-1-messages.png`.
fn export_file_name(branch: &Branch, subject: &str, extension: &str) -> String {
    format!(
        "ringside-{}-{subject}.{extension}",
        branch.name.replace(|c: char| !c.is_ascii_alphanumeric(), "-")
    )
}
