//! Pushes with several streams. Such a push fails as soon as one of its streams can't be written.

use crate::base::text::capital;
use crate::whatif::{Choice, Knob, Unit};

/// A setting of every question about pushes.
pub(crate) const STREAMS: Knob =
    Knob::new("streams_per_push", "streams in a push", Choice::Number(1, 10_000), "1")
        .offering(&["1", "20", "100"]);

/// As many streams as agents often send at once. Answers about single streams also say what becomes of these pushes.
pub(crate) const OFTEN: usize = 20;

/// What becomes of pushes with [`OFTEN`] streams, given the share of them that fails, and that of pushes with one stream. `place`
/// says for which losses this is so, if not for all: `if they’re in different zones`.
pub(crate) fn often(failing: f64, single: f64, place: Option<String>) -> String {
    let place = place.map_or_else(String::new, |place| format!("{place}, "));
    let told = match failing {
        _ if failing == 0.0 || single >= 0.995 => return String::new(),
        0.995.. => format!("{place}all pushes with {OFTEN} streams fail."),
        _ => format!("{place}{} of pushes with {OFTEN} streams fail.", Unit::Share.text(failing)),
    };
    format!(" {}", capital(&told))
}

/// The chance that at least one of so many streams fails.
pub(crate) fn any_of(mut streams: usize, share: f64) -> f64 {
    // Multiplied by hand: powers of floats differ from browser to browser.
    let (mut fine, mut power) = (1.0, 1.0 - share);
    while streams > 0 {
        if streams % 2 == 1 {
            fine *= power;
        }
        power *= power;
        streams /= 2;
    }
    1.0 - fine
}
