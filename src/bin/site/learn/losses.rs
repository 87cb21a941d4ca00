//! Renders the widget that shows how many streams fail when ingesters are lost, for each ring size: two
//! sliders and the full table.

use std::fmt::Write as _;

use ringside::base::text::format_percent;
use ringside::loki::odds::refused_share;

const REPLICATION_FACTOR: usize = 3;
const RING_SIZES: std::ops::RangeInclusive<usize> = 3..=30;
const MAX_LOST: usize = 6;

/// The sliders, a placeholder for their result, and the table that the script reads it from.
pub(super) fn render() -> String {
    let mut rows = String::new();
    for ingesters in RING_SIZES {
        let _ = write!(rows, "<tr><th scope=\"row\">{ingesters}</th>");
        for lost in 1..=MAX_LOST {
            if lost <= ingesters {
                let share = format_percent(refused_share(ingesters, lost, REPLICATION_FACTOR) * 100.0);
                let _ = write!(rows, "<td>{share}</td>");
            } else {
                rows.push_str("<td></td>")
            }
        }
        rows.push_str("</tr>");
    }
    let headers = (1..=MAX_LOST).map(|lost| format!("<th scope=\"col\">{lost} lost</th>"));
    let slider = |name: &str, label: &str, min: usize, max: usize, value: usize| {
        format!(
            "<label>{label} <output>{value}</output><input type=\"range\" name=\"{name}\" min=\"{min}\" max=\"{max}\" value=\"{value}\"></label>"
        )
    };
    format!(
        "<form class=\"losses\">{}{}<p role=\"status\"></p></form><details \
         class=\"losses-table\"><summary>Streams whose pushes fail, as a \
         table</summary><table><thead><tr><th \
         scope=\"col\">ingesters</th>{}</tr></thead><tbody>{rows}</tbody></table></details>",
        slider("ingesters", "Ingesters", *RING_SIZES.start(), *RING_SIZES.end(), 6),
        slider("lost", "Lost at once", 1, MAX_LOST, 2),
        headers.collect::<String>(),
    )
}
