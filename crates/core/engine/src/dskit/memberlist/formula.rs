//! The results are integers. Logarithms use only addition, subtraction, multiplication and division, which
//! IEEE 754 rounds exactly. The order of operations is that of Go's `math.Log` (taken from FreeBSD), so every
//! machine gets the same bits as Go.

use std::time::Duration;

use super::Config;

/// Above this number of nodes, the interval between full state exchanges grows.
const PUSH_PULL_SCALE_THRESHOLD: usize = 32;

/// The shortest suspicion timeout with `n` nodes (`suspicionTimeout`).
pub fn suspicion_timeout(suspicion_mult: u32, n: usize, interval: Duration) -> Duration {
    let node_scale = log10(n.max(1) as f64).max(1.0);
    let scale_thousandths = (node_scale * 1000.0) as u64;
    let factor = u128::from(suspicion_mult) * u128::from(scale_thousandths);
    let nanos = interval.as_nanos().saturating_mul(factor) / 1000;
    Duration::from_nanos(u64::try_from(nanos).unwrap_or(u64::MAX))
}

/// Returns `(expected confirmations, minimum timeout, maximum
/// timeout)` for a suspect among `n` nodes (`suspectNode`). The timeout is the maximum without confirmations,
/// and the minimum with all of them.
pub fn suspicion_bounds(config: &Config, n: usize) -> (u32, Duration, Duration) {
    let configured_confirmations = config.suspicion_mult.saturating_sub(2);
    // The local node and the suspect can't confirm.
    let expected_confirmations =
        if n.saturating_sub(2) < configured_confirmations as usize { 0 } else { configured_confirmations };
    let min = suspicion_timeout(config.suspicion_mult, n, config.probe_interval);
    (expected_confirmations, min, min.saturating_mul(config.suspicion_max_timeout_mult))
}

/// How many times a node sends a message in a cluster of `n` nodes (`retransmitLimit`).
pub fn retransmit_limit(retransmit_mult: u32, n: usize) -> u32 {
    // The number of digits of n: the ceiling of log10(n + 1).
    retransmit_mult.saturating_mul(n.checked_ilog10().map_or(0, |exponent| exponent + 1))
}

/// The time between full state exchanges with `n` nodes (`pushPullScale`).
pub fn push_pull_scale(interval: Duration, n: usize) -> Duration {
    match n {
        ..=PUSH_PULL_SCALE_THRESHOLD => interval,
        _ => interval.saturating_mul((n - 1).ilog2() + 2 - PUSH_PULL_SCALE_THRESHOLD.ilog2()),
    }
}

/// The time that a suspect has left, in nanoseconds, after `confirmations` of `expected_confirmations` and
/// `elapsed` time (`remainingSuspicionTime`). Negative if the timeout has passed.
pub fn remaining_suspicion_time(
    confirmations: u32,
    expected_confirmations: u32,
    elapsed: Duration,
    min: Duration,
    max: Duration,
) -> i64 {
    let (min_secs, max_secs) = (to_seconds(min), to_seconds(max));
    let fraction = log(f64::from(confirmations) + 1.0) / log(f64::from(expected_confirmations) + 1.0);
    let timeout_secs = max_secs - fraction * (max_secs - min_secs);
    let millis = (1000.0 * timeout_secs).floor() as i64;
    millis.saturating_mul(1_000_000).max(saturating_nanos(min)).saturating_sub(saturating_nanos(elapsed))
}

/// Computes seconds exactly as Go's `time.Duration.Seconds` does.
fn to_seconds(duration: Duration) -> f64 {
    duration.as_secs() as f64 + f64::from(duration.subsec_nanos()) / 1e9
}

fn saturating_nanos(duration: Duration) -> i64 {
    i64::try_from(duration.as_nanos()).unwrap_or(i64::MAX)
}

/// `math.Log10` for positive numbers.
pub fn log10(x: f64) -> f64 {
    use std::f64::consts::{LOG2_E, LOG10_2};
    let (fraction, exponent) = frexp(x);
    let log2 = if fraction == 0.5 { exponent - 1.0 } else { log(fraction) * LOG2_E + exponent };
    log2 * LOG10_2
}

