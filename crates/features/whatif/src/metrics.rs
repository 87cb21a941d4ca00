//! The heading and the unit of each metric that JSON and CSV name by its key.

use super::ChartUnit::{self, BytesPerSecond, Minutes, PerSecond, Seconds, Share, Times};

/// A plain count has no unit.
pub(super) fn describe_metric(key: &str) -> (&str, Option<ChartUnit>) {
    match key {
        "streams_failed" => ("Streams that can’t be written", Some(Share)),
        "streams_failed_worst" => ("Unwritable streams, at worst", Some(Share)),
        "pushes_failed" => ("Failed pushes", Some(Share)),
        "queries_failed" => ("Failed queries", Some(Share)),
        "streams_without_any_copy" => ("Streams without any copy", Some(Share)),
        "queries_failed_apart" => ("Failed queries, across zones", Some(Share)),
        "pushes_failed_apart" => ("Failed pushes, across zones", Some(Share)),
        "pushes_may_lose" => ("Losses that pushes survive", None),
        "queries_may_lose" => ("Losses that queries survive", None),
        "push_minutes" => ("Failed pushes a month", Some(Minutes)),
        "query_minutes" => ("Failed queries a month", Some(Minutes)),
        "bytes_stored" => ("Copies of each line", None),
        "streams_moved" => ("Streams that move", Some(Share)),
        "copies_moved" => ("Copies that move", Some(Share)),
        "hash_mod_n_moved" => ("The same with hash-mod-N", Some(Share)),
        "busiest_bytes_per_second" => ("Load on the busiest", Some(BytesPerSecond)),
        "streams_missing" => ("Streams with every copy down", Some(Share)),
        "runs_with_failures" => ("Runs with failures", Some(Share)),
        "lasts" => ("The rollout takes", Some(Seconds)),
        "streams_refused" => ("Streams that can’t be written", Some(Share)),
        "pushes_fail_for" => ("Pushes fail for", Some(Seconds)),
        "queries_fail_for" => ("Queries fail for", Some(Seconds)),
        "queries_slow_for" => ("Queries are slow for", Some(Seconds)),
        "first_failure_after" => ("First failure after", Some(Seconds)),
        "noticed_after" => ("UNHEALTHY after", Some(Seconds)),
        "pause_unnoticed" => ("Longest unnoticed pause", Some(Seconds)),
        "false_alarm" => ("False alarms for this pause", Some(Share)),
        "message_to_half" => ("Half have an update after", Some(Seconds)),
        "message_to_all" => ("All have an update after", Some(Seconds)),
        "death_known_first" => ("One knows of a death after", Some(Seconds)),
        "death_known_everywhere" => ("All know of a death after", Some(Seconds)),
        "seconds_outdated" => ("A ring is outdated for", Some(Seconds)),
        "messages_per_second" => ("Messages", Some(PerSecond)),
        "bytes_per_second" => ("Traffic", Some(BytesPerSecond)),
        "ownership_peak" => ("Most tokens, against the mean", Some(Times)),
        "load_peak" => ("Most load, against the mean", Some(Times)),
        _ => (key, None),
    }
}
