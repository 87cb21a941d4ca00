//! Numbers with their uncertainty.

/// A number that was counted, or estimated from runs.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Estimate {
    /// The number itself: exact, a mean, or a median.
    pub value: f64,
    /// Its lower end; for a mean or a share of its 95 % interval, for a spread its 5th percentile.
    pub low: f64,
    /// Its upper end.
    pub high: f64,
    /// The number of runs behind it; 0 if it is exact.
    pub runs: u32,
}

/// The 97.5th percentile of the normal distribution.
const Z: f64 = 1.96;

impl Estimate {
    /// An exact number.
    pub const fn exact(value: f64) -> Self {
        Self { value, low: value, high: value, runs: 0 }
    }

    /// The mean of some samples, with its own interval.
    pub fn mean(samples: &[f64]) -> Self {
        let count = samples.len().max(1) as f64;
        let value = samples.iter().sum::<f64>() / count;
        let squares: f64 = samples.iter().map(|one| (one - value) * (one - value)).sum();
        let error = Z * (squares / (count - 1.0).max(1.0) / count).sqrt();
        Self { value, low: value - error, high: value + error, runs: samples.len() as u32 }
    }

    /// The median of some samples, with the range of the middle 90 %.
    pub fn spread(samples: impl Iterator<Item = f64>) -> Self {
        let mut sorted = Vec::from_iter(samples);
        sorted.sort_by(f64::total_cmp);
        let at = |share: f64| {
            let place = (sorted.len().saturating_sub(1) as f64 * share).round() as usize;
            sorted.get(place).copied().unwrap_or_default()
        };
        Self { value: at(0.5), low: at(0.05), high: at(0.95), runs: sorted.len() as u32 }
    }

    /// A number with only the digits that the runs justify: two at most, and none below the size of the range.
    pub fn rounded(&self, number: f64) -> f64 {
        let half = (self.high - self.low) / 2.0;
        if self.runs == 0 || self.value <= 0.0 {
            return number;
        }
        let first = digit(self.value);
        let last = (first / 10.0).max(digit(half)).min(first);
        (number / last).round() * last
    }

    /// The share of runs in which something happened, with Wilson's interval.
    pub fn share(happened: usize, runs: usize) -> Self {
        let count = runs.max(1) as f64;
        let value = happened as f64 / count;
        let middle = (value + Z * Z / (2.0 * count)) / (1.0 + Z * Z / count);
        let half = Z / (1.0 + Z * Z / count)
            * (value * (1.0 - value) / count + Z * Z / (4.0 * count * count)).sqrt();
        Self { value, low: (middle - half).max(0.0), high: (middle + half).min(1.0), runs: runs as u32 }
    }
}

/// The value of the first digit's place: 10 for 42, 0.1 for 0.3.
fn digit(number: f64) -> f64 {
    let mut place = 1e12;
    while place > number && place > 1e-12 {
        place /= 10.0;
    }
    place
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::prng::Prng;

    #[test]
    fn intervals_hold_the_truth_as_often_as_they_say() {
        const REPETITIONS: u32 = 1000;

        let (mut shares, mut means) = (0, 0);
        let mut prng = Prng::stream(1, "coverage", 0);
        for _ in 0..REPETITIONS {
            let draws = Vec::from_iter((0..200).map(|_| f64::from(u8::from(prng.below(10) < 3))));
            let share = Estimate::share(draws.iter().filter(|one| **one > 0.0).count(), draws.len());
            let mean = Estimate::mean(&draws);
            shares += u32::from((share.low..=share.high).contains(&0.3));
            means += u32::from((mean.low..=mean.high).contains(&0.3));
        }
        for held in [shares, means] {
            assert!((930..=970).contains(&held), "{held} of {REPETITIONS}");
        }
    }

    #[test]
    fn no_number_has_more_digits_than_its_runs_carry() {
        let of = |value: f64, half: f64| {
            let estimate = Estimate { value, low: value - half, high: value + half, runs: 5 };
            format!("{:.4}", estimate.rounded(value))
        };
        assert_eq!((of(0.00167, 0.003), of(0.3373, 0.004)), ("0.0020".into(), "0.3400".into()));
        assert_eq!((of(38.41, 0.0), of(56.2, 12.0)), ("38.0000".into(), "60.0000".into()));
        assert_eq!(Estimate::exact(0.12345).rounded(0.12345), 0.12345);
    }

    #[test]
    fn a_spread_is_where_nine_in_ten_lie() {
        let spread = Estimate::spread((0..=100).rev().map(f64::from));
        assert_eq!((spread.low, spread.value, spread.high, spread.runs), (5.0, 50.0, 95.0, 101));
        assert_eq!(Estimate::spread(std::iter::empty()).value, 0.0);
    }
}