/// `math.Log` for positive numbers: x = 2^k · (1 + f) with 1 + f between √½ and √2. The logarithm of 1 + f comes from
/// a polynomial in s = f / (2 + f).
fn log(x: f64) -> f64 {
    const LN_2_HIGH: f64 = 6.931_471_803_691_238e-1;
    const LN_2_LOW: f64 = 1.908_214_929_270_587_7e-10;
    const ODD_COEFFS: [f64; 4] = [
        6.666_666_666_666_735e-1,
        2.857_142_874_366_239e-1,
        1.818_357_216_161_805e-1,
        1.479_819_860_511_658_6e-1,
    ];
    const EVEN_COEFFS: [f64; 3] =
        [3.999_999_999_940_942e-1, 2.222_219_843_214_978_4e-1, 1.531_383_769_920_937_3e-1];

    let (mut fraction, mut k) = frexp(x);
    if fraction < std::f64::consts::FRAC_1_SQRT_2 {
        (fraction, k) = (fraction * 2.0, k - 1.0);
    }
    let f = fraction - 1.0;
    let s = f / (2.0 + f);
    let s2 = s * s;
    let s4 = s2 * s2;
    let odd = s2 * (ODD_COEFFS[0] + s4 * (ODD_COEFFS[1] + s4 * (ODD_COEFFS[2] + s4 * ODD_COEFFS[3])));
    let even = s4 * (EVEN_COEFFS[0] + s4 * (EVEN_COEFFS[1] + s4 * EVEN_COEFFS[2]));
    let half_square = 0.5 * f * f;
    k * LN_2_HIGH - ((half_square - (s * (half_square + (odd + even)) + k * LN_2_LOW)) - f)
}

/// `math.Frexp` for positive normal numbers: x = fraction · 2^exponent with ½ ≤ fraction < 1.
fn frexp(x: f64) -> (f64, f64) {
    const EXPONENT_MASK: u64 = 0x7ff << 52;
    const EXPONENT_OF_HALF: u64 = 1022;
    let bits = x.to_bits();
    let exponent = ((bits & EXPONENT_MASK) >> 52) as i64 - EXPONENT_OF_HALF as i64;
    (f64::from_bits(bits & !EXPONENT_MASK | EXPONENT_OF_HALF << 52), exponent as f64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suspicion_timeout_grows_with_the_cluster_size() {
        let timeout = |n| suspicion_timeout(4, n, Duration::from_secs(5)).as_millis();
        assert_eq!([1, 10, 11, 20, 50, 100].map(timeout), [20_000, 20_000, 20_820, 26_020, 33_960, 40_000]);
    }

    #[test]
    fn retransmit_limit_grows_with_the_digits_of_the_cluster_size() {
        assert_eq!([0, 1, 9, 10, 99, 100].map(|n| retransmit_limit(4, n)), [0, 4, 4, 8, 8, 12]);
        // The digit count only matches Go if its logarithm is exact at powers of ten.
        assert!((1..=15).all(|digits| log10(10_u64.pow(digits) as f64).ceil() == f64::from(digits)));
        assert_eq!(retransmit_limit(u32::MAX, usize::MAX), u32::MAX);
    }

    #[test]
    fn push_pull_interval_grows_above_32_nodes() {
        let scaled = |n| push_pull_scale(Duration::from_secs(30), n).as_secs();
        assert_eq!([0, 32, 33, 64, 65, 128, 129, 1024].map(scaled), [30, 30, 60, 60, 90, 90, 120, 180]);
    }

    #[test]
    fn huge_durations_saturate() {
        assert!(suspicion_timeout(u32::MAX, usize::MAX, Duration::MAX) > Duration::from_secs(1 << 34));
        assert_eq!(push_pull_scale(Duration::MAX, 33), Duration::MAX);
        let remaining = remaining_suspicion_time(1, 2, Duration::MAX, Duration::MAX, Duration::MAX);
        assert_eq!(remaining, 0);
    }

    #[test]
    fn confirmations_shorten_the_suspicion_timeout_logarithmically() {
        let (min, max) = (Duration::from_secs(20), Duration::from_secs(120));
        let remaining = |confirmations| {
            remaining_suspicion_time(confirmations, 2, Duration::from_secs(1), min, max) / 1_000_000
        };
        assert_eq!([0, 1, 2, 3].map(remaining), [119_000, 55_907, 19_000, 19_000]);
        assert_eq!(remaining_suspicion_time(0, 0, Duration::ZERO, min, max), 20_000_000_000);
    }
}
