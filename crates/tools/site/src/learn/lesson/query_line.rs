//! Renders the field for a query's `metrics.go` line, with the answer for an example. `query-line.js` makes it respond.

use maud::{Markup, html};
use ringside_essays::query_line::{EXAMPLE, EXAMPLE_WORKERS, explain};

/// The fields have no names, so that submitting the form can't put the line into an address.
pub(super) fn render() -> Markup {
    html! {
        form class="query-line" autocomplete="off" {
            label {
                "Replace this example with your line. It stays in this tab."
                textarea rows="3" spellcheck="false" autocapitalize="off" { (EXAMPLE.trim_end()) }
            }
            label { "Your workers" input type="number" min="1" max="100000" value=(EXAMPLE_WORKERS); "(read pods × 4)" }
            p class="error" role="alert" {}
            noscript { p class="note" { "Reading your own line needs JavaScript. This is the answer for the example." } }
            div role="status" { (explain(EXAMPLE, EXAMPLE_WORKERS)) }
        }
    }
}
