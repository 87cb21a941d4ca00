//! Pushes with several streams. Such a push fails as soon as one of its streams can't be written.

use crate::base::text::capitalize;
use crate::whatif::{AllowedValues, ChartUnit, Parameter};

/// The number of streams in one push. Every question about pushes has this parameter.
pub(crate) const STREAMS_PER_PUSH: Parameter =
    Parameter::new("streams_per_push", "streams in a push", AllowedValues::Number(1, 10_000), "1")
        .with_suggestions(&["1", "20", "100"]);

/// The number of streams that agents typically send in one push. Answers about single-stream pushes also
/// report on pushes of this size.
pub(crate) const TYPICAL_STREAMS: usize = 20;

/// A sentence about pushes with `TYPICAL_STREAMS` streams, given their failure share and that of
/// single-stream pushes. `condition` limits the sentence to some losses: `if they’re in different zones`.
pub(crate) fn typical_push_note(
    typical_share: f64,
    single_stream_share: f64,
    condition: Option<String>,
) -> String {
    let condition = condition.map_or_else(String::new, |condition| format!("{condition}, "));
    let sentence = match typical_share {
        _ if typical_share == 0.0 || single_stream_share >= 0.995 => return String::new(),
        0.995.. => format!("{condition}all pushes with {TYPICAL_STREAMS} streams fail."),
        _ => format!(
            "{condition}{} of pushes with {TYPICAL_STREAMS} streams fail.",
            ChartUnit::Share.format(typical_share)
        ),
    };
    format!(" {}", capitalize(&sentence))
}

/// The probability that at least one of `streams` streams fails, if each fails with probability `share`.
pub(crate) fn probability_of_any(mut streams: usize, share: f64) -> f64 {
    // Exponentiation by squaring, because floating-point powers differ between browsers.
    let (mut none_fail, mut power) = (1.0, 1.0 - share);
    while streams > 0 {
        if streams % 2 == 1 {
            none_fail *= power;
        }
        power *= power;
        streams /= 2;
    }
    1.0 - none_fail
}
