//! Pushes with several streams. Such a push fails as soon as one of its streams can't be written.

use crate::{AllowedValues, ChartUnit, Parameter};

/// The number of streams in one push. Every question about pushes has this parameter.
pub(crate) const STREAMS_PER_PUSH: Parameter =
    Parameter::new("streams_per_push", "streams in a push", AllowedValues::Number(1, 10_000), "1")
        .with_suggestions(&["1", "20", "100"]);

/// The number of streams that agents typically send in one push. Answers about single-stream pushes also
/// report on pushes of this size.
pub(crate) const TYPICAL_STREAM_COUNT: usize = 20;

/// The share of pushes that fail if the share `unwritable` of all streams can't be written.
pub(crate) fn push_failure_share(stream_count: usize, unwritable: f64) -> f64 {
    if stream_count == 1 { unwritable } else { probability_of_any(stream_count, unwritable) }
}

/// A sentence about how many pushes with `TYPICAL_STREAM_COUNT` streams fail. It is empty if none of them
/// fail, or if all single-stream pushes already do.
pub(crate) fn typical_push_note(typical_failure_rate: f64, single_stream_failure_rate: f64) -> String {
    match typical_failure_rate {
        _ if typical_failure_rate == 0.0 || single_stream_failure_rate >= 0.995 => String::new(),
        0.995.. => format!("All pushes with {TYPICAL_STREAM_COUNT} streams fail."),
        rate => {
            format!("Of pushes with {TYPICAL_STREAM_COUNT} streams, {} fail.", ChartUnit::Share.format(rate))
        }
    }
}

/// The probability that at least one of `event_count` independent events occurs, if each has the given
/// probability.
pub(crate) fn probability_of_any(mut event_count: usize, probability: f64) -> f64 {
    // Use exponentiation by squaring, because the results of floating-point powers differ between browsers.
    let (mut none_occur, mut power) = (1.0, 1.0 - probability);
    while event_count > 0 {
        if event_count % 2 == 1 {
            none_occur *= power;
        }
        power *= power;
        event_count /= 2;
    }
    1.0 - none_occur
}
