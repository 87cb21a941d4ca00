//! Says where a slow query's time went, from the line that Loki's `metrics.go` logs about that query.

mod cause;
mod stats;
#[cfg(test)]
mod tests;

use cause::{Cause, MANY_BYTES, Shares};
use maud::{Markup, html};
use ringside_engine::base::text::{format_count, plural};
use stats::{QueryStats, Slowest, Unusable};

use crate::megabytes::format_megabytes;

/// A line that Loki 3.7.6 logged for a search through a whole day.
pub const EXAMPLE: &str = include_str!("example.log");
/// Three read pods with four workers each.
pub const EXAMPLE_WORKERS: u32 = 12;

/// The answer for pasted lines, as HTML for the page about slow queries. It quotes nothing from `pasted` but numbers.
pub fn explain(pasted: &str, worker_count: u32) -> Markup {
    let slowest = match Slowest::find(pasted) {
        Ok(slowest) => slowest,
        Err(reason) => return render_refusal(reason),
    };
    let stats = slowest.stats;
    let shares = Shares::of(&stats, worker_count);
    let cause = Cause::of(&stats, &shares);

    let (verdict, advice) = describe(cause, &stats);
    html! {
        @if slowest.query_count > 1 { (render_choice(&slowest)) }
        h3 { (verdict) }
        p { (advice) }
        p class="note" {
            (format_seconds(stats.seconds)) " · " (format_megabytes(stats.bytes / 1e6)) " read"
            @if let Some(counts) = stats.counts {
                @let count = counts.subquery_count();
                " · " (format_count(count)) @if count == 1 { " subquery" } @else { " subqueries" }
                ". The workers’ time went to:"
            }
        }
        @if stats.counts.is_some() { (render_shares(&stats, &shares, cause)) }
        @if let Some(seconds) = shares.unexplained_queue(&stats).filter(|_| cause != Cause::Fast) {
            p class="note" {
                "Together, its subqueries spent " (format_seconds(seconds))
                " in the queue, behind each other or behind other queries."
            }
        }
    }
}

/// Says which of several queries the answer is about.
fn render_choice(&Slowest { place, query_count, cut_off_count, .. }: &Slowest) -> Markup {
    html! {
        p class="note" {
            "This answer is for query " (place) " of " (query_count)
            @match cut_off_count {
                0 => ", which is the slowest.",
                1 => ". One line is cut off, and its query may have been slower.",
                _ => { ". " (cut_off_count) " lines are cut off, and their queries may have been slower." }
            }
        }
    }
}

fn render_refusal(reason: Unusable) -> Markup {
    let fields =
        html! { code { "metrics.go" } ", " code { "component=frontend" } " and " code { "range_type" } };
    let (verdict, advice) = match reason {
        Unusable::Empty => ("Paste the log line of a query.", html! { "It contains " (fields) "." }),
        Unusable::OtherText => (
            "This isn’t the line of a query.",
            html! { "Paste a whole line that contains " (fields) ", without line breaks." },
        ),
        Unusable::CutOff => (
            "This line is cut off.",
            html! { "Paste the whole line, without line breaks. It can be 2,000 characters long." },
        ),
        Unusable::Subquery => (
            "This is the line of one subquery.",
            html! { "Paste the line with " code { "component=frontend" } ", which describes the whole query." },
        ),
        Unusable::TooLong => (
            "This text is longer than 1 MB.",
            html! { "Paste only the lines of slow queries, which the command above finds." },
        ),
    };
    html! { h3 { (verdict) } p { (advice) } }
}

fn describe(cause: Cause, stats: &QueryStats) -> (String, Markup) {
    let (verdict, advice) = match cause {
        Cause::Fast => (
            "Loki answered quickly.",
            html! { "Grafana sends one query for each day of your range, so look for a slower line." },
        ),
        Cause::Ingesters => (
            "It waited for an ingester.",
            html! { "Find the write pod that is " a href="#ingesters" { "short of CPU or memory" } "." },
        ),
        Cause::ManyShards => (
            "It was cut into too many subqueries.",
            html! { a href="tsdb-or-boltdb-shipper.html" { "Switch to TSDB" } ", which doesn’t cut every split into 16." },
        ),
        Cause::ManySplits => (
            "It was cut into too many subqueries.",
            html! { a href="#workers" { "Make the splits longer" } ", with " code { "split_queries_by_interval" } "." },
        ),
        Cause::Queue => (
            "It waited behind other queries.",
            html! { a href="#workers" { "Add read pods" } ", or find the big query that ran at the same time." },
        ),
        Cause::SmallChunks => (
            &*format!("It downloaded {}, and read little of each.", plural(stats.chunk_count, "chunk")),
            html! { a href="why-do-i-get-429.html#metadata" { "Make fewer streams" } ", so that chunks get fuller." },
        ),
        Cause::Store => (
            "It waited for chunks to download.",
            html! { "Check how fast your object store and the chunk cache answer." },
        ),
        Cause::Index => (
            "It waited for the index.",
            html! {
                "Check the CPU and memory of the backend pods."
                // With one ingester dead and one slow, Loki counts the wait as the index's.
                @if stats.asks_ingesters { " If only recent logs are slow, check the write pods." }
            },
        ),
        Cause::Reading => (
            &*format!("It had to read {}.", format_megabytes(stats.bytes / 1e6)),
            html! { a href="#reading" { "Add a label, or shorten the range" } "." },
        ),
        Cause::ReadingOrQueue => (
            &*format!(
                "It had to read {}, or waited behind other queries.",
                format_megabytes(stats.bytes / 1e6)
            ),
            html! {
                "This line can’t tell the two apart. Check whether a big query ran at the same time. If none did, "
                a href="#reading" { "add a label, or shorten the range" } "."
            },
        ),
        Cause::Unknown => (
            "This line doesn’t show the cause.",
            html! { "Check whether the read pods were short of CPU, or busy with other queries." },
        ),
    };
    (verdict.to_owned(), advice)
}

/// Leaves out the waits that the line doesn't have.
fn render_shares(stats: &QueryStats, shares: &Shares, cause: Cause) -> Markup {
    let rest = match cause {
        Cause::ReadingOrQueue => "Reading, or the queue",
        _ if stats.bytes >= MANY_BYTES => "Reading, and the rest",
        _ => "Everything else",
    };
    let rows = [
        ("Other queries", shares.queue, cause == Cause::Queue),
        ("Ingesters", shares.ingesters, cause == Cause::Ingesters),
        ("The index", shares.index, cause == Cause::Index),
        ("Downloads", shares.store, matches!(cause, Cause::Store | Cause::SmallChunks)),
        (rest, Some(shares.rest()), matches!(cause, Cause::Reading | Cause::ReadingOrQueue)),
    ];
    html! {
        dl {
            @for (name, share, is_cause) in rows {
                @if let Some(percent) = share.map(|share| (100.0 * share).round() as u8) {
                    div .cause[is_cause] {
                        dt { (name) }
                        // The site's policy forbids inline styles, so the length of the bar is an attribute.
                        dd { svg aria-hidden="true" { rect width={ (percent) "%" } height="100%" rx="2" {} } (percent) "\u{202f}%" }
                    }
                }
            }
        }
    }
}

fn format_seconds(seconds: f64) -> String {
    let decimals = if seconds < 1.0 { 2 } else { 1 };
    format!("{seconds:.decimals$}\u{a0}s")
}
