//! How large the second cluster is for its logs, and what its copies cost.

use std::ops::RangeInclusive;

use maud::{Markup, html};
use ringside_engine::internal::format_short_number;

use super::model::Comparison;
use crate::base::text::{format_count, plural_without_separators as plural};
use crate::simulator::setup::shape::ClusterShape;
use crate::whatif::ChartUnit;
use crate::whatif::notes::{AnswerNote, render_notes};

const GUIDE: &str = "https://grafana.com/docs/loki/latest/setup/size/";
/// The bytes per second on each ingester at the upper ends of that guide's tiers, with three copies: 3 TB a day on 6
/// ingesters, and 30 TB on 90 or 150.
const GUIDE_LOAD: RangeInclusive<f64> = 6.95e6..=17.4e6;
const SMALLEST_TIER: u64 = 6;

fn mean_load(shape: ClusterShape, rate: f64) -> f64 {
    rate * shape.replica_count() as f64 / shape.ingesters as f64
}

fn format_daily(bytes_per_second: f64) -> String {
    match bytes_per_second * 86_400.0 / 1e9 {
        gigabytes @ ..999.5 => format!("{}\u{202f}GB a day", format_short_number(gigabytes)),
        gigabytes => format!("{}\u{202f}TB a day", format_short_number(gigabytes / 1e3)),
    }
}

pub(super) fn describe(comparison: &Comparison) -> [AnswerNote; 3] {
    let [_, after] = comparison.shapes;
    let rate = comparison.assumptions.bytes_per_second;
    let copies = after.replica_count();
    let replicated = rate * copies as f64;
    let [most, fewest] = [GUIDE_LOAD.start(), GUIDE_LOAD.end()]
        .map(|load| ((replicated / load).ceil() as u64).max(copies as u64));
    let count =
        if most == fewest { format_count(most) } else { [fewest, most].map(format_count).join(" to ") };
    let tier = if most < SMALLEST_TIER {
        format!(", though its smallest tier has {SMALLEST_TIER}")
    } else {
        String::new()
    };
    let size = format!(
        "After, each gets {} on average. As a rule of thumb, Grafana’s sizing guide implies 7 to 17\u{202f}MB/s. For {}, \
         that makes {count}{tier}.",
        ChartUnit::BytesPerSecond.format(mean_load(after, rate)),
        format_daily(rate),
    );

    // A distributor ignores its own zone.
    let crossing = |zones: usize| format_daily(replicated * (zones - 1) as f64 / zones as f64);
    let traffic = if after.is_zone_aware {
        format!(
            "By arithmetic, {} before compression. One ring across zones can’t avoid that.",
            crossing(after.zones)
        )
    } else {
        format!(
            "None if all pods share a cloud zone. Spread over three, by arithmetic {} before compression.",
            crossing(3)
        )
    };
    let stored = match copies {
        1 => "Once in an ingester, and once in the object store.".into(),
        _ => format!(
            "In {}. In the object store, between once and {copies} times: identical chunks are stored once, but replicas \
             can cut theirs differently.",
            plural(copies, "ingester")
        ),
    };
    [
        AnswerNote { title: "How many ingesters?", text: size },
        AnswerNote { title: "How much traffic between zones?", text: traffic },
        AnswerNote { title: "How often is a line stored?", text: stored },
    ]
}

pub(super) fn to_html(comparison: &Comparison) -> Markup {
    let loads = comparison.shapes.map(|shape| mean_load(shape, comparison.assumptions.bytes_per_second));
    let end = 1.15 * loads.into_iter().fold(*GUIDE_LOAD.end(), f64::max);
    let percent = |load: f64| format!("{:.1}%", 100.0 * load / end);
    let [size, others @ ..] = describe(comparison);
    html! {
        div {
            h2 { (size.title) }
            div class="gauge" aria-hidden="true" {
                i style={ "left:" (percent(*GUIDE_LOAD.start())) ";right:" (percent(end - GUIDE_LOAD.end())) } {}
                @for (label, load) in ["Now", "After"].into_iter().zip(loads) { span style={ "left:" (percent(load)) } { (label) } }
            }
            p { (size.text) " The green band is the range of " a href=(GUIDE) { "that guide" } "." }
        }
        (render_notes(&others))
    }
}
