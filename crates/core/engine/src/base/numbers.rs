//! Short forms of numbers, and a small parser for them.

/// Formats a number with at most two decimals; larger numbers get fewer.
pub fn format_short_number(value: f64) -> String {
    let decimals = match value {
        9.95.. => 0,
        0.095.. => 1,
        0.0095.. => 2,
        _ if value == 0.0 => 0,
        _ => return "under 0.01".into(),
    };
    let text = format!("{value:.decimals$}");
    text.strip_suffix(".0").map_or_else(|| text.clone(), str::to_owned)
}

/// A percentage without decimals: `33 %`.
pub fn format_whole_percent(value: f64) -> String {
    format!("{value:.0}\u{202f}%")
}

/// Parses a number such as `12`, `-0.25`, `.5` or `1e3`. `str::parse` would add 11 kB of tables to a figure's
/// WASM module, which contains a JSON parser anyway.
#[inline]
pub fn parse_number(text: &str) -> Option<f64> {
    let (sign, digits) =
        text.strip_prefix('-').map_or((1.0, text.strip_prefix('+').unwrap_or(text)), |rest| (-1.0, rest));
    let digits = digits.strip_suffix('.').unwrap_or(digits);
    if !digits.starts_with(|first: char| first.is_ascii_digit() || first == '.') {
        return None;
    }
    // JSON requires a digit before the point and forbids extra leading zeros.
    let digits = digits.trim_start_matches('0');
    let leading_zero = if digits.starts_with(|first: char| first.is_ascii_digit()) { "" } else { "0" };
    Some(
        sign * serde_json::from_str::<serde_json::Value>(&format!("{leading_zero}{digits}"))
            .ok()?
            .as_f64()?,
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_numbers_like_the_standard_library() {
        for text in [
            "0", "12", "-0.25", "+3", ".5", "5.", "007", "0.01", "1e3", "1E-2", "", ".", "-", "--1", "1..2",
            " 1", "1s",
        ] {
            assert_eq!(parse_number(text), text.parse().ok(), "{text}");
        }
    }
}
