//! Round numbers for the axes of charts.

/// The smallest round number that satisfies `fits`. A round number is one of `mantissas` times a power of
/// ten, starting at `decade`.
pub fn smallest_round_number(mut decade: f64, mantissas: [f64; 4], fits: impl Fn(f64) -> bool) -> f64 {
    loop {
        if let Some(round) = mantissas.iter().map(|mantissa| mantissa * decade).find(|round| fits(*round)) {
            return round;
        }
        decade *= 10.0;
    }
}
