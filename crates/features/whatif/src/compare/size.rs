//! How large the second cluster is for its logs, and what its copies cost.

use std::ops::RangeInclusive;

use maud::{Markup, html};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::numbers::format_short_number;
use ringside_engine::base::text::{format_count, plural_without_separators as plural};

use super::model::Comparison;
use crate::ChartUnit;
use crate::notes::{AnswerNote, text};

const GUIDE: &str = "https://grafana.com/docs/loki/latest/setup/size/";
/// The bytes per second on each ingester at the upper ends of that guide's tiers, with three copies: 3 TB a day on 6
/// ingesters, and 30 TB on 90 or 150.
const GUIDE_LOAD: RangeInclusive<f64> = 6.95e6..=17.4e6;
const SMALLEST_TIER: u64 = 6;
/// Loki's `ingestion_rate_mb`, in bytes per second.
const DEFAULT_RATE_LIMIT: f64 = 4.0 * 1_048_576.0;

fn mean_load(shape: ClusterShape, rate: f64) -> f64 {
    rate * shape.replica_count() as f64 / shape.ingesters as f64
}

/// A distributor ignores its own zone.
fn crossing_rate(replicated: f64, zones: usize) -> f64 {
    replicated * (zones - 1) as f64 / zones as f64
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
    let factor = after.replication_factor;
    let copies = after.replica_count();
    let replicated = rate * copies as f64;
    let [most, fewest] = [GUIDE_LOAD.start(), GUIDE_LOAD.end()]
        .map(|load| ((replicated / load).ceil() as u64).max(copies as u64));
    let count = if most == fewest {
        plural(most as usize, "ingester")
    } else {
        format!("{} to {} ingesters", format_count(fewest), format_count(most))
    };
    let tier = if most < SMALLEST_TIER {
        format!(", though Grafana starts at {SMALLEST_TIER}")
    } else {
        String::new()
    };
    let rate_limit = if rate > DEFAULT_RATE_LIMIT {
        " For one tenant, this needs a higher `ingestion_rate_mb` than Loki’s default of 4."
    } else {
        ""
    };
    let size = format!(
        "For {} and replication factor {factor}, about {count}{tier}. That is a rule of thumb: Grafana’s sizing guide implies 7 to \
         17\u{202f}MB/s on each. After the change, each gets {} on average.{rate_limit}",
        format_daily(rate),
        ChartUnit::BytesPerSecond.format(mean_load(after, rate)),
    );

    let crossing = |zones| format_daily(crossing_rate(replicated, zones));
    let traffic = if after.is_zone_aware {
        format!(
            "By arithmetic, {} before compression. One ring across zones can’t avoid that, because a distributor sends each \
             copy to its ingester, whatever the zone.",
            crossing(after.zones)
        )
    } else {
        format!(
            "None if all pods share a cloud zone. Spread over three, by arithmetic {} before compression.",
            crossing(3)
        )
    };
    let stored = match copies {
        1 => format!("With replication factor {factor}, once in an ingester and once in the object store."),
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

/// A bar for each quantity. The part between the ends of a range is paler.
fn draw_rates(rows: &[(&str, RangeInclusive<f64>)], format: fn(f64) -> String) -> Markup {
    let max = rows.iter().map(|(_, range)| *range.end()).fold(f64::MIN_POSITIVE, f64::max);
    let percent = |value: &f64| format!("{:.1}%", 100.0 * value / max);
    html! {
        dl class="rates" {
            @for (label, range) in rows {
                div {
                    dt { (label) }
                    dd {
                        @if range.start() < range.end() { "up to " }
                        (format(*range.end()))
                        svg aria-hidden="true" {
                            rect width=(percent(range.end())) height="100%" opacity="0.35" {}
                            rect width=(percent(range.start())) height="100%" {}
                        }
                    }
                }
            }
        }
    }
}

pub(super) fn to_html(comparison: &Comparison) -> Markup {
    let [now, after] = comparison.shapes;
    let rate = comparison.assumptions.bytes_per_second;
    let replicated = rate * after.replica_count() as f64;
    let zones = if after.is_zone_aware { after.zones } else { 3 };
    let exactly = |value: f64| value..=value;
    let loads = [
        ("On each, Now", exactly(mean_load(now, rate))),
        ("On each, After", exactly(mean_load(after, rate))),
        ("Grafana’s guide", GUIDE_LOAD),
    ];
    let across = format!("Across {zones} zones");
    let crossings = [
        ("You send", exactly(rate)),
        (&*across, exactly(crossing_rate(replicated, zones))),
        ("With all pods in one zone", exactly(0.0)),
    ];
    let copies = [
        ("You send", exactly(rate)),
        ("Ingesters get", exactly(replicated)),
        ("The store gets", rate..=replicated),
    ];
    let [size, traffic, stored] = describe(comparison);
    html! {
        div {
            h2 { (size.title) }
            (draw_rates(&loads, |load| ChartUnit::BytesPerSecond.format(load)))
            p { (text(&size.text)) " For CPUs and memory, see " a href=(GUIDE) { "that guide" } "." }
        }
        div { h2 { (traffic.title) } (draw_rates(&crossings, format_daily)) p { (traffic.text) } }
        div { h2 { (stored.title) } (draw_rates(&copies, format_daily)) p { (stored.text) " The bars leave out compression." } }
    }
}
