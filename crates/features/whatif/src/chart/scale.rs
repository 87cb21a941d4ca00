//! The vertical axis of a chart: its ticks, and the height of a value on it.

use ringside_engine::dskit::memberlist::formula::log10;
use ringside_simulator::metrics::scale::smallest_round_number;

use crate::unit::{ChartUnit, MINUTES_PER_MONTH};

/// An axis that spans from its first tick to its last.
#[derive(Debug, PartialEq)]
pub(crate) struct AxisScale {
    pub(crate) ticks: Vec<f64>,
    /// On a log scale, each tick is about ten times the previous one.
    pub(crate) is_log: bool,
}

/// On a linear scale, a bar below this fraction of the tallest bar is unreadable.
const MIN_READABLE_RATIO: f64 = 1.0 / 50.0;
/// Limits the number of decades, so that tiny values don't compress the range of the large ones.
const MAX_LOG_TICKS: usize = 7;
/// Round durations, in seconds, for the ticks of a log scale.
const SECOND_TICKS: [f64; 7] = [0.01, 0.1, 1.0, 10.0, 100.0, 1000.0, 10_000.0];
/// Round durations, in minutes, for the ticks of a log scale.
const MINUTE_TICKS: [f64; 10] =
    [1.0 / 6000.0, 1.0 / 600.0, 1.0 / 60.0, 1.0 / 6.0, 1.0, 10.0, 120.0, 1200.0, 7200.0, MINUTES_PER_MONTH];

impl AxisScale {
    /// Chooses an axis on which all `values` are readable. For `ChartUnit::Share`, whose values are fractions
    /// of a whole, the axis is always linear and starts at 0.
    pub(crate) fn for_values(unit: ChartUnit, values: &[f64]) -> Self {
        let highest = values.iter().copied().fold(0.0, f64::max);
        let lowest = values.iter().copied().filter(|value| *value > 0.0).fold(highest, f64::min);
        let log_ticks: &[f64] = match unit {
            ChartUnit::Minutes => &MINUTE_TICKS,
            _ => &SECOND_TICKS,
        };
        let top_index = log_ticks.iter().position(|tick| *tick >= highest);
        if let Some(top_index) =
            top_index.filter(|_| unit != ChartUnit::Share && lowest < highest * MIN_READABLE_RATIO)
        {
            let bottom_index = log_ticks.iter().rposition(|tick| *tick <= lowest).unwrap_or_default();
            let bottom_index = bottom_index.max((top_index + 1).saturating_sub(MAX_LOG_TICKS));
            return Self { ticks: log_ticks[bottom_index..=top_index].to_vec(), is_log: true };
        }
        let top = linear_axis_max(unit, highest);
        Self { ticks: vec![0.0, top / 2.0, top], is_log: false }
    }

    /// The relative height of `value`, from 0 at the bottom to 1 at the top.
    pub(crate) fn relative_height(&self, value: f64) -> f64 {
        let (bottom, top) = (self.ticks[0], self.ticks[self.ticks.len() - 1]);
        let fraction = if self.is_log {
            if value <= bottom { 0.0 } else { log10(value / bottom) / log10(top / bottom) }
        } else {
            value / top
        };
        fraction.clamp(0.0, 1.0)
    }
}

/// A round number for the top of a linear scale. Returns 1 for shares above 40 %, and if all values are 0.
fn linear_axis_max(unit: ChartUnit, highest: f64) -> f64 {
    if unit == ChartUnit::Share && highest > 0.4 || highest == 0.0 {
        return 1.0;
    }
    if unit == ChartUnit::Minutes && highest > MINUTES_PER_MONTH / 2.0 {
        return MINUTES_PER_MONTH;
    }
    // The midpoint also gets a tick, so long durations are rounded to whole hours or days.
    let granularity = match (unit, highest) {
        (ChartUnit::Minutes, 7200.0..) => 1440.0,
        (ChartUnit::Minutes, 60.0..) => 60.0,
        _ => 1.0,
    };
    granularity * smallest_round_number(1e-4, [1.0, 2.0, 4.0, 5.0], |top| granularity * top >= highest)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn widely_spread_values_get_a_log_scale() {
        let scale = AxisScale::for_values(ChartUnit::Minutes, &[0.0, 1.0 / 600.0, 60.0]);
        assert!(scale.is_log && scale.relative_height(0.0) == 0.0 && scale.relative_height(120.0) == 1.0);
        assert!(scale.relative_height(1.0) > 0.5 && scale.relative_height(60.0) > 0.9, "{scale:?}");
        assert!(
            !AxisScale::for_values(ChartUnit::Seconds, &[8.0, 40.0]).is_log,
            "these can be compared by their length"
        );
    }

    #[test]
    fn shares_always_get_a_linear_scale() {
        let scale = AxisScale::for_values(ChartUnit::Share, &[0.001, 1.0]);
        assert_eq!(scale, AxisScale { ticks: vec![0.0, 0.5, 1.0], is_log: false });
        assert_eq!(scale, AxisScale::for_values(ChartUnit::Share, &[0.0]), "where nothing fails, all could");
    }

    #[test]
    fn long_durations_get_ticks_at_whole_hours_and_days() {
        let ticks = |highest| AxisScale::for_values(ChartUnit::Minutes, &[highest]).ticks;
        assert_eq!(ticks(2173.0), [0.0, 20.0 * 60.0, 40.0 * 60.0]);
        assert_eq!(ticks(20_000.0), [0.0, 10.0 * 1440.0, 20.0 * 1440.0]);
    }

    #[test]
    fn tiny_values_are_clamped_to_the_bottom() {
        let scale = AxisScale::for_values(ChartUnit::Minutes, &[1e-9, 600.0]);
        assert_eq!((scale.ticks.len(), scale.relative_height(1e-9)), (MAX_LOG_TICKS, 0.0));
    }
}
