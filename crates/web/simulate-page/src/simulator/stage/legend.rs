//! The diagrams' legends, with a row for each symbol.

use leptos::prelude::*;

use crate::simulator::session::pane::PaneKind;

/// One SVG path of a symbol, in a 24 × 24 view box.
struct SymbolPath {
    path: &'static str,
    fill: &'static str,
    stroke: &'static str,
    /// The value of `stroke-dasharray`.
    dashes: &'static str,
}

const fn filled(path: &'static str, fill: &'static str) -> SymbolPath {
    SymbolPath { path, fill, stroke: "none", dashes: "none" }
}

const fn stroked(path: &'static str, stroke: &'static str, dashes: &'static str) -> SymbolPath {
    SymbolPath { path, fill: "none", stroke, dashes }
}

const OWNER_COLOUR: &str = "var(--owner-1)";
const TEXT_COLOUR: &str = "var(--ink)";
const ERROR_COLOUR: &str = "var(--bad)";
const TRAFFIC_COLOUR: &str = "var(--traffic)";
/// The dash pattern of a solid line.
const SOLID: &str = "none";
const DISC: &str = "M6 12a6 6 0 1 0 12 0a6 6 0 1 0-12 0";
const OUTER_CIRCLE: &str = "M3 12a9 9 0 1 0 18 0a9 9 0 1 0-18 0";
const DOT: &str = "M9 12a3 3 0 1 0 6 0a3 3 0 1 0-6 0";
const HORIZONTAL_LINE: &str = "M2 12H22";
const BAND: &str = "M2 8H22V16H2Z";
const BADGE: &str = "M7 7H17a5 5 0 0 1 0 10H7a5 5 0 0 1 0-10";
const CROSS: &str = "M9 9L15 15M15 9L9 15";

type LegendRow = (&'static [SymbolPath], &'static str);

const RING_LEGEND: [LegendRow; 13] = [
    (&[filled(DISC, OWNER_COLOUR)], "Ingester that is running"),
    (&[stroked(DISC, OWNER_COLOUR, SOLID), stroked(CROSS, ERROR_COLOUR, SOLID)], "Ingester that is down"),
    (
        &[filled(DISC, OWNER_COLOUR), stroked("M12 3a9 9 0 1 1-9 9", OWNER_COLOUR, SOLID)],
        "Time left until its heartbeat is too old",
    ),
    (&[filled(DISC, OWNER_COLOUR), stroked(OUTER_CIRCLE, ERROR_COLOUR, SOLID)], "UNHEALTHY in the ring"),
    (&[filled(DISC, OWNER_COLOUR), stroked(OUTER_CIRCLE, OWNER_COLOUR, "4 3")], "JOINING the ring"),
    (&[filled(BAND, OWNER_COLOUR)], "Part of the hash space that it owns"),
    (&[stroked("M3 16l6-8M9 16l6-8M15 16l6-8", OWNER_COLOUR, SOLID)], "Part whose owner is gone"),
    (
        &[filled(BAND, TRAFFIC_COLOUR), filled("M8 4H16V16H8Z", OWNER_COLOUR)],
        "Part that a new ingester has just taken",
    ),
    (
        &[
            stroked("M2 12H13", TRAFFIC_COLOUR, SOLID),
            filled("M12 12a3 3 0 1 0 6 0a3 3 0 1 0-6 0", TRAFFIC_COLOUR),
        ],
        "Message",
    ),
    (&[stroked(DISC, TEXT_COLOUR, SOLID)], "The log stream; drag it round the ring"),
    (&[filled(BADGE, TEXT_COLOUR)], "1st, 2nd or 3rd copy of the stream"),
    (&[filled(BADGE, ERROR_COLOUR)], "Copy that is refused or lost"),
    (
        &[stroked(HORIZONTAL_LINE, ERROR_COLOUR, "2 3"), stroked(CROSS, ERROR_COLOUR, SOLID)],
        "Link that is cut",
    ),
];

const TIMELINE_LEGEND: [LegendRow; 9] = [
    (&[stroked(HORIZONTAL_LINE, TRAFFIC_COLOUR, SOLID)], "All is well"),
    (&[stroked(HORIZONTAL_LINE, "var(--warn)", SOLID)], "Works, with no spare"),
    (&[filled(BAND, ERROR_COLOUR)], "All requests fail, or log lines are lost"),
    (&[filled(BAND, "color-mix(in srgb, var(--warn) 42%, transparent)")], "Log lines are hidden"),
    (
        &[filled(BAND, "color-mix(in srgb, var(--bad) 45%, transparent)")],
        "Some requests fail, or processes are down",
    ),
    (&[stroked(BAND, ERROR_COLOUR, SOLID)], "Fault that lasts"),
    (&[filled("M12 6L18 18H6Z", ERROR_COLOUR)], "Fault"),
    (&[filled(DOT, "var(--ink-soft)")], "Other command"),
    (&[stroked(DOT, TEXT_COLOUR, SOLID)], "Still to come"),
];

fn render_row((paths, label): &LegendRow) -> impl IntoView + use<> {
    let paths = paths.iter().map(|SymbolPath { path, fill, stroke, dashes }| {
        view! { <path d=*path fill=*fill stroke=*stroke stroke-dasharray=*dashes stroke-width="2.5" /> }
    });
    view! {
        <li><svg viewBox="0 0 24 24" width="24" height="24" aria-hidden="true">{paths.collect_view()}</svg>{*label}</li>
    }
}

/// The legend of a diagram, initially collapsed.
#[component]
pub(crate) fn Legend(kind: PaneKind) -> impl IntoView {
    let rows = match kind {
        PaneKind::Cluster | PaneKind::Timeline => view! {
            <section><h4>"Ring"</h4><ul>{RING_LEGEND.iter().map(render_row).collect_view()}</ul></section>
            <section><h4>"Timeline"</h4><ul>{TIMELINE_LEGEND.iter().map(render_row).collect_view()}</ul></section>
        }
        .into_any(),
        PaneKind::Beliefs => view! {
            <p>"Each row is one member’s view, each column the member that it sees. Upper case is the state in the ring, \
                lower case the state in memberlist. Small cells have initials or only a colour."</p>
            <p>"Darker: older heartbeat. Hatched: not running. Outlined: wrong."</p>
        }
        .into_any(),
    };
    view! {
        <details class="lab-part lab-key">
            <summary><h3>"Legend"</h3></summary>
            <div class="lab-key-rows">{rows}</div>
        </details>
    }
}
