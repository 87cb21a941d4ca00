//! `Estimate`: a value with a confidence interval or a percentile range.

use ringside_engine::base::sort;

/// A number that is either exact or estimated from simulation runs.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Estimate {
    /// The exact value, the mean or the median.
    pub value: f64,
    /// The lower bound of the 95 % confidence interval for a mean or a share, or the 5th percentile for a
    /// median.
    pub low: f64,
    /// The upper bound of the 95 % confidence interval for a mean or a share, or the 95th percentile for a
    /// median.
    pub high: f64,
    /// The number of runs that the estimate is based on; 0 if the value is exact.
    pub runs: u32,
}

/// The z-score of a two-sided 95 % confidence interval: the 97.5th percentile of the standard normal
/// distribution.
const Z_95: f64 = 1.96;

impl Estimate {
    pub const fn exact(value: f64) -> Self {
        Self { value, low: value, high: value, runs: 0 }
    }

    /// The mean of `samples`, with its 95 % confidence interval.
    pub fn mean(samples: &[f64]) -> Self {
        let count = samples.len().max(1) as f64;
        let value = samples.iter().sum::<f64>() / count;
        let sum_of_squares: f64 = samples.iter().map(|sample| (sample - value) * (sample - value)).sum();
        let margin = Z_95 * (sum_of_squares / (count - 1.0).max(1.0) / count).sqrt();
        Self { value, low: value - margin, high: value + margin, runs: samples.len() as u32 }
    }

    /// The median of `samples`, with the range from the 5th to the 95th percentile.
    pub fn median(samples: impl Iterator<Item = f64>) -> Self {
        let mut sorted: Vec<_> = samples.into_iter().collect();
        sort::by(&mut sorted, f64::total_cmp);
        let quantile = |fraction: f64| {
            let index = (sorted.len().saturating_sub(1) as f64 * fraction).round() as usize;
            sorted.get(index).copied().unwrap_or_default()
        };
        Self { value: quantile(0.5), low: quantile(0.05), high: quantile(0.95), runs: sorted.len() as u32 }
    }

    /// Rounds `number` to the precision of this estimate: at most two significant digits, and no digit finer
    /// than the magnitude of the interval's half-width.
    pub fn rounded(&self, number: f64) -> f64 {
        let half_width = (self.high - self.low) / 2.0;
        if self.runs == 0 || self.value <= 0.0 {
            return number;
        }
        let leading_place = magnitude(self.value);
        let rounding_step = (leading_place / 10.0).max(magnitude(half_width)).min(leading_place);
        (number / rounding_step).round() * rounding_step
    }

    /// The proportion of runs in which an event occurred, with its 95 % Wilson score interval.
    pub(crate) fn proportion(hit_count: usize, run_count: usize) -> Self {
        let count = run_count.max(1) as f64;
        let value = hit_count as f64 / count;
        let centre = (value + Z_95 * Z_95 / (2.0 * count)) / (1.0 + Z_95 * Z_95 / count);
        let half_width = Z_95 / (1.0 + Z_95 * Z_95 / count)
            * (value * (1.0 - value) / count + Z_95 * Z_95 / (4.0 * count * count)).sqrt();
        Self {
            value,
            low: (centre - half_width).max(0.0),
            high: (centre + half_width).min(1.0),
            runs: run_count as u32,
        }
    }
}

/// The place value of the leading digit: 10 for 42, 0.1 for 0.3.
fn magnitude(number: f64) -> f64 {
    let mut power_of_ten = 1e12;
    while power_of_ten > number && power_of_ten > 1e-12 {
        power_of_ten /= 10.0;
    }
    power_of_ten
}

#[cfg(test)]
mod tests {
    use ringside_engine::base::prng::Prng;

    use super::*;

    #[test]
    fn intervals_have_their_nominal_coverage() {
        const REPETITIONS: u32 = 1000;

        let (mut share_hits, mut mean_hits) = (0, 0);
        let mut prng = Prng::stream(1, "coverage", 0);
        for _ in 0..REPETITIONS {
            let draws: Vec<_> = (0..200).map(|_| f64::from(u8::from(prng.below(10) < 3))).collect();
            let share = Estimate::proportion(draws.iter().filter(|draw| **draw > 0.0).count(), draws.len());
            let mean = Estimate::mean(&draws);
            share_hits += u32::from((share.low..=share.high).contains(&0.3));
            mean_hits += u32::from((mean.low..=mean.high).contains(&0.3));
        }
        for covered in [share_hits, mean_hits] {
            assert!((930..=970).contains(&covered), "{covered} of {REPETITIONS}");
        }
    }

    #[test]
    fn rounding_keeps_only_significant_digits() {
        let rounded = |value: f64, half_width: f64| {
            let estimate = Estimate { value, low: value - half_width, high: value + half_width, runs: 5 };
            format!("{:.4}", estimate.rounded(value))
        };
        assert_eq!((rounded(0.00167, 0.003), rounded(0.3373, 0.004)), ("0.0020".into(), "0.3400".into()));
        assert_eq!((rounded(38.41, 0.0), rounded(56.2, 12.0)), ("38.0000".into(), "60.0000".into()));
        assert_eq!(Estimate::exact(0.12345).rounded(0.12345), 0.12345);
    }

    #[test]
    fn the_median_range_covers_the_middle_90_percent() {
        let estimate = Estimate::median((0..=100).rev().map(f64::from));
        assert_eq!((estimate.low, estimate.value, estimate.high, estimate.runs), (5.0, 50.0, 95.0, 101));
        assert_eq!(Estimate::median(std::iter::empty()).value, 0.0);
    }
}
