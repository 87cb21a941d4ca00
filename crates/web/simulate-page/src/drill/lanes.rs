//! Values over time: the graph of a drill’s alert, and the bars of its result.

use leptos::prelude::*;
use ringside_drill::Drill;
use ringside_drill::evidence::format_fraction;
use ringside_drill::metrics::{SAMPLE_INTERVAL, Sample};

/// A lane with one step for each value from 0 to 1.
pub(super) fn render_lane(values: &[f64]) -> impl IntoView + use<> {
    let steps: Vec<_> = values.iter().map(|value| format!("V{:.2}h1", 1.0 - value)).collect();
    view! {
        <svg viewBox=format!("0 0 {} 1", values.len()) preserveAspectRatio="none" aria-hidden="true">
            <path d=format!("M0 1{}V1z", steps.concat()) />
        </svg>
    }
}

/// The metrics up to the alert, each with its value at the alert.
pub(super) fn render_graph(drill: &Drill) -> impl IntoView + use<> {
    let now = drill.samples.last().copied().unwrap_or_default();
    let row = |name: &'static str, value: String, height: &dyn Fn(&Sample) -> f64| {
        let heights: Vec<_> = drill.samples.iter().map(height).collect();
        view! { <li><p>{name}<span class="note">{value}</span></p>{render_lane(&heights)}</li> }
    };
    let failures = |name, kind: usize| {
        row(name, format_fraction(now.failed_fractions[kind]), &|sample| sample.failed_fractions[kind])
    };
    let pod_count = drill.pods().len();
    let most_errors = drill.samples.iter().map(|sample| sample.logged_errors).fold(1, usize::max);
    let rows = [
        failures("Failed pushes", 0),
        failures("Failed queries", 1),
        row("Pods not ready", format!("{} of {pod_count}", now.unready_pods), &|sample| {
            sample.unready_pods as f64 / pod_count as f64
        }),
        row("Warnings and errors", format!("{} in 30\u{a0}s", now.logged_errors), &|sample| {
            sample.logged_errors as f64 / most_errors as f64
        }),
    ];
    let start = drill.simulation.now().saturating_sub(SAMPLE_INTERVAL * drill.samples.len() as u32);
    let axis = [drill.simulation.world.clock(0).wall_time_at(start), drill.wall_time()];
    view! {
        <figure class="drill-graph" aria-label="Metrics until the alert">
            <ul class="drill-strips">{rows}</ul>
            <p class="note">{axis.map(|time| view! { <time>{time.format_time_of_day()}</time> })}</p>
        </figure>
    }
}
