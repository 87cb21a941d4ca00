//! The upright axis of a chart: where a value stands on it, and which ones are named.

use crate::dskit::memberlist::formula::log10;
use crate::simulator::view::chart::round_number;
use crate::whatif::unit::{MONTH, Unit};

/// An axis from its first tick to its last.
#[derive(Debug, PartialEq)]
pub(crate) struct Scale {
    pub(crate) ticks: Vec<f64>,
    /// Each tick is about ten times the one before.
    pub(crate) is_log: bool,
}

/// Beside the largest bar, one with less than this part of its height can't be read.
const READABLE: f64 = 1.0 / 30.0;
/// More decades than that squeeze those that matter.
const MOST_TICKS: usize = 7;
/// Round times, in seconds and in minutes.
const SECONDS: [f64; 7] = [0.01, 0.1, 1.0, 10.0, 100.0, 1000.0, 10_000.0];
const MINUTES: [f64; 10] =
    [1.0 / 6000.0, 1.0 / 600.0, 1.0 / 60.0, 1.0 / 6.0, 1.0, 10.0, 120.0, 1200.0, 7200.0, MONTH];

impl Scale {
    /// The axis on which all these values can be read. Shares are parts of a whole, so theirs always begins at nothing.
    pub(crate) fn of(unit: Unit, values: &[f64]) -> Self {
        let highest = values.iter().copied().fold(0.0, f64::max);
        let lowest = values.iter().copied().filter(|value| *value > 0.0).fold(highest, f64::min);
        let round: &[f64] = match unit {
            Unit::Minutes => &MINUTES,
            _ => &SECONDS,
        };
        let last = round.iter().position(|tick| *tick >= highest);
        if let Some(last) = last.filter(|_| unit != Unit::Share && lowest < highest * READABLE) {
            let first = round.iter().rposition(|tick| *tick <= lowest).unwrap_or_default();
            let first = first.max((last + 1).saturating_sub(MOST_TICKS));
            return Self { ticks: round[first..=last].to_vec(), is_log: true };
        }
        let top = ceiling(unit, highest);
        Self { ticks: vec![0.0, top / 2.0, top], is_log: false }
    }

    /// How high a value stands, from 0 at the bottom to 1.
    pub(crate) fn height(&self, value: f64) -> f64 {
        let (bottom, top) = (self.ticks[0], self.ticks[self.ticks.len() - 1]);
        let part = match self.is_log {
            true if value <= bottom => 0.0,
            true => log10(value / bottom) / log10(top / bottom),
            false => value / top,
        };
        part.clamp(0.0, 1.0)
    }
}

/// The top of an even scale: a round number. For shares that come near it, it is the whole; where there is nothing, it is 1.
fn ceiling(unit: Unit, highest: f64) -> f64 {
    if unit == Unit::Share && highest > 0.4 || highest == 0.0 {
        return 1.0;
    }
    if unit == Unit::Minutes && highest > MONTH / 2.0 {
        return MONTH;
    }
    // Half of it has its own tick, so long times are whole hours or days.
    let size = match (unit, highest) {
        (Unit::Minutes, 7200.0..) => 1440.0,
        (Unit::Minutes, 60.0..) => 60.0,
        _ => 1.0,
    };
    size * round_number(1e-4, [1.0, 2.0, 4.0, 5.0], |top| size * top >= highest)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tenth_of_a_second_can_be_read_beside_an_hour() {
        let scale = Scale::of(Unit::Minutes, &[0.0, 1.0 / 600.0, 60.0]);
        assert!(scale.is_log && scale.height(0.0) == 0.0 && scale.height(120.0) == 1.0);
        assert!(scale.height(1.0) > 0.5 && scale.height(60.0) > 0.9, "{scale:?}");
        assert!(!Scale::of(Unit::Seconds, &[8.0, 40.0]).is_log, "these can be compared by their length");
    }

    #[test]
    fn a_share_is_part_of_a_whole_however_small_it_is() {
        let scale = Scale::of(Unit::Share, &[0.001, 1.0]);
        assert_eq!(scale, Scale { ticks: vec![0.0, 0.5, 1.0], is_log: false });
        assert_eq!(scale, Scale::of(Unit::Share, &[0.0]), "where nothing fails, all could");
    }

    #[test]
    fn long_times_have_ticks_of_whole_hours_and_days() {
        let ticks = |highest| Scale::of(Unit::Minutes, &[highest]).ticks;
        assert_eq!(ticks(2173.0), [0.0, 20.0 * 60.0, 40.0 * 60.0]);
        assert_eq!(ticks(20_000.0), [0.0, 10.0 * 1440.0, 20.0 * 1440.0]);
    }

    #[test]
    fn a_value_far_below_the_others_stands_on_the_bottom() {
        let scale = Scale::of(Unit::Minutes, &[1e-9, 600.0]);
        assert_eq!((scale.ticks.len(), scale.height(1e-9)), (MOST_TICKS, 0.0));
    }
}
