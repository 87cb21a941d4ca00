//! Renders the widget that shows how many streams fail when ingesters are lost, for each ring size: two
//! sliders and the full table.

use std::ops::RangeInclusive;

use maud::{Markup, html};
use ringside::base::text::format_percent;
use ringside::loki::odds::failed_push_fraction;

const REPLICATION_FACTOR: usize = 3;
const RING_SIZES: RangeInclusive<usize> = 3..=30;
const LOSSES: RangeInclusive<usize> = 1..=6;

/// Renders the sliders, a placeholder for their result, and the table in which `lesson.js` looks the result
/// up.
pub(super) fn render() -> Markup {
    let share =
        |ingesters, lost| format_percent(failed_push_fraction(ingesters, lost, REPLICATION_FACTOR) * 100.0);
    html! {
        form class="losses" {
            (slider("ingesters", "Ingesters", RING_SIZES, 6))
            (slider("lost", "Lost at once", LOSSES, 2))
            p role="status" {}
        }
        details class="losses-table" {
            summary { "Streams whose pushes fail, as a table" }
            table {
                thead {
                    tr { th scope="col" { "ingesters" } @for lost in LOSSES { th scope="col" { (lost) " lost" } } }
                }
                tbody {
                    @for ingesters in RING_SIZES {
                        tr {
                            th scope="row" { (ingesters) }
                            @for lost in LOSSES { td { @if lost <= ingesters { (share(ingesters, lost)) } } }
                        }
                    }
                }
            }
        }
    }
}

fn slider(name: &str, label: &str, range: RangeInclusive<usize>, value: usize) -> Markup {
    html! {
        label {
            (label) " " output { (value) }
            input type="range" name=(name) min=(range.start()) max=(range.end()) value=(value);
        }
    }
}
