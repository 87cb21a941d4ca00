//! Renders the widget that shows how many streams fail when ingesters are lost, for each ring size: two
//! sliders and the full table.

use std::ops::RangeInclusive;

use maud::{Markup, html};
use ringside_engine::base::text::format_percent;
use ringside_engine::loki::odds::failed_push_fraction;

const REPLICATION_FACTOR: usize = 3;
const RING_SIZES: RangeInclusive<usize> = 3..=30;
const LOSS_COUNTS: RangeInclusive<usize> = 1..=6;

/// Renders the sliders, a placeholder for the result, and the table of results. `lesson.js` reads the result
/// for the sliders' values from the table.
pub(super) fn render() -> Markup {
    let failure_percent =
        |ingesters, lost| format_percent(failed_push_fraction(ingesters, lost, REPLICATION_FACTOR) * 100.0);
    html! {
        form class="losses" {
            (slider("ingesters", "Ingesters", RING_SIZES, 6))
            (slider("lost", "Lost at once", LOSS_COUNTS, 2))
            p role="status" {}
        }
        details class="losses-table" {
            summary { "Streams whose pushes fail, as a table" }
            table {
                thead {
                    tr { th scope="col" { "ingesters" } @for lost in LOSS_COUNTS { th scope="col" { (lost) " lost" } } }
                }
                tbody {
                    @for ingesters in RING_SIZES {
                        tr {
                            th scope="row" { (ingesters) }
                            @for lost in LOSS_COUNTS { td { @if lost <= ingesters { (failure_percent(ingesters, lost)) } } }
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
